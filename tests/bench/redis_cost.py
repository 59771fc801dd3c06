#!/usr/bin/python3
"""redis_cost.py - what the Redis gateway's commands cost, as ratios to another build.

redis_cost.py BUILD BEFORE

Both are folders with `cartwheel` and `cartwheeld`, compiled with the same flags. Each gets three nodes, and each node
a gateway. The builds take turns, and the tables have medians of the rounds. CPU time is that of nodes and gateways.

Environment: ROUNDS (7), RUN_SECONDS of a load in each round (1.5), DURABILITY of the nodes (batch), ONLY: a regular
expression for the names of the loads; `^large` chooses the tables of large keys. Give ROUNDS to make as an argument,
or make replaces it with its own.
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
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import harness
from cartwheel import Client
from cluster import Cluster
from pump import cpu_us
from real_redis import encode

ROUNDS = int(os.environ.get("ROUNDS", 7))
RUN_SECONDS = float(os.environ.get("RUN_SECONDS", 1.5))
ONLY = os.environ.get("ONLY", "")
KEYS = 3000
ITEMS = 9900
FEW_ITEMS = 10
PAUSE_SECONDS = 0.002  # between two commands of a bystander, on average
VALUE = b"v" * 100


def written(pid: int) -> int:
    with open("/proc/%d/io" % pid, encoding="ascii") as file:
        return int(file.read().split()[3])


def session():
    key, turn = "session %d" % random.randrange(KEYS), random.randrange(10)
    return ("GET", key) if turn < 5 else ("EXPIRE", key, 86400) if turn < 9 else ("SET", key, VALUE, "EX", 86400)


def item(command, kind, *arguments):
    """Returns a function that makes the command for a random item of the key with so many."""
    return lambda items=ITEMS: (command, "%s %d" % (kind, items), "field %d" % random.randrange(items),
                                *(argument() for argument in arguments))


def number():
    return random.getrandbits(30)


#  name: the bound of the ratio, the number of clients, and a function that returns the next command
LOADS = {
    "sessions": (1.1, 64, session),
    "SET": (1.5, 64, lambda: ("SET", "plain %d" % random.randrange(KEYS), VALUE)),
    "INCR on many keys": (1.6, 64, lambda: ("INCR", "count %d" % random.randrange(KEYS))),
    "HSET in a hash of 9,900 fields": (1.4, 1, item("HSET", "hash", number)),
}
#  name: the bound of the ratio, and the clients of each gateway
HOT_LOADS = {"hot counter, 16 clients each": (0.5, 16), "hot counter, 1 client each": (0.4, 1)}
#  name: a function that returns the next command for a key of so many items; None: a native client sets a field
LARGE_LOADS = {
    "large: HGET": item("HGET", "hash"),
    "large: SISMEMBER": item("SISMEMBER", "set"),
    "large: HSET": item("HSET", "hash", number),
    "large: HSET, relaxed": item("HSET", "relaxed", number),
    "large: set_fields of a native client": None,
    "large: HINCRBY among values": item("HINCRBY", "hash", lambda: 1),
    "large: HINCRBY among counters": item("HINCRBY", "counters", lambda: 1),
}
#  name: the command that one client sends without pause
NEIGHBOURS = {"large: beside no writer": None, "large: beside HSET": item("HSET", "hash", number),
              "large: beside HSET, relaxed": item("HSET", "relaxed", number)}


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


def for_a_while(draw, seconds=RUN_SECONDS):
    """The time begins with the first command, so there is at least one."""
    ends = []

    def timed():
        now = time.monotonic()
        if not ends:
            ends.append(now + seconds)
        return now < ends[0] and draw()
    return timed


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
        self.client = stack.enter_context(Client(cluster[0].client_endpoint, timeout=60))
        for node, address in zip(cluster.nodes, self.addresses):
            gateway = stack.enter_context(subprocess.Popen(
                [Path(build, "cartwheel").resolve(), "redis", "--listen", "%s:%d" % address, "--timeout", "20000",
                 "--relaxed", "relaxed*", "--node", node.client_endpoint], stderr=subprocess.PIPE,
                preexec_fn=harness._follow_parent))
            stack.callback(gateway.kill)
            gateway.stderr.readline()
            self.pids.append(gateway.pid)

    def fill_keys(self):
        self.fill(64, [("SET", "session %d" % key, VALUE, "EX", 86400) for key in range(KEYS)])
        self.fill(64, [("SET", "plain %d" % key, VALUE) for key in range(KEYS)])
        self.fill(64, [("INCR", "count %d" % key) for key in range(KEYS)])
        for items in FEW_ITEMS, ITEMS:
            names = ["field %d" % index for index in range(items)]
            fields = [word for name in names for word in (name, number())]
            self.fill(1, [("HSET", "hash %d" % items, *fields), ("HSET", "relaxed %d" % items, *fields),
                          ("SADD", "set %d" % items, *names)])
            self.client.set_fields("native %d" % items, {name: str(number()) for name in names})
            self.pipeline([("HINCRBY", "counters %d" % items, name, 1) for name in names])

    def pipeline(self, commands):
        """Sends commands whose replies are numbers. The gateway makes a few writes of them."""
        with socket.create_connection(self.addresses[0]) as line, line.makefile("rb") as replies:
            line.sendall(b"".join(map(encode, commands)))
            for _ in commands:
                assert (reply := replies.readline()).startswith(b":"), reply

    def fill(self, clients, commands):
        press(self.addresses, clients, lambda: commands and commands.pop())

    def spent(self):
        return cpu_us(self.pids), sent_bytes(self.nodes), sum(map(written, self.nodes))

    def cost(self, clients, draw):
        """Returns the CPU time in us, and the bytes that the nodes send and write, for one command."""
        before = self.spent()
        [latencies] = press(self.addresses[:1], clients, for_a_while(draw))
        return [(now - then) / len(latencies) for now, then in zip(self.spent(), before)]

    def item_cost(self, draw, items):
        """Returns the CPU time in us of one command on a key of so many items."""
        seconds, before = RUN_SECONDS / 5, cpu_us(self.pids)
        if draw:
            count = len(press(self.addresses[:1], 1, for_a_while(lambda: draw(items), seconds))[0])
        else:
            key = "native %d" % items
            write = for_a_while(lambda: [self.client.set_fields(key, {"field %d" % random.randrange(items): str(number())})],
                                seconds)
            count = sum(1 for _ in iter(write, False))
        return (cpu_us(self.pids) - before) / count

    def item_costs(self, draw):
        return [self.item_cost(draw, items) for items in (ITEMS, FEW_ITEMS)]

    def stand_by(self, draw):
        """Returns the p99 and the median in us of a GET of other keys, and the large key's writes a second."""
        def bystander():
            time.sleep(random.uniform(0, 2 * PAUSE_SECONDS))
            return "GET", "plain %d" % random.randrange(KEYS)

        with ThreadPoolExecutor(1) as pool:
            writer = pool.submit(press, self.addresses[:1], 1, for_a_while(draw or (lambda: None)))
            latencies = sorted(press(self.addresses[1:2], 1, for_a_while(bystander))[0])
            writes = len(writer.result()[0])
        return [*(1000 * latencies[len(latencies) * share // 100] for share in (99, 50)), writes / RUN_SECONDS]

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


def large_keys(sides):
    head("ratio", "CPU µs", "before", "with %d items" % FEW_ITEMS, "before")
    for name, draw in LARGE_LOADS.items():
        if re.search(ONLY, name):
            ratio, now, before = compare(sides, Side.item_costs, draw)
            row(name, "%.2f" % ratio, now[0], before[0], now[1], before[1])
    print()
    head("p99 of other keys' GET, µs", "before", "median", "before", "writes a second", "before")
    for name, draw in NEIGHBOURS.items():
        if re.search(ONLY, name):
            _, now, before = compare(sides, Side.stand_by, draw)
            row(name, *(figure for pair in zip(now, before) for figure in pair))


def main():
    if len(sys.argv) != 3:
        raise SystemExit(__doc__)
    with contextlib.ExitStack() as stack:
        sides = [Side(stack, build) for build in sys.argv[1:]]
        for side in sides:
            side.fill_keys()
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
        print()
        large_keys(sides)


if __name__ == "__main__":
    main()
