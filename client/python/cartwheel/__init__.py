"""cartwheel - a client of Cartwheel, an always-writeable key-value store.

    from cartwheel import Client

    with Client("tcp://127.0.0.1:7101") as client:
        client.set("greeting", "hello")
        print(client.get("greeting").text)
        client.update(
            "cart", lambda siblings: b"\\n".join({b"milk", *b"\\n".join(siblings).split(b"\\n")}))

`put` replaces only the versions that its `context` covers; other values remain as siblings.
docs/reference/protocol.md and docs/develop/consistency.md have the store's promises.
"""
from .arguments import Add, Change, Delete, Get, Put
from .async_client import AsyncClient
from .calls import CartwheelError, Field, Reply, Times
from .client import Client
from .lock import AsyncKeyLock, KeyLock
from .nodes import Traffic
from .reports import CallReport

__version__ = "0.15.0"
__all__ = ["Add", "AsyncClient", "AsyncKeyLock", "CallReport", "CartwheelError", "Change", "Client", "Delete",
           "Field", "Get", "KeyLock", "Put", "Reply", "Times", "Traffic"]
