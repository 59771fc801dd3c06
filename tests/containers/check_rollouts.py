#!/usr/bin/python3
"""check_rollouts.py - `make suite OF=rollouts`: upgrades and rollbacks of the chart, on an API server without hosts.

The API server and its controllers are real, and have a network of their own. A thread stands in for the kubelets. It makes pods ready,
and runs hooks as processes. For those, `cartwheel status` lists each node's pod that has ever been ready.
"""
import base64
import contextlib
import json
import os
import pathlib
import re
import secrets
import ssl
import subprocess
import sys
import tempfile
import threading
import unittest
import urllib.request

import network
from guide import LAST_RELEASE, UPGRADE, section
from harness import wait_for
from sources import SOURCE

SECONDS = 900
SERVER = "https://%s:6443" % network.HUB


class Rollouts(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.top = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="cartwheel-")))
        cls.token = secrets.token_hex(16)
        (cls.top / "tokens").write_text(cls.token + ",admin,admin,system:masters\n")
        subprocess.run(["bash", "-euo", "pipefail", "-c", """
            openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=test -addext "subjectAltName=IP:$1" \\
                -keyout key -out crt 2>/dev/null
            git -C "$2" archive "$3" config/containers config/prometheus | tar -x
            cp -rL config/containers/chart last""", "-", network.HUB, SOURCE, LAST_RELEASE], cwd=cls.top, check=True)
        cls.context = ssl.create_default_context(cafile=cls.top / "crt")
        etcd = "http://127.0.0.1:2379"
        cls.start("etcd", "--unsafe-no-fsync", "--listen-client-urls", etcd, "--advertise-client-urls", etcd)
        cls.start("kube-apiserver", "--etcd-servers", etcd, "--advertise-address", network.HUB, "--bind-address", network.HUB,
                  "--tls-cert-file", "crt", "--tls-private-key-file", "key", "--token-auth-file", "tokens", "--service-account-issuer", "test",
                  "--service-account-key-file", "crt", "--service-account-signing-key-file", "key", "--service-cluster-ip-range", "10.96.0.0/16",
                  "--disable-admission-plugins", "StorageObjectInUseProtection", "--enable-priority-and-fairness=false")

        def serves():
            with contextlib.suppress(OSError):
                return cls.ask("/default")
        wait_for(serves, "the API server", SECONDS, pause=1)
        cls.start("kube-controller-manager", "--kubeconfig", cls.write_config(cls.top, "default"), "--leader-elect=false", "--secure-port", "0",
                  "--controllers", "statefulset,deployment,replicaset,garbagecollector,serviceaccount")

    @classmethod
    def start(cls, *words):
        with open(cls.top / (words[0] + ".log"), "wb") as log:
            process = subprocess.Popen(words, cwd=cls.top, stdout=log, stderr=log, env=os.environ | {"GOGC": "400"})
        cls.addClassCleanup(process.wait)
        cls.addClassCleanup(process.kill)

    @classmethod
    def write_config(cls, folder, namespace):
        path = folder / "kubeconfig"
        path.touch(0o600)
        path.write_text(json.dumps({
            "apiVersion": "v1", "kind": "Config", "current-context": "test", "users": [{"name": "admin", "user": {"token": cls.token}}],
            "contexts": [{"name": "test", "context": {"cluster": "test", "user": "admin", "namespace": namespace}}],
            "clusters": [{"name": "test", "cluster": {"server": SERVER, "certificate-authority": str(cls.top / "crt")}}]}))
        return path

    @classmethod
    def ask(cls, path, body=None, method="GET"):
        kind = "application/merge-patch+json" if method == "PATCH" else "application/json"
        request = urllib.request.Request(SERVER + "/api/v1/namespaces" + path, body and json.dumps(body).encode(),
                                         {"Authorization": "Bearer " + cls.token, "Content-Type": kind}, method=method)
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=cls.context))
        with opener.open(request, timeout=SECONDS) as answer:
            return json.load(answer)

    def setUp(self):
        self.namespace = secrets.token_hex(4)
        self.folder = self.top / self.namespace
        self.folder.mkdir()
        self.environment = os.environ | {"KUBECONFIG": str(self.write_config(self.folder, self.namespace)), "HOME": str(self.top), "GOGC": "400",
                                         "chart": os.path.join(SOURCE, "config/containers/chart"), "last": str(self.top / "last")}
        (self.folder / "values.yaml").write_text("image: image:1\nnodes: 3\n")
        self.shell("install /dev/stdin cartwheel <<<'#!/bin/sh\nexec cat \"$PWD/status\"'")
        self.ask("", {"metadata": {"name": self.namespace}}, "POST")
        wait_for(lambda: self.get("serviceaccounts")["items"], "the default account", SECONDS, pause=0.5)
        self.stuck, self.members, self.down, self.most_down, self.hook_log = set(), set(), set(), 0, ""
        ended = threading.Event()
        thread = threading.Thread(target=self.act_as_kubelet, args=[ended])
        thread.start()
        self.addCleanup(thread.join)
        self.addCleanup(ended.set)

    # ---- the stand-in ----

    def act_as_kubelet(self, ended):
        """A pod stays pending while its name and its request of CPU time are in `stuck`."""
        while not ended.wait(1):
            with contextlib.suppress(OSError):
                pods = self.get("pods")["items"]
                up = {pod["metadata"]["name"] for pod in pods if pod["status"]["phase"] == "Running" and pod["spec"]["containers"][0]["name"] == "node"}
                self.members |= up
                self.down = self.members - up
                self.most_down = max(self.most_down, len(self.down))
                rows = ["%s up %s\n" % (name, "yes" if name in up else "no") for name in sorted(self.members)]
                (self.folder / "status").write_text("NODE STATE REACHABLE\n" + "".join(rows))
                for pod in (pod for pod in pods if pod["status"]["phase"] == "Pending"):
                    name, container = pod["metadata"]["name"], pod["spec"]["containers"][0]
                    if pod["spec"]["restartPolicy"] == "Never":
                        self.ask("/%s/pods/%s/status" % (self.namespace, name), {"status": {"phase": self.run_hook(container)}}, "PATCH")
                    elif (name, container["resources"]["requests"]["cpu"]) not in self.stuck:
                        ready = {"type": "Ready", "status": "True", "lastTransitionTime": "2020-01-01T00:00:00Z"}
                        self.ask("/%s/pods/%s/status" % (self.namespace, name), {"status": {"phase": "Running", "conditions": [ready]}}, "PATCH")

    def run_hook(self, container):
        variables = {one["name"]: one["value"] for one in container["env"] if "value" in one}
        for key in (one["valueFrom"]["secretKeyRef"] for one in container["env"] if "secretKeyRef" in one.get("valueFrom", {})):
            variables[key["key"]] = self.secret(key["name"])[key["key"]]
        variables["PATH"] = "%s:%s:%s" % (self.folder, os.environ["CARTWHEEL_BUILD"], os.environ["PATH"])
        done = subprocess.run([word.replace("$$", "$") for word in container["command"] + container.get("args", [])], cwd=self.folder, env=variables,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
        if done.returncode != 0:
            self.hook_log = done.stdout
        return "Failed" if done.returncode else "Succeeded"

    # ---- tools ----

    def get(self, path):
        return self.ask("/%s/%s" % (self.namespace, path))

    def secret(self, name):
        return {key: base64.b64decode(value).decode() for key, value in self.get("secrets/" + name)["data"].items()}

    def identities(self, kind, component=""):
        return {one["metadata"]["name"]: one["metadata"]["uid"]
                for one in self.get(kind + (component and "?labelSelector=app.kubernetes.io/component=" + component))["items"]}

    def attempt(self, script, **variables):
        self.hook_log = ""
        done = subprocess.run(["bash", "-euo", "pipefail", "-c", script], cwd=self.folder, env=self.environment | variables, stdin=subprocess.DEVNULL,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=SECONDS, check=False)
        return done.returncode, done.stdout + self.hook_log

    def shell(self, script, **variables):
        status, said = self.attempt(script, **variables)
        self.assertEqual(status, 0, script + "\n" + said)

    def refused(self, script, words):
        status, said = self.attempt(script)
        self.assertNotEqual(status, 0, said)
        self.assertRegex(said, words)
        return said

    def install(self, options=""):
        self.shell('helm install cartwheel "$chart" -f values.yaml --wait ' + options)

    def await_down(self, pod):
        wait_for(lambda: self.down == {pod}, "the stop of " + pod, SECONDS, pause=0.2)

    # ---- the tests ----

    def test_the_last_release_upgrades_and_rolls_back(self):
        def kept():
            return self.identities("persistentvolumeclaims"), self.identities("services"), self.secret("cartwheel"), self.secret("cartwheel-client")

        self.shell('helm install cartwheel "$last" -f values.yaml --set http.enabled=true,web.enabled=true --wait')
        before, labels = kept(), self.get("pods/cartwheel-0")["metadata"]["labels"]
        self.refused(UPGRADE + "--set nameOverride=store", "would rename the StatefulSet cartwheel to cartwheel-store")
        self.shell(UPGRADE + "--reuse-values --set serviceAccount.create=true --wait")
        pod = self.get("pods/cartwheel-0")["spec"]
        self.assertEqual((pod["serviceAccountName"], pod["securityContext"]["fsGroup"], pod["containers"][0]["securityContext"]["readOnlyRootFilesystem"]),
                         ("cartwheel", 7101, True))
        self.assertEqual(kept(), before)
        self.shell("helm rollback cartwheel 1 --wait")
        pod = self.get("pods/cartwheel-0")
        self.assertEqual(pod["metadata"]["labels"].keys(), labels.keys())
        self.assertEqual(pod["spec"]["serviceAccountName"], "default")
        self.assertEqual((kept(), self.most_down), (before, 1))

    def test_both_manifests_do_so_too(self):
        for name in "kubernetes.yaml", "kubernetes-open.yaml":
            for top in self.top, pathlib.Path(SOURCE), self.top:
                self.shell('kubectl apply -f "$file"', file=str(top / "config/containers" / name))

    def test_the_secrets_of_a_rendering_outlive_its_upgrade(self):
        sync = "helm template cartwheel %s -f values.yaml --no-hooks -n $namespace | kubectl apply -f - %s"
        ways = {"labels": "--prune -l app.kubernetes.io/instance=cartwheel --prune-allowlist core/v1/Secret", "set": "--prune --applyset sync -n $namespace"}
        self.environment |= {"KUBECTL_APPLYSET": "true", "namespace": self.namespace}
        self.shell('helm install cartwheel "$chart" -f values.yaml --dry-run=server')  # The namespace is empty, but visible.
        for name, way in ways.items():
            with self.subTest(name):
                self.shell("kubectl delete secret --all;" + sync % ('"$last"', way))
                before = self.secret("cartwheel"), self.secret("cartwheel-client")
                self.refused(sync % ('"$chart"', way), "from pruning, and then set existingSecret=cartwheel")
                self.shell(section("A Secret of your own", skip=1) + sync % ('"$chart" --set existingSecret=cartwheel', way))
                self.assertEqual((self.secret("cartwheel"), self.secret("cartwheel-client")), before)

    def test_a_parent_gains_an_alias_but_renames_none(self):
        upgrade = "helm upgrade --install shop shop --no-hooks --set sessions.image=image:1,carts.image=image:1,carts.nameOverride=carts,"
        self.shell("""mkdir -p shop/charts; cp -r "$last" shop/charts/cartwheel
                      printf '%s\\n' 'apiVersion: v2' 'name: shop' 'version: 1.0.0' dependencies: \\
                          "- {name: cartwheel, version: '*', alias: "{'sessions','carts, condition: carts.enabled'}'}' >shop/Chart.yaml
                      helm install shop shop --wait --set sessions.image=image:1,carts.enabled=false
                      rm -r shop/charts/cartwheel; cp -r "$chart" shop/charts/cartwheel""")
        self.refused(upgrade + "sessions.nameOverride=sessions", "would rename the StatefulSet shop-cartwheel")
        self.shell(upgrade + "carts.enabled=true")
        self.assertCountEqual(self.identities("services", "node"), ["shop-cartwheel", "shop-carts"])

    def test_a_stuck_rollout(self):
        """First at the last pod, and then at the second, where the refusal's own steps are taken."""
        self.install("--set redis.enabled=false")
        self.stuck = {("cartwheel-2", "1100m"), ("cartwheel-1", "1200m")}
        self.shell(UPGRADE + "--reuse-values --set resources.requests.cpu=1100m")
        self.await_down("cartwheel-2")
        self.refused(UPGRADE, "rollback cartwheel REVISION")
        self.shell("helm rollback cartwheel 1 --wait")
        self.shell(UPGRADE + "--reuse-values --set resources.requests.cpu=1200m")
        self.await_down("cartwheel-1")
        self.refused("helm rollback cartwheel 1", "refused: cartwheel-1 is down")
        self.shell("\n".join(re.findall(r"(?m)^  (.*)", self.hook_log)))
        self.shell(UPGRADE)
        self.assertEqual((self.get("pods/cartwheel-2")["spec"]["containers"][0]["resources"]["requests"]["cpu"], self.most_down), ("500m", 1))

    def test_the_advised_override_removes_the_failed_change(self):
        """Only a release without server-side apply, as from Helm 3, depends on the last revision's manifest."""
        self.install("--set redis.enabled=false --server-side=false")
        self.stuck = {("cartwheel-1", "1200m")}
        self.shell(UPGRADE + "--reuse-values --set resources.requests.cpu=1200m,nodeSelector.size=large")
        self.await_down("cartwheel-1")
        self.refused("helm rollback cartwheel 1", "refused: cartwheel-1 is down")
        self.shell("\n".join(re.findall("`(.*?)`", self.hook_log.splitlines()[-1])))
        self.assertEqual(self.attempt("kubectl get statefulset/cartwheel -o jsonpath={.spec.template.spec.nodeSelector}"), (0, ""))

    def test_a_held_rollout(self):
        def images():
            return [self.get("pods/cartwheel-%d" % number)["spec"]["containers"][0]["image"] for number in range(3)]

        hold = """kubectl patch statefulset/cartwheel -p '{"spec": {"updateStrategy": {"rollingUpdate": {"partition": %d}}}}'\n"""
        self.install("--set redis.enabled=false")
        self.shell(hold % 2 + UPGRADE + "--reuse-values --set image=image:2 --wait | grep 'below 2'")
        self.assertEqual(images(), ["image:1", "image:1", "image:2"])
        said = self.refused(hold % 3 + UPGRADE + "--reuse-values --set image=image:3", "would reach no node")
        self.shell(UPGRADE + "--reuse-values --set image=image:3,upgradeWhileDown=true")
        self.shell("\n".join(re.findall(r"(?m)^  (.*)", said)))
        self.assertEqual((images(), self.most_down), (["image:3"] * 3, 1))

    def test_a_new_password_in_both_kinds_of_secret(self):
        def password():
            found = self.secret("cartwheel")["CARTWHEEL_REDIS_PASSWORD"]
            self.assertIn(":%s@" % found, self.secret("cartwheel-client")["REDIS_URL"])
            return found

        self.install()
        first = password()
        self.shell(section("Change a password"))
        second = password()
        self.shell("helm rollback cartwheel 1 --force-conflicts --wait")
        self.assertEqual(password(), first)
        self.shell("echo 'existingSecret: cartwheel' >>values.yaml;" + UPGRADE + "--wait\n" + section("Change a password"))
        self.assertEqual(len({first, second, password()}), 3)

    def test_an_atomic_upgrade_keeps_members(self):
        self.install()
        self.stuck = {("cartwheel-5", "500m")}
        self.refused(UPGRADE + "--set nodes=6 --rollback-on-failure --timeout 60s", "refused: cartwheel-4 has not left")
        self.refused(UPGRADE + "--set nodes=5", "in progress")
        self.shell(section("Only some new nodes have joined"), members="5")
        self.assertEqual((len(self.members), self.most_down), (5, 0))

    def test_what_restarts_no_node(self):
        """A mistyped setting, a new password, a rollback to another secret, and larger volumes."""
        self.install()
        nodes, gateways, url = self.identities("pods", "node"), self.identities("pods", "redis"), self.secret("cartwheel-client")["REDIS_URL"]
        self.refused(UPGRADE + "--set settings.repair/rat=1MB,upgradeWhileDown=true", "did you mean `rate`")
        self.shell(section("Change a password"))
        self.assertNotEqual(self.secret("cartwheel-client")["REDIS_URL"], url)
        self.assertIn(self.secret("cartwheel")["CARTWHEEL_REDIS_PASSWORD"], self.secret("cartwheel-client")["REDIS_URL"])
        wait_for(lambda: self.identities("pods", "redis").keys().isdisjoint(gateways), "new gateways", SECONDS, pause=0.5)
        gateways = self.identities("pods", "redis")
        self.shell(section("Grow the volumes").partition("done\n")[2])  # No claim is bound here, so none can grow.
        self.assertEqual((self.identities("pods", "node"), self.identities("pods", "redis")), (nodes, gateways))
        self.shell(section("A lost volume") + 'kubectl wait "pod/$pod" --for=create', pod="cartwheel-1")
        self.assertEqual(self.get("persistentvolumeclaims/data-cartwheel-1")["spec"]["resources"]["requests"]["storage"], "100Gi")
        self.ask("/%s/secrets/cartwheel" % self.namespace, {"stringData": {"CARTWHEEL_SECRET": "cws1_" + "A" * 43}}, "PATCH")
        self.refused("helm rollback cartwheel 1", "another secret")


if __name__ == "__main__":
    if no_network := network.enter():
        print("SKIP:", no_network)
        sys.exit(77)
    unittest.main()
