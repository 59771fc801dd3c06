#!/usr/bin/python3
"""caller.py [asyncio] - lets tests drive Python's Client or AsyncClient, as caller.c does for C."""
import asyncio
import json
import os
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "..", "client", "python"))
from cartwheel import AsyncClient, CartwheelError, Client, Get, Put, Reply  # noqa: E402

BYTES = ("key", "value", "context", "floor", "put_id", "field")
OPTIONS = ("floor", "put_id", "r", "w", "strict", "field", "fields")


def unite(value):
    """A merge function: the sorted union of the bytes of all siblings and of `value`."""
    return lambda siblings: bytes(sorted(set(b"".join(siblings) + value)))


def call(client, request):
    """Begins the call. Returns a reply, or an awaitable for an AsyncClient."""
    given = {name: bytes.fromhex(value) if name in BYTES else value for name, value in request.items()}
    options = {name: given[name] for name in OPTIONS if name in given}
    if request["do"] == "get":
        return client.get(given["key"], **options)
    if request["do"] == "put":
        return client.put(given["key"], given["value"], given.get("context"), **options)
    if request["do"] == "set":
        return client.set(given["key"], given["value"], **options)
    if request["do"] in ("remove", "exists"):
        return getattr(client, request["do"])(given["key"])
    if request["do"] == "delete":
        return client.delete(given["key"], given["context"], **options)
    if request["do"] == "value":
        return client.get(given["key"])
    return client.update(given["key"], unite(given["value"]), **options)


def answer(reply, what):
    if isinstance(reply, bool):
        return {"status": "ok" if reply else "not_found"}
    if what == "value":
        return {"status": "ok" if reply.found else "not_found", "values": [reply.value.hex()] if reply.found else []}
    return {"status": "ok" if reply.found or reply.acks else "not_found", "values": [value.hex() for value in reply.values],
            "context": reply.context.hex(), "acks": reply.acks, "stale": reply.stale,
            "fields": {name.hex(): [value.hex() for value in values] for name, values in reply.fields.items()}}


async def run(kind):
    client = None

    async def finish(call):
        return await call if kind is AsyncClient else call

    async def many(count, value):
        """Replies and errors: of gets, or of puts where there is a value."""
        keys = ["key-%d" % number for number in range(count)]
        return await finish(client.many(Put(key, value) if value else Get(key) for key in keys))
    while line := await asyncio.to_thread(sys.stdin.readline):
        request = json.loads(line)
        began = time.monotonic()
        try:
            if request["do"] == "connect":
                if client is not None:
                    await finish(client.close())
                client = kind(*request["endpoints"].split(), timeout=request["timeout"] / 1000, direct=request["direct"],
                              certificate=request.get("certificate"), server_keys=request.get("server_keys", ()))
                found = {"status": "ok"}
            elif request["do"] == "traffic":
                found = {"status": "ok", **vars(client.traffic)}
            elif request["do"] == "keys":
                keys = client.keys(bytes.fromhex(request["key"]))
                found = {"status": "ok", "values": [one.hex() for one in (keys if kind is Client else [one async for one in keys])]}
            elif request["do"] == "many":
                replies = await many(request["count"], bytes.fromhex(request.get("value", "")))
                failed = [reply.status for reply in replies if isinstance(reply, CartwheelError)]
                values = [value.hex() for reply in replies if isinstance(reply, Reply) for value in reply.values]
                found = {"status": (failed or ["ok"])[-1], "values": values, "failed": len(failed)}
            else:
                found = answer(await finish(call(client, request)), request["do"])
        except CartwheelError as error:
            found = {"status": error.status, "message": error.args[0]}
        found["took"] = int(1000 * (time.monotonic() - began))
        print(json.dumps(found), flush=True)
    if client is not None:
        await finish(client.close())


asyncio.run(run(AsyncClient if sys.argv[1:] == ["asyncio"] else Client))
