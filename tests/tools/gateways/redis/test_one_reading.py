#!/usr/bin/python3
"""test_one_reading.py - numbers and sets read the same through Redis, HTTP, the command and each client."""
import json
import sys

import callers
import harness
from commands import ABSENT, DONE, Ran
from http_gateway import JSON, Gateway
from redis_gateway import LOOSE, RedisGateway

sys.path.insert(0, callers.PYTHON_CLIENT)
from cartwheel import Client, Get  # noqa: E402

MOST = 2 ** 63 - 1
# A value or None, its counter, and what Redis clients read.
NUMBERS = [(b"1000", 234, b"1234"), (None, -5, b"-5"), (b"10.5", 3, b"13.5"), (b"0.25", -1, b"-0.75"), (b"-0.250", 1, b"0.75"),
           (b"9.0", 1, b"10"), (b"%d" % (MOST - 1), 2, b"%d" % MOST), (b"%d" % -MOST, -2, b"%d" % (-MOST - 1)),
           *((text, 1, text) for text in (b"hello", b"", b"007", b"-0", b"1e3", b"1\n", b"%d" % (MOST + 1)))]


class OneReading(harness.Case):
    options = {"engine": "memory", "partitions": 4}

    def setUp(self):
        super().setUp()
        self.wire = RedisGateway(self, [self.node], *LOOSE).connect()
        self.bare = self.node.client_endpoint[len("tcp://"):]
        self.library = self.enterContext(Client([self.bare], timeout=30))

    def callers(self):
        for language, command in callers.commands().items():
            caller = callers.Caller(command)
            self.addCleanup(caller.close)
            caller.connect([self.bare], timeout=30000)
            yield language, caller

    def command(self, line, status=DONE):
        ran = Ran("--node", self.bare, "--timeout", "30000", *line.split())
        self.assertEqual(ran.status, status, ran)
        return ran.out, ran.err

    def test_each_client_has_the_sums_of_redis(self):
        names = [b"%d" % number for number in range(len(NUMBERS))]
        for name, (value, count, _) in zip(names, NUMBERS):
            for key, field in (name, None), (b"all", name):
                if value is not None:
                    self.library.set(key, value, field=field)
                self.library.add(key, count, field=field)
        sums = [total for _, _, total in NUMBERS]
        self.assertEqual((self.wire("MGET", *names), self.wire("HMGET", "all", *names)), (sums, sums))
        self.assertEqual([reply.value for reply in self.library.many(Get(name, sum=True) for name in names)], sums)
        for language, caller in self.callers():
            with self.subTest(language):
                self.assertEqual([caller.call("get", key=name, sum=True)["values"] for name in names], [[total] for total in sums])
                got = caller.call("get", key=b"all", fields=True, sum=True)
                self.assertEqual(got["fields"], {name: [total] for name, total in zip(names, sums)})
                self.assertEqual(got["counts"][b"0"], 234)
                self.assertEqual(caller.call("get", key=b"0")["values"], [b"1000"])
                self.assertEqual(caller.call("get", key=b"none", sum=True)["status"], "not_found")
                if language != "C":
                    self.assertEqual(caller.call("get_fields", key=b"all", sum=True)["fields"], got["fields"])

    def test_the_command_and_http_tell_of_a_counter(self):
        self.wire.pipeline([line.split() for line in ("SET sold 1000", "INCRBY sold 234", "HSET cart milk 3", "HINCRBY cart milk 40",
                                                      "HINCRBY cart tea 2", "SET plain 1")])
        for line, parts, count, sums in (("get sold", b"1000\n", "234", b"1234\n"), ("get cart --field milk", b"3\n", "40", b"43\n"),
                                         ("get cart --fields", b"milk\t3\ntea\t2\n", "40", b"milk\t43\ntea\t2\n")):
            out, err = self.command(line)
            self.assertEqual(out, parts)
            self.assertRegex(err, r"^[^\n]* count: %s; --sum[^\n]*\n$" % count)
            self.assertEqual(self.command(line + " --sum"), (sums, ""))
        with Gateway(self.bare, arguments=("--timeout", "30000")) as http:
            for path, body, count in (("sold", b"1000", "234"), ("sold?sum=1", b"1234", "234"), ("cart?field=milk", b"3", "40"),
                                      ("cart?field=milk&sum=1&atomic=1", b"43", "40"), ("plain?sum=1", b"1", None)):
                _, headers, got = http.ask("GET", "/keys/" + path)
                self.assertEqual((got, headers.get("Cartwheel-Count")), (body, count), path)
            fields = [{"name": "milk", "values": ["43"], "count": 40}, {"name": "tea", "values": ["2"], "count": 2}]
            self.assertEqual(json.loads(http.ask("GET", "/keys/cart?fields=1&sum=1")[2])["fields"], fields)
            calls = [{"op": "get", "key": "sold", "sum": on} for on in (True, False)]
            self.assertEqual([one["values"] for one in json.loads(http.ask("POST", "/keys", json.dumps(calls), **JSON)[2])], [["1234"], ["1000"]])
            tag = http.ask("GET", "/keys/sold?sum=1")[1]["ETag"]
            http.ask("PUT", "/keys/sold", b"1235", If_Match=tag)
        self.assertEqual(self.wire("GET", "sold"), b"1235")

    def test_a_member_has_two_spellings(self):
        for language, caller in self.callers():
            with self.subTest(language):
                key, more = language.replace(" ", "-").encode(), {"member": True} if language == "C" else {}
                self.wire("SADD", key, "both", "also", "redis", "", b"\xfe")
                self.library.add_members(key, {"both", "also", "native"})
                members = [b"", b"also", b"both", b"native", b"redis", b"\xfe"]
                self.assertEqual((self.wire("SMEMBERS", key), self.wire("SCARD", key), self.wire("TYPE", key)), (members, 6, b"set"))
                self.assertEqual(self.command("get --members " + key.decode())[0], b"\nalso\nboth\nnative\nredis\n\\xfe\n")
                self.assertEqual([caller.call(do, key=key, field=name, **more)["status"] for name in (b"both", b"redis")
                                  for do in ("exists", "remove", "exists", "remove")], ["ok", "ok", "not_found", "not_found"] * 2)
                if language != "C":
                    self.assertCountEqual(caller.call("members", key=key)["values"], [b"", b"also", b"native", b"\xfe"])
                    self.assertEqual(caller.call("remove_members", key=key, names=[b"also", b"", b"none"])["count"], 2)
                    self.assertEqual(self.wire("SMEMBERS", key), [b"native", b"\xfe"])
                self.library.set(key, "own"), self.library.add(key, 1)
                self.assertEqual([caller.call(do, key=key, field=b"none", **more)["status"] for do in ("exists", "remove")], ["not_found"] * 2)
                self.assertEqual((caller.call("remove", key=key, field=b"native", **more)["status"], self.library.get(key).value), ("ok", b"own"))
        self.assertEqual(json.loads(self.command("get none --members --json", ABSENT)[0]), {"members": []})

    def test_redis_clients_use_a_native_set(self):
        long = b"n" * 255
        self.library.add_members("own", {"a", "b", long})
        for line, reply in (("SCARD own", 3), ("SISMEMBER own a", 1), ("SADD own a c", 1), ("SREM own b", 1), ("TYPE own", b"hash"),
                            ("SADD other c d", 2), ("SINTER own other", [b"c"])):
            self.assertEqual(self.wire(*line.split()), reply, line)
        self.assertEqual(set(self.library.get("own", fields=True).fields), {b"a", b"c", long})
        self.assertEqual((self.wire("SADD", "own", ""), self.wire("RENAME", "own", "moved")), (1, b"OK"))
        self.assertEqual(self.library.members("moved"), {b"", b"a", b"c", long})
        self.library.set_fields("hash", {"a": "", "b": "1"})
        self.assertEqual(self.wire.pipeline([["SISMEMBER", "hash", "a"]])[0][1].split()[0], b"WRONGTYPE")


if __name__ == "__main__":
    harness.main()
