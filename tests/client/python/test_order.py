#!/usr/bin/python3
"""test_order.py - one client's calls on a key take effect in their order, by the table in cases.json."""
import asyncio
import random
import socket
import time
from unittest import mock

import harness
import scripted
from cartwheel import Add, AsyncClient, Change, Client, Get, Put, order, threads

SECONDS = 60


def call(client, row):
    options = dict(row)
    do = options.pop("do")
    if "field" in options:
        options["field"] = options["field"].encode("latin-1")
    if options.pop("conditional", False):
        options["if_unchanged"] = bytes(16)
    names = options.pop("names", [])
    changes = [Change(one) for one in ({**one, "field": one["field"].encode()} if "field" in one else one for one in options.pop("changes", []))]
    arguments = {"put": "v", "set": "v", "create": "v", "delete": b"context", "update": list, "top": 1, "write": changes,
                 "set_fields": dict.fromkeys(names, "v"), "add_members": names, "remove_fields": names, "remove_members": names}
    if do in ("expire", "rank"):
        arguments[do] = options.pop("ttl" if do == "expire" else "field")
    return getattr(client, do)("key", *[arguments[do]] if do in arguments else [], **options)


def pairs():
    return [(calls, row["overlap"]) for row in scripted.table("order") for calls in (row["calls"], row["calls"][::-1])]


async def statuses(*calls):
    return [getattr(end, "status", "ok") for end in await asyncio.gather(*calls, return_exceptions=True)]


class WithoutNode(harness.Case):
    options = None

    def setUp(self):
        unused = self.enterContext(socket.socket())
        unused.bind(("127.0.0.1", 0))
        self.nowhere = "%s:%d" % unused.getsockname()

    def waits(self, *makers):
        """Whether the last call waits for its turn. Closing the client ends those that do not."""
        async def run():
            async with AsyncClient(self.nowhere, timeout=SECONDS, queue_timeout=0.001) as client:
                calls = [asyncio.ensure_future(make(client)) for make in (*makers, *2 * [lambda client: client.set("last", "v")])]
                await asyncio.wait(calls[-1:])
            ends = await asyncio.gather(*calls, return_exceptions=True)
            return [{one.status for one in end} if isinstance(end, list) else {end.status} for end in ends]
        *_, last, free, blocked = asyncio.run(run())
        self.assertEqual((free, blocked), ({"no_node"}, {"overloaded"}))
        return "overloaded" in last

    def test_each_pair_with_asyncio(self):
        for (first, second), overlap in pairs():
            self.assertEqual(not self.waits(lambda client: call(client, first), lambda client: call(client, second)), overlap, (first, second))

    def test_each_pair_with_threads(self):
        def claims_of(row):
            with mock.patch.object(threads.Threads, "run", side_effect=InterruptedError) as run:
                self.assertRaises(InterruptedError, call, client, row)
            return run.call_args.args[0]
        with Client(self.nowhere) as client:
            for calls, overlap in pairs():
                self.assertEqual(not order.conflict(*map(claims_of, calls)), overlap, calls)

    def test_the_calls_of_a_batch_wait_for_other_calls_but_not_for_each_other(self):
        def batch(*requests):
            return lambda client: client.many(requests)
        self.assertFalse(self.waits(batch(Put("k", "1"), Get("k"), Put("k", "2"), Add("k"), Put("k", "3", field="a"), Put("k", "4", field="a"))))
        self.assertFalse(self.waits(batch(Add("k"), Get("other")), batch(Add("k"), Get("other"))))
        self.assertTrue(self.waits(lambda client: client.set("k", "v"), batch(Get("k"))))
        self.assertTrue(self.waits(batch(Put("k", "v")), lambda client: client.get("k")))
        self.assertTrue(self.waits(batch(Put("k", "v")), batch(Put("k", "v"))))

    def test_calls_that_wait_for_their_key_end_together_where_no_node_is_there(self):
        async def run():
            async with AsyncClient(self.nowhere, timeout=0.1) as client:
                return await asyncio.wait_for(statuses(*(client.set("k", "v") for _ in range(3000))), SECONDS)
        self.assertEqual(set(asyncio.run(run())), {"no_node"})

    def test_no_drawn_call_passes_one_that_conflicts_and_the_oldest_always_runs(self):
        rng, queue, present, begun = random.Random(1), order.Order(), {}, set()
        for number in range(3000):
            if len(present) > rng.randrange(12):
                ended = rng.choice(list(present))
                del present[ended]
                begun.update(queue.leave(ended))
            else:
                key, fields = rng.choice("kkkl"), rng.sample([b"a", b"b", b"c"], 2)
                present[number] = rng.choice([order.reading(key), order.writing(key), order.writing(key, fields[:1]),
                                              order.writing(key, [], fields), order.writing(key, fields[:1], fields[1:])])
                begun.update([number] * queue.enter(number, present[number]))
            blocked = {one for one in present if any(other < one and order.conflict(present[other], present[one]) for other in present)}
            self.assertFalse(begun & blocked)
            self.assertTrue(not present or min(present) in begun)
        for one in present:
            queue.leave(one)
        self.assertEqual(vars(queue), vars(order.Order()))


class AtNode(harness.Case):
    def play(self, program, **options):
        async def run():
            async with AsyncClient(self.node.client_endpoint, **{"timeout": SECONDS, **options}) as client:
                return await asyncio.wait_for(program(client), SECONDS)
        return asyncio.run(run())

    def test_sets_leave_the_last_value_and_a_counter_gets_its_expiry_time(self):
        async def program(client):
            *_, got = await asyncio.gather(*(client.set("session", str(number)) for number in range(20)), client.get("session"))
            return got.values, (await asyncio.gather(client.add("logins"), client.expire("logins", 600), client.ttl("logins")))[2] <= 600
        self.assertEqual(self.play(program), ([b"19"], True))

    def test_the_wait_is_no_part_of_the_time_out(self):
        async def program(client):
            return await statuses(client.update("slow", lambda _: skipped.append(30), timeout=3600), client.put("slow", "v"), client.add("slow"))
        skipped, clock = [], time.monotonic
        with mock.patch("time.monotonic", lambda: clock() + sum(skipped)):
            self.assertEqual(self.play(program, timeout=20), ["ok"] * 3)

    def test_a_call_that_fails_or_is_cancelled_gives_up_its_turn(self):
        async def program(client):
            calls = [asyncio.ensure_future(one) for one in (client.update("turn", lambda _: 1 / 0), client.many([Put("turn", "a")]),
                                                            client.put("turn", "b", w=7), client.get("turn"))]
            await asyncio.sleep(0)
            calls[1].cancel()
            await asyncio.wait(calls[1:2])
            ends = await asyncio.gather(*calls, return_exceptions=True)
            return [type(end).__name__ for end in ends]
        self.assertEqual(self.play(program), ["ZeroDivisionError", "CancelledError", "CartwheelError", "Reply"])

    def test_a_merge_a_resolver_and_the_body_of_a_lock_may_call_the_client(self):
        async def program(client):
            def merge(*arguments):
                nested.append(asyncio.ensure_future(client.get("nested", resolve=False)))
                return "merged"

            async def wait_for_lock():
                async with client.lock("lock", wait=SECONDS):
                    pass
            nested = []
            await client.many([Put("nested", "a"), Put("nested", "b")])
            await client.get("nested", resolve=merge)
            await client.update("nested", merge)
            async with client.lock("lock") as lock:
                waiter = asyncio.ensure_future(wait_for_lock())
                await asyncio.gather(client.exists("lock"), lock.extend())
            await waiter
            return (await asyncio.gather(*nested))[-1].values
        self.assertEqual(self.play(program), [b"merged"])


if __name__ == "__main__":
    harness.main()
