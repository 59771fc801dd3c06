"""ranks.py - `top` and `rank`: the node orders a key's fields by their scores, and sends only those asked for.

A score is read as in messages/score.h. The table "ranks" of tests/client/cases.json has examples.
"""
from __future__ import annotations

import math
import re
from typing import List, Optional, Tuple

from .calls import CartwheelError, Steps, ask, to_reply
from .link import Map
from .nodes import Nodes
from .short import NAME_BYTES, only, require_owner

SORTED_MEMBER = b"\xffz"  # The Redis gateway puts it before the name of a sorted set's member.
RANKS_MAX = 1000000  # in a request; no key has so many fields

_INTEGER = re.compile(rb"[+-]?[0-9]{1,19}")
_NUMBER = re.compile(rb"[+-]?(?:inf|infinity|0x(?P<hex>[0-9a-f]+(?:\.[0-9a-f]*)?|\.[0-9a-f]+)(?:p[+-]?[0-9]+)?|"
                     rb"(?P<decimal>[0-9]+(?:\.[0-9]*)?|\.[0-9]+)(?:e[+-]?[0-9]+)?)", re.IGNORECASE)


def _number(value: bytes) -> float:
    """Returns 0 for a value that is no number, or too large for a float."""
    if _INTEGER.fullmatch(value):
        return int(value)
    found = _NUMBER.fullmatch(value)
    try:
        number = 0 if found is None else float.fromhex(value.decode()) if found["hex"] else float(value)
    except OverflowError:
        return 0
    return 0 if found and found["decimal"] and math.isinf(number) else number


def _read(nodes: Nodes, get: Map, names: List[bytes], spans: List[Map], timeout: float, began: float) -> Steps[List[Tuple[int, Map]]]:
    """Returns the fields with these names or in these spans, each with its rank from the top, in that order."""
    found = yield from ask(nodes, {**only(get, names), "newest": True, "ranks": spans}, timeout, began)
    require_owner(to_reply(found))
    fields = found.get("fields", [])
    try:
        last = found["omitted"][0] + len(fields) - 1 if fields else 0
        return sorted(((last - one["rank"], one) for one in fields), key=lambda pair: pair[0])
    except (LookupError, TypeError):
        raise CartwheelError("internal", "the node's reply has no ranks; check that the node runs 0.14.0 or later") from None


def top(nodes: Nodes, get: Map, count: int, timeout: float, began: float) -> Steps[List[Tuple[bytes, float]]]:
    spans = [{"first": -min(count, RANKS_MAX), "last": -1}] if count else []
    fields = yield from _read(nodes, get, [], spans, timeout, began)
    return [(one["name"].removeprefix(SORTED_MEMBER), sum(map(_number, one["values"][:1])) + one.get("count", 0)) for _, one in fields]


def rank(nodes: Nodes, get: Map, name: bytes, timeout: float, began: float) -> Steps[Optional[int]]:
    names = [one for one in (name, SORTED_MEMBER + name) if 0 < len(one) <= NAME_BYTES]
    fields = yield from _read(nodes, get, names, [], timeout, began)
    return fields[0][0] if fields else None
