#!/usr/bin/python3
# tier: short
# sanitized: yes
"""test_http.py - `cartwheel http` as programs in any language meet it.

docs/develop/http.md and tools/gateways/http/openapi.json are what it is held to. All answers are noted, and the last test
compares them with the OpenAPI document, both ways. A node that answers as it is told (fakes.py) brings
up what a cluster in good health never says.

Environment: CARTWHEEL names the node's program; CARTWHEEL_BUILD the folder that holds `cartwheel` (that
of the node); CARTWHEEL_SOURCE that of docs/develop/http.md.
"""
import collections
import contextlib
import email
import json
import os
import signal
import socket
import subprocess
import tempfile
import threading

import harness
from cluster import Cluster, ClusterCase
from commands import USAGE, Ran
from fakes import FakeNode, pack, proper
from harness import address, wait_for
from http_gateway import JSON, SECONDS, Gateway, quoted, seen, template, text
from pages import blocks, pattern
from sources import SOURCE

TOKEN = "0123456789abcdef-a.b"
METHODS = {"/keys/{key}": ("get", "head", "put", "delete", "post", "patch"), "/ttl/{key}": ("get", "put", "delete"),
           "/top/{key}": ("get",), "/rank/{key}": ("get",), "/keys": ("get", "post"), "/watch": ("get",), "/ping": ("get", "head", "options"),
           "/ready": ("get", "head", "options"), "/openapi.json": ("get",)}
# An answer that takes a server with hundreds of MB of values under way.
RARE = {("/keys", "post", 503)}
RARE |= {("/watch", "get", code) for code in (200, 503)}  # test_follow.py gets these.
RARE |= {("/ready", method, code) for method in METHODS["/ready"] for code in (500, 504)}  # as /ping, if the nodes refuse the token


class Told(FakeNode):
    """Answers in a thread of its own; the test changes `script` as it goes."""

    background = ("ping", "ring", "status")  # A gateway sends them by itself.

    def __init__(self):
        super().__init__(["ok"])
        self.context = b"c"
        self.ends = False
        self.thread = threading.Thread(target=self.work)
        self.thread.start()

    def work(self):
        while not self.ends:
            if self.socket.poll(20):
                self.serve()
        self.close()

    def replies(self, step, request):
        if step == "ok" and request["op"] in ("get", "put"):
            return [pack({**proper(request), "context": self.context})]
        return super().replies(step, request)

    def end(self):
        self.ends = True
        self.thread.join()


class Http(ClusterCase):
    """In the order of their names, as unittest runs them: the last ones take a node away, and compare what was seen."""

    @classmethod
    def setUpClass(cls):
        cls.cluster = Cluster(3)
        cls.stack = contextlib.ExitStack()
        nodes = [node.client_endpoint for node in cls.cluster.nodes]
        cls.http = cls.stack.enter_context(Gateway(*nodes, arguments=("--timeout", "10000")))

    @classmethod
    def tearDownClass(cls):
        cls.stack.close()
        super().tearDownClass()

    def tearDown(self):
        pass  # a test kills a node

    def expect(self, code, method, path, body=None, **headers):
        found, headers, text = self.http.ask(method, path, body, **headers)
        self.assertEqual(found, code, (method, path, text[:500]))
        return headers, text

    def test_any_bytes(self):
        for key in (b"plain", b"a/b c+d?e#f%41", b"\x00\xff\n", "müller".encode(), b"x" * 1024):
            for value in (bytes(range(256)) * 20, b""):
                self.assertIn(self.http.ask("PUT", quoted(key), value)[0], (201, 204))
                self.assertEqual(self.client.op("get", key=key)["values"], [value])
                headers, found = self.expect(200, "GET", quoted(key))
                self.assertEqual((found, headers["Content-Type"]), (value, "application/octet-stream"))
                self.assertEqual(self.expect(200, "HEAD", quoted(key))[0]["Content-Length"], str(len(value)))
            self.expect(204, "DELETE", quoted(key))
            self.expect(404, "GET", quoted(key))
            self.expect(404, "HEAD", quoted(key))
            self.expect(404, "DELETE", quoted(key))
        self.expect(201, "PUT", "/keys/a/b", "as it is")
        self.assertEqual(self.client.op("get", key=b"a/b")["values"], [b"as it is"])

    def test_conditions(self):
        path = "/keys/conditions"
        self.expect(412, "PUT", path, "x", If_Match="*")
        first = self.expect(201, "PUT", path, "milk", If_None_Match="*")[0]["ETag"]
        self.expect(412, "PUT", path, "bread", If_None_Match="*")
        headers, _ = self.expect(200, "GET", path)
        self.assertEqual(headers["ETag"], first)
        self.expect(304, "GET", path, If_None_Match='"other", ' + first)
        second = self.expect(204, "PUT", path, "milk, bread", If_Match=first)[0]["ETag"]
        self.expect(200, "GET", path, If_None_Match=first)
        self.expect(204, "PUT", path, "milk, tea", If_Match="W/" + first)  # whoever has read before the second one
        headers, body = self.expect(300, "GET", path)
        self.assertEqual(sorted(json.loads(body)["values"]), ["milk, bread", "milk, tea"])
        self.expect(300, "HEAD", path)
        self.expect(304, "HEAD", path, If_None_Match=headers["ETag"])
        parts, body = self.expect(300, "GET", path, Accept="multipart/mixed")
        self.assertNotEqual(parts["ETag"], headers["ETag"])
        message = email.message_from_bytes(b"Content-Type: %s\r\n\r\n%s" % (parts["Content-Type"].encode(), body))
        self.assertEqual(sorted(part.get_payload(decode=True) for part in message.get_payload()), [b"milk, bread", b"milk, tea"])
        self.expect(204, "DELETE", path, If_Match=second)
        self.assertEqual(self.expect(200, "GET", path)[1], b"milk, tea")
        self.expect(200, "GET", path, If_None_Match=headers["ETag"])  # the context is the same, what is there is not
        self.expect(204, "PUT", path, "all", If_Match=parts["ETag"])
        self.assertEqual(self.expect(200, "GET", path)[1], b"all")
        for tag in ('"x"', "x", '"%s"' % ("a" * 40), '"%s.0123456789abcdef"' % ("!" * 8)):
            self.expect(412, "PUT", path, "x", If_Match=tag)
        self.expect(412, "PUT", "/keys/another", "x", If_Match=first)
        self.expect(412, "DELETE", "/keys/another", If_Match="*")
        self.expect(400, "PUT", path, "x", If_None_Match=first)

    def test_as_a_proxy(self):
        with contextlib.closing(self.http.connect()) as line:
            line.request("GET", self.http.url + "/ping")
            self.assertEqual(line.getresponse().status, 200)

    def test_health_checks(self):
        for method in ("GET", "HEAD", "OPTIONS"):
            self.expect(200, method, "/ping")
            self.expect(200, method, "/ready")
            with contextlib.closing(self.http.connect()) as line:
                line.send(b"%s /ping HTTP/1.0\r\n\r\n" % method.encode())
                self.assertIn(b" 200 ", line.sock.makefile("rb").readline())

    def test_sent_again(self):
        path = "/keys/again"
        tag = self.expect(201, "PUT", path, "0")[0]["ETag"]
        for _ in range(2):
            self.expect(204, "PUT", path, "1", If_Match=tag, Idempotency_Key="order 7")
        self.assertEqual(self.expect(200, "GET", path)[1], b"1")

    def test_listing(self):
        names = ["list/%d" % number for number in range(25)] + ["list/\u00fc"]
        for name in names:
            self.expect(201, "PUT", quoted(name), "")
        self.expect(201, "PUT", quoted(b"list/\xff"), "")
        found, after, pages = [], None, 0
        while pages == 0 or after:
            page = self.http.json("GET", "/keys?prefix=list%2F&limit=7" + ("&after=" + after if after else ""))
            self.assertLessEqual(len(page["keys"]), 7)
            found, after, pages = found + page["keys"], page["next"], pages + 1
        self.assertEqual(sorted(map(str, found)), sorted(map(str, [*names, text(b"list/\xff")])))
        whole = {"keys": [text(b"list/\xff")], "next": None}  # on a busy machine, a page may end by its time
        harness.wait_for(lambda: self.http.json("GET", "/keys?prefix=list/%FF") == whole, "one page with the key", 60)
        for wrong in ("after=x", "after=AAAA", "limit=0", "limit=x", "prefix=%2"):
            self.expect(400, "GET", "/keys?" + wrong)

    def test_many(self):
        answers = self.http.json("POST", "/keys", [
            *({"op": "put", "key": "many/%d" % number, "value": text(bytes([number]))} for number in range(200)),
            {"op": "get", "key": "many/none"}, {"op": "delete", "key": "many/none"}, {"op": "put", "key": "many/none"}, {"op": "x"}, 7,
            {"op": "put", "key": "", "value": ""}, {"op": "put", "key": "k", "value": "v", "etag": "x"}])
        self.assertEqual([answer["status"] for answer in answers], 200 * ["ok"] + 2 * ["not_found"] + 5 * ["bad_request"])
        answers = self.http.json("POST", "/keys", [{"op": "get", "key": "many/%d" % number} for number in (65, 200, 199)])
        self.assertEqual([answer.get("values") for answer in answers], [["A"], None, [text(b"\xc7")]])
        self.http.json("POST", "/keys", [{"op": "put", "key": "many/65", "value": "new", "etag": answers[0]["etag"]},
                                         {"op": "put", "key": "many/199", "value": "new"}, {"op": "delete", "key": "many/0"}])
        self.assertEqual(self.expect(200, "GET", "/keys/many%2F65")[1], b"new")
        self.assertEqual(self.expect(200, "GET", "/keys/many%2F199")[1], b"new")
        self.expect(404, "GET", "/keys/many%2F0")
        self.expect(415, "POST", "/keys", "[]")
        for wrong in ("", "[]", "{}", "[", json.dumps([{}] * 10001)):
            self.expect(400, "POST", "/keys", wrong, **{"Content-Type": "application/json"})

    def test_many_with_fields(self):
        def post(*calls):
            return self.http.json("POST", "/keys", [{"key": "bag", **call} for call in calls])
        post({"op": "put", "field": "milk", "value": "1"}, {"op": "put", "field": text(b"\xff")},
             {"op": "put", "value": "own"})
        post({"op": "put", "field": "milk", "value": "2"})
        self.expect(200, "POST", "/keys/bag?field=visits&amount=3")
        milk, visits, whole = post({"op": "get", "field": "milk"}, {"op": "get", "field": "visits"},
                                   {"op": "get", "fields": True})
        self.assertEqual((milk["values"], visits["count"], whole["values"]), (["2"], 3, ["own"]))
        self.assertEqual(whole["fields"], [
            {"name": "milk", "values": ["2"]}, {"name": "visits", "values": [], "count": 3},
            {"name": text(b"\xff"), "values": [""]}])
        self.expect(304, "GET", "/keys/bag?fields=1", If_None_Match=whole["etag"])
        post({"op": "delete", "field": "milk", "etag": whole["etag"]},
             {"op": "delete", "field": "visits"})
        wrong = [{"op": "delete", "field": name} for name in ("", 7, "f" * 256)]
        wrong += [{"op": "put", "value": "", "ttl": ttl} for ttl in (0, "1", 1.5, 2 ** 32 + 1)]
        wrong += [{"op": "get", "ttl": 1}, {"op": "get", "fields": "milk"},
                  {"op": "get", "fields": True, "field": "milk"}, {"op": "delete", "fields": True}]
        self.assertEqual({answer["status"] for answer in post(*wrong)}, {"bad_request"})
        self.assertEqual(post({"op": "get", "fields": True})[0]["fields"], whole["fields"][2:])
        post({"op": "delete"})
        self.expect(404, "GET", "/keys/bag?fields=1")
        self.assertEqual(post({"op": "put", "value": "brief", "ttl": 1})[0]["status"], "ok")
        harness.wait_for(lambda: post({"op": "get"})[0]["status"] == "not_found", "its end")

    def test_refusals(self):
        for path, method in ((path, method.upper()) for path, methods in METHODS.items() for method in methods):
            path = path.replace("{key}", "k")
            self.expect(421, method, path, Host="rebound.example:80")
            self.expect(403, method, path, Origin="http://evil.example")
            self.expect(403, method, path, Origin="null")
            self.expect(403, method, path, Sec_Fetch_Site="cross-site")
            self.expect(400 if path.startswith(("/keys", "/ttl", "/top", "/rank", "/watch")) else 200, method, path + "?unknown=1")
            self.expect(400, method, path, Content_MD5="AAAA")
        self.expect(404, "GET", "/keys/own", Origin=self.http.url, Sec_Fetch_Site="same-origin", Host=self.http.url[7:])
        for method in METHODS["/keys/{key}"]:
            self.expect(414, method.upper(), "/keys/" + "k" * 1025)
            for wrong in ("", "a%2", "a%zz", "k?r=0", "k?w=8", "k?timeout=x", "k?strict=2"):
                self.expect(400, method.upper(), "/keys/" + wrong)
        for method in METHODS["/ttl/{key}"]:
            self.expect(414, method.upper(), "/ttl/" + "k" * 1025)
        self.assertEqual(self.http.ask("TRACE", "/keys/k")[1]["Allow"], "GET, HEAD, DELETE, PUT, POST, PATCH")
        self.assertEqual(json.loads(self.http.ask("GET", "/nothing")[2])["status"], "no_such_path")
        for path, method, size in (("/keys/k", "PUT", (1 << 20) + 1), ("/keys/k", "PUT", 1 << 40), ("/keys", "POST", 1 << 26)):
            with contextlib.closing(self.http.connect()) as line:
                line.putrequest(method, path)
                line.putheader("Content-Length", str(size))
                line.endheaders(bytes(size) if size < 1 << 21 else None)
                answer = line.getresponse()
                seen[template(path), method.lower()].add(answer.status)
                self.assertEqual(answer.status, 413, answer.read())
        self.assertEqual(self.http.json("GET", "/ping")["status"], "ok")

    def test_token(self):
        ran = Ran("http", "--listen", "192.0.2.1:7190")
        self.assertEqual(ran.status, USAGE)
        self.assertIn("token", ran.err)
        with tempfile.TemporaryDirectory() as folder:
            path = os.path.join(folder, "token")
            for content, mode in (("short", 0o600), ("", 0o600), (TOKEN, 0o644)):
                with open(path, "w", encoding="ascii") as file:
                    file.write(content)
                os.chmod(path, mode)
                self.assertEqual(Ran("http", "--token", path).status, USAGE, content)
            os.chmod(path, 0o600)
            endpoint = self.cluster[0].client_endpoint
            for options in ({"arguments": ("--token", path)}, {"env": {"CARTWHEEL_HTTP_TOKEN": TOKEN}}):
                with Gateway(endpoint, **options) as guarded:
                    for where, method in ((path, method.upper()) for path, methods in METHODS.items() for method in methods):
                        where = where.replace("{key}", "k")
                        for wrong in ({}, {"Authorization": "Bearer " + TOKEN[:-1]}, {"Authorization": TOKEN}):
                            self.assertEqual(guarded.ask(method, where, **wrong)[0], 401)
                    self.assertEqual(guarded.ask("GET", "/keys/k", Authorization="Bearer " + TOKEN, Host="any.example")[0], 404)

    def test_ranks(self):
        self.assertEqual(self.http.json("GET", "/top/books"), {"top": []})
        self.http.json("PATCH", "/keys/books", [{"op": "add", "field": "book %d" % number, "amount": number} for number in range(1, 12)])
        self.expect(201, "PUT", "/keys/books?field=%FFz%FF", "7.5")
        self.assertEqual([one["score"] for one in self.http.json("GET", "/top/books")["top"]], [11, 10, 9, 8, 7.5, 7, 6, 5, 4, 3])
        self.assertEqual(self.http.json("GET", "/top/books?limit=5")["top"][3:],
                         [{"name": "book 8", "score": 8}, {"name": {"base64": "/w=="}, "score": 7.5}])
        self.assertEqual([self.http.json("GET", "/rank/books?name=" + name) for name in ("book+11", "%FF")], [{"rank": 0}, {"rank": 4}])
        for code, path in (404, "/rank/books?name=none"), (400, "/rank/books"), (414, "/top/" + "k" * 1025), (414, "/rank/" + "k" * 1025):
            self.expect(code, "GET", path)

    def test_counts(self):
        self.assertEqual([self.http.json("POST", "/keys/sold" + more)["count"] for more in ("", "?amount=41", "?amount=-2")], [1, 42, 40])
        self.assertEqual(self.expect(200, "GET", "/keys/sold")[1], b"40")
        for wrong in ("1.5", "x", "9007199254740993"):
            self.expect(400, "POST", "/keys/sold?amount=" + wrong)

    def test_the_end_of_a_key(self):
        def ends(key="visit"):
            return self.http.json("GET", "/ttl/" + key)["ends"]
        for method, query in (("GET", ""), ("PUT", "?ttl=9"), ("DELETE", "")):
            self.expect(404, method, "/ttl/visit" + query)
        self.expect(201, "PUT", "/keys/visit?ttl=900", "a")
        tag = self.expect(200, "GET", "/keys/visit?times=1")[0]["ETag"]
        self.expect(304, "GET", "/keys/visit?times=1", If_None_Match=tag)
        self.expect(400, "PUT", "/ttl/visit")
        self.expect(204, "PUT", "/ttl/visit?ttl=9000")
        self.assertAlmostEqual(self.http.json("GET", "/ttl/visit")["ttl"], 9000, delta=300)
        end = self.http.json("GET", "/keys/visit?times=1", If_None_Match=tag)["times"][0]["ends"]
        self.expect(400, "PUT", "/keys/visit?keep_ttl=1&ttl=5", "b")
        self.expect(204, "PUT", "/keys/visit?keep_ttl=1", "b")
        self.http.json("POST", "/keys", [{"op": "put", "key": "visit", "value": "c", "keep_ttl": True}])
        self.expect(204, "PUT", "/keys/visit?keep_ttl=1", "d", If_Match=tag)
        self.assertEqual(ends(), end)
        self.expect(300, "GET", "/keys/visit")
        self.assertEqual(self.expect(200, "GET", "/keys/visit?newest=1")[1], b"d")
        got, = self.http.json("POST", "/keys", [{"op": "get", "key": "visit", "newest": True, "times": True}])
        self.assertEqual((got["values"], got["ends"]), (["d"], end))
        self.expect(204, "DELETE", "/ttl/visit")
        self.assertIsNone(ends())
        self.http.json("POST", "/keys/hour?ttl=1")
        wait_for(lambda: self.http.ask("GET", "/keys/hour")[0] == 404, "the end of the count")
        added = self.http.json("POST", "/keys", [{"op": "add", "key": "hour", "amount": 2, "ttl": 900}] * 70)
        self.assertTrue(all(one["count"] for one in added) and ends("hour"))
        self.assertEqual(self.expect(200, "GET", "/keys/hour")[1], b"140")

    def test_several_changes(self):
        path, tea = "/keys/trolley", {"op": "put", "field": "tea", "value": "1"}
        adds = [{"op": "add", "field": "z", "amount": -4}, {"op": "add", "field": "n"}]
        self.assertEqual(self.http.json("PATCH", path + "?ttl=900", [tea, *adds]), {"counts": [-4, 1]})
        self.assertIn(b"only fields", self.expect(404, "GET", path)[1])
        self.assertTrue(self.http.json("GET", "/ttl/trolley?field=tea")["ttl"])
        tag = self.expect(200, "PATCH", path, json.dumps([{**tea, "value": "2"}]), **JSON)[0]["ETag"]
        self.http.json("PATCH", path + "?persist=1", [{**tea, "value": "3"}, {"op": "delete", "field": "z"}], If_Match=tag)
        self.assertIsNone(self.http.json("GET", "/ttl/trolley")["ttl"])
        for wrong in (tea, 1, {"op": "get"}, {"op": "put"}, {"op": "add", "ttl": 5}, {"op": "delete", "feild": "n"}):
            self.assertIn("changes", self.http.json("PATCH", path, [tea, wrong], 400)["message"])
        self.http.json("PATCH", path, [tea], 400, If_Match="*")
        self.http.json("PATCH", path, tea, 400)
        self.expect(415, "PATCH", path, json.dumps([tea]))
        self.assertEqual(self.http.json("GET", path + "?fields=1")["fields"],
                         [{"name": "n", "values": [], "count": 1}, {"name": "tea", "values": ["3"]}])

    def test_fields(self):
        path = "/keys/basket"
        self.expect(404, "GET", path + "?fields=1")
        self.expect(201, "PUT", path + "?field=milk", "1")
        self.expect(204, "PUT", path + "?field=milk", "2")
        tag = self.expect(200, "GET", path + "?fields=1")[0]["ETag"]
        self.expect(204, "PUT", path + "?field=%FF", b"\xfe", If_Match=tag)
        self.expect(201, "PUT", path, "mine")
        self.assertEqual(self.http.json("POST", path + "?field=visits&amount=3"), {"count": 3})
        self.assertEqual((self.expect(200, "GET", path)[1], self.expect(200, "GET", path + "?field=milk")[1]), (b"mine", b"2"))
        self.assertEqual(self.http.json("GET", path + "?fields=1"), {"values": ["mine"], "fields": [
            {"name": "milk", "values": ["2"]}, {"name": "visits", "values": [], "count": 3}, {"name": text(b"\xff"), "values": [text(b"\xfe")]}]})
        headers, _ = self.expect(200, "GET", path + "?fields=1", If_None_Match=tag)
        self.expect(304, "GET", path + "?fields=1", If_None_Match=headers["ETag"])
        self.expect(200, "HEAD", path + "?fields=1")
        self.expect(204, "DELETE", path + "?field=milk", If_Match=headers["ETag"])
        self.expect(404, "DELETE", path + "?field=milk")
        for wrong in ("field=", "field", "field=" + "x" * 256, "field=%2", "fields=2", "fields=1&field=milk"):
            self.expect(400, "GET", path + "?" + wrong)
        self.expect(400, "DELETE", path + "?field=")
        self.expect(204, "DELETE", path)
        self.expect(404, "GET", path + "?fields=1")

    def test_what_the_store_may_say(self):
        """Each status has a code, and an advice."""
        codes = {"unavailable": 503, "overloaded": 503, "internal": 500, "forbidden": 403, "timeout": 504}
        more = {"too_many_siblings": 409, "read_only": 507, "unknown": 504, "too_large": 413, "bad_context": 412}
        node = Told()
        self.addCleanup(node.end)
        node.script = ["unavailable"]
        with Gateway(node.endpoint) as told:
            self.assertEqual([told.ask(method, "/ready")[0] for method in ("GET", "HEAD", "OPTIONS")], [503] * 3)
            for status, code in codes.items():
                node.script = [status]
                for method, path in (("GET", "/keys/k"), ("HEAD", "/keys/k"), ("GET", "/keys?after=AAAAAQAAAAA"), ("GET", "/ping"),
                                     ("HEAD", "/ping"), ("OPTIONS", "/ping"), ("GET", "/ttl/k"), ("GET", "/top/k"), ("GET", "/rank/k?name=n")):
                    self.assertEqual(told.ask(method, path)[0], code, (method, path, status))
            tag = '"Yw.0123456789abcdef"'  # of the context "c"
            for status, code in {**codes, **more}.items():
                node.script = [status]
                for method in ("PUT",) if status in ("too_many_siblings", "too_large") else ("PUT", "DELETE"):
                    found = told.ask(method, "/keys/k", If_Match=tag)
                    self.assertEqual((found[0], json.loads(found[2])["status"]), (code, status))
                told.json("PATCH", "/keys/k", [{"op": "delete"}], code, If_Match=tag)
            for status, code in {**codes, "read_only": 507}.items():
                node.script = [status]
                self.assertEqual(told.ask("POST", "/keys/k?timeout=100")[0], code, status)
                told.json("PUT", "/ttl/k?ttl=1", code=code)
                told.json("DELETE", "/ttl/k", code=code)
            node.script = [{"status": "unavailable", "message": "any words", "reason": "ask_another"}]
            for method, path, body in ("GET", "/keys/k", None), ("GET", "/ping", None), ("PATCH", "/keys/k", [{"op": "delete"}]):
                self.assertEqual(told.json(method, path, body, 503)["reason"], "ask_another", (method, path))
            node.script = ["silent"]
            self.assertEqual(told.ask("GET", "/keys/k?timeout=100")[0], 504)
            found = told.ask("PUT", "/keys/k?timeout=100", "v", If_Match=tag)
            self.assertEqual((found[0], json.loads(found[2])["status"]), (504, "unknown"))
            node.script = ["unavailable", "unavailable", "ok"]  # a write is not refused because a read is
            self.assertEqual(told.ask("PUT", "/keys/k", "v")[0], 204)
            self.assertNotIn("context", node.requests[-1])
            node.script = ["bad_request", "bad_request", "ok"]  # a refused read is not repeated without its fields
            self.assertEqual(told.ask("DELETE", "/keys/k")[0], 400)
            self.large_context(node, told)

    def large_context(self, node, told):
        """One that no header has room for is named by its hash."""
        for size in (2048, 50000):
            node.context = os.urandom(size)
            tag = told.ask("GET", "/keys/k")[1]["ETag"]
            self.assertEqual(len(tag) < 50, size > 2048)
            self.assertEqual(told.ask("PUT", "/keys/k", "v", If_Match=tag)[0], 204)
            self.assertEqual(node.requests[-1]["context"], node.context)
        self.assertEqual(told.ask("DELETE", "/keys/k", If_Match=tag)[0], 204)
        node.context = node.context[1:]
        self.assertEqual(told.ask("PUT", "/keys/k", "v", If_Match=tag)[0], 412)

    def test_the_page(self):
        """Each example of docs/develop/http.md does what it says."""
        steps = list(blocks("docs/develop/http.md"))
        self.assertGreater(len(steps), 5)
        with tempfile.TemporaryDirectory() as folder:
            for commands, wanted in steps:
                done = subprocess.run(["bash", "-euc", commands.replace("http://127.0.0.1:7190", self.http.url)], cwd=folder, text=True,
                                      capture_output=True, timeout=60)
                self.assertEqual(done.returncode, 0, (commands, done))
                lines = iter(done.stdout.splitlines())
                for line in wanted:
                    self.assertTrue(any(harness.re.search(pattern(line), one) for one in lines), (line, commands, done.stdout))

    def test_w_a_node_hangs(self):
        """Its connections stay, and clients wait a moment."""
        self.expect(201, "PUT", "/keys/hangs", "before")
        self.cluster[0].pause()
        try:
            for turn in range(50):
                self.expect(204, "PUT", "/keys/hangs", "%d" % turn)
        finally:
            self.cluster[0].resume()
        self.assertEqual(self.expect(200, "GET", "/keys/hangs")[1], b"49")

    def test_x_a_node_dies(self):
        """No client sees it, with many at once."""
        def work(number):
            with contextlib.closing(self.http.connect()) as line:
                for turn in range(60):
                    line.request("PUT", "/keys/busy/%d" % number, "%d" % turn)
                    answer = line.getresponse()
                    codes[answer.status, answer.read()] += 1
                    if turn == 20:
                        ready.wait(SECONDS)
                line.request("GET", "/keys/busy/%d" % number)
                last.append(line.getresponse().read())
        codes, last, ready = collections.Counter(), [], threading.Barrier(9)
        threads = [threading.Thread(target=work, args=(number,)) for number in range(8)]
        for thread in threads:
            thread.start()
        ready.wait(SECONDS)
        self.cluster[0].kill()
        for thread in threads:
            thread.join()
        self.assertEqual(codes, {(201, b""): 8, (204, b""): 8 * 59})
        self.assertEqual(last, 8 * [b"59"])

    def test_y_it_finishes_what_has_begun(self):
        with Gateway(self.cluster[1].client_endpoint) as other, contextlib.closing(other.connect()) as line:
            line.putrequest("PUT", "/keys/slow")
            line.putheader("Content-Length", "4")
            line.endheaders(b"sl")
            wait_for(lambda: other.ask("GET", "/ping")[0] == 200, "an answer")
            other.process.send_signal(signal.SIGTERM)

            def closed():
                with contextlib.closing(socket.socket()) as probe:
                    return probe.connect_ex((address(), other.port)) != 0
            wait_for(closed, "no new connections")
            line.send(b"ow")
            answer = line.getresponse()
            self.assertEqual((answer.status, answer.headers["Connection"]), (201, "close"))
            other.process.wait(SECONDS)
        self.assertEqual(self.expect(200, "GET", "/keys/slow")[1], b"slow")

    def test_z_the_document_is_what_is_served(self):
        document = self.http.json("GET", "/openapi.json")
        with open(os.path.join(SOURCE, "tools/gateways/http/openapi.json"), encoding="utf-8") as file:
            self.assertEqual(json.load(file), document)
        paths = document["paths"]
        self.assertEqual({path: tuple(name for name in paths[path] if name != "parameters") for path in paths}, METHODS)
        for path, methods in METHODS.items():
            for method in methods:
                told = {int(code) for code in paths[path][method]["responses"]}
                found = seen[path, method] | {code for code in told if (path, method, code) in RARE}
                self.assertEqual(found, told, (path, method))


if __name__ == "__main__":
    harness.main()
