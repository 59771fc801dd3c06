#!/usr/bin/python3
# tier: short
"""test_late_writes.py - each write of the commands, the gateway and the page has `until`, so a write
that they have given up is not carried out later. Environment as for test_cli.py.
"""
import contextlib
import os
import signal
import socket
import threading
import time

import zmq

import harness
from commands import DONE, LATE, Ran
from fakes import pack
from harness import address, free_endpoints, wait_for
from http_gateway import SECONDS, Gateway
from web_gateway import TOKEN, Web, token_file

os.environ["CARTWHEEL_DISCOVERY"] = "off"  # Each write must pass the relay.
WRITES = ("put", "delete", "add", "restore", "write", "expire")


class Relay(threading.Thread):
    """Passes requests to a node, one at a time, and notes the writes. It keeps back the first
    `holds` of them."""

    def __init__(self, test, holds=0):
        super().__init__()
        self.node, self.holds = test.node, holds
        [self.client_endpoint] = free_endpoints(1)
        self.socket = zmq.Context.instance().socket(zmq.ROUTER)
        self.socket.bind(self.client_endpoint)
        self.writes, self.ends = [], False
        self.start()
        test.addCleanup(self.end)

    def end(self):
        self.ends = True
        self.join()

    def run(self):
        client = harness.Client(self.node.client_endpoint)
        while not self.ends:
            if not self.socket.poll(20):
                continue
            *route, body = self.socket.recv_multipart()
            request = harness.unpack(body)
            if request["op"] in WRITES and (request["op"] != "add" or "ticket" in request):
                self.writes.append(request)
                if len(self.writes) <= self.holds:
                    continue
            client.send_frames(b"", body)
            self.socket.send_multipart([*route, pack(self.adapt(client.receive()))])
        client.close()
        self.socket.close(0)

    def adapt(self, reply):
        reply.pop("bundles", None)
        for member in reply.get("members", []):
            member["client"] = self.client_endpoint
        return reply


class LateWrites(harness.Case):
    def cartwheel(self, relay, *words, status=DONE):
        ran = Ran("--node", relay.client_endpoint, *words)
        self.assertEqual(ran.status, status, ran)

    def lines(self, text):
        path = os.path.join(self.node.folder, "lines")
        with open(path, "w") as file:
            file.write(text + "\n")
        return path

    def export(self):
        """An export of another node, with the key `exported`."""
        path = os.path.join(self.node.folder, self.new_key().decode())
        with harness.Node(engine="memory") as other:
            other.client.op("put", key=b"exported", value=os.urandom(8))
            self.cartwheel(other, "export", path)
        return path

    def tag(self, key):
        """The ETag of a new key. With it, a write needs no read before it."""
        with Gateway(self.node.client_endpoint) as gateway:
            return gateway.ask("PUT", "/keys/" + key, "old")[1]["ETag"]

    def expect_limits(self, relay, *ops):
        self.assertEqual({write["op"] for write in relay.writes}, set(ops))
        for write in relay.writes:
            self.assertIn("until", write)
            self.assertEqual("put_id" in write, write["op"] in ("put", "delete"), write)
        relay.writes.clear()

    def test_commands(self):
        relay = Relay(self)
        lines = self.lines('{"key":"k/1","value":"v"}\n{"key":"k/2","count":5}')
        for words, ops in ((("import", "--json-lines", lines), ("put", "add")),
                           (("put", "k/3", "v"), ("put",)),
                           (("add", "k/2"), ("add",)),
                           (("delete", "k/3"), ("delete",)),
                           (("delete", "--prefix", "k/", "--yes"), ("delete",)),
                           (("import", self.export(), "--merge"), ("restore",)),
                           (("bench", "--seconds", "1", "--keys", "64", "--timeout", "20000"), ("put",))):
            with self.subTest(words[:2]):
                self.cartwheel(relay, *words)
                self.expect_limits(relay, *ops)

    def test_first_write_of_the_gateway(self):
        relay, tag = Relay(self), self.tag("http")
        with Gateway(relay.client_endpoint) as gateway:
            for _ in range(10):
                self.assertEqual(gateway.ask("PUT", "/keys/http", "v", If_Match=tag)[0], 204)
            self.expect_limits(relay, "put")
        with Gateway(relay.client_endpoint) as gateway:
            gateway.json("POST", "/keys", [{"op": "put", "key": "many", "value": "v", "etag": self.tag("many")}])
            self.expect_limits(relay, "put")

    def test_first_write_of_the_page(self):
        relay = Relay(self)
        with Web(relay, more=("--operate", "--token", token_file(self))) as web:
            web.wait_state("healthy")
            headers = {"Authorization": "Bearer " + TOKEN, "If-Match": self.tag("page")}
            self.assertEqual(web.ask("/api/key?key=page", "PUT", headers, "v")[0], 204)
        self.expect_limits(relay, "put")

    def test_a_write_that_was_given_up_is_refused(self):
        self.put(b"gone/1", b"v")
        for words in (("delete", "--prefix", "gone/", "--yes"),
                      ("import", "--json-lines", self.lines('{"key":"late","value":"v"}')),
                      ("import", self.export(), "--merge")):
            with self.subTest(words[:2]):
                relay = Relay(self, holds=1)
                self.cartwheel(relay, "--timeout", "3000", *words)
                late = relay.writes[0]
                harness.wait_for(lambda: self.ok("ping").get("clock", 1) > late.get("until", 0), "its end", 2)
                del late["id"]
                self.refused("overloaded", late)

    def test_a_silent_node_is_a_time_out(self):
        self.put(b"stays/1", b"v")
        self.cartwheel(Relay(self, holds=99), "--timeout", "900", "delete", "--prefix", "stays/", "--yes", status=LATE)


class Abandoned(harness.Case):
    """An HTTP request's time-out runs from its arrival."""

    def setUp(self):
        super().setUp()
        self.relay = Relay(self)
        self.gateway = self.enterContext(Gateway(self.relay.client_endpoint, arguments=("--timeout", "1000")))

    def send(self, *requests):
        line = self.enterContext(socket.create_connection((address(), self.gateway.port), SECONDS))
        line.sendall(b"".join(b"%s HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: %d\r\n\r\n%s"
                              % (head, len(body), body) for head, body in requests))
        return line

    def outlast_the_timeout(self):
        began = time.monotonic()
        wait_for(lambda: time.monotonic() > began + 1.1, "the gateway's time-out", SECONDS)

    @contextlib.contextmanager
    def paused(self):
        self.gateway.process.send_signal(signal.SIGSTOP)
        os.waitid(os.P_PID, self.gateway.process.pid, os.WSTOPPED)
        try:
            yield
            self.outlast_the_timeout()
        finally:
            self.gateway.process.send_signal(signal.SIGCONT)

    def test_no_write_begins_after_a_pause(self):
        writes = [(b"PUT /keys/a", b"old"), (b"DELETE /keys/a", b""), (b"POST /keys/a", b""), (b"PUT /ttl/a?ttl=5", b""),
                  (b"PATCH /keys/a", b'[{"op":"put","field":"f","value":"v"}]'), (b"POST /keys", b'[{"op":"put","key":"a","value":"v"}]')]
        with self.paused():
            self.send(*writes).close()
            lines = [self.send(write) for write in writes]
            ping = self.send((b"GET /ping", b""))
        self.assertEqual([line.recv(12) for line in [*lines, ping]], [b"HTTP/1.1 503"] * len(writes) + [b"HTTP/1.1 200"])
        self.assertEqual(self.relay.writes, [])

    def test_a_slow_upload_is_not_late(self):
        line = self.send()
        line.sendall(b"PUT /keys/slow HTTP/1.1\r\nHost: localhost\r\nContent-Length: 2\r\n\r\na")
        self.outlast_the_timeout()
        line.sendall(b"b")
        self.assertEqual(line.recv(12), b"HTTP/1.1 201")

    def test_a_request_behind_its_own_pipeline_is_not_late(self):
        self.relay.holds = 2
        line, text = self.send((b"PUT /keys/first", b"v"), (b"PUT /keys/second", b"v")), b""
        while text.count(b"HTTP/1.1 ") < 2:
            text += line.recv(4096) or self.fail(text)
        self.assertEqual(harness.re.findall(rb"HTTP/1.1 (\d+)", text), [b"504", b"201"])


if __name__ == "__main__":
    harness.main()
