#!/usr/bin/python3
"""test_keyspace.py - the listings and flushes of `cartwheel redis`."""
import harness
from cluster import ClusterCase
from harness import wait_for
from real_redis import SECONDS, encode
from redis_gateway import LOOSE, RedisGateway, TappedGateway


class Keyspace(ClusterCase):
    shape = {"number": 1, "engine": "memory", "partitions": 64}

    def test_a_small_store_is_listed_by_several_requests_at_once(self):
        wire, tapped = RedisGateway(self, [self.cluster[0]], "--allow-flush").connect(), TappedGateway(self, self.cluster[0])
        keys = sorted(b"user:%d" % i for i in range(300))
        wire.pipeline([["FLUSHALL"], *(["SET", key, 1] for key in keys), ["SET", "menu", 1]])
        self.assertEqual((sorted(wire("KEYS", "user:*")), wire("DBSIZE")), (keys, 301))
        for count in 1, 7, 40:
            found, cursor = [], 0
            while cursor != b"0":
                cursor, page = wire("SCAN", cursor, "MATCH", "user:*", "COUNT", count)
                self.assertLessEqual(len(page), count)
                found += page
            self.assertEqual(sorted(found), keys)
        wait_for(lambda: sorted(wire("SCAN", 0, "MATCH", "user:*", "COUNT", 1000)[1]) == keys, "one page with all keys", SECONDS)

        tapped.wire.socket.sendall(b"KEYS menu\n")
        for _ in "the first page", "the sample":
            tapped.forward(tapped.hold("keys"))
        held = [tapped.hold("keys") for _ in range(32)]
        for frames in reversed(held):
            tapped.forward(frames)
        self.assertEqual(tapped("PING"), [b"menu"])
        tapped.wire.receive()

        tapped.answers = lambda request: "forbidden" if request.get("partition") == 5 else None
        with self.assertRaisesRegex(AssertionError, "the test refuses it"):
            tapped("KEYS menu")

    def test_an_abandoned_flush_spares_later_writes(self):
        """The flushes get their keys only after the later writes, which come through another gateway."""
        wire = RedisGateway(self, [self.cluster[0]]).connect()
        strict, loose = TappedGateway(self, self.cluster[0], "--allow-flush"), TappedGateway(self, self.cluster[0], *LOOSE)
        later = [["SET", "session", "new", "EX", 900], ["SET", "lock", 1, "NX"], ["INCR", "id"], ["INCR", "count"], ["HSET", "cart", "tea", 1]]
        for tapped, flush in ((strict, [["FLUSHDB", "ASYNC"]]), (strict, [["ECHO", 1]] * 20 + [["FLUSHDB"]] + [["ECHO", 1]] * 200),
                              (loose, [["MULTI"], ["FLUSHALL"], ["EXEC"]])):
            wire.pipeline([["SET", "session", "old"], ["INCR", "count"], ["HSET", "cart", "milk", 1], ["INCR", "old count"],
                           *(["SET", "page:%d:%d" % (len(flush), i), 1] for i in range(100))])
            self.pass_time(wire)
            hasty = tapped.gateway.connect()
            hasty.socket.sendall(b"".join(map(encode, flush)))
            held = tapped.hold("keys")
            hasty.close()
            self.pass_time(wire)
            wire.pipeline(later)
            tapped.forward(held)
            wait_for(lambda: b"connected_clients:1\r" in tapped("INFO clients"), "the end of the flush", SECONDS)
            self.assertEqual(sorted(wire("KEYS", "*")), [b"cart", b"count", b"id", b"lock", b"session"], flush[:3])
            self.assertEqual((tapped("FLUSHDB"), wire("DBSIZE")), (b"OK", 0))

    @staticmethod
    def pass_time(wire):
        """Waits until the node's clock has gone on by more than a slow reply takes."""
        wire("SET", "timer", 1, "PX", 300)
        wait_for(lambda: not wire("EXISTS", "timer"), "the node's clock", SECONDS)

    def test_the_log_tells_of_an_incomplete_flush(self):
        tapped = TappedGateway(self, self.cluster[0], "--allow-flush")
        hasty = tapped.gateway.connect()
        hasty.socket.sendall(b"FLUSHALL\n")
        held = tapped.hold("keys")
        hasty.close()
        tapped.answers = lambda request: "forbidden" if request["op"] == "keys" else None
        tapped.forward(held)
        self.assertIn(b"a flush is incomplete", tapped.gateway.process.stderr.readline())


if __name__ == "__main__":
    harness.main()
