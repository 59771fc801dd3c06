#!/usr/bin/python3
"""breaker.py SEED LISTEN NODE [LISTEN NODE ...] - passes connections on loopback on to nodes (HOST:PORT), and breaks them.

It is a process of its own, so that a busy test does not slow it down; `Proxy` is the test's side of it. After a line `cut` on standard
input each connection ends after a random number of bytes, in the middle of whatever they are, and after `cut BYTES` after so many; after
`calm` those that are left stay. It ends with its input.
"""
import asyncio
import math
import os
import random
import subprocess
import sys

import harness

LEAST, MOST = 30, 100000  # bytes: the first are in the middle of the greeting


class Proxy:
    """Such a process, for these nodes. `endpoints` are its own, in their order."""

    def __init__(self, nodes, seed=0):
        self.endpoints = harness.free_endpoints(len(nodes))
        pairs = ["%s:%d" % harness.host_port(one) for node, place in zip(nodes, self.endpoints) for one in (place, node.client_endpoint)]
        self.process = subprocess.Popen([sys.executable, os.path.abspath(__file__), str(seed), *pairs], stdin=subprocess.PIPE,
                                        stdout=subprocess.PIPE, text=True, preexec_fn=harness._follow_parent)
        assert self.process.stdout.readline() == "ready\n"

    def order(self, words):
        """Returns how many connections were broken so far."""
        self.process.stdin.write(words + "\n")
        self.process.stdin.flush()
        return int(self.process.stdout.readline())

    def close(self):
        self.process.stdin.close()
        self.process.stdout.close()
        self.process.wait(harness.STOP_SECONDS)


class Breaker:
    def __init__(self, seed):
        self.rng = random.Random(seed)
        self.least = self.most = math.inf
        self.left = {}  # connection -> bytes until it breaks
        self.broken = 0

    def draw(self):
        return int(self.least * (self.most / self.least) ** self.rng.random()) if self.least < math.inf else math.inf

    def order(self, word, size=None):
        self.least, self.most = (int(size), int(size)) if size else (LEAST, MOST) if word == "cut" else (math.inf, math.inf)
        self.left = {connection: self.draw() for connection in self.left}

    async def serve(self, node, reader, writer):
        try:
            there = await asyncio.open_connection(*node)
        except OSError:
            writer.transport.abort()
            return
        connection = writer, there[1]
        self.left[connection] = self.draw()
        await asyncio.gather(self.pump(connection, reader, there[1]), self.pump(connection, there[0], writer))
        del self.left[connection]

    async def pump(self, connection, reader, writer):
        """One way. Where one way ends, both do."""
        try:
            while data := await reader.read(1 << 16):
                left = self.left[connection]
                self.left[connection] = left - len(data)
                writer.write(data[:int(min(left, len(data)))])
                await writer.drain()
                if left <= len(data):
                    self.broken += 1
                    break
        except OSError:
            pass
        for one in connection:
            one.close()


async def main():
    loop, breaker = asyncio.get_running_loop(), Breaker(sys.argv[1])
    for place, node in zip(sys.argv[2::2], sys.argv[3::2]):
        host, port = place.rsplit(":", 1)
        await asyncio.start_server(lambda reader, writer, node=node.rsplit(":", 1): breaker.serve(node, reader, writer), host, int(port))
    print("ready", flush=True)
    while line := await loop.run_in_executor(None, sys.stdin.readline):
        breaker.order(*line.split())
        print(breaker.broken, flush=True)
    os._exit(0)  # with all connections, whatever they are doing


if __name__ == "__main__":
    asyncio.run(main())
