#!/usr/bin/python3
"""test_same_answers.py - this version answers as the last release does, except for the listed mends.

Both get the sequences of sequences.py, from one client. After each step, the answers and the contents of the keys must be
equal. A sequence ends at its first difference, which must be one of MENDS. After a release, that list begins anew.

Environment: SEED chooses the further sequences; ANSWERS_SECONDS runs them for so long. Others as in harness.py.
"""
import collections
import itertools
import os
import pprint
import re
import time
import unittest

import harness
import releases
from cluster import ClusterCase
from sequences import Sequence, Side

SEEDS = (*range(40), 217, 228)  # They must meet each mend.
FURTHER_COUNT = 10
SECONDS = float(os.environ.get("ANSWERS_SECONDS", 0))

# `steps` ends with the step that differs. `faulty` and `right` have the result of each step on one side (Side.take).
Difference = collections.namedtuple("Difference", "steps faulty right")


def differ(steps, faulty, right):
    """Returns the first Difference between two sides, or None."""
    found = Difference([], [], [])
    faulty.begin()
    right.begin()
    for step in steps:
        for results, result in zip(found, (step, faulty.take(step), right.take(step))):
            results.append(result)
        harness.count["checks"] += 1
        if found.faulty[-1] != found.right[-1]:
            return found
    return None


def numbers(contents):
    """Returns, for a key and each field, the values that are numbers, and the count or None."""
    def of(item):
        return [float(value) for value, _ in item.get("values", ()) if re.fullmatch(r"-?[\d.]+", value)], item.get("count")
    return {None: of(contents), **{field["name"]: of(field) for field in contents.get("fields", ())}}


def sums(contents):
    """Returns the numbers that a key and its fields may show to a Redis client: each value plus the count."""
    return {name: {value + (count or 0) for value in values or [0]} for name, (values, count) in numbers(contents).items()}


# Each mend is a function that says whether it explains a Difference. Its docstring names the fault of the last release.
def increment_stays_one(found):
    """A Redis increment of a value stored the sum, which a concurrent reset then lost or left."""
    step, faulty, right = (results[-1] for results in found)
    if step.way != "redis" or "INCRBY" not in step.op or faulty["answer"] != right["answer"]:
        return False
    before, after = sums(faulty[step.key]), sums(right[step.key])  # The sum also replaced the older siblings.
    return before.keys() == after.keys() and all(before[name] <= after[name] for name in after)


def readers_get_the_sum(found):
    """A number that was put beside a Redis client's increments was shown without them."""
    step, faulty, right = (results[-1] for results in found)
    return (step.op == "get" and faulty[step.key] == right[step.key] and
            any(one.key == step.key and "INCRBY" in one.op for one in found.steps) and
            any(values and count is not None for values, count in numbers(right[step.key]).values()))


def rewritten_field_keeps_its_ttl(found):
    """A Redis write that removed a key's own value from beside its fields also removed their `ttl`."""
    def values(result):
        return [(field["name"], [value for value, _ in field["values"]], field.get("count")) for field in result[step.key].get("fields", ())]
    step, faulty, right = (results[-1] for results in found)
    before = [result[step.key] for result in found.right[:-1] if step.key in result]
    return (step.way == "redis" and faulty["answer"] == right["answer"] and values(faulty) == values(right) != [] and
            any(one.get("values") or "count" in one for one in before[-1:]) and not right[step.key]["values"])


def repeated_put_acts_once(found):
    """A put that repeated the put_id of a replaced value was stored a second time."""
    def name(one):
        return (one.key, one.given["put_id"]) if one.way != "redis" and "put_id" in one.given else None
    step = found.steps[-1]
    before = [result[step.key] for result in found.right[:-1] if step.key in result]
    return name(step) is not None and name(step) in map(name, found.steps[:-1]) and before[-1:] == [found.right[-1][step.key]]


def racing_write_is_decided(found):
    """An HTTP DELETE, a PUT with `If-Match: *` and a GETEX could race with other writes, and so gave the key no revision."""
    step, faulty, right = (results[-1] for results in found)
    return ((step.way == "http" or "GETEX" in step.op) and "has_revision" not in faulty[step.key] and
            right == {**faulty, step.key: {**faulty[step.key], "has_revision": True}})


MENDS = (increment_stays_one, readers_get_the_sum, rewritten_field_keeps_its_ttl, repeated_put_acts_once, racing_write_is_decided)


def mend_of(found):
    return next((mend for mend in MENDS if mend(found)), None)


@unittest.skipUnless(releases.LAST, "the last release is not built: make last-release")
class SameAnswers(ClusterCase):
    def compare(self, seeds, last, this):
        """Returns how often each mend was met."""
        self.assertNotEqual(last.version, this.version)
        met = collections.Counter()
        for seed in seeds:
            found = differ(Sequence(seed).steps, last, this)
            if found and not mend_of(found):
                self.fail(self.explain(seed, found, last, this))
            met[found and mend_of(found).__name__] += 1
        print("%s: %s" % (self.id(), dict(met)), flush=True)
        return met

    def explain(self, seed, found, last, this):
        """Leaves out each step without which the sides differ too."""
        for step in reversed(found.steps[:-1]):
            shorter = differ([one for one in found.steps if one != step], last, this)
            found = shorter if shorter and not mend_of(shorter) else found
        return "sequence %d differs, and no mend says so:\n%s\n%s: %s\n%s: %s" % (
            seed, "\n".join(map(str, found.steps)), last.version, pprint.pformat(found.faulty[-1], width=160),
            this.version, pprint.pformat(found.right[-1], width=160))

    def further(self):
        first, until = self.draw_seed() * 10 ** 6, time.monotonic() + SECONDS / 3
        return itertools.takewhile(lambda seed: seed < first + FURTHER_COUNT or time.monotonic() < until, itertools.count(first))

    def test_each_difference_is_a_listed_mend(self):
        sides = Side(self, releases.LAST), Side(self, harness.program())
        self.assertEqual(self.compare(SEEDS, *sides).keys() - {None}, {mend.__name__ for mend in MENDS})
        self.compare(self.further(), *sides)

    def test_so_it_is_behind_the_gateways_of_the_last_release(self):
        self.compare(self.further(), Side(self, releases.LAST), Side(self, harness.program(), releases.LAST))

    def test_so_it_is_if_the_last_write_wins(self):
        policy = {"conflict/policy": "last-write-wins"}
        self.compare(self.further(), Side(self, releases.LAST, **policy), Side(self, harness.program(), **policy))

    def test_the_sequences_find_another_rule(self):
        sides = Side(self, releases.LAST), Side(self, harness.program(), **{"conflict/policy": "last-write-wins"})
        self.assertTrue(any(differ(Sequence(seed).steps, *sides) for seed in SEEDS))


if __name__ == "__main__":
    harness.main()
