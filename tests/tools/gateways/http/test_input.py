#!/usr/bin/python3
# sanitized: yes
"""test_input.py - `cartwheel http` does what a request says, or refuses it by name.

That includes a write that is sent again, and one with the ETag of the write before it.

Environment as for test_http.py.
"""
import base64
import contextlib
import hashlib
import json
import re
import resource

import harness
from fakes import pack, proper
from http_gateway import JSON, Gateway
from test_http import TOKEN, Told


class GatewayCase(harness.Case):
    options = {"engine": "memory", "partitions": 4}

    def setUp(self):
        super().setUp()
        self.http = self.serve()

    def serve(self):
        return self.enterContext(Gateway(self.node.client_endpoint, arguments=("--timeout", "25000")))

    def expect(self, code, method, path, body=None, **headers):
        """The answer's ETag and body."""
        found, headers, text = self.http.ask(method, path, body, **headers)
        self.assertEqual(found, code, (method, path, text[:500]))
        self.assertLess(len(headers.as_bytes()), 3500)
        return headers["ETag"], text


class Input(GatewayCase):
    def setUp(self):
        super().setUp()
        self.http.ask("PUT", "/keys/k?field=eggs", "6")
        self.before = self.expect(200, "GET", "/keys/k?fields=1")

    def tearDown(self):
        self.assertEqual(self.expect(200, "GET", "/keys/k?fields=1"), self.before)

    def refused(self, name, method, path, body=None, **headers):
        message = json.loads(self.expect(400, method, path, body, **headers)[1])["message"]
        self.assertIn(name, message, (method, path))
        return message

    def test_parameters(self):
        for method, queries in {
                "DELETE": ("fields=milk", "fields=0", "feild=milk", "Field=milk", "ttl=60", "milk",
                           "field=eggs&field=milk", "field", "field=", "strict", "feild=", "t=1", "key=other"),
                "PUT": ("tll=60", "amount=5", "fields=1", "nx", "_method=GET", "ttl=", "ttl=1&ttl=2", "ttl=1%00",
                        "ttl=%201%20", "ttl=0x10", "field=%2"),
                "POST": ("amuont=5", "amount=--1", "amount=1&amount=2",
                         "amount=99999999999999999999", "fields=1"),
                "GET": ("feild=milk", "ttl=60", "fields", "fields=true", "prefix=k")}.items():
            for query in queries:
                self.refused(re.match(r"\w+", query)[0], method, "/keys/k?" + query)
        self.refused('""', "DELETE", "/keys/k?=milk")
        self.refused("percent-encoding", "DELETE", "/keys/k?%=milk")
        self.refused(r"\xff\x1b", "DELETE", "/keys/k?%FF%1B" + "x" * 5000)
        for query in ("prefx=k", "r=1", "prefix=a&prefix=b"):
            self.refused(re.match(r"\w+", query)[0], "GET", "/keys?" + query)
        self.refused("ttl", "POST", "/keys?ttl=1", '[{"op": "delete", "key": "k"}]', **JSON)

    def test_harmless_parts(self):
        self.expect(201, "PUT", "/keys/h?_=1&w=&r&note=&fields=0", "v", Content_Encoding="UTF-8", If_Modified_Since="0", Idempotency_Key="")
        for query in ("_=123", "t=5&nocache", "0.731", "r=1&r=1", "fields=&quorum="):
            self.assertEqual(self.expect(200, "GET", "/keys/h?" + query)[1], b"v")
        self.assertEqual(self.http.json("GET", "/keys?prefix=h&limit=&after=&w=1&timeout=9000")["keys"], ["h"])
        for call in ({"op": "put", "value": "w", "fields": False}, {"op": "get", "value": "w", "etag": ""}, {"op": "delete", "value": ""}):
            self.assertEqual(self.http.json("POST", "/keys?timeout=9000", [{"key": "h", "id": 7, **call}])[0]["status"], "ok")
        self.assertEqual(self.http.json("POST", "/keys/h?amount="), {"count": 1})
        self.expect(204, "DELETE", "/keys/h?_=2&w=")

    def test_checksums(self):
        md5, sha256, sha512 = (base64.b64encode(hashlib.new(name, b"tea").digest()).decode() for name in ("md5", "sha256", "sha512"))
        for number, (name, text) in enumerate((
                ("Content-MD5", md5), ("Content-MD5", hashlib.md5(b"tea").hexdigest()), ("Digest", "UNIXsum=1, SHA-256=" + sha256),
                ("Content-Digest", "sha-512=:%s:,md5=:%s:" % (sha512, md5)), ("Repr-Digest", "sha-256=:%s:" % sha256))):
            self.expect(201, "PUT", "/keys/summed%d" % number, "tea", **{name: text})
            self.refused(name, "PUT", "/keys/k", "tee", **{name: text})
        for text in ("crc32c=AAAA", "md5=%s,sha-256=%s" % (md5, md5)):
            self.refused("Digest", "PUT", "/keys/k", "tea", Digest=text)

    def test_spellings(self):
        self.expect(201, "PUT", "/keys/a+b?&%66ield=c+d%2B&&r=1&w=%31&", "v")
        self.assertEqual(self.client.op("get", key=b"a+b", field=b"c d+")["values"], [b"v"])
        for amount, count in (("+5", 5), ("%2B5", 10), ("-3", 7), ("0", 7)):
            self.assertEqual(self.http.json("POST", "/keys/sum?amount=" + amount), {"count": count})

    def test_the_document_names_the_same_parameters(self):
        document = self.http.json("GET", "/openapi.json")
        shared = document["components"]["parameters"]
        for path, methods in document["paths"].items():
            for method in set(methods) - {"parameters", "head"}:
                rows = [shared[one["$ref"].split("/")[-1]] if "$ref" in one else one
                        for one in methods[method].get("parameters", [])]
                if path in ("/ping", "/ready", "/openapi.json"):
                    self.assertEqual(rows, [])
                    continue
                message = self.refused("zzz", method.upper(), path.replace("{key}", "k") + "?zzz=1")
                self.assertCountEqual(message.split("it takes ")[1].split(", "),
                                      [one["name"] for one in rows if one["in"] == "query"])
        answers = self.http.json("POST", "/keys", [{"op": op, "zzz": 1} for op in ("get", "put", "delete", "add")])
        self.assertEqual({name for one in answers for name in one["message"].split("it takes ")[1].split(", ")},
                         set(document["components"]["schemas"]["Call"]["properties"]))

    def test_bodies(self):
        for method, path in (("POST", "/keys/k"), ("DELETE", "/keys/k"), ("GET", "/keys/k"), ("GET", "/keys")):
            for body in ("amount=5", '{"amount": -3}', "5", [b"5"], [b"{}", b"5"], bytes(100000)):
                self.refused("body", method, path, body)  # a list is sent in chunks
        for count, body in enumerate(("", "{}", []), 1):
            self.assertEqual(json.loads(self.expect(200, "POST", "/keys/empty", body)[1]), {"count": count})

    def test_headers(self):
        date, tag = "Sun, 06 Nov 1994 08:49:37 GMT", self.before[0]
        for name, value in {"Content-Range": "bytes 6-9/10", "Range": "bytes=0-1", "Content-Encoding": "gzip",
                            "If-Unmodified-Since": date, "Content-MD5": "AAAA",
                            "X-HTTP-Method-Override": "GET"}.items():
            for method in ("PUT", "DELETE", "POST"):
                self.refused(name, method, "/keys/k", **{name.lower(): value})
        for name, value in (("If-Match", tag), ("If-None-Match", "*")):
            self.refused(name, "POST", "/keys/k", **{name: value})
            self.refused(name, "POST", "/keys", '[{"op": "delete", "key": "k"}]', **JSON, **{name: value})
        self.refused("If-None-Match", "DELETE", "/keys/k", If_None_Match="*")
        self.refused("If-Match", "GET", "/keys/k", If_Match=tag)
        self.refused("twice", "DELETE", "/keys/k", **{"If-Match": tag, "if-match": "*"})
        self.assertEqual(self.expect(200, "GET", "/keys/k?field=eggs", Range="bytes=5-", If_Modified_Since=date,
                                     Content_Encoding="identity", X_Request_Id="7")[1], b"6")
        with contextlib.closing(self.http.connect()) as line:
            line.request("PUT", "/keys/k", headers={"Transfer-Encoding": "gzip"})
            self.assertIn(b"Transfer-Encoding", line.getresponse().read())

    def test_members_of_a_call(self):
        wrong = [("delete", "feild", "milk"), ("delete", "Field", "milk"), ("delete", "fields", False),
                 ("delete", "value", "6"), ("delete", "field", {"base64": "YQ==", "hex": "62"}),
                 ("delete", "etag", self.before[0] + "\0"),
                 ("put", "EX", 60), ("put", "amount", 5), ("put", "w", 1),
                 ("put", "value", {"a": 1}), ("put", "value", {"base64": "Y"}), ("put", "value", None),
                 ("put", "value", {"base64": "YQ\u00e9"}), ("get", "key", None), ("get", "op", "get\0")]
        answers = self.http.json("POST", "/keys", [{"op": op, "key": "k", name: value} for op, name, value in wrong])
        for (_, name, _), answer in zip(wrong, answers, strict=True):
            self.assertEqual(answer["status"], "bad_request", name)
            self.assertIn(name, answer["message"])
        self.refused("field", "POST", "/keys", '[{"op": "delete", "key": "k", "field": "a", "field": null}]', **JSON)
        nulls = {"op": "get", "key": "k", "field": "eggs", "fields": False, "value": None, "ttl": None}
        self.assertEqual(self.http.json("POST", "/keys", [nulls])[0]["values"], ["6"])


class Resends(GatewayCase):
    def resend(self, code, method, path, body=None, **headers):
        """Through a gateway that has seen no earlier try."""
        self.http = self.serve()
        return self.expect(code, method, path, body, Idempotency_Key="order 17", **headers)

    def values(self, key, **more):
        return sorted(self.client.op("get", key=key, **more)["values"])

    def test_an_add_refuses_the_header(self):
        for name in ("Idempotency-Key", "X-Idempotency-Key"):
            self.assertIn(name.encode(), self.expect(400, "POST", "/keys/sold", **{name: "1"})[1])
            answers = self.http.json("POST", "/keys", [{"op": "add", "key": "sold"}, {"op": "put", "key": "b", "value": ""}], **{name: "1"})
            self.assertEqual([one["status"] for one in answers], ["bad_request", "ok"])
        self.expect(404, "GET", "/keys/sold", Idempotency_Key="1")

    def test_unknown_advises_no_resend_of_an_add(self):
        node = Told()
        self.addCleanup(node.end)
        node.replies = lambda step, request, replies=node.replies: (
            replies("unknown", request) if "ticket" in request else
            [pack({"id": request["id"], "status": "ok", "count": 0, "ticket": b"t"})] if request["op"] == "add" else
            replies(step, request))
        with Gateway(node.endpoint) as gateway:
            harness.wait_for(lambda: "may count twice" in gateway.ask("POST", "/keys/k?timeout=300")[2].decode(), "unknown")

    def test_without_a_tag(self):
        for path, more in (("/keys/plain", {}), ("/keys/plain?field=f", {"field": b"f"})):
            self.resend(201, "PUT", path, "first")
            self.resend(204, "PUT", path, "first")
            self.assertEqual(self.values(b"plain", **more), [b"first"])
            self.expect(204, "PUT", path, "second", If_Match="*", X_Idempotency_Key="order 18")
            self.resend(412, "PUT", path, "first", If_None_Match="*")
            self.assertEqual(self.values(b"plain", **more), [b"second"])
            for _ in range(3):  # The owners remember the first try.
                self.expect(204, "PUT", path, "first", Idempotency_Key="order 17")
                self.assertEqual(self.values(b"plain", **more), [b"second"])
                self.expect(204, "PUT", path, "second")
            for code in (204, 404):
                self.expect(code, "DELETE", path, Idempotency_Key="order 19")

    def test_with_a_tag_after_a_delete(self):
        tag = self.expect(201, "PUT", "/keys/deleted", "old")[0]
        self.resend(204, "PUT", "/keys/deleted", "first", If_Match=tag)
        self.expect(204, "DELETE", "/keys/deleted")
        self.resend(204, "PUT", "/keys/deleted", "first", If_Match=tag)
        self.expect(404, "GET", "/keys/deleted")
        self.resend(201, "PUT", "/keys/deleted", "first")
        self.assertEqual(self.values(b"deleted"), [b"first"])

    def test_after_the_end_of_the_key(self):
        self.resend(201, "PUT", "/keys/ended?field=f", "first")
        self.ok("expire", key=b"ended", ttl_ms=1)
        harness.wait_for(lambda: self.http.ask("GET", "/keys/ended?field=f")[0] == 404, "the end")
        self.ok("put", key=b"ended", field=b"f", value=b"second")
        self.resend(204, "PUT", "/keys/ended?field=f", "first")
        self.assertIn(b"second", self.values(b"ended", field=b"f"))

    def test_beside_a_sibling(self):
        self.resend(201, "PUT", "/keys/beside", "first")
        self.client.op("put", key=b"beside", value=b"second")
        self.resend(204, "PUT", "/keys/beside", "first")
        self.assertEqual(self.values(b"beside"), [b"first", b"second"])

    def test_with_a_tag(self):
        tag = self.expect(201, "PUT", "/keys/tagged", "old")[0]
        self.resend(204, "PUT", "/keys/tagged", "first", If_Match=tag)
        self.expect(204, "PUT", "/keys/tagged", "second")
        self.resend(204, "DELETE", "/keys/tagged", If_Match=tag)
        self.resend(204, "PUT", "/keys/tagged", "first", If_Match=tag)
        self.assertEqual(self.values(b"tagged"), [b"second"])

    def test_the_same_text_for_another_write(self):
        self.resend(201, "PUT", "/keys/reused", "first")
        tag = self.resend(204, "PUT", "/keys/reused", "second")[0]
        self.assertEqual(self.values(b"reused"), [b"second"])
        self.resend(204, "PUT", "/keys/reused", "third", If_Match=tag)
        self.assertEqual(self.values(b"reused"), [b"third"])


class Counts(GatewayCase):
    def test_a_delete_removes_what_was_read(self):
        self.expect(200, "POST", "/keys/sum?amount=1000")
        tag = self.expect(200, "GET", "/keys/sum")[0]
        self.expect(200, "POST", "/keys/sum")
        for _ in range(2):
            self.expect(204, "DELETE", "/keys/sum", If_Match=tag)
            self.assertEqual(self.expect(200, "GET", "/keys/sum", If_None_Match=tag)[1], b"1")

    def test_more_sums_than_a_tag_holds(self):
        self.http.json("PATCH", "/keys/many", [{"op": "add", "field": "%d" % one, "amount": 7} for one in range(300)])
        tag = self.expect(200, "GET", "/keys/many?fields=1")[0]
        self.expect(200, "POST", "/keys/many?field=0")
        tag = self.expect(204, "PUT", "/keys/many?field=name", "shop", If_Match=tag)[0]
        tag = self.expect(204, "DELETE", "/keys/many?field=1", If_Match=tag)[0]
        self.http.json("PATCH", "/keys/many", [{"op": "delete", "field": "2"}, {"op": "add", "field": "0"}], If_Match=tag)
        self.http.json("PATCH", "/keys/many", [{"op": "delete", "field": "0"}], 412, If_Match=tag)
        self.expect(412, "DELETE", "/keys/many", If_Match=tag)
        self.assertEqual(len(self.http.json("GET", "/keys/many?fields=1")["fields"]), 299)
        self.expect(204, "DELETE", "/keys/many")
        self.expect(404, "GET", "/keys/many?fields=1")


class Crowds(GatewayCase):
    options = {**GatewayCase.options, "settings": {"limits/siblings": 8}}

    def test_a_hot_key(self):
        lines = [self.enterContext(contextlib.closing(self.http.connect())) for _ in range(250)]
        for line in lines:
            line.connect()
        self.node.pause()
        for number, line in enumerate(lines):
            line.request("PUT", "/keys/hot", "%d" % number)
        self.node.resume()
        self.assertLessEqual({line.getresponse().status for line in lines}, {201, 204})
        answers = self.http.json("POST", "/keys", [{"op": "put", "key": "hot", "value": "%d" % one} for one in range(70)])
        self.assertEqual({one["status"] for one in answers}, {"ok"})

    def test_idle_connections_make_room(self):
        """Each wait is shorter than the minute after which the gateway closes them anyway."""
        soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
        resource.setrlimit(resource.RLIMIT_NOFILE, (max(soft, 2048), hard))
        gateway = self.enterContext(Gateway(self.node.client_endpoint, env={"CARTWHEEL_HTTP_TOKEN": TOKEN}))

        def use(line):
            line.request("HEAD", "/nothing", headers={"Authorization": "Bearer " + TOKEN})
            with line.getresponse() as answer:
                self.assertEqual(answer.status, 404)

        first, last, *crowd = [self.enterContext(contextlib.closing(gateway.connect())) for _ in range(1100)]
        use(first)
        for line in crowd:
            line.connect()
        use(last)
        use(first)
        for line in crowd:
            line.close()
            use(line)
        self.assertIn(b"limit of 1000 connections", gateway.process.stderr.readline())
        gateway.may_say = b"has reached its limit"

    def test_the_fields_of_fallbacks_are_not_shown(self):
        node = Told()
        self.addCleanup(node.end)
        node.replies = lambda step, request: [pack({**proper(request), "stale": True})]
        with Gateway(node.endpoint) as gateway:
            self.assertIn("no owner", gateway.json("GET", "/keys/k?fields=1", code=503)["message"])
            answer, = gateway.json("POST", "/keys", [{"op": "get", "key": "k", "fields": True}])
            self.assertEqual(answer["status"], "unavailable")


class Window(harness.Case):
    options = None

    def test_the_read_before_a_large_write_takes_room_for_its_value(self):
        """Eight such values fill a gateway's window at first."""
        for query, headers in (("", {}), ("?atomic=1", {}), ("", {"Idempotency-Key": "1", "If-Match": None})):
            node = Told()
            self.addCleanup(node.end)
            with self.subTest(query=query, headers=headers), contextlib.ExitStack() as stack:
                gateway = Gateway(node.endpoint, arguments=("--timeout", "60000")).__enter__()
                stack.enter_context(gateway.process)
                stack.callback(gateway.process.kill)  # A stop would wait for the open requests.
                stack.callback(lambda: gateway.line and gateway.line.close())
                if "If-Match" in headers:
                    headers["If-Match"] = gateway.ask("GET", "/keys/k")[1]["ETag"]
                node.replies = lambda step, request, replies=node.replies: [] if request["op"] == "get" else replies(step, request)
                for i in range(8):
                    line = stack.enter_context(contextlib.closing(gateway.connect()))
                    line.request("PUT", "/keys/large%d%s" % (i, query), bytes(1 << 19), headers)
                harness.wait_for(lambda: len({one["key"] for one in node.requests} - {b"k"}) == 8, "eight reads")
                code, _, text = gateway.ask("PUT", "/keys/ninth?timeout=300", bytes(1 << 19))
                self.assertEqual((code, json.loads(text)["status"]), (503, "overloaded"))
                self.assertNotIn(b"ninth", [one["key"] for one in node.requests])


class LastWriteWins(GatewayCase):
    options = {**GatewayCase.options, "settings": {"conflict/policy": "last-write-wins"}}

    def test_a_late_resend_is_refused(self):
        headers = {"If_Match": self.expect(201, "PUT", "/keys/k", "old")[0], "Idempotency_Key": "1"}
        for _ in range(2):
            self.expect(204, "PUT", "/keys/k", "first", **headers)
        self.expect(204, "PUT", "/keys/k", "second")
        self.expect(412, "PUT", "/keys/k", "first", **headers)
        self.expect(412, "DELETE", "/keys/k", **headers)
        tag, value = self.expect(200, "GET", "/keys/k")
        self.assertEqual(value, b"second")
        for _ in range(2):
            self.expect(204, "DELETE", "/keys/k", If_Match=tag, Idempotency_Key="2")


class Chains(GatewayCase):
    """One client sends each answer's ETag with its next write. Long names fill an ETag soon."""
    NAMES = ["%02d" % number + "n" * 200 for number in range(30)]

    def put(self, key, field, value, tag):
        return self.expect(204, "PUT", "/keys/%s?field=%s" % (key, field), value, If_Match=tag)[0]

    def put_in_bulk(self, key, field, value, tag):
        answer, = self.http.json("POST", "/keys", [
            {"op": "put", "key": key, "field": field, "value": value, "etag": tag}])
        self.assertEqual(answer["status"], "ok", answer)
        self.assertLess(len(answer["etag"]), 2800)
        return answer["etag"]

    def fields(self, key):
        return {one["name"]: sorted(one["values"])
                for one in self.http.json("GET", "/keys/%s?fields=1" % key)["fields"]}

    def fill(self, key, put, tag, values="12"):
        for value in values:
            for name in self.NAMES:
                tag = put(key, name, value, tag)
        return tag

    def test_alone(self):
        for key, put in (("alone", self.put), ("bulk", self.put_in_bulk)):
            tag = self.fill(key, put, self.expect(201, "PUT", "/keys/" + key, "own")[0])
            self.assertEqual(self.fields(key), {name: ["2"] for name in self.NAMES})
            self.expect(204, "DELETE", "/keys/" + key, If_Match=tag)
            self.expect(404, "GET", "/keys/%s?fields=1" % key)

    def test_a_node_shortens_a_context(self):
        node, context = self.client, b""
        node.op("put", key=b"short", field=b"theirs", value=b"v")
        for name in self.NAMES:
            context = node.op("put", key=b"short", field=name, value=b"v", context=context)["context"]
        self.assertEqual(node.op("get", key=b"short", floor=context, shorten=1)["context"], b"")
        short = node.op("get", key=b"short", floor=context, shorten=200)["context"]
        self.assertTrue(0 < len(short) <= 200 < len(context), (len(short), len(context)))
        node.op("delete", key=b"short", context=short)
        self.assertEqual(self.fields("short"), {"theirs": ["v"]})

    def test_values_of_others_stay(self):
        tag = self.fill("shared", self.put, self.expect(201, "PUT", "/keys/shared", "own")[0], "0")
        for name in ("theirs", self.NAMES[-1]):
            self.client.op("put", key=b"shared", field=name.encode(), value=b"unseen")
        tag = self.fill("shared", self.put, tag)
        self.expect(204, "DELETE", "/keys/shared", If_Match=tag)
        self.assertEqual(self.fields("shared"), {"theirs": ["unseen"], self.NAMES[-1]: ["unseen"]})

    def test_ended_values_of_others_stay(self):
        """A late renewal may show them again."""
        tag = self.expect(201, "PUT", "/keys/ended", "own")[0]
        self.ok("put", key=b"ended", field=b"theirs", value=b"unseen")
        self.ok("expire", key=b"ended", ttl_ms=1)
        harness.wait_for(lambda: self.http.ask("GET", "/keys/ended?fields=1")[0] == 404, "the end")
        self.ok("put", key=b"ended", field=b"later", value=b"")
        tag = self.fill("ended", self.put, tag, "1")
        self.assertIn(b"unseen", self.ok("get", key=b"ended", whole=True)["object"])
        self.expect(204, "DELETE", "/keys/ended?field=theirs", If_Match=tag)
        self.assertIn(b"unseen", self.ok("get", key=b"ended", whole=True)["object"])

    def test_among_many_unseen_values(self):
        unseen = {"%d" % number: ["unseen"] for number in range(250)}
        self.http.json("POST", "/keys", [{"op": "put", "key": "crowd", "field": name, "value": "unseen"}
                                         for name in unseen])
        tag = self.fill("crowd", self.put, self.expect(201, "PUT", "/keys/crowd", "own")[0], "1")
        self.expect(204, "DELETE", "/keys/crowd", If_Match=tag)
        self.assertLessEqual(unseen.items(), self.fields("crowd").items())

    def test_with_hashes(self):
        """Each of 250 processes has written a field, so no context of the key fits a header."""
        dots = [[2 ** 60 + number, 1] for number in range(250)]
        state = pack([[dots, []], [[dot, b"", 1, 0, b"old", 0, b"%d" % dot[0]] for dot in dots]])
        self.assertEqual(self.client.op("restore", key=b"wide", object=state)["status"], "ok")
        tag = first = self.expect(200, "GET", "/keys/wide?fields=1")[0]
        self.assertIn("~", tag)
        self.expect(204, "PUT", "/ttl/wide?ttl=9000")
        tag = self.expect(200, "GET", "/keys/wide?fields=1&times=1")[0]
        tag = self.expect(200, "PATCH", "/keys/wide", '[{"op": "put", "field": "a"}]', If_Match=tag, **JSON)[0]
        for value, put in (("1", self.put), ("2", self.put_in_bulk)):
            for name in ("a", "b"):
                tag = put("wide", name, value, tag)
        tag = self.expect(204, "DELETE", "/keys/wide?field=a", If_Match=tag)[0]
        self.put("wide", "b", "3", tag)
        self.expect(412, "DELETE", "/keys/wide", If_Match=first)
        answer, = self.http.json("POST", "/keys", [{"op": "delete", "key": "wide", "etag": first}])
        self.assertEqual(answer["status"], "precondition_failed")
        self.assertEqual(self.fields("wide"), {**{"%d" % dot[0]: ["old"] for dot in dots}, "b": ["3"]})


if __name__ == "__main__":
    harness.main()
