#!/usr/bin/python3
"""test_formats.py - the folders of former versions are opened by this one, and serve what they held.

tests/formats/VERSION/data.tar.xz has the data folders of a cluster of three: two were stopped, and the third had been killed
before, so that the others hold hints for it and its log has to be recovered. From 0.4.0 on, cluster.export and node.export are
exports of that cluster and of one folder. data.json says what was in them. `make formats` makes all of these for a new version, by
this program with RECORD=FOLDER. CONTRIBUTING.md says what to do when a test here fails.
"""
import glob
import json
import os
import tarfile
import time

import harness
from cluster import Cluster, ClusterCase
from test_cli import Ran

SOURCE = os.environ.get("CARTWHEEL_SOURCE") or os.path.join(os.path.dirname(os.path.abspath(__file__)), "../..")
SHAPE = {"partitions": 8, "durability": "batch", "settings": {"delete/grace": 10**9}}  # no tombstone is too old
TTL_SECONDS = 315360000  # the longest


def record(folder):
    """Writes what this build's nodes leave behind."""
    held, sizes, fields, counts, ends = {}, {}, {}, {}, {}
    with Cluster(3, **SHAPE) as cluster:
        client = harness.Client(cluster[0].client_endpoint)

        def put(key, value, **fields):
            reply = client.op("put", key=key, value=value, w=2, **fields)
            assert reply["status"] == "ok", reply
            return reply["context"]

        def fill(note):
            """One value, two siblings, one that replaced another, none after a delete, an empty one."""
            put(note + "-one", b"value")
            put(note + "-two", b"left")
            put(note + "-two", b"right")
            put(note + "-new", b"new", context=put(note + "-new", b"old"))
            gone = client.op("delete", key=note + "-gone", context=put(note + "-gone", b"gone"))
            assert gone["status"] == "ok", gone
            put(note + "-empty", b"")
            held.update({note + "-one": ["value"], note + "-two": ["left", "right"], note + "-new": ["new"],
                         note + "-gone": [], note + "-empty": [""]})

        def fill_types(note):
            """Values in a cell and in overflow pages, fields, a count, and a value that expires."""
            for size in 1000, 10000:
                sizes["%s-%d" % (note, size)] = size
                put("%s-%d" % (note, size), b"v" * size)
            for name, value in ("milk", b"1"), ("milk", b"2"), ("eggs", b"6"):
                put(note + "-fields", value, field=name)
            fields[note + "-fields"] = {"eggs": ["6"], "milk": ["1", "2"]}
            for amount in 1000, -1, 201:
                added = client.op("add", key=note + "-count", amount=amount)
                assert added["status"] == "ok", added
            counts[note + "-count"] = 1200
            ends[note + "-session"] = int(time.time()) + TTL_SECONDS
            put(note + "-session", b"anna", ttl=TTL_SECONDS)

        fill("all")
        fill_types("all")
        cluster.wait_equal([key.encode() for key in (*held, *sizes, *fields, *counts, *ends)])
        cluster.kill([cluster[2]])
        cluster.wait_down(cluster[2])
        fill("hinted")
        fill_types("hinted")
        hints = cluster.hints()
        assert hints >= 5, hints
        client.close()
        ran = Ran("--node", cluster[0].client_endpoint, "export", os.path.join(folder, "cluster.export"))
        assert ran.status == 0, ran
        cluster.stop()
        exported = harness.run("--export", os.path.join(folder, "node.export"), "--config", cluster[0].config)
        assert exported[0] == 0, exported
        with tarfile.open(os.path.join(folder, "data.tar.xz"), "w:xz") as archive:
            for node in cluster.nodes:
                archive.add(node.data, node.name)
    with open(os.path.join(folder, "data.json"), "w", encoding="utf-8") as file:
        json.dump({"hints": hints, "keys": held, "sizes": sizes, "fields": fields, "counts": counts, "ends": ends}, file, indent=1)
        file.write("\n")


def described(folder):
    with open(os.path.join(folder, "data.json"), encoding="utf-8") as file:
        return json.load(file)


def extract(folder, cluster):
    with tarfile.open(os.path.join(folder, "data.tar.xz")) as archive:
        for node in cluster.nodes:
            for member in archive.getmembers():
                if member.name.startswith(node.name + "/"):
                    member.name = member.name[len(node.name) + 1:]
                    archive.extract(member, node.data)


class Formats(ClusterCase):
    def expect_all(self, held):
        for key, values in held["keys"].items():
            self.expect_values(key.encode(), *(value.encode() for value in values))
        for key, size in held.get("sizes", {}).items():
            self.expect_values(key.encode(), b"v" * size)
        for key, fields in held.get("fields", {}).items():
            found = self.ok("get", key=key, fields=True)["fields"]
            self.assertEqual({one["name"].decode(): sorted(map(bytes.decode, one["values"])) for one in found}, fields)
        for key, count in held.get("counts", {}).items():
            self.assertEqual(self.ok("get", key=key)["count"], count)
        for key, end in held.get("ends", {}).items():
            self.expect_values(key.encode(), *[b"anna"][:time.time() < end])

    def check(self, folder):
        held = described(folder)
        cluster = self.new_cluster(3, **SHAPE)
        extract(folder, cluster)
        cluster.start()
        cluster.wait_drained()
        self.assertEqual(sum(self.client_of(node).op("stats")["hints_delivered"] for node in cluster.nodes), held["hints"])
        keys = [key.encode() for key in held["keys"]]
        cluster.wait_equal(keys)
        for node in cluster.nodes:
            self.client = self.client_of(node)
            self.expect_all(held)
            for key, values in held["keys"].items():
                self.assertEqual({one["tombstone"] for one in self.ok("inspect", key=key)["replicas"]}, {not values})
            self.assertNotIn("aside", " ".join(os.listdir(node.data)), "it was opened, and not rebuilt from others")
        cluster.stop()

    def test_folders_of_former_versions(self):
        folders = sorted(glob.glob(os.path.join(SOURCE, "tests/formats/*/")))
        self.assertTrue(folders)
        for folder in folders:
            with self.subTest(version=os.path.basename(folder.rstrip("/"))):
                self.check(folder)

    def test_exports_of_former_versions(self):
        files = sorted(glob.glob(os.path.join(SOURCE, "tests/formats/*/*.export")))
        self.assertTrue(files)
        for file in files:
            with self.subTest(file=file), harness.Node() as node:
                ran = Ran("--node", node.client_endpoint, "import", file)
                self.assertEqual(ran.status, 0, ran)
                self.client = node.client
                self.expect_all(described(os.path.dirname(file)))


if __name__ == "__main__":
    if os.environ.get("RECORD"):
        record(os.environ["RECORD"])
    else:
        harness.main()
