"""test_arguments.py - the request that each call's arguments make, and the arguments that are refused."""
import unittest
from datetime import datetime, timedelta

from cartwheel.arguments import (Add, Change, Delete, Get, Put, checked, expire_request, flag, given, persist_request, seconds,
                                 write_request)

TAG = bytes(16)


def write(changes, **options):
    plain = {"context": None, "ttl": None, "persist": False, "keep_ttl": False, "put_id": None, "w": None, "strict": False,
             "quorum": "local", "if_unchanged": None, "again": False}
    return write_request("k", changes, **{**plain, **options})


class Arguments(unittest.TestCase):
    def test_requests(self):
        for request, op, fields in (
                (Get("k").request(), "get", {}),
                (Get("k", b"f", 2, True, True, "é", False, True, True, "each", True).request(), "get",
                 {"floor": b"f", "r": 2, "strict": True, "explain": True, "field": "é".encode(), "times": True, "newest": True,
                  "quorum": "each", "decided": True}),
                (Get("k", floor=b"", fields=True).request(), "get", {"fields": True}),
                (Put("k", bytearray(b"v"), b"c", w=3, ttl=5).request(), "put", {"value": b"v", "context": b"c", "w": 3, "ttl": 5}),
                (Put("k", "", keep_ttl=True, if_unchanged=TAG, again=True).request(), "put",
                 {"value": b"", "keep_ttl": True, "if_unchanged": TAG, "again": True}),
                (Delete("k", b"", field="f").request(), "delete", {"context": b"", "field": b"f"}),
                (Delete("k", if_unchanged=TAG).request(), "delete", {"if_unchanged": TAG}),
                (Add("k").request(), "add", {"amount": 1}),
                (Add("k", -2 ** 63, "f", 1, ttl=9).request(), "add", {"amount": -2 ** 63, "field": b"f", "w": 1, "ttl": 9}),
                (Add("k", 2 ** 64 - 1).request(), "add", {"amount": 2 ** 64 - 1}),
                (expire_request("k", 7, 2, True, "each"), "expire", {"ttl": 7, "w": 2, "strict": True, "quorum": "each"}),
                (persist_request("k", None, False, "local"), "persist", {}),
                (write([Change.put("v", field="a", ttl=3), Change.delete(field="b"), Change.add(-4), Change.add()], persist=True), "write",
                 {"persist": True, "changes": [{"op": "put", "field": b"a", "value": b"v", "ttl": 3}, {"op": "delete", "field": b"b"},
                                               {"op": "add", "amount": -4}, {"op": "add", "amount": 1}]})):
            self.assertEqual(given(request), {"op": op, "key": b"k", **fields})

    def test_a_refusal_names_the_argument(self):
        for name, kind, make in (
                ("key", TypeError, Get(5).request), ("key", ValueError, Get("\ud800").request),
                ("fields", TypeError, Get("k", fields="milk").request), ("quorum", ValueError, Get("k", quorum="all").request),
                ("r", TypeError, Get("k", r=1.0).request), ("value", TypeError, Put("k", 5).request),
                ("context", TypeError, Put("k", "v", "text").request), ("ttl", TypeError, Put("k", "v", ttl=True).request),
                ("if_unchanged", ValueError, Put("k", "v", if_unchanged=b"").request),
                ("if_unchanged", ValueError, Put("k", "v", if_unchanged=bytes(17)).request),
                ("if_unchanged", ValueError, Put("k", "v", again=True).request), ("context", TypeError, Delete("k").request),
                ("amount", TypeError, Add("k", None).request), ("amount", ValueError, Add("k", 2 ** 64).request),
                ("amount", ValueError, Add("k", -2 ** 63 - 1).request), ("changes", TypeError, lambda: write([{"op": "put"}])),
                ("put_id", ValueError, lambda: write([Change.add()], put_id=TAG)),
                ("id", TypeError, lambda: checked({"op": "ping", "id": 1})),
                ("limit", TypeError, lambda: checked({"op": "keys", "limit": object()})),
                ("strict", TypeError, lambda: flag("perhaps", "strict"))):
            with self.subTest(name), self.assertRaisesRegex(kind, "^%s: " % name):
                make()

    def test_a_refusal_says_what_to_write(self):
        for put, words in ((Put("k", 5), "str(...)"), (Put("k", {}), "json.dumps(...)"), (Put("k", "v", "text"), "reply.context"),
                           (Put("k", "v", ttl=1.5), "timedelta(seconds=30)"), (Put("k", "v", ttl=datetime.now()), "datetime.now()")):
            with self.assertRaises(TypeError) as caught:
                put.request()
            self.assertIn(words, str(caught.exception))

    def test_a_timedelta_is_a_duration(self):
        span = timedelta(seconds=1.5)
        requests = (Put("k", "v", ttl=span).request(), Add("k", ttl=span).request(), Change.put("v", ttl=span).request,
                    write([], ttl=span), expire_request("k", span, None, False, "local"))
        self.assertEqual(([one["ttl"] for one in requests], seconds(span)), (5 * [2], 1.5))

    def test_a_flag_in_text_means_what_it_says(self):
        self.assertEqual([flag(one, "") for one in ("Yes", "on", "1", "true", True, 2)], 6 * [True])
        self.assertEqual([flag(one, "") for one in ("No", "off", "0", "false", "", False, None)], 7 * [None])

    def test_the_range_of_a_time_out(self):
        self.assertEqual([seconds(0.001), seconds(3600)], [0.001, 3600.0])
        for wrong, kind in (0, ValueError), (3600.5, ValueError), (True, TypeError), ("1", TypeError):
            self.assertRaises(kind, seconds, wrong)
