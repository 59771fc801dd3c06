#!/usr/bin/python3
# tier: release
"""test_machine_limits.py - the programs name a limit on threads and a lack of inodes, and need no hard links.

Needs root: the limit on threads binds only other users, and the disks without inodes are mounted.
"""
import contextlib
import ctypes
import errno
import itertools
import os
import platform
import resource
import shutil
import struct
import subprocess
import tempfile
import unittest
from pathlib import Path

import disk
import harness
from commands import DONE, PROGRAM, REFUSED, environment
from harness import Node, wait_for
from secure import new_secret

SECONDS = 60
THREADS, INODES = "limit on threads", "(?i)no inodes left"
USERS = itertools.count(2 ** 30 + 100 * os.getpid())  # Each has no other process.
CALLS = {"x86_64": {"link": 86, "linkat": 265, "openat": 257, "renameat2": 316},
         "aarch64": {"link": 37, "linkat": 37, "openat": 56, "renameat2": 276}}
no_disks = "it was not tried"


def with_threads(count):
    """Prepares a child, which runs as a user of its own with so many threads at most."""
    user = next(USERS)

    def prepare():
        resource.setrlimit(resource.RLIMIT_NPROC, (count, count))
        os.setuid(user)
        harness._follow_parent()
    return prepare


def without_links(unnamed_files=False, noreplace=True):
    """Prepares a child, whose system calls fail as on FAT. Without `noreplace` they fail as on a bucket under FUSE."""
    calls, load, equal, has, answer, allow = CALLS[platform.machine()], 0x20, 0x15, 0x45, 0x06, 0x7fff0000
    refused = {"link": errno.EPERM, "linkat": errno.EPERM, **({} if noreplace else {"renameat2": errno.EINVAL})}
    steps = [(load, 0, 0, 0)]
    for name, error in refused.items():
        steps += [(equal, 0, 1, calls[name]), (answer, 0, 0, 0x50000 | error)]
    if not unnamed_files:  # The flags are the third argument.
        steps += [(equal, 0, 3, calls["openat"]), (load, 0, 0, 32), (has, 0, 1, os.O_TMPFILE & ~os.O_DIRECTORY),
                  (answer, 0, 0, 0x50000 | errno.EOPNOTSUPP)]
    steps.append((answer, 0, 0, allow))
    code = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *step) for step in steps))

    def prepare():
        harness._follow_parent()
        set_seccomp, mode_filter = 22, 2
        if disk.libc.prctl(set_seccomp, ctypes.c_ulong(mode_filter), struct.pack("HP", len(steps), ctypes.addressof(code))) != 0:
            raise OSError(ctypes.get_errno(), "seccomp")
    return prepare


class Limits(harness.Case):
    options = {"engine": "bdb"}

    @classmethod
    def setUpClass(cls):
        if no_disks is not None:
            raise unittest.SkipTest(no_disks)
        super().setUpClass()

    def setUp(self):
        super().setUp()
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="cartwheel-")))
        self.folder.chmod(0o777)
        self.cartwheel = [PROGRAM, "--node", self.node.client_endpoint]
        self.put(self.new_key(), b"milk")

    def begin(self, words, prepare=harness._follow_parent, **variables):
        """Returns the process, and a function for all that it has said."""
        log = self.enterContext(tempfile.NamedTemporaryFile())
        process = subprocess.Popen(words, stdin=subprocess.DEVNULL, stdout=log, stderr=log, preexec_fn=prepare, cwd=self.folder,
                                   env=environment(HOME=str(self.folder), **variables))
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        return process, Path(log.name).read_text

    def expect(self, status, pattern, *how, **variables):
        process, said = self.begin(*how, **variables)
        self.assertEqual(process.wait(SECONDS), status, said())
        self.assertRegex(said(), pattern or "^")

    def public(self, program):
        """A copy that each user may run."""
        return shutil.copy(program, self.folder)

    def start_with_fewest_threads(self, **variables):
        """Raises the limit until a node starts. Each start before that must end, and name the limit."""
        program = self.public(harness.program())
        for count in range(1, 40):
            node = Node(start=False)
            self.addCleanup(node.close)
            node.write_config()
            for path in node.folder, node.data:
                os.chmod(path, 0o777)
            process, said = self.begin([program, "--config", node.config], with_threads(count), **variables)
            wait_for(lambda: process.poll() is not None or "serving clients" in said(), "the start with %d threads" % count, SECONDS)
            if process.poll() is None:
                wait_for(lambda: THREADS in said(), "the warning", SECONDS)
                return node
            self.assertEqual(process.returncode, 1, said())
            self.assertIn(THREADS, said().splitlines()[-1])
        return self.fail("no node has started")

    def test_threads_of_a_node(self):
        node = self.start_with_fewest_threads()
        words = [PROGRAM, "--node", node.client_endpoint]
        self.expect(DONE, "healthy", [*words, "status", "--wait"])
        self.expect(DONE, "no damage", [*words, "scrub"])

    def test_threads_of_a_secure_node(self):
        self.start_with_fewest_threads(CARTWHEEL_SECRET=new_secret())

    def test_threads_of_commands(self):
        program = self.public(PROGRAM)
        listen = "--listen", "%s:%d" % harness.host_port(harness.free_endpoints(1)[0])
        for service in "redis", "http":
            self.expect(REFUSED, THREADS, [program, *self.cartwheel[1:], service, *listen], with_threads(1))
        for words in ["web", *listen], ["export", "--follow", "backup", "--every", "1"]:  # These go on without their threads.
            _, said = self.begin([program, *self.cartwheel[1:], *words], with_threads(1))
            wait_for(lambda: THREADS in said(), "%s to name the limit" % words[0], SECONDS)
        port = harness.host_port(self.node.client_endpoint)[1]
        self.expect(REFUSED, THREADS, [program, "--node", "localhost:%d" % port, "--timeout", "500", "ping"], with_threads(1))

    def small_disk(self, path, inodes):
        """Mounts a disk with much space, and so many free inodes."""
        os.makedirs(path, exist_ok=True)
        disk._mount(b"none", str(path), b"tmpfs", 0, b"size=1g,nr_inodes=%d" % (inodes + 1))
        self.addCleanup(disk.libc.umount2, str(path).encode(), 2)
        return str(path)

    def test_inodes_of_a_node(self):
        for inodes in itertools.count():
            node = Node(start=False)
            self.addCleanup(node.close)
            self.small_disk(node.data, inodes)
            node.launch()
            wait_for(lambda: not node.alive() or "serving clients" in node.errors(), "the start", SECONDS)
            if node.alive():
                break
            self.assertRegex(node.errors().splitlines()[-1], INODES)
        self.assertGreater(inodes, 2)

    def test_inodes_of_commands(self):
        full, scarce = self.small_disk(self.folder / "full", 0), self.small_disk(self.folder / "scarce", 2)
        (self.folder / "keys.csv").write_text("key,value\ncart,milk\n")
        for words in (["export", full + "/export"], ["export", "--follow", full + "/backup"], ["export", "--follow", full],
                      ["backup", full + "/copy"], ["backup", scarce + "/copy"], ["import", "--csv", "keys.csv"]):
            with self.subTest(words):
                self.expect(REFUSED, INODES, self.cartwheel + words, TMPDIR=full)

    def test_a_full_disk_does_not_lack_inodes(self):
        full = self.small_disk(self.folder / "full", 5)
        disk._mount(b"none", full, b"tmpfs", disk.MS_REMOUNT, b"size=4096")
        with contextlib.suppress(OSError):
            Path(full, "filler").write_bytes(bytes(disk.MB))
        self.expect(REFUSED, "No space left", self.cartwheel + ["export", full + "/export"])

    def test_no_hard_links(self):
        for noreplace in True, False:
            prepare, name = without_links(noreplace=noreplace), "fat%d" % noreplace
            follower, said = self.begin(self.cartwheel + ["export", "--follow", name, "--every", "1"], prepare)
            wait_for(lambda: follower.poll() is not None or "can restore" in said(), "the first round", SECONDS)
            self.assertIn("can restore", said())
            follower.terminate()
            follower.wait(SECONDS)
            self.expect(DONE, "", self.cartwheel + ["import", "--dry-run", "--at", "end", name])
            self.expect(DONE, "", [PROGRAM, "keygen", name + "-key"], prepare)
            keys = {path: path.read_bytes() for path in self.folder.glob(name + "-key*")}
            self.expect(REFUSED, "exists", [PROGRAM, "keygen", name + "-key"], prepare)
            self.assertEqual({path: path.read_bytes() for path in self.folder.glob(name + "-key*")}, keys)
        self.expect(REFUSED, "hard links", self.cartwheel + ["export", "export"], without_links(unnamed_files=True))


if __name__ == "__main__":
    tempfile.tempdir = "/tmp"  # Other users cannot enter the TMPDIR of tests/run.
    no_disks = disk.enter() if os.getuid() == 0 else "this test needs root"  # before ZeroMQ makes a thread
    harness.main()
