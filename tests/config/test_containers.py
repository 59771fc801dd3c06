#!/usr/bin/python3
# tier: release
# short: Manifests Containers.test_kubernetes
# queue: patient
"""test_containers.py - the commands, names, environment and probes of config/containers/, without a container engine.

A container is a host of network.py with a host name of its own, and its volume is a folder. The name server is that of name_server.py.
podman-compose reads the Compose file, and starts a mock of podman. If `docker compose` is installed, it must read the same.
"""
import contextlib
import json
import os
import pathlib
import re
import shutil
import signal
import socket
import subprocess
import tempfile
import urllib.parse
from concurrent.futures import ThreadPoolExecutor

import redis
import yaml

import harness
import homes
import name_server
import network
from harness import wait_for
from sources import SOURCE

SECRET = {"CARTWHEEL_SECRET": "cws1_" + "A" * 43}
PASSWORD = {"CARTWHEEL_REDIS_PASSWORD": "0123456789abcdef"}
VARIABLES = SECRET | PASSWORD | {"CARTWHEEL_IMAGE": "localhost/cartwheel:7", "CARTWHEEL_REDIS_PORT": "6400"}
ALONE = {"CARTWHEELD_CLUSTER_PARTITIONS": "8", "CARTWHEELD_CLUSTER_N": "1"}
CLONE_NEWUTS = 0x04000000
FOLDER = pathlib.Path(SOURCE, "config/containers")
IMAGE = dict(re.findall(r"^(ENV|VOLUME|CMD) (.*)", (FOLDER / "Containerfile").read_text(), re.MULTILINE))
PODMAN = """#!/bin/sh
case $1 in
--version) echo podman version 4.3.1 ;;
ps) echo '[]' ;;
create | run) printf '%s\\0' "$@" >"$0.$$" ;;
esac
"""


def read_compose(exported, saved):
    """Returns what each installed program makes of compose.yaml, with these variables in the environment and in .env. A reading has
    each service's image, published port, variables and command."""
    with tempfile.TemporaryDirectory(prefix="cartwheel-") as top:
        folder = pathlib.Path(top, "config/containers")
        shutil.copytree(FOLDER, folder)
        (folder / ".env").write_text("".join("%s=%s\n" % pair for pair in saved.items()))
        podman = pathlib.Path(top, "podman")
        subprocess.run(["install", "/dev/stdin", podman], input=PODMAN, text=True, check=True)  # no thread here may have it open

        def run(*words):
            return subprocess.run(words, cwd=folder, env={"PATH": os.environ["PATH"], "HOME": top, **exported}, capture_output=True, text=True,
                                  timeout=homes.SECONDS, check=False)

        done = run("podman-compose", "--podman-path", podman, "up", "--detach", "--no-build")
        assert done.returncode == 0, done.stderr
        readings = [{}]
        for call in pathlib.Path(top).glob("podman.*"):
            words = call.read_text().split("\0")[:-1]
            pairs = list(zip(words, words[1:]))
            at, = (i for i, word in enumerate(words) if re.fullmatch(r"[a-z/]*cartwheel:\w+", word))
            service, = re.findall(r"com.docker.compose.service=(\w+)", " ".join(words))
            readings[0][service] = words[at], dict(pairs)["-p"], dict(value.split("=", 1) for flag, value in pairs if flag == "-e"), words[at + 1:]
        if shutil.which("docker") and run("docker", "compose", "config", "--help").stdout.count("--no-interpolate"):
            services = json.loads(run("docker", "compose", "config", "--format", "json").stdout)["services"]
            readings.append({name: (one["image"], "%(host_ip)s:%(published)s:%(target)s" % one["ports"][0], one["environment"], one.get("command") or [])
                             for name, one in services.items()})
        return readings


def read_manifest(name):
    """Returns the objects of the nodes, by their kinds."""
    return {one["kind"]: one for one in yaml.safe_load_all((FOLDER / name).read_text()) if one["metadata"]["name"] == "cartwheel"}


class Manifests(harness.Case):
    """These only read files, so they need no root."""
    options = None

    def test_the_manifests_are_rendered_from_the_chart(self):
        subprocess.run(["bash", FOLDER / "render", "--check"], check=True)

    def test_the_manifests_differ_only_in_their_need_of_a_secret(self):
        secure, opened = read_manifest("kubernetes.yaml"), read_manifest("kubernetes-open.yaml")
        node, = opened["StatefulSet"]["spec"]["template"]["spec"]["containers"]
        self.assertTrue(node["envFrom"][0]["secretRef"].pop("optional"))
        node["env"].remove({"name": "CARTWHEELD_SECURITY_TRUSTED", "value": "yes"})
        self.assertEqual(secure, opened)
        self.assertNotIn("Secret", secure)

    def test_nodes_share_a_host_only_by_choice(self):
        nodes = read_manifest("kubernetes.yaml")["StatefulSet"]
        self.assertEqual(nodes["spec"]["template"]["spec"].pop("affinity"), {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [
            {"topologyKey": "kubernetes.io/hostname", "labelSelector": nodes["spec"]["selector"]}]}})
        chosen = subprocess.check_output(["sed", "/podAntiAffinity/d", FOLDER / "kubernetes.yaml"])
        self.assertIn(nodes, yaml.safe_load_all(chosen))

    def test_a_node_and_the_gateways_fit_the_place_of_a_node_of_0_9_0(self):
        kinds = {one["kind"]: one["spec"] for one in yaml.safe_load_all((FOLDER / "kubernetes.yaml").read_text())}
        pods = [kinds["StatefulSet"]] + [kinds["Deployment"]] * kinds["Deployment"]["replicas"]
        requests = [pod["template"]["spec"]["containers"][0]["resources"]["requests"] for pod in pods]
        for resource, unit, before in ("cpu", "m", 500), ("memory", "Mi", 1024):
            self.assertLessEqual(sum(int(re.fullmatch(r"(\d+)" + unit, one[resource])[1]) for one in requests), before)


class Container(homes.Machine):
    def __init__(self, case, host, name, command, environment):
        super().__init__(case, host)
        self.name, self.words, self.volume = name, command, self.home / "volume"
        variable, data = IMAGE["ENV"].split("=")
        case.assertTrue(data.startswith(IMAGE["VOLUME"] + "/"))
        self.environment = {"PATH": os.path.dirname(harness.program()) + ":/usr/bin:/bin", "HOME": "/dev/null",
                            variable: data.replace(IMAGE["VOLUME"], str(self.volume)), **environment}

    def enter(self):
        super().enter()
        network._unshare(CLONE_NEWUTS)
        socket.sethostname(self.name)


class Containers(homes.Machines):
    @classmethod
    def setUpClass(cls):
        cls.server = name_server.start()

    def up(self, started, containers, probe):
        for container in started:
            self.server.names[container.name] = container.host.address
        for container in started:
            container.launch(*container.words)
        for container in started:
            container.says("serving clients")
        for container in containers:
            container.healthy(3)
            wait_for(lambda: container.run(*probe).returncode == 0, "the probe", homes.SECONDS, pause=0.2)

    def live(self, containers, probe):
        one, two, three = containers
        self.up(containers, containers, probe)
        self.assertEqual([one.status()[name] for name in "nrw"], [3, 2, 2])
        one.command("put", "cart", "milk", "--w", "3")
        for container in containers:
            container.stop()
        self.assertNotEqual(one.run(*probe).returncode, 0)
        one.host, two.host, three.host = two.host, three.host, one.host
        self.up(containers, containers, probe)
        one.kill()
        shutil.rmtree(one.volume)
        self.up([one], containers, probe)
        self.assertEqual(one.command("get", "cart"), "milk\n")
        self.assertRegex(one.command("user", "add", "shop"), "^cwu1_")
        self.assertRegex(one.run("cartwheeld", "--check").stdout, "bootstrap += all-seeds")
        self.assertIn("# CARTWHEELD_NODE_NAME\n", one.run("cartwheeld", "--check").stdout)

    def readings(self):
        """Returns the services without any variable, and with all."""
        if not shutil.which("podman-compose"):
            self.skipTest("podman-compose is missing")
        with ThreadPoolExecutor() as pool:  # podman-compose sleeps after each container
            bare, exported, saved = pool.map(read_compose, ({}, VARIABLES, {}), ({}, {}, VARIABLES))
        print("%d programs have read compose.yaml" % len(bare))
        self.assertEqual((bare, exported, saved), (bare[:1] * len(bare), saved, saved[:1] * len(saved)))
        for services, name, port, secret in (bare[0], "cartwheel:local", 6379, ""), (saved[0], "localhost/cartwheel:7", 6400, SECRET["CARTWHEEL_SECRET"]):
            self.assertEqual({(image, variables["CARTWHEEL_SECRET"]) for image, _, variables, _ in services.values()}, {(name, secret)})
            self.assertEqual(services["redis"][1], "127.0.0.1:%d:6379" % port)
        return bare[0], saved[0]

    def gateway(self, host, service, **changes):
        _, _, variables, command = service
        gateway = Container(self, host, "redis", command, variables | changes)
        gateway.launch(*command)
        gateway.says("serves the keys")
        return gateway

    def test_compose(self):
        bare, secure = self.readings()
        services = yaml.safe_load((FOLDER / "compose.yaml").read_text())["services"]
        _, health = services.pop("redis")["healthcheck"]["test"]
        machines = self.machines(5)
        host, other_host, containers = machines.pop().host, machines.pop().host, []
        node = Container(self, host, "node1", ["cartwheeld", "--listen", host.address], bare["node1"][2])
        self.assertIn("needs a secret", node.run(*node.words).stderr)
        gateway = self.gateway(host, bare["redis"])
        self.assertNotEqual(gateway.run("sh", "-c", health).returncode, 0)
        with redis.Redis(host.address) as client:
            self.assertRaises(redis.AuthenticationError, client.get, "cart")
        gateway.stop()

        gateway = self.gateway(host, secure["redis"])  # before the nodes have names
        for machine, (name, service) in zip(machines, services.items(), strict=True):
            self.assertEqual((service["hostname"], service["volumes"]), (name, [name + ":" + IMAGE["VOLUME"]]))
            containers.append(Container(self, machine.host, name, json.loads(IMAGE["CMD"]), secure[name][2]))
        self.live(containers, service["healthcheck"]["test"][1:])
        with redis.Redis(host.address, password=PASSWORD["CARTWHEEL_REDIS_PASSWORD"]) as client:
            def served():
                with contextlib.suppress(redis.ResponseError):
                    return client.get("cart")
            self.assertEqual(wait_for(served, "the gateway", homes.SECONDS, pause=0.2), b"milk")
        gateways = gateway, self.gateway(other_host, secure["redis"], CARTWHEEL_REDIS_PASSWORD="")
        for container, healthy in (containers[0], True), (containers[2], False):
            container.stop()
            wait_for(lambda: all((one.run("sh", "-c", health).returncode == 0) == healthy for one in gateways),
                     "the gateways' health without " + container.name, homes.SECONDS, pause=0.2)

    def test_the_image_serves_on_each_network_but_public_ones_need_a_secret(self):
        machine, = self.machines(1)
        private, public = [machine.address, "10.89.2.2"], "192.0.2.2"
        for address in private[1], public:
            machine.host.ip("addr", "add", address + "/24", "dev", "eth0")
        self.server.names["twice"] = " ".join([public, *private, private[1], "10.89.3.3"])
        bare = Container(self, machine.host, "twice", json.loads(IMAGE["CMD"]), {})
        self.assertIn("needs a secret", bare.run(*bare.words).stderr)
        for variables, addresses, ports in ({homes.TRUSTED: "yes"}, private, 4), (SECRET | {"CARTWHEELD_NODE_SHARDS": "2"}, [*private, public], 8):
            container = Container(self, machine.host, "twice", json.loads(IMAGE["CMD"]), variables | ALONE)
            container.launch(*container.words)
            container.command("create")
            wanted = {"%s:%d" % (address, 7101 + i) for address in addresses for i in range(ports)} | {"127.0.0.1:7101"}
            wait_for(lambda: set(re.findall(r"[\d.]+:\d+", container.run("ss", "-ltnH").stdout)) == wanted, "the ports", homes.SECONDS, pause=0.2)
            container.command("status", "--wait")
            for address in addresses:
                container.command("--node", address, "put", address, "milk")
            container.stop()

    def test_process_1_collects_orphans_and_passes_signals_on(self):
        def children(pid):
            return [int(word) for word in pathlib.Path("/proc/%d/task/%d/children" % (pid, pid)).read_text().split()]

        container = Container(self, self.machines(1)[0].host, "first", [], {})
        alone = "unshare", "--pid", "--kill-child"
        for command, words in ("cartwheeld", "serving clients"), ("cartwheel redis", "serves the keys"):
            container.launch(*alone, "sh", "-c", "(sleep 600 &); exec " + command)
            container.says(words)
            first, = children(container.process.pid)
            orphan = children(first)[0]
            os.kill(orphan, signal.SIGKILL)
            wait_for(lambda: orphan not in children(first), "the orphan's end", homes.SECONDS)
            os.kill(first, signal.SIGTERM)
            self.assertEqual(container.process.wait(homes.SECONDS), 0)
        self.assertEqual(container.run(*alone, "cartwheeld", "--all-addresses").returncode, 2)

    def guards(self, one, last):
        """The chart's hook, while the last of three nodes runs and while it is down."""
        def verdict(nodes, while_down):
            done = one.run("bash", FOLDER / "chart/files/guard.sh", "cartwheel", str(nodes), while_down, "shop", "cartwheel", "7")
            return done.returncode, re.findall(r"refused: ([^,.]*)", done.stdout)

        self.assertEqual([verdict(3, "false"), verdict(3, "rollback")], [(0, [])] * 2)
        self.assertEqual(verdict(2, "rollback"), (1, ["cartwheel-2 has not left the cluster"]))
        last.stop()
        wait_for(lambda: "not cartwheel-2" in one.command("status"), "the stop", homes.SECONDS, pause=0.2)
        self.assertEqual(verdict(3, "false"), (1, ["cartwheel-2 is down"]))
        self.assertEqual([verdict(3, "true"), verdict(3, "rollback")], [(0, [])] * 2)
        self.assertEqual(verdict(2, "true"), (1, ["cartwheel-2 has not left the cluster"]))

    def test_the_charts_test_logs_in_as_applications_do(self):
        """First the gateway has a password, and then none."""
        def verdict(password, url):
            done = one.run("env", "CARTWHEEL_REDIS_PASSWORD=" + password, "REDIS_URL=" + (url and "redis://:%s@redis:6379" % url),
                           "bash", FOLDER / "chart/files/test.sh", "127.0.0.1")
            return done.returncode, "bread" in done.stdout, "refuse the REDIS_URL" in done.stdout

        one = Container(self, self.machines(1)[0].host, "one", ["cartwheeld"], SECRET | {"CARTWHEELD_CLUSTER_PARTITIONS": "8"})
        one.launch(*one.words)
        one.says("serving clients")
        password = "0123456789 @:%\\/é"
        url = urllib.parse.quote(password, safe="")
        for own, cases in ((password, {url: (0, True, False), "": (0, True, False), "former": (1, False, True)}),
                           ("", {url: (1, False, True), "": (0, False, False)})):
            gateway = self.gateway(one.host, (None, None, SECRET, ["cartwheel", "redis", "--users"]), CARTWHEEL_REDIS_PASSWORD=own)
            self.assertEqual({url: verdict(own, url) for url in cases}, cases)
            gateway.stop()

    def test_kubernetes(self):
        kinds = read_manifest("kubernetes.yaml")
        pods, service = kinds["StatefulSet"], kinds["Service"]["metadata"]["name"]
        node, = pods["spec"]["template"]["spec"]["containers"]
        self.assertEqual((pods["spec"]["serviceName"], node["volumeMounts"][0]["mountPath"]), (service, IMAGE["VOLUME"]))
        containers = []
        for number, machine in enumerate(self.machines(pods["spec"]["replicas"])):
            name, environment = "%s-%d" % (pods["metadata"]["name"], number), dict({"cartwheel": SECRET}[node["envFrom"][0]["secretRef"]["name"]])
            fields = {"metadata.name": name, "metadata.namespace": "shop", "spec.nodeName": "host%d" % number}
            for variable in node["env"]:
                value = variable.get("value") or fields[variable["valueFrom"]["fieldRef"]["fieldPath"]]
                environment[variable["name"]] = re.sub(r"\$\((\w+)\)", lambda found: environment[found[1]], value)
            containers.append(Container(self, machine.host, "%s.%s.shop.svc" % (name, service), node["command"], environment))
        bare = Container(self, machine.host, "bare", node["command"], environment | {"CARTWHEEL_SECRET": ""})
        self.assertIn("needs a secret", bare.run(*bare.words).stderr)
        self.live(containers, node["readinessProbe"]["exec"]["command"])
        for probe in "startupProbe", "livenessProbe":
            socket.create_connection((machine.address, node[probe]["tcpSocket"]["port"]), homes.SECONDS).close()
        if os.path.exists("/proc/net/if_inet6"):
            containers[0].command("--node", "[::1]", "status", "--ready")
        self.guards(containers[0], containers[2])


if __name__ == "__main__":
    name_server.SERVER = network.HUB  # each host has a loopback of its own
    homes.no_network = name_server.no_names = name_server.enter()
    harness.main()
