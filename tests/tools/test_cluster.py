#!/usr/bin/python3
# tier: release
"""test_cluster.py - tools/cluster writes, starts, stops and kills the nodes of a folder, and config/three and config/five are such folders.

The sample files run as they are but for their address, which is one that only this process uses.
Environment: CARTWHEEL names the node's program, `cartwheel` stands beside it; CARTWHEEL_SOURCE the sources.
"""
import glob
import os
import re
import shlex
import shutil
import stat
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

import harness
from harness import wait_for
from sources import SCRIPT, SOURCE

RUN_SECONDS = 150
DONE, FAILED, USAGE = range(3)


def running(folder):
    """Process ids of the nodes whose configurations are in a folder."""
    found = []
    for entry in os.listdir("/proc"):
        if entry.isdigit():
            try:
                with open("/proc/%s/cmdline" % entry, "rb") as file:
                    words = file.read().split(b"\0")
            except OSError:
                continue
            if any(word.startswith(os.fsencode(folder) + b"/") and word.endswith(b".cfg") for word in words):
                found.append(int(entry))
    return found


class Script(harness.Case):
    options = None

    def setUp(self):
        super().setUp()
        self.parent = tempfile.mkdtemp(prefix="cartwheel-")
        self.addCleanup(shutil.rmtree, self.parent)

    def sample(self, name):
        """A copy of config/NAME on an address of this process."""
        folder = os.path.join(self.parent, name)
        os.mkdir(folder)
        for source in sorted(glob.glob(os.path.join(SOURCE, "config", name, "*.cfg"))):
            with open(source) as file:
                text = file.read().replace("127.0.0.1", harness.address())
            with open(os.path.join(folder, os.path.basename(source)), "w") as file:
                file.write(text)
        self.addCleanup(self.end, folder)
        return folder

    def one(self):
        """A folder with one node that is a cluster of its own."""
        folder = os.path.join(self.parent, "one")
        os.mkdir(folder)
        client, peer, gossip = harness.free_endpoints(3)
        self.write(folder, "node1", client=client, peer=peer, gossip=gossip)
        self.addCleanup(self.end, folder)
        return folder

    def write(self, folder, node, client, peer, gossip, n=1):
        with open(os.path.join(folder, node + ".cfg"), "w") as file:
            file.write(harness.config_text({
                "node/name": node, "node/data": "store/" + node, "listen/client": client, "listen/peer": peer,
                "listen/gossip": gossip, "cluster/name": "script", "cluster/partitions": 4, "cluster/n": n}))

    def end(self, folder):
        self.run_script("stop", folder)
        self.assertEqual(running(folder), [], "stop left something running")

    def run_script(self, *arguments, status=None, **environment):
        done = subprocess.run([SCRIPT, *arguments], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                              stderr=subprocess.PIPE, timeout=RUN_SECONDS, text=True,
                              env={**os.environ, "CARTWHEELD": harness.program(), **environment})
        if status is not None:
            self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return done

    def test_life(self):
        folder = self.one()
        self.run_script("status", folder, status=FAILED)
        self.run_script("start", folder, status=DONE)
        first = running(folder)
        self.assertEqual(len(first), 1)
        done = self.run_script("status", folder, status=DONE)
        self.assertIn("node1 runs, process %d" % first[0], done.stdout)
        self.assertIn("healthy: ", done.stdout)
        self.run_script("start", folder, status=DONE)
        self.assertEqual(running(folder), first, "what runs is left alone")
        self.run_script("kill", folder, status=DONE)
        self.assertEqual(running(folder), [])
        self.run_script("status", folder, status=FAILED)
        self.run_script("restart", folder, status=DONE)
        second = running(folder)
        self.assertEqual(len(second), 1)
        self.run_script("restart", folder, "node1", status=DONE)
        self.assertNotEqual(running(folder), second)
        self.run_script("stop", folder, status=DONE)
        self.assertEqual(running(folder), [])
        self.run_script("stop", folder, status=DONE)

    def test_files_of_any_editor(self):
        folder = self.one()
        path = os.path.join(folder, "node1.cfg")
        with open(path, encoding="utf-8") as file:
            text = file.read()
        for saved in text.encode("utf-16"), text.encode("utf-8-sig"), text.replace("\n", "\r").encode():
            with open(path, "wb") as file:
                file.write(saved)
            self.run_script("start", folder, status=DONE)
            self.assertIn("healthy: ", self.run_script("status", folder, status=DONE).stdout)
            self.run_script("stop", folder, status=DONE)

    def test_a_node_that_fails_shows_its_log(self):
        folder = self.one()
        self.write(folder, "node2", *harness.free_endpoints(3), n=8)
        done = self.run_script("start", folder, status=FAILED)
        self.assertIn("node2 has ended", done.stderr)
        self.assertIn("cluster/n", done.stderr, "the end of its log")
        self.assertEqual(running(folder), [], "what was started is stopped again")

    def test_a_node_that_is_never_ready(self):
        folder = self.one()
        client, peer, gossip = harness.free_endpoints(3)
        self.write(folder, "node1", client, peer, gossip)
        with open(os.path.join(folder, "node1.cfg"), "a") as file:
            file.write('    seeds = "%s %s"\n    join = manual\n' % (harness.free_endpoints(1)[0], gossip))
        done = self.run_script("start", folder, status=FAILED, CLUSTER_SECONDS="2")
        self.assertIn("node1 is not ready within 2 s", done.stderr)
        self.assertEqual(running(folder), [])

    def test_the_number_of_somebody_else(self):
        folder = self.one()
        other = subprocess.Popen([sys.executable, "-c", "input()"], stdin=subprocess.PIPE,
                                 preexec_fn=harness._follow_parent)
        self.addCleanup(other.wait)
        self.addCleanup(other.kill)
        self.addCleanup(other.stdin.close)
        os.mkdir(os.path.join(folder, "run"))
        for since in ("1", ""):
            with open(os.path.join(folder, "run", "node1.pid"), "w") as file:
                file.write("%d %s\n" % (other.pid, since))
            for command in ("kill", "stop"):
                self.run_script(command, folder, status=DONE)
                self.assertIsNone(other.poll())

    def test_a_node_is_found_by_its_data_folder(self):
        for command, shards in ("stop", 1), ("kill", 1), ("stop", 2), ("kill", 2):
            self.parent = tempfile.mkdtemp(dir=self.parent)
            folder = self.init_local(1)
            path = Path(folder, "node1.cfg")
            path.write_text(path.read_text().replace("\nnode\n", "\nnode\n    shards = %d\n" % shards))
            self.run_script("start", folder, status=DONE)
            shutil.rmtree(os.path.join(folder, "run"))
            self.assertRegex(self.run_script("status", folder).stdout, r"node1 runs, process \d+\n")
            before = running(folder)
            self.run_script("start", folder, status=DONE)
            self.assertEqual(running(folder), before)
            self.run_script(command, folder, status=DONE)
            self.assertEqual(running(folder), [])

    def test_a_copied_folder_has_no_power_over_the_original(self):
        folder = self.one()
        self.run_script("start", folder, status=DONE)
        before, copy = running(folder), shutil.copytree(folder, os.path.join(self.parent, "copy"))
        self.assertEqual(self.run_script("status", copy, status=FAILED).stdout, "node1 does not run\n")
        for command in "kill", "stop":
            shutil.copy(os.path.join(folder, "run", "node1.pid"), os.path.join(copy, "run"))
            self.run_script(command, copy, status=DONE)
            self.assertEqual(running(folder), before)
        path = Path(copy, "node1.cfg")
        path.write_text(path.read_text().replace("store/node1", folder + "/store/node1"))
        for command in "status", "kill", "stop":
            done = self.run_script(command, copy, status=FAILED)
            self.assertIn("process %d of the user" % before[0], done.stdout + done.stderr)
            self.assertEqual(running(folder), before)

    def test_another_cluster_does_not_answer_for_the_started_one(self):
        """The copy has the same names and ports. Its node begins only when the script has asked in vain."""
        folder = self.one()
        copy = shutil.copytree(folder, os.path.join(self.parent, "copy"))
        self.addCleanup(self.end, copy)
        self.run_script("start", folder, status=DONE)
        slow, said = Path(self.parent, "cartwheeld"), Path(self.parent, "said")
        slow.write_text('#!/bin/sh\nuntil [ "$3" = --get ] || grep -q waiting: "%s"; do sleep 0.1; done\nexec "%s" "$@"\n' % (said, harness.program()))
        slow.chmod(0o755)
        os.symlink(os.path.join(os.path.dirname(harness.program()), "cartwheel"), os.path.join(self.parent, "cartwheel"))
        for options in (), ("--no-wait",):
            with said.open("w") as errors:
                done = subprocess.run([SCRIPT, "start", *options, copy], stderr=errors, timeout=RUN_SECONDS,
                                      env={**os.environ, "CARTWHEELD": str(slow)})
            self.assertEqual(done.returncode, FAILED, said.read_text())
            self.assertIn("node1 has ended", said.read_text())

    def test_nodes_inherit_no_descriptors(self):
        folder, lock = self.one(), os.path.join(self.parent, "job.lock")
        for command in (SCRIPT, "start", folder), ("true",):
            subprocess.run(["flock", "--nonblock", lock, *command], capture_output=True, timeout=RUN_SECONDS, check=True,
                           env={**os.environ, "CARTWHEELD": harness.program()})

    def test_odd_names_and_values(self):
        self.parent = os.path.join(self.parent, "a folder's [*]")
        os.mkdir(self.parent)
        folder = self.one()
        file = os.path.join(folder, "node1.cfg")
        with open(file) as source:
            text = source.read().replace('store/node1', 'my data/of "1"/node1')
        text = re.sub(r"data = (.*)", lambda found: "data   =   '%s'  # 'quoted'" % found[1].strip("\"'"), text)
        text = re.sub(r"client = (.*)", lambda found: "client=%s # bare" % found[1].strip("\"'"), text)
        with open(file, "w") as target:
            target.write(text)
        os.rename(file, os.path.join(folder, "node 1.cfg"))
        self.run_script("start", folder + "/", status=DONE)
        self.assertTrue(os.path.isdir(os.path.join(folder, 'my data/of "1"/node1')))
        self.assertIn("healthy: ", self.run_script("status", folder, "node 1", status=DONE).stdout)
        self.run_script("stop", folder, status=DONE)
        self.assertEqual(running(folder), [])

    def test_two_starts_at_once(self):
        folder = self.one()
        environment = {**os.environ, "CARTWHEELD": harness.program()}
        starts = [subprocess.Popen([SCRIPT, "start", folder], stdin=subprocess.DEVNULL, stderr=subprocess.DEVNULL,
                                   env=environment) for _ in range(4)]
        self.assertEqual([start.wait(RUN_SECONDS) for start in starts], [DONE] * 4)
        self.assertEqual(len(running(folder)), 1)

    def test_a_start_that_cannot_note_the_process(self):
        folder = self.one()
        os.makedirs(os.path.join(folder, "run", "node1.pid"))
        done = self.run_script("start", folder, status=FAILED)
        self.assertIn("node1.pid cannot be written", done.stderr)
        wait_for(lambda: running(folder) == [], "the end of a process that nobody could find again")
        os.rmdir(os.path.join(folder, "run", "node1.pid"))

    def three(self):
        """A folder with three nodes that are one cluster, each with a replica of all, and they run."""
        folder = os.path.join(self.parent, "three")
        os.mkdir(folder)
        places = [harness.free_endpoints(3) for _ in range(3)]
        for index, (client, peer, gossip) in enumerate(places):
            with open(os.path.join(folder, "node%d.cfg" % (index + 1)), "w") as file:
                file.write(harness.config_text({
                    "node/name": "member%d" % (index + 1), "node/data": "data/%d" % (index + 1), "listen/client": client,
                    "listen/peer": peer, "listen/gossip": gossip, "cluster/name": "script", "cluster/partitions": 4,
                    "cluster/n": 3, "cluster/r": 2, "cluster/w": 2, "cluster/seeds": " ".join(place[2] for place in places)}))
        self.addCleanup(self.end, folder)
        self.run_script("start", folder, status=DONE)
        return folder, [client for client, _, _ in places]

    def test_those_who_are_no_members_any_more(self):
        """One has left and one was removed; their files are still there, and keep the third from nothing."""
        folder, clients = self.three()
        program = os.path.join(os.path.dirname(harness.program()), "cartwheel")
        subprocess.run([program, "--node", clients[2], "leave"], stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL,
                       stderr=subprocess.DEVNULL, timeout=RUN_SECONDS, check=True)
        self.run_script("kill", folder, "node2", status=DONE)
        client = harness.Client(clients[0])
        self.addCleanup(client.close)
        wait_for(lambda: client.request({"op": "remove", "node": "member2"})["status"] == "ok", "the removal", RUN_SECONDS)
        self.run_script("stop", folder, status=DONE)
        said = self.run_script("start", folder, status=DONE, CLUSTER_SECONDS="30").stderr
        self.assertIn("node3 has left the cluster", said)
        self.assertIn("node2 was removed from the cluster", said)
        self.assertIn("ready: node1\n", said)
        self.assertEqual(len(running(folder)), 1)
        self.run_script("start", folder, "node3", status=FAILED, CLUSTER_SECONDS="30")
        self.assertEqual(len(running(folder)), 1)

    def test_a_cluster_that_serves_nothing(self):
        """Each node is ready, and the third that a read wants is missing: that is no cluster to be content with."""
        folder, clients = self.three()
        path = os.path.join(folder, "node1.cfg")
        with open(path, encoding="utf-8") as file:
            text = file.read()
        with open(path, "w", encoding="utf-8") as file:
            file.write(re.sub(r"\n( +)n = .*", r"\n\1n = 2", text))
        before = running(folder)
        self.run_script("stop", folder, "node1", status=DONE)
        said = self.run_script("start", folder, "node1", status=FAILED).stderr
        self.assertIn("the data directory belongs to a cluster with cluster/n = 3", said)
        self.assertNotIn("SIGTERM", said, "what a former process said")
        self.assertEqual(harness.run("--check", "--config", path)[0], 1)
        with open(path, "w", encoding="utf-8") as file:
            file.write(text)
        self.run_script("start", folder, status=DONE)
        with open(path, "a", encoding="utf-8") as file:
            file.write("\nnodes\n")
        said = self.run_script("restart", folder, "node1", status=FAILED).stderr
        self.assertIn("node1 was not stopped", said)
        self.assertEqual(len(running(folder)), len(before))
        self.run_script("kill", folder, "node2", "node3", status=DONE)
        program = os.path.join(os.path.dirname(harness.program()), "cartwheel")
        wait_for(lambda: b"unavailable: " in subprocess.run([program, "--node", clients[0], "status"], stdin=subprocess.DEVNULL,
                                                           capture_output=True, check=False).stdout, "the loss of two")
        said = self.run_script("status", folder, "node1", status=FAILED).stderr
        self.assertIn("node1 says unavailable: no key can be read or written", said)

    def test_a_folder_with_too_few_nodes_for_a_quorum_starts(self):
        """The other members may run from other folders, and join later."""
        folder, _ = self.three()
        self.run_script("stop", folder, status=DONE)
        shutil.rmtree(os.path.join(folder, "data"))
        for name in "node2.cfg", "node3.cfg":
            os.unlink(os.path.join(folder, name))
        self.run_script("start", folder, status=DONE)
        self.assertIn("\nunavailable: no key can be read or written", self.run_script("status", folder, status=DONE).stdout)

    def test_a_start_that_takes_too_long_stops_no_owner(self):
        """A node without its disk waits for all who have its data, and one of them is down."""
        folder, _ = self.three()
        self.run_script("stop", folder, status=DONE)
        shutil.rmtree(os.path.join(folder, "data", "1"))
        said = self.run_script("start", folder, "node1", "node2", status=FAILED, CLUSTER_SECONDS="8").stderr
        self.assertRegex(said, "waiting: .*not ready")
        self.assertRegex(said, "node1 is not ready within 8 s")
        self.assertRegex(said, "still running.*: node1 node2;")
        self.assertEqual(len(running(folder)), 2)
        self.run_script("start", folder, status=DONE)

    @unittest.skipUnless(os.getuid() == 0, "needs root, to be somebody else")
    def test_nodes_of_another_user(self):
        self.parent = self.enterContext(tempfile.TemporaryDirectory(dir="/tmp"))  # which others may enter, as $TMPDIR need not be
        folder = self.one()
        self.run_script("start", folder, status=DONE)
        for path in (self.parent, folder):
            os.chmod(path, 0o755)
        command_line = os.path.join(os.path.dirname(harness.program()), "cartwheel")
        script, program, _ = (shutil.copy(path, self.parent) for path in (SCRIPT, harness.program(), command_line))  # nor need theirs
        for command in ("stop", "kill", "restart"):
            done = subprocess.run([script, command, folder], stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=30,
                                  check=False, env={**os.environ, "CARTWHEELD": program}, user=65534, group=65534,
                                  extra_groups=[])
            self.assertEqual(done.returncode, FAILED, done.stderr)
            self.assertRegex(done.stderr, "node1 is process .* of the user root")
        self.assertEqual(len(running(folder)), 1)

    def test_usage(self):
        folder = self.one()
        for arguments in ((), ("start",), ("frob", folder), ("start", folder, "node2"), ("start", folder + "/none"),
                          ("start", self.parent)):
            self.assertNotEqual(self.run_script(*arguments, status=USAGE).stderr, "")
        self.assertIn("Usage", self.run_script("--help", status=DONE).stdout)
        done = self.run_script("start", folder, status=FAILED, CARTWHEELD="/nowhere/cartwheeld")
        self.assertIn("CARTWHEELD", done.stderr)

    def test_the_node_reads_settings_for_the_script(self):
        file = Path(self.parent, "node.cfg")
        file.write_text('nonsense\r\nnode\r\n    data = "a # b" # note\r\n', encoding="utf-16")
        for path, name, wanted in ((file, "node/data", (DONE, "a # b\n")), (file, "node/name", (DONE, "\n")), (file, "node", (USAGE, "")),
                                   (file, "node/date", (USAGE, "")), (file.with_name("none"), "node/data", (FAILED, ""))):
            done = subprocess.run([harness.program(), "--config", path, "--get", name], capture_output=True, text=True, timeout=RUN_SECONDS)
            self.assertEqual((done.returncode, done.stdout), wanted, done.stderr)

    def expect_calm_start(self, folder):
        """The script repeats no verdict of a cluster that is still forming, and no node warns."""
        said = self.run_script("start", folder, status=DONE, CLUSTER_SECONDS="120").stderr
        self.assertRegex(said, r"\A(cluster: waiting: the nodes are starting.*\n)?cluster: ready: .*\n\Z")
        for log in Path(folder, "run").glob("*.log"):
            self.assertNotRegex(log.read_text(), "level=(warning|error)")

    def init_local(self, number, *options):
        """A new folder from `init`, moved to an address of this process."""
        folder = os.path.join(self.parent, "new", "shop")
        self.run_script("init", folder, str(number), *options, status=DONE)
        self.addCleanup(self.end, folder)
        for path in Path(folder).iterdir():
            path.write_text(path.read_text().replace("127.0.0.1", harness.address()))
        return folder

    def test_init_of_local_nodes(self):
        folder = self.init_local(5)
        self.assertEqual(sorted(os.listdir(folder)), ["node%d.cfg" % (i + 1) for i in range(5)])
        self.expect_calm_start(folder)
        self.assertIn("healthy: cluster shop, 5 of 5 nodes reachable", self.run_script("status", folder, status=DONE).stdout)

    def test_start_without_waiting(self):
        """No cluster forms until both seeds run, and the first one goes on running meanwhile."""
        folder = self.init_local(2, "--name", "pair")
        self.run_script("start", "--no-wait", folder, "node1", status=DONE)
        self.assertEqual(len(running(folder)), 1)
        wait_for(lambda: "founds no cluster" in Path(folder, "run/node1.log").read_text(), "the wait for the other seed", 60)
        self.assertIn("node2 does not run\n", self.run_script("status", folder, status=FAILED).stdout)
        self.run_script("start", folder, "node2", "--no-wait", status=DONE)
        wait_for(lambda: "healthy: cluster pair, 2 of 2" in self.run_script("status", folder).stdout, "the cluster", 60)

    def test_init_of_machines(self):
        folder = Path(self.parent, "shop")
        done = self.run_script("init", "--name=eu.shop", str(folder), "db1,DB2.example.org", "203.0.113.3", "[2001:db8::4]", status=DONE)
        names = ["db1", "db2.example.org", "node3", "node4"]
        self.assertEqual(sorted(os.listdir(folder)), ["cluster.secret", *(name + ".cfg" for name in names)])
        secret = folder / "cluster.secret"
        self.assertEqual(stat.S_IMODE(secret.stat().st_mode), 0o600)
        self.assertRegex(secret.read_text(), r"\Acws1_\S+\n\Z")
        for name in names:
            text = (folder / (name + ".cfg")).read_text()
            self.assertNotRegex(text + done.stdout + done.stderr, "cws1_|trusted|bootstrap")
            for line in "name = eu.shop\n", "data = /var/lib/cartwheel/%s\n" % name:
                self.assertIn(line, text)
        self.assertIn("`cartwheel create` once on the first", done.stdout + done.stderr)

        free = ["--set=listen/%s=%s" % pair for pair in zip(("client", "peer", "gossip", "monitor"), harness.free_endpoints(4))]

        def checks():
            return [harness.run("--check", "--config", str(folder / (name + ".cfg")), "--set", "node/data=" + self.parent + "/data", *free)
                    for name in names]
        self.assertEqual(checks(), [(0, "", "")] * 4)
        secret.unlink()
        for status, out, err in checks()[:2]:  # With the address of another machine, only the file itself is checked.
            self.assertEqual(status, 1)
            self.assertIn("cluster.secret does not exist", out + err)

    def test_init_reads_a_list_from_windows(self):
        for encoding in "ascii", "utf-8-sig", "utf-16":
            for quote in "", '"':
                folder, hosts = tempfile.mkdtemp(dir=self.parent), Path(self.parent, "hosts.txt")
                hosts.write_bytes("db1\r\nDB2\r\n\r\ndb3\r\n".encode(encoding))
                subprocess.run(["bash", "-c", '"$0" init "$1" {0}$(cat "$2"){0}'.format(quote), SCRIPT, folder, hosts],
                               capture_output=True, check=True, env={**os.environ, "CARTWHEELD": harness.program()})
                self.assertEqual(sorted(os.listdir(folder)), ["cluster.secret", "db1.cfg", "db2.cfg", "db3.cfg"])

    def test_init_refuses_more_hosts_than_a_cluster_can_have(self):
        limit = int(re.search(r"LIMIT_MEMBERS_COUNT (\d+)", Path(SOURCE, "messages/limits.h").read_text())[1])
        said = self.run_script("init", self.parent + "/shop", *("db%d" % i for i in range(limit + 1)), status=USAGE).stderr
        self.assertIn("at most %d nodes" % limit, said)

    def test_printed_commands_can_be_pasted(self):
        folder = os.path.join(self.parent, "Anna's $shop; new")
        for arguments, status, words in (["3"], DONE, ["start", folder]), ([], USAGE, ["init", folder, "3"]):
            printed = re.search("`(.*)`", self.run_script("init", folder, *arguments, status=status).stderr)[1]
            self.assertEqual(shlex.split(printed)[1:], words)

    def test_init_replaces_nothing(self):
        for name, arguments in ("node3.cfg", ["3"]), ("db2.cfg", ["db1", "db2"]), ("cluster.secret", ["db1", "db2"]):
            folder = Path(tempfile.mkdtemp(dir=self.parent))
            (folder / name).write_text("mine")
            self.assertIn(name + " exists", self.run_script("init", str(folder), *arguments, status=FAILED).stderr)
            self.assertEqual({path.name: path.read_text() for path in folder.iterdir()}, {name: "mine"})

    def test_init_refuses_what_it_does_not_understand(self):
        folder = os.path.join(self.parent, "shop")
        for arguments in ([], ["0"], ["65"], ["3", "db1"], [""], ["db1", "DB1"], ["db1:7101"], ["../db1"], ["10.0.0.256"], ["0.0.0.0"],
                          ["::"], ["1:::2"], ["db1", "localhost"], ["node2", "10.0.0.2"], ["3", "--name"], ["3", "--name", 'a"b'],
                          ["3", "--name="], ["3", "--no-wait"], ["3", "--force"]):
            with self.subTest(arguments=arguments):
                self.assertNotEqual(self.run_script("init", folder, *arguments, status=USAGE).stderr, "")
                self.assertFalse(os.path.exists(folder))

    def check_samples(self, name, number):
        folder = self.sample(name)
        files = sorted(os.listdir(folder))
        self.assertEqual(files, ["node%d.cfg" % (i + 1) for i in range(number)])
        for file in files:
            self.assertEqual(harness.run("--check", "--config", os.path.join(folder, file)), (0, "", ""))
        return folder

    def test_three(self):
        folder = self.check_samples("three", 3)
        self.expect_calm_start(folder)
        self.assertEqual(len(running(folder)), 3)
        out = self.run_script("status", folder, status=DONE).stdout
        self.assertRegex(out, r"healthy: cluster three, 3 of 3 nodes reachable")
        for node, zone in (("node1", "rack-a"), ("node2", "rack-b"), ("node3", "rack-c")):
            self.assertRegex(out, r"\n%s +up +yes +%s +1 +256 " % (node, zone))
        self.run_script("kill", folder, "node2", status=DONE)
        wait_for(lambda: "degraded: " in self.run_script("status", folder, status=FAILED).stdout, "the loss of node2")
        self.run_script("start", folder, status=DONE)
        self.assertIn("healthy: ", self.run_script("status", folder, status=DONE).stdout)
        self.run_script("stop", folder, status=DONE)
        self.assertEqual(running(folder), [])

    def test_five(self):
        folder = self.check_samples("five", 5)
        self.run_script("start", folder, status=DONE)
        out = self.run_script("status", folder, status=DONE).stdout
        self.assertRegex(out, r"healthy: cluster five, 5 of 5 nodes reachable")
        slots = [int(line.split()[5]) for line in out.splitlines() if line.startswith("node") and " up " in line]
        self.assertEqual(sorted(slots), [153, 153, 154, 154, 154], "evenly, for each node has a zone of its own")


if __name__ == "__main__":
    if not os.access(os.path.join(os.path.dirname(harness.program()), "cartwheel"), os.X_OK):
        sys.exit("test_cluster.py: there is no cartwheel beside " + harness.program())
    harness.main()
