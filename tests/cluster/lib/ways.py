"""ways.py - the ways into the store, each behind one method, for test_ways.py.

`call(operation, given)` takes a method's name and arguments of reference.py, and answers as
callers.py does. A way passes on the arguments that it does not know, so that the product has to
refuse them. It raises Cannot for a call that its user could not write down.
"""
import base64
import contextlib
import json
import re
import urllib.parse

import callers
from commands import ABSENT, DONE, REFUSED, USAGE, Ran
from http_gateway import JSON, quoted, text

CALL_MS = 20000
HIDDEN = object()  # a member of an answer that this way does not show


class Cannot(Exception):
    pass


def need(condition):
    if not condition:
        raise Cannot
    return condition


def to_json(run):
    try:
        return run.decode()
    except UnicodeDecodeError:
        return text(run)


def from_json(run):
    return run.encode() if isinstance(run, str) else base64.b64decode(run["base64"], validate=True)


def answer_of(shown):
    """Converts the JSON of a command or of the gateway."""
    fields = {from_json(one["name"]): one for one in shown.get("fields", [])}
    return {**shown, "sums": shown.get("counts"),
            "values": [*map(from_json, shown.get("values", []))],
            "fields": {name: [*map(from_json, one["values"])] for name, one in fields.items()},
            "counts": {name: one["count"] for name, one in fields.items() if "count" in one}}


class Library:
    def __init__(self, caller, endpoints, direct):
        self.caller = caller
        caller.connect(endpoints, direct, CALL_MS)

    def call(self, operation, given):
        if operation == "get_all":
            return self.caller.call("get", fields=True, **given)
        if operation == "keys":
            given["key"] = given.pop("prefix")
        if "changes" in given:
            return self.write(operation, given)
        return self.caller.call(operation, **given)

    def write(self, operation, given):
        if operation == "overwrite":
            read = self.caller.call("get", key=given["key"], fields=True, times=True)
            given["context"] = read.get("context", b"")
        answer = self.caller.call("write", **given)
        counts = {None: answer.get("count"), **answer.get("counts", {})}
        return {**answer, "sums": [counts.get(one.get("field")) for one in given["changes"]
                                   if one["op"] == "add"]}


class LibraryOfC(Library):
    """The compiler refuses other names and types. In a struct, 0 or empty means the default."""
    TAKES = {"get": "field newest r strict", "get_all": "newest r strict", "exists": "field",
             "keys": "prefix", "put": "value context field ttl keep_ttl w strict",
             "set": "value field ttl keep_ttl r w strict", "delete": "context field w strict",
             "update": "value field ttl keep_ttl r w strict", "remove": "field",
             "add": "amount field ttl w strict", "ttl": "field r strict",
             "expire": "seconds w strict", "persist": "w strict",
             "write": "changes context ttl keep_ttl persist w strict",
             "overwrite": "changes ttl keep_ttl persist w strict"}

    def write(self, operation, given):
        return self.caller.call(operation, **given)

    def call(self, operation, given):
        need(set(given) <= {"key", "quorum", *need(self.TAKES.get(operation)).split()})
        need(all(isinstance(given[name], (bytes, int, list)) for name in set(given) - {"quorum"}))
        need(0 < given.get("ttl", 1) < 2 ** 32 and 0 <= given.get("seconds", 0) < 2 ** 32)
        need(given.get("field") != b"" or operation in ("remove", "exists"))
        return super().call(operation, given)


class CommandLine:
    # The command's words, and its arguments. All others become options.
    COMMANDS = {"get": ("get --json", "key"), "get_all": ("get --json --fields", "key"),
                "keys": ("keys --json", ""), "set": ("put", "key value"),
                "remove": ("delete", "key"), "add": ("add --json", "key amount"),
                "expire": ("expire", "key seconds"), "persist": ("persist", "key"),
                "ttl": ("ttl --json", "key"), "overwrite": ("write --json", "key")}
    STATUSES = {DONE: "ok", ABSENT: "not_found", USAGE: "bad_request", REFUSED: "bad_request"}

    def __init__(self, endpoints):
        self.options = ["--timeout", str(CALL_MS), *(w for one in endpoints for w in ("--node", one))]

    def run(self, words, stdin):
        return Ran(*self.options, *words, stdin=stdin)

    def call(self, operation, given):
        command, positions = need(self.COMMANDS.get(operation))
        stdin = b""
        if b"\0" in given.get("value", b"") or given.get("value") == b"-":
            stdin, given["value"] = given["value"], b"-"

        def word(one):
            one = one if isinstance(one, bytes) else str(one).encode()
            # \xNN only names what exists.
            need(b"\0" not in one or operation not in ("set", "add", "overwrite"))
            return one.replace(b"\0", rb"\x00")
        words = command.encode().split()
        arguments = [word(given.pop(name)) for name in positions.split()]
        for change in given.pop("changes", []):
            need("ttl" not in change)
            if "field" in change:
                arguments += map(word, change.values())
            else:
                need(change["op"] != "add")
                given.update({"value": change["value"]} if "value" in change else {"replace": True})
        need("replace" not in given or "value" in given or arguments[1:])
        for name, one in given.items():
            words += [word("--" + name.replace("_", "-"))] + ([] if one is True else [word(one)])
        if any(re.match(rb"-\D", one) for one in arguments):
            words.append(b"--")
        ran = self.run(words + arguments, stdin)
        shown = json.loads(ran.out or "{}")
        return {**answer_of({"values": shown} if isinstance(shown, list) else shown),
                "status": self.STATUSES.get(ran.status, ran.status), "message": ran.err}


class Shell(CommandLine):
    @staticmethod
    def quote(word):
        """With the fewest quotes that the help of the shell allows."""
        need(b"\n" not in word)
        with contextlib.suppress(ValueError):
            if re.fullmatch(rb"[-\w/\\%+]+", word) or isinstance(json.loads(word), (dict, list)):
                return word
        if b"'" not in word:
            return b"'%s'" % word
        return b'"%s"' % (re.sub(rb'(["\\])', rb"\\\1", word) if b'"' in word else word)

    def run(self, words, stdin):
        return super().run(["shell"], b" ".join(map(self.quote, words)) + b"\n" + stdin)


class Http:
    # The method, and the parameters that it always has. All other arguments become parameters.
    METHODS = {"get": ("GET", {}), "get_all": ("GET", {"fields": 1}), "exists": ("HEAD", {}),
               "keys": ("GET", {"limit": 1}), "put": ("PUT", {}), "set": ("PUT", {}),
               "delete": ("DELETE", {}), "remove": ("DELETE", {}), "add": ("POST", {}),
               "write": ("PATCH", {}), "overwrite": ("PATCH", {}),
               "ttl": ("GET", {}), "expire": ("PUT", {}), "persist": ("DELETE", {})}

    def __init__(self, gateway):
        self.gateway = gateway

    def ask(self, method, path, parameters, body=None, **headers):
        query = urllib.parse.urlencode({name: 1 if one is True else one
                                        for name, one in parameters.items()})
        return self.gateway.ask(method, path + "?" + query, body, **headers)

    def call(self, operation, given):
        method, always = need(self.METHODS.get(operation))
        need(operation not in ("put", "write") or "context" in given)
        if operation == "exists" and "field" not in given:
            given["fields"] = 1
        path = quoted(given.pop("key")) if "key" in given else "/keys"
        if operation in ("ttl", "expire", "persist"):
            path = path.replace("/keys", "/ttl", 1)
        if "seconds" in given:
            need("ttl" not in given)
            given["ttl"] = given.pop("seconds")
        sent = {"If-Match": given.pop("context")} if "context" in given else {}
        value = given.pop("value", None)
        if "changes" in given:
            value, sent = json.dumps(given.pop("changes"), default=to_json), {**sent, **JSON}
        code, headers, body = self.ask(method, path, {**given, **always}, value, **sent)
        if method == "HEAD":
            statuses = {200: "ok", 300: "ok", 400: "bad_request", 404: "not_found", 414: "too_large"}
            return {"status": statuses.get(code, code), "message": HIDDEN}
        answer = {"status": "ok", "context": headers["ETag"]}
        if operation == "get" and code == 200:
            return {**answer, "body": body}
        shown = json.loads(body or "{}")
        if "keys" in shown:
            rest = shown["next"] and self.call("keys", {**given, "after": shown["next"]})["values"]
            return {**answer, "values": [*map(from_json, shown["keys"]), *(rest or [])]}
        return {**answer, **answer_of(shown)}


class HttpBulk(Http):
    CALLS = {"get": {"op": "get"}, "get_all": {"op": "get", "fields": True}, "put": {"op": "put"},
             "set": {"op": "put"}, "delete": {"op": "delete"}, "remove": {"op": "delete"},
             "add": {"op": "add"}}

    def call(self, operation, given):
        if operation == "write":  # the stand-in could not use the ETag
            return super().call(operation, given)
        need(operation != "put" or "context" in given)
        quorums = {name: given.pop(name) for name in {"r", "w", "strict", "quorum"} & set(given)}
        call = {**need(self.CALLS.get(operation)), "etag": given.pop("context", None), **given}
        code, _, body = self.ask("POST", "/keys", quorums, json.dumps([call], default=to_json), **JSON)
        [shown] = json.loads(body) if code == 200 else [json.loads(body)]
        return {**answer_of(shown), "context": shown.get("etag")}


def open_all(stack, endpoints, gateway):
    """Each way that can run here, by name. The libraries begin with different nodes."""
    ways = {"command line": CommandLine(endpoints), "shell": Shell(endpoints[::-1]),
            "HTTP": Http(gateway), "HTTP bulk": HttpBulk(gateway)}
    for turn, (name, command) in enumerate(callers.commands().items()):
        caller = stack.enter_context(contextlib.closing(callers.Caller(command)))
        kind = LibraryOfC if name == "C" else Library
        ways[name] = kind(caller, endpoints[turn:] + endpoints[:turn], direct=turn % 2 == 0)
    return ways
