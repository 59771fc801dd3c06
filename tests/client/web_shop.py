"""web_shop.py - a web application for test_servers.py, in WSGI and in ASGI.

Both clients are made at import, and `Client` is used there. So forked workers inherit a connection
and the ticket of an add. A request counts a visit, and returns its path by way of the store.
"""
import asyncio
import os

from cartwheel import AsyncClient, Client

VISITS = os.environ["VISITS"]  # the key of the count
client = Client(timeout=30)
client.add(VISITS)
async_client = AsyncClient(timeout=30)


def wsgi(environ, start):
    path = environ["PATH_INFO"]
    client.add(VISITS)
    client.set(path, path)
    body = client.get(path).value
    start("200 OK", [("Content-Length", str(len(body)))])
    return [body]


async def asgi(scope, receive, send):
    path = scope["path"]
    assert type(asyncio.get_running_loop()).__module__ == "uvloop"
    await async_client.add(VISITS)
    await async_client.set(path, path)
    # More calls than may be in flight, so that some are due at once.
    replies = await asyncio.gather(*(async_client.get(path) for _ in range(300)))
    await send({"type": "http.response.start", "status": 200})
    await send({"type": "http.response.body", "body": replies[-1].value})
