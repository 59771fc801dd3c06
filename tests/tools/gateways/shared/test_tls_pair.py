#!/usr/bin/python3
# tier: release
# sanitized: yes
"""test_tls_pair.py - each service with TLS takes a renewed certificate, and tells of its expiry (tools/gateways/shared/tls_pair.h)."""
import os
import pathlib
import re
import socket
import ssl
import subprocess
import tempfile
import urllib.request

import harness
from certificates import make_pair
from commands import environment
from harness import address, wait_for
from real_redis import SECONDS
from services import ASK, Service
from web_gateway import free_port

KEPT = "old TLS certificate stays in use: "
CONFIG = """[ca]
default_ca = own
[own]
database = index
serial = serial
new_certs_dir = .
default_md = sha256
policy = names
x509_extensions = extensions
[names]
commonName = supplied
[extensions]
basicConstraints = critical, CA:true
keyUsage = digitalSignature, keyCertSign
subjectKeyIdentifier = hash
authorityKeyIdentifier = keyid
"""


class TlsPair(harness.Case):
    options = {"engine": "memory", "partitions": 4}

    def setUp(self):
        super().setUp()
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="cartwheel-tls-")))
        self.context = ssl.create_default_context()
        self.context.check_hostname, self.context.verify_mode = False, ssl.CERT_NONE

    def pair(self, name, days=30):
        folder = self.folder / name
        folder.mkdir()
        certificate, key = make_pair(folder, "tls.crt", "tls.key", days=max(days, 1))
        if days < 0:
            os.replace(self.issue(name, expired=True), certificate)
            os.replace(self.folder / (name + ".key"), key)
        return folder

    def issue(self, name, issuer=None, expired=False):
        """Returns the path of a new certificate. All those of one name have the same key."""
        def openssl(*words):
            subprocess.run(["openssl", *words], cwd=self.folder, check=True, capture_output=True)

        key, path = name + ".key", self.folder / ("%s.%d.crt" % (name, len(list(self.folder.glob("*.crt")))))
        if not (self.folder / key).exists():
            openssl("genpkey", "-algorithm", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-out", key)
        (self.folder / "index").write_text("")
        (self.folder / "config").write_text(CONFIG)
        openssl("req", "-new", "-key", key, "-subj", "/CN=" + name, "-out", "request")
        openssl("ca", "-config", "config", "-batch", "-notext", "-create_serial", "-in", "request", "-out", path,
                *(["-cert", issuer, "-keyfile", issuer.name.split(".")[0] + ".key"] if issuer else ["-selfsign", "-keyfile", key]),
                *(["-startdate", "20200101000000Z", "-enddate", "20200201000000Z"] if expired else ["-days", "30"]))
        return path

    def bundle(self, issuer, *further):
        """Returns a folder with a new certificate of that issuer, and those behind it."""
        first = self.issue("leaf", issuer)
        folder = first.with_suffix("")
        folder.mkdir()
        (folder / "tls.crt").write_text("".join(one.read_text() for one in (first, *further)))
        (folder / "tls.key").write_text((self.folder / "leaf.key").read_text())
        return folder

    def switch(self, folder):
        """As Kubernetes renews a secret."""
        (self.folder / "next").symlink_to(folder)
        os.rename(self.folder / "next", self.folder / "data")

    def serve(self, folder, **process):
        self.switch(folder)
        self.metrics = "%s:%d" % (address(), free_port())
        self.ports = {kind: free_port() for kind in ASK}
        self.services = [Service(self, kind, "--listen", "%s:%d" % (address(), port), "--tls-certificate", self.folder / "data/tls.crt",
                                 "--tls-key", self.folder / "data/tls.key", *["--metrics", self.metrics] * (kind == "redis"), **process)
                         for kind, port in self.ports.items()]

    def all_say(self, pattern, times=1):
        for service in self.services:
            service.says(pattern, times)

    def all_show(self, folder):
        """Returns the new connections."""
        connections, first = [], subprocess.check_output(["openssl", "x509", "-outform", "der", "-in", folder / "tls.crt"])
        for service in self.services:
            connection = self.enterContext(self.context.wrap_socket(socket.create_connection((address(), self.ports[service.kind]), SECONDS)))
            self.assertEqual(connection.getpeercert(True), first, service.kind)
            service.check(connection)
            connections.append(connection)
        return connections

    def all_report(self, folder):
        end = subprocess.check_output(["openssl", "x509", "-noout", "-enddate", "-in", folder / "tls.crt"], text=True)
        expiry = ssl.cert_time_to_seconds(end.strip().partition("=")[2])
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=self.context))

        def samples():
            text = ""
            for url in "http://" + self.metrics, "https://%s:%d" % (address(), self.ports["web"]):
                with opener.open(url + "/metrics", timeout=SECONDS) as page:
                    text += page.read().decode()
            return [(name, float(value)) for name, value in re.findall(r"(?m)^cartwheel_(\w+)_certificate_expiry_timestamp_seconds.* (\S+)$", text)]
        wait_for(lambda: sorted(samples()) == [(name, expiry) for name in ("gateway", "gateway", "gateway", "redis")], "the metrics", SECONDS)

    def test_a_renewed_pair_serves_new_connections(self):
        first, second = self.pair("first", 3), self.pair("second")
        self.serve(first)
        self.all_say("warning: the TLS certificate in .* expires at")
        old = self.all_show(first)
        self.switch(second)
        self.all_say("new TLS certificate is in use")
        for service, connection in zip(self.services, old):
            service.check(connection)
        self.all_show(second)
        self.all_report(second)
        self.all_say("warning")

    def test_the_old_pair_stays_until_the_new_one_is_good(self):
        first, second, written = self.pair("first"), self.pair("second"), self.pair("written")
        self.serve(first)
        self.switch(self.pair("expired", -1))
        self.all_say(KEPT + "the new certificate has expired")
        chain = (second / "tls.crt").read_text()
        (written / "tls.crt").write_text(chain)
        self.switch(written)
        self.all_say(KEPT + ".* not a certificate and its key")
        self.all_show(first)
        (written / "tls.crt").write_text(chain + chain[:200])
        (written / "tls.key").write_text((second / "tls.key").read_text())
        self.all_say(KEPT + ".* not a certificate and its key", 2)
        self.all_show(first)
        (written / "tls.crt").write_text(chain)
        self.all_say("new TLS certificate is in use")
        self.all_show(second)

    def test_only_needed_certificates_must_be_valid(self):
        """A client that trusts the root verifies each file that is taken."""
        root, former_root = self.issue("root"), self.issue("former", expired=True)
        issuer, expired_issuer, cross = self.issue("issuer", root), self.issue("issuer", root, True), self.issue("root", former_root, True)
        self.context.verify_mode = ssl.CERT_REQUIRED
        self.context.load_verify_locations(root)
        roots = self.folder / "roots"
        roots.mkdir()
        first = self.bundle(issuer, issuer)
        self.serve(first, env=environment(SSL_CERT_DIR=str(roots)))
        self.switch(self.bundle(issuer, expired_issuer, root))
        self.all_say(KEPT + "the new certificate has expired, or its issuer")
        self.all_show(first)
        for times, further in enumerate([(former_root, expired_issuer, issuer, cross, root), (issuer, cross, former_root)], 1):
            if root not in further:  # The machine then knows it.
                (roots / "root.pem").write_text(root.read_text())
                subprocess.run(["openssl", "rehash", roots], check=True)
            renewed = self.bundle(issuer, *further)
            self.switch(renewed)
            self.all_say("new TLS certificate is in use", times)
            self.all_show(renewed)
        self.all_say("warning")

    def test_a_key_from_a_terminal_is_read_once(self):
        """The warning follows the first look for new files."""
        folder, (keyboard, terminal) = self.pair("typed", 3), os.openpty()
        self.addCleanup(os.close, terminal)
        self.addCleanup(os.close, keyboard)
        os.write(keyboard, (folder / "tls.key").read_bytes() + b"\x04")
        service = Service(self, "redis", "--listen", "%s:%d" % (address(), free_port()), "--tls-certificate", folder / "tls.crt",
                          "--tls-key", "/dev/stdin", stdin=terminal)
        service.says("warning: the TLS certificate in .* expires at")

    def test_an_expired_certificate_is_reported(self):
        expired = self.pair("expired", -1)
        self.serve(expired)
        self.all_say("warning: the TLS certificate in .* has expired at 2020-02-01T00:00:00Z")
        self.all_report(expired)


if __name__ == "__main__":
    harness.main()
