#!/usr/bin/python3
"""cart_fields.py - a shopping cart with a field for each article, and no merge function.

Writes to different fields never conflict, and a put wins over a concurrent delete of its field. A
double click can leave two amounts in one field, so the reader asks for the newest. $CARTWHEEL_NODE
names other nodes than the default one.
"""
import os
import sys
from typing import Dict

sys.path.insert(0, os.path.join(os.path.dirname(__file__), ".."))  # not needed once it is installed
from cartwheel import Change, Client  # noqa: E402


def choose(client: Client, cart: str, amounts: Dict[str, str]) -> None:
    client.set_fields(cart, amounts)


def contents(client: Client, cart: str) -> str:
    articles = client.get_fields(cart, newest=True).items()
    return " ".join(f"{name.decode()}={amount.decode()}" for name, amount in articles)


if __name__ == "__main__":
    key = "cart/" + os.urandom(8).hex()
    with Client(timeout=10) as phone, Client(timeout=10) as laptop:
        choose(phone, key, {"milk": "1", "bread": "1"})
        print("cart:", contents(phone, key))

        # The laptop reads, and then writes without having seen the phone's change.
        seen = laptop.get(key, fields=True).context
        choose(phone, key, {"eggs": "6", "milk": "3"})
        laptop.write(key, [Change.delete(field="milk"), Change.delete(field="bread")], seen)
        print("the phone wants 6 eggs and 3 milk, while the laptop removes milk and bread")
        print("cart:", contents(laptop, key))
        laptop.remove(key)
