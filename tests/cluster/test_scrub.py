#!/usr/bin/python3
# tier: short
"""test_scrub.py - a byte rots in the middle of a large value. A start, the timer, the command and a backup each find it."""
import os

import harness
from cluster import ask
from commands import REFUSED, Ran
from harness import Node, wait_for
from test_damage import change, data, read
from test_salvage import asides

VALUE = b"".join(b"<%05d>" % number for number in range(3000))
SECONDS = 90


class Rot(harness.Case):
    options = None

    def setUp(self) -> None:
        super().setUp()
        self.one = Node(settings={"store/engine": "bdb"})
        self.addCleanup(self.one.close)
        self.assertEqual(self.one.client.op("put", key=b"large", value=VALUE)["status"], "ok")
        self.one.stop()

    def rot(self) -> None:
        content = read(data(self.one.data), 0, -1)
        change(data(self.one.data), max(content.find(b"<01500>"), content.find(b"<01501>")), lambda byte: byte ^ 1)

    def command(self, *words: str) -> Ran:
        return Ran("--node", self.one.client_endpoint, "--timeout", "10000", *words)

    def start_scrubbed(self) -> None:
        self.one.start()
        self.assertIn(b"found no damage", self.command("scrub").out)

    def wait_salvaged(self) -> None:
        wait_for(lambda: asides(self.one), "a salvage", SECONDS)
        self.one.wait_ready()

    def test_a_start(self) -> None:
        self.rot()
        self.one.launch()
        self.wait_salvaged()

    def test_the_timer(self) -> None:
        self.one.settings["store/scrub"] = 1
        self.start_scrubbed()
        self.rot()
        self.wait_salvaged()

    def test_the_command(self) -> None:
        self.start_scrubbed()
        wait_for(lambda: ask(self.one, op="status")["scrubbed"] > 0, "the time of the scrub")
        self.assertRegex(self.command("status").out, rb"last scrub \d{4}-")
        self.rot()
        ran = self.command("scrub")
        self.assertEqual(ran.status, REFUSED, ran)
        self.wait_salvaged()

    def test_the_cache_has_the_last_copy(self) -> None:
        self.start_scrubbed()
        self.assertEqual(self.one.client.op("get", key=b"large")["values"], [VALUE])
        self.rot()
        self.assertIn(b"mended 1 damaged page", self.command("scrub").out)
        self.assertEqual(self.one.restart().client.op("get", key=b"large")["values"], [VALUE])
        self.assertIn("the scrub has mended", self.one.errors())

    def test_a_backup(self) -> None:
        self.one.start().client.op("get", key=b"large")
        self.command("scrub")
        self.rot()
        copy = self.one.data + ".copy"
        ran = self.command("backup", copy)
        self.assertEqual(ran.status, REFUSED, ran)
        self.assertIn("data.db has a damaged page", ran.err)
        self.assertFalse(os.path.exists(copy))
        wait_for(lambda: "the scrub has mended" in self.one.errors(), "a scrub", SECONDS)
        self.assertEqual(self.command("backup", copy).status, 0)
        self.assertEqual(harness.run("--verify", copy)[0], 0)


if __name__ == "__main__":
    harness.main()
