#!/usr/bin/python3
"""peak.py - what three nodes complete beyond their capacity (README.md).

It prints a table, and draws bench-peak.svg. With WRITE=1 it also replaces both in README.md.

A second table, which WRITE=1 leaves out, has bursts of 12 s; their runs differ by a fifth. Large values arrive at three
times the capacity for them, which LOG_RATE or LINK_MBIT bounds, and their clients wait for 4 s. Four clients measure that
capacity, so a burst can exceed it. A pool of workers that each wait 0.4 s grows fivefold. A web page reads a session and
stores it, and its visitor waits for 5 s. After the burst, a page counts only if it takes under a second.

Environment: CARTWHEEL is the node's program, and BENCH_BEFORE another one; each has its `cartwheel` beside it. SECONDS (3)
is the length of a step, and all other lengths follow it. SLOW (400) is the microseconds that slow.c adds to each read of the
store, so that the clients can offer five times the capacity. Raise it if they are reported to be late. LOG_RATE (20) is the
number of large values that each node's log takes in a second. LINK_MBIT (50) is the speed of each node's link in the rows
for a short link, which need a network namespace. With BURSTS=only it prints nothing but the second table, and writes no
file. Any other BURSTS is a pattern for that table's rows.
"""
import contextlib
import gc
import os
import re
import resource
import socket
import subprocess
import sys
import textwrap
import time
from pathlib import Path
from typing import Iterator, NamedTuple, Sequence
from unittest import mock

import callers  # type: ignore[import]
import network  # type: ignore[import]
import scale
import tables
from svg import COLOURS, GAP_X, GAP_Y, GRID, HEIGHT, LEFT, SHADE, TOP, WIDTH, marks, text
from peak_load import Clients, Native, Result, Shop
from peak_pages import HttpPages, NodePages, PythonPages, RedisPages, SessionPages
from pump import percentile

SECONDS = float(os.environ.get("SECONDS", "3"))
SLOW = int(os.environ.get("SLOW", "400"))
LOG_RATE = int(os.environ.get("LOG_RATE", "20"))
LINK_MBIT = int(os.environ.get("LINK_MBIT", "50"))
BURSTS = os.environ.get("BURSTS", "")
NATIVE, SHOP, POOL, SESSIONS = "gets and puts", "the shop's mix", "a pool of workers", "pages with `--sessions`"
WAYS = ("Redis", "HTTP", "Python", "Node.js")
SHORT_LINK = {f"1 MB, short link, {way}": (1_000_000, way) for way in WAYS}
LARGE = {f"{name}, {way}": (size, way) for name, size in (("100 KB", 100_000), ("1 MB", 1_000_000)) for way in WAYS} | SHORT_LINK
NODES, GATEWAYS, PARTITIONS, CLIENTS = 3, 3, 256, 64
FACTORS = (0.5, 1, 2, 3, 5)
BURST = ((0.5, SECONDS / 3), (3, SECONDS * 4 / 3), (0.5, SECONDS * 2))  # times the capacity, and for how long
LONG_SECONDS, REST_SECONDS = 4 * SECONDS, SECONDS * 5 / 3  # of the further bursts, and after them
PROMPT_SECONDS = 1.0  # A page that takes longer has met a backlog.
POOL_WAIT_SECONDS, LARGE_CLIENTS = 0.4, 4
BURST_POINTS = 22
TAIL_SHARE = 0.999

Line = list[tuple[float, float]]


class Window(NamedTuple):
    """The requests that ended within some time."""
    rate: float  # of the completed ones
    tail_ms: float  # their p99.9; not a number if there are none


class Figures(NamedTuple):
    capacity: float
    steps: dict[float, Window]  # by the factor
    burst: dict[float, Window]  # by the time
    healthy: float  # the capacity at full speed


class Recovery(NamedTuple):
    capacity: float
    during: float  # the completed rate in the second half of the burst
    after: float  # the share of the requests that are completed after the rest


def window(results: Sequence[Result], start: float, end: float) -> Window:
    times = sorted(1000 * one.took for one in results if one.completed and start <= one.due + one.took < end)
    return Window(len(times) / (end - start), percentile(times, TAIL_SHARE))


def start_gateways(stack: contextlib.ExitStack, program: Path, nodes: Sequence[scale.Node],
                   kind: str = "redis", options: Sequence[str] = ()) -> list[tuple[str, int]]:
    addresses = []
    for endpoint in scale.free_endpoints(GATEWAYS):
        host, port = endpoint.removeprefix("tcp://").split(":")
        log = nodes[0].log.with_name(f"gateway{port}")
        gateway = stack.enter_context(subprocess.Popen(
            [str(program.with_name("cartwheel")), kind, "--listen", f"{host}:{port}", *options,
             *(word for node in nodes for word in ("--node", node.endpoint))], stderr=stack.enter_context(log.open("wb"))))
        stack.callback(gateway.kill)
        limit = time.monotonic() + scale.PATIENCE_SECONDS
        while b" serves" not in log.read_bytes():
            if gateway.poll() is not None or time.monotonic() > limit:
                sys.exit(f"a gateway has not started:\n{log.read_text()}")
            time.sleep(0.005)
        addresses.append((host, int(port)))
    return addresses


def start_clients(stack: contextlib.ExitStack, program: Path, nodes: Sequence[scale.Node], load: str) -> Clients:
    endpoints = [node.endpoint for node in nodes]
    if load == SESSIONS:
        return SessionPages(start_gateways(stack, program, nodes, options=("--sessions", "session:*")))
    if load not in LARGE:
        return Native(endpoints) if load == NATIVE else Shop(start_gateways(stack, program, nodes))
    size, way = LARGE[load]
    if way in ("Python", "Node.js"):
        return (PythonPages if way == "Python" else NodePages)(endpoints, size)
    return (HttpPages if way == "HTTP" else RedisPages)(start_gateways(stack, program, nodes, way.lower()), size)


@contextlib.contextmanager
def rig(program: Path, load: str, slow_us: int) -> Iterator[tuple[list[scale.Node], Clients]]:
    """Yields new nodes, and clients whose connections are made. So no run inherits the backlog of another."""
    folder = Path(os.environ.get("CARTWHEEL_BUILD", "."), "tests/bench").resolve()
    slow = {"LD_PRELOAD": str(folder / "slow.so"), "CARTWHEEL_SLOW": str(slow_us)} if slow_us else {}
    if load in LARGE:
        slow = {"LD_PRELOAD": str(folder / "slow_flush.so"), "CARTWHEEL_FLUSH": "2",
                "CARTWHEEL_LOG_RATE": str(LOG_RATE * LARGE[load][0])}
    with contextlib.ExitStack() as stack:
        hosts = []
        if load in SHORT_LINK:
            hosts = stack.enter_context(contextlib.closing(network.Network(NODES))).hosts
            del slow["CARTWHEEL_LOG_RATE"]
        for host in hosts:
            host.narrow(LINK_MBIT)
        start = stack.enter_context(scale.cluster(NODES, PARTITIONS, hosts))
        with mock.patch.dict(os.environ, slow, CARTWHEEL=str(program)):
            nodes = [start() for _ in range(NODES)]
        scale.await_agreement(nodes, lambda: time.sleep(0.05))
        clients = start_clients(stack, program, nodes, load)
        stack.callback(clients.close)
        clients.closed_loop(LARGE_CLIENTS if load in LARGE else CLIENTS, SECONDS / 15)
        yield nodes, clients
    gc.collect()


def capacity(clients: Clients, seconds: float) -> float:
    """A few clients may leave the nodes idle, and many may overload them."""
    return max(1, *(window(clients.closed_loop(count, seconds), seconds / 4, seconds).rate for count in (CLIENTS, 4 * CLIENTS)))


def measure(program: Path, load: str) -> Figures:
    with rig(program, load, SLOW) as (_, clients):
        most = capacity(clients, SECONDS * 2 / 3)
    with rig(program, load, SLOW) as (_, clients):
        results = clients.open_loop([(factor * most, SECONDS) for factor in FACTORS], 0)
        print(f"  the capacity is {most:,.0f} a second; the clients were at most {1000 * clients.lag:,.0f} ms late", flush=True)
    steps = {factor: window(results, (index + 1 / 3) * SECONDS, (index + 1) * SECONDS) for index, factor in enumerate(FACTORS)}
    with rig(program, load, SLOW) as (_, clients):
        results = clients.open_loop([(factor * most, seconds) for factor, seconds in BURST], 0)
    width = sum(seconds for _, seconds in BURST) / BURST_POINTS
    burst = {(index + 0.5) * width: window(results, index * width, (index + 1) * width) for index in range(BURST_POINTS)}
    with rig(program, load, 0) as (_, clients):
        return Figures(most, steps, burst, capacity(clients, SECONDS / 3))


def measure_recovery(program: Path, load: str) -> Recovery:
    """Large values and sessions come as an open loop. The pool keeps the nodes busy before and after its burst too."""
    with rig(program, load, SLOW) as (_, clients):
        if load != POOL:
            results = clients.closed_loop(LARGE_CLIENTS if load in LARGE else CLIENTS, 2 * SECONDS)
            most = max(1, window(results, SECONDS / 2, 2 * SECONDS).rate)
            results = clients.open_loop([(most / 3, SECONDS), (3 * most, LONG_SECONDS), (most / 3, REST_SECONDS + SECONDS)],
                                        clients.timeout_seconds)
        else:
            most = capacity(clients, SECONDS * 2 / 3)
            workers = 1 + int(most * POOL_WAIT_SECONDS)
            results = clients.pool([(workers, SECONDS), (5 * workers, LONG_SECONDS), (workers, REST_SECONDS + SECONDS)])
    end = SECONDS + LONG_SECONDS
    after = [one.completed and (load != SESSIONS or one.took < PROMPT_SECONDS) for one in results if one.due >= end + REST_SECONDS]
    return Recovery(most, window(results, end - LONG_SECONDS / 2, end).rate, sum(after) / max(1, len(after)))


def draw_panel(title: str, unit: str, lines: Sequence[Line], shaded: Sequence[float] = ()) -> Iterator[str]:
    """The top left corner is the origin. A line has a gap where its value is not a number."""
    right = max(at for line in lines for at, _ in line)
    levels = marks(max((value for line in lines for _, value in line if value >= 0), default=0), 4)

    def x(at: float) -> float:
        return WIDTH * at / right

    def y(value: float) -> float:
        return HEIGHT * (1 - value / levels[-1])

    yield text(0, -8, title)
    if shaded:
        yield f'<rect x="{x(shaded[0]):.1f}" width="{x(shaded[1] - shaded[0]):.1f}" height="{HEIGHT}" fill="{SHADE}"/>'
    for level in levels:
        yield f'<path d="M0 {y(level):.1f}h{WIDTH}" stroke="{GRID}"/>' + text(-6, y(level) + 4, f"{level:,g}", "end")
    yield from (text(x(at), HEIGHT + 14, f"{at:g} {unit}", "middle") for at in marks(right, 6) if at <= right)
    for line, colour in zip(lines, COLOURS):
        path, move = "", "M"
        for at, value in line:
            if value >= 0:
                path += f"{move}{x(at):.1f} {y(value):.1f}"
                yield f'<circle cx="{x(at):.1f}" cy="{y(value):.1f}" r="2" fill="{colour}"/>'
            move = "L" if value >= 0 else "M"
        yield f'<path d="{path}" fill="none" stroke="{colour}" stroke-width="1.5"/>'


def draw(found: dict[str, dict[str, Figures]]) -> str:
    width, height = LEFT + len(found) * (WIDTH + GAP_X) - GAP_X // 2, TOP + 4 * (HEIGHT + GAP_Y) - GAP_Y // 3
    parts = [f'<svg xmlns="http://www.w3.org/2000/svg" width="{width}" height="{height}" viewBox="0 0 {width} {height}" '
             'font-family="sans-serif" font-size="12">', '<rect width="100%" height="100%" fill="#ffffff"/>']
    shaded = (BURST[0][1], BURST[0][1] + BURST[1][1])
    for column, (load, builds) in enumerate(found.items()):
        left = LEFT + column * (WIDTH + GAP_X)
        parts.append(text(left, 22, load, colour="#1f2328", more=' font-size="14" font-weight="bold"'))
        parts += [text(left + 110 * index, 42, name, colour=COLOURS[index]) for index, name in enumerate(builds)]
        panels = []
        for which, unit, shade, runs in (("by the offered multiple of the capacity", "×", (), [one.steps for one in builds.values()]),
                                         ("around a burst (shaded)", "s", shaded, [one.burst for one in builds.values()])):
            rates = [[(at, one.rate) for at, one in run.items()] for run in runs]
            tails = [[(at, one.tail_ms) for at, one in run.items()] for run in runs]
            panels += [draw_panel(f"completed a second, {which}", unit, rates, shade), draw_panel("their p99.9, ms", unit, tails, shade)]
        for row, panel in enumerate(panels):
            parts += [f'<g transform="translate({left} {TOP + row * (HEIGHT + GAP_Y)})">', *panel, "</g>"]
    return "\n".join(parts) + "\n</svg>\n"


def table(found: dict[str, dict[str, Figures]], recoveries: dict[tuple[str, str], Recovery]) -> str:
    heads = ["capacity, a second", *(f"completed at {factor:g} ×" for factor in FACTORS), "p99.9 at 3 ×, ms",
             "full speed: a second"]
    lines = ["| offered load | version | " + " | ".join(heads) + " |", "| --- | --- |" + " ---: |" * len(heads)]
    for load, builds in found.items():
        for name, one in builds.items():
            cells = [f"{one.capacity:,.0f}", *(f"{100 * step.rate / one.capacity:.0f} %" for step in one.steps.values()),
                     f"{one.steps[3].tail_ms:,.0f}" if one.steps[3].rate else "", f"{one.healthy:,.0f}"]
            lines.append("| " + " | ".join([load, name, *cells]) + " |")
    lines = [*lines, ""] if found else []
    if recoveries:
        lines += [f"| burst | version | capacity, a second | completed in it | served {REST_SECONDS:.2g} s after it |",
                  "| --- | --- | ---: | ---: | ---: |"]
        lines += [f"| {load} | {name} | {one.capacity:,.{int(one.capacity < 10)}f} | {100 * one.during / one.capacity:.0f} % | {100 * one.after:.0f} % |"
                  for (load, name), one in recoveries.items()] + [""]
    note = (f"One run with steps of {SECONDS:g} s and `SLOW={SLOW}`: {time.strftime('%Y-%m-%d')}, {os.cpu_count()} cores, "
            f"load average {os.getloadavg()[0]:.1f}.")
    return "\n".join([*lines, textwrap.fill(note, 100)])


def chosen_bursts() -> list[str]:
    """Enters a network namespace, if the machine allows it. Says which rows it must leave out."""
    loads = [load for load in (*LARGE, POOL, SESSIONS) if BURSTS == "only" or re.search(BURSTS, load)]
    if not loads:
        sys.exit(f"BURSTS: no row matches `{BURSTS}`")
    has_node = callers.has_node()  # It installs the client's packages, and the namespace has no way to a registry.
    for word, obstacle in ("short link", network.enter()), ("Node.js", not has_node and "there is no Node.js 26"):
        if obstacle:
            print(f"SKIP: rows with `{word}`: {obstacle}")
            loads = [load for load in loads if word not in load]
    return loads


def main() -> None:
    bursts = chosen_bursts()
    gc.disable()  # Its pauses would count as latency.
    descriptors = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (descriptors, descriptors))
    with socket.socket() as any_file:  # With threads, a growing table of descriptors stalls the process.
        os.close(os.dup2(any_file.fileno(), min(descriptors, 32768) - 1))
    programs: dict[str, Path] = {}
    for program in filter(None, (os.environ["CARTWHEEL"], os.environ.get("BENCH_BEFORE"))):
        version = subprocess.check_output([program, "--version"], text=True).split()[1]
        programs[version + ", before" * (version in programs)] = Path(program).resolve()
    found: dict[str, dict[str, Figures]] = {} if BURSTS else {NATIVE: {}, SHOP: {}}
    for load, builds in found.items():
        for name, path in programs.items():
            print(f"{load}, {name}", flush=True)
            builds[name] = measure(path, load)
    recoveries = {(load, name): measure_recovery(path, load) for load in bursts for name, path in programs.items()}
    print("", table(found, recoveries), sep="\n")
    if not found:
        return
    Path("bench-peak.svg").write_text(draw(found), encoding="utf-8")
    if os.environ.get("WRITE") == "1":
        picture = "![Completed requests and their p99.9, by the offered load and around a burst](peak.svg)"
        tables.replace_in_readme("Peak load", f"{table(found, {})}\n\n{picture}", "bench-peak.svg")


if __name__ == "__main__":
    main()
