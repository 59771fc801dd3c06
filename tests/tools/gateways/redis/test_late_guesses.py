#!/usr/bin/python3
"""test_late_guesses.py - a gateway of 0.8.0 sends conditional writes without a read. Nodes answer those, and offer none."""
import os
import unittest

import harness
import releases
from cluster import ClusterCase
from harness import wait_for
from key_changes import Case, change
from redis_gateway import RedisGateway


def guess(client, key, tag, bound, **fields):
    return client.op("write", key=key, if_unchanged=tag, guess=bound, show=True, timeout=10000,
                     changes=[change("put", value=b"mine")], **fields)


def read(client, key):
    return client.op("get", key=key, decided=True, fields=True, times=True, newest=True, timeout=10000)


class LateGuesses(Case):
    shape = {"number": 3, "engine": "memory", "partitions": 4}

    def test_a_first_try_is_changed_and_a_resend_without_a_trace_is_unknown(self):
        key = self.new_key()
        absent = read(self.client, key)
        self.assertNotIn("guess_time", absent)
        for bound in 0, 1000 * absent["now"]:
            self.assertEqual(guess(self.client, key, absent["tag"], bound, put_id=os.urandom(16))["status"], "changed")
            self.assertEqual(guess(self.client, key, absent["tag"], bound, put_id=os.urandom(16), again=True)["status"], "unknown")
        self.assertEqual(read(self.client, key)["status"], "not_found")

    def test_a_resend_finds_its_first_try_behind_later_writes(self):
        key, put_id = self.new_key(), os.urandom(16)
        absent = read(self.client, key)
        taken = self.ask("write", key, if_unchanged=absent["tag"], put_id=put_id, changes=[change("put", value=b"mine")])
        self.ask("delete", key, if_unchanged=taken["tag"])
        resent = guess(self.client, key, absent["tag"], 1000 * absent["now"], put_id=put_id, again=True)
        self.assertEqual((resent["status"], resent["revision"]), ("ok", taken["revision"]))
        self.assertEqual(read(self.client, key)["status"], "not_found")

    def test_refusals(self):
        tag = read(self.client, b"refused")["tag"]
        for fields, name in (({"guess": 0}, "guess"), ({"show": True}, "show"),
                             ({"guess": 0, "if_unchanged": tag, "merge": True, "context": b""}, "guess")):
            reply = self.client.op("write", key=b"refused", changes=[change("put", value=b"v")], **fields)
            self.assertEqual((reply["status"], reply["message"].split(":")[0]), ("bad_request", name))


class Release080(ClusterCase):
    @unittest.skipUnless(releases.REFUSED, releases.NO_REFUSED)
    def test_its_gateway_goes_on_through_an_upgrade(self):
        cluster = self.new_cluster(3, partitions=4)
        program = cluster[0].program
        for node in cluster.nodes:
            node.program = releases.REFUSED
        cluster.start()
        gateway = RedisGateway(self, cluster.nodes[:1], executable=releases.command_of(releases.REFUSED))
        wire, client = gateway.connect(), self.client_of(cluster[0])

        def count_guesses():
            before = gateway.figure("round_guesses")
            self.assertEqual([wire("SET", os.urandom(8), "me", "NX") for _ in range(40)], [b"OK"] * 40)
            return gateway.figure("round_guesses") - before

        wait_for(count_guesses, "a guess", 60)
        key, put_id = b"lock", os.urandom(16)
        absent = read(client, key)
        self.assertEqual(guess(client, key, absent["tag"], absent["guess_time"])["status"], "ok")
        self.assertEqual(client.op("delete", key=key, if_unchanged=read(client, key)["tag"], timeout=10000)["status"], "ok")
        bound = read(client, key)["guess_time"]
        taken = guess(client, key, absent["tag"], bound, put_id=put_id)
        cluster.stop()
        for node in cluster.nodes:
            node.program = program
        cluster.start()
        resent = guess(self.client_of(cluster[2]), key, absent["tag"], bound, put_id=put_id, again=True)
        self.assertEqual((resent["status"], resent["revision"]), ("ok", taken["revision"]))
        self.assertNotIn("guess_time", read(self.client_of(cluster[0]), key))
        wait_for(lambda: wire.pipeline([["SET", os.urandom(8), "me", "NX"]])[0][0] != "-", "the gateway's node", 60)
        self.assertEqual(count_guesses(), 0)


if __name__ == "__main__":
    harness.main()
