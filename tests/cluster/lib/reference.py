"""reference.py - docs/develop/keys.md for one client at a time, as the model of test_ways.py.

The store is a list of versions, and a context is a set of their numbers. A count is the sum of the
adds that no write has replaced. The end of a key is a version too, and goes with the key's last
value. Each operation is a method with the arguments of callers.py. It returns the members that an
answer must have; `status` is `ok` unless it says otherwise.
"""
from collections import namedtuple

OWN = b""  # the field of a key's own value
BRIEF = 1  # a value or key with this ttl ends before the next operation; nothing else ends
NEVER = float("inf")
FIELDS = "fields"  # in a context: its client knows that the key has had fields

Version = namedtuple("Version", "number key field value amount ttl")


class Unpromised(Exception):
    """The documents allow several outcomes. The model may be half changed."""


def values_of(versions, newest=False):
    values = [one.value for one in versions if one.amount is None]
    return values[-1:] if newest else sorted(set(values))


def count_of(versions):
    amounts = [one.amount for one in versions if one.amount is not None]
    return sum(amounts) if amounts else None


def status_of(found):
    return {"status": "ok" if found else "not_found"}


class Reference:
    def __init__(self):
        self.versions, self.made = [], 0
        self.ends = {}  # by key

    def run(self, operation, arguments):
        wanted = {"status": "ok", **getattr(self, operation)(**arguments)}
        ended = [one for one in self.versions if BRIEF in (one.ttl, self.end(one.key))]
        self.drop(ended)
        self.ends = {key: end for key, end in self.ends.items() if self.find(key)}
        return wanted

    def find(self, key, field=None):
        return [one for one in self.versions if one.key == key and field in (None, one.field)]

    def drop(self, gone):
        self.versions = [one for one in self.versions if one not in gone]

    def has_fields(self, key):
        return self.find(key) != self.find(key, OWN)

    def has_plain_end(self, key):
        """Whether the key has an end that goes with its own value."""
        return key in self.ends and not self.has_fields(key)

    def end(self, key):
        return self.ends[key].ttl if key in self.ends else NEVER

    def left(self, key, field=None):
        return min(self.end(key), max((one.ttl for one in self.find(key, field)), default=NEVER))

    def seen(self, key, field=None):
        context = {one.number for one in self.find(key, field)}
        if field or self.has_fields(key):
            context.add(FIELDS)
        if key in self.ends and (field is None or (field == OWN and self.has_plain_end(key))):
            context.add(self.ends[key].number)
        return context

    def mint(self, key, field, value=None, amount=None, ttl=NEVER):
        self.made += 1
        self.versions.append(Version(self.made, key, field, value, amount, ttl))
        return {self.made, FIELDS} if field else {self.made}

    def mint_end(self, key, ttl):
        self.made += 1
        self.ends[key] = Version(self.made, key, None, None, None, ttl)
        return {self.made}

    def renew(self, key, ttl):
        own = self.find(key, OWN)
        self.versions = [one._replace(ttl=NEVER) if one in own else one for one in self.versions]
        return self.mint_end(key, ttl)

    def covers_end(self, key, context):
        return key in self.ends and self.ends[key].number in context

    def kept_ttl(self, key, field, read):
        """For `keep_ttl`. `read` is the time left that a read with `times` has found."""
        return max((one.ttl for one in self.find(key, field) if one.amount is None),
                   default=read if self.end(key) == NEVER else NEVER)

    def contents(self):
        """{(key, field, value or count): ttl}, and {(key,): ttl} for the end of a key. Equal values
        are shown until the last one ends."""
        found = {(key,): end.ttl for key, end in self.ends.items() if end.ttl != NEVER}
        for one in sorted(self.versions, key=lambda one: one.ttl):
            held = one.value if one.amount is None else count_of(self.find(one.key, one.field))
            found[one.key, one.field, held] = one.ttl
        return found

    # ---- reads ----

    def get(self, key, field=OWN, newest=False):
        found = self.find(key, field)
        return {**status_of(found), "values": values_of(found, newest), "count": count_of(found),
                "context": self.seen(key, field)}

    def get_all(self, key, newest=False):
        parts = {name: self.get(key, name, newest) for name in self.members(key)["values"]}
        return {**self.get(key, OWN, newest), **self.exists(key), "context": self.seen(key),
                "fields": {name: one["values"] for name, one in parts.items()},
                "counts": {name: one["count"] for name, one in parts.items()
                           if one["count"] is not None}}

    def get_fields(self, key, newest=False):
        fields = {name: one for name, one in self.get_all(key, newest)["fields"].items() if one}
        several = any(len(values) > 1 for values in fields.values())
        return {"status": "conflict"} if several else {"fields": fields}

    def members(self, key):
        return {"values": sorted({one.field for one in self.find(key)} - {OWN})}

    def exists(self, key, field=None):
        return status_of(self.find(key, field))

    def ttl(self, key, field=None):
        return {"ttl": self.left(key, field)} if self.find(key, field) else status_of(False)

    def keys(self, prefix):
        return {"values": sorted({one.key for one in self.versions if one.key.startswith(prefix)})}

    # ---- writes ----

    def delete(self, key, context, field=None):
        self.drop([one for one in self.find(key, field) if one.number in context])
        if field is None and self.covers_end(key, context):
            del self.ends[key]
        return {}

    def write(self, key, changes, context=frozenset(), ttl=None, persist=False, keep_ttl=False,
              read=NEVER):
        deletes, puts, adds = ({one.get("field", OWN): one for one in changes if one["op"] == op}
                               for op in ("delete", "put", "add"))
        ttls = {field: self.kept_ttl(key, field, read) if keep_ttl else one.get("ttl", NEVER)
                for field, one in puts.items()}
        end, made = self.end(key), set()
        for field in [*puts, *(field or None for field in deletes)]:
            self.delete(key, context, field)
        if ttl or persist:
            made |= self.renew(key, ttl or NEVER)
        elif keep_ttl and OWN in deletes and end != NEVER:
            made |= self.mint_end(key, end)
        for field, one in puts.items():
            self.drop([old for old in self.find(key, field)  # a member that is put again
                       if field and old.value == one["value"] and old.ttl <= ttls[field]])
            made |= self.mint(key, field, one["value"], ttl=ttls[field])
        for field, one in adds.items():
            self.mint(key, field, amount=one["amount"])
        return {"sums": [count_of(self.find(key, field)) for field in adds],
                "context": context | made | ({FIELDS} if any([*deletes, *adds]) else set())}

    def overwrite(self, key, changes, **end):
        """A write that reads the whole key first."""
        done = self.write(key, changes, self.seen(key), read=self.left(key), **end)
        return {"sums": done["sums"]}

    def put(self, key, value, context=frozenset(), field=OWN, ttl=NEVER, keep_ttl=False):
        if not (field or keep_ttl) and self.covers_end(key, context) and self.has_plain_end(key):
            if FIELDS in context:
                raise Unpromised("the key had fields at the read, and has none at the put")
            del self.ends[key]
        change = {"op": "put", "field": field, "value": value, "ttl": ttl}
        return {"context": self.write(key, [change], context, keep_ttl=keep_ttl)["context"]}

    def add(self, key, amount, field=OWN, ttl=None):
        if amount or ttl:
            self.write(key, [{"op": "add", "field": field, "amount": amount}], ttl=ttl)
        return {"count": count_of(self.find(key, field)) or 0}

    def expire(self, key, seconds):
        self.renew(key, seconds)
        return self.exists(key)

    def persist(self, key):
        return self.expire(key, NEVER)

    def set(self, key, value, field=OWN, ttl=NEVER, keep_ttl=False):
        return self.put(key, value, self.seen(key, field), field, ttl, keep_ttl)

    def remove(self, key, field=None):
        return {**self.exists(key, field), **self.delete(key, self.seen(key), field)}

    def update(self, key, value, field=OWN, ttl=NEVER, keep_ttl=False):
        if ttl == BRIEF:
            raise Unpromised("the value may end before the update reads it back")
        siblings = values_of(self.find(key, field))
        merged = bytes(sorted({*b"".join(siblings), *value}))
        if ttl != NEVER or siblings != [merged]:
            self.set(key, merged, field, ttl, keep_ttl)
        return {"values": [merged]}

    def set_fields(self, key, entries, ttl=NEVER):
        for field, value in entries:
            self.set(key, value, field, ttl)
        return {}

    def add_members(self, key, names, ttl=NEVER):
        for field in names:
            self.put(key, b"", field=field, ttl=ttl)
        return {}

    def remove_fields(self, key, names):
        return {"count": sum(self.remove(key, field)["status"] == "ok" for field in names)}
