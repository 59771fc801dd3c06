"""pretended.py - a thread that answers the dashboard in the place of a cluster's nodes.

It gives a test more nodes than the machine could run, steady figures, and any events.
"""
import threading
import types

import msgpack
import zmq

import harness

COPIES = 3


class Pretended:
    """A test may change the `nodes`: `silent` stops the answers, `member` is what all say, and `writes` is a rate."""

    def __init__(self, number, partitions=16):
        self.partitions = partitions
        self.monitor, *endpoints = harness.free_endpoints(number + 1)
        self.nodes = [types.SimpleNamespace(name="node%d" % (index + 1), client_endpoint=endpoint, silent=False, member=True,
                                            writes=100, seconds=0) for index, endpoint in enumerate(endpoints)]
        self.context = zmq.Context()
        self.publisher = self.bind(zmq.XPUB, self.monitor)
        self.routers = {self.bind(zmq.ROUTER, node.client_endpoint): node for node in self.nodes}
        self.ends = threading.Event()
        self.thread = threading.Thread(target=self.serve)

    def __enter__(self):
        self.thread.start()
        return self

    def __exit__(self, *error):
        self.ends.set()
        self.thread.join()
        self.context.destroy(linger=0)

    def bind(self, kind, endpoint):
        socket = self.context.socket(kind)
        socket.bind(endpoint)
        return socket

    def publish(self, topic, **event):
        self.publisher.send_multipart([topic.encode(), msgpack.packb({"node": "node1", "time": 0, **event})])

    def serve(self):
        poller = zmq.Poller()
        for router in self.routers:
            poller.register(router, zmq.POLLIN)
        while not self.ends.is_set():
            for router, _ in poller.poll(100):
                *route, frame = router.recv_multipart()
                request, node = msgpack.unpackb(frame), self.routers[router]
                if not node.silent:
                    router.send_multipart([*route, msgpack.packb({"status": "ok", "id": request["id"], **self.reply(node, request["op"])})])

    def reply(self, node, op):
        members = [one for one in self.nodes if one.member]
        shape = {"cluster": "test", "version": len(members), "partitions": self.partitions, "n": COPIES, "r": 2, "w": 2}
        if op == "status":
            return {**shape, "node": node.name, "ready": True, "monitor": self.monitor, "unreadable": 0, "unwritable": 0,
                    "spare_reads": 1, "spare_writes": 1,
                    "members": [{"name": one.name, "state": "up", "reachable": True, "client": one.client_endpoint} for one in members]}
        if op == "stats":
            node.seconds += 1
            return {"node": node.name, "time": 1000 * node.seconds, "puts": node.writes * node.seconds, "top_keys": []}
        if op == "ring":
            return {**shape, "nodes": [{"name": one.name} for one in members],
                    "owners": [[(partition + rank) % len(members) for rank in range(min(COPIES, len(members)))]
                               for partition in range(self.partitions)]}
        return {}
