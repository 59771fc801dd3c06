#!/usr/bin/python3
"""test_ranks.py - a node picks the members of a range, and the replies equal those of Redis.

SEED and RANKS_ROUNDS choose another run.
"""
import os
import random
import unittest

import zmq

import harness
import releases
from cluster import ClusterCase, ask
from real_redis import REDIS, SECONDS, RealRedis, Wire, encode
from redis_gateway import RedisGateway, TappedGateway

MEMBERS = 300  # Their state is large enough to be kept.
FILL = [("ZADD", "best", *(word for i in range(MEMBERS) for word in (i // 3, "m%d" % i))),
        *(("ZINCRBY", "best", 1, "m%d" % i) for i in range(0, MEMBERS, 4))]


def draw_command(draw):
    def member():
        return draw.choice(("m%d" % draw.randrange(MEMBERS + 20), "m0", "m%d" % (MEMBERS - 1), "", b"\xff"))

    def score():
        return draw.choice((draw.randrange(-3, 104), draw.randrange(200) / 2, 0, 99, draw.choice(("inf", "-inf", 50))))

    def bounds():
        low = draw.randrange(-3, 104)
        return [draw.choice(("", "(")) + str(draw.choice((one, one, score()))) for one in (low, low + draw.randrange(4))]

    def ranks(most):
        first = draw.choice((0, -most, draw.randrange(-MEMBERS - 9, MEMBERS + 9)))
        return first, first + draw.randrange(-1, most)

    limit = draw.choice(((), ("LIMIT", draw.randrange(-1, 5), draw.randrange(-1, 5))))
    low = draw.randrange(100)
    name, *words = draw.choice((
        ("ZRANGE", *ranks(10), "WITHSCORES"), ("ZREVRANGE", *ranks(10)), ("ZRANGE", *ranks(10), "REV"),
        ("ZRANGE", draw.choice((-2 ** 63, 290, 3)), draw.choice((2 ** 63 - 1, -290, "x"))),
        ("ZRANK", member()), ("ZREVRANK", member()), ("ZCOUNT", *bounds()), ("ZCARD",),
        ("ZRANGEBYSCORE", *bounds(), *limit), ("ZREVRANGEBYSCORE", *bounds()[::-1], *limit),
        ("ZINCRBY", draw.choice((1, -1, 0.5, 40, -200)), member()), ("ZINCRBY", 2, member()), ("ZREM", member()),
        ("ZADD", *draw.choice(((), ("GT",), ("NX",), ("XX",))), score(), member(), score(), member()),
        ("ZADD", score(), member()), (draw.choice(("ZPOPMIN", "ZPOPMAX")), draw.randrange(3)),
        draw.choice((("ZREMRANGEBYRANK", *ranks(3)), ("ZREMRANGEBYRANK", 0, -MEMBERS), ("ZREMRANGEBYSCORE", low, "(%d" % (low + 1))))))
    if draw.randrange(60) == 0:
        return "EVAL", "return redis.call(ARGV[1], KEYS[1], unpack(ARGV, 2))", 1, "best", name, *words
    return name, "best", *words


def essence(reply):
    """Of an error only the code counts, because Redis adds a script's line to its text."""
    kind, content = reply
    return kind, content.split()[0] if kind == "-" else list(map(essence, content)) if isinstance(content, list) else content


@unittest.skipUnless(REDIS, "needs redis-tools")
class Replies(ClusterCase):
    shape = None

    def compare(self, nodes, rounds):
        seed = int(os.environ.get("SEED", 1))
        draw = random.Random(seed)
        original, copy = Wire(self, RealRedis(self).address), RedisGateway(self, nodes, "--no-discovery").connect()
        for number in range(rounds):
            commands = [draw_command(draw) for _ in range(draw.choice((1, 2, 5, 12)))]
            if draw.randrange(2):
                commands = [("MULTI",), *commands, ("EXEC",)]
            if number % 50 == 0:
                commands = [("MULTI",), ("ZREVRANGE", "best", 0, 2), ("DEL", "best"), *FILL, ("ZRANK", "best", "m9"), ("EXEC",)]
            for command, wanted, got in zip(commands, original.pipeline(commands), copy.pipeline(commands)):
                self.assertEqual(essence(got), essence(wanted), "SEED=%d: %s in %s" % (seed, command, commands))
        self.assertEqual(copy.dump(), original.dump())

    def test_random_rounds(self):
        cluster = self.new_cluster(1, partitions=2, durability="none")
        cluster.start()
        self.compare(cluster.nodes, int(os.environ.get("RANKS_ROUNDS", 300)))

    @unittest.skipUnless(releases.LAST, "needs `make last-release`")
    def test_beside_a_node_of_the_last_release(self):
        cluster = self.new_cluster(2, partitions=2, durability="none")
        cluster[0].program = releases.LAST
        cluster.start()
        for nodes in cluster.nodes, cluster.nodes[::-1]:
            self.compare(nodes[:1], 40)


class Requests(ClusterCase):
    shape = {"number": 1, "n": 1, "r": 1, "w": 1, "partitions": 2, "durability": "none"}

    def fields_read(self, tap, lines):
        """Runs the commands in a MULTI. Returns how many fields each get has brought."""
        commands = [("MULTI",), *((name, "best", *words) for name, *words in map(str.split, lines.split(";"))), ("EXEC",)]
        counts = []
        tap.wire.socket.sendall(b"".join(map(encode, commands[:-1])))
        for _ in commands[:-1]:
            tap.wire.receive()
        tap.wire.socket.sendall(encode(commands[-1]))
        while tap.relay in zmq.select([tap.relay, tap.wire.socket], [], [], SECONDS)[0]:
            tap.requests, tap.replies = [], b""
            tap.pass_on()
            if tap.requests and tap.requests[0]["op"] == "get":
                counts.append(len(harness.unpack(tap.replies)["fields"]))
        self.assertNotIn("-", [kind for kind, _ in tap.wire.receive()[1]], lines)
        return counts

    def test_a_batch_reads_about_as_many_members_as_it_shows(self):
        RedisGateway(self, self.cluster.nodes).connect().pipeline(FILL)
        tap = TappedGateway(self, self.cluster[0], "--relaxed", "*")
        for lines, most in (("ZREVRANGE 0 9", 10), ("ZRANGE 0 9 REV", 10), ("ZRANGE -10 -1", 10), ("ZREVRANGE 150 159", 10),
                            ("ZRANGE 0 4;ZREVRANGE 0 4", 10), ("ZRANK m100;ZREVRANK m7;ZRANK none", 2), ("ZCOUNT (10 90", 6),
                            ("ZREVRANGEBYSCORE +inf 20 LIMIT 5 10", 16), ("ZRANGEBYSCORE 50 (52", 10),
                            ("ZINCRBY 30 m5;ZINCRBY 0.5 m5;ZREVRANK m5;ZREVRANGE 0 9", 16), ("ZADD 77 new;ZRANK new", 3),
                            ("ZREM m299 m298;ZREVRANGE 0 9", 12), ("ZPOPMIN 3;ZRANGE 0 2", 6), ("ZPOPMAX", 1),
                            ("ZADD 99 newer;ZREMRANGEBYRANK 0 -291", 6), ("ZREMRANGEBYSCORE 60 60", 8)):
            with self.subTest(lines):
                [count] = self.fields_read(tap, lines)
                self.assertLessEqual(count, most)
        [count] = self.fields_read(tap, "ZRANGE 0 -1")
        self.assertEqual(self.fields_read(tap, "ZREMRANGEBYRANK 0 19;ZRANGE 0 9"), [20, count])

    def test_the_field_of_the_protocol(self):
        node = self.cluster[0]
        for name, value in (b"a", b"3"), (b"b", b"no number"), (b"c", b"3"), (b"d", b"-1.5"), (b"e", b"7"):
            ask(node, op="put", key=b"native", field=name, value=value)
        ask(node, op="add", key=b"native", field=b"d", amount=10)
        self.assertTrue(ask(node, op="ping")["ranks"])
        for only, spans, wanted in (([b"c"], [], "c2"), ([], [{}], "b0"), ([], [{"first": -2, "last": -1}], "d4 e3"),
                                    ([], [{"min": 3, "max": 7, "last": -1}], "a1 c2 e3"), ([], [{"first": 9, "last": 20}], ""),
                                    ([], [{"field": b"c", "margin": 1}], "a1 c2 e3"), ([], [{"field": b"c", "add": 5}], "d4")):
            got = ask(node, op="get", key=b"native", only=only, ranks=spans)
            self.assertEqual(" ".join("%s%d" % (one["name"].decode(), one["rank"]) for one in got["fields"]), wanted, spans)
        for fields, message in (({"ranks": []}, "ranks: `get` has no such field without `only`"),
                                ({"only": [], "ranks": [{}] * 257}, "ranks: an array of up to 256"),
                                ({"only": [], "ranks": [{"top": 1}]}, "ranks[0]: top: "),
                                ({"only": [], "ranks": [{"add": 1}]}, "ranks[0]: add: "),
                                ({"only": [], "ranks": [{}, {"min": float("nan")}]}, "ranks[1]: min: ")):
            reply = ask(node, op="get", key=b"native", **fields)
            self.assertEqual((reply["status"], reply["message"][:len(message)]), ("bad_request", message))


if __name__ == "__main__":
    harness.main()
