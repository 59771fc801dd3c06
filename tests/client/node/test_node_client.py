#!/usr/bin/python3
# short: OneNode.test_adds OneNode.test_fields OneNode.test_ranks
"""test_node_client.py - what the Node client has to do beyond tests/client/cases.json: its arguments, a program that computes, large
values and many promises (tests/client/node_client.mjs), nodes that shed load, and IPv6.
"""
import os
import socket
import subprocess
import tempfile
import time
import unittest

import zmq

import callers
import harness
from cluster import ClusterCase
from fakes import FakeNode

PARTS = os.path.join(callers.SOURCE, "tests", "client", "node_client.mjs")
LIFE = os.path.join(callers.SOURCE, "tests", "client", "node_life.mjs")
SECONDS = 120


def setUpModule():
    if not callers.has_node():
        raise unittest.SkipTest("there is no Node client here")


class OneNode(ClusterCase):
    shape = {"number": 1}

    def carry_out(self, part, program=PARTS, before=()):
        done = subprocess.run([*before, "node", program, part, self.cluster[0].client_endpoint],
                              capture_output=True, text=True, timeout=SECONDS)
        self.assertEqual((done.returncode, done.stderr), (0, ""), done.stdout)

    def test_a_wrong_argument_is_named(self):
        self.carry_out("arguments")

    def test_an_unknown_option_is_named_and_changes_nothing(self):
        self.carry_out("options")

    def test_the_end_of_a_worker_thread_spares_the_process(self):
        self.carry_out("workers", LIFE)

    def test_a_script_ends_without_close(self):
        self.carry_out("unclosed", LIFE)

    def test_a_silent_connection_is_replaced(self):
        self.carry_out("silence", LIFE)

    def test_a_slow_upload_keeps_its_connection(self):
        self.carry_out("upload", LIFE)

    def test_a_late_answer_is_taken_if_all_nodes_are_late(self):
        self.carry_out("lateness", LIFE)

    def test_a_blocked_event_loop_makes_no_node_slow(self):
        self.carry_out("blocked", LIFE)

    def test_frames_in_pieces(self):
        self.carry_out("trickle", LIFE)

    def test_a_unix_socket_and_a_source_address(self):
        self.carry_out("endpoints", LIFE)

    def test_no_file_descriptor_is_left(self):
        self.carry_out("descriptors", LIFE, ["sh", "-c", 'ulimit -n 256 && exec "$@"', "sh"])

    def test_adds(self):
        self.carry_out("counts")

    def test_counts_above_2_to_the_53(self):
        for amount in 2 ** 53, 1:  # each process of a node has a share of its own
            self.ok("write", key="large", changes=[{"op": "add", "amount": amount}, {"op": "add", "field": "a", "amount": -amount},
                                                   {"op": "add", "field": "b", "amount": amount % 2}], timeout=10000)
            if amount > 1:
                self.cluster[0].restart()
                self.cluster.wait_ready()
        self.carry_out("exact")

    def test_calls_on_a_key_keep_their_order(self):
        self.carry_out("order")

    def test_ranks(self):
        self.carry_out("ranks")

    def test_fields(self):
        self.carry_out("fields")

    def test_answers_wait_for_a_program_that_computes(self):
        self.carry_out("busy")

    def test_calls_end_under_fake_timers(self):
        self.carry_out("fakeTimers")

    def test_one_value_that_is_too_large_is_refused_alone(self):
        self.carry_out("large")

    def test_many_large_values(self):
        self.carry_out("heavy")

    def test_many_promises_without_a_node(self):
        self.carry_out("nobody")

    def test_many_promises_cost_no_more_each(self):
        self.carry_out("many")


class Faked(unittest.TestCase):
    def ask(self, nodes, *endpoints, before=(), **call):
        """One call by a client of nodes that answer as they are told. `before`: the command that starts the client's."""
        caller = callers.Caller([*before, *callers.commands()["Node"]])
        self.addCleanup(caller.close)
        caller.connect(endpoints or [node.endpoint for node in nodes], timeout=5000)
        caller.send(key=b"key", **call)
        poller, limit = zmq.Poller(), time.monotonic() + SECONDS
        poller.register(caller.process.stdout.fileno(), zmq.POLLIN)
        for node in nodes:
            self.addCleanup(node.close)
            poller.register(node.socket, zmq.POLLIN)
        while time.monotonic() < limit:
            for source, _ in poller.poll(1000):
                if source == caller.process.stdout.fileno():
                    return caller.receive()
                next(node for node in nodes if node.socket is source).serve()
        return self.fail("the client did not end the call")

    def test_nodes_that_shed_load_are_asked_again(self):
        nodes = [FakeNode(["overloaded"] * 3 + ["ok"]), FakeNode(["overloaded"])]
        self.assertEqual(self.ask(nodes, do="put", value=b"milk")["status"], "ok")
        self.assertEqual(len({request["put_id"] for node in nodes for request in node.requests}), 1)

    def on_ipv6(self):
        """A node there, and its port."""
        try:
            socket.create_server(("::1", 0), family=socket.AF_INET6).close()
        except OSError:
            self.skipTest("this machine has no IPv6")
        node = FakeNode(["ok"])
        node.socket.unbind(node.endpoint)
        node.socket.ipv6 = True
        node.socket.bind("tcp://[::1]:*")
        return node, node.socket.last_endpoint.decode().rsplit(":", 1)[1]

    def test_an_ipv6_address(self):
        node, port = self.on_ipv6()
        self.assertEqual(self.ask([node], "tcp://[::1]:" + port, do="get")["values"], [b"key"])

    def test_a_name_that_has_only_an_ipv6_address(self):
        """In a view of the files where /etc/hosts has the name."""
        with tempfile.NamedTemporaryFile("w") as hosts:
            hosts.write("::1 six.cart.test\n")
            hosts.flush()
            inside = ["unshare", "--mount", "sh", "-c", 'mount --bind "$0" /etc/hosts && exec "$@"', hosts.name]
            if subprocess.run([*inside, "true"], capture_output=True, check=False).returncode != 0:
                self.skipTest("no view of the files of its own can be had here")
            node, port = self.on_ipv6()
            self.assertEqual(self.ask([node], "tcp://six.cart.test:" + port, before=inside, do="get")["values"], [b"key"])


if __name__ == "__main__":
    harness.main()
