"""outlier.py - finds a node that is much slower than the others. Times are in ms.

The rule is that of libcartwheel, and tests/client/cases.json has examples. It reads no clock.
"""
from __future__ import annotations

from typing import Sequence

SLACK_MS, FACTOR = 100, 3  # A reply is late beyond this slack and so many times the best node's mean.
STRIKES, STRIKE_MS = 4, 5000  # So many late replies, with at most this time between them, make a node slow.
SLOW_MS = 20000


class Speed:
    """What a client knows of one node."""

    def __init__(self) -> None:
        self.means = [0] * 4  # by the class of request; 0: unknown
        self.strikes = self.struck = self.slow_until = 0

    def mark_slow(self, now: int) -> None:
        """After the node's return, one late reply is enough."""
        self.slow_until = self.struck = now + SLOW_MS
        self.strikes = STRIKES - 1

    def was_slow(self, now: float) -> bool:
        """Whether the node is slow, or was so lately that calls of that time may still be in flight."""
        return self.slow_until > 0 and now < self.slow_until + STRIKE_MS

    def take(self, others: Sequence[Speed], group: int, took: int, now: int) -> bool:
        """Records a reply of the class `group`. Returns whether the node is an outlier."""
        took = max(took, 1)
        mean = self.means[group] = (3 * self.means[group] + took) // 4 if self.means[group] else took
        for one in others:
            if now >= one.slow_until:  # Its mean may date from a time when all nodes were slow.
                one.means[group] = min(one.means[group], FACTOR * mean)
        best = min(others, key=lambda one: one.means[group]) if others and took > SLACK_MS else None
        if best is None or now < self.slow_until or took <= SLACK_MS + FACTOR * best.means[group] or now - took < self.struck:
            return False
        self.strikes, self.struck = self.strikes + 1 if now - took <= self.struck + STRIKE_MS else 1, now
        if self.strikes >= STRIKES and now < best.slow_until:
            best.slow_until = best.strikes = best.struck = 0
        return self.strikes >= STRIKES
