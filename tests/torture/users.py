"""users.py - the users of a shop, each a thread with one way into the store.

They share the keys, so one logs in through Redis, and another logs that session out over HTTP.

    session  a value with an expiry: login, renewals, logout, and now and then a second login
    cart     a field for each article
    count    adds; every other count has an expiry
    ranking  a sorted set: increments of a few best-sellers, and other members that come and go
    list     one value that is read, extended, and put back with the context of the read
    note     siblings: puts without a read, some deleted with the context of that put
    lock     taken and released by conditional writes
    limit    a list to which conditional writes admit only so many items
"""
import collections
import contextlib
import itertools
import random
import threading

import clients
from checker import Finding
from history import BASE, DONE, LIMIT, MAX_ADDS, READ, REMOVE, RENEW, WRITE

TTL_SECONDS = 3600  # longer than a round
PAUSE_SECONDS = 0.2  # between two visits of a user, on average
COMMAND_PAUSE_SECONDS = 0.8
OPEN_KEYS = 4  # of a kind, that users write at one time
NOTE_VERSIONS = 4
MAX_RUSH_WAVES, RUSH_LOGINS = 12, 16
RUSH_LEAD_SECONDS = 0.004
WEIGHTS = {"session": 5, "cart": 3, "count": 3, "ranking": 3, "list": 1, "note": 1, "lock": 2, "limit": 1}
THINK_SECONDS = 0.1  # at most, between a decided read and its write, so that users race


class Shop:
    """What the users share."""

    def __init__(self, history, padding=b""):
        self.history = history
        self.padding = padding  # It follows the item in a session.
        self.lock = threading.Lock()
        self.numbers = itertools.count(1)  # Racers append zeros, and INCR refuses 0000.
        self.places = collections.Counter()
        self.held = {"session": [], "cart": [], "ranking": []}  # acknowledged writes that nobody has removed
        self.hot = ""  # while it has a name, all racers of libraries.py use one key, without their beat
        self.findings = []
        self.stopping = threading.Event()

    def new_item(self):
        return "i%d" % next(self.numbers)

    def place(self, kind, rng, lanes=OPEN_KEYS):
        """A key that others write too, its number, and how many writes it was given before."""
        lane = rng.randrange(lanes)
        with self.lock:
            generation, writes = divmod(self.places[kind, lane], MAX_ADDS)
            self.places[kind, lane] += 1
        number = generation * OPEN_KEYS + lane
        return "%s/%d" % (kind, number), number, writes

    def keep(self, write):
        if write.outcome == DONE:
            with self.lock:
                self.held[write.kind].append(write)

    def take(self, kind, rng):
        """Mostly a young write, so that the fault which it has met is still there."""
        with self.lock:
            held = self.held[kind]
            return held.pop(-1 - min(len(held) - 1, int(rng.expovariate(0.3)))) if held else None


class User:
    def __init__(self, shop, name, way, kinds, seed):
        self.shop, self.name, self.way, self.kinds = shop, name, way, kinds
        self.rng = random.Random("%s %s" % (seed, name))
        self.busy = threading.Lock()
        self.answer = {}  # the last one
        self.served = False

    def do(self, verb, key, item, call, **given):
        operation = self.shop.history.begin(verb, key, item=item, way=self.name, expires="ttl" in given,
                                            decided=clients.is_decided(given))
        return self.note_answer(operation, self.way.call(call, {"key": key.encode(), **given}))

    def note_answer(self, operation, answer):
        self.answer, status = answer, answer["status"]
        if operation.verb == READ and status in ("ok", "not_found"):
            operation.seen, status = clients.items_of(operation.kind, self.answer), "ok"
        operation.answer = str(self.answer["status"])
        if status not in ("ok", "not_found"):
            operation.answer += ": " + str(self.answer.get("message", "")).strip()
        operation.revision = answer.get("revision", 0)
        operation.ended = self.shop.history.now()
        operation.outcome = clients.outcome_of(status)
        self.served |= operation.verb != READ and operation.outcome == DONE
        if not clients.is_expected(status):
            self.shop.findings.append(Finding("answer-%s" % status, "%s answers a %s of %s with %s" % (
                self.name, operation.verb, operation.key, operation.answer), operation.key))
        return operation

    def read(self, key):
        return self.do(READ, key, "", "get_all")

    def login(self, key):
        item = self.shop.new_item()
        return self.do(WRITE, key, item, "set", value=item.encode() + self.shop.padding, ttl=TTL_SECONDS)

    def renew(self, key):
        self.do(RENEW, key, "", "expire", seconds=TTL_SECONDS)

    def session(self):
        """Only a session with one value is logged out. So a delete that finds it has seen that value."""
        login = self.shop.take("session", self.rng) if self.rng.random() < 0.45 else None
        if login is None:
            return self.shop.keep(self.login("session/" + self.shop.new_item()))
        if self.rng.random() < 0.2:
            self.renew(login.key)
        if self.do(REMOVE, login.key, login.item, "remove").outcome == DONE and self.rng.random() < 0.4:
            self.rng.choice((self.read, self.renew, self.login))(login.key)

    def cart(self):
        put = self.shop.take("cart", self.rng) if self.rng.random() < 0.35 else None
        if put is not None:
            return self.do(REMOVE, put.key, put.item, "remove", field=put.item.encode())
        key, item = self.shop.place("cart", self.rng)[0], self.shop.new_item()
        self.shop.keep(self.do(WRITE, key, item, "set", field=item.encode(), value=b"1"))
        if self.rng.random() < 0.2:
            self.read(key)

    def count(self):
        key, number, adds = self.shop.place("count", self.rng)
        self.do(WRITE, key, str(BASE ** adds), "add", amount=BASE ** adds,
                **({"ttl": TTL_SECONDS} if number % 2 and not isinstance(self.way, clients.Redis) else {}))
        if self.rng.random() < 0.2:
            self.read(key)

    def ranking(self):
        put = self.shop.take("ranking", self.rng) if self.rng.random() < 0.15 else None
        if put is not None:
            return self.do(REMOVE, put.key, put.item, "remove", field=put.item.encode())
        key, _, adds = self.shop.place("ranking", self.rng)
        if self.rng.random() < 0.7:
            self.do(WRITE, key, str(BASE ** adds), "add", field=self.rng.choice(clients.BEST_SELLERS), amount=BASE ** adds)
        else:
            item = self.shop.new_item()
            self.shop.keep(self.do(WRITE, key, item, "set", field=item.encode(), value=b"0.5"))
        if self.rng.random() < 0.2:
            self.read(key)

    def list(self):
        key, item = self.shop.place("list", self.rng)[0], self.shop.new_item()
        read = self.read(key)
        if read.outcome == DONE and self.answer.get("context") is not None:
            self.do(WRITE, key, item, "put", value=" ".join((*read.seen, item)).encode(),
                    context=self.answer["context"])

    def note(self):
        key, context = self.shop.place("note", self.rng)[0], b""
        for _ in range(NOTE_VERSIONS):
            item = self.shop.new_item()
            if self.do(WRITE, key, item, "put", value=item.encode(), context=context).outcome != DONE:
                return
            if self.rng.random() < 0.5 or \
                    self.do(REMOVE, key, item, "delete", context=self.answer["context"]).outcome != DONE:
                return
            context = self.answer["context"]

    def decide(self, key):
        """The items of a decided read, or None. The answer has the tag."""
        read = self.do(READ, key, "", "get", decided=True)
        self.shop.stopping.wait(self.rng.uniform(0, THINK_SECONDS))
        return read.seen if read.outcome == DONE else None

    def lock(self):
        """It has no expiry. If a fault leaves it taken, the users soon go on to the next key."""
        key, item = self.shop.place("lock", self.rng, 1)[0], self.shop.new_item()
        if self.decide(key) == ():
            self.do(WRITE, key, item, "put", value=item.encode(), if_unchanged=self.answer["tag"])
            if self.decide(key) == (item,):
                self.do(REMOVE, key, item, "delete", if_unchanged=self.answer["tag"])

    def limit(self):
        key, item = self.shop.place("limit", self.rng, 1)[0], self.shop.new_item()
        seen = self.decide(key)
        if seen is not None and len(seen) < LIMIT:
            self.do(WRITE, key, item, "put", value=" ".join((*seen, item)).encode(), if_unchanged=self.answer["tag"])

    def visits(self, stop):
        pause = COMMAND_PAUSE_SECONDS if isinstance(self.way, clients.Command) else PAUSE_SECONDS
        while not stop.wait(self.rng.uniform(0, 2 * pause)):
            yield getattr(self, self.rng.choices(self.kinds, [WEIGHTS[kind] for kind in self.kinds])[0])

    def run(self, stop):
        try:
            for visit in self.visits(stop):
                with self.busy:
                    visit()
        except Exception as error:  # it hangs, has ended, or answers what no manual has
            self.shop.findings.append(Finding("client-fails", "%s: %r" % (self.name, error)))


class Rusher(User):
    """Many logins and logouts in pipelines, just when a fault begins. A user has one request open at a time, so
    few of the others' writes meet that moment."""

    def __init__(self, *arguments):
        super().__init__(*arguments)
        self.called, self.rushing = threading.Event(), threading.Event()

    def pipeline(self, verb, call, items, given):
        keys = ["session/" + item for item in items]
        operations = [self.shop.history.begin(verb, key, item=item, way=self.name, expires=verb == WRITE)
                      for key, item in zip(keys, items)]
        answers = self.way.calls(call, [{"key": key.encode(), **given(item)} for key, item in zip(keys, items)])
        return [one.item for one in map(self.note_answer, operations, answers) if one.outcome == DONE]

    def rush(self):
        items = []
        for _ in range(MAX_RUSH_WAVES):
            self.rushing.set()
            items += self.pipeline(WRITE, "set", [self.shop.new_item() for _ in range(RUSH_LOGINS)],
                                   lambda item: {"value": item, "ttl": TTL_SECONDS})
            if not self.called.is_set():
                break
        self.called.clear()
        self.pipeline(REMOVE, "remove", self.rng.sample(items, len(items) * 3 // 4), lambda item: {})

    def visits(self, stop):
        while not stop.is_set():
            if self.called.wait(PAUSE_SECONDS):
                yield self.rush


class Crowd:
    def __init__(self, stack, rig, shop, seed, guests=()):
        """`guests` are further users, which have `run` and `busy`."""
        self.shop = shop
        self.users = [User(self.shop, *one, seed) for one in clients.open_all(stack, rig)]
        self.rushers = [Rusher(self.shop, one.name + "/rush", stack.enter_context(
            contextlib.closing(clients.Redis(one.address))), (), seed) for one in rig.redis]
        self.users += self.rushers
        self.everybody = [*self.users, *guests]
        self.stopping = self.shop.stopping
        self.threads = [threading.Thread(target=user.run, args=(self.stopping,)) for user in self.everybody]
        stack.callback(self.stop)
        for thread in self.threads:
            thread.start()

    def idle(self):
        return [user.name for user in self.users if not user.served and user not in self.rushers]

    @contextlib.contextmanager
    def rushing(self, rng):
        """Meanwhile logins are on their way, unless an earlier fault still holds up the rushers."""
        for rusher in self.rushers:
            rusher.rushing.clear()
            rusher.called.set()
        for rusher in self.rushers:
            rusher.rushing.wait(PAUSE_SECONDS)
        self.stopping.wait(rng.uniform(0, RUSH_LEAD_SECONDS))
        yield
        for rusher in self.rushers:
            rusher.called.clear()

    @contextlib.contextmanager
    def resting(self):
        """Meanwhile no user has a request open."""
        with contextlib.ExitStack() as stack:
            for user in self.everybody:
                stack.enter_context(user.busy)
            yield

    def stop(self):
        self.stopping.set()
        for thread in self.threads:
            thread.join()
