#!/usr/bin/python3
# tier: short
"""test_shortcuts.py - writes with `replace` and gets with `only`, in the protocol and from `cartwheel redis`."""
import os

import harness
from harness import wait_for
from key_changes import Case, change
from redis_gateway import LOOSE, RedisGateway, TappedGateway

SET = {"replace": True, "changes": [change("delete"), change("put", value=b"5")], "persist": True}


class Shortcuts(Case):
    shape = {"number": 3, "engine": "memory"}

    def test_only(self):
        key = self.new_key()
        self.assertEqual(self.ask("get", key, only=[])["status"], "not_found")
        self.ask("write", key, ttl=900, changes=[change("put", name, value=b"v") for name in (b"", b"a", b"ab", b"b")])
        self.ask("put", key, field=b"ab", value=b"sibling")
        for name in b"ac", b"ad":
            self.ask("add", key, field=name)
        self.ask("delete", key, field=b"ad", context=self.seen(key))
        got = self.ask("get", key, only=[b"a", b"absent", b"a"], prefixes=[b"a", b"z"], times=True)
        self.assertEqual(([one["name"] for one in got["fields"]], got["values"], got["has_value"], got["omitted"]),
                         ([b"a"], [], True, [3, 2, 0]))
        self.assertIn("ends", got)
        self.assertEqual(self.ask("get", key, only=[b""])["values"], [b"v"])
        self.ask("delete", key, context=got["context"])
        self.assertEqual(self.shown(key), ({}, {}))

    def test_refusals(self):
        for op, fields, name in (("get", {"only": [], "whole": True}, "only"), ("get", {"only": [1]}, "only"),
                                 ("get", {"prefixes": []}, "prefixes"), ("get", {"limit": 1}, "limit"),
                                 ("write", {**SET, "persist": False, "keep_ttl": True}, "replace"),
                                 ("write", {**SET, "changes": [change("add")]}, "replace")):
            reply = self.client.op(op, key=b"refused", **fields)
            self.assertEqual((reply["status"], reply["message"].split(":")[0]), ("bad_request", name))
        self.assertTrue(self.ask("write", self.new_key(), w=1, **SET)["replaced"], "its read does not depend on w")
        late = {"timeout": 20000, "until": self.client.op("ping")["clock"] + 19000}
        self.assertEqual(self.client.op("write", key=b"refused", **late, **SET)["status"], "changed")
        self.assertEqual(self.shown(b"refused", r=3), ({}, {}))

    def test_a_resend_outlasts_the_lease_of_the_first_try(self):
        before = self.client.op("ping")["clock"]
        reply = self.ask("write", self.new_key(), again=True, put_id=os.urandom(16), **SET)
        self.assertTrue(reply["replaced"])
        self.assertGreaterEqual(reply["clock"], before + 200)

    def test_a_read_shows_whether_a_resend_has_missed_anything(self):
        key = self.new_key()
        floor = self.ask("write", key, again=True, put_id=os.urandom(16), **{**SET, "persist": False, "ttl": 900})["context"]
        self.assertTrue(self.ask("get", key, only=[], floor=floor)["covered"])
        self.ask("add", key)
        self.assertNotIn("covered", self.ask("get", key, only=[], floor=floor))

    def test_a_resent_set_makes_no_second_write(self):
        """A delete would remove only one of two put_ids."""
        ask = TappedGateway(self, self.cluster[0], *LOOSE)
        ask.added = {"write": {"again": True}}

        def is_blind():
            self.assertEqual(ask("SET %s 1 EX 900" % os.urandom(8).hex()), b"OK")
            return "replace" in ask.requests[0]

        wait_for(is_blind, "a SET without a read")
        self.assertEqual([request["op"] for request in ask.requests], ["write"])

    def test_a_late_set_removes_older_data_and_undoes_no_later_command(self):
        ask, other = TappedGateway(self, self.cluster[0], *LOOSE), RedisGateway(self, [self.cluster[1]]).connect()

        def is_blind(key, later):
            def overtake(request):
                if request["op"] == "get" and ask.added:
                    ask.added = {}
                    other(*later)

            other("HSET", key, "old", 1)
            # The first write stands for a resend whose lease has ended, so it replaces nothing.
            ask.added = {"write": {"again": True, "timeout": 20000, "until": self.client.op("ping")["clock"] + 19000}}
            ask.answers = overtake
            self.assertEqual(ask("SET %s new" % key), b"OK")
            return "replace" in ask.requests[0]

        for name, words, value, expires in (("EXPIRE", [900], b"new", True), ("SET", ["paid"], b"paid", False)):
            key = "late-" + name
            wait_for(lambda: other("DEL", key) >= 0 and is_blind(key, [name, key, *words]), "a SET without a read")
            self.assertEqual([request["op"] for request in ask.requests], ["write", "get", "write"])
            self.assertEqual(ask.requests[0]["put_id"], ask.requests[2]["put_id"])
            self.assertEqual((other("GET", key), other("TTL", key) > 0), (value, expires))
            self.assertEqual(self.ask("get", key, fields=True, r=3)["fields"], [])

    def test_a_set_removes_what_its_home_has_missed(self):
        cluster = self.new_cluster(3, durability="none")
        cluster.start()
        home, other = cluster[0], RedisGateway(self, [cluster[1]]).connect()
        for node in cluster.nodes[1:]:
            self.client_of(node).op("background", work="all", state="pause")
        cluster.stop([home])
        cluster.wait_down(home)
        other.pipeline([["INCR", "count"], ["HSET", "hash", "a", 1]])
        home.start()
        cluster.wait_ready()
        for key in "count", "hash":
            self.assertEqual(TappedGateway(self, home, *LOOSE)("SET %s 5" % key), b"OK")
            self.assertEqual(other("GET", key), b"5")
            self.assertEqual(self.client_of(home).op("get", key=key, fields=True, r=3)["fields"], [])

    def test_commands_fetch_nothing_else(self):
        ask = TappedGateway(self, self.cluster[0], "--relaxed", "s")

        def ops(command):
            ask(command)
            return [request["op"] for request in ask.requests]

        wait_for(lambda: ops("SET s other EX 900") == ["write"], "a SET without a read")
        self.assertEqual(ops("EXPIRE s 800"), ["expire"])
        ask("HSET h a 1 other other")
        ask("SADD m a other")
        for command, reply in (("TYPE s", b"string"), ("SET t other", b"OK"), ("SET t 1", b"OK"),
                               ("TYPE h", b"hash"), ("TYPE m", b"set"), ("EXISTS s h m", 3),
                               ("TTL h", -1), ("PERSIST s", 1), ("SET s 1 NX", None), ("EXPIRE none 9", 0),
                               ("HGET h a", b"1"), ("HSET h a 2 b 2", 1), ("HINCRBY h a 1", 3), ("HDEL h a b", 2),
                               ("HLEN h", 1), ("SADD m a b", 1), ("SISMEMBER m b", 1), ("SREM m a b", 2), ("SCARD m", 1),
                               ("DEL s h m", 3), ("EXISTS s h m", 0)):
            self.assertEqual(ask(command), reply, command)
            self.assertNotIn(b"other", ask.replies, command)

    def test_lazy_renewals(self):
        gateway = RedisGateway(self, self.cluster.nodes, "--lazy-renewal", "lazy:*")
        wire = gateway.connect()
        wire("PING")  # It waits for the cluster's settings.
        self.assertEqual(wire("CONFIG", "GET", "lazy-renewal"), [b"lazy-renewal", b"lazy:*"])

        def spares(key, *command):
            before = wire("PEXPIRETIME", key), gateway.figure("spared_renewals")
            self.assertEqual(wire(*command or ("EXPIRE", key, 90100)), 1)
            spared = gateway.figure("spared_renewals") - before[1]
            return spared, wire("PEXPIRETIME", key) == before[0]

        for verb, *rest in ("SET", "v"), ("HSET", "a", 1, "b", 2), ("SADD", "m"), ("ZADD", 1, "m"):
            wire(verb, "lazy:" + verb, *rest)
            wire("EXPIRE", "lazy:" + verb, 90000)
            self.assertEqual(spares("lazy:" + verb), (1, True), verb)
        self.assertEqual(spares("lazy:SET", "EVAL", "return redis.call('EXPIRE', KEYS[1], 90100)", 1, "lazy:SET"), (0, False))
        self.ask("write", b"lazy:HSET", w=3, changes=[change("put", b"c", value=b"v", ttl=900)])
        self.assertEqual(spares("lazy:HSET"), (0, False))
        self.ask("write", b"lazy:own", w=3, changes=[change("put", b"c", value=b"v", ttl=90000)])
        self.assertEqual(spares("lazy:own")[0], 0)

    def count_many(self, key):
        self.ask("write", key, w=3, changes=[change("add", b"f%d" % i) for i in range(200)])

    def test_only_a_delete_of_the_key_carries_all_counters(self):
        """Without their shares, a concurrent increment would bring back the sums of the other fields."""
        ask = TappedGateway(self, self.cluster[0], "--relaxed", "relaxed*")
        for key in "counters", "relaxed-counters":
            for command in "DEL %s", "PEXPIRE %s 0":
                self.count_many(key)
                for other, reply in ("HINCRBY %s f7 1", 2), ("HSET %s f8 5", 0), ("HDEL %s f9", 1), ("HGET %s f7", b"2"):
                    self.assertEqual(ask(other % key), reply)
                    self.assertNotIn(b"f199", ask.replies, other)
                self.assertEqual(ask(command % key), 1)
                self.assertIn(b"f199", ask.requests[-1]["context"], command)
            self.count_many(key)
            self.assertEqual(ask("HINCRBY %s f7 1" % key), 2)
            self.assertEqual(ask("SET %s text" % key), b"OK")
            self.assertIn(b"f199", ask.requests[-1]["context"])

    def test_a_floor_carries_no_long_list_of_counters(self):
        """So many names make the write read the whole key."""
        ask = TappedGateway(self, self.cluster[0], "--relaxed", "*")
        self.count_many("floor")
        self.assertEqual(ask("HDEL floor f1" + " absent" * 1024), 1)
        self.assertIn(b"f199", ask.requests[-1]["context"])
        self.assertEqual(ask("HGET floor f7"), b"1")
        self.assertNotIn(b"f199", ask.requests[0]["floor"])
        self.assertEqual(ask("SET floor text"), b"OK")
        self.assertIn(b"f199", ask.requests[-1]["context"])


if __name__ == "__main__":
    harness.main()
