"""peak_load.py - the clients of peak.py, shards.py and the torture: native requests, and the shop's mix by Redis.

In an open loop, requests arrive at random and at a set rate, whether or not earlier ones were answered. A latency
counts from the scheduled start, so neither a slow cluster nor a late client hides any of it.
"""
import abc
import itertools
import os
import random
import select
import socket
import time
from collections import OrderedDict
from typing import Callable, Iterator, NamedTuple, Optional, Sequence

import msgpack  # type: ignore[import]
import zmq

TIMEOUT_SECONDS = 2.0
NAP_SECONDS = 0.001  # Requests that are due more often begin in groups.

LIMITER = "local n = redis.call('INCR', KEYS[1]) if n == 1 then redis.call('EXPIRE', KEYS[1], 60) end return n"
UNLOCK = "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) end return 0"
READ, RENEW, SHOW = ("GET", "K"), ("EXPIRE", "K", "86400"), ("HGETALL", "K")
#  The commands that a key gets, and the turns of the kinds, are those of shopper.c. K stands for the key.
LIVES: dict[str, Sequence[Sequence[str]]] = {
    "session": [("SET", "K", "." * 1024, "EX", "86400"), *[READ, RENEW] * 4, READ],
    "cart": [("HINCRBY", "K", "milk", "1"), RENEW, SHOW, ("HSET", "K", "tea", "5"), ("HINCRBY", "K", "milk", "2"), SHOW, ("DEL", "K"), SHOW],
    "limit": [("EVAL", LIMITER, "1", "K")] * 5,
    "lock": [("SET", "K", "holder", "NX", "PX", "600000"), ("SET", "K", "rival", "NX", "PX", "600000"), ("EVAL", UNLOCK, "1", "K", "holder")],
}
MIX = "session limit session cart session limit session cart session lock".split()


class Result(NamedTuple):
    """Times are seconds since the start of the load."""
    due: float
    took: float
    completed: bool  # It got a reply within the time-out, and that was no error.


class Clients(abc.ABC):
    """The loops. A subclass sends and receives the requests, and each has a number."""

    def __init__(self) -> None:
        self.timeout_seconds = TIMEOUT_SECONDS
        self.numbers = itertools.count()
        self.open: OrderedDict[int, float] = OrderedDict()  # when each was due
        self.results: list[Result] = []
        self.began = 0.0
        self.lag = 0.0  # the longest time by which a request of an open loop began late

    @abc.abstractmethod
    def send(self, number: int) -> None: ...

    @abc.abstractmethod
    def receive(self) -> Iterator[tuple[int, bool]]:
        """Waits for at most NAP_SECONDS. Yields the requests that have ended, and whether each succeeded."""

    @abc.abstractmethod
    def abandon(self, number: int) -> None: ...

    @abc.abstractmethod
    def close(self) -> None: ...

    def now(self) -> float:
        return time.monotonic() - self.began

    def begin(self, due: float) -> None:
        number = next(self.numbers)
        self.open[number] = due
        self.send(number)

    def end(self, number: int, succeeded: bool) -> None:
        due = self.open.pop(number)
        took = self.now() - due
        self.results.append(Result(due, took, succeeded and took <= self.timeout_seconds))

    def give_up(self, due_before: float) -> None:
        while self.open and self.open[number := next(iter(self.open))] < due_before:
            self.abandon(number)
            self.end(number, False)

    def collect(self) -> None:
        for number, succeeded in self.receive():
            self.end(number, succeeded)
        self.give_up(self.now() - self.timeout_seconds)

    def finish(self, seconds: float) -> list[Result]:
        """Requests that are still open after so many seconds have failed."""
        limit = self.now() + seconds
        while self.open and self.now() < limit:
            self.collect()
        self.give_up(float("inf"))
        results, self.results = self.results, []
        return results

    def closed_loop(self, clients: int, seconds: float) -> list[Result]:
        """Each client waits for its reply before it sends again."""
        return self.pool([(clients, seconds)])

    def pool(self, phases: Sequence[tuple[int, float]], between: Callable[[], None] = lambda: None) -> list[Result]:
        """A phase is a number of such clients and its seconds. `between` is called when one phase follows another."""
        self.began, end = time.monotonic(), 0.0
        for clients, seconds in phases:
            if end:
                between()
            end += seconds
            while self.now() < end:
                for _ in range(clients - len(self.open)):
                    self.begin(self.now())
                self.collect()
        return self.finish(self.timeout_seconds)

    def open_loop(self, phases: Sequence[tuple[float, float]], patience: float) -> list[Result]:
        """A phase is a rate and its seconds."""
        self.began, start = time.monotonic(), 0.0
        for rate, seconds in phases:
            due, start = start, start + seconds
            while due < start:
                present = self.now()
                self.lag = max(self.lag, present - due)
                while due < min(present, start):
                    self.begin(due)
                    due += random.expovariate(rate)
                self.collect()
        return self.finish(patience)


class Native(Clients):
    """One DEALER for each node. Puts of new keys take turns with gets of earlier ones. If a connection breaks, its
    requests go to the other nodes, as with the client libraries."""

    def __init__(self, endpoints: Sequence[str]) -> None:
        super().__init__()
        self.poller = zmq.Poller()
        self.nodes = [self.connect(endpoint) for endpoint in endpoints]
        self.monitors = {node.get_monitor_socket(zmq.EVENT_DISCONNECTED): node for node in self.nodes}
        self.sent: dict[int, tuple[object, bytes]] = {}  # to which node, and what
        self.stored = [0]
        for monitor, node in self.monitors.items():
            node.set_hwm(0)
            self.poller.register(node, zmq.POLLIN)
            self.poller.register(monitor, zmq.POLLIN)

    def connect(self, endpoint: str) -> "zmq.Socket[bytes]":
        node: zmq.Socket[bytes] = zmq.Context.instance().socket(zmq.DEALER)
        node.connect(endpoint)
        return node

    def request(self, number: int) -> dict[str, object]:
        return ({"op": "get", "key": b"%016d" % random.choice(self.stored)} if number % 2 else
                {"op": "put", "key": b"%016d" % number, "value": bytes(100), "put_id": os.urandom(16)})

    def send(self, number: int) -> None:
        request = self.request(number)
        request.update(id=number, timeout=int(1000 * TIMEOUT_SECONDS))
        self.route(number, msgpack.packb(request))

    def route(self, number: int, frame: bytes) -> None:
        node = random.choice(self.nodes)
        self.sent[number] = node, frame
        node.send(b"", zmq.SNDMORE)
        node.send(frame)

    def receive(self) -> Iterator[tuple[int, bool]]:
        for ready, _ in self.poller.poll(int(1000 * NAP_SECONDS)):
            if ready in self.monitors:
                self.poller.unregister(ready)
                self.nodes.remove(self.monitors[ready])
                for number, (node, frame) in list(self.sent.items()):
                    if node is self.monitors[ready]:
                        self.route(number, frame)
                continue
            while ready.getsockopt(zmq.EVENTS) & zmq.POLLIN:
                ready.recv()
                reply = msgpack.unpackb(ready.recv())
                if reply["status"] == "ok" and reply["id"] % 2 == 0:
                    self.stored.append(reply["id"])
                if self.sent.pop(reply["id"], None):
                    yield reply["id"], reply["status"] in ("ok", "not_found")

    def abandon(self, number: int) -> None:
        del self.sent[number]

    def close(self) -> None:
        for monitor, node in self.monitors.items():
            node.disable_monitor()
            monitor.close(linger=0)
            node.close(linger=0)


def reply_end(data: bytes, start: int = 0) -> int:
    """Returns where a reply of RESP2 ends. Raises ValueError if it is incomplete."""
    end = data.index(b"\r\n", start) + 2
    kind = data[start:start + 1]
    count = int(data[start + 1:end]) if kind in b"$*" else -1
    if kind == b"$" and count >= 0:
        return data.index(b"\r\n", end + count) + 2
    for _ in range(count):
        end = reply_end(data, end)
    return end


class Visit:
    """A connection to a gateway, and the command that is open on it."""

    def __init__(self, address: tuple[str, int]) -> None:
        self.address = address
        self.socket = socket.socket(type=socket.SOCK_STREAM | socket.SOCK_NONBLOCK)
        self.socket.connect_ex(address)
        self.number: Optional[int] = None
        self.kind, self.key, self.step = "", 0, 0
        self.unsent = self.received = b""


class Shop(Clients):
    """Each command takes a connection from a pool without a limit. After a time-out it closes that connection, as Redis
    clients do. A key has one command at a time, and a command that has failed is the key's next one again."""

    def __init__(self, addresses: Sequence[tuple[str, int]], mix: Sequence[str] = MIX) -> None:
        super().__init__()
        self.mix, self.lives = mix, LIVES
        self.poller = select.epoll()
        self.pools: dict[tuple[str, int], list[Visit]] = {address: [] for address in addresses}
        self.visits: dict[int, Visit] = {}  # by descriptor
        self.sent: dict[int, Visit] = {}
        self.idle: dict[str, list[tuple[int, int]]] = {kind: [] for kind in mix}  # keys, with their next steps

    def send(self, number: int) -> None:
        address, pool = random.choice(list(self.pools.items()))
        if not pool:
            pool.append(Visit(address))
            self.visits[pool[0].socket.fileno()] = pool[0]
            self.poller.register(pool[0].socket, select.EPOLLIN | select.EPOLLOUT | select.EPOLLET)
        visit = self.sent[number] = pool.pop()
        visit.number, visit.kind, visit.received = number, self.mix[number % len(self.mix)], b""
        visit.key, visit.step = self.idle[visit.kind].pop() if self.idle[visit.kind] else (number, 0)
        visit.unsent = self.encode([f"{visit.kind}:{visit.key:010}" if word == "K" else word
                                    for word in self.lives[visit.kind][visit.step]]).encode()
        self.write(visit)

    def encode(self, words: Sequence[str]) -> str:
        return f"*{len(words)}\r\n" + "".join(f"${len(word)}\r\n{word}\r\n" for word in words)

    def has_succeeded(self, reply: bytes) -> bool:
        """Raises ValueError if the reply is incomplete."""
        reply_end(reply)
        return not reply.startswith(b"-")

    def write(self, visit: Visit) -> None:
        try:
            visit.unsent = visit.unsent[visit.socket.send(visit.unsent):]
        except OSError:
            pass  # The connection is not made yet, or is broken. An event follows either way.

    def receive(self) -> Iterator[tuple[int, bool]]:
        for descriptor, events in self.poller.poll(NAP_SECONDS):
            visit = self.visits[descriptor]
            if visit.unsent:
                self.write(visit)
            if events == select.EPOLLOUT:
                continue
            try:
                data = visit.socket.recv(65536)
            except BlockingIOError:
                continue
            except OSError:
                data = b""
            if visit.number is None:
                self.pools[visit.address].remove(visit)
                self.hang_up(visit)
            elif not data:
                yield visit.number, False
                self.abandon(visit.number)
            else:
                yield from self.take(visit.number, data)

    def take(self, number: int, data: bytes) -> Iterator[tuple[int, bool]]:
        visit = self.sent[number]
        visit.received += data
        try:
            succeeded = self.has_succeeded(visit.received)
        except ValueError:
            return
        if visit.step + succeeded < len(self.lives[visit.kind]):
            self.idle[visit.kind].append((visit.key, visit.step + succeeded))
        visit.number = None
        self.pools[visit.address].append(self.sent.pop(number))
        yield number, succeeded

    def hang_up(self, visit: Visit) -> None:
        self.visits.pop(visit.socket.fileno()).socket.close()

    def abandon(self, number: int) -> None:
        visit = self.sent.pop(number)
        self.idle[visit.kind].append((visit.key, visit.step))
        self.hang_up(visit)

    def close(self) -> None:
        for visit in self.visits.values():
            visit.socket.close()
        self.poller.close()
