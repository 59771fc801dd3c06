#!/usr/bin/python3
# tier: release
"""test_machines.py - nodes that share machines: where the replicas go, what counts for w, and the operator's commands.
"""
import json
import unittest

import harness
import releases
from cluster import ClusterCase, ask
from commands import DONE, Ran
from harness import wait_for
from http_gateway import Gateway
from secure import Secure, fields_of, new_secret

PARTITIONS = 64  # so many that two of five nodes share one


def run(node, *arguments):
    return Ran("--node", node.client_endpoint, "--timeout", "20000", *arguments)


def crowded(node):
    """The slots whose machine has another slot of the partition."""
    ring = ask(node, op="ring")
    return sum(len(row) - len({ring["nodes"][index]["machine"] for index in row}) for row in ring["owners"])


class Machines(ClusterCase):
    def grow(self, cluster, machines):
        """Adds a node on each of these machines, which are letters."""
        first = len(cluster.nodes)
        for machine in machines:
            cluster.add(settings={"node/machine": machine})
        cluster.set_seeds()
        for node in cluster.nodes[first:]:
            node.launch()
        return cluster.wait_ready()

    def begin(self, machines):
        return self.grow(self.new_cluster(0, n=3, r=2, w=2, partitions=PARTITIONS), machines)

    def test_an_empty_cluster_spreads_unasked_and_a_machine_counts_once(self):
        cluster = self.begin("abca")
        wait_for(lambda: all(ask(node, op="status")["machines"] == {"spread": True, "crowded": 0} for node in cluster.nodes),
                 "the spreading")
        cluster.wait_ready()
        self.assertEqual(crowded(cluster[0]), 0)
        listed = [member["machine"] for member in ask(cluster[0], op="status")["members"]]
        self.assertEqual(sorted(listed[:3]), ["a", "b", "c"])

        def planned(*words):
            return json.loads(run(cluster[0], "--json", "plan", *words).out)["load"]
        self.assertEqual(planned("join", "new", "--machine", "b"), {"node1": 32, "node2": 32, "node3": 64, "node4": 32, "new": 32})
        self.assertEqual(planned("leave", "a"), {"node2": 64, "node3": 64})
        cluster.stop(cluster.nodes[1:3])
        for node in cluster.nodes[1:3]:
            cluster.wait_down(node)
        refusal = ask(cluster[0], op="put", key=b"k", value=b"v")
        self.assertEqual(refusal["status"], "unavailable")
        self.assertIn("the nodes of a machine count once", refusal["message"])
        self.assertEqual(ask(cluster[0], op="status")["unwritable"], PARTITIONS)
        self.assertEqual(ask(cluster[0], op="put", key=b"k", value=b"v", w=1)["status"], "ok")
        for options, wanted in ((), 503), (("--w", "1"), 200):
            with Gateway(cluster[0].client_endpoint, arguments=("--timeout", "20000", *options)) as gateway:
                self.assertEqual(gateway.ask("GET", "/ready")[0], wanted)

    def test_a_cluster_with_data_waits_for_the_command_and_can_lose_a_machine(self):
        cluster = self.begin("abc")
        keys = [b"key%d" % number for number in range(40)]
        for _, reply in cluster.bulk(cluster[0], [{"op": "put", "key": key, "value": key, "w": 3} for key in keys]):
            self.assertEqual(reply["status"], "ok")
        self.grow(cluster, "ad")
        wait_for(lambda: ask(cluster[0], op="plan")["moves"] == 0, "the joins", 60)
        before = crowded(cluster[0])
        self.assertGreater(before, 0)
        status = run(cluster[0], "status", "--check")
        self.assertEqual(status.status, DONE, status)
        self.assertRegex(status.out.decode(), "%d of %d partitions have several replicas on one machine, such as a: .*spread" % (before, PARTITIONS))
        self.assertEqual(json.loads(run(cluster[0], "--json", "plan", "spread").out)["moves"], before)
        for _ in range(2):
            self.assertIn(b"spread over 4 machines", run(cluster[1], "spread").out)
        self.assertEqual(crowded(cluster[0]), 0)
        self.assertIn(b"replicas are spread over them", run(cluster[0], "status").out)

        self.assertIn(b"No data is at risk", run(cluster[1], "plan", "lose", "a").out)
        cluster.kill([cluster[0]])
        cluster.wait_down(cluster[0])
        self.assertIn("a is still running", run(cluster[1], "remove", "a").err)
        cluster.kill([cluster[3]])
        cluster.wait_down(cluster[3])
        self.assertIn(b"Machine a is down", run(cluster[1], "status").out)
        self.assertIn(b"3 members are left", run(cluster[1], "remove", "a").out)
        self.assertIn("no member named b", run(cluster[1], "remove", "b").err)  # It has one node, which has a name.
        for request, reply in cluster.bulk(cluster[1], [{"op": "get", "key": key} for key in keys]):
            self.assertEqual(reply["values"], [request["key"]])

    def check_renames(self, cluster, node, *machines):
        """The node gets each of these machines, and no member wants to move a slot."""
        names = [one.name for one in cluster.live()]

        def placement():
            cluster.wait_ready(members=names)
            wait_for(lambda: all(ask(one, op="plan")["moves"] == 0 for one in cluster.live()), "the moves", 60)
            ring = ask(node, op="ring")
            return [{ring["nodes"][index]["name"] for index in row} for row in ring["owners"]]
        before = placement()
        for machine in machines:
            node.restart(settings={"node/machine": machine})
            wait_for(lambda: all(machine in [member["machine"] for member in ask(one, op="status")["members"]] for one in cluster.live()),
                     "the new name")
            self.assertEqual(placement(), before, machine)

    @unittest.skipUnless(releases.LAST, "the last release is not built: make last-release")
    def test_another_machine_moves_no_slot_in_either_release(self):
        cluster = self.begin("abcdee")
        self.assertEqual(run(cluster[1], "spread").status, DONE)
        for node in cluster[1:3]:
            node.program = releases.LAST
            node.restart()
        cluster.wait_ready()
        self.assertEqual(run(cluster[0], "leave").status, DONE)
        cluster.stop([cluster[0], cluster[4]])
        cluster.wait_down(cluster[4])
        self.assertEqual(run(cluster[3], "remove", "node5").status, DONE)
        self.assertEqual(ask(cluster[3], op="put", key=b"k", value=b"v", w=3)["status"], "ok")
        self.check_renames(cluster, cluster[5], "f", "a")  # away from a former member, and then to another
        self.check_renames(cluster, cluster[3], "e")
        cluster[5].program = releases.LAST
        self.check_renames(cluster, cluster[5], "a")

    def test_a_token_names_nodes_of_different_machines(self):
        with Secure(5, n=1, r=1, w=1) as cluster:
            for node, machine in zip(cluster.nodes, "aaabc"):
                node.settings["node/machine"] = machine
            cluster.give(new_secret())
            cluster.up()
            named = fields_of(cluster.must("user", "add", "shop"))["nodes"]
            self.assertCountEqual(named, [cluster[index].client_endpoint for index in (0, 3, 4)])


if __name__ == "__main__":
    harness.main()
