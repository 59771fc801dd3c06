#!/usr/bin/python3
# tier: release
# queue: patient
"""test_remove.py - a node that is dead is taken out for good: what was acknowledged is there, its slots are rebuilt by
others, a new node takes its place, and it does not come back with what it had.

Environment: KEYS (400).
"""
import json
import os
import subprocess
import threading

import harness
from cluster import ClusterCase, ask
from commands import PROGRAM, RUN_SECONDS, answer
from harness import wait_for

KEYS = int(os.environ.get("KEYS", 400))
PARTITIONS = 32
END_SECONDS = 30


def remove(node, name, *options):
    """The command `cartwheel remove`, which follows the rebuild to its end."""
    return subprocess.run([PROGRAM, "--node", node.client_endpoint, *options, "remove", name],
                          stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=RUN_SECONDS, check=False)


class Reader(threading.Thread):
    """Reads keys at r = 2 one after the other until it is told to stop, and notes what is not there."""

    def __init__(self, node, live):
        super().__init__(daemon=True)
        self.node, self.live = node, dict(live)
        self.wrong, self.reads, self.over = [], 0, False
        self.start()

    def run(self):
        client = harness.Client(self.node.client_endpoint)
        while not self.over:
            for key, value in self.live.items():
                reply = client.op("get", key=key, r=2, strict=True)
                self.reads += 1
                if reply["status"] != "ok" or reply["values"] != [value]:
                    self.wrong.append((key, reply["status"]))
        client.close()

    def end(self):
        self.over = True
        self.join()


class Remove(ClusterCase):
    def start(self, number, **options):
        cluster = self.new_cluster(number, partitions=PARTITIONS, **options)
        cluster.start()
        self.live = {}
        return cluster

    def fill(self, cluster, note):
        clients = [self.client_of(node) for node in cluster.live()]
        for index in range(KEYS):
            key = b"%s-%d" % (note, index)
            reply = clients[index % len(clients)].op("put", key=key, value=b"of " + key)
            self.assertEqual(reply["status"], "ok")
            self.live[key] = b"of " + key

    def check(self, node, **fields):
        """Each key that was acknowledged is there."""
        wanted = ({"op": "get", "key": key, **fields} for key in self.live)
        for request, reply in self.cluster_of.bulk(node, wanted):
            self.assertEqual((reply["status"], reply.get("values")), ("ok", [self.live[request["key"]]]),
                             request["key"])

    def owners(self, node):
        ring = ask(node, op="ring")
        names = [one["name"] for one in ring["nodes"]]
        return names, [[names[index] for index in row] for row in ring["owners"]]

    def check_ends(self, node):
        """A removed node ends by itself, with a sentence that says what to do."""
        self.assertGreater(node.wait_end(END_SECONDS), 0, node.story())
        last = node.errors().splitlines()[-1]
        for word in ("removed", "move its data directory aside", "keep it"):
            self.assertIn(word, last)

    def order(self, node, name):
        """The status of the op `remove`, which asks nothing."""
        return self.client_of(node).request({"op": "remove", "node": name})["status"]

    def exchanges(self, cluster):
        return sum(ask(node, op="stats")["anti_entropy_exchanges"] for node in cluster.live())

    def test_a_living_node_hands_over_what_it_alone_has(self):
        """It stood still when it was removed. What it had acknowledged alone, with w = 1, is with the others when it ends."""
        cluster = self.cluster_of = self.start(3, n=3, r=1, w=1, settings={"repair/interval": 1})
        one, two, three = cluster.nodes
        self.fill(cluster, b"before")
        first = self.exchanges(cluster)  # of each pair of owners once a second
        wait_for(lambda: self.exchanges(cluster) >= first + 5 * 3 * PARTITIONS, "rounds of comparisons", RUN_SECONDS)
        cluster.kill([one, two])
        cluster.wait_down(one, [three])
        cluster.wait_down(two, [three])
        self.fill(cluster, b"alone")
        three.pause()
        for node in (one, two):
            node.launch()
        wait_for(lambda: remove(one, "node3", "--json").returncode == 0, "node3 to be removed", RUN_SECONDS)
        three.resume()
        self.check_ends(three)
        self.assertIn("has handed over all", three.errors().splitlines()[-1])
        cluster.wait_ready([one, two], members=["node1", "node2"])
        for node in (one, two):
            self.check(node, r=2)

    def test_the_third_dies_and_is_replaced(self):
        cluster = self.cluster_of = self.start(3)
        one, two, three = cluster.nodes
        self.fill(cluster, b"before")
        refused = remove(one, "node3")
        self.assertEqual(refused.returncode, 3)
        self.assertIn("node3 answers", refused.stderr)
        cluster.kill([three])
        cluster.wait_down(three)
        self.fill(cluster, b"while it is down")
        ran = remove(one, "node3", "--json")
        self.assertEqual(ran.returncode, 0, ran.stderr)
        said = json.loads(ran.stdout)
        self.assertEqual((said["removed"], said["members"]), ("node3", 2))
        for node in (one, two):  # asked again, also elsewhere
            again = self.client_of(node).request({"op": "remove", "node": "node3"})
            self.assertEqual(again["status"], "ok", again)
        cluster.wait_ready([one, two], members=["node1", "node2"])
        names, owners = self.owners(two)
        self.assertEqual(sorted(names), ["node1", "node2"])
        self.assertTrue(all(sorted(row) == ["node1", "node2"] for row in owners), owners)
        self.check(one, r=2)
        self.fill(cluster, b"while there are two")

        three.launch()  # with its folder
        self.check_ends(three)
        three.launch()
        self.check_ends(three)
        self.check(two, r=2)
        cluster.wait_ready([one, two], members=["node1", "node2"])

        os.rename(three.data, three.data + ".aside")
        three.launch()
        cluster.wait_ready()
        self.check(three, r=2)
        cluster.wait_equal(self.live)
        cluster.kill([one, two])
        cluster.wait_down(one, by=[three])
        self.check(three, r=1)

    def test_its_slots_are_rebuilt_by_those_who_are_left(self):
        cluster = self.cluster_of = self.start(4, n=3, r=2, w=2)
        self.fill(cluster, b"before")
        four = cluster[3]
        others = cluster.nodes[:3]
        cluster.kill([four])
        cluster.wait_down(four)
        self.fill(cluster, b"while it is down")  # some as hints for its slots
        reader = Reader(cluster[0], self.live)
        ran = remove(cluster[1], "node4")
        self.assertEqual(ran.returncode, 0, ran.stderr)
        self.assertIn("node4 is removed", ran.stdout)
        cluster.wait_ready(others, members=["node1", "node2", "node3"])
        reader.end()
        self.assertEqual(reader.wrong, [], "of %d reads" % reader.reads)
        self.assertGreater(reader.reads, 0)
        _, owners = self.owners(cluster[2])
        self.assertTrue(all(len(set(row)) == 3 for row in owners), owners)
        cluster.wait_drained()  # hints are the slot's: its new owner got them
        self.check(cluster[2], r=3)
        for node in others:
            self.assertEqual(cluster.reach(node).keys(), {"node1", "node2", "node3"})

    def test_one_that_only_stood_still_ends_when_it_goes_on(self):
        cluster = self.cluster_of = self.start(4, n=3, r=2, w=2)
        self.fill(cluster, b"before")
        four = cluster[3]
        four.pause()
        cluster.wait_down(four)
        ran = remove(cluster[0], "node4")
        self.assertEqual(ran.returncode, 0, ran.stderr)
        four.resume()
        self.check_ends(four)
        wait_for(lambda: any("refused node4" in node.errors() for node in cluster.live()),
                 "the others to say that they refused it")
        cluster.wait_ready(cluster.nodes[:3], members=["node1", "node2", "node3"])
        self.check(cluster[1], r=3)

    def test_what_nobody_has_any_more_is_named(self):
        cluster = self.cluster_of = self.start(3, n=1, r=1, w=1)
        self.fill(cluster, b"before")
        _, owners = self.owners(cluster[0])
        lost = {partition for partition, row in enumerate(owners) if row == ["node2"]}
        self.assertTrue(lost)
        cluster.kill([cluster[1]])
        cluster.wait_down(cluster[1])
        ran = remove(cluster[0], "node2", "--lose-data")
        self.assertEqual(ran.returncode, 0, ran.stderr)
        cluster.wait_ready([cluster[0], cluster[2]], members=["node1", "node3"])
        said = "".join(node.errors() for node in cluster.live())
        self.assertIn("are now empty", said)
        _, owners = self.owners(cluster[0])
        self.assertTrue(all(len(row) == 1 for row in owners), owners)
        client = self.client_of(cluster[2])
        for key in list(self.live)[:50]:
            self.assertIn(client.op("get", key=key)["status"], ("ok", "not_found"))
            self.assertEqual(client.op("put", key=key, value=b"anew")["status"], "ok")

    def check_keys(self, node, living):
        """`keys` lists all that can be listed, and says that this is not all."""
        _, owners = self.owners(node)
        there = [partition for partition, row in enumerate(owners) if living & set(row)]
        self.assertLess(len(there), len(owners))
        client = self.client_of(node)
        wanted = {key for partition in there for key in client.op("keys", partition=partition, limit=10000)["keys"]}
        ran = subprocess.run([PROGRAM, "--node", node.client_endpoint, "keys"], stdin=subprocess.DEVNULL, capture_output=True,
                             check=False)
        self.assertEqual(ran.returncode, 3, ran.stderr)
        self.assertEqual(set(ran.stdout.split()), wanted)
        self.assertIn(b"the list is not complete: %d of %d partitions" % (len(owners) - len(there), len(owners)), ran.stderr)

    def test_what_would_lose_data_is_asked_before(self):
        """Two of four stop, and each has keys that only they have. The first one may go, the second not without a word."""
        cluster = self.cluster_of = self.start(4, n=2, r=1, w=2)
        self.fill(cluster, b"before")
        one, two, three, four = cluster.nodes
        cluster.kill([three, four])
        for node in (three, four):
            cluster.wait_down(node, [one, two])
        self.check_keys(one, {"node1", "node2"})
        status, said = answer(one, "n", "remove", "node3")
        self.assertEqual(status, 3, said)
        self.assertRegex(said, r"without node3 reads of \d+ partitions are refused")
        self.assertRegex(said, r"first start the nodes that are down.*: node[34], node[34]")
        self.assertIn("node3", cluster.reach(one), "nothing was changed")

        wait_for(lambda: self.order(one, "node3") == "ok", "the first removal")
        ran = remove(one, "node4")  # perhaps the other one has not heard of it yet
        self.assertEqual(ran.returncode, 3, ran.stderr)
        for words in ("the data of", "first start the nodes that are down", "nothing was changed", "--lose-data"):
            self.assertIn(words, ran.stderr)
        status, said = answer(two, "", "remove", "node4")
        self.assertEqual(status, 3, said)
        self.assertIn("node4", cluster.reach(one))

        four.launch()
        cluster.wait_ready([one, two, four], members=["node1", "node2", "node4"])
        self.check(one)
        cluster.kill([two, four])
        for node in (two, four):
            cluster.wait_down(node, [one])
        wait_for(lambda: self.order(one, "node2") == "ok", "the second removal")
        status, said = answer(one, "yes", "remove", "node4")
        self.assertEqual(status, 0, said)
        self.assertNotIn("node4", cluster.reach(one))

    def test_who_ends_reads_by_leaving_is_asked(self):
        cluster = self.start(2, n=2, r=2, w=2)
        one, two = cluster.nodes
        status, said = answer(two, "n", "leave")
        self.assertEqual(status, 3, said)
        self.assertIn("without node2 reads of %d partitions, and all writes, are refused" % PARTITIONS, said)
        self.assertIn("add another node first", said)
        self.assertEqual([member["state"] for member in ask(one, op="status")["members"]], ["up", "up"])
        ran = subprocess.run([PROGRAM, "--node", two.client_endpoint, "leave"], stdin=subprocess.DEVNULL, capture_output=True,
                             text=True, timeout=RUN_SECONDS, check=False)
        self.assertEqual(ran.returncode, 0, "a script goes on: " + ran.stderr)
        self.assertIn("without node2", ran.stderr)


if __name__ == "__main__":
    harness.main()
