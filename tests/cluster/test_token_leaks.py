#!/usr/bin/python3
"""test_token_leaks.py - no tool or client prints a misplaced token or secret, and each warns of a token that all users may read.

No node runs, because each program must notice before it connects.
"""
import base64
import os
import subprocess
import sys
import tempfile
from pathlib import Path

import msgpack

import callers
import harness
from commands import Ran, environment
from secure import new_secret
from sources import SOURCE

PYTHON = """
import sys, traceback, os, cartwheel
text = sys.argv[1]
for endpoints, options in ([text], {}), (["tcp://%s:1" % text], {}), ([], {"certificate": text, "server_keys": [text]}), ([], {}):
    try:
        cartwheel.Client(*endpoints, **options)
    except ValueError:
        traceback.print_exc(0)
"""
NODE = """
import { Client } from "./index.js";
const text = process.argv[1];
for (const given of [[text], [`tcp://${text}:1`], [undefined, { certificate: text, serverKeys: [text] }], []]) {
  try { new Client(...given); } catch (error) { console.error(error); }
}
"""
WARNING = "cluster: all users may read the token in this file"


class Leaks(harness.Case):
    options = None

    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.endpoint = harness.free_endpoints(1)[0]
        fields = {"server": os.urandom(32), "secret": os.urandom(32), "nodes": [self.endpoint]}
        self.token = "cwu1_" + base64.urlsafe_b64encode(msgpack.packb(fields)).decode().rstrip("=")

    def said(self, *words, cwd=None, **variables):
        ran = subprocess.run(words, capture_output=True, text=True, timeout=60, cwd=cwd or self.folder, stdin=subprocess.DEVNULL,
                             env=environment(**{"HOME": str(self.folder), "CARTWHEEL_NODE": "", **variables}))
        return ran.returncode, ran.stdout + ran.stderr

    def python(self, program, *words, **variables):
        return self.said(sys.executable, "-c", program, *words, PYTHONPATH=SOURCE + "/client/python", **variables)[1]

    def javascript(self, program, *words, **variables):
        return self.said("node", "--input-type=module", "-e", program, *words, cwd=callers.NODE_CLIENT, **variables)[1]

    def test_the_programs(self):
        daemon = harness.program()
        command, near = str(Path(daemon).with_name("cartwheel")), ("--node", self.endpoint)
        config, cluster = self.folder / "node.cfg", self.folder / "cluster"
        for text in self.token, new_secret():
            config.write_text("%s\nsecurity\n    secret = %s\n    %s\n" % (text, text, text))
            cluster.write_text("certificate = %s\n" % text)
            for words, variables in [
                *(((command, *words), {}) for words in (
                    (text,), ("ping", "--json", "--node", text), ("ring", "--node", "tcp://%s:1" % text), ("ring", *near, text),
                    ("ring", "--certificate", text), ("ring", "--server-key", text), ("ring", "--timeout", text), ("import", *near, text),
                    ("http", *near, "--token", text), ("web", *near, "--token", text), ("redis", *near, "--password", text),
                    ("redis", *near, "--listen", text), ("http", *near, "--tls-certificate", text, "--tls-key", text))),
                *(((command, "ping"), {name: text}) for name in ("CARTWHEEL_NODE", "CARTWHEEL_CLUSTER")),
                ((command, "ping", *near), {"CARTWHEEL_TOKEN": text[:-1] + "!"}),
                ((command, "ping", *near), {"CARTWHEEL_SECRET": text + "!"}),
                ((command, "ping"), {"CARTWHEEL_CLUSTER": str(cluster)}),
                *(((daemon, *words), {}) for words in (
                    ("--secure", text), ("--secret=" + text,), ("--config", text), ("--verify", text), ("--join", text),
                    ("--set", "security/secret=" + text), ("--check", "--config", config))),
                ((daemon, "--check", "--verbose"), {"CARTWHEELD_SECURITY_SECRET": text}),
                ((daemon, "--check"), {"CARTWHEELD_SECRET": text}),
                (("bash", SOURCE + "/tools/cluster", "status", text), {"CARTWHEELD": daemon}),
            ]:
                with self.subTest(words=words[1:], variables=variables):
                    status, said = self.said(*words, **variables)
                    self.assertTrue(status != 0 and said, said)
                    self.assertNotIn(text[5:13], said)

    def test_the_clients(self):
        for text in self.token, new_secret():
            for run, program in (self.python, PYTHON), *[(self.javascript, NODE)] * callers.has_node():
                said = run(program, text, CARTWHEEL_CLUSTER=text)
                self.assertEqual(said.count("it has a token or a secret"), 4, said)
                self.assertNotIn(text[5:13], said)

    def test_a_token_that_all_users_may_read(self):
        file = self.folder / "cluster"
        named = {"CARTWHEEL_CLUSTER": str(file)}
        for line, mode, count in ("token = " + self.token, 0o644, 1), ("token = " + self.token, 0o640, 0), ("node = " + self.endpoint, 0o644, 0):
            file.write_text(line + "\n")
            file.chmod(mode)
            said = [Ran("secret", "new", env=environment(**named)).err,
                    self.python("import cartwheel\nfor _ in 1, 2: cartwheel.Client().close()", **named)]
            if callers.has_node():
                said.append(self.javascript('import { Client } from "./index.js"; for (const _ of [1, 2]) await new Client().close();', **named))
            self.assertEqual([one.count(WARNING) for one in said], [count] * len(said), said)


if __name__ == "__main__":
    harness.main()
