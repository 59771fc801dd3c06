#!/usr/bin/python3
"""redis_move.py KEYS - the time and memory of a live import, a live export and a verify, with one node and values of 100 bytes."""
import os
import pathlib
import re
import sys
import tempfile
import time
import unittest

import harness
from commands import start
from real_redis import RealRedis, Wire


def cpu_seconds(pid):
    fields = pathlib.Path(f"/proc/{pid}/stat").read_text().rsplit(")", 1)[1].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def measure(node, verb, redis, flag):
    with tempfile.NamedTemporaryFile() as log:
        began, node_began, peak_kb = time.monotonic(), cpu_seconds(node.process.pid), 0
        process = start("--node", node.client_endpoint, "--timeout", "10000", verb, "--redis", "%s:%d" % redis.address, flag, stderr=log)
        while found := re.search(r"VmHWM:\s*(\d+)", pathlib.Path(f"/proc/{process.pid}/status").read_text()):
            peak_kb = int(found[1])
            if "in step" in pathlib.Path(log.name).read_text():
                break
            time.sleep(0.05)
        ended, own = time.monotonic(), cpu_seconds(process.pid)
        process.terminate()
        assert process.wait() == 0, pathlib.Path(log.name).read_text()
        print(f"{verb} {flag}: {ended - began:.1f} s; CPU {own:.1f} s, and {cpu_seconds(node.process.pid) - node_began:.1f} s in the node; "
              f"{peak_kb / 1000:.0f} MB; ends {time.monotonic() - ended:.2f} s after the signal", flush=True)


def main():
    case, node = unittest.TestCase(), harness.Node(durability="none")
    case.addCleanup(node.close)
    try:
        old, new = RealRedis(case, "--enable-debug-command", "yes"), RealRedis(case)
        Wire(case, old.address)("DEBUG", "POPULATE", int(sys.argv[1]), "session", 100)
        measure(node, "import", old, "--live")
        measure(node, "export", new, "--live")
        measure(node, "import", new, "--verify")
    finally:
        case.doCleanups()


if __name__ == "__main__":
    main()
