#!/usr/bin/python3
# short: Tls.test_http Tls.test_web Tls.test_wrong_files
# sanitized: yes
"""test_tls.py - `cartwheel http` and `cartwheel web` over TLS, and the gateway behind nginx.

Environment as for test_http.py. The nginx configuration is the one in docs/develop/http.md.
"""
import contextlib
import http.client
import os
import re
import shutil
import signal
import socket
import ssl
import subprocess
import tempfile
import unittest

import harness
from certificates import make_pair
from commands import DONE, REFUSED, USAGE, Ran, environment, start
from harness import address, wait_for
from http_gateway import JSON, SECONDS, Gateway, quoted
from sources import SOURCE
from web_gateway import TOKEN, absent_node, free_port, token_file

NGINX = shutil.which("nginx", path=os.environ["PATH"] + ":/usr/sbin")
BEARER = {"Authorization": "Bearer " + TOKEN}


class Tls(harness.Case):
    options = {"engine": "memory", "partitions": 4}

    def setUp(self):
        super().setUp()
        self.folder = self.enterContext(tempfile.TemporaryDirectory(prefix="cartwheel-tls-"))
        self.certificate, self.key = make_pair(self.folder, "fullchain.pem", "privkey.pem")
        self.files = ("--tls-certificate", self.certificate, "--tls-key", self.key)
        self.port = free_port()
        self.listen = "%s:%d" % (address(), self.port)

    @contextlib.contextmanager
    def serving(self, command, node, *more):
        process = start(command, "--listen", self.listen, "--node", node.client_endpoint,
                        "--timeout", "25000", *self.files, *more)
        try:
            self.assertIn("https://" + self.listen, process.stderr.readline().decode())
            yield process
        finally:
            process.send_signal(signal.SIGTERM)
            rest = process.communicate(timeout=SECONDS)
        self.assertEqual((process.returncode, *rest), (DONE, b"", b""))

    def connect(self):
        context = ssl.create_default_context(cafile=self.certificate)
        return contextlib.closing(
            http.client.HTTPSConnection(address(), self.port, context=context, timeout=SECONDS))

    def ask(self, method, path, body=None, **headers):
        """The status and the body. The ETag is kept in `self.tag`."""
        with self.connect() as line:
            line.request(method, path, body, {**BEARER, **headers})
            answer = line.getresponse()
            self.tag = answer.headers["ETag"]
            return answer.status, answer.read()

    def check_keys(self, path):
        value = os.urandom(1 << 20)
        self.assertEqual(self.ask("PUT", path, value)[0], 201)
        self.assertEqual(self.ask("GET", path), (200, value))
        self.assertEqual(self.ask("GET", path, Origin="https://other.example")[0], 403)
        self.assertEqual(self.ask("GET", path, Authorization="")[0], 401)
        self.assertEqual(self.ask("DELETE", path, Origin="https://" + self.listen)[0], 204)
        self.assertEqual(self.ask("HEAD", "/ping"), (200, b""))

    def test_http(self):
        with self.serving("http", self.node, "--token", token_file(self)):
            self.check_keys("/keys/large")
            with contextlib.closing(http.client.HTTPConnection(self.listen, timeout=SECONDS)) as plain:
                with self.assertRaises((OSError, http.client.HTTPException)):
                    plain.request("GET", "/ping")
                    plain.getresponse()

    def test_web(self):
        with self.serving("web", self.node, "--operate", "--token", token_file(self)):
            wait_for(lambda: self.ask("GET", "/ping")[0] == 200, "a node that answers")
            self.check_keys("/api/key?key=page")
            self.assertEqual(self.ask("GET", "/", Host="status.example")[0], 200)
            with self.connect() as line:
                line.request("GET", "/api/events")
                self.assertTrue(line.getresponse().readline())
        with self.serving("web", absent_node()):
            self.assertEqual(self.ask("HEAD", "/ping")[0], 503)

    def test_wrong_files(self):
        _, other = make_pair(self.folder, "other.pem", "other.key")
        for command in ("http", "web"):
            for certificate, key, said in ((self.certificate, None, "together"), (None, self.key, "together"),
                                           (self.certificate, self.key + "x", "No such file"),
                                           (self.folder, self.key, "directory"), (os.devnull, self.key, "empty"),
                                           (self.key, self.certificate, "PEM"), (self.certificate, other, "its key")):
                ran = Ran(command, "--listen", self.listen, "--node", self.node.client_endpoint,
                          *["--tls-certificate", certificate] * bool(certificate), *["--tls-key", key] * bool(key))
                self.assertEqual(ran.status, USAGE, ran)
                self.assertIn(said, ran.err)
        with socket.create_server((address(), self.port)):
            ran = Ran("http", "--listen", self.listen, "--node", self.node.client_endpoint, *self.files)
            self.assertEqual((ran.status, "in use" in ran.err), (REFUSED, True), ran)

    def start_nginx(self, gateways):
        with open(os.path.join(SOURCE, "docs/develop/http.md"), encoding="utf-8") as file:
            text = re.search(r"^```nginx\n(.*?)^```$", file.read(), re.MULTILINE | re.DOTALL)[1]
        for old, new in (("127.0.0.1:7190", gateways[0].url[7:]), ("127.0.0.1:7191", gateways[1].url[7:]),
                         ("listen 443", "listen " + self.listen), ("/etc/cartwheel", self.folder)):
            self.assertIn(old, text)
            text = text.replace(old, new)
        folders = "".join("%s_temp_path %s;\n" % (name, name)
                          for name in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
        with open(os.path.join(self.folder, "nginx.conf"), "w", encoding="utf-8") as file:
            file.write("daemon off; master_process off; pid pid; events {}\n"
                       "http { access_log off;\n%s%s}\n" % (folders, text))
        nginx = subprocess.Popen([NGINX, "-p", self.folder, "-c", "nginx.conf", "-e", "error.log"],
                                 env=environment(), preexec_fn=harness._follow_parent)
        self.addCleanup(nginx.wait)
        self.addCleanup(nginx.kill)

        def listens():
            self.assertIsNone(nginx.poll())
            with socket.socket() as probe:
                return probe.connect_ex((address(), self.port)) == 0
        wait_for(listens, "nginx")

    @unittest.skipUnless(NGINX, "nginx is not installed")
    def test_behind_nginx(self):
        arguments = ("--timeout", "25000", "--token", token_file(self))
        gateways = [self.enterContext(Gateway(self.node.client_endpoint, arguments=arguments)) for _ in "12"]
        self.start_nginx(gateways)
        self.check_keys("/keys/proxied")
        for key, path in ((b"a//b/../c+", "/keys/a//b/../c+"), (b"\xff/?%41" * 170, None)):
            self.assertEqual(self.ask("PUT", path or quoted(key), "v")[0], 201)
            self.assertEqual(self.client.op("get", key=key)["values"], [b"v"])
        calls = '[{"op": "put", "key": "\\u0000", "value": ""}%s]' % (" " * (2 << 20))
        self.assertIn(b'"ok"', self.ask("POST", "/keys", calls, **JSON)[1])
        self.ask("PUT", "/keys/basket", "own")
        for number in range(30):
            path = "/keys/basket?field=%d%s" % (number, "n" * 200)
            self.assertEqual(self.ask("PUT", path, "1", **{"If-Match": self.tag})[0], 204)
        gateways[0].process.send_signal(signal.SIGTERM)
        gateways[0].process.wait(SECONDS)
        for _ in range(3):
            self.assertEqual(self.ask("GET", "/keys/basket"), (200, b"own"))


if __name__ == "__main__":
    harness.main()
