#!/usr/bin/python3
# tier: release
"""test_owners.py - gateways and bulk calls send requests to owners, and in bundles (failover.md).

Environment as in harness.py.
"""
import itertools
import socket
import threading

import zmq

import callers
import harness
from bundles import bundle, exchange, unbundle
from cluster import ClusterCase
from commands import DONE, Ran, environment
from harness import pack, unpack, wait_for
from real_redis import encode
from redis_gateway import RedisGateway
from secure import Secure, TokenClient, new_secret
from test_direct import NOTICE_SECONDS, served

KEYS = [b"key-%d" % number for number in range(100)]  # as `many` of the callers names them
CALL_MS = 30000
LINES = b"".join(b'{"key": "line-%d", "value": "v"}\n' % number for number in range(600))


class Relay(threading.Thread):
    """Stands before a node, passes each reply through `edit`, and keeps the messages of the clients."""

    def __init__(self, case, node, edit):
        super().__init__()
        self.node, self.edit, self.bodies, self.ends = node, edit, [], False
        [self.client_endpoint] = harness.free_endpoints(1)
        self.start()
        case.addCleanup(self.join)
        case.addCleanup(setattr, self, "ends", True)

    def run(self):
        context, backs = zmq.Context(), {}
        front = context.socket(zmq.ROUTER)
        front.bind(self.client_endpoint)
        while not self.ends:
            ready = zmq.select([front, *backs.values()], [], [], 0.05)[0]
            for client, back in backs.items():
                for frame in unbundle(back.recv_multipart()[1]) if back in ready else []:
                    front.send_multipart([client, b"", pack(self.edit(unpack(frame)))])
            if front in ready:
                client, _, body = front.recv_multipart()
                if client not in backs:
                    backs[client] = context.socket(zmq.DEALER)
                    backs[client].connect(self.node.client_endpoint)
                self.bodies.append(body)
                backs[client].send_multipart([b"", body])
        context.destroy(0)

    def ops(self):
        return [unpack(frame)["op"] for body in list(self.bodies) for frame in unbundle(body)]


class Bundles(harness.Case):
    def test_each_request_gets_its_own_reply(self):
        most = self.ok("ping")["bundles"]
        values = {self.new_key(str(number)): bytes(number * 100) for number in range(most - 1)}
        for key, value in values.items():
            self.put(key, value)
        wrong, *replies = exchange(self.new_client(), [{"op": "none"}, *({"op": "get", "key": key} for key in values)])
        self.assertEqual(wrong["status"], "bad_request")
        self.assertEqual([one["values"] for one in replies], [[value] for value in values.values()])

    def test_a_malformed_one_is_refused_whole(self):
        key, client = self.new_key(), self.new_client()
        put = pack({"op": "put", "key": key, "value": b"v"})
        for body in (bundle([]), bundle([put] * 65), bundle([put, b""]), bundle([put, put])[:-1], bundle([put]) + b"\0"):
            self.assertIn("a bundle of 1 to 64", client.raw(body)["message"])
        self.expect_values(key)

    def test_only_a_node_that_announces_them_gets_them(self):
        for hidden in ((), ("bundles", "cluster_id")):
            relay = Relay(self, self.node, lambda reply: {name: reply[name] for name in reply if name not in hidden})
            ran = Ran("--node", relay.client_endpoint, "--timeout", str(CALL_MS), "import", "--json-lines", stdin=LINES)
            self.assertEqual(ran.status, DONE, ran)
            self.assertEqual(any(len(unbundle(body)) > 1 for body in relay.bodies), not hidden)

    def test_a_greeting_that_was_shed_is_repeated(self):
        shed = []

        def edit(reply):
            if "bundles" not in reply or len(shed) > 2:  # The gateway's workers greet too.
                return reply
            shed.append(reply)
            return {"id": reply["id"], "status": "overloaded", "message": "this node is busy"}
        relay = Relay(self, self.node, edit)
        wire = RedisGateway(self, [relay]).connect()
        wait_for(lambda: wire.pipeline([("GET", key) for key in KEYS]) and any(len(unbundle(body)) > 1 for body in list(relay.bodies)),
                 "a bundle", NOTICE_SECONDS, pause=0.1)


class Spread(ClusterCase):
    shape = None

    def usual(self, nodes, *options):
        """Returns the nodes that serve the last of a new gateway's reads. Each node owns all keys."""
        wire, seen = RedisGateway(self, nodes, *options).connect(), []
        for _ in range(6):
            before = [served(node) for node in nodes]
            self.assertEqual(wire.pipeline([("GET", key) for key in KEYS]), [("$", None)] * len(KEYS))
            seen = [node for node, old in zip(nodes, before) if served(node) > old]
        wire.close()
        return seen

    def test_gateways_with_one_list(self):
        cluster = self.new_cluster(3, partitions=4)
        cluster.start()
        alone = set()
        wait_for(lambda: alone.add(tuple(self.usual(cluster.nodes))) or alone >= {(node,) for node in cluster.nodes},
                 "a gateway at each node", 120)
        self.assertEqual(self.usual(cluster.nodes, "--no-discovery"), [cluster[0]])


class Owners(ClusterCase):
    shape = {"number": 5, "partitions": 32}

    def shares(self, action):
        """The requests that each node gets from clients during the action."""
        before = [served(node) for node in self.cluster.nodes]
        action()
        return [served(node) - old for node, old in zip(self.cluster.nodes, before)]

    def foreign(self, node):
        return [key for key in KEYS if node.name not in
                [one["node"] for one in self.ok("inspect", key=key)["replicas"] if one["role"] == "owner"]]

    def reader(self, node, *options):
        """A function that reads keys through a gateway."""
        wire = RedisGateway(self, [node], *options).connect()
        return lambda keys=KEYS: self.assertEqual(wire.pipeline([("GET", key) for key in keys]), [("$", None)] * len(keys))

    def caller(self, command, node, **options):
        caller = callers.Caller(command)
        self.addCleanup(caller.close)
        caller.connect([node.client_endpoint], timeout=CALL_MS, **options)
        return caller

    def batch(self, node, **options):
        caller = self.caller(callers.libcartwheel(), node, **options)
        return lambda: self.assertEqual(caller.call("many", count=len(KEYS))["failed"], 0)

    def settle(self, read):
        """Waits until the first node gets exactly the keys that it owns."""
        owned = len(KEYS) - len(self.foreign(self.cluster[0]))
        self.assertLess(owned, len(KEYS))
        wait_for(lambda: self.shares(read)[0] == owned, "requests to go to owners", NOTICE_SECONDS)

    def misled(self, endpoint):
        """The first node, but its ring has this endpoint for all members."""
        return Relay(self, self.cluster[0], lambda reply: reply if "owners" not in reply else
                     {**reply, "nodes": [{**node, "client": endpoint} for node in reply["nodes"]]})

    def test_a_gateway(self):
        read = self.reader(self.cluster[0])
        self.settle(read)
        for index in range(1, 5):
            foreign = self.foreign(self.cluster[index])
            self.assertEqual(self.shares(lambda: read(foreign))[index], 0)

    def coordinators(self, wire, key):
        """The nodes that coordinate a decided get and a conditional write of the key."""
        shares = self.shares(lambda: self.assertEqual(wire("SET", key, "v", "XX"), b"OK"))
        return [node for node, share in zip(self.cluster.nodes, shares) if share > 0]

    def test_gateways_send_decisions_to_one_owner(self):
        nodes = self.cluster.nodes
        wires = [RedisGateway(self, given, *options).connect() for given, options in
                 (([nodes[0]], []), (nodes[3:], []), (nodes[::-1], ["--no-discovery"]))]
        for key in (self.new_key() for _ in range(4)):
            def agreed():
                for wire in wires:  # The gateways race, so that each learns of its rivals.
                    wire.socket.sendall(encode(["SET", key, "v", "XX"]))
                for wire in wires:
                    wire.receive()
                found = [self.coordinators(wire, key) for wire in wires]
                return len(found[0]) == 1 and found == [found[0]] * len(wires) and found[0][0]
            wires[0]("SET", key, "v")
            first = wait_for(agreed, "one coordinator", NOTICE_SECONDS)
            self.assertIn(first.name, [one["node"] for one in self.ok("inspect", key=key)["replicas"] if one["role"] == "owner"])

    def test_a_batch(self):
        self.settle(self.batch(self.cluster[0]))

    def test_an_import(self):
        def others(discovery):
            words = "--node", self.cluster[0].client_endpoint, "--timeout", str(CALL_MS), "import", "--json-lines"
            env = {**environment(), "CARTWHEEL_DISCOVERY": discovery}
            return sum(self.shares(lambda: self.assertEqual(Ran(*words, stdin=LINES, env=env).status, DONE))[1:])
        self.assertEqual(others("off"), 0)
        wait_for(lambda: others("on") > 0, "requests to go to owners", NOTICE_SECONDS)

    def test_without_discovery(self):
        for read in (self.reader(self.cluster[0], "--no-discovery"), self.batch(self.cluster[0], discovery=False)):
            self.assertEqual(self.shares(lambda: [read() for _ in range(10)])[1:], [0] * 4)

    def test_owners_that_cannot_be_reached_cost_no_try(self):
        with socket.create_server(("127.0.0.1", 0)) as mute:
            for endpoint in ("tcp://%s:%d" % mute.getsockname(), *harness.free_endpoints(1)):
                caller = self.caller(callers.libcartwheel(), self.misled(endpoint))
                for _ in range(6):
                    self.assertEqual(caller.call("many", count=len(KEYS))["failed"], 0)
                traffic = caller.call("traffic")
                self.assertEqual([traffic[name] for name in ("rings", "direct", "failovers", "resends")], [1, 0, 0, 0])

    def test_another_cluster_gets_no_request(self):
        other = self.enterContext(harness.Node(name="node2"))
        for language, command in {"gateway": None, **callers.commands()}.items():
            stranger = Relay(self, other, dict)
            given = self.misled(stranger.client_endpoint)
            caller = command and self.caller(command, given, direct=True)
            read = self.reader(given) if not caller else lambda: self.assertEqual(caller.call("get", key=KEYS[0])["status"], "not_found")
            wait_for(lambda: read() or len(stranger.bodies) > 1, "a second greeting of " + language, NOTICE_SECONDS, pause=0.1)
            self.assertEqual(set(stranger.ops()), {"ping"}, language)

    def test_an_owner_hangs_and_dies(self):
        wire, rounds = RedisGateway(self, [self.cluster[0]]).connect(), itertools.count()

        def write():
            value = b"%d" % next(rounds)
            self.assertEqual({one[1] for one in wire.pipeline([("SET", b"w" + key, value) for key in KEYS])}, {b"OK"})
            self.assertEqual({one[1] for one in wire.pipeline([("GET", b"w" + key) for key in KEYS])}, {value})
        node = self.cluster[4]
        wait_for(lambda: self.shares(write)[4] > 0, "the owner to be used", NOTICE_SECONDS)
        for away, back in ((node.pause, node.resume), (node.kill, node.start)):
            away()
            write()
            back()
            self.cluster.wait_ready()
            wait_for(lambda: self.shares(write)[4] > 0, "the owner to be used again", NOTICE_SECONDS, pause=0.2)


class Regions(ClusterCase):
    def test_requests_stay_in_their_region(self):
        cluster = self.new_cluster(2, n=1, r=1, w=1, settings={"node/region": "eu"})
        far = cluster.add(settings={"node/region": "us"})
        cluster.set_seeds()
        cluster.start()
        ran = Ran("--node", cluster[0].client_endpoint, "--timeout", str(CALL_MS), "replicas", "us=1")
        self.assertEqual(ran.status, DONE, ran)
        wire = RedisGateway(self, [cluster[0]]).connect()
        wait_for(lambda: wire.pipeline([("GET", key) for key in KEYS]) and served(cluster[1]) > len(KEYS),
                 "requests to go to the near owner", NOTICE_SECONDS)
        self.assertEqual(served(far), 0)


class Zones(ClusterCase):
    def test_the_owner_in_the_given_zone_comes_first(self):
        cluster = self.new_cluster(0, n=2, r=1, w=1)
        for zone in "abab":
            cluster.add(settings={"node/zone": zone})
        cluster.set_seeds()
        cluster.start()
        wire = RedisGateway(self, [cluster[0]]).connect()

        def used():
            before = [served(node) for node in cluster.nodes]
            wire.pipeline([("GET", key) for key in KEYS])
            return [served(node) > old for node, old in zip(cluster.nodes, before)]
        wait_for(lambda: used() == [True, False, True, False], "requests to stay in one zone", NOTICE_SECONDS, pause=0.2)


class Users(ClusterCase):
    def test_a_user_of_a_gateway_has_its_own_rights_at_the_owner(self):
        cluster = self.enterContext(Secure(2, n=1, r=1, w=1))
        cluster.give(new_secret())
        cluster.up()
        token = cluster.must("user", "add", "shop", "--prefix", "key-")
        monitor = cluster.must("user", "add", "monitor", "--monitor")
        clients = {node.name: TokenClient(node.client_endpoint, monitor) for node in cluster.nodes}
        for client in clients.values():
            self.addCleanup(client.close)
        ring = clients["node1"].op("ring")
        owner = ring["nodes"][ring["owners"][0][0]]["name"]
        wire = RedisGateway(self, [node for node in cluster.nodes if node.name != owner], "--users").connect()
        self.assertEqual(wire("AUTH", token), b"OK")
        wait_for(lambda: wire.pipeline([("GET", key) for key in KEYS]) and clients[owner].op("stats")["gets"] > 0,
                 "requests to go to the owner", NOTICE_SECONDS, pause=0.1)
        self.assertEqual([kind for kind, _ in wire.pipeline([("GET", KEYS[0]), ("GET", "other")])], ["$", "-"])


if __name__ == "__main__":
    harness.main()
