#!/usr/bin/python3
# tier: release
"""test_cuts.py - nodes meet again soon after a cut, and keep their connections to a paused peer and on a slow link.

Skipped with a notice where no network can be made (network.py).
"""
import os
import re
import time
import unittest

import harness
import network
from cluster import ClusterCase, ask
from harness import wait_for

# TCP retransmits 6.4 and 12.8 s after the first loss. So a connection that is kept stays silent for over 4 s after this cut.
CUT_SECONDS = 8
MEET_SECONDS = 3.5  # on a busy machine
PAUSE_SECONDS = 7

no_network = "it was not tried"  # why no network can be made, or None


class Cuts(ClusterCase):
    def setUp(self):
        if no_network is not None:
            raise unittest.SkipTest("no network of hosts: " + no_network)
        super().setUp()
        self.net = network.Network(2)
        self.addCleanup(self.net.close)
        self.nodes = self.new_cluster(2, network=self.net, engine="memory", value=8 << 20)
        self.start_nodes()

    def start_nodes(self):
        self.nodes.start()
        self.client = self.client_of(self.nodes[0])
        wait_for(self.is_whole, "a write to both nodes", 30)

    def is_whole(self):
        reply = ask(self.nodes[0], 1, op="put", key=self.new_key(), value=b"milk", w=2, strict=True, timeout=300)
        return reply is not None and reply["status"] == "ok"

    def sockets(self, options):
        """What `ss` says of the first node's connections to the second one."""
        return network._run("ss", options, "state", "established", "dst", self.net.hosts[1].address, prepare=self.net.hosts[0].enter)

    def connections(self):
        """Their ports, with the bytes that wait in each."""
        found = re.findall(r"(\d+) +\S+:(\d+) +\S+:(\d+)", self.sockets("-Htn"))
        return {(ours, theirs): int(waiting) for waiting, ours, theirs in found}

    def most_delivered(self):
        """The bytes that the busiest of them has delivered."""
        return max(map(int, re.findall(r"bytes_acked:(\d+)", self.sockets("-Htni"))))

    def put_large(self, size):
        """Sends a write, and does not wait for its reply."""
        self.client.send({"op": "put", "key": self.new_key(), "value": os.urandom(size), "w": 2, "timeout": 20000})

    def meets_after(self, cut, heal):
        cut()
        end = time.monotonic() + CUT_SECONDS
        while time.monotonic() < end:
            self.assertFalse(self.is_whole())
            time.sleep(0.1)
        heal()
        healed = time.monotonic()
        wait_for(self.is_whole, "a write to both nodes", 30, pause=0.05)
        seconds = time.monotonic() - healed
        print("the nodes have met %.1f s after the cut" % seconds)
        self.assertLess(seconds, MEET_SECONDS)

    def test_a_cut_ends_when_the_network_heals(self):
        self.meets_after(lambda: self.net.split(self.net.hosts[:1], self.net.hosts[1:]), self.net.heal)

    def test_a_lost_route_ends_likewise(self):
        route = "blackhole", self.net.hosts[1].address
        self.meets_after(lambda: self.net.hosts[0].ip("route", "add", *route), lambda: self.net.hosts[0].ip("route", "delete", *route))

    def test_a_paused_peer_keeps_its_connections(self):
        before = self.connections()
        self.nodes[1].pause()
        self.addCleanup(self.nodes[1].resume)
        for _ in range(3):
            self.put_large(6 << 20)
        wait_for(lambda: max(self.connections().values()) > 100000, "a full window")
        end = time.monotonic() + PAUSE_SECONDS
        while time.monotonic() < end:
            self.assertLessEqual(before.keys(), self.connections().keys())
            time.sleep(0.5)

    def keeps_connections(self, rate, queue):
        before = self.connections()
        network._run("tc", "qdisc", "replace", "dev", self.net.hosts[1].link, "root", "tbf", "rate", rate, "burst", "4kb",
                     "latency", queue)
        self.put_large(200000)
        wait_for(lambda: self.most_delivered() > 200000, "the write to arrive", 60, pause=0.5)
        self.assertLessEqual(before.keys(), self.connections().keys())

    def test_a_slow_link_keeps_its_connections(self):
        self.keeps_connections("200kbit", "4s")

    def test_a_queue_that_fills_at_once_is_no_cut(self):
        """The receiver gets no acknowledgement for over 4 s, and has measured no slow round trip."""
        self.nodes.stop()
        self.net.hosts[0].ip("route", "add", self.net.hosts[1].address, "dev", "eth0", "initcwnd", "80")
        self.start_nodes()
        self.keeps_connections("150kbit", "6s")


if __name__ == "__main__":
    no_network = network.enter()  # before ZeroMQ makes a thread
    harness.main()
