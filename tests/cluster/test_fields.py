#!/usr/bin/python3
# tier: short
"""test_fields.py - fields of a key on real nodes: limits, examples, commands and exports.

Environment: CARTWHEEL names the node's program; CARTWHEEL_BUILD the folder that holds `cartwheel`.
"""
import os
import subprocess
from concurrent.futures import ThreadPoolExecutor

import callers
import harness
from cluster import Cluster, ask
from commands import ABSENT, DONE, USAGE, Ran

EXAMPLES = {
    "cart_fields": "cart: bread=1 milk=1\n"
                   "the phone wants 6 eggs and 3 milk, while the laptop removes milk and bread\n"
                   "cart: eggs=6 milk=3\n",
    "session": "hello, anna\nhello, anna\nplease log in\n",
    "best_seller": "6 Emma\n2 Dracula\n"}


class Fields(harness.Case):
    options = None

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.cluster = Cluster(3)
        cls.addClassCleanup(cls.cluster.close)
        cls.nodes = [word for node in cls.cluster.nodes for word in ("--node", node.client_endpoint)]

    def test_a_full_key_names_the_limit(self):
        with Cluster(1, settings={"limits/value": 1024}) as small:
            replies = [ask(small[0], 30, op="put", key=b"full", field=name, value=bytes(1024),
                           timeout=20000) for name in "abcde"]
        self.assertEqual([one["status"] for one in replies], 4 * ["ok"] + ["too_many_siblings"])
        self.assertIn("limits/value", replies[-1]["message"])

    def test_examples(self):
        """A cart, a session and a count, in each language."""
        def run(command):
            return subprocess.run(command, capture_output=True, text=True, timeout=120,
                                  env={**os.environ, "CARTWHEEL_NODE": " ".join(self.nodes[1::2])})
        with ThreadPoolExecutor() as pool:
            for name, said in EXAMPLES.items():
                for done in pool.map(run, callers.examples(name)):
                    self.assertEqual((done.returncode, done.stderr, done.stdout), (0, "", said),
                                     done.args)

    def test_command_line(self):
        run = lambda *words: Ran(*self.nodes, *words)  # noqa: E731
        self.assertEqual(run("put", "basket").status, USAGE)
        self.assertEqual(run("put", "basket", "--field", "").status, USAGE)
        self.assertEqual(run("put", "basket", "mine").status, DONE)
        self.assertEqual(run("put", "basket", "2", "--field", "milk").status, DONE)
        self.assertEqual(run("put", "basket", "--field", "gift").status, DONE)
        self.assertEqual(run("get", "basket").out, b"mine\n")
        self.assertEqual(run("get", "basket", "--field", "milk").out, b"2\n")
        self.assertEqual(run("get", "basket", "--fields").out, b"gift\t\nmilk\t2\n")
        self.assertIn(b"FIELDS", run("inspect", "basket").out)
        path = os.path.join(self.cluster[0].folder, "export")
        self.assertEqual(run("export", path).status, DONE)
        self.assertEqual(run("delete", "basket", "--field", "milk").status, DONE)
        self.assertEqual(run("delete", "basket", "--field", "milk").status, ABSENT)
        self.assertEqual(run("get", "basket", "--fields").out, b"gift\t\n")
        self.assertEqual(run("import", path).status, DONE)
        self.assertEqual(run("get", "basket", "--fields").out, b"gift\t\nmilk\t2\n")
        with Cluster(1) as other:
            there = ("--node", other[0].client_endpoint)
            self.assertEqual(Ran(*there, "import", path).status, DONE)
            self.assertEqual(Ran(*there, "get", "basket", "--fields").out, b"gift\t\nmilk\t2\n")
            self.assertEqual(Ran(*there, "get", "basket").out, b"mine\n")
        self.assertEqual(run("delete", "basket").status, DONE)
        self.assertEqual(run("get", "basket", "--fields").status, ABSENT)


if __name__ == "__main__":
    harness.main()
