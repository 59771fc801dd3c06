#!/usr/bin/python3
"""test_health.py - one judgement of how a cluster is, in `status`, `top` and `cartwheel web`: it begins with what clients suffer,
names what is waited for, and `status --check` and `--wait` go by it.

Environment: CARTWHEEL names the node's program; CARTWHEEL_BUILD the folder that holds `cartwheel` (that of the node).
"""
import json
import os
import socket
import unittest

import harness
from cluster import ClusterCase, seeds_all
from commands import DONE, LATE, REFUSED, Ran, start
from data_folders import FAILDISK, wipe
from harness import wait_for
from web_gateway import Web, parse_metrics

PARTITIONS = 16
KEYS = 200


class Judgement(ClusterCase):
    def start(self, number=3, **options):
        cluster = self.new_cluster(number, seeds=seeds_all, interval=200, partitions=PARTITIONS, **options)
        cluster.start()
        return cluster

    def said(self, node, *options, status=DONE):
        """The lines on health of `status`."""
        ran = Ran("--node", node.client_endpoint, "status", *options)
        self.assertEqual(ran.status, status, ran)
        return ran.out.decode().partition("\nas ")[0]

    def wait_said(self, node, *words):
        def found():
            text = self.said(node)
            return text if all(word in text for word in words) else None
        try:
            return wait_for(found, "status to say %r" % (words,))
        except AssertionError:
            raise AssertionError("%r, and not %r" % (self.said(node), words)) from None

    def fill(self, node, prefix, size=100):
        client = self.client_of(node)
        for number in range(KEYS):
            reply = client.op("put", key=b"%s%d" % (prefix, number), value=b"v" * size)
            self.assertEqual(reply["status"], "ok", reply)

    def test_one_owner_and_a_fallback(self):
        """Of four nodes two are left, so each key has an owner. The line agrees with what clients get."""
        cluster = self.start(4)
        first = cluster.nodes[0]
        self.fill(first, b"key")
        cluster.wait_equal(b"key%d" % number for number in range(KEYS))
        cluster.kill(cluster.nodes[2:])
        self.wait_said(first, "unavailable: strict reads and reads of absent keys fail (", "2 nodes are down. Some reads fail")
        client = self.client_of(first)
        for number in range(KEYS):
            self.assertEqual(client.op("get", key=b"key%d" % number, timeout=10000)["status"], "ok")
        self.said(first, "--check", status=REFUSED)

    def test_a_lost_disk_and_a_dead_node(self):
        """Nothing can be read then: both say so, and the one that is rebuilt says for whom it waits."""
        cluster = self.start()
        first, second, third = cluster.nodes
        self.fill(first, b"key")
        cluster.wait_equal(b"key%d" % number for number in range(KEYS))
        cluster.wait_drained()  # an owner that was slow gets a hint
        self.assertRegex(self.said(first, "--check"), "^healthy: .*3 of 3.*\nAll nodes are up. Reads and writes continue if 1 node fails.$")
        cluster.kill([second, third])
        text = self.wait_said(first, "unavailable: no key can be read or written; degraded: node1 reaches 1 of 3")
        self.assertIn("not node2, node3\n2 nodes are down. Reads and writes fail.", text)
        self.said(first, "--check", status=REFUSED)
        wipe(second)
        second.launch()
        self.wait_said(first, "unavailable: no key can be read; ", "slots are being rebuilt at node2")
        self.wait_said(second, "not ready: no key can be read; ", "a rebuild on node2 waits for node3")
        top = json.loads(Ran("--node", first.client_endpoint, "top", "--json").out)
        self.assertTrue(top["health"].startswith("unavailable: no key can be read; "), top)
        with Web(first) as web:
            status = web.wait_state("unavailable")
            self.assertTrue(status["health"].startswith("unavailable: no key can be read; "), status)
            samples, _ = parse_metrics(web.ask("/metrics")[2].decode())
            self.assertEqual(samples["cartwheel_partitions_unreadable"]['node="node1"'], PARTITIONS)
            self.assertEqual(samples["cartwheel_partitions_unwritable"]['node="node1"'], 0)
        ran = Ran("--node", first.client_endpoint, "--timeout", "300", "status", "--wait")
        self.assertEqual(ran.status, LATE, ran)
        self.assertIn("waiting: unavailable: no key can be read", ran.err)
        waiting = start("--node", first.client_endpoint, "status", "--wait")
        self.addCleanup(waiting.communicate)
        self.addCleanup(waiting.kill)
        third.launch()
        self.assertEqual(waiting.wait(harness.STOP_SECONDS), DONE)
        cluster.wait_ready()
        self.wait_said(first, "continue if 1 node fails")
        third.restart(settings={"advertise/peer": second.peer})
        self.wait_said(first, "degraded: ", "the same advertise/peer is set on node2, node3")
        third.restart(settings={"advertise/peer": third.peer})
        self.wait_said(first, "healthy: ")
        cluster.stop()

    def test_hints_are_full(self):
        """Writes that are not kept for who is away are told of, by every node."""
        cluster = self.start(settings={"limits/hints": "100KB"})
        first, second, third = cluster.nodes
        cluster.kill([third])
        cluster.wait_down(third)
        self.fill(first, b"key", 2000)
        full = [node for node in (first, second) if self.client_of(node).op("stats")["hints_refused"]]
        self.assertTrue(full)
        for node in (first, second):
            self.wait_said(node, "degraded: ", "limits/hints is reached", full[0].name)
        self.assertIn("limits/hints is reached", full[0].story())
        third.start()
        cluster.wait_ready()
        cluster.wait_drained()
        self.wait_said(first, "healthy: ")
        cluster.stop()

    def test_a_node_that_returns_is_not_healthy_while_others_have_hints(self):
        """The clients of `status` need not reach the others, and the node is ready for its own."""
        cluster = self.start(settings={"advertise/client": self.closed_port()})
        first, second, third = cluster.nodes
        cluster.stop([third])
        cluster.wait_down(third)
        for node in first, second:
            Ran("--node", node.client_endpoint, "pause", "all")
        self.fill(first, b"key")
        third.start()
        self.assertRegex(self.said(third, "--ready", "--wait"), "^catching up: .* hints still to be delivered; a member has paused")
        for node in first, second:
            Ran("--node", node.client_endpoint, "resume", "all")
        self.wait_said(third, "healthy: ")
        self.assertEqual(self.client_of(third).op("stats")["keys"], KEYS)

    def closed_port(self):
        holder = socket.socket()
        self.addCleanup(holder.close)
        holder.bind(("127.0.0.1", 0))
        return "tcp://127.0.0.1:%d" % holder.getsockname()[1]

    def test_a_closed_peer_port(self):
        cluster = self.start()
        first, _, third = cluster.nodes
        third.restart(settings={"advertise/peer": self.closed_port()})
        self.said(third, "--ready", status=REFUSED)
        self.wait_said(first, "degraded: node1 reaches 2 of 3 nodes of cluster test, not node3 (peer port)\n", "One more failure stops")
        self.assertRegex(Ran("--node", first.client_endpoint, "status").out.decode(), r"\nnode3 +down +no ")
        self.wait_said(third, "degraded: ", "node1 does not reach node3", "One failure can stop")
        self.said(third, "--ready", status=REFUSED)
        self.said(first, "--ready", "--wait")
        with Web(first) as web:
            wait_for(lambda: parse_metrics(web.ask("/metrics")[2].decode())[0].get("cartwheel_node_up") ==
                     {'node="node1"': 1, 'node="node2"': 1, 'node="node3"': 0} and web.status()["nodes"][2].get("fault"), "the metric")
        third.restart(settings={"advertise/peer": third.peer})
        self.said(third, "--ready", "--wait")
        self.wait_said(first, "healthy: ")

    def test_a_node_with_a_closed_peer_port_takes_no_slots(self):
        cluster = self.start(1)
        first = cluster[0]
        second = cluster.add(settings={"advertise/peer": self.closed_port()})
        cluster.set_seeds()
        second.launch()
        wait_for(lambda: "no member reaches its peer port" in second.errors(), "the warning", 60)
        self.assertNotIn("serves clients", second.errors())
        members = self.client_of(first).op("status")["members"]
        self.assertEqual({one["name"]: one["slots"] for one in members}, {"node1": PARTITIONS, "node2": 0})
        self.fill(first, b"key")
        second.restart(settings={"advertise/peer": second.peer})
        cluster.wait_ready()
        self.assertIn("node2 serves clients", second.errors())

    @unittest.skipUnless(FAILDISK, "FAILDISK_LIB does not name the library of faildisk.c")
    def test_a_stalled_disk(self):
        cluster = self.new_cluster(3, partitions=PARTITIONS, durability="batch")
        first, _, third = cluster.nodes
        order = os.path.join(third.folder, "order")
        third.environment = {"LD_PRELOAD": os.path.abspath(FAILDISK), "CARTWHEEL_FAILDISK_FOLDER": third.data,
                             "CARTWHEEL_FAILDISK_ORDER": order}
        cluster.start()
        with open(order, "w") as file:
            file.write("fsync fdatasync hang\n")
        self.fill(first, b"key")
        for node in first, third:
            self.wait_said(node, "degraded: ", "not node3 (disk)", "node3 has a stalled disk. One more failure stops")
        os.unlink(order)
        self.wait_said(first, "healthy: ")

    def test_the_busiest_and_the_largest_key_are_named(self):
        cluster = self.start()
        first, second, _ = cluster.nodes
        self.fill(first, b"key")
        self.assertEqual(self.client_of(second).op("put", key=b"large\xff", value=b"v" * 50000)["status"], "ok")
        list(cluster.bulk(second, ({"op": "get", "key": b"key%d" % (7 if number % 2 else number % KEYS)} for number in range(4000))))

        def named(ranking):
            return [one["key"] for name in ("busiest", "largest") for one in ranking[name][:1]] == ["key7", "large\\xff"]
        for command in "hotkeys", "top":
            wait_for(lambda: named(json.loads(Ran("--node", first.client_endpoint, command, "--json").out)), command)
        self.assertRegex(Ran("--node", first.client_endpoint, "hotkeys").out.decode(), r"BUSIEST KEYS.*\nkey7 +\d+ ")
        with Web(first) as web:
            wait_for(lambda: named(json.loads(web.ask("/api/hotkeys")[2])), "the page")
            self.assertNotIn("key7", json.dumps(web.status()))

    def test_paused_work_is_shown(self):
        cluster = self.start(1)
        node = cluster[0]
        self.assertNotIn("paused", self.said(node))
        Ran("--node", node.client_endpoint, "pause", "hints")
        self.assertRegex(self.said(node), "^healthy: .*; paused on node1 until `cartwheel --node %s resume all`: hints" % node.client_endpoint)
        self.assertEqual(json.loads(Ran("--node", node.client_endpoint, "status", "--json").out)["paused"], ["hints"])
        with Web(node) as web:
            paused = wait_for(lambda: parse_metrics(web.ask("/metrics")[2].decode())[0].get("cartwheel_background_paused"), "metrics")
            self.assertEqual(paused, {'node="node1"': 1})
        Ran("--node", node.client_endpoint, "resume", "all")
        self.assertNotIn("paused", self.said(node))
        cluster.stop()


if __name__ == "__main__":
    harness.main()
