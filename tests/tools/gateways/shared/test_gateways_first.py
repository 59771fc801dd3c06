#!/usr/bin/python3
"""test_gateways_first.py - upgraded gateways serve on nodes of the last release, as in an upgrade by Helm."""
import unittest

import harness
import releases
from cluster import ClusterCase, ask
from harness import wait_for
from http_gateway import Gateway
from redis_gateway import LOOSE, RedisGateway, TappedGateway


@unittest.skipUnless(releases.LAST, "the last release is not built: make last-release")
class GatewaysFirst(ClusterCase):
    def setUp(self):
        super().setUp()
        self.nodes = self.new_cluster(3, durability="none")
        for node in self.nodes:
            node.program = releases.LAST
        self.nodes.start()

    def test_renewals_and_claims(self):
        wire = RedisGateway(self, self.nodes.nodes).connect()
        for words, reply in ((["SET", "session", "anna", "EX", 100], b"OK"), (["EXPIRE", "session", 900], 1),
                             (["GETEX", "session", "EX", 2000], b"anna"), (["EXPIRE", "missing", 900], 0),
                             (["SADD", "seats", "4a"], 1), (["SADD", "seats", "4a"], 0), (["SREM", "seats", "4a"], 1)):
            self.assertEqual(wire(*words), reply, words)
        self.assertGreater(wire("TTL", "session"), 900)

    def test_a_set_removes_what_its_first_write_has_missed(self):
        tapped, wire = TappedGateway(self, self.nodes[0], *LOOSE), RedisGateway(self, [self.nodes[1]]).connect()

        def is_blind():
            wire.pipeline([["DEL", "order"], ["HSET", "order", "old", 1]])
            until = ask(self.nodes[0], op="ping")["clock"] + 19000
            tapped.added = {"write": {"again": True, "timeout": 20000, "until": until}}  # Its lease has ended.
            self.assertEqual(tapped("SET order new"), b"OK")
            return "replace" in tapped.requests[0]

        wait_for(is_blind, "a SET without a read")
        got = ask(self.nodes[2], op="get", key="order", fields=True, r=3)
        self.assertEqual((got["values"], got["fields"]), ([b"new"], []))

    def test_a_logout_holds(self):
        gateway = self.enterContext(Gateway(self.nodes[0].client_endpoint))
        touch = {"If_Match": "*", "Idempotency_Key": "touch 1"}
        for code, method, body, headers in ((201, "PUT", "anna", {}), (204, "PUT", "touched", touch), (204, "PUT", "touched", touch),
                                            (204, "DELETE", None, {}), (412, "PUT", "touched", {"If_Match": "*"}), (404, "GET", None, {})):
            self.assertEqual(gateway.ask(method, "/keys/session", body, **headers)[0], code, (method, headers))


if __name__ == "__main__":
    harness.main()
