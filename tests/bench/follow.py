#!/usr/bin/python3
"""follow.py - what a continuous backup costs.

load   Three nodes take RATE (2000) puts a second for RUN_SECONDS (30), in ROUNDS (5) pairs of runs without and with a follower.
keys   The follower's peak memory and CPU time for a full backup of each number of KEYS ("1000000 10000000"), and for a restart.
watch  The time from a put's reply to its line in `watch`, on three nodes, and with one of them frozen.
unused The share of the change log in a node's instructions for puts, without a follower. It needs valgrind, and -g in CFLAGS.
size   The folder's bytes for SESSIONS (10000) sessions of 1 KB and their renewals, and for each new member of a set of 2,000.
restore The time of `import --at end` into three empty nodes, for each number of LIVE_KEYS ("100000 1000000") with 100 bytes.

The arguments choose these parts.
"""
import json
import os
import random
import re
import signal
import socket
import statistics
import subprocess
import sys
import time

import harness
from cluster import Cluster, ask
from commands import PROGRAM
from pump import cpu_us
from following import Follower
from real_redis import encode, listens

RATE, SECONDS = os.environ.get("RATE", "2000"), os.environ.get("RUN_SECONDS", "30")
ROUNDS = int(os.environ.get("ROUNDS", 5))
KEYS = os.environ.get("KEYS", "1000000 10000000").split()
LIVE_KEYS = os.environ.get("LIVE_KEYS", "100000 1000000").split()
SESSIONS = int(os.environ.get("SESSIONS", 10000))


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
            bench([node], "--keys", count, "--seconds", "1", "--rate", "1", "--timeout", "30000").communicate()
            assert node.client.op("stats")["keys"] == int(count), "the keys were not all written"
            with Follower([node]) as follower:
                first = measure(follower)
                follower.launch()
                print("%d keys: %s; a restart %s" % (node.client.op("stats")["keys"], first, measure(follower)), flush=True)


def restore():
    for count in LIVE_KEYS:
        with harness.Node(durability="none", partitions=64) as node, Follower([node], start=False) as follower:
            bench([node], "--keys", count, "--seconds", "1", "--rate", "1", "--timeout", "30000").communicate()
            follower.launch()
            follower.catch_up(86400)
            follower.kill()
            node.stop()
            with Cluster(3, partitions=64) as cluster:
                began = time.monotonic()
                report = subprocess.check_output([PROGRAM, "--json", "--timeout", "30000", "import", follower.path, "--at", "end",
                                                  *(word for one in cluster.nodes for word in ("--node", one.client_endpoint))],
                                                 stderr=subprocess.DEVNULL)
                seconds = time.monotonic() - began
            assert json.loads(report)["create"] == int(count), "the keys were not all restored"
            print("%s keys: %.1f s, which is %.0f a second" % (count, seconds, int(count) / seconds), flush=True)


def watch():
    with Cluster(3) as cluster, subprocess.Popen([PROGRAM, "--node", cluster[0].client_endpoint, "watch", "--all"],
                                                 stdout=subprocess.PIPE) as watcher:
        def delay():
            time.sleep(random.random() / 5)
            ask(cluster[0], op="put", key=os.urandom(8).hex(), value=b"x")
            began = time.monotonic()
            next(line for line in watcher.stdout if b'"key"' in line)
            return time.monotonic() - began
        delay()
        for title in "all nodes up", "one node frozen":
            delays = [delay() for _ in range(50)]
            print("%s: median %.2f s, at most %.2f s" % (title, statistics.median(delays), max(delays)), flush=True)
            cluster[2].process.send_signal(signal.SIGSTOP)
        watcher.terminate()


def unused():
    with harness.Node(durability="none", start=False) as node:
        profile = node.folder + "/profile"
        node.write_config()
        node.process = harness.launch(["--tool=callgrind", "--callgrind-out-file=" + profile, harness.program(), "--config", node.config],
                                      subprocess.DEVNULL, other="valgrind")
        node.wait_ready(300)
        bench([node], "--keys", "20000", "--seconds", "1", "--reads", "0", "--timeout", "30000").communicate()
        puts = node.client.op("stats")["puts"]
        node.process.terminate()
        node.process.wait()
        text = subprocess.check_output(["callgrind_annotate", "--threshold=100", "--auto=no", profile], text=True).replace(",", "")
    total, log = (sum(map(int, re.findall(r"(?m)^ *(\d+) .*" + name, text))) for name in ("PROGRAM TOTALS", "change_log"))
    print("%d puts: %.0f instructions each, %.0f of them in the change log" % (puts, total / puts, log / puts))


def send(address, commands):
    """Sends Redis commands whose replies have one line."""
    with socket.create_connection(address) as link, link.makefile("rb") as replies:
        for first in range(0, len(commands), 100):
            batch = commands[first:first + 100]
            link.sendall(b"".join(map(encode, batch)))
            assert all(replies.readline()[:1] in b"+:" for _ in batch), "a command has failed"


def sizes(follower, address):
    def row(title, *batches):
        """Prints the growth of the folder for each command. Each batch begins in another round."""
        before = set(follower.files())
        for batch in batches:
            send(address, batch)
            follower.catch_up()
        added = sum(path.stat().st_size for path in set(follower.files()) - before)
        print("%s: %.0f bytes" % (title, added / max(sum(map(len, batches)), len(batches))), flush=True)
    values = {b"session:" + os.urandom(16).hex().encode(): os.urandom(1000) for _ in range(SESSIONS)}
    row("a round without changes", [], [], [])
    row("a new session of 1,000 random bytes", [(b"SET", key, value, b"EX", b"3600") for key, value in values.items()])
    for title in "its first renewal", "a later renewal":
        row(title, [(b"EXPIRE", key, b"3600") for key in values])
    row("a SET of the same value", [(b"SET", key, value, b"EX", b"3600") for key, value in values.items()])
    carts = (json.dumps([{"product": random.randrange(10 ** 6), "amount": random.randrange(9)} for _ in range(30)]) for _ in values)
    row("a SET of 1,000 bytes of new JSON", [(b"SET", key, cart.encode()[:1000], b"EX", b"3600") for key, cart in zip(values, carts)])
    row("the end of a session", [(b"DEL", key) for key in values])
    send(address, [(b"SADD", b"set", *(b"user:%d" % number for number in range(2000)))])
    follower.catch_up()
    row("an SADD to a set of 2,000, with its round", *([(b"SADD", b"set", b"new:%d" % number)] for number in range(5)))


def size():
    address = harness.host_port(harness.free_endpoints(1)[0])
    with Cluster(3) as cluster, Follower(cluster.nodes) as follower, subprocess.Popen(
            [PROGRAM, "--node", cluster[0].client_endpoint, "redis", "--listen", "%s:%d" % address], stderr=subprocess.DEVNULL) as gateway:
        try:
            harness.wait_for(lambda: listens(address), "the gateway")
            follower.catch_up()
            sizes(follower, address)
        finally:
            gateway.terminate()


if __name__ == "__main__":
    PARTS = {"load": load, "keys": keys, "restore": restore, "watch": watch, "unused": unused, "size": size}
    for part in sys.argv[1:] or PARTS:
        PARTS[part]()
