#!/usr/bin/python3
"""test_service_log.py - a service goes on while nobody reads its standard error (tools/cli/service_log.h)."""
import fcntl
import os
import re
import select
import socket

import harness
from commands import DONE, start
from following import Follower
from harness import wait_for
from real_redis import SECONDS, Wire

REFUSED = [["module%d.get" % number] for number in range(200)]  # Each gets a line of about 200 bytes.
ASK = {"redis": (b"PING\r\n", b"+PONG"), "http": (b"GET /ping HTTP/1.0\r\n\r\n", b"HTTP/"), "web": (b"GET / HTTP/1.0\r\n\r\n", b"HTTP/")}


class ServiceLog(harness.Case):
    options = {"engine": "memory", "partitions": 4}

    def launch(self, *words):
        """Starts a service whose log is a full pipe. `self.log` is the other end."""
        reader, writer = os.pipe()
        self.log = self.enterContext(open(reader, "rb", buffering=0))
        os.write(writer, b"\n" * fcntl.fcntl(writer, fcntl.F_SETPIPE_SZ, 4096))
        process = self.enterContext(start(*words, "--node", self.node.client_endpoint, "--timeout", "30000", stderr=writer))
        self.addCleanup(process.kill)
        os.close(writer)
        return process

    def serve(self, kind):
        address = harness.host_port(harness.free_endpoints(1)[0])
        process = self.launch(kind, "--listen", "%s:%d" % address)

        def listens():
            with socket.socket() as probe:
                return probe.connect_ex(address) == 0
        wait_for(listens, "the port of " + kind, SECONDS)
        return process, Wire(self, address)

    def test_servers_answer_and_stop(self):
        processes = []
        for kind, (request, reply) in ASK.items():
            process, wire = self.serve(kind)
            wire.socket.sendall(request)
            self.assertEqual(wire.file.read(5), reply)
            wire.close()
            process.terminate()
            processes.append(process)
        self.assertEqual([process.wait(SECONDS) for process in processes], [DONE] * 3)

    def test_a_backup_goes_on(self):
        follower = Follower([], start=False)
        self.addCleanup(follower.temporary.cleanup)
        follower.log.touch()
        follower.process = self.launch(*follower.words)
        follower.moment()
        follower.kill()

    def test_lines_beyond_the_bound_are_counted(self):
        _, wire = self.serve("redis")
        for command in REFUSED:
            self.assertEqual(wire.pipeline([command])[0][0], "-", command)
        said = b""
        while not (dropped := re.search(rb"(\d+) lines of the log were dropped", said)):
            self.assertTrue(select.select([self.log], [], [], SECONDS)[0], said)
            said += self.log.read(65536)
        self.assertIn(b" serves ", said)
        self.assertEqual(said.count(b"cartwheel: refused ") + int(dropped[1]), len(REFUSED))


if __name__ == "__main__":
    harness.main()
