#!/usr/bin/python3
"""shop.py FIGURES.json - prints the table of the shop's mix, from a run of `bench shop`.

With WRITE=1 it also replaces that table in docs/benchmarks.md.
"""
import itertools
import sys
from typing import Any

import plots
import tables

STORES = {  # by the name in places.c
    "three shop": "Cartwheel",
    "three gateways": "Cartwheel, three gateways",
    "three relaxed": "Cartwheel, `--relaxed`",
    "three lazy": "Cartwheel, `--lazy-renewal`",
    "redis two": "Redis, all three flush",
    "redis primary": "Redis, the primary flushes",
    "redis memory": "Redis, no disk",
}


def publish(run: dict[str, Any], head: str) -> None:
    """The table has a row for each store that has run, and one more for another build."""
    loads = {(load["name"].split(":")[0], ", before" * load["name"].endswith(", before"), load["clients"]): load
             for load in run["loads"]}
    if not any(place.startswith("redis") for place, _, _ in loads):
        sys.exit("Redis did not run: bash tools/install peers")
    rows = [[head, "commands per second", "p99.9, ms", "CPU µs", "bytes written", "one client: mean, ms"]]
    for place, side in itertools.product(STORES, ("", ", before")):
        if many := loads.get((place, side, 64)):
            figures = many["ops_s"], many["p999_us"] / 1000, many["cpu_us"], round(many["written_bytes"], -2)
            rows.append([STORES[place] + side, *map(tables.rounded, figures), f"{loads[place, side, 1]['mean_us'] / 1000:.2f}"])
    tables.publish(run, "A shop's mix", tables.markdown(rows, 1))


if __name__ == "__main__":
    publish(plots.read(sys.argv[1]), "on one fast disk")
