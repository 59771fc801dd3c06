"""installed.py - machines with the Debian package, and the pages whose prompts name them."""
import glob
import os
import re
import subprocess
import tempfile
import unittest
from pathlib import Path

import harness
import machine
import network
from harness import wait_for
from pages import pattern
from releases import BUILD
from sources import SOURCE

INSTALL = "dpkg --force-unsafe-io --install "
SECONDS = 150


def boot(*names):
    """For setUpModule. Returns the machines by name; the i-th has the address 10.77.0.i, from 1."""
    lacking = machine.lacking() or network.enter()
    if lacking:
        raise unittest.SkipTest(lacking)
    wires, machines = network.Network(len(names)), {}
    unittest.addModuleCleanup(wires.close)
    with tempfile.TemporaryDirectory(prefix="cartwheel-package-") as folder:
        subprocess.run(["bash", os.path.join(SOURCE, "tools/package"), BUILD, folder], stdout=subprocess.DEVNULL, check=True,
                       env={**os.environ, "DPKG_DEB_COMPRESSOR_TYPE": "none"}, timeout=600)
        for name, host in zip(names, wires.hosts):
            one = machines[name] = machine.Machine(*glob.glob(folder + "/cartwheel_*.deb"), name, host)
            unittest.addModuleCleanup(one.close)
            done = one.run(INSTALL + "/root/package.deb")
            assert done.returncode == 0, done.stdout
    return machines


def read(name):
    return Path(SOURCE, "docs/operate", name).read_text().replace("10.0.0.", "10.77.0.")


def production():
    """Returns the numbered steps of production.md, without the variants that follow them."""
    return read("production.md").split("\n## Settings that are fixed\n")[0]


def sections(page):
    """Returns the page's blocks of commands, by the title of their section."""
    return {text.split("\n")[0]: re.findall(r"(?ms)^```console\n.*?^```$", text) for text in page.split("\n## ")[1:]}


class Operator(harness.Case):
    """Works on `self.machine`."""
    options = None
    secret, tokens = None, ()

    def sh(self, script):
        done = self.machine.run(script)
        self.assertEqual(done.returncode, 0, done.returncode and "%s\n%s%s" % (script, done.stdout, self.journal()))
        return done.stdout.strip()

    def journal(self):
        return self.machine.run("journalctl --sync; journalctl --no-hostname -n 30 -u 'cartwheel*'").stdout

    def follow(self, text, machines):
        """Runs the commands, and pastes the secrets and tokens that they print. One machine is both app and ops."""
        for names, command, printed in re.findall(r"^([a-z0-9,]+)# (.*)\n((?![a-z0-9,]+#|```).*)?", text, re.M):
            for name in dict.fromkeys(names.replace("app", "ops").split(",")):
                self.machine = machines[name]
                said = self.sh(re.sub(r"cw([su])1_\.\.\.", lambda found: self.secret if found[1] == "s" else self.tokens.pop(0), command))
                self.assertRegex(said, "(?m)^" + pattern(printed))
                if printed.startswith("cws"):
                    self.secret = re.search(r"(?m)^cws1_\S+", said)[0]
                if printed.startswith("cwu"):
                    self.tokens = re.findall(r"(?m)^cwu1_\S+", said)


class ShopOperator(Operator):
    """Works on `self.machines`, by their names. They run the shop of production.md."""

    def on(self, name, script):
        self.machine = self.machines[name]
        return self.sh(script)

    def wait(self, name, script, what, fits=lambda said: True):
        """Waits until the script succeeds, and its output fits. A failure shows the last output."""
        self.machine, last = self.machines[name], None

        def succeeds():
            nonlocal last
            last = self.machine.run(script)
            return last.returncode == 0 and fits(last.stdout)
        try:
            wait_for(succeeds, what, SECONDS, pause=0.5)
        except AssertionError as error:
            self.fail("%s\n%s%s" % (error, last.stdout[:3000], self.journal()))

    def wait_page(self, path, what, fits):
        self.wait("ops", r"exec 3<>/dev/tcp/127.0.0.1/7180; printf 'GET %s HTTP/1.0\r\nHost: localhost\r\n\r\n' >&3; cat <&3" % path, what, fits)

    def catch_up(self):
        """Waits until the backup has all writes so far. Returns a time after that round."""
        now = float(self.on("ops", "date +%s.%N"))
        self.wait("ops", "grep ^cartwheel_backup_complete /var/lib/cartwheel-backup/shop.prom", "a whole round of the backup",
                  lambda said: float(said.split()[-1]) > now + 1)
        return self.on("ops", "date -u -d '1 second' +%FT%T.%3NZ")
