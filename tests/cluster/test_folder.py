#!/usr/bin/python3
"""test_folder.py - a data folder that is deleted or replaced under its node, and one on btrfs."""
import os
import shutil
import subprocess

import disk
import harness
from cluster import ask
from harness import Node
from test_damage import data, last_log

NO_MOUNTS = disk.enter()
END_SECONDS = 60


class Folder(harness.Case):
    options = None

    def new_node(self, durability: str = "batch") -> Node:
        node = Node(durability=durability, settings={"store/engine": "bdb"}, start=False)
        self.addCleanup(node.close)
        return node

    def expect_end(self, node: Node) -> None:
        self.assertEqual(node.wait_end(END_SECONDS), 1)
        self.assertIn("deleted, moved or replaced", node.errors().splitlines()[-1])

    def test_no_write_is_acknowledged_after_the_deletion(self) -> None:
        node = self.new_node().start()
        shutil.rmtree(node.data, ignore_errors=True)
        reply = ask(node, 1, op="put", key=b"cart", value=b"milk")
        self.assertNotEqual(reply and reply["status"], "ok")
        self.expect_end(node)

    def test_a_replaced_file_without_flushes(self) -> None:
        node = self.new_node("none").start()
        os.rename(shutil.copy(data(node.data), node.folder), data(node.data))
        self.expect_end(node)

    def test_a_deleted_log_costs_no_write(self) -> None:
        node = self.new_node().start()
        self.assertEqual(node.client.op("put", key=b"cart", value=b"milk")["status"], "ok")
        os.unlink(last_log(node.data))
        self.expect_end(node)
        self.assertEqual(harness.run("--salvage", "--config", node.config)[0], 0)
        self.assertEqual(node.start().client.op("get", key=b"cart")["values"], [b"milk"])

    def test_btrfs(self) -> None:
        node = self.new_node()

        def shell(script: str) -> int:
            return subprocess.run(["sh", "-ec", script], cwd=node.folder, check=False, stdout=subprocess.DEVNULL).returncode

        def warnings_after_a_start_on(name: str) -> int:
            node.restart(settings={"node/data": os.path.join(node.data, name)}).stop()
            return node.errors().count("copied on write")
        if NO_MOUNTS or shell("truncate -s 300M image; mkfs.btrfs -q image; mount -o loop image data"):
            self.skipTest("btrfs cannot be mounted")
        self.addCleanup(shell, "umount -l data")
        self.assertEqual(warnings_after_a_start_on("new"), 0)
        self.assertEqual(shell("lsattr data/new/data.db | grep C; cp -r --reflink=never data/new data/old"), 0)
        self.assertEqual(warnings_after_a_start_on("old"), 1)
        self.assertEqual(shell("cd data; mkdir advised; chattr +C advised; cp -a --reflink=never old/. advised"), 0)
        self.assertEqual(warnings_after_a_start_on("advised"), 1)


if __name__ == "__main__":
    harness.main()
