"""writers.py - clients that add, put and delete while nodes and wires fail, and what must be there afterwards.

Three kinds, one operation of each under way: an Adder reads a set, adds an element that nobody has added, and puts the
union back (sets as values, elements in lines); a Putter puts blindly, each time with another put_id; a Deleter puts a
value and deletes it with the context of that. What was acknowledged must be there at the end, what was not sent must not,
and a value that an acknowledged delete covered must stay away.
"""
import os
import time

import zmq

from harness import check_reply, unpack
from load import Target

PATIENCE = 1.2  # seconds until a client gives a reply up; its node is told less
TIMEOUT_MS = 900
SETS = 30
PAUSE = 0.01


class Writer:
    """What all have in common: one request at a time, to a node that it draws for each."""

    def __init__(self, number, rng):
        self.number = number
        self.rng = rng
        self.sent = 0.0
        self.flight = None  # (request, target, tries)
        self.ready = 0.0
        self.made = 0

    def begin(self):
        """The next request."""
        raise NotImplementedError

    def done(self, request, reply):
        """Its reply, or None when all tries went without one."""
        raise NotImplementedError

    def after(self, tries):
        """Whether a write without an answer is sent again; some are left as they are."""
        return tries < 3 and self.rng.random() < 0.6


class Adder(Writer):
    def __init__(self, number, rng, sets):
        super().__init__(number, rng)
        self.sets = sets  # key -> (acknowledged elements, sent elements)
        self.element = None

    def begin(self):
        key = b"set%d" % self.rng.randrange(SETS)
        self.element = None
        return {"op": "get", "key": key}

    def done(self, request, reply):
        acknowledged, sent = self.sets.setdefault(request["key"], (set(), set()))
        if request["op"] == "get":
            if reply is None or reply["status"] not in ("ok", "not_found"):
                return None
            held = set().union(*(value.split(b"\n") for value in reply["values"]))
            assert held <= sent, "%r holds what nobody sent: %r" % (request["key"], held - sent)
            self.made += 1
            self.element = b"%d.%d" % (self.number, self.made)
            sent.add(self.element)
            return {"op": "put", "key": request["key"], "value": b"\n".join(sorted(held | {self.element})),
                    "context": reply["context"], "put_id": os.urandom(16)}
        if reply is not None and reply["status"] == "ok":
            acknowledged.add(self.element)
        return None

    @staticmethod
    def check(sets, values):
        """`values`: key -> the values at the end. Returns how many acknowledged elements there were."""
        number = 0
        for key, (acknowledged, sent) in sets.items():
            held = set().union(*(value.split(b"\n") for value in values[key]))
            assert acknowledged <= held, "%r lost %r" % (key, sorted(acknowledged - held))
            assert held <= sent, "%r holds what nobody sent: %r" % (key, sorted(held - sent))
            number += len(acknowledged)
        return number


class Putter(Writer):
    def __init__(self, number, rng, blind):
        super().__init__(number, rng)
        self.blind = blind  # key -> (acknowledged values, sent values)

    def begin(self):
        self.made += 1
        key = b"blind%d.%d" % (self.number, self.made // 8)
        value = b"%d" % self.made
        self.blind.setdefault(key, (set(), set()))[1].add(value)
        return {"op": "put", "key": key, "value": value, "put_id": os.urandom(16)}

    def done(self, request, reply):
        if reply is not None and reply["status"] == "ok":
            self.blind[request["key"]][0].add(request["value"])

    @staticmethod
    def check(blind, values):
        for key, (acknowledged, sent) in blind.items():
            held = values[key]
            assert len(set(held)) == len(held), "%r shows a value twice: %r" % (key, held)
            assert acknowledged <= set(held) <= sent, "%r holds %r, not all of %r" % (key, held, sorted(acknowledged))
        return sum(len(acknowledged) for acknowledged, _ in blind.values())


class Deleter(Writer):
    """A key lives for a few rounds, and is left as it is where an answer was no plain yes."""

    def __init__(self, number, rng, deleted):
        super().__init__(number, rng)
        self.deleted = deleted  # key -> {value: "deleted" or "open"}
        self.key = None
        self.context = b""
        self.round = 0

    def begin(self):
        if self.key is None:
            self.made += 1
            self.key, self.context, self.round = b"gone%d.%d" % (self.number, self.made), b"", 0
            self.deleted[self.key] = {}
        self.round += 1
        value = b"%d" % self.round
        self.deleted[self.key][value] = "open"
        return {"op": "put", "key": self.key, "value": value, "context": self.context, "put_id": os.urandom(16)}

    def done(self, request, reply):
        states = self.deleted[request["key"]]
        if reply is None or reply["status"] != "ok":
            self.key = None
            return None
        self.context = reply["context"]
        if request["op"] == "put":
            return {"op": "delete", "key": request["key"], "context": reply["context"]}
        states[b"%d" % self.round] = "deleted"
        if self.round == 4:
            self.key = None
        return None

    @staticmethod
    def check(deleted, values):
        """Returns how many deletes were checked."""
        number = 0
        for key, states in deleted.items():
            for value in values[key]:
                assert value in states, "%r holds what nobody sent: %r" % (key, value)
                assert states[value] != "deleted", "%r was deleted and is back: %r" % (key, value)
            number += sum(state == "deleted" for state in states.values())
        return number


class Crowd:
    """Writers on all nodes. Call `run` again and again, with what else there is to do in between."""

    def __init__(self, nodes, rng, adders=10, putters=3, deleters=6):
        self.targets = [Target(node) for node in nodes]
        self.rng = rng
        self.sets, self.blind, self.deleted = {}, {}, {}
        self.writers = [Adder(number, rng, self.sets) for number in range(adders)]
        self.writers += [Putter(number, rng, self.blind) for number in range(putters)]
        self.writers += [Deleter(number, rng, self.deleted) for number in range(deleters)]
        self.flights = {}  # id -> writer
        self.last_id = 0
        self.counts = {}  # status or "silent" -> replies
        self.open = True

    def close(self):
        for target in self.targets:
            target.close()

    def send(self, writer, request, target=None, tries=1):
        target = target or self.rng.choice(self.targets)
        self.last_id += 1
        writer.flight = (request, target, tries, self.last_id)
        writer.sent = time.monotonic()
        self.flights[self.last_id] = writer
        target.send({**request, "id": self.last_id, "timeout": TIMEOUT_MS})

    def settle(self, writer, reply):
        """The end of a try: its reply, or None."""
        request, target, tries, number = writer.flight
        del self.flights[number]
        writer.flight = None
        status = reply["status"] if reply else "silent"
        self.counts[status] = self.counts.get(status, 0) + 1
        write = request["op"] != "get"
        unsure = reply is None or reply["status"] in ("unknown", "overloaded", "unavailable", "read_only")
        if write and unsure and writer.after(tries):
            self.send(writer, {**request, "again": True}, target if self.rng.random() < 0.7 else None, tries + 1)
            return
        following = writer.done(request, reply)
        if following is not None:
            self.send(writer, following)
        else:
            writer.ready = time.monotonic() + (PAUSE if reply and not unsure else 10 * PAUSE)

    def step(self, seconds):
        poller = zmq.Poller()
        for target in self.targets:
            poller.register(target.socket, zmq.POLLIN)
        ready = dict(poller.poll(int(1000 * seconds) + 1))
        for target in self.targets:
            while target.socket in ready and target.socket.poll(0):
                reply = unpack(target.socket.recv_multipart()[1])
                check_reply(reply, None)
                if reply.get("id") in self.flights:
                    self.settle(self.flights[reply["id"]], reply)
        now = time.monotonic()
        for writer in self.writers:
            if writer.flight and now - writer.sent > PATIENCE:
                self.settle(writer, None)
            elif not writer.flight and self.open and writer.ready <= now:
                self.send(writer, writer.begin())

    def run(self, seconds):
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            self.step(min(0.02, max(0.0, end - time.monotonic())))

    def finish(self):
        """Begins nothing more, and waits for what is under way."""
        self.open = False
        while any(writer.flight for writer in self.writers):
            self.step(0.05)

    def keys(self):
        return [*self.sets, *self.blind, *self.deleted]

    def check(self, values):
        """Against the values that all keys have in the end. Returns a line of what was checked."""
        elements = Adder.check(self.sets, values)
        blind = Putter.check(self.blind, values)
        deletes = Deleter.check(self.deleted, values)
        return "%d elements and %d blind values are there, %d deleted values stay away; %s" % (
            elements, blind, deletes, ", ".join("%s %d" % pair for pair in sorted(self.counts.items())))
