#!/usr/bin/python3
# tier: release
# queue: patient
"""test_founding.py - docs/operate/production.md, How a cluster begins: how nodes become one cluster, whatever the order of their starts,
who is refused and what both sides say then, and what happens when two clusters of one name meet.
"""
import os
import socket

import harness
from cluster import ClusterCase, ask, seeds_all, seeds_own_first
from harness import wait_for

PARTITIONS = 32
LOG_SECONDS = 30
MEET_SECONDS = 90  # an exchange with a seed is made once in ten


class Founding(ClusterCase):
    def client_to(self, node):
        self.client = self.client_of(node)
        return self

    def shape_of(self, cluster):
        """The ring as a node of the cluster has it, by names."""
        ring = ask(cluster.live()[0], op="ring")
        return [[ring["nodes"][index]["name"] for index in owners] for owners in ring["owners"]]

    def check_one(self, cluster):
        """One ring, all nodes in it, evenly; and it serves through each node."""
        cluster.wait_ready()
        n, members = cluster.options["n"], len(cluster.live())
        shape = self.shape_of(cluster)
        for node in cluster.live():
            ring = ask(node, op="ring")
            self.assertEqual([[ring["nodes"][index]["name"] for index in owners] for owners in ring["owners"]], shape)
        slots = [sum(owners.count(node.name) for owners in shape) for node in cluster.live()]
        self.assertEqual(sum(slots), min(n, members) * len(shape))
        self.assertLessEqual(max(slots) - min(slots), 1, slots)
        for node in cluster.live():
            key = self.new_key()
            self.client_to(node).put(key, b"v", w=min(n, members))
            for other in cluster.live():
                self.client_to(other).expect_values(key, b"v")
        return shape

    def says(self, node, *words):
        """Waits until one line of the node's log has all these words."""
        def found():
            return any(all(word in line for word in words) for line in node.errors().splitlines())
        try:
            wait_for(found, "a line", LOG_SECONDS)
        except AssertionError:
            raise AssertionError("%s never said %s\n%s" % (node.name, " .. ".join(words), node.story())) from None
        self.assertTrue(True)

    def check_outside(self, node):
        """A node that is no member answers each data request `unavailable`, and says that it is not ready."""
        self.client_to(node)
        for fields in ({"op": "get", "key": b"k", "r": 1}, {"op": "put", "key": b"k", "value": b"v", "w": 1},
                       {"op": "delete", "key": b"k", "context": b"", "w": 1}, {"op": "keys", "partition": 0}):
            self.refused("unavailable", {"timeout": 200, **fields})
        self.client.ping()
        self.assertIs(self.ok("status")["ready"], False)


class BringUp(Founding):
    def bring_up(self, number, seeds, order):
        with self.new_cluster(number, seeds=seeds, partitions=PARTITIONS) as cluster:
            cluster.start(order)
            self.check_one(cluster)

    def test_three_in_order(self):
        self.bring_up(3, seeds_all, (0, 1, 2))

    def test_three_the_founder_last(self):
        self.bring_up(3, seeds_all, (2, 1, 0))

    def test_three_all_would_found(self):
        self.bring_up(3, seeds_own_first, (1, 2, 0))

    def test_five_in_any_order(self):
        order = list(range(5))
        self.rng.shuffle(order)
        self.bring_up(5, seeds_all, order)

    def test_five_all_would_found(self):
        self.bring_up(5, seeds_own_first, (4, 0, 2, 1, 3))

    def test_the_only_seed_is_the_node_by_name(self):
        with self.new_cluster(1, partitions=PARTITIONS) as cluster, socket.create_server(("127.0.0.1", 0)) as holder:
            port = holder.getsockname()[1]
            cluster[0].settings.update({"listen/gossip": "tcp://127.0.0.1:%d" % port,
                                        "cluster/seeds": "tcp://localhost:%d" % port})
            holder.close()
            cluster.start()
            self.says(cluster[0], "tcp://localhost:%d is this node" % port)

    def test_one_after_the_other(self):
        """Each starts when the ones before it are a cluster that serves; slots without data move to it."""
        with self.new_cluster(4, n=3, r=1, w=1, partitions=PARTITIONS) as cluster:
            for number, node in enumerate(cluster.nodes):
                node.launch()
                cluster.wait_ready(cluster.nodes[:number + 1], members=[one.name for one in cluster.nodes[:number + 1]])
            self.check_one(cluster)

    def test_restart_of_all_keeps_ring_and_data(self):
        for durability in ("batch", "periodic"):
            with self.new_cluster(3, seeds=seeds_all, partitions=PARTITIONS, durability=durability) as cluster:
                cluster.start()
                shape = self.check_one(cluster)
                version = ask(cluster[0], op="ring")["version"]
                keys = [self.new_key() for _ in range(100)]
                for number, key in enumerate(keys):
                    self.client_to(cluster[number % 3]).put(key, key)
                for order in ((2, 0, 1), (1, 2, 0)):
                    cluster.stop()
                    cluster.start(order)
                    self.assertEqual(self.shape_of(cluster), shape)
                    for node in cluster.nodes:
                        for request, reply in cluster.bulk(node, ({"op": "get", "key": key} for key in keys)):
                            self.assertEqual(reply["values"], [request["key"]])
                self.assertGreaterEqual(ask(cluster[0], op="ring")["version"], version)

    def test_restart_without_one(self):
        """Two of three come back: they serve when they have waited for the third."""
        with self.new_cluster(3, partitions=PARTITIONS) as cluster:
            cluster.start()
            cluster.stop()
            for node in cluster.nodes[:2]:
                node.launch()
            cluster.wait_ready(cluster.nodes[:2])
            key = self.new_key()
            self.client_to(cluster[0]).put(key, b"v")
            self.client_to(cluster[1]).expect_values(key, b"v")
            cluster[2].launch()
            cluster.wait_ready()
            cluster.wait_drained()
            cluster.wait_equal([key])


class FirstMoment(Founding):
    def first_call(self, node, start, **fields):
        """The status of a request that waits at the client while `start` launches the node."""
        client = self.client_of(node)
        client.send({"timeout": 20000, **fields})
        start()
        reply = client.receive(25)
        self.assertIn(reply["status"], ("ok", "not_found"), reply)
        return reply

    def test_calls_wait_for_a_founding_and_for_restarts(self):
        with self.new_cluster(3, seeds=seeds_all, partitions=PARTITIONS) as cluster:
            self.first_call(cluster[0], cluster.start, op="put", key=b"cart", value=b"milk")
            for fields in ({"op": "keys", "partition": 0}, {"op": "ring"}, {"op": "add", "key": b"sold"}):
                cluster[0].stop()
                self.first_call(cluster[0], cluster[0].launch, **fields)
                cluster.wait_ready()
            cluster.kill()
            for node in cluster.nodes:  # as after a power cut: all slots are in doubt
                with open(os.path.join(node.data, "boot"), "w") as file:
                    file.write("00000000-0000-0000-0000-000000000000 periodic\n")
            self.assertEqual(self.first_call(cluster[0], cluster.start, op="get", key=b"cart")["values"], [b"milk"])

    def test_two_of_three_take_the_first_ttl_field_and_count(self):
        with self.new_cluster(3, partitions=PARTITIONS) as cluster:
            cluster.start()
            cluster.kill()
            cluster.start([0, 1])
            self.client_to(cluster[0]).put(b"session", b"anna", ttl=1800)
            self.client_to(cluster[1]).put(b"basket", b"2", field=b"milk")
            self.assertEqual(self.ok("add", key=b"sold")["count"], 1)


class Manual(Founding):
    def test_join_by_op(self):
        with self.new_cluster(3, partitions=PARTITIONS) as cluster:
            outside = cluster[2]
            outside.settings["cluster/join"] = "manual"
            for node in cluster.nodes:
                node.launch()
            cluster.wait_ready(cluster.nodes[:2], members=["node1", "node2"])
            wait_for(lambda: ask(outside, op="ping"), "node3 to answer")
            self.check_outside(outside)
            self.assertEqual(len(ask(cluster[0], op="status")["members"]), 2)
            self.assertEqual(self.client_to(outside).ok("join")["status"], "ok")
            self.check_one(cluster)
            self.assertIn(ask(outside, op="join")["status"], ("ok", "bad_request"))  # asked again, or a member already
            self.check_one(cluster)

    def test_join_with_a_seed(self):
        with self.new_cluster(2, partitions=PARTITIONS) as cluster:
            outside = cluster[1]
            outside.settings["cluster/join"] = "manual"
            outside.settings["cluster/seeds"] = outside.gossip  # it knows nobody
            for node in cluster.nodes:
                node.launch()
            wait_for(lambda: ask(outside, op="ping"), "node2 to answer")
            self.check_outside(outside)
            self.client_to(outside).ok("join", seed=cluster[0].gossip)
            self.check_one(cluster)


class AnotherN(Founding):
    def test_the_way_to_three_replicas_is_named(self):
        """A cluster began with n = 1. Neither who joins with another n nor a member with a changed file gets in, and both say what does."""
        cluster = self.new_cluster(2, n=1, r=1, w=1)
        one, two = cluster.nodes
        one.start()
        two.settings["cluster/n"] = 3
        two.launch()
        self.says(two, "cluster/n differs", "run `cartwheel replicas`")
        one.stop()
        one.settings["cluster/n"] = 3
        one.launch()
        self.assertGreater(one.wait_end(), 0)
        self.says(one, "cluster/n = 1", "the configuration says 3", "run `cartwheel replicas 3`")


class Returns(Founding):
    def test_a_damaged_folder_is_replaced_without_an_operator(self):
        """The founder has no other seed, and the third node joins by hand: each comes back to the cluster that it was in."""
        with self.new_cluster(3, partitions=PARTITIONS) as cluster:
            cluster.start()
            key = self.new_key()
            self.client_to(cluster[1]).put(key, b"v", w=3)
            cluster[0].settings["cluster/seeds"] = cluster[0].gossip
            cluster[2].settings["cluster/join"] = "manual"
            for victim in (cluster[0], cluster[2]):
                victim.stop()
                with open(os.path.join(victim.data, "data.db"), "r+b") as file:
                    file.seek(4096)
                    file.write(os.urandom(4096))
                victim.launch()
                cluster.wait_ready()
                self.assertIn("is salvaged", victim.errors())
                self.client_to(victim).expect_values(key, b"v")


class Refused(Founding):
    """Nodes that an existing cluster does not take: both sides say why, and the cluster goes on."""
    shape = {"number": 3, "partitions": PARTITIONS}

    def stranger(self, name="stranger", seed=None, **options):
        node = harness.Node(name=name, start=False, **{"n": 3, "r": 2, "w": 2, "partitions": PARTITIONS, **options})
        node.settings["cluster/seeds"] = (seed or self.cluster[0]).gossip
        self.addCleanup(node.close)
        return node

    def check_refused(self, node, ours, theirs):
        """Neither a member, nor quietly: both values are in both logs."""
        node.launch()
        self.says(node, ours, theirs)
        self.says(self.cluster[0], ours, theirs)
        if node.alive():
            self.check_outside(node)
            node.stop()
        self.cluster.wait_ready()

    def test_wrong_cluster(self):
        self.check_refused(self.stranger(settings={"cluster/name": "elsewhere"}), "elsewhere", "test")

    def test_wrong_n(self):
        self.check_refused(self.stranger(n=2), "2", "3")
        self.assertIn("cluster/n", self.cluster[0].errors())

    def test_wrong_partitions(self):
        self.check_refused(self.stranger(partitions=2048), "2048", str(PARTITIONS))

    def test_wrong_policy(self):
        node = self.stranger(settings={"conflict/policy": "last-write-wins"})
        node.launch()
        self.says(node, "last-write-wins")
        if node.alive():
            self.says(node, "siblings", "last-write-wins")
            self.says(self.cluster[0], "siblings", "last-write-wins")
            node.stop()
        self.cluster.wait_ready()

    def test_name_of_a_live_member(self):
        node = self.stranger(name="node2")
        node.launch()
        status = node.wait_end()
        self.assertGreater(status, 0, node.story())
        last = node.errors().splitlines()[-1]
        self.assertIn("node2", last)
        self.assertIn(self.cluster[1].gossip, node.errors())
        self.cluster.wait_ready()

    def test_same_folder_twice(self):
        twin = self.stranger(name="node2")
        twin.settings["node/data"] = self.cluster[1].data
        twin.launch()
        self.assertGreater(twin.wait_end(), 0, twin.story())
        self.assertIn(self.cluster[1].data, twin.errors().splitlines()[-1])
        self.cluster.wait_ready()


class Full(Refused):
    """The same of a cluster that holds data."""

    def setUp(self):
        super().setUp()
        self.put(b"data", b"v")

    def names(self):
        return [sorted(member["name"] for member in ask(node, op="status")["members"]) for node in self.cluster.nodes]

    def test_join(self):
        """Who fits is taken, gets slots with data, and may leave again."""
        key = self.new_key()
        self.client_to(self.cluster[0]).put(key, b"v")
        node = self.stranger()
        ours = [member.name for member in self.cluster.nodes]
        node.launch()
        self.cluster.wait_ready(self.cluster.nodes + [node], members=ours + ["stranger"])
        for member in self.cluster.nodes + [node]:
            self.client_to(member).expect_values(key, b"v")
        self.client_to(node).ok("leave")
        wait_for(lambda: all(names == ours for names in self.names()), "it to have left", MEET_SECONDS)
        self.check_outside(node)
        node.stop()
        self.cluster.wait_ready()
        for member in self.cluster.nodes:
            self.client_to(member).expect_values(key, b"v")


class Meeting(Founding):
    """Two clusters of one name that were founded apart, and then hear of each other."""

    def found(self, number, prefix):
        cluster = self.new_cluster(number, prefix=prefix, n=3, r=1, w=1, partitions=PARTITIONS, settings={
            "request/timeout": 2000, "repair/interval": 5})
        return cluster.start()

    def introduce(self, cluster, other):
        """The nodes of one come back with a seed of the other."""
        cluster.stop()
        cluster.set_seeds(lambda _, node: "%s %s" % (node.gossip, other[0].gossip))
        for node in cluster.nodes:
            node.launch()

    def names(self, node):
        status = ask(node, op="status")
        return sorted(member["name"] for member in status["members"]) if status else None

    def test_two_empty_ones_become_one(self):
        first, second = self.found(2, "a"), self.found(2, "b")
        self.introduce(second, first)
        everybody = ["a1", "a2", "b1", "b2"]
        nodes = first.nodes + second.nodes
        wait_for(lambda: all(self.names(node) == everybody for node in nodes), "one cluster", MEET_SECONDS)
        first.nodes = nodes
        self.check_one(first)

    def test_an_empty_one_dissolves(self):
        """What holds no key gives way, and joins what holds some."""
        first, second = self.found(2, "a"), self.found(1, "b")
        self.client_to(first[0]).put(b"key", b"v")
        self.introduce(second, first)
        nodes = first.nodes + second.nodes
        wait_for(lambda: all(self.names(node) == ["a1", "a2", "b1"] for node in nodes), "one cluster", MEET_SECONDS)
        first.nodes = nodes
        first.wait_ready()
        for node in nodes:
            self.client_to(node).expect_values(b"key", b"v")

    def test_two_with_data_refuse_each_other(self):
        first, second = self.found(1, "a"), self.found(1, "b")
        self.client_to(first[0]).put(b"key", b"of a")
        self.client_to(second[0]).put(b"key", b"of b")
        self.introduce(second, first)
        for node, other in ((first[0], "b1"), (second[0], "a1")):
            wait_for(lambda: "data" in node.errors() and other in node.errors(),
                     "a warning of " + node.name, MEET_SECONDS)
        second.wait_ready()
        for cluster, value in ((first, b"of a"), (second, b"of b")):
            self.assertEqual(self.names(cluster[0]), [cluster[0].name])
            self.client_to(cluster[0]).expect_values(b"key", value)

    def test_one_goes_over_with_its_data(self):
        """An operator gives the second cluster up: what both held is in the first one, with siblings where both had the key."""
        first, second = self.found(3, "a"), self.found(1, "b")
        mover = second[0]
        for number in range(200):
            self.client_to(first[number % 3]).put(b"both%d" % number, b"of a", w=3)
            self.client_to(mover).put(b"both%d" % number, b"of b")
            self.client_to(mover).put(b"only%d" % number, b"of b")
        self.assertEqual(ask(mover, op="join", seed=first[0].gossip)["status"], "bad_request", "not without `merge`")
        with socket.socket() as deaf:  # bound, and nobody listens
            deaf.bind(("127.0.0.1", 0))
            refused = ask(mover, 10, op="join", seed="tcp://127.0.0.1:%d" % deaf.getsockname()[1], merge=True, timeout=9000)
        self.assertEqual(refused["status"], "bad_request", refused)
        self.assertIn("stays in its own cluster", refused["message"])
        self.client_to(mover).expect_values(b"only0", b"of b")
        self.assertEqual(ask(mover, 10, op="join", seed=first[0].gossip, merge=True, timeout=9000)["status"], "ok", mover.story())
        nodes = first.nodes + second.nodes
        wait_for(lambda: all(self.names(node) == ["a1", "a2", "a3", "b1"] for node in nodes), "one cluster", MEET_SECONDS)
        first.nodes = nodes
        first.wait_ready()
        self.assertEqual(ask(mover, 10, op="join", seed=first[0].gossip, merge=True, timeout=9000)["status"], "ok", "asked again")
        first.wait_equal([b"%s%d" % (kind, number) for kind in (b"both", b"only") for number in range(200)])
        for number in range(200):
            self.client_to(nodes[number % 4]).expect_values(b"both%d" % number, b"of a", b"of b")
            self.client_to(nodes[number % 4]).expect_values(b"only%d" % number, b"of b")


if __name__ == "__main__":
    harness.main()
