#!/usr/bin/python3
# tier: release
# queue: patient
"""test_guides.py - README.md, those of examples/, config/ and its clusters, and the operator's pages in docs/, from top to bottom, as a
reader would type them, in one shell.

Blocks marked `sh` are run; a block marked `text` behind one has lines that its output must have, in order, with `...` for
whatever stands there. Only the address differs: one of this process alone. Building is left to whoever runs the test.
"""
import glob
import os
import re
import shutil
import subprocess
import tempfile
import unittest
import unittest.mock

import harness
from pages import blocks, pattern
from real_redis import REDIS
from sources import SOURCE
from terminal import Terminal

SECONDS = 300
CURVE_FILES = """export PATH=$PWD/build:$PATH
mkdir ~/shop && cp config/three/*.cfg ~/shop
cd ~/shop
"""
CURVE_START = r"""for node in node1 node2 node3; do
    printf '\nsecurity\n    curve = yes\n    certificate = %s.cert\n' $node >>$node.cfg
done
export CLUSTER_CERTIFICATE=~/shop/chief.cert
cartwheel-cluster start ~/shop
"""
CURVE_RELOAD = """cartwheel keygen reports && cp reports.cert clients/
for node in node1 node2 node3; do
    read pid since <run/$node.pid
    kill -HUP $pid
done
until cartwheel --server-key node1.cert --certificate reports.cert get cart; do sleep 1; done
"""
MOVE_DRILL = "tests/docs/redis-move-drill.md"


class Reader(unittest.TestCase):
    """Somebody with a home of his own, and a clone in it."""

    def setUp(self):
        self.folder = tempfile.mkdtemp(prefix="cartwheel-")
        self.addCleanup(shutil.rmtree, self.folder)
        self.clone = os.path.join(self.folder, "clone")
        self.make_clone()
        for path in (glob.glob(os.path.join(self.clone, "config/**/node*.cfg"), recursive=True) +
                     glob.glob(os.path.join(self.clone, "examples/*.py"))):
            with open(path, encoding="utf-8") as file:
                text = self.moved(file.read())
            with open(path, "w", encoding="utf-8") as file:
                file.write(text)

    def moved(self, text):
        return text.replace("127.0.0.1", harness.address())

    def environment(self):
        return {**os.environ, "HOME": self.folder, "XDG_DATA_HOME": self.folder, "PYTHONDONTWRITEBYTECODE": "1",
                "CARTWHEEL_NODE": self.moved("tcp://127.0.0.1:7101")}

    def type_in(self, page):
        """For a page whose programs print from the background: types each step at a terminal, and waits for the step's lines,
        in any order, before the next step."""
        with Terminal(["bash", "-eu"], stdin=subprocess.PIPE, text=True, cwd=self.clone, env=self.environment()) as shell, \
                shell.process.stdin as keyboard:
            print("trap 'kill $(jobs -p) 2>/dev/null || true; build/cartwheel-cluster stop config/three' EXIT", file=keyboard)
            for text, wanted in blocks(page):
                shell.clear()
                print(self.moved(text) + "echo ====", file=keyboard, flush=True)
                shell.expect("====", *wanted)
                if os.environ.get("SHOW"):
                    print(shell.text())
            print("exit", file=keyboard, flush=True)
            self.assertEqual(shell.process.wait(SECONDS), 0)

    def follow(self, page, end="cartwheel-cluster stop ~/shop", seconds=SECONDS, first=(), then=()):
        """Runs the steps `first`, the page, and `then` the next pages; `end` ends the nodes. Returns all output."""
        return self.follow_steps([*first, *(step for one in (page, *then) for step in blocks(one))], end, seconds)

    def follow_steps(self, steps, end="cartwheel-cluster stop ~/shop", seconds=SECONDS):
        """Each step is a pair as `pages.blocks` yields it."""
        self.assertGreater(sum(len(text.splitlines()) for text, _ in steps), 5)
        marks = "".join("echo '==== %d'\n%s" % pair for pair in enumerate(self.moved(text) for text, _ in steps))
        script = "set -eu\ntrap '%s' EXIT\n" % end + marks
        done = subprocess.run(["bash", "-c", script], cwd=self.clone, stdin=subprocess.DEVNULL, text=True, timeout=seconds,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, env=self.environment())
        self.assertEqual(done.returncode, 0, done.stdout)
        if os.environ.get("SHOW"):
            print(done.stdout)
        outputs = re.split(r"^==== \d+\n", done.stdout, flags=re.MULTILINE)[1:]
        for (text, wanted), output in zip(steps, outputs, strict=True):
            lines = iter(output.splitlines())
            for line in wanted:
                harness.count["checks"] += 1
                self.assertTrue(any(re.search(pattern(line), one) for one in lines),
                                "%r is not printed by\n%s\nbut\n%s" % (line, text, output))
        return done.stdout


class Guides(Reader):
    def make_clone(self):
        """As far as the pages look into it, with the programs in build/."""
        shutil.copytree(os.path.join(SOURCE, "config"), os.path.join(self.clone, "config"),
                        ignore=shutil.ignore_patterns("data", "run"))  # of somebody who has followed README in these sources
        shutil.copytree(os.path.join(SOURCE, "examples"), os.path.join(self.clone, "examples"), ignore=shutil.ignore_patterns("node", "opentelemetry"))
        os.symlink(os.path.dirname(harness.program()), os.path.join(self.clone, "build"))

    def test_backups(self):
        self.follow("docs/operate/backups.md", "kill $(jobs -p) 2>/dev/null || true; cartwheel-cluster stop ~/shop",
                    first=[next(iter(blocks("docs/operate/operations.md")))],  # starts the practice cluster
                    then=["docs/develop/keys.md#Watching for changes"])
        with open(os.path.join(self.folder, "backup.prom")) as served, open(os.path.join(self.clone, "config/prometheus/rules.yml")) as rules:
            self.assertIn(served.read().split()[-2], rules.read())

    def test_disk_format(self):
        self.follow("docs/internals/disk-format.md")

    def test_examples(self):
        self.type_in("examples/README.md")

    def test_five_nodes(self):
        self.follow("config/five/README.md", "cartwheel-cluster stop config/five")

    def test_three_nodes(self):
        self.follow("config/three/README.md", "cartwheel-cluster stop config/three")

    def test_one_node(self):
        self.follow("config/README.md", "kill $(jobs -p) 2>/dev/null || true")

    def test_operations(self):
        self.follow("docs/operate/operations.md", then=["docs/operate/sizing.md", "docs/operate/members.md", "docs/operate/recovery.md",
                                                        "docs/operate/backups.md#One-off backups"])

    def test_readme(self):
        with open(os.path.join(SOURCE, "README.md"), encoding="utf-8") as file:
            page = file.read()
        self.assertLess(len(page.split()), 1100)
        self.assertRegex("\n".join(page.splitlines()[:40]), r"\nbash tools/setup .*\nbash tests/run ")
        [program] = re.findall(r"^```python\n(.*?)^```$", page, re.MULTILINE | re.DOTALL)
        with open(os.path.join(self.clone, "cart.py"), "w", encoding="utf-8") as file:
            file.write(program)
        os.symlink(os.path.join(os.path.abspath(SOURCE), "client"), os.path.join(self.clone, "client"))
        self.type_in("README.md")
        with open(os.path.join(self.clone, "build/Makefile"), encoding="utf-8") as file:
            rules = file.read()
        with open(os.path.join(SOURCE, "docs/install.md"), encoding="utf-8") as file:
            page += file.read()
        for words in re.findall(r"`(?:sudo )?make ([^`]*)`", page):
            self.assertRegex(words, r"^-C build (-j\d+ )?\S+$")
            self.assertTrue("\n%s:" % words.split()[-1] in rules, words)

    @unittest.skipUnless(REDIS and shutil.which("socat"), "needs redis-tools and socat")
    def test_redis_move(self):
        folder = os.path.join(self.folder, "bin")
        os.mkdir(folder)
        os.symlink(REDIS, os.path.join(folder, "redis-server"))
        with unittest.mock.patch.dict(os.environ, PATH=folder + ":" + os.environ["PATH"]):
            self.follow(MOVE_DRILL, "{ stop_relay; kill $(jobs -p); } 2>/dev/null || true; cartwheel-cluster stop ~/shop")

    def test_redis_move_has_the_commands_of_the_manual(self):
        with open(os.path.join(SOURCE, "docs/redis/redis-move.md"), encoding="utf-8") as file:
            commands = "".join(re.findall(r"(?ms)^```console\n(.*?)^```$", file.read())).splitlines()
        self.assertEqual(len(commands), 6)
        drill = "".join(text for text, _ in blocks(MOVE_DRILL))
        places = [re.search(re.escape(command) + r"( &| 2>|\n)", drill) for command in commands]
        self.assertNotIn(None, places, commands)
        self.assertEqual(places, sorted(places, key=re.Match.start), "the drill has another order")

    def test_redis_move_stops_after_a_failed_step(self):
        """A reader's shell has no `set -e`. Here the folder of the first step is taken."""
        os.mkdir(os.path.join(self.folder, "shop"))
        script = self.moved("".join(text for text, _ in blocks(MOVE_DRILL)))
        done = subprocess.run(["bash", "-c", script + "jobs"], cwd=self.clone, capture_output=True, text=True, timeout=SECONDS,
                              env={**os.environ, "HOME": self.folder})
        self.assertEqual(done.stdout, "")
        self.assertEqual(set(done.stderr.splitlines()[1:]), {"step %d has not succeeded" % step for step in range(6)})

    def test_regions(self):
        self.follow("docs/operate/regions.md")

    def test_security(self):
        """The page's prose says how to start the nodes and how to add a certificate. These commands do as it says."""
        keygen, client = blocks("docs/operate/security.md")
        self.follow_steps([(CURVE_FILES, []), keygen, (CURVE_START, []), client, (CURVE_RELOAD, ["milk"])])


if __name__ == "__main__":
    harness.main()
