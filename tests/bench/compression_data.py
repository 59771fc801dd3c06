"""compression_data.py - the five kinds of values that compression.py stores. Each run makes the same ones from one package index.

The text comes from the index that `apt-get update` has left on this machine, so that it repeats itself as real text does.
"""
import functools
import hashlib
import itertools
import json
import pickle
import random
import subprocess
from collections.abc import Callable
from typing import NamedTuple

SESSIONS, DOCUMENTS, ARTICLES = 8000, 600, 2000
BROWSERS = ["Mozilla/5.0 (Windows NT 10.0; Win64; x64) Chrome/%d.0.0.0", "Mozilla/5.0 (X11; Linux x86_64) Firefox/%d.0",
            "Mozilla/5.0 (iPhone; CPU iPhone OS like Mac OS X) Safari/%d.1"]


class Kind(NamedTuple):
    keys: int
    value: Callable[[int, int], bytes]  # of a key's number and the edition, which each overwrite raises
    expires: bool

    def spread(self, count: int) -> range:
        """Returns the numbers of up to `count` keys, at even distances."""
        return range(0, self.keys, self.keys // count or 1)[:count]


@functools.cache
def packages() -> list[str]:
    """Returns the index's paragraph for each package."""
    index = subprocess.run("apt-cache dumpavail", shell=True, capture_output=True, text=True).stdout
    found = [stanza for stanza in index.split("\n\n") if "\nDescription: " in stanza]
    if len(found) < SESSIONS:
        raise SystemExit("the values are made from Debian's package index, which this machine lacks: run `apt-get update`")
    return found


@functools.cache
def package(number: int, edition: int) -> dict[str, str]:
    """Each edition has another version, and other hashes."""
    if edition == 0:
        lines = packages()[number % len(packages())].replace("\n ", " ").splitlines()
        return dict(line.split(": ", 1) for line in lines if ": " in line)
    fields, seed = package(number, 0), b"%d %d" % (number, edition)
    return {**fields, "Version": f"{fields['Version']}+b{edition}", "MD5sum": hashlib.md5(seed).hexdigest(),
            "SHA256": hashlib.sha256(seed).hexdigest()}


def as_json(value: object) -> bytes:
    return json.dumps(value, separators=(",", ":")).encode()


def document(number: int, edition: int) -> bytes:
    """Returns a page of the catalogue, of 10 to 100 KB."""
    draw = random.Random(number)
    first = draw.randrange(len(packages()))
    size, items = 10000 * 10 ** draw.random(), []
    for at in itertools.count(first):
        items.append(as_json(package(at, edition)))
        size -= len(items[-1])
        if size <= 0:
            break
    return b"[" + b",".join(items) + b"]"


def cart_item(draw: random.Random) -> dict[str, object]:
    article = draw.randrange(ARTICLES)
    fields = package(article * len(packages()) // ARTICLES, 0)
    return {"product_id": 10000 + article, "name": fields["Description"], "url": "/products/" + fields["Package"],
            "quantity": draw.choice([1, 1, 1, 2, 3]), "price_cents": 99 + article * 7919 % 200 * 100,
            "options": {"color": draw.choice(["black", "white", "red", "blue"]), "size": draw.choice("SML")},
            "added_at": 1800000000 + draw.randrange(86400)}


def session(number: int, edition: int) -> dict[str, object]:
    """Returns a shop's session. Most carts are small. Each edition adds an item, and has another token and time."""
    draw, visit = random.Random(number), random.Random(f"{number} {edition}")
    items = min(int(draw.lognormvariate(1.55, 0.95)), 60) + edition
    return {"_token": visit.randbytes(20).hex(), "last_activity": 1800000000 + visit.randrange(86400),
            "user_id": draw.randrange(1000000), "locale": draw.choice(["en_US", "en_GB", "de_DE", "fr_FR"]),
            "ip_address": "198.51.%d.%d" % tuple(draw.randbytes(2)), "user_agent": draw.choice(BROWSERS) % draw.randrange(120, 140),
            "cart": [cart_item(draw) for _ in range(items)]}


def serialized(value: object) -> bytes:
    """Works as PHP's serialize."""
    if isinstance(value, list):
        value = dict(enumerate(value))
    if isinstance(value, dict):
        return b"a:%d:{%s}" % (len(value), b"".join(serialized(key) + serialized(item) for key, item in value.items()))
    if isinstance(value, int):
        return b"i:%d;" % value
    text = str(value).encode()
    return b's:%d:"%s";' % (len(text), text)


@functools.cache
def php(number: int, edition: int) -> bytes:
    return b"".join(name.encode() + b"|" + serialized(value) for name, value in session(number, edition).items())


def kinds() -> dict[str, Kind]:
    return {"catalogue": Kind(len(packages()), lambda number, edition: as_json(package(number, edition)), False),
            "PHP": Kind(SESSIONS, php, True),
            "Django": Kind(SESSIONS, lambda number, edition: pickle.dumps(session(number, edition), 5), True),
            "documents": Kind(DOCUMENTS, document, False),
            "random": Kind(SESSIONS, lambda number, edition: random.Random(f"{number} {edition}").randbytes(len(php(number, 0))), False)}
