"""history.py - what the users of a round asked and were answered, and what was done to the cluster.

Each write puts one item into a key, and no two writes of a key have the same item. So a read is a
list of items, whatever the key holds. The item of an add is its amount, a power of BASE: the digits
of a count then tell how often each add is in it. Times are those of the monotonic clock.

The users of libraries.py have keys of their own. Their Redis commands are kept word for word.
"""
import collections
import dataclasses
import json
import math
import threading
import time

WRITE, REMOVE, RENEW, READ = "write", "remove", "renew", "read"
# A remove is DONE only if its answer says that the item was there.
DONE, REFUSED, UNKNOWN = "done", "refused", "unknown"

# Marks: the times of faults that narrow the name of a finding.
BREAK = "connections break"
FAST_CLOCK = "a clock is ahead by more than the keys live"
WRONG_CLOCK = "a clock is wrong"
OUTAGE = "a gateway may lack a majority of some key's owners"
FIRST_PAGE = "the first page of a file is damaged"
# With a gateway's name behind them, these mark the times in which that count of its INFO may have risen.
MERGE, RESEND = "merged_commands:", "resent_writes:"
STOP = "stops:"  # With a name too: that gateway answers each command that it has begun, and ends.
KILL = "is killed:"  # With a name too: that process gets SIGKILL.

EXACT = "/exact"  # is in the keys for which the gateways have --exact
LIMIT = 12  # items that the users admit to a key of the kind `limit`
BASE = 4
MAX_ADDS = 24  # to one key; an amount is at most 2^53


@dataclasses.dataclass
class Operation:
    verb: str
    key: str  # KIND/NUMBER
    item: str = ""
    way: str = ""
    expires: bool = False  # it gives the key an expiry
    began: float = 0.0
    ended: float = math.inf
    outcome: str = UNKNOWN
    answer: str = ""  # for people
    seen: tuple = ()  # the items of a read
    decided: bool = False  # a linearizable read, or a conditional write
    revision: int = 0  # if its way tells one

    @property
    def kind(self):
        return self.key.split("/")[0]


@dataclasses.dataclass(eq=False)
class Command:
    key: str  # KIND/NUMBER
    words: tuple  # as in one_redis.py
    gateway: str = ""
    began: float = 0.0
    ended: float = math.inf
    outcome: str = UNKNOWN
    reply: object = None  # the text of an error, unless the outcome is DONE
    broken: bool = False  # its connection has ended without a reply
    watched: float = math.inf  # when its WATCH was answered
    last: bool = False  # a read after all faults, when the replicas are equal

    kind = Operation.kind

    @property
    def exact(self):
        return EXACT in self.key

    def __str__(self):
        def text(words):
            return " ".join("(%s)" % text(one) if isinstance(one, tuple) else str(one) for one in words)
        return "%.4f-%.4f %s %s -> %s" % (self.began, self.ended, self.gateway, text(self.words),
                                          repr(self.reply) if self.outcome == DONE else self.outcome)


@dataclasses.dataclass
class Mark:
    what: str
    began: float
    ended: float = math.inf

    def meets(self, operation):
        return self.began <= operation.ended and operation.began <= self.ended


def adds_in(count):
    """The items of a count. A negative one has none that anybody sent."""
    if count < 0:
        return (str(count),)
    powers = [BASE ** place for place in range(count.bit_length())]
    return tuple(str(power) for power in powers for _ in range(count // power % BASE))


class History:
    """Any thread may add to it. An operation is in it from before it is sent."""

    def __init__(self):
        self.zero = time.monotonic()
        self.epoch_ms = self.read_epoch_ms()
        self.lock = threading.Lock()
        self.operations = collections.defaultdict(list)  # by key
        self.commands = collections.defaultdict(list)  # likewise
        self.marks = []
        self.events = []  # lines for people

    def now(self):
        return time.monotonic() - self.zero

    def read_epoch_ms(self):
        """The time of day at which `now` was 0. A pause between the two clocks can only lower a try."""
        return round(1000 * max(time.time() - self.now() for _ in range(5)))

    def begin(self, verb, key, **more):
        operation = Operation(verb, key, began=self.now(), **more)
        with self.lock:
            self.operations[key].append(operation)
        return operation

    def command(self, key, words, **more):
        command = Command(key, words, began=self.now(), **more)
        with self.lock:
            self.commands[key].append(command)
        return command

    def mark(self, what):
        self.marks.append(Mark(what, self.now()))
        return self.marks[-1]

    def tell(self, text):
        self.events.append("%7.2f s  %s" % (self.now(), text))

    def keys(self):
        with self.lock:
            return list(self.operations)

    def command_keys(self):
        with self.lock:
            return list(self.commands)

    def of(self, key):
        with self.lock:
            return list(self.operations.get(key) or self.commands.get(key, ()))

    def all(self):
        return sorted((one for key in self.keys() for one in self.of(key)), key=lambda one: one.began)

    def lines(self, operations):
        return [json.dumps(vars(one)) for one in operations]
