#!/usr/bin/python3
"""test_polls.py - a command that waits for a node's long work outlasts a poll that times out, but not the node's end."""
import tempfile
from pathlib import Path

import harness
from cluster import ClusterCase
from commands import DONE, REFUSED, RUN_SECONDS, Ran, start
from harness import wait_for

SECONDS = 60


class Polls(ClusterCase):
    def begin(self, node, *words):
        """Returns the command's process, and a function for what it has said."""
        log = self.enterContext(tempfile.NamedTemporaryFile())
        process = start("--node", node.client_endpoint, "--timeout", "2000", *words, stderr=log)
        self.addCleanup(process.communicate)
        self.addCleanup(process.kill)
        return process, Path(log.name).read_text

    def silence(self, node, process, said):
        """Pauses the node until a poll has failed. Returns false if the command has ended before. It must succeed."""
        node.pause()
        wait_for(lambda: process.poll() is not None or "still waiting" in said(), "a poll to fail", SECONDS)
        node.resume()
        self.assertIn(process.poll(), (None, DONE), said())
        return "still waiting" in said()

    def meets_silence(self, node, command):
        process, said = self.begin(node, command)
        wait_for(lambda: "waiting for the node" in said(), "the first answer", SECONDS, pause=0.002)
        met = self.silence(node, process, said)
        self.assertEqual(process.wait(RUN_SECONDS), DONE, said())
        return met

    def test_compact_and_scrub(self):
        nodes = self.new_cluster(1).start()
        for command in "compact", "scrub":
            wait_for(lambda: self.meets_silence(nodes[0], command), "a pause during " + command, SECONDS)

    def begin_leave(self):
        """The leave cannot end, because transfers are paused."""
        nodes = self.new_cluster(2, n=1, r=1, w=1).start()
        self.assertEqual(Ran("--node", nodes[0].client_endpoint, "spread").status, DONE)
        for node in nodes:
            self.assertEqual(Ran("--node", node.client_endpoint, "pause", "transfers").status, DONE)
        process, said = self.begin(nodes[1], "leave")
        wait_for(lambda: b"leaving" in Ran("--node", nodes[0].client_endpoint, "status").out, "the leave to begin", SECONDS)
        return nodes, process, said

    def test_leave(self):
        nodes, process, said = self.begin_leave()
        self.assertTrue(self.silence(nodes[1], process, said))
        for node in nodes:
            self.assertEqual(Ran("--node", node.client_endpoint, "resume", "transfers").status, DONE)
        self.assertEqual(process.wait(RUN_SECONDS), DONE, said())

    def test_the_end_of_the_node_ends_the_wait(self):
        nodes, process, said = self.begin_leave()
        nodes[1].kill()
        self.assertEqual(process.wait(SECONDS / 2), REFUSED, said())


if __name__ == "__main__":
    harness.main()
