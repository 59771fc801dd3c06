#!/usr/bin/python3
"""test_resends_in_upgrade.py - resends in a cluster in which one node runs the last release."""
import os
import unittest

import harness
import releases
from cluster import ClusterCase, ask


@unittest.skipUnless(releases.LAST, "the last release is not built: make last-release")
class Resends(ClusterCase):
    def test_an_upgraded_node_knows_the_write_of_an_old_one_and_no_resend_is_lost(self):
        cluster = self.new_cluster(3)
        old, new = cluster[2], cluster[0]
        old.program = releases.LAST
        cluster.start()
        for number, (first, second) in enumerate(((old, new), (new, new), (new, old))):
            key, put = "cart%d" % number, {"op": "put", "value": b"milk", "put_id": os.urandom(16), "w": 3}
            context = ask(first, 30, key=key, **put)["context"]
            self.assertEqual(ask(old, 30, op="put", key=key, value=b"eggs", context=context, w=3)["status"], "ok")
            self.assertEqual(ask(second, 30, key=key, again=True, **put)["status"], "ok")
            self.assertEqual(sorted(ask(new, 30, op="get", key=key, r=3)["values"]),
                             [b"eggs"] if second is new else [b"eggs", b"milk"])
            self.assertEqual(ask(second, 30, key=key + " lost", again=True, **put)["status"], "ok")
            self.assertEqual(ask(first, 30, op="get", key=key + " lost")["values"], [b"milk"])


if __name__ == "__main__":
    harness.main()
