"""churn_rig.py - nodes with default settings behind a Redis gateway, and the load of churn_load.c."""
import contextlib
import itertools
import json
import os
import subprocess
import tempfile
from pathlib import Path

import harness
from cluster import Cluster, ask

BUILD = Path(os.environ.get("CARTWHEEL_BUILD", "."))
DEFAULTS = {"cluster/partitions": None, "store/durability": None, "request/timeout": None}


def programs():
    """Returns the `cartwheeld` of each side that SIDES names: this build, and BENCH_BEFORE if it is given."""
    known = {"now": harness.program(), "before": os.environ.get("BENCH_BEFORE")}
    sides = os.environ.get("SIDES", "").split() or [side for side in known if known[side]]
    if not all(map(known.get, sides)):
        raise SystemExit("SIDES may name `now`, and `before` if BENCH_BEFORE is given")
    return {side: Path(known[side]).resolve() for side in sides}


def version(program):
    return subprocess.check_output([program, "--version"], text=True).split()[1]


class Rig(contextlib.ExitStack):
    """A cluster of `size` nodes, and its gateway. `folders` are their data folders, and `options` those of harness.Node."""

    def __init__(self, program, size=3, settings=None, folders=(), **options):
        super().__init__()
        self.prefixes = ("key%02d" % number for number in itertools.count())
        quorum = size // 2 + 1
        self.cluster = self.enter_context(Cluster(0, start=False, n=size, r=quorum, w=quorum, settings={**DEFAULTS, **(settings or {})},
                                                  **options))
        for number in range(size):
            self.cluster.add(settings={"node/data": str(folders[number])} if folders else {}).program = str(program)
        self.cluster.set_seeds()
        self.cluster.start()
        self.nodes = self.cluster.nodes
        tool = [program.with_name("cartwheel"), *(word for node in self.nodes for word in ("--node", node.client_endpoint))]
        [self.endpoint] = harness.free_endpoints(1)
        log = self.enter_context(tempfile.NamedTemporaryFile())
        gateway = self.enter_context(subprocess.Popen(
            [*tool, "redis", "--listen", "%s:%d" % harness.host_port(self.endpoint)], stderr=log,
            preexec_fn=harness._follow_parent))
        self.callback(gateway.kill)
        harness.wait_for(lambda: b" serves" in Path(log.name).read_bytes(), "the gateway to serve")

    def lines(self, load, rate=0, seconds=0, keys=0, lifetime=0, size=100, interval=0):
        """Runs a load on new keys of 16 bytes, and yields its lines. churn_load.c explains the arguments."""
        words = [self.endpoint, load, next(self.prefixes), rate, seconds, keys, lifetime, size, interval]
        with subprocess.Popen([BUILD / "tests/bench/churn_load", *map(str, words)], stdout=subprocess.PIPE,
                              preexec_fn=harness._follow_parent) as process:
            yield from map(json.loads, process.stdout)
        assert process.returncode == 0, "the load has failed"

    def write(self, load, **options):
        """Runs a load to its end, and returns its one line."""
        [line] = self.lines(load, **options)
        return line

    def rows(self):
        """Returns the most rows that a node has."""
        return max(stats["keys"] + stats["tombstones"] for stats in (ask(node, op="stats") for node in self.nodes))


def file_bytes(node, pattern):
    total = 0
    for path in Path(node.data).glob(pattern):
        with contextlib.suppress(FileNotFoundError):  # A checkpoint has removed it.
            total += path.stat().st_size
    return total
