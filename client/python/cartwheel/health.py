"""health.py - a circuit breaker for one node. Nothing else marks a node as bad. It reads no clock.

The rule is that of libcartwheel; client/README.md shows it, and tests/client/cases.json has examples.
"""
from __future__ import annotations

from typing import Literal

from .outlier import Speed

STATES = "up", "slow", "backing_off", "ejected", "unresponsive", "foreign"  # from best to worst
UP, SLOW, BACKING_OFF, EJECTED, UNRESPONSIVE, FOREIGN = range(len(STATES))
BACKOFF, DOUBLINGS = 0.5, 5  # seconds, doubled by each further failure, up to 16

Observation = Literal["success", "failure", "stall", "silence", "life", "stranger", "member", "outlier"]


class Health:
    """Others read its members, and change them only by `observe` and `speed.take`."""

    def __init__(self) -> None:
        self.speed = Speed()
        self.failures = 0  # in a row
        self.backoff_until = 0.0
        self.ejected = self.unresponsive = self.foreign = False

    def observe(self, seen: Observation, now: float = 0.0) -> None:
        """Only `failure`, `stall` and `outlier` need the time."""
        if seen == "success":
            self.failures, self.backoff_until, self.ejected, self.unresponsive = 0, 0.0, False, False
        elif seen in ("failure", "stall"):
            if now >= self.backoff_until:  # Concurrent failures count as one.
                self.backoff_until, self.ejected = now + BACKOFF * 2 ** self.failures, False
                self.failures = min(self.failures + 1, DOUBLINGS)
            self.ejected |= seen == "stall"
        elif seen in ("silence", "life"):
            self.unresponsive = seen == "silence"
        elif seen in ("stranger", "member"):
            self.foreign = seen == "stranger"
        else:
            self.speed.mark_slow(int(1000 * now))

    def is_slow(self, now: float) -> bool:
        return 1000 * now < self.speed.slow_until

    def state(self, now: float) -> int:
        """The worst state that holds."""
        if self.foreign or self.unresponsive:
            return FOREIGN if self.foreign else UNRESPONSIVE
        if now < self.backoff_until:
            return EJECTED if self.ejected else BACKING_OFF
        return SLOW if self.speed.slow_until and self.is_slow(now) else UP
