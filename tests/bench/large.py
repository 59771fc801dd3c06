#!/usr/bin/python3
"""large.py - a node with far more data than memory, beside fio and RocksDB (README.md).

A node gets a tenth of the keys, and then all. The phases `start`, `gets` and `inserts` run at both
sizes, the others with all keys. Progress goes to standard error, and the tables to standard output.

Environment: KEYS (1500000), SIZE of a value (1000), LATENCY of the disk in us (1000), MEMORY of a
node in MiB (160), CACHE (`store/cache`; by default the node's own choice), SECONDS of one load (4).
PHASES selects from "start gets hot scans updates inserts join expiry". BENCH_BEFORE is another
cartwheeld, with its `cartwheel` beside it, or their folder.

- The disk is ext4 on a loop device over slow_disk.c, so its delay lies below the page cache. Pages
  read are the device's own count, and include background work.
- Cold gets ask for random keys. fio reads random blocks of 4 KB at the same depth.
- RocksDB has a thread for each request under way, and syncs its writes. "failed": out of memory.
- Hot keys are 500 keys that get 3,000 gets a second, or 1,000 beside a scan, sent on schedule.
- A join is an empty second node that copies all keys, beside no gets or 200 a second.
  With CONTROL=1, a node of another cluster gets as many. Its p99.9 is the machine's part of the delay.
- The host of a virtual machine can take its processors away (steal time), which then decides all
  latencies. So `hot`, `scans` and `join` repeat a round with over 2 % of that, up to REPEATS (3)
  times in all. A figure is the median of the three rounds with the least steal time.
- A start begins with an empty page cache, and ends when the node is ready and has counted its keys.
- Expiry: 2,000 values lie among all others, and the node's clock jumps past their end.
"""
import contextlib
import functools
import math
import os
import re
import select
import shutil
import statistics
import subprocess
import sys
import time
from pathlib import Path
from typing import Any, Callable, Iterator, Optional

import large_rig
import large_table
import pump
from cartwheel import CartwheelError, Client
from large_rig import Cgroup, Host, Rig
from large_table import DEPTHS, JOINS, Figures
from scale import free_endpoints

ALL_PHASES = "start gets hot scans updates inserts join expiry".split()
GROWTH_PHASES = ("start", "gets", "inserts")
KEYS = int(os.environ.get("KEYS", "1500000"))
SIZE = int(os.environ.get("SIZE", "1000"))
LATENCY_US = int(os.environ.get("LATENCY", "1000"))
MEMORY_MIB = int(os.environ.get("MEMORY", "160"))
CACHE = os.environ.get("CACHE", "")
SECONDS = float(os.environ.get("SECONDS", "4"))
PHASES = os.environ.get("PHASES", "").split() or ALL_PHASES
DATA_BYTES = KEYS * (SIZE * 3 // 2 + 200)  # of one node, at most
WAIT_SECONDS = 10 * SECONDS  # for a start or a sweep that is measured
PATIENCE_SECONDS = 60 + KEYS // 20000  # for what is not
HOT_KEYS = min(500, KEYS // 10)
HOT_RATE = 3000
SCAN_HOT_RATE = 1000
JOIN_RATE = 200
ROUNDS = 3
REPEATS = int(os.environ.get("REPEATS", "3"))
CONTROL = bool(int(os.environ.get("CONTROL", "0")))
STOLEN_PERCENT = 2
CONNECT_SECONDS = 0.1  # the first requests of a load wait for its connection
EXPIRING = 2000
TTL_SECONDS = 3600
BEYOND = 10 ** 11  # the first key that no get asks for


def note(text: str) -> None:
    print(time.strftime("%H:%M:%S"), text, file=sys.stderr, flush=True)


def seconds_until(condition: Callable[[], object], most: float) -> float:
    """Infinite if it takes longer."""
    began = time.monotonic()
    while not condition():
        if time.monotonic() > began + most:
            return math.inf
        time.sleep(0.02)
    return time.monotonic() - began


def require(condition: Callable[[], object], what: str) -> None:
    if seconds_until(condition, PATIENCE_SECONDS) == math.inf:
        sys.exit(f"waited {PATIENCE_SECONDS} s for {what}")


def stolen_seconds() -> float:
    """The steal time of an average processor so far."""
    return int(Path("/proc/stat").read_text().split()[8]) / os.sysconf("SC_CLK_TCK") / (os.cpu_count() or 1)


def medians(name: str, one_round: Callable[[], Figures]) -> Figures:
    """With the figure "NAME stolen", in percent."""
    rounds: list[Figures] = []
    stolen = f"{name} stolen"
    while len(rounds) < ROUNDS + REPEATS and sum(one[stolen] <= STOLEN_PERCENT for one in rounds) < ROUNDS:
        began, before = time.monotonic(), stolen_seconds()
        rounds.append(one_round())
        rounds[-1][stolen] = 100 * (stolen_seconds() - before) / (time.monotonic() - began)
        note(", ".join(f"{figure} {large_table.text(value)}" for figure, value in rounds[-1].items()))
    rounds.sort(key=lambda one: one[stolen])
    return {figure: statistics.median(one[figure] for one in rounds[:ROUNDS]) for figure in rounds[0]}


class Node:
    """With n = 2 and r = w = 1, so that it serves alone, and a second node copies all its keys."""

    def __init__(self, rig: Host, program: Path, name: str, seed: str = "") -> None:
        self.rig, self.program, self.name = rig, program, name
        self.client_endpoint, peer, self.gossip = free_endpoints(3)
        self.data, self.config, self.log = rig.disk / name, rig.folder / f"{name}.cfg", rig.folder / f"{name}.log"
        self.config.write_text(f'node\n    name = {name}\n    data = "{self.data}"\n'
                               f"listen\n    client = {self.client_endpoint}\n    peer = {peer}\n"
                               f"    gossip = {self.gossip}\n"
                               f'cluster\n    name = large\n    seeds = "{seed}"\n    n = 2\n    r = 1\n    w = 1\n')

    def start(self, limit: Optional[Cgroup], cache: str = CACHE, **environment: str) -> None:
        settings = ["--set", f"store/cache={cache}"] if cache else []
        with self.log.open("ab") as log:
            self.process = self.rig.spawn(self.program, "--config", self.config, *settings, limit=limit,
                                          stdout=log, stderr=log, env={**os.environ, **environment})

    def stop(self) -> None:
        self.process.terminate()
        require(lambda: self.process.poll() is not None, "the node to stop")

    def kill(self) -> None:
        large_rig.end(self.process)

    def ask(self, op: str, **fields: Any) -> dict[str, Any]:
        """Empty if the node does not answer."""
        if self.process.poll() is not None:
            sys.exit(f"{self.name} has ended with {self.process.returncode}; -9 may mean too little MEMORY:\n"
                     + self.log.read_text()[-2000:])
        with contextlib.suppress(CartwheelError), Client(self.client_endpoint, timeout=1) as client:
            return dict(client.ask(op, **fields))
        return {}

    def has(self, keys: float) -> bool:
        """Whether it is ready, and knows of so many keys. Until then it is no source of repair."""
        status = self.ask("status")
        return bool(status.get("ready") and status["keys"] >= keys)

    def megabytes(self) -> float:
        words = Path(f"/proc/{self.process.pid}/status").read_text().split()
        return int(words[words.index("RssAnon:") + 1]) * 1024 / 1e6


class Load:
    """Requests from now until `stop`."""

    def __init__(self, node: Node, count: int, rate: int, *options: object) -> None:
        path = node.rig.folder / f"samples-{id(self)}"
        self.reader = pump.Reader([node], count, rate, str(path), options=[str(word) for word in options])
        node.rig.stack.callback(large_rig.end, self.reader.process)
        self.samples: pump.Samples = []

    def stop(self, after: float = 0) -> "Load":
        time.sleep(after)
        self.samples, said = self.reader.stop()
        if any(took >= pump.FAILED for _, took in self.samples):
            note(said)
        return self

    def rate(self) -> float:
        ends = [due + took / 1e6 for due, took in self.samples if took < pump.FAILED]
        return len(ends) / (max(ends) - self.samples[0][0]) if ends else 0

    def ms(self, share: float) -> float:
        """A percentile. A request that failed took for ever."""
        return pump.percentile(sorted(took / 1e3 if took < pump.FAILED else math.inf for due, took in self.samples
                                      if due >= self.samples[0][0] + CONNECT_SECONDS), share)


class Bench:
    """The phases of one build. Each begins and ends with a node that runs."""

    def __init__(self, rig: Rig, program: Path) -> None:
        self.rig = rig
        self.node = Node(rig, program, "node")
        self.control: Optional[Node] = None
        self.keys = 0  # that gets ask for
        self.others = 0  # from BEYOND on
        self.stored = 0  # of both
        self.figures: Figures = {}

    def run(self, keys: int, phases: list[str], figures: Figures) -> None:
        self.figures = figures
        self.fill(keys)
        for phase in phases:
            note(f"{self.node.program}, {keys} keys: {phase}")
            getattr(self, phase)()
        self.node.kill()

    def fill(self, keys: int) -> None:
        """As fast as possible: without limits, and with all in the cache."""
        note(f"{self.node.program}: filling to {keys} keys")
        self.rig.latency(0)
        self.node.start(None, f"{(DATA_BYTES >> 20) + 64}MB")
        require(lambda: self.node.has(self.stored), "the node to start")
        self.put(self.keys, keys - self.keys)
        self.keys = keys
        self.restart(self.rig.limit, settles="start" not in PHASES)
        self.figures["disk"] = (self.node.data / "data.db").stat().st_size / 1e6
        self.warm_up()

    def put(self, first: int, count: int, *options: str) -> None:
        process = pump.load([self.node], first, count, SIZE, wait=False, options=options)
        self.rig.stack.callback(large_rig.end, process)
        note(pump.finish(process))
        self.stored += count

    def restart(self, limit: Optional[Cgroup], settles: bool = True, **environment: str) -> None:
        """Without latency. Pages that another cgroup has read would not count toward the limit."""
        self.rig.latency(0)
        self.node.stop()
        self.rig.evict()
        self.node.start(limit, **environment)
        self.settle(settles)

    def settle(self, calm: bool = True) -> None:
        """`calm`: also until the node has checked its pages."""
        self.rig.latency(0)
        require(lambda: self.node.has(self.stored), "the node to know its keys")
        if calm:
            seconds_until(self.is_calm, 6 * WAIT_SECONDS)

    def is_calm(self) -> bool:
        before, pages = pump.cpu_seconds(self.node), self.rig.pages_read()
        time.sleep(0.5)
        return pump.cpu_seconds(self.node) - before < 0.05 and self.rig.pages_read() == pages

    def warm_up(self) -> None:
        """Fills the node's memory with what random gets leave there, and turns the latency on."""
        self.rig.latency(0)
        self.cold(64).stop(SECONDS)
        self.rig.latency(LATENCY_US)

    def cold(self, depth: int, *options: object) -> Load:
        return Load(self.node, self.keys, 0, "-d", depth, *options)

    def hot_keys(self, rate: int) -> Load:
        return Load(self.node, HOT_KEYS, rate)

    def heat(self) -> None:
        self.rig.latency(0)
        self.hot_keys(0).stop(SECONDS / 4)
        self.rig.latency(LATENCY_US)

    def start(self) -> None:
        """From an empty page cache. Before the kill come 100 writes, whatever the size."""
        for how in "stop", "kill":
            self.rig.latency(0)
            if how == "kill":
                self.put(BEYOND + self.others, 100)
                self.others += 100
            getattr(self.node, how)()
            self.rig.evict()
            self.rig.latency(LATENCY_US)
            self.node.start(self.rig.limit)
            self.figures[f"start {how}"] = seconds_until(lambda: self.node.has(self.stored), WAIT_SECONDS)
            self.settle(how == "kill")
        self.warm_up()

    def gets(self) -> None:
        before = self.rig.pages_read()
        time.sleep(SECONDS / 2)
        self.figures["idle pages"] = (self.rig.pages_read() - before) / (SECONDS / 2)
        for depth in DEPTHS:
            before = self.rig.pages_read()
            load = self.cold(depth)
            time.sleep(SECONDS)
            waits_us = self.node.ask("stats").get("disk_p50")
            load.stop()
            if waits_us is not None:
                self.figures[f"get {depth} wait"] = waits_us / 1e3
            self.figures[f"get {depth}"] = load.rate()
            self.figures[f"get {depth} p999"] = load.ms(0.999)
            self.figures[f"get {depth} pages"] = (self.rig.pages_read() - before) / len(load.samples)
        self.figures["memory"] = self.node.megabytes()

    def hot(self) -> None:
        self.heat()
        self.figures.update(medians("hot", self.hot_round))

    def hot_round(self) -> Figures:
        alone = self.hot_keys(HOT_RATE).stop(SECONDS).ms(0.999)
        cold = Load(self.node, self.keys, HOT_RATE // 10)
        beside = self.hot_keys(HOT_RATE - HOT_RATE // 10).stop(SECONDS).ms(0.999)
        cold.stop()
        return {"hot alone": alone, "hot beside": beside}

    def scans(self) -> None:
        for words in ("keys",), ("export", "-"):
            self.figures.update(medians(words[0], functools.partial(self.scan_round, *words)))
        self.warm_up()

    def scan_round(self, name: str, *words: str) -> Figures:
        self.warm_up()
        self.heat()
        figures = {f"{name} quiet": self.hot_keys(SCAN_HOT_RATE).stop(SECONDS / 2).ms(0.5)}
        hot = self.hot_keys(SCAN_HOT_RATE)
        figures[name] = self.keys_a_second(name, *words)
        figures[f"{name} p50"] = hot.stop().ms(0.5)
        self.settle()
        return figures

    def keys_a_second(self, *words: str) -> float:
        """That the tool writes, until it ends or the time is over."""
        tool = self.rig.spawn(self.node.program.with_name("cartwheel"), "--node", self.node.client_endpoint, *words,
                              stdout=subprocess.PIPE)
        assert tool.stdout is not None
        began, keys = time.monotonic(), 0
        while (left := began + 2 * SECONDS - time.monotonic()) > 0 and select.select([tool.stdout], [], [], left)[0]:
            if not (written := os.read(tool.stdout.fileno(), 1 << 20)):
                break
            keys += written.count(b"key-")
        large_rig.end(tool)
        return keys / (time.monotonic() - began)

    def updates(self) -> None:
        self.figures["update"] = self.cold(64, "-u", SIZE).stop(2 * SECONDS).rate()

    def inserts(self) -> None:
        load = self.cold(64, "-i", SIZE, "-f", BEYOND + self.others).stop(2 * SECONDS)
        self.figures["insert"] = load.rate()
        self.others += len(load.samples)
        self.stored += sum(took < pump.FAILED for _, took in load.samples)

    def join(self) -> None:
        """First with all data in memory and no latency, then under the limits."""
        self.restart(None)
        with (self.node.data / "data.db").open("rb") as file:
            while file.read(1 << 20):
                pass
        if CONTROL:
            self.control = control = Node(self.rig, self.node.program, f"control-{time.monotonic_ns()}")
            control.start(None)
            require(lambda: control.has(0), "the control node to start")
            pump.finish(pump.load([control], 0, HOT_KEYS, SIZE, wait=False))
        for cold, busy in JOINS:
            if cold and not busy:
                self.restart(self.rig.limit)
            name = large_table.join_name(cold, busy)
            self.figures.update(medians(name, functools.partial(self.join_round, name, cold, busy)))
        if self.control is not None:
            self.control.kill()

    def join_round(self, name: str, cold: bool, busy: bool) -> Figures:
        figures: Figures = {}
        if cold:
            self.warm_up()
        if busy:
            self.hot_keys(0).stop(SECONDS / 4)
            figures[f"{name} quiet"] = self.hot_keys(JOIN_RATE).stop(2 * SECONDS).ms(0.999)
        with self.joiner(f"joiner-{time.monotonic_ns()}", self.rig.second_limit if cold else None) as joiner:
            gets = self.hot_keys(JOIN_RATE) if busy else None
            control = Load(self.control, HOT_KEYS, JOIN_RATE - 1) if busy and self.control else None  # not in step
            figures[name] = self.copy_rate(joiner) * SIZE / 1e6
            if gets is not None:
                figures[f"{name} p999"] = gets.stop().ms(0.999)
                figures[f"{name} p50"] = gets.ms(0.5)
            if control is not None:
                figures[f"{name} control"] = control.stop().ms(0.999)
        return figures

    @contextlib.contextmanager
    def joiner(self, name: str, limit: Optional[Cgroup]) -> Iterator[Node]:
        """An empty node that has got its first key. Afterwards it is removed."""
        joiner = Node(self.rig, self.node.program, name, self.node.gossip)
        joiner.start(limit)
        require(lambda: joiner.ask("status").get("keys"), "the first key of a join")
        yield joiner
        joiner.kill()
        shutil.rmtree(joiner.data)
        require(lambda: self.node.ask("remove", node=name), "the removal of the second node")
        require(lambda: self.node.has(self.stored), "the node to be ready")

    def copy_rate(self, joiner: Node) -> float:
        """Keys a second."""
        seen: list[tuple[float, int]] = []
        while len(seen) < 2 or (seen[-1][0] < seen[0][0] + 2 * SECONDS and seen[-1][1] < 0.9 * self.stored):
            if status := joiner.ask("status"):
                seen.append((time.monotonic(), status["keys"]))
            time.sleep(0.25)
        return (seen[-1][1] - seen[0][1]) / (seen[-1][0] - seen[0][0])

    def expiry(self) -> None:
        """Pages are counted, so the disk needs no latency. The node's clock jumps past the values' end."""
        shift = self.rig.folder / "shift"
        shift.write_bytes(bytes(8))
        self.rig.latency(0)
        self.put(BEYOND + self.others, EXPIRING, "-t", str(TTL_SECONDS))
        self.restart(self.rig.limit, True, LD_PRELOAD=str(large_rig.BUILD / "tests/bench/clock_shift.so"),
                     CLOCK_SHIFT=str(shift))
        self.warm_up()
        self.rig.latency(0)
        before = self.rig.pages_read()
        with shift.open("r+b") as file:
            file.write((2 * TTL_SECONDS).to_bytes(8, sys.byteorder))
        seconds_until(lambda: self.expired() >= EXPIRING, WAIT_SECONDS)
        self.figures["expired"] = large_table.ratio(self.rig.pages_read() - before, self.expired())

    def expired(self) -> int:
        return int(self.node.ask("stats").get("expired", 0))


def fio(rig: Rig) -> Figures:
    """Random reads of a page, past the page cache."""
    note("fio")
    figures: Figures = {}
    rig.latency(LATENCY_US)
    for depth in DEPTHS:
        fields = rig.output("fio", "--name=limit", f"--filename={rig.disk}/fio", "--size=64m", "--rw=randread", "--bs=4k",
                            "--direct=1", "--ioengine=libaio", f"--iodepth={depth}", "--time_based",
                            f"--runtime={SECONDS * 500:.0f}ms", "--output-format=terse").split(";")
        figures[f"get {depth}"] = float(fields[7])
    return figures


def rocksdb(rig: Rig) -> Figures:
    """Keys are filled in order, so that a get reads one block. Writes are synced, as a node's are."""
    note("RocksDB")
    folder = rig.disk / "rocksdb"
    common = ("db_bench", f"--db={folder}", f"--value_size={SIZE}", "--key_size=16", "--compression_type=none",
              "--bloom_bits=10", f"--cache_size={MEMORY_MIB << 17}", f"--write_buffer_size={MEMORY_MIB << 16}")

    def rate(benchmark: str, threads: int, seconds: float, keys: int = KEYS) -> float:
        said = rig.output(*common, f"--benchmarks={benchmark}", f"--num={keys}", "--use_existing_db", "--sync",
                          f"--threads={threads}", f"--duration={math.ceil(seconds)}", "--ops_between_duration_checks=10",
                          f"--seed={time.time_ns() % 10 ** 9}", limit=rig.limit)
        return float(re.findall(r"micros/op (\d+) ops/sec", said)[0]) if said else math.inf
    figures: Figures = {}
    rig.latency(0)
    rig.output(*common, "--benchmarks=fillseq,flush", f"--num={KEYS}", "--disable_wal")
    rig.evict()
    rate("readrandom", 16, SECONDS)
    rig.latency(LATENCY_US)
    if "gets" in PHASES:
        figures.update({f"get {depth}": rate("readrandom", depth, SECONDS / 2) for depth in DEPTHS})
    if "updates" in PHASES:
        figures["update"] = rate("updaterandom", 64, 2 * SECONDS)
    if "inserts" in PHASES:
        figures["insert"] = rate("overwrite", 64, SECONDS, 1000 * KEYS)
    shutil.rmtree(folder)
    return figures


def measure(rig: Rig, program: Path, figures: tuple[Figures, Figures]) -> None:
    """With a tenth of the keys, and with all."""
    bench = Bench(rig, program)
    phases = [phase for phase in ALL_PHASES if phase in PHASES]
    early = [phase for phase in phases if phase in GROWTH_PHASES]
    if early:
        bench.run(KEYS // 10, early, figures[0])
    bench.run(KEYS, phases, figures[1])
    shutil.rmtree(bench.node.data)


def main() -> None:
    if set(PHASES) - set(ALL_PHASES):
        sys.exit(f"PHASES selects from: {' '.join(ALL_PHASES)}")
    if KEYS < 1000 or not 1 <= SIZE <= 65536:
        sys.exit("KEYS is at least 1000, and SIZE is 1 to 65536")
    other = Path(os.environ["BENCH_BEFORE"]).absolute() if os.environ.get("BENCH_BEFORE") else None
    if other is not None:
        other = other / "cartwheeld" if other.is_dir() else other
        if not (other.is_file() and other.with_name("cartwheel").is_file()):
            sys.exit(f"BENCH_BEFORE: there is no {other} with a `cartwheel` beside it")
    with large_rig.rig(2 * DATA_BYTES + (1 << 30), MEMORY_MIB << 20) as rig:
        peers = {"fio": fio(rig) if "gets" in PHASES else {},
                 "RocksDB": rocksdb(rig) if {"gets", "updates", "inserts"} & set(PHASES) else {}}
        now: tuple[Figures, Figures] = {}, {}
        before: tuple[Figures, Figures] = {}, {}
        try:
            measure(rig, Path(os.environ["CARTWHEEL"]), now)
            if other is not None:
                measure(rig, other, before)
        finally:  # also after a failure or Ctrl-C
            print(f"{time.strftime('%Y-%m-%d')}, {KEYS:,} keys of {SIZE:,} bytes, {MEMORY_MIB} MiB of memory, "
                  f"a disk of {LATENCY_US:,} µs" + (f", `store/cache` {CACHE}:" if CACHE else ":"))
            large_table.show(peers, now, before if other else None, KEYS, WAIT_SECONDS)


if __name__ == "__main__":
    main()
