#!/usr/bin/python3
"""test_one_order.py - the checker of Redis commands, on made-up histories with planted faults."""
import dataclasses
import math
import random
import types
import unittest

import libraries
import one_clock
import one_order
import one_redis
import sale
from history import DONE, EXACT, KILL, MERGE, OUTAGE, REFUSED, RESEND, STOP, UNKNOWN, WRONG_CLOCK, Command, Mark

REDEEM = "MULTI", ("GET",), ("DEL",)


def sent(words, reply, at, took=0.01, gateway="redis1", outcome=DONE, **more):
    words = tuple(words.split()) if isinstance(words, str) else words
    return Command("key/1", words, gateway, at, at + took, outcome, reply, **more)


def last(reply, words="GET"):
    return sent(words, reply, 100, last=True)


def names(*commands, marks=(), outage=Mark(OUTAGE, 0)):
    return sorted(one.name for one in one_order.judge(commands, [*marks, outage]).findings)


def exact(*commands, marks=()):
    """Whether the commands pass on an exact key."""
    return not names(*(dataclasses.replace(one, key="key%s1" % EXACT) for one in commands), marks=marks)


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

    def test_a_gateway_that_stops_answers_what_it_has_begun(self):
        for gateway, began, broken, fine in ("redis1", 1, True, False), ("redis2", 1, True, True), ("redis1", 2, True, True), ("redis1", 1, False, True):
            self.assertEqual(not names(sent("SET a", None, 1, outcome=UNKNOWN, broken=broken), last("a"), marks=[Mark(STOP + gateway, began, 3)]), fine)

    def test_a_command_may_wait_through_a_stop_and_meet_a_kill(self):
        for gateway, began, fine in ("redis1", 1, True), ("redis2", 1, False), ("redis1", 2, False):
            marks = [Mark(STOP + "redis1", 0, 1), Mark(KILL + gateway, began, 3)]
            self.assertEqual(not names(sent("SET a", None, 1, outcome=UNKNOWN, broken=True), last("a"), marks=marks), fine)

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

    def test_a_merge_outside_an_outage_excuses_nothing(self):
        for outage in Mark(OUTAGE, 0, 1.5), Mark(OUTAGE, 3):
            self.assertEqual(names(*self.TWICE, marks=[Mark(MERGE + "redis2", 0)], outage=outage), ["misordered-key"])

    def test_what_came_before_a_merge_is_judged_and_the_rest_is_counted(self):
        verdict = one_order.judge([*self.TWICE, sent("INCR", 3, 5)], [Mark(MERGE + "redis1", 5, 6), Mark(OUTAGE, 0)])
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


class Exact(unittest.TestCase):
    def test_nothing_that_excuses_a_default_key_excuses_it(self):
        for commands, marks in (
                ((sent("SET a", "OK", 1), sent("SET b", "OK", 2, took=3), sent("GET", "b", 3), sent("GET", "a", 4)), []),
                ((sent("SET a", "OK", 1, took=2), sent("GETDEL", "a", 2), last("a")), [Mark(RESEND + "redis1", 0)]),
                ((sent("INCR", 1, 1), sent("INCR", 1, 2)), [Mark(MERGE + "redis1", 0)]),
                ((sent("SET a", "OK", 1), sent("GET", None, 2)), [Mark(MERGE + "redis1", 2, 3)])):
            self.assertEqual((names(*commands, marks=marks), exact(*commands, marks=marks)), ([], False))

    def test_an_unknown_write_stays_once_it_is_seen(self):
        for first, second, fine in ((None, None, True), (None, "a", True), ("a", "a", True), ("a", None, False)):
            self.assertEqual(exact(sent("SET a", None, 1, outcome=UNKNOWN), sent("GET", first, 2), sent("GET", second, 3)), fine)

    def test_a_wrong_clock_excuses_only_keys_that_expire_and_only_meanwhile(self):
        for words, began, fine in ("SET a PX 5000", 2, True), ("SET a PX 5000", 3, False), ("SET a", 2, False):
            self.assertEqual(exact(sent(words, "OK", 1), sent("GET", None, 2), marks=[Mark(WRONG_CLOCK, began, 4)]), fine)


class Expiry(unittest.TestCase):
    LOCK = sent(("SET", "a", "PXAT", 2000), "OK", 1)

    def test_a_key_expires_neither_early_nor_late(self):
        for write in self.LOCK, sent("SET a PX 1000", "OK", 1):
            for at, shown in (1.9, ["a"]), (1.995, ["a", None]), (2.1, [None]):
                self.assertEqual([one for one in ("a", None) if exact(write, sent("GET", one, at))], shown)

    def test_an_expired_key_does_not_return(self):
        slow = sent("SET a PX 1000", "OK", 1, took=0.5)
        self.assertTrue(exact(slow, sent("GET", "a", 2.1), sent("GET", None, 2.2)))
        self.assertFalse(exact(slow, sent("GET", None, 2.1), sent("GET", "a", 2.2)))

    def test_a_renewal_and_a_read_agree_on_the_expiry(self):
        for renewed, shown, fine in (1, "a", True), (0, None, True), (1, None, False), (0, "a", False):
            self.assertEqual(exact(self.LOCK, sent("PEXPIRE 9000", renewed, 1.9, took=1), sent("GET", shown, 2.5)), fine)

    def test_the_clock_does_not_run_back_within_an_order(self):
        ends_early = sent(("SET", "b", "PXAT", 2000), "OK", 1.5, took=3), sent("GET", "b", 1.5, took=3)
        self.assertTrue(exact(sent("SET a", "OK", 1), *ends_early, sent("GET", "a", 1.8)))
        self.assertFalse(exact(sent("SET a", "OK", 1), *ends_early, sent("GET", "a", 3)))

    def test_a_lock_that_was_prolonged_is_not_free(self):
        for prolonged, found in (0, []), (1, ["misordered-key"]):
            self.assertEqual(names(sent("SET a NX PX 1000", "OK", 1), sent("EVAL prolong a 9000", prolonged, 2), sent("SET b NX", "OK", 3)), found)

    def test_a_script_does_not_tear_an_expiring_key(self):
        touched = sent("EVAL login a 1000", 1, 1), sent("EVAL touch b 9000", 1, 2)
        self.assertEqual(names(*touched, sent("HGETALL", (("seen", "b"), ("user", "a")), 3)), [])
        self.assertEqual(names(*touched, sent("HGETALL", (("seen", "b"),), 3)), ["misread-key"])

    def test_only_the_first_count_of_a_window_sets_its_end(self):
        counts = sent("EVAL count 1000", 1, 1), sent("EVAL count 1000", 2, 1.9)
        self.assertEqual(names(*counts, sent("EVAL count 1000", 1, 2.5)), [])
        self.assertEqual(names(*counts, sent("EVAL count 1000", 3, 2.5)), ["misordered-key"])

    def test_each_write_keeps_sets_or_removes_the_expiry_time(self):
        for words, reply, end in (("SET 2", "OK", -1), ("SET 2 XX KEEPTTL", "OK", 2000), ("SET 2 NX PX 5000", None, 2000), ("INCR", 2, 2000),
                                  ("PERSIST", 1, -1), ("DEL", 1, -2), ("GETEX PX 5000", "1", 6500), (("PEXPIREAT", 6500), 1, 6500),
                                  (("PEXPIREAT", 1200), 1, -2), (("MULTI", ("INCR",), ("PEXPIRE", "5000")), (2, 1), 6500)):
            before = sent(("SET", "1", "PXAT", 2000), "OK", 1), sent(words, reply, 1.5)
            self.assertEqual([one for one in (-2, -1, 1200, 2000, 2001, 6500) if exact(*before, sent("PEXPIRETIME", one, 1.6))], [end], words)

    def test_an_expiry_time_that_was_told_holds(self):
        told = sent("SET a PX 1000", "OK", 1, took=0.5), sent(("MULTI", ("GET",), ("PEXPIRETIME",)), ("a", 2200), 1.6)
        self.assertTrue(exact(*told, sent("PEXPIRETIME", 2200, 1.7), sent("GET", "a", 2.1), sent("GET", None, 2.3)))
        for wrong in sent("PEXPIRETIME", 2201, 1.7), sent("GET", None, 2.1), sent("GET", "a", 2.3):
            self.assertFalse(exact(*told, wrong))


class Sales(unittest.TestCase):
    def found(self, *replies, step=0, until=math.inf):
        """Of a stock of two. A text is the outcome of a buyer who got no number."""
        buys = [sent("DECR", one, 1 + step * place, outcome=one if isinstance(one, str) else DONE) for place, one in enumerate(replies)]
        return [one.name for one in sale.judge(buys, 2, until)]

    def test_each_buyer_gets_another_number(self):
        self.assertEqual(self.found(0, -1, 1), [])
        self.assertEqual(self.found(1, 0, 0), ["oversold", "misordered-stock"])
        self.assertEqual(self.found(1, 0, -1, -1), ["misordered-stock"])

    def test_numbers_fall_with_time(self):
        self.assertEqual(self.found(UNKNOWN, 0, 1, step=1), ["misordered-stock"])

    def test_only_an_unknown_outcome_explains_a_gap(self):
        self.assertEqual(self.found(1, UNKNOWN, -1, step=1), [])
        self.assertEqual(self.found(1, REFUSED, -1, step=1), ["misordered-stock"])

    def test_only_the_replies_after_an_outage_began_are_excused(self):
        self.assertEqual(self.found(1, 0, 0, step=1, until=2.5), [])
        self.assertEqual(self.found(1, 1, 0, step=1, until=2.5), ["misordered-stock"])


class RandomHistories(unittest.TestCase):
    def test_one_redis_with_a_clock_passes_and_one_with_a_late_clock_fails(self):
        def passes(rng, late):
            commands, value, end = [], None, math.inf
            for user in range(4):
                for at in range(1, 12):
                    words = rng.choice(("SET %d00 NX PX 900" % user, "PEXPIRE 900", "INCR", "GET"))
                    commands.append(sent(words, None, at + user / 4, rng.random()))
            for moment, one in sorted((rng.uniform(one.began, one.ended), one) for one in commands):
                value, end = (value, end) if moment - late < end else (None, math.inf)
                value, one.reply = one_redis.apply(value, one.words)
                end = moment + 0.9 if one_clock.has_expiry(one.words) and one.reply else end
            return exact(*commands)
        self.assertEqual([seed for seed in range(30) if not passes(random.Random(seed), 0)], [])
        self.assertGreater(sum(not passes(random.Random(seed), 2) for seed in range(30)), 10)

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
