"""failover_ways.py - the ways into a cluster, each with the four calls of the failover matrix.

`get`, `put`, `add` and `create` return (status, result), and never raise for a failed call. The status is a client library's.
`unknown` means that a write may be stored, and each other failure that it is not. The result is the value of a get, the count
of an increment, or the message of a failure. A way on a network.Host must be called by a thread that has entered that host.
"""
import contextlib
import dataclasses
import http.client
import json
import os
import pathlib
import subprocess
import sys
import tempfile
import types

import callers
import harness
import releases
from node_packages import NODE_CLIENT
from real_redis import Wire, listens
from sources import SOURCE

WAYS = "c", "python", "asyncio", "node", "command", "http", "redis"
SECONDS = 120


@dataclasses.dataclass
class Options:
    nodes: list
    timeout_ms: int
    discovery: bool = True
    direct: bool = False  # only for a library
    blind: bool = False   # A library's put does not read first, as suits last-write-wins.
    host: object = None


class Version:
    """The clients of one version. `ways` are those that can run here."""

    def __init__(self, name, program, caller, source):
        self.name, self.program = name, program
        folder = os.path.join(source, "tests", "client")
        python = [sys.executable, os.path.join(folder, "caller.py")]
        self.callers = {"c": [caller], "python": python, "asyncio": [*python, "asyncio"], "node": ["node", os.path.join(folder, "caller.mjs")]}
        missing = {"c": not os.path.exists(caller), "node": not os.path.exists(os.path.join(source, "client/node/node_modules"))}
        self.ways = [way for way in WAYS if not missing.get(way)]

    def open(self, way, options):
        if way in self.callers:
            return Library(self.callers[way], options)
        return {"command": Command, "http": Http, "redis": Redis}[way](self.program, options)


def this_version():
    """Call it before the test leaves the machine's network, since it may install the packages of the Node.js client."""
    callers.has_node()
    return Version("this", releases.command_of(harness.program()), callers.libcartwheel()[0], SOURCE)


def last_release(folder):
    """Unpacks its libraries into the folder. Returns None if the release is not built."""
    if not releases.LAST or not releases.unpack(folder, "client/python", "client/node", "tests/client"):
        return None
    os.symlink(os.path.join(NODE_CLIENT, "node_modules"), os.path.join(folder, "client/node/node_modules"))
    name = subprocess.check_output([releases.LAST, "--version"], text=True).split()[1]
    return Version(name, releases.command_of(releases.LAST), os.path.join(os.path.dirname(releases.LAST), "caller"), folder)


class Way:
    def start(self):
        """Waits until the way takes calls. A library makes its client here."""

    def unready(self):
        """The health checks that fail."""
        return []

    def log(self):
        return ""

    def close(self):
        pass


class Library(Way):
    def __init__(self, command, options):
        enter = ["nsenter", "--net=/proc/%d/ns/net" % options.host.keeper.pid] if options.host else []
        self.caller, self.options = callers.Caller([*enter, *command]), options

    def start(self):
        self.caller.connect(self.options.nodes, self.options.direct, self.options.timeout_ms, discovery=self.options.discovery)

    def call(self, do, **fields):
        answer = self.caller.call(do, **fields)
        if answer["status"] != "ok":
            return answer["status"], answer.get("message", "")
        return "ok", answer["count"] if do == "add" else b"".join(answer.get("values", []))

    def get(self, key):
        return self.call("get", key=key.encode())

    def put(self, key, value):
        return self.call("put" if self.options.blind else "set", key=key.encode(), value=value)

    def add(self, key):
        return self.call("add", key=key.encode(), amount=1)

    def create(self, key, value):
        return self.call("create", key=key.encode(), value=value)

    def close(self):
        self.caller.close()


def _words(options):
    return ["--node", " ".join(options.nodes), "--timeout", str(options.timeout_ms)]


class Command(Way):
    """Each call is a new process, which knows only its given nodes."""

    def __init__(self, program, options):
        self.words = [program, *_words(options)]

    def run(self, *words, stdin=b"", result=bytes):
        done = subprocess.run([*self.words, *words], input=stdin, capture_output=True, timeout=SECONDS)
        if done.returncode == 0:
            return "ok", result(done.stdout)
        is_read = words[0] == "get"
        return {1: "not_found" if is_read else "changed", 3: "unavailable", 4: "timeout" if is_read else "unknown"}[done.returncode], done.stderr.decode()

    def get(self, key):
        return self.run("get", "--raw", key)

    def put(self, key, value):
        return self.run("put", key, "-", stdin=value)

    def add(self, key):
        return self.run("add", key, result=int)

    def create(self, key, value):
        return self.run("put", "--if-absent", key, "-", stdin=value)


class Gateway(Way):
    def launch(self, program, options, *words):
        self.folder = tempfile.TemporaryDirectory(prefix="cartwheel-")
        self.file = pathlib.Path(self.folder.name, "log")
        with open(self.file, "wb") as log:
            self.process = harness.launch([*words, "--listen", "%s:%d" % self.address, *_words(options), *["--no-discovery"] * (not options.discovery)],
                                          log, host=options.host, other=program)

    def start(self):
        harness.wait_for(lambda: self.process.poll() is not None or listens(self.address), "the gateway to listen", SECONDS)

    def ask(self, address, method, path, body=None, headers=()):
        with contextlib.closing(http.client.HTTPConnection(*address, timeout=SECONDS)) as connection:
            connection.request(method, path, body, dict(headers))
            answer = connection.getresponse()
            return answer.status, answer.read()

    def log(self):
        return self.file.read_text()

    def close(self):
        with self.folder:
            assert self.process.poll() is None, "the gateway has ended with %d:\n%s" % (self.process.returncode, self.log())
            self.process.kill()
            self.process.wait()


class Http(Gateway):
    def __init__(self, program, options):
        self.address = harness.host_port(harness.free_endpoints(1)[0])
        self.launch(program, options, "http")

    def unready(self):
        """Each of these paths has clients of its own."""
        return [path for path in ("/ready", "/ping", "/keys?prefix=which") if self.ask(self.address, "GET", path)[0] != 200]

    def call(self, method, path, body=None, headers=(), result=bytes):
        code, text = self.ask(self.address, method, "/keys/" + path, body, headers)
        if code < 300:
            return "ok", result(text)
        return {404: "not_found", 412: "changed", 504: "timeout" if method == "GET" else "unknown"}.get(code, "unavailable"), text.decode()

    def get(self, key):
        return self.call("GET", key)

    def put(self, key, value):
        return self.call("PUT", key, value)

    def add(self, key):
        return self.call("POST", key, result=lambda text: json.loads(text)["count"])

    def create(self, key, value):
        return self.call("PUT", key + "?atomic=1", value, {"If-None-Match": "*"})


class Redis(Gateway):
    def __init__(self, program, options):
        self.address, self.metrics = map(harness.host_port, harness.free_endpoints(2))
        self.launch(program, options, "redis", "--metrics", "%s:%d" % self.metrics)

    def unready(self):
        return ["/ready"] if self.ask(self.metrics, "GET", "/ready")[0] != 200 else []

    def call(self, *command):
        with contextlib.ExitStack() as stack:
            [(kind, reply)] = Wire(types.SimpleNamespace(addCleanup=stack.callback), self.address).pipeline([command])
        if kind == "-":
            return "unknown" if reply.startswith((b"UNKNOWN", b"ERR the outcome is unknown")) else "unavailable", reply.decode()
        return ("ok", reply) if reply is not None else ("not_found" if command[0] == "GET" else "changed", "")

    def get(self, key):
        return self.call("GET", key)

    def put(self, key, value):
        return self.call("SET", key, value)

    def add(self, key):
        return self.call("INCR", key)

    def create(self, key, value):
        return self.call("SET", key, value, "NX")
