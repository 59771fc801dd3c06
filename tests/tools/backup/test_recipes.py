#!/usr/bin/python3
"""test_recipes.py - runs the recipes of docs/develop/import-export.md as the page has them.

Redis is a real server. recipes/TOOL.json is what the real TOOL printed: etcd 3.4.23, Consul 1.7.3, and AWS CLI 1.45 on
the emulator dynalite 4.0.0. check_recipes.py has the other real servers.
"""
import datetime
import gzip
import importlib.util
import json
import os
import re
import shutil
import subprocess
import tempfile
import time
import unittest

import harness
from commands import PROGRAM, RUN_SECONDS, environment
from real_redis import REDIS, RealRedis
from test_text_formats import PAGE, TextCase

RECORDED = os.path.join(os.path.dirname(os.path.abspath(__file__)), "recipes")


def block(title, language, number=0):
    with open(PAGE, encoding="utf-8") as file:
        section = file.read().split("### %s\n" % title)[1].split("\n### ")[0]
    return re.findall(r"```%s\n(.*?)```" % language, section, re.S)[number]


class RecipeCase(TextCase):
    tools = ""  # shell functions that stand for the other store's programs

    def setUp(self):
        super().setUp()
        self.folder = tempfile.mkdtemp(dir=self.node.folder)

    def follow(self, recipe, succeeds=True):
        tools = self.tools + 'cartwheel () { "$PROGRAM" --timeout 20000 "$@"; }\npython3 () { /usr/bin/python3 "$@"; }\n'
        done = subprocess.run(["bash", "-c", tools + recipe], cwd=self.folder, capture_output=True, timeout=RUN_SECONDS,
                              env=environment(RECORDED=RECORDED, PROGRAM=os.path.abspath(PROGRAM),
                                              CARTWHEEL_NODE=self.node.client_endpoint))
        self.assertEqual(done.returncode == 0, succeeds, done.stderr)
        return done.stderr


@unittest.skipUnless(shutil.which("jq"), "needs jq")
class Recipes(RecipeCase):
    tools = "".join('%s () { cat "$RECORDED/%s.json"; }\n' % (tool, tool) for tool in ("aws", "consul", "etcdctl"))

    def test_a_jq_that_is_missing_or_stops(self):
        for title in "etcd", "Consul", "DynamoDB":
            for jq in "jq () { return 127; }\n", 'jq () { command jq "$@" | sed -n 1p; return 5; }\n':
                self.follow(jq + block(title, "sh"), succeeds=False)
        bad_line = """aws () { printf '%s\\n' '{"Item": {"sku": {"S": "a"}}}' '{}' '{"Item": {"sku": {"S": "b"}}}'; }\n"""
        self.follow(bad_line + block("DynamoDB", "sh"), succeeds=False)
        self.assertEqual(self.exported(), [])

    def test_dynamodb_expires_only_what_dynamodb_would(self):
        now = int(time.time())
        ends = {"soon": ("N", now + 86400), "expired": ("N", now - 86400), "ms": ("N", (now - 86400) * 1000),
                "string": ("S", now - 86400), "old": ("N", now - 6 * 365 * 86400)}
        scan = {"Items": [{"sku": {"S": key}, "ends": {kind: str(end)}} for key, (kind, end) in ends.items()]}
        self.follow("aws () { echo '%s'; }\n%s --expires-from ends" % (json.dumps(scan), block("DynamoDB", "sh").rstrip()))
        self.assertEqual({one["key"]: "key_expires" in one for one in self.exported()},
                         {"soon": True, "ms": False, "string": False, "old": False})

    def test_etcd_and_consul(self):
        for title in ("etcd", "Consul"):
            self.wipe()
            self.follow(block(title, "sh"))
            self.assertCountEqual(self.exported(), [
                {"key": "app/name", "value": "müller"}, {"key": "app/empty", "value": ""},
                {"key": "app/bytes", "base64": "/wAK"}])

    def test_dynamodb(self):
        recipe = block("DynamoDB", "sh")
        self.follow(recipe)
        self.expect_values(b"A1", (
            r'{"size":"1 \"l\"","price":19.99,"ean":12345678901234567890123,"sold":false,"note":null,'
            r'"tags":["kühl"],"packs":[6],"photo":"YWJj","more":{"N":[-0.5,{},[]]}}').encode())
        self.follow(recipe.replace(".Items[] |", '.Items[] | .id = {S: (.sku.S + "#" + .size.S)} |')
                    .replace("--key sku", "--key id"))
        self.expect_values(b"A2#big", b'{"sku":"A2","size":"big"}')

    def test_dynamodb_export(self):
        with open(os.path.join(RECORDED, "aws.json"), encoding="utf-8") as file:
            items = json.load(file)["Items"]
        os.mkdir(os.path.join(self.folder, "data"))
        for number, item in enumerate(items):
            with gzip.open(os.path.join(self.folder, "data", "%d.json.gz" % number), "wt") as file:
                print(json.dumps({"Item": item}), file=file)
        recipe = block("DynamoDB", "sh")
        self.follow(recipe)
        scanned = self.exported()
        self.wipe()
        self.follow(re.sub("aws .*json", "gunzip -c data/*.json.gz >dynamodb.json", recipe, count=1))
        self.assertCountEqual(self.exported(), scanned)
        self.assertEqual(len(scanned), 2)

    def test_etcd_skips_leased_keys(self):
        lease = """etcdctl () { jq '.kvs[0].lease = 7587883451239011 | .kvs[1].lease = 0' "$RECORDED/etcdctl.json"; }\n"""
        self.follow(lease + block("etcd", "sh"))
        self.assertCountEqual([one["key"] for one in self.exported()], ["app/name", "app/empty"])

    @unittest.skipUnless(REDIS and importlib.util.find_spec("redis"), "needs redis-tools and python3-redis")
    def test_redis(self):
        import redis
        host, port = RealRedis(self).address
        db = redis.Redis(host, port)
        self.addCleanup(db.close)
        end = int(time.time()) + 86400
        db.rpush(b"\xff", "ü", "b")
        db.rpush("recent", "a")
        db.expireat("recent", end)
        db.set("session", "anna")
        with open(os.path.join(self.folder, "lists.py"), "w") as file:
            file.write(block("Redis", "python"))
        recipe = block("Redis", "sh").replace("localhost:6379", "%s:%d" % (host, port))
        db.rpush("bytes", b"\xff")
        self.assertIn(b"UnicodeDecodeError", self.follow(recipe, succeeds=False))
        self.assertEqual(self.exported(), [])
        db.delete("bytes")
        self.follow(recipe)
        records = self.exported()
        ends = [datetime.datetime.fromisoformat(one.pop("expires")).timestamp() for one in records if "expires" in one]
        self.assertEqual([abs(one - end) < 300 for one in ends], [True])
        self.assertCountEqual(records, [{"key_base64": "/w==", "value": '["ü","b"]'}, {"key": "recent", "value": '["a"]'}])


if __name__ == "__main__":
    harness.main()
