#!/usr/bin/python3
# tier: release-only
# queue: heavy
"""test_documented.py - each `make bench` of README.md and docs/benchmarks.md runs once, with its variables, but small.
No time is asserted.
"""
import os
import re
import shlex
import subprocess
from pathlib import Path

import harness
from bench_case import BUILD, BenchCase
from sources import SOURCE

# Which loads run, and how small everything is.
FEW = {"BENCH_LOADS": "^(one|three|three redis|memcached): put, 64 clients", "BENCH_BUDGETS": "one node, get p50|idle", "BENCH_SIZE": "10 64"}
SMALL = {"BENCH_ROUNDS": "1", "BENCH_SECONDS": "0.05", "BENCH_REQUESTS": "1000", "BENCH_KEYS": "1000", "BENCH_OPERATIONS": "1000",
         "KEYS": "1000", "SIZE": "100", "ROUNDS": "1", "SECONDS": "0.3", "DIFFERENT": "100", "TIMES": "1",
         "CLUSTERS": "12", "RING": "64", "BENCH_SPACE_KEYS": "500", "NODES": "1", "REQUESTS": "20",
         "SETTLE_SECONDS": "0.2", "BENCH_IDLE": "12 5", "RINGS": "64", "LOADS": "64", "RUN_SECONDS": "1",
         "PHASES": "hints moves"}  # a checkpoint comes after minutes of writes
OWN = {"region-locks": {"CUTS": "1"},
       "region-sale": {"GATEWAY_COUNTS": "2", "RATE": "50"},
       "follow": {"PARTS": "size restore", "SESSIONS": "100", "LIVE_KEYS": "1000"},
       "compression": {"KINDS": "PHP"},
       "failover": {"SITUATIONS": "killed", "ADDRESSES": "three"},
       "peak": {"BENCH_BEFORE": ""},
       "flash-sale": {"GATEWAYS": "2", "FLUSHES": "3", "RATE": "50", "BENCH_BEFORE": ""},
       "shards": {"SHARDS": "1 2", "LOADS": "mix puts gets", "FACTOR": "2", "BENCH_BEFORE": ""},
       "ycsb": {"STORES": "cartwheel", "RUN_SECONDS": "0.1"},  # test_bench.py has the other stores
       "ranking": {"RUN_SECONDS": "0.1"},
       "redis-cost": {"RUN_SECONDS": "0.1", "ONLY": ""}}


class Documented(BenchCase):
    def test_each_command_runs(self):
        page = "".join(Path(SOURCE, name).read_text(encoding="utf-8") for name in ("docs/benchmarks.md", "tests/bench/README.md"))
        commands = {}
        for text in re.findall(r"`make (bench[^`]*)`", page):
            _, *given = shlex.split(text.replace("PROGRAM", harness.program()))
            variables = dict(word.split("=", 1) for word in given)
            commands.setdefault(variables.get("OF", "loads"), {}).update(variables)
        self.assertGreater(len(commands), 8)
        for name in "large", "journaled", "tail", "sizing":  # they need root, for disks or cgroups
            del commands[name]
        if not os.path.exists("/usr/bin/redis-server"):
            del commands["shop"]  # test_bench.py reports that
        if not any(Path("/var/lib/apt/lists").glob("*_Packages*")):
            del commands["compression"]  # its values come from that index
        for name, given in sorted(commands.items()):
            command = ["bench", *map("=".join, {"OF": name, **given, **FEW, **SMALL, **OWN.get(name, {})}.items())]
            print("make bench OF=" + name, flush=True)
            with self.subTest(command):
                done = subprocess.run(["make", "-s", "-C", BUILD, *command], env=dict(os.environ, TMPDIR=self.temporary),
                                      stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=300)
                self.assertEqual(done.returncode, 0, done.stdout)
                self.assert_nothing_left()


if __name__ == "__main__":
    harness.main()
