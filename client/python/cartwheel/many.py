"""many.py - Client.many: a batch of calls, pipelined to one node at a time (like client/many.c).

The calls wait in a queue. In its turn, a node gets a window of calls and replies in any order.
Calls without a final reply return to the end of the queue. The nodes take turns until the
time-out, which restarts with each completed call. A write keeps its put_id, so retries add no
siblings. An add is two calls, one after the other: the first gets its ticket.

With direct routing, each call first goes to a home of its key.
"""
from __future__ import annotations

import time
from collections import deque
from typing import Callable, Deque, Dict, List, Optional, Union

from .calls import (CONNECT, LARGE, RETRY, SHARES, TRY, Call, CartwheelError, Reply, Steps,
                    ticket_request, to_reply, unknown_add, value_limit)
from .engine import Engine, Flight
from .link import Answer, Link, Map, Try
from .turns import IN_FLIGHT

PAUSE = 0.02       # seconds after a round of all nodes that completed no call; it doubles
PAUSE_MOST = 0.5   # the longest such pause
ANSWER = 1 << 20   # assumed size of a get's reply, at first
SLOW_WINDOW = 16   # time-outs shrink the window down to this

# Runs the engine until the function returns true or the time passes.
Drive = Callable[[Callable[[], bool], float], None]


class Many:
    def __init__(self, engine: Engine, requests: List[Map], timeout: float, drive: Drive) -> None:
        self.engine, self.nodes, self.timeout, self.drive = engine, engine.nodes, timeout, drive
        self.requests = requests
        self.calls = [Call(self.nodes, ticket_request(one) if one["op"] == "add" else one, timeout)
                      for one in requests]
        self.ends: List[Union[Reply, CartwheelError, None]] = [None] * len(requests)
        self.left = len(requests)
        self.nodes.traffic.requests += self.left
        self.waiting: Deque[int] = deque(range(self.left))
        self.flying: Dict[int, Flight] = {}
        self.window = IN_FLIGHT       # limit of calls in flight; shrinks when nodes shed load
        self.answer = float(ANSWER)   # expected size of a get's reply, from recent replies
        self.large = any(call.size >= LARGE for call in self.calls)
        self.turns = [0] * self.left  # the turn of each call's last try
        self.turn = 0
        self.link = self.nodes.first([], time.monotonic())
        self.over = False             # the turn has ended: the node timed out or disconnected
        self.doubt = False            # a write's outcome became unknown in this turn
        self.slow = False             # a node timed out, so the next round allows more time
        self.news = False
        reach = self.nodes.reach()
        self.patience = timeout / (1 + min(reach, SHARES))  # time-out for the next reply
        if reach > 1:
            self.patience = min(self.patience, TRY)
        self.until = time.monotonic() + timeout             # each completed call extends it
        self.margin = 0.0             # after a refusal, no try begins with less time

    def run(self) -> List[Union[Reply, CartwheelError]]:
        """Gives each node a turn, until all calls are complete or the time-out passes."""
        pause, idle, denials = PAUSE, 0, 0
        while self.left and self._has_time() and not self.nodes.closed:
            left = self.left
            self._turn()
            if self.doubt and self.left:  # retry at the same node, which knows the put_ids
                self._turn()
            denials = denials + 1 if self.link.is_denied() else 0
            if denials:
                for index in self.waiting:
                    self.calls[index].deny()
            if not self.left or denials >= self.nodes.reach():
                break
            idle = 0 if self.left < left else idle + 1
            if idle == 0:
                pause = PAUSE
            elif idle % self.nodes.reach() == 0:
                if self.slow:
                    self.patience = min(2 * self.patience, self.timeout)
                self.slow = False
                self.drive(lambda: False, min(self.until, time.monotonic() + pause))
                pause = min(2 * pause, PAUSE_MOST)
            now = time.monotonic()
            self.nodes.failed(self.link, now, "%d of %d calls are not settled" % (self.left, len(self.calls)))
            self.link = self.nodes.next(self.link, (), [], now)
        return [end or self._unsettled(call) for call, end in zip(self.calls, self.ends)]

    def _has_time(self) -> bool:
        return time.monotonic() + self.margin < self.until

    def _unsettled(self, call: Call) -> CartwheelError:
        if self.nodes.closed and not call.sent:
            return CartwheelError("no_node", "the client was closed")
        return unknown_add() if call.doubtful and "ticket" in call.request else call.error(self.link)

    def _turn(self) -> None:
        """Sends the queued calls to the node, and handles the replies."""
        self.turn += 1
        self.over = self.doubt = False
        most = self._measure() if self.large else None
        if not self.over:
            self._fill(most)
        while self.flying and time.monotonic() < self.until:
            self.news = False
            self.drive(lambda: self.news, self.until)
            if not self.over:
                self._fill(most)
        for index, flight in list(self.flying.items()):  # the deadline has passed
            sent = flight.attempt is not None and bool(flight.attempt.id)
            self.engine.cancel(flight)
            self._take(index, self.link, Answer(sent=sent))

    def _try(self, link: Link, request: Map, size: int = 0) -> Steps[Answer]:
        now = time.monotonic()
        connect = CONNECT if self.nodes.reach() > 1 else link.patience()
        one = Try(link, request, min(self.until, now + connect), now + self.patience, patience=self.patience, weight=size)
        return self.nodes.discovery.exchange(one, True)

    def _measure(self) -> Optional[int]:
        """Asks for the node's limit on values. Returns None if it reports none."""
        answers: List[Answer] = []

        def done(answer: Optional[Answer], error: Optional[BaseException]) -> None:
            if error is not None:
                raise error
            answers.append(answer or Answer(sent=False))
        flight = self.engine.begin(self._try(self.link, {"op": "ping"}), done)
        self.drive(lambda: bool(answers), self.until)
        self.engine.cancel(flight)
        self.over = answers[0].reply is None
        self.slow |= self.over and self.link.silent
        return value_limit(answers[0].reply)

    def _fill(self, most: Optional[int]) -> None:
        """Fills the window with calls not yet sent in this turn."""
        while self.waiting and len(self.flying) < min(self.window, self.link.window) and self.engine.has_room():
            index = self.waiting[0]
            if self.turns[index] == self.turn or not self._has_time():
                return
            self.waiting.popleft()
            call = self.calls[index]
            if most is not None and call.size > most:
                self._settle(index, call.too_large(most))
                continue
            first = self.turns[index] == 0 and call.size < LARGE and call.homes
            link = self.nodes.first(call.homes, time.monotonic()) if first else self.link
            self.turns[index] = self.turn
            self._send(index, link)

    def _send(self, index: int, link: Link) -> None:
        def done(answer: Optional[Answer], error: Optional[BaseException]) -> None:
            if error is not None:  # raised by a signal handler: it ends all calls
                raise error
            if answer is not None:
                self._take(index, link, answer)
        call = self.calls[index]
        self.nodes.traffic.resends += call.sent
        weight = int(self.answer) if call.request["op"] == "get" else call.size
        self.flying[index] = self.engine.begin(self._try(link, call.next_request(), weight), done)

    def _take(self, index: int, link: Link, answer: Answer) -> None:
        """Handles the outcome of a call's try."""
        del self.flying[index]
        self.news = True
        call = self.calls[index]
        call.sent |= answer.sent
        if answer.reply is None:
            self.slow |= link.silent  # a broken connection does not mean a slow node
            self.over |= link is self.link
            if call.write and answer.sent:
                call.doubtful = self.doubt = True
        else:
            try:
                if call.take(answer.reply, link, True):
                    self.window = min(self.window + 1, IN_FLIGHT)
                    if call.request["op"] == "add" and not call.write:
                        self._count(index, answer.reply["ticket"])
                        return
                    reply = to_reply(answer.reply)
                    if not call.write:
                        size = sum(map(len, reply.values)) + sum(len(value) for one in reply.fields.values() for value in one)
                        self.answer += (size - self.answer) / 4
                    self._settle(index, reply)
                    return
            except CartwheelError as error:
                if call.doubtful or not call.void:
                    counts = call.doubtful and "ticket" in call.request
                    self._settle(index, unknown_add() if counts else error)
                    return
            self.margin = min(RETRY, self.patience / 2)
            if call.status in ("unknown", "timeout"):
                self.slow = True
                self.window = max(min(SLOW_WINDOW, self.window), self.window // 2)
            elif call.status == "overloaded":
                self.window = max(1, self.window // 2)
        if "ticket" in call.request and not call.doubtful:  # the ticket's node may have ended
            call.request, call.write = ticket_request(call.request), False
        self.waiting.append(index)

    def _count(self, index: int, ticket: bytes) -> None:
        """Makes an add that has got its ticket the next call of this turn."""
        call = self.calls[index]
        call.request, call.write = {**self.requests[index], "ticket": ticket}, True
        call.sent = False
        self.nodes.traffic.requests += 1
        self.turns[index] -= 1
        self.waiting.appendleft(index)

    def _settle(self, index: int, end: Union[Reply, CartwheelError]) -> None:
        self.ends[index] = end
        self.left -= 1
        self.until = time.monotonic() + self.timeout
