#!/usr/bin/python3
# tier: short
"""test_shell.py - `cartwheel shell`: quotes, lines from a file, Ctrl-C, and the prompt.

Environment: CARTWHEEL and CARTWHEEL_BUILD as in harness.py.
"""
import os
import re
import select
import signal
import subprocess
import termios

import harness
from commands import ABSENT, DONE, PROGRAM, REFUSED, RUN_SECONDS, USAGE, Ran, environment, start
from harness import wait_for

# What is typed as a value, and what is stored. None: the line is refused.
TYPED = {
    rb'"{\"a\":\"C:\\\\d\n\"}"': rb'{"a":"C:\\d\n"}',
    rb'{"a": [1.10, "it' + b"'" + rb's \""]}': rb'{"a": [1.10, "it' + b"'" + rb's \""]}',
    rb'["a","b"]': rb'["a","b"]',
    rb"""'{"a":"it'"'"'s"}'""": b'{"a":"it\'s"}',
    rb'"C:\d\"': b"C:\\d\\",
    rb'"\\host\x00"': rb"\\host\x00",
    b"cart/'a b'": b"cart/a b",
    b"[1E400, 2]": b"[1E400, 2]",
    b"#ff0000": b"#ff0000",
    b"{tag}:1": b"{tag}:1",
    b'"{"a":1}"': None,
    b'"{""a"":1}"': None,
    b"{'a':1}": None,
    b'{"a":1,}': None,
    b'user={"a":1}': None,
    rb'\"a\"': None,
    b"'it''s'": None,
    b"'open": None,
    rb'"{\"a\":1}': None,
    b"a\0b": None,
}


class Shell(harness.Case):
    options = {"partitions": 2}

    def shell(self, lines, status):
        ran = Ran("--node", self.node.client_endpoint, "--timeout", "50000", "shell", stdin=lines)
        self.assertEqual(ran.status, status, (lines, ran))
        return ran

    def test_quotes(self):
        for typed, stored in TYPED.items():
            with self.subTest(typed):
                key = self.new_key()
                self.shell(b"put %s %s\n" % (key, typed), DONE if stored else USAGE)
                self.expect_values(key, *filter(None, [stored]))

    def test_lines_of_a_file(self):
        lines = b"\xef\xbb\xbf# a comment\nSET list 'milk, bread'\r\n\nget list\nquit\nget list"
        self.assertEqual(self.shell(lines, DONE).out, b"milk, bread\n")
        self.shell(b"get nothing\nget list", ABSENT)
        ran = self.shell(b"get nothing\nput b 2 --w 3\nput\nput c 3\n", REFUSED)
        self.assertEqual(re.findall(r"line (\d) failed", ran.err), ["2", "3"])
        self.expect_values(b"c", b"3")

    def test_a_comment_or_an_operator_is_no_key(self):
        self.shell(b"put a 1\nput note 2\nput # 3\nput #tag 4\nput #red 5", DONE)
        lines = [b"delete a # note", b"--w 1 delete a #old note", b"delete a; get note", b"delete # note",
                 b"delete a && get note", b"delete a // note", b"get a > note", b"put a 2 # note"]
        ran = self.shell(b"\n".join(lines), USAGE)
        self.assertEqual(len(re.findall(r"line \d failed", ran.err)), len(lines))
        self.assertEqual(self.shell(b"get #tag #red a '#' note", DONE).out, b"4\n5\n1\n3\n2\n")
        self.assertEqual(self.shell(b"exit 1\nget a", USAGE).out, b"")

    def test_long_lines(self):
        self.assertIn("put KEY -", self.shell(b"put k %s" % (b"x" * 200000), REFUSED).err)
        lines = b"put k %s\nput after 1" % (b"x" * (2 << 20))
        self.assertIn("line 1 is longer than the limit", self.shell(lines, REFUSED).err)
        self.expect_values(b"after")

    def test_interrupt(self):
        """Ctrl-C comes while `put` waits for the rest of its input."""
        shell = start("--node", self.node.client_endpoint, "shell", stdin=subprocess.PIPE,
                      start_new_session=True)
        self.addCleanup(shell.kill)
        shell.stdin.write(b"put waits -\n" + bytes(500000))  # more than a pipe holds
        shell.stdin.flush()
        os.killpg(shell.pid, signal.SIGINT)
        self.assertEqual(shell.wait(RUN_SECONDS), -signal.SIGINT)
        self.assertIn(b"interrupted at line 1", shell.communicate()[1])

    def test_at_a_terminal(self):
        with open(PROGRAM, "rb") as file:
            if b"libedit.so" not in file.read():
                self.skipTest("built without libedit")
        master, slave = os.openpty()
        self.addCleanup(os.close, master)
        self.addCleanup(os.close, slave)
        shell = start("--node", self.node.client_endpoint, "shell", stdin=slave, stdout=slave, stderr=slave,
                      env=environment(HOME=self.node.folder, TERM="xterm", LC_ALL="C"))
        self.addCleanup(shell.wait)
        self.addCleanup(shell.kill)

        def press(keys, pattern):
            wait_for(lambda: not termios.tcgetattr(slave)[3] & termios.ICANON, "the editor", RUN_SECONDS)
            os.write(master, keys.encode())
            seen = b""
            while not re.search(pattern.encode(), seen, re.S):
                self.assertTrue(select.select([master], [], [], RUN_SECONDS)[0], (pattern, seen))
                seen += os.read(master, 4096)

        press("PU\t", "2mKEY .VALUE")
        press("'süß sauer' ", "2m.VALUE")
        press("milk\n", "\n.*cartwheel> ")
        self.expect_values("süß sauer".encode(), b"milk")
        press("GET sü\t\n", "milk.*cartwheel> ")
        press("\x1b[A\n", "milk.*cartwheel> ")
        press("p\t", "put  persist")
        press("\x15quit\n", "quit")
        self.assertEqual(shell.wait(RUN_SECONDS), DONE)
        self.assertEqual(os.stat(os.path.join(self.node.folder, ".cartwheel_history")).st_mode & 0o777, 0o600)


if __name__ == "__main__":
    harness.main()
