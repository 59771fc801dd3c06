#!/usr/bin/python3
# tier: release
# queue: patient
"""test_erasure.py - sessions are deleted and purged, the node compacts, and further writes replace its log. Then no file of
its folder or of a new backup has a session's key or token, with or without compression (docs/operate/security.md).
"""
import os
import pathlib
import re

import compressed
import harness
from cluster import ClusterCase, ask
from commands import DONE, Ran
from harness import wait_for

SESSIONS = 3000
PURGED_SECONDS = 120
LOG_FILE_MB = 32
SECRET = rb"secret-token-|secret-session-"


def files_with_secrets(folder):
    return {path.name for path in pathlib.Path(folder).rglob("*") if path.is_file() and re.search(SECRET, path.read_bytes())}


class Erasure(ClusterCase):
    def ask_all(self, cluster, requests):
        for _, reply in cluster.bulk(cluster[0], requests):
            self.assertEqual(reply["status"], "ok", reply)

    def command(self, node, *words):
        ran = Ran("--node", node.client_endpoint, *words)
        self.assertEqual(ran.status, DONE, ran)

    def delete_sessions(self, settings):
        cluster = self.new_cluster(1, n=1, r=1, w=1, settings={"delete/grace": 1, "store/cache": "1MB", **settings})
        node = cluster.start()[0]
        puts = [{"op": "put", "key": b"secret-session-%d" % number,
                 "value": b"secret-token-%d;" % number + compressed.text(number, (300, 1500, 6000)[number % 3])} for number in range(SESSIONS)]
        deletes = [{"op": "delete", "key": put["key"], "context": reply["context"]} for put, reply in cluster.bulk(node, puts)]
        self.command(node, "backup", node.data + ".before")
        self.assertIn("data.db", files_with_secrets(node.data + ".before"))
        self.assertEqual("members.db" in files_with_secrets(node.data), bool(settings), "only a spare dictionary has tokens")
        self.ask_all(cluster, deletes)
        return cluster, compressed.train(cluster, node)

    def test_with_and_without_compression(self):
        for cluster, kept in [self.delete_sessions(settings) for settings in ({}, compressed.SETTINGS)]:
            node = cluster[0]
            wait_for(lambda: ask(node, op="stats")["tombstones"] == 0, "the purge", PURGED_SECONDS, pause=0.5)
            self.command(node, "compact")
            self.ask_all(cluster, ({"op": "put", "key": b"filler-%d" % number, "value": os.urandom(1 << 19), "timeout": 20000}
                                   for number in range(2 * LOG_FILE_MB)))
            self.command(node, "backup", node.data + ".after")
            self.assertEqual((files_with_secrets(node.data), files_with_secrets(node.data + ".after")), (set(), set()))
            self.assertEqual(bool(compressed.frames(node.data)), "store/compression" in node.settings)
            compressed.expect_values(cluster, node, kept)


if __name__ == "__main__":
    harness.main()
