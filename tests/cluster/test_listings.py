#!/usr/bin/python3
"""test_listings.py - one node of three has missed deletes, expiry times and writes, and its hints wait. Each way to list
the keys shows the live ones, and no others."""
import contextlib
import json
import unittest

import callers
import commands
import harness
import releases
from cluster import ClusterCase, ask
from http_gateway import Gateway
from redis_gateway import RedisGateway

PARTITIONS = 4
COUNT = 60  # keys of each fate


def named(*fates):
    return sorted(b"%s/%d" % (fate, number) for fate in fates for number in range(COUNT))


LIVE = named(b"kept", b"changed", b"new", b"again")


class Behind(ClusterCase):
    def each(self, node, requests):
        replies = {request["key"]: reply for request, reply in self.nodes.bulk(node, requests)}
        self.assertEqual({reply["status"] for reply in replies.values()}, {"ok"})
        return replies

    def pause(self, *nodes):
        for node in nodes:
            self.assertEqual(ask(node, op="background", work="all", state="pause")["status"], "ok")

    def begin(self, program):
        """Node 0 runs this version, and the others `program`. Node 2 is behind."""
        self.nodes = self.new_cluster(3, partitions=PARTITIONS, settings={"request/timeout": 20000})
        first, second, behind = self.nodes.nodes
        second.program = behind.program = program
        self.nodes.start()
        keys = named(b"kept", b"changed", b"deleted", b"expired", b"again")
        puts = self.each(first, ({"op": "put", "key": key, "value": b"old", "w": 3} for key in keys))

        def after(op, fate, **fields):
            return ({"op": op, "key": key, "context": puts[key]["context"], **fields} for key in named(fate))

        # Node 2 sees the first delete of the keys that are written again.
        self.each(first, after("delete", b"again", w=3))
        self.pause(first, second)
        self.nodes.stop([behind])
        self.nodes.wait_down(behind)
        self.each(first, after("put", b"changed", value=b"new"))
        self.each(first, after("delete", b"deleted"))
        self.each(first, ({"op": "expire", "key": key, "ttl": 1} for key in named(b"expired")))
        self.each(first, ({"op": "put", "key": key, "value": b"new"} for key in named(b"new", b"again")))
        harness.wait_for(lambda: self.listed(first, b"expired/") == [], "the keys have expired")
        behind.start()
        self.pause(behind)
        self.nodes.wait_ready()

    def listed(self, node, prefix=b"", **fields):
        keys = []
        for partition in range(PARTITIONS):
            after = {}
            while after is not None:
                page = ask(node, op="keys", partition=partition, prefix=prefix, **after, **fields)
                self.assertEqual(page["status"], "ok", page)
                self.assertLessEqual(len(page["keys"]), fields.get("limit", 1000))
                keys += page["keys"]
                after = page["next"] and {"after": page["next"]}
        return sorted(keys)

    def take_down_second(self):
        """Each listing then needs the node that is behind."""
        self.nodes.stop([self.nodes[1]])
        self.nodes.wait_down(self.nodes[1])
        union = self.listed(self.nodes[0], digests=True)
        self.assertTrue(set(union) & set(named(b"deleted")) and set(union) & set(named(b"expired")), "node 2 is behind")

    def test_each_way_lists_the_live_keys(self):
        self.begin(harness.program())
        for node in self.nodes.nodes:
            self.assertEqual(self.listed(node), LIVE)
        self.take_down_second()
        node = self.nodes[2]
        self.assertEqual(self.listed(node, limit=7), LIVE)
        for name, command in callers.commands().items():
            with self.subTest(name), contextlib.closing(callers.Caller(command)) as caller:
                caller.connect([node.client_endpoint])
                self.assertEqual(sorted(caller.call("keys", key=b"")["values"]), LIVE)
        self.assertEqual(sorted(commands.Ran("--node", node.client_endpoint, "keys").out.split()), LIVE)
        with Gateway(node.client_endpoint) as http:
            page = http.json("GET", "/keys?limit=1000")
            keys = page["keys"]
            while page["next"]:
                page = http.json("GET", "/keys?limit=1000&after=" + page["next"])
                keys += page["keys"]
            self.assertEqual(sorted(key.encode() for key in keys), LIVE)
        wire = RedisGateway(self, [node]).connect()
        self.assertEqual(sorted(wire("KEYS", "*")), LIVE)
        self.assertEqual(wire("DBSIZE"), len(LIVE))
        cursor, keys = wire("SCAN", 0, "COUNT", 5)
        while cursor != b"0":
            cursor, more = wire("SCAN", cursor, "COUNT", 5)
            keys += more
        self.assertEqual(sorted(keys), LIVE)
        # An export comes last, because its gets repair the node.
        lines = commands.Ran("--node", node.client_endpoint, "export", "--json-lines", "-").out.splitlines()
        self.assertEqual(sorted(json.loads(line)["key"].encode() for line in lines), LIVE)

    @unittest.skipUnless(releases.LAST, "the last release is not built: make last-release")
    def test_beside_nodes_of_the_last_release(self):
        self.begin(releases.LAST)
        self.take_down_second()
        self.assertEqual(self.listed(self.nodes[0]), LIVE)


if __name__ == "__main__":
    harness.main()
