#!/usr/bin/python3
"""overload.py - the replies that clients get when they exceed the nodes' capacity.

A closed loop with 256 reads in flight measures the capacity. An open loop then sends reads at
FACTOR times that rate. Both run with few connections and with many.

Each round runs all loads on this build's `cartwheeld` and on the program named by BEFORE, in turn.
The output has the medians of the rounds. Each read takes SLOW us longer in the store (slow.c), so
that the processors, which the client shares, have spare time. With SLOW=0 the processors are the
bottleneck, and the kernel's scheduler decides which requests are late.

Environment: SLOW (200), NODES (1), KEYS (10000), SIZE (100), FACTOR (2), ROUNDS (5), SECONDS of a
load (3), FEW (4) and MANY (100) connections, BEFORE. SETTLE_SECONDS (4) at the start of each load
are not counted, because a node needs them to detect the overload.
"""
import contextlib
import os
import statistics
import tempfile
import time

import pump
from cluster import Cluster

NODES = int(os.environ.get("NODES", 1))
KEYS = int(os.environ.get("KEYS", 10000))
SIZE = int(os.environ.get("SIZE", 100))
FACTOR = float(os.environ.get("FACTOR", 2))
ROUNDS = int(os.environ.get("ROUNDS", 5))
SECONDS = float(os.environ.get("SECONDS", 3))
FEW = int(os.environ.get("FEW", 4))
MANY = int(os.environ.get("MANY", 100))
BEFORE = os.environ.get("BEFORE")
SLOW = os.environ.get("SLOW", "200")
SETTLE_SECONDS = float(os.environ.get("SETTLE_SECONDS", 4))
FIGURES = ("asked /s", "served /s", "p50 ms", "p99.9 ms", "refused p50", "p99 ms", "p99.9 ms", "most ms", "other")


def read(nodes, connections, rate, folder):
    """One load: its figures, and how many reads a second were served."""
    spread = [nodes[number % len(nodes)] for number in range(connections)]
    reader = pump.Reader(spread, KEYS, rate, os.path.join(folder, "samples"))
    began = time.monotonic() + SETTLE_SECONDS
    time.sleep(SETTLE_SECONDS + SECONDS)
    ends = time.monotonic()
    samples = [took for due, took in reader.stop()[0] if began <= due < ends]
    served = sorted(took / 1000 for took in samples if took < pump.FAILED)
    shed = sorted((took - pump.FAILED - pump.SHED) / 1000 for took in samples if pump.FAILED + pump.SHED <= took < pump.LOST)
    seconds = ends - began
    return (len(samples) / seconds, len(served) / seconds, *(pump.percentile(served, share) for share in (0.5, 0.999)),
            *(pump.percentile(shed, share) for share in (0.5, 0.99, 0.999, 1.0)), len(samples) - len(served) - len(shed))


def main():
    programs = {"before": BEFORE, "now": None} if BEFORE else {"now": None}
    library = os.path.abspath(os.path.join(os.environ.get("CARTWHEEL_BUILD", "."), "tests/bench/slow.so"))
    slow = {"LD_PRELOAD": library, "CARTWHEEL_SLOW": SLOW} if SLOW != "0" else None
    found = {}
    with contextlib.ExitStack() as stack:
        folder = stack.enter_context(tempfile.TemporaryDirectory())
        clusters = {}
        for name, program in programs.items():
            cluster = clusters[name] = Cluster(NODES, start=False, environment=slow, settings={"request/timeout": None})
            stack.enter_context(cluster)
            for node in cluster.nodes:
                node.program = program
            cluster.start()
            pump.load(cluster.nodes, 0, KEYS, SIZE)
        for _ in range(ROUNDS):
            for name, cluster in clusters.items():
                loads = found.setdefault(name, {})
                for connections in (FEW, MANY):
                    capacity = read(cluster.nodes, connections, 0, folder)
                    loads.setdefault("%d, capacity" % connections, []).append(capacity)
                    loads.setdefault("%d, %g times" % (connections, FACTOR), []).append(
                        read(cluster.nodes, connections, int(FACTOR * capacity[1]), folder))
    print("%-8s %-12s" % ("program", "load") + "".join("%12s" % name for name in FIGURES))
    for name, loads in found.items():
        for load, rounds in loads.items():
            print("%-8s %-12s" % (name, load) + "".join("%12.1f" % statistics.median(column) for column in zip(*rounds)))


if __name__ == "__main__":
    main()
