#!/usr/bin/python3
# short: OneRedis SecondTry
"""test_ordering.py - a key behaves as in one Redis through several gateways, and says so when it cannot."""

import harness
from cluster import ClusterCase, ask
from harness import wait_for
from real_redis import SECONDS, encode, plain
from redis_gateway import INCREMENT, RedisGateway, TappedGateway


def commands(lines, key="k"):
    return [[key if word == "%" else word for word in line.split()] for line in lines.split(";")]


def together(wires, scripts, key):
    """Sends each wire its commands at the same moment. Returns the last reply of each."""
    pipelines = [commands(script, key) for script in scripts]
    for wire, pipeline in zip(wires, pipelines):
        wire.socket.sendall(b"".join(map(encode, pipeline)))
    return tuple([plain(wire.receive()) for _ in pipeline][-1] for wire, pipeline in zip(wires, pipelines))


def shown(request):
    flags = [name for name in ("decided", "if_unchanged", "merge", "replace", "strict") if name in request]
    return " ".join([request["op"], *flags, *("%s=%d" % (name, request[name]) for name in "rw" if name in request)])


def requests(tap, lines):
    """Returns the requests about keys that the last of the commands has caused."""
    for line in lines.split(";"):
        tap(line)
    return [shown(request) for request in tap.requests if request["op"] != "add"]  # An add fetches a ticket.


READ, PLAIN = ["get strict"], ["get strict", "write strict"]
DECIDED = ["get decided strict", "write if_unchanged merge strict"]


class OneRedis(ClusterCase):
    shape = {"engine": "memory", "partitions": 4}

    def test_each_race_ends_as_one_of_its_two_orders(self):
        wires = [RedisGateway(self, [node], "--no-discovery").connect() for node in self.cluster.nodes[:2]]
        redeem = "MULTI;GET %;DEL %;EXEC"
        for before, first, second, read, orders in (
                ("SET % t", redeem, redeem, "GET %", [([b"t", 1], [None, 0], None), ([None, 0], [b"t", 1], None)]),
                ("SET % t", "MULTI;GET %;SET % a;EXEC", "MULTI;GET %;SET % b;EXEC", "GET %",
                 [([b"t", b"OK"], [b"a", b"OK"], b"b"), ([b"b", b"OK"], [b"t", b"OK"], b"a")]),
                ("SET % 5", "INCR %", "INCR %", "GET %", [(6, 7, b"7"), (7, 6, b"7")]),
                ("SET % 5", "INCR %", "SET % 100", "GET %", [(6, b"OK", b"100"), (101, b"OK", b"101")]),
                ("INCRBY % 5", "INCR %", "SET % 100", "GET %", [(6, b"OK", b"100"), (101, b"OK", b"101")]),
                ("INCRBY % 5", "INCR %", "DEL %", "GET %", [(6, 1, None), (1, 1, b"1")]),
                ("SET % a", "SET % b XX", "DEL %", "GET %", [(b"OK", 1, None), (None, 1, None)]),
                ("SET % a", "APPEND % b", "SET % c", "GET %", [(2, b"OK", b"c"), (2, b"OK", b"cb")]),
                ("SET % a", "EXPIRE % 0", "UNLINK %", "GET %", [(1, 0, None), (0, 1, None)]),
                ("SET % a", "EXPIRE % 900 NX", "EXPIRE % 900 NX", "GET %", [(1, 0, b"a"), (0, 1, b"a")]),
                ("SET % a EX 900", "GETEX % EX 800", "SET % b", "MULTI;GET %;PERSIST %;EXEC",
                 [(b"a", b"OK", [b"b", 0]), (b"b", b"OK", [b"b", 1])]),
                ("DEL %", "SADD % a", "SADD % a", "SCARD %", [(1, 0, 1), (0, 1, 1)]),
                ("HSET % a 1", "HINCRBY % a 1", "HSET % a 7", "HGET % a", [(2, 0, b"7"), (8, 0, b"8")]),
                ("HSET % a 1", "HDEL % a", "HDEL % a", "EXISTS %", [(1, 0, 0), (0, 1, 0)])):
            for _ in range(15):
                key = self.new_key()
                together(wires, [before], key)
                replies = together(wires, [first, second], key) + together(wires[::-1], [read], key)
                self.assertIn(replies, orders, (before, first, second))

    def test_an_increment_stores_the_sum_unless_it_finds_a_bare_counter(self):
        wires = [RedisGateway(self, [node]).connect() for node in self.cluster.nodes]
        wires[0]("SET", "visits", 10, "EX", 900), wires[0]("HSET", "cart", "tea", 10)
        for key, words, first in ("visits", ["INCR", "visits"], 11), ("cart", ["HINCRBY", "cart", "tea", 1], 11), ("bare", ["INCR", "bare"], 1):
            self.assertEqual([wire(*words) for wire in wires * 2], list(range(first, first + 6)))
            got = ask(self.cluster[0], op="get", key=key, **({"field": "tea"} if key == "cart" else {}))
            self.assertEqual((got["values"], got.get("count")), ([], 6) if key == "bare" else ([b"16"], None), key)
        self.assertGreater(wires[0]("TTL", "visits"), 0)

    def test_a_sum_loses_no_increment_that_merges(self):
        wires = [RedisGateway(self, [node], *options).connect() for node, options in zip(self.cluster.nodes, ([], [], ["--relaxed", "*"]))]
        wires[0]("SET", "sold", 1000)
        for _ in range(60):
            for wire in wires:
                wire.socket.sendall(encode(["INCR", "sold"]))
            self.ok("add", key=b"sold", amount=1)
            self.assertEqual([wire.receive()[0] for wire in wires], [":"] * 3)
        self.assertEqual(wires[0]("GET", "sold"), b"1240")

    def test_watch_sees_a_key_come_and_go(self):
        wire, other = (RedisGateway(self, [node]).connect() for node in self.cluster.nodes[:2])
        wire("WATCH", "entry")
        other("SET", "entry", "new"), other("DEL", "entry")
        self.assertEqual(wire.pipeline(commands("MULTI;SET entry old;EXEC"))[-1], ("*", None))

    def test_only_writes_that_depend_on_their_read_are_decided(self):
        tap = TappedGateway(self, self.cluster[0], "--relaxed", "loose")
        wait_for(lambda: requests(tap, "SET k 1;EXPIRE k 900") == ["expire strict"], "the cluster's settings")
        for lines, expected in (
                ("GET k", READ), ("SET k 1", PLAIN), ("SETEX k 900 1", PLAIN), ("MSET k 1", PLAIN),
                ("GETEX k EX 800", DECIDED), ("MULTI;SET k 1;EXPIRE k 900;GET k;EXEC", PLAIN),
                ("MULTI;GET k;EXPIRE k 700;EXEC", DECIDED),
                ("SET k 1 KEEPTTL", DECIDED), ("PERSIST k", DECIDED), ("INCR k", DECIDED), ("DEL k", DECIDED),
                ("DEL k", DECIDED[:1]), ("MULTI;GET k;SET k 1;EXEC", DECIDED), ("EXPIREAT k 1", READ + DECIDED),
                ("HSET k a 1", DECIDED), ("WATCH k;MULTI;DEL k;EXEC", [DECIDED[0], "write if_unchanged strict"]),
                ("SADD loose a", ["get", "write"]), ("DEL loose", ["get", "write"])):
            self.assertEqual(requests(tap, lines), expected, lines)

    def test_a_write_to_a_key_that_is_about_to_expire_is_decided(self):
        tap = TappedGateway(self, self.cluster[0])
        wait_for(lambda: requests(tap, "SET soon 1;EXPIRE soon 900") == ["expire strict"], "the cluster's settings")
        for line, expected in (("PEXPIRE soon 2900", DECIDED), ("EXPIRE soon 900", ["expire strict"] + READ + DECIDED),
                               ("SET soon 2 PX 2900", READ + DECIDED), ("SET soon 3", READ + DECIDED), ("SET soon 4", PLAIN)):
            self.assertEqual(requests(tap, line), expected, line)

    def test_a_key_that_expires_between_read_and_write_is_not_torn(self):
        tap = TappedGateway(self, self.cluster[0], "--timeout", "30000")

        def hold(request):
            """The first write waits until the key has expired: by itself, or by a renewal that the gateway has not read."""
            if "if_unchanged" in request and not held:
                held.append(shorten and self.ok("expire", key=request["key"], ttl_ms=1))
                wait_for(lambda: self.client.op("get", key=request["key"], fields=True)["status"] == "not_found", "the expiry")
        for key, ms, shorten in ("ends", 700, False), ("shortened", 900000, True):
            tap.answers, held = lambda request: None, []
            requests(tap, "HSET %s user 7 seen 1;PEXPIRE %s %d" % (key, key, ms))
            tap.answers = hold
            requests(tap, "MULTI;EXISTS %s;HSET %s seen 2;EXPIRE %s 900" % (key, key, key))
            self.assertEqual((tap("EXEC"), tap("HLEN " + key)), ([0, 1, 1], 1), key)

    def test_each_command_on_an_exact_key_is_decided(self):
        tap = TappedGateway(self, self.cluster[0], "--relaxed", "*", "--exact", "stock*")
        for line, reply, sent in (("SET stock 6", b"OK", 2), ("DECR stock", 5, 2),
                                  ("EXPIRE stock 900", 1, 2), ("DECR stock", 4, 2), ("GET stock", b"4", 1),
                                  ("GETEX stock EX 800", b"4", 2), ("PERSIST stock", 1, 2), ("MSET stock 9", b"OK", 2),
                                  ("INCRBY stock 2", 11, 2), ("TTL stock", -1, 1), ("DEL stock", 1, 2), ("EXPIRE stock 9", 0, 1)):
            self.assertEqual((tap(line), [shown(request) for request in tap.requests]), (reply, DECIDED[:sent]), line)
        tap("SET stock 5 EX 900")  # The first increment has to learn whether that time is the key's or the value's.
        self.assertEqual((tap("DECR stock"), [shown(request) for request in tap.requests]), (4, [DECIDED[0], "get strict", DECIDED[1]]))
        with self.assertRaisesRegex(AssertionError, "NOPERM .*--exact"):
            tap("RENAME stock old")

    def test_a_first_try_asks_a_majority_or_more(self):
        for size, sent in ("1", ""), ("3", " %s=3"):
            tap = TappedGateway(self, self.cluster[0], "--r", size, "--w", size)
            for line, expected in ("SET q 1", PLAIN), ("INCR q", DECIDED):
                self.assertEqual(requests(tap, line), [one + sent.replace("%s", name) for one, name in zip(expected, "rw")])

    def test_a_cluster_with_small_quorums_gets_majorities(self):
        cluster = self.new_cluster(3, engine="memory", partitions=4, r=1, w=1)
        cluster.start()
        tap = TappedGateway(self, cluster[0])
        wait_for(lambda: requests(tap, "SET q 1") == ["get strict r=2", "write strict w=2"], "majorities")


class SecondTry(ClusterCase):
    shape = OneRedis.shape

    def test_without_a_majority_commands_merge_and_are_counted(self):
        cluster = self.new_cluster(3, engine="memory", partitions=4)
        cluster.start()
        options = "--r", "1", "--w", "1", "--relaxed", "loose", "--timeout", "5000"
        gateway = RedisGateway(self, [cluster[0]], *options, merges=True)
        wire, refusing = gateway.connect(), RedisGateway(self, [cluster[0]], *options, "--no-merge", merges=True).connect()
        wire("SET", "k", 1)
        cluster.wait_equal([b"k"])
        cluster.kill(cluster.nodes[1:])
        for lines in ("INCR k", "DECRBY k 2", "HINCRBY h a 1", "ZINCRBY z 1 a", "ZADD z INCR 1 a", "MULTI;INCR k;EXPIRE k 9;EXEC",
                      "MULTI;GET k;DEL k;EXEC", "MULTI;GETEX k EX 900;SET k 7;EXEC",
                      "SADD s a", "SREM s a", "HDEL h a", "ZREM z a", "MULTI;SADD s a;EXPIRE s 9;EXEC"):
            self.assertRegex(wire.pipeline(commands(lines))[-1][1], b"^TRYAGAIN .*carts, tags.*--relaxed.* no lock or claim$", lines)
        lines = "GET k;SET k 5;EXPIRE k 900;GETEX k EX 800;DEL k k;HSET k a 1;MULTI;HSET k b 1;UNLINK k;EXEC;EXISTS k"
        self.assertEqual([wire(*command) for command in commands(lines)], [b"1", b"OK", 1, b"5", 0, 1, b"OK", b"QUEUED", b"QUEUED", [1, 0], 0])
        self.assertEqual((wire("INCR", "loose"), refusing("INCR", "loose")), (1, 2))
        for line in "SET k 1", "GET k", "INCR k", "DEL k":
            self.assertRegex(refusing.pipeline(commands(line))[0][1], b"^TRYAGAIN")
        self.assertRegex(wire.pipeline([["EVAL", INCREMENT, 1, "k"]])[0][1], b"^TRYAGAIN")
        self.assertEqual(gateway.figure("merged_commands"), 8)
        said = gateway.stop()
        self.assertRegex(said, r"^cartwheel: 1 increment .*--relaxed.*\ncartwheel: 1 command merged, .*\n"
                               r"cartwheel: 7 commands merged, .*\ncartwheel: 12 increments .*--relaxed.*\n$")
        self.assertEqual(said.count("("), said.count(")"), said)

    def test_a_set_of_unknown_outcome_is_sent_again_as_it_was(self):
        """Under another put_id, a delete would remove only one of the two."""
        tap = TappedGateway(self, self.cluster[0], merges=True)
        tap.answers = lambda request: "unknown" if request["op"] == "write" and request.get("strict") else None
        self.assertEqual(tap("SET doubt 1"), b"OK")
        first, *_, last = writes = tap.requests[1:]
        self.assertEqual({(write["op"], write["put_id"], write["context"]) for write in writes}, {("write", first["put_id"], first["context"])})
        self.assertEqual((last.get("again"), last.get("strict"), tap.gateway.figure("merged_commands")), (True, None, 1))

    def test_a_decided_write_of_unknown_outcome_keeps_its_condition(self):
        tap = TappedGateway(self, self.cluster[0])
        requests(tap, "SET token t EX 900;ZADD due 1 job")
        tap.answers = lambda request: "unknown" if "if_unchanged" in request else None
        for line in "INCR once", "DEL token", "PERSIST token", "HSET late a 1", "ZREM due job":
            with self.assertRaisesRegex(AssertionError, ("UNKNOWN" if line.startswith(("INCR", "ZREM")) else "ERR") + " the outcome is unknown"):
                tap(line)
            self.assertEqual({shown(request) for request in tap.requests}, set(DECIDED), line)

    def test_neither_defeats_nor_lateness_make_a_write_merge(self):
        tap = TappedGateway(self, self.cluster[0], "--timeout", "1000")
        wait_for(lambda: tap("PING") == b"PONG", "the survey")
        for status, tap.refusal in ("changed", {}), ("unavailable", {"late": True}):
            tap.answers = lambda request, status=status: status if "if_unchanged" in request else None
            with self.assertRaisesRegex(AssertionError, "TRYAGAIN|outcome is unknown"):  # A busy machine may miss the time-out.
                tap("HSET busy a 1")
        self.assertEqual(tap.gateway.figure("merged_commands"), 0)


class Regions(ClusterCase):
    def test_only_increments_claims_deletes_and_keys_with_a_revision_wait_for_the_other_region(self):
        cluster = self.new_cluster(1, engine="memory", partitions=4, settings={"node/region": "eu"})
        cluster.start()
        one = TappedGateway(self, cluster[0])
        wait_for(lambda: requests(one, "HSET alone%d a 1" % self.rng.getrandbits(60)) == DECIDED, "a decision in a single region")
        far = cluster.add(settings={"node/region": "us"})
        cluster.set_seeds()
        far.start()
        cluster.wait_ready()
        wait_for(lambda: ask(far, 1, op="replicas", regions=[{"name": "us", "n": 1}], deciding="us"), "the request for replicas", 60)
        for node in cluster.nodes:
            wait_for(lambda node=node: (status := ask(node, 1, op="status")) and not status["steps"] and
                     [one["n"] for one in status["regions"]] == [1, 1], "the replicas of us", 60)
        tap, local = TappedGateway(self, cluster[0], "--relaxed", "cart"), ["get strict", "write"]
        for lines, expected in (("HSET a f 1", local), ("MULTI;HSET a g 1;EXPIRE a 900;TTL a;EXEC", local), ("DEL none", READ),
                                ("DEL a", READ + DECIDED), ("HSET a f 1", READ + DECIDED), ("INCR n", DECIDED),
                                ("SETNX b 1", DECIDED), ("GET b", READ), ("SET b 2", PLAIN), ("INCR b", DECIDED),
                                ("GETEX b EX 900", READ + ["expire strict"]), ("PERSIST b;SADD s a", DECIDED),
                                ("HSET h f 1;HDEL h f", DECIDED), ("HSET cart tea 1 milk 2;HDEL cart tea", ["get", "write"]),
                                ("SET c 1;MULTI;GET c;DEL c;EXEC", DECIDED)):
            self.assertEqual(requests(tap, lines), expected, lines)
        each = TappedGateway(self, cluster[0], "--quorum", "each")
        self.assertEqual(requests(each, "HSET d a 1"), DECIDED)

        gateway = wait_for(lambda: "stay local and merge" in (new := RedisGateway(self, [cluster[0]], "--relaxed", "cart", merges=True)).greeting and new,
                           "a gateway that learns of the regions at its start", SECONDS)
        wire = gateway.connect()
        far.kill()
        cluster.wait_down(far)
        self.assertEqual((wire("HSET", "e", "a", 1), wire("GET", "b"), gateway.figure("merged_commands")), (1, b"3", 0))
        for command in ("INCR", "n"), ("HDEL", "e", "a"):
            self.assertRegex(wire.pipeline([command])[0][1], b"^TRYAGAIN .*--relaxed")
        self.assertEqual((wire("HSET", "cart", "salt", 3), wire("HDEL", "cart", "milk"), wire("HKEYS", "cart")), (1, 1, [b"salt"]))
        self.assertEqual((wire("DEL", "b", "e"), wire("EXISTS", "b", "e"), gateway.figure("merged_commands")), (0, 0, 1))

    def test_relaxed_keys_with_one_owner(self):
        cluster = self.new_cluster(5, partitions=1, engine="memory")
        cluster.start()
        owners = [row["node"] for row in self.client_of(cluster[0]).op("inspect", key=b"k")["replicas"]]
        cluster.kill([node for node in cluster.nodes if node.name in owners[1:]])
        cluster.wait_ready()
        wire = RedisGateway(self, cluster.live(), "--relaxed", "?", merges=True).connect()
        wire("PING")
        for command, reply in (("DEL a b", 0), ("EXPIRE a 60", 0), ("SETNX a 1", 1), ("SETNX a 2", 0), ("RENAME a b", b"OK"),
                               ("GETDEL b", b"1"), ("DEL a b", 0), ("HSETNX a f 1", 1), ("SET c 1 PXAT 1", b"OK"),
                               ("EVAL return(redis.call('INCR',KEYS[1])+redis.call('DEL',KEYS[1])) 1 d", 2), ("EXISTS a b c d", 1)):
            self.assertEqual(wire(*command.split()), reply, command)
        self.assertIn("TRYAGAIN", str(wire.pipeline([("DEL", "session")])))

    def test_a_relaxed_cart_stays_writeable_with_two_of_five_nodes_dead(self):
        cluster = self.new_cluster(5, partitions=16, engine="memory")
        cluster.start()
        wire = RedisGateway(self, cluster.nodes, "--relaxed", "cart:*", "--w", "3", merges=True).connect()
        carts, seats = (["%s:%d" % (kind, number) for number in range(40)] for kind in ("cart", "seats"))
        for key in carts + seats:
            wire("HSET", key, "tea", 1, "milk", 2)
        cluster.kill(cluster[3:])
        cluster.wait_ready()
        wire = RedisGateway(self, cluster.live(), "--relaxed", "cart:*", merges=True).connect()
        for key in carts:
            self.assertEqual((wire("HDEL", key, "tea"), wire("HSET", key, "salt", 3), wire("HKEYS", key)), (1, 1, [b"milk", b"salt"]), key)
        claims = {(reply[:8] if kind == "-" else reply, wire("HLEN", key)) for key in seats for kind, reply in wire.pipeline([("HDEL", key, "tea")])}
        self.assertEqual(claims, {(1, 1), (b"TRYAGAIN", 2)})


if __name__ == "__main__":
    harness.main()
