#!/usr/bin/python3
# queue: patient
# again: yes
"""test_first_hour.py - docs/getting-started.md from top to bottom, on a clean clone: installs what is missing, runs the tour, and
then does what test_guides.py does with the other pages. The tour loads all of its records, or the first TOUR_RECORDS.

The clone is of the last commit, so what is not committed yet is not tried. Its build folder is the one of the programs under test,
which tools/setup finds built: that a clean clone builds is shown by tests/run, which begins with one, and by `make distcheck`.
"""
import os
import shutil
import subprocess

import harness
import test_guides
from sources import SOURCE

SECONDS = 840  # the tour on a busy machine


class FirstHour(test_guides.Reader):
    def make_clone(self):
        if not os.path.exists(os.path.join(SOURCE, ".git")):
            self.skipTest("these sources are an archive, and nothing to clone")
        home = {**os.environ, "HOME": self.folder}
        # Where another user checked the sources out, git wants to be told that they are to be trusted.
        subprocess.run(["git", "config", "--global", "safe.directory", "*"], env=home, check=True)
        subprocess.run(["git", "clone", "--quiet", SOURCE, self.clone], env=home, check=True)
        shutil.copy(os.path.join(SOURCE, "configure"), self.clone)
        os.symlink(os.path.dirname(harness.program()), os.path.join(self.clone, "build"))

    def moved(self, text: str) -> str:
        if records := os.environ.get("TOUR_RECORDS"):
            text = text.replace("bash tools/setup", "bash tools/setup --records " + records)
        return super().moved(text)

    def test_getting_started(self):
        self.follow(os.path.join(self.clone, "docs/getting-started.md"),
                    "kill $(jobs -p) 2>/dev/null || true", seconds=SECONDS)


if __name__ == "__main__":
    harness.main()
