"""ycsb_stores.py - the stores of ycsb.py. Each has three servers with the fastest settings that keep each write on two disks.
All ends with the ExitStack."""
import contextlib
import http.client
import os
import re
import shutil
import socket
import struct
import subprocess
import tempfile
from pathlib import Path
from typing import Any, Optional

import harness
from churn_rig import BUILD, DEFAULTS
from cluster import Cluster
from real_redis import answer, listens

SERVERS = 3
START_SECONDS = 120
PATH = os.pathsep.join([str(Path(os.environ.get("PEERS_FOLDER") or BUILD / "peers").resolve() / "bin"), os.environ.get("PATH", "")])


def settings_in(variable: str) -> dict[str, str]:
    """Returns the settings in a variable such as 'store/cache=24MB store/compression=zstd'."""
    words = os.environ.get(variable, "").split()
    if not all("=" in word for word in words):
        raise SystemExit(f"{variable} must have words such as store/cache=24MB")
    return dict(word.split("=", 1) for word in words)


class Store:
    name: str
    program: str
    variant = ""  # of its clients
    oldest = (0, 0)  # of the versions that are measured
    has_fields = True

    def __init__(self, stack: contextlib.ExitStack) -> None:
        self.stack = stack
        self.folder = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="cartwheel-")))
        self.processes: list["subprocess.Popen[bytes]"] = []
        self.servers = harness.free_endpoints(SERVERS)
        self.addresses = [harness.host_port(endpoint) for endpoint in self.servers]
        self.start()

    @classmethod
    def key(cls) -> str:
        """Its name in $STORES, and for ycsb_load.c."""
        return cls.name.lower()

    @classmethod
    def version(cls) -> Optional[tuple[int, ...]]:
        """None if the store is not installed."""
        path = shutil.which(cls.program, path=PATH)
        found = path and re.search(r"(\d+)\.(\d+)\.(\d+)", subprocess.check_output([path, "--version"], text=True))
        return tuple(map(int, found.groups())) if found else None

    def start(self) -> None:
        raise NotImplementedError

    def endpoints(self) -> list[str]:
        """Returns the last arguments of ycsb_load.c, which are empty while the store cannot serve."""
        raise NotImplementedError

    def spawn(self, *words: object) -> None:
        """Starts the next server, in a folder of its own."""
        folder = self.folder / str(len(self.processes))
        folder.mkdir()
        with (folder / "log").open("wb") as log:
            process = subprocess.Popen([self.program, *map(str, words)], executable=shutil.which(self.program, path=PATH), cwd=folder,
                                       stdout=log, stderr=log, preexec_fn=harness._follow_parent)
        self.processes.append(self.stack.enter_context(process))
        self.stack.callback(process.kill)

    def wait_for(self, condition: Any, what: str) -> Any:
        def check() -> Any:
            for number, process in enumerate(self.processes):
                if process.poll() is not None:
                    log = self.folder / str(number) / "log"
                    raise SystemExit(f"a server of {self.name} has ended\n" + (log.read_text(errors="replace")[-2000:] if log.exists() else ""))
            return condition()
        return harness.wait_for(check, f"{self.name} {what}", START_SECONDS)

    def usage(self) -> tuple[float, int]:
        """The CPU seconds of all servers so far, and the bytes that they have written for the disk."""
        ticks = written = 0
        for process in self.processes:
            ticks += sum(map(int, Path(f"/proc/{process.pid}/stat").read_text().rsplit(")", 1)[1].split()[11:13]))
            written += int(Path(f"/proc/{process.pid}/io").read_text().split("\nwrite_bytes:")[1].split()[0])
        return ticks / os.sysconf("SC_CLK_TCK"), written


class Cartwheel(Store):
    """The nodes have default settings but for $SETTINGS, and all threads share one client."""
    name, program = "Cartwheel", harness.program()
    settings: dict[str, str] = {}

    def start(self) -> None:
        cluster = self.stack.enter_context(Cluster(SERVERS, settings={**DEFAULTS, **settings_in("SETTINGS"), **self.settings}, start=False))
        for node in cluster.nodes:
            node.program = self.program
        cluster.start()
        self.processes, self.servers = [node.process for node in cluster.nodes], [node.client_endpoint for node in cluster.nodes]

    def endpoints(self) -> list[str]:
        return [" ".join(self.servers[first:] + self.servers[:first]) for first in range(SERVERS)]


class CartwheelApart(Cartwheel):
    """Each thread has its own client, as in a program with a process for each worker."""
    variant = ", a client each"

    @classmethod
    def key(cls) -> str:
        return "cartwheel-apart"


def other_build(program: str, variant: str) -> type[Store]:
    """Returns a store with the nodes of another `cartwheeld`, and the client of this build."""
    return type("OtherBuild", (Cartwheel,), {"program": str(Path(program).resolve()), "variant": variant})


def other_settings(settings: dict[str, str]) -> type[Store]:
    """Returns a store with this build and further settings."""
    return type("OtherSettings", (Cartwheel,), {"settings": settings, "variant": "".join(f", {name} = {value}" for name, value in settings.items())})


class Etcd(Store):
    """The clients use the leader, which saves a hop. Reads are linearizable, which is the default."""
    name, program, oldest, has_fields = "etcd", "etcd", (3, 5), False

    def start(self) -> None:
        clients, peers = ([one.replace("tcp", "http") for one in some] for some in (self.servers, harness.free_endpoints(SERVERS)))
        members = ",".join(f"m{number}={url}" for number, url in enumerate(peers))
        for number, (client, peer) in enumerate(zip(clients, peers)):
            self.spawn("--name", f"m{number}", "--initial-cluster", members, "--log-level", "error",
                       "--listen-client-urls", client, "--advertise-client-urls", client,
                       "--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer,
                       "--auto-compaction-retention", "1m", "--quota-backend-bytes", 8 << 30)

    @staticmethod
    def leads(address: tuple[str, int]) -> bool:
        with contextlib.suppress(OSError, http.client.HTTPException), contextlib.closing(http.client.HTTPConnection(*address, 5)) as line:
            line.request("GET", "/metrics")
            return b"\netcd_server_is_leader 1" in line.getresponse().read()
        return False

    def endpoints(self) -> list[str]:
        return [server for server, address in zip(self.servers, self.addresses) if self.leads(address)][:1]


def bson(document: dict[str, Any]) -> bytes:
    """Encodes texts, small integers, lists and dictionaries."""
    body = b""
    for name, value in document.items():
        if isinstance(value, str):
            kind, data = 2, struct.pack("<i", len(value) + 1) + value.encode() + b"\0"
        elif isinstance(value, int):
            kind, data = 16, struct.pack("<i", value)
        elif isinstance(value, list):
            kind, data = 4, bson({str(index): item for index, item in enumerate(value)})
        else:
            kind, data = 3, bson(value)
        body += bytes([kind]) + name.encode() + b"\0" + data
    return struct.pack("<i", len(body) + 5) + body + b"\0"


class MongoDB(Store):
    """A replica set, whose primary serves all clients. It collects no diagnostics."""
    name, program = "MongoDB", "mongod"
    OP_MSG = 2013

    def start(self) -> None:
        for host, port in self.addresses:
            self.spawn("--replSet", "ycsb", "--bind_ip", host, "--port", port, "--dbpath", ".", "--nounixsocket", "--quiet",
                       "--wiredTigerCacheSizeGB", 1, "--slowms", 10000, "--setParameter", "diagnosticDataCollectionEnabled=false")
        self.wait_for(lambda: all(map(listens, self.addresses)), "to listen")
        members = [{"_id": number, "host": "%s:%d" % address, "priority": int(number == 0)} for number, address in enumerate(self.addresses)]
        reply = self.command(self.addresses[0], replSetInitiate={"_id": "ycsb", "members": members})
        if b"errmsg" in reply:
            raise SystemExit(f"MongoDB makes no replica set: {reply!r}")

    def command(self, address: tuple[str, int], **document: Any) -> bytes:
        body = bson({**document, "$db": "admin"})
        with socket.create_connection(address, START_SECONDS) as line, line.makefile("rb") as replies:
            line.sendall(struct.pack("<5ib", 21 + len(body), 1, 0, self.OP_MSG, 0, 0) + body)
            return replies.read(struct.unpack("<i", replies.read(4))[0] - 4)

    def endpoints(self) -> list[str]:
        roles = [b"isWritablePrimary"] + [b"secondary"] * (SERVERS - 1)
        ready = all(b"\x08%s\0\1" % role in self.command(address, hello=1) for address, role in zip(self.addresses, roles))
        return self.servers[:1] if ready else []


class Valkey(Store):
    """A primary, which serves all clients, and two replicas. All three flush each write."""
    name, program = "Valkey", "valkey-server"

    def start(self) -> None:
        for address in self.addresses:
            self.spawn("--bind", address[0], "--port", address[1], "--save", "", "--protected-mode", "no", "--appendonly", "yes",
                       "--appendfsync", "always", "--repl-diskless-sync-delay", 0,
                       *(("--replicaof", *self.addresses[0]) if self.processes else ()))

    def endpoints(self) -> list[str]:
        online = (answer(self.addresses[0], "INFO", "replication") or b"").count(b"state=online")
        return self.servers[:1] if online == SERVERS - 1 else []
