"""peak_pages.py - the clients of peak.py that store large values under new keys, by Redis, by HTTP and natively; and sessions."""
import asyncio
import random
import re
import select
import socket
import subprocess
import sys
from pathlib import Path
from typing import Iterator, Sequence

import cartwheel
from peak_load import NAP_SECONDS, Clients, Shop

TIMEOUT_SECONDS = 4.0  # It exceeds the gateways' own.
SESSION_SECONDS = 5.0  # for which a visitor waits for a page
QUEUE_SECONDS = 1.0  # for which a native call waits for its turn


class RedisPages(Shop):
    def __init__(self, addresses: Sequence[tuple[str, int]], size: int) -> None:
        super().__init__(addresses, ["page"])
        self.lives = {"page": [("SET", "K", "." * size, "EX", "600")]}
        self.timeout_seconds = TIMEOUT_SECONDS


class SessionPages(Shop):
    """A request is a page: it reads a new visitor's session, and then stores it on the same connection."""

    def __init__(self, addresses: Sequence[tuple[str, int]]) -> None:
        super().__init__(addresses, ["session"])
        self.lives = {"session": [("GET", "K")]}
        self.timeout_seconds = SESSION_SECONDS

    def take(self, number: int, data: bytes) -> Iterator[tuple[int, bool]]:
        visit = self.sent[number]
        if visit.received + data != b"$-1\r\n":
            yield from super().take(number, data)
            return
        visit.received = b""
        visit.unsent = self.encode(["SET", f"session:{visit.key:010}", "." * 1024, "EX", "86400"]).encode()
        self.write(visit)


class HttpPages(RedisPages):
    def encode(self, words: Sequence[str]) -> str:
        _, key, value, _, ttl = words
        return f"PUT /keys/{key}?ttl={ttl} HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: {len(value)}\r\n\r\n{value}"

    def has_succeeded(self, reply: bytes) -> bool:
        head, body = reply.split(b"\r\n\r\n", 1)
        length = re.search(rb"(?i)\r\ncontent-length: *(\d+)", head)
        if length and len(body) < int(length[1]):
            raise ValueError("the body is incomplete")
        return head.startswith(b"HTTP/1.1 2")


class PythonPages(Clients):
    """There are as many clients as nodes, as there would be gateways."""

    def __init__(self, endpoints: Sequence[str], size: int) -> None:
        super().__init__()
        self.timeout_seconds, self.value = TIMEOUT_SECONDS, bytes(size)
        self.loop = asyncio.new_event_loop()
        self.clients = [cartwheel.AsyncClient(*endpoints, queue_timeout=QUEUE_SECONDS) for _ in endpoints]
        self.calls: dict[int, asyncio.Task[bool]] = {}

    async def store(self, number: int) -> bool:
        try:
            await random.choice(self.clients).set(f"page:{number:010}", self.value, ttl=600)
        except cartwheel.CartwheelError:
            return False
        return True

    def send(self, number: int) -> None:
        self.calls[number] = self.loop.create_task(self.store(number))

    def receive(self) -> Iterator[tuple[int, bool]]:
        self.loop.run_until_complete(asyncio.sleep(NAP_SECONDS))
        for number in [number for number, call in self.calls.items() if call.done()]:
            yield number, self.calls.pop(number).result()

    def abandon(self, number: int) -> None:
        self.calls.pop(number).cancel()

    def close(self) -> None:
        for client in self.clients:
            self.loop.run_until_complete(client.close())
        self.loop.close()


class NodePages(Clients):
    """The same in Node.js, in a process of its own."""

    def __init__(self, endpoints: Sequence[str], size: int) -> None:
        super().__init__()
        self.timeout_seconds, self.unread = TIMEOUT_SECONDS, b""
        self.socket, other = socket.socketpair()
        with other:
            self.process = subprocess.Popen(["node", Path(__file__).with_suffix(".mjs"), str(size), f"{1000 * QUEUE_SECONDS:g}",
                                             *endpoints], stdin=other.fileno(), stdout=other.fileno())
        if self.socket.recv(64) != b"ready\n":
            sys.exit("the Node.js clients have not started")

    def send(self, number: int) -> None:
        self.socket.sendall(b"%d\n" % number)

    def receive(self) -> Iterator[tuple[int, bool]]:
        if select.select([self.socket], [], [], NAP_SECONDS)[0]:
            *lines, self.unread = (self.unread + self.socket.recv(65536)).split(b"\n")
            yield from ((int(number), stored == b"1") for number, stored in map(bytes.split, lines) if int(number) in self.open)

    def abandon(self, number: int) -> None:
        """A promise cannot be cancelled, so its call goes on."""

    def close(self) -> None:
        self.process.kill()
        self.process.wait()
        self.socket.close()
