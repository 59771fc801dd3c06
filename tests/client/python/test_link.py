"""test_link.py - what a link knows of its connection."""
import socket
import time
import unittest

import zmq

from cartwheel.link import Link
from scripted import table

SECONDS = 60
GREETING = b"\xff" + bytes(8) + b"\x7f\x03\x00NULL".ljust(55, b"\0") + b"\x04\x1c\x05READY\x0bSocket-Type\0\0\0\x06ROUTER"


class Links(unittest.TestCase):
    def test_each_clock(self):
        for row in table("clocks"):
            link = Link("tcp://127.0.0.1:1", ahead_ms=row["old"])
            link.pulse.heard = row["received"]
            link._note_clock(row["clock"], row["sent"])
            self.assertEqual(link.ahead_ms, row["offset"], row)

    def test_it_sees_the_first_bytes_of_a_large_reply(self):
        with zmq.Context() as context, socket.create_server(("127.0.0.1", 0)) as server:
            link = Link("tcp://%s:%d" % server.getsockname())
            link.open(context, None)
            try:
                with server.accept()[0] as node:
                    node.sendall(GREETING)
                    self.assertTrue(link.socket.poll(1000 * SECONDS, zmq.POLLOUT))
                    node.sendall(b"\x01\x00\x00\x01\x80")
                    self.assertTrue(link.socket.poll(1000 * SECONDS))
                    link.receive()
                    limit = time.monotonic() + SECONDS
                    while link.is_receiving(1000):
                        self.assertLess(time.monotonic(), limit)
                        time.sleep(0.05)
                    node.sendall(b"\x01\x00\x00\xff begun")
                    self.assertEqual((link.is_receiving(1000), link.socket.poll(0)), (True, 0))
            finally:
                link.close()
