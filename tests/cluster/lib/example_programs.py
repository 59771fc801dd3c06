"""example_programs.py - runs the programs in examples/, and has the tests that its two REQ clients share."""
import os
import subprocess

import harness
from commands import PROGRAM
from sources import SOURCE

EXAMPLES = os.path.join(SOURCE, "examples")
CART = os.path.join(os.path.dirname(PROGRAM), "examples", "cart")
SECONDS = 60


def run(*words, **variables):
    """Returns the exit status, the standard output and the standard error."""
    done = subprocess.run(words, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=SECONDS,
                          env={**os.environ, **variables})
    return done.returncode, done.stdout, done.stderr


class ReqClient:
    """Tests for a harness.Case. `program` is the client's command, and `milk` what it prints for that one value."""

    def req(self, *words, node=None):
        return run(*self.program, "--node", node or self.node.client_endpoint, *words)

    def test_a_put_replaces_what_was_there(self):
        key = self.new_key().decode()
        self.assertEqual(self.req("get", key), (0, "[]\n", ""))
        self.put(key, b"tea")
        self.put(key, b"eggs")
        self.assertEqual(self.req("put", key, "milk"), (0, "ok, confirmed by 1 of the replicas\n", ""))
        self.expect_values(key, b"milk")
        self.assertEqual(self.req("get", key), (0, self.milk, ""))

    def test_a_refusal_is_an_error(self):
        status, out, err = self.req("put", "k" * 2000, "milk")
        self.assertEqual((status, out, err.split(":")[0]), (1, "", "too_large"))

    def test_a_dead_node_is_an_error(self):
        [dead] = harness.free_endpoints(1)
        self.assertEqual(self.req("get", "cart", node=dead), (1, "", "no reply from %s; is the node running?\n" % dead))

    def test_usage(self):
        for words in ("put", "cart"), ("get", "cart", "milk"):
            status, _, err = self.req(*words)
            self.assertNotEqual(status, 0)
            self.assertIn("use `get KEY` or `put KEY VALUE`", err)
