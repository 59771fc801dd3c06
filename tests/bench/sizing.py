#!/usr/bin/python3
"""sizing.py - one column of the sizing table (docs/operate/sizing.md), on the machine's own disk. It needs root.

One node with default settings gets KEYS values of 1,000 bytes (10000000), under the least memory that the table names for so many.
MEMORY sets another limit, in MB. The limit includes the pages that the kernel caches for the node. The data go to TMPDIR, which needs
30 GB for ten million keys.

Each step has its time, and the node's CPU time and disk traffic for a key. Compare those at two values of KEYS to see whether a step
grows faster than the data.
"""
import contextlib
import os
import shutil
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from typing import Iterator, NamedTuple

import large_rig
import pump
from large import Load, Node, note, seconds_until
from large_rig import PAGE_BYTES, Cgroup, Host

KEYS = int(os.environ.get("KEYS", "10000000"))
SIZE = 1000
MEMORY_BYTES = int(float(os.environ.get("MEMORY", 100 + 4 * 7.4 * KEYS / 1e6)) * 1e6)
PARTS = 10  # of the load
GET_SECONDS = 10
PATIENCE_SECONDS = 120 + KEYS // 1000


class Usage(NamedTuple):
    seconds: float
    cpu_seconds: float
    read: float  # bytes
    written: float


def usage(node: Node) -> Usage:
    io = dict(line.split(": ") for line in Path(f"/proc/{node.process.pid}/io").read_text().splitlines())
    return Usage(time.monotonic(), pump.cpu_seconds(node), int(io["read_bytes"]), int(io["write_bytes"]))


def row(title: str, node: Node, before: Usage, keys: int) -> None:
    used = Usage(*(now - then for now, then in zip(usage(node), before)))
    print(f"| {title} | {used.seconds:,.1f} | {keys / used.seconds:,.0f} | {used.cpu_seconds * 1e6 / keys:,.1f} | "
          f"{used.read / PAGE_BYTES / keys:.2f} | {used.written / keys:,.0f} | {node.megabytes():.0f} |", flush=True)


@contextlib.contextmanager
def step(title: str, node: Node, keys: int = KEYS) -> Iterator[None]:
    before = usage(node)
    yield
    row(title, node, before, keys)


def wait_for(node: Node, keys: int) -> None:
    if seconds_until(lambda: time.sleep(0.2) or node.has(keys), PATIENCE_SECONDS) > PATIENCE_SECONDS:
        sys.exit(f"{node.name} does not have {keys} keys after {PATIENCE_SECONDS} s:\n{node.log.read_text()[-2000:]}")


def start(node: Node, limit: Cgroup) -> Usage:
    began = time.monotonic()
    node.start(limit)
    return Usage(began, 0, 0, 0)


def command(node: Node, *words: str) -> None:
    subprocess.run([node.program.with_name("cartwheel"), "--node", node.client_endpoint, *words], check=True, stdout=subprocess.DEVNULL)


def load(node: Node) -> None:
    count = KEYS // PARTS
    for part in range(PARTS):
        with step(f"load, part {part + 1} of {PARTS}", node, count):
            process = pump.load([node], part * count, count, SIZE, wait=False)
            node.rig.stack.callback(large_rig.end, process)
            pump.finish(process)


def cold_gets(node: Node) -> None:
    for depth in 64, 1:
        before = usage(node)
        gets = Load(node, KEYS, 0, "-d", depth).stop(GET_SECONDS)
        row(f"cold gets, {depth} at once: p99.9 {gets.ms(0.999):.1f} ms", node, before, len(gets.samples))


def restart(node: Node, limit: Cgroup) -> None:
    """The kill follows the load at once, so the log is as long as it gets."""
    node.kill()
    node.rig.evict()
    began = start(node, limit)
    wait_for(node, 0)
    row("a start after SIGKILL, until the node is ready", node, began, KEYS)
    wait_for(node, KEYS)
    row("the same, until it has counted its keys", node, began, KEYS)


def measure(stack: contextlib.ExitStack) -> None:
    limits = [Cgroup(stack, name, MEMORY_BYTES) for name in ("first", "second")]
    host = Host(stack)
    node = Node(host, Path(os.environ["CARTWHEEL"]), "node")
    node.start(limits[0])
    wait_for(node, 0)
    print("| step | seconds | keys a second | CPU µs a key | pages read for a key | bytes written for a key | the node's own memory, MB |")
    print("| --- | ---: | ---: | ---: | ---: | ---: | ---: |")
    load(node)
    restart(node, limits[0])
    command(node, "scrub")  # joins the one that follows each start
    with step("a scrub", node):
        command(node, "scrub")
    cold_gets(node)
    with step("an export", node):
        command(node, "export", "-")
    second = Node(host, node.program, "second", node.gossip)
    with step("a rebuild: its source", node):
        began = start(second, limits[1])
        wait_for(second, KEYS)
        row("a rebuild: the empty node", second, began, KEYS)
    sizes = [f"{(one.data / 'data.db').stat().st_size / KEYS:,.0f}" for one in (node, second)]
    print(f"\nOne run: {time.strftime('%Y-%m-%d')}, {KEYS:,} keys, {MEMORY_BYTES / 1e6:,.0f} MB of memory. `data.db` has {sizes[0]} bytes "
          f"for a key after the load, and {sizes[1]} after the rebuild.")


def lacks() -> Iterator[str]:
    if large_rig.cgroup_parent() is None:
        yield "a writeable cgroup with the memory controller, below /sys/fs/cgroup"
    if shutil.disk_usage(tempfile.gettempdir()).free < 3 * SIZE * KEYS:
        yield f"{3 * SIZE * KEYS / 1e9:.0f} GB of free space in {tempfile.gettempdir()}: set TMPDIR, or choose fewer KEYS"


def main() -> None:
    if KEYS < 1000 or KEYS % PARTS:
        sys.exit(f"KEYS is at least 1000, and a multiple of {PARTS}")
    with large_rig.machine("sizing", lacks()) as stack:
        note(f"{KEYS:,} keys, {MEMORY_BYTES / 1e6:,.0f} MB")
        measure(stack)


if __name__ == "__main__":
    main()
