#!/usr/bin/python3
"""test_identity.py - no node joins a cluster, takes a member's place or deletes old files on a guess
(docs/internals/automatic-steps.md).
"""
import contextlib
import glob
import os
import pathlib
import unittest

import disk
import harness
from cluster import Cluster, ClusterCase, ask, seeds_all
from commands import Ran
from harness import Node, wait_for
from test_salvage import asides
from test_wipe import copy_of, restore

SECONDS = 60
PARTITIONS = 8
MEASUREMENTS = 3  # of the disk, one each second
KEYS = [b"key%d" % number for number in range(40)]
WAITS, TAKES = "may have had the last copy", "is a member already"

no_disk: str | None = "it was not tried"


class Identity(ClusterCase):
    def begin(self, number: int, n: int) -> Cluster:
        cluster = self.new_cluster(number, n=n, r=1, w=n, partitions=PARTITIONS, seeds=seeds_all).start()
        self.client = self.client_of(cluster[0])
        for key in KEYS:
            self.put(key, key, strict=True)
        return cluster

    def other(self, name: str, n: int, seed: Node | None, at: Node | None = None) -> Node:
        node = Node(name, n=n, partitions=PARTITIONS, start=False, settings={"cluster/seeds": seed and seed.gossip},
                    endpoints=at and (at.client_endpoint, at.peer, at.gossip, at.monitor))
        self.addCleanup(node.close)
        return node

    def says(self, node: Node, right: str, wrong: str) -> None:
        wait_for(lambda: right in node.errors() or wrong in node.errors(), right, SECONDS, pause=0.1)
        self.assertNotIn(wrong, node.errors())

    def statuses(self, cluster: Cluster) -> set[str]:
        return {reply["status"] for _, reply in cluster.bulk(cluster[0], ({"op": "get", "key": key} for key in KEYS))}

    def expect_all(self, cluster: Cluster) -> None:
        cluster.wait_ready(seconds=SECONDS)
        wait_for(lambda: self.statuses(cluster) == {"ok"}, "all keys", SECONDS, pause=0.2)

    def test_all_owners_have_set_their_data_aside(self) -> None:
        """They wait, and the commands that they name bring all keys back."""
        cluster = self.begin(3, n=2)
        owners = cluster.nodes[1:]
        cluster.stop(owners)
        for node in owners:
            for path in glob.glob(node.data + "/log.*"):
                os.unlink(path)
            node.launch()
        for node in owners:
            self.says(node, WAITS, TAKES)
        self.assertNotIn("not_found", self.statuses(cluster))
        for node in owners:
            node.stop()
            harness.run("--export", node.folder + "/saved", "--config", node.config, "--set", "node/data=" + asides(node)[0])
            node.arguments = ["--lose-data"]
            node.launch()
        cluster.wait_ready(seconds=SECONDS)
        for node in owners:
            ran = Ran("--node", cluster[0].client_endpoint, "import", *glob.glob(node.folder + "/saved*"))
            self.assertEqual(ran.status, 0, ran)
        self.expect_all(cluster)

    def test_a_full_disk_keeps_what_was_set_aside(self) -> None:
        if no_disk is not None:
            raise unittest.SkipTest(no_disk)
        cluster = self.new_cluster(2, n=2, partitions=PARTITIONS, settings=disk.SMALL_CACHE)
        with contextlib.closing(disk.Disk(cluster[1], 256 * disk.MB)) as volume:
            cluster.start()
            kept = pathlib.Path(cluster[1].data, "aside-1/data.db")
            kept.parent.mkdir()
            kept.write_bytes(b"the only copy")
            volume.leave(32 * disk.MB)
            wait_for(lambda: "disk is nearly full" in cluster[1].errors(), "a full disk", SECONDS)
            until = ask(cluster[1], SECONDS, op="status")["uptime"] + MEASUREMENTS
            wait_for(lambda: ask(cluster[1], SECONDS, op="status")["uptime"] > until, "measurements", SECONDS, pause=0.5)
            cluster.stop()
            self.assertTrue(kept.exists())

    def test_a_second_cluster_reuses_an_address(self) -> None:
        cluster = self.begin(2, n=1)
        cluster[1].kill()
        founder = self.other("node1", 1, None).start()
        heir = self.other("node2", 1, founder, at=cluster[1])
        heir.launch()
        self.says(heir, "was not told to join", TAKES)
        self.assertEqual(*(ask(node, SECONDS, op="status")["cluster_id"] for node in (heir, founder)))

    def test_the_advice_of_a_waiting_node_quotes_its_name(self) -> None:
        cluster = self.new_cluster(1, n=1, r=1, w=1, partitions=PARTITIONS, seeds=seeds_all)
        member = cluster.add(name="r&d")
        cluster.set_seeds()
        cluster.start()
        member.stop()
        empty = self.other("r&d", 1, cluster[0], at=member)
        empty.launch()
        self.says(empty, "`cartwheel remove 'r&d' --lose-data`", "remove r&d")

    def test_a_start_without_the_volume(self) -> None:
        """The member returns with all keys. Once it is removed, the waiting node joins."""
        cluster = self.begin(2, n=1)
        cluster[1].stop()
        empty = self.other("node2", 1, cluster[0], at=cluster[1])
        empty.launch()
        self.says(empty, WAITS, TAKES)
        self.assertIn("all keys of a partition without another copy", empty.errors())
        self.assertNotIn("not_found", self.statuses(cluster))
        empty.stop()
        cluster[1].launch()
        self.expect_all(cluster)
        cluster[1].stop()
        empty.launch()
        cluster.wait_down(cluster[1], by=[cluster[0]])
        wait_for(lambda: Ran("--node", cluster[0].client_endpoint, "remove", "node2", "--lose-data").status == 0,
                 "the removal", SECONDS, pause=0.5)
        empty.wait_ready(SECONDS)

    def test_an_older_copy_ends_and_the_current_folder_moves(self) -> None:
        cluster = self.begin(2, n=2)
        member, moved = cluster[1], self.other("node2", 2, cluster[0])
        member.stop()
        restore(moved, copy_of(member))
        member.settings["node/zone"] = "later"
        member.launch()
        wait_for(lambda: "later" in [one.get("zone") for one in ask(cluster[0], SECONDS, op="status")["members"]],
                 "the row of the later process", SECONDS, pause=0.1)
        member.stop()
        moved.launch()
        self.says(moved, "does not take its place", "quarantines it")
        self.assertEqual((moved.wait_end(), asides(moved)), (1, []))
        restore(moved, copy_of(member))
        moved.start()
        self.assertEqual(asides(moved), [])


if __name__ == "__main__":
    no_disk = disk.enter()
    harness.main()
