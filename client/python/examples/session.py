#!/usr/bin/python3
"""session.py - a login session that ends by itself.

Each use writes it again with a new ttl, and the application never sweeps old sessions. Concurrent
uses write equal values, which show as one. $CARTWHEEL_NODE names other nodes than the default one.
"""
import os
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(__file__), ".."))  # not needed once it is installed
from cartwheel import Client  # noqa: E402

KEY = "session/" + os.urandom(16).hex()


def visit(client: Client, ttl: int) -> None:
    """Greets the user, and has the session last for `ttl` seconds from now."""
    session = client.get(KEY)
    if session.value is None:
        print("please log in")
        return
    client.put(KEY, session.value, session.context, ttl=ttl)
    print("hello,", session.value.decode())


with Client(timeout=10) as shop:
    shop.put(KEY, "anna", ttl=1800)  # the login
    visit(shop, 1800)
    visit(shop, 1)  # so that this example need not wait for half an hour
    while shop.exists(KEY):
        time.sleep(0.1)
    visit(shop, 1800)
