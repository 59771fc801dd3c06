#!/usr/bin/python3
# tier: release
# queue: patient
# sanitized: yes
"""test_import_model.py - imports compared with a model of docs/operate/backups.md.

Two clusters of one node each get random histories: values, fields, counts, ends, renewals, deletes beside adds, and restarts. Each key
has a history of its own. At random moments one of them is exported, or its folder is copied. Any of these files is imported into either
cluster, twice, with any option. At the end the copies of one folder go into an empty cluster in a random order.

Each add to a key has a bit of its own as its amount. So a count says which adds it holds, and the model needs no rule for shares.

SEED repeats a run; STEPS makes it longer. `make broken OF=import` shows that it finds mistakes.
"""
import collections
import itertools
import math
import os
import random
import time

import msgpack

import harness
from commands import DONE, Ran
from harness import Node, wait_for
from key_states import DELETED, END, LATEST, MARK, RENEWED, SHARE, Shown, State, end_of, end_time, live, numbers, read_state, shares, shown

KEYS = [b"%s/%d" % (kind, number) for kind in (b"a", b"b") for number in range(40)]
STEPS = int(os.environ.get("STEPS", 14))
FIELDS = b"", b"", b"f", b"g"
VALUES = b"x", b"y", b""
TTLS = None, None, 36000, 72000  # These and the expiry times of keys outlast a long run.
WRITES = "set", "set", "set", "put", "add", "add", "delete", "delete all"


def newest(versions, flag):
    return max((one for one in versions if one.flags & flag), key=lambda one: (one.hlc, one.dot), default=None)


def running(versions):
    """The newest end, if a client has set it and it has not passed."""
    end = newest(versions, END)
    return end if end and end.hlc > 1 and numbers(end.value)[0] > time.time() * 1000 else None


def key_end(versions):
    end = running(versions)
    return end_time(numbers(end.value)[0]) if end else max(live(versions).values(), default=None)


def settled(side, other):
    """What has ended counts as deleted, unless the other side has renewed it."""
    now, end, rival, others = time.time() * 1000, running(side.versions), running(other.versions), live(other.versions)
    both = {one.dot: one for one in joined(side, other) if not one.flags & DELETED or one.flags & END}
    renews = rival and not side.has_seen(rival.dot, None) and any(side.has_seen(one.dot, one.field) for one in others)
    left = []
    for one in side.versions:
        if one.flags & END:
            if end and numbers(one.value)[0] > now and (not side.is_empty() or other.has_seen(one.dot, None)):
                left.append(one._replace(note=0))
        elif one.flags & DELETED:
            left.append(one)
        elif (its := end_of(one, side.versions)) > now:
            left.append(one._replace(note=0 if end or its == math.inf else its))
        elif one.dot in both and end_of(both[one.dot], both.values()) > now and (renews or any(one.dot == its.dot for its in others)):
            left.append(one._replace(note=0))
        elif one.flags & LATEST:
            left.append(one._replace(flags=LATEST | DELETED | RENEWED))
    return State(side.context, left)


def joined(first, second):
    """The versions that neither side has replaced, also as twins. Under last-write-wins, of the key's own only the newest."""
    left = [one for side, other in ((first, second), (second, first)) for one in side.versions
            if not other.has_replaced(one.dot, None if one.flags & END else one.field) and not other.has_removed_twin(one)]
    left = {one.dot: one for one in sorted(left, key=lambda one: (one.flags, one.note))}.values()  # the last form of each
    return [one for one in left if not one.flags & LATEST or one is newest(left, LATEST)]


def merged(cluster, file):
    def is_spent(version):
        """A version that only gave a value its later end goes with the version that its put_id names."""
        named, flags = numbers(version.put_id), version.flags & ~RENEWED
        if flags == LATEST:
            return named and file.has_replaced(named, b"") and (b"", version.value) not in shown(file.versions, math.inf).values
        return (not flags and not file.has_seen(version.dot, version.field) and
                any(file.has_replaced(named, one.field) or is_spent(one) for one in cluster.versions if one.dot == named))
    return joined(State(cluster.context, [one for one in cluster.versions if not is_spent(one)]), file)


def promised_end(cluster, file, left, revive):
    """The key's end after an import."""
    def is_unknown(version):
        extends = version.put_id and not version.flags & SHARE and cluster.has_seen(numbers(version.put_id), version.field)
        return any(shown([version])[:2]) and not extends and not file.has_seen(version.dot, version.field)
    ends, versions = [key_end(side.versions) for side in (cluster, file)], [running(side.versions) for side in (cluster, file)]
    if file.is_empty() or cluster.is_empty():
        return ends[not file.is_empty()]
    end = key_end(left) if key_end(left) in ends else max(ends)
    if any(is_unknown(one) for one in left):
        end = max(end, ends[0])
    return max(end, ends[1]) if revive and all(versions) and versions[1].hlc > versions[0].hlc else end


def promised(cluster, file, revive, latest):
    """What a reader gets after an import."""
    present = settled(cluster, file)
    filed = settled(file, cluster)
    left = merged(present, filed)
    last = promised_end(cluster, file, left, revive)
    before, after = shown(cluster.versions), shown(left, last)
    for (field, value), end in shown(file.versions).values.items():
        taken = latest and not field and any(name[0] == b"" and name[1] != value for name in after.values)
        if (revive or (field, value) in {**before.values, **after.values}) and not taken:
            after.values[field, value] = min(last, max(end, before.values.get((field, value), 0), after.values.get((field, value), 0)))
    for share, bits in shares(() if file.is_empty() else filed.versions):
        stays = any(one.put_id == share.put_id for one, _ in shares(left))
        for adds in [bits] * revive + [bits | held for _, held in shares(present.versions) if held & bits and not stays]:
            after.counts[share.field] = after.counts.get(share.field, 0) | adds
    return after._replace(end=last if after.values or after.counts else math.inf)


def keeps(got, wanted, *sides):
    """Whether a reader gets what was promised. If a side is uneven, a part may keep the earlier end that it had."""
    ends = [(one, end) for side in sides for one, end in live(side.versions).items()] * any(side.is_uneven() for side in sides)
    return (got.values.keys() == wanted.values.keys() and got.counts == wanted.counts and got.end in (wanted.end, *(end for _, end in ends)) and
            all(its in (wanted.values[name], *(min(end, one.ends or end) for one, end in ends if (one.field, one.value) == name))
                for name, its in got.values.items()))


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
                    (*one[:4], record["ends_and_marks"][one[4]] if one[3] & (END | MARK) else
                     b"" if one[3] & DELETED else record["values"][one[4]], *one[5:]) for one in record["versions"]])
    return states


class Histories(harness.Case):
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
        return {key: read_state(reply) for key, reply in self.get_all(node, whole=True).items()}

    def read(self, node):
        """What a client gets of each key, with the ends that the versions have."""
        states, found = self.states(node), {}
        for key, reply in self.get_all(node, fields=True).items():
            fields, (ends, _, end) = [{**reply, "name": b""}, *reply["fields"]], shown(states[key].versions)
            found[key] = Shown({(one["name"], value): ends[one["name"], value] for one in fields for value in one["values"]},
                               {one["name"]: one["count"] for one in fields if "count" in one}, end)
        return found

    def add(self, node, key, field):
        if self.adds[key] < 50:
            self.ask(node, "add", key, field=field, amount=1 << self.adds[key])
            self.adds[key] += 1

    def write(self, node, key, ttls):
        field = self.random.choice(FIELDS) or None
        kind = self.random.choice(WRITES + ((), ("add", "reset", "reset"), ("expire", "expire", "end", "persist", "reset"))[key[-1] % 3])
        if kind == "add":
            self.add(node, key, field)
        elif kind == "reset":  # with a context that may be older than an export
            context = self.contexts.pop((node, key, field), None)
            self.add(node, key, field)
            self.contexts[node, key, field] = self.ask(node, "get", key, field=field)["context"]
            self.add(node, key, field)
            self.ask(node, "delete", key, field=field, context=self.random.choice([context, context, None]) or self.contexts[node, key, field])
            self.contexts[node, key, field] = self.ask(node, "get", key, field=field)["context"]
        elif kind in ("expire", "end"):
            self.ask(node, "expire", key, ends=int(time.time() * 1000) + (-1000 if kind == "end" else self.random.randrange(2, 9) * 10 ** 7))
        elif kind == "persist":
            self.ask(node, "persist", key)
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


class Model(Histories):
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
                if not keeps(got, wanted[key], before[key], file.get(key, State())):
                    self.fail("against the model: %s after the %s import, revive=%s\ncluster %s\nfile    %s\ngot     %s\nwanted  %s" % (
                        key, turn, revive, vars(before[key]), vars(file.get(key, State())), got, wanted[key]))
        self.assertIn(": 0 new values, ", ran.err, "against the model: the second import has written")

    def check_copies(self, node):
        """In any order, they make what was last."""
        self.save(node, True)
        copies, empty = [path for path, copied, source in self.files if copied and source is node], self.new_node()
        self.random.shuffle(copies)
        for path in copies:
            self.check_import(empty, path, True)
        last, restored = self.read(node), self.read(empty)
        for key in KEYS:
            got, wanted = ((one[key].values.keys(), *one[key][1:]) for one in (restored, last))
            if got != wanted:
                self.fail("against the model: %s after these copies\n%s\ngot     %s\nwanted  %s" % (
                    key, "\n".join("%s %s" % (path, vars(read_file(path).get(key, State()))) for path in copies), got, wanted))

    def check(self, policy):
        self.policy, self.random = policy, random.Random(self.draw_seed())
        self.files, self.adds, self.contexts = [], collections.Counter(), {}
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
        for op, fields in ("put", {"value": b"x"}), ("put", {"value": b"x", "ttl": 36000}), ("delete", {}):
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

    def test_a_merge_leaves_out_an_extension_whose_twin_the_cluster_has_deleted(self):
        self.policy, self.files = "siblings", []
        source, other, key = self.new_node(), self.new_node(), KEYS[0]
        for ttl in None, 36000:
            self.ask(source, "put", key, context=self.ask(source, "get", key)["context"], value=b"x", ttl=ttl)
            self.save(source, False)
        for node, index in (other, 1), (other, 0), (source, 0):  # each cluster extends the second version
            self.check_import(node, self.files[index][0], False)
        self.save(other, False)
        self.ask(source, "delete", key, context=self.ask(source, "get", key)["context"])
        self.check_import(source, self.files[-1][0], False, ("--merge",))
        self.assertEqual(self.ask(source, "get", key)["values"], [])

    def test_siblings(self):
        self.check("siblings")

    def test_last_write_wins(self):
        self.check("last-write-wins")


if __name__ == "__main__":
    harness.main()
