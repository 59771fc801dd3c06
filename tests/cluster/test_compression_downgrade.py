#!/usr/bin/python3
# tier: release
"""test_compression_downgrade.py - a real build of 0.14.0 refuses each folder that may have compressed records, reads it after
the way back, and works beside nodes that compress."""
import glob
import os
import pathlib
import shutil
import subprocess
import unittest

import documents
import harness
import releases
import samples
from cluster import ClusterCase
from data_folders import wipe
from documents import COUNT, OPEN, ZSTD, command, turn_off
from harness import wait_for

OLD = releases.LAST
ALONE = {"n": 1, "r": 1, "w": 1, "partitions": 8, "durability": "batch"}
NEWER = "the data folder has keys in the format of a newer release: start that release"
SECONDS = 120


def run_old(node, *arguments):
    """Runs 0.14.0 to its end, with the node's configuration but for the setting that it does not know."""
    config = pathlib.Path(node.folder, "old.conf")
    config.write_text(harness.config_text({name: value for name, value in node.settings.items() if name not in ZSTD}))
    return subprocess.run([OLD, "--config", config, *arguments], capture_output=True, text=True, timeout=SECONDS, check=False)


@unittest.skipUnless(OLD, "the last release is not built: make last-release")
class Downgrade(ClusterCase):
    def expect_refusal(self, node, *arguments):
        asides = glob.glob(os.path.join(node.data, "aside-*"))
        done = run_old(node, *arguments)
        self.assertNotEqual(done.returncode, 0, done)
        self.assertIn(NEWER, done.stdout + done.stderr)
        self.assertEqual(glob.glob(os.path.join(node.data, "aside-*")), asides)

    def test_it_refuses_the_folder_and_changes_no_record(self):
        cluster = self.new_cluster(1, **ALONE, settings=ZSTD).start()
        node = cluster[0]
        documents.fill(cluster)
        node.kill()  # 0.14.0 recovers the log before it refuses.
        self.expect_refusal(node)
        node.start()
        backup = os.path.join(node.folder, "backup")
        command(node, "backup", backup)
        turn_off(node).stop()

        def pages():
            """Each open writes the first page of a file."""
            return pathlib.Path(node.data, "data.db").read_bytes()[4096:]
        before = pages()
        for arguments in (), ("--check",), ("--salvage",), ("--set", "node/data=" + backup):
            self.expect_refusal(node, *arguments)
        self.assertTrue(pages() == before)
        node.start()
        documents.expect(self, cluster)
        node.stop()
        wipe(node)
        shutil.copytree(backup, node.data, dirs_exist_ok=True)
        node.start()
        documents.expect(self, cluster)
        cluster.stop()

    def test_it_refuses_a_folder_that_is_in_no_cluster(self):
        """First a new folder, and then one whose salvage has lost the identity."""
        cluster = self.new_cluster(1, **ALONE, settings={**ZSTD, "cluster/bootstrap": "manual"})
        node = cluster[0]
        node.launch()
        wait_for(lambda: "the way back to 0.14.0 is closed" in node.errors(), "the mark", SECONDS)
        node.kill()
        self.expect_refusal(node)
        node.restart(settings={"cluster/bootstrap": "timeout"})
        documents.fill(cluster, range(100))
        node.stop()
        members = pathlib.Path(node.data, "members.db")
        members.write_bytes(members.read_bytes().replace(b"charter", b"bharter"))
        salvaged = harness.run("--salvage", "--config", node.config, timeout=SECONDS)
        self.assertEqual(salvaged[0], 0, salvaged)
        self.assertIn("list of members", salvaged[1] + salvaged[2])
        self.expect_refusal(node)

    def test_it_reads_all_keys_after_the_way_back(self):
        """The kill comes right after the compaction, so 0.14.0 recovers a log that has records of the compressed file."""
        for end in harness.Node.stop, harness.Node.kill:
            cluster = self.new_cluster(1, **ALONE, settings=ZSTD).start()
            node = cluster[0]
            made = samples.Samples(self.client_of(node))
            documents.fill(cluster)
            made.fill("compressed")
            node.kill()
            turn_off(node)
            made.client = self.client = self.client_of(node)
            made.change("compressed")
            self.assertIn(OPEN, command(node, "compact"))
            end(node)
            verified = subprocess.run([OLD, "--verify", node.data], capture_output=True, check=False)
            self.assertEqual(verified.returncode, 0, verified)
            node.program = OLD
            self.client = self.client_of(node.start())
            documents.expect(self, cluster)
            samples.expect(self, made.held)
            self.assertNotIn("damaged", node.errors())
            cluster.stop()

    def test_a_mixed_cluster_has_equal_digests(self):
        """The node that compresses founds the cluster, so the others get their identities from it."""
        cluster = self.new_cluster(3, settings={"request/timeout": 20000})
        compressing, plain, old = cluster.nodes
        compressing.settings.update(ZSTD)
        old.program = OLD
        cluster.start()
        made = samples.Samples(None)
        for index, node in enumerate(cluster.nodes):
            documents.fill(cluster, range(index, COUNT, 3), node)
            made.client = self.client_of(node)
            made.fill(node.name)
        for arguments in ("compact",), ("status", "--check"), ("plan", "lose", "node2"):
            done = subprocess.run([releases.command_of(OLD), "--node", compressing.client_endpoint, *arguments],
                                  capture_output=True, timeout=SECONDS, check=False)
            self.assertEqual(done.returncode, 0, done)
        self.assertNotIn("0.14.0", command(old, "compact"))
        wait_for(lambda: "compression: zstd on node1, so" in command(plain, "status"), "the note in the status")
        plain.program = OLD  # Neither of the two folders has got the mark.
        for node in old, plain:
            node.restart()
        cluster.wait_ready()
        cluster.wait_drained()
        cluster.wait_equal([*map(documents.key_of, range(COUNT)), *samples.keys(made.held)], SECONDS)
        self.assertLess(documents.file_bytes(compressing), documents.file_bytes(old) / 2)
        documents.expect(self, cluster, node=old)
        cluster.stop()


if __name__ == "__main__":
    harness.main()
