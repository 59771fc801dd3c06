"""direct_caller.py - libcartwheel that goes straight to a key's home, for a test."""
import callers
import harness

CALL_MS = 8000


class Caller(callers.Caller):
    """libcartwheel in a process of its own, with one client."""

    def __init__(self, nodes, way, certificates=()):
        super().__init__(callers.libcartwheel())
        curve = {"certificate": certificates[0], "server_keys": certificates[1:]} if certificates else {}
        self.connect([node.client_endpoint for node in nodes], direct=way == "direct", timeout=CALL_MS, **curve)
        self.longest_ms = 0

    def status(self, do, key, value=""):
        """The status of a get or put."""
        answer = self.call(do, key=key.encode(), value=value.encode())
        self.longest_ms = max(self.longest_ms, answer["took"])
        assert answer["status"] in harness.FINE, "%s %s: %s" % (do, key, answer)
        harness.count["checks"] += 1
        return answer["status"]

    def traffic(self):
        return self.call("traffic")
