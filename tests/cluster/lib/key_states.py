"""key_states.py - decodes the stored state of a key, and says what a reader sees of it (docs/reference/protocol.md)."""
import collections
import math
import time

import msgpack
import xxhash

LATEST, DELETED, SHARE, MARK, END, RENEWED = 1, 2, 8, 16, 32, 64
Version = collections.namedtuple("Version", "dot put_id hlc flags value ends field note", defaults=(0, b"", 0))
Shown = collections.namedtuple("Shown", "values counts end")  # {(field, value): end}, {field: count}, and the key's end


class State:
    """The versions of a key in a cluster or a file, and the context of all that it has seen."""

    def __init__(self, context=((), ()), versions=()):
        self.context = context
        self.versions = [one._replace(ends=0) if end_time(one.ends) == math.inf else one for one in (Version(*one) for one in versions)]

    def has_seen(self, dot, field):
        scopes = [scope[1:] for scope in (self.context[2] if len(self.context) > 2 else ()) if scope[0] == field]
        return any(dict(vector).get(dot[0], 0) >= dot[1] and dot not in excepted for vector, excepted in [self.context[:2], *scopes])

    def has_replaced(self, dot, field):
        return self.has_seen(dot, field) and all(version.dot != dot for version in self.versions)

    def has_removed_twin(self, version):
        """Whether the witness of a value is gone (docs/internals/algorithms.md, Witnesses)."""
        counter = 1 << 62 | xxhash.xxh3_64_intdigest(version.field) >> 2
        witness = xxhash.xxh3_64_intdigest(version.put_id + counter.to_bytes(8, "big")), counter
        return len(version.put_id) == 16 and not version.flags & ~RENEWED and self.has_replaced(witness, version.field)

    def is_empty(self):
        return not any(shown(self.versions)[:2])

    def is_uneven(self):
        """Whether the key ends earlier for some of its live versions."""
        return len(set(live(self.versions).values())) > 1


def numbers(data):
    return tuple(int.from_bytes(data[at:at + 8], "big") for at in range(0, len(data), 8))


def end_time(ms):
    return ms if 0 < ms < 2 ** 64 - 1 else math.inf


def end_of(version, versions):
    """When the key ends for this version (docs/internals/algorithms.md)."""
    found = end_time(version.note)
    for end in sorted((one for one in versions if one.flags & END), key=lambda one: (one.hlc, one.dot)):
        its = end_time(numbers(end.value)[0])
        if end.hlc < version.hlc:
            found = its if version.hlc >> 16 < its else end_time(version.note)
        elif end.hlc >> 16 < found or end.note <= version.hlc:
            found = its
    return found


def live(versions):
    """The values and shares that a reader finds, each with the key's end for it."""
    ends = {one: end_of(one, versions) for one in versions if not one.flags & DELETED}
    return {one: end for one, end in ends.items() if min(end, one.ends or math.inf) > time.time() * 1000}


def shares(versions):
    """Each share, with its adds that no mark has removed."""
    for share in versions:
        if share.flags & SHARE:
            [bits] = numbers(share.value)
            for removed, actor, _ in (numbers(one.value) for one in versions if one.flags & MARK):
                bits &= ~removed if actor == share.dot[0] else bits
            yield share, bits


def shown(versions, end=None):
    """What a reader gets, if the key has that end. Equal values last until the later end, and each add counts once."""
    values, counts = {}, {}
    if end:
        versions = [one._replace(note=end) for one in versions if not one.flags & END]
    found = live(versions)
    for version, last in found.items():
        name = version.field, version.value
        if not version.flags & SHARE:
            values[name] = max(min(version.ends or math.inf, last), values.get(name, 0))
    for share, bits in shares(versions):
        if share in found:
            counts[share.field] = counts.get(share.field, 0) | bits
    return Shown(values, counts, max(found.values(), default=math.inf))


def read_state(reply):
    """The state in a reply to `get` with `whole`."""
    context, versions, *_ = msgpack.unpackb(reply["object"], use_list=False)
    return State(context, versions)
