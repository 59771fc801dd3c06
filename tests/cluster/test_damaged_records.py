#!/usr/bin/python3
"""test_damaged_records.py - single records that cannot be read, as when a bit of memory falls over before a page is written: where no
other node has a copy their keys answer with an error until they are written anew or deleted, and keep nothing else back:
no export, no move to another node, no leave.

Environment: CARTWHEEL_BUILD is the folder of the programs.
"""
import os

import harness
from cluster import ClusterCase, ask, seeds_all
from commands import REFUSED, Ran
from data_folders import verify, wound
from export_files import archive, record, write_export
from harness import Node, wait_for


class Alone(harness.Case):
    options = None
    padding = b""

    def setUp(self):
        super().setUp()
        self.one = Node()
        self.addCleanup(self.one.close)
        for key in "abc":
            self.assertEqual(self.one.client.op("put", key=key.encode(), value=b"value " + key.encode() + self.padding)["status"], "ok")
        self.assertEqual(wound(self.one, "data", "b"), 1)

    def status(self, op, **fields):
        return self.one.client.op(op, key=b"b", **fields)["status"]

    def test_it_is_written_anew(self):
        self.one.start()
        for _ in range(2):
            reply = self.one.client.op("get", key=b"b")
            self.assertEqual(reply["status"], "internal", reply)
            self.assertIn("write it again, or delete it", reply["message"])
            self.one.restart()
        self.assertEqual(self.status("put", value=b"anew"), "ok")
        self.assertEqual(self.one.client.op("get", key=b"b")["values"], [b"anew"])

    def test_it_is_deleted(self):
        self.one.start()
        self.assertEqual(self.status("delete", context=b""), "ok")
        self.assertEqual(self.status("get"), "not_found")

    def test_by_the_command_line(self):
        self.one.start()
        ran = Ran("--node", self.one.client_endpoint, "put", "b", "anew")
        self.assertEqual(ran.status, 0, ran)
        wound(self.one, "data", "b")
        self.one.start()
        ran = Ran("--node", self.one.client_endpoint, "delete", "b")
        self.assertEqual(ran.status, 0, ran)
        self.assertEqual(self.status("get"), "not_found")

    def test_an_older_export_has_it(self):
        self.one.start()
        path = os.path.join(self.one.folder, "older")
        write_export(path, record(b"b", (b"", b"older"), (b"", 7)))
        ran = Ran("--node", self.one.client_endpoint, "import", path)
        self.assertEqual(ran.status, 0, ran)
        reply = self.one.client.op("get", key=b"b")
        self.assertEqual((reply["values"], reply.get("count")), ([b"older"], 7))
        self.assertEqual(self.one.client.op("inspect", key=b"b")["replicas"][0]["values"], 2, "the mark of the damage is gone")

    def check_export(self, status, said, path):
        """The other keys are in a file beside the one that was asked for, which is as it was."""
        self.assertEqual(status, REFUSED, said)
        self.assertIn(".part", said)
        self.assertRegex(said, r"\bb\b.* damaged")
        with open(path, "rb") as file:
            self.assertEqual(file.read(), b"of yesterday")
        self.assertEqual(archive(path + ".part"), {b"a": [b"value a" + self.padding], b"c": [b"value c" + self.padding]})

    def test_an_export_has_the_others(self):
        path = os.path.join(self.one.folder, "export")
        with open(path, "wb") as file:
            file.write(b"of yesterday")
        status, _, said = harness.run("--export", path, "--config", self.one.config)
        self.check_export(status, said, path)
        os.unlink(path + ".part")
        self.one.start()
        ran = Ran("--node", self.one.client_endpoint, "export", path)
        self.assertEqual(ran.status, REFUSED, ran)
        self.check_export(ran.status, ran.err, path)
        self.one.stop()
        os.unlink(path + ".part")
        status, _, said = harness.run("--export", path, "--config", self.one.config)  # what stands in its place is no value
        self.check_export(status, said, path)

    def test_a_check_reads_on(self):
        status, said = verify(self.one.data)
        self.assertNotEqual(status, 0)
        self.assertIn("a record in data.db is damaged", said)
        self.assertIn("keys whole: 2", said)


class AloneInCells(Alone):
    """The same with values that the store keeps in cells."""
    padding = b"." * 1000


class Moves(ClusterCase):
    def test_a_node_leaves_with_it(self):
        """What cannot be read goes along as that: the key is an error at its next owner too, and never "not found"."""
        keys = [b"key%d" % number for number in range(60)]
        cluster = self.new_cluster(2, seeds=seeds_all, n=1, r=1, w=1, partitions=16, durability="batch")
        cluster.start()
        for key in keys:
            self.assertEqual(self.client_of(cluster[0]).op("put", key=key, value=key)["status"], "ok")
        damaged = wound(cluster[0], "data")
        self.assertGreater(damaged, 0)
        cluster[0].start()
        cluster.wait_ready()
        self.assertEqual(ask(cluster[0], seconds=10, op="leave")["status"], "ok")
        wait_for(lambda: [member["name"] for member in ask(cluster[1], op="status")["members"]
                          if member["state"] in ("up", "leaving")] == ["node2"], "node1 to have left", seconds=60)
        statuses = [ask(cluster[1], op="get", key=key)["status"] for key in keys]
        self.assertEqual(statuses.count("internal"), damaged, statuses)
        self.assertEqual(statuses.count("ok"), len(keys) - damaged, statuses)
        cluster.stop()

    def test_damaged_hints_go(self):
        """They are no use to anybody, and a node that holds hints cannot leave."""
        cluster = self.new_cluster(3, seeds=seeds_all, n=2, r=1, w=1, partitions=16, durability="batch")
        cluster.start()
        cluster.kill([cluster[2]])
        cluster.wait_down(cluster[2])
        keys = [b"key%d" % number for number in range(40)]
        for key in keys:
            self.assertEqual(ask(cluster[0], seconds=10, op="put", key=key, value=key)["status"], "ok")
        self.assertGreater(wound(cluster[0], "hints"), 0)
        cluster[0].start()
        cluster[2].start()
        cluster.wait_ready()
        wait_for(lambda: cluster.hints() == 0, "no hints to be left", seconds=90)
        for key in keys:
            self.assertEqual(ask(cluster[1], seconds=10, op="get", key=key, r=2)["values"], [key])
        cluster.stop()


if __name__ == "__main__":
    harness.main()
