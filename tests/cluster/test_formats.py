#!/usr/bin/python3
"""test_formats.py - the folders and exports of former versions are opened by this one, and serve what they held.

tests/formats/README.md describes the recorded files. `make formats` makes them for a new version, by this program with
RECORD=FOLDER. CONTRIBUTING.md says what to do when a test here fails.
"""
import glob
import json
import os
import tarfile

import msgpack

import harness
import samples
from cluster import Cluster, ClusterCase
from commands import Ran
from harness import wait_for
from sources import SOURCE
from test_fold import FOLD, FOLDED_SECONDS, PLAN

GRACE = {"delete/grace": 10**9}  # no tombstone is too old
PLAIN = {"nodes": dict.fromkeys(("node1", "node2", "node3"), "default"), "first_n": 3, "copies": 3}
# By subfolder: the nodes with their regions, the founder's n, the copies of a key in the end, and the changes that lead there.
LAYOUTS = {
    "": PLAIN,
    "replicas": {**PLAIN, "first_n": 1, "copies": 2, "changes": ["3", "2"]},
    "regions": {"nodes": {name: name[:2] for name in ("eu1", "eu2", "eu3", "us1", "us2")}, "first_n": 3, "copies": 4,
                "changes": ["eu=3 us=2", "eu=2 us=2"]},
}
EXPORTS = {".export": (), ".jsonl": ("--json-lines",), ".csv": ("--csv",)}


def new_cluster(layout):
    n = layout["first_n"]
    cluster = Cluster(0, start=False, n=n, r=(n + 1) // 2, w=n // 2 + 1, partitions=8, durability="batch",
                      settings={**GRACE, "log/level": "info", "request/timeout": 20000})
    for name, region in layout["nodes"].items():
        cluster.add(name=name, settings={"node/region": region})
    cluster.set_seeds()
    cluster.options["n"] = layout["copies"]
    return cluster


def command(node, *arguments):
    ran = Ran("--node", node.client_endpoint, "--timeout", "20000", *arguments)
    assert ran.status == 0, ran
    return ran.out


def record_folds(cluster, made):
    """A folded count, and one with the plan of a fold. This takes three purges, a minute apart."""
    def add_shares(key, flags, settings):
        for _ in range(4):
            for node in cluster.nodes:
                samples.Samples(node.client).do("add", key)
            cluster.stop()
            for node in cluster.nodes:
                node.settings.update(settings)
            cluster.start()
        wait_for(lambda: flags in [version[3] for version in msgpack.unpackb(made.do("get", key, whole=True)["object"])[1]],
                 "flags %d of %s" % (flags, key), FOLDED_SECONDS, 0.5)
        made.held["counts"][key] = 4 * len(cluster.nodes)

    for node in cluster.nodes:
        node.wait_ready()
    add_shares("folded", FOLD, {"delete/grace": 1})
    add_shares("planned", PLAN, GRACE)


def record(folder, layout):
    """Writes what this build's nodes leave behind. The last node is killed before the second half of the keys."""
    os.makedirs(folder, exist_ok=True)
    with new_cluster(layout).start() as cluster:
        first = cluster[0]
        first.wait_ready()
        made = samples.Samples(first.client)
        if layout is PLAIN:
            record_folds(cluster, made)
        made.fill("first")
        for change in layout.get("changes", ()):
            command(first, "replicas", *change.split())
        made.fill("all")
        made.do("add", "read", amount=1000)
        made.held["contexts"]["read"] = made.do("get", "read")["context"].hex()
        made.do("add", "read")
        made.held["counts"]["read"] = 1001
        cluster.wait_equal(samples.keys(made.held))
        cluster.kill([cluster[-1]])
        cluster.wait_down(cluster[-1])
        made.fill("hinted")
        for ending, options in EXPORTS.items():
            if layout is PLAIN or not options:
                command(first, "export", *options, os.path.join(folder, "cluster" + ending))
        hints, replicas = cluster.hints(), json.loads(command(first, "replicas", "--json"))
        assert hints >= 5, hints
        cluster.stop()
        if layout is PLAIN:  # a node of the others lacks keys
            exported = harness.run("--export", os.path.join(folder, "node.export"), "--config", first.config)
            assert exported[0] == 0, exported
        with tarfile.open(os.path.join(folder, "data.tar.xz"), "w:xz") as archive:
            for node in cluster.nodes:
                archive.add(node.data, node.name)
    with open(os.path.join(folder, "data.json"), "w", encoding="utf-8") as file:
        json.dump({"layout": layout, "replicas": replicas, "hints": hints, "summary": True, **made.held}, file, indent=1)
        file.write("\n")


def recorded(name):
    """The recorded files of this name, of all versions."""
    found = sorted(glob.glob(os.path.join(SOURCE, "tests/formats/**", name), recursive=True))
    assert found, name
    return found


def described(folder):
    with open(os.path.join(folder, "data.json"), encoding="utf-8") as file:
        return {"layout": PLAIN, **json.load(file)}


def extracted(case, folder):
    """A cluster with the recorded data folders, not started."""
    cluster = new_cluster(described(folder)["layout"])
    case.addCleanup(cluster.close)
    with tarfile.open(os.path.join(folder, "data.tar.xz")) as archive:
        for node in cluster.nodes:
            for member in archive.getmembers():
                if member.name.startswith(node.name + "/"):
                    member.name = member.name[len(node.name) + 1:]
                    archive.extract(member, node.data)
    return cluster


class Formats(ClusterCase):
    def check(self, folder):
        held = described(folder)
        cluster = extracted(self, folder).start()
        cluster.wait_drained()
        cluster.wait_equal(samples.keys(held))
        clients = [self.client_of(node) for node in cluster.nodes]

        def delivered():
            """Without the new hints that a relay has kept for a neighbour that started later."""
            return sum(stats["hints_delivered"] - stats["hints_stored"] for stats in (client.op("stats") for client in clients))
        harness.wait_for(lambda: delivered() == held["hints"], "the delivery of exactly the recorded hints", 60)
        for node in cluster.nodes:
            self.client = self.client_of(node)
            samples.expect(self, held)
            for key, values in held["keys"].items():
                self.assertEqual({one["tombstone"] for one in self.ok("inspect", key=key)["replicas"]}, {not values})
            self.assertNotIn("aside", " ".join(os.listdir(node.data)), "it was opened, and not rebuilt from others")
            if held.get("summary"):
                self.assertIn("the folder's summary has", node.errors())
                self.assertNotIn("counting the keys", node.errors())
        if "replicas" in held:
            found = json.loads(command(cluster[0], "replicas", "--json"))
            self.assertEqual({name: found.get(name) for name in held["replicas"]}, held["replicas"])
        for key, context in held.get("contexts", {}).items():  # a client had read the count before its last add
            self.delete(key, bytes.fromhex(context))
            self.assertEqual(self.ok("get", key=key)["count"], 1)
        cluster.stop()

    def test_folders_of_former_versions(self):
        for archive in recorded("data.tar.xz"):
            with self.subTest(archive=archive):
                self.check(os.path.dirname(archive))

    def test_exports_of_former_versions(self):
        for ending, options in EXPORTS.items():
            for file in recorded("*" + ending):
                with self.subTest(file=file), harness.Node() as node:
                    command(node, "import", *options, file)
                    self.client = node.client
                    samples.expect(self, described(os.path.dirname(file)))


if __name__ == "__main__":
    if os.environ.get("RECORD"):
        for subfolder in LAYOUTS:
            record(os.path.join(os.environ["RECORD"], subfolder), LAYOUTS[subfolder])
    else:
        harness.main()
