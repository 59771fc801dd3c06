"""names.py - looks up a host name in the background, like messages/resolver.h.

libzmq would do that in its only I/O thread, so a silent name server would stop all connections.
"""
from __future__ import annotations

import math
import re
import socket
import threading
import time
from typing import List, Optional

AGE = 30.0   # seconds between two lookups of a name
DOUBT = 1.0  # the same while no address answers
QUICK = 0.005  # the wait for the first lookup, which is usually enough

_NAMED = re.compile(r"(tcp://(?:[^;]*;)?)([\w.-]*[A-Za-z][\w.-]*):(\d+)\Z")


class Name:
    """A name keeps its addresses until a lookup finds others."""

    def __init__(self, prefix: str, host: str, port: str) -> None:
        self._prefix, self._host, self._port = prefix, host, port
        self.endpoints: List[str] = []  # with numeric addresses, IPv4 first
        self._ended = -math.inf

    def refresh(self, doubted: bool) -> None:
        """Begins a lookup if one is due."""
        if time.monotonic() < self._ended + (DOUBT if doubted else AGE):
            return
        first, self._ended = self._ended == -math.inf, math.inf
        try:
            thread = threading.Thread(target=self._look_up, daemon=True)
            thread.start()
            if first:
                thread.join(QUICK)
        except RuntimeError:  # the interpreter is ending, or may start no thread
            self._look_up()

    def forget_lookup(self) -> None:
        """Allows a new lookup, because the thread of a running one does not survive a `fork`."""
        self._ended = min(self._ended, time.monotonic() - DOUBT)

    def _look_up(self) -> None:
        try:
            found = socket.getaddrinfo(self._host, None, type=socket.SOCK_STREAM)
            hosts = sorted(dict.fromkeys(str(one[4][0]) for one in found), key=lambda host: ":" in host)
            self.endpoints = [("%s[%s]:%s" if ":" in host else "%s%s:%s") % (self._prefix, host, self._port)
                              for host in hosts]
        except (OSError, UnicodeError):
            pass
        finally:
            self._ended = time.monotonic()


def name_of(endpoint: str) -> Optional[Name]:
    """Returns the endpoint's host name, or None if the endpoint needs no lookup."""
    found = _NAMED.match(endpoint)
    return Name(found[1], found[2], found[3]) if found else None
