#!/usr/bin/python3
"""test_reports.py - `on_call` is told once of each call that the application has made."""
import asyncio
import inspect
import threading
from concurrent.futures import ThreadPoolExecutor

import harness
from cartwheel import AsyncClient, CartwheelError, Change, Client, Get, Put

SECONDS = 60
# The op, its arguments after the key, its status, and its tries.
CALLS = [("get", (), "not_found", 1), ("exists", (), "not_found", 1), ("rank", ("a",), "not_found", 1), ("ttl", (), "not_found", 1),
         ("set", ("v",), "ok", 2), ("get", (), "ok", 1), ("set_json", ([1],), "ok", 2), ("create", ("v",), "changed", 1),
         ("update", (lambda _: "w",), "ok", 3), ("put", ("w",), "ok", 1), ("delete", (b"wrong",), "bad_context", 1),
         ("set_fields", ({"a": "1"},), "ok", 2), ("add_members", (["b"],), "ok", 1), ("get_fields", (), "ok", 1), ("members", (), "ok", 1),
         ("rank", ("a",), "ok", 1), ("top", (1,), "ok", 1), ("remove_fields", (["a"],), "ok", 2), ("remove_members", (["c"],), "ok", 1),
         ("add", (0,), "ok", 2), ("write", ([Change.put("v", field="a")],), "ok", 1), ("expire", (60,), "ok", 1), ("persist", (), "ok", 1),
         ("remove", (), "ok", 2), ("put", (5,), "error", 0)]


async def finish(result):
    return await result if inspect.isawaitable(result) else result


class Reports(harness.Case):
    def setUp(self):
        super().setUp()
        self.reports = []

    def connect(self, *before, kind=Client, hook=None):
        return kind(*before, self.node.client_endpoint, timeout=SECONDS, on_call=hook or self.reports.append)

    def seen(self, *names):
        return [tuple(getattr(one, name) for name in names) for one in self.reports]

    def test_each_call_of_both_clients(self):
        async def run(kind):
            client = self.connect(kind=kind)
            for op, arguments, status, _ in CALLS:
                try:
                    await finish(getattr(client, op)(kind.__name__, *arguments))
                except (CartwheelError, TypeError) as error:
                    self.assertEqual(getattr(error, "status", "error"), status)
            await finish(client.many([Get("a"), Put("b", "v", w=7), Get("c")]))
            await finish(client.ask("ping"))
            await finish(client.close())
        public = {name for name in vars(Client) if not name.startswith("_")}
        self.assertEqual(public - {one[0] for one in CALLS}, {"many", "ask", "keys", "lock", "close"})
        for kind in Client, AsyncClient:
            self.reports.clear()
            asyncio.run(run(kind))
            wanted = [(op, kind.__name__.encode(), status, tries) for op, _, status, tries in CALLS]
            self.assertEqual(self.seen("op", "key", "status", "tries"), wanted + [("many", None, "bad_request", 3), ("ask", None, "ok", 1)])
            self.assertEqual({(one.node, one.duration > 0) for one in self.reports if one.tries}, {(self.node.client_endpoint, True)})

    def test_a_listing_is_one_call_and_a_lock_has_one_for_each_step(self):
        async def run():
            async with self.connect(kind=AsyncClient) as client:
                async with client.lock("listed") as lock:
                    self.assertEqual([await client.exists(key) async for key in client.keys("listed")], [True])
                    await lock.extend()
        with self.connect() as client, client.lock("listed") as lock:
            self.assertEqual([client.exists(key) for key in client.keys("listed")], [True])
            lock.extend()
        asyncio.run(run())
        self.assertEqual(self.seen("op", "status"), 2 * [(op, "ok") for op in ("lock", "exists", "keys", "extend", "unlock")])

    def test_a_lost_lock_is_reported_beside_the_exception_of_its_body(self):
        with self.connect() as client, self.assertRaises(KeyError), client.lock("lost"):
            client.delete("lost", if_unchanged=client.get("lost", decided=True).tag)
            raise KeyError
        self.assertEqual(self.seen("op", "status")[-1], ("unlock", "lock_lost"))

    def test_a_failover_and_a_cancelled_call(self):
        async def run():
            async with self.connect(*harness.free_endpoints(1), kind=AsyncClient) as client:
                await client.get(key="k")
                call = asyncio.ensure_future(client.get("k"))
                await asyncio.sleep(0)
                call.cancel()
                await asyncio.wait([call])
        asyncio.run(run())
        self.assertEqual(self.seen("key", "status"), [(b"k", "not_found"), (b"k", "aborted")])
        self.assertEqual((self.reports[0].node, self.reports[0].tries > 1), (self.node.client_endpoint, True))

    def test_a_hook_may_raise_and_call_the_client(self):
        def hook(report):
            self.reports.append(report)
            client.get("inside")
            raise ValueError("of the hook")
        with self.connect(hook=hook) as client, self.assertLogs("cartwheel", "ERROR") as log:
            self.assertEqual(client.update("outer", lambda _: client.set("merge", "v").value).value, b"v")
            self.assertRaisesRegex(CartwheelError, "^bad_request", client.put, "outer", "v", w=7)
        self.assertEqual((self.seen("op", "tries"), len(log.output)), ([("set", 2), ("update", 3), ("put", 1)], 3))

    def test_each_thread_gets_its_own_reports(self):
        def work(number):
            client.put(threading.current_thread().name, "v")
        with self.connect(hook=lambda one: self.reports.append((one.key.decode() == threading.current_thread().name, one.tries))) as client:
            with ThreadPoolExecutor(4) as pool:
                list(pool.map(work, range(40)))
        self.assertEqual(self.reports, 40 * [(True, 1)])

    def test_only_a_plain_function_is_taken_and_without_one_nothing_is_wrapped(self):
        for hook in finish, "text":
            self.assertRaisesRegex(TypeError, "^on_call: ", self.connect, hook=hook)
        with Client(self.node.client_endpoint) as client:
            self.assertIs(client.get.__func__, Client.get)


if __name__ == "__main__":
    harness.main()
