#!/usr/bin/python3
"""moves.py - how long a fourth node takes to join three, and to leave them (docs/benchmarks.md).

A join ends when all nodes show one ring, in which all have equally many slots. A leave ends when
the three show one ring without the fourth. All keys are read afterwards.

Environment: CARTWHEEL is the node's program. RINGS lists numbers of partitions, and LOADS numbers
of keys. SIZE is the bytes of a value.
"""
import os
import signal
import sys
import time
from typing import Iterator, Sequence

from scale import PATIENCE_SECONDS, Load, Node, await_agreement, cluster

RINGS = [int(word) for word in os.environ.get("RINGS", "256 4096").split()]
LOADS = [int(word) for word in os.environ.get("LOADS", "64 20000 200000").split()]
LOOK_SECONDS = 0.05
QUIET_SECONDS = 6  # until no node yields to the load any more
COLUMNS = ("keys", "partitions", "join, s", "leave, s", "lost")


def is_even(node: Node, members: int) -> bool:
    status = node.client.ask("status")
    slots = [member["slots"] for member in status["members"]]
    return len(slots) == members and not status["transfers"] and max(slots) - min(slots) <= 1


def await_even(nodes: Sequence[Node]) -> None:
    limit = time.monotonic() + PATIENCE_SECONDS
    while time.monotonic() < limit:
        await_agreement(nodes, lambda: time.sleep(LOOK_SECONDS))
        if all(is_even(node, len(nodes)) for node in nodes):
            return
    sys.exit(f"{len(nodes)} nodes are not even after {PATIENCE_SECONDS} s")


def measure(keys: int, partitions: int) -> Iterator[object]:
    """The cells of one row."""
    yield from (keys, partitions)
    with cluster(4, partitions) as start:
        nodes = [start() for _ in range(3)]
        await_even(nodes)
        load = Load(nodes, b"key")
        while load.sent < keys:
            load.batch()
        time.sleep(QUIET_SECONDS)

        began = time.monotonic()
        fourth = start()
        await_even([*nodes, fourth])
        yield f"{time.monotonic() - began:.1f}"

        began = time.monotonic()
        fourth.client.ask("leave")
        await_even(nodes)
        yield f"{time.monotonic() - began:.1f}"
        yield load.lost()


def main() -> None:
    signal.signal(signal.SIGTERM, lambda number, _: sys.exit(128 + number))
    print("| " + " | ".join(COLUMNS) + " |\n" + "| ---: " * len(COLUMNS) + "|")
    for keys in LOADS:
        for partitions in RINGS:
            for cell in measure(keys, partitions):
                print("|", cell, end=" ", flush=True)
            print("|")


if __name__ == "__main__":
    main()
