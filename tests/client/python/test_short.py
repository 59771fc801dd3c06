"""test_short.py - the requests of set, remove, exists, ttl and keys."""
import math
import unittest
from functools import partial

from cartwheel import short
from cartwheel.arguments import Delete, Get, Put
from scripted import STORED, TIMEOUT, Run, found, new_nodes, refusal, run

GET, PUT, DELETE = Get("k").request(), Put("k", "v").request(), Delete("k", b"").request()
FULL = refusal("too_many_siblings")


class Short(unittest.TestCase):
    def test_set(self):
        for replies, status in (([found(b"old"), STORED], "ok"), ([found(), FULL, found(), STORED], "ok"),
                                (6 * [found(), FULL], "too_many_siblings"), ([refusal("forbidden")], "forbidden")):
            done = run(short.replace, GET, PUT, replies=replies)
            self.assertEqual(done.status, status)
            self.assertEqual(set(done.sent("context")[1::2]) - {b"read"}, set())

    def test_an_update_needs_no_owner_unless_it_would_hide_their_value(self):
        no_owner = refusal("unavailable", absence="no_owner", siblings=True)
        done = run(short.update, GET, PUT, lambda _: "v", replies=[no_owner, STORED, found(b"v")])
        self.assertEqual((done.status, done.sent("context")[1]), ("ok", b""))
        self.assertEqual(run(short.update, GET, PUT, lambda _: None, replies=[no_owner]).status, "unavailable")
        for own in {"strict": True}, {"floor": b"f"}, {"keep_ttl": True}, {"r": 2}:
            self.assertEqual(run(short.update, {**GET, **own}, PUT, lambda _: "v", replies=[no_owner]).status, "unavailable")
        for reply in no_owner, found(b"hint", no_owner=True):
            self.assertEqual(run(partial(short.update, newest=True), GET, PUT, lambda _: "v", replies=[reply]).status, "unavailable")

    def test_an_update_that_has_written_is_true_although_the_key_is_gone_again(self):
        self.assertTrue(run(short.update, GET, PUT, lambda _: "v", replies=[found(), STORED, found()]).end)
        self.assertFalse(run(short.update, GET, PUT, lambda _: None, replies=[found()]).end)

    def test_remove(self):
        for replies, end in ([found(b"v"), STORED], True), ([found()], False):
            done = run(short.remove, GET, DELETE, replies=replies)
            self.assertEqual((done.end, done.sent("only")[0], done.sent("limit")[0], done.sent("context")[1:]), (end, [], None, end * [b"read"]))
        for reply, status in (found(b"v", no_owner=True), "unavailable"), (found(stale=True), "unavailable"), (refusal("bad_request"), "bad_request"):
            self.assertEqual(run(short.remove, GET, DELETE, replies=[reply]).status, status)

    def test_exists_reads_one_field_or_none(self):
        others, names = found(status="ok", omitted=[1]), [b"f", b"\xffsf"]
        for field, reply, end, only in ((None, found(omitted=[0]), False, []), (None, others, True, []), ("f", others, False, names),
                                        ("f", {**others, "fields": [{"name": b"f", "values": [b"v"]}]}, True, names)):
            done = run(short.exists, Get("k", field=field).request(), replies=[reply])
            self.assertEqual((done.end, done.sent("only")), (end, [only]))

    def test_the_time_left_is_rounded_up(self):
        for more, end in (({"ttl_ms": 1}, 1), ({"ttl_ms": 1000}, 1), ({"ttl_ms": 1001}, 2), ({}, math.inf), ({"status": "not_found"}, None)):
            self.assertEqual(run(short.time_left, GET, replies=[{"status": "ok", **more}]).end, end)

    def test_expire_says_whether_the_key_was_there(self):
        ends = [run(short.set_end, {"op": "expire", "key": b"k"}, replies=[{"status": one}]).end for one in ("ok", "not_found")]
        self.assertEqual(ends, [True, False])

    def test_a_prefix_longer_than_any_key_lists_nothing(self):
        nodes = new_nodes()
        done = Run(nodes, short.page(nodes, 3, b"p" * 1025, None, TIMEOUT), [])
        self.assertEqual((done.end, done.requests), (([], None), []))

    def test_a_listing_asks_for_several_pages_at_once_and_follows_each_cursor(self):
        nodes, rounds = new_nodes(), []
        for pages in short.listing(nodes, 16, b"", TIMEOUT):
            reply = {"status": "ok", "keys": [], "next": None if rounds else b"n"}
            rounds.append(sorted((one["partition"], one.get("after")) for steps in pages for one in Run(nodes, steps, [reply]).requests))
        self.assertEqual(rounds, [[(first + number, after) for number in range(8)] for first, after in ((0, None), (0, b"n"), (8, None))])

    def test_a_page_of_keys(self):
        nodes = new_nodes()
        done = Run(nodes, short.page(nodes, 3, b"p", b"a", TIMEOUT), [{"status": "ok", "keys": [b"p1"], "next": b"n"}])
        self.assertEqual((done.end, done.requests), (([b"p1"], b"n"), [{"op": "keys", "partition": 3, "prefix": b"p", "after": b"a"}]))
        self.assertEqual(Run(nodes, short.page(nodes, 3, b"p", None, TIMEOUT), [refusal("bad_request")]).status, "bad_request")
