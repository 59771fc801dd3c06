"""sequences.py - seeded sequences of native, HTTP and Redis requests, and a release that answers them.

A step does not depend on any reply, so each release gets the same. It names a context by the step that has returned it.
Each increment is a power of two of its own, so a count says which increments it holds. No expiry time passes.
"""
import hashlib
import json
import random
import urllib.parse
from collections import namedtuple

import releases
from http_gateway import JSON, Gateway
from redis_gateway import RedisGateway

STEPS = 30
KEYS = ("a", "b")
FIELDS = ("f", "g")
HOUR = 3600

# `way` is native, http or redis. `given` has the fields of a native request, or the words of a Redis command.
Step = namedtuple("Step", "number way op key given")

# The weight of each op, and its arguments. Those with ? are optional, and of those with | one is drawn.
READS = "field|fields? newest? times?"
OPS = {"get": (5, READS), "put": (6, "value context? field? put_id? again? ttl|keep_ttl?"), "delete": (3, "context field?"),
       "add": (2, "amount field? ttl?"), "write": (3, "changes context? put_id? ttl|keep_ttl|persist?"),
       "expire": (2, "ttl"), "persist": (0.5, ""), "ttl": (0.5, "field?")}
# K and L are keys, F a field, V a value, N an amount, T a time, and S a script. A ; separates the commands of a MULTI.
COMMANDS = {
    "string": "INCRBY K N,INCRBY K N,INCRBY K N,INCRBY K N,SET K V,SET K V EX T,SET K V KEEPTTL,SET K V NX,SET K V XX GET,"
              "GET K,GETDEL K,APPEND K 0,MGET K L,MSET K V L V,INCRBY K N;EXPIRE K T,GET K;SET K V",
    "hash": "HINCRBY K F N,HINCRBY K F N,HINCRBY K F N,HSET K F V,HMSET K F V,HSETNX K F V,HDEL K F,HGETALL K,HLEN K,"
            "HSET K F V;EXPIRE K T,DEL K;HSET K F V",
    "script": "EVAL S 1 K INCRBY N,EVAL S 1 K HINCRBY F N,EVAL S 1 K SET V,EVAL S 1 K HSET F V,EVAL S 1 K DEL,EVAL S 1 K EXPIRE T",
    "set": "SADD K F,SADD K F,SREM K F,SMEMBERS K,ZADD K N F,ZINCRBY K N F,ZREM K F,ZRANGE K 0 -1 WITHSCORES",
    "key": "DEL K,DEL K L,EXISTS K,TYPE K,EXPIRE K T,EXPIRE K T NX,EXPIRE K 0,PERSIST K,TTL K"}
SCRIPT = "return redis.call(ARGV[1], KEYS[1], unpack(ARGV, 2))"


class Sequence(random.Random):
    def __init__(self, seed):
        super().__init__(seed)
        self.kinds = self.choice([["string"], ["string"], ["hash"], ["hash"], ["string", "script"], ["string", "hash", "set", "script"]])
        self.odds = {"field": 0.8 if "hash" in self.kinds else 0.05, "context": self.choice([0.5, 0.9]), "again": 0.2,
                     "ttl": self.choice([0.3, 0.9])}
        self.steps, self.amounts = [], 0
        while len(self.steps) < STEPS:
            self.steps.append(self.step())

    def step(self):
        number, way, key = len(self.steps), self.choice(["native", "native", "http", "redis", "redis"]), self.choices(KEYS, (5, 1))[0]
        earlier = [one for one in self.steps if one.key == key and one.way != "redis"]
        if way == "redis":
            line = self.choice(COMMANDS[self.choice(self.kinds * 3 + ["key"])].split(","))
            return Step(number, way, line, key, [[self.word(word, key) for word in one.split()] for one in line.split(";")])
        resent = [one for one in earlier if "put_id" in one.given]
        if resent and self.random() < 0.15:
            return self.choice(resent)._replace(number=number)
        [op] = self.choices(list(OPS), [weight for weight, _ in OPS.values()])
        contexts = [one.number for one in earlier if one.way == way and one.op in ("get", "put", "delete", "write")]
        given = {}
        for names in OPS[op][1].split():
            name = self.choice(names.rstrip("?").split("|"))
            if not names.endswith("?") or self.random() < self.odds.get(name, 0.3):
                given[name] = self.choice(contexts[-3:] or [None]) if name == "context" else self.argument(name)
        return Step(number, way, op, key, given)

    def word(self, word, key):
        names = {"F": "field", "V": "value", "N": "amount", "T": "ttl"}
        return self.argument(names[word]) if word in names else {"K": "{%s}" % key, "L": "{%s}" % KEYS[key == "a"], "S": SCRIPT}.get(word, word)

    def argument(self, name):
        if name == "amount":
            self.amounts += 1
            return 1 << self.amounts
        if name == "changes":
            fields = [self.choice(FIELDS) if self.random() < self.odds["field"] else None for _ in range(self.randint(1, 3))]
            return [{"op": op, **({"field": field} if field else {}), **({own: self.argument(own)} if own else {})}
                    for (op, own), field in dict.fromkeys((self.choice([("put", "value")] * 2 + [("delete", None), ("add", "amount")]), one)
                                                          for one in fields)]
        return self.choice({"field": FIELDS, "value": ["text", "", "100", "%d00" % (len(self.steps) + 2)], "put_id": ["x", "y"],
                            "ttl": [HOUR, 2 * HOUR, 3 * HOUR]}.get(name, [True]))


def hours(seconds):
    return seconds if seconds is None or seconds < 0 else round(seconds / HOUR)


def steady(reply):
    """Returns a reply without what differs from run to run: contexts, clocks, and the order of siblings."""
    if isinstance(reply, list):
        return [steady(one) for one in reply]
    if not isinstance(reply, dict):
        return reply.decode("latin-1") if isinstance(reply, bytes) else reply
    found = {name: steady(one) for name, one in reply.items() if name not in ("clock", "now", "message", "written", "sums")}
    found.update({name: bool(found[name]) for name in found.keys() & {"ends", "context", "ticket"}})
    found.update({name: hours(found[name] and found[name] / unit) for name, unit in (("ttl", 1), ("ttl_ms", 1000)) if name in found})
    if "values" in found:
        times = found.pop("times", [{}] * len(found["values"]))
        found["values"] = sorted((value, time.get("ends", False)) for value, time in zip(found["values"], times))
    return found


class Side:
    """A node of one program, behind the gateways of `gateways`, which is a cartwheeld too."""

    def __init__(self, case, program, gateways=None, **settings):
        cluster = case.new_cluster(1, engine="memory", partitions=4, settings=settings)
        cluster[0].program = program
        node, command = cluster.start()[0], releases.command_of(gateways or program)
        self.client = case.client_of(node)
        self.version = self.client.ping()["version"]
        self.gateway = case.enterContext(Gateway(node.client_endpoint, arguments=("--timeout", "20000"), executable=command))
        self.wire = RedisGateway(case, [node], executable=command).connect()
        self.runs = 0

    def begin(self):
        """Takes new keys."""
        self.runs += 1
        self.keys, self.contexts = {key: "%d%s" % (self.runs, key) for key in KEYS}, {}

    def take(self, step):
        """Returns the answer, and what each key then has."""
        answer = getattr(self, step.way)(step, self.keys[step.key], step.given)
        return {"answer": answer, **{key: self.contents(key) for key in KEYS if key == step.key or " L" in step.op}}

    def contents(self, key):
        """Returns the values and counts as they are stored."""
        return steady(self.client.op("get", key=self.keys[key], fields=True, times=True, overrules=True))

    def native(self, step, key, given):
        given = {**given, "op": step.op, "key": key}
        if "context" in given:
            given["context"] = self.contexts.get(given["context"], b"")
        if "put_id" in given:
            given["put_id"] = hashlib.md5(given["put_id"].encode()).digest()
        reply = self.client.raw(given)
        self.contexts[step.number] = reply.get("context", b"")
        return steady(reply)

    def http(self, step, key, given):
        method, path = {"get": "GET keys", "put": "PUT keys", "delete": "DELETE keys", "add": "POST keys", "write": "PATCH keys",
                        "expire": "PUT ttl", "persist": "DELETE ttl", "ttl": "GET ttl"}[step.op].split()
        given = {name: 1 if one is True else one for name, one in given.items() if name != "again"}
        headers = {"If-Match": self.contexts.get(given.pop("context", None)), "Idempotency-Key": given.pop("put_id", None)}
        body = given.pop("value", None)
        if step.op == "write":
            body, headers = json.dumps(given.pop("changes")), {"If-Match": headers["If-Match"], **JSON}
        code, said, body = self.gateway.ask(method, "/%s/%s?%s" % (path, key, urllib.parse.urlencode(given)), body,
                                            **{name: one for name, one in headers.items() if one})
        self.contexts[step.number] = said["ETag"]
        return {"code": code, "etag": "ETag" in said, "count": said["Cartwheel-Count"],
                "body": steady(json.loads(body) if said["Content-Type"] == JSON["Content-Type"] else body)}

    def redis(self, step, key, given):
        commands = [[str(word).format(**self.keys) for word in one] for one in given]
        kind, content = self.wire.pipeline([["MULTI"], *commands, ["EXEC"]] if commands[1:] else commands)[-1]
        return hours(content) if step.op == "TTL K" and kind == ":" else shown((kind, content))


def shown(reply):
    """Returns a Redis reply, with only the first word of an error."""
    kind, content = reply
    return [*map(shown, content)] if isinstance(content, list) else (kind, content.split()[0] if kind == "-" else content)
