#!/usr/bin/python3
"""test_stalls.py - commands on keys of --sessions outlast a pause of all nodes, and fail if their owners are dead."""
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


if __name__ == "__main__":
    harness.main()
