#!/usr/bin/python3
# tier: release
"""test_moves.py - a cluster that grows and shrinks under a load: 3, 5, 8 and 4 nodes. Clients that fail over see no
error, each get of an acknowledged key finds it at any moment, slots are spread evenly and no more of them move than
must; givers and takers are killed meanwhile; nodes that have left hold nothing and answer for nothing.

Environment: KEYS (3000) that are there before, a third of them but for the first test; RATE (120), operations a second; PARTITIONS (32); KILLS (3) a round;
MOVE_SECONDS (90), the most that a step may take; SEED.
"""
import collections
import os
import random
import time

import harness
from cluster import ClusterCase, ask
from harness import wait_for
from load import Load, Target
from subscriber import Subscriber

KEYS = int(os.environ.get("KEYS", 3000))
RATE = int(os.environ.get("RATE", 120))
PARTITIONS = int(os.environ.get("PARTITIONS", 32))
KILLS = int(os.environ.get("KILLS", 3))
MOVE_SECONDS = float(os.environ.get("MOVE_SECONDS", 90))
BALANCE_MOST = 1.05  # the most slots of a node over the mean
MOVES_MOST = 1.05  # slots that moved over those that had to
N = 3


class Ring:
    """What the `ring` op says: each partition's owners, by name."""

    def __init__(self, node):
        reply = ask(node, seconds=5, op="ring")
        assert reply is not None and reply["status"] == "ok", reply
        names = [one["name"] for one in reply["nodes"]]
        self.owners = [{names[index] for index in owners} for owners in reply["owners"]]
        for owners, entry in zip(self.owners, reply["owners"]):
            assert len(owners) == len(entry), "a node has two slots of a partition: %r" % (entry,)
        self.slots = collections.Counter(name for owners in self.owners for name in owners)

    def balance(self, names):
        """The most slots that a node has, over the mean."""
        return max(self.slots[name] for name in names) * len(names) / sum(self.slots.values())

    def moved_since(self, before):
        return sum(len(now - then) for now, then in zip(self.owners, before.owners))

    def least_since(self, before):
        """Slots that had to move: what nodes have more than before."""
        return sum(max(0, self.slots[name] - before.slots[name]) for name in self.slots)


class Moving(ClusterCase):
    def grow(self, number=3, keys=KEYS // 3, **options):
        """A cluster with data and a load. Its slots are as they will stay before anything is written."""
        self.seed = self.draw_seed()
        self.rng = random.Random(self.seed)
        cluster = self.new_cluster(number, partitions=PARTITIONS, interval=500,
                                   settings={"repair/interval": 5}, **options)
        self.streams, self.events = {}, []
        for node in cluster.nodes:
            self.listen(node)
        cluster.start()
        self.load = Load(cluster.nodes, random.Random(self.seed), RATE)
        self.addCleanup(self.load.close)
        self.fill(cluster, keys)
        return cluster

    def listen(self, node):
        self.streams[node.name] = Subscriber(node, (b"transfer", b"member"))
        self.addCleanup(self.streams[node.name].close)

    def collect(self):
        for stream in self.streams.values():
            self.events.extend(stream.pending())
        return self.events

    def phases(self):
        """The phases of transfers that the nodes have published, and how often."""
        return collections.Counter(event["phase"] for topic, event in self.collect() if topic == "transfer")

    def fill(self, cluster, number):
        """Keys of the load's own kind, so that it reads them from now on."""
        load, made = self.load, []
        for index in range(number):
            load.made += 1
            made.append(b"load-%d" % load.made)
        requests = ({"op": "put", "key": key, "value": load.value(key), "put_id": os.urandom(16)} for key in made)
        for request, reply in cluster.bulk(cluster[0], requests):
            self.assertEqual(reply["status"], "ok", reply)
            load.acknowledged.append(request["key"])
        load.sent.update(made)

    def join(self, cluster, number, launch=True, **options):
        """Starts so many more nodes, or has them ready to start."""
        added = [cluster.add(**options) for _ in range(number)]
        for node in added:
            self.listen(node)
            node.settings["cluster/seeds"] = cluster[0].gossip
            if launch:
                node.launch()
            self.load.targets.append(Target(node))
        return added

    def leave(self, nodes):
        for node in nodes:
            reply = ask(node, seconds=10, op="leave")
            self.assertIsNotNone(reply, node.story())
            self.assertEqual(reply["status"], "ok", reply)

    def part(self, cluster, left):
        """Nodes that have left need not be there any more."""
        self.load.finish()
        for target in self.load.targets:
            if target.node in left:
                target.close()
        self.load.targets = [target for target in self.load.targets if target.node not in left]
        cluster.stop(left)

    def trouble(self, nodes, left=()):
        """Why the slots are not where they belong yet, or None."""
        names = {node.name for node in nodes}
        versions = set()
        for node in list(nodes) + list(left):
            assert node.alive(), "%s ended\n%s" % (node.name, node.story())
            status = ask(node, 1, op="status", timeout=1000)
            if status is None or status["status"] != "ok":
                return "%s answers %r" % (node.name, status)
            states = {member["name"]: member["state"] for member in status["members"]}
            if node in left:
                if states.get(node.name) != "left" or status["keys"] or status["hints"]:
                    return "%s is %s with %d keys and %d hints" % (
                        node.name, states.get(node.name), status["keys"], status["hints"])
                continue
            if states != dict.fromkeys(names, "up"):
                return "%s knows %s" % (node.name, states)
            if status["transfers"] or not status["ready"]:
                return "%s: ready %s, %d transfers, such as %r" % (
                    node.name, status["ready"], len(status["transfers"]), status["transfers"][:1])
            if not all(member["reachable"] for member in status["members"]):
                return "%s misses somebody" % node.name
            slots = [member["slots"] for member in status["members"]]
            if max(slots) * len(slots) > BALANCE_MOST * sum(slots):
                return "%s counts %s slots" % (node.name, slots)
            versions.add(status["version"])
        return None if len(versions) == 1 else "versions %s" % sorted(versions)

    def settle(self, cluster, title, nodes, left=()):
        """The load goes on until all slots are where they belong."""
        began = time.monotonic()
        self.why = None

        def there():
            self.collect()
            self.why = self.trouble(nodes, left)
            return self.why is None
        self.assertTrue(self.load.run(MOVE_SECONDS, there), "%s: not within %g s: %s\n%s" % (
            title, MOVE_SECONDS, self.why, cluster.story()))
        return time.monotonic() - began

    def check_load(self):
        self.assertEqual(self.load.errors, [], "SEED=%d" % self.seed)
        self.assertEqual(self.load.stale, [], "SEED=%d" % self.seed)

    def step(self, cluster, title, change, nodes, left=()):
        """The cluster changes while the load goes on; then all is spread evenly, by no more moves than it takes."""
        before = Ring(cluster[0])
        self.load.phase(title)
        change()
        took = self.settle(cluster, title, nodes, left)
        after = Ring(cluster[0])
        names = [node.name for node in nodes]
        self.assertLessEqual(set(after.slots), set(names), "slots of others")
        self.assertEqual(sum(after.slots.values()), PARTITIONS * min(N, len(nodes)))
        moved, least = after.moved_since(before), after.least_since(before)
        print("%s: %.1f s, %d slots moved, %d had to; balance %.3f" % (
            title, took, moved, least, after.balance(names)), flush=True)
        self.assertLessEqual(after.balance(names), BALANCE_MOST)
        # The claim takes several leaves one by one, which can move one more slot for each (docs/internals/algorithms.md).
        self.assertLessEqual(moved, max(MOVES_MOST * least, least + len(left)))
        self.check_load()
        self.assertEqual(self.load.sloppy, [], "nobody died")

    def whole(self, cluster, nodes):
        """All is there, wherever it is read, and all owners have the same."""
        self.load.finish()
        self.check_load()
        cluster.wait_drained()
        for node in nodes:
            self.load.verify(cluster, node)
        for _ in cluster.bulk(nodes[0], ({"op": "get", "key": key, "r": N} for key in self.load.keys())):
            pass  # a write whose coordinator was killed is mended by a read
        limit = time.monotonic() + 30
        left = self.load.keys()
        while left:
            left = list(cluster_unequal(cluster, nodes[0], left))
            self.assertTrue(not left or time.monotonic() < limit, "%d keys differ, such as %r" % (len(left), left[:1]))

    def gone(self, nodes):
        """They hold no key and answer for nothing."""
        for node in nodes:
            for fields in ({"op": "get", "key": self.load.acknowledged[0]}, {"op": "put", "key": b"k", "value": b"v"},
                           {"op": "keys", "partition": 0}):
                reply = ask(node, **fields)
                self.assertEqual(reply and reply["status"], "unavailable", "%s: %r" % (node.name, reply))
            self.assertEqual(ask(node, op="status")["keys"], 0)


def cluster_unequal(cluster, node, keys):
    """The keys whose owners do not all hold the same, as `inspect` at this node says."""
    for request, reply in cluster.bulk(node, ({"op": "inspect", "key": key} for key in keys)):
        replicas = reply.get("replicas", [])
        digests = {one["digest"] for one in replicas}
        if reply["status"] != "ok" or len(replicas) != N or None in digests or len(digests) != 1:
            yield request["key"]


class Moves(Moving):
    def test_grow_and_shrink(self):
        """3, 5, 8 and 4 nodes."""
        cluster = self.grow(keys=KEYS)
        self.load.phase("three nodes")
        self.load.run(1)
        self.step(cluster, "3 to 5", lambda: self.join(cluster, 2), cluster.nodes)
        self.step(cluster, "5 to 8", lambda: self.join(cluster, 3), cluster.nodes)
        stay, leave = [], self.rng.sample(cluster.nodes[1:], 4)
        stay.extend(node for node in cluster.nodes if node not in leave)
        self.step(cluster, "8 to 4", lambda: self.leave(leave), stay, leave)
        self.gone(leave)
        phases = self.phases()
        print("transfer events: %s" % dict(phases))
        for phase in ("offer", "dual", "stream", "retire"):
            self.assertGreater(phases[phase], 0, phase)
        states = {(event["member"], event["state"]) for topic, event in self.events if topic == "member"}
        for node in leave:
            self.assertIn((node.name, "left"), states)
        self.part(cluster, leave)
        self.load.phase("four nodes")
        self.load.run(2)
        self.load.report("grown and shrunk")
        self.whole(cluster, stay)
        cluster.stop()

    def kill_some(self, cluster, title, victims, nodes, left=()):
        """Ends processes at moments of the seed's choice while slots move, and starts them again."""
        for turn in range(KILLS):
            self.load.run(0.3 + 3 * self.rng.random())
            victim = self.rng.choice(victims)
            self.load.phase("%s, %s killed" % (title, victim.name))
            victim.kill()
            if self.rng.random() < 0.3:
                self.load.run(1 + 6 * self.rng.random())
            victim.launch()
        self.load.phase("%s, afterwards" % title)
        took = self.settle(cluster, title, nodes, left)
        print("%s: %d kills, whole %.1f s after the last" % (title, KILLS, took), flush=True)
        self.check_load()

    def test_killed_while_slots_move(self):
        """Of givers and takers any one may be killed at any moment, again and again."""
        cluster = self.grow()
        self.load.phase("three nodes")
        self.load.run(1)
        self.join(cluster, 2)
        self.kill_some(cluster, "joining", cluster.nodes, cluster.nodes)
        leave = self.rng.sample(cluster.nodes[1:], 1)
        stay = [node for node in cluster.nodes if node not in leave]
        self.leave(leave)
        self.kill_some(cluster, "leaving", cluster.nodes, stay, leave)
        self.gone(leave)
        self.part(cluster, leave)
        self.load.report("killed while slots moved")
        self.whole(cluster, stay)
        cluster.stop()

    def resting_hints(self, cluster):
        """Once those for nodes that were only late are delivered, and are no more counted."""
        looks = []

        def same():
            looks.append(cluster.hints())
            return len(looks) > 2 and looks[-1] == looks[-2] == looks[-3]
        wait_for(same, "hints that stay", MOVE_SECONDS, pause=0.5)
        return looks[-1]

    def test_hints_move_on(self):
        """What a node that leaves keeps for one that is away goes to the next fallback, and reaches its owner in the end."""
        cluster = self.grow(5)
        self.load.phase("five nodes")
        away = self.rng.choice(cluster.nodes[1:])
        away.kill()
        cluster.wait_down(away)
        self.load.phase("one is away")

        def held(node):
            return (ask(node, 1, op="status") or {}).get("hints", 0)
        leaver = next(node for node in cluster.nodes[1:] if node is not away)
        self.assertTrue(self.load.run(MOVE_SECONDS, lambda: held(leaver) > 20), "nobody wrote what it keeps")
        self.load.finish()
        before = self.resting_hints(cluster)
        self.leave([leaver])
        wait_for(lambda: held(leaver) == 0, "the hints of %s to move on" % leaver.name, MOVE_SECONDS)
        others = [node for node in cluster.live() if node is not leaver]
        # Two stand-ins have one for the same key where a busy node answered late; these become one.
        self.assertGreaterEqual(cluster.hints(others), before * 0.9, "some were lost")
        away.launch()
        stay = [node for node in cluster.nodes if node is not leaver]
        self.load.phase("it is back")
        self.settle(cluster, "one left while another was away", stay, [leaver])
        self.gone([leaver])
        self.part(cluster, [leaver])
        self.load.report("hints that moved on")
        self.whole(cluster, stay)
        cluster.stop()

    def test_join_by_hand(self):
        """A node with `join = manual` waits for the operator, and its share of slots comes with their data."""
        cluster = self.grow(3)
        late = cluster.add(settings={"cluster/join": "manual"})
        self.listen(late)
        late.settings["cluster/seeds"] = ""
        late.launch()
        wait_for(lambda: ask(late, op="ping"), "the node to answer")
        wait_for(lambda: (ask(late, op="join", seed=cluster[0].gossip) or {}).get("status") == "ok", "the node to join")
        self.load.targets.append(Target(late))
        self.step(cluster, "by hand", lambda: None, cluster.nodes)
        self.assertGreater(Ring(late).slots[late.name], 0)
        self.assertEqual(ask(late, op="join", seed=cluster[0].gossip)["status"], "ok", "asked again it is ok")
        self.assertEqual(ask(cluster[0], op="join")["status"], "bad_request")
        self.whole(cluster, cluster.nodes)
        cluster.stop()


if __name__ == "__main__":
    harness.main()
