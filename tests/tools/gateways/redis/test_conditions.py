#!/usr/bin/python3
# tier: short
# sanitized: yes
"""test_conditions.py - SET NX, WATCH and scripts are atomic through several gateways."""
import concurrent.futures
import itertools
import threading

import harness
from cluster import ClusterCase, ask
from harness import wait_for
from real_redis import SECONDS, plain
from redis_gateway import INCREMENT, RedisGateway, delay
from test_races import race


def run(wire, lines):
    """Returns the reply to the last command."""
    return wire.pipeline([line.split() for line in lines.split(";")])[-1]


class Conditions(ClusterCase):
    shape = {"engine": "memory", "partitions": 4}

    def setUp(self):
        super().setUp()
        self.gateways = [RedisGateway(self, [node]) for node in self.cluster.nodes]
        self.wires = [gateway.connect() for gateway in self.gateways * 2]

    def race(self, *command):
        return [plain(reply) for reply in race(self.wires, [command] * 6)]

    def test_one_rename_wins(self):
        for number in range(8):
            old, new = self.new_key(), [self.new_key() for _ in range(3)]
            run(self.wires[0], "HSET {0} cart tea;HINCRBY {0} visits 2;EXPIRE {0} 900".format(old.decode()))
            targets = new[:1] * 3 if number % 2 else new
            replies = race(self.wires[:3], [["RENAME", old, target] for target in targets])
            self.assertCountEqual(replies, [("+", b"OK")] + [("-", b"ERR no such key")] * 2)
            won = targets[replies.index(("+", b"OK"))]
            self.assertEqual((self.wires[1]("HVALS", won), self.wires[2]("EXISTS", old, *new)), ([b"tea", b"2"], 1))
            self.assertGreater(self.wires[0]("TTL", won), 0)

    def test_a_rename_loses_no_increment(self):
        taken = 0
        for _ in range(20):
            replies = race(self.wires[:3], [["RENAME", "tally", "batch"], ["INCR", "tally"], ["INCR", "tally"]])
            self.assertIn(replies[0], [("+", b"OK"), ("-", b"ERR no such key")])
            taken += int(self.wires[0]("GETDEL", "batch") or 0)
        self.assertEqual(taken + int(self.wires[0]("GET", "tally") or 0), 40)

    def test_a_rename_keeps_the_expiry_of_each_field(self):
        def left(key, **field):
            reply = ask(self.cluster[0], op="ttl", key=key, r=3, **field)
            return round(reply["ttl_ms"] / 10**6) * 1000 if "ttl_ms" in reply else None

        relaxed = RedisGateway(self, self.cluster.nodes, "--relaxed", "*").connect()
        for wire, ttls, key_ttl in itertools.product((self.wires[0], relaxed), ([2000, None], [2000], [2000, 9000]), (None, 5000)):
            old, new = self.new_key(), self.new_key()
            changes = [{"op": "put", "field": str(ttl), "value": "4711", **({"ttl": ttl} if ttl else {})} for ttl in ttls]
            ask(self.cluster[0], op="write", key=old, changes=changes, w=3, **({"ttl": key_ttl} if key_ttl else {}))
            self.assertEqual((wire("RENAME", old, new), wire("HSET", new, "later", 1)), (b"OK", 1))
            self.assertEqual(left(new), key_ttl, ttls)
            wire("PERSIST", new)
            self.assertEqual([left(new, field=str(ttl)) for ttl in ttls], ttls, key_ttl)

    def test_one_winner(self):
        for _ in range(10):
            key = self.new_key()
            self.assertCountEqual(self.race("SET", key, 0, "NX", "EX", 900), [b"OK"] + [None] * 5)
            self.assertCountEqual(self.race("EVAL", INCREMENT, 1, key), range(1, 7))
            self.assertCountEqual(self.race("APPEND", key, "x"), range(2, 8))
            self.assertGreater(self.wires[0]("TTL", key), 0)
            self.assertCountEqual(self.race("GETSET", key, "t"), [b"6xxxxxx"] + [b"t"] * 5)
            self.assertCountEqual(self.race("GETDEL", key), [b"t"] + [None] * 5)
            self.assertEqual(sum(self.race("HSETNX", key, "f", 1)), 1)
            self.race("WATCH", key), self.race("MULTI"), self.race("HINCRBY", key, "f", 1)
            self.assertCountEqual(self.race("EXEC"), [[2]] + [None] * 5)

    def test_plain_increments_beside_scripts(self):
        for _ in range(40):
            commands = self.rng.choices([["INCR", "mixed"], ["EVAL", INCREMENT, 1, "mixed"]], k=6)
            self.assertEqual({kind for kind, _ in race(self.wires, commands)}, {":"})
        self.assertEqual(self.wires[0]("GET", "mixed"), b"240")

    def test_a_script_keeps_the_expiry_of_a_native_value(self):
        ask(self.cluster[0], op="put", key=b"native", value=b"1", ttl=900)
        self.assertEqual(self.wires[0]("EVAL", INCREMENT, 1, "native"), 2)
        self.assertGreater(self.wires[0]("TTL", "native"), 0)

    def test_each_window_of_a_limit_expires(self):
        script = """local n = redis.call('INCR', KEYS[1]) if n == 1 then redis.call('PEXPIRE', KEYS[1], 30) end
                    return {n, redis.call('PTTL', KEYS[1])}"""
        windows = 0
        while windows < 20:
            for place, left_ms in self.race("EVAL", script, 1, "window"):
                self.assertGreater(left_ms, 0)
                windows += place == 1

    def test_watch(self):
        wire, aborted, done = self.wires[0], ("*", None), ("*", [("+", b"OK")])
        for other in wire, self.wires[1]:
            for change in "SET w 1", "INCR w", "EXPIRE w 900", "DEL w", "GETSET w 1":
                run(wire, "SET w 1; WATCH w")
                run(other, change)
                self.assertEqual(run(wire, "WATCH w; MULTI; SET w lost; EXEC"), aborted, change)
                self.assertNotEqual(wire("GET", "w"), b"lost")
        for before, reply in (("WATCH w; SET w 2", aborted), ("SET w 1; WATCH w; GET w; SET v 1", done),
                              ("WATCH w; SET w 2; UNWATCH", done), ("WATCH w; SET w 2; MULTI; DISCARD", done)):
            self.assertEqual(run(wire, before + "; MULTI; SET w 3; EXEC"), reply, before)
        self.assertEqual(run(wire, "WATCH w; DEL w; MULTI; EXEC"), aborted)
        self.assertEqual(run(wire, "WATCH w; SELECT 1; MULTI; WATCH w; EXEC"), ("*", []))
        for commands in "WATCH w v", "WATCH w; WATCH v", "WATCH w; MULTI; SET v 1", "WATCH w; MULTI; SELECT 2", \
                "WATCH w; MULTI; GET v; SET w 1", "WATCH w; MULTI; SET w 1; GET v":
            self.assertRegex(run(wire, "DISCARD; UNWATCH;" + commands)[1], b"^NOPERM .*WATCH")

    def test_watch_guards_reads_of_other_keys(self):
        wire, other = self.wires[:2]
        for reads, values in ("GET x", [b"1"]), ("GET x; GET seal; EXISTS x y", [b"1", b"0", 1]):
            run(wire, "SET x 1; SET seal 0; WATCH seal")
            replies = wire.pipeline([command.split() for command in ("MULTI; %s; EXEC; SET seal 0" % reads).split(";")])
            self.assertEqual([value for _, value in replies[-2][1]], values)
            wire("WATCH", "seal")
            other("SET", "seal", 1)
            self.assertEqual(run(wire, "MULTI; %s; EXEC" % reads), ("*", None))

    def test_a_winner_learns_of_a_write_that_another_node_has_refused(self):
        def write(client, tag=None):
            tag = tag or client.op("get", key=b"rivals", decided=True)["tag"]
            return client.op("put", key=b"rivals", value=b"v", if_unchanged=tag)

        near, far = self.clients[:2]
        first = write(near)
        for _ in range(2):  # A refusal shows again although the node knows of a rival.
            wait_for(lambda: write(near).get("uncontested"), "a write without rivals")
            wait_for(lambda: write(far, first["tag"])["status"] == "changed" and "uncontested" not in write(near), "a sign of the rival")

    def test_a_distant_gateway_does_not_starve(self):
        distant, stop = RedisGateway(self, [delay(self, self.cluster[2])], "--no-discovery").connect(), threading.Event()

        def press(wire):
            places = []
            while not stop.is_set():
                places.append(wire("EVAL", INCREMENT, 1, "hot"))
            return places

        with concurrent.futures.ThreadPoolExecutor(6) as pool:
            near = pool.map(press, self.wires)
            try:
                places = [distant("EVAL", INCREMENT, 1, "hot") for _ in range(5)]
            finally:
                stop.set()
        places = sum(near, places)
        self.assertEqual(sorted(places), list(range(1, len(places) + 1)))

    def test_a_native_writer_does_not_starve(self):
        stop = threading.Event()

        def press(wire):
            return len([wire("EVAL", INCREMENT, 1, "shared") for _ in iter(stop.is_set, True)])

        def add(client):
            tag = client.op("get", key=b"shared", decided=True, timeout=10000)["tag"]
            return client.op("write", key=b"shared", if_unchanged=tag, changes=[{"op": "add", "amount": 1}], timeout=10000)["status"] == "ok"

        with concurrent.futures.ThreadPoolExecutor(6) as pool:
            added = pool.map(press, self.wires)
            try:
                wait_for(lambda: self.client.op("get", key=b"shared")["status"] == "ok", "the first increment")
                for client in self.clients:
                    wait_for(lambda: add(client), "a native write", SECONDS, pause=0.01)
            finally:
                stop.set()
        self.assertEqual(int(self.wires[0]("GET", "shared")), sum(added) + len(self.clients))

    def test_plain_writes_do_not_starve_a_condition(self):
        distant, stop = RedisGateway(self, [delay(self, self.cluster[2])], "--no-discovery").connect(), threading.Event()

        def press(wire):
            return len([wire("INCR", "visits") for _ in iter(stop.is_set, True)])

        with concurrent.futures.ThreadPoolExecutor(3) as pool:
            added = pool.map(press, self.wires[:3])
            try:
                taken = sum(int(distant("GETSET", "visits", 0) or 0) for _ in range(10))
            finally:
                stop.set()
        self.assertEqual(taken + int(distant("GETDEL", "visits")), sum(added))

    def test_an_unknown_condition_is_no_err(self):
        wire = RedisGateway(self, [delay(self, self.cluster[0], b"lost value")], "--no-discovery", "--timeout", "1500", merges=True).connect()
        for command, word in ("SETNX", b"UNKNOWN"), ("SET", b"ERR"):
            replies = iter(lambda: wire.pipeline([[command, "doubt", "lost value"]])[0][1], None)
            self.assertRegex(next(one for one in itertools.islice(replies, 20) if not one.startswith(b"TRYAGAIN")),
                             b"^%s the outcome is unknown" % word)


class Minority(ClusterCase):
    def test_only_conditions_increments_and_claims_need_a_majority(self):
        cluster = self.new_cluster(3, engine="memory", partitions=4)
        cluster.start()
        wire = RedisGateway(self, [cluster[2]], "--r", "1", "--w", "1", "--relaxed", "r", "--timeout", "5000",
                            merges=True).connect()
        wire("SETNX", "first", 1)
        cluster.kill(cluster.nodes[:2])
        for node in cluster.nodes[:2]:
            cluster.wait_down(node, seconds=SECONDS)
        replies = wire.pipeline([["HSET", "h", 1, 1], ["SADD", "s", 1], ["EVAL", INCREMENT, 1, "k"], ["INCR", "k"], ["SETNX", "r", 1], ["WATCH", "r"]])
        self.assertEqual([text[:8] if kind == "-" else text for kind, text in replies], [1, b"TRYAGAIN", b"TRYAGAIN", b"TRYAGAIN", 1, b"TRYAGAIN"])
        self.assertNotRegex(str(replies), "`|region|try again")
        self.assertEqual(run(wire, "MULTI; SET r 2; EXEC"), ("*", None))


if __name__ == "__main__":
    harness.main()
