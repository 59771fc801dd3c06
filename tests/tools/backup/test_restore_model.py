#!/usr/bin/python3
"""test_restore_model.py - a follower records the random histories of test_import_model.py, and random moments are restored.

The selected keys must show exactly what they showed then, in the same cluster and in another one. A second restore changes nothing, and
the undo brings back what was there. Writes go on over restored keys. A write during an import stays, and the rest of its key is
restored. SEED repeats a run; MOMENTS makes it longer.
"""
import collections
import json
import os
import random

import harness
import test_import_model as imports
from commands import DONE, Ran
from following import Follower, paused_import

MOMENTS = int(os.environ.get("MOMENTS", 4))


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


if __name__ == "__main__":
    harness.main()
