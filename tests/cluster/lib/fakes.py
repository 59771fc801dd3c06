"""fakes.py - nodes that answer a client as they are told (tests/client/cases.json, "nodes")."""
import time

import msgpack
import zmq
from zmq.auth import load_certificate

import harness

STATUSES = harness.STATUSES - harness.FINE
GREETED = 20
GATHERED = 100
DELAYS = {"slow": 1.5, "sluggish": 0.2}  # seconds until such a step answers
LATE_TICKET = 2.93  # seconds; that leaves a call of 3 s less than the 100 ms that an increment needs
# These steps answer pings, and a probe (`ttl`) with this step. `silent` answers neither.
PROBED = {"late ticket": "ok", "slow": "ok", "sluggish": "ok", "lost": "ok", "gather": "ok", "cut off": "silent", "alone": "unavailable"}


def pack(fields):
    return msgpack.packb(fields, use_bin_type=True)


def proper(request):
    """What a node answers when all is well. A get answers the key as its value."""
    reply = {"status": "ok", "id": request.get("id"), "context": b"c"}
    if "decided" in request or "if_unchanged" in request:
        reply.update(tag=bytes(16), revision=7)
    return {**reply, "values": [request["key"]]} if request["op"] == "get" else {**reply, "acks": 1}


class FakeNode:
    """Does with one request after the other what `script` says, and with all further ones what its end says."""

    background = ("ping", "ttl")  # ops that get the present step, and neither use it up nor count as requests

    def __init__(self, script, ring=None, certificate=None):
        self.script = list(script)
        self.ring = ring
        self.requests = []
        self.gathered = []
        self.delayed = []  # (when it is due, its frames)
        [self.endpoint] = harness.free_endpoints(1)
        self.socket = None
        if self.script != ["absent"]:
            self.socket = zmq.Context.instance().socket(zmq.ROUTER)
            self.socket.linger = 0
            if certificate is not None:
                self.socket.curve_publickey, self.socket.curve_secretkey = load_certificate(certificate + "_secret")
                self.socket.curve_server = True
            self.socket.bind(self.endpoint)

    def serve(self):
        """Takes one request that has come. Returns whether it counts: that for a given `ring` does not."""
        client, delimiter, body = self.socket.recv_multipart()
        assert delimiter == b"", "a request has an empty delimiter"
        request = harness.unpack(body)
        if request["op"] == "ring" and self.ring is not None:
            self.socket.send_multipart((client, b"", pack({**self.ring, "id": request["id"]})))
            return False
        counts = request["op"] not in self.background
        if counts:
            self.requests.append(request)
        step = self.script.pop(0) if counts and len(self.script) > 1 else self.script[0]
        if isinstance(step, str) and not counts and step in PROBED:
            step = PROBED[step] if request["op"] == "ttl" else "ok"
        elif isinstance(step, str) and step in DELAYS and request["timeout"] > 1000 * DELAYS[step]:
            self.delayed.append((time.monotonic() + DELAYS[step], (client, b"", pack(proper(request)))))
        elif step == "late ticket":
            self.delayed.append((time.monotonic() + LATE_TICKET, (client, b"", pack({**proper(request), "count": 0, "ticket": b"t"}))))
        for reply in self.replies(step, request):
            self.socket.send_multipart((client, b"", reply))
        return counts

    def send_delayed(self):
        while self.delayed and self.delayed[0][0] <= time.monotonic():
            self.socket.send_multipart(self.delayed.pop(0)[1])

    def replies(self, step, request):
        if isinstance(step, dict):  # changes to the proper reply
            return [pack({**proper(request), **step})]
        if step in STATUSES:
            return [pack({"status": step, "id": request["id"], "message": "told to say so"})]
        if step == "partial":
            return [pack({**proper(request), "stale": True})]
        if step == "refuses resends":
            refusal = {"status": "bad_request", "id": request["id"], "message": "again: `put` has no such field"}
            return [pack(refusal if "again" in request else proper(request))]
        if step == "empty":
            return [pack({"status": "ok", "id": request["id"]})]
        if step == "odd":
            return [pack({"status": [1], "id": request["id"], "message": {"toString": 1}})]
        if step == "stale":
            return [pack({**proper(request), "stale": request.get("floor") == b"seen"})]
        if step == "garbage":
            other = {**proper(request), "id": b"another", "values": [b"wrong"]}
            return [b"", b"\xc1", b"\xdd\xff\xff\xff\xff", pack([1]), pack({"status": "ok"}), pack(other), pack(proper(request)) + b"x",
                    pack(proper(request))]
        if step == "gather" and len(self.requests) <= GREETED:
            return [pack(proper(request))]
        if step == "gather":
            self.gathered.append(pack(proper(request)))
            if len(self.gathered) == GATHERED:
                return reversed(self.gathered)
            return []
        assert step in ("ok", "silent", *PROBED), "no fake node can do '%s'" % step
        return [pack(proper(request))] if step == "ok" else []

    def close(self):
        if self.socket is not None:
            self.socket.close()
