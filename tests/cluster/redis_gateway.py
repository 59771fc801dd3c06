"""redis_gateway.py - `cartwheel redis` for a test."""
import harness
from real_redis import SECONDS, Wire
from test_cli import DONE, start

LOOSE = ("--relaxed", "*", "--allow-flush")


class RedisGateway:
    """Runs until the end of the test, and must then stop cleanly."""

    def __init__(self, case, nodes, *options, **process):
        self.case = case
        self.address = harness.host_port(harness.free_endpoints(1)[0])
        named = [word for node in nodes for word in ("--node", node.client_endpoint)]
        self.process = start("redis", "--listen", "%s:%d" % self.address, "--timeout", "30000", *named, *options, **process)
        case.addCleanup(self.stop)
        case.assertIn("://%s:%d serves" % self.address, self.process.stderr.readline().decode())

    def stop(self):
        self.process.terminate()
        said = self.process.communicate(timeout=SECONDS)[1].decode()
        others = [line for line in said.splitlines() if not line.startswith("cartwheel: refused ")]
        self.case.assertEqual((self.process.returncode, others), (DONE, []), said)
        return said

    def connect(self):
        return Wire(self.case, self.address)

    def figure(self, name):
        wire = self.connect()
        lines = wire("INFO").decode().split()
        wire.close()
        return int(dict(line.split(":") for line in lines if ":" in line)[name])
