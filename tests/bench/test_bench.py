#!/usr/bin/python3
# tier: release-only
# short: Bench.test_swaps Bench.test_end_in_the_middle
# queue: patient
"""test_bench.py - the benchmarks still run: each kind of load of `make bench` once, with some hundred requests.
No time is asserted.

Environment: CARTWHEEL_BUILD is the folder of the programs, CARTWHEEL_SOURCE that of the sources.
"""
import json
import os
import signal
import subprocess
import sys
import tempfile
import xml.dom.minidom
from pathlib import Path

import harness
from bench_case import BUILD, BenchCase
from cartwheel import Client
from sources import SOURCE

LOADS = r"^(echo|store|one|one curve|three): (put|mix|get 64 KiB), (1 client|64 clients|. x 32)$"
OPERATIONS = 300


class Bench(BenchCase):
    def start(self, *words):
        return subprocess.Popen([os.path.join(BUILD, "tests/bench/bench"), "--rounds", "1", "--seconds", "30",
                                 "--operations", str(OPERATIONS), *words], env=dict(os.environ, TMPDIR=self.temporary), stdout=subprocess.PIPE,
                                stderr=subprocess.STDOUT, text=True)

    def test_loads(self):
        figures, plots = os.path.join(self.folder, "a.json"), os.path.join(self.folder, "a.svg")
        bench = self.start("--only", LOADS, "--json", figures, harness.program(), "loads")
        said = bench.communicate(timeout=120)[0]
        self.assertEqual(bench.returncode, 0, said)
        with open(figures) as file:
            loads = {load["name"]: load for load in json.load(file)["loads"]}
        self.assertEqual({name.split(":")[0] for name in loads}, {"echo", "store", "one", "one curve", "three"}, said)
        for name, load in loads.items():
            self.assertEqual((load["failed"], load["operations"]), (0, OPERATIONS), name)
            self.assertLessEqual(load["p50_us"], load["p999_us"], name)
            self.assertGreater(load["mean_us"], load["p50_us"] / 3, name)  # Half of the requests take p50 or longer.
            self.assertGreater(load["cpu_us"], 0, name)
            self.assertIn(name, said)
        self.assertGreater(loads["three: put, 1 client"]["cpu_us_by_thread"]["replica"], 0)
        subprocess.run([sys.executable, "-B", os.path.join(SOURCE, "tests/bench/plots.py"), plots, figures], check=True)
        self.assertGreaterEqual(len(xml.dom.minidom.parse(plots).getElementsByTagName("circle")), 3 * len(loads))
        self.assert_nothing_left()

    def test_peers(self):
        missing = [path for path in ("/usr/bin/etcd", "/usr/bin/redis-server", "/usr/bin/memcached") if not os.path.exists(path)]
        if missing:
            self.skipTest("%s not installed" % ", ".join(missing))
        bench = self.start("--only", "^(etcd|redis two|redis primary|memcached): ", harness.program(), "peers")
        said = bench.communicate(timeout=120)[0]
        self.assertEqual(bench.returncode, 0, said)
        self.assertRegex(said, r"etcd: put, 64 clients +\d")
        self.assert_nothing_left()

    def test_swaps(self):
        bench = self.start("--only", "batch: swap, 1 client", harness.program(), "peers")
        said = bench.communicate(timeout=120)[0]
        self.assertEqual(bench.returncode, 0, said)
        self.assertRegex(said, r"three batch: swap, 1 client +\d")

    def ycsb(self, **variables):
        small = {"ROUNDS": "1", "RUN_SECONDS": "0.2", "KEYS": "100", "WORKLOADS": "A F", "WRITE": ""}
        done = subprocess.run(["make", "-s", "-C", BUILD, "bench", "OF=ycsb", *map("=".join, {**small, **variables}.items())],
                              env=dict(os.environ, TMPDIR=self.temporary), capture_output=True, text=True, timeout=600)
        self.assert_nothing_left()
        return done

    def test_ycsb(self):
        """Each store has a row, or is left out by name."""
        for fields in "1", "10":
            done = self.ycsb(FIELDS=fields)
            self.assertEqual(done.returncode, 0, done.stderr)
            self.assertRegex(done.stderr, r"load, Cartwheel [\d.]+: 100 operations\n(.*\n)*F, Cartwheel [\d.]+: [1-9]")
            self.assertRegex(" ".join(done.stdout.split()), r"Cartwheel [\d.]+, a client each \| \d.* a client each: [\d.]+ on A, [\d.]+ on F")
            for name in "etcd", "MongoDB", "Valkey":
                self.assertRegex(done.stdout, r"\| F: read, modify, write \| %s [\d.]+ \| \d|%s is left out, because" % (name, name))

    def test_ycsb_compares_settings_on_text(self):
        with tempfile.NamedTemporaryFile() as text:
            text.write(b"".join(b"line %d\n" % number for number in range(1500000)))
            text.flush()
            done = self.ycsb(STORES="cartwheel", TEXT=text.name, SETTINGS="store/cache=8MB", COMPARE="store/durability=periodic")
            self.assertEqual(done.returncode, 0, done.stderr)
            self.assertRegex(done.stdout, r"\| F: read, modify, write \| Cartwheel [\d.]+, store/durability = periodic \| \d")
            text.truncate(1000)
            self.assertIn("TEXT must name a file of", self.ycsb(STORES="cartwheel", TEXT=text.name).stderr)

    def test_ycsb_writes_only_whole_tables(self):
        done = subprocess.run([sys.executable, "-B", os.path.join(SOURCE, "tests/bench/ycsb.py")], capture_output=True, text=True,
                              env=dict(os.environ, WRITE="1", PATH=self.temporary, PEERS_FOLDER=self.temporary,
                                       PYTHONPATH=os.path.dirname(harness.__file__)), timeout=120)
        self.assertIn("MongoDB is left out, because it is not installed", done.stdout, done.stderr)
        self.assertIn("needs all STORES", done.stderr)
        self.assertEqual(done.returncode, 1)

    def test_ycsb_notices_a_wrong_value(self):
        subprocess.run(["make", "-s", "-C", BUILD, "tests/bench/ycsb_load"], check=True, stdout=subprocess.DEVNULL)
        with harness.Node() as node, Client(node.client_endpoint) as client:
            def turn(workload):
                words = [os.path.join(BUILD, "tests/bench/ycsb_load"), "cartwheel", workload, "2", "1", "0.2", node.client_endpoint]
                return json.loads(subprocess.run(words, capture_output=True, check=True, timeout=120).stdout)
            self.assertEqual(turn("load")["done"], 2)
            self.assertEqual(turn("C")["wrong"], 0)
            for key in list(client.keys()):
                value = client.get(key).values[0]
                client.set(key, value[:-1] + bytes([value[-1] ^ 1]))
            damaged = turn("C")
            self.assertEqual(damaged["done"], 0)
            self.assertGreater(damaged["wrong"], 0)

    def test_steady(self):
        """No key is purged in so short a run, and the table says so."""
        bench = self.start("--rounds", "4", "--only", "^three shop", harness.program(), "steady")
        said = bench.communicate(timeout=120)[0]
        self.assertEqual(bench.returncode, 0, said)
        self.assertRegex(said, r"\| three shop \| still growing: rounds 2 to 4 \| [1-9]")
        self.assert_nothing_left()

    def test_budgets(self):
        bench = self.start("--only", "one node, get", harness.program(), "budgets")
        said = bench.communicate(timeout=120)[0]
        self.assertEqual(bench.returncode, 0, said)
        self.assertRegex(said, r"\| one node, get p50, 1 client \| B1 \| 1.7 \| 1.4 \| \d+\.\d\d \| ")
        self.assert_nothing_left()

    def test_flags(self):
        """A release needs this build's flags, and the manual those of the packages."""
        def builds(before, lto, **more):
            done = subprocess.run(["bash", os.path.join(SOURCE, "tests/bench/builds"), before, "CC=gcc", "CFLAGS=-g1 -O2", lto],
                                  env={**os.environ, "WRITE": "", **more}, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
            self.assertIn("this build: CC=gcc CFLAGS=-g1 -O2 " + lto, done.stdout)
            return done.returncode
        release = os.path.join(self.folder, "cartwheeld")
        os.symlink(harness.program(), release)
        Path(self.folder, "commit").touch()
        self.assertEqual(builds(release, "--disable-lto"), 1)
        Path(self.folder, "flags").write_text("CC=gcc CFLAGS=-g1 -O2 --enable-lto\n")
        self.assertEqual([builds(release, lto) for lto in ("--enable-lto", "--disable-lto")], [0, 1])
        self.assertEqual([builds("", lto, WRITE="1") for lto in ("--enable-lto", "--disable-lto")], [0, 1])

    def test_large_says_what_it_lacks(self):
        environment = dict(os.environ, PATH=self.temporary, TMPDIR=self.temporary, PYTHONPATH=os.path.join(SOURCE, "client/python"))
        done = subprocess.run([sys.executable, "-B", os.path.join(SOURCE, "tests/bench/large.py")], env=environment,
                              capture_output=True, text=True, timeout=120)
        self.assertEqual(done.returncode, 1, done.stderr)
        self.assertRegex(done.stderr, "^make bench OF=large needs:\n- fio, db_bench.*tools/install large")
        self.assert_nothing_left()

    def test_tail(self):
        """The rows that need no purge, which would take minutes."""
        if os.geteuid() != 0:
            self.skipTest("it needs root, to mount disks")
        small = {"ROWS": "steady scrub backup hints join buffered paper", "KEYS": "500", "RATE": "100", "RUN_SECONDS": "2",
                 "CHECKPOINTS": "0", "WARM_SECONDS": "0", "PEERS": "redis" * os.path.exists("/usr/bin/redis-server")}
        done = subprocess.run(["make", "-s", "-C", BUILD, "bench", "OF=tail"], env=dict(os.environ, TMPDIR=self.temporary, **small),
                              capture_output=True, text=True, timeout=600)
        if "make bench OF=tail needs:" in done.stderr:
            self.skipTest(done.stderr)
        self.assertEqual(done.returncode, 0, done.stderr)
        figures = r" \| Cartwheel [\d.]+( \| [\d,.]+){13} \| "
        for row in ("a steady load" + figures, "a node returns" + figures + r"[1-9]\d* hints in",
                    "a node joins" + figures + r"[1-9]\d* keys moved in", r"more than one version .* \| [\d.]+ % \|\n"):
            self.assertRegex(done.stdout, row)
        self.assertEqual(len(xml.dom.minidom.parse(os.path.join(BUILD, "bench-tail.svg")).getElementsByTagName("polyline")),
                         2 * (6 + bool(small["PEERS"])))
        self.assert_nothing_left()

    def test_end_in_the_middle(self):
        bench = self.start("--only", "^three: put, 1 client", harness.program(), "loads")
        self.addCleanup(bench.stdout.close)

        def running():
            return [name for _, folders, _ in os.walk(self.temporary) for name in folders if name == "data3"]
        harness.wait_for(running, "the third node")
        bench.send_signal(signal.SIGTERM)
        self.assertEqual(bench.wait(timeout=30), 128 + signal.SIGTERM)
        self.assert_nothing_left()


if __name__ == "__main__":
    harness.main()
