#!/usr/bin/python3
"""test_trial.py - a trial start does not decide a cluster's future, and the advice of a start works.

Each machine is a host of network.py. Skipped with a notice where that cannot be had.
"""
import os
import re
import shutil
import signal
import socket

import harness
import homes
import network
from commands import PROGRAM, REFUSED
from harness import wait_for
from homes import SECONDS, Machines

SMALL = ("--set", "cluster/partitions=8", "--set", "store/cache=8MB")
AT_ONCE = ("--set", "cluster/bootstrap=timeout")
GIVES_UP = "so this node gives it up"


class Trial(Machines):
    def shows(self, machine, pattern):
        return wait_for(lambda: re.search(pattern, said := machine.run(PROGRAM, "status").stdout, re.S) and said, pattern, SECONDS, pause=0.1)

    def tried(self, machine, *options, key=False):
        machine.start(*SMALL, *options)
        machine.healthy(1)
        if key:
            machine.command("put", "cart", "milk")
        cluster = machine.status()["cluster_id"]
        machine.stop()
        return cluster

    def grown(self, *options):
        one, two = self.machines(2)
        self.tried(one, *options, key=True)
        one.start("--config", str(one.file), until="serving clients")  # The trial's own file is no choice.
        one.healthy(1)
        one.stop()
        one.start("--listen", one.address)
        one.healthy(1)
        two.start("--join", one.address)
        return one, two

    def test_a_second_machine_needs_a_choice_of_n(self):
        one, two = self.grown()
        for machine in one, two:
            self.shows(machine, r"\Adegraded: [^\n]*2 of 2[^\n]*add a third node and run `cartwheel replicas 3`")
        self.assertEqual(two.command("get", "cart"), "milk\n")
        refusal = one.run(PROGRAM, "create")
        self.assertEqual(refusal.returncode, REFUSED)
        self.assertIn("`cartwheel replicas 3`", refusal.stderr)
        two.command("replicas", "1")
        one.healthy(2)
        self.assertNotIn("replicas 3", one.run(PROGRAM, "create").stderr)

    def test_a_later_option_is_a_choice_for_all(self):
        one, two = self.grown()
        self.shows(one, r"\Adegraded: [^\n]*2 of 2")
        two.stop()
        two.start("--set", "cluster/n=1")
        one.healthy(2)

    def test_the_choice_of_the_first_start_lasts(self):
        for machine in self.grown("--set", "cluster/n=1"):
            machine.healthy(2)

    def test_an_unused_node_gives_way(self):
        one, two = self.machines(2)
        tried = self.tried(one)
        self.assertEqual(one.run(harness.program(), "--check", "--set", "cluster/name=shop").returncode, 0)
        one.start()
        self.assertEqual(one.status()["cluster_id"], tried, "a plain restart, or --check, has changed the cluster")
        one.kill()
        one.start("--listen", one.address, "--set", "cluster/name=shop", "--set", "cluster/partitions=16", *AT_ONCE)
        self.assertIn(GIVES_UP, one.log())
        self.assertEqual([one.status()[name] for name in ("cluster", "partitions", "n")], ["shop", 16, 3])
        self.tried(two)
        two.start("--join", one.address)
        self.shows(two, "cluster shop[^\n]*2")
        two.command("put", "cart", "tea")
        two.stop()
        self.refused(two, 1, "belongs to cluster shop", "--set", "cluster/name=other")

    def test_a_secret_ends_only_an_open_cluster(self):
        one, = self.machines(1)
        tried = self.tried(one)
        secure = self.tried(one, "--secure")
        self.assertNotEqual(secure, tried)
        self.assertEqual(self.tried(one, "--secure"), secure)
        self.refused(one, 1, "belongs to cluster demo", "--set", "cluster/name=shop")

    def test_a_deleted_key_counts(self):
        one, two = self.machines(2)
        one.start(*SMALL)
        one.command("put", "cart", "milk")
        one.command("delete", "cart")
        one.kill()
        two.start("--listen", two.address, *SMALL, *homes.FOUNDS)
        self.refused(one, 1, "belongs to cluster demo", "--set", "cluster/name=shop")
        self.refused(one, 1, "belongs to another cluster", "--join", two.address)

    def test_a_waiting_node_gets_no_rival(self):
        one, = self.machines(1)
        self.assertIn("start a node there", one.run(PROGRAM, "--timeout", "300", "status").stderr)
        one.start("--join", one.address + ":7201", until="waiting for")
        advice = one.run(PROGRAM, "--timeout", "300", "status").stderr
        self.assertIn("its log says what it waits for", advice)
        self.assertNotIn("start a node", advice)

    def test_a_founder_on_loopback_waits_for_its_members(self):
        one, = self.machines(1)
        other = homes.Machine(self, one.host)
        one.start(*SMALL)
        other.start("--join", "127.0.0.1")
        one.healthy(2)
        one.command("put", "cart", "milk")
        one.command("replicas", "2")
        cluster = one.status()["cluster_id"]
        one.kill()
        shutil.rmtree(one.file.parent)
        other.process.send_signal(signal.SIGSTOP)
        one.start(*SMALL)
        self.shows(one, r"\Anot ready: .*start the other members")
        other.process.send_signal(signal.SIGCONT)
        one.healthy(2)
        self.assertNotIn("founding", one.log())
        self.assertEqual((one.status()["cluster_id"], one.command("get", "cart")), (cluster, "milk\n"))

    def test_a_node_that_waits_for_create(self):
        one, = self.machines(1)
        with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as systemd:
            systemd.bind(str(one.home / "notify"))
            systemd.settimeout(SECONDS)
            secret = one.command("secret", "new").strip()
            one.environment |= {"NOTIFY_SOCKET": str(one.home / "notify"), "CARTWHEEL_SECRET": secret}
            one.start("--listen", one.address, *SMALL)
            told = [systemd.recv(1000).decode() for _ in range(2)]
        self.assertIn("READY=1", "".join(told))
        self.assertTrue(all("STATUS=in no cluster yet" in text for text in told), told)
        self.assertIn("\n  cartwheel create\n", one.log())
        self.assertNotIn("secret show", one.log())
        del one.environment["CARTWHEEL_SECRET"]
        refusal = one.run(PROGRAM, "create")
        self.assertEqual(refusal.returncode, REFUSED)
        self.assertRegex(refusal.stderr, "needs the cluster's secret.*CARTWHEEL_SECRET.*" + str(one.home / "cartwheel/cluster.secret"))

    def test_the_suggested_commands_work(self):
        one, = self.machines(1)
        one.start("--listen", "127.0.0.1:7301", "--secure", *SMALL, "--set", "node/data=%s/a node's" % one.home)
        one.environment["PATH"] = os.path.dirname(PROGRAM) + ":" + os.environ["PATH"]
        for pattern, words in (r"\n  (.* put .*)\n", "milk, bread"), ("`(.* user add NAME)`", "cwu1_"), ("`(.* secret show)`", "cws1_"):
            done = one.run("/bin/bash", "-ec", re.search(pattern, one.log())[1])
            self.assertIn(words, done.stdout, done.stderr + one.log())


if __name__ == "__main__":
    homes.no_network = network.enter()
    harness.main()
