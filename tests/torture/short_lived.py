"""short_lived.py - keys that expire during faults. They must be purged in a lull, and never return.

Each key gets its value first and its expiry time afterwards, like a counter of a rate limit. So any
copy that has missed the second write would bring the value back for good.
"""
from checker import Finding
from cluster import ask
from rig import PATIENCE_SECONDS, Stuck

KEYS = 10  # for each fault
WRITE_MS = 1000
GONE_SECONDS = 240  # docs/operate/disk-space.md, Space of deleted keys


class ShortLived:
    def __init__(self, rig):
        self.rig, self.keys, self.written, self.purged = rig, [], 0, 0

    def write(self, rng):
        """Call it during a fault."""
        for node in rng.choices(self.rig.free(), k=KEYS) if self.rig.free() else ():
            self.written += 1
            common = {"key": b"short/%d" % self.written, "timeout": WRITE_MS}
            for request in ({"op": "put", "value": b"x"}, {"op": "expire", "ttl": 1}):
                if (ask(node, 2 * WRITE_MS / 1000, **common, **request) or {}).get("status") != "ok":
                    return
            self.keys.append(common["key"])

    def stored(self, keys):
        """The keys of which some member may have a record or a hint."""
        replies = self.rig.cluster.bulk(self.rig.members[0], ({"op": "inspect", "key": key} for key in keys))
        return [request["key"] for request, reply in replies if reply["status"] != "ok" or any(
            one["values"] != 0 or one["tombstone"] for one in reply["replicas"])]

    def wait_purged(self):
        """Call it when all members are healthy."""
        left = list(self.keys)

        def gone():
            left[:] = self.stored(left)
            return not left
        if not self.rig.until(gone, GONE_SECONDS + PATIENCE_SECONDS):
            raise Stuck("never-purged", "%d expired keys are still stored, such as %r" % (len(left), left[0]))
        self.purged = len(self.keys)
        self.rig.history.tell("%d expired keys are purged" % self.purged)

    def judge(self):
        """Call it when all replicas are equal."""
        for node in self.rig.members:
            requests = ({"op": "get", "key": key, "r": self.rig.replicas[node.region]} for key in self.keys[:self.purged])
            self.rig.findings += [Finding("purged-key-returns", "%s shows %r" % (node.name, request["key"]))
                                  for request, reply in self.rig.cluster.bulk(node, requests) if reply["status"] == "ok"]
