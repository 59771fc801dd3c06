#!/usr/bin/python3
"""test_install.py - tools/install beside a mock of apt, whose locks another program holds for a number of tries."""
import os
import pathlib
import subprocess
import tempfile
import unittest

from sources import SOURCE

LOCKED = "E: Could not get lock /var/lib/apt/lists/lock. It is held by process 7 (apt-get)"
MOCKS = {
    "apt-get": """echo "$*" >>calls
case $* in *install*) kind=install refusals=$INSTALLS ;; *) kind=update refusals=$UPDATES ;; esac
[ "$(grep -c $kind calls)" -gt "$refusals" ] || { echo "$ERROR" >&2; exit 100; }""",
    "apt-cache": "echo known", "dpkg": 'echo "dpkg $*" >>calls', "dpkg-query": "exit 1", "id": "echo 0", "sleep": "",
    "gcc": "echo $GCC", "node": "echo $NODE", "npm": "",
}


class Install(unittest.TestCase):
    def install(self, *lists, updates=0, installs=0, error=LOCKED, **more):
        """Returns the exit status, what was said, and the calls of apt-get and dpkg."""
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="cartwheel-")))
        for name, text in MOCKS.items():
            (folder / name).write_text("#!/bin/sh\n" + text + "\n")
            (folder / name).chmod(0o755)
        (folder / "calls").touch()
        done = subprocess.run(["bash", os.path.join(SOURCE, "tools/install"), *lists], cwd=folder, text=True, timeout=300, check=False,
                              env={"PATH": "%s:/usr/bin:/bin" % folder, "UPDATES": str(updates), "INSTALLS": str(installs), "ERROR": error, **more},
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        return done.returncode, done.stdout, (folder / "calls").read_text().splitlines()

    def test_it_waits_for_each_lock(self):
        status, said, calls = self.install("valgrind", updates=3, installs=1)
        self.assertEqual(status, 0, said)
        self.assertEqual([call.split()[-1] for call in calls], ["update"] * 4 + ["valgrind"] * 2)
        self.assertIn("-o DPkg::Lock::Timeout=600", calls[-1])
        self.assertEqual(said.count("another program holds apt's lock"), 2)
        self.assertNotIn(LOCKED, said)

    def test_it_gives_up_with_the_words_of_apt(self):
        status, said, calls = self.install("valgrind", updates=9, APT_LOCK_SECONDS="0")
        self.assertEqual((status, said, len(calls)), (100, LOCKED + "\n", 1))

    def test_another_error_ends_it_at_once(self):
        error = "E: Unable to locate package valgrind"
        status, said, calls = self.install("valgrind", installs=9, error=error)
        self.assertEqual((status, said.splitlines()[-1], len(calls)), (100, error, 2))

    def test_the_index_alone(self):
        status, _, calls = self.install("index", updates=1)
        self.assertEqual((status, [call.split()[-1] for call in calls]), (0, ["update"] * 2))

    def test_a_compiler_comes_only_if_gcc_is_too_old(self):
        for version, wanted in ("12", True), ("16.2.0", False):
            status, said, calls = self.install("build", GCC=version)
            self.assertEqual((status, "gcc-16" in calls[-1].split()), (0, wanted), said)

    def test_an_old_node_is_refused(self):
        status, said, calls = self.install("web", NODE="v18.20.4")
        self.assertEqual((status, calls), (1, []))
        self.assertIn("'web' needs Node.js 26", said)
        self.assertEqual(self.install("web", NODE="v26.0.0")[0], 0)

    def test_a_cross_build_gets_foreign_libraries_and_native_programs(self):
        status, _, (added, _, installed) = self.install("build:arm64")
        self.assertEqual((status, added), (0, "dpkg --add-architecture arm64"))
        self.assertLessEqual({"automake", "crossbuild-essential-arm64", "libdb5.3-dev:arm64", "libmsgpack-c-dev:arm64"}, set(installed.split()))


if __name__ == "__main__":
    unittest.main()
