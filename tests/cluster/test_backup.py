#!/usr/bin/python3
# queue: patient
# sharded: -k an_older_copy -k dead_node
"""test_backup.py - a node's folder is copied while it serves, checked, damaged, and put in the place of the original."""
import ctypes
import hashlib
import os
import shutil
import subprocess
import tempfile

import harness
from cluster import Cluster, ask
from commands import REFUSED, Ran
from data_folders import verify
from export_files import archive

KEYS = 3000


class Unprivileged:
    """A host on which the permissions of files hold for root too."""
    PR_CAPBSET_DROP, CAP_DAC_OVERRIDE, CAP_DAC_READ_SEARCH = 24, 1, 2

    def enter(self):
        for capability in self.CAP_DAC_OVERRIDE, self.CAP_DAC_READ_SEARCH:
            ctypes.CDLL(None).prctl(self.PR_CAPBSET_DROP, capability, 0, 0, 0)


class Backup(harness.Case):
    options = None

    def write(self, client, first, keys, value):
        """Puts without waiting for each, and then for all of them."""
        for number in range(first, first + keys):
            client.send({"op": "put", "key": b"%d" % number, "value": value, "id": number, "timeout": 20000})

    def finish(self, client, keys):
        for _ in range(keys):
            reply = harness.check_reply(client.receive(), None)
            self.assertEqual(reply["status"], "ok", reply)

    def test_a_copy_is_a_folder_to_start_with(self):
        with harness.Node(durability="periodic") as node:
            client = harness.Client(node.client_endpoint)
            self.addCleanup(client.close)
            self.write(client, 0, KEYS, b"v" * 1000)
            self.finish(client, KEYS)
            copy = os.path.join(node.folder, "copy")
            self.write(client, KEYS, KEYS, b"w" * 1000)  # while it is copied
            ran = Ran("--node", node.client_endpoint, "backup", copy)
            self.assertEqual(ran.status, 0, ran)
            self.assertIn(copy, ran.out.decode())
            self.finish(client, KEYS)
            status, said = verify(copy)
            self.assertEqual(status, 0, said)
            self.assertRegex(said, r"^whole: node node1 of cluster test, with \d+ keys")
            again = Ran("--node", node.client_endpoint, "backup", node.folder)
            self.assertEqual(again.status, REFUSED, again)
            self.assertIn("not empty", again.err)
            self.assertTrue(any(event.get("event") == "backup" for event in ask(node, op="events")["events"]))

            # What was wrong is mended, or the copy is taken away: it is not said again how it ended.
            second = os.path.join(node.folder, "new", "copy")
            self.assertEqual(Ran("--node", node.client_endpoint, "backup", second).status, REFUSED)
            os.mkdir(os.path.dirname(second))
            for _ in range(2):
                self.assertEqual(Ran("--node", node.client_endpoint, "backup", second).status, 0)
                self.assertEqual(verify(second)[0], 0)
                shutil.rmtree(second)

            # What was acknowledged before is in it, and the node has forgotten the rest.
            node.stop()
            status, said = verify(node.data)
            self.assertEqual((status, said.split(" with ")[1].split()[0]), (0, str(2 * KEYS)), said)
            shutil.rmtree(node.data)
            shutil.copytree(copy, node.data)
            node.start()
            for number in range(KEYS):
                client.send({"op": "get", "key": b"%d" % number, "id": number, "timeout": 20000})
            self.finish(client, KEYS)

            # Each kind of damage is found.
            with open(os.path.join(copy, "data.db"), "r+b") as file:
                file.seek(os.path.getsize(file.name) // 2 + 100)
                file.write(b"damage")
            self.assertEqual(verify(copy)[0], 1)
            os.unlink(os.path.join(copy, "data.db"))
            self.assertRegex(verify(copy)[1], r"^not whole: .*data\.db")
            os.unlink(os.path.join(copy, "flushed"))
            self.assertRegex(verify(copy)[1], r"^not whole: there is no `flushed`")

    def test_new_volumes_with_an_unreadable_lost_and_found(self):
        with harness.Node(host=Unprivileged(), start=False) as node:
            volume, closed = os.path.join(node.folder, "volume"), os.path.join(node.folder, "closed")
            os.mkdir(volume)
            os.mkdir(closed, 0)
            for folder in (node.data, volume):
                os.mkdir(os.path.join(folder, "lost+found"), 0)
            node.start().client.op("put", key=b"cart", value=b"milk")
            self.assertIn("cannot be read", node.client.op("backup", folder=closed)["message"])
            reply = node.client.op("backup", folder=volume, timeout=20000)
            self.assertEqual(reply["status"], "ok", reply)
            self.assertEqual(verify(volume)[0], 0)
            node.stop()
            node.settings["node/data"] = volume
            self.assertEqual(node.start().client.op("get", key=b"cart")["values"], [b"milk"])
            for folder in (closed, node.data + "/lost+found", volume + "/lost+found"):
                os.rmdir(folder)

    def test_who_looks_at_a_folder_changes_nothing(self):
        """Also where it cannot: on a disk that is mounted read-only. The folder of a node that was killed needs a recovery, which writes."""
        def content():
            found = {}
            for folder, _, names in os.walk(node.data):
                for path in [os.path.join(folder, name) for name in names]:
                    with open(path, "rb") as file:
                        found[path] = os.stat(path).st_mtime_ns, hashlib.sha256(file.read()).hexdigest()
            return found
        with harness.Node() as node:
            client = harness.Client(node.client_endpoint)
            self.addCleanup(client.close)
            self.write(client, 0, KEYS, b"v" * 2000)
            self.finish(client, KEYS)
            self.assertNotEqual(verify(node.data)[0], 0, "while the node runs")
            node.kill()
            before = content()
            left = tempfile.mkdtemp(prefix="cartwheel-look.")  # by one that was killed
            os.utime(left, (0, 0))
            path = os.path.join(node.folder, "export")
            export = "--export", path, "--config", node.config
            for _ in range(2):
                status, said = verify(node.data)
                self.assertEqual((status, said.split(" with ")[1].split()[0]), (0, str(KEYS)), said)
                status, _, said = harness.run(*export)
                self.assertEqual(status, 0, said)
                self.assertEqual(len(archive(path)), KEYS)
            self.assertEqual(content(), before)
            self.assertFalse(os.path.exists(left))
            mount = ["unshare", "-rm", "sh", "-c", 'mount --bind "$0" "$0" && mount -o remount,bind,ro "$0" && exec "$@"', node.data]
            if subprocess.run([*mount, "true"], capture_output=True, check=False).returncode == 0:
                ran = subprocess.run([*mount, harness.program(), "--verify", node.data], capture_output=True, text=True, check=False)
                self.assertEqual((ran.returncode, ran.stdout[:6]), (0, "whole:"), ran)
            os.truncate(os.path.join(node.data, "data.db"), 0)
            status, said = verify(node.data)
            self.assertNotEqual(status, 0)
            self.assertIn(node.data, said)
            shutil.rmtree(node.data)
            os.mkdir(node.data)
            node.start()

    def test_an_older_copy_is_noticed_by_the_others(self):
        with Cluster(2) as cluster:
            client = harness.Client(cluster[0].client_endpoint)
            self.addCleanup(client.close)
            copy = os.path.join(cluster[1].folder, "copy")
            reply = ask(cluster[1], seconds=20, op="backup", folder=copy, timeout=20000)
            self.assertEqual(reply["status"], "ok", reply)
            self.assertEqual(verify(copy)[0], 0)
            self.write(client, 0, 100, b"v")
            self.finish(client, 100)
            kept = [b"%d" % number for number in range(100)]
            cluster.wait_equal(kept)
            cluster[1].restart()
            cluster.wait_ready()
            cluster[1].stop()
            shutil.rmtree(cluster[1].data)
            shutil.copytree(copy, cluster[1].data)
            cluster[1].start()
            cluster.wait_ready()
            self.assertIn("older copy", cluster[1].errors())
            cluster.wait_equal(kept)

    def test_the_folder_of_a_dead_node_is_exported(self):
        """Keys that it holds for itself, and those that it holds for another, each once and as the newest of both."""
        for n in (1, 2):
            with self.subTest(n=n), Cluster(2, n=n, r=1, w=1) as cluster:
                self.client = harness.Client(cluster[0].client_endpoint)
                self.addCleanup(self.client.close)
                keys = [b"%d" % number for number in range(300)]
                contexts = [self.put(key, b"old") for key in keys]
                cluster.kill([cluster[1]])
                cluster.wait_down(cluster[1])
                wanted = {}
                for number, key in enumerate(keys):
                    if number % 3 == 0:
                        self.delete(key, contexts[number], timeout=10000)
                        continue
                    self.put(key, b"new", context=contexts[number], timeout=10000)
                    if number % 3 == 1:
                        self.put(key, b"twin", timeout=10000)
                    wanted[key] = [b"new"] + [b"twin"] * (number % 3 == 1)
                path = os.path.join(cluster[0].folder, "export")
                arguments = ("--export", path, "--config", cluster[0].config)
                status, _, said = harness.run(*arguments)
                self.assertEqual((status, os.path.exists(path)), (1, False), "while it runs: " + said)
                self.assertGreater(cluster.hints(), 0)
                cluster[0].stop()
                status, _, said = harness.run(*arguments)
                self.assertEqual(status, 0, said)
                self.assertIn("%d keys" % len(wanted), said)
                self.assertEqual({key: sorted(values) for key, values in archive(path).items()}, wanted)


if __name__ == "__main__":
    harness.main()
