#!/usr/bin/python3
"""check_advice.py - `make check-advice`: an operator does what `status` or the log says, and the cluster becomes healthy with as
many copies as its members can keep. A command is pasted into a shell as it was printed. advice.md lists all advice.
"""
import contextlib
import os
import pathlib
import re
import subprocess
import sys
import unittest

import disk
import harness
from cluster import ClusterCase, ask
from commands import PROGRAM, Ran, environment
from data_folders import wipe
from harness import wait_for
from sources import SOURCE

SECONDS = 60
KEYS = [b"key%d" % number for number in range(50)]

no_disk = "it was not tried"


def rows(path):
    """The cells of each row of a document's tables."""
    text = re.sub(r"(?m)^\|.*\n\| ---.*\n", "", pathlib.Path(SOURCE, path).read_text())
    return [[cell.strip() for cell in line.split("|")[1:-1]] for line in text.splitlines() if line.startswith("|")]


class List(unittest.TestCase):
    def test_each_message_of_the_log_is_listed(self):
        listed = {row[0] for row in rows("tests/cluster/advice.md")}
        advising = {row[0] for row in rows("docs/log-messages.md") if not row[2].startswith("nothing")}
        self.assertEqual(advising - listed, set())

    def test_each_named_test_exists(self):
        for _, tests in rows("tests/cluster/advice.md"):
            for path, name in re.findall(r"`(?:(\S+):)?(test_\w+)`", tests):
                self.assertIn("def %s(" % name, pathlib.Path(SOURCE, "tests", path or "cluster/check_advice.py").read_text())


class Operator(ClusterCase):
    def said(self, node):
        return Ran("--node", node.client_endpoint, "status").out.decode().partition("\nas ")[0]

    def sees(self, node, words, read=None):
        """Waits until `status`, or what `read` returns, has the words. Returns the text from them on."""
        read = read or self.said
        try:
            return words + wait_for(lambda: (parts := read(node).partition(words))[1] and parts, words, SECONDS, pause=0.3)[2]
        except AssertionError:
            raise AssertionError("%r, and not %r" % (read(node), words)) from None

    def logs(self, node, words):
        return self.sees(node, words, harness.Node.errors)

    def paste(self, node, text):
        """Runs the first command of the text."""
        command = re.search("`(cartwheel .*?)`", text)[1]
        env = environment(CARTWHEEL_NODE=node.client_endpoint, PATH=os.path.dirname(PROGRAM) + ":" + os.environ["PATH"])
        done = subprocess.run(["sh", "-c", command], env=env, stdin=subprocess.DEVNULL, capture_output=True, timeout=SECONDS)
        self.assertEqual(done.returncode, 0, done)

    def fill(self, node):
        for key in KEYS:
            self.assertEqual(ask(node, SECONDS, op="put", key=key, value=key, timeout=20000)["status"], "ok")

    def begin(self, number, running=None, **options):
        """A cluster with KEYS, of which the first nodes run."""
        cluster = self.new_cluster(number, **options)
        self.join(cluster, *cluster.nodes[:running])
        self.fill(cluster[0])
        return cluster

    def join(self, cluster, *nodes):
        for node in nodes:
            node.launch()
        cluster.wait_ready(seconds=SECONDS, members=[node.name for node in cluster.live()])

    def remove(self, cluster, node):
        wait_for(lambda: Ran("--node", cluster[0].client_endpoint, "remove", node.name).status == 0, "the removal", SECONDS, pause=0.5)

    def expect(self, cluster, copies):
        """Each running node is healthy, and that many owners have each key."""
        for node in cluster.live():
            self.sees(node, "healthy: ")

        def copied():
            for _, reply in cluster.bulk(cluster[0], ({"op": "inspect", "key": key} for key in KEYS)):
                if sum(one["role"] == "owner" and one["digest"] is not None for one in reply.get("replicas", [])) != copies:
                    return False
            return True
        wait_for(copied, "%d copies" % copies, SECONDS, pause=0.3)
        for request, reply in cluster.bulk(cluster[0], ({"op": "get", "key": key, "timeout": 20000} for key in KEYS)):
            self.assertEqual(reply.get("values"), [request["key"]])


class Status(Operator):
    def test_the_number_of_replicas(self):
        cluster = self.new_cluster(3)
        first = cluster[0]
        first.launch()
        self.paste(first, self.sees(first, "add more nodes, or run"))
        self.fill(first)
        self.expect(cluster, 1)
        for copies, words in (2, "each key has one copy"), (3, "each key has two copies"):
            self.join(cluster, cluster[copies - 1])
            self.paste(first, self.sees(first, words))
            self.expect(cluster, copies)

    def test_more_nodes(self):
        cluster = self.new_cluster(3)
        cluster[0].launch()
        self.sees(cluster[0], "add more nodes")
        self.join(cluster, cluster[1])
        self.fill(cluster[0])
        self.sees(cluster[0], "until more nodes join")
        self.join(cluster, cluster[2])
        self.expect(cluster, 3)

    def test_regions(self):
        """The name of the second region needs quotes."""
        cluster = self.new_cluster(0, n=2, r=1, w=2, partitions=4)
        first, second, third, far = (cluster.add(settings={"node/region": region}) for region in ("eu", "eu", "eu", "us west"))
        cluster.set_seeds()
        self.join(cluster, first, second, far)
        self.fill(first)
        self.paste(first, self.sees(first, "has members but no replicas"))
        self.expect(cluster, 3)
        for dead, heir, copies in (second, third, 3), (third, None, 2), (far, None, 1):
            dead.kill()
            self.remove(cluster, dead)
            advice = self.sees(first, "fewer members than replicas: start nodes there")
            if heir:
                self.join(cluster, heir)
            else:
                self.paste(first, advice)
            self.expect(cluster, copies)

    def test_a_replacement_with_the_old_address_and_a_new_name(self):
        cluster = self.begin(3)
        dead = cluster[2]
        heir = cluster.add((dead.client_endpoint, dead.peer, dead.gossip, dead.monitor))
        cluster.set_seeds()
        dead.kill()
        heir.launch()
        self.sees(cluster[0], "if it replaces that node")
        for node in cluster.live():
            self.sees(node, "node3 is down")
            self.assertNotIn("correct", self.said(node) + node.errors())
        self.paste(cluster[0], self.sees(cluster[0], "if it replaces that node"))
        self.expect(cluster, 3)

    def test_a_node_that_has_left_joins_again(self):
        cluster = self.begin(4)
        node = cluster[3]
        self.assertEqual(ask(node, SECONDS, op="leave")["status"], "ok")
        self.sees(node, "join again with an empty data folder")
        node.stop()
        wipe(node)
        self.join(cluster, node)
        self.expect(cluster, 3)

    def test_paused_work(self):
        cluster = self.begin(2, r=1, w=1)
        first, second = cluster.nodes
        Ran("--node", first.client_endpoint, "pause", "all")
        second.stop()
        cluster.wait_down(second, seconds=SECONDS)
        self.assertEqual(ask(first, SECONDS, op="put", key=b"missed", value=b"v")["status"], "ok")
        second.start()
        self.paste(second, self.sees(second, "a member has paused its hints"))
        self.expect(cluster, 2)
        self.paste(first, self.sees(first, "paused here"))
        self.assertNotIn("paused", self.said(first))

    def test_a_dead_member_keeps_expired_values(self):
        cluster = self.begin(4)
        first, dead = cluster[0], cluster[3]
        dead.kill()
        first.restart()  # it forgets the clock of the dead one
        for key in KEYS[:20]:
            ask(first, SECONDS, op="put", key=b"short " + key, value=b"v", ttl=1)
        self.sees(first, "remove it if it will never return")
        self.remove(cluster, dead)
        self.expect(cluster, 3)
        wait_for(lambda: "expired" not in self.said(first), "the note to go", SECONDS, pause=0.3)

    def test_a_full_disk(self):
        if no_disk is not None:
            raise unittest.SkipTest(no_disk)
        cluster = self.new_cluster(3, settings=disk.SMALL_CACHE)
        with contextlib.closing(disk.Disk(cluster[2], 512 * disk.MB)) as volume:
            cluster.start()
            volume.leave(32 * disk.MB)
            self.sees(cluster[0], "writes are refused there: free some space")
            self.logs(cluster[2], "the disk is nearly full")
            self.fill(cluster[0])
            volume.leave(70 * disk.MB)
            self.sees(cluster[0], "no slots are copied there: free some space")
            volume.leave(400 * disk.MB)
            wait_for(lambda: "free some space" not in self.said(cluster[0]), "the note to go", SECONDS, pause=0.3)
            self.expect(cluster, 3)
            cluster.stop()

    def test_a_starved_node(self):
        """Its replica gets only the time that a busy program leaves on their processor."""
        cluster = self.begin(3)
        first, starved = cluster[0], cluster[2]
        processor = {min(os.sched_getaffinity(0))}
        busy = harness.launch(["-c", "while True: pass"], None, other=sys.executable)
        self.addCleanup(busy.wait)
        self.addCleanup(busy.kill)
        os.sched_setaffinity(busy.pid, processor)
        for path in pathlib.Path("/proc/%d/task" % starved.process.pid).iterdir():
            if (path / "comm").read_text() == "replica\n":
                os.sched_setaffinity(int(path.name), processor)
                os.sched_setscheduler(int(path.name), os.SCHED_IDLE, os.sched_param(0))
                replica = int(path.name)
        list(cluster.bulk(first, ({"op": "put", "key": b"load%d" % number, "value": bytes(5000)} for number in range(4000))))
        self.sees(first, "CPU time is short on node3: stop other programs")
        self.logs(starved, "stop other programs on this machine")
        self.assertNotIn("the disk has not answered", starved.errors())
        busy.kill()
        with contextlib.suppress(PermissionError):  # other programs may be busy too
            os.sched_setscheduler(replica, os.SCHED_OTHER, os.sched_param(0))
        self.expect(cluster, 3)


class Log(Operator):
    def test_a_wrong_setting_of_a_new_node(self):
        """The node has one mistake after the other."""
        cluster = self.begin(3, running=2)
        first, second, new = cluster.nodes
        right = dict(new.settings)
        for name, value, witness, words in (
                ("cluster/seeds", harness.free_endpoints(1)[0], new, "no seed has reported a cluster yet"),
                ("cluster/partitions", 32, new, "cluster/partitions differs"),
                ("advertise/gossip", second.gossip, first, "correct advertise/gossip of node3"),
                ("advertise/peer", second.peer, new, "correct its advertise/peer"),
                ("node/name", second.name, new, "choose another node/name")):
            new.settings = {**right, name: value}
            new.launch()
            self.logs(witness, words)
            cluster.kill([new])
            wipe(new)
        new.settings = {**right, "cluster/join": "manual"}
        new.launch()
        self.paste(new, self.logs(new, "cluster/join is manual"))
        self.expect(cluster, 3)

    def test_another_n_in_the_file(self):
        cluster = self.begin(3, n=1, r=1, w=1)
        node = cluster[0]
        node.stop()
        node.settings["cluster/n"] = 3
        node.launch()
        advice = self.logs(node, "To change n, start the node")
        node.wait_end()
        node.restart(settings={"cluster/n": 1})
        self.paste(node, advice)
        self.expect(cluster, 3)

    def test_a_removed_node_joins_again(self):
        cluster = self.begin(3)
        node = cluster[2]
        node.kill()
        self.remove(cluster, node)
        node.launch()
        self.logs(node, "this node was removed from the cluster")
        node.wait_end(SECONDS)
        wipe(node)
        self.join(cluster, node)
        self.expect(cluster, 3)

    def test_a_second_cluster_at_the_address_of_a_dead_member(self):
        cluster = self.begin(3, n=2, r=1)
        dead = cluster[2]
        dead.kill()
        other = self.new_cluster(1, n=2, prefix="other")
        heir = other.add((dead.client_endpoint, dead.peer, dead.gossip, dead.monitor), name=dead.name)
        other.set_seeds()
        other.start()
        self.logs(heir, "was not told to join")
        self.remove(cluster, dead)
        self.expect(cluster, 2)
        self.sees(heir, "healthy: cluster test, 2 of 2")

    def test_lost_partitions_are_imported(self):
        cluster = self.begin(3, n=1, r=1, w=1)
        first, dead, away = cluster.nodes
        at, export = ("--node", first.client_endpoint), os.path.join(first.folder, "export")
        self.assertEqual(Ran(*at, "export", export).status, 0)
        cluster.kill([dead, away])
        first.restart()  # it now lacks the table of the member that is away
        client = self.client_of(first)
        wait_for(lambda: client.op("remove", node=dead.name)["status"] == "ok", "the removal", SECONDS, pause=0.5)
        self.logs(first, "no remaining member has a copy")
        away.launch()
        wait_for(lambda: "are now empty" in first.errors() + away.errors(), "the loss", SECONDS)
        self.sees(first, "healthy: ")
        self.assertEqual(Ran(*at, "import", export).status, 0)
        self.expect(cluster, 1)

    def test_two_clusters_with_data(self):
        cluster, other = self.begin(1), self.new_cluster(1, prefix="other").start()
        self.assertEqual(ask(other[0], SECONDS, op="put", key=b"other", value=b"v")["status"], "ok")
        other[0].restart(settings={"cluster/seeds": cluster[0].gossip})
        self.paste(other[0], self.logs(cluster[0], "To keep that of node1"))
        cluster.nodes += other.nodes
        self.paste(cluster[0], self.sees(cluster[0], "each key has one copy"))
        self.expect(cluster, 2)
        self.assertEqual(ask(cluster[0], SECONDS, op="get", key=b"other", r=2)["values"], [b"v"])

    def test_a_cache_larger_than_the_memory(self):
        cluster = self.begin(1, settings={"store/cache": "%dMB" % (2 * os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE") >> 20)})
        self.logs(cluster[0], "write a smaller size, or auto")
        cluster[0].restart(settings={"store/cache": "auto"})
        self.assertEqual(cluster[0].errors().count("write a smaller size"), 1)
        self.expect(cluster, 1)

    def test_a_key_near_a_limit(self):
        cluster = self.begin(1, siblings=5)
        node = cluster[0]
        for number in range(4):
            ask(node, SECONDS, op="put", key=KEYS[0], value=b"%d" % number)
        self.logs(node, "get it, and put a merged value with that context")
        ask(node, SECONDS, op="put", key=KEYS[0], value=KEYS[0], context=ask(node, SECONDS, op="get", key=KEYS[0])["context"])
        self.expect(cluster, 1)


if __name__ == "__main__":
    no_disk = disk.enter()
    harness.main()
