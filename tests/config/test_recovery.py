#!/usr/bin/python3
# tier: release-only
# queue: patient
"""test_recovery.py - the steps of recovery.md, as the page prints them, on the machines of production.md under real systemd.

The cluster keeps one copy of each key, so that each lost or damaged folder needs the operator.
"""
import re

import harness
import installed

MACHINES = {}
CARTWHEEL = "cartwheel --timeout 20000 "
DATA = "/var/lib/cartwheel/node"
KEYS = 600


def setUpModule():
    MACHINES.update(installed.boot("db1", "db2", "db3", "ops"))


class Recovery(installed.ShopOperator):
    machines = MACHINES

    def steps(self, section):
        """The blocks below a heading of any size."""
        return installed.sections(re.sub(r"(?m)^#(?=## )", "", installed.read("recovery.md")))[section]

    def do(self, *blocks):
        self.follow("\n".join(blocks), MACHINES)

    def count_keys(self):
        return len(self.on("db1", CARTWHEEL + "keys").split())

    def wait_until_healthy(self):
        self.wait("db1", "cartwheel status", "a healthy cluster", re.compile("healthy.*3 of 3").match)

    def wait_for_log(self, words):
        self.wait("db2", "journalctl -u cartwheel --since @%s" % self.began, "the advice in the log", lambda said: words in said)

    def stop_db2(self, then):
        self.on("db2", "systemctl stop cartwheel; " + then)
        self.began = self.on("db2", "date +%s.%N")
        self.on("db2", "systemctl start --no-block cartwheel")

    def refused(self, options):
        """The bare command, as a log line names it, touches nothing. Returns what it advises."""
        done = MACHINES["db2"].run("HOME=/root timeout 60 cartwheeld " + options)
        self.assertEqual(done.returncode, 2, done.stdout)
        self.on("db2", "test ! -e /root/.local")
        return done.stdout

    def fill_gaps(self):
        self.wait_until_healthy()
        self.assertLess(self.count_keys(), KEYS)
        self.do(*(block.replace("--at end", "--at " + self.moment) for block in self.steps("Filling gaps from the backup")))
        self.assertEqual(self.count_keys(), KEYS)

    def test_the_page(self):
        self.do(re.sub(r"(?m)^ops# .*prometheus.*\n", "", installed.production()))
        self.on("db1", "cartwheel replicas 1")
        self.on("db1", """printf '{"key": "order%%s", "value": "paid"}\\n' $(seq %d) | %s import - --json-lines""" % (KEYS, CARTWHEEL))
        self.moment = self.catch_up()
        self.catch_up()
        self.do(*self.steps("Filling gaps from the backup"))
        options = self.on("db2", "cat /etc/cartwheel/node.env")

        restart, remove = self.steps("Accepting the loss")
        for block in restart, remove:
            self.stop_db2("rm -r " + DATA)
            self.wait_for_log("--lose-data")
            self.assertIn("add --lose-data to OPTIONS in /etc/cartwheel/node.env", self.refused("--lose-data"))
            self.do(block)
            self.assertEqual(self.on("db2", "cat /etc/cartwheel/node.env"), options)
            self.fill_gaps()

        self.stop_db2("cd %s; page=$(($(grep -abo paid data.db | tail -n 1 | cut -d: -f1) / 4096)); "
                      "dd if=/dev/zero of=data.db conv=notrunc bs=4096 count=1 seek=$page" % DATA)
        self.wait_for_log("cartwheeld --salvage")
        [salvage] = self.steps("Data corruption")
        self.assertIn(re.search("`(.*)`", self.refused("--salvage"))[1], salvage)
        self.assertIn("--set node/data=" + DATA, self.refused("--export /root/all.export"))
        self.do(salvage)
        self.fill_gaps()

        [export] = self.steps("Exporting quarantined data")
        done = MACHINES["db2"].run(re.search("db2# (.*)", export)[1])
        self.assertEqual(done.returncode, 3, done.stdout)  # The folder is damaged.
        self.assertIn("warning: db2 has 1 quarantined directory", self.on("db1", "cartwheel status"))
        self.do(*self.steps("Quarantined data"))
        self.assertEqual(self.count_keys(), KEYS)


if __name__ == "__main__":
    harness.main()
