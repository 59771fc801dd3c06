#!/usr/bin/python3
# queue: patient
"""test_sharing.py - one C client serves many threads and an event loop, on real nodes.

It runs the scenes of sharing.c, started_calls.c and storm.c, and carries out their orders (stage.h). A release repeats it with
ThreadSanitizer. Environment as in harness.py, and KILLS: how many nodes the storm loses, one after the other (1).
"""
import collections
import contextlib
import os
import select
import socket
import subprocess
import threading
from concurrent.futures import ThreadPoolExecutor

import callers
import harness
from cluster import ClusterCase

SECONDS = 120
HELD_BYTES = 100000  # A connection that has sent so much carries the large value.


class Bottleneck:
    """A relay that notes what clients send. It holds what follows the beginning of a large value on its connection, until it is `released`."""

    def __init__(self, node):
        self.target, self.seen, self.held = harness.host_port(node.client_endpoint), bytearray(), bytearray()
        self.holds, self.released = threading.Event(), threading.Event()
        self.listener = socket.create_server((harness.address(), 0))
        self.endpoint = "tcp://%s:%d" % self.listener.getsockname()
        threading.Thread(target=self.accept, daemon=True).start()

    def accept(self):
        with contextlib.suppress(OSError):
            while True:
                threading.Thread(target=self.carry, args=self.listener.accept()[:1], daemon=True).start()

    def carry(self, near):
        sent, waiting = 0, b""
        with contextlib.suppress(OSError), near, socket.create_connection(self.target) as far:
            while True:
                for source in select.select([near, far], [], [], 0.01)[0]:
                    if not (data := source.recv(1 << 16)):
                        return
                    if source is far:
                        near.sendall(data)
                        continue
                    self.seen += data
                    sent, waiting = sent + len(data), waiting + data
                    if sent > HELD_BYTES and not self.released.is_set():
                        self.held += data
                        self.holds.set()
                if sent <= HELD_BYTES or self.released.is_set():
                    far.sendall(waiting)
                    waiting = b""

    def close(self):
        self.listener.shutdown(socket.SHUT_RDWR)
        self.listener.close()


class Stage(ClusterCase):
    shape = {"number": 3, "partitions": 4, "durability": "batch"}

    def play(self, program, scene, endpoints=None, orders=None):
        nodes = self.cluster.nodes

        def thaw():
            for node in nodes:
                node.resume()
        timer = threading.Timer(0.1, thaw)
        orders = {"freeze": lambda: [node.pause() for node in nodes], "freeze the first": nodes[0].pause, "thaw": thaw, "thaw soon": timer.start,
                  **(orders or {})}
        self.cluster.wait_ready()
        words = [os.path.join(callers.BUILD, "tests/client", program), scene, endpoints or " ".join(node.client_endpoint for node in nodes)]
        with subprocess.Popen(words, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE, bufsize=0,
                              env={**os.environ, "CARTWHEEL_NODE": words[2], "CARTWHEEL_CLUSTER": os.devnull}, preexec_fn=harness._follow_parent) as process:
            try:
                for order in process.stdout:
                    orders[order.decode().strip()]()
                    with contextlib.suppress(BrokenPipeError):
                        process.stdin.write(b"\n")
                self.assertEqual(process.wait(SECONDS), 0, process.stderr.read().decode())
            finally:
                process.kill()
                timer.cancel()
                thaw()


class Threads(Stage):
    def test_each_thread_has_its_own_error_for_each_client(self):
        self.play("sharing", "errors")

    def test_a_call_has_its_own_quorum_or_the_default_of_its_beginning(self):
        relay = self.enterContext(contextlib.closing(Bottleneck(self.cluster[0])))

        def expect(each):
            requests = relay.seen.count(harness.pack("key"))
            self.assertGreater(requests, 0)
            self.assertEqual(relay.seen.count(harness.pack("each")), requests if each else 0, bytes(relay.seen))
            relay.seen.clear()
        self.play("sharing", "quorums", relay.endpoint, {"expect each": lambda: expect(True), "expect local": lambda: expect(False)})

    def test_the_hook_is_told_of_each_call_once(self):
        self.play("sharing", "hook")

    def test_threads_share_connections(self):
        self.play("sharing", "connections")

    def test_the_sets_of_a_hot_key_share_requests(self):
        self.play("sharing", "hot key")

    def test_the_library_starts_no_thread(self):
        self.play("sharing", "no thread")

    def test_what_one_thread_learns_serves_all(self):
        self.play("sharing", "learning")

    def test_a_callback_holds_up_no_other_thread(self):
        self.play("sharing", "callbacks")

    def test_small_requests_pass_a_large_value(self):
        relay = self.enterContext(contextlib.closing(Bottleneck(self.cluster[0])))
        self.play("sharing", "large value", relay.endpoint,
                  {"await the upload": lambda: self.assertTrue(relay.holds.wait(SECONDS)), "release the upload": relay.released.set})
        self.assertFalse(b"small request" in relay.held, "a small request was sent behind the large value")

    def test_a_child_goes_on_while_other_threads_wait(self):
        self.play("sharing", "fork")

    def test_no_call_is_a_cancellation_point(self):
        self.play("sharing", "cancellation")

    def test_values_stay_right_through_kills_and_forks(self):
        victims = collections.deque(self.cluster.nodes)

        def restart():
            victims[0].start()
            victims.rotate(-1)
            self.cluster.wait_ready()
        self.play("storm", "storm", orders={"kill": lambda: victims[0].kill(), "restart": restart})


class EventLoop(Stage):
    def test_each_op_is_started_or_part_of_a_batch(self):
        self.play("started_calls", "ops")

    def test_done_may_make_any_call(self):
        self.play("started_calls", "calls in done")

    def test_the_loop_hears_of_what_other_threads_start_and_end(self):
        self.play("started_calls", "other threads")

    def test_a_started_call_has_its_own_time_limit(self):
        self.play("started_calls", "time limits")

    def test_calls_on_a_key_keep_their_order(self):
        self.play("started_calls", "order")

    def test_only_the_last_of_the_waiting_sets_is_sent(self):
        self.play("started_calls", "skipped sets")

    def test_the_wait_for_a_turn_has_its_own_limit(self):
        self.play("started_calls", "queue")

    def test_destroy_ends_the_open_calls(self):
        self.play("started_calls", "destroy")

    def test_a_child_drops_the_calls_of_its_parent(self):
        self.play("started_calls", "fork")

    def test_a_name_lookup_does_not_block(self):
        self.play("started_calls", "lookup")


class Examples(ClusterCase):
    """Both servers count the visits of the page that a connection names."""
    shape = {"number": 1}

    def check(self, name):
        source = os.path.join(callers.SOURCE, "client/examples", name + ".c")
        subprocess.run([os.environ.get("CC", "cc"), "-std=c11", "-pedantic-errors", "-fsyntax-only", "-I", callers.SOURCE, source], check=True)
        server = self.enterContext(subprocess.Popen([os.path.join(callers.BUILD, "client/examples", name)], stdout=subprocess.PIPE, text=True,
                                                    env={**os.environ, "CARTWHEEL_NODE": self.cluster[0].client_endpoint}, preexec_fn=harness._follow_parent))
        self.addCleanup(server.kill)
        address = harness.host_port("tcp://" + server.stdout.readline().split()[-1])

        def visit(page):
            with socket.create_connection(address, SECONDS) as line, line.makefile() as answer:
                line.sendall(page.encode() + b"\n")
                return answer.read()
        with socket.create_connection(address), socket.create_connection(address) as hasty, ThreadPoolExecutor(8) as pool:
            hasty.sendall(b"left\n")  # One visitor says nothing, and one leaves before its answer.
            hasty.close()
            self.assertCountEqual(pool.map(visit, [name] * 40), ["%d\n" % count for count in range(1, 41)])
            self.assertRegex(visit(""), "^error: .*key")
        self.assertIsNone(server.poll())

    def test_the_threaded_server(self):
        self.check("threaded_server")

    def test_the_server_with_libevent(self):
        self.check("libevent_server")


if __name__ == "__main__":
    harness.main()
