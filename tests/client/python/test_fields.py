"""test_fields.py - the writes that a mapping or a set becomes."""
import unittest

from cartwheel import fields
from cartwheel.arguments import Get, Put
from cartwheel.calls import CartwheelError, to_reply
from scripted import STORED, TIMEOUT, Run, found, new_nodes, refusal

GET, PUT = Get("k"), Put("k", "", ttl=5)


def run(call, *arguments, replies):
    nodes = new_nodes()
    nodes.given[0].ahead_ms = 0  # Without the node's clock, a ping precedes a large write.
    return Run(nodes, call(nodes, *arguments, TIMEOUT), replies)


def having(**values):
    return found(fields=[{"name": name.encode(), "values": one} for name, one in values.items()])


class Fields(unittest.TestCase):
    def test_a_mapping_needs_no_owner_unless_it_would_hide_their_values(self):
        no_owner = refusal("unavailable", absence="no_owner", siblings=True)
        self.assertEqual(run(fields.write_mapping, GET, PUT, {b"a": "1"}, replies=[no_owner, STORED]).status, "ok")
        for get, reply in (Get("k", resolve="newest"), no_owner), (GET, {**no_owner, "siblings": False}):
            self.assertEqual(run(fields.write_mapping, get, PUT, {b"a": "1"}, replies=[reply]).status, "unavailable")

    def test_names(self):
        self.assertEqual(fields.names_of(["a", b"a", "b" * 255], "names"), [b"a", b"b" * 255])
        for name, status in ("", "bad_request"), ("b" * 256, "too_large"):
            self.assertRaisesRegex(CartwheelError, status, fields.names_of, [name], "names")
        self.assertRaises(TypeError, fields.names_of, "ab", "names")

    def test_the_parts_of_a_write(self):
        oversized = refusal("too_large", reason="oversized_write")
        for count, replies, sizes, status in (
                (4096, [STORED], [4096], "ok"), (4098, 2 * [STORED], [4096, 2], "ok"), (5, [oversized, STORED, STORED], [5, 3, 2], "ok"),
                (2, 2 * [oversized], [2, 0], "too_large"), (5, [refusal("too_large")], [5], "too_large"),
                (5, [refusal("unavailable")], [5], "unavailable")):
            done = run(fields.write_set, PUT, [b"%d" % number for number in range(count)], replies=replies)
            self.assertEqual(([len(one or ()) for one in done.sent("changes")], done.status), (sizes, status))

    def test_a_mapping_replaces_what_was_read(self):
        done = run(fields.write_mapping, GET, PUT, fields.entries_of({"a": "1", "b": "2"}), replies=[found(), STORED])
        self.assertEqual((done.sent("context")[1], done.sent("changes")[1][1]), (b"read", {"op": "put", "field": b"b", "value": b"2", "ttl": 5}))

    def test_a_mapping_has_one_value_for_each_name(self):
        self.assertEqual(fields.mapping_of(GET, run(fields.read_all, GET, replies=[having(a=[b"1"], count=[])]).end), {b"a": b"1"})
        self.assertRaisesRegex(CartwheelError, "^conflict", fields.mapping_of, GET, to_reply(having(a=[b"1", b"2"])))

    def test_only_fields_that_are_there_are_removed(self):
        done = run(fields.remove_names, GET, PUT, [b"a", b"c"], replies=[having(a=[b"1"], b=[b"2"]), STORED])
        self.assertEqual((done.end, done.sent("op")[1], done.sent("field")[1], done.sent("context")[1]), (1, "delete", b"a", b"read"))
