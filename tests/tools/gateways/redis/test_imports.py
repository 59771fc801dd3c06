#!/usr/bin/python3
"""test_imports.py - an import counts each INCR once."""
import os
import shutil
import tempfile

import harness
from cluster import ClusterCase
from commands import DONE, Ran
from redis_gateway import RedisGateway


class Imports(ClusterCase):
    def setUp(self):
        super().setUp()
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = folder.name

    def begin(self, *options):
        cluster = self.new_cluster(1)
        cluster.start()
        return cluster, RedisGateway(self, cluster.nodes, *options).connect()

    def move(self, cluster, command, name, *options):
        ran = Ran("--node", cluster[0].client_endpoint, command, *options, os.path.join(self.folder, name))
        self.assertEqual(ran.status, DONE, ran)

    def count(self, wire, times):
        return [wire("INCR", "k") for _ in range(times)][-1]

    def test_an_old_export_does_not_lower_a_sum(self):
        cluster, wire = self.begin()
        wire("SET", "k", 100)
        self.count(wire, 5)
        self.move(cluster, "export", "first")
        self.count(wire, 5)
        self.move(cluster, "import", "first")
        self.assertEqual(self.count(wire, 1), 111)

    def test_increments_on_top_of_a_value(self):
        self.expect_merged_increments()

    def test_relaxed_increments_on_top_of_a_value(self):
        self.expect_merged_increments("--relaxed", "k")

    def expect_merged_increments(self, *options):
        cluster, wire = self.begin(*options)
        wire("SET", "k", 100)
        for name in ("first", "second"):
            self.count(wire, 5)
            self.move(cluster, "export", name)
        self.move(cluster, "import", "first")
        self.assertEqual(wire("GET", "k"), b"110")

        other, wire = self.begin(*options)
        self.move(other, "import", "first")
        self.assertEqual(self.count(wire, 1), 106)
        for arguments in (["second", "--merge"], ["first"]):
            self.move(other, "import", *arguments)
            self.assertEqual(wire("GET", "k"), b"111")

    def test_increments_on_an_old_copy_of_the_folder(self):
        cluster, wire = self.begin()
        data, copy = cluster[0].data, os.path.join(self.folder, "copy")
        self.count(wire, 5)
        cluster.stop()
        shutil.copytree(data, copy)
        cluster.start()
        self.count(RedisGateway(self, cluster.nodes).connect(), 100)
        self.move(cluster, "export", "lost")
        cluster.stop()
        shutil.rmtree(data)
        shutil.copytree(copy, data)
        cluster.start()
        wire = RedisGateway(self, cluster.nodes).connect()
        self.assertEqual(self.count(wire, 1), 6)
        for _ in range(2):
            self.move(cluster, "import", "lost")
            self.assertEqual(wire("GET", "k"), b"106")


if __name__ == "__main__":
    harness.main()
