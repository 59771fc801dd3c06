"""watch.py - tells a slow node from one that is frozen or cut off, while tries wait. Times are in ms.

A node answers a ping without its disk or its peers, so one that does not is frozen, or its
connection is dead. A *probe* is a small read that needs the node's peers. A node that finishes
neither probes nor its oldest try is cut off.
"""
from __future__ import annotations

import math
from dataclasses import dataclass
from typing import Any, Callable, Dict, Iterator, Optional, Tuple

from .timeouts import Limits


def shows_work(reply: Dict[str, Any]) -> bool:
    return reply.get("status") not in ("timeout", "unknown", "unavailable") or reply.get("absence") in ("no_owner", "doubtful", "likely")


@dataclass
class Terms:
    """How one try is watched."""
    limits: Limits
    roams: bool            # Any member can serve the call.
    patient: bool = False  # The try stays with a silent node, and keeps its connection.
    hedges: bool = False   # Lateness adds a try.
    probe: Optional[Callable[[], Dict[str, Any]]] = None  # makes a probe, if the try may leave a cut-off node
    arrival: int = 0       # If set, the node must begin the write in this time, and is not left before.
    lost: float = math.inf  # when a plain write is given up, in time for a resend
    batched: bool = False  # As in many.py, the time restarts with each earlier try that is settled.
    pace: int = 0          # If set, the write is large, and its `arrival` grows by its upload when it is sent.
    queued: int = 0        # as in timeouts.py, once such a write is sent
    sent: float = 0.0
    moved: float = 0.0     # when the node last answered an earlier try
    settled: float = 0.0   # the same without refusals
    probed: float = 0.0
    refused: bool = False  # Its probe was answered `unavailable`.

    def extension(self) -> float:
        """What is added to `lost`, and to the try's deadline."""
        return max(self.settled - self.sent, 0) if self.batched else 0


class Watch:
    def __init__(self) -> None:
        self.heard = self.worked = 0.0  # the last message, and the last sign of work
        self.earliest = math.inf        # the first sending among the tries answered since the last look
        self.earliest_settled = math.inf  # the same without refusals
        self.round_trip = 0.0           # of the last ping; a probe gets so much more time
        self._pinged = self._probed = 0.0

    def look(self, tries: Dict[bytes, Terms], now: float) -> Iterator[Tuple[str, bytes]]:
        """Takes the tries in flight by id, the oldest first. Yields what is due, and for which try:
        `ping`, `probe`, or one of the verdicts `silent`, `lost`, `late` and `stuck`."""
        oldest = next(iter(tries.values()))
        earliest, self.earliest = self.earliest, math.inf
        settled, self.earliest_settled = self.earliest_settled, math.inf
        quiet, upload = max(oldest.sent, self.heard), max(one.limits.upload for one in tries.values())
        for identity, one in tries.items():
            if one.sent >= earliest:
                one.moved = now
            if one.sent >= settled:
                one.settled = now
            due = self._pulse(quiet, one.limits.patience + min(upload, one.limits.patience), now)
            if now >= one.lost + one.extension():
                due = "lost"
            elif not due and one.hedges and now >= max(one.sent, one.moved) + one.limits.hedge:
                due = "late"
            elif not due and not one.hedges and one.probe:
                due = self._work(one, max(one.sent, self.worked, oldest.sent + oldest.limits.upload * (one is not oldest)), now)
            if due and (due not in ("lost", "stuck") or now >= one.sent + one.arrival):
                yield due, identity

    def doubts(self, patience: int, now: float) -> bool:
        """Whether a ping has used up half of its time. Then the other nodes are pinged too."""
        return self.heard < self._pinged <= now - patience / 4

    def _pulse(self, quiet: float, patience: int, now: float) -> str:
        """Each ping gets its time, even if this process was late."""
        if self._pinged <= quiet:
            if now >= quiet + patience / 4:
                self._pinged = now
                return "ping"
        elif now >= max(quiet + patience, self._pinged + patience / 2):
            return "silent"
        return ""

    def _work(self, one: Terms, since: float, now: float) -> str:
        pause = one.limits.patience / 2
        if one.refused or (one.probed > since and now >= max(since + one.limits.stuck, one.probed + pause) + self.round_trip):
            return "stuck"
        if self._probed <= since and now >= since + pause:
            one.probed = self._probed = now
            return "probe"
        if one.probed <= since:  # One probe serves all tries.
            one.probed = self._probed
        return ""
