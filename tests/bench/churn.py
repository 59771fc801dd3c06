#!/usr/bin/python3
"""churn.py - whether rows, bytes and memory level off under sessions, limits and locks, and fall when the writes stop.

Three nodes and a Redis gateway have their default settings. The run finds the highest rate of new keys. It writes at
half of that rate, then as fast as the cluster accepts, and then watches the drain. The samples go to OUTPUT.json, and
the plot to OUTPUT.svg.

Environment: MINUTES of a run (20); RATE: keys a second in place of the highest rate; REGIONS (1), of three nodes each;
AWAY=1 stops a node for a quarter of the run; OUTPUT (bench-churn). BENCH_BEFORE is another `cartwheeld`, with its
`cartwheel` beside it. It gets a second run, whose samples go to OUTPUT-before.json. SIDES=before runs only that one.
"""
import json
import os
import statistics
import time

import churn_plot
import harness
from churn_rig import Rig, file_bytes, programs, version
from cluster import ask

SECONDS = 60 * float(os.environ.get("MINUTES", 20))
RATE = int(os.environ.get("RATE", 0))
REGIONS = int(os.environ.get("REGIONS", 1))
AWAY = (0.05 * SECONDS, 0.3 * SECONDS) if os.environ.get("AWAY", "0") != "0" else None
OUTPUT = os.environ.get("OUTPUT", "bench-churn")
SHARES = {"search": 0.0125, "half": 0.35, "full": 0.35, "drain": 0.2875}  # of the run's time
INTERVAL = max(1, round(SECONDS / 240))
LIFETIME = 10
PROMISE_SECONDS = 240  # A key has left all disks so long after its expiry time.
LEVEL_GROWTH = 0.1  # from the last fifth but one of a phase to its last fifth
NEAR_ZERO = 0.05  # of the rise from the start to the peak
EMPTY_FILE_BYTES = 16 << 20  # So small a file is not worth a compaction.
BUFFERS_BYTES = 32 << 20  # Merkle trees, queues and the buffer of the log, which any load fills
FIGURES = {"rows": ("rows", 1), "records": ("records, MB", 1e6), "file": ("data.db, MB", 1e6), "log": ("log, MB", 1e6),
           "memory": ("memory, MB", 1e6)}


def measure(node):
    """Returns the figures of a node, or None if it is away or silent."""
    stats = node.alive() and ask(node, 5, op="stats")
    status = stats and ask(node, 5, op="status")
    if not status or stats["status"] != "ok" or status["status"] != "ok":
        return None
    return {"rows": stats["keys"] + stats["tombstones"], "tombstones": stats["tombstones"], "hints": stats["hints"],
            "records": status["bytes"], "file": file_bytes(node, "data.db"), "log": file_bytes(node, "log.*"),
            "memory": harness.rss(node.process.pid), "cache": stats["cache_used"], "overdue": stats.get("purge_overdue")}


class Run:
    def __init__(self, rig, name, path):
        self.rig, self.path, self.began = rig, path, time.monotonic()
        self.samples = []
        self.saved = {"name": name, "regions": REGIONS, "away": AWAY, "samples": self.samples}

    def sample(self, phase, line=None):
        now = time.monotonic() - self.began
        sample = {"time": round(now, 1), "phase": phase, "load": line, "nodes": [measure(node) for node in self.rig.nodes]}
        self.samples.append(sample)
        with open(self.path, "w", encoding="ascii") as file:
            json.dump(self.saved, file)
        if len(self.samples) % 6 == 1 and any(sample["nodes"]):
            figures = [f"{title} {churn_plot.largest(sample, name) / unit:,.0f}" for name, (title, unit) in FIGURES.items()]
            load = [f"{churn_plot.rate(sample):,.0f} keys/s", f"p99 {line['p99_ms']:.1f} ms"] if line else []
            print(f"{now:5.0f} s, {phase}:", "; ".join(figures + load), flush=True)
        absent = self.rig.nodes[2]
        if AWAY and absent.alive() and AWAY[0] <= now < AWAY[1]:
            self.rig.cluster.stop([absent])
        elif AWAY and not absent.alive() and now >= AWAY[1]:
            absent.launch()

    def write(self, phase, rate):
        """Returns the keys a second that the cluster took."""
        seconds = max(1, round(SHARES[phase] * SECONDS))
        for line in self.rig.lines("mix", rate=rate, seconds=seconds, lifetime=LIFETIME, interval=INTERVAL):
            self.sample(phase, line)
        return mean_rate(of_phase(self.samples, phase))

    def perform(self):
        self.sample("start")
        highest = RATE or self.write("search", 0)
        self.write("half", max(1, round(highest / 2)))
        self.write("full", RATE)
        end = time.monotonic() + SHARES["drain"] * SECONDS
        while time.monotonic() < end:
            time.sleep(INTERVAL)
            self.sample("drain")


def of_phase(samples, phase):
    return [sample for sample in samples if sample["phase"] == phase and any(sample["nodes"])]


def mean_rate(samples):
    return sum(sample["load"]["keys"] for sample in samples) / sum(sample["load"]["seconds"] for sample in samples)


def levels_off(values):
    fifth = max(1, len(values) // 5)
    before, last = statistics.mean(values[-2 * fifth:-fifth] or values), statistics.mean(values[-fifth:])
    growth = last / max(before, 1) - 1
    return f"{'yes' if growth <= LEVEL_GROWTH else 'NO'}, {growth:+.0%}"


def returns(name, values, cache):
    """A node keeps its cache, its buffers and some files of its log, so these have no zero."""
    if name == "log":
        return ""
    kept = {"memory": cache + BUFFERS_BYTES, "file": EMPTY_FILE_BYTES}.get(name, 0)
    near = values[-1] <= values[0] + kept + NEAR_ZERO * (max(values) - values[0])
    return ("yes" if near else "NO") + (f", beside a cache of {cache / 1e6:,.0f} MB" if name == "memory" else "")


def late_rows(samples):
    """Returns the most rows that a node had beyond the keys that may still be on disk."""
    def allowed(now):
        return sum(sample["load"]["keys"] for sample in samples
                   if sample["load"] and now - PROMISE_SECONDS - LIFETIME <= sample["time"] <= now + 2 * INTERVAL)
    return max(0, *(churn_plot.largest(sample, "rows") - allowed(sample["time"]) for sample in samples))


def judge(saved):
    samples = [sample for sample in saved["samples"] if any(sample["nodes"])]
    print(f"\n{saved['name']}, the largest node:\n")
    print("| | start | peak | end | level at half rate | at full rate | back near zero |\n| --- | ---: | ---: | ---: | --- | --- | --- |")
    for name, (title, unit) in FIGURES.items():
        values = [churn_plot.largest(sample, name) for sample in samples]
        half, full = (levels_off([churn_plot.largest(sample, name) for sample in of_phase(samples, phase)]) for phase in ("half", "full"))
        print(f"| {title} | {values[0] / unit:,.0f} | {max(values) / unit:,.0f} | {values[-1] / unit:,.0f} | "
              f"{'a node was away' if saved['away'] else half} | {full} | {returns(name, values, churn_plot.largest(samples[-1], 'cache'))} |")
    print()
    for phase in "half", "full":
        chosen = of_phase(samples, phase)
        print(f"{phase} rate: {mean_rate(chosen):,.0f} keys a second, {sum(sample['load']['failed'] for sample in chosen)} failed "
              f"commands, p99 {statistics.median(sample['load']['p99_ms'] for sample in chosen):.1f} ms in the median sample")
    print(f"rows beyond the keys of the last {PROMISE_SECONDS + LIFETIME} s: {late_rows(samples):,} at most")
    stopped = of_phase(samples, "full")[-1]["time"]
    empty = [sample["time"] for sample in of_phase(samples, "drain") if churn_plot.largest(sample, "rows") == 0]
    print(f"the last row was gone {empty[0] - stopped:.0f} s after the last write" if empty else "rows are left at the end")


def main():
    runs = []
    for side, program in programs().items():
        with Rig(program, regions=REGIONS) as rig:
            run = Run(rig, version(program), OUTPUT + ("-before" if side == "before" else "") + ".json")
            run.perform()
        judge(run.saved)
        runs.append(run)
    churn_plot.write(OUTPUT + ".svg", [run.saved for run in runs])
    print(f"the samples are in {' and '.join(run.path for run in runs)}, and the plot is {OUTPUT}.svg")


if __name__ == "__main__":
    main()
