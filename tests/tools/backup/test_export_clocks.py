#!/usr/bin/python3
"""test_export_clocks.py - exports, imports and gateways go by the cluster's time, whatever the clock of their machine or of one node shows.

Environment as for test_last_release.py; `cc` builds a library that shifts a program's wall clock.
"""
import email.utils
import os
import subprocess
import tempfile
import time
import unittest

import harness
import releases
from clock_shift import SHIFT
from cluster import ClusterCase, ask, seeds_all
from commands import DONE, REFUSED, Ran, environment
from harness import Node, wait_for
from redis_gateway import LOOSE, RedisGateway
from test_redis_import import ReplayedRedis
from web_gateway import Web

FORMS = (), ("--json-lines",), ("--csv",)
TTL, WRONG, SECONDS = 3600, 7200, 60


class ExportClocks(ClusterCase):
    def setUp(self) -> None:
        super().setUp()
        self.library = os.path.join(self.enterContext(tempfile.TemporaryDirectory(prefix="cartwheel-")), "shift.so")
        subprocess.run(["cc", "-shared", "-fPIC", "-o", self.library, "-xc", "-"], input=SHIFT, text=True, check=True)

    def shifted(self, seconds: int) -> dict[str, str]:
        return {"LD_PRELOAD": self.library, "SHIFT_SECONDS": str(seconds)}

    def run_on(self, node: Node, *arguments: str, shift: int = 0, status: int = DONE, stdin: bytes = b"") -> Ran:
        ran = Ran("--node", node.client_endpoint, "--timeout", "20000", *arguments, stdin=stdin, env=environment(**self.shifted(shift)))
        self.assertEqual(ran.status, status, ran)
        return ran

    def with_a_fast_last(self, count: int, program: str | None = None) -> list[Node]:
        cluster = self.new_cluster(count, seeds=seeds_all)
        cluster[count - 1].environment, cluster[count - 1].program = self.shifted(WRONG), program
        for node in cluster.start().nodes:
            wait_for(lambda: all("clock_offset" in one and "version" in one for one in ask(node, SECONDS, op="status")["members"]),
                     "the clocks to be known", SECONDS)
        return cluster.nodes

    def check_newer_stays(self, node: Node, through: Node, shift: int) -> None:
        self.run_on(node, "put", "plan", "old")
        file = self.run_on(node, "export", "-").out
        self.run_on(node, "put", "plan", "new")
        self.run_on(node, "expire", "plan", str(TTL))
        self.run_on(through, "import", "--merge", "-", shift=shift, stdin=file)
        self.assertEqual(ask(node, SECONDS, op="get", key=b"plan")["values"], [b"new"])

    def check_round_trips(self, node: Node, through: Node, shift: int) -> None:
        began = time.time()
        self.run_on(node, "put", "value", "v", "--ttl", str(TTL))
        self.run_on(node, "put", "key", "v")
        self.run_on(node, "expire", "key", str(TTL))
        for form in FORMS:
            file = self.run_on(through, "export", *form, "-", shift=shift).out
            for key in "value", "key":
                self.run_on(node, "delete", key)
            self.run_on(through, "import", *form, "-", shift=shift, stdin=file)
            for key in "value", "key":
                self.assertAlmostEqual(ask(node, SECONDS, op="ttl", key=key).get("ends", 0) / 1000, began + TTL, delta=TTL / 4, msg=form)

    def test_the_machine_is_wrong(self) -> None:
        node = self.enterContext(Node(durability="none", partitions=1))
        for shift in WRONG, -WRONG:
            self.check_round_trips(node, node, shift)
            self.check_newer_stays(node, node, shift)

    def test_the_machine_of_a_gateway_is_ahead(self) -> None:
        node = self.enterContext(Node(durability="none", partitions=1))
        ahead, ends = environment(**self.shifted(WRONG)), int(time.time()) + TTL
        with self.subTest("redis"):
            redis = RedisGateway(self, [node], *LOOSE, env=ahead).connect()
            for line in "SET a v", "EXPIREAT a %d" % ends, "SET b v EXAT %d" % ends, "RENAME b c":
                redis(*line.split())
            self.assertEqual([redis("EXPIRETIME", key) for key in "ac"], [ends, ends])
        with self.subTest("import --redis"):
            self.run_on(node, "import", "--redis", ReplayedRedis(self).address, shift=WRONG)
            self.assertAlmostEqual(ask(node, SECONDS, op="ttl", key="h", field="token").get("ends", 0) / 1000, ends, delta=TTL / 4)
        ask(node, SECONDS, op="write", key="value", changes=[{"op": "put", "field": "expired"}], ttl_ms=1)
        wait_for(lambda: ask(node, SECONDS, op="ttl", key="value")["status"] == "not_found", "the key to expire", SECONDS)
        ask(node, SECONDS, op="put", key="value", field="new", ttl=TTL)
        with self.subTest("web"), Web(node, env=ahead) as web:
            wait_for(lambda: web.ask("/api/expiry?key=value")[0] == 200, "the page to know the node", SECONDS)
            self.assertEqual([round(one["ttl"] / TTL) for one in web.json("/api/expiry?key=value")], [1])
            [date] = web.ask("/api/key?key=value&fields=1&times=1")[1].get_all("Date")
            self.assertAlmostEqual(email.utils.parsedate_to_datetime(date).timestamp(), time.time(), delta=TTL / 4)
        with self.subTest("timeline"):
            self.assertIn(node.name.encode(), self.run_on(node, "timeline", "--since", "1h", shift=WRONG).out)

    def test_a_folder_is_exported_whole(self) -> None:
        node = self.enterContext(Node(partitions=1))
        self.run_on(node, "put", "key", "v")
        self.run_on(node, "expire", "key", str(TTL))
        self.run_on(node, "backup", node.data + ".copy")
        done = subprocess.run([harness.program(), "--export", "-", "--config", node.config, "--set", "node/data=%s.copy" % node.data],
                              env=environment(**self.shifted(WRONG)), capture_output=True, check=True)
        self.assertIn(b"exported 1 key", done.stderr)
        self.run_on(node, "delete", "key")
        self.run_on(node, "import", "--revive", "-", stdin=done.stdout)
        self.run_on(node, "get", "key")

    def test_one_node_and_the_machine_are_wrong(self) -> None:
        right, _, fast = self.with_a_fast_last(3)
        self.check_newer_stays(right, fast, WRONG)
        self.check_round_trips(right, fast, WRONG)

    def test_the_machine_decides_between_two_nodes(self) -> None:
        right, fast = self.with_a_fast_last(2)
        self.run_on(right, "export", "-")
        self.assertIn("the clock of node2 is ahead", self.run_on(fast, "export", "-", status=REFUSED).err)
        self.assertIn("wrong clock", self.run_on(fast, "import", "--redis", ReplayedRedis(self).address, status=REFUSED).err)
        self.assertIn("too few others are known", self.run_on(right, "export", "-", shift=-WRONG, status=REFUSED).err)

    @unittest.skipUnless(releases.LAST, "the last release is not built: make last-release")
    def test_a_wrong_node_of_the_last_release(self) -> None:
        right, _, fast = self.with_a_fast_last(3, releases.LAST)
        self.check_newer_stays(right, fast, WRONG)
        self.check_round_trips(right, fast, WRONG)


if __name__ == "__main__":
    harness.main()
