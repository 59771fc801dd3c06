"""one_order.py - holds the commands of one key to one sequential Redis, as far as docs/redis/redis.md promises that.

- The writes, the reads that overlap no write, and the last read have one order, which agrees with real time.
  A write whose reply says that it has changed nothing is a read.
- A read that overlaps a write shows the result of a recent write: no later one was answered before it began.
- A write with an unknown outcome takes effect once or never, at any later time. A refused one never does.
  Nor does one that a gateway has left without a reply after SIGTERM, unless it has waited for the next
  process, and that one was killed.
- A plain SET may take effect twice before its reply, if its gateway counted a resend while it ran.
- No EXEC succeeds if a write was made between its WATCH and itself.

A command without a condition is excused if its gateway counted a merge while it ran, and outages.py has marked that
time. Such a read is not judged. Such a write ends what is judged of its key. The same holds for each command that
meets a wrong clock, if its key has an expiry time within the round.

An exact key has only that last excuse. All its reads are in the order, and no SET takes effect twice.

The search for the order is Lowe's just-in-time linearization. Its time grows with 2 to the number of open
commands, so a user has one at most for each key, and that includes those with unknown outcomes.
"""
import collections
import dataclasses
import math

import one_clock
import one_redis
from checker import Finding
from history import DONE, KILL, MERGE, OUTAGE, REFUSED, RESEND, STOP, UNKNOWN, WRONG_CLOCK

Verdict = collections.namedtuple("Verdict", "findings checked excused")
SHOWN = 16  # commands in the text of a finding


def _shown(commands):
    return "; ".join(map(str, sorted(commands, key=lambda one: one.began)[-SHOWN:]))


def _overlap(one, other):
    return one.began < other.ended and other.began < one.ended


def _is_write(command):
    if command.outcome == DONE:
        return one_redis.has_written(command.words, command.reply)
    return one_redis.may_write(command.words)


def _in_doubt(command):
    return dataclasses.replace(command, outcome=UNKNOWN, ended=math.inf)


class Search:
    """Looks for an order of the commands. One with an unknown outcome may be left out."""

    def __init__(self, commands):
        self.commands = commands
        self.results = {}  # for (place of a write, state after it), the last time at which it may have made that state
        self.failure = None  # the command that fits no order; earlier states; the commands since those

    def widen(self, ways, pending, now):
        """A way is a state, the time from which it holds, and the pending commands that have taken effect in it. Adds all
        ways that follow."""
        left = list(ways)
        while left:
            state, clock, taken = left.pop()
            for place in pending - taken:
                command = self.commands[place]
                for after, reply, moment in one_clock.outcomes(state, clock, command, now):
                    if reply == command.reply if command.outcome == DONE else after != state:
                        self.results[place, after] = command.ended if command.outcome == DONE else now
                        way = after, moment, taken | {place}
                        if way not in ways:
                            ways.add(way)
                            left.append(way)

    def succeeds(self):
        events = [(one.began, False, place) for place, one in enumerate(self.commands)]
        events += [(one.ended, True, place) for place, one in enumerate(self.commands) if one.ended < math.inf]
        ways, pending = {(one_clock.NOTHING, 0, frozenset())}, set()
        bursts = []  # each begins when no answer is awaited, and has the states then and its commands
        for now, ends, place in sorted(events):
            command = self.commands[place]
            if not ends:
                if all(self.commands[one].ended == math.inf for one in pending):
                    bursts.append(({way[0] for way in ways}, []))
                pending.add(place)
                bursts[-1][1].append(command)
                continue
            self.widen(ways, pending, now)
            pending.remove(place)
            ways = {(state, clock, taken - {place}) for state, clock, taken in ways if place in taken or command.outcome != DONE}
            if not ways:
                first = max((at for at, (_, burst) in enumerate(bursts[:-1]) if any(map(_is_write, burst))), default=0)
                recent = {one for _, burst in bursts[first:] for one in burst} | {self.commands[one] for one in pending}
                self.failure = command, bursts[first][0], recent
                return False
        self.widen(ways, pending, math.inf)
        return True

    def explains(self, read, writes):
        """Whether a read that overlaps a write has shown a recent result."""
        horizon = max((one.began for one in writes if one.ended < read.began), default=-math.inf)
        states = {state for (place, state), until in self.results.items() if until >= horizon
                  and self.commands[place].began < read.ended and _is_write(self.commands[place])}
        return any(reply == read.reply for state in (states if horizon > -math.inf else {one_clock.NOTHING, *states})
                   for _, reply, _ in one_clock.outcomes(state, 0, read, read.ended))


def _meets(command, what, marks):
    return any(mark.what == what and mark.meets(command) for mark in marks)


def _was_counted(command, count, marks):
    """Whether this count of its gateway excuses the command."""
    return not command.exact and not one_redis.has_condition(command.words) and _meets(command, count + command.gateway, marks)


def _resends(ordered, marks):
    """Returns a copy of each plain SET that its gateway may have sent again. It may take effect before the SET's reply."""
    return [dataclasses.replace(one, outcome=UNKNOWN) for one in ordered if one.words[0] == "SET" and one.outcome == DONE
            and _was_counted(one, RESEND, marks)]


def _judge(commands, marks):
    key, kind = commands[0].key, "exact-" * commands[0].exact + commands[0].kind
    writes = [one for one in commands if _is_write(one)]
    ordered, racing = list(writes), []
    for read in commands:
        if read.outcome == DONE and not _is_write(read):
            races = not read.exact and not read.last and any(_overlap(read, one) for one in writes)
            (racing if races else ordered).append(read)
    search = Search(ordered)
    if not search.succeeds() and not (search := Search([*ordered, *_resends(ordered, marks)])).succeeds():
        command, states, recent = search.failure
        name = ("misordered-" if _is_write(command) else "misread-") + kind
        yield Finding(name, "%s was %s, and then no order explains: %s" % (
            key, " or ".join(sorted(set(map(str, states)))), _shown(recent)), key)
        return
    for read in racing:
        if not search.explains(read, writes):
            yield Finding("stale-" + kind, "%s: no recent write explains %s; the writes: %s" % (
                key, read, _shown(one for one in writes if one.began < read.ended)), key)
    for write in writes:
        between = [one for one in writes if write.watched < one.began and one.ended < write.began]
        if between and write.outcome == DONE:
            yield Finding("watch-misses-write", "%s was watched since %.4f s: %s" % (
                key, write.watched, _shown([*between, write])), key)


def _was_left(command, marks):
    return command.broken and _meets(command, STOP + command.gateway, marks) and not _meets(command, KILL + command.gateway, marks)


def judge(commands, marks):
    """Judges all commands of one key. The verdict counts those that were not refused."""
    sent = [one for one in commands if one.outcome != REFUSED and not _was_left(one, marks)]
    expires = any(one_clock.has_expiry(one.words) for one in sent)
    excused = [one for one in sent if (_was_counted(one, MERGE, marks) and _meets(one, OUTAGE, marks))
               or (expires and _meets(one, WRONG_CLOCK, marks))]
    cut = min((one.began for one in excused if one_redis.may_write(one.words)), default=math.inf)
    checked = [one for one in sent if one.ended <= cut and one not in excused]
    judged = [one if one.outcome == DONE else _in_doubt(one) for one in checked]
    judged += [_in_doubt(one) for one in sent if one.began < cut < one.ended]
    findings = {one.name: one for one in (_judge(judged, marks) if judged else ())}
    return Verdict(list(findings.values()), len(checked), len(sent) - len(checked))
