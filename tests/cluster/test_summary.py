#!/usr/bin/python3
# tier: short
"""test_summary.py - a start takes its counts from the summary (docs/operate/operations.md, Startup time), and reads no record for them."""
import os
import shutil

import harness
from data_folders import verify
from harness import Node, wait_for

KEYS = 600
FROM_SUMMARY = "the data directory's summary has %d keys"


def fill(node, first, count):
    for number in range(first, first + count):
        node.client.send({"op": "put", "key": b"key%d" % number, "value": b"v" * 1000})
        if number % 50 == 49:
            assert all(node.client.receive()["status"] == "ok" for _ in range(50))


class Summary(harness.Case):
    options = None

    def setUp(self):
        super().setUp()
        self.one = Node(settings={"store/engine": "bdb", "log/level": "info"})
        self.addCleanup(self.one.close)
        fill(self.one, 0, KEYS)

    def logged(self, text):
        wait_for(lambda: text in self.one.errors(), "the line %r" % text)

    def test_no_page_of_the_data_is_needed(self):
        """After a kill and after a stop. At last only the two first pages of data.db can be read."""
        node = self.one
        node.kill()
        node.start()
        self.assertRegex(node.errors(), "replaying its log .*: 0 % of")
        self.logged(FROM_SUMMARY % KEYS)
        self.assertEqual(node.client.op("status")["keys"], KEYS)
        fill(node, KEYS, 50)
        node.stop()
        self.assertNotIn("counting the keys", node.errors())
        self.assertNotIn("checksums differed", node.errors())
        path = os.path.join(node.data, "data.db")
        with open(path, "r+b") as file:
            file.seek(2 * 4096)
            file.write(b"\xff" * (os.path.getsize(path) - 2 * 4096))
        node.launch()
        self.assertEqual(node.wait_end(), 1, "the check finds the damage")
        self.assertIn(FROM_SUMMARY % (KEYS + 50), node.errors())

    def test_a_salvaged_store_is_counted_once(self):
        node = self.one
        node.stop()
        self.assertEqual(harness.run("--salvage", "--config", node.config)[0], 0)
        node.start()
        self.logged("counted %d keys" % KEYS)
        self.assertRegex(node.errors(), r"counting the keys, .*: \d+ % done")
        self.assertNotIn("summary has", node.errors())
        fill(node, KEYS, 50)
        node.restart()
        self.logged(FROM_SUMMARY % (KEYS + 50))

    def test_a_wrong_summary_is_found_and_corrected(self):
        """data.db is replaced by an older one, behind the summary's back."""
        node = self.one
        node.stop()
        path, older = os.path.join(node.data, "data.db"), os.path.join(node.folder, "older.db")
        shutil.copy(path, older)
        node.start()
        fill(node, KEYS, 50)
        node.restart()
        node.stop()
        shutil.copy(older, path)
        status, said = verify(node.data)
        self.assertEqual(status, 1)
        self.assertIn("checksums differ", said)
        node.start()
        self.logged("checksums differed from the records")
        wait_for(lambda: node.client.op("status")["keys"] == KEYS, "the right count")
        node.stop()
        self.assertEqual(verify(node.data)[0], 0)


if __name__ == "__main__":
    harness.main()
