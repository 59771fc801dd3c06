#!/usr/bin/python3
"""test_redis_move.py - `import --redis` with --live, --replace and --verify, and `export --redis`.

The model is the source itself: after a move, the target has to show the same keys. A tap between the command and Redis makes
each race happen at an exact point. REDIS_SERVER may name another Redis."""
import contextlib
import os
import random
import re
import select
import signal
import socket
import subprocess
import tempfile
import threading
import unittest

import harness
from certificates import make_pair
from commands import ABSENT, DONE, REFUSED, Ran, environment, start
from real_redis import REDIS, SECONDS, RealRedis, Wire, encode
from redis_gateway import RedisGateway
from sources import SOURCE

LONG = b"l" * 1024  # Outside database 0, its stored name ends with a hash.


def contents(side):
    """Each release of Redis prints a score with other digits."""
    return {name: ([(member, float(score)) for member, score in content] if isinstance(content, list) else content, end)
            for name, (content, end) in side.dump().items()}


class Tap:
    """Relays connections to a Redis. `before[BYTES]` runs once, before a request that has those bytes is passed on."""

    def __init__(self, case, address):
        self.target, self.before, self.open = address, {}, []
        self.listener = case.enterContext(socket.create_server((address[0], 0)))
        self.url = "redis://%s:%d" % self.listener.getsockname()
        self.gate = threading.Lock()  # While the test holds it, no new connection is served.
        threading.Thread(target=self.accept, daemon=True).start()

    def accept(self):
        with contextlib.suppress(OSError):
            while True:
                near = self.listener.accept()[0]
                threading.Thread(target=self.carry, args=(near,), daemon=True).start()

    def carry(self, near):
        with self.gate:
            self.open.append(near)
        with contextlib.suppress(OSError), near, socket.create_connection(self.target) as far:
            while data := (source := select.select([near, far], [], [])[0][0]).recv(1 << 20):
                if source is near:
                    for request in [one for one in self.before if one in data]:
                        self.before.pop(request)()
                (far if source is near else near).sendall(data)

    @contextlib.contextmanager
    def cut(self):
        with self.gate:
            while self.open:
                with contextlib.suppress(OSError):
                    self.open.pop().shutdown(socket.SHUT_RDWR)
            yield


class Mover:
    """A command with --live."""

    def __init__(self, case, words):
        self.case, self.log = case, case.enterContext(tempfile.NamedTemporaryFile())
        self.process = start(*words, "--live", stdout=self.log, stderr=self.log)
        case.addCleanup(self.process.wait)
        case.addCleanup(self.process.kill)

    def said(self):
        with open(self.log.name, errors="replace") as file:
            return file.read()

    def says(self, text, times=1):
        harness.wait_for(lambda: self.process.poll() is not None or self.said().count(text) >= times, repr(text), SECONDS)
        self.case.assertGreaterEqual(self.said().count(text), times, self.said())
        return self

    def ends(self, status=DONE):
        self.case.assertEqual(self.process.wait(SECONDS), status, self.said())
        return self.said()

    def stop(self, status=DONE):
        self.process.terminate()
        return self.ends(status)


@unittest.skipUnless(REDIS, "needs redis-tools")
class Sides(harness.Case):
    options = {"durability": "none", "partitions": 2}

    def setUp(self):
        super().setUp()
        self.cluster = RedisGateway(self, [self.node], "--allow-flush").connect()
        self.cluster("FLUSHALL")
        self.start_redis()

    def start_redis(self, *options):
        self.server = RealRedis(self, *options)
        self.redis, self.tap = Wire(self, self.server.address), Tap(self, self.server.address)

    def words(self, verb, *more, url=None):
        return ["--node", self.node.client_endpoint, "--timeout", "10000", verb, "--redis", url or self.tap.url, *more]

    def once(self, *words, status=DONE, url=None, **options):
        ran = Ran(*self.words(*words, url=url), **options)
        self.assertEqual(ran.status, status, ran)
        return ran.out.decode() + ran.err

    def live(self, *words):
        return Mover(self, self.words(*words)).says("in step")

    def expect_equal(self):
        redis, cluster = contents(self.redis), contents(self.cluster)
        for name in redis.keys() | cluster.keys():
            one, other = redis.get(name), cluster.get(name)
            self.assertTrue(one and other and one[0] == other[0] and abs(one[1] - other[1]) < 5000,
                            "against the model: %.100r is %.300r in Redis, and %.300r in the cluster" % (name, one, other))

    def change(self, side, draw, count):
        def word():
            return bytes(draw.choices(b"\0\xffhsz\r\n1", k=draw.randrange(3)))
        for _ in range(count):
            key = draw.choice((word() + b"k", b"hot", LONG))
            side.pipeline([("SELECT", draw.choice((0, 0, 3, 15))), draw.choice((
                ("SET", key, word()), ("SET", key, 5, "EX", draw.randrange(1000, 9000)), ("INCRBY", key, 7), ("DEL", key),
                ("EXPIRE", key, draw.randrange(1000, 9000)), ("PERSIST", key), ("HSET", key, word(), word()), ("HDEL", key, word()),
                ("HINCRBY", key, word(), -2), ("SADD", key, word()), ("SREM", key, word()), ("ZINCRBY", key, 3, word()),
                ("ZADD", key, draw.choice(("0.1", "-inf", "1e100", "-0")), word()), ("ZREM", key, word())))])


class Races(Sides):
    """These tests catch the mistakes in tests/tools/broken/move-*.patch."""

    def write_after_the_read(self, value, then=lambda: None):
        """The command asks for the expiry time once it has the value."""
        self.tap.before[encode(["PTTL", "k"])] = lambda: (self.redis("SET", "k", value), then())

    def test_a_write_during_the_first_pass(self):
        self.redis("SET", "k", "old")
        self.write_after_the_read("new")
        self.live("import").stop()
        self.expect_equal()

    def test_a_write_before_each_ping(self):
        def write():
            self.redis("INCR", "k")
            self.tap.before[encode(["PING"])] = write
        self.tap.before[encode(["PING"])] = write
        self.live("import").stop()
        self.expect_equal()

    def test_a_write_during_the_copy_of_its_key(self):
        mover = self.live("import")
        self.write_after_the_read("second")
        Wire(self, self.server.address)("SET", "k", "first")
        harness.wait_for(lambda: self.cluster("GET", "k"), "the copy", SECONDS)
        mover.stop()
        self.expect_equal()

    def test_a_signal_during_a_round(self):
        mover = self.live("import")
        self.write_after_the_read("last", mover.process.terminate)
        Wire(self, self.server.address)("SET", "k", "first")
        mover.ends()
        self.expect_equal()

    def test_writes_without_a_connection(self):
        self.redis("MSET", "changed", 1, "deleted", 1, "same", 1)
        mover = self.live("import")
        with self.tap.cut():
            self.redis.pipeline([("SET", "changed", 2), ("DEL", "deleted"), ("SET", "new", 1)])
        said = mover.says("in step", 2).stop()
        self.expect_equal()
        self.assertRegex(said, "does not answer .*; trying again\n(.|\n)*imported: 3 keys after 6 writes")

    def test_a_flush(self):
        self.redis("SET", "k", 1)
        mover = self.live("import")
        self.redis("FLUSHDB")
        mover.stop()
        self.expect_equal()

    def test_a_new_database(self):
        mover = self.live("import")
        self.redis.pipeline([("SET", "k", 0), ("SELECT", 7), ("SET", "k", 7)])
        mover.stop()
        self.expect_equal()


class Moves(Sides):
    def test_random_writes_move_in_and_out(self):
        draw = random.Random(self.draw_seed())
        for verb, source in ("import", self.redis), ("export", self.cluster):
            self.change(source, draw, 200)
            source.pipeline([("SELECT", 2), ("SET", LONG, "v")])
            mover = self.live(verb, "--replace")
            self.change(source, draw, 300)
            source.pipeline([("SELECT", 2), ("DEL", LONG)])
            mover.stop()
            self.expect_equal()
            self.assertIn("both sides are equal", self.once("import", "--verify"))
        self.assertIn("after 0 writes", self.once("export", "--replace"))

    def test_a_target_with_keys_needs_replace(self):
        for verb, source, target in ("import", self.redis, self.cluster), ("export", self.cluster, self.redis):
            source.pipeline([("FLUSHALL",), ("SET", "both", "source")])
            target("MSET", "both", "target", "extra", 1)
            self.assertRegex(self.once(verb, "--live", status=REFUSED), "already has keys.*--replace")
            self.assertEqual(target("GET", "both"), b"target")
            self.once(verb, "--replace")
            self.assertEqual(target("MGET", "both", "extra"), [b"source", None])
        self.once("export", status=REFUSED)

    def test_only_selected_keys_are_touched(self):
        for verb, source, target in ("import", self.redis, self.cluster), ("export", self.cluster, self.redis):
            for side in source, target:
                side("FLUSHALL")
            target.pipeline([("SELECT", 0), ("SET", "a:0", 1), ("SELECT", 1), ("SET", "b:own", 1)])
            mover = Mover(self, self.words(verb, "--prefix", "a:", url=self.tap.url + "/1")).says("in step")
            source.pipeline([("SELECT", 0), ("SET", "a:1", 1), ("SELECT", 1), ("MSET", "a:1", 1, "b:1", 1)])
            mover.stop()
            self.assertEqual(set(target.dump()), {(0, b"a:0"), (1, b"b:own"), (1, b"a:1")})
            self.once("import", "--verify", "--prefix", "a:", url=self.tap.url + "/1")

    def test_keys_that_cannot_move(self):
        self.redis.pipeline([("RPUSH", "jobs", "mail"), ("MSET", "turns", 1, "grows", 1), ("SET", "n" * 70000, 1)])
        mover = self.live("import")
        self.redis.pipeline([("DEL", "turns", "n" * 70000), ("RPUSH", "turns", 1), ("SETRANGE", "grows", 1 << 20, "x")])
        self.assertRegex(mover.stop(REFUSED), '"grows": a value has .*\n(.|\n)*imported: 0 keys .*, 2 of other types, 1 refused')
        self.assertEqual(self.cluster.dump(), {})
        self.cluster("MSET", "jobs", "ours", "good", 1)
        self.assertIn('"jobs": Redis has a list of that name', self.once("export", "--replace", status=REFUSED))
        self.assertEqual([self.redis(*one) for one in (("LLEN", "jobs"), ("LLEN", "turns"), ("EXISTS", "grows", "good"))], [1, 1, 2])

    def test_verify_names_each_difference(self):
        for side, word in (self.redis, "redis"), (self.cluster, "cluster"):
            side.pipeline([("SET", "same", 1, "EX", 900), ("SET", word, 1), ("HSET", "value", "f", word), ("SET", "time", 1, "EX", 100 * len(word)),
                           ("SELECT", 4), ("SET", word.encode() + LONG[len(word):], 1), ("SELECT", 0)])
        self.redis.pipeline([("RPUSH", "jobs", 1), ("RPUSH", "type", 1), ("SET", "busy", 1), ("SET", "", 1)])
        self.cluster("SET", "type", 1)
        self.tap.before[encode(["PTTL", "cluster"])] = self.tap.before[encode(["TYPE", "cluster"])] = lambda: self.redis("DEL", "busy")
        said = self.once("import", "--verify", status=ABSENT).replace(LONG[7:].decode(), "...")
        self.assertEqual(sorted(said.splitlines()), [
            'database 0, key "": its name has 0 bytes; a stored key has 1 to 1024', 'database 0, key "cluster": only the cluster has it',
            'database 0, key "redis": only Redis has it', 'database 0, key "time": the expiry times differ',
            'database 0, key "type": the types differ', 'database 0, key "value": the values differ',
            'database 4, key "cluster...": only the cluster has it', 'database 4, key "redis...ll": only Redis has it',
            "the two sides differ in 8 keys, 2 of other types"])

    def test_a_redis_that_names_no_changes(self):
        self.start_redis("--rename-command", "CLIENT", "")
        self.redis("MSET", "deleted", 1, "renewed", 1)
        mover = self.live("import").says("each round has to read all keys")
        self.redis.pipeline([("DEL", "deleted"), ("EXPIRE", "renewed", 500), ("SADD", "new", 1)])
        mover.stop()
        self.expect_equal()

    def test_an_export_refills_a_redis_that_has_restarted(self):
        self.cluster("MSET", "kept", 1, "deleted", 1, "lost", 1)
        mover = self.live("export")
        with self.tap.cut():
            self.cluster("DEL", "deleted")
            self.redis.pipeline([("DEL", "lost"), ("SET", "stranger", 1)])
        mover.says("in step", 2).stop()
        self.assertEqual(self.redis("DEL", "stranger"), 1)
        self.expect_equal()

    def test_an_import_outlives_its_node(self):
        mover = Mover(self, [*self.words("import"), "--timeout", "300"]).says("in step")
        self.node.stop()
        self.redis("SET", "k", 1)
        mover.says("trying again")
        self.node.start()
        mover.says("in step", 2).stop()
        self.expect_equal()

    def test_a_last_round_that_fails_is_no_success(self):
        impatient, *others = movers = [self.live(verb) for verb in ("import", "import", "export")]
        self.server.process.kill()
        self.server.process.wait()
        for mover in movers:
            mover.process.send_signal(signal.SIGINT)
        harness.wait_for(lambda: impatient.process.terminate() or impatient.process.poll() is not None, "its end", SECONDS)
        self.assertIn("interrupted by a second signal", impatient.ends(REFUSED))
        for mover in others:
            self.assertIn("stopped early", mover.ends(REFUSED))

    def test_an_export_has_what_native_clients_wrote(self):
        self.put(b"siblings", b"older")
        self.put(b"siblings", b"newer", ttl=500)
        self.put(b"\xff\xffforeign", b"v")
        self.put(b"fields", b"1", field=b"stays")
        self.put(b"fields", b"2", field=b"ends", ttl=500)
        self.ok("add", key=b"counter", amount=-4)
        said = self.once("export")
        self.expect_equal()
        self.assertEqual(self.redis("GET", "siblings"), b"newer")
        if "expire before their keys" not in said:
            self.assertEqual([round(left, -2) for left in self.redis("HTTL", "fields", "FIELDS", 2, "ends", "stays")], [500, 0])
            self.once("import", "--verify")

    def test_a_set_in_both_spellings(self):
        for key, plain in (b"set", b"plain"), (b"long", b"m" * 255):
            self.ok("write", key=key, changes=[{"op": "put", "field": name} for name in (plain, b"\xffsprefixed")])
        self.assertIn('"long": the name of a member is too long', self.once("export", status=REFUSED))
        self.assertEqual(self.redis.dump(), {(0, b"set"): ({b"plain", b"prefixed"}, -1)})

    def test_the_rights_that_the_manual_names(self):
        with open(os.path.join(SOURCE, "docs/redis/redis-move.md"), encoding="utf-8") as file:
            reading, following, writing = (one.split() for one in re.findall(r"`(\+[^`]*)` \|", file.read()))
        password = self.enterContext(tempfile.NamedTemporaryFile("w"))
        print("sesame", file=password, flush=True)
        for verb, source, rights in ("import", self.redis, reading + following), ("export", self.cluster, writing):
            self.redis("ACL", "SETUSER", verb, "on", ">sesame", "~*", "resetchannels", *rights)
            mover = self.live(verb, "--replace", "--user", verb, "--password", password.name)
            source.pipeline([("SELECT", 1), ("HSET", verb, "f", "v"), ("EXPIRE", verb, 900)])
            self.assertNotIn("warning", mover.stop())
            self.expect_equal()

    def test_an_idle_move_keeps_its_connections(self):
        self.start_redis("--timeout", "2")
        mover = self.live("import")
        self.assertEqual(Wire(self, self.server.address).socket.recv(1), b"")  # Redis has closed a younger connection.
        Wire(self, self.server.address)("SET", "k", 1)
        self.assertNotIn("trying again", mover.stop())

    def test_a_redis_that_takes_no_writes(self):
        self.cluster("SET", "k", 1)
        self.redis("CONFIG", "SET", "maxmemory", 1)
        self.assertIn("refuses a write: OOM", self.once("export", status=REFUSED))
        self.start_redis("--databases", "1")
        self.cluster.pipeline([("DEL", "k"), ("SELECT", 1), ("SET", "k", 1)])
        self.assertIn("refuses SELECT", self.once("export", status=REFUSED))
        self.assertEqual(self.redis("DBSIZE"), 0)

    def test_tls_checks_the_certificate(self):
        folder = self.enterContext(tempfile.TemporaryDirectory())
        certificate, key = make_pair(folder, "certificate", "key")
        host, port = harness.host_port(harness.free_endpoints(1)[0])
        self.start_redis("--tls-port", str(port), "--tls-cert-file", certificate, "--tls-key-file", key, "--tls-auth-clients", "no")
        self.redis("SET", "large", os.urandom(1 << 20))
        trusting, url = environment(SSL_CERT_FILE=certificate), "rediss://%s:%d" % (host, port)
        self.once("import", url=url, env=trusting)
        self.redis("FLUSHALL")
        self.once("export", url=url, env=trusting)
        self.expect_equal()
        self.assertIn("not trusted: self", self.once("import", url=url, status=REFUSED))
        self.assertIn("use rediss://", self.once("import", url="%s:%d" % (host, port), status=REFUSED))
        subprocess.run(["openssl", "req", "-x509", "-key", key, "-subj", "/CN=other", "-out", certificate], check=True)
        self.redis("CONFIG", "SET", "tls-cert-file", certificate[:-len("certificate")] + "./certificate")
        self.assertIn("not trusted: IP address mismatch", self.once("import", url=url, env=trusting, status=REFUSED))

    def test_an_rdb_file_gets_advice(self):
        self.redis("SAVE")
        path = os.path.join(self.redis("CONFIG", "GET", "dir")[1].decode(), "dump.rdb")
        ran = Ran("--node", self.node.client_endpoint, "import", path)
        self.assertEqual(ran.status, REFUSED)
        self.assertIn("is an RDB file; load it with `redis-server", ran.err)


if __name__ == "__main__":
    harness.main()
