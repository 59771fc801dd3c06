#!/usr/bin/python3
"""test_round_trip.py - each format of `export` brings back what a reader saw: values, fields, counts, and the end of each.

Each key gets a random history. The file goes into an empty cluster, and into the one that it came from. SEED repeats a run.
"""
import math
import os
import random
import time
import unittest
from typing import Any

import harness
import releases
from commands import DONE, Ran
from harness import Node, wait_for
from key_states import read_state

KEYS_COUNT = int(os.environ.get("KEYS", 150))
TEXTS = b"a", b"b", b" ", b"=1+1", b"'x", b'"q",;\r\n', b"\xff\0", "ü€".encode(), b"-5", b'{"base64":"AA=="}', b"null"
FIELDS = None, None, None, b"f", b"g", b"=h", b"\xff", b" "
DAY = 86400  # ends are whole days apart, so that a slow run cannot mistake one for another
WRITES = "put", "put", "set", "set", "add", "add", "delete", "expire", "persist", "end", "race"
FORMS = (), ("--json-lines",), ("--csv",)

Seen = dict[tuple[bytes, bytes | int], float]  # (field, value or count): the end, in ms


class RoundTrip(harness.Case):
    options = None

    def new_node(self, program: str | None = None) -> Node:
        node = Node(durability="none", partitions=2, settings={"conflict/policy": self.policy}, start=False)
        self.addCleanup(node.close)
        node.program = program
        node.start()
        return node

    def ask(self, node: Node, op: str, key: bytes, **fields: object) -> dict[str, Any]:
        reply = node.client.op(op, key=key, timeout=20000, **{name: value for name, value in fields.items() if value is not None})
        self.assertIn(reply["status"], harness.FINE, reply)
        return reply

    def run_on(self, node: Node, *arguments: str, stdin: bytes = b"") -> bytes:
        ran = Ran("--node", node.client_endpoint, "--timeout", "20000", *arguments, stdin=stdin)
        self.assertEqual(ran.status, DONE, ran)
        return ran.out

    def write(self, node: Node, key: bytes) -> None:
        choose = self.random.choice
        kind, field, ttl = choose(WRITES), choose(FIELDS), DAY * self.random.randint(1, 5)
        context = self.ask(node, "get", key, field=field)["context"] if kind in ("set", "delete") else None
        if kind in ("put", "set"):
            self.ask(node, "put", key, field=field, value=choose((b"", *TEXTS)), ttl=choose((None, ttl)), context=context)
        elif kind == "add":
            self.ask(node, "add", key, field=field, amount=choose((1, -1, 7, 2**40)), ttl=choose((None, None, ttl)))
        elif kind == "delete":
            self.ask(node, "delete", key, field=field, context=context)
        elif kind == "race":  # the add survives the delete, and only its note tells the key's end
            context = self.ask(node, "get", key, fields=True)["context"]
            self.ask(node, "add", key, field=field)
            self.ask(node, "delete", key, context=context)
        elif kind == "end":
            self.ask(node, "expire", key, ttl_ms=1)
            end = time.time() + 0.003
            wait_for(lambda: time.time() > end, "the key to end", pause=0.002)
        else:
            self.ask(node, kind, key, ttl=ttl if kind == "expire" else None)

    def read(self, node: Node, key: bytes) -> Seen:
        reply, seen = self.ask(node, "get", key, fields=True, times=True), {}
        for field in {**reply, "name": b""}, *reply.get("fields", ()):
            for value, times in zip(field["values"], field.get("times", ()), strict=True):
                seen[field["name"], value] = times.get("ends", math.inf)
            if "count" in field:
                seen[field["name"], field["count"]] = self.ask(node, "ttl", key, field=field["name"] or None).get("ends", math.inf)
        return seen

    def check_import(self, node: Node, form: tuple[str, ...], file: bytes, wanted: dict[bytes, Seen]) -> None:
        began = time.time()
        self.run_on(node, "import", *form, "-", stdin=file)
        late_ms = 1000 * (1 + time.time() - began) if form else 0  # a put counts whole seconds from its arrival
        for key, ends in wanted.items():
            got = self.read(node, key)
            if got.keys() != ends.keys() or not all(end - min(late_ms, 2) <= got[name] <= end + late_ms for name, end in ends.items()):
                self.fail("%r through %s\ngot    %s\nwanted %s" % (key, form, got, ends))

    def check(self, policy: str, writer: str | None = None, reader: str | None = None) -> None:
        self.policy, self.random = policy, random.Random(self.draw_seed())
        source = self.new_node(writer)
        keys = [self.random.choice(TEXTS) + b"/%d" % number for number in range(KEYS_COUNT)]
        for key in self.random.choices(keys, k=8 * len(keys)):
            self.write(source, key)
        wanted = {key: self.read(source, key) for key in keys}
        uneven = [key for key in keys if read_state(self.ask(source, "get", key, whole=True)).is_uneven()]
        if uneven:  # text has one end for a key's counts
            self.check_import(self.new_node(), (), self.run_on(source, "export", "-"), wanted)
        for key in uneven:
            self.ask(source, "expire", key, ttl=DAY)
            wanted[key] = self.read(source, key)
        for form, file in [(form, self.run_on(source, "export", *form, "-")) for form in FORMS]:
            for node in self.new_node(reader), source:
                self.check_import(node, form, file, wanted)

    def test_siblings(self) -> None:
        self.check("siblings")

    def test_last_write_wins(self) -> None:
        self.check("last-write-wins")

    @unittest.skipUnless(releases.LAST, "the last release is not built: make last-release")
    def test_into_the_last_release(self) -> None:
        self.check("siblings", reader=releases.LAST)

    @unittest.skipUnless(releases.LAST, "the last release is not built: make last-release")
    def test_from_the_last_release(self) -> None:
        self.check("siblings", writer=releases.LAST)


if __name__ == "__main__":
    harness.main()
