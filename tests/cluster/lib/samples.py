"""samples.py - keys of every kind that a cluster can hold, for the tests of other releases.

`Samples.held` says what the keys hold, in a form that JSON keeps; tests/formats has it as data.json. `expect` compares a cluster
with it. A release that adds a kind of data adds it here, under a name of its own: older descriptions lack that name.
"""
import collections
import time

TTL_SECONDS = 315360000  # the longest
KINDS = "keys", "sizes", "fields", "counts", "field_counts", "ends", "key_ends"


class Samples:
    """Writes through `client`."""

    def __init__(self, client):
        self.client = client
        self.held = collections.defaultdict(dict)

    def do(self, op, key, **fields):
        reply = self.client.op(op, key=key, timeout=20000, **fields)
        assert reply["status"] == "ok", (op, key, reply)
        return reply

    def put(self, key, value, **fields):
        return self.do("put", key, value=value, **fields)["context"]

    def fill(self, note, ends=True):
        """Writes all kinds, under keys that begin with `note`."""
        for part in self.values, self.fields, self.counts, *[self.ends] * ends:
            part(note + "-")

    def values(self, at):
        """One value, siblings, a replaced, a deleted and an empty one; values in a cell and in overflow pages."""
        self.put(at + "one", b"value")
        self.put(at + "two", b"left")
        self.put(at + "two", b"right")
        self.put(at + "new", b"new", context=self.put(at + "new", b"old"))
        self.do("delete", at + "gone", context=self.put(at + "gone", b"gone"))
        self.put(at + "empty", b"")
        self.held["keys"].update({at + "one": ["value"], at + "two": ["left", "right"], at + "new": ["new"], at + "gone": [],
                                  at + "empty": [""]})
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
        end = (int(time.time()) + TTL_SECONDS - 86400) * 1000
        for name in "ending", "lasting", "ended":
            self.put(at + name, b"anna", ttl=3600)
            self.do("expire", at + name, ends=1 if name == "ended" else end)
        self.do("persist", at + "lasting")
        self.held["key_ends"].update({at + "ending": end, at + "lasting": None, at + "ended": 1})


def keys(held):
    return sorted({key.encode() for kind in KINDS for key in held.get(kind, {})})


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
