"""ring.py - the client's routing table, built from the reply to `ring` (Dynamo 6.4).

A reply is accepted whole or not at all. Any node serves any key, so a wrong table only costs a
hop.
"""
from __future__ import annotations

import re
from typing import Any, Dict, List, Optional

from .link import is_tcp

try:
    import xxhash
except ImportError:  # requests go to any node then
    xxhash = None  # type: ignore[assignment]

PARTITIONS = 65536
NODES = 4096
SLOTS = 7


class Ring:
    """Raises ValueError for an invalid reply."""

    def __init__(self, reply: Dict[str, Any]) -> None:
        owners, nodes = reply.get("owners"), reply.get("nodes")
        if reply.get("status") != "ok" or reply.get("hash") != "xxh3-64":
            raise ValueError("no ring, or one with a hash that is not known here")
        if not isinstance(owners, list) or not isinstance(nodes, list) or len(nodes) > NODES:
            raise ValueError("owners and nodes are lists")
        count = len(owners)
        if count != reply.get("partitions") or not 0 < count <= PARTITIONS or count & (count - 1):
            raise ValueError("there is an entry for each partition, and a power of two of them")
        endpoints = [endpoint_of(node) for node in nodes]
        # Maps each endpoint to the node's public key, if the cluster uses CURVE.
        self.endpoints = {endpoint: key_of(node) for node, endpoint in zip(nodes, endpoints) if endpoint is not None}
        self.cluster: object = reply.get("cluster")
        self.cluster_id: object = reply.get("cluster_id")
        if not isinstance(self.cluster_id, str) or not self.cluster_id:
            raise ValueError("a ring has the id of its cluster")
        version = reply.get("version")
        if not isinstance(version, int):
            raise ValueError("a ring has a version")
        self.version = version
        self._homes = [_homes(entry, endpoints) for entry in owners]
        self._shift = 64 - (count.bit_length() - 1)

    def homes(self, key: bytes) -> List[str]:
        """Returns the endpoints of the key's homes.

        The key's hash rotates the preference list. That spreads the load, and gives a key the
        same coordinator for all clients."""
        if xxhash is None:
            return []
        number = xxhash.xxh3_64_intdigest(key)
        found = self._homes[number >> self._shift]
        first = (number & 0xffff) % len(found) if found else 0
        return found[first:] + found[:first]


def endpoint_of(node: object) -> Optional[str]:
    endpoint = node.get("client") if isinstance(node, dict) else None
    return endpoint if isinstance(endpoint, str) and is_tcp(endpoint) else None


def key_of(node: Dict[str, Any]) -> Optional[bytes]:
    key = node.get("key")
    return key.encode() if isinstance(key, str) and re.fullmatch("[!-~]{40}", key) else None


def _homes(entry: object, endpoints: List[Optional[str]]) -> List[str]:
    if not isinstance(entry, list) or len(entry) > SLOTS:
        raise ValueError("owners is a list of short lists")
    found: List[str] = []
    for index in entry:
        if not isinstance(index, int) or not 0 <= index < len(endpoints):
            raise ValueError("an owner is an index into nodes")
        endpoint = endpoints[index]
        if endpoint is not None and endpoint not in found:
            found.append(endpoint)
    return found
