#!/usr/bin/python3
"""shop.py KIND NAME SEED ENDPOINT ... - typical applications on the Python client.

`cart` fills carts from several devices at once. `sessions` keeps the sessions of a threaded server,
`shared-sessions` does so with one client for all threads, and `async-sessions` with asyncio.
`import` sends many puts at once.

A program runs until its standard input ends. It prints a line for each call: operation, key, value,
outcome, start, end, and the time that its thread waited for a processor, in ms.
tests/client/test_applications.py checks these lines, and those of shop.c and shop.mjs.
"""
import asyncio
import contextlib
import os
import random
import select
import signal
import sys
import threading
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "..", "client", "python"))
from cartwheel import AsyncClient, CartwheelError, Client, Put  # noqa: E402

TIMEOUT = 4.0  # seconds
WORKERS = 4
BATCH = 50
PAUSE = 0.05  # seconds between two calls of one worker, on average
CART = 10  # items that one worker puts into a cart before it takes the next one
RARE, LARGE = 0.001, 1000000  # share, and bytes
SCHEDSTAT = "/proc/thread-self/schedstat"
TRIES = 3  # of a put whose outcome is not known

kind, name, seed, *endpoints = sys.argv[1:]


def over():
    return bool(select.select([sys.stdin], [], [], 0)[0])


def starved():
    """Seconds that this thread has waited for a processor; 0 if the kernel does not count them."""
    if not os.path.exists(SCHEDSTAT):
        return 0.0
    with open(SCHEDSTAT) as file:
        return int(file.read().split()[1]) / 1e9


class Call:
    """Writes down how a call went that is made in its block; an error ends there."""

    def __init__(self, op, key, value):
        self.what, self.status, self.reply = (op, key, value), "ok", None

    def __enter__(self):
        self.starved, self.began = starved(), time.monotonic()
        return self

    def __exit__(self, kind, error, trace):
        ended = time.monotonic()
        if isinstance(error, CartwheelError):
            self.status = error.status
        elif error is not None:
            return False
        elif self.what[0] == "get" and self.what[2] not in map(token, self.reply.values):
            self.status = "lost"
        write(*self.what, self.status, self.began, ended, starved() - self.starved)
        return True


def write(op, key, value, status, began, ended, late):
    line = "%s %s %s %s %.3f %.3f %.3f\n" % (op, key, value, status, 1000 * began, 1000 * ended, 1000 * late)
    os.write(1, line.encode())  # in one piece, whichever thread it is


def value_of(word, rng):
    """A value that begins with a unique word, which gives the length of the rest. A few values are
    large enough to make the client ask for the node's limit."""
    size = int(10 ** rng.uniform(0, 4)) if rng.random() > RARE else LARGE
    return "%s:%d" % (word, size), "%s:%d " % (word, size) + size * "."


def token(value):
    return value.decode().split(" ")[0]


# ---- the programs: they yield calls, and get replies, or None for an error ----

def cart(me, rng):
    """All programs fill the same carts."""
    number = 0
    while True:
        number += 1
        item = "%s.%d" % (me, number)

        def merge(siblings, item=item):
            return "\n".join(sorted({item}.union(*(one.decode().split("\n") for one in siblings))))
        yield "add", "cart/%d" % (number // CART), item, (merge,), {}


def sessions(me, rng):
    """A login must be visible on the next page. Half of the users log out."""
    number = 0
    while True:
        number += 1
        key = "session/%s.%d" % (me, number)
        word, value = value_of("in", rng)
        entered = yield "put", key, word, (value,), {"put_id": os.urandom(16)}
        if entered is None or (yield "get", key, word, (), {}) is None:
            continue
        word, value = value_of("page", rng)
        seen = yield "put", key, word, (value, entered.context), {"put_id": os.urandom(16)}
        if seen is not None and rng.random() < 0.5:
            yield "delete", key, "-", (seen.context,), {}


CALLS = {"add": "update"}
PROGRAMS = {"cart": cart, "sessions": sessions, "shared-sessions": sessions, "async-sessions": sessions}


def new_rng(worker):
    return random.Random("%s %s %d" % (name, seed, worker))


def nodes(rng):
    """All of them, in an order of its own."""
    return rng.sample(endpoints, len(endpoints))


def new_client(worker):
    """Every other one goes straight to the homes of keys."""
    return Client(*nodes(new_rng(worker)), timeout=TIMEOUT, direct=worker % 2 == 1)


def work(worker, shared=None):
    """One thread, with a client of its own where it is given none."""
    rng = new_rng(worker)
    steps, reply = PROGRAMS[kind]("%s.%d" % (name, worker), rng), None
    with contextlib.nullcontext(shared) if shared else new_client(worker) as client:
        while not over():
            op, key, word, arguments, options = steps.send(reply)
            for _ in range(TRIES):
                with Call(op, key, word) as call:
                    call.reply = getattr(client, CALLS.get(op, op))(key, *arguments, **options)
                if call.status != "unknown":
                    break
            reply = call.reply
            time.sleep(rng.uniform(0, 2 * PAUSE))


async def work_async(worker, client):
    """One visitor of a server that has a single client."""
    rng = new_rng(worker)
    steps, reply = PROGRAMS[kind]("%s.%d" % (name, worker), rng), None
    while not over():
        op, key, word, arguments, options = steps.send(reply)
        for _ in range(TRIES):
            with Call(op, key, word) as call:
                call.reply = await getattr(client, CALLS.get(op, op))(key, *arguments, **options)
            if call.status != "unknown":
                break
        reply = call.reply
        await asyncio.sleep(rng.uniform(0, 2 * PAUSE))


async def serve():
    async with AsyncClient(*nodes(new_rng(-1)), timeout=TIMEOUT, direct=int(seed) % 2 == 1) as client:
        await asyncio.gather(*(work_async(worker, client) for worker in range(WORKERS)))


def bring_in():
    """Failed puts are repeated in the next batch."""
    rng, number, waiting = new_rng(0), 0, {}
    with Client(*nodes(rng), timeout=TIMEOUT) as client:
        while not over():
            while len(waiting) < BATCH:
                number += 1
                word, value = value_of("row", rng)
                waiting["import/%s.%d" % (name, number)] = word, Put("import/%s.%d" % (name, number), value, put_id=os.urandom(16))
            wanted = list(waiting.items())
            late, began = starved(), time.monotonic()
            replies = client.many(put for _, (_, put) in wanted)
            ended, late = time.monotonic(), starved() - late
            for (key, (word, _)), reply in zip(wanted, replies):
                status = reply.status if isinstance(reply, CartwheelError) else "ok"
                write("row", key, word, status, began, ended, late)
                if status == "ok":
                    del waiting[key]
            time.sleep(rng.uniform(0, 20 * PAUSE))


def main():
    signal.signal(signal.SIGUSR2, lambda number, frame: None)
    print("ready", flush=True)
    if kind == "async-sessions":
        asyncio.run(serve())
    elif kind == "import":
        bring_in()
    else:
        shared = new_client(0) if kind == "shared-sessions" else None
        threads = [threading.Thread(target=work, args=(worker, shared)) for worker in range(1, WORKERS)]
        for thread in threads:
            thread.start()
        work(0, shared)
        for thread in threads:
            thread.join()


main()
