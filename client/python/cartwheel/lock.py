"""lock.py - a lock that expires, made of decided gets and conditional writes.

Each put stores the holder's random name, and the time at which that put's lock ends on the holder's
clock. So a decided get settles an `unknown`: it shows whose the lock is, and for how long. A put in
doubt cannot follow a later write, because both have the same condition.

The rules are generators that yield requests, and pauses in seconds. Each request is a call of its
own, so a wait holds no turn. Lock and AsyncLock differ only in how they run those steps.
"""
from __future__ import annotations

import asyncio
import logging
import os
import random
import re
import time
from typing import Awaitable, Callable, Generator, Optional, Set, Union

from .arguments import Bytes, Delete, Get, Put, Seconds, Ttl, lock_ttl, lock_wait, to_bytes
from .atomic import PAUSE, PAUSE_MAX
from .calls import CartwheelError, Reply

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


class _Lease:
    """The state and the rules of a lock."""

    def __init__(self, name: Bytes, ttl: Ttl, wait: Seconds, timeout: float, is_closed: Callable[[], bool]) -> None:
        self.name = to_bytes(name, "name")
        self.revision = 0  # the fencing token
        self._ttl, self._wait, self._timeout, self._is_closed = lock_ttl(ttl), lock_wait(wait), timeout, is_closed
        self._holder = b""  # random; empty outside the `with`
        self._tag = b""     # the key's last known one
        self._end = 0.0     # by time.monotonic
        self._stored = self._lost = False  # The key may have a value of this holder; another write has ended the lock.

    def _enter(self) -> None:
        if self._holder:
            raise RuntimeError("this lock is in use; call `client.lock` for each `with`")
        self._holder, self._stored, self._lost = os.urandom(16).hex().encode(), False, False

    def _take(self, reply: Reply) -> bool:
        """Notes the state of the key. Returns whether this holder has it."""
        own = len(reply.values) == 1 and re.fullmatch(self._holder + rb"-([0-9]{1,18})", reply.values[0])
        if own:
            self._tag, self.revision, self._end = reply.tag, reply.revision, int(own[1]) / 1000
        return bool(own)

    def _put(self, tag: bytes, ttl: int) -> Generator[Step, Outcome, Optional[CartwheelError]]:
        value, stored = b"%s-%d" % (self._holder, 1000 * (time.monotonic() + ttl)), self._stored
        self._tag, self._stored = tag, True
        done = yield Put(self.name, value, ttl=ttl, if_unchanged=tag)
        if isinstance(done, CartwheelError):
            self._stored = stored or done.status == "unknown"
            return done
        self._take(Reply([value], tag=done.tag, revision=done.revision))
        return None

    def _error(self, status: str, words: str) -> CartwheelError:
        return CartwheelError(status, "the lock %r %s" % (self.name.decode(errors="replace"), words))

    def _loss(self) -> CartwheelError:
        return self._error("lock_lost", "has expired or was removed, so others may have held it; give it a longer `ttl`, "
                                        "or call `extend` in time")

    def _acquire(self) -> Rule:
        retries, self._end = _Retries(self._wait, self._timeout, self._is_closed), 0.0
        while True:
            seen = yield Get(self.name, decided=True)
            if isinstance(seen, CartwheelError):
                error = seen
            elif not self._take(seen) and (seen.found or seen.has_fields):
                self._stored, error = False, self._error("locked", "is still taken after %g s; try again later" % self._wait)
            elif seen.found and time.monotonic() < self._end:
                return
            else:
                failure = yield from self._put(seen.tag, self._ttl)
                if failure is None and time.monotonic() < self._end:
                    return
                error = failure or self._error("timeout", "was granted only after its ttl of %d s; give it a longer one" % self._ttl)
                if error.status == "changed":
                    error = self._error("locked", "went to others for %g s; try again later" % self._wait)
                    yield retries.pause(error, unsettled=True)
                    continue
            yield retries.pause(error, self._stored)

    def _extend(self, ttl: Optional[Ttl]) -> Rule:
        seconds = self._ttl if ttl is None else lock_ttl(ttl)
        retries, before = _Retries(self._timeout, self._timeout, self._is_closed), self.revision
        wanted = int(1000 * (time.monotonic() + seconds)) / 1000
        while self._holder and not self._lost:
            self._end = min(self._end, time.monotonic() + seconds)  # A put in doubt may shorten the lock.
            error = yield from self._put(self._tag, seconds)
            if error is not None and error.status in UNSETTLED:
                seen = yield Get(self.name, decided=True)
                self._lost = isinstance(seen, Reply) and not self._take(seen)
            if self.revision > before and self._end >= max(wanted, time.monotonic()):
                return
            if not self._lost:
                yield retries.pause(error or self._error("timeout", "was extended only after its ttl of %d s" % seconds))
        raise self._loss()

    def _release(self) -> Rule:
        """Sets `_lost`. A delete on the tag of a put in doubt also keeps that put from being stored later."""
        retries, expired = _Retries(self._timeout, self._timeout, self._is_closed), time.monotonic() >= self._end
        deleted = False  # perhaps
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
            self._lost = expired
            logging.getLogger("cartwheel").warning("the lock %r was not released, and ends with its ttl: %s",
                                                   self.name.decode(errors="replace"), failure)
        finally:
            self._holder = b""


class Lock(_Lease):
    """What `Client.lock` returns. `revision` is the fencing token, and rises with each `extend`."""

    def __init__(self, call: Callable[[Step], Reply], name: Bytes, ttl: Ttl, wait: Seconds, timeout: float,
                 is_closed: Callable[[], bool]) -> None:
        super().__init__(name, ttl, wait, timeout, is_closed)
        self._call = call

    def extend(self, ttl: Optional[Ttl] = None) -> None:
        """Makes the lock end `ttl` from now; the default is its first `ttl`. Raises `lock_lost` if it has ended."""
        self._run(self._extend(ttl))

    def __enter__(self) -> Lock:
        self._enter()
        try:
            self._run(self._acquire())
        except BaseException:
            self._run(self._release())
            raise
        return self

    def __exit__(self, kind: object, *why: object) -> None:
        self._run(self._release())
        if self._lost and kind is None:
            raise self._loss()

    def _run(self, rule: Rule) -> None:
        step = next(rule, None)
        while step is not None:
            if isinstance(step, float):
                time.sleep(step)
                step = next(rule, None)
                continue
            try:
                outcome: Outcome = self._call(step)
            except CartwheelError as error:
                outcome = error
            step = _send(rule, outcome)


class AsyncLock(_Lease):
    """What `AsyncClient.lock` returns: a Lock for `async with`."""

    def __init__(self, call: Callable[[Step], Awaitable[Reply]], name: Bytes, ttl: Ttl, wait: Seconds, timeout: float,
                 is_closed: Callable[[], bool]) -> None:
        super().__init__(name, ttl, wait, timeout, is_closed)
        self._call = call

    async def extend(self, ttl: Optional[Ttl] = None) -> None:
        await self._run(self._extend(ttl))

    async def __aenter__(self) -> AsyncLock:
        self._enter()
        try:
            await self._run(self._acquire())
        except BaseException:
            await self._release_shielded()
            raise
        return self

    async def __aexit__(self, kind: object, *why: object) -> None:
        await self._release_shielded()
        if self._lost and kind is None:
            raise self._loss()

    async def _release_shielded(self) -> None:
        task = asyncio.ensure_future(self._run(self._release()))
        _releases.add(task)
        task.add_done_callback(_releases.discard)
        await asyncio.shield(task)

    async def _run(self, rule: Rule) -> None:
        step = next(rule, None)
        while step is not None:
            if isinstance(step, float):
                await asyncio.sleep(step)
                step = next(rule, None)
                continue
            try:
                outcome: Outcome = await self._call(step)
            except CartwheelError as error:
                outcome = error
            step = _send(rule, outcome)


def _send(rule: Rule, outcome: Outcome) -> Union[Step, float, None]:
    """Returns the next step, or None at the rule's end."""
    try:
        return rule.send(outcome)
    except StopIteration:
        return None
