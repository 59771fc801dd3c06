#!/usr/bin/python3
# tier: short
# sanitized: yes
"""test_redis_import.py - `cartwheel import --redis` from a real or a replayed Redis, read back by a native client."""
import os
import random
import re
import signal
import socketserver
import threading
import time
import unittest

import harness
from commands import ABSENT, DONE, REFUSED, USAGE, Ran, start
from real_redis import REDIS, SECONDS, RealRedis, Wire, encode
from redis_gateway import RedisGateway

MIB = 1 << 20


def stored_key(database, key):
    return bytes([255, database]) + key if database or key[0] == 255 else key


def stored_content(content):
    """{field: values}; None is the key's own value."""
    if isinstance(content, set):
        return {b"\xffs" + member: [b""] for member in content}
    if isinstance(content, list):
        return {b"\xffz" + member: [repr(float(score)).removesuffix(".0").encode()] for member, score in content}
    if isinstance(content, dict):
        return {b"\xffh" + name if name[:1] in b"\xff" else name: [value] for name, value in content.items()}
    return {None: [content]}


# The end of INFO, in the form of Redis 7.0, Redis 8.8 and Valkey 9.1.
REDIS_7 = b"# Keyspace\r\ndb0:keys=1,expires=0,avg_ttl=0"
REDIS_8 = REDIS_7 + b",subexpiry=1\r\n\r\n# Keysizes\r\ndb0_distrib_hashes_items:2=1"
VALKEY_9 = REDIS_7 + b",keys_with_volatile_items=1"


class ReplayedRedis:
    """Has one hash, and neither counts nor announces flushes. `ends` is the reply to HPTTL:
    by default an hour, no expiry, and gone."""

    def __init__(self, case: unittest.TestCase, info: bytes = REDIS_8,
                 ends: bytes = b"*3\r\n:3600000\r\n:-1\r\n:-2") -> None:
        replies = {b"INFO all": b"$%d\r\n%s\r\n" % (len(info) + 2, info), b"PING": b"-NOPERM no right to PING",
                   b"SCAN 0 COUNT 128": b"*2\r\n$1\r\n0\r\n*1\r\n$1\r\nh",
                   b"TYPE h": b"+hash", b"HLEN h": b":3", b"PTTL h": b":-1",
                   b"MEMORY USAGE h SAMPLES 0": b":90",
                   b"HGETALL h": encode(["token", 1, b"\xff", 2, "gone", 3])[:-2],
                   b"HPTTL h FIELDS 3 token \xff gone": ends}

        class Handler(socketserver.StreamRequestHandler):
            def handle(self) -> None:
                while head := self.rfile.readline():
                    lines = [self.rfile.readline()[:-2] for _ in range(2 * int(head[1:]))]
                    self.wfile.write(replies[b" ".join(lines[1::2])] + b"\r\n")
        server = case.enterContext(socketserver.ThreadingTCPServer(("127.0.0.1", 0), Handler))
        self.address = "%s:%d" % server.server_address
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        case.addCleanup(server.shutdown)


class FromNewerServers(harness.Case):
    options = {"durability": "none", "partitions": 2}

    def copy(self, status: int, *replies: bytes) -> str:
        ran = Ran("--node", self.node.client_endpoint, "--timeout", "10000", "import", "--redis", ReplayedRedis(self, *replies).address)
        self.assertEqual(ran.status, status, ran)
        return ran.err

    def test_a_server_that_shows_no_flush(self) -> None:
        self.assertRegex(self.copy(DONE), "warning: .* cannot notice a flush")
        ran = Ran("--node", self.node.client_endpoint, "import", "--replace", "--redis", ReplayedRedis(self).address)
        self.assertTrue(ran.status == REFUSED and "cannot notice a flush; allow" in ran.err, ran)

    def hours_left(self) -> dict[bytes, list[int]]:
        return {field["name"]: [round((one["ends"] / 1000 - time.time()) / 3600) for one in field["times"] if "ends" in one]
                for field in self.ok("get", key=b"h", fields=True, times=True)["fields"]}

    def test_a_key_is_read_once_with_the_expiry_of_its_fields(self) -> None:
        for info in REDIS_8, VALKEY_9:
            self.assertIn("imported 1 key, skipped 0", self.copy(DONE, info))
            self.assertEqual(self.hours_left(), {b"token": [1], b"\xffh\xff": []})
        self.copy(DONE, REDIS_7, b"-ERR unknown command 'HPTTL'")
        self.assertEqual(self.hours_left(), {b"token": [], b"\xffh\xff": [], b"gone": []})
        self.copy(DONE, REDIS_8, b"*3\r\n:400000000000\r\n:-2\r\n:-2")
        self.assertEqual(self.hours_left(), {b"token": [10 * 365 * 24]})
        self.assertIn("imported 0 keys", self.copy(DONE, REDIS_8, b"*3" + 3 * b"\r\n:-2"))

    def test_a_dry_run_names_hashes_whose_fields_expire_and_the_commands_that_the_gateway_lacks(self) -> None:
        def look(*replies: bytes) -> str:
            ran = Ran("--node", self.node.client_endpoint, "--timeout", "10000", "import", "--dry-run",
                      "--redis", ReplayedRedis(self, *replies).address)
            self.assertEqual((ran.status, "1 key can move" in ran.err), (DONE, True), ran)
            return ran.out.decode()
        self.assertNotIn("expire", look(REDIS_8, b"*3" + 3 * b"\r\n:-1") + look(REDIS_7, b"-ERR unknown command 'HPTTL'"))
        said = look(VALKEY_9)
        self.assertIn('key "h": has fields that expire\nwarning: 1 hash has', said)
        lacking = re.findall(r"\bH[A-Z]+", said)
        self.assertLessEqual({"HEXPIRE", "HTTL", "HPERSIST", "HGETEX", "HSETEX"}, set(lacking))
        gateway = RedisGateway(self, [self.node]).connect()
        for command in lacking:
            self.assertIn("'%s' is not supported" % command, str(gateway.pipeline([(command, "h", "FIELDS", 1, "token")])))

    def test_an_expiry_that_cannot_be_copied_is_reported(self) -> None:
        for info, ends, said in ((REDIS_8, b"-ERR unknown command 'HPTTL'", "refuses HPTTL"),
                                 (VALKEY_9, b"-ERR unknown command 'HPTTL'", "refuses HPTTL"),
                                 (REDIS_7, b"-NOPERM", "refuses HPTTL"),
                                 (REDIS_8, b"*4" + 4 * b"\r\n:1", "unexpected reply"),
                                 (REDIS_8, b"*3" + 3 * b"\r\n+1", "unexpected reply"),
                                 (REDIS_8, b"-WRONGTYPE", '"h": its type changed')):
            self.assertIn(said, self.copy(REFUSED, info, ends))


@unittest.skipUnless(REDIS, "needs redis-tools")
class FromRedis(harness.Case):
    options = {"durability": "none", "partitions": 2}

    def source(self, *options):
        self.redis = RealRedis(self, *options)
        self.words = ["--node", self.node.client_endpoint, "--timeout", "10000", "import", "--redis", "%s:%d" % self.redis.address]
        return Wire(self, self.redis.address)

    def copy(self, *more, status=DONE):
        ran = Ran(*self.words, *more)
        self.assertEqual(ran.status, status, ran)
        return ran.err

    def read(self, key):
        reply = self.client.op("get", key=key, fields=True, times=True)
        self.assertNotIn("count", reply)
        content = {field["name"]: field["values"] for field in reply.get("fields", [])}
        return {**content, **({None: reply["values"]} if reply.get("values") else {})}, reply.get("ends", -1)

    def expect_copy(self, redis):
        for name, (content, end) in redis.dump().items():
            found, found_end = self.read(stored_key(*name))
            self.assertTrue(found == stored_content(content), (name, str(found)[:500], str(content)[:500]))
            self.assertTrue(-1000 < found_end - end < 60000, (name, end, found_end))

    def test_each_run_leaves_what_redis_has(self):
        draw = random.Random(self.draw_seed())
        redis = self.source()

        def word():
            return bytes(draw.choices(b"\0\1\xff\xffhs\r\n%a", k=draw.randrange(4)))
        names = sorted({(draw.choice((0, 0, 0, 1, 15)), word() + b"k" + word()) for _ in range(400)})
        for changed in (names, [], draw.sample(names, 150)):
            for database, key in changed:
                redis("SELECT", database)
                redis("DEL", key)
                command, words = draw.choice((("SET", 1), ("HSET", 2), ("HSET", 12), ("SADD", 5), ("ZADD", 6)))
                redis(command, key, *(draw.choice((7, 0.1, -1e300, "-inf")) if command == "ZADD" and i % 2 == 0 else word() for i in range(words)))
                if draw.random() < 0.5:
                    redis("PEXPIRE", key, draw.randrange(10 ** 7, 10 ** 11))
            self.assertIn("imported %d keys, skipped 0 keys\n" % len(names), self.copy())
            self.expect_copy(redis)

    def test_a_count_and_an_ended_key_are_replaced(self):
        redis = self.source()
        redis("MSET", "counted", "5", "ended", "new")
        self.assertEqual(Ran("--node", self.node.client_endpoint, "add", "counted", "3").status, DONE)
        self.ok("write", key=b"ended", changes=[{"op": "put", "field": b"old"}], ttl_ms=1)
        self.copy()
        self.expect_copy(redis)

    def test_keys_at_the_limits(self):
        redis = self.source()
        redis("SET", b"k" * 1024, b"v" * MIB)
        redis("SADD", "wide", b"m" * 253, *range(9999))
        redis("HSET", "heavy", *(word for i in range(1000) for word in (b"%255d" % i, b"v" * 4190)))
        redis("EXPIRE", "heavy", 86400)
        for _ in range(2):
            self.copy()
            self.expect_copy(redis)

    def test_other_keys_are_named_and_left_out(self):
        redis = self.source("--databases", "17")
        redis("SET", "good", "v")
        cases = [("type list", "RPUSH", "list", "a"), ("254 bytes", "ZADD", "zset", 1, "m" * 254),
                 ("type stream", "XADD", "stream", "*", "a", "b"), ("0 bytes", "SET", "", "v"),
                 ("1025 bytes", "SET", "n" * 1025, "v"), ("limits/value", "SET", "big", b"v" * (MIB + 1)),
                 ("limits/value", "HSET", "bigfield", "a", "b", "f", b"v" * (MIB + 1)),
                 ("4 times", "HSET", "bighash", *(word for i in range(5) for word in (i, b"v" * MIB))),
                 ("10001 members", "SADD", "crowd", *range(10001)), ("254 bytes", "SADD", "long", "a", "m" * 254),
                 ("it takes", "HSET", "unread", *(word for i in range(9) for word in (i, b"v" * MIB)))]
        for _, *command in cases:
            redis(*command)
        redis("SELECT", 16)
        redis("SET", "\x1b", "v")
        said = self.copy(status=REFUSED)
        for why, _, key, *_ in cases:
            self.assertRegex(said, 'database 0, key "%s": .*%s' % (key[:1024], why))
            self.assertEqual(self.read(key.encode())[0], {})
        self.assertIn('database 16, key "\\x1b": the last database is 15', said)
        self.assertIn("imported 1 key, skipped 12 keys", said)
        self.assertIn("imported 1 key, skipped 0 keys", self.copy("--prefix", "go"))
        self.copy("--prefix", "none", status=ABSENT)

    def test_passwords(self):
        redis = self.source("--requirepass", "a %s b")
        redis("AUTH", "a %s b")
        redis("SET", "secret", "v")
        redis("ACL", "SETUSER", "anna", "on", ">hers", "~*", "+@read", "+info", "+select")
        path = os.path.join(self.node.folder, "password")
        self.assertIn("give --password", self.copy(status=REFUSED))
        self.assertIn("cannot be read", self.copy("--password", path, status=REFUSED))
        for password, more, status in ("a %s b\n", (), DONE), ("hers", (), REFUSED), ("\ufeffhers\r\n", ("--user", "anna"), DONE):
            with open(path, "w", encoding="utf-8") as file:
                file.write(password)
            self.assertIn("WRONGPASS" if status else "--short-password\nimported 1 key", self.copy("--password", path, *more, status=status))
        redis("ACL", "SETUSER", "anna", "-get")
        self.assertIn("refuses GET: NOPERM", self.copy("--password", path, "--user", "anna", status=REFUSED))

    def test_servers_that_cannot_be_read(self):
        self.source("--cluster-enabled", "yes", "--cluster-port", str(harness.host_port(harness.free_endpoints(1)[0])[1]))
        self.assertIn("Redis Cluster", self.copy(status=REFUSED))
        self.redis.process.kill()
        self.redis.process.wait()
        self.assertIn("cannot be reached", self.copy(status=REFUSED))
        self.source("--replicaof", *map(str, self.redis.address))
        self.assertIn("lost its master", self.copy(status=REFUSED))

    def test_a_redis_that_dies(self):
        redis = self.source()
        redis.pipeline([("RPUSH", "%01000d" % i, "v") for i in range(3000)])
        with start(*self.words) as program:
            program.stderr.readline()  # the names fill the pipe, so the import cannot end yet
            self.redis.process.send_signal(signal.SIGKILL)
            self.redis.process.wait()
            self.assertRegex(program.stderr.read()[-500:], b"Redis at .* does not answer .*\n.*stopped early")
            self.assertEqual(program.wait(SECONDS), REFUSED)

    def test_usage(self):
        self.source()
        self.assertIn("imported 0 keys", self.copy())
        for more in ["file"], ["--csv"], ["--merge"], ["--skip-bad"], ["--user", "anna"], ["--tls-name", "redis"], ["--verify", "--dry-run"], ["--database", "1"]:
            self.copy(*more, status=USAGE)
        self.words[-1] = "http://" + self.words[-1]
        self.assertIn("HOST:PORT", self.copy(status=USAGE))


if __name__ == "__main__":
    harness.main()
