"""tokens.py - reads a user's token, like messages/credentials.h."""
from __future__ import annotations

import base64
import random
import re
from typing import List, NamedTuple, Sequence, Tuple

import zmq
from zmq.utils import z85

from .link import Own, is_tcp, read

UNKNOWN = "this token is unknown, or was removed; ask an operator for a new one"
_TOKEN = re.compile(r"cwu1_([A-Za-z0-9_-]{2,4096})\s*\Z")
_SECRET = re.compile(r"cw[su]1_[A-Za-z0-9_-]{43}")


class Token(NamedTuple):
    own: Own
    server: bytes  # in Z85
    nodes: Tuple[str, ...]
    spare: int
    local: int  # So many of the first nodes share a region; 0: not said.

    def shuffled(self) -> List[str]:
        """Returns the nodes, the local ones in a random order, as in client/spread.h."""
        near = self.nodes[:self.local]
        return [*random.SystemRandom().sample(near, len(near)), *self.nodes[self.local:]]

    def with_spares(self, endpoints: Sequence[str]) -> List[str]:
        """Returns the endpoints, and then their spare ports if the token has any."""
        parts = [one.rpartition(":") for one in endpoints if self.spare and is_tcp(one)]
        return [*endpoints, *("%s:%d" % (host, int(port) + self.spare) for host, _, port in parts
                              if port.isdigit() and int(port) + self.spare < 65536)]


def refuse_misplaced(**values: object) -> None:
    """Refuses a token or secret in place of a file or an endpoint, which a later error would quote."""
    for name, value in values.items():
        if _SECRET.search(repr(value)):
            raise ValueError("%s: it has a token or a secret; pass a token as token=, or in CARTWHEEL_TOKEN" % name)


def parse(text: str) -> Token:
    """Decodes a token. An error never quotes it, because it is secret."""
    if not isinstance(text, str):
        raise TypeError("token: a str is wanted, not %s" % type(text).__name__)
    found = _TOKEN.match(text)
    fields = (found and len(found[1]) % 4 != 1 and read(base64.urlsafe_b64decode(found[1] + "=="))) or {}
    keys = [z85.encode(key) for key in (fields.get("server"), fields.get("secret"))  # type: ignore[no-untyped-call]
            if isinstance(key, bytes) and len(key) == 32]
    nodes, spare, local = fields.get("nodes", []), fields.get("spare", 0), fields.get("local", 0)
    if len(keys) < 2 or not isinstance(nodes, list) or not all(map(is_tcp, nodes)) or \
            not isinstance(spare, int) or not 0 <= spare < 65536 or not isinstance(local, int) or not 0 <= local <= 64:
        raise ValueError("token: not a token; copy the whole line that `cartwheel user add` has printed")
    return Token(Own(zmq.curve_public(keys[1]), keys[1], True), keys[0], tuple(nodes), spare, local)
