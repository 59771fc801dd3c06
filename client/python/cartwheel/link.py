"""link.py - one endpoint, its DEALER socket, and its tries in flight.

With ZMQ_IMMEDIATE a socket queues nothing while it is disconnected, so the client knows whether
a request was sent. The socket has no high-water mark, so it is writable exactly while it is
connected.
"""
from __future__ import annotations

import contextlib
import errno
import itertools
import math
import os
import re
import sys
import time
from dataclasses import dataclass, field
from typing import Any, Callable, Dict, List, NamedTuple, Optional, Tuple

import msgpack  # type: ignore[import]
import zmq
import zmq.asyncio

from .diagnosis import ADMITTED, DELAY, NO_NODE, UNRESOLVED, Diagnosis, Progress
from .names import name_of
from .outlier import Speed
from .patience import upload_of
from .watch import Terms, Watch, shows_work

FRAME_BYTES = 1 << 30  # a larger reply closes the connection
MARGIN_MS = 10         # the node's time-out is this much shorter, so that its "timeout" arrives
TIMEOUT_MS = 20000     # the longest time-out that a node accepts
RETRY = 0.1            # seconds: a retry with less time would only turn a refusal into `unknown`
ANSWER = 2.0           # time-out of a request in the background
LOOK = 0.025           # between two looks at a try that waits for a connection or a reply
PATIENCE = 5.0         # seconds after which a socket that does not connect is replaced
NAME_PATIENCE = 1.0    # the same if its host name has another address, or it connects only once
GREET = 1.0            # between two pings that ask for a node's cluster
GREET_SOON = 0.1       # the same after an answer without one
RECONNECT = 0.1        # ZeroMQ's pause before it replaces a broken connection
GREETING = b"greeting"  # the id of such a ping
PING = b"ping"  # the id of a ping that watches a try
PROBE = b"probe"        # The id of a probe is this and the id of its try.
DENIED = 0.5           # the age at which a socket with a failed handshake is replaced
CONNECT_MS = 2000      # the kernel would keep trying a vanished machine for two minutes
# Detection of a vanished machine, as in client/transport/channel.c: DEAD_MS with unacknowledged data, TCP
# keepalive without.
DEAD_MS = 5000
IDLE_S, PROBE_S, PROBES = 10, 2, 3
DESCRIPTORS = 8  # that the first socket of a context needs; libzmq aborts if some are missing
TICKETS = 64     # kept for one connection
WRITES = ("put", "delete", "write", "expire", "persist")  # the ops that have a put_id
# Each `&` of pyzmq's enums costs microseconds, and so do its multipart methods. Frames go through
# zmq.Socket's own methods, because those of zmq.green read the events inside a message.
POLLIN, POLLOUT, DONTWAIT, SNDMORE = map(int, (zmq.POLLIN, zmq.POLLOUT, zmq.DONTWAIT, zmq.SNDMORE))

# Accepts only a single TCP address: ZeroMQ must not interpret other syntax from a node.
_TCP = re.compile(r"tcp://[!-)+-.0-:<-~]+\Z")
_numbers = itertools.count(int.from_bytes(os.urandom(7), "big"))

Map = Dict[str, Any]


def is_tcp(endpoint: object) -> bool:
    return isinstance(endpoint, str) and _TCP.match(endpoint) is not None


def suits(request: Map) -> bool:
    """Returns True if any member can answer the request."""
    return "key" in request or "partition" in request or request["op"] == "ring"


def lacks_descriptors() -> bool:
    """Whether the process has too few file descriptors left for another socket."""
    spare = []
    try:
        for _ in range(DESCRIPTORS):
            spare.append(os.open(os.devnull, os.O_RDONLY))
    except OSError as error:
        return error.errno in (errno.EMFILE, errno.ENFILE)
    finally:
        for descriptor in spare:
            os.close(descriptor)
    return False


@dataclass(eq=False)
class Try:
    """A request to one node, which must be sent by `connect_until` and answered by `until`.

    A try with an empty request is a pause. With `terms`, it lasts only until an earlier try ends."""
    link: "Link"
    request: Map
    connect_until: float
    until: float
    weight: int = 0  # bytes that count as in flight
    terms: Optional[Terms] = None
    id: bytes = b""  # set when sent; unique, so that late replies are recognised
    flight: Any = None
    # If set, a read has gone on without this try's answer. The function takes that, and returns
    # whether it completes the call.
    overdue: Optional[Callable[[Answer], bool]] = None
    sent_ms: int = 0
    took_ms: int = 0       # until its reply
    stage: str = ""        # of a get that needs `overrules`: "asking" by a ping, or "telling"


class Answer(NamedTuple):
    """The outcome of a try: its reply, or else whether the request was sent."""
    reply: Optional[Map] = None
    sent: bool = True
    verdict: str = ""  # of watch.py; a time-out is `silent` too
    attempt: Optional[Try] = None  # with a reply; or if `late`, and then it is still in flight


@dataclass(frozen=True)
class Own:
    """With CURVE, the client's own keys."""
    public: bytes
    secret: bytes = field(repr=False)
    token: bool = False


@dataclass(eq=False)
class Link:
    endpoint: str
    key: Optional[bytes] = None  # with CURVE, the node's public key
    once: bool = False  # The link never reconnects, because it might reach another cluster
    # The cluster id that the node must name before it gets a request, if any. Each connection then
    # has a socket of its own, because ZeroMQ reconnects unnoticed.
    cluster: object = None
    wanted: str = ""  # The same for a given node, and only for requests that any member can answer.
    named: object = None  # the id that the node has named on this connection; empty: it is in no cluster
    untold: bool = False  # It is too old to name one, or refuses all requests.
    looked: float = 0.0   # when the socket's events were last read
    greet_at: float = 0.0
    greeted_ms: int = 0
    spare_port: bool = False  # of a token; these follow the other given nodes, in the same order
    socket: Optional["zmq.Socket[bytes]"] = None
    descriptor: int = -1
    watch: Optional["zmq.Socket[bytes]"] = None  # with a token: gets the event of a failed handshake
    ended: int = 0  # that event, once it is read
    connected: bool = False
    opened: float = 0.0
    heard: float = 0.0
    silent: bool = False   # the last request timed out
    aligned: bool = True   # Each receive has brought two frames, as `_align` requires.
    reached: bool = False  # this socket has connected at least once
    ahead_ms: Optional[int] = None  # the node's clock minus ours; None: unknown
    overrules: bool = False  # The node's last ping has offered this field of a get.
    address: str = ""      # the endpoint that the socket connects to
    missed: float = math.inf  # since when calls have found the link without a connection
    refuses_until: float = 0.0  # After `ask_another`, the node counts as failed until then.
    error: int = 0         # the errno of the last attempt to make a socket
    failures: int = 0  # consecutive
    region: str = ""  # from its replies; empty: none, or not known
    avoided_until: float = 0.0
    waiting: List[Try] = field(default_factory=list)  # for the connection
    sent: Dict[bytes, Try] = field(default_factory=dict)
    # Limit of tries in flight. A broken connection sets it to half of the tries lost, and each
    # reply adds one.
    window: float = math.inf
    # For the next add, by key. They end with the connection, because its node may have ended.
    tickets: Dict[bytes, bytes] = field(default_factory=dict)

    diagnosis: Optional[Diagnosis] = None  # since the last reply
    credentials: str = ""  # as in Diagnosis.refresh; empty: the link has a proxy, so it is not examined

    def __post_init__(self) -> None:
        self.name = name_of(self.endpoint)
        self.speed, self.pulse = Speed(), Watch()

    def open(self, context: "zmq.Context[Any]", own: Optional[Own]) -> None:
        """Starts connecting. Raises zmq.ZMQError for a bad endpoint, or if sockets run out."""
        if zmq.SOCKS_PROXY in context.sockopts:
            self.name = None  # The proxy resolves the host name.
        else:
            self.credentials = "none" if own is None else "token" if own.token else "certificate"
        if self.name:
            self.name.refresh(True)
        known = self.name.endpoints if self.name else [self.endpoint]
        if not known:
            raise zmq.ZMQError(errno.EHOSTUNREACH)
        turn = known.index(self.address) + (not self.reached) if self.address in known else 0
        self.address, self.reached = known[turn % len(known)], False
        socket = _dealer(context)
        try:
            _align(socket)
            socket.ipv6 = "[" in self.address
            socket.reconnect_ivl = -1 if self.once or self.cluster else int(1000 * RECONNECT)
            socket.connect_timeout = CONNECT_MS
            socket.tcp_maxrt = DEAD_MS
            socket.tcp_keepalive, socket.tcp_keepalive_idle = 1, IDLE_S
            socket.tcp_keepalive_intvl, socket.tcp_keepalive_cnt = PROBE_S, PROBES
            socket.linger = 0
            socket.immediate = 1
            socket.sndhwm = 0
            socket.maxmsgsize = FRAME_BYTES
            if own is not None and self.key is not None:
                socket.curve_serverkey, socket.curve_publickey, socket.curve_secretkey = self.key, own.public, own.secret
                # A client that guesses another one's id gets its replies.
                socket.routing_id = b"p" + os.urandom(16)
            self.watch, self.ended = _watch(context, socket) if own and own.token else None, 0
            socket.connect(self.address)
        except zmq.ZMQError:
            self.socket = socket
            self.close()
            raise
        self.socket, self.descriptor, self.silent = socket, int(socket.get(zmq.FD)), False
        self.aligned = True
        self._forget_cluster()

    def close(self) -> None:
        if self.socket is not None and self.watch is not None:
            with contextlib.suppress(zmq.ZMQError):  # the context has ended
                self.socket.monitor(None, 0)
            self.watch.close(0)
        if self.socket is not None:
            self.socket.close()
        self.watch = None
        self.socket, self.connected, self.ahead_ms = None, False, None
        self.tickets.clear()

    def abandon(self) -> None:
        """Drops the socket, without closing it, and all tries."""
        self.socket, self.watch, self.connected = None, None, False
        self.waiting, self.sent, self.diagnosis = [], {}, None
        self.tickets.clear()  # after a fork, two adds with the same ticket would count as one
        if self.name:
            self.name.forget_lookup()

    def keep_ticket(self, key: bytes, ticket: bytes) -> None:
        if len(self.tickets) >= TICKETS:
            self.tickets.clear()
        self.tickets[key] = ticket

    def take_ticket(self, key: bytes) -> Optional[bytes]:
        ticket = self.tickets.pop(key, None)
        return ticket if ticket and self.events() & POLLOUT else None

    def is_trusted(self) -> bool:
        if self.wanted:
            return self.named == self.wanted or (self.untold and self.named is None)
        return not self.cluster or self.named == self.cluster

    def is_stranger(self) -> bool:
        """Whether this given node has said that it is not in the client's cluster."""
        return bool(self.wanted) and self.named not in (None, self.wanted)

    def _forget_cluster(self) -> None:
        self.named, self.untold, self.greet_at = None, False, 0.0

    def _note_cluster(self, reply: Map) -> None:
        if reply.get("cluster_id"):
            self.named = reply["cluster_id"]
        elif reply.get("id") == GREETING:
            self.untold = "bundles" not in reply and reply.get("status") != "overloaded"
            if "bundles" in reply:
                self.named = ""
            if not self.untold:
                self.greet_at = time.monotonic() + GREET_SOON

    def greet(self) -> bool:
        """Asks the node for its cluster's id, if that is due. Returns whether it did."""
        required = self.wanted or self.cluster
        if not required or self.named == required or self.socket is None or not self.connected or time.monotonic() < self.greet_at:
            return False
        self.greet_at, self.greeted_ms = time.monotonic() + GREET, int(1000 * time.monotonic())
        self.post({"op": "ping", "id": GREETING})
        return True

    def post(self, request: Map) -> bool:
        """Sends a message. Returns False if the connection is gone."""
        assert self.socket is not None
        body = msgpack.packb(request)
        try:
            zmq.Socket.send(self.socket, b"", DONTWAIT | SNDMORE)
            zmq.Socket.send(self.socket, body, DONTWAIT)
        except zmq.Again:
            return False
        return True

    def has_room(self) -> bool:
        """Whether the first waiting try may be sent."""
        if self.wanted and time.monotonic() > self.looked + RECONNECT / 2:
            self.events()
        return self.connected and len(self.sent) < self.window and (
            self.is_trusted() or (bool(self.wanted) and not suits(self.waiting[0].request)))

    def patience(self) -> float:
        """The seconds that a socket gets to connect."""
        return NAME_PATIENCE if self.cluster or (self.name and len(self.name.endpoints) > 1) else PATIENCE

    def events(self) -> int:
        """The socket's current events. Reading them also makes it process connection changes.

        Between two calls, ZeroMQ may have connected to another node. Its only trace is a signal on
        the descriptor without a message, and the node must then name its cluster again."""
        if self.socket is None:
            return 0
        looked, self.looked = self.looked, time.monotonic()
        stirred = self.wanted and self.looked > looked + RECONNECT / 2 and _is_readable(self.descriptor)
        events = int(self.socket.get(zmq.EVENTS))
        if not events & POLLOUT or (stirred and not events & POLLIN):
            self._forget_cluster()
        return events

    def handshake_failure(self) -> int:
        """Returns the event after which ZeroMQ has given this socket up, or 0."""
        if self.watch is not None and not self.connected and int(self.watch.get(zmq.EVENTS)) & POLLIN:
            self.ended = int.from_bytes(self.watch.recv_multipart()[0][:2], sys.byteorder)
        return self.ended

    def is_denied(self) -> bool:
        """Returns True if the node has refused the token."""
        return self.handshake_failure() == zmq.EVENT_HANDSHAKE_FAILED_AUTH

    def examine(self, now: float) -> None:
        """Looks for the cause in the background, if the socket has had time to connect."""
        if self.socket is not None and self.credentials and not self.connected and now >= self.opened + DELAY:
            self.diagnosis = self.diagnosis or Diagnosis()
            self.diagnosis.refresh(self.name.endpoints if self.name else [self.endpoint], self.credentials)

    def progress(self) -> Progress:
        found = self.diagnosis.progress if self.diagnosis else Progress()
        if self.connected and found != NO_NODE:  # libzmq takes any bytes for its oldest protocol.
            return Progress(ADMITTED)
        return UNRESOLVED if self.name and not self.name.endpoints else found

    def stranded(self) -> bool:
        """Whether to replace the socket. After a protocol violation, ZeroMQ never reconnects."""
        if self.name:
            self.name.refresh(not self.connected)
        if self.sent or (self.once and self.reached):
            return False
        if not self.aligned or (self.cluster and self.reached and not self.connected):
            return True
        if self.handshake_failure() and time.monotonic() > self.opened + DENIED:
            return True
        if self.name and self.address not in self.name.endpoints:
            return True
        return not (self.connected or self.events()) and time.monotonic() > self.opened + self.patience()

    def queued(self, size: int) -> int:
        """The bytes of a write that is sent now, and of the unanswered ones before it."""
        return size + sum(one.weight for one in self.sent.values() if one.request["op"] in WRITES)

    def send(self, one: Try, now: float) -> bool:
        """Sends a try's request. Returns False if the connection is gone."""
        assert self.socket is not None
        time_ms, one.sent_ms = int(1000 * (one.until - now)), int(1000 * now)
        identity = next(_numbers).to_bytes(8, "big")
        one.request["id"] = identity
        timeout = one.request["timeout"] = max(1, min(max(time_ms - MARGIN_MS, time_ms // 2), TIMEOUT_MS))
        if terms := one.terms:
            if terms.pace:
                terms.queued = self.queued(one.weight)
                if terms.arrival:
                    terms.arrival = terms.limits.hedge + upload_of(terms.limits, terms.pace, terms.queued)
            terms.sent, timeout = 1000 * now, min(timeout, terms.arrival or timeout)
        if self.ahead_ms is not None and one.request["op"] in WRITES:
            # The node does not execute a write that arrives later.
            one.request["until"] = one.sent_ms + self.ahead_ms + timeout
        # Without `overrules`, a node takes such a get for a Redis gateway's. A node of 0.8.0 refuses
        # the field, and ZeroMQ reconnects unnoticed. So each get asks until a ping offers it.
        ambiguous = one.request.get("newest") and one.request.get("fields") and one.request.get("times")
        if not (self._transmit(one, "telling" if self.overrules else "asking") if ambiguous else self.post(one.request)):
            return False
        one.id = identity  # set last: an empty id marks an unsent try
        self.sent[identity] = one
        return True

    def _transmit(self, one: Try, stage: str) -> bool:
        request, one.stage = one.request, stage
        if stage:
            request = {**request, "overrules": False} if stage == "telling" else {"op": "ping", "id": request["id"]}
        return self.post(request)

    def _note_work(self, reply: Map, identity: bytes) -> None:
        probes, one = identity.startswith(PROBE), self.sent.get(identity.removeprefix(PROBE))
        if shows_work(reply):
            status = reply.get("status")
            given_up = one is None and identity != PING and ("context" in reply or status == "overloaded")  # Its queue moves.
            if probes or given_up or identity == next(iter(self.sent), None):
                self.pulse.worked = self.pulse.heard
            if one and one.terms and not probes and one.request["op"] != "ping":
                self.pulse.earliest = min(self.pulse.earliest, one.terms.sent)
                if status in ("ok", "not_found", "changed"):
                    self.pulse.earliest_settled = min(self.pulse.earliest_settled, one.terms.sent)
        elif one and one.terms and probes:
            one.terms.refused |= reply.get("status") == "unavailable"

    def _note_clock(self, clock: object, sent_ms: int) -> None:
        """The node read its clock between the sending and now. After a slow request, an offset from the sending
        would let `until` outlast its try. So an earlier, smaller offset stays, as far as this reply allows it."""
        if isinstance(clock, int):
            most, least = clock - sent_ms, clock - int(self.pulse.heard)
            self.ahead_ms = most if self.ahead_ms is None else min(most, max(least, self.ahead_ms))

    def receive(self) -> Optional[Tuple[Try, Map]]:
        """Receives one message. Returns its try and reply, or None if it ends no try."""
        assert self.socket is not None
        try:
            frames = [zmq.Socket.recv(self.socket, DONTWAIT)]
            while self.socket.get(zmq.RCVMORE):
                frames.append(zmq.Socket.recv(self.socket, DONTWAIT))
        except zmq.Again:  # the connection has just broken
            frames = []
        self.aligned &= len(frames) == 2
        reply = read(frames[1]) if len(frames) == 2 and not frames[0] else None
        if reply is None or not isinstance(identity := reply.get("id"), bytes):
            return None
        self.pulse.heard = 1000 * time.monotonic()
        self._note_cluster(reply)
        self._note_work(reply, identity)
        one = self.sent.pop(identity, None)
        if one or identity == GREETING:
            self._note_clock(reply.get("clock"), one.sent_ms if one else self.greeted_ms)
        if one is None:
            return None
        one.took_ms = int(self.pulse.heard) - one.sent_ms
        if one.stage and reply.get("status") == ("ok" if one.stage == "asking" else "bad_request"):
            self.overrules = reply.get("overrules") is True
            self.sent[one.id] = one
            self._transmit(one, "telling" if self.overrules else "")
            return None
        return one, reply


def _is_readable(descriptor: int) -> bool:
    poller = zmq.Poller()
    poller.register(descriptor, POLLIN)
    return bool(poller.poll(0))


def _align(socket: "zmq.Socket[bytes]") -> None:
    """Has a new socket receive one frame from itself, so that libzmq does not abort later.

    In each 100th call of recv, libzmq looks for a broken connection, and with ZMQ_IMMEDIATE drops
    its unread frames. Inside a message, that fails the assertion `!_more` in fq.cpp. A reply has
    two frames, so after this single one, each 100th call begins a message. A call that finds
    nothing restarts the count, and the socket is then replaced."""
    address = "inproc://cartwheel-%d" % next(_numbers)
    socket.bind(address)
    socket.connect(address)
    socket.send(b"", DONTWAIT)
    socket.get(zmq.EVENTS)  # attaches the receiving end
    socket.recv(zmq.DONTWAIT)
    socket.unbind(address)
    socket.disconnect(address)


def _watch(context: "zmq.Context[Any]", socket: "zmq.Socket[bytes]") -> "zmq.Socket[bytes]":
    watch: "zmq.Socket[bytes]" = zmq.Socket(context, zmq.PAIR)
    address = "inproc://cartwheel-%d" % next(_numbers)
    socket.monitor(address, zmq.EVENT_HANDSHAKE_FAILED_AUTH | zmq.EVENT_HANDSHAKE_FAILED_PROTOCOL)
    watch.rcvhwm = 0  # ZeroMQ's thread would wait for room
    watch.connect(address)
    return watch


def _dealer(context: "zmq.Context[Any]") -> "zmq.Socket[bytes]":
    """Creates a synchronous socket, even from an asyncio context."""
    socket: "zmq.Socket[bytes]"
    if not isinstance(context, zmq.asyncio.Context):
        socket = context.socket(zmq.DEALER)
        return socket
    socket = zmq.Socket(context, zmq.DEALER)
    for option, value in context.sockopts.items():
        try:
            socket.setsockopt(option, value)
        except zmq.ZMQError:
            pass  # the option is for another type of socket
    return socket


def read(frame: bytes) -> Optional[Map]:
    """Decodes a frame. Returns None unless it is a map."""
    try:
        found = msgpack.unpackb(frame, raw=False)
    except (ValueError, TypeError, msgpack.UnpackException):
        return None
    return found if isinstance(found, dict) else None
