#!/usr/bin/python3
"""ranking.py - one busy best-seller list, in Cartwheel and in a durable Redis.

ranking.py BUILD [BEFORE]

64 clients send a ZINCRBY for each nine reads of the top ten, among 9,900 members. Each folder with `cartwheel` and
`cartwheeld` gets three durable nodes, and the clients share one gateway; 63 share three. Redis has
`appendfsync always`, and no replica. The stores take turns. One Python process is all clients, and
may limit the rate of Redis.

Environment: ROUNDS (7), RUN_SECONDS of a store in each round (1.5).
"""
import contextlib
import random
import statistics
import sys
import time
import types

from pump import cpu_us
from real_redis import REDIS, RealRedis, Wire
from redis_cost import ITEMS, ROUNDS, Side, for_a_while, press, row

CLIENTS = 64


def command():
    return ("ZREVRANGE", "best", 0, 9) if random.randrange(10) else ("ZINCRBY", "best", 1, "item %d" % random.randrange(ITEMS))


def measure(addresses, pids):
    """Returns the commands a second, their p99 in ms, and the servers' CPU time for one in us."""
    began, before = time.monotonic(), cpu_us(pids)
    latencies = sorted(sum(press(addresses, CLIENTS // len(addresses), for_a_while(command)), []))
    count = len(latencies)
    return count / (time.monotonic() - began), latencies[count * 99 // 100], (cpu_us(pids) - before) / count


def main():
    if len(sys.argv) not in (2, 3) or not REDIS:
        raise SystemExit(__doc__ if REDIS else "Redis is missing: bash tools/install peers")
    with contextlib.ExitStack() as stack:
        case, stores = types.SimpleNamespace(addCleanup=stack.callback), {}
        for name, build in zip(("Cartwheel", "Cartwheel, before"), sys.argv[1:]):
            side = Side(stack, build)
            stores[name] = side.addresses[:1], side.pids
            stores[name + ", three gateways"] = side.addresses, side.pids
        redis = RealRedis(case, "--appendonly", "yes", "--appendfsync", "always")
        stores["Redis, `appendfsync always`"] = [redis.address], [redis.process.pid]
        for address in {addresses[0] for addresses, _ in stores.values()}:
            wire = Wire(case, address)
            for first in range(0, ITEMS, 1000):
                sales = [("ZINCRBY", "best", random.randrange(1000), "item %d" % i) for i in range(ITEMS)[first:first + 1000]]
                wire.pipeline([("MULTI",), *sales, ("EXEC",)])
            assert wire("ZCARD", "best") == ITEMS
        rounds = [[measure(*store) for store in stores.values()] for _ in range(ROUNDS)]
        row("one ranking in", "commands a second", "p99, ms", "CPU µs")
        row("---", *["---:"] * 3)
        for name, figures in zip(stores, zip(*rounds)):
            row(name, *(f"{statistics.median(column):,.0f}" for column in zip(*figures)))


if __name__ == "__main__":
    main()
