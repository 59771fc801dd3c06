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
import time
import unittest

import harness
import releases
from cluster import ClusterCase
from sequences import Sequence, Side

SEEDS = (*range(40), 438)  # They must meet each mend.
FURTHER_COUNT = 10
SECONDS = float(os.environ.get("ANSWERS_SECONDS", 0))

# `steps` ends with the step that differs. `faulty` and `right` have the result of each step on one side (Side.take).
Difference = collections.namedtuple("Difference", "steps faulty right")


def differ(steps, faulty, right, view=dict):
    """Returns the first Difference between two sides, or None. `view` takes from a result what is compared."""
    found = Difference([], [], [])
    faulty.begin()
    right.begin()
    for step in steps:
        for results, result in zip(found, (step, faulty.take(step), right.take(step))):
            results.append(result)
        harness.count["checks"] += 1
        if view(found.faulty[-1]) != view(found.right[-1]):
            return found
    return None


def contents(found, results, before=None):
    """Returns what the last step's key had after it, or before the step with this number."""
    key = found.steps[-1].key
    had = [result[key] for step, result in zip(found.steps, results) if key in result and (before is None or step.number < before)]
    return had[-1] if had else {"values": [], "fields": []}


def parts(shown, member):
    """Returns {field: its values, or its count}. The key's own have the field None."""
    return {one.get("name"): one[member] for one in (shown, *shown["fields"]) if one.get(member)}


def data(result):
    """A view of only the values and counts."""
    return [(parts(shown, "values"), parts(shown, "count")) for name, shown in result.items() if name != "answer"]


def increments(found, field):
    """Returns the sum of all that Redis commands have added to this field of the last step's key."""
    return sum(words[-1] for step in found.steps if step.way == "redis" and step.key == found.steps[-1].key for words in step.given
               if any("INCRBY" in str(word) for word in words) and (field is None or field[-1] in words))


# ---- the mends ----

def put_leaves_unread_increments(found):
    """A put with a context hid the increments of Redis commands that it had not read."""
    step, (faulty, right) = found.steps[-1], (contents(found, side) for side in found[1:])
    if step.op not in ("put", "write") or step.given.get("context") is None or parts(faulty, "values") != parts(right, "values"):
        return False
    puts = {one.get("field") for one in step.given.get("changes", [{"op": "put", **step.given}]) if one["op"] == "put"}
    had, read = parts(contents(found, found.right, step.number), "count"), {}
    if any(one.number == step.given["context"] and one.op == "get" and one.given.get("fields") for one in found.steps):
        read = parts(contents(found, found.right, step.given["context"]), "count")
    kept, left = parts(right, "count"), parts(faulty, "count")
    lost = {field: kept.get(field, 0) - left.get(field, 0) for field in {*kept, *left} if kept.get(field) != left.get(field)}
    return lost and all(field in puts and not amount & ~(increments(found, field) & had.get(field, 0) & ~read.get(field, 0))
                        for field, amount in lost.items())


def renewal_leaves_increments(found):
    """A new expiry time of the key hid the increments that had counted beside a value with a `ttl`."""
    step, (faulty, right) = found.steps[-1], (contents(found, side) for side in found[1:])
    before = contents(found, found.right, step.number)
    renews = step.op in ("expire", "persist") or "EXPIRE" in step.op or "PERSIST" in step.op or (
        step.op in ("add", "write") and step.given.keys() & {"ttl", "persist"})
    lost = right.get("count", 0) - faulty.get("count", 0)
    return (renews and any(ends for _, ends in before["values"]) and parts(faulty, "values") == parts(right, "values") and
            faulty["fields"] == right["fields"] and lost and not lost & ~(increments(found, None) & before.get("count", 0)))


def put_with_a_used_id_is_not_lost(found):
    """A put with the put_id of a deleted value was acknowledged, and not stored. It is stored or refused."""
    step, answer = found.steps[-1], found.right[-1]["answer"]
    if step.way == "redis" or "put_id" not in step.given or (step.way == "native" and "again" in step.given):
        return False
    puts = [one for one in step.given.get("changes", [{"op": "put", **step.given}]) if one["op"] == "put"]

    def has(results):
        held = parts(contents(found, results), "values")
        return all(one["value"] in dict(held.get(one.get("field"), [])) for one in puts)
    used = any(one.way == step.way and one.key == step.key and one.given.get("put_id") == step.given["put_id"] for one in found.steps[:-1])
    refused = answer.get("reason") == "put_id_used" and contents(found, found.right) == contents(found, found.right, step.number)
    return used and found.faulty[-1]["answer"].get("status", "ok") == "ok" and (refused or (has(found.right) and not has(found.faulty)))


def script_leaves_a_counter(found):
    """A script's increment of a missing item or of a counter left a value, to which a restore could not add."""
    step, (faulty, right) = found.steps[-1], (contents(found, side) for side in found[1:])

    def sums(shown):
        values, counts = parts(shown, "values"), parts(shown, "count")
        return {field: [int(value) + counts.get(field, 0) for value, _ in values.get(field, [(0, None)])] if field in counts else
                [int(value) if value.isdigit() else value for value, _ in values[field]] for field in {*values, *counts}}
    return (step.op.startswith("EVAL") and "INCRBY" in step.op and found.faulty[-1]["answer"] == found.right[-1]["answer"] and
            faulty.get("ttl_ms") == right.get("ttl_ms") and sums(faulty) == sums(right))


MENDS = (put_leaves_unread_increments, renewal_leaves_increments, put_with_a_used_id_is_not_lost, script_leaves_a_counter)


def old_gateway_passes_the_refusal_on(found):
    """An HTTP gateway of 0.7.0 does not take `put_id_used` for the success of a resend (docs/operate/upgrade.md)."""
    step, (faulty, right) = found.steps[-1], (side[-1] for side in found[1:])
    resent = step.way == "http" and "put_id" in step.given and any(one[1:4] == step[1:4] and "put_id" in one.given for one in found.steps[:-1])
    return resent and (faulty["answer"]["code"], right["answer"]["code"]) == (204, 400) and faulty[step.key] == right[step.key]


def mend_of(found, mends=MENDS):
    return next((mend for mend in mends if mend(found)), None)


@unittest.skipUnless(releases.LAST, "the last release is not built: make last-release")
class SameAnswers(ClusterCase):
    def compare(self, seeds, last, this, mends=MENDS):
        """Returns how often each mend was met."""
        self.assertNotEqual(last.version, this.version)
        met = collections.Counter()
        for seed in seeds:
            found = differ(Sequence(seed).steps, last, this)
            if found and not mend_of(found, mends):
                self.fail(self.explain(seed, found, last, this, mends))
            met[found and mend_of(found, mends).__name__] += 1
        print("%s: %s" % (self.id(), dict(met)), flush=True)
        return met

    def explain(self, seed, found, last, this, mends):
        """Leaves out each step without which the sides differ too."""
        for step in reversed(found.steps[:-1]):
            shorter = differ([one for one in found.steps if one != step], last, this)
            found = shorter if shorter and not mend_of(shorter, mends) else found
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
        self.compare(self.further(), Side(self, releases.LAST), Side(self, harness.program(), releases.LAST),
                     (*MENDS, old_gateway_passes_the_refusal_on))

    def test_so_it_is_if_the_last_write_wins(self):
        policy = {"conflict/policy": "last-write-wins"}
        self.compare(self.further(), Side(self, releases.LAST, **policy), Side(self, harness.program(), **policy))

    @unittest.skipUnless(releases.OLDEST_PEER, releases.NO_OLDEST_PEER)
    def test_the_sequences_find_what_0_7_0_broke(self):
        faulty, right = Side(self, releases.LAST), Side(self, releases.OLDEST_PEER)
        self.assertEqual((faulty.version, right.version), ("0.7.0", "0.6.0"))
        missing = {put_leaves_unread_increments, put_with_a_used_id_is_not_lost}
        for seed in SEEDS:
            found = differ(Sequence(seed).steps, faulty, right, data)  # The replies of 0.7.0 have new members.
            missing -= {found and mend_of(found)}
            if not missing:
                break
        self.assertEqual(missing, set())


if __name__ == "__main__":
    harness.main()
