#!/usr/bin/python3
"""through_kill.py - the throughput of three nodes before and after one is killed (docs/benchmarks.md).

The clients send as fast as they get replies, so no search bounds a figure. The script prints a table, whose
rates are shares of the rate before the kill. With WRITE=1 it also replaces that table in docs/.

Environment: CARTWHEEL is the node's program, with its `cartwheel` beside it. RUN_SECONDS (30) is the time after the
kill; the time before it is half as long.
"""
import gc
import os
from pathlib import Path

import peak
import scale
import tables

AFTER = float(os.environ.get("RUN_SECONDS", "30"))
BEFORE = AFTER / 2
HEADS = ["through a kill", "failed requests", "the rate after it", "in its worst second", "p99.9, ms", "the slowest, ms"]


def measure(load: str) -> list[str]:
    """The first fifth of the time before the kill warms up. All other figures are of the requests that end after it."""
    with peak.rig(Path(os.environ["CARTWHEEL"]), load, 0) as (nodes, clients):
        results = clients.pool([(peak.CLIENTS, BEFORE), (peak.CLIENTS, AFTER)],
                               lambda: max(nodes, key=scale.Node.cpu_seconds).process.kill())
    before, after = peak.window(results, BEFORE / 5, BEFORE), peak.window(results, BEFORE, BEFORE + AFTER)
    later = [one for one in results if one.due + one.took >= BEFORE]
    worst = min(peak.window(later, BEFORE + second, BEFORE + second + 1).rate for second in range(max(1, int(AFTER))))
    return [load, f"{sum(not one.completed for one in later):,}",
            *(f"{100 * rate / before.rate:.0f} %" if before.rate else "" for rate in (after.rate, worst)),
            f"{after.tail_ms:,.0f}", f"{1000 * max(one.took for one in later):,.0f}"]


def main() -> None:
    gc.disable()  # Its pauses would count as latency.
    table = tables.markdown([HEADS, measure(peak.SHOP), measure(peak.NATIVE)], 1)
    print(*table, sep="\n")
    if os.environ.get("WRITE") == "1":
        tables.replace("Through a kill", table)


if __name__ == "__main__":
    main()
