#!/usr/bin/python3
# tier: release-only
# queue: patient
"""test_oldest_release.py - a cluster of the oldest release is upgraded by stopping all nodes first.

`make release-0.3.0` builds that release. test_formats.py opens recorded folders of each release.
"""
import os
import unittest

import harness
import releases
from cluster import ClusterCase, ask
from harness import wait_for

SECONDS = 60


@unittest.skipUnless(releases.OLDEST, "release 0.3.0 is not built: make release-0.3.0")
class OldestRelease(ClusterCase):
    def launch(self, node, program):
        if node.alive():
            node.stop()
        node.program = program
        node.launch()

    def write(self, node, key, **fields):
        reply = ask(node, SECONDS, op="put", key=key, value=key, **fields)
        self.assertEqual(reply["status"], "ok", reply)

    def test_a_stopped_cluster_starts_with_this_version(self):
        """node3 is down throughout, and first comes back with the old program."""
        cluster = self.new_cluster(4, settings={"request/timeout": 20000})
        for node in cluster.nodes:
            node.program = releases.OLDEST
        cluster.start()
        late, others = cluster[2], cluster[:2] + cluster[3:]
        late.stop()
        cluster.wait_down(late)
        keys = [b"hinted%d" % number for number in range(12)]
        for key in keys:
            self.write(cluster[0], key)
        wait_for(lambda: cluster.hints(others), "a hint", SECONDS)
        cluster.stop()

        for node in others:
            self.launch(node, None)
        cluster.wait_ready(others)
        self.write(cluster[0], b"expires", ttl=3600)
        self.launch(late, releases.OLDEST)
        wait_for(lambda: any("the release of node3 is too old" in node.errors() for node in others), "the refusal", SECONDS)
        self.write(cluster[1], b"meanwhile")
        self.assertFalse(cluster.reach(cluster[0])["node3"])

        self.launch(late, None)
        keys += [b"expires", b"meanwhile"]
        cluster.wait_ready().wait_drained()
        cluster.wait_equal(keys, SECONDS)
        for node in cluster.nodes:
            self.assertEqual([ask(node, op="get", key=key).get("values") for key in keys], [[key] for key in keys])
            self.assertNotIn("aside", " ".join(os.listdir(node.data)))


if __name__ == "__main__":
    harness.main()
