"""testing.py - keeps an application's tests away from real clusters (docs/develop/testing.md)."""
from __future__ import annotations

import gc
import os
from typing import Sequence

from . import cluster
from .base import Base


def confine(*endpoints: str, also: Sequence[str] = ()) -> None:
    """Confines the clients of this process to the nodes at `endpoints`. Call it before the application is imported.

    `Client()` then finds these nodes, also in child processes. All other variables that begin with
    CARTWHEEL are dropped, and the cluster file is ignored. Making a client of any other address
    raises RuntimeError, unless that address is in `also`. So does this call, if such a client is open."""
    nodes = cluster.complete(endpoints)
    for name in [name for name in os.environ if name.startswith("CARTWHEEL")]:
        del os.environ[name]
    # An empty variable keeps a file such as .env from setting it.
    os.environ.update(CARTWHEEL_NODE=" ".join(nodes), CARTWHEEL_TOKEN="", CARTWHEEL_CLUSTER=os.devnull)
    Base._allowed = frozenset(cluster.complete([*nodes, *cluster.flatten([also])]))
    for one in gc.get_objects():
        if issubclass(type(one), Base) and hasattr(one, "_nodes") and not one._is_closed():  # isinstance would wake lazy objects
            for link in one._nodes.given:
                if link.endpoint not in Base._allowed:
                    raise RuntimeError("a client of %s was made before confine() was called, and may reach a real cluster; "
                                       "call confine() before anything imports the application" % link.endpoint)
