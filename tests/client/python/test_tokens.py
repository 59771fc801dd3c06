"""test_tokens.py - what a token holds, and the texts that are none."""
import base64
import unittest

import msgpack
from zmq.utils import z85

from cartwheel import tokens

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
        for text in "", token()[1:], token()[:-8], token(secret=bytes(31)), token(spare=65536), token(spare=-1), token(nodes=["a:1"]):
            self.assertRaisesRegex(ValueError, "^token: not a token", tokens.parse, text)
