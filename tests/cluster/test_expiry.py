#!/usr/bin/python3
# tier: short
"""test_expiry.py - values with a ttl on real nodes: shown until their end and not after it, by all clients and nodes.

Environment: CARTWHEEL names the node's program; CARTWHEEL_BUILD the folder that holds `cartwheel`.
"""
import os
import time

import cartwheel
import harness
from cluster import Cluster, ask
from commands import ABSENT, DONE, USAGE, Ran
from harness import wait_for


class Expiry(harness.Case):
    options = None

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.cluster = Cluster(3)
        cls.addClassCleanup(cls.cluster.close)
        cls.endpoints = [node.client_endpoint for node in cls.cluster.nodes]

    def values(self, key, node=0, **fields):
        return ask(self.cluster[node], op="get", key=key, **fields)["values"]

    def test_shown_until_its_end(self):
        began = time.time()
        reply = ask(self.cluster[0], 5, op="put", key=b"short", value=b"1", ttl=2)
        self.assertEqual(reply["status"], "ok", reply)
        self.assertEqual(ask(self.cluster[1], op="put", key=b"long", value=b"2", ttl=3600)["status"], "ok")
        if time.time() < began + 1.5:
            self.assertEqual(self.values(b"short", 2), [b"1"])
        for node in range(3):
            wait_for(lambda: self.values(b"short", node) == [], "the value to end", 10)
            self.assertGreaterEqual(time.time(), began + 2)
            self.assertEqual(self.values(b"long", node), [b"2"])
        wait_for(lambda: ask(self.cluster[0], 30, op="stats")["expiring"] > 0, "the gauge", 30)
        session = ask(self.cluster[0], op="get", key=b"short")
        self.assertEqual(session["status"], "not_found")
        ask(self.cluster[1], op="put", key=b"short", value=b"3", context=session["context"])
        self.assertEqual(self.values(b"short"), [b"3"])

    def test_bounds(self):
        for wrong in (0, -1, 315360001, "30m", 1.5):
            reply = ask(self.cluster[0], op="put", key=b"key", value=b"", ttl=wrong)
            self.assertEqual(reply["status"], "bad_request")
            self.assertIn("ttl: an integer from 1 to 315360000 is needed", reply["message"])
        self.assertEqual(ask(self.cluster[0], op="get", key=b"key", ttl=1)["status"], "bad_request")

    def test_command_line(self):
        key = "from the command line"
        nodes = [word for endpoint in self.endpoints for word in ("--node", endpoint)]
        for wrong in ("0", "30x", "m", "30mm", "-1", "5000000d", ""):
            self.assertEqual(Ran(*nodes, "put", key, "value", "--ttl", wrong).status, USAGE, wrong)
        self.assertEqual(Ran(*nodes, "put", key, "value", "--ttl", "30m").status, DONE)
        shown = Ran(*nodes, "inspect", key)
        self.assertIn(b"ENDS", shown.out)
        ends = ask(self.cluster[0], op="inspect", key=key)["replicas"][0]["ends"] / 1000
        self.assertLess(abs(ends - time.time() - 1800), 60)
        path = os.path.join(self.cluster[0].folder, "export")
        self.assertEqual(Ran(*nodes, "export", path).status, DONE)
        with Cluster(1) as other:
            self.assertEqual(Ran("--node", other[0].client_endpoint, "import", path).status, DONE)
            self.assertEqual(ask(other[0], op="inspect", key=key)["replicas"][0]["ends"] / 1000, ends)
        self.assertEqual(Ran(*nodes, "put", key, "value", "--ttl", "1").status, DONE)
        wait_for(lambda: Ran(*nodes, "get", key).status == ABSENT, "the value to end", 10)

    def test_python(self):
        with cartwheel.Client(*self.endpoints) as client:
            client.put("session", "anna", ttl=1)
            wait_for(lambda: client.get("session").values == [], "the value to end", 10)
            client.put("session", "anna", client.get("session").context, ttl=60)
            first = ask(self.cluster[0], op="inspect", key="session")["replicas"][0]["ends"]
            client.update("session", lambda siblings: siblings[0], ttl=3600)
            self.assertGreater(ask(self.cluster[0], op="inspect", key="session")["replicas"][0]["ends"], first + 3000000)


if __name__ == "__main__":
    harness.main()
