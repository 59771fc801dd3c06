"""test_cluster.py - the cluster file."""
import os
import tempfile
import unittest
from pathlib import Path
from unittest import mock

from cartwheel.cluster import Cluster, complete, find, flatten

A, B = "tcp://a:1", "tcp://b:1"


def read(saved, **variables):
    with tempfile.TemporaryDirectory() as folder:
        path = Path(folder, "cluster")
        path.write_bytes(saved if isinstance(saved, bytes) else saved.encode())
        with mock.patch.dict(os.environ, {"CARTWHEEL_CLUSTER": str(path), "CARTWHEEL_NODE": "", **variables}):
            return find()


class File(unittest.TestCase):
    def test_forms(self):
        text = "# both\r\nnode = %s # first\r\n\r\n  node='%s'" % (A, B)
        for saved in text, *(text.encode(one) for one in ("utf-8-sig", "utf-16", "utf-16-le", "utf-16-be")):
            self.assertEqual(read(saved), Cluster((A, B)))
        self.assertEqual(read("certificate = /c\nnode = %s\nkey = /k" % A), Cluster((A,), "/c", ("/k",)))
        self.assertEqual(read("token = t"), Cluster((), token="t"))

    def test_the_variable_replaces_the_nodes_and_keeps_the_token(self):
        self.assertEqual(read("node = %s\ntoken = t" % A, CARTWHEEL_NODE=B), Cluster((B,), token="t"))

    def test_nodes_as_the_command_takes_them(self):
        for given in ["a:1, tcp://b ::1,[::1]:80"], [["a:1", "b"], "[::1] [::1]:80"]:
            self.assertEqual(complete(flatten(given)), ["tcp://a:1", "tcp://b:7101", "tcp://[::1]:7101", "tcp://[::1]:80"])
        self.assertEqual(complete(["ipc:///a b"]), ["ipc:///a b"])
        for given in "", [], "a:", "a:0", "a:65536", 7101:
            self.assertRaises(ValueError, complete, flatten([given]))

    def test_an_error_names_the_line(self):
        for text, words in (("\nnodes = a", ":2: "), ("key = k", ":1: "), ("node = a\nkey = k\nkey = l", ":3: "), ("node = a b", ":1: "),
                            ("", "name nodes"), ("certificate = c\nnode = a", "name nodes")):
            self.assertRaisesRegex(ValueError, words, read, text)
