#!/usr/bin/python3
# sanitized: yes
"""test_readiness.py - /ready of both gateways, and what --sentinel does with it (tools/cli/readiness.h)."""
import contextlib
import http.client
import socket

import harness
import network
from cluster import ClusterCase
from harness import wait_for
from http_gateway import Gateway
from real_redis import SECONDS, Wire
from redis_gateway import RedisGateway


def code(address, path):
    with contextlib.closing(http.client.HTTPConnection(*address, timeout=SECONDS)) as line:
        line.request("GET", path)
        return line.getresponse().status


class Readiness(ClusterCase):
    shape = None

    def redis(self, nodes, *options):
        metrics, sentinel = map(harness.host_port, harness.free_endpoints(2))
        gateway = RedisGateway(self, nodes, "--metrics", "%s:%d" % metrics, "--sentinel", "%s:%d" % sentinel, *options, merges=True)
        gateway.probed, gateway.sentinel = metrics, sentinel
        return gateway

    def http(self, nodes, *options):
        gateway = self.enterContext(Gateway(*(node.client_endpoint for node in nodes), arguments=("--timeout", "30000", *options)))
        gateway.probed = harness.address(), gateway.port
        return gateway

    def await_code(self, wanted, *gateways):
        wait_for(lambda: all(code(one.probed, "/ready") == wanted for one in gateways), "/ready with %d" % wanted, SECONDS, pause=0.2)

    def test_a_node_that_is_cut_off(self):
        if no_network:
            self.skipTest(no_network)
        net = self.enterContext(contextlib.closing(network.Network(3)))
        cluster = self.new_cluster(3, network=net, partitions=4, engine="memory")
        cluster.start()
        side = cluster.nodes[:1]
        alone, low = ("--no-discovery",), ("--no-discovery", "--r", "1", "--w", "1")
        lost = self.redis(side, *alone), self.http(side, *alone), self.redis(side, *low, "--no-merge"), self.redis(side, *low, "--exact", "*")
        learned = self.redis(side, "--no-merge"), self.http(side)
        serving = (self.redis(side, *low), self.http(side, *low), self.redis(cluster.nodes, *alone), self.http(cluster.nodes), *learned)
        self.await_code(200, *lost, *serving)
        data, events, kept = lost[0].connect(), Wire(self, lost[0].sentinel), serving[0].connect()
        events("PSUBSCRIBE", "*")

        net.split(net.hosts[:1], net.hosts[1:])
        self.await_code(503, *lost)
        self.assertEqual((data.file.read(), events.file.read()), (b"", b""))
        with socket.create_connection(lost[0].sentinel, SECONDS) as line:
            self.assertEqual(line.recv(1), b"")
        self.assertEqual(lost[0].connect().file.read(), b"")
        self.assertEqual([code(one.probed, "/ping") for one in lost], [200] * len(lost))
        self.assertEqual([code(one.probed, "/ready") for one in serving], [200] * len(serving))
        self.assertEqual(learned[0].connect()("SET", "bag", "tea"), b"OK")
        self.assertEqual(kept("SET", "cart", "tea"), b"OK")

        net.heal()
        self.await_code(200, *lost)
        self.assertEqual(Wire(self, lost[0].sentinel)("SENTINEL", "get-master-addr-by-name", "mymaster")[1], b"%d" % lost[0].address[1])


if __name__ == "__main__":
    no_network = network.enter()  # before ZeroMQ makes a thread
    harness.main()
