"""cluster_check.py - asks all nodes of the list for their cluster, for affinity.py.

A check begins when a given address leads to another cluster. Calls go on meanwhile.
"""
from __future__ import annotations

import logging
import time
from itertools import zip_longest
from typing import Callable, Dict, List, Optional

from .affinity import MEANINGS, Affinity, Identity
from .link import ANSWER, LOOK, Answer, Errand, Link, Map, Try

STEPS = 80    # of LOOK, for a connection. A blocking client runs only during its calls, so the wait counts no time.
WATCH = 5.0   # seconds between two checks while the own cluster serves
DOUBT = 1.0   # otherwise


def _identity_of(reply: Map) -> Optional[Identity]:
    cluster, name = reply.get("cluster_id"), reply.get("cluster")
    return Identity(cluster, name if isinstance(name, str) else "") if cluster and isinstance(cluster, str) else None


def _has_left(status: Map) -> bool:
    members = status.get("members")
    rows = [one for one in members if isinstance(one, dict)] if isinstance(members, list) else []
    states = [one.get("state") for one in rows if one.get("name") == status.get("node")]
    return bool(states) and all(state in ("left", "removed") for state in states)


def _shown(cluster: Identity) -> str:
    return "".join(one if one.isprintable() else " " for one in "%.64s (%.16s)" % (cluster.name, cluster.id))


class ClusterCheck:
    def __init__(self, given: List[Link], learned: Dict[str, Link], launch: Callable[[Errand], None], moved: Callable[[], None]) -> None:
        self._given, self._learned, self._launch, self._moved = given, learned, launch, moved
        self._affinity: Optional[Affinity] = None
        self.trouble = ""  # why no node may serve; empty: no check has said so
        self.pending = 0  # answers that the present check lacks
        self._answers: Dict[Link, Optional[Identity]] = {}
        self._lives = False  # The own cluster has answered in this check.
        self._refused = False  # A node has refused it.
        self._doubt_at = 0.0
        self._told = ""
        self.majority = 2  # of a key's owners

    def is_ours(self, reply: Map) -> bool:
        """Takes a reply to `status` or `ring`. The first one, of a given node, says which cluster is meant."""
        named = _identity_of(reply)
        if named and self._affinity is None:
            self._affinity = Affinity(named)
            self._require(named.id)
        if not named or not self._affinity or named.id != self._affinity.own.id:
            return False
        if isinstance(reply.get("n"), int):
            self.majority = reply["n"] // 2 + 1
        if not _has_left(reply):
            self._affinity.follow_at, self.trouble = None, ""
        return True

    def _require(self, cluster: str) -> None:
        for link in self._given:
            link.require(cluster)

    def tend(self, all_fail: bool, most_learned: int, now: float) -> None:
        """Begins a check if one is due."""
        affinity, strangers = self._affinity, [link for link in self._given if link.health.foreign and link.named]
        if affinity is None:
            self._pin(strangers)
        elif not self.pending and now >= self._doubt_at and any(all_fail or link.named not in affinity.avoided for link in strangers):
            links = [*self._given, *list(self._learned.values())[:most_learned]]
            self.pending, self._answers, self._lives, self._refused = len(links), {}, False, False
            for link in links:
                self._launch(self._ask(link, affinity))

    def _pin(self, strangers: List[Link]) -> None:
        """Without discovery, a name leads to another cluster only if a recent lookup confirms its address."""
        for link in self._given:
            if link in strangers and link.is_confirmed():
                link.require(link.last_named)
            elif link.name and not link.wanted:
                link.require(next((one.last_named for one in (link, *self._given) if one.last_named), ""))

    def _ask(self, link: Link, affinity: Affinity) -> Errand:
        """A given address that refuses the connection is silent, so only a learned member's refusal ends the wait."""
        answer, link.checked = Answer(sent=False), link.learned
        for _ in range(STEPS):
            now = time.monotonic()
            answer = yield Try(link, {"op": "status"}, now + LOOK, now + LOOK + ANSWER)
            if answer.sent or link.is_denied() or link.retired or (link.learned and link.refusal()):
                break
        status = answer.reply or {"status": "ok"}
        named = _identity_of(status)
        ours = named is not None and named.id == affinity.own.id
        while named and not ours and not link.is_confirmed() and link.name and link.name.is_awaited(ANSWER):
            yield Try(link, {}, 0.0, time.monotonic() + LOOK)
        self._answers[link] = named if (not _has_left(status) if ours else link.is_confirmed()) else None
        self._lives |= ours and not _has_left(status)
        self._refused |= status.get("status") != "ok" or link.is_denied()
        self.pending -= 1
        if not self.pending:
            self._conclude(affinity, time.monotonic())

    def _conclude(self, affinity: Affinity, now: float) -> None:
        before, given = affinity.own, [self._answers[link] for link in self._given]
        count = sum(not link.spare_port for link in self._given)  # A token is good at only one of a node's ports.
        given = [one or spare for one, spare in zip_longest(given[:count], given[count:])]
        verdict = affinity.decide(given, self._lives, now, self._refused)
        strangers = ", ".join("%s leads to cluster %s" % (link.endpoint, _shown(one))
                              for link, one in zip(self._given, given) if one and one.id != before.id)
        sentence = strangers and "%s, but this client %s to %s; %s" % (
            strangers, "belongs" if affinity.own == before else "belonged", _shown(before), MEANINGS[verdict])
        if verdict in ("refuses", "avoids"):
            sentence += "; to use that cluster instead, make a new client with the nodes " + ",".join(
                link.endpoint for link, one in zip(self._given, given) if one)
        if sentence and sentence != self._told:
            logging.getLogger("cartwheel").warning("%s", sentence)
        self._told, self.trouble = sentence, sentence if verdict in ("waits", "refuses", "avoids", "split") else ""
        self._doubt_at = now + (WATCH if sentence and verdict == "stays" else DOUBT)
        if affinity.own != before:
            self._require(affinity.own.id)
            self._moved()
