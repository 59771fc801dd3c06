"""real_redis.py - Debian's redis-server for a test, and a connection that keeps the types of replies."""
import contextlib
import os
import select
import shutil
import socket
import subprocess
import tempfile
import threading

import harness

# Debian's redis-server is a link to this program of redis-tools, a package that starts no service.
REDIS = os.environ.get("REDIS_SERVER") or shutil.which("redis-server") or shutil.which("redis-check-rdb")
SECONDS = 120
READS = {b"string": ["GET"], b"hash": ["HGETALL"], b"set": ["SMEMBERS"], b"zset": ["ZRANGE", 0, -1, "WITHSCORES"]}


def encode(command):
    words = [word if isinstance(word, bytes) else str(word).encode() for word in command]
    return b"*%d\r\n" % len(words) + b"".join(b"$%d\r\n%s\r\n" % (len(word), word) for word in words)


def plain(reply):
    kind, content = reply
    assert kind != "-", content
    return [plain(item) for item in content] if isinstance(content, list) else content


class Wire:
    """A reply is (its first character, its content). A map's content is a flat list."""

    def __init__(self, case, address):
        self.socket = socket.create_connection(address, SECONDS)
        self.file = self.socket.makefile("rb")
        case.addCleanup(self.close)

    def close(self):
        self.file.close()
        self.socket.close()

    def receive(self):
        line = self.file.readline()
        assert line.endswith(b"\r\n"), "the connection has ended: %r" % line
        kind, rest = chr(line[0]), line[1:-2]
        if kind == "_" or (kind in "$*" and rest == b"-1"):
            return kind, None
        if kind in "$=":
            return kind, self.file.read(int(rest) + 2)[:-2]
        if kind in "*~%>":
            return kind, [self.receive() for _ in range(int(rest) * (2 if kind == "%" else 1))]
        return kind, int(rest) if kind == ":" else rest

    def pipeline(self, commands):
        self.socket.sendall(b"".join(map(encode, commands)))
        return [self.receive() for _ in commands]

    def __call__(self, *command):
        return plain(self.pipeline([command])[0])

    def dump(self):
        """{(database, key): (content, end in ms or -1)}; the content is bytes, a dict, a set, or a list of (member, score)."""
        found = {}
        for database in reversed(range(16)):
            self("SELECT", database)
            for key in self("KEYS", "*"):
                kind = self("TYPE", key)
                command, *rest = READS[kind]
                content = self(command, key, *rest)
                if kind == b"zset":
                    content = list(zip(content[::2], content[1::2]))
                elif kind != b"string":
                    content = set(content) if kind == b"set" else dict(zip(content[::2], content[1::2]))
                found[database, key] = content, self("PEXPIRETIME", key)
        return found


def answer(address, *command):
    """The reply on a connection of its own, or None if that is refused, closed or silent for 2 s."""
    wire = Wire.__new__(Wire)
    try:
        with socket.create_connection(address, 2) as wire.socket, wire.socket.makefile("rb") as wire.file:
            return wire(*command)
    except (OSError, AssertionError):
        return None


def listens(address):
    with socket.socket() as probe:
        return probe.connect_ex(address) == 0


class RealRedis:
    """Runs until the end of the test."""

    def __init__(self, case, *options):
        folder = tempfile.mkdtemp(prefix="cartwheel-")
        case.addCleanup(shutil.rmtree, folder)
        self.address = host, port = harness.host_port(harness.free_endpoints(1)[0])
        self.process = subprocess.Popen(
            ["redis-server", "--bind", host, "--port", str(port), "--save", "", "--protected-mode", "no", *options],
            executable=REDIS, cwd=folder, stdout=subprocess.DEVNULL, preexec_fn=harness._follow_parent)
        case.addCleanup(self.process.wait)
        case.addCleanup(self.process.kill)
        harness.wait_for(lambda: listens(self.address), "Redis to listen", seconds=SECONDS)


class Tap:
    """Relays connections to a Redis. `before[BYTES]` runs once, before a request that has those bytes is passed on."""

    def __init__(self, case, address):
        self.target, self.before, self.open = address, {}, []
        self.listener = case.enterContext(socket.create_server((address[0], 0)))
        self.url = "redis://%s:%d" % self.listener.getsockname()
        self.gate = threading.Lock()  # While the test holds it, no new connection is served.
        threading.Thread(target=self.accept, daemon=True).start()

    def accept(self):
        with contextlib.suppress(OSError):
            while True:
                near = self.listener.accept()[0]
                threading.Thread(target=self.carry, args=(near,), daemon=True).start()

    def carry(self, near):
        with self.gate:
            self.open.append(near)
        with contextlib.suppress(OSError), near, socket.create_connection(self.target) as far:
            while data := (source := select.select([near, far], [], [])[0][0]).recv(1 << 20):
                if source is near:
                    for request in [one for one in self.before if one in data]:
                        self.before.pop(request)()
                (far if source is near else near).sendall(data)

    @contextlib.contextmanager
    def cut(self):
        with self.gate:
            while self.open:
                with contextlib.suppress(OSError):
                    self.open.pop().shutdown(socket.SHUT_RDWR)
            yield
