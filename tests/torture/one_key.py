"""one_key.py - one key on one server, as keys.md, consistency.md and redis.md describe it.

It knows nothing of nodes, replicas or purges: what has expired is gone. A key is a list of items,
each a value or an increment of some field, and a context is a set of items.

Each call is a method that takes the arguments of ways.py, or the words of a Redis command. It
returns the members that the reply must have; `status` is `ok` unless it says otherwise. The server
has taken the call at some unknown moment of `now`, so each time is a Span.
"""
import dataclasses
import math
from collections import namedtuple

OWN = b""  # the field of a key's own value
MEMBER = b"\xffs"  # begins the field of a member that a Redis client has added

Span = namedtuple("Span", "first last")  # in seconds
NEVER = Span(math.inf, math.inf)


@dataclasses.dataclass(eq=False)
class Item:
    field: bytes
    value: bytes | None = None  # None: it is an increment
    amount: int = 0
    by_redis: bool = False
    end: Span = NEVER


def is_number(value):
    return value.removeprefix(b"-").isdigit()


def plus(value, count):
    return b"%d" % (int(value) + count) if is_number(value) and count else value


def status_of(found):
    return {"status": "ok" if found else "not_found"}


class Key:
    def __init__(self):
        self.items, self.end, self.now = [], NEVER, Span(0, 0)

    def ends(self):
        """The times at which a part of the key expires."""
        return {self.end, *(one.end for one in self.items)} - {NEVER}

    def is_certain(self, now):
        """Whether nothing may expire within this span."""
        return all(end.last < now.first or now.last < end.first for end in self.ends())

    def advance(self, now):
        assert self.is_certain(now)
        self.now = now
        self.drop([one for one in self.items if min(one.end.last, self.end.last) < now.first])

    def after(self, seconds):
        return Span(self.now.first + seconds, self.now.last + seconds) if seconds else NEVER

    def find(self, field=None, member=False):
        """A member has two spellings."""
        return [one for one in self.items if field in (None, one.field) or (member and one.field == MEMBER + field)]

    def fields(self):
        return sorted({one.field for one in self.items} - {OWN})

    def values(self, field):
        return [one.value for one in self.find(field) if one.value is not None]

    def count(self, field):
        amounts = [one.amount for one in self.find(field) if one.value is None]
        return sum(amounts) if amounts else None

    def drop(self, gone):
        """A write to an empty key begins a new key, without the old expiry time."""
        self.items = [one for one in self.items if one not in gone]
        if not self.items:
            self.end = NEVER

    def replace(self, gone, item):
        self.items.append(item)
        self.drop(gone)

    def renew(self, end):
        """A new expiry time replaces the `ttl` of the key's own value."""
        self.end = end if self.items else NEVER
        for one in self.find(OWN):
            one.end = NEVER

    @staticmethod
    def last_end(items):
        return Span(*map(max, zip(*(one.end for one in items)))) if items else NEVER

    def end_of(self, field=None):
        return Span(*map(min, self.end, self.last_end(self.find(field))))

    def kept_end(self, field):
        return self.last_end([one for one in self.find(field) if one.value is not None])

    def left(self, field=None):
        end = self.end_of(field)
        return None if end == NEVER else Span(end.first - self.now.last, end.last - self.now.first)

    # ---- what the libraries, the command and HTTP read ----

    def get(self, field=OWN, sum=False):
        """Once Redis has incremented a number, its whole counter is a part of the value."""
        values, count = self.values(field), self.count(field)
        if any(one.by_redis for one in self.find(field)) and any(map(is_number, values)):
            values, count = [plus(one, count) for one in values], None
        elif sum and count is not None:
            values = [plus(one, count) for one in values] or [b"%d" % count]
        return {**status_of(self.find(field)), "values": sorted(set(values)), "count": count}

    def get_all(self):
        parts = {name: self.get(name) for name in self.fields()}
        return {**self.get(), **self.exists(), "fields": {name: one["values"] for name, one in parts.items()},
                "counts": {name: one["count"] for name, one in parts.items() if one["count"] is not None}}

    def members(self):
        return {"values": sorted({name.removeprefix(MEMBER) for name in self.fields()})}

    def exists(self, field=None, member=False):
        return status_of(self.find(field, member))

    def ttl(self, field=None):
        return {"ttl": self.left(field)} if self.find(field) else status_of(False)

    # ---- what they write ----

    def put(self, value, field=OWN, ttl=None, context=None):
        """Without a context it replaces nothing, but hides the increments of Redis."""
        hidden = [one for one in self.find(field) if one.by_redis and not ttl]
        self.replace(hidden if context is None else context, Item(field, value, end=self.after(ttl)))
        return {}

    def set(self, value, field=OWN, ttl=None, keep_ttl=False):
        if field == OWN and not keep_ttl and not self.fields():
            self.end = NEVER
        self.replace(self.find(field), Item(field, value, end=self.kept_end(field) if keep_ttl else self.after(ttl)))
        return {}

    def delete(self, context, field=OWN):
        self.drop([one for one in self.find(field) if one in context])
        return {}

    def remove(self, field=None, member=False):
        found = self.find(field, member)
        self.drop(found)
        return status_of(found)

    def add(self, amount, field=OWN, ttl=None):
        return {"count": self.write([{"op": "add", "field": field, "amount": amount}], ttl)["sums"][0]}

    def write(self, changes, ttl=None, persist=False, context=()):
        changed = {one["field"] for one in changes if one["op"] != "add"}
        for one in changes:
            if one["op"] != "delete":
                self.items.append(Item(one["field"], one.get("value"), one.get("amount", 0)))
        self.drop([one for one in context if one.field in changed])
        if ttl or persist:
            self.renew(self.after(ttl))
        return {"sums": [self.count(one["field"]) for one in changes if one["op"] == "add"]}

    def overwrite(self, changes, ttl=None, persist=False):
        """A write that reads the whole key first."""
        return self.write(changes, ttl, persist, self.find())

    def expire(self, seconds):
        self.renew(self.after(seconds))
        return self.exists()

    def persist(self):
        return self.expire(None)

    def add_members(self, names):
        for name in names:
            self.set(b"", name)
        return {}

    def remove_members(self, names):
        return {"count": sum(self.remove(name, member=True) == status_of(True) for name in names)}

    # ---- Redis, on a key that has either a value or fields ----

    def redis(self, words):
        return {"reply": getattr(self, words[0])(*words[1:])}

    def HGET(self, field):
        """The newest value plus the counter."""
        return plus((self.values(field) or [b"0"])[-1], self.count(field)) if self.find(field) else None

    def HGETALL(self):
        return [word for name in self.fields() for word in (name, self.HGET(name))]

    def HSET(self, field, value):
        new = not self.find(field)
        self.set(value, field)
        return int(new)

    def HDEL(self, field):
        return int(self.remove(field) == status_of(True))

    def HINCRBY(self, field, amount):
        self.items.append(Item(field, amount=amount, by_redis=True))
        return int(self.HGET(field))

    def HINCRBYFLOAT(self, field, amount):
        """It stores the sum as a value, which keeps the `ttl`."""
        self.set(plus(self.HGET(field) or b"0", amount), field, keep_ttl=True)
        return self.HGET(field)

    def GET(self):
        return self.HGET(OWN)

    def SET(self, value, option=None, seconds=None):
        self.replace(self.find(), Item(OWN, value, end=self.kept_end(OWN) if option == "KEEPTTL" else NEVER))
        if option != "KEEPTTL":
            self.renew(self.after(seconds))
        return b"OK"

    def INCRBY(self, amount):
        """As in Redis, the key keeps its expiry time."""
        end = self.end_of()
        total = self.HINCRBY(OWN, amount)
        if end != self.end:
            self.renew(end)
        return total

    def INCRBYFLOAT(self, amount):
        return self.HINCRBYFLOAT(OWN, amount)

    def SMEMBERS(self):
        return self.members()["values"]

    def SADD(self, name):
        """A set that only native clients have spelled keeps that spelling."""
        if name in self.SMEMBERS():
            return 0
        plain = self.items and not any(one.startswith(MEMBER) for one in self.fields())
        return self.HSET(name if plain else MEMBER + name, b"")

    def SREM(self, name):
        return self.remove_members([name])["count"]

    def EXISTS(self):
        return int(bool(self.items))

    def DEL(self):
        return self.HDEL(None)

    def TTL(self):
        return (self.left() or -1) if self.items else -2

    def EXPIRE(self, seconds):
        self.expire(seconds)
        return self.EXISTS()

    def PERSIST(self):
        expires = self.end_of() != NEVER
        if expires:
            self.persist()
        return int(expires)


def agrees(wanted, found):
    """A time that is left may be rounded to whole seconds."""
    if isinstance(wanted, Span):
        return found is not None and found >= 0 and wanted.first - 1 <= found <= wanted.last + 1
    return wanted == found


def differences(wanted, reply):
    """The names of the members in which a reply differs. Siblings come in no order."""
    reply = {**reply, "values": sorted(reply.get("values", ())), "counts": reply.get("counts") or {},
             "fields": {name: sorted(values) for name, values in reply.get("fields", {}).items()}}
    wanted = {"status": "ok", **wanted}
    if "body" in reply:  # HTTP shows one value, or else the counter, as it is
        wanted = {"status": wanted["status"], "values": wanted["values"] or [b"%d" % (wanted["count"] or 0)]}
        reply["values"] = [reply["body"]]
    return [name for name, one in wanted.items() if not agrees(one, reply.get(name))]
