"""many.py - Client.many: a batch of concurrent calls.

A call that no node has settled is repeated in the next round. The rounds go on until the time-out,
which restarts with each settled call. A write keeps its put_id, so repeats add no siblings. An add
is two requests, one after the other: the first gets its ticket.
"""
from __future__ import annotations

import time
from collections import deque
from functools import partial
from typing import Deque, Dict, List, Optional, Union

from .calls import SHED, SHED_MOST, Call, CartwheelError, Reply, Steps, received_of, ticket_request, to_reply, too_late, unknown_add
from .engine import Engine, Flight
from .link import LOOK, RETRY, Map
from .threads import Caller

REPLY_BYTES = 1 << 20  # assumed size of a get's reply, at first


class Many:
    def __init__(self, engine: Engine, requests: List[Map], timeout: float, caller: Caller) -> None:
        self.engine, self.nodes, self.timeout, self.caller = engine, engine.nodes, timeout, caller
        self.drive = partial(caller.threads.drive, caller)
        self.requests = requests
        self.calls: Dict[int, Call] = {}  # those that have begun, and have not succeeded
        self.ends: List[Union[Reply, CartwheelError, None]] = [None] * len(requests)
        self.waiting: Deque[int] = deque(range(len(requests)))
        self.flying = 0
        self.answer = REPLY_BYTES    # expected size of a get's reply, from recent replies
        self.pause = SHED            # between two rounds
        self.denied = False          # The nodes refuse the token.
        self.until, self.margin = time.monotonic() + timeout, min(RETRY, timeout / 4)

    def run(self) -> List[Union[Reply, CartwheelError]]:
        if all(one["op"] == "get" for one in self.requests):
            self._read()
        while self.waiting and self.engine.has_room() and self.ends[self.waiting[0]] is None:
            self.until = time.monotonic() + self.timeout  # No node could answer yet.
            self._begin(self.waiting.popleft())
        while self.flying or self._goes_on():
            self._round()
        return [self._unsent(self._call(index)) if end is None else end for index, end in enumerate(self.ends)]

    def _read(self) -> None:
        """Offers one window of gets after the other to `read_alone`, until a call is slow or fails, or that gains nothing twice in a row."""
        misses = 0
        while self.waiting and misses < 2 and not self.calls:
            some = [self.waiting.popleft() for _ in range(min(len(self.waiting), self.engine.room(self.answer)))]
            found = self.caller.threads.read_alone([self.requests[index] for index in some], self.timeout)
            self.until, misses = time.monotonic() + self.timeout, 0 if found else misses + 1
            for place, index in enumerate(some):
                if place not in found:
                    self._begin(index)
            for place, reply in found.items():
                self.ends[some[place]] = to_reply(reply)
                self._expect(received_of(reply))
            if self.flying:
                self.drive(lambda: not self.flying, time.monotonic() + 4 * LOOK)

    def _expect(self, received: int) -> None:
        self.answer += (received - self.answer) // 4

    def _call(self, index: int) -> Call:
        if index not in self.calls:
            request = self.requests[index]
            self.calls[index] = Call(self.nodes, ticket_request(request) if request["op"] == "add" else request, self.timeout)
        return self.calls[index]

    def _begin(self, index: int) -> None:
        self.flying += 1
        self.engine.begin(Flight(self._steps(index), partial(self._take, index), self.engine.has_room(), owner=self.caller))

    def _has_room(self) -> bool:
        """Another batch may keep the window full. This one then has one call beside the window, like any thread."""
        return not self.flying or self.engine.has_room()

    def _goes_on(self) -> bool:
        has_time = time.monotonic() + self.margin < self.until
        return has_time and bool(self.waiting) and not self.nodes.closed and not self.denied

    def _round(self) -> None:
        """Begins each waiting call once. Returns when the next round is due, or the batch is over."""
        for _ in range(len(self.waiting)):
            while (goes_on := self._goes_on()) and not self._has_room():
                self.drive(self._has_room, self.until)
            if not goes_on:
                break
            self._begin(self.waiting.popleft())
        self.drive(lambda: not self.flying or self._goes_on(), float("inf"))
        if self._goes_on():
            self.drive(lambda: False, min(self.until, time.monotonic() + self.pause))
            self.pause = min(2 * self.pause, SHED_MOST)

    def _unsent(self, call: Call) -> CartwheelError:
        if self.nodes.closed:
            return CartwheelError("no_node", "the client was closed")
        if self.denied:
            call.deny()
        return call.error(self.nodes.given[0])

    def _steps(self, index: int) -> Steps[Reply]:
        call, request = self._call(index), self.requests[index]
        if request["op"] == "get":
            call.weight = self.answer
        if request["op"] == "add" and not call.doubtful:
            if call.write:  # The ticket's node may have ended.
                call = self.calls[index] = Call(self.nodes, ticket_request(request), self.timeout)
            ticket = (yield from call.steps(self.until))["ticket"]
            if time.monotonic() + self.margin >= self.until:
                call.unsettled = True  # Another call may still prolong the batch.
                raise too_late()
            call = self.calls[index] = Call(self.nodes, {**request, "ticket": ticket}, self.timeout)
        found = yield from call.steps(self.until)
        if not call.write:
            self._expect(call.received)
        return to_reply(found)

    def _take(self, index: int, reply: Optional[Reply], error: Optional[BaseException]) -> None:
        if error is not None and not isinstance(error, CartwheelError):  # of a signal handler
            raise error
        call = self.calls.pop(index) if reply is not None else self._call(index)
        self.flying -= 1
        self.ends[index] = reply if reply is not None else unknown_add() if call.doubtful and "ticket" in call.request else error
        if error and (call.unsettled or (call.void and not call.doubtful)):
            self.denied |= call.status == "forbidden"
            self.waiting.append(index)
        else:
            self.until, self.pause = time.monotonic() + self.timeout, SHED
