#!/usr/bin/python3
# tier: release
# sanitized: yes
"""test_races.py - `cartwheel redis` on a cluster: hot keys, two gateways, and killed nodes."""
import collections
import concurrent.futures
import hashlib
import itertools
import threading

import harness
from cluster import ClusterCase
from harness import wait_for
from real_redis import SECONDS, encode, plain
from redis_gateway import LOOSE, RedisGateway, TappedGateway


def race(wires, commands):
    for wire, command in zip(wires, commands):
        wire.socket.sendall(encode(command))
    return [wire.receive() for wire in wires]


class Races(ClusterCase):
    shape = {"engine": "memory"}

    def setUp(self):
        super().setUp()
        self.gateways = [RedisGateway(self, [node], *LOOSE) for node in self.cluster.nodes[:2]]
        self.one, self.other = self.both = [gateway.connect() for gateway in self.gateways]

    def test_hot_keys(self):
        wires = [gateway.connect() for gateway in self.gateways * 150]
        for command in (["SET", "hot", "%"], ["INCR", "count"], ["HINCRBY", "sold", "a", 2], ["SADD", "seen", "%"]) * 3:
            replies = race(wires, ([i if word == "%" else word for word in command] for i in itertools.count()))
            self.assertEqual([text for kind, text in replies if kind == "-"], [])
        for wire in self.both:
            self.assertEqual((wire("GET", "count"), wire("HGET", "sold", "a"), wire("SCARD", "seen")), (b"900", b"1800", 300))
        self.assertEqual(self.one("GET", "hot"), self.other("GET", "hot"))

    def test_one_gateway_has_one_winner(self):
        wires = [self.gateways[0].connect() for _ in range(20)]
        self.assertEqual(sorted(map(plain, race(wires, [["INCR", "id"]] * 20))), list(range(1, 21)))
        self.assertEqual(sum(map(plain, race(wires, [["SETNX", "r0", "v"]] * 20))), 1)
        for _ in range(10):
            race(wires, (["RENAME", *self.rng.sample(["r0", "r1", "r2"], 2)] for _ in wires))
            self.assertEqual(self.one("EXISTS", "r0", "r1", "r2"), 1)

    def test_one_holder_releases_a_lock_by_its_value(self):
        key, gateways = self.new_key(), [RedisGateway(self, [node]) for node in self.cluster.nodes[:2]]
        wires = [gateway.connect() for gateway in gateways * 3]
        wires[0]("SET", key, "anna")
        self.assertEqual(list(map(plain, race(wires, [["SET", key, "bo", "IFEQ", "anna"]] * 6))).count(b"OK"), 1)
        self.assertEqual(sum(map(plain, race(wires, [["DELIFEQ", key, "bo"], ["DELEX", key, "IFEQ", "bo"]] * 3))), 1)
        replies = wires[0].pipeline([["PFCOUNT", key], ["SET", key, "v", "IFNE", "x"], ["DIGEST", key], ["PFADD", key, "v"]])
        self.assertEqual([text[:7] for _, text in replies], [b"NOPERM "] * 4)
        self.assertEqual(gateways[0].figure("refused_commands"), 3)

    def test_a_script_runs_at_each_gateway(self):
        def load(number):
            return self.one("SCRIPT", "LOAD", "return redis.call('incrby', KEYS[1], %d)" % number)

        key = self.new_key()
        replies = self.other.pipeline([["EVALSHA", load(1).upper(), 1, key], ["GET", key],
                                       ["MULTI"], ["EVALSHA", load(2), 1, key], ["GET", key], ["EXEC"]])
        self.assertEqual([plain(replies[i]) for i in (0, 1, 5)], [1, b"1", [3, b"3"]])
        self.assertEqual(self.other("SCRIPT", "EXISTS", load(3), "0" * 40, "x", load(4)), [1, 0, 0, 1])
        for source in b"", b"return 5", b"return 6".ljust(1 << 20):
            self.assertEqual(self.one("EVAL", source, 0), self.other("EVALSHA", hashlib.sha1(source).hexdigest(), 0))
        digest = load(7)
        self.one("SCRIPT", "FLUSH")
        self.assertEqual([wire("SCRIPT", "EXISTS", digest) for wire in self.both], [[0], [0]])

    def test_two_gateways_merge(self):
        for before, first, second, read, allowed in (
                ("SET % a EX 900", "EXPIRE % 800", "DEL %", "GET %", [None]),
                ("SET % a EX 900", "EXPIRE % 800", "SET % b", "GET %", [b"b"]),
                ("INCRBY % 1000", "INCR %", "DEL %", "GET %", [None, b"1"]),
                ("INCRBY % 1000", "INCR %", "SET % 5", "GET %", [b"5", b"6"]),
                ("HSET % a 1", "HSET % b 1", "HDEL % a", "HKEYS %", [[b"b"]]),
                ("HSET % a 1", "HSET % b 1", "DEL %", "HKEYS %", [[], [b"b"]]),
                ("DEL %", "HINCRBY % a 1", "SADD % a", "TYPE %", [b"hash", b"set"])):
            for _ in range(20):
                key = self.new_key()
                commands = [[key if word == "%" else word for word in line.split()] for line in (before, first, second, read)]
                self.one(*commands[0])
                race(self.both, commands[1:3])
                self.assertIn(self.one(*commands[3]), allowed, (first, second))
                self.assertEqual(self.one(*commands[3]), self.other(*commands[3]))

    def test_a_count_outgrows_the_share_of_a_node(self):
        for _ in range(3):
            self.assertEqual((self.one("INCRBY", "large", 2 ** 53), self.other("DECRBY", "large", 2 ** 53)), (2 ** 53, 0))

    def test_multi_is_seen_whole(self):
        for _ in range(30):
            self.one.socket.sendall(b"MULTI\nHINCRBY pair a 1\nPING\nHINCRBY pair b 1\nEXEC\n")
            self.assertEqual(*self.other("HMGET", "pair", "a", "b"))


class LastWriteWins(Races):
    shape = {**Races.shape, "settings": {"conflict/policy": "last-write-wins"}}


class Failures(ClusterCase):
    def test_killed_nodes_lose_nothing(self):
        cluster = self.new_cluster(3)
        cluster.start()
        gateway = RedisGateway(self, cluster.nodes)
        stop, stored, adds = threading.Event(), [], []

        def write(wire, name):
            for i in itertools.takewhile(lambda _: not stop.is_set(), itertools.count()):
                key = "%s%d" % (name, i)
                *puts, add = wire.pipeline([["SET", key, 1], ["HSET", key[:-1] + "h", i, 1], ["INCR", "count"]])
                reads = (["GET", key], ["HGET", key[:-1] + "h", i])
                stored.extend(read for read, put in zip(reads, puts) if put[0] != "-")
                adds.append(add[1].split()[0] if add[0] == "-" else b"OK")
                stop.wait(0.005)

        def progress():
            goal = adds.count(b"OK") + 100
            wait_for(lambda: adds.count(b"OK") > goal, "increments", SECONDS)

        with concurrent.futures.ThreadPoolExecutor(4) as pool:
            writers = [pool.submit(write, gateway.connect(), name) for name in "abcd"]
            try:
                for node in cluster.nodes:
                    progress()
                    node.kill()
                    progress()
                    node.start()
                    cluster.wait_ready()
            finally:
                stop.set()
        for writer in writers:
            writer.result()
        wire, counts = RedisGateway(self, cluster.nodes, "--r", "3").connect(), collections.Counter(adds)
        print("increments:", dict(counts), "failed puts:", 2 * len(adds) - len(stored))
        self.assertEqual(set(wire.pipeline(stored)), {("$", b"1")})
        self.assertIn(int(wire("GET", "count")) - counts[b"OK"], range(counts[b"UNKNOWN"] + 1), counts)

    def test_an_add_after_a_kill_has_a_known_outcome(self):
        cluster = self.new_cluster(3, engine="memory")
        cluster.start()
        wire = RedisGateway(self, cluster.nodes).connect()
        wire("INCR", "count")
        cluster[0].kill()
        self.assertEqual(wire("INCR", "count"), 2)

    def test_the_floor_tells_a_copy_that_has_missed_the_write(self):
        """A node of its own has the key as it was before."""
        cluster = self.new_cluster(2, engine="memory")
        cluster.start()
        node, behind = self.client_of(cluster[0]), self.client_of(self.enterContext(harness.Node(engine="memory")))
        ask = TappedGateway(self, cluster[0], "--r", "1", "--w", "1", *LOOSE)

        def read_after(command):
            """The next get, if it has `wait_for`. It has none if both nodes have confirmed the write."""
            ask("SET k 1")
            behind.op("restore", key=b"k", object=node.op("get", key=b"k", whole=True)["object"])
            ask(command)
            self.assertEqual(ask("EXISTS k"), command != "DEL k")
            return "wait_for" in ask.requests[0] and ask.requests[-1]

        for command in ("SET k 2", "INCR k", "DEL k", "EXPIRE k 900"):
            get = wait_for(lambda: read_after(command), "a floor for " + command, 30)
            asked = {"key": b"k", "floor": get["floor"], "wait_for": get["wait_for"], "r": 1}
            if command in ("SET k 2", "INCR k"):
                self.assertTrue(behind.op("get", **asked).get("stale"), command)
            else:
                self.assertEqual(get["wait_for"], "owners")

    def test_one_owner_is_enough(self):
        cluster = self.new_cluster(3, engine="memory")
        cluster.start()
        first, second, third = cluster.nodes
        wire = RedisGateway(self, [third], "--r", "1", "--w", "1", "--relaxed", "tally", merges=True).connect()
        cluster.kill([first, second])
        for node in (first, second):
            cluster.wait_down(node, seconds=SECONDS)
        for command, reply in (("SET k 1", b"OK"), ("INCR tally", 1), ("EXPIRE k 900", 1), ("DEL k", 0), ("GET k", None)):
            self.assertEqual(wire(*command.split()), reply)
        self.assertRegex(RedisGateway(self, [third], "--timeout", "1000").connect().pipeline([["SET", "k", 1]])[0][1], b"^TRYAGAIN")


if __name__ == "__main__":
    harness.main()
