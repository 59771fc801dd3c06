#!/usr/bin/python3
"""test_ranks.py - `top` and `rank` follow the table in cases.json, and download only what they show."""
import asyncio
import os
import subprocess
import sys

import callers
import harness
import scripted
from cartwheel import AsyncClient, Change, Client, ranks


def stored(name):
    return name.encode("latin-1")


class Ranks(harness.Case):
    def setUp(self):
        super().setUp()
        self.store = self.enterContext(Client(self.node.client_endpoint, timeout=60))

    def test_each_case_with_both_clients(self):
        async def ask(do, *arguments):
            async with AsyncClient(self.node.client_endpoint, timeout=60) as client:
                return await getattr(client, do)(*arguments)
        for case in scripted.table("ranks"):
            key = case["name"]
            for name, value in case.get("values", {}).items():
                self.store.put(key, value, field=stored(name) or None)
            for name, count in case.get("counts", {}).items():
                self.store.add(key, count, field=stored(name) or None)
            wanted = [("top", n, [(stored(name), float(score)) for name, score in pairs]) for n, pairs in case["top"]]
            for do, argument, result in wanted + [("rank", stored(name), place) for name, place in case["rank"].items()]:
                self.assertEqual([getattr(self.store, do)(key, argument), asyncio.run(ask(do, key, argument))], [result] * 2, (key, argument))

    def test_a_whole_score_is_exact_and_a_sibling_counts_only_if_it_is_the_newest(self):
        self.store.write("exact", [Change.put("1", field="a"), Change.add(2 ** 53, field="a"), Change.put("9", field="b")])
        self.store.put("exact", "3", field="b")
        newest = int(self.store.get("exact", field="b", newest=True).value)
        self.assertEqual(self.store.top("exact", 2), [(b"a", 2 ** 53 + 1), (b"b", newest)])

    def test_wrong_arguments(self):
        self.assertRaisesRegex(ValueError, "^n: ", self.store.top, "k", -1)
        self.assertRaisesRegex(TypeError, "^n: ", self.store.top, "k", "10")
        self.assertRaisesRegex(TypeError, "^name: ", self.store.rank, "k", None)
        self.assertIsNone(self.store.rank("k", "n" * 300))

    def test_a_request_names_only_what_is_shown_and_the_reply_needs_an_owner_and_ranks(self):
        get, field = {"op": "get", "key": b"k"}, {"name": b"a", "values": []}
        done = scripted.run(ranks.top, get, 10, replies=[scripted.found(omitted=[0], no_owner=True)])
        self.assertEqual((done.status, done.sent("only"), done.sent("limit"), done.sent("ranks")), ("unavailable", [[]], [1], [[{"first": -10, "last": -1}]]))
        self.assertEqual(scripted.run(ranks.rank, get, b"a", replies=[scripted.found(omitted=[0], fields=[field])]).status, "internal")

    def test_the_example_merges_the_top_tens_of_many_keys(self):
        done = subprocess.run([sys.executable, os.path.join(callers.PYTHON_CLIENT, "examples", "sales_ranks.py"), "200"], capture_output=True,
                              text=True, timeout=120, env={**os.environ, "CARTWHEEL_NODE": self.node.client_endpoint})
        wanted = ["202 product77", *("%d product%d" % (200 // number, number) for number in range(1, 10))]
        self.assertEqual((done.stderr, done.stdout.splitlines()[:-1]), ("", wanted))


if __name__ == "__main__":
    harness.main()
