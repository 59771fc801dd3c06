"""checker.py - judges a history by README's promises. It knows nothing of nodes, replicas or versions.

- No acknowledged write is lost, and no write overwrites one that it has not seen.
- What was deleted does not return.
- Each add counts once. Nothing is there that nobody wrote, or whose write was refused.
- A lock has one holder, a limit holds, and revisions rise. A decided read is never stale.

A read may be stale, so only the last rule holds for every read. The others hold for a read that is
*complete since* some time: the store has said that all writes before it have arrived. An unknown
outcome, and an operation that overlaps the read, leave both results possible.
"""
import collections
import dataclasses
import itertools
import math

from history import BREAK, DONE, FAST_CLOCK, FIRST_PAGE, LIMIT, READ, REFUSED, REMOVE, WRITE

# No client and no node waits less for an answer before it sends a write again.
RESEND_SECONDS = 0.02
AFTER_RESEND = "-after-resend"
LOST = {"session": "lost-session", "cart": "lost-cart-item", "count": "lost-add", "ranking": "lost-score",
        "list": "lost-list-item", "note": "lost-note", "lock": "lost-lock", "limit": "lost-admission"}
UNDONE = {"session": "undone-logout", "cart": "undone-cart-removal", "note": "undone-delete",
          "lock": "undone-unlock", "ranking": "undone-member-removal"}


@dataclasses.dataclass(frozen=True)
class Finding:
    name: str  # stable, for tests/known-failures
    text: str
    key: str = ""


def _marked(marks, what):
    return [mark for mark in marks if mark.what == what]


def _damage(write, marks):
    later = any(write.began <= mark.ended for mark in _marked(marks, FIRST_PAGE))
    return "-after-first-page" if later else ""


def _why_undone(write, marks):
    slow = write.ended - write.began >= RESEND_SECONDS
    if slow or any(mark.meets(write) for mark in _marked(marks, BREAK)):
        return AFTER_RESEND
    return _damage(write, marks)


def _why_lost(write, operations, marks):
    """A node whose clock is fast takes a key for expired, and its next write begins a new one."""
    later = [one for one in operations if one.verb == WRITE and one.outcome != REFUSED
             and one is not write and one.ended >= write.began]
    if any(one.expires for one in operations) and \
            any(mark.meets(one) for mark in _marked(marks, FAST_CLOCK) for one in later):
        return "-by-fast-clock"
    return _damage(write, marks)


def judge_any(read, operations):
    """The findings in any read. `operations` are all of its key."""
    writes = {one.item: one for one in operations if one.verb == WRITE and one.began <= read.ended}
    for item, times in collections.Counter(read.seen).items():
        shows = "%s shows %s through %s" % (read.key, item, read.way)
        if item not in writes:
            yield Finding("invented-" + read.kind, shows + ", which nobody had written", read.key)
        elif writes[item].outcome == REFUSED:
            yield Finding("refused-%s-stored" % read.kind, "%s, although %s had answered %s" % (
                shows, writes[item].way, writes[item].answer), read.key)
        elif times > 1:
            yield Finding("doubled-" + read.kind, "%s %d times" % (shows, times), read.key)


def judge_complete(read, since, operations, marks):
    """The further findings in a read that is complete since this time."""
    for write in operations:
        if write.verb != WRITE or write.outcome != DONE or write.ended > since:
            continue
        removes = [one for one in operations if one.verb == REMOVE and one.item == write.item
                   and one.outcome != REFUSED and one.began <= read.ended]
        sure = [one for one in removes
                if one.outcome == DONE and write.ended <= one.began and one.ended <= since]
        written = "%s acknowledged at %.2f s" % (write.way, write.ended)
        if write.item not in read.seen and not removes:
            yield Finding(LOST[read.kind] + _why_lost(write, operations, marks),
                          "%s lacks %s, which %s" % (read.key, write.item, written), read.key)
        elif write.item in read.seen and sure:
            yield Finding(UNDONE[read.kind] + _why_undone(write, marks),
                          "%s has %s again, which %s, and %s removed at %.2f s" % (
                              read.key, write.item, written, sure[0].way, sure[0].ended), read.key)


def judge_conditional(operations):
    """The findings among the acknowledged conditional writes of one key."""
    def released(write):
        return min((one.began for one in operations if one.verb == REMOVE and one.item == write.item
                    and one.outcome != REFUSED), default=math.inf)
    done = [one for one in operations if one.decided and one.verb != READ and one.outcome == DONE]
    if len(done) > LIMIT and done[0].kind == "limit":
        yield Finding("over-limit", "%s has admitted %d" % (done[0].key, len(done)), done[0].key)
    for first, second in itertools.permutations(done, 2):
        both = "%s: %s through %s, and %s through %s" % (first.key, first.item, first.way, second.item, second.way)
        if first.kind == "lock" and first.verb == second.verb == WRITE and first.ended <= second.ended < released(first) \
                and first.ended < released(second):
            yield Finding("two-holders", both, first.key)
        if 0 < second.revision <= first.revision and (first.ended < second.began or first.revision == second.revision):
            yield Finding("revision-falls", both, first.key)


def judge(operations, since, marks):
    """The findings in all operations of one key. Reads that began after `since` are complete."""
    found = list(judge_conditional(operations))
    for read in operations:
        if read.verb == READ and read.outcome == DONE:
            found += judge_any(read, operations)
            if read.decided:
                found += judge_complete(read, read.began, operations, ())
            elif read.began >= since:
                found += judge_complete(read, since, operations, marks)
    return list({one.name: one for one in found}.values())
