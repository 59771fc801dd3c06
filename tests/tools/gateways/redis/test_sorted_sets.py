#!/usr/bin/python3
"""test_sorted_sets.py - sorted sets merge exactly, hold 10,000 members, and pass through the other commands."""
import base64
import importlib.util
import itertools
import json
import os
import re
import subprocess
import sys
import unittest

import harness
from cluster import ClusterCase, ask
from commands import DONE, RUN_SECONDS, Ran, start
from following import Follower
from harness import wait_for
from redis_gateway import RedisGateway
from sources import SOURCE
from web_gateway import TOKEN, Web, token_file

ALL = "ZRANGE", "best", 0, -1, "WITHSCORES"


def run(wire, lines):
    """Sends the commands one by one. Returns the last reply."""
    return [wire.pipeline([line.split()])[0] for line in lines.split(";")][-1]


class Apart(ClusterCase):
    shape = None

    def test_members_and_relaxed_increments_merge_and_the_rest_is_refused(self):
        """Each of two nodes runs alone for a while."""
        cluster = self.new_cluster(3, partitions=4, durability="none")
        cluster.start()
        wire = RedisGateway(self, cluster.nodes, "--r", "3", "--w", "3", merges=True).connect()
        run(wire, "ZADD best 10.5 tea 3 milk 1 salt 2 eggs 1 rice -5 mud;ZINCRBY best 4 rice;ZINCRBY best 4 eggs")
        cluster.stop()
        for node, lines in (
                (cluster[0], "ZINCRBY best 5 tea;ZREM best salt eggs;ZADD best 50 milk 20 rice;ZINCRBY best 1 jam;ZREMRANGEBYSCORE best -inf 0"),
                (cluster[1], "ZADD best INCR 20 tea;ZINCRBY best 6 eggs;ZADD best CH 9 milk;ZINCRBY best 1 rice;"
                             "MULTI;ZINCRBY best 2.0 jam;ZREMRANGEBYRANK best 0 -1001;EXPIRE best 900;EXEC")):
            node.start()
            gateway = RedisGateway(self, [node], "--r", "1", "--w", "1", "--timeout", "5000", "--relaxed", "loose", merges=True)
            side = gateway.connect()
            counting = RedisGateway(self, [node], "--r", "1", "--w", "1", "--timeout", "5000", "--relaxed", "best").connect()
            wait_for(lambda: run(side, "ZCARD best")[0] == ":", "the node to serve alone")
            for line, reply in ("ZADD plain 1 tea", 1), ("ZREMRANGEBYSCORE plain 1 1", 0), ("ZCARD plain", 0):
                self.assertEqual(run(side, line), (":", reply), line)
            for line in lines.split(";"):
                self.assertNotEqual(run(counting, line)[0], "-", line)
            for line in ("ZINCRBY % 1 tea", "ZADD % INCR 1 tea", "ZINCRBY % 0.5 tea", "ZADD % INCR 1e16 tea", "ZADD % GT 99 tea", "ZADD % NX 1 new", "ZPOPMAX %", "ZREM % tea",
                         "MULTI;ZCARD %;ZADD % 1 new;EXEC", "MULTI;ZRANGE % 0 -1;DEL %;EXEC"):
                self.assertRegex(run(side, line.replace("%", "best"))[1], b"^TRYAGAIN", line)
                self.assertNotEqual(run(side, line.replace("%", "loose"))[0], "-", line)
            node.stop()
        cluster.start()
        wire = RedisGateway(self, cluster.nodes, "--r", "3", merges=True).connect()
        self.assertEqual(wire(*ALL), b"jam 3 eggs 6 milk 9 rice 21 tea 35.5".split())
        self.expect_newest_scores_after_text_imports(cluster, wire)

    def expect_newest_scores_after_text_imports(self, cluster, wire):
        """Two members have siblings, which the same two nodes have written in opposite orders."""
        wire("DEL", "best")
        for member, nodes in (b"a", cluster.nodes[:2]), (b"b", cluster.nodes[1::-1]):
            for score, node in zip((b"1", b"2"), nodes):
                self.assertEqual(ask(node, op="put", key=b"best", field=b"\xffz" + member, value=score, w=3)["status"], "ok")
        for command, way in itertools.product(("export", "import"), ("--json-lines", "--csv")):
            ran = Ran("--node", cluster[0].client_endpoint, "--timeout", "30000", command, way, os.path.join(cluster[0].folder, way))
            self.assertEqual((ran.status, wire(*ALL)), (DONE, [b"a", b"2", b"b", b"2"]), ran)


class Together(ClusterCase):
    shape = {"number": 1, "n": 1, "r": 1, "w": 1, "partitions": 2, "durability": "none"}

    def setUp(self):
        super().setUp()
        self.gateway = RedisGateway(self, self.cluster.nodes, "--allow-flush", "--relaxed", "old*")
        self.wire, self.words = self.gateway.connect(), ("--node", self.cluster[0].client_endpoint, "--timeout", "30000")
        self.wire("FLUSHALL")

    def fill(self):
        """Returns a list whose members have a value, a counter, or both."""
        run(self.wire, "ZADD best 0.1 tea -inf mud 2.5 milk;ZINCRBY best 3 milk;ZINCRBY best -2 salt;EXPIRE best 9000")
        self.wire("ZADD", "best", 1e300, b"\xff\0", 1, "")
        return self.wire(*ALL)

    def test_a_set_has_10000_members(self):
        wire = self.wire
        self.assertEqual(wire("ZADD", "best", *(word for i in range(10000) for word in (i, i))), 10000)
        for line in "ZADD best 1 new", "ZINCRBY best 1 new":
            self.assertRegex(run(wire, line)[1], b"^NOPERM .*10000")
        self.assertEqual((wire("ZADD", "best", "XX", 1, "new"), wire("ZINCRBY", "best", 10000, 5), wire("ZREVRANK", "best", 5)), (0, b"10005", 0))
        self.assertEqual(wire("EVAL", "return redis.call('ZREMRANGEBYRANK', KEYS[1], 0, -3)", 1, "best"), 9998)
        self.assertEqual(wire(*ALL), b"9999 9999 5 10005".split())

    def test_scores_and_counters_expire_and_move_with_their_key(self):
        run(self.wire, "ZADD old 0.5 tea;ZINCRBY old 2 tea;RENAME old older")
        self.assertEqual((self.wire("ZSCORE", "older", "tea"), self.wire("PEXPIRE", "older", 1)), (b"2.5", 1))
        wait_for(lambda: self.wire("ZCARD", "older") == 0, "the key to expire")
        self.assertEqual((self.wire("ZINCRBY", "older", 1, "tea"), self.wire("TTL", "older")), (b"1", -1))

    def expect_back(self, members, *words):
        ran = Ran(*self.words, "import", *words)
        self.assertEqual((ran.status, self.wire(*ALL)), (DONE, members), ran)
        self.assertGreater(self.wire("TTL", "best"), 8000)

    def test_each_export_brings_it_back(self):
        for way in [], ["--json-lines"], ["--csv"]:
            members, path = self.fill(), os.path.join(self.cluster[0].folder, "export" + "".join(way))
            self.assertEqual(Ran(*self.words, "export", *way, path).status, DONE)
            self.wire("DEL", "best")
            self.expect_back(members, *way, path)
            self.wire("DEL", "best")

    def test_a_continuous_backup_brings_a_moment_back(self):
        with Follower(self.cluster.nodes) as follower:
            members, moment = self.fill(), follower.moment()
            run(self.wire, "ZINCRBY best 7 milk;ZREM best salt;ZADD best 1 new")
            follower.catch_up()
            follower.kill()
            self.expect_back(members, str(follower.path), "--at", moment, "--undo", follower.new_folder())

    def test_watch_shows_the_value_and_the_counter(self):
        run(RedisGateway(self, self.cluster.nodes, "--relaxed", "best").connect(), "ZADD best 2.5 milk;ZINCRBY best 3 milk")
        with start(*self.words, "watch", "--all") as watcher:
            line = json.loads(watcher.stdout.readline())
            watcher.terminate()
        self.assertEqual(line, {"key": "best", "fields": [{"field_base64": base64.b64encode(b"\xffzmilk").decode(), "value": "2.5", "count": 3}]})

    def test_the_page_edits_the_same_members(self):
        run(self.wire, "ZADD best 2.5 milk")
        with Web(self.cluster[0], more=("--operate", "--token", token_file(self))) as web:
            wait_for(lambda: any(node["answers"] for node in web.status()["nodes"]), "the node on the page", RUN_SECONDS)
            answer = web.ask("/api/key?key=best&field=%FFzmilk&amount=3", "POST", {"Authorization": "Bearer " + TOKEN})
            self.assertEqual(self.wire(*ALL), [b"milk", b"5.5"], answer)

    @unittest.skipUnless(importlib.util.find_spec("redis"), "needs python3-redis")
    def test_the_example_of_the_manual(self):
        with open(os.path.join(SOURCE, "docs/redis/redis.md"), encoding="utf-8") as file:
            source, output = re.search(r"### A best-seller list\n.*?```python\n(.*?)```\n```text\n(.*?)```", file.read(), re.S).groups()
        source = source.replace("127.0.0.1:6379", "%s:%d" % self.gateway.address)
        self.assertEqual(subprocess.check_output([sys.executable, "-c", source], text=True, timeout=RUN_SECONDS), output)


if __name__ == "__main__":
    harness.main()
