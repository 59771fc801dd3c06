#!/usr/bin/python3
# tier: release
"""test_direct.py - libcartwheel that goes straight to a key's home (failover.md), on real clusters: its requests land
there and nowhere else, and none fails while a home is killed, stands still, joins, or moves to another endpoint.
Environment: CARTWHEEL_BUILD is the folder that holds `tests/client/caller`.
"""
import threading
import time

import harness
from cluster import ClusterCase, ask
from direct_caller import Caller
from harness import wait_for

PARTITIONS = 32
KEYS = 60
NOTICE_SECONDS = 40  # the ring is asked for after 10 s at the latest, by a client that is never idle
PROMPT_MS = 4000     # the longest that a call may take while a home is gone, on a slow machine


def served(node):
    """Gets and puts that clients sent to this node."""
    stats = ask(node, seconds=5, op="stats")
    return stats["gets"] + stats["puts"]


class Direct(ClusterCase):
    shape = {"number": 5, "partitions": PARTITIONS}

    def caller(self, nodes, way="direct"):
        caller = Caller(nodes, way)
        self.addCleanup(caller.close)
        return caller

    def stored(self, caller):
        keys = [self.new_key(str(number)).decode() for number in range(KEYS)]
        for key in keys:
            self.assertEqual(caller.status("put", key, "v"), "ok")
        return keys

    def settle(self, caller, keys):
        """Reads the keys until each read begins with a home."""
        def settled():
            before = caller.traffic()["direct"]
            for key in keys:
                caller.status("get", key)
            return caller.traffic()["direct"] == before + len(keys)
        wait_for(settled, "requests to go straight home", NOTICE_SECONDS)

    def foreign(self, node, keys):
        """The keys that the node is no owner of."""
        found = []
        for key in keys:
            reply = self.ok("inspect", key=key.encode())
            if node.name not in [one["node"] for one in reply["replicas"] if one["role"] == "owner"]:
                found.append(key)
        self.assertGreater(len(found), KEYS / 10)
        return found

    def until_served(self, caller, keys, node):
        """Reads the keys until the node has served one more of them."""
        before = served(node)

        def reached():
            for key in keys:
                caller.status("get", key)
            return served(node) > before
        wait_for(reached, "%s to be asked" % node.name, NOTICE_SECONDS, pause=0.2)

    def test_requests_land_on_homes(self):
        caller = self.caller(self.cluster.nodes[:1])  # it learns of the others
        keys = self.stored(caller)
        self.settle(caller, keys)
        total = sum(served(node) for node in self.cluster.nodes)
        for node in self.cluster.nodes:
            foreign = self.foreign(node, keys)
            before = served(node)
            for key in foreign:
                caller.status("get", key)
            self.assertEqual(served(node), before, "%s served keys of which it is no home" % node.name)
            total += len(foreign)
        self.assertEqual(sum(served(node) for node in self.cluster.nodes), total)

    def test_writes_land_on_homes(self):
        caller = self.caller(self.cluster.nodes[:1])
        keys = self.stored(caller)
        self.settle(caller, keys)
        node = self.cluster[0]
        fresh = self.foreign(node, [self.new_key("w%d" % number).decode() for number in range(KEYS)])
        before, direct = served(node), caller.traffic()["direct"]
        for key in fresh:
            self.assertEqual(caller.status("put", key, "v"), "ok")
        self.assertEqual(served(node), before)
        self.assertEqual(caller.traffic()["direct"], direct + len(fresh))

    def test_without_it_they_land_where_they_are_sent(self):
        caller = self.caller(self.cluster.nodes[:1], "any")
        keys = self.stored(caller)
        foreign = self.foreign(self.cluster[0], keys)
        before = served(self.cluster[0])
        for key in foreign:
            caller.status("get", key)
        self.assertEqual(served(self.cluster[0]), before + len(foreign))
        self.assertEqual(caller.traffic()["direct"], 0)

    def test_each_home_has_its_share(self):
        caller = self.caller(self.cluster.nodes)
        keys = [self.new_key(str(number)).decode() for number in range(1000)]
        self.settle(caller, keys[:100])

        def is_shared():
            before = [served(node) for node in self.cluster.nodes]
            for key in keys:
                caller.status("get", key)
            shares = [served(node) - old for node, old in zip(self.cluster.nodes, before)]
            self.assertEqual(sum(shares), len(keys))
            return min(shares) > 40  # of 200
        wait_for(is_shared, "a pass in which no home was slow for long, and gave its share away", 120)

    def disturbed(self, away, back):
        """Reads and writes while a home is away, and until it serves again; none fails."""
        node = self.cluster[4]
        caller = self.caller(self.cluster.nodes[:1])
        keys = self.stored(caller)
        self.settle(caller, keys)
        caller.longest_ms = 0
        timer = threading.Timer(0.3, away, (node,))
        timer.start()
        limit = time.monotonic() + 4
        number = 0
        while time.monotonic() < limit:
            for key in keys:
                caller.status("get", key)
            self.assertEqual(caller.status("put", "%s-%d" % (keys[0], number), "v"), "ok")
            number += 1
        timer.join()
        self.assertLess(caller.longest_ms, PROMPT_MS)
        back(node)
        self.cluster.wait_ready()
        self.until_served(caller, keys, node)

    def test_a_home_is_killed(self):
        self.disturbed(lambda node: node.kill(), lambda node: node.start())

    def test_a_home_stands_still(self):
        self.disturbed(lambda node: node.pause(), lambda node: node.resume())

    def test_a_home_moves_to_another_endpoint(self):
        node = self.cluster[3]
        caller = self.caller([self.cluster[0], node])
        keys = self.stored(caller)
        self.settle(caller, keys)
        node.stop()
        if node.client is not None:
            node.client.close()
            node.client = None
        node.client_endpoint = harness.free_endpoints(1)[0]
        for key in keys:
            caller.status("get", key)
        node.restart(settings={"listen/client": node.client_endpoint})
        self.cluster.wait_ready()
        self.until_served(caller, keys, node)
        self.settle(caller, keys)


class Growing(ClusterCase):
    def test_nodes_that_join_are_asked(self):
        """The nodes that join take slots over, which hold nothing yet."""
        cluster = self.new_cluster(5, n=3, partitions=PARTITIONS)
        for node in cluster.nodes[:3]:
            node.launch()
        cluster.wait_ready(cluster.nodes[:3], members=[node.name for node in cluster.nodes[:3]])
        caller = Caller(cluster.nodes[:1], "direct")
        self.addCleanup(caller.close)
        keys = ["key-%d" % number for number in range(KEYS)]

        def settled():
            before = caller.traffic()["direct"]
            for key in keys:
                self.assertEqual(caller.status("get", key), "not_found")
            return caller.traffic()["direct"] == before + len(keys)
        wait_for(settled, "requests to go straight home", NOTICE_SECONDS)
        for node in cluster.nodes[3:]:
            node.launch()
        cluster.wait_ready()

        def asked():
            for key in keys:
                self.assertEqual(caller.status("get", key), "not_found")
            return all(served(node) > 0 for node in cluster.nodes)
        wait_for(asked, "the new nodes to be asked", NOTICE_SECONDS, pause=0.2)
        self.assertGreater(caller.traffic()["rings"], 1)
        cluster.stop()


if __name__ == "__main__":
    harness.main()
