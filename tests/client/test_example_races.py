#!/usr/bin/python3
# tier: release
"""test_example_races.py - two clients call the functions of the examples at the same moment.

Environment: NODES (1). With more, a busy machine can make twins (docs/develop/consistency.md, Retries).
"""
import os
import subprocess
from concurrent.futures import ThreadPoolExecutor

import callers
import harness
from cartwheel import Client
from cluster import ClusterCase
from examples.best_seller import sell, this_hour
from examples.cart_fields import choose, contents
from examples.session import log_in, log_out, visit

ROUNDS = 1000


class Races(ClusterCase):
    shape = {"number": int(os.environ.get("NODES", 1)), "durability": "none"}

    def setUp(self):
        super().setUp()
        self.nodes = [self.cluster[index].client_endpoint for index in (0, -1)]
        self.one, self.other = (self.enterContext(Client(node, timeout=30)) for node in self.nodes)
        self.pool = self.enterContext(ThreadPoolExecutor(2))

    def race(self, *calls):
        for done in [self.pool.submit(*call) for call in calls]:
            done.result()

    def test_a_logout_beside_a_visit(self):
        for _ in range(ROUNDS):
            token = log_in(self.one, "anna")
            self.race((visit, self.one, token), (log_out, self.other, token))
            self.assertIsNone(visit(self.one, token))

    def test_a_double_click(self):
        for cart in map(str, range(ROUNDS)):
            self.race((choose, self.one, cart, {"milk": "1"}), (choose, self.other, cart, {"milk": "2"}))
            self.assertIn(contents(self.one, cart), ("milk=1", "milk=2"))

    def test_a_reset_beside_a_sale(self):
        for hour in map(this_hour, range(ROUNDS)):
            sell(self.one, hour, "Emma", 1000)
            self.race((self.other.remove, hour), (sell, self.one, hour, "Emma", 1))
            left = self.one.get(hour, field="Emma", times=True)
            self.assertTrue(not left.found or (left.count == 1 and left.ends), left)

    def test_all_in_node_js(self):
        if not callers.has_node():
            self.skipTest("there is no Node client here")
        done = subprocess.run(["node", os.path.join(callers.SOURCE, "tests/client/races.mjs"), str(ROUNDS)],
                              env={**os.environ, "CARTWHEEL_NODE": " ".join(self.nodes)},
                              capture_output=True, text=True, timeout=300)
        self.assertEqual((done.returncode, done.stderr), (0, ""))


if __name__ == "__main__":
    harness.main()
