#!/usr/bin/python3
"""disk_writes.py - the write requests that a node's disk gets for one command on a session. It needs root.

One node with default settings has ext4 with a journal, over slow_disk.c. One client writes a few random
sessions, so that they rarely share a page, as between two checkpoints of a large store. Requests during
the commands are those of the log. A clean stop then writes the pages; that of an idle node is subtracted.

Environment: KEYS (30000); COMMANDS (300); SIZES of the values in bytes (100 1024); BENCH_BEFORE.
"""
import os
import random
import socket

import harness
import large_rig
from churn_rig import Rig, programs, version

KEYS = int(os.environ.get("KEYS", 30000))
COMMANDS = int(os.environ.get("COMMANDS", 300))
SIZES = [int(word) for word in os.environ.get("SIZES", "100 1024").split()]
DISK_BYTES = 1 << 30
LOADS = {
    "`SET` of a new key": lambda key, size: [b"SET", key.upper(), os.urandom(size), b"EX", b"1800"],
    "`SET` of another value": lambda key, size: [b"SET", key, os.urandom(size), b"EX", b"1800"],
    "`EXPIRE`": lambda key, size: [b"EXPIRE", key, b"3600"],
}


def send(rig, commands, depth=1):
    with socket.create_connection(harness.host_port(rig.endpoint)) as line, line.makefile("rb") as replies:
        for first in range(0, len(commands), depth):
            batch = commands[first:first + depth]
            line.sendall(b"".join(b"*%d\r\n" % len(words) + b"".join(b"$%d\r\n%s\r\n" % (len(word), word) for word in words)
                                  for words in batch))
            for _ in batch:
                reply = replies.readline()
                assert reply in (b"+OK\r\n", b":1\r\n"), reply


def measure(program, disk, settings, commands, depth=1):
    """Returns the disk's requests during the commands, and during the stop."""
    with Rig(program, size=1, settings=settings) as rig:
        os.sync()
        before = disk.writes()
        send(rig, commands, depth)
        during = disk.writes()
        rig.cluster.stop()
        return during - before, disk.writes() - during


def main():
    keys = [b"session:%08d" % number for number in range(KEYS)]
    print("| version | value, bytes | command | requests for the log | for pages |\n| --- | ---: | --- | ---: | ---: |")
    with large_rig.machine("disk-writes", large_rig.lacks_for_disks(DISK_BYTES)) as stack:
        disk = large_rig.Disk(stack, DISK_BYTES)
        for side, program in programs().items():
            for size in SIZES:
                settings = {"node/data": str(disk.disk / f"{side}-{size}")}
                measure(program, disk, settings, [LOADS["`SET` of another value"](key, size) for key in keys], 200)
                _, idle = measure(program, disk, settings, [])
                for name, load in LOADS.items():
                    log, pages = measure(program, disk, settings, [load(key, size) for key in random.sample(keys, COMMANDS)])
                    print(f"| {version(program)} | {size:,} | {name} | {log / COMMANDS:.2f} | {(pages - idle) / COMMANDS:.2f} |", flush=True)


if __name__ == "__main__":
    main()
