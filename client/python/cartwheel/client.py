"""client.py - Client, and AsyncClient with the same calls for asyncio."""
from __future__ import annotations

import asyncio
import contextlib
import math
import os
import select
import threading
import time
import weakref
from dataclasses import replace
from typing import Any, AsyncIterator, Callable, Dict, Iterable, Iterator, List, Optional, Sequence, Set, Union

import zmq

from . import cluster, short
from .arguments import Bytes, Delete, Get, Put, Request, add_request, checked, seconds, to_bytes
from .calls import CartwheelError, Merge, Reply, Steps, T, about_key, add, ask, complete, update
from .certificate import read_public, read_secret
from .engine import Engine
from .fields import FieldMapping, read_mapping, read_set, write_mapping, write_set
from .link import Link, Map, Own
from .many import Many
from .nodes import Nodes, Traffic

__all__ = ["AsyncClient", "Client", "Delete", "Get", "Put"]

TIMEOUT = 2.0


def _checked(request: Request) -> Map:
    if not isinstance(request, (Get, Put, Delete)):
        raise TypeError("requests: each is a Get, Put or Delete, not %s" % type(request).__name__)
    return request.request()


class _Base:
    """What both clients have: where they connect, and how a call begins."""

    def __init__(self, endpoints: Sequence[str], timeout: float, direct: bool, certificate: Optional[str],
                 server_keys: Sequence[str], context: Optional["zmq.Context[Any]"], watch: Callable[[int], object],
                 unwatch: Callable[[int], object]) -> None:
        if not endpoints:
            endpoints, found, keys_found = cluster.find()
            if not certificate:
                certificate, server_keys = found, keys_found
        if not all(isinstance(one, str) and "://" in one for one in endpoints):
            raise ValueError("a client needs the client endpoints of nodes, such as tcp://127.0.0.1:7101; got %r" % (endpoints,))
        if len(server_keys) != (len(endpoints) if certificate else 0):
            raise ValueError("with CURVE a client needs its own certificate, and in server_keys one of each node, in order")
        own = Own(read_public(certificate), read_secret(certificate)) if certificate else None
        keys: Sequence[Optional[bytes]] = [read_public(path) for path in server_keys] or [None] * len(endpoints)
        given = [Link(endpoint, key) for endpoint, key in dict(zip(endpoints, keys)).items()]
        self._timeout = seconds(timeout)
        self._tickets: Dict[bytes, bytes] = {}
        self._engine = Engine(given, own, direct, context, watch, unwatch)

    @property
    def _nodes(self) -> Nodes:
        return self._engine.nodes

    @property
    def traffic(self) -> Traffic:
        """Counters, as they stand: `requests`, `resends` and `failovers` to another node. The logger `cartwheel` names each node that
        failed, at the level WARNING."""
        return replace(self._nodes.traffic)

    def _seconds(self, timeout: Optional[float]) -> float:
        return self._timeout if timeout is None else seconds(timeout)

    def _one(self, request: Request, timeout: Optional[float]) -> Steps[Reply]:
        return about_key(self._nodes, _checked(request), self._seconds(timeout), time.monotonic())

    def _any(self, op: str, fields: Map, timeout: Optional[float]) -> Steps[Map]:
        return ask(self._nodes, checked({"op": op, **fields}), self._seconds(timeout), time.monotonic())

    def _add(self, key: Bytes, amount: int, field: Optional[Bytes], w: Optional[int], strict: bool,
             timeout: Optional[float]) -> Steps[int]:
        return add(self._nodes, add_request(key, amount, field, w, strict), self._tickets, self._seconds(timeout), time.monotonic())

    def _update(self, get: Get, put: Put, merge: Merge, timeout: Optional[float]) -> Steps[Reply]:
        if not callable(merge):
            raise TypeError("merge: a function of the siblings is wanted, not %s" % type(merge).__name__)
        return update(self._nodes, get.request(), put.request(), merge, self._seconds(timeout), time.monotonic())

    def _set(self, get: Get, put: Put, timeout: Optional[float]) -> Steps[Reply]:
        return short.replace(self._nodes, get.request(), put.request(), self._seconds(timeout), time.monotonic())

    def _exists(self, get: Get, timeout: Optional[float]) -> Steps[bool]:
        return short.exists(self._nodes, get.request(), self._seconds(timeout), time.monotonic())

    def _remove(self, get: Get, delete: Delete, timeout: Optional[float]) -> Steps[bool]:
        return short.remove(self._nodes, get.request(), delete.request(), self._seconds(timeout), time.monotonic())


class Client(_Base):
    """A client of the nodes at `endpoints`: begins with the first, goes on to the next when one does not answer or cannot
    serve it, and stays with the one that did. Any node serves any key, so give each client all of them, in an order of its
    own. Without endpoints it speaks to the nodes in $CARTWHEEL_NODE, else to those in the cluster file (client/README.md), else to
    the one at tcp://127.0.0.1:7101. `timeout` is the time in seconds that a call may take in all, with every resend.

    `direct`: go straight to a node that holds the key, which saves a way through another one. The client then asks for the ring
    now and then, and connects to the nodes at the endpoints that they announce: not for one behind a load balancer or a
    firewall. Needs the package `xxhash`; without it any node is asked.

    `certificate`, `server_keys`: for nodes with `security/curve`, the file of the client's own certificate, whose secret half stands
    beside it, and those of the nodes' public ones, one for each endpoint. A node that does not know the client answers nothing.

    Threads that share a client take turns, so give each one of its own. After a `fork` both processes may go on with it. Keys and
    values are bytes; a str is sent as UTF-8. What goes wrong raises CartwheelError, and a wrong argument a TypeError or ValueError
    that names it."""

    def __init__(self, *endpoints: str, timeout: float = TIMEOUT, direct: bool = False,
                 certificate: Optional[str] = None, server_keys: Sequence[str] = (),
                 context: Optional["zmq.Context[Any]"] = None) -> None:
        self._poll = select.poll()
        self._lock = threading.RLock()
        super().__init__(endpoints, timeout, direct, certificate, server_keys, context,
                         lambda fd: self._poll.register(fd, select.POLLIN),
                         lambda fd: self._poll.unregister(fd))
        _remember(self)

    def set(self, key: Bytes, value: Bytes, *, ttl: Optional[int] = None, r: Optional[int] = None, w: Optional[int] = None,
            strict: bool = False, timeout: Optional[float] = None, field: Optional[Bytes] = None) -> Reply:
        """Stores a value in place of the one that the key has, or its `field`: reads it, and
        puts over what was read. What another client writes between these two stays beside the
        value, so for a key that several write at a time use `update`. `ttl`, `r`, `w`: as of
        `put` and `get`. After `unknown` call again."""
        return self._run(self._set(Get(key, None, r, strict, field=field), Put(key, value, None, None, w, strict, ttl=ttl, field=field), timeout), timeout)

    def remove(self, key: Bytes, *, r: Optional[int] = None, w: Optional[int] = None, strict: bool = False,
               timeout: Optional[float] = None, field: Optional[Bytes] = None) -> bool:
        """Removes whatever the key has, its fields too, or with `field` that one alone. It reads
        first, so what another client writes at the same moment stays. Whether there was
        anything."""
        return self._run(self._remove(Get(key, None, r, strict, field=field), Delete(key, b"", w, strict, field=field), timeout), timeout)

    def exists(self, key: Bytes, *, r: Optional[int] = None, strict: bool = False, timeout: Optional[float] = None,
               field: Optional[Bytes] = None) -> bool:
        """Whether the key has anything: a value, a field or a count; or whether its `field` has.
        It costs a `get` of that."""
        return self._run(self._exists(Get(key, None, r, strict, field=field), timeout), timeout)

    def get_fields(self, key: Bytes, *, r: Optional[int] = None, strict: bool = False,
                   timeout: Optional[float] = None) -> Dict[bytes, bytes]:
        """The value of each field of a key, by name. Raises a CartwheelError, `conflict`, where a
        field has several. `get` with `fields` shows those, and counts."""
        steps = read_mapping(self._nodes, Get(key, None, r, strict), self._seconds(timeout))
        return self._run(steps, timeout)

    def set_fields(self, key: Bytes, fields: FieldMapping, *, ttl: Optional[int] = None,
                   r: Optional[int] = None, w: Optional[int] = None, strict: bool = False,
                   timeout: Optional[float] = None) -> None:
        """As `set` for each field of a mapping; other fields stay. Each is a put of its own, with
        its own `timeout`. After an error some may be stored: call again."""
        get, put = Get(key, None, r, strict), Put(key, b"", w=w, strict=strict, ttl=ttl)
        steps = write_mapping(self._nodes, get, put, fields, self._seconds(timeout))
        self._run(steps, timeout)

    def members(self, key: Bytes, *, r: Optional[int] = None, strict: bool = False,
                timeout: Optional[float] = None) -> Set[bytes]:
        """The key as a set: the names of its fields."""
        steps = read_set(self._nodes, Get(key, None, r, strict), self._seconds(timeout))
        return self._run(steps, timeout)

    def add_members(self, key: Bytes, members: Iterable[Bytes], *, ttl: Optional[int] = None,
                    w: Optional[int] = None, strict: bool = False,
                    timeout: Optional[float] = None) -> None:
        """Adds to a set without reading it; `remove` and `exists` take a member as `field`. Each is
        a put of its own, as in `set_fields`."""
        put = Put(key, b"", w=w, strict=strict, ttl=ttl)
        steps = write_set(self._nodes, put, members, self._seconds(timeout))
        self._run(steps, timeout)

    def keys(self, prefix: Bytes = b"", *, timeout: Optional[float] = None) -> Iterator[bytes]:
        """All keys that begin with `prefix`, in no order. Keys that come or go meanwhile may or may not show. `timeout` is for each
        page of them."""
        start, patience = to_bytes(prefix, "prefix"), self._seconds(timeout)
        for partition in range(self._run(short.partitions(self._nodes, patience), timeout)):
            after: Optional[bytes] = b""
            while after is not None:
                found, after = self._run(short.page(self._nodes, partition, start, after, patience), timeout)
                yield from found

    def get(self, key: Bytes, *, floor: Optional[bytes] = None, r: Optional[int] = None, strict: bool = False,
            explain: bool = False, timeout: Optional[float] = None, field: Optional[Bytes] = None, fields: bool = False) -> Reply:
        """Every live value of a key, or of one `field` of it; no values where there is none.
        With `fields` the reply also has all fields, and its context covers them. `floor`: a
        context from an earlier reply about this key, which the answer covers, or says `stale`.
        `r`: replicas that have to answer."""
        return self._run(self._one(Get(key, floor, r, strict, explain, field, fields), timeout), timeout)

    def put(self, key: Bytes, value: Bytes, context: Optional[bytes] = None, *, put_id: Optional[bytes] = None,
            w: Optional[int] = None, strict: bool = False, explain: bool = False, timeout: Optional[float] = None,
            ttl: Optional[int] = None, field: Optional[Bytes] = None) -> Reply:
        """Stores a value over exactly the versions that `context` covers, which is that of the
        reply on which the write is based; without one it replaces nothing. After `unknown` call
        again with the same `put_id`, 16 random bytes that you gave the first time too, and the
        same context. `w`: replicas that have to store it. `ttl`: seconds after which the value
        is gone, as if it were deleted. `field`: the value is that of a field of the key, under
        this name, and replaces nothing else; an empty one makes the key a set of names."""
        return self._run(self._one(Put(key, value, context, put_id, w, strict, explain, ttl, field), timeout), timeout)

    def delete(self, key: Bytes, context: bytes, *, w: Optional[int] = None, strict: bool = False, explain: bool = False,
               timeout: Optional[float] = None, put_id: Optional[bytes] = None, field: Optional[Bytes] = None) -> Reply:
        """Removes exactly the versions that the context covers, or those of one `field` among
        them; a concurrent put survives. `put_id`: as for a put; it matters where the last write
        wins."""
        return self._run(self._one(Delete(key, context, w, strict, explain, put_id, field), timeout), timeout)

    def add(self, key: Bytes, amount: int = 1, *, field: Optional[Bytes] = None, w: Optional[int] = None, strict: bool = False,
            timeout: Optional[float] = None) -> int:
        """Adds to the count of a key, and returns the count as one node knows it; `get` has it as `count`. With `field`
        it is the count of that field of the key. It is counted once, however often it had to be sent. After `unknown` it was counted once or not at all: do not add it again."""
        return self._run(self._add(key, amount, field, w, strict, timeout), timeout)

    def update(self, key: Bytes, merge: Merge, *, floor: Optional[bytes] = None, put_id: Optional[bytes] = None,
               r: Optional[int] = None, w: Optional[int] = None, strict: bool = False,
               timeout: Optional[float] = None, ttl: Optional[int] = None, field: Optional[Bytes] = None) -> Reply:
        """Reads a key, or one `field` of it, has `merge` make one value of all its siblings (a
        list, empty where there are none) with the change that the update is about in it, and
        puts that over what was read; again where another writer came between. So making the
        change twice must be as making it once. A merge that returns None leaves the key as it
        is. `ttl`: as of a put, and the value is written also where the merge does not change it,
        so that it lasts longer."""
        return self._run(self._update(Get(key, floor, r, strict, field=field), Put(key, b"", None, put_id, w, strict, ttl=ttl, field=field), merge, timeout), timeout)

    def many(self, requests: Iterable[Request], *, timeout: Optional[float] = None) -> List[Union[Reply, CartwheelError]]:
        """Many gets, puts and deletes at once over one connection, in no order among them. Returns a reply, or an error that
        is not raised, for each. `timeout` begins anew with each call that is settled: so many of them may take as long as they need,
        through restarts of all nodes in turn, and end soon when no node is there."""
        wanted = [complete(_checked(one)) for one in requests]
        with self._turn(timeout):
            self._engine.step()  # what came since the last call, such as a ring
            return Many(self._engine, wanted, self._seconds(timeout), self._drive).run()

    def ask(self, op: str, *, timeout: Optional[float] = None, **fields: Any) -> Map:
        """The whole reply to another op that changes nothing, such as `status`, `ring`, `inspect` or `keys`."""
        return self._run(self._any(op, fields, timeout), timeout)

    def close(self) -> None:
        with self._lock:
            self._engine.close()

    def __enter__(self) -> "Client":
        return self

    def __exit__(self, *why: object) -> None:
        self.close()

    def _run(self, steps: Steps[T], timeout: Optional[float]) -> T:
        ends: List[Any] = []
        with self._turn(timeout):
            self._engine.step()  # what came since the last call, such as a ring
            self._engine.begin(steps, lambda result, error: ends.append((result, error)))
            self._drive(lambda: bool(ends))
        [(result, error)] = ends
        if error is not None:
            raise error
        return result  # type: ignore[no-any-return]

    @contextlib.contextmanager
    def _turn(self, timeout: Optional[float]) -> Iterator[None]:
        """One thread at a time. An exception that ends a call in its middle, such as KeyboardInterrupt, leaves nothing of it."""
        waits = self._seconds(timeout)
        lock = self._lock
        if not lock.acquire(timeout=waits):
            raise CartwheelError("timeout", "another thread has been using this client for %g s, and nothing was sent; give each "
                                 "thread a client of its own" % waits)
        try:
            yield
        except BaseException:
            self._poll = select.poll()
            self._engine.renew()
            raise
        finally:
            lock.release()

    def _drive(self, over: Callable[[], bool], until: float = math.inf) -> None:
        """Carries calls on until `over` says so, or the time has come."""
        renewals = self._engine.renewals
        due = self._engine.step()
        while not over() and time.monotonic() < until:
            when = until if due is None else min(due, until)
            self._poll.poll(None if when == math.inf else max(0, int(1000 * (when - time.monotonic())) + 1) if when else 0)
            if self._engine.renewals != renewals:  # by a fork or an interrupted call in a merge or a signal's handler
                raise CartwheelError("unknown", "the client lost its connections in the middle of this call; read the key, or send "
                                     "it again with the same put_id")
            due = self._engine.step()

    def _forked(self) -> None:
        """In the child: ZeroMQ's connections and threads are the parent's, and so is a lock that another thread holds."""
        self._lock = threading.RLock()
        self._poll = select.poll()
        self._tickets.clear()  # an add of each process with one ticket would be one add
        self._engine.renew(forked=True)


# No WeakSet: that runs Python code when a client is freed, and there an exception of a signal's handler, such as Ctrl-C, is lost.
_clients: Set["weakref.ref[Client]"] = set()
FREED = 64  # clients that are remembered at most though they are gone


def _remember(client: Client) -> None:
    _clients.add(weakref.ref(client))
    if len(_clients) % FREED == 0:
        _clients.difference_update([one for one in list(_clients) if one() is None])


def _forked() -> None:
    for one in list(_clients):
        client = one()
        if client is not None:
            client._forked()


os.register_at_fork(after_in_child=_forked)


class AsyncClient(_Base):
    """Client for asyncio: the same calls, each to be awaited, and any number of them at once over one connection. To be made
    and used in one running event loop."""

    def __init__(self, *endpoints: str, timeout: float = TIMEOUT, direct: bool = False,
                 certificate: Optional[str] = None, server_keys: Sequence[str] = (),
                 context: Optional["zmq.Context[Any]"] = None) -> None:
        self._loop = asyncio.get_running_loop()
        self._timer: Optional[asyncio.TimerHandle] = None
        super().__init__(endpoints, timeout, direct, certificate, server_keys, context,
                         lambda fd: self._loop.add_reader(fd, self._step),
                         self._loop.remove_reader)
        self._nodes.insist = True

    async def set(self, key: Bytes, value: Bytes, *, ttl: Optional[int] = None, r: Optional[int] = None, w: Optional[int] = None,
                  strict: bool = False, timeout: Optional[float] = None, field: Optional[Bytes] = None) -> Reply:
        return await self._run(self._set(Get(key, None, r, strict, field=field), Put(key, value, None, None, w, strict, ttl=ttl, field=field), timeout))

    async def remove(self, key: Bytes, *, r: Optional[int] = None, w: Optional[int] = None, strict: bool = False,
                     timeout: Optional[float] = None, field: Optional[Bytes] = None) -> bool:
        return await self._run(self._remove(Get(key, None, r, strict, field=field), Delete(key, b"", w, strict, field=field), timeout))

    async def exists(self, key: Bytes, *, r: Optional[int] = None, strict: bool = False, timeout: Optional[float] = None,
                     field: Optional[Bytes] = None) -> bool:
        return await self._run(self._exists(Get(key, None, r, strict, field=field), timeout))

    async def get_fields(self, key: Bytes, *, r: Optional[int] = None, strict: bool = False,
                         timeout: Optional[float] = None) -> Dict[bytes, bytes]:
        steps = read_mapping(self._nodes, Get(key, None, r, strict), self._seconds(timeout))
        return await self._run(steps)

    async def set_fields(self, key: Bytes, fields: FieldMapping, *, ttl: Optional[int] = None,
                         r: Optional[int] = None, w: Optional[int] = None, strict: bool = False,
                         timeout: Optional[float] = None) -> None:
        get, put = Get(key, None, r, strict), Put(key, b"", w=w, strict=strict, ttl=ttl)
        steps = write_mapping(self._nodes, get, put, fields, self._seconds(timeout))
        await self._run(steps)

    async def members(self, key: Bytes, *, r: Optional[int] = None, strict: bool = False,
                      timeout: Optional[float] = None) -> Set[bytes]:
        steps = read_set(self._nodes, Get(key, None, r, strict), self._seconds(timeout))
        return await self._run(steps)

    async def add_members(self, key: Bytes, members: Iterable[Bytes], *, ttl: Optional[int] = None,
                          w: Optional[int] = None, strict: bool = False,
                          timeout: Optional[float] = None) -> None:
        put = Put(key, b"", w=w, strict=strict, ttl=ttl)
        steps = write_set(self._nodes, put, members, self._seconds(timeout))
        await self._run(steps)

    async def keys(self, prefix: Bytes = b"", *, timeout: Optional[float] = None) -> AsyncIterator[bytes]:
        start, patience = to_bytes(prefix, "prefix"), self._seconds(timeout)
        for partition in range(await self._run(short.partitions(self._nodes, patience))):
            after: Optional[bytes] = b""
            while after is not None:
                found, after = await self._run(short.page(self._nodes, partition, start, after, patience))
                for key in found:
                    yield key

    async def get(self, key: Bytes, *, floor: Optional[bytes] = None, r: Optional[int] = None, strict: bool = False,
                  explain: bool = False, timeout: Optional[float] = None, field: Optional[Bytes] = None,
                  fields: bool = False) -> Reply:
        return await self._run(self._one(Get(key, floor, r, strict, explain, field, fields), timeout))

    async def put(self, key: Bytes, value: Bytes, context: Optional[bytes] = None, *, put_id: Optional[bytes] = None,
                  w: Optional[int] = None, strict: bool = False, explain: bool = False,
                  timeout: Optional[float] = None, ttl: Optional[int] = None, field: Optional[Bytes] = None) -> Reply:
        return await self._run(self._one(Put(key, value, context, put_id, w, strict, explain, ttl, field), timeout))

    async def delete(self, key: Bytes, context: bytes, *, w: Optional[int] = None, strict: bool = False,
                     explain: bool = False, timeout: Optional[float] = None, put_id: Optional[bytes] = None,
                     field: Optional[Bytes] = None) -> Reply:
        return await self._run(self._one(Delete(key, context, w, strict, explain, put_id, field), timeout))

    async def add(self, key: Bytes, amount: int = 1, *, field: Optional[Bytes] = None, w: Optional[int] = None, strict: bool = False,
                  timeout: Optional[float] = None) -> int:
        return await self._run(self._add(key, amount, field, w, strict, timeout))

    async def update(self, key: Bytes, merge: Merge, *, floor: Optional[bytes] = None, put_id: Optional[bytes] = None,
                     r: Optional[int] = None, w: Optional[int] = None, strict: bool = False,
                     timeout: Optional[float] = None, ttl: Optional[int] = None, field: Optional[Bytes] = None) -> Reply:
        return await self._run(self._update(
            Get(key, floor, r, strict, field=field), Put(key, b"", None, put_id, w, strict, ttl=ttl, field=field), merge, timeout))

    async def many(self, requests: Iterable[Request], *, timeout: Optional[float] = None) -> List[Union[Reply, CartwheelError]]:
        """As Client.many, but that `timeout` is for each call, from when its turn comes."""
        calls = [self._one(one, timeout) for one in requests]  # a wrong one is found before any begins
        ends = await asyncio.gather(*[self._run(one) for one in calls], return_exceptions=True)
        for end in ends:
            if not isinstance(end, (Reply, CartwheelError)):
                raise end
        return ends

    async def ask(self, op: str, *, timeout: Optional[float] = None, **fields: Any) -> Map:
        return await self._run(self._any(op, fields, timeout))

    async def close(self) -> None:
        self._engine.close()
        if self._timer is not None:
            self._timer.cancel()

    async def __aenter__(self) -> "AsyncClient":
        return self

    async def __aexit__(self, *why: object) -> None:
        await self.close()

    async def _run(self, steps: Steps[T]) -> T:
        if asyncio.get_running_loop() is not self._loop:
            raise RuntimeError("an AsyncClient works in the event loop, and the process, that it was made in: make another one here")
        future: "asyncio.Future[T]" = self._loop.create_future()

        def done(result: Any, error: Optional[BaseException]) -> None:
            if future.done():  # it was cancelled
                return
            if error is not None:
                future.set_exception(error)
            else:
                future.set_result(result)
        flight = self._engine.begin(steps, done)
        self._step()
        try:
            return await future
        finally:
            self._engine.cancel(flight)

    def _step(self) -> None:
        due = self._engine.step()
        if self._timer is not None:
            if due == self._timer.when():
                return
            self._timer.cancel()
        self._timer = self._loop.call_at(due, self._due) if due is not None else None

    def _due(self) -> None:
        self._timer = None
        self._step()
