#!/usr/bin/python3
"""lock.py - a lock that expires, with its fencing token.

A holder may stall until its lock has expired, and not notice. So the resource refuses a token below
the highest that it has seen. $CARTWHEEL_NODE names other nodes than the default one.
"""
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(__file__), ".."))  # not needed once it is installed
from cartwheel import CartwheelError, Client  # noqa: E402


class Printer:
    """The resource that the lock guards."""
    highest = 0

    def use(self, holder: str, revision: int) -> None:
        self.highest = max(self.highest, revision)
        print(holder, "prints" if revision == self.highest else "is fenced off")


def print_if_free(client: Client, room: str, printer: Printer, holder: str) -> None:
    try:
        with client.lock(room, ttl=60, wait=0) as lock:
            printer.use(holder, lock.revision)
    except CartwheelError as error:
        if error.status != "locked":
            raise
        print(holder, "has to wait")


if __name__ == "__main__":
    with Client(timeout=10) as office:
        printer, room = Printer(), "lock/" + os.urandom(16).hex()
        with office.lock(room, ttl=60) as annas:
            printer.use("anna", annas.revision)
            print_if_free(office, room, printer, "ben")
        print_if_free(office, room, printer, "ben")
        printer.use("anna", annas.revision)  # a job of hers that was held up
