#!/usr/bin/python3
"""check_network.py - PHP's recipe and a lock go through a network outage, on a real Redis and on a gateway.

The test runs in a network of its own (network.py), in which it drops all packets to and from the ports of the store.
"""
import concurrent.futures
import contextlib
import os
import time
import unittest

import redis

import harness
import network
from check_frameworks import PHP, Applications, Visitor, open_gate, stopped
from real_redis import SECONDS, RealRedis
from redis_gateway import RedisGateway

OUTAGE_SECONDS = 7
WRITE_SECONDS = 2, 5.5, 6.8  # when the pages store their sessions, after the outage has begun

no_network = "it was not tried"  # why no network can be made, or None


@contextlib.contextmanager
def cut_off(ports):
    hub, listed = network.Hub(), "{ %s }" % ", ".join(map(str, ports))
    filters = [hub.filter("tcp %s %s" % (end, listed)) for end in ("dport", "sport")]
    try:
        yield
    finally:
        dropped = sum(map(hub.unfilter, filters))
    assert dropped > 0, "the outage has met no packet"


class Outages(Applications):
    def setUp(self):
        if no_network is not None:
            raise unittest.SkipTest("no network of its own: " + no_network)
        super().setUp()
        self.nodes = self.new_cluster(3, partitions=4).start().nodes
        self.redis = RealRedis(self)

    def stores(self):
        """Yields for Redis and for the cluster: its name, a function that takes a gateway's options and returns the server, its
        ports and its processes. A gateway that has merged a command fails the test."""
        yield "Redis", lambda *_: self.redis, [self.redis.address[1]], [self.redis.process]
        ports = [harness.host_port(one)[1] for node in self.nodes for one in (node.client_endpoint, node.peer, node.gossip)]
        yield ("Cartwheel", lambda *options: RedisGateway(self, self.nodes, *options, timeout_ms=None), ports,
               [node.process for node in self.nodes])

    def test_php_keeps_its_sessions(self):
        """PHP stores a session after the status has left, so only the next page shows a lost write."""
        gates = [os.path.join(node.folder, "gate") for node in self.nodes]
        for gate in gates:
            os.mkfifo(gate)
        for name, new_store, ports, _ in self.stores():
            # Each copy of the application has the gate of one node's folder, and a gateway that is idle until its write.
            visitors = [Visitor(self.start("PHP", [node], "shop.php", PHP % "-c recipe", new_store)[1]) for node in self.nodes]
            for visitor in visitors:
                self.assertEqual([visitor.visit(path) for path in ("/login", "/")], [1, 2])
            with concurrent.futures.ThreadPoolExecutor() as pool:
                pages = [pool.submit(visitor.visit, "/hold") for visitor in visitors]
                held = [harness.wait_for(lambda: open_gate(gate), "a page that has read", SECONDS) for gate in gates]
                with cut_off(ports):
                    for file, since, until in zip(held, (0, *WRITE_SECONDS), WRITE_SECONDS):
                        time.sleep(until - since)
                        file.close()
                    time.sleep(OUTAGE_SECONDS - WRITE_SECONDS[-1])
                self.assertEqual([page.result() for page in pages], [3] * len(pages), name)
            self.assertEqual([visitor.count_lost() for visitor in visitors], [0] * len(visitors), name)

    def test_a_lock_is_released_through_a_gateway_without_options(self):
        """The application tries its release once, with redis-py's lock. Another client takes a second lock meanwhile."""
        for name, new_store, ports, processes in self.stores():
            client = self.enterContext(redis.Redis(*new_store().address, socket_timeout=SECONDS))
            for fault, lasts in ("outage", cut_off(ports)), ("pause", stopped(processes)):
                held, wanted = (client.lock("%s:%s" % (fault, file), timeout=3600, blocking=False, thread_local=False) for file in "ab")
                self.assertTrue(held.acquire())
                with concurrent.futures.ThreadPoolExecutor() as pool:
                    with lasts:
                        released, taken = pool.submit(held.release), pool.submit(wanted.acquire)
                        time.sleep(OUTAGE_SECONDS)
                    released.result()
                    self.assertTrue(taken.result(), (name, fault))
                self.assertEqual((held.locked(), wanted.owned()), (False, True), (name, fault))


if __name__ == "__main__":
    no_network = network.enter()  # before ZeroMQ makes a thread
    harness.main()
