#!/usr/bin/python3
"""fields.py - the cost of a get and a put of one field of 1,000, beside those of one large value.

There are two large values: one has the bytes of the key as it is stored, and one those of the names
and values alone. The cost is the CPU time of all nodes, with one request under way. The loads take
turns, and the table has medians of the rounds.

Environment: NODES ("1 3"), SIZE of a field's value (10), ROUNDS (9), REQUESTS of a round (200).
"""
import contextlib
import glob
import os
import statistics
from typing import Dict, List, Optional, Sequence, Tuple

from cartwheel import Client
from cluster import Cluster, ask

NODES = [int(word) for word in os.environ.get("NODES", "1 3").split()]
SIZE = int(os.environ.get("SIZE", 10))
ROUNDS = int(os.environ.get("ROUNDS", 9))
REQUESTS = int(os.environ.get("REQUESTS", 200))
NAMES = ["field %04d" % number for number in range(1000)]


def cpu_us(pids: Sequence[int]) -> float:
    total = 0
    for pid in pids:
        for path in glob.glob("/proc/%d/task/*/schedstat" % pid):
            with contextlib.suppress(OSError), open(path, encoding="ascii") as file:
                total += int(file.read().split()[0])
    return total / 1000


def cost(client: Client, pids: Sequence[int], op: str, size: int, field: Optional[str]) -> float:
    """CPU time of one request, in us."""
    key = "fields" if field else "value %d" % size
    context = client.set(key, os.urandom(size), field=field).context
    before = cpu_us(pids)
    for _ in range(REQUESTS):
        if op == "get":
            assert client.get(key, field=field).found
        else:
            context = client.put(key, os.urandom(size), context, field=field).context
    return (cpu_us(pids) - before) / REQUESTS


def measure(client: Client, cluster: Cluster) -> None:
    pids = [node.process.pid for node in cluster.nodes]
    for name in NAMES:
        client.put("fields", os.urandom(SIZE), field=name)
    stored = len(ask(cluster[0], 60, op="get", key=b"fields", whole=True)["object"])
    sizes = (stored, sum(len(name) + SIZE for name in NAMES))
    for op in ("get", "put"):
        rounds: Dict[int, List[Tuple[float, float, float]]] = {size: [] for size in sizes}
        for turn in range(ROUNDS):
            field = cost(client, pids, op, SIZE, NAMES[turn * 383 % len(NAMES)])
            for size in sizes:
                value = cost(client, pids, op, size, None)
                rounds[size].append((field, value, field / value))
        for size in sizes:
            medians = [statistics.median(column) for column in zip(*rounds[size])]
            print("| %d | %s | %d | %.0f | %.0f | %.2f |" % (len(pids), op, size, *medians))


def main() -> None:
    print("| nodes | request | bytes of the value | one field, us | the value, us | ratio |")
    print("| ---: | --- | ---: | ---: | ---: | ---: |")
    for number in NODES:
        with Cluster(number) as cluster, Client(cluster[0].client_endpoint, timeout=60) as client:
            measure(client, cluster)


if __name__ == "__main__":
    main()
