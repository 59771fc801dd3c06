#!/usr/bin/python3
# tier: short
"""test_examples.py - the programs in examples/ that need no package from npm, against real nodes.

test_failover.py has the faults that failover.py must survive, and docs/test_guides.py follows the folder's README.
"""
import os
import signal
import subprocess

import harness
from cluster import ClusterCase
from example_programs import CART, EXAMPLES, ReqClient, run
from secure import Secure, new_secret
from terminal import Terminal


class Req(ReqClient, harness.Case):
    program = [os.path.join(EXAMPLES, "req.py")]
    milk = "['milk']\n"


class Cart(ClusterCase):
    shape = {}

    def test_both_versions_are_kept_and_then_merged(self):
        for _ in range(2):  # The second run finds the cart of the first.
            status, out, err = run(CART, self.cluster[0].client_endpoint)
            self.assertEqual((status, err), (0, ""))
            self.assertEqual(sorted(line.partition(": ")[2] for line in out.splitlines() if " of 2: " in line),
                             ["bread eggs", "bread milk"])
            self.assertTrue(out.endswith("version 1 of 1: bread eggs milk\n"), out)
            self.on(1).expect_values(b"cart:anna", b"bread eggs milk")

    def test_errors(self):
        self.assertEqual(run(CART, *harness.free_endpoints(1)), (1, "", "cart: no reply; is the node running?\n"))
        status, _, err = run(CART, "nonsense")
        self.assertEqual(status, 1)
        self.assertIn("give one endpoint", err)


class Watch(ClusterCase):
    def test_a_failure_and_the_handoff_after_it(self):
        cluster = self.new_cluster(interval=100).start()
        self.client = self.client_of(cluster[0])
        with Terminal([os.path.join(EXAMPLES, "watch.py"), cluster[0].monitor], stdin=subprocess.DEVNULL) as watcher:
            watcher.expect("[node1] hints waiting: 0")
            cluster[1].kill()
            watcher.expect("[node1] node2 is down")
            self.put(b"cart", b"milk")
            watcher.expect("[node1] hints waiting: 1")
            watcher.clear()
            cluster[1].launch()
            watcher.expect("[node1] node2 is up", "[node1] hints delivered to node2: 1", "[node1] hints waiting: 0")
            watcher.process.send_signal(signal.SIGINT)
            self.assertEqual(watcher.process.wait(harness.STOP_SECONDS), -signal.SIGINT)


class WithToken(harness.Case):
    options = None

    def read(self, token, key):
        return run(os.path.join(EXAMPLES, "with_token.py"), key, CARTWHEEL_TOKEN=token)

    def test_a_token_gives_its_rights_and_no_others(self):
        with Secure(1) as cluster:
            cluster.give(new_secret())
            cluster.up()
            token = cluster.must("user", "add", "shop", "--prefix", "shop:")
            cluster.must("put", "shop:cart", "milk")
            self.assertEqual(self.read(token, "shop:cart"), (0, "['milk']\n", ""))
            status, out, err = self.read(token, "other")
            self.assertEqual((status, out, err.split(":")[0]), (1, "", "forbidden"))
            cluster.must("user", "remove", "shop")
            self.assertEqual(self.read(token, "shop:cart")[:2], (1, ""))

    def test_a_bad_token_is_refused_and_not_printed(self):
        for token in "", "secret", "cwu1_", "cwu1_gqZzZXJ2":
            self.assertEqual(self.read(token, "cart"),
                             (1, "", "set CARTWHEEL_TOKEN to the whole line that `cartwheel user add` has printed\n"))


if __name__ == "__main__":
    harness.main()
