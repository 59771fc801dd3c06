"""test_calls.py - the tries of a call, and what its replies mean."""
import pickle
import unittest
from unittest import mock

from cartwheel import calls, short
from cartwheel.arguments import Add, Get, Put
from cartwheel.calls import CartwheelError, Times
from cartwheel.link import POLLOUT, Answer, Link
from scripted import SILENT, STORED, TIMEOUT, Run, found, new_nodes, refusal, run

GET, PUT = Get("k").request(), Put("k", "v").request()
CONDITIONAL = Put("k", "v", if_unchanged=bytes(16)).request()
UNAVAILABLE, UNKNOWN = refusal("unavailable"), refusal("unknown")


def counted(count, ticket):
    return {"status": "ok", "count": count, "ticket": ticket}


class Calls(unittest.TestCase):
    def test_tries_at_two_nodes(self):
        for request, replies, asked, status in (
                (GET, [found(b"v")], [0], "ok"),
                (GET, [SILENT, found()], [0, 1], "ok"),
                (GET, [UNAVAILABLE, refusal("overloaded")], [0, 1], "overloaded"),
                (GET, [{"status": "ok"}, found()], [0, 1], "ok"),
                (GET, [refusal("forbidden")], [0], "forbidden"),
                (PUT, [UNAVAILABLE, STORED], [0, 1], "ok"),
                (PUT, [SILENT, SILENT, STORED], [0, 0, 1], "ok"),
                (PUT, [{"status": "ok"}], [0], "internal"),
                (PUT, [refusal("bad_request")], [0], "bad_request"),
                (PUT, [UNKNOWN, refusal("bad_request")], [0, 0], "unknown"),
                (PUT, [UNKNOWN, refusal("too_many_siblings")], [0, 0], "unknown"),
                (PUT, [UNKNOWN, refusal("too_large")], [0, 0], "too_large"),
                (CONDITIONAL, [UNKNOWN, refusal("too_large")], [0, 0], "unknown"),
                (CONDITIONAL, [UNKNOWN, refusal("changed")], [0, 0], "changed")):
            with self.subTest(request["op"], replies=replies):
                done = run(calls.about_key, request, replies=replies, count=2)
                self.assertEqual((done.asked, done.status), (asked, status))

    def test_no_retry_begins_when_too_little_time_is_left_for_its_answer(self):
        for left, replies, status in (0.05, [UNAVAILABLE], "unavailable"), (0.15, [UNAVAILABLE, STORED], "ok"):
            with mock.patch("time.monotonic", return_value=TIMEOUT - left):
                nodes = new_nodes(2)
                self.assertEqual(Run(nodes, calls.about_key(nodes, PUT, TIMEOUT, 0.0), replies).status, status)

    def test_a_resend_has_the_same_put_id_and_says_again(self):
        done = run(calls.about_key, PUT, replies=[UNAVAILABLE, SILENT, STORED], count=2)
        self.assertEqual(done.sent("again"), [None, None, True])
        self.assertEqual([len(one) for one in set(done.sent("put_id"))], [16])

    def test_an_error_has_the_reason_of_the_last_refusal(self):
        denied = refusal("forbidden", reason="unknown_token")
        self.assertEqual(pickle.loads(pickle.dumps(run(calls.about_key, PUT, replies=[denied]).end)).reason, "unknown_token")
        self.assertIsNone(run(calls.about_key, PUT, replies=[UNKNOWN, denied]).end.reason)

    def test_a_large_value_is_sent_only_within_the_limit(self):
        put = Put("k", bytes(calls.LARGE)).request()
        pong = {"status": "ok", "value_limit": calls.LARGE}
        self.assertEqual(run(calls.about_key, put, replies=[pong, STORED]).sent("op"), ["ping", "put"])
        self.assertEqual(run(calls.about_key, put, replies=[{**pong, "value_limit": calls.LARGE - 1}]).status, "too_large")

    def test_an_add_gets_a_ticket_first_and_keeps_it_while_in_doubt(self):
        done = run(calls.add, Add("k", -3).request(), replies=[counted(10, b"t"), SILENT, counted(7, b"u")])
        self.assertEqual((done.end, done.sent("amount"), done.sent("ticket")), (7, [0, -3, -3], [None, b"t", b"t"]))

    def test_a_node_that_has_failed_a_try_or_is_slow_loses_its_tickets(self):
        for replies, slow, kept in ([STORED], False, True), ([refusal("changed")], False, True), ([UNAVAILABLE], False, False), ([STORED], True, False):
            nodes = new_nodes()
            nodes.current.keep_ticket(b"k", b"t", 0)
            Run(nodes, calls.about_key(nodes, PUT, TIMEOUT), replies)
            if slow:
                nodes.slow(nodes.current, 0)
            self.assertEqual(bool(nodes.current.tickets), kept, replies)

    def test_a_kept_ticket_is_used_only_while_it_is_fresh(self):
        for took, age, ticket in (0.2, 0.04, b"t"), (0, 0.06, None), (0.8, 0, None):
            link = new_nodes().current
            with mock.patch("time.monotonic", return_value=100):
                link.keep_ticket(b"k", b"t", 100 - took)
            with mock.patch("time.monotonic", return_value=100 + age), mock.patch.object(Link, "events", return_value=POLLOUT):
                self.assertEqual(link.take_ticket(b"k"), ticket)

    def test_an_add_is_not_sent_at_the_end_of_its_time(self):
        for left, status in (-1, "timeout"), (0.05, "timeout"), (0.15, "ok"):
            with mock.patch("time.monotonic", return_value=0) as clock:
                nodes = new_nodes()
                steps = calls.add(nodes, Add("k").request(), TIMEOUT, 0.0)
                self.assertEqual(next(steps).request["amount"], 0)
                clock.return_value = TIMEOUT - left
                try:
                    self.assertEqual(steps.send(Answer(counted(0, b"t"))).request["ticket"], b"t")
                    ended = "ok"
                except CartwheelError as error:
                    ended = error.status
                self.assertEqual(ended, status, left)

    def test_an_add_replaces_a_void_ticket_unless_it_is_in_doubt(self):
        void = refusal("unavailable", ticket=b"")
        done = run(calls.add, Add("k").request(), replies=[counted(0, b"t"), void, counted(0, b"u"), counted(1, b"v")])
        self.assertEqual((done.end, done.sent("ticket")), (1, [None, b"t", None, b"u"]))
        self.assertEqual(run(calls.add, Add("k").request(), replies=[counted(0, b"t"), SILENT, void]).status, "unknown")

    def test_an_update_merges_until_one_value_is_left(self):
        two = found(b"a", b"b")
        for replies, values in (([two, STORED, found(b"ab")], [b"ab"]), ([found(b"a")], [b"a"]),
                                ([two, STORED, found(b"ab", b"c"), STORED, found(b"abc")], [b"abc"]),
                                ([two, STORED, UNAVAILABLE], [b"ab"]), (4 * [two, STORED], [b"ab"])):
            done = run(short.update, GET, PUT, b"".join, replies=replies)
            self.assertEqual(done.end.values, values)
            self.assertLessEqual({one["context"] for one in done.requests if one["op"] == "put"}, {b"read"})
        self.assertEqual(done.sent("floor")[:3], [None, None, b"stored"])

    def test_the_parts_of_a_reply(self):
        reply = calls.to_reply(found(b"a", b"b", count=-2, ends=9, stale=True, revision=4, fields=[
            {"name": b"f", "values": [b"v"], "times": [{"written": 1, "ends": 2}]}, {"name": b"n", "values": [], "count": 5}]))
        self.assertEqual((reply.count, reply.counts, reply.ends, reply.stale, reply.revision), (-2, {b"n": 5}, 9, True, 4))
        self.assertEqual((reply.fields[b"f"].value, reply.fields[b"f"].times, reply.fields[b"n"].value), (b"v", [Times(1, 2)], None))
        with self.assertRaisesRegex(CartwheelError, "^conflict: "):
            print(reply.value)
        self.assertEqual([calls.to_reply(one).found for one in (found(), found(b""), found(count=0))], [False, True, True])
