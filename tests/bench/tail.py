#!/usr/bin/python3
"""tail.py - the 99.9th percentile under a load that lasts, through each kind of background work. It needs root.

Each server has a disk of its own that takes 1 ms for a request, and serves 3,000 requests a second (slow_disk.c). Requests on sessions
of 2 KB arrive at random, half of them writes, and a latency counts from the scheduled start (tail_load.c). Cartwheel has three nodes
with default settings behind one Redis gateway. Each row starts with new servers and disks.

The script prints a table of the rows, and one of the Dynamo paper's measurements (tail_paper.py). It plots each row in bench-tail.svg.
With WRITE=1, a whole run puts the p99.9 of each row and the second table into docs/benchmarks.md, and the plot beside it.

Environment:
  ROWS          some of: steady largest cache expiry backlog scrub backup hints join buffered paper (all)
  BENCH_BEFORE  another cartwheeld, which runs each row too; SIDES=before runs only that one
  PEERS         which other stores run beside their rows (redis); it may be empty
  KEYS          sessions in the store, and as many in the backlog (100000)
  RATE          requests a second (600)
  RUN_SECONDS   a row lasts at least so long (60), for CHECKPOINTS of each node (3), and until its background work is over
  WORK_SECONDS  a row ends after so long in any case (900)
  WARM_SECONDS  of the load before a row (10)
"""
import contextlib
import os
import shutil
import sys
import time
from pathlib import Path
from typing import Callable

import large_rig
import tables
import tail_paper
import tail_report
from churn_rig import programs, version
from tail_rows import KEYS, RATE, ROWS
from tail_stores import DISK_BYTES, SERVERS, Cartwheel, Redis, Store

PEERS: dict[str, tuple[str, str, Callable[[contextlib.ExitStack], Store]]] = {  # the name in the table, and the program
    "redis": ("Redis", "redis-server", Redis)}
PLOT = Path("bench-tail.svg")
SECTION, PAPER_SECTION = "Tail latency", "The Dynamo paper's measurements"


def run_row(name: str, builds: dict[str, Path], peers: list[str]) -> tail_report.Results:
    row, results = ROWS[name], {}
    for store in [*builds, *(peer for peer in row.peers if peer in peers)]:
        with contextlib.ExitStack() as stack:
            title = store if store in builds else PEERS[store][0]
            results[name, title] = row.run(Cartwheel(stack, builds[store], row.settings) if store in builds else PEERS[store][2](stack))
        print(tail_report.table({(name, title): results[name, title]})[-1], file=sys.stderr, flush=True)
    return results


def main() -> None:
    rows, peers = tables.choose("ROWS", [*ROWS, "paper"]), tables.choose("PEERS", list(PEERS))
    writes = os.environ.get("WRITE") == "1"
    if writes and (len(rows) <= len(ROWS) or len(peers) < len(PEERS)):
        sys.exit("WRITE=1 replaces whole tables, so it needs all ROWS and PEERS")
    builds = {f"Cartwheel {version(program)}" + ", before" * (side == "before"): program for side, program in programs().items()}
    peers = [peer for peer in peers if any(peer in ROWS[name].peers for name in rows if name in ROWS)]
    missing = [f"{PEERS[peer][1]}: run `bash tools/install peers`, or leave it out of PEERS" for peer in peers if not shutil.which(PEERS[peer][1])]
    results: tail_report.Results = {}
    first, load_average = next(iter(builds)), os.getloadavg()[0]
    with large_rig.machine("tail", iter([*missing, *large_rig.lacks_for_disks(SERVERS * DISK_BYTES)])) as stack:
        for name in rows:
            results.update(run_row(name, builds, peers) if name in ROWS else {})
        runs = tail_paper.run_all(stack, builds[first]) if "paper" in rows else {}
    note = f"One run: {time.strftime('%Y-%m-%d')}, {os.cpu_count()} cores, load average {load_average:.1f} before it"
    rows_table = [*tail_report.table(results), "", f"{note}; {KEYS:,} sessions,", f"{RATE:,} requests a second."]
    paper_table = tail_paper.table(results, first, runs)
    if results:
        tail_report.plot(PLOT, results)
        print("", *rows_table, "", f"The plot is in {PLOT.resolve()}.", sep="\n")
    print("", *paper_table, sep="\n")
    if writes:
        tables.replace(SECTION, tail_report.summary(results))
        page = tables.replace(PAPER_SECTION, paper_table)
        shutil.copyfile(PLOT, page.with_name("tail.svg"))


if __name__ == "__main__":
    main()
