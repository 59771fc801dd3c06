#!/usr/bin/python3
"""test_compression.py - an operator turns store/compression on and off, and what the node says meanwhile.

With RECORD=FOLDER, this program writes the samples of tests/formats/compressed/ instead.
"""
import json
import os
import pathlib

import documents
import harness
import samples
from cluster import Cluster, ClusterCase, ask
from data_folders import verify
from documents import CLOSED, COUNT, OPEN, ZSTD, command, file_bytes, turn_off
from harness import wait_for
from sharded import Sharded
from sources import SOURCE
from test_formats import GRACE, extract, read_json, write_json, write_nodes

ALONE = {"n": 1, "r": 1, "w": 1, "partitions": 8}
RECORDED = os.path.join(SOURCE, "tests/formats/compressed")
SECONDS = 60


def record(folder):
    """One node that is killed, so that its log has compressed records too."""
    os.makedirs(folder, exist_ok=True)
    with Cluster(1, **ALONE, durability="batch", settings={**GRACE, **ZSTD}) as cluster:
        cluster[0].wait_ready()
        made = samples.Samples(cluster[0].client)
        made.fill("first")
        documents.fill(cluster, range(COUNT - 100))
        cluster[0].restart()
        documents.fill(cluster, range(COUNT - 100, COUNT))
        made.fill("logged")
        cluster.kill()
        write_nodes(os.path.join(folder, "data.tar.xz"), cluster)
    write_json(os.path.join(folder, "data.json"), made.held)


class Compression(ClusterCase):
    def notes(self, node):
        """The lines of `status` about compression, and the same in JSON. The cluster is healthy in any case."""
        text, document = command(node, "status"), json.loads(command(node, "status", "--json"))
        self.assertRegex(text, "^healthy")
        command(node, "status", "--check")
        return [line for line in text.splitlines() if line.startswith("compression:")], document.get("compressed_nodes")

    def wait_notes(self, node, nodes):
        wait_for(lambda: json.loads(command(node, "status", "--json")).get("compressed_nodes") == nodes, "the note %s" % nodes)
        wait_for(lambda: command(node, "status").startswith("healthy"), "a healthy cluster", SECONDS)
        return self.notes(node)[0]

    def test_on_and_off(self):
        cluster = self.new_cluster(1, **ALONE).start()
        node = cluster[0]
        documents.fill(cluster)
        self.assertNotIn("0.14.0", command(node, "compact") + node.errors())
        self.assertEqual(self.notes(node), ([], None))
        plain = file_bytes(node)

        node.restart(settings=ZSTD)
        self.assertIn("the way back to 0.14.0 is closed, because store/compression is zstd", node.errors())
        self.assertEqual(self.wait_notes(node, {"node1": "zstd"}),
                         ["compression: zstd on node1, so the way back to 0.14.0 is closed there"])
        self.assertIn(CLOSED, command(node, "compact"))
        self.assertLess(file_bytes(node), plain / 2)
        wait_for(lambda: ask(node, op="status")["file_bytes"] < plain / 2, "the size in the status")
        self.assertIs(ask(node, op="compact", watch=True)["compressed"], True)

        turn_off(node)
        self.assertIn("because records may still be compressed; run `cartwheel compact`", node.errors())
        self.assertRegex(self.wait_notes(node, {"node1": "none"})[0], "turned off on node1, but the way back to 0.14.0 is closed")
        self.assertIn(CLOSED, ask(node, op="compact", watch=True)["message"])
        documents.expect(self, cluster)
        self.assertIn(OPEN, command(node, "compact"))
        self.assertIn(OPEN, node.errors())
        self.assertIs(ask(node, op="compact", watch=True)["compressed"], False)
        self.assertEqual(self.wait_notes(node, None), [])
        self.assertAlmostEqual(file_bytes(node) / plain, 1, delta=0.05)
        documents.expect(self, cluster)
        cluster.stop()

    def test_each_shard_compresses_and_no_other_node_gets_the_mark(self):
        cluster = Sharded(2, 1, n=2, r=1, w=2, partitions=8)
        self.addCleanup(cluster.close)
        cluster[0].settings.update(ZSTD)
        cluster.settle()
        documents.fill(cluster, range(300))
        cluster.wait_equal(map(documents.key_of, range(300)))
        self.assertEqual(len(self.wait_notes(cluster[1], {"node1": "zstd"})), 1)
        self.assertEqual(cluster[0].errors().count("the way back to 0.14.0 is closed"), 2)
        self.assertNotIn("0.14.0", cluster[1].restart().errors())
        turn_off(cluster[0])
        cluster.settle()
        self.assertEqual(command(cluster[0], "compact").count(OPEN), 2)
        self.wait_notes(cluster[1], None)
        documents.expect(self, cluster, range(300))
        cluster.stop()

    def test_a_salvage_follows_the_setting(self):
        cluster = self.new_cluster(1, **ALONE, settings=ZSTD).start()
        node = cluster[0]
        documents.fill(cluster)
        for setting, nodes in ("zstd", {"node1": "none"}), ("none", None):
            node.stop()
            before = file_bytes(node)
            with open(os.path.join(node.data, "hints.db"), "r+b") as file:
                file.write(b"\xff" * 512)
            salvaged = harness.run("--salvage", "--config", node.config, "--set", "store/compression=" + setting, timeout=SECONDS)
            self.assertEqual(salvaged[0], 0, salvaged)
            self.assertEqual(file_bytes(node) > 2 * before, setting == "none")
            node.restart(settings={"store/compression": "none"})
            self.wait_notes(node, nodes)
            documents.expect(self, cluster)
        cluster.stop()

    def test_the_recorded_folder(self):
        cluster = self.new_cluster(1, **ALONE, settings=GRACE)
        node, held = cluster[0], read_json(RECORDED, "data.json")
        extract(os.path.join(RECORDED, "data.tar.xz"), {node.name: node.data})
        self.assertNotIn(documents.value_of(1)[:200], pathlib.Path(node.data, "data.db").read_bytes())
        self.assertEqual(verify(node.data)[0], 0)
        self.client = self.client_of(cluster.start()[0])
        for nodes in {"node1": "none"}, None:
            self.wait_notes(node, nodes)
            documents.expect(self, cluster)
            samples.expect(self, held)
            command(node, "compact")
        cluster.stop()


if __name__ == "__main__":
    if os.environ.get("RECORD"):
        record(os.environ["RECORD"])
    else:
        harness.main()
