#!/usr/bin/python3
# tier: release
# queue: patient
"""test_salvage.py - damage on all owners of a key at once, and salvages that cannot finish. The nodes merge what is whole on
their disks, or wait and name the commands that do. They never begin an empty cluster over data that they have set aside.
"""
import glob
import os
import re
import shutil
import subprocess

import harness
from cluster import ClusterCase, ask, seeds_all
from commands import REFUSED, Ran
from data_folders import wound
from export_files import archive
from harness import Node, wait_for
from test_damage import PAGE, change, data, overwrite, read

KEYS = 600
SECTOR = 512
WHOLE_SECONDS = 90


def key_of(number):
    return b"key-%d" % number


def value_of(number):
    return b"%0100d" % number


def place_of(node, number):
    """Where a key's value lies in the file. A page may have older copies of it in its free space."""
    with open(data(node.data), "rb") as file:
        return [found.start() for found in re.finditer(value_of(number), file.read())]


def flip_value(node, number):
    for at in place_of(node, number):
        change(data(node.data), at, lambda byte: byte ^ 1)


def asides(node):
    return glob.glob(os.path.join(node.data, "aside-*"))


class Several(ClusterCase):
    def begin(self, nodes=3):
        """A cluster whose owners all have each key, and that is stopped."""
        cluster = self.new_cluster(nodes, seeds=seeds_all, w=3, settings={"request/timeout": 10000})
        cluster.start()
        for _, reply in cluster.bulk(cluster[0], ({"op": "put", "key": key_of(number), "value": value_of(number)}
                                                  for number in range(KEYS))):
            self.assertEqual(reply["status"], "ok", reply)
        cluster.wait_equal(map(key_of, range(KEYS)))
        cluster.stop()
        return cluster

    def start_salvaged(self, cluster):
        for node in cluster.nodes:
            node.launch()
        wait_for(lambda: all(asides(node) for node in cluster.nodes), "each node to salvage its store", WHOLE_SECONDS)

    def statuses(self, cluster):
        """The keys that cannot be read, with their status. The others have their value."""
        found = {}
        for request, reply in cluster.bulk(cluster[0], ({"op": "get", "key": key_of(number)} for number in range(KEYS))):
            if reply["status"] == "ok":
                self.assertEqual(reply["values"], [value_of(int(request["key"][4:]))])
            else:
                found[request["key"]] = reply["status"]
        self.assertNotIn("not_found", found.values())
        return found

    def expect_all(self, cluster):
        cluster.wait_ready(seconds=WHOLE_SECONDS)
        wait_for(lambda: not self.statuses(cluster), "all keys", WHOLE_SECONDS, pause=0.5)
        cluster.wait_equal(map(key_of, range(KEYS)), WHOLE_SECONDS)
        for node in cluster.nodes:
            self.assertNotRegex(node.errors(), r"\bdelete (the|them)\b")
        self.assertEqual(sum(node.errors().count("founding cluster") for node in cluster.nodes), 1)

    def test_a_flipped_byte_on_each_node(self):
        cluster = self.begin()
        for index, node in enumerate(cluster.nodes):
            flip_value(node, 100 * index)
        self.start_salvaged(cluster)
        self.expect_all(cluster)

    def test_a_lost_page_on_each_of_five(self):
        cluster = self.begin(5)
        gone = set()
        for node in cluster.nodes:  # pages without a common key
            pages = ((at, set(re.findall(rb"0{97}\d{3}", read(data(node.data), at, PAGE))))
                     for at in range(2 * PAGE, os.path.getsize(data(node.data)), PAGE))
            at, values = next((at, values) for at, values in pages if values and not values & gone)
            gone |= values
            overwrite(data(node.data), at, bytes(PAGE))
        self.start_salvaged(cluster)
        self.expect_all(cluster)

    def tear_pages(self, *names):
        """The power fails while each node writes a page of one of these files, each with other keys. Only its first sector
        reaches the disk."""
        cluster = self.begin().start()
        for _, reply in cluster.bulk(cluster[0], ({"op": "put", "key": b"new-%d" % number, "value": b"v" * 50} for number in range(KEYS))):
            self.assertEqual(reply["status"], "ok", reply)
        gone = set()
        for node in cluster.nodes:
            node.pause()
        for node, name in zip(cluster.nodes, names):
            before = shutil.copytree(node.data, node.data + ".before")
            node.resume()
            node.stop()
            for at in range(PAGE, os.path.getsize(os.path.join(before, name)), PAGE):
                old, new = (read(os.path.join(folder, name), at, PAGE) for folder in (before, node.data))
                keys = set(re.findall(rb"(?:key|new)-\d+", old + new))
                if old[:SECTOR] != new[:SECTOR] and old[SECTOR:] != new[SECTOR:] and not keys & gone and (keys or name != "data.db"):
                    break
            else:
                self.fail("the checkpoint has written no such page of " + name)
            gone |= keys
            overwrite(os.path.join(before, name), at, new[:SECTOR])
            shutil.rmtree(node.data)
            os.rename(before, node.data)
        self.start_salvaged(cluster)
        self.expect_all(cluster)
        for request, reply in cluster.bulk(cluster[0], ({"op": "get", "key": key} for key in (b"new-%d" % number for number in range(KEYS)))):
            self.assertEqual(reply.get("values"), [b"v" * 50], request)
        cluster.wait_equal([b"new-%d" % number for number in range(KEYS)], WHOLE_SECONDS)

    def test_another_torn_page_on_each_node(self):
        self.tear_pages("data.db", "data.db", "data.db")

    def test_torn_pages_of_keys_and_of_members(self):
        self.tear_pages("members.db", "data.db", "members.db")

    def test_many_damaged_records_on_each_node(self):
        cluster = self.begin()
        for number in range(KEYS):
            flip_value(cluster[number % 3], number)
        self.start_salvaged(cluster)
        self.expect_all(cluster)

    def test_one_key_on_all_nodes(self):
        cluster = self.begin()
        for node in cluster.nodes:
            flip_value(node, 7)
        self.start_salvaged(cluster)
        cluster.wait_ready(seconds=WHOLE_SECONDS)
        wait_for(lambda: self.statuses(cluster) == {key_of(7): "internal"}, "all other keys", WHOLE_SECONDS, pause=0.5)
        self.assertEqual(ask(cluster[0], seconds=10, op="put", key=key_of(7), value=value_of(7), w=1)["status"], "ok")

    def test_a_removed_node_stays_out(self):
        """Also if it has lost its id, and if a replacement of its name is down."""
        cluster = self.begin()
        cluster.start()
        node, others = cluster[2], cluster.nodes[:2]
        node.stop()
        removed = shutil.move(node.data, node.data + ".removed")

        def is_removed():
            Ran("--node", cluster[0].client_endpoint, "remove", node.name)
            return cluster.trouble(others, [other.name for other in others]) is None
        wait_for(is_removed, "the removal", WHOLE_SECONDS, pause=0.5)

        def expect_refusals():
            for name in "slots.db", "members.db":
                shutil.copytree(removed, node.data)
                os.unlink(os.path.join(node.data, name))
                node.launch()
                self.assertEqual(node.wait_end(WHOLE_SECONDS), 1)
                self.assertRegex(node.errors().splitlines()[-1], "was removed.*`cartwheeld --export`")
                shutil.rmtree(node.data)
        expect_refusals()
        node.launch()
        cluster.wait_ready(seconds=WHOLE_SECONDS)
        node.kill()  # the replacement may return, although only its log has its id
        os.unlink(os.path.join(node.data, "slots.db"))
        node.launch()
        cluster.wait_ready(seconds=WHOLE_SECONDS)
        node.stop()
        shutil.rmtree(node.data)
        expect_refusals()

    def test_no_node_knows_the_cluster(self):
        """The commands that the log names bring all keys back."""
        cluster = self.begin()
        for node in cluster.nodes:
            path = os.path.join(node.data, "members.db")
            for found in re.finditer(b"charter", read(path, 0, -1)):
                change(path, found.start(), lambda byte: byte ^ 1)
        self.start_salvaged(cluster)
        wait_for(lambda: all("`cartwheeld --export" in node.errors().split("is salvaged")[1] for node in cluster.nodes),
                 "advice", WHOLE_SECONDS)
        self.assertEqual(ask(cluster[0], seconds=10, op="get", key=key_of(1))["status"], "unavailable")
        cluster.stop()
        for node in cluster.nodes:
            self.assertLessEqual(node.errors().count("founding cluster"), node is cluster[0])
            status, _, said = harness.run("--export", os.path.join(node.folder, "saved"), "--config", node.config,
                                          "--set", "node/data=" + asides(node)[0])
            self.assertEqual(status, REFUSED, said)
            self.assertIn("none is missing", said)
            os.rename(node.data, node.data + ".old")
        cluster.start()
        for node in cluster.nodes:
            ran = Ran("--node", cluster[0].client_endpoint, "import", os.path.join(node.folder, "saved.part"))
            self.assertEqual(ran.status, 0, ran)
        self.assertEqual(self.statuses(cluster), {})


class One(harness.Case):
    options = None

    def setUp(self):
        super().setUp()
        self.one = Node(durability="periodic")
        self.addCleanup(self.one.close)
        for number in range(KEYS):
            self.assertEqual(self.one.client.op("put", key=key_of(number), value=value_of(number))["status"], "ok")
        self.one.stop()
        flip_value(self.one, 7)

    def expect_others(self):
        def statuses():
            replies = [ask(self.one, 1, op="get", key=key_of(number)) for number in (7, 8, KEYS - 1)]  # The salvage may drop one.
            return [reply and reply["status"] for reply in replies]
        wait_for(lambda: statuses() == ["internal", "ok", "ok"], "the whole keys")
        self.assertEqual(glob.glob(os.path.join(self.one.data, "salvage-*")), [])

    def test_a_flipped_byte_costs_one_key(self):
        path = os.path.join(self.one.folder, "export")
        status, _, said = harness.run("--export", path, "--config", self.one.config)
        self.assertEqual(status, REFUSED, said)
        self.assertRegex(said, r"key-7 is damaged(.|\n)*data.db has \d damaged page")
        self.assertEqual(archive(path + ".part"), {key_of(number): [value_of(number)] for number in range(KEYS) if number != 7})
        self.one.launch()
        self.expect_others()

    def test_a_crash_at_each_step(self):
        self.assertEqual(harness.run("--salvage", "--config", self.one.config)[0], 0)
        old = shutil.move(asides(self.one)[0], os.path.join(self.one.folder, "old"))
        new = shutil.move(self.one.data, os.path.join(self.one.folder, "new"))
        files = sorted(name for name in os.listdir(new) if name not in ("lock", "timeline"))
        # the old files that are left, the new store's folder with its files, and the new files that have moved up
        for left, stage, staged, moved in ((os.listdir(old), "salvage-writing", files[:2], []),
                                           (os.listdir(old), "salvage-written", files, []),
                                           (["flushed", "slots.db"], "salvage-written", files, []),
                                           ([], "salvage-moving", files[2:], files[:2])):
            with self.subTest(stage=stage, left=left):
                os.makedirs(os.path.join(self.one.data, stage))
                for source, names, target in (old, left, ""), (new, staged, stage), (new, moved, ""):
                    for name in names:
                        shutil.copy(os.path.join(source, name), os.path.join(self.one.data, target))
                shadow = shutil.copytree(old, os.path.join(self.one.data, "cartwheel-look.abcdef"))
                self.one.launch()
                self.expect_others()
                self.assertFalse(os.path.exists(shadow))
                self.one.stop()
                shutil.rmtree(self.one.data)

    def test_three_replicas_are_no_other_nodes(self):
        with Node(n=3) as node:
            node.client.op("put", key=b"cart", value=b"milk")
            node.stop()
            os.unlink(os.path.join(node.data, "members.db"))
            node.launch()
            self.assertEqual(node.wait_end(), 1)
            self.assertRegex(node.errors().splitlines()[-1], "`cartwheeld --salvage`.*cluster/seeds")
            self.assertEqual(harness.run("--salvage", "--config", node.config)[0], 0)
            self.assertEqual(node.start().client.op("get", key=b"cart")["values"], [b"milk"])

    def test_a_folder_of_a_newer_format_stays_as_it_is(self):
        with Node() as node:
            node.client.op("put", key=b"cart", value=b"milk")
            wound(node, "data")  # Records of a newer format would look so.
            node.start()
            wound(node, "newer")
            before = read(data(node.data), 0, -1)
            export = os.path.join(node.folder, "export")
            for words in ["--salvage", "--config", node.config], ["--export", export, "--config", node.config], ["--verify", node.data]:
                status, out, said = harness.run(*words)
                self.assertEqual(status, 1, out + said)
                self.assertIn("the format of a newer release: start that release", out + said)
                self.assertNotRegex(out + said, "damaged|not whole")
            self.assertEqual([name for name in os.listdir(node.folder) if name.startswith("export")], [])
            self.assertEqual((asides(node), read(data(node.data), 0, -1)), ([], before))

    def test_another_number_of_partitions(self):
        status, _, said = harness.run("--salvage", "--config", self.one.config, "--set", "cluster/partitions=64")
        self.assertEqual(status, 1, said)
        self.assertIn("cluster/partitions", said)
        self.assertEqual(asides(self.one), [])

    def test_no_room_for_a_second_store(self):
        mount = ["unshare", "-rm", "sh", "-c", 'mount -t tmpfs -o size=60m none "$0" && cp -a "$1"/. "$0" && shift && exec "$@"',
                 self.one.data + ".small", self.one.data]
        os.mkdir(mount[-2])
        if subprocess.run([*mount, "true"], capture_output=True, check=False).returncode != 0:
            self.skipTest("no mount namespace")
        ran = subprocess.run([*mount, harness.program(), "--config", self.one.config, "--set", "node/data=" + mount[-2]],
                             capture_output=True, text=True, timeout=60, check=False)
        self.assertEqual(ran.returncode, 1, ran)
        self.assertRegex(ran.stderr.splitlines()[-1], "is damaged.*make room.*`cartwheeld --export`")


class LargePages(harness.Case):
    options = None

    def test_a_start_warns_of_pages_that_can_tear(self):
        """The size of a folder's pages stays, whatever the setting says later."""
        def warnings(node, page):
            return node.restart(settings={"store/page": page}).errors().count("a power cut can tear")
        with Node(start=False) as small, Node(start=False) as large:
            self.assertEqual([warnings(small, "4KB"), warnings(small, "8KB")], [0, 1])
            self.assertEqual([warnings(large, "8KB"), warnings(large, "4KB")], [1, 2])


if __name__ == "__main__":
    harness.main()
