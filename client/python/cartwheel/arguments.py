"""arguments.py - validates a call's arguments before anything is queued.

An invalid argument raises a TypeError or a ValueError that names it."""
from __future__ import annotations

import operator
from dataclasses import dataclass
from typing import Any, Optional, Union

import msgpack  # type: ignore[import]

from .link import Map

LEAST, MOST = -(1 << 63), (1 << 64) - 1  # what MessagePack can carry

Bytes = Union[bytes, str]

_FLAG_WORDS = {**dict.fromkeys(("true", "yes", "on", "1"), True),
               **dict.fromkeys(("false", "no", "off", "0", ""), False)}


def to_bytes(value: Bytes, name: str = "value") -> bytes:
    """Raises TypeError unless the value is text or bytes: `bytes(5)` would be five zeros."""
    try:
        return value.encode() if isinstance(value, str) else bytes(memoryview(value))
    except TypeError:
        raise TypeError("%s: bytes or str are wanted, not %s" % (name, type(value).__name__)) from None
    except UnicodeEncodeError as error:
        raise ValueError("%s: %s" % (name, error)) from None


def _opaque(value: Optional[bytes], name: str) -> Optional[bytes]:
    """Accepts bytes but no text: for a context or a put_id."""
    if value is None:
        return None
    try:
        return bytes(memoryview(value))
    except TypeError:
        raise TypeError("%s: bytes are wanted, not %s" % (name, type(value).__name__)) from None


def _number(value: Optional[int], name: str) -> Optional[int]:
    if value is None:
        return None
    if isinstance(value, bool) and name != "amount":  # `ttl=True` would be one second
        raise TypeError("%s: a whole number is wanted, not bool" % name)
    try:
        number = operator.index(value)
    except TypeError:
        raise TypeError("%s: a whole number is wanted, not %s" % (name, type(value).__name__)) from None
    if not LEAST <= number <= MOST:
        raise ValueError("%s: %d is out of range" % (name, number))
    return number


def _name(field: Optional[Bytes]) -> Optional[bytes]:
    """Converts a field's name."""
    return None if field is None else to_bytes(field, "field")


def flag(value: object, name: str) -> Optional[bool]:
    """True or None. Text, as from os.environ, means what it says: `strict="no"` is not true."""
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


def seconds(timeout: Any) -> float:
    if isinstance(timeout, bool) or not hasattr(timeout, "__float__"):
        raise TypeError("timeout: seconds are wanted, not %s" % type(timeout).__name__)
    if not 0.001 <= timeout <= 3600:
        raise ValueError("a timeout is 0.001 to 3600 seconds, not %r" % (timeout,))
    return float(timeout)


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

    def request(self) -> Map:
        return {"op": "get", "key": to_bytes(self.key, "key"), "floor": _opaque(self.floor, "floor") or None,
                "r": _number(self.r, "r"), "strict": flag(self.strict, "strict"), "explain": flag(self.explain, "explain"),
                "field": _name(self.field), "fields": _only_bool(self.fields, "fields")}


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
    ttl: Optional[int] = None
    field: Optional[Bytes] = None

    def request(self) -> Map:
        return {"op": "put", "ttl": _number(self.ttl, "ttl"), "key": to_bytes(self.key, "key"), "value": to_bytes(self.value, "value"),
                "context": _opaque(self.context, "context") or None, "put_id": _opaque(self.put_id, "put_id"),
                "w": _number(self.w, "w"), "strict": flag(self.strict, "strict"), "explain": flag(self.explain, "explain"),
                "field": _name(self.field)}


@dataclass(frozen=True)
class Delete:
    """A delete for Client.many; the fields are those of Client.delete."""
    key: Bytes
    context: bytes
    w: Optional[int] = None
    strict: bool = False
    explain: bool = False
    put_id: Optional[bytes] = None
    field: Optional[Bytes] = None

    def request(self) -> Map:
        return {"op": "delete", "key": to_bytes(self.key, "key"), "context": _opaque(self.context, "context"),
                "put_id": _opaque(self.put_id, "put_id"), "w": _number(self.w, "w"), "strict": flag(self.strict, "strict"), "explain": flag(self.explain, "explain"),
                "field": _name(self.field)}


def add_request(key: Bytes, amount: int, field: Optional[Bytes], w: Optional[int], strict: bool) -> Map:
    if amount is None:
        raise TypeError("amount: a whole number is wanted, not None")
    return {"op": "add", "key": to_bytes(key, "key"), "field": _name(field), "amount": _number(amount, "amount"), "w": _number(w, "w"), "strict": flag(strict, "strict")}


Request = Union[Get, Put, Delete]
