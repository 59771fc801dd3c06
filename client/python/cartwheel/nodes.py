"""nodes.py - chooses the nodes that a call tries: failover, backoff and direct routing.

Any node serves any key, so a client stays with the node that replied last. A failed node is
tried last, for half a second at first and 16 s at most. A slow one is tried last in its region
(outlier.py). With direct routing, a call starts at a connected and healthy home of its key. No call
waits for the ring, or for a new connection to a home.
"""
from __future__ import annotations

import logging
import time
from dataclasses import dataclass
from typing import Callable, Collection, Dict, List, Optional

from .discovery import Discovery
from .link import Link, Map
from .outlier import SHUN_MS
from .patience import FIRST_PACE
from .ring import Ring
from .roll_call import Errand, RollCall

AVOID = 0.5         # seconds, doubled by each further failure ...
DOUBLINGS = 5       # ... up to 16
STRANGERS = 8       # a call tries at most this many nodes beyond the given ones
CONNECTIONS = 128   # limit of connections to such nodes
RING_AGE = 10.0     # Dynamo's clients ask a random node every 10 s
RING_HURRY = 1.0    # first refresh after a failure; the delay grows while nothing changes
DOUBTS = 16384  # put_ids that are remembered
# After this time without confirmation, any ring replaces ours: a new cluster starts at a low
# version.
RING_TRUST = 30.0

log = logging.getLogger("cartwheel")
log.addHandler(logging.NullHandler())  # silent unless the program configures logging


@dataclass
class Traffic:
    """A client's counters since its creation, like cw_traffic_t in client/cartwheel.h."""
    requests: int = 0   # calls that needed a node; a `set` counts twice
    resends: int = 0    # further tries after the first one
    failovers: int = 0  # switches to another node


def _is_shunned(link: Link, now: float) -> bool:
    return 1000 * now < link.speed.shunned_until


class Nodes:
    def __init__(self, given: List[Link], direct: bool, discovery: bool, open_link: Callable[[Link], None],
                 close_link: Callable[[Link], None], launch: Callable[[Errand], None]) -> None:
        self.given = given
        self.others: Dict[str, Link] = {}  # the other nodes of the ring, by endpoint
        self.roll_call = RollCall(given, launch, close_link, self._moved)
        self.discovery = Discovery(given, discovery and not direct, launch, close_link, self._switched,
                                   self.roll_call, self.others)
        self.direct = direct
        self.closed = False
        self.traffic = Traffic()
        self.pace = FIRST_PACE  # as in patience.py
        self.doubts: Dict[bytes, None] = {}  # the put_ids of the last calls that ended in doubt
        self.heard = 0.0  # when any node last replied to a call
        self.crowded = 0.0  # Until then, all nodes count as overloaded.
        self.wary = 0.0  # Until then, a round of `overloaded` is remembered.
        self.twins: Dict[Link, Link] = {}  # second connections, each for one ping
        self.waited = 0.0  # of the call that runs now: seconds that do not count against its time-out
        self.insist = False  # calls are concurrent, so a call that all nodes shed is retried
        self._open, self._close = open_link, close_link
        self._current = self.given[0]
        self.backlog = False  # Calls have long waited for their turn; the engine sets it.
        self._ring: Optional[Ring] = None
        self._asking = self._doubted = False
        self._due = self._hurry = self._confirmed = 0.0
        self._pause = RING_HURRY

    def links(self) -> List[Link]:
        spare = self.discovery.spare
        return [*self.given, *self.others.values(), *([spare] if spare else []), *self.roll_call.links, *self.twins.values()]

    def _moved(self, cluster: str) -> None:
        self.discovery.forget_members()
        self._ring, self._due = None, 0.0
        for link in self.others.values():
            link.cluster = cluster

    def _switched(self) -> None:
        self.traffic.failovers += 1

    def doubt_write(self, put_id: bytes) -> None:
        """Remembers a write that the caller may send again."""
        self.doubts[put_id] = None
        if len(self.doubts) > DOUBTS:
            self.doubts = dict.fromkeys(list(self.doubts)[DOUBTS // 2:])

    def renew(self) -> None:
        """Forgets a pending ring request after all connections were dropped."""
        self.discovery.forget_spare()
        self.roll_call.links, self.twins = [], {}
        self._asking = False

    # ---- choosing a node ----

    def homes(self, key: Optional[bytes]) -> List[Link]:
        """The links to a key's homes; empty without direct routing."""
        if self._ring is None or key is None:
            return []
        known = {**self.others, **{link.endpoint: link for link in self.given}}
        return [known[endpoint] for endpoint in self._ring.homes(key) if endpoint in known]

    def first(self, homes: List[Link], now: float) -> Link:
        for link in homes:
            if link.socket is None and sum(one.socket is not None for one in self.others.values()) < CONNECTIONS:
                self._open(link)
        for link in homes:
            if now >= link.avoided_until and not _is_shunned(link, now) and self._proven(link):
                return link
            self.discovery.check(link, now)
            self._doubted |= not link.connected and now > link.opened + RING_HURRY
        if now >= self._current.avoided_until and not _is_shunned(self._current, now) and not self._is_far(self._current):
            return self._current
        start = self.given.index(self._current)
        turns = self.given[start:] + self.given[:start]
        usable = [link for link in turns if now >= link.avoided_until] or [self._current]
        if usable[0] is self._current and _is_shunned(self._current, now):  # A slow node is better than a dead one.
            usable = [link for link in usable if link is self._current or not link.failures or self._proven(link)]
        return min(usable, key=lambda link: (self._is_far(link), _is_shunned(link, now)))

    def _is_far(self, link: Link) -> bool:
        """The client's region is that of the first given node that has named one."""
        return bool(link.region) and link.region != next((one.region for one in self.given if one.region), "")

    def _proven(self, link: Link) -> bool:
        """Whether a node is connected and healthy.

        Reconnects after a time-out, without waiting. The old connection to a vanished machine
        looks alive for seconds, but a new one succeeds only to a live node."""
        if not link.waiting and not link.sent and (link.silent or (link.name or link.cluster) and link.socket and link.stranded()):
            self._close(link)
            self._open(link)
        return link.connected and not link.silent and link.is_trusted()

    def next(self, link: Link, asked: Collection[Link], homes: List[Link], now: float) -> Link:
        """The node to try after `link`. Prefers untried nodes, then nodes that have not failed."""
        everyone = [*self.given, *self.others.values()] if self.direct else self.given
        start = everyone.index(link) + 1 if link in everyone else 0
        turns = [one for one in everyone[start:] + everyone[:start] if one is not link]
        return max(turns, default=link, key=lambda one: (
            one not in asked, now >= one.avoided_until, not self._is_far(one), not _is_shunned(one, now),
            one in homes, one in self.given))

    def reach(self) -> int:
        """The number of nodes that a call may try."""
        return len(self.given) + (min(len(self.others), STRANGERS) if self.direct else 0)

    def failed(self, link: Link, now: float, reason: str) -> None:
        """Records a node's failure and the call's failover."""
        self._doubted = True
        self.traffic.failovers += 1
        link.speed.means = [max(two) for two in zip(link.speed.means, self._current.speed.means)]  # A dead node is not the quickest.
        if now >= link.avoided_until:  # concurrent failures count as one
            pause = AVOID * 2 ** link.failures
            log.warning("%s: %s; for %g s it is asked after the other nodes", link.endpoint, reason, pause)
            link.avoided_until = now + pause
            link.failures = min(link.failures + 1, DOUBLINGS)

    def served(self, link: Link, region: object = None) -> None:
        link.avoided_until, link.failures = 0.0, 0
        if isinstance(region, str):
            link.region = region
        if link is self._current and link.region == self.given[0].region:
            return
        now = time.monotonic()
        returns = self._current.speed.was_shunned(1000 * now) and now >= self._current.avoided_until
        if link in self.given and not returns:
            self._current = link if link.region == self.given[0].region else self.given[0]

    def move_on(self, link: Link, now: float) -> None:
        """Leaves the current node `link` for the next healthy one, so that a backlog of large writes uses all.

        With a single coordinator, its disk and those of its peers would wait for each other."""
        other = self.next(link, [], [], now)
        if link is self._current and other in self.given and not (other.failures or self._is_far(other) or _is_shunned(other, now)):
            self._current = other

    def timed(self, link: Link, group: int, took_ms: int, now: float) -> None:
        """Records the time of a small request, as in outlier.py."""
        known = self.given + [one for one in self.others.values() if one.connected] if self.others else self.given
        others = [one.speed for one in known if one is not link and one.region in ("", link.region) and now >= one.avoided_until]
        if link.speed.take(others, group, took_ms, int(1000 * now)):
            self.shun(link, now)

    def shun(self, link: Link, now: float) -> None:
        if not _is_shunned(link, now):
            self.traffic.failovers += 1
            log.warning("%s: slow replies; for %g s it is asked after the other nodes", link.endpoint, SHUN_MS / 1000)
            link.speed.shun(int(1000 * now))

    # ---- the ring ----

    def wants_ring(self, link: Link, now: float) -> bool:
        """Whether a refresh of the ring is due. Pass the reply to `take_ring`."""
        if link.region != self.given[0].region:
            return False  # a ring has the homes of one region
        if not self.direct or self.closed or self._asking or (
                now < self._due and not (self._doubted and now >= self._hurry)):
            return False
        self._due, self._hurry = now + RING_AGE, now + self._pause
        self._pause = min(2 * self._pause, RING_AGE) if self._doubted else RING_HURRY
        self._asking, self._doubted = True, False
        return True

    def take_ring(self, reply: Optional[Map], now: float) -> None:
        self._asking = False
        try:
            ring = Ring(reply or {})
        except ValueError:
            self._doubted = True
            return
        if not self.roll_call.is_ours(reply or {}):
            return
        ours = self._ring
        if ours is not None:
            same = ring.cluster == ours.cluster
            if same and ring.version == ours.version:
                self._confirmed = now
                return
            if now < self._confirmed + RING_TRUST and not (same and ring.version > ours.version):
                return  # from a node that lags or is in another cluster
        self._ring, self._confirmed, self._pause = ring, now, RING_HURRY
        given = {link.endpoint for link in self.given}
        secure = self.given[0].key is not None
        wanted = {endpoint: key for endpoint, key in ring.endpoints.items() if endpoint not in given and (key or not secure)}
        for link in list(self.others.values()):
            gone = link.endpoint not in wanted or wanted[link.endpoint] != link.key or link.cluster != ring.cluster_id
            link.cluster = ring.cluster_id
            if gone and not link.waiting and not link.sent:
                self._close(self.others.pop(link.endpoint))
        for endpoint in wanted.keys() - self.others.keys():
            self.others[endpoint] = Link(endpoint, wanted[endpoint], cluster=ring.cluster_id)
