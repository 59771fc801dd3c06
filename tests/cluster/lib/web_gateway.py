"""web_gateway.py - `cartwheel web` for a test, and a parser of its metrics."""
import contextlib
import http.client
import json
import re
import signal
import tempfile

import harness
from commands import DONE, start
from harness import address, wait_for

SAMPLE = re.compile(r'([a-z_]+)\{((?:[a-z]+="(?:[^"\\\n]|\\["\\n])*",?)*)\} (-?[0-9.]+)')
SECONDS = 30
TOKEN = "0123456789abcdef-of-a-test"


def free_port():
    return harness.host_port(harness.free_endpoints(1)[0])[1]


def token_file(case):
    file = case.enterContext(tempfile.NamedTemporaryFile("w", prefix="cartwheel-token-"))
    print(TOKEN, file=file, flush=True)
    return file.name


def absent_node():
    return type("Nobody", (), {"client_endpoint": harness.free_endpoints(1)[0]})


class Web:
    """The program on a port of its own, until the block ends."""

    def __init__(self, *nodes, port=None, host=None, more=(), **options):
        self.host = host or address()
        self.port = port or free_port()
        arguments = [word for node in nodes for word in ("--node", node.client_endpoint)]
        self.process = start("web", "--listen", "%s:%d" % (self.host, self.port), *arguments, *more, **options)
        self.url = "%s://%s:%d/" % ("https" if "--tls-key" in more else "http", self.host, self.port)
        self.said = self.process.stderr.readline().decode()
        self.may_say = None  # Later lines of its log must have these bytes.

    def __enter__(self):
        assert self.url in self.said, self.said
        return self

    def __exit__(self, kind, error, trace):
        self.process.send_signal(signal.SIGTERM)
        out, rest = self.process.communicate(timeout=SECONDS)
        rest = [line for line in rest.splitlines() if not (self.may_say and self.may_say in line)]
        assert kind or (self.process.returncode, out, rest) == (DONE, b"", []), (self.process.returncode, rest)

    def connect(self):
        return http.client.HTTPConnection(self.host, self.port, timeout=SECONDS)

    def ask(self, path, method="GET", headers=None, body=None):
        """The answer's status, headers and body."""
        with contextlib.closing(self.connect()) as connection:
            connection.request(method, path, body, headers or {})
            answer = connection.getresponse()
            return answer.status, answer.headers, answer.read()

    def json(self, path):
        code, headers, body = self.ask(path)
        assert (code, headers["Content-Type"]) == (200, "application/json"), (path, code, body)
        return json.loads(body)

    def status(self):
        return self.json("/api/status")

    def wait_state(self, state, **more):
        """Waits until the page would say so, and returns what it would be made of."""
        def found():
            status = self.status()
            return status["state"] == state and status
        return wait_for(found, "the state %r" % state, seconds=30, **more)


def parse_metrics(text):
    """Prometheus' text format, version 0.0.4, as strictly as promtool: {name: {labels: value}} and {name: type}."""
    samples, types, helped = {}, {}, None
    assert text.endswith("\n")
    for row in text.splitlines():
        if row.startswith("# HELP "):
            helped, words = row.split(" ", 3)[2:]
            assert words[0].isupper() and words.endswith("."), row
            assert helped not in types, "%s comes twice" % helped
        elif row.startswith("# TYPE "):
            name, kind = row.split()[2:]
            wanted = "counter" if name.endswith("_total") else "histogram" if name.endswith("_duration_seconds") else "gauge"
            assert name == helped and kind == wanted, row
            types[name] = kind
        else:
            found = SAMPLE.fullmatch(row)
            assert found, "no sample: %r" % row
            name, labels, value = found.groups()
            family = re.sub("_(bucket|sum|count)$", "", name) if types.get(helped) == "histogram" else name
            assert family == helped and family in types, "%s without its own HELP and TYPE" % name
            assert labels not in samples.setdefault(name, {}), "%s twice" % row
            samples[name][labels] = float(value)
    return samples, types
