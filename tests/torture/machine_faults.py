"""machine_faults.py - services of the machine fail: the name server, and the reader of the logs.

Each fault restarts one node and one Redis gateway, so that they depend on that service. `check` then breaks
connections, which makes them log, and connect again. Both must go on serving while the service fails.
"""
import contextlib
import os
import select
import signal
import socket
import subprocess

import harness
import name_server
import network
from faults import Fault, Kill, Resets
from real_redis import listens
from rig import PORTS

TROUBLE_SECONDS = 7  # longer than a node needs to miss another one


class MachineFault(Fault):
    trouble = None  # the fault that `check` adds

    def prepare(self):
        self.take()
        self.gateway = self.rng.choice(self.rig.redis)
        self.rig.held.add(self.gateway)
        self.rig.outages.begin()
        self.restart(self.depend)

    def restart(self, change):
        for one in self.node, self.gateway:
            self.halt(one, signal.SIGTERM)
        change()
        self.rig.need(lambda: listens(self.gateway.address), "gateway-never-listens")
        self.rig.need(lambda: self.rig.view(self.node), self.name + "-stops-node")
        self.rig.wait_healthy()

    def launch(self):
        self.node.launch()
        self.gateway.launch()

    def serves(self):
        """Whether the gateway reads a key, which does not exist."""
        with contextlib.suppress(OSError), socket.create_connection(self.gateway.address, TROUBLE_SECONDS) as connection:
            connection.sendall(b"GET absent\r\n")
            return connection.recv(100) == b"$-1\r\n"
        return False

    def check(self):
        trouble = self.trouble(self.rig, self.rng)
        self.rig.outages.begin()
        self.rig.history.tell(trouble.begin())
        self.rig.go_on(TROUBLE_SECONDS)
        trouble.end()
        self.rig.need(self.serves, self.name + "-stops-gateway")
        self.rig.wait_healthy()

    def release(self):
        super().release()
        self.rig.held.discard(self.gateway)


class NameServerFails(MachineFault):
    """The gateway knows all nodes by names, and the other nodes know one so. The server is silent, or denies each name."""
    name, trouble = "name-server", Resets

    def depend(self):
        self.server, self.words, self.settings = name_server.NameServer(), self.gateway.words, dict(self.node.settings)
        self.server.names = {node.name + name_server.DOMAIN: node.host.address for node in self.rig.nodes}
        for name, address in self.server.names.items():
            self.gateway.words = [word.replace("//%s:" % address, "//%s:" % name) for word in self.gateway.words]
        for port in "peer", "gossip":
            self.node.settings["advertise/" + port] = "tcp://%s%s:%d" % (self.node.name, name_server.DOMAIN, PORTS[port])
        self.launch()

    def begin(self):
        self.asked, self.server.silent, self.server.names = self.server.asked, self.rng.random() < 0.5, {}
        return "it %s; %s and %s use names" % ("is silent" if self.server.silent else "denies each name", self.node.name, self.gateway.name)

    def restore(self):
        self.gateway.words, self.node.settings = self.words, self.settings
        self.launch()

    def end(self):
        self.questions = self.server.asked - self.asked
        self.restart(self.restore)
        self.release()

    def struck(self):
        return getattr(self, "questions", 0) > 0


class StuckLog(MachineFault):
    """Their logs go into a pipe that is full, as with a stuck log driver. Afterwards, readers pass them on to the usual files."""
    name, trouble = "stuck-log", Kill

    def depend(self):
        self.pipes = {}
        for one in self.node, self.gateway:
            path, one.log = one.log, one.log + ".pipe"
            os.mkfifo(one.log)
            self.pipes[one] = self.rig.stack.enter_context(open(os.open(one.log, os.O_RDWR | os.O_NONBLOCK), "r+b", buffering=0))
            one.launch()
            os.unlink(one.log)
            one.log = path

    def begin(self):
        for one, pipe in self.pipes.items():
            with open(one.log, "ab") as log:
                log.write(pipe.read() or b"")
            while pipe.write(b"\n" * select.PIPE_BUF) or pipe.write(b"\n"):
                pass
        return "nobody reads the logs of %s and %s" % (self.node.name, self.gateway.name)

    def end(self):
        for one, pipe in self.pipes.items():
            os.set_blocking(pipe.fileno(), True)
            with open(one.log, "ab") as log:
                reader = subprocess.Popen(["grep", "--text", "--line-buffered", "."], stdin=pipe, stdout=log,
                                          preexec_fn=harness._follow_parent)
            self.rig.stack.callback(reader.wait)
            self.rig.stack.callback(reader.kill)
        self.release()

    def struck(self):
        return self.has_logged("lines? of the log (was|were) dropped")


def enter():
    """In place of network.enter. All hosts ask a name server on the hub."""
    name_server.SERVER = network.HUB
    return name_server.enter()


ALL = (NameServerFails, StuckLog)
