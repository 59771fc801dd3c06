#!/usr/bin/python3
"""sizes.py - the bytes of `data.db` for one key of a real node, by the way in which the key was written.

Each row has a new node with default settings, and new keys of 16 bytes. The figure is the size of the file
after a clean stop, divided by the keys.

Environment: KEYS (30000); SIZES of the values in bytes (100 1000).
"""
import os

import pump
from churn_rig import Rig, file_bytes, programs

KEYS = int(os.environ.get("KEYS", 30000))
SIZES = [int(word) for word in os.environ.get("SIZES", "100 1000").split()]
LIFETIME = 86400
WAYS = {
    "`put`": lambda rig, size: pump.finish(pump.load(rig.nodes, 0, KEYS, size, wait=False)),
    "`put` with `ttl`": lambda rig, size: pump.finish(pump.load(rig.nodes, 0, KEYS, size, wait=False, options=["-t", str(LIFETIME)])),
    "`SET`": lambda rig, size: rig.write("lasting", keys=KEYS, size=size),
    "`SET` with `EX`": lambda rig, size: rig.write("expiring", keys=KEYS, size=size, lifetime=LIFETIME),
}
WITHOUT_VALUE = {
    "`INCR`, then `EXPIRE`": lambda rig, size: rig.write("limits", keys=KEYS, lifetime=LIFETIME),
    "`SET`, then `DEL`": lambda rig, size: rig.write("deleted", keys=KEYS, size=size),
}


def measure(program, write, size):
    with Rig(program, size=1) as rig:
        write(rig, size)
        assert rig.rows() == KEYS
        rig.cluster.stop()
        return file_bytes(rig.nodes[0], "data.db") / KEYS


def main():
    for program in programs().values():
        print("| written by |", *(f"values of {size:,} bytes |" for size in SIZES))
        print("| --- |" + " ---: |" * len(SIZES))
        for name, write in WAYS.items():
            print(f"| {name} |", *(f"{measure(program, write, size):,.0f} |" for size in SIZES), flush=True)
        for name, write in WITHOUT_VALUE.items():
            print(f"| {name} | {measure(program, write, SIZES[0]):,.0f} |" + " |" * (len(SIZES) - 1), flush=True)


if __name__ == "__main__":
    main()
