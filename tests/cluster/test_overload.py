#!/usr/bin/python3
# tier: release
# queue: heavy
"""test_overload.py - more than a node can take: a peer that stands still, a client that never reads, more clients and
larger values than there is memory for, more connections than there are file descriptors, and states of many large
siblings. Who is not at fault is served as before, the others are told `overloaded` or nothing, and memory stays
bounded; the figures are printed.

Environment: STUCK_SECONDS (4), for how long a peer stands still.
"""
import contextlib
import ctypes
import itertools
import os
import resource
import select
import selectors
import socket
import time

import msgpack
import zmq

import harness
import network
from cluster import ClusterCase
from harness import Client, Node, host_port, pack, wait_for

MB = 1024 * 1024
STUCK_SECONDS = float(os.environ.get("STUCK_SECONDS", 4))
WELL_SECONDS = 3  # before and after
FLIGHTS = 4  # requests in flight on each node
KEYS = 100
SIZES = (64 * 1024, 200_000, 500_000, 900_000)
RSS_STUCK = 450 * MB  # that a node may gain while a peer stands still: caches, and what waits for it
RSS_DEAF = 400 * MB  # the limits: 32 MB of replies for each of four that do not read, and 256 MB in progress
RSS_HEARD = 50 * MB  # above what it was, once their connections are closed
RSS_FLOOD = 1500 * MB  # usually 700 to 1100; more of what ZeroMQ has read waits where the machine is busy
RSS_BURST = 900 * MB  # 160 MB that arrive, 256 MB in progress, and their copies
RSS_AFTER = 150 * MB  # above what it was, some seconds after a flood
PR_CAPBSET_DROP = 24
CROWD = 800  # connections of which most are too many for a node with few file descriptors
SPARE = 4  # file descriptors that nobody who connects may take, however late the gates wake
KNOCKS_SECONDS = 4  # who was not let in knocks again after 1 and 3 s, all at once: TCP does
READ_TIMEOUT_SECONDS = 20  # when the kernel closes the connection of who does not read

no_network = "it was not tried"  # why no wire can be cut or made slow, or None


def percentile(values, share):
    ordered = sorted(values)
    return ordered[min(len(ordered) - 1, int(len(ordered) * share))] if ordered else 0.0


def cpu_share(pid, seconds=0.5):
    """How much of a core the process takes just now: a rate, which no condition but time can give."""
    def ticks():
        with open("/proc/%d/stat" % pid) as file:
            return sum(int(word) for word in file.read().rsplit(")", 1)[1].split()[11:13])
    before = ticks()
    time.sleep(seconds)
    return (ticks() - before) / os.sysconf("SC_CLK_TCK") / seconds


def descriptors(pid):
    """How many file descriptors a process uses, without those that actors/runtime/net/connection_limit.c holds to have them when it must."""
    folder, used = "/proc/%d/fd" % pid, 0
    for name in os.listdir(folder):
        with contextlib.suppress(FileNotFoundError):
            used += os.readlink(os.path.join(folder, name)) != "/"
    return used


class Worker:
    """Keeps one node busy: overwrites and reads keys of its own, FLIGHTS requests at a time."""

    def __init__(self, node, number):
        self.client = Client(node.client_endpoint)
        self.prefix = b"worker %d " % number
        self.counter = itertools.count()
        self.contexts = {}
        self.flights = {}
        self.idle = {b"%s%d" % (self.prefix, index) for index in range(KEYS)}
        self.latencies = []
        self.statuses = {}

    def send(self):
        while len(self.flights) < FLIGHTS:
            number = next(self.counter)
            key = self.idle.pop()
            fields = {"op": "get", "key": key, "id": number, "timeout": 5000}
            if number % 2 == 0:
                fields.update(op="put", value=bytes(SIZES[number // 2 % len(SIZES)]))
                if key in self.contexts:
                    fields["context"] = self.contexts[key]
            self.flights[number] = (key, time.monotonic())
            self.client.send(fields)

    def receive(self):
        while self.client.socket.poll(0):
            reply = harness.check_reply(self.client.receive(), None)
            key, began = self.flights.pop(reply["id"])
            self.latencies.append(time.monotonic() - began)
            self.statuses[reply["status"]] = self.statuses.get(reply["status"], 0) + 1
            if "context" in reply:
                self.contexts[key] = reply["context"]
            self.idle.add(key)


class Stuck(ClusterCase):
    def phase(self, title, workers, nodes, seconds):
        for worker in workers:
            worker.latencies, worker.statuses = [], {}
        most = [0] * len(nodes)
        limit = time.monotonic() + seconds
        while time.monotonic() < limit:
            for worker in workers:
                worker.send()
                worker.receive()
            most = [max(peak, node.rss()) for peak, node in zip(most, nodes)]
            time.sleep(0.002)
        latencies = sum((worker.latencies for worker in workers), [])
        statuses = {}
        for worker in workers:
            for status, count in worker.statuses.items():
                statuses[status] = statuses.get(status, 0) + count
        print("%-22s %6.0f /s  p50 %6.1f ms  p99.9 %7.1f ms  most %7.1f ms  RSS %s MB  %s" % (
            title, len(latencies) / seconds, 1000 * percentile(latencies, 0.5), 1000 * percentile(latencies, 0.999),
            1000 * max(latencies, default=0), [peak // MB for peak in most], statuses), flush=True)
        return statuses, most

    def test_a_peer_that_stands_still(self):
        cluster = self.new_cluster(3, n=3, r=2, w=2, durability="periodic", partitions=16)
        cluster.start()
        others = cluster.nodes[:2]
        workers = [Worker(node, number) for number, node in enumerate(others)]
        for worker in workers:
            self.addCleanup(worker.client.close)
        before, _ = self.phase("all three", workers, others, WELL_SECONDS)
        base = [node.rss() for node in others]
        cluster[2].pause()
        stuck, most = self.phase("one stands still", workers, others, STUCK_SECONDS)
        cluster[2].resume()
        after, _ = self.phase("it goes on", workers, others, WELL_SECONDS)
        for statuses in (before, stuck, after):
            self.assertLessEqual(set(statuses), {"ok", "not_found", "overloaded"}, statuses)
            self.assertGreater(statuses.get("ok", 0), 5)
        for node, least, peak in zip(others, base, most):
            self.assertLess(peak - least, RSS_STUCK, "%s grew from %d to %d MB" % (node.name, least // MB, peak // MB))
        cluster.stop()


    def test_a_peer_on_a_slow_link(self):
        if no_network:
            self.skipTest(no_network)
        hosts = network.Network(3)
        self.addCleanup(hosts.close)
        cluster = self.new_cluster(3, network=hosts, n=3, r=2, w=2, durability="periodic", partitions=16)
        cluster.start()
        others = cluster.nodes[:2]
        workers = [Worker(node, number) for number, node in enumerate(others)]
        for worker in workers:
            self.addCleanup(worker.client.close)
        self.phase("all three", workers, others, WELL_SECONDS)
        base = [node.rss() for node in others]
        how = hosts.hosts[2].slow()
        if how is None:
            self.skipTest("no link can be made slow here")
        slow, most = self.phase("one is slow (%s)" % how, workers, others, STUCK_SECONDS)
        self.assertLessEqual(set(slow), {"ok", "not_found", "overloaded"}, slow)
        self.assertGreater(slow.get("ok", 0), 5)
        for node, least, peak in zip(others, base, most):
            self.assertLess(peak - least, RSS_STUCK, "%s grew from %d to %d MB" % (node.name, least // MB, peak // MB))
        hosts.hosts[2].slow(False)
        cluster.stop()


class Deaf(harness.Case):
    """Clients that ask for much and read nothing, each on a socket of its own that stops reading."""
    options = {"value": "1MB", "interval": 500}

    def deaf(self, requests):
        """Sends requests and never reads: a DEALER whose queue takes one message."""
        stream = zmq.Context.instance().socket(zmq.DEALER)
        stream.linger = 0
        stream.rcvhwm = 1
        stream.sndhwm = 0
        stream.setsockopt(zmq.RCVBUF, 65536)
        stream.connect(self.node.client_endpoint)
        self.addCleanup(stream.close)
        for request in requests:
            stream.send_multipart([b"", pack(request)])
        return stream

    def test_a_client_that_never_reads(self):
        key = self.new_key()
        self.put(key, bytes(MB))
        for _ in range(20):
            self.get(key)
        base = self.node.rss()
        deaf = [self.deaf({"op": "get", "key": key, "id": number} for number in range(1000)) for _ in range(4)]
        peak, latencies = 0, []
        limit = time.monotonic() + 3
        while time.monotonic() < limit:
            began = time.monotonic()
            self.assertEqual(len(self.get(key, timeout=20000)["values"]), 1)
            latencies.append(time.monotonic() - began)
            peak = max(peak, self.node.rss())
        print("four that do not read: the node grew by %d MB, others wait %.1f ms (most %.1f)" % (
            (peak - base) // MB, 1000 * percentile(latencies, 0.5), 1000 * max(latencies)))
        self.assertLess(peak - base, RSS_DEAF)
        self.assertLess(percentile(latencies, 0.5), 0.5)
        self.assertLess(max(latencies), 5)  # on a busy machine; those that are deaf ask for 4 GB
        del deaf
        wait_for(lambda: self.node.rss() - base < RSS_HEARD, "the connections to be closed and memory to be free",
                 READ_TIMEOUT_SECONDS + 25)

    def test_one_that_reads_late_is_told(self):
        """What finds no room is refused, and after it has read it is served again."""
        key = self.new_key()
        self.put(key, bytes(MB))
        number, flights = 200, {}

        def come():
            """Requests that the node has read so far, from anybody."""
            stats = self.client.op("stats")
            return stats["gets"] + stats["errors"].get("overloaded", 0), stats["in_flight"]
        before, _ = come()
        client = zmq.Context.instance().socket(zmq.DEALER)
        self.addCleanup(client.close, 0)
        client.rcvhwm = 1
        client.setsockopt(zmq.RCVBUF, 65536)
        client.connect(self.node.client_endpoint)
        for one in range(number):
            client.send_multipart([b"", pack({"op": "get", "key": key, "id": one, "timeout": 20000})])

        def answered():
            """All have come, and none is in progress."""
            now, in_flight = come()
            return now - before >= number and in_flight <= 1
        wait_for(answered, "all to be answered", 30)
        while len(flights) < number:
            self.assertTrue(client.poll(10_000), "%d of %d were answered" % (len(flights), number))
            reply = harness.check_reply(harness.unpack(client.recv_multipart()[1]), None)
            flights[reply["id"]] = reply["status"]
        statuses = set(flights.values())
        print("one that reads late: %s" % {status: list(flights.values()).count(status) for status in statuses})
        self.assertEqual(statuses, {"ok", "overloaded"})
        client.send_multipart([b"", pack({"op": "get", "key": key})])
        self.assertTrue(client.poll(10_000))
        self.assertEqual(harness.unpack(client.recv_multipart()[1])["status"], "ok")


class Flood(harness.Case):
    options = {"value": "1MB", "interval": 500, "durability": "periodic",
               "settings": {"store/cache": "64MB"}}  # an automatic one would keep the values

    def test_more_clients_and_larger_values_than_it_can_take(self):
        context = zmq.Context.instance()
        base = self.node.rss()
        clients = {}
        for number in range(100):
            client = context.socket(zmq.DEALER)
            client.linger = 0
            client.connect(self.node.client_endpoint)
            self.addCleanup(client.close)
            request = {"op": "put", "key": b"k%d" % number, "value": bytes(MB - 100), "timeout": 20000}
            clients[client] = [zmq.Frame(b""), zmq.Frame(msgpack.packb(request, use_bin_type=True))]
        each, statuses, peak = 20, {}, 0
        for _ in range(each):
            for client, frames in clients.items():
                client.send_multipart(frames, copy=False)
        left = {client: each for client in clients}
        poller = zmq.Poller()
        for client in clients:
            poller.register(client, zmq.POLLIN)
        began = time.monotonic()
        while left:
            ready = poller.poll(25_000)
            self.assertTrue(ready, "%d clients wait for %d answers: %s" % (len(left), sum(left.values()), statuses))
            peak = max(peak, self.node.rss())
            for client, _ in ready:
                status = harness.check_reply(harness.unpack(client.recv_multipart()[1]), None)["status"]
                statuses[status] = statuses.get(status, 0) + 1
                left[client] -= 1
                if left[client] == 0:
                    del left[client]
                    poller.unregister(client)
        print("%d clients, %d MB at once: %s in %.1f s; the node grew by %d MB" % (
            len(clients), each * len(clients), statuses, time.monotonic() - began, (peak - base) // MB))
        self.assertLessEqual(set(statuses), {"ok", "overloaded", "too_many_siblings"})
        self.assertGreater(statuses.get("overloaded", 0), 0)
        self.assertLess(peak - base, RSS_FLOOD)
        for client in clients:
            client.close()
        self.assertEqual(self.client.op("ping")["status"], "ok")
        left = [0]

        def free():
            left[0] = self.node.rss() - base
            return left[0] < RSS_AFTER
        wait_for(free, "memory to be free again", 20)
        print("afterwards it is %d MB above what it was" % (left[0] // MB))


class Burst(harness.Case):
    """Connections that speak ZMTP themselves, so that their requests arrive side by side."""
    HELLO = (b"\xff" + bytes(8) + b"\x7f\x03\x00NULL").ljust(64, b"\0") + b"\x04\x19\x05READY\x0bSocket-Type\0\0\0\x03REQ"
    VALUE = bytes(1_000_000)

    def setUp(self):
        super().setUp()
        self.node = Node(value="1MB", settings={"store/cache": "8MB"})
        self.addCleanup(self.node.close)
        with open("/proc/%d/exe" % self.node.process.pid, "rb") as program:
            if b"CARTWHEEL_SHIM" not in program.read():
                self.skipTest("this build has no shim")
        most = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
        resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))

    def send(self, number, withheld=0):
        """Sends a put on each of so many connections, all but its last bytes. Returns the connections."""
        streams, waiting = [], selectors.DefaultSelector()
        self.addCleanup(waiting.close)
        for index in range(number):
            stream = socket.create_connection(host_port(self.node.client_endpoint), 60)
            self.addCleanup(stream.close)
            stream.setsockopt(socket.SOL_SOCKET, socket.SO_SNDBUF, 32768)
            stream.sendall(self.HELLO)
            self.receive(stream, b"ROUTER")
            body = pack({"op": "put", "key": b"key %d" % index, "value": self.VALUE})
            stream.sendall(b"\x01\0\x02" + len(body).to_bytes(8, "big") + body[:-len(self.VALUE)])
            waiting.register(stream, selectors.EVENT_WRITE, [len(self.VALUE) - withheld])
            streams.append(stream)
        while waiting.get_map():
            ready = waiting.select(60)
            self.assertTrue(ready, "the node reads nothing")
            for (stream, _, _, left), _ in ready:
                left[0] -= stream.send(self.VALUE[:min(left[0], 50_000)])
                if left[0] == 0:
                    waiting.unregister(stream)
        return streams

    def receive(self, stream, word):
        got = b""
        while word not in got:
            more = stream.recv(4096)
            self.assertTrue(more, "the node has closed the connection")
            got += more

    def test_1200_large_puts_at_once(self):
        for stream in self.send(1200):
            self.receive(stream, b"status")
        peak = harness.memory(self.node.process.pid, "VmHWM")
        print("1,200 puts of 1 MB: the node took %d MB at most" % (peak // MB))
        self.assertLess(peak, RSS_BURST)

    def test_stalled_requests_keep_no_other_out(self):
        self.send(200, withheld=100)
        self.receive(self.send(1)[0], b"\xa2ok")


class Few:
    """Where a node has few file descriptors: stands for a network.Host."""
    most = 256

    def enter(self):
        resource.setrlimit(resource.RLIMIT_NOFILE, (self.most, self.most))


class Unprivileged(Few):
    """As under the service unit, the node has no capabilities."""

    def enter(self):
        super().enter()
        for capability in range(64):  # For an ordinary user this fails, and there is nothing to drop.
            ctypes.CDLL(None).prctl(PR_CAPBSET_DROP, capability, 0, 0, 0)


class Connections(harness.Case):
    options = None

    def connect(self, endpoint, number):
        """Starts `number` TCP connections."""
        streams = []
        for _ in range(number):
            stream = socket.socket()
            stream.setblocking(False)
            self.addCleanup(stream.close)
            with contextlib.suppress(BlockingIOError):
                stream.connect(host_port(endpoint))
            streams.append(stream)
        return streams

    def test_the_store_waits_for_a_descriptor(self):
        """As if a crowd had taken the last one before the node could shut its sockets."""
        with Node(value="1MB") as node, contextlib.closing(Client(node.client_endpoint)) as client:
            client.ping()
            usual = resource.prlimit(node.process.pid, resource.RLIMIT_NOFILE)
            resource.prlimit(node.process.pid, resource.RLIMIT_NOFILE, (3, usual[1]))
            stored = []
            for number in range(100):  # until the store needs its next log file
                client.send({"op": "put", "key": b"key %d" % number, "value": bytes(MB - 1)})
                if not client.socket.poll(1000) or client.receive()["status"] != "ok":
                    break
                stored.append(b"key %d" % number)
            resource.prlimit(node.process.pid, resource.RLIMIT_NOFILE, usual)
            self.assertLess(len(stored), 100)
            client.open()
            wait_for(lambda: client.op("put", key=b"later", value=b"v")["status"] == "ok", "a put to succeed")
            for key in stored:
                self.assertEqual(client.op("get", key=key, timeout=10000)["status"], "ok")

    def test_a_surplus_client_waits_for_its_reply(self):
        for shim in "on", "off":
            with self.subTest(shim=shim), Node(host=Unprivileged(), environment={"CARTWHEEL_SHIM": shim}) as node:
                node.client.ping()
                streams = []

                def crowd(node=node, streams=streams):
                    if len(streams) < CROWD:
                        streams.extend(self.connect(node.client_endpoint, 4))
                    return "raise `ulimit -n`" in node.errors()
                wait_for(crowd, "the log to name the limit", 60, pause=0.01)
                with zmq.Context.instance().socket(zmq.REQ) as surplus:
                    surplus.linger = 0
                    surplus.connect(node.client_endpoint)
                    surplus.send(pack({"op": "get", "key": b"cart"}))
                    self.assertEqual(node.client.op("put", key=b"cart", value=b"milk")["status"], "ok")
                    with socket.create_connection(host_port(node.peer), harness.REPLY_SECONDS) as peer:
                        self.assertTrue(peer.recv(1), "a peer is greeted")
                    self.assertFalse(surplus.poll(500), "the surplus client was let in")
                    for stream in streams:
                        stream.close()
                    self.assertTrue(surplus.poll(60000), "the surplus client has no reply")
                    self.assertEqual(harness.unpack(surplus.recv())["values"], [b"milk"])
                self.assertNotIn("the kernel refused", node.errors())

    def test_idle_connections_do_not_take_the_last_descriptors(self):
        node = Node(host=Unprivileged(), value="1MB", durability="batch", interval=500)
        self.addCleanup(node.close)
        client = Client(node.client_endpoint)
        self.addCleanup(client.close)
        client.ping()
        streams = []

        def crowd():
            """More and more, for some that this side takes for made were never let in."""
            if len(streams) < CROWD:
                streams.extend(self.connect(node.client_endpoint, 100))
            return "file descriptors" in node.errors()
        wait_for(crowd, "the node to say that it lets nobody in", 60, pause=0.1)
        made = select.select([], streams, [], 0)[1]
        print("%d of %d connections were made" % (len(made), len(streams)))
        self.assertGreater(len(made), 30)
        for endpoint in (node.peer, node.gossip, node.monitor):
            streams.extend(self.connect(endpoint, 150))
        most, number, knocked = 0, 0, time.monotonic() + KNOCKS_SECONDS
        while number < 60 or time.monotonic() < knocked:  # the store opens new logs meanwhile
            client.send({"op": "put", "key": b"key %d" % (number % 60), "value": bytes(MB - 1), "timeout": 20000})
            if not client.socket.poll(1000):  # it may wait for the disk, but not for a descriptor
                most = max(most, descriptors(node.process.pid))
            reply = harness.check_reply(client.receive())
            self.assertEqual(reply["status"], "ok", reply)
            most = max(most, descriptors(node.process.pid))
            number += 1
        print("the node used %d of %d descriptors at most" % (most, Few.most))
        self.assertLess(most, Few.most - SPARE)  # however many the kernel let in before the node could say no
        self.assertEqual(client.op("get", key=b"key 7")["status"], "ok")
        wait_for(lambda: cpu_share(node.process.pid) < 0.3, "the node to stop spinning")
        for stream in streams:
            if stream not in made[:10]:
                stream.close()
        other = Client(node.client_endpoint)
        self.addCleanup(other.close)
        # Who knocked while the gate was shut knocks again after 1, 3, 7, 15 and 31 s, as TCP does.
        self.assertEqual(other.request({"op": "get", "key": b"key 7"}, timeout=40)["status"], "ok")
        self.assertEqual(client.op("get", key=b"key 7")["status"], "ok")
        node.stop()


class Siblings(ClusterCase):
    """Homes that cannot hear each other make as many large siblings each as they may; then all are merged."""

    def test_large_states_are_merged_everywhere(self):
        if no_network:
            self.skipTest(no_network)
        hosts = network.Network(3)
        self.addCleanup(hosts.close)
        cluster = self.new_cluster(3, network=hosts, n=3, r=1, w=1, durability="periodic", partitions=8,
                                   value="8MB", siblings=100)
        cluster.start()
        for one in hosts.hosts:
            for other in hosts.hosts:
                if one is not other:
                    hosts.cut(one, other)
        for node in cluster.nodes:
            cluster.wait_down(node)
        key, sent, maybe = b"large", set(), set()
        for number, node in enumerate(cluster.nodes):
            client = self.client_of(node)
            status, turn = "ok", 0
            while status == "ok":
                value = bytes([number, turn]) * (4 * MB)
                status = client.op("put", key=key, value=value, timeout=20000)["status"]
                {"ok": sent, "unknown": maybe}.get(status, set()).add((number, turn))
                turn += 1
            self.assertIn(status, ("too_many_siblings", "unknown"))
            self.assertGreater(turn, 3)
        hosts.heal()
        cluster.wait_ready()
        began = time.monotonic()
        clients = [self.client_of(node) for node in cluster.nodes]

        def merged():
            reply = clients[0].request({"op": "inspect", "key": key, "timeout": 20000}, timeout=30)
            digests = {replica["digest"] for replica in reply.get("replicas", [])}
            return len(reply.get("replicas", [])) == 3 and len(digests) == 1
        wait_for(merged, "all replicas to be equal and no hint left", 240, pause=3)
        for client in clients:
            def whole(client=client):  # a busy machine has `timeout` or `overloaded` for so much
                reply = client.request({"op": "get", "key": key, "r": 3, "timeout": 20000}, timeout=30)
                return reply["status"] == "ok" and reply
            values = {(value[0], value[1]) for value in wait_for(whole, "all siblings", 120, pause=1)["values"]}
            self.assertTrue(sent <= values <= sent | maybe, "%s of %s" % (sorted(values), sorted(sent)))
        print("%d siblings, %d MB, are everywhere after %.1f s; RSS %s MB" % (
            len(sent), 8 * len(sent), time.monotonic() - began, [node.rss() // MB for node in cluster.nodes]))
        cluster.stop()


if __name__ == "__main__":
    no_network = network.enter()
    harness.main()
