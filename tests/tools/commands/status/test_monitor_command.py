#!/usr/bin/python3
"""test_monitor_command.py - `cartwheel monitor` on real nodes: its sentences, its forms, and members that join later."""
import os
import pty
import re
import signal

import harness
from cluster import ClusterCase
from commands import DONE, RUN_SECONDS, USAGE, Ran, start
from harness import wait_for

EVENT_SECONDS = 45
CLOCK = r"(?m)^\d\d:\d\d:\d\d "


class Monitor:
    """A running monitor. Its output and its messages go to one pipe, or to one terminal."""

    def __init__(self, case, node, *arguments, terminal=False):
        self.reader, writer = pty.openpty() if terminal else os.pipe()
        self.process = start("--node", node.client_endpoint, "monitor", *arguments, stdout=writer, stderr=writer)
        os.close(writer)
        os.set_blocking(self.reader, False)
        case.addCleanup(os.close, self.reader)
        case.addCleanup(self.process.wait)
        case.addCleanup(self.process.kill)
        self.said = ""

    def read(self):
        try:
            while piece := os.read(self.reader, 65536):
                self.said += piece.decode().replace("\r", "")
        except BlockingIOError:
            pass
        return self.said

    def wait(self, pattern):
        try:
            return wait_for(lambda: re.search(pattern, self.read()), pattern, EVENT_SECONDS)
        except AssertionError as error:
            raise AssertionError("%s\n%s" % (error, self.said[-3000:])) from None


class Watching(ClusterCase):
    def test_a_node_goes_and_returns(self):
        cluster = self.new_cluster(3, interval=200)
        cluster.start()
        whole = Monitor(self, cluster[0], "--all", terminal=True)
        hints = Monitor(self, cluster[0], "--all", "--readable", "handoff")
        for monitor in whole, hints:
            monitor.wait("waiting for events from 3 nodes")
        cluster[1].kill()
        whole.wait(CLOCK + r"node[13].*: node2 is down$")
        cluster.wait_down(cluster[1])
        self.client = self.client_of(cluster[0])
        self.put(b"cart", b"milk")
        for monitor in whole, hints:
            monitor.wait(CLOCK + r"node[13]: 1 hint is waiting for delivery$")
        cluster[1].start()
        whole.wait(CLOCK + r"node[13].*: node2 is back$")
        for monitor in whole, hints:
            monitor.wait(CLOCK + r"node[13]: 1 hint delivered to node2$")
            self.assertNotRegex(monitor.said, "p99|gets|node2 does not answer")
        self.assertNotIn("is down", hints.said)
        whole.process.send_signal(signal.SIGINT)
        self.assertEqual(whole.process.wait(RUN_SECONDS), DONE)

    def test_members_that_join_later(self):
        """The third joins when the node that the monitor was given is dead. No stream is at the usual distance from its client port."""
        cluster = self.new_cluster(3, n=1, r=1, w=1, interval=200)
        first, second, third = cluster.nodes
        third.settings["cluster/seeds"] = second.gossip
        for node in second, third:
            node.settings["listen/monitor"] = harness.free_endpoints(1)[0]
        first.start()
        self.client = self.client_of(first)
        self.put(b"cart", b"milk")  # An empty cluster transfers nothing.
        sentences, lines = Monitor(self, first, "--all", "--readable"), Monitor(self, first, "--all", "stats")
        sentences.wait("waiting for events from 1 node;")
        lines.wait(" node1 stats ")
        second.start()
        lines.wait(" node2 stats ")
        sentences.wait(CLOCK + r"node1.*: 8 slots transferred to node2 from node1$")
        self.assertLess(sentences.said.count("transfer"), 6, sentences.said)
        first.kill()
        third.launch()
        lines.wait(" node3 stats ")
        times = re.findall(r"(?m)^(\S+) node2 stats ", lines.said)
        self.assertEqual(len(times), len(set(times)), "a member is followed once")

    def test_a_new_member_at_the_address_of_a_removed_one(self):
        cluster = self.new_cluster(3, interval=200)
        cluster.start()
        sentences, lines = Monitor(self, cluster[0], "--all", "--readable"), Monitor(self, cluster[0], "--all", "stats")
        sentences.wait("waiting for events")
        lines.wait(" node3 stats ")
        old, client = cluster[2], self.client_of(cluster[0])
        old.kill()
        wait_for(lambda: client.op("remove", node="node3")["status"] == "ok", "the removal", EVENT_SECONDS)
        sentences.wait(CLOCK + "node.*: node3 was removed from the cluster$")
        new = cluster.add([old.client_endpoint, old.peer, old.gossip, old.monitor])
        cluster.set_seeds()
        new.start()
        wait_for(lambda: lines.read().count(" node4 stats ") >= 20, "several rounds with node4", EVENT_SECONDS)
        times = re.findall(r"(?m)^(\S+) node4 stats ", lines.said)
        self.assertEqual(len(times), len(set(times)), "an address is followed once")

    def test_forms(self):
        cluster = self.new_cluster(1, interval=200)
        cluster.start()
        figures = CLOCK + r"node1: 0 reads/s, 0 writes/s, p99\.9 get -, put -, 0 keys, 0 hints$"
        for arguments, terminal, line in ((["stats"], True, figures), (["stats", "--readable"], False, figures),
                                          ([], False, r"(?m)^\d{4}-\S+Z node1 stats gets=0 "),
                                          (["--short"], True, CLOCK + "node1 stats gets 0 "),
                                          (["--json"], True, r'(?m)^\{"node": "node1", .*"topic": "stats"\}$')):
            with self.subTest(arguments=arguments, terminal=terminal):
                Monitor(self, cluster[0], *arguments, terminal=terminal).wait(line)
        for other in "--short", "--json":
            ran = Ran("--node", cluster[0].client_endpoint, "monitor", "--readable", other)
            self.assertEqual((ran.status, "--readable" in ran.err), (USAGE, True), ran)


if __name__ == "__main__":
    harness.main()
