#!/usr/bin/python3
"""test_warnings.py - `cartwheel status` warns of weak settings, and of tokens in use whose addresses are all gone."""
import json
import unittest

import harness
import releases
from cluster import ClusterCase
from commands import Ran
from harness import wait_for
from secure import SECONDS, Secure, TokenClient, new_secret

USER = r"r&d\anna"  # Advice must quote this name, and keep its bytes.


def warnings_of(text):
    return [line for line in text.splitlines() if line.startswith("warning:")]


class Settings(ClusterCase):
    def expect(self, node, *wanted):
        """A member that is slow to answer is left out, so this waits."""
        def found():
            lines = warnings_of(Ran("--node", node.client_endpoint, "status").out.decode())
            return sorted(line[len("warning: "):].split(",")[0] for line in lines)
        wait_for(lambda: found() == sorted(wanted), "the warnings %s" % (wanted,), SECONDS, pause=0.2)

    def test_a_weaker_node_is_named_by_the_others(self):
        cluster = self.new_cluster(3).start()
        self.expect(cluster[0])
        cluster[2].restart(settings={"store/durability": "none", "cluster/w": 1, "delete/grace": 60})
        self.expect(cluster[0], "node3 has store/durability = none", "node3 has cluster/w = 1", "node3 has delete/grace = 60")
        cluster[2].restart(settings={"store/durability": "batch", "cluster/w": 2, "delete/grace": 86400})
        self.expect(cluster[2], "node1 has store/durability = periodic", "node2 has store/durability = periodic")

    def test_no_durability_is_named_although_all_nodes_agree(self):
        self.expect(self.new_cluster(1, durability="none").start()[0], "node1 has store/durability = none")

    def test_a_cache_in_memory_is_a_choice_unless_another_node_has_a_disk(self):
        cluster = self.new_cluster(2, engine="memory", durability="none").start()
        self.expect(cluster[0])
        cluster.add(harness.node_endpoints(), engine="bdb", durability="batch")
        cluster.set_seeds()
        cluster[2].start()
        self.expect(cluster[0], "node1 has store/engine = memory", "node2 has store/engine = memory")


class Tokens(harness.Case):
    options = None

    def setUp(self):
        """The tokens have only the address of node1. The application uses one of them at node2."""
        super().setUp()
        self.cluster = cluster = self.enterContext(Secure(1))
        cluster.give(new_secret())
        cluster.up()
        self.token, self.other = (cluster.must("user", "add", name) for name in (USER, "idle"))
        cluster.add(harness.node_endpoints())
        cluster.set_seeds()
        cluster.give(cluster.secret)
        cluster.up()
        self.assertEqual(self.warnings_after_use(self.token), [])

    def warnings_after_use(self, token, node=1):
        client = TokenClient(self.cluster[1].client_endpoint, token)
        self.addCleanup(client.close)
        self.assertEqual(client.op("ping")["status"], "ok")
        return warnings_of(self.cluster.must("status", node=node))

    def expect_warning(self, address, node):
        [warning] = wait_for(lambda: self.warnings_after_use(self.token, node), "the warning", SECONDS, pause=0.3)
        self.assertIn("token of the user %s whose addresses (%s) are all gone" % (USER, address), warning)
        self.assertIn("`cartwheel user rotate '%s'`" % USER, warning)

    def test_the_node_has_left(self):
        self.cluster.must("leave", timeout=60000)
        self.cluster[0].stop()
        self.cluster[1].stop()  # The addresses are on its disk.
        self.cluster[1].launch()
        wait_for(lambda: self.cluster.run("status", node=1, token=self.token).status == 0, "the restart", SECONDS, pause=0.3)
        self.expect_warning(self.cluster[0].client_endpoint, 1)
        self.assertNotIn("stale_tokens", json.loads(self.cluster.must("status", "--json", node=1, token=self.token)))
        fresh = self.cluster.must("user", "rotate", USER, node=1)
        self.cluster.must("user", "remove", USER, "--old", node=1)
        self.assertEqual(self.warnings_after_use(fresh), [])

    @unittest.skipUnless(releases.LAST, "the last release is not built: make last-release")
    def test_the_last_release_takes_rows_with_addresses(self):
        cluster = self.cluster
        cluster[1].stop()
        cluster[1].program = releases.LAST
        cluster.up()
        for token in self.token, *(cluster.must("user", "rotate", USER, node=node) for node in (0, 1)):
            for node in 0, 1:
                cluster.must("put", "cart", "milk", node=node, token=token)

    def test_the_node_has_moved(self):
        moved, address = self.cluster[0], self.cluster[0].client_endpoint
        moved.stop()
        self.assertEqual(self.warnings_after_use(self.token), [], "a node that is only down keeps its address")
        [moved.client_endpoint] = harness.free_endpoints(1)
        moved.settings["listen/client"] = moved.client_endpoint
        self.cluster.up()
        self.expect_warning(address, 0)
        client = TokenClient(moved.client_endpoint, self.token)
        self.addCleanup(client.close)
        self.assertNotIn("stale_tokens", client.op("status", node="node2"))


if __name__ == "__main__":
    harness.main()
