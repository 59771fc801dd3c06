#!/usr/bin/python3
"""test_last_release.py - a real build of the last release works beside this version: its nodes, its folders and its command.

`make last-release` builds it. CARTWHEEL_OLD may name another cartwheeld, with its `cartwheel` beside it.
"""
import itertools
import json
import os
import random
import subprocess
import unittest

import harness
import releases
import samples
from cluster import ClusterCase, ask
from commands import ABSENT, DONE, Ran, environment
from harness import wait_for
from load import Load

OLD, NEW = releases.LAST, harness.program()
SECONDS = 120


def version(program):
    return subprocess.run([program, "--version"], stdout=subprocess.PIPE, text=True, check=True).stdout.split()[-1]


@unittest.skipUnless(OLD, "the last release is not built: make last-release")
class LastRelease(ClusterCase):
    def begin(self, *programs, **options):
        self.assertNotEqual(version(OLD), version(NEW))
        self.nodes = self.new_cluster(len(programs), settings={"request/timeout": 20000}, **options)
        for node, program in zip(self.nodes.nodes, programs):
            node.program = program
        self.made = samples.Samples(None)
        return self.nodes.start()

    def fill(self, node, note):
        self.made.client = self.client_of(node)
        self.made.fill(note)

    def expect(self, nodes=None):
        """The replicas have equal bytes, and each node runs its program and serves all that was written."""
        self.nodes.wait_drained()
        self.nodes.wait_equal(samples.keys(self.made.held), SECONDS)
        for node in nodes or self.nodes.nodes:
            self.client = self.client_of(node)
            self.assertEqual(self.client.ping()["version"], version(node.program))
            samples.expect(self, self.made.held)
            self.assertNotIn("aside", " ".join(os.listdir(node.data)), "its folder was opened, and not rebuilt from others")

    def command(self, program, node, *arguments, status=DONE):
        """Runs the `cartwheel` that belongs to this cartwheeld."""
        done = subprocess.run([releases.command_of(program), "--node", node.client_endpoint, "--timeout", "20000", *arguments],
                              stdin=subprocess.DEVNULL, capture_output=True, text=True, env=environment(), timeout=SECONDS)
        self.assertEqual(done.returncode, status, done)
        return done.stdout

    def test_regions_upgrade_with_their_hints(self):
        """Region us is down during the writes. Each mixture of versions delivers the hints."""
        cluster = self.new_cluster(0, n=2, r=1, w=2, settings={"request/timeout": 20000})
        for name in "eu1", "eu2", "us1", "us2":
            cluster.add(name=name, settings={"node/region": name[:2]})
            cluster[-1].program = OLD
        cluster.set_seeds()
        cluster.start()
        self.command(OLD, cluster[0], "replicas", "us=2")
        cluster.options["n"] = 4  # the owners that wait_equal expects
        for node in cluster[0], cluster[2], cluster[3], cluster[1]:
            cluster.stop(cluster[2:])
            keys = [b"%s-%d" % (node.name.encode(), number) for number in range(20)]
            for key, client in zip(keys, itertools.cycle(map(self.client_of, cluster[:2]))):
                self.assertEqual(client.request({"op": "put", "key": key, "value": key})["status"], "ok")
            if node in cluster[:2]:
                node.stop()
            node.program = NEW
            for stopped in set(cluster.nodes) - set(cluster.live()):
                stopped.start()
            cluster.wait_ready()
            cluster.wait_drained()
            cluster.wait_equal(keys, SECONDS)

    def test_a_rolling_upgrade_and_the_way_back(self):
        """Each node gets hints from the others, and each mixture of the two versions takes writes through both.

        The way back is open also after all members have run this version."""
        cluster = self.begin(OLD, OLD, OLD)
        self.fill(cluster[0], "before")
        load = Load(cluster.nodes, random.Random(self.draw_seed()), rate=50)
        self.addCleanup(load.close)
        for step, (program, index) in enumerate(((NEW, 0), (NEW, 1), (NEW, 2), (OLD, 0), (OLD, 1))):
            node, other = cluster[index], cluster[(index + 1) % 3]

            def write_hints():
                cluster.wait_down(node)
                self.fill(other, "hinted%d" % step)
                self.assertGreater(cluster.hints(), 0)
            load.phase("%s to %s" % (node.name, version(program)))
            releases.restart(self, cluster, node, program, load, write_hints)
            self.fill(node, "mixed%d" % step)
            self.expect([node, other])
        releases.expect_unharmed(self, cluster, load)
        cluster.stop()

    def test_each_version_recovers_the_log_of_the_other(self):
        cluster = self.begin(NEW, NEW, n=2, r=2, w=2)
        for turn, program in enumerate((OLD, NEW)):
            self.fill(cluster[0], "turn%d" % turn)
            cluster[0].stop()
            cluster[1].kill()
            for node in cluster.nodes:
                self.assertEqual(subprocess.run([program, "--verify", node.data], capture_output=True, check=False).returncode, 0)
                node.program = program
            cluster.start()
            self.expect()

    def test_a_write_to_an_ended_key_shows_through_both_and_after_the_upgrade(self):
        cluster = self.begin(OLD, NEW, n=2, r=2, w=2)

        def begin_anew(node, amount):
            client = self.client_of(node)
            self.assertEqual(client.op("add", key=b"k", amount=amount)["count"], amount)
            self.assertEqual([self.client_of(one).op("get", key=b"k").get("count") for one in cluster.nodes], [amount] * 2)
            self.assertEqual(client.op("expire", key=b"k", ends=1)["status"], "ok")
        for amount, node in enumerate(cluster.nodes * 2, 1):
            begin_anew(node, amount)
        cluster[0].program = NEW
        cluster[0].restart()
        cluster.wait_ready()
        for amount, node in enumerate(cluster.nodes * 2, 5):
            begin_anew(node, amount)

    def test_a_folder_with_witnesses_goes_back(self):
        cluster = self.begin(NEW, n=1, r=1, w=1)
        changes = [{"op": "put", "field": "f%d" % number, "value": b"v"} for number in range(200)]
        ask(cluster[0], SECONDS, op="write", key="cart", changes=changes, put_id=os.urandom(16), again=True)
        for count, program in enumerate((OLD, NEW), len(changes) + 1):
            cluster.stop()
            cluster[0].program = program
            cluster.start()
            ask(cluster[0], SECONDS, op="put", key="cart", field="f%d" % count, value=b"v")
            self.assertEqual(len(ask(cluster[0], SECONDS, op="get", key="cart", fields=True)["fields"]), count)

    def test_slots_move_between_the_versions(self):
        """All keys go from an old node to a new one, and on to another old one."""
        cluster = self.begin(OLD, n=1, r=1, w=1)
        self.fill(cluster[0], "first")
        for program, name in (NEW, "node2"), (OLD, "node3"):
            giver, taker = cluster[0], cluster.add(name=name)
            taker.program = program
            cluster.set_seeds()
            taker.launch()
            cluster.wait_ready()
            self.assertIn("n = 2, ", self.command(program, giver, "replicas", "2"))
            self.fill(taker, name)
            self.assertIn("n = 1, ", self.command(giver.program, taker, "replicas", "1"))
            self.command(program, giver, "leave")
            giver.stop()
            cluster.nodes.remove(giver)
            cluster.wait_ready()
            self.expect()
        cluster.stop()

    def test_each_command_with_each_node(self):
        cluster = self.begin(OLD, NEW, n=2, r=2, w=2)
        for turn, (program, node) in enumerate(itertools.product((OLD, NEW), cluster.nodes)):
            def run(*arguments, status=DONE):
                return self.command(program, node, *arguments, status=status)
            with self.subTest(command=version(program), node=node.name):
                self.assertEqual(run("get", "turn", status=DONE if turn else ABSENT), "%d\n" % turn if turn else "")
                run("put", "turn", str(turn + 1))
                self.assertEqual(run("add", "count", "5"), "%d\n" % (5 * turn + 5))
                run("put", "cart", "milk", "--field", "item%d" % turn)
                self.assertEqual(run("get", "cart", "--fields").count("milk"), turn + 1)
                run("put", "session", "anna")
                run("expire", "session", "3600")
                self.assertRegex(run("ttl", "session"), r"^3[56]\d\d\b")
                run("delete", "session")
                self.assertEqual(sorted(run("keys").split()), ["cart", "count", "turn"])
                wait_for(lambda: run("status").startswith("healthy"), "health", SECONDS, pause=0.2)
                self.assertEqual({member["name"]: member["version"] for member in json.loads(run("status", "--json"))["members"]},
                                 {"node1": version(OLD), "node2": version(NEW)})
                for arguments in ("ring",), ("inspect", "cart"), ("plan", "leave", "node2"):
                    self.assertIn("node1", run(*arguments))
        cluster.stop()

    def test_exports_and_backups_go_both_ways(self):
        source = self.begin(OLD, n=1, r=1, w=1)[0]
        self.fill(source, "first")
        for program in NEW, OLD:
            export = os.path.join(source.folder, "export")
            self.command(source.program, source, "export", export)
            imported, restored = (self.new_cluster(1, n=1, r=1, w=1) for _ in range(2))
            self.command(program, source, "backup", restored[0].data)
            source.stop()
            imported[0].program = restored[0].program = program
            source = imported.start()[0]
            self.command(program, source, "import", export)
            for self.nodes in restored.start(), imported:
                self.expect()
            restored.stop()
        source.stop()

    def test_slow_names_the_members_that_keep_no_slow_requests(self):
        new, old = self.begin(NEW, OLD).nodes
        for node in new, old:
            ran = Ran("--node", node.client_endpoint, "slow", "--json")
            found = json.loads(ran.out)
            self.assertEqual((ran.status, found["nodes"], found["missing"], found["too_old"]), (DONE, 1, [], ["node2"]))
            self.assertIn("node2 runs an older release", ran.err)
            self.assertEqual(self.client_of(node).op("slow", node="node2")["status"], "bad_request")


if __name__ == "__main__":
    harness.main()
