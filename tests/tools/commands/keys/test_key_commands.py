#!/usr/bin/python3
"""test_key_commands.py - ends, times and several changes, by the command line and the C client.

Environment: CARTWHEEL and CARTWHEEL_BUILD, as in harness.py.
"""
import json
import os
import pty
import subprocess

import harness
from callers import BUILD
from cluster import Cluster, ask, seeds_all
from commands import ABSENT, DONE, REFUSED, USAGE, Ran, environment, start
from sources import SOURCE

SCENES = os.path.join(BUILD, "tests/client/scenes")
TIME = r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ"


def naming(nodes):
    return environment(CARTWHEEL_NODE=" ".join(node.client_endpoint for node in nodes))


class KeyCommands(harness.Case):
    options = None

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.cluster = Cluster(3, seeds=seeds_all, settings={"limits/siblings": 8})
        cls.addClassCleanup(cls.cluster.close)
        cls.env = naming(cls.cluster.nodes)

    def command(self, line, *more, status=DONE, err=""):
        ran = Ran("--timeout", "20000", *line.split(), *more, env=self.env)
        self.assertEqual(ran.status, status, (line, ran))
        self.assertTrue(err in ran.err if err else status or not ran.err, (line, ran))
        return ran.out.decode()

    def expect_ttl(self, words, seconds):
        self.assertIn(int(self.command("ttl " + words)), range(seconds - 300, seconds + 1))

    def test_the_ranks_of_all_clients(self):
        """The command shows what cw_top and cw_rank return."""
        with open(os.path.join(SOURCE, "tests/client/cases.json"), encoding="utf-8") as file:
            rows = json.load(file)["ranks"]
        for number, row in enumerate(rows):
            key = "ranks%d" % number
            for table, op, member in ("values", "put", "value"), ("counts", "add", "amount"):
                for name, given in row.get(table, {}).items():
                    field = {"field": name.encode("latin-1")} if name else {}
                    self.assertEqual(ask(self.cluster[0], op=op, key=key, **field, **{member: given})["status"], "ok")
            for count, wanted in row["top"]:
                top = json.loads(self.command("rank %s --json --top %d" % (key, count)))["top"]
                self.assertEqual([[one["name"], one["score"]] for one in top], wanted, row["name"])
            for name, rank in row["rank"].items():
                self.assertEqual(self.command("rank " + key, name, status=ABSENT if rank is None else DONE),
                                 "" if rank is None else "%d\n" % rank, row["name"])

    def test_a_printed_name_has_its_rank(self):
        for name, value in (b"a\tb", "0.1"), (b"c", "12345678901.5"):
            ask(self.cluster[0], op="put", key="printed", field=name, value=value)
        self.assertEqual(self.command("rank printed"), "c\t12345678901.5\na\\x09b\t0.1\n")
        self.assertEqual(json.loads(self.command("rank printed --json"))["top"][0]["score"], 12345678901.5)
        self.assertEqual(json.loads(self.command(r"rank printed a\x09b --json")), {"rank": 1})
        self.command("rank printed c --top 1", status=USAGE, err="either")

    def test_the_end_of_a_key(self):
        for line in ("ttl end", "expire end 1h", "persist end"):
            self.assertEqual(self.command(line, status=ABSENT, err="not_found"), "")
        self.command("put end 1")
        self.assertEqual(self.command("ttl end"), "never\n")
        self.command("expire end 1h")
        self.command("put end 2 --keep-ttl")
        self.command("put end --field brief --ttl 10m")
        self.expect_ttl("end", 3600)
        self.expect_ttl("end --field brief", 600)
        self.assertRegex(self.command("get end --times"), f"^{TIME}\t{TIME}\t2\n$")
        self.assertIn("KEY_ENDS", self.command("inspect end"))
        self.command("persist end")
        self.assertEqual(json.loads(self.command("ttl end --json")), {"found": True, "ttl": None})
        self.command("add end --ttl 2h", err="also has a value")
        self.expect_ttl("end", 7200)

    def test_the_newest_sibling(self):
        for value in "bca":
            ask(self.cluster[0], 30, op="put", key="twins", value=value, w=3, timeout=20000)
        got = json.loads(self.command("get twins --times --json"))
        written = {value: one["written"] for value, one in zip(got["values"], got["times"])}
        self.assertEqual(written[self.command("get twins --newest --raw")], max(written.values()))

    def test_several_changes(self):
        self.assertEqual(self.command("write cart put milk 1 put eggs 6 add n 2 --ttl 1h"), "2\n")
        self.command("get cart", status=ABSENT, err="has only fields")
        self.command("write cart put milk 3 delete eggs")
        self.assertRegex(self.command("get cart --fields --times"),
                         f"^milk\t{TIME}\t{TIME}\t3\nn\t-\t{TIME}\t2\n$")
        self.assertEqual(self.command("write cart delete n add n 5 --persist"), "5\n")
        self.assertEqual(self.command("ttl cart"), "never\n")
        self.command("write cart --replace --value mine" +
                     "".join(f" put {number} x" for number in range(10000)))
        got = json.loads(self.command("get cart --fields --json"))
        self.assertEqual((got["values"], len(got["fields"])), (["mine"], 10000))
        # A slow home is asked again, and its refusal then leaves the first try unknown.
        harness.wait_for(lambda: "too_large" in Ran(*"write cart put 1 y put more y".split(), env=self.env).err, "a refusal")
        self.assertEqual(self.command("get cart --field 1"), "x\n")

    def test_wrong_usage(self):
        for line in ("expire k", "expire k 0", "expire k 5w", "add k --ttl -1", "write k",
                     "write k milk 1", "write k put milk", "write k add n x", "get k --raw --times",
                     "write k put a 1 --ttl 1 --persist", "put k v --ttl 1 --keep-ttl"):
            self.command(line, status=USAGE)
        self.command("write k delete", "", status=USAGE)

    def test_a_key_that_ends_during_the_question_is_not_counted(self):
        for key in "ab":
            self.command(f"put old/{key} 1 --w 3")
        ours, theirs = pty.openpty()
        with start("delete", "--prefix", "old/", env=self.env, stdin=theirs, stderr=theirs), \
                open(ours, "r+b", buffering=0) as terminal:
            os.close(theirs)
            said = terminal.read(1)
            ask(self.cluster[0], 30, op="expire", key="old/a", ends=1, w=3, timeout=20000)
            terminal.write(b"y\n")
            while b"deleted" not in said:
                said += terminal.readline()
        self.assertRegex(said, rb"(?s)delete 2 keys\?.*deleted 1 key")

    def test_put_on_a_hot_key(self):
        puts = [start("put", "busy", "-", "--timeout", "60000", env=self.env, stdin=subprocess.PIPE)
                for _ in range(40)]
        for put in puts:
            put.stdin = put.stdin.close()
        ends = [(put.communicate()[1], put.returncode) for put in puts]
        self.assertEqual([said for said, status in ends if status], [])

    def test_fields_from_a_fallback_are_stale(self):
        with Cluster(2, n=1, r=1, w=1) as pair:
            self.env = naming(pair.nodes)
            self.command("write cart put milk 1")
            owner = json.loads(self.command("inspect cart --json"))["replicas"][0]["node"]
            other, owner = sorted(pair.nodes, key=lambda node: node.name == owner)
            owner.kill()
            pair.wait_down(owner)
            self.env = naming([other])
            self.command("put cart 1 --field salt", err="could not be read")
            self.command("get cart --fields", status=REFUSED, err="stale")
            self.assertTrue(json.loads(self.command("get cart --fields --json",
                                                    status=REFUSED))["stale"])
            for line in ("delete cart", "write cart delete milk"):
                self.command(line, status=REFUSED, err="nothing was changed")

    def test_the_library(self):
        for scene in ("update", "batch", "refusals", "fork", "hot"):
            done = subprocess.run([SCENES, scene], env=self.env, capture_output=True, timeout=300)
            self.assertEqual(done.returncode, 0, set(done.stderr.splitlines()))

    def test_the_races_of_the_examples(self):
        done = subprocess.run([os.path.join(BUILD, "tests/client/races")], env=self.env,
                              capture_output=True, text=True, timeout=300)
        self.assertEqual(done.stdout + done.stderr,
                         "1000 rounds: 0 logged in, 0 broken carts, 0 wrong counts\n")

    def test_no_add_fails_after_a_node_has_ended(self):
        def add():
            for adder, kind in ((single, b"s"), (batch, b"b")):
                adder.stdin.write(kind)
            self.assertEqual([one.stdout.readline() for one in (single, batch)], 2 * [b"ok\n"])

        nodes = self.cluster.nodes
        for i, node in enumerate(nodes):
            single, batch = (subprocess.Popen(
                [SCENES, "adds"], env=naming(nodes[i:] + nodes[:i]), bufsize=0,
                stdin=subprocess.PIPE, stdout=subprocess.PIPE) for _ in range(2))
            with single, batch:
                add()
                node.stop()
                try:
                    add()
                finally:
                    node.start()
            self.cluster.wait_ready()
        self.assertEqual(self.command("get adds --r 3"), "12\n")


if __name__ == "__main__":
    harness.main()
