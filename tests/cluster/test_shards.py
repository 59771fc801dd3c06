# tier: release
"""test_shards.py - node/shards in a cluster: raised and lowered under load, lost folders, copies, `leave`, closed ports."""
import glob
import os
import shutil
import socket

import harness
import network
import releases
from cluster import ask
from commands import DONE, Ran
from harness import wait_for
from load import Load
from sharded import SECONDS, Sharded, folders, shard_of

no_network = "network.enter was not called"


def has_left(node):
    return {one["name"]: one["state"] for one in ask(node, op="status")["members"]}.get(node.name, "left") == "left"


class Shards(harness.Case):
    options = None

    def make(self, *shards, **options):
        cluster = Sharded(*shards, **options)
        self.addCleanup(cluster.close)
        return cluster

    def test_the_number_changes_while_clients_go_on(self):
        cluster = self.make(1, 1, 1).settle()
        node, load = cluster[0], Load(cluster.nodes, self.rng, rate=30)
        self.addCleanup(load.close)
        load.phase("all")
        load.run(0.5)
        for shards, wanted in ((4, ["shard-2", "shard-3", "shard-4"]), (2, ["shard-2"]), (1, [])):
            load.finish()
            cluster.reshard(node, shards)
            self.assertTrue(load.run(SECONDS, lambda: cluster.is_settled() and folders(node.data) == wanted), cluster.story())
            self.assertEqual(sorted(cluster.slots().values()), [16 // shards] * shards + [16, 16])
        load.finish()
        releases.expect_unharmed(self, cluster, load)
        node.restart()
        self.assertEqual((node.shards(), os.path.exists(node.data + "/discarded")), ({}, False))
        cluster.stop()

    def test_a_node_gets_no_vacant_slot_beside_its_own_and_is_no_quorum(self):
        cluster = self.make(1, 1, n=3, r=2, w=2).settle()
        one, other = cluster.nodes
        self.assertEqual(ask(one, op="put", key=b"key", value=b"old")["status"], "ok")
        cluster.reshard(other, 2)
        wait_for(lambda: cluster.is_settled() and cluster.slots() == {"node1": 16, "node2": 8, "node2#2": 8}, "the moves", SECONDS)
        one.stop()
        wait_for(lambda: ask(other, op="status")["unwritable"] == 16, "that no partition is writable", SECONDS)
        for request in {"op": "get"}, {"op": "get", "decided": True}, {"op": "put", "value": b"new"}:
            self.assertEqual(ask(other, key=b"key", **request)["status"], "unavailable", request)
        other.stop()

    def test_a_restored_shard_that_has_left_since_is_kept(self):
        cluster = self.make(2, 1, n=1, r=1, w=1).settle()
        node = cluster[0]
        cluster.fill()
        copy = node.data + "-copy"
        self.assertEqual(Ran("--node", node.client_endpoint, "backup", copy).status, DONE)
        cluster.reshard(node, 1)
        wait_for(lambda: cluster.is_settled() and not folders(node.data), "the end of the shard", SECONDS)
        self.assertEqual(glob.glob(node.data + "/aside-*"), [])
        node.stop()
        shutil.rmtree(node.data)
        os.rename(copy, node.data)
        node.launch()
        wait_for(lambda: "its directory may hold the only copy" in node.errors(), "the error about the folder", SECONDS)
        kept, = glob.glob(node.data + "/aside-*-shard-2")
        self.assertRegex(node.errors(), "kept as %s, .* only if the cluster lacks keys, because keys that were deleted" % kept)
        status, _, said = harness.run("--config", node.config, "--set", "node/data=" + kept, "--export", copy)
        self.assertEqual(status, 3, said)
        self.assertRegex(said, r"(?s)has only shard 2 of its node.*exported [1-9]\d* keys; those of other shards are missing")
        cluster.stop()

    def test_missing_folders_are_rebuilt_whatever_the_setting_says(self):
        cluster = self.make(2, 1, 1).settle()
        node = cluster[0]  # It has no other seed, so it founds a cluster after it has lost all.
        cluster.fill()
        for folder in node.data + "/shard-2", node.data:
            node.stop()
            shutil.rmtree(folder)
            node.launch()
            cluster.settle().wait_equal(cluster.keys, SECONDS)
        node.stop()
        shutil.rmtree(node.data + "/shard-2")
        open(node.data + "/shard-2", "w").close()
        cluster.reshard(node, 1)
        wait_for(lambda: "shards of this node cannot start" in node.errors(), "the error about the file", SECONDS)
        os.unlink(node.data + "/shard-2")
        cluster.settle().wait_equal(cluster.keys, SECONDS)
        self.assertEqual(cluster.slots(), {"node1": 16, "node2": 16, "node3": 16})
        cluster.stop()

    def test_shards_that_only_the_cluster_knows_share_the_machine_too(self):
        cluster = self.make(1, 4).settle()
        node, quarter = cluster[1], "the cache grows to at most 2 MB"
        node.stop()
        shutil.rmtree(node.data)
        before = node.errors().count(quarter)
        cluster.reshard(node, 2)
        cluster.settle()
        self.assertGreaterEqual(node.errors().count(quarter) - before, 3, node.story())
        cluster.stop()

    def test_a_snapshot_is_a_copy_in_each_shard(self):
        cluster = self.make(2, 1).settle()
        node = cluster[0]
        cluster.stop()
        open(node.data + "/COPY", "w").close()
        node.launch()
        wait_for(lambda: os.path.exists(node.data + "/shard-2/COPY"), "the mark in the second shard", SECONDS)
        cluster[1].launch()
        wait_for(lambda: not any(os.path.exists(node.data + name) for name in ("/COPY", "/shard-2/COPY")), "both merges", SECONDS)
        cluster.stop()

    def test_shards_on_an_older_copy_do_not_confirm_each_other(self):
        cluster = self.make(2, 1).settle()
        node, other = cluster.nodes
        node.stop()
        shutil.copytree(node.data, node.folder + "/copy")
        node.launch()
        cluster.settle().fill()
        cluster.stop()
        shutil.rmtree(node.data)
        os.rename(node.folder + "/copy", node.data)
        node.launch()
        for number in 1, 2:
            wait_for(lambda: (ask(shard_of(node, number), 1, op="status") or {}).get("members"), "a shard that serves", SECONDS)
        other.launch()
        wait_for(lambda: all(glob.glob(node.data + name + "/aside-*") for name in ("", "/shard-2")), "both copies to go aside", SECONDS)
        cluster.settle().wait_equal(cluster.keys, SECONDS)
        cluster.stop()

    def test_a_node_that_started_alone_serves_after_it_has_removed_the_other(self):
        cluster = self.make(2, 1, r=1, w=1).settle()
        cluster.fill()
        cluster.stop()
        cluster[0].launch()
        wait_for(lambda: Ran("--node", cluster[0].client_endpoint, "remove", "node2").status == DONE, "the removal", SECONDS)
        cluster.settle()
        self.assertEqual(cluster.lost(), [])
        cluster.stop()

    def test_the_first_shard_leaves_last(self):
        cluster = self.make(1, 3, n=1, r=1, w=1, settings={"node/region": "eu"}).settle()
        cluster.fill()
        self.assertEqual(ask(cluster[1], op="leave")["status"], "ok")
        wait_for(lambda: has_left(cluster[1]), "the end of the leave", SECONDS)
        self.assertEqual(cluster.slots(), {"node1": 16})
        cluster[1].stop()
        self.assertEqual(cluster.lost(), [])
        self.assertEqual(Ran("--node", cluster[0].client_endpoint, "status", "--check").status, DONE)

    def test_a_shard_takes_no_slots_until_other_machines_reach_it(self):
        if no_network:
            self.skipTest(no_network)
        net = network.Network(2)
        self.addCleanup(net.close)
        cluster = self.make(1, 1, network=net).settle()
        node = cluster[1]
        cluster.fill()
        firewall = node.host.filter('iifname "eth0" tcp dport 7105-7108')
        cluster.reshard(node, 2)
        wait_for(lambda: "this shard takes no slots" in node.errors(), "the warning", SECONDS)
        self.assertEqual((cluster.slots(), cluster.lost()), ({"node1": 16, "node2": 16}, []))
        node.host.unfilter(firewall)
        self.assertEqual(cluster.settle().slots(), {"node1": 16, "node2": 8, "node2#2": 8})
        cluster.stop()

    def test_a_removed_shard_names_only_its_own_folder(self):
        cluster = self.make(2, 1, 1).settle()
        node = cluster[0]
        cluster.fill()
        node.stop()
        with socket.create_server(harness.host_port(shard_of(node, 2).client_endpoint)):  # so that the shard stays down
            node.start()
            wait_for(lambda: Ran("--node", node.client_endpoint, "remove", "node1#2").status == DONE, "the removal", SECONDS, pause=0.5)
        wait_for(lambda: "only shard-2 in node/data): this shard was removed" in node.errors(), "the advice", SECONDS)
        self.assertIn("Move only its directory, shard-2, out of node/data", node.errors())
        self.assertNotIn("this node was removed", node.errors())
        shutil.move(node.data + "/shard-2", node.folder)
        self.assertEqual(cluster.settle().lost(), [])
        cluster.stop()

    def test_a_raise_is_undone_while_the_new_ports_are_closed(self):
        if no_network:
            self.skipTest(no_network)
        net = network.Network(2)
        self.addCleanup(net.close)
        cluster = self.make(1, 1, network=net).settle()
        node = cluster[1]
        cluster.fill()
        node.host.filter('iifname "eth0" tcp dport 7105-7108')
        cluster.reshard(node, 2)
        wait_for(lambda: "this shard takes no slots" in node.errors(), "the warning", SECONDS)
        cluster.reshard(node, 1)
        self.assertEqual((cluster.settle().slots(), cluster.lost()), ({"node1": 16, "node2": 16}, []))
        wait_for(lambda: not folders(node.data), "the end of the shard's folder", SECONDS)
        cluster.stop()

    def test_a_shard_that_is_not_reached_holds_up_no_removal_and_no_leave(self):
        if no_network:
            self.skipTest(no_network)
        net = network.Network(4)
        self.addCleanup(net.close)
        cluster = self.make(1, 1, 1, 1, n=2, r=1, w=1, network=net).settle()
        node = cluster[1]
        cluster.fill()
        firewall = node.host.filter('iifname "eth0" tcp dport 7105-7108')
        cluster.reshard(node, 2)
        wait_for(lambda: "this shard takes no slots" in node.errors(), "the warning", SECONDS)
        cluster[3].kill()
        wait_for(lambda: Ran("--node", cluster[0].client_endpoint, "remove", "node4").status == DONE, "the removal", SECONDS)
        wait_for(lambda: "node4" not in (slots := cluster.slots()) and sum(slots.values()) == 32, "an owner for each slot", SECONDS)
        self.assertEqual(ask(cluster[2], op="leave")["status"], "ok")
        wait_for(lambda: cluster.slots() == {"node1": 16, "node2": 16} and has_left(cluster[2]), "the end of the leave", SECONDS)
        cluster[2].stop()
        node.host.unfilter(firewall)
        self.assertEqual((cluster.settle().slots(), cluster.lost()), ({"node1": 16, "node2": 8, "node2#2": 8}, []))
        cluster.stop()


if __name__ == "__main__":
    no_network = network.enter()  # before ZeroMQ makes a thread
    harness.main()
