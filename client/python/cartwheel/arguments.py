"""arguments.py - validates a call's arguments before anything is queued.

An invalid argument raises a TypeError or a ValueError that names it, and says what to write."""
from __future__ import annotations

import json
import operator
from dataclasses import dataclass
from datetime import datetime, timedelta
from typing import Any, Callable, Iterable, List, Literal, Optional, Union

import msgpack  # type: ignore[import]

from .link import Map

LEAST, MOST = -(1 << 63), (1 << 64) - 1  # what MessagePack can carry
TAG_BYTES = 16

Bytes = Union[bytes, str]
Quorum = Literal["local", "each"]
Ttl = Union[int, timedelta]  # seconds
Seconds = Union[float, timedelta]
# Takes the key, the field or None, and the siblings. False: no resolver; None: that of the client.
Resolve = Union[Callable[[bytes, Optional[bytes], List[bytes]], Bytes], Literal["newest", False], None]

_FLAG_WORDS = {**dict.fromkeys(("true", "yes", "on", "1"), True),
               **dict.fromkeys(("false", "no", "off", "0", ""), False)}


def _as_text(value: object) -> str:
    """Says how to make text of a value."""
    if isinstance(value, (dict, list, tuple, bool)):
        return "call `set_json`, or write json.dumps(...)"
    if hasattr(value, "__await__"):
        return "await it, or write a function without `async`"
    return 'write "" for an empty one' if value is None else "write str(...)"


def to_bytes(value: Bytes, name: str = "value") -> bytes:
    """Raises TypeError unless the value is text or bytes: `bytes(5)` would be five zeros."""
    try:
        return value.encode() if isinstance(value, str) else bytes(memoryview(value))
    except TypeError:
        raise TypeError("%s: bytes or str are wanted, not %s; %s" % (name, type(value).__name__, _as_text(value))) from None
    except UnicodeEncodeError as error:
        raise ValueError("%s: %s" % (name, error)) from None


def to_json(value: object) -> bytes:
    """Refuses NaN and infinity, which other languages cannot read."""
    try:
        return json.dumps(value, ensure_ascii=False, allow_nan=False, separators=(",", ":")).encode()
    except (TypeError, ValueError) as error:
        raise (TypeError if isinstance(error, TypeError) else ValueError)("value: it has no JSON form: %s" % error) from None


def _opaque(value: Optional[bytes], name: str) -> Optional[bytes]:
    """Accepts bytes but no text: for a context or a put_id."""
    if value is None:
        return None
    try:
        return bytes(memoryview(value))
    except TypeError:
        source = "os.urandom(16)" if name == "put_id" else "reply.tag" if name == "if_unchanged" else "reply.context"
        raise TypeError("%s: bytes are wanted, not %s; write %s" % (name, type(value).__name__, source)) from None


def _number(value: Optional[int], name: str) -> Optional[int]:
    if value is None:
        return None
    if isinstance(value, bool) and name != "amount":  # `ttl=True` would be one second
        raise TypeError("%s: a whole number is wanted, not bool" % name)
    try:
        number = operator.index(value)
    except TypeError:
        raise TypeError("%s: a whole number is wanted, not %s; write int(...)" % (name, type(value).__name__)) from None
    if not LEAST <= number <= MOST:
        raise ValueError("%s: %d is out of range" % (name, number))
    return number


def _needed(value: int, name: str) -> Optional[int]:
    if value is None:
        raise TypeError("%s: a whole number is wanted, not None" % name)
    return _number(value, name)


def top_count(n: int) -> int:
    count = _needed(n, "n") or 0
    if count < 0:
        raise ValueError("n: 0 or more is wanted, not %d" % count)
    return count


def _not_a_duration(value: object, name: str, unit: str) -> TypeError:
    advice = "subtract datetime.now() from it" if isinstance(value, datetime) else "write 30, or timedelta(seconds=30)"
    return TypeError("%s: %s or a timedelta are wanted, not %s; %s" % (name, unit, type(value).__name__, advice))


def _ttl(value: Optional[Ttl], name: str = "ttl") -> Optional[int]:
    """A timedelta is rounded up to whole seconds."""
    if isinstance(value, timedelta):
        return -(-value // timedelta(seconds=1))
    if value is None:
        return None
    if isinstance(value, bool) or not hasattr(value, "__index__"):  # `ttl=True` would be one second
        raise _not_a_duration(value, name, "whole seconds")
    return _number(value, name)


def _needed_ttl(value: Ttl, name: str) -> int:
    whole = _ttl(value, name)
    if whole is None:
        raise _not_a_duration(value, name, "whole seconds")
    return whole


LOCK_TTL = timedelta(seconds=30)  # Only this object stands for a lock without a `ttl`.


def lock_ttl(ttl: Ttl, timeout: Optional[Seconds] = None) -> int:
    """In redis-py, a lock lasts for its `timeout`. So without a `ttl`, it lasts at least that long here."""
    if ttl is LOCK_TTL and timeout is not None:
        ttl = max(LOCK_TTL, timedelta(seconds=seconds(timeout)))
    whole = _needed_ttl(ttl, "ttl")
    if whole < 1:
        raise ValueError("ttl: a lock lasts 1 second or more, not %r" % (ttl,))
    return whole


def _duration(value: Any, name: str) -> float:
    if isinstance(value, timedelta):
        return value.total_seconds()
    if isinstance(value, bool) or not hasattr(value, "__float__"):
        raise _not_a_duration(value, name, "seconds")
    return float(value)


def lock_wait(wait: Seconds) -> float:
    span = _duration(wait, "wait")
    if not span >= 0:
        raise ValueError("wait: 0 seconds or more are wanted, not %r; write math.inf for no limit" % (wait,))
    return span


def resolver(resolve: Resolve) -> Resolve:
    if not (resolve is None or resolve is False or resolve == "newest" or callable(resolve)):
        kind = ValueError if isinstance(resolve, str) else TypeError
        raise kind('resolve: a function of the key, the field and the values is wanted, or "newest", not %.40r' % (resolve,))
    return resolve


def given(fields: Map) -> Map:
    """Drops the fields that are None."""
    return {name: value for name, value in fields.items() if value is not None}


def _name(field: Optional[Bytes]) -> Optional[bytes]:
    """Converts a field's name."""
    return None if field is None else to_bytes(field, "field")


def flag(value: object, name: str) -> Optional[bool]:
    """True or None. Text, as from os.environ, means what it says: `strict="no"` is not true."""
    if value is False:
        return None
    if isinstance(value, str):
        if value.lower() not in _FLAG_WORDS:
            raise TypeError("%s: True or False is wanted, not %.40r" % (name, value))
        value = _FLAG_WORDS[value.lower()]
    return bool(value) or None


def _only_bool(value: bool, name: str) -> Optional[bool]:
    """Raises TypeError unless the value is a bool: `fields="milk"` is a typo for `field`."""
    if not isinstance(value, bool):
        raise TypeError("%s: True or False is wanted, not %s" % (name, type(value).__name__))
    return value or None


def _quorum(quorum: Quorum) -> Optional[str]:
    """None for the default, which a request leaves out."""
    if quorum not in ("local", "each"):
        raise ValueError('quorum: "local" or "each" is wanted, not %.40r' % (quorum,))
    return None if quorum == "local" else quorum


def _condition(if_unchanged: Optional[bytes], again: bool) -> Map:
    """The empty tag of a plain reply is refused: it must not make a write unconditional."""
    tag, resent = _opaque(if_unchanged, "if_unchanged"), flag(again, "again")
    if (tag is not None or resent) and len(tag or b"") != TAG_BYTES:
        raise ValueError("if_unchanged: the tag of a linearizable get (`decided`) or a conditional write is wanted")
    return {"if_unchanged": tag, "again": resent}


def checked(fields: Map) -> Map:
    """Checks that MessagePack can encode each field of another op."""
    if "id" in fields:
        raise TypeError("id: the client sets this field itself")
    if not isinstance(fields["op"], str):
        raise TypeError("op: a str is wanted, not %s" % type(fields["op"]).__name__)
    for name, value in fields.items():
        try:
            msgpack.packb(value)
        except (TypeError, ValueError, OverflowError) as error:
            raise TypeError("%s: %s" % (name, error)) from None
    return fields


def seconds(timeout: Seconds, name: str = "timeout") -> float:
    span = _duration(timeout, name)
    if not 0.001 <= span <= 3600:
        raise ValueError("a timeout is 0.001 to 3600 seconds, not %r" % (timeout,))
    return span


@dataclass(frozen=True)
class Get:
    """A get for Client.many; the fields are those of Client.get."""
    key: Bytes
    floor: Optional[bytes] = None
    r: Optional[int] = None
    strict: bool = False
    explain: bool = False
    field: Optional[Bytes] = None
    fields: bool = False
    times: bool = False
    newest: bool = False
    quorum: Quorum = "local"
    decided: bool = False
    sum: bool = False
    resolve: Resolve = None

    def request(self) -> Map:
        flag(self.sum, "sum")  # The client applies it to the reply, and `resolve` too.
        newest = flag(self.newest, "newest")
        if self.resolve is not None and callable(resolver(self.resolve)) and newest:
            raise ValueError("resolve: a function cannot be combined with `newest`; drop one of the two")
        return {"op": "get", "key": to_bytes(self.key, "key"), "floor": _opaque(self.floor, "floor") or None,
                "r": _number(self.r, "r"), "strict": flag(self.strict, "strict"), "explain": flag(self.explain, "explain"),
                "field": _name(self.field), "fields": _only_bool(self.fields, "fields"),
                "times": flag(self.times, "times"), "newest": newest or self.resolve == "newest" or None,
                "quorum": _quorum(self.quorum), "decided": flag(self.decided, "decided")}


@dataclass(frozen=True)
class Put:
    """A put for Client.many; the fields are those of Client.put."""
    key: Bytes
    value: Bytes
    context: Optional[bytes] = None
    put_id: Optional[bytes] = None
    w: Optional[int] = None
    strict: bool = False
    explain: bool = False
    ttl: Optional[Ttl] = None
    field: Optional[Bytes] = None
    keep_ttl: bool = False
    quorum: Quorum = "local"
    if_unchanged: Optional[bytes] = None
    again: bool = False

    def request(self) -> Map:
        return {"op": "put", "ttl": _ttl(self.ttl), "key": to_bytes(self.key, "key"), "value": to_bytes(self.value, "value"),
                "context": _opaque(self.context, "context") or None, "put_id": _opaque(self.put_id, "put_id"),
                "w": _number(self.w, "w"), "strict": flag(self.strict, "strict"), "explain": flag(self.explain, "explain"),
                "field": _name(self.field), "keep_ttl": flag(self.keep_ttl, "keep_ttl"),
                "quorum": _quorum(self.quorum), **_condition(self.if_unchanged, self.again)}


@dataclass(frozen=True)
class Delete:
    """A delete for Client.many; the fields are those of Client.delete."""
    key: Bytes
    context: Optional[bytes] = None
    w: Optional[int] = None
    strict: bool = False
    explain: bool = False
    put_id: Optional[bytes] = None
    field: Optional[Bytes] = None
    quorum: Quorum = "local"
    if_unchanged: Optional[bytes] = None
    again: bool = False

    def request(self) -> Map:
        if self.context is None and self.if_unchanged is None:
            raise TypeError("context: a delete needs one, or `if_unchanged`; `remove` needs neither")
        return {"op": "delete", "key": to_bytes(self.key, "key"), "context": _opaque(self.context, "context"),
                "put_id": _opaque(self.put_id, "put_id"), "w": _number(self.w, "w"), "strict": flag(self.strict, "strict"), "explain": flag(self.explain, "explain"),
                "field": _name(self.field),
                "quorum": _quorum(self.quorum), **_condition(self.if_unchanged, self.again)}


def _writing(op: str, key: Bytes, w: Optional[int], strict: bool, quorum: Quorum) -> Map:
    return {"op": op, "key": to_bytes(key, "key"), "w": _number(w, "w"),
            "strict": flag(strict, "strict"), "quorum": _quorum(quorum)}


@dataclass(frozen=True)
class Add:
    """An add for Client.many; the fields are those of Client.add. Its reply has only `count` and
    `acks`."""
    key: Bytes
    amount: int = 1
    field: Optional[Bytes] = None
    w: Optional[int] = None
    strict: bool = False
    ttl: Optional[Ttl] = None
    quorum: Quorum = "local"

    def request(self) -> Map:
        return {**_writing("add", self.key, self.w, self.strict, self.quorum),
                "field": _name(self.field),
                "amount": _needed(self.amount, "amount"), "ttl": _ttl(self.ttl)}


Request = Union[Get, Put, Delete, Add]


@dataclass(frozen=True)
class Change:
    """A change for Client.write. Each method takes the arguments of the call of its name."""
    request: Map

    @staticmethod
    def put(value: Bytes, *, field: Optional[Bytes] = None, ttl: Optional[Ttl] = None) -> Change:
        return Change(given({"op": "put", "field": _name(field), "value": to_bytes(value),
                             "ttl": _ttl(ttl)}))

    @staticmethod
    def delete(*, field: Optional[Bytes] = None) -> Change:
        return Change(given({"op": "delete", "field": _name(field)}))

    @staticmethod
    def add(amount: int = 1, *, field: Optional[Bytes] = None) -> Change:
        return Change(given({"op": "add", "field": _name(field),
                             "amount": _needed(amount, "amount")}))


def write_request(key: Bytes, changes: Iterable[Change], context: Optional[bytes],
                  ttl: Optional[Ttl], persist: bool, keep_ttl: bool, put_id: Optional[bytes],
                  w: Optional[int], strict: bool, quorum: Quorum, if_unchanged: Optional[bytes],
                  again: bool) -> Map:
    if not isinstance(changes, Iterable):
        raise TypeError("changes: a list is wanted, not %s" % type(changes).__name__)
    changes = list(changes)
    for one in changes:
        if not isinstance(one, Change):
            raise TypeError("changes: each is a Change, not %s" % type(one).__name__)
        if put_id is not None and if_unchanged is None and one.request["op"] == "add":
            raise ValueError("put_id: a write with an add cannot be repeated")
    return {**_writing("write", key, w, strict, quorum), **_condition(if_unchanged, again),
            "changes": [one.request for one in changes],
            "context": _opaque(context, "context"), "put_id": _opaque(put_id, "put_id"),
            "ttl": _ttl(ttl), "persist": flag(persist, "persist"),
            "keep_ttl": flag(keep_ttl, "keep_ttl")}


def expire_request(key: Bytes, ttl: Ttl, w: Optional[int], strict: bool, quorum: Quorum) -> Map:
    return {**_writing("expire", key, w, strict, quorum), "ttl": _needed_ttl(ttl, "seconds")}


def persist_request(key: Bytes, w: Optional[int], strict: bool, quorum: Quorum) -> Map:
    return _writing("persist", key, w, strict, quorum)
