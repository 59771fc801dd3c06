#!/usr/bin/python3
# sanitized: yes
"""test_gateway.py - what `cartwheel redis` refuses, its limits, and its connections."""
import concurrent.futures
import contextlib
import fnmatch
import os
import re
import resource
import signal
import socket
import ssl
import tempfile
import time
import urllib.request
from http.client import HTTPConnection

import harness
from certificates import make_pair
from commands import REFUSED, USAGE, Ran, environment
from harness import wait_for
from http_gateway import Gateway
from real_redis import SECONDS, encode, plain
from redis_gateway import LOOSE, RedisGateway
from sources import SOURCE
from web_gateway import TOKEN, Web, absent_node, free_port, token_file

MIB = 1 << 20


class Base(harness.Case):
    options = {"engine": "memory", "partitions": 4}

    def serve(self, *options, **allowed):
        self.gateway = RedisGateway(self, [self.node], *options, **allowed)
        self.wire = self.gateway.connect()
        return self.wire

    def fails(self, pattern, *commands):
        """The last command gets this error. A command may be a line."""
        kind, text = self.wire.pipeline([one.split() if isinstance(one, str) else one for one in commands])[-1]
        self.assertEqual(kind, "-", (pattern, text))
        self.assertRegex(text.decode(), pattern)


class Refusals(Base):
    def test_always(self):
        wire = self.serve(*LOOSE)
        for command, reason in {"MSETNX a 1 b 2": "one key", "FUNCTION LOAD x": "scripts",
                                "SUBSCRIBE a": "pub/sub", "BLPOP a 0": "lists", "ZUNION 2 a b": "sorted set",
                                "XADD a * b c": "streams", "SETBIT a 1 1": "bits", "SMOVE a b c": "one key",
                                "CONFIG SET save 1": "settings", "SHUTDOWN": "man"}.items():
            self.fails("^NOPERM .*" + reason, command)
            self.fails("^EXECABORT", "MULTI", "SET a 1", command, "SET a 2", "EXEC")
        for probe in ["a\r\n+OK"], "CLUSTER INFO", "CLIENT MAINT_NOTIFICATIONS on":
            self.fails("^ERR unknown (sub)?command", probe)
        self.assertEqual(wire("EXISTS", "a"), 0)

    def test_the_names_and_patterns_of_sessions(self):
        wire = self.serve("--sessions", "express", "--relaxed", "cache:*", "--sessions", "rails=s:?")
        self.assertEqual(wire("CONFIG", "GET", "relaxed", "exact", "lazy-renewal", "sessions")[1::2],
                         [b"cache:* sess:* s:?", b"", b"sess:* s:?", b"sess:* s:?"])
        for word in "flask", "sess:", "Express", r"sess\*", "express=", "express=shop:":
            ran = Ran("--node", self.node.client_endpoint, "redis", "--listen", "127.0.0.1:%d" % free_port(), "--sessions", word)
            self.assertEqual((ran.status, 'not "%s"' % word in ran.err), (USAGE, True), ran)

    def test_unless_allowed(self):
        wire = self.serve("--relaxed", "s:*", "--relaxed", "t?")
        for command in ("SET % 1 PX 900000 nx", "SET % 1 XX", "SET % 1 GET", "GETDEL %", "SETNX % 1", "GETSET % 1",
                        "APPEND % 1", "RENAME % t1", "HSETNX % a 1", "RENAME t1 %"):
            wire(*command.replace("%", "s:1").split())
        self.fails("^EXECABORT .*--relaxed", "MULTI", "RENAME lock t1", "EXEC")
        replies = wire.pipeline([["MULTI"], ["SET", "x", 1], ["EXPIRE", "x", 900], ["HSET", "y", 1, 1], ["DEL", "x", "y"], ["EXEC"]])
        self.assertEqual(plain(replies[-1]), [b"OK", 1, 1, 2])
        for other in (["SET s:2 1 NX"], ["INCR s:1"], ["SELECT 1", "GET lock"], ["DBSIZE"]):
            self.fails("^EXECABORT .*--relaxed", "MULTI", "SET lock 1", *other, "EXEC")
        for write in "SET b 1", "GETEX b PERSIST", "GETDEL b", "EVAL return 1 b":
            self.fails("^EXECABORT .*--relaxed", "MULTI", "GET a", "GET b", write, "EXEC")
        self.fails("^NOPERM .*--allow-flush", "FLUSHDB")
        self.fails("^NOPERM .*--allow-flush", "FLUSHALL ASYNC")
        replies = wire.pipeline([["MULTI"], ["INCR", "s:1"], ["RENAME", "s:1", "t2"], ["MGET", "s:1", "t2"], ["EXEC"]])
        self.assertEqual((plain(replies[-1]), wire("GET", "lock")), ([12, b"OK", [None, b"12"]], None))

    def test_limits_change_nothing(self):
        wire = self.serve()
        large, full = b"x" * (MIB + 1), b"x" * MIB
        probe = [["MSET", "probe", large, "probe", 1]]
        wait_for(lambda: wire.pipeline(probe)[0][0] == "-", "the gateway to learn limits/value", SECONDS, 0.2)
        for limit, *command in (("empty", "MSET", "k", 1, "", 1), ("1024", "SET", "k" * 1025, 1),
                                ("255", "HSET", "k", "a", 1, "f" * 256, 1), ("255", "SADD", "k", "m" * 254),
                                ("limits/value", "SET", "k", large), ("limits/value", "MSET", "k", 1, "l", large),
                                (r"2\^53", "INCRBY", "k", 2 ** 53 + 1),
                                ("10000", "SADD", "k", *range(10001))):
            self.fails("^NOPERM .*" + limit, command)
        self.assertEqual(wire("EXISTS", "k"), 0)
        self.assertEqual(wire("SADD", "wide", *range(10000), 5), 10000)
        self.fails("^NOPERM .*10000", "SCARD wide", "SADD wide more")
        commands = [["HSET", "k", i, full] for i in range(6)] + [["HSET", "k", 0, full, 1, full, 2, full], ["HDEL", "k", 0]]
        self.assertEqual("".join(kind for kind, _ in wire.pipeline(commands)), "::::---:")
        self.fails("^NOPERM .*64 MiB", ["HMGET", "k", *[1] * 100])
        self.fails("^EXECABORT", "MULTI", *[["SET", "k", full]] * 33, "EXEC")
        self.assertEqual(wire("HKEYS", "k"), [b"1", b"2", b"3"])

    def test_each_kind_is_logged_once_and_counted(self):
        listen = "%s:%d" % (harness.address(), free_port())
        wire = self.serve("--metrics", listen)
        wire.pipeline([['no"%d' % i] for i in range(100)] + [["LPUSH", "q", 1], ["lpush"], ["HSET", "", 1, 1], ["HSET"]]
                      + [["HSET", "h", "f" * size, 1] for size in (300, 301)])
        self.assertEqual([self.gateway.figure("refused_command_" + name) for name in ("lpush", "hset", "other")], [2, 3, 68])
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open("http://%s/metrics" % listen) as page:
            self.assertIn(b'\ncartwheel_redis_refused_commands_total{command="lpush"} 2\n', page.read())
        self.assertEqual(re.findall("refused (lpush|hset): NOPERM", self.gateway.stop()), ["lpush", "hset", "hset"])

    def test_probes_are_not_counted(self):
        self.serve()
        for probe in ("CLIENT MAINT_NOTIFICATIONS on", "client capa redirect", "CLUSTER SLOTS", "LATENCY LATEST", "MODULE LIST",
                      "COMMAND GETKEYS get k", "SUBSCRIBE __Booksleeve_MasterChanged"):
            self.fails("not supported", probe)
        self.assertEqual(self.gateway.figure("refused_commands"), 0)
        for command in "CLIENT TRACKING on", "SUBSCRIBE news", "NOSUCH", ["SADD", "tag", *range(10001)]:
            self.fails("not supported|10000", command)
        self.assertEqual(self.gateway.figure("refused_commands"), 4)
        self.assertRegex(self.gateway.stop(), "refused sadd: .*cartwheel hotkeys")

    def test_no_node(self):
        self.wire = RedisGateway(self, [absent_node()], "--timeout", "100").connect()
        for commands in (["PING"], ["GET a"], ["INCR a"], ["MSET a 1 b 2"], ["SCAN 0"], ["MULTI", "SET a 1", "EXEC"]):
            self.fails("^TRYAGAIN .*no node", *commands)
        self.assertEqual(self.wire("ECHO", "on"), b"on")

    def test_ping_follows_the_node(self):
        port, hurried = free_port(), ("--timeout", "1000")
        wire = self.serve("--metrics", "%s:%d" % (harness.address(), port), *hurried)
        http = self.enterContext(Gateway(self.node.client_endpoint, arguments=hurried))

        def probe():
            with contextlib.closing(HTTPConnection(harness.address(), port, timeout=SECONDS)) as line:
                line.request("GET", "/ping")
                return wire.pipeline([["PING"]])[0][0], line.getresponse().status, http.ask("GET", "/ping")[0]

        wait_for(lambda: probe() == ("+", 200, 200), "good probes", SECONDS)
        self.node.pause()
        try:
            wait_for(lambda: probe() == ("-", 503, 503), "failing probes", SECONDS)
        finally:
            self.node.resume()
        wait_for(lambda: probe() == ("+", 200, 200), "good probes again", SECONDS)


class Data(Base):
    def test_other_clients_see_the_same(self):
        wire = self.serve()
        wire.pipeline([["SET", "n", 10], ["INCR", "n"], ["HSET", "h", "a", "x", "", "y"], ["SADD", "s", "m"],
                       ["SELECT", 3], ["SET", "n", "three", "EX", 900], ["SELECT", 0]])
        got = self.ok("get", key=b"n")
        self.assertEqual((got["values"], got.get("count")), ([b"11"], None))
        for key, names in ((b"h", [b"a", b"\xffh"]), (b"s", [b"\xffsm"])):
            self.assertEqual([field["name"] for field in self.ok("get", key=key, fields=True)["fields"]], names)
        self.assertLessEqual(self.ok("ttl", key=b"\xff\x03n")["ttl_ms"], 900000)
        with Gateway(self.node.client_endpoint, arguments=("--timeout", "30000")) as http:
            self.assertEqual(http.ask("GET", "/keys/h?field=a")[2], b"x")
            self.assertEqual(http.ask("GET", "/keys/n")[2], b"11")
            http.ask("PUT", "/keys/web?ttl=900", b"5")
        self.assertEqual(wire("INCR", "web"), 6)
        self.assertGreater(wire("TTL", "web"), 0)
        self.put(b"n", b"newer")
        self.assertEqual(wire("GET", "n"), b"newer")
        wire("SET", "n", "last")
        self.expect_values(b"n", b"last")

    def test_the_newest_type_counts(self):
        wire = self.serve()
        writes = {b"string": dict(op="add"), b"hash": dict(op="add", field=b"a"), b"set": dict(op="put", field=b"\xffsa")}
        for newest, command, reply in ((b"string", "INCR %", 2), (b"hash", "HINCRBY % a 1", 2), (b"set", "SADD % a", 0)):
            for kind in sorted(writes, key=newest.__eq__):
                self.ok(key=newest, **writes[kind])
            self.assertEqual((wire("TYPE", newest), wire("EXPIRE", newest, 900)), (newest, 1))
            self.assertEqual(wire(*command.replace("%", newest.decode()).split()), reply)
            got = self.ok("get", key=newest, fields=True, times=True)
            self.assertEqual((len(got["fields"]) + ("count" in got), "ends" in got), (1, True))
        self.assertEqual(wire("HGET", "hash", "a"), b"2")

    def test_a_distant_expiry_is_shortened(self):
        wire = self.serve()
        for command in ("SETEX", "late", 2 ** 31 - 1, 1), ("EXPIREAT", "late", 2 ** 40):
            wire(*command)
            self.assertAlmostEqual(wire("TTL", "late"), 315360000, delta=SECONDS)

    def test_a_script_selects_the_database_of_its_connection(self):
        wire, script = self.serve(), "redis.pcall('SELECT', ARGV[1]) return redis.call('INCR', KEYS[1])"
        replies = wire.pipeline([["MULTI"], ["SELECT", 5], ["EVAL", script, 1, "chosen", 5], ["EXEC"], ["EVAL", script, 1, "chosen", 5]])
        self.assertEqual([plain(reply) for reply in replies[-2:]], [[b"OK", 1], 2])
        self.fails("^NOPERM .*SELECT only", ["EVAL", script, 1, "chosen", 0])

    def test_info_counts_keys(self):
        wire = self.serve()
        wire.pipeline([["PING"], ["SELECT", 12], *(["SET", i, 1] for i in range(400))])
        self.assertAlmostEqual(int(re.search(rb"db12:keys=(\d+),expires=", wire("INFO", "ALL"))[1]), 400, delta=150)
        self.assertNotIn(b"db13", wire("INFO", "keyspace"))

    def test_long_patterns(self):
        wire = self.serve()
        members = sorted("a" * size + end for size in (0, 62, 63, 64, 127, 128, 250) for end in ("", "b", "ba"))
        wire("SADD", "long", *members)
        for size in (0, 1, 62, 63, 64, 65, 128, 250):
            for form in ("%s", "%s*", "*%sb", "*%s**b?"):
                pattern = form % "".join(self.rng.choices(("a", "?", "[a-c]", "a*"), (9, 9, 9, 1), k=size))
                self.assertEqual([one.decode() for one in wire("SSCAN", "long", 0, "MATCH", pattern)[1]], fnmatch.filter(members, pattern), pattern)

    def test_a_long_transaction_is_refused_whole(self):
        wire = self.serve()
        wire("SADD", "scanned", *[str(number).ljust(200, "a") for number in range(1000)])
        scans = [["SSCAN", "scanned", 0, "MATCH", "*aaab"]] * 4000
        self.fails("^NOPERM .*CPU time", "MULTI", "EXPIRE scanned 1000", *scans, "EXEC")
        self.assertEqual(wire("TTL", "scanned"), -1)

    def test_a_scan_goes_on_at_any_gateway(self):
        wires = [self.serve(*LOOSE), self.serve()]
        keys = [b"key%d" % i for i in range(1500)]
        for wire in wires:
            wire("SELECT", 7)
        wire.pipeline([["SET", key, 1] for key in keys] + [["SADD", "keyset", 1]])
        found, cursor = [], 0
        while cursor != b"0":
            cursor, page = self.rng.choice(wires)("SCAN", cursor, "MATCH", "k?y*", "COUNT", 70, "TYPE", "string")
            self.assertLess(int(cursor), 1 << 52)
            found += page
        self.assertEqual((sorted(found), wire("DBSIZE")), (sorted(keys), 1501))
        wire.pipeline([["SELECT", 8], ["SET", "other", 1]])
        self.assertEqual((wires[0]("FLUSHDB"), wires[0]("DBSIZE"), wire("KEYS", "*")), (b"OK", 0, [b"other"]))
        self.assertEqual((wires[0]("FLUSHALL"), wire("DBSIZE")), (b"OK", 0))


class Connections(Base):
    def closes(self, request):
        wire = self.gateway.connect()
        wire.socket.sendall(b"HELLO 4\r\n" + request)
        self.assertRegex(wire.file.read(), b"^-NOPROTO .*\n-ERR Protocol error: .*\n$")
        wire.close()

    def test_malformed_and_smuggled(self):
        wire = self.serve()
        for request in (b"*200000000\r\n", b"*1\r\n$33554433\r\n", b"x" * 70000):
            self.closes(request)
        for request in (b"*x\r\n", b"*1\r\n:1\r\n", b"*1\r\n$-1\r\n", b"*1\r\n$1\r\nab\r\n", b'GET "a\r\n', b"\x16\3\1\n",
                        b"POST / HTTP/1.1\r\n", b"OPTIONS /a HTTP/1.1\r\n", b"Host: a\r\n",
                        encode(["MSET", "a", bytes(17 * MIB), "b", bytes(17 * MIB)])):
            self.closes(request + b"SET smuggled 1\r\n")
        self.assertIsNone(wire("GET", "smuggled"))

    def test_half_closed_client_gets_its_replies(self):
        wire = self.serve()
        wire.socket.sendall(b"INCR 'half closed'\n" * 500 + b"*2\r\n$4\r\nINCR")
        wire.socket.shutdown(socket.SHUT_WR)
        self.assertEqual(wire.file.read().split(), [b":%d" % i for i in range(1, 501)])

    def test_a_client_that_does_not_read(self):
        wire, lazy = self.serve(), self.gateway.connect()
        values = [os.urandom(MIB) for _ in range(40)]
        wire.pipeline([["SET", i, value] for i, value in enumerate(values)])
        lazy.pipeline([["GET", "missing"]] * 300)  # opens its window
        lazy.socket.sendall(b"".join(b"GET %d\nRENAME x y\n" % (i % 40) for i in range(120)))
        wait_for(lambda: self.gateway.figure("used_memory") > 8 * MIB, "replies", SECONDS)
        self.assertEqual(wire("STRLEN", 0), MIB)
        self.assertLess(self.gateway.figure("used_memory"), 40 * MIB)
        for i in range(120):
            self.assertTrue(lazy.receive()[1] == values[i % 40] and lazy.receive()[0] == "-")

    def test_unfinished_requests_are_bounded(self):
        wire = self.serve(fills=True)
        for _ in range(9):
            self.gateway.connect().socket.sendall(b"*1\r\n$33000000\r\n" + bytes(31 * MIB))
        wait_for(lambda: self.gateway.figure("evicted_clients") == 1, "an eviction", SECONDS)
        self.assertEqual(wire("PING"), b"PONG")

    def test_many_writers_take_turns(self):
        self.serve()
        request = memoryview(encode(["SET", "crowded", bytes(MIB)]))
        wires = [self.gateway.connect() for _ in range(330)]

        def write(wire):
            wire.socket.sendall(request)
            return wire.receive()

        with concurrent.futures.ThreadPoolExecutor(len(wires)) as pool:
            self.node.pause()
            try:
                replies = pool.map(write, wires)
                wait_for(lambda: self.gateway.figure("used_memory") > 64 * MIB, "requests", SECONDS)
            finally:
                self.node.resume()
            self.assertLess(self.gateway.figure("used_memory"), 200 * MIB)
            self.assertEqual(set(replies), {("+", b"OK")})

    def test_connections_before_auth_cost_no_client(self):
        def confine():
            harness._follow_parent()
            resource.setrlimit(resource.RLIMIT_NOFILE, (600, 600))  # 300 places

        password = 'any "characters": ü$!#\\ @'
        self.gateway = RedisGateway(self, [self.node], env=environment(CARTWHEEL_REDIS_PASSWORD=password), preexec_fn=confine, fills=True)
        wire = self.gateway.connect()
        wire("AUTH", password)
        for _ in range(290):
            self.gateway.connect().socket.sendall(b"a" * 65000)
        wait_for(lambda: b"evicted_clients:0" not in wire("INFO"), "an eviction", SECONDS)
        self.assertRegex(wire("INFO"), rb"used_memory:\d{1,4}\r")
        for _ in range(310):
            self.gateway.connect()
        self.assertEqual((self.gateway.connect()("AUTH", password), wire("SET", "page", bytes(200000))), (b"OK", b"OK"))

    def test_password(self):
        ran = Ran("redis", "--listen", "0.0.0.0:%d" % free_port(), "--node", self.node.client_endpoint)
        self.assertTrue(ran.status == USAGE and "--password" in ran.err, ran)
        wire = self.serve("--password", token_file(self))
        for command in ("AUTH " + TOKEN[:-1], "AUTH root " + TOKEN, "HELLO 3 AUTH default x"):
            self.fails("^WRONGPASS", command)
        for command in ("GET a", "PING", "INFO", "MULTI", "HELLO 3"):
            self.fails("^NOAUTH", command)
        self.closes(b"*2\r\n$4\r\nAUTH\r\n$20000\r\n")
        self.assertEqual(wire.pipeline([["AUTH", TOKEN], ["SET", "secret", bytes(20000)]]), [("+", b"OK")] * 2)
        self.assertIn(b"proto", self.gateway.connect()("HELLO", 3, "AUTH", "default", TOKEN))

    def test_the_login_of_a_former_redis(self):
        file = self.enterContext(tempfile.NamedTemporaryFile())
        words = "redis", "--listen", "127.0.0.1:%d" % free_port(), "--node", self.node.client_endpoint
        for text, more, said in (("short\n", ("--password", file.name), "add --short-password"), ("", ("--user", "shop"), "requires a password"),
                                 ("\n", ("--password", file.name, "--short-password"), "is empty")):
            with open(file.name, "w") as secret:
                secret.write(text)
            ran = Ran(*words, *more)
            self.assertTrue(ran.status == USAGE and said in ran.err, ran)
        for encoding in "utf-8", "utf-16-le", "utf-16-be":
            with open(file.name, "w", encoding=encoding) as secret:
                secret.write("\ufeffkäse\r\n")
            wire = self.serve("--password", file.name, "--short-password", "--user", "shop", "--user", "jobs")
            for command in "AUTH root käse", "AUTH shop other":
                self.fails("^WRONGPASS", command)
            self.assertEqual(wire.pipeline([["AUTH", "shop", "käse"], ["AUTH", "käse"]]), [("+", b"OK")] * 2)
            self.assertIn(b"proto", self.gateway.connect()("HELLO", 3, "AUTH", "jobs", "käse"))

    def test_tls(self):
        folder = self.enterContext(tempfile.TemporaryDirectory(prefix="cartwheel-tls-"))
        certificate, key = make_pair(folder, "certificate", "key")
        wire = self.serve("--tls-certificate", certificate, "--tls-key", key)
        for status, file in ((USAGE, certificate), (REFUSED, key)):
            ran = Ran("redis", "--listen", "%s:%d" % self.gateway.address, "--node", self.node.client_endpoint,
                      "--tls-certificate", certificate, "--tls-key", file)
            self.assertEqual(ran.status, status, ran)
        self.gateway.connect().socket.sendall(b"SET clear 1\r\n")
        context = ssl.create_default_context(cafile=certificate)
        wire.socket = context.wrap_socket(wire.socket, server_hostname=harness.address())
        wire.file = wire.socket.makefile("rb")
        value = os.urandom(MIB)
        replies = wire.pipeline([["GET", "clear"]] * 9000 + [["SET", "tls", value], ["GET", "tls"], ["QUIT"]])
        self.assertTrue([text for _, text in replies[-4:]] == [None, b"OK", value, b"OK"])
        self.assertEqual(wire.file.read(), b"")

    def test_the_figures_of_redis_cli(self):
        wire = self.serve("--relaxed", "a*", "--relaxed", "b*")
        wire.pipeline([["SELECT", 9], ["INFO"], ["SET", "text", "x" * 1000], ["HSET", "cart", "tea", "12", "milk", "3"]])
        self.assertEqual([wire("MEMORY", "USAGE", *words.split()) for words in ("text", "cart SAMPLES 0", "none")], [1004, 14, None])
        self.fails("^ERR syntax", "MEMORY USAGE text SAMPLES")
        self.assertEqual(wire("CONFIG", "GET", "databases", "relaxed"), [b"databases", b"16", b"relaxed", b"a* b*"])
        self.assertRegex(wire("INFO"), b"(?s)blocked_clients:0.*db9:keys=")

    def test_metrics(self):
        listen = "%s:%d" % (harness.address(), free_port())
        self.serve("--metrics", listen).pipeline([["SET", "counted", 1], ["XADD"]])
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open("http://%s/metrics" % listen) as page:
            text = page.read().decode()
        figures = dict(re.findall(r"^cartwheel_redis_(\w+) (\S+)$", text, re.M))
        buckets = [(float(bound), int(count)) for bound, count in re.findall(r'_seconds_bucket\{le="(.*)"\} (\d+)', text)]
        self.assertEqual(([count for _, count in buckets], buckets[-1]), (sorted(count for _, count in buckets), (float("inf"), 2)))
        self.assertEqual({count for bound, count in buckets if bound >= float(figures["command_duration_seconds_sum"])}, {2})
        self.assertEqual([figures[name] for name in ("commands_total", "refused_total", "held_bytes")], ["2", "1", "0"])
        with open(os.path.join(SOURCE, "docs/reference/metrics.md"), encoding="utf-8") as file:
            section = file.read().split("## The Redis gateway")[1].split("\n## ")[0]
        self.assertEqual([name for name in figures if "`%s`" % name not in section], [])
        with open(os.path.join(SOURCE, "config/prometheus/rules.yml"), encoding="utf-8") as file:
            self.assertEqual(set(re.findall(r"cartwheel_redis_(\w+)", file.read())) & set(figures),
                             {"connections_rejected_total", "merged_commands_total", "overloaded_total", "refused_total"})

    def test_a_gateway_that_has_stood_still_drops_the_writes_of_clients_that_have_gone(self):
        stays = self.serve("--timeout", "1500")
        gone, pipeline = self.gateway.connect(), self.gateway.connect()
        gone("PING"), pipeline("PING")
        self.gateway.process.send_signal(signal.SIGSTOP)
        try:
            for wire, key, count in (gone, "gone", 1), (pipeline, "gone", 40), (stays, "stays", 1):
                wire.socket.sendall(encode(["INCR", key]) * count)
            sent = time.monotonic()
            gone.close(), pipeline.close()
            wait_for(lambda: time.monotonic() > sent + 1.7, "the gateway's time-out")
        finally:
            self.gateway.process.send_signal(signal.SIGCONT)
        self.assertEqual(stays.receive(), (":", 1))
        wait_for(lambda: self.gateway.figure("abandoned_commands") == 41, "the end of those writes")
        self.assertEqual(stays("GET", "gone"), None)

    def test_sighup_ends_no_server(self):
        wire, node = self.serve(), self.node.client_endpoint
        with Gateway(node) as http, Web(self.node) as web:  # each must end with status 0
            for server in (self.gateway, http, web):
                server.process.send_signal(signal.SIGHUP)
            self.assertEqual((wire("ECHO", "on"), http.ask("GET", "/openapi.json")[0]), (b"on", 200))

    def test_sigterm_answers_what_has_started(self):
        wire = self.serve()
        self.node.pause()
        try:
            wire.socket.sendall(b"SET last 1\n")
            wait_for(lambda: self.gateway.figure("rounds"), "the batch", SECONDS)
            self.gateway.process.terminate()
        finally:
            self.node.resume()
        self.assertEqual(wire.file.read(), b"+OK\r\n")


if __name__ == "__main__":
    harness.main()
