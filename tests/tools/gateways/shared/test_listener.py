#!/usr/bin/python3
# tier: release
# sanitized: yes
"""test_listener.py - the addresses, keepalive and limit of connections of each service (tools/gateways/shared/listener.h).

The test has a network of its own, so that the default ports are free.
"""
import os
import pathlib
import re
import resource
import socket
import subprocess

import harness
import network
from commands import environment
from harness import address, wait_for
from real_redis import SECONDS, Wire
from services import Service
from web_gateway import Web, free_port, parse_metrics

DEFAULTS = {"redis": 6379, "http": 7190, "web": 7180}
LOOPBACKS = ("127.0.0.1", "::1")
PASSWORD = "a long password for the test"
NO_IPV6 = pathlib.Path("/proc/sys/net/ipv6/conf/lo/disable_ipv6")


class Listener(harness.Case):
    options = {"engine": "memory", "partitions": 4}

    def setUp(self):
        if no_network:
            self.skipTest(no_network)
        super().setUp()

    def needs_ipv6(self):
        if not NO_IPV6.exists():
            self.skipTest("this machine has no IPv6")

    def connect(self, host, port):
        return self.enterContext(socket.create_connection((host, port), SECONDS))

    def inherit(self, kind, port):
        """Starts a service as a socket unit does."""
        def pass_socket():
            harness._follow_parent()
            os.dup2(0, 3)
            os.set_inheritable(3, True)
            os.environ.update(LISTEN_FDS="1", LISTEN_PID=str(os.getpid()))
        return Service(self, kind, stdin=port, preexec_fn=pass_socket, env=None, close_fds=False)

    def test_localhost_and_the_default_serve_both_addresses(self):
        self.needs_ipv6()
        for kind, default in DEFAULTS.items():
            named = free_port()
            unit = self.enterContext(socket.create_server(("127.0.0.1", free_port())))
            for port, service in ((default, Service(self, kind)), (named, Service(self, kind, "--listen", "localhost:%d" % named)),
                                  (unit.getsockname()[1], self.inherit(kind, unit))):
                for host in LOOPBACKS * 2:
                    with self.connect(host, port) as connection:
                        service.check(connection)

    def test_a_star_stands_for_all_addresses_of_both_kinds(self):
        self.needs_ipv6()
        for kind in DEFAULTS:
            port = free_port()
            service = Service(self, kind, "--listen", "*:%d" % port, *(["--users"] if kind != "web" else []))
            for host in LOOPBACKS:
                self.connect(host, port).close()
            service.stop()

    def test_the_further_ports_of_redis_do_so_too(self):
        self.needs_ipv6()
        data, sentinel, metrics = (free_port() for _ in range(3))
        Service(self, "redis", "--listen", "127.0.0.1:%d" % data, "--sentinel", "localhost:%d" % sentinel, "--metrics", "localhost:%d" % metrics)
        self.assertRaises(ConnectionRefusedError, self.connect, "::1", data)
        for host in LOOPBACKS:
            self.assertEqual(Wire(self, (host, sentinel))("ROLE")[0], b"sentinel")
            scraper = self.connect(host, metrics)
            scraper.sendall(b"GET /metrics HTTP/1.0\r\n\r\n")
            self.assertIn(b" 200 ", scraper.recv(100))

    def test_a_sentinel_on_localhost_names_an_address_that_serves(self):
        self.needs_ipv6()
        data, sentinel = free_port(), free_port()
        Service(self, "redis", "--listen", "0.0.0.0:%d" % data, "--sentinel", "localhost:%d" % sentinel,
                env=environment(CARTWHEEL_REDIS_PASSWORD=PASSWORD))
        for host in LOOPBACKS:
            wire = Wire(self, (host, sentinel))
            wire("AUTH", PASSWORD)
            wait_for(lambda: wire("SENTINEL", "get-master-addr-by-name", "mymaster") == [b"127.0.0.1", b"%d" % data], "the master", SECONDS)

    def test_a_taken_port_on_ipv6_stops_no_start(self):
        self.needs_ipv6()
        for kind, port in DEFAULTS.items():
            self.enterContext(socket.create_server(("::1", port), family=socket.AF_INET6))
            service = Service(self, kind)
            service.says(r"warning: cannot listen on \[::1\]:%d: Address already in use" % port)
            service.check(self.connect("127.0.0.1", port))

    def test_a_machine_without_ipv6_stops_no_start(self):
        if NO_IPV6.exists():
            subprocess.run(["ip", "address", "del", "::1/128", "dev", "lo"], check=True)
            self.addCleanup(subprocess.run, ["ip", "address", "add", "::1/128", "dev", "lo"], check=True)
        for kind, port in DEFAULTS.items():
            service = Service(self, kind, "--listen", "localhost:%d" % port)
            service.check(self.connect("127.0.0.1", port))
            self.assertEqual(service.count("warning"), 0)

    def test_each_connection_has_keepalive(self):
        """The connection to the inherited port is older than the service."""
        for kind in DEFAULTS:
            own, unit = free_port(), self.enterContext(socket.create_server((address(), free_port())))
            early = self.connect(*unit.getsockname())
            self.inherit(kind, unit).check(early)
            Service(self, kind, "--listen", "%s:%d" % (address(), own)).check(self.connect(address(), own))
            for port in own, unit.getsockname()[1]:
                wait_for(lambda: re.search(r"keepalive,(\d+sec|1min,)", subprocess.check_output(
                    ["ss", "-Htno", "state", "established", "sport = :%d" % port], text=True)), "a keepalive within a minute", SECONDS)

    def test_the_limit_of_connections_is_logged_and_counted(self):
        def confine():
            harness._follow_parent()
            resource.setrlimit(resource.RLIMIT_NOFILE, (400, 400))  # 200 places

        web = self.enterContext(Web(self.node))
        for kind in "redis", "http":
            port = free_port()
            service = Service(self, kind, "--listen", "%s:%d" % (address(), port), preexec_fn=confine)
            for _ in range(200):
                service.check(self.connect(address(), port))
            self.assertEqual(service.count("warning"), 0)
            for _ in range(3):
                self.connect(address(), port)

            def rejected():
                samples = parse_metrics(web.ask("/metrics")[2].decode())[0].get("cartwheel_gateway_connections_rejected_total", {})
                return [value for labels, value in samples.items() if ":%d" % port in str(labels)]
            wait_for(lambda: rejected() == [3], "the metric", SECONDS)
            service.says("warning: .* has reached its limit of 200 connections")


if __name__ == "__main__":
    no_network = network.enter()  # before ZeroMQ makes a thread
    harness.main()
