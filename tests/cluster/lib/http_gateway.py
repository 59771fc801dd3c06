"""http_gateway.py - `cartwheel http` for a test. `seen` notes the status of each answer."""
import base64
import collections
import http.client
import json
import signal
import urllib.parse

import harness
from commands import DONE, environment, start
from harness import address

SECONDS = 30
JSON = {"Content-Type": "application/json"}
seen = collections.defaultdict(set)  # (path, method) of the document: codes


def template(path):
    bare = path.partition("?")[0]
    return harness.re.sub(r"^(/keys/|/ttl/|/top/|/rank/).*", r"\1{key}", bare)


def quoted(key):
    return "/keys/" + urllib.parse.quote(key, safe="")


def text(run):
    """Bytes as JSON has them."""
    return run if isinstance(run, str) else {"base64": base64.b64encode(run).decode()}


class Gateway:
    """The program on a port of its own, until the block ends."""

    def __init__(self, *endpoints, arguments=(), env=None, **process):
        self.port = harness.host_port(harness.free_endpoints(1)[0])[1]
        self.url = "http://%s:%d" % (address(), self.port)
        nodes = [word for endpoint in endpoints for word in ("--node", endpoint)]
        self.process = start("http", "--listen", self.url[7:], *nodes, *arguments, env=environment(**(env or {})), **process)
        self.said = self.process.stderr.readline().decode()
        self.line = None
        self.may_say = None  # Later lines of its log must have these bytes.

    def __enter__(self):
        assert self.url in self.said, self.said
        return self

    def __exit__(self, kind, error, trace):
        if self.line:
            self.line.close()
        self.process.send_signal(signal.SIGTERM)
        out, rest = self.process.communicate(timeout=SECONDS)
        rest = [line for line in rest.splitlines() if not (self.may_say and self.may_say in line)]
        assert kind or (self.process.returncode, out, rest) == (DONE, b"", []), (self.process.returncode, rest)

    def connect(self):
        return http.client.HTTPConnection(address(), self.port, timeout=SECONDS)

    def ask(self, method, path, body=None, **headers):
        """Status, headers and body, over one connection as long as it lives: the server closes one that is silent for a minute."""
        self.line = self.line or self.connect()
        headers = {name.replace("_", "-"): value for name, value in headers.items()}
        try:
            self.line.request(method, path, body, headers)
            answer = self.line.getresponse()
        except ConnectionError:
            self.line.close()
            self.line.request(method, path, body, headers)
            answer = self.line.getresponse()
        found = answer.read()
        seen[template(path), method.lower()].add(answer.status)
        harness.count["checks"] += 1
        if answer.status >= 400 and method != "HEAD":
            error = json.loads(found)
            assert set(error) - {"reason"} == {"status", "message"} and len(error["message"].split()) > 2, error
        assert answer.status != 503 or int(answer.headers["Retry-After"]) > 0
        return answer.status, answer.headers, found

    def json(self, method, path, body=None, code=200, **headers):
        found, headers, text = self.ask(method, path, body and json.dumps(body), **{**(JSON if body else {}), **headers})
        assert (found, headers["Content-Type"]) == (code, "application/json"), (found, text)
        return json.loads(text)
