#!/usr/bin/python3
# tier: short
"""test_reasons.py - real nodes send each reason."""
import unittest

import callers
import harness
from cartwheel.reasons import STATUS_OF
from cluster import ask
from commands import REFUSED, Ran
from harness import Node, wait_for
from secure import SECONDS, Secure, TokenClient, new_secret


class Reasons(unittest.TestCase):
    def start(self, **options):
        node = Node(start=False, **options)
        self.addCleanup(node.close)
        node.launch()
        wait_for(lambda: ask(node, op="ping"), "the client port", SECONDS)
        return node

    def served(self, node, **request):
        return wait_for(lambda: next((one for one in [ask(node, **request)] if one and one["status"] == "ok"), None), request, SECONDS)

    def expect(self, reply, reason, limit=None):
        self.assertEqual((reply["status"], reply.get("reason"), reply.get("limit")), (STATUS_OF[reason], reason, limit), reply)

    def expect_of_clients(self, node, reason, call, **fields):
        for language, command in callers.commands().items():
            caller = callers.Caller(command)
            self.addCleanup(caller.close)
            caller.connect([node.client_endpoint], timeout=SECONDS * 1000)
            answer = caller.call(call, key=b"key", **fields)
            self.assertEqual((answer["status"], answer["reason"]), (STATUS_OF[reason], reason), language)

    def test_a_node_outside_a_cluster_sends_clients_away(self):
        node = self.start(settings={"cluster/seeds": harness.free_endpoints(1)[0], "request/timeout": 50})
        wait_for(lambda: "not a member" in ask(node, op="get", key=b"key", timeout=50)["message"], "the end of the start", SECONDS)
        self.expect(ask(node, op="get", key=b"key", timeout=50), "ask_another")

    def test_a_name_that_is_no_member(self):
        node = self.start()
        self.served(node, op="ring")
        client = harness.Client(node.client_endpoint)
        self.addCleanup(client.close)
        for op in "remove", "status", "stats":
            self.expect(client.op(op, node="node9"), "no_such_member")
        ran = Ran("--node", node.client_endpoint, "remove", "node9", "--lose-data")
        self.assertEqual(ran.status, REFUSED)
        self.assertIn("to delete a key", ran.err)

    def test_a_state_with_too_many_siblings(self):
        wide, narrow = self.start(), self.start(siblings=3)
        for number in range(4):
            self.served(wide, op="put", key=b"key", value=b"%d" % number)
        self.served(narrow, op="ring")
        state = self.served(wide, op="get", key=b"key", whole=True)["object"]
        self.expect(ask(narrow, op="restore", key=b"key", object=state), "siblings_limit", 3)

    def test_a_key_that_is_full_without_siblings(self):
        node = self.start(value=1024)
        for number in range(4):
            self.served(node, op="put", key=b"key", field=b"%d" % number, value=bytes(1024))
        more = {"field": b"more", "value": bytes(1024)}
        self.expect(ask(node, op="put", key=b"key", **more), "key_full")
        tag = self.served(node, op="get", key=b"key", fields=True, decided=True)["tag"]
        self.expect(ask(node, op="put", key=b"key", if_unchanged=tag, **more), "key_full")
        for call in "put", "set":
            self.expect_of_clients(node, "key_full", call, **more)
        ran = Ran("--node", node.client_endpoint, "put", "key", "x" * 1024, "--field", "more")
        self.assertEqual(ran.status, REFUSED)
        self.assertIn("remove some fields", ran.err)
        self.assertNotIn("merge", ran.err)
        sibling = ask(node, op="put", key=b"key", field=b"0", value=b"x" * 1024)  # A put with a context would fit.
        self.assertEqual((sibling["status"], sibling.get("reason")), ("too_many_siblings", None))

    def test_a_write_that_no_message_holds(self):
        node = self.start(value=1024)
        self.served(node, op="ring")
        changes = [{"op": "put", "field": b"%d" % number, "value": bytes(600000)} for number in range(2)]
        self.expect_of_clients(node, "oversized_write", "write", changes=changes)

    def test_a_token_that_was_removed(self):
        with Secure(1, n=1, r=1, w=1) as cluster:
            cluster.give(new_secret())
            cluster.up()
            client = TokenClient(cluster[0].client_endpoint, cluster.must("user", "add", "shop"))
            self.addCleanup(client.close)
            self.assertEqual(client.op("ping")["status"], "ok")
            cluster.must("user", "remove", "shop")
            self.expect(client.op("get", key=b"key"), "unknown_token")


if __name__ == "__main__":
    harness.main()
