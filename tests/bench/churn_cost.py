#!/usr/bin/python3
"""churn_cost.py - what the removal of expired keys costs three nodes, and their clients.

PARTS chooses among two measurements (cpu latency). Both write `SET` with `EX` and 100 bytes through a Redis gateway.
- cpu writes KEYS keys (100000) as fast as it can, moves all clocks past their expiry time, and waits until no row is
  left. It compares the nodes' CPU time for both, without that of idle nodes. It takes two to three minutes.
- latency writes at half of the highest rate, or of RATE. For RUN_SECONDS (120) no key is due. For as long again, keys
  are removed as fast as they come. It compares the p99 at the ends of both times.

BENCH_BEFORE and SIDES are as in churn.py. Release 0.6.0 keeps an expired key for ten minutes, and its tombstone for
`delete/grace`. So it gets a grace of 1 s, and its clocks skip the difference. Its two purges of a key take
longer, so give it RUN_SECONDS=180.
"""
import contextlib
import os
import time

from churn_rig import Rig, programs, version
from harness import wait_for

KEYS = int(os.environ.get("KEYS", 100000))
RATE = int(os.environ.get("RATE", 0))
RUN_SECONDS = int(os.environ.get("RUN_SECONDS", 120))
WINDOW_SECONDS = max(1, RUN_SECONDS * 3 // 8)  # By then, tombstones are purged too.
IDLE_SECONDS = min(5, RUN_SECONDS)
PERIOD_SECONDS, OLD_PERIOD_SECONDS = 60, 600  # from a key's expiry time to its first purge
HOUR_SECONDS = 3600


def cpu(rig, _):
    before = rig.cpu_us()
    time.sleep(IDLE_SECONDS)
    idle = (rig.cpu_us() - before) / IDLE_SECONDS

    def spent(work):
        began, before = time.monotonic(), rig.cpu_us()
        work()
        seconds = time.monotonic() - began
        return (rig.cpu_us() - before - idle * seconds) / KEYS, seconds

    def remove():
        rig.skip(2 * HOUR_SECONDS)
        with contextlib.suppress(AssertionError):  # The result says how many rows are left.
            wait_for(lambda: rig.rows() == 0, "the last row to go", 5 * RUN_SECONDS, pause=1)

    written, _ = spent(lambda: rig.write("expiring", keys=KEYS, lifetime=HOUR_SECONDS))
    removed, seconds = spent(remove)
    if left := rig.rows():
        return f"a SET takes {written:.0f} µs of the nodes' CPU time; after {seconds:.0f} s, {left:,} of {KEYS:,} rows are LEFT"
    return (f"a SET takes {written:.0f} µs of the nodes' CPU time, and its removal {removed:.0f} µs: {removed / written:.2f} times "
            f"as much (at most 1.4); {KEYS:,} keys were gone after {seconds:.0f} s")


def latency(rig, period):
    highest = RATE
    if not highest:
        line = rig.write("expiring", seconds=IDLE_SECONDS, lifetime=HOUR_SECONDS)
        highest = line["keys"] / line["seconds"]
    load = {"rate": max(1, round(highest / 2)), "lifetime": max(1, RUN_SECONDS - PERIOD_SECONDS)}

    def window():
        """Returns the p99, and a description of the window."""
        rig.write("expiring", seconds=max(1, RUN_SECONDS - WINDOW_SECONDS), **load)
        rows, before = rig.rows(), rig.cpu_us()
        line = rig.write("expiring", seconds=WINDOW_SECONDS, **load)
        return line["p99_ms"], (f"p99 {line['p99_ms']:.1f} ms; a second, {line['keys'] / line['seconds']:,.0f} keys came and "
                                f"{(rows + line['keys'] - rig.rows()) / line['seconds']:,.0f} rows went; "
                                f"{(rig.cpu_us() - before) / line['keys']:.0f} µs of CPU time a key; {line['failed']} commands failed")

    quiet, quiet_text = window()
    rig.skip(period - PERIOD_SECONDS)
    steady, steady_text = window()
    return f"removals make the p99 {steady / quiet:.2f} times as long (at most 1.5)\n  without: {quiet_text}\n  with:    {steady_text}"


def main():
    parts = [{"cpu": cpu, "latency": latency}[name] for name in os.environ.get("PARTS", "cpu latency").split()]
    for program in programs().values():
        old = version(program).startswith("0.6.")
        for part in parts:
            with Rig(program, settings={"delete/grace": 1} if old else {}, shifts=True) as rig:
                print(f"{version(program)}: {part(rig, OLD_PERIOD_SECONDS if old else PERIOD_SECONDS)}", flush=True)


if __name__ == "__main__":
    main()
