#!/usr/bin/python3
"""test_one_order.py - the checker of Redis commands, on made-up histories with planted faults."""
import math
import random
import types
import unittest

import libraries
import one_order
import one_redis
from history import DONE, MERGE, REFUSED, RESEND, UNKNOWN, Command, Mark

REDEEM = "MULTI", ("GET",), ("DEL",)


def sent(words, reply, at, took=0.01, gateway="redis1", outcome=DONE, **more):
    words = tuple(words.split()) if isinstance(words, str) else words
    return Command("key/1", words, gateway, at, at + took, outcome, reply, **more)


def last(reply, words="GET"):
    return sent(words, reply, 100, last=True)


def names(*commands, marks=()):
    return sorted(one.name for one in one_order.judge(commands, marks).findings)


class Writes(unittest.TestCase):
    def test_a_token_is_redeemed_once(self):
        for second, found in (((None, 0), []), (("a", 1), ["misordered-key"])):
            self.assertEqual(names(sent("SET a", "OK", 1), sent(REDEEM, ("a", 1), 2), sent(REDEEM, second, 2)), found)

    def test_increments_differ_and_agree_with_real_time(self):
        for first, second, at, fine in ((1, 2, 1, True), (2, 1, 1, True), (1, 1, 1, False), (2, 1, 2, False), (1, 3, 2, False)):
            self.assertEqual(names(sent("INCR", first, 1), sent("INCR", second, at)), [] if fine else ["misordered-key"])

    def test_set_xx_does_not_survive_a_delete(self):
        race = sent("SET a", "OK", 1), sent("SET b XX", "OK", 2), sent("DEL", 1, 2)
        self.assertEqual(names(*race, last(None)), [])
        self.assertEqual(names(*race, last("b")), ["misread-key"])

    def test_a_logout_stays(self):
        logout = sent("SET a", "OK", 1, took=0.5), sent("DEL", 1, 2), sent("EXISTS", 0, 3)
        self.assertEqual(names(*logout, last(None)), [])
        self.assertEqual(names(*logout, last("a"), marks=[Mark(RESEND + "redis1", 0)]), ["misread-key"])

    def test_only_a_resent_set_may_take_effect_twice_and_only_before_its_reply(self):
        twice = sent("SET a", "OK", 1, took=2), sent("GETDEL", "a", 2), last("a")
        self.assertEqual(names(*twice, marks=[Mark(RESEND + "redis1", 2, 3)]), [])
        late = sent("SET a", "OK", 1, took=2), sent("GETDEL", "a", 4), last("a")
        self.assertEqual(names(*late, marks=[Mark(RESEND + "redis1", 2, 3)]), ["misread-key"])
        self.assertEqual(names(*twice, marks=[Mark(RESEND + "redis2", 2, 3)]), ["misread-key"])

    def test_a_lock_has_one_holder(self):
        for token, released, found in (("a", 1, []), ("c", 0, ["misordered-key"])):
            self.assertEqual(names(sent("SET a NX", "OK", 1), sent("EVAL release " + token, released, 2), sent("SET b NX", "OK", 3)), found)

    def test_members_and_fields_change_one_after_another(self):
        self.assertEqual(names(sent("SADD a", 1, 1), sent("SADD a", 1, 1)), ["misordered-key"])
        self.assertEqual(names(sent("SADD a", 1, 1), sent("SREM a", 1, 1), last((), "SMEMBERS")), [])
        adds = sent("HINCRBY n 1", 2, 1), sent("HINCRBY n 1", 1, 1), sent("HSET a b", 1, 1)
        self.assertEqual(names(*adds, last((("a", "b"), ("n", "2")), "HGETALL")), [])
        self.assertEqual(names(*adds, last((("n", "2"),), "HGETALL")), ["misread-key"])

    def test_a_watch_sees_each_write(self):
        change, before = ("WATCHED", None, ("SET", "b")), (sent("SET a", "OK", 2), sent("DEL", 1, 3))
        self.assertEqual(names(*before, sent(change, ("OK",), 5, watched=4)), [])
        self.assertEqual(names(*before, sent(change, ("OK",), 5, watched=1)), ["watch-misses-write"])
        self.assertEqual(names(sent(change, ("OK",), 5, watched=4), sent(change, ("OK",), 5, watched=4)), ["misordered-key"])
        self.assertEqual(names(sent(("WATCHED", None, ("DEL",)), (0,), 2, watched=1), sent(change, ("OK",), 5, watched=1)), [])


class Outcomes(unittest.TestCase):
    def test_an_unknown_write_takes_effect_once_or_never(self):
        for count, fine in (("1", True), ("2", True), ("3", False)):
            self.assertEqual(not names(sent("INCR", None, 1, outcome=UNKNOWN), sent("INCR", 1, 2), last(count)), fine)

    def test_an_unknown_write_takes_no_effect_before_it_is_sent(self):
        self.assertEqual(names(sent("INCR", 2, 1), sent("INCR", None, 2, outcome=UNKNOWN)), ["misordered-key"])

    def test_a_refused_write_takes_no_effect(self):
        self.assertEqual(names(sent("SET a", None, 1, outcome=REFUSED), last("a")), ["misread-key"])


class Reads(unittest.TestCase):
    def test_reads_that_overlap_a_write_may_disagree(self):
        writes = sent("SET a", "OK", 1), sent("SET b", "OK", 2, took=3)
        self.assertEqual(names(*writes, sent("GET", "b", 3), sent("GET", "a", 4), sent("SET c NX", None, 4)), [])

    def test_other_reads_agree(self):
        self.assertEqual(names(sent("SET a", "OK", 1), sent("SET b", "OK", 1), sent("GET", "b", 3), sent("GET", "a", 4)), ["misread-key"])

    def test_a_racing_read_sees_each_answered_write(self):
        writes = sent("SET a", "OK", 1), sent("SET b", "OK", 2), sent("SET c", "OK", 3, took=2), sent("SET d", "OK", 6)
        for shown in (None, "a", "b", "c", "d", "e"):
            self.assertEqual(names(*writes, sent("GET", shown, 4)), [] if shown in ("b", "c") else ["stale-key"])

    def test_an_unknown_increment_explains_no_old_count(self):
        writes = sent("INCR", None, 0, outcome=UNKNOWN), *(sent("INCR", at, at) for at in range(1, 6))
        for shown in range(1, 8):
            self.assertEqual(names(*writes, sent("GET", str(shown), 7)), [] if shown in (5, 6) else ["stale-key"])


class Merges(unittest.TestCase):
    TWICE = sent("INCR", 1, 1), sent("INCR", 1, 2, gateway="redis2"), last("2")

    def test_only_its_own_gateway_at_its_own_time_excuses_a_command(self):
        for gateway, began, fine in (("redis2", 2, True), ("redis1", 2, False), ("redis2", 1, False), ("redis2", 3, False)):
            self.assertEqual(not names(*self.TWICE, marks=[Mark(MERGE + gateway, began, began + 0.1)]), fine)

    def test_what_came_before_a_merge_is_judged_and_the_rest_is_counted(self):
        verdict = one_order.judge([*self.TWICE, sent("INCR", 3, 5)], [Mark(MERGE + "redis1", 5, 6)])
        self.assertEqual((len(verdict.findings), verdict.checked, verdict.excused), (1, 2, 2))

    def test_a_write_that_was_open_at_a_merge_explains_earlier_replies(self):
        self.assertEqual(names(sent("INCR", 1, 1, took=5, gateway="redis2"), sent("INCR", 2, 2), sent("INCR", 9, 5),
                               marks=[Mark(MERGE + "redis1", 5, 6)]), [])

    def test_a_merged_read_excuses_only_itself(self):
        commands, marks = (sent("SET a", "OK", 1), sent("GET", None, 2)), [Mark(MERGE + "redis1", 2, 3)]
        self.assertEqual(names(*commands, last("a"), marks=marks), [])
        self.assertEqual(names(*commands, last(None), marks=marks), ["misread-key"])

    def test_a_condition_is_never_excused(self):
        self.assertEqual(names(sent("SET a NX", "OK", 1), sent("SET b NX", "OK", 2), marks=[Mark(MERGE + "redis1", 0)]), ["misordered-key"])

    def marked(self, *counts):
        """Sample n is taken at second n. None is a gateway that is away."""
        history, left = types.SimpleNamespace(marks=[]), list(counts)
        history.now = lambda: len(counts) - len(left)
        sampler = libraries.Sampler(types.SimpleNamespace(history=history, gateway="redis1", ask=lambda *_: left.pop(0)))
        while left:
            sampler.sample()
        return [(mark.began, mark.ended) for mark in history.marks]

    def test_a_sampler_marks_rising_counts_and_lost_ones(self):
        zero, one = b"merged_commands:0\r\n", b"merged_commands:1\r\n"
        self.assertEqual(self.marked(zero, zero, zero), [])
        self.assertEqual(self.marked(zero, zero, one, one), [(1, 3)])
        self.assertEqual(self.marked(zero, zero, None, None, zero, zero), [(1, 5)])
        self.assertEqual(self.marked(zero, zero, None), [(1, math.inf)])
        self.assertEqual(self.marked(b"unknown_outcomes:1\r\n", None, b"unknown_outcomes:0\r\n"), [])


class RandomHistories(unittest.TestCase):
    def draw(self, rng):
        """Five users of one Redis. Each command takes effect at a random point of its time."""
        commands, state = [], None
        for user in range(5):
            at = 0
            for number in range(6):
                value, took = "%d%d000" % (user + 1, number), rng.expovariate(1)
                words = rng.choice(("INCR", "INCR", "GET", "DEL", "SET " + value, "SET %s NX" % value, "SET %s XX" % value, REDEEM))
                commands.append(sent(words, None, at, took))
                at += took + rng.random()
            commands[-1].outcome = rng.choice((DONE, UNKNOWN))
        for one in sorted(commands, key=lambda one: rng.uniform(one.began, one.ended)):
            if one.outcome == DONE or rng.random() < 0.5:
                state, one.reply = one_redis.apply(state, one.words)
        return [*commands, last(state)]

    def test_one_redis_passes_and_a_wrong_reply_fails(self):
        for seed in range(60):
            commands = self.draw(random.Random(seed))
            self.assertEqual(names(*commands), [], seed)
            wrong = next(one for one in commands[::-1] if one.words in (("INCR",), ("GET",)) and one.outcome == DONE and not one.last)
            wrong.reply = 999 if wrong.words == ("INCR",) else "999"
            self.assertNotEqual(names(*commands), [], seed)


if __name__ == "__main__":
    unittest.main()
