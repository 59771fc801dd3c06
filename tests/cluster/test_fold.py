#!/usr/bin/python3
# tier: release
"""test_fold.py - a busy count sheds the shares of past processes, and an import counts none of them again.

A fold takes two purges, so about two minutes. An ended key becomes a tombstone meanwhile.
"""
import itertools
import os
import struct
import tempfile

import msgpack

import cartwheel
import harness
import releases
from cluster import ClusterCase, ask
from commands import Ran
from following import Follower
from harness import wait_for

FOLDED_SECONDS = 400
SHARE, PLAN, FOLD = 8, 130, 136
INCOMPLETE = 3


class Case(ClusterCase):
    def begin(self, number, **shape):
        self.nodes = self.new_cluster(number, partitions=8, **shape)
        self.nodes.start()
        self.files = self.enterContext(tempfile.TemporaryDirectory())

    def do(self, op, key, node=0, **fields):
        reply = ask(self.nodes[node], 30, op=op, key=key, **fields)
        self.assertIn(reply["status"], harness.FINE, reply)
        return reply

    def command(self, command, file, *options):
        return Ran("--node", self.nodes[0].client_endpoint, command, os.path.join(self.files, file), *options)

    def flags(self, key):
        state = self.do("get", key, whole=True).get("object")
        return sorted(version[3] for version in msgpack.unpackb(state)[1]) if state else []


class Fold(Case):
    def has_shares(self, key, count):
        """A node with a busy replica has another owner mint its add. So each node adds again, without changing the sum."""
        if self.flags(key) == [SHARE] * count:
            return True
        for node, amount in itertools.product(range(3), (1, -1)):
            self.do("add", key, node, amount=amount)
        return False

    def test_a_busy_count_is_folded(self):
        self.begin(3, n=3, r=3, w=3, settings={"delete/grace": 1, "request/timeout": 20000})
        for life in range(1, 5):
            for node, key in itertools.product(range(3), ("busy", "resting")):
                self.do("add", key, node)
            wait_for(lambda: all(self.has_shares(key, 3 * life) for key in ("busy", "resting")), "a share of each process")
            self.nodes.stop()
            self.nodes.start()
        self.assertEqual([self.flags("busy"), self.flags("resting")], [[SHARE] * 12] * 2)
        self.assertEqual(self.command("export", "before").status, 0)
        read = self.do("get", "resting")["context"]
        counts = itertools.count(13)
        follower = self.enterContext(Follower(self.nodes.nodes))
        moments = [(follower.moment(), 12)]

        def both_have(flags):
            count = next(counts)
            self.assertEqual(self.do("add", "busy", count % 3)["count"], count)
            return all(self.flags(key)[-1] >= flags for key in ("busy", "resting"))
        wait_for(lambda: both_have(PLAN), "the plans", FOLDED_SECONDS, 0.2)
        moments.append((follower.moment(), self.do("get", "busy")["count"]))
        self.do("put", "session", value=b"anna")
        self.do("expire", "session", ends=1)
        wait_for(lambda: both_have(FOLD) and not self.flags("session"), "the folds and the tombstone", FOLDED_SECONDS, 0.2)
        self.assertEqual((self.flags("busy"), self.flags("resting")), ([SHARE] * 3 + [FOLD], [FOLD]))
        self.assertEqual(self.command("import", "before").status, 0)
        self.assertTrue(both_have(FOLD))
        self.assertEqual(self.do("get", "resting")["count"], 12)
        moments.append((follower.moment(), self.do("get", "busy")["count"]))
        self.do("delete", "resting", context=read)
        self.assertEqual(self.do("get", "resting")["status"], "not_found")
        for moment, count in moments:  # They are from before the fold, during it and after it.
            self.assertEqual(self.command("import", follower.path, "--at", moment, "--undo", follower.new_folder()).status, 0)
            for node in range(3):
                self.assertEqual([self.do("add", key, node)["count"] - node - 1 for key in ("busy", "resting")], [count, 12])


class ManyCounters(Case):
    """Each start of the node adds a share to every counter of the key."""
    COUNTERS = 9000

    def add_to_all(self):
        changes = [cartwheel.Change.add(field="article%d" % number) for number in range(self.COUNTERS)]
        with cartwheel.Client(self.nodes[0].client_endpoint, timeout=60) as client:
            return set(client.write("views", changes).counts.values())

    def test_a_key_that_restarts_have_filled_counts_again(self):
        """If the last release is built, it fills the key. No write tells this version that the key wants a fold."""
        self.begin(1, n=1, r=1, w=1, settings={"delete/grace": 1, "request/timeout": 20000})
        node, starts = self.nodes[0], 7

        def restart(program):
            self.nodes.stop()
            node.program = program
            self.nodes.start()
        for start in range(1, starts + 1):
            restart(releases.LAST or harness.program())
            self.assertEqual(self.add_to_all(), {start})
        restart(harness.program())
        wait_for(lambda: self.flags("views") == [FOLD] * self.COUNTERS, "one share for each counter", FOLDED_SECONDS, 2)
        self.assertEqual(self.add_to_all(), {starts + 1})


def share(actor, counter, amount):
    return [[actor, counter], struct.pack(">QQ", actor, 1), 10 * actor + counter, SHARE, struct.pack(">q", amount)]


def fold(actor, flags, *parts):
    amount = sum(struct.unpack_from(">q", part[4])[0] for part in parts)
    value = struct.pack(">qQ", amount, 0) + b"".join(struct.pack(">QQ", *part[0]) for part in parts)
    return [[actor, 1], parts[0][1] if flags == FOLD else b"", parts[-1][2] + 1, flags, value]


class Import(Case):
    def test_each_add_counts_once(self):
        """Any state of one count's history is in the file, and any in the cluster. That may have deleted it, or purged contexts."""
        one, two, three = share(1, 1, 1), share(2, 2, 110), share(4, 1, 1000)
        first = fold(3, FOLD, one, two)
        history = [[one, share(2, 1, 10)], [one, two], [one, two, fold(3, PLAN, one, two), three], [first, three],
                   [fold(5, FOLD, first, three), share(6, 1, 10000)]]
        sums = 11, 111, 1111, 1111, 11111
        cases = {"%s/%d/%d" % case: case for case in itertools.product(("whole", "purged", "deleted"), range(5), range(5))}

        def fill(side):
            for key, case in cases.items():
                age = case[side]
                seen = dict(version[0] for state in history[age if case[0] == "purged" else 0:age + 1] for version in state)
                self.do("restore", key, object=msgpack.packb([[sorted(seen.items()), []], history[age]]))
        shape = {"n": 1, "r": 1, "w": 1, "durability": "none", "settings": {"delete/grace": 10**9}}
        self.begin(1, **shape)
        fill(1)
        file = os.path.join(self.files, "all")
        self.assertEqual(self.command("export", file).status, 0)
        self.begin(1, **shape)
        fill(2)
        for key, (how, filed, present) in cases.items():
            named = how == "purged" and filed > max(present, 2)
            wanted = sums[present if named else max(filed, present)]
            if how == "deleted":
                self.do("delete", key, context=self.do("get", key)["context"])
                wanted = sums[filed] + self.do("add", key, amount=100000)["count"]
            for _ in range(2):
                ran = self.command("import", file, key)
                self.assertEqual((ran.status, self.do("get", key)["count"]), (INCOMPLETE if named else 0, wanted), (key, ran))


if __name__ == "__main__":
    harness.main()
