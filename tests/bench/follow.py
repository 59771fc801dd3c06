#!/usr/bin/python3
"""follow.py - what a continuous backup costs.

load   Three nodes take RATE (2000) puts a second for RUN_SECONDS (30), in ROUNDS (5) pairs of runs without and with a follower.
keys   The follower's peak memory and CPU time for a full backup of each number of KEYS ("1000000 10000000"), and for a restart.

The arguments choose these parts. `make bench-budgets` shows the cost without a follower.
"""
import json
import os
import statistics
import subprocess
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "../cluster"))
import harness  # noqa: E402
from cluster import Cluster  # noqa: E402
from fields import cpu_us  # noqa: E402
from following import Follower  # noqa: E402
from test_cli import PROGRAM  # noqa: E402

RATE, SECONDS = os.environ.get("RATE", "2000"), os.environ.get("RUN_SECONDS", "30")
ROUNDS = int(os.environ.get("ROUNDS", 5))
KEYS = os.environ.get("KEYS", "1000000 10000000").split()


def bench(nodes, *words):
    return subprocess.Popen([PROGRAM, "bench", "--json", "--size", "100", *words,
                             *(word for node in nodes for word in ("--node", node.client_endpoint))],
                            stdout=subprocess.PIPE, stderr=subprocess.DEVNULL)


def run(cluster, complete=time.time):
    """Returns the p99 of the puts in ms, and the largest lag in s."""
    lag = 0
    puts = bench(cluster.nodes, "--reads", "0", "--rate", RATE, "--seconds", SECONDS, "--keys", str(10 * int(RATE)))
    while True:
        try:
            return json.loads(puts.communicate(timeout=0.1)[0])["put"]["p99"] / 1000, lag
        except subprocess.TimeoutExpired:
            lag = max(lag, time.time() - complete())


def load():
    ratios = []
    with Cluster(3, partitions=64) as cluster:
        for _ in range(ROUNDS):
            alone, _ = run(cluster)
            with Follower(cluster.nodes, "--every", "5") as follower:
                follower.catch_up()
                followed, lag = run(cluster, follower.complete)
            ratios.append(followed / alone)
            print("p99 %.2f ms alone, %.2f ms with a follower; lag up to %.1f s" % (alone, followed, lag), flush=True)
    print("median ratio of the p99: %.2f" % statistics.median(ratios))


def measure(follower):
    follower.catch_up(86400)
    figures = harness.memory(follower.process.pid, "VmHWM") / 1e6, cpu_us([follower.process.pid]) / 1e6
    follower.kill()
    return "%.1f MB and %.1f s of CPU time" % figures


def keys():
    for count in KEYS:
        with harness.Node(durability="none", partitions=64) as node:
            bench([node], "--keys", count, "--seconds", "1", "--rate", "1").communicate()
            with Follower([node]) as follower:
                first = measure(follower)
                follower.launch()
                print("%d keys: %s; a restart %s" % (node.client.op("stats")["keys"], first, measure(follower)), flush=True)


if __name__ == "__main__":
    for part in sys.argv[1:] or ("load", "keys"):
        {"load": load, "keys": keys}[part]()
