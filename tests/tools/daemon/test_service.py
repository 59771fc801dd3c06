#!/usr/bin/python3
# tier: short
"""test_service.py - a node as a service: without standard streams, and how it stops while clients go on.

test_systemd.py runs it under systemd.
"""
import contextlib
import os
import subprocess
import time

import callers
import harness
from cluster import Cluster
from harness import wait_for


class Service(harness.Case):
    options = None

    def test_closed_standard_streams(self):
        """As from an old init script: what the node says must not come into a file of its data."""
        node = harness.Node(start=False)
        self.addCleanup(node.close)
        node.program = os.path.join(node.folder, "start")
        with open(node.program, "w") as file:
            file.write("#!/bin/sh\nexec <&- >&- 2>&-\nexec '%s' \"$@\"\n" % harness.program())
        os.chmod(node.program, 0o755)
        node.start()
        self.assertEqual([os.readlink("/proc/%d/fd/%d" % (node.process.pid, number)) for number in range(3)], ["/dev/null"] * 3)
        node.stop()
        for folder, _, names in os.walk(node.data):
            for name in names:
                with open(os.path.join(folder, name), "rb") as file:
                    self.assertNotIn(b"thread=main message=", file.read(), name)

    def test_a_log_that_nobody_reads(self):
        node = harness.Node()
        self.addCleanup(node.close)
        node.stop()
        reader, writer = os.pipe2(os.O_NONBLOCK | os.O_CLOEXEC)
        self.addCleanup(os.close, reader)
        self.addCleanup(os.close, writer)
        with contextlib.suppress(BlockingIOError):
            while os.write(writer, b"x" * 512):
                pass
        os.set_blocking(writer, True)
        node.process = harness.launch(["--config", node.config], writer)
        with contextlib.closing(harness.Client(node.client_endpoint)) as client:
            self.assertEqual(client.op("put", key=b"k", value=b"v")["status"], "ok")
        node.process.terminate()
        self.assertEqual(node.process.wait(harness.STOP_SECONDS), 0)

    def test_output_that_is_closed_is_no_success(self):
        node = harness.Node()
        self.addCleanup(node.close)
        program = os.path.join(os.path.dirname(harness.program()), "cartwheel")
        done = subprocess.run(["sh", "-c", '"$0" --node "$1" status >&-', program, node.client_endpoint], stdin=subprocess.DEVNULL,
                              capture_output=True, text=True, timeout=30, check=False)
        self.assertEqual(done.returncode, 3)
        self.assertIn("standard output cannot be written", done.stderr)

    def test_who_asks_a_node_that_stops_is_sent_away(self):
        node = harness.Node()
        self.addCleanup(node.close)
        node.process.terminate()
        reply = node.client.op("get", key=b"k")
        while reply["status"] == "not_found":  # it has not taken the signal yet
            reply = node.client.op("get", key=b"k")
        self.assertEqual(reply["status"], "unavailable")
        self.assertIn("stopping", reply["message"])
        node.check_end()

    def test_nobody_notices_a_stop(self):
        """A client with several nodes, while each of them is stopped and started: no call fails, and none is in doubt."""
        with Cluster(3) as cluster:
            caller = callers.Caller(callers.libcartwheel())
            self.addCleanup(caller.close)
            caller.connect([node.client_endpoint for node in cluster.nodes])
            made, slowest = 0, 0

            def call(seconds=0.0):
                nonlocal made, slowest
                limit = time.monotonic() + seconds
                while True:
                    made += 1
                    for do, fields in (("put", {"value": b"v"}), ("get", {})):
                        answer = caller.call(do, key=b"key%d" % made, **fields)
                        self.assertEqual(answer["status"], "ok", answer)
                        slowest = max(slowest, answer["took"])
                    if time.monotonic() > limit:
                        return

            call(0.2)
            for node in cluster.nodes:
                node.process.terminate()
                while node.alive():
                    call()
                self.assertEqual(node.process.returncode, 0)
                call(0.2)
                node.launch()
                wait_for(lambda: call() or cluster.trouble(cluster.nodes) is None, "all to be ready", 45)
            print("%d puts and gets, the slowest took %d ms" % (made, slowest))
            print(caller.call("traffic"))


if __name__ == "__main__":
    harness.main()
