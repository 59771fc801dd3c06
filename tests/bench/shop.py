#!/usr/bin/python3
"""shop.py FIGURES.json - writes the table and the plot of the shop's mix in docs/benchmarks.md, from a run of `bench shop`.

It prints the table, and draws bench-shop.svg. With WRITE=1 it also replaces both in docs/.
"""
import itertools
import os
import re
import shutil
import sys

import plots
import tables

#  by the name in places.c: the store, its colour, and what an answered write survives
STORES = {
    "three shop": ("Cartwheel", plots.BLUE, "the loss of any node, and a power cut of all: it is on two disks"),
    "three gateways": ("Cartwheel, three gateways", "#2f4b7c", "the same"),
    "three relaxed": ("Cartwheel, `--relaxed`", "#9ecae9", "the same; but two gateways may give the same count"),
    "three lazy": ("Cartwheel, `--lazy-renewal`", "#72b7b2",
                   "the same; but a session may end 1 % early. All its renewals are slight here, which is the best case"),
    "redis two": ("Redis, all three flush", "#57504e",
                  "a power cut of all; the loss of any server, if the right replica takes over. It is on two disks, like Cartwheel's"),
    "redis primary": ("Redis, the primary flushes", "#8c8280",
                      "a power cut of all, or the loss of the primary, but not both. It is on one disk, and in a replica's memory"),
    "redis memory": ("Redis, no disk", "#bab0ac", "the loss of the primary, if the right replica takes over; no power cut of all"),
    "three shop large": ("Cartwheel, sessions of 20 KB", plots.BLUE, "as in the first row"),
    "redis two large": ("Redis, sessions of 20 KB", "#57504e", "as in the row where all three flush"),
}
SECTION = "A shop's mix"
PARTS = {"shop": "the whole mix", "sessions": "sessions alone", "carts": "carts alone", "limits": "limits alone", "locks": "locks alone"}


def loads_of(run):
    """By place, part and clients. The place of another build ends with ", before"."""
    return {(place + (", before" if load["name"].endswith(", before") else ""), part, load["clients"]): load
            for load in run["loads"] for place, part in [re.match(r"(.*): (\w+)", load["name"]).groups()]}


def table(run, places, head="store"):
    loads = loads_of(run)
    if absent := set(places) - {place for place, _, _ in loads}:
        raise SystemExit("%s did not run: bash tools/install peers" % " and ".join(sorted(absent)))
    lines = [f"| {head} | an answered write survives | commands a second | p50, ms | p99, ms | CPU µs | bytes written | one client: p50, ms | its mean, ms |",
             "| --- | --- |" + " ---: |" * 7]
    for place, side in itertools.product(places, ("", ", before")):
        if (place + side, "shop", 64) not in loads:
            continue
        name, _, survives = STORES[place]
        many, one = loads[place + side, "shop", 64], loads[place + side, "shop", 1]
        lines.append(f"| {name}{side} | {survives} | {round(many['ops_s'], -2):,.0f} | {many['p50_us'] / 1000:.1f} | "
                     f"{many['p99_us'] / 1000:.1f} | {many['cpu_us']:.0f} | {round(many['written_bytes'], -2):,.0f} | "
                     f"{one['p50_us'] / 1000:.2f} | {one['mean_us'] / 1000:.2f} |")
    return lines + ["", tables.note(run)]


def main():
    run = plots.read(sys.argv[1])
    loads, lines = loads_of(run), table(run, STORES)
    print("", *lines, sep="\n")
    plots.write("bench-shop.svg", "commands a second, with 64 clients", {}, one_scale=True, groups={
        heading: [(name.replace("`", ""), loads[place, part, 64], {colour: round(loads[place, part, 64]["ops_s"], -2)})
                  for place, (name, colour, _) in STORES.items() if (place, part, 64) in loads]
        for part, heading in PARTS.items()})
    if os.environ.get("WRITE") == "1":
        shutil.copyfile("bench-shop.svg", tables.replace(SECTION, "store", lines).with_name("shop.svg"))


if __name__ == "__main__":
    main()
