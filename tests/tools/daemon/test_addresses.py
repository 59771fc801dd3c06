#!/usr/bin/python3
# tier: release
"""test_addresses.py - a machine loses an address, all machines get new ones, and a name leads to loopback.

Each machine is a host of network.py, and /etc/hosts is the test's own. Skipped with a notice where that cannot be had.
"""
import os
import pathlib
import signal
import socket
import subprocess
import tempfile

import harness
import homes
import name_server
from commands import PROGRAM
from harness import wait_for
from homes import FOUNDS, SECONDS, Machines

SMALL = ("--set", "cluster/partitions=8", "--set", "store/cache=8MB")
SHARDS = ("--set", "node/shards=2")


def listens(address, port):
    with socket.socket() as probe:
        return probe.connect_ex((address, port)) == 0


class Addresses(Machines):
    def name(self, machine, *addresses):
        """The name db1 has these addresses."""
        hosts = self.enterContext(tempfile.NamedTemporaryFile("w"))
        hosts.write("127.0.0.1 localhost\n" + "".join(address + " db1\n" for address in addresses))
        hosts.flush()
        subprocess.run(["mount", "--bind", hosts.name, "/etc/hosts"], check=True)
        self.addCleanup(subprocess.run, ["umount", "/etc/hosts"], check=True)
        machine.environment["RESOLV_MULTI"] = "on"

    def test_a_lost_address_ends_no_node_and_serves_when_it_returns(self):
        (one,), second = self.machines(1), "10.77.0.101"
        one.host.ip("addr", "add", second + "/24", "dev", "eth0")
        self.name(one, one.address, second)
        one.start("--listen", "db1", "--all-addresses", "--secure", *FOUNDS, *SMALL, *SHARDS)
        one.healthy(1)
        one.command("put", "cart", "milk")
        one.command("user", "add", "anna", "--operator")
        one.host.ip("addr", "del", second + "/24", "dev", "eth0")
        self.name(one, one.address)

        one.command("user", "remove", "anna")  # The monitor port is bound anew.
        secret, new = one.file.with_name("cluster.secret"), one.command("secret", "new")
        secret.write_text(secret.read_text() + new)  # The spare port is bound, and later all others.
        one.process.send_signal(signal.SIGHUP)
        wait_for(lambda: listens(one.address, 7151), "the spare port", SECONDS)
        wait_for(lambda: one.run(PROGRAM, "secret", "finish", "--force").returncode == 0, "the end of the change", SECONDS, pause=0.5)
        self.assertNotIn("cannot bind", one.log())

        pid = one.process.pid
        for shard in pathlib.Path("/proc/%d/task/%d/children" % (pid, pid)).read_text().split():
            os.kill(int(shard), signal.SIGKILL)
        wait_for(lambda: one.log().count("serving clients at") == 4 or "cannot bind" in one.log(), "both shards", SECONDS)
        self.assertNotIn("cannot bind", one.log())
        one.healthy(1)
        one.host.ip("addr", "add", second + "/24", "dev", "eth0")
        self.assertEqual([port for port in range(7101, 7109) if not listens(second, port)], [])
        self.assertEqual(one.command("--node", second, "get", "cart"), "milk\n")
        one.stop()

    def test_a_start_refuses_a_lost_address(self):
        one, = self.machines(1)
        one.start("--listen", one.address, *SMALL)
        one.stop()
        one.host.ip("addr", "flush", "dev", "eth0")
        for shards in (), SHARDS:
            self.refused(one, 1, "this machine has no such address", *shards)

    def test_a_cluster_meets_at_the_new_addresses_of_join(self):
        one, two = machines = self.machines(2)
        one.start("--listen", one.address, "--secure", *FOUNDS[:2], "--set", "cluster/n=2", *SMALL, *SHARDS)
        two.environment["CARTWHEEL_SECRET"] = one.command("secret", "show").strip()
        two.start("--join", one.address, "--secure", *SMALL, *SHARDS)
        one.healthy(2)
        one.command("put", "cart", "milk")
        for machine in machines:
            machine.stop()
            machine.address = machine.address.replace(".0.", ".0.10")
            machine.host.ip("addr", "flush", "dev", "eth0")
            machine.host.ip("addr", "add", machine.address + "/24", "dev", "eth0")
        for machine in machines:
            machine.launch(harness.program(), "--listen", machine.address, "--join", one.address + "," + two.address, *SHARDS)
        for machine in machines:
            self.assertEqual(sorted(machine.healthy(2).values()),
                             ["tcp://10.77.0.%d:%d" % (host, port) for host in (101, 102) for port in (7101, 7105)])
            self.assertEqual(machine.command("get", "cart", "--r", "2"), "milk\n")

    def test_a_name_that_leads_only_to_loopback_is_a_warning(self):
        one, = self.machines(1)
        for addresses, options, warns in ((["127.0.1.1"], ("--listen", "db1"), True), (["127.0.1.1"], SHARDS, True),
                                          (["127.0.1.1", one.address], ("--listen", "db1"), False), ([], ("--listen", "localhost"), False)):
            self.name(one, *addresses)
            one.start(*options, *SMALL)
            one.stop()
            self.assertEqual(one.log().count("advertises db1, but listens only on the loopback address 127.0.1.1"), warns, one.log())
            self.assertEqual("loopback" in one.log(), warns)


if __name__ == "__main__":
    homes.no_network = name_server.enter()
    harness.main()
