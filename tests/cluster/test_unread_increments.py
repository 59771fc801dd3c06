#!/usr/bin/python3
"""test_unread_increments.py - an INCR comes between a client's read and its write.

A native write leaves that increment, through each way in. A Redis SET replaces it, also from a gateway of the last release.
"""
import contextlib
import threading
import types
import unittest

import zmq

import callers
import harness
import releases
import ways
from cluster import ClusterCase, ask
from http_gateway import Gateway
from redis_gateway import RedisGateway

NO_LAST = "the last release is not built: make last-release"


class Race(ClusterCase):
    """Clients reach a node through `self.relay`, which runs the command `self.between` before it passes on the next write."""

    def begin(self, cluster, node):
        self.wire, self.between = RedisGateway(self, cluster.nodes).connect(), None
        self.relay = types.SimpleNamespace(client_endpoint=harness.free_endpoints(1)[0])
        front, done = zmq.Context.instance().socket(zmq.ROUTER), threading.Event()
        self.addCleanup(front.close, 0)
        front.bind(self.relay.client_endpoint)
        thread = threading.Thread(target=self.pass_on, args=(front, self.client_of(node), done))
        thread.start()
        self.addCleanup(thread.join)
        self.addCleanup(done.set)

    def pass_on(self, front, node, done):
        while not done.is_set():
            if not front.poll(50):
                continue
            *envelope, body = front.recv_multipart()
            op = harness.unpack(body)["op"]
            if self.between and op in ("put", "write", "delete"):
                command, self.between = self.between, None
                self.wire(*command)
            reply = node.raw(body)
            if op == "ping":
                reply["bundles"] = 0
            elif op == "ring":  # Clients then find no way around the relay.
                reply = {"id": reply["id"], "status": "forbidden", "message": "the test refuses it"}
            front.send_multipart([*envelope, harness.pack(reply)])

    def race(self, write, field=None, start=None):
        """Counts to 1000 from the value `start`, if any, and lets 7 more come before the write. Returns what Redis clients then read."""
        key = self.new_key()
        add, get = (("HINCRBY", key, field), ("HGET", key, field)) if field else (("INCRBY", key), ("GET", key))
        if start is not None:
            self.wire(*(("HSET", key, field) if field else ("SET", key)), start)
        self.wire(*add, 1000 - (start or 0))
        self.between = (*add, 7)
        write(key)
        self.assertIsNone(self.between)
        return self.wire(*get)

    def callers(self, *nodes):
        """Yields the name of each client library, and its caller with a client of these nodes."""
        for name, command in callers.commands().items():
            with contextlib.closing(callers.Caller(command)) as caller:
                caller.connect([node.client_endpoint for node in nodes])
                yield name, caller

    def total(self, caller, key):
        """Reads with the options of a Redis gateway, and writes 100 into the field `f`."""
        read = caller.call("get", key=key, fields=True, times=True, newest=True)
        self.assertEqual(read["status"], "ok", read)
        written = caller.call("write", key=key, context=read["context"], changes=[{"op": "put", "field": b"f", "value": b"100"}])
        self.assertEqual(written["status"], "ok", written)

    def expect_sets_to_win(self, program):
        wire = RedisGateway(self, [self.relay], "--no-discovery", executable=releases.command_of(program)).connect()
        self.assertEqual(self.race(lambda key: wire("SET", key, 100)), b"100")
        self.assertEqual(self.race(lambda key: wire("SET", key, 100, "EX", 900)), b"100")
        self.assertEqual(self.race(lambda key: wire("SET", key, 100), start=10), b"100")
        self.assertEqual(self.race(lambda key: wire("MSET", key, 100)), b"100")
        self.assertEqual(self.race(lambda key: wire("HMSET", key, "f", 100), b"f"), b"100")
        # Such a round reads the whole key.
        self.assertEqual(self.race(lambda key: wire.pipeline([["GET", key], ["SET", key, 100]])), b"100")


class OneVersion(Race):
    shape = {"engine": "memory", "partitions": 4}

    def setUp(self):
        super().setUp()
        self.begin(self.cluster, self.cluster[0])

    def open_ways(self):
        endpoints = [self.relay.client_endpoint]
        gateway = self.enterContext(Gateway(*endpoints, arguments=("--no-discovery", "--timeout", str(ways.CALL_MS))))
        found = {"command line": ways.CommandLine(endpoints), "HTTP": ways.Http(gateway), "HTTP bulk": ways.HttpBulk(gateway)}
        for name, command in callers.commands().items():
            caller = self.enterContext(contextlib.closing(callers.Caller(command)))
            found[name] = (ways.LibraryOfC if name == "C" else ways.Library)(caller, endpoints, direct=False)
        return found

    def test_each_native_write_leaves_it(self):
        def call(way, operation, key, given):
            if operation == "put":
                given = {**given, "context": way.call("get", {"key": key, "newest": True})["context"]}
            self.assertEqual(way.call(operation, {"key": key, **given})["status"], "ok")

        value = {"value": b"100"}
        for name, way in self.open_ways().items():
            for operation, given, field, wanted in (
                    ("put", value, None, b"107"), ("set", value, None, b"107"), ("set", {**value, "keep_ttl": True}, None, b"107"),
                    ("set", {**value, "field": b"f"}, b"f", b"107"), ("remove", {}, None, b"7"), ("remove", {"field": b"f"}, b"f", b"7"),
                    ("overwrite", {"changes": [{"op": "put", "field": b"f", **value}], "ttl": 900}, b"f", b"107")):
                if (name, operation) not in (("command line", "put"), ("HTTP bulk", "overwrite")):  # They have no such call.
                    decided = name.startswith("HTTP") and operation == "remove"  # Like a DEL, it reads again after the increment.
                    for start in None, 10:
                        with self.subTest(name, operation=operation, given=given, start=start):
                            self.assertEqual(self.race(lambda key: call(way, operation, key, given), field, start), None if decided else wanted)

    def test_the_options_of_a_clients_read_change_nothing(self):
        for name, caller in self.callers(self.relay):
            for _ in "the first call", "a later call":
                self.assertEqual(self.race(lambda key: self.total(caller, key), b"f"), b"107", name)

    def test_only_a_get_without_overrules_is_judged_by_its_form(self):
        client = self.client_of(self.relay)

        def write(key, options):
            context = client.op("get", key=key, **options)["context"]
            client.op("write", key=key, context=context, changes=[{"op": "put", "value": b"100"}])
        for form, implied in (({}, b"107"), ({"fields": True, "times": True, "newest": True}, b"100"),
                              ({"only": [b""], "prefixes": [b"p"], "newest": True}, b"107")):
            for said, wanted in ({}, implied), ({"overrules": False}, b"107"), ({"overrules": True}, b"100"):
                self.assertEqual(self.race(lambda key: write(key, {**form, **said})), wanted, (form, said))

    def test_it_stays_after_further_writes(self):
        client = self.client_of(self.relay)

        def put(key, **more):
            return client.op("put", key=key, value=b"100", **{"context": client.op("get", key=key)["context"], **more})
        self.assertEqual(self.race(lambda key: put(key, context=put(key)["context"])), b"107")
        for more in ({}, {"ttl": 900}):
            self.assertEqual(self.race(lambda key: (put(key, w=3, **more), self.wire("EXPIRE", key, 1800))), b"107")

    def test_a_put_without_a_context_hides_it_for_good(self):
        client = self.client_of(self.relay)

        def twice(key):
            client.op("put", key=key, value=b"200", context=client.op("put", key=key, value=b"100", w=3)["context"])
        self.assertEqual(self.race(lambda key: client.op("put", key=key, value=b"100")), b"100")
        self.assertEqual(self.race(twice), b"200")

    def test_a_set_replaces_it(self):
        self.expect_sets_to_win(harness.program())

    @unittest.skipUnless(releases.LAST, NO_LAST)
    def test_a_set_of_the_last_release_replaces_it(self):
        self.expect_sets_to_win(releases.LAST)


@unittest.skipUnless(releases.LAST, NO_LAST)
class TwoVersions(Race):
    def test_a_set_replaces_it_if_the_last_release_has_served_its_read(self):
        cluster = self.new_cluster(3, engine="memory", partitions=4)
        cluster[0].program = releases.LAST
        self.begin(cluster.start(), cluster[1])

        def set_key(key):
            read = ask(cluster[0], op="get", key=key, fields=True, times=True, newest=True)
            ask(self.relay, op="write", key=key, context=read["context"], changes=[{"op": "delete"}, {"op": "put", "value": b"100"}])
        self.assertEqual(self.race(set_key), b"100")

    def test_the_last_release_reads_it(self):
        cluster = self.new_cluster(1, partitions=4).start()
        node, key = cluster[0], self.new_key()
        gateway = RedisGateway(self, [node])
        wire = gateway.connect()
        wire("INCRBY", key, 1000)
        read = ask(node, op="get", key=key)
        wire("INCRBY", key, 7)
        ask(node, op="put", key=key, value=b"1000", context=read["context"])
        node.stop()
        node.program = releases.LAST
        cluster.start()
        got = ask(node, op="get", key=key, times=True)
        self.assertEqual((got["values"], got["count"], "ends" in got, "ends" in got["times"][0]), ([b"1000"], 7, False, False))


if __name__ == "__main__":
    harness.main()
