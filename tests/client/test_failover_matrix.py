#!/usr/bin/python3
# tier: release
"""test_failover_matrix.py - each way into a cluster meets each fault of nodes, links and names (docs/reference/failover.md).

A test is one situation, with real nodes. The ways in are the libraries, the command and both gateways. Unless a situation
says otherwise, no call may fail, and only the right cluster may answer. Afterwards each increment has counted once, no late write has
replaced a later one, and a conditional write is stored if it said so. Times are printed; `make bench OF=failover` compares them.

    make test OF=client/failover_matrix SITUATIONS='frozen killed' WAYS=python

Environment: SITUATIONS, WAYS (c python asyncio node command http redis), and ADDRESSES and CALLS (a Plan's) choose by name.
CI runs only the situations of the stage `failover` in tests/run. Needs root, or leave to make a user namespace, and nftables.
"""
import os
import subprocess
import sys

import failover_rig
import failover_ways
import harness
import network
from data_folders import wipe
from failover_rig import CALLS, NAME, Plan, Situation
from failover_ways import SECONDS

LAST_WRITE_WINS = {"conflict/policy": "last-write-wins"}
# The command learns no members, and remembers no cluster and no address of a name.
COMMAND = ("command",)


class Nodes(Situation):
    """One node fails. The balancer's health check notices that at once."""
    unknown_increments = 1  # Only the node that got an increment knows whether it has counted.

    def fail_victim(self, how):
        how()
        self.balancer.targets = self.addresses[1:]

    def test_killed(self):
        self.found()
        self.begin(Plan("three", "add"), Plan("one", "create", without=COMMAND), Plan("name", "put"), Plan("hidden", "large"))
        self.fail_victim(self.victim.kill)
        self.expect_service()
        self.expect_stored()

    def test_restarted(self):
        """Each node in turn, while the calls go on."""
        def restart():
            for node in self.cluster.nodes:
                node.restart()
                self.cluster.wait_ready()
        self.found(durability="batch")
        self.begin(Plan("three", "get"), Plan("one", "add", without=COMMAND), Plan("direct", "put"))
        self.expect_service(meanwhile=restart)
        self.expect_stored()

    def freeze(self, *plans, **options):
        self.found(**options)
        self.begin(*plans)
        self.fail_victim(self.victim.pause)
        self.expect_service()
        self.victim.resume()
        self.expect_recovery()

    def test_frozen(self):
        """With last-write-wins, a write that the node begins after its pause would replace the later ones."""
        self.freeze(Plan("three", "put", 30), Plan("three", "large"), Plan("one", "create", without=COMMAND), Plan("hidden", "get"),
                    settings=LAST_WRITE_WINS)

    def test_frozen_with_short_timeouts(self):
        self.freeze(Plan("three", "get", 0.1), Plan("three", "put", 2), Plan("three", "add", 2), Plan("direct", "create", 2))

    def test_frozen_before_the_start(self):
        """Its kernel accepts the connection, and no handshake follows."""
        self.found()
        self.fail_victim(self.victim.pause)
        self.launch(Plan("three", "put"), Plan("name", "get"))
        self.expect_service()
        self.victim.resume()
        self.expect_stored()

    def test_blackholed(self):
        self.found()
        self.begin(Plan("three", "create"), Plan("one", "large", without=COMMAND), Plan("balancer", "put"), Plan("hidden", "get"))
        self.fail_victim(lambda: [self.hosts[0].filter("", hook=hook) for hook in ("input", "output")])
        self.expect_service()
        for name in "filter0", "filter1":
            self.hosts[0].unfilter(name)
        self.expect_recovery()

    def test_cut_off(self):
        """Its clients still reach it, and its peers do not. At first it holds their requests, and then it refuses them."""
        self.found()
        self.begin(Plan("three", "put"), Plan("three", "create"), Plan("one", "put", without=COMMAND))
        self.network.split(self.hosts[:1], self.hosts[1:])
        self.expect_service(meanwhile=lambda: [self.cluster.wait_down(peer, [self.victim], SECONDS) for peer in self.cluster.nodes[1:]])
        self.network.heal()
        self.expect_recovery()

    def test_lossy(self):
        """A fifth of the packets from its clients is lost."""
        self.unknown_increments = 0
        self.found(settings=LAST_WRITE_WINS)
        self.begin(Plan("three", "large"), Plan("one", "add"))
        loss = self.hosts[0].filter("ip saddr %s tcp dport 7101 numgen inc mod 5 0" % network.HUB)
        self.expect_service(calls=2 * len(CALLS))
        self.assertGreater(self.hosts[0].unfilter(loss), 0)
        self.expect_stored()

    def test_hung_disk(self):
        """It answers pings, and finishes no flush."""
        def prepare(node):
            node.environment = {"LD_PRELOAD": os.environ["FAILDISK_LIB"], "CARTWHEEL_FAILDISK_FOLDER": node.data,
                                "CARTWHEEL_FAILDISK_ORDER": os.path.join(node.folder, "order")}
        self.found(durability="batch", prepare=prepare)
        self.begin(Plan("three", "put"), Plan("three", "create"))
        order = self.victim.environment["CARTWHEEL_FAILDISK_ORDER"]
        with open(order, "w") as file:
            print("fdatasync fsync hang", file=file)
        self.expect_service()
        with open(order) as file:
            self.assertGreater(len(file.readlines()), 1, "no flush has hung")
        os.remove(order)
        self.expect_recovery()


class Links(Situation):
    """All nodes are well."""

    def test_late_replies(self):
        """Pings are late too, so all nodes seem frozen."""
        relays = [self.relay("127.0.1.%d" % (index + 1), [address]) for index, address in enumerate(self.addresses)]
        self.addresses = [relay.address for relay in relays]
        self.found(advertise=self.addresses)
        self.begin(Plan("three", "put"), Plan("three", "get"), Plan("one", "add"))
        for relay in relays:
            relay.delay = 1.3
        self.expect_service(calls=2, ready=False)
        for relay in relays:
            relay.delay = 0
        self.expect_recovery()

    def test_forgotten_connections(self):
        """A NAT drops the packets of all connections that exist. New ones work. After 5 s, TCP would give up by itself."""
        self.found()
        self.begin(Plan("one", "add", 4), Plan("one", "put", 4), Plan("three", "create", 4), Plan("fixed", "get"))
        for host in self.hosts:
            lines = subprocess.check_output(["ss", "-Htn", "state", "established", "dst", host.address + ":7101"], text=True).splitlines()
            ports = [line.split()[2].rpartition(":")[2] for line in lines]
            if ports:
                host.filter("ip saddr %s tcp sport { %s }" % (network.HUB, ", ".join(ports)))
        self.expect_service()
        self.expect_stored()


class Names(Situation):
    """The nodes advertise their names, and the name server fails."""

    def begin_by_name(self, *plans):
        self.found(advertise=map(self.name_of, self.hosts), durability="batch")
        self.begin(*plans)

    def test_names_fail(self):
        """One machine had both a node and the name server. A gateway's /ready looks at the nodes every few seconds."""
        self.unknown_increments = 1
        self.begin_by_name(Plan("names", "get", without=COMMAND), Plan("name", "put", without=COMMAND))
        self.names.names = {}
        self.victim.kill()
        self.expect_service(seconds=10)
        warning = self.name_of(self.hosts[0]) + " cannot be resolved, so its last known addresses are used"
        for one in self.applications:
            if (one.version, one.plan.addresses) == ("this", "names") and one.way in ("http", "redis"):
                self.assertEqual(one.client.log().count(warning), 1, one.client.log())
        self.expect_stored()

    def test_names_are_silent(self):
        """All connections end, so only the last good addresses lead to the nodes."""
        self.begin_by_name(Plan("names", "put", without=COMMAND), Plan("fixed", "get", without=COMMAND))
        self.names.silent = True
        self.cluster.stop()
        self.cluster.start()
        self.expect_service()
        self.expect_stored()

    def test_names_fail_and_a_member_starts(self):
        """The last good address names no cluster at first, and then the right one on the same connection."""
        self.names.names[NAME] = self.addresses[2]
        self.found(durability="batch")
        self.begin(Plan("fixed", "get", 2, without=COMMAND))
        self.names.names = {}
        self.cluster.stop()
        self.expect_no_service()  # Meanwhile each client notices that the name fails.
        wipe(self.cluster[2])
        self.cluster[2].launch()
        self.expect_no_service()
        for node in self.cluster.nodes[:2]:
            node.launch()
        self.cluster.wait_ready()
        self.expect_service()
        self.expect_stored()

    def test_names_fail_and_a_stranger_comes(self):
        """The last good address leads to another cluster, which must serve nobody."""
        self.names.names[NAME] = self.addresses[0]
        self.found(number=1)
        self.begin(Plan("fixed", "get", 2, without=COMMAND))
        self.names.names = {}
        self.cluster.kill()
        self.expect_no_service()  # Meanwhile each client notices that the name fails.
        self.found("stranger", 1)
        self.expect_no_service()
        self.expect_stored()


class Clusters(Situation):
    """Another cluster takes the place of the first."""

    def test_wiped(self):
        self.found()
        self.begin(Plan("three", "put"), Plan("one", "add"), Plan("direct", "get"), Plan("hidden", "create"))
        self.cluster.kill()
        self.found("rebuilt")
        self.expect_service()
        self.expect_stored()

    def test_replaced(self):
        """The new cluster has one node, and the ports of the other members are closed. So nothing is left to wait for, and a
        call needs less time than a silent member gets."""
        self.found()
        self.begin(Plan("one", "get", 2), Plan("name", "put", 2))
        self.cluster.kill()
        self.found("moved", 1)
        self.names.names[NAME] = self.addresses[0]
        self.expect_service()
        self.expect_stored()

    def test_old_node_returns(self):
        """A node of the first cluster starts at its address again. It would serve alone."""
        self.found(r=1, w=1, durability="batch")
        self.begin(Plan("three", "get", without=COMMAND), Plan("direct", "put"))
        old = self.victim
        self.cluster.kill()
        self.found("rebuilt")
        self.expect_service()
        self.victim.stop()
        old.start()
        for application in self.applications:
            application.measured.clear()
        self.expect_service()
        self.expect_stored()


GROUPS = Nodes, Links, Names, Clusters


def main():
    tests = {name[len("test_"):]: "%s.%s" % (group.__name__, name) for group in GROUPS for name in vars(group) if name.startswith("test_")}
    if len(sys.argv) == 1 or sys.argv[1].startswith("-"):
        sys.argv += [tests[name] for name in failover_rig.chosen("SITUATIONS", tests)]
    failover_rig.enter()
    harness.main()


if __name__ == "__main__":
    Situation.versions = [failover_ways.this_version()]
    main()
