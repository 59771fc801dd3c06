#!/usr/bin/python3
"""region_sale.py - how long the buyers of one exact key wait in two regions, by the number of gateways.

Each region has three nodes and half of the gateways. Buyers come as in `flash-sale` of owners.py, with its RATE and
RUN_SECONDS. Environment: GATEWAY_COUNTS (4 6 25 28), and ROUND_TRIPS (40) between the regions, in ms.
"""
import asyncio
import collections
import contextlib
import fcntl
import multiprocessing
import os
import resource
import select
import socket
import statistics
import struct
import time

import network
from owners import scope, sell, table
from redis_gateway import RedisGateway
from region_locks import NODES, ip, start

COUNTS = [int(word) for word in os.environ.get("GATEWAY_COUNTS", "4 6 25 28").split()]
ROUND_TRIPS = [int(word) for word in os.environ.get("ROUND_TRIPS", "40").split()]
TUNSETIFF, IFF_TAP, IFF_NO_PI = 0x400454CA, 0x0002, 0x1000


def open_tap(bridge):
    tap = os.open("/dev/net/tun", os.O_RDWR)
    fcntl.ioctl(tap, TUNSETIFF, struct.pack("16sH", b"tap-" + bridge.encode(), IFF_TAP | IFF_NO_PI))
    ip(f"link set tap-{bridge} up master {bridge}")
    return tap


def carry(taps, way_s):
    """Joins two bridges, as not every kernel has netem. The gateways have the hub's address, and are near to all nodes."""
    hub, frames = socket.inet_aton(network.HUB), collections.deque()
    while True:
        for tap in select.select(taps, [], [], max(frames[0][0] - time.monotonic(), 0) if frames else None)[0]:
            frame, other = os.read(tap, 65536), taps[tap == taps[0]]
            if hub in (frame[26:30], frame[30:34]):
                os.write(other, frame)
            else:
                frames.append((time.monotonic() + way_s, other, frame))
        while frames and frames[0][0] <= time.monotonic():
            os.write(*frames.popleft()[1:])


@contextlib.contextmanager
def link(taps, round_trip_ms):
    carrier = multiprocessing.get_context("fork").Process(target=carry, args=(taps, round_trip_ms / 2000), daemon=True)
    carrier.start()
    try:
        yield
    finally:
        carrier.kill()
        carrier.join()


def measure(nodes, count):
    with scope() as case:
        addresses = [RedisGateway(case, nodes[index % 2 * NODES:][:NODES], "--timeout", "3000", "--exact", "stock").address
                     for index in range(count)]
        asyncio.run(sell(addresses))  # The gateways meet their rivals.
        times, replies = zip(*asyncio.run(sell(addresses)))
    failed = sum(not reply.startswith(b":") for reply in replies)
    return "%d %%" % round(100 * failed / len(replies)), round(statistics.median(times)), round(sorted(times)[int(0.99 * len(times))])


def main():
    why = network.enter()
    assert why is None, why
    resource.setrlimit(resource.RLIMIT_NOFILE, resource.getrlimit(resource.RLIMIT_NOFILE)[1:] * 2)
    net, rows = network.Network(2 * NODES), []
    ip("link add far up type bridge")
    for host in net.hosts[NODES:]:
        ip(f"link set {host.link} master far")
    taps = [open_tap("hub"), open_tap("far")]
    for round_trip_ms in ROUND_TRIPS:
        with link(taps, round_trip_ms), start(2, net=net) as cluster:
            rows += [(round_trip_ms, count, *measure(cluster.nodes, count)) for count in COUNTS]
    table(("round trip, ms", "gateways", "failed", "p50, ms", "p99, ms"), rows)
    net.close()


if __name__ == "__main__":
    main()
