#!/usr/bin/python3
"""test_shim.py - the shim of libzmq's system calls: its symbols, its switch, reset connections, and a static link.

tests/tools/daemon/test_syscall_shim.c tests its functions.
"""
import os
import socket
import struct
import subprocess
import sys
import tempfile
from pathlib import Path

import harness
from hostile import GREETING, READY
from sources import SOURCE

# Waits for an eventfd as the node does, signals it, and prints the kernel's view of it.
SIGNAL = """
import ctypes, os, struct
libc, file = ctypes.CDLL(None), os.eventfd(0, os.EFD_NONBLOCK)
item = ctypes.create_string_buffer(struct.pack("ihh", file, 1, 0))
libc.poll(item, 1, 0)
libc.ppoll(item, 1, bytes(16), None)
os.write(file, struct.pack("Q", 7))
print(open("/proc/self/fdinfo/%d" % file).read())
"""


class Shim(harness.Case):
    options = None

    def setUp(self):
        self.folder = self.enterContext(tempfile.TemporaryDirectory(prefix="cartwheel-"))

    def run_in(self, *command, **more):
        return subprocess.run(command, cwd=self.folder, env={**os.environ, **more}, stdin=subprocess.DEVNULL, text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=300)

    def need_shim(self):
        """Returns the symbols that the node defines."""
        symbols = self.run_in("nm", "--dynamic", "--defined-only", harness.program()).stdout.split()
        if b"CARTWHEEL_SHIM" not in Path(harness.program()).read_bytes():
            self.skipTest("this build has no shim")
        return set(symbols)

    def test_libraries_find_the_checked_polls(self):
        self.assertLessEqual({"poll", "ppoll", "__poll_chk", "__ppoll_chk"}, self.need_shim())

    def test_node_survives_a_heartbeat_on_a_reset_connection(self):
        """A client sends more requests than libzmq queues, then a heartbeat, and gives up."""
        self.need_shim()
        ping, put = harness.pack({"op": "ping"}), harness.pack({"op": "put", "key": b"last", "value": b"read"})
        frames = [b"\1\0\0%c%s" % (len(body), body) for body in [ping] * 300 + [put]]
        frames.insert(200, b"\4\x07\x04PING\0\0")
        for switch in ("on", "off"):
            with self.subTest(switch), harness.Node(environment={"CARTWHEEL_SHIM": switch}) as node:
                with socket.create_connection(harness.host_port(node.client_endpoint), harness.REPLY_SECONDS) as stream:
                    stream.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
                    stream.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                    stream.sendall(GREETING + READY)
                    with stream.makefile("rb") as answer:
                        self.assertIn(b"READY", answer.read(len(GREETING + READY)))
                    node.pause()
                    stream.sendall(b"".join(frames))
                node.resume()
                harness.wait_for(lambda: node.client.op("get", key=b"last")["status"] == "ok", "the last request")

    def test_switch_passes_signals_to_the_kernel(self):
        root = os.path.abspath(SOURCE)
        sources = [os.path.join(root, name) for name in (
            "tools/daemon/syscall_shim.c", "tools/daemon/first_bytes.c", "tools/daemon/input_budget.c", "tools/daemon/stray_log.c",
            "tools/daemon/zmtp_scanner.c", "actors/runtime/system/host.c")]
        library = os.path.join(self.folder, "shim.so")
        built = self.run_in("cc", "-D_GNU_SOURCE", "-shared", "-fPIC", "-I", root, "-o", library, *sources, "-ldl")
        self.assertEqual(built.returncode, 0, built.stdout)
        for switch, in_kernel in (("", 0), ("on", 0), ("off", 7)):
            said = self.run_in(sys.executable, "-c", SIGNAL, LD_PRELOAD=library, CARTWHEEL_SHIM=switch).stdout
            self.assertRegex(said, r"eventfd-count: +%d\n" % in_kernel, switch)

    def test_node_serves_without_it(self):
        with harness.Node(environment={"CARTWHEEL_SHIM": "off"}) as node:
            self.assertEqual(node.client.request({"op": "put", "key": b"cart", "value": b"milk"})["status"], "ok")
            self.assertEqual(node.client.request({"op": "get", "key": b"cart"})["values"], [b"milk"])

    def test_static_link_is_refused(self):
        # Without any library, `configure` ends right after the check of the shim.
        configure = os.path.join(os.path.abspath(SOURCE), "configure"), "--quiet", "LDFLAGS=-static", "PKG_CONFIG_LIBDIR=" + self.folder, \
            "PKG_CONFIG_PATH="
        refused = self.run_in(*configure)
        self.assertEqual(refused.returncode, 1)
        self.assertRegex(refused.stdout, "static program.*--disable-syscall-shim")
        self.assertIn("libzmq is missing", self.run_in(*configure, "--disable-syscall-shim").stdout)


if __name__ == "__main__":
    harness.main()
