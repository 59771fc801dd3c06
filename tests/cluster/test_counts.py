#!/usr/bin/python3
"""test_counts.py - counts on real nodes: by all clients, in exports, and exact while nodes are killed, wiped and join.

Environment: COUNT_SECONDS (0), the least time for which clients add; CARTWHEEL, CARTWHEEL_BUILD as in harness.py.
"""
import json
import os
import random
import threading
import time
from collections import Counter

import cartwheel
import harness
from cluster import Cluster, ask, seeds_all
from commands import ABSENT, DONE, USAGE, Ran
from data_folders import wipe

SECONDS = float(os.environ.get("COUNT_SECONDS", 0))
CLIENTS = 20
PARTITIONS = 16
KEYS = [b"sold %d" % number for number in range(8)]  # so that a node which joins gets some


def is_settled(cluster):
    """Whether all nodes are ready and own slots, and no slot moves."""
    if cluster.trouble(cluster.nodes) is not None:
        return False
    views = [ask(node, 1, op="status") for node in cluster.nodes]
    return all(view and not view["transfers"] and all(one["slots"] for one in view["members"])
               for view in views)


class Adder(threading.Thread):
    """A program that counts sales, and its own books of them."""

    def __init__(self, endpoints, stop):
        super().__init__()
        self.endpoints, self.stop = endpoints, stop
        self.counted = 0
        self.acknowledged, self.unknown = Counter(), Counter()  # by key

    def run(self):
        with cartwheel.Client(*random.sample(self.endpoints, len(self.endpoints)), timeout=2) as client:
            while not self.stop.is_set():
                key, amount = random.choice(KEYS), random.randint(1, 3)
                try:
                    client.add(key, amount)
                    self.acknowledged[key] += amount
                    self.counted += 1
                except cartwheel.CartwheelError as error:
                    if error.status == "unknown":
                        self.unknown[key] += amount


class Counts(harness.Case):
    options = None

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.cluster = Cluster(3, seeds=seeds_all)
        cls.addClassCleanup(cls.cluster.close)
        cls.endpoints = [node.client_endpoint for node in cls.cluster.nodes]

    def count(self, key):
        return ask(self.cluster[0], 5, op="get", key=key, r=3, strict=True).get("count")

    def test_protocol(self):
        before = ask(self.cluster[0], 30, op="stats")["adds"]
        first = ask(self.cluster[0], 5, op="add", key=b"votes", amount=0)
        self.assertEqual((first["status"], first["count"]), ("ok", 0), first)
        for node in (1, 2, 0):  # sent again through other nodes
            reply = ask(self.cluster[node], 5, op="add", key=b"votes", amount=5, ticket=first["ticket"])
            self.assertEqual((reply["status"], reply["count"]), ("ok", 5), reply)
        self.assertEqual(ask(self.cluster[1], 5, op="add", key=b"votes", amount=-7, ticket=reply["ticket"])["count"], -2)
        self.assertEqual(self.count(b"votes"), -2)
        self.assertEqual(ask(self.cluster[0], 30, op="stats")["adds"], before + 1)
        self.assertEqual(ask(self.cluster[1], op="add", key=b"other", ticket=reply["ticket"])["status"], "bad_context")
        self.assertEqual(ask(self.cluster[1], op="add", key=b"votes", amount=2 ** 53 + 1)["status"], "bad_request")
        ask(self.cluster[0], op="put", key=b"votes", value=b"text")
        seen = ask(self.cluster[0], op="get", key=b"votes")
        self.assertEqual((seen["values"], seen["count"]), ([b"text"], -2))
        ask(self.cluster[0], op="delete", key=b"votes", context=seen["context"])
        self.assertEqual(ask(self.cluster[1], op="get", key=b"votes")["status"], "not_found")

    def test_command_line(self):
        nodes = [word for endpoint in self.endpoints for word in ("--node", endpoint)]
        self.assertEqual(Ran(*nodes, "get", "books").status, ABSENT)
        self.assertEqual(Ran(*nodes, "add", "books").out, b"1\n")
        self.assertEqual(Ran(*nodes, "add", "books", "41").out, b"42\n")
        self.assertEqual(Ran(*nodes, "add", "books", "many").status, USAGE)
        self.assertEqual([Ran(*nodes, "add", "shelf", "--field", "book 4").out for _ in range(2)], [b"1\n", b"2\n"])
        self.assertEqual(Ran(*nodes, "get", "books").out, b"42\n")
        self.assertEqual(Ran(*nodes, "--json", "get", "books").out.split(), b'{ "values": [], "count": 42 }'.split())
        self.assertIn(b"COUNT", Ran(*nodes, "inspect", "books").out)
        path = os.path.join(self.cluster[0].folder, "export")
        self.assertEqual(Ran(*nodes, "export", path).status, DONE)
        with Cluster(1) as other:
            for _ in range(2):  # the second time there is nothing new
                self.assertEqual(Ran("--node", other[0].client_endpoint, "import", path).status, DONE)
                self.assertEqual(Ran("--node", other[0].client_endpoint, "get", "books").out, b"42\n")

    def test_fields(self):
        with cartwheel.Client(*self.endpoints) as client:
            self.assertEqual([client.add("shop", field=field) for field in ("book", "pen", "book")], [1, 1, 2])
        shop = ask(self.cluster[2], 5, op="get", key=b"shop", fields=True)
        self.assertEqual([(one["name"], one["values"], one["count"]) for one in shop["fields"]], [(b"book", [], 2), (b"pen", [], 1)])
        self.assertEqual(Ran("--node", self.endpoints[0], "get", "shop", "--fields").out, b"book\t2\npen\t1\n")
        shown = json.loads(Ran("--node", self.endpoints[0], "get", "shop", "--fields", "--json").out)
        self.assertEqual(shown["fields"][0], {"name": "book", "values": [], "count": 2})

    def test_the_ticket_of_a_stopped_node_counts_nothing(self):
        with Cluster(3, seeds=seeds_all, partitions=PARTITIONS) as cluster:
            def add(node, **more):
                return ask(cluster[node], 30, op="add", key=b"sold", timeout=20000, **more)
            first = add(0, explain=True)
            home = [node.name for node in cluster.nodes].index(first["explain"][0]["node"])
            cluster.stop([cluster[home]])
            self.assertEqual(add(home - 1, ticket=first["ticket"])["status"], "unavailable")
            self.assertEqual(add(home - 1)["status"], "ok")
            cluster[home].launch()

            def is_void():
                reply = add(home - 2, ticket=first["ticket"])
                self.assertEqual(reply["status"], "unavailable", reply)
                return "ticket" in reply
            harness.wait_for(is_void, "the ticket to be void", 60)

    def test_an_increment_that_begins_after_a_death_is_counted(self):
        """The client's last reply for each key has a ticket, and the dead node has issued some of them."""
        with Cluster(4, seeds=seeds_all, partitions=PARTITIONS) as cluster:
            harness.wait_for(lambda: is_settled(cluster), "all slots to be in place", 120)
            keys = [b"box %d" % number for number in range(60)]
            with cartwheel.Client(cluster[0].client_endpoint, timeout=20) as client:
                homes = [ask(cluster[0], 30, op="add", key=key, explain=True)["explain"][0]["node"] for key in keys]
                victim = next(node for node in cluster.nodes[1:] if node.name in homes)
                for key in keys:
                    client.add(key)
                victim.kill()
                stale = time.monotonic() + 2 * cartwheel.link.FRESH_TICKET
                harness.wait_for(lambda: time.monotonic() > stale, "the tickets to age")
                self.assertEqual([client.add(key) for key in keys], [3] * len(keys))

    def disturb(self, cluster, adders):
        """Kills, wipes and joins in turn, with adds between any two. Returns how many of them."""
        until, turn = time.monotonic() + SECONDS, 0
        while True:
            enough = sum(one.counted for one in adders) + 10 * CLIENTS
            harness.wait_for(lambda: sum(one.counted for one in adders) > enough, "adds", 60)
            if turn >= 3 and time.monotonic() >= until:
                return turn
            if turn % 3 == 2 and len(cluster.nodes) < 5:
                node = cluster.add()
                cluster.set_seeds()
            else:
                node = cluster[turn % len(cluster.nodes)]
                node.kill()
                if turn % 3 == 1:
                    wipe(node)
            node.launch()
            harness.wait_for(lambda: is_settled(cluster), "all slots to be in place", 120)
            turn += 1

    def test_exact_while_nodes_fail_and_join(self):
        cluster = Cluster(3, seeds=seeds_all, partitions=PARTITIONS)
        self.addCleanup(cluster.close)
        stop = threading.Event()
        endpoints = [node.client_endpoint for node in cluster.nodes]
        adders = [Adder(endpoints, stop) for _ in range(CLIENTS)]
        for adder in adders:
            adder.start()
        try:
            turns = self.disturb(cluster, adders)
        finally:
            stop.set()
            for adder in adders:
                adder.join()
        cluster.wait_drained()
        least = sum((one.acknowledged for one in adders), Counter())
        unknown = sum((one.unknown for one in adders), Counter())
        with cartwheel.Client(*endpoints, timeout=30) as client:
            found = {key: client.get(key, r=3, strict=True).count for key in KEYS}
        print("%d kills, wipes and joins; %d acknowledged, %d unknown, %d counted" % (
            turns, *(sum(books.values()) for books in (least, unknown, found))))
        for key in KEYS:
            self.assertLessEqual(least[key], found[key], key)
            self.assertLessEqual(found[key], least[key] + unknown[key], key)


if __name__ == "__main__":
    harness.main()
