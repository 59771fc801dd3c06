"""callers.py - the client libraries, each in a process of its own that does what it is told (tests/client/caller.*).

A request is one line of JSON, and so is its answer; bytes are hexadecimal. `do` is `connect` (endpoints, timeout, direct: a new client in
place of the last one), `get`, `put`, `delete`, `update` (adds bytes to the union of all siblings), `many` (so many gets at once,
or puts where there is a value), `set`, `remove`, `exists`, `value` (a get for the one value), `keys` (that begin with `key`) or `traffic`.
An answer to a get with `fields` has them and their `counts` by their names. `add` takes `amount`, and answers `count`.
Python and Node.js also do `get_fields`, `set_fields` (`entries`: pairs), `members`, `add_members`, `remove_members` and `remove_fields`
(`names`), and `together` (`calls`, at once; it answers their `errors`).
All do `expire` (`seconds`), `persist`, `ttl` and `write` (`changes`). C answers a write with the
`sums` of its adds, and also does `overwrite`, which reads first. A `create` of a key that
exists answers `changed`. With `member`, C's `remove` and `exists` take `field` as the member of a set.
"""
import contextlib
import copy
import json
import os
import re
import select
import socket
import subprocess
import sys
import tempfile
import time

import harness
from node_packages import NODE_CLIENT, install
from sources import SOURCE

BUILD = os.environ.get("CARTWHEEL_BUILD", ".")
PYTHON_CLIENT = os.path.join(SOURCE, "client", "python")
CALL_MS = 8000
ANSWER_SECONDS = 60


def libcartwheel():
    return [os.path.join(BUILD, "tests/client/caller")]


def commands():
    """How to start the caller of each language that is here."""
    folder = os.path.join(SOURCE, "tests", "client")
    found = {"C": libcartwheel(),
             "Python": [sys.executable, os.path.join(folder, "caller.py")],
             "Python asyncio": [sys.executable, os.path.join(folder, "caller.py"), "asyncio"]}
    if has_node():
        found["Node"] = ["node", os.path.join(folder, "caller.mjs")]
    return found


def shops():
    """How to start the programs of each language that is here (tests/client/shop.*), and which there are."""
    folder, kinds = os.path.join(SOURCE, "tests", "client"), ["cart", "sessions", "import"]
    found = {"c": ([os.path.join(BUILD, "tests/client/shop")], kinds),
             "python": ([sys.executable, os.path.join(folder, "shop.py")], [*kinds, "shared-sessions", "async-sessions"])}
    if has_node():
        found["node"] = (["node", os.path.join(folder, "shop.mjs")], kinds)
    return found


def examples(name="cart"):
    """How to run an example in each language that is here."""
    found = [[os.path.join(BUILD, "client/examples", name)],
             [sys.executable, os.path.join(SOURCE, "client", "python", "examples", name + ".py")]]
    if has_node():
        found.append(["node", os.path.join(NODE_CLIENT, "examples", name + ".js")])
    return found


def manuals():
    """How to run a program that is given as text, the folder of the client, the language, and what its first lines print."""
    found = [([sys.executable, "-c"], os.path.join(SOURCE, "client", "python"), "python", "[b'eggs milk']\n")]
    if has_node():
        found.append((["node", "--input-type=module", "-e"], NODE_CLIENT, "js", "eggs milk\n"))
    return found


def pages():
    """For the page of each language in docs/ that can be run here, what runs the pieces of its program."""
    found = {"c": _run_c, "python": lambda pieces, seconds: _run([sys.executable, "-c", "\n".join(pieces)], PYTHON_CLIENT, seconds)}
    if has_node():
        found["node"] = lambda pieces, seconds: _run(["node", "--input-type=module", "-e", "\n".join(pieces)], NODE_CLIENT, seconds)
    return found


def _run(command, folder, seconds):
    return subprocess.run(command, cwd=folder, capture_output=True, text=True, timeout=seconds)


def _configured(name):
    with open(os.path.join(BUILD, "Makefile"), encoding="utf-8") as makefile:
        return re.search(r"(?m)^%s = (.*)" % name, makefile.read())[1].split()


def c_libraries():
    """What a program links to hold a copy of libcartwheel."""
    return [*(os.path.join(BUILD, "lib%s.a" % name) for name in ("client", "resolver", "messages")), "-lsodium", *_configured("MSGPACK_LIBS"), "-lxxhash"]


def c_program(pieces):
    """Joins the pieces of a page. Those with functions stand before `main`, which has the others."""
    functions = [one for one in pieces if re.search(r"^(#include|static) ", one, re.MULTILINE)]
    return "\n".join([*functions, "int main (void)\n{", *(one for one in pieces if one not in functions), "}\n"])


def _run_c(pieces, seconds):
    strict = ["-Werror"] if "-Werror" in _configured("WARNINGS") else []
    with tempfile.TemporaryDirectory() as folder:
        file = os.path.join(folder, "page")
        subprocess.run([os.environ.get("CC", "cc"), "-std=c11", "-Wall", "-Wextra", *strict, "-I", os.path.join(SOURCE, "client"), "-x", "c", "-", "-x", "none",
                        *c_libraries(), "-o", file],
                       input=c_program(pieces), text=True, check=True, timeout=seconds)
        return _run([file], folder, seconds)


def has_node():
    """Whether the Node client can run here."""
    if subprocess.run(["bash", os.path.join(SOURCE, "tools/install"), "node"], capture_output=True, check=False).returncode == 0:
        install()
        return True
    print("SKIP: the Node client: there is no Node.js 26", flush=True)
    return False


class Protocol:
    """The protocol itself in the place of a client: each request is made once, and the next one to the next node."""

    def __init__(self):
        self.clients, self.turn, self.timeout, self.began = [], 0, CALL_MS, 0

    def connect(self, endpoints, direct=False, timeout=CALL_MS):
        self.close()
        self.clients, self.timeout = [harness.Client(endpoint) for endpoint in endpoints], timeout

    def send(self, do, **fields):
        self.turn = (self.turn + 1) % len(self.clients)
        self.began = time.monotonic()
        self.clients[self.turn].send({"op": do, "timeout": self.timeout, **fields})

    def receive(self):
        reply = harness.check_reply(self.clients[self.turn].receive())
        if "fields" in reply:
            reply["fields"] = {one["name"]: one["values"] for one in reply["fields"]}
        return {"stale": False, **reply, "took": int(1000 * (time.monotonic() - self.began))}

    def close(self):
        while self.clients:
            self.clients.pop().close()


class Caller:
    """A process with one client."""

    def __init__(self, command, threads=0):
        """The caller of C can have further `threads`, which share its client. Each is a Caller too, but must not connect."""
        pairs = [socket.socketpair() for _ in range(threads)]
        numbers = [far.fileno() for _, far in pairs]
        self.process = subprocess.Popen([*command, *map(str, numbers)], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True,
                                        pass_fds=numbers, preexec_fn=harness._follow_parent)
        self.requests, self.answers, self.threads = self.process.stdin, self.process.stdout, []
        for near, far in pairs:
            with near, far:
                thread = copy.copy(self)
                thread.requests, thread.answers, thread.threads = near.makefile("w"), near.makefile("r"), []
                self.threads.append(thread)

    def send(self, do, **fields):
        """Begins a call; its answer is to be received before the next one."""
        self.requests.write(json.dumps({"do": do, **fields}, default=bytes.hex) + "\n")
        self.requests.flush()

    def receive(self):
        ready, _, _ = select.select([self.answers], [], [], ANSWER_SECONDS)
        if not ready:
            self.process.kill()
            raise AssertionError("%s does not answer" % self.process.args)
        line = self.answers.readline()
        assert line, "the caller ended with %s" % self.process.wait(harness.STOP_SECONDS)
        answer = json.loads(line)
        for name in ("values", "context", "tag"):
            if name in answer:
                found = answer[name]
                answer[name] = bytes.fromhex(found) if isinstance(found, str) else [bytes.fromhex(one) for one in found]
        if "fields" in answer:
            answer["fields"] = {bytes.fromhex(name): [bytes.fromhex(one) for one in values] for name, values in answer["fields"].items()}
        if "counts" in answer:
            answer["counts"] = {bytes.fromhex(name): count for name, count in answer["counts"].items()}
        return answer

    def call(self, do, **fields):
        self.send(do, **fields)
        return self.receive()

    def connect(self, endpoints, direct=False, timeout=CALL_MS, **options):
        """Goes on with a new client of these nodes. `options`: discovery, its certificate and the server_keys."""
        assert self.call("connect", endpoints=" ".join(endpoints), timeout=timeout, direct=direct, **options)["status"] == "ok"

    def close_files(self):
        for one in *self.threads, self:
            with contextlib.suppress(BrokenPipeError):
                one.requests.close()
            one.answers.close()

    def close(self):
        self.close_files()
        assert self.process.wait(harness.STOP_SECONDS) == 0
