"""discovery.py - learns the cluster's members, and uses one while all given nodes fail.

A call still makes its tries at the given nodes. `exchange` hands such a try to the *spare*: a
connection on which a member has named our cluster's id. failover.md has the rules.
"""
from __future__ import annotations

import logging
import random
import time
from collections import Counter
from typing import Any, Callable, Dict, Generator, List, Optional, Tuple

from .link import ANSWER, LOOK, RETRY, Answer, Link, Map, Try
from .reasons import reason_of
from .ring import endpoint_of, key_of
from .roll_call import Address, Errand, RollCall
from .watch import Terms

CONNECT = 0.25  # seconds to connect; the time doubles after each pass over the members ...
DOUBLINGS = 3   # ... up to 2
HOLD = 1.0      # a try's max wait for a spare, before it goes to a node that has just failed
AGE = 10.0      # between two `status` requests, or a second per member if that is longer
FIRST = 0.25    # a blocking client's max wait for its first `status`
MEMBERS = 16

Exchange = Generator[Try, Answer, Answer]


def preferred(members: List[Map], region: object) -> List[Map]:
    """Puts reachable members first, and then those of the region. Among equals the machines take turns."""
    counts: "Counter[str]" = Counter()

    def rank(one: Map) -> Tuple[bool, bool, int]:
        machine = str(one.get("machine", one.get("name")))
        counts[machine] += 1
        return not one.get("reachable"), one.get("region") != region, counts[machine]
    return sorted(random.SystemRandom().sample(members, len(members)), key=rank)


def _fails(link: Link, now: float) -> bool:
    if link.connected and link.is_trusted():
        return link.silent or now < link.refuses_until
    return link.is_stranger() or now > link.missed + CONNECT


def _sends_away(reply: Map) -> bool:
    return reply.get("status") != "ok" and reason_of(reply) == "ask_another"


def _errand(one: Try, take: Callable[[Optional[Map]], object]) -> Errand:
    take((yield one).reply)


class Discovery:
    def __init__(self, given: List[Link], on: bool, launch: Callable[[Errand], None],
                 close_link: Callable[[Link], None], switched: Callable[[], None], roll_call: RollCall,
                 others: Dict[str, Link]) -> None:
        self._roll_call, self._others = roll_call, others
        self._given, self._on = given, on
        self._launch, self._close, self._switched = launch, close_link, switched
        self.closed = False
        # libzmq drops an unread reply with its connection, and a blocking client reads only in a
        # call. So the first call waits for `status` until this time, which is 0 afterwards.
        self.awaited_until = 0.0
        self.spare: Optional[Link] = None
        self._proven = False
        self._cluster = ""  # the cluster's id
        self._region: object = None
        self._members: List[Address] = []  # the best first
        self._turn = 0
        self._learn_at = self._probe_at = 0.0
        self._hold_until: Optional[float] = None  # None: some given node serves

    def forget_spare(self) -> None:
        """Forgets the spare after all connections were dropped."""
        self.spare, self._proven = None, False

    def forget_members(self) -> None:
        """The client belongs to another cluster now."""
        self._members, self._learn_at = [], 0.0

    def has_members(self) -> bool:
        return self._on and bool(self._members)

    def _known(self) -> List[Address]:
        """With direct routing, the members are those of the ring."""
        return self._members or [(link.endpoint, link.key) for link in self._others.values()][:MEMBERS]

    def check(self, link: Link, now: float) -> None:
        """Begins a roll call if one is due."""
        if not self.closed:
            self._roll_call.tend(link, self._known, now)

    def exchange(self, given: Link, request: Map, limit: float, until: float, anywhere: bool, weight: int = 0,
                 terms: Optional[Terms] = None) -> Exchange:
        """Makes a try, if it can be sent by `limit`. Waits to connect are short, so that a new address or spare is used soon."""
        roams, refusal = anywhere and self._on, None
        while True:
            now = time.monotonic()
            if anywhere:
                self.check(given, now)
            link = self._choose(given, now) if roams and self._members else given
            look = min(limit, now + LOOK) if self._members or given.name or given.wanted else limit
            answer = yield Try(link, dict(request), look, until, weight, terms) if link else Try(given, {}, look, look)
            now = time.monotonic()
            if roams and link and answer.reply is not None and not self.closed:
                self._note(link, answer.reply, now)
                if not refusal and self._members and _sends_away(answer.reply) and self._all_fail(now):
                    limit, refusal, answer = until - RETRY, answer, Answer(sent=False)
            if answer.sent:
                return answer
            if now >= limit or self.closed:
                return refusal or answer

    # ---- learning ----

    def _note(self, link: Link, reply: Map, now: float) -> None:
        link.refuses_until = now + HOLD if _sends_away(reply) else 0.0
        if link.once:
            reply.pop("region", None)  # The caller would take it for the given node's region.
        if "clock" in reply and now >= self._learn_at:  # Replies about a key have a clock.
            self.awaited_until = 0.0 if self._learn_at else now + FIRST
            self._learn_at = now + AGE
            # A busy spare cannot be replaced, so it gets less time.
            until = now + (ANSWER if link.once else AGE)
            self._launch(_errand(Try(link, {"op": "status"}, until, until),
                                 lambda status: self._take(status, not link.once)))

    def _take(self, status: Optional[Map], given: bool) -> bool:
        """Returns whether the reply names our cluster."""
        status, self.awaited_until = status or {}, 0.0
        cluster, listed = status.get("cluster_id"), status.get("members")
        if not isinstance(cluster, str) or not isinstance(listed, list) or not self._roll_call.is_ours(status):
            return False
        members: List[Any] = [one for one in listed if isinstance(one, dict)]
        itself: Map = next((one for one in members if one.get("name") == status.get("node")), {})
        if cluster != self._cluster:
            self._cluster, self._region = cluster, itself.get("region")
        self._learn_at += max(len(members) - AGE, 0)
        staying = [one for one in members if one.get("state") in ("up", "joining") and not (given and one is itself)]
        found = [(endpoint_of(one), key_of(one)) for one in preferred(staying, self._region)]
        known = {link.endpoint for link in self._given}
        self._members = [(endpoint, key) for endpoint, key in found
                         if endpoint and endpoint not in known and (key or not self._given[0].key)][:MEMBERS]
        return True

    # ---- the spare ----

    def _all_fail(self, now: float) -> bool:
        return all(_fails(link, now) for link in self._given)

    def _choose(self, link: Link, now: float) -> Optional[Link]:
        """Returns the link for a try at this given node, or None if it must wait for a spare."""
        if not link.connected or not link.is_trusted():
            link.missed = min(link.missed, now)
        needed, spare = _fails(link, now) and self._all_fail(now), self.spare
        if needed and now >= self._probe_at:  # A ping shows when a given node is back.
            self._probe_at = now + HOLD
            for one in self._given:
                self._launch(_errand(Try(one, {"op": "ping"}, now + HOLD, now + ANSWER), bool))
        if spare and self._proven:
            if needed and spare.connected and spare.named == link.wanted and not _fails(spare, now):
                self._hold_until = now + HOLD
                return spare
            if not spare.sent and not spare.waiting:
                self._close(spare)
                self.forget_spare()
        if not needed:
            self._hold_until = None
            return link
        self._hold_until = self._hold_until or now + HOLD
        if self.spare is None:
            self._launch(self._search(now))
        return None if link.connected and now < self._hold_until else link

    def _search(self, now: float) -> Errand:
        """Tries the next member."""
        passes, index = divmod(self._turn, len(self._members))
        self._turn += 1
        spare = self.spare = Link(*self._members[index], once=True)
        until = now + CONNECT * 2 ** min(passes, DOUBLINGS)
        answer = yield from self.exchange(spare, {"op": "status"}, until, until, False)
        if self._take(answer.reply, False):
            self._proven, self._turn = True, 0
            self._switched()
            logging.getLogger("cartwheel").warning("all given nodes fail; %s serves", spare.endpoint)
            return
        self._close(spare)
        # An empty try is a pause. Without it, a node of another cluster would be asked nonstop.
        yield Try(spare, {}, 0.0, min(until, now + CONNECT))
        self.forget_spare()
