#!/usr/bin/python3
"""session.py - a login session that ends by itself, and whose logout holds.

Each use renews it with `expire`, which writes no value. Writing the value again would undo a logout
at the same moment. The application never sweeps old sessions. $CARTWHEEL_NODE names other nodes
than the default one.
"""
import os
import sys
from typing import Optional

sys.path.insert(0, os.path.join(os.path.dirname(__file__), ".."))  # not needed once it is installed
from cartwheel import Client  # noqa: E402

IDLE_SECONDS = 1800


def log_in(client: Client, user: str) -> str:
    """Returns the token for the cookie. Each login has a new one."""
    token = os.urandom(16).hex()
    client.put("session/" + token, user, ttl=IDLE_SECONDS)
    return token


def visit(client: Client, token: str) -> Optional[str]:
    """Renews the session, and returns its user."""
    user = client.get("session/" + token).value
    return user.decode() if user and client.expire("session/" + token, IDLE_SECONDS) else None


def log_out(client: Client, token: str) -> None:
    client.remove("session/" + token)


def greet(user: Optional[str]) -> None:
    print(f"hello, {user}" if user else "please log in")


if __name__ == "__main__":
    with Client(timeout=10) as shop:
        cookie = log_in(shop, "anna")
        greet(visit(shop, cookie))
        greet(visit(shop, cookie))
        log_out(shop, cookie)
        greet(visit(shop, cookie))
