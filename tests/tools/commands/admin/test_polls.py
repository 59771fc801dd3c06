#!/usr/bin/python3
# tier: release
"""test_polls.py - a command that waits for a node's long work outlasts a poll that times out, but not the node's end.

A node that is starting lists no members, and no command takes that for an answer.
"""
import signal
import subprocess
import tempfile
from pathlib import Path

import harness
from cluster import ClusterCase, ask
from commands import DONE, REFUSED, RUN_SECONDS, Ran, start
from harness import wait_for
from sharded import Sharded, shard_of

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

    def test_a_node_that_lists_no_members_has_not_left(self):
        """The node restarts during its leave, and cannot check its folder while the other member is silent."""
        nodes, process, said = self.begin_leave()
        process.send_signal(signal.SIGSTOP)  # It would end at a refused connection.
        nodes[1].kill()
        nodes[0].pause()
        nodes[1].launch()
        wait_for(lambda: (ask(nodes[1], 5, op="ping") or {}).get("status") == "ok", "the node's port", SECONDS)
        process.send_signal(signal.SIGCONT)
        wait_for(lambda: process.poll() is not None or "has not left yet" in said(), "a poll of the starting node", SECONDS)
        self.assertIsNone(process.poll(), said())
        nodes[0].resume()
        self.assertEqual(Ran("--node", nodes[0].client_endpoint, "resume", "transfers").status, DONE)
        self.assertEqual(process.wait(RUN_SECONDS), DONE, said())
        self.assertEqual([one["state"] for one in ask(nodes[1], 5, op="status")["members"] if one["name"] == "node2"], ["left"])

    def while_starting(self, cluster, *words):
        """Runs a command at the first node, whose start ends only after the command has got an empty `status`."""
        cluster[0].kill()
        cluster[1].pause()
        cluster[0].launch()
        wait_for(lambda: (ask(cluster[0], 5, op="status") or {}).get("members") == [], "the node's port", SECONDS)
        process = start("--node", cluster[0].client_endpoint, "--timeout", "30000", *words, stderr=subprocess.PIPE)
        self.addCleanup(process.kill)
        for _ in range(3):  # The node holds each `status` for a quarter of a second.
            ask(cluster[0], 5, op="status")
        cluster[1].resume()
        said = process.communicate(timeout=RUN_SECONDS)[1].decode()
        return process.returncode, said

    def test_a_command_at_a_starting_node_skips_no_shard(self):
        cluster = self.enterContext(Sharded(2, 1, n=1, r=1, w=1)).settle()
        status, said = self.while_starting(cluster, "pause", "transfers")
        self.assertIn("going on with the shard node1#2", said)  # If that shard is still starting, the command fails.
        self.assertEqual(bool(ask(shard_of(cluster[0], 2), op="status")["paused"]), status == DONE, said)

    def test_a_leave_at_a_starting_node_is_checked(self):
        cluster = self.new_cluster(2, n=2, r=1, w=2).start()
        # The warning names reads too, if the paused node still counts as down.
        self.assertRegex(self.while_starting(cluster, "leave")[1], "all writes,? are refused")

    def test_the_end_of_the_node_ends_the_wait(self):
        nodes, process, said = self.begin_leave()
        nodes[1].kill()
        self.assertEqual(process.wait(SECONDS / 2), REFUSED, said())


if __name__ == "__main__":
    harness.main()
