#!/usr/bin/python3
"""test_sentinel_group.py - --sentinel-group (tools/gateways/redis/sentinel/sentinel_group.h). Real clients are in tests/frameworks/."""
import select
import signal

import harness
from cluster import ClusterCase
from commands import USAGE, Ran, environment
from harness import wait_for
from real_redis import SECONDS, Wire, answer, plain
from redis_gateway import RedisGateway
from secure import Secure, TokenClient, new_secret
from test_sentinel import PASSWORD, WHERE, pairs


def words(address):
    return [str(part).encode() for part in address]


def listed(gateway, kind):
    return sorted([one[b"ip"], one[b"port"]] for one in map(pairs, answer(gateway.sentinel, "SENTINEL", kind, "mymaster") or ()))


class Group(ClusterCase):
    shape = None

    def join(self, node, *options, group="shop", **process):
        sentinel = harness.host_port(harness.free_endpoints(1)[0])
        gateway = RedisGateway(self, [node], "--sentinel", "%s:%d" % sentinel, "--sentinel-group", group, *options, **process)
        gateway.sentinel = sentinel
        return gateway

    def agree(self, *gateways):
        """Waits until these name one master and list each other, and nobody else. Returns the master."""
        def master():
            named = [answer(one.sentinel, *WHERE) for one in gateways]
            return next((found for found in gateways if named == [words(found.address)] * len(gateways) and all(
                listed(one, "sentinels") == sorted(words(other.sentinel) for other in gateways if other is not one) and
                listed(one, "replicas") == sorted(words(other.address) for other in gateways if other is not found)
                for one in gateways)), None)
        return wait_for(master, "one group", SECONDS, pause=0.1)

    def test_gateways_of_different_nodes_fail_over(self):
        cluster = self.new_cluster(3, partitions=4, engine="memory")
        cluster.start()
        group = [self.join(node, "--no-discovery") for node in cluster.nodes]
        outsiders = self.join(cluster[0], group="other"), self.join(cluster[0], "--sentinel-announce", "%s:%d" % group[0].address)
        self.join(cluster[0], "--sentinel-name", "other")
        first = self.agree(*group)
        self.agree(outsiders[0])
        others = [one for one in group if one is not first]
        replica = others[0].connect()
        self.assertEqual(replica("ROLE"), [b"slave", words(first.address)[0], first.address[1], b"connected", 0])
        self.assertIn(b"role:slave\r\n", replica("INFO", "replication"))
        self.assertEqual((replica("SET", "cart", "tea"), first.connect()("ROLE")[0]), (b"OK", b"master"))
        self.assertEqual(Wire(self, first.sentinel)("SENTINEL", "slaves", "mymaster")[0][:10:2], [b"name", b"ip", b"port", b"runid", b"flags"])

        channel, pattern = (Wire(self, one.sentinel) for one in others)
        channel("SUBSCRIBE", "+switch-master")
        pattern("HELLO", 3)
        pattern("PSUBSCRIBE", "[-+]sdown")
        first.process.send_signal(signal.SIGSTOP)
        try:
            second = self.agree(*others)
        finally:
            first.process.send_signal(signal.SIGCONT)
        self.assertEqual(plain(channel.receive()),
                         [b"message", b"+switch-master", b" ".join([b"mymaster", *words(first.address), *words(second.address)])])
        self.assertEqual(plain(pattern.receive()), [b"pmessage", b"[-+]sdown", b"+sdown", b" ".join([b"master mymaster", *words(first.address)])])
        self.assertIs(self.agree(*group), second)

        second.process.terminate()
        rest = [one for one in group if one is not second]
        third = self.agree(*rest)
        self.assertEqual(first.figure("refused_commands"), 0)

        # A client may have asked the other one before it knew the group.
        channel = Wire(self, third.sentinel)
        channel("SUBSCRIBE", "+reset-master")
        next(one for one in rest if one is not third).process.terminate()
        self.assertEqual(plain(channel.receive()), [b"message", b"+reset-master", b" ".join([b"master mymaster", *words(third.address)])])

    def test_a_new_master_closes_the_connections_of_its_clients(self):
        cluster = self.new_cluster(1, partitions=4, engine="memory")
        cluster.start()
        group = []
        for _ in range(3):  # Each gets a higher rank than the one before.
            group.append(self.join(cluster[0]))
            self.assertIs(self.agree(*group), group[0])
        first, second, third = group
        idle, busy, bystander, events = second.connect(), second.connect(), third.connect(), Wire(self, third.sentinel)
        self.assertEqual([one("ROLE")[0] for one in (idle, busy, bystander)], [b"slave"] * 3)
        events("SUBSCRIBE", "+switch-master")
        busy("MULTI")
        first.process.terminate()
        wait_for(lambda: busy("PING") and select.select([idle.socket], [], [], 0)[0], "the end of a connection", SECONDS, pause=0.05)
        fresh = second.connect()
        self.assertEqual((idle.file.read(), set(busy("EXEC")), busy.file.read()), (b"", {b"PONG"}, b""))
        self.assertIs(self.agree(second, third), second)
        self.assertEqual((fresh("ROLE")[0], bystander("ROLE")[0]), (b"master", b"slave"))
        self.assertEqual(plain(events.receive())[2].split()[3:], words(second.address))
        self.assertEqual(events("PING"), [b"pong", b""])

    def test_a_revoked_token_ends_a_membership(self):
        """Both gateways go on serving clients with valid tokens."""
        cluster = self.enterContext(Secure(1, engine="memory"))
        cluster.give(new_secret())
        cluster.up()
        stale = self.join(cluster[0], "--users", env=environment(CARTWHEEL_TOKEN=cluster.must("user", "add", "shop")))
        self.agree(stale)
        token = cluster.must("user", "rotate", "shop")
        fresh = self.join(cluster[0], "--users", env=environment(CARTWHEEL_TOKEN=token))
        self.assertIs(self.agree(stale, fresh), stale)
        cluster.must("user", "remove", "shop", "--old")
        self.assertIn(b"the nodes refuse this gateway", stale.process.stderr.readline())
        wait_for(lambda: [answer(one.sentinel, *WHERE) for one in (stale, fresh)] == [words(fresh.address)] * 2, "the new master", SECONDS, pause=0.1)
        client = stale.connect()
        self.assertEqual((client("AUTH", token), client("SET", "cart", "tea"), client("ROLE")[0]), (b"OK", b"OK", b"slave"))
        wait_for(lambda: not listed(fresh, "replicas"), "the end of the membership", 2 * SECONDS, pause=0.5)
        self.assertIs(self.agree(fresh), fresh)

    def test_a_group_has_one_user(self):
        cluster = self.enterContext(Secure(1, engine="memory"))
        cluster.give(new_secret())
        cluster.up()
        shop, mallory = (cluster.must("user", "add", name) for name in ("shop", "mallory"))

        def join(token, *options):
            return self.join(cluster[0], *options, env=environment(CARTWHEEL_TOKEN=token, CARTWHEEL_REDIS_PASSWORD=PASSWORD * (not options)))
        outsider = join(mallory)
        self.agree(outsider)
        group = join(shop), join(shop, "--users")
        self.agree(*group)

        own, other = (TokenClient(cluster[0].client_endpoint, token) for token in (shop, mallory))
        self.addCleanup(own.close)
        self.addCleanup(other.close)
        user = own.op("status")["user"]
        other.op("ping", gateway=harness.pack({"name": "forged", "address": "a", "group": "shop", "user": user}))
        rows = own.op("status")["gateways"]
        self.assertEqual(([row["user"] == user for row in rows].count(True), len(rows)), (2, 4))
        self.agree(outsider)

        listen, sentinel = ("%s:%d" % harness.host_port(one) for one in harness.free_endpoints(2))
        for more in ["--users"], []:
            ran = Ran("redis", "--node", cluster[0].client_endpoint, "--listen", listen, "--sentinel", sentinel, "--sentinel-group", "shop", *more)
            self.assertEqual((ran.status, "a token of one user" in ran.err), (USAGE, True), ran)


if __name__ == "__main__":
    harness.main()
