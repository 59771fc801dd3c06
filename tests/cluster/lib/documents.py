"""documents.py - values that compress well, and what the tests of compression do with them."""
import hashlib
import json
import os

from commands import DONE, Ran

ZSTD = {"store/compression": "zstd"}
COUNT = 2600  # enough for a dictionary
OPEN, CLOSED = "the way back to 0.14.0 is open again", "the way back to 0.14.0 is still closed"


def key_of(number):
    return b"document:%d" % number


def value_of(number, items=None):
    """JSON that depends only on the number: tests/formats/compressed/ has these values. One in 200 is large."""
    digest = hashlib.sha256(b"%d" % number).hexdigest()
    items = items or (400 if number % 200 == 0 else 6 + number % 20)
    return json.dumps([{"article": digest[i % 60:][:4], "description": "a thing for the garden", "quantity": i}
                       for i in range(items)]).encode()


def fill(cluster, numbers=range(COUNT), node=None, items=None):
    requests = ({"op": "put", "key": key_of(number), "value": value_of(number, items)} for number in numbers)
    for _, reply in cluster.bulk(node or cluster[0], requests):
        assert reply["status"] == "ok", reply


def expect(case, cluster, numbers=range(COUNT), node=None, items=None):
    for request, reply in cluster.bulk(node or cluster[0], ({"op": "get", "key": key_of(number)} for number in numbers)):
        case.assertEqual(reply.get("values"), [value_of(int(request["key"].partition(b":")[2]), items)], reply)


def command(node, *arguments, status=DONE):
    """Returns all that `cartwheel` has said."""
    ran = Ran("--node", node.client_endpoint, "--timeout", "20000", *arguments)
    assert ran.status == status, ran
    return ran.out.decode() + ran.err


def turn_off(node):
    """Removes the setting, which 0.14.0 does not know, and restarts the node."""
    del node.settings["store/compression"]
    return node.restart()


def file_bytes(node):
    return os.path.getsize(os.path.join(node.data, "data.db"))
