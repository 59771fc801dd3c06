"""test_retry.py - what follows a failed try: the table in cases.json, and the calls that reach learned members."""
import itertools
import time
import unittest
from unittest import mock

from cartwheel import calls, short
from cartwheel.arguments import Get, Put
from cartwheel.link import Answer
from cartwheel.retry import RULES
from scripted import STORED, TIMEOUT, Run, add_standby, found, new_nodes, refusal, table

GET, PUT = Get("k").request(), Put("k", "v").request()
UNAVAILABLE, STOPPING = refusal("unavailable"), refusal("unavailable", reason="ask_another")


def with_standbys(standbys, replies, call=calls.about_key, requests=(PUT,)):
    nodes = new_nodes(discovers=True)
    for options in standbys:
        add_standby(nodes, **options)
    return Run(nodes, call(nodes, *requests, TIMEOUT, time.monotonic()), replies)


class Retries(unittest.TestCase):
    def test_the_table(self):
        self.assertEqual([{"outcome": outcome, **rule._asdict()} for outcome, rule in RULES.items()], table("retries"))

    def test_which_refusals_reach_learned_members(self):
        for standbys, replies, asked, status in (
                (3 * [{}], [UNAVAILABLE, STORED], [0, 1], "ok"),
                (3 * [{}], 3 * [UNAVAILABLE], [0, 1, 2], "unavailable"),
                (3 * [{}], [refusal("overloaded")], [0], "overloaded"),
                (3 * [{}], [*3 * [STOPPING], STORED], [0, 1, 2, 3], "ok"),
                ([{"remote": True}], [UNAVAILABLE], [0], "unavailable"),
                ([{"remote": True}], [STOPPING, STORED], [0, 1], "ok"),
                ([{"ready": False}], [UNAVAILABLE], [0], "unavailable")):
            done = with_standbys(standbys, replies)
            self.assertEqual((done.asked, done.status), (asked, status), replies)

    def test_a_set_reads_and_writes_at_the_member_that_serves(self):
        done = with_standbys([{}], [refusal("unavailable", absence="doubtful"), found(b"old"), STORED], short.replace, (GET, PUT))
        self.assertEqual((done.asked, done.sent("context")[2]), ([0, 1, 1], b"read"))

    def test_a_set_hardly_waits_for_a_member_that_is_out_of_reach(self):
        with mock.patch("time.monotonic", itertools.count(time.monotonic(), 0.001).__next__):
            done = with_standbys([{"ready": False}], [refusal("unavailable", absence="doubtful"), STORED], short.replace, (GET, PUT))
        self.assertEqual((done.asked, done.status), ([0, 0], "ok"))
        self.assertLess(done.ends[-2] - done.ends[1], 0.1)

    def test_a_call_leaves_a_node_for_its_silence_only_once(self):
        nodes = new_nodes(2)
        steps = calls.about_key(nodes, PUT, TIMEOUT)
        tries = [next(steps), *(steps.send(Answer(verdict="silent")) for _ in range(2))]
        self.assertEqual([(nodes.given.index(one.link), one.terms.patient) for one in tries], [(0, False), (1, False), (0, True)])
