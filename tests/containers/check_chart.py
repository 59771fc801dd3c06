#!/usr/bin/python3
"""check_chart.py - `make suite OF=chart`: what Helm renders from the chart's archive, without a Kubernetes."""
import base64
import json
import pathlib
import re
import shutil
import subprocess
import tempfile
import unittest

import yaml

from sources import SOURCE

ALL = {"http": {"enabled": True}, "web": {"enabled": True}, "backup": {"enabled": True}, "prometheus": {"monitors": True, "rules": True}}


def pod_of(workload):
    return workload["spec"]["template"]["spec"]


def pods_of(objects):
    """Returns the metadata and the spec of each pod, also of hooks."""
    return {name: one if one["kind"] == "Pod" else one["spec"]["template"] for name, one in objects.items()
            if one["kind"] in ("Pod", "Deployment", "StatefulSet")}


def variables_of(workload):
    return {one["name"]: one.get("value") or one["valueFrom"] for one in pod_of(workload)["containers"][0]["env"]}


class Chart(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.folder = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="cartwheel-")))
        shutil.copytree(pathlib.Path(SOURCE, "config/containers"), cls.folder, symlinks=True, dirs_exist_ok=True)
        cls.chart = cls.folder / "chart.tgz"
        subprocess.run(["bash", cls.folder / "render", "--pack", cls.chart], check=True)
        # This copy takes the missing cluster for an empty one. check_rollouts.py has a real one.
        cls.installable = shutil.copytree(cls.folder / "chart", cls.folder / "installable")
        secrets = cls.installable / "templates/secrets.yaml"
        secrets.write_text(secrets.read_text().replace('(lookup "v1" "Service" .Release.Namespace "")', '(dict "items" list)'))

    def helm(self, values, *words, chart=None):
        return subprocess.run(["helm", *words, chart or self.installable, "--namespace", "db", "--values", "-"], input=json.dumps({"image": "image:1"} | values),
                              capture_output=True, text=True, check=False)

    def render(self, values, *options, release="cartwheel"):
        """Returns the objects by KIND/NAME."""
        done = self.helm(values, "template", *options, release)
        self.assertEqual(done.returncode, 0, done.stderr)
        return {one["kind"] + "/" + one["metadata"]["name"]: one for one in yaml.safe_load_all(done.stdout) if one}

    def test_lint(self):
        for values in {}, ALL:
            done = self.helm(values, "lint", "--strict", chart=self.chart)
            self.assertEqual(done.returncode, 0, done.stdout)

    def test_the_manifests_are_its_renderings(self):
        subprocess.run(["bash", self.folder / "render"], check=True)
        for name in "kubernetes.yaml", "kubernetes-open.yaml":
            self.assertCountEqual(*(yaml.safe_load_all((folder / name).read_text()) for folder in (self.folder, pathlib.Path(SOURCE, "config/containers"))))

    def test_an_application_gets_only_its_url(self):
        objects = self.render({})
        own, client = ({key: base64.b64decode(value).decode() for key, value in objects[name]["data"].items()}
                       for name in ("Secret/cartwheel", "Secret/cartwheel-client"))
        self.assertRegex(own["CARTWHEEL_SECRET"], r"^cws1_[-\w]{43}$")
        self.assertEqual(len(set(own.values())), 4)
        self.assertEqual(client, {"REDIS_URL": "redis://:%s@cartwheel-redis.db.svc:6379" % own["CARTWHEEL_REDIS_PASSWORD"]})

    def test_an_existing_secret_makes_the_rendering_repeatable(self):
        one, other = (self.helm(ALL | {"existingSecret": "mine"}, "template", "cartwheel", chart=self.chart) for _ in range(2))
        self.assertEqual((one.returncode, one.stdout), (0, other.stdout), one.stderr)

    def test_a_rendering_without_a_cluster_draws_no_secret(self):
        for options in [], ["--is-upgrade"]:
            done = self.helm({}, "template", *options, "shop", chart=self.chart)
            self.assertEqual((done.returncode, done.stdout), (1, ""))
            self.assertRegex(done.stderr, "shop-cartwheel and shop-cartwheel-client from pruning, and then set existingSecret=shop-cartwheel")

    def test_an_uninstall_keeps_secrets_and_the_backup(self):
        kept = [name for name, one in self.render(ALL).items() if one["metadata"].get("annotations") == {"helm.sh/resource-policy": "keep"}]
        self.assertCountEqual(kept, ["Secret/cartwheel", "Secret/cartwheel-client", "PersistentVolumeClaim/cartwheel-backup"])

    def test_nodes_stay_apart_and_scaling_restarts_none(self):
        three, five = (self.render({"nodes": nodes})["StatefulSet/cartwheel"] for nodes in (3, 5))
        self.assertEqual(three["spec"] | {"replicas": 5}, five["spec"])
        self.assertEqual(pod_of(three)["affinity"]["podAntiAffinity"]["requiredDuringSchedulingIgnoredDuringExecution"],
                         [{"topologyKey": "kubernetes.io/hostname", "labelSelector": three["spec"]["selector"]}])

    def test_each_node_is_a_seed(self):
        for nodes, seeds in (5, 5), (70, 64):
            self.assertEqual(self.render({"nodes": nodes})["ConfigMap/cartwheel-seeds"]["data"]["seeds"].split(),
                             ["tcp://cartwheel-%d.cartwheel.db.svc:7103" % number for number in range(seeds)])

    def test_two_releases_share_no_name_or_label(self):
        for objects, prefix in ((self.render(ALL, "--is-upgrade", release=release), release + "-cartwheel") for release in ("shop", "blog")):
            names = [name.split("/")[1] for name in objects] + re.findall(r'(?:"app": "|tcp://)([a-z-]+)', json.dumps(objects))
            self.assertEqual([name for name in names if not name.startswith(prefix)], [])

    def test_values_reach_the_nodes(self):
        peer = {"namespaceSelector": {"matchLabels": {"team": "shop"}}}
        objects = self.render({"shards": 13, "zones": True, "options": ["--lose-data"], "storage": {"size": "1Ti", "className": "fast"},
                               "settings": {"limits/in_flight": 1000000, "security/trusted": False, "node/weight": 0.5},
                               "networkPolicy": {"clients": [peer]}})
        nodes = objects["StatefulSet/cartwheel"]
        self.assertEqual([variables_of(nodes)["CARTWHEELD_" + name] for name in ("NODE_SHARDS", "LIMITS_IN_FLIGHT", "SECURITY_TRUSTED", "NODE_WEIGHT")],
                         ["13", "1000000", "no", "0.5"])
        self.assertIn("CARTWHEELD_NODE_ZONE", variables_of(nodes))
        self.assertEqual(pod_of(nodes)["containers"][0]["command"][-1], "--lose-data")
        self.assertEqual(nodes["spec"]["volumeClaimTemplates"][0]["spec"]["storageClassName"], "fast")
        clients = objects["NetworkPolicy/cartwheel"]["spec"]["ingress"][1]
        self.assertIn(peer, clients["from"])
        self.assertEqual([one["port"] for one in clients["ports"]][-6:], [7145, 7148, 7195, 7201, 7204, 7251])
        self.assertEqual(objects["NetworkPolicy/cartwheel-redis"]["spec"]["ingress"][1], {"from": [peer], "ports": [{"port": 6379}]})

    def test_sessions_reach_the_redis_gateways(self):
        gateway = self.render({"redis": {"sessions": ["php", "*.s:*"], "options": ["--no-merge"]}})["Deployment/cartwheel-redis"]
        self.assertEqual(pod_of(gateway)["containers"][0]["command"][-5:], ["--sessions", "php", "--sessions", "*.s:*", "--no-merge"])

    def test_prometheus_gets_no_password_and_rules_for_its_release(self):
        objects = self.render({"prometheus": ALL["prometheus"]})
        command = pod_of(objects["Deployment/cartwheel-web"])["containers"][0]["command"]
        self.assertEqual(("--token" in command, "--no-password" in command), (False, True))
        self.assertCountEqual(objects["PodMonitor/cartwheel-web"]["spec"]["podMetricsEndpoints"][0], ["port", "interval", "relabelings"])
        rules = objects["PrometheusRule/cartwheel"]["spec"]
        for rule in (rule for group in rules["groups"] for rule in group["rules"]):
            self.assertNotRegex(rule["expr"], r"\b(cartwheel_\w+|up)\b(?!\{cartwheel=)")
            rule["expr"] = re.sub(r'\{cartwheel="db/cartwheel"\}|cartwheel="db/cartwheel",', "", rule["expr"])
        self.assertEqual(rules, yaml.safe_load(pathlib.Path(SOURCE, "config/prometheus/rules.yml").read_text()))

    def test_the_platforms_values_reach_each_pod_and_no_selector(self):
        apart = {"topologyKey": "rack", "labelSelector": {"matchLabels": {"team": "search"}}}
        affinity = {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [apart]}}
        plain, objects = (self.render(ALL | values, "--is-upgrade") for values in ({}, {
            "commonLabels": {"team": "shop"}, "commonAnnotations": {"owner": "anna"}, "podLabels": {"mesh": "on"}, "affinity": affinity,
            "podSecurityContext": {"fsGroup": None}, "serviceAccount": {"create": True}, "imagePullPolicy": "Always",
            "redis": {"service": {"type": "LoadBalancer", "annotations": {"internal": "true"}}}}))
        for name, one in objects.items():
            labels = one["metadata"]["labels"]
            self.assertEqual((labels["team"], labels["app.kubernetes.io/instance"], one["metadata"]["annotations"]["owner"]), ("shop", "cartwheel", "anna"), name)
            for field in "selector", "podSelector", "volumeClaimTemplates":
                self.assertEqual(one.get("spec", {}).get(field), plain.get(name, {}).get("spec", {}).get(field), name)
        self.assertEqual(len(pods_of(objects)), 9)
        for name, pod in pods_of(objects).items():
            spec, [container] = pod["spec"], pod["spec"]["containers"]
            self.assertEqual((pod["metadata"]["labels"]["mesh"], spec["serviceAccountName"], container["imagePullPolicy"]), ("on", "cartwheel", "Always"), name)
            self.assertCountEqual(spec["securityContext"], ["runAsNonRoot", "fsGroupChangePolicy", "seccompProfile"], name)
            terms = spec["affinity"]["podAntiAffinity"]["requiredDuringSchedulingIgnoredDuringExecution"]
            self.assertEqual((terms[-1], len(terms)), (apart, 1 + name.startswith("StatefulSet")), name)
            self.assertTrue(container["securityContext"]["readOnlyRootFilesystem"], name)
            self.assertIn({"name": "TMPDIR", "value": container["volumeMounts"][name.startswith("StatefulSet")]["mountPath"]}, container["env"], name)
        service = objects["Service/cartwheel-redis"]
        self.assertEqual((service["spec"]["type"], service["metadata"]["annotations"]["internal"]), ("LoadBalancer", "true"))

    def test_names(self):
        for values, name in ({"nameOverride": "carts"}, "shop-carts"), ({"fullnameOverride": "db"}, "db"):
            self.assertEqual([one for one in self.render(ALL | values, release="shop") if not one.split("/")[1].startswith(name)], [])

    def test_the_headless_service_lists_each_port(self):
        self.assertCountEqual([one["port"] for one in self.render({"shards": 2})["Service/cartwheel"]["spec"]["ports"]],
                              [*range(7101, 7109), 7151, 7155])

    def test_a_new_secret_restarts_its_readers_but_no_node(self):
        one, other = (pods_of(self.render(ALL, "--no-hooks")) for _ in range(2))
        self.assertEqual([name for name in one if one[name] == other[name]], ["StatefulSet/cartwheel"])

    def test_tls(self):
        objects = self.render(ALL | {"tls": {"enabled": True, "existingSecret": "mine"}})
        urls = [base64.b64decode(objects["Secret/cartwheel-client"]["data"][key]).split(b":")[0] for key in ("REDIS_URL", "CARTWHEEL_HTTP_URL")]
        self.assertEqual(urls, [b"rediss", b"https"])
        for part in "redis", "http", "web":
            pod = pod_of(objects["Deployment/cartwheel-" + part])
            self.assertIn("/tls/tls.key", pod["containers"][0]["command"])
            self.assertIn({"name": "tls", "secret": {"secretName": "mine"}}, pod["volumes"])
        self.assertEqual([objects["PodMonitor/cartwheel-" + part]["spec"]["podMetricsEndpoints"][0].get("scheme") for part in ("web", "redis")], ["https", None])

    def test_the_backups_pod_takes_containers_and_volumes(self):
        container, volume = {"name": "ship", "image": "rclone"}, {"name": "keys", "secret": {"secretName": "vault"}}
        pod = pod_of(self.render({"backup": {"enabled": True, "extraContainers": [container], "extraVolumes": [volume]}})["Deployment/cartwheel-backup"])
        self.assertEqual((pod["containers"][1:], pod["volumes"][1:]), ([container], [volume]))

    def test_each_server_has_a_readiness_probe(self):
        """Without one, a container that exits at each start passes `--wait`. The backup's probe asks nothing, so it must wait."""
        probes = {name: pod["spec"]["containers"][0]["readinessProbe"] for name, pod in pods_of(self.render(ALL, "--no-hooks")).items()}
        self.assertGreaterEqual(probes["Deployment/cartwheel-backup"]["initialDelaySeconds"], 10)

    def test_the_test_gets_the_applications_url(self):
        for values in {"existingSecret": "mine"}, {"tls": {"enabled": True, "existingSecret": "mine"}}:
            self.assertIn({"name": "REDIS_URL", "valueFrom": {"secretKeyRef": {"name": "cartwheel-client", "key": "REDIS_URL", "optional": True}}},
                          self.render(values)["Pod/cartwheel-test"]["spec"]["containers"][0]["env"])

    def test_wrong_values_are_refused_by_name(self):
        for values, word in (({"image": ""}, "--set image="), ({"node": 5}, "node"), ({"nodes": 2}, "nodes"), ({"shareHosts": "no"}, "shareHosts"),
                             ({"backup": {"enable": True}}, "enable"), ({"storage": {"size": "10GB"}}, "size"),
                             ({"resources": {"limits": {"memroy": "1Gi"}}}, "memroy"), ({"settings": {"log.level": "info"}}, "log.level"),
                             ({"networkPolicy": {"clients": [{"namespaceSelector": {"team": "shop"}}]}}, "team"),
                             ({"settings": {"node/shards": 2}}, "node/shards"), ({"allowOpen": True}, "existingSecret"),
                             ({"redis": {"sessions": ["flask"]}}, "sessions"), ({"http": {"sessions": ["php"]}}, "sessions"),
                             ({"tls": {"enabled": True}}, "tls.existingSecret"), ({"podLabels": {"app": "shop"}}, "podLabels"),
                             ({"affinity": {"nodeAfinity": {}}}, "nodeAfinity"), ({"zones": True, "nodes": 4}, "1.35")):
            done = self.helm(values, "template", "--kube-version", "1.34.0", "cartwheel")
            self.assertEqual((done.returncode, word in done.stderr), (1, True), (values, done.stderr))


if __name__ == "__main__":
    unittest.main()
