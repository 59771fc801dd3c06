#!/usr/bin/python3
# sanitized: yes
"""test_restart.py - both gateways on a socket that they inherit, as from systemd (tools/gateways/shared/listener.h)."""
import os
import signal
import socket
import subprocess

import harness
from commands import DONE, PROGRAM, USAGE, environment
from harness import wait_for
from real_redis import SECONDS, Wire

ASK = {"redis": b"INCR redis\r\nQUIT\r\n", "http": b"POST /keys/http HTTP/1.0\r\nContent-Length: 0\r\n\r\n"}


def has_socket(process, port):
    name = "socket:[%d]" % os.fstat(port.fileno()).st_ino
    try:
        return os.readlink("/proc/%d/fd/3" % process.pid) == name
    except FileNotFoundError:
        return False


class Restart(harness.Case):
    options = {"engine": "memory", "partitions": 4}

    def port(self):
        return self.enterContext(socket.create_server((harness.address(), 0)))

    def start(self, kind, port, *options, count=1):
        """Returns the process, and the first line that it says."""
        process = self.enterContext(subprocess.Popen(
            ["sh", "-c", 'LISTEN_FDS=%d LISTEN_PID=$$ exec "$@" 3<&0 </dev/null' % count, "sh", PROGRAM, kind,
             "--node", self.node.client_endpoint, "--timeout", "30000", *options],
            stdin=port, stderr=subprocess.PIPE, text=True, env=environment(), preexec_fn=harness._follow_parent))
        self.addCleanup(process.kill)
        return process, process.stderr.readline()

    def test_a_request_between_two_gateways_is_answered(self):
        for kind, request in ASK.items():
            port = self.port()
            for end in signal.SIGTERM, signal.SIGKILL, signal.SIGTERM:
                wire = Wire(self, port.getsockname())
                wire.socket.sendall(request)
                process, said = self.start(kind, port)
                self.assertIn("://%s:%d" % port.getsockname(), said)
                self.assertRegex(wire.file.read(), rb"^(:\d\r\n|HTTP/1\.[01] 20)")
                wire.close()
                process.send_signal(end)
                self.assertEqual(process.wait(SECONDS), DONE if end == signal.SIGTERM else -end)

    def test_a_gateway_that_stops_answers_what_it_has_accepted(self):
        """The gateway is frozen while the signal and the requests arrive, so that no time-out is in play."""
        for kind, request in ASK.items():
            port = self.port()
            process, _ = self.start(kind, port)
            new, served, later = (Wire(self, port.getsockname()) for _ in range(3))
            later.socket.sendall(request)
            self.assertTrue(later.file.read(), "the connections before this one are accepted too")
            process.send_signal(signal.SIGSTOP)
            process.terminate()
            new.socket.sendall(request)
            served.socket.sendall(b"MULTI\r\nINCR multi\r\nEXEC\r\n" if kind == "redis" else request)
            process.send_signal(signal.SIGCONT)
            self.assertRegex(new.file.read(), rb"^(:\d\r\n|HTTP/1\.[01] 20)")
            self.assertRegex(served.file.read(), rb"\*1\r\n:1\r\n$|^HTTP/1\.[01] 20")
            later.close()
            self.assertEqual(process.wait(SECONDS), DONE)

    def test_a_gateway_that_stops_leaves_new_connections_to_the_next(self):
        for kind, request in ASK.items():
            port = self.port()
            old, _ = self.start(kind, port)
            old.terminate()
            wait_for(lambda: not has_socket(old, port), "the end of accepting", SECONDS)
            wire = Wire(self, port.getsockname())
            wire.socket.sendall(request)
            self.assertEqual(old.wait(SECONDS), DONE)
            self.start(kind, port)
            self.assertRegex(wire.file.read(), rb"^(:\d\r\n|HTTP/1\.[01] 20)")

    def test_the_sockets_address_decides_on_a_password(self):
        """The open socket is bound to the loopback device, so no other machine reaches it."""
        wide = self.enterContext(socket.socket())
        wide.setsockopt(socket.SOL_SOCKET, socket.SO_BINDTODEVICE, b"lo")
        wide.bind(("0.0.0.0", 0))
        wide.listen()
        for kind in ASK:
            process, said = self.start(kind, wide, "--listen", "127.0.0.1:%d" % wide.getsockname()[1])
            self.assertIn("is required, because other machines can reach 0.0.0.0:%d" % wide.getsockname()[1], said)
            self.assertEqual(process.wait(SECONDS), USAGE)
            self.assertIn("serves", self.start(kind, self.port(), "--listen", "192.0.2.1:80")[1])

    def test_other_sockets_are_refused(self):
        local = self.enterContext(socket.socket(socket.AF_UNIX))
        local.bind("")
        local.listen()
        for port, count, words in ((local, 1, "does not listen for TCP"), (self.port(), 2, "takes one socket"),
                                   (self.enterContext(socket.socket()), 1, "does not listen for TCP")):
            process, said = self.start("redis", port, count=count)
            self.assertIn(words, said)
            self.assertEqual(process.wait(SECONDS), USAGE)


if __name__ == "__main__":
    harness.main()
