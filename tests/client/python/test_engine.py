#!/usr/bin/python3
"""test_engine.py - tries that wait, at nodes that answer as they are told."""
import asyncio
import concurrent.futures
import math
import time
import unittest
from unittest import mock

import harness
from bundles import unbundle
from cartwheel import AsyncClient, CartwheelError, Client, Get, Put, engine
from cartwheel.link import GREETING, Link
from cartwheel.turns import IN_FLIGHT
from fakes import FakeNode, pack, proper


class Queueing(FakeNode):
    """Answers its `sluggish` requests one after the other."""

    def serve(self):
        if super().serve() and len(self.delayed) > 1:
            self.delayed[-1] = (self.delayed[-2][0] + 0.1, self.delayed[-1][1])


class Forgetting(FakeNode):
    """Ignores the connection of its first request from the second one on, as behind a NAT that has forgotten it."""
    first = None

    def serve(self):
        client, _, body = self.socket.recv_multipart()
        request = harness.unpack(body)
        if client != self.first:
            self.socket.send_multipart((client, b"", pack(proper(request))))
            if "key" in request:
                self.first = self.first or client
                self.requests.append(request)


class Balancing(FakeNode):
    """Leads its first connection to a frozen node. If `clock` is set, that node has answered a ping with it."""
    first = clock = None

    def serve(self):
        client, _, body = self.socket.recv_multipart()
        request = harness.unpack(body)
        self.first = self.first or client
        if client != self.first:
            self.requests += [request["op"]] * (request["op"] != "ping")
            self.socket.send_multipart((client, b"", pack(proper(request))))
        elif self.clock and request["op"] == "ping":
            self.socket.send_multipart((client, b"", pack({**proper(request), "clock": self.clock})))
            self.clock = self.clock if request["id"] == GREETING else None


class Late(FakeNode):
    """Answers all after 1.3 s, pings too."""

    def serve(self):
        client, _, body = self.socket.recv_multipart()
        request = harness.unpack(body)
        self.requests += [request] * ("put_id" in request)
        self.delayed.append((time.monotonic() + 1.3, (client, b"", pack(proper(request)))))


class Bundling(FakeNode):
    """Takes bundles, and never answers a request about the key `held`."""

    def serve(self):
        client, _, body = self.socket.recv_multipart()
        for request in map(harness.unpack, unbundle(body)):
            self.requests += [request] * ("key" in request)
            if request.get("key") != b"held":
                self.socket.send_multipart((client, b"", pack({**proper(request), "bundles": 64})))


class Engine(unittest.TestCase):
    def play(self, nodes, call, **options):
        for node in nodes:
            self.addCleanup(node.close)
        with Client([node.endpoint for node in nodes], **options) as client, concurrent.futures.ThreadPoolExecutor(1) as pool:
            ending = pool.submit(call, client)
            while not ending.done():
                for node in nodes:
                    node.send_delayed()
                    if node.socket.poll(2):
                        node.serve()
            return ending.result()

    def test_a_batch_in_a_queue_that_moves_outlasts_its_time_out_without_resends(self):
        node = Queueing(["sluggish"])
        batch = [*(Put("k", "v", if_unchanged=tag) for tag in 20 * [None, bytes(16)]), Get("k")]
        ends = self.play([node], lambda client: client.many(batch), timeout=1.5)
        self.assertEqual(([end for end in ends if isinstance(end, CartwheelError)], len(node.requests)), ([], len(batch)))

    def test_a_silent_connection_gives_way_to_a_new_one(self):
        for call, again in (lambda client: client.get("k"), None), (lambda client: client.put("k", "v", if_unchanged=bytes(16)), True):
            node = Forgetting(["ok"])
            self.play([node], lambda client: (client.get("k", timeout=60), call(client)), timeout=20)
            self.assertEqual([one.get("again") for one in node.requests], [None, again])

    def test_a_replacement_gets_no_request_about_the_node_and_no_plain_write_without_until(self):
        for call, status in (lambda client: client.ask("leave"), "timeout"), (lambda client: client.put("k", "v"), "unknown"):
            def calls(client):
                with self.assertRaises(CartwheelError) as caught:
                    call(client)
                client.get("k", timeout=60)
                return caught.exception.status
            node = Balancing(["ok"])
            with self.subTest(status):
                self.assertEqual((self.play([node], calls, timeout=2), node.requests), (status, ["get"]))

    def test_a_replacement_gets_a_plain_write_after_its_until(self):
        node = Balancing(["ok"])
        node.clock = 1000
        self.play([node], lambda client: (client.ask("ping"), client.put("k", "v")), timeout=4)
        self.assertEqual(node.requests, ["put"])

    def test_a_write_stays_if_all_nodes_seem_frozen(self):
        nodes = [Late(["ok"]) for _ in range(3)]
        self.assertEqual(self.play(nodes, lambda client: [client.put("k", "v").acks for _ in range(2)], timeout=30), [1, 1])
        self.assertEqual(sum(len(node.requests) for node in nodes), 2)

    def test_a_refusal_postpones_a_hedge_but_only_a_settled_try_prolongs_a_batch(self):
        for status, earliest in ("ok", 5), ("read_only", math.inf), ("overloaded", math.inf):
            link = Link("tcp://127.0.0.1:1", None)
            link.sent[b"1"] = mock.Mock(request={"op": "put"}, terms=mock.Mock(sent=5))
            link._note_work({"status": status}, b"1")
            self.assertEqual((link.pulse.earliest, link.pulse.earliest_settled), (5, earliest), status)

    def test_a_late_read_asks_each_other_node_once_even_if_its_own_is_ranked_last(self):
        def get(client):
            client._nodes.given[0].health.observe("outlier", time.monotonic())
            for link in client._nodes.given:
                link.health.observe("failure", time.monotonic() + 60)
            return client.get("k")
        nodes = [FakeNode([step]) for step in ("slow", "unavailable", "unavailable")]
        self.assertEqual(self.play(nodes, get, timeout=3).values, [b"k"])
        self.assertLessEqual(sum(len(node.requests) for node in nodes), 3)

    def test_close_ends_the_calls_that_are_sent_and_those_that_wait(self):
        async def run(node):
            async with AsyncClient(node.endpoint, timeout=600) as client:
                puts = [asyncio.ensure_future(client.put(str(number), "v")) for number in range(IN_FLIGHT + 1)]
                while not node.requests:
                    await asyncio.sleep(0.01)
            return await asyncio.gather(*puts, return_exceptions=True)
        node = FakeNode(["silent"])
        ends = self.play([node], lambda _: asyncio.run(asyncio.wait_for(run(node), 60)))
        self.assertEqual((ends[0].status, ends[-1].status), ("unknown", "no_node"))

    def test_a_gathered_write_is_not_in_doubt_and_its_time_has_not_begun(self):
        async def run(node, closes):
            async with AsyncClient(node.endpoint, timeout=60) as client:
                await client.get("first")
                held, gathered = (asyncio.ensure_future(client.put(key, "v")) for key in ("held", "gathered"))
                await asyncio.sleep(0)
                if not closes:
                    skipped.append(100)
                    await gathered
            return [getattr(end, "status", "ok") for end in await asyncio.gather(held, gathered, return_exceptions=True)]
        skipped, clock = [], time.monotonic
        self.enterContext(mock.patch("time.monotonic", lambda: clock() + sum(skipped)))
        for closes, status, times in (True, "no_node", []), (False, "ok", [True]):
            node = Bundling(["ok"])
            self.assertEqual(self.play([node], lambda _: asyncio.run(run(node, closes))), ["unknown", status])
            self.assertEqual([one["timeout"] > 10000 for one in node.requests if one["key"] == b"gathered"], times)

    @mock.patch.object(engine, "ALONE", math.inf)
    def test_a_get_that_is_slow_or_refused_is_taken_over_and_not_sent_twice(self):
        def read(client):
            client.get("first")
            with mock.patch.object(Link, "take_over", autospec=True, side_effect=Link.take_over) as taking:
                ends = client.many(map(Get, "ab")) if batches else [client.get(key) for key in "ab"]
            return [one.value for one in ends], taking.called, client.traffic.requests
        for batches in False, True:
            for step in "sluggish", "garbage", "overloaded":
                nodes = [FakeNode(["ok", step, "ok"]), FakeNode(["ok"])]
                self.assertEqual(self.play(nodes, read, timeout=60), ([b"a", b"b"], True, 3), step)
                keys = [[one["key"] for one in node.requests] for node in nodes]
                self.assertEqual((keys[0].count(b"a"), keys[1].count(b"a")), (1, step == "overloaded"), step)

    @mock.patch.multiple(engine, ALONE=math.inf, LOOK=60)
    def test_gets_that_succeed_at_once_need_no_call(self):
        def read(client):
            client.get("first")
            with mock.patch.object(engine.Engine, "begin", side_effect=AssertionError):
                return [one.value for one in (client.get("k"), *client.many(map(Get, keys)))]
        keys = [b"%d" % number for number in range(300)]
        self.assertEqual(self.play([Bundling(["ok"])], read, timeout=600), [b"k", *keys])

    def test_a_replacement_is_not_reopened_for_the_ring(self):
        with mock.patch.object(Link, "open", autospec=True, side_effect=Link.open) as opening:
            self.play([FakeNode(["silent"]), FakeNode(["slow"], {})], lambda client: client.put("k", "v"), timeout=6, direct=True)
        self.assertEqual([call.args[0].endpoint for call in opening.call_args_list if call.args[0].socket], [])


if __name__ == "__main__":
    harness.main()
