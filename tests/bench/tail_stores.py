"""tail_stores.py - the stores that tail.py measures. Each server has a modelled disk of its own, and all ends with the ExitStack."""
import contextlib
import os
import subprocess
import tempfile
from pathlib import Path
from typing import Any, Iterator, NamedTuple, Optional

import harness
import large_rig
from churn_rig import BUILD, Rig
from cluster import ask
from real_redis import REDIS, answer
from subscriber import Subscriber

LATENCY_US, DISK_REQUESTS = 1000, 3000
DISK_BYTES = 3 << 30
VALUE_BYTES = 2048
SERVERS = 3
DAY_SECONDS = 86400
START_SECONDS = 60


class Sample(NamedTuple):
    due: float  # by time.monotonic
    ms: float
    writes: bool
    good: bool


class Store:
    """Three servers. Their disks are fast until `slow_down`, so that a store is filled quickly."""
    protocol = "redis"  # of tail_load.c

    def __init__(self, stack: contextlib.ExitStack, disks: int = SERVERS) -> None:
        self.stack = stack
        self.endpoints: list[str] = []
        self.disks = [large_rig.Disk(stack, DISK_BYTES) for _ in range(disks)]
        for disk in self.disks:
            large_rig.run("mount", "-o", "remount,lazytime", disk.disk)  # as sizing.md advises

    def checkpoints(self) -> Optional[int]:
        """The fewest that a server has made so far. None if the store does not tell."""
        return None

    def slow_down(self) -> None:
        for disk in self.disks:
            large_rig.run("sync", "--file-system", disk.disk)
            disk.latency(LATENCY_US)
            disk.quota(DISK_REQUESTS)

    def speed_up(self) -> None:
        for disk in self.disks:
            disk.latency(0)
            disk.quota(0)

    def spawn(self, *words: object, **more: Any) -> "subprocess.Popen[Any]":
        return self.disks[0].spawn(*words, **more)

    def spawn_load(self, load: str, rate: int, prefix: str, keys: int, lifetime: int, **more: Any) -> "subprocess.Popen[Any]":
        return self.spawn(BUILD / "tests/bench/tail_load", self.protocol, load, rate, prefix, keys, VALUE_BYTES, lifetime, *self.endpoints, **more)

    def fill(self, prefix: str, keys: int, lifetime: int = DAY_SECONDS) -> None:
        if self.spawn_load("fill", 0, prefix, keys, lifetime).wait() != 0:
            raise SystemExit("the store could not be filled")

    @contextlib.contextmanager
    def load(self, load: str, rate: int, prefix: str, keys: int, lifetime: int = DAY_SECONDS) -> Iterator[list[Sample]]:
        """Runs an open loop of tail_load.c during the block. The list is filled when the block ends."""
        samples: list[Sample] = []
        with tempfile.TemporaryFile() as lines:
            process = self.spawn_load(load, rate, prefix, keys, lifetime, stdin=subprocess.PIPE, stdout=lines)
            yield samples
            process.communicate()
            if process.returncode != 0:
                raise SystemExit("the load has failed")
            lines.seek(0)
            for due_us, took_us, writes, good in (map(int, line.split()) for line in lines):
                samples.append(Sample(due_us / 1e6, took_us / 1e3, bool(writes), bool(good)))


class Cartwheel(Store):
    """Nodes with default settings behind one Redis gateway. One more disk is for a node that joins."""

    def __init__(self, stack: contextlib.ExitStack, program: Path, settings: dict[str, object]) -> None:
        super().__init__(stack, SERVERS + 1)
        self.program = program
        rig = stack.enter_context(Rig(program, SERVERS, settings, [disk.disk / "data" for disk in self.disks], interval=1000))
        self.cluster, self.nodes = rig.cluster, rig.nodes[:]
        self.endpoints = [rig.endpoint]
        self.ended = {stack.enter_context(contextlib.closing(Subscriber(node, (b"store",)))): 0 for node in self.nodes}

    def stats(self, node: Any) -> dict[str, Any]:
        """Asks again while the node is too busy to answer."""
        def once() -> Any:
            reply = ask(node, op="stats")
            return reply if reply and reply["status"] == "ok" else None
        return dict(harness.wait_for(once, f"the statistics of {node.name}", START_SECONDS))

    def records(self) -> int:
        """The keys and tombstones of the fullest node."""
        return max(int(stats["keys"] + stats["tombstones"]) for stats in map(self.stats, self.nodes))

    def checkpoints(self) -> int:
        """A backup begins with a checkpoint, which has no event of its own."""
        for stream in self.ended:
            self.ended[stream] += sum(event.get("event") in ("checkpoint", "backup") for _, event in stream.pending())
        return min(self.ended.values())

    def pause_expiry(self, paused: bool) -> None:
        for node in self.nodes:
            reply = ask(node, op="background", work="anti_entropy", state="pause" if paused else "run")
            assert reply and reply["status"] == "ok", reply

    def command(self, node: Any, *words: object) -> "subprocess.Popen[Any]":
        return self.spawn(self.program.with_name("cartwheel"), "--node", node.client_endpoint, *words,
                          stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True)


class Redis(Store):
    """A primary and two replicas that all flush each write. A write is followed by `WAIT 1`, so it is on two disks."""
    protocol = "redis-wait"

    def __init__(self, stack: contextlib.ExitStack) -> None:
        super().__init__(stack)
        endpoints = harness.free_endpoints(SERVERS)
        self.endpoints, self.primary = endpoints[:1], harness.host_port(endpoints[0])
        for disk, address in zip(self.disks, map(harness.host_port, endpoints)):
            self.spawn("redis-server", "--bind", address[0], "--port", address[1], "--dir", disk.disk, "--save", "", "--protected-mode", "no",
                       "--appendonly", "yes", "--appendfsync", "always", "--repl-diskless-sync-delay", 0, "--enable-debug-command", "yes",
                       *(("--replicaof", *self.primary) if address != self.primary else ()), executable=REDIS, stdout=subprocess.DEVNULL)
        harness.wait_for(lambda: (answer(self.primary, "INFO", "replication") or b"").count(b"state=online") == SERVERS - 1,
                         "the replicas of Redis", START_SECONDS)

    def records(self) -> int:
        return int(harness.wait_for(lambda: answer(self.primary, "DBSIZE"), "Redis to count its keys", START_SECONDS))

    def pause_expiry(self, paused: bool) -> None:
        assert answer(self.primary, "DEBUG", "SET-ACTIVE-EXPIRE", int(not paused)) == b"OK"


def drop_cached(folder: Path) -> None:
    """Drops the clean pages of a node's databases from the page cache, so that they are read from the disk."""
    for path in folder.glob("*.db"):
        with path.open("rb") as file:
            os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
