#!/usr/bin/python3
# tier: release
# sanitized: yes
"""test_redis_move.py - `import --redis` with --live, --replace and --verify, and `export --redis`.

The model is the source itself: after a move, the target has to show the same keys. A tap between the command and Redis makes
each race happen at an exact point. REDIS_SERVER may name another Redis."""
import os
import random
import re
import shlex
import signal
import subprocess
import tempfile
import unittest

import harness
from certificates import make_pair
from commands import ABSENT, DONE, REFUSED, Ran, environment, start
from real_redis import REDIS, SECONDS, RealRedis, Tap, Wire, encode, listens
from redis_gateway import RedisGateway
from sources import SOURCE

LONG = b"l" * 1024  # Outside database 0, its stored name ends with a hash.
RESET = "CONFIG", "RESETSTAT"


def contents(side):
    """Each release of Redis prints a score with other digits."""
    return {name: ([(member, float(score)) for member, score in content] if isinstance(content, list) else content, end)
            for name, (content, end) in side.dump().items()}


def advice(said):
    return shlex.split(re.search(r"\n  (--exclude.*)", said)[1])


class Mover:
    """A command in the background."""

    def __init__(self, case, words, live=True):
        self.case, self.log = case, case.enterContext(tempfile.NamedTemporaryFile())
        self.process = start(*words, *["--live"] * (live and "--live" not in words), stdout=self.log, stderr=self.log)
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

    def expect_kept(self, mover):
        mover.process.wait(SECONDS)
        self.assertTrue(self.cluster("MGET", "k", "other") == [b"1", b"1"], "against the model: %s" % mover.said())
        said = mover.ends(REFUSED)
        self.assertIn("only copy", said)
        self.assertNotIn("stopped early", said)

    def test_a_flush(self):
        self.redis("MSET", "k", 1, "other", 1)
        mover = self.live("import")
        self.redis("FLUSHDB")
        mover.process.terminate()
        self.expect_kept(mover)
        self.assertIn("warning: Redis lacks 2 of the cluster's 2 selected keys", self.once("import", "--replace"))
        self.expect_equal()

    def test_a_flush_within_a_round(self):
        """The key is then absent, or the application has begun it anew."""
        for then in [], [("SET", "k", "anew")]:
            self.redis("MSET", "k", 1, "other", 1)
            mover = self.live("import", "--replace")
            self.tap.before[encode(["TYPE", "k"])] = lambda: Wire(self, self.server.address).pipeline([("FLUSHALL",), *then])
            self.redis("SET", "k", 1)
            self.expect_kept(mover)

    def test_a_flush_within_a_full_scan(self):
        for side in self.redis, self.cluster:
            side("MSET", "k", 1, "other", 1)
        self.tap.before[encode(["SCAN", "0", "COUNT", "128"])] = lambda: self.redis("FLUSHALL")
        self.expect_kept(Mover(self, self.words("import", "--replace")))

    def start_import(self, request, commands, *options):
        """Both sides have the keys. Redis gets the commands just before the import's request."""
        for side in self.redis, self.cluster:
            side("MSET", "k", 1, "other", 1)
        self.tap.before[encode(request)] = lambda: Wire(self, self.server.address).pipeline(commands)
        mover = Mover(self, self.words("import", *options), live="--live" in options)
        harness.wait_for(lambda: not self.tap.before, "the request", SECONDS)
        return mover

    def test_a_flush_at_any_time_of_any_import(self):
        """The first request follows the first connection. The application begins a key anew."""
        for options in [], ["--replace"], ["--replace", "--live"]:
            for request in ["CLIENT", "ID"], ["SCAN", "0", "COUNT", "128"]:
                for reset in [], [RESET]:
                    with self.subTest(options=options, request=request, reset=reset):
                        self.expect_kept(self.start_import(request, [("FLUSHALL",), ("SET", "k", "anew"), *reset], *options))

    def test_a_restart_before_the_first_round(self):
        """The import keeps its first connection until it has listed the cluster."""
        empty = RealRedis(self)
        self.tap.before[b"SUBSCRIBE"] = lambda: setattr(self.tap, "target", empty.address)
        for side in self.redis, self.cluster:
            side("MSET", "k", 1, "other", 1)
        self.expect_kept(Mover(self, self.words("import", "--replace")))

    def test_a_reset_of_the_statistics_alone(self):
        for options in [], ["--replace"], ["--replace", "--live"]:
            self.redis("FLUSHALL")
            mover = self.start_import(["SCAN", "0", "COUNT", "128"], [RESET], *options)
            if "--live" in options:
                mover.says("in step")
                self.redis.pipeline([RESET, ("SET", "k", 2)])
                mover.process.terminate()
            mover.ends()
            self.expect_equal()

    def test_a_reset_that_may_hide_a_loss(self):
        scan = ["SCAN", "0", "COUNT", "128"]
        self.expect_kept(self.start_import(scan, [("SWAPDB", 0, 3), RESET], "--replace"))
        self.redis("SWAPDB", 0, 3)
        mover = self.live("import", "--replace")
        with self.tap.cut():
            self.redis.pipeline([("FLUSHALL",), RESET])
        self.expect_kept(mover)
        self.redis("ACL", "SETUSER", "default", "-subscribe")
        self.expect_kept(self.start_import(scan, [("FLUSHALL",), RESET], "--replace"))

    def test_a_write_between_the_look_and_the_export(self):
        self.redis.pipeline([("RPUSH", "log", 1), ("SET", "k", "old")])
        self.cluster("MSET", "k", "ours", "other", 1)
        self.tap.before[encode(["MULTI"])] = lambda: self.redis("SET", "k", "theirs")
        said = Ran(*self.words("export", "--replace"))
        self.assertTrue(self.redis("MGET", "k", "other") == [b"theirs", b"1"], "against the model: %s" % said)
        self.assertTrue(said.status == REFUSED and '"k": another client' in said.err, said)

    def test_a_delete_behind_the_export(self):
        self.cluster("SET", "k", 1)
        mover = self.live("export")
        self.redis("DEL", "k")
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
        self.assertIn('"stranger": another client', mover.says("in step", 2).stop(REFUSED))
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
        print("open-sesame-please", file=password, flush=True)
        for verb, source, rights in ("import", self.redis, reading + following), ("export", self.cluster, writing):
            self.redis("ACL", "SETUSER", verb, "on", ">open-sesame-please", "resetchannels", *rights)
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
        self.once("import", "--tls-name", "other", url=url, env=trusting)
        self.assertIn("not trusted: hostname mismatch", self.once("import", "--tls-name", "third", url=url, env=trusting, status=REFUSED))

    def test_an_rdb_file_gets_advice(self):
        self.redis("SAVE")
        path = os.path.join(self.redis("CONFIG", "GET", "dir")[1].decode(), "dump.rdb")
        ran = Ran("--node", self.node.client_endpoint, "import", path)
        self.assertEqual(ran.status, REFUSED)
        self.assertIn("is an RDB file; load it with `redis-server", ran.err)


class SharedRedis(Sides):
    """Other clients use the Redis too, and it has a limit on its memory."""

    def limited(self):
        """Returns the options of a user who may not track changes."""
        password = self.enterContext(tempfile.NamedTemporaryFile("w"))
        print("open-sesame-please", file=password, flush=True)
        self.redis("ACL", "SETUSER", "few", "on", ">open-sesame-please", "~*", *"+@read +@write +@transaction +info +select +ping".split())
        return "--user", "few", "--password", password.name

    def figure(self, name):
        return re.search(r"\n%s:(\w+)" % name, self.redis("INFO").decode())[1]

    def test_several_prefixes_and_exclusions(self):
        options = "--prefix a: --prefix a:b --prefix c --prefix c --exclude a:x --exclude c\\x00".split()
        for verb, source, target in ("import", self.redis, self.cluster), ("export", self.cluster, self.redis):
            for side in source, target:
                side("FLUSHALL")
            source("MSET", "a:1", 1, "a:x1", 1, "b", 1)
            target("MSET", "a:old", 1, "a:x2", 1, "d", 1)
            mover = self.live(verb, "--replace", *options)
            source("MSET", "a:b", 1, "c", 1, "c\0", 1, "e", 1)
            self.assertNotIn("warning", mover.stop())
            self.assertEqual(set(target("KEYS", "*")), {b"a:1", b"a:b", b"c", b"a:x2", b"d"})
            self.once("import", "--verify", *options)

    def test_the_options_of_a_look_make_the_move_succeed(self):
        self.redis.pipeline([*(("SET", "session:%d" % i, "x" * 1000) for i in range(300)), ("HSET", "session:cart", "tea", 1),
                             ("SADD", "session:all", *range(10001)), ("SADD", "queues", "default"), ("RPUSH", "queue:default", "job"),
                             ("ZADD", "retry", 1, "j" * 273), ("ZADD", "schedule", 1, "job"), ("RPUSH", b"it's \xff", 1)])
        said = self.once("import", "--dry-run")
        self.assertRegex(said, r"\nsession: +0 +302 +\d.* +1 +string, hash, set\n")
        for line in '"session:all": it has 10001 members', '"retry": the name of a member', "looks like a queue: schedule (1 key)":
            self.assertIn(line, said)
        self.assertEqual(self.cluster.dump(), {})
        options = advice(said)
        self.assertIn("imported 301 keys, skipped 0", self.once("import", *options))
        self.assertIn("after 0 writes", self.once("export", "--replace", *options))

    def test_a_look_leaves_out_no_key_that_only_begins_alike(self):
        moving = {(0, b"login:1"), (0, b"retry_count"), (2, b"log[*]"), (2, b"schedule:1")}
        self.redis.pipeline([("XADD", "log", "*", "a", 1), ("SADD", "queues", "default"), ("ZADD", "retry", 1, "j" * 273),
                             *(one for database, name in moving for one in (("SELECT", database), ("SET", name, 1)))])
        options = advice(self.once("import", "--dry-run"))
        self.assertIn("skipped 0", self.once("import", *options))
        self.assertEqual(set(self.cluster.dump()), moving)
        self.once("export", "--replace", *options)
        self.once("import", "--verify", *options)

    def test_the_options_of_a_refused_export_spare_an_unknown_queue(self):
        for count in 10, 100:
            for side in self.redis, self.cluster:
                side("FLUSHALL")
            stem = "msg%s:" % "ab"[count > 10]
            self.redis.pipeline([("MSET", stem + "id", 1, stem + "0", 1), ("RPUSH", "outbox", 0)])
            self.once("import", "--replace")
            self.redis("MSET", stem + "id", count, *(word for i in range(1, count) for word in (stem + str(i), 1)))
            self.cluster("SET", "session", 1)
            options = advice(self.once("export", "--replace", status=REFUSED))
            self.assertEqual(options, ["--exclude", stem])
            self.once("export", "--replace", *options)
            self.assertEqual((self.redis("DBSIZE"), int(self.redis("GET", stem + "id"))), (count + 3, count))

    def test_a_queue_without_a_list_is_spared(self):
        self.redis("ZADD", "schedule", 1, "the application's")
        self.cluster("SET", "session", 1)
        self.once("export", "--replace")
        for job in ("ZADD", "schedule", 1, '{"class":"Mail","jid":"1f"}'), ("HSET", "rq:job:1f", "status", "scheduled"):
            self.redis(*job)
            self.once("export", "--replace", *advice(self.once("export", "--replace", status=REFUSED)))
            self.assertEqual(self.redis("DEL", job[1]), 1)

    def test_a_master_that_is_cut_off(self):
        self.start_redis("--repl-diskless-sync-delay", "0")
        replica = Wire(self, RealRedis(self, "--replicaof", *map(str, self.server.address)).address)
        harness.wait_for(lambda: self.figure("connected_slaves") == "1", "the replica", SECONDS)
        mover = self.live("import")
        replica("REPLICAOF", "NO", "ONE")
        mover.says("warning: Redis has lost a replica").stop()

    def test_an_export_beside_a_list_deletes_only_what_the_cluster_has_deleted(self):
        self.redis.pipeline([("MSET", "session:1", 1, "session:2", 1, "mail:id", 1), ("RPUSH", "mail:wait", 1)])
        self.once("import", "--replace")
        self.cluster("DEL", "session:1")
        self.once("export", "--replace")
        self.assertEqual(self.redis("EXISTS", "session:1"), 0)
        self.redis.pipeline([("INCR", "mail:id"), ("HSET", "mail:2", "to", "anna"), ("SET", "worker", 1)])
        self.cluster("SET", "session:3", 1)
        said = self.once("export", "--replace", status=REFUSED)
        self.assertEqual(self.redis("MGET", "mail:id", "session:3"), [b"2", None])
        self.once("export", "--replace", *advice(said))
        self.assertEqual(self.redis("EXISTS", "mail:2", "worker", "session:3"), 3)

    def test_an_export_does_not_turn_back_the_schedule_of_sidekiq(self):
        self.redis.pipeline([("SADD", "queues", "default"), ("RPUSH", "queue:default", "job"), ("ZADD", "schedule", 1, "first")])
        self.once("import", "--replace")
        self.redis("ZADD", "schedule", 2, "second")
        self.assertIn('"schedule": it belongs to a queue', self.once("export", "--replace", status=REFUSED))
        self.assertEqual(self.redis("ZCARD", "schedule"), 2)

    def test_what_another_client_changes(self):
        for login in (), self.limited():
            for lists in [], [("RPUSH", "log", 1)]:
                self.redis("FLUSHALL")
                self.cluster("MSET", "changed", 1, "both", 1, "deleted", 1)
                mover = self.live("export", "--replace", *login)
                self.redis.pipeline([*lists, ("MSET", "changed", 2, "both", 2, "new", 2), ("DEL", "deleted")])
                self.cluster("SET", "both", 3)
                said = mover.stop(REFUSED if lists else DONE)
                self.assertEqual(self.redis("MGET", "changed", "both", "new", "deleted"),
                                 [b"2", b"2", b"2", None] if lists else [b"1", b"3", None, b"1"], said)
                self.assertEqual(said.count("another client has changed it"), 4 * len(lists), said)

    def test_what_another_client_changes_in_the_cluster(self):
        self.redis("MSET", "changed", 1, "deleted", 1, "shortened", 1, "mended", 1)
        mover = self.live("import", "--exclude", "own")
        self.cluster.pipeline([("MSET", "changed", 2, "mended", 2, "own", 2), ("DEL", "deleted"), ("EXPIRE", "shortened", 900)])
        mover.says("another client writes to the cluster")
        self.redis("SET", "mended", 3)
        self.cluster("SET", "new", 2)
        said = mover.stop(REFUSED)
        self.assertEqual(set(re.findall('"(.*)": another client has', said)), {"changed", "deleted", "shortened", "new"})
        self.assertEqual(self.cluster("MGET", "changed", "mended", "new"), [b"2", b"3", b"2"])

    def test_a_large_key_keeps_its_members(self):
        self.redis("SADD", "crowd", *range(10001))
        self.assertIn("leave it out with --exclude", self.once("export", "--replace", status=REFUSED))
        self.cluster("SADD", "crowd", "one more")
        self.assertIn('"crowd": it has 10001 members', self.once("export", "--replace", status=REFUSED))
        self.assertEqual(self.redis("SCARD", "crowd"), 10001)

    def test_reads_evict_nothing(self):
        value = b"v" * 300000
        for i in range(20):
            self.redis.pipeline([("SET", i, value, "EX", 900), ("HSET", "h%d" % i, "small", 1, "large", value)])
        for first in range(0, 1000, 100):
            self.redis("HSET", "wide", *(word for i in range(first, first + 100) for word in (i, value[:3500])))
            self.redis("SADD", "long", *(b"%d" % i + value[:3500] for i in range(first, first + 100)))
        self.redis("ZADD", "ranks", *(word for i in range(9000) for word in (i / 8, "%100d" % i)))
        self.redis("CONFIG", "SET", "maxmemory-policy", "volatile-lru", "maxmemory", int(self.figure("used_memory")) + (2 << 20))
        self.assertIn("imported 42 keys, skipped 1 key", self.once("import", status=REFUSED))
        self.redis("ACL", "SETUSER", "default", "-memory")
        self.assertIn("both sides are equal: 42 keys", self.once("import", "--verify", "--exclude", "long"))
        self.assertEqual(self.figure("evicted_keys"), "0")
        self.assertEqual((self.cluster("HLEN", "wide"), self.cluster("ZCARD", "ranks"), self.cluster("ZSCORE", "ranks", "%100d" % 4)), (1000, 9000, b"0.5"))

    def test_an_expiry_beyond_ten_years(self):
        self.redis("SET", "k", 1, "EX", 2 ** 31 - 1)
        self.once("import", "--replace")
        self.assertAlmostEqual(self.cluster("TTL", "k"), 10 * 365 * 86400, delta=1000)
        self.cluster("EXPIRE", "k", 10 * 364 * 86400)  # as if ten days had passed
        self.once("import", "--verify")
        self.assertIn("after 0 writes", self.once("export", "--replace"))

    def test_a_long_round_shows_its_backlog(self):
        mover = self.live("import")
        self.tap.before[encode(["TYPE", "a"])] = lambda: Wire(self, self.server.address)("BLPOP", "nothing", 3)
        self.redis("MSET", "a", 1, "b", 1)
        self.assertRegex(mover.says("behind: a backlog of 2 keys").stop(), "imported: 2 keys .*; backlog: 0")

    def evict(self):
        harness.wait_for(lambda: b":keys=" in self.redis("INFO", "keyspace"), "a key to evict", SECONDS)
        self.redis.pipeline([("CONFIG", "SET", "maxmemory-policy", "allkeys-random", "maxmemory", 1), ("CONFIG", "SET", "maxmemory", 0)])
        self.assertNotEqual(self.figure("evicted_keys"), "0")

    def flush(self):
        self.redis("FLUSHALL")

    def swap(self):
        self.redis("SWAPDB", 0, 3)

    def restart(self):
        with self.tap.cut():
            self.server.process.kill()
            self.server.process.wait()
            self.server.process = subprocess.Popen(self.server.process.args, executable=REDIS, cwd=self.folder, stdout=subprocess.DEVNULL,
                                                   preexec_fn=harness._follow_parent)
            self.addCleanup(self.server.process.wait)
            self.addCleanup(self.server.process.kill)
            harness.wait_for(lambda: listens(self.server.address), "Redis to listen", SECONDS)
            self.redis = Wire(self, self.server.address)
            harness.wait_for(lambda: self.figure("loading") == "0", "the snapshot", SECONDS)

    def fail_over(self):
        master = RealRedis(self, "--repl-diskless-sync-delay", "0")
        self.redis("REPLICAOF", *master.address)
        harness.wait_for(lambda: self.figure("master_link_status") == "up", "the new master", SECONDS)

    def test_random_writes_and_mishaps(self):
        """Status 0 means equal sides. Only an eviction from the target, a failover and a loss in the source may prevent it."""
        draw = random.Random(self.draw_seed())
        for verb, few in ("import", False), ("export", False), ("export", True):
            self.start_redis()
            self.folder = self.redis("CONFIG", "GET", "dir")[1].decode()
            for mishap in *draw.sample((self.flush, self.swap, self.restart, self.evict), 4), self.fail_over:
                login = self.limited() if few and mishap != self.restart else ()
                mover = self.live(verb, "--replace", *login)
                self.change(self.redis if verb == "import" else self.cluster, draw, 40)
                self.redis.pipeline([("SELECT", 0), ("SET", "old", 1)] * (verb == "import") + [("SAVE",)])
                self.change(self.redis if verb == "import" else self.cluster, draw, 20)
                mishap()
                if mishap != self.fail_over:
                    self.change(self.redis if verb == "import" else self.cluster, draw, 5)
                mover.process.terminate()
                if mishap == self.fail_over:
                    self.assertIn("replica", mover.ends(REFUSED))
                elif verb == "import" and mishap != self.evict:
                    self.assertIn("only copy", mover.ends(REFUSED))
                elif verb == "export" and mishap == self.evict:
                    self.assertIn("warning: Redis evicts keys", mover.ends(REFUSED))
                else:
                    mover.ends()
                    self.expect_equal()


if __name__ == "__main__":
    harness.main()
