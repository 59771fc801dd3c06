#!/usr/bin/python3
# short: Commands.test_bench_usage Commands.test_bench_zipfian
"""test_bench.py - `cartwheel bench` on real nodes."""
import csv
import json
import os
import re
import xml.etree.ElementTree

import harness
from command_case import CommandCase
from commands import DONE, REFUSED, RUN_SECONDS, USAGE, start
from export_files import read_export
from harness import wait_for

PERCENTILES = "p50 p90 p99 p999 p9999 max".split()


class Commands(CommandCase):
    def start_bench(self, *arguments):
        """Starts it, and returns when it has printed its first second."""
        process = start(*self.nodes, "bench", "--json", *arguments)
        self.addCleanup(process.communicate)
        self.addCleanup(process.kill)
        self.next_second(process)
        return process

    def next_second(self, process):
        """Waits for the next line of a second."""
        line = b"?"
        while line and not re.match(rb" +\d+ s\b", line):
            line = process.stderr.readline()
        self.assertTrue(line, "it ended early")

    def end_bench(self, process):
        out, err = process.communicate(timeout=RUN_SECONDS)
        self.assertEqual(process.returncode, DONE, err)
        return json.loads(out)

    def test_one_request_in_flight_ends_on_time(self):
        ran = self.run_on("bench", "--json", "--seconds", "1", "--clients", "1", "--depth", "1", "--keys", "16")
        self.assertLess(json.loads(ran.out)["seconds"], 1.9)
        self.assertNotIn("no answer", ran.err)

    def test_bench(self):
        ran = self.run_on("bench", "--json", "--seconds", "1", "--clients", "2", "--depth", "8", "--keys", "300", "--size",
                          "50", "--reads", "70", "--csv", self.path("csv"), "--svg", self.path("svg"))
        document = json.loads(ran.out)
        self.assertEqual(document["failed"], {})
        for kind in "get", "put":
            self.assertGreater(document[kind]["count"], 0)
            figures = [document[kind][name] for name in PERCENTILES]
            self.assertEqual(figures, sorted(figures))
            self.assertEqual(document[kind]["count"], sum(second[kind]["count"] for second in document["series"]))
        reads = document["get"]["count"] / (document["get"]["count"] + document["put"]["count"])
        self.assertTrue(0.5 < reads < 0.9, reads)
        with open(self.path("csv")) as file:
            self.assertEqual([row["second"] for row in csv.DictReader(file)], ["1"])
        picture = xml.etree.ElementTree.parse(self.path("svg"))
        self.assertEqual(len(picture.findall("{*}polyline")), 8)
        for key in b"bench/0", b"bench/299":
            self.assertEqual([len(value) for value in self.get(key)["values"]], [50], "one value, no siblings")
        self.assertEqual(self.get(b"bench/300")["values"], [])

    def test_bench_open_loop_leaves_nothing_out(self):
        """While the nodes stand still for a second, requests fall due, and each has waited."""
        process = self.start_bench("--seconds", "2", "--rate", "300", "--clients", "1", "--depth", "1", "--reads", "100",
                                   "--keys", "10", "--timeout", "30000")
        try:
            for node in self.cluster.nodes:
                node.pause()
            self.next_second(process)
        finally:
            for node in self.cluster.nodes:
                node.resume()
        document = self.end_bench(process)
        self.assertGreater(document["get"]["p90"], 300000, document)
        self.assertEqual((document["get"]["count"], document["unsent"], document["failed"]), (600, 0, {}))

    def test_bench_loads_each_node(self):
        def gets():
            return [client.op("stats")["gets"] for client in self.clients]
        for least, *load in ((80, "--rate", "300"), (80, "--rate", "300", "--clients", "1"),
                             (10, "--clients", "2")):
            before = gets()
            self.run_on("bench", "--seconds", "1", "--reads", "100", "--keys", "64", "--timeout",
                        "30000", *load)
            wait_for(lambda: all(now - then > least for now, then in zip(gets(), before)), load)

    def test_bench_zipfian(self):
        before = b"." * 20
        for number in range(1000):
            self.client.send({"op": "put", "key": b"bench/%d" % number, "value": before,
                              "context": self.clients[1].op("get", key=b"bench/%d" % number)["context"]})
            self.assertEqual(self.client.receive()["status"], "ok")
        self.run_on("bench", "--seconds", "1", "--rate", "200", "--keys", "1000", "--size", "20", "--reads", "0", "--zipfian")
        self.run_on("export", self.path("after"))
        after = read_export(self.path("after"))
        changed = [number for number in range(1000) if after[b"bench/%d" % number] != [before]]
        self.assertIn(0, changed)
        self.assertLess(len(changed), 150, "181 of 1000 keys if each were equally likely")

    def test_bench_and_export_go_on_without_a_node(self):
        dead = self.cluster.nodes[0]
        process = self.start_bench("--seconds", "2", "--keys", "100")
        self.cluster.kill([dead])
        try:
            self.assertEqual(self.end_bench(process)["failed"], {})
            ran = self.run_on("bench", "--seconds", "1", "--keys", "100", "--reads", "50", "--w", "3", "--strict", "--timeout", "300",
                              "--json", status=REFUSED)
            document = json.loads(ran.out)
            self.assertTrue(document["get"]["count"] and document["failed"], "gets go on, and puts want all owners")
            self.run_on("export", self.path("export"))
            whole = read_export(self.path("export"))
            self.assertTrue({b"bench/%d" % number for number in range(100)} <= set(whole))
            wait_for(lambda: re.search(rb"\nnode1 +unreachable +- +- ", self.run_on("top").out), "top to say so")
            ran = self.run_on("export", self.path("export"), "--r", "3", "--strict", "--timeout", "300", status=REFUSED)
            self.assertIn("unavailable", ran.err)
            self.assertEqual(read_export(self.path("export")), whole, "the former export stays")
            self.assertEqual(os.listdir(os.path.dirname(self.path(""))), ["export"])
        finally:
            dead.start()
            self.cluster.wait_ready()

    def test_bench_usage(self):
        self.assertIn("--clients times --depth", self.run_on("bench", "--keys", "5", status=USAGE).err)
        self.assertIn("from 1 to 500", self.run_on("bench", "--clients", "0", status=USAGE).err)
        self.assertIn("command bench", self.run_on("status", "--clients", "3", status=USAGE).err)
        self.run_on("bench", "--csv", self.path("no/such/folder"), status=REFUSED)


if __name__ == "__main__":
    harness.main()
