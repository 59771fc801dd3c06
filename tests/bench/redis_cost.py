#!/usr/bin/python3
"""redis_cost.py - what the Redis gateway's commands cost, as ratios to another build.

redis_cost.py BUILD BEFORE

Both are folders with `cartwheel` and `cartwheeld`, compiled with the same flags. Each gets three nodes, and each node
a gateway. The builds take turns, and the tables have medians of the rounds. CPU time is that of nodes and gateways.

Environment: ROUNDS (7), RUN_SECONDS of a load in each round (1.5), DURABILITY of the nodes (batch), ONLY: a regular
expression for the names of the loads. Give ROUNDS to make as an argument, or make replaces it with its own.
"""
import contextlib
import os
import random
import re
import selectors
import socket
import statistics
import subprocess
import sys
import time
from pathlib import Path

import harness
from cluster import Cluster
from extents import written
from fields import cpu_us
from real_redis import encode

ROUNDS = int(os.environ.get("ROUNDS", 7))
RUN_SECONDS = float(os.environ.get("RUN_SECONDS", 1.5))
ONLY = os.environ.get("ONLY", "")
KEYS = 3000
ITEMS = 9000
VALUE = b"v" * 100


def session():
    key, turn = "session %d" % random.randrange(KEYS), random.randrange(10)
    return ("GET", key) if turn < 5 else ("EXPIRE", key, 86400) if turn < 9 else ("SET", key, VALUE, "EX", 86400)


def large_write():
    return "HSET", "large", "field %d" % random.randrange(ITEMS), random.getrandbits(60)


#  name: the bound of the ratio, the number of clients, and a function that returns the next command
LOADS = {
    "sessions": (1.1, 64, session),
    "SET": (1.5, 64, lambda: ("SET", "plain %d" % random.randrange(KEYS), VALUE)),
    "INCR on many keys": (1.6, 64, lambda: ("INCR", "count %d" % random.randrange(KEYS))),
    "HSET in a hash of 9,000 fields": (3, 1, large_write),
}
#  name: the bound of the ratio, and the clients of each gateway
HOT_LOADS = {"hot counter, 16 clients each": (0.5, 16), "hot counter, 1 client each": (0.4, 1)}


def press(addresses, clients, draw):
    """Keeps one command of each client under way, until `draw` returns None. Returns the latencies in ms, by address."""
    latencies = {address: [] for address in addresses}
    with contextlib.ExitStack() as stack:
        selector = stack.enter_context(selectors.DefaultSelector())

        def send(line, address):
            if command := draw():
                line.sendall(encode(command))
                selector.modify(line, selectors.EVENT_READ, (address, time.monotonic()))
            else:
                selector.unregister(line)

        for address in addresses * clients:
            line = stack.enter_context(socket.create_connection(address))
            selector.register(line, selectors.EVENT_READ)
            send(line, address)
        while selector.get_map():
            for (line, _, _, (address, began)), _ in selector.select():
                reply = line.recv(4096)
                assert reply.endswith(b"\r\n") and not reply.startswith(b"-"), reply
                latencies[address].append(1000 * (time.monotonic() - began))
                send(line, address)
    return list(latencies.values())


def for_a_while(draw):
    end = time.monotonic() + RUN_SECONDS
    return lambda: time.monotonic() < end and draw()


def sent_bytes(pids):
    """Returns the bytes that the open TCP connections of these processes have sent."""
    sockets = subprocess.run(["ss", "-tinpHO"], capture_output=True, text=True, check=True).stdout
    return sum(int(size) for pid, size in re.findall(r"pid=(\d+),.* bytes_sent:(\d+)", sockets) if int(pid) in pids)


class Side:
    """The nodes and gateways of one build."""

    def __init__(self, stack, build):
        cluster = stack.enter_context(Cluster(3, start=False, durability=os.environ.get("DURABILITY", "batch")))
        for node in cluster.nodes:
            node.program = str(Path(build, "cartwheeld").resolve())
        cluster.start()
        self.nodes = [node.process.pid for node in cluster.nodes]
        self.addresses = [harness.host_port(endpoint) for endpoint in harness.free_endpoints(3)]
        self.pids = list(self.nodes)
        for node, address in zip(cluster.nodes, self.addresses):
            gateway = stack.enter_context(subprocess.Popen(
                [Path(build, "cartwheel").resolve(), "redis", "--listen", "%s:%d" % address, "--timeout", "20000",
                 "--node", node.client_endpoint], stderr=subprocess.PIPE, preexec_fn=harness._follow_parent,
                env={**os.environ, "CARTWHEEL_DISCOVERY": "on"}))
            stack.callback(gateway.kill)
            gateway.stderr.readline()
            self.pids.append(gateway.pid)
        self.fill(64, [("SET", "session %d" % key, VALUE, "EX", 86400) for key in range(KEYS)])
        self.fill(64, [("SET", "plain %d" % key, VALUE) for key in range(KEYS)])
        self.fill(64, [("INCR", "count %d" % key) for key in range(KEYS)])
        fields = [word for item in range(ITEMS) for word in ("field %d" % item, item)]
        self.fill(1, [("HSET", "large", *fields[first:first + 1000]) for first in range(0, len(fields), 1000)])

    def fill(self, clients, commands):
        press(self.addresses, clients, lambda: commands and commands.pop())

    def spent(self):
        return cpu_us(self.pids), sent_bytes(self.nodes), sum(map(written, self.nodes))

    def cost(self, clients, draw):
        """Returns the CPU time in us, and the bytes that the nodes send and write, for one command."""
        before = self.spent()
        [latencies] = press(self.addresses[:1], clients, for_a_while(draw))
        return [(now - then) / len(latencies) for now, then in zip(self.spent(), before)]

    def contend(self, clients):
        """Returns the commands a second, the longest wait in ms, and each gateway's share in per cent."""
        began = time.monotonic()
        latencies = press(self.addresses, clients, for_a_while(lambda: ("INCR", "hot %d" % clients)))
        count = sum(map(len, latencies))
        return [count / (time.monotonic() - began), max(map(max, latencies)), *(100 * len(one) / count for one in latencies)]


def compare(sides, measure, *arguments):
    """Returns the ratio of the first figures, and all figures of each side."""
    rounds = [[measure(side, *arguments) for side in sides] for _ in range(ROUNDS)]
    ratio = statistics.median(now[0] / before[0] for now, before in rounds)
    return ratio, *([f"{statistics.median(column):,.0f}" for column in zip(*side)] for side in zip(*rounds))


def row(*cells):
    print("| %s |" % " | ".join(map(str, cells)), flush=True)


def head(*names):
    row("load", *names)
    row("---", *["---:"] * len(names))


def main():
    if len(sys.argv) != 3:
        raise SystemExit(__doc__)
    with contextlib.ExitStack() as stack:
        sides = [Side(stack, build) for build in sys.argv[1:]]
        head("ratio", "at most", "CPU µs", "before", "bytes sent", "before", "bytes written", "before")
        for name, (bound, clients, draw) in LOADS.items():
            if re.search(ONLY, name):
                ratio, now, before = compare(sides, Side.cost, clients, draw)
                row(name, "%.2f" % ratio, bound, *(figure for pair in zip(now, before) for figure in pair))
        print()
        head("ratio", "at least", "commands a second", "before", "slowest, ms", "before", "shares of the gateways, %")
        for name, (bound, clients) in HOT_LOADS.items():
            if re.search(ONLY, name):
                ratio, now, before = compare(sides, Side.contend, clients)
                row(name, "%.2f" % ratio, bound, now[0], before[0], now[1], before[1], ", ".join(now[2:]))


if __name__ == "__main__":
    main()
