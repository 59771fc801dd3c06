"""threads.py - threads that share one Python Client, beside threads with a client each: `make bench OF=threads`.

Each thread sets keys of its own on three nodes whose disks are slow. The two ways take turns.
Environment: THREADS (16), FLUSH_MS (20), RUN_SECONDS (3), ROUNDS (3).
"""
import contextlib
import os
import statistics
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from cartwheel import Client
from cluster import Cluster

THREADS, ROUNDS = int(os.environ.get("THREADS", 16)), int(os.environ.get("ROUNDS", 3))
FLUSH_MS, RUN_SECONDS = os.environ.get("FLUSH_MS", "20"), float(os.environ.get("RUN_SECONDS", 3))


def rate(endpoints, count):
    """Returns the calls a second of all threads, with so many clients."""
    def work(thread):
        calls = 0
        while time.monotonic() < began + RUN_SECONDS:
            clients[thread % count].set("%d/%d" % (thread, calls % 100), "milk")
            calls += 1
        return calls
    with contextlib.ExitStack() as stack, ThreadPoolExecutor(THREADS) as pool:
        clients = [stack.enter_context(Client(endpoints, timeout=60)) for _ in range(count)]
        list(pool.map(lambda client: client.get("first"), clients))
        began = time.monotonic()
        return sum(pool.map(work, range(THREADS))) / (time.monotonic() - began)


def main():
    library = Path(os.environ.get("CARTWHEEL_BUILD", "."), "tests/bench/slow_flush.so").resolve()
    with Cluster(3, durability="batch", start=False) as cluster:
        for node in cluster.nodes:
            node.environment = {"LD_PRELOAD": str(library), "CARTWHEEL_FLUSH": FLUSH_MS}
        cluster.start()
        endpoints = [node.client_endpoint for node in cluster.nodes]
        rounds = [(rate(endpoints, 1), rate(endpoints, THREADS)) for _ in range(ROUNDS)]
    shared, own = map(statistics.median, zip(*rounds))
    print("%d threads, flushes of %s ms: %.0f sets a second with one client, %.0f with one each; ratio %.2f"
          % (THREADS, FLUSH_MS, shared, own, statistics.median(one / other for one, other in rounds)))


if __name__ == "__main__":
    main()
