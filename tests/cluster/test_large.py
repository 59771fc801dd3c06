#!/usr/bin/python3
# tier: release
"""test_large.py - a cluster that is too large for each member to probe all others (actors/gossip/detector/probe.h).

Environment: STARVE_SECONDS (8) is how long the nodes lack processors. SETTLE_SECONDS (45) is the time that they have afterwards.
CARTWHEEL_BEFORE names the program of an older release, which every third node then runs.
"""
import os
import shutil
import time

import harness
from cluster import READY_SECONDS, ClusterCase, seeds_all
from writers import Crowd

NODES = 13
STARVE_SECONDS = float(os.environ.get("STARVE_SECONDS", 8))
SETTLE_SECONDS = float(os.environ.get("SETTLE_SECONDS", READY_SECONDS))


class Large(ClusterCase):
    def setUp(self):
        super().setUp()
        self.large = self.new_cluster(NODES, seeds=seeds_all, partitions=32, durability="batch",
                                      settings={"repair/interval": 5})
        for node in self.large.nodes[2::3]:
            node.program = os.environ.get("CARTWHEEL_BEFORE")
        self.large.start()
        self.crowd = Crowd(self.large.nodes, self.rng, adders=2, putters=1, deleters=0)
        self.addCleanup(self.crowd.close)
        self.write_until(lambda: self.crowd.counts.get("ok", 0) > 50, "the first writes")

    def write_until(self, condition, what):
        harness.wait_for(lambda: self.crowd.run(0.3) or condition(), what, 2 * READY_SECONDS)

    def write_until_agreed(self):
        self.write_until(lambda: self.large.trouble(self.large.live()) is None, "all to know who runs")

    def answers(self, node, requests):
        replies = list(self.large.bulk(node, ({**request, "timeout": 10000} for request in requests)))
        for _, reply in replies:
            self.assertIn(reply["status"], ("ok", "not_found"), reply)
        return replies

    def check(self):
        """No acknowledged write is lost, and writes go through each node."""
        self.crowd.finish()
        self.large.wait_drained()
        self.large.wait_equal(self.crowd.keys(), 90)
        replies = self.answers(self.large[0], ({"op": "get", "key": key} for key in self.crowd.keys()))
        print(self.crowd.check({request["key"]: reply["values"] for request, reply in replies}))
        for node in self.large.nodes:
            self.answers(node, ({"op": "put", "key": os.urandom(8), "value": b"v"} for _ in range(10)))

    def test_kill_restart_and_wipe(self):
        restarted, wiped = self.large[3], self.large[4]
        self.large.kill([restarted, wiped])
        self.write_until_agreed()
        shutil.rmtree(wiped.data)
        os.mkdir(wiped.data)
        restarted.launch()
        wiped.launch()
        self.write_until_agreed()
        self.large.kill([restarted])  # and back before it is missed
        restarted.launch()
        self.write_until_agreed()
        self.check()

    def test_starved_of_processors(self):
        """One node runs at a time, for a moment: each answer to a probe is seconds late."""
        for node in self.large.nodes:
            node.pause()
        end = time.monotonic() + STARVE_SECONDS
        while time.monotonic() < end:
            node = self.rng.choice(self.large.nodes)
            node.resume()
            self.crowd.run(0.02)
            node.pause()
            self.crowd.run(0.2)
        for node in self.large.nodes:
            node.resume()
        resumed = time.monotonic()
        self.large.wait_ready(seconds=SETTLE_SECONDS)
        print("settled after %.1f s" % (time.monotonic() - resumed))
        self.check()


class FirstConnections(ClusterCase):
    def test_large_values_wait_for_their_connections(self):
        """Coordinators connect on demand. The first put of each reaches all owners."""
        cluster = self.new_cluster(11, seeds=seeds_all, partitions=32, settings={"limits/value": "4MB"})
        cluster.start()
        for i, node in enumerate(cluster.nodes):
            put = {"op": "put", "key": b"%d" % i, "value": os.urandom(3 << 20), "w": 3, "strict": True,
                   "timeout": 20000}
            (_, reply), = cluster.bulk(node, [put])
            self.assertEqual(reply["status"], "ok", reply)


if __name__ == "__main__":
    harness.main()
