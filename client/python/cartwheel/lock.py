"""lock.py - a lock that expires, made of decided gets and conditional writes.

The lock is its key, with a random token as the value. So a decided get settles an `unknown`. A put in
doubt cannot follow a later write, because both have the same condition. The lock's time counts from
before its put was sent, so it ends here no later than at the nodes. Node.js has the same steps,
and both follow one table in tests/client/cases.json.

The rules are generators that yield requests, and pauses in seconds. Each request is a call of its
own, so a wait holds no turn. KeyLock and AsyncKeyLock differ only in how they run those steps.
"""
from __future__ import annotations

import asyncio
import contextlib
import logging
import os
import random
import time
from typing import Awaitable, Callable, ContextManager, Generator, Generic, Optional, Set, Union

from .arguments import Bytes, Delete, Get, Put, Seconds, Ttl, lock_ttl, lock_wait, to_bytes
from .atomic import PAUSE, PAUSE_MAX
from .calls import CartwheelError, Reply, T
from .reports import Reporter, Tally

UNSETTLED = ("changed", "unknown")  # A decided get says what has become of the lock.
TRANSIENT = ("unavailable", "timeout", "overloaded", "read_only", "no_node")

Step = Union[Get, Put, Delete]
Outcome = Union[Reply, CartwheelError]
Rule = Generator[Union[Step, float], Outcome, None]

_releases: Set["asyncio.Future[None]"] = set()  # An event loop keeps only weak references to its tasks.


class _Retries:
    """Exponential backoff with jitter, for `wait` seconds. An unsettled write gets `timeout` more."""

    def __init__(self, wait: float, timeout: float, is_closed: Callable[[], bool]) -> None:
        self._until, self._timeout, self._is_closed, self._bound = time.monotonic() + wait, timeout, is_closed, PAUSE

    def pause(self, error: CartwheelError, unsettled: bool = False) -> float:
        """Returns the seconds before the next try. Raises the error if none follows."""
        left = self._until + self._timeout * (unsettled or error.status in UNSETTLED) - time.monotonic()
        if left <= 0 or error.status not in ("locked", *UNSETTLED, *TRANSIENT) or self._is_closed():
            raise error
        bound, self._bound = self._bound, min(2 * self._bound, PAUSE_MAX)
        return min(bound * random.random(), left)


class _Lease(Generic[T]):
    """The state and the rules of a lock."""

    def __init__(self, call: Callable[[Step], T], name: Bytes, ttl: int, wait: Seconds, timeout: float,
                 is_closed: Callable[[], bool], reporter: Optional[Reporter] = None) -> None:
        self.name = to_bytes(name, "name")
        self.revision = 0  # the fencing token
        self._call, self._timeout, self._is_closed, self._reporter = call, timeout, is_closed, reporter
        self._ttl, self._wait = ttl, lock_wait(wait)
        self._token = b""  # empty outside the `with`
        self._tag = b""    # the key's last known one
        self._end = 0.0    # by time.monotonic. Until then, a key that has the token keeps it.
        self._released = "ok"  # the status of the last release
        self._stored = self._lost = False  # The key may have the token; another write has ended the lock.

    def _reported(self, op: str) -> ContextManager[Optional[Tally]]:
        return self._reporter.call(op, self.name) if self._reporter else contextlib.nullcontext()

    def _enter(self) -> None:
        if self._token:
            raise RuntimeError("this lock is in use; call `client.lock` for each `with`")
        self._token, self._stored, self._lost = os.urandom(16).hex().encode(), False, False

    def _leave(self, tally: Optional[Tally], raises: bool) -> None:
        """Tells how the release has ended. An exception of the body goes before the loss of the lock."""
        if tally:
            tally.status = "lock_lost" if self._lost else self._released
        if self._lost and raises:
            raise self._loss()

    def _take(self, seen: Reply) -> bool:
        """Returns whether a decided get has the token, and then notes its tag."""
        if self._token in seen.values:
            self._tag, self.revision = seen.tag, seen.revision
        return self._token in seen.values

    def _put(self, tag: bytes, ttl: int) -> Generator[Step, Outcome, Optional[CartwheelError]]:
        """Returns None if the lock now holds. While a put is in doubt, the earlier end counts."""
        end, stored = time.monotonic() + ttl, self._stored
        self._tag, self._stored, self._end = tag, True, min(self._end, end) if stored else end
        done = yield Put(self.name, self._token, ttl=ttl, if_unchanged=tag)
        if isinstance(done, CartwheelError):
            self._stored = stored or done.status == "unknown"
            return done
        self._tag, self.revision, self._end = done.tag, done.revision, end
        if time.monotonic() >= end:
            return self._error("timeout", "was granted only after its ttl of %d s; give it a longer one" % ttl)
        return None

    def _error(self, status: str, words: str) -> CartwheelError:
        return CartwheelError(status, "the lock %r %s" % (self.name.decode(errors="replace"), words))

    def _loss(self) -> CartwheelError:
        return self._error("lock_lost", "has expired or was removed, so others may have held it; give it a longer `ttl`, "
                                        "or call `extend` in time")

    def _acquire(self) -> Rule:
        retries = _Retries(self._wait, self._timeout, self._is_closed)
        while True:
            seen = yield Get(self.name, decided=True)
            if isinstance(seen, CartwheelError):
                yield retries.pause(seen, self._stored)
            elif not self._take(seen) and (seen.found or seen.has_fields):
                self._stored = False
                yield retries.pause(self._error("locked", "is still taken after %g s; try again later" % self._wait))
            elif seen.found and time.monotonic() < self._end:
                return
            elif (error := (yield from self._put(seen.tag, self._ttl))) is None:
                return
            elif error.status == "changed":
                yield retries.pause(self._error("locked", "went to others for %g s; try again later" % self._wait), unsettled=True)
            else:
                yield retries.pause(error, self._stored)

    def _extend(self, ttl: Optional[Ttl]) -> Rule:
        """After `unknown` it puts again, because a get does not show which put has stored the token."""
        seconds = self._ttl if ttl is None else lock_ttl(ttl)
        retries = _Retries(self._timeout, self._timeout, self._is_closed)
        while self._token and not self._lost:
            error = yield from self._put(self._tag, seconds)
            if error is None:
                return
            if error.status in UNSETTLED:
                seen = yield Get(self.name, decided=True)
                self._lost = isinstance(seen, Reply) and not self._take(seen)
            if not self._lost:
                yield retries.pause(error)
        raise self._loss()

    def _release(self) -> Rule:
        """Sets `_lost`. A delete on the tag of a put in doubt also keeps that put from being stored later."""
        retries, expired = _Retries(self._timeout, self._timeout, self._is_closed), time.monotonic() >= self._end
        deleted, self._released = False, "ok"  # `deleted`: perhaps
        try:
            while self._stored and not self._lost:
                error = yield Delete(self.name, if_unchanged=self._tag)
                if isinstance(error, Reply):
                    return
                deleted |= error.status == "unknown"
                if error.status in UNSETTLED:
                    seen = yield Get(self.name, decided=True)
                    if isinstance(seen, Reply) and not self._take(seen):
                        self._lost = expired or not deleted
                        return
                yield retries.pause(error)
        except CartwheelError as failure:
            self._lost, self._released = expired, failure.status
            logging.getLogger("cartwheel").warning("the lock %r was not released, and ends with its ttl: %s",
                                                   self.name.decode(errors="replace"), failure)
        finally:
            self._token = b""


class KeyLock(_Lease[Reply]):
    """What `Client.lock` returns. `revision` is the fencing token, and rises with each `extend`."""

    def extend(self, ttl: Optional[Ttl] = None) -> None:
        """Makes the lock end `ttl` from now; the default is its first `ttl`. Raises `lock_lost` if it has ended."""
        with self._reported("extend"):
            self._run(self._extend(ttl))

    def __enter__(self) -> KeyLock:
        self._enter()
        with self._reported("lock"):
            try:
                self._run(self._acquire())
            except BaseException:
                self._run(self._release())
                raise
        return self

    def __exit__(self, kind: object, *why: object) -> None:
        with self._reported("unlock") as tally:
            self._run(self._release())
            self._leave(tally, raises=kind is None)

    def _run(self, rule: Rule) -> None:
        outcome: Optional[Outcome] = None
        while (step := _send(rule, outcome)) is not None:
            if isinstance(step, float):
                time.sleep(step)
                continue
            try:
                outcome = self._call(step)
            except CartwheelError as error:
                outcome = error


class AsyncKeyLock(_Lease[Awaitable[Reply]]):
    """What `AsyncClient.lock` returns: a KeyLock for `async with`."""

    async def extend(self, ttl: Optional[Ttl] = None) -> None:
        """As `KeyLock.extend`."""
        with self._reported("extend"):
            await self._run(self._extend(ttl))

    async def __aenter__(self) -> AsyncKeyLock:
        self._enter()
        with self._reported("lock"):
            try:
                await self._run(self._acquire())
            except BaseException:
                await self._release_shielded()
                raise
        return self

    async def __aexit__(self, kind: object, *why: object) -> None:
        with self._reported("unlock") as tally:
            await self._release_shielded()
            self._leave(tally, raises=kind is None)

    async def _release_shielded(self) -> None:
        task = asyncio.ensure_future(self._run(self._release()))
        _releases.add(task)
        task.add_done_callback(_releases.discard)
        await asyncio.shield(task)

    async def _run(self, rule: Rule) -> None:
        outcome: Optional[Outcome] = None
        while (step := _send(rule, outcome)) is not None:
            if isinstance(step, float):
                await asyncio.sleep(step)
                continue
            try:
                outcome = await self._call(step)
            except CartwheelError as error:
                outcome = error


def _send(rule: Rule, outcome: Optional[Outcome]) -> Union[Step, float, None]:
    """Gives the rule the outcome of its last request. Returns the next step, or None at the rule's end."""
    try:
        return next(rule) if outcome is None else rule.send(outcome)
    except StopIteration:
        return None
