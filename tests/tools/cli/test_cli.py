#!/usr/bin/python3
# tier: short
"""test_cli.py - docs/man/cartwheel.1: the program `cartwheel` against a real node, run as a person runs it.

Environment: CARTWHEEL names the node's program; CARTWHEEL_BUILD the folder that holds `cartwheel` (that of the node).
"""
import glob
import json
import os
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from pathlib import Path

import msgpack
import zmq

import harness
from commands import ABSENT, COMMANDS, DONE, LATE, PROGRAM, REFUSED, RUN_SECONDS, USAGE, Ran, environment, start
from harness import free_endpoints, wait_for


class Commands(harness.Case):
    options = {"interval": 200, "partitions": 2}

    def run_on(self, *arguments, status=DONE, stdin=b""):
        """Runs the program on the node of this test, and checks its exit status."""
        ran = Ran("--node", self.node.client_endpoint, *arguments, stdin=stdin)
        self.assertEqual(ran.status, status, ran)
        if status != DONE:
            self.assertRegex(ran.err, r"^cartwheel: ", "a sentence on standard error")
        return ran

    def text_key(self, note=""):
        return self.new_key(note).decode()

    # ---- get, put, delete ----

    def test_put_from_standard_input(self):
        key = self.text_key()
        self.assertEqual(self.run_on("get", key, status=ABSENT).out, b"")
        value = bytes(range(256)) * 300 + b"\n"
        self.run_on("put", key, "-", stdin=value)
        self.assertEqual(self.run_on("get", key).out, value + b"\n")
        self.run_on("put", key, "-", stdin=b"")
        self.assertEqual(self.run_on("get", key).out, b"\n")

    def test_siblings(self):
        key = self.new_key()
        self.put(key, b"bread")
        self.put(key, b"honey")
        ran = self.run_on("get", key.decode())
        self.assertEqual(sorted(ran.out.splitlines()), [b"bread", b"honey"])
        self.assertIn("siblings", ran.err)
        ran = self.run_on("get", key.decode(), "--json")
        self.assertEqual((sorted(json.loads(ran.out)["values"]), ran.err), (["bread", "honey"], ""))
        ran = self.run_on("put", key.decode(), "both")
        self.expect_values(key, b"both")
        self.put(key, b"another")
        self.run_on("delete", key.decode())
        self.expect_values(key)

    def test_a_key_or_value_may_begin_with_dashes(self):
        name = self.text_key()
        key = "-" + name
        self.run_on("put", key, "-5")
        self.assertEqual(self.run_on("get", key).out, b"-5\n")
        self.run_on("put", "--", "--" + name, "--json")
        self.assertEqual(self.run_on("get", "--", "--" + name).out, b"--json\n")

    def test_sizes(self):
        key = self.text_key()
        self.run_on("get", "", status=REFUSED)
        self.run_on("put", "k" * 1025, "v", status=REFUSED)
        self.run_on("put", key, "-", stdin=b"x" * (1024 * 1024 + 1), status=REFUSED)
        self.run_on("put", key, "-", stdin=b"x" * (1024 * 1024))
        ran = self.run_on("put", key, "-", stdin=b"x" * (16 * 1024 * 1024 + 1), status=REFUSED)
        self.assertIn("too_large", ran.err)

    def test_quorum_options(self):
        key = self.text_key()
        self.run_on("put", key, "v", "--w", "1", "--r=1", "--strict")
        self.run_on("get", key, "--r", "2", status=REFUSED)
        self.run_on("put", key, "v", "--w", "2", status=REFUSED)

    def test_short_forms(self):
        prefix = self.text_key()
        one, two = prefix + "/1", prefix + "/2"
        self.run_on("set", one, "milk")
        self.run_on("set", two, "bread")
        self.assertEqual(self.run_on("get", two, one).out, b"bread\nmilk\n")
        ran = self.run_on("get", "--json", one, prefix, status=ABSENT)
        self.assertEqual(json.loads(ran.out), [{"key": one, "values": ["milk"]}, {"key": prefix, "values": []}])
        self.run_on("get", "--raw", one, two, status=USAGE)
        place = self.node.client_endpoint.replace("tcp://", "")
        self.assertRegex(Ran("--node", place, "ping").out.decode(), r"\nnode1 +\d+\.\d+\.\d+ +\d+\.\d +tcp://")
        self.assertIs(json.loads(self.run_on("ping", "--json").out)[0]["answers"], True)
        self.assertEqual(json.loads(self.run_on("set", one, "tea", "--json").out), {"done": True})
        line = self.follow("stats", "--all", "--short", "--node", self.node.client_endpoint)[0]
        self.assertRegex(line, r"^\d\d:\d\d:\d\d node1 stats gets \d+ puts \d+ ")
        for typed, meant in ("rm", "delete"), ("ls", "keys"), ("del", "delete"), ("pnig", "ping"):
            self.assertIn("did you mean %s?" % meant, self.run_on(typed, "x", status=USAGE).err)

    def test_json_of_commands_without_a_table(self):
        for words in (["backup", "json-backup"], ["keygen", "json"], ["shell"], ["tour", "--", "--help"]):
            process = start("--node", self.node.client_endpoint, "--json", *words, cwd=self.node.folder, stdin=subprocess.PIPE)
            out, err = process.communicate(b"set %s v\n" % self.new_key(), RUN_SECONDS)
            self.assertIs(json.loads(out)["done"], True, err)

    def test_a_mistyped_delete_of_a_field_deletes_nothing(self):
        key = self.new_key()
        self.put(key, b"cart")
        for words in ([key, "-field", "milk"], [key, "-f", "milk"], [key, "\u2014field=milk"],
                      ["--prefix", key, "--yes", "--field", "milk"]):
            self.assertIn("--field", self.run_on("delete", *words, status=USAGE).err)
        self.assertIn("--help", self.run_on("delete", key, "-h", status=USAGE).err)
        self.expect_values(key, b"cart")
        self.run_on("delete", "-f", status=ABSENT)
        self.run_on("delete", key, "-5", "--", "-f", status=ABSENT)
        self.expect_values(key)

    def test_an_option_that_would_be_ignored_is_named(self):
        for line in ("get k --json --raw", "get k --fields --raw", "get k --field a --fields",
                     "get k --field a --field b", "put k --field a --field b", "add k --field a --field b",
                     "delete k --field a --field b", "delete --prefix a --prefix b", "keys --prefix a --prefix b",
                     "import - --prefix a --prefix b", "import - --merge --revive", "monitor --json --short",
                     "monitor --monitor %s --all" % self.node.client_endpoint):
            with self.subTest(line):
                name = re.findall(r"--\w+", line)[-1]
                self.assertIn(name, self.run_on(*line.split(), status=USAGE).err.splitlines()[0])
        self.assertIn("--ascii", self.run_on("get", self.text_key(), "--ascii", status=ABSENT).err)

    def test_delete_by_prefix(self):
        """Nobody is there to be asked, so nothing is deleted without --yes."""
        prefix = self.text_key()
        wanted = {"%s/%d" % (prefix, number): b"v" for number in range(100)}
        for key in wanted:
            self.client.send({"op": "put", "key": key, "value": b"v"})
        for _ in wanted:
            self.assertEqual(self.client.receive()["status"], "ok")
        self.run_on("put", prefix, "stays")
        self.assertIn("100 keys", self.run_on("delete", "--prefix", prefix + "/", status=REFUSED).err)
        self.assertEqual(len(self.run_on("keys", "--prefix", prefix).out.splitlines()), 101)
        self.assertIn("deleted 100 keys", self.run_on("delete", "--prefix", prefix + "/", "--yes").err)
        self.assertEqual(self.run_on("keys", "--prefix", prefix).out, prefix.encode() + b"\n")
        self.run_on("delete", "--prefix", prefix + "/", "--yes", status=ABSENT)
        self.run_on("delete", prefix, "--prefix", prefix, status=USAGE)
        self.run_on("bench", "--seconds", "1", "--keys", "64", "--clean")
        self.assertEqual(self.run_on("keys", "--prefix", "bench/").out, b"")

    # ---- keys ----

    def test_keys_lists_each_key_once(self):
        prefix = self.text_key()
        wanted = set()
        for number in range(3000):  # more than one page in each of two partitions
            key = "%s/%d" % (prefix, number)
            wanted.add(key.encode())
            self.client.send({"op": "put", "key": key, "value": b""})
        for _ in wanted:
            self.assertEqual(self.client.receive()["status"], "ok")
        listed = self.run_on("keys", "--prefix", prefix + "/").out.splitlines()
        self.assertEqual(len(listed), len(wanted))
        self.assertEqual(set(listed), wanted)
        everything = self.run_on("keys").out.splitlines()
        self.assertEqual(len(everything), len(set(everything)))
        self.assertTrue(wanted < set(everything))
        self.assertEqual(set(json.loads(self.run_on("keys", "--json", "--prefix", prefix + "/").out)),
                         {key.decode() for key in wanted})
        self.assertEqual(json.loads(self.run_on("keys", "--json", "--prefix", prefix + "none").out), [])

    def test_keys_are_safe_for_a_terminal(self):
        prefix = self.new_key()
        self.put(prefix + b"\x1b[31m\x00\xff\n\x7f \\~", b"v")
        ran = self.run_on("keys", "--prefix", prefix.decode())
        self.assertEqual(ran.out, prefix + b"\\x1b[31m\\x00\\xff\\x0a\\x7f \\~\n")
        ran = self.run_on("keys", "--json", "--ascii", "--prefix", prefix.decode())
        self.assertEqual(json.loads(ran.out), [prefix.decode() + "\\x1b[31m\\x00\\xff\\x0a\\x7f \\x5c~"])

    # ---- tables ----

    def test_inspect(self):
        key = self.text_key()
        self.run_on("put", key, "value")
        reply = self.ok("inspect", key=key)
        replica = reply["replicas"][0]
        ran = self.run_on("inspect", key)
        text = ran.out.decode()
        self.assertTrue(text.startswith("partition %d," % reply["partition"]), text)
        self.assertIn(replica["digest"].hex(), text)
        self.assertRegex(text, r"\n +0 +node1 +owner +yes +\S+ +1 +%d +(no|false)" % replica["bytes"])
        document = json.loads(self.run_on("inspect", key, "--json").out)
        self.assertEqual(document["partition"], reply["partition"])
        self.assertEqual(document["replicas"][0]["values"], 1)
        self.assertNotIn("id", document)
        self.assertIn(", 1 owner\n", text)
        self.run_on("inspect", self.text_key())

    def test_status(self):
        text = self.run_on("status").out.decode()
        self.assertTrue(text.startswith("healthy: "), text)
        self.assertRegex(text, r"\nnode1 +up +yes ")
        document = json.loads(self.run_on("--json", "status").out)
        self.assertIs(document["ready"], True)
        self.assertEqual([member["name"] for member in document["members"]], ["node1"])
        self.assertTrue(document["health"].startswith("healthy: "))

    def test_ring(self):
        text = self.run_on("ring").out.decode()
        self.assertIn("2 partitions", text)
        self.assertRegex(text, r"\nnode1 +- +1 +up +2 +2\.0 ")
        self.assertIn("balance: max over mean 1.00; the fullest node has 1.00 times its fair share", text)
        document = json.loads(self.run_on("ring", "--json").out)
        self.assertEqual(document["owners"], [[0]] * 2)
        self.assertEqual(document["hash"], "xxh3-64")

    def test_join(self):
        ran = self.run_on("join", status=REFUSED)
        self.assertIn("already a member of the cluster", ran.err)
        ran = self.run_on("join", "--node", self.node.client_endpoint, status=USAGE)
        self.assertIn("one --node", ran.err)
        self.run_on("join", "x" * 300, status=REFUSED)

    def test_rate(self):
        for size, rate in ("1", 1), ("1024GB", 1 << 40), ("16MB", 16 << 20):
            self.assertEqual(self.run_on("rate", size).out, b"")
            self.assertEqual(json.loads(self.run_on("status", "--json").out)["rate"], rate)
        for size in "0", "MB", "1.5MB", "16XB", "1025GB", "9" * 30:
            self.assertIn('"%s"' % size, self.run_on("rate", size, status=USAGE).err)

    def test_pause_and_resume(self):
        for work in "transfers", "hints", "anti_entropy", "all":
            for command in "pause", "resume":
                self.assertEqual(self.run_on(command, work).out, b"")
        self.assertIn("anti_entropy or all", self.run_on("pause", "repair", status=USAGE).err)
        self.run_on("resume", status=USAGE)
        ran = self.run_on("pause", "all", "--node", self.node.client_endpoint, status=USAGE)
        self.assertIn("one --node", ran.err)
        self.assertEqual(Ran("--node", free_endpoints(1)[0], "--timeout", "300", "pause", "all").status, REFUSED)

    # ---- monitor ----

    def follow(self, *arguments, lines=1):
        """Runs monitor until it has printed so many lines, then interrupts it. Returns them."""
        process = start("monitor", *arguments)
        self.addCleanup(process.communicate)
        self.addCleanup(process.kill)
        read = [process.stdout.readline().decode() for _ in range(lines)]
        process.send_signal(signal.SIGINT)
        self.assertEqual(process.wait(RUN_SECONDS), DONE, process.stderr.read())
        return read

    def test_monitor(self):
        lines = self.follow("stats", "--monitor", self.node.monitor, lines=3)
        for line in lines:
            self.assertRegex(line, r"^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z node1 stats .*\bgets=\d+ .*\n$")
        document = json.loads(self.follow("--json", "--monitor", self.node.monitor)[0])
        self.assertEqual(document["node"], "node1")
        self.assertIn("topic", document)

    def test_monitor_finds_the_stream(self):
        with harness.Node("node2", interval=200) as node:
            nodes = ("--node", node.client_endpoint, "--node", self.node.client_endpoint)
            self.assertEqual({line.split()[1] for line in self.follow("stats", *nodes, lines=20)}, {"node1", "node2"})

    def hear(self, stream, process):
        """The first event that the program prints of this stream."""
        self.addCleanup(process.communicate)
        self.addCleanup(process.kill)
        os.set_blocking(process.stdout.fileno(), False)

        def heard():
            stream.send_multipart([b"log", msgpack.packb({"node": "node9", "time": 0})])
            return process.stdout.readline()
        return wait_for(heard, "an event")

    def test_monitor_of_a_node_that_tells_a_wildcard(self):
        """The host is that of the client endpoint."""
        node, stream = (zmq.Context.instance().socket(kind) for kind in (zmq.ROUTER, zmq.PUB))
        self.addCleanup(node.close, 0)
        self.addCleanup(stream.close, 0)
        host = "tcp://" + harness.address()
        process = start("monitor", "--node", "%s:%d" % (host, node.bind_to_random_port(host)))
        *envelope, request = node.recv_multipart()
        told = "tcp://0.0.0.0:%d" % stream.bind_to_random_port(host)
        node.send_multipart([*envelope, msgpack.packb({"status": "ok", "id": msgpack.unpackb(request)["id"], "monitor": told})])
        self.assertIn(b" node9 log", self.hear(stream, process))

    def test_monitor_of_a_node_that_does_not_say(self):
        """The stream is taken to be three ports above."""
        stream = zmq.Context.instance().socket(zmq.PUB)
        self.addCleanup(stream.close, 0)
        host = "tcp://" + harness.address()
        silent = "%s:%d" % (host, stream.bind_to_random_port(host) - 3)
        self.assertIn(b" node9 log", self.hear(stream, start("monitor", "--node", silent)))

    def test_monitor_whose_reader_goes(self):
        """As in `cartwheel monitor member | grep -m1 up`, where perhaps nothing happens afterwards."""
        process = start("monitor", "repair", "--monitor", self.node.monitor)
        process.stdout.close()
        self.assertEqual(process.wait(RUN_SECONDS), DONE)
        process.stderr.close()

    def test_monitor_whose_node_goes(self):
        with harness.Node(interval=200) as node:
            process = start("monitor", "stats", "--monitor", node.monitor)
            self.addCleanup(process.communicate)
            self.addCleanup(process.kill)
            self.assertIn(b" stats ", process.stdout.readline())
            node.restart()
            self.assertIn(b" has ended; ", process.stderr.readline())
            self.assertIn(b" is back", process.stderr.readline())

    def test_monitor_without_a_stream(self):
        ran = Ran("monitor", "--monitor", free_endpoints(1)[0], "--timeout", "300")
        self.assertEqual(ran.status, REFUSED, ran)
        self.assertIn("--monitor", ran.err)

    def test_monitor_of_a_stream_that_lies(self):
        socket = zmq.Context.instance().socket(zmq.PUB)
        self.addCleanup(socket.close, 0)
        port = socket.bind_to_random_port("tcp://127.0.0.1")
        process = start("monitor", "log", "--monitor", "tcp://127.0.0.1:%d" % port, stdin=subprocess.DEVNULL)
        self.addCleanup(process.communicate)
        self.addCleanup(process.kill)
        good = msgpack.packb({"node": "n\x1b[2J", "time": 0, "level": "notice", "message": "a\nb"})

        def seen():
            for frames in ([b"log"], [b"log", b"\xc1"], [b"log", b"\xdd\xff\xff\xff\xff"], [b"log", b"\x90"],
                           [b"log", good, b""], [b"logs", good], [b"log", good]):
                socket.send_multipart(frames)
            os.set_blocking(process.stdout.fileno(), False)
            return process.stdout.readline()
        line = wait_for(seen, "an event")
        self.assertEqual(line, b'1970-01-01T00:00:00.000Z n\\x1b[2J log level="notice" message="a\\x0ab"\n')
        process.terminate()
        self.assertEqual(process.wait(RUN_SECONDS), DONE)

    # ---- a node without a configuration ----

    def test_a_node_alone(self):
        """It says where its data is, which is there again when it is started anew, under another port for this test."""
        folder = tempfile.mkdtemp(prefix="cartwheel-alone-")
        self.addCleanup(shutil.rmtree, folder)
        places = free_endpoints(4)
        settings = [word for name, place in zip(("client", "peer", "gossip", "monitor"), places)
                    for word in ("--set", "listen/%s=%s" % (name, place))]
        for words in ("put", "cart", "milk"), ("get", "cart"):
            node = subprocess.Popen([harness.program(), *settings], env=environment(XDG_DATA_HOME=folder), stderr=subprocess.PIPE,
                                    preexec_fn=harness._follow_parent)
            self.addCleanup(node.stderr.close)
            self.addCleanup(node.kill)
            said = b"".join(iter(node.stderr.readline, b"Ctrl-C ends it; the data stays.\n")).decode()
            self.assertIn("serves clients at %s\n" % places[0], said)
            self.assertIn(" %s/cartwheel/node1\n" % folder, said)
            self.assertIn(" %s/cartwheel/node1.cfg\n" % folder, said)
            ran = Ran("--node", places[0], "--timeout", "20000", *words)
            self.assertEqual((ran.status, ran.out), (DONE, b"milk\n" if words[0] == "get" else b""), ran)
            node.terminate()
            self.assertEqual(node.wait(RUN_SECONDS), 0)

    # ---- nodes and time-outs ----

    def test_the_environment_names_the_node(self):
        key = self.text_key()
        ran = Ran("put", key, "v", env=environment(CARTWHEEL_NODE=self.node.client_endpoint))
        self.assertEqual(ran.status, DONE, ran)
        self.expect_values(key.encode(), b"v")
        ran = Ran("get", key, "--node", self.node.client_endpoint,
                  env=environment(CARTWHEEL_NODE=free_endpoints(1)[0]))
        self.assertEqual(ran.out, b"v\n")

    def test_failover(self):
        key = self.text_key()
        nowhere = free_endpoints(1)[0]
        ran = Ran("--node", nowhere, "put", key, "v", "--node", self.node.client_endpoint)
        self.assertEqual(ran.status, DONE, ran)
        ran = Ran("--node", nowhere, "get", key, "--node=" + self.node.client_endpoint)
        self.assertEqual(ran.out, b"v\n", ran)

    def test_no_node(self):
        nowhere = free_endpoints(1)[0]
        for words in (("get", "k"), ("put", "k", "v"), ("delete", "k"), ("keys",), ("inspect", "k"), ("status",),
                      ("ring",), ("plan", "lose", "node1")):
            ran = Ran("--node", nowhere, "--timeout", "100", *words)
            self.assertEqual(ran.status, REFUSED, ran)
            self.assertIn(nowhere, ran.err)
            self.assertEqual(ran.out, b"")

    def test_a_node_that_does_not_answer(self):
        socket = zmq.Context.instance().socket(zmq.ROUTER)
        self.addCleanup(socket.close, 0)
        silent = "tcp://127.0.0.1:%d" % socket.bind_to_random_port("tcp://127.0.0.1")
        began = time.monotonic()
        ran = Ran("--node", silent, "--timeout", "300", "get", "k")
        self.assertEqual(ran.status, LATE, ran)
        self.assertGreaterEqual(time.monotonic() - began, 0.3)

    def test_output_that_cannot_be_written(self):
        key = self.text_key()
        self.run_on("put", key, "v")
        with open("/dev/full", "wb") as full:
            process = start("--node", self.node.client_endpoint, "get", key, stdout=full)
            _, err = process.communicate(timeout=RUN_SECONDS)
        self.assertNotEqual(process.returncode, DONE)
        self.assertIn(b"standard output", err)


class Usage(harness.Case):
    """What needs no node."""
    options = None

    def refused(self, *arguments, word):
        ran = Ran(*arguments)
        self.assertEqual(ran.status, USAGE, ran)
        self.assertEqual(ran.out, b"")
        self.assertTrue(ran.err.startswith("cartwheel: ") and word in ran.err, ran)

    def test_wrong_usage(self):
        self.refused(word="--help")
        self.refused("frobnicate", word="frobnicate")
        self.refused("get", word="KEY")
        self.refused("put", "a", word="VALUE")
        self.refused("status", "now", word="status")
        self.refused("--frob", "get", "a", word="--frob")
        self.refused("get", "a", "--timeout", word="--timeout")
        self.refused("get", "a", "--strict=1", word="--strict")
        self.refused("export", "-", "--json", word="--json-lines")
        self.refused("get", "a", "--prefix", "p", word="--prefix")
        self.refused("get", "a", "--monitor", "tcp://127.0.0.1:1", word="--monitor")
        self.refused("monitor", "--monitor", " ", word="--monitor")
        self.refused("get", "a", "--node", "non:sense", word="non:sense")
        for option in ("--timeout", "--r", "--w"):
            for value in ("0", "-1", "x", "1x", "", "99999999999999999999"):
                self.refused("get", "a", option, value, word=option)

    def test_certificates_that_are_none(self):
        self.refused("--certificate", "/nowhere/a.cert", "get", "k", word="keygen")
        self.refused("get", "k", "--server-key=/nowhere/node1.cert", word="keygen")
        self.refused("keygen", "a/b", word="a/b")

    def test_options_before_the_command(self):
        """The command decides whether an option has a value. Each line has one mistake, which shows how it was parsed."""
        self.refused("--prefix", "get", "keys", "more", word="cartwheel [OPTION ...] keys")
        self.refused("--csv", "export", "get", "more", word='"more"')
        self.refused("--csv", "export", "bench", "more", word="cartwheel [OPTION ...] bench")
        self.refused("--csv", "import", "bench.csv", "--merge", word="--merge")
        self.refused("--csv", "bench", word="--csv requires a value")
        self.refused("--ttl=1h", "--", "set", "--json", word="VALUE")
        self.refused("--raw", "put", "a", "b", word="command get")
        for value in ("0", "", "m", "-1", "1x", "1mm", "3651d", "99999999999999999999"):
            self.refused("--ttl", value, "put", "a", "b", word="--ttl")

    def test_each_command_reads_its_own_rows(self):
        """Options are read by name, so the compiler finds neither a mistyped name nor an unused row."""
        common = set(re.findall(r"^  (--\S+)", Ran("--help").out.decode(), re.M))
        paths = glob.glob(os.path.join(os.environ["CARTWHEEL_SOURCE"], "tools/**/cmd_*.c"), recursive=True)
        self.assertGreater(len(paths), 20)
        parts = {"cmd_import.c": "restore/moment_*.c", "cmd_export.c": "folder/follow_export.c"}
        for path in paths:
            files, shared = [Path(path)], common
            if files[0].name == "cmd_redis.c":  # the whole folder is this command
                files, shared = files[0].parent.rglob("*.c"), {*common, "--tls-certificate", "--tls-key", "--users"}
            elif files[0].name in parts:
                files += files[0].parent.glob(parts[files[0].name])
            source = "".join(one.read_text(encoding="utf-8") for one in files)
            source = source.replace("key_field (", '(options, "--field"').replace("redis_import_check (", '(options, "--exclude"')
            source = source.replace("decided_option (", '(options, "--if-unchanged"').replace("DECIDED_OPTION", '"--if-unchanged"')
            source = re.sub(r"key_(find|selection_new) \(", '(options, "--database"', source).replace("KEY_DATABASE_OPTION", '"--database"')
            source = source.replace("auth_read_password (", '(options, "--password" (options, "--short-password"')
            source = source.replace("event_since (", '(options, "--since"')
            source = source.replace("gateway_begin (", '(options, "--token"')
            source = re.sub(r"\[PATTERNS_\w+\] =", "(options,", source)  # key_patterns.c has a table of the names that it reads
            source = re.sub(r"faults\[\] = .*", lambda table: table[0].replace('"--', '(options, "--'), source)  # so has cmd_simulate.c
            if "MEMBER_FILE_OPTION" in source:  # member_file.c reads that row
                shared = {*shared, "--state"}
            read = set(re.findall(r'options,\s+"(--[a-z-]+)"', source))
            self.assertEqual(read - shared, set(re.findall(r'^    \{"(--[a-z-]+)"', source, re.M)), path)

    def test_help(self):
        ran = Ran("--help")
        self.assertEqual(ran.status, DONE)
        for command in COMMANDS:
            self.assertRegex(ran.out.decode(), r"\n  %s\b" % command)
            own = Ran(command, "--help")
            self.assertEqual(own.status, DONE)
            self.assertLessEqual(max(map(len, (ran.out + own.out).splitlines())), 80, command)
            self.assertRegex(own.out.decode(), r"(?s)\AUsage: .* %s\b.*\nExample:\n  cartwheel .*%s" % (command, command))
        self.assertIn("Exit status", ran.out.decode())
        ran = Ran("--version")
        self.assertTrue(re.fullmatch(rb"cartwheel \S+\n", ran.out), ran)


if __name__ == "__main__":
    if not os.access(PROGRAM, os.X_OK):
        sys.exit("test_cli.py: there is no program %s; CARTWHEEL_BUILD names its folder" % PROGRAM)
    harness.main()
