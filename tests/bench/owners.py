#!/usr/bin/python3
"""owners.py PART ... - how the work of Redis gateways falls on the nodes (README.md).

owners      One gateway is given one node, in clusters of each size of CLUSTERS (3 12). Beyond three nodes, a
            second gateway has --no-discovery.
flash-sale  GATEWAYS (10) get RATE (400) DECRs of one key a second, whether or not earlier ones were answered. That
            lasts RUN_SECONDS (10) for each of FLUSHES (3 20 100), in ms, and for this build and BENCH_BEFORE.

In the first, redis-benchmark sends REQUESTS (20000) through each gateway, and BENCH_BEFORE takes turns with
this build. It is a `cartwheeld` with its `cartwheel` beside it. A figure is the median of ROUNDS (5).
"""
import asyncio
import contextlib
import os
import random
import resource
import statistics
import subprocess
import sys
import time
import unittest
from pathlib import Path

from churn_rig import programs
from cluster import Cluster
from commands import environment
from redis_gateway import RedisGateway

SIZES = [int(word) for word in os.environ.get("CLUSTERS", "3 12").split()]
ROUNDS = int(os.environ.get("ROUNDS", 5))
REQUESTS = int(os.environ.get("REQUESTS", 20000))
RUN_SECONDS = float(os.environ.get("RUN_SECONDS", 10))
FLUSHES = [int(word) for word in os.environ.get("FLUSHES", "3 20 100").split()]
RATE = float(os.environ.get("RATE", 400))
KEYS = min(3000, REQUESTS)


@contextlib.contextmanager
def scope():
    """Yields the owner of some nodes and gateways."""
    case = unittest.TestCase()
    try:
        yield case
    finally:
        case.doCleanups()


def start_nodes(case, program, size, **options):
    cluster = case.enterContext(Cluster(0, start=False, n=3, r=2, w=2, partitions=256))
    for index in range(size):
        cluster.add(settings={"node/zone": "zone%d" % (index % 3)}, **options).program = program
    cluster.set_seeds()
    return cluster.start().nodes


def start_gateway(case, nodes, discovery="on"):
    return RedisGateway(case, nodes, executable=nodes[0].program.with_name("cartwheel"), env=environment(CARTWHEEL_DISCOVERY=discovery))


def threads_us(server):
    return {task: int((task / "schedstat").read_text().split()[0]) / 1000 for task in Path("/proc/%d/task" % server.process.pid).iterdir()}


def press(nodes, gateways, command, requests, connections=64):
    """Returns µs for one request: the CPU time of all servers and of the busiest node, and the p50."""
    before = [threads_us(server) for server in (*nodes, *gateways)]
    words = "--csv -d 100 -r %d -t %s -n %d -c %d" % (KEYS, command, requests, connections)
    loads = [subprocess.Popen(("redis-benchmark -h %s -p %d %s" % (*gateway.address, words)).split(), text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT) for gateway in gateways]
    said = [load.communicate()[0] for load in loads]
    assert not any(load.returncode for load in loads), said
    spent = [[(us - then.get(task, 0)) / requests / len(gateways) for task, us in threads_us(server).items()]
             for server, then in zip((*nodes, *gateways), before)]
    return {"all": sum(map(sum, spent)), "node": max(map(sum, spent[:len(nodes)])),
            "p50": 1000 * float(said[0].split()[-1].split('","')[4])}


def table(names, rows):
    for cells in (names, ["---"] + ["---:"] * (len(names) - 1), *rows):
        print("|", " | ".join("%.1f" % cell if isinstance(cell, float) else str(cell) for cell in cells), "|", flush=True)


def take_turns(sides, measure):
    """Returns the figures of each side, each with its values in all rounds."""
    rounds = [[measure(*side) for side in sides.values()] for _ in range(ROUNDS)]
    return {name: list(zip(*turns)) for name, turns in zip(sides, zip(*rounds))}


def owners():
    def measure(nodes, gateways):
        get, put = press(nodes, gateways, "get", REQUESTS), press(nodes, gateways, "set", REQUESTS // 2)
        return get["all"], get["node"], put["all"], put["node"], press(nodes, gateways, "get", REQUESTS // 20, 1)["p50"]

    rows = []
    for size in SIZES:
        with scope() as case:
            sides = {}
            for name, program in programs().items():
                nodes = start_nodes(case, program, size)
                for discovery in ("on", "off") if name == "now" and size > 3 else ("on",):
                    sides[name, discovery] = nodes, [start_gateway(case, nodes[:1], discovery)]
                    press(*sides[name, discovery], "set", 3 * KEYS)
            rows += [(size, *side, *map(statistics.median, figures)) for side, figures in take_turns(sides, measure).items()]
    table(("nodes", "build", "discovery", "GET, CPU µs", "busiest node", "SET, CPU µs", "busiest node", "GET of one client, p50 µs"), rows)


async def sell(addresses):
    """Returns each buyer's latency in ms, and reply. A buyer takes an idle connection, or makes one."""
    async def buy(address, due):
        reader, writer = idle[address].pop() if idle[address] else await asyncio.open_connection(*address)
        writer.write(b"DECR stock\r\n")
        reply = await reader.readline()
        idle[address].append((reader, writer))
        return 1000 * (time.monotonic() - due), reply

    idle, buyers, due = {address: [] for address in addresses}, [], time.monotonic()
    for _ in range(int(RATE * RUN_SECONDS)):
        await asyncio.sleep((due := due + random.expovariate(RATE)) - time.monotonic())
        buyers.append(asyncio.create_task(buy(random.choice(addresses), due)))
    results = await asyncio.gather(*buyers)
    for _, writer in sum(idle.values(), []):
        writer.close()
    return results


def flash_sale():
    def measure(program, flush_ms):
        with scope() as case:
            nodes = start_nodes(case, program, 3, durability="batch", environment={"LD_PRELOAD": str(library), "CARTWHEEL_FLUSH": str(flush_ms)})
            gateways = [RedisGateway(case, nodes, "--timeout", "3000", merges=True, executable=program.with_name("cartwheel"))
                        for _ in range(int(os.environ.get("GATEWAYS", 10)))]
            times, replies = zip(*asyncio.run(sell([gateway.address for gateway in gateways])))
            merged, defeats, writes = (sum(gateway.figure(name) for gateway in gateways)
                                       for name in ("merged_commands", "round_conflicts", "round_writes"))
        numbers = [reply for reply in replies if reply.startswith(b":")]
        return (len(replies) - len(numbers), merged, len(numbers) - len(set(numbers)), "%d %%" % round(100 * defeats / max(writes, 1)),
                round(sorted(times)[int(0.99 * len(times))]))

    library = Path(os.environ.get("CARTWHEEL_BUILD", "."), "tests/bench/slow_flush.so").resolve()
    resource.setrlimit(resource.RLIMIT_NOFILE, resource.getrlimit(resource.RLIMIT_NOFILE)[1:] * 2)
    table(("flush, ms", "build", "failed", "merged", "numbers sold twice", "writes defeated", "p99, ms"),
          [(flush_ms, name, *measure(program, flush_ms)) for flush_ms in FLUSHES for name, program in programs().items()])


if __name__ == "__main__":
    for part in sys.argv[1:]:
        {"owners": owners, "flash-sale": flash_sale}[part]()
