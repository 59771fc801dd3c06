"""atomic.py - `create` and the atomic `update`: a decided get, then a put on its tag.

`changed` says that the put has stored nothing and never will, so the get and the put are repeated.
After `unknown` they are not, since that could apply the change twice.
"""
from __future__ import annotations

import random
import time
from dataclasses import replace
from typing import Callable, Optional

from .arguments import Bytes, to_bytes
from .calls import CartwheelError, Reply, Steps, about_key, rest
from .link import RETRY, Map
from .nodes import Nodes
from .short import countdown, only

PAUSE = 0.008  # seconds: the bound of the first pause, which is random; it doubles
PAUSE_MAX = 0.256


def change(nodes: Nodes, get: Map, put: Map, choose: Callable[[Reply], Optional[Bytes]],
           timeout: float, began: float) -> Steps[Reply]:
    """Puts the value that `choose` makes of a read. If that is None, returns the read."""
    left, pause = countdown(nodes, timeout, began), PAUSE
    deadline = time.monotonic() + left()
    while True:
        began = time.monotonic()
        seen = yield from about_key(nodes, {**get, "decided": True, "keep_ttl": None}, left())
        chosen = choose(seen)
        if chosen is None:
            return replace(seen, acks=0)
        request = {**put, "value": to_bytes(chosen), "if_unchanged": seen.tag}
        try:
            done = yield from about_key(nodes, request, left())
            return replace(done, values=[request["value"]])
        except CartwheelError as error:
            if error.status != "changed":
                raise
        until = time.monotonic() + pause * random.random()
        if until + max(RETRY, 2 * (time.monotonic() - began)) >= deadline:
            raise CartwheelError("timeout", "other writes of the key came first until the time "
                                 "limit; nothing was stored")
        yield rest(nodes, until)
        pause = min(2 * pause, PAUSE_MAX)


def create(nodes: Nodes, put: Map, timeout: float, began: float) -> Steps[Optional[Reply]]:
    get = {"op": "get", "key": put["key"], "field": put["field"]}
    done = yield from change(nodes, only(get, []) if put["field"] is None else get, put,
                             lambda seen: None if seen.found else put["value"], timeout, began)
    return done if done.acks else None
