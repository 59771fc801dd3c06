#!/usr/bin/python3
# short: Keys
# sanitized: yes
"""test_operate.py - keys, changes of members and their progress in `cartwheel web`, and the
guards before them. Environment as for test_web.py.
"""
import json
import urllib.parse

import msgpack
import zmq

import harness
import network
from cluster import ClusterCase, ask
from commands import USAGE, Ran, environment
from harness import wait_for
from secure import Secure, new_secret
from web_gateway import TOKEN, Web, absent_node, free_port, parse_metrics, token_file

BEARER = {"Authorization": "Bearer " + TOKEN}
READS = [("GET", "/api/" + path) for path in ("access", "keys", "key?key=k", "expiry?key=k", "lifetime?key=k")]
CHANGES = [("PUT", "/api/key?key=k"), ("DELETE", "/api/key?key=k"), ("POST", "/api/key?key=k"),
           ("PATCH", "/api/key?key=k"), ("PUT", "/api/ttl?key=k&ttl=1"), ("DELETE", "/api/ttl?key=k"),
           ("POST", "/api/delete?key=k"), ("POST", "/api/plan"), ("POST", "/api/members")]
SECONDS = 60
NO_NETWORK = "the test has no network of its own"


class WebCase(ClusterCase):
    def serve(self, node, *more, **options):
        self.web = self.enterContext(Web(node, more=("--timeout", "9000", *more), **options))
        self.web.wait_state("healthy")

    def operate(self, node):
        self.serve(node, "--operate", "--token", token_file(self))

    def call(self, method, path, code=200, body=None, tag=None, **query):
        """The answer's body. Its entity tag is kept in `self.tag`."""
        headers = {**BEARER, **({"If-Match": tag} if tag else {})}
        found, headers, text = self.web.ask(
            "/api/%s?%s" % (path, urllib.parse.urlencode(query)), method, headers, body)
        self.assertEqual(found, code, text)
        self.tag = headers["ETag"]
        return json.loads(text) if headers["Content-Type"] == "application/json" else text

    def change(self, path, code, change, node, **more):
        return self.call("POST", path, code, json.dumps({"change": change, "node": node, **more}))


class Guards(WebCase):
    shape = {"number": 1}

    def setUp(self):
        super().setUp()
        self.put(b"k", b"secret", context=self.get(b"k")["context"])

    def expect(self, requests, code, headers=None):
        for method, path in requests:
            found, _, body = self.web.ask(path, method, headers)
            self.assertEqual(found, code, (method, path, headers, body))
        reply = self.get(b"k")
        self.assertEqual((reply["values"], reply.get("count")), ([b"secret"], None))

    def test_without_a_token_this_machine_reads(self):
        self.serve(self.cluster[0], env=environment(CARTWHEEL_HTTP_TOKEN=TOKEN))
        self.expect(READS, 200)
        self.expect(CHANGES, 403, BEARER)
        self.expect(READS, 421, {"Host": "other.example"})
        self.expect(READS + [("GET", "/api/status")], 403, {"Origin": "http://other.example"})

    def test_metrics_accept_any_name_only_with_the_password(self):
        named, metrics = {"Host": "cartwheel-web:7180"}, [("GET", "/metrics")]
        for options, variable in (("--token", token_file(self)), TOKEN[::-1]), ((), TOKEN):
            self.serve(self.cluster[0], *options, env=environment(CARTWHEEL_HTTP_TOKEN=variable))
            self.expect(metrics, 200, named | BEARER)
            self.expect(metrics, 421, named)
            self.expect(metrics, 421, named | {"Authorization": "Bearer " + TOKEN[::-1]})
            self.expect([("GET", "/"), ("GET", "/api/status")], 421, named | BEARER)
        self.serve(self.cluster[0], env=environment(CARTWHEEL_HTTP_TOKEN=""))
        self.expect(metrics, 421, named)

    def test_a_web_server_in_front_gets_no_values(self):
        self.serve(self.cluster[0])
        self.expect(READS, 403, {"X-Forwarded-For": "127.0.0.2"})
        self.expect([("GET", "/page.js")], 200, {"Origin": "https://front.example"})
        connection = self.web.connect()
        self.addCleanup(connection.close)
        connection.send(b"GET /api/key?key=k HTTP/1.0\r\nHost: localhost\r\n\r\n")
        self.assertIn(b" 403 ", connection.sock.recv(100))

    def test_beyond_loopback_values_need_a_token(self):
        if NO_NETWORK:
            self.skipTest(NO_NETWORK)
        self.serve(self.cluster[0], host=network.HUB)
        self.expect(READS + CHANGES, 403, BEARER)
        self.serve(self.cluster[0], "--token", token_file(self), host=network.HUB)
        self.expect(READS, 200, BEARER)

    def test_with_an_operators_token_values_need_a_password_on_loopback_too(self):
        cluster = self.enterContext(Secure(1))
        cluster.give(new_secret())
        cluster.up()
        self.serve(cluster[0], "--no-password", env=environment(CARTWHEEL_TOKEN=cluster.must("user", "add", "chief", "--operator")))
        for method, path in READS:
            code, _, body = self.web.ask(path, method)
            self.assertEqual((code, b"need a password" in body), (403, True), (path, body))

    def test_unknown_input_is_refused(self):
        self.operate(self.cluster[0])
        self.expect([(method, path + "&feild=milk" if "?" in path else path + "?force=1")
                     for method, path in READS + CHANGES], 400, BEARER)

    def test_a_token_alone_changes_nothing(self):
        self.serve(self.cluster[0], "--token", token_file(self))
        self.expect(READS + [("GET", "/api/users")], 401)
        self.expect(CHANGES, 403, BEARER)
        self.assertIs(self.call("GET", "access")["operate"], False)

    def test_operating_needs_the_token_and_the_own_page(self):
        ran = Ran("web", "--operate", "--node", self.cluster[0].client_endpoint,
                  "--listen", "%s:%d" % (harness.address(), free_port()))
        self.assertEqual(ran.status, USAGE)
        self.assertIn("needs a password", ran.err)
        self.operate(self.cluster[0])
        self.expect(READS + CHANGES, 401)
        self.expect(READS + CHANGES, 401, {"Authorization": "Bearer " + TOKEN[::-1]})
        self.expect(READS + CHANGES, 403, {**BEARER, "Origin": "http://other.example"})
        self.expect(READS + CHANGES, 403, {**BEARER, "Sec-Fetch-Site": "same-site"})
        self.expect([("GET", "/api/members"), ("POST", "/api/keys")], 405, BEARER)
        self.expect([("GET", "/metrics")], 200)


class Keys(WebCase):
    shape = {"number": 1}

    def setUp(self):
        super().setUp()
        self.operate(self.cluster[0])

    def test_pages(self):
        keys = ["page/%d" % number for number in range(8)]
        for key in keys + ["other"]:
            self.put(key.encode(), b"v")
        found, page = [], {"next": ""}
        while page["next"] is not None:
            page = self.call("GET", "keys", prefix="page/", limit=3, after=page["next"])
            self.assertLessEqual(len(page["keys"]), 3)
            found += page["keys"]
        self.assertEqual(sorted(found), keys)

    def test_a_merge_keeps_what_it_has_not_seen(self):
        key = b"..\x00\xff +%"
        self.put(key, b"one")
        self.put(key, b"\xff")
        self.assertCountEqual(self.call("GET", "key", key=key, fields=1)["values"],
                              ["one", {"base64": "/w=="}])
        self.put(key, b"later")
        self.call("PUT", "key", 204, b"merged", self.tag, key=key)
        self.assertCountEqual(self.get(key)["values"], [b"merged", b"later"])

    def test_fields_counts_and_expiry(self):
        self.call("PUT", "ttl", 404, key="cart", ttl=60)
        self.call("PUT", "key", 201, b"2", key="cart", field="milk", ttl=3600)
        self.call("PUT", "key", 201, b"6", key="cart", field="eggs")
        self.assertEqual(self.call("POST", "key", key="cart", amount=-3), {"count": -3})
        eggs, milk = (one["times"][0] for one in self.call("GET", "key", key="cart", fields=1, times=1)["fields"])
        self.assertAlmostEqual(milk["ends"] - milk["written"], 3600000, delta=60000)
        self.assertNotIn("ends", eggs)
        ttls = {one["field"]: one["ttl"] for one in self.call("GET", "expiry", key="cart")}
        self.assertAlmostEqual(ttls.pop("milk"), 3600, delta=300)
        self.assertEqual(ttls, {"eggs": None})

        def counted():
            samples = parse_metrics(self.web.ask("/metrics")[2].decode())[0]
            return all(samples.get("cartwheel_%s" % name, {}).get('node="node1"')
                       for name in ("adds_total", "expiring_keys"))
        wait_for(counted, "the count and the expiry in the metrics", SECONDS)

    def test_version(self):
        version = self.ok("ping")["version"]
        wait_for(lambda: self.web.status()["nodes"][0].get("release") == version, "the version")
        self.assertIn('cartwheel_node_info{node="node1",version="%s"} 1\n' % version,
                      self.web.ask("/metrics")[2].decode())

    def test_bad_input(self):
        for key in ("", "k" * 1025):
            self.call("GET", "key", 400, key=key)
        for body in (b"", b"[]", b"\xff", b'{"change": "join"}'):
            self.call("POST", "members", 400, body)
        self.call("POST", "members", 413, b" " * 5000)
        for change, node, more, words in (
                ("lose", "node1", {}, "join, leave or remove"),
                ("remove", "node1", {"accept": "all"}, "data_loss"),
                ("remove", "node1", {"accept": "data_loss"}, "is still running"),
                ("remove", "node1", {"shown": 1}, "figures of a plan"),
                ("remove", "node9", {}, "not a member"), ("leave", "node1", {}, "no member to hand"),
                ("join", "node1", {}, "a member already"), ("join", "", {}, "a name has"),
                ("join", "new", {"weight": 0}, "weight"), ("join", "new", {"zones": ""}, "zones"),
                ("join", "new", {}, "client endpoint"),
                ("join", "new", {"endpoint": self.cluster[0].client_endpoint}, "is not new")):
            self.assertIn(words, self.change("members", 400, change, node, **more)["message"])


class Members(WebCase):
    shape = None

    def progress(self):
        return self.web.status()["progress"] or {}

    def test_a_node_takes_the_place_of_the_one_that_the_page_was_given(self):
        cluster = self.new_cluster(2, n=1, r=1, w=1)
        old, new = cluster.nodes
        new.settings["cluster/join"] = "manual"
        new.launch()
        old.start()
        self.operate(old)
        for key in ("k", *range(32)):  # an empty cluster moves its slots in spite of a pause
            self.call("PUT", "key", 201, b"kept", key=key)
        plan = self.change("plan", 200, "join", "node2", endpoint=new.client_endpoint)
        self.assertEqual((plan["moves"], plan["load"]), (8, {"node1": 8, "node2": 8}))
        self.assertEqual(len(ask(old, SECONDS, op="status")["members"]), 1)
        ask(new, SECONDS, op="background", work="transfers", state="pause")
        self.change("members", 202, "join", "node2", endpoint=new.client_endpoint)
        wait_for(lambda: self.progress().get("left") == 8, "all slots to be due", SECONDS)
        self.assertEqual((self.progress()["total"], self.progress()["seconds_left"]), (8, None))
        ask(new, SECONDS, op="background", work="transfers", state="run")
        cluster.wait_ready()
        wait_for(lambda: not self.progress(), "the end of the join", SECONDS)
        self.assertEqual(self.change("members", 202, "leave", "node1")["load"], {"node2": 16})
        wait_for(lambda: "left" in Ran("--node", old.client_endpoint, "status").out.decode(),
                 "node1 to leave", SECONDS, pause=0.2)
        cluster.stop([old])
        self.assertEqual(self.call("GET", "key", key="k"), b"kept")

    def test_time_left(self):
        """Real moves cannot be held halfway, so the test answers in the place of a node."""
        node = absent_node()
        router = self.enterContext(zmq.Context.instance().socket(zmq.ROUTER))
        router.linger = 0
        router.bind(node.client_endpoint)
        self.web = self.enterContext(Web(node))

        def reaches(moves, rebuilding):
            member = {"name": "node1", "state": "up", "reachable": True, "rebuilding": rebuilding}
            status = {"node": "node1", "version": 100 - moves, "members": [member]}
            while router.poll(20):
                *route, frame = router.recv_multipart()
                request = msgpack.unpackb(frame)
                reply = {"status": status, "plan": {"moves": moves}}.get(request["op"], {})
                router.send_multipart(
                    [*route, msgpack.packb({"status": "ok", "id": request["id"], **reply})])
            return self.progress().get("left") == moves + rebuilding
        wait_for(lambda: reaches(30, 10), "40 slots to be due", SECONDS)
        now = wait_for(lambda: reaches(25, 5) and self.progress(), "the progress", SECONDS)
        self.assertEqual(now["total"], 40)
        self.assertTrue(3 <= now["seconds_left"] <= 3 * (now["seconds"] + 1), now)

    def test_harm_has_to_be_accepted(self):
        cluster = self.new_cluster(2, n=1, r=1, w=1).start()
        self.operate(cluster[0])
        cluster.kill([cluster[1]])
        cluster.wait_down(cluster[1], seconds=SECONDS)
        self.assertIn("does not answer", self.change("plan", 400, "leave", "node2")["message"])
        self.assertEqual(self.change("members", 409, "leave", "node1")["status"], "outage")
        plan = self.change("plan", 200, "remove", "node2", accept="data_loss")
        self.assertEqual((plan["harm"], plan["lost"], len(plan["cautions"])), ("data_loss", 8, 2))
        said = Ran("--node", cluster[0].client_endpoint, "remove", "node2").err
        for sentence in plan["cautions"] + plan["warnings"]:
            self.assertIn(sentence, said)
        for accept in ("none", "outage"):
            self.change("members", 409, "remove", "node2", accept=accept)
        refusal = self.change("members", 409, "remove", "node2", accept="data_loss", shown=plan | {"lost": 7})
        self.assertEqual(refusal["status"], "plan_changed")
        self.assertEqual(len(ask(cluster[0], SECONDS, op="ring")["nodes"]), 2)
        self.change("members", 202, "remove", "node2", accept="data_loss", shown=plan)
        wait_for(lambda: len(ask(cluster[0], SECONDS, op="ring")["nodes"]) == 1, "the removal")


if __name__ == "__main__":
    NO_NETWORK = network.enter()
    harness.main()
