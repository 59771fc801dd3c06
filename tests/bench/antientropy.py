#!/usr/bin/python3
"""antientropy.py - the cost of finding and repairing ten differing keys among a million (Dynamo
4.7): bytes between the nodes compared with the data's size, CPU time, and duration.

Two nodes with n = 2 run on separate hosts, so that all their traffic can be counted. One is paused
while the other takes ten new values. There is no room for hints (limits/hints = 1), so only
anti-entropy can transfer them.
Environment: KEYS (1000000), SIZE (100), PARTITIONS (1), ROUNDS (3).
"""
import os
import time

import pump
import harness
import network
from cluster import Cluster, ask

KEYS = int(os.environ.get("KEYS", 1000000))
SIZE = int(os.environ.get("SIZE", 100))
PARTITIONS = int(os.environ.get("PARTITIONS", 1))
ROUNDS = int(os.environ.get("ROUNDS", 3))
DIFFERENT = 10
POLL = 0.05
IDLE_SECONDS = 3
MOST_SECONDS = 60
KEY_BYTES = len("key-000000000000")


def sent(nodes):
    return sum(pump.bytes_sent(node) for node in nodes)


def idle_rate(cluster):
    """Bytes a second that flow without any difference, with the asking that a round does."""
    began, before = time.monotonic(), sent(cluster.nodes)
    while time.monotonic() < began + IDLE_SECONDS:
        assert not cluster.unequal([b"key-%012d" % number for number in range(DIFFERENT)])
        time.sleep(POLL)
    return (sent(cluster.nodes) - before) / (time.monotonic() - began)


def change(cluster, turn):
    """Ten keys get a second value at the first node, while the other is away."""
    first, second = cluster.nodes
    second.pause()
    cluster.wait_down(second, by=[first])
    keys = [b"key-%012d" % ((turn + 1) * 7919 * (number + 1) % KEYS) for number in range(DIFFERENT)]
    for key in keys:
        held = ask(first, op="get", key=key, r=1)
        assert held["status"] == "ok", held
        reply = ask(first, op="put", key=key, value=b"changed %d" % turn, context=held["context"], w=1)
        assert reply["status"] == "ok", reply
    return keys


def one_round(cluster, turn, idle):
    keys = change(cluster, turn)
    cpu = [pump.cpu_seconds(node) for node in cluster.nodes]
    cluster[1].resume()
    began, before = time.monotonic(), sent(cluster.nodes)
    harness.wait_for(lambda: cluster.reach(cluster[0]).get("node2"), "node2 to be reached", MOST_SECONDS)
    met = time.monotonic()
    limit = met + MOST_SECONDS
    while cluster.unequal(keys):
        assert time.monotonic() < limit, "not mended in %d s\n%s" % (MOST_SECONDS, cluster.story())
        time.sleep(POLL)
    end = time.monotonic()
    work = sum(pump.cpu_seconds(node) for node in cluster.nodes) - sum(cpu)
    moved = sent(cluster.nodes) - before - idle * (end - began)
    print("    round %d: %.2f s from the meeting to equal, %.2f s of CPU, %.0f KB sent by both" % (
        turn + 1, end - met, work, moved / 1024), flush=True)
    assert not cluster.hints(), "hints did it"
    return end - met, work, moved


def main():
    why = network.enter()
    if why is not None:
        print("skipped: no host for each node: " + why)
        return
    net = network.Network(2)
    cluster = Cluster(2, network=net, n=2, r=1, w=2, partitions=PARTITIONS, durability="none",
                      settings={"limits/hints": 1, "repair/interval": 3600, "store/cache": "512MB"})
    try:
        print(pump.load(cluster.nodes, 0, KEYS, SIZE), flush=True)
        cluster.wait_drained()
        idle = idle_rate(cluster)
        rounds = [one_round(cluster, turn, idle) for turn in range(ROUNDS)]
        data = KEYS * (KEY_BYTES + SIZE)
        took, work, moved = (sorted(column)[len(rounds) // 2] for column in zip(*rounds))
        print("%d of %d keys differ, %d partitions (medians of %d): %.0f KB, %.3f %% of %.0f MB of keys and values; "
              "%.2f s, of which 1 s is the pause before the second look; %.2f s of CPU (idle: %.1f KB/s)" % (
                  DIFFERENT, KEYS, PARTITIONS, ROUNDS, moved / 1024, 100 * moved / data, data / 2 ** 20, took, work,
                  idle / 1024))
        cluster.stop()
    finally:
        cluster.close()
        net.close()


if __name__ == "__main__":
    main()
