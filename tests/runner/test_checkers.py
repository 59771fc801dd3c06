#!/usr/bin/python3
"""test_checkers.py - `make test`, `make quick` and the linters fail when they should.

Their scripts run in a small tree without git. Its `make` and its unit tests only print their
arguments. ESLint needs npm and its registry.
"""
import os
import shutil
import subprocess
import tempfile

import harness
from sources import SOURCE

BAD_SHELL = "#!/bin/sh\ncd $1\n"
BAD_JAVASCRIPT = "export const one = () => missing;\n"
UNTYPED = "def one():\n    return 1\n"


class Checkers(harness.Case):
    options = None

    def setUp(self):
        self.folder = self.enterContext(tempfile.TemporaryDirectory(prefix="cartwheel-"))
        shutil.copytree(os.path.join(SOURCE, "tests/lint"), os.path.join(self.folder, "tests/lint"))
        for name in ("one", "quick", "watch"):
            shutil.copy(os.path.join(SOURCE, "tests", name), os.path.join(self.folder, "tests"))
        self.write("tests/tidy/run", "")
        self.write("tests/store/test_store.c", "    Test (store_bdb, name)\nTest (store_memory, put)\n")
        self.unit(tested=2)

    def write(self, name, text):
        path = os.path.join(self.folder, name)
        os.makedirs(os.path.dirname(path), exist_ok=True)
        with open(path, "w") as file:
            file.write(text)
        os.chmod(path, 0o755)

    def unit(self, tested, status=0):
        self.write("tests/store/unit", '#!/bin/sh\necho "$CRITERION_TEST_PATTERN Tested: %d"\nexit %d\n' % (tested, status))

    def said(self, status, *command, **more):
        done = subprocess.run(["bash", *command], cwd=self.folder, env={**os.environ, "MAKE": "echo", **more}, text=True,
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=600)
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

    def test_quick_chooses_by_the_change(self):
        for name in ("store/store.c", "store/page.h", "tools/cli/print.c", "README.md"):
            self.write(name, "")
        self.write("tests/store/test_cache.c", "")
        self.write("tests/store/test_verify.c", "page_size ();\n")
        said = self.said(0, "tests/quick", FILES="store/store.c store/page.h", START_SECONDS="9999")
        self.assertRegex(said, r"(?s)sim SEEDS=10.*OF=tests/store/test_store.c.*test_verify.c.*test_cache.c")
        said = self.said(0, "tests/quick", FILES="store/page.h", START_SECONDS="0")
        self.assertRegex(said, r"OF=tests/store/test_verify.c\n.*no time was left for: make test OF='store/cache.c store/store.c'")
        self.assertIn("check-words", self.said(0, "tests/quick", FILES="tools/cli/print.c"))
        self.assertNotIn("--silent", self.said(0, "tests/quick", FILES="README.md"))
        self.assertIn("failed: ten seeds; tests/store/test_store.c", self.said(1, "tests/quick", FILES="store/store.c", MAKE="false"))
        self.assertIn("no file store/stor.c", self.said(1, "tests/quick", FILES="store/stor.c"))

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

    def test_clang_tidy_reads_all_since_the_last_release(self):
        def commit(files):
            for name, text in files.items():
                self.write(name, text)
            return self.said(0, "-ec", "git init -q; git add .; git -c user.name=a -c user.email=a@example.org commit -qm a; "
                             "git rev-parse HEAD").split()[-1]

        def chosen():
            return self.said(0, "-c", "python3 '%s/tests/tidy/choose.py' core/*" % SOURCE, TIDY_SHARE="4", TIDY_TURN="3").split()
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


if __name__ == "__main__":
    harness.main()
