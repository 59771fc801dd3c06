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
import resource
import signal
import socket
import statistics
import time

import zmq.asyncio

import clients
import harness
from checker import Finding
from cluster import connect
from faults import Fault
from real_redis import encode

PIPELINES, PIPELINE_COMMANDS = 8, 400
CLIENT_SECONDS = 2  # then a client of the burst hangs up
MEASURE_SECONDS = 3
BURST_FACTOR, LIGHT_FACTOR = 3, 0.1  # of the capacity
MIN_BURST_RATE = 400  # a second; on a busy machine the measured capacity may be far too low
BURST_SECONDS, RECOVERY_SECONDS, LIGHT_SECONDS = 6, 5, 3
MIN_GOODPUT = 0.3  # of the capacity, which other rounds on the machine change from second to second
MIN_SERVED = 0.9  # of the light load before a burst, and of that share after it
ABANDONED_WRITES = 8  # for each gateway
PAUSE_SECONDS = clients.CALL_MS / 1000 + 1.5  # beyond each gateway's time-out


def increment(number, field):
    return encode(("HINCRBY", "peak/%d" % (number % (PIPELINES * PIPELINE_COMMANDS)), field, 1))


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
            writer.writelines(increment(turn + PIPELINES * number, "batch") for number in range(PIPELINE_COMMANDS))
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


class Load:
    """A subclass has `visit`, which tells whether one request was served in time, and `close`."""
    measuring_clients = 32

    async def capacity(self):
        began = time.monotonic()

        async def client():
            served = 0
            while time.monotonic() < began + MEASURE_SECONDS:
                served += await self.visit()
            return served
        return sum(await asyncio.gather(*(client() for _ in range(self.measuring_clients)))) / (time.monotonic() - began)

    async def arrive(self, rate, seconds):
        """An open loop: no visitor waits for an earlier one. Returns the visits, which may still run."""
        began, visits = time.monotonic(), []
        while (passed := time.monotonic() - began) < seconds:
            visits += [asyncio.create_task(self.visit()) for _ in range(len(visits), 1 + int(passed * rate))]
            await asyncio.sleep(0.005)
        return visits


class Visitors(Load):
    """Each has a connection to a Redis gateway to itself, and sends one increment."""

    def __init__(self, rig, gateways=None):
        self.idle = [(one.address, []) for one in gateways or rig.redis]
        self.numbers = itertools.count()

    async def ask(self, number, request, seconds):
        """The reply, which has one line; or nothing."""
        address, idle = self.idle[number % len(self.idle)]
        line, reply = idle.pop() if idle else None, b""

        async def exchange():
            nonlocal line
            line = line or await asyncio.open_connection(*address)
            line[1].write(request)
            return await line[0].readline()
        with contextlib.suppress(OSError, asyncio.TimeoutError):
            reply = await asyncio.wait_for(exchange(), seconds)
        if reply:
            idle.append(line)
        elif line:
            line[1].close()
        return reply

    async def visit(self):
        number = next(self.numbers)
        return (await self.ask(number, increment(number, "burst"), CLIENT_SECONDS)).startswith(b":")

    def close(self):
        for _, idle in self.idle:
            for _, writer in idle:
                writer.close()


class Callers(Load):
    """Puts of new keys, each followed by a get, through one DEALER for each node. None is sent again."""
    measuring_clients = 256  # Fewer would only wait for flushes.

    def __init__(self, rig):
        self.clients = [rig.stack.enter_context(contextlib.closing(connect(node))) for node in rig.members]
        self.sockets = [zmq.asyncio.Socket.from_socket(one.socket) for one in self.clients]
        self.readers = [asyncio.create_task(self.read(one)) for one in self.sockets]
        self.numbers, self.waiting = itertools.count(), {}

    async def read(self, source):
        while True:
            reply = harness.unpack((await source.recv_multipart())[-1])
            if not (waiter := self.waiting.pop(reply["id"])).done():
                waiter.set_result(reply["status"])

    async def visit(self):
        number = next(self.numbers)
        request = {"op": "get"} if number % 2 else {"op": "put", "value": b"x"}
        request.update(id=number, key=b"peak/plain/%d" % (number // 2), timeout=1000 * CLIENT_SECONDS)
        self.waiting[number] = waiter = asyncio.get_running_loop().create_future()
        with contextlib.suppress(zmq.Again, asyncio.TimeoutError):
            await self.sockets[number % len(self.sockets)].send_multipart([b"", harness.pack(request)], zmq.DONTWAIT)
            return await asyncio.wait_for(waiter, CLIENT_SECONDS) in harness.FINE
        return False

    def close(self):
        for reader in self.readers:
            reader.cancel()
        # Only the client may close its socket, once the loop has ended. A second close by the shadow would hit a newer socket.
        for one in self.clients:
            one.socket.disconnect(one.endpoint)


class Burst(SlowDisks):
    name, load = "burst", Visitors
    judged = False

    async def phases(self):
        """The capacity, and the outcomes before the burst, in its second half, and after the time to recover."""
        with contextlib.closing(self.load(self.rig)) as visitors:
            capacity = await visitors.capacity()
            light = LIGHT_FACTOR * capacity, LIGHT_SECONDS
            burst = max(BURST_FACTOR * capacity, MIN_BURST_RATE), BURST_SECONDS / 2
            visits = [await visitors.arrive(*phase) for phase in (light, burst, burst, (light[0], RECOVERY_SECONDS), light)]
            before, _, during, _, after = [await asyncio.gather(*one) for one in visits]
        return capacity, before, during, after

    def check(self):
        resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
        capacity, before, during, after = asyncio.run(self.phases())
        goodput = sum(during) / (BURST_SECONDS / 2)
        text = "capacity %d/s; served: %d of %d before the burst, %d/s in its second half, %d of %d from %d s after it" % (
            capacity, sum(before), len(before), goodput, sum(after), len(after), RECOVERY_SECONDS)
        self.rig.history.tell(text)
        self.judged = statistics.fmean(before) >= MIN_SERVED  # or the machine is too busy for the light load
        if self.judged and goodput < MIN_GOODPUT * capacity:
            self.rig.findings.append(Finding(self.name + "-collapses", text))
        if self.judged and statistics.fmean(after) < MIN_SERVED * statistics.fmean(before):
            self.rig.findings.append(Finding(self.name + "-outlasts", text))

    def struck(self):
        return self.evidence and self.judged


class PlainBurst(Burst):
    name, load = "plain-burst", Callers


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
            self.rig.go_on(CLIENT_SECONDS)
            replaced = [key for key in confirmed if other.pipeline([("GET", key)]) == [("$", b"old")]]
        for gateway, times in collections.Counter(self.lines[key][0] for key in replaced).items():
            self.rig.findings.append(Finding("late-write-" + gateway.words[0], "%s has replaced %d of %d confirmed values" % (
                gateway.name, times, ABANDONED_WRITES)))

    def end(self):
        for one in self.gateways:
            one.process.send_signal(signal.SIGCONT)


ALL = (PausedGateway, SlowDisks, Burst, PlainBurst)
