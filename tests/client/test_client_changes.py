#!/usr/bin/python3
"""test_client_changes.py - ends of keys, writes with several changes, hot keys and restarts, through
the clients for Python and Node.js."""
import os
import select
import time
import unittest

import callers
import harness
from breaker import Proxy
from cluster import ClusterCase
from fakes import FakeNode
from key_changes import HOUR, change

CALL_MS = 30000
HOT = 250
CALLERS = {}


def setUpModule():
    for language, command in callers.commands().items():
        if language != "C":
            CALLERS[language] = callers.Caller(command)
            unittest.addModuleCleanup(CALLERS[language].close)


def each(test):
    """Runs a test with each client, and a new key."""
    def run(self):
        for self.language, self.caller in CALLERS.items():
            self.key = os.urandom(8)
            self.caller.connect([node.client_endpoint for node in self.cluster.nodes], timeout=CALL_MS)
            with self.subTest(self.language):
                test(self)
    return run


class Case(ClusterCase):
    def do(self, call, status="ok", **fields):
        answer = self.caller.call(call, key=self.key, **fields)
        self.assertEqual(answer["status"], status, (call, answer))
        return answer

    def together(self, calls):
        self.assertEqual(self.do("together", calls=[{"key": self.key, **one} for one in calls])["errors"], [])


class OneNode(Case):
    """With more nodes, a busy machine can make twins, which take room and return after a delete."""
    shape = {"number": 1, "durability": "none"}

    def ends_in(self, seconds, **fields):
        self.assertIn(self.do("ttl", **fields)["ttl"], range(seconds - 600, seconds + 2))

    @each
    def test_the_end_of_a_key(self):
        for call, fields in ("expire", {"seconds": HOUR}), ("persist", {}), ("ttl", {}):
            self.do(call, "not_found", **fields)
        self.do("set", value=b"a", ttl=HOUR)
        self.do("set", value=b"b", keep_ttl=True)
        context = self.do("update", value=b"c", keep_ttl=True)["context"]
        self.do("put", value=b"d", context=context, keep_ttl=True)
        self.ends_in(HOUR)
        self.do("expire", seconds=2 * HOUR)
        self.ends_in(2 * HOUR)
        self.do("persist")
        self.do("add_members", names=[b"a", b"b"], ttl=HOUR)
        self.assertIsNone(self.do("ttl")["ttl"])
        self.ends_in(HOUR, field=b"a")
        self.assertEqual(self.do("add", field=b"n", amount=5, ttl=3 * HOUR)["count"], 5)
        self.ends_in(3 * HOUR)

    @each
    def test_times_and_newest(self):
        for value in b"3", b"1", b"2":
            self.do("put", field=b"milk", value=value, ttl=HOUR)
        self.do("get_fields", "conflict")
        self.assertEqual(self.do("get_fields", newest=True)["fields"], {b"milk": [b"2"]})
        got = self.do("get", field=b"milk", newest=True, times=True)
        [times] = got["times"]
        self.assertAlmostEqual(times["written"] / 1000, time.time(), delta=600)
        self.assertEqual((got["values"], got["ends"]), ([b"2"], times["ends"]))
        self.assertIn(times, self.do("get", fields=True, times=True)["times"])
        self.assertTrue(self.do("get", "not_found")["has_fields"])

    @each
    def test_write(self):
        changes = [change("add", b"n", amount=5), change("put", b"a", value=b"1"), change("add")]
        self.do("write", "bad_request", changes=changes, put_id=bytes(16))
        done = self.do("write", changes=changes, ttl=HOUR)
        self.assertEqual((done["count"], done["counts"]), (1, {b"n": 5}))
        self.ends_in(HOUR)
        self.do("write", changes=[change("delete", b"a"), change("put", b"b", value=b"2")],
                context=done["context"], persist=True)
        self.assertEqual((self.do("get_fields")["fields"], self.do("ttl")["ttl"]), ({b"b": [b"2"]}, None))

    @each
    def test_members_are_one_write(self):
        names = [b"\xff%d" % number for number in range(1001)]
        self.do("add_members", names=2 * names[1:])
        self.assertEqual(self.do("remove_members", names=2 * names[:-1])["count"], 999)
        self.assertEqual(self.do("remove_fields", names=names[:5])["count"], 0)
        self.assertEqual(self.do("members")["values"], names[-1:])
        self.assertEqual(self.do("traffic")["requests"], 5)

    @each
    def test_more_than_a_message_or_a_key_holds(self):
        entries = [(b"%d" % number, bytes(1 << 20)) for number in range(4)]
        self.do("write", "too_large", changes=[change("put", name, value=value) for name, value in entries[:2]])
        self.do("set_fields", entries=entries)
        self.assertEqual(len(self.do("members")["values"]), 4)
        self.assertLess(self.do("set", "too_many_siblings", field=b"more", value=b"x")["took"], CALL_MS * 0.9)
        self.do("remove")

    def faked(self, script, call, status="ok", **fields):
        """The ops of a call to a node that answers as it is told."""
        node = FakeNode(script)
        self.addCleanup(node.close)
        self.caller.connect([node.endpoint], timeout=CALL_MS)
        self.caller.send(call, key=self.key, **fields)
        while not select.select([self.caller.process.stdout], [], [], 0)[0]:
            if node.socket.poll(10):
                node.serve()
        self.assertEqual(self.caller.receive()["status"], status)
        self.put_ids = {request["put_id"] for request in node.requests if "put_id" in request}
        return [request["op"] for request in node.requests]

    @each
    def test_a_refused_set_reads_again(self):
        script = ["ok", "too_many_siblings", "ok"]
        self.assertEqual(self.faked(script, "set", value=b"a"), 2 * ["get", "put"])
        self.assertEqual(self.faked(script, "set_fields", entries=[(b"a", b""), (b"b", b"")]), 2 * ["get", "write"])
        self.assertEqual(len(self.put_ids), 1)
        self.faked(["ok", "unknown", "too_many_siblings", "ok"], "set", value=b"a")
        self.faked(["ok", "unknown", "too_many_siblings", "unavailable"], "set", "unknown", value=b"a")

    @each
    def test_the_fields_of_a_fallback_are_not_shown(self):
        for call, fields in ("get_fields", {}), ("members", {}), ("remove_fields", {"names": [b"a"]}):
            self.faked(["partial"], call, "unavailable", **fields)


class ThreeNodes(Case):
    shape = {"number": 3, "durability": "none"}

    @each
    def test_a_hot_key(self):
        values = [b"%d" % number for number in range(HOT)]
        if self.language == "Python":  # it makes one call at a time
            return
        self.together({"do": "set", "value": value} for value in values)
        self.together({"do": "set", "value": value, "field": b"a"} for value in values)
        self.together({"do": "set_fields", "entries": [(b"a", value), (b"b", value)]} for value in values)

    @each
    def test_many_adds_over_connections_that_break(self):
        proxy = Proxy(self.cluster.nodes, self.draw_seed())
        self.addCleanup(proxy.close)
        proxy.order("cut")
        self.caller.connect(proxy.endpoints, timeout=CALL_MS, discovery=False)
        self.together({"do": "add", "amount": amount, "ttl": HOUR} for amount in range(600))
        self.assertEqual(self.ok("get", key=self.key, r=3, timeout=20000)["count"], sum(range(600)))

    def test_an_add_after_the_end_of_its_node(self):
        key = self.new_key()

        def add():
            for language, caller in CALLERS.items():
                self.assertEqual(caller.call("add", key=key)["status"], "ok", language)
        for caller in CALLERS.values():
            caller.connect([node.client_endpoint for node in self.cluster.nodes], timeout=CALL_MS)
        add()
        self.cluster[0].stop()
        add()
        self.cluster[0].start()
        self.cluster.wait_ready()
        self.assertEqual(self.on(1).ok("get", key=key, timeout=20000)["count"], 2 * len(CALLERS))


if __name__ == "__main__":
    harness.main()
