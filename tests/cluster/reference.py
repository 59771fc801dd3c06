"""reference.py - docs/consistency.md for one client at a time, as the model of test_ways.py.

The store is a list of versions, and a context is a set of their numbers. A count is the sum of the
adds that no write has replaced. Each operation is a method with the arguments of callers.py. It
returns the members that an answer must have; `status` is `ok` unless it says otherwise.
"""
from collections import namedtuple

OWN = b""  # the field of a key's own value
BRIEF = 1  # a value with this ttl ends before the next operation; no other value ends

Version = namedtuple("Version", "number key field value amount ttl")


class Unpromised(Exception):
    """The documents allow several outcomes. The model may be half changed."""


def values_of(versions):
    return sorted({one.value for one in versions if one.amount is None})


def count_of(versions):
    amounts = [one.amount for one in versions if one.amount is not None]
    return sum(amounts) if amounts else None


def status_of(found):
    return {"status": "ok" if found else "not_found"}


class Reference:
    def __init__(self):
        self.versions, self.made = [], 0
        self.reset = set()  # (key, field) of the counts that were removed
        self.ended = set()  # keys that have had a value that ended

    def find(self, key, field=None):
        return [one for one in self.versions if one.key == key and field in (None, one.field)]

    def seen(self, key, field=None):
        return {one.number for one in self.find(key, field)}

    def mint(self, key, field, value=None, amount=None, ttl=None):
        self.made += 1
        if ttl == BRIEF:
            self.ended.add(key)
        else:
            self.versions.append(Version(self.made, key, field, value, amount, ttl))
        return {self.made}

    def contents(self):
        """{(key, field, value or count): ttl}. Equal values are shown until the last one ends."""
        found = {}
        for one in sorted(self.versions, key=lambda one: one.ttl or float("inf")):
            held = one.value if one.amount is None else count_of(self.find(one.key, one.field))
            found[one.key, one.field, held] = one.ttl
        return found

    # ---- reads ----

    def get(self, key, field=OWN):
        found = self.find(key, field)
        return {**status_of(found), "values": values_of(found), "count": count_of(found),
                "context": self.seen(key, field)}

    def get_all(self, key):
        parts = {name: self.get(key, name) for name in self.members(key)["values"]}
        return {**self.get(key), **self.exists(key), "context": self.seen(key),
                "fields": {name: one["values"] for name, one in parts.items()},
                "counts": {name: one["count"] for name, one in parts.items()
                           if one["count"] is not None}}

    def get_fields(self, key):
        fields = {name: values for name, values in self.get_all(key)["fields"].items() if values}
        several = any(len(values) > 1 for values in fields.values())
        return {"status": "conflict"} if several else {"fields": fields}

    def members(self, key):
        return {"values": sorted({one.field for one in self.find(key)} - {OWN})}

    def exists(self, key, field=None):
        return status_of(self.find(key, field))

    def keys(self, prefix):
        live = {one.key for one in self.versions}
        if any(key.startswith(prefix) for key in self.ended - live):
            raise Unpromised("an ended key is listed until its space is freed")
        return {"values": sorted(key for key in live if key.startswith(prefix))}

    # ---- writes ----

    def delete(self, key, context, field=None):
        gone = [one for one in self.find(key, field) if one.number in context]
        self.versions = [one for one in self.versions if one not in gone]
        self.reset |= {(key, one.field) for one in gone if one.amount is not None}
        self.check_counts()
        return {}

    def check_counts(self):
        if any(count_of(self.find(*place)) is not None for place in self.reset):
            raise Unpromised("an add may bring back a count that was removed")

    def put(self, key, value, context=frozenset(), field=OWN, ttl=None):
        self.delete(key, context, field)
        return {"context": context | self.mint(key, field, value, ttl=ttl)}

    def add(self, key, amount, field=OWN):
        if amount:
            self.mint(key, field, amount=amount)
        self.check_counts()
        return {"count": count_of(self.find(key, field)) or 0}

    def set(self, key, value, field=OWN, ttl=None):
        return self.put(key, value, self.seen(key, field), field, ttl)

    def remove(self, key, field=None):
        return {**self.exists(key, field), **self.delete(key, self.seen(key), field)}

    def update(self, key, value, field=OWN, ttl=None):
        if ttl == BRIEF:
            raise Unpromised("the value may end before the update reads it back")
        siblings = values_of(self.find(key, field))
        merged = bytes(sorted({*b"".join(siblings), *value}))
        if ttl or siblings != [merged]:
            self.set(key, merged, field, ttl)
        return {"values": [merged]}

    def set_fields(self, key, entries, ttl=None):
        for field, value in entries:
            self.set(key, value, field, ttl)
        return {}

    def add_members(self, key, names, ttl=None):
        for field in names:
            self.put(key, b"", field=field, ttl=ttl)
        return {}
