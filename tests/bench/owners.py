#!/usr/bin/python3
"""owners.py - what bundles and requests to owners save, in small and large clusters (README.md).

owners.py BUILD [BUILD ...]

Each BUILD is a folder with `cartwheel` and `cartwheeld`. redis-benchmark drives a Redis gateway that
is given one node, with and without --no-discovery. All gateways take turns. Environment: CLUSTERS
lists the sizes, ROUNDS is the number of turns, and REQUESTS that of requests in each.
"""
import contextlib
import os
import statistics
import subprocess
import sys
import time
from pathlib import Path

import harness
from cluster import Cluster

SIZES = [int(word) for word in os.environ.get("CLUSTERS", "3 12").split()]
ROUNDS = int(os.environ.get("ROUNDS", "5"))
REQUESTS = int(os.environ.get("REQUESTS", "20000"))
KEYS = 3000
LOADS = (("get", 64, REQUESTS), ("set", 64, REQUESTS // 2), ("get", 1, REQUESTS // 20))


def cpu_us(pid):
    return time.clock_gettime_ns((~pid << 3) | 2) / 1000  # the id that clock_getcpuclockid gives


class Gateway:
    def __init__(self, stack, build, cluster, discovery):
        self.address = harness.host_port(harness.free_endpoints(1)[0])
        process = stack.enter_context(subprocess.Popen(
            [Path(build, "cartwheel").resolve(), "redis", "--listen", "%s:%d" % self.address, "--timeout", "20000",
             "--node", cluster[0].client_endpoint], stderr=subprocess.PIPE, env={**os.environ, "CARTWHEEL_DISCOVERY": discovery}))
        stack.callback(process.kill)
        process.stderr.readline()
        self.pids = [process.pid, *(node.process.pid for node in cluster.nodes)]
        self.run("set", 64, 3 * KEYS)

    def run(self, command, connections, requests):
        """The CPU time of all processes and of the busiest node for a request, or with one connection its median latency."""
        before = list(map(cpu_us, self.pids))
        words = "redis-benchmark -h %s -p %d --csv -d 100 -r %d -t %s -c %d -n %d" % (*self.address, KEYS, command, connections, requests)
        row = subprocess.run(words.split(), capture_output=True, text=True, check=True).stdout.split()[-1]
        spent = [(cpu_us(pid) - began) / requests for pid, began in zip(self.pids, before)]
        return [sum(spent), max(spent[1:])] if connections > 1 else [1000 * float(row.split('","')[4])]


def measure(size, builds):
    with contextlib.ExitStack() as stack:
        gateways = {}
        for build in builds:
            cluster = stack.enter_context(Cluster(0, start=False, n=3, r=2, w=2, partitions=256))
            for index in range(size):
                cluster.add(settings={"node/zone": "zone%d" % (index % 3)}).program = str(Path(build, "cartwheeld").resolve())
            cluster.set_seeds()
            cluster.start()
            for discovery in ("on", "off") if build == builds[0] and size > 3 else ("on",):
                gateways[build, discovery] = Gateway(stack, build, cluster, discovery)
        rounds = [{(name, load): one.run(*load) for load in LOADS for name, one in gateways.items()} for _ in range(ROUNDS)]
    for name in gateways:
        columns = [column for load in LOADS for column in zip(*(one[name, load] for one in rounds))]
        print("", size, *name, *("%.1f" % statistics.median(column) for column in columns), "", sep=" | ")


if __name__ == "__main__":
    print(" | nodes | build | discovery | GET, CPU µs | busiest node | SET, CPU µs | busiest node | GET of one client, p50 µs |")
    for count in SIZES:
        measure(count, sys.argv[1:])
