#!/usr/bin/python3
"""test_costs.py - the bytes, round trips and memory of `cartwheel http` grow only with what a request touches."""
import concurrent.futures
import contextlib
import json
import os

import harness
from cluster import ClusterCase
from http_gateway import JSON, Gateway
from meter import Meter

MIB = 1 << 20


def gets(keys):
    return [{"op": "get", "key": key} for key in keys]


class Costs(ClusterCase):
    shape = {"number": 1, "durability": "none", "partitions": 256}

    def begin(self, quiet=None):
        self.meter = None if quiet is None else Meter(self, quiet)
        endpoint = self.meter.endpoint if self.meter else self.cluster[0].client_endpoint
        self.http = self.enterContext(Gateway(endpoint, arguments=("--timeout", "30000", "--no-discovery")))

    def memory(self, name):
        """Bytes; 0 under a sanitizer, which keeps freed memory."""
        folder = "/proc/%d/" % self.http.process.pid
        with open(folder + "status", encoding="ascii") as status, open(folder + "exe", "rb") as program:
            sanitized = any(word in text for text in [program.read()] for word in (b"__asan_init", b"__tsan_init"))
            return 0 if sanitized else 1024 * next(int(line.split()[1]) for line in status if line.startswith(name))

    def post(self, calls):
        with contextlib.closing(self.http.connect()) as line:
            line.request("POST", "/keys", json.dumps(calls), JSON)
            return [result["status"] for result in json.load(line.getresponse())]

    def cost(self, name, request):
        """The least of three tries, because the gateway also sends requests by itself."""
        costs = []
        for turn in range(3):
            before = getattr(self.meter, name)
            request(turn)
            costs.append(getattr(self.meter, name) - before)
        return min(costs)

    def test_a_batch_holds_only_what_fits_its_response(self):
        self.begin()
        for key, value in ("icon", b"i"), ("photo", os.urandom(MIB)), ("blank", bytes(MIB)):
            self.http.ask("PUT", "/keys/" + key, value)
        calls = [*gets(["icon"] * 64 + ["photo"] * 255), {"op": "put", "key": "late", "value": "v"}, {"op": "delete", "key": "icon"}]
        with concurrent.futures.ThreadPoolExecutor() as pool:
            for statuses in pool.map(self.post, [calls] * 2):
                self.assertEqual(statuses, ["ok"] * (64 + 32) + ["too_large"] * 223 + ["ok", "too_large"])
        self.assertEqual([self.http.ask("GET", "/keys/" + key)[2] for key in ("late", "icon")], [b"v", b"i"])
        self.assertEqual(self.post(gets(["blank"] * 20)), ["ok"] * 11 + ["too_large"] * 9)  # Each byte is \u0000.
        self.assertLess(self.memory("VmHWM"), 2 * 128 * MIB)

    def test_a_body_takes_memory_by_its_size_whatever_its_shape(self):
        self.begin()
        size, before = 4 * MIB, self.memory("VmHWM")
        def many(item, size=size):
            return ",".join([item] * (size // (len(item) + 1)))
        call, nulls = '{"op":"get","key":"k","id":%s}', ",".join('"%x":null' % i for i in range(size // 13))
        for name, body, bulk in (("too many calls", "[%s]" % many(call % 1), 400),
                                 ("one wide call", "[%s]" % (call % "[%s]" % many("{}")), 400),
                                 ("many members", '[{"op":"get","key":"k",%s}]' % nulls, 400),
                                 ("no array", call % "[%s]" % many("[]"), 400),
                                 ("no end", "[[%s]" % many("{}"), 400),
                                 ("one string", '["%s"]' % many("{}"), 200),
                                 ("many wide calls", "[%s]" % many(call % "[%s]" % many("{}", 1000)), 200)):
            with self.subTest(name):
                self.assertEqual(self.http.ask("POST", "/keys", body, **JSON)[0], bulk)
                self.assertEqual(self.http.ask("PATCH", "/keys/k", body, **JSON)[0], 400)
                self.assertLess(self.memory("VmHWM") - before, 8 * size)
        puts = [{"op": "put", "key": "first", "value": "v"}]
        for wrong in json.dumps(puts * 10001), json.dumps(puts * 100)[:-1] + ",{]":
            self.assertEqual(self.http.ask("POST", "/keys", wrong, **JSON)[0], 400)
        self.assertEqual(self.post(gets(["first"] * 10000)), ["not_found"] * 10000)

    def test_an_idle_gateway_gives_memory_back(self):
        self.begin()
        self.http.ask("PUT", "/keys/page", "text " * 2000)
        before = self.memory("VmRSS")
        for _ in range(6):
            self.assertEqual(self.post(gets(["page"] * 1000)), ["ok"] * 1000)
        harness.wait_for(lambda: self.memory("VmRSS") - before < 20 * MIB, "less memory than two responses")

    def test_small_calls_download_no_other_field(self):
        self.begin(quiet=0)
        for change in {"op": "put", "value": "x" * 20}, {"op": "add", "amount": 7}:
            paths = ["/keys/%s%d" % (change["op"], count) for count in (20, 2000)]
            for path, count in zip(paths, (20, 2000)):
                self.http.json("PATCH", path, [{**change, "field": "f%d" % i} for i in range(count)])
            changes = json.dumps([{"op": "put", "field": "f1", "value": "a"}, {"op": "delete", "field": "f2"}])
            for code, method, query, body in ((200, "PATCH", "", changes), (404, "HEAD", "", None), (200, "HEAD", "?field=f1", None),
                                              (204, "PUT", "?field=f1", "b"), (200, "POST", "?field=n", None),
                                              (204, "DELETE", "?field=f1{turn}", None)):
                def ask(path, turn):
                    self.assertEqual(self.http.ask(method, path + query.format(turn=turn), body, **JSON)[0], code)
                small, large = (self.cost("received", lambda turn: ask(path, turn)) for path in paths)
                print("%s %s%s: %d and %d bytes" % (method, change["op"], query, small, large))
                with self.subTest(change=change, method=method, query=query):
                    self.assertLess(large, 3 * small)
            self.assertEqual(len(self.http.json("GET", paths[1] + "?fields=1")["fields"]), 2000 - 4 + 1)
        before = self.meter.received
        self.assertEqual(self.http.ask("DELETE", "/keys/put2000")[0], 204)
        self.assertLess(self.meter.received - before, 20 * 2000 / 4, "bytes, against a quarter of the values")

    def test_the_tag_of_a_patch_knows_of_the_counters_that_it_has_not_read(self):
        self.begin()
        path = "/keys/votes"
        self.http.json("PATCH", path, [{"op": "add", "field": "f%d" % i, "amount": 7} for i in range(300)])
        tag = self.http.ask("PATCH", path, json.dumps([{"op": "put", "field": "title", "value": "t"}]), **JSON)[1]["ETag"]
        self.http.json("POST", path + "?field=f1")
        self.assertEqual([self.http.ask("DELETE", path + "?field=" + field, If_Match=tag)[0] for field in ("f1", "f2")], [412, 204])

    def test_listings_and_batches_take_few_round_trips(self):
        self.begin(quiet=0.02)
        keys = ["many/%d" % i for i in range(1088)]
        puts = [{"op": "put", "key": key, "value": "v"} for key in keys]
        for name, most, request in (("puts", 28, lambda _: self.assertEqual(self.post(puts), ["ok"] * len(keys))),
                                    ("gets", 16, lambda _: self.assertEqual(self.post(gets(keys)), ["ok"] * len(keys))),
                                    ("a listing", 32, lambda _: self.assertEqual(len(self.list("many/99", 1000)), 11))):
            trips = self.cost("trips", request)
            print("%s: %d round trips" % (name, trips))
            with self.subTest(name):
                self.assertLessEqual(trips, most)
        self.assertEqual(sorted(self.list("many/", 150)), sorted(keys))
        self.assertEqual(self.post(puts[:1] * 400), ["ok"] * 400)  # They would be too many siblings in one slice.

    def list(self, prefix, limit):
        found, page = [], {"next": ""}
        while page["next"] is not None:
            page = self.http.json("GET", "/keys?prefix=%s&limit=%d&after=%s" % (prefix, limit, page["next"]))
            self.assertLessEqual(len(page["keys"]), limit)
            found += page["keys"]
        return found


if __name__ == "__main__":
    harness.main()
