#!/usr/bin/python3
# tier: release
"""test_input_memory.py - nothing that a client sends exhausts a node's memory (tools/daemon/input_budget.h).

Each node may take only CAP more memory than it has after its start, and aborts beyond that.
"""
import os
import resource
import socket
import struct
from pathlib import Path

import zmq

import harness
from harness import Node, host_port, pack, wait_for
from hostile import GREETING, READY, command
from secure import Secure, TokenClient, new_secret

MB = 1024 * 1024
CAP = 250 * MB
STALL_SECONDS = 2  # of input_budget.c


def frame(body, flags=0):
    return struct.pack(">BQ", flags | 2, len(body)) + body


class InputMemory(harness.Case):
    options = None

    def setUp(self):
        if b"CARTWHEEL_SHIM" not in Path(harness.program()).read_bytes():
            self.skipTest("this build has no shim")

    def cap(self, node):
        pid = node.process.pid
        if b"libasan" not in Path("/proc/%d/maps" % pid).read_bytes():  # which keeps freed memory
            resource.prlimit(pid, resource.RLIMIT_DATA, (harness.memory(pid, "VmData") + CAP,) * 2)
        return node

    def open_node(self):
        return self.cap(self.enterContext(Node(interval=200, value="1MB", settings={"store/cache": "8MB"})))

    def secure_node(self):
        cluster = self.enterContext(Secure(1, interval=200, value="1MB"))
        cluster.give(new_secret())
        cluster.up()
        return cluster, self.cap(cluster[0])

    def greet(self, endpoint, ready=READY):
        stream = self.enterContext(socket.create_connection(host_port(endpoint), harness.REPLY_SECONDS))
        stream.sendall(GREETING + ready)
        got = b""
        while b"READY" not in got:
            more = stream.recv(4096)
            self.assertTrue(more, "the node has closed the connection")
            got += more
        return stream

    def connect(self, node, token):
        client = TokenClient(node.client_endpoint, token)
        self.addCleanup(client.close)
        client.ping()
        client.ends = client.socket.get_monitor_socket(zmq.EVENT_DISCONNECTED)
        self.addCleanup(client.ends.close, 0)
        self.addCleanup(client.socket.disable_monitor)
        return client

    def test_each_port_ends_a_message_without_end(self):
        node = self.open_node()
        for endpoint in node.client_endpoint, node.peer, node.gossip, node.monitor:
            for parts in frame(bytes(60_000), 1), b"\1\0" * 30_000:
                stream = self.greet(endpoint, command(b"READY", Socket_Type=b"SUB") if endpoint == node.monitor else READY)
                with self.assertRaises(ConnectionError, msg=endpoint):
                    for _ in range(2 * CAP // len(parts)):
                        stream.sendall(parts)
        wait_for(lambda: "sent a message of too many parts" in node.errors(), "the log line")
        self.assertEqual(node.client.op("put", key=b"cart", value=bytes(MB))["status"], "ok")

    def test_subscriptions_have_a_bound(self):
        node = self.open_node()
        stream = self.greet(node.monitor, command(b"READY", Socket_Type=b"SUB"))
        with self.assertRaises(ConnectionError):
            for _ in range(CAP // 1000):
                stream.sendall(frame(b"\1" + os.urandom(1000)))
        wait_for(lambda: "sent too many subscriptions" in node.errors(), "the log line")
        stream = self.greet(node.monitor, command(b"READY", Socket_Type=b"SUB"))
        stream.sendall(frame(b"\1stats"))
        wait_for(lambda: b"stats" in stream.recv(65536), "an event for the next subscriber")

    def test_unfinished_frames_have_a_sum_for_each_port(self):
        node = self.open_node()
        before = harness.memory(node.process.pid, "VmData")
        for endpoint in node.peer, node.gossip:
            for _ in range(100):
                self.greet(endpoint).sendall(struct.pack(">BQ", 2, 2 * MB))
        self.assertLess(harness.memory(node.process.pid, "VmData") - before, CAP - 50 * MB)
        self.assertEqual(node.client.op("put", key=b"cart", value=bytes(MB))["status"], "ok")

    def test_a_token_cannot_send_parts_without_end(self):
        cluster, node = self.secure_node()
        token = cluster.must("user", "add", "reports", "--read-only")
        other, part = self.connect(node, token), zmq.Frame(bytes(MB))
        clients = [self.connect(node, token) for _ in range(20)]
        for client in clients:
            client.socket.send_multipart([part] * 300, copy=False)
        for client in clients:
            self.assertTrue(client.ends.poll(1000 * harness.REPLY_SECONDS), "the connection stays open")
        wait_for(lambda: "sent a message of too many parts" in node.errors(), "the log line")
        other.ping()
        self.assertFalse(other.ends.poll(0))

    def test_a_slow_node_keeps_connections_with_ordinary_requests(self):
        cluster, node = self.secure_node()
        token = cluster.must("user", "add", "reports", "--read-only")
        clients = [self.connect(node, token) for _ in range(20)]
        large, small = (zmq.Frame(pack({"op": "put", "key": b"cart", "value": bytes(size)})) for size in (MB, 3000))
        with node.thread_paused("coordinator"):
            for client in clients:
                for request in [small, large] * 15:
                    client.socket.send_multipart([b"", request], copy=False)
            ended, _, _ = zmq.select([client.ends for client in clients], [], [], 1.5 * STALL_SECONDS)
            self.assertEqual(ended, [])
        for client in clients:
            self.assertEqual({client.receive()["status"] for _ in range(30)}, {"forbidden"})
            self.assertFalse(client.ends.poll(0))


if __name__ == "__main__":
    harness.main()
