#!/usr/bin/python3
# tier: release
"""test_two_clusters.py - each client and service keeps to its cluster when addresses are reused (failover.md).

Each cluster has its own value in the key `which`, so a test sees which one has served.
"""
import contextlib
import http.client
import json
import os
import re
import socket
import tempfile
import time
import types
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from unittest import mock

import callers
import harness
import releases
from cluster import ClusterCase, ask
from commands import PROGRAM, Ran
from harness import wait_for
from secure import Secure, altered, new_secret

SECONDS = 120
CALL_MS = 2000


class Library:
    def __init__(self, case, name, command, given, direct):
        self.name, self.caller = name + " direct" * direct, callers.Caller(command)
        case.addCleanup(self.caller.close)
        self.caller.connect(given, timeout=CALL_MS, direct=direct)

    def which(self):
        answer = self.caller.call("get", key=b"which")
        self.said = str(answer)
        return b"".join(answer.get("values", [])).decode() if answer["status"] in ("ok", "not_found") else None


class Service:
    def __init__(self, case, name, given, *options):
        self.name, self.given = " ".join((name, *options)), given
        self.folder = Path(case.enterContext(tempfile.TemporaryDirectory(prefix="cartwheel-")))
        self.address = harness.host_port(harness.free_endpoints(1)[0])
        place = ["--follow", self.folder / "backup", "--every", "1"] if name == "export" else ["--listen", "%s:%d" % self.address]
        self.words = [name, *place, "--state", self.folder, "--timeout", str(CALL_MS), *options]
        self.start()
        case.addCleanup(lambda: (self.process.kill(), self.process.wait()))

    def start(self, program=PROGRAM):
        with open(self.folder / "log", "wb") as log:
            self.process = harness.launch([*self.words, *(["--node", " ".join(self.given)] if self.given else [])], log, other=program)

    def stop(self):
        self.process.terminate()
        self.process.wait(SECONDS)

    def log(self):
        return (self.folder / "log").read_text()

    def ask(self, path, method="GET", body=None, **headers):
        with contextlib.closing(http.client.HTTPConnection(*self.address, timeout=SECONDS)) as connection:
            connection.request(method, path, body, headers)
            answer = connection.getresponse()
            return answer.status, answer.read().decode()

    def which(self):
        with contextlib.suppress(ConnectionRefusedError):
            if self.words[0] != "redis":
                code, body = self.ask("/keys/which" if self.words[0] == "http" else "/api/key?key=which")
                return body if code in (200, 404) else None
            with socket.create_connection(self.address, SECONDS) as wire:
                wire.sendall(b"GET which\r\n")
                reply = wire.recv(4096).decode()
                return reply.split()[-1] if reply.startswith("$") else None
        return None

    def has_saved(self, key):
        backup = self.folder / "backup"
        return any(key in Ran("import", str(backup), "--history", history, "--at", "end", "--output", "-", "--json-lines").out
                   for history in {path.name.split("-")[0] for path in backup.glob("[0-9a-f]*-*")})


class TwoClusters(ClusterCase):
    shape = None
    program = None

    def setUp(self):
        super().setUp()
        self.first, self.second, self.third = harness.free_endpoints(3)
        self.readers, self.services = [], []
        self.pool = self.enterContext(ThreadPoolExecutor(16))

    def found(self, value, name, number=1):
        """Returns the stopped nodes of a cluster that has its value. Each has all keys, and serves alone."""
        cluster = self.new_cluster(number, n=number, r=1, w=1, partitions=1, settings={"cluster/name": name})
        for node in cluster.nodes:
            node.program = self.program
        cluster.start()
        self.wait(lambda: ask(cluster[0], SECONDS, op="put", key=b"which", value=value.encode(), w=number)["status"] == "ok", "the put")
        cluster.stop()
        return cluster.nodes

    def place(self, node, endpoint):
        node.client_endpoint = node.settings["listen/client"] = endpoint
        node.start()

    def place_pair(self, nodes, *endpoints):
        for node, endpoint in zip(nodes, endpoints):
            self.place(node, endpoint)
        for node in nodes:
            self.wait(lambda: {one["client"] for one in ask(node, SECONDS, op="status")["members"] if one["reachable"]} == set(endpoints),
                      "the new addresses")

    def wait(self, condition, what):
        return wait_for(condition, what, SECONDS, pause=0.3)

    def start_services(self, *given):
        self.services = [Service(self, name, given) for name in ("redis", "http", "web", "export")]
        self.readers += self.services[:3]

    def start_all(self, *given):
        self.start_services(*given)
        self.readers += [Library(self, name, command, given, direct)
                         for name, command in callers.commands().items() for direct in (False, True)]
        for _ in range(3):  # Later replies come behind those to `status` and `ring`.
            self.served_by("shop")
        self.wait(lambda: all(list(one.folder.glob("*.members")) for one in self.services), "the state files")

    def restart(self):
        for service in self.services:
            service.stop()
            service.start()

    def answers(self):
        return dict(zip((one.name for one in self.readers), self.pool.map(lambda one: one.which(), self.readers)))

    def served_by(self, wanted):
        """Waits until that cluster serves all. Meanwhile no other one may serve."""
        limit = time.monotonic() + SECONDS / 2

        def agree():
            answers = self.answers()
            self.assertLessEqual(set(answers.values()), {wanted, None}, answers)
            self.assertLess(time.monotonic(), limit, (answers, [one.log() for one in self.services]))
            return set(answers.values()) == {wanted}
        self.wait(agree, wanted)

    def served_by_none(self):
        answers = self.answers()
        self.assertEqual(set(answers.values()), {None}, answers)

    def saved_from(self, node):
        key, backup = b"mark-%d" % time.monotonic_ns(), self.services[3]
        self.assertEqual(ask(node, SECONDS, op="put", key=key, value=b"v")["status"], "ok")
        self.wait(lambda: self.assertIsNone(backup.process.poll(), backup.log()) or backup.has_saved(key), "the backup")

    def all_log(self, *words):
        for service in self.services:
            self.wait(lambda: all(word in service.log() for word in words), "%s to log %s" % (service.name, words))

    def all_avoid(self, stranger):
        """Waits until each reader's error names the address. Meanwhile no cluster may serve."""
        words = stranger + " leads to cluster", "left or skipped", "to use that cluster instead"
        libraries = [one for one in self.readers if isinstance(one, Library)]
        self.wait(lambda: self.served_by_none() or all(word in one.said for one in libraries for word in words), "the libraries' errors")
        self.all_log(*words)
        self.served_by_none()

    def test_a_given_address_goes_to_another_cluster(self):
        shop, [staging] = self.found("shop", "shop", 2), self.found("staging", "staging")
        self.place_pair(shop, self.first, self.second)
        self.readers.append(Service(self, "redis", (self.first, self.second), "--no-discovery"))
        self.start_all(self.first, self.second)
        shop[0].stop()
        self.place(staging, self.first)
        self.served_by("shop")
        shop[0].client_endpoint = shop[0].settings["listen/client"] = self.third
        shop[0].start()
        self.restart()
        self.served_by("shop")
        self.all_log(self.first + " leads to cluster staging", "is skipped")
        self.saved_from(shop[1])

        for node in shop:
            node.stop()
        for _ in range(3):
            self.served_by_none()
        self.all_log("start one, or correct")
        shop[1].start()
        self.served_by("shop")

    def test_a_learned_member_keeps_all_but_a_starting_service(self):
        shop, [copy] = self.found("shop", "shop", 2), self.found("copy", "shop")
        self.place_pair(shop, self.first, self.second)
        self.start_all(self.first)
        shop[0].stop()
        self.place(copy, self.first)
        self.served_by("shop")
        self.all_log("is skipped")
        self.served_by("shop")
        self.restart()
        self.readers = self.services[:3]
        self.served_by("copy")
        self.all_log("the remembered members are ignored")
        self.saved_from(copy)

    def test_a_rebuild_is_followed_at_once(self):
        [shop], [rebuilt] = self.found("shop", "shop"), self.found("rebuilt", "renamed")
        self.place(shop, self.first)
        self.start_all(self.first)
        shop.stop()
        self.place(rebuilt, self.first)
        self.served_by("rebuilt")
        self.all_log("so it follows")
        self.saved_from(rebuilt)

    def test_a_silent_address_gets_time_and_the_left_cluster_takes_nobody_back(self):
        [shop], [rebuilt] = self.found("shop", "shop"), self.found("rebuilt", "shop")
        self.place(shop, self.first)
        self.start_all(self.first, self.second)
        shop.stop()
        began = time.monotonic()
        self.place(rebuilt, self.first)
        self.restart()
        self.wait(lambda: any(self.answers().values()), "the first to follow")
        self.assertGreater(time.monotonic() - began, 30)
        self.served_by("rebuilt")
        self.all_log("waits 30 s", "so it follows")
        self.saved_from(rebuilt)

        self.place(shop, self.second)
        self.restart()
        self.all_log(self.second + " leads to cluster shop", "is skipped")
        self.served_by("rebuilt")
        self.saved_from(rebuilt)
        rebuilt.stop()
        self.all_avoid(self.second)
        rebuilt.start()
        self.served_by("rebuilt")

    def follow_advice(self):
        for service in self.services:
            service.given = re.findall(r"restart with --node (\S+)", service.log())[-1:]
        self.restart()
        for library in (one for one in self.readers if isinstance(one, Library)):
            library.caller.connect(re.findall(r"make a new client with the nodes ([\w:/.,]+)", library.said), timeout=CALL_MS)

    def test_the_advice_leads_back_to_a_cluster_that_was_left(self):
        shop, restored = self.found("shop", "shop", 2), self.found("restored", "shop", 2)
        self.place_pair(shop, self.first, self.second)
        self.start_all(self.first, self.second)
        for node in shop:
            node.stop()
        self.place_pair(restored, self.first, self.second)
        self.served_by("restored")
        self.saved_from(restored[0])
        for node in restored:
            node.stop()
        shop[1].start()
        self.all_avoid(self.second)
        self.follow_advice()
        self.served_by("shop")
        self.all_log("so it follows")
        shop[0].start()  # With w = 1, a backup needs each member.
        self.saved_from(shop[1])

    def test_the_advice_works_if_a_token_has_the_silent_address(self):
        shop = self.enterContext(Secure(1, n=1, r=1, w=1))
        shop.give(new_secret())
        shop.up()
        shop.must("put", "which", "shop")
        token = altered(shop.must("user", "add", "shop"), nodes=[self.first, shop[0].client_endpoint])
        self.enterContext(mock.patch.dict(os.environ, CARTWHEEL_TOKEN=token))
        self.readers = self.services = [gateway := Service(self, "redis", (), "--no-password")]
        self.served_by("shop")
        self.wait((file := gateway.folder / "redis.members").exists, "the state file")
        gateway.stop()
        file.write_text(file.read_text().replace("\ncluster ", "\ncluster 0123456789abcdef\navoid "))
        gateway.start()
        self.all_avoid(shop[0].client_endpoint)
        self.wait(lambda: self.served_by_none() or "--node" in gateway.log().splitlines()[-1], "the advice at the log's end")
        self.follow_advice()
        self.served_by("shop")

    def test_a_skipped_cluster_is_avoided_until_an_address_changes(self):
        [shop], [copy] = self.found("shop", "shop"), self.found("copy", "shop")
        self.place(shop, self.first)
        self.start_services(self.first, self.second)
        self.served_by("shop")
        self.saved_from(shop)
        self.place(copy, self.second)
        self.all_log("is skipped")
        self.served_by("shop")
        shop.stop()
        self.restart()
        self.all_avoid(self.second)

        for service in self.services:  # So does 0.10.0 write a cluster that it has left.
            service.stop()
            [file] = service.folder.glob("*.members")
            self.assertNotIn("\nformer ", file.read_text(), "0.10.0 would return there")
            file.write_text(file.read_text().replace("\navoid ", "\nformer "))
            service.start()
        self.all_avoid(self.second)
        for service in self.services:
            service.given = self.third, self.second
        self.restart()
        self.all_log("waits 30 s")

    def test_a_first_start_with_two_clusters_is_refused(self):
        [shop], [staging] = self.found("shop", "shop"), self.found("staging", "staging")
        self.place(shop, self.first)
        self.place(staging, self.second)
        self.start_services(self.first, self.second)
        self.all_log("none is served", self.first + " leads to cluster shop", self.second + " leads to cluster staging")
        self.served_by_none()
        self.assertIn("several clusters", self.services[1].ask("/keys/which")[1])
        self.assertIn("several clusters", self.services[2].ask("/api/status")[1])
        self.assertEqual(self.services[3].process.wait(SECONDS), 3)
        shop.stop()
        self.served_by_none()

    def test_a_stranger_at_a_members_address_gets_no_request(self):
        """The member runs, but the address that it advertises leads to its namesake."""
        shop, staging = self.found("shop", "shop", 2), self.found("staging", "shop", 2)
        self.place_pair(staging, harness.free_endpoints(1)[0], self.second)
        shop[1].settings["advertise/client"] = self.second
        shop[1].start()
        self.place(shop[0], self.first)
        self.wait(lambda: [one for one in ask(shop[0], SECONDS, op="status")["members"]
                           if one["reachable"] and one["client"] == self.second], "the member's address")
        ask(staging[1], SECONDS, op="put", key=b"of-staging", value=bytes(5000))
        named = "node2 does not answer: %s leads to another cluster" % self.second
        for command in "hotkeys", "ping", "timeline":
            ran = Ran("--node", self.first, "--timeout", "20000", command)
            self.assertEqual((ran.err.count(named), b"of-staging" in ran.out), (1, False), ran)

        password = Path(shop[0].folder, "password")
        password.touch(0o600)
        password.write_text("p" * 32)
        page = Service(self, "web", [self.first], "--operate", "--token", str(password))
        self.wait(lambda: named in page.log(), "the page's warning")
        self.assertRegex(page.ask("/metrics")[1], r'cartwheel_node_up\{[^}]*"node2"[^}]*\} 0')
        member = types.SimpleNamespace(**json.loads(page.ask("/api/status")[1])["nodes"][1])
        self.assertEqual((member.answers, "another cluster" in member.stranger), (False, True))
        order = json.dumps({"change": "leave", "node": "node2", "accept": "data_loss"})
        self.assertIn("another cluster", page.ask("/api/members", "POST", order, Authorization="Bearer " + "p" * 32)[1])
        self.assertEqual([one["state"] for one in ask(staging[1], SECONDS, op="status")["members"]], ["up", "up"])


@unittest.skipUnless(releases.LAST, "the last release is not built: make last-release")
class LastRelease(TwoClusters):
    program = releases.LAST

    def test_its_gateway_reads_a_file_with_an_avoided_cluster(self):
        [shop], [copy] = self.found("shop", "shop"), self.found("copy", "shop")
        self.place(shop, self.first)
        self.readers.append(gateway := Service(self, "redis", (self.first, self.second)))
        self.served_by("shop")
        self.place(copy, self.second)
        file = gateway.folder / "redis.members"
        self.wait(lambda: file.exists() and "\navoid " in file.read_text(), "the avoided cluster")
        gateway.stop()
        gateway.start(releases.command_of(releases.LAST))
        self.wait(lambda: "is skipped" in gateway.log(), "the gateway to know its cluster")
        self.served_by("shop")


if __name__ == "__main__":
    harness.main()
