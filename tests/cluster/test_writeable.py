#!/usr/bin/python3
"""test_writeable.py - the table of what is served (docs/develop/consistency.md), for new keys and each way into the store.

Environment: CARTWHEEL names the node's program; CARTWHEEL_BUILD the folder that holds `cartwheel` (that of the node).
"""
import contextlib
import json

import harness
import ways
from cluster import ClusterCase, ask, seeds_all
from commands import Ran
from http_gateway import Gateway
from redis_gateway import RedisGateway

PARTITIONS = 32
FIELD = {"op": "put", "field": b"milk", "value": b"2"}
WRITES = {"set": {"value": b"anna", "ttl": 3600}, "update": {"value": b"a"}, "overwrite": {"changes": [FIELD]}, "add": {"amount": 2}}
CREATING = (("SET", "anna", "EX", 3600), ("HSET", "milk", 2))
COUNTING = (("SADD", "milk"), ("INCRBY", 2), ("HINCRBY", "milk", 2), ("ZINCRBY", 2, "milk"))


class Writeable(ClusterCase):
    def start(self, **options):
        self.five = self.new_cluster(5, seeds=seeds_all, partitions=PARTITIONS, **options)
        self.five.start()
        self.owners = {request["key"]: {one["node"] for one in reply["replicas"] if one["role"] == "owner"} for request, reply in
                       self.five.bulk(self.five[0], ({"op": "inspect", "key": b"key%04d" % number} for number in range(3000)))}
        # The last three nodes die, and some keys must have no other owner.
        self.five.nodes.sort(key=lambda node: node.name in self.owners[b"key0000"])
        self.endpoints = [node.client_endpoint for node in self.five.nodes]

    def lose(self, *places):
        dead = [self.five[place] for place in places]
        self.five.kill(dead)
        for node in dead:
            self.five.wait_down(node, seconds=60)

    def new_key(self, owners):
        """An unused key with so many owners among the live nodes."""
        names = {node.name for node in self.five.live()}
        key = min(key for key, its in self.owners.items() if len(its & names) == owners)
        del self.owners[key]
        return key

    def open_ways(self):
        """A refusal takes its time at each dead node, and a bulk request repeats it. So `near` has neither."""
        stack = self.enterContext(contextlib.ExitStack())
        gateway = stack.enter_context(Gateway(*self.endpoints, arguments=("--timeout", str(ways.CALL_MS))))
        self.ways, self.near = (ways.open_all(stack, endpoints, gateway) for endpoints in (self.endpoints, self.endpoints[:1]))
        del self.near["HTTP bulk"]
        self.redis = RedisGateway(self, self.five.nodes, merges=True).connect()
        self.relaxed = RedisGateway(self, self.five.nodes, "--relaxed", "*").connect()

    def expect(self, served, operation, owners, **given):
        """Tries each way that has the operation, on a new key."""
        found = {}
        for name, way in (self.ways if served and "w" not in given else self.near).items():
            key = self.new_key(owners)
            with contextlib.suppress(ways.Cannot):
                if operation == "overwrite" and type(way) is ways.Library:
                    found[name] = way.caller.call("set_fields", key=key, entries=[[b"f".hex(), b"v".hex()]])["status"]
                else:
                    found[name] = way.call(operation, {"key": key, **given})["status"]
        # ways.py calls each refusal of a command `bad_request`.
        wanted = {name: "ok" if served else "bad_request" if name in ("command line", "shell") else "unavailable" for name in found}
        self.assertEqual(found, wanted, (operation, owners, given))
        self.assertGreaterEqual(len(found), 3)

    def expect_redis(self, served, owners, *commands, wire=None):
        for word, *rest in commands:
            kind, content = (wire or self.redis).pipeline([(word, self.new_key(owners), *rest)])[0]
            self.assertEqual(content.split()[0] if kind == "-" else None, None if served else b"TRYAGAIN", (word, owners, content))

    def check_one_owner(self):
        for operation, given in WRITES.items():
            self.expect(True, operation, 1, **given)
        self.expect_redis(True, 1, *CREATING)
        key = self.new_key(1)
        self.assertEqual(self.redis.pipeline([("MULTI",), ("HSET", key, "milk", 2), ("EXPIRE", key, 3600), ("EXEC",)])[-1],
                         ("*", [(":", 1), (":", 1)]))
        self.assertEqual(self.redis("HGETALL", key), [b"milk", b"2"])
        for operation, given in (("get", {}), ("remove", {}), ("expire", {"seconds": 9}), ("set", {"value": b"v", "strict": True}),
                                 ("set", {"value": b"v", "r": 2})):
            self.expect(False, operation, 1, **given)
        self.expect_redis(False, 1, ("DEL",), ("EXPIRE", 9), ("SETNX", "v"), *COUNTING)
        self.expect_redis(True, 1, *COUNTING, wire=self.relaxed)

    def test_nodes_die_one_after_another(self):
        self.start()
        self.open_ways()
        names = [node.name for node in self.five.nodes]
        planned = Ran("--node", self.endpoints[0], "plan", "lose", *names[2:]).out.decode()
        self.lose(3, 4)
        self.check_one_owner()
        self.assertEqual((self.redis("GET", self.new_key(1)), self.redis("HGETALL", self.new_key(1))), (None, []))
        for owners in 1, 2, 3:  # A visitor logs in and out. Only a decided DEL counts its key.
            key = self.new_key(owners)
            replies = [self.redis(word, key, *rest) for word, *rest in (CREATING[0], ("GET",), ("DEL",), ("GET",))]
            self.assertEqual((replies[:2], replies[3]), ([b"OK", b"anna"], None), owners)
            self.assertEqual(replies[2], int(owners > 1), owners)
        self.assertIn(b" New keys can still be written. ", Ran("--node", self.endpoints[0], "status").out)

        self.lose(2)
        self.check_one_owner()
        self.expect_redis(False, 1, ("GET",), ("HGETALL",))
        self.expect(True, "set", 0, value=b"anna")
        self.expect_redis(True, 0, CREATING[0])
        self.expect(True, "update", 0, value=b"a")
        self.expect(True, "overwrite", 0, changes=[FIELD])
        self.expect(False, "update", 0, value=b"a", r=2)
        self.expect_redis(False, 0, *CREATING[1:], *COUNTING)
        ownerless = json.loads(Ran("--node", self.endpoints[0], "status", "--json").out)["ownerless"]
        sentence = "New keys can still be written in %d of %d partitions, and by `set` or `put` in %d more." % (
            PARTITIONS - ownerless, PARTITIONS, ownerless)
        self.assertIn(sentence, Ran("--node", self.endpoints[0], "status").out.decode())
        self.assertIn(sentence, planned)

        self.lose(1)
        self.expect(False, "set", 1, value=b"anna")
        self.expect(True, "set", 1, value=b"anna", w=1)
        self.expect(True, "update", 1, value=b"a", w=1)
        self.redis = RedisGateway(self, self.five.nodes, "--w", "1", merges=True).connect()
        self.expect_redis(True, 1, *CREATING)
        self.expect_redis(False, 1, ("GET",), *COUNTING)

    def test_under_last_write_wins_an_update_fails(self):
        self.start(settings={"conflict/policy": "last-write-wins"})
        self.open_ways()
        self.lose(3, 4)
        self.expect(False, "update", 1, value=b"a")
        self.expect(True, "set", 1, value=b"a")
        self.lose(2)
        self.expect(False, "update", 0, value=b"a")
        self.expect(False, "overwrite", 0, changes=[FIELD])

    def test_a_refusal_advises_only_a_quorum_that_exists(self):
        self.start()
        self.lose(2, 3, 4)
        for op, name, fields in ("get", "r", {}), ("put", "w", {"value": b"v"}):
            for quorum, strict in (1, True), (2, True), *([(1, False), (2, False)] if op == "get" else []):
                reply = ask(self.five[0], op=op, key=self.new_key(0), strict=strict, **{name: quorum}, **fields)
                self.assertEqual((reply["status"], "smaller " + name in reply["message"]), ("unavailable", quorum > 1), reply)


if __name__ == "__main__":
    harness.main()
