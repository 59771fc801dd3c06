#!/usr/bin/python3
# sanitized: yes
"""test_replies.py - random commands go to `cartwheel redis` and to redis-server 7.0, and the replies are equal.

Two clients alternate, each through its own gateway. SEED repeats a run; REPLIES_SECONDS tries further seeds for so long.
"""
import os
import random
import re
import time
import unittest
from pathlib import Path

import harness
from cluster import ClusterCase
from commands import DONE, Ran
from real_redis import REDIS, RealRedis, Wire
from redis_commands import (APART_S, COMPARED, FAREWELL, NEWER, OF_THE_SERVER, RANDOM, SOURCES, UNORDERED, Commands,
                            ReadingCommands, ServerCommands, StrictCommands)
from redis_gateway import LOOSE, RedisGateway

SEEDS, PIPELINES = 25, 80


class Near(int):
    """A time that was counted from the moment of a command."""
    unit = 1

    def __eq__(self, other):
        return isinstance(other, int) and abs(self - other) < APART_S // 4 * self.unit


class NearMs(Near):
    unit = 1000


def pairs(items):
    return sorted(zip(items[::2], items[1::2]))


def essence(command, reply, queued, exact):
    """The reply without what Redis leaves open. `exact` has the absolute ends that were given."""
    name, (kind, content) = command[0].upper(), reply
    if kind == "-":
        return kind, content.split()[0]
    if name in OF_THE_SERVER:
        return kind
    if kind == ":" and name.endswith(("TTL", "EXPIRETIME")) and content > 0 and not ("TIME" in name and content in exact):
        return kind, (NearMs if name[0] == "P" else Near)(content)
    if name in RANDOM and kind == "$":
        return kind, content is None
    if not isinstance(content, list):
        return reply
    if name == "EXEC":
        return kind, [essence(*one, [], exact) for one in zip(queued, content)], len(content)
    if name.startswith("EVAL"):
        return kind, [essence(command, item, [], exact) for item in content]
    if name in RANDOM:
        items = pairs(content) if len(command) > 3 and content and content[0][0] == "$" else sorted(content)
        return kind, items if int(command[2]) >= 99 else [item[0] == "*" for item in items]  # 99 are all
    if name == "HELLO":
        return kind, [pair for pair in pairs(content) if pair[0][1] not in (b"id", b"version")]
    if name in ("HSCAN", "SSCAN", "ZSCAN"):
        return kind, content[0], content[1][0], (sorted if name == "SSCAN" else pairs)(content[1][1])
    return kind, pairs(content) if name == "HGETALL" else sorted(content) if name in ("KEYS", *UNORDERED) else content


def scan(wire, *options):
    cursor, keys = wire("SCAN", 0, *options)
    while cursor != b"0":
        cursor, more = wire("SCAN", cursor, *options)
        keys += more
    return keys


class Coverage(unittest.TestCase):
    def test_each_served_command_is_compared(self):
        folder = Path(__file__).resolve().parents[4] / "tools/gateways/redis"
        sources = "".join(path.read_text(encoding="utf-8") for path in folder.rglob("*.c"))
        tables = "".join(re.findall(r"(?ms)const verb_t (?:on_\w+|watched_key_verbs|s_transaction)\[\] = .*?^};", sources))
        served = set(re.findall(r'\{\s*"(\w+)",\s+-?\d', tables.upper()))
        self.assertGreater(len(served), 100)
        self.assertEqual(served - COMPARED, NEWER, "give each command a form in redis_commands.py, or name it in NEWER")


@unittest.skipUnless(REDIS, "needs redis-tools")
class Replies(ClusterCase):
    shape = None

    def setUp(self):
        super().setUp()
        self.redis = RealRedis(self)
        self.original = Wire(self, self.redis.address)
        if b"redis_version:7.0." not in self.original("INFO"):
            self.skipTest("needs Redis 7.0, as in Debian 12")

    def serve(self, number, options=LOOSE):
        self.nodes = self.new_cluster(number, partitions=4, durability="none", n=number, r=number // 2 + 1, w=number // 2 + 1)
        self.nodes.start()
        self.gateways = [RedisGateway(self, nodes, *options) for nodes in (self.nodes.nodes, self.nodes.nodes[::-1])]
        self.copy = self.gateways[0].connect()

    def play(self, seed, commands):
        clients = [(Wire(self, self.redis.address), gateway.connect()) for gateway in self.gateways]
        for wire in clients[1]:
            wire("HELLO", 3)
        for wire in clients[0]:
            wire("SCRIPT", "FLUSH")
        exact = {end for ms in commands.times_ms for end in (ms, ms // 1000, (ms + 500) // 1000)}
        story, queued = [], []
        for _ in range(PIPELINES):
            client = commands.client = commands.draw.randrange(2)
            pipeline = commands.pipeline()
            story.append("client %d:" % client)
            for command, wanted, got in zip(pipeline, *(wire.pipeline(pipeline) for wire in clients[client])):
                story.append("  %.150r -> %.100r" % (command, wanted))
                if essence(command, wanted, queued, exact) != essence(command, got, queued, exact):
                    self.fail("SEED=%d\n%s\nRedis:     %.900r\nCartwheel: %.900r" % (seed, "\n".join(story[-40:]), wanted, got))
                if wanted == ("+", b"QUEUED"):
                    queued.append(command)
                elif command[0].upper() == "MULTI" and wanted[0] == "+":
                    queued = []
        for wires in clients:
            self.assertEqual(*(wire.pipeline([FAREWELL]) for wire in wires))
        for wire in sum(clients, ()):
            wire.close()
        return len(story) - PIPELINES

    def expect_same_data(self, note):
        wanted = {name: (content, NearMs(end)) for name, (content, end) in self.original.dump().items()}
        self.assertEqual(wanted, self.copy.dump(), note)
        self.assertEqual(self.copy("DBSIZE"), sum(database == 0 for database, _ in wanted), note)

    def cartwheel(self, *words):
        ran = Ran("--node", self.nodes[0].client_endpoint, "--timeout", "30000", *words)
        self.assertEqual(ran.status, DONE, ran)

    def test_random_commands(self):
        self.serve(3)
        self.compare(Commands, SEEDS)

    def test_each_script(self):
        self.serve(1)
        for source in SOURCES:
            command = ["EVAL", source, 1, "k", "[7]"]
            self.assertEqual(*(essence(command, wire.pipeline([command])[0], [], ()) for wire in (self.original, self.copy)), source)

    def test_conditional_rounds(self):
        self.serve(3, ["--allow-flush"])
        self.compare(StrictCommands, SEEDS // 3)

    def test_transactions_that_only_read(self):
        self.serve(3, ["--allow-flush"])
        self.compare(ReadingCommands, SEEDS // 8)

    def test_commands_on_the_server(self):
        self.serve(1)
        self.compare(ServerCommands, 1)

    def test_redis_lacks_the_newer_commands(self):
        for name in NEWER:
            self.assertIn(b"unknown command", self.original.pipeline([[name]])[0][1], name)

    def compare(self, kind, seeds):
        first = seed = self.draw_seed()
        until, count = time.monotonic() + int(os.environ.get("REPLIES_SECONDS", 0)), 0
        while seed < first + seeds or time.monotonic() < until:
            commands = kind(random.Random(seed))
            count += self.play(seed, commands)
            self.expect_same_data("SEED=%d" % seed)
            for options in ("COUNT", 1), ("MATCH", *commands.pattern()), ("TYPE", *commands.one_of("string", "HASH", "set", "zset", "list")):
                self.assertCountEqual(scan(self.copy, *options), set(scan(self.original, *options)), (seed, options))
            for wire in self.original, self.copy:
                wire("FLUSHALL")
            seed += 1
        print("seeds: %d, equal replies: %d" % (seed - first, count))

    def test_the_data_holds_through_a_restart_and_each_kind_of_import(self):
        seed = self.draw_seed()
        draw = random.Random(seed)
        players = [Commands(draw) for _ in range(4)]
        for number, commands in enumerate(players):
            commands.keys = [key + b"%d" % number for key in commands.keys]
            # Imports may move an end a little, so these compare none exactly.
            commands.forms = [form for form in commands.forms if not form[0].startswith("FLUSH") and not form[0].endswith(("AT", "TIME"))]
        self.serve(1)
        path = os.path.join(self.nodes[0].folder, "export")
        for way in "restart", [], ["--json-lines"], ["--csv"], "redis", None:
            for commands in players:
                self.play(seed, commands)
            if way == "restart":
                self.nodes[0].restart()
            elif way == "redis":
                self.serve(1)
                self.cartwheel("import", "--redis", "%s:%d" % self.redis.address)
            elif way is not None:
                self.cartwheel("export", *way, path)
                self.copy("FLUSHALL")
                if draw.random() < 0.5:
                    self.serve(1)
                self.cartwheel("import", *way, path)
                os.remove(path)
            self.expect_same_data("SEED=%d, %s" % (seed, way))


if __name__ == "__main__":
    harness.main()
