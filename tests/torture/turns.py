"""turns.py - one user whose calls on each key take turns through all interfaces.

One thread makes all calls, so none overlap, and each reply is compared with one_key.py at once. A
key is *given up*, and a new one takes its place, when one server no longer explains it: a write was
not acknowledged, a fallback may have counted for it, or the key may have expired during it. Such a
read is only left out.

Keys stand on *shelves*, each with a prefix for listings. A read repairs a key, so a round lets
shelves rest while it wants an owner to stay behind.
"""
import collections
import contextlib
import itertools
import json
import random
import threading
import traceback

import callers
import clients
import real_redis
import ways
from checker import Finding
from one_key import NEVER, OWN, Key, Span, differences, is_number

SHELVES, SHELF_KEYS = 8, 12
KINDS = ("count", "cart", "count", "cart", "mixed", "tags")  # with a value; fields; both; members
FIELDS = (b"tea", b"milk", b"salt")
BRIEF_SECONDS = 4
TTLS = (BRIEF_SECONDS, 3600, 2 * 3600, 3 * 3600)
SLACK_SECONDS = 0.5  # between this clock and the cluster's time
CALL_SECONDS = 0.5  # No call begins so shortly before an expiry time.
LIBRARY_MS = 2000  # their default time-out
# No reply tells that a fallback has counted. But while two owners run, a request first waits so long
# for them, and then others do not wait for a while (algorithms.md, When a fallback counts).
RELAY_SECONDS, NO_RELAY_SECONDS = 0.2, 5
LISTING_SHARE = 0.06  # of the visits

# The weight of each call, and its arguments. Those with ? are optional.
NATIVE = {
    "get": (4, "field? sum?"), "get_all": (5, ""), "exists": (1, "field?"), "ttl": (4, "field?"),
    "set": (6, "value field? ttl? keep_ttl?"), "put": (1, "value field? ttl?"), "add": (6, "amount field? ttl?"),
    "write": (2, "changes ttl? persist?"), "overwrite": (2, "changes ttl? persist?"),
    "expire": (4, "seconds"), "persist": (1, ""), "remove": (4, "field?"),
    "members": (4, ""), "add_members": (12, "names"), "remove_members": (4, "names"),
}
REDIS = {
    "GET": (3, ""), "SET": (2, "value expiry?"), "INCRBY": (6, "amount"), "INCRBYFLOAT": (1, "amount"),
    "HGET": (1, "name"), "HGETALL": (2, ""), "HSET": (2, "name value"), "HDEL": (1, "name"),
    "HINCRBY": (6, "name amount"), "HINCRBYFLOAT": (1, "name amount"),
    "SMEMBERS": (3, ""), "SADD": (5, "name"), "SREM": (2, "name"),
    "EXISTS": (1, ""), "TTL": (2, ""), "EXPIRE": (2, "seconds"), "PERSIST": (1, ""), "DEL": (2, ""),
}
STRINGS, SETS = {"GET", "INCRBY", "INCRBYFLOAT"}, {"SMEMBERS", "SADD", "SREM", "members", "add_members", "remove_members"}
ON_ANY_KEY = {"get_all", "exists", "ttl", "expire", "persist", "remove", "EXISTS", "TTL", "EXPIRE", "PERSIST", "DEL"}
READS = {"get", "get_all", "exists", "ttl", "members", "GET", "HGET", "HGETALL", "SMEMBERS", "EXISTS", "TTL"}
BLIND = {"put", "add", "write", "add_members"}  # They have no context, so nothing reads the key for them.
INCREMENTS = {"INCRBY", "HINCRBY"}
TTL_CALLS = {"http bulk": None, **dict.fromkeys(("redis1", "redis2"), ("TTL", {"words": ("TTL",)}))}  # of those without `ttl`
# By the first member of the reply that differs.
WRONG = {"status": "wrong-presence", "values": "wrong-value", "fields": "wrong-fields", "ttl": "wrong-expiry",
         "count": "wrong-count", "counts": "wrong-count", "sums": "wrong-count", "reply": "wrong-redis-reply"}

# Only the libraries can use each other's contexts.
Read = collections.namedtuple("Read", "field context items")


class Redis(clients.Redis):
    def call(self, operation, given):
        words = ("KEYS", given["prefix"] + b"*") if operation == "keys" else (given["words"][0], given["key"], *given["words"][1:])
        try:
            self.connect()
            [reply] = self.pipeline([words])
            merged = words[0] == "DEL" and reply == (":", 0) and b"merged_commands:0\r" not in self("INFO")
        except (ConnectionError, AssertionError) as error:
            self.close()
            return clients.answer_to(error)
        if reply[0] == "-":
            return self.answer("add", {}, *reply)
        if merged:  # Such a DEL does not count its key.
            return {"status": "unknown"}
        return {"status": "ok", "values" if operation == "keys" else "reply": real_redis.plain(reply)}


class Http(ways.Http):
    def call(self, operation, given):
        """A listing has pages of the default size."""
        if operation != "keys":
            return super().call(operation, given)
        keys, page = [], {"next": ""}
        while page["next"] is not None:
            code, _, body = self.ask("GET", "/keys", {**given, **({"after": page["next"]} if page["next"] else {})})
            page = json.loads(body)
            if code != 200:
                return page
            keys += map(ways.from_json, page["keys"])
        return {"status": "ok", "values": keys}


class Command(clients.Command):
    def __init__(self, program):
        self.program = program

    def connect(self, endpoints):
        self.words = [self.program, *clients.node_options(endpoints)]


class Library:
    def __init__(self, stack, command, kind):
        self.caller, self.kind = callers.Caller(command), kind
        stack.enter_context(self.caller.process)
        stack.callback(self.caller.process.kill)

    def connect(self, endpoints):
        self.call = self.kind(self.caller, endpoints, direct=False).call
        self.caller.connect(endpoints, timeout=LIBRARY_MS)


def open_all(stack, rig):
    """Each interface by its name, with default options."""
    def closing(way):
        return stack.enter_context(contextlib.closing(way))
    return {**{name: Library(stack, command, ways.LibraryOfC if name == "C" else ways.Library)
               for name, command in callers.commands().items()},
            **{gateway.name: closing(Redis(gateway.address)) for gateway in rig.redis},
            **{name: closing(clients.Http(rig.gateways[-1].address, kind)) for name, kind in (("http", Http), ("http bulk", ways.HttpBulk))},
            "command": Command(rig.cartwheel)}


class Judged:
    """A key, with what its user remembers."""

    def __init__(self, name, kind, order):
        self.name, self.kind, self.model = name, kind, Key()
        self.order = itertools.cycle(order)  # of the interfaces
        self.read = None  # a Read that only increments have followed
        self.missed = False  # A node was away for a write, and no call has come since its return.
        self.summed = False  # Redis has incremented a stored value since the key was last empty.
        self.lines = []  # for people


class Dice(random.Random):
    """Draws calls whose outcome the manual states."""

    def __init__(self, seed):
        super().__init__(seed)
        self.numbers = itertools.count(1000, 1000)

    def argument(self, name):
        return {"field": lambda: self.choice(FIELDS), "name": lambda: self.choice(FIELDS),
                "names": lambda: self.sample(FIELDS, self.randint(1, 2)),
                "value": lambda: b"%s%d" % (b"text" * (self.random() < 0.1), next(self.numbers)),
                "amount": lambda: self.choice((1, 2, 7, 30, -1, -5)),
                "ttl": lambda: self.choice(TTLS + (BRIEF_SECONDS,)), "seconds": lambda: self.choice(TTLS),
                "expiry": lambda: self.choice((("KEEPTTL",), ("EX", self.choice(TTLS)))),
                }.get(name, lambda: True)()

    def changes(self, operation):
        """A delete needs a context."""
        ops = self.choices(("put", "add", "delete") if operation == "overwrite" else ("put", "add", "add"), k=self.randint(1, 3))
        members = {"put": ["value"], "add": ["amount"], "delete": []}
        return [{"op": op, "field": field, **{name: self.argument(name) for name in members[op]}}
                for op, field in zip(ops, self.sample(FIELDS, len(ops)))]

    def arguments(self, key, operation, words):
        given = {}
        for word in words.split():
            name = word.rstrip("?")
            odds = {"count": 0, "cart": 1 if operation in ("get", "set", "put", "add") else 0.5}.get(key.kind, 0.5) if name == "field" else 0.3
            if name == word or (self.random() < odds and not (name in ("keep_ttl", "persist") and "ttl" in given)):
                given[name] = self.changes(operation) if name == "changes" else self.argument(name)
        return given

    @staticmethod
    def suits(key, operation):
        model = key.model
        if operation in ON_ANY_KEY or key.kind == "tags" or operation in SETS:
            return operation in ON_ANY_KEY or (operation in SETS) == (key.kind == "tags")
        if operation in STRINGS or operation == "SET":
            return key.kind != "cart" and (operation == "SET" or not model.fields())
        if operation in REDIS:
            return key.kind != "count" and not model.find(OWN)
        return key.kind != "count" or operation not in ("write", "overwrite")

    @staticmethod
    def is_stated(model, operation, given):
        field = given.get("name", given.get("field", OWN))
        if "INCRBY" in operation:
            return all(map(is_number, model.values(field)))
        # The edge case `A plain put beside a conditional write` has many exceptions.
        blind = [field] if operation == "put" else [one["field"] for one in given.get("changes", ()) if one["op"] == "put" and operation == "write"]
        return not any(one.by_redis for name in blind for one in model.find(name))

    @staticmethod
    def bias(key, operation, away):
        """A node is to miss deletes. After its return, any call but a blind write would bring it up to date."""
        if away:
            return 4 if operation in ("remove", "DEL") and key.model.items else 1
        return 8 if key.missed and operation in BLIND else 1

    def call(self, key, way, away):
        """(operation, arguments) for this interface, which may not have that call."""
        if key.read and isinstance(way, Library) and key.model.find(key.read.field) != key.read.items:
            field = {"field": key.read.field} if key.read.field else {}
            if self.random() < 0.5 or (key.model.fields() and not field):
                return "put", {"value": self.argument("value"), **field, "context": key.read}
            return "delete", {**field, "context": key.read}
        table = {name: row for name, row in (REDIS if isinstance(way, Redis) else NATIVE).items() if self.suits(key, name)}
        while True:
            [operation] = self.choices(list(table), [weight * self.bias(key, name, away) for name, (weight, _) in table.items()])
            given = self.arguments(key, operation, table[operation][1])
            if not self.is_stated(key.model, operation, given):
                continue
            if operation not in REDIS:
                return operation, given
            expiry = given.pop("expiry", ())
            return operation, {"words": (operation, *given.values(), *expiry)}


class Turns:
    def __init__(self, stack, rig, seed):
        self.rig, self.history, self.dice = rig, rig.history, Dice(seed)
        self.ways = open_all(stack, rig)
        self.listers = itertools.cycle(name for name in self.ways if name != "http bulk")
        self.numbers, self.given_up = itertools.count(), set()
        self.shelves = [[self.new_key(shelf, KINDS[place % len(KINDS)]) for place in range(SHELF_KEYS)] for shelf in range(SHELVES)]
        self.findings, self.lines = [], {}  # `lines` are those of the keys with findings
        self.made_calls, self.counts = 0, collections.Counter()  # by `judged`, or why not
        self.judged = collections.Counter()  # by interface
        self.doubt_until = 0  # A fallback may count until then.
        self.lock = threading.Lock()  # It is held during a call.
        self.awake, self.away, self.behind = range(SHELVES), False, False  # The round sets these.
        self.stopping, self.thread = threading.Event(), threading.Thread(target=self.run)
        self.connect()
        stack.callback(self.stop)
        self.thread.start()

    def new_key(self, shelf, kind):
        return Judged(b"shelf%d/%s%d" % (shelf, kind.encode(), next(self.numbers)), kind, self.dice.sample(list(self.ways), len(self.ways)))

    def connect(self, first=None):
        """New clients, which name this node first, or else different ones."""
        with self.resting():
            for turn, way in enumerate(one for one in self.ways.values() if isinstance(one, (Library, Command))):
                way.connect(sorted(self.rig.endpoints(turn), key=lambda one: first is None or one != first.client_endpoint))

    @contextlib.contextmanager
    def resting(self):
        awake, self.awake = self.awake, ()
        with self.lock:
            try:
                yield
            finally:
                self.awake = awake

    def stop(self):
        self.stopping.set()
        self.thread.join()

    def run(self):
        try:
            while not self.stopping.is_set():
                shelves = self.awake
                if not shelves:
                    self.stopping.wait(0.01)
                    continue
                with self.lock:
                    self.visit(self.dice.choice(shelves))
        except Exception:
            self.findings.append(Finding("client-fails", traceback.format_exc()))

    def visit(self, shelf):
        if self.dice.random() < LISTING_SHARE:
            return self.list(shelf, next(self.listers))
        key = self.dice.choice(self.shelves[shelf])
        # An expiry time that a returned node has passed on would show in no other call.
        for asks_ttl in (False, True) if key.missed and not self.away else [False] * self.dice.randint(1, 4):
            now = self.history.now()
            if key.name not in self.given_up and key.model.is_certain(self.span(now, now + CALL_SECONDS)):
                key.model.advance(self.span(now, now))
                name = next(key.order)
                self.take_turn(key, name, TTL_CALLS.get(name, ("ttl", {})) if asks_ttl else None)

    @staticmethod
    def span(began, ended):
        return Span(began - SLACK_SECONDS, ended + SLACK_SECONDS)

    def ask(self, name, operation, given):
        """Returns the reply, the time of the call, and why it cannot be judged."""
        began = self.history.now()
        reply = self.ways[name].call(operation, dict(given))
        ended = self.history.now()
        if ended - began >= RELAY_SECONDS and operation != "keys" and len(self.rig.members) > 3:
            self.doubt_until = ended + NO_RELAY_SECONDS
        if not clients.is_expected(reply["status"]):
            self.findings.append(Finding("answer-%s" % reply["status"], "%s: %s %s: %s" % (name, operation, given, reply)))
        why = "failed" if reply["status"] not in ("ok", "not_found") else "a fallback may have counted" if began < self.doubt_until else None
        if reply["status"] in ("no_node", "broken"):
            self.stopping.wait(0.1)  # A gateway is down, and would fail many more calls.
        return reply, self.span(began, ended), why

    def take_turn(self, key, name, call=None):
        way = self.ways[name]
        while True:
            operation, given = call or self.dice.call(key, way, self.away)
            sent, known = ({"context": key.read.context}, {"context": key.read.items}) if "context" in given else ({}, {})
            knows_sets = isinstance(way, Library) and name != "C"  # The others use the stored names.
            if knows_sets and operation in ("exists", "remove") and "field" in given:
                known["member"] = True
            if not knows_sets and operation in SETS and operation in NATIVE:
                if operation != "add_members":
                    continue
                operation, given = "set", {"value": b"", "field": given["names"][0]}
            with contextlib.suppress(ways.Cannot):
                reply, now, why = self.ask(name, operation, {"key": key.name, **given, **sent})
                break
        shown = {member: one for member, one in reply.items() if member in (*WRONG, "body", "message") and one not in (None, "", [], {})}
        key.lines.append("%.3f-%.3f %s: %s %s -> %s" % (now.first + SLACK_SECONDS, now.last - SLACK_SECONDS, name, operation,
                                                      {**given, **dict.fromkeys(sent, "of the last get")}, shown))
        why = why or (None if key.model.is_certain(now) else "at an expiry time")
        self.tally(name, why)
        if why is None:
            key.model.advance(now)
            self.judge(key, operation, {**given, **known}, reply)
            self.remember(key, way, operation, given, reply)
        elif operation not in READS:
            self.give_up(key)

    def tally(self, name, why):
        self.made_calls += 1
        self.counts[why or "judged"] += 1
        self.judged[name] += why is None

    def judge(self, key, operation, given, reply):
        model = key.model
        key.summed &= bool(model.items)
        key.summed |= "FLOAT" in operation and any(one.end != NEVER for one in model.items)
        wanted = model.redis(**given) if operation in REDIS else getattr(model, operation)(**given)
        key.summed |= any(one.by_redis and model.values(one.field) for one in model.items)
        if wrong := differences(wanted, reply):
            self.find(WRONG[wrong[0]], key, "%s; one server answers %s" % (key.lines[-1], wanted))

    def remember(self, key, way, operation, given, reply):
        model = key.model
        key.missed = self.away and (key.missed or operation not in READS)
        if operation == "get" and isinstance(way, Library) and not model.ends():
            field = given.get("field", OWN)
            key.read = Read(field, reply["context"], model.find(field))
        elif operation not in READS | INCREMENTS | {"add"} or model.ends():
            key.read = None

    def find(self, name, key, text):
        ending = "-after-redis-increment" * key.summed + "-while-behind" * self.behind
        self.findings.append(Finding(name + ending, "%s at %s" % (key.name.decode(), text), key.name.decode()))
        self.lines[key.name.decode()] = key.lines
        self.give_up(key)

    def give_up(self, key):
        self.given_up.add(key.name)
        for shelf, keys in enumerate(self.shelves):
            if key in keys:
                keys[keys.index(key)] = self.new_key(shelf, key.kind)

    def list(self, shelf, name):
        reply, now, why = self.ask(name, "keys", {"prefix": b"shelf%d/" % shelf})
        self.tally(name, why)
        if why is not None:
            return
        listed = collections.Counter(one for one in reply["values"] if one not in self.given_up)
        for key in list(self.shelves[shelf]):
            times = listed.pop(key.name, 0)
            if key.model.is_certain(now):
                key.model.advance(now)
                if times != bool(key.model.items):
                    key.lines.append("%.3f %s: a listing has it %d times" % (now.first + SLACK_SECONDS, name, times))
                    self.find("wrong-listing", key, key.lines[-1])
        self.findings += [Finding("wrong-listing", "%s lists %r, which is not on shelf %d" % (name, one, shelf)) for one in listed]

    def read_back(self):
        """After `stop`: each shelf, and all of each key."""
        for shelf, keys in enumerate(self.shelves):
            self.list(shelf, next(self.listers))
            for key, operation in itertools.product(list(keys), ("get_all", "ttl")):
                if key.name not in self.given_up:
                    self.take_turn(key, "Python", (operation, {}))
