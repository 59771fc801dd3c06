#!/usr/bin/python3
# tier: release
# sharded: -k regions -k voids -k leaps
"""test_follow_faults.py - the continuous backup with wrong clocks, full disks, incomplete copies, regions and a change of secret.

test_fold.py restores folded counters, and test_systemd.py runs the service.
"""
import contextlib
import fcntl
import json
import os
import pathlib
import shutil
import signal
import subprocess
import tempfile
import time
import types

import disk
import harness
import test_follow
from clock_shift import SHIFT
from cluster import ask
from commands import REFUSED, USAGE, Ran
from data_folders import wound
from following import Follower, flip_bit, stamp
from harness import wait_for
from secure import SECONDS, Secure, new_secret

DAY = 86400
FIRST, ROOTS = "000000000001-000000000001", "000000000001-*"

no_disk = "it was not tried"


class Faults(test_follow.Case):
    def restore(self, node, follower, moment, **how):
        return self.command(node, "import", follower.path, "--at", moment, "--undo", follower.new_folder(), **how).err

    def value(self, node, key="cart"):
        return self.command(node, "get", key).out.decode().strip()

    def wait_rounds(self, follower, count=2):
        wanted = len(os.listdir(follower.path)) + count
        wait_for(lambda: len(os.listdir(follower.path)) >= wanted, "further rounds", SECONDS)

    def new_clock(self):
        """Returns the variables for a process, and a link whose target shifts its clock by so many seconds."""
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="cartwheel-")))
        subprocess.run(["cc", "-shared", "-fPIC", "-o", folder / "shift.so", "-xc", "-"], input=SHIFT, text=True, check=True)
        return {"LD_PRELOAD": str(folder / "shift.so"), "SHIFT_LINK": str(folder / "shift")}, folder / "shift"

    def test_the_clock_of_the_follower_shifts_no_moment_and_loses_no_history(self):
        node, (variables, shift), moments = self.one(), self.new_clock(), []
        shift.symlink_to("-20")
        follower = self.enterContext(Follower([node], environment=variables))
        for value, warning in ("milk", "behind the cluster's"), ("tea", "ahead of the cluster's"):
            self.command(node, "put", "cart", value, "--ttl", "1d")
            moments.append((follower.moment(), value))
            self.assertIn(warning, follower.log.read_text())
            shift.unlink()
            shift.symlink_to(str(100 * DAY))
            follower.kill()
            follower.launch()  # Each start thins the folder.
        for moment, value in moments:
            self.assertNotIn("warning", self.restore(node, follower, moment))
            self.assertEqual(self.value(node), value)

    def test_a_cluster_whose_clock_leaps_is_reported_and_loses_no_history(self):
        node, (variables, shift) = self.one(), self.new_clock()
        node.environment = variables
        node.restart()
        self.command(node, "put", "cart", "milk")
        follower = self.enterContext(Follower([node]))
        good = follower.moment()
        shift.symlink_to(str(100 * DAY))
        wait_for(lambda: follower.complete() > time.time() + DAY, "a round in the future", SECONDS)
        follower.kill()
        follower.launch()
        self.wait_rounds(follower)
        shift.unlink()
        self.command(node, "put", "cart", "soap")
        wait_for(lambda: follower.complete() == 0, "the metric to raise the alert", SECONDS)
        self.wait_rounds(follower)
        follower.kill()
        for moment, value in (good, "milk"), ("end", "soap"):
            self.assertIn("dated in the future", self.restore(node, follower, moment))
            self.assertEqual(self.value(node), value)

    def test_a_full_disk_stops_the_follower_and_harms_no_moment(self):
        if no_disk:
            self.skipTest(no_disk)
        node = self.one()
        self.command(node, "put", "cart", "milk")
        follower = self.enterContext(Follower([node]))
        follower.catch_up()
        follower.kill()
        small = self.enterContext(contextlib.closing(disk.Disk(types.SimpleNamespace(data=str(follower.path)), disk.MB)))
        follower.launch()
        good = follower.moment()
        for number in range(30):
            node.client.op("put", key=b"%d" % number, value=os.urandom(50000))
        written, wanted = time.time(), self.contents(node)
        self.assertEqual(follower.process.wait(SECONDS), REFUSED)
        self.assertIn("No space left on device", follower.log.read_text())
        self.assertLess(follower.complete(), written)
        self.command(node, "import", follower.path, "--verify")
        gap = stamp(time.time())
        small.resize(16 * disk.MB)
        follower.launch()
        later = follower.moment()
        self.assertIn("has a gap", self.restore(node, follower, gap, status=REFUSED))
        for moment, keys in (good, [b'{"key":"cart","value":"milk"}']), (later, wanted):
            self.restore(node, follower, moment)
            self.assertEqual(self.contents(node), keys)

    def test_a_copy_without_its_newest_files_says_where_it_ends(self):
        node = self.one()
        follower = self.enterContext(Follower([node]))
        follower.catch_up()
        copy = shutil.copytree(follower.path, follower.new_folder())
        later = follower.moment()
        end = json.loads(Ran("import", copy, "--verify", "--json").out)["ranges"][-1]["to"]
        self.assertRegex(self.command(node, "import", copy, "--at", "end").err,
                         r"the moment is %s, .* \(\d+ \w+ ago\)\n.* ends there; .* newest files are missing" % end)
        self.assertIn("nearest moment is " + end, self.command(node, "import", copy, "--at", later, status=REFUSED).err)

    def merge(self, follower):
        """Stops the follower after a merge whose sources are still there. Returns the merged file."""
        follower.catch_up()
        folder = os.open(follower.path, os.O_RDONLY)
        with contextlib.ExitStack() as stack:
            stack.callback(os.close, folder)
            fcntl.flock(folder, fcntl.LOCK_SH)  # A reader's lock keeps the sources.
            follower.kill()
            follower.words += "--keep", "1s"
            follower.launch()
            wait_for(lambda: len(follower.files(ROOTS)) > 1, "a merge", SECONDS)
            follower.kill()
        return follower.files(ROOTS)[-1]

    def test_the_sources_of_a_damaged_merge_are_used(self):
        node, target = self.one(), self.one()
        self.command(node, "put", "cart", "milk")
        follower = self.enterContext(Follower([node]))
        merged = self.merge(follower)
        flip_bit(merged, 30)
        self.assertIn(merged.name + " is damaged", self.restore(target, follower, "end"))
        self.assertEqual(self.value(target), "milk")
        follower.launch()
        follower.catch_up()
        wait_for(lambda: not follower.files(FIRST), "the thinning to go on", SECONDS)
        self.command(node, "import", follower.path, "--verify")

    def test_a_disk_without_a_free_byte_is_thinned(self):
        if no_disk:
            self.skipTest(no_disk)
        node, target = self.one(), self.one()
        follower = self.enterContext(Follower([node], start=False))
        follower.path.mkdir()
        small = self.enterContext(contextlib.closing(disk.Disk(types.SimpleNamespace(data=str(follower.path)), 4 * disk.MB)))
        follower.launch()
        for _ in range(3):
            self.command(node, "put", "cart", os.urandom(60000).hex())
            follower.catch_up()
        follower.catch_up()
        follower.kill()
        with self.assertRaises(OSError):
            (follower.path / "ballast").write_bytes(bytes(4 * disk.MB))
        self.assertEqual(small.free(), 0)
        self.command(node, *follower.words, status=REFUSED)  # No moment is old enough to go.
        follower.words += "--keep", "1s"
        follower.launch()
        self.command(node, "put", "cart", "milk")
        follower.catch_up()
        self.assertIn("thinned early", follower.log.read_text())
        self.restore(target, follower, "end")
        self.assertEqual(self.value(target), "milk")

    def test_an_import_warns_of_keys_that_no_node_could_read(self):
        node, target = self.enterContext(harness.Node(partitions=2)), self.one()
        for key in "cart", "lost", "gone":
            self.command(node, "put", key, "milk")
        for key in "lost", "gone":
            wound(node, "data", key)
            node.start()
        follower = self.enterContext(Follower([node]))
        self.assertIn("no node could read 2 keys", self.restore(target, follower, follower.moment()))
        self.assertEqual(follower.log.read_text().count("lost is damaged on all nodes"), 1)
        for words, left in (("put", "lost", "tea"), 1), (("delete", "gone"), None):
            self.command(node, *words)
            follower.catch_up()
            self.assertEqual(json.loads(Ran("import", follower.path, "--verify", "--json").out).get("damaged"), left)

    def test_a_backup_that_cannot_begin_raises_the_alert(self):
        node = self.one()
        metrics = pathlib.Path(node.folder, "metrics")
        words = "export", "--follow", node.folder + "/no/such", "--metrics", metrics
        for wrong in ("--label", 'a"b'), ("--quorum", "each"):
            self.assertIn(wrong[0], self.command(node, *words, *wrong, status=USAGE).err)
        self.command(node, *words, "--label", "shop", status=REFUSED)
        self.assertEqual(metrics.read_text().splitlines()[-1], 'cartwheel_backup_complete_seconds{backup="shop"} 0.000')

    def test_two_regions(self):
        """The small region has a write quorum of 1, so one restart is a gap there."""
        cluster = self.new_cluster(0, n=2, r=1, w=2, partitions=2)
        eu, _, us = (cluster.add(name=name, settings={"node/region": name[:-1]}) for name in ("eu1", "eu2", "us1"))
        cluster.set_seeds()
        cluster.start()
        self.assertIn("has no replicas", self.command(us, "export", "--follow", us.folder + "/backup", status=REFUSED).err)
        self.command(eu, "replicas", "eu=2", "us=1")
        near, far = (self.enterContext(Follower([node])) for node in (eu, us))

        def write(value):
            for node in eu, us:
                for words in ("put", node.name, value), ("put", value, "x"), ("add", "count", "1"):
                    self.command(node, *words, "--quorum", "each")
        write("good")
        good, moments = self.contents(eu), [near.moment(), far.moment()]
        far.process.send_signal(signal.SIGSTOP)
        write("bad")
        bad = self.contents(us)
        us.stop()
        near.catch_up()
        us.start()
        cluster.wait_ready()
        far.process.send_signal(signal.SIGCONT)
        for node, follower, moment, wanted in (us, near, moments[0], good), (eu, far, far.moment(), bad), (eu, far, moments[1], good):
            self.restore(node, follower, moment)
            wait_for(lambda: self.contents(eu) == self.contents(us) == wanted, "both regions to show the moment", SECONDS, pause=0.3)

    def test_it_goes_back_to_its_region_after_an_outage(self):
        """Only there it sees the region's writes during a cut. A member lists the backups that poll it."""
        cluster = self.new_cluster(0, n=1, r=1, w=1, partitions=2)
        eu, us = (cluster.add(name=name, settings={"node/region": name[:-1]}) for name in ("eu1", "us1"))
        cluster.set_seeds()
        cluster.start()
        self.command(eu, "replicas", "eu=1", "us=1")
        follower = self.enterContext(Follower([eu]))
        follower.catch_up()

        def is_polled(node):
            return bool(ask(node, SECONDS, op="status").get("followers"))
        self.assertEqual((is_polled(eu), is_polled(us)), (True, False))
        eu.stop()
        self.command(us, "put", "cart", "tea")
        moment = follower.moment()
        self.assertTrue(is_polled(us))
        eu.start()
        cluster.wait_ready()
        wait_for(lambda: is_polled(eu), "the follower to poll its own region", SECONDS)
        follower.catch_up()
        log = follower.log.read_text()
        self.assertEqual([log.count(line) for line in ("no member of region eu answers", "region eu is read from now on")], [1, 1])
        self.command(eu, "put", "cart", "milk", "--quorum", "each")
        self.restore(eu, follower, moment)
        self.assertEqual(self.value(eu), "tea")

    def test_a_restore_voids_the_tags_of_the_keys_that_it_changes(self):
        cluster = self.new_cluster(3, partitions=2).start()
        follower = self.enterContext(Follower(cluster.nodes))

        def read(key):
            return ask(cluster[1], SECONDS, op="get", key=key, decided=True, timeout=20000)

        def write(key, tag, op="put", **more):
            return ask(cluster[2], SECONDS, op=op, key=key, if_unchanged=tag, timeout=20000, **more)["status"]
        for key in "same", "replaced", "deleted":
            self.assertEqual(write(key, read(key)["tag"], value=b"anna"), "ok")
        moment, wanted = follower.moment(), self.contents(cluster[0])
        tags = [(key, read(key)["tag"]) for key in ("same", "replaced", "deleted")]
        for key, change in ("replaced", {"value": b"bob"}), ("created", {"value": b"bob"}), ("deleted", {"op": "delete"}):
            self.assertEqual(write(key, read(key)["tag"], **change), "ok")
            tags.append((key, read(key)["tag"]))
        cluster[0].stop()  # It comes back with the last chosen states.
        self.restore(cluster[1], follower, moment)
        cluster[0].start()
        cluster.wait_ready()
        self.assertEqual([write(key, tag, value=b"anna") for key, tag in tags], ["ok"] + ["changed"] * 5)
        self.assertEqual(self.contents(cluster[0]), wanted)
        for key, _ in tags:
            self.assertEqual(write(key, read(key)["tag"], value=b"carl"), "ok")
            self.assertEqual(self.value(cluster[0], key), "carl")

    def test_a_new_token_follows_through_a_change_of_secret(self):
        cluster, target = self.enterContext(Secure(3)), self.one()
        cluster.up()
        follower, former = self.enterContext(Follower(cluster[:1])), "open"

        def check(value):
            cluster.must("put", "cart", value, "--strict")
            follower.catch_up()
            self.restore(target, follower, "end")
            self.assertEqual(self.value(target), value)
        for words in ("add", "backup", "--read-only"), ("rotate", "backup"):
            secret = new_secret()
            cluster.give(former, secret)
            cluster.up()
            check("with the old token")
            follower.kill()
            follower.environment = {"CARTWHEEL_TOKEN": cluster.must("user", *words)}
            follower.launch()
            check("with the new token")
            cluster.must("secret", "finish", "--force")
            cluster.give(former := secret)
            check("with the new secret")
        cluster.must("user", "remove", "backup")
        self.assertEqual(follower.process.wait(SECONDS), REFUSED)


if __name__ == "__main__":
    no_disk = disk.enter()
    harness.main()
