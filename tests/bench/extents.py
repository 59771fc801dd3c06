#!/usr/bin/python3
"""extents.py - what one node writes for a small change to a large key, and what other requests pay for that.

A node of 0.5.0 (`make optimized-0.5.0`), which has no extents, takes turns with one of this build. The
bytes are a mean, which includes the rare writes of a new base. CPU time is the median of the rounds.

Environment: ROUNDS (31), REQUESTS of a round (20).
"""
import os
import random
import statistics
from typing import Callable, Dict, Tuple

import releases
from cartwheel import Client
from cluster import Cluster
from pump import cpu_us

ROUNDS = int(os.environ.get("ROUNDS", 31))
REQUESTS = int(os.environ.get("REQUESTS", 20))
Load = Callable[[Client], object]
LOADS: Dict[str, Load] = {
    "expire, 3 KB": lambda client: client.expire("short", 3600),
    "expire, 100 KB": lambda client: client.expire("long", 3600),
    "set of one field of 1,000": lambda client: client.set("hash", os.urandom(100), field="field %d" % random.randrange(1000)),
    "get, 3 KB": lambda client: client.get("short"),
    "get, 100 KB": lambda client: client.get("long"),
    "get of all 1,000 fields": lambda client: client.get("hash", fields=True),
    "set with `ttl`, 3 KB": lambda client: client.set("short", os.urandom(3000), ttl=3600),
    "set with `ttl`, 100 KB": lambda client: client.set("long", os.urandom(100000), ttl=3600),
    "set, 100 bytes": lambda client: client.set("small", os.urandom(100)),
}


def written(pid: int) -> int:
    with open("/proc/%d/io" % pid, encoding="ascii") as file:
        return int(file.read().split()[3])


def cost(cluster: Cluster, client: Client, load: Load) -> Tuple[float, float]:
    """Written bytes and CPU time in us, of one call."""
    pid = cluster[0].process.pid
    before = written(pid), cpu_us([pid])
    for _ in range(REQUESTS):
        load(client)
    return (written(pid) - before[0]) / REQUESTS, (cpu_us([pid]) - before[1]) / REQUESTS


def begin(cluster: Cluster) -> Tuple[Cluster, Client]:
    client = Client(cluster.start()[0].client_endpoint, timeout=60)
    client.set("short", os.urandom(3000), ttl=3600)
    client.set("long", os.urandom(100000), ttl=3600)
    client.set_fields("hash", {"field %d" % number: os.urandom(100) for number in range(1000)})
    return cluster, client


def main() -> None:
    before = releases.built("optimized-0.5.0") or releases.built("release-0.5.0")
    if not before:
        raise SystemExit("release 0.5.0 is not built: make optimized-0.5.0")
    print("| request | written before, bytes | now | CPU before, µs | now |")
    print("| --- | ---: | ---: | ---: | ---: |")
    with Cluster(1, start=False, durability="periodic") as old, Cluster(1, start=False, durability="periodic") as new:
        old[0].program = before
        sides = begin(old), begin(new)
        for name, load in LOADS.items():
            columns = list(zip(*([cost(*side, load) for side in sides] for _ in range(ROUNDS))))
            figures = [statistics.mean(one[0] for one in column) for column in columns]
            figures += [statistics.median(one[1] for one in column) for column in columns]
            print("| %s | %s |" % (name, " | ".join(f"{figure:,.0f}" for figure in figures)), flush=True)
        for _, client in sides:
            client.close()


if __name__ == "__main__":
    main()
