"""outcomes.py - runs the tests of one file, and prints how each has ended.

A test passes, fails, is skipped, or is a known failure: one that the section `cluster` of
tests/known-failures names. Only the first counts as passed. unittest's own summary cannot tell how
many those are, since it counts subtests and skipped classes as it counts tests.
"""
import functools
import os
import signal
import sys
import unittest

from sources import SOURCE

KNOWN_FAILURES = os.path.join(SOURCE, "tests/known-failures")
# The path from tests/, since two folders may have files of one name.
_PATH = os.path.relpath(os.path.realpath(sys.argv[0]), os.path.realpath(os.path.join(SOURCE, "tests")))
FILE = os.path.splitext(os.path.basename(_PATH) if _PATH.startswith("..") else _PATH)[0]


def known_failures(suite, path=KNOWN_FAILURES):
    """The names that the list has for this suite."""
    with open(path) as file:
        return {words[1] for words in map(str.split, file) if words[:1] == [suite]}


def name_of(test):
    """FILE.CLASS.METHOD; a subtest has the name of its test."""
    return getattr(test, "test_case", test).id().replace("__main__", FILE)


class Result(unittest.TextTestResult):
    known = frozenset()
    passed = 0

    def startTestRun(self):
        signal.signal(signal.SIGTERM, self.terminate)

    def terminate(self, number, frame):
        """Fails the running test, whose nodes and folders go with it. No other begins, so the failures are printed before SIGKILL."""
        self.failfast = True
        self.stop()
        sys.exit(1)

    def startTest(self, test):
        if name_of(test) in self.known:
            unittest.expectedFailure(test)
        super().startTest(test)

    def addSuccess(self, test):
        self.passed += 1
        super().addSuccess(test)


def _missing(known):
    """Those of the names that begin with this file's, and are no test in it."""
    def exists(name):
        return functools.reduce(lambda found, part: getattr(found, part, None), name.split(".")[1:],
                                sys.modules["__main__"])
    return sorted(name for name in known if name.split(".")[0] == FILE and not exists(name))


def run(path=KNOWN_FAILURES):
    """Runs the tests of the file that was started. Returns whether none has failed."""
    Result.known = known_failures("cluster", path)

    class Runner(unittest.TextTestRunner):
        resultclass = Result

    result = unittest.main(module="__main__", exit=False, testRunner=Runner).result
    for test, why in result.skipped:
        print("SKIP: %s: %s" % (name_of(test), why))
    for test, trace in result.expectedFailures:
        print("%sKNOWN: %s" % (trace, name_of(test)))
    stale = {name_of(test): "passes" for test in result.unexpectedSuccesses}
    stale.update((name, "does not exist") for name in _missing(Result.known))
    for name, why in stale.items():
        print("FAIL: %s %s: remove its line from tests/known-failures" % (name, why))
    failed = {name_of(test) for test, _ in result.failures + result.errors} | set(stale)
    print("%s: %d passed, %d failed" % (FILE, result.passed, len(failed)), flush=True)
    return not failed
