"""compressed.py - values that a node compresses, and the proof that it has done so."""
import os
import random
import re

import harness

SETTINGS = {"store/compression": "zstd"}
DICTIONARY_VALUES = 2500  # A node has a dictionary after so many.
WORDS = (b"name", b"price", b"color", b"article", b"stock", b"visited")
_rng = random.Random(1)
CORPUS = b"".join(b'"%s":"%s %d",' % (*_rng.choices(WORDS, k=2), _rng.randrange(5000)) for _ in range(5000))


def text(number, size=400):
    """It has at most 20,000 bytes, and compresses to about a third."""
    begin = number * 7919 % (len(CORPUS) - 20000)
    return CORPUS[begin:begin + size]


def train(cluster, node, count=DICTIONARY_VALUES):
    """Puts enough keys for a dictionary, and returns them with their values."""
    values = {b"text/%d" % number: text(number) for number in range(count)}
    for _, reply in cluster.bulk(node, ({"op": "put", "key": key, "value": value, "timeout": 20000} for key, value in values.items())):
        assert reply["status"] == "ok", reply
    return values


def expect_values(cluster, node, values):
    for request, reply in cluster.bulk(node, ({"op": "get", "key": key, "r": len(cluster.nodes)} for key in values)):
        assert reply["status"] in harness.FINE and reply["values"] == [values[request["key"]]], (request, reply)


def frames(folder):
    """The offsets in data.db of the zstd frames that need a dictionary (RFC 8878, 3.1.1)."""
    with open(os.path.join(folder, "data.db"), "rb") as file:
        return [found.start() for found in re.finditer(rb"\x28\xb5\x2f\xfd(.)", file.read(), re.S) if found[1][0] & 3]
