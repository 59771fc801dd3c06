#!/usr/bin/python3
"""compression.py - the size of data.db, the bytes of log and the instructions of one node, without and with compression.

The node has n = 1, and compression_data.py has its five kinds of values. For sizes and log, all keys are loaded, overwritten
twice, and compacted. Keys with an expiry time are also renewed. Callgrind counts the instructions of all threads for up
to REQUESTS (1000) of each op, once the node has its dictionary. The client sends 50 requests at a time.

KINDS selects kinds by a regular expression, and PARTS is `space`, `instructions` or both. KEYS limits the keys of a kind.
With BENCH_BEFORE, that cartwheeld takes the place of the node without compression. The instructions need valgrind.
"""
import math
import multiprocessing
import os
import random
import re
import struct
from collections.abc import Callable, Iterable, Sequence
from pathlib import Path
from typing import Any

import harness
import instructions
from commands import DONE, Ran
from compression_data import Kind, kinds

KEYS, REQUESTS, PIPELINE = int(os.environ.get("KEYS", 1000000)), int(os.environ.get("REQUESTS", 1000)), 50
TRAINING_KEYS, TTL_SECONDS, SLOW_SECONDS = 2200, 86400, 60
SETTINGS = {"monitor/interval": 3600000, "request/timeout": 20000}

Fields = dict[str, Any]
Figures = dict[str, float]


class Store(harness.Node):
    """A node with one kind of values, and its client."""

    def __init__(self, kind: Kind, compresses: bool) -> None:
        before = "" if compresses else os.environ.get("BENCH_BEFORE")
        # Callgrind would make each request a slow one. An older program may lack that setting.
        super().__init__(settings={**SETTINGS, "store/compression": "zstd" if compresses else None,
                                   "request/slow": None if before else 20000}, start=False)
        self.program = os.path.abspath(before) if before else harness.program()
        self.kind = kind
        self.contexts: dict[str, bytes] = {}

    def puts(self, numbers: Iterable[int], edition: int) -> list[Fields]:
        expiry = {"ttl": TTL_SECONDS} if self.kind.expires else {}
        return [{**request, "value": self.kind.value(int(request["key"]), edition), **expiry,
                 **({"context": self.contexts[request["key"]]} if edition else {})} for request in requests("put", numbers)]

    def send(self, batch: Sequence[Fields]) -> None:
        for number, request in enumerate(batch):
            self.client.send({**request, "id": number})
        for _ in batch:
            reply = self.client.receive(SLOW_SECONDS)
            assert reply["status"] == "ok", reply
            if "context" in reply:
                self.contexts[batch[reply["id"]]["key"]] = reply["context"]

    def log_end(self) -> tuple[int, int]:
        """Returns the file and the offset of the log's durable end (docs/internals/disk-format.md)."""
        file, offset = struct.unpack_from("II", Path(self.data, "flushed").read_bytes(), 8)
        return file, offset

    def logged(self, load: Sequence[Fields]) -> float:
        """Sends requests, and returns the mean bytes of log. A batch that reaches a new file is left out, with its padding."""
        total = counted = 0
        for first in range(0, len(load), PIPELINE):
            batch, before = load[first:first + PIPELINE], self.log_end()
            self.send(batch)
            after = self.log_end()
            if before[0] == after[0]:
                total, counted = total + after[1] - before[1], counted + len(batch)
        return total / counted if counted else math.nan

    def megabytes(self) -> float:
        """Returns the size of data.db after a stop, which writes all pages."""
        self.stop()
        size = os.path.getsize(os.path.join(self.data, "data.db"))
        self.start()
        return size / 1e6

    def counted(self, load: Sequence[Fields]) -> float:
        """Returns the thousands of instructions for one request. Callgrind translates the code during the first batch."""
        self.send(load[:PIPELINE])
        instructions.tell([self], "zero")
        self.logged(load[PIPELINE:])
        instructions.tell([self], "dump")
        whole: int = instructions.total(instructions.last_profile(self))
        return whole / (len(load) - PIPELINE) / 1000


def requests(op: str, numbers: Iterable[int], **more: int) -> list[Fields]:
    return [{"op": op, "key": "%016d" % number, **more} for number in numbers]


def measure_space(store: Store) -> Figures:
    store.start()
    numbers = store.kind.spread(KEYS)
    load = store.puts(numbers, 0)
    figures = {"values, MB": sum(len(request["value"]) for request in load) / 1e6, "log, new key": store.logged(load),
               "MB, loaded": store.megabytes()}
    figures["log, overwrite"] = store.logged(store.puts(numbers, 1))
    figures["log, next overwrite"] = store.logged(store.puts(numbers, 2))
    figures["MB, overwritten"] = store.megabytes()
    if store.kind.expires:
        figures["log, renewal"] = store.logged(requests("expire", numbers, ttl=2 * TTL_SECONDS))
    compaction = Ran("--node", store.client_endpoint, "compact")
    assert compaction.status == DONE, compaction
    return {**figures, "MB, compacted": store.megabytes()}


def measure_instructions(store: Store) -> Figures:
    instructions.wrap(store, store.program)
    store.launch()
    store.wait_ready(SLOW_SECONDS)
    known = min(TRAINING_KEYS, store.kind.keys // 2)
    numbers = random.Random(1).sample(range(store.kind.keys), min(known + PIPELINE + REQUESTS, store.kind.keys))
    store.logged(store.puts(numbers[:known], 0))
    instructions.tell([store], "instrumentation", "on")
    return {"new key": store.counted(store.puts(numbers[known:], 0)), "overwrite": store.counted(store.puts(numbers[known:], 1)),
            "get": store.counted(requests("get", numbers[known:]))}


def measure(part: Callable[[Store], Figures], name: str, compresses: bool) -> Figures:
    with Store(kinds()[name], compresses) as store:
        return part(store)


def compare(part: Callable[[Store], Figures], names: Sequence[str]) -> dict[str, list[Figures]]:
    """Returns each kind's figures without and with compression. Nothing is timed, so both nodes run at once."""
    with multiprocessing.Pool(2) as pool:
        return {name: pool.starmap(measure, [(part, name, False), (part, name, True)]) for name in names}


def print_table(title: str, columns: Sequence[str], digits: int, rows: dict[str, list[Figures]]) -> None:
    print(f"\n| {title} | " + " | ".join(column.split(", ")[-1] for column in columns) + " |\n| --- |" + " ---: |" * len(columns))
    for name, (off, on) in rows.items():
        cells = [f"{off[column]:,.{digits}f} → {on[column]:,.{digits}f} ({on[column] / off[column]:.2f})" if column in off else ""
                 for column in columns]
        values = f", {off['values, MB']:.1f} MB" if "MB, loaded" in columns else ""
        print(f"| {name}{values} | " + " | ".join(cells) + " |", flush=True)


def main() -> None:
    chosen = [name for name in kinds() if re.search(os.environ.get("KINDS", ""), name)]
    parts = os.environ.get("PARTS", "").split() or ["space", "instructions"]
    if not chosen or not set(parts) <= {"space", "instructions"}:
        raise SystemExit(f"KINDS must match one of {', '.join(kinds())}, and PARTS may name `space` and `instructions`")
    if "space" in parts:
        rows = compare(measure_space, chosen)
        print_table("`data.db`, MB", ["MB, loaded", "MB, overwritten", "MB, compacted"], 1, rows)
        print_table("log, bytes", ["log, new key", "log, overwrite", "log, next overwrite", "log, renewal"], 0, rows)
    if "instructions" in parts:
        rows = compare(measure_instructions, chosen)
        print_table("instructions, thousands", ["new key", "overwrite", "get"], 1, rows)


if __name__ == "__main__":
    main()
