#!/usr/bin/python3
"""test_older_releases.py - real builds of releases before the last one: their commands work with this version.

`make release-0.4.0 release-0.5.0` builds them. test_formats.py opens their folders.
"""
import os
import subprocess

import harness
import releases
import samples
from cluster import ClusterCase
from commands import DONE, RUN_SECONDS, environment
from harness import Node


class OlderReleases(ClusterCase):
    def program(self, version):
        return releases.built("release-" + version) or self.skipTest("release %s is not built: make release-%s" % (version, version))

    def command(self, program, node, *arguments):
        """Runs the `cartwheel` that belongs to this cartwheeld."""
        done = subprocess.run([releases.command_of(program), "--node", node.client_endpoint, "--timeout", "20000", *arguments],
                              stdin=subprocess.DEVNULL, capture_output=True, text=True, env=environment(), timeout=RUN_SECONDS)
        self.assertEqual(done.returncode, DONE, done)
        return done.stdout

    def test_their_commands(self):
        node = self.new_cluster(2).start()[0]
        made = samples.Samples(self.client_of(node))
        made.wide("wide", 1001)
        made.decisions("")
        for turn, version in enumerate(("0.4.0", "0.5.0"), 1):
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


if __name__ == "__main__":
    harness.main()
