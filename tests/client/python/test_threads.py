#!/usr/bin/python3
"""test_threads.py - threads that share a Client take turns only on their own keys, an exception ends only its own call,
and a signal handler may use and close the client. Environment: SEED."""
import functools
import itertools
import os
import queue
import random
import sys
import threading
from concurrent.futures import Future, ThreadPoolExecutor
from unittest import mock

import zmq

import harness
from cartwheel import CartwheelError, Client, Get, Put, threads
from cartwheel.engine import Engine
from fakes import FakeNode, pack, proper

SECONDS = 60
ROUNDS = 60


def in_daemon(work):
    """Returns the future of a thread that may hang without keeping the test from its end."""
    def run():
        try:
            future.set_result(work())
        except BaseException as error:
            future.set_exception(error)
    future = Future()
    threading.Thread(target=run, daemon=True).start()
    return future


def until_signal(work, is_due, handler):
    """Repeats `work`, and runs a handler that exits, at the first point that is due.

    Python runs a signal's handler at the start of a function, and after a call into C."""
    def interrupt(frame, event, _):
        if event in ("call", "c_return") and is_due(frame):
            handler()
            handled.append(True)
            raise SystemExit
    handled = []
    try:
        sys.setprofile(interrupt)
        while sys.getprofile():
            work()
        assert handled, "the handler has failed"
    except (SystemExit, Exception):  # A finalizer swallows the exit, and the broken call then goes on.
        if not handled:
            raise
    finally:
        sys.setprofile(None)


def call_at_random(client, rng):
    key, other = rng.choices("aab", k=2)
    rng.choice([lambda: client.get(key), lambda: client.put(key, "milk"), lambda: client.set(key, "milk"),
                lambda: client.many([Get(key), Put(other, "milk"), *map(Get, "cdefgh")]),
                lambda: client.update(key, lambda values: client.get(other).value)])()


class Holding(FakeNode):
    """Holds the first request about the key `held` until `goes_on` is set."""

    def __init__(self):
        super().__init__(["ok"])
        self.held, self.goes_on, self.ends = queue.Queue(), threading.Event(), False
        self.thread = threading.Thread(target=self.run)
        self.thread.start()

    def run(self):
        late = None
        while not self.ends:
            if late and self.goes_on.is_set():
                self.socket.send_multipart(late)
                late = ()
            if self.socket.poll(5):
                client, _, body = self.socket.recv_multipart()
                request = harness.unpack(body)
                reply = client, b"", pack(proper(request))
                self.requests += [request] * ("key" in request)
                if request.get("key") == b"held" and late is None:
                    late = reply
                    self.held.put(request)
                else:
                    self.socket.send_multipart(reply)

    def close(self):
        self.ends = True
        self.thread.join()
        super().close()


class Threads(harness.Case):
    def setUp(self):
        super().setUp()
        self.pool = self.enterContext(ThreadPoolExecutor(8))

    def connect(self, node=None):
        return self.enterContext(Client(node.endpoint if node else self.node.client_endpoint, timeout=SECONDS))

    def hold(self, call):
        """Returns a client, its node, and a call that waits for its reply."""
        node = Holding()
        self.addCleanup(node.close)
        client = self.connect(node)
        self.addCleanup(node.goes_on.set)
        held = self.pool.submit(call, client)
        node.held.get(timeout=SECONDS)
        return client, node, held

    def test_a_slow_write_delays_only_its_own_key(self):
        client, node, held = self.hold(lambda client: client.put("held", "milk"))
        self.assertEqual([client.set("other", "eggs").acks, client.many([Get("other")])[0].value], [1, b"other"])
        for call in lambda: client.get("held", timeout=0.05), lambda: client.many([Get("other"), Get("held")], timeout=0.05):
            self.assertRaisesRegex(CartwheelError, "^timeout: other threads", call)
        after = self.pool.submit(client.get, "held")
        node.goes_on.set()
        self.assertEqual((held.result().acks, after.result().value), (1, b"held"))

    def test_reads_of_one_key_pass_each_other(self):
        client, _, held = self.hold(lambda client: client.get("held"))
        self.assertEqual((client.get("held").value, held.done()), (b"held", False))
        self.assertRaisesRegex(CartwheelError, "^timeout: other threads", client.many, [Put("held", "milk")], timeout=0.05)

    def test_sets_of_one_key_leave_no_siblings(self):
        client = self.connect()
        counts = self.pool.map(lambda number: client.set("hot", str(number)) and len(client.get("hot").values), range(80))
        self.assertEqual(set(counts), {1})

    def test_an_exception_in_a_merge_ends_only_its_call(self):
        def merge(values):
            self.assertEqual((threading.current_thread(), self.pool.submit(client.get, "third").result().value), (threading.main_thread(), b"third"))
            raise KeyboardInterrupt
        client, node, held = self.hold(lambda client: client.put("held", "milk"))
        self.assertRaises(KeyboardInterrupt, client.update, "other", merge)
        node.goes_on.set()
        self.assertEqual((held.result().acks, client.traffic.resends, client.get("other").value), (1, 0, b"other"))

    def test_an_exception_inside_the_engine_makes_other_calls_resend(self):
        def interrupt(engine):
            if threading.current_thread() is threading.main_thread():
                raise KeyboardInterrupt
            return step(engine)
        step = Engine.step
        client, node, held = self.hold(lambda client: client.put("held", "milk"))
        with mock.patch.object(Engine, "step", interrupt):
            self.assertRaises(KeyboardInterrupt, client.get, "other")
        self.assertEqual(held.result().acks, 1)
        self.assertEqual([(one["put_id"], one.get("again")) for one in node.requests], [(node.requests[0]["put_id"], again) for again in (None, True)])

    def test_a_signal_at_any_point_leaves_neither_the_mutex_nor_a_turn_taken(self):
        """Python runs a signal's handler at the start of a function, and after a call into C.

        The node is paused until the call waits, so that each call passes the points of a wait."""
        def interrupt(frame, event, _):
            if frame.f_code is threads._poll.__code__:
                self.node.resume()
            if event in ("call", "c_return") and frame.f_code.co_filename == threads.__file__ and next(points) == chosen:
                raise KeyboardInterrupt
        client = Client(self.node.client_endpoint, timeout=SECONDS)
        for chosen in itertools.count():
            points, stored = itertools.count(), queue.Queue()
            threading.Thread(target=lambda: stored.put(client.set("signalled", "milk").acks), daemon=True).start()
            self.assertEqual(stored.get(timeout=SECONDS), 1)
            self.node.pause()
            try:
                sys.setprofile(interrupt)
                client.update("signalled", lambda values: None)
                break
            except KeyboardInterrupt:
                pass
            finally:
                sys.setprofile(None)
                self.node.resume()
        self.assertGreater(chosen, 20)
        client.close()

    def test_drawn_calls_keep_their_order_and_a_handler_may_use_and_close_the_client(self):
        def checked_run(self, keys, work, timeout):
            def checked(caller):
                before = self._callers[:self._callers.index(caller)]
                if all(one.thread != caller.thread for one in before) and not has_mutex:  # A nested call may pass.
                    passed.extend((keys, one.claims) for one in before if keys is None or one.claims is None or
                                  any(key in one.claims and {mode, one.claims[key]} != {"read"} for key, mode in keys.items()))
                return work(caller)
            has_mutex = self._mutex._is_owned()
            return run(self, keys, checked, timeout)

        def serve(client, rng):
            with self.assertRaisesRegex(CartwheelError, "the client was closed"):
                while True:
                    call_at_random(client, rng)

        def stop(client, rng):
            def handle():
                for _ in range(calls):
                    self.assertEqual(client.many([Get(key)])[0].value if batches else client.update(key, lambda values: None).value, key)
                if closes:
                    client.close()
            calls, key, batches, closes = rng.randrange(3), rng.choice([b"a", b"c"]), rng.random() < 0.3, rng.random() < 0.7
            points, chosen, place = itertools.count(), rng.randrange(400), rng.choice(["", "threads.py", "engine.py", "link.py"])
            until_signal(lambda: call_at_random(client, rng), lambda frame: frame.f_code.co_filename.endswith(place) and next(points) == chosen, handle)
            client.close()

        rng, node, run, passed = random.Random(self.draw_seed()), Holding(), threads.Threads.run, []
        self.addCleanup(node.close)
        self.enterContext(mock.patch.object(threads.Threads, "run", checked_run))
        for number in range(ROUNDS):
            client = Client(node.endpoint, timeout=SECONDS)
            parts = [(part, client, random.Random(rng.random())) for part in [stop] + rng.randrange(4) * [serve]]
            for end in [in_daemon(functools.partial(*part)) for part in parts]:
                end.result(SECONDS / 2)
            self.assertEqual(passed, [], "round %d" % number)

    def test_a_handler_may_call_between_the_frames_of_a_request(self):
        def handle():
            values.append(client.get("other").value)
        node, values = Holding(), []
        self.addCleanup(node.close)
        client = self.connect(node)
        until_signal(lambda: client.get("key"), lambda frame: frame.f_code is zmq.Socket.send.__code__ and frame.f_locals["data"], handle)
        self.assertEqual(values, [b"other"])

    def test_a_batch_goes_on_while_another_fills_the_window(self):
        client, _, held = self.hold(lambda client: client.many([Get("held")]))
        with mock.patch.object(Engine, "has_room", lambda engine: False):
            self.assertEqual([one.value for one in client.many([Get("a"), Get("b")])], [b"a", b"b"])
        self.assertFalse(held.done())

    def test_merges_that_read_each_others_keys_do_not_deadlock(self):
        def update(own, other):
            def merge(values):
                both.wait()
                return None if client.get(own).found or client.get(other) is None else "done"
            return client.update(own, merge).value
        client, both = self.connect(), threading.Barrier(2, timeout=SECONDS)
        self.assertEqual(list(self.pool.map(update, "ab", "ba")), 2 * [b"done"])

    def test_a_wait_for_a_lock_holds_no_turn(self):
        def count(_):
            with client.lock("turnstile", wait=SECONDS):
                client.set("passed", str(int(client.get("passed").value or 0) + 1))
        client = self.connect()
        list(self.pool.map(count, range(8)))
        self.assertEqual(client.get("passed").json(), 8)

    def test_a_child_has_no_turn_of_its_parents_threads(self):
        client, _, _ = self.hold(lambda client: client.put("held", "milk"))
        child = os.fork()
        if child == 0:
            try:
                os._exit(client.get("held").value != b"held")
            finally:
                os._exit(1)
        self.assertEqual(os.waitpid(child, 0)[1], 0)


if __name__ == "__main__":
    harness.main()
