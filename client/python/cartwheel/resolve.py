"""resolve.py - the option `resolve`: the application's function makes one value of several siblings.

It is applied to a finished reply, so it runs in its caller's thread or task, and stores nothing.
"""
from __future__ import annotations

from typing import Optional, Union

from .arguments import Bytes, Get, Resolve, to_bytes
from .calls import Field, Reply


def _settle(found: Union[Reply, Field], resolve: Resolve, key: Bytes, field: Optional[Bytes]) -> None:
    values = list(found.values if isinstance(found, Reply) else found)
    if len(values) < 2:
        return
    if callable(resolve):
        chosen = resolve(to_bytes(key), None if field is None else to_bytes(field), values)
        vars(found)["_resolved"] = to_bytes(chosen, "resolve: its result")
    elif found.times:  # Only an update has several values despite `newest`.
        vars(found)["_resolved"] = max(zip((one.written for one in found.times), values))[1]


def resolved(get: Get, reply: Reply) -> Reply:
    """Gives the reply, and each of its fields, a `value` by the resolver of the get."""
    if get.resolve:
        _settle(reply, get.resolve, get.key, get.field)
        for name, values in reply.fields.items():
            _settle(values, get.resolve, get.key, name)
    return reply
