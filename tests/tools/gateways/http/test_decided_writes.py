#!/usr/bin/python3
"""test_decided_writes.py - `If-Match: *` and a DELETE without an ETag are decided, through any gateway."""
import contextlib
import itertools
import json

import harness
from cluster import ClusterCase, ask
from http_gateway import JSON, Gateway

RACES = 12
PATIENT = ("--timeout", "20000")


class Case(ClusterCase):
    def expect(self, code, method, path, body=None, at=0, **headers):
        found, headers, text = self.gateways[at].ask(method, path, body, **headers)
        self.assertEqual(found, code, (method, path, text))
        return headers["ETag"], text


class WithMajority(Case):
    shape = {"number": 3, "durability": "none"}

    def setUp(self):
        super().setUp()
        self.gateways = [self.enterContext(Gateway(node.client_endpoint, arguments=PATIENT)) for node in self.cluster.nodes[:2]]

    def race(self, *requests):
        """Sends one request to each gateway at once, and returns the codes."""
        for line, request in zip(self.lines, requests):
            line.request(*request)
        return [(answer := line.getresponse(), answer.read())[0].status for line in self.lines]

    def connect(self):
        self.lines = [self.enterContext(contextlib.closing(gateway.connect())) for gateway in self.gateways]

    def test_no_logout_is_undone(self):
        self.connect()
        for number, (field, way) in enumerate(itertools.product((None, "user"), ("plain", "if present", "whole", "batch"))):
            for turn in range(RACES):
                key = "session/%d/%d" % (number, turn)
                path = "/keys/" + key + ("?field=" + field if field else "")
                logout = {"plain": ("DELETE", path), "if present": ("DELETE", path, None, {"If-Match": "*"}), "whole": ("DELETE", "/keys/" + key),
                          "batch": ("POST", "/keys", json.dumps([{"op": "delete", "key": key, "field": field}]), JSON)}[way]
                self.expect(201, "PUT", path, "anna")
                named = {"Idempotency-Key": key} if turn % 2 else {}
                stored, deleted = self.race(("PUT", path, "anna, with a cart", {"If-Match": "*", **named}), logout)
                self.assertIn((stored, deleted), itertools.product((204, 412), (200, 204)))
                self.expect(404, "GET", path)

    def test_the_deletes_of_a_batch_do_not_defeat_each_other(self):
        names = ["f%d" % number for number in range(100)]
        calls = [{"op": "put", "key": "cart", "field": name} for name in names]
        self.gateways[0].ask("POST", "/keys", json.dumps(calls), Content_Type="application/json")
        refused = self.refused_conditions()
        text = self.gateways[0].ask("POST", "/keys", json.dumps([{**call, "op": "delete"} for call in calls]), Content_Type="application/json")[2]
        self.assertEqual(json.loads(text), [{"status": "ok"}] * len(names))
        self.assertEqual(self.refused_conditions(), refused)

    def refused_conditions(self):
        return sum(ask(node, op="stats")["errors"].get("changed", 0) for node in self.cluster)

    def test_one_of_two_deletes_finds_the_key(self):
        self.connect()
        for headers, refusal in ({}, 404), ({"If-Match": "*"}, 412):
            for _ in range(RACES):
                self.expect(201, "PUT", "/keys/code", "7f3a")
                self.assertEqual(sorted(self.race(*[("DELETE", "/keys/code", None, headers)] * 2)), [204, refusal])

    def test_a_resend_acts_once_at_any_gateway(self):
        for number, (query, others, earlier) in enumerate(itertools.product(("", "?field=f"), ({}, {"If_Match": "*"}), (0, 2))):
            path = "/keys/order%d%s" % (number, query)
            def send(code, at):
                return self.expect(code, "PUT", path, "first", at, If_Match="*", Idempotency_Key="order 17")[0]
            self.expect(201, "PUT", path, "old")
            for _ in range(earlier):
                self.expect(204, "PUT", path, "older", If_Match="*")
            send(204, 0)
            tag = send(204, 1)
            self.assertEqual(self.expect(200, "GET", path)[1], b"first")
            self.expect(204, "PUT", path, "second", If_Match=tag)
            for at in (1, 0, 1):
                self.assertEqual(self.expect(200, "GET", path)[1], b"second")
                self.expect(204, "PUT", path, "second", **others)
                tag = send(204, at)
            self.expect(204, "PUT", path, "beside", If_Match=tag)  # That client has not seen "second".
            self.assertEqual(sorted(json.loads(self.expect(300, "GET", path)[1])["values"]), ["beside", "second"])
            self.expect(204, "PUT", path, "another body", If_Match="*", Idempotency_Key="order 17")
            self.assertEqual(self.expect(200, "GET", path)[1], b"another body")
            self.expect(204, "DELETE", path)
            send(412, 1)
            self.expect(201, "PUT", path, "new")
            send(204, 1)
            self.assertEqual(self.expect(200, "GET", path)[1], b"new")

    def test_a_live_first_try_is_found_after_any_number_of_revisions(self):
        self.expect(201, "PUT", "/keys/busy?field=other", "old")
        tag = self.expect(201, "PUT", "/keys/busy?field=f", "old")[0]
        self.expect(204, "PUT", "/keys/busy?field=f", "first", If_Match="*", Idempotency_Key="1")
        self.expect(204, "PUT", "/keys/busy?field=f", "beside", If_Match=tag)
        for _ in range(33):
            self.expect(204, "PUT", "/keys/busy?field=other", "new", If_Match="*")
        tag = self.expect(204, "PUT", "/keys/busy?field=f", "first", 1, If_Match="*", Idempotency_Key="1")[0]
        self.expect(204, "PUT", "/keys/busy?field=f", "second", If_Match=tag)
        self.assertEqual(sorted(json.loads(self.expect(300, "GET", "/keys/busy?field=f")[1])["values"]), ["beside", "second"])

    def test_two_tries_at_once_make_one_revision(self):
        self.connect()
        self.expect(201, "PUT", "/keys/twice", "old")
        for turn in range(RACES):
            put = "PUT", "/keys/twice", str(turn), {"If-Match": "*", "Idempotency-Key": str(turn)}
            self.assertEqual(self.race(put, put), [204, 204])
            tag, value = self.expect(200, "GET", "/keys/twice?atomic=1")
            self.expect(204, *put[:3], **put[3])
            self.assertEqual(self.expect(200, "GET", "/keys/twice?atomic=1"), (tag, b"%d" % turn))

    def test_it_leaves_what_a_plain_put_leaves(self):
        """Values, fields, counters and expiry times."""
        steps = {"value": ("PUT", "/keys/%s", "v"), "brief": ("PUT", "/keys/%s?ttl=1000", "v"), "field": ("PUT", "/keys/%s?field=f", "v"),
                 "count": ("POST", "/keys/%s"), "expire": ("PUT", "/ttl/%s?ttl=2000")}
        starts = ("value", "brief", "count", "value count expire", "value field expire", "brief field")
        for number, (start, query) in enumerate(itertools.product(starts, ("", "ttl=3000", "keep_ttl=1", "field=f", "field=f&ttl=1000"))):
            if "field" in query and "field" not in start:
                continue
            states = []
            for headers in {}, {"If_Match": "*"}, {"If_Match": "*", "Idempotency_Key": "1"}:
                key = "same%d-%d" % (number, len(headers))
                for method, path, *body in map(steps.get, start.split()):
                    self.assertLess(self.gateways[0].ask(method, path % key, *body)[0], 300)
                self.expect(204, "PUT", "/keys/%s?%s" % (key, query), "", **headers)
                ttls = [json.loads(self.gateways[0].ask("GET", "/ttl/" + key + more)[2]).get("ttl") for more in ("", "?field=f")]
                states.append((self.gateways[0].json("GET", "/keys/%s?fields=1" % key), [ttl and round(ttl, -3) for ttl in ttls]))
            self.assertEqual(states[1:], states[:1] * 2, (start, query))

    def test_its_etag_covers_no_other_field_and_stays_short(self):
        for field in "ab":
            self.expect(201, "PUT", "/keys/bag?field=" + field, "old")
        self.expect(200, "POST", "/keys/bag?field=n&amount=5")
        self.expect(412, "PUT", "/keys/bag?field=none", "new", If_Match="*")
        self.expect(404, "DELETE", "/keys/bag?field=none")
        tag = self.expect(204, "PUT", "/keys/bag?field=a", "new", If_Match="*")[0]
        self.expect(204, "DELETE", "/keys/bag?field=n", If_Match=tag)
        self.assertEqual(self.expect(200, "GET", "/keys/bag?field=n")[1], b"5")
        for field, code in ("a", 200), ("b", 300):
            self.expect(204, "PUT", "/keys/bag?field=" + field, "newer", If_Match=tag)
            self.expect(code, "GET", "/keys/bag?field=" + field)
        self.expect(201, "PUT", "/keys/page", "0")
        sizes = [len(self.expect(204, "PUT", "/keys/page", str(turn), If_Match="*")[0]) for turn in range(40)]
        self.assertLess(sizes[-1], sizes[1] + 50)


class WithoutMajority(Case):
    def test_only_the_condition_is_refused(self):
        cluster = self.new_cluster(3, durability="none").start()
        self.gateways = [self.enterContext(Gateway(cluster[0].client_endpoint, arguments=("--r", "1", "--w", "1", "--timeout", "2000")))]
        for key in "frozen", "dead", "batch":
            self.expect(201, "PUT", "/keys/%s?w=3&timeout=20000" % key, "anna")
        for node in cluster.nodes[1:]:
            node.pause()
        try:
            self.expect(204, "DELETE", "/keys/frozen")  # The node does not know yet that it is alone.
        finally:
            cluster.kill(cluster.nodes[1:])
        cluster.wait_ready()
        for method, body in ("PUT", "ben"), ("DELETE", None):
            said = self.expect(503, method, "/keys/dead", body, If_Match="*")[1]
            self.assertTrue(b"majority" in said and b"decided" not in said, said)
        self.assertEqual(self.expect(200, "GET", "/keys/dead")[1], b"anna")
        self.expect(204, "DELETE", "/keys/dead")
        self.assertEqual(self.gateways[0].json("POST", "/keys", [{"op": "delete", "key": "batch"}]), [{"status": "ok"}])
        for key in "frozen", "dead", "batch":
            self.expect(404, "GET", "/keys/" + key)

    def test_a_batch_deletes_without_a_majority(self):
        cluster = self.new_cluster(3, durability="none").start()
        self.gateways = [self.enterContext(Gateway(cluster[0].client_endpoint, arguments=("--r", "1", "--w", "1", "--timeout", timeout)))
                         for timeout in ("2000", "600000")]
        keys = {state: ["%s%d" % (state, number) for number in range(20)] for state in ("frozen", "dead")}

        def delete(state, at):
            results = self.gateways[at].json("POST", "/keys", [{"op": "delete", "key": key} for key in keys[state]])
            self.assertEqual(results, [{"status": "ok"}] * len(keys[state]))
        for key in keys["frozen"] + keys["dead"]:
            self.expect(201, "PUT", "/keys/%s?w=3&timeout=20000" % key, "anna")
        for node in cluster.nodes[1:]:
            node.pause()
        try:
            delete("frozen", 0)
        finally:
            cluster.kill(cluster.nodes[1:])
        cluster.wait_ready()
        delete("dead", 1)  # It does not wait for its time-out.
        for key in keys["frozen"] + keys["dead"]:
            self.expect(404, "GET", "/keys/" + key)

    def test_a_strict_delete_waits_for_the_clusters_w(self):
        cluster = self.new_cluster(3, durability="none", w=3).start()
        self.gateways = [self.enterContext(Gateway(cluster[0].client_endpoint, arguments=("--strict", *PATIENT)))]
        for key in "all", "two":
            self.expect(201, "PUT", "/keys/" + key, "anna")
        self.expect(204, "DELETE", "/keys/all")
        cluster.kill(cluster.nodes[2:])
        cluster.wait_ready()
        self.assertEqual(self.gateways[0].json("DELETE", "/keys/two?timeout=1000", code=504)["status"], "unknown")


if __name__ == "__main__":
    harness.main()
