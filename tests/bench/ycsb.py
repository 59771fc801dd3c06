#!/usr/bin/python3
"""ycsb.py - YCSB's workloads A, B, C and F on Cartwheel, etcd, MongoDB and Valkey (docs/benchmarks.md).

All stores start and are loaded once, and then take turns. ycsb_stores.py has their settings, and ycsb_load.c their clients. The script
prints a table of the medians. It fails if an operation has failed, or has read a wrong or stale value. With WRITE=1, it replaces the
tables in docs/benchmarks.md and README.md.

Variables, which follow the command, as in `make bench OF=ycsb ROUNDS=1`:
  ROUNDS        turns of each store on each workload (3)
  RUN_SECONDS   of a turn (10); a round of all stores and workloads takes 22 times as long
  KEYS          records (50000); 1 measures a hot key
  RECORD_BYTES  of each (1000)
  UNIFORM       1 chooses all records equally often
  TEXT          a file of 17 MB or more, from which the records are cut; without it they are random bytes
  SETTINGS      of all nodes of Cartwheel, such as 'store/cache=24MB'
  COMPARE       further settings, with which Cartwheel runs as one more store, such as 'store/compression=zstd'
  FIELDS        of a record, 1 or 10 (1); an update writes one of them
  WORKLOADS     some of: A B C F (all)
  STORES        some of: cartwheel cartwheel-apart etcd mongodb valkey (all that are installed); the 64 threads of `cartwheel` share
                one client, and those of `cartwheel-apart` have a client each
  BENCH_BEFORE  another cartwheeld, which runs as two more stores; the difference between those two is the noise
  PEERS_FOLDER  its bin/ has the other stores, unless they are on the PATH (peers/ in the build folder, which `make peers` fills)
"""
import contextlib
import json
import os
import re
import statistics
import subprocess
import sys
import textwrap
import time
from pathlib import Path

import harness
import tables
from churn_rig import BUILD
from tables import markdown, rounded
from ycsb_stores import Cartwheel, CartwheelApart, Etcd, MongoDB, Store, Valkey, other_build, other_settings, settings_in

ROUNDS = int(os.environ.get("ROUNDS") or tables.TURNS)
SECONDS = float(os.environ.get("RUN_SECONDS") or tables.TURN_SECONDS)
KEYS = int(os.environ.get("KEYS") or 50000)
FIELDS = int(os.environ.get("FIELDS") or 1)
BEFORE = os.environ.get("BENCH_BEFORE")
WORKLOADS = {"A": "half updates", "B": "5 % updates", "C": "only reads", "F": "read, modify, write"}
STORES: dict[str, type[Store]] = {kind.key(): kind for kind in (Cartwheel, CartwheelApart, Etcd, MongoDB, Valkey)}
FAULTS = ("failed", "wrong", "stale")
FIGURES = {"rate": "per second", "p99_ms": "p99, ms", "servers_us": "CPU µs", "clients_us": "the clients' CPU µs", "written": "bytes written"}

Figures = dict[str, float]
Results = dict[str, dict[str, Figures]]  # by workload, and by the store's title


def choose_stores() -> dict[str, type[Store]]:
    """Returns the stores by their titles, and names those that are left out."""
    chosen = {}
    before = [other_build(BEFORE, variant) for variant in (", before", ", before, again") if BEFORE]
    compared = [other_settings(settings) for settings in [settings_in("COMPARE")] if settings]
    for kind in [*map(STORES.__getitem__, tables.choose("STORES", list(STORES))), *before, *compared]:
        version = kind.version()
        if version is None:
            print(f"{kind.name} is left out, because it is not installed; `make peers` fetches it")
        elif version < kind.oldest:
            print(f"{kind.name} is left out, because it is older than {'%d.%d' % kind.oldest}; `make peers` fetches a newer one")
        elif FIELDS > 1 and not kind.has_fields:
            print(f"{kind.name} is left out, because its values have no fields")
        else:
            chosen[f"{kind.name} {version[0]}.{version[1]}{kind.variant}"] = kind
    return chosen


def take_turn(store: Store, workload: str) -> Figures:
    words = [store.key(), workload, KEYS, FIELDS, SECONDS, *store.wait_for(store.endpoints, "to serve")]
    before = store.usage()
    done = subprocess.run([BUILD / "tests/bench/ycsb_load", *map(str, words)], stdout=subprocess.PIPE, preexec_fn=harness._follow_parent)
    if done.returncode != 0:
        sys.exit(f"the clients of {store.name} have failed")
    seconds, written = (now - then for now, then in zip(store.usage(), before))
    turn: Figures = json.loads(done.stdout)
    count = max(1, turn["done"])
    return {**turn, "servers_us": 1e6 * seconds / count, "clients_us": 1e6 * turn["cpu_seconds"] / count, "written": written / count}


def measure(kinds: dict[str, type[Store]], workloads: list[str]) -> tuple[Results, list[str]]:
    """Returns the medians, and a sentence for each turn with a fault."""
    turns: dict[str, dict[str, list[Figures]]] = {workload: {title: [] for title in kinds} for workload in ["load", *workloads]}
    with contextlib.ExitStack() as stack:
        stores = {title: kind(stack) for title, kind in kinds.items()}
        for workload in ["load", *workloads * ROUNDS]:
            for title, store in stores.items():
                turns[workload][title].append(turn := take_turn(store, workload))
                print(f"{workload}, {title}: {turn['done']:,} operations", file=sys.stderr, flush=True)
    faults = [f"{workload}, {title}: " + ", ".join(f"{turn[fault]} {fault}" for fault in FAULTS)
              for workload, row in turns.items() for title, some in row.items() for turn in some if any(map(turn.get, FAULTS))]
    return {workload: {title: {name: statistics.median(turn[name] for turn in some) for name in FIGURES}
                       for title, some in turns[workload].items()} for workload in workloads}, faults


def table(results: Results, kinds: dict[str, type[Store]]) -> list[str]:
    rows = [["workload", "store", *FIGURES.values(), "Cartwheel's rate to it"]]
    for workload, stores in results.items():
        ours = [figures["rate"] for title, figures in stores.items() if kinds[title] is Cartwheel]
        for title, figures in stores.items():
            compared = ours and figures["rate"] and kinds[title] is not Cartwheel
            rows.append([f"{workload}: {WORKLOADS[workload]}", title, *(rounded(figures[name]) for name in FIGURES),
                         f"{ours[0] / figures['rate']:.1f}" if compared else ""])
    return markdown(rows, 2)


def sharing(results: Results, kinds: dict[str, type[Store]]) -> str:
    """Compares the CPU time of Cartwheel's two rows, if both have run."""
    titles = {kind: title for title, kind in kinds.items()}
    if not {Cartwheel, CartwheelApart} <= titles.keys():
        return ""
    shares = []
    for workload, stores in results.items():
        shared, apart = (stores[titles[kind]]["servers_us"] + stores[titles[kind]]["clients_us"] for kind in (Cartwheel, CartwheelApart))
        shares.append(f"{shared / apart:.2f} on {workload}")
    return f" The CPU time of servers and clients with one client, as a share of that with a client each: {', '.join(shares)}."


def write_pages(results: Results, kinds: dict[str, type[Store]]) -> None:
    """Both pages leave out the variants of a store. README.md has only the rates of two workloads."""
    titles = [title for title, kind in kinds.items() if not kind.variant]
    shown = [name for name in FIGURES if name != "clients_us"]
    rows = [["workload", "store", *map(FIGURES.__getitem__, shown)]]
    for workload, stores in results.items():
        rows += [[f"{workload}: {WORKLOADS[workload]}" * (title == titles[0]), title, *(rounded(stores[title][name]) for name in shown)]
                 for title in titles]
    tables.replace("YCSB", markdown(rows, 2))
    rows = [["operations per second", *(kinds[title].name for title in titles)],
            *([WORKLOADS[workload], *(rounded(results[workload][title]["rate"]) for title in titles)] for workload in "AC")]
    page = Path(os.environ["CARTWHEEL_SOURCE"], "README.md")
    text, count = re.subn(rf"(?m)^\| {rows[0][0]} \|.*\n(\|.*\n)*", "\n".join(markdown(rows, 1)) + "\n", page.read_text(encoding="utf-8"))
    assert count == 1, "README.md must have one such table"
    page.write_text(text, encoding="utf-8")


def main() -> None:
    kinds, workloads, writes = choose_stores(), tables.choose("WORKLOADS", list(WORKLOADS)), os.environ.get("WRITE") == "1"
    unusual = any(map(os.environ.get, ("KEYS", "FIELDS", "RECORD_BYTES", "UNIFORM", "TEXT", "SETTINGS", "COMPARE", "BENCH_BEFORE")))
    if writes and (len(kinds) < len(STORES) or len(workloads) < len(WORKLOADS) or unusual):
        sys.exit("WRITE=1 replaces whole tables, so it needs all STORES and WORKLOADS, the default records and settings, "
                 "and no BENCH_BEFORE")
    if writes:
        tables.demand_method(ROUNDS, SECONDS)
    load_average = os.getloadavg()[0]
    results, faults = measure(kinds, workloads)
    rounds = f"Medians of {ROUNDS} turns" if ROUNDS > 1 else "One run: turns"
    lines = [*table(results, kinds), "",
             textwrap.fill(f"{rounds} of {SECONDS:g} s on {KEYS:,} records: {time.strftime('%Y-%m-%d')}, "
                           f"{os.cpu_count()} cores, load average {load_average:.1f} before it.{sharing(results, kinds)}", 100)]
    print(*lines, sep="\n")
    if faults:
        sys.exit("\n".join(["These turns had faults, so their figures do not count:", *faults]))
    if writes:
        write_pages(results, kinds)


if __name__ == "__main__":
    main()
