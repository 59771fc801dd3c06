#!/usr/bin/python3
"""churn_cost.py - what the removal of expired keys costs three nodes, and their clients.

PARTS chooses among two measurements (cpu latency). Both write `SET` with `EX` and 100 bytes through a Redis gateway.
- cpu writes KEYS keys (100000) as fast as it can, moves all clocks past their expiry time, and waits until no row is
  left. It compares the nodes' CPU time for both, without that of idle nodes. It takes two to three minutes.
- latency first finds the highest rate that a cluster sustains while it removes keys as fast as they come, unless RATE
  gives that. A new cluster then gets half of it. For RUN_SECONDS (120) no key is due, and in 1.5 times as long the
  removals become steady. It compares the p99 at the ends of both times, and takes nine minutes.

BENCH_BEFORE and SIDES are as in churn.py. Release 0.6.0 keeps an expired key for ten minutes, and its tombstone for
`delete/grace`. So it gets a grace of 1 s, and its clocks skip the difference. Its two purges of a key take
longer, so give it RUN_SECONDS=180.
"""
import contextlib
import functools
import os
import time

from churn_rig import Rig, programs, version
from harness import wait_for

KEYS = int(os.environ.get("KEYS", 100000))
RATE = int(os.environ.get("RATE", 0))
RUN_SECONDS = int(os.environ.get("RUN_SECONDS", 120))
WINDOW_SECONDS = max(1, RUN_SECONDS // 2)
IDLE_SECONDS = min(5, RUN_SECONDS)
PERIOD_SECONDS, OLD_PERIOD_SECONDS = 60, 600  # from a key's expiry time to its first purge
HOUR_SECONDS = 3600


def cpu(new_rig, _):
    with new_rig() as rig:
        return compare_cpu(rig)


def compare_cpu(rig):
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


def window(rig, seconds, **load):
    """Writes for so long. Returns the line of the last WINDOW_SECONDS, and a description of them."""
    rig.write("expiring", seconds=max(1, seconds - WINDOW_SECONDS), **load)
    rows, before = rig.rows(), rig.cpu_us()
    line = rig.write("expiring", seconds=WINDOW_SECONDS, **load)
    return line, (f"p99 {line['p99_ms']:.1f} ms; a second, {line['keys'] / line['seconds']:,.0f} keys came and "
                  f"{(rows + line['keys'] - rig.rows()) / line['seconds']:,.0f} rows went; "
                  f"{(rig.cpu_us() - before) / line['keys']:.0f} µs of CPU time a key; {line['failed']} commands failed")


def latency(new_rig, period):
    highest, highest_text = RATE, "as RATE says"
    if not highest:
        with new_rig() as rig:
            line, highest_text = window(rig, 2 * RUN_SECONDS, lifetime=1)
            highest = line["keys"] / line["seconds"]
    load = {"rate": max(1, round(highest / 2)), "lifetime": max(1, RUN_SECONDS - PERIOD_SECONDS)}
    with new_rig() as rig:
        quiet, quiet_text = window(rig, RUN_SECONDS, **load)
        rig.skip(period - PERIOD_SECONDS)
        steady, steady_text = window(rig, RUN_SECONDS * 3 // 2, **load)
    return (f"removals make the p99 {steady['p99_ms'] / quiet['p99_ms']:.2f} times as long (at most 1.5)\n"
            f"  highest: {highest_text}\n  without: {quiet_text}\n  with:    {steady_text}")


def main():
    parts = [{"cpu": cpu, "latency": latency}[name] for name in os.environ.get("PARTS", "cpu latency").split()]
    for program in programs().values():
        old = version(program).startswith("0.6.")
        new_rig = functools.partial(Rig, program, settings={"delete/grace": 1} if old else {}, shifts=True)
        for part in parts:
            print(f"{version(program)}: {part(new_rig, OLD_PERIOD_SECONDS if old else PERIOD_SECONDS)}", flush=True)


if __name__ == "__main__":
    main()
