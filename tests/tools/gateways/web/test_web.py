#!/usr/bin/python3
# tier: release
# queue: patient
# sanitized: yes
# needs: prometheus
"""test_web.py - `cartwheel web` as Prometheus, scripts and other sites' pages meet it. check_page.py has a browser look at the page.

Environment: CARTWHEEL names the node's program; CARTWHEEL_BUILD the folder that holds `cartwheel` (that of the node);
CARTWHEEL_SOURCE that of config/prometheus. With Prometheus and its promtool in PATH, they read metrics, rules and configuration too.
"""
import contextlib
import json
import os
import re
import shutil
import socket
import subprocess
import tempfile
import unittest
import urllib.parse
import urllib.request

import harness
from cluster import Cluster, ClusterCase
from commands import REFUSED, USAGE, Ran
from harness import address, wait_for
from sources import SOURCE
from web_gateway import SECONDS, Web, absent_node, free_port, parse_metrics

PROMTOOL = shutil.which("promtool")
PROMETHEUS = shutil.which("prometheus")
STREAMS = 32  # LIMIT_WEB_STREAMS_COUNT


class Cluster3(ClusterCase):
    """In the order of their names, as unittest runs them: the last ones take nodes away."""

    @classmethod
    def setUpClass(cls):
        cls.cluster = Cluster(3, interval=200)
        cls.stack = contextlib.ExitStack()
        cls.web = cls.stack.enter_context(Web(cls.cluster[0]))

    @classmethod
    def tearDownClass(cls):
        cls.stack.close()
        super().tearDownClass()

    def tearDown(self):
        pass  # a test may have killed a node

    def metrics(self):
        code, headers, body = self.web.ask("/metrics")
        self.assertEqual((code, headers["Content-Type"]), (200, "text/plain; version=0.0.4; charset=utf-8"))
        return parse_metrics(body.decode())[0], body

    def promtool(self, *arguments, **options):
        done = subprocess.run([PROMTOOL, "check", *arguments], capture_output=True, **options)
        self.assertEqual((done.returncode, done.stderr), (0, b""), done)

    # ---- what it shows ----

    def test_a_status(self):
        """All members are found from one of them."""
        status = wait_for(lambda: (lambda now: len(now["nodes"]) == 3 and all(node.get("stats") for node in now["nodes"])
                                   and now["cluster"] and now)(self.web.status()), "three nodes and the ring")
        self.assertEqual((status["state"], status["cluster"]), ("healthy", "test"))
        self.assertRegex(status["health"], "^healthy: cluster test, 3 of 3 nodes reachable")
        self.assertEqual([node["name"] for node in status["nodes"]], ["node1", "node2", "node3"])
        for node in status["nodes"]:
            self.assertTrue(node["answers"] and node["ready"] and node["state"] == "up", node)
        ring = wait_for(lambda: self.web.json("/api/ring"), "the ring")
        self.assertEqual((len(ring["owners"]), ring["n"]), (16, 3))
        self.assertEqual(set(self.web.json("/api/history")["nodes"]), {"node1", "node2", "node3"})

    def test_b_metrics(self):
        labels = 'node="node1"'
        before = self.ok("stats")["puts"]
        for number in range(20):
            self.put(b"%s%d" % (self.new_key(), number), b"v")
        wait_for(lambda: self.metrics()[0]["cartwheel_puts_total"].get(labels) == before + 20, "20 puts")
        samples, body = self.metrics()
        self.assertEqual(samples["cartwheel_node_up"], {'node="node%d"' % number: 1 for number in (1, 2, 3)})
        self.assertEqual(samples["cartwheel_errors_total"][labels + ',status="timeout"'], 0)
        self.assertIn(labels + ',op="get",figure="p999"', samples["cartwheel_latency_seconds"])
        self.assertIn(labels + ',figure="p999"', samples["cartwheel_disk_wait_seconds"])
        self.assertTrue(0 < samples["cartwheel_cache_used_bytes"][labels] <= samples["cartwheel_cache_size_bytes"][labels])
        if PROMTOOL:
            self.promtool("metrics", input=body)

    def test_b_cache(self):
        """Counters for Prometheus, and their rates for the page."""
        key = self.new_key()
        self.put(key, b"v")

        def hit():
            self.get(key)
            return [node for node in self.web.status()["nodes"] if node.get("hit_percent")]
        node = wait_for(hit, "a rate of hits")[0]
        self.assertTrue(node["hit_percent"] <= 100 and node["waits"] >= 0, node)
        self.assertGreater(max(self.metrics()[0]["cartwheel_cache_hits_total"].values()), 0)

    def test_b_latencies_only_grow(self):
        """A request counts for ever, and not for the second in which it was slow."""
        name = "cartwheel_request_duration_seconds"

        def counted(suffix, more=""):
            return self.metrics()[0].get(name + suffix, {}).get('node="node1",op="put"' + more)
        before = self.ok("stats")["puts"]
        for number in range(5):
            self.put(b"%s%d" % (self.new_key(), number), b"v")
        wait_for(lambda: counted("_count") == before + 5, "5 puts")
        wait_for(lambda: self.metrics()[0]["cartwheel_latency_seconds"]['node="node1",op="put",figure="p99"'] == 0, "a quiet interval")
        samples = self.metrics()[0]
        self.assertEqual(samples[name + "_count"]['node="node1",op="put"'], before + 5)
        buckets = [count for labels, count in samples[name + "_bucket"].items() if labels.startswith('node="node1",op="put"')]
        self.assertEqual((buckets, buckets[-1]), (sorted(buckets), before + 5))
        self.assertGreater(samples[name + "_sum"]['node="node1",op="put"'], 0)

    def test_b_samples_name_real_metrics(self):
        """The rules, the dashboard and the manual speak of metrics that there are, and the manual of all of them."""
        wait_for(lambda: "cartwheel_node_info" in self.metrics()[0], "the versions")
        served = set(self.metrics()[0])
        folder = os.path.join(SOURCE, "config/prometheus")
        for path in (os.path.join(folder, "rules.yml"), os.path.join(folder, "dashboard.json"),
                     os.path.join(SOURCE, "docs/reference/metrics.md")):
            with open(path) as file:
                text = file.read()
            named = set(re.findall(r"cartwheel_(?!region_|backup_|redis_|gateway_)[a-z_]+", text))  # the others have their own tests
            self.assertTrue(named and named <= served, "%s: %s" % (path, named - served))
            if path.endswith(".json"):
                json.loads(text)
        self.assertEqual(served - named, set(), "not in docs/reference/metrics.md")
        with open(os.path.join(folder, "dashboard.json")) as file:
            [writes] = [panel for panel in json.load(file)["panels"] if panel["title"] == "Writes a second"]
        self.assertIn("cartwheel_adds_total", writes["targets"][0]["expr"])
        if PROMTOOL:
            self.promtool("rules", os.path.join(folder, "rules.yml"))
            self.promtool("config", "--syntax-only", os.path.join(folder, "prometheus.yml"))

    @unittest.skipUnless(PROMTOOL, "promtool is not in PATH")
    def test_b_alerts(self):
        """Each comes when it should: for slow requests that are few too."""
        folder = self.enterContext(tempfile.TemporaryDirectory(prefix="cartwheel-alerts-"))
        shutil.copy(os.path.join(SOURCE, "config/prometheus/rules.yml"), folder)
        path = shutil.copy(os.path.join(SOURCE, "tests/tools/gateways/web/alerts.yml"), folder)
        done = subprocess.run([PROMTOOL, "test", "rules", path], capture_output=True)
        self.assertEqual(done.returncode, 0, done)

    @unittest.skipUnless(PROMETHEUS, "prometheus is not in PATH")
    def test_b_prometheus(self):
        """Prometheus itself, with the configuration of config/prometheus: it scrapes the page, and knows the alerts."""
        folder = self.enterContext(tempfile.TemporaryDirectory(prefix="cartwheel-prometheus-"))
        shutil.copytree(os.path.join(SOURCE, "config/prometheus"), folder, dirs_exist_ok=True)
        path = os.path.join(folder, "prometheus.yml")
        with open(path) as file:
            text = file.read()
        own = "%s:%d" % (address(), free_port())
        with open(path, "w") as file:
            file.write(text.replace("127.0.0.1:7180", "%s:%d" % (address(), self.web.port)).replace("15s", "1s"))

        def ask(path):
            with contextlib.suppress(OSError), urllib.request.urlopen("http://%s/api/v1/%s" % (own, path), timeout=SECONDS) as answer:
                return json.load(answer)["data"]

        def figures():
            found = ask("query?query=cartwheel_node_up")
            return found and {one["metric"]["node"]: one["value"][1] for one in found["result"]}
        with open(os.path.join(folder, "log"), "w+") as log, subprocess.Popen(
                [PROMETHEUS, "--config.file=" + path, "--web.listen-address=" + own, "--storage.tsdb.path=" + folder + "/data"],
                stdout=log, stderr=log) as process:
            try:
                wait_for(lambda: figures() == {"node%d" % number: "1" for number in (1, 2, 3)}, "figures of three nodes", 60)
                rules = [rule["name"] for group in ask("rules")["groups"] for rule in group["rules"]]
                self.assertIn("CartwheelNodeDown", rules)
            finally:
                process.terminate()

    def test_b_page(self):
        """The page is all there is: it asks nobody else, and what it names is served."""
        code, headers, body = self.web.ask("/")
        self.assertEqual((code, headers["Content-Type"]), (200, "text/html; charset=utf-8"))
        self.assertIn("default-src 'none'", headers["Content-Security-Policy"])
        for path in re.findall(r'(?:href|src)="([^"#]+)"', body.decode()):
            if path != "data:,":
                self.assertEqual(self.web.ask(urllib.parse.urljoin("/", path))[0], 200, path)
        for name in os.listdir(os.path.join(SOURCE, "tools/gateways/web/page")):
            if name.endswith(".js"):
                self.assertEqual(self.web.ask("/" + name)[0], 200, name)

    def test_b_inspect(self):
        """A key may hold any bytes."""
        key = self.new_key() + b"\x00\xff\"<&%+ "
        self.put(key, b"value", w=3)

        def without_hints():
            """An owner that was slow for a moment leaves a hint, until handoff has delivered it."""
            found = self.web.json("/api/inspect?key=" + urllib.parse.quote_from_bytes(key, safe=""))
            return all(one["role"] != "fallback" for one in found["replicas"]) and found
        found = wait_for(without_hints, "the delivery of the put's hints", 60)
        self.assertEqual([(one["role"], one["values"], one["tombstone"]) for one in found["replicas"]],
                         [("owner", 1, False)] * 3)
        self.assertEqual(len({one["digest"] for one in found["replicas"]}), 1)
        self.assertRegex(found["replicas"][0]["digest"], "^[0-9a-f]{16}$")

    # ---- whom it refuses ----

    def test_c_only_shows(self):
        for method in ("POST", "PUT", "DELETE", "OPTIONS"):
            code, headers, body = self.web.ask("/api/status", method, body=b"x" * 100000)
            self.assertEqual((code, headers["Allow"]), (405, "GET, HEAD"), method)
        self.assertEqual(self.web.ask("/", "HEAD")[::2], (200, b""))

    def test_c_other_names(self):
        """A name that somebody else's DNS may point here gets nothing (DNS rebinding)."""
        for host in ("evil.example", "evil.example:%d" % self.web.port, "localhost.evil.example", "127.0.0.1.evil.example",
                     "", "a" * 3000, "[::1", "1.2.3.4:99999"):
            self.assertEqual(self.web.ask("/api/status", headers={"Host": host})[0], 421, host)
        for host in ("127.0.0.1", "localhost:%d" % self.web.port, "LOCALHOST", "[::1]:7180", "10.0.0.1:7180"):
            self.assertEqual(self.web.ask("/api/status", headers={"Host": host})[0], 200, host)

    def test_c_other_sites(self):
        """A page of another site may link to ours, and read nothing."""
        for site, path, code in (("cross-site", "/api/status", 403), ("same-site", "/metrics", 403), ("cross-site", "/", 200),
                                 ("same-origin", "/api/status", 200), ("none", "/metrics", 200)):
            found, headers, _ = self.web.ask(path, headers={"Sec-Fetch-Site": site})
            self.assertEqual(found, code, (site, path))
            self.assertEqual(headers["Cross-Origin-Resource-Policy"], "same-origin")
            self.assertNotIn("Access-Control-Allow-Origin", headers)

    def test_c_nonsense(self):
        for path, code in (("/nothing", 404), ("/../page.js", 404), ("/api/inspect", 400), ("/api/inspect?key=", 400),
                           ("/api/inspect?key=" + "k" * 1025, 400), ("/?" + "x" * 100000, 414)):
            self.assertEqual(self.web.ask(path)[0], code, path[:50])
        with socket.create_connection((address(), self.web.port), SECONDS) as raw:
            raw.sendall(os.urandom(1000) + b"\r\n\r\n")
            raw.recv(1000)
        self.assertEqual(self.web.status()["state"], "healthy")

    def test_c_too_many_streams(self):
        """Whoever takes all streams gets no more, and keeps nobody from the rest."""
        with contextlib.ExitStack() as stack:
            def follow():
                connection = stack.enter_context(contextlib.closing(self.web.connect()))
                connection.request("GET", "/api/events")
                return connection.getresponse().status
            codes = [follow() for _ in range(STREAMS + 1)]
            self.assertEqual(codes, [200] * STREAMS + [503])
            self.assertEqual(self.web.ask("/metrics")[0], 200)

    # ---- nodes that are gone ----

    def test_d_one_node_gone(self):
        with contextlib.closing(self.web.connect()) as connection:
            wait_for(lambda: all(node["stream"] for node in self.web.status()["nodes"]), "all monitor streams")
            self.cluster[2].kill()
            status = self.web.wait_state("degraded")
            self.assertIn("not node3", status["health"])
            self.assertEqual(status["summary"], "node3 is down. One more failure stops reads and writes.")
            gone = status["nodes"][2]
            self.assertTrue(gone["missed_by"] and set(gone["missed_by"]) <= {"node1", "node2"}, gone)
            wait_for(lambda: not self.web.status()["nodes"][2]["answers"], "the page to miss it")
            self.assertNotIn("stats", self.web.status()["nodes"][2])
            samples, _ = self.metrics()
            self.assertEqual(samples["cartwheel_node_up"]['node="node3"'], 0)
            self.assertNotIn('node="node3"', samples["cartwheel_keys"])
            # A browser that comes later still hears of it.
            connection.request("GET", "/api/events")
            answer = connection.getresponse()
            self.assertEqual(answer.headers["Content-Type"], "text/event-stream")
            while True:
                row = answer.readline()
                event = json.loads(row[len("data: "):]) if row.startswith(b"data: ") else {}
                if event.get("topic") == "peer" and event["peer"] == "node3":
                    self.assertIs(event["reachable"], False)
                    break

    def test_e_all_nodes_gone(self):
        """It goes on, says so, and sees them come back."""
        self.cluster.kill()
        status = self.web.wait_state("unreachable")
        self.assertEqual(status["health"], "unreachable: no node of cluster test answers")
        self.assertEqual([node["answers"] for node in status["nodes"]], [False] * 3)
        self.assertEqual(set(self.metrics()[0]["cartwheel_node_up"].values()), {0})
        self.assertEqual(self.web.ask("/api/inspect?key=k")[0], 502)
        self.cluster.start()
        self.web.wait_state("healthy")


class Removed(ClusterCase):
    def test_a_removed_node_is_not_down_for_ever(self):
        """Also where it was named on the command line."""
        with Cluster(3, interval=200) as cluster, Web(cluster[0], cluster[2]) as web:
            def up():
                return parse_metrics(web.ask("/metrics")[2].decode())[0]["cartwheel_node_up"]
            wait_for(lambda: set(up().values()) == {1} and len(up()) == 3, "three nodes")
            cluster.kill([cluster[2]])
            wait_for(lambda: up().get('node="node3"') == 0, "the page to miss node3")
            reply = self.client_of(cluster[0]).request({"op": "remove", "node": "node3", "timeout": 20000}, timeout=25)
            self.assertEqual(reply["status"], "ok", reply)
            wait_for(lambda: up() == {'node="node1"': 1, 'node="node2"': 1}, "the page to forget node3")


class Starting(harness.Case):
    options = None

    def test_refusals(self):
        node = absent_node()
        for listen, words in (("7180", "ADDRESS:PORT"), ("127.0.0.1:0", "port 0"),
                              ("192.0.2.1:7180", "cannot listen on")):
            ran = Ran("web", "--node", node.client_endpoint, "--listen", listen)
            self.assertIn(ran.status, (USAGE, REFUSED), ran)
            self.assertIn(words, ran.err)
        with socket.socket() as taken:
            taken.bind((address(), 0))
            taken.listen()
            ran = Ran("web", "--node", node.client_endpoint, "--listen", "%s:%d" % taken.getsockname())
            self.assertEqual(ran.status, REFUSED)
            self.assertIn("in use", ran.err)
        with Web(node) as web:  # one more of its kind would share the port, and browsers would find now this one, now that
            ran = Ran("web", "--node", node.client_endpoint, "--listen", "%s:%d" % (address(), web.port))
            self.assertEqual(ran.status, REFUSED)
            self.assertIn("in use", ran.err)

    def test_before_the_first_node(self):
        """It may start first, and says where it looks."""
        node = absent_node()
        with Web(node) as web:
            status = web.wait_state("unreachable")
            self.assertIn(node.client_endpoint, status["health"])
            self.assertIsNone(web.json("/api/ring"))

    def test_too_few_members(self):
        """A node without trouble of its own is not all that a cluster needs."""
        with Cluster(1, interval=200, n=2, r=2, w=2) as cluster, Web(cluster[0]) as web:
            self.assertIn("has 1 member, but a read needs 2", web.wait_state("unavailable")["health"])


if __name__ == "__main__":
    harness.main()
