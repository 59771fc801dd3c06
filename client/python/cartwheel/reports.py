"""reports.py - the option `on_call`: a function that is told of each call when it has ended.

Only a client with that option gets wrappers around its calls, so others pay nothing. A wrapper puts a
Tally into a context variable, and the engine hands that to the call's requests, which count in it.
"""
from __future__ import annotations

import contextlib
import functools
import inspect
import logging
import time
from contextvars import ContextVar
from dataclasses import dataclass
from typing import Any, AsyncIterator, Callable, ContextManager, Iterator, Optional

from .calls import CartwheelError, Reply
from .nodes import Tries


@dataclass(frozen=True)
class CallReport:
    """What `on_call` gets. Keys are often session ids, so think twice before you log one."""
    op: str               # the method's name; for a lock `lock`, `extend` or `unlock`
    key: Optional[bytes]  # None for `many`, `keys` and `ask`
    # `ok`, `not_found`, `changed` for a `create` that returns None, or the status of the call's error.
    # For `many`, that is its first error. `aborted`: cancelled or interrupted; `error`: any other exception.
    status: str
    duration: float       # seconds, including the wait for a turn
    node: Optional[str]   # the endpoint that has served the call, or else the last one tried
    tries: int            # of all its requests; a `set` reads and writes, so it has two at least


Hook = Callable[[CallReport], object]

_KEYLESS = ("many", "keys", "ask")
_UNREPORTED = ("close", "lock")
_NOTHING = {"set_fields": "ok", "add_members": "ok", "create": "changed"}  # what a result of None means, if not `not_found`

_in_hook = ContextVar("in_hook", default=False)  # A hook's own calls are not reported, or it would never end.
TALLY: ContextVar[Optional[Tally]] = ContextVar("tally", default=None)


class Tally(Tries):
    """The report of a call that has not ended."""

    def __init__(self, op: str, key: object) -> None:
        self.op, self.status, self.duration = op, "ok", 0.0
        self.key = key.encode(errors="replace") if isinstance(key, str) else bytes(key) if isinstance(key, (bytes, bytearray, memoryview)) else None

    def __enter__(self) -> Tally:
        """Only the time and the requests inside a `with` count."""
        self._token, self._began = TALLY.set(self), time.monotonic()
        return self

    def __exit__(self, kind: object, error: Optional[BaseException], trace: object) -> None:
        self.duration += time.monotonic() - self._began
        with contextlib.suppress(ValueError):  # The garbage collector closes a coroutine in any context.
            TALLY.reset(self._token)
        if error is not None:
            self.status = _status_of(error)

    def take(self, result: Any) -> Any:
        """Notes the status that a result stands for, and returns the result."""
        if self.op == "many":
            self.status = next((_status_of(one) for one in result if isinstance(one, Exception)), "ok")
        elif self.op == "ask":
            self.status = result["status"]
        elif result is None or result is False or (isinstance(result, Reply) and not result):
            self.status = _NOTHING.get(self.op, "not_found")
        return result


def _status_of(error: BaseException) -> str:
    return error.status if isinstance(error, CartwheelError) else "error" if isinstance(error, Exception) else "aborted"


class Reporter:
    def __init__(self, hook: Hook) -> None:
        if not callable(hook) or inspect.iscoroutinefunction(hook):
            raise TypeError("on_call: a function without `async` is wanted, not %.40r" % (hook,))
        self._hook = hook

    def wrap_calls(self, client: object, kind: type) -> None:
        """Makes the client report the calls that its class `kind` defines."""
        for op, method in vars(kind).items():
            if inspect.isfunction(method) and not op.startswith("_") and op not in _UNREPORTED:
                bound = getattr(client, op)
                setattr(client, op, functools.wraps(bound)(self._wrapper(op, method, bound)))

    @contextlib.contextmanager
    def call(self, op: str, key: object) -> Iterator[Tally]:
        """Reports the body of a `with` as one call."""
        with self._reported(Tally(op, key)) as tally, tally:
            yield tally

    @contextlib.contextmanager
    def _reported(self, tally: Tally) -> Iterator[Tally]:
        try:
            yield tally
        finally:
            if not _in_hook.get():
                token = _in_hook.set(True)
                try:
                    self._hook(CallReport(tally.op, tally.key, tally.status, tally.duration, tally.node, tally.count))
                except Exception:
                    logging.getLogger("cartwheel").exception("the function `on_call` has failed; the call itself is not affected")
                finally:
                    _in_hook.reset(token)

    def _wrapper(self, op: str, method: object, bound: Callable[..., Any]) -> Callable[..., Any]:
        def call(arguments: Any, options: Any) -> ContextManager[Tally]:
            return self.call(op, None if op in _KEYLESS else arguments[0] if arguments else options.get("key"))

        def blocking(*arguments: Any, **options: Any) -> Any:
            with call(arguments, options) as tally:
                return tally.take(bound(*arguments, **options))

        async def awaiting(*arguments: Any, **options: Any) -> Any:
            with call(arguments, options) as tally:
                return tally.take(await bound(*arguments, **options))

        def listing(*arguments: Any, **options: Any) -> Iterator[bytes]:
            keys = bound(*arguments, **options)
            with self._reported(Tally(op, None)) as tally:
                while True:
                    with tally:
                        key = next(keys, None)
                    if key is None:
                        return
                    yield key

        async def async_listing(*arguments: Any, **options: Any) -> AsyncIterator[bytes]:
            keys = bound(*arguments, **options)
            with self._reported(Tally(op, None)) as tally:
                while True:
                    with tally:
                        try:
                            key = await keys.__anext__()
                        except StopAsyncIteration:
                            return
                    yield key

        if inspect.isasyncgenfunction(method):
            return async_listing
        return listing if inspect.isgeneratorfunction(method) else awaiting if inspect.iscoroutinefunction(method) else blocking
