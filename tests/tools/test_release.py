#!/usr/bin/python3
"""test_release.py - what tools/release refuses, and the skip of `make suite OF=image`. test_package.py makes a whole release."""
import os
import pathlib
import subprocess
import tempfile
import unittest

from sources import SOURCE


class Release(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="cartwheel-")))
        (self.folder / "Makefile").write_text("INSTRUMENT = \n")
        self.mock("npm", "")
        self.mock("mkdocs", "")

    def mock(self, name, text):
        (self.folder / name).write_text("#!/bin/sh\n" + text + "\n")
        (self.folder / name).chmod(0o755)

    def script(self, path, *words, **more):
        done = subprocess.run(["bash", os.path.join(SOURCE, path), *words], cwd=self.folder, text=True, timeout=300, check=False,
                              env={"PATH": "%s:/usr/bin:/bin" % self.folder, **more}, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        return done.returncode, done.stdout

    def refused(self, words, target="release", **more):
        status, said = self.script("tools/release", ".", target, **more)
        self.assertEqual(status, 1, said)
        self.assertIn(words, said)
        self.assertEqual(sorted(os.listdir(self.folder)), ["Makefile", "mkdocs", "npm"])

    def test_it_needs_a_maintainer(self):
        self.refused("set DEBEMAIL")
        self.refused("set DEBEMAIL", DEBEMAIL="")
        for wrong in "anna", "anna@", "Anna anna@example.org", "anna@example.org\nSection: games":
            self.refused("not an e-mail address", DEBEMAIL=wrong)
        self.refused("a name alone", DEBEMAIL="anna@example.org", DEBFULLNAME="Anna <anna@example.org>")

    def test_other_refusals(self):
        anna = {"DEBEMAIL": "Anna Öst <anna@example.org>"}
        self.refused("no architecture 'aarch64'", CROSS="aarch64", **anna)
        self.refused("'.' exists", ".", **anna)
        (self.folder / "Makefile").write_text("INSTRUMENT = -fsanitize=thread\n")
        self.refused("has a sanitizer", **anna)

    def test_check_image_skips_with_the_message_of_each_engine(self):
        self.mock("docker", "echo no daemon runs >&2; exit 1")
        self.mock("podman", "echo cgroups are wrong >&2; exit 126")
        for engine, said in ("docker", "no daemon runs"), ("podman", "cgroups are wrong"):
            self.assertEqual(self.script("tests/containers/image", engine), (0, "SKIP: image: %s cannot run a container here: %s\n" % (engine, said)))

    def test_check_image_fails_if_an_engine_cannot_build_the_image(self):
        self.mock("docker", '[ "$1" != build ] || { echo a step is wrong; exit 1; }')
        self.assertEqual(self.script("tests/containers/image", "docker"), (1, "a step is wrong\nFAIL: docker builds the image\n"))


if __name__ == "__main__":
    unittest.main()
