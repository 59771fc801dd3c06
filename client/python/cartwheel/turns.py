"""turns.py - how many calls are in flight, and which waiting call is next. It reads no clock.

The window has the rules of client/window.h. Behind a standing backlog, each call would be late. So
the newest call then goes first, unless it would pass a call on its key, and one of the two writes.
"""
from __future__ import annotations

import math
from collections import Counter, OrderedDict
from typing import Dict, Generic, Hashable, NamedTuple, Optional, TypeVar

IN_FLIGHT = 256      # limit of calls in flight; the others wait in a queue
IN_FLIGHT_MIN = 2    # after refusals
IN_FLIGHT_SLOW = 16  # after time-outs, which a slow disk causes at any number
STANDING = 0.25      # A backlog stands if its oldest call has waited so many seconds.
OLDEST_SHARE = 8     # It still gets one of so many turns.
QUIET = 1.0          # After so long without a reply, no call passes: the old ones are to fail.
DOWN = 5.0           # After so long without a reply, a time-out is no sign of load.

BUSY = ("overloaded", "timeout", "unknown", None)  # ends of a try that speak of load

C = TypeVar("C", bound=Hashable)


class Place(NamedTuple):
    since: float
    key: bytes
    writes: bool


class Turns(Generic[C]):
    def __init__(self) -> None:
        self.window = float(IN_FLIGHT)
        self.progress = -math.inf  # when a try last succeeded, or the window got smaller
        self._shrunk = self.heard = -math.inf
        self._waiting: "OrderedDict[C, Place]" = OrderedDict()
        self._by_key: Dict[bytes, "OrderedDict[C, None]"] = {}
        self._writes: "Counter[bytes]" = Counter()  # of the waiting calls, by key
        self._passes = 0

    def __len__(self) -> int:
        return len(self._waiting)

    # ---- the queue ----

    def add(self, call: C, place: Place) -> None:
        self._waiting[call] = place
        self._by_key.setdefault(place.key, OrderedDict())[call] = None
        if place.writes:
            self._writes[place.key] += 1

    def remove(self, call: C) -> None:
        """Removes the call, if it waits."""
        place = self._waiting.pop(call, None)
        if place is None:
            return
        del self._by_key[place.key][call]
        if place.writes:
            self._writes[place.key] -= 1
        if not self._by_key[place.key]:
            del self._by_key[place.key], self._writes[place.key]

    def oldest(self) -> Optional[C]:
        return next(iter(self._waiting), None)

    def since(self) -> float:
        """Returns since when the oldest call waits; infinity if none does."""
        return next(iter(self._waiting.values())).since if self._waiting else math.inf

    def pop(self, now: float) -> C:
        """Removes and returns the next call. There must be one."""
        call = next(iter(self._waiting))
        if self.since() + STANDING <= now <= self.heard + QUIET:
            self._passes += 1
            if self._passes % OLDEST_SHARE:
                call = next(reversed(self._waiting))
                key = self._waiting[call].key
                if self._writes[key]:
                    call = next(iter(self._by_key[key]))
        self.remove(call)
        return call

    # ---- the window ----

    def take(self, status: object, began: float, until: float, now: float, flying: int) -> None:
        """Records the end of a try. Its `status` is None if no reply came in time."""
        if status is not None:
            self.heard = now
        if status in ("ok", "not_found"):
            self.progress = now
            took, limit = now - began, until - began
            step = 1 if 4 * took <= limit else 0.125 if 2 * took <= limit else 0
            self.window = min(self.window + max(step, 1 / self.window), IN_FLIGHT)
        elif status in BUSY and began >= self._shrunk and now < self.heard + DOWN:
            least = IN_FLIGHT_MIN if status == "overloaded" else IN_FLIGHT_SLOW
            window = max(min(self.window, flying) / 2, least)
            if window < self.window:
                self.window, self.progress = window, now
            self._shrunk = now
