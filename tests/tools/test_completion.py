#!/usr/bin/python3
# tier: short
"""test_completion.py - what bash completes with tools/completion.bash."""
import os
import re
import subprocess

import harness
from commands import COMMANDS, PROGRAM, Ran


class Completion(harness.Case):
    options = None

    def complete(self, line):
        script = '. "$0"; COMP_LINE=$1 COMP_POINT=${#1}; _cartwheel; printf "%s\\n" "${COMPREPLY[@]}"'
        path = os.path.join(os.environ["CARTWHEEL_SOURCE"], "tools/completion.bash")
        variables = {**os.environ, "PATH": os.path.dirname(os.path.abspath(PROGRAM)) + ":" + os.environ["PATH"]}
        return subprocess.run(["bash", "-c", script, path, line], capture_output=True, check=True, env=variables,
                              cwd=os.path.dirname(path)).stdout.decode().split()

    def test_all_commands_and_options(self):
        text = Ran("--help").out.decode()
        commands = re.findall(r"^  ([a-z]+)\b", text.split("Commands:")[1].split("Options")[0], re.M)
        self.assertEqual(sorted(commands), sorted(COMMANDS))
        self.assertEqual(sorted(self.complete("cartwheel ")), sorted(commands))
        for command in commands:
            options = set(re.findall(r"(?<!`cartwheeld )(?<!`cartwheel export )--[a-z][a-z-]*", " ".join(Ran(command, "--help").out.decode().split())))
            self.assertEqual(set(self.complete("cartwheel %s --" % command)), options, command)

    def test_words(self):
        self.assertEqual(self.complete("cartwheel --node tcp://127.0.0.1:7101 st"), ["status"])
        self.assertEqual(self.complete("cartwheel --json pause h"), ["hints"])
        self.assertEqual(self.complete("cartwheel --timeout "), [])
        self.assertEqual(self.complete("cartwheel --prefix a import --sk"), ["--skip-bad", "--skip-damaged"])
        self.assertEqual(self.complete("cartwheel plan l"), ["leave", "lose"])
        self.assertEqual(self.complete("cartwheel plan lose l"), [])
        self.assertEqual(self.complete("cartwheel monitor log p"), ["peer"])
        self.assertEqual(self.complete("cartwheel simulate c")[0][0], "c")
        self.assertNotIn("completion.bash", self.complete("cartwheel simulate c"))
        for line in ("bench --csv", "export --csv", "--certificate", "--certificate missing.cert import"):
            self.assertEqual(self.complete("cartwheel %s completion.b" % line), ["completion.bash"])


if __name__ == "__main__":
    harness.main()
