"""secure.py - nodes with a secret, and clients with a token (docs/operate/security.md)."""
import base64
import json
import os
import signal
from pathlib import Path

import msgpack
import zmq
from zmq.utils import z85

import harness
from cluster import Cluster
from commands import DONE, Ran, environment
from harness import wait_for

SECONDS = 90


def new_secret():
    return Ran("secret", "new").out.decode().strip()


def fields_of(token):
    return msgpack.unpackb(base64.urlsafe_b64decode(token[5:] + "=="))


def altered(token, **fields):
    return "cwu1_" + base64.urlsafe_b64encode(msgpack.packb(fields_of(token) | fields)).decode().rstrip("=")


class TokenClient(harness.Client):
    """The bare protocol. Without `named`, ZeroMQ numbers the connection."""

    def __init__(self, endpoint, token, socket_type=zmq.DEALER, named=True):
        self.token, self.named = fields_of(token), named
        super().__init__(endpoint, socket_type)

    def open(self):
        self.close()
        self.socket = zmq.Context.instance().socket(self.socket_type)
        self.socket.linger = 0
        secret = z85.encode(self.token["secret"])
        self.socket.curve_publickey, self.socket.curve_secretkey = zmq.curve_public(secret), secret
        self.socket.curve_serverkey = z85.encode(self.token["server"])
        if self.named:
            self.socket.routing_id = b"t" + os.urandom(16)
        if self.socket_type == zmq.SUB:
            self.socket.subscribe(b"")
            self.denials = self.socket.get_monitor_socket(zmq.EVENT_HANDSHAKE_FAILED_AUTH)
        self.socket.connect(self.endpoint)

    def close(self):
        if self.socket is not None and self.socket_type == zmq.SUB:
            self.socket.disable_monitor()
            self.denials.close(0)
        super().close()


class Secure(Cluster):
    """Not started, and open until `give`. The spare ports are free, because no other port of this
    process's address is below the kernel's ephemeral range."""
    made = 0

    def __init__(self, number, **options):
        self.secret, self.variables = "", {}
        super().__init__(number, start=False, partitions=1, **options)

    def add(self, endpoints=None, name=None, **options):
        Secure.made += 1
        return super().add(["tcp://%s:%d" % (harness.address(), 21000 + 100 * Secure.made), *endpoints[1:]], name, **options)

    def give(self, *lines):
        self.secret = "\n".join(lines)
        for node in self.nodes:
            path = Path(node.folder, "cluster.secret")
            path.touch(0o600)
            path.write_text(self.secret + "\n")
            if node.alive():
                before = node.errors().count("SIGHUP")
                node.process.send_signal(signal.SIGHUP)
                wait_for(lambda: node.errors().count("SIGHUP") > before, "the reload", SECONDS)

    def run(self, *words, node=0, token="", timeout=20000):
        """The command, with the secret unless there is a token."""
        return Ran("--node", self[node].client_endpoint, "--timeout", str(timeout), *words,
                   env=environment(CARTWHEEL_SECRET=self.secret, CARTWHEEL_TOKEN=token, **self.variables))

    def must(self, *words, **how):
        ran = self.run(*words, **how)
        assert ran.status == DONE, (words, ran, self.story())
        return ran.out.decode().strip()

    def is_whole(self, node):
        ran = self.run("status", "--ready", "--json", node=node)
        status = json.loads(ran.out) if ran.status == DONE else {}
        return (status.get("ready") and not status["transfers"] and
                [(one["state"], one["reachable"]) for one in status["members"]] == [("up", True)] * len(self.nodes) and
                (not self.secret or self.run("user", "list", node=node).status == DONE))

    def up(self):
        for node in self.nodes:
            if not node.alive():
                node.launch()
        for node in range(len(self.nodes)):
            wait_for(lambda: self.is_whole(node), "a whole cluster", SECONDS, pause=0.3)
