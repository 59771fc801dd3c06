"""test_turns.py - how many calls are in flight, and in which order the others follow."""
import asyncio
import socket
import math
import unittest
from collections import deque

import cartwheel
import scripted
from cartwheel.calls import about_key
from cartwheel.turns import Turns


def order(calls, now):
    turns = Turns()
    turns.take("ok", now, now + 1, now, 1)
    for call in calls:
        turns.add(call, 0)
    return [turns.pop(now) for _ in calls]


def share_in_a_burst(prompt, capacity):
    """Eight clients offer half of the capacity for 2 s, and then three times for 6 s, to nodes that serve in order.

    Returns the share of the capacity that the burst's calls get within 2 s of their start."""
    clients, flying, queue, in_time = [Turns() for _ in range(8)], 8 * [0], deque(), 0
    for tick in range(8 * capacity):
        now, starts = tick / capacity, range(3 * tick, 3 * tick + 3) if tick >= 2 * capacity else [tick // 2] * (tick % 2)
        for number in starts:
            clients[number % 8].add((now, number), now)
        for index, turns in enumerate(clients):
            turns.prompt = prompt
            while turns.since() + 1 < now:
                turns.remove(next(iter(turns._waiting)))
            while turns and turns.has_room(flying[index], ()):
                queue.append((index, turns.pop(now)[0], now))
                flying[index] += 1
        if queue:
            index, start, sent = queue.popleft()
            clients[index].take("ok" if now < sent + 2 else "timeout", sent, sent + 0.5, now, flying[index])
            flying[index] -= 1
            in_time += 2 <= start and now < start + 2
    return in_time / (6 * capacity)


class Queue(unittest.TestCase):
    def test_calls_keep_their_order_until_a_backlog_stands(self):
        self.assertEqual(order("abc", 0.2), list("abc"))
        self.assertEqual(order("abcdefghij", 0.3), list("jihgfedacb"))

    def test_only_the_option_fails_a_call_for_waiting(self):
        unused = self.enterContext(socket.socket())
        unused.bind(("127.0.0.1", 0))

        async def ends(**options):
            """Returns the statuses of the calls beyond the window. Closing the client ends the others."""
            async with cartwheel.AsyncClient("%s:%d" % unused.getsockname(), **options) as client:
                calls = [asyncio.ensure_future(client.get("k")) for _ in range(260)]
                await asyncio.wait(calls[256:])
            return [error.status for error in await asyncio.gather(*calls, return_exceptions=True)][255:]
        self.assertEqual(asyncio.run(ends(timeout=0.2)), ["no_node"] * 5)
        self.assertEqual(asyncio.run(ends(timeout=600, queue_timeout=0.001)), ["no_node"] + ["overloaded"] * 4)


class Window(unittest.TestCase):
    def test_each_round_trip_with_failures_halves_it(self):
        turns, sizes = Turns(), []
        for now, status in enumerate(["timeout", None, "unknown", "timeout", "overloaded", "unavailable", "ok"]):
            for _ in range(3):
                turns.take(status, now, now + 1, now + 0.1, 100)
            sizes.append(turns.window)
        self.assertEqual(sizes, [50, 25, 16, 16, 8, 8, 11])

    def test_prompt_clients_leave_the_nodes_no_long_queue(self):
        self.assertLess(share_in_a_burst(False, 500), 0.6)
        self.assertGreater(share_in_a_burst(True, 500), 0.9)

    def test_a_prompt_client_regains_its_window_while_replies_are_quick(self):
        turns, sizes = Turns(), []
        turns.prompt = True
        for count, took, flying in (1, 0.01, 1), (224, 0.01, 256), (5, 0.6, 256):
            for _ in range(count):
                turns.take("ok", 0, 0.5, took, flying)
            sizes.append(turns.window)
        self.assertEqual(sizes, [32, 256, 128])

    def test_a_large_write_that_has_waited_long_halves_it(self):
        for size, flying, windows in (2**17, 128, [256, 64, 72]), (2**17, 8, [256] * 3), (100, 128, [256] * 3):
            turns, sizes = Turns(), []
            for now, took in enumerate([0.05, 0.4, 0.05]):
                turns.take("ok", now, now + 0.6, now + took, flying, size)
                sizes.append(turns.window)
            self.assertEqual(sizes, windows)

    def test_each_backlog(self):
        for case in scripted.table("backlogs"):
            turns = Turns()
            for status, took, uploads in case["ends"]:
                turns.take(status, 0, 2, took / 1000, uploads * case["bytes"] // 16384, case["bytes"], uploads * [case["bytes"]])
            turns.add("call", 10)
            room = next(count for count in range(1000) if not turns.has_room(count * case["bytes"] // 16384, count * [case["bytes"]]))
            self.assertEqual((room, turns.spreads(10 + case["waited"] / 1000)), (case["room"], case["spreads"]), case["name"])

    def test_a_queue_leaves_a_large_write_half_of_its_time(self):
        for quickest, window in (0.6, 64), (1.1, 256):
            turns = Turns()
            for took in quickest, 1.2:
                turns.take("ok", 0, 2, took, 128, 2**20)
            self.assertEqual(turns.window, window)

    def test_large_writes_begin_with_few_places_and_gain_those_that_they_use(self):
        for used, count in (1, 4), (4, 8):
            turns = Turns()
            for _ in range(4):
                turns.take("ok", 0, 2, 0.05, 4 * used, 2**16, used * [2**16])
            self.assertEqual([turns.has_room(0, flying * [2**16]) for flying in (count - 1, count)], [True, False])
        self.assertTrue(Turns().has_room(64, [2**20]))

    def test_the_value_of_a_set_takes_its_places_before_the_read(self):
        unused = self.enterContext(socket.socket())
        unused.bind(("127.0.0.1", 0))

        async def ends():
            async with cartwheel.AsyncClient("%s:%d" % unused.getsockname(), timeout=600, queue_timeout=0.001) as client:
                calls = [asyncio.ensure_future(client.set(key, bytes(2**19))) for key in "abc"]
                await asyncio.wait(calls[2:], timeout=60)
            return [error.status for error in await asyncio.gather(*calls, return_exceptions=True)]
        self.assertEqual(asyncio.run(ends()), ["no_node"] * 2 + ["overloaded"])

    def test_a_large_write_that_times_out_leaves_room_for_small_calls(self):
        turns = Turns()
        turns.take("timeout", 0, 1, 1, 64, 2**20)
        self.assertEqual(turns.window, 64 + 15)

    def test_after_two_rounds_of_refusals_one_speaks_for_all_nodes(self):
        nodes = scripted.new_nodes(3)
        for tries, rests in (3, False), (3, True), (1, True):
            steps = about_key(nodes, {"op": "get", "key": b"k"}, scripted.TIMEOUT)
            run = scripted.Run(nodes, steps, [scripted.refusal("overloaded")] * tries)
            self.assertEqual((run.status, len(run.ends)), ("overloaded", tries + rests))
            nodes.spent_until, nodes.shed_until = nodes.spent_until and math.inf, math.inf  # The test may be held up.
