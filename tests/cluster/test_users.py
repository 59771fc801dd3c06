#!/usr/bin/python3
# tier: release
"""test_users.py - the secret, users and their rights on real nodes (docs/operate/security.md).

`Rights` sends every op with every kind of token, and compares the answers with the table RULES.
SEED draws the keys.
"""
import glob
import http.client
import json
import os
import random
import re
import shutil
import subprocess
import threading
import urllib.parse
from pathlib import Path
from unittest.mock import ANY

import zmq

import callers
import cartwheel
import certificates
import harness
import test_curve
from bundles import exchange
from commands import DONE, REFUSED, USAGE, Ran, environment, start
from harness import wait_for
from redis_gateway import RedisGateway
from secure import SECONDS, Secure, TokenClient, altered, new_secret
from sources import SOURCE

# By name: the options of `user add`, the role, and a pattern of its keys.
USERS = {
    "all": ("", "write", rb""),
    "shop": ("--prefix shop: --prefix sale:", "write", rb"shop:|sale:"),
    "reader": ("--prefix shop: --read-only", "read", rb"shop:"),
    "zero": ("--database 0", "write", rb"[^\xff]|\xff\0"),
    "three": ("--database 3 --prefix s", "write", rb"\xff\x03s"),
    "monitor": ("--monitor", "monitor", rb"(?!)"),
    "operator": ("--operator", "operator", rb""),
}
STEMS = [b"shop:", b"shop", b"sale:", b"salary:", b"\xff\x03shop:", b"\xff\x03t", b"\xff\x00\xff"]
READERS, WRITERS = ("read", "write"), ("write",)
ANYONE = (*READERS, "monitor")
# By op: the roles besides the operator, and the fields. Those of operators' ops change nothing.
RULES = {
    **dict.fromkeys(("ping", "ring", "status"), (ANYONE, {})),
    **dict.fromkeys(("stats", "slow", "events", "plan"), (("monitor",), {})),
    **dict.fromkeys(("get", "ttl", "inspect"), (READERS, {"key": b""})),
    **dict.fromkeys(("add", "persist"), (WRITERS, {"key": b""})),
    **dict.fromkeys(("compact", "scrub"), ((), {"watch": True})),
    "keys": (READERS, {"partition": 0}),
    "changes": (READERS, {}),
    "script": (READERS, {"action": "flush"}),
    "put": (WRITERS, {"key": b"", "value": b"1"}),
    "delete": (WRITERS, {"key": b"", "context": b"-"}),
    "restore": (WRITERS, {"key": b"", "object": b"-"}),
    "expire": (WRITERS, {"key": b"", "ttl": 9000}),
    "write": (WRITERS, {"key": b"", "changes": [{"op": "put", "value": b"1"}]}),
    "turn": (WRITERS, {"key": b"", "holder": 1, "step": "end"}),
    "create": ((), {}),
    "join": ((), {}),
    "leave": ((), {"cancel": True}),
    "remove": ((), {"node": "nobody"}),
    "replicas": ((), {"n": 2}),
    "spread": ((), {}),
    "background": ((), {"work": "all", "state": "run"}),
    "backup": ((), {"folder": "/dev/null/backup"}),
    "user": ((), {"action": "list"}),
    "secret": ((), {"action": "check"}),
}
NODE_PROGRAM = """
import { readFileSync } from "node:fs";
import { Client } from "./index.js";
const clients = {};
for (const [token, { op, ...fields }] of JSON.parse(readFileSync(0), (_, one) => (one?.hex ? Buffer.from(one.hex, "hex") : one))) {
  clients[token] ??= new Client(undefined, { token, timeout: 20000 });
  console.log(await clients[token].ask(op, fields).then(() => "ok", (error) => error.status));
}
"""


def has(name, key):
    return bool(re.match(USERS[name][2], key))


def may(name, op, key=None):
    return USERS[name][1] in (*RULES[op][0], "operator") and (key is None or has(name, key))


def status_of(client, op, **fields):
    try:
        return client.ask(op, **fields)["status"]
    except cartwheel.CartwheelError as error:
        return error.status


class Rights(harness.Case):
    options = None

    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(Secure(2, interval=200))
        cls.cluster.give(new_secret())
        cls.cluster.up()
        cls.tokens = {name: cls.cluster.must("user", "add", name, *row[0].split()) for name, row in USERS.items()}
        cls.unknown = altered(cls.tokens["all"], secret=b"u" * 32)

    def connect(self, token, endpoint=None, **how):
        client = TokenClient(endpoint or self.cluster[1].client_endpoint, token, **how)
        self.addCleanup(client.close)
        return client

    def keys(self):
        draw = random.Random("%d %s" % (self.draw_seed(), self.id()))
        return [stem + b"%x" % draw.getrandbits(32) for stem in STEMS]

    def requests(self):
        return [(name, {"op": op, **fields, **({"key": key} if key else {})}) for name in USERS
                for op, (_, fields) in RULES.items() for key in (self.keys() if "key" in fields else [None])]

    def compare(self, statuses):
        for (name, request), status in zip(self.requests(), statuses, strict=True):
            self.assertEqual(status != "forbidden", may(name, request["op"], request.get("key")), (name, request, status))

    def test_each_request_of_a_bundle_is_checked(self):
        for name in USERS:
            replies = exchange(self.connect(self.tokens[name]), [{"op": "get", "key": key} for key in self.keys()])
            self.assertEqual([one["status"] != "forbidden" for one in replies], [may(name, "get", key) for key in self.keys()])

    def test_the_table_has_each_op(self):
        self.assertEqual(set(re.findall(r"OP \([A-Z_]+, (\w+)\)", Path(SOURCE, "messages/request.h").read_text())), set(RULES))

    def test_the_protocol(self):
        clients = {name: self.connect(token) for name, token in self.tokens.items()}
        self.compare([clients[name].request(request)["status"] for name, request in self.requests()])
        self.assertIn("ZMQ_ROUTING_ID", self.connect(self.tokens["all"], named=False).op("ping")["message"])

    def test_python(self):
        clients = {name: self.enterContext(cartwheel.Client(token=token, timeout=20)) for name, token in self.tokens.items()}
        self.compare([status_of(clients[name], **request) for name, request in self.requests()])
        with cartwheel.Client(token=self.unknown, timeout=20) as stranger:
            self.assertEqual(status_of(stranger, "ping"), "forbidden")
            for request in cartwheel.Get("k"), cartwheel.Put("k", bytes(1000000)):
                self.assertEqual({one.status for one in stranger.many([request] * 3)}, {"forbidden"})
        for wrong in "", "cwu1_", self.unknown[:-9], altered(self.unknown, nodes=["ipc://x"]):
            self.assertRaisesRegex(ValueError, "not a token", cartwheel.Client, token=wrong)

    def test_node(self):
        if not callers.has_node():
            return
        asked = [(self.tokens[name], request) for name, request in self.requests()] + [(self.unknown, {"op": "get", "key": "k"})]
        said = subprocess.check_output(["node", "--input-type=module", "-e", NODE_PROGRAM], cwd=callers.NODE_CLIENT, env=environment(),
                                       input=json.dumps(asked, default=lambda run: {"hex": run.hex()}), text=True).split()
        self.assertEqual(said.pop(), "forbidden")
        self.compare(said)

    def test_the_command(self):
        draw = random.Random(self.draw_seed())
        for name, token in self.tokens.items():
            for op, *rest in ("put", "1"), ("get",), ("add",), ("ttl",), ("inspect",), ("expire", "900"), ("persist",):
                key = draw.choice(self.keys()[:-1])
                self.assertEqual("forbidden" not in self.cluster.run(op, key, *rest, token=token).err, may(name, op, key), (name, op, key))
        self.assertIn("forbidden: this token is unknown", self.cluster.run("get", "k", token=self.unknown).err)
        for name, status in ("shop", REFUSED), ("operator", USAGE):
            self.assertEqual(Ran("--timeout", "20000", "pause", "all", env=environment(CARTWHEEL_TOKEN=self.tokens[name])).status, status)
        self.assertIn("forbidden", self.cluster.run("hotkeys", token=self.tokens["all"]).err)
        file = Path(self.cluster[0].folder, "cluster")
        file.write_text("token = %s\n" % self.tokens["shop"])
        self.assertEqual(Ran("--timeout", "20000", "put", "shop:file", "1", env=environment(CARTWHEEL_CLUSTER=str(file))).status, DONE)

    def http(self):
        """Starts a gateway. Returns a function that gives the code and the body of a request."""
        address = harness.host_port(harness.free_endpoints(1)[0])
        gateway = start("http", "--users", "--listen", "%s:%d" % address, "--timeout", "20000", "--node", self.cluster[0].client_endpoint)

        def stop():
            gateway.terminate()  # A watch may have connected anew after its user's removal.
            said = [line for line in gateway.communicate()[1].splitlines() if not line.endswith(b"refuses this token")]
            self.assertEqual((said, gateway.wait()), ([], DONE))
        self.addCleanup(stop)
        self.assertIn(b"serves", gateway.stderr.readline())
        connection = http.client.HTTPConnection(*address, timeout=SECONDS)
        self.addCleanup(connection.close)

        def ask(token, method, path, body=None):
            connection.request(method, path, body, {"Authorization": "Bearer " + token, "Content-Type": "application/json"})
            response = connection.getresponse()
            return response.status, response if path.startswith("/watch") else response.read()
        return ask

    def test_a_watch_has_the_rights_of_its_token_and_a_backup_needs_all_keys(self):
        ask, token = self.http(), self.cluster.must("user", "add", "watcher", "--prefix", "seen:", "--read-only")
        code, refusal = ask(self.tokens["monitor"], "GET", "/watch")
        self.assertEqual(code, 403, refusal.read())
        stream = ask(token, "GET", "/watch?all=1")[1]
        events = (json.loads(line[5:])["key"] for line in stream if line.startswith(b'data: {"key'))
        for key in "unseen", "seen:1":
            self.cluster.must("put", key, "1")
        self.assertEqual(next(events), "seen:1")
        ran = Ran("export", "--follow", self.cluster[0].folder + "/backup", env={**environment(), "CARTWHEEL_TOKEN": token})
        self.assertEqual((ran.status, "without prefixes" in ran.err), (REFUSED, True), ran)
        self.assertEqual(glob.glob(self.cluster[0].folder + "/backup/[0-9]*"), [])
        self.cluster.must("user", "remove", "watcher")
        rest = b"".join(stream)
        self.assertNotIn(b'"key"', rest)
        self.assertEqual(json.loads(rest.split(b"event: error\ndata: ")[1]), {"status": "forbidden", "message": ANY, "reason": "unknown_token"})
        self.assertEqual(json.loads(self.cluster.must("status", "--json"))["followers"], [])

    def test_changes_says_when_it_hides_keys(self):
        for name in "all", "operator", "shop", "reader", "zero", "three":
            with cartwheel.Client(token=self.tokens[name]) as client:
                self.assertEqual(client.ask("changes").get("filtered", False), USERS[name][2] != b"", name)

    def test_a_command_for_one_node_names_the_fault_of_its_token(self):
        for token, fault in (self.unknown, "token is unknown"), (self.tokens["all"], "is for operators"):
            ran = Ran("compact", env={**environment(), "CARTWHEEL_TOKEN": token})
            self.assertEqual((ran.status, fault in ran.err), (REFUSED, True), ran)

    def test_http(self):
        ask = self.http()
        for name, token in self.tokens.items():
            for key in self.keys():
                quoted = urllib.parse.quote(key)
                ask(self.tokens["all"], "PUT", "/keys/" + quoted, b"1")
                for op, method, path, body in (("put", "PUT", "/keys/%s", b"1"), ("get", "GET", "/keys/%s", None),
                                               ("add", "POST", "/keys/%s", None), ("ttl", "GET", "/ttl/%s", None),
                                               ("get", "GET", "/top/%s", None), ("write", "PATCH", "/keys/%s", b'[{"op": "add"}]'),
                                               ("persist", "DELETE", "/ttl/%s", None), ("delete", "DELETE", "/keys/%s", None)):
                    code, said = ask(token, method, path % quoted, body)
                    self.assertTrue(code < 400 if may(name, op, key) else code == 403, (name, op, key, code, said))
        ask(self.tokens["all"], "PUT", "/keys/salary:http", b"classified")
        self.assertNotIn(b"salary", ask(self.tokens["shop"], "GET", "/keys")[1])
        self.assertIn(b"forbidden", ask(self.tokens["shop"], "POST", "/keys", b'[{"op": "get", "key": "salary:http"}]')[1])
        token = self.cluster.must("user", "add", "web")
        for number in range(100):  # more texts than the gateway has slots
            self.assertEqual(ask(altered(token, number=number), "GET", "/keys/salary:http"), (200, b"classified"))
        self.cluster.must("user", "remove", "web")
        for wrong in altered(token, number=99), token, "", "cwu1_x":
            self.assertEqual(ask(wrong, "PUT", "/keys/k", b"1")[0], 401)

    def test_redis(self):
        """The gateway has the secret and a password. Neither may add to a user's rights."""
        gateway = RedisGateway(self, self.cluster.nodes, "--users", "--allow-flush",
                               env=environment(CARTWHEEL_SECRET=self.cluster.secret, CARTWHEEL_REDIS_PASSWORD="p" * 16))
        wire, chief = gateway.connect(), gateway.connect()
        self.assertEqual([said.split()[0] for _, said in wire.pipeline([("AUTH", self.unknown), ("AUTH", "x"), ("GET", "k")])],
                         [b"WRONGPASS", b"WRONGPASS", b"NOAUTH"])
        self.assertEqual(chief("AUTH", "p" * 16), b"OK")
        for name, token in self.tokens.items():
            for stored in self.keys():
                database, key = (stored[1], stored[2:]) if stored[0] == 0xff else (0, stored)
                chief.pipeline([("SELECT", database), ("SET", key, 5)])
                commands = [("get", "GET", key), ("put", "SET", key, 1), ("add", "INCR", key), ("expire", "EXPIRE", key, 900),
                            ("get", "EVAL", "return redis.call('get', KEYS[1])", 1, key),
                            ("put", "EVAL", "return redis.call('set', KEYS[1], 7)", 1, key), ("delete", "DEL", key)]
                _, _, (_, listed), *replies = wire.pipeline([("HELLO", 2, "AUTH", name, token), ("SELECT", database), ("KEYS", key),
                                                             *(command[1:] for command in commands)])
                self.assertEqual(listed == [("$", key)], may(name, "get", stored), (name, stored, listed))
                for (op, *command), (kind, said) in zip(commands, replies):
                    self.assertTrue(kind != "-" if may(name, op, stored) else kind == "-" and said.startswith(b"NOPERM"), (name, command, said))
                chief.pipeline([("DEL", key), ("ZADD", key, 5, "tea")])
                commands = [("get", "ZRANGE", key, 0, -1), ("put", "ZADD", key, 1, "milk"), ("add", "ZINCRBY", key, 1, "tea"), ("delete", "ZPOPMIN", key)]
                for (op, *command), (kind, said) in zip(commands, wire.pipeline([command[1:] for command in commands])):
                    self.assertEqual(kind == "-" and said.split()[0], not may(name, op, stored) and b"NOPERM", (name, command, said))
        chief.pipeline([("SELECT", 0), ("MSET", "shop:flushed", 1, "salary:kept", 1)])
        bare = RedisGateway(self, self.cluster.nodes, "--users", "--allow-flush").connect()
        self.assertEqual([bare("AUTH", self.tokens["shop"]), bare("PING"), bare("FLUSHALL")], [b"OK", b"PONG", b"OK"])
        self.assertEqual(chief("MGET", "shop:flushed", "salary:kept"), [None, b"1"])

    def log_in(self, gateway, name):
        wire = gateway.connect()
        self.assertEqual(wire("AUTH", self.tokens[name]), b"OK")
        return wire

    def test_a_script_outlasts_the_flush_of_another_user(self):
        one, other = (RedisGateway(self, [node], "--users") for node in self.cluster.nodes)
        digest = self.log_in(one, "reader")("SCRIPT", "LOAD", "return 7")
        for name in "three", "all":
            self.assertEqual(self.log_in(other, name)("SCRIPT", "FLUSH"), b"OK")
        self.assertEqual(self.log_in(other, "shop")("EVALSHA", digest, 0), 7)

    def test_slowlog_and_info_show_a_user_only_its_own(self):
        gateway = RedisGateway(self, self.cluster.nodes, "--users", "--slowlog", "1",
                               env=environment(CARTWHEEL_SECRET=self.cluster.secret, CARTWHEEL_REDIS_PASSWORD="p" * 16))
        shop, monitor, every, chief = *(self.log_in(gateway, name) for name in ("shop", "monitor", "all")), gateway.connect()
        chief.pipeline([("AUTH", "p" * 16), ("SELECT", 9), ("SET", "salary:counted", 1), ("SELECT", 0)])
        for wire, key in (shop, "shop:slow"), (every, "salary:slow"), (chief, "chief:slow"):
            wire.pipeline([("EVAL", "for i = 1, 2e6 do end", 1, key, "classified")])
        monitor("SLOWLOG", "RESET")
        self.assertEqual([re.findall(r"(\w+):slow|classified", str(wire("SLOWLOG", "GET", -1))) for wire in (shop, monitor, every, chief)],
                         [["shop"], [], ["salary"], ["chief", "salary", "shop"]])
        self.assertEqual([b"db9" in wire("INFO", "keyspace") for wire in (chief, every, shop)], [True, True, False])

    def test_noperm_changes_nothing(self):
        """The rights are those of a user who has logged in, or of the gateway's own token."""
        user = RedisGateway(self, self.cluster.nodes, "--users", "--relaxed", "*").connect()
        own = RedisGateway(self, self.cluster.nodes, "--relaxed", "*", "--no-password", env=environment(CARTWHEEL_TOKEN=self.tokens["shop"])).connect()
        self.assertEqual([user("AUTH", self.tokens["shop"]), own("PING")], [b"OK", b"PONG"])
        for wire in user, own:
            self.assertEqual(wire("SET", "shop:whole", 1), b"OK")
            for commands in ("DEL shop:whole salary:a", "MSET shop:whole 2 salary:a 2", "RENAME shop:whole salary:a",
                             "MULTI; SET shop:whole 2; SET salary:a 2; EXEC", "MULTI; DEL shop:whole; SELECT 3; DEL shop:whole; EXEC"):
                errors = [said.split()[0] for kind, said in wire.pipeline([one.split() for one in commands.split(";")]) if kind == "-"]
                self.assertEqual(errors, [b"NOPERM", b"EXECABORT"][:1 + ("EXEC" in commands)], commands)
                self.assertEqual(wire("GET", "shop:whole"), b"1", commands)

    def test_no_reply_names_a_foreign_key(self):
        chief = self.connect(self.tokens["operator"])
        cursor = chief.op("changes")["cursor"]
        for key in self.keys():
            self.assertEqual(chief.op("put", key=key, value=b"1")["status"], "ok")
        everything = chief.op("keys", partition=0)["keys"]
        for name in "shop", "reader", "zero", "three":
            client = self.connect(self.tokens[name])
            for prefix in b"", b"s", b"salary", b"\xff":
                listed, after = [], b""
                while after is not None:
                    page = client.op("keys", partition=0, prefix=prefix, limit=1, after=after)
                    listed, after = listed + page["keys"], page["next"]
                    self.assertTrue(not after or has(name, after) or not any(key in after for key in everything), after)
                self.assertEqual(listed, [key for key in everything if has(name, key) and key.startswith(prefix)])
                changed = client.op("changes", cursor=cursor, prefix=prefix)["keys"]
                self.assertTrue(set(listed) & set(self.keys()) <= set(changed) <= set(listed), changed)
        self.assertIsNone(client.op("keys", partition=0, prefix=b"sa", limit=1)["next"])
        self.assertEqual(client.op("keys", partition=0, after=b"\xff\xfesealed" + bytes(60))["status"], "bad_request")
        self.assertIn("top_keys", chief.op("stats"))
        self.assertNotIn("top_keys", self.connect(self.tokens["monitor"]).op("stats"))
        other = self.cluster[0].name
        self.assertIn("top_keys", chief.op("stats", node=other))
        forwarded = self.connect(self.tokens["monitor"]).op("stats", node=other)
        self.assertEqual((forwarded["node"], forwarded.get("top_keys")), (other, None))
        exported = self.cluster.must("export", "--json-lines", token=self.tokens["reader"])
        self.assertEqual({json.loads(line)["key"].encode() for line in exported.splitlines()}, {key for key in everything if has("reader", key)})

    def test_a_removal_ends_connections_and_subscriptions(self):
        token, stream = self.cluster.must("user", "add", "gone", "--monitor"), self.cluster[1].monitor
        client, subscriber = self.connect(token), self.connect(token, stream, socket_type=zmq.SUB)
        client.ping()
        self.assertTrue(subscriber.socket.poll(1000 * SECONDS))
        self.assertEqual(json.loads(self.cluster.must("user", "remove", "gone", "--json")), {"name": "gone", "pending": []})
        self.assertEqual(client.op("ping")["status"], "forbidden")
        self.assertTrue(subscriber.denials.poll(1000 * SECONDS))
        self.assertTrue(self.connect(self.tokens["all"], stream, socket_type=zmq.SUB).denials.poll(1000 * SECONDS))


class Life(harness.Case):
    options = None

    def test_a_restored_node_brings_no_user_back(self):
        cluster = self.enterContext(Secure(2))
        cluster.give(new_secret())
        cluster.up()
        kept, gone = cluster.must("user", "add", "kept"), cluster.must("user", "add", "gone")
        node, backup = cluster[1], os.path.join(cluster[1].folder, "backup")
        cluster.must("backup", backup, node=1)
        cluster.must("user", "remove", "gone")
        self.assertEqual(harness.run("--verify", backup)[0], 0)
        saved = b"".join(path.read_bytes() for path in Path(backup).rglob("*") if path.is_file())
        self.assertNotRegex(saved + cluster[0].errors().encode(), rb"cw[su]1_")
        node.stop()
        shutil.rmtree(node.data)
        shutil.copytree(backup, node.data)
        os.unlink(os.path.join(node.folder, "cluster.secret"))
        node.launch()
        self.assertEqual(node.wait_end(), 1)
        self.assertIn("is never served openly", node.errors())
        cluster.give(cluster.secret)
        node.launch()
        self.assertIn("forbidden", cluster.run("ring", token=gone, node=1).err)
        cluster.up()
        cluster.must("ring", token=kept, node=1)

    def finish_under_writes(self, cluster, token):
        statuses, over = [], threading.Event()
        with cartwheel.Client(token=token, timeout=30) as client:
            def write():
                while not over.wait(0.02):
                    statuses.append(status_of(client, "put", key=b"%d" % len(statuses), value=b"1"))
            writer = threading.Thread(target=write)
            writer.start()
            try:
                self.assertIn("within the last minute", cluster.run("secret", "finish").err)
                cluster.must("secret", "finish", "--force")
                before = len(statuses)
                wait_for(lambda: len(statuses) > before + 2, "further writes", SECONDS)
            finally:
                over.set()
                writer.join()
        self.assertEqual(set(statuses), {"ok"})

    def test_an_open_cluster_is_secured_and_changes_its_secret(self):
        cluster = self.enterContext(Secure(3))
        cluster.up()
        former, older = "open", ""
        for action in "add", "rotate":
            secret = new_secret()
            old = environment(CARTWHEEL_NODE=cluster[0].client_endpoint, CARTWHEEL_SECRET=former)
            cluster.give(former, secret)
            cluster[2].stop()
            cluster.up()
            token = cluster.must("user", action, "app")
            self.assertEqual(Ran("--timeout", "20000", "put", "old", "1", env=old | {"CARTWHEEL_TOKEN": older}).status, DONE)
            self.assertEqual(Ran("--timeout", "20000", "user", "add", "thief", env=old).status, REFUSED)
            self.finish_under_writes(cluster, token)
            cluster[0].kill()  # it must not go back to its first line
            cluster.up()
            self.assertEqual(Ran("--timeout", "500", "get", "old", env=old).status, REFUSED)
            self.assertIn("delete its first line", " ".join(cluster.must("status").split()))
            self.assertEqual(json.loads(cluster.must("user", "list", "--json"))["users"],
                             [{"name": "app", "role": "write", "prefixes": [], "tokens": 1, "uses": [{"used": ANY, "former": False}]}])
            cluster.give(secret)
            former, older = secret, token

    def test_a_secret_replaces_certificates(self):
        cluster = self.enterContext(Secure(3))
        folder = Path(cluster[0].folder)
        certificates.set_up(folder)
        for node in cluster.nodes:
            node.settings |= {"security/curve": "yes", "security/certificate": "%s/%s.cert" % (folder, node.name),
                              **{"security/" + name: str(folder / name) for name in test_curve.FOLDERS}}
            node.launch()
        old = "--certificate", folder / "shop.cert", "--server-key", folder / "node1.cert"
        wait_for(lambda: cluster.run(*old, "put", "old", "1", "--w", "3").status == DONE, "the cluster", SECONDS, pause=0.3)
        cluster.give("folders", new_secret())
        cluster[1].stop()
        cluster.up()
        cluster.must(*old, "get", "old")
        self.finish_under_writes(cluster, cluster.must("user", "add", "app"))
        self.assertEqual(cluster.run(*old, "get", "old", timeout=500).status, REFUSED)


if __name__ == "__main__":
    harness.main()
