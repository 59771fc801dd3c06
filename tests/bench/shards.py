#!/usr/bin/python3
"""shards.py - what three machines serve with each number of SHARDS (1 2 4 8), on simulated cores (slow_motion.c).

Each of LOADS (mix puts gets) gets a new cluster for each number, with 128 waiting clients for each shard:

    mix   the shop's mix, through one Redis gateway for each shard
    puts  durable native puts of new keys with 100 bytes
    gets  native gets of KEYS (60000) values of 1,000 bytes. A machine's cache has 8 MB, and the kernel's is emptied ten times a
          second. The disk takes its real time, which is next to none in slow motion.

A run lasts SECONDS (40) at a FACTOR (100), and its first quarter does not count. The real cores must be mostly idle meanwhile, or
the rate is too low: the table has their load. BENCH_BEFORE adds a row for another cartwheeld. WRITE=1 puts the table and the
plot into README.md.
"""
import contextlib
import os
import random
import resource
import struct
import tempfile
import textwrap
import threading
import time
from pathlib import Path
from typing import NamedTuple

import harness
import tables
from svg import COLOURS, GAP_X, GAP_Y, HEIGHT, LEFT, TOP, WIDTH, text
from peak import draw_panel
from peak_load import TIMEOUT_SECONDS, Clients, Native, Shop
from real_redis import listens
from sharded import Sharded, shard_of

SHARDS = [int(word) for word in os.environ.get("SHARDS", "1 2 4 8").split()]
TITLES = {"mix": "the shop's mix", "puts": "durable puts", "gets": "gets from disk"}
LOADS = os.environ.get("LOADS", " ".join(TITLES)).split()
KEYS = int(os.environ.get("KEYS", "60000"))
SECONDS = float(os.environ.get("SECONDS", "40"))
FACTOR = int(os.environ.get("FACTOR", "100"))
MACHINES, PARTITIONS, CLIENTS, FLUSH_US, EVICT_SECONDS = 3, 256, 128, 300, 0.1


class Figures(NamedTuple):
    rate: float  # a simulated second
    cpu_us: float  # of nodes and gateways, for one request
    failed: int
    real_load: float  # the share of the real cores that was busy


class Puts(Native):
    size = 100

    def request(self, number: int) -> dict[str, object]:
        return {"op": "put", "key": b"%016d" % number, "value": random.randbytes(self.size), "put_id": os.urandom(16)}


class Gets(Puts):
    """Its first requests store the keys."""
    size, count = 1000, 0

    def request(self, number: int) -> dict[str, object]:
        self.count = number
        return super().request(number) if number < KEYS else {"op": "get", "key": b"%016d" % random.randrange(KEYS)}


def cpu_us(pids: list[int]) -> float:
    total = 0
    for path in (path for pid in pids for path in Path("/proc/%d/task" % pid).glob("*/schedstat")):
        with contextlib.suppress(OSError):  # The thread has ended.
            total += int(path.read_text().split()[0])
    return total / 1000


def idle_seconds() -> float:
    return int(Path("/proc/stat").read_text().split()[4]) / os.sysconf("SC_CLK_TCK")


def evict(files: list[Path], done: threading.Event) -> None:
    while not done.wait(EVICT_SECONDS):
        for path in files:
            with path.open("rb") as file:
                os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)


def start_clients(stack: contextlib.ExitStack, load: str, cluster: Sharded, endpoints: list[str], pids: list[int]) -> Clients:
    if load == "puts":
        return Puts(endpoints)
    if load == "gets":
        gets, done = Gets(endpoints), threading.Event()
        while gets.count < KEYS:
            gets.closed_loop(CLIENTS, 0.2)
        os.sync()  # The kernel evicts no dirty page.
        evictor = threading.Thread(target=evict, args=([path for node in cluster.nodes for path in Path(node.data).rglob("*.db")], done))
        evictor.start()
        stack.callback(evictor.join)
        stack.callback(done.set)
        return gets
    addresses = [harness.host_port(one) for one in harness.free_endpoints(len(endpoints))]
    log = stack.enter_context(tempfile.TemporaryFile())
    for address, endpoint in zip(addresses, endpoints):
        gateway = stack.enter_context(harness.launch(["redis", "--listen", "%s:%d" % address, "--node", endpoint], log, cluster[0].environment,
                                                     other=Path(cluster[0].program).with_name("cartwheel")))
        stack.callback(gateway.kill)  # In slow motion, a stop would take minutes.
        pids.append(gateway.pid)
    harness.wait_for(lambda: all(map(listens, addresses)), "the gateways", 60)
    return Shop(addresses)


def measure(program: str, load: str, shards: int) -> Figures:
    with contextlib.ExitStack() as stack:
        knobs = stack.enter_context(tempfile.NamedTemporaryFile(buffering=0))
        knobs.write(struct.pack("3q", 0, 0, FLUSH_US))
        library = Path(os.environ["CARTWHEEL_BUILD"], "tests/bench/slow_motion.so").resolve()
        cluster = Sharded(*[shards] * MACHINES, partitions=PARTITIONS, durability="batch",
                          settings={"store/cache": "8MB" if load == "gets" else "256MB"},
                          environment={"LD_PRELOAD": str(library), "CARTWHEEL_SLOW_MOTION": knobs.name})
        stack.callback(cluster.close)
        for node in cluster.nodes:
            node.program = program
            if shards == 1:  # An older release knows neither.
                del node.settings["node/shards"], node.settings["node/machine"]
        cluster.settle()
        endpoints = [shard_of(node, number + 1).client_endpoint for node in cluster.nodes for number in range(shards)]
        pids = [pid for node in cluster.nodes for pid in (node.process.pid, *node.shards().values())]
        clients = start_clients(stack, load, cluster, endpoints, pids)
        stack.callback(clients.close)
        clients.closed_loop(CLIENTS, SECONDS / 10)  # Gateways learn the ring, and all connect.
        os.pwrite(knobs.fileno(), struct.pack("q", time.monotonic_ns()), 8)
        os.pwrite(knobs.fileno(), struct.pack("q", FACTOR), 0)
        clients.timeout_seconds = TIMEOUT_SECONDS * FACTOR
        used_us, idle, began = cpu_us(pids), idle_seconds(), time.monotonic()
        results = clients.closed_loop(CLIENTS * len(endpoints), SECONDS)
        real_load = 1 - (idle_seconds() - idle) / (time.monotonic() - began) / (os.cpu_count() or 1)
        steady = sum(one.completed and SECONDS / 4 <= one.due + one.took < SECONDS for one in results)
        return Figures(steady / (0.75 * SECONDS) * FACTOR, (cpu_us(pids) - used_us) / len(results),
                       sum(not one.completed for one in results), real_load)


def ratio(value: float, base: float) -> float:
    return value / base if base else float("nan")


def draw(found: dict[str, dict[int, Figures]]) -> str:
    width, height = LEFT + 2 * WIDTH + GAP_X * 3 // 2, TOP + HEIGHT + GAP_Y
    parts = [f'<svg xmlns="http://www.w3.org/2000/svg" width="{width}" height="{height}" viewBox="0 0 {width} {height}" '
             'font-family="sans-serif" font-size="12">', '<rect width="100%" height="100%" fill="#ffffff"/>',
             text(LEFT, 22, "Shards on each of three machines. The cores are simulated.", colour="#1f2328",
                  more=' font-size="14" font-weight="bold"')]
    parts += [text(LEFT + 130 * index, 42, TITLES[load], colour=COLOURS[index]) for index, load in enumerate(found)]
    for column, (title, field) in enumerate((("requests a second", 0), ("CPU time of a request", 1))):
        lines = [[(float(shards), ratio(one[field], runs[SHARDS[0]][field])) for shards, one in runs.items()] for runs in found.values()]
        parts += [f'<g transform="translate({LEFT + column * (WIDTH + GAP_X)} {TOP})">',
                  *draw_panel(f"{title}, as a multiple of the first", "", lines), "</g>"]
    return "\n".join(parts) + "\n</svg>\n"


def main() -> None:
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    before = os.environ.get("BENCH_BEFORE")
    lines = ["| load | shards | a second | times the first | CPU µs each | times the first | failed | real cores busy |",
             "| --- |" + " ---: |" * 7]
    print(*lines, sep="\n", flush=True)
    found: dict[str, dict[int, Figures]] = {load: {} for load in LOADS}
    for load, runs in found.items():
        for shards in SHARDS + [0] * bool(before):
            one = measure(harness.program(), load, shards) if shards else measure(os.path.abspath(str(before)), load, 1)
            if shards:
                runs[shards] = one
            first = runs[SHARDS[0]]
            lines.append(f"| {TITLES[load]} | {shards or 'before'} | {one.rate:,.0f} | {ratio(one.rate, first.rate):.1f} | {one.cpu_us:.0f} | "
                         f"{ratio(one.cpu_us, first.cpu_us):.2f} | {one.failed} | {100 * one.real_load:.0f} % |")
            print(lines[-1], flush=True)
    Path("bench-shards.svg").write_text(draw(found), encoding="utf-8")
    print("\nthe plot is in", os.path.abspath("bench-shards.svg"))
    if os.environ.get("WRITE"):
        note = f"One run of {SECONDS:g} s for each row, with `FACTOR={FACTOR}`: {time.strftime('%Y-%m-%d')}, {os.cpu_count()} real cores."
        tables.replace_in_readme("Shards", "\n".join([*lines, "", textwrap.fill(note, 100)]), "bench-shards.svg")


if __name__ == "__main__":
    main()
