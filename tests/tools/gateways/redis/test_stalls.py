#!/usr/bin/python3
"""test_stalls.py - commands outlast a pause of all nodes, and fail if their owners are dead."""
import harness
from cluster import ClusterCase
from real_redis import encode
from redis_gateway import RedisGateway

COMMANDS = [  # and their replies
    (("GET", "sess:0"), ("$", b"anna")),
    (("SET", "sess:1", "cart", "EX", "900"), ("+", b"OK")),
    (("EXPIRE", "sess:2", "9000"), (":", 1)),
    (("DEL", "sess:3"), (":", 1)),
    (("SET", "sess:new", "ben", "NX"), ("+", b"OK")),
    (("HINCRBY", "sess:hash", "visits", "1"), (":", 1)),
]
RELEASE = "if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end return redis.call('DEL', KEYS[1])"


class Stalls(ClusterCase):
    shape = {"number": 3, "partitions": 8}

    def test_a_session_waits_for_paused_nodes_but_not_for_dead_ones(self):
        nodes = self.cluster.nodes
        gateway = RedisGateway(self, nodes, "--timeout", "1000", "--sessions", "express", "--no-merge")
        wire = gateway.connect()
        for number in range(5):
            self.assertEqual(wire.pipeline([("SET", "sess:%d" % number, "anna", "EX", "900")]), [("+", b"OK")])

        for node in nodes:
            node.pause()
        visitors = [gateway.connect() for _ in COMMANDS]
        for visitor, (command, _) in zip(visitors, COMMANDS):
            visitor.socket.sendall(encode(command))
        gone = gateway.connect()
        gone.socket.sendall(encode(("SET", "sess:4", "late")))
        gone.close()
        for _ in range(3):  # Each takes a time-out.
            self.assertRegex(wire.pipeline([("GET", "other")])[0][1], b"^TRYAGAIN ")
        for node in nodes:
            node.resume()
        self.assertEqual([visitor.receive() for visitor in visitors], [reply for _, reply in COMMANDS])
        self.assertEqual(wire("MGET", "sess:1", "sess:3", "sess:4", "sess:new"), [b"cart", None, b"anna", b"ben"])
        self.assertEqual(wire("HGET", "sess:hash", "visits"), b"1")

        for dead, cause in (nodes[1:], b"too few|fewer than"), (nodes[:1], b"could be reached"):
            for node in dead:
                node.kill()
            self.assertRegex(wire.pipeline([("GET", "sess:0")])[0][1], b"^TRYAGAIN .*(%s)" % cause)
        self.cluster.start()

    def test_all_keys_wait_at_a_gateway_without_options(self):
        """No gateway may merge a command, or its stop fails the test."""
        nodes = self.cluster.nodes
        busy, idle = RedisGateway(self, nodes, timeout_ms=None), RedisGateway(self, nodes[:1], timeout_ms=None)
        clock = RedisGateway(self, nodes, timeout_ms=2500).connect()
        wire, late = busy.connect(), idle.connect()
        self.assertEqual([wire("SET", "lock", "anna"), late("SET", "kept", "old"), late("SET", "id", 0)], [b"OK"] * 3)

        for node in nodes:
            node.pause()
        commands = [("EVAL", RELEASE, 1, "lock", "anna"), ("SET", "other lock", "ben", "NX"), ("GET", "kept"), *[("INCR", "id")] * 3]
        clients = [busy.connect() for _ in commands]
        for client, command in zip(clients, commands):
            client.socket.sendall(encode(command))
        gone = busy.connect()
        gone.socket.sendall(encode(("SET", "kept", "late")) + encode(("SET", "late lock", "eve", "NX")))
        gone.close()
        for _ in range(3):  # An explicit time-out still ends the wait.
            self.assertRegex(clock.pipeline([("GET", "other")])[0][1], b"^TRYAGAIN ")
        self.assertIn(b"redis_version", wire("INFO", "server"))

        nodes[0].resume()  # It is alone for a moment, and refuses what needs a majority.
        late.socket.sendall(encode(("INCR", "id")))
        self.assertRegex(clock.pipeline([("SET", "probe", 1, "NX")])[0][1], b"^(TRYAGAIN|UNKNOWN) ")
        for node in nodes[1:]:
            node.resume()
        replies = [client.receive() for client in (*clients, late)]
        self.assertEqual(replies[:3], [(":", 1), ("+", b"OK"), ("$", b"old")])
        self.assertEqual(sorted(replies[3:]), [(":", number) for number in (1, 2, 3, 4)])
        self.assertEqual(wire("MGET", "lock", "kept", "late lock", "id"), [None, b"old", None, b"4"])

        for node in nodes:
            node.kill()
        self.assertRegex(wire.pipeline([("GET", "kept")])[0][1], b"^TRYAGAIN .*could be reached")
        self.cluster.start()


if __name__ == "__main__":
    harness.main()
