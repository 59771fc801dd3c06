#!/usr/bin/python3
"""lock.py - a lock that expires, with its fencing token.

A holder may stall until its lock has expired, and not notice. So the resource refuses a token below
the highest that it has seen. After `unknown`, do not use the lock: it expires. $CARTWHEEL_NODE
names other nodes than the default one.
"""
import os
import sys
from typing import Optional

sys.path.insert(0, os.path.join(os.path.dirname(__file__), ".."))  # not needed once it is installed
from cartwheel import CartwheelError, Client, Reply  # noqa: E402

LEASE_SECONDS = 60


def acquire(client: Client, name: str, holder: str) -> Optional[Reply]:
    """Returns None if the lock is taken. The reply's `revision` is the fencing token."""
    return client.create("lock/" + name, holder, ttl=LEASE_SECONDS)


def release(client: Client, name: str, lock: Reply) -> None:
    try:
        client.delete("lock/" + name, if_unchanged=lock.tag)
    except CartwheelError as error:
        if error.status != "changed":  # the lock has expired, and may have another holder
            raise


class Printer:
    """The resource that the lock guards."""
    highest = 0

    def use(self, holder: str, lock: Optional[Reply]) -> None:
        if lock is None:
            print(holder, "has to wait")
            return
        self.highest = max(self.highest, lock.revision)
        print(holder, "prints" if lock.revision == self.highest else "is fenced off")


if __name__ == "__main__":
    with Client(timeout=10) as office:
        printer, room = Printer(), os.urandom(16).hex()
        annas = acquire(office, room, "anna")
        printer.use("anna", annas)
        printer.use("ben", acquire(office, room, "ben"))
        if annas:
            release(office, room, annas)
        printer.use("ben", acquire(office, room, "ben"))
        printer.use("anna", annas)
