"""cluster.py - finds the default cluster, like cw_find_cluster in client/cartwheel.h."""
from __future__ import annotations

import os
import re
import stat
import warnings
from typing import List, NamedTuple, Optional, Sequence, Tuple, Union

from .tokens import refuse_misplaced

LOOPBACK = "tcp://127.0.0.1:7101"
_LINE = re.compile(r"""\s* ([\w-]+) \s* = \s* (?: "([^"]*)" | '([^']*)' | ([^#]*?) ) \s* (?: \#.* )? \Z""", re.VERBOSE)
_HOST = re.compile(r"(?:tcp://)?(?:([\w.-]+|\[[\w:.%-]+\])(?::([0-9]{1,5}))?|([0-9A-Fa-f]*:[0-9A-Fa-f]*:[0-9A-Fa-f:.]*))\Z", re.ASCII)
PORT = 7101

Endpoints = Union[str, Sequence[str]]


class Cluster(NamedTuple):
    """A client's arguments. With CURVE, `certificate` and `server_keys` are paths."""
    endpoints: Tuple[str, ...]
    certificate: Optional[str] = None
    server_keys: Tuple[str, ...] = ()
    token: Optional[str] = None


def flatten(given: Sequence[Endpoints]) -> List[str]:
    """Unpacks the lists among a client's arguments."""
    return [one for item in given for one in (item if isinstance(item, (list, tuple)) else [item])]


def _complete(word: str) -> str:
    found = _HOST.match(word)
    if not found or not 0 < int(found[2] or PORT) < 65536:
        return word
    return "tcp://%s:%s" % (found[1] or "[%s]" % found[3], found[2] or PORT)


def complete(given: Sequence[str]) -> List[str]:
    """Returns whole endpoints for nodes as client/node_list.h reads them. Another transport of ZeroMQ
    stays as it is."""
    words = [word for text in given if isinstance(text, str)
             for word in ([text] if text.startswith("ipc://") else text.replace(",", " ").split() or [""])]
    endpoints = [_complete(word) for word in words]
    if not endpoints or not all(isinstance(text, str) for text in given) or not all("://" in one for one in endpoints):
        raise ValueError("a client needs the client endpoints of nodes, such as %s; got %r" % (LOOPBACK, tuple(given)))
    return endpoints


def find(token: Optional[str] = None) -> Cluster:
    """Uses $CARTWHEEL_NODE, else the cluster file, else the node on loopback.

    With a token, the endpoints may be empty: the token then names them."""
    named = os.environ.get("CARTWHEEL_NODE", "").split()
    if token is not None:
        return Cluster(tuple(named), token=token)
    path = None if named else _path()
    if path is not None:
        return _read(path)
    return Cluster(tuple(named) or (LOOPBACK,), token=saved_token())


def saved_token() -> Optional[str]:
    """Returns the cluster file's token. A bad file is ignored, so that given endpoints work."""
    path = _path()
    try:
        return _read(path).token if path else None
    except (OSError, ValueError):
        return None


def _path() -> Optional[str]:
    named = os.environ.get("CARTWHEEL_CLUSTER")
    if named:
        return named
    settings = os.environ.get("XDG_CONFIG_HOME") or os.path.expanduser("~/.config")
    paths = (os.path.join(settings, "cartwheel", "cluster"), "/etc/cartwheel/cluster")
    return next((path for path in paths if os.path.exists(path)), None)


def _text(saved: bytes) -> str:
    """Decodes a file. A byte order mark, or a zero byte in the first character, means UTF-16."""
    encoding = "utf-8"
    if len(saved) % 2 == 0 and saved:
        if saved[:2] == b"\xff\xfe" or (0 < saved[0] < 0x80 and saved[1] == 0):
            encoding = "utf-16-le"
        elif saved[:2] == b"\xfe\xff" or (saved[0] == 0 and 0 < saved[1] < 0x80):
            encoding = "utf-16-be"
    return saved.decode(encoding, "surrogateescape" if encoding == "utf-8" else "replace").lstrip("\ufeff")


def _read(path: str) -> Cluster:
    endpoints: List[str] = []
    keys: List[str] = []
    certificate = token = None
    refuse_misplaced(CARTWHEEL_CLUSTER=path)
    with open(path, "rb") as file:
        shared = os.name == "posix" and os.fstat(file.fileno()).st_mode & stat.S_IROTH
        lines = re.split(r"\r*\n|\r", _text(file.read()))
    for number, line in enumerate(lines, 1):
        if not line.strip() or line.lstrip().startswith("#"):
            continue
        found = _LINE.match(line)
        name, value = (found[1], found[2] or found[3] or found[4]) if found else ("", "")
        if name == "node" and value and len(value.split()) == 1:
            endpoints.append(value)
        elif name == "key" and value and len(keys) + 1 == len(endpoints):
            keys.append(os.path.join(os.path.dirname(path), value))
        elif name == "token" and value and token is None:
            token = value
        elif name == "certificate" and value and certificate is None:
            certificate = os.path.join(os.path.dirname(path), value)
        else:
            raise ValueError("%s:%d: `node = ENDPOINT` is needed, with CURVE also `key = FILE` below each, and one "
                             "`certificate = FILE`" % (path, number))
    if token and shared:
        warnings.warn("%s: all users may read the token in this file; run chmod o-r on it" % path, stacklevel=1)
    if token:
        return Cluster(tuple(endpoints), token=token)
    if not endpoints or len(keys) != (len(endpoints) if certificate else 0):
        raise ValueError("%s: it is to name nodes, and with CURVE a certificate and the key of each node" % path)
    return Cluster(tuple(endpoints), certificate, tuple(keys))
