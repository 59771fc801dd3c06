#!/usr/bin/python3
"""cart_fields.py - a shopping cart with a field for each article, and no merge function.

Two devices change it at the same time. Writes to different fields never conflict, and a put wins
over a concurrent delete of its field. $CARTWHEEL_NODE names other nodes than the default one.
"""
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(__file__), ".."))  # not needed once it is installed
from cartwheel import Client  # noqa: E402

KEY = "cart/" + os.urandom(8).hex()


def show(client: Client) -> None:
    articles = client.get_fields(KEY).items()
    print("cart:", *(f"{name.decode()}={amount.decode()}" for name, amount in articles))


with Client(timeout=10) as phone, Client(timeout=10) as laptop:
    phone.set_fields(KEY, {"milk": "1", "bread": "1"})
    show(phone)

    # Both read, and then each writes without having seen the other's change.
    on_phone, on_laptop = phone.get(KEY, fields=True), laptop.get(KEY, fields=True)
    phone.put(KEY, "6", on_phone.context, field="eggs")
    phone.put(KEY, "3", on_phone.context, field="milk")
    laptop.delete(KEY, on_laptop.context, field="milk")
    laptop.delete(KEY, on_laptop.context, field="bread")
    print("the phone wants 6 eggs and 3 milk, while the laptop removes milk and bread")
    show(laptop)
    laptop.remove(KEY)
