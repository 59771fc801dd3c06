"""fields.py - the fields of a key as a mapping or a set.

A node writes one field a request, so several fields are several puts, one after the other. All
arguments are checked before the first one, and the time-out is for each request.
"""
from __future__ import annotations

from dataclasses import replace
from typing import Dict, Iterable, List, Mapping, Set, Tuple, Union

from .arguments import Bytes, Get, Put, to_bytes
from .calls import CartwheelError, Steps, about_key
from .link import Map
from .nodes import Nodes

NAME_BYTES = 255

FieldMapping = Union[Mapping[str, Bytes], Mapping[bytes, Bytes], Mapping[Bytes, Bytes]]


def _puts(put: Put, pairs: Iterable[Tuple[Bytes, Bytes]]) -> List[Map]:
    values = {to_bytes(name, "field"): value for name, value in pairs}
    for name in values:
        if not 1 <= len(name) <= NAME_BYTES:
            raise CartwheelError("too_large" if name else "bad_request",
                                 "field: it has 1 to %d bytes, not %d" % (NAME_BYTES, len(name)))
    return [replace(put, field=name, value=value).request() for name, value in values.items()]


def read_mapping(nodes: Nodes, get: Get, timeout: float) -> Steps[Dict[bytes, bytes]]:
    seen = yield from about_key(nodes, replace(get, fields=True).request(), timeout)
    for name, values in seen.fields.items():
        if len(values) > 1:
            raise CartwheelError("conflict", "the field %r has %d values: `update` with `field` "
                                 "merges them, and `get` shows them all" % (name, len(values)))
    return {name: values[0] for name, values in seen.fields.items() if values}


def write_mapping(nodes: Nodes, get: Get, put: Put, fields: FieldMapping,
                  timeout: float) -> Steps[None]:
    if not isinstance(fields, Mapping):
        raise TypeError("fields: a mapping is wanted, not %s" % type(fields).__name__)
    puts = _puts(put, fields.items())
    seen = yield from about_key(nodes, replace(get, fields=True).request(), timeout)
    for request in puts:
        yield from about_key(nodes, {**request, "context": seen.context}, timeout)


def read_set(nodes: Nodes, get: Get, timeout: float) -> Steps[Set[bytes]]:
    seen = yield from about_key(nodes, replace(get, fields=True).request(), timeout)
    return set(seen.fields)


def write_set(nodes: Nodes, put: Put, members: Iterable[Bytes], timeout: float) -> Steps[None]:
    if isinstance(members, (str, bytes, Mapping)) or not isinstance(members, Iterable):
        raise TypeError("members: a set or a list is wanted, not %s" % type(members).__name__)
    for request in _puts(put, ((name, b"") for name in members)):
        yield from about_key(nodes, request, timeout)
