"""roll_call.py - asks the given addresses and the learned members for their cluster, for affinity.py.

A roll call begins when a given address leads to another cluster. It has connections of its own,
and no call waits for it.
"""
from __future__ import annotations

import logging
import time
from itertools import zip_longest
from typing import Callable, Dict, Generator, List, Optional, Sequence, Tuple

from .affinity import MEANINGS, Affinity, Identity
from .link import ANSWER, Answer, Link, Map, Try

# A blocking client runs only during its calls. So the wait for a connection counts steps, not time.
STEP, STEPS = 0.1, 20
WATCH = 5.0   # seconds between two roll calls while the own cluster serves
DOUBT = 1.0   # otherwise

Errand = Generator[Try, Answer, None]
Address = Tuple[str, Optional[bytes]]  # endpoint and key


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


class RollCall:
    def __init__(self, given: List[Link], launch: Callable[[Errand], None], close_link: Callable[[Link], None],
                 changed: Callable[[str], None]) -> None:
        self._given, self._launch, self._close, self._changed = given, launch, close_link, changed
        self._affinity: Optional[Affinity] = None
        self.links: List[Link] = []  # of the roll call that goes on, the given addresses first
        self.trouble = ""  # why no node may serve; empty: no roll call has said so
        self._answers: Dict[Link, Optional[Identity]] = {}
        self._lives = False  # The own cluster has answered in this roll call.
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
            link.wanted = cluster

    def tend(self, link: Link, members: Callable[[], Sequence[Address]], now: float) -> None:
        """Begins a roll call if one is due. Call it before each try at `link`."""
        affinity = self._affinity
        if affinity is None or self.links or not (link.is_stranger() and link.named) or now < self._doubt_at:
            return
        self._answers, self._lives, self._refused = {}, False, False
        self.links = [Link(one.endpoint, one.key) for one in self._given]
        self.links += [Link(*member) for member in members()]
        for one in self.links:
            self._launch(self._ask(one, affinity))

    def _ask(self, link: Link, affinity: Affinity) -> Errand:
        answer = Answer(sent=False)
        for _ in range(STEPS):
            if link in self.links and not answer.sent and not link.is_denied():
                now = time.monotonic()
                answer = yield Try(link, {"op": "status"}, now + STEP, now + STEP + ANSWER)
        status = answer.reply or {"status": "ok"}
        busy = status.get("status") != "ok" or link.is_denied()
        self._close(link)
        if link not in self.links:
            return
        named = _identity_of(status)
        ours = named is not None and named.id == affinity.own.id
        self._answers[link] = None if ours and _has_left(status) else named
        self._lives |= ours and not _has_left(status)
        self._refused |= busy
        if len(self._answers) == len(self.links):
            self._conclude(affinity, time.monotonic())

    def _conclude(self, affinity: Affinity, now: float) -> None:
        before, given = affinity.own, [self._answers[link] for link in self.links[:len(self._given)]]
        count = sum(not link.spare_port for link in self._given)  # A token is good at only one of a node's ports.
        given = [one or spare for one, spare in zip_longest(given[:count], given[count:])]
        verdict, self.links = affinity.decide(given, self._lives, now, self._refused), []
        strangers = ", ".join("%s leads to cluster %s" % (link.endpoint, _shown(one))
                              for link, one in zip(self._given, given) if one and one.id != before.id)
        sentence = strangers and "%s, but this client %s to %s; %s" % (
            strangers, "belongs" if affinity.own == before else "belonged", _shown(before), MEANINGS[verdict])
        if verdict in ("refuses", "avoids"):
            sentence += "; to use that cluster instead, drop the silent addresses: " + ", ".join(
                link.endpoint for link, one in zip(self._given, given) if not one)
        if sentence and sentence != self._told:
            logging.getLogger("cartwheel").warning("%s", sentence)
        self._told, self.trouble = sentence, sentence if verdict in ("waits", "refuses", "avoids", "split") else ""
        self._doubt_at = now + (WATCH if sentence and verdict == "stays" else DOUBT)
        if affinity.own != before:
            self._require(affinity.own.id)
            self._changed(affinity.own.id)
