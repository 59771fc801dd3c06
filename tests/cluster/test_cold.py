#!/usr/bin/python3
# tier: release
# queue: patient
"""test_cold.py - nodes whose data is not in memory: their cache is tiny, and the test drops their files from the kernel's
page cache again and again. Random writes, reads, listings, a compaction, a kill and a join agree with a model, also on a
file system that lacks RWF_NOWAIT.

Environment: SEED; FAILDISK_LIB: the library built from tests/durability/faildisk.c, which refuses RWF_NOWAIT.
"""
import errno
import os
import random
import subprocess
import tempfile
import unittest

import harness
from cluster import ClusterCase, ask, seeds_first
from commands import DONE, Ran
from harness import wait_for
from subscriber import Subscriber

LIBRARY = os.environ.get("FAILDISK_LIB")
KEYS = [b"cold/%d" % number for number in range(2500)]
SIZES = (40, 300, 1000, 1000, 1700, 9000)  # in a leaf, in cells, in overflow pages
TIMEOUT_MS = 20000


def is_in_memory(folder):
    return subprocess.run(["stat", "-f", "-c", "%T", folder], capture_output=True, check=True).stdout.strip() == b"tmpfs"


def evict(node):
    file = os.open(os.path.join(node.data, "data.db"), os.O_RDONLY)
    os.fdatasync(file)
    os.posix_fadvise(file, 0, 0, os.POSIX_FADV_DONTNEED)
    os.close(file)


@unittest.skipIf(is_in_memory(tempfile.gettempdir()), "the folder for temporary files is in memory")
class Cold(ClusterCase):
    def setUp(self):
        super().setUp()
        self.rng = random.Random(self.draw_seed())
        self.model = {}

    def ok(self, cluster, node, requests):
        evict(node)
        for request, reply in cluster.bulk(node, requests):
            self.assertIn(reply["status"], ("ok", "not_found"), (request["key"], reply))
            yield request["key"], reply

    def change(self, cluster, node, keys):
        """Replaces or deletes what each key has."""
        requests = []
        for key, reply in list(self.ok(cluster, node, ({"op": "get", "key": key} for key in keys))):
            request = {"op": "put", "key": key, "context": reply["context"]}
            if key in self.model and self.rng.random() < 0.2:
                del self.model[key]
                requests.append({**request, "op": "delete"})
            else:
                self.model[key] = self.rng.randbytes(self.rng.choice(SIZES))
                requests.append({**request, "value": self.model[key]})
        self.assertEqual(len(list(self.ok(cluster, node, requests))), len(keys))

    def compare(self, cluster, node):
        for key, reply in self.ok(cluster, node, ({"op": "get", "key": key} for key in self.rng.sample(KEYS, len(KEYS)))):
            self.assertEqual(reply["values"], [self.model[key]] if key in self.model else [], key)
        # An export's gets form a queue, because every tenth get is a client's.
        keys = self.rng.sample(sorted(self.model), 500)
        gets = ({"op": "get", "key": key, "whole": number % 10 > 0} for number, key in enumerate(keys))
        for key, reply in self.ok(cluster, node, gets):
            self.assertIn(self.model[key], reply.get("object") or reply["values"], key)
        evict(node)
        ran = Ran("--node", node.client_endpoint, "--timeout", str(TIMEOUT_MS), "keys")
        self.assertEqual((ran.status, sorted(ran.out.split())), (DONE, sorted(self.model)))

    def through(self, prepare):
        cluster = self.new_cluster(2, seeds=seeds_first, n=2, r=1, w=1, interval=100,
                                   settings={"store/engine": "bdb", "store/cache": "1MB", "request/timeout": TIMEOUT_MS})
        first, second = cluster.nodes
        prepare(first)
        stream = Subscriber(first, (b"stats",))
        self.addCleanup(stream.close)
        first.start()
        cluster.wait_ready([first], members=[first.name])
        self.change(cluster, first, KEYS)
        self.change(cluster, first, self.rng.sample(KEYS, len(KEYS) // 2))
        self.compare(cluster, first)
        # A compaction, and writes beside it.
        evict(first)
        self.assertEqual(ask(first, seconds=20, op="compact")["status"], "ok")
        self.change(cluster, first, self.rng.sample(KEYS, len(KEYS) // 10))
        wait_for(lambda: "the databases are compacted" in first.errors(), "the compaction", 60)
        wait_for(lambda: any(event["disk_waits"] for _, event in stream.pending()), "a wait for the disk in the figures")
        first.kill()
        evict(first)
        first.start()
        cluster.wait_ready([first], members=[first.name])
        # A node joins, and gets all from the cold disk.
        evict(first)
        second.start()
        cluster.wait_ready()
        first.stop()
        cluster.wait_down(first, [second])
        self.compare(cluster, second)
        second.stop()
        self.assertNotIn("does not keep up with reads", first.errors() + second.errors())

    def test_with_nowait(self):
        self.through(lambda node: None)

    @unittest.skipUnless(LIBRARY, "FAILDISK_LIB does not name the library of faildisk.c")
    def test_without_nowait(self):
        def refuse(node):
            order = os.path.join(node.folder, "order")
            with open(order, "w") as file:
                file.write("preadv2 %d\n" % errno.EOPNOTSUPP)
            node.environment = {"LD_PRELOAD": os.path.abspath(LIBRARY), "CARTWHEEL_FAILDISK_FOLDER": node.data,
                                "CARTWHEEL_FAILDISK_ORDER": order}
        self.through(refuse)


if __name__ == "__main__":
    harness.main()
