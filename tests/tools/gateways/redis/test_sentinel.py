#!/usr/bin/python3
"""test_sentinel.py - the port of --sentinel (tools/gateways/redis/sentinel/sentinel.h). Real clients are in tests/frameworks/."""
import contextlib
import os
import signal
import ssl
import tempfile
import time

import harness
from certificates import make_pair
from commands import USAGE, Ran, environment
from harness import wait_for
from real_redis import SECONDS, Wire, answer, encode
from redis_gateway import RedisGateway

WHERE = "SENTINEL", "get-master-addr-by-name", "mymaster"
PASSWORD = "a password of 16 characters"


def pairs(words):
    return dict(zip(words[::2], words[1::2]))


class Sentinel(harness.Case):
    options = {"engine": "memory", "partitions": 4}

    def serve(self, *options, node=None, **process):
        """Returns a connection to the Sentinel of a new gateway."""
        self.port = harness.host_port(harness.free_endpoints(1)[0])
        self.gateway = RedisGateway(self, [node or self.node], "--sentinel", "%s:%d" % self.port, *options, **process)
        self.master = [str(part).encode() for part in self.gateway.address]
        return Wire(self, self.port)

    def error(self, wire, *command):
        [(kind, text)] = wire.pipeline([command])
        self.assertEqual(kind, "-", text)
        return text.decode()

    def test_it_names_its_gateway(self):
        ask = self.serve()
        self.assertEqual(ask(*WHERE), self.master)
        master = pairs(ask("SENTINEL", "MASTER", "mymaster"))
        self.assertEqual([master[name] for name in (b"name", b"flags", b"ip", b"port")], [b"mymaster", b"master", *self.master])
        self.assertEqual(list(map(pairs, ask("SENTINEL", "MASTERS"))), [master])
        self.assertEqual([ask("SENTINEL", word, "mymaster") for word in ("sentinels", "replicas", "slaves")], [[]] * 3)
        self.assertEqual((ask("ROLE"), self.gateway.connect()("ROLE")), ([b"sentinel", [b"mymaster"]], [b"master", 0, []]))
        self.assertIn(b"redis_mode:sentinel", ask("INFO"))
        self.assertEqual(pairs(ask("HELLO", 3))[b"mode"], b"sentinel")
        self.assertEqual(ask.pipeline([["SENTINEL", "MASTER", "mymaster"]])[0][0], "%")
        self.assertIn("wrong number", self.error(ask, "SENTINEL"))
        for command in ("SET", "k", "v"), ("MULTI",), ("SENTINEL", "failover", "mymaster"):
            self.assertIn("this is the port of --sentinel", self.error(ask, *command))

    def test_another_name_and_address(self):
        ask = self.serve("--sentinel-name", "shop", "--sentinel-announce", "db.example:7000")
        self.assertEqual((ask(*WHERE), ask(*WHERE[:2], "shop")), (None, [b"db.example", b"7000"]))
        self.assertIn("No such master", self.error(ask, "SENTINEL", "MASTER", "mymaster"))
        for words, advice in ((["--sentinel-name", "shop"], "require --sentinel"), (["--sentinel", "0.0.0.0:1"], "the same address"),
                              (["--sentinel", "127.0.0.1:1", "--sentinel-announce", "db"], "must be HOST:PORT"),
                              (["--sentinel-group", "shop"], "requires --sentinel"),
                              (["--sentinel", "127.0.0.1:1", "--sentinel-group", "g", "--sentinel-announce", "0.0.0.0:1"], "name a host"),
                              (["--sentinel", "127.0.0.1:1", "--sentinel-group", "g", "--users"], "credentials of the gateway's own")):
            ran = Ran("redis", "--listen", "%s:%d" % self.gateway.address, "--node", self.node.client_endpoint, *words)
            self.assertEqual((ran.status, advice in ran.err), (USAGE, True), ran)

    def test_a_wildcard_is_the_address_that_the_client_has_reached(self):
        self.assertEqual(self.serve("--sentinel-announce", "0.0.0.0:7000")(*WHERE), [self.master[0], b"7000"])

    def test_only_a_plain_subscription_ends(self):
        pattern = self.serve()
        plain = Wire(self, self.port)
        self.assertEqual(pattern("PSUBSCRIBE", "*"), [b"psubscribe", b"*", 1])
        self.assertEqual(plain("SUBSCRIBE", "+switch-master"), [b"subscribe", b"+switch-master", 1])
        self.assertEqual(plain.file.read(), b"")
        self.assertEqual((pattern("PING"), pattern("PUNSUBSCRIBE", "*"), pattern("PING")), ([b"pong", b""], [b"punsubscribe", b"*", 0], b"PONG"))

    def test_tls_and_the_password(self):
        certificate, key = make_pair(self.enterContext(tempfile.TemporaryDirectory()), "certificate", "key")
        ask = self.serve("--tls-certificate", certificate, "--tls-key", key, env=environment(CARTWHEEL_REDIS_PASSWORD=PASSWORD))
        ask.socket = self.enterContext(ssl.create_default_context(cafile=certificate).wrap_socket(ask.socket, server_hostname=harness.address()))
        ask.file = ask.socket.makefile("rb")
        self.assertEqual(ask(*WHERE), self.master)
        self.assertIn("WRONGPASS", self.error(ask, "AUTH", "wrong"))
        self.assertEqual((ask("AUTH", PASSWORD), ask(*WHERE)), (b"OK", self.master))
        self.assertIn("this is the port of --sentinel", self.error(ask, "GET", "k"))

    def test_without_a_node_it_sends_clients_away(self):
        node = harness.Node(**self.options)
        self.addCleanup(node.close)
        self.serve("--timeout", "1000", node=node, follows=True)

        def connect():
            wire = self.gateway.connect()
            wire.socket.sendall(b"PING\r\n")
            return wire.file.readline() == b"+PONG\r\n" and wire
        wait_for(lambda: answer(self.port, *WHERE), "a node", SECONDS, pause=0.1)
        ask, wire = Wire(self, self.port), wait_for(connect, "a node", SECONDS, pause=0.1)
        node.kill()
        self.assertEqual(wire.file.read(), b"")
        self.assertEqual((ask.file.read(), Wire(self, self.port).file.read()), (b"", b""))

        def last_words():
            """A connection has half a second for them."""
            late = self.gateway.connect()
            with contextlib.suppress(ConnectionError):
                late.socket.sendall(b"PING\r\nROLE\r\nINFO replication\r\n")
                return late.file.read()
        self.assertRegex(wait_for(last_words, "a reply", SECONDS), rb"(?s)^-TRYAGAIN no node answers.*\$5\r\nslave\r\n.*master_link_status:down")
        node.start()
        wait_for(lambda: answer(self.port, *WHERE) == self.master, "the master", SECONDS, pause=0.1)

    def test_a_gateway_that_wakes_up_undoes_no_write(self):
        """The pause is far shorter than the gateway's time-out."""
        self.serve()
        other = RedisGateway(self, [self.node]).connect()
        old = self.gateway.connect()
        old("PING")
        self.gateway.process.send_signal(signal.SIGSTOP)
        try:
            os.waitpid(self.gateway.process.pid, os.WUNTRACED)
            paused = time.monotonic()
            for wire in old, self.gateway.connect():
                wire.socket.sendall(encode(["SET", "address", "old"]) + encode(["DEL", "cart"]))
                wire.close()
            other("MSET", "address", "new", "cart", "tea")
            wait_for(lambda: time.monotonic() > paused + 0.2, "a pause that counts")
        finally:
            self.gateway.process.send_signal(signal.SIGCONT)
        wait_for(lambda: self.gateway.figure("abandoned_commands") == 4, "the end of those writes", SECONDS)
        self.assertEqual(other("MGET", "address", "cart"), [b"new", b"tea"])


if __name__ == "__main__":
    harness.main()
