#!/usr/bin/python3
"""user_name.py - a user name that only one account gets.

The value is the account's id. So after `unknown` or a crash, the same call tells whether the
account has got the name. $CARTWHEEL_NODE names other nodes than the default one.
"""
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(__file__), ".."))  # not needed once it is installed
from cartwheel import Client  # noqa: E402


def register(client: Client, name: str, account: str) -> bool:
    """Returns whether the account has the name."""
    key = "user/" + name
    holder = client.create(key, account) or client.get(key, decided=True)
    return holder.value == account.encode()


if __name__ == "__main__":
    with Client(timeout=10) as shop:
        wanted = "anna" + os.urandom(16).hex()
        for who in ("17", "18", "17"):
            print(f"account {who}:", "has the name" if register(shop, wanted, who) else "too late")
