"""reasons.py - reads the reason of a node's refusal (docs/reference/protocol.md, Reasons)."""
from __future__ import annotations

from typing import Mapping, Optional

# The only status that goes with each reason, as in messages/reason.h.
STATUS_OF = {
    "ask_another": "unavailable",
    "unknown_token": "forbidden",
    "no_such_member": "bad_request",
    "put_id_used": "bad_request",
    "siblings_limit": "too_many_siblings",
    "oversized_write": "too_large",
    "key_full": "too_many_siblings",
}


def reason_of(reply: Mapping[str, object]) -> Optional[str]:
    """Returns the reply's reason. That is None also if it is unknown, or of another status."""
    said = reply.get("reason"), reply.get("status")
    return next((reason for reason, status in STATUS_OF.items() if (reason, status) == said), None)
