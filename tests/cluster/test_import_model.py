#!/usr/bin/python3
"""test_import_model.py - imports compared with a model of docs/operations.md (Backups) and docs/protocol.md (The export file).

Two clusters of one node each get random histories: values, fields, counts, ends, deletes and restarts. Each key has a history of its
own. At random moments one of them is exported, or its folder is copied. Any of these files is imported into either cluster, twice, with
any option. At the end the copies of one folder go into an empty cluster in a random order.

Each add to a key has a bit of its own as its amount. So a count says which adds it holds, and the model needs no rule for shares.

SEED repeats a run; STEPS makes it longer. `make broken-import` shows that it finds mistakes.
"""
import collections
import itertools
import math
import os
import random
import time

import msgpack

import harness
from harness import Node, wait_for
from test_cli import DONE, Ran

KEYS = [b"%s/%d" % (kind, number) for kind in (b"a", b"b") for number in range(40)]
STEPS = int(os.environ.get("STEPS", 14))
FIELDS = b"", b"", b"f", b"g"
VALUES = b"x", b"y", b""
TTLS = None, None, 3600, 7200
LATEST, DELETED, SHARE = 1, 2, 8

Version = collections.namedtuple("Version", "dot put_id hlc flags value ends field", defaults=(0, b""))
Shown = collections.namedtuple("Shown", "values counts")  # {(field, value): end} and {field: count}


class State:
    """The versions of a key in a cluster or a file, and the context of all that it has seen."""

    def __init__(self, context=((), ()), versions=()):
        self.context = context
        self.versions = [Version(*version) for version in versions]

    def has_replaced(self, dot, field):
        scopes = [scope[1:] for scope in (self.context[2] if len(self.context) > 2 else ()) if scope[0] == field]
        seen = any(dict(vector).get(dot[0], 0) >= dot[1] and dot not in excepted for vector, excepted in [self.context[:2], *scopes])
        return seen and all(version.dot != dot for version in self.versions)


def bits(share):
    return int.from_bytes(share.value, "big")


def shown(versions):
    """What a reader gets. Equal values last until the later end, and each add counts once."""
    values, counts, now = {}, {}, time.time() * 1000
    for version in versions:
        name, end = (version.field, version.value), version.ends or math.inf
        if version.flags & SHARE:
            counts[version.field] = counts.get(version.field, 0) | bits(version)
        elif not version.flags & DELETED and end > now:
            values[name] = max(end, values.get(name, 0))
    return Shown(values, counts)


def merged(cluster, file):
    """The versions that neither side has replaced. Under last-write-wins, of the key's own only the newest."""
    def is_spent(version):
        """A version that only gave a value its later end goes with the version that its put_id names."""
        named = int.from_bytes(version.put_id[:8], "big"), int.from_bytes(version.put_id[8:], "big")
        if version.flags == LATEST:
            return version.put_id and file.has_replaced(named, b"") and (b"", version.value) not in shown(file.versions).values
        return (not version.flags and version not in file.versions and
                any(file.has_replaced(named, one.field) or is_spent(one) for one in cluster.versions if one.dot == named))
    left = [one for one in cluster.versions if not file.has_replaced(one.dot, one.field) and not is_spent(one)]
    left += [one for one in file.versions if not cluster.has_replaced(one.dot, one.field) and one not in cluster.versions]
    newest = max((one for one in left if one.flags & LATEST), key=lambda one: (one.hlc, one.dot), default=None)
    return [one for one in left if not one.flags & LATEST or one is newest]


def promised(cluster, file, revive, latest):
    """What a reader gets after an import."""
    left = merged(cluster, file)
    before, after = shown(cluster.versions), shown(left)
    for (field, value), end in shown(file.versions).values.items():
        taken = latest and not field and any(name[0] == b"" and name[1] != value for name in after.values)
        if (revive or (field, value) in {**before.values, **after.values}) and not taken:
            after.values[field, value] = max(end, before.values.get((field, value), 0), after.values.get((field, value), 0))
    for share in file.versions:
        if share.flags & SHARE:
            common, stays = ([bits(one) for one in side if one.flags & SHARE and bits(one) & bits(share)] for side in (cluster.versions, left))
            if revive or (common and not stays):
                after.counts[share.field] = after.counts.get(share.field, 0) | max(bits(share), *([] if stays else common), 0)
    return after


def read_file(path):
    """The states in an export, by key."""
    states = {}
    with open(path, "rb") as file:
        for body in list(msgpack.Unpacker(file))[::2]:
            record = msgpack.unpackb(body, use_list=False)
            for erased in record.get("erased", ()):
                states[erased["key"]] = State(erased["context"], erased["versions"])
            if "key" in record:
                states[record["key"]] = State(record["context"], [
                    (*one[:4], b"" if one[3] & DELETED else record["values"][one[4]], *one[5:]) for one in record["versions"]])
    return states


class Model(harness.Case):
    options = None

    def new_node(self):
        node = Node(durability="none", partitions=2, settings={"conflict/policy": self.policy})
        self.addCleanup(node.close)
        return node

    def ask(self, node, op, key, **fields):
        reply = node.client.op(op, key=key, timeout=20000, **{name: value for name, value in fields.items() if value is not None})
        self.assertIn(reply["status"], harness.FINE, reply)
        return reply

    def get_all(self, node, **fields):
        for key in KEYS:
            node.client.send({"op": "get", "key": key, "id": key, "timeout": 20000, **fields})
        replies = {reply["id"]: reply for reply in [node.client.receive() for _ in KEYS]}
        self.assertLessEqual({reply["status"] for reply in replies.values()}, set(harness.FINE))
        return replies

    def states(self, node):
        return {key: State(*msgpack.unpackb(reply["object"], use_list=False)) for key, reply in self.get_all(node, whole=True).items()}

    def read(self, node):
        """What a client gets of each key, with the ends that the versions have."""
        states, found = self.states(node), {}
        for key, reply in self.get_all(node, fields=True).items():
            fields, ends = [{**reply, "name": b""}, *reply["fields"]], shown(states[key].versions).values
            found[key] = Shown({(one["name"], value): ends[one["name"], value] for one in fields for value in one["values"]},
                               {one["name"]: one["count"] for one in fields if "count" in one})
        return found

    def write(self, node, key, ttls):
        field = self.random.choice(FIELDS) or None
        kind = self.random.choice(["set", "set", "set", "put", "add", "add", "delete", "delete all"])
        if kind == "add" and self.adds[key] < 50:
            self.ask(node, "add", key, field=field, amount=1 << self.adds[key])
            self.adds[key] += 1
        elif kind == "delete all":
            self.ask(node, "delete", key, context=self.ask(node, "get", key, fields=True)["context"])
        elif kind == "delete":
            self.ask(node, "delete", key, field=field, context=self.ask(node, "get", key, field=field)["context"])
        else:
            context = self.ask(node, "get", key, field=field)["context"] if kind == "set" else None
            self.ask(node, "put", key, field=field, value=self.random.choice(VALUES), ttl=self.random.choice(ttls), context=context)

    def live(self, node, brief):
        """Random writes. `brief`: some values last a second, and have ended when it returns."""
        if self.random.random() < 0.15:
            node.restart()
        for key in self.random.choices(KEYS, k=2 * len(KEYS)):
            self.write(node, key, TTLS + (1,) * 2 * brief)
        end = time.time() + 1.01 * brief
        wait_for(lambda: time.time() >= end, "values to end")

    def save(self, node, copied):
        path = os.path.join(node.folder, "file%d" % len(self.files))
        ran = Ran("--node", node.client_endpoint, "--timeout", "20000", *(["backup", path + ".copy"] if copied else ["export", path]))
        self.assertEqual(ran.status, DONE, ran)
        if copied:
            status, _, said = harness.run("--export", path, "--config", node.config, "--set", "node/data=%s.copy" % path)
            self.assertEqual(status, 0, said)
        self.files.append((path, copied, node))

    def check_import(self, node, path, copied, option=(), prefix=""):
        file = read_file(path)
        revive = "--revive" in option or not (copied or "--merge" in option)
        before = self.states(node)
        wanted = {key: promised(before[key], file.get(key, State()) if key.startswith(prefix.encode()) else State(), revive,
                                self.policy != "siblings") for key in KEYS}
        for turn in "first", "second":
            ran = Ran("--node", node.client_endpoint, "--timeout", "20000", "import", *option, *(["--prefix", prefix] * bool(prefix)), path)
            self.assertEqual(ran.status, DONE, ran)
            for key, got in self.read(node).items():
                if got != wanted[key]:
                    self.fail("against the model: %s after the %s import, revive=%s\ncluster %s\nfile    %s\ngot     %s\nwanted  %s" % (
                        key, turn, revive, vars(before[key]), vars(file.get(key, State())), got, wanted[key]))
        self.assertIn(": 0 new values, ", ran.err, "against the model: the second import has written")

    def check_copies(self, node):
        """In any order, they make what was last."""
        self.save(node, True)
        copies, empty = [path for path, copied, source in self.files if copied and source is node], self.new_node()
        for path in self.random.sample(copies, len(copies)):
            self.check_import(empty, path, True)
        last, restored = self.read(node), self.read(empty)
        for key in KEYS:
            self.assertEqual(*((one[key].values.keys(), one[key].counts) for one in (restored, last)), "against the model: %s" % key)

    def check(self, policy):
        self.policy, self.random = policy, random.Random(self.draw_seed())
        self.files, self.adds = [], collections.Counter()
        nodes = [self.new_node(), self.new_node()]
        for step in range(STEPS):
            self.live(nodes[step % 2], brief=step % 7 == 4)
            self.save(nodes[step % 2], copied=self.random.random() < 0.6)
            for _ in range(self.random.randrange(3)):
                self.check_import(self.random.choice(nodes), *self.random.choice(self.files)[:2],
                                  self.random.choice([(), ("--merge",), ("--revive",)]), self.random.choice(["", "", "", "a/"]))
        self.check_copies(nodes[0])

    def test_an_older_copy_leaves_a_value_that_came_back_from_another_cluster(self):
        self.policy, self.files = "siblings", []
        source, other = self.new_node(), self.new_node()
        for op, fields in ("put", {"value": b"x"}), ("put", {"value": b"x", "ttl": 3600}), ("delete", {}):
            for key in KEYS:
                self.ask(source, op, key, context=self.ask(source, "get", key)["context"], **fields)
            self.save(source, True)
        for path, _, _ in self.files[:2]:  # the second version gets the end of the first
            self.check_import(other, path, True)
        self.save(other, True)
        self.check_import(source, self.files.pop()[0], True)
        self.save(source, True)
        empty, orders = self.new_node(), dict(zip(KEYS, itertools.permutations(self.files)))
        for turn, file in itertools.product(range(len(self.files)), self.files):
            keys = [key.decode() for key, order in orders.items() if order[turn] is file]
            self.assertEqual(Ran("--node", empty.client_endpoint, "--timeout", "20000", "import", file[0], *keys).status, DONE)
        self.assertEqual([key for key in orders if self.ask(empty, "get", key)["values"] != [b"x"]], [])

    def test_siblings(self):
        self.check("siblings")

    def test_last_write_wins(self):
        self.check("last-write-wins")


if __name__ == "__main__":
    harness.main()
