"""sharded.py - a cluster whose nodes have room for the ports of shards, each on a machine of its own name."""
import os
import types

import harness
from cluster import Cluster, ask

SECONDS = 90


def names_of(node, shards):
    return [node.name] + ["%s#%d" % (node.name, number) for number in range(2, shards + 1)]


def shard_of(node, number):
    """What `ask` needs to reach the node's shard of that number, from 1."""
    host, port = harness.host_port(node.client_endpoint)
    return types.SimpleNamespace(client_endpoint="tcp://%s:%d" % (host, port + 4 * (number - 1)), client_class=node.client_class)


def folders(path):
    return sorted(name for name in os.listdir(path) if name.startswith("shard-"))


def data_paths(node):
    """The data folder of each shard. The first contains the others."""
    return [node.data] + [os.path.join(node.data, name) for name in folders(node.data)]


class Sharded(Cluster):
    """Not started. `shards` has the node/shards of each node."""

    def __init__(self, *shards, **options):
        super().__init__(len(shards), start=False, **{"settings": {"store/cache": "8MB"}, **options})
        for node, count in zip(self.nodes, shards):
            node.settings["node/shards"] = count

    def add(self, endpoints=None, name=None, **options):
        node = super().add(harness.endpoints_in_a_row(), name, **options)
        node.settings["node/machine"] = node.name
        return node

    def members(self):
        return [name for node in self.live() for name in names_of(node, node.settings.get("node/shards", 1))]

    def is_settled(self):
        """Whether all shards of the settings are up, no other one is a member, and no slot moves."""
        wanted = sorted((name, "up", True) for name in self.members())
        for node in self.live():
            status = ask(node, 1, op="status") or {}
            found = sorted((one["name"], one["state"], one["reachable"]) for one in status.get("members", ())
                           if one["state"] not in ("left", "removed"))
            if found != wanted or not status["ready"] or status.get("moves") or status["transfers"] or status["unreadable"]:
                return False
        return True

    def settle(self):
        for node in self.nodes:
            if node.process is None:
                node.launch()
        harness.wait_for(self.is_settled, "the members " + " ".join(self.members()), SECONDS, pause=0.2)
        return self

    def reshard(self, node, shards):
        """Restarts the node with this setting, and does not wait."""
        if node.alive():
            node.stop()
        node.settings["node/shards"] = shards
        node.launch()

    def slots(self):
        """The number of slots of each member that has any, by its name."""
        ring = ask(self.live()[0], op="ring")
        owners = [ring["nodes"][index]["name"] for row in ring["owners"] for index in row if index is not None]
        return {name: owners.count(name) for name in owners}

    def fill(self, count=60):
        self.keys = [b"key%d" % number for number in range(count)]
        for _, reply in self.bulk(self[0], ({"op": "put", "key": key, "value": key, "w": self.options["n"]} for key in self.keys)):
            assert reply["status"] == "ok", reply

    def lost(self):
        """The keys of `fill` that the first node cannot read."""
        return [request["key"] for request, reply in self.bulk(self.live()[0], ({"op": "get", "key": key} for key in self.keys))
                if reply.get("values") != [request["key"]]]
