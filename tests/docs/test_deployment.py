#!/usr/bin/python3
# tier: release
# queue: patient
"""test_deployment.py - "Using configuration files" of docs/operate/production.md, on three machines with networks of their own.

The machines boot the Debian package under real systemd. They have no SSH server, so `scp` is a stand-in that leaves the files in an
outbox, and the test carries them to the other machine. Every other command runs as the page has it.
"""
import re
import shutil

import harness
import installed

NAMES = "db1", "db2", "db3"
MACHINES = {}
SCP = r"""#!/bin/bash
[ "$1" = -p ] && [[ ${!#} =~ ^root@([a-z0-9]+):(/.*/)$ ]] || exit 2
folder=/root/outbox/${BASH_REMATCH[1]}${BASH_REMATCH[2]}
mkdir -p "$folder" && cp -p "${@:2:$#-2}" "$folder"
"""


def setUpModule():
    MACHINES.update(installed.boot(*NAMES))
    for name, machine in MACHINES.items():
        # As on Debian, a machine's own name leads to a loopback address.
        hosts = "".join("%s %s\n" % ("127.0.1.1" if other == name else one.host.address, other) for other, one in MACHINES.items())
        (machine.root / "etc/hosts").write_text("127.0.0.1 localhost\n" + hosts)
        (machine.root / "usr/bin/scp").write_text(SCP)
        assert machine.run("chmod +x /usr/bin/scp; ln -s $(ls /usr/bin/[gm]awk | head -n 1) /usr/bin/awk").returncode == 0


class Deployment(installed.ShopOperator):
    machines = MACHINES

    def setUp(self):
        self.addCleanup(self.clear)
        self.blocks = installed.sections(installed.read("production.md"))["Using configuration files"]

    def clear(self):
        for name in NAMES:
            self.on(name, "systemctl disable --now cartwheel@%s; [ ! -d ~/shop ] || cartwheel-cluster stop ~/shop; "
                          "rm -rf ~/shop ~/outbox /var/lib/cartwheel/* /etc/cartwheel/*" % name)

    def steps(self, block):
        for step in re.findall(r"(?m)^[a-z0-9,]+# .*\n(?:(?![a-z0-9,]+#|```).*\n)?", block):
            self.follow(step + "```", MACHINES)
            outbox = MACHINES["db1"].root / "root/outbox"
            for file in (path for path in outbox.rglob("*") if path.is_file()):
                name, *rest = file.relative_to(outbox).parts
                shutil.move(file, MACHINES[name].root.joinpath(*rest))

    def test_with_systemd(self):
        add_user = installed.sections(installed.production())["The application"][0]
        for block in *self.blocks[:2], add_user:
            self.steps(block)
        self.on("db2", "CARTWHEEL_TOKEN=%s cartwheel put cart milk" % self.tokens[0])
        self.assertEqual(self.on("db3", "cartwheel get cart"), "milk")
        self.on("db3", "! CARTWHEEL_SECRET=open cartwheel --node db1 --timeout 1000 get cart")
        for name in NAMES:
            self.assertNotRegex(self.on(name, "journalctl --sync; journalctl -u cartwheel@" + name), "level=error|another cluster")

        # The first seed loses its disk while the others are down. It founds no second cluster.
        for name in NAMES:
            self.on(name, "systemctl stop cartwheel@" + name)
        self.on("db1", "rm -r /var/lib/cartwheel/db1; systemctl start cartwheel@db1")
        self.wait("db1", "journalctl -u cartwheel@db1 -n 5 | grep 'founds no cluster'", "the wait for the seeds")
        for name in NAMES[1:]:
            self.on(name, "systemctl start cartwheel@" + name)
        self.wait("db1", "cartwheel status | grep '^healthy.*3 of 3'", "the old cluster")
        self.assertEqual(self.on("db1", "cartwheel get cart"), "milk")

    def test_a_forgotten_secret_stops_the_node(self):
        self.steps(self.blocks[0])
        self.on("db1", "cp ~/shop/db1.cfg /etc/cartwheel; ! systemctl start cartwheel@db1")
        self.wait("db1", "journalctl -u cartwheel@db1 | grep 'cluster.secret does not exist'", "the reason")
        said = self.on("db1", "systemctl reset-failed; rm ~/shop/cluster.secret; ! cartwheel-cluster start --no-wait ~/shop db1")
        self.assertRegex(said, "(?s)db1 has ended.*cluster.secret does not exist")

    def without_systemd(self, block, names, hosts):
        for name in NAMES[1:]:
            shutil.copytree(MACHINES["db1"].root / "root/shop", MACHINES[name].root / "root/shop")
        self.steps(block.replace("$ ", "# "))
        self.wait("db1", "cartwheel-cluster status ~/shop | grep '^healthy.*3 of 3'", "the cluster")
        self.wait("db2", "cartwheel-cluster status ~/shop", "all nodes to be ready")
        self.assertRegex(self.on("db2", "cartwheel-cluster status ~/shop"),
                         r"\A{0} runs on another machine, at tcp://{3}:7101\n{1} runs, process .*\n{2} runs on another".format(*names, *hosts))
        self.on("db2", "CARTWHEEL_SECRET=$(cat ~/shop/cluster.secret) cartwheel put cart milk")
        self.on("db3", "cartwheel-cluster stop ~/shop")
        self.assertIn("%s is on another machine, and does not answer" % names[2], self.on("db1", "! cartwheel-cluster status ~/shop"))
        self.assertRegex(self.on("db3", "! cartwheel-cluster status ~/shop"), "%s runs on another.*\n%s does not run\n" % names[1:])

    def test_without_systemd(self):
        self.steps(self.blocks[0])
        self.without_systemd(self.blocks[2], NAMES, NAMES)

    def test_addresses_in_place_of_names(self):
        addresses = [MACHINES[name].host.address for name in NAMES]
        self.on("db1", "cartwheel-cluster init ~/shop " + " ".join(addresses))
        self.assertIn("cluster.secret does not exist", self.on("db1", "cp ~/shop/node1.cfg /etc/cartwheel; ! cartwheeld --config /etc/cartwheel/node1.cfg"))
        self.without_systemd(self.blocks[2].replace("shop db", "shop node"), ("node1", "node2", "node3"), addresses)


if __name__ == "__main__":
    harness.main()
