#!/usr/bin/python3
# tier: release
# sanitized: yes
# sharded: all
"""test_follow.py - the continuous backup and `watch` on real nodes: faults, refusals and conditional writes."""
import contextlib
import http.client
import json
import os
import pathlib
import re
import resource
import shlex
import signal
import subprocess
import time

import harness
from cluster import ClusterCase
from commands import DONE, PROGRAM, REFUSED, Ran, environment
from data_folders import wipe
from following import Follower, flip_bit, stamp
from harness import Node, wait_for
from real_redis import listens


class Case(ClusterCase):
    shape = None

    def command(self, node, *words, status=DONE):
        ran = Ran("--node", node.client_endpoint, "--timeout", "20000", *words)
        self.assertEqual(ran.status, status, ran)
        return ran

    def contents(self, node):
        return sorted(self.command(node, "export", "--json-lines", "--strict").out.splitlines())

    def one(self):
        return self.enterContext(Node(durability="none", partitions=2))

    def begin(self, node, *words):
        process = self.enterContext(subprocess.Popen([PROGRAM, "--node", node.client_endpoint, *words], stdout=subprocess.PIPE,
                                                     stderr=subprocess.DEVNULL, env=environment(), preexec_fn=harness._follow_parent))
        self.addCleanup(process.kill)
        return process


class Following(Case):
    def test_the_backup_goes_on_through_faults_and_without_its_first_node(self):
        cluster = self.new_cluster(3, partitions=4)
        cluster.start()
        follower, moments = self.enterContext(Follower(cluster[:1])), []

        def write(name):
            for words in ("put", name, "new"), ("put", "last", name), ("add", "count", "1"):
                self.command(cluster[1], *words, "--strict")
            moments.append((follower.moment(), self.contents(cluster[1])))
        write("calm")
        cluster[0].kill()
        cluster.wait_down(cluster[0])
        write("killed")
        cluster[0].start()
        cluster.wait_ready()
        follower.process.send_signal(signal.SIGSTOP)
        self.command(cluster[1], "delete", "calm", "--strict")
        cluster.kill()
        cluster.start()
        follower.process.send_signal(signal.SIGCONT)
        write("all killed")
        cluster[2].kill()
        wipe(cluster[2])
        cluster[2].start()
        write("lost disk")
        cluster.add(settings={"cluster/seeds": cluster[1].gossip}).start()
        write("joining")
        wait_for(lambda: Ran("--node", cluster[1].client_endpoint, "status").out.startswith(b"healthy"), "the moves", 120, pause=0.5)
        self.command(cluster[1], "replicas", "2")
        self.command(cluster[0], "leave")
        write("left")
        target = self.one()
        for moment, wanted in moments:
            self.command(target, "import", follower.path, "--at", moment, "--undo", follower.new_folder())
            self.assertEqual(self.contents(target), wanted)

    def test_the_follower_reads_a_quorum_even_if_the_cluster_does_not(self):
        self.check_quorum(1)

    def test_an_option_does_not_lower_that_quorum(self):
        self.check_quorum(2, "--r", "1")

    def check_quorum(self, r, *options):
        cluster = self.new_cluster(3, partitions=4, r=r)
        cluster.start()
        self.command(cluster[0], "put", "cart", "milk", "--w", "3")
        cluster.stop(cluster[1:])
        follower = self.enterContext(Follower(cluster[:1], *options))
        wait_for(lambda: len(follower.files()) >= 3, "three rounds", 90)
        self.assertEqual(follower.complete(), 0, "against the model: one owner has made a round whole")
        self.assertIn("no complete backup", self.command(cluster[0], "import", follower.path, "--at", "end", status=REFUSED).err)
        cluster[1].start()
        follower.catch_up()

    def test_refusals_change_nothing_and_name_the_nearest_moments(self):
        node = self.one()
        self.command(node, "put", "cart", "milk")
        follower = self.enterContext(Follower([node]))
        follower.catch_up()
        self.assertIn("has locked it", self.command(node, "export", "--follow", follower.path, status=REFUSED).err)
        follower.process.terminate()
        self.assertEqual(follower.process.wait(), DONE)
        self.command(node, "put", "cart", "tea" + os.urandom(300).hex())
        gap = stamp(time.time())
        follower.launch()
        follower.moment()
        follower.kill()
        self.command(node, "put", "cart", "soap")

        def refused(why, moment, *more):
            said = self.command(node, "import", follower.path, "--at", moment, *more, status=REFUSED).err
            self.assertIn(why, said)
            self.assertEqual(self.command(node, "get", "cart").out.strip(), b"soap")
            return re.findall(r"\d{4}-\S+Z", said)
        undo = "--undo", follower.new_folder()
        first, second = json.loads(Ran("import", follower.path, "--verify", "--json").out)["ranges"]
        self.assertEqual(refused("has a gap", gap, *undo), [first["to"], second["from"]])
        self.assertEqual(refused("begins after", stamp(1e9), *undo), [first["from"]])
        self.assertEqual(refused("ends before", stamp(4e9), *undo), [second["to"]])
        refused("add --undo", "end")
        refused("add --undo", "end", "cart")
        refused("is not empty", "end", "--undo", follower.path)
        file = max(follower.path.iterdir(), key=lambda path: path.stat().st_size)
        self.assertIn("import its directory", self.command(node, "import", file, status=REFUSED).err)
        for why, harm in ("is damaged", lambda: flip_bit(file, 100)), ("is missing", file.unlink):
            harm()
            self.assertEqual(refused(why, "end", *undo), [first["to"]])
            self.assertIn(why, self.command(node, "import", follower.path, "--verify", status=REFUSED).err)
        self.command(node, "import", follower.path, "--at", first["to"], *undo)
        self.assertEqual(self.command(node, "get", "cart").out.strip(), b"milk")

    def test_a_delete_is_saved_first_and_its_printed_command_brings_it_back(self):
        node = self.one()
        self.command(node, "write", "cart/1", "put", "milk", os.urandom(9000).hex(), "add", "views", "7", "--ttl", "3600")
        before, delete = self.contents(node), ("delete", "--prefix", "cart/", "--yes", "--undo")

        def fill_disk():
            signal.signal(signal.SIGXFSZ, signal.SIG_IGN)
            resource.setrlimit(resource.RLIMIT_FSIZE, (4096, 4096))
        full = subprocess.run([PROGRAM, "--node", node.client_endpoint, *delete, node.folder + "/full"], capture_output=True,
                              env=environment(), preexec_fn=fill_disk)
        self.assertEqual((full.returncode, self.contents(node)), (REFUSED, before))
        said = self.command(node, *delete, node.folder + "/it's saved").err
        self.assertEqual(self.contents(node), [])
        self.command(node, "put", "cart/2", "later")
        self.assertEqual(Ran(*shlex.split(re.search("run: cartwheel (.*)", said)[1])).status, DONE)
        self.assertEqual(self.contents(node), before + [b'{"key":"cart/2","value":"later"}'])
        saved = pathlib.Path(node.folder, "it's saved")
        self.assertEqual(self.command(node, "import", saved, "--verify").out, b"restorable with --at end\n")
        for _ in range(2):
            max(saved.iterdir()).unlink()
            self.assertIn("last files are missing", self.command(node, "import", saved, "--verify", status=REFUSED).err)

    def test_ballots_are_read_once_and_old_files_are_merged(self):
        node = self.one()
        follower = self.enterContext(Follower([node], "--keep", "1s"))
        follower.catch_up()
        node.client.op("put", key=b"lock", value=b"anna", if_unchanged=node.client.op("get", key=b"lock", decided=True)["tag"])
        follower.moment()
        gets = node.client.op("stats")["gets"]
        follower.moment()
        self.assertEqual(node.client.op("stats")["gets"], gets)
        wait_for(lambda: not follower.files("000000000001-000000000001"), "the first file to be deleted", 60)
        target = self.one()
        self.command(target, "import", follower.path, "--at", "end")
        self.assertEqual(self.contents(target), [b'{"key":"lock","value":"anna"}'])

    def test_watch_says_and_mends_a_gap(self):
        node = self.one()
        self.command(node, "put", "cart/1", "milk")
        with open("/dev/full", "w") as full:
            failed = subprocess.run([PROGRAM, "--node", node.client_endpoint, "watch", "--all"], stdout=full, stderr=subprocess.PIPE,
                                    env=environment(), timeout=90)
        self.assertEqual((failed.returncode, b"No space left" in failed.stderr), (REFUSED, True))
        watch = self.begin(node, "watch", "cart/", "--all", "--ready")
        lines = map(json.loads, watch.stdout)
        self.assertEqual([next(lines) for _ in range(3)], [{"ready": True}, {"key": "cart/1", "value": "milk"}, {"complete": True}])
        watch.send_signal(signal.SIGSTOP)
        self.command(node, "delete", "cart/1")
        node.restart()
        watch.send_signal(signal.SIGCONT)
        self.assertCountEqual([next(lines), next(lines)], [{"gap": True}, {"key": "cart/1", "deleted": True}])
        self.assertEqual(next(lines), {"complete": True})
        watch.terminate()
        self.assertEqual(watch.wait(), DONE)

    def test_watch_names_keys_that_change_back(self):
        node = self.one()
        op = node.client.op

        def put(key, value, **more):
            op("write", key=key, changes=[{"op": "put", "value": value}], replace=True, **more)

        def decide(key, value):
            op("put", key=key, value=value, if_unchanged=op("get", key=key, decided=True)["tag"])
        for key in b"flag", b"lock", b"same":
            put(key, b"off")
        watch = self.begin(node, "watch", "--ready")
        lines = map(json.loads, watch.stdout)
        self.assertEqual(next(lines), {"ready": True})
        for key in b"first", b"second":  # The first pass is over after these.
            put(key, b"1")
            self.assertEqual(next(lines)["key"], key.decode())
        watch.send_signal(signal.SIGSTOP)
        for value in b"on", b"off":
            put(b"flag", value)
            decide(b"lock", value)
        decide(b"same", b"off")
        op("delete", key=b"token", context=op("put", key=b"token", value=b"1")["context"])
        put(b"brief", b"1", ttl_ms=1)
        wait_for(lambda: op("get", key=b"brief")["status"] == "not_found", "the key to expire")
        watch.send_signal(signal.SIGCONT)
        self.assertCountEqual([next(lines) for _ in range(4)], [{"key": "flag", "value": "off"}, {"key": "lock", "value": "off"},
                                                                {"key": "token", "deleted": True}, {"key": "brief", "deleted": True}])
        put(b"last", b"1")
        self.assertEqual(next(lines)["key"], "last")

    def test_status_shows_each_follower_and_stays_healthy_without(self):
        node = self.one()

        def followers():
            return json.loads(self.command(node, "status", "--json", "--check").out)["followers"]
        self.assertEqual(next(self.begin(node, "watch", "--ready").stdout), b'{"ready":true}\n')
        self.assertEqual(followers(), [])
        self.assertRegex(self.command(node, "status", "--check").out, rb"(?s)^healthy: .*\nbackup: no continuous backup")
        self.assertIn("folder", node.client.op("changes", name="shop")["message"])
        follower = self.enterContext(Follower([node], "--label", "shop"))
        row = wait_for(lambda: [row for row in followers() if "lag" in row], "the follower's report", 60)[0]
        self.assertEqual((row["name"], row["folder"], row["stopped"]), ("shop", str(follower.path.resolve()), False))
        follower.kill()
        least_ms = (time.time() - follower.complete()) * 1000
        self.assertTrue(least_ms - 100 <= followers()[0]["lag"] < least_ms + 30000)
        self.assertRegex(self.command(node, "status").out, rb"\nbackup: follower shop \(/.*/backup\) is \d+ s behind\n")

    def test_events_show_only_changes(self):
        node, address = self.one(), harness.host_port(harness.free_endpoints(1)[0])
        for key in "cart/old", "cart/same":
            self.command(node, "put", key, "milk")
        gateway = self.begin(node, "http", "--listen", "%s:%d" % address)
        wait_for(lambda: listens(address), "the gateway")

        def watch(headers={}):
            connection = self.enterContext(contextlib.closing(http.client.HTTPConnection(*address, timeout=60)))
            connection.request("GET", "/watch?prefix=cart%2F&ready=1", headers=headers)
            return connection, connection.getresponse()
        _, response = watch()
        self.assertEqual((response.status, response.headers["Content-Type"]), (200, "text/event-stream"))
        self.assertEqual(next(line for line in response if line.startswith(b"data")), b'data: {"ready":true}\n')
        events = (json.loads(line[5:]) for line in response if line.startswith(b'data: {"key'))
        self.command(node, "delete", "cart/old")
        self.assertEqual(next(events), {"key": "cart/old", "deleted": True})
        for count in 1, 2, 3:
            self.command(node, "add", "cart/views", "1")
            self.assertEqual(next(events), {"key": "cart/views", "count": count})
        node.client.op("put", key=b"cart/same", value=b"milk", if_unchanged=node.client.op("get", key=b"cart/same", decided=True)["tag"])
        self.command(node, "put", "other", "x")
        self.command(node, "put", "cart/new", "two\nlines")
        self.assertEqual(next(events), {"key": "cart/new", "value": "two\nlines"})
        others = [watch({"Last-Event-ID": "1"}) for _ in range(32)]
        self.assertEqual([other.status for _, other in others], [200] * 31 + [503])
        self.assertEqual(next(line for line in others[0][1] if line.startswith(b"data")), b'data: {"gap":true}\n')
        for connection, _ in others:
            connection.close()
        wait_for(lambda: watch()[1].status == 200, "closed watches to end", 60, pause=0.5)
        gateway.terminate()
        self.assertEqual((list(events), gateway.wait()), ([], DONE))


if __name__ == "__main__":
    harness.main()
