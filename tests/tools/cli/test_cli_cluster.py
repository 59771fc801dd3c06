#!/usr/bin/python3
"""test_cli_cluster.py - the program `cartwheel` against a cluster: joining, failover, quorums, and what it shows of a dead node.

Environment: CARTWHEEL names the node's program; CARTWHEEL_BUILD the folder that holds `cartwheel` (that of the node).
"""
import json
import os
import select
import sys
import time

import harness
from cluster import ClusterCase, seeds_all
from commands import DONE, PROGRAM, REFUSED, Ran, start
from harness import free_endpoints, wait_for

EVENT_SECONDS = 30


class Lines:
    """What a program prints, line by line, while it runs."""

    def __init__(self, process):
        self.process = process
        self.seen = []
        os.set_blocking(process.stdout.fileno(), False)
        self.rest = b""

    def wait(self, text, seconds=EVENT_SECONDS):
        """Waits for a line that holds the text, and returns it."""
        limit = time.monotonic() + seconds
        while True:
            found = [line for line in self.seen if text in line]
            if found:
                return found[0]
            left = limit - time.monotonic()
            if left <= 0:
                raise AssertionError("no line with %r within %g s: %r" % (text, seconds, self.seen))
            if select.select([self.process.stdout], [], [], left)[0]:
                parts = (self.rest + (self.process.stdout.read() or b"")).split(b"\n")
                self.rest = parts.pop()
                self.seen += [part.decode() for part in parts]


class Commands(ClusterCase):
    def run_on(self, node, *arguments, status=DONE):
        ran = Ran("--node", node.client_endpoint, *arguments)
        self.assertEqual(ran.status, status, ran)
        return ran

    def follow(self, node, *topics):
        process = start("monitor", *topics, "--node", node.client_endpoint, "--monitor", node.monitor)
        self.addCleanup(process.communicate)
        self.addCleanup(process.kill)
        return Lines(process)

    def test_versions_of_members(self):
        cluster = self.new_cluster(2, settings={"cluster/partitions": 4})
        cluster.start()
        first, second = cluster.nodes
        version = Ran("--version").out.split()[1]

        def versions(command):
            return [line.split()[-1] for line in self.run_on(first, command).out.splitlines() if b"tcp://" in line]

        wait_for(lambda: versions("status") == [version] * 2, "both versions")
        second.kill()
        self.assertEqual(versions("ring"), [version] * 2)
        first.kill()
        first.start()
        wait_for(lambda: versions("status") == [version, b"-"], "no version of a member that was not heard")

    def test_put_waits_for_a_node_that_starts(self):
        cluster = self.new_cluster(2, n=2, r=1, w=1, settings={"cluster/partitions": 4})
        first, second = cluster.nodes
        second.launch()  # it has no cluster until its seed runs
        put = start("--node", second.client_endpoint, "--timeout", "50000", "put", "cart", "milk")
        self.addCleanup(put.kill)
        self.run_on(second, "--timeout", "50000", "ping")
        client = harness.Client(second.client_endpoint)
        self.addCleanup(client.close)
        wait_for(lambda: client.op("stats")["in_flight"] > 1, "the put to wait in the node, beside this request")
        first.launch()
        _, err = put.communicate()
        self.assertEqual(put.returncode, DONE, err)

    def test_join_by_hand(self):
        cluster = self.new_cluster(2, n=3, r=2, w=2, interval=200, settings={"cluster/partitions": 16})
        first, second = cluster.nodes
        second.settings["cluster/join"] = "manual"
        second.settings["cluster/seeds"] = ""
        first.start()
        events = self.follow(first, "member", "peer", "stats")
        events.wait(" node1 stats ")
        second.launch()
        wait_for(lambda: Ran("--node", second.client_endpoint, "status").status == DONE, "the second node's answer")
        self.assertTrue(self.run_on(second, "status").out.startswith(b"not ready: "))
        self.run_on(second, "get", "k", status=REFUSED)
        ran = self.run_on(second, "join", status=REFUSED)
        self.assertIn("seed", ran.err)
        ran = self.run_on(second, "join", first.gossip)
        told = rb"\Anode2 is a member of test, one of 2, with 16 slots, after \d+\.\d s\n\Z"
        self.assertRegex(ran.out, told)
        told = json.loads(self.run_on(second, "join", first.gossip, "--json").out)  # asked again it is done too
        self.assertEqual((told.pop("seconds") >= 0, told), (True, {"node": "node2", "cluster": "test", "members": 2, "slots": 16}))
        events.wait('member="node2" state="up"')
        cluster.wait_ready()
        second.restart()
        cluster.wait_ready()
        for seed in [first.gossip], []:
            self.assertRegex(self.run_on(second, "join", *seed).out, rb"\Anode2 is a member of test")
        self.run_on(second, "join", harness.free_endpoints(1)[0], status=REFUSED)
        self.run_on(second, "put", "k", "v", "--w", "2", "--strict")
        self.assertEqual(self.run_on(first, "get", "k").out, b"v\n")
        self.assertIn(b"; each key has 2 of 3 replicas until more nodes join (1 missing)\nAll nodes are up. One failure stops reads and writes.\n",
                      self.run_on(first, "status").out)

        ran = self.run_on(second, "leave")
        self.assertRegex(ran.err, r"slots to move 0, about 0 bytes; partitions at risk: 16 below r, 16 below w, 0 lost\n")
        self.assertRegex(ran.err, r"warning: fewer members")
        self.assertEqual(ran.out, b"it has left the cluster, and can be stopped; 1 member remains\n")
        self.assertRegex(self.run_on(second, "status").out, rb"\Anode2 has left cluster test: it can be stopped")
        self.assertIn("move its data directory aside", self.run_on(second, "join", first.gossip, status=REFUSED).err)
        cluster.wait_ready([first], members=["node1"])
        self.assertEqual(self.run_on(first, "get", "k", "--r", "1").out, b"v\n")
        self.assertRegex(self.run_on(first, "status").out, rb"\Aunavailable: no key can be read or written; degraded: cluster test has 1 member, but a read needs 2 and a write 2: ")
        cluster.stop()

    def test_one_node_dies(self):
        cluster = self.new_cluster(4, seeds=seeds_all, interval=200, settings={"cluster/partitions": 16})
        cluster.start()
        alive, dead = cluster.nodes[0], cluster.nodes[1]
        keys = ["key%d" % number for number in range(60)]
        for key in keys[:20]:
            self.run_on(alive, "put", key, "before")
        def healthy():  # where a node was slow, another one has a hint for it at first
            text = self.run_on(alive, "status").out.decode()
            return text if text.startswith("healthy: ") else None

        text = wait_for(healthy, "all to be well")
        self.assertRegex(text, r"\Ahealthy: cluster test, 4 of 4 nodes reachable")
        self.assertEqual([line.split()[:3] for line in text.splitlines()[-4:]],
                         [["node%d" % (number + 1), "up", "yes"] for number in range(4)])
        text = self.run_on(alive, "inspect", keys[0]).out.decode()
        self.assertRegex(text, r"\Apartition \d+, 3 owners, they agree\n")
        self.assertEqual(len(text.splitlines()), 5)

        events = self.follow(alive, "peer", "handoff", "stats")
        events.wait(" node1 stats ")
        cluster.kill([dead])
        ran = Ran("--node", dead.client_endpoint, "--node", cluster.nodes[2].client_endpoint, "put", keys[20], "after")
        self.assertEqual(ran.status, DONE, ran)
        events.wait('peer="node2" reachable=false')
        self.assertRegex(self.run_on(alive, "status").out.decode(), r"\Adegraded: node1 reaches 3 of 4 nodes of cluster "
                                                                    r"test, not node2.*\nnode2 is down. One more failure can stop reads and conditional writes.\n")
        self.hints(alive, cluster, keys[21:], events)

    def hints(self, alive, cluster, keys, events):
        """With node2 dead: stand-ins count unless --strict, and what they keep is shown until it is delivered."""
        owned = next(key for key in keys if b" node2 " in self.run_on(alive, "inspect", key).out)
        self.assertRegex(self.run_on(alive, "inspect", owned).out.decode(),
                         r"\Apartition \d+, 3 owners, those that answered agree, 1 did not\n")

        def put_hint():  # The only fallback may stand in for an owner that is slow, and then keeps no hint.
            self.run_on(alive, "put", owned, "v", "--w", "3")
            return self.hinted(alive, owned)
        text = wait_for(put_hint, "a hint")
        self.assertRegex(text, r"\n +\d +node\d +fallback +yes +[0-9a-f]+ +1 ")
        self.assertRegex(text, r"\n +\d +node2 +owner +no +\? +\? +\? +\?\n")
        ran = self.run_on(alive, "put", owned, "w", "--w", "3", "--strict", status=REFUSED)
        self.assertTrue(ran.err.startswith("cartwheel: unavailable: "), ran)
        self.run_on(alive, "get", owned, "--r", "3", "--strict", status=REFUSED)
        self.assertEqual(self.run_on(alive, "get", owned, "--r", "2", "--strict").out, b"v\n")

        cluster.nodes[1].start()
        cluster.wait_ready()
        cluster.wait_drained()
        events.wait('peer="node2" reachable=true')
        wait_for(lambda: self.run_on(alive, "inspect", owned).out.decode().split("\n")[0].endswith("3 owners, they agree"),
                 "equal replicas")
        document = json.loads(self.run_on(alive, "inspect", owned, "--json").out)
        self.assertEqual([replica["role"] for replica in document["replicas"]], ["owner"] * 3)
        self.assertTrue(self.run_on(alive, "status").out.startswith(b"healthy: "))
        cluster.stop()

    def hinted(self, node, key):
        text = self.run_on(node, "inspect", key).out.decode()
        return text if ", 1 hint waits to be delivered\n" in text else None

    def test_no_node_of_several(self):
        nowhere = free_endpoints(2)
        ran = Ran("--node", nowhere[0], "--node", nowhere[1], "--timeout", "300", "get", "k")
        self.assertEqual(ran.status, REFUSED, ran)
        self.assertIn("other endpoints", ran.err)


if __name__ == "__main__":
    if not os.access(PROGRAM, os.X_OK):
        sys.exit("test_cli_cluster.py: there is no program %s; CARTWHEEL_BUILD names its folder" % PROGRAM)
    harness.main()
