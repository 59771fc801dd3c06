#!/usr/bin/python3
# tier: short
# sanitized: yes
"""test_scripts.py - the sandbox and the cache of scripts. test_replies.py compares their replies."""
import harness
from real_redis import encode
from redis_gateway import RedisGateway
from test_gateway import MIB, Base

SLOW_COUNT = 20
SPARSE = "local t = {%s} " % ", ".join("[%d] = 1" % 2 ** i for i in range(30))


class Scripts(Base):
    def test_a_refused_script_stores_nothing(self):
        wire = self.serve("--relaxed", "*")
        for reason, source in (
                ("CPU time", "while true do end"),
                ("CPU time|memory", "while true do redis.pcall('GET', KEYS[1]) end"),
                ("CPU time", "local s, t = ('\\0'):rep(1e5), {} for i = 1, 1e4 do t[i] = s end table.sort(t)"),
                ("CPU time|memory", "local s = 'x' while true do s = s .. s end"),
                ("CPU time|memory", "return ('x'):rep(2^30)"),
                ("CPU time|memory", "local t = {} for i = 1, 60 do t = {t, t} end return t"),
                ("levels", "local t = {} t[1] = t return t"),
                ("items", "table.insert({}, -2^31, 1)"),
                ("items", "unpack({}, 0, 2^31 - 1)"),
                ("items", SPARSE + "table.remove(t, 1)"),
                ("pattern", "pcall(string.find, ('a'):rep(1e4), 'a*b')"),
                ("'dump'", "return string.dump"),
                ("'loadstring'", "loadstring('')"),
                ("'cmsgpack'", "return cmsgpack.pack(1)"),
                ("'setresp'", "redis.setresp(3)"),
                ("RESP3", "return {double = 1}"),
                ("'LPUSH'", "redis.pcall('LPUSH', KEYS[1], 1)"),
                ("'EVAL'", "redis.pcall('EVAL', '', 0)"),
                ("declared", "redis.pcall('RENAME', KEYS[1], 'other')"),
                ("declared", "redis.pcall('MSETNX', KEYS[1], 1, 'other', 2)"),
                ("declared", "redis.pcall('DEL', KEYS[1], 'other')"),
                (r"2\^53", "redis.call('DEL', KEYS[1]) redis.pcall('INCRBY', KEYS[1], 2^54)")):
            script = ["EVAL", "redis.call('APPEND', KEYS[1], '!') " + source, 1, "k"]
            replies = wire.pipeline([["SET", "k", "a"], ["APPEND", "k", "b"], script, ["APPEND", "k", "c"]])
            self.assertRegex(str(replies[2]), "NOPERM .*(%s)" % reason, source)
            self.assertEqual(wire("GET", "k"), b"abc", source)

    def test_a_token_bucket_must_read_its_fields_by_name(self):
        """On Redis, `tokens` comes first, because it is made first."""
        wire = self.serve()
        bucket = ("local left = tonumber(%s or 5) if left < 1 then return 0 end "
                  "redis.call('HSET', KEYS[1], 'tokens', left - 1, 'last_refill', 1800000000) return 1")
        by_position = ["EVAL", bucket % "redis.call('HGETALL', KEYS[1])[2]", 1, "logins"]
        self.assertEqual(wire(*by_position), 1)
        self.fails("^NOPERM .*order of a hash's fields.*HMGET", by_position)
        by_name = bucket % "redis.call('HMGET', KEYS[1], 'tokens')[1]"
        self.assertEqual([wire("EVAL", by_name, 1, "logins") for _ in range(6)], [1, 1, 1, 1, 0, 0])

    def test_only_the_first_of_keys_is_a_key(self):
        """rspamd passes its numbers in KEYS."""
        wire = self.serve()
        limit = "return {redis.call('INCR', KEYS[1]) <= tonumber(KEYS[2]), #KEYS, KEYS[3], ARGV[1]}"
        self.assertEqual([wire("EVAL", limit, 3, "bucket", 1, "", "x") for _ in range(2)], [[1, 3, b"", b"x"], [None, 3, b"", b"x"]])
        self.fails("^NOPERM .*first declared", ["EVAL", "redis.call('SET', KEYS[1], 1) redis.call('SET', KEYS[2], 1)", 2, "one", "two"])
        self.assertEqual(wire("EXISTS", "one", "two"), 0)

    def test_connections_alternate(self):
        """Another client's GET ends before a pipeline of slow scripts does, with or without keys."""
        wire = self.serve()
        other = self.gateway.connect()
        for keys in lambda number: [0], lambda number: [1, "k%d" % number]:
            wire.pipeline([["GET", "k"]] * 100)  # widens the connection's window
            before = self.gateway.figure("refused_commands")
            wire.socket.sendall(b"".join(encode(["EVAL", "while true do end", *keys(number)]) for number in range(SLOW_COUNT)))
            replies = [wire.receive()]
            self.assertIsNone(other("GET", "absent"))
            self.assertNotIn(b"refused_commands:%d\r" % (before + SLOW_COUNT), other("INFO", "stats"))
            replies += [wire.receive() for _ in range(SLOW_COUNT - 1)]
            self.assertTrue(all(b"CPU time" in said for _, said in replies), replies)

    def test_the_scripts_of_a_multi_share_a_limit(self):
        wire = self.serve("--relaxed", "loose*")
        slow = [["EVAL", "while true do end", 0]] * SLOW_COUNT
        wire("MSET", "loose1", 1, "strict", 1)
        for before in ["INCR strict"], ["SET loose1 2", "MSET loose2 2 loose3 2"]:
            self.fails("^NOPERM .*scripts of a MULTI", "MULTI", *before, *slow, "DEL strict", "EXEC")
        self.assertEqual(wire("MGET", "strict", "loose1", "loose2", "loose3"), [b"1", b"1", None, None])
        self.fails("^PARTIAL .*scripts of a MULTI", "MULTI", "RENAME loose1 loose2", *slow, "EXEC")
        self.assertEqual(wire("MGET", "loose1", "loose2"), [None, b"1"])

    def test_what_no_script_gets(self):
        wire = self.serve()
        for name in "os", "io", "debug", "require", "package", "dofile", "print", "getfenv", "newproxy":
            self.fails("^ERR .*nonexistent global variable", ["EVAL", "return " + name, 0])
        self.fails("^NOPERM .*bytecode", ["EVAL", "\x1bLuaQ", 0])
        self.fails("^NOPERM .*flags", ["SCRIPT", "LOAD", "#!lua\nreturn 1"])
        self.fails("^NOPERM .*1 MiB", ["EVAL", " " * (MIB + 1), 0])
        self.fails("^NOPERM .*CPU time", ["SCRIPT", "LOAD", "local a if a then " + "elseif a then " * 70000 + "end"])
        self.fails("^NOPERM .*declared", ["EVAL", "redis.call('GET', 'k')", 0])
        self.fails("^ERR .*readonly", ["EVAL", "mine = 1", 0])
        self.assertEqual(wire("EVAL", "return (''):rep(2^31 - 1)", 0), b"")
        self.assertEqual(wire("EVAL", "return math.floor(1.5)", 0), 1)

    def test_the_cache_keeps_what_is_used(self):
        wire = self.serve()
        for count, size in (1024, 0), (17, MIB - 20):
            used, unused = (wire("SCRIPT", "LOAD", "return %d" % number) for number in (1, 2))
            for number in range(count):
                self.assertEqual(wire.pipeline([["EVAL", "--%d" % number + " " * size, 0], ["EVALSHA", used, 0]])[1], (":", 1))
            self.fails("^NOSCRIPT", ["EVALSHA", unused, 0])

    def test_a_script_that_runs_outlasts_a_restart_of_the_nodes(self):
        node = self.enterContext(harness.Node(engine="memory", partitions=4))
        one, other = (RedisGateway(self, [node], follows=True).connect() for _ in range(2))
        digest = one("SCRIPT", "LOAD", "return 7")
        node.restart()
        harness.wait_for(lambda: one("EVALSHA", digest, 0) == 7 and other("SCRIPT", "EXISTS", digest) == [1], "the script", pause=0.1)
        self.assertEqual(other("EVALSHA", digest, 0), 7)


if __name__ == "__main__":
    harness.main()
