#!/usr/bin/python3
# tier: release-only
# queue: patient
"""test_install.py - the clients for Python and Node.js are installed as client/*/README.md say, into empty folders, and then speak to a
node. The sources that they come from stay as they were.

The packages that they need are Debian's for Python, and come from npm's registry for Node.js.
"""
import os
import shutil
import subprocess
import sys
import tempfile

import callers
import harness

SECONDS = 600
PYTHON = """\
import sys
import cartwheel
with cartwheel.Client(sys.argv[1], timeout=20) as client:
    client.set("python", "milk")
    print(client.get("python").value.decode(), cartwheel.__version__)
"""
NODE = """\
import { Client, version } from "cartwheel";
const client = new Client(process.argv[1], { timeout: 20000 });
await client.set("node", "milk");
console.log(`${(await client.get("node")).value} ${version}`);
client.close();
"""


class Install(harness.Case):
    def setUp(self):
        super().setUp()
        if not os.path.exists(os.path.join(callers.SOURCE, ".git")):
            self.skipTest("these sources are an archive, and nothing to clone")
        self.folder = tempfile.mkdtemp(prefix="cartwheel-")
        self.addCleanup(shutil.rmtree, self.folder)
        self.clone = os.path.join(self.folder, "clone")
        self.run_all(self.folder, "git", "-c", "safe.directory=*", "clone", "--quiet", callers.SOURCE, self.clone)
        self.version = self.run_all(self.folder, harness.program(), "--version").split()[-1]

    def run_all(self, folder, *command):
        done = subprocess.run(command, cwd=folder, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True, timeout=SECONDS)
        self.assertEqual(done.returncode, 0, "%s\n%s%s" % (" ".join(command), done.stdout, done.stderr))
        return done.stdout

    def empty(self):
        return tempfile.mkdtemp(dir=self.folder)

    def speaks(self, folder, *command):
        self.assertEqual(self.run_all(folder, *command, self.node.client_endpoint), "milk %s\n" % self.version)

    def untouched(self):
        self.assertEqual(self.run_all(self.clone, "git", "status", "--porcelain"), "")

    def test_python(self):
        made = self.empty()
        self.run_all(self.clone, "env", "PYTHON3=" + sys.executable, "bash", "client/packages", made)
        names = sorted(os.listdir(made))
        self.assertEqual(names, ["cartwheel-%s%s" % (self.version, end) for end in ("-py3-none-any.whl", ".tar.gz", ".tgz")])
        folder = self.empty()
        self.run_all(folder, sys.executable, "-m", "venv", "--system-site-packages", "env")
        for what in ("git+file://%s#subdirectory=client/python" % self.clone, os.path.join(made, names[1])):
            self.run_all(folder, "env/bin/pip", "install", "--force-reinstall", "--no-deps", what)
            self.speaks(folder, "env/bin/python", "-c", PYTHON)
        self.untouched()

    def test_node(self):
        if not callers.has_node():
            self.skipTest("there is no Node.js 26")
        for what in ("git+file://" + self.clone, os.path.join(self.clone, "client/node")):
            folder = self.empty()
            with open(os.path.join(folder, "package.json"), "w", encoding="utf-8") as file:
                file.write("{}")  # npm would take the nearest one above, which may be that of these sources
            self.run_all(folder, "npm", "install", "--no-audit", "--no-fund", what)
            self.speaks(folder, "node", "--input-type=module", "-e", NODE)
        self.untouched()


if __name__ == "__main__":
    harness.main()
