#!/usr/bin/python3
# queue: patient
"""test_formats.py - this version opens the folders, exports and backups of former ones, and serves what they held.

tests/formats/README.md describes the recorded files. `make formats` makes them for a new version, by this program with
RECORD=FOLDER. CONTRIBUTING.md says what to do when a test here fails.
"""
import copy
import glob
import itertools
import json
import os
import pathlib
import tarfile
import tempfile

import harness
import samples
from cluster import Cluster, ClusterCase
from commands import REFUSED, Ran
from following import Follower
from harness import wait_for
from redis_gateway import RedisGateway
from secure import Secure, TokenClient, new_secret
from sharded import Sharded, folders
from sources import SOURCE
from test_fold import FOLD, FOLDED_SECONDS, PLAN

GRACE = {"delete/grace": 10**9}  # no tombstone is too old
PLAIN = {"nodes": dict.fromkeys(("node1", "node2", "node3"), "default"), "first_n": 3, "copies": 3}
# By subfolder: the nodes with their regions, the founder's n, the copies of a key in the end, and the changes that lead there.
# The last node is `killed`, or a whole region, so that the other one has outboxes.
LAYOUTS = {
    "": PLAIN,
    "replicas": {**PLAIN, "first_n": 1, "copies": 2, "changes": ["3", "2"]},
    "regions": {"nodes": {name: name[:2] for name in ("eu1", "eu2", "eu3", "us1", "us2")}, "first_n": 3, "copies": 4,
                "changes": ["eu=3 us=2", "eu=2 us=2", "--deciding eu"], "killed": 2},
}
EXPORTS = {".export": (), ".jsonl": ("--json-lines",), ".csv": ("--csv",)}
EXTENTS_TAG, EVENT_TAG = bytes.fromhex("c1657874"), b"CWev"
USERS = {"shop": (), "carts": ("--prefix", "secure-c", "--read-only"), "removed": ()}
SHARDS = (3, 1, 2)
UNDONE = "undone"  # The keys of this note are in the backup. Then a delete saves them in an undo folder.
SECONDS = 60
PURGE_SECONDS = 300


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


def new_secure():
    return Secure(2, durability="batch", settings={**GRACE, "conflict/policy": "last-write-wins"})


def new_sharded(shards):
    return Sharded(*shards, partitions=8, durability="batch", settings={**GRACE, "store/cache": "8MB", "request/timeout": 20000})


def write_archive(path, sources):
    """`sources`: the path of each folder, by its name in the archive."""
    with tarfile.open(path, "w:xz") as archive:
        for name, folder in sources.items():
            archive.add(folder, name)


def write_nodes(path, cluster):
    """The data folders of a stopped cluster, without the events that name a path of this machine."""
    for node in cluster.nodes:
        for file in pathlib.Path(node.data).glob("**/timeline/*"):
            events = file.read_bytes().split(EVENT_TAG)
            file.write_bytes(EVENT_TAG.join(event for event in events if node.folder.encode() not in event))
    write_archive(path, {node.name: node.data for node in cluster.nodes})


def write_json(path, description):
    pathlib.Path(path).write_text(json.dumps(description, indent=1) + "\n", encoding="utf-8")


def record_folds(cluster, made):
    """A folded count, and one with the plan of a fold. This takes three purges, a minute apart."""
    def has_shares(key, count):
        """A busy node has another owner mint its add. So each node adds again, without changing the sum."""
        for node, amount in itertools.product(cluster.nodes, (1, -1)):
            samples.Samples(node.client).do("add", key, amount=amount)
        return len(made.flags(key)) >= count

    def add_shares(key, flags, settings):
        for life in range(1, 5):
            for node in cluster.nodes:
                samples.Samples(node.client).do("add", key)
            wait_for(lambda: has_shares(key, life * len(cluster.nodes)), "a share of each process", SECONDS, 0.2)
            cluster.stop()
            for node in cluster.nodes:
                node.settings.update(settings)
            cluster.start()
        wait_for(lambda: flags in made.flags(key), "flags %d of %s" % (flags, key), FOLDED_SECONDS, 0.5)
        made.held["counts"][key] = 4 * len(cluster.nodes)

    for node in cluster.nodes:
        node.wait_ready()
    add_shares("folded", FOLD, {"delete/grace": 1})
    add_shares("planned", PLAN, GRACE)


def record_backup(folder, cluster, made):
    """A continuous backup with a merged file, a gap and two moments after it; and an undo folder."""
    def note_moment():
        moments.append({"at": follower.moment(), **copy.deepcopy(made.held)})

    moments = []
    with Follower(cluster.nodes, "--keep", "2s") as follower:
        wait_for(lambda: set(follower.files("000000000001-*")) - set(follower.files("*-000000000001")), "a merged file", SECONDS)
        follower.kill()
        follower.words = [word for word in follower.words if word not in ("--keep", "2s")]
        follower.launch()
        note_moment()
        made.change("first")
        made.fill(UNDONE)
        note_moment()
        follower.kill()
        undo = follower.new_folder()
        command(cluster[0], "delete", "--prefix", UNDONE, "--yes", "--undo", undo)
        made.held.update(samples.select(made.held, lambda key: not key.startswith(UNDONE)))
        write_archive(os.path.join(folder, "backup.tar.xz"), {"backup": follower.path, "undo": undo})
        verified = json.loads(command(cluster[0], "import", str(follower.path), "--verify", "--json"))
    write_json(os.path.join(folder, "backup.json"), {"verified": verified, "moments": moments})


def record_redis(cluster, made):
    case = harness.Case()
    try:
        made.redis(RedisGateway(case, cluster.nodes).connect())
    finally:
        assert case.doCleanups()


def record_secure(folder):
    """Two nodes with a secret and last-write-wins. One user has two tokens, and one was removed."""
    with new_secure() as cluster:
        cluster.give(new_secret())
        cluster.up()
        tokens = {name: cluster.must("user", "add", name, *options) for name, options in USERS.items()}
        tokens["rotated"] = cluster.must("user", "rotate", "shop")
        cluster.must("user", "remove", "removed")
        made = samples.Samples(TokenClient(cluster[0].client_endpoint, tokens["shop"]), latest=True)
        for part in made.values, made.fields, made.counts, made.ends:
            part("secure-")
        made.client.close()
        users = json.loads(cluster.must("user", "list", "--json"))
        cluster.stop()
        write_nodes(os.path.join(folder, "secure.tar.xz"), cluster)
    write_json(os.path.join(folder, "secure.json"), {"secret": cluster.secret, "tokens": tokens, "users": users, **made.held})


def record_shards(folder):
    """Three machines with unequal shards. The last one is killed, and misses the last keys."""
    with new_sharded(SHARDS) as cluster:
        cluster.settle()[0].wait_ready()
        made = samples.Samples(cluster[0].client)
        made.fill("all")
        cluster.wait_equal(samples.keys(made.held))
        slots = cluster.slots()
        cluster.kill(cluster[-1:])
        cluster.wait_down(cluster[-1])
        made.fill("missed", majority=False)
        cluster.stop()
        write_nodes(os.path.join(folder, "shards.tar.xz"), cluster)
    write_json(os.path.join(folder, "shards.json"), {"shards": SHARDS, "slots": slots, **made.held})


def is_balanced(node):
    slots = [member["slots"] for member in node.client.request({"op": "status"})["members"]]
    return 3 * min(slots) >= 2 * max(slots) - 3


def record(folder, layout):
    """Writes what this build's nodes leave behind. The last keys are written after a kill, and leave hints."""
    os.makedirs(folder, exist_ok=True)
    with new_cluster(layout).start() as cluster:
        first = cluster[0]
        first.wait_ready()
        made = samples.Samples(first.client)
        if layout is PLAIN:
            made.put("brief", b"anna", ttl=1)
            record_folds(cluster, made)
            wait_for(lambda: not any(one["bytes"] or one["tombstone"] for one in made.do("inspect", "brief")["replicas"]),
                     "a purge by age", PURGE_SECONDS, 1)
        made.fill("first")
        if layout is PLAIN:
            made.wide("over-1000", 1001)
            record_redis(cluster, made)
            record_backup(folder, cluster, made)
            command(first, "scrub")
        for change in layout.get("changes", ()):
            command(first, "replicas", *change.split())
        wait_for(lambda: is_balanced(first), "enough slots at the last node, which is to get hints", 120)
        made.fill("all")
        made.do("add", "read", amount=1000)
        made.held["contexts"]["read"] = made.do("get", "read")["context"].hex()
        made.do("add", "read")
        made.held["counts"]["read"] = 1001
        cluster.wait_equal(samples.keys(made.held))
        cluster.wait_drained()  # The hints that a killed node keeps would not be counted.
        killed = cluster[-layout.get("killed", 1):]
        cluster.kill(killed)
        for node in killed:
            cluster.wait_down(node)
        made.fill("hinted", majority=False)
        for ending, options in EXPORTS.items():
            if layout is PLAIN or not options:
                command(first, "export", *options, os.path.join(folder, "cluster" + ending))
        hints, replicas = cluster.hints(), json.loads(command(first, "replicas", "--json"))
        assert hints >= 5, hints
        cluster.stop()
        if layout is PLAIN:  # a node of the others lacks keys
            exported = harness.run("--export", os.path.join(folder, "node.export"), "--config", first.config)
            assert exported[0] == 0, exported
        assert EXTENTS_TAG in pathlib.Path(first.data, "data.db").read_bytes()
        write_nodes(os.path.join(folder, "data.tar.xz"), cluster)
    write_json(os.path.join(folder, "data.json"), {"layout": layout, "replicas": replicas, "hints": hints, "summary": True, **made.held})


def recorded(name):
    """The recorded files of this name, of the first and the last version. FORMATS names another one: each takes minutes."""
    versions = sorted(glob.glob(os.path.join(SOURCE, "tests/formats/[0-9]*")),
                      key=lambda path: [int(part) for part in os.path.basename(path).split(".")])
    wanted = os.environ.get("FORMATS")
    versions = [version for version in versions if os.path.basename(version) == wanted] if wanted else [versions[0], versions[-1]]
    found = [file for version in versions for file in sorted(glob.glob(os.path.join(version, "**", name), recursive=True))]
    assert found or (wanted and versions), name  # An older version lacks some kinds of files.
    return found


def read_json(folder, name):
    return json.loads(pathlib.Path(folder, name).read_text(encoding="utf-8"))


def described(folder):
    return {"layout": PLAIN, **read_json(folder, "data.json")}


def extract(path, targets):
    """Undoes write_archive."""
    with tarfile.open(path) as archive:
        for member in archive.getmembers():
            name, _, member.name = member.name.partition("/")
            if member.name and name in targets:
                archive.extract(member, targets[name])


def extracted(case, folder):
    """A cluster with the recorded data folders, not started."""
    cluster = new_cluster(described(folder)["layout"])
    case.addCleanup(cluster.close)
    extract(os.path.join(folder, "data.tar.xz"), {node.name: node.data for node in cluster.nodes})
    return cluster


class Formats(ClusterCase):
    def expect(self, node, held):
        self.client = self.client_of(node)
        samples.expect(self, held)
        if "redis" in held:
            samples.expect_redis(self, held, RedisGateway(self, [node]).connect())

    def check_earlier_requests(self, held):
        """Clients go on with the contexts, put_ids and tags that the former version knew."""
        for key, context in held.get("contexts", {}).items():  # a client had read the count before its last add
            self.delete(key, bytes.fromhex(context))
            self.assertEqual(self.ok("get", key=key)["count"], 1)
        for key, put in held.get("resent", {}).items():
            self.put(key, b"anna", again=True, **{**put, "put_id": bytes.fromhex(put["put_id"])})
        samples.expect(self, samples.select(held, lambda key: key in held.get("resent", {})))
        samples.expect_revisions(self, held)
        for key, last in held.get("decided", {}).items():
            reply = self.ok("put", key=key, value=b"next", if_unchanged=bytes.fromhex(last["tag"]))
            self.assertGreater(reply["revision"], last["revision"])

    def check(self, folder):
        """The whole stopped cluster starts one node after another, serves what it held, and takes each kind of write."""
        held, cluster = described(folder), extracted(self, folder)
        for node in cluster.nodes:
            node.launch()
            if "changes" not in held["layout"]:  # This takes seconds for each node, so once for each version is enough.
                wait_for(lambda: all(cluster.reach(node).get(one.name) for one in cluster.live()), node.name + " to start", SECONDS)
        cluster.wait_ready()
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
                self.assertIn("the data directory's summary has", node.errors())
                self.assertNotIn("counting the keys", node.errors())
        if "replicas" in held:
            found = json.loads(command(cluster[0], "replicas", "--json"))
            self.assertEqual({name: found.get(name) for name in held["replicas"]}, held["replicas"])
        self.expect(cluster[0], held)
        self.check_earlier_requests(held)
        made = samples.Samples(self.client)
        made.fill("upgraded")
        self.expect(cluster[-1], made.held)
        cluster.stop()

    def test_folders_of_former_versions(self):
        for archive in recorded("data.tar.xz"):
            with self.subTest(archive=archive):
                self.check(os.path.dirname(archive))

    def test_shards_of_former_versions(self):
        for archive in recorded("shards.tar.xz"):
            held = read_json(os.path.dirname(archive), "shards.json")
            with self.subTest(archive=archive), new_sharded(held["shards"]) as cluster:
                extract(archive, {node.name: node.data for node in cluster.nodes})
                cluster.settle().wait_equal(samples.keys(held), SECONDS)
                self.assertEqual(cluster.slots(), held["slots"])
                for node, shards in zip(cluster.nodes, held["shards"]):
                    self.expect(node, held)
                    self.assertEqual((len(folders(node.data)) + 1, glob.glob(node.data + "/**/aside*", recursive=True)), (shards, []))
                self.check_earlier_requests(held)
                made = samples.Samples(self.client)
                made.fill("upgraded")
                self.expect(cluster[0], made.held)
                cluster.stop()

    def test_exports_of_former_versions(self):
        for ending, options in EXPORTS.items():
            for file in recorded("*" + ending):
                with self.subTest(file=file), harness.Node() as node:
                    command(node, "import", *options, file)
                    self.expect(node, described(os.path.dirname(file)))

    def test_secure_clusters_of_former_versions(self):
        for archive in recorded("secure.tar.xz"):
            with self.subTest(archive=archive), new_secure() as cluster:
                held = read_json(os.path.dirname(archive), "secure.json")
                tokens = held["tokens"]
                extract(archive, {node.name: node.data for node in cluster.nodes})
                cluster.give(held["secret"])
                cluster.up()
                self.assertEqual(json.loads(cluster.must("user", "list", "--json"))["users"],
                                 [{"uses": [{"used": None, "former": False}] * user["tokens"]} | user for user in held["users"]["users"]])
                for node, name in zip(cluster.nodes, ("shop", "rotated")):
                    self.client = TokenClient(node.client_endpoint, tokens[name])
                    self.addCleanup(self.client.close)
                    samples.expect(self, held)
                self.put("secure-two", b"latest")
                self.expect_values("secure-two", b"latest")
                self.assertEqual(cluster.must("get", "secure-count", token=tokens["carts"]), str(held["counts"]["secure-count"]))
                for name, *words in ("carts", "get", "secure-one"), ("carts", "add", "secure-count"), ("removed", "get", "secure-one"):
                    ran = cluster.run(*words, token=tokens[name])
                    self.assertEqual(ran.status, REFUSED, ran)

    def restore(self, node, backup, at, held, *others):
        """Imports a moment. The keys that only the `others` describe must be absent then."""
        undo = os.path.join(tempfile.mkdtemp(dir=node.folder), "undo")
        command(node, "import", str(backup), "--at", at, "--undo", undo)
        self.expect(node, held)
        samples.expect_absent(self, {key for other in others for key in samples.keys(other)} - set(samples.keys(held)))

    def test_continuous_backups_of_former_versions(self):
        for archive in recorded("backup.tar.xz"):
            with self.subTest(archive=archive), harness.Node() as node:
                description = read_json(os.path.dirname(archive), "backup.json")
                backup, undo = (os.path.join(node.folder, name) for name in ("backup", "undo"))
                extract(archive, {"backup": backup, "undo": undo})
                verified = json.loads(command(node, "import", backup, "--verify", "--json"))
                self.assertEqual({name: verified.get(name) for name in description["verified"]}, description["verified"])
                early, late = description["moments"]
                self.restore(node, undo, "end", samples.select(late, lambda key: key.startswith(UNDONE)), late)
                self.restore(node, backup, early["at"], early, late)
                self.restore(node, backup, late["at"], late)

    def test_a_follower_resumes_in_the_backup_of_a_former_version(self):
        """Its cluster has deleted some keys and written others since the last round."""
        for archive in recorded("backup.tar.xz"):
            with self.subTest(archive=archive), harness.Node() as node:
                folder = os.path.dirname(archive)
                cluster = extracted(self, folder).start()
                cluster.wait_drained()
                with Follower(cluster.nodes, start=False) as follower:
                    extract(archive, {"backup": follower.path})
                    follower.launch()
                    follower.catch_up()
                    follower.kill()
                    cluster.stop()
                    command(node, "import", str(follower.path), "--verify")
                    self.restore(node, follower.path, "end", described(folder), *read_json(folder, "backup.json")["moments"])


if __name__ == "__main__":
    if os.environ.get("RECORD"):
        for subfolder in LAYOUTS:
            record(os.path.join(os.environ["RECORD"], subfolder), LAYOUTS[subfolder])
        record_secure(os.environ["RECORD"])
        record_shards(os.environ["RECORD"])
    else:
        harness.main()
