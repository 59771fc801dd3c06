"""engine.py - runs many calls at once, over one connection to each node. It never blocks.

client.py calls `step` after each `begin`, when a watched descriptor is readable, and at the time
that the last step returned. ZeroMQ's descriptors are edge-triggered, so a step repeats until
nothing changes.
"""
from __future__ import annotations

import errno
import heapq
import itertools
import math
import time
from collections import deque
from typing import Any, Callable, Deque, Dict, List, Optional, Set, Tuple

import zmq

from .calls import CartwheelError, Steps
from .diagnosis import DELAY
from .link import ANSWER, LOOK, POLLIN, POLLOUT, PING, PROBE, WRITES, Answer, Link, Own, Try, lacks_descriptors
from .nodes import Nodes
from .patience import LARGE_BYTES
from .turns import BUSY, Turns, Waiter, places
from .watch import Terms

PASSES = 64  # limit of passes in one step, so that a flood cannot delay time-outs

Done = Callable[[Any, Optional[BaseException]], None]

_inherited: List[Any] = []  # the parent's sockets, which a forked child must not close


def _raise(result: Any, error: Optional[BaseException]) -> None:
    """The `done` of a call that fails only if a signal handler raises."""
    if error is not None:
        raise error


class Flight:
    """A started call. `done` is called once, with its result or its error."""

    def __init__(self, steps: Steps[Any], done: Done, coming: int = 0) -> None:
        self.steps, self.done = steps, done
        self.coming = coming  # bytes of the write that follows the call's read
        self.attempt: Optional[Try] = None
        self.weight = self.ahead = 0  # its bytes in flight, and the places of other calls when its try began
        self.waited = 0.0  # as in Nodes
        self.pinged = math.inf  # when the ping before its large write was sent
        self.ended = False


class Engine:
    def __init__(self, given: List[Link], own: Optional[Own], direct: bool, discovery: bool,
                 context: Optional["zmq.Context[Any]"], watch: Callable[[int], object],
                 unwatch: Callable[[int], object]) -> None:
        self.nodes = Nodes(given, direct, discovery, self._open, self._close, self._launch)
        self._own = own
        self._context = context
        self.renewals = 0
        self._watch, self._unwatch = watch, unwatch
        self._links: Dict[Link, None] = {}  # those with a socket
        self.queue_timeout = math.inf  # seconds that a call may wait for its turn
        self._turns: Turns[Flight] = Turns()
        self._resends: Deque[Tuple[Flight, Answer, float]] = deque()  # with the start of the failed try
        self._flying: Set[Flight] = set()
        self._bytes = 0  # bytes of the calls in _flying
        self._uploads: Dict[Flight, int] = {}  # the same for each large write, if the window follows its end
        self._times: List[Tuple[float, int, Try, bytes]] = []
        self._order = itertools.count()
        self._watch_at = math.inf

    def begin(self, steps: Steps[Any], done: Done, key: bytes = b"", writes: bool = False,
              coming: int = 0) -> Flight:
        """Starts a call, or lets it wait. `key` and `writes` say which calls it must not pass."""
        flight = Flight(steps, done, coming)
        if self.has_room() and not self._turns and not self._resends:
            self._flying.add(flight)
            self._resume(flight, None)
        else:
            self._turns.add(flight, Waiter(time.monotonic(), key, writes))
            self._take_off()
        return flight

    def has_room(self) -> bool:
        """Whether a new call would be sent at once."""
        return self._turns.has_room(self._places(), self._uploads.values())

    def cancel(self, flight: Flight) -> None:
        """Abandons a call. A node may still execute a request that was sent."""
        if not flight.ended:
            flight.steps.close()
            if flight.attempt is not None:
                self._forget(flight.attempt)
            self._end(flight, None, None)

    def step(self) -> Optional[float]:
        """Does all pending work. Returns the time of the next step, if no descriptor fires."""
        for _ in range(PASSES):
            busy = False
            for link in list(self._links):
                busy |= self._look(link)
            if not busy:
                break
        busy |= self._expire()  # after reading, so that a received reply never times out
        busy |= self._watch_tries()
        busy |= self._take_off()
        due = min(self._times[0][0] if self._times else math.inf, self._turns.since() + self.queue_timeout, self._watch_at)
        return 0.0 if busy else due if due < math.inf else None

    def close(self) -> None:
        """Closes all connections permanently, and ends all calls."""
        self.nodes.closed = self.nodes.discovery.closed = True
        links, self.nodes.roll_call.links = self.nodes.links(), []
        for link in links:
            for attempt in [*link.waiting, *link.sent.values()]:
                self._answer(attempt, Answer(sent=self._forget(attempt)))
            self._close(link)
        for flight in list(self._flying):
            if flight.attempt is not None:  # a pause
                self._answer(flight.attempt, Answer(sent=False))
        while self._take_off():
            pass

    def renew(self, forked: bool = False) -> None:
        """Drops all calls and connections, in any state that an exception or a `fork` left.

        Unsent requests are never sent. The next call reconnects."""
        self.renewals += 1
        for link in self.nodes.links():
            if forked:
                _inherited.append((link.socket, link.watch, self._context))
            else:
                link.close()
            link.abandon()
        if forked:
            self._context = None
        self._links, self._times = {}, []
        self._turns, self._flying, self._bytes, self._uploads = Turns(), set(), 0, {}
        self._resends = deque()
        self.nodes.renew()

    # ---- calls ----

    def _places(self) -> int:
        return places(len(self._flying), self._bytes)

    def _is_beyond(self, flight: Flight) -> bool:
        """Whether the other calls fill the window: those in flight now, or at the start of the call's try."""
        return max(flight.ahead, places(len(self._flying) - 1, self._bytes - flight.weight)) + 1 > self._turns.window

    def _take_off(self) -> bool:
        """Starts queued calls while there is room. Returns whether it started any."""
        began = False
        while self._resends and self.has_room():
            flight, answer, since = self._resends.popleft()
            if not flight.ended:
                if self._turns.progress > since:
                    flight.waited += time.monotonic() - since
                self._flying.add(flight)
                self._resume(flight, answer)
                began = True
        while self._turns and self.has_room():
            flight = self._turns.pop(time.monotonic())
            self._flying.add(flight)
            self._resume(flight, None)
            began = True
        late = self._turns.oldest()
        while late is not None and time.monotonic() >= self._turns.since() + self.queue_timeout:
            late.steps.close()
            self._end(late, None, CartwheelError(
                "overloaded", "the call waited %g s for its turn; nothing was sent" % self.queue_timeout))
            late = self._turns.oldest()
        self.nodes.backlog = late is not None and self._turns.spreads(time.monotonic())
        return began

    def _resume(self, flight: Flight, answer: Optional[Answer]) -> None:
        link = flight.attempt.link if flight.attempt is not None else None
        flight.attempt, self.nodes.waited = None, flight.waited
        try:
            attempt = flight.steps.send(answer)  # type: ignore[arg-type]
        except StopIteration as end:
            self._end(flight, end.value, None)
        except Exception as error:  # including errors of the application's merge
            self._end(flight, None, error)
        else:
            flight.attempt, attempt.flight = attempt, flight
            if flight in self._flying:
                weight = max(attempt.weight, flight.coming)
                self._bytes += weight - flight.weight
                flight.weight, flight.ahead = weight, self._places() - places(1, weight)
                if self.nodes.insist and (flight.coming if attempt.request.get("op") == "get" else weight) >= LARGE_BYTES:
                    self._uploads[flight] = weight
            self._begin(attempt)
            return
        # A request in the background may have closed its link for good.
        if self.nodes.direct and link is not None and flight.done is not _raise and self.nodes.wants_ring(link, time.monotonic()):
            self._launch(self._ask_ring(link))

    def _launch(self, steps: Steps[None]) -> None:
        """Starts a request that no call waits for."""
        waited = self.nodes.waited  # A call's own steps may be running.
        self._resume(Flight(steps, _raise), None)
        self.nodes.waited = waited

    def _release(self, flight: Flight) -> None:
        self._flying.remove(flight)
        self._bytes -= flight.weight
        self._uploads.pop(flight, None)

    def _end(self, flight: Flight, result: Any, error: Optional[BaseException]) -> None:
        flight.ended = True
        if flight in self._flying:
            self._release(flight)
        else:
            self._turns.remove(flight)
        flight.done(result, error)

    def _ask_ring(self, link: Link) -> Steps[None]:
        until = time.monotonic() + ANSWER
        answer = yield Try(link, {"op": "ring"}, until, until)
        self.nodes.take_ring(answer.reply, time.monotonic())

    # ---- tries ----

    def _begin(self, attempt: Try) -> None:
        link = attempt.link
        if not attempt.request:
            self._remind(attempt, attempt.until)
            return
        if link.socket is not None and link.stranded():
            self._close(link)
        if link.socket is None:
            self._open(link)
        link.waiting.append(attempt)
        self._send(link)
        if not attempt.id:  # After DELAY, the link is examined.
            self._remind(attempt, min(attempt.connect_until, time.monotonic() + DELAY))

    def _remind(self, attempt: Try, when: float) -> None:
        heapq.heappush(self._times, (when, next(self._order), attempt, attempt.id))

    def _send(self, link: Link) -> None:
        now = time.monotonic()
        while link.waiting and link.has_room():
            attempt = link.waiting[0]
            try:
                if not link.send(attempt, now):
                    return
            except Exception as error:  # the caller changed an argument after validation
                self._forget(attempt)
                attempt.flight.attempt = None
                attempt.flight.steps.close()
                self._end(attempt.flight, None, error)
                continue
            link.waiting.pop(0)
            if self._watch_at == math.inf:
                self._watch_at = now + LOOK
            self._remind(attempt, attempt.until)

    def _forget(self, attempt: Try) -> bool:
        """Removes a try. Returns whether it was sent."""
        if attempt in attempt.link.waiting:
            attempt.link.waiting.remove(attempt)
        return attempt.link.sent.pop(attempt.id, None) is not None

    def _answer(self, attempt: Try, answer: Answer) -> None:
        present = attempt.flight.attempt
        if present is attempt:
            self._resume(attempt.flight, answer)
        elif attempt.overdue:
            completes = attempt.overdue(answer)
            if present and (completes or (present.terms and not present.request)):
                self._forget(present)
                self._resume(attempt.flight, Answer())

    def _conclude(self, attempt: Try, answer: Answer) -> None:
        """Works like `_answer`, and lets the window follow.

        If a try has failed because too many were in flight, its call waits for room again. While
        other calls are served, neither the try nor that wait counts against its time-out."""
        flight, began, now = attempt.flight, attempt.sent_ms / 1000, time.monotonic()
        if self.nodes.insist and answer.sent and flight in self._flying and flight.attempt is attempt:
            status = None if answer.reply is None else answer.reply.get("status", "")
            pinged, flight.pinged = flight.pinged, began if status == "ok" and attempt.request["op"] == "ping" else math.inf
            # A read that succeeds says nothing of the room for the large write after it.
            if status in BUSY or attempt.request["op"] in WRITES or flight.coming < LARGE_BYTES and attempt.request["op"] != "ping":
                small = attempt.terms if attempt.weight < LARGE_BYTES else None
                until = began + small.limits.patience / 1000 if small else attempt.until
                self._turns.take(status, min(began, pinged), until, now, self._places(), attempt.weight, self._uploads.values())
            frozen = 2 * self._turns.heard < began + now  # Then the call must go on to another node.
            if status in BUSY and not frozen and (self._resends or self._is_beyond(flight)):
                self._release(flight)
                flight.attempt, flight.weight = None, 0
                self._resends.append((flight, answer, began))
                return
        self._answer(attempt, answer)

    def _look(self, link: Link) -> bool:
        """Receives replies and sends waiting tries. Returns whether anything happened."""
        events = link.events()
        link.connected = bool(events & POLLOUT)
        link.reached |= link.connected
        if link.connected and link.is_trusted():
            link.missed = math.inf
        elif not link.connected:
            link.ahead_ms = None  # the next connection may reach another node
            link.tickets.clear()
        if events & POLLIN:
            found = link.receive()
            self._turns.heard = time.monotonic()  # A late reply shows a slow node too.
            if found is not None:
                link.heard = self._turns.heard
                link.window += 1
                link.silent, link.diagnosis = False, None
                self._conclude(found[0], Answer(found[1], True, "", found[0]))
            return True
        if link.waiting and link.has_room():
            self._send(link)
            return True
        if not link.connected and link.sent:  # a broken connection delivers no replies
            lost, link.sent = list(link.sent.values()), {}
            link.window = (len(lost) + 1) // 2
            if not link.heard:
                link.examine(time.monotonic())
            for attempt in lost:
                self._answer(attempt, Answer())
            return True
        return link.greet()

    def _expire(self) -> bool:
        """Ends one try that has timed out."""
        now = time.monotonic()
        while self._times:
            when, _, attempt, identity = self._times[0]
            live = attempt.flight.attempt is attempt and attempt.id == identity
            if live and when > now:
                return False
            heapq.heappop(self._times)
            if not live:
                continue
            until = attempt.until + (attempt.terms.extension() / 1000 if attempt.terms else 0)
            if not identity and attempt.request:
                attempt.link.examine(now)
                until = attempt.connect_until
            if until <= now:
                self._give_up(attempt)
                return True
            self._remind(attempt, until)
        return False

    def _give_up(self, attempt: Try) -> None:
        sent = self._forget(attempt)
        attempt.link.silent |= sent
        self._conclude(attempt, Answer(None, sent, "silent"))

    def _watch_tries(self) -> bool:
        """Does what watch.py finds due. Returns whether there was anything."""
        now, acted = time.monotonic(), False
        if now < self._watch_at:
            return False
        self._watch_at = math.inf
        for link in list(self._links):
            tries = {identity: one.terms for identity, one in link.sent.items() if one.terms}
            if not tries:
                continue
            self._watch_at = now + LOOK
            for due, identity in list(link.pulse.look(tries, 1000 * now)):
                if identity in link.sent:
                    self._act(due, link.sent[identity], tries[identity])
                    acted = True
        return acted

    def _act(self, due: str, attempt: Try, terms: Terms) -> None:
        if due == "ping":
            attempt.link.post({"op": "ping", "id": PING})
        elif due == "second ping":
            self._launch(self._ping_beside(attempt.link, time.monotonic() + terms.limits.patience / 1000))
        elif due == "probe" and terms.probe:
            attempt.link.post({**terms.probe(), "id": PROBE + attempt.id, "timeout": attempt.request["timeout"]})
        elif due == "silent":
            self._give_up(attempt)
        elif due == "stuck":
            self._answer(attempt, Answer(None, self._forget(attempt), due))
        else:
            terms.hedges, terms.probe = False, None
            self._answer(attempt, Answer(None, True, due, attempt))

    def _ping_beside(self, link: Link, until: float) -> Steps[None]:
        if link not in self.nodes.twins:
            twin = self.nodes.twins[link] = Link(link.address, link.key)
            if (yield Try(twin, {"op": "ping"}, until, until)).reply is not None:
                link.pulse.heard = 1000 * time.monotonic()
            self._close(self.nodes.twins.pop(link))

    # ---- sockets ----

    def _open(self, link: Link) -> None:
        """Without a socket, the link's tries wait as for an absent node."""
        try:
            if lacks_descriptors():
                raise zmq.ZMQError(errno.EMFILE)
            link.open(self._context or zmq.Context.instance(), self._own)
        except zmq.ZMQError as error:
            link.error = error.errno or 0
            return
        link.error = 0
        link.opened = time.monotonic()
        self._links[link] = None
        self._watch(link.descriptor)

    def _close(self, link: Link) -> None:
        if link.socket is None:
            return
        self._unwatch(link.descriptor)
        del self._links[link]
        link.close()
