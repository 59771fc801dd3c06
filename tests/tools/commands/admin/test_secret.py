#!/usr/bin/python3
# tier: release
"""test_secret.py - programs that run through a change of the secret, and changes that stop half-way (docs/operate/security.md)."""
import json
import socket
import threading
import time
import unittest
from pathlib import Path

import zmq
from zmq.utils import z85

import harness
import releases
from commands import DONE, REFUSED, USAGE, Ran, environment
from harness import wait_for
from redis_gateway import RedisGateway
from secure import SECONDS, Secure, TokenClient, fields_of, new_secret
from web_gateway import TOKEN, Web, token_file

BEARER = {"Authorization": "Bearer " + TOKEN}


class Secret(harness.Case):
    options = None

    def page(self, cluster, token):
        return self.enterContext(Web(cluster[0], more=("--timeout", "20000", "--operate", "--token", token_file(self)),
                                     env=environment(CARTWHEEL_TOKEN=token)))

    def shows_all(self, page, count):
        wait_for(lambda: [node["answers"] for node in page.status()["nodes"]] == [True] * count, "all nodes on the page", SECONDS, pause=0.2)

    def test_the_page_has_the_rights_of_its_token(self):
        cluster = self.enterContext(Secure(1))
        cluster.give(new_secret())
        cluster.up()
        for key in "shop:cart", "salary":
            cluster.must("put", key, "1")
        for rights, reads, writes in ("--operator", 2, 2), ("--monitor", 0, 0), ("--prefix=shop:", 1, 1), ("--read-only", 2, 0):
            page = self.page(cluster, cluster.must("user", "add", rights[2:6], rights))
            self.shows_all(page, 1)
            if rights == "--operator":
                wait_for(lambda: b"salary" in page.ask("/api/hotkeys", headers=BEARER)[2], "the largest keys", SECONDS, pause=0.2)
            for number, key in enumerate(("shop:cart", "salary")):
                self.assertEqual(page.ask("/api/key?key=" + key, headers=BEARER)[0], 200 if number < reads else 403, rights)
                self.assertEqual(page.ask("/api/key?key=" + key, "PUT", BEARER, b"2")[0], 204 if number < writes else 403, rights)
                self.assertEqual(key.encode() in page.ask("/api/keys", headers=BEARER)[2], number < reads, rights)
            self.assertEqual(b"salary" in page.ask("/api/hotkeys", headers=BEARER)[2], rights == "--operator")

    def test_programs_run_through_a_change_with_another_spare_port(self):
        cluster = self.enterContext(Secure(2, settings={"security/spare": 60}))
        cluster.variables = {"CARTWHEELD_SECURITY_SPARE": "60"}
        self.assertEqual(Ran("status", env=environment(CARTWHEELD_SECURITY_SPARE="6o")).status, USAGE)
        cluster.up()
        former = "open"
        for action in "add chief --operator", "rotate chief":
            secret = new_secret()
            cluster.give(former, secret)
            cluster.up()
            token = cluster.must("user", *action.split())
            page = self.page(cluster, token)
            self.shows_all(page, 2)
            cluster.must("hotkeys", token=token)
            wire = RedisGateway(self, cluster.nodes, "--users", env=environment(**cluster.variables)).connect()
            self.assertEqual(wire("AUTH", token), b"OK")
            finish = threading.Thread(target=cluster.must, args=("secret", "finish", "--force"))
            finish.start()
            count = 0
            while finish.is_alive():
                count += 1
                self.assertEqual([wire("INCR", action), wire("SET", action + str(count), 1, "NX")], [count, b"OK"])
                finish.join(0.02)
            self.assertEqual(json.loads(cluster.must("status", "--json"))["secret"], "finished")
            self.assertEqual(page.ask("/api/key?key=" + action[:3], "PUT", BEARER, b"2")[0], 201)
            self.shows_all(page, 2)
            cluster.give(secret)
            former, page.may_say = secret, b"refuses the credentials of this page"  # after the next change

    def test_a_removal_outlives_a_change_that_is_given_up(self):
        cluster, secret = self.enterContext(Secure(1)), new_secret()
        cluster.give(secret)
        cluster.up()
        kept, gone = cluster.must("user", "add", "kept"), cluster.must("user", "add", "gone")
        cluster.give(secret, new_secret())
        cluster.must("user", "remove", "gone")
        cluster[0].stop()
        cluster.give(secret)
        cluster.up()
        self.assertEqual([cluster.run("ring", token=token).status for token in (kept, gone)], [DONE, REFUSED])

    def test_a_change_that_is_taken_up_again_has_its_users(self):
        cluster, old, new = self.enterContext(Secure(1)), new_secret(), new_secret()
        cluster.give(old)
        cluster.up()
        cluster.must("user", "add", "gone")
        cluster.give(old, new)
        kept, gone = cluster.must("user", "add", "kept"), cluster.must("user", "rotate", "gone")
        cluster[0].stop()
        cluster.give(old)
        cluster.up()
        cluster.must("user", "remove", "gone")
        cluster.give(old, new)
        self.assertEqual([user["name"] for user in json.loads(cluster.must("user", "list", "--json"))["users"]], ["kept"])
        cluster.must("secret", "finish", "--force")
        self.assertEqual([cluster.run("ring", token=token).status for token in (kept, gone)], [DONE, REFUSED])

    def test_a_cluster_with_all_its_tokens_can_change_the_secret(self):
        cluster, secret = self.enterContext(Secure(1, engine="memory")), new_secret()
        cluster.give(secret)
        cluster.up()
        chief = TokenClient(cluster[0].client_endpoint, cluster.must("user", "add", "chief", "--operator"))
        self.addCleanup(chief.close)
        for first in range(0, 1023, 31):
            for number in range(first, first + 31):
                chief.send({"op": "user", "action": "rotate", "name": "chief", "public_key": "%040d" % number, "timeout": 20000})
            self.assertEqual({chief.receive()["status"] for _ in range(31)}, {"ok"})
        self.assertIn("has 1024 tokens", cluster.run("user", "rotate", "chief").err)
        cluster.give(secret, new_secret())
        cluster.must("ring", token=cluster.must("user", "rotate", "chief"))

    def users(self, cluster, node=0):
        return {user["name"]: user for user in json.loads(cluster.must("user", "list", "--json", node=node))["users"]}

    def test_a_user_stays_until_it_is_removed(self):
        cluster, secrets = self.enterContext(Secure(1)), [new_secret() for _ in range(3)]
        cluster.give(secrets[0])
        cluster.up()
        old = {name: cluster.must("user", "add", name, "--prefix", name, "--read-only") for name in ("again", "gone", "nightly", "shop")}
        for change in secrets[:2], secrets[1:]:
            cluster.give(*change)
            cluster.must("user", "rotate", "shop")
            self.assertIn("not seen (old secret), not seen", cluster.must("user", "list"))
            ran = cluster.run("secret", "finish", "--json")
            self.assertEqual(json.loads(ran.out), {"done": True, "locked_out": ["again", "gone", "nightly"]})
            self.assertIn("the user nightly has no token", ran.err)
        self.assertEqual(cluster.run("ring", token=old["nightly"]).status, REFUSED)
        cluster[0].stop()
        with open(cluster[0].data + "/slots.db", "r+b") as file:
            file.seek(-300, 2)
            file.write(b"x" * 200)
        self.assertEqual(harness.run("--salvage", "--config", cluster[0].config)[0], 0)
        cluster.up()
        cluster.must("user", "remove", "gone")
        cluster.must("put", "any", "1", token=cluster.must("user", "add", "again"))
        self.assertEqual({name: user["tokens"] for name, user in self.users(cluster).items()}, {"again": 1, "nightly": 0, "shop": 1})
        token = cluster.must("user", "rotate", "nightly")
        cluster.must("user", "remove", "nightly", "--old")
        self.assertEqual(["forbidden" in cluster.run(*words, token=token).err for words in (("get", "nightly"), ("get", "any"), ("add", "nightly"))],
                         [False, True, True])

    def test_the_list_shows_the_last_use_at_any_member(self):
        cluster = self.enterContext(Secure(2))
        cluster.give(new_secret())
        cluster.up()
        tokens = [cluster.must("user", action, "shop") for action in ("add", "rotate", "rotate")]
        began = time.time() * 1000 - 1
        cluster.must("ring", token=tokens[0], node=1)
        cluster.must("ring", token=tokens[2])
        first, second, third = uses = [use["used"] for use in self.users(cluster)["shop"]["uses"]]
        self.assertTrue(began <= first <= third <= time.time() * 1000 and second is None, uses)
        self.assertRegex(cluster.must("user", "list"), r"LAST USED\nshop .* 2\S+Z, not seen, 2\S+Z$")
        # Only the row of a use has the token's key as bytes.
        keys = [zmq.curve_public(z85.encode(fields_of(token)["secret"])) for token in tokens[::2]]
        log = Path(cluster[0].data, "log.0000000001")
        wait_for(lambda: all(z85.decode(key) in log.read_bytes() for key in keys), "the rows on disk", SECONDS, pause=0.2)
        for node in cluster.nodes:
            node.stop()
        cluster[0].launch()
        wait_for(lambda: "node2 is down" in cluster.run("user", "list").err, "a list without node2", SECONDS, pause=0.5)
        self.assertEqual([use["used"] for use in self.users(cluster)["shop"]["uses"]], uses)

    def test_a_busy_spare_port_is_opened_as_the_log_advises(self):
        cluster = self.enterContext(Secure(1))
        cluster.up()
        host, port = cluster[0].client_endpoint.removeprefix("tcp://").rsplit(":", 1)
        with socket.create_server((host, int(port) + 50)):
            cluster.give("open", new_secret())
            wait_for(lambda: "another port, then restart this node" in cluster[0].errors(), "the advice", SECONDS)
        cluster[0].stop()
        cluster.up()
        cluster.must("secret", "finish", "--force")

    def test_the_advice_names_what_the_change_waits_for(self):
        cluster, old, new = self.enterContext(Secure(2)), new_secret(), new_secret()
        cluster.give(old)
        cluster.up()
        token = cluster.must("user", "add", "shop")
        cluster.give(old, new)
        cluster.must("ring", token=token)
        ran = cluster.run("secret", "finish")
        self.assertEqual(ran.status, REFUSED, ran)
        self.assertIn("a client without a new token", ran.err)
        self.assertNotRegex(ran.err, "SIGHUP|security/spare")

    def test_no_node_answers_for_another_member(self):
        """Members on several machines have the same client address if each serves only its own loopback."""
        cluster = self.enterContext(Secure(2))
        cluster[1].arguments += ["--set", "advertise/client=" + cluster[0].client_endpoint]
        cluster.give("open", new_secret())
        cluster.up()
        ran = cluster.run("secret", "finish", "--force")
        self.assertEqual(ran.status, REFUSED, ran)
        self.assertIn("node1 answers at the address of node2", ran.err)
        self.assertEqual(json.loads(cluster.must("status", "--json"))["secret"], "offered")

    @unittest.skipUnless(releases.LAST, "the last release is not built: make last-release")
    def test_a_member_of_the_last_release_takes_part(self):
        cluster = self.enterContext(Secure(2))
        cluster[1].program = releases.LAST
        cluster.up()
        cluster.give("open", new_secret())
        tokens = [cluster.must("user", "add", "app%d" % node, node=node) for node in (0, 1)]
        cluster.must("secret", "finish", "--force")
        for node, token in zip((1, 0), tokens):
            cluster.must("put", "cart", str(node), "--w", "2", node=node, token=token)
            self.assertEqual(cluster.must("get", "cart", node=1 - node, token=token), str(node))
        cluster.give(cluster.secret.split()[1], new_secret())
        self.assertIn("the user app1 has no token", cluster.run("secret", "finish", "--force", node=1).err)
        cluster.must("get", "cart", token=cluster.must("user", "rotate", "app1", node=1))


if __name__ == "__main__":
    harness.main()
