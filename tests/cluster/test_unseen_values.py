#!/usr/bin/python3
"""test_unseen_values.py - the context of a write's reply covers a replaced value that its client has never seen."""
import unittest

import harness
import releases
from cluster import ClusterCase

KEY = b"cart"


class UnseenValues(ClusterCase):
    def write(self, node, value, **fields):
        reply = self.client_of(node).op("put", key=KEY, value=value, **fields)
        self.assertEqual(reply["status"], "ok", reply)
        return reply["context"]

    def values(self, node, **fields):
        return sorted(self.client_of(node).op("get", key=KEY, **fields)["values"])

    def test_it_stays_until_its_successor_arrives(self):
        cluster = self.new_cluster(2, n=2, r=1, w=1).start()
        near, far = cluster.nodes
        phone = self.write(near, b"milk", w=2, strict=True)
        far.stop()
        self.write(near, b"milk eggs", context=phone)
        laptop = self.write(near, b"bread")
        near.kill()
        far.start()
        harness.wait_for(lambda: self.client_of(far).op("get", key=KEY)["status"] == "ok", "a read without the other node", 60)
        self.write(far, b"bread butter", context=laptop)
        self.assertEqual(self.values(far), [b"bread butter", b"milk"])
        near.start()
        cluster.wait_ready()
        self.assertEqual(self.values(far, r=2, strict=True), [b"bread butter", b"milk eggs"])

    def test_it_stays_although_a_read_with_a_fallback_has_presumed_its_witness(self):
        cluster = self.new_cluster(4, n=3, r=2, w=2).start()
        self.write(cluster[0], b"order", w=3, strict=True)
        asked = self.client_of(cluster[0]).op("get", key=KEY, r=3, explain=True)["explain"]
        names = {one["node"] for one in asked if one["role"] == "owner"}
        home, *far = (node for node in cluster.nodes if node.name in names)
        fallback, = (node for node in cluster.nodes if node.name not in names)
        cluster.kill(far)
        for node in far:
            cluster.wait_down(node)
        self.write(home, b"order, paid", context=self.client_of(home).op("get", key=KEY)["context"])
        note = self.write(home, b"note")
        cluster.kill([home, fallback])
        for node in far:
            node.launch()
        for node in far:
            node.wait_ready()
        harness.wait_for(lambda: self.client_of(far[0]).op("get", key=KEY, strict=True)["status"] == "ok", "a read of both owners", 60)
        self.assertEqual(self.client_of(far[0]).op("delete", key=KEY, context=note)["status"], "ok")
        self.assertEqual(self.values(far[0], strict=True), [b"order"])

    @unittest.skipUnless(releases.LAST, "the last release is not built: make last-release")
    def test_such_contexts_pass_between_this_version_and_the_last_release(self):
        cluster = self.new_cluster(2, n=2, r=2, w=2)
        new, old = cluster.nodes
        old.program = releases.LAST
        cluster.start()
        phone = laptop = b""
        for turn, node in enumerate((new, new, old, new, old, old, new)):
            phone = self.write(new, b"phone %d" % turn, context=phone)
            laptop = self.write(node, b"laptop %d" % turn, context=laptop)
            for reader in new, old:
                self.assertEqual(self.values(reader, floor=laptop), [b"laptop %d" % turn, b"phone %d" % turn])


if __name__ == "__main__":
    harness.main()
