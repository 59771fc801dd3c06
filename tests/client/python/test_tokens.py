"""test_tokens.py - what a token holds, the texts that are none, and how its clients spread."""
import base64
import os
import unittest
from unittest import mock

import msgpack
from zmq.utils import z85

from cartwheel import Client, tokens
from cartwheel.link import Answer
from scripted import table

SERVER, SECRET = bytes(range(32)), bytes(range(32, 64))


def token(**more):
    return "cwu1_" + base64.urlsafe_b64encode(msgpack.packb({"server": SERVER, "secret": SECRET, **more})).decode().rstrip("=")


class Tokens(unittest.TestCase):
    def test_the_fields(self):
        parsed = tokens.parse(token(nodes=["tcp://a:1"], spare=65535) + "\n")
        self.assertEqual((parsed.server, parsed.own.secret, parsed.nodes, parsed.spare), (z85.encode(SERVER), z85.encode(SECRET), ("tcp://a:1",), 65535))

    def test_spare_ports_follow_the_endpoints(self):
        given = ["tcp://a:7101", "tcp://b:65525", "tcp://c:65526", "ipc://d:1"]
        self.assertEqual(tokens.parse(token(spare=10)).with_spares(given), [*given, "tcp://a:7111", "tcp://b:65535"])
        self.assertEqual(tokens.parse(token()).with_spares(given), given)

    def test_what_is_no_token(self):
        for text in "", token()[1:], token()[:-8], token(secret=bytes(31)), token(spare=65536), token(spare=-1), token(local=-1), token(local="2"), token(nodes=["a:1"]):
            self.assertRaisesRegex(ValueError, "^token: not a token", tokens.parse, text)


class Spread(unittest.TestCase):
    def walk(self, case):
        """Returns the node at which a new client begins, and its node after a reply to `status`."""
        endpoints = ["tcp://10.0.0.%d:7101" % number for number in range(len(case["nodes"]))]
        members = [{"name": endpoint, "client": endpoint, "reachable": "unreachable" not in words, "state": "leaving" if "leaving" in words else "up",
                    **({"region": words[:2]} if words else {})} for endpoint, words in zip(endpoints, case["nodes"])]
        text = token(nodes=endpoints, spare=50, **({"local": case["local"]} if "local" in case else {}))
        with Client(*(endpoints if case.get("listed") else ()), token=text) as client:
            nodes = client._nodes
            self.assertCountEqual([link.endpoint for link in nodes.given[:len(endpoints)]], endpoints, "the spare ports stay last")
            first = nodes.current
            with mock.patch.object(nodes.check, "is_ours", return_value=True), self.assertRaises(StopIteration):
                errand = nodes.discovery._ask(first, 0.0)
                next(errand)
                errand.send(Answer({"cluster_id": "1d", "node": first.endpoint, "members": members}))
            return endpoints.index(first.endpoint), endpoints.index(nodes.current.endpoint)

    def test_each_case(self):
        self.enterContext(mock.patch.dict(os.environ, CARTWHEEL_NODE=""))
        for case in table("spreads"):
            begins, later = zip(*(self.walk(case) for _ in range(60)))
            self.assertEqual((sorted(set(begins)), sorted(set(later))), (case["begins"], case["later"]), case["name"])
