"""timeouts.py - how long a try waits before its call turns to another node. Times are in ms.

A try has the call's whole deadline (Dean and Barroso, The Tail at Scale). watch.py applies these
limits meanwhile. They are those of libcartwheel, and tests/client/cases.json has examples.

A large plain write expires like a small one, plus the time of its upload. A client's *pace* is the
time that it allows for each MB. It rises at once after a slow write, and falls gradually.
"""
from __future__ import annotations

from functools import lru_cache
from typing import NamedTuple

LARGE_BYTES = 32768
UPLOAD_BYTES_A_MS = 1000  # of a slow link
PATIENCE_MIN_MS, PATIENCE_MAX_MS = 500, 1000
FIRST_PACE, PACE_BYTES = 10000, 1000000  # 0.8 Mbit/s
PACE_FACTOR = 3  # An upload may take so many times as long as the last one.


class Limits(NamedTuple):
    patience: int  # A node that sends nothing for so long is frozen.
    upload: int    # that the request may need to reach the node
    hedge: int     # Then a read goes to a second node too, and no node begins a plain write. 0: never.
    stuck: int     # A node that finishes no work for so long is cut off.


@lru_cache(maxsize=256)
def limits_of(timeout: int, kind: str, size: int, mean: int) -> Limits:
    """`kind` is read, plain, once or large. `size` is the bytes written, and `mean` the node's usual time."""
    patience = min(timeout // 3, max(PATIENCE_MIN_MS, min(timeout // 6, PATIENCE_MAX_MS)))
    upload, stuck = size // UPLOAD_BYTES_A_MS, min(3 * patience // 2, PATIENCE_MAX_MS)
    hedge = max(patience, min(3 * mean, timeout // 2)) if kind in ("read", "plain") else 0
    return Limits(patience, upload, hedge, max(stuck + 4 * upload, timeout // 2) if kind == "large" else stuck)


def upload_of(limits: Limits, pace: int, queued: int) -> int:
    """The time to allow for a large write. `queued` is its bytes, and those of the unanswered writes before it."""
    return max(limits.upload, pace * queued // PACE_BYTES)


def next_pace(pace: int, queued: int, took: int) -> int:
    """The pace after such a write was answered."""
    return max(pace - pace // 4, PACE_FACTOR * took * PACE_BYTES // queued)
