#!/usr/bin/python3
"""test_cluster_monitor.py - what a gateway asks its nodes for its own sake (tools/cli/cluster_monitor.h)."""
import collections
import json
import time

import harness
from cluster import ClusterCase
from harness import wait_for
from redis_gateway import RedisGateway, TappedGateway
from secure import SECONDS, Secure, new_secret

ROUNDS = 4


class Monitor(ClusterCase):
    shape = None

    def test_an_idle_gateway_sends_a_report_and_a_status_each_second(self):
        node = self.new_cluster(1, n=1, r=1, w=1, partitions=2, engine="memory").start()[0]
        sentinel = "%s:%d" % harness.host_port(harness.free_endpoints(1)[0])
        tap, seen = TappedGateway(self, node, "--sentinel", sentinel), collections.Counter()
        tap.answers = lambda request: seen.update(["report" if "gateway" in request else request["op"]])

        def count():
            seen.clear()
            began = time.monotonic()
            while seen["status"] < ROUNDS:
                self.assertTrue(tap.relay.poll(SECONDS * 1000))
                tap.pass_on()
            return time.monotonic() - began
        count()  # The first rounds are closer together.
        seconds = count()
        self.assertGreater(seconds, ROUNDS - 1)
        self.assertEqual(seen["report"], ROUNDS)
        self.assertLess(seen.total() / seconds, 2.5, seen)

    def test_a_revoked_token_gives_way_to_that_of_another_client(self):
        cluster = self.enterContext(Secure(1, engine="memory"))
        cluster.give(new_secret())
        cluster.up()
        gateway = RedisGateway(self, cluster.nodes, "--users")

        def commands():
            return [row.get("requests", 0) for row in json.loads(cluster.must("status", "--json"))["gateways"]]
        first, second = gateway.connect(), gateway.connect()
        first("AUTH", cluster.must("user", "add", "first"))
        wait_for(commands, "a report", SECONDS, pause=0.2)
        second("AUTH", cluster.must("user", "add", "second"))
        cluster.must("user", "remove", "first")
        self.assertEqual(second("PING"), b"PONG")
        wait_for(lambda: commands() == [3], "a report with the other token", SECONDS, pause=0.2)


if __name__ == "__main__":
    harness.main()
