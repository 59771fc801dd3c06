#!/usr/bin/python3
"""test_exports.py - files that a user names: they are whole or not there, and what is in their place stays what it is. And what an
import makes of one: nothing newer is replaced, what is old stays old, and files that other versions wrote are read, or refused by name.

Environment: CARTWHEEL names the node's program; CARTWHEEL_BUILD the folder that holds `cartwheel`.
"""
import os
import shutil
import signal
import stat
import subprocess
import threading

import harness
from cluster import Cluster
from commands import DONE, REFUSED, RUN_SECONDS, Ran, start
from data_folders import verify
from export_files import archive, write_export
from harness import Node, wait_for


class One(harness.Case):
    options = None

    def begin(self, policy="siblings"):
        self.node = Node(settings={"conflict/policy": policy})
        self.addCleanup(self.node.close)
        self.client = self.node.client
        self.path = os.path.join(self.node.folder, "file")

    def run_on(self, *arguments, status=DONE):
        ran = Ran("--node", self.node.client_endpoint, *arguments)
        self.assertEqual(ran.status, status, ran)
        return ran.err

    def change(self):
        """An export; then a key is deleted and one overwritten."""
        self.put(b"cart", b"yesterday")
        self.put(b"lost", b"wanted")
        self.run_on("export", self.path)
        self.delete(b"lost", self.get(b"lost")["context"])
        self.put(b"cart", b"today", context=self.get(b"cart")["context"])

    def test_the_last_write_stays(self):
        self.begin("last-write-wins")
        self.change()
        said = self.run_on("import", self.path)
        self.assertIn("imported 2 keys: 1 new value, 0 keys refused, 1 key left alone", said)
        self.assertIn("newer", said)
        self.expect_values(b"cart", b"today")
        self.expect_values(b"lost", b"wanted")

    def test_old_values_come_back_or_not(self):
        self.begin()
        self.change()
        said = self.run_on("import", "--merge", self.path)
        self.assertIn(" 0 new values, 0 keys refused, 2 keys left alone", said)
        self.assertIn("--revive", said)
        self.expect_values(b"cart", b"today")
        self.assertEqual(self.get(b"lost")["values"], [])
        self.assertIn(" 2 new values, ", self.run_on("import", self.path))
        self.expect_values(b"cart", b"today", b"yesterday")
        self.expect_values(b"lost", b"wanted")

    def test_some_keys_are_taken(self):
        self.begin()
        for key in b"cart/1", b"cart/2", b"other":
            self.put(key, b"value")
        self.run_on("export", self.path)
        for key in b"cart/1", b"cart/2", b"other":
            self.delete(key, self.get(key)["context"])
        self.assertIn("imported 1 key: 1 new value", self.run_on("import", self.path, "cart/2"))
        self.assertEqual(self.get(b"cart/1")["values"], [])
        self.assertIn("imported 2 keys: 1 new value", self.run_on("import", "--prefix", "cart/", self.path))
        self.expect_values(b"cart/1", b"value")
        self.assertEqual(self.get(b"other")["values"], [])
        self.assertIn("no such key", self.run_on("import", self.path, "cart/3", status=1))
        self.assertIn("no such key: cart/3", self.run_on("import", self.path, "other", "cart/3", status=1))
        self.expect_values(b"other", b"value")

    def test_a_file_without_versions(self):
        """As 0.3.0 wrote it."""
        for policy in "siblings", "last-write-wins":
            with self.subTest(policy=policy):
                self.begin(policy)
                self.put(b"there", b"today")
                write_export(self.path, {"key": b"there", "values": [b"old"]}, {"key": b"new", "values": [b"one"]})
                self.run_on("import", self.path)
                self.expect_values(b"there", *[b"old", b"today"][policy != "siblings":])
                self.expect_values(b"new", b"one")

    def test_what_a_later_version_says_is_not_lost(self):
        self.begin()
        write_export(self.path, {"key": b"session", "values": [b"a"], "ends": 5}, {"key": b"cart", "values": [b"b"]})
        said = self.run_on("import", self.path, status=REFUSED)
        self.assertRegex(said, "session: .*`ends`")
        self.assertIn("1 key refused", said)
        self.assertEqual(self.get(b"session")["values"], [])
        self.expect_values(b"cart", b"b")


class Files(harness.Case):
    """Exports of some 20 MB, which can be met while they are written."""
    options = {"partitions": 16}

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        for number in range(40):
            assert cls.node.client.op("put", key=b"photo%d" % number, value=os.urandom(500000))["status"] == "ok"

    def setUp(self):
        super().setUp()
        self.exports = os.path.join(self.node.folder, "exports")
        os.mkdir(self.exports)
        self.addCleanup(shutil.rmtree, self.exports)
        self.path = os.path.join(self.exports, "nightly")

    def begin(self):
        """An export that has written something, and waits."""
        def written():
            os.kill(process.pid, signal.SIGSTOP)
            files = [os.stat(entry.path) for entry in os.scandir("/proc/%d/fd" % process.pid) if os.path.exists(entry.path)]
            if any(stat.S_ISREG(file.st_mode) and file.st_size for file in files):
                return True
            os.kill(process.pid, signal.SIGCONT)
            return False
        process = start("--node", self.node.client_endpoint, "export", self.path)
        self.addCleanup(process.communicate)
        self.addCleanup(process.kill)
        wait_for(written, "the export to write", pause=0.001)
        return process

    def export(self, path, status=DONE):
        ran = Ran("--node", self.node.client_endpoint, "export", path)
        self.assertEqual(ran.status, status, ran)

    def test_two_at_once_are_both_whole(self):
        first = self.begin()
        self.export(self.path)
        self.assertEqual(len(archive(self.path)), 40)
        first.send_signal(signal.SIGCONT)
        self.assertEqual(first.wait(RUN_SECONDS), DONE)
        self.assertEqual(len(archive(self.path)), 40)
        self.assertEqual(os.listdir(self.exports), ["nightly"])

    def test_one_that_is_ended_leaves_nothing(self):
        for number in signal.SIGINT, signal.SIGTERM, signal.SIGKILL:
            process = self.begin()
            process.send_signal(number)
            process.send_signal(signal.SIGCONT)
            self.assertEqual(process.wait(RUN_SECONDS), -number)
            self.assertEqual(os.listdir(self.exports), [])

    def test_what_is_there_keeps_its_nature(self):
        self.export(self.path)
        self.assertEqual(stat.S_IMODE(os.stat(self.path).st_mode), 0o600)
        os.chmod(self.path, 0o640)
        link = self.path + ".link"
        os.symlink("nightly", link)
        os.truncate(self.path, 0)
        self.export(link)
        self.assertEqual(os.readlink(link), "nightly")
        self.assertEqual(len(archive(self.path)), 40)
        self.assertEqual(stat.S_IMODE(os.stat(self.path).st_mode), 0o640)
        os.unlink(self.path)
        self.export(link)  # which leads to nothing yet
        self.assertEqual(len(archive(self.path)), 40)

    def test_the_advice_after_a_backup_quotes_its_folder(self):
        copy = os.path.join(self.exports, "r&d copy")
        self.assertIn("`cartwheeld --verify '%s'`" % copy, Ran("--node", self.node.client_endpoint, "backup", copy).out.decode())

    def test_a_pipe_and_standard_output(self):
        """Also with the program of the node, in a copy of its folder."""
        copy = os.path.join(self.exports, "copy")
        self.assertEqual(Ran("--node", self.node.client_endpoint, "backup", copy).status, DONE)
        pipe = self.path
        os.mkfifo(pipe)
        options = "--config", self.node.config, "--set", "node/data=" + copy
        for command in (["--export", pipe, *options], None):
            with self.subTest(command=command):
                taken = []
                reader = threading.Thread(target=lambda: taken.append(subprocess.run(["cat", pipe], capture_output=True,
                                                                                     timeout=RUN_SECONDS).stdout))
                reader.start()
                if command:
                    status, _, said = harness.run(*command)
                    self.assertEqual(status, 0, said)
                else:
                    self.export(pipe)
                reader.join()
                self.assertGreater(len(taken[0]), 20000000)
                self.assertTrue(stat.S_ISFIFO(os.stat(pipe).st_mode))
        with open(self.path + ".out", "wb") as out:
            ran = subprocess.run([harness.program(), "--export", "-", *options], stdout=out, stderr=subprocess.PIPE, cwd=self.exports,
                                 timeout=RUN_SECONDS, check=False)
        self.assertEqual(ran.returncode, 0, ran)
        self.assertEqual(len(archive(self.path + ".out")), 40)
        self.assertFalse(os.path.exists(os.path.join(self.exports, "-")))

    def test_a_backup_is_made_when_it_says_so(self):
        copy = os.path.join(self.exports, "copy")
        back_up = "--node", self.node.client_endpoint, "backup", copy
        self.assertEqual(Ran(*back_up).status, DONE)
        ran = Ran(*back_up)  # which would have what was written since
        self.assertEqual(ran.status, REFUSED, ran)
        self.assertIn("not empty", ran.err)
        for name in os.listdir(copy):
            os.unlink(os.path.join(copy, name))
        self.assertEqual(Ran(*back_up).status, DONE)
        self.assertEqual(verify(copy)[0], 0)


class Copies(harness.Case):
    options = None

    def test_copies_of_different_times_make_what_was_last(self):
        """The nodes are copied one after the other, and all is lost; whichever copy comes first, old values stay old."""
        with Cluster(3, n=3, r=2, w=2) as cluster:
            self.client = harness.Client(cluster[0].client_endpoint)
            self.addCleanup(self.client.close)
            gone = [b"gone/%d" % number for number in range(1500)]  # more than go with one record
            for key in gone:
                self.client.send({"op": "put", "key": key, "value": b"old", "timeout": 20000})
            for _ in gone:
                self.assertEqual(self.client.receive()["status"], "ok")
            self.put(b"cart", b"old")
            cluster.wait_equal([b"cart", *gone])
            copies = [os.path.join(cluster[0].folder, "copy%d" % number) for number in range(3)]
            self.copy(cluster, 0, copies)
            self.put(b"cart", b"new", context=self.get(b"cart")["context"])
            for key in gone:
                self.delete(key, self.get(key)["context"])
            cluster.wait_equal([b"cart", *gone])
            self.copy(cluster, 1, copies)
            self.copy(cluster, 2, copies)
            files = [copy + ".export" for copy in copies]
            for node, copy, file in zip(cluster.nodes, copies, files):
                status, _, said = harness.run("--export", file, "--config", node.config, "--set", "node/data=" + copy)
                self.assertEqual(status, 0, said)
            self.assertEqual(len(archive(files[0])), 1501)
            self.assertEqual(archive(files[1])[b"cart"], [b"new"])
            for order in (0, 1, 2), (2, 1, 0):
                with self.subTest(order=order):
                    self.lose_all(cluster)
                    for index in order:
                        ran = Ran("--node", cluster[0].client_endpoint, "import", files[index])
                        self.assertEqual(ran.status, DONE, ran)
                    self.expect_values(b"cart", b"new")
                    self.assertEqual([key for key in gone if self.get(key)["values"]], [])

    def copy(self, cluster, index, copies):
        ran = Ran("--node", cluster[index].client_endpoint, "backup", copies[index])
        self.assertEqual(ran.status, DONE, ran)

    def lose_all(self, cluster):
        cluster.stop()
        for node in cluster.nodes:
            shutil.rmtree(node.data)
        cluster.start()
        cluster.wait_ready()
        self.client.close()
        self.client.open()


if __name__ == "__main__":
    harness.main()
