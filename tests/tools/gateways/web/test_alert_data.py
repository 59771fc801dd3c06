#!/usr/bin/python3
# sanitized: yes
"""test_alert_data.py - each alert of config/prometheus/rules.yml gets its data from a target of prometheus.yml."""
import pathlib
import re
import urllib.request

import harness
from cluster import Cluster
from following import Follower, flip_bit
from harness import wait_for
from redis_gateway import RedisGateway
from sources import SOURCE
from web_gateway import Web, parse_metrics

FOLDER = pathlib.Path(SOURCE, "config/prometheus")


class AlertData(harness.Case):
    options = None

    def test_each_alert_has_a_target(self):
        cluster = self.enterContext(Cluster(1, partitions=2, settings={"node/region": "eu"}))
        web, listen = self.enterContext(Web(cluster[0])), "%s:%d" % harness.host_port(harness.free_endpoints(1)[0])

        def scrape():
            return web.ask("/metrics")[2].decode()

        def lags():
            return list(parse_metrics(scrape())[0].get("cartwheel_backup_lag_seconds", {}).values())
        wait_for(lambda: "\ncartwheel_node_ready{" in scrape(), "the node's status", 60)
        self.assertEqual(lags(), [])
        follower = self.enterContext(Follower(cluster.nodes))
        follower.moment()
        wait_for(lambda: lags() and lags()[0] < 300, "the follower's lag", 60)
        follower.kill()
        last = lags()[0]
        wait_for(lambda: lags()[0] > last + 1, "a lag that grows", 60)
        flip_bit(follower.files()[0])
        follower.launch()
        wait_for(lambda: follower.metric("damage") > 0, "the metric of damage", 60)
        RedisGateway(self, cluster.nodes, "--metrics", listen).connect().pipeline([["PING"], ["LPUSH", "list", "a"]])
        wait_for(lambda: re.search(r"(?m)^cartwheel_gateway_refused_total.* 1$", scrape()), "the gateway's refusal", 60)
        wait_for(lambda: "\ncartwheel_backup_reported_damage_seconds{" in scrape(), "the follower's report", 60)
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open("http://%s/metrics" % listen) as page:
            targets = {"cartwheel": scrape(), "cartwheel-redis": page.read().decode(), "cartwheel-backup": follower.metrics.read_text()}

        jobs = re.findall(r"(?m)^  - job_name: (\S+)", (FOLDER / "prometheus.yml").read_text())
        served = {name for job in jobs for name in re.findall(r"(?m)^# TYPE (\w+)", targets[job])}
        rules = re.findall(r"(?s)- (?:alert|record): (\S+)(.*?)(?=\n *- (?:alert|record):|\Z)", (FOLDER / "rules.yml").read_text())
        self.assertGreater(len(rules), 20)
        for alert, text in rules:
            read = {name.removesuffix("_bucket") for name in re.findall(r"cartwheel_\w+", text)}
            self.assertTrue(read or any('up{job="%s"}' % job in text for job in jobs), alert)
            self.assertEqual(read - served, set(), alert)
            if alert.startswith("CartwheelRedis") or alert == "CartwheelBackupDamaged":
                self.assertTrue(read & set(parse_metrics(targets["cartwheel"])[0]), "the page alone has no data for " + alert)
        manual = pathlib.Path(SOURCE, "docs/reference/metrics.md").read_text()
        self.assertEqual(*(set(re.findall(r"cartwheel_gateway_\w+", text)) for text in (manual, targets["cartwheel"])))
        [labels] = re.findall(r"(?m)^cartwheel_redis_info(\{.*\}) 1$", targets["cartwheel-redis"])
        self.assertIn("cartwheel_gateway_errors_total%s 1\n" % labels, targets["cartwheel"])


if __name__ == "__main__":
    harness.main()
