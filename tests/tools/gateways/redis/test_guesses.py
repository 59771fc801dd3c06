#!/usr/bin/python3
"""test_guesses.py - conditional writes without a read, in the protocol and from `cartwheel redis`."""
import os

import harness
from harness import wait_for
from key_changes import Case, change
from redis_gateway import RedisGateway, TappedGateway

LIMITER = "local n = redis.call('INCR', KEYS[1]) if n == 1 then redis.call('EXPIRE', KEYS[1], 9000) end return n"
UNLOCK = "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) end return 0"
VIEW = "status", "values", "fields", "ends", "tag", "context"


class Guesses(Case):
    shape = {"number": 3, "engine": "memory", "partitions": 4}

    def read(self, key):
        return self.ask("get", key, decided=True, fields=True, times=True, newest=True)

    def time(self):
        return wait_for(lambda: self.read(b"clock").get("guess_time"), "nodes that take guesses")

    def guess(self, key, tag, bound, **fields):
        return self.client.op("write", key=key, if_unchanged=tag, guess=bound, timeout=10000,
                              **{"changes": [change("put", value=b"mine")], **fields})

    def check_shown(self, key, reply):
        shown, read = harness.unpack(reply["shown"]), self.read(key)
        self.assertEqual([shown.get(name) for name in VIEW], [read.get(name) for name in VIEW])
        return shown

    def test_replies_show_what_a_get_would(self):
        key = self.new_key()
        absent = self.read(key)["tag"]
        taken = self.guess(key, absent, self.time(), show=True, ttl=9000)
        tag = self.check_shown(key, taken)["tag"]
        self.ask("put", key, value=b"plain", w=3)
        for wrong in absent, tag:
            refusal = self.guess(key, wrong, self.time())
            self.assertEqual(refusal["status"], "changed")
            self.assertEqual(self.check_shown(key, refusal)["values"], [b"plain"])
        self.assertEqual(self.guess(key, self.read(key)["tag"], 0)["status"], "ok")

    def test_a_wrong_guess_stores_no_ballot(self):
        for value in b"small", b"large" * 20000:
            key = self.new_key()
            absent = self.read(key)["tag"]
            self.ask("put", key, value=value, w=3)
            refusal = self.guess(key, absent, self.time())
            self.assertEqual((refusal["status"], "shown" in refusal), ("changed", value == b"small"))
            self.assertNotIn("digest", self.ask("get", key, whole=True, r=3))

    def test_a_bound_admits_only_earlier_revisions(self):
        key, put_id = self.new_key(), os.urandom(16)
        absent, before = self.read(key)["tag"], self.time()
        taken = self.guess(key, absent, before, put_id=put_id)
        self.assertGreater(taken["revision"], before)
        deleted = self.ask("delete", key, if_unchanged=taken["tag"])["revision"]
        self.assertEqual(self.guess(key, absent, before, put_id=put_id, again=True)["revision"], taken["revision"])
        for bound in 0, deleted - 1, deleted + 3600 * 10 ** 6:
            self.assertEqual(self.guess(key, absent, bound)["status"], "changed")
        self.assertEqual(self.shown(key), ({}, {}))
        ahead = self.time() + 5 * 10 ** 6
        self.assertGreater(self.guess(key, absent, ahead)["revision"], ahead)

    def test_a_refused_resend_ends_the_first_try(self):
        key, put_id = self.new_key(), os.urandom(16)
        absent, bound = self.read(key)["tag"], self.time()
        context = self.ask("put", key, value=b"plain", w=3)["context"]
        self.assertEqual(self.guess(key, absent, bound, put_id=put_id, again=True)["status"], "changed")
        self.ask("delete", key, context=context, w=3)
        self.assertEqual(self.guess(key, absent, bound, put_id=put_id)["status"], "changed")

    def test_a_key_expires_while_its_guess_is_on_the_way(self):
        key = self.new_key()
        absent, bound = self.read(key)["tag"], self.time()
        held = self.guess(key, absent, bound, ttl=2)["tag"]
        wait_for(lambda: self.read(key)["status"] == "not_found", "the key to expire")
        for late in 0, bound, self.time():
            self.assertEqual(self.guess(key, held, late, keep_ttl=True)["status"], "changed")
        self.assertEqual(self.guess(key, absent, self.time(), changes=[change("put", value=b"next")])["status"], "ok")
        self.assertEqual(self.read(key)["values"], [b"next"])

    def test_refusals(self):
        tag = self.read(b"refused")["tag"]
        for fields, name in (({"guess": 0}, "guess"), ({"show": True}, "show"),
                             ({"guess": 0, "if_unchanged": tag, "merge": True, "context": b""}, "guess")):
            reply = self.client.op("write", key=b"refused", changes=[change("put", value=b"v")], **fields)
            self.assertEqual((reply["status"], reply["message"].split(":")[0]), ("bad_request", name))

    def test_each_command_of_a_lock_or_limiter_needs_one_request(self):
        ask = TappedGateway(self, self.cluster[0])
        steps = (("SET %s me NX PX 9000000", b"OK", "write"), ("SET %s you NX", None, "get"), ("GETDEL %s", b"me", "write"),
                 ("SET %s 1 NX EX 9000", b"OK", "write"), ("EVAL return(redis.call('INCR',KEYS[1])) 1 %s", 2, "write"))

        def needs_one():
            key, ops = os.urandom(8).hex(), []
            for command, reply, _ in steps:
                self.assertEqual(ask(command % key), reply)
                ops.append([request["op"] for request in ask.requests])
            self.assertGreater(ask("TTL " + key), 0)
            return ops == [[op] for *_, op in steps]

        def finds_it_held():
            key = os.urandom(8).hex()
            self.ask("put", key.encode(), value=b"native", w=3)
            self.assertIsNone(ask("SET %s me NX" % key))
            return [request["op"] for request in ask.requests] == ["write"]

        wait_for(lambda: any([needs_one() for _ in range(4)]), "right guesses", 60)
        wait_for(lambda: any([needs_one() for _ in range(4)]) and finds_it_held(), "a refusal that serves as the read", 60)

    def test_a_script_is_judged_by_the_real_key(self):
        ask = TappedGateway(self, self.cluster[0])

        def has_guessed():
            self.assertEqual(ask("SET %s me NX" % os.urandom(8).hex()), b"OK")
            return [request["op"] for request in ask.requests] == ["write"]

        refused_if_absent = "redis.call(redis.call('GET',KEYS[1])and'INCR'or'PUBLISH',KEYS[1])return(1)"
        for script in refused_if_absent, "redis.call('TIME')return(redis.call('INCR',KEYS[1])-7)":
            keys = [os.urandom(8).hex() for _ in range(4)]
            for key in keys:
                self.ask("put", key.encode(), value=b"7", w=3)
            for key in keys:
                wait_for(lambda: any(has_guessed() for _ in range(40)), "a guess", 60)
                self.assertEqual(ask("EVAL %s 1 %s" % (script, key)), 1)
                self.assertEqual(ask.requests[0]["op"], "get")

    def test_keys_wander_over_three_gateways(self):
        gateways = [RedisGateway(self, [node]) for node in self.cluster.nodes]
        wires = [gateway.connect() for gateway in gateways]

        def has_guessed_both_ways():
            for _ in range(6):
                lock, limit, holder, count = self.new_key(), self.new_key(), None, 0
                for name in map(b"%d".__mod__, range(16)):
                    wire, other = self.rng.choices(wires, k=2)
                    self.assertEqual(wire("SET", lock, name, "NX", "EX", 9000), None if holder else b"OK")
                    holder, count = holder or name, count + 1
                    self.assertEqual(other("EVAL", LIMITER, 1, limit), count)
                    if self.rng.random() < 0.2:
                        count += 100
                        self.assertEqual(wire("SET", limit, count, "EX", 9000), b"OK")
                    if self.rng.random() < 0.2:
                        holder = b"plain"
                        self.assertEqual(other("SET", lock, holder), b"OK")
                    claimed = self.rng.choice([name, holder])
                    self.assertEqual(self.rng.choice([wire, other])("EVAL", UNLOCK, 1, lock, claimed), int(claimed == holder))
                    holder = None if claimed == holder else holder
                self.assertGreater(wires[0]("TTL", limit), 0)
            guesses, wrong = (sum(gateway.figure(name) for gateway in gateways) for name in ("round_guesses", "round_wrong_guesses"))
            return guesses >= wrong + 5 and wrong >= 5

        wait_for(has_guessed_both_ways, "right and wrong guesses", 60)


if __name__ == "__main__":
    harness.main()
