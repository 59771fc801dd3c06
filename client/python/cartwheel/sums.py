"""sums.py - the option `sum`: a value plus its counter, by the rule of messages/number.h."""
from __future__ import annotations

import re
from dataclasses import replace
from typing import List, Optional

from .arguments import Get, flag
from .calls import Field, Reply, Steps, about_key
from .nodes import Nodes

DIGITS = 17  # of a fraction
LEAST, MOST = -2 ** 63, 2 ** 63 - 1
_NUMBER = re.compile(rb"(?!-0\Z)(-?(?:0|[1-9][0-9]{0,18}))(?:\.([0-9]{1,17}))?\Z")


def add_count(value: bytes, count: int) -> bytes:
    """Returns the sum in digits, or the value itself if it is no number."""
    found = _NUMBER.match(value)
    if count == 0 or not found or not LEAST <= int(found[1]) <= MOST:
        return value
    if not LEAST <= int(found[1]) + count <= MOST:
        return b"%d" % (LEAST if count < 0 else MOST)
    total = int(found[1] + (found[2] or b"").ljust(DIGITS, b"0")) + count * 10 ** DIGITS
    whole, fraction = divmod(abs(total), 10 ** DIGITS)
    return b"%s%d%s" % (b"-" if total < 0 else b"", whole, (b".%017d" % fraction).rstrip(b"0").rstrip(b"."))


def _sums(values: List[bytes], count: Optional[int]) -> List[bytes]:
    return values if count is None else [add_count(value, count) for value in values or [b"0"]]


def summed(reply: Reply) -> Reply:
    fields = dict(reply.fields)
    for name, count in reply.counts.items():
        fields[name] = Field(_sums(reply.fields[name], count))
        fields[name].times = reply.fields[name].times
    return replace(reply, values=_sums(reply.values, reply.count), fields=fields)


def read(nodes: Nodes, get: Get, timeout: float, began: float) -> Steps[Reply]:
    """A get that applies the option. It checks the arguments before its first step."""
    steps = about_key(nodes, get.request(), timeout, began)
    return _then_sum(steps) if flag(get.sum, "sum") else steps


def _then_sum(steps: Steps[Reply]) -> Steps[Reply]:
    return summed((yield from steps))
