"""one_clock.py - adds the expiry time to a key of one_redis.py, whose Redis has one clock: that of the history.

A command takes effect at one moment between its start and its reply, and no earlier than the one before it. It finds
the key only if that moment is before the expiry time. A relative time counts from any moment of its command, so an
expiry time is known within bounds, until PEXPIRETIME tells it.

Times are milliseconds here. Those in seconds, as of EX and EXPIRE, outlast a round and are left out.
"""
import collections
import math

import one_redis

SLACK_MS = 2  # nodes count whole milliseconds, and so does the history's epoch
RELATIVE, ABSOLUTE = {"PX", "PEXPIRE", *one_redis.EXPIRING_SCRIPTS}, {"PXAT", "PEXPIREAT"}


class Key(collections.namedtuple("Key", "value earliest latest", defaults=(math.inf, math.inf))):
    def __str__(self):
        text = repr(set(self.value) if isinstance(self.value, frozenset) else self.value)
        return text if self.earliest == math.inf else "%s until %.3f-%.3f" % (text, self.earliest / 1000, self.latest / 1000)


NOTHING = Key(None)


def has_expiry(words):
    return any(map(has_expiry, words[1:])) if words[0] == "MULTI" else not (RELATIVE | ABSOLUTE).isdisjoint(words)


def _bounds(key, words, reply, command):
    """Of the expiry time after `words`, whose last one is the time if they have one."""
    acts = reply == 1 if words[0] == "EVAL" else reply not in (0, None)
    if acts and not ABSOLUTE.isdisjoint(words):
        return words[-1], words[-1]
    if acts and not RELATIVE.isdisjoint(words):
        return 1000 * command.began + int(words[-1]), 1000 * command.ended + int(words[-1])
    replaces = words[0] == "GETSET" or (words[0] == "SET" and acts and "KEEPTTL" not in words)
    return () if replaces else key[1:]


def _apply(key, words, said, command):
    """Returns the next key and the reply. Of the replies that are possible, it takes `said`."""
    if words[0] == "MULTI":
        replies = []
        for place, one in enumerate(words[1:]):
            key, reply = _apply(key, one, said[place] if isinstance(said, tuple) else None, command)
            replies.append(reply)
        return key, tuple(replies)
    if words[0] == "PERSIST":
        return Key(key.value), int(key.earliest < math.inf)
    if words[0] == "PEXPIRETIME":
        if key.earliest == math.inf:
            return key, -2 if key.value is None else -1
        slack = SLACK_MS if key.earliest < key.latest else 0
        fits = isinstance(said, int) and said >= 0 and key.earliest - slack <= said <= key.latest + slack
        return (Key(key.value, said, said), said) if fits else (key, key.earliest)
    value, reply = one_redis.apply(key.value, words)
    return NOTHING if value is None else Key(value, *_bounds(key, words, reply, command)), reply


def outcomes(key, clock, command, now):
    """What a command may do that takes effect from `clock` on and by `now`, both in seconds. Yields the next key, the reply,
    and the earliest moment for that."""
    clock = max(clock, command.began)
    if 1000 * clock <= key.latest + SLACK_MS:
        yield *_apply(key, command.words, command.reply, command), clock
    expired = (key.earliest - SLACK_MS) / 1000
    if expired < now:
        yield *_apply(NOTHING, command.words, command.reply, command), max(clock, expired)
