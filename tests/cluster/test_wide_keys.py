#!/usr/bin/python3
"""test_wide_keys.py - keys with 10,000 items, the warnings before a limit, and their records in extents."""
import json
import os
import subprocess
import unittest

import harness
import releases
from cluster import ClusterCase, ask
from commands import DONE, Ran, environment
from harness import wait_for
from http_gateway import Gateway
from redis_gateway import RedisGateway

ITEMS = 10000
PATIENT = {"request/timeout": 20000}


def puts(numbers):
    return [{"op": "put", "field": b"page:%d" % number, "value": b"%d" % number} for number in numbers]


class WideKeys(ClusterCase):
    def single(self, **settings):
        node = self.new_cluster(1, n=1, r=1, w=1, settings={**PATIENT, **settings}).start()[0]
        self.client = self.client_of(node)
        return node

    def command(self, node, *words):
        ran = Ran("--node", node.client_endpoint, "--timeout", "20000", *words)
        self.assertEqual(ran.status, DONE, ran)

    def fields(self, key):
        return {one["name"]: one.get("count", one["values"]) for one in self.ok("get", key=key, fields=True)["fields"]}

    def test_redis_a_kill_and_each_export(self):
        node = self.single()
        wire = RedisGateway(self, [node]).connect()
        names = [b"page:%d" % number for number in range(ITEMS)]
        self.assertEqual(wire("HSET", "hash", *(word for name in names for word in (name, 0))), ITEMS)
        self.assertEqual(wire("SADD", "set", *names), ITEMS)
        self.assertEqual(wire("SREM", "set", *names[:5000]), 5000)
        self.assertEqual(wire("SADD", "set", *names), 5000)
        for name in names[::1000]:
            self.assertEqual(wire("HINCRBY", "hash", name, 7), 7)
        self.assertEqual(wire.pipeline([["SADD", "set", "more"]])[0][0], "-")
        wanted = [self.fields(key) for key in (b"hash", b"set")]
        self.assertEqual([len(fields) for fields in wanted], [ITEMS, ITEMS])
        node.kill()
        subprocess.run([harness.program(), "--verify", node.data], check=True, capture_output=True)
        node.start()
        for form in [], ["--csv"], ["--json"]:
            path = os.path.join(node.folder, "export" + "".join(form))
            self.command(node, "export", *form, path)
            self.command(self.single(), "import", *form, path)
            self.assertTrue([self.fields(key) for key in (b"hash", b"set")] == wanted, form)

    def test_http(self):
        changes = json.dumps([{"op": "put", "field": "page:%d" % number, "value": "v"} for number in range(ITEMS)])
        with Gateway(self.single().client_endpoint, arguments=("--timeout", "20000")) as gateway:
            self.assertEqual(gateway.ask("PATCH", "/keys/k", changes, Content_Type="application/json")[0], 200)
            self.assertEqual(gateway.ask("GET", "/keys/k?fields=1")[2].count(b"page:"), ITEMS)

    def test_each_add_of_a_long_write_has_its_count(self):
        self.single()
        changes = [{"op": "add", "field": b"%d" % number, "amount": number} for number in range(ITEMS)]
        self.assertTrue(self.ok("write", key=b"k", changes=changes)["counts"] == list(range(ITEMS)))

    def expect_warning(self, node, text):
        wait_for(lambda: text in node.errors(), "the warning")
        wait_for(lambda: ask(node, op="status")["near_limit"] == 2, "two counted writes")
        self.assertEqual(node.errors().count("is near a limit"), 1)

    def test_warnings(self):
        node = self.single()
        for numbers in range(7999), [7999], [8000], [5]:
            self.ok("write", key=b"index\n", changes=puts(numbers))
        self.expect_warning(node, "x0a is near a limit, at which writes fail: it has 8000 of 10000 fields")
        node = self.single(**{"limits/siblings": 10})
        for number in range(9):
            self.put(b"k" * 1024, b"%d" % number)
        self.expect_warning(node, "8 of 10 siblings")
        node = self.single(**{"limits/value": "1KB"})
        for number in range(8):
            self.put(b"k", bytes(500), field=b"%d" % number)
        self.expect_warning(node, "3500 of 4096 bytes")

    def write(self, numbers, decided):
        condition = {"if_unchanged": self.get(b"k", decided=True)["tag"]} if decided else {}
        self.ok("write", key=b"k", changes=puts(numbers), **condition)

    def wait_for_small_writes(self, node, decided=False):
        def written():
            with open("/proc/%d/io" % node.process.pid, encoding="ascii") as file:
                return int(file.read().split()[3])

        def is_small():
            before = written()
            self.write([self.rng.randrange(1000)], decided)
            return written() - before < 20000
        wait_for(is_small, "a change that writes little", 60)

    def test_a_small_change_writes_little_after_a_restart_too(self):
        node = self.single()
        self.ok("write", key=b"k", changes=puts(range(1000)))
        self.wait_for_small_writes(node)
        node.restart()
        self.client = self.client_of(node)
        self.wait_for_small_writes(node)
        self.assertEqual(len(self.fields(b"k")), 1000)

    def test_a_small_change_writes_little_if_all_writes_are_conditional(self):
        node = self.single()
        self.write(range(1000), True)
        self.wait_for_small_writes(node, True)

    @unittest.skipUnless(releases.LAST, "the last release is not built: make last-release")
    def test_beside_the_last_release(self):
        cluster = self.new_cluster(2, n=2, r=2, w=2, settings=PATIENT)
        new, old = cluster.nodes
        old.program = releases.LAST
        cluster.start()
        for node, first in (new, 0), (old, ITEMS // 2):
            self.client = self.client_of(node)
            self.ok("write", key=b"k", changes=puts(range(first, first + ITEMS // 2)))
        for _ in range(2):  # In the second turn, each version has the extents of the other.
            self.wait_for_small_writes(new)
            self.wait_for_small_writes(old)
            for node in cluster.nodes:  # Each version coordinates conditional writes too.
                self.client = self.client_of(node)
                self.wait_for_small_writes(node, True)
            shown = subprocess.run([releases.command_of(releases.LAST), "--node", new.client_endpoint, "--timeout", "20000",
                                    "get", "k", "--fields"], env=environment(), check=True, capture_output=True)
            self.assertEqual(shown.stdout.count(b"page:"), ITEMS)
            cluster.stop()
            for node in cluster.nodes:
                subprocess.run([harness.program(), "--verify", node.data], check=True, capture_output=True)
            new.program, old.program = old.program, new.program
            cluster.start()


if __name__ == "__main__":
    harness.main()
