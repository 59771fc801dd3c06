#!/usr/bin/python3
# tier: short
"""test_decided.py - `decided` and `if_unchanged` in the protocol, on one node. Environment as for test_contract.py."""
import os

import harness
from harness import wait_for


class Decided(harness.Case):
    def put(self, key, value, **fields):
        return self.ok("put", key=key, value=value, **fields)

    def tag(self, key):
        return self.get(key, decided=True)["tag"]

    def test_a_tag_holds_once(self):
        key = self.new_key()
        absent = self.get(key, decided=True)
        self.assertEqual((absent["status"], absent["revision"]), ("not_found", 0))
        first = self.put(key, b"one", if_unchanged=absent["tag"])
        self.refused("changed", dict(op="put", key=key, value=b"two", if_unchanged=absent["tag"]))
        self.assertEqual(self.tag(key), first["tag"])
        deleted = self.ok("delete", key=key, if_unchanged=first["tag"])
        self.assertGreater(deleted["revision"], first["revision"])
        self.refused("changed", dict(op="put", key=key, value=b"two", if_unchanged=absent["tag"]))
        self.refused("changed", dict(op="put", key=self.new_key(), value=b"two", if_unchanged=absent["tag"]))

    def test_each_get_reports_a_revision(self):
        key, gets = self.new_key(), ({}, dict(decided=True), dict(whole=True), dict(field=b"f"), dict(only=[b"f"]), dict(op="ttl"))
        def reported():
            return {self.client.op(**dict(dict(op="get", key=key), **get)).get("has_revision") for get in gets}
        self.put(key, b"plain")
        self.assertEqual(reported(), {None})
        self.put(key, b"large" * 1000, if_unchanged=self.tag(key))
        self.assertEqual(reported(), {True})
        self.delete(key, self.get(key)["context"])
        self.assertEqual(reported(), {True})

    def test_a_resend_gets_its_first_answer(self):
        key, put_id = self.new_key(), os.urandom(16)
        tag = self.tag(key)
        first = self.put(key, b"one", if_unchanged=tag, put_id=put_id)
        self.put(key, b"beside")
        second = self.put(key, b"one", if_unchanged=tag, put_id=put_id, again=True)
        self.assertEqual((second["revision"], second["tag"]), (first["revision"], first["tag"]))
        self.delete(key, second["context"])
        self.expect_values(key, b"beside")
        self.put(key, b"two", if_unchanged=self.tag(key), put_id=put_id)
        self.expect_values(key, b"two")

    def test_each_plain_write_changes_the_tag(self):
        key = self.new_key()
        for op, fields in (("put", dict(value=b"v")), ("put", dict(field=b"f")), ("add", {}), ("add", {}), ("expire", dict(ttl=600)),
                           ("persist", {})):
            tag = self.tag(key)
            self.ok(op, key=key, **fields)
            self.refused("changed", dict(op="delete", key=key, if_unchanged=tag))
        self.put(key, b"2", if_unchanged=self.tag(key))
        got = self.get(key, fields=True)
        self.assertEqual((got["values"], got.get("count"), len(got["fields"])), ([b"2"], None, 1))

    def test_a_write_that_merges_yields_only_to_conditional_ones(self):
        key = self.new_key()
        self.put(key, b"seen")
        self.ok("add", key=key, amount=5)
        read = self.get(key, decided=True)
        write = dict(op="write", key=key, changes=[{"op": "put", "value": b"mine"}], if_unchanged=read["tag"], merge=True)
        self.refused("bad_request", write)
        self.put(key, b"unseen")
        self.ok("add", key=key, amount=2)
        self.ok(**write, context=read["context"])
        self.refused("changed", dict(write, context=read["context"]))
        got = self.get(key)
        self.assertEqual((sorted(got["values"]), got["count"]), ([b"mine", b"unseen"], 2))

    def read(self, key, **fields):
        return self.client.op("get", key=key, fields=True, **fields)

    def decide(self, key, *changes, read=None, **fields):
        read = read or self.read(key, decided=True)
        return self.ok("write", key=key, changes=list(changes), if_unchanged=read["tag"], merge=True, context=read["context"], **fields)

    def test_increments_are_counted_once(self):
        key, put_id = self.new_key(), os.urandom(16)
        self.ok("add", key=key, amount=100)
        read = self.read(key, decided=True)
        changes = dict(op="add", amount=2), dict(op="put", field=b"f", value=b"v"), dict(op="add", field=b"g")
        first = self.decide(key, *changes, read=read, put_id=put_id)
        self.assertEqual((first["counts"], self.decide(key, *changes)["counts"]), ([102, 1], [104, 2]))
        self.assertEqual(self.decide(key, *changes, read=read, put_id=put_id, again=True)["revision"], first["revision"])
        got = self.read(key)
        self.assertEqual((got["count"], [field.get("count") for field in got["fields"]]), (104, [None, 2]))

    def test_a_plain_delete_removes_the_increments_that_it_has_read(self):
        key = self.new_key()
        self.decide(key, dict(op="add", amount=5))
        context = self.read(key)["context"]
        self.decide(key, dict(op="add", amount=2))
        self.delete(key, context)
        self.decide(key, dict(op="add"))
        self.assertEqual(self.read(key)["count"], 3)

    def test_increments_begin_anew_after_a_delete_or_the_expiry(self):
        key = self.new_key()
        self.decide(key, dict(op="add", amount=5))
        self.decide(key, dict(op="delete"))
        self.decide(key, dict(op="add", amount=2), ttl=600)
        self.assertEqual(self.read(key)["count"], 2)
        self.decide(key, dict(op="add"), ttl_ms=50)
        wait_for(lambda: self.read(key)["status"] == "not_found", "the counter to expire")
        self.decide(key, dict(op="add", amount=7))
        got = self.read(key, times=True)
        self.assertEqual((got["count"], got.get("ends")), (7, None))

    def test_a_newer_value_overrules_decided_increments(self):
        key = self.new_key()
        self.decide(key, dict(op="add", amount=5))
        self.ok("write", key=key, changes=[dict(op="put", value=b"100")])
        self.assertNotIn("count", self.read(key))
        self.assertEqual(self.ok("add", key=key, amount=2)["count"], 2)
        self.decide(key, dict(op="add"))
        self.assertEqual((self.read(key)["values"], self.read(key, overrules=True)["count"]), ([b"103"], 3))

    def test_a_write_yields_to_a_put_that_it_has_not_read(self):
        for changes in ([dict(op="add")], [dict(op="put", value=b"5"), dict(op="add")], [dict(op="delete"), dict(op="put", value=b"6")]):
            for like_redis in (False, True):  # Only such a put replaces the increments that it has not read.
                key = self.new_key()
                self.put(key, b"5")
                read = self.read(key, decided=True)
                seen = self.read(key, times=True, newest=like_redis)
                self.ok("write", key=key, changes=[dict(op="put", value=b"100")], context=seen["context"])
                self.decide(key, *changes, read=read)
                got, count = self.read(key, newest=True, overrules=True), 1 if dict(op="add") in changes and not like_redis else None
                self.assertEqual((got["values"], got.get("count")), ([b"100"], count), changes)

    def test_expiry_times_follow_writes_of_one_date(self):
        key, put = self.new_key(), dict(op="put", value=b"v")
        self.ok("write", key=key, changes=[put], ttl=600)
        for ttl in (60, 6000, 60):
            self.decide(key, ttl=ttl)
            self.assertAlmostEqual(self.ok("ttl", key=key)["ttl_ms"], ttl * 1000, delta=30_000)
        self.decide(key, dict(op="delete"), put)
        self.assertNotIn("ttl_ms", self.ok("ttl", key=key))
        self.decide(key, dict(op="put", field=b"old"), ends=1)
        self.assertEqual(self.read(key)["status"], "not_found")
        self.decide(key, dict(op="put", field=b"new"), ttl=600)
        self.assertEqual([field["name"] for field in self.read(key)["fields"]], [b"new"])

    def test_an_expiry_time_follows_a_read_of_one_field(self):
        key = self.new_key()
        self.put(key, b"v", field=b"f")
        self.ok("expire", key=key, ttl=100)
        self.decide(key, read=self.get(key, decided=True, field=b"f"), ttl=5000)
        self.assertGreater(self.ok("ttl", key=key)["ttl_ms"], 100_000)
        self.ok("expire", key=key, ttl=100)
        self.decide(key, read=self.get(key, decided=True, field=b"f"), persist=True)
        self.assertNotIn("ttl_ms", self.ok("ttl", key=key))

    def test_a_decided_get_does_not_wait_for_all_owners(self):
        self.refused("bad_request", dict(op="get", key=b"k", decided=True, wait_for="owners"))

    def test_a_lease_is_renewed_and_expires(self):
        key = self.new_key()
        tag = self.put(key, b"holder", ttl=600, if_unchanged=self.tag(key))["tag"]
        tag = self.ok("write", key=key, ttl=6000, changes=[], if_unchanged=tag)["tag"]
        tag = self.put(key, b"still", keep_ttl=True, if_unchanged=tag)["tag"]
        self.assertGreater(self.ok("ttl", key=key)["ttl_ms"], 600_000)
        self.ok("write", key=key, ttl_ms=200, if_unchanged=tag)
        wait_for(lambda: self.get(key, decided=True)["status"] == "not_found", "the lease to expire")
        self.assertEqual(self.client.op("write", key=key, ttl=60, if_unchanged=self.tag(key))["status"], "not_found")
        self.put(key, b"next", if_unchanged=self.tag(key))
        self.expect_values(key, b"next")

    def test_a_whole_state_has_no_ballots(self):
        key, copy = self.new_key(), self.new_key()
        self.put(key, b"v", if_unchanged=self.tag(key))
        state = self.ok("get", key=key, whole=True)["object"]
        self.assertEqual(state[0], 0x92)
        self.ok("restore", key=copy, object=b"\x93" + state[1:] + harness.pack(2 ** 62))
        self.assertLess(self.put(copy, b"w", if_unchanged=self.tag(copy))["revision"], 2 ** 53)

    def test_mistakes_are_named(self):
        key = self.new_key()
        put = dict(op="put", key=key, value=b"v", if_unchanged=self.tag(key))
        write = dict(op="write", key=key, if_unchanged=put["if_unchanged"])
        for field, request in (("if_unchanged", dict(put, if_unchanged=b"short")), ("if_unchanged", dict(put, context=b"")),
                               ("put_id", dict(put, again=True)), ("decided", dict(put, decided=True)),
                               ("ticket", dict(write, changes=[dict(op="add")], ticket=b"t" * 20)), ("if_unchanged", dict(write, op="add")),
                               ("changes", write), ("changes", dict(write, changes=[]))):
            self.refused("bad_request", request, field)


if __name__ == "__main__":
    harness.main()
