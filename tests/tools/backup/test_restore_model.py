#!/usr/bin/python3
"""test_restore_model.py - a follower records the random histories of test_import_model.py, and random moments are restored.

The selected keys must show exactly what they showed then, in the same cluster and in another one. A second restore changes nothing, and
the undo brings back what was there. Writes go on over restored keys. A write during an import stays, and the rest of its key is
restored. SEED repeats a run; MOMENTS makes it longer.

Disasters also damage and remove files, lose the folder or the whole site, and ship each folder to one copy. That copy must keep all moments.
"""
import collections
import json
import os
import pathlib
import random
import shutil

import harness
import test_import_model as imports
from commands import DONE, REFUSED, Ran
from following import Follower, flip_bit, paused_import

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
        """An import from a damaged copy is exact, or refused. A salvage deletes nothing, and a wrong bit costs it one block."""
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
