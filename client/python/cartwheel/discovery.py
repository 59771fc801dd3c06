"""discovery.py - learns the cluster's members, and connects to them while the given nodes fail.

They follow the given nodes in the client's one list, as *standbys*. failover.md has the rules.
"""
from __future__ import annotations

import itertools
import random
import time
from collections import Counter
from typing import Any, Callable, Collection, Dict, List, NamedTuple, Optional, Tuple

from .cluster_check import ClusterCheck
from .health import EJECTED, Health
from .link import ANSWER, Errand, Link, Map, Try
from .ring import endpoint_of, key_of

CONNECT = 0.25  # seconds until a standby must be ready; its connection goes on afterwards
AT_ONCE = 2     # standbys that connect
IDLE = 3.0      # After so long without a search, their connections are closed.
AGE = 10.0      # between two `status` requests, or a second per member if that is longer
FIRST = 0.25    # a blocking client's max wait for its first `status`
MEMBERS = 16


class Transport(NamedTuple):
    """What the engine does for the nodes."""
    connect: Callable[[Link], None]  # gives the link a socket, unless it has a sound one
    close: Callable[[Link], None]
    launch: Callable[[Errand], None]


def preferred(members: List[Map], region: object) -> List[Map]:
    """Puts reachable members first, and then those of the region. Among equals the machines take turns."""
    counts: "Counter[str]" = Counter()

    def rank(one: Map) -> Tuple[bool, bool, int]:
        machine = str(one.get("machine", one.get("name")))
        counts[machine] += 1
        return not one.get("reachable"), one.get("region") != region, counts[machine]
    return sorted(random.SystemRandom().sample(members, len(members)), key=rank)


class Discovery:
    def __init__(self, given: List[Link], learned: Dict[str, Link], check: ClusterCheck, transport: Transport,
                 spread: Callable[[List[Map], object], None]) -> None:
        self._given, self._learned, self._check, self._transport = given, learned, check, transport
        self._spread = spread  # gets the members that the first given node lists, and its region
        # libzmq drops an unread reply with its connection, and a blocking client reads only in a
        # call. So the first call waits for `status` until this time, which is 0 afterwards.
        self.awaited_until = 0.0
        self.learn_at = 0.0
        self.serving: Optional[Link] = None  # the standby that has served last
        self._cluster = ""  # the cluster's id
        self._region: object = None
        self._searched = 0.0

    def relist(self, found: Dict[str, Optional[bytes]], cluster: str, standby: bool) -> None:
        """Makes these the learned nodes, in this order. `found` has the key of each endpoint."""
        before = dict(self._learned)
        self._learned.clear()
        for endpoint, key in found.items():
            kept = endpoint in before and (before[endpoint].key, before[endpoint].wanted) == (key, cluster)
            self._learned[endpoint] = before.pop(endpoint) if kept else Link(endpoint, key, True, standby, wanted=cluster)
        for link in before.values():
            link.retired = True
            if not link.sent:  # Otherwise the engine closes it later.
                self._transport.close(link)

    def is_usable(self, endpoint: str, key: Optional[bytes]) -> bool:
        """Whether an announced node is new, and has a key if the client needs one."""
        return all(link.endpoint != endpoint for link in self._given) and bool(key or not self._given[0].key)

    def learn(self, link: Link, now: float) -> None:
        self.awaited_until = 0.0 if self.learn_at else now + FIRST
        self.learn_at = now + AGE
        self._transport.launch(self._ask(link, now))

    def _ask(self, link: Link, now: float) -> Errand:
        status = (yield Try(link, {"op": "status"}, now + AGE, now + AGE)).reply or {}
        cluster, listed, self.awaited_until = status.get("cluster_id"), status.get("members"), 0.0
        if not isinstance(cluster, str) or not isinstance(listed, list) or not self._check.is_ours(status):
            return
        members: List[Any] = [one for one in listed if isinstance(one, dict)]
        itself: Map = next((one for one in members if one.get("name") == status.get("node")), {})
        if cluster != self._cluster:
            self._cluster, self._region = cluster, itself.get("region")
        if link is self._given[0] and itself:
            self._spread(members, itself.get("region"))
        self.learn_at += max(len(members) - AGE, 0)
        staying = [one for one in members if one.get("state") in ("up", "joining") and (link.learned or one is not itself)]
        rows = {endpoint: one for one in preferred(staying, self._region)
                if (endpoint := endpoint_of(one)) and self.is_usable(endpoint, key_of(one))}
        in_use = [endpoint for endpoint, one in self._learned.items() if endpoint in rows and one.is_ready()]
        self.relist({endpoint: key_of(rows[endpoint]) for endpoint in list(dict.fromkeys([*in_use, *rows]))[:MEMBERS]}, cluster, True)
        for endpoint, one in self._learned.items():
            one.remote = rows[endpoint].get("region") != self._region
        self.refresh_names()
        announced = [endpoint_of(one) for one in members]
        for one in self._given:  # So the client finds an old cluster while its own still answers.
            if one.endpoint not in announced and one.last_named != cluster and not one.spare_port and one.socket is None:
                self._transport.launch(self._visit(one))

    def _visit(self, link: Link) -> Errand:
        """Each open socket costs time in each call, so only that of a stranger stays."""
        now = time.monotonic()
        yield Try(link, {"op": "ping"}, now + CONNECT, now + ANSWER)
        if not (link.health.foreign or link.sent or link.waiting or any(link.health.speed.means)) and (link.named or not link.connected):
            self._transport.close(link)

    def refresh_names(self) -> None:
        """A node's name must be known before the name server fails. With a proxy, only that resolves names."""
        if not any(link.credentials for link in self._given):
            return
        for link in (*self._given, *itertools.islice(self._learned.values(), MEMBERS)):
            if link.name:
                link.name.refresh(False)

    def search(self, now: float, own_region: bool = False, skipped: Collection[Link] = ()) -> None:
        """Connects to standbys until one is ready. The failed ones get new connections too."""
        self._searched, connecting = now, 0
        for link in list(self._learned.values()):
            if link in skipped or (link.remote and (own_region or connecting)):
                continue
            self._transport.connect(link)
            if link.health.state(now) >= EJECTED:
                continue
            if link.is_ready():
                return
            if link.refusal() or now > link.opened + CONNECT:
                link.health.observe("silence")
            elif (connecting := connecting + 1) == AT_ONCE:
                return

    def rest(self, now: float) -> None:
        """Closes the standbys that nobody needs. The next search begins afresh."""
        for link in self._learned.values():
            if link.opened and now > self._searched + IDLE and not link.sent and not link.waiting:
                self._transport.close(link)
                link.health, link.opened, self.serving = Health(), 0.0, None
