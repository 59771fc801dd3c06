#!/usr/bin/python3
# tier: short
"""test_last_write_wins.py - clusters with `conflict/policy = last-write-wins`: what docs/reference/protocol.md and docs/develop/keys.md say of
them, and what it costs: clients add to one set at the same time, here and where siblings are kept, and what was
acknowledged is counted afterwards. The figures are printed.
"""
import concurrent.futures
import random
import time

import harness
from cluster import ClusterCase
from harness import Client

LATEST = {"conflict/policy": "last-write-wins"}
CLIENTS = 5
ADDS = 40  # each


def add(number, endpoint, key, pause):
    """One client of a set, whose elements stand in lines: reads it, and puts it back with one more. Returns what was
    acknowledged. `pause`: seconds between two additions, on average."""
    rng, client, acknowledged = random.Random(number), Client(endpoint), set()
    try:
        for turn in range(ADDS):
            time.sleep(pause * 2 * rng.random())
            found = client.op("get", key=key)
            element = b"%d.%d" % (number, turn)
            held = {line for value in found["values"] for line in value.split(b"\n")} | {element}
            reply = client.op("put", key=key, value=b"\n".join(sorted(held)), context=found["context"])
            if reply["status"] == "ok":
                acknowledged.add(element)
    finally:
        client.close()
    return acknowledged


class Losses:
    """The same load on both policies."""

    def race(self, pause):
        """The share of the acknowledged additions that is gone."""
        key = self.new_key()
        with concurrent.futures.ThreadPoolExecutor(CLIENTS) as pool:
            nodes = [self.cluster[number % 3] for number in range(CLIENTS)]
            racers = [pool.submit(add, number, node.client_endpoint, key, pause) for number, node in enumerate(nodes)]
            acknowledged = set().union(*(racer.result() for racer in racers))
        self.assertGreater(len(acknowledged), CLIENTS * ADDS // 2)
        self.cluster.wait_equal([key])
        values = self.get(key, r=3)["values"]
        lost = acknowledged - {line for value in values for line in value.split(b"\n")}
        share = 100 * len(lost) / len(acknowledged)
        print("%s: %d clients, %g ms between two additions: %d of %d acknowledged are gone, %.0f %%" % (
            self.id(), CLIENTS, 1000 * pause, len(lost), len(acknowledged), share), flush=True)
        return share


class Siblings(Losses, ClusterCase):
    shape = {}

    def test_nothing_is_lost(self):
        self.assertEqual(self.race(0.0), 0)


class Latest(Losses, ClusterCase):
    shape = {"settings": LATEST}

    def test_concurrent_writes_are_lost(self):
        self.assertGreater(self.race(0.0), 0)
        self.race(0.02)
        self.race(0.1)

    def test_the_last_put_is_left(self):
        """Each goes to another node, and none has seen anything."""
        key = self.new_key()
        for number in range(60):
            self.on(number % 3).put(key, b"%d" % number)
            self.on(self.rng.randrange(3))
            self.assertEqual(self.get(key, r=3)["values"], [b"%d" % number])
        self.cluster.wait_equal([key])

    def test_a_delete_removes_what_is_older(self):
        key = self.new_key()
        for number in range(20):
            self.on(number % 3).put(key, b"%d" % number)
            self.on((number + 1) % 3).delete(key, b"")
            self.assertEqual(self.on(self.rng.randrange(3)).get(key, r=3)["values"], [])
        self.cluster.wait_equal([key])
        replicas = self.ok("inspect", key=key)["replicas"]
        self.assertEqual({(one["values"], one["tombstone"]) for one in replicas}, {(0, True)})
        self.on(0).put(key, b"again")
        self.assertEqual(self.on(1).get(key, r=3)["values"], [b"again"])


if __name__ == "__main__":
    harness.main()
