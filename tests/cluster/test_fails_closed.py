#!/usr/bin/python3
"""test_fails_closed.py - a node that was told to be secure, or has been, never serves without credentials (docs/operate/security.md).

`Starts` starts one node for each row of STARTS, and tries to read a key without credentials.
"""
import os
import shutil
import subprocess
import unittest
from pathlib import Path
from typing import NamedTuple

import certificates
import harness
import releases
from commands import DONE, REFUSED, Ran, environment
from harness import wait_for
from secure import SECONDS, Secure, new_secret

OLD, NEW, OTHER = new_secret(), new_secret(), new_secret()
SECURE, OPEN = "only with credentials", "to anyone"
NEVER, ENDED, MISSING, NO_SECRET = "is never served openly", "for good", "does not exist", "not a secret"
NAMED = {"security/secret": "mount/secret"}
CURVE = {"security/curve": "yes", "security/certificate": "node1.cert"}


class Start(NamedTuple):
    folder: str  # a copy from Starts.setUpClass
    outcome: str  # how the node serves, or words of its refusal
    files: dict = {}  # by path from the configuration: a text, a function of the path, or None to delete it
    settings: dict = {}
    variables: dict = {}
    arguments: tuple = ()
    salvages: bool = False
    warning: str = ""  # words in the log of a node that serves


def lines(*texts):
    return {"cluster.secret": "\n".join(texts)}


def shared(path):
    path.write_text(NEW)
    path.chmod(0o644)


def dangling(path):
    path.symlink_to("mount/secret")


def damaged(path):
    with open(path, "r+b") as file:
        file.seek(-300, os.SEEK_END)
        file.write(b"x" * 200)


LOST = {"data/members.db": damaged}
STARTS = [
    # It is not told to be secure.
    Start("open", OPEN),
    Start("open", OPEN, settings={"security/secret": "cluster.secret"}, variables={"CARTWHEEL_SECRET": ""}),
    Start("open", OPEN, lines("open", NEW)),
    Start("certified", OPEN, settings={"security/curve": "no"}, warning="was served with certificates, and now anyone"),
    # The default file tells it.
    Start("open", SECURE, lines(NEW)),
    *(Start("open", NO_SECRET, lines(text)) for text in ("", "open", NEW[:-1], NEW + "\nopen")),
    Start("open", "others may read", {"cluster.secret": shared}),
    Start("open", "No such file", {"cluster.secret": dangling}),
    Start("open", "Is a directory", {"cluster.secret": Path.mkdir}),
    # A named file tells it.
    Start("open", SECURE, {"named": NEW}, {"security/secret": "named"}),
    Start("open", MISSING, settings=NAMED),
    Start("open", MISSING, lines(NEW), NAMED),
    Start("certified", SECURE, settings=NAMED | CURVE, warning=MISSING),
    Start("secure", MISSING, settings=NAMED | CURVE),
    Start("open", MISSING, variables={"CARTWHEELD_SECURITY_SECRET": "/dev/null/cluster.secret"}),
    Start("open", MISSING, arguments=("--set", "security/secret=clutser.secret")),
    Start("open", "is a secret or a token", settings={"security/secret": NEW}),
    # The environment or --secure tells it.
    Start("open", SECURE, settings=NAMED, variables={"CARTWHEEL_SECRET": NEW}),
    Start("open", NO_SECRET, variables={"CARTWHEEL_SECRET": NEW[1:]}),
    Start("open", SECURE, settings={"security/secret": "named"}, arguments=("--secure",)),
    # It is told to use certificates, or has used them.
    Start("certified", SECURE, settings=CURVE),
    Start("open", "security/certificate", settings=CURVE | {"security/certificate": "absent.cert"}),
    Start("certified", "--set security/curve=yes and the same certificates, or with --set security/curve=no"),
    Start("certified", OPEN, arguments=("--set", "security/curve=no")),
    Start("certified", "was served with certificates", lines("open", NEW)),
    # It has been secure.
    Start("secure", NEVER),
    Start("secure", NEVER, settings={"security/curve": "no"}),
    Start("secure", NEVER, settings={"store/engine": "memory"}),
    Start("secure", NEVER, lines("open", OTHER)),
    Start("secure", NEVER, {"data/secured": None}),
    Start("secure", SECURE, lines(OLD) | {"data/secured": "damaged"}),
    *(Start(folder, NEVER, LOST, salvages=True) for folder in ("secure", "backup")),
    *(Start("secure", NEVER, LOST | {"data/secured": text}, salvages=True) for text in ("", "damaged")),
    Start("secure", NEVER, {"data/slots.db": damaged, "data/secured": None}, salvages=True),
    Start("secure", "needs its cluster's secret", LOST, arguments=("--secure",), salvages=True),
    Start("secure", SECURE, LOST | lines("open", OLD), salvages=True),
    # A change has ended its old secret.
    Start("changed", SECURE, lines(OLD, NEW)),
    Start("changed", SECURE, lines(OTHER)),
    *(Start("changed", ENDED, lines(*texts)) for texts in ([OLD], [NEW, OLD], [OLD, OTHER])),
    Start("changed", ENDED, lines(OLD) | {"data/secured": None}),
    Start("changed", ENDED, lines(OLD) | LOST, salvages=True),
]


def replace_folder(node, copy):
    shutil.rmtree(node.data)
    shutil.copytree(copy, node.data)


def read_openly(node, timeout=300):
    return Ran("--node", node.client_endpoint, "--timeout", str(timeout), "get", "card", env=environment(CARTWHEEL_SECRET="open"))


class Starts(harness.Case):
    options = None

    @classmethod
    def setUpClass(cls):
        cluster = cls.cluster = cls.enterClassContext(Secure(1, durability="batch"))
        node, cls.home = cluster[0], Path(cluster[0].folder)
        cls.settings = dict(node.settings)
        certificates.set_up(cls.home)

        def keep(name):
            node.stop()
            shutil.copytree(node.data, cls.home / "copies" / name)
        cluster.up()
        cluster.must("put", "card", "4111")
        keep("open")
        node.settings |= CURVE
        node.launch()
        wait_for(lambda: cls.read_rightly(Start("", "", settings=CURVE)), "the node", SECONDS, pause=0.1)
        keep("certified")
        node.settings = dict(cls.settings)
        cluster.give(OLD)
        cluster.up()
        cluster.must("backup", str(cls.home / "copies/backup"))
        keep("secure")
        cluster.give(OLD, NEW)
        cluster.up()
        cluster.must("secret", "finish")
        keep("changed")

    @classmethod
    def read_rightly(cls, start):
        certified = "security/certificate" in start.settings
        keys = ("--certificate", cls.home / "shop.cert", "--server-key", cls.home / "node1.cert") if certified else ()
        file = cls.home / ({} if certified else start.settings).get("security/secret", "cluster.secret")
        return Ran("--node", cls.cluster[0].client_endpoint, "--timeout", "2000", *keys, "get", "card",
                   env=environment(CARTWHEELD_SECURITY_SECRET=str(file), **start.variables)).out == b"4111\n"

    def daemon(self, start, *words):
        return subprocess.run([harness.program(), "--config", self.cluster[0].config, *start.arguments, *words], capture_output=True,
                              text=True, timeout=SECONDS, env=environment(**start.variables))

    def prepare(self, node, start):
        if node.alive():
            node.kill()
        replace_folder(node, self.home / "copies" / start.folder)
        subprocess.run(["rm", "-rf", "cluster.secret", "named", node.log], cwd=self.home, check=True)
        for name, content in start.files.items():
            path = self.home / name
            if isinstance(content, str):
                path.touch(0o600)
                path.write_text(content)
            else:
                (content or Path.unlink)(path)
        node.settings, node.arguments, node.environment = self.settings | start.settings, start.arguments, start.variables
        node.write_config()
        if start.salvages:
            self.assertIn("the directory is salvaged", self.daemon(start, "--salvage").stderr)

    def test_each_start(self):
        node = self.cluster[0]
        for start in STARTS:
            with self.subTest(start=start):
                self.prepare(node, start)
                serves, checked = start.outcome in (SECURE, OPEN), self.daemon(start, "--check")
                if "--secure" not in start.arguments:
                    self.assertEqual(checked.returncode == 0, serves, checked)
                reader = harness.Client(node.client_endpoint)
                self.addCleanup(reader.close)
                reader.send({"op": "get", "key": b"card"})
                node.launch()
                if not serves:
                    self.assertEqual(node.wait_end(), 1)
                    self.assertIn(start.outcome, node.errors())
                    self.assertFalse(reader.socket.poll(0))
                elif start.outcome == OPEN:
                    wait_for(lambda: read_openly(node).out == b"4111\n", "an open read", SECONDS, pause=0.1)
                else:
                    wait_for(lambda: self.read_rightly(start), "a read with credentials", SECONDS, pause=0.1)
                    self.assertEqual((read_openly(node).status, reader.socket.poll(0)), (REFUSED, 0))
                reader.close()
                self.assertIn(start.warning, node.errors())
                self.assertNotRegex(node.errors() + checked.stdout, r"cws1_\w")

    def test_a_salvage_leaves_an_open_folder_open(self):
        node = self.cluster[0]
        for start in (Start("open", MISSING, LOST, arguments=("--set", "security/secret=absent")),
                      Start("open", NO_SECRET, LOST, variables={"CARTWHEEL_SECRET": NEW[1:]}),
                      Start("open", "the directory is salvaged", variables={"CARTWHEEL_SECRET": NEW})):
            with self.subTest(start=start):
                self.prepare(node, start)
                self.assertIn(start.outcome, self.daemon(start, "--salvage").stderr)
                self.assertFalse(Path(node.data, "secured").exists())
                self.assertEqual(self.daemon(Start("", ""), "--check").returncode, 0)

    def test_sighup_brings_no_ended_secret_back(self):
        node = self.cluster[0]
        self.prepare(node, Start("changed", SECURE))
        self.cluster.give(NEW)
        self.cluster.up()
        self.cluster.give(NEW, OLD)
        self.assertIn(ENDED, node.errors())

    @unittest.skipUnless(releases.LAST, "the last release is not built: make last-release")
    def test_the_last_release_opens_the_folder(self):
        node = self.cluster[0]
        self.prepare(node, Start("changed", SECURE, lines(NEW)))
        node.program = releases.LAST
        self.addCleanup(setattr, node, "program", None)
        node.launch()
        wait_for(lambda: self.read_rightly(Start("", "")), "a read with credentials", SECONDS, pause=0.1)


class OlderCopy(harness.Case):
    options = None

    def test_it_stops_serving_openly_when_it_meets_a_member(self):
        cluster = self.enterContext(Secure(2, r=1))
        member, node = cluster.nodes
        copy = Path(node.folder, "copy")
        cluster.up()
        cluster.must("put", "card", "4111")
        cluster.must("backup", str(copy), node=1)
        cluster.give("open", NEW)
        cluster.must("secret", "finish", "--force")
        for alone in False, True:
            node.stop()
            if alone:
                member.stop()
            replace_folder(node, copy)
            before = node.errors().count("had gone back")
            node.launch()
            if alone:
                wait_for(lambda: read_openly(node).status == DONE, "the older copy", SECONDS, pause=0.2)
                member.launch()
            wait_for(lambda: node.errors().count("had gone back") > before or self.assertTrue(alone or read_openly(node).status != DONE),
                     "the notice", SECONDS)
            cluster.up()
            self.assertEqual((read_openly(node).status, cluster.must("get", "card", node=1)), (REFUSED, "4111"))


if __name__ == "__main__":
    harness.main()
