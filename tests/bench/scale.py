#!/usr/bin/python3
"""scale.py - what a real node costs in clusters of several sizes (README.md).

All nodes start at once, with default settings. They get their keys, and rest. Then a tenth of them
is killed under a load of puts. In the end, each put of that load that was acknowledged is read.

Environment: CARTWHEEL is the node's program. CLUSTERS lists the sizes. RING is the number of
partitions, and KEYS that of keys; with 0 keys, only the start is measured. SIZE is the bytes of a
value. SECONDS is the length of the rest, and of the last load. Twice that time passes before the
rest is measured. With the default, the nodes have finished their comparisons by then, closed idle
connections, and returned free memory.
"""
import contextlib
import os
import signal
import socket
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from typing import TYPE_CHECKING, Callable, Iterator, Optional, Sequence

from cartwheel import CartwheelError, Client, Get, Put, Reply

if TYPE_CHECKING:
    from network import Host  # type: ignore[import]

SIZES = [int(word) for word in os.environ.get("CLUSTERS", "10 40 100").split()]
PARTITIONS = int(os.environ.get("RING", "4096"))
KEYS = int(os.environ.get("KEYS", "100000"))
SECONDS = float(os.environ.get("SECONDS", "20"))
SETTLE_SECONDS = 2 * SECONDS
PATIENCE_SECONDS = 300
REQUEST_SECONDS = 10
BATCH = 64
BEYOND_LOOPBACK = "    bootstrap = timeout\nsecurity\n    trusted = yes\n"  # The node then starts as one on loopback does.
VALUE = bytes(int(os.environ.get("SIZE", "100")))
COLUMNS = ["nodes", "ready, s", "CPU time of all until then, s"]
if KEYS > 0:
    COLUMNS += ["idle, % of a core", "put, µs of all nodes", "PSS, MB", "RSS, MB", "PSS under load: at its end, most",
                "killed", "known by all, s", "puts meanwhile", "failed", "lost"]


class Node:
    """A process, and a client of it."""

    def __init__(self, folder: Path, endpoints: Sequence[str], seed: str, partitions: int, host: Optional["Host"]) -> None:
        client, peer, gossip = endpoints
        (folder / "data").mkdir(parents=True)
        config = folder / "node.conf"
        config.write_text(f'node\n    name = {folder.name}\n    data = "{folder}/data"\n'
                          f"listen\n    client = {client}\n    peer = {peer}\n"
                          f"    gossip = {gossip}\n"
                          f"cluster\n    name = scale\n    seeds = {seed}\n"
                          f"    partitions = {partitions}\n" + (BEYOND_LOOPBACK if host else ""))
        self.endpoint = client
        self.log = folder / "log"
        self.client = Client(client, timeout=REQUEST_SECONDS)
        with self.log.open("wb") as log:
            self.process = subprocess.Popen([os.environ["CARTWHEEL"], "--config", config],
                                            stdout=log, stderr=log, preexec_fn=host.enter if host else None)

    def close(self) -> None:
        self.process.kill()
        self.process.wait()
        self.client.close()

    def version(self, reached: int) -> object:
        """The version of its ring, if it is ready and reaches so many members; else None."""
        if self.process.poll() is not None:
            sys.exit(f"a node has ended:\n{self.log.read_text()[-2000:]}")
        try:
            status = self.client.ask("status")
        except CartwheelError:
            return None
        up = sum(member["reachable"] and member["state"] == "up" for member in status["members"])
        return status["version"] if status["ready"] and up == reached else None

    def cpu_seconds(self) -> float:
        total = 0
        for thread in os.listdir(f"/proc/{self.process.pid}/task"):
            with contextlib.suppress(OSError):  # it may have ended
                total += int(Path(f"/proc/{self.process.pid}/task/{thread}/schedstat").read_text().split()[0])
        return total / 1e9

    def megabytes(self, kind: str) -> float:
        words = Path(f"/proc/{self.process.pid}/smaps_rollup").read_text().split()
        return int(words[words.index(kind + ":") + 1]) * 1024 / 1e6


def free_endpoints(number: int) -> list[str]:
    """On a loopback address of this process, so that no outgoing connection takes their ports."""
    host = f"127.200.{os.getpid() // 250 % 250}.{os.getpid() % 250 + 1}"
    with contextlib.ExitStack() as stack:
        holders = [stack.enter_context(socket.create_server((host, 0))) for _ in range(number)]
        ports = [holder.getsockname()[1] for holder in holders]
    return [f"tcp://{host}:{port}" for port in ports]


@contextlib.contextmanager
def cluster(size: int, partitions: int, hosts: Sequence["Host"] = ()) -> Iterator[Callable[[], Node]]:
    """A function that starts the next of so many nodes. With `hosts`, each runs on one of them."""
    endpoints = [f"tcp://{host.address}:{port}" for host in hosts for port in (7101, 7102, 7103)] or free_endpoints(3 * size)
    with contextlib.ExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="cartwheel-scale-")))
        nodes = (Node(folder / f"node{i + 1}", endpoints[3 * i:3 * i + 3], endpoints[2], partitions, hosts[i] if hosts else None)
                 for i in range(size))
        yield lambda: stack.enter_context(contextlib.closing(next(nodes)))


def await_agreement(nodes: Sequence[Node], meanwhile: Callable[[], None]) -> None:
    """Waits until the nodes have one ring, and reach each other and no other member."""
    limit = time.monotonic() + PATIENCE_SECONDS
    while time.monotonic() < limit:
        meanwhile()
        first = nodes[0].version(len(nodes))
        if first is not None and all(node.version(len(nodes)) == first for node in nodes):
            return
    sys.exit(f"{len(nodes)} nodes do not agree after {PATIENCE_SECONDS} s")


class Load:
    """Puts of new keys, through each node in turn."""

    def __init__(self, nodes: Sequence[Node], prefix: bytes) -> None:
        self.nodes = nodes
        self.prefix = prefix
        self.sent = 0
        self.acknowledged: list[bytes] = []

    def batch(self) -> None:
        keys = [b"%s%d" % (self.prefix, self.sent + i) for i in range(BATCH)]
        node = self.nodes[self.sent // BATCH % len(self.nodes)]
        replies = node.client.many(Put(key, VALUE) for key in keys)
        self.acknowledged += [key for key, one in zip(keys, replies) if isinstance(one, Reply)]
        self.sent += BATCH

    def lost(self) -> int:
        """The acknowledged puts that no read finds. Fallbacks hold some, so three nodes answer."""
        found = 0
        for first in range(0, len(self.acknowledged), BATCH):
            keys = self.acknowledged[first:first + BATCH]
            replies = self.nodes[0].client.many(Get(key, r=3) for key in keys)
            found += sum(isinstance(one, Reply) and VALUE in one.values for one in replies)
        return len(self.acknowledged) - found


def cpu_seconds(nodes: Sequence[Node]) -> float:
    return sum(node.cpu_seconds() for node in nodes)


def megabytes(nodes: Sequence[Node], kind: str) -> float:
    """The mean of the nodes."""
    return sum(node.megabytes(kind) for node in nodes) / len(nodes)


def measure(size: int) -> Iterator[object]:
    """The cells of one row."""
    yield size
    began = time.monotonic()
    with cluster(size, PARTITIONS) as start:
        nodes = [start() for _ in range(size)]
        await_agreement(nodes, lambda: time.sleep(0.5))
        yield f"{time.monotonic() - began:.0f}"
        yield f"{cpu_seconds(nodes):.1f}"
        if KEYS == 0:
            return

        fill, before = Load(nodes, b"fill"), cpu_seconds(nodes)
        loaded = []
        for tenth in range(1, 11):
            while fill.sent < KEYS * tenth / 10:
                fill.batch()
            loaded.append(megabytes(nodes, "Pss"))
        put_seconds = (cpu_seconds(nodes) - before) / fill.sent
        time.sleep(SETTLE_SECONDS)
        began, before = time.monotonic(), cpu_seconds(nodes)
        time.sleep(SECONDS)
        yield f"{100 * (cpu_seconds(nodes) - before) / (time.monotonic() - began) / size:.2f}"
        yield f"{1e6 * put_seconds:.0f}"
        for kind in "Pss", "Rss":
            yield f"{megabytes(nodes, kind):.1f}"
        yield f"{loaded[-1]:.1f}, {max(loaded):.1f}"

        killed = size // 10
        yield killed
        for node in nodes[:killed]:
            node.process.kill()
        load, began = Load(nodes[killed:], b"load"), time.monotonic()
        await_agreement(load.nodes, load.batch)
        yield f"{time.monotonic() - began:.1f}"
        while time.monotonic() < began + SECONDS:
            load.batch()
        yield load.sent
        yield sum(one.sent - len(one.acknowledged) for one in (fill, load))
        yield load.lost()


def main() -> None:
    signal.signal(signal.SIGTERM, lambda number, _: sys.exit(128 + number))
    print("| " + " | ".join(COLUMNS) + " |\n" + "| ---: " * len(COLUMNS) + "|")
    for size in SIZES:
        for cell in measure(size):
            print("|", cell, end=" ", flush=True)
        print("|")


if __name__ == "__main__":
    main()
