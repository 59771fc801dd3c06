#!/usr/bin/python3
# tier: release
"""test_keyspace.py - the listings and flushes of `cartwheel redis`."""
import socket

import zmq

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
            self.assertIn(b"the flush has kept 5 keys", tapped.gateway.process.stderr.readline())
            self.assertEqual((tapped("FLUSHDB"), wire("DBSIZE")), (b"OK", 0))

    def slow_flush(self, behind=b"", half_closes=False):
        """Renews a session while a flush outlasts the time-out. Returns the flush's reply, the keys that are left, and the gateway."""
        wire, tapped = RedisGateway(self, [self.cluster[0]], "--allow-flush").connect(), TappedGateway(
            self, self.cluster[0], "--allow-flush", "--timeout", "2000")
        wire.pipeline([["FLUSHALL"], ["SET", "session", "anna", "EX", 900], *(["SET", "page:%d" % i, 1] for i in range(100))])
        self.pass_time(wire)
        client = tapped.wire
        client.socket.sendall(b"FLUSHDB\n" + behind)
        held = tapped.hold("keys")
        if half_closes:
            client.socket.shutdown(socket.SHUT_WR)
        self.pass_time(wire)
        self.assertEqual(wire("EXPIRE", "session", 1800), 1)
        for _ in range(8):  # No single request may take as long as the time-out.
            self.pass_time(wire)
            tapped.forward(held)
            held = tapped.hold("keys")
        tapped.forward(held)
        while tapped.relay in zmq.select([tapped.relay, client.socket], [], [], SECONDS)[0]:
            tapped.pass_on()
        return client.receive(), wire("KEYS", "*"), tapped.gateway

    def test_a_flush_whose_client_waits_deletes_renewed_keys(self):
        for behind in b"", b"PING\n" * 1000:
            self.assertEqual(self.slow_flush(behind)[:2], (("+", b"OK"), []))

    def test_a_flush_that_has_spared_a_key_does_not_answer_ok(self):
        for how in {"behind": encode(["ECHO", "x" * 1000]) * 90}, {"half_closes": True}:
            (kind, text), left, gateway = self.slow_flush(**how)
            self.assertEqual((kind, left), ("-", [b"session"]))
            self.assertRegex(text, b"^ERR the flush has kept 1 key that was written")
            self.assertIn(b"the flush has kept 1 key", gateway.process.stderr.readline())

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
