"""test_atomic.py - a decided get, and a put on its tag."""
import unittest

from cartwheel import atomic
from cartwheel.arguments import Get, Put
from scripted import STORED, found, refusal, run

GET, PUT = Get("k").request(), Put("k", "v").request()
FIRST, SECOND = ({"tag": 16 * sign, "revision": 1} for sign in (b"1", b"2"))
DONE = {**STORED, **SECOND}


def extend(seen):
    return seen.value + b"!"


class Atomic(unittest.TestCase):
    def test_a_change_begins_again_after_changed(self):
        done = run(atomic.change, GET, PUT, extend, replies=[found(b"a", **FIRST), refusal("changed"), found(b"b", **SECOND), DONE])
        self.assertEqual((done.end.values, done.sent("decided")), ([b"b!"], 2 * [True, None]))
        self.assertEqual(done.sent("if_unchanged")[1::2], [FIRST["tag"], SECOND["tag"]])

    def test_it_does_not_after_unknown(self):
        self.assertEqual(run(atomic.change, GET, PUT, extend, replies=[found(b"a", **FIRST), *2 * [refusal("unknown")]]).status, "unknown")

    def test_create_writes_only_where_nothing_is(self):
        self.assertEqual(run(atomic.create, PUT, replies=[found(**FIRST), DONE]).end.values, [b"v"])
        for reply in found(b"a", acks=2, **FIRST), found(status="ok", omitted=[1], **FIRST):
            self.assertIsNone(run(atomic.create, PUT, replies=[reply]).end)
