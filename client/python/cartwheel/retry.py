"""retry.py - what follows a failed try. The table is that of libcartwheel, and client/README.md shows it."""
from __future__ import annotations

from typing import Literal, NamedTuple

from .health import Observation
from .link import Answer
from .reasons import reason_of


class Rule(NamedTuple):
    health: Observation
    stored: bool   # A write may have been stored.
    refusal: bool  # A call ends after as many refusals as it has given nodes.
    # `same_once`: a write goes to the same node, which knows its put_id. All others go to another
    # node. After the last refusal, `learned` turns to learned members, and `backoff` pauses.
    next: Literal["other", "same_once", "learned", "backoff"]


RULES = {
    "not_sent":    Rule("failure", False, False, "other"),
    "broken":      Rule("failure", True,  False, "same_once"),
    "timed_out":   Rule("stall",   True,  False, "other"),
    "dropped":     Rule("failure", True,  False, "other"),
    "unknown":     Rule("failure", True,  False, "same_once"),
    "ask_another": Rule("stall",   False, True,  "learned"),
    "unavailable": Rule("failure", False, True,  "learned"),
    "overloaded":  Rule("failure", False, True,  "backoff"),
    "refused":     Rule("failure", False, True,  "other"),
}


def classify(answer: Answer, may_repeat: bool) -> str:
    """Returns a key of RULES. `may_repeat`: the try is of a write, and is no repeat at its node."""
    if answer.reply is None:
        if answer.verdict in ("", "replaced"):
            return "broken" if answer.sent else "not_sent"
        return "dropped" if answer.verdict == "dropped" else "timed_out"
    status = answer.reply.get("status")
    if reason_of(answer.reply) == "ask_another":
        return "ask_another"
    return str(status) if status in ("unavailable", "overloaded") or (status == "unknown" and may_repeat) else "refused"
