#!/usr/bin/python3
"""caller.py [asyncio] - lets tests drive Python's Client or AsyncClient, as caller.c does for C."""
import asyncio
import json
import math
import os
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "..", "client", "python"))
from cartwheel import Add, AsyncClient, CartwheelError, Change, Client, Get, Put, Reply  # noqa: E402

BYTES = ("key", "value", "context", "floor", "put_id", "field", "if_unchanged")
# The arguments of a call after its key. All other members of a request are passed as options.
ARGUMENTS = {"put": ["value"], "set": ["value"], "update": ["value"], "create": ["value"],
             "set_fields": ["entries"], "add_members": ["names"], "remove_fields": ["names"],
             "remove_members": ["names"]}


def unite(value):
    """A merge function: the sorted union of the bytes of all siblings and of `value`."""
    return lambda siblings: bytes(sorted(set(b"".join(siblings) + value)))


def decoded(request):
    return {name: bytes.fromhex(value) if name in BYTES else value for name, value in request.items()}


def call(client, request):
    """Begins the call. Returns a reply, or an awaitable for an AsyncClient."""
    given = decoded(request)
    what = given.pop("do")
    if what == "update":
        given["value"] = unite(given["value"])
    if "entries" in given:
        given["entries"] = dict(map(bytes.fromhex, pair) for pair in given["entries"])
    if "names" in given:
        given["names"] = list(map(bytes.fromhex, given["names"]))
    if "changes" in given:
        given["changes"] = [getattr(Change, one.pop("op"))(**one) for one in map(decoded, given["changes"])]
    arguments = [given.pop(name) for name in ["key", *ARGUMENTS.get(what, [])]]
    return getattr(client, "get" if what == "value" else what)(*arguments, **given)


def answer(reply, what):
    if what == "ttl":
        return {"status": "not_found" if reply is None else "ok", "ttl": None if reply == math.inf else reply}
    if reply is None and what == "create":
        return {"status": "changed"}
    if reply is None or what in ("add", "remove_fields", "remove_members"):
        return {"status": "ok", "count": reply}
    if what == "members":
        return {"status": "ok", "values": [name.hex() for name in reply]}
    if what == "get_fields":
        return {"status": "ok", "fields": {name.hex(): [reply[name].hex()] for name in reply}}
    if isinstance(reply, bool):
        return {"status": "ok" if reply else "not_found"}
    if what == "value":
        return {"status": "ok" if reply.found else "not_found", "values": [reply.value.hex()] if reply.found else []}
    return {"status": "ok" if reply.found or reply.acks else "not_found", "values": [value.hex() for value in reply.values],
            "context": reply.context.hex(), "acks": reply.acks, "stale": reply.stale, "has_fields": reply.has_fields, "ends": reply.ends,
            "times": [vars(one) for values in (reply, *reply.fields.values()) for one in values.times],
            "tag": reply.tag.hex(), "revision": reply.revision,
            "count": reply.count, "counts": {name.hex(): count for name, count in reply.counts.items()},
            "fields": {name.hex(): [value.hex() for value in values] for name, values in reply.fields.items()}}


async def run(kind):
    client = None

    async def finish(call):
        return await call if kind is AsyncClient else call

    async def many(count, value):
        """Replies and errors: of gets, or of puts where there is a value."""
        keys = ["key-%d" % number for number in range(count)]
        return await finish(client.many(Put(key, value) if value else Get(key) for key in keys))

    async def together(calls):
        """Replies and errors. Of a Client only adds can run at once."""
        if all(one["do"] == "add" for one in calls):
            return await finish(client.many(Add(**decoded({name: one[name] for name in one if name != "do"})) for one in calls))
        return await asyncio.gather(*(call(client, one) for one in calls), return_exceptions=True)
    while line := await asyncio.to_thread(sys.stdin.readline):
        request = json.loads(line)
        began = time.monotonic()
        try:
            if request["do"] == "connect":
                if client is not None:
                    await finish(client.close())
                client = kind(*request["endpoints"].split(), timeout=request["timeout"] / 1000, direct=request["direct"],
                              certificate=request.get("certificate"), server_keys=request.get("server_keys", ()),
                              discovery=request.get("discovery"))
                found = {"status": "ok"}
            elif request["do"] == "ping":
                found = {"status": (await finish(client.ask("ping")))["status"]}
            elif request["do"] == "traffic":
                found = {"status": "ok", **vars(client.traffic)}
            elif request["do"] == "keys":
                keys = call(client, request)
                found = {"status": "ok", "values": [one.hex() for one in (keys if kind is Client else [one async for one in keys])]}
            elif request["do"] == "together":
                found = {"status": "ok", "errors": [str(one) for one in await together(request["calls"]) if isinstance(one, Exception)]}
            elif request["do"] == "many":
                replies = await many(request["count"], bytes.fromhex(request.get("value", "")))
                failed = [reply.status for reply in replies if isinstance(reply, CartwheelError)]
                values = [value.hex() for reply in replies if isinstance(reply, Reply) for value in reply.values]
                found = {"status": (failed or ["ok"])[-1], "values": values, "failed": len(failed)}
            else:
                found = answer(await finish(call(client, request)), request["do"])
        except CartwheelError as error:
            found = {"status": error.status, "message": error.args[0], "reason": error.reason or ""}
        except (TypeError, ValueError) as error:
            found = {"status": "bad_request", "message": str(error)}
        found["took"] = int(1000 * (time.monotonic() - began))
        print(json.dumps(found), flush=True)
    if client is not None:
        await finish(client.close())


asyncio.run(run(AsyncClient if sys.argv[1:] == ["asyncio"] else Client))
