#!/usr/bin/python3
# tier: release
# queue: patient
"""test_powercut.py - the power fails under one node of three, and under all of them, at random in the middle of writes: the
disks then hold only what was synced, and by chance some of what was not. Durability is `batch` and w is 1, so each
acknowledged write may have been on one disk alone; all of them are there afterwards, and deletes stay done. With `periodic`
what is older than `store/sync` is there, also when nothing was written since. With compression, the first cut follows
the making of the dictionary.

The writers are those of test_kill_all.py. Environment: ROUNDS (3) of each kind; SEED; POWERCUT_LIB: the library built from
tests/durability/powercut.c, without which all is skipped.
"""
import os
import shutil
import time
import unittest

import compressed
import harness
import powercut
import test_kill_all
from cluster import seeds_all
from harness import Client, Node
from test_kill_all import PARTITIONS

LIBRARY = os.environ.get("POWERCUT_LIB")
REST_SECONDS = 1.0  # far more than store/sync: the promise is one of time


class Disk:
    """The disk of one node: a folder that it writes to, and beside it what was synced of that."""

    def __init__(self, node):
        self.node = node
        self.number = 0
        self.use(node.data)

    def use(self, data):
        self.shadow = os.path.join(self.node.folder, "shadow%d" % self.number)
        self.node.settings["node/data"] = data
        self.node.environment = powercut.environment(LIBRARY, data, self.shadow)

    def cut(self, rng):
        """The node was killed, and this is what its disk holds. Without `rng` nothing that was not synced."""
        live, shadow = self.node.settings["node/data"], self.shadow
        self.number += 1
        image = os.path.join(self.node.folder, "data%d" % self.number)
        powercut.make_image(live, shadow, image, rng)
        self.use(image)
        shutil.rmtree(live)
        shutil.rmtree(shadow)


@unittest.skipUnless(LIBRARY, "POWERCUT_LIB does not name the library of powercut.c")
class PowerCut(test_kill_all.Rounds):
    def power_rounds(self, choose, compresses=False):
        """`choose (nodes, rng)`: whose power fails in a round."""
        cluster = self.new_cluster(3, seeds=seeds_all, partitions=PARTITIONS, durability="batch", w=1, r=1,
                                   settings={"store/engine": "bdb", "request/timeout": 5000, "repair/interval": 5,
                                             **(compressed.SETTINGS if compresses else {})})
        disks = {node: Disk(node) for node in cluster.nodes}
        cluster.start()
        texts = compressed.train(cluster, cluster[0]) if compresses else {}

        def restart(rng, victims):
            for node in victims:
                disks[node].cut(rng if rng.random() < 0.7 else None)
                node.launch()

        self.rounds(cluster, 1500, lambda rng: choose(cluster.nodes, rng), restart)
        for node in cluster.nodes:
            self.assertNotRegex(node.errors(), "is salvaged|quarantines it", "what a power cut leaves is no damage")
        compressed.expect_values(cluster, cluster[0], texts)
        cluster.stop()
        for node in cluster.nodes:
            self.assertEqual(bool(compressed.frames(node.settings["node/data"])), compresses)

    def test_one_node(self):
        self.power_rounds(lambda nodes, rng: [rng.choice(nodes)])

    def test_all_nodes(self):
        self.power_rounds(lambda nodes, rng: rng.sample(nodes, len(nodes)))

    def test_all_nodes_with_compression(self):
        self.power_rounds(lambda nodes, rng: rng.sample(nodes, len(nodes)), compresses=True)


@unittest.skipUnless(LIBRARY, "POWERCUT_LIB does not name the library of powercut.c")
class Periodic(harness.Case):
    options = None

    def test_the_last_writes_before_a_rest(self):
        node = Node(start=False, durability="periodic", settings={"store/engine": "bdb", "store/sync": 100})
        self.addCleanup(node.close)
        disk = Disk(node)
        node.start()
        keys = []
        for _ in range(3):
            client = Client(node.client_endpoint)
            for _ in range(20):
                keys.append(b"key %d" % len(keys))
                self.assertEqual(client.op("put", key=keys[-1], value=b"milk", timeout=5000)["status"], "ok")
            time.sleep(REST_SECONDS)
            node.kill()
            disk.cut(None)
            node.start()
            for key in keys:
                self.assertEqual(client.op("get", key=key, timeout=5000).get("values"), [b"milk"], key)
            client.close()
        node.stop()


if __name__ == "__main__":
    harness.main()
