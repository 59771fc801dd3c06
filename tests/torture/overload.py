"""overload.py - faults in which nothing is down, each with what the manual promises meanwhile.

    slow-disks      of all nodes, in reads and flushes; a batch is slowed, and no command of it fails
    burst           on such disks, three times their capacity or more; work completes, and soon afterwards all is as before
    plain-burst     the same with gets and puts, straight to the nodes
    paused-gateway  a write whose client has hung up does not replace a newer, confirmed one

Rates are held to a capacity that was measured just before. The users go on, and their history is judged as always.
"""
import asyncio
import collections
import contextlib
import itertools
import os
import signal
import socket
import statistics

import burst
import clients
from checker import Finding
from faults import Fault
from real_redis import encode

PIPELINES, PIPELINE_COMMANDS = 8, 400
MIN_GOODPUT = 0.3  # of the capacity, which other rounds on the machine change from second to second
MIN_SERVED = 0.9  # of the light load before a burst, and of that share after it
ABANDONED_WRITES = 8  # for each gateway
PAUSE_SECONDS = clients.CALL_MS / 1000 + 1.5  # beyond each gateway's time-out
LATE_WRITE_SECONDS = 2  # for a gateway to send what it has found after its pause


class SlowDisks(Fault):
    name, flush_ms, outage = "slow-disks", 20, False

    def begin(self):
        order = "fsync fdatasync slow %d\n" % self.flush_ms
        self.size = len(order)
        for node in self.rig.members:
            with open(node.order, "w") as file:
                file.write(order)
        return "on all nodes, a flush takes %d ms" % self.flush_ms

    async def pipeline(self, turn):
        reader, writer = await asyncio.open_connection(*self.rig.redis[turn % len(self.rig.redis)].address)
        with contextlib.closing(writer):
            writer.writelines(encode(("HINCRBY", "peak/%d" % (turn + PIPELINES * number), "batch", 1)) for number in range(PIPELINE_COMMANDS))
            return [await reader.readline() for _ in range(PIPELINE_COMMANDS)]

    async def batch(self):
        replies = await asyncio.wait_for(asyncio.gather(*map(self.pipeline, range(PIPELINES))), clients.HANG_SECONDS)
        return list(itertools.chain(*replies))

    def check(self):
        replies = asyncio.run(self.batch())
        wrong = collections.Counter(one for one in replies if one != b":1\r\n")
        if wrong:
            self.rig.findings.append(Finding("batch-fails", "%d of %d increments of new fields, most of them with %r" % (
                wrong.total(), len(replies), wrong.most_common(1)[0][0])))

    def end(self):
        for node in self.rig.members:
            self.evidence |= os.path.getsize(node.order) > self.size
            os.unlink(node.order)


def judge_burst(figures):
    """Returns the broken promises, or None if the machine was too busy for the light load or for the clients."""
    before, after = statistics.fmean(figures.before), statistics.fmean(figures.after)
    if before < MIN_SERVED or figures.lag > burst.MAX_LAG_SECONDS:
        return None
    return ["collapses"] * (figures.goodput < MIN_GOODPUT * figures.capacity) + ["outlasts"] * (after < MIN_SERVED * before)


class Burst(SlowDisks):
    name = "burst"
    judged = False

    def measure(self):
        return burst.measure(burst.Increments, [one.address for one in self.rig.redis])

    def check(self):
        figures = self.measure()
        self.rig.history.tell(str(figures))
        broken = judge_burst(figures)
        self.judged = broken is not None
        self.rig.findings += [Finding("%s-%s" % (self.name, one), str(figures)) for one in broken or ()]

    def struck(self):
        return self.evidence and self.judged


class PlainBurst(Burst):
    name = "plain-burst"

    def measure(self):
        return burst.measure(burst.GetsAndPuts, {node.client_endpoint: node.client_class for node in self.rig.members})


class PausedGateway(Fault):
    """One Redis gateway, and the HTTP gateway if there is one."""
    name = "paused-gateway"

    def begin(self):
        paused, self.other = self.rng.sample(self.rig.redis, 2)
        self.gateways = [paused, *(one for one in self.rig.gateways if one not in self.rig.redis)]
        self.lines = {"peak/%s/%d" % (one.name, number): (one, socket.create_connection(one.address))
                      for one in self.gateways for number in range(ABANDONED_WRITES)}
        for one in self.gateways:
            one.process.send_signal(signal.SIGSTOP)
            os.waitid(os.P_PID, one.process.pid, os.WSTOPPED | os.WEXITED | os.WNOWAIT)
        return "SIGSTOP for " + " and ".join(one.name for one in self.gateways)

    def abandon(self):
        for key, (gateway, line) in self.lines.items():
            with line:
                line.sendall(encode(("SET", key, "old")) if gateway in self.rig.redis else
                             b"PUT /keys/%s HTTP/1.1\r\nHost: %s:%d\r\nContent-Length: 3\r\n\r\nold" % (
                                 key.encode(), gateway.address[0].encode(), gateway.address[1]))

    def check(self):
        self.abandon()
        self.rig.go_on(PAUSE_SECONDS)
        with contextlib.closing(clients.Redis(self.other.address)) as other:
            other.connect()
            confirmed = [key for key in self.lines if other.pipeline([("SET", key, "new")]) == [("+", b"OK")]]
            self.evidence = bool(confirmed)
            self.end()
            self.rig.go_on(LATE_WRITE_SECONDS)
            replaced = [key for key in confirmed if other.pipeline([("GET", key)]) == [("$", b"old")]]
        for gateway, times in collections.Counter(self.lines[key][0] for key in replaced).items():
            self.rig.findings.append(Finding("late-write-" + gateway.words[0], "%s has replaced %d of %d confirmed values" % (
                gateway.name, times, ABANDONED_WRITES)))

    def end(self):
        for one in self.gateways:
            one.process.send_signal(signal.SIGCONT)


ALL = (PausedGateway, SlowDisks, Burst, PlainBurst)
