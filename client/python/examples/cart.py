#!/usr/bin/python3
"""cart.py - a shopping cart that needs no strong consistency: cart.py [ENDPOINT ...]

The cart is a set of events, one a line. `+ITEM TAG` adds an item, and `-ITEM TAG` removes the
item with that tag. The union of two carts has the changes of both, in any order and however
often it is repeated. So no device waits for another: the store keeps concurrent writes as
siblings, and each reader's resolver merges them.
"""
import os
import sys
from collections.abc import Iterable
from typing import Optional

# The next line is not needed once the package is installed.
sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
from cartwheel import Client, Reply  # noqa: E402

KEY = "cart/" + os.urandom(4).hex()


def unite(siblings: Iterable[bytes], change: Iterable[str] = ()) -> str:
    """The merge: the sorted union of the lines of all siblings and of the change."""
    lines = set(change).union(*(cart.decode().splitlines() for cart in siblings))
    return "".join(line + "\n" for line in sorted(lines))


def put_in(*items: str) -> list[str]:
    # The random tag keeps two cartons of milk apart.
    return ["+%s %s" % (item, os.urandom(4).hex()) for item in items]


def resolve(key: bytes, field: Optional[bytes], siblings: list[bytes]) -> str:
    return unite(siblings)


def left(cart: Reply) -> list[str]:
    """The lines that add an item that no other line removes."""
    lines = (cart.text or "").splitlines()
    return [line for line in lines if line[0] == "+" and "-" + line[1:] not in lines]


def take_out(cart: Reply, item: str) -> list[str]:
    return ["-" + line[1:] for line in left(cart) if line.startswith("+%s " % item)]


def items(cart: Reply) -> str:
    return ", ".join(line[1:].split()[0] for line in left(cart))


endpoints = sys.argv[1:] or [os.environ.get("CARTWHEEL_NODE", "tcp://127.0.0.1:7101")]
with Client(*endpoints, resolve=resolve) as phone, Client(*reversed(endpoints), resolve=resolve) as laptop:
    cart = phone.update(KEY, lambda siblings: unite(siblings, put_in("milk", "bread")))
    print("the phone fills a cart:", items(cart))

    # Both read, then both write with the context of their read. Neither write waits or fails.
    on_phone, on_laptop = phone.get(KEY), laptop.get(KEY)
    phone.put(KEY, unite(on_phone.values, put_in("eggs")), on_phone.context)
    laptop.put(KEY, unite(on_laptop.values, put_in("apples") + take_out(on_laptop, "milk")), on_laptop.context)
    print("at the same time the phone adds eggs, and the laptop adds apples and takes out the milk")

    cart = phone.get(KEY)
    print("the store keeps", len(cart.values), "carts")
    print("whoever looks next unites them:", items(cart))
