#!/usr/bin/python3
# tier: release
"""test_rolling_hosts.py - clusters beyond loopback roll from the last release to this one and back.

Each machine is a host of network.py. Skipped with a notice where that cannot be had.
"""
import pathlib
import re
import shutil
import unittest

import harness
import homes
import network
import releases
from commands import PROGRAM
from harness import wait_for
from homes import TRUSTED, Machines
from sources import SOURCE

SMALL = ("--set", "cluster/partitions=8", "--set", "store/cache=8MB")


@unittest.skipUnless(releases.LAST, "the last release is not built: make last-release")
class Rolling(Machines):
    def setUp(self):
        self.nodes = self.machines(3)
        for machine in self.nodes:
            del machine.environment[TRUSTED]

    def roll(self, options):
        """The others serve while a node is down."""
        for machine, words in zip(self.nodes, options):
            machine.launch(releases.LAST, *words, *SMALL)
        wait_for(lambda: self.nodes[0].run(releases.command_of(releases.LAST), "create").returncode == 0, "a new cluster", homes.SECONDS, pause=0.3)
        self.nodes[0].healthy(3)
        keys = []
        for program in harness.program(), releases.LAST:
            for machine, other, words in zip(self.nodes, self.nodes[1:] + self.nodes[:1], options):
                machine.stop()
                keys.append("order%d" % len(keys))
                other.command("put", keys[-1], "paid")
                machine.launch(program, *words, *SMALL)
                machine.healthy(3)
                self.assertEqual(sorted(machine.command("keys").split()), keys)

    def test_one_copy_stays_healthy_with_a_warning(self):
        """The last release has grown a trial to two machines. Its trial on one machine needs a choice when it grows now."""
        one, two, three = self.nodes
        for machine in self.nodes:
            machine.environment[TRUSTED] = "yes"
        for machine in one, three:
            machine.launch(releases.LAST, *SMALL)
            machine.command("put", "cart", "milk")
            machine.stop()
        one.launch(releases.LAST, "--listen", one.address)
        two.launch(releases.LAST, "--join", one.address)
        one.healthy(2)
        for program in harness.program(), releases.LAST, harness.program():
            for machine in one, two:
                machine.stop()
                machine.launch(program)
                machine.healthy(2)
        self.assertRegex(two.command("status"), "\nwarning: each key has one copy.*`cartwheel replicas 3`")
        two.command("replicas", "1")
        wait_for(lambda: "warning: each key" not in one.command("status"), "the end of the warning", homes.SECONDS, pause=0.2)
        three.start("--listen", three.address)
        three.healthy(1)
        other = homes.Machine(self, two.host)
        other.start("--join", three.address)
        wait_for(lambda: re.match("degraded.*2 of 2.*replicas 3", three.run(PROGRAM, "status").stdout), "the verdict", homes.SECONDS, pause=0.2)

    def without_files(self):
        return [("--listen", self.nodes[0].address), *[("--join", self.nodes[0].address)] * 2]

    def test_open(self):
        for machine in self.nodes:
            machine.environment[TRUSTED] = "yes"
        self.roll(self.without_files())

    def test_with_a_secret(self):
        secret = self.nodes[0].run(PROGRAM, "secret", "new").stdout.strip()
        for machine in self.nodes:
            machine.environment["CARTWHEEL_SECRET"] = secret
        self.roll(self.without_files())

    def test_with_certificates(self):
        home, options = self.nodes[0].home, self.without_files()
        for name in "all", "chief":
            self.nodes[0].run(PROGRAM, "keygen", name)
        for folder, name in ("nodes", "all"), ("clients", "all"), ("operators", "chief"):
            (home / folder).mkdir()
            shutil.copy(home / (name + ".cert"), home / folder)
        (home / "cluster").write_text("certificate = chief.cert\nnode = tcp://127.0.0.1:7101\n    key = all.cert\n")
        for machine in self.nodes:
            machine.environment.update(
                {"CARTWHEELD_SECURITY_" + name.upper(): str(home / name) for name in ("nodes", "clients", "operators")},
                CARTWHEELD_SECURITY_CURVE="yes", CARTWHEELD_SECURITY_CERTIFICATE=str(home / "all.cert"), CARTWHEEL_CLUSTER=str(home / "cluster"))
        self.roll(options)

    def test_from_init(self):
        folder = self.nodes[0].home / "shop"
        self.nodes[0].environment.update(CARTWHEELD=harness.program(), PATH="/usr/bin:/bin")
        self.nodes[0].run("bash", pathlib.Path(SOURCE, "tools/cluster"), "init", folder, *(machine.address for machine in self.nodes))
        files = {machine: folder / ("node%d.cfg" % number) for number, machine in enumerate(self.nodes, 1)}
        for machine in self.nodes:
            machine.environment.update(CARTWHEELD_NODE_DATA=str(machine.home / "data"), CARTWHEELD_SECURITY_SECRET=str(folder / "cluster.secret"))
        self.roll([("--config", file) for file in files.values()])


if __name__ == "__main__":
    homes.no_network = network.enter()
    harness.main()
