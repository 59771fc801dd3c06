#!/usr/bin/python3
"""test_cli_load.py - the commands of `cartwheel` that ask for much: bench, top, export, import; and what bash completes.

Environment: CARTWHEEL names the node's program; CARTWHEEL_BUILD the folder that holds `cartwheel` (that of the node);
CARTWHEEL_SOURCE the sources.
"""
import csv
import fcntl
import json
import os
import re
import select
import struct
import subprocess
import sys
import tempfile
import termios
import time
import xml.etree.ElementTree

import msgpack
import zmq

import harness
from cluster import ClusterCase
from commands import DONE, PROGRAM, REFUSED, RUN_SECONDS, USAGE, Ran, environment, start
from harness import wait_for
from test_cli import COMMANDS

PERCENTILES = "p50 p90 p99 p999 p9999 max".split()


def read_export(path):
    """As docs/protocol.md says that it can be read: {key: sorted values}."""
    with open(path, "rb") as file:
        items = msgpack.Unpacker(file)
        records = [msgpack.unpackb(record) for record, checksum in zip(items, items)]
    assert records[0]["version"] == 1 and records[-1] == {"keys": len(records) - 2}, (records[0], records[-1])
    return {record["key"]: sorted(record["values"]) for record in records[1:-1]}


class Commands(ClusterCase):
    shape = {"number": 3, "interval": 200, "partitions": 16}

    def setUp(self):
        super().setUp()
        folder = tempfile.TemporaryDirectory(prefix="cartwheel-")
        self.addCleanup(folder.cleanup)
        self.path = lambda name: os.path.join(folder.name, name)
        self.nodes = [word for node in self.cluster.nodes for word in ("--node", node.client_endpoint)]

    def run_on(self, *arguments, status=DONE, stdin=b""):
        ran = Ran(*self.nodes, *arguments, stdin=stdin)
        self.assertEqual(ran.status, status, ran)
        return ran

    def start_bench(self, *arguments):
        """Starts it, and returns when it has printed its first second."""
        process = start(*self.nodes, "bench", "--json", *arguments)
        self.addCleanup(process.communicate)
        self.addCleanup(process.kill)
        self.next_second(process)
        return process

    def next_second(self, process):
        """Waits for the next line of a second."""
        line = b"?"
        while line and not re.match(rb" +\d+ s\b", line):
            line = process.stderr.readline()
        self.assertTrue(line, "it ended early")

    def end_bench(self, process):
        out, err = process.communicate(timeout=RUN_SECONDS)
        self.assertEqual(process.returncode, DONE, err)
        return json.loads(out)

    # ---- bench ----

    def test_bench(self):
        ran = self.run_on("bench", "--json", "--seconds", "1", "--clients", "2", "--depth", "8", "--keys", "300", "--size",
                          "50", "--reads", "70", "--csv", self.path("csv"), "--svg", self.path("svg"))
        document = json.loads(ran.out)
        self.assertEqual(document["failed"], {})
        for kind in "get", "put":
            self.assertGreater(document[kind]["count"], 0)
            figures = [document[kind][name] for name in PERCENTILES]
            self.assertEqual(figures, sorted(figures))
            self.assertEqual(document[kind]["count"], sum(second[kind]["count"] for second in document["series"]))
        reads = document["get"]["count"] / (document["get"]["count"] + document["put"]["count"])
        self.assertTrue(0.5 < reads < 0.9, reads)
        with open(self.path("csv")) as file:
            self.assertEqual([row["second"] for row in csv.DictReader(file)], ["1"])
        picture = xml.etree.ElementTree.parse(self.path("svg"))
        self.assertEqual(len(picture.findall("{*}polyline")), 8)
        for key in b"bench/0", b"bench/299":
            self.assertEqual([len(value) for value in self.get(key)["values"]], [50], "one value, no siblings")
        self.assertEqual(self.get(b"bench/300")["values"], [])

    def test_bench_open_loop_leaves_nothing_out(self):
        """While the nodes stand still for a second, requests fall due, and each has waited."""
        process = self.start_bench("--seconds", "2", "--rate", "300", "--clients", "1", "--depth", "1", "--reads", "100",
                                   "--keys", "10", "--timeout", "30000")
        try:
            for node in self.cluster.nodes:
                node.pause()
            self.next_second(process)
        finally:
            for node in self.cluster.nodes:
                node.resume()
        document = self.end_bench(process)
        self.assertGreater(document["get"]["p90"], 300000, document)
        self.assertEqual((document["get"]["count"], document["unsent"], document["failed"]), (600, 0, {}))

    def test_bench_loads_each_node(self):
        def gets():
            return [client.op("stats")["gets"] for client in self.clients]
        for least, *load in ((80, "--rate", "300"), (80, "--rate", "300", "--clients", "1"),
                             (10, "--clients", "2")):
            before = gets()
            self.run_on("bench", "--seconds", "1", "--reads", "100", "--keys", "64", "--timeout",
                        "30000", *load)
            wait_for(lambda: all(now - then > least for now, then in zip(gets(), before)), load)

    def test_bench_zipfian(self):
        before = b"." * 20
        for number in range(1000):
            self.client.send({"op": "put", "key": b"bench/%d" % number, "value": before,
                              "context": self.clients[1].op("get", key=b"bench/%d" % number)["context"]})
            self.assertEqual(self.client.receive()["status"], "ok")
        self.run_on("bench", "--seconds", "1", "--rate", "200", "--keys", "1000", "--size", "20", "--reads", "0", "--zipfian")
        self.run_on("export", self.path("after"))
        after = read_export(self.path("after"))
        changed = [number for number in range(1000) if after[b"bench/%d" % number] != [before]]
        self.assertIn(0, changed)
        self.assertLess(len(changed), 150, "181 of 1000 keys if each were equally likely")

    def test_bench_and_export_go_on_without_a_node(self):
        dead = self.cluster.nodes[0]
        process = self.start_bench("--seconds", "2", "--keys", "100")
        self.cluster.kill([dead])
        try:
            self.assertEqual(self.end_bench(process)["failed"], {})
            ran = self.run_on("bench", "--seconds", "1", "--keys", "100", "--reads", "50", "--w", "3", "--strict", "--timeout", "300",
                              "--json", status=REFUSED)
            document = json.loads(ran.out)
            self.assertTrue(document["get"]["count"] and document["failed"], "gets go on, and puts want all owners")
            self.run_on("export", self.path("export"))
            whole = read_export(self.path("export"))
            self.assertTrue({b"bench/%d" % number for number in range(100)} <= set(whole))
            wait_for(lambda: re.search(rb"\nnode1 +unreachable +- +- ", self.run_on("top").out), "top to say so")
            ran = self.run_on("export", self.path("export"), "--r", "3", "--strict", "--timeout", "300", status=REFUSED)
            self.assertIn("unavailable", ran.err)
            self.assertEqual(read_export(self.path("export")), whole, "the former export stays")
            self.assertEqual(os.listdir(os.path.dirname(self.path(""))), ["export"])
        finally:
            dead.start()
            self.cluster.wait_ready()

    def test_bench_usage(self):
        self.assertIn("--clients times --depth", self.run_on("bench", "--keys", "5", status=USAGE).err)
        self.assertIn("from 1 to 500", self.run_on("bench", "--clients", "0", status=USAGE).err)
        self.assertIn("command bench", self.run_on("status", "--clients", "3", status=USAGE).err)
        self.run_on("bench", "--csv", self.path("no/such/folder"), status=REFUSED)

    # ---- export and import ----

    def fill(self, prefix):
        """Some keys, a few with siblings, and what an export must have of them."""
        wanted = {}
        for number in range(2500):  # more than a page in some partition
            key = b"%s%d\x00\xff" % (prefix, number)
            values = [b"\x00%d" % number, b"", b"x" * 3000][:1 + 2 * (number % 100 == 0)]
            for value in values:
                self.client.send({"op": "put", "key": key, "value": value})
            wanted[key] = sorted(values)
        for values in wanted.values():
            for _ in values:
                self.assertEqual(self.client.receive()["status"], "ok")
        return wanted

    def remove(self, keys):
        for key in keys:
            self.delete(key, self.get(key)["context"])

    def exported(self, prefix):
        self.run_on("export", self.path("now"))
        return {key: values for key, values in read_export(self.path("now")).items() if key.startswith(prefix)}

    def test_export_and_import(self):
        prefix = self.new_key()
        wanted = self.fill(prefix)
        path = self.path("file")
        self.run_on("export", path)
        self.assertEqual({key: values for key, values in read_export(path).items() if key.startswith(prefix)}, wanted)
        some = sorted(wanted)[:50] + [key for key in wanted if len(wanted[key]) > 1]
        self.remove(some)
        changed = next(key for key in wanted if key not in some)
        self.put(changed, b"newer", context=self.get(changed)["context"])
        new = sum(len(wanted[key]) for key in set(some)) + 1
        self.assertIn(": %d new values, 0 keys refused" % new, self.run_on("import", path).err)
        wanted[changed] = sorted(wanted[changed] + [b"newer"])
        self.assertEqual(self.exported(prefix), wanted)
        with open(path, "rb") as file:
            ran = self.run_on("import", "-", stdin=file.read())
        self.assertIn(": 0 new values, 0 ", ran.err)
        self.cluster.wait_equal(some[-1:])
        for replica in self.ok("inspect", key=some[-1])["replicas"]:
            self.assertEqual(replica["values"], len(wanted[some[-1]]), "no twins")
        self.assertEqual(self.run_on("export", "-").out[:1], b"\xc6")

    def test_import_refuses_what_is_not_whole(self):
        key = self.new_key()
        self.put(key, b"value")
        self.run_on("export", self.path("whole"))
        self.remove([key])
        with open(self.path("whole"), "rb") as file:
            whole = file.read()

        def refused(data, word):
            with open(self.path("bad"), "wb") as file:
                file.write(data)
            ran = self.run_on("import", self.path("bad"), status=REFUSED)
            self.assertIn(word, ran.err)
            self.assertIn("nothing was imported", ran.err)
        for size in 0, 3, 40:
            refused(whole[:size], "export" if size < 41 else "cut short")
        for size in len(whole) // 2, len(whole) - 25, len(whole) - 1:
            refused(whole[:size], "cut short")
        for place in whole.index(key), len(whole) - 1:
            refused(whole[:place] + bytes([whole[place] ^ 4]) + whole[place + 1:], "damaged")
        refused(whole + whole, "two exports")
        self.assertEqual(self.get(key)["values"], [])
        ran = self.run_on("import", "-", stdin=b"", status=REFUSED)
        self.assertIn("standard input", ran.err)
        cat = subprocess.Popen(["cat"], stdin=subprocess.PIPE, stdout=subprocess.PIPE)  # a pipe cannot be read twice
        process = start(*self.nodes, "import", "-", stdin=cat.stdout)
        cat.stdout.close()
        cat.communicate(whole[:-1])
        self.assertIn(b"cut short", process.communicate(timeout=RUN_SECONDS)[1])
        self.assertEqual(process.returncode, REFUSED)
        self.expect_values(key, b"value")

    def test_a_bar_fits_a_narrow_terminal(self):
        """Else it would wrap, and each look at it would be a new line."""
        self.put(self.new_key(), b"value")
        master, slave = os.openpty()
        self.addCleanup(os.close, master)
        fcntl.ioctl(slave, termios.TIOCSWINSZ, struct.pack("HHHH", 10, 40, 0, 0))
        process = start(*self.nodes, "export", self.path("file"), stderr=slave)
        os.close(slave)
        seen = b""
        while select.select([master], [], [], RUN_SECONDS)[0]:
            try:
                seen += os.read(master, 65536)
            except OSError:  # nobody has the other side any more
                break
        self.assertEqual(process.wait(RUN_SECONDS), DONE)
        process.communicate()
        bars = re.findall(rb"\r([^\r\n]+)", seen)
        self.assertTrue(bars, seen)
        for bar in bars:
            self.assertRegex(bar, rb"\Aexporting \[#*\.*\] +\d+ % ")
            self.assertLess(len(bar), 40)

    # ---- top ----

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
        status, stats = self.ok("status"), self.ok("stats")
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
                    reply = {**stats, **large} if request["op"] == "stats" else status
                    socket.send_multipart((*route, harness.pack({**reply, "id": request["id"]})))
            text = process.communicate()[0].decode()
            self.assertLessEqual(max(map(len, text.splitlines())), 80, text)
            self.assertEqual(re.findall(r"^cartw\S*~\S*(\d) ", text, re.M), ["1", "2"] * 3, text)


class Completion(harness.Case):
    options = None

    def complete(self, line):
        script = '. "$0"; COMP_LINE=$1 COMP_POINT=${#1}; _cartwheel; printf "%s\\n" "${COMPREPLY[@]}"'
        path = os.path.join(os.environ["CARTWHEEL_SOURCE"], "tools/completion.bash")
        variables = {**os.environ, "PATH": os.path.dirname(os.path.abspath(PROGRAM)) + ":" + os.environ["PATH"]}
        return subprocess.run(["bash", "-c", script, path, line], capture_output=True, check=True, env=variables,
                              cwd=os.path.dirname(path)).stdout.decode().split()

    def test_all_commands_and_options(self):
        text = Ran("--help").out.decode()
        commands = re.findall(r"^  ([a-z]+)\b", text.split("Commands:")[1].split("Options")[0], re.M)
        self.assertEqual(sorted(commands), sorted(COMMANDS))
        self.assertEqual(sorted(self.complete("cartwheel ")), sorted(commands))
        for command in commands:
            options = set(re.findall(r"(?<!`cartwheeld )--[a-z][a-z-]*", Ran(command, "--help").out.decode()))
            self.assertEqual(set(self.complete("cartwheel %s --" % command)), options, command)

    def test_words(self):
        self.assertEqual(self.complete("cartwheel --node tcp://127.0.0.1:7101 st"), ["status"])
        self.assertEqual(self.complete("cartwheel --json pause h"), ["hints"])
        self.assertEqual(self.complete("cartwheel --timeout "), [])
        self.assertEqual(self.complete("cartwheel --prefix a import --sk"), ["--skip-bad"])
        self.assertEqual(self.complete("cartwheel plan l"), ["leave", "lose"])
        self.assertEqual(self.complete("cartwheel plan lose l"), [])
        self.assertEqual(self.complete("cartwheel monitor log p"), ["peer"])
        self.assertEqual(self.complete("cartwheel simulate c")[0][0], "c")
        self.assertNotIn("completion.bash", self.complete("cartwheel simulate c"))
        for line in ("bench --csv", "export --csv", "--certificate", "--certificate missing.cert import"):
            self.assertEqual(self.complete("cartwheel %s completion.b" % line), ["completion.bash"])


if __name__ == "__main__":
    if not os.access(PROGRAM, os.X_OK):
        sys.exit("test_cli_load.py: there is no program %s; CARTWHEEL_BUILD names its folder" % PROGRAM)
    harness.main()
