"""names.py - looks up host names in the background, like messages/resolver.h.

libzmq would do that in its only I/O thread, so a silent name server would stop all connections.
The process has one table of names, and a failed lookup removes no address.
"""
from __future__ import annotations

import logging
import math
import os
import re
import socket
import threading
import time
from functools import lru_cache
from typing import List, Optional

AGE = 30.0       # seconds between two lookups of a name
DOUBT = 1.0      # the same while no address answers
QUICK = 0.005    # the wait for a lookup, which is usually enough
FRESH = 0.25     # A link's first connection takes an older address only after so long.
CONFIRMED = 2.0  # A lookup confirms its addresses for so long.
NAMES = 8192     # in the table

_NAMED = re.compile(r"(tcp://(?:[^;]*;)?)([\w.-]*[A-Za-z][\w.-]*):(\d+)\Z")


class Name:
    def __init__(self, prefix: str, host: str, port: str) -> None:
        self._prefix, self._host, self._port = prefix, host, port
        self.endpoints: List[str] = []  # the last good ones, with numeric addresses, IPv4 first
        self._began = self._ended = self._found = -math.inf  # of the last lookup, and of the last good one
        self._pid = 0  # of the process in which a lookup runs; its thread does not survive a `fork`

    def refresh(self, doubted: bool, wait: float = 0.0) -> None:
        """Begins a lookup if one is due."""
        if time.monotonic() < self._ended + (DOUBT if doubted else AGE) or self._pid == os.getpid():
            return
        self._pid, self._began = os.getpid(), time.monotonic()
        try:
            thread = threading.Thread(target=self._look_up, daemon=True)
            thread.start()
            thread.join(wait)
        except RuntimeError:  # the interpreter is ending, or may start no thread
            self._look_up()

    def is_awaited(self, seconds: float) -> bool:
        """Whether a lookup runs for less than this time, and the one before has not failed."""
        return self._pid == os.getpid() and self._found >= self._ended and time.monotonic() < self._began + seconds

    def confirms(self, address: str) -> bool:
        """Whether a recent lookup has this address. An older one may belong to another machine by now."""
        self.refresh(True)
        return time.monotonic() < self._found + CONFIRMED and address in self.endpoints

    def _look_up(self) -> None:
        try:
            found = socket.getaddrinfo(self._host, None, type=socket.SOCK_STREAM)
            hosts = sorted(dict.fromkeys(str(one[4][0]) for one in found), key=lambda host: ":" in host)
            self.endpoints = [("%s[%s]:%s" if ":" in host else "%s%s:%s") % (self._prefix, host, self._port)
                              for host in hosts]
            self._found = self._ended = time.monotonic()
        except (OSError, UnicodeError):
            if self.endpoints and self._found >= self._ended:
                logging.getLogger("cartwheel").warning(
                    "%s cannot be resolved, so its last known addresses are used; check the name server", self._host)
            self._ended = time.monotonic()
        finally:
            self._pid = 0


@lru_cache(maxsize=NAMES)
def name_of(endpoint: str) -> Optional[Name]:
    """Returns the endpoint's host name, or None if the endpoint needs no lookup."""
    found = _NAMED.match(endpoint)
    return Name(found[1], found[2], found[3]) if found else None
