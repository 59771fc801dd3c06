#!/usr/bin/python3
"""test_containers.py - the commands, names, environment and probes of config/containers/, without a container engine.

A container is a host of network.py with a host name of its own, and its volume is a folder. The name server is that of name_server.py.
"""
import json
import os
import pathlib
import re
import shutil
import socket

import yaml

import harness
import homes
import name_server
import network
from harness import wait_for
from sources import SOURCE

SECRET = {"CARTWHEEL_SECRET": "cws1_" + "A" * 43}
CLONE_NEWUTS = 0x04000000
FOLDER = pathlib.Path(SOURCE, "config/containers")
IMAGE = dict(re.findall(r"^(ENV|VOLUME|CMD) (.*)", (FOLDER / "Containerfile").read_text(), re.MULTILINE))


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
        self.assertIn("# CARTWHEELD_NODE_NAME\n", one.run("cartwheeld", "--check").stdout)

    def test_compose(self):
        services = yaml.safe_load((FOLDER / "compose.yaml").read_text())["services"]
        containers = []
        for machine, (name, service) in zip(self.machines(3), services.items(), strict=True):
            self.assertEqual((service["hostname"], service["volumes"]), (name, [name + ":" + IMAGE["VOLUME"]]))
            self.assertEqual(service["environment"]["CARTWHEEL_SECRET"], "${CARTWHEEL_SECRET:-}")
            containers.append(Container(self, machine.host, name, json.loads(IMAGE["CMD"]), service["environment"] | SECRET))
        self.live(containers, service["healthcheck"]["test"][1:])

    def test_the_manifests_differ_only_in_their_need_of_a_secret(self):
        secure, opened = (list(yaml.safe_load_all((FOLDER / name).read_text())) for name in ("kubernetes.yaml", "kubernetes-open.yaml"))
        node, = next(one for one in opened if one["kind"] == "StatefulSet")["spec"]["template"]["spec"]["containers"]
        self.assertTrue(node["envFrom"][0]["secretRef"].pop("optional"))
        node["env"].remove({"name": "CARTWHEELD_SECURITY_TRUSTED", "value": "yes"})
        self.assertEqual(secure, opened)

    def test_kubernetes(self):
        kinds = {one["kind"]: one for one in yaml.safe_load_all((FOLDER / "kubernetes.yaml").read_text())}
        pods, service = kinds["StatefulSet"], kinds["Service"]["metadata"]["name"]
        node, = pods["spec"]["template"]["spec"]["containers"]
        self.assertEqual((pods["spec"]["serviceName"], node["volumeMounts"][0]["mountPath"]), (service, IMAGE["VOLUME"]))
        containers = []
        for number, machine in enumerate(self.machines(pods["spec"]["replicas"])):
            name, environment = "%s-%d" % (pods["metadata"]["name"], number), dict({"cartwheel": SECRET}[node["envFrom"][0]["secretRef"]["name"]])
            for variable in node["env"]:
                value = variable.get("value") or {"metadata.name": name}[variable["valueFrom"]["fieldRef"]["fieldPath"]]
                environment[variable["name"]] = re.sub(r"\$\((\w+)\)", lambda found: environment[found[1]], value)
            containers.append(Container(self, machine.host, name + "." + service, node["command"], environment))
        bare = Container(self, machine.host, "bare", node["command"], environment | {"CARTWHEEL_SECRET": ""})
        self.assertIn("without CURVE", bare.run(*bare.words).stderr)
        self.live(containers, node["readinessProbe"]["exec"]["command"])
        for probe in "startupProbe", "livenessProbe":
            socket.create_connection((machine.address, node[probe]["tcpSocket"]["port"]), homes.SECONDS).close()


if __name__ == "__main__":
    name_server.SERVER = network.HUB  # each host has a loopback of its own
    homes.no_network = name_server.no_names = name_server.enter()
    harness.main()
