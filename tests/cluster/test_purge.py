#!/usr/bin/python3
# tier: release
# queue: patient
"""test_purge.py - what deletes leave behind goes away: with a grace of one second keys are put and deleted on three nodes,
and within the two minutes of the contract no replica knows of them any more. A node that is away stops that, and only its
return lets it go on; what was deleted stays deleted.

The wait for messages that are older than any that is taken is a constant of the protocol, so each round takes about a
minute. Environment: KEYS (2000); CHURN, how often 10,000 keys are put and deleted again to see that nothing grows (0: not).
"""
import os
import time
import unittest

import harness
from cluster import ClusterCase, ask
from harness import REPLY_SECONDS, wait_for

KEYS = int(os.environ.get("KEYS", 2000))
GRACE_SECONDS = 1
PURGED_SECONDS = 120  # docs/operate/disk-space.md, Space of deleted keys
PAUSED_SECONDS = 70  # longer than a purge takes that nothing stops
DOWN_SECONDS = 15
CHURN = int(os.environ.get("CHURN", 0))
CHURN_KEYS = 10000
WARM_ROUNDS = 5  # until caches and files have their size
MORE_DISK = 128 << 20  # of logs between two checkpoints
MORE_MEMORY = 24 << 20


class Purge(ClusterCase):
    def start(self):
        cluster = self.new_cluster(3, n=3, r=2, w=2, partitions=16,
                                   settings={"delete/grace": GRACE_SECONDS, "repair/interval": 5})
        cluster.start()
        return cluster

    def tombstones(self, cluster):
        """The count of each node that runs, or None if a node does not answer."""
        replies = [ask(node, REPLY_SECONDS, op="stats") for node in cluster.live()]
        return None if None in replies else [reply["tombstones"] for reply in replies]

    def write(self, cluster, note, keep=10):
        """Puts keys by all nodes, and deletes all but one of `keep`. The keys that are left, and those that are not."""
        nodes = cluster.live()
        keys = [b"%s-%d" % (note, index) for index in range(KEYS)]
        puts = [{"op": "put", "key": key, "value": b"value of " + key} for key in keys]
        contexts = {}
        for turn, node in enumerate(nodes):
            for request, reply in cluster.bulk(node, puts[turn::len(nodes)]):
                self.assertEqual(reply["status"], "ok", reply)
                contexts[request["key"]] = reply["context"]
        gone = [key for index, key in enumerate(keys) if index % keep]
        deletes = [{"op": "delete", "key": key, "context": contexts[key]} for key in gone]
        for turn, node in enumerate(nodes):
            for request, reply in cluster.bulk(node, deletes[turn::len(nodes)]):
                self.assertEqual(reply["status"], "ok", reply)
        return keys[::keep], gone

    def expect(self, cluster, kept, gone):
        for node in cluster.live():
            for request, reply in cluster.bulk(node, ({"op": "get", "key": key} for key in kept + gone)):
                expected = [b"value of " + request["key"]] if request["key"] in self.alive else []
                self.assertEqual(reply["values"], expected, reply)
            harness.count["checks"] += 1

    def wait_purged(self, cluster, seconds=GRACE_SECONDS + PURGED_SECONDS):
        began = time.monotonic()
        wait_for(lambda: self.tombstones(cluster) == [0, 0, 0], "tombstones to go", seconds, pause=0.5)
        return time.monotonic() - began

    def test_tombstones_go_while_all_are_up_and_stay_while_one_is_away(self):
        cluster = self.start()
        kept, gone = self.write(cluster, b"first")
        self.alive = set(kept)
        wait_for(lambda: sum(self.tombstones(cluster) or []) >= 2 * len(gone), "the deletes to be counted", 20)
        seconds = self.wait_purged(cluster)
        print("%d tombstones went on each of three nodes after %.0f s" % (len(gone), seconds), flush=True)
        self.expect(cluster, kept, gone)
        stats = [ask(node, REPLY_SECONDS, op="stats") for node in cluster.live()]
        self.assertEqual([reply["keys"] for reply in stats], [len(kept)] * 3)

        cluster.kill([cluster[2]])
        cluster.wait_down(cluster[2], seconds=DOWN_SECONDS)
        again, more = self.write(cluster, b"second")
        self.alive |= set(again)
        time.sleep(PAUSED_SECONDS)
        self.assertEqual(self.tombstones(cluster), [len(more)] * 2)
        cluster[2].launch()
        cluster.wait_ready()
        cluster.wait_drained()
        self.wait_purged(cluster)
        self.expect(cluster, kept + again, gone + more)
        cluster.stop()

    def churn(self, cluster, rounds):
        """Puts and deletes the same keys, each write with the context of the one before."""
        keys = [b"churn-%d" % index for index in range(CHURN_KEYS)]
        for turn in range(rounds):
            for op in ("put", "delete"):
                fields = {"op": op, "value": b"v" * 100} if op == "put" else {"op": op}
                for request, reply in cluster.bulk(cluster.nodes[turn % 3], (
                        {**fields, "key": key, "context": self.contexts.get(key, b""), "timeout": 20000} for key in keys)):
                    self.assertEqual(reply["status"], "ok", reply)
                    self.contexts[request["key"]] = reply["context"]

    def rest(self, cluster):
        """What each node has when all tombstones are gone: memory, disk, and the size of the context of a key that is put anew."""
        self.wait_purged(cluster, 2 * PURGED_SECONDS)
        self.assertEqual(ask(cluster[0], op="put", key=b"churn-1", value=b"v")["status"], "ok")
        cluster.wait_equal([b"churn-1"])
        context = self.contexts[b"churn-1"] = ask(cluster[0], op="get", key=b"churn-1")["context"]
        stats = [ask(node, op="stats") for node in cluster.live()]
        self.assertEqual([one["keys"] for one in stats], [1, 1, 1])
        print("at rest: rss %s MB, disk %s MB, a context %d bytes" % (
            [one["rss"] >> 20 for one in stats], [one["disk"] >> 20 for one in stats], len(context)), flush=True)
        return stats, len(context)

    @unittest.skipUnless(CHURN, "CHURN is not set: `make soak` does this")
    def test_nothing_grows(self):
        cluster = self.start()
        self.contexts = {}
        self.churn(cluster, WARM_ROUNDS)
        before, context = self.rest(cluster)
        self.churn(cluster, CHURN)
        after, context_after = self.rest(cluster)
        print("%d puts and deletes" % (2 * CHURN_KEYS * (WARM_ROUNDS + CHURN)))
        self.assertLessEqual(context_after, context + 8, "contexts grow, and not only the numbers in them")
        for old, new in zip(before, after):
            self.assertLess(new["disk"], old["disk"] + MORE_DISK)
            self.assertLess(new["rss"], old["rss"] + MORE_MEMORY)
        cluster.stop()


if __name__ == "__main__":
    harness.main()
