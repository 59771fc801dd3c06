"""services.py - `cartwheel redis`, `http` or `web` with its log in a file, for what the three share."""
import pathlib
import re
import tempfile

from commands import DONE, start
from harness import wait_for
from real_redis import SECONDS

# A request that needs no node, and the first bytes of its reply.
ASK = {"redis": (b"ECHO a\r\n", b"$1\r\na\r\n"), "http": (b"HEAD /nothing HTTP/1.1\r\nHost: localhost\r\n\r\n", b"HTTP/1.1 404"),
       "web": (b"HEAD / HTTP/1.1\r\nHost: localhost\r\n\r\n", b"HTTP/1.1 200")}


class Service:
    """Runs until the end of the test, and must then stop cleanly."""

    def __init__(self, case, kind, *options, **process):
        self.case, self.kind = case, kind
        self.log = pathlib.Path(case.enterContext(tempfile.TemporaryDirectory(prefix="cartwheel-")), "log")
        with open(self.log, "wb") as log:
            self.process = start(kind, "--node", case.node.client_endpoint, *options, stdout=None, stderr=log, **process)
        case.addCleanup(self.stop)
        self.says("until Ctrl-C")

    def stop(self):
        self.process.terminate()
        self.case.assertEqual(self.process.wait(SECONDS), DONE, self.log.read_text())

    def count(self, pattern):
        return len(re.findall(pattern, self.log.read_text()))

    def says(self, pattern, times=1):
        wait_for(lambda: self.count(pattern) >= times or self.process.poll() is not None, "the line " + pattern, SECONDS)
        self.case.assertEqual(self.count(pattern), times, self.log.read_text())

    def check(self, connection):
        """The service must answer on this socket."""
        request, reply = ASK[self.kind]
        connection.sendall(request)
        self.case.assertEqual(connection.recv(65536)[:len(reply)], reply, self.kind)
