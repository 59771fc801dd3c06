#!/usr/bin/python3
"""test_partitions.py - five nodes on hosts of their own, clients that write all the time, and faults drawn from a seed:
nodes killed and stopped, the network split, wires cut one way, links made slow. Then all is mended, and without a single
read the replicas become equal; what was acknowledged is there, nothing was invented, what was deleted stays away.

Skipped with a notice where no network can be made (network.py). Prints how long it took until all were equal.
Environment: RUNS (1); SEED of the first run, the next ones count up; SECONDS (20) of faults in each; TRACE=1 prints each
fault. The same seed draws the same faults and the same operations; when each comes in is the machine's.
"""
import os
import random
import time
import unittest

import harness
import network
from cluster import ClusterCase
from harness import FINE
from writers import Crowd

RUNS = int(os.environ.get("RUNS", 1))
SECONDS = float(os.environ.get("SECONDS", 20))
NODES = 5
PARTITIONS = 64
REPAIR_SECONDS = 2  # repair/interval: what hints do not mend is found soon
EQUAL_SECONDS = 60
FAULTS_AT_ONCE = 3

no_network = "it was not tried"  # why no network can be made, or None


class Fault:
    """One kind of trouble: `begin` makes it, `end` mends it."""

    def __init__(self, test, rng):
        self.cluster = test.cluster_now
        self.net = test.net
        self.rng = rng
        self.busy = False

    def begin(self):
        """Returns what it did in words, or None where it cannot now."""
        raise NotImplementedError

    def end(self):
        raise NotImplementedError

    def well(self):
        """The nodes that run and are not stopped."""
        return [node for node in self.cluster.nodes if node.alive() and not getattr(node, "paused", False)]


class Kill(Fault):
    most = 3.0

    def begin(self):
        if len(self.well()) < 3:
            return None
        self.node = self.rng.choice(self.well())
        self.node.kill()
        return "%s is killed" % self.node.name

    def end(self):
        self.node.launch()


class Pause(Fault):
    most = 5.0

    def begin(self):
        if len(self.well()) < 3:
            return None
        self.node = self.rng.choice(self.well())
        self.node.paused = True
        self.node.pause()
        return "%s is stopped" % self.node.name

    def end(self):
        self.node.paused = False
        self.node.resume()


class Split(Fault):
    most = 6.0

    def begin(self):
        hosts = self.rng.sample(self.net.hosts, NODES)
        cut = self.rng.choice((1, 2))
        self.pairs = [(one, other) for one in hosts[:cut] for other in hosts[cut:]]
        self.pairs += [(other, one) for one, other in self.pairs]
        for one, other in self.pairs:
            self.net.cut(one, other)
        return "%s are cut off" % ", ".join(host.address for host in hosts[:cut])

    def end(self):
        for one, other in self.pairs:
            self.net.mend(one, other)


class OneWay(Split):
    def begin(self):
        one, other = self.rng.sample(self.net.hosts, 2)
        self.pairs = [(one, other)]
        self.net.cut(one, other)
        return "nothing of %s reaches %s" % (one.address, other.address)


class Slow(Fault):
    most = 6.0

    def begin(self):
        self.host = self.rng.choice(self.net.hosts)
        how = self.host.slow()
        return how and "%s is slow (%s)" % (self.host.address, how)

    def end(self):
        self.host.slow(False)


KINDS = (Kill, Pause, Split, OneWay, Slow)


class Partitions(ClusterCase):
    @classmethod
    def setUpClass(cls):
        if no_network is not None:
            raise unittest.SkipTest("no network of hosts: " + no_network)
        super().setUpClass()

    def trouble(self, crowd, rng):
        """SECONDS of faults, up to three at a time, of each kind one. Returns how often each came."""
        faults = [kind(self, random.Random(rng.random())) for kind in KINDS]
        counts = {kind.__name__.lower(): 0 for kind in KINDS}
        began = time.monotonic()
        under_way = []  # (when it ends, fault)
        while time.monotonic() < began + SECONDS:
            crowd.run(rng.uniform(0.1, 1.2))
            for when, fault in [pair for pair in under_way if pair[0] <= time.monotonic()]:
                under_way.remove((when, fault))
                fault.end()
                fault.busy = False
            free = [fault for fault in faults if not fault.busy]
            fault, length = rng.choice(free), rng.uniform(0.2, 1.0)
            if len(under_way) < FAULTS_AT_ONCE:
                done = fault.begin()
                if done is not None:
                    fault.busy = True
                    counts[type(fault).__name__.lower()] += 1
                    under_way.append((time.monotonic() + length * fault.most, fault))
                    self.say("%.2f s: %s for %.1f s" % (time.monotonic() - began, done, length * fault.most))
        for _, fault in under_way:
            fault.end()
        return counts

    def say(self, line):
        self.story.append(line)
        if os.environ.get("TRACE"):
            print("    " + line, flush=True)

    def values(self, cluster, keys):
        """What each key holds in the end, asked of all owners, by one node after the other: all say the same."""
        found = {}
        for number, node in enumerate(cluster.nodes):
            share = keys if number == 0 else keys[number::NODES]
            for request, reply in cluster.bulk(node, ({"op": "get", "key": key, "r": 3} for key in share)):
                key = request["key"]
                self.assertIn(reply["status"], FINE, reply)
                values = sorted(reply["values"])
                self.assertEqual(found.setdefault(key, values), values)
        return found

    def one_run(self, seed):
        rng = random.Random(seed)
        self.net = network.Network(NODES)
        self.addCleanup(self.net.close)
        cluster = self.cluster_now = self.new_cluster(
            NODES, partitions=PARTITIONS, network=self.net, durability=rng.choice(("batch", "periodic")),
            settings={"repair/interval": REPAIR_SECONDS})
        cluster.start()
        crowd = Crowd(cluster.nodes, random.Random(rng.random()))
        self.addCleanup(crowd.close)
        crowd.run(1.0)
        counts = self.trouble(crowd, rng)
        crowd.run(0.5)
        crowd.finish()
        mended = time.monotonic()
        cluster.wait_ready()
        ready = time.monotonic() - mended
        cluster.wait_drained()
        drained = time.monotonic() - mended
        cluster.wait_equal(crowd.keys(), EQUAL_SECONDS)  # by `inspect`, which mends nothing
        equal = time.monotonic() - mended
        cluster.wait_drained()  # of what was still under way when there was none before
        for node in cluster.nodes:  # each coordinator has connections of its own, which TCP may still back off
            harness.wait_for(lambda: not cluster.unequal(crowd.keys(), node), node.name + " to reach all owners", EQUAL_SECONDS)
        line = crowd.check(self.values(cluster, crowd.keys()))
        print("seed %d: %s; mended, then ready after %.1f s, no hint after %.1f s, %d keys equal after %.1f s" % (
            seed, ", ".join("%s %d" % pair for pair in counts.items()), ready, drained, len(crowd.keys()), equal))
        print("    " + line, flush=True)
        cluster.stop()
        crowd.close()
        cluster.close()
        self.net.close()

    def test_faults(self):
        first = int(os.environ.get("SEED", random.randrange(10 ** 9)))
        for seed in range(first, first + RUNS):
            print("%s: SEED=%d" % (self.id(), seed), flush=True)
            self.story = []
            try:
                self.one_run(seed)
            except AssertionError as error:
                raise AssertionError("SEED=%d: %s\n%s" % (seed, error, "\n".join(self.story))) from error


if __name__ == "__main__":
    no_network = network.enter()  # before ZeroMQ makes a thread
    harness.main()
