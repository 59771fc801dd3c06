#!/usr/bin/python3
"""test_lasting.py - a long day, shortened: three nodes under a load in which few keys have most of the requests and values
have 100 bytes to 1 MiB, while the nodes are stopped, killed and started again in turn. Memory, open files, disk and latency are
at the end what they were once the load had warmed up, no client sees an error, and nothing acknowledged is lost.

Environment: LASTING_SECONDS (0: not at all; `make soak OF=load` has an hour); RATE (40), operations a second; KEYS (1000); SEED.
"""
import os
import random
import statistics
import time
import unittest

import harness
from cluster import READY_SECONDS, ClusterCase, ask
from load import Chain, Load, Operation

SECONDS = float(os.environ.get("LASTING_SECONDS", 0))
RATE = int(os.environ.get("RATE", 40))
KEYS = int(os.environ.get("KEYS", 1000))
LEAST_BYTES, MOST_BYTES = 100, 1 << 20
WINDOWS = 5  # of the time; the first is for warming up, the second is compared with the last
ROUND_SECONDS = 30  # between two restarts
SAMPLE_SECONDS = 1


class Zipfian(Load):
    """Gets and puts in equal parts of a fixed number of keys; each key is written once before that."""

    def __init__(self, nodes, rng, rate):
        super().__init__(nodes, rng, rate)
        self.chains = [Chain(b"lasting-%d" % number) for number in range(KEYS)]
        self.weights = [1 / (place + 1) for place in range(KEYS)]
        self.fresh = list(self.chains)

    def operation(self, due):
        chain = self.fresh.pop() if self.fresh else self.rng.choices(self.chains, self.weights)[0]
        if chain.busy or (chain.number and self.rng.random() < 0.5):
            return Operation("get", {"op": "get", "key": chain.key}, due, self.phases[-1])
        chain.busy, chain.number = True, chain.number + 1
        size = int(LEAST_BYTES * (MOST_BYTES / LEAST_BYTES) ** self.rng.random())
        operation = Operation("put", {"op": "put", "key": chain.key, "context": chain.context, "put_id": os.urandom(16),
                                      "value": b"%d " % chain.number + b"v" * size}, due, self.phases[-1])
        operation.chain = chain
        return operation

    def done(self, operation, reply, now):
        if operation.chain:
            super().done(operation, reply, now)
        else:
            operation.phase.latencies.append(now - operation.due)

    def missing(self, cluster):
        """Keys of which not even the last acknowledged value, or a later one, is there."""
        wanted = {chain.key: chain.stored for chain in self.chains if chain.stored is not None}
        return [request["key"] for request, reply in cluster.bulk(cluster[0], ({"op": "get", "key": key} for key in wanted))
                if max((int(value.split(b" ")[0]) for value in reply["values"]), default=0) < wanted[request["key"]]]


class Lasting(ClusterCase):
    def sample(self, cluster):
        """What each node that answers has: memory and disk in MB, and open files."""
        for node in cluster.live():
            stats = ask(node, op="stats")
            if stats is not None and stats["status"] == "ok":
                self.samples[-1].append((stats["rss"] / 2**20, stats["disk"] / 2**20,
                                         len(os.listdir("/proc/%d/fd" % node.process.pid))))

    def go_on(self, cluster, seconds, until=None):
        """The load goes on and samples are taken, for so long or until the condition holds."""
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            if self.load.run(min(SAMPLE_SECONDS, max(0, end - time.monotonic())), until):
                return True
            self.sample(cluster)
        return False

    def restart(self, cluster, node, kill):
        (node.process.kill if kill else node.process.terminate)()
        self.assertTrue(self.go_on(cluster, harness.STOP_SECONDS, lambda: not node.alive()), node.story())
        node.process.wait()
        node.launch()
        self.assertTrue(self.go_on(cluster, READY_SECONDS, lambda: cluster.trouble(cluster.nodes) is None), cluster.story())

    @unittest.skipUnless(SECONDS, "LASTING_SECONDS is not set: `make soak OF=load` does this")
    def test_all_stays_flat(self):
        cluster = self.new_cluster(3, n=3, r=2, w=2, settings={"limits/value": "2MB", "repair/interval": 10})
        cluster.start()
        self.load = Zipfian(cluster.nodes, random.Random(self.draw_seed()), RATE)
        self.addCleanup(self.load.close)
        self.samples, turn = [], 0
        for window in range(WINDOWS):
            self.samples.append([])
            self.load.phase("part %d" % (window + 1))
            end = time.monotonic() + SECONDS / WINDOWS
            while time.monotonic() < end:
                self.go_on(cluster, min(ROUND_SECONDS, end - time.monotonic()))
                self.restart(cluster, cluster[turn % 3], kill=turn % 2)
                turn += 1
        self.load.finish()
        self.load.report("%d restarts" % turn)
        middle = [[statistics.median(column) for column in zip(*part)] for part in self.samples]
        for part, (memory, disk, files) in enumerate(middle):
            print("    part %d: a node has %.0f MB of memory, %.0f MB on disk, %d open files" % (part + 1, memory, disk, files))
        self.assertEqual(self.load.errors, [])
        self.assertEqual(self.load.missing(cluster), [])
        (memory, disk, files), (memory_after, disk_after, files_after) = middle[1], middle[-1]
        self.assertLess(memory_after, 1.25 * memory + 16)
        self.assertLess(disk_after, 1.25 * disk + 64)
        self.assertLess(files_after, files + 8)
        before, after = (self.load.phases[part].percentile(0.99) for part in (1, -1))
        self.assertLess(after, 3 * before + 0.05)
        cluster.stop()


if __name__ == "__main__":
    harness.main()
