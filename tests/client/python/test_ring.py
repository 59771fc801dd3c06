"""test_ring.py - the homes of a key, and the rings that are refused."""
import unittest
from unittest import mock

from cartwheel.ring import Ring

A, B, C = ("tcp://%s:1" % host for host in "abc")
RING = {"status": "ok", "hash": "xxh3-64", "cluster": "c", "cluster_id": "1d", "version": 1, "partitions": 4,
        "nodes": [{"client": one} for one in (A, B, C, "ipc://d")], "owners": [[0, 1, 2], [1], [2, 2, 3], []]}


class Homes(unittest.TestCase):
    def test_the_high_bits_choose_the_partition_and_the_low_ones_the_first_home(self):
        for number, homes in (0, [A, B, C]), (0x10001, [B, C, A]), (2 ** 62 - 2, [C, A, B]), (2 ** 62, [B]), (2 ** 63, [C]), (2 ** 64 - 1, []):
            with mock.patch("cartwheel.ring.xxhash", **{"xxh3_64_intdigest.return_value": number}):
                self.assertEqual(Ring(RING).homes(b"k"), homes, hex(number))

    def test_a_malformed_ring_is_refused_whole(self):
        for change in ({"status": "unavailable"}, {"hash": "md5"}, {"cluster_id": None}, {"version": "1"}, {"partitions": 2},
                       {"partitions": 3, "owners": 3 * [[0]]}, {"partitions": 0, "owners": []}, {"owners": 4 * [[4]]},
                       {"owners": 4 * [[-1]]}, {"owners": 4 * [8 * [0]]}, {"nodes": 5}):
            with self.subTest(change):
                self.assertRaises(ValueError, Ring, {**RING, **change})
