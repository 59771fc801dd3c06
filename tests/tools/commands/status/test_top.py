#!/usr/bin/python3
# tier: short
"""test_top.py - `cartwheel top`, once and on a terminal."""
import fcntl
import json
import os
import re
import select
import struct
import termios
import time

import zmq

import harness
from command_case import CommandCase
from commands import DONE, RUN_SECONDS, environment, start


class Commands(CommandCase):
    def test_top_once(self):
        process = start(*self.nodes, "top", "--json")
        while process.poll() is None:
            self.get(b"key")
        document = json.loads(process.communicate()[0])
        self.assertGreater(sum(node["gets"] for node in document["nodes"]), 0)
        self.assertEqual([node["node"] for node in sorted(document["nodes"], key=lambda node: node["node"])],
                         ["node1", "node2", "node3"])
        for node in document["nodes"]:
            self.assertTrue(0 < node["cache_used"] <= node["cache_size"] and node["waits"] >= 0, node)
        self.assertGreater(max(node["hit_percent"] or 0 for node in document["nodes"]), 0)
        text = self.run_on("top").out.decode()
        rows = r"\nnode1 .*\nnode2 .*\nnode3 .*\n"
        self.assertRegex(text, r"\A(.+\n)+\nNODE +STATE +GETS/S .*%s\nNODE +GET MS.*%s\nNODE +CACHE .*%s(\n\w+ KEYS .*\n(.+\n)+)*\Z" % (rows, rows, rows))

    def test_top_on_a_terminal(self):
        master, slave = os.openpty()
        self.addCleanup(os.close, master)
        before = termios.tcgetattr(slave)

        def size(rows, columns):
            fcntl.ioctl(slave, termios.TIOCSWINSZ, struct.pack("HHHH", rows, columns, 0, 0))
        size(24, 120)
        process = start(*self.nodes, "top", stdin=slave, stdout=slave, env=environment(NO_COLOR="1"))
        self.addCleanup(process.communicate)
        self.addCleanup(process.kill)
        seen = b""

        def wait(pattern):
            nonlocal seen
            limit = time.monotonic() + RUN_SECONDS
            while not re.search(pattern, seen):
                self.assertTrue(select.select([master], [], [], max(0, limit - time.monotonic()))[0],
                                "no %r in %r" % (pattern, seen))
                seen += os.read(master, 65536)
            seen = b""
        wait(rb"quit[^\n]*\n[^\n]*\n\S*NODE +STATE [^\n]*\n\S*node1 [^\n]*\n\S*node2 [^\n]*\n\S*node3 ")
        os.write(master, b"h")
        wait(rb"HINTS\* ")
        os.write(master, b"c")
        wait(rb"quit[^\n]*\n[^\n]*\n\S*NODE +CACHE [^\n]* WAITS/S\* [^\n]*\n\S*node\d ")
        os.write(master, b"nr")
        wait(rb"NODE +STATE [^\n]*\n\S*node3 [^\n]*\n\S*node2 ")
        size(4, 20)
        process.send_signal(28)  # SIGWINCH, which only a controlling terminal would send
        wait(rb"\x1b\[H[^\n]{7,40}\n[^\n]{7,40}\n[^\n]{7,40}\n[^\n]{7,40}\x1b\[J")
        os.write(master, b"q")
        self.assertEqual(process.wait(RUN_SECONDS), DONE)
        self.assertEqual(termios.tcgetattr(slave), before, "the terminal is as it was")
        os.close(slave)


class NarrowTop(harness.Case):
    def test_long_names_and_large_figures(self):
        """A stand-in repeats the replies of a real node, with other names and figures."""
        status, stats, ping = self.ok("status"), self.ok("stats"), self.ok("ping")
        [endpoint] = harness.free_endpoints(1)
        socket = self.enterContext(zmq.Context.instance().socket(zmq.ROUTER))
        socket.linger = 0
        socket.bind(endpoint)
        names = ["cartwheel-%s-\u00e9%d" % ("x" * 90, number) for number in (1, 2)]
        status["node"] = names[0]
        status["members"] = [{**status["members"][0], "name": name, "client": endpoint, "reachable": name == names[0]} for name in names]
        for figure in (99999, 1023 * 2 ** 30, 10 ** 15):
            process = start("--node", endpoint, "--timeout", "30000", "top")
            self.addCleanup(process.kill)
            large = {name: figure for name, value in stats.items() if type(value) is int}
            while process.poll() is None:
                if socket.poll(20):
                    *route, body = socket.recv_multipart()
                    request = harness.unpack(body)
                    large.update({name: large[name] + figure for name in ("gets", "puts", "disk_waits")}, time=large["time"] + 1000)
                    reply = {"stats": {**stats, **large}, "ping": ping}.get(request["op"], status)
                    socket.send_multipart((*route, harness.pack({**reply, "id": request["id"]})))
            text = process.communicate()[0].decode()
            self.assertLessEqual(max(map(len, text.splitlines())), 80, text)
            self.assertEqual(re.findall(r"^cartw\S*~\S*(\d) ", text, re.M), ["1", "2"] * 3, text)


if __name__ == "__main__":
    harness.main()
