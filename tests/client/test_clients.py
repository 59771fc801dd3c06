#!/usr/bin/python3
# tier: release
"""test_clients.py - the client libraries of all languages do the same: each carries out tests/client/cases.json, on real nodes and on
nodes that misbehave as they are told; each goes straight to a key's home when asked to; and their examples run.
Environment: CARTWHEEL_BUILD is the folder that holds `tests/client/caller`; CARTWHEEL_SOURCE that of the sources.
"""
import hashlib
import contextlib
import json
import os
import re
import subprocess
import tempfile
import time
import unittest

import zmq
from cartwheel.ring import Ring
from zmq.auth import create_certificates, load_certificate
from zmq.utils.monitor import recv_monitor_message

import callers
import harness
from breaker import Proxy
from cartwheel import Client
from cluster import ClusterCase, ask, seeds_all
from fakes import FakeNode
from harness import wait_for

CART = """\
the phone fills a cart: bread, milk
at the same time the phone adds eggs, and the laptop adds apples and takes out the milk
the store keeps 2 carts
whoever looks next unites them: apples, bread, eggs
"""
SECONDS = 20
PLAYS = 5
STALL_MS = 80  # A client gives a connection and a last try 100 ms.
URGENT_NICE = -15
CASE_MS = 3000
KEYS = 40
ROUNDS = 10
MANY = 1000
LINES = 200
LINE_BYTES = 1000
CALLERS = {}  # of each language one, with a client of the nodes that a test has it connect to

with open(os.path.join(callers.SOURCE, "tests", "client", "cases.json"), encoding="utf-8") as file:
    CASES = json.loads(file.read().replace("://ABSENT", "://%s:%d" % harness.host_port(*harness.free_endpoints(1))))


def setUpModule():
    for language, command in callers.commands().items():
        CALLERS[language] = callers.Caller(command)
        unittest.addModuleCleanup(CALLERS[language].close)


class Clients(ClusterCase):
    """Tests that have each client do the same."""

    def expect(self, answer, step, language):
        """Holds an answer against what a step expects."""
        wanted = {"status": "ok", **step.get("expect", {})}
        if isinstance(wanted["status"], list):
            self.assertIn(answer["status"], wanted.pop("status"), "%s, %s: %s" % (language, step, answer))
        if "values" in wanted:
            wanted["values"] = sorted(value.encode("latin-1") for value in wanted["values"])
            answer = {**answer, "values": sorted(answer["values"])}
        if "fields" in wanted:
            wanted["fields"] = {name.encode(): [value.encode() for value in values] for name, values in wanted["fields"].items()}
        self.assertGreaterEqual(answer.get("acks", 0), wanted.pop("acks", 0), "%s, %s: %s" % (language, step, answer))
        self.assertEqual({name: answer.get(name) for name in wanted}, wanted, "%s, %s: %s" % (language, step, answer))
        self.assertLessEqual(answer["took"], step.get("within", answer["took"]), language)


class Real(Clients):
    """Cases on real nodes."""

    def carry_out(self, case, direct, chosen):
        """Each step by all clients at the same time, each with a key of its own."""
        for caller in chosen.values():
            caller.connect([node.client_endpoint for node in self.cluster.nodes], direct=direct)
        keys = {language: self.new_key() for language in chosen}
        known = {language: {"": b""} for language in chosen}
        for step in case["steps"]:
            if "node" in step:
                self.disturb(self.cluster[step["node"] - 1], step["does"])
            for number in range(step.get("times", 1) if "do" in step else 0):
                self.take(step, number, chosen, keys, known)

    def take(self, step, number, chosen, keys, known):
        for language, caller in chosen.items():
            fields = {name: value for name, value in step.items() if name not in ("do", "as", "expect", "within", "times")}
            fields["key"] = keys[language] + fields.get("key", "").encode()
            for name in ("context", "floor"):
                if name in fields:
                    fields[name] = known[language][fields[name]]
            if "value" in fields:
                fields["value"] = fields["value"].replace("#", str(number)).encode("latin-1")
            if "field" in fields:
                fields["field"] = fields["field"].encode()
            if "put_id" in fields:
                fields["put_id"] = hashlib.md5(keys[language] + fields["put_id"].encode()).digest()
            caller.send(step["do"], **fields)
        answers = {language: caller.receive() for language, caller in chosen.items()}
        for language, answer in answers.items():
            wanted = dict(step.get("expect", {}))
            if len(self.cluster.nodes) > 1:  # after a slow mint, a second home adds its dot to the context
                wanted.pop("context", None)
            if "context" in wanted:
                wanted["context"] = known[language][wanted["context"]]
            self.expect(answer, {**step, "expect": wanted}, language)
            if "as" in step:
                known[language][step["as"]] = answer["context"]

    def disturb(self, node, what):
        getattr(node, "launch" if what == "start" else what)()
        if what in ("start", "resume"):
            self.cluster.wait_ready()

    def carry_out_all(self, *names, libraries=True):
        """By all clients, and by the protocol where a case asks for nothing that only a library does."""
        protocol = callers.Protocol()
        self.addCleanup(protocol.close)
        for direct in (False, True) if libraries and len(self.cluster.nodes) > 1 else (False,):
            for name, case in ((name, case) for name in names for case in CASES[name]):
                plain = not direct and all(step.get("do") in ("get", "put", "delete") for step in case["steps"])
                chosen = {**(CALLERS if libraries else {}), **({"protocol": protocol} if plain else {})}
                with self.subTest(case["name"], direct=direct):
                    self.carry_out(case, direct, chosen)


class Latest(Real):
    shape = {"number": 3, "settings": {"conflict/policy": "last-write-wins"}}

    def test_where_the_last_write_wins(self):
        self.carry_out_all("latest")


class LatestOfOne(Latest):
    shape = {"number": 1, "settings": {"conflict/policy": "last-write-wins"}}


class One(Real):
    shape = {"number": 1}

    def test_on_one_node(self):
        self.carry_out_all("versions")


class OneOfThree(Real):
    shape = {"number": 1, "n": 3, "r": 2, "w": 2}

    def test_where_two_nodes_are_missing(self):
        self.carry_out_all("one of three", libraries=False)


class Cases(Real):
    shape = {"number": 4}  # with n = 3 each key has a node that does not hold it

    def test_on_real_nodes(self):
        self.carry_out_all("versions", "cluster")

    def test_updates_of_one_key(self):
        """All clients add to one key at the same time, and nothing is lost."""
        key = self.new_key()
        for caller in CALLERS.values():
            caller.connect([node.client_endpoint for node in self.cluster.nodes])
        added = 0
        for _ in range(ROUNDS):
            for caller in CALLERS.values():
                caller.send("update", key=key, value=bytes([added]))
                added += 1
            for language, caller in CALLERS.items():
                self.assertEqual(caller.receive()["status"], "ok", language)
        self.assertEqual(caller.call("update", key=key, value=b"")["values"], [bytes(range(added))])

    def test_many_while_a_node_is_killed(self):
        node = self.cluster[0]
        for caller in CALLERS.values():
            caller.connect([node.client_endpoint for node in self.cluster.nodes])
        before = ask(node, seconds=5, op="stats")["puts"]
        for caller in CALLERS.values():
            caller.send("many", count=MANY, value=b"milk")
        wait_for(lambda: ask(node, seconds=5, op="stats")["puts"] > before + MANY / 4, "many puts to be under way", pause=0)
        node.kill()
        for language, answer in {language: caller.receive() for language, caller in CALLERS.items()}.items():
            self.assertEqual((answer["status"], answer["failed"]), ("ok", 0), "%s: %s" % (language, answer))
        node.launch()
        self.cluster.wait_ready()

    def test_many_over_connections_that_break(self):
        """Each carries a fifth of the values. So a client that sent all of them again on each would never have an answer."""
        proxy = Proxy(self.cluster.nodes)
        self.addCleanup(proxy.close)
        proxy.order("cut %d" % (LINES * LINE_BYTES / 5))
        for caller in CALLERS.values():
            caller.connect(proxy.endpoints, discovery=False)
            caller.send("many", count=LINES, value=LINE_BYTES * b".")
        for language, answer in {language: caller.receive() for language, caller in CALLERS.items()}.items():
            self.assertEqual((answer["status"], answer["failed"]), ("ok", 0), "%s: %s" % (language, answer))

    def test_requests_go_straight_home(self):
        """Each client finds out who holds a key, and all of them begin with the same one."""
        keys = [self.new_key(str(number)) for number in range(KEYS)]
        ring = Ring(self.ok("ring"))
        endpoints = [node.client_endpoint for node in self.cluster.nodes]
        homes = [ring.homes(key)[0] for key in keys]
        wanted = [homes.count(endpoint) for endpoint in endpoints]

        def shares():
            """Which node served how many of the keys."""
            before = [ask(node, seconds=5, op="stats")["gets"] for node in self.cluster.nodes]
            for key in keys:
                self.assertEqual(caller.call("get", key=key)["status"], "not_found")
            return [ask(node, seconds=5, op="stats")["gets"] - gets for node, gets in zip(self.cluster.nodes, before)]
        for language, caller in CALLERS.items():
            caller.connect(endpoints[:1], direct=True)
            wait_for(lambda: shares() == wanted, "%s to go straight home" % language, 40)

    def test_examples(self):
        """One cart for two devices, in each language."""
        endpoints = [node.client_endpoint for node in self.cluster.nodes[:2]]
        for command in callers.examples():
            done = subprocess.run([*command, *endpoints], capture_output=True, text=True, timeout=SECONDS)
            self.assertEqual((done.returncode, done.stderr, done.stdout), (0, "", CART), command)

    def connect(self):
        client = Client(*(node.client_endpoint for node in self.cluster.nodes), timeout=SECONDS)
        self.addCleanup(client.close)
        return client

    def test_python_stores_no_number(self):
        """Where bytes() would make zeros of it."""
        with Client(self.cluster[0].client_endpoint) as client:
            key = self.new_key()
            for wrong in (5, None, [5]):
                with self.assertRaises(TypeError):
                    client.put(key, wrong)
            client.put(key, bytearray(b"milk"))
            self.assertEqual(client.get(key).values, [b"milk"])

    def test_the_first_lines_of_the_manuals(self):
        """As they stand there, but for the endpoints."""
        for command, folder, language, said in callers.manuals():
            with open(os.path.join(folder, "README.md"), encoding="utf-8") as file:
                [code] = re.findall(r"^```%s\n(.*?)^```$" % language, file.read(), re.MULTILINE | re.DOTALL)
            for node, port in zip(self.cluster.nodes, (7101, 7201)):
                code = code.replace("tcp://127.0.0.1:%d" % port, node.client_endpoint)
            cart = self.client.op("get", key=b"cart")
            if cart["status"] == "ok":
                self.delete(b"cart", cart["context"])
            done = subprocess.run([*command, code], cwd=folder, capture_output=True, text=True, timeout=SECONDS)
            self.assertEqual((done.returncode, done.stderr, done.stdout), (0, "", said), command)


    def test_the_pages(self):
        """docs/develop/c.md, python.md and node.md: the pieces of each are one program, which prints what stands below them."""
        for language, run in callers.pages().items():
            with open(os.path.join(callers.SOURCE, "docs/develop", language + ".md"), encoding="utf-8") as file:
                pieces = re.findall(r"^```(\w+)\n(.*?)^```$", file.read(), re.MULTILINE | re.DOTALL)
            for node, port in zip(self.cluster.nodes, (7101, 7201)):
                pieces = [(kind, text.replace("tcp://127.0.0.1:%d" % port, node.client_endpoint)) for kind, text in pieces]
            said = "".join(text for kind, text in pieces if kind == "text")
            client = self.connect()
            for key in client.keys():
                client.remove(key)
            done = run([text for kind, text in pieces if kind != "text"], SECONDS)
            self.assertEqual((done.returncode, done.stderr, done.stdout), (0, "", said), language)


class FirstMoment(Clients):
    def test_a_call_waits_while_a_cluster_is_founded(self):
        """The founding takes 3 s, and meanwhile no node answers a probe."""
        with self.new_cluster(3, seeds=seeds_all) as cluster:
            for node in cluster.nodes:
                node.launch()
            wait_for(lambda: all(ask(node, op="ping") for node in cluster.nodes), "all ports to open")
            for language, caller in CALLERS.items():
                caller.connect([node.client_endpoint for node in cluster.nodes], False, SECONDS * 1000)
                caller.send(do="put", key=language.encode(), value=b"milk")
            for language, caller in CALLERS.items():
                self.expect(caller.receive(), {"do": "put"}, language)


class Stalls:
    """Measures how long the fake nodes keep a client waiting: for a connection, or between two looks at their sockets."""

    def __init__(self, nodes):
        events = zmq.EVENT_ACCEPTED | zmq.EVENT_HANDSHAKE_SUCCEEDED
        self.sockets = [node.socket for node in nodes if node.socket is not None]
        self.begun = {socket.get_monitor_socket(events): [] for socket in self.sockets}
        self.longest = 0
        self.begin_call()

    def begin_call(self):
        self.called = self.looked = time.monotonic()

    def look(self, awaited=False):
        """A new connection has begun after the last look. `awaited`: a client has yet to reach its first node."""
        before, self.looked = self.looked, time.monotonic()
        self.longest = max(self.longest, self.looked - (self.called if awaited else before))
        for monitor, begun in self.begun.items():
            while monitor.poll(0):
                if recv_monitor_message(monitor)["event"] == zmq.EVENT_ACCEPTED:
                    begun.append(before)
                else:
                    self.longest = max(self.longest, time.monotonic() - begun.pop(0))

    def close(self):
        """Returns the longest wait in seconds, finished or not."""
        self.look()
        for socket, monitor in zip(self.sockets, self.begun):
            socket.disable_monitor()
            monitor.close()
        return max([self.longest, *(self.looked - began for begun in self.begun.values() for began in begun)])


def set_nice(nice):
    """Sets the priority of all threads of this process and of the callers, if this user may."""
    for pid in os.getpid(), *(caller.process.pid for caller in CALLERS.values()):
        for thread in os.listdir("/proc/%d/task" % pid):
            with contextlib.suppress(PermissionError, ProcessLookupError):
                os.setpriority(os.PRIO_PROCESS, int(thread), nice)


class Faked(Clients):
    """Nodes that misbehave. The cases compute little and have short tries, so they go before the machine's other work."""

    def setUp(self):
        super().setUp()
        self.addCleanup(set_nice, os.nice(0))
        set_nice(URGENT_NICE)

    def play(self, case, ring):
        """Runs the case, and judges nothing. Returns the answers to each call, the nodes, who was asked, and the longest stall."""
        nodes = {language: [FakeNode(script, ring) for script in case["nodes"]] for language in CALLERS}
        order = {language: [] for language in CALLERS}
        answers, reached = [], case["nodes"][0] != ["absent"] and case.get("asked") != []
        with contextlib.ExitStack() as stack:
            for node in sum(nodes.values(), []):
                stack.callback(node.close)
            stalls = Stalls(sum(nodes.values(), []))
            try:
                for language, caller in CALLERS.items():
                    caller.connect([node.endpoint for node in nodes[language]], ring is not None, case.get("timeout", CASE_MS))
                for step in case["calls"]:
                    fields = {name: value.encode() if name in ("value", "floor", "context", "put_id", "if_unchanged") else value
                              for name, value in step.items() if name not in ("expect", "within")}
                    if "size" in fields:
                        fields["value"] = bytes(fields.pop("size"))
                    stalls.begin_call()
                    for caller in CALLERS.values():
                        caller.send(key=b"key", **fields)
                    answers.append(self.serve(CALLERS, nodes, order, lambda: stalls.look(reached and not all(order.values()))))
            finally:
                longest = stalls.close()
        return answers, nodes, order, longest

    def carry_out(self, case, ring=None):
        """If the machine stalls, a client rightly gives up a try. Only then is the case played again, and before anything is
        asserted. The calmest play counts. With one node and the usual time-out, only a long stall matters."""
        limit_ms = STALL_MS if len(case["nodes"]) > 1 or "timeout" in case else CASE_MS / 8
        plays = [self.play(case, ring)]
        while 1000 * plays[-1][-1] >= limit_ms and len(plays) < PLAYS:
            print("the machine has stalled for %d ms" % (1000 * plays[-1][-1]), flush=True)
            plays.append(self.play(case, ring))
        answers, nodes, order, _ = min(plays, key=lambda play: play[-1])
        for step, found in zip(case["calls"], answers):
            for language, answer in found.items():
                self.expect(answer, step, language)
                if step["do"] == "many" and "value" not in step:
                    self.assertEqual(answer["values"], [b"key-%d" % number for number in range(step["count"])])
        for language in nodes:
            self.assertEqual(order[language], case.get("asked", order[language]), language)
            writes = [request for node in nodes[language] for request in node.requests if request["op"] in ("put", "delete")]
            if "again" in case:
                self.assertEqual([one.get("again", False) for one in writes], case["again"], language)
            tries = {(one["key"], one["put_id"], one.get("context")) for one in writes}
            if "over" in case:
                self.assertEqual({context for _, _, context in tries}, {case["over"].encode()}, language)
            else:
                self.assertEqual(len(tries), case.get("writes", len({one["key"] for one in writes})), language)

    def serve(self, chosen, nodes, order, meanwhile=lambda: None):
        """Has the nodes answer until each client has ended its call. Notes who was asked."""
        poller, answers = zmq.Poller(), {}
        sockets = {node.socket: (language, number) for language in chosen for number, node in enumerate(nodes[language])
                   if node.socket is not None}
        streams = {caller.process.stdout.fileno(): language for language, caller in chosen.items()}
        for source in (*sockets, *streams):
            poller.register(source, zmq.POLLIN)
        limit = time.monotonic() + SECONDS
        while len(answers) < len(chosen):
            self.assertLess(time.monotonic(), limit, "only these answered: %s" % answers)
            meanwhile()
            for node in sum(nodes.values(), []):
                node.send_delayed()
            for source, _ in poller.poll(10):
                if source in sockets:
                    language, number = sockets[source]
                    if nodes[language][number].serve():
                        order[language].append(number)
                else:
                    answers[streams[source]] = chosen[streams[source]].receive()
        return answers

    def test_on_nodes_that_misbehave(self):
        for case in CASES["nodes"]:
            with self.subTest(case["name"]):
                for change in case.get("rings", [None]):
                    self.carry_out(case, None if change is None else {**case["ring"], **change})

    def check_prior_read(self, language, call, given, row):
        read = {name: row[name] for name in ("status", "absence", "siblings") if name in row}
        read.update({row["says"]: True} if "says" in row else {})
        read.update({"fields": [{"name": b"f", "values": [b"v"]}]} if row["status"] == "ok" else {"values": []})
        siblings = row.get("siblings", call == "update")  # Without them, an update never repeats its read.
        before = [{"status": "unavailable", "absence": "unread", "siblings": siblings}] if "lowered" in row.get("with", ()) else []
        node = FakeNode([*before, read, "ok"])
        try:
            CALLERS[language].connect([node.endpoint], False, 3 * SECONDS * 1000)
            CALLERS[language].send(call, key=b"key", **given)
            answer = self.serve({language: CALLERS[language]}, {language: [node]}, {language: []})[language]
        finally:
            node.close()
        later = [one.get("r") if one["op"] == "get" else one.get("context", b"") for one in node.requests[1 + len(before):]]
        self.assertEqual((answer["status"], later[:1] if call == "update" else later), {
            "write": ("ok", [b"c"]), "write blind": ("ok", [b""]), "again with one": ("ok", [1, b"c"]),
            "nothing": ("not_found", []), "refuse": ("unavailable", []), "fail": (row["status"], [])}[row["verdict"]])

    def test_prior_reads(self):
        def calls(row, language):
            options = row.get("with", ())
            own = {} if "best_effort" in options else {"r": 2}
            if "over_damage" in options or (options and row["for"] == "delete"):
                return []
            if row["for"] in ("put", "update"):
                return [("set" if row["for"] == "put" else "update", {"value": b"new", **own})]
            if row["for"] == "fields" and language == "C":
                return [("overwrite", {"changes": [{"op": "put", "field": b"f", "value": b"v"}], **own})]
            if row["for"] == "fields":
                return [("set_fields", {"entries": [[b"f".hex(), b"v".hex()]], **own})]
            if row["for"] == "delete":
                return [("remove", {"field": b"f"}), ("remove", {})]
            if language == "C":
                return [("overwrite", {"changes": [{"op": "delete", "field": b"f"}]})]
            return [] if row["status"] == "not_found" else [("remove_fields", {"names": [b"f"]})]
        for row in CASES["prior reads"]:
            for language in CALLERS:
                for call, given in calls(row, language):
                    with self.subTest(language, call=call, given=given, row=row):
                        self.check_prior_read(language, call, given, row)

    def test_counters(self):
        """At least: on a busy machine more is tried again."""
        self.carry_out({"nodes": [["unavailable", "ok"], ["ok"]], "calls": [{"do": "get"}, {"do": "set", "value": "milk"}]})
        for language, caller in CALLERS.items():
            counted = caller.call("traffic")
            self.assertEqual(counted["requests"], 3, language)
            self.assertGreaterEqual(min(counted["resends"], counted["failovers"]), 1, language)

    def test_with_curve(self):
        """A client speaks to the nodes whose keys it was given, or that the ring tells, and to nobody else."""
        with tempfile.TemporaryDirectory() as folder:
            mine, first, second = (create_certificates(folder, name)[0] for name in ("client", "first", "second"))
            os.chmod(mine + "_secret", 0o600)
            for language in CALLERS:
                home = FakeNode([{"cluster_id": "1d"}], certificate=second)
                node = FakeNode(["ok"], {"status": "ok", "hash": "xxh3-64", "cluster": "c", "cluster_id": "1d", "version": 1,
                                         "partitions": 1, "n": 1, "owners": [[0]],
                                         "nodes": [{"client": home.endpoint, "key": load_certificate(second)[0].decode()}]}, first)
                nodes, order, chosen = {language: [node, home]}, {language: []}, {language: CALLERS[language]}

                def get_through(server, timeout):
                    CALLERS[language].connect([node.endpoint], direct=True, timeout=timeout, certificate=mine, server_keys=[server])
                    return again()

                def again():
                    CALLERS[language].send("get", key=b"key")
                    return self.serve(chosen, nodes, order)[language]["status"]
                self.assertEqual(get_through(second, 300), "no_node", language)
                self.assertEqual(get_through(first, 5000), "ok", language)
                wait_for(lambda: again() == "ok" and any(one["op"] == "get" for one in home.requests),
                         "%s to go straight home" % language)
                node.close()
                home.close()


if __name__ == "__main__":
    harness.main()
