#!/usr/bin/python3
# tier: release
# queue: patient
"""test_join.py - `cartwheeld` without a file: --listen, --join, the environment, and no home (docs/man/cartwheeld.8).

Each machine is a host of network.py, so the nodes have their default ports. Skipped with a notice where that cannot be had.
"""
import os
import pathlib
import re
import select
import shutil

import harness
import homes
import network
from commands import PROGRAM
from harness import wait_for
from homes import FOUNDS, SECONDS, TRUSTED, Machine, Machines
from sources import SOURCE

SMALL = ("--set", "cluster/partitions=8")


class Join(Machines):
    def test_the_prompt_for_the_secret(self):
        one, two = self.machines(2)
        one.start("--listen", one.address, "--secure", *FOUNDS, *SMALL)
        secret = one.command("secret", "show")
        keyboard, terminal = (self.enterContext(open(end, "r+b", 0)) for end in os.openpty())
        for typed, words in ("milk\n", "not a secret"), (one.command("secret", "new"), "that this is its secret"), (secret, "Ctrl-C ends it"):
            two.kill()
            self.assertFalse(two.file.with_name("cluster.secret").exists())
            two.launch(harness.program(), "--join", one.address, "--secure", stdin=terminal)
            two.says("The cluster's secret")
            keyboard.write(typed.encode())
            two.says(words)
        self.assertEqual(select.select([keyboard], [], [], 0)[0], [], "the terminal has echoed it")
        self.assertNotIn("cws1_", two.log())
        two.stop()
        two.start()
        two.healthy(2)

    def test_any_host_of_a_list_will_do(self):
        one, two, three = self.machines(3)
        hosts = "%s,%s" % (three.address, one.address)
        two.start("--join", hosts, until="they wait for each other")
        one.start("--listen", one.address, *FOUNDS, *SMALL)
        two.says("Ctrl-C ends it")
        two.healthy(2)
        two.stop()
        one.stop()
        two.start("--join", two.address, "--join", hosts)
        self.refused(three, 2, "is not HOST[:PORT]", "--join", hosts + ",")

    def test_regions(self):
        """A node takes the host's region unless it names one. It keeps it, also after a lost disk."""
        one, two, three = self.machines(3)
        one.start("--listen", one.address, "--set", "node/region=eu", *FOUNDS, *SMALL)
        two.start("--join", one.address, "--set", "node/region=us")
        two.healthy(2)
        three.start("--join", two.address)
        three.healthy(3)
        one.command("replicas", "us=2")
        two.stop()
        self.refused(two, 1, "region", "--check", "--set", "node/region=eu")
        two.start()
        three.stop()
        shutil.rmtree(three.file.parent)
        three.start("--join", one.address)
        three.healthy(3)
        self.assertEqual(sorted(member["region"] for member in three.status()["members"]), ["eu", "us", "us"])

    def test_a_default_node_grows_and_all_restart(self):
        one, two = self.machines(2)
        one.start(*SMALL)
        one.command("put", "cart", "milk")
        two.start("--join", one.address, until="waiting for")
        two.stop()
        self.assertFalse(two.file.exists())
        two.start("--join", one.address, until="started there with --listen")
        one.stop()
        one.file.write_text(one.file.read_text() + "limits\n    value = 2MB  # mine")
        one.start("--listen", one.address)
        one.says("anyone who reaches that address can read and write")
        self.assertIn("# mine", one.file.read_text())
        members = {"node1": "tcp://10.77.0.1:7101", "10.77.0.2-7101": "tcp://10.77.0.2:7101"}
        wait_for(lambda: two.run(PROGRAM, "replicas", "1").returncode == 0, "the second machine", SECONDS, pause=0.2)
        self.assertEqual(two.healthy(2), members)
        self.assertEqual(two.status()["value_limit"], 2 << 20)
        for first, second in (("--listen", one.address), ("--join", one.address)), ((), ("--join", "10.77.0.2:9")), ((), ()):
            one.stop()
            two.stop()
            two.start(*second)  # while its host is down
            one.start(*first)
            self.assertEqual(one.healthy(2), members)
        self.assertEqual(two.command("get", "cart"), "milk\n")

    def test_the_commands_of_the_readme(self):
        block = re.search(r"```console\n(cartwheel secret new.*?)```", pathlib.Path(SOURCE, "README.md").read_text(), re.DOTALL)[1]
        one, two, three = machines = self.machines(3)
        new, export, listen, create, join = (line.split("#")[0].split()[1:] for line in block.replace("10.0.0.1", one.address).splitlines())
        variable, secret = export[0].replace("cws1_...", one.command(*new).strip()).split("=")
        for machine in machines:
            del machine.environment[TRUSTED]
            machine.environment[variable] = secret
        one.start(*listen, *SMALL)
        one.command(*create)
        two.start(*join)
        three.start(*join)
        members = three.healthy(3)
        one.command("put", "cart", "milk")
        one.kill()
        self.assertEqual(two.command("get", "cart"), "milk\n")
        shutil.rmtree(one.file.parent)
        one.start(*listen, *SMALL)
        self.assertRegex(one.run(PROGRAM, *create).stderr, "already|cluster demo exists")
        self.assertEqual(one.healthy(3), members)
        self.assertNotIn("founding", one.log())
        one.stop()
        one.start()
        self.assertEqual((one.healthy(3), one.status()["n"]), (members, 3))

    def test_lost_disks(self):
        one, two, three = machines = self.machines(3)
        one.start("--listen", one.address, *FOUNDS[:2], *SMALL, "--set", "conflict/policy=last-write-wins")
        two.start("--join", one.address, "--listen", two.address + ":8000", "--set", "node/name=a #2")
        two.environment["CARTWHEEL_NODE"] = "tcp://127.0.0.1:8000"
        three.start("--join", "tcp://%s:8000" % two.address)
        members = one.healthy(3)
        one.command("put", "cart", "milk", "--w", "3")
        for machine, lost in (one, "cartwheel"), (two, "cartwheel/node1"), (one, "cartwheel/node1.cfg"):
            machine.kill()
            (machine.home / lost).rename(machine.home / ("lost-" + lost.replace("/", "-")))
            machine.start("--join", three.address)
            for other in machine, *machines:
                self.assertEqual(other.healthy(3), members)
            wait_for(lambda: machine.status()["keys"] == 1, "the key", SECONDS, pause=0.2)
            self.assertEqual([machine.status()[name] for name in "nrw"], [3, 2, 2])

    def test_a_folder_of_another_cluster(self):
        one, two = self.machines(2)
        one.start("--listen", one.address, *FOUNDS, *SMALL)
        two.start(*SMALL)
        two.command("put", "cart", "milk")
        two.stop()
        self.refused(two, 1, "belongs to another cluster", "--join", one.address)
        self.assertEqual(two.run(harness.program(), "--export", "keys").returncode, 0)
        shutil.rmtree(two.home / "cartwheel/node1")
        two.start("--join", one.address)
        self.assertEqual(two.healthy(2)["10.77.0.2-7101"], "tcp://10.77.0.2:7101")

    def test_several_on_one_machine_at_once(self):
        one, = self.machines(1)
        one.start("--listen", "localhost", *SMALL)
        self.refused(one, 1, "--set node/data=DIRECTORY", "--join", "localhost")
        for name in "node2", "node3":
            other = Machine(self, one.host)
            other.environment = one.environment
            other.launch(harness.program(), "--join", "localhost", "--set", "node/data=" + name)
        members = one.healthy(3)
        self.assertEqual(sorted(members.values()), ["tcp://127.0.0.1:7105", "tcp://127.0.0.1:7109", "tcp://localhost:7101"])
        other.stop()
        other.start("--set", "node/data=node3")
        self.assertEqual(one.healthy(3), members)

    def test_ipv6(self):
        one, two = self.machines(2)
        try:
            one.host.ip("addr", "add", "fd77::1/64", "dev", "eth0", "nodad")
            two.host.ip("addr", "add", "fd77::2/64", "dev", "eth0", "nodad")
        except OSError as error:
            self.skipTest("no IPv6: %s" % error)
        one.start("--listen", "fd77::1", *FOUNDS, *SMALL)
        two.start("--join", "[fd77::1]")
        self.assertEqual(two.healthy(2), {"node1": "tcp://[fd77::1]:7101", "fd77::2-7101": "tcp://[fd77::2]:7101"})

    def test_certificates(self):
        one, two = self.machines(2)
        for name, folder in ("one", "nodes"), ("two", "nodes"), ("spare", "nodes"), ("shop", "clients"):
            one.run(PROGRAM, "keygen", name)
            (one.home / folder).mkdir(exist_ok=True)
            shutil.copy(one.home / (name + ".cert"), one.home / folder)
        shutil.copy(one.home / "two.cert", one.home / "clients")
        (one.home / "cluster").write_text("certificate = shop.cert\nnode = tcp://127.0.0.1:7101\n    key = one.cert\n")
        one.environment["CARTWHEEL_CLUSTER"] = "cluster"

        def curve(name):
            paths = {"certificate": name + ".cert", "nodes": "nodes", "clients": "clients"}
            return ["--set=security/curve=yes", *("--set=security/%s=%s" % (key, one.home / path) for key, path in paths.items())]
        self.refused(one, 1, "security/certificate", "--listen", one.address, *curve("missing"))
        one.start("--listen", one.address, *FOUNDS, *SMALL, *curve("one"))
        self.refused(two, 1, "each other's certificate", "--check", "--join", one.address, *curve("shop")[:2],
                     "--set=security/nodes=%s/clients" % one.home)
        two.start("--join", one.address, *curve("two"))
        one.healthy(2)
        two.stop()
        two.start(until="only clients with a certificate")

    def test_refusals(self):
        one, = self.machines(1)
        one.host.ip("addr", "add", "192.0.2.1/32", "dev", "lo")
        for text in "", "a b", "10.77.0", "10.77.0.1:0", "10.77.0.1:70000", "http://a", "a,,b", "a" * 300:
            self.refused(one, 2, "is not HOST[:PORT]", "--join", text)
        self.refused(one, 2, "given twice", "--listen", one.address, "--listen", one.address)
        self.refused(one, 2, "cannot be combined", "--listen", one.address, "--config", "file")
        self.refused(one, 1, "no such address", "--listen", "10.77.0.9")
        self.refused(one, 1, "four ports", "--listen", one.address + ":65533")
        self.refused(one, 1, "wildcard", "--listen", "0.0.0.0")
        self.refused(one, 1, "that is this node", "--listen", one.address, "--join", one.address)
        del one.environment[TRUSTED]
        for address in one.address, "192.0.2.1":
            self.refused(one, 1, "so this node needs a secret", "--listen", address)
        one.start("--listen", "192.0.2.1", "--set", "security/trusted=yes", *FOUNDS, *SMALL)
        one.healthy(1)
        one.stop()
        self.refused(one, 1, "so this node needs a secret")
        self.assertEqual(one.run(harness.program(), "--export", "keys").returncode, 0)
        self.refused(one, 1, "belongs to node node1", "--set", "security/trusted=yes", "--set", "node/name=other")


class Environment(Machines):
    def test_sources(self):
        one, = self.machines(1)
        one.file.parent.mkdir()
        one.file.write_text("node\n    name = a\n    data = a\n    zone = file\ncluster\n    name = c\n    n = 1")
        one.environment.update(CARTWHEELD_NODE_ZONE="rack", CARTWHEELD_LIMITS_IN_FLIGHT="7", CARTWHEELD_LOG_LEVEL="info",
                               CARTWHEELD_SERVICE_HOST="of Kubernetes", CARTWHEELD_NODE_SERVICE_HOST="10.77.0.9",
                               CARTWHEELD_A_B_SERVICE_PORT_HTTP="80", CARTWHEELD_A_B_PORT="tcp://10.77.0.9:80",
                               CARTWHEELD_A_B_PORT_80_TCP_PROTO="tcp")
        done = one.run(harness.program(), "--check", "--listen", one.address, "--set", "log/level=debug")
        lines = [" ".join(line.split()) for line in done.stdout.splitlines()]
        for line in ("node/name = a # %s:2" % one.file, "node/zone = rack # CARTWHEELD_NODE_ZONE", "cluster/r = 1 # default",
                     "limits/in_flight = 7 # CARTWHEELD_LIMITS_IN_FLIGHT", "log/level = debug # --set",
                     "listen/peer = tcp://10.77.0.1:7102 # --listen"):
            self.assertIn(line, lines)
        self.assertEqual((done.returncode, "listen" in one.file.read_text()), (0, False))
        one.environment.update(CARTWHEELD_NODE_NAM="x", CARTWHEELD_STORE_CACHE="much", CARTWHEELD_JOIN="x", CARTWHEELD_LISTEN_PORT="1")
        for words in ("CARTWHEELD_NODE_NAM: node/nam: no such name; did you mean", "CARTWHEELD_STORE_CACHE: store/cache: `much`",
                      "CARTWHEELD_JOIN: join: not of the form CARTWHEELD_SECTION_NAME", "CARTWHEELD_LISTEN_PORT: "):
            self.refused(one, 1, words, "--config", one.file)

    def test_no_home(self):
        one, = self.machines(1)
        one.environment = {}
        self.refused(one, 2, "--set node/data=DIRECTORY")
        one.start("--set", "node/data=volume", "--set", "node/name=mine", *SMALL)
        one.command("put", "cart", "milk")
        self.assertEqual((one.home / "volume").stat().st_mode & 0o007, 0)
        one.stop()
        (one.home / "volume").rename(one.home / "moved")
        one.environment = {"HOME": "/dev/null", "CARTWHEELD_NODE_DATA": str(one.home / "moved")}
        one.start()
        self.assertEqual((one.command("get", "cart"), one.status()["node"]), ("milk\n", "mine"))


if __name__ == "__main__":
    homes.no_network = network.enter()
    harness.main()
