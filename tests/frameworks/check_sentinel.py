#!/usr/bin/python3
"""check_sentinel.py - real clients fail over between three hosts, which have a node and a gateway with --sentinel each.

The clients have the settings in the table of docs/redis/redis-libraries.md: those of a row replace SETTINGS, or SETTING1 and so on.
Each client increments one new key after another. After a success it prints the key's number, and the process id of its gateway.
The time of each failover is printed, and not judged.
"""
import contextlib
import os
import re
import signal
import subprocess
import sys
import tempfile
import threading
import time

import redis

import harness
import network
from certificates import make_pair
from cluster import ClusterCase
from commands import environment, start
from harness import wait_for
from real_redis import SECONDS
from redis_gateway import RedisGateway
from sources import SOURCE

PASSWORD = "a password of 16 characters"
CLIENTS = {"redis-py": ("sentinel.py", sys.executable), "ioredis": ("sentinel.mjs", "node"), "node-redis": ("sentinel.mjs", "node"),
           "phpredis": ("sentinel.php", "php", "-d", "openssl.cafile=certificate"), "Predis": ("predis.php", "php"),
           "Ruby": ("sentinel.rb", "ruby")}


def read(*path):
    with open(os.path.join(SOURCE, *path), encoding="utf-8") as file:
        return file.read()


def settings_of(name):
    row = re.search(r"^\| %s[^|]*(\|.*)" % name, read("docs/redis/redis-libraries.md").partition("## Sentinel")[2], re.M)[1]
    return re.findall(r"`(.*?)`", re.sub(r"`(\w+)` and `(\w+)` of (\d+)", r"`\1: \3, \2: \3`", row))


class Client:
    def __init__(self, case, name, folder, variables):
        self.name, self.lines = name, []
        (source, *command), settings = CLIENTS[name], settings_of(name)
        path = os.path.join(folder, "client-" + name + os.path.splitext(source)[1])
        with open(path, "w") as file:
            file.write(re.sub(r"SETTING(.)", lambda found: ", ".join(settings) if found[1] == "S" else settings[int(found[1]) - 1],
                              read("tests/frameworks", source + ".in")))
        self.process = case.enterContext(subprocess.Popen([*command, path], cwd=folder, env={**variables, "NAME": name}, text=True,
                                                          stdout=subprocess.PIPE, preexec_fn=harness._follow_parent))
        self.reader = threading.Thread(target=self.listen)
        self.reader.start()
        case.addCleanup(self.stop)

    def listen(self):
        for line in self.process.stdout:
            if re.fullmatch(r"\d+ \d+\n", line):
                self.lines.append(tuple(map(int, line.split())))

    def stop(self):
        self.process.kill()
        self.reader.join()


class Sentinel(ClusterCase):
    shape = None

    def launch(self, index):
        host = self.net.hosts[index]
        gateway = self.enterContext(start(
            "redis", "--listen", host.address + ":6379", "--sentinel", host.address + ":26379", *self.options,
            env=environment(CARTWHEEL_REDIS_PASSWORD=PASSWORD), preexec_fn=lambda: (harness._follow_parent(), host.enter())))
        self.addCleanup(gateway.kill)
        self.assertIn(b"serves", gateway.stderr.readline())
        self.gateways[index] = gateway

    def await_clients(self, what, without=None):
        """Until each client has been served again, by any gateway but that one. Returns the time of each."""
        began, marks, times = time.monotonic(), {one: len(one.lines) for one in self.clients}, {}

        def served():
            for one, mark in marks.items():
                self.assertIsNone(one.process.poll(), one.name)
                if any(pid != (without and without.pid) for _, pid in one.lines[mark:]):
                    times.setdefault(one.name, round(time.monotonic() - began, 1))
            return len(times) == len(marks)
        try:
            wait_for(served, what, SECONDS, pause=0.1)
        finally:
            print(self._testMethodName, what, times, flush=True)

    def await_group(self):
        def whole(host):
            with contextlib.suppress(redis.RedisError), redis.Redis(host.address, 26379, socket_timeout=SECONDS, **self.tls) as sentinel:
                return sentinel.sentinel_master("mymaster")["num-other-sentinels"] == 2 * ("--sentinel-group" in self.options)
        wait_for(lambda: all(map(whole, self.net.hosts)), "all Sentinels", SECONDS, pause=0.2)

    def strike_all(self, fault):
        """The fault meets one gateway after another, until it has met that of each client."""
        spared = self.clients
        while spared:
            self.await_clients("before " + fault)
            pid = spared[0].lines[-1][1]
            spared = [one for one in spared[1:] if one.lines[-1][1] != pid]
            self.strike(fault, [gateway.pid for gateway in self.gateways].index(pid))

    def strike(self, fault, index):
        gateway, host = self.gateways[index], self.net.hosts[index]
        if fault == "cut":
            self.net.split([host], [one for one in self.net.hosts if one is not host])
        else:
            gateway.send_signal(signal.Signals[fault])
        self.await_clients("after " + fault, without=gateway)
        self.net.heal()
        gateway.send_signal(signal.SIGCONT)
        if fault in ("SIGKILL", "SIGTERM"):
            gateway.wait(SECONDS)
            self.launch(index)
        self.cluster.wait_ready()
        self.await_group()

    def freeze_nodes(self):
        """Each stays frozen until the others have noticed. That holds some increments up for the gateway's whole time-out."""
        for node in self.cluster.nodes:
            node.pause()
            self.cluster.wait_down(node, seconds=SECONDS)
            node.resume()
            self.cluster.wait_ready()
        self.await_clients("after frozen nodes")

    def check(self, names, faults, *options, tls=False):
        if no_network:
            self.skipTest(no_network)
        self.net = self.enterContext(contextlib.closing(network.Network(3)))
        self.cluster = self.new_cluster(3, network=self.net, partitions=4, engine="memory")
        self.cluster.start()
        folder = self.enterContext(tempfile.TemporaryDirectory())
        os.symlink(os.environ["NODE_PATH"], os.path.join(folder, "node_modules"))
        options += re.search(r"`(--max-wait) (\d+)`", read("docs/redis/redis-libraries.md")).groups()
        self.options = [*options, *(word for node in self.cluster.nodes for word in ("--node", node.client_endpoint))]
        variables = environment(HOSTS=" ".join(host.address for host in self.net.hosts), PASSWORD=PASSWORD)
        self.tls = {}
        if tls:
            certificate, key = make_pair(folder, "certificate", "key", hosts=[host.address for host in self.net.hosts])
            self.options += ["--tls-certificate", certificate, "--tls-key", key]
            variables["CERTIFICATE"], self.tls = certificate, {"ssl": True, "ssl_ca_certs": certificate}
        self.gateways = [None] * 3
        for index in range(3):
            self.launch(index)
        self.await_group()
        self.clients = [Client(self, name, folder, variables) for name in names]
        for fault in faults:
            self.freeze_nodes() if fault == "freeze" else self.strike_all(fault)
        reader = RedisGateway(self, self.cluster.nodes).connect()
        for one in self.clients:
            one.stop()
            confirmed = {number for number, _ in one.lines}
            counts = reader("MGET", *("%s:%d" % (one.name, number) for number in range(max(confirmed) + 100)))
            self.assertEqual({number: count for number, count in enumerate(counts)
                              if count != b"1" and (count or number in confirmed)}, {}, one.name)

    def test_a_group(self):
        self.check(CLIENTS, ["SIGKILL", "SIGSTOP", "cut", "SIGTERM", "freeze"], "--sentinel-group", "shop")

    def test_a_group_with_tls(self):
        self.check(list(CLIENTS)[:4], ["SIGKILL", "SIGSTOP"], "--sentinel-group", "shop", tls=True)

    def test_without_a_group(self):
        self.check([name for name in CLIENTS if name != "Predis"], ["SIGKILL", "cut"])


if __name__ == "__main__":
    no_network = network.enter()  # before ZeroMQ makes a thread
    harness.main()
