#!/usr/bin/python3
"""test_lock.py - the table of both libraries' locks, and a lock on a real node, whose replies get lost or come late."""
import asyncio
import math
import re
import time
import unittest
from datetime import timedelta
from unittest import mock

import harness
from cartwheel import AsyncClient, CartwheelError, Client, Delete, Put, Reply
from cartwheel.lock import KeyLock
from scripted import table


class Table(unittest.TestCase):
    def play(self, row):
        def call(step):
            request, reply, seconds = re.fullmatch(r"(\w+):(\w+)\+?(\d*)", steps.pop(0)).groups()
            self.assertEqual(type(step).__name__.lower() + getattr(step, "if_unchanged", b"").decode(), request)
            clock.return_value += int(seconds or 0)
            kind, revision = re.fullmatch(r"(\D*)(\d*)", reply).groups()
            values = {"": [], "free": [], "theirs": [b"theirs"], "ours": [lock._token]}.get(kind)
            if values is None:
                raise CartwheelError(kind, "told to say so")
            return Reply(values, tag=(revision or "1").encode(), revision=int(revision or 1))
        steps, body, lock = row["steps"].split(), row.get("body"), KeyLock(call, "k", 30, row.get("wait", 0), 10, lambda: False)
        with mock.patch("time.monotonic", return_value=0.0) as clock, mock.patch("time.sleep"), mock.patch("logging.Logger.warning") as warning:
            try:
                with lock:
                    clock.return_value += 30 * (body == "outlast")
                    if body == "throw":
                        raise CartwheelError("thrown", "by the body")
                    if body == "extend":
                        lock.extend()
                    end = lock.revision
            except CartwheelError as error:
                end = error.status
        self.assertEqual((end, steps, warning.call_count), (row["end"], [], row.get("warns", 0)))

    def test_each_case(self):
        for row in table("locks"):
            with self.subTest(row["name"]):
                self.play(row)


class Locks(harness.Case):
    def setUp(self):
        super().setUp()
        self.client, self.name = self.enterContext(Client(self.node.client_endpoint, timeout=30)), self.id()

    def disturbed(self, kind, disturb, times=1, **options):
        """Returns a lock whose first requests of that kind go to `disturb`, as functions that send them."""
        lock, left = self.client.lock(self.name, **options), times * [disturb]
        call = lock._call
        lock._call = lambda step: left.pop()(lambda: call(step)) if left and isinstance(step, kind) else call(step)
        return lock

    def fails(self, status):
        return self.assertRaisesRegex(CartwheelError, "^%s: " % status)

    def test_it_excludes_others_and_is_released_after_an_exception(self):
        with self.assertRaises(KeyError), self.client.lock(self.name, ttl=timedelta(minutes=5)) as lock:
            with self.fails("locked"), self.client.lock(self.name, wait=0.05):
                self.fail("it is held twice")
            first = lock.revision
            lock.extend(3000)
            self.assertGreater(lock.revision, first)
            self.assertGreater(self.client.ttl(self.name), 2000)
            raise KeyError
        self.assertFalse(self.client.exists(self.name))
        self.assertRaisesRegex(CartwheelError, "^lock_lost", lock.extend)

    def test_without_a_ttl_it_lasts_for_the_timeout_of_its_call(self):
        async def ttls(options):
            async with AsyncClient(self.node.client_endpoint, timeout=900) as client:
                with Client(self.node.client_endpoint, timeout=900) as blocking, blocking.lock(self.name, **options):
                    first = blocking.ttl(self.name)
                async with client.lock(self.name, **options) as lock:
                    await lock.extend()
                    return first, await client.ttl(self.name)
        for options, ttl in (({}, 30), ({"timeout": 10}, 30), ({"timeout": 119.5}, 120), ({"timeout": timedelta(minutes=2)}, 120),
                             ({"timeout": 120, "ttl": 30}, 30), ({"timeout": 120, "ttl": timedelta(seconds=30)}, 30)):
            for left in asyncio.run(ttls(options)):
                self.assertAlmostEqual(left, ttl, delta=15, msg=options)

    def test_it_waits_beyond_its_own_ttl(self):
        before = self.client.create(self.name, "crashed", ttl=3)
        with self.client.lock(self.name, ttl=2, wait=math.inf) as lock:
            self.assertGreater(lock.revision, before.revision)
            lock.extend(300)

    def test_a_lost_lock_raises_at_its_end_and_leaves_the_next_holder_alone(self):
        for body, raised in (lambda lock: None, "^lock_lost"), (lambda lock: lock.extend(), "^lock_lost"), (lambda lock: 1 / 0, "division"):
            with self.assertRaisesRegex(Exception, raised), self.client.lock(self.name) as lock:
                self.client.set(self.name, "next")
                body(lock)
            self.assertEqual((self.client.get(self.name).text, self.client.remove(self.name)), ("next", True))

    def test_unknown_is_settled_whether_or_not_the_write_was_stored(self):
        for kind in Put, Delete:
            for stored in True, False:
                def doubt(send):
                    if stored:
                        send()
                    raise CartwheelError("unknown", "no answer came in time")
                with self.disturbed(kind, doubt, 1 + (not stored), wait=0) as lock:
                    self.assertEqual(self.client.get(self.name, decided=True).revision, lock.revision)
                self.assertFalse(self.client.exists(self.name))

    def test_an_extension_in_doubt_is_settled_and_keeps_the_token(self):
        for stored in True, False:
            def doubt(send):
                if not tokens:
                    return send()
                if stored:
                    send()
                raise CartwheelError("unknown", "no answer came in time")
            tokens = []
            with self.disturbed(Put, doubt, 2) as lock:
                tokens = self.client.get(self.name).values
                lock.extend(3000)
                seen = self.client.get(self.name, decided=True)
                self.assertEqual((seen.values, seen.revision), (tokens, lock.revision))
                self.assertGreater(self.client.ttl(self.name), 2000)

    def test_an_expired_lock_is_lost_even_if_nobody_has_taken_it(self):
        with self.fails("lock_lost"), self.client.lock(self.name) as lock:
            lock.extend(2)
            harness.wait_for(lambda: not self.client.exists(self.name), "its end", 60)

    def test_a_put_that_is_given_up_is_never_stored(self):
        def interrupt(send):
            held.append(send)
            raise KeyboardInterrupt
        held = []
        with self.assertRaises(KeyboardInterrupt), self.disturbed(Put, interrupt):
            self.fail("the body has begun")
        with self.fails("changed"):
            held[0]()

    def test_the_body_does_not_begin_after_a_late_grant(self):
        def delay(send):
            granted.append(send())
            return granted[-1]
        granted, clock = [], time.monotonic
        with mock.patch("time.monotonic", lambda: clock() + 301 * len(granted)):
            with self.disturbed(Put, delay, ttl=300, wait=400) as lock:
                self.assertGreater(lock.revision, granted[0].revision)
            with self.fails("timeout"), self.disturbed(Put, delay, ttl=300, wait=0):
                self.fail("the body has begun")
        self.assertFalse(self.client.exists(self.name))

    def test_a_release_that_no_node_takes_only_logs(self):
        with self.assertLogs("cartwheel", "WARNING") as log, self.client.lock(self.name, ttl=300):
            self.client.close()
        self.assertIn("was not released", log.output[0])

    def test_a_cancelled_task_releases_it(self):
        async def hold(client, held):
            async with client.lock(self.name, ttl=300):
                held.set()
                await asyncio.Event().wait()

        async def run():
            async with AsyncClient(self.node.client_endpoint, timeout=30) as client:
                held = asyncio.Event()
                task = asyncio.ensure_future(hold(client, held))
                await held.wait()
                while task.cancel():  # also during its release
                    await asyncio.sleep(0)
                async with client.lock(self.name, wait=30) as lock:
                    await lock.extend()
                return await client.exists(self.name)
        self.assertFalse(asyncio.run(run()))

    def test_wrong_arguments(self):
        for name, value, kind in ("ttl", 0, ValueError), ("ttl", None, TypeError), ("wait", -1, ValueError), ("wait", "5", TypeError):
            self.assertRaisesRegex(kind, "^%s: " % name, self.client.lock, self.name, **{name: value})


if __name__ == "__main__":
    harness.main()
