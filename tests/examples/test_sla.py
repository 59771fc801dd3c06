#!/usr/bin/python3
"""test_sla.py - examples/sla.py, and the histograms in the monitor stream on which it rests."""
import os
import re
import runpy
import subprocess
import time

import harness
from cluster import ClusterCase
from example_programs import EXAMPLES
from subscriber import Subscriber
from terminal import Terminal

PROGRAM = os.path.join(EXAMPLES, "sla.py")
SLA = runpy.run_path(PROGRAM)


class Sla(ClusterCase):
    def test_the_verdict_is_never_rounded_up(self):
        self.assertRegex(SLA["verdict"](999, 1000, 300), "^met: 99.900 %")
        self.assertRegex(SLA["verdict"](998_999_999, 10 ** 9, 300), "^missed: 99.899 %")

    def test_a_restart_is_seen_although_the_counts_have_grown(self):
        before, now = SLA["Counts"](0, 1, 5, 9), SLA["Counts"](1, 2, 20, 20)
        self.assertEqual(SLA["growth"](before, now), (20, 20))

    def test_all_kinds_of_requests_at_all_nodes_through_a_restart(self):
        cluster = self.new_cluster(2, interval=100).start()
        self.client = self.client_of(cluster[0])
        with Terminal([PROGRAM, *(node.monitor for node in cluster.nodes)], stdin=subprocess.DEVNULL) as sla:
            sla.expect("no requests in ... s")
            self.delete(b"cart", self.put(b"cart", b"milk"))
            self.ok("add", key=b"sold")
            self.client_of(cluster[1]).op("get", key=b"cart")
            sla.expect("... % of 4 requests in ... s took under 300 ms...")
            cluster[1].kill()
            sla.expect("... % of 4 requests ...; 1 of 2 members report")
            self.refused("unavailable", {"op": "get", "key": b"cart"})
            sla.expect("missed: ... % of 5 requests ...")
            cluster[1].start()
            cluster.wait_ready()
            self.client_of(cluster[1]).op("get", key=b"cart")
            sla.expect("missed: ... % of 6 requests in ... s took under 300 ms...")  # A busy machine adds pauses.
            self.assertNotRegex(sla.text(), "of 6 requests.*members report")

    def test_a_pause_is_told_until_it_leaves_the_window(self):
        node = self.new_cluster(1, interval=100).start()[0]
        with Terminal([PROGRAM, "--window", "2", node.monitor], stdin=subprocess.DEVNULL) as sla:
            sla.expect("no requests in ... s")
            client = self.client_of(node)
            client.op("get", key=b"cart")
            node.pause()
            client.send({"op": "get", "key": b"cart"})
            time.sleep(0.6)  # This is the pause.
            node.resume()
            sla.expect("...; node1 stood still for ... s")
            self.assertGreaterEqual(max(map(float, re.findall(r"still for ([\d.]+)", sla.text()))), 0.55)
            sla.clear()
            sla.expect("no requests in 2 s")

    def test_a_slow_put_counts_and_leaves_the_window(self):
        cluster = self.new_cluster(2, interval=100).start()
        client, stream = self.client_of(cluster[0]), Subscriber(cluster[0], [b"stats"])
        self.addCleanup(stream.close)
        with Terminal([PROGRAM, "--window", "5", *(node.monitor for node in cluster.nodes)], stdin=subprocess.DEVNULL) as sla:
            sla.expect("no requests in ... s")
            cluster[1].pause()
            client.send({"op": "put", "key": b"cart", "value": b"milk"})
            times = (stats["time"] for _, stats in iter(stream.event, None) if stats["puts"])
            began = next(times)
            next(time for time in times if time > began + 400)
            cluster[1].resume()
            client.receive()  # On a busy machine the put may fail, which is slow too.
            sla.expect("missed: 0.000 % of 1 requests ...")
            sla.clear()
            sla.expect("no requests in 5 s")


if __name__ == "__main__":
    harness.main()
