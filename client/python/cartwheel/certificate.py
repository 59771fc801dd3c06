"""certificate.py - reads keys from the files of `cartwheel keygen` and CZMQ."""
from __future__ import annotations

import os
import re


def read_public(path: str) -> bytes:
    """Reads a certificate's public key, in Z85."""
    return _read(path, "public")


def read_secret(path: str) -> bytes:
    """Reads the secret key from `path`_secret or `path`. security.md lists allowed modes."""
    secret = path + "_secret" if os.path.exists(path + "_secret") else path
    status = os.stat(secret)
    lent = status.st_uid == 0 and (os.geteuid() != 0 or not status.st_mode & 0o200)
    if status.st_mode & (0o037 if lent else 0o077):
        raise ValueError("%s: others may read the secret key; chmod 600 it" % secret)
    return _read(secret, "secret")


def _read(path: str, kind: str) -> bytes:
    with open(path, encoding="utf-8", errors="replace") as file:
        found = re.search(r'^\s*%s-key\s*=\s*"([!-~]{40})"' % kind, file.read(), re.MULTILINE)
    if found is None:
        raise ValueError("%s: there is no %s key in it; `cartwheel keygen` makes certificates" % (path, kind))
    return found[1].encode()
