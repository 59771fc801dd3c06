"""reasons.py - reads the reason of a node's refusal (docs/reference/protocol.md, Reasons).

Nodes of 0.6.0 send no reason. Their sentences cannot change any more, so a table here translates
them. No other module searches a node's message. The table stays while the clients serve 0.6.0.
"""
from __future__ import annotations

from typing import Mapping, Optional

# The only status that goes with each reason, as in messages/reason.h.
STATUS_OF = {
    "ask_another": "unavailable",
    "older_member": "unavailable",
    "unknown_token": "forbidden",
    "no_such_member": "bad_request",
    "put_id_used": "bad_request",
    "siblings_limit": "too_many_siblings",
    "oversized_write": "too_large",
}

_SENTENCES = (
    ("ask_another", "ask another"),
    ("older_member", "need support on all members"),
    ("unknown_token", "this token is unknown, or was removed"),
    ("no_such_member", "there is no member named"),
    ("no_such_member", "node: no member has this name"),
    ("siblings_limit", "the setting limits/siblings allows only"),
)


def reason_of(reply: Mapping[str, object]) -> Optional[str]:
    """Returns the reply's reason. That is None also if it is unknown, or of another status."""
    status, message = reply.get("status"), reply.get("message")
    if "reason" in reply:
        named = [reason for reason in STATUS_OF if reason == reply["reason"]]
    elif isinstance(message, str):
        named = [reason for reason, words in _SENTENCES if words in message]
    else:
        return None
    return next((reason for reason in named if STATUS_OF[reason] == status), None)
