#!/usr/bin/python3
# tier: release
# short: Simulate.test_a_seed_is_a_run Simulate.test_refusals Simulate.test_only_its_own_program_has_the_simulator_and_the_actors
# queue: patient
"""test_simulate.py - `cartwheel simulate`: the example configurations hold, others do not, and it says which.

Environment: CARTWHEEL names the node's program; CARTWHEEL_BUILD the folder that holds `cartwheel` (that of the node).
"""
import json
import os
import shutil
import subprocess
import tempfile
from pathlib import Path

import harness
from commands import ABSENT, DONE, PROGRAM, REFUSED, USAGE, Ran
from harness import config_text
from sources import SOURCE

BUILD = os.path.dirname(PROGRAM)
CONFIG = os.path.join(SOURCE, "config")
GOOD = "Clients saw no error, and nothing that was acknowledged is lost."


class Simulate(harness.Case):
    options = None

    def folder(self, nodes=3, change=lambda settings, number: None):
        """A folder of configurations; `change` makes them what a test is about."""
        folder = tempfile.mkdtemp(prefix="cartwheel-")
        self.addCleanup(shutil.rmtree, folder)
        for number in range(1, nodes + 1):
            settings = {"node/name": "node%d" % number, "node/data": "data",
                        "cluster/name": "tried", "cluster/partitions": 32, "cluster/seeds": "tcp://127.0.0.1:7103"}
            for place, socket in enumerate(("client", "peer", "gossip")):
                settings["listen/" + socket] = "tcp://127.0.0.1:7%d0%d" % (number, place + 1)
            change(settings, number)
            with open(os.path.join(folder, "node%d.cfg" % number), "w", encoding="utf-8") as file:
                file.write(config_text(settings))
        return folder

    def try_it(self, folder, *arguments, status=DONE):
        """What --json says of a minute."""
        ran = Ran("simulate", folder, "--minutes", "1", "--json", *arguments)
        self.assertEqual(ran.status, status, ran)
        told = json.loads(ran.out)
        self.assertEqual(told["good"], status == DONE)
        self.assertIsNone(told["checker"])
        return told

    def test_regions(self):
        folder = self.folder(6, lambda settings, number: settings.update({"node/region": "eu" if number < 4 else "us"}))
        told = self.try_it(folder, "--cut-region", "us")
        self.assertIn("region us is cut off", str(told["events"]))
        self.try_it(folder, "--lose-region", "us", "--lose-region", "eu", status=ABSENT)
        self.assertEqual(Ran("simulate", folder, "--lose-region", "asia").status, USAGE)
        many = self.folder(4, lambda settings, number: settings.update({"node/region": "r%d" % number}))
        self.assertEqual(Ran("simulate", many).status, USAGE)

    @staticmethod
    def seen(told, when):
        """(requests, failed) of clients."""
        rows = [row for row in told["clients"] if row["when"] == when]
        return sum(row["count"] for row in rows), sum(row["failed"] for row in rows)

    def test_the_examples_bear_what_they_say(self):
        three = self.try_it(os.path.join(CONFIG, "three"), "--lose", "node2")
        self.assertEqual((three["verdict"], three["nodes"], three["failed"], three["lost"]), (GOOD, 3, 0, 0))
        for when in ("before", "during", "after"):
            self.assertGreater(self.seen(three, when)[0], 500, when)
        events = [(event["at"], event["event"]) for event in three["events"]]
        self.assertEqual([at for at, event in events if event.startswith("node2 ")], [15, 30])
        self.assertTrue(any("hints: node1 " in event and "node3 " in event for _, event in events), events)
        self.assertIn("recovered", events[-1][1])
        self.assertLess(events[-1][0], 60)
        five = self.try_it(os.path.join(CONFIG, "five"), "--lose=node1", "--cut", "node3,node5")
        self.assertEqual((five["verdict"], five["nodes"]), (GOOD, 5))

    def test_a_seed_is_a_run(self):
        folder = os.path.join(CONFIG, "three")
        runs = [Ran("simulate", folder, "--minutes", "1", "--seed", seed).out for seed in ("7", "7", "8")]
        self.assertEqual(runs[0], runs[1])
        self.assertNotEqual(runs[0], runs[2])
        self.assertIn(b"seed 7", runs[0])

    def test_quorums_that_need_every_node(self):
        folder = self.folder(change=lambda settings, _: settings.update({"cluster/r": 3, "cluster/w": 3}))
        told = self.try_it(folder, "--lose", "node3", status=ABSENT)
        self.assertEqual(self.seen(told, "before")[1], 0)
        self.assertLess(self.seen(told, "after")[1], 5, "but for the moment in which it comes back")
        requests, failed = self.seen(told, "during")
        self.assertGreater(failed, requests * 0.9)
        text = Ran("simulate", folder, "--minutes", "1", "--lose", "node3").out.decode()
        self.assertRegex(text, r"\AClients saw errors: \d+ of \d+ requests failed during the failure[.,]")
        self.assertRegex(text, r"\nwrites +during .* unavailable")
        self.assertIn("w = 3 for a write", text)

    def test_a_change_of_n(self):
        single = self.folder(change=lambda settings, _: settings.update({"cluster/n": 1}))
        told = self.try_it(single, "--lose", "node2", "--replicas", "3")
        self.assertIn("each partition has n = 3", [one["event"] for one in told["events"]])
        told = self.try_it(self.folder(), "--lose", "node2", "--replicas", "1", status=1)
        self.assertEqual((self.seen(told, "before")[1], told["lost"]), (0, 0))
        self.refused(single, "--replicas", "4", word="needs 4 nodes")

    def test_writes_that_are_lost(self):
        def change(settings, _):
            settings.update({"cluster/n": 1, "store/durability": "periodic", "store/sync": 10000})
        told = self.try_it(self.folder(change=change), "--lose", "node1", status=ABSENT)
        self.assertGreater(told["lost"], 0)
        self.assertIn("writes that had been acknowledged are lost", told["verdict"])

    def test_nodes_that_do_not_meet(self):
        def change(settings, number):
            settings["cluster/seeds"] = "tcp://127.0.0.1:7%d03" % number
        told = self.try_it_apart(self.folder(change=change))
        self.assertIn("do not become one cluster", told["verdict"])

        def misspell(settings, _):
            settings["cluster/seeds"] = "tcp://10.0.0.1:7103"
        self.assertIn("node1 has tcp://10.0.0.1:7103", self.try_it_apart(self.folder(change=misspell))["verdict"])

    def try_it_apart(self, folder):
        ran = Ran("simulate", folder, "--json")
        self.assertEqual(ran.status, ABSENT, ran)
        told = json.loads(ran.out)
        self.assertEqual((told["requests"], told["checker"]), (0, "ready"))
        return told

    def refused(self, *arguments, word):
        ran = Ran("simulate", *arguments)
        self.assertEqual((ran.status, ran.out), (USAGE, b""), ran)
        self.assertRegex(ran.err, r"(?m)^cartwheel: ")
        self.assertIn(word, ran.err)

    def test_only_its_own_program_has_the_simulator_and_the_actors(self):
        """`cartwheel` is the program of the gateways."""
        def functions(file):
            lines = subprocess.check_output(["nm", "-A", "--defined-only", os.path.join(BUILD, file)], text=True).splitlines()
            kinds = "T" if file.endswith(".a") else "Tt"  # a linker may make them local
            return [(place.split(":")[-2], name) for place, kind, name in (line.rsplit(None, 2) for line in lines) if kind in kinds]

        actors = {path.stem + ".o" for path in Path(SOURCE, "actors").rglob("*.c") if "runtime" not in path.relative_to(SOURCE).parts}
        for names in ({name for _, name in functions("libsimulator.a")},
                      {name for member, name in functions("libcore.a") if member in actors}):
            self.assertTrue(names & {name for _, name in functions("cartwheel-simulate")})
            self.assertEqual(names & {name for _, name in functions("cartwheel")}, set())

    def test_its_program_is_missing_or_misused(self):
        folder = self.folder()
        for words, status, said in (
                ([shutil.copy(os.path.join(BUILD, "cartwheel"), folder), "simulate", folder], REFUSED, "cartwheel-simulate, which belongs beside"),
                ([os.path.join(BUILD, "cartwheel-simulate"), folder], USAGE, "run that command instead")):
            ran = subprocess.run(words, capture_output=True, text=True, check=False)
            self.assertEqual(ran.returncode, status, ran)
            self.assertIn(said, ran.stderr)

    def test_refusals(self):
        three = os.path.join(CONFIG, "three")
        self.refused("/nowhere", word="/nowhere")
        self.refused(os.path.dirname(CONFIG), word="NODE.cfg")
        self.refused(three, "--lose", "node4", word="node4")
        self.refused(three, "--lose", "node1,node2", word="once for each")
        self.refused(three, "--cut", "node1", word="node1,node2")
        self.refused(three, "--cut", "node1,node1", word="two nodes")
        self.refused(three, "--minutes", "0", word="--minutes")
        self.refused(self.folder(change=lambda settings, number: settings.update({"cluster/n": number})), word="cluster/n")
        self.refused(self.folder(change=lambda settings, _: settings.update({"node/name": "one"})), word="node/name")
        self.refused(self.folder(change=lambda settings, _: settings.update({"cluster/r": 9})), word="node3.cfg:")


if __name__ == "__main__":
    harness.main()
