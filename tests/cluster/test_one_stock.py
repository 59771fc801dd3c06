#!/usr/bin/python3
"""test_one_stock.py - a Redis client sells from a stock, and each way in reads the same number.

The increments stay increments beside the value, so these tests also move them by exports and restores, and between releases.
"""
import contextlib
import csv
import json
import os
import tempfile
import unittest

import harness
import releases
import ways
from cluster import ClusterCase, ask
from commands import DONE, Ran
from following import Follower
from harness import wait_for
from http_gateway import Gateway
from redis_gateway import RedisGateway
from web_gateway import Web

HOUR = 3600


def parts(node, key, field=None):
    """Returns the stored values and the count, as a Redis gateway gets them."""
    got = ask(node, op="get", key=key, overrules=True, **({"field": field} if field else {}))
    return got["values"], got.get("count")


def shown(node, key, field=None):
    got = ask(node, op="get", key=key, **({"field": field} if field else {}))
    return got["values"], got.get("count")


class OneVersion(ClusterCase):
    def setUp(self):
        super().setUp()
        self.folder = self.enterContext(tempfile.TemporaryDirectory())
        self.begin()

    def begin(self):
        [self.node] = self.new_cluster(1, engine="memory", partitions=4).start().nodes
        self.wire = RedisGateway(self, [self.node]).connect()

    def do(self, op, key, **fields):
        reply = ask(self.node, op=op, key=key, **fields)
        self.assertEqual(reply["status"], "ok", reply)
        return reply

    def move(self, command, name, *options):
        path = os.path.join(self.folder, name)
        ran = Ran("--node", self.node.client_endpoint, "--timeout", "30000", command, path, *options)
        self.assertEqual(ran.status, DONE, ran)
        return path

    def sell(self):
        """Leaves 7 in the key `stock`, and in the field `milk` of `shop`, whose first increment is a native one."""
        self.wire("SET", "stock", 10)
        self.do("put", b"shop", field=b"milk", value=b"10", ttl=HOUR)
        self.do("add", b"shop", field=b"milk", amount=-1)
        self.assertEqual(shown(self.node, b"shop", b"milk"), ([b"10"], -1))
        self.assertEqual((self.wire("DECRBY", "stock", 3), self.wire("HINCRBY", "shop", "milk", -2)), (7, 7))
        self.assertEqual([parts(self.node, b"stock"), parts(self.node, b"shop", b"milk")], [([b"10"], -3)] * 2)

    def expect(self, stock):
        self.assertEqual([self.wire("GET", "stock"), self.wire("HGET", "shop", "milk")], [stock] * 2)
        self.assertEqual([shown(self.node, b"stock"), shown(self.node, b"shop", b"milk")], [([stock], None)] * 2)

    def test_each_way_shows_the_sum(self):
        self.sell()
        endpoints = [self.node.client_endpoint]
        with contextlib.ExitStack() as stack:
            http = stack.enter_context(Gateway(*endpoints, arguments=("--timeout", str(ways.CALL_MS))))
            for name, way in ways.open_all(stack, endpoints, http).items():
                with self.subTest(name):
                    for given in {"key": b"stock"}, {"key": b"shop", "field": b"milk"}:
                        got = way.call("get", given)
                        self.assertEqual((got.get("values") or [got["body"]], got.get("count")), ([b"7"], None))
                    got = way.call("get_all", {"key": b"shop"})
                    self.assertEqual((got["fields"], got.get("counts") or {}), ({b"milk": [b"7"]}, {}))
            self.assertEqual(http.ask("GET", "/keys/stock?sum=1")[2], b"7")
        self.assertEqual(self.do("get", b"shop", only=[b"milk"])["fields"][0]["values"], [b"7"])
        self.assertTrue(self.do("get", b"stock", only=[b"milk"])["has_value"])

    def test_the_dashboard_shows_the_sum(self):
        self.sell()
        with Web(self.node) as web:
            wait_for(lambda: web.ask("/api/expiry?key=shop")[0] == 200, "the page to know the node")
            self.assertEqual([(one["value"], round(one["ttl"] / HOUR)) for one in web.json("/api/expiry?key=shop")], [("7", 1)])
            self.assertEqual(web.json("/api/key?key=shop&fields=1")["fields"], [{"name": "milk", "values": ["7"]}])

    def test_a_native_add_shows_in_the_sum(self):
        self.sell()
        self.assertEqual([self.do("add", b"stock", amount=5)["count"], self.do("add", b"shop", field=b"milk", amount=5)["count"]], [2, 2])
        self.expect(b"12")

    def test_a_text_export_has_the_sum(self):
        self.sell()
        with open(self.move("export", "all.jsonl", "--json-lines")) as file:
            shop, stock = sorted(map(json.loads, file), key=lambda line: line["key"])
        self.assertEqual(stock, {"key": "stock", "value": "7"})
        self.assertEqual([(one["value"], "expires" in one, "count" in one) for one in shop["fields"]], [("7", True, False)])
        with open(self.move("export", "all.csv", "--csv")) as file:
            self.assertEqual([(row["value"], row["count"]) for row in csv.DictReader(file)], [("7", "")] * 2)
        for name, form in ("all.jsonl", "--json-lines"), ("all.csv", "--csv"):
            self.wire.pipeline([["DECR", "stock"], ["HINCRBY", "shop", "milk", -1]])
            self.move("import", name, form)
            self.expect(b"7")

    def test_a_text_import_sets_a_count_that_is_in_a_sum(self):
        self.sell()
        with open(os.path.join(self.folder, "counts.jsonl"), "w") as file:
            print(json.dumps({"key": "stock", "count": -5}), file=file)
            print(json.dumps({"key": "shop", "fields": [{"field": "milk", "count": -5}, {"field": "tea", "count": 1}]}), file=file)
        self.move("import", "counts.jsonl", "--json-lines")
        self.expect(b"5")

    def test_the_sum_outlasts_imports_and_restores(self):
        self.sell()
        self.move("export", "first")
        self.wire("DEL", "stock", "shop")
        self.move("import", "first")  # The shares get new dots.
        self.expect(b"7")
        with Follower([self.node]) as follower:
            moment = follower.moment()
            self.wire.pipeline([["SET", "stock", 50], ["HSET", "shop", "milk", 50]])
            self.move("import", follower.path, "--at", moment, "--undo", follower.new_folder())  # One share has the whole count.
        self.expect(b"7")
        self.move("export", "second")
        self.begin()
        self.move("import", "second")
        self.expect(b"7")
        self.wire("DEL", "stock", "shop")
        self.move("import", "second")
        self.expect(b"7")

    def test_an_import_adds_no_old_increment_to_a_newer_value(self):
        self.sell()
        self.move("export", "first")
        self.wire.pipeline([["SET", "stock", 100], ["HSET", "shop", "milk", 100]])
        for _ in range(2):
            self.move("import", "first")
            self.assertEqual([self.wire("GET", "stock"), self.wire("HGET", "shop", "milk")], [b"100", b"100"])
            self.assertEqual(sorted(self.do("get", b"stock")["values"]), [b"100", b"7"])
            self.assertEqual(sorted(self.do("get", b"shop", field=b"milk")["values"]), [b"100", b"7"])

    def test_a_get_of_the_newest_values_with_their_times_shows_the_sum(self):
        self.sell()
        got = self.do("get", b"stock", fields=True, newest=True, times=True)
        self.assertEqual((got["values"], got.get("count")), ([b"7"], None))

    def ends(self, field):
        return self.do("get", b"visitor", field=field, times=True)["times"][0].get("ends")

    def test_a_field_ends_although_it_was_incremented(self):
        self.do("put", b"visitor", field=b"bonus", value=b"100", ttl=5)
        ends = self.ends(b"bonus")
        self.assertEqual((self.wire("HINCRBY", "visitor", "bonus", -1), self.ends(b"bonus")), (99, ends))
        wait_for(lambda: self.wire("HGET", "visitor", "bonus") == b"-1", "the value to end, and the increment to stay")

    def test_a_float_increment_keeps_the_time_of_its_field_alone(self):
        for field in b"bonus", b"name":
            self.do("put", b"visitor", field=field, value=b"100", ttl=2 * HOUR)
        self.do("put", b"visitor", field=b"paid", value=b"100")
        ends = self.ends(b"bonus")
        self.wire("EXPIRE", "visitor", HOUR)  # This earlier time hides those of the fields.
        replies = self.wire.pipeline([line.split() for line in (
            "MULTI", "HINCRBY visitor bonus 1", "HINCRBYFLOAT visitor bonus 0.5", "HINCRBYFLOAT visitor paid 0.5",
            "HSET visitor name Anna", "EXEC", "HINCRBYFLOAT visitor bonus 1", "PERSIST visitor")])
        self.assertNotIn("-", [kind for kind, _ in replies], replies)
        self.assertEqual([self.ends(field) for field in (b"bonus", b"paid", b"name")], [ends, None, None])
        self.assertEqual(parts(self.node, b"visitor", b"bonus"), ([b"102.5"], None))

    def test_a_sum_that_comes_after_its_value_has_ended_does_not_stay(self):
        self.do("put", b"visitor", field=b"name", value=b"Anna")
        late = {"op": "put", "field": b"bonus", "value": b"99.5", "keep_ends": 1}
        self.do("write", b"visitor", changes=[late])
        self.assertEqual(self.wire("HKEYS", "visitor"), [b"name"])
        self.assertEqual(ask(self.node, op="write", key=b"visitor", changes=[{**late, "ttl": HOUR}])["status"], "bad_request")

    def test_a_float_increment_keeps_the_time_of_a_string(self):
        self.do("put", b"price", value=b"1", ttl=HOUR)
        ends = self.do("get", b"price", times=True)["ends"]
        self.assertEqual((self.wire("INCRBYFLOAT", "price", 0.5), self.do("get", b"price", times=True)["ends"]), (b"1.5", ends))


@unittest.skipUnless(releases.LAST, "the last release is not built: make last-release")
class TwoVersions(ClusterCase):
    def begin(self, program, gateway):
        self.nodes = self.new_cluster(3, partitions=4, durability="none")
        for node in self.nodes:
            node.program = program
        self.nodes.start()
        self.connect(gateway)
        self.stock = 100
        self.wire.pipeline([["SET", "stock", self.stock], ["HSET", "shop", "milk", self.stock]])

    def connect(self, program, nodes=None):
        self.wire = RedisGateway(self, nodes or self.nodes.nodes, executable=releases.command_of(program)).connect()

    def change(self, node, program):
        node.stop()
        node.program = program
        node.launch()
        self.nodes.wait_ready()

    def sell(self):
        self.stock -= 1
        self.assertEqual((self.wire("DECR", "stock"), self.wire("HINCRBY", "shop", "milk", -1)), (self.stock,) * 2)

    def restock(self, node):
        """Adds 10 as a program does that knows nothing of counts."""
        self.stock += 10
        for place in {"key": b"stock"}, {"key": b"shop", "field": b"milk"}:
            got = ask(node, op="get", strict=True, **place)
            value = b"%d" % (int(got["values"][0]) + 10)
            self.assertEqual(ask(node, op="put", value=value, context=got["context"], **place)["status"], "ok")
        self.assertEqual([self.wire("GET", "stock"), self.wire("HGET", "shop", "milk")], [b"%d" % self.stock] * 2)

    def trade(self):
        for node in self.nodes.live():
            self.sell()
            self.restock(node)

    def wait_for_increments(self):
        wait_for(lambda: self.sell() or parts(self.nodes[0], b"stock")[1], "the gateway to store increments")

    def test_the_gateways_are_upgraded_first(self):
        self.begin(releases.LAST, harness.program())
        first, second, last = self.nodes
        for node in first, second:
            self.trade()
            self.change(node, harness.program())
        self.trade()
        # These processes never meet the old member. It returns with its old program.
        self.nodes.stop()
        for node in first, second:
            node.launch()
        self.nodes.wait_ready([first, second])
        self.connect(harness.program(), [first, second])
        self.sell()
        last.launch()
        self.nodes.wait_ready()
        self.restock(last)
        self.change(last, harness.program())
        self.wait_for_increments()
        self.trade()

    def test_the_nodes_are_upgraded_first(self):
        self.begin(releases.LAST, releases.LAST)
        for node in self.nodes:
            self.change(node, harness.program())
            self.trade()
        self.connect(harness.program())
        self.wait_for_increments()
        self.connect(releases.LAST)
        self.trade()

    def test_a_member_that_is_down_does_not_count_as_old(self):
        self.begin(harness.program(), harness.program())
        self.nodes.stop()
        for node in self.nodes.nodes[:2]:
            node.launch()
        self.nodes.wait_ready(self.nodes.nodes[:2])
        self.connect(harness.program(), self.nodes.nodes[:2])
        self.sell()
        self.assertEqual(parts(self.nodes[0], b"stock"), ([b"100"], -1))

    def test_the_step_for_a_downgrade(self):
        """NEWS.md has it. The key `forgotten` shows what happens without it."""
        self.begin(harness.program(), harness.program())
        self.wait_for_increments()
        self.wire.pipeline([["SET", "forgotten", 10], ["DECR", "forgotten"]])
        self.connect(releases.LAST)
        self.assertEqual((self.wire("INCRBY", "stock", 0), self.wire("HINCRBY", "shop", "milk", 0)), (self.stock,) * 2)
        for node in self.nodes:
            self.change(node, releases.LAST)
            self.restock(node)
        self.trade()
        self.assertEqual((shown(self.nodes[0], b"forgotten"), self.wire("GET", "forgotten")), (([b"10"], -1), b"9"))


if __name__ == "__main__":
    harness.main()
