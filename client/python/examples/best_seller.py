#!/usr/bin/python3
"""best_seller.py - counts sold books, with a key for each hour and a field for each title.

Each add also sets the end of its key, so old hours go by themselves. Adds never conflict, and the
client resends each so that it counts once. After the status `unknown` a sale was counted once or
not at all: do not add it again. $CARTWHEEL_NODE names other nodes than the default one.
"""
import os
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(__file__), ".."))  # not needed once it is installed
from cartwheel import Client  # noqa: E402

KEPT_SECONDS = 24 * 3600  # after the last sale of an hour


def this_hour(store: str) -> str:
    return f"sold/{store}/" + time.strftime("%Y-%m-%dT%H", time.gmtime())


def sell(client: Client, hour: str, title: str, copies: int) -> None:
    client.add(hour, copies, field=title, ttl=KEPT_SECONDS)


if __name__ == "__main__":
    key = this_hour(os.urandom(8).hex())
    with Client(timeout=10) as shop, Client(timeout=10) as kiosk:
        sell(shop, key, "Emma", 2)
        sell(kiosk, key, "Dracula", 3)
        sell(kiosk, key, "Emma", 4)
        sell(shop, key, "Dracula", -1)  # a return

        for book, copies in shop.top(key, 10):
            print(copies, book.decode())
        shop.remove(key)  # a reset: a sale at the same moment would stay
