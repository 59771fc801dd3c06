#!/usr/bin/python3
"""test_one_key.py - the model of one key gives the answers that the manual has in its examples."""
import unittest

from one_key import Key, Span, differences


class Case(unittest.TestCase):
    def setUp(self):
        self.key = Key()

    def at(self, seconds):
        self.key.advance(Span(seconds, seconds))
        return self.key

    def shown(self, **given):
        reply = self.key.get(**given)
        return reply["values"], reply["count"]


class Counters(Case):
    def test_a_native_counter_stays_beside_its_value(self):
        self.key.put(b"1000")
        self.assertEqual(self.key.add(234), {"count": 234})
        self.assertEqual(self.shown(), ([b"1000"], 234))
        self.assertEqual(self.shown(sum=True), ([b"1234"], 234))
        self.assertEqual(self.key.GET(), b"1234")

    def test_readers_get_the_sum_after_a_redis_increment(self):
        self.key.SET(b"10")
        self.assertEqual(self.key.INCRBY(-3), 7)
        self.assertEqual(self.key.add(1), {"count": -2})
        self.assertEqual(self.shown(), ([b"8"], None))
        self.assertEqual(self.shown(sum=True), ([b"8"], None))

    def test_a_reset_keeps_the_increments_that_it_has_not_read(self):
        self.key.SET(b"0")
        self.key.INCRBY(100)
        read = self.key.find()
        self.key.INCRBY(5)
        self.key.put(b"0", context=read)
        self.assertEqual(self.key.GET(), b"5")


class Expiry(Case):
    def test_an_incremented_field_still_expires(self):
        self.key.set(b"100", b"bonus", ttl=6)
        self.assertEqual(self.key.HINCRBY(b"bonus", -1), 99)
        self.assertEqual(self.at(7).HGET(b"bonus"), b"-1")

    def test_a_write_to_an_empty_key_begins_a_new_key(self):
        self.key.add(5, ttl=900)
        self.key.remove()
        self.key.add_members([b"eggs"])
        self.assertEqual(self.key.ttl(), {"ttl": None})

    def test_set_keeps_the_expiry_time_only_beside_a_live_field(self):
        self.key.set(b"2", b"milk", ttl=4)
        self.key.expire(60)
        self.key.set(b"anna")
        self.assertEqual(self.key.ttl(), {"ttl": Span(60, 60)})
        self.at(5).set(b"ben")
        self.assertEqual(self.key.ttl(), {"ttl": None})

    def test_nothing_is_certain_at_an_expiry_time(self):
        self.key.advance(Span(0, 1))
        self.key.set(b"anna", ttl=4)
        self.assertEqual([self.key.is_certain(Span(*one)) for one in ((2, 3), (3, 4.5), (4.5, 6), (3, 6), (6, 7))],
                         [True, False, False, False, True])


class Differences(unittest.TestCase):
    def test_a_time_may_be_rounded(self):
        wanted = {"ttl": Span(59.2, 59.6)}
        for ttl, wrong in ((59, []), (60, []), (61, ["ttl"]), (58, ["ttl"]), (None, ["ttl"])):
            self.assertEqual(differences(wanted, {"status": "ok", "ttl": ttl}), wrong)
        self.assertEqual(differences({"ttl": None}, {"status": "ok", "ttl": 900}), ["ttl"])

    def test_each_member_counts(self):
        wanted = {"values": [b"a", b"b"], "count": None}
        self.assertEqual(differences(wanted, {"status": "ok", "values": [b"b", b"a"]}), [])
        self.assertEqual(differences(wanted, {"status": "not_found", "values": [b"a"], "count": 0}), ["status", "values", "count"])

    def test_a_body_is_the_value_or_the_counter(self):
        for wanted, wrong in (({"values": [b"7"], "count": 2}, []), ({"values": [], "count": 7}, []), ({"values": [], "count": 8}, ["values"])):
            self.assertEqual(differences(wanted, {"status": "ok", "body": b"7"}), wrong)


if __name__ == "__main__":
    unittest.main()
