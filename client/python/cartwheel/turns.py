"""turns.py - how many calls are in flight, and which waiting call is next. It reads no clock.

The window has the rules of client/dispatch/window.h. Behind a standing backlog, each call would be late. So
the newest call then goes first. A call comes here only when order.py lets it begin.

The C client holds a write back while its socket is full. ZeroMQ's queue hides that state, and a write
would expire in it. So large writes have a window of their own, which begins small, like TCP's slow start.

If the calls' wait is limited, they should wait here, where the newest goes first, and not in the
nodes' queues. So the window of such a *prompt* client stays near its use, and slow replies halve it.
"""
from __future__ import annotations

import math
from collections import OrderedDict
from typing import Collection, Generic, Hashable, TypeVar

IN_FLIGHT = 256      # limit of the places in flight; other calls wait in a queue
PLACE_BYTES = 16384  # A call takes a place for so many bytes, and one at least.
IN_FLIGHT_MIN = 2    # after refusals
IN_FLIGHT_SLOW = 16  # after time-outs, which a slow disk causes at any number
IN_FLIGHT_PROMPT = 32  # of a prompt client that needs few
UPLOADS_FIRST = 16   # places for large writes, until the link has carried more in time
STANDING = 0.25      # A backlog stands if its oldest call has waited so many seconds.
OLDEST_SHARE = 8     # It still gets one of so many turns.
QUIET = 1.0          # After so long without a reply, no call passes: the old ones are to fail.
LARGE_SHARE = 3      # of its time, which a large write may wait, beyond twice the quickest
DOWN = 5.0           # After so long without a reply, a time-out is no sign of load.

BUSY = ("overloaded", "timeout", "unknown", None)  # ends of a try that speak of load

C = TypeVar("C", bound=Hashable)


def places(count: int, size: int) -> int:
    """Returns the places that so many calls take, with so many bytes in all."""
    return count if size < count * PLACE_BYTES else size // PLACE_BYTES


class Turns(Generic[C]):
    def __init__(self) -> None:
        self.window = float(IN_FLIGHT)
        self.prompt = False
        self._upload_window = float(UPLOADS_FIRST)
        self.progress = -math.inf  # when a try last succeeded, or the window got smaller
        self._shrunk = self.heard = -math.inf
        self._quickest = math.inf  # the time of a large write without a queue
        self._waiting: "OrderedDict[C, float]" = OrderedDict()  # since when
        self._passes = 0

    def __len__(self) -> int:
        return len(self._waiting)

    # ---- the queue ----

    def add(self, call: C, now: float) -> None:
        self._waiting[call] = now

    def remove(self, call: C) -> None:
        """Removes the call, if it waits."""
        self._waiting.pop(call, None)

    def since(self) -> float:
        """Returns since when the oldest call waits; infinity if none does."""
        return next(iter(self._waiting.values()), math.inf)

    def stands(self, now: float) -> bool:
        """Whether there is a standing backlog."""
        return self.since() + STANDING <= now

    def pop(self, now: float) -> C:
        """Removes and returns the next call. There must be one."""
        passes = self.stands(now) and now <= self.heard + QUIET
        self._passes += passes
        return self._waiting.popitem(last=passes and self._passes % OLDEST_SHARE > 0)[0]

    # ---- the window ----

    def has_room(self, flying: int, uploads: Collection[int]) -> bool:
        """`uploads` has the sizes of the large writes in flight. A single one delays no other call."""
        return flying + 1 <= self.window and (len(uploads) < 2 or places(0, sum(uploads)) < self._upload_window)

    def spreads(self, now: float) -> bool:
        """Whether large writes should use all nodes. During the slow start, the client's own link may cause the backlog."""
        return self.stands(now) and self._upload_window >= self.window

    def take(self, status: object, began: float, until: float, now: float, flying: int, size: int = 0,
             uploads: Collection[int] = ()) -> None:
        """Records the end of a try that sent `size` bytes, with `flying` places and these `uploads` in flight.

        Its `status` is None if no reply came in time."""
        if status is not None:
            self.heard = now
        own, took, limit = places(1, size), now - began, until - began
        if status in ("ok", "not_found"):
            self.progress = now
            if own > 1:
                self._quickest = min(self._quickest, took)
                spare = max(limit / 2 - self._quickest, self._quickest / 4)  # A queue leaves it half of its time.
                took, limit = took - self._quickest, min(self._quickest + limit / LARGE_SHARE, spare)
            elif self.prompt and took > limit:
                return self._shrink(began, now, flying, IN_FLIGHT_SLOW)
            elif self.prompt and self.window > max(2 * flying, IN_FLIGHT_PROMPT):
                self.window = max(2 * flying, IN_FLIGHT_PROMPT)
                return
            elif self.window == IN_FLIGHT:
                return
            if own == 1 or took <= limit:
                step = 1 if 4 * took <= limit else 0.125 if 2 * took <= limit else 0
                self.window = min(self.window + own * max(step, min(own / self.window, 1)), IN_FLIGHT)
                if own > 1 and 2 * places(0, sum(uploads)) >= self._upload_window:  # An unused window proves nothing.
                    self._upload_window += own * max(step, min(own / self._upload_window, 1))
            elif flying >= IN_FLIGHT_MIN * own:
                self._shrink(began, now, flying, IN_FLIGHT_MIN)
            else:  # This client has made no queue, so the cluster has become slower.
                self._quickest += took / 4
        elif status in BUSY and now < self.heard + DOWN:
            # A large write at a frozen node must leave room for other calls.
            self._shrink(began, now, flying, IN_FLIGHT_MIN if status == "overloaded" else IN_FLIGHT_SLOW + own - 1)

    def _shrink(self, began: float, now: float, flying: int, least: int) -> None:
        if began >= self._shrunk:
            window = max(min(self.window, flying) / 2, least)
            if window < self.window:
                self.window, self.progress = window, now
            self._upload_window = min(self._upload_window, max(window, UPLOADS_FIRST))
            self._shrunk = now
