"""wrong_folders.py - machines of members run on folders that are not theirs, while the users go on.

No such process may get into the cluster. The real folders then return, so nothing may be lost.
"""
import functools
import glob
import os
import shutil
import signal

from checker import Finding
from cluster import ask
from faults import Fault
from harness import Node
from rig import PARTITIONS, PORTS, SETTINGS
from sharded import data_paths

WATCH_SECONDS = 8
NEWS_SECONDS = 2  # until all members know of a new process
OTHER_PORTS = (7301, 7302, 7303, 7304)
# Users have only the usual client port, so none writes to another cluster.
SAME_PORTS = (7121, PORTS["peer"], PORTS["gossip"], 7124)


class WrongFolder(Fault):
    SAYS = ""  # in the log of a process that stays out

    def prepare(self) -> None:
        self.stopped: list[Node] = []
        self.doubles: list[Node] = []
        self.rig.wait_healthy()
        self.cluster_id = self.rig.need(lambda: (ask(self.rig.members[0], op="status") or {}).get("cluster_id"), "never-healthy")

    def admitted(self, double: Node) -> list[str]:
        """The names of its shards that are in the cluster."""
        running = {double.name, *double.shards()} if double.alive() else set()
        return [shard.name for shard in double.members()
                if shard.name in running and (ask(shard, op="status") or {}).get("cluster_id") == self.cluster_id]

    def stop(self, node: Node) -> None:
        self.rig.held.add(node)
        self.stopped.append(node)
        self.halt(node, signal.SIGTERM)

    def double(self, node: Node, ports: tuple[int, ...], seeds: str, name: str = "") -> Node:
        """Another node on that member's machine, with an empty folder."""
        self.doubles.append(Node(
            name or node.name, n=3, r=2, w=2, partitions=PARTITIONS, start=False, host=node.host,
            endpoints=["tcp://%s:%d" % (node.host.address, port) for port in ports],
            settings={**SETTINGS, "cluster/seeds": seeds or None,
                      **{path: node.settings.get(path) for path in ("node/region", "node/zone", "node/shards")}}))
        self.doubles[-1].program = node.program
        return self.doubles[-1]

    def copy(self, node: Node, ports: tuple[int, ...]) -> Node:
        double = self.double(node, ports, node.settings["cluster/seeds"])
        shutil.copytree(node.data, double.data, dirs_exist_ok=True, ignore=shutil.ignore_patterns("aside-*"))
        return double

    def end(self) -> None:
        for one in self.doubles:
            one.launch()
        self.rig.until(lambda: any(self.SAYS in one.errors() for one in self.doubles), WATCH_SECONDS)
        self.evidence = any(self.has_struck(one) for one in self.doubles)
        self.rig.findings += [Finding("admitted-" + self.name, name + " is in the cluster")
                              for one in self.doubles for name in self.admitted(one)]
        for one in self.doubles:
            one.close()
        self.restart()

    def has_struck(self, double: Node) -> bool:
        return self.SAYS in double.errors()

    def restart(self) -> None:
        for node in self.stopped:
            node.launch()
            self.rig.held.discard(node)
        self.stopped.clear()
        self.rig.wait_healthy()


class ReusedAddress(WrongFolder):
    name, SAYS = "reused-address", "was not told to join"

    def begin(self) -> str:
        node = self.rng.choice(self.rig.members)
        self.stop(node)
        self.double(node, SAME_PORTS, self.double(node, OTHER_PORTS, "", "founder").gossip)
        return "a second cluster gets the name and address of " + node.name


class AllOwners(WrongFolder):
    name, SAYS = "all-owners", "may have had the last copy"

    def owners(self) -> list[set[str]]:
        """The names of the shards that own each partition. A member names only those of its own region."""
        rings = [self.rig.need(functools.partial(ask, member, op="ring"), "never-healthy") for member in self.rig.members]
        return [{ring["nodes"][index]["name"] for ring in rings for index in ring["owners"][partition]} for partition in range(PARTITIONS)]

    def choose(self) -> list[Node]:
        """Nodes of which each shard owns a partition that no other node has. The cluster would rightly rebuild any other shard."""
        owners = self.owners()
        for names in self.rng.sample(owners, len(owners)):
            nodes = [node for node in self.rig.members if any(shard.name in names for shard in node.members())]
            shards = {shard.name for node in nodes for shard in node.members()}
            if shards == {name for some in owners if some <= shards for name in some}:
                return nodes
        return self.rig.members

    def begin(self) -> str:
        nodes = self.choose()
        for node in nodes:
            self.stop(node)
            for folder in data_paths(self.copy(node, SAME_PORTS)):
                for path in glob.glob(folder + "/log.*"):
                    os.unlink(path)
        return "%s, with all owners of a partition, start on folders without logs" % ", ".join(node.name for node in nodes)

    def has_struck(self, double: Node) -> bool:
        """If all members are owners, none is left to tell of a last copy."""
        return "salvag" in double.errors()


class OlderCopy(WrongFolder):
    name, SAYS = "older-copy", "does not take its place"

    def prepare(self) -> None:
        super().prepare()
        self.node = self.rng.choice(self.rig.members)
        self.stop(self.node)
        self.copy(self.node, OTHER_PORTS)
        self.restart()
        self.rig.go_on(NEWS_SECONDS)

    def begin(self) -> str:
        self.stop(self.node)
        return "%s stops, and an older copy of its folder starts on other ports" % self.node.name


ALL = (ReusedAddress, AllOwners, OlderCopy)
