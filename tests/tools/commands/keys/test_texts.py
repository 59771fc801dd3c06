#!/usr/bin/python3
# tier: short
"""test_texts.py - keys and values come back from the command line as they went in, whatever bytes they are made of.

Environment: CARTWHEEL names the node's program; CARTWHEEL_BUILD the folder that holds `cartwheel`.
"""
import base64
import json
import os

import harness
from commands import ABSENT, DONE, REFUSED, Ran

KEYS = ["müller".encode(), "買い物/👩‍👩‍👧".encode(), b"plain", b"a b\\c", b"\\x41", b"a\\x5cx41", b"\\", b"\\x", b"\xff\xfe", b"\x00", b"line\nbreak\r",
        "a\u202eb".encode(), "\u009b31m".encode(), b"\xc3", b"\xed\xa0\x80", b"\xc0\xaf", b"x" * 1024, bytes(range(256))]


class Texts(harness.Case):
    options = None

    def setUp(self):
        super().setUp()
        self.node = harness.Node()
        self.addCleanup(self.node.close)
        self.client = self.node.client

    def run_on(self, *arguments, status=DONE):
        ran = Ran("--node", self.node.client_endpoint, *arguments)
        self.assertEqual(ran.status, status, ran)
        return ran

    def keys(self, *options):
        return self.run_on("keys", *options).out.decode().splitlines()

    def test_keys_can_be_given_back(self):
        for number, key in enumerate(KEYS):
            self.put(key, b"%d" % number)
        printed = self.keys()
        self.assertEqual(len(printed), len(KEYS))
        self.assertIn("müller", printed)
        self.assertIn(r"\xff\xfe", printed)
        self.assertIn(r"a b\c", printed)
        for text in printed:
            self.assertTrue(text.isprintable() or "\u200d" in text, ascii(text))
        found = {int(self.run_on("get", "--", text).out) for text in printed}
        self.assertEqual(found, set(range(len(KEYS))))
        for text in printed:
            self.run_on("put", "--", text, "new")
        self.assertEqual(sorted(self.keys()), sorted(printed), "no other key is written")
        path = os.path.join(self.node.folder, "file")
        self.run_on("export", path)
        for text in printed:
            self.run_on("inspect", "--", text)
            self.run_on("delete", "--", text)
        self.assertEqual(self.keys(), [])
        self.run_on("import", path, r"\xff\xfe")
        self.assertEqual(self.keys("--prefix", r"\xff"), [r"\xff\xfe"])
        self.run_on("import", path)
        self.assertEqual(sorted(self.keys()), sorted(printed))

    def test_what_looks_like_a_byte_is_a_key_too(self):
        """Programs and scripts may have written such keys."""
        self.run_on("put", r"a\xff", "typed")
        self.assertEqual(self.get(rb"a\xff")["values"], [b"typed"])
        self.assertEqual(self.run_on("get", r"a\xff").out, b"typed\n")
        self.assertEqual(self.keys(), [r"a\x5cxff"])
        self.put(b"a\xff", b"byte")
        self.assertEqual(self.run_on("get", r"a\xff").out, b"byte\n")
        self.assertEqual(self.run_on("get", r"a\x5cxff").out, b"typed\n")

    def test_json_can_be_turned_back(self):
        def back(value):
            return value.encode() if isinstance(value, str) else base64.b64decode(value["base64"], validate=True)
        for key in KEYS:
            self.put(key, b"")
        out = self.run_on("keys", "--json").out
        self.assertIn("müller".encode(), out)
        self.assertNotIn("\u202e".encode(), out)
        self.assertEqual(sorted(map(back, json.loads(out))), sorted(KEYS))
        for value in KEYS + [b"", b"a\xff", b"ab\xff", b"abc\xff"]:
            self.put(b"key", value, context=self.get(b"key")["context"])
            self.assertEqual(list(map(back, json.loads(self.run_on("get", "--json", "key").out)["values"])), [value])

    def test_the_form_of_before(self):
        self.put("müller\\".encode(), b"\xff\\")
        self.assertEqual(self.keys("--ascii"), [r"m\xc3\xbcller" + "\\"])
        self.assertEqual(json.loads(self.run_on("keys", "--json", "--ascii").out), [r"m\xc3\xbcller\x5c"])
        self.assertEqual(json.loads(self.run_on("get", "--json", "--ascii", "müller\\").out), {"values": [r"\xff\x5c"]})

    def test_raw_bytes(self):
        value = bytes(range(256))
        self.put(b"key", value)
        self.assertEqual(self.run_on("get", "--raw", "key").out, value)
        self.put(b"key", b"twin")
        ran = self.run_on("get", "--raw", "key", status=REFUSED)
        self.assertEqual(ran.out, b"")
        self.assertIn("siblings", ran.err)
        self.assertEqual(self.run_on("get", "--raw", "none", status=ABSENT).out, b"")


if __name__ == "__main__":
    harness.main()
