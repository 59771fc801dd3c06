#!/usr/bin/python3
"""contention.py - how Redis gateways share one hot key. Their clients increment it by a script.

Each of three durable nodes has a gateway. A fourth gateway is 10 ms away from its node.

Environment: RUN_SECONDS (10), CLIENTS of each gateway (4).
"""
import concurrent.futures
import os
import time
import unittest

from cluster import Cluster
from redis_gateway import INCREMENT, RedisGateway, delay

RUN_SECONDS = float(os.environ.get("RUN_SECONDS", 10))
CLIENTS = int(os.environ.get("CLIENTS", 4))


def press(wire):
    """Returns the latency of each command, in ms."""
    latencies, end = [], time.monotonic() + RUN_SECONDS
    while (began := time.monotonic()) < end:
        assert isinstance(wire("EVAL", INCREMENT, 1, "hot"), int)
        latencies.append(1000 * (time.monotonic() - began))
    return latencies


def measure(case):
    cluster = case.enterContext(Cluster(3, durability="batch"))
    gateways = {node.name: RedisGateway(case, [node]) for node in cluster.nodes}
    gateways["distant"] = RedisGateway(case, [delay(case, cluster[0])])
    with concurrent.futures.ThreadPoolExecutor(CLIENTS * len(gateways)) as pool:
        runs = {name: pool.map(press, [gateway.connect() for _ in range(CLIENTS)]) for name, gateway in gateways.items()}
    print("| gateway | commands a second | p50, ms | slowest, ms |\n| --- | ---: | ---: | ---: |")
    for name, run in runs.items():
        latencies = sorted(sum(run, []))
        print("| %s | %.0f | %.0f | %.0f |" % (name, len(latencies) / RUN_SECONDS, latencies[len(latencies) // 2], latencies[-1]))


if __name__ == "__main__":
    owner = unittest.TestCase()
    try:
        measure(owner)
    finally:
        owner.doCleanups()
