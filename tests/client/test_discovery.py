#!/usr/bin/python3
"""test_discovery.py - clients and gateways that are given one node go on through the others (failover.md).

A Member is a fake that answers each get with its name, so that a test sees who has served.
"""
import os
import select
import socket
import tempfile
import threading
from typing import Any, Optional
from unittest import mock

import zmq
from zmq.auth import create_certificates, load_certificate

import callers
import harness
from cartwheel import Client
from fakes import pack, proper
from harness import wait_for
from http_gateway import Gateway

SECONDS = 50
LONG_MS = 30000  # of a call that must succeed
SHORT_MS = 1000  # of one that may fail


class Member(threading.Thread):
    def __init__(self, name: str, endpoint: str, status: dict[str, Any], certificate: Optional[str]) -> None:
        super().__init__(name=name)
        self.endpoint, self.status = endpoint, status
        self.mode = "serves"  # or: stops, silent, paused, ended
        self.ops: list[str] = []
        self.socket = zmq.Context().socket(zmq.ROUTER)
        if certificate:
            self.socket.curve_publickey, self.socket.curve_secretkey = load_certificate(certificate + "_secret")
            self.socket.curve_server = True
        self.socket.bind(endpoint)
        self.start()

    def run(self) -> None:
        while self.mode != "ended":
            if not self.socket.poll(20):
                continue
            *route, body = self.socket.recv_multipart()
            wait_for(lambda: self.mode != "paused", "the end of the pause", SECONDS)
            request = harness.unpack(body)
            reply = {**proper(request), "clock": 1, "values": [self.name.encode()]}
            if request["op"] == "ping" and "cluster" in self.status:
                reply.update(cluster_id=self.status["cluster_id"])
            if request["op"] == "status":
                reply.update(self.status, node=self.name)
            elif self.mode == "stops":
                reply.update(status="unavailable", message="any words", reason="ask_another")
            if self.mode != "silent":
                self.socket.send_multipart([*route, pack(reply)])
            self.ops.append(request["op"])
        self.socket.context.destroy(linger=1000)

    def close(self) -> None:
        self.mode = "ended"
        self.join()


class Case(harness.Case):
    options = None

    @classmethod
    def setUpClass(cls) -> None:
        cls.callers = {language: callers.Caller(command) for language, command in callers.commands().items()}
        for caller in cls.callers.values():
            cls.addClassCleanup(caller.close)

    def each(self, do: str = "get", **fields: Any) -> set[str]:
        """The values that all clients get, or else the statuses."""
        for caller in self.callers.values():
            caller.send(do, key=b"key-0", **fields)
        self.answers = {language: caller.receive() for language, caller in self.callers.items()}
        return {value.decode() for one in self.answers.values()
                for value in one["status"] == "ok" and one.get("values") or [one["status"].encode()]}

    def expect(self, wanted: str, do: str = "get", **fields: Any) -> None:
        self.assertEqual(self.each(do, **fields), {wanted}, self.answers)

    def until(self, wanted: str) -> None:
        wait_for(lambda: self.each() == {wanted}, "all to be served by " + wanted, SECONDS, pause=0.1)


class Faked(Case):
    def setUp(self) -> None:
        self.endpoints = dict(zip(("given", "near", "far"), harness.free_endpoints(3)))
        self.files: dict[str, str] = {}

    def start(self, name: str, cluster: str = "ours") -> Member:
        members = [{"name": one, "state": "up", "reachable": True, "client": endpoint, "region": "us" if one == "far" else "eu",
                    **({"key": load_certificate(self.files[one])[0].decode()} if self.files else {})}
                   for one, endpoint in self.endpoints.items()]
        member = Member(name, self.endpoints[name], {"cluster_id": cluster, "members": members}, self.files.get(name))
        self.addCleanup(member.close)
        return member

    def learn(self, timeout: int, **options: Any) -> Member:
        given = self.start("given")
        for caller in self.callers.values():
            caller.connect([given.endpoint], timeout=timeout, **options)
        self.until("given")
        self.until("given")  # these replies come behind those to `status`
        return given

    def test_there_and_back(self) -> None:
        near, given = self.start("near"), self.learn(LONG_MS)
        given.close()
        self.expect("near", "many", count=20)
        self.expect("near")
        self.start("far")
        near.close()
        self.expect("far")
        self.start("given")
        self.until("given")

    def test_a_node_that_stops_with_curve(self) -> None:
        folder = self.enterContext(tempfile.TemporaryDirectory())
        self.files = {name: create_certificates(folder, name)[0] for name in (*self.endpoints, "own")}
        os.chmod(self.files["own"] + "_secret", 0o600)
        self.start("near")
        given = self.learn(LONG_MS, certificate=self.files["own"], server_keys=[self.files["given"]])
        given.mode = "stops"
        self.until("near")
        given.mode = "serves"
        self.until("given")

    def test_a_silent_node(self) -> None:
        given = self.learn(SHORT_MS)
        self.start("near")
        given.mode = "silent"
        self.until("near")
        given.mode = "serves"
        self.until("given")

    def test_a_call_leaves_a_silent_node_beside_a_closed_port(self) -> None:
        """No call has tried that port yet."""
        given = self.start("given")
        self.start("near")
        for caller in self.callers.values():
            caller.connect([given.endpoint, *harness.free_endpoints(1)], timeout=LONG_MS)
        self.until("given")
        self.until("given")
        given.mode = "silent"
        self.assertLessEqual(self.each("put", value=b"milk"), {"ok", "near"}, self.answers)

    def test_rare_calls_find_a_member_after_an_outage(self) -> None:
        """The outage has raised the time for connecting, so that no call outlasts it at all given nodes."""
        given, dead = self.start("given"), harness.free_endpoints(2)
        for caller in self.callers.values():
            caller.connect([given.endpoint, *dead], timeout=SHORT_MS)
        self.until("given")
        self.until("given")
        given.close()
        self.until("no_node")  # A call that is sent before the client learns of the close ends as `timeout`.
        for _ in range(10):
            self.expect("no_node")
        self.start("near")
        wait_for(lambda: self.each() == {"near"}, "all to be served by near", SECONDS, pause=3.1)

    def test_a_late_reply_ends_a_silence(self) -> None:
        self.callers = {"C": self.callers["C"]}
        given = self.learn(100)
        self.start("near")

        def stays() -> bool:
            self.until("given")
            given.mode = "paused"
            failed, count = self.each("ping"), len(given.ops)  # A get would go on to a member.
            given.mode = "serves"
            wait_for(lambda: len(given.ops) > count or failed != {"timeout"}, "the late reply", SECONDS)
            return (failed, self.each()) == ({"timeout"}, {"given"})
        wait_for(stays, "a call to stay with its node", SECONDS)

    def test_a_slow_member_keeps_its_connection_while_others_are_tried(self) -> None:
        mute = [self.enterContext(socket.create_server(("127.0.0.1", 0))) for _ in range(6)]
        self.endpoints = {"given": self.endpoints["given"], "near": self.endpoints["near"],
                          **{str(one.fileno()): "tcp://%s:%d" % one.getsockname() for one in mute}}
        self.callers = {"C": self.callers["C"]}
        near = self.start("near")
        near.mode = "paused"
        self.learn(LONG_MS).close()
        self.callers["C"].send("get", key=b"key-0")
        wait_for(lambda: len(select.select(mute, [], [], 0)[0]) == len(mute), "a connection to each member", SECONDS)
        near.mode = "serves"
        self.assertEqual(self.callers["C"].receive().get("values"), [b"near"])

    def test_a_cluster_is_avoided_although_no_call_has_gone_there(self) -> None:
        self.callers = {"C": self.callers["C"]}
        old = Member("old", harness.free_endpoints(1)[0], {"cluster_id": "theirs", "cluster": "shop", "members": []}, None)
        self.addCleanup(old.close)
        given = self.start("given")
        given.status["cluster"] = "shop"
        self.callers["C"].connect([given.endpoint, old.endpoint], timeout=LONG_MS)
        wait_for(lambda: self.expect("given") or old.ops.count("status") > 1, "a second check of the other address", SECONDS, pause=0.1)
        given.close()
        wait_for(lambda: self.each(timeout=SHORT_MS) and "left or skipped" in str(self.answers), "the client's reason", SECONDS)
        self.assertLessEqual(set(old.ops), {"ping", "status"})

    def test_another_cluster_takes_the_address(self) -> None:
        self.learn(SHORT_MS).close()
        near = self.start("near")
        self.until("near")
        self.expect("no_node", "ping")  # it is about the given node
        self.until("near")
        near.close()
        stranger = self.start("near", "theirs")
        for do in "put", "many":
            self.assertNotIn("ok", self.each(do, value=b"v", **({"count": 2} if do == "many" else {})))
        wait_for(lambda: stranger.ops or not self.each(), "a question to the other cluster", SECONDS)
        self.assertEqual(set(stranger.ops), {"status"})

    def test_a_gateway_asks_again_while_its_node_is_alone(self) -> None:
        given, near = self.start("given"), self.start("near")
        members, given.status = given.status, {"cluster_id": "ours", "members": given.status["members"][:1]}
        with Gateway(given.endpoint, arguments=["--timeout", str(LONG_MS)]) as http:
            wait_for(lambda: given.ops.count("status") > 6, "more questions than the usual rate gives", SECONDS / 2)
            given.status = members
            asked = given.ops.count("status")
            wait_for(lambda: given.ops.count("status") > asked + 1, "an answer with the members", SECONDS)
            for _ in range(2):  # these replies come behind that answer
                self.assertEqual(http.ask("GET", "/keys/k")[::2], (200, b"given"))
            given.close()
            self.assertEqual(http.ask("GET", "/keys/k")[::2], (200, near.name.encode()))

    def test_turned_off(self) -> None:
        near, given = self.start("near"), self.learn(SHORT_MS, discovery=False)
        with Gateway(given.endpoint, arguments=["--no-discovery", "--timeout", "500"]) as gateway:
            wait_for(lambda: gateway.ask("GET", "/ping")[0] == 200, "the gateway", SECONDS)
            given.close()
            self.assertIn(gateway.ask("GET", "/keys/k")[0], (503, 504))
        self.assertLessEqual(self.each(), {"no_node", "timeout"})
        self.assertEqual((near.ops, "status" in given.ops), ([], False))

    def test_python_learns_in_its_first_call(self) -> None:
        self.start("near")
        given = self.start("given")
        with mock.patch("cartwheel.discovery.FIRST", SECONDS), Client(given.endpoint, timeout=SECONDS) as client:
            client.get("k")
            given.close()
            self.assertEqual(client.get("k").value, b"near")

    def test_python_waits_for_no_name_server(self) -> None:
        host, port = harness.host_port(self.start("given").endpoint)
        over, look_up = threading.Event(), socket.getaddrinfo
        self.addCleanup(over.set)

        def answer(name: str, *arguments: Any, **options: Any) -> Any:
            if name == "silent.invalid":
                over.wait()
            return look_up(host, *arguments, **options)
        names = ["tcp://%s.invalid:%d" % (name, port) for name in ("silent", "known")]
        with mock.patch("socket.getaddrinfo", answer), Client(*names, timeout=SECONDS) as client:
            self.assertEqual(client.get("k").value, b"given")


if __name__ == "__main__":
    harness.main()
