#!/usr/bin/python3
# tier: release
"""test_new_disks.py - a first seed that has lost its disk founds no second cluster. If it has, both clusters say so.

Names are resolved by this test's own name server, in a network of its own.
"""
import re
import unittest

import harness
import name_server
import releases
from cluster import ClusterCase, ask, seeds_all
from commands import DONE, Ran
from data_folders import wipe
from harness import wait_for
from web_gateway import Web, parse_metrics

SECONDS = 60
needs_last = unittest.skipUnless(releases.LAST, "the last release is not built: make last-release")


class NewDisks(ClusterCase):
    @classmethod
    def setUpClass(cls):
        cls.server = name_server.start()
        super().setUpClass()

    def begin(self, cluster):
        cluster.start()
        self.assertEqual(ask(cluster[0], op="put", key=b"cart", value=b"milk", w=cluster.options["n"])["status"], "ok")
        return cluster

    def logs(self, node, words):
        wait_for(lambda: words in node.errors(), "%s to log `%s`" % (node.name, words), SECONDS)

    def expect_whole(self, cluster, foundings=1):
        cluster.wait_ready()
        self.assertEqual(ask(cluster[0], op="get", key=b"cart")["values"], [b"milk"])
        self.assertEqual(cluster[0].errors().count("founding cluster"), foundings)

    def test_a_stale_name(self):
        cluster = self.new_cluster(2, partitions=4)
        first, second = cluster.nodes
        name, port = "first" + name_server.DOMAIN, harness.host_port(first.gossip)[1]
        self.server.names[name] = harness.address()
        first.settings["advertise/gossip"] = "tcp://%s:%d" % (name, port)
        cluster.set_seeds(lambda *_: first.settings["advertise/gossip"] + " " + second.gossip)
        self.begin(cluster)
        first.kill()
        wipe(first)
        first.settings["listen/gossip"] = "tcp://127.0.0.77:%d" % port
        first.launch()
        self.logs(first, "the member at %s has not admitted this node yet" % second.gossip)
        self.assertIs(ask(first, op="status")["ready"], False)
        self.server.names[name] = "127.0.0.77"
        self.expect_whole(cluster)

    def test_empty_seeds_wait_for_the_one_with_the_data(self):
        cluster = self.new_cluster(3, seeds=seeds_all, partitions=4, settings={"cluster/bootstrap": "all-seeds"})
        self.begin(cluster).stop()
        for node in cluster.nodes[:2]:
            wipe(node)
            node.launch()
        for node in cluster.nodes[:2]:
            wait_for(lambda: "data: %s. " % cluster[2].gossip in ask(node, op="status").get("obstacle", ""), "the obstacle")
            self.logs(node, "If they are gone for good")
            self.assertEqual(ask(node, op="get", key=b"cart", timeout=200)["status"], "unavailable")
        cluster[2].launch()
        # Two disks of three are gone, so the operator has to confirm the loss for the second one.
        [waiting] = wait_for(lambda: [node for node in cluster.nodes[:2] if "this node waits: " in node.errors()], "one to wait", SECONDS)
        waiting.stop()
        waiting.arguments = ["--lose-data"]
        waiting.launch()
        self.expect_whole(cluster)

    def test_a_seed_is_gone_for_good(self):
        first = self.new_cluster(2, seeds=seeds_all, n=1, r=1, w=1, settings={"cluster/bootstrap": "all-seeds"})[0]
        first.launch()
        self.logs(first, "start the first seed once with cluster/bootstrap = timeout")
        first.restart(settings={"cluster/bootstrap": "timeout"})
        first.restart(settings={"cluster/bootstrap": "all-seeds"})
        self.assertEqual(first.errors().count("founding cluster"), 1)

    def found_again(self, old=None):
        """node1 loses its disk, founds while the others are down, and takes a write. `old` is the index of a node of the last release."""
        cluster = self.new_cluster(3 if old is None else 2, r=1, w=1, partitions=4, interval=200)
        if old is not None:
            cluster[old].program = releases.LAST
        self.begin(cluster).stop()
        wipe(cluster[0])
        self.assertEqual(ask(cluster[0].start(), op="put", key=b"list", value=b"tea")["status"], "ok")
        for node in cluster.nodes[1:]:
            node.launch()
        return cluster

    def verdict(self, node, pattern):
        def said():
            ran = Ran("--node", node.client_endpoint, "status")
            return re.match(pattern, ran.out.decode(), re.S)
        harness.count["checks"] += 1
        return wait_for(said, "%s to say %s" % (node.name, pattern), SECONDS, pause=0.5)

    def reports(self, node):
        page = "members" if releases.LAST and node.program == releases.LAST else "recovery"
        said = self.verdict(node, rf"degraded: .*two clusters of this name.*{page}\.md#two-clusters-of-one-name").string
        self.assertNotIn("merge", said)

    def test_both_clusters_are_degraded_until_they_are_merged(self):
        cluster = self.found_again()
        for node in cluster.nodes:
            self.reports(node)
        for node in cluster.nodes[:2]:
            with Web(node) as web:
                web.may_say = b"leads to another cluster"
                wait_for(lambda: web.status().get("summary", "").startswith("Two clusters have this name."), "the page")
                self.assertEqual(web.status()["state"], "degraded")
                self.assertEqual(set(parse_metrics(web.ask("/metrics")[2].decode())[0]["cartwheel_second_cluster"].values()), {1})
        self.assertEqual(Ran("--node", cluster[0].client_endpoint, "join", "--merge", cluster[1].gossip).status, DONE)
        self.expect_whole(cluster, foundings=2)
        for node in cluster.nodes:
            self.verdict(node, "healthy: ")
        self.assertEqual(ask(cluster[1], op="get", key=b"list", r=3)["values"], [b"tea"])

    def test_both_clusters_are_healthy_after_a_removal(self):
        cluster = self.found_again()
        self.reports(cluster[0])
        wait_for(lambda: self.client_of(cluster[1]).op("remove", node="node1")["status"] == "ok", "the removal", SECONDS, pause=0.5)
        for node in cluster.nodes:
            self.verdict(node, "healthy: ")

    @needs_last
    def test_the_other_cluster_runs_the_last_release(self):
        for old in (0, 1):
            with self.found_again(old) as cluster:
                for node in cluster.nodes:
                    self.reports(node)


if __name__ == "__main__":
    name_server.no_names = name_server.enter()  # before ZeroMQ makes a thread
    harness.main()
