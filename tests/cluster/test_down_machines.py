#!/usr/bin/python3
# tier: release
"""test_down_machines.py - any w machines may have the only copies of a write, as an owner and its fallbacks. While they are down,
none of them is removed, or replaced by an empty folder, without consent (docs/operate/recovery.md).
"""
import json
import unittest

import harness
import releases
from cluster import Cluster, ClusterCase, seeds_all
from commands import Ran
from data_folders import wipe
from harness import Node, wait_for
from test_empty_folders import TAKES, WAITS, mount, status, unmount
from web_gateway import TOKEN, Web, token_file

SECONDS = 90
KEYS = [b"order:%d" % number for number in range(20)]
BOTH = "node1 and node2 may have the only copies of some writes"
ADVICE = "start at least one of them with its data, because --lose-data for one gives up the writes of the others too"


def run(node: Node, *words: str) -> Ran:
    return Ran("--node", node.client_endpoint, *words)


class DownMachines(ClusterCase):
    def begin(self, zones: str = "aabc", n: int = 3, old: tuple[int, ...] = ()) -> Cluster:
        """The nodes of zone a own no partition together. Those with an index in `old` run the last release."""
        cluster = self.new_cluster(len(zones), n=n, r=n // 2 + 1, w=n // 2 + 1, partitions=16, seeds=seeds_all, durability="batch")
        for node, zone in zip(cluster.nodes, zones):
            node.settings["node/zone"] = zone
        for index in old:
            cluster[index].program = releases.LAST
        self.holders, self.others = cluster.nodes[:zones.count("a")], cluster.nodes[zones.count("a"):]
        return cluster.start()

    def lose_the_zone(self, cluster: Cluster) -> None:
        """Zone a takes the keys alone, and dies. The other nodes are left paused."""
        for node in self.others:
            node.pause()
        for node in self.others:
            cluster.wait_down(node, self.holders, SECONDS)
        self.client = self.client_of(cluster[0])
        for key in KEYS:
            self.put(key, key)
        cluster.kill(self.holders)

    def resume(self) -> None:
        for node in self.others:
            node.resume()

    def notice(self, cluster: Cluster) -> None:
        self.resume()
        for node in self.holders:
            cluster.wait_down(node, self.others, SECONDS)

    def boot_unmounted(self) -> None:
        """The other nodes go on at that moment, and have not noticed that any node was away."""
        for node in self.holders:
            unmount(node)
            node.launch()
        self.resume()
        wait_for(lambda: all(WAITS in node.errors() or TAKES in node.errors() for node in self.holders), "the decisions", SECONDS, pause=0.2)
        self.assertEqual([node.name for node in self.holders if TAKES in node.errors()], [])

    def says(self, node: Node, *words: str) -> None:
        wait_for(lambda: (said := status(node)) and all(word in said for word in words), " and ".join(words), SECONDS, pause=0.3)

    def refuses(self, asked: Node, name: str, names: str = BOTH) -> None:
        """Both the command's own check and the node refuse."""
        ran = run(asked, "remove", name)
        self.assertEqual(ran.status, 3, ran)
        reply = self.client_of(asked).op("remove", node=name, replicated=True)
        self.assertEqual(reply["status"], "unavailable")
        for said in ran.err, reply["message"]:
            self.assertIn(names, said)
            self.assertIn(ADVICE, said)

    def check_keys(self, cluster: Cluster) -> None:
        def found() -> list[object]:
            return [reply.get("values") == [asked["key"]] for asked, reply in cluster.bulk(self.others[0], ({"op": "get", "key": key} for key in KEYS))]
        wait_for(lambda: all(found()), "all keys", SECONDS, pause=0.3)

    def test_a_removal_needs_consent_until_one_of_the_zone_is_back(self) -> None:
        cluster = self.begin()
        asked = self.others[0]
        self.assertIn(b"No data is at risk", run(asked, "plan", "lose", "node1").out)
        said = run(asked, "plan", "lose", "node1", "node2").out.decode()
        self.assertIn("Writes that only node1 and node2 have would be lost.", said)
        self.assertNotIn("No data is at risk", said)
        self.lose_the_zone(cluster)
        self.notice(cluster)
        self.says(asked, BOTH + ": " + ADVICE)
        self.refuses(asked, "node1")
        self.refuses(asked, "node2")
        with Web(asked, more=("--operate", "--token", token_file(self))) as web:
            web.wait_state("degraded")
            order = "POST", {"Authorization": "Bearer " + TOKEN}, json.dumps({"change": "remove", "node": "node1", "accept": "outage"})
            plan = json.loads(web.ask("/api/plan", *order)[2])
            self.assertEqual((plan["harm"], plan["cautions"]), ("data_loss", [BOTH, ADVICE]))
            self.assertEqual(web.ask("/api/members", *order)[0], 409)
        cluster[1].launch()
        self.says(asked, "3 of 4")
        ran = run(asked, "remove", "node1")
        self.assertEqual(ran.status, 0, ran)
        self.check_keys(cluster)

    def test_a_node_that_has_just_started_asks_for_no_consent(self) -> None:
        cluster = self.begin()
        asked = self.others[0]
        cluster.kill([cluster[0]])
        cluster[1].pause()
        asked.stop()
        asked.launch()  # It is ready only when it knows which members are down.
        client = self.client_of(asked)
        wait_for(lambda: client.op("status").get("members"), "the stored members", SECONDS)
        reply = client.op("plan", lose=["node1"])
        cluster[1].resume()
        self.assertEqual(reply["status"], "unavailable", reply)
        self.assertIn("does not know yet which members are down", reply["message"])
        ran = run(asked, "--timeout", "30000", "remove", "node1")
        self.assertEqual(ran.status, 0, ran)

    def test_empty_folders_wait_for_their_volumes(self) -> None:
        cluster = self.begin()
        self.lose_the_zone(cluster)
        self.boot_unmounted()
        self.says(self.others[0], "an empty data directory waits on node1, node2", ADVICE)
        self.says(cluster[0], BOTH, ADVICE)
        mount(cluster[1])
        wait_for(lambda: TAKES in cluster[0].errors(), "the admission of the other one", SECONDS, pause=0.2)
        self.check_keys(cluster)

    def test_one_consent_lets_both_empty_folders_in(self) -> None:
        """These are the steps of kubernetes.md, where no pod can be given an option without a rollout."""
        cluster = self.begin()
        cluster.kill(self.holders)
        for node in self.holders:
            wipe(node)
            node.launch()
        self.says(self.others[0], "an empty data directory waits on node1, node2", ADVICE)
        ran = run(self.others[0], "remove", "node1", "--lose-data")
        self.assertEqual(ran.status, 0, ran)
        self.says(self.others[0], "healthy: ", "4 of 4")

    def test_three_machines_count_if_w_is_3(self) -> None:
        cluster = self.begin("aaabcde", n=5)
        asked = self.others[0]
        self.assertNotIn("last_copies", self.client_of(asked).op("plan", lose=["node1", "node2"]))
        self.lose_the_zone(cluster)
        self.boot_unmounted()
        self.notice(cluster)
        self.refuses(asked, "node1", "node1, node2 and node3 may have")
        self.says(asked, "node1, node2 and node3 may have", ADVICE)
        mount(cluster[2])
        self.says(asked, "7 of 7")
        self.check_keys(cluster)

    @unittest.skipUnless(releases.LAST, "the last release is not built: make last-release")
    def test_upgraded_members_guard_nodes_of_the_last_release(self) -> None:
        cluster = self.begin(old=(0, 1))
        self.lose_the_zone(cluster)
        self.boot_unmounted()
        self.notice(cluster)
        cluster[3].program = releases.LAST  # a witness that does not know the rule
        cluster[3].restart()
        self.says(cluster[2], "2 of 4", ADVICE)
        self.refuses(cluster[2], "node1")
        for node in self.holders:
            mount(node)
        self.check_keys(cluster)


if __name__ == "__main__":
    harness.main()
