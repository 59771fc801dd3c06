"""libraries.py - users that send what the libraries of Redis send, through all gateways at once.

Racers keep a common beat. On each beat some of them turn to the same key, so their commands meet within a
millisecond or two. Keys are given up after some beats, which keeps one_order.py fast and its excuses short.

    token    SET, and redeemed by MULTI GET DEL EXEC or GETDEL
    id       INCR
    rate     INCR with EXPIRE: one after the other, in a MULTI, or in a script
    saved    a session: SET, SET NX, SET XX, EXPIRE, DEL
    mutex    SET NX, and scripts that extend and release it
    number   SET, INCR, DEL, GETSET and conditions, mixed
    watched  WATCH, GET and MULTI, beside SET and DEL
    members  a set
    fields   a hash, with counters
    ranks    a sorted set, with whole and other increments, and pops
    logout   no race: SET through one gateway, DEL through the next, then EXISTS

These keys live about as long as a few commands take, so that commands meet their expiry on any machine:

    lease    SET NX PX, and scripts that prolong and release it
    window   a script that counts, and gives the first count an expiry time
    login    a hash; scripts make it, and touch and renew it if it exists
    cached   only exact: each way to set, keep, remove and read an expiry time

Each kind has default keys and exact ones. Outside the stories of production, only the exact ones are used.
"""
import contextlib
import itertools
import math
import random
import re
import threading

import clients
import one_redis
import real_redis
from checker import Finding
from history import DONE, EXACT, MERGE, REFUSED, RESEND, UNKNOWN, Mark
from users import TTL_SECONDS

RACERS, EXACT_RACERS = 3, 2  # for each gateway; if all keys are exact
BEAT_SECONDS, SPREAD_SECONDS = 0.07, 0.003
TURNOUT = 0.5  # the share of the racers on a beat
KEY_BEATS = 40
KINDS = ("token", "id", "rate", "saved", "mutex", "number", "watched", "members", "fields", "ranks")
EXPIRING_KINDS = ("lease", "window", "login")
EXACT_SHARE = 0.4  # of the beats
EDGE_COMMANDS = 4  # in a visit of a key that expires
MAX_LIFE_MS = 1000
HOT_KINDS = ("id", "members", "fields", "ranks")
HOT_PAUSE_SECONDS = 0.03
LOGOUTS, LOGOUT_PAUSE_SECONDS = 5, 0.2
SAMPLE_SECONDS = 0.025
LAST_READS = {"members": ("SMEMBERS",), "fields": ("HGETALL",), "login": ("HGETALL",), "ranks": one_redis.RANKING}
PIPELINE = 100
TTL = str(TTL_SECONDS)


class Line(clients.Redis):
    """A connection whose commands go into the history."""

    def __init__(self, shop, gateway):
        super().__init__(gateway.address)
        self.shop, self.history, self.gateway = shop, shop.history, gateway.name

    def note(self, command, replies):
        command.ended = self.history.now()
        content = replies[-1][1]
        errors = [text.decode() for kind, text in (*replies, *(content if isinstance(content, list) else ())) if kind == "-"]
        if not errors:
            command.reply = one_redis.reply_of(command.words, real_redis.plain(replies[-1]), self.history.epoch_ms)
            command.outcome = REFUSED if command.words[0] == "WATCHED" and content is None else DONE
            return
        command.reply = errors[0]
        if all(one.startswith("TRYAGAIN") for one in errors) and not isinstance(content, list):
            command.outcome = REFUSED
        elif not re.match("TRYAGAIN|(ERR|UNKNOWN) the outcome is unknown(?!.*malformed)", errors[0]):
            self.shop.findings.append(Finding("answer-error", "%s: %s" % (command.key, command), command.key))

    def send(self, pairs, **more):
        """A pipeline of (key, words). Returns the commands with their outcomes."""
        commands = [self.history.command(key, words, gateway=self.gateway, **more) for key, words in pairs]
        wires = [one_redis.on_the_wire(words, key, self.history.epoch_ms) for key, words in pairs]
        try:
            self.connect()
            self.socket.sendall(b"".join(map(real_redis.encode, itertools.chain(*wires))))
            for command, wire in zip(commands, wires):
                self.note(command, [self.receive() for _ in wire])
        except (ConnectionError, AssertionError) as error:
            self.close()
            for command in commands:
                if command.ended == math.inf:
                    command.ended, command.reply, command.broken = self.history.now(), repr(error), True
                    command.outcome = REFUSED if isinstance(error, ConnectionRefusedError) else UNKNOWN
        return commands

    def ask(self, *words):
        """A command that is no part of the history. Returns None if it fails."""
        try:
            self.connect()
            kind, content = self.pipeline([words])[0]
            return None if kind == "-" else content
        except (ConnectionError, AssertionError):
            return self.close()


class Racer:
    def __init__(self, shop, name, line, seed, exact_share=0):
        self.shop, self.name, self.line, self.seed, self.exact_share = shop, name, line, seed, exact_share
        self.rng = random.Random("%s %s" % (seed, name))
        self.busy = threading.Lock()
        self.key, self.doubted = "", set()  # the keys on which a command of this user may still take effect
        self.took = 0.0  # the time of its last command

    def do(self, *words, **more):
        """Returns the command if it was answered."""
        if self.key in self.doubted:
            return None
        command = self.line.send([(self.key, words)], **more)[0]
        self.took = command.ended - command.began
        if command.outcome == UNKNOWN:
            self.doubted.add(self.key)
        return command if command.outcome == DONE else None

    def one_of(self, *commands):
        return self.do(*self.rng.choice(commands))

    def token(self, item):
        redeem = "MULTI", ("GET",), ("DEL",)
        self.one_of(("SET", item, "EX", TTL), ("SET", item), redeem, redeem, redeem, ("GETDEL",))

    def id(self, _):
        self.one_of(("INCR",), ("INCR",), ("INCR",), ("GET",))

    def rate(self, _):
        done = self.one_of(("INCR",), ("MULTI", ("INCR",), ("EXPIRE", TTL)), ("EVAL", "hit", TTL), ("GET",))
        if done and done.words == ("INCR",):
            self.do("EXPIRE", TTL)

    def saved(self, item):
        save = "SET", item, "EX", TTL
        self.one_of(save, (*save, "NX"), (*save, "XX"), (*save, "XX"), (*save, "XX"), ("DEL",), ("DEL",), ("EXPIRE", TTL), ("GET",))

    def mutex(self, item):
        """A lock of an unknown outcome stays, since the keys do not expire."""
        taken = self.do("SET", item, "EX", TTL, "NX")
        if taken and taken.reply and self.rng.random() < 0.3:
            self.do("EVAL", "extend", item, TTL)
        if taken and (taken.reply or self.rng.random() < 0.2):
            self.do("EVAL", "release", item)

    def number(self, item):
        value = item[1:] + "000"
        self.one_of(("SET", value), ("SET", value, "NX"), ("SET", value, "XX"), ("GETSET", value), ("INCR",), ("INCR",),
                    ("INCR",), ("DEL",), ("GETDEL",), ("GET",), ("GET",))

    def watched(self, item):
        if self.rng.random() < 0.3:
            self.do("SET", item)
            self.one_of(("DEL",), ("GET",))
        elif self.line.ask("WATCH", self.key):
            since, read = self.shop.history.now(), self.do("GET")
            if read:
                self.shop.stopping.wait(self.rng.choice((0, 0, BEAT_SECONDS / 2)))
                self.do("WATCHED", read.reply, self.rng.choice((("SET", item), ("SET", item), ("DEL",))), watched=since)
        self.line.ask("UNWATCH")

    def members(self, _):
        member = self.rng.choice("abc")
        self.one_of(*[("SADD", member), ("SADD", member), ("SREM", member)] * 2, ("SISMEMBER", member), ("SMEMBERS",),
                    ("MULTI", ("SADD", member), ("EXPIRE", TTL)), ("DEL",))

    def fields(self, item):
        field = self.rng.choice("ab")
        self.one_of(("HSET", field, item), ("HSET", field, item), ("HSETNX", field, item), ("HDEL", self.rng.choice("abn")),
                    *[("HINCRBY", "n", "1")] * 3, ("HGET", field), ("HGETALL",), ("MULTI", ("HGETALL",), ("DEL",)))

    def ranks(self, item):
        member = self.rng.choice("ab")
        self.one_of(*[("ZINCRBY", "1", member)] * 3, ("ZINCRBY", "0.25", member), ("ZADD", item[1:], member), ("ZADD", "GT", "CH", item[1:], member),
                    ("ZREM", member), ("ZPOPMAX",), one_redis.RANKING, ("MULTI", ("ZCARD",), ("ZINCRBY", "1", member)))

    def life(self):
        return str(min(2 + int(self.rng.uniform(300, 3000) * self.took), MAX_LIFE_MS))

    def lease(self, _):
        self.one_of(*[("SET", self.name, "NX", "PX", self.life()), ("EVAL", "prolong", self.name, self.life())] * 3,
                    ("EVAL", "release", self.name), ("GET",))

    def window(self, _):
        self.one_of(*[("EVAL", "count", self.life())] * 3, ("GET",))

    def login(self, item):
        self.one_of(("EVAL", "login", item, self.life()), ("EVAL", "touch", item, self.life()), ("HGETALL",))

    def cached(self, item):
        value, life = item[1:] + "000", self.life()
        end = int(1000 * self.shop.history.now()) + int(life)
        self.one_of(("SET", value, "PX", life), ("SET", value, "PXAT", end), ("SET", value, "XX", "KEEPTTL"), ("PEXPIRE", life),
                    ("PEXPIREAT", end), ("GETEX", "PX", life), ("INCR",), ("MULTI", ("INCR",), ("PEXPIRE", life)), ("GET",),
                    ("PEXPIRETIME",), ("MULTI", ("GET",), ("PEXPIRETIME",)), self.rng.choice((("PERSIST",), ("SET", value), ("DEL",))))

    def rest(self, stop):
        """Waits for the next beat on which this user takes part. Returns true if the users stop."""
        self.hot = self.shop.hot
        if self.hot:
            return stop.wait(self.rng.uniform(0, HOT_PAUSE_SECONDS))
        now = self.shop.history.now()
        self.beat = int(now / BEAT_SECONDS) + 1
        while self.rng.random() > TURNOUT:
            self.beat += 1
        return stop.wait(self.beat * BEAT_SECONDS - now + self.rng.uniform(0, SPREAD_SECONDS))

    def visit(self):
        name = self.hot or self.beat // KEY_BEATS
        common = random.Random("%s %s" % (self.seed, self.hot or self.beat))
        exact = common.random() < self.exact_share
        kind = common.choice(HOT_KINDS if self.hot else KINDS + EXPIRING_KINDS + ("cached",) * 2 * exact)
        self.key = "%s%s%s" % (kind, EXACT if exact else "/", name)
        for _ in range(1 if kind in KINDS else EDGE_COMMANDS):
            getattr(self, kind)(self.shop.new_item())

    def run(self, stop):
        try:
            while not self.rest(stop):
                with self.busy:
                    self.visit()
        except Exception as error:  # it hangs, or answers what no manual has
            self.shop.findings.append(Finding("client-fails", "%s: %r" % (self.name, error)))


class Visitor(Racer):
    """Logs in through one gateway, and out through another. Most of its sessions begin before the login."""

    def __init__(self, shop, name, line, other, seed):
        super().__init__(shop, name, line, seed)
        self.other = other

    def rest(self, stop):
        return stop.wait(self.rng.uniform(0, 2 * LOGOUT_PAUSE_SECONDS))

    def visit(self):
        keys = ["logout/" + self.shop.new_item() for _ in range(LOGOUTS)]
        steps = [(self.other, ("SET", "guest", "EX", TTL)), (self.line, ("SET", "anna", "EX", TTL)), (self.other, ("DEL",)),
                 (self.rng.choice((self.line, self.other)), ("EXISTS",))]
        for line, words in steps[self.rng.random() < 0.3:]:
            keys = [one.key for one in line.send([(key, words) for key in keys]) if one.outcome == DONE]


class Tally:
    """Marks the times in which one count of a gateway may have risen. A gateway that ends takes its last counts along, so
    the time from its last sample to the first of its successor is marked too."""

    def __init__(self, history, name, gateway):
        self.history, self.name, self.gateway = history, name, gateway
        self.asked, self.count, self.total = 0.0, 0, 0
        self.counts = False  # until the first sample
        self.last = None  # mark; it has no end while the gateway is away

    def mark(self, ended):
        """Marks the time since the previous sample was asked for."""
        if self.last is None or self.last.ended < self.asked:
            self.last = Mark(self.name + self.gateway, self.asked)
            self.history.marks.append(self.last)
        self.last.ended = ended

    def take(self, asked, text):
        """`text` is the reply to INFO, or None."""
        if text is None:
            self.count = 0
            if self.counts:
                self.mark(math.inf)
            return
        found = re.search(rb"^%s(\d+)" % self.name.encode(), text, re.MULTILINE)
        self.counts, count = bool(found), int(found[1]) if found else 0
        if count > self.count or (self.last and self.last.ended == math.inf):
            self.mark(self.history.now())
        self.total += count - self.count
        self.asked, self.count = asked, count


class Sampler:
    def __init__(self, line):
        self.line = line
        self.merges, self.resends = (Tally(line.history, name, line.gateway) for name in (MERGE, RESEND))
        self.sample()

    def sample(self):
        asked, text = self.line.history.now(), self.line.ask("INFO", "stats")
        self.merges.take(asked, text)
        self.resends.take(asked, text)

    def run(self, stop):
        while not stop.wait(SAMPLE_SECONDS):
            self.sample()
        self.sample()


class Libraries:
    """The samplers run until `stop`. The crowd runs the users."""

    def __init__(self, stack, shop, rig, seed):
        def line(gateway):
            return stack.enter_context(contextlib.closing(Line(shop, gateway)))
        racers, exact_share, gateways = (RACERS, EXACT_SHARE, rig.redis) if rig.story.production else (EXACT_RACERS, 1, [])
        self.users = [Racer(shop, "%s/racer%d" % (one.name, number), line(one), seed, exact_share)
                      for one in rig.redis for number in range(racers)]
        self.users += [Visitor(shop, one.name + "/visitor", line(one), line(other), seed)
                       for one, other in zip(gateways, gateways[1:] + gateways[:1])]
        self.lines, self.samplers = [line(one) for one in rig.redis], [Sampler(line(one)) for one in gateways]
        self.stopping = threading.Event()
        self.threads = [threading.Thread(target=one.run, args=(self.stopping,)) for one in self.samplers]
        stack.callback(self.stop)
        for thread in self.threads:
            thread.start()

    def unread(self, keys):
        """Reads the keys for the last time. Returns those without an answer."""
        left = []
        for line, first in zip(itertools.cycle(self.lines), range(0, len(keys), PIPELINE)):
            reads = [(key, LAST_READS.get(key.split("/")[0], ("GET",))) for key in keys[first:first + PIPELINE]]
            left += [one.key for one in line.send(reads, last=True) if one.outcome != DONE]
        return left

    def stop(self):
        self.stopping.set()
        for thread in self.threads:
            thread.join()
