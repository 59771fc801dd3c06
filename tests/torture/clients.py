"""clients.py - the ways into the store as the torture uses them: those of ways.py, and Redis.

Each has `call(operation, given)`, which answers as in ways.py. None sends a write again by itself:
only the product does.
"""
import contextlib
import copy
import http.client
import json
import socket
import subprocess

import callers
import compressed
import real_redis
import ways
from commands import ABSENT, DONE as EXIT_DONE, LATE, REFUSED as EXIT_REFUSED, USAGE, environment
from history import DONE, LIMIT, REFUSED, UNKNOWN, adds_in

CALL_MS = 4000
SHARING_THREADS = 3  # of one C client
# On an overloaded machine, Node.js alone may need over a minute to start.
HANG_SECONDS = callers.ANSWER_SECONDS = 240
# After these the manual says that nothing was stored.
REFUSALS = {"unavailable", "overloaded", "read_only", "no_node", "too_many_siblings", "refused", "changed"}
DOUBTS = {"unknown", "timeout", "not_found", "broken"}

PADDING = b" " + compressed.text(0, 1500)  # If a byte of it is wrong, the item is one that nobody has sent.
PLAIN = ("session", "cart", "count")
WITH_TAGS = (*PLAIN, "lock", "limit")
WITH_CONTEXTS = (*WITH_TAGS, "list")
ALL = (*WITH_CONTEXTS, "note")
BEST_SELLERS = (b"tea", b"milk")  # the members of a ranking whose scores are counts


def outcome_of(status):
    return DONE if status == "ok" else REFUSED if status in REFUSALS else UNKNOWN


def is_expected(status):
    return status == "ok" or status in REFUSALS or status in DOUBTS


def is_decided(given):
    return "decided" in given or "if_unchanged" in given


def answer_to(error):
    """Of a connection to a gateway."""
    return {"status": "no_node" if isinstance(error, ConnectionRefusedError) else "broken"}


def items_of(kind, answer):
    """The items in the answer to a read of all that a key has."""
    values = [value.removesuffix(PADDING).decode(errors="replace") for value in answer.get("values", ())]
    if kind in ("list", "limit"):  # siblings have items in common
        values = sorted({item for value in values for item in value.split()})
    fields = [name.decode(errors="replace") for name in answer.get("fields", ())]
    for member, score in answer.get("scores", {}).items():
        fields += adds_in(int(score)) if member in BEST_SELLERS else [member.decode(errors="replace")]
    return (*values, *fields, *adds_in(answer.get("count") or 0))


def stored_items(kind, reply):
    """The items in a node's reply to a get with `fields`."""
    fields = reply.get("fields", ())
    if kind != "ranking":
        return items_of(kind, {**reply, "fields": [one["name"] for one in fields]})
    return items_of(kind, {"scores": {one["name"].removeprefix(b"\xffz"): sum(map(float, one["values"])) + one.get("count", 0)
                                      for one in fields}})


class Redis(real_redis.Wire):
    """One connection to a gateway, which is made again when it breaks."""

    def __init__(self, address):
        self.address, self.socket = address, None

    def connect(self):
        if self.socket is None:
            self.socket = socket.create_connection(self.address, HANG_SECONDS)
            self.file = self.socket.makefile("rb")

    def close(self):
        if self.socket is not None:
            super().close()
            self.socket = None

    @staticmethod
    def command(operation, key, field=None, value=None, ttl=None, seconds=None, amount=None):
        if key.startswith(b"ranking/"):
            return {"get_all": ("ZREVRANGE", key, 0, -1, "WITHSCORES"), "set": ("ZADD", key, value, field),
                    "remove": ("ZREM", key, field), "add": ("ZINCRBY", key, amount, field)}[operation]
        if operation == "get_all":
            return "HGETALL" if key.startswith(b"cart/") else "GET", key
        if field is not None:
            return ("HSET", key, field, value) if operation == "set" else ("HDEL", key, field)
        return {"set": ("SET", key, value, "EX", ttl), "remove": ("DEL", key),
                "expire": ("EXPIRE", key, seconds), "add": ("INCRBY", key, amount)}[operation]

    def calls(self, operation, givens):
        """A pipeline. Yields each answer when it comes."""
        left = len(givens)
        try:
            self.connect()
            self.socket.sendall(b"".join(real_redis.encode(self.command(operation, **one)) for one in givens))
            for given in givens:
                yield self.answer(operation, given, *self.receive())
                left -= 1
        except (ConnectionError, AssertionError) as error:
            self.close()
            yield from [answer_to(error)] * left

    def watched(self, operation, given):
        """The connection keeps the tag."""
        key = given["key"]
        write = ("SET", key, given["value"]) if operation == "put" else ("DEL", key)
        try:
            self.connect()
            replies = self.pipeline([("UNWATCH",), ("WATCH", key), ("GET", key)] if operation == "get" else
                                    [("MULTI",), write, ("EXEC",)])
        except (ConnectionError, AssertionError) as error:
            self.close()
            return answer_to(error)
        kind, content = next((one for one in replies if one[0] == "-"), replies[-1])
        if kind == "*":
            return self.answer(operation, given, *content[0]) if content else {"status": "changed"}
        return {**self.answer("get_all", given, kind, content), "tag": None}

    def call(self, operation, given):
        return self.watched(operation, given) if is_decided(given) else next(self.calls(operation, [given]))

    @staticmethod
    def answer(operation, given, kind, content):
        if kind == "-":
            counts = operation == "add" or (operation == "remove" and given.get("field") is not None)
            words = ["UNKNOWN"] if is_decided(given) else ["UNKNOWN", "ERR"] if counts else ["ERR"]  # A relaxed count or claim has ERR.
            text, unknown = content.decode(), tuple(word + " the outcome is unknown" for word in words)
            return {"message": text, "status": "refused" if text.startswith("TRYAGAIN") else
                    "unknown" if text.startswith(unknown) else "error"}
        if operation != "get_all":
            return {"status": "not_found" if content == 0 and operation != "set" else "ok"}
        if given["key"].startswith(b"ranking/"):
            return {"status": "ok", "scores": {member: float(score) for (_, member), (_, score) in zip(content[::2], content[1::2])}}
        if kind == "*":
            return {"status": "ok", "fields": [name for _, name in content[::2]]}
        if content is not None and given["key"].startswith(b"count/"):
            return {"status": "ok", "count": int(content)}
        return {"status": "ok", "values": [] if content is None else [content]}


class RedisWithScripts(Redis):
    """Keeps locks and limits as libraries do: by SET NX and by scripts, without WATCH."""

    READ = "return redis.call('GET', KEYS[1])"
    RELEASE = "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) end"
    ADMIT = """local items, count = redis.call('GET', KEYS[1]), 1
               if not items then return redis.call('SET', KEYS[1], ARGV[1]) end
               for i = 1, #items do count = count + (string.sub(items, i, i) == ' ' and 1 or 0) end
               if count < %d then return redis.call('APPEND', KEYS[1], ' ' .. ARGV[1]) end""" % LIMIT

    def command(self, operation, key, **given):
        if not is_decided(given):
            return super().command(operation, key, **given)
        if operation == "get":
            return "EVAL", self.READ, 1, key
        if operation == "delete":
            return "EVAL", self.RELEASE, 1, key, given["if_unchanged"]
        item = given["value"].split()[-1]
        return ("SET", key, item, "NX") if key.startswith(b"lock/") else ("EVAL", self.ADMIT, 1, key, item)

    def call(self, operation, given):
        return next(self.calls(operation, [given]))

    def answer(self, operation, given, kind, content):
        if operation == "get":  # the value serves as the tag
            return {**super().answer("get_all", given, kind, content), "tag": content}
        return {"status": "changed"} if is_decided(given) and content is None else super().answer(operation, given, kind, content)


def master_of(group):
    """The address that the first Sentinel which answers names, or None."""
    named = next(filter(None, (real_redis.answer(one.sentinel, "SENTINEL", "get-master-addr-by-name", "mymaster") for one in group)), None)
    return named and (named[0].decode(), int(named[1]))


class RedisBySentinel(RedisWithScripts):
    """Asks the Sentinels before each connection."""

    def __init__(self, group):
        super().__init__(None)
        self.group = group

    def connect(self):
        if self.socket is None:
            self.address = master_of(self.group)
            if self.address is None:
                raise ConnectionRefusedError("no Sentinel names a master")
        super().connect()


class Http:
    """One connection to the gateway, for a class of ways.py."""

    def __init__(self, address, kind):
        self.line = http.client.HTTPConnection(*address, timeout=HANG_SECONDS)
        self.way = kind(self)

    def close(self):
        self.line.close()

    def ask(self, method, path, body=None, **headers):
        self.line.request(method, path, body, headers)
        answer = self.line.getresponse()
        return answer.status, answer.headers, answer.read()

    def atomic(self, operation, given):
        condition = {} if operation == "get" else {"If-Match": given["if_unchanged"]}
        code, headers, body = self.ask(operation.upper(), "/keys/%s?atomic=1" % given["key"].decode(), given.get("value"), **condition)
        answer = {"status": "changed"} if code == 412 else {"status": "ok", "values": [body]} if code < 300 else json.loads(body)
        return {"status": code, **answer, "tag": headers["ETag"], "revision": int(headers.get("Cartwheel-Revision", 0))}

    def call(self, operation, given):
        try:
            return (self.atomic if is_decided(given) else self.way.call)(operation, given)
        except (ConnectionError, http.client.HTTPException) as error:
            self.close()
            return answer_to(error)


class LibraryOfC(ways.LibraryOfC):
    def call(self, operation, given):
        return self.caller.call(operation, **given) if is_decided(given) else super().call(operation, given)


class Command(ways.CommandLine):
    STATUSES = {EXIT_DONE: "ok", ABSENT: "not_found", USAGE: "bad_request", EXIT_REFUSED: "refused",
                LATE: "unknown"}

    class Ran:
        def __init__(self, done):
            self.status, self.out = done.returncode, done.stdout
            self.err = done.stderr.decode(errors="replace")

    def __init__(self, program, endpoints):
        self.words = [program, "--timeout", str(CALL_MS), *node_options(endpoints)]

    def run(self, words, stdin):
        return self.Ran(subprocess.run([*self.words, *words], input=stdin, capture_output=True,
                                       timeout=HANG_SECONDS, env=environment()))


def node_options(endpoints):
    return [word for one in endpoints for word in ("--node", one)]


def open_all(stack, rig):
    """(name, way, the kinds of keys that it can keep) for each user."""
    def closing(way):
        return stack.enter_context(contextlib.closing(way))
    kinds = (*WITH_TAGS, "ranking")
    found = [("%s/%d" % (gateway.name, number), closing(kind(gateway.address)), kinds)
             for gateway in rig.redis for number, kind in ((1, Redis), (2, RedisWithScripts))]
    if rig.group:
        found += [("sentinel/%d" % number, closing(RedisBySentinel(rig.group[::step])), kinds) for number, step in ((1, 1), (2, -1))]
    if rig.story.production:
        return found
    found += [("http/%d" % number, closing(Http(rig.gateways[-1].address, ways.Http)), WITH_CONTEXTS) for number in (1, 2)]
    found.append(("command", Command(rig.cartwheel, rig.endpoints(1)), PLAIN))
    for turn, (name, command) in enumerate(callers.commands().items()):
        caller = callers.Caller(command)
        stack.enter_context(caller.process)
        stack.callback(caller.process.kill)
        way = (LibraryOfC if name == "C" else ways.Library)(caller, rig.endpoints(turn), False)
        caller.connect(rig.endpoints(turn), direct=turn % 2 == 0, timeout=CALL_MS)
        found.append((name, way, ALL))
    shared = callers.Caller(callers.libcartwheel(), SHARING_THREADS - 1)
    stack.callback(shared.close_files)
    stack.enter_context(shared.process)
    stack.callback(shared.process.kill)
    for number, thread in enumerate((shared, *shared.threads), 1):
        way = copy.copy(way) if number > 1 else LibraryOfC(shared, rig.endpoints(1), False)
        way.caller = thread
        found.append(("shared C/%d" % number, way, ALL))
    shared.connect(rig.endpoints(1), timeout=CALL_MS)
    return found
