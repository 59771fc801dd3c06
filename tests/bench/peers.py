#!/usr/bin/python3
"""peers.py FIGURES.json - with WRITE=1, replaces the two tables of peers in docs/benchmarks.md, from a run of `bench peers`."""
import os
import sys

import plots
import tables

MERGED = "from two nodes; it may miss a write while nodes fail"
#  by the name of a load: what its reply promises
PROMISES = {
    "three: get": MERGED,
    "three: put": "in two processes, and survives both",
    "three batch: put": "on two disks",
    "three redis: get": MERGED,
    "three redis: put": "in two processes, and survives both",
    "three shop: put": "on two disks",
    "redis two: get": "the primary's newest value",
    "redis two: put": "on two disks",
    "redis primary: put": "on one disk, and in another process",
    "memcached: get": "the newest value, unless it was evicted",
    "memcached: put": "in one process, until that is full",
}
SWAPS = [f"three batch: swap, {clients}" for clients in ("64 clients", "1 client")]
FIGURES = {"p50_us": "p50, µs", "p99_us": "p99, µs", "ops_s": "a second", "cpu_us": "CPU µs"}


def table(run, heads, rows):
    """A row has its first cells, of which the first names a load. Figures get three digits."""
    loads = {load["name"]: load for load in run["loads"]}
    if absent := [row[0] for row in rows if row[0] not in loads]:
        raise SystemExit("nothing is written, because these loads did not run: " + "; ".join(absent))
    cells = [[*heads, *FIGURES.values()], ["---"] * len(heads) + ["---:"] * len(FIGURES),
             *([*row, *(f"{float('%.3g' % loads[row[0]][name]):,.0f}" for name in FIGURES)] for row in rows)]
    return ["| " + " | ".join(row) + " |" for row in cells]


def main():
    if os.environ.get("WRITE") != "1":
        return
    run = plots.read(sys.argv[1])
    plain = table(run, ["load", "a read value or an answered write is"], [(name + ", 64 clients", text) for name, text in PROMISES.items()])
    swaps = table(run, ["conditional writes"], [(name,) for name in SWAPS])
    tables.replace("Peers", "load", [*plain, "", tables.note(run)])
    tables.replace("Peers", "conditional writes", swaps)


if __name__ == "__main__":
    main()
