#!/usr/bin/python3
"""test_checker.py - the checker on made-up histories, and the rules of the plan."""
import unittest

import burst
import checker
import faults
import overload
import plan
import sale
import visitors
import wrong_folders
from history import BASE, BREAK, DONE, FAST_CLOCK, FIRST_PAGE, LIMIT, MAX_ADDS, READ, REFUSED, REMOVE, UNKNOWN, WRITE, Mark, Operation, adds_in

SINCE = 100


def write(item, at, outcome=DONE, took=0.001, **more):
    return Operation(WRITE, "", item, began=at, ended=at + took, outcome=outcome, **more)


def remove(item, at, outcome=DONE, took=0.001):
    return Operation(REMOVE, "", item, began=at, ended=at + took, outcome=outcome)


def read(*seen, at=SINCE + 1, outcome=DONE, **more):
    return Operation(READ, "", began=at, ended=at + 1, outcome=outcome, seen=seen, **more)


def names(kind, *operations, marks=()):
    for one in operations:
        one.key = kind + "/1"
    return sorted(one.name for one in checker.judge(operations, SINCE, marks))


class Conditions(unittest.TestCase):
    def test_a_lock_has_one_holder(self):
        for release, found in ((remove("a", 2), []), (remove("a", 2, UNKNOWN), []),
                               (remove("a", 2, REFUSED), ["two-holders"]), (remove("a", 4), ["two-holders"])):
            self.assertEqual(names("lock", write("a", 1, decided=True), release, write("b", 3, decided=True)), found)

    def test_a_limit_holds(self):
        writes = [write(str(at), at, decided=True) for at in range(LIMIT + 1)]
        self.assertEqual(names("limit", *writes[1:]), [])
        self.assertEqual(names("limit", *writes), ["over-limit"])

    def test_revisions_rise(self):
        for at, revision, falls in ((2, 6, False), (2, 4, True), (1, 4, False), (1, 5, True)):
            self.assertEqual(names("limit", write("a", 1, decided=True, revision=5), write("b", at, decided=True, revision=revision)),
                             ["revision-falls"] * falls)

    def test_a_decided_read_is_never_stale(self):
        self.assertEqual(names("limit", write("a", 1), read(at=2, decided=True)), ["lost-admission"])
        self.assertEqual(names("lock", write("a", 1), remove("a", 2), read("a", at=3, decided=True)), ["undone-unlock"])
        self.assertEqual(names("limit", write("a", 1, took=2), read(at=2, decided=True)), [])


class Writes(unittest.TestCase):
    def test_an_acknowledged_write_stays(self):
        for kind, name in checker.LOST.items():
            self.assertEqual(names(kind, write("a", 1), write("b", 1), read("a", "b")), [])
            self.assertEqual(names(kind, write("a", 1), write("b", 1), read("b")), [name])

    def test_an_unknown_outcome_leaves_both_possible(self):
        for seen in ((), ("a",)):
            self.assertEqual(names("cart", write("a", 1, UNKNOWN), read(*seen)), [])
            self.assertEqual(names("cart", write("a", 1), remove("a", 2, UNKNOWN), read(*seen)), [])
            self.assertEqual(names("cart", write("a", 1, UNKNOWN), remove("a", 2), read(*seen)), [])

    def test_what_overlaps_leaves_both_possible(self):
        for seen in ((), ("a",)):
            self.assertEqual(names("cart", write("a", SINCE - 1, took=2), read(*seen)), [])
            self.assertEqual(names("cart", write("a", 1), remove("a", SINCE - 1, took=2), read(*seen)), [])
            self.assertEqual(names("cart", write("a", 1, took=2), remove("a", 2), read(*seen)), [])

    def test_an_early_read_may_be_stale(self):
        self.assertEqual(names("cart", write("a", 1), read(at=2), remove("a", 4), read("a", at=5)), [])

    def test_a_failed_read_shows_nothing(self):
        self.assertEqual(names("cart", write("a", 1), read(outcome=UNKNOWN)), [])

    def test_no_read_shows_what_was_not_written(self):
        self.assertEqual(names("note", read("a", at=2)), ["invented-note"])
        self.assertEqual(names("note", read("a", at=2), write("a", 5)), ["invented-note"])
        self.assertEqual(names("note", write("a", 1, REFUSED), read("a", at=2)), ["refused-note-stored"])

    def test_only_a_remove_that_may_have_acted_explains_a_loss(self):
        for other in (remove("a", 2, REFUSED), remove("b", 2), remove("a", SINCE + 5)):
            self.assertEqual(names("cart", write("a", 1), other, read()), ["lost-cart-item"])


class Deletes(unittest.TestCase):
    def test_a_deleted_item_stays_away(self):
        for kind, name in checker.UNDONE.items():
            self.assertEqual(names(kind, write("a", 1), remove("a", 2), read()), [])
            self.assertEqual(names(kind, write("a", 1), remove("a", 2), read("a")), [name])

    def test_a_second_login_outlives_the_logout(self):
        self.assertEqual(names("session", write("a", 1), remove("a", 2), write("b", 3), read()), ["lost-session"])

    def test_a_resend_needs_evidence(self):
        def found(took, *marks):
            return names("session", write("a", 1, took=took), remove("a", 2), read("a"), marks=marks)
        self.assertEqual(found(0.5), ["undone-logout-after-resend"])
        self.assertEqual(found(0.01, Mark(BREAK, 1.005, 1.1)), ["undone-logout-after-resend"])
        self.assertEqual(found(0.01, Mark(BREAK, 1.5, 3), Mark(FAST_CLOCK, 0, 3)), ["undone-logout"])

    def test_a_known_name_hides_no_other(self):
        self.assertEqual(names("cart", write("a", 1, took=0.5), write("b", 1), write("c", 1), remove("a", 2),
                               remove("b", 2), read("a", "b")),
                         ["lost-cart-item", "undone-cart-removal", "undone-cart-removal-after-resend"])


class Counts(unittest.TestCase):
    def found(self, count):
        return names("count", write("1", 1), write("4", 1, UNKNOWN), write("16", 1, REFUSED), read(*adds_in(count)))

    def test_each_add_counts_once(self):
        expected = {1: [], 5: [], 4: ["lost-add"], 2: ["doubled-count"], 9: ["doubled-count"],
                    17: ["refused-count-stored"], 65: ["invented-count"], -1: ["invented-count", "lost-add"]}
        self.assertEqual({count: self.found(count) for count in expected}, expected)

    def test_the_largest_count_is_exact(self):
        amounts = [BASE ** place for place in range(MAX_ADDS)]
        self.assertEqual(adds_in(sum(amounts)), tuple(map(str, amounts)))
        self.assertLess(sum(amounts) * (BASE - 1), 2 ** 53)

    def test_a_fast_clock_explains_only_what_it_can_have_ended(self):
        def found(mark, expires=True):
            return names("count", write("1", 3, expires=expires), write("4", 5), read("4"), marks=[mark])
        self.assertEqual(found(Mark(FAST_CLOCK, 4, 6)), ["lost-add-by-fast-clock"])
        self.assertEqual(found(Mark(FAST_CLOCK, 4, 6), expires=False), ["lost-add"])
        self.assertEqual(found(Mark(FAST_CLOCK, 6, 8)), ["lost-add"])

    def test_damage_explains_only_earlier_writes(self):
        self.assertEqual(names("count", write("1", 1), write("4", 5), read(), marks=[Mark(FIRST_PAGE, 3, 3)]),
                         ["lost-add", "lost-add-after-first-page"])


class Plans(unittest.TestCase):
    def test_a_longer_plan_begins_like_the_shorter(self):
        short = plan.draw(7, 60)
        self.assertEqual(plan.draw(7, 150)[:len(short)], short)
        self.assertNotEqual(plan.draw(7 + len(plan.STORIES), 60), short)

    def test_a_store_can_survive_each_plan(self):
        for seed in range(200):
            members = first = len(plan.story_of(seed).regions)
            for episode in plan.draw(seed, 600):
                grave = [one for one in episode.faults if issubclass(one, (faults.Loss, faults.Order))]
                self.assertLessEqual(len(grave), 1)
                members += (faults.Join in grave) - (faults.Leave in grave) - (faults.Remove in grave)
                self.assertIn(members, (first, first + 1))

    def test_most_rounds_have_the_shape_of_production(self):
        self.assertGreater(sum(plan.story_of(seed).production for seed in range(100)), 60)

    def test_the_short_form_has_each_fault(self):
        seeds = range(plan.FIRST_SEED, plan.FIRST_SEED + plan.SHORT_ROUNDS)
        drawn = {one for seed in seeds for episode in plan.draw(seed, plan.SHORT_SECONDS) for one in episode.faults}
        self.assertEqual(drawn, {one for one in vars(faults).values() if isinstance(one, type) and "name" in vars(one)}
                         - {faults.Fault, faults.KillShard, faults.Reshard} | {*wrong_folders.ALL, sale.Sale, visitors.TwoDead})

    def test_other_seeds_have_the_peaks_and_the_shards(self):
        drawn = {one for seed in range(20) for episode in plan.draw(seed, plan.SHORT_SECONDS) for one in episode.faults}
        self.assertLessEqual({*overload.ALL, visitors.OneZone, faults.KillShard, faults.Reshard}, drawn)


class Bursts(unittest.TestCase):
    def judge(self, **changes):
        return overload.judge_burst(burst.Figures(1000, 900, [True] * 10, [True] * 10, lag=0.1)._replace(**changes))

    def test_work_completes_in_a_burst_and_after_it(self):
        self.assertEqual(self.judge(), [])
        self.assertEqual(self.judge(goodput=290), ["collapses"])
        self.assertEqual(self.judge(after=[True] * 8 + [False] * 2), ["outlasts"])

    def test_a_machine_that_is_too_busy_gives_no_verdict(self):
        self.assertIsNone(self.judge(goodput=0, lag=2))
        self.assertIsNone(self.judge(before=[True, False]))


if __name__ == "__main__":
    unittest.main()
