#!/usr/bin/python3
"""sla.py [ENDPOINT ...] - checks the Dynamo paper's SLA from the monitoring streams of all nodes.

Each second it says whether 99.9 % of the last five minutes' requests took under 300 ms. Percentiles
of several nodes cannot be combined, but the counts of their histograms can. A failed request counts
as slow. A node cannot time the requests that wait while it stands still, so the line also names each
node that has paused for 300 ms or more. Press Ctrl-C to stop it.
"""
import argparse
import signal
import time
from collections import deque
from collections.abc import Iterable
from typing import Any, NamedTuple

import msgpack  # type: ignore[import]
import zmq

LIMIT_US = 300_000
UNSEEN_US = 50_000  # A pause can be this much longer than a node with clients reports.
SILENT_S = 10  # A member without an event for so long does not count as reporting.


class Counts(NamedTuple):
    """What one process of a node has counted since its start."""
    heard: float
    started: int
    fast: int
    total: int


def counts_of(stats: dict[str, Any]) -> Counts:
    histograms = [one["buckets"] for one in stats["spreads"] if one["op"] != "settle"]
    fast = sum(one["count"] for buckets in histograms for one in buckets if one.get("most") == LIMIT_US)
    total = sum(buckets[-1]["count"] for buckets in histograms) + sum(stats["errors"].values())
    return Counts(time.monotonic(), stats["started"], fast, total)


def growth(before: Counts, now: Counts) -> tuple[int, int]:
    """Returns the fast requests, and all requests, between two events of a node."""
    if now.started != before.started:  # After a restart, the node counts from 0.
        return now.fast, now.total
    return now.fast - before.fast, now.total - before.total


def verdict(fast: int, total: int, seconds: float) -> str:
    if total == 0:
        return f"no requests in {seconds:.0f} s"
    percent = 100_000 * fast // total / 1000  # rounded down, so that a miss never shows as 99.9
    return (f"{'met' if percent >= 99.9 else 'missed'}: {percent:.3f} % of {total} requests "
            f"in {seconds:.0f} s took under {LIMIT_US // 1000} ms")


def stalls(pauses: Iterable[tuple[float, str, int]]) -> str:
    """Tells the longest pause of each node."""
    longest: dict[str, int] = {}
    for _, node, pause_us in pauses:
        longest[node] = max(pause_us, longest.get(node, 0))
    return "".join(f"; {node} stood still for {longest[node] / 1e6:.1f} s" for node in sorted(longest))


def main() -> None:
    parser = argparse.ArgumentParser(description="Check that 99.9 % of requests take under 300 ms.")
    parser.add_argument("--window", type=float, default=300, metavar="SECONDS")
    parser.add_argument("endpoints", nargs="*", metavar="endpoint", default=[
        "tcp://127.0.0.1:7104", "tcp://127.0.0.1:7204", "tcp://127.0.0.1:7304"])
    args = parser.parse_args()
    signal.signal(signal.SIGINT, signal.SIG_DFL)  # Ctrl-C ends the program without a traceback.

    stream = zmq.Context().socket(zmq.SUB)
    stream.heartbeat_ivl = 5000  # So the socket reconnects after a network cut or a power cut.
    stream.subscribe("stats")
    for endpoint in args.endpoints:
        stream.ipv6 = "[" in endpoint
        stream.connect(endpoint)

    latest: dict[str, Counts] = {}
    window: deque[tuple[float, int, int]] = deque()  # a time, and the growth until then
    pauses: deque[tuple[float, str, int]] = deque()  # a time, a node, and its pause in µs
    members, began = len(args.endpoints), time.monotonic()
    while True:
        due = time.monotonic() + 1
        while (now := time.monotonic()) < due and stream.poll(int(1000 * (due - now))):
            stats = msgpack.unpackb(stream.recv_multipart()[1])
            counts = counts_of(stats)
            # The first event of a node only tells where its counts begin.
            window.append((counts.heard, *growth(latest.get(stats["node"], counts), counts)))
            latest[stats["node"]] = counts
            if stats.get("stood_still", 0) + UNSEEN_US >= LIMIT_US:  # 0.14.0 reports no pauses.
                pauses.append((counts.heard, stats["node"], stats["stood_still"]))
            members = 1 + stats["peers_up"] + stats["peers_down"]
        while window and window[0][0] < now - args.window:
            window.popleft()
        while pauses and pauses[0][0] < now - args.window:
            pauses.popleft()
        line = verdict(sum(one[1] for one in window), sum(one[2] for one in window),
                       min(args.window, now - began)) + stalls(pauses)
        reporting = sum(one.heard > now - SILENT_S for one in latest.values())
        if reporting < members:
            line += f"; {reporting} of {members} members report"
        print(line, flush=True)


if __name__ == "__main__":
    main()
