# tier: short
"""test_outcomes.py - only a test that passes counts as passed: outcomes.py, on a file of sample tests."""
import os
import subprocess
import sys
import tempfile
import unittest

import harness
from sources import LIBRARY

SAMPLE = """
import sys, unittest, outcomes

class Some(unittest.TestCase):
    def test_passes(self):
        pass

    def test_fails(self):
        for number in range(3):
            with self.subTest(number):
                self.fail("a fault")

    def test_skips(self):
        self.skipTest("no tool")

class Other(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        raise unittest.SkipTest("no network")

    def test_never_runs(self):
        pass

sys.exit(not outcomes.run("known"))
"""
FAILS = "cluster test_sample.Some.test_fails a user meets a fault\n"

TERMINATED = """
import os, signal, sys, unittest, outcomes

class Some(unittest.TestCase):
    def test_1_fails(self):
        self.fail("an early fault")

    def test_2_outlasts_the_limit(self):
        self.addCleanup(print, "cleaned up")
        for number in range(2):
            with self.subTest(number):
                print("subtest", number)
                os.kill(os.getpid(), signal.SIGTERM)

    def test_3_never_begins(self):
        pass

sys.exit(not outcomes.run("known"))
"""


def sample(known, source=SAMPLE):
    """The exit status and the output of the sample, with this list of known failures."""
    with tempfile.TemporaryDirectory() as folder:
        for name, text in (("test_sample.py", source), ("known", known)):
            with open(os.path.join(folder, name), "w") as file:
                file.write(text)
        done = subprocess.run([sys.executable, "-B", "test_sample.py"], cwd=folder, text=True, timeout=60,
                              env={**os.environ, "PYTHONPATH": LIBRARY}, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    return done.returncode, done.stdout


class KnownFailures(unittest.TestCase):
    def expect(self, known, status, *lines):
        ended, said = sample(known)
        self.assertEqual(ended, status, said)
        for line in lines:
            self.assertIn(line, said.splitlines())

    def test_a_failure_that_is_not_listed_fails(self):
        self.expect("# " + FAILS + FAILS.replace("cluster", "torture"), 1, "test_sample: 1 passed, 1 failed")

    def test_a_listed_failure_neither_fails_nor_passes(self):
        self.expect(FAILS, 0, "KNOWN: test_sample.Some.test_fails", "test_sample: 1 passed, 0 failed")

    def test_a_listed_test_that_passes_fails(self):
        self.expect(FAILS + "cluster test_sample.Some.test_passes mended\n", 1, "test_sample: 0 passed, 1 failed",
                    "FAIL: test_sample.Some.test_passes passes: remove its line from tests/known-failures")

    def test_a_line_without_a_test_fails(self):
        self.expect(FAILS + "cluster test_sample.Some.test_gone renamed\n", 1,
                    "FAIL: test_sample.Some.test_gone does not exist: remove its line from tests/known-failures")


class TimeLimit(unittest.TestCase):
    def test_sigterm_ends_the_file_and_prints_its_failures(self):
        ended, said = sample("", TERMINATED)
        self.assertEqual(ended, 1, said)
        for words in "AssertionError: an early fault", "cleaned up", "test_sample: 0 passed, 2 failed":
            self.assertIn(words, said)
        self.assertNotIn("subtest 1", said)


if __name__ == "__main__":
    harness.main()
