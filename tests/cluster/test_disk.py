#!/usr/bin/python3
# tier: release
# queue: heavy
"""test_disk.py - disks that fill up, each a small file system in memory: a node refuses writes as `read_only` before its store
breaks, goes on with reads, and takes writes again by itself once there is room; the others of its cluster take its writes
as hints meanwhile. Nothing that was acknowledged is lost, however fast the disk fills. Deletes go on, and make room; a
compaction gives it back to the file system.

Where no file system can be mounted, all is skipped.
"""
import os
import re
import threading
import time

import zmq

import documents
import harness
from cluster import ClusterCase, ask, seeds_all
from commands import DONE, REFUSED, Ran
from disk import MB, SMALL_CACHE, Disk, enter
from harness import Node, pack, unpack, wait_for
from sharded import Sharded
from subscriber import Subscriber

RESERVE = 64 * MB  # of messages/limits.h
PARTITIONS = 16
FULL_SECONDS = 120

no_disk = "it was not tried"  # why no file system can be mounted, or None


def value_of(number, size):
    return (b"value %d;" % number).ljust(size, b".")


def file_bytes(node):
    return sum(os.path.getsize(os.path.join(node.data, name)) for name in ("data.db", "hints.db"))


def put(node, key, value=b"x", **fields):
    return ask(node, seconds=20, op="put", key=key, value=value, **fields)["status"]


class Full(ClusterCase):
    def setUp(self):
        if no_disk:
            self.skipTest(no_disk)
        super().setUp()

    def new_disk(self, node, size):
        disk = Disk(node, size)
        self.addCleanup(disk.close)
        return disk

    def loaded_cluster(self, number, count, size, **settings):
        """Nodes on small disks, with keys. A tenth of the keys begins with `kept/`, the others with `old/`."""
        cluster = self.new_cluster(number, seeds=seeds_all, partitions=PARTITIONS, interval=200,
                                   settings={"store/engine": "bdb", "request/timeout": 20000, **SMALL_CACHE, **settings})
        self.disks = [self.new_disk(node, 3 * RESERVE + 3 * count * size) for node in cluster.nodes]
        cluster.start()
        self.keys = {(b"old/%d" if i % 10 else b"kept/%d") % i: value_of(i, size) for i in range(count)}
        for _, reply in cluster.bulk(cluster[0], [dict(op="put", key=key, value=value, w=number) for key, value in self.keys.items()]):
            self.assertEqual(reply["status"], "ok", reply)
        return cluster

    def fill(self, cluster):
        """Makes each disk just too full for writes, and with no old log file that a checkpoint would free."""
        for node, disk in zip(cluster.nodes, self.disks):
            def is_full():
                logs = [name for name in os.listdir(node.data) if name.startswith("log.")]
                disk.leave(RESERVE - 2 * MB)
                return len(logs) == 1 and ask(node, seconds=20, op="stats")["disk_full"]
            wait_for(is_full, "a full disk", 30)

    def delete_old(self, cluster):
        ran = Ran("--node", cluster[0].client_endpoint, "delete", "--prefix", "old/", "--yes")
        self.assertEqual(ran.status, DONE, ran)

    def check_kept(self, cluster):
        for request, reply in cluster.bulk(cluster[0], [dict(op="get", key=key) for key in self.keys]):
            key = request["key"]
            self.assertEqual(reply["values"], [self.keys[key]] if key.startswith(b"kept/") else [], key)


class Alone(Full):
    def fill_up(self, node, size, window, first=0):
        """New keys as fast as they are taken, until one is refused. Returns the acknowledged ones and the refused ones."""
        socket = zmq.Context.instance().socket(zmq.DEALER)
        self.addCleanup(socket.close)
        socket.linger = 0
        socket.connect(node.client_endpoint)
        flights, sent, answered, refused = set(), first, [], []
        limit = time.monotonic() + FULL_SECONDS
        while flights or not refused:
            self.assertLess(time.monotonic(), limit, "%d writes, and not full\n%s" % (sent, node.story()))
            while len(flights) < window and not refused:
                socket.send_multipart([b"", pack({"op": "put", "key": b"%d" % sent, "value": value_of(sent, size),
                                                  "id": sent, "timeout": 20000})])
                flights.add(sent)
                sent += 1
            if not socket.poll(1000):
                self.assertTrue(node.alive(), node.story())
                continue
            reply = harness.check_reply(unpack(socket.recv_multipart()[1]), None)
            flights.remove(reply["id"])
            if reply["status"] == "ok":
                answered.append(reply["id"])
            else:
                self.assertIn(reply["status"], ("read_only", "overloaded"), reply)
                if reply["status"] == "read_only":
                    refused.append(reply["id"])
        return answered, refused

    def through(self, disk_size, size, window, **settings):
        with Node(start=False, value=max(size, MB), interval=100,
                  settings={"store/engine": "bdb", "request/timeout": 20000, **settings}) as node:
            disk = self.new_disk(node, disk_size)
            stream = Subscriber(node, (b"store", b"stats"))
            self.addCleanup(stream.close)
            node.start()
            answered, _ = self.fill_up(node, size, window)
            free = disk.free()
            print("%d values of %d KB: read_only with %d MB free" % (len(answered), size // 1024, free // MB), flush=True)
            self.assertGreater(free, 0)
            self.assertGreater(len(answered), 0)
            self.assertIn("the disk is nearly full", node.errors())
            wait_for(lambda: [event for topic, event in stream.pending()
                              if topic == "store" and event["event"] == "disk_full"], "the event")
            # Reads go on, also of what needs the disk, and nothing is stored.
            for number in answered[::max(1, len(answered) // 50)]:
                reply = node.client.op("get", key=b"%d" % number)
                self.assertEqual(reply.get("values"), [value_of(number, size)])
            # A checkpoint may have freed log files. Only the node knows how much more the disk can take.
            more, refused = self.fill_up(node, size, window, first=10 ** 9)
            answered += more
            self.assertEqual(node.client.op("get", key=b"%d" % refused[0])["status"], "not_found")
            for left, needed in re.findall(r"(\d+) MB free\): writes are refused until (\d+) MB", node.errors()):
                self.assertLess(int(left), int(needed))
            # Room again.
            disk.resize(2 * disk_size)
            wait_for(lambda: node.client.op("put", key=b"yes", value=b"x")["status"] == "ok", "writes to be taken")
            wait_for(lambda: [event for topic, event in stream.pending()
                              if topic == "store" and event["event"] == "disk_room"], "the event")
            node.restart()
            for number in answered:
                reply = node.client.op("get", key=b"%d" % number)
                self.assertEqual(reply.get("values"), [value_of(number, size)], "key %d" % number)

    def test_small_values(self):
        self.through(RESERVE + 40 * MB, 1000, 256)

    def test_large_values(self):
        self.through(RESERVE + 300 * MB, 1 * MB, 64)

    def test_the_largest_values(self):
        self.through(RESERVE + 1000 * MB, 16 * MB, 24)

    def test_a_large_cache(self):
        """It can hold more than the disk: a checkpoint would fill it."""
        self.through(RESERVE + 500 * MB, 4 * MB, 16, **{"store/cache": "1GB"})

    def test_a_small_disk(self):
        self.through(RESERVE + 20 * MB, 5000, 64)

    def test_a_start_on_a_full_disk(self):
        """A node that was full when it ended starts, and serves what it has."""
        with Node(start=False, settings={"store/engine": "bdb", **SMALL_CACHE}) as node:
            disk = self.new_disk(node, RESERVE + 40 * MB)
            node.start()
            self.assertEqual(node.client.op("put", key=b"key", value=b"value")["status"], "ok")
            disk.leave(RESERVE // 2)
            wait_for(lambda: node.client.op("put", key=b"no", value=b"x")["status"] == "read_only", "read_only")
            node.kill()
            node.start()
            self.assertEqual(node.client.op("get", key=b"key")["values"], [b"value"])
            wait_for(lambda: node.client.op("put", key=b"no", value=b"x")["status"] == "read_only", "read_only")
            said = Ran("--node", node.client_endpoint, "status", "--check")
            self.assertEqual((said.status, said.out[:36]), (REFUSED, b"unavailable: no key can be written; "), said)

    def test_new_shards_wait_for_room(self):
        cluster = Sharded(1, settings={"store/engine": "bdb", **SMALL_CACHE})
        self.addCleanup(cluster.close)
        node = cluster[0]
        self.new_disk(node, 4 * RESERVE)
        cluster.settle().fill(10)
        cluster.reshard(node, 4)
        wait_for(lambda: (ask(node, op="status") or {}).get("ready"), "the first shard", 30)
        self.assertRegex(node.errors(), r"(?s)the disk lacks \d+ MB for node/shards = 4.*running 1 shards")
        self.assertEqual((put(node, b"yes"), cluster.lost(), list(node.shards())), ("ok", [], ["node1"]))
        self.assertRegex(Ran("--node", node.client_endpoint, "status").out, rb"(?s)^degraded.*3 shards of node1 have not started; its disk lacks \d+ MB")
        cluster.stop()

    def test_a_raise_is_undone_on_a_disk_that_has_filled(self):
        for before, after, free in (1, 4, 5 * RESERVE // 2), (3, 4, 4 * RESERVE - MB):
            with self.subTest(before=before), Sharded(before, settings={"store/engine": "bdb", **SMALL_CACHE}) as cluster:
                node = cluster[0]
                disk = self.new_disk(node, 20 * RESERVE)
                cluster.settle().fill()
                for number in range(40):
                    self.assertEqual(put(node, b"large%d" % number, os.urandom(MB // 2)), "ok")
                cluster.reshard(node, after)
                wait_for(lambda: (ask(node, op="status") or {}).get("ready") and "node1#4" in cluster.slots(), "a slot to move", 60)
                disk.leave(free)
                wait_for(lambda: "the disk is nearly full" in node.errors(), "a full disk")
                node.stop()
                disk.leave(free)
                cluster.reshard(node, before)
                cluster.settle()
                self.assertEqual(cluster.lost(), [])
                wait_for(lambda: put(node, b"again") == "ok", "writes to be taken")

    def test_each_shard_keeps_a_reserve(self):
        cluster = Sharded(2, settings={"store/engine": "bdb", **SMALL_CACHE})
        self.addCleanup(cluster.close)
        disk = self.new_disk(cluster[0], 4 * RESERVE)
        cluster.settle().fill(10)
        disk.leave(3 * RESERVE // 2)  # enough for a node without shards
        wait_for(lambda: cluster[0].errors().count("the disk is nearly full") >= 2, "both shards to refuse writes")
        self.assertEqual(put(cluster[0], b"no"), "read_only")
        self.assertEqual(cluster.lost(), [])
        cluster.stop()


class Deletes(Full):
    def test_the_log_of_deletes_does_not_fill_the_disk(self):
        """It is larger than the free space, and comes faster than checkpoints."""
        cluster = self.loaded_cluster(1, 400, MB // 4)
        self.fill(cluster)
        self.delete_old(cluster)
        wait_for(lambda: put(cluster[0], b"new") == "ok", "writes to be taken")
        self.check_kept(cluster)

    def test_freed_pages_are_room_until_they_are_used(self):
        cluster = self.loaded_cluster(1, 300, 50000)
        node = cluster[0]
        self.fill(cluster)
        for key in list(self.keys)[:100]:
            context = ask(node, seconds=20, op="get", key=key)["context"]
            self.assertEqual(ask(node, seconds=20, op="delete", key=key, context=context)["status"], "ok")
        wait_for(lambda: put(node, b"new") == "ok", "writes to be taken")
        taken = next(i for i in range(1000) if put(node, b"new/%d" % i, value_of(i, 50000)) != "ok")
        self.assertTrue(80 < taken < 130, taken)

    def test_three_full_disks_with_small_values(self):
        """No page becomes empty, so the nodes have to compact."""
        cluster = self.loaded_cluster(3, 8000, 350, **{"delete/grace": 1})
        node = cluster[0]
        self.assertEqual(put(node, b"basket", field=b"milk", w=3), "ok")
        self.assertEqual(put(node, b"basket", field=b"eggs", w=3), "ok")
        self.assertEqual(Ran("--node", node.client_endpoint, "add", "sold").status, DONE)
        self.fill(cluster)
        self.assertEqual(put(node, b"new"), "read_only")
        for words in (["basket", "--field", "milk"], ["sold"]):
            ran = Ran("--node", node.client_endpoint, "delete", *words)
            self.assertEqual(ran.status, DONE, ran)
        self.assertEqual(Ran("--node", node.client_endpoint, "get", "basket", "--fields").out.split(), [b"eggs", b"x"])
        self.delete_old(cluster)
        wait_for(lambda: put(node, b"new", w=3, strict=True) == "ok", "writes to be taken", 60)
        self.check_kept(cluster)

    def test_a_checkpoint_ends_a_refusal(self):
        """The room for dirty pages is lacking, and too little is logged for a checkpoint to be due."""
        cluster = self.loaded_cluster(1, 50, 10000)
        self.disks[0].leave(RESERVE // 2)
        wait_for(lambda: put(cluster[0], b"no") == "read_only", "read_only")
        self.disks[0].leave(RESERVE + 5 * MB)
        wait_for(lambda: put(cluster[0], b"yes") == "ok", "writes to be taken")


class Compact(Full):
    def compact(self, node):
        ran = Ran("--node", node.client_endpoint, "compact")
        self.assertEqual(ran.status, DONE, ran)
        self.assertIn(b"the node's databases take", ran.out)

    def test_by_itself_and_by_the_command(self):
        cluster = self.loaded_cluster(1, 600, 50000)
        node = cluster[0]
        before = file_bytes(node)
        self.assertEqual(ask(node, op="compact", watch=True)["status"], "bad_request")
        self.delete_old(cluster)
        wait_for(lambda: "the databases are compacted" in node.errors(), "a compaction", 30)
        self.assertLess(file_bytes(node), before / 5)
        self.compact(node)
        self.assertEqual(ask(node, op="compact", watch=True)["percent"], 100)
        node.kill()
        node.start()
        self.check_kept(cluster)

    def test_without_room_for_a_copy(self):
        cluster = self.loaded_cluster(1, 1200, 50000)
        node = cluster[0]
        self.fill(cluster)
        ran = Ran("--node", node.client_endpoint, "delete", "--prefix", "old/1", "--yes")
        self.assertEqual(ran.status, DONE, ran)
        before = file_bytes(node)
        self.compact(node)
        self.assertLess(file_bytes(node), before - 10 * MB)
        self.delete_old(cluster)
        self.check_kept(cluster)


class Changes(Full):
    """node1 has 20 MB of values, and room for a fifth of those of node2."""

    def setUp(self):
        super().setUp()
        self.cluster = self.new_cluster(2, seeds=seeds_all, partitions=PARTITIONS, interval=200, n=1, r=1, w=1,
                                        settings={"store/engine": "bdb", "request/timeout": 20000, **SMALL_CACHE})
        self.small, self.other = self.cluster.nodes
        self.disk = self.new_disk(self.small, 8 * RESERVE)
        self.cluster.start()
        self.keys = {b"kept/%d" % i: value_of(i, 100000) for i in range(400)}
        for key, value in self.keys.items():
            self.assertEqual(put(self.small, key, value, strict=True), "ok")
        self.disk.leave(RESERVE + 36 * MB)
        wait_for(lambda: self.status()["room"] < 8 * MB, "the disk to be measured", FULL_SECONDS)

    def status(self):
        return ask(self.small, seconds=20, op="status")

    def command(self, *words, status=DONE):
        ran = Ran("--node", self.other.client_endpoint, "--timeout", "20000", *words)
        self.assertEqual(ran.status, status, ran)
        return ran.out.decode() + ran.err

    def stall(self, words, **request):
        """The command refuses. The op begins the change, which stops while clients still have room."""
        self.assertIn("node1 would get about", self.command(*words, status=REFUSED))
        self.assertEqual(ask(self.other, seconds=20, **request)["status"], "ok")
        wait_for(lambda: "disk space is short on node1" in self.command("status"), "the copies to stop", FULL_SECONDS, pause=0.3)
        for number in range(50):
            self.assertEqual(put(self.small, b"new/%d" % number, strict=True), "ok")
        self.assertNotIn("writes are refused", self.small.errors())

    def check_as_before(self):
        wait_for(lambda: [(one["state"], one["slots"]) for one in self.status()["members"]] == [("up", PARTITIONS // 2)] * 2,
                 "the former slots", FULL_SECONDS)
        for key, value in self.keys.items():
            self.assertEqual(ask(self.other, seconds=20, op="get", key=key, strict=True).get("values"), [value])

    def test_more_replicas(self):
        self.stall(["replicas", "2"], op="replicas", n=2)
        self.command("replicas", "1")
        self.check_as_before()

    def test_a_leave(self):
        self.stall(["leave"], op="leave")
        self.command("leave", "--cancel")
        self.check_as_before()


class Three(Full):
    def put(self, node, number):
        return ask(node, seconds=10, op="put", key=b"key-%d" % number, value=value_of(number, 500))

    def test_one_of_three(self):
        cluster = self.new_cluster(3, seeds=seeds_all, partitions=PARTITIONS, interval=200, durability="batch",
                                   settings={"store/engine": "bdb", "request/timeout": 5000, "repair/interval": 3, **SMALL_CACHE})
        victim, others = cluster[0], cluster.nodes[1:]
        disk = self.new_disk(victim, RESERVE + 300 * MB)
        stream = Subscriber(victim, (b"store",))
        self.addCleanup(stream.close)
        cluster.start()
        for number in range(200):
            self.assertEqual(self.put(cluster[number % 3], number)["status"], "ok")
        disk.leave(RESERVE // 2)
        wait_for(lambda: [event for _, event in stream.pending() if event["event"] == "disk_full"], "the event")
        for number in range(200, 600):  # w = 2 of the others, whoever is asked
            reply = self.put(cluster[number % 3], number)
            self.assertEqual(reply["status"], "ok", reply)
        for number in range(0, 600, 7):
            reply = ask(victim, seconds=10, op="get", key=b"key-%d" % number)
            self.assertEqual(reply["values"], [value_of(number, 500)], "reads still work")
        reply = ask(victim, seconds=10, op="put", key=b"all", value=b"x", w=3, strict=True)
        self.assertIn(reply["status"], ("read_only", "unavailable", "unknown"), reply)
        # Of what the full node coordinates itself nobody may have a hint; that is left to anti-entropy.
        self.assertGreaterEqual(sum(ask(node, op="status")["hints"] for node in others), 250)
        self.assertTrue(all(node.alive() for node in cluster.nodes))
        disk.resize(1000 * MB)
        wait_for(lambda: [event for _, event in stream.pending() if event["event"] == "disk_room"], "the event")
        cluster.wait_drained()
        cluster.wait_equal([b"key-%d" % number for number in range(600)])
        cluster.stop(others)
        for node in others:
            cluster.wait_down(node, [victim])
        for number in range(600):
            reply = ask(victim, seconds=10, op="get", key=b"key-%d" % number, r=1)
            self.assertEqual(reply["values"], [value_of(number, 500)])
        cluster.stop()


class Compressed(Full):
    """About 65 MB of values, and a disk with room for a compressed copy but not for an expanded one."""
    NUMBERS, ITEMS, TIGHT = range(600), 1400, RESERVE + 48 * MB

    def begin(self, number=1, **settings):
        self.cluster = self.new_cluster(number, seeds=seeds_all, partitions=PARTITIONS, interval=200, n=1, r=1, w=1,
                                        settings={"store/engine": "bdb", "request/timeout": 20000, **SMALL_CACHE, **settings})
        self.node = self.cluster[0]
        self.disk = self.new_disk(self.node, 8 * RESERVE)
        self.cluster.start()

    def tighten(self, **settings):
        self.node.restart(settings=settings)  # It drops its old logs, which would make room.
        self.disk.leave(self.TIGHT)

    def test_a_compressing_copy_needs_less_room_and_an_expanding_one_more(self):
        self.begin()
        documents.fill(self.cluster, self.NUMBERS, items=self.ITEMS)
        self.tighten(**documents.ZSTD)
        self.assertNotIn("in place", documents.command(self.node, "compact"))
        self.assertLess(file_bytes(self.node), 16 * MB)
        documents.turn_off(self.node)
        self.disk.leave(self.TIGHT)
        said = documents.command(self.node, "compact", status=REFUSED)
        self.assertIn(documents.CLOSED, said)
        self.disk.leave((int(re.search(r"needs about (\d+) MB free", said)[1]) + 1) * MB)
        self.assertIn(documents.OPEN, documents.command(self.node, "compact"))
        documents.expect(self, self.cluster, self.NUMBERS, items=self.ITEMS)

    def test_a_copy_of_values_that_do_not_compress_stops_early(self):
        self.begin(**documents.ZSTD)
        for number in self.NUMBERS:
            self.assertEqual(put(self.node, b"%d" % number, self.rng.randbytes(110000)), "ok")
        self.tighten()
        said, least = [], self.disk.free()
        compaction = threading.Thread(target=lambda: said.append(documents.command(self.node, "compact")))
        compaction.start()
        while compaction.is_alive():
            least = min(least, self.disk.free())
        self.assertIn("compacted in place, which compresses no record and keeps the dictionary", said[0])
        self.assertAlmostEqual(int(re.search(r"needs about (\d+) MB free", said[0])[1]), 64 + 70, delta=5)
        self.assertGreater(least, RESERVE + 16 * MB)

    def test_a_salvage_that_expands_asks_for_more_room(self):
        self.begin(**documents.ZSTD)
        documents.fill(self.cluster, self.NUMBERS, items=self.ITEMS)
        self.tighten()
        self.node.stop()
        with open(os.path.join(self.node.data, "hints.db"), "r+b") as file:
            file.write(b"\xff" * 512)
        refused = harness.run("--salvage", "--config", self.node.config, "--set", "store/compression=none")
        self.assertGreater(int(re.search(r"a salvage needs (\d+) MB free", refused[1] + refused[2])[1]), 64 + 65)
        self.assertEqual(harness.run("--salvage", "--config", self.node.config, timeout=FULL_SECONDS)[0], 0)
        self.node.start()
        documents.expect(self, self.cluster, self.NUMBERS, items=self.ITEMS)

    def test_new_replicas_need_only_their_compressed_size(self):
        self.begin(2, **documents.ZSTD)
        documents.fill(self.cluster, self.NUMBERS, items=self.ITEMS)
        self.tighten()
        self.cluster.wait_ready()
        wait_for(lambda: 0 < ask(self.node, op="status").get("room", 0) < 20 * MB, "the disk to be measured", FULL_SECONDS)
        self.assertGreater(ask(self.cluster[1], op="status")["bytes"], 24 * MB)
        self.assertNotIn("disk space is short", documents.command(self.node, "replicas", "2"))


if __name__ == "__main__":
    no_disk = enter()  # before ZeroMQ makes a thread
    harness.main()
