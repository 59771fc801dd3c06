#!/usr/bin/python3
"""test_older_releases.py - real builds of releases before the last one: their commands, gateways and stopped clusters
work with this version, and their running nodes are refused.

`make release-0.4.0` builds one. They are 0.4.0 to 0.8.0, and 0.10.0. test_formats.py opens their folders.
"""
import os
import re
import subprocess

import harness
import releases
import samples
from cluster import ClusterCase, ask
from commands import DONE, REFUSED, RUN_SECONDS, environment
from harness import Node, wait_for
from http_gateway import Gateway
from redis_gateway import RedisGateway

SECONDS = 60
VERSIONS = ("0.4.0", "0.5.0", "0.6.0", "0.7.0", "0.8.0")
REFUSAL = r"%s runs %s, and releases before 0.9.0 form no cluster with this one: stop all nodes .* to 0.10.0 first"


class OlderReleases(ClusterCase):
    def program(self, version):
        return releases.built("release-" + version) or self.skipTest("release %s is not built: make release-%s" % (version, version))

    def command(self, program, node, *arguments, status=DONE):
        """Runs the `cartwheel` that belongs to this cartwheeld."""
        done = subprocess.run([releases.command_of(program), "--node", node.client_endpoint, "--timeout", "20000", *arguments],
                              stdin=subprocess.DEVNULL, capture_output=True, text=True, env=environment(), timeout=RUN_SECONDS)
        self.assertEqual(done.returncode, status, done)
        return done.stdout if status == DONE else done.stderr

    def test_their_commands(self):
        node = self.new_cluster(2).start()[0]
        made = samples.Samples(self.client_of(node))
        made.wide("wide", 1001)
        made.decisions("")
        for turn, version in enumerate(VERSIONS, 1):
            def run(*arguments):
                return self.command(self.program(version), node, *arguments)
            with self.subTest(version=version):
                run("put", "turn", version)
                self.assertEqual(run("get", "turn"), version + "\n")
                self.assertEqual(run("add", "count", "5"), "%d\n" % (5 * turn))
                run("put", "cart", "milk", "--field", version)
                self.assertEqual(run("get", "cart", "--fields").count("milk"), turn)
                self.assertEqual(len(run("get", "wide", "--fields").splitlines()), 1001)
                self.assertEqual(run("get", "lock"), "bert\n")
                run("delete", "turn")
                self.assertEqual(sorted(run("keys").split()), ["cart", "count", "lock", "seats", "wide"])
                for arguments in ("status", "--json"), ("ring",), ("inspect", "cart"), ("plan", "leave", "node2"):
                    self.assertIn("node1", run(*arguments))

    def test_their_gateways(self):
        cluster = self.new_cluster(3).start()
        for turn, version in enumerate(VERSIONS[2:], 1):
            with self.subTest(version=version):
                old = releases.command_of(self.program(version))
                wire = RedisGateway(self, cluster.nodes, executable=old).connect()
                http = self.enterContext(Gateway(cluster[0].client_endpoint, arguments=("--timeout", "30000"), executable=old))
                self.assertEqual([wire("SET", version, "tea", "EX", 3600), wire("INCR", "turns"), wire("HINCRBY", "cart", "milk", 2)],
                                 [b"OK", turn, 2 * turn])
                self.assertEqual(http.ask("GET", "/keys/" + version)[::2], (200, b"tea"))
                self.assertEqual(http.ask("PUT", "/keys/" + version, "milk")[0], 204)
                self.assertEqual([wire("GET", version), wire("DEL", version), wire("GET", version)], [b"milk", 1, None])
                if version == "0.7.0":
                    self.assertEqual([wire("SET", "lock", owner, "NX") for owner in ("anna", "bert")], [b"OK", None])

    def test_the_command_of_050_exports_keys_that_were_written_again(self):
        old = self.program("0.5.0")
        source, target = (self.enterContext(Node(durability="none", partitions=2)) for _ in range(2))
        made = samples.Samples(source.client)
        made.lifetimes("")
        export = os.path.join(source.folder, "export")
        self.command(old, source, "export", export)
        self.command(harness.program(), target, "import", export)
        self.client = target.client
        made.held["count_ends"].pop("survivor")  # That command loses its expiry time, as NEWS.md says.
        samples.expect(self, made.held)

    def begin(self, *programs):
        cluster = self.new_cluster(len(programs), settings={"request/timeout": 20000})
        for node, program in zip(cluster.nodes, programs):
            node.program = program
        return cluster.start()

    def launch(self, node, program):
        if node.alive():
            node.stop()
        node.program = program
        node.launch()

    def write(self, node, key, **fields):
        reply = ask(node, SECONDS, op="put", key=key, value=key, **fields)
        self.assertEqual(reply["status"], "ok", reply)

    def expect_everywhere(self, cluster, *keys):
        cluster.wait_ready().wait_drained()
        cluster.wait_equal(keys, SECONDS)
        for node in cluster.nodes:
            self.assertEqual([ask(node, op="get", key=key).get("values") for key in keys], [[key] for key in keys])
            self.assertNotIn("aside", " ".join(os.listdir(node.data)))

    def expect_named(self, node, version, by):
        """The log and the status of `by` name the old node, and the ways."""
        said = REFUSAL % (node, version)
        wait_for(lambda: re.search(said, by.errors()), "the refusal in the log", SECONDS)
        wait_for(lambda: re.search(said, self.command(harness.program(), by, "status")), "the refusal in the status", SECONDS)

    def test_a_node_that_is_upgraded_too_early_exits_and_can_go_back(self):
        for version in "0.5.0", "0.8.0":
            with self.subTest(version=version):
                old = self.program(version)
                cluster = self.begin(old, old, old)
                self.write(cluster[0], b"before", ttl=3600)
                self.launch(cluster[2], None)
                self.assertEqual(cluster[2].wait_end(SECONDS), 1)
                self.assertRegex(cluster[2].errors(), REFUSAL % ("node[12]", version))
                self.write(cluster[0], b"meanwhile")
                self.assertIn("node1 runs " + version, self.command(harness.program(), cluster[0], "status"))
                export = os.path.join(cluster[0].folder, "export")
                self.assertIn("runs " + version, self.command(harness.program(), cluster[0], "export", export, status=REFUSED))
                self.launch(cluster[2], old)
                self.expect_everywhere(cluster, b"before", b"meanwhile")
                cluster.stop()

    def test_a_cluster_of_080_is_upgraded_in_two_steps(self):
        cluster = self.begin(*[self.program("0.8.0")] * 3)
        keys, owners = [], ask(cluster[0], op="ring")["owners"]
        for program in self.program("0.10.0"), None:
            for node in cluster.nodes:
                self.launch(node, program)
                cluster.wait_ready()
                keys.append(b"step%d" % len(keys))
                self.write(node, keys[-1], w=3)
        self.expect_everywhere(cluster, *keys)
        self.assertEqual(ask(cluster[0], op="ring")["owners"], owners)

    def test_a_stopped_cluster_starts_with_this_version(self):
        """node3 is down throughout, and then comes back with the old program."""
        for version in VERSIONS:
            with self.subTest(version=version):
                old = self.program(version)
                cluster = self.new_cluster(4, settings={"request/timeout": 20000})
                for node in cluster.nodes:
                    node.program = old
                cluster.start()
                late, others = cluster[2], cluster[:2] + cluster[3:]
                late.stop()
                cluster.wait_down(late)
                keys = [b"hinted%d" % number for number in range(12)]
                for key in keys:
                    self.write(cluster[0], key)
                wait_for(lambda: cluster.hints(others), "a hint", SECONDS)
                cluster.stop()
                for node in others:
                    self.launch(node, None)
                cluster.wait_ready(others)
                self.write(cluster[0], b"expires", ttl=3600)
                self.command(harness.program(), cluster[1], "add", "count", "5")
                self.launch(late, old)
                self.expect_named("node3", version, by=cluster[0])
                self.write(cluster[1], b"meanwhile")
                self.assertEqual((cluster.reach(cluster[0])["node3"], cluster.reach(late).get("node1", False)), (False, False))
                self.launch(late, None)
                self.expect_everywhere(cluster, b"expires", b"meanwhile", *keys)

    def test_neither_joins_the_cluster_of_the_other(self):
        old = self.program("0.8.0")
        for first, second in (old, None), (None, old):
            cluster = self.begin(first)
            joiner = cluster.add()
            cluster.set_seeds()
            self.launch(joiner, second)
            said = REFUSAL % ("node1" if first else "node2", "0.8.0")
            wait_for(lambda: re.search(said, joiner.errors()), "the refusal", SECONDS)
            self.assertEqual(list(cluster.reach(cluster[0])), ["node1"])


if __name__ == "__main__":
    harness.main()
