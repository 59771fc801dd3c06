#!/usr/bin/python3
"""puts.py FIGURES.json - prints the table of puts and conditional writes, from a run of `bench peers`.

With WRITE=1 it also replaces that table in docs/benchmarks.md.
"""
import sys

import plots
import tables

REQUESTS = {"put": "put", "swap": "conditional write"}  # by the name in a load
CLIENTS = "1 client", "64 clients"


def main() -> None:
    run = plots.read(sys.argv[1])
    loads = {load["name"]: load for load in run["loads"]}
    rows = [["request", "clients", "per second", "p50, ms", "p99.9, ms", "CPU µs"]]
    for clients in CLIENTS:
        for request, title in REQUESTS.items():
            load = loads[f"three batch: {request}, {clients}"]
            figures = load["ops_s"], load["p50_us"] / 1000, load["p999_us"] / 1000, load["cpu_us"]
            rows.append([title, str(load["clients"]), *map(tables.rounded, figures)])
    tables.publish(run, "Puts and conditional writes", tables.markdown(rows, 1))


if __name__ == "__main__":
    main()
