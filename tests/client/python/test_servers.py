#!/usr/bin/python3
"""test_servers.py - the Python client inside the servers that people deploy, from Debian's
packages. Each runs tests/client/web_shop.py, and gets several requests at a time.
"""
import contextlib
import http.client
import os
import signal
import socket
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor

import callers
import harness

REQUESTS = 24
AT_A_TIME = 6
SECONDS = 60


class Servers(harness.Case):
    def serve(self, *command):
        """Runs a server on a socket that listens already. `{fd}` stands for its descriptor."""
        visits = self.id()
        paths = ["/%s/%d" % (visits, number) for number in range(REQUESTS)]
        folders = [callers.PYTHON_CLIENT, os.path.join(callers.SOURCE, "tests", "client")]
        environment = {**os.environ, "CARTWHEEL_NODE": self.node.client_endpoint, "VISITS": visits,
                       "PYTHONPATH": os.pathsep.join(folders), "PYTHONDONTWRITEBYTECODE": "1"}
        with tempfile.TemporaryFile("w+") as log:
            with socket.create_server(("127.0.0.1", 0)) as listener:
                address, fd = listener.getsockname(), listener.fileno()
                server = subprocess.Popen([word.format(fd=fd) for word in command], env=environment,
                                          stdin=subprocess.DEVNULL, stdout=log, stderr=log,
                                          pass_fds=[fd], start_new_session=True,
                                          preexec_fn=harness._follow_parent)
            try:
                with ThreadPoolExecutor(AT_A_TIME) as pool:
                    bodies = list(pool.map(lambda path: fetch(address, path), paths))
            finally:
                os.killpg(server.pid, signal.SIGKILL)  # with its workers
                server.wait()
            log.seek(0)
            self.assertEqual(bodies, paths, log.read())
        self.assertEqual(self.ok("get", key=visits)["count"], 1 + REQUESTS)

    def gunicorn(self, *options):
        self.serve(sys.executable, "-m", "gunicorn", "--bind", "fd://{fd}", "--timeout", "0",
                   *options, "web_shop:wsgi")

    def test_gunicorn(self):
        self.gunicorn("--preload", "--workers", "2", "--threads", "3")

    def test_gevent(self):
        self.gunicorn("--worker-class", "gevent")

    def test_gevent_patches_after_the_import(self):
        self.gunicorn("--worker-class", "gevent", "--preload", "--workers", "2")

    def test_eventlet(self):
        self.gunicorn("--worker-class", "eventlet")

    def test_eventlet_patches_after_the_import(self):
        self.gunicorn("--worker-class", "eventlet", "--preload", "--workers", "2")

    def test_uwsgi(self):
        self.serve("uwsgi_python3", "--http-socket", "fd://{fd}", "--master", "--processes", "2",
                   "--threads", "3", "--need-app", "--module", "web_shop:wsgi")

    def test_uvicorn_with_uvloop(self):
        self.serve(sys.executable, "-m", "uvicorn", "--fd", "{fd}", "--loop", "uvloop",
                   "--lifespan", "off", "web_shop:asgi")


def fetch(address, path):
    """The body of the response, or the error."""
    with contextlib.closing(http.client.HTTPConnection(*address, timeout=SECONDS)) as connection:
        try:
            connection.request("GET", path)
            return connection.getresponse().read().decode()
        except (OSError, http.client.HTTPException) as error:
            return repr(error)


if __name__ == "__main__":
    harness.main()
