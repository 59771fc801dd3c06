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
from typing import Any, AsyncIterator, Callable, Dict, Iterable, Iterator, List, Optional, Sequence, Set, Tuple, Union

import zmq

from . import cluster, short
from .arguments import Bytes, Delete, Get, Put, Request, add_request, checked, flag, seconds, to_bytes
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


def _wait(descriptors: Iterable[int], seconds: Optional[float]) -> None:
    """Waits until a descriptor is readable.

    gevent and eventlet may patch `select` at any time, so nothing of it is kept. eventlet removes
    `poll`. The plain `select` takes no descriptor above 1023, but eventlet's does."""
    if not hasattr(select, "poll"):
        select.select(list(descriptors), [], [], seconds)
        return
    poll = select.poll()
    for descriptor in descriptors:
        poll.register(descriptor, select.POLLIN)
    poll.poll(None if seconds is None else math.ceil(1000 * seconds))


class _Base:
    """The part that both clients share: the nodes, and the start of each call."""

    def __init__(self, endpoints: Sequence[str], timeout: float, direct: bool, certificate: Optional[str],
                 server_keys: Sequence[str], context: Optional["zmq.Context[Any]"], watch: Callable[[int], object],
                 unwatch: Callable[[int], object]) -> None:
        if context is not None and not isinstance(context, zmq.Context):
            raise TypeError("context: a zmq.Context is wanted, not %s" % type(context).__name__)
        if server_keys and isinstance(server_keys, (str, bytes)):
            raise TypeError("server_keys: a list of files is wanted, not one file")
        if not endpoints:
            endpoints, found, keys_found = cluster.find()
            if not certificate and not server_keys:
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
        self._engine = Engine(given, own, bool(flag(direct, "direct")), context, watch, unwatch)

    @property
    def _nodes(self) -> Nodes:
        return self._engine.nodes

    @property
    def traffic(self) -> Traffic:
        """The current counters: `requests`, `resends` and `failovers`.

        The logger `cartwheel` names each failed node at the level WARNING."""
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
    """A client of the nodes at `endpoints`.

    Any node serves any key, so give each client all endpoints, each client in a different order.
    The client starts with the first node. If a node does not reply or cannot serve a request,
    the client tries the next, and stays with the node that served it. Without endpoints, it uses
    $CARTWHEEL_NODE, else the cluster file (client/README.md), else tcp://127.0.0.1:7101.

    - `timeout`: seconds for a whole call, including all retries.
    - `direct`: sends requests straight to a node that holds the key, which saves one hop. The
      client fetches the ring periodically, and connects to the endpoints that the nodes
      announce. Leave it off behind a load balancer or a firewall. It has no effect without the
      package `xxhash`.
    - `certificate`: for nodes with `security/curve`, the client's certificate file, with its
      secret key beside it. A node does not reply to an unknown client.
    - `server_keys`: the nodes' public certificate files, one for each endpoint.

    Threads that share a client wait for each other, so give each thread its own. After a `fork`,
    both processes may use it. Keys and values are bytes; a str is sent as UTF-8. A failed call
    raises CartwheelError. An invalid argument raises a TypeError or a ValueError that names
    it."""

    def __init__(self, *endpoints: str, timeout: float = TIMEOUT, direct: bool = False,
                 certificate: Optional[str] = None, server_keys: Sequence[str] = (),
                 context: Optional["zmq.Context[Any]"] = None) -> None:
        self._watched: Set[int] = set()
        self._pid = os.getpid()
        self._locks: Dict[Tuple[int, object], threading.RLock] = {}
        super().__init__(endpoints, timeout, direct, certificate, server_keys, context,
                         self._watched.add, self._watched.discard)
        _remember(self)

    def set(self, key: Bytes, value: Bytes, *, ttl: Optional[int] = None, r: Optional[int] = None, w: Optional[int] = None,
            strict: bool = False, timeout: Optional[float] = None, field: Optional[Bytes] = None) -> Reply:
        """Replaces the value of a key or of its `field`: reads it, then puts with that context.

        A value that another client writes in between remains as a sibling. Use `update` for keys
        with concurrent writers. `ttl`, `r` and `w` are as in `put` and `get`. After `unknown`,
        call again."""
        return self._run(self._set(Get(key, None, r, strict, field=field), Put(key, value, None, None, w, strict, ttl=ttl, field=field), timeout), timeout)

    def remove(self, key: Bytes, *, r: Optional[int] = None, w: Optional[int] = None, strict: bool = False,
               timeout: Optional[float] = None, field: Optional[Bytes] = None) -> bool:
        """Removes a key with all its fields, or only `field`. Returns whether there was anything.

        It reads first, so a concurrent write survives."""
        return self._run(self._remove(Get(key, None, r, strict, field=field), Delete(key, b"", w, strict, field=field), timeout), timeout)

    def exists(self, key: Bytes, *, r: Optional[int] = None, strict: bool = False, timeout: Optional[float] = None,
               field: Optional[Bytes] = None) -> bool:
        """Whether the key has a value, a field or a count. With `field`, checks only that field.

        It costs a `get` of the same data."""
        return self._run(self._exists(Get(key, None, r, strict, field=field), timeout), timeout)

    def get_fields(self, key: Bytes, *, r: Optional[int] = None, strict: bool = False,
                   timeout: Optional[float] = None) -> Dict[bytes, bytes]:
        """Returns the value of each field of a key, by name.

        Raises a CartwheelError, `conflict`, if a field has several values. Use `get` with
        `fields` to read siblings and counts."""
        steps = read_mapping(self._nodes, Get(key, None, r, strict), self._seconds(timeout))
        return self._run(steps, timeout)

    def set_fields(self, key: Bytes, fields: FieldMapping, *, ttl: Optional[int] = None,
                   r: Optional[int] = None, w: Optional[int] = None, strict: bool = False,
                   timeout: Optional[float] = None) -> None:
        """Like `set` for each entry of a mapping; other fields are unchanged.

        Each entry is a separate put with its own `timeout`. After an error some may be stored:
        call again."""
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
        """Adds members to a set without reading it.

        Each is a separate put, as in `set_fields`. `remove` and `exists` take a member as
        `field`."""
        put = Put(key, b"", w=w, strict=strict, ttl=ttl)
        steps = write_set(self._nodes, put, members, self._seconds(timeout))
        self._run(steps, timeout)

    def keys(self, prefix: Bytes = b"", *, timeout: Optional[float] = None) -> Iterator[bytes]:
        """Yields the keys that begin with `prefix`, in no particular order.

        Keys that are created or deleted meanwhile may or may not appear. `timeout` applies to
        each page."""
        start, patience = to_bytes(prefix, "prefix"), self._seconds(timeout)
        for partition in range(self._run(short.partitions(self._nodes, patience), timeout)):
            after: Optional[bytes] = b""
            while after is not None:
                found, after = self._run(short.page(self._nodes, partition, start, after, patience), timeout)
                yield from found

    def get(self, key: Bytes, *, floor: Optional[bytes] = None, r: Optional[int] = None, strict: bool = False,
            explain: bool = False, timeout: Optional[float] = None, field: Optional[Bytes] = None, fields: bool = False) -> Reply:
        """Reads all live values of a key or of one `field`. A missing key has no values.

        - `fields`: the reply also has all fields, and its context covers them.
        - `floor`: a context from an earlier reply about this key. A reply that does not cover it
          is `stale`.
        - `r`: replicas that must reply."""
        return self._run(self._one(Get(key, floor, r, strict, explain, field, fields), timeout), timeout)

    def put(self, key: Bytes, value: Bytes, context: Optional[bytes] = None, *, put_id: Optional[bytes] = None,
            w: Optional[int] = None, strict: bool = False, explain: bool = False, timeout: Optional[float] = None,
            ttl: Optional[int] = None, field: Optional[Bytes] = None) -> Reply:
        """Stores a value, and replaces exactly the versions that `context` covers.

        - `context`: from the reply that the write is based on. Without it, nothing is replaced.
        - `put_id`: 16 random bytes. After `unknown`, call again with the same `put_id` and
          context.
        - `w`: replicas that must store the value.
        - `ttl`: seconds until the value expires.
        - `field`: changes only this field. Fields with empty values make the key a set of
          names."""
        return self._run(self._one(Put(key, value, context, put_id, w, strict, explain, ttl, field), timeout), timeout)

    def delete(self, key: Bytes, context: bytes, *, w: Optional[int] = None, strict: bool = False, explain: bool = False,
               timeout: Optional[float] = None, put_id: Optional[bytes] = None, field: Optional[Bytes] = None) -> Reply:
        """Deletes exactly the versions that the context covers; with `field`, only in that field.

        A concurrent put survives. `put_id` is as in `put`, and matters with last-write-wins."""
        return self._run(self._one(Delete(key, context, w, strict, explain, put_id, field), timeout), timeout)

    def add(self, key: Bytes, amount: int = 1, *, field: Optional[Bytes] = None, w: Optional[int] = None, strict: bool = False,
            timeout: Optional[float] = None) -> int:
        """Adds to the count of a key or of its `field`, once, regardless of retries.

        Returns the new count as one node knows it; `get` returns it as `count`. After `unknown`,
        the amount was counted once or not at all: do not add it again."""
        return self._run(self._add(key, amount, field, w, strict, timeout), timeout)

    def update(self, key: Bytes, merge: Merge, *, floor: Optional[bytes] = None, put_id: Optional[bytes] = None,
               r: Optional[int] = None, w: Optional[int] = None, strict: bool = False,
               timeout: Optional[float] = None, ttl: Optional[int] = None, field: Optional[Bytes] = None) -> Reply:
        """Reads a key or one `field`, calls `merge`, and puts its result over the versions read.

        `merge` combines a list of siblings, which may be empty, and applies the change. It is
        called again after a concurrent write, so the change must be idempotent. If it returns
        None, the key is unchanged. With a `ttl`, even an unchanged value is written, which
        extends its life."""
        return self._run(self._update(Get(key, floor, r, strict, field=field), Put(key, b"", None, put_id, w, strict, ttl=ttl, field=field), merge, timeout), timeout)

    def many(self, requests: Iterable[Request], *, timeout: Optional[float] = None) -> List[Union[Reply, CartwheelError]]:
        """Runs a batch of gets, puts and deletes, pipelined and in no particular order.

        Returns a reply or an error for each; the errors are not raised. `timeout` restarts
        whenever a call completes. A large batch therefore outlasts a rolling restart, but fails
        soon if no node is reachable."""
        wanted = [complete(_checked(one)) for one in requests]
        with self._turn(timeout):
            self._engine.step()  # reads pending messages, such as a ring
            return Many(self._engine, wanted, self._seconds(timeout), self._drive).run()

    def ask(self, op: str, *, timeout: Optional[float] = None, **fields: Any) -> Map:
        """Sends a read-only op: `status`, `ring`, `inspect`, `keys`, ... Returns the reply."""
        return self._run(self._any(op, fields, timeout), timeout)

    def close(self) -> None:
        with self._lock():
            self._notice_fork()
            self._engine.close()

    def __enter__(self) -> "Client":
        return self

    def __exit__(self, *why: object) -> None:
        self.close()

    def _run(self, steps: Steps[T], timeout: Optional[float]) -> T:
        ends: List[Any] = []
        with self._turn(timeout):
            self._engine.step()  # reads pending messages, such as a ring
            self._engine.begin(steps, lambda result, error: ends.append((result, error)))
            self._drive(lambda: bool(ends))
        [(result, error)] = ends
        if error is not None:
            raise error
        return result  # type: ignore[no-any-return]

    @contextlib.contextmanager
    def _turn(self, timeout: Optional[float]) -> Iterator[None]:
        """Admits one thread at a time. Cleans up after an exception such as KeyboardInterrupt."""
        waits = self._seconds(timeout)
        lock = self._lock()
        if not lock.acquire(timeout=waits):
            raise CartwheelError("timeout", "another thread has been using this client for %g s, and nothing was sent; give each "
                                 "thread a client of its own" % waits)
        try:
            self._notice_fork()
            yield
        except BaseException:
            self._watched.clear()
            self._engine.renew()
            raise
        finally:
            lock.release()

    def _drive(self, over: Callable[[], bool], until: float = math.inf) -> None:
        """Runs the engine until `over` returns true or `until` passes."""
        renewals = self._engine.renewals
        due = self._engine.step()
        while not over() and time.monotonic() < until:
            when = until if due is None else min(due, until)
            _wait(self._watched, None if when == math.inf else max(0, when - time.monotonic()))
            # A fork or an interrupted call, inside a merge or a signal handler, resets the engine.
            if self._engine.renewals != renewals:
                raise CartwheelError("unknown", "the client lost its connections in the middle of this call; read the key, or send "
                                     "it again with the same put_id")
            due = self._engine.step()

    def _lock(self) -> threading.RLock:
        """The lock for this process and its kind of threads.

        A parent's lock may be held for ever. A lock from before the patches of gevent or eventlet,
        which replace `get_ident`, would admit all greenlets at once."""
        key = os.getpid(), threading.get_ident
        return self._locks.get(key) or self._locks.setdefault(key, threading.RLock())

    def _notice_fork(self) -> None:
        """uWSGI forks without running the hooks of `os.register_at_fork`."""
        if self._pid != os.getpid():
            self._forked()

    def _forked(self) -> None:
        """Resets a forked child: ZeroMQ's sockets and its threads are the parent's."""
        self._pid = os.getpid()
        self._watched.clear()
        self._tickets.clear()  # two adds with the same ticket would count as one
        self._engine.renew(forked=True)


# Not a WeakSet: its callback runs when a client is freed, and would swallow an exception from a
# signal handler, such as Ctrl-C.
_clients: Set["weakref.ref[Client]"] = set()
FREED = 64  # limit of references to freed clients in _clients


def _remember(client: Client) -> None:
    _clients.add(weakref.ref(client))
    if len(_clients) % FREED == 0:
        _clients.difference_update([one for one in list(_clients) if one() is None])


def _forked() -> None:
    for one in list(_clients):
        client = one()
        if client is not None:
            client._locks.clear()
            client._forked()


os.register_at_fork(after_in_child=_forked)


class AsyncClient(_Base):
    """A client for asyncio. It has the calls of Client, as coroutines that may run concurrently.

    It belongs to the event loop in which it is made, or else to that of its first call."""

    def __init__(self, *endpoints: str, timeout: float = TIMEOUT, direct: bool = False,
                 certificate: Optional[str] = None, server_keys: Sequence[str] = (),
                 context: Optional["zmq.Context[Any]"] = None) -> None:
        self._loop: Optional[asyncio.AbstractEventLoop] = None
        with contextlib.suppress(RuntimeError):  # a server may import a module before its loop runs
            self._loop = asyncio.get_running_loop()
        self._timer: Optional[asyncio.Handle] = None
        self._timer_due = 0.0  # not every handle of uvloop has `when`
        super().__init__(endpoints, timeout, direct, certificate, server_keys, context,
                         lambda fd: self._own_loop().add_reader(fd, self._step),
                         lambda fd: self._own_loop().remove_reader(fd))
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
        """Like Client.many, but `timeout` applies to each call, from when it leaves the queue."""
        calls = [self._one(one, timeout) for one in requests]  # validates all before any starts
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

    def _own_loop(self) -> asyncio.AbstractEventLoop:
        self._loop = self._loop or asyncio.get_running_loop()
        return self._loop

    async def _run(self, steps: Steps[T]) -> T:
        loop = self._own_loop()
        if asyncio.get_running_loop() is not loop:
            raise RuntimeError("an AsyncClient works in the event loop, and the process, that it was made in: make another one here")
        future: "asyncio.Future[T]" = loop.create_future()

        def done(result: Any, error: Optional[BaseException]) -> None:
            if future.done():  # it was cancelled
                return
            if error is not None:
                future.set_exception(error)
            else:
                future.set_result(result)
        flight = self._engine.begin(steps, done)
        try:
            self._step()
            return await future
        finally:
            self._engine.cancel(flight)

    def _step(self) -> None:
        due = self._engine.step()
        if self._timer is not None:
            if due == self._timer_due:
                return
            self._timer.cancel()
            self._timer = None
        if due is not None:  # a loop's clock need not be time.monotonic
            self._timer = self._own_loop().call_later(max(0, due - time.monotonic()), self._due)
            self._timer_due = due

    def _due(self) -> None:
        self._timer = None
        self._step()
