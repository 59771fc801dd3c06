#!/usr/bin/python3
# tier: release
# queue: patient
"""test_spread.py - clients that have only a token use all its nodes in the first one's region, and no other.

Environment as in harness.py.
"""
import os
import time
from unittest import mock

import callers
import harness
from cluster import ask
from secure import Secure, TokenClient, altered, fields_of, new_secret

CLIENTS = 40  # at most; they all miss one of two nodes once in 10^12 runs
PATIENCE_SECONDS = 2 * 0.1  # A client waits so long for connections to the two near nodes, and then rightly asks the far one.


class Spread(harness.Case):
    options = None

    def test_clients_with_a_token(self):
        cluster = self.enterContext(Secure(2, settings={"node/region": "eu"}))
        cluster.add(harness.node_endpoints(), settings={"node/region": "us"})
        cluster.set_seeds()
        cluster.give(new_secret())
        cluster.up()
        token = cluster.must("user", "add", "chief", "--operator")
        self.assertEqual((fields_of(token)["nodes"], fields_of(token)["local"]), ([node.client_endpoint for node in cluster.nodes], 2))
        for node in cluster.nodes:
            node.client_class = lambda endpoint: TokenClient(endpoint, token)

        def gets():
            return [harness.wait_for(lambda: ask(node, op="stats"), "the counts", 60)["gets"] for node in cluster.nodes]

        def gets_of_a_client(caller, count):
            before = gets()
            began = time.monotonic()
            caller.connect([], timeout=60000)
            for _ in range(count):
                self.assertEqual(caller.call("get", key=b"cart")["status"], "not_found")
            took = time.monotonic() - began
            counts = [after - first for after, first in zip(gets(), before)]
            self.assertTrue(counts[2] == 0 or took >= PATIENCE_SECONDS, "a get went to the other region")
            return counts

        for text, count in (token, 1), (altered(token, local=0), 10):
            for language, command in callers.commands().items():
                with self.subTest(language=language, gets=count), mock.patch.dict(os.environ, CARTWHEEL_TOKEN=text, CARTWHEEL_NODE=""):
                    caller, served = callers.Caller(command), set()
                    self.addCleanup(caller.close)
                    for _ in range(CLIENTS):
                        counts = gets_of_a_client(caller, count)
                        served |= {node for node in (0, 1) if counts[node]}
                        if len(served) == 2:
                            break
                    self.assertEqual(served, {0, 1})


if __name__ == "__main__":
    harness.main()
