#!/usr/bin/python3
"""test_region_clients.py - each way in passes `quorum` on, and prefers its own region.

Environment as in harness.py.
"""
import contextlib
import copy
import os
import threading

import msgpack
import zmq

import harness
import ways
from cluster import Cluster, ask
from http_gateway import Gateway
from redis_gateway import RedisGateway

os.environ["CARTWHEEL_DISCOVERY"] = "off"  # Each request must pass a tap.
CHANGES = [{"op": "put", "field": b"f", "value": b"v"}, {"op": "add", "field": b"n", "amount": 1}]
CALLS = {"set": {"value": b"v"}, "get": {}, "get_all": {}, "update": {"value": b"w"},
         "expire": {"seconds": 3600}, "ttl": {}, "persist": {}, "exists": {}, "remove": {},
         "set_fields": {"entries": [[b"f", b"v"]]}, "get_fields": {}, "members": {},
         "add_members": {"names": [b"m"]}, "remove_fields": {"names": [b"m"]},
         "add": {"amount": 1, "field": b"n"}, "write": {"changes": CHANGES}}


class Tap(threading.Thread):
    """Stands before a node, and keeps the requests about keys. While `refuses`, it answers them."""

    def __init__(self, node):
        super().__init__()
        self.node, self.seen, self.refuses, self.ended = node, [], False, False
        [self.client_endpoint] = harness.free_endpoints(1)
        self.context = zmq.Context()
        self.front = self.context.socket(zmq.ROUTER)
        self.front.bind(self.client_endpoint)
        self.start()

    def run(self):
        backs, poller = {}, zmq.Poller()
        poller.register(self.front, zmq.POLLIN)
        while not self.ended:
            ready = dict(poller.poll(50))
            for client, back in backs.items():
                if back in ready:
                    reply = harness.unpack(back.recv_multipart()[1])
                    reply.pop("bundles", None)
                    self.front.send_multipart([client, b"", harness.pack(reply)])
            if self.front not in ready:
                continue
            client, *frames = self.front.recv_multipart()
            request = msgpack.unpackb(frames[-1])
            if "key" in request and self.refuses:
                refusal = {"status": "unavailable", "id": request["id"], "message": "not now"}
                self.front.send_multipart([client, b"", msgpack.packb(refusal)])
                continue
            if "key" in request:
                self.seen.append(request)
            if client not in backs:
                backs[client] = self.context.socket(zmq.DEALER)
                backs[client].connect(self.node.client_endpoint)
                poller.register(backs[client], zmq.POLLIN)
            backs[client].send_multipart(frames)
        self.context.destroy(linger=0)

    def close(self):
        self.ended = True
        self.join()


class TwoRegions(harness.Case):
    options = None

    def setUp(self):
        self.stack = stack = contextlib.ExitStack()
        self.addCleanup(stack.close)
        cluster = stack.enter_context(Cluster(1, partitions=4, settings={"node/region": "eu"}))
        far = cluster.add(settings={"node/region": "us"})
        cluster.set_seeds()
        far.start()
        cluster.wait_ready()
        wish = {"op": "replicas", "regions": [{"name": "us", "n": 1}]}
        harness.wait_for(lambda: ask(far, 1, **wish), "the request for replicas", 60)
        harness.wait_for(lambda: all(map(self.has_both, cluster.nodes)), "the replicas of us", 60)
        self.taps = [stack.enter_context(contextlib.closing(Tap(node))) for node in cluster.nodes]
        self.endpoints = [tap.client_endpoint for tap in self.taps]
        self.ways = ways.open_all(stack, self.endpoints * 2, self.gateway())
        for way in self.ways.values():
            if isinstance(way, ways.Library):
                way.caller.connect(self.endpoints, False, ways.CALL_MS)

    @staticmethod
    def has_both(node):
        status = ask(node, 1, op="status")
        return status and not status["steps"] and [one["n"] for one in status["regions"]] == [1, 1]

    def gateway(self, *options):
        options += ("--timeout", str(ways.CALL_MS))
        return self.stack.enter_context(Gateway(*self.endpoints, arguments=options))

    def take(self):
        """The requests that each node got since the last call."""
        seen = [tap.seen for tap in self.taps]
        for tap in self.taps:
            tap.seen = []
        return seen

    def quorums(self):
        return {request.get("quorum", "local") for seen in self.take() for request in seen}

    def check_calls(self, name, way, wanted, **options):
        done = 0
        for operation, given in CALLS.items():
            if operation == "write" and not isinstance(way, ways.Library):
                operation = "overwrite"
            with self.subTest(way=name, operation=operation), contextlib.suppress(ways.Cannot):
                given = {"key": (name + wanted).encode(), **copy.deepcopy(given), **options}
                answer = way.call(operation, given)
                self.assertEqual((self.quorums(), answer["status"]), ({wanted}, "ok"), answer)
                done += 1
        self.assertGreaterEqual(done, 5, name)

    def test_each_request_of_a_call_has_its_quorum(self):
        for name, way in self.ways.items():
            self.check_calls(name, way, "each", quorum="each")
            self.check_calls(name, way, "local", quorum="local")
            if name != "C":
                answer = way.call("get", {"key": b"k", "quorum": "all"})
                self.assertRegex(answer["message"], "quorum.*local.*each", name)
                self.assertEqual(self.quorums(), set())
        preset = ways.Http(self.gateway("--quorum", "each"))
        self.check_calls("preset", preset, "each")
        self.check_calls("preset", preset, "local", quorum="local")
        redis = RedisGateway(self, self.taps, "--quorum", "each").connect()
        redis("SET", "redis", "1")
        self.assertEqual((redis("INCR", "redis"), self.quorums()), (2, {"each"}))

    def test_a_client_fails_over_to_another_region_and_returns(self):
        def is_served_near(way):
            for _ in range(5):
                self.assertEqual(way.call("get", {"key": b"k"})["status"], "not_found")
            return not self.take()[1]

        for name, way in self.ways.items():
            if isinstance(way, ways.Library) or name == "HTTP":
                self.taps[0].refuses = True
                self.assertFalse(is_served_near(way))
                self.taps[0].refuses = False
                harness.wait_for(lambda way=way: is_served_near(way), name + " to return", 60)


if __name__ == "__main__":
    harness.main()
