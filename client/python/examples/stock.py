#!/usr/bin/python3
"""stock.py - a stock that never goes below zero.

After `unknown`, the items were taken once or never. To sell them again may take them twice, but
never takes more than there are. $CARTWHEEL_NODE names other nodes than the default one.
"""
import os
import sys
from typing import Optional

sys.path.insert(0, os.path.join(os.path.dirname(__file__), ".."))  # not needed once it is installed
from cartwheel import Client  # noqa: E402


def sell(client: Client, article: str, wanted: int) -> bool:
    """Takes the items from the stock, if it has enough."""
    def take(values: list[bytes]) -> Optional[str]:
        left = min(map(int, values), default=0)
        return str(left - wanted) if left >= wanted else None
    return client.update("stock/" + article, take, atomic=True).acks > 0


if __name__ == "__main__":
    with Client(timeout=10) as shop:
        book = os.urandom(16).hex()
        shop.create("stock/" + book, "3")
        for copies in (2, 2, 1):
            print(f"{copies} wanted:", "sold" if sell(shop, book, copies) else "too few left")
