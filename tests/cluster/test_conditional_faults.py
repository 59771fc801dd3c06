#!/usr/bin/python3
# sharded: -k majority -k clocks -k decision -k backup
"""test_conditional_faults.py - conditional writes on real nodes that die, fill up, are old or have a wrong clock.

Environment as for test_export_clocks.py.
"""
import contextlib
import itertools
import os
import shutil
import subprocess
import tempfile
import threading
import time
from concurrent.futures import ThreadPoolExecutor

import clock_shift
import disk
import harness
import releases
from cartwheel import CartwheelError, Client
from cluster import ClusterCase, ask
from commands import DONE, Ran
from harness import Node, wait_for
from http_gateway import Gateway

SECONDS = 60
WRITERS, WRITES = 4, 20
NO_DISKS = disk.enter()


def attempt(call, *arguments, **options):
    """The call's result, or the status of its error."""
    try:
        return call(*arguments, **options)
    except CartwheelError as error:
        return error.status


class Faults(ClusterCase):
    def connect(self, *nodes):
        return self.enterContext(Client(*(node.client_endpoint for node in nodes), timeout=SECONDS, discovery=False))

    def serving(self, node):
        """A client, once the node decides."""
        client = self.connect(node)
        wait_for(lambda: not isinstance(attempt(client.get, "lock", decided=True), str), "a decided get", SECONDS)
        return client

    @contextlib.contextmanager
    def appending(self, nodes):
        """Meanwhile writers append to one list. Yields a function that waits for more of their writes."""
        done, doubtful, numbers, stop = {}, set(), itertools.count(), threading.Event()

        def write(client):
            while not stop.wait(0.02):
                item = b"%d" % next(numbers)
                end = attempt(client.update, "list", lambda values: b" ".join([*values, item]), atomic=True, timeout=5)
                if not isinstance(end, str):
                    done[item] = end.revision
                elif end == "unknown":
                    doubtful.add(item)

        def go_on():
            wanted = len(done) + WRITES
            wait_for(lambda: len(done) >= wanted, "conditional writes", SECONDS)
        with ThreadPoolExecutor(WRITERS) as pool:
            writers = [pool.submit(write, self.connect(*nodes[turn:], *nodes[:turn])) for turn in range(WRITERS)]
            try:
                go_on()
                yield go_on
                go_on()
            finally:
                stop.set()
        for writer in writers:
            writer.result()
        items = self.serving(nodes[0]).get("list", decided=True).value.split()
        self.assertEqual([item for item in items if item not in doubtful], sorted(done, key=done.get))
        self.assertEqual(len(items), len(set(items)))

    def restore(self, node):
        """Puts the backup that `back_up` made in place of the stopped node's folder."""
        shutil.rmtree(node.data)
        shutil.move(os.path.join(node.folder, "backup"), node.data)

    def back_up(self, node):
        reply = ask(node, SECONDS, op="backup", folder=os.path.join(node.folder, "backup"), timeout=20000)
        self.assertEqual(reply["status"], "ok", reply)

    def test_a_backup_votes_only_after_it_has_merged(self):
        """The member that it meets was down at the backup, and cannot tell that the folder is older."""
        cluster = self.new_cluster(3, partitions=8)
        cluster.start()
        restored, late, absent = cluster.nodes
        self.assertEqual(ask(restored, SECONDS, op="put", key=b"cart", value=b"milk", w=3)["status"], "ok")
        absent.stop()
        self.back_up(restored)
        self.assertTrue(self.serving(restored).create("name", "anna"))
        cluster.kill([restored, late])
        self.restore(restored)
        absent.launch()
        for _ in range(2):  # a restart does not end that state
            restored.launch()
            wait_for(lambda: (ask(restored, op="get", key=b"cart", r=2, strict=True) or {}).get("values"), "a plain get", SECONDS)
            self.assertIn(attempt(self.connect(restored).create, "name", "ben", timeout=1), ("unavailable", "timeout"))
            restored.kill()
        restored.launch()
        late.launch()
        wait_for(lambda: not os.path.exists(os.path.join(restored.data, "COPY")), "the merge", SECONDS)
        cluster.wait_ready()
        late.stop()
        self.assertEqual(self.serving(restored).get("name", decided=True).value, b"anna")

    def test_a_cluster_of_backups_votes_again(self):
        for number in (1, 3):
            with self.subTest(nodes=number):
                cluster = self.new_cluster(number, partitions=8, n=number, r=number // 2 + 1, w=number // 2 + 1)
                cluster.start()
                self.assertTrue(self.serving(cluster[0]).create("name", "anna"))
                for node in cluster.nodes:
                    self.back_up(node)
                cluster.kill(cluster.nodes)
                for node in cluster.nodes:
                    self.restore(node)
                    node.launch()
                cluster.wait_ready()
                wait_for(lambda nodes=cluster.nodes: not any(os.path.exists(os.path.join(node.data, "COPY")) for node in nodes),
                         "the merges", SECONDS)
                self.assertFalse(self.serving(cluster[0]).create("name", "ben"))
                self.assertTrue(self.serving(cluster[0]).create("other", "ben"))

    def test_kills_and_a_join_under_contention(self):
        cluster = self.new_cluster(3, durability="none").start()
        with self.appending(cluster.nodes) as go_on:
            cluster[0].kill()
            go_on()
            cluster.kill()
            cluster.start()
            go_on()
            cluster.add()
            cluster.set_seeds()
            cluster[3].launch()
            cluster.wait_ready()

    def test_without_a_majority_only_plain_writes_go_on(self):
        cluster = self.new_cluster(3).start()
        client = self.serving(cluster[0])
        lock = client.create("lock", "anna")
        cluster.kill(cluster.nodes[1:])
        cluster.wait_ready()
        self.assertEqual(attempt(client.get, "lock", decided=True, r=1), "unavailable")
        self.assertEqual(attempt(client.put, "lock", "ben", if_unchanged=lock.tag, w=1), "unavailable")
        with Gateway(cluster[0].client_endpoint, arguments=("--timeout", "20000")) as gateway:
            self.assertIn("majority", gateway.json("PUT", "/keys/seat?atomic=1", "ben", 503, If_None_Match="*")["message"])
        client.put("cart", "milk", w=1)
        cluster[1].launch()
        self.assertGreater(self.serving(cluster[0]).delete("lock", if_unchanged=lock.tag).revision, lock.revision)

    def test_an_import_keeps_the_lock_and_tokens_rise(self):
        source = self.enterContext(Node())
        lock = self.serving(source).create("lock", "anna", ttl=3600)
        for form in ((), ("--json-lines",)):
            target = self.enterContext(Node())
            file = Ran("--node", source.client_endpoint, "--timeout", "20000", "export", *form, "-").out
            ran = Ran("--node", target.client_endpoint, "--timeout", "20000", "import", *form, "-", stdin=file)
            self.assertEqual(ran.status, DONE, ran)
            client = self.serving(target)
            self.assertIsNone(client.create("lock", "ben"))
            self.assertLessEqual(client.ttl("lock"), 3601)
            self.assertEqual(attempt(client.delete, "lock", if_unchanged=lock.tag), "changed")
            self.assertGreater(client.update("lock", lambda _: "ben", atomic=True).revision, lock.revision)

    def said(self, node, *words):
        ran = Ran("--node", node.client_endpoint, "--timeout", "60000", *words)
        self.assertEqual(ran.status, DONE, ran)
        return ran.out.decode() + ran.err

    def test_the_decision_outlives_a_move_and_a_removal(self):
        cluster = self.new_cluster(1, partitions=4, settings={"node/region": "eu"}).start()
        near, remote = cluster[0], cluster.add(settings={"node/region": "us"})
        cluster.set_seeds()
        remote.start()
        cluster.wait_ready()
        with self.appending(cluster.nodes) as go_on:
            self.said(near, "replicas", "us=1")
            go_on()
            self.assertIn("(locks) need us;", self.said(near, "replicas", "--deciding", "us"))
        self.assertRegex(self.said(near, "plan", "cut", "--region", "us"), r"eu: .*\(locks\) stop\n.*us: .*\(locks\) continue\n")
        self.assertIn("would stop until the lost members are removed", self.said(near, "plan", "lose", "--region", "us"))
        client = self.serving(near)
        client.create("lock", "anna")
        remote.kill()
        cluster.wait_down(remote)
        self.assertEqual(attempt(client.create, "seat", "ben"), "unavailable")
        client.put("cart", "milk")
        self.assertIn("Conditional writes (locks) fail: repair the link", self.said(near, "status", "--check"))
        self.assertIn("such a lock can be granted again", self.said(near, "remove", remote.name))
        self.assertIsNone(self.serving(near).create("lock", "ben"))

    def test_beside_members_of_the_last_release(self):
        if not releases.LAST:
            self.skipTest("the last release is not built: make last-release")
        cluster = self.new_cluster(3, durability="none")
        cluster[1].program = cluster[2].program = releases.LAST
        with self.appending(cluster.start().nodes):
            cluster[2].kill()  # Each majority now has both versions.

    def test_full_disks(self):
        if NO_DISKS:
            self.skipTest(NO_DISKS)
        cluster = self.new_cluster(3, settings=disk.SMALL_CACHE)
        disks = [self.enterContext(contextlib.closing(disk.Disk(node, 512 * disk.MB))) for node in cluster.nodes]
        self.addCleanup(cluster.kill)
        client = self.serving(cluster.start()[0])

        def fill(index):
            disks[index].leave(16 * disk.MB)
            wait_for(lambda: "the disk is nearly full" in cluster[index].errors(), "the disk to be full", SECONDS)
        with self.appending(cluster.nodes) as go_on:
            fill(0)
            go_on()
            self.assertTrue(client.create("lock", "anna"))
            fill(1)
            self.assertEqual(attempt(client.create, "seat", "anna"), "read_only")
            self.assertIsNone(client.create("lock", "ben"))
            disks[0].resize(512 * disk.MB)

    def test_wrong_clocks_end_no_lock_and_lower_no_token(self):
        library = os.path.join(self.enterContext(tempfile.TemporaryDirectory(prefix="cartwheel-")), "shift.so")
        subprocess.run(["cc", "-shared", "-fPIC", "-o", library, "-xc", "-"], input=clock_shift.SHIFT, text=True, check=True)
        cluster = self.new_cluster(3)
        for node, seconds in zip(cluster.nodes[1:], ("7200", "-7200")):
            node.environment = {"LD_PRELOAD": library, "SHIFT_SECONDS": seconds}
        for node in cluster.start().nodes:
            wait_for(lambda: abs(ask(node, op="get", key=b"k", times=True).get("now", 0) / 1000 - time.time()) < SECONDS,
                     "the clocks to be known", SECONDS)
        clients, token = list(map(self.serving, cluster.nodes)), 0
        for holder, rival in itertools.permutations(clients, 2):
            lock = holder.create("lock", "anna", ttl=600)
            self.assertGreater(lock.revision, token)
            self.assertIsNone(rival.create("lock", "ben"))
            token = rival.delete("lock", if_unchanged=lock.tag).revision


if __name__ == "__main__":
    harness.main()
