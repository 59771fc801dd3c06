#!/usr/bin/python3
# tier: release
"""test_checkers.py - `make test`, `make quick` and the linters fail when they should.

Their scripts run in a small tree without git. Its `make` and its unit tests only print their
arguments. The tests of its clients are real. ESLint needs npm and its registry.
"""
import os
import re
import shutil
import subprocess
import sys
import tempfile

import harness
from sources import SOURCE

BAD_SHELL = "#!/bin/sh\ncd $1\n"
BAD_JAVASCRIPT = "export const one = () => missing;\n"
UNTYPED = "def one():\n    return 1\n"
PYTHON_TEST = """import unittest
from cartwheel.step import down
class Step(unittest.TestCase):
    def test_down(self):
        self.assertEqual(down(2), 1)
"""
NODE_TEST = """import assert from "node:assert";
import { test } from "node:test";
import { down } from "../../../client/node/step.mjs";
test("down", () => assert.equal(down(2), 1));
"""
WITH_NODES = "import harness, signal, sys\n"
REDIS = "tools/gateways/redis"


class Checkers(harness.Case):
    options = None

    def setUp(self):
        self.folder = self.enterContext(tempfile.TemporaryDirectory(prefix="cartwheel-"))
        shutil.copytree(os.path.join(SOURCE, "tests/lint"), os.path.join(self.folder, "tests/lint"))
        for name in ("list", "one", "quick", "watch"):
            shutil.copy(os.path.join(SOURCE, "tests", name), os.path.join(self.folder, "tests"))
        for name in ("tests/tidy/run", "tests/runner/times", "tests/cluster/lib/node_packages.py", "tests/cluster/lib/harness.py"):
            self.write(name, "")
        self.write("tests/store/test_store.c", "    Test (store_bdb, name)\nTest (store_memory, put)\n")
        self.unit(tested=2)

    def write(self, name, text):
        path = os.path.join(self.folder, name)
        os.makedirs(os.path.dirname(path), exist_ok=True)
        with open(path, "w") as file:
            file.write(text)
        os.chmod(path, 0o755)

    def unit(self, tested, status=0, folder="store"):
        self.write("tests/%s/unit" % folder, '#!/bin/sh\necho "$CRITERION_TEST_PATTERN Tested: %d"\nexit %d\n' % (tested, status))

    def said(self, status, *command, **more):
        done = subprocess.run(["bash", *command], cwd=self.folder, env={**os.environ, "MAKE": "echo", "PYTHON3": sys.executable, **more},
                              text=True, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=600)
        self.assertEqual(done.returncode, status, done.stdout)
        return done.stdout

    def test_suites_come_from_the_file(self):
        for name in ("store/store", "store/store.c", "tests/store/test_store.c"):
            self.assertIn("@(store_bdb|store_memory)/*", self.said(0, "tests/one", name))

    def test_zero_tests_fail(self):
        self.assertIn("OF=", self.said(1, "tests/one"))
        self.assertIn("tests/store has: store", self.said(1, "tests/one", "store/stor"))
        self.assertIn("no file of tests", self.said(1, "tests/one", "nowhere/store"))
        self.unit(tested=0)
        self.assertIn("no test ran", self.said(1, "tests/one", "store/store"))

    def test_failed_test_or_build_fails(self):
        self.said(1, "tests/one", "store/store", MAKE="false")
        self.unit(tested=2, status=1)
        self.said(1, "tests/one", "store/store")

    def test_a_script_without_tests_fails(self):
        self.write("tests/client/python/test_step.py", "")
        self.write("tests/client/node/test_step.mjs", "")
        self.assertRegex(self.said(1, "tests/one", "client/node/step"), "no test ran")
        self.assertRegex(self.said(1, "tests/one", "client/python/step"), "no test ran")

    def quick(self, status, files, **more):
        self.write("tests/lint/run", "")
        for name in files.split():
            if not os.path.exists(os.path.join(self.folder, name)):
                self.write(name, "")
        return self.said(status, "tests/quick", FILES=files, **{"QUICK_SECONDS": "9999", **more})

    def test_quick_chooses_by_the_change(self):
        self.write("tests/store/test_cache.c", "")
        self.write("tests/store/test_verify.c", "page_size ();\n")
        said = self.quick(0, "store/bdb/pages/page.h store/store.c")
        self.assertRegex(said, r"(?s)== tests/store/test_store.c.*test_verify.c.*test_cache.c.*sim SEEDS=10.*house rules.*linters")
        said = self.quick(0, "store/bdb/pages/page.h", QUICK_SECONDS="0")
        self.assertRegex(said, r"(?s)== tests/store/test_verify.c\n.*left for: make test OF='tests/store/test_cache.c tests/store/test_store.c'")
        self.assertNotIn("--silent", self.quick(0, "README.md"))
        self.assertIn("failed: the build of tests/store/unit", self.quick(1, "store/store.c", MAKE="false"))
        self.assertIn("no file store/stor.c", self.said(1, "tests/quick", FILES="store/stor.c"))

    def test_quick_fails_for_a_source_without_tests(self):
        for name in (REDIS + "/on_strings.c", "client/python/cartwheel/ring.py", "client/node/link.js", "tools/setup",
                     "tools/gateways/web/page/ring.js", "simulator/checkers/stages.h"):
            self.assertIn(name + " has no tests", self.quick(1, "store/store.c " + name))

    def test_quick_ends_at_a_failed_unit_test_of_the_folder(self):
        self.write("tests/%s/test_commands.c" % REDIS, "")
        self.write("tests/%s/test_replies.py" % REDIS, WITH_NODES)
        self.unit(tested=1, folder=REDIS)
        self.assertRegex(self.quick(0, REDIS + "/on_strings.c"), r"(?s)test_commands.c.*test_replies.py.*OF=words")
        self.unit(tested=1, status=1, folder=REDIS)
        said = self.quick(1, REDIS + "/on_strings.c")
        self.assertIn("failed: tests/%s/test_commands.c" % REDIS, said)
        self.assertNotRegex(said, "test_replies|OF=words|house rules|linters")

    def test_quick_fails_if_a_unit_test_hangs(self):
        self.write("tests/%s/test_job.c" % REDIS, "")
        self.write("tests/%s/unit" % REDIS, "#!/bin/sh\nexec tail -f /dev/null\n")
        self.assertIn("failed: tests/%s/test_job.c" % REDIS, self.quick(1, REDIS + "/job.c", HANG_SECONDS="1"))

    def test_quick_finds_a_mistake_in_each_client(self):
        self.write("tests/client/python/test_sums.py", PYTHON_TEST)
        self.write("tests/client/node/test_sums.mjs", NODE_TEST)
        self.write("client/python/cartwheel/__init__.py", "")
        for name, text in (("client/python/cartwheel/step.py", "def down(n):\n    return n %s 1\n"),
                           ("client/node/step.mjs", "export const down = (n) => n %s 1;\n")):
            self.write(name, text % "-")
            self.quick(0, name)
            self.write(name, text % "+")
            self.assertRegex(self.quick(1, name), r"failed: tests/client/\w+/test_sums")

    def test_quick_gives_tests_with_nodes_the_time_that_is_left(self):
        self.write("tests/runner/times", "  1 1 processes %s/test_short\n 99 1 processes %s/test_long\n" % (REDIS, REDIS))
        self.write("tests/%s/test_short.py" % REDIS, WITH_NODES)
        self.write("tests/%s/test_long.py" % REDIS, WITH_NODES + "signal.pause()\n")
        for seconds in "0", "3":
            said = self.quick(0, REDIS + "/job.c", QUICK_SECONDS=seconds)
            self.assertRegex(said, r"(?s)== tests/%s/test_short.py.*left for: make test OF='tests/%s/test_long.py'" % (REDIS, REDIS))
        self.write("tests/%s/test_long.py" % REDIS, WITH_NODES + "sys.exit('a wrong reply')\n")
        self.assertRegex(self.quick(1, REDIS + "/job.c"), "a wrong reply\n.*failed: tests/%s/test_long.py" % REDIS)
        self.write("tests/%s/test_long.py" % REDIS, WITH_NODES + "sys.exit('a wrong job')\n")
        self.assertIn("a wrong job", self.quick(1, REDIS + "/job.c", QUICK_SECONDS="0"), "it names the module, so it is first")

    def test_each_folder_of_the_real_sources_has_tests(self):
        for top in ("actors", "client", "core", "messages", "simulator", "store", "tools"):
            for folder, below, names in os.walk(os.path.join(SOURCE, top)):
                below[:] = [name for name in below if name != "node_modules"]
                for name in {os.path.splitext(name)[1]: name for name in names if name.endswith((".c", ".py", ".js"))}.values():
                    path = os.path.relpath(os.path.join(folder, name), SOURCE)
                    with self.subTest(path):
                        self.assertIn(" tests/", self.said(0, os.path.join(SOURCE, "tests/list"), "of", path))

    def test_each_file_is_linted(self):
        self.said(0, "tests/lint/run", "tests/one")
        new = {"tools/new": BAD_SHELL, "tests/new.sh": "cd $1\n", "tests/new.mjs": BAD_JAVASCRIPT,
               "client/new.js": "document.close();\n", "tools/gateways/web/page/new.js": "process.exit();\n",
               "tools/new.py": UNTYPED, "docs/script": "#!/usr/bin/python3\n" + UNTYPED}
        for name, text in new.items():
            self.write(name, text)
        said = self.said(1, "tests/lint/run")
        for word in (*new, "FAIL: ShellCheck", "FAIL: ESLint", "FAIL: mypy"):
            self.assertIn(word, said)

    def test_a_link_to_a_function_needs_its_definition(self):
        self.write("core/put.c", "static bool s_moved (int a);\n\nstatic char *put_begin (int a,\n    int b)\n{\n    s_moved (a);\n}\n")
        for text, found in ("`put_begin` in put.c", True), ("`put_begin` in get.c", False), ("`s_moved` in put.c", False), ("`begin` in put.c", False):
            self.write("page.md", "[%s](core/put.c)\n" % text)
            self.assertEqual(self.said(0, "-c", "python3 '%s/tests/tidy/links.py' page.md" % SOURCE) == "", found, text)

    def test_tools_know_no_kind_of_version(self):
        shutil.copy(os.path.join(SOURCE, "tests/tidy/run"), os.path.join(self.folder, "tests/tidy"))
        refused = {"tools/backup/kind.c": "KIND_SHARE", "tools/gateways/http/kinds.h": "(KINDS_LIVE)",
                   "tools/number.c": "sibling_is (version, 16)", "tools/decoded.c": "version_share (version).origin"}
        allowed = {"core/key/kind.c": "KIND_SHARE", "tools/flow.c": "FLOW_KINDS_COUNT, sibling_is_latest (version)"}
        for name, text in {**refused, **allowed, "messages/limits.h": ""}.items():
            self.write(name, text + "\n")
        found = re.search(r"FAIL: no file of tools/ knows a kind.*\n((?:  .*\n)+)", self.said(1, "tests/tidy/run"))
        self.assertCountEqual(re.findall(r"(?m)^  (\S+):1:", found[1]), refused)

    def test_clang_tidy_reads_all_since_the_last_release(self):
        def commit(files):
            for name, text in files.items():
                self.write(name, text)
            return self.said(0, "-ec", "git init -q; git add .; git -c user.name=a -c user.email=a@example.org commit -qm a; "
                             "git rev-parse HEAD").split()[-1]

        def chosen(**more):
            return self.said(0, "-c", "python3 '%s/tests/tidy/choose.py' core/*" % SOURCE, TIDY_SHARE="4", TIDY_TURN="3", **more).split()
        self.write("tests/releases/commits", "1.0 none\n")
        files = {"core/a.c": "", "core/b.c": "", "core/c.c": '#include "core/c.h"\n', "core/c.h": '#include "deep.h"\n',
                 "core/deep.h": "", "core/turn.c": ""}
        release = commit(files)
        self.assertEqual(chosen(), sorted(name for name in files if name.endswith(".c")), "git lacks the release")
        commit({"tests/releases/commits": "1.0 %s\n" % release})
        self.assertEqual(chosen(), ["core/turn.c"])
        commit({"core/a.c": "int a;\n"})
        commit({"core/deep.h": "int deep;\n"})
        self.write("core/unknown.c", "")
        self.assertEqual(chosen(), ["core/a.c", "core/c.c", "core/turn.c", "core/unknown.c"])
        commit({"tests/releases/commits": "1.1 %s\n" % commit({"core/b.c": "int b;\n" * 9})})
        self.said(0, "-c", "git mv core/b.c core/moved.c && echo '#include <stdio.h>' >>core/moved.c")
        self.assertEqual(chosen(), ["core/turn.c"], "a file that has only moved")
        commit({"tests/releases/commits": "1.2 %s\n" % commit({"core/a.c": "int a, b = a;\n"})})
        for text, renamed in ("int c, /* new */ b = c;\n", True), ("int a, b = b;\n", False), ("int c, c = c;\n", False), ("int a, b = 1;\n", False):
            self.write("core/a.c", text)
            self.assertIn("core/a.c", chosen())
            self.assertEqual("core/a.c" not in chosen(TIDY_RENAMED="skip"), renamed, text)


if __name__ == "__main__":
    harness.main()
