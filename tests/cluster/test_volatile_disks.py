#!/usr/bin/python3
"""test_volatile_disks.py - power cuts of three nodes on journaled ext4, whose disks keep a random part of their unflushed sectors.

test_powercut.py models the file system. Here it is real, over tests/bench/slow_disk.c. The writers are those of test_kill_all.py.
Environment: CUTS (100); SEED.
"""
import contextlib
import ctypes
import glob
import itertools
import os
import re
import shutil
import sys
import time
import unittest

import zmq

import harness
import test_kill_all
from cluster import seeds_all
from harness import wait_for
from sources import SOURCE

sys.path.append(os.path.join(SOURCE, "tests/bench"))
import large_rig  # noqa: E402

CUTS = int(os.environ.get("CUTS", 100))
CHECKPOINT_FLUSHES = 10  # of the disk while a node stops, at most
DISK_BYTES = 768 << 20
SECONDS = 120
DAMAGE = "damaged|salvaging|aside"
SYNC_FILE_RANGE_WRITE_AND_WAIT = 7
os.environ["PATH"] += ":/usr/sbin:/sbin"
LACKING = ", ".join(large_rig.lacks_for_disks(DISK_BYTES))  # This enters a mount namespace, before any thread exists.


class Writer(test_kill_all.Writer):
    failures = (*test_kill_all.Writer.failures, "internal")  # A node sees its disk fail before it is killed.


def write_back(node, rng):
    """The kernel may send any dirty page to the disk at any time, without a flush."""
    for entry in os.scandir(node.settings["node/data"]):
        if entry.is_file() and rng.random() < 0.5:
            with contextlib.suppress(OSError), open(entry, "rb") as file:
                large_rig.LIBC.sync_file_range(file.fileno(), ctypes.c_int64(0), ctypes.c_int64(0), SYNC_FILE_RANGE_WRITE_AND_WAIT)


@unittest.skipIf(LACKING, "this needs " + LACKING)
class VolatileDisks(test_kill_all.Rounds):
    writer = Writer

    def begin(self, sector_bytes, w, cache):
        stack = self.enterContext(contextlib.ExitStack())
        self.nodes = self.new_cluster(3, seeds=seeds_all, partitions=16, durability="batch", w=w, r=1,
                                      settings={"request/timeout": 20000, "repair/interval": 5, "store/cache": cache})
        self.disks = {node: large_rig.Disk(stack, DISK_BYTES, True, sector_bytes) for node in self.nodes.nodes}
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


if __name__ == "__main__":
    harness.main()
