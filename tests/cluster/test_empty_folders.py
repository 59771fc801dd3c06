#!/usr/bin/python3
# tier: release
"""test_empty_folders.py - two empty folders are never both rebuilt from one node that may have missed writes, and a folder that was
set aside is visible (docs/operate/recovery.md).
"""
import os
import shutil
import unittest

import harness
import releases
from cluster import Cluster, ClusterCase, ask, seeds_all
from commands import Ran
from data_folders import wipe
from harness import Node, wait_for
from test_salvage import asides
from web_gateway import Web, parse_metrics

SECONDS = 90
PARTITIONS = 8
EARLY, LATE = ([b"%s%d" % (name, number) for number in range(20)] for name in (b"early", b"late"))
WAITS, TAKES = "First mount its data volume", "is a member already"


def status(node: Node) -> str:
    return Ran("--node", node.client_endpoint, "status").out.decode()


def unmount(node: Node) -> None:
    os.rename(node.data, node.data + ".volume")
    os.mkdir(node.data)


def mount(node: Node) -> None:
    node.stop()
    shutil.rmtree(node.data)
    os.rename(node.data + ".volume", node.data)
    node.launch()


class EmptyFolders(ClusterCase):
    def write(self, node: Node, keys: list[bytes], **fields: int) -> None:
        self.client = self.client_of(node)
        for key in keys:
            self.put(key, key, **fields)

    def says(self, node: Node, *words: str) -> str:
        said = ""

        def has_all() -> bool:
            nonlocal said
            said = status(node)
            return all(word in said for word in words)
        wait_for(has_all, " and ".join(words), SECONDS, pause=0.3)
        return said

    def found(self, cluster: Cluster, keys: list[bytes]) -> set[str]:
        cluster.wait_ready(seconds=SECONDS)
        return {reply["status"] for _, reply in cluster.bulk(cluster[0], ({"op": "get", "key": key, "r": 3} for key in keys))}

    def after_a_power_cut(self) -> Cluster:
        """Returns a stopped cluster whose first node has missed the keys LATE."""
        cluster = self.new_cluster(3, partitions=PARTITIONS, seeds=seeds_all, durability="batch").start()
        self.write(cluster[0], EARLY, w=3)
        cluster[0].kill()
        self.write(cluster[1], LATE)
        cluster.kill()
        return cluster

    def one_is_admitted(self, *nodes: Node) -> tuple[Node, Node]:
        """Returns the node that was admitted, and the one that waits."""
        wait_for(lambda: all(WAITS in node.errors() or TAKES in node.errors() for node in nodes), "both decisions", SECONDS, pause=0.2)
        admitted, waiting = sorted(nodes, key=lambda node: TAKES not in node.errors())
        self.assertEqual([TAKES in node.errors() for node in (admitted, waiting)], [True, False])
        return admitted, waiting

    def test_the_volume_with_the_oldest_data_comes_first(self) -> None:
        cluster = self.after_a_power_cut()
        for node in cluster.nodes[1:]:
            unmount(node)
        for node in reversed(cluster.nodes):
            node.launch()
        admitted, waiting = self.one_is_admitted(*cluster.nodes[1:])
        self.says(waiting, "not ready: %s waits" % waiting.name, WAITS, "only the writes that the other nodes have missed")
        for node in cluster[0], admitted:
            said = self.says(node, "an empty data directory waits on %s: first mount the data volume" % waiting.name)
            self.assertNotIn("start it", said)
        mount(admitted)  # the worse order: this volume is an older copy by now
        wait_for(lambda: asides(admitted), "a folder that is set aside", SECONDS, pause=0.2)
        mount(waiting)
        self.assertEqual(self.found(cluster, EARLY + LATE), {"ok"})
        self.follow_the_warning(cluster, admitted)

    def follow_the_warning(self, cluster: Cluster, keeper: Node) -> None:
        warning = "warning: %s has 1 quarantined directory" % keeper.name
        for node in cluster[0], keeper:
            said = self.says(node, "healthy: ", warning, "recovery.md#quarantined-data")
            self.assertEqual(said.count("warning: "), 1, said)
        with Web(cluster[0]) as web:
            def counts() -> dict[str, float]:
                return parse_metrics(web.ask("/metrics")[2].decode())[0].get("cartwheel_aside_folders", {})
            wanted = {'node="%s"' % node.name: node is keeper for node in cluster.nodes}
            wait_for(lambda: counts() == wanted, "the metric", SECONDS, pause=0.3)
        shutil.rmtree(asides(keeper)[0])
        wait_for(lambda: warning not in status(cluster[0]), "the end of the warning", SECONDS, pause=0.3)

    def two_disks_are_gone(self) -> tuple[Cluster, Node]:
        """The first empty node needs only a restart, although another node is down."""
        cluster = self.after_a_power_cut()
        for node in cluster.nodes[1:]:
            wipe(node)
        cluster[0].launch()
        cluster[1].launch()
        wait_for(lambda: TAKES in cluster[1].errors(), "the first admission", SECONDS, pause=0.2)
        cluster[2].launch()
        self.assertIs(self.one_is_admitted(*cluster.nodes[1:])[1], cluster[2])
        return cluster, cluster[2]

    def test_the_loss_is_confirmed_at_the_start(self) -> None:
        cluster, waiting = self.two_disks_are_gone()
        waiting.stop()
        waiting.arguments = ["--lose-data"]
        waiting.launch()
        self.assertEqual((self.found(cluster, EARLY), self.found(cluster, LATE)), ({"ok"}, {"not_found"}))

    def test_the_loss_is_confirmed_by_a_removal(self) -> None:
        cluster, waiting = self.two_disks_are_gone()
        self.needs_consent(cluster[0], waiting)
        ran = Ran("--node", cluster[0].client_endpoint, "remove", waiting.name, "--lose-data")
        self.assertEqual(ran.status, 0, ran)
        self.assertEqual(self.found(cluster, EARLY), {"ok"})

    def needs_consent(self, asked: Node, dead: Node) -> None:
        ran = Ran("--node", asked.client_endpoint, "remove", dead.name)
        self.assertEqual(ran.status, 3, ran)
        self.assertIn("--lose-data", ran.err)

    def one_is_removed(self) -> Cluster:
        """Only the second node, which is down, has the keys LATE."""
        cluster = self.after_a_power_cut()
        cluster[0].launch()
        self.says(cluster[0], "not node2, node3")
        ran = Ran("--node", cluster[0].client_endpoint, "remove", "node3")
        self.assertEqual(ran.status, 0, ran)
        return cluster

    def test_a_removed_owner_counts_as_lost(self) -> None:
        cluster = self.one_is_removed()
        self.says(cluster[0], "the last copy of some writes may be on node2, so `cartwheel remove` needs --lose-data")
        self.assertIn(b"needs --lose-data", Ran("--node", cluster[0].client_endpoint, "plan", "lose", "node2").out)
        self.needs_consent(cluster[0], cluster[1])
        unmount(cluster[1])
        cluster[1].launch()
        self.says(cluster[0], "an empty data directory waits on node2")
        mount(cluster[1])
        cluster.wait_ready(cluster.nodes[:2], SECONDS, ["node1", "node2"])
        self.assertEqual({reply["status"] for _, reply in cluster.bulk(cluster[0], ({"op": "get", "key": key} for key in LATE))}, {"ok"})

    @unittest.skipUnless(releases.LAST, "the last release is not built: make last-release")
    def test_a_member_of_the_last_release_refuses_too(self) -> None:
        cluster = self.new_cluster(4, partitions=PARTITIONS, seeds=seeds_all)
        cluster[0].program = releases.LAST
        cluster.start()
        self.write(cluster[0], EARLY, w=3)
        cluster.kill(cluster.nodes[2:])
        for node in cluster.nodes[:2]:
            self.says(node, "not node3, node4")
        client = self.client_of(cluster[0])
        wait_for(lambda: client.op("remove", node="node3", replicated=True)["status"] == "ok", "the first removal", SECONDS, pause=0.3)
        self.says(cluster[1], "the last copy of some writes may be on node4")
        self.needs_consent(cluster[0], cluster[3])
        self.assertEqual(client.op("remove", node="node4", replicated=True)["status"], "unavailable")

    def rebuilds_unasked(self, cluster: Cluster, nodes: list[Node]) -> None:
        cluster.kill(nodes)
        for node in nodes:
            wipe(node)
            node.launch()
        self.assertEqual(self.found(cluster, EARLY), {"ok"})

    def test_two_of_three_are_rebuilt_if_w_is_1(self) -> None:
        cluster = self.new_cluster(3, partitions=PARTITIONS, seeds=seeds_all, r=1, w=1).start()
        self.write(cluster[0], EARLY, w=3)
        self.rebuilds_unasked(cluster, cluster.nodes[1:])

    def test_a_wholly_empty_region_is_rebuilt_from_the_other(self) -> None:
        cluster = self.new_cluster(6, partitions=PARTITIONS, seeds=seeds_all)
        for index, node in enumerate(cluster.nodes):
            node.settings["node/region"] = "eu" if index < 3 else "us"
        cluster.start()
        ran = Ran("--node", cluster[0].client_endpoint, "replicas", "eu=3", "us=3")
        self.assertEqual(ran.status, 0, ran)
        wait_for(lambda: all(ask(node, SECONDS, op="status")["steps"] == 0 for node in cluster.nodes), "the replicas", SECONDS, pause=0.3)
        self.write(cluster[0], EARLY, w=3)
        self.rebuilds_unasked(cluster, cluster.nodes[3:])
        self.assertEqual({reply["status"] for _, reply in cluster.bulk(cluster[3], ({"op": "get", "key": key} for key in EARLY))}, {"ok"})


if __name__ == "__main__":
    harness.main()
