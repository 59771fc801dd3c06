#!/usr/bin/python3
"""test_http_input.py - `cartwheel http` does what a request says, or refuses it by name.

Environment as for test_http.py.
"""
import contextlib
import json
import re

import harness
from test_http import JSON, Gateway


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
                           "field=eggs&field=milk", "field", "field=", "strict", "w=", "key=other"),
                "PUT": ("tll=60", "amount=5", "fields=1", "ttl", "ttl=", "ttl=1&ttl=1", "ttl=1%00",
                        "ttl=%201%20", "ttl=0x10", "field=%2"),
                "POST": ("amuont=5", "amount=", "amount", "amount=--1", "amount=1&amount=2",
                         "amount=99999999999999999999", "fields=1"),
                "GET": ("feild=milk", "ttl=60", "fields", "fields=true", "prefix=k")}.items():
            for query in queries:
                self.refused(re.match(r"\w+", query)[0], method, "/keys/k?" + query)
        self.refused('""', "DELETE", "/keys/k?=milk")
        self.refused("percent-encoding", "DELETE", "/keys/k?%=milk")
        self.refused(r"\xff\x1b", "DELETE", "/keys/k?%FF%1B" + "x" * 5000)
        for query in ("prefx=k", "r=1", "limit", "prefix=a&prefix=b"):
            self.refused(re.match(r"\w+", query)[0], "GET", "/keys?" + query)
        self.refused("ttl", "POST", "/keys?ttl=1", '[{"op": "delete", "key": "k"}]', **JSON)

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
                message = self.refused("zzz", method.upper(), path.replace("{key}", "k") + "?zzz=1")
                self.assertCountEqual(message.split("it takes ")[1].split(", "),
                                      [one["name"] for one in rows if one["in"] == "query"] or ["none"])
        answers = self.http.json("POST", "/keys", [{"op": op, "zzz": 1} for op in ("get", "put", "delete")])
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
                            "If-Unmodified-Since": date, "If-Modified-Since": date, "Content-MD5": "AAAA",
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
                 ("delete", "etag", self.before[0] + "\0"), ("get", "etag", self.before[0]),
                 ("get", "value", ""), ("put", "EX", 60), ("put", "amount", 5), ("put", "w", 1),
                 ("put", "value", {"a": 1}), ("put", "value", {"base64": "Y"}), ("put", "value", None),
                 ("get", "key", None), ("get", "op", "get\0")]
        answers = self.http.json("POST", "/keys", [{"op": op, "key": "k", name: value} for op, name, value in wrong])
        for (_, name, _), answer in zip(wrong, answers, strict=True):
            self.assertEqual(answer["status"], "bad_request", name)
            self.assertIn(name, answer["message"])
        self.refused("field", "POST", "/keys", '[{"op": "delete", "key": "k", "field": "a", "field": null}]', **JSON)
        nulls = {"op": "get", "key": "k", "field": "eggs", "fields": False, "value": None, "ttl": None}
        self.assertEqual(self.http.json("POST", "/keys", [nulls])[0]["values"], ["6"])


if __name__ == "__main__":
    harness.main()
