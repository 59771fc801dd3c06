#!/usr/bin/python3
# tier: short
"""test_versions.py - versions as one node keeps them, beyond the cases of tests/client/cases.json: damaged contexts, limits on
siblings, floors of what was lost. The random test follows explicit histories: it knows of each context which writes its holder
has seen, and of each key which writes nobody who had seen them replaced.
"""
import os
import random

import harness

VALUE_BYTES = 64 * 1024
SIBLINGS = 100


class Shared(harness.Case):
    options = {"value": "64KB"}


class Contexts(Shared):
    def test_damaged_contexts(self):
        key = self.new_key()
        self.put(key, b"a")
        self.put(key, b"b")
        context = self.put(key, b"c")
        damaged = [context[:size] for size in range(1, len(context))]
        damaged += [context + b"\0", context + context, b"\0" + context, bytes(len(context)), b"\xff" * 1000]
        for at in range(len(context)):
            for flip in (0x01, 0x80, 0xff):
                damaged.append(context[:at] + bytes([context[at] ^ flip]) + context[at + 1:])
        for bad in damaged:
            self.refused("bad_context", {"op": "put", "key": key, "value": b"x", "context": bad})
            self.refused("bad_context", {"op": "delete", "key": key, "context": bad})
            self.refused("bad_context", {"op": "get", "key": key, "floor": bad})
        self.expect_values(key, b"a", b"b", b"c")


class PutIds(Shared):
    def test_zero_put_id_is_one_too(self):
        key = self.new_key()
        self.put(key, b"a", put_id=bytes(16))
        self.put(key, b"b", put_id=bytes(16))
        self.expect_values(key, b"a")


class Limits(Shared):
    def test_siblings_by_count(self):
        key = self.new_key()
        last, put_id = b"", os.urandom(16)
        first = self.put(key, b"0", put_id=put_id)
        for number in range(1, SIBLINGS):
            last = self.put(key, b"%d" % number)
        for _ in range(2):
            self.refused("too_many_siblings", {"op": "put", "key": key, "value": b"one more"})
        self.refused("too_many_siblings", {"op": "put", "key": key, "value": b"one more", "context": b""})
        every = [b"%d" % number for number in range(SIBLINGS)]
        self.expect_values(key, *every)
        self.put(key, b"retry", put_id=put_id)  # adds nothing
        self.put(key, b"one for one", context=last)
        context = self.expect_values(key, *every[:-1], b"one for one")
        self.delete(key, first)
        self.put(key, b"room for one")
        self.refused("too_many_siblings", {"op": "put", "key": key, "value": b"one more"})
        self.put(key, b"merged", context=context)
        self.expect_values(key, b"merged", b"room for one")

    def test_siblings_by_size(self):
        key = self.new_key()
        contexts = [self.put(key, bytes([number]) * VALUE_BYTES) for number in range(4)]
        for value in (b"x", bytes(VALUE_BYTES)):
            self.refused("too_many_siblings", {"op": "put", "key": key, "value": value})
        self.put(key, b"less", context=contexts[0])
        merged = self.expect_values(key, b"less", *(bytes([number]) * VALUE_BYTES for number in (1, 2, 3)))
        self.put(key, b"merged", context=merged)
        self.expect_values(key, b"merged")


class Floors(Shared):
    def test_floor_of_the_lost(self):
        """A node of the memory engine forgets at a restart: then a floor is newer than all there is."""
        with harness.Node(engine="memory", settings={"store/engine": "memory"}) as node:
            key = self.new_key()
            floor = node.client.op("put", key=key, value=b"v")["context"]
            node.kill()
            node.start()
            reply = node.client.op("get", key=key, floor=floor)
            self.assertEqual((reply["status"], reply.get("stale")), ("not_found", True))
            node.client.op("put", key=key, value=b"w")
            reply = node.client.op("get", key=key, floor=floor)
            self.assertEqual((reply["status"], reply.get("stale"), reply["values"]), ("ok", True, [b"w"]))
            node.client.op("put", key=key, value=b"x", context=floor)
            reply = node.client.op("get", key=key, floor=floor)
            self.assertEqual((reply.get("stale", False), sorted(reply["values"])), (False, [b"w", b"x"]))


class History:
    """What one key must hold: live writes, and of each context in a client's hands the writes that it has seen."""

    def __init__(self):
        self.live = {}  # write -> value
        self.put_ids = {}  # put_id -> (write, context, seen), while the write lives
        self.contexts = [(b"", frozenset())]

    def drop(self, seen):
        for write in seen & set(self.live):
            del self.live[write]
        self.put_ids = {put_id: made for put_id, made in self.put_ids.items() if made[0] in self.live}


class Histories(Shared):
    STEPS = 1500

    def step(self, rng, key, history, write):
        context, seen = rng.choice(history.contexts)
        kind = rng.random()
        if kind < 0.5:
            value, fields, again = b"%d" % write, {}, None
            if rng.random() < 0.5:
                fields["put_id"] = rng.randbytes(16)
            if history.put_ids and rng.random() < 0.2:  # a retry: the same put_id and context
                fields["put_id"], (again, context, seen) = rng.choice(list(history.put_ids.items()))
            reply = self.put(key, value, context=context, **fields)
            if again is None:
                history.drop(seen)
                history.live[write] = value
                if fields:
                    history.put_ids[fields["put_id"]] = write, context, seen
            history.contexts.append((reply, seen | {write if again is None else again}))
        elif kind < 0.65:
            reply = self.delete(key, context)
            history.drop(seen)
            history.contexts.append((reply, seen))
        else:
            reply = self.expect_values(key, *history.live.values())
            history.contexts.append((reply, frozenset(history.live) | seen))
        if len(history.contexts) > 6:
            history.contexts.pop(rng.randrange(len(history.contexts)))

    def test_random_histories(self):
        seed = self.draw_seed()
        rng = random.Random(seed)
        keys = {self.new_key(str(number)): History() for number in range(6)}
        for write in range(self.STEPS):
            key = rng.choice(list(keys))
            self.step(rng, key, keys[key], write)
        for key, history in keys.items():
            self.expect_values(key, *history.live.values())


if __name__ == "__main__":
    harness.main()
