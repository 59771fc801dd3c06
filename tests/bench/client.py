#!/usr/bin/python3
"""client.py - the CPU time that the C client takes for a get (README.md).

client.py LOAD [BEFORE]

LOAD is client_load.c, linked with this build's library; BEFORE is the same with another library.
They run in turn against one of three nodes. Environment: CARTWHEEL is the node's program, ROUNDS
the number of turns.
"""
import os
import statistics
import subprocess
import sys
import time

import scale

ROUNDS = int(os.environ.get("ROUNDS", "11"))
THREADS = 64
GETS = 500


def measure(program: str, endpoint: str) -> float:
    return float(subprocess.check_output([program, endpoint, str(THREADS), str(GETS)]))


def main(programs: list[str]) -> None:
    with scale.cluster(3, scale.PARTITIONS) as start:
        nodes = [start() for _ in range(3)]
        scale.await_agreement(nodes, lambda: time.sleep(0.1))
        nodes[0].client.put(b"key", scale.VALUE)
        rounds = [[measure(one, nodes[0].endpoint) for one in programs] for _ in range(ROUNDS)]
    for i, program in enumerate(programs):
        print(f"{program}: {statistics.median(row[i] for row in rounds):.1f} µs a get")
    if len(programs) > 1:
        print(f"ratio: {statistics.median(row[0] / row[1] for row in rounds):.2f}")


if __name__ == "__main__":
    main(sys.argv[1:])
