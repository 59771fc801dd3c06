#!/usr/bin/python3
# tier: release
# sanitized: yes
"""test_restore_model.py - a follower records the random histories of test_import_model.py, and random moments are restored.

The selected keys must show exactly what they showed then, in the same cluster and in another one. A second restore changes nothing, and
the undo brings back what was there. Writes go on over restored keys. A write during an import stays, and the rest of its key is
restored. SEED repeats a run; MOMENTS makes it longer.

Shops write through a Redis gateway before and during each kind of restore.

Disasters also damage and remove files, lose the folder or the whole site, and ship each folder to one copy. That copy must keep all moments.
"""
import collections
import contextlib
import json
import os
import pathlib
import random
import shutil
import signal

import harness
import test_import_model as imports
from commands import DONE, REFUSED, Ran, start
from following import Follower, flip_bit, paused_import
from real_redis import plain
from redis_gateway import INCREMENT, RedisGateway

MOMENTS = int(os.environ.get("MOMENTS", 4))
imports.VALUES = b"x", b"y" * 200, b""  # Keys with the long one are stored as diffs.


class Restores(imports.Histories):
    def restore(self, node, wanted, *words):
        undo = self.follower.new_folder()
        ran = Ran("--node", node.client_endpoint, "--timeout", "20000", "--json", "import", *words, "--undo", undo)
        self.assertIn(ran.status, (DONE, 1), ran)  # A named key may never have existed.
        for key, got in self.read(node).items():
            if got != wanted[key]:
                self.fail("against the model: %s after import %s\ngot    %s\nwanted %s" % (key, words, got, wanted[key]))
        return undo, sum(json.loads(ran.out)[name] for name in ("create", "replace", "delete"))

    def check_restore(self, node, moment, shown):
        some = self.random.sample(imports.KEYS, 20)
        words, keys = self.random.choice([([], imports.KEYS), (["--prefix", "a/"], imports.KEYS[:40]), (some, some)])
        before = self.read(node)
        arguments = node, {**before, **{key: shown[key] for key in keys}}, self.follower.path, "--at", moment, *words
        undo, changed = self.restore(*arguments)
        self.assertEqual(self.restore(*arguments)[1], 0, "against the model: the second restore has written")
        if self.random.random() < 0.5:
            self.assertEqual(self.restore(node, before, undo, "--at", "end")[1], changed)

    def write_beside(self, node, key, before, shown):
        """Makes one write during an import, and returns the values and counts that the key must have after both."""
        field, kind = self.random.choice(imports.FIELDS), self.random.choice(("set", "put", "delete", "add"))
        if kind == "add":
            self.ask(node, "add", key, field=field or None, amount=1)
            return set(shown.values), {**shown.counts, field: shown.counts.get(field, 0) + 1}
        context = self.ask(node, "get", key, field=field or None)["context"] if kind != "put" else None
        if kind == "delete" and any(name == field for name, _ in before.values):
            self.ask(node, "delete", key, field=field or None, context=context)
        else:
            self.ask(node, "put", key, field=field or None, value=self.random.choice(imports.VALUES), context=context)
        left = self.read(node)[key]
        sides = ((left, True), (shown, False)) if left.values or left.counts else ()
        return ({one for side, written in sides for one in side.values if (one[0] == field) == written},
                {name: count for side, written in sides for name, count in side.counts.items() if (name == field) == written})

    def check_writes(self, node, moment, shown):
        before, wanted = self.read(node), {key: (set(one.values), one.counts) for key, one in shown.items()}
        states = self.states(node)
        with paused_import(node, self.follower, "--at", moment):
            for key in self.random.sample(imports.KEYS, 12):
                wanted[key] = self.write_beside(node, key, before[key], shown[key])
            written = self.states(node)
        for key, got in self.read(node).items():
            self.assertEqual((set(got.values), got.counts), wanted[key],
                             "against the model: %s, with writes during the import\nbefore  %s\nmoment  %s\nwritten %s" % (
                                 key, states[key].versions, shown[key], written[key].versions))

    def check(self, policy):
        self.policy, self.random = policy, random.Random(self.draw_seed())
        self.adds, self.contexts, moments = collections.Counter(), {}, []
        source, other = self.new_node(), self.new_node()
        self.follower = self.enterContext(Follower([source]))
        self.follower.catch_up()
        for step in range(MOMENTS):
            self.live(source, brief=step % 7 == 2)
            self.live(other, brief=False)
            if self.random.random() < 0.3:
                self.follower.kill()
                self.follower.launch()
            moments.append((self.follower.moment(), self.read(source)))
            for node in source, other:
                self.check_restore(node, *self.random.choice(moments))
            self.check_writes(self.random.choice((source, other)), *self.random.choice(moments))

    def test_siblings(self):
        self.check("siblings")

    def test_last_write_wins(self):
        self.check("last-write-wins")


class Shops(imports.Histories):
    """Each key of the backup is a count of 1000, a token or a collection. A story writes it before the restore, or during it."""
    TYPES = {  # how a key is saved, and read
        "counter": ("INCRBY k 1000", "GET k"), "number": ("SET k 1000", "GET k"), "score": ("ZINCRBY k 1000 a", "ZSCORE k a"),
        "fraction": ("ZADD k 0.5 a", "ZSCORE k a"), "stock": ("HSET k a 1000", "HGET k a"), "token": ("SET k old EX 9000", "GET k"),
        "hash": ("HSET k a 1 b 1", "HKEYS k"), "set": ("SADD k a b", "SMEMBERS k")}
    STORIES = [  # the type; the writes; the key's contents if the writes are kept, and if they are undone
        ("counter", "INCR k", "1001", "1000"), ("counter", "SCRIPT;INCR k;SCRIPT", "1003", "1000"), ("number", "DECRBY k 5", "995", "1000"),
        ("number", "MULTI;INCR k;EXPIRE k 9000;EXEC", "1001", "1000"), ("score", "ZINCRBY k 1 a", "1001", "1000"),
        ("fraction", "ZINCRBY k 2 a", "2.5", "0.5"), ("stock", "HINCRBY k a -1", "999", "1000"), ("counter", "INCR k;DEL k", "", "1000"),
        ("token", "SET k new;GETDEL k", "", "old"), ("token", "SET k new", "new", "old"), ("token", "EXPIRE k 9000", "old", "old"),
        ("hash", "HSET k a 2;DEL k", "", "a b"), ("hash", "HSET k c 2;HDEL k c", "a b", "a b"), ("hash", "HSET k a 2;HDEL k a", "b", "a b"),
        ("set", "SADD k a;SREM k a", "b", "a b"), ("set", "SADD k c", "a b c", "a b")]

    def tell(self, wire, key, commands):
        for line in commands.split(";"):
            words = ["EVAL", INCREMENT, 1, key] if line == "SCRIPT" else [key if word == "k" else word for word in line.split()]
            (kind, _), = replies = wire.pipeline([words])
            self.assertNotEqual(kind, "-", replies)
        return plain(replies[0])

    def show(self, wire, time, number):
        reply = self.tell(wire, "%s/%d" % (time, number), self.TYPES[self.STORIES[number][0]][1])
        return (b" ".join(sorted(reply)) if isinstance(reply, list) else reply or b"").decode()

    def play(self, wire, time):
        for number, (_, writes, *_) in enumerate(self.STORIES):
            self.tell(wire, "%s/%d" % (time, number), writes)

    @contextlib.contextmanager
    def held_import(self, node, *words):
        """A restore takes the newest file first. That has a full batch of other keys, so it is stopped before it reads the stories."""
        with start("--node", node.client_endpoint, "--timeout", "20000", "import", self.follower.path, "--at", "end", *words) as process:
            first = process.stderr.readline()
            process.send_signal(signal.SIGSTOP)
            try:
                self.assertRegex(first, b"^the moment is")
                yield
            finally:
                process.send_signal(signal.SIGCONT)
                said = process.communicate()
        self.assertEqual(process.returncode, DONE, said)

    def check(self, node, wire, *words, before):
        """`before` says whether the earlier writes are `kept` or `undone`. Those during the restore are always kept."""
        with self.held_import(node, *words):
            self.play(wire, "during")
        for number, (kind, writes, kept, undone) in enumerate(self.STORIES):
            wanted = {"during": kept, "before": {"kept": kept, "undone": undone, "revived": undone if kept in ("", "b") else kept}[before]}
            found = {time: self.show(wire, time, number) for time in wanted}
            self.assertEqual(found, wanted, "against the model: %s on a %s, and import %s" % (writes, kind, words))

    def open_shop(self):
        node = self.new_node()
        return node, RedisGateway(self, [node]).connect()

    def test_each_kind_of_restore(self):
        self.policy = random.Random(self.draw_seed()).choice(("siblings", "last-write-wins"))
        source, wire = self.open_shop()
        for number, (kind, *_) in enumerate(self.STORIES):
            for time in "before", "during":
                self.tell(wire, "%s/%d" % (time, number), self.TYPES[kind][0])
        self.follower = self.enterContext(Follower([source]))
        self.follower.catch_up()
        wire.pipeline([["SET", "other/%d" % number, "x"] for number in range(2100)])
        self.follower.catch_up()
        self.follower.kill()
        self.check(*self.open_shop(), before="undone")
        for words, before in (["--merge"], "kept"), (["--revive"], "revived"), (["--undo", self.follower.new_folder()], "undone"):
            node, new = self.open_shop()
            self.play(new, "before")
            self.check(node, new, *words, before=before)
        for number, (kind, *_) in enumerate(self.STORIES):  # A mistake in the same cluster, just before the restore.
            self.tell(wire, "during/%d" % number, "DEL k" if kind in ("hash", "set") else self.TYPES[kind][0].replace("1000", "7"))
        self.play(wire, "before")
        with paused_import(source, self.follower, "--at", "end"):
            self.play(wire, "during")
        for number, (kind, writes, kept, undone) in enumerate(self.STORIES):
            found = [self.show(wire, time, number) for time in ("before", "during")]
            self.assertEqual(found, [undone, kept], "against the model: %s on a %s, in the same cluster" % (writes, kind))


class Disasters(imports.Histories):
    restore = Restores.restore

    def ship(self):
        for path in self.follower.files():
            shipped = self.copy / path.name
            if not shipped.exists():
                shutil.copy(path, shipped)
            self.assertTrue(path in self.harmed or shipped.read_bytes() == path.read_bytes(), "against the model: a name is used twice")

    def harm(self, folder, removes):
        """Chooses a file by its size, so that most of them have records. Returns it, and whether its date is lost."""
        files = sorted(folder.glob("[0-9a-f]*"))
        path, = self.random.choices(files, [path.stat().st_size for path in files])
        at, tail = self.random.randrange(path.stat().st_size), path.read_bytes().rfind(b"CWBt")
        if removes:
            path.unlink()
        else:
            flip_bit(path, at)
        return path, removes or at >= tail

    def strike(self, disaster):
        self.follower.kill()
        self.ship()
        old, files = self.follower, self.follower.files()
        if disaster == "site":
            self.source, self.contexts = self.new_node(), {}
            self.follower = self.enterContext(Follower([self.source], start=False))
            if self.random.random() < 0.5:
                old.path.rename(self.follower.path)
                self.harmed = [self.follower.path / path.name for path in self.harmed]
        elif disaster in ("bit", "file"):
            self.harmed.append(self.harm(old.path, disaster == "file")[0])
        else:
            for path in files if disaster == "folder" else files[-3:]:
                path.unlink()
        self.follower.launch()

    def check_damage(self, node, moment, shown):
        """An import from a damaged copy is exact, or refused. A salvage deletes nothing, and a wrong bit costs it one chunk."""
        folder = pathlib.Path(shutil.copytree(self.copy, self.follower.new_folder()))
        _, undated = self.harm(folder, self.random.random() < 0.3)
        words, before = ("--node", node.client_endpoint, "--timeout", "20000", "import", folder, "--at", moment), self.read(node)
        ran = Ran(*words, "--undo", self.follower.new_folder())
        self.assertIn(ran.status, (DONE, REFUSED), ran)
        self.assertEqual(self.read(node), shown if ran.status == DONE else before, "against the model: %s" % (ran,))
        if "--skip-damaged" in ran.err:
            ran = Ran(*words, "--undo", self.follower.new_folder(), "--skip-damaged")
            self.assertTrue(ran.status == DONE or undated, ran)  # That file may be the only one before the time.
            found = self.read(node)
            self.assertEqual([key for key in found if any(before[key][:2]) and not any(found[key][:2])], [], "against the model")
            wrong = [key for key in found if any(shown[key][:2]) and found[key] != shown[key]]
            self.assertTrue(undated or len(wrong) <= 16, "against the model: %s" % wrong)

    def test_the_shipped_copy_keeps_all_moments(self):
        self.policy, self.random = "siblings", random.Random(self.draw_seed())
        self.adds, self.contexts, self.harmed, moments = collections.Counter(), {}, [], []
        self.source, target = self.new_node(), self.new_node()
        self.follower = self.enterContext(Follower([self.source]))
        self.copy = pathlib.Path(self.follower.new_folder())
        self.copy.mkdir()
        disasters = ["site", *self.random.sample(["bit", "file", "folder", "newest"], 4)]
        for step in range(MOMENTS):
            if step > 0:
                self.strike(disasters[(step - 1) % len(disasters)])
            self.live(self.source, brief=False)
            moments.append((self.follower.moment(), self.read(self.source)))
            self.restore(target, moments[-1][1], self.follower.path, "--at", moments[-1][0])
        self.ship()
        self.assertIn("--history ID", Ran("--node", target.client_endpoint, "import", self.copy, "--at", "end", "--dry-run").err)
        for moment, shown in moments:
            self.check_damage(target, moment, shown)
            self.restore(target, shown, self.copy, "--at", moment)


if __name__ == "__main__":
    harness.main()
