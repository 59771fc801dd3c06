"""affinity.py - the rule that says which cluster a client belongs to.

It is a pure function of a *cluster check*: what the given addresses and the learned members answer at
one time. client/routing/affinity.h is the same in C, where it also covers the start of a service.
"""
from __future__ import annotations

from typing import List, NamedTuple, Optional, Sequence

WAIT = 30.0   # seconds for a silent given address, which may have the own cluster
AVOIDED = 16  # Beyond that, the oldest is forgotten.

MEANINGS = {
    "stays": "such an address is skipped; correct the given addresses",
    "follows": "no member answers, so it follows its given addresses",
    "waits": "no member answers, and it waits 30 s for its silent addresses before it follows the others",
    "refuses": "no member answers; start one, or correct the given addresses",
    "avoids": "no member answers, and that cluster was left or skipped before; start a member, or replace the "
              "addresses that lead there",
    "split": "no member answers; start one, or give addresses of one cluster only"}


class Identity(NamedTuple):
    id: str
    name: str  # empty: not known


class Affinity:
    def __init__(self, own: Identity) -> None:
        self.own = own
        self.avoided: List[str] = []  # the ids of the clusters that it has left or skipped, the oldest first
        self.follow_at: Optional[float] = None  # the end of the wait; any answer of `own` may clear it

    def _avoid(self, cluster: str) -> None:
        ids = [*(one for one in self.avoided if one != cluster), cluster]
        self.avoided = [one for one in ids if one != self.own.id][-AVOIDED:]

    def decide(self, given: Sequence[Optional[Identity]], member_answers: bool, now: float, refused: bool = False) -> str:
        """Returns a key of MEANINGS, or `silent`. `given` has None for each silent address.

        With `refused`, a node is overloaded or refuses the token, and may well be a member."""
        follow_at, self.follow_at = self.follow_at or now + WAIT, None
        found = {one.id: one for one in given if one}
        if member_answers or self.own.id in found:
            for cluster in found:
                self._avoid(cluster)
            return "stays"
        if refused:
            return "stays"
        if len(found) != 1:
            return "split" if found else "silent"
        [other] = found.values()
        if None in given and (not other.name or other.name != self.own.name):
            return "refuses"
        if None in given and other.id in self.avoided:
            return "avoids"
        if None in given and now < follow_at:
            self.follow_at = follow_at
            return "waits"
        left, self.own = self.own, other
        self._avoid(left.id)
        return "follows"
