"""advised.py - a test case that reads `status` and the log as an operator does, and pastes their commands."""
import contextlib
import os
import re
import subprocess
import unittest

import disk
import harness
from cluster import ClusterCase, ask
from commands import PROGRAM, Ran, environment
from harness import wait_for

SECONDS = 60
KEYS = [b"key%d" % number for number in range(50)]


class Operator(ClusterCase):
    no_disk = "it was not tried"  # the result of disk.enter

    def command(self, node, *words):
        """A secure node has `credentials`, which are options of the command, or `variables` for its environment."""
        return Ran("--node", node.client_endpoint, *getattr(node, "credentials", ()), *words, env=environment(**getattr(node, "variables", {})))

    def must(self, node, *words):
        ran = self.command(node, *words)
        self.assertEqual(ran.status, 0, ran)
        return ran.out.decode().strip()

    def said(self, node):
        return self.command(node, "status").out.decode().partition("\nas ")[0]

    def sees(self, node, words, read=None):
        """Waits until `status`, or what `read` returns, has the words. Returns the text from them on."""
        read = read or self.said
        try:
            return words + wait_for(lambda: (parts := read(node).partition(words))[1] and parts, words, SECONDS, pause=0.3)[2]
        except AssertionError:
            raise AssertionError("%r, and not %r" % (read(node), words)) from None

    def logs(self, node, words):
        return self.sees(node, words, harness.Node.errors)

    def paste(self, node, text):
        """Runs the first command of the text."""
        command = re.search("`(cartwheel .*?)`", text)[1]
        env = environment(CARTWHEEL_NODE=node.client_endpoint, PATH=os.path.dirname(PROGRAM) + ":" + os.environ["PATH"])
        done = subprocess.run(["sh", "-c", command], env=env, stdin=subprocess.DEVNULL, capture_output=True, timeout=SECONDS)
        self.assertEqual(done.returncode, 0, done)

    def fill(self, node):
        for key in KEYS:
            self.assertEqual(ask(node, SECONDS, op="put", key=key, value=key, timeout=20000)["status"], "ok")

    def begin(self, number, running=None, **options):
        """A cluster with KEYS, of which the first nodes run."""
        cluster = self.new_cluster(number, **options)
        self.join(cluster, *cluster.nodes[:running])
        self.fill(cluster[0])
        return cluster

    def join(self, cluster, *nodes):
        for node in nodes:
            node.launch()
        cluster.wait_ready(seconds=SECONDS, members=[node.name for node in cluster.live()])

    def small_disk(self, cluster, node):
        """Call it before the node starts."""
        if self.no_disk is not None:
            raise unittest.SkipTest(self.no_disk)
        volume = self.enterContext(contextlib.closing(disk.Disk(node, 512 * disk.MB)))
        self.addCleanup(cluster.kill)
        return volume

    def load(self, cluster, count):
        """Puts values of 50 KB. Returns their keys."""
        keys = [b"load%d" % number for number in range(count)]
        for key in keys:
            self.assertEqual(ask(cluster[0], SECONDS, op="put", key=key, value=os.urandom(50000), timeout=20000)["status"], "ok")
        return keys

    def remove(self, cluster, node):
        wait_for(lambda: Ran("--node", cluster[0].client_endpoint, "remove", node.name).status == 0, "the removal", SECONDS, pause=0.5)

    def expect(self, cluster, copies):
        """Each running node is healthy, and that many owners have each key."""
        for node in cluster.live():
            self.sees(node, "healthy: ")

        def copied():
            for _, reply in cluster.bulk(cluster.live()[0], ({"op": "inspect", "key": key} for key in KEYS)):
                if sum(one["role"] == "owner" and one["digest"] is not None for one in reply.get("replicas", [])) != copies:
                    return False
            return True
        wait_for(copied, "%d copies" % copies, SECONDS, pause=0.3)
        for request, reply in cluster.bulk(cluster.live()[0], ({"op": "get", "key": key, "timeout": 20000} for key in KEYS)):
            self.assertEqual(reply.get("values"), [request["key"]])
