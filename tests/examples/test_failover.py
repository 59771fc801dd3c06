#!/usr/bin/python3
"""test_failover.py - a client that follows the advice of docs/reference/protocol.md on timeouts brings no deleted key back.

`Example` tests examples/failover.py, and `Sockets` the page's socket options. Each also shows that the key does come back without
the precaution, so the tests are known to reach the fault.
"""
import os
import runpy
import threading
import unittest.mock

import zmq

import harness
from cluster import ClusterCase
from example_programs import EXAMPLES, run

PROGRAM = os.path.join(EXAMPLES, "failover.py")
call = runpy.run_path(PROGRAM)["call"]
DAY_MS = 86400000


class SlowPath(threading.Thread):
    """A path to a node on which puts get stuck, and stay in `held`. With `passes`, the node gets them, and only its replies are
    lost. With `dies`, the path carries nothing after the first put. The node's clock seems to be `ahead` by so many ms."""

    def __init__(self, test, node, passes=False, dies=True, ahead=0):
        super().__init__()
        self.node, self.passes, self.dies, self.ahead = node, passes, dies, ahead
        [self.endpoint] = harness.free_endpoints(1)
        self.socket = zmq.Context.instance().socket(zmq.ROUTER)
        self.socket.bind(self.endpoint)
        self.held, self.ends = [], False
        self.start()
        test.addCleanup(self.end)

    def end(self):
        self.ends = True
        self.join()

    def run(self):
        client = harness.Client(self.node.client_endpoint)
        while not self.ends:
            if not self.socket.poll(20):
                continue
            *route, body = self.socket.recv_multipart()
            request = harness.unpack(body)
            if self.held and self.dies:
                continue
            if request["op"] == "put":
                self.held.append({**request, "until": request["until"] - self.ahead})
                if self.passes:
                    client.request(self.held[-1])
                continue
            reply = client.request(request)
            self.socket.send_multipart([*route, harness.pack({**reply, "clock": reply["clock"] + self.ahead})])
        client.close()
        self.socket.close(0)


class Example(ClusterCase):
    shape = {}

    def remove(self, key):
        self.on(1).delete(key, self.get(key, r=3)["context"], w=3)

    def expect_everywhere(self, key, *values):
        self.assertEqual(self.on(2).get(key, r=3)["values"], list(values))

    def test_a_put_that_arrives_after_the_failover_and_a_delete(self):
        key, path = self.new_key(), SlowPath(self, self.cluster[0])
        reply = call([path.endpoint, self.cluster[1].client_endpoint], "put", key=key, value=b"milk")
        self.assertEqual(reply["status"], "ok", reply)
        self.expect_everywhere(key, b"milk")
        self.remove(key)
        [late] = path.held
        self.on(0).refused("overloaded", late)
        self.expect_everywhere(key)

        # Without the deadline, the put_id still protects the key. Without both, the key returns.
        del late["until"]
        self.assertEqual(self.on(0).refused("bad_request", late)["reason"], "put_id_used")
        self.expect_everywhere(key)
        del late["put_id"]
        self.on(0).ok(**late)
        self.expect_everywhere(key, b"milk")

    def test_a_node_that_freezes_between_the_ping_and_the_put(self):
        """The put waits in the frozen node's connection, where closing the socket cannot reach it."""
        key, node, exchange = self.new_key(), self.cluster[0], call.__globals__["exchange"]

        def freezing(socket, request, wait_ms):
            if request["op"] == "put" and "again" not in request:
                node.pause()
            return exchange(socket, request, wait_ms)

        self.addCleanup(node.resume)
        with unittest.mock.patch.dict(call.__globals__, exchange=freezing):
            reply = call([one.client_endpoint for one in self.cluster.nodes], "put", key=key, value=b"milk")
        self.assertEqual(reply["status"], "ok", reply)
        context = self.on(1).expect_values(key, b"milk")
        self.delete(key, context)
        node.resume()
        self.cluster.wait_ready().wait_drained()
        self.cluster.wait_equal([key])
        self.expect_everywhere(key)

    def test_a_put_that_was_given_up(self):
        """No node has seen the put_id, so only the deadline protects the key. The refusal by the dead node hides no doubt."""
        key, path = self.new_key(), SlowPath(self, self.cluster[0])
        self.put(key, b"tea")
        reply = call([path.endpoint, *harness.free_endpoints(1)], "put", key=key, value=b"milk")
        self.assertEqual(reply["status"], "unknown", reply)
        self.remove(key)
        [late] = path.held
        self.on(0).refused("overloaded", late)
        self.expect_everywhere(key)

        del late["until"]
        self.on(0).ok(**late)
        self.expect_everywhere(key, b"milk")

    def test_resends_are_one_write_with_a_deadline_for_each_node(self):
        key = self.new_key()
        first = SlowPath(self, self.cluster[0], passes=True, dies=False)
        second = SlowPath(self, self.cluster[1], ahead=DAY_MS)
        reply = call([first.endpoint, second.endpoint, self.cluster[2].client_endpoint], "put", key=key, value=b"milk")
        self.assertEqual(reply["status"], "ok", reply)
        self.expect_everywhere(key, b"milk")
        tries = first.held + second.held
        self.assertEqual([one.get("again") for one in tries], [None, True, True])
        self.assertEqual(len({one["put_id"] for one in tries}), 1)
        deadlines = [one["until"] for one in tries]
        self.assertEqual(deadlines, sorted(set(deadlines)))
        self.assertLess(deadlines[-1], self.client.ping()["clock"])
        self.remove(key)
        self.expect_everywhere(key)

    def test_the_program(self):
        key, [dead] = self.new_key().decode(), harness.free_endpoints(1)
        self.put(key, b"tea")
        self.assertEqual(run(PROGRAM, key, "milk", dead, self.cluster[1].client_endpoint), (0, "ok\n", ""))
        self.expect_everywhere(key, b"milk")
        self.assertEqual(run(PROGRAM, key, "eggs", dead), (1, "", "unavailable: no reply from %s\n" % dead))

    def test_a_wrong_request_goes_to_no_other_node(self):
        path = SlowPath(self, self.cluster[1])
        reply = call([self.cluster[0].client_endpoint, path.endpoint], "put", key=b"", value=b"milk")
        self.assertEqual((reply["status"], path.held), ("bad_request", []))


class Sockets(harness.Case):
    """A put times out at a dead node. The node returns, and the test looks whether the put follows."""

    def timed_out_put(self, key, **options):
        context = zmq.Context()
        self.addCleanup(context.destroy, 0)
        socket = context.socket(zmq.REQ)
        self.addCleanup(socket.close, 0)
        for name, value in options.items():
            setattr(socket, name, value)
        with socket.get_monitor_socket(zmq.EVENT_DISCONNECTED) as events:
            socket.connect(self.node.client_endpoint)
            self.assertEqual(self.ask(socket, op="ping")["status"], "ok")
            self.node.kill()
            self.assertTrue(events.poll(harness.REPLY_SECONDS * 1000))
            socket.disable_monitor()
        self.assertIsNone(self.ask(socket, 100, op="put", key=key, value=b"milk"))
        return context, socket

    def ask(self, socket, wait_ms=harness.REPLY_SECONDS * 1000, **request):
        try:
            socket.send(harness.pack(request))
        except zmq.Again:
            return None
        return harness.unpack(socket.recv()) if socket.poll(wait_ms) else None

    def after_closing(self, **options):
        key = self.new_key()
        context, socket = self.timed_out_put(key, **options)
        socket.close()
        self.node.start()
        context.term()  # Returns when the closed socket has nothing left to send.
        return key

    def after_relaxing(self, **options):
        key = self.new_key()
        _, socket = self.timed_out_put(key, req_relaxed=1, req_correlate=1, **options)
        self.node.start()
        harness.wait_for(lambda: self.ask(socket, op="ping"), "a reply to a request behind the put")
        return key

    def expect_arrival(self, key):
        harness.wait_for(lambda: self.get(key)["values"] == [b"milk"], "the late put")

    def test_closing_needs_a_linger_of_0(self):
        safe = self.after_closing(linger=0)
        self.expect_arrival(self.after_closing(linger=harness.READY_SECONDS * 1000))
        self.expect_values(safe)

    def test_a_relaxed_socket_needs_immediate(self):
        safe = self.after_relaxing(immediate=1, sndtimeo=1000)
        self.expect_arrival(self.after_relaxing())
        self.expect_values(safe)


if __name__ == "__main__":
    harness.main()
