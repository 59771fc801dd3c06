#!/usr/bin/python3
"""check_advice.py - `make suite OF=advice`: an operator does what `status` or the log says, and the cluster becomes healthy with as
many copies as its members can keep. A command is pasted into a shell as it was printed. advice.md lists all advice.
"""
import contextlib
import itertools
import os
import pathlib
import re
import resource
import shutil
import signal
import socket
import subprocess
import sys
import types
import unittest

import msgpack
import xxhash
import zmq

import certificates
import clock_shift
import disk
import harness
import secure
from advised import KEYS, SECONDS, Operator
from cluster import ask
from commands import Ran
from data_folders import wipe, wound
from harness import wait_for
from redis_gateway import RedisGateway
from sources import SOURCE

LEAP_SECONDS = 310  # over OVERDUE_STALLED_S
BUSY_PROGRAMS = 16  # Beside one, an idle thread still gets a turn each second.
ROWS = 16  # the type of the message `rows`


def rows(path):
    """The cells of each row of a document's tables."""
    text = re.sub(r"(?m)^\|.*\n\| ---.*\n", "", pathlib.Path(SOURCE, path).read_text())
    return [[cell.strip() for cell in line.split("|")[1:-1]] for line in text.splitlines() if line.startswith("|")]


class List(unittest.TestCase):
    maxDiff = None

    def test_each_message_of_the_log_is_listed(self):
        listed = {row[0] for row in rows("tests/cluster/advice.md")}
        advising = {row[0] for row in rows("docs/reference/log-messages.md") if not row[1].startswith("nothing")}
        self.assertEqual(advising - listed, set())

    def test_each_named_test_exists(self):
        for _, tests in rows("tests/cluster/advice.md"):
            for path, name in re.findall(r"`(?:(\S+):)?(test_\w+)`", tests):
                self.assertIn("def %s(" % name, pathlib.Path(SOURCE, "tests", path or "cluster/check_advice.py").read_text())

    def test_no_advice_drops_data_without_a_condition(self):
        """Each pair is a piece of advice, and what the same message must then say too."""
        rules = ((r"(?<!not )(?<! a )\b(start|restart|join|rebuild|or) [^.;:,]*an empty (data )?(directory|one)", "keep it|other nodes have copies|write the keys again"),
                 (r"(?i)(start|back)[^.;]* or (run )?`?(cartwheel )?remove\b", "never return|without that data"),
                 (r"(and add|and|with) --replace$", "has not switched yet|cannot be used"),
                 (r"join --merge", "Never merge"))
        messages = []
        for folder in "actors", "core", "store", "tools":
            for path in pathlib.Path(SOURCE, folder).rglob("*.c"):
                code = re.sub(r"(?s)/\*.*?\*/|'\\?\"'", "", path.read_text())
                messages += [re.sub(r'"[\s\\]*"', "", text)[1:].rstrip('" \n') for text in re.findall(r'(?:"(?:\\.|[^"\\\n])*"[\s\\]*)+', code)]
        self.assertGreater(len(messages), 1000)
        helps = ("The command is safe to repeat", "is not an empty directory", " and start with an empty one")  # a help, or a part
        self.assertEqual([text for text in messages for advice, condition in rules
                          if re.search(advice, text) and not re.search(condition, text) and not any(one in text for one in helps)], [])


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
        self.sees(node, "to join again, move its data directory aside")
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
        self.paste(first, self.sees(first, "paused on"))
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
        cluster = self.new_cluster(3, settings=disk.SMALL_CACHE)
        volume = self.small_disk(cluster, cluster[2])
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
        """Its replica gets only the time that busy programs leave on their processor."""
        cluster = self.begin(3)
        first, starved = cluster[0], cluster[2]
        processor = {min(os.sched_getaffinity(0))}
        programs = [harness.launch(["-c", "while True: pass"], None, other=sys.executable) for _ in range(BUSY_PROGRAMS)]
        for busy in programs:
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
        for busy in programs:
            busy.kill()
        with contextlib.suppress(PermissionError):  # other programs may be busy too
            os.sched_setscheduler(replica, os.SCHED_OTHER, os.sched_param(0))
        self.expect(cluster, 3)


class Purges(Operator):
    def begin_overdue(self):
        """node1 is paused, and has hints of keys that expire. Returns the cluster, and a function
        that lets time leap until the `status` of a node has the words."""
        cluster = self.new_cluster(2, r=1, w=1)
        library, shift = (pathlib.Path(cluster[0].folder, name) for name in ("shift.so", "shift"))
        subprocess.run(["cc", "-shared", "-fPIC", "-o", library, "-xc", "-"], input=clock_shift.SHIFT, text=True, check=True)
        for node in cluster.nodes:
            node.environment = {"LD_PRELOAD": str(library), "SHIFT_LINK": str(shift), "SHIFT_SUSPENDS": "yes"}
        self.fill(cluster.start()[0])
        self.must(cluster[0], "pause", "all")
        cluster[1].stop()
        for key in KEYS:
            ask(cluster[0], SECONDS, op="put", key=b"short " + key, value=b"v")
            ask(cluster[0], SECONDS, op="expire", key=b"short " + key, ttl=300)
        self.join(cluster, cluster[1])
        list(cluster.bulk(cluster[1], ({"op": "get", "key": b"short " + key, "r": 2} for key in KEYS)))  # These repair node2.
        leaps = itertools.count(LEAP_SECONDS, LEAP_SECONDS)

        def later(node, words):
            def leap():
                if words in self.said(node):
                    return True
                shift.with_suffix(".new").symlink_to(str(next(leaps)))
                shift.with_suffix(".new").replace(shift)
                return False
            wait_for(leap, words, 2 * SECONDS, pause=5)
        return cluster, later

    def expect_purged(self, cluster):
        wait_for(lambda: not any("purge" in self.said(node) for node in cluster.nodes), "the notes to go", 5 * SECONDS, pause=1)
        self.expect(cluster, 2)

    def test_purges_that_do_not_keep_up(self):
        """A node knows only its own pauses, so it blames the load."""
        cluster, later = self.begin_overdue()
        paused, other = cluster.nodes
        later(other, "add nodes, unless another node names a cause")
        later(paused, "because anti-entropy is paused")
        self.paste(paused, self.sees(paused, "paused on"))
        self.expect_purged(cluster)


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

    def test_a_changed_name(self):
        """The node has the only copy, and its name comes from a host that was renamed."""
        cluster = self.begin(1)
        node = cluster[0]
        node.stop()
        node.settings["node/name"] = "renamed"
        node.launch()
        setting, value = re.match(r"to start with its data, set (\S+) = (\w+)", self.logs(node, "to start with its data")).groups()
        node.wait_end()
        self.assertNotIn("empty", node.errors())
        node.restart(settings={setting: value})
        self.expect(cluster, 1)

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
        for node, named in itertools.product((cluster[0], other[0]), repeat=2):
            advice = self.logs(node, "both hold data. ")
            self.assertIn("%s (%s) is in cluster" % (named.name, named.gossip), advice)
            self.assertNotIn("--merge", advice)
        self.must(other[0], "join", "--merge", cluster[0].gossip)
        cluster.nodes += other.nodes
        self.paste(cluster[0], self.sees(cluster[0], "each key has one copy"))
        self.expect(cluster, 2)
        self.assertEqual(ask(cluster[0], SECONDS, op="get", key=b"other", r=2)["values"], [b"v"])

    def test_a_restored_cluster_meets_an_old_machine(self):
        """The second case of "Two clusters of one name": a count stays right, and a deleted key stays deleted."""
        cluster = self.begin(2, r=1, w=1)
        restored, old = cluster.nodes
        export = os.path.join(restored.folder, "export")
        for words in ("add", "orders", "100"), ("put", "session", "open"), ("export", export):
            self.must(restored, *words)
        cluster.stop()
        wipe(restored)
        restored.start()
        for words in ("import", export), ("add", "orders", "50"), ("delete", "session"):
            self.must(restored, *words)
        old.launch()
        ids = [wait_for(lambda: (ask(node, op="status") or {}).get("cluster_id"), "an id", SECONDS) for node in cluster.nodes]
        for node in cluster.nodes:
            self.sees(node, "recovery.md#two-clusters-of-one-name")
            said = " ".join(self.said(node).split())
            for one, cluster_id in zip(cluster.nodes, ids):
                self.assertIn("%s (%s) is in cluster %s" % (one.name, one.gossip, cluster_id), said)
            self.assertNotIn("merge", said + node.errors())
        old.stop()
        os.rename(old.data, old.data + "-old")
        self.join(cluster, old)
        self.expect(cluster, 2)
        self.assertEqual(self.must(old, "get", "orders"), "150")
        self.assertEqual(self.command(old, "get", "session").status, 1)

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


class Folders(Operator):
    def move_aside_folders(self, node):
        for folder in pathlib.Path(node.data).glob("aside-*"):
            shutil.move(folder, node.folder)

    def test_a_cluster_whose_members_do_not_answer(self):
        """The node has lost its data, and still knows the member. That one returns in the first cluster, and never in the second."""
        for returns in True, False:
            cluster = self.begin(2, r=1, w=1)
            self.expect(cluster, 2)
            member, node = cluster.nodes
            cluster.stop()
            path = pathlib.Path(node.data, "members.db")
            path.write_bytes(path.read_bytes().replace(b"charter", b"bharter"))
            node.launch()
            self.logs(node, "is salvaged")
            node.stop()
            self.move_aside_folders(node)
            node.launch()
            self.logs(node, "but none of its members answers")
            if returns:
                self.join(cluster, member)
            else:
                self.logs(node, "move this node's data directory elsewhere, make this node the first of its cluster/seeds, restart it, and run")
                node.stop()
                shutil.move(node.data, node.data + ".old")
                node.restart(settings={"cluster/seeds": node.gossip + " " + member.gossip})
                self.fill(node)
            self.expect(cluster, 2 if returns else 1)

    def test_a_machine_that_was_reverted_to_a_snapshot(self):
        """The client's context is that of a write which the node has made, and forgotten with its memory."""
        cluster = self.begin(3)
        token = msgpack.unpackb(ask(cluster[0], SECONDS, op="put", key=b"reverted", value=b"v")["context"][:-8])
        token[2][0][0][1] += 1000000  # the counter of the first actor
        context = msgpack.packb(token) + xxhash.xxh3_64_digest(msgpack.packb(token))
        self.assertEqual(ask(cluster[0], SECONDS, op="put", key=b"reverted", value=b"w", context=context)["status"], "ok")
        words = "and members that are up have all its keys, move the data directory aside"
        node = wait_for(lambda: next((one for one in cluster.nodes if words in one.errors()), None), words, SECONDS)
        node.stop()
        wipe(node)
        self.join(cluster, node)
        self.expect(cluster, 3)

    def test_old_files_that_take_the_room(self):
        cluster = self.new_cluster(3, settings=disk.SMALL_CACHE)
        node, copy = cluster[2], os.path.join(cluster[2].folder, "copy")
        volume = self.small_disk(cluster, node)
        self.fill(cluster.start()[0])
        keys = self.load(cluster, 700)  # The log has just begun its second file.
        node.restart()  # It drops the first one.
        node.stop()
        subprocess.run(["cp", "-aT", node.data, copy], check=True)  # It keeps the holes of the log.
        self.join(cluster, node)
        node.stop()
        wipe(node)
        subprocess.run(["cp", "-aT", copy, node.data], check=True)
        volume.leave(150 * disk.MB)  # Copies stop at 96 MB, so the data would fit, but not with a whole log file.
        node.launch()
        self.logs(node, "to fetch all data again: move the quarantined directories aside-*")
        self.move_aside_folders(node)
        self.expect(cluster, 3)
        cluster.wait_equal(keys, SECONDS)

    def test_damaged_metadata(self):
        """A member of a cluster is filled by the others. A single node needs its export."""
        for count in 3, 1:
            cluster = self.begin(count)
            node, export = cluster[-1], os.path.join(cluster[-1].folder, "export")
            wound(node, "charter", "0xc1")
            node.launch()
            self.logs(node, "move the directory aside, and keep it (`cartwheeld --export` reads its keys)")
            node.wait_end()
            status, _, errors = harness.run("--export", export, "--config", node.config)
            self.assertEqual(status, 0, errors)
            shutil.move(node.data, node.data + ".old")
            self.join(cluster, node)
            if count == 1:
                self.must(node, "import", export)
            self.expect(cluster, count)

    def test_a_folder_of_version_0_2(self):
        cluster = self.begin(1)
        node = cluster[0]
        wound(node, "charter", "0x98")
        node.launch()
        self.logs(node, "start this one with an empty directory and write the keys again")
        node.wait_end()
        wipe(node)
        self.fill(node.start())
        self.expect(cluster, 1)

    def test_a_compaction_without_room(self):
        cluster = self.new_cluster(1, settings=disk.SMALL_CACHE)
        node = cluster[0]
        volume = self.small_disk(cluster, node)
        self.fill(cluster.start()[0])
        for key in self.load(cluster, 600)[::3]:
            ask(node, SECONDS, op="delete", key=key, context=ask(node, SECONDS, op="get", key=key)["context"])
        node.restart()  # It drops its old logs, which would make room.
        volume.leave(16 * disk.MB)
        self.assertNotEqual(self.command(node, "compact").status, 0)
        needed = re.search(r"needs about (\d+) MB free.*make room", self.logs(node, "the compaction is incomplete"))[1]
        volume.leave((int(needed) + 1) * disk.MB)
        self.must(node, "compact")
        self.logs(node, "the databases are compacted")
        volume.leave(400 * disk.MB)
        self.expect(cluster, 1)


class Connections(Operator):
    def socket(self, kind):
        made = zmq.Context.instance().socket(kind)
        made.rcvtimeo = SECONDS * 1000
        self.addCleanup(made.close, 0)
        return made

    def test_closed_peer_ports_of_the_members(self):
        """The member advertises a port at which it does not listen yet."""
        cluster = self.new_cluster(2, r=1, w=1)
        member, new = cluster.nodes
        member.settings["advertise/peer"] = closed = harness.free_endpoints(1)[0]
        self.fill(member.start())
        new.launch()
        self.logs(new, "it reaches the peer port of no member; open those ports")
        member.restart(settings={"listen/peer": closed})
        self.expect(cluster, 2)

    def test_a_node_of_another_version(self):
        """The test stands in for that version of node3, by sending its frames. It takes their head from a frame of this version."""
        cluster = self.begin(3)
        first, _, old = cluster.nodes
        first.stop()
        cluster[1].stop()
        listener = self.socket(zmq.ROUTER)
        listener.bind(first.gossip)
        head = msgpack.unpackb(listener.recv_multipart()[-1], raw=True)[:8]
        listener.close(0)
        self.join(cluster, first, cluster[1])
        samples = pathlib.Path(SOURCE, "tests/formats/0.14.0/frames.txt").read_text()
        rows = msgpack.unpackb(bytes.fromhex(re.search(r" (9902%02x\w+)" % ROWS, samples)[1]))[8]
        sender = self.socket(zmq.DEALER)
        sender.connect(first.gossip)
        sender.send(msgpack.packb([head[0], ROWS, *head[2:], rows]))
        self.logs(first, "refused malformed gossip from node3; check that both nodes run the same version")
        sender.send(msgpack.packb([head[0] - 1, ROWS, *head[2:], rows]))
        self.logs(first, "incompatible version of Cartwheel; upgrade the older node")
        old.restart()
        self.expect(cluster, 3)

    def test_too_few_file_descriptors(self):
        cluster = self.begin(1)
        node = cluster[0]

        def restart(limit):
            node.host = types.SimpleNamespace(enter=lambda: resource.setrlimit(resource.RLIMIT_NOFILE, (limit, limit)))
            node.restart()

        def connect():
            stream = self.enterContext(socket.socket())
            stream.settimeout(1)
            stream.connect_ex(harness.host_port(node.client_endpoint))
            streams.append(stream)
        streams = []
        restart(256)
        wait_for(lambda: connect() or "nearly no file descriptors are left; raise `ulimit -n`" in node.errors(), "the warning", SECONDS, pause=0.02)
        node.stop()
        before, clients = len(node.errors()), min(len(streams), 400)
        for stream in streams:
            stream.close()
        restart(1024)
        for _ in range(clients):
            connect()
        self.expect(cluster, 1)
        self.assertNotIn("file descriptors", node.errors()[before:])

    def test_a_client_of_redis_at_the_port_of_a_node(self):
        cluster = self.begin(1)
        with socket.create_connection(harness.host_port(cluster[0].client_endpoint), SECONDS) as stream:
            stream.sendall(b"*2\r\n$3\r\nGET\r\n$4\r\nkey0\r\n")
            self.logs(cluster[0], "give the client the address of the gateway `cartwheel redis`")
        self.assertEqual(RedisGateway(self, cluster.nodes).connect()("GET", "key0"), b"key0")
        self.expect(cluster, 1)


class Security(Operator):
    def hang_up(self, node, words):
        """Sends SIGHUP, and waits for a new line with the words. Returns the new lines."""
        before = len(node.errors())
        node.process.send_signal(signal.SIGHUP)
        self.sees(node, words, lambda node: node.errors()[before:])
        return node.errors()[before:]

    def test_mistakes_in_a_change_of_the_secret(self):
        """One node gets a wrong file at first. Later it starts with a folder from before the change."""
        cluster, secret = self.enterContext(secure.Secure(2, r=1)), secure.new_secret()
        node, copy = cluster[1], os.path.join(cluster[1].folder, "copy")
        cluster.up()
        self.fill(node)
        self.must(node, "backup", copy)
        path = pathlib.Path(node.folder, "cluster.secret")
        path.touch(0o600)
        path.write_text(secret + "\n")
        self.hang_up(node, "a change needs two lines: `open`, then the new secret")
        path.write_text("open\n%s\n" % secret)
        path.chmod(0o644)
        self.hang_up(node, "give this user the file, with mode 600")
        path.chmod(0o600)
        self.hang_up(node, "the spare port takes the new secret")
        cluster.give("open", secret)
        cluster.must("secret", "finish", "--force")
        cluster.stop()
        shutil.rmtree(node.data)
        shutil.copytree(copy, node.data)
        node.start()
        cluster.up()
        self.logs(node, "had gone back to the first line; it serves only the new secret from now on. Delete that line")
        cluster.give(secret)
        token = cluster.must("user", "add", "chief", "--operator")
        for one in cluster.nodes:
            one.variables = {"CARTWHEEL_TOKEN": token}
            one.client_class = lambda endpoint: secure.TokenClient(endpoint, token)
        self.expect(cluster, 2)
        self.assertNotIn("secret", self.said(node))

    def test_faults_in_the_folders_of_certificates(self):
        cluster = self.new_cluster(3)
        first, folder = cluster[0], pathlib.Path(cluster[0].folder)
        certificates.set_up(folder)
        chief = str(folder / "chief.cert")
        for node in cluster.nodes:
            own = str(folder / (node.name + ".cert"))
            node.settings.update({"security/" + name: str(folder / name) for name in ("nodes", "clients", "operators")})
            node.settings.update({"security/curve": "yes", "security/certificate": own})
            node.credentials = "--server-key", own, "--certificate", chief
            node.client_class = lambda endpoint, own=own: certificates.Client(endpoint, chief, own)
        self.fill(cluster.start()[0])
        stray = folder / "clients" / "notes.cert"
        stray.write_text("not a key\n")
        self.hang_up(first, "%s is ignored: it is not a certificate" % stray)
        stray.unlink()
        self.assertNotIn("ignored", self.hang_up(first, "certificates reloaded"))
        (folder / "nodes").rename(folder / "moved")
        self.hang_up(first, "the previous certificates stay in use")
        self.expect(cluster, 3)
        (folder / "moved").rename(folder / "nodes")
        self.assertNotIn("level=error", self.hang_up(first, "certificates reloaded"))
        self.expect(cluster, 3)


if __name__ == "__main__":
    Operator.no_disk = disk.enter()
    harness.main()
