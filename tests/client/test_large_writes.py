#!/usr/bin/python3
# tier: release
"""test_large_writes.py - a large write that its client has given up cannot replace a later write, and a slow upload is not
sent twice. That holds for each client, the commands and both gateways. Environment as for test_clients.py.
"""
import json
import os
import threading
import time
import types

import zmq

import callers
import harness
from cluster import ClusterCase
from commands import DONE, Ran
from http_gateway import Gateway
from redis_gateway import RedisGateway

os.environ["CARTWHEEL_DISCOVERY"] = "off"  # Each write must pass the relay.
LARGE = b"o" * 40000
TIMEOUT_MS = 30000  # So a node is frozen after 1 s, and the first upload of LARGE gets 0.4 s more.
SLACK_MS = 2000     # A client learns the node's clock from a reply, which is slow on a busy machine.


class Relay(threading.Thread):
    """Stands for two nodes, and for a third one that owns all keys. It passes their requests to one real node.

    The one that gets the first large write freezes. With `upload`, none freezes, and each large write takes so many seconds.
    With `serial`, that time begins after the write before it, as on one slow link.
    `writes` has those writes, each with the node's clock at its coming, and `statuses` has their replies'.
    `last` has served the last request about a key."""

    def __init__(self, test, upload=0, serial=False):
        super().__init__()
        self.node, self.upload, self.serial = test.cluster[0], upload, serial
        *self.endpoints, self.owner = harness.free_endpoints(3)
        self.sockets = [zmq.Context.instance().socket(zmq.ROUTER) for _ in range(3)]
        for socket, endpoint in zip(self.sockets, (*self.endpoints, self.owner)):
            socket.bind(endpoint)
        self.writes, self.statuses, self.frozen, self.last, self.ends = [], [], None, None, False
        self.start()
        test.addCleanup(self.end)

    def end(self):
        self.ends = True
        self.join()

    def run(self):
        client, uploads = harness.Client(self.node.client_endpoint), []
        while not self.ends:
            while uploads and uploads[0][0] <= time.monotonic():
                self.statuses.append(self.pass_on(client, *uploads.pop(0)[1:]))
            for socket in zmq.select(self.sockets, [], [], 0.02)[0]:
                *route, body = socket.recv_multipart()
                is_large = len(body) >= len(LARGE)
                if is_large:
                    self.writes.append((harness.unpack(body), client.op("ping")["clock"]))
                    if not self.upload and not self.frozen:
                        self.frozen = socket
                if socket is self.frozen:
                    continue
                if is_large:
                    begins = uploads[-1][0] if self.serial and uploads else time.monotonic()
                    uploads.append((begins + self.upload, socket, route, body))
                else:
                    self.pass_on(client, socket, route, body)
        client.close()
        for socket in self.sockets:
            socket.close(0)

    def pass_on(self, client, socket, route, body):
        client.send_frames(b"", body)
        reply = client.receive()
        reply.pop("bundles", None)
        if "context" in reply:
            self.last = socket
        for node in reply["nodes"] if "owners" in reply else []:
            node["client"] = self.owner
        socket.send_multipart([*route, harness.pack(reply)])
        return reply["status"]


class Case(ClusterCase):
    shape = {"number": 1, "settings": {"conflict/policy": "last-write-wins"}}

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.callers = {language: callers.Caller(command) for language, command in callers.commands().items()}
        for caller in cls.callers.values():
            cls.addClassCleanup(caller.close)

    def connect(self, upload=0, direct=False, timeout_ms=TIMEOUT_MS):
        relays = {language: Relay(self, upload) for language in self.callers}
        for language, caller in self.callers.items():
            caller.connect(relays[language].endpoints, direct, timeout_ms)
        return relays

    def call(self, do, **fields):
        for caller in self.callers.values():
            caller.send(do, key=self.new_key(), **fields)
        answers = {language: caller.receive() for language, caller in self.callers.items()}
        self.assertLessEqual({answer["status"] for answer in answers.values()}, {"ok", "not_found"}, answers)


class Abandoned(Case):
    def expect_refusal(self, relay):
        """The frozen node goes on, and reads the write that it has held."""
        late = relay.writes[0][0]
        [resent_ms, *_] = [clock for write, clock in relay.writes[1:] if write["key"] == late["key"]]
        self.ok("put", key=late["key"], value=b"newer")
        harness.wait_for(lambda: self.ok("ping")["clock"] > min(late["until"], resent_ms + SLACK_MS), "its end", 60)
        del late["id"]
        if "put_id" in late:
            late["put_id"] = os.urandom(16)  # The frozen node has not seen the resend.
        self.client.send(late)
        self.assertEqual(self.client.receive()["status"], "changed" if "replace" in late else "overloaded")  # That has a lease.
        self.assertEqual(self.ok("get", key=late["key"])["values"], [b"newer"])

    def expect_refusals(self, relays):
        for language, relay in relays.items():
            with self.subTest(language):
                self.expect_refusal(relay)

    def test_the_first_request_of_a_client(self):
        relays = self.connect()
        self.call("put", value=LARGE)
        self.expect_refusals(relays)

    def test_later_requests(self):
        for do, fields in (("put", {"value": LARGE, "field": b"f"}), ("many", {"value": LARGE, "count": 1}),
                           ("write", {"changes": [{"op": "put", "field": name, "value": LARGE[::2]} for name in (b"a", b"b")]})):
            with self.subTest(do):
                relays = self.connect()
                self.call("get")
                self.call(do, **fields)
                self.expect_refusals(relays)

    def test_direct_routing(self):
        relays = self.connect(direct=True)
        for _ in range(20):
            self.call("get")
        self.call("put", value=LARGE)
        self.expect_refusals(relays)

    def test_commands(self):
        lines, export = (os.path.join(self.cluster[0].folder, name) for name in ("lines", "export"))
        with open(lines, "w") as file:
            print(json.dumps({"key": "line", "value": LARGE.decode()}), file=file)
        with harness.Node(engine="memory") as other:
            other.client.op("put", key=b"exported", value=LARGE)
            self.assertEqual(Ran("--node", other.client_endpoint, "export", export).status, DONE)
        for words in (("put", "command", "-"), ("import", "--json-lines", lines), ("import", export, "--merge")):
            with self.subTest(words[:2]):
                relay = Relay(self)
                ran = Ran(*(f"--node={one}" for one in relay.endpoints), "--timeout", str(TIMEOUT_MS), *words, stdin=LARGE)
                self.assertEqual(ran.status, DONE, ran)
                self.expect_refusal(relay)

    def test_the_http_gateway(self):
        change = {"op": "put", "value": LARGE.decode()}
        for method, path, body in (("PUT", "/keys/put", LARGE), ("PATCH", "/keys/patch", json.dumps([{**change, "field": "f"}])),
                                   ("POST", "/keys", json.dumps([{**change, "key": "post"}]))):
            relay = Relay(self)
            with self.subTest(method), Gateway(*relay.endpoints, arguments=("--timeout", str(TIMEOUT_MS))) as gateway:
                self.assertLess(gateway.ask(method, path, body, Content_Type="application/json")[0], 300)
                self.expect_refusal(relay)

    def test_the_redis_gateway(self):
        for command in (("SET", "string", LARGE), ("HSET", "hash", "f", LARGE)):
            with self.subTest(command[0]):
                relay = Relay(self)
                nodes = [types.SimpleNamespace(client_endpoint=one) for one in relay.endpoints]
                self.assertIn(RedisGateway(self, nodes, "--no-discovery", "--relaxed", "*").connect()(*command), (b"OK", 1))
                self.expect_refusal(relay)


class Slow(Case):
    def expect_statuses(self, relays, *statuses):
        for language, relay in relays.items():
            relay.end()
            self.assertEqual((tuple(relay.statuses), len(relay.writes)), (statuses, len(statuses)), language)

    def test_a_slow_upload_is_sent_once(self):
        relays = self.connect(upload=2)
        self.call("put", value=10 * LARGE)
        self.expect_statuses(relays, "ok")

    def test_a_batch_that_outlasts_its_time_out_is_sent_once(self):
        # The C client waits for room in its socket, and a relay reads all at once.
        relays = {language: Relay(self, upload=0.4, serial=True) for language in self.callers if language != "C"}
        for language, relay in relays.items():
            self.callers[language].connect(relay.endpoints[:1], timeout=6000)
            self.callers[language].send("many", value=2 * LARGE, count=20)
        self.assertEqual({language: self.callers[language].receive()["failed"] for language in relays}, dict.fromkeys(relays, 0))
        self.expect_statuses(relays, *20 * ["ok"])

    def test_no_long_upload_goes_to_a_frozen_node(self):
        relays = self.connect()
        self.call("get")
        for relay in relays.values():
            relay.frozen = relay.last
        self.call("put", value=10 * LARGE)
        self.expect_statuses(relays, "ok")

    def test_a_client_learns_that_its_link_is_slower_still(self):
        relays = self.connect(upload=1.5 + SLACK_MS / 1000)
        for _ in range(2):
            self.call("put", value=LARGE)
        self.expect_statuses(relays, "overloaded", "ok", "ok")

    def test_three_times_the_upload_is_time_enough(self):
        """failover.md advises this time-out for a slow link."""
        upload = 1.5 + SLACK_MS / 1000
        relays = self.connect(upload, timeout_ms=int(3000 * upload))
        self.call("put", value=LARGE)
        self.expect_statuses(relays, "overloaded", "ok")

    def test_a_slow_reply_does_not_delay_the_next_deadline(self):
        relays = self.connect(upload=4)
        self.call("put", value=20 * LARGE)
        for relay in relays.values():
            relay.upload = 0.01
        self.call("put", value=LARGE)
        for language, relay in relays.items():
            write, clock = relay.writes[-1]
            self.assertLess(write["until"] - clock, 2000 + SLACK_MS, language)


if __name__ == "__main__":
    harness.main()
