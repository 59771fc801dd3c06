#!/usr/bin/python3
"""states.py - the cost of a request on three nodes, by the size of its value.

The cost is the CPU time of all nodes, and the pages that they read into their caches. One client
keeps DEPTH (16) requests under way. With BENCH_BEFORE, another cartwheeld takes turns with this
one. A figure is the median of ROUNDS (5). A cold get has ten times more data than cache.
"""
import contextlib
import os
import random
import statistics
from typing import Any

import msgpack
import zmq

import pump
from cluster import Cluster, ask

DEPTH = int(os.environ.get("DEPTH", 16))
ROUNDS = int(os.environ.get("ROUNDS", 5))
# Each load has the size of a value, its keys, the requests of a round, `store/cache`, and its ops.
LOADS = [(100, 2000, 2000, "64MB", ("get", "put")), (3000, 1000, 1000, "64MB", ("get", "put", "expire")),
         (100000, 200, 200, "64MB", ("get", "put", "expire")), (1000, 20000, 2000, "2MB", ("get",))]


class Side:
    """A cluster of one program, and the contexts of its keys."""

    def __init__(self, stack: contextlib.ExitStack, program: str, cache: str) -> None:
        self.cluster = stack.enter_context(Cluster(3, start=False, settings={"store/cache": cache}))
        for node in self.cluster.nodes:
            node.program = program or None
        self.cluster.start()
        self.socket = stack.enter_context(zmq.Context.instance().socket(zmq.DEALER))
        self.socket.rcvtimeo = 60000
        self.socket.connect(self.cluster[0].client_endpoint)
        self.contexts: dict[int, bytes] = {}

    def request(self, op: str, number: int, size: int) -> dict[str, Any]:
        request = {"op": op, "id": number, "key": b"key %d" % number}
        if op == "put":
            return {**request, "value": os.urandom(size), "context": self.contexts.get(number, b"")}
        return {**request, "ttl": 3600} if op == "expire" else request

    def totals(self) -> tuple[float, float]:
        return (sum(pump.cpu_seconds(node) for node in self.cluster.nodes) * 1e6,
                sum(ask(node, 60, op="stats")["cache_misses"] for node in self.cluster.nodes))

    def run(self, op: str, numbers: list[int], size: int) -> list[float]:
        """Returns the microseconds and the pages of one request."""
        before = self.totals()
        for step in range(len(numbers) + DEPTH):
            if step >= DEPTH:
                reply = msgpack.unpackb(self.socket.recv_multipart()[-1])
                assert reply["status"] == "ok", reply
                if "context" in reply:
                    self.contexts[reply["id"]] = reply["context"]
            if step < len(numbers):
                self.socket.send_multipart([b"", msgpack.packb(self.request(op, numbers[step], size))])
        return [(end - start) / len(numbers) for start, end in zip(before, self.totals())]


def main() -> None:
    programs = ["", *filter(None, [os.environ.get("BENCH_BEFORE")])]
    print("| request | bytes | cache | CPU µs | pages |" + " before: CPU µs | pages |" * (len(programs) - 1))
    print("| --- | ---: | ---: |" + " ---: | ---: |" * len(programs))
    for size, keys, requests, cache, ops in LOADS:
        with contextlib.ExitStack() as stack:
            sides = [Side(stack, program, cache) for program in programs]
            for side in sides:
                side.run("put", list(range(keys)), size)
            for op in ops:
                rounds = [[figure for side in sides
                           for figure in side.run(op, random.sample(range(keys), requests), size)]
                          for _ in range(ROUNDS)]
                medians = " | ".join("%.1f" % statistics.median(column) for column in zip(*rounds))
                print("| %s | %d | %s | %s |" % (op, size, cache, medians), flush=True)


if __name__ == "__main__":
    main()
