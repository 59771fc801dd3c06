"""samples.py - keys of every kind that a cluster can hold, for the tests of other releases.

`Samples.held` says what the keys hold, in a form that JSON keeps; tests/formats has it as data.json. `expect` compares a cluster
with it. A release that adds a kind of data adds it here, under a name of its own: older descriptions lack that name.
"""
import collections
import os
import time

import msgpack

from harness import wait_for

TTL_SECONDS = 315360000  # the longest
SECONDS = 60
KINDS = "keys", "sizes", "fields", "counts", "field_counts", "ends", "key_ends", "count_ends", "wide", "resent", "decided"
WITNESS_FLAGS = 66
LONG_KEY = "k" * 1024
REDIS_WRITES = {
    0: ["SET text milk", "SET lock anna NX", "SET number 40", "INCRBY number 2", "HSET hash milk 1 tea 2", "HDEL hash tea",
        "HINCRBY hash eggs 6", "SADD set milk tea", "SREM set tea", "ZADD ranks 1.5 anna 2 bert 3 carl", "ZINCRBY ranks 2 anna",
        "ZREM ranks carl", "INCR price", "INCRBYFLOAT price 0.5", "INCR ids", "INCR ids"],
    5: ["SET text tea", "SET %s long" % LONG_KEY, "HSET hash rice 3", "SADD set rice"]}
REDIS_READS = {
    0: {"GET text": "milk", "GET lock": "anna", "GET number": "42", "HMGET hash milk tea eggs": ["1", None, "6"],
        "SMEMBERS set": ["milk"], "TYPE hash": "hash", "TYPE set": "set",
        "ZRANGE ranks 0 -1 WITHSCORES": ["bert", "2", "anna", "3.5"], "GET price": "1.5", "GET ids": "2"},
    5: {"GET text": "tea", "GET " + LONG_KEY: "long", "HGETALL hash": ["rice", "3"], "SMEMBERS set": ["rice"], "GET lock": None}}


class Samples:
    """Writes through `client`. `latest`: its cluster has the policy last-write-wins."""

    def __init__(self, client, latest=False):
        self.client, self.latest = client, latest
        self.held = collections.defaultdict(dict)

    def do(self, op, key, **fields):
        reply = self.client.op(op, key=key, timeout=20000, **fields)
        assert reply["status"] == "ok", (op, key, reply)
        return reply

    def put(self, key, value, **fields):
        return self.do("put", key, value=value, **fields)["context"]

    def fill(self, note, majority=True):
        """Writes all kinds, under keys that begin with `note`. Conditional writes need a `majority` of each key's owners."""
        for part in self.values, self.fields, self.counts, self.ends, self.lifetimes, self.renewals, self.witnesses, self.extents:
            part(note + "-")
        if majority:
            self.decisions(note + "-")

    def change(self, note):
        """Replaces, deletes and adds to some keys of `fill`."""
        at = note + "-"
        self.put(at + "new", b"newer", context=self.do("get", at + "new")["context"])
        self.do("delete", at + "one", context=self.do("get", at + "one")["context"])
        self.held["keys"].update({at + "new": ["newer"], at + "one": []})
        self.do("delete", at + "fields", field="eggs", context=self.do("get", at + "fields", field="eggs")["context"])
        del self.held["fields"][at + "fields"]["eggs"]
        self.do("add", at + "count", amount=34)
        self.held["counts"][at + "count"] += 34

    def values(self, at):
        """One value, siblings, a replaced, a deleted and an empty one; values in a cell and in overflow pages."""
        self.put(at + "one", b"value")
        self.put(at + "two", b"left")
        self.put(at + "two", b"right")
        self.put(at + "new", b"new", context=self.put(at + "new", b"old"))
        self.do("delete", at + "gone", context=self.put(at + "gone", b"gone"))
        self.put(at + "empty", b"")
        self.held["keys"].update({at + "one": ["value"], at + "two": ["right"] if self.latest else ["left", "right"],
                                  at + "new": ["new"], at + "gone": [], at + "empty": [""]})
        for size in 1000, 10000:
            self.put(at + str(size), b"v" * size)
            self.held["sizes"][at + str(size)] = size

    def fields(self, at):
        """Fields with siblings; and one write that deletes a field, puts one, and adds to a third."""
        for name, value in ("milk", b"1"), ("milk", b"2"), ("eggs", b"6"):
            self.put(at + "fields", value, field=name)
        self.held["fields"][at + "fields"] = {"eggs": ["6"], "milk": ["1", "2"]}
        self.do("write", at + "cart", context=self.put(at + "cart", b"1", field="tea"), changes=[
            {"op": "delete", "field": "tea"}, {"op": "put", "field": "rice", "value": b"2"},
            {"op": "add", "field": "items", "amount": 2}])
        self.held["fields"][at + "cart"] = {"items": [], "rice": ["2"]}
        self.held["field_counts"][at + "cart"] = {"items": 2}

    def counts(self, at):
        """A count, a deleted one, and one whose delete had not read the last add."""
        for amount in 1000, -1, 201:
            self.do("add", at + "count", amount=amount)
        for name, unread in ("count-gone", 0), ("count-reset", 7):
            self.do("add", at + name, amount=1000)
            read = self.do("get", at + name)["context"]
            if unread:
                self.do("add", at + name, amount=unread)
            self.do("delete", at + name, context=read)
        self.held["counts"].update({at + "count": 1200, at + "count-reset": 7})
        self.held["keys"][at + "count-gone"] = []

    def ends(self, at):
        """A value that expires; keys whose end has replaced such a `ttl`, was removed, and has passed."""
        self.held["ends"][at + "session"] = int(time.time()) + TTL_SECONDS
        self.put(at + "session", b"anna", ttl=TTL_SECONDS)
        end = far_end()
        for name in "ending", "lasting", "ended":
            self.put(at + name, b"anna", ttl=3600)
            self.do("expire", at + name, ends=1 if name == "ended" else end)
        self.do("persist", at + "lasting")
        self.held["key_ends"].update({at + "ending": end, at + "lasting": None, at + "ended": 1})

    def lifetimes(self, at):
        """Keys that were written again after their expiry time; a counter whose expiry time is only in its note."""
        end = far_end()
        for name, expiry in ("count-again", {}), ("count-ending", {"ends": end}):
            self.do("add", at + name, amount=500)
            self.do("expire", at + name, ends=1)
            self.do("add", at + name, amount=3, **expiry)
        self.put(at + "again", b"expired")
        self.do("expire", at + "again", ends=1)
        self.put(at + "again", b"anna")
        self.held["key_ends"][at + "again"] = None
        self.do("add", at + "survivor", amount=500, ends=end)
        read = self.do("get", at + "survivor")["context"]
        self.do("add", at + "survivor", amount=3)
        self.do("delete", at + "survivor", context=read)
        self.held["count_ends"].update({at + "count-again": [3, None], at + "count-ending": [3, end], at + "survivor": [3, end]})

    def renewals(self, at):
        """A renewed session, whose packed record has its value in cells; a value after a delete, whose grace it notes."""
        self.put(at + "packed", b"v" * 1024, ttl=3600)
        self.do("expire", at + "packed", ttl=7200)
        self.do("persist", at + "packed")
        self.held["sizes"][at + "packed"] = 1024
        self.do("delete", at + "reused", context=self.put(at + "reused", b"anna"))
        self.put(at + "reused", b"anna")
        end = far_end()
        self.do("expire", at + "reused", ends=end)
        self.held["key_ends"][at + "reused"] = end

    def witnesses(self, at):
        """Resent puts of a value and of a field, and one that was deleted afterwards."""
        for name, field in ("resent", {}), ("resent-field", {"field": "milk"}), ("resent-gone", {}):
            put_id = os.urandom(16)
            context = self.put(at + name, b"anna", put_id=put_id, again=True, **field)
            assert WITNESS_FLAGS in self.flags(at + name), name
            self.held["resent"][at + name] = {"put_id": put_id.hex(), **field}
        self.do("delete", at + "resent-gone", context=context)
        self.held["keys"].update({at + "resent": ["anna"], at + "resent-gone": []})
        self.held["fields"][at + "resent-field"] = {"milk": ["anna"]}

    def flags(self, key):
        """The flags of the key's versions."""
        return [version[3] for version in msgpack.unpackb(self.do("get", key, whole=True)["object"])[1]]

    def wide(self, key, count):
        """Numbered fields. Small changes follow, so that the record lies in extents."""
        self.do("write", key, changes=[{"op": "put", "field": str(number), "value": b"old" if number % 50 == 0 else b"%d" % number}
                                       for number in range(count)])
        for name in map(str, range(0, count, 50)):
            self.put(key, name.encode(), field=name, context=self.do("get", key, field=name)["context"])
        self.held["wide"][key] = count

    def extents(self, at):
        """Large records with small changes: of fields, and of the expiry time."""
        self.wide(at + "wide", 120)
        self.put(at + "renewed", b"v" * 3000)
        self.do("expire", at + "renewed", ttl=3600)
        self.do("persist", at + "renewed")
        self.held["sizes"][at + "renewed"] = 3000

    def decisions(self, at):
        """Keys with ballots and revisions: a value, a deleted one, and fields."""
        for name, writes in (("lock", [("put", {"value": b"anna"}), ("put", {"value": b"bert"})]),
                             ("unlocked", [("put", {"value": b"anna"}), ("delete", {})]),
                             ("seats", [("write", {"changes": [{"op": "put", "field": "12a", "value": b"anna"}]})])):
            reply = decided(self.client, at + name)
            for op, fields in writes:
                reply = self.do(op, at + name, if_unchanged=reply["tag"], put_id=os.urandom(16), **fields)
            self.held["decided"][at + name] = {"tag": reply["tag"].hex(), "revision": reply["revision"]}
        self.held["keys"].update({at + "lock": ["bert"], at + "unlocked": []})
        self.held["fields"][at + "seats"] = {"12a": ["anna"]}

    def redis(self, wire):
        """Strings, a lock, counters, hashes, sets and sorted sets in two databases, through a connection to a Redis gateway."""
        for database, commands in REDIS_WRITES.items():
            wire("SELECT", database)
            for command in commands:
                wire(*command.split())
        self.held["redis"] = REDIS_READS


def far_end():
    return (int(time.time()) + TTL_SECONDS - 86400) * 1000


def decided(client, key):
    """The reply to a decided get. That is unavailable until the members have agreed on conditional writes."""
    def ask():
        reply = client.op("get", key=key, decided=True, timeout=20000)
        assert reply["status"] in ("ok", "not_found", "unavailable"), (key, reply)
        return reply if "tag" in reply else None
    return wait_for(ask, "a decided get of " + key, SECONDS)


def keys(held):
    return sorted({key.encode() for kind in KINDS for key in held.get(kind, {})})


def select(held, wanted):
    """The part of a description whose keys the function `wanted` accepts."""
    return {kind: {key: what for key, what in held[kind].items() if wanted(key)} for kind in KINDS if kind in held}


def expect(case, held):
    """The client of this harness.Case reads all that `held` describes."""
    for key, values in held["keys"].items():
        reply = case.get(key)
        case.assertEqual((sorted(map(bytes.decode, reply["values"])), reply.get("count")), (values, None), key)
    for key, size in held.get("sizes", {}).items():
        case.expect_values(key.encode(), b"v" * size)
    for key, fields in held.get("fields", {}).items():
        found = case.ok("get", key=key, fields=True)["fields"]
        case.assertEqual({one["name"].decode(): sorted(map(bytes.decode, one["values"])) for one in found}, fields, key)
        case.assertEqual({one["name"].decode(): one["count"] for one in found if "count" in one},
                         held.get("field_counts", {}).get(key, {}), key)
    for key, count in held.get("counts", {}).items():
        case.assertEqual(case.ok("get", key=key)["count"], count, key)
    for key, end in held.get("ends", {}).items():
        case.expect_values(key.encode(), *[b"anna"][:time.time() < end])
    for key, end in held.get("key_ends", {}).items():
        lives = end is None or time.time() * 1000 < end
        case.expect_values(key.encode(), *[b"anna"][:lives])
        case.assertEqual(case.client.op("ttl", key=key).get("ends"), end if lives else None, key)
    for key, (count, end) in held.get("count_ends", {}).items():
        lives = end is None or time.time() * 1000 < end
        case.assertEqual(case.client.op("get", key=key).get("count"), count if lives else None, key)
        case.assertEqual(case.client.op("ttl", key=key).get("ends"), end if lives else None, key)
    for key, count in held.get("wide", {}).items():
        case.assertEqual({one["name"]: one["values"] for one in case.ok("get", key=key, fields=True)["fields"]},
                         {b"%d" % number: [b"%d" % number] for number in range(count)}, key)


def expect_absent(case, names):
    for key in names:
        case.assertEqual(case.client.op("get", key=key, fields=True)["status"], "not_found", key)


def expect_revisions(case, held):
    """Conditional writes have kept their tags and revisions. Folders have those, and exports do not."""
    for key, last in held.get("decided", {}).items():
        reply = decided(case.client, key)
        case.assertEqual({"tag": reply["tag"].hex(), "revision": reply["revision"]}, last, key)


def expect_redis(case, held, wire):
    def text(reply):
        return [text(one) for one in reply] if isinstance(reply, list) else reply.decode() if isinstance(reply, bytes) else reply
    for database, reads in held["redis"].items():
        wire("SELECT", database)
        case.assertEqual({command: text(wire(*command.split())) for command in reads}, reads)
