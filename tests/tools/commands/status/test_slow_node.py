#!/usr/bin/python3
# tier: release
"""test_slow_node.py - `status` and the page name a node that stutters or loses packets, until it is well.
Environment as for test_cli.py.
"""
import re
import threading
import time

import harness
import network
from cluster import ClusterCase
from commands import DONE, Ran
from harness import wait_for
from web_gateway import Web

SECONDS = 60
NOTE = re.compile(r"(\S+) is much slower than the others \(\d+ of its \d+ probes were late, by up to \d+ ms\)")

no_network = "it was not tried"  # why no packet can be dropped, or None


class SlowNode(ClusterCase):
    def wait_named(self, cluster, web, names):
        def says(node):
            ran = Ran("--node", node.client_endpoint, "status", "--check")
            text = ran.out.decode()
            return ran.status == DONE and text.startswith("healthy: ") and NOTE.findall(text) == names and text

        def shows():
            status = web.status()
            rows = [node["name"] for node in status["nodes"] if "late_probes" in node]
            return status["state"] == "healthy" and rows == names == NOTE.findall(status["health"])
        began = time.monotonic()
        for node in cluster.nodes:
            text = wait_for(lambda: says(node), "%s to name %s" % (node.name, names), SECONDS, 1)
        wait_for(shows, "the page to name %s" % names, SECONDS, 1)
        print("after %.0f s: %s" % (time.monotonic() - began, text.splitlines()[0]))

    def test_it_stutters(self):
        cluster = self.new_cluster(3)
        cluster.start()
        web = self.enterContext(Web(cluster[0]))
        well = threading.Event()

        def stutter():
            while not well.wait(0.7):
                cluster[2].pause()
                well.wait(0.3)
                cluster[2].resume()
        thread = threading.Thread(target=stutter)
        thread.start()
        try:
            self.wait_named(cluster, web, ["node3"])
        finally:
            well.set()
            thread.join()
        self.wait_named(cluster, web, [])

    def test_it_loses_packets(self):
        if no_network:
            self.skipTest(no_network)
        hosts = network.Network(3)
        self.addCleanup(hosts.close)
        cluster = self.new_cluster(3, network=hosts)
        cluster.start()
        web = self.enterContext(Web(cluster[0]))
        filters = [hosts.hosts[2].filter("numgen random mod 10 == 0", hook=hook) for hook in ("input", "output")]
        self.wait_named(cluster, web, ["node3"])
        for name in filters:
            hosts.hosts[2].unfilter(name)
        self.wait_named(cluster, web, [])


if __name__ == "__main__":
    no_network = network.enter()
    harness.main()
