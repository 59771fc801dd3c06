#!/usr/bin/python3
# tier: short
"""test_export.py - `cartwheel export` and `cartwheel import` as commands: files, pipes and the progress bar."""
import fcntl
import os
import re
import select
import struct
import subprocess
import termios

import harness
from command_case import CommandCase
from commands import DONE, REFUSED, RUN_SECONDS, start
from export_files import read_export


class Commands(CommandCase):
    def fill(self, prefix):
        """Some keys, a few with siblings, and what an export must have of them."""
        wanted = {}
        for number in range(2500):  # more than a page in some partition
            key = b"%s%d\x00\xff" % (prefix, number)
            values = [b"\x00%d" % number, b"", b"x" * 3000][:1 + 2 * (number % 100 == 0)]
            for value in values:
                self.client.send({"op": "put", "key": key, "value": value})
            wanted[key] = sorted(values)
        for values in wanted.values():
            for _ in values:
                self.assertEqual(self.client.receive()["status"], "ok")
        return wanted

    def remove(self, keys):
        for key in keys:
            self.delete(key, self.get(key)["context"])

    def exported(self, prefix):
        self.run_on("export", self.path("now"))
        return {key: values for key, values in read_export(self.path("now")).items() if key.startswith(prefix)}

    def test_export_and_import(self):
        prefix = self.new_key()
        wanted = self.fill(prefix)
        path = self.path("file")
        self.run_on("export", path)
        self.assertEqual({key: values for key, values in read_export(path).items() if key.startswith(prefix)}, wanted)
        some = sorted(wanted)[:50] + [key for key in wanted if len(wanted[key]) > 1]
        self.remove(some)
        changed = next(key for key in wanted if key not in some)
        self.put(changed, b"newer", context=self.get(changed)["context"])
        new = sum(len(wanted[key]) for key in set(some)) + 1
        self.assertIn(": %d new values, 0 keys refused" % new, self.run_on("import", path).err)
        wanted[changed] = sorted(wanted[changed] + [b"newer"])
        self.assertEqual(self.exported(prefix), wanted)
        with open(path, "rb") as file:
            ran = self.run_on("import", "-", stdin=file.read())
        self.assertIn(": 0 new values, 0 ", ran.err)
        self.cluster.wait_equal(some[-1:])
        for replica in self.ok("inspect", key=some[-1])["replicas"]:
            self.assertEqual(replica["values"], len(wanted[some[-1]]), "no twins")
        self.assertEqual(self.run_on("export", "-").out[:1], b"\xc6")

    def test_import_refuses_what_is_not_whole(self):
        key = self.new_key()
        self.put(key, b"value")
        self.run_on("export", self.path("whole"))
        self.remove([key])
        with open(self.path("whole"), "rb") as file:
            whole = file.read()

        def refused(data, word):
            with open(self.path("bad"), "wb") as file:
                file.write(data)
            ran = self.run_on("import", self.path("bad"), status=REFUSED)
            self.assertIn(word, ran.err)
            self.assertIn("nothing was imported", ran.err)
        for size in 0, 3, 40:
            refused(whole[:size], "export" if size < 41 else "cut short")
        for size in len(whole) // 2, len(whole) - 25, len(whole) - 1:
            refused(whole[:size], "cut short")
        for place in whole.index(key), len(whole) - 1:
            refused(whole[:place] + bytes([whole[place] ^ 4]) + whole[place + 1:], "damaged")
        refused(whole + whole, "two exports")
        self.assertEqual(self.get(key)["values"], [])
        ran = self.run_on("import", "-", stdin=b"", status=REFUSED)
        self.assertIn("standard input", ran.err)
        cat = subprocess.Popen(["cat"], stdin=subprocess.PIPE, stdout=subprocess.PIPE)  # a pipe cannot be read twice
        process = start(*self.nodes, "import", "-", stdin=cat.stdout)
        cat.stdout.close()
        cat.communicate(whole[:-1])
        self.assertIn(b"cut short", process.communicate(timeout=RUN_SECONDS)[1])
        self.assertEqual(process.returncode, REFUSED)
        self.expect_values(key, b"value")

    def test_a_bar_fits_a_narrow_terminal(self):
        """Else it would wrap, and each look at it would be a new line."""
        self.put(self.new_key(), b"value")
        master, slave = os.openpty()
        self.addCleanup(os.close, master)
        fcntl.ioctl(slave, termios.TIOCSWINSZ, struct.pack("HHHH", 10, 40, 0, 0))
        process = start(*self.nodes, "export", self.path("file"), stderr=slave)
        os.close(slave)
        seen = b""
        while select.select([master], [], [], RUN_SECONDS)[0]:
            try:
                seen += os.read(master, 65536)
            except OSError:  # nobody has the other side any more
                break
        self.assertEqual(process.wait(RUN_SECONDS), DONE)
        process.communicate()
        bars = re.findall(rb"\r([^\r\n]+)", seen)
        self.assertTrue(bars, seen)
        for bar in bars:
            self.assertRegex(bar, rb"\Aexporting \[#*\.*\] +\d+ % ")
            self.assertLess(len(bar), 40)


if __name__ == "__main__":
    harness.main()
