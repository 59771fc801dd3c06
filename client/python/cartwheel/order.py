"""order.py - one client's calls on a key take effect in the order in which they were made.

Calls overlap only where their order cannot matter. The table "order" of tests/client/cases.json has
the rule for all libraries. Threads ask `conflict`, and the calls of asyncio wait in an `Order`.

It works like multiple granularity locking. A call claims its key, and perhaps some fields, each in a
mode. Two calls share a claim only if they have the same mode, and that is not ALONE.
"""
from __future__ import annotations

from typing import Dict, Generic, Hashable, Iterable, List, Optional, Tuple, TypeVar, Union

from .arguments import Bytes, Delete, Get, Put, to_bytes
from .link import Map
from .short import MEMBER

READ, FIELDS, ADD, ALONE = "read", "fields", "add", None  # modes; FIELDS is that of the key of a claimed field

Target = Union[bytes, Tuple[bytes, bytes]]  # a key, or a key and a field. The key's own counter is the empty field.
Claims = Dict[Target, object]  # the mode of each
C = TypeVar("C", bound=Hashable)


def reading(key: Bytes) -> Claims:
    return {to_bytes(key, "key"): READ}


def writing(key: Bytes, fields: Optional[Iterable[bytes]] = None, counters: Iterable[bytes] = ()) -> Claims:
    """For a write of the whole key, or else of these fields, with increments of these counters."""
    name = to_bytes(key, "key")
    if fields is None:
        return {name: ALONE}
    claims: Claims = {name: FIELDS}
    for mode, some in (ADD, counters), (ALONE, fields):
        for field in some:
            claims[name, field.removeprefix(MEMBER)] = mode
    return claims


def of_call(call: Union[Get, Put, Delete], conditional: bool = False) -> Claims:
    if isinstance(call, Get):
        return reading(call.key)
    if conditional or call.field is None or call.if_unchanged is not None:
        return writing(call.key)
    return writing(call.key, [to_bytes(call.field, "field")])


def of_request(request: Map) -> Claims:
    key, op = request["key"], request["op"]
    if op == "get":
        return {key: READ}
    changes = request.get("changes", [request])
    fields = [one.get("field") for one in changes if one["op"] != "add"]
    sets_expiry = op != "put" and (request.get("ttl") is not None or request.get("persist"))
    if None in fields or request.get("if_unchanged"):
        return {key: ALONE}
    if sets_expiry:
        return {key: (ADD, request["ttl"]) if op == "add" and request.get("ttl") else ALONE}
    return writing(key, fields, [one.get("field") or b"" for one in changes if one["op"] == "add"])


def of_batch(calls: Iterable[Claims]) -> Claims:
    """The claims of all calls of a batch. In these modes, none of the calls waits for another."""
    claims: Claims = {}
    own = object()
    for one in calls:
        for target, mode in one.items():
            claims[target] = own if mode is ALONE or claims.get(target, mode) != mode else mode
    return claims


def _shares(mode: object, other: object) -> bool:
    return mode is not ALONE and mode == other


def conflict(one: Claims, other: Claims) -> bool:
    """Whether the later of two calls must wait for the end of the earlier one."""
    return not all(_shares(one[target], other[target]) for target in one.keys() & other.keys())


class _Group(Generic[C]):
    """Consecutive calls that share a target. Its groups are a linked list, of which the first may run."""
    __slots__ = "target", "mode", "calls", "before", "after"

    def __init__(self, target: Target, mode: object, before: Optional[_Group[C]]) -> None:
        self.target, self.mode, self.before = target, mode, before
        self.calls: Dict[C, None] = {}
        self.after: Optional[_Group[C]] = None
        if before:
            before.after = self


class Order(Generic[C]):
    """The calls that have not ended. The cost of a call does not depend on their number."""

    def __init__(self) -> None:
        self._last: Dict[Target, _Group[C]] = {}
        self._groups: Dict[C, List[_Group[C]]] = {}
        self._blocked: Dict[C, int] = {}  # at how many targets

    def enter(self, call: C, claims: Claims) -> bool:
        """Returns whether the call may begin at once."""
        groups = self._groups[call] = []
        for target, mode in claims.items():
            group = self._last.get(target)
            if group is None or not _shares(mode, group.mode):
                group = self._last[target] = _Group(target, mode, group)
            group.calls[call] = None
            groups.append(group)
            if group.before:
                self._blocked[call] = self._blocked.get(call, 0) + 1
        return call not in self._blocked

    def leave(self, call: C) -> List[C]:
        """Removes a call, whether or not it has begun. Returns those that may begin now."""
        freed: List[C] = []
        self._blocked.pop(call, None)
        for group in self._groups.pop(call, ()):
            del group.calls[call]
            if not group.calls:
                self._unlink(group, freed)
        return freed

    def _unlink(self, group: _Group[C], freed: List[C]) -> None:
        before, after = group.before, group.after
        if before:
            before.after = after
        if after:
            after.before = before
        elif before:
            self._last[group.target] = before
        else:
            del self._last[group.target]
        for call in after.calls if after and not before else ():
            self._blocked[call] -= 1
            if not self._blocked[call]:
                del self._blocked[call]
                freed.append(call)
