#!/usr/bin/python3
"""journaled.py BENCH [OPTION ...] - the shop's mix where the disk decides. It needs root.

Each of a store's three servers has its own disk: ext4 with a journal, over slow_disk.c. The script runs
the program `bench` on them, and prints the table of shop.py. BENCH_BEFORE adds the rows of another build.
With WRITE=1 it replaces that table in docs/benchmarks.md.

Environment: LATENCY_US (1000) of each request to a disk.
"""
import os
import subprocess
import sys
import tempfile

import harness
import large_rig
import plots
import shop

LATENCY_US = int(os.environ.get("LATENCY_US", 1000))
DISK_BYTES = 1 << 30
PLACES = "three shop", "redis two", "redis primary"


def main():
    with large_rig.machine("journaled", large_rig.lacks_for_disks(3 * DISK_BYTES)) as stack:
        disks = [large_rig.Disk(stack, DISK_BYTES) for _ in range(3)]
        for disk in disks:
            disk.latency(LATENCY_US)
        figures = stack.enter_context(tempfile.NamedTemporaryFile()).name
        done = subprocess.run([*sys.argv[1:], "--only", "^(%s): shop" % "|".join(PLACES), "--json", figures, harness.program(), "shop"],
                              env={**os.environ, "BENCH_DISKS": ":".join(str(disk.disk) for disk in disks)}, check=False)
        if done.returncode != 0:
            sys.exit(done.returncode)
        shop.publish(plots.read(figures), "on disks of %g ms" % (LATENCY_US / 1000))


if __name__ == "__main__":
    main()
