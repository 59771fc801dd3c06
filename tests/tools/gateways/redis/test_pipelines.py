#!/usr/bin/python3
# tier: release
"""test_pipelines.py - a client that sends more than it reads is served, slowed or closed, and never hangs."""
import concurrent.futures
import os
import select

import harness
from real_redis import SECONDS, encode
from test_gateway import MIB, Base


class Pipelines(Base):
    def test_pipelines_that_are_sent_whole_before_a_read(self):
        """Their replies make memory short, and their requests pass the buffers of the sockets."""
        wire, key, value = self.serve(), "k" * 1000, os.urandom(1000)
        wire("SET", key, value)
        wires = [self.gateway.connect() for _ in range(5)]

        def send(one):
            one.socket.sendall(encode(["GET", "wide"]) * 30 + encode(["ECHO", key * 10]) * 1500 + encode(["GET", key]))

        wire("SET", "wide", bytes(MIB))
        with concurrent.futures.ThreadPoolExecutor(len(wires)) as pool:
            list(pool.map(send, wires))
        for one in wires:
            self.assertTrue([one.receive()[1] for _ in range(1531)] == [bytes(MIB)] * 30 + [key.encode() * 10] * 1500 + [value])

    def test_a_slow_reader_is_only_slowed(self):
        wire = self.serve()
        wire.socket.setblocking(False)
        commands, rest, received = encode(["ECHO", bytes(60000)]), b"", 0
        while received < 50 * MIB:
            readable, writable, _ = select.select([wire.socket], [wire.socket], [], SECONDS)
            if writable:
                rest = rest or commands
                rest = rest[wire.socket.send(rest):]
            elif readable:
                received += len(wire.socket.recv(4096))
        self.assertLess(self.gateway.figure("used_memory"), 64 * MIB)

    def test_an_endless_pipeline_is_closed(self):
        wire = self.serve(fills=True)
        wire("SET", "wide", bytes(MIB))
        for _ in range(7):  # These leave the pipeline less room, so that the test is short.
            self.gateway.connect().socket.sendall(b"*1\r\n$33000000\r\n" + bytes(30 * MIB))
        with self.assertRaises(ConnectionError):
            for _ in range(3000):
                wire.socket.sendall(b"GET wide\n" * 10000)
        self.assertRegex(self.gateway.stop(), "limit of 256 MiB .*:%d, " % wire.socket.getsockname()[1])


if __name__ == "__main__":
    harness.main()
