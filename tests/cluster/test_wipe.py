#!/usr/bin/python3
# tier: release
# queue: patient
"""test_wipe.py - folders that are lost, come back older than they were, or are there twice: the node takes up its place,
gets all its data again from the others without a client's read, and what was deleted stays deleted.

That a node has its data is shown by digests (`inspect` mends nothing), then by ending all the others and asking it alone
with r = 1. Environment: KEYS (400).
"""
import os
import shutil
import time

import harness
from cluster import ClusterCase, ask, seeds_all
from data_folders import wipe
from harness import FINE, Node, wait_for

KEYS = int(os.environ.get("KEYS", 400))
PARTITIONS = 32
REBUILD_SECONDS = 60
REPAIR_SECONDS = 2  # repair/interval
END_SECONDS = 30
PROBE_ROUNDS_SECONDS = 2.5  # a node asks its store each second, and tells the others each second


def copy_of(node):
    """A copy of the data folder, as a backup by hand makes one. Of a node that runs it is taken while it stands still."""
    target = os.path.join(node.folder, "copy")
    shutil.rmtree(target, ignore_errors=True)
    running = node.alive()
    if running:
        node.pause()
    shutil.copytree(node.data, target)
    if running:
        node.resume()
    return target


def restore(node, copy):
    wipe(node)
    shutil.copytree(copy, node.data, dirs_exist_ok=True)


class Folders(ClusterCase):
    def start(self, number=3, settings=None, **options):
        settings = {"repair/interval": REPAIR_SECONDS, **(settings or {})}
        cluster = self.new_cluster(number, partitions=PARTITIONS, settings=settings, **options)
        cluster.start()
        self.live = {}  # key -> sorted values that it must hold; none: deleted
        return cluster

    def fill(self, cluster, note, number=KEYS, by=None):
        """Keys of every kind: one value, siblings, replaced, deleted, and all of what was there before once more."""
        nodes = by or cluster.live()
        clients = [self.client_of(node) for node in nodes]
        for index in range(number):
            self.client = clients[index % len(clients)]
            key = b"%s-%d" % (note.encode(), index)
            context = self.put(key, b"first of " + key)
            self.live[key] = [b"first of " + key]
            if index % 4 == 1:
                self.put(key, b"second of " + key)  # blind: a sibling
                self.live[key] = sorted(self.live[key] + [b"second of " + key])
            elif index % 4 == 2:
                self.put(key, b"later", context=context)
                self.live[key] = [b"later"]
            elif index % 4 == 3:
                self.delete(key, context)
                self.live[key] = []
        return list(self.live)

    def change(self, cluster, by):
        """What there is changes: some of the living die, some of the dead live again."""
        self.client = self.client_of(by)
        for number, key in enumerate(sorted(self.live)):
            if number % 5 == 0:
                context = self.get(key)["context"]
                if self.live[key]:
                    self.delete(key, context)
                    self.live[key] = []
                else:
                    self.put(key, b"again", context=context)
                    self.live[key] = [b"again"]

    def whole(self, cluster, title):
        """All is equal without a read; returns the seconds that it took."""
        began = time.monotonic()
        cluster.wait_ready(seconds=REBUILD_SECONDS)
        ready = time.monotonic() - began
        cluster.wait_drained()
        cluster.wait_equal(self.live)
        print("%s: ready after %.1f s, %d keys equal after %.1f s" % (
            title, ready, len(self.live), time.monotonic() - began), flush=True)

    def holds(self, cluster, node, r):
        for request, reply in cluster.bulk(node, ({"op": "get", "key": key, "r": r} for key in self.live)):
            self.assertIn(reply["status"], FINE, "%s: %r" % (node.name, reply))
            self.assertEqual(sorted(reply["values"]), self.live[request["key"]], "%s of %r" % (node.name, request))

    def alone(self, cluster, node):
        """Without the others the node has all by itself."""
        others = [one for one in cluster.nodes if one is not node]
        cluster.kill(others)
        for other in others:
            cluster.wait_down(other, by=[node])
        self.holds(cluster, node, r=1)
        for other in others:
            other.launch()
        cluster.wait_ready(seconds=REBUILD_SECONDS)

    def identity(self, cluster, asked, node):
        """What the ring says of a node, by name: nobody is listed twice, and nobody new."""
        status = ask(asked, 1, op="status")
        names = sorted(member["name"] for member in status["members"])
        self.assertEqual(names, sorted(one.name for one in cluster.nodes))
        return next(member for member in status["members"] if member["name"] == node.name)


class Wiped(Folders):
    def test_wiped_while_down(self):
        """It comes back empty, under its name, while the others wrote on; nobody reads."""
        cluster = self.start()
        self.fill(cluster, "before")
        victim, *rest = self.rng.sample(cluster.nodes, 3)
        slots = self.identity(cluster, rest[0], victim)["slots"]
        victim.kill()
        for node in rest:
            cluster.wait_down(victim, by=[node])
        self.fill(cluster, "meanwhile", KEYS // 4, by=rest)
        self.change(cluster, rest[0])
        wipe(victim)
        victim.launch()
        self.whole(cluster, "wiped while down")
        self.assertEqual(self.identity(cluster, rest[0], victim)["slots"], slots)
        self.alone(cluster, victim)
        cluster.stop()

    def test_one_after_the_other(self):
        """Each loses its folder once: in the end nothing is left of what the first writes were stored on."""
        cluster = self.start()
        self.fill(cluster, "before")
        for number, node in enumerate(self.rng.sample(cluster.nodes, 3)):
            cluster.kill([node])
            wipe(node)
            node.launch()
            self.whole(cluster, "wipe %d of 3" % (number + 1))
            self.change(cluster, node)
        for node in cluster.nodes:
            self.holds(cluster, node, r=3)
        self.alone(cluster, cluster[0])
        cluster.stop()

    def test_while_another_is_down(self):
        """It waits for the other, takes writes meanwhile, and never says that nothing is there."""
        cluster = self.start(durability="batch", seeds=seeds_all)  # one of them is away
        self.fill(cluster, "before")
        wiped, away, stays = self.rng.sample(cluster.nodes, 3)
        cluster.kill([wiped, away])
        cluster.wait_down(away, by=[stays])
        wipe(wiped)
        wiped.launch()
        wait_for(lambda: cluster.reach(stays).get(wiped.name), "the wiped node to be one of us again", REBUILD_SECONDS)
        wait_for(lambda: cluster.reach(wiped).get(stays.name), "the wiped node to see the other", REBUILD_SECONDS)
        self.assertIs(ask(wiped, op="status")["ready"], False)
        for node in (wiped, stays):
            for request, reply in cluster.bulk(node, ({"op": "get", "key": key, "r": 2} for key in self.live)):
                if reply["status"] != "unavailable" and reply["status"] != "timeout":
                    self.assertEqual(sorted(reply["values"]), self.live[request["key"]], reply)
            for request, reply in cluster.bulk(node, ({"op": "get", "key": key, "r": 1} for key in self.live)):
                if reply["status"] in FINE:
                    self.assertEqual(sorted(reply["values"]), self.live[request["key"]], reply)
        self.fill(cluster, "meanwhile", KEYS // 8, by=[wiped, stays])
        self.assertIs(ask(wiped, op="status")["ready"], False)
        away.launch()
        self.whole(cluster, "wiped while another was down")
        self.alone(cluster, wiped)
        cluster.stop()

    def test_under_load(self):
        """Five nodes; the wiped one's slots are rebuilt while all the others are written to."""
        cluster = self.start(5)
        self.fill(cluster, "before")
        victim, *rest = self.rng.sample(cluster.nodes, 5)
        victim.kill()
        wipe(victim)
        victim.launch()
        for turn in range(4):
            self.fill(cluster, "turn%d" % turn, KEYS // 4, by=rest)
        self.whole(cluster, "wiped under load")
        for node in (victim, rest[0]):
            self.holds(cluster, node, r=2)
        cluster.stop()


class Restored(Folders):
    def through(self, cluster, victim, copy, title):
        """The copy is put in place of what the stopped node had; it is noticed, moved aside and rebuilt."""
        rest = [node for node in cluster.nodes if node is not victim]
        cluster.wait_down(victim, by=rest)
        self.change(cluster, rest[0])
        restore(victim, copy)
        before, before_folders = len(victim.errors()), self.folders(victim)
        victim.launch()
        self.whole(cluster, title)
        self.assertIn("older copy", victim.errors()[before:], "it was not noticed\n" + victim.story())
        self.assertTrue(victim.alive())
        self.identity(cluster, rest[0], victim)
        self.assertEqual(len(self.folders(victim) - before_folders), 1, os.listdir(victim.data))
        self.alone(cluster, victim)

    def folders(self, node):
        """Those in the data folder, among which is what was moved aside."""
        return {name for name in os.listdir(node.data) if os.path.isdir(os.path.join(node.data, name))}

    def test_copy_of_a_stopped_node(self):
        """Its boots are equal to what the others know, not lower."""
        cluster = self.start()
        self.fill(cluster, "before", KEYS // 2)
        victim = self.rng.choice(cluster.nodes)
        victim.stop()
        copy = copy_of(victim)
        victim.launch()
        cluster.wait_ready()
        cluster.wait_drained()
        self.fill(cluster, "after", KEYS // 2)
        self.change(cluster, victim)
        victim.stop()
        self.through(cluster, victim, copy, "copy of a stopped node")
        cluster.stop()

    def test_copy_of_a_running_node(self):
        cluster = self.start()
        self.fill(cluster, "before", KEYS // 2)
        victim = self.rng.choice(cluster.nodes)
        copy = copy_of(victim)
        cluster.wait_ready()
        self.fill(cluster, "between", KEYS // 4)
        victim.kill()
        victim.launch()
        cluster.wait_ready()
        cluster.wait_drained()
        self.fill(cluster, "after", KEYS // 4)
        self.change(cluster, victim)
        victim.kill()
        self.through(cluster, victim, copy, "copy of a running node")
        cluster.stop()

    def test_copy_of_the_same_life(self):
        """As many starts as the others know: it shows in how far its log had come, which the process told them."""
        for durability in ("batch", "periodic"):
            with self.subTest(durability=durability):
                cluster = self.start(durability=durability)
                self.fill(cluster, "before", KEYS // 2)
                victim = self.rng.choice(cluster.nodes)
                copy = copy_of(victim)
                cluster.wait_ready()
                self.fill(cluster, "after", KEYS // 2)
                self.change(cluster, victim)
                self.write_for(PROBE_ROUNDS_SECONDS, victim)
                victim.kill()
                self.through(cluster, victim, copy, "copy of the same life, " + durability)
                cluster.stop()

    def test_copy_that_starts_alone_after_a_purge(self):
        """Its own writes and deletes stay, also over a restart. The values that were purged since the copy do not return,
        although they are younger than its `delete/grace`."""
        cluster = self.start(settings={"delete/grace": 1})
        victim, rest = cluster[2], cluster.nodes[:2]
        self.client = self.client_of(rest[0])
        seen = {key: self.put(key, b"old", w=3) for key in (b"kept", b"purged", b"purged, then set", b"deleted alone")}
        victim.stop()
        copy = copy_of(victim)
        victim.launch()
        cluster.wait_ready()
        for key in (b"purged", b"purged, then set"):
            self.delete(key, seen[key], w=3)
        wait_for(lambda: not any(ask(node, 20, op="stats")["tombstones"] for node in cluster.nodes), "the purge", 240, 0.5)
        cluster.kill(cluster.nodes)
        restore(victim, copy)
        victim.settings["delete/grace"] = 86400

        def start_alone():
            victim.launch()
            wait_for(lambda: (ask(victim, op="get", key=b"kept", r=1) or {}).get("values"), "the copy to serve", END_SECONDS)
            for other in rest:
                cluster.wait_down(other, by=[victim])
            self.client = self.client_of(victim)

        start_alone()
        self.put(b"purged, then set", b"new", w=1)
        state = ask(victim, op="get", key=b"kept", r=1, whole=True)["object"]
        refused = ask(victim, op="restore", key=b"imported alone", object=state, w=1)
        self.assertEqual(refused["status"], "unavailable", "the node would forget the old version")
        victim.kill()
        start_alone()
        self.put(b"set alone", b"new", w=1)
        self.delete(b"deleted alone", seen[b"deleted alone"], w=1)
        for other in rest:
            other.launch()
        wait_for(lambda: self.folders(victim), "the copy to go aside", REBUILD_SECONDS)
        self.live = {b"kept": [b"old"], b"purged": [], b"purged, then set": [b"new"], b"set alone": [b"new"],
                     b"deleted alone": []}
        self.whole(cluster, "copy that starts alone")
        self.holds(cluster, rest[0], r=3)
        cluster.stop()

    def test_killed_again_and_again(self):
        """What it told is there after each end, so that a sound folder is never put aside."""
        for durability in ("batch", "periodic", "none"):
            with self.subTest(durability=durability):
                cluster = self.start(durability=durability)
                victim = self.rng.choice(cluster.nodes)
                for turn in range(3):
                    self.fill(cluster, "turn%d" % turn, KEYS // 8, by=[victim])
                    self.write_for(PROBE_ROUNDS_SECONDS / 2, victim)
                    victim.kill()
                    victim.launch()
                    cluster.wait_ready()
                self.assertNotIn("older copy", victim.errors())
                self.whole(cluster, "killed again and again, " + durability)
                cluster.stop()

    def write_for(self, seconds, node):
        """Writes all that time, so that each probe of it says that the node is further. No op shows what a probe said, so
        the time of probes itself is waited for."""
        self.client = self.client_of(node)
        limit = time.monotonic() + seconds
        while time.monotonic() < limit:
            context = self.get(b"clock").get("context")
            self.put(b"clock", b"tick", context=context)
            self.live[b"clock"] = [b"tick"]
            time.sleep(0.01)


class Twice(Folders):
    def twin_of(self, cluster, node, copy):
        """A process of the same name and folder, at other endpoints."""
        twin = Node(name=node.name, start=False, partitions=PARTITIONS, n=cluster.options["n"], r=2, w=2,
                    durability=cluster.options["durability"],
                    settings={"cluster/seeds": node.settings["cluster/seeds"] or cluster[0].gossip})
        self.addCleanup(twin.close)
        restore(twin, copy)
        return twin

    def test_a_cloned_folder(self):
        """The later of two processes ends, and says why; the earlier goes on."""
        cluster = self.start()
        self.fill(cluster, "before", KEYS // 4)
        victim, *rest = self.rng.sample(cluster.nodes, 3)
        for title in ("running", "stopped"):
            if title == "stopped":
                victim.stop()
            copy = copy_of(victim)
            if title == "stopped":
                victim.launch()
            cluster.wait_ready()
            twin = self.twin_of(cluster, victim, copy)
            twin.launch()
            self.assertNotEqual(twin.wait_end(END_SECONDS), 0)
            last = twin.errors().splitlines()[-1]
            self.assertIn(victim.gossip, last)  # where the other is
            self.assertGreater(len(last.split()), 8, last)
            print("a clone of a %s node ends with: %s" % (title, last), flush=True)
            self.assertTrue(victim.alive())
            self.fill(cluster, "after-" + title, KEYS // 8)
        self.whole(cluster, "cloned")
        for node in cluster.nodes:
            self.holds(cluster, node, r=3)
        cluster.stop()


if __name__ == "__main__":
    harness.main()
