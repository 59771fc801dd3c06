#!/usr/bin/python3
# short: Python BrokenConnection
"""test_python.py - what only the Python client has to stand: wrong arguments, threads, `fork`, exceptions of signals' handlers, other people's
ZeroMQ contexts. What all languages have in common is in test_clients.py.
"""
import asyncio
import concurrent.futures
import gc
import logging
import multiprocessing
import os
import pickle
import signal
import socket
import subprocess
import sys
import threading
import time
import traceback
import unittest
import uuid
from unittest import mock

import zmq
import zmq.asyncio
from cartwheel.link import Link, Try

import callers
import cartwheel
import harness
from cartwheel import AsyncClient, CartwheelError, Client, Get, Put
from fakes import FakeNode, pack, proper

CHILD_SECONDS = 30
THREADS = 4
MANY = 100000
LARGE = 900000
TOO_LARGE = 3 << 20  # the transport ends a connection on it
WRONG = {"key": 5, "context": "text", "put_id": uuid.UUID(int=0), "w": "all"}
EXHAUSTED = """
import contextlib, os, resource, sys, cartwheel
resource.setrlimit(resource.RLIMIT_NOFILE, (64, 64))
client, files = cartwheel.Client(sys.argv[1]), []
with contextlib.suppress(OSError):
    while True:
        files.append(open(os.devnull))
for _ in range(7):
    try:
        client.get("none", timeout=0.05)
    except cartwheel.CartwheelError as error:
        print(error.status)
    files.pop().close()
files.clear()
print(client.exists("none", timeout=20))
"""
clients = []  # that worker processes inherit


def read(key):
    return clients[-1].get(key).values


def refuse(key):
    clients[-1].put(key, b"milk", w=7)


class Interruption(Exception):
    pass


class Python(harness.Case):
    def connect(self, **options):
        client = Client(self.node.client_endpoint, timeout=10, **options)
        self.addCleanup(client.close)
        return client

    def test_a_wrong_argument_is_named_and_harms_no_other_call(self):
        client = self.connect()
        client.put("cart", b"milk", client.get("cart").context)
        for name, value in WRONG.items():
            fields = {"key": "other", "value": b"eggs", name: value}
            for call in (lambda: client.put(**fields), lambda: client.many([Put("more", b"eggs"), Put(**fields)])):
                with self.assertRaisesRegex(TypeError, name):
                    call()
                self.assertEqual(client.get("cart").values, [b"milk"])
        for wrong in (lambda: client.get("cart", floor=5), lambda: client.ask("keys", after=object()),
                      lambda: client.update("cart", b"eggs"), lambda: client.get("cart", timeout="1"), lambda: client.many(["cart"])):
            self.assertRaises(TypeError, wrong)
        self.assertRaises(ValueError, lambda: client.get("cart", r=1 << 70))
        self.assertEqual(client.get("more").values, [])
        self.assertEqual(client.get("cart").values, [b"milk"])

    def test_an_argument_is_not_taken_for_something_else(self):
        client = self.connect()
        for name, value in {"strict": "maybe", "explain": "all", "ttl": True, "timeout": True}.items():
            self.assertRaisesRegex(TypeError, name, client.put, "odd", "milk", **{name: value})
        for name, value in {"direct": "maybe", "context": b"", "server_keys": "a.cert"}.items():
            self.assertRaisesRegex(TypeError, name, self.connect, **{name: value})
        self.assertRaisesRegex(TypeError, "amount", client.add, "odd", None)
        self.assertRaisesRegex(TypeError, "id", client.ask, "ping", id=1)
        self.assertFalse(client.get("odd", strict=1, explain=None).found)
        self.assertEqual([bool(client.get("odd", explain=word).explain) for word in ("Yes", "0", "")],
                         [True, False, False])

    def test_a_context_has_no_socket_left(self):
        context = zmq.Context()
        self.addCleanup(context.term)
        context.set(zmq.MAX_SOCKETS, 1)
        first, second = self.connect(context=context), self.connect(context=context)
        first.get("none")
        with self.assertRaisesRegex(CartwheelError, "^no_socket: .*MAX_SOCKETS"):
            second.get("none", timeout=0.5)
        self.assertEqual(second.many([Get("none")], timeout=0.5)[0].status, "no_socket")

    def test_no_file_descriptor_is_left(self):
        """With few of them, libzmq would abort the process. Once there are enough, calls work."""
        done = subprocess.run([sys.executable, "-c", EXHAUSTED, self.node.client_endpoint], text=True,
                              cwd=callers.PYTHON_CLIENT, capture_output=True, timeout=CHILD_SECONDS)
        self.assertEqual(done.stdout.split(), ["no_socket"] * 7 + ["False"], done.stderr)

    def test_an_async_client_that_is_made_before_its_loop(self):
        client = AsyncClient(self.node.client_endpoint, timeout=10)

        async def run():
            async with client:
                return await client.exists("none")
        self.assertFalse(asyncio.run(run()))

    def test_a_wrong_argument_beside_other_calls_of_asyncio(self):
        async def run():
            async with AsyncClient(self.node.client_endpoint, timeout=10) as client:
                found = await asyncio.gather(client.get("none"), client.put("none", b"", put_id=uuid.uuid4()), client.get("none"),
                                             return_exceptions=True)
                self.assertEqual([type(one).__name__ for one in found], ["Reply", "TypeError", "Reply"])
        asyncio.run(run())

    def test_a_mapping_and_a_set(self):
        client = self.connect()
        client.set_fields("map", {"milk": "1", "eggs": "6"})
        client.set_fields("map", {b"milk": b"2"})
        client.add("map", field="visits")
        self.assertTrue(client.get("map", field="visits").found)
        for wrong in (None, {"tea"}, {"tea": "1", "milk": 2}, {"tea": "1", None: "1"}):
            self.assertRaises(TypeError, client.set_fields, "map", wrong)
        self.assertRaises(CartwheelError, client.set_fields, "map", {"tea": "1", "": ""})
        self.assertEqual(client.get_fields("map"), {b"eggs": b"6", b"milk": b"2"})
        client.put("map", "3", field="milk")
        self.assertRaisesRegex(CartwheelError, "conflict.*milk.*update", client.get_fields, "map")
        client.add_members("set", {"a", "b"})
        for wrong in ("cd", b"cd", 7, {"c": "d"}, ["c", None]):
            self.assertRaises(TypeError, client.add_members, "set", wrong)

        async def go_on():
            async with AsyncClient(self.node.client_endpoint, timeout=30) as other:
                with self.assertRaises(TypeError):
                    await other.add_members("set", "cd")
                await other.add_members("set", ["b", "e"])
                await other.set_fields("map", {"milk": "4"})
                return await other.members("set"), (await other.get_fields("map"))[b"milk"]
        self.assertEqual(asyncio.run(go_on()), ({b"a", b"b", b"e"}, b"4"))

    def test_fields(self):
        client = self.connect()
        client.put("basket", b"2", field="milk")
        client.set("basket", b"1", field="eggs")
        client.set("basket", b"6", field="eggs")
        client.put("basket", b"bread", field=b"\xff")
        client.put("basket", b"rolls", field=b"\xff")
        client.add("basket", 3, field="visits")
        basket = client.get("basket", fields=True)
        self.assertEqual({name: sorted(values) for name, values in basket.fields.items()},
                         {b"eggs": [b"6"], b"milk": [b"2"], b"visits": [], b"\xff": [b"bread", b"rolls"]})
        self.assertEqual((basket.found, basket.value, basket.fields[b"milk"].value, basket.counts), (True, None, b"2", {b"visits": 3}))
        with self.assertRaisesRegex(CartwheelError, "conflict"):
            basket.fields[b"\xff"].value
        self.assertEqual((client.get("basket").found, client.get("basket", field="eggs").value), (False, b"6"))
        self.assertEqual(client.update("basket", lambda _: b"3", field="milk").value, b"3")
        client.delete("basket", basket.context, field="eggs")
        self.assertEqual(client.many([Get("basket", fields=True), Get("basket", field="eggs")])[0].fields.keys(),
                         {b"milk", b"visits", b"\xff"})
        self.assertEqual([client.remove("basket", field=field) for field in ("visits", "visits", b"\xff")], [True, False, True])
        client.set("basket", b"mine")
        self.assertEqual(client.get("basket", field="milk").value, b"3")
        for wrong in (lambda: client.get("basket", fields="milk"), lambda: client.get("basket", field=5)):
            self.assertRaisesRegex(TypeError, "field", wrong)

    def test_a_key_is_there_and_goes_with_all_that_it_has(self):
        makers = {"value": lambda client, key: client.put(key, b"milk"), "field": lambda client, key: client.put(key, b"", field="milk"),
                  "count": lambda client, key: client.add(key), "count of a field": lambda client, key: client.add(key, field="milk")}

        async def run(name, make):
            async with AsyncClient(self.node.client_endpoint, timeout=10) as client:
                await make(client, "async " + name)
                return [await client.exists("async " + name), await client.remove("async " + name), await client.exists("async " + name)]
        client = self.connect()
        for name, make in makers.items():
            make(client, name)
            self.assertEqual([client.exists(name), client.remove(name), client.exists(name)], [True, True, False], name)
            self.assertEqual(asyncio.run(run(name, make)), [True, True, False], name)

    def test_the_log_names_a_node_that_failed(self):
        [nowhere] = harness.free_endpoints(1)
        with Client(nowhere, self.node.client_endpoint, timeout=10) as client, self.assertLogs("cartwheel", "WARNING") as log:
            client.get("none")
        self.assertIn(nowhere, log.output[0])

    def test_many_of_asyncio(self):
        async def run():
            async with AsyncClient(self.node.client_endpoint, timeout=10) as client:
                with self.assertRaisesRegex(TypeError, "value"):
                    await client.many([Put("some", b"milk"), Put("some", 5)])
                return await client.many([Put("some", b"milk"), Put("some", b"eggs", w=7), Get("none")])
        put, wrong, got = asyncio.run(run())
        self.assertEqual((put.acks, wrong.status, got.found), (1, "bad_request", False))

    def test_many_of_asyncio_prepares_each_call_once_and_applies_sum(self):
        async def run():
            async with AsyncClient(self.node.client_endpoint, timeout=10) as client:
                await client.many([cartwheel.Add("sum of many", 3)])
                return await client.many([Get("sum of many", sum=True)])
        with mock.patch.object(Get, "request", autospec=True, side_effect=Get.request) as prepare:
            self.assertEqual((asyncio.run(run())[0].values, prepare.call_count), ([b"3"], 1))

    def test_the_time_out_of_many_of_asyncio_begins_with_each_call(self):
        skipped, clock = [], time.monotonic

        def slowly():
            yield Get("none")
            skipped.append(60)

        async def run():
            async with AsyncClient(self.node.client_endpoint, timeout=10) as client:
                return await client.many(slowly())
        with mock.patch("time.monotonic", lambda: clock() + sum(skipped)):
            self.assertIsInstance(asyncio.run(run())[0], cartwheel.Reply)

    def test_the_version_is_that_of_the_whole(self):
        done = subprocess.run([harness.program(), "--version"], capture_output=True, text=True, check=True)
        self.assertEqual(done.stdout.split()[-1], cartwheel.__version__)

    def test_an_error_travels_between_processes(self):
        error = pickle.loads(pickle.dumps(CartwheelError("unknown", "no answer came")))
        self.assertEqual((error.status, str(error)), ("unknown", "unknown: no answer came"))

    def test_worker_processes_go_on_with_the_client(self):
        context = zmq.Context()
        self.addCleanup(context.term)
        # A pool ends its workers by SIGTERM. The harness's handler raises, which Python drops in a worker that has only begun.
        self.addCleanup(signal.signal, signal.SIGTERM, signal.signal(signal.SIGTERM, signal.SIG_DFL))
        for options in ({}, {"context": context}):
            clients.append(self.connect(**options))
            clients[-1].put("fork", b"milk", clients[-1].get("fork").context)
            with multiprocessing.get_context("fork").Pool(2) as pool:
                self.assertEqual(pool.map_async(read, ["fork"] * 4).get(CHILD_SECONDS), [[b"milk"]] * 4)
                with self.assertRaises(CartwheelError) as caught:
                    pool.map_async(refuse, ["fork"]).get(CHILD_SECONDS)
            self.assertEqual(caught.exception.status, "bad_request")
            self.assertEqual(clients[-1].get("fork").values, [b"milk"])

    def test_threads_share_a_client(self):
        client, found = self.connect(), []

        def work(name):
            for number in range(50):
                client.put("%s/%d" % (name, number), name.encode())
                found.append(client.get("%s/%d" % (name, number)).values == [name.encode()])
        threads = [threading.Thread(target=work, args=("thread%d" % number,)) for number in range(THREADS)]
        for thread in threads:
            thread.start()
        for thread in threads:
            thread.join()
        self.assertEqual(found, [True] * 50 * THREADS)

    def test_nothing_runs_when_a_client_is_freed(self):
        """There Python drops the exception of a signal's handler, and with it a Ctrl-C."""
        called = []
        Client(self.node.client_endpoint).close()
        gc.collect()
        with Client(self.node.client_endpoint, timeout=10) as client:
            client.get("none")
        sys.setprofile(lambda frame, event, _: called.append(frame.f_code) if event == "call" else None)
        del client
        gc.collect()
        sys.setprofile(None)
        self.assertEqual(called, [])

    def test_nothing_of_an_interrupted_call_is_sent_later(self):
        def interrupt(*_):
            raise Interruption

        def requests():
            yield from (Put("late/%d" % number, b"milk") for number in range(MANY))
            signal.setitimer(signal.ITIMER_REAL, 0.05)
        before = signal.signal(signal.SIGALRM, interrupt)
        self.addCleanup(signal.signal, signal.SIGALRM, before)
        client, other = self.connect(), self.connect()
        client.get("late")
        gc.collect()  # else the signal comes while clients of other tests are freed, where Python drops an exception
        with self.assertRaises(Interruption):
            client.many(requests())
        harness.wait_for(lambda: other.ask("stats")["puts"] == other.ask("stats")["puts"], "the node to have done what had left")
        puts = other.ask("stats")["puts"]
        for _ in range(300):
            client.get("late")
        self.assertLess(other.ask("stats")["puts"] - puts, 256)
        self.assertEqual(client.get("late/%d" % (MANY - 1)).values, [])

    def test_only_the_reply_for_a_missing_key_is_false(self):
        client = self.connect()
        writes = [client.put("truth/empty", b""), client.set("truth/gone", "v"), client.delete("truth/gone", client.get("truth/gone").context),
                  client.write("truth/zero", [cartwheel.Change.add(0)]), client.create("truth/new", b""), *client.many([Put("truth/many", b"")])]
        self.assertEqual(list(map(bool, writes)), [True] * 6)
        keys = "truth/empty", "truth/zero", "truth/gone", "truth/never"
        for replies in map(client.get, keys), client.many(map(Get, keys)), (client.get(key, decided=True) for key in keys):
            self.assertEqual([(type(one), bool(one)) for one in replies], [(cartwheel.Reply, there) for there in (True, True, False, False)])

    def test_the_truth_of_a_failed_call_of_many_raises_its_error(self):
        async def run():
            async with AsyncClient(self.node.client_endpoint, timeout=10) as client:
                return await client.many(batch)

        def throw(error):
            raise error
        batch = [Get("none"), Put("refused", "v", w=7)]
        for results in self.connect().many(batch), asyncio.run(run()):
            for some in results, results, pickle.loads(pickle.dumps(results)):
                with self.assertRaisesRegex(CartwheelError, "^bad_request") as caught:
                    any(some)
                self.assertTrue(caught.exception)
            wrapped = RuntimeError()
            wrapped.__cause__ = failed = results[1]
            self.assertIn("bad_request", "".join(traceback.format_exception(wrapped)))
            with self.assertLogs("shop"):
                logging.getLogger("shop").error("not stored", exc_info=failed)
            with concurrent.futures.ThreadPoolExecutor(1) as pool:
                self.assertIs(pool.submit(throw, failed).exception(), failed)
            self.assertTrue(failed)

    def test_a_loop_that_is_busy_before_the_first_connection_costs_no_call_its_time(self):
        async def compute():
            skipped.append(30)

        async def run(*endpoints):
            async with AsyncClient(*endpoints, timeout=20) as client:
                return await asyncio.gather(*(client.put("busy/%d" % number, "v") for number in range(400)), compute(), return_exceptions=True)
        skipped, clock = [], time.monotonic
        with mock.patch("time.monotonic", lambda: clock() + sum(skipped)):
            for dead in [], harness.free_endpoints(1):
                self.assertEqual([one for one in asyncio.run(run(*dead, self.node.client_endpoint)) if isinstance(one, Exception)], [])

    def test_an_object_is_stored_as_json_and_a_set_explains_itself(self):
        async def run():
            async with AsyncClient(self.node.client_endpoint, timeout=10) as other:
                return await other.set_json("json", user, field="copy", explain=True)
        client, user = self.connect(), {"name": "Zo\u00eb", "cart": [1, None]}
        self.assertIsNone(client.set("json", "old").explain)
        for done in client.set("json", "older", explain=True), client.set_json("json", user, ttl=60, explain=True), asyncio.run(run()):
            self.assertEqual({one["result"] for one in done.explain}, {"stored"})
        self.assertEqual([client.get("json").json(), client.get("json", field="copy").json()], [user] * 2)
        self.assertIsNotNone(client.get("json", times=True).times[0].ends)
        self.assertRaisesRegex(TypeError, "^value: it has no JSON form", client.set_json, "json", {1})
        self.assertRaisesRegex(ValueError, "^value: it has no JSON form", client.set_json, "json", float("nan"))

    def test_a_reply_says_whether_the_owners_are_catching_up(self):
        def calls(client):
            return [one.catching_up for one in (client.get("k"), client.set("k", "v"), client.update("k", lambda _: "v", atomic=True),
                                                client.write("k", [cartwheel.Change.put("v")]), *client.many([Get("k")]))]
        for said in False, True:
            self.assertEqual(self.beside([{"catching_up": True} if said else "ok"], 10, calls), [said] * 5)

    def test_many_large_values(self):
        client = self.connect()
        keys = ["large/%d" % number for number in range(60)]
        self.assertEqual([reply.acks for reply in client.many(Put(key, bytes(LARGE)) for key in keys)], [1] * len(keys))
        self.assertEqual([len(reply.values[0]) for reply in client.many(map(Get, keys))], [LARGE] * len(keys))

    def test_of_many_values_the_one_that_is_too_large_fails(self):
        client = self.connect()
        found = client.many(Put("p/%d" % number, bytes(TOO_LARGE if number == 300 else 10)) for number in range(1000))
        failed = [(number, one.status) for number, one in enumerate(found) if isinstance(one, CartwheelError)]
        self.assertEqual(failed, [(300, "too_large")])

    def test_a_value_that_is_too_large_disturbs_no_other_call_of_asyncio(self):
        async def run():
            async with AsyncClient(self.node.client_endpoint, timeout=10) as client:
                return await asyncio.gather(client.put("none", bytes(TOO_LARGE)), *(client.get("none") for _ in range(50)), return_exceptions=True)
        first, *others = asyncio.run(run())
        self.assertEqual(first.status, "too_large")
        self.assertEqual([one.values for one in others], [[]] * 50)

    def test_many_that_a_node_sheds_are_tried_again(self):
        found = self.beside(["overloaded"] * 1000 + ["ok"], 100, lambda client: client.many([Get("p/%d" % number) for number in range(500)]))
        self.assertEqual([reply.values for reply in found], [[b"p/%d" % number] for number in range(500)])

    def test_resends_of_asyncio_wait_for_room(self):
        """The node sheds a full window. No call is lost while it waits to be sent again."""
        node, keys = FakeNode(["overloaded"] * 256 + ["ok"]), [b"p/%d" % number for number in range(300)]
        self.addCleanup(node.close)

        async def run():
            async with AsyncClient(node.endpoint, timeout=100, discovery=False) as client:
                ending = asyncio.gather(*map(client.get, keys))
                while not ending.done():
                    await asyncio.sleep(0)
                    if node.socket.poll(1):
                        node.serve()
                return await ending, client.traffic.resends
        found, resends = asyncio.run(run())
        self.assertEqual(([reply.values for reply in found], resends), ([[key] for key in keys], 256))

    def beside(self, script, timeout, call):
        """What a call comes to while a node does as the script says."""
        node = FakeNode(script)
        self.addCleanup(node.close)
        with Client(node.endpoint, timeout=timeout) as client, concurrent.futures.ThreadPoolExecutor(1) as pool:
            ending = pool.submit(call, client)
            while not ending.done():
                if node.socket.poll(50):
                    node.serve()
            return ending.result()

    def test_a_context_of_asyncio(self):
        async def run():
            async with AsyncClient(self.node.client_endpoint, timeout=10, context=context) as client:
                return client, await client.get("none")

        async def elsewhere():
            await client.get("none")
        context = zmq.asyncio.Context()
        self.addCleanup(context.term)
        client, reply = asyncio.run(run())
        self.assertEqual(reply.values, [])
        with self.assertRaisesRegex(RuntimeError, "event loop"):
            asyncio.run(elsewhere())

    @unittest.skipUnless(os.path.exists("/proc/net/if_inet6"), "there is no IPv6")
    def test_ipv6(self):
        with socket.socket(socket.AF_INET6) as holder:
            holder.bind(("::1", 0))
            endpoints = ["tcp://[::1]:%d" % holder.getsockname()[1], *harness.free_endpoints(3)]
        with harness.Node(endpoints=endpoints, start=False) as node:
            node.launch()
            with Client(node.client_endpoint, timeout=harness.READY_SECONDS) as client:
                self.assertEqual(client.ask("ping")["status"], "ok")


class Timed(harness.Case):
    """These measure wall-clock time, so the short run leaves them to CI."""
    options = None

    def test_who_waits_for_another_thread_has_no_more_time(self):
        """One write has its answer late, and the next one of its key, which waited meanwhile, none."""
        node, timeout = FakeNode(["ok", "silent"]), 2
        self.addCleanup(node.close)
        with Client(node.endpoint, timeout=timeout) as client, concurrent.futures.ThreadPoolExecutor(2) as pool:
            def call():
                began = time.monotonic()
                try:
                    client.put("key", "milk")
                except CartwheelError as error:
                    return error.status, time.monotonic() - began
                return "ok", time.monotonic() - began
            calls = [pool.submit(call), pool.submit(call)]
            answer = time.monotonic() + timeout / 2
            while not all(one.done() for one in calls):
                if time.monotonic() > answer and node.socket.poll(50):
                    node.serve()
            (first, _), (second, took) = sorted(one.result() for one in calls)
        self.assertEqual((first, second), ("ok", "unknown"))
        self.assertLess(took, 1.3 * timeout)

    def test_many_go_on_through_a_restart_and_end_soon_without_a_node(self):
        with harness.Node() as node, Client(node.client_endpoint, timeout=harness.READY_SECONDS) as client:
            client.put("first", b"milk")
            node.kill()
            found = []
            thread = threading.Thread(target=lambda: found.extend(client.many(Put("p/%d" % number, b"milk") for number in range(1000))))
            thread.start()
            node.launch()
            thread.join()
            self.assertEqual(len(found), 1000)
            self.assertEqual([one for one in found if isinstance(one, CartwheelError)], [])
            node.wait_ready()
            node.stop()
            began = time.monotonic()
            found = client.many([Get("p/%d" % number) for number in range(5000)], timeout=1)
            self.assertLess(time.monotonic() - began, 10)  # and not for each 256 of them
            self.assertEqual({one.status for one in found}, {"no_node"})

    def test_many_calls_of_asyncio_end_together_where_no_node_is_there(self):
        async def run():
            async with AsyncClient(*harness.free_endpoints(1), timeout=2) as client:
                return await asyncio.gather(*(client.get("key") for _ in range(10000)), return_exceptions=True)
        began = time.monotonic()
        self.assertEqual({one.status for one in asyncio.run(run())}, {"no_node"})
        self.assertLess(time.monotonic() - began, 70)  # and not 2 s for each 256 of them


class BrokenConnection(unittest.TestCase):
    """libzmq learns of a broken connection in each 100th call of recv, and aborts if that is inside a message."""

    def break_after(self, count):
        with zmq.Context() as context, context.socket(zmq.ROUTER) as node:
            link = Link("tcp://127.0.0.1:%d" % node.bind_to_random_port("tcp://127.0.0.1"))
            link.open(context, None)
            try:
                self.assertTrue(link.socket.poll(1000 * CHILD_SECONDS, zmq.POLLOUT))
                for _ in range(count + 1):
                    self.assertTrue(link.send(Try(link, {"op": "put"}, 1.0, 1.0), 0.0))
                    *route, body = node.recv_multipart()
                    node.send_multipart([*route, pack(proper(harness.unpack(body)))])
                while link.socket.poll(1000 * CHILD_SECONDS) and len(link.sent) > 1:
                    self.assertIsNotNone(link.receive())
                with link.socket.get_monitor_socket(zmq.EVENT_CONNECT_RETRIED) as watch:
                    node.close()
                    self.assertTrue(watch.poll(1000 * CHILD_SECONDS))
                    lost = link.receive() is None
                    link.socket.disable_monitor()
                self.assertFalse(link.socket.get(zmq.RCVMORE), "half a reply was read")
                link.sent.clear()
                self.assertTrue(link.stranded() or not lost)
            finally:
                link.close()

    def test_before_an_unread_reply(self):
        for count in (48, 49, 50, 99):
            self.break_after(count)


if __name__ == "__main__":
    harness.main()
