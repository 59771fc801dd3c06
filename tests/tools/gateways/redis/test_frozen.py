#!/usr/bin/python3
"""test_frozen.py - a frozen node costs `cartwheel redis` one try, and a slow one costs none (client/routing/health_check.h).

Each node advertises a tap, which records what clients send to it. So the tests count tries, and time nothing.
"""
import contextlib
import select
import socket
import threading
import types

import harness
from cluster import Cluster, ClusterCase
from harness import wait_for
from real_redis import SECONDS, encode
from redis_gateway import INCREMENT, RedisGateway

READ, WRITE, LIST, PING = b"\xa2op\xa3get", b"\xa6put_id", b"\xa2op\xa4keys", b"\xa2op\xa4ping"
PROBE = b"\xa2op\xa3ttl"


class Tap:
    """Passes connections on to a node. `watch` sees what a client sends first, and may return something else to pass on."""

    def __init__(self, stack):
        self.listener = stack.enter_context(socket.create_server(("127.0.0.1", 0)))
        self.client_endpoint = "tcp://%s:%d" % self.listener.getsockname()
        self.node, self.sent, self.watch = None, [], None
        threading.Thread(target=self.accept, daemon=True).start()

    def accept(self):
        with contextlib.suppress(OSError):
            while True:
                threading.Thread(target=self.carry, args=self.listener.accept()[:1], daemon=True).start()

    def carry(self, near):
        with contextlib.suppress(OSError), near, socket.create_connection(harness.host_port(self.node.client_endpoint)) as far:
            for end in (near, far):
                end.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            while data := (source := select.select([near, far], [], [])[0][0]).recv(65536):
                if source is far:
                    near.sendall(data)
                    continue
                self.sent.append(data)
                watch = self.watch
                far.sendall(watch(self, data) if watch else data)

    def count(self, mark):
        return sum(data.count(mark) for data in list(self.sent))


class Tapped(ClusterCase):
    number = 0

    @classmethod
    def setUpClass(cls):
        stack = cls.enterClassContext(contextlib.ExitStack())
        cls.cluster, cls.taps = Cluster(0, start=False, n=3, r=2, w=2, partitions=32), [Tap(stack) for _ in range(cls.number)]
        stack.callback(cls.cluster.close)
        for tap in cls.taps:
            tap.node = cls.cluster.add(settings={"advertise/client": tap.client_endpoint})
        cls.cluster.set_seeds()
        cls.cluster.start()

    def gateway(self, given, *options):
        """Returns a connection to a new gateway that knows the ring."""
        wire = RedisGateway(self, given, "--relaxed", "loose*", *options).connect()
        self.spread(wire)
        return wire

    def spread(self, wire):
        """Waits until the gateway has used each node. A rival makes it send keys to their first owners."""
        rival = RedisGateway(self, [self.taps[0].node], "--no-discovery").connect()
        pipeline = [("INCR", "warm%d" % number) for number in range(40)]
        self.watch(None)

        def has_spread():
            rival.socket.sendall(b"".join(map(encode, pipeline)))
            wire.pipeline(pipeline)
            for _ in pipeline:
                rival.receive()
            return all(tap.count(b"warm") for tap in self.taps)
        wait_for(has_spread, "requests at all nodes", SECONDS)

    def watch(self, function):
        for tap in self.taps:
            tap.sent.clear()
            tap.watch = function

    @contextlib.contextmanager
    def freezing(self, mark):
        """Freezes the first node that is sent a request with these bytes, just before it arrives. Yields a list of its tap."""
        frozen, once = [], threading.Lock()

        def freeze(tap, data):
            if mark in data and once.acquire(blocking=False):
                tap.sent[:] = [data]
                tap.node.pause()
                frozen.append(tap)
            return data
        self.watch(freeze)
        try:
            yield frozen
        finally:
            self.watch(None)
            for tap in frozen:
                tap.node.resume()
            self.cluster.wait_ready()

    def check_one_try(self, given, mark, command, reply):
        """The command meets a frozen node. No later command may be sent there."""
        wire, key = self.gateway(given), command[-1 if command[0] == "EVAL" else 1]
        with self.freezing(mark) as frozen:
            self.assertEqual(wire(*command), reply)
            self.assertEqual([wire("INCR", "%s:%d" % (key, number)) for number in range(10)], [1] * 10)
            self.assertEqual(wire("SET", key + ":large", bytes(950 * 1024)), b"OK")
            self.assertEqual(len(wire("KEYS", key + ":*")), 11)
            tries = frozen[0].count(key.encode()) - frozen[0].count(PROBE)  # A probe names the key too.
            self.assertEqual((tries, frozen[0].count(LIST)), (1, int(mark == LIST)), frozen[0].sent)
        return wire


class Three(Tapped):
    number = 3

    def test_a_set_without_a_read(self):
        self.check_one_try(self.taps, WRITE, ("SET", "loose1", "v"), b"OK")

    def test_the_only_given_node(self):
        self.check_one_try(self.taps[:1], READ, ("GET", "alone"), None)

    def test_an_increment_counts_once_and_its_node_serves_again(self):
        wire = self.check_one_try(self.taps, WRITE, ("EVAL", INCREMENT, 1, "count"), 1)
        self.spread(wire)
        self.assertEqual(wire("GET", "count"), b"1")

    def test_an_increment_with_a_ticket_outlasts_a_pause(self):
        """The pause lasts until the other nodes take the frozen one for dead, and both have refused the increment."""
        wire = self.gateway(self.taps)
        with self.freezing(WRITE):
            wire.socket.sendall(encode(("INCR", "loose2")))
            wait_for(lambda: sum(tap.count(WRITE) for tap in self.taps) > 8 or select.select([wire.socket], [], [], 0)[0],
                     "several rounds of tries, or the reply", SECONDS)
        self.assertEqual((wire.receive(), wire("GET", "loose2")), ((":", 1), b"1"))

    def test_a_slow_node_keeps_its_try(self):
        """The write is held back until the node has answered more pings than fit into the gateway's patience."""
        wire, held = self.gateway(self.taps[:1]), []

        def hold(tap, data):
            if WRITE in data and not held:
                held.append(types.SimpleNamespace(data=data, pings=0, connection=threading.get_ident()))
                return b""
            if held and held[0].connection == threading.get_ident() and PING in data:
                held[0].pings += 1
                return data + held[0].data * (held[0].pings == 6)
            return data
        self.watch(hold)
        self.addCleanup(self.watch, None)
        self.assertEqual(wire("SET", "slow", "v", "NX"), b"OK")
        self.assertEqual(sum(tap.count(WRITE) for tap in self.taps), 1)

    def test_a_node_that_reaches_the_owners_keeps_a_decided_write(self):
        """The write is held back until the probes have outlasted a short try."""
        wire, held = self.gateway(self.taps), []

        def hold(tap, data):
            if WRITE in data and not held:
                held.append(types.SimpleNamespace(data=data, probes=0, connection=threading.get_ident()))
                return b""
            if held and held[0].connection == threading.get_ident() and PROBE in data:
                held[0].probes += 1
                return data + held[0].data * (held[0].probes == 5)
            return data
        self.watch(hold)
        self.addCleanup(self.watch, None)
        self.assertEqual(wire("SET", "kept", "v", "NX"), b"OK")
        self.assertEqual((sum(tap.count(WRITE) for tap in self.taps), held[0].probes), (1, 5))

    def test_a_node_that_answers_only_pings_costs_one_try(self):
        wire, cut = self.gateway(self.taps), []

        def cut_off(tap, data):
            if WRITE in data and not cut:
                cut.append(tap)
            return b"" if tap in cut and b"pings only" in data else data
        self.watch(cut_off)
        self.addCleanup(self.watch, None)
        self.assertEqual(wire("SET", "pings only", "v", "NX"), b"OK")
        self.assertEqual((cut[0].count(WRITE), cut[0].count(PROBE)), (1, 1))

    def test_a_plain_write_is_repeated_at_a_slow_node(self):
        wire, lost = self.gateway(self.taps[:1]), []

        def lose(tap, data):
            if WRITE not in data or lost:
                return data
            lost.append(tap)
            return b""
        self.watch(lose)
        self.addCleanup(self.watch, None)
        self.assertEqual(wire("SET", "loose3", "v"), b"OK")
        self.assertEqual([tap.count(WRITE) for tap in self.taps], [2 * (tap in lost) for tap in self.taps])

    def test_without_a_majority_frozen_nodes_are_not_asked_again(self):
        wire = self.gateway(self.taps)
        for tap in self.taps[1:]:
            tap.node.pause()
        self.addCleanup(self.cluster.wait_ready)
        for tap in self.taps[1:]:
            self.addCleanup(tap.node.resume)
        self.watch(None)
        for number in range(5):
            wire.socket.sendall(encode(("SET", "minority%d" % number, "v", "NX")))
            kind, text = wire.receive()
            self.assertEqual((kind, text.split()[0]), ("-", b"TRYAGAIN"))
        self.assertLessEqual(sum(tap.count(b"minority") for tap in self.taps[1:]), 2)


class Five(Tapped):
    number = 5

    def test_a_decided_read(self):
        self.check_one_try(self.taps[:2], READ, ("SET", "lock", "v", "NX"), b"OK")

    def test_a_listing(self):
        self.check_one_try(self.taps, LIST, ("KEYS", "none"), [])


if __name__ == "__main__":
    harness.main()
