#!/usr/bin/python3
"""test_key_end.py - the end of a key, writes with several changes, and deletes of counts, in the protocol and on real nodes."""
import os
import random
import time

import harness
from harness import wait_for
from key_changes import HOUR, Case, change
from redis_gateway import LOOSE, RedisGateway

PAST = 1  # an end, in ms since 1970


class Rules(Case):
    shape = {"number": 3, "durability": "none"}

    def test_times_and_newest(self):
        key, began = self.new_key(), time.time() * 1000 - 1
        for number in range(6):
            self.on(number % 3).ask("put", key, field="milk", value=b"%d" % number, ttl=HOUR + number, w=3)
            self.assertEqual(self.shown(key, newest=True)[0], {b"milk": [b"%d" % number]})
        got = self.ask("get", key, field="milk", times=True)
        self.assertEqual(len(got["times"]), 6)
        for value, times in zip(got["values"], got["times"]):
            self.assertTrue(began <= times["ends"] - 1000 * (HOUR + int(value)) <= times["written"] <= time.time() * 1000)
        self.assertEqual(got["ends"], max(times["ends"] for times in got["times"]))
        self.assertTrue(self.ask("get", key)["has_fields"])
        self.ask("delete", key, field="milk", context=self.ask("get", key, field="milk", newest=True)["context"])
        self.assertNotIn("has_fields", self.ask("get", key))

    def test_a_renewal_replaces_the_ttl_of_a_value_and_undoes_no_logout(self):
        key = self.new_key()
        context = self.ask("put", key, value=b"anna", ttl=HOUR)["context"]
        self.on(1).ask("expire", key, ttl=3 * HOUR)
        self.assertGreater(self.ask("ttl", key)["ttl_ms"], 2000 * HOUR)
        self.on(2).ask("delete", key, context=context)
        for op, fields in ("expire", {"ttl": HOUR}), ("persist", {}), ("ttl", {}), ("get", {}):
            self.assertEqual(self.ask(op, key, **fields)["status"], "not_found")
        self.ask("put", key, value=b"ben")
        self.assertNotIn("ends", self.ask("ttl", key))

    def test_keep_ttl_makes_no_lasting_value_of_a_key_that_has_gone(self):
        key = self.new_key()
        self.ask("put", key, value=b"anna", ttl=HOUR)
        got = self.ask("get", key, times=True)
        self.ask("delete", key, context=got["context"])
        self.ask("put", key, value=b"ben", context=got["context"], keep_ttl=True)
        self.assertEqual(self.ask("ttl", key)["ends"], got["ends"])

    def test_fields_that_a_put_has_not_seen_keep_the_end(self):
        key, put_id = self.new_key(), os.urandom(16)
        for name in "ab":
            self.ask("put", key, field=name, keep_ttl=True, put_id=put_id, w=3)
        context = self.ask("write", key, changes=[change("put", value=b"x")], ttl=HOUR, w=3)["context"]
        self.ask("put", key, value=b"y", context=context)
        for name in "ab":
            self.assertIn("ends", self.ask("ttl", key, field=name))

    def test_a_delete_removes_the_adds_that_it_read(self):
        key = self.new_key()
        for turn in range(12):
            for index in range(3):
                self.on(index).ask("add", key, field="f%d" % turn, amount=1000, w=3)
            context = self.seen(key)
            for index in range(3):
                self.on(index).ask("add", key, field="f%d" % turn, w=3)
            for index in turn % 3, 0:
                self.on(index).ask("delete", key, context=context, w=3)
            self.assertEqual(self.shown(key)[1], {b"f%d" % turn: 3})
        self.assertLessEqual(self.versions(key), 12, "marks of removed fields stay")

    def test_a_write_beside_a_delete_keeps_the_end_that_it_saw(self):
        for key, one in (b"failures", change("add")), (b"basket", change("put", "tea")):
            self.ask("add", key, amount=3, ttl=HOUR, w=3)
            ends, seen = self.ask("ttl", key)["ends"], self.seen(key)
            self.ask("delete", key, context=seen, w=3)
            self.ask("write", key, changes=[one], context=seen, w=3)
            self.ask("add", key, w=3)
            self.assertEqual(self.ask("ttl", key).get("ends"), ends)
            self.ask("persist", key, w=3)
            self.assertNotIn("ends", self.ask("ttl", key))

    def test_an_add_that_repeats_its_end_undoes_no_renewal(self):
        self.ask("add", b"hits", ttl=HOUR, w=3)
        ends, seen = self.ask("ttl", b"hits")["ends"], self.seen(b"hits")
        self.ask("persist", b"hits", w=3)
        self.assertEqual(self.ask("write", b"hits", changes=[change("add")], ends=ends, context=seen, w=3)["counts"], [2])
        self.assertNotIn("ends", self.ask("ttl", b"hits"))

    def test_a_delete_of_the_end_brings_nothing_back(self):
        self.ask("put", b"ended", field="old", w=3)
        written = self.ask("write", b"ended", changes=[change("put", "new")], ends=PAST, w=3)
        self.ask("delete", b"ended", context=written["context"], w=3)
        self.assertEqual(self.shown(b"ended"), ({}, {}))

    def test_a_busy_key_holds_two_lifetimes(self):
        for _ in range(20):
            self.assertEqual(self.ask("add", b"limit", w=3)["count"], 1)
            self.ask("expire", b"limit", ends=PAST, w=3)
        self.assertLessEqual(self.versions(b"limit"), 7)  # two shares, two ends, and a mark for each node

    def test_a_repeated_write_is_made_once(self):
        key = self.new_key()
        write = {"changes": [change("add", "b", amount=5), change("put", value=b"x"), change("add", "a")], "ttl": HOUR,
                 "ticket": self.ask("add", key, amount=0)["ticket"]}
        for index in range(3):
            self.assertEqual(self.on(index).ask("write", key, w=3, **write)["counts"], [5, 1])
        write = {"changes": [change("put", "c", value=b"y")], "put_id": os.urandom(16)}
        for index in range(3):
            context = self.on(index).ask("write", key, w=3, **write)["context"]
        self.assertEqual(self.versions(key), 5)
        self.ask("write", key, changes=[change("delete", name) for name in "abc"], context=context)
        self.assertEqual(self.shown(key), ({b"": [b"x"]}, {b"a": 1, b"b": 5}))

    def test_limits_refuse_the_whole_write_and_ignore_ended_fields(self):
        key, members = self.new_key(), [change("put", "m%d" % number, ttl=1) for number in range(10000)]
        reply = self.client.op("write", key=key, timeout=20000, changes=[change("put", "m%d" % number) for number in range(10001)])
        self.assertEqual(reply["status"], "too_large")
        self.assertEqual(self.versions(key), 0)
        self.ask("write", key, changes=members)
        wait_for(lambda: self.ask("ttl", key)["status"] == "not_found", "the members to end")
        self.ask("put", key, field="anna")
        self.assertEqual(self.shown(key)[0], {b"anna": [b""]})

    def test_mistakes_are_refused_by_name(self):
        put = change("put", "a")
        for name, request in [
                ("ttl", {"op": "expire"}), ("ends", {"op": "expire", "ttl": 1, "ends": 1}), ("ends", {"op": "expire", "ends": 2 ** 64 - 1}),
                ("keep_ttl", {"op": "put", "value": b"", "ttl": 1, "keep_ttl": True}), ("times", {"op": "get", "whole": True, "times": True}),
                ("changes", {"changes": []}), ("changes", {"changes": [put, put]}), ("op", {"changes": [change("set")]}),
                ("value", {"changes": [change("put")]}), ("feld", {"changes": [change("delete", feld="a")]}),
                ("ttl", {"changes": [change("add", ttl=1)]}), ("context", {"changes": [change("delete")]}),
                ("ticket", {"changes": [put], "ticket": b"x"}), ("persist", {"changes": [put], "ttl": 1, "persist": True})]:
            self.refused("bad_request", {"op": "write", "key": b"k", **request}, name)


class Model(Case):
    """One client through random nodes sees what one server would show."""

    def check(self, policy):
        cluster = self.new_cluster(3, durability="none", settings={"conflict/policy": policy})
        cluster.start()
        self.clients, rng = [self.client_of(node) for node in cluster.nodes], random.Random(self.draw_seed())
        values, counts, end, later = {}, {}, None, int(time.time() + HOUR) * 1000
        for step in range(int(os.environ.get("STEPS", 400))):
            op = rng.choice(["put", "keep", "add", "delete", "expire", "persist", "write"])
            field, value, ends = rng.choice([b"", b"a", b"b"]), b"%d" % step, rng.choice([PAST, later + step, later + step])
            whole = op == "write" or (op == "delete" and not field)
            context = self.seen(b"k") if step and whole else self.on(0).ask("get", b"k", field=field)["context"]
            changes = {"put": [change("put", field, value=value)], "keep": [change("put", field, value=value)],
                       "add": [change("add", field, amount=step + 1)], "delete": [change("delete", field)]}.get(op, [])
            more, every = {"w": 3, "strict": True}, [b"", b"a", b"b"]
            self.on(rng.randrange(3))
            if op == "write":
                changes = rng.sample([change("put", name, value=value) for name in every] + [change("delete", name) for name in every] +
                                     [change("add", name, amount=step) for name in every], 3)
                more.update(rng.choice([{}, {"ends": ends}, {"persist": True}, {"keep_ttl": True}]), changes=changes, context=context)
            elif op in ("expire", "add"):
                more.update({"ends": ends} if op == "expire" or step % 2 else {})
            elif changes:
                more.update({"keep_ttl": True} if op == "keep" else {}, context=context)
            reply = self.ask(key=b"k", **{"op": op, **(changes[0] if len(changes) == 1 else {}), **more})
            self.assertEqual(reply["status"] == "ok", bool(changes or values or counts))
            if op == "persist" or "persist" in more or (op == "put" and not field and not any({**values, **counts})):
                end = None
            for one in sorted(changes, key=lambda one: ["delete", "put", "add"].index(one["op"])):
                name = one.get("field", b"")
                if one == change("delete"):
                    values, counts, end = {}, {}, end if "keep_ttl" in more else None
                elif one["op"] == "add":
                    counts[name] = counts.get(name, 0) + one["amount"]
                else:
                    values.pop(name, None)
                    counts.pop(name, None)
                    values.update({name: [value]} if one["op"] == "put" else {})
            end = more.get("ends", end)
            if end == PAST or not (values or counts):
                values, counts, end = {}, {}, None
            self.on(rng.randrange(3))
            self.assertEqual((*self.shown(b"k"), self.ask("ttl", b"k").get("ends")), (values, counts, end), (step, op, changes, more))

    def test_siblings(self):
        self.check("siblings")

    def test_last_write_wins(self):
        self.check("last-write-wins")


class Failures(Case):
    def test_a_lone_owner_begins_a_new_key(self):
        cluster = self.new_cluster(3, durability="batch")
        cluster.start()
        self.client = self.client_of(cluster[0])
        self.ask("write", b"k", changes=[change("put", "old"), change("add", amount=1000)], ends=PAST, w=3)
        cluster[0].restart()
        cluster.wait_ready()
        cluster.kill(cluster.nodes[1:])
        for node in cluster.nodes[1:]:
            cluster.wait_down(node)
        self.refused("unavailable", {"op": "expire", "key": b"other", "ttl": 1, "w": 1, "timeout": 10000})
        self.ask("put", b"k", field="new", w=1)
        context = self.ask("get", b"k", r=1)["context"]
        self.assertEqual(self.ask("write", b"k", changes=[change("add")], context=context, w=1)["counts"], [1])
        self.assertEqual(self.shown(b"k", r=1), ({b"new": [b""]}, {b"": 1}))

    def only(self, cluster, index):
        """Leaves this node alone with what it has."""
        cluster.kill(cluster.live())
        cluster[index].start()
        self.client = self.client_of(cluster[index])
        wait_for(lambda: self.client.op("get", key=b"any", r=1)["status"] == "not_found", "the node to serve", 60)

    def test_an_end_that_a_writer_has_missed_takes_nothing(self):
        """Two nodes run in turns. The second writes to keys that it finds ended, or deletes a key whose end it has missed."""
        cluster = self.new_cluster(2, n=2, r=1, w=1, durability="batch").start()
        self.client = self.client_of(cluster[0])
        for key in b"late", b"cart":
            self.ask("write", key, changes=[change("put", "milk"), change("add", amount=500)], ttl=HOUR, w=2)
        self.ask("add", b"hits", amount=500, ttl=HOUR, w=2)
        self.only(cluster, 1)
        self.ask("expire", b"cart", ends=PAST)
        self.ask("put", b"cart", field="tea")
        self.assertEqual(self.ask("add", b"cart")["count"], 1)
        self.ask("write", b"cart", changes=[change("put", "jam")], context=self.seen(b"cart"))
        self.ask("expire", b"late", ttl_ms=1)
        self.ask("expire", b"hits", ends=PAST)
        self.assertEqual(RedisGateway(self, [cluster[1]], *LOOSE).connect()("INCR", "hits"), 1)
        self.only(cluster, 0)
        self.ask("persist", b"cart")
        self.ask("persist", b"hits")
        self.ask("delete", b"late", context=self.seen(b"late"))
        self.ask("put", b"late", value=b"new", context=self.seen(b"late"))
        cluster[1].start()
        cluster.wait_ready()
        self.assertEqual(self.shown(b"cart", r=2), ({b"milk": [b""], b"tea": [b""], b"jam": [b""]}, {b"": 501}))
        self.assertEqual(self.shown(b"hits", r=2), ({}, {b"": 501}))
        self.assertEqual(self.shown(b"late", r=2), ({b"": [b"new"]}, {}))


if __name__ == "__main__":
    harness.main()
