"""nodes.py - the one list of nodes, given and then learned, and the choice of a node for each try.

Any node serves any key, so a client stays with the given node that replied last. Each choice asks
the nodes' circuit breakers (health.py). With direct routing, a call starts at a connected and
healthy home of its key. No call waits for the ring, or for a new connection to a home.
"""
from __future__ import annotations

import logging
import math
import random
import time
from dataclasses import dataclass
from typing import Collection, Dict, List, Optional, Tuple

from .cluster_check import ClusterCheck
from .discovery import AT_ONCE, MEMBERS, Discovery, Transport
from .health import BACKING_OFF, EJECTED, FOREIGN, UNRESPONSIVE, UP, Observation
from .link import Link, Map
from .outlier import SLACK_MS, SLOW_MS
from .ring import Ring
from .timeouts import FIRST_PACE

RING_TRIES = 8      # a call tries at most this many nodes of the ring beyond the given ones
CONNECTIONS = 128   # limit of connections to such nodes
RING_AGE = 10.0     # Dynamo's clients ask a random node every 10 s
RING_HURRY = 1.0    # first refresh after a failure; the delay grows while nothing changes
SAMPLE = 0.005      # seconds between two quick replies that are timed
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


class Tries:
    """The tries of a call that is reported (reports.py), and the endpoint of the one that decided it."""
    count = 0
    node: Optional[str] = None

    def add(self, link: Link, count: int = 1) -> None:
        self.node, self.count = link.endpoint, self.count + count


class Running:
    """What the requests of one call share."""
    concurrent = False  # The call is one of many, so it is retried if all nodes shed it.
    waited = 0.0  # seconds that do not count against its time-out
    tries: Optional[Tries] = None
    unblocked = -math.inf  # when the earlier calls on its key ended
    silent: Tuple[Link, ...] = ()  # the nodes that it has left for their silence
    standby: Optional[Link] = None  # that has served it, and gets its next request too


SERVES = 2  # the worst tier that takes a request at once


def _tier(link: Link, now: float) -> int:
    """From best to worst: given, a ready standby, ejected, a standby that is not ready, unresponsive, foreign."""
    state = link.health.state(now)
    if state >= UNRESPONSIVE:
        return 5 if state == FOREIGN else 4
    if link.standby and not link.is_ready():
        return 3
    return 2 if state == EJECTED else int(link.standby)


class Nodes:
    def __init__(self, given: List[Link], direct: bool, discovers: bool, transport: Transport) -> None:
        self.given, self.direct, self.discovers, self._transport = given, direct, discovers and not direct, transport
        self.learned: Dict[str, Link] = {}  # by endpoint: the standbys, or the other nodes of the ring
        self.check = ClusterCheck(given, self.learned, transport.launch, self._moved)
        self.discovery = Discovery(given, self.learned, self.check, transport, self._spread)
        self.current = given[0]  # always a given node
        self.spreads_later = False  # The given nodes are a token's, which does not say which of them are local.
        self.running = Running()  # the call whose steps run now; the engine sets it
        self.backlog = False  # Calls have long waited for their turn; the engine sets it.
        self.closed = False
        self.traffic = Traffic()
        self.pace = FIRST_PACE  # as in timeouts.py
        self.doubts: Dict[bytes, None] = {}  # the put_ids of the last calls that ended in doubt
        self.heard = 0.0  # when any node last replied to a call
        # The retry budget. Until these times, a round of `overloaded` is remembered, and one such refusal speaks for all nodes.
        self.shed_until = self.spent_until = 0.0
        self._ring: Optional[Ring] = None
        self._asking = self._doubted = False
        self._due = self._hurry = self._confirmed = self._sample_at = 0.0
        self._pause = RING_HURRY

    def links(self) -> List[Link]:
        return [*self.given, *self.learned.values()]

    def tend(self, now: float) -> None:
        """The work in the background, while calls are in flight."""
        all_fail = self.all_fail(now)
        self.discovery.refresh_names()
        self.check.tend(all_fail, MEMBERS, now)
        if self.discovers and all_fail:
            self.discovery.search(now)
        elif self.discovers:
            self.discovery.rest(now)

    def _moved(self) -> None:
        self.discovery.relist({}, "", False)
        self._ring, self._due, self.discovery.learn_at = None, 0.0, min(self.discovery.learn_at, 1.0)

    def _spread(self, members: List[Map], region: object) -> None:
        """Moves once to any given member that is up in the first node's region, as in client/spread.h."""
        if self.spreads_later and self.current is self.given[0]:
            near = [one.get("client") for one in members if one.get("reachable") and one.get("state") == "up" and one.get("region") == region]
            others = [link for link in self.given[1:] if link.endpoint in near and not link.spare_port]
            self.current = random.SystemRandom().choice([self.current, *others])
        self.spreads_later = False

    def doubt_write(self, put_id: bytes) -> None:
        """Remembers a write that the caller may send again."""
        self.doubts[put_id] = None
        if len(self.doubts) > DOUBTS:
            self.doubts = dict.fromkeys(list(self.doubts)[DOUBTS // 2:])

    def renew(self) -> None:
        """Forgets the requests in the background, after all connections were dropped."""
        self.check.pending, self._asking = 0, False

    # ---- choosing a node ----

    def homes(self, key: Optional[bytes]) -> List[Link]:
        """The links to a key's homes; empty without direct routing."""
        if self._ring is None or key is None:
            return []
        known = {**self.learned, **{link.endpoint: link for link in self.given}}
        return [known[endpoint] for endpoint in self._ring.homes(key) if endpoint in known]

    def all_fail(self, now: float) -> bool:
        return all(link.health.state(now) >= EJECTED for link in self.given)

    def reach(self, roams: bool) -> int:
        """The number of nodes that a call asks, without the standbys. It `roams` if any member can answer it."""
        return len(self.given) + (min(len(self.learned), RING_TRIES) if self.direct and roams else 0)

    def candidates(self, roams: bool, now: float, spills: bool = False) -> List[Link]:
        """A call `spills` if its given nodes have refused it as `unavailable`."""
        if not roams or self.direct:
            return self.links() if roams else self.given
        all_fail = self.all_fail(now)
        return self.given + [link for link in self.learned.values()
                             if (all_fail or spills and not link.remote) and link.health.state(now) < UNRESPONSIVE]

    def best(self, links: List[Link], first: int, asked: Collection[Link], homes: List[Link], now: float) -> Link:
        """Among equals, the search begins at the index `first`."""
        leaves_slow = links[first % len(links)].health.is_slow(now)
        return min(links[first:] + links[:first], key=lambda link: (
            link in asked, _tier(link, now), link.health.state(now) >= BACKING_OFF, self._is_remote(link),
            link.health.is_slow(now), leaves_slow and link.health.failures > 0, link not in homes, link.learned))

    def first(self, homes: List[Link], roams: bool, now: float) -> Link:
        for link in homes:
            if link.socket is not None or sum(one.socket is not None for one in self.learned.values()) < CONNECTIONS:
                self._transport.connect(link)
        for link in homes:
            if link.is_ready() and link.health.state(now) == UP:
                return link
            self._doubted |= not link.connected and now > link.opened + RING_HURRY
        standby = self.running.standby
        if standby and roams and standby.is_ready() and standby.health.state(now) == UP:
            return standby
        if self.current.health.state(now) == UP and not (self.current.region and self._is_remote(self.current)):
            return self.current
        return self.best(self.candidates(roams and not self.direct, now), self.given.index(self.current), (), [], now)

    def is_sound(self, link: Link, now: float) -> bool:
        """Whether a success at this node would tell nothing new, and no other node is to be preferred."""
        return link.health.state(now) == UP and not (
            link.health.failures or link.sent or link.standby or link.region != self.given[0].region)

    def next(self, link: Link, asked: Collection[Link], homes: List[Link], roams: bool, now: float) -> Link:
        """The node to try after `link`."""
        links = self.candidates(roams, now)
        return self.best(links, links.index(link) + 1 if link in links else 0, asked, homes, now)

    def has_better(self, link: Link, roams: bool, now: float, skipped: Collection[Link] = ()) -> bool:
        """Whether `link` cannot serve now, and another node may."""
        return _tier(link, now) > SERVES and any(_tier(one, now) <= SERVES and one not in skipped for one in self.candidates(roams, now))

    def finds_other(self, link: Link, roams: bool, since_ms: float, now: float) -> bool:
        """Pings the nodes that could take a try from the silent `link`. Returns whether one has answered a later request.

        If all nodes are late, none has, and the try takes the first late answer."""
        others = [one for one in self.candidates(roams, now) if one is not link and _tier(one, now) <= SERVES and (one.connected or not one.learned)]
        if any(one.proven_ms > since_ms for one in others):
            return True
        start = self.given.index(self.current)
        for one in others if link.health.unresponsive else (others[start:] + others[:start])[:AT_ONCE]:
            self._transport.connect(one)
            one.ping(since_ms)
        return False

    def _is_remote(self, link: Link) -> bool:
        """The client's region is that of the first given node that has named one."""
        if link.standby or not link.region:
            return link.remote
        return link.region != next((one.region for one in self.given if one.region), "")

    # ---- observations ----

    def failed(self, link: Link, seen: Observation, now: float, reason: str) -> None:
        """Records a node's failure. With a `reason`, the call has other nodes, and the log says so."""
        health, before, self._doubted = link.health, link.health.backoff_until, True
        health.speed.means = [max(two) for two in zip(health.speed.means, self.current.health.speed.means)]  # A dead node is not the quickest.
        health.observe(seen, now)
        if reason and health.backoff_until != before:
            log.warning("%s: %s; for %.3g s it is asked after the other nodes", link.endpoint, reason, health.backoff_until - now)

    def served(self, link: Link, region: object = None) -> None:
        if link.health.failures:
            link.health.observe("success")
        if isinstance(region, str):
            link.region = region
        if link.standby:
            if link is not self.discovery.serving:
                self.traffic.failovers += 1
                log.warning("all given nodes fail; %s serves", link.endpoint)
            self.running.standby = self.discovery.serving = link
        elif not link.learned and not (link is self.current and link.region == self.given[0].region):
            now, health = time.monotonic(), self.current.health
            if not health.speed.was_slow(1000 * now) or health.state(now) >= BACKING_OFF:  # Otherwise the client returns there.
                self.current = link if link.region == self.given[0].region else self.given[0]

    def move_on(self, link: Link, now: float) -> None:
        """Leaves the current node `link` for the next healthy one, so that a backlog of large writes uses all.

        With a single coordinator, its disk and those of its peers would wait for each other."""
        other = self.next(link, [link], [], False, now)
        if link is self.current and other.health.state(now) == UP and not other.health.failures and not self._is_remote(other):
            self.current = other

    def timed(self, link: Link, group: int, took_ms: int, now: float) -> None:
        """Records the time of a small request, as in outlier.py. Of quick replies, a sample is enough."""
        if took_ms <= SLACK_MS and now < self._sample_at and link.health.speed.means[group]:
            return
        self._sample_at = now + SAMPLE
        known = self.given + [one for one in self.learned.values() if one.connected] if self.direct else self.given
        others = [] if link.standby else [one.health.speed for one in known if one is not link and one.region in ("", link.region) and
                                          one.health.state(now) < BACKING_OFF]
        if link.health.speed.take(others, group, took_ms, int(1000 * now)):
            self.slow(link, now)

    def slow(self, link: Link, now: float) -> None:
        link.tickets.clear()
        if not link.health.is_slow(now):
            self.traffic.failovers += 1
            log.warning("%s: slow replies; for %g s it is asked after the other nodes", link.endpoint, SLOW_MS / 1000)
            link.health.observe("outlier", now)

    # ---- the ring ----

    def wants_ring(self, link: Link, now: float) -> bool:
        """Whether a refresh of the ring is due. Pass the reply to `take_ring`."""
        if link.region != self.given[0].region or link.retired:
            return False  # a ring has the homes of one region
        if self._asking or (now < self._due and not (self._doubted and now >= self._hurry)):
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
        if not self.check.is_ours(reply or {}):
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
        self.discovery.relist({endpoint: key for endpoint, key in ring.endpoints.items() if self.discovery.is_usable(endpoint, key)},
                              str(ring.cluster_id), False)
