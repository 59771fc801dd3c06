"""sale.py - a flash sale on slow disks. Buyers come through all gateways, and get an article if DECR answers 0 or more.

All nodes are up, so each article behaves as in one Redis: buyers may wait or get errors, but nothing merges. Every other
article has an exact key. SET NX stores the stock, so that a default key is decided also across regions.

Hundreds of commands are open at once, which is too much for the search of one_order.py. Falling numbers need none.
"""
import asyncio
import contextlib
import itertools
import math
import re
import time

import clients
import outages
import overload
from checker import Finding
from history import DONE, EXACT, MERGE, REFUSED, Command
from libraries import Line
from real_redis import encode
from rig import Gateway
from users import Shop

STOCKS = range(10, 50, 5)  # of the articles, which so run out at different times
TWINS = 2  # further gateways for the sale; two rivals alone seldom starve each other
BUYERS_RATE, SALE_SECONDS = 80, 7


def judge(buys, stock, until):
    """The findings in the DECRs of one article. Those that were answered after `until` may have merged."""
    sent = [one for one in buys if one.outcome != REFUSED]
    done = sorted((one for one in sent if one.outcome == DONE and one.ended <= until), key=lambda one: -one.reply)
    sold = sum(one.reply >= 0 for one in done)
    if sold > stock:
        yield Finding("oversold", "%s: %d were sold, of a stock of %d" % (buys[0].key, sold, stock))
    latest = None  # Of the buyers with higher numbers, it began last.
    for higher, buy in zip([None, *done], done):
        if not 0 < stock - buy.reply <= sum(one.began < buy.ended for one in sent):
            wrong = "%s, from a stock of %d" % (buy, stock)
        elif higher and (higher.reply == buy.reply or buy.ended < latest.began):
            wrong = "%s; %s" % (buy, higher if higher.reply == buy.reply else latest)
        else:
            latest = max(latest or buy, buy, key=lambda one: one.began)
            continue
        yield Finding("misordered-stock", "%s: no order explains %s" % (buy.key, wrong))
        return


class Buyers:
    """Each has a connection to a Redis gateway to itself."""

    def __init__(self, rig, gateways, keys, rng):
        self.idle, self.numbers = [(one.address, []) for one in gateways], itertools.count()
        self.rig, self.gateways, self.keys, self.rng = rig, gateways, keys, rng

    async def ask(self, number, request):
        """The reply, which has one line; or nothing."""
        address, idle = self.idle[number % len(self.idle)]
        line, reply = idle.pop() if idle else None, b""

        async def exchange():
            nonlocal line
            line = line or await asyncio.open_connection(*address)
            line[1].write(request)
            return await line[0].readline()
        with contextlib.suppress(OSError, asyncio.TimeoutError):
            reply = await asyncio.wait_for(exchange(), clients.HANG_SECONDS)
        if reply:
            idle.append(line)
        elif line:
            line[1].close()
        return reply

    async def visit(self):
        number, history = next(self.numbers), self.rig.history
        buy = Command(self.rng.choice(self.keys), ("DECR",), self.gateways[number % len(self.gateways)].name, history.now())
        reply = await self.ask(number, encode(("DECR", buy.key)))
        buy.ended = history.now()
        if reply.startswith(b":"):
            buy.outcome, buy.reply = DONE, int(reply[1:])
        elif reply.startswith(b"-TRYAGAIN"):
            buy.outcome = REFUSED
        return buy

    async def arrive(self):
        """An open loop: no buyer waits for an earlier one. Returns the visits, which may still run."""
        began, visits = time.monotonic(), []
        while (passed := time.monotonic() - began) < SALE_SECONDS:
            visits += [asyncio.create_task(self.visit()) for _ in range(len(visits), 1 + int(passed * BUYERS_RATE))]
            await asyncio.sleep(0.005)
        return visits

    def close(self):
        for _, idle in self.idle:
            for _, writer in idle:
                writer.close()


class Sale(overload.SlowDisks):
    name, flush_ms = "sale", 100
    judged = False

    def ask(self, gateway, *words):
        with contextlib.closing(Line(Shop(self.rig.history), gateway)) as line:
            return line.ask(*words)

    def merges(self):
        return sum(int(re.search(rb"%s(\d+)" % MERGE.encode(), self.ask(one, "INFO", "stats"))[1]) for one in self.gateways)

    def prepare(self):
        self.twins = [Gateway(one.name + "1", one.words[3:], one.program, self.rig.folder) for one in self.rig.redis[:TWINS]]
        self.gateways = [*self.rig.redis, *self.twins]
        for twin in self.twins:
            twin.environment = self.rig.redis[0].environment
            twin.launch()
        self.stocks = {"stock%s%d" % (EXACT if stock % 2 else "/", stock): stock for stock in STOCKS}
        for key, stock in self.stocks.items():
            self.rig.need(lambda: self.ask(self.rig.redis[0], "SET", key, stock, "NX") or  # An earlier try may have been stored.
                          self.ask(self.rig.redis[0], "SET", key, stock, "NX", "GET"), "unreadable")
        self.rig.need(lambda: all(self.ask(one, "PING") for one in self.twins), "gateway-never-listens")
        if self.rig.outages.first_after(now := self.rig.history.now()) <= now:  # The last one still counts, or the machine has stalled.
            self.rig.wait_healthy()
            self.rig.go_on(outages.MEMORY_SECONDS)

    async def sell(self):
        with contextlib.closing(Buyers(self.rig, self.gateways, list(self.stocks), self.rng)) as buyers:
            return await asyncio.gather(*await buyers.arrive())

    def check(self):
        began, merges = self.rig.history.now(), self.merges()
        buys = asyncio.run(self.sell())
        merges = self.merges() - merges
        self.rig.go_on(1)  # A stall that has just ended is marked by then.
        until = self.rig.outages.first_after(began) if merges else math.inf
        served = sum(one.outcome == DONE for one in buys)
        text = "%d of %d buyers got a number; %d commands merged" % (served, len(buys), merges)
        self.rig.history.tell(text + ("" if until == math.inf else ", which an outage from %.2f s excuses" % until))
        self.judged = served and until == math.inf
        if merges and until == math.inf:
            self.rig.findings.append(Finding("needless-merge", "with all nodes up, " + text))
        for key, stock in self.stocks.items():
            self.rig.findings += judge([one for one in buys if one.key == key], stock, math.inf if EXACT in key else until)

    def end(self):
        super().end()
        for twin in self.twins:
            twin.kill()

    def struck(self):
        return bool(self.evidence and self.judged)
