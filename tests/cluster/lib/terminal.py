"""terminal.py - a program whose output goes to a terminal, and somebody who waits for lines to appear there."""
import contextlib
import os
import pty
import re
import select
import subprocess
import time

import harness
from pages import pattern

SECONDS = 90


class Terminal:
    """A context manager, which ends the program with SIGTERM. `options` are those of subprocess.Popen."""

    def __init__(self, words, **options):
        self.master, slave = pty.openpty()
        self.process = subprocess.Popen(words, stdout=slave, stderr=slave, preexec_fn=harness._follow_parent, **options)
        os.close(slave)
        self.screen = b""

    def __enter__(self):
        return self

    def __exit__(self, kind, error, trace):
        self.process.terminate()
        self.process.wait(SECONDS)
        os.close(self.master)

    def text(self):
        return self.screen.decode("utf-8", "replace").replace("\r\n", "\n")

    def clear(self):
        self.screen = b""

    def expect(self, *lines):
        """Waits until the screen has all these lines, in any order. `...` stands for any text."""
        limit = time.monotonic() + SECONDS
        for line in lines:
            harness.count["checks"] += 1
            while not re.search("^ *%s *\n" % pattern(line), self.text(), re.MULTILINE):
                piece = b""
                if select.select([self.master], [], [], max(0, limit - time.monotonic()))[0]:
                    with contextlib.suppress(OSError):  # All programs have closed the terminal.
                        piece = os.read(self.master, 65536)
                assert piece, "%r does not appear in\n%s" % (line, self.text())
                self.screen += piece
