#!/usr/bin/python3
"""best_seller.py - counts the sales of books, with a field for each title.

Adds never conflict, and the client resends each so that it counts once. After the status `unknown`
a sale was counted once or not at all: do not add it again. $CARTWHEEL_NODE names other nodes than
the default one.
"""
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(__file__), ".."))  # not needed once it is installed
from cartwheel import Client  # noqa: E402

KEY = "sold/" + os.urandom(8).hex()

with Client(timeout=10) as shop, Client(timeout=10) as kiosk:
    shop.add(KEY, 2, field="Emma")
    kiosk.add(KEY, 3, field="Dracula")
    kiosk.add(KEY, 4, field="Emma")
    shop.add(KEY, -1, field="Dracula")  # a return

    counts = shop.get(KEY, fields=True).counts
    for title in sorted(counts, key=lambda title: -counts[title]):
        print(counts[title], title.decode())
    shop.remove(KEY)
