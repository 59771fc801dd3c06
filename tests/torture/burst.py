"""burst.py - offers a cluster three times its capacity, with the clients of `make bench OF=peak`.

They run in a process of their own. The round's interpreter is busy with the threads of its users, so clients in it would
measure their own capacity, and miss their time-outs before they read the replies.
"""
import concurrent.futures
import contextlib
import multiprocessing
import os
import resource
import sys
from typing import NamedTuple

import harness
from sources import SOURCE

sys.path.append(os.path.join(SOURCE, "tests/bench"))
from peak_load import TIMEOUT_SECONDS, Native, Shop  # noqa: E402

MEASURE_SECONDS = 3
BURST_FACTOR, LIGHT_FACTOR = 3, 0.1  # of the capacity
MIN_BURST_RATE = 400  # a second; on a busy machine the measured capacity may be far too low
MIN_LIGHT_RATE = 10
BURST_SECONDS, RECOVERY_SECONDS, LIGHT_SECONDS = 6, 5, 3
MAX_LAG_SECONDS = TIMEOUT_SECONDS / 2  # The time-out of a request runs from its scheduled start.
# For each node. It reads only 32 messages ahead on a connection, and cannot refuse those that wait at the sender.
CONNECTIONS = 32
PRIORITY = -10  # for `nice`; other rounds must not delay the clients


class Figures(NamedTuple):
    capacity: float  # requests a second
    goodput: float  # the same, of those that were due in the second half of the burst
    before: list[bool]  # whether each request of the light load completed
    after: list[bool]
    lag: float  # the most seconds by which a request began late

    def __str__(self):
        return ("capacity %d/s; served: %d of %d before the burst, %d/s in its second half, %d of %d from %d s after it; "
                "the clients were up to %.2f s late" % (self.capacity, sum(self.before), len(self.before), self.goodput,
                                                        sum(self.after), len(self.after), RECOVERY_SECONDS, self.lag))


class Increments(Shop):
    """Through Redis gateways."""
    measuring_clients = 64

    def __init__(self, addresses):
        super().__init__(addresses, mix=["peak/burst"])
        self.lives = {"peak/burst": [("HINCRBY", "K", "visits", "1")] * 10}


class GetsAndPuts(Native):
    """`nodes` has the class of a client for each endpoint."""
    measuring_clients = 256  # Fewer would only wait for flushes.

    def __init__(self, nodes):
        self.client_classes = nodes
        super().__init__(list(nodes) * CONNECTIONS)

    def connect(self, endpoint):
        return self.client_classes[endpoint](endpoint).socket

    def request(self, number):
        request = super().request(number)
        return {**request, "key": b"peak/plain/" + request["key"]}


def _measure(load, servers):
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    with contextlib.suppress(PermissionError):
        os.nice(PRIORITY)
    with contextlib.closing(load(servers)) as clients:
        capacity = sum(one.completed for one in clients.closed_loop(load.measuring_clients, MEASURE_SECONDS)) / clients.now()
        light, heavy = max(LIGHT_FACTOR * capacity, MIN_LIGHT_RATE), max(BURST_FACTOR * capacity, MIN_BURST_RATE)
        results = clients.open_loop([(light, LIGHT_SECONDS), (heavy, BURST_SECONDS), (light, RECOVERY_SECONDS + LIGHT_SECONDS)],
                                    TIMEOUT_SECONDS)

    def outcomes(start, seconds):
        return [one.completed for one in results if start <= one.due < start + seconds]
    half = BURST_SECONDS / 2
    return Figures(capacity, sum(outcomes(LIGHT_SECONDS + half, half)) / half, outcomes(0, LIGHT_SECONDS),
                   outcomes(LIGHT_SECONDS + BURST_SECONDS + RECOVERY_SECONDS, LIGHT_SECONDS), clients.lag)


def measure(load, servers):
    """Returns the Figures of the clients `load(servers)`."""
    with concurrent.futures.ProcessPoolExecutor(1, multiprocessing.get_context("spawn"), harness._follow_parent) as pool:
        return pool.submit(_measure, load, servers).result()
