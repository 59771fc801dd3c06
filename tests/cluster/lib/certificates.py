"""certificates.py - certificates for CURVE and for TLS, and a client that has one (docs/operate/security.md)."""
import os
import re
import subprocess
import time

import zmq
import zmq.auth
from zmq.utils.monitor import recv_monitor_message

import harness
from commands import PROGRAM, environment
from harness import address
from sources import SOURCE

KNOCK_SECONDS = 20  # until a connection is let in or closed; a stranger knocks again and again, a client without a key once


def set_up(folder):
    """Makes the certificates as docs/operate/security.md does."""
    with open(os.path.join(SOURCE, "docs/operate/security.md")) as file:
        commands = re.search(r"```sh\n(cartwheel keygen .*?)```", file.read(), re.DOTALL).group(1)
    subprocess.run(["bash", "-ec", commands], cwd=folder, check=True, stdout=subprocess.DEVNULL,
                   env=environment(PATH=os.path.dirname(PROGRAM) + ":" + os.environ["PATH"]))


def keys(path):
    return zmq.auth.load_certificate(path + "_secret")


class Client(harness.Client):
    """One with a certificate (`own`), that takes the node to be the one of `server`. Both are paths; None: in the clear."""

    def __init__(self, endpoint, own, server, socket_type=zmq.DEALER):
        self.own, self.server = own, server
        super().__init__(endpoint, socket_type)

    def open(self):
        self.close()
        self.socket = zmq.Context.instance().socket(self.socket_type)
        self.socket.linger = 0
        if self.own:
            self.socket.curve_publickey, self.socket.curve_secretkey = keys(self.own)
            self.socket.curve_serverkey = keys(self.server)[0]
        self.watch = self.socket.get_monitor_socket(zmq.EVENT_HANDSHAKE_SUCCEEDED | zmq.EVENT_DISCONNECTED)
        self.socket.connect(self.endpoint)

    def close(self):
        if self.socket is not None:
            self.socket.disable_monitor()
            self.watch.close()
        super().close()

    def enters(self, seconds):
        """Whether it gets a connection within this time."""
        limit = time.monotonic() + seconds
        while self.watch.poll(max(0, int((limit - time.monotonic()) * 1000))):
            if recv_monitor_message(self.watch)["event"] == zmq.EVENT_HANDSHAKE_SUCCEEDED:
                return True
        return False

    def refused(self, times=1):
        """Whether the node closes its connection so often, and never lets it in."""
        return all(self.watch.poll(KNOCK_SECONDS * 1000) and
                   recv_monitor_message(self.watch)["event"] == zmq.EVENT_DISCONNECTED for _ in range(times))


def make_pair(folder, *names, hosts=(), days=30):
    certificate, key = (os.path.join(folder, name) for name in names)
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256",
                    "-nodes", "-subj", "/CN=test", "-addext", "subjectAltName=IP:" + ",IP:".join(hosts or [address()]),
                    "-days", str(days), "-out", certificate, "-keyout", key], check=True, capture_output=True)
    return certificate, key
