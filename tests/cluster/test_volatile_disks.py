#!/usr/bin/python3
# tier: release-only
"""test_volatile_disks.py - power cuts of three nodes on journaled ext4, whose disks keep a random part of their unflushed sectors.

test_powercut.py models the file system. Here it is real, over tests/bench/slow_disk.c. The writers are those of test_kill_all.py.
Other disks reject writes for a moment. Linux then keeps pages in its cache that the disk lacks, until the next mount.
Environment: CUTS (100); FAULTS (30); SEED. The tests of XFS and btrfs need their mkfs.
"""
import contextlib
import ctypes
import errno
import glob
import itertools
import mmap
import os
import random
import re
import shutil
import sys
import tempfile
import time
import unittest

import zmq

import compressed
import harness
import test_kill_all
from cluster import ClusterCase, ask, seeds_all
from export_files import archive
from harness import wait_for
from sources import SOURCE

sys.path.append(os.path.join(SOURCE, "tests/bench"))
import large_rig  # noqa: E402

CUTS = int(os.environ.get("CUTS", 100))
FAULTS = int(os.environ.get("FAULTS", 30))
CARTS = 400
CART_BYTES = 3000  # Together they exceed the smallest cache.
EVICTING_GETS = 50  # of carts that are not in that cache
DISK_ERROR = "failed to read or write|read-only file system"
CHECKPOINT_FLUSHES = 10  # of the disk while a node stops, at most
DISK_BYTES = 768 << 20
SECONDS = 120
DAMAGE = "damaged|salvaging|quarantines it"
SYNC_FILE_RANGE_WRITE_AND_WAIT = 7
os.environ["PATH"] += ":/usr/sbin:/sbin"
LACKING = ", ".join(large_rig.lacks_for_disks(DISK_BYTES))  # This enters a mount namespace, before any thread exists.


class Writer(test_kill_all.Writer):
    failures = (*test_kill_all.Writer.failures, "internal")  # A node sees its disk fail before it is killed.


def write_file_back(path):
    with contextlib.suppress(OSError), open(path, "rb") as file:
        large_rig.LIBC.sync_file_range(file.fileno(), ctypes.c_int64(0), ctypes.c_int64(0), SYNC_FILE_RANGE_WRITE_AND_WAIT)


def write_back(node, rng):
    """The kernel may send any dirty page to the disk at any time, without a flush."""
    with contextlib.suppress(OSError):  # XFS refuses even this after a power cut.
        for entry in os.scandir(node.settings["node/data"]):
            if entry.is_file() and rng.random() < 0.5:
                write_file_back(entry)


@unittest.skipIf(LACKING, "this needs " + LACKING)
class VolatileDisks(test_kill_all.Rounds):
    writer = Writer

    def begin(self, sector_bytes, w, cache, file_system="ext4", settings=()):
        stack = self.enterContext(contextlib.ExitStack())
        self.nodes = self.new_cluster(3, seeds=seeds_all, partitions=16, durability="batch", w=w, r=1,
                                      settings={"request/timeout": 20000, "repair/interval": 5, "store/cache": cache, **dict(settings)})
        self.disks = {node: large_rig.Disk(stack, DISK_BYTES, True, sector_bytes, file_system=file_system) for node in self.nodes.nodes}
        stack.callback(self.nodes.kill)
        for node, disk in self.disks.items():
            node.settings["node/data"] = str(disk.disk / "data")
        self.nodes.start()

    def plan_cut(self, node, rng, flushes):
        self.disks[node].cut_power(flushes, rng.choice((0, 20, 50, 80, 95)), rng.randrange(1 << 31))

    def cut_now(self, rng):
        for node in self.nodes.nodes:
            self.plan_cut(node, rng, 0)
        self.nodes.kill()
        for disk in self.disks.values():
            disk.reboot()

    def wait_for_an_end(self, meanwhile):
        """A node ends at the first error of its disk."""
        limit = time.monotonic() + SECONDS
        while len(self.nodes.live()) == len(self.nodes.nodes) and meanwhile():
            self.assertLess(time.monotonic(), limit, self.nodes.story())

    def cut_under_writes(self, rng, writers):
        """Returns the number of acknowledged writes."""
        def write():
            nonlocal done
            for writer in writers:
                writer.fill()
            poller.poll(10)
            done += sum(writer.take() for writer in writers)
            if rng.random() < 0.1:
                write_back(rng.choice(self.nodes.nodes), rng)
            return True

        poller, done = zmq.Poller(), 0
        for number, writer in enumerate(writers):
            writer.connect(self.nodes[number % 3].client_endpoint)
            writer.dying = True
            poller.register(writer.socket, zmq.POLLIN)
        flushes = rng.randint(2, 40)
        for node in self.nodes.nodes:
            self.plan_cut(node, rng, flushes + rng.randint(0, 3))
        self.wait_for_an_end(write)
        self.cut_now(rng)
        return done + sum(writer.take() for writer in writers)

    def cut_during_a_restart(self, rng, writers):
        """The nodes are killed under writes. Their kernels live on, until the power fails in the next start."""
        done = test_kill_all.work_and_kill(self.nodes, writers, rng.randint(20, 300), self.nodes.nodes)
        for node in self.nodes.nodes:
            write_back(node, rng)
            self.plan_cut(node, rng, rng.randint(1, 24))
            node.launch()
        wait_for(lambda: all(not node.alive() or self.nodes.reach(node) for node in self.nodes.nodes), "the starts", SECONDS)
        self.cut_now(rng)
        return done

    def check(self, rng, writers, fresh, everything):
        self.nodes.start()
        self.nodes.wait_drained()
        return test_kill_all.verify(self.nodes, writers, rng, fresh, everything)

    def expect_no_damage(self, cuts, *kinds):
        def cut(rng, writers):
            return rng.choice(kinds)(rng, writers)
        self.run_rounds(cuts, cut, self.check)
        for node in self.nodes.nodes:
            self.assertNotRegex(node.errors(), DAMAGE, "what a power cut leaves is no damage")

    def test_blocks_of_4_kb_lose_nothing(self):
        """Each write may be on one disk alone. The small cache writes pages at any time."""
        self.begin(4096, w=1, cache="1MB")
        self.expect_no_damage(CUTS, self.cut_under_writes, self.cut_during_a_restart)

    def test_compressed_records_lose_nothing(self):
        self.begin(4096, w=1, cache="1MB", settings=compressed.SETTINGS)
        texts = compressed.train(self.nodes, self.nodes[0])
        self.expect_no_damage(CUTS // 5, self.cut_under_writes, self.cut_during_a_restart)
        compressed.expect_values(self.nodes, self.nodes[0], texts)
        self.nodes.stop()
        for node in self.nodes.nodes:
            self.assertTrue(compressed.frames(node.settings["node/data"]), node.name)

    @unittest.skipUnless(large_rig.has_file_system("xfs"), "this needs XFS and mkfs.xfs")
    def test_xfs_loses_nothing(self):
        self.begin(4096, w=1, cache="1MB", file_system="xfs")
        self.expect_no_damage(CUTS // 5, self.cut_under_writes, self.cut_during_a_restart)

    @unittest.skipUnless(large_rig.has_file_system("btrfs"), "this needs btrfs and mkfs.btrfs")
    def test_btrfs_loses_nothing(self):
        self.begin(4096, w=1, cache="1MB", file_system="btrfs")
        self.expect_no_damage(CUTS // 5, self.cut_under_writes, self.cut_during_a_restart)

    def test_a_log_that_is_torn_by_sectors_recovers(self):
        """The cache holds all pages until a start, so only the log tears."""
        self.begin(512, w=1, cache="auto")
        self.expect_no_damage(CUTS // 5, self.cut_under_writes)

    def test_pages_that_are_torn_by_sectors_are_repaired(self):
        """The power fails at one flush after the other of a node's last checkpoint. Each write is on two disks."""
        def cut(rng, writers):
            done = test_kill_all.work_and_kill(self.nodes, writers, 500, self.nodes.nodes[1:])
            self.disks[victim].cut_power(next(flushes), 50, rng.randrange(1 << 31))
            victim.process.terminate()
            victim.wait_end(SECONDS)
            self.cut_now(rng)
            return done

        def check(rng, writers, fresh, everything):
            self.nodes.start()
            for aside in glob.glob(os.path.join(victim.settings["node/data"], "aside-*")):
                shutil.rmtree(aside)  # A node refuses a fifth salvage.
            return test_kill_all.verify(self.nodes, writers, rng, fresh, everything)
        self.begin(512, w=2, cache="auto")
        victim, flushes = self.nodes[0], itertools.cycle(range(1, CHECKPOINT_FLUSHES + 1))
        torn = re.compile(r"is salvaged \(data\.db has \d+ damaged page")  # Which file tears is chance.
        self.run_rounds(CHECKPOINT_FLUSHES, cut, check, lambda: torn.search(victim.errors()))
        print(re.findall(r"is salvaged \((.*?)\)", victim.errors()))
        self.assertRegex(victim.errors(), torn)


def data_file(node):
    return os.path.join(node.settings["node/data"], "data.db")


@unittest.skipIf(LACKING, "this needs " + LACKING)
class FailedWriteBacks(ClusterCase):
    """All nodes share one disk. It spares the journal, whose failure would force a new mount, and so empty the cache.

    ext4 still aborts its journal if it cannot write a block of a folder or of extents, which lie among the data.
    """

    def begin(self, number, file_system="ext4"):
        stack = self.enterContext(contextlib.ExitStack())
        self.nodes = self.new_cluster(number, seeds=seeds_all, partitions=16, n=number, w=number, r=number,
                                      settings={"request/timeout": 20000, "store/cache": "1MB", "store/sync": 100})
        self.disk = large_rig.Disk(stack, DISK_BYTES, packed=True, file_system=file_system)
        stack.callback(self.nodes.kill)
        self.data_offset = 0
        if file_system == "ext4":
            free = re.search(r"^  Free blocks: (\d+)", large_rig.run("dumpe2fs", self.disk.folder / "image"), re.M)
            self.data_offset = int(free[1]) * large_rig.PAGE_BYTES
        for node in self.nodes.nodes:
            node.settings["node/data"] = str(self.disk.disk / node.name)
        self.acknowledged, self.serial, self.remounts = {}, itertools.count(), 0
        self.nodes.start()

    def read(self, keys):
        return self.nodes.bulk(self.nodes[0], ({"op": "get", "key": key} for key in keys))

    def write(self, carts):
        """Replaces these carts, and adds some, for which the files grow."""
        serial = next(self.serial)
        keys = [b"cart %d" % cart for cart in carts] + [b"new %d.%d" % (serial, cart) for cart in range(10)]
        puts = [{"op": "put", "key": get["key"], "value": (b"%d;" % serial).ljust(CART_BYTES, b"."), "context": reply["context"]}
                for get, reply in self.read(keys)]
        for put, reply in self.nodes.bulk(self.nodes[0], iter(puts)):
            self.assertEqual(reply["status"], "ok", reply)
            self.acknowledged[put["key"]] = put["value"]

    def put_on_each(self):
        for node in self.nodes.live():
            key = b"late %d" % next(self.serial)
            if (ask(node, 0.5, op="put", key=key, value=key) or {}).get("status") == "ok":
                self.acknowledged[key] = key

    @contextlib.contextmanager
    def rejecting(self):
        self.disk.command("reject %d %d" % (self.data_offset, DISK_BYTES))
        try:
            yield
        finally:
            self.disk.command("reject 0 0")

    def expect_ends(self):
        for node in self.nodes.nodes:
            self.assertEqual(node.wait_end(), 1, node.story())
            self.assertRegex(node.errors().splitlines()[-1], DISK_ERROR + "|Input/output error")
            self.assertNotIn("write permission", node.errors())

    def fail_a_checkpoint(self):
        """A backup begins with one."""
        with self.rejecting():
            for node in self.nodes.live():
                ask(node, 0.3, op="backup", folder=str(self.disk.folder / node.name))
            self.expect_ends()

    def fail_a_flush(self):
        """With `periodic`, the puts are acknowledged before it."""
        with self.rejecting():
            self.put_on_each()
            self.expect_ends()

    def fail_a_stop(self):
        with self.rejecting():
            for node in self.nodes.live():
                node.process.terminate()
            self.expect_ends()

    def fail_a_start(self):
        self.nodes.kill()
        with self.rejecting():
            for node in self.nodes.nodes:
                node.launch()
            self.expect_ends()

    def fail_in_the_background(self):
        """The kernel writes pages that have left the store's cache. No sync of the node has failed.

        A node starts such writes four times a second, so the pages of the puts may be on the disk already. The gets evict more.
        They go on after one node has ended, perhaps at a periodic flush that the others made before the fault.
        """
        self.write(range(CARTS))
        with self.rejecting():
            for cart in range(EVICTING_GETS):
                if live := self.nodes.live():
                    ask(live[0], 0.5, op="get", key=b"cart %d" % cart, r=len(live))
            for node in self.nodes.nodes:
                write_file_back(data_file(node))
        self.put_on_each()
        self.expect_ends()

    def has_aborted(self):
        """Whether ext4 has aborted its journal. It then refuses all changes until its next mount."""
        try:
            with tempfile.NamedTemporaryFile(dir=self.disk.disk) as file:
                os.fsync(file.fileno())
        except OSError as error:
            if error.errno not in (errno.EROFS, errno.EIO):
                raise
            return True
        return False

    def remount(self):
        """Like a power cut, this loses the puts that `periodic` has acknowledged during the fault."""
        self.nodes.kill()
        self.disk.reboot()
        self.remounts += 1
        if self.nodes[0].settings.get("store/durability") != "batch":
            self.acknowledged = {key: value for key, value in self.acknowledged.items() if not key.startswith(b"late ")}

    def revive(self):
        """A start may still get the old error, and a service then starts the node again."""
        for _ in range(3):
            if len(self.nodes.live()) < len(self.nodes.nodes) and self.has_aborted():
                self.remount()
            for node in self.nodes.nodes:
                if not node.alive():
                    node.launch()
            wait_for(lambda: all(not node.alive() or ask(node, 0.2, op="ping") for node in self.nodes.nodes), "the starts", SECONDS)
        self.nodes.wait_ready(self.nodes.nodes)

    def reboot_and_check(self, durability="batch"):
        self.nodes.stop()
        self.disk.reboot()
        for node in self.nodes.nodes:
            node.settings["store/durability"] = durability
        self.nodes.start()
        lost = [get["key"] for get, reply in self.read(self.acknowledged) if reply.get("values") != [self.acknowledged[get["key"]]]]
        self.assertEqual(lost, [])
        for node in self.nodes.nodes:
            self.assertNotRegex(node.errors(), "is damaged|salvaging|quarantines it")

    def expect_no_loss(self, number):
        seed = self.draw_seed()
        rng = random.Random(seed)
        faults = self.fail_a_checkpoint, self.fail_a_flush, self.fail_a_stop, self.fail_a_start, self.fail_in_the_background
        self.begin(number)
        self.write(range(CARTS))
        for turn, fault in zip(range(FAULTS), itertools.cycle(faults)):
            try:
                self.write(rng.sample(range(CARTS), 50))
                fault()
                self.revive()
                self.write(rng.sample(range(CARTS), 5))  # The log goes on behind the failed place.
                self.reboot_and_check(("periodic", "batch")[turn % 2])
            except AssertionError as error:
                raise AssertionError("%s in round %d, SEED=%d: %s" % (fault.__name__, turn, seed, error)) from error
        print("%d faults, %d aborted journals, %d keys" % (FAULTS, self.remounts, len(self.acknowledged)), flush=True)
        self.assertLessEqual(self.remounts, FAULTS // 2, "too few starts have met the kernel's cache")

    def test_an_aborted_journal_loses_nothing(self):
        self.begin(1)
        self.write(range(50))
        self.reboot_and_check()
        self.write(range(50))
        large_rig.run("mount", "-o", "remount,abort", self.disk.disk)
        self.put_on_each()
        self.nodes.kill()
        self.revive()
        self.assertEqual(self.remounts, 1)
        self.reboot_and_check()

    def expect_no_loss_on(self, file_system):
        """The whole disk rejects writes, so the file system may stop. Each fault ends with a new mount."""
        self.begin(1, file_system)
        self.write(range(CARTS))
        self.reboot_and_check()
        for fault in self.fail_a_flush, self.fail_a_checkpoint, self.fail_a_stop:
            self.write(range(50))
            fault()
            self.remount()
            self.revive()
            self.write(range(5))
            self.reboot_and_check()

    @unittest.skipUnless(large_rig.has_file_system("xfs"), "this needs XFS and mkfs.xfs")
    def test_xfs_loses_nothing(self):
        self.expect_no_loss_on("xfs")

    @unittest.skipUnless(large_rig.has_file_system("btrfs"), "this needs btrfs and mkfs.btrfs")
    def test_btrfs_loses_nothing(self):
        self.expect_no_loss_on("btrfs")

    def test_one_node_loses_nothing(self):
        self.expect_no_loss(1)

    def test_three_nodes_lose_nothing(self):
        self.expect_no_loss(3)

    def test_an_export_after_the_fault_is_whole(self):
        self.begin(1)
        node, path = self.nodes[0], str(self.disk.folder / "export")
        self.fail_in_the_background()
        self.assertEqual(harness.run("--verify", node.settings["node/data"], timeout=SECONDS)[0], 0)
        self.assertEqual(harness.run("--export", path, "--config", node.config, timeout=SECONDS)[0], 0)
        exported = archive(path)
        self.assertEqual([key for key, value in self.acknowledged.items() if exported.get(key) != [value]], [])

    def test_a_failed_page_that_stays_in_the_cache_stops_the_start(self):
        """The kernel drops no page that a program maps. Pages that equal the disk's do no harm."""
        self.begin(1)
        node = self.nodes[0]
        self.write(range(CARTS))
        node.restart()
        with open(data_file(node), "rb") as file, mmap.mmap(file.fileno(), 0, prot=mmap.PROT_READ) as pages:
            self.write(range(50))
            pages.read()
            node.kill()
            node.start()
            self.fail_in_the_background()
            pages.seek(0)
            pages.read()
            node.launch()
            self.assertEqual(node.wait_end(), 1)
            self.assertIn("end the programs that map or lock its files", node.errors().splitlines()[-1])
        self.revive()
        self.reboot_and_check()


if __name__ == "__main__":
    harness.main()
