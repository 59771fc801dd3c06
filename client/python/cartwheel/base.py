"""base.py - what Client and AsyncClient share."""
from __future__ import annotations

import os
import re
import time
from dataclasses import replace
from typing import Any, Callable, ClassVar, FrozenSet, Iterable, List, Optional, Sequence, Tuple, Union

import zmq

from . import cluster, ranks, short, sums, tokens
from .arguments import Add, Bytes, Delete, Get, Put, Quorum, Request, Resolve, Seconds, checked, flag, resolver, seconds, to_bytes, top_count
from .atomic import change
from .calls import CartwheelError, Merge, Reply, Steps, T, about_key, ask
from .engine import Engine
from .fields import remove_names
from .link import Link, Map, Own
from .nodes import Nodes, Traffic
from .reports import Hook, Reporter
from .resolve import resolved

TIMEOUT = 2.0


def request_of(request: Request) -> Map:
    if not isinstance(request, (Get, Put, Delete, Add)):
        raise TypeError("requests: each is a Get, Put, Delete or Add, not %s" % type(request).__name__)
    return request.request()


def finish(request: Request, end: Union[Reply, CartwheelError]) -> Union[Reply, CartwheelError]:
    """Makes the result of a request in a batch from its outcome, and applies `sum` and `resolve`."""
    if isinstance(end, CartwheelError):
        return end._as_result()
    if not (isinstance(request, Get) and (request.sum or request.resolve)):
        return end
    return resolved(request, sums.summed(end) if flag(request.sum, "sum") else end)


def _requests(get: Get, put: Put) -> Tuple[Map, Map]:
    """Of a read, and of the put over it. With `times`, the context has the end for `keep_ttl`.

    A merge gets all siblings, so the resolver `newest` needs their times too."""
    read, write = get.request(), put.request()
    return {**read, "newest": None, "times": write["keep_ttl"] or read["newest"], "keep_ttl": write["keep_ttl"]}, write


def _read_public(path: str) -> bytes:
    """Reads a certificate's public key, in Z85."""
    return _read_key(path, "public")


def _read_secret(path: str) -> bytes:
    """Reads the secret key from `path`_secret or `path`. security.md lists allowed modes."""
    secret = path + "_secret" if os.path.exists(path + "_secret") else path
    status = os.stat(secret)
    lent = status.st_uid == 0 and (os.geteuid() != 0 or not status.st_mode & 0o200)
    if status.st_mode & (0o037 if lent else 0o077):
        raise ValueError("%s: others may read the secret key; chmod 600 it" % secret)
    return _read_key(secret, "secret")


def _read_key(path: str, kind: str) -> bytes:
    with open(path, encoding="utf-8", errors="replace") as file:
        found = re.search(r'^\s*%s-key\s*=\s*"([!-~]{40})"' % kind, file.read(), re.MULTILINE)
    if found is None:
        raise ValueError("%s: there is no %s key in it; `cartwheel keygen` makes certificates" % (path, kind))
    return found[1].encode()


def _links(given: Sequence[cluster.Endpoints], certificate: Optional[str], server_keys: Sequence[str],
           token: Optional[str]) -> Tuple[List[Link], Optional[Own], bool]:
    """Returns the given nodes, the client's keys and Nodes.spreads_later, with defaults from cluster.py."""
    endpoints: Sequence[str] = cluster.flatten(given)
    certified = bool(certificate or server_keys)
    if certified and token is not None:
        raise ValueError("token: it cannot be combined with certificate or server_keys")
    if not certified and token is None:
        token = os.environ.get("CARTWHEEL_TOKEN") or (cluster.saved_token() if endpoints else None)
    if not given:
        found = cluster.find(token)
        endpoints = found.endpoints
        if not certified:
            _, certificate, server_keys, token = found
    tokens.refuse_misplaced(endpoints=endpoints, certificate=certificate, server_keys=server_keys)
    user = None if token is None else tokens.parse(token)
    listed = bool(given or endpoints)
    endpoints = cluster.complete(endpoints if listed else (user and user.shuffled()) or (cluster.LOOPBACK,))
    if user:
        return [Link(one, user.server, spare_port=one not in endpoints)
                for one in dict.fromkeys(user.with_spares(endpoints))], user.own, not (listed or user.local)
    if len(server_keys) != (len(endpoints) if certificate else 0):
        raise ValueError("with CURVE a client needs its own certificate, and in server_keys one of each node, in order")
    own = Own(_read_public(certificate), _read_secret(certificate)) if certificate else None
    keys: Sequence[Optional[bytes]] = [_read_public(path) for path in server_keys] or [None] * len(endpoints)
    return [Link(endpoint, key) for endpoint, key in dict(zip(endpoints, keys)).items()], own, False


class Base:
    """The part that both clients share: the nodes, and the start of each call."""
    _allowed: ClassVar[Optional[FrozenSet[str]]] = None  # the only endpoints of new clients, after testing.confine

    def __init__(self, endpoints: Sequence[cluster.Endpoints], timeout: Seconds, direct: bool, discovery: Optional[bool],
                 certificate: Optional[str], server_keys: Sequence[str], context: Optional["zmq.Context[Any]"],
                 token: Optional[str], resolve: Resolve,
                 watch: Callable[[int], object], unwatch: Callable[[int], object]) -> None:
        if context is not None and not isinstance(context, zmq.Context):
            raise TypeError("context: a zmq.Context is wanted, not %s" % type(context).__name__)
        if server_keys and isinstance(server_keys, (str, bytes)):
            raise TypeError("server_keys: a list of files is wanted, not one file")
        given, own, spreads_later = _links(endpoints, certificate, server_keys, token)
        for link in given:
            if Base._allowed is not None and link.endpoint not in Base._allowed:
                raise RuntimeError("%s may be a real cluster, which these tests must not use; make the client without an address, "
                                   "or name this one in confine(also=[...])" % link.endpoint)
        self._timeout, self._resolve = seconds(timeout), resolver(resolve)
        if discovery is None:
            discovery = os.environ.get("CARTWHEEL_DISCOVERY") != "off"
        self._engine = Engine(given, own, bool(flag(direct, "direct")), bool(flag(discovery, "discovery")),
                              context, watch, unwatch)
        self._nodes = self._engine.nodes
        self._nodes.spreads_later = spreads_later

    def _report_to(self, hook: Optional[Hook], kind: type) -> None:
        self._reporter = None if hook is None else Reporter(hook)
        if self._reporter:
            self._reporter.wrap_calls(self, kind)
            self._engine.reports = True

    @property
    def traffic(self) -> Traffic:
        """The current counters: `requests`, `resends` and `failovers`.

        The logger `cartwheel` names each failed node at the level WARNING."""
        return replace(self._nodes.traffic)

    def _seconds(self, timeout: Optional[Seconds]) -> float:
        return self._timeout if timeout is None else seconds(timeout)

    def _resolving(self, get: Get) -> Get:
        """Gives a get the client's resolver, unless it has its own."""
        inherits = self._resolve and get.resolve is None and not flag(get.newest, "newest")
        return replace(get, resolve=self._resolve) if inherits else get

    def _batch(self, requests: Iterable[Request]) -> List[Request]:
        return [self._resolving(one) if isinstance(one, Get) else one for one in requests] if self._resolve else list(requests)

    def _is_closed(self) -> bool:
        return self._nodes.closed

    def _begin(self, call: Callable[[Nodes, Map, float, float], Steps[T]], request: Map,
               timeout: Optional[Seconds]) -> Steps[T]:
        return call(self._nodes, request, self._seconds(timeout), time.monotonic())

    def _one(self, request: Request, timeout: Optional[Seconds]) -> Steps[Reply]:
        if isinstance(request, Get):
            return sums.read(self._nodes, request, self._seconds(timeout), time.monotonic())
        return self._begin(about_key, request_of(request), timeout)

    def _any(self, op: str, fields: Map, timeout: Optional[Seconds]) -> Steps[Map]:
        return self._begin(ask, checked({"op": op, **fields}), timeout)

    def _update(self, get: Get, put: Put, merge: Merge, atomic: bool,
                timeout: Optional[Seconds]) -> Steps[Reply]:
        if not callable(merge):
            raise TypeError("merge: a function of the siblings is wanted, not %s" % type(merge).__name__)
        merge = self._outside(merge)
        if flag(atomic, "atomic"):
            if put.put_id is not None:
                raise ValueError("put_id: an atomic update cannot be repeated")
            return change(self._nodes, *_requests(get, put), lambda seen: merge(list(seen.values)),
                          self._seconds(timeout), time.monotonic())
        return short.update(self._nodes, *_requests(get, put), merge, self._seconds(timeout), time.monotonic(), get.resolve == "newest")

    def _outside(self, merge: Merge) -> Merge:
        """Returns the function that an update calls in place of the application's."""
        return merge

    def _set(self, get: Get, put: Put, timeout: Optional[Seconds]) -> Steps[Reply]:
        return short.replace(self._nodes, *_requests(get, put), self._seconds(timeout), time.monotonic())

    def _exists(self, get: Get, timeout: Optional[Seconds]) -> Steps[bool]:
        return self._begin(short.exists, get.request(), timeout)

    def _top(self, get: Get, n: int, timeout: Optional[Seconds]) -> Steps[List[Tuple[bytes, float]]]:
        return ranks.top(self._nodes, get.request(), top_count(n), self._seconds(timeout), time.monotonic())

    def _rank(self, get: Get, name: Bytes, timeout: Optional[Seconds]) -> Steps[Optional[int]]:
        return ranks.rank(self._nodes, get.request(), to_bytes(name, "name"), self._seconds(timeout), time.monotonic())

    def _remove(self, get: Get, delete: Delete, timeout: Optional[Seconds]) -> Steps[bool]:
        return short.remove(self._nodes, get.request(), delete.request(), self._seconds(timeout), time.monotonic())

    def _remove_names(self, key: Bytes, names: List[bytes], r: Optional[int], w: Optional[int],
                      strict: bool, quorum: Quorum, timeout: Optional[Seconds]) -> Steps[int]:
        get = Get(key, None, r, strict, quorum=quorum)
        put = Put(key, b"", w=w, strict=strict, quorum=quorum)
        return remove_names(self._nodes, get, put, names, self._seconds(timeout))
