#!/usr/bin/python3
"""check_alerts.py - `make suite OF=alerts`: no rule of config/prometheus/rules.yml fires on an ordinary day.

A day is a model of two regions with six nodes each. Each series begins as one scrape of a real cluster at rest has it, so a new
rule is tested without a line here. The days change only what their work changes. alerts.yml has the faults that must fire.
"""
import collections
import json
import pathlib
import re
import subprocess
import tempfile

import harness
from cluster import Cluster, ask
from harness import wait_for
from sources import SOURCE
from web_gateway import Web, parse_metrics

RULES = pathlib.Path(SOURCE, "config/prometheus/rules.yml").resolve()
STEP = 15  # seconds between two scrapes
MINUTE = 60
GB = 1e9
REGIONS = "eu", "us"
NODES = ["%s%d" % (region, number) for region in REGIONS for number in range(1, 7)]
BUCKETS = "request_duration_seconds_bucket"


def at_rest(seconds):
    """The figures of each node and region. A counter's figure is its rise in a second."""
    node = {"node_uptime_seconds": 1e5 + seconds, "disk_used_bytes": 0, "disk_free_bytes": 100 * GB, "gets_total": 9, "puts_total": 1,
            "errors_total": 0, "latency": 0.001, "ring_version": 1}
    region = {"region_can_lose": 1, "region_lag_seconds": 0.1}
    return {**{name: dict(node) for name in NODES}, **{name: dict(region) for name in REGIONS}}


def store(node, size):
    node.update(disk_used_bytes=size, disk_free_bytes=100 * GB - size)


def first_import(seconds):
    """The cluster is new, and takes 15 GB a node in eight minutes. Its writes queue meanwhile, and at first some are refused."""
    day, done = at_rest(seconds), min(max((seconds - 5 * MINUTE) / (8 * MINUTE), 0), 1)
    for name in NODES:
        day[name]["node_uptime_seconds"] = seconds
        store(day[name], done * 15 * GB)
        if 0 < done < 1:
            day[name].update(puts_total=5000, latency=0.2, errors_total=1000 * (done < 0.1))
            day["us"]["region_lag_seconds"] = 20
    return day


def join(seconds):
    """A node takes in 60 GB in 75 minutes. No node is ready until the ring has settled, and news of it takes a moment."""
    day, done = at_rest(seconds), min((seconds - 10 * MINUTE) / (75 * MINUTE), 1)
    for index, name in enumerate(NODES):
        store(day[name], 65 * GB)
        day[name]["ring_version"] = 1 + int(max(done, 0) * 50)
        if 0 <= done < 1:
            day[name].update(node_ready=0, transfers=2, ring_version=day[name]["ring_version"] + index % 2)
    new = day.pop(NODES[0])
    if done >= 0:
        day[NODES[0]] = {**new, "node_uptime_seconds": seconds - 10 * MINUTE}
        store(day[NODES[0]], done * 60 * GB)
    return day


def rolling_restart(seconds):
    """Each node is down for 45 s and catches up for 15; those of eu twice. No scrape sees the moment between two nodes."""
    day, turn, since = at_rest(seconds), *divmod(seconds - 10 * MINUTE, MINUTE)
    order = NODES[:6] * 2 + NODES[6:]
    for index, name in enumerate(order[:max(turn + 1, 0)]):
        day[name]["node_uptime_seconds"] = seconds - (10 + index) * MINUTE - 45
    if 0 <= turn < len(order):
        victim = order[turn]
        for name in NODES:
            day[name].update(peers_down=since < 45, hint_oldest_seconds=since, expiry_blocked=1, errors_total=0.2 * (since == 0))
            if name[:2] == victim[:2]:
                day[name].update(reads_spare_nodes=0, writes_spare_nodes=0)
        for region in REGIONS:
            day[region].update({"region_lag_seconds": since} if region == victim[:2] else {"region_can_lose": 0})
        day[victim]["node_up"] = since >= 45
    return day


class OrdinaryDays(harness.Case):
    options = None

    @classmethod
    def setUpClass(cls):
        with Cluster(3, settings={"node/region": "eu"}) as cluster, Web(cluster[0]) as web:
            for op, fields in ("put", {"value": b"v"}), ("get", {}):
                ask(cluster[0], op=op, key=b"k", **fields)

            def scrape():
                text = web.ask("/metrics")[2].decode()
                return web.status()["state"] == "healthy" and 'reads_spare_nodes{node="node1"} 1' in text and BUCKETS + "{" in text and text
            samples = parse_metrics(wait_for(scrape, "a cluster at rest", 60, pause=0.3))[0]
        samples["cartwheel_errors_total"] = {'node="node1",status="overloaded"': 0}
        used = set(re.findall(r"cartwheel_\w+", RULES.read_text()))
        cls.template = [(name.removeprefix("cartwheel_"), labels, value) for name in used & set(samples)
                        for labels, value in samples[name].items() if labels.startswith(('node="node1"', "region="))]

    def scrape(self, subject, figures, before):
        """Yields the series of a node or region, and their values."""
        for name, labels, value in self.template:
            if labels.startswith("region=") != (subject in REGIONS) or not (figures.get("node_up", 1) or name == "node_up"):
                continue
            labels = labels.replace('"eu"', '"%s"' % subject[:2]).replace("node1", subject)
            series = 'cartwheel_%s{job="cartwheel",instance="web",%s}' % (name, labels)
            if name == BUCKETS:
                op, most = re.search(r'op="(\w+)",le="(.*)"', labels).groups()
                yield series, before.get(series, 0) + STEP * figures.get(op + "s_total", 0) * (figures["latency"] <= float(most))
            elif name.endswith("_total"):
                yield series, before.get(series, 0) + STEP * figures.get(name, 0)
            else:
                yield series, figures.get(name, value)

    def check(self, day, minutes):
        values, now = collections.defaultdict(list), {}
        for step in range(minutes * MINUTE // STEP + 1):
            before, now = now, {'up{job="cartwheel",instance="web"}': 1}
            for subject, figures in day(step * STEP).items():
                now.update(self.scrape(subject, figures, before))
            for series in {*now, *before}:
                values[series] += ["_"] * (step - len(values[series])) + ["%f" % now[series] if series in now else "stale"]
        fired = 'count by (alertname) (count_over_time(ALERTS{alertstate="firing"}[1d]))'
        case = {"interval": "%ds" % STEP, "input_series": [{"series": one, "values": " ".join(row)} for one, row in values.items()],
                "promql_expr_test": [{"expr": fired, "eval_time": "%dm" % minutes, "exp_samples": []}]}
        with tempfile.NamedTemporaryFile("w", prefix="cartwheel-", suffix=".yml") as file:
            json.dump({"rule_files": [str(RULES)], "evaluation_interval": "%ds" % STEP, "tests": [case]}, file)
            file.flush()
            done = subprocess.run(["promtool", "test", "rules", file.name], capture_output=True, text=True)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def test_a_first_import(self):
        self.check(first_import, 45)

    def test_a_join(self):
        self.check(join, 110)

    def test_a_rolling_restart(self):
        self.check(rolling_restart, 45)


if __name__ == "__main__":
    harness.main()
