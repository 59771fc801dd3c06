#!/usr/bin/python3
# tier: release
"""test_vanished.py - a machine that is gone without a word: its node closes no connection, and what is sent there arrives nowhere.
Who follows a node notices, and goes on with the machine that is there later; a client's calls go to other nodes.

Skipped with a notice where no network can be made (network.py).
"""
import contextlib
import fcntl
import os
import pty
import re
import select
import struct
import termios
import threading
import time
import unittest
from concurrent.futures import ThreadPoolExecutor

import callers
import harness
import network
from cluster import ClusterCase
from commands import environment, start
from harness import wait_for
from web_gateway import Web

NOTICE_SECONDS = 30
CALL_MS = 3000
CALLS_SECONDS = 9  # of calls after the machine has gone: connections to it seem to be up for most of them
SLOW_MS = 900      # a call that has waited for it
OUTAGE_SECONDS = 15
SHORT_MS = 500
SHORT_CALLS = 8  # of which one must be served after the machine is back: within 4 s

no_network = "it was not tried"  # why no network can be made, or None


class Vanished(ClusterCase):
    @classmethod
    def setUpClass(cls):
        if no_network is not None:
            raise unittest.SkipTest("no network of hosts: " + no_network)
        super().setUpClass()

    def begin(self, number, **options):
        """A cluster with a host for each node."""
        self.net = network.Network(number)
        self.addCleanup(self.net.close)
        self.nodes = self.new_cluster(number, network=self.net, **options)
        self.nodes.start()

    def vanish(self, index):
        self.net.hosts[index].lose_power(self.nodes[index])

    def come_back(self, index):
        self.net.hosts[index].restore()
        self.nodes[index].launch()
        self.nodes.wait_ready()

    def said(self, process, words):
        """Waits until the program has said so."""
        os.set_blocking(process.stderr.fileno(), False)
        wait_for(lambda: words in (process.stderr.readline() or b""), "%r" % words, NOTICE_SECONDS)

    def test_followers(self):
        """`monitor` and `web` have nothing to send to the stream, so only their keepalives find out."""
        self.begin(1, interval=200)
        monitor = start("monitor", "stats", "--monitor", self.nodes[0].monitor)
        self.addCleanup(monitor.communicate)
        self.addCleanup(monitor.kill)
        self.assertIn(b" stats ", monitor.stdout.readline())
        with contextlib.ExitStack() as stack:
            web = stack.enter_context(Web(self.nodes[0]))

            def followed():
                return web.status()["nodes"][0].get("stream")
            wait_for(followed, "the page to follow the stream")
            self.vanish(0)
            wait_for(lambda: not followed(), "the page to miss the stream", NOTICE_SECONDS)
            self.said(monitor, b" has ended; ")
            self.come_back(0)
            self.said(monitor, b" is back")
            wait_for(followed, "the page to follow the stream again", NOTICE_SECONDS)

    def test_top(self):
        """It goes on with the other members, though it was told of the one that has gone."""
        self.begin(3)
        master, slave = pty.openpty()
        self.addCleanup(os.close, master)
        fcntl.ioctl(slave, termios.TIOCSWINSZ, struct.pack("HHHH", 24, 80, 0, 0))
        top = start("top", "--node", self.nodes[0].client_endpoint, stdin=slave, stdout=slave, stderr=slave, env=environment(TERM="vt100"))
        os.close(slave)
        self.addCleanup(top.wait)
        self.addCleanup(top.kill)

        def shows(first):
            """Whether a page that comes now has this state of the first node, and the others up."""
            ready, _, _ = select.select([master], [], [], 0.1)
            page = re.sub(rb"\x1b\[[0-9;?]*[A-Za-z]", b"", os.read(master, 65536)) if ready else b""
            return re.search(rb"node1 +%s .*node2 +up .*node3 +up " % first, page, re.DOTALL)
        wait_for(lambda: shows(b"up"), "all nodes")
        self.vanish(0)
        wait_for(lambda: shows(b"(silent|unreachable)"), "the page to miss a node")
        self.come_back(0)
        wait_for(lambda: shows(b"up"), "the page to have the node again", NOTICE_SECONDS)

    def shop(self, caller):
        """Calls about many keys. Returns the answers."""
        until, answers = time.monotonic() + CALLS_SECONDS, []
        while time.monotonic() < until:
            key = b"%d-%d" % (caller.process.pid, len(answers))
            answers.append(caller.call("put", key=key, value=b"milk") if len(answers) % 2 else caller.call("get", key=key))
            time.sleep(0.01)
        return answers

    def test_clients(self):
        """One call finds out, in its own time. Later ones go elsewhere at once, also those of clients that go straight to a key's home."""
        self.begin(3)
        endpoints = [node.client_endpoint for node in self.nodes.nodes]
        clients = {}
        for name, command in callers.commands().items():
            for direct in (False, True):
                caller = clients[name, direct] = callers.Caller(command)
                self.addCleanup(caller.close)
                caller.connect(endpoints, direct=direct, timeout=CALL_MS)
        with ThreadPoolExecutor(len(clients)) as pool:
            list(pool.map(self.shop, clients.values()))  # so that they know the ring, and are connected
            self.vanish(0)
            for client, answers in zip(clients, pool.map(self.shop, clients.values())):
                self.assertEqual({answer["status"] for answer in answers}, {"ok", "not_found"}, client)
                slow = [answer["took"] for answer in answers if answer["took"] >= SLOW_MS]
                self.assertLessEqual(len(slow), 2, "%s: %s" % (client, slow))

    def test_the_only_node_comes_back(self):
        """By then TCP resends on the old connection only every 13 s."""
        self.begin(1)
        clients = {name: callers.Caller(command) for name, command in callers.commands().items()}
        back = threading.Event()

        def served(caller):
            return caller.call("get", key=b"cart")["status"] == "not_found"

        def recovers(caller):
            while not back.is_set():
                served(caller)
            return any(served(caller) for _ in range(SHORT_CALLS))
        for caller in clients.values():
            self.addCleanup(caller.close)
            caller.connect([self.nodes[0].client_endpoint], timeout=SHORT_MS)
            wait_for(lambda: served(caller), "a first reply", NOTICE_SECONDS)
        self.vanish(0)
        with ThreadPoolExecutor(len(clients)) as pool:
            ends = pool.map(recovers, clients.values())
            try:
                time.sleep(OUTAGE_SECONDS)
                self.come_back(0)
            finally:
                back.set()
            self.assertEqual([name for name, good in zip(clients, ends) if not good], [])


if __name__ == "__main__":
    callers.commands()  # gets the packages of the Node client while there is a network
    no_network = network.enter()  # before ZeroMQ makes a thread
    harness.main()
