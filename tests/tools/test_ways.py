#!/usr/bin/python3
# tier: release
"""test_ways.py - every way in does what it is told, or says no.

A seed gives a history of operations, some of them with a mistake. Each way of ways.py runs it on
keys of its own, and must answer as reference.py does. After each write or mistake, an export must
equal the model. The Python client stands in for a way that lacks an operation.

In a second phase only fallbacks answer, and each way must refuse to delete.

A new operation needs a row in OPERATIONS, a method of Reference, and a row in each table of ways.py
and tests/client/caller.* that has it. A new argument needs a row in ARGUMENTS.

Environment: SEED runs one history; WAYS_SECONDS runs new ones for so long. Others as in harness.py.
"""
import base64
import contextlib
import copy
import json
import os
import random
import reprlib
import time
from collections import Counter, namedtuple
from datetime import datetime

import harness
import ways
from cluster import Cluster, ClusterCase
from commands import DONE
from http_gateway import Gateway
from redis_gateway import RedisGateway
from reference import BRIEF, NEVER, OWN, Reference, Unpromised

SEEDS = (8, 11, 18, 20, 32, 52, 72)  # chosen so that `newest` and each of ENDS change outcomes
STEPS = 50
STAND_IN = "Python"
HOUR = 3600
PREFIX = b"%09d/%-14s/"  # of the seed and the way
KEY_BYTES = 1024 - len(PREFIX % (0, b""))

# The weight of each operation, and its arguments. Those with ? are optional.
OPERATIONS = {
    "get": (4, "key field? newest? r? strict?"),
    "get_all": (4, "key newest? r? strict?"),
    "get_fields": (1, "key newest? r?"),
    "members": (1, "key r?"),
    "exists": (2, "key field?"),
    "ttl": (3, "key field? r? strict?"),
    "keys": (1, "prefix"),
    "put": (6, "key value context? field? ttl? keep_ttl? w? strict?"),
    "set": (6, "key value field? ttl? keep_ttl? r? w? strict?"),
    "update": (2, "key value field? ttl? keep_ttl? r?"),
    "set_fields": (1, "key entries ttl? w?"),
    "add_members": (1, "key names ttl? w?"),
    "remove_fields": (1, "key names r?"),
    "add": (5, "key amount field? ttl? w? strict?"),
    "write": (3, "key context? ttl? keep_ttl? persist? changes w? strict?"),
    "overwrite": (3, "key ttl? keep_ttl? persist? changes w? strict?"),
    "expire": (3, "key seconds w? strict?"),
    "persist": (2, "key w? strict?"),
    "delete": (4, "key context field? w?"),
    "remove": (3, "key field? r?"),
}
READS = ("get", "get_all", "get_fields", "members", "exists", "ttl", "keys")
ENDS = {"ttl", "keep_ttl", "persist"}  # two of them in one call are a mistake
QUORUMS = ("r", "w", "strict")  # with all nodes up, they change no outcome

ODD = [b"milk", b"a b", b" a ", b"a/../b//", b"+?&=#%41;", b"%", b"\0", b"a\0b", b"\xff\xfe", b"\r\n",
       b"\t\x1b[2J\x7f", b"-", b"-5", b"-h", b"--", b"--json", b"it's", b'"', b"'\"\\", b"C:\\d\\",
       rb"\x5a", b"#", b"007", b"null", b"__proto__", b"=1+1", b"\xed\xa0\x80", b"\xc0\x80",
       b'{"a": [1.10, "it\'s \\""]}', b'{"base64":"QQ=="}', "\ufeffa".encode(),
       "mu\u0308ß\U0001f6d2\u2028".encode(), "\ufffd".encode()]

# How a History draws each argument. `given` has the arguments before it.
ARGUMENTS = {
    "key": lambda self, given: self.choice(self.keys),
    "prefix": lambda self, given: self.choice(self.keys)[:self.choice([0, 1, 2, KEY_BYTES])],
    "field": lambda self, given: self.choice(self.fields),
    "names": lambda self, given: self.sample(self.fields, self.randrange(3)),
    "entries": lambda self, given: [(one, self.value()) for one in self.sample(self.fields, 2)],
    "value": lambda self, given: self.value(),
    "context": lambda self, given: self.recent_context(given["key"]),
    "ttl": lambda self, given: self.choice([BRIEF, 315360000, *range(HOUR, 12 * HOUR, HOUR)]),
    "seconds": lambda self, given: self.choice([BRIEF, 315360000, HOUR, 5 * HOUR, 9 * HOUR]),
    "changes": lambda self, given: self.changes(given),
    "amount": lambda self, given: self.choice([1, 1, -1, -1, 0, 41, 2 ** 32, -2 ** 45 - 1]),
    "r": lambda self, given: self.randint(1, 3),
    "w": lambda self, given: 3,
    **dict.fromkeys(["strict", "newest", "keep_ttl", "persist"], lambda self, given: True),
}
# The arguments of each kind of change in a write.
CHANGES = {"put": "field? value ttl?", "delete": "field?", "add": "field? amount"}
# Values that an operation with this argument must refuse.
WRONG = {"key": [b"k" * (KEY_BYTES + 1)], "field": [b"", b"f" * 256], "r": [4, -1], "w": [4, 259],
         **dict.fromkeys(["ttl", "seconds"], [0, -1, 1.5, "soon", "", 315360001, 2 ** 32 + HOUR]),
         "changes": [[], [{"op": "add", "field": b"twice", "amount": 1}] * 2],
         "amount": [1.5, "many", "", 2 ** 53 + 2, -2 ** 62]}
# Options that an operation without this argument must refuse.
FOREIGN = {"feild": "milk", "Field": "milk", "tll": HOUR, "EX": HOUR, "ttl": HOUR, "amount": 5,
           "keep_ttl": True, "persist": True}
# Other words by which a refusal may name an argument.
SPELLINGS = {"keep_ttl": ["keep-ttl", "keepttl"], "seconds": ["ttl", "time"], "changes": ["change"]}

# In `given`, a context is the number of the step that returned it.
Step = namedtuple("Step", "operation given mistake wanted contents")


class History(random.Random):
    """The steps of a seed. Few keys and fields, so that operations meet."""

    def __init__(self, seed):
        super().__init__(seed)
        self.keys = self.sample([*ODD, b"k" * KEY_BYTES], self.randint(1, 3))
        self.fields = self.sample([*ODD, b"f" * 255], 3)
        self.odds = {"field": self.choice([0.1, 0.5, 0.5])}  # a key without fields has other rules
        self.model, self.steps = Reference(), []
        while len(self.steps) < STEPS:
            with contextlib.suppress(Unpromised):
                self.steps.append(self.step())

    def value(self):
        return self.choice([b"", self.randbytes(self.choice([3, 5000])), *self.sample(ODD, 5)])

    def recent_context(self, key):
        found = [number for number, step in enumerate(self.steps)
                 if "context" in step.wanted and step.given["key"] == key]
        if not found:
            raise Unpromised("there is no context yet")
        return self.choice(found[-3:])

    def draw(self, names, outer=()):
        """Arguments for a row of OPERATIONS, or for one of CHANGES inside the call `outer`."""
        given = {}
        for word in names.split():
            name = word.rstrip("?")
            excluded = name in ENDS and (ENDS & set(given) or "keep_ttl" in outer)
            if name == word or (self.random() < self.odds.get(name, 0.5) and not excluded):
                given[name] = ARGUMENTS[name](self, given)
        return given

    def changes(self, given):
        drawn = [{"op": op, **self.draw(CHANGES[op], given)}
                 for op in self.choices(list(CHANGES), k=self.randint(1, 4))]
        return list({(one["op"], one.get("field")): one for one in drawn}.values())

    def step(self):
        [operation] = self.choices(list(OPERATIONS), [weight for weight, _ in OPERATIONS.values()])
        given = self.draw(OPERATIONS[operation][1])
        if operation == "write" and any(one["op"] == "delete" for one in given["changes"]):
            given["context"] = self.recent_context(given["key"])
        if self.random() < 0.2 and given.get("names") != []:
            names = OPERATIONS[operation][1].replace("?", "").split()
            allowed = set(names) - (ENDS - set(given) if ENDS & set(given) else set())
            name, one = self.choice(
                [(name, one) for name in sorted(allowed) for one in WRONG.get(name, [])] +
                [pair for pair in FOREIGN.items() if pair[0] not in allowed])
            return Step(operation, {**given, name: one}, name, {}, self.model.contents())
        arguments = {name: one for name, one in given.items() if name not in QUORUMS}
        if "context" in given:
            arguments["context"] = self.steps[given["context"]].wanted["context"]
        model = copy.deepcopy(self.model)
        wanted = model.run(operation, arguments)
        self.model = model
        return Step(operation, given, None, wanted, model.contents())


class Lane:
    """One way in one history: its keys begin with `prefix`."""

    def __init__(self, name, way, stand_in, prefix):
        self.name, self.way, self.stand_in, self.prefix = name, way, stand_in, prefix
        self.contexts = {}  # by step: the way that can use it, and the context

    def take(self, number, step):
        """Returns the way that took the step, and its answer."""
        given = {name: self.prefix + one if name in ("key", "prefix") else one
                 for name, one in step.given.items()}
        way = self.way
        if "context" in given:
            way, given["context"] = self.contexts[given["context"]]
        try:
            answer = way.call(step.operation, dict(given))
        except ways.Cannot:
            way, answer = self.stand_in, self.stand_in.call(step.operation, given)
        if answer.get("context"):
            self.contexts[number] = way, answer["context"]
        elif "context" in step.wanted:  # a read covers the same as this get or set
            read = self.stand_in.call("get_all" if step.operation == "get_all" else "get",
                                      {name: given[name] for name in ("key", "field") if name in given})
            self.contexts[number] = self.stand_in, read["context"]
        return way, answer


def rounded(seconds):
    """To whole hours, so that it does not matter how long a history takes."""
    return NEVER if seconds is None else HOUR * round(seconds / HOUR)


def exported(item, key=None, field=OWN):
    """Yields the pairs of Reference.contents for an object of an export."""
    def left(name):
        end = item.get(name)
        return rounded(end and datetime.fromisoformat(end).timestamp() - time.time())

    def member(name, coded, default):
        if coded in item:
            return base64.b64decode(item[coded])
        return item[name].encode() if name in item else default
    key, field = member("key", "key_base64", key), member("field", "field_base64", field)
    value = member("value", "base64", None)
    if "key_expires" in item:
        yield (key,), left("key_expires")
    if value is not None:
        yield (key, field, value), left("expires")
    if "count" in item:
        yield (key, field, item["count"]), NEVER
    for inner in item.get("siblings", []) + item.get("fields", []):
        yield from exported(inner, key, field)


class Ways(harness.Case):
    options = None

    def check_answer(self, lane, step, answer):
        if step.mistake:
            self.assertIn(answer["status"], ("bad_request", "too_large"), answer)
            if answer["message"] is not ways.HIDDEN:
                words = [step.mistake.lower(), *SPELLINGS.get(step.mistake, [])]
                self.assertTrue(any(harness.names(answer["message"].lower(), one) for one in words),
                                answer)
            return
        wanted = {name: one for name, one in step.wanted.items() if name != "context"}
        if step.operation == "keys":
            wanted["values"] = [lane.prefix + key for key in wanted["values"]]
        if "ttl" in answer:
            answer["ttl"] = rounded(answer["ttl"])
        if "body" in answer and wanted["status"] == "ok":  # the only value, or else the count
            self.assertEqual([answer["body"]], wanted["values"] or [b"%d" % wanted["count"]])
            return
        for values in (answer.get("values", []), *answer.get("fields", {}).values()):
            values.sort()
        self.assertEqual({name: answer.get(name) for name in wanted}, wanted, answer.get("message"))

    def export(self):
        ran = self.ways["command line"].run(["export", "--json-lines"], b"")
        self.assertEqual(ran.status, DONE, ran)
        return {pair for line in ran.out.splitlines() for pair in exported(json.loads(line))}

    def check_contents(self, lanes, step):
        parts = [step.given, *step.given.get("changes", [])]
        if step.wanted.get("status") == "ok" and any(
                BRIEF in (one.get("ttl"), one.get("seconds")) for one in parts):
            over = time.time() + BRIEF + 0.002  # the nodes have this clock, in whole ms
            harness.wait_for(lambda: time.time() > over, "the values to end")
        self.assertEqual(self.export(), {
            ((lane.prefix + key, *rest), ttl)
            for lane in lanes for (key, *rest), ttl in step.contents.items()})

    def run_history(self, seed):
        steps = History(seed).steps
        lanes = [Lane(name, way, self.ways[STAND_IN], PREFIX % (seed, name.encode()))
                 for name, way in self.ways.items()]
        for number, step in enumerate(steps):
            try:
                for lane in lanes:
                    where = lane.name
                    way, answer = lane.take(number, step)
                    self.check_answer(lane, step, answer)
                    self.taken[lane.name] += way is lane.way
                if step.operation not in READS:
                    where = "the export"
                    self.check_contents(lanes, step)
            except AssertionError as error:
                story = ["%d: %s %s" % (at, one.operation, " ".join(
                             "%s=%s" % (name, reprlib.repr(one.given[name])) for name in one.given))
                         for at, one in enumerate(steps[:number + 1])
                         if step.given.get("key") in (None, one.given.get("key"))]
                raise AssertionError("SEED=%d, %s: %.2000s\n%s" % (seed, where, error, "\n".join(story))) from None

    def run_seeds(self, seeds):
        with contextlib.ExitStack() as stack:
            # With w = n, each read and add sees all earlier writes.
            cluster = stack.enter_context(Cluster(3, w=3, partitions=4))
            endpoints = [node.client_endpoint for node in cluster.nodes]
            gateway = stack.enter_context(Gateway(*endpoints, arguments=("--timeout", str(ways.CALL_MS))))
            self.ways = ways.open_all(stack, endpoints, gateway)
            for seed in seeds:
                with self.subTest(seed=seed):
                    self.run_history(seed)
                self.ways["command line"].run(["delete", "--yes", "--prefix", "%09d" % seed], b"")

    def test_histories(self):
        self.taken = Counter()
        until = time.monotonic() + float(os.environ.get("WAYS_SECONDS", 0))
        self.run_seeds([self.draw_seed()] if "SEED" in os.environ else SEEDS)
        while time.monotonic() < until:  # on new nodes, because tombstones slow the exports
            self.run_seeds(random.sample(range(10 ** 9), len(SEEDS)))
        print("steps without the stand-in: %s" % dict(self.taken))
        self.assertGreater(min(self.taken.values()), self.taken[STAND_IN] / 5)


class OnlyFallbacks(ClusterCase):
    """The owner of a cart is down. A fallback has other values, and knows nothing of the eggs."""
    DELETES = [("remove", {}), ("remove", {"field": b"milk"}), ("remove_fields", {"names": [b"eggs"]}),
               ("overwrite", {"changes": [{"op": "delete", "field": b"eggs"}]}),
               ("overwrite", {"changes": [{"op": "delete"}, {"op": "put", "field": b"tea", "value": b"1"}]})]

    def check_way(self, name, way, cart):
        for operation, given in self.DELETES:
            if operation == "overwrite" and type(way) is ways.Library:
                continue  # there the application reads
            with self.subTest(name, operation=operation, **given), contextlib.suppress(ways.Cannot):
                answer = way.call(operation, {"key": cart, **given})
                self.assertNotIn(answer["status"], ("ok", "not_found"))
                self.assertRegex(answer["message"], "fields may be missing")
        with self.subTest(name, operation="set"):
            self.assertEqual(way.call("set", {"key": cart, "field": b"milk", "value": b"3"})["status"], "ok")

    def test_no_delete_is_acknowledged(self):
        cluster = self.new_cluster(2, n=1, r=1, w=1, partitions=4)
        cluster.start()
        fallback, owner = cluster.nodes
        client = self.client_of(fallback)

        def put(key, **change):
            harness.wait_for(lambda: client.op("put", key=key, **change)["status"] == "ok", "a put", 60)

        def is_owned(key):
            return any((one["node"], one["role"]) == (owner.name, "owner")
                       for one in client.op("inspect", key=key).get("replicas", []))
        stack, endpoints = self.enterContext(contextlib.ExitStack()), [fallback.client_endpoint]
        gateway = stack.enter_context(Gateway(*endpoints, arguments=("--timeout", str(ways.CALL_MS))))
        opened = ways.open_all(stack, endpoints, gateway)
        redis = RedisGateway(self, [fallback], merges=True).connect()
        keys = filter(is_owned, (b"cart%d" % number for number in range(1000)))
        carts, string = {name: next(keys) for name in [*opened, "Redis"]}, next(keys)
        for cart in (*carts.values(), string):
            redis("HSET", cart, "milk", 1, "eggs", 6)  # so the gateway's reads have a floor
        owner.kill()
        cluster.wait_down(owner, seconds=60)
        for cart in carts.values():
            put(cart, field=b"milk", value=b"2")
        put(string, value=b"a")

        for name, way in opened.items():
            self.check_way(name, way, carts[name])
        with self.subTest("Redis"):
            replies = redis.pipeline([("HDEL", carts["Redis"], "eggs"), ("DEL", carts["Redis"]), ("SET", string, "b"),
                                      ("DEL", string), ("PEXPIREAT", string, 1), ("GET", string)])
            self.assertEqual([text.split()[0] if kind == "-" else text for kind, text in replies],
                             [b"TRYAGAIN", b"TRYAGAIN", b"OK", b"TRYAGAIN", b"TRYAGAIN", b"b"])


if __name__ == "__main__":
    harness.main()
