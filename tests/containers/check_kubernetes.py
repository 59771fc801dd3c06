#!/usr/bin/python3
"""check_kubernetes.py - `make suite OF=kubernetes`: the commands of docs/operate/kubernetes.md on real kubelets, inside the lab.

A client writes new keys through the Service all the time. After each step the cluster must become healthy, and have each acknowledged
key. Arguments choose some of the steps; `install` and `production` always run. A failed step does not end the run, if the cluster recovers.
Steps with a cluster of their own run meanwhile in a second thread, on the host h6.
"""
import base64
import contextlib
import functools
import itertools
import json
import os
import pathlib
import re
import subprocess
import sys
import threading
import time
import traceback
import urllib.parse
from concurrent.futures import ThreadPoolExecutor

import redis

from guide import LAST_RELEASE, UPGRADE, section

SECONDS = 420
SKIPPED = 77
LAB, BUILD = pathlib.Path(os.environ["LAB"]), pathlib.Path(os.environ["CARTWHEEL_BUILD"])
LOG = (BUILD / "lab/log/commands.log").open("a", buffering=1)
RESTORABLE = "kubectl exec deploy/cartwheel-backup -- cartwheel import /backup/keys --output - --json-lines --at "
CLEAR = "kubectl delete secret --selector owner=helm,name=cartwheel,status=pending-rollback"
NODES = "cartwheel-0", "cartwheel-1", "cartwheel-2"
HOSTS = "scheduler.alpha.kubernetes.io/node-selector"  # of a namespace's pods
thread = threading.local()  # Its attributes are further variables of that thread's commands.


def attempt(script, /, **variables):
    print(time.strftime("%T $"), script, file=LOG)
    done = subprocess.run(["bash", "-euo", "pipefail", "-c", script], cwd=LAB, stdin=subprocess.DEVNULL, capture_output=True, text=True,
                          timeout=2 * SECONDS, check=False,
                          env=os.environ | {"image": "cartwheel:local", "chart": "./cartwheel"} | vars(thread) | variables)
    LOG.write(done.stdout[:8000] + done.stderr)
    if done.returncode == SKIPPED:
        print(done.stderr, end="")
        sys.exit(SKIPPED)
    return done


def run(script, /, **variables):
    done = attempt(script, **variables)
    assert done.returncode == 0, "%s\n%s%s" % (script, done.stdout, done.stderr)
    return done.stdout.strip()


def refused(script, words):
    """Helm may leave the reason in the log of the hook."""
    done = attempt(script)
    said = done.stdout + done.stderr + attempt("for hook in check guard rollback; do kubectl logs cartwheel-$hook || true; done").stdout
    assert done.returncode != 0 and re.search(words, said), "%s\n%s" % (script, said)


def eventually(action, error, pause):
    """Returns the action's result, as soon as it does not raise that error."""
    end = time.monotonic() + SECONDS
    while time.monotonic() < end:
        with contextlib.suppress(error):
            return action()
        time.sleep(pause)
    return action()


def until(script):
    eventually(lambda: run(script), AssertionError, pause=3)


def missing(client, keys):
    """Returns the keys that do not have their name as value. Only a read that fails is repeated."""
    values = []
    for first in range(0, len(keys), 100):
        values += eventually(lambda: client.mget(keys[first:first + 100]), redis.RedisError, pause=0.2)
    return [key for key, value in zip(keys, values, strict=True) if value != key]


def lab(words):
    run('bash "$CARTWHEEL_SOURCE/tests/containers/kubernetes" ' + words)


def field(objects, path):
    return run("kubectl get %s -o 'jsonpath={%s}'" % (objects, path))


def secret(name):
    return {key: base64.b64decode(value).decode() for key, value in json.loads(field("secret/" + name, ".data")).items()}


def address(service):
    return field("service/" + service, ".spec.clusterIP")


def healthy(nodes=3, name="cartwheel"):
    until("kubectl wait pod/%s-{0..%d} --for=condition=Ready --timeout=30s && kubectl exec %s-0 -- cartwheel status | grep '^healthy.* %d of %d '"
          % (name, nodes - 1, name, nodes, nodes))


def gateway(password, **options):
    return redis.Redis(address("cartwheel-redis"), password=password, socket_timeout=5, decode_responses=True, **options)


def revision():
    return str(json.loads(run("helm history cartwheel -o json"))[-1]["revision"])


def pods(app):
    return field("pods -l app=" + app, ".items[*].metadata.uid").split()


def make_image(name, programs, hosts):
    """Gives those hosts the image localhost/NAME:1, which is the build's with further programs."""
    run('''podman create --replace --name "$name" "$image"
           for program in %s; do podman cp "$program" "$name:/usr/bin/"; done
           podman commit --quiet "$name" "localhost/$name:1"
           rm -f "$name.tar"
           podman save --quiet --output "$name.tar" "localhost/$name:1"
           for host in %s; do nsenter --target "$(cat $host/pid)" --mount --pid ctr --namespace k8s.io images import "$LAB/$name.tar"; done'''
        % (programs, hosts), name=name)
    return "localhost/%s:1" % name


@functools.cache
def last_image():
    return make_image("last", '"$CARTWHEEL_BUILD"/last-release/cartwheel{,d}', "h6")


def apply_last(file, nodes):
    """Applies the last release's manifest, and waits for its pods."""
    run('''git -C "$CARTWHEEL_SOURCE" show "$file" | sed "s|cartwheel:local|$last|; s|replicas: 3|replicas: $nodes|" | kubectl apply -f -
           kubectl rollout status statefulset/cartwheel''', file=LAST_RELEASE + ":config/containers/" + file, last=last_image(), nodes=str(nodes))
    runs(last_image(), nodes)


def runs(image, nodes):
    healthy(nodes)
    assert field("pods -l app=cartwheel", ".items[*].spec.containers[0].image").split() == [image] * nodes


@contextlib.contextmanager
def spare_host():
    """Meanwhile all new pods go to h5, which is otherwise empty."""
    run("kubectl cordon h{1..4}; kubectl uncordon h5")
    try:
        yield
    finally:
        run("kubectl uncordon h{1..4}; kubectl cordon h5")


@contextlib.contextmanager
def namespace(name):
    """Meanwhile this thread's commands use a new namespace, whose pods go to h6."""
    thread.KUBECONFIG = str(LAB / ".kube" / name)
    run('''cp .kube/config "$KUBECONFIG"; kubectl config set-context --current --namespace $name
           kubectl create namespace $name; kubectl annotate namespace $name $hosts=kubernetes.io/hostname=h6''', name=name, hosts=HOSTS)
    try:
        yield
    finally:
        keep_logs()
        del thread.KUBECONFIG
        run("kubectl delete namespace " + name)


def keep_logs():
    """Copies the pods' logs to the build folder, and returns the list of pods."""
    return attempt('kubectl get pods --all-namespaces -o wide; cp -r h?/log/pods "$CARTWHEEL_BUILD/lab/log"').stdout


class Load:
    """Writes up to two new keys a second, with the password of the first install, until a step changes it."""

    def __init__(self):
        self.acknowledged, self.failures, self.password, self.client = [], 0, None, None
        self.pause, self.progress = threading.Lock(), threading.Condition()

    def connect(self, **options):
        """A new install gives the Service another address."""
        first = not self.client
        self.password = self.password or urllib.parse.urlparse(secret("cartwheel-client")["REDIS_URL"]).password
        self.client = gateway(self.password, **options)
        if first:
            threading.Thread(target=self.write, daemon=True).start()

    def write(self):
        for key in map("order:{}".format, itertools.count()):
            with self.pause:
                try:
                    self.client.set(key, key)
                    with self.progress:
                        self.acknowledged.append(key)
                        self.progress.notify()
                except redis.RedisError as error:
                    self.failures += 1
                    print(time.strftime("%T load:"), error, file=LOG)
            time.sleep(0.5)  # This sets the load's rate.

    def check(self):
        """Waits for five more writes, and reads all keys."""
        with self.progress:
            wanted = len(self.acknowledged) + 5
            assert self.progress.wait_for(lambda: len(self.acknowledged) >= wanted, SECONDS), "no write passes the Service"
        lost = missing(self.client, self.acknowledged[:])
        assert not lost, "acknowledged writes are lost: %s" % lost


load = Load()


def backed_up():
    """Returns a moment that the backup has, with all writes so far."""
    mark = "mark:%d" % time.time_ns()
    for key in mark + "a", mark + "b":  # The round with the second mark has begun after the first.
        load.client.set(key, 1)
        until(RESTORABLE + "end | grep " + key)
    moment = run("date -u +%FT%T.%3NZ")
    until(RESTORABLE + moment + " >/dev/null")
    return moment


# ---- the steps ----

def install():
    run('''ln -s "$CARTWHEEL_SOURCE/config" .
           bash config/containers/render --pack chart.tgz
           tar -xf chart.tgz
           sed -i 's|^settings: {}|settings: {cluster/partitions: 32}|' cartwheel/values.yaml # to save CPU time
           mkdir images
           ln -s "$CARTWHEEL_BUILD/lab/image.tar" images/
           podman save --quiet --output images/pause.tar localhost/pause:1''')
    lab("control")
    for number in range(1, 7):
        lab("boot %d" % number)
    until("kubectl wait node/h{1..6} --for=condition=Ready")
    run("kubectl cordon h5; kubectl label node h{1..5} pool=main; kubectl annotate namespace default %s=pool=main" % HOSTS)
    run("kubectl label namespace default pod-security.kubernetes.io/enforce=restricted")
    run(section("Install"))
    assert "bread" in run("kubectl logs cartwheel-test")
    load.connect()


def production():
    before = secret("cartwheel")
    run(section("Production"))
    assert secret("cartwheel") == before
    until("kubectl logs deploy/cartwheel-backup | grep 'can restore moments'")
    key, http, web = load.acknowledged[0], address("cartwheel-http") + ":7190", address("cartwheel-web") + ":7180"
    for url, password, wanted in ((http + "/keys/" + key, secret("cartwheel-client")["CARTWHEEL_HTTP_TOKEN"], key),
                                  (web + "/api/key?key=" + key, before["CARTWHEEL_WEB_PASSWORD"], key),
                                  (web + "/metrics", "", 'cartwheel_node_up{node="cartwheel-2"} 1')):
        # A new page answers 503 until it has heard from a node.
        until('curl -fsS -m 10 -H "Authorization: Bearer %s" "%s" | grep -Fx \'%s\'' % (password, url, wanted))


def broken_backup():
    refused(UPGRADE + "--set 'backup.options={--keep,1mo}' --rollback-on-failure --timeout 2m", "rolled back")
    backed_up()


def other_namespace():
    token = run("kubectl exec cartwheel-0 -- cartwheel user add shop")
    url = urllib.parse.urlparse(secret("cartwheel-client")["REDIS_URL"])
    run("kubectl create namespace shop")
    until("kubectl -n shop get serviceaccount default")
    run('kubectl -n shop run shop --image "$image" --restart Never --attach --rm --env "CARTWHEEL_TOKEN=$token" -- bash -ec "$script"', token=token,
        script="""cartwheel put cart:ben tea; : </dev/tcp/%s/%d; cartwheel export --follow /tmp/keys &
                  until cartwheel import /tmp/keys --at end --output - --json-lines | grep cart:ben; do sleep 2; done""" % (url.hostname, url.port))


def upgrade():
    run(section("Upgrade"))
    for pod in NODES:
        assert run("kubectl exec %s -- printenv CARTWHEELD_REPAIR_RATE" % pod) == "64MB"


def drain():
    host = field("pod/cartwheel-1", ".spec.nodeName")
    run(section("Drain a host"), host=host)
    healthy()
    assert field("pod/cartwheel-1", ".spec.nodeName") != host


def dead_host():
    until(section("Other rollouts"))
    host, before = field("pod/cartwheel-1", ".spec.nodeName"), revision()
    others = field("pod cartwheel-0 cartwheel-2", "..metadata.uid")
    run("kubectl cordon " + host)  # A hook that is placed there would only time out.
    lab("cut " + host[1:])
    try:
        until("kubectl exec cartwheel-0 -- cartwheel status | grep 'not cartwheel-1'")
        assert attempt(section("Other rollouts")).returncode != 0
        refused(UPGRADE + "--set settings.log/level=info", "cartwheel-1 is down|Not ready: cartwheel-1")
        run("kubectl wait pod/cartwheel-1 --for=condition=Ready=false --timeout=5m")
        refused(UPGRADE + "--set settings.log/level=info", "Not ready: cartwheel-1")
        run(UPGRADE + "--set upgradeWhileDown=true")
        refused("helm rollback cartwheel " + before, "cartwheel-1 is down")
        run(CLEAR + "; helm rollback cartwheel --no-hooks " + before)
        load.check()
        assert field("pod cartwheel-0 cartwheel-2", "..metadata.uid") == others
        run(section("A dead host"), host=host)
        healthy()
    finally:
        lab("boot " + host[1:])
        run("kubectl uncordon " + host)
    run("kubectl taint node %s node.kubernetes.io/out-of-service-" % host)


def stuck_rollout():
    """The new template fits only the host of the last pod, so the rollout stops at the second."""
    before, first, host = revision(), field("pod/cartwheel-0", ".metadata.uid"), field("pod/cartwheel-2", ".spec.nodeName")
    refused(UPGRADE + "--set settings.repair/rat=1MB", "did you mean `rate`")
    run("kubectl label node %s size=large" % host)
    run(UPGRADE + "--set nodeSelector.size=large")
    until("kubectl wait pod/cartwheel-1 --for=condition=PodScheduled=false")
    stuck = pods("cartwheel")
    refused("helm rollback cartwheel " + before, "cartwheel-1 is down")
    assert pods("cartwheel") == stuck
    run(section("A stuck rollout"), pod="cartwheel-1", revision=before)
    assert field("pod/cartwheel-0", ".metadata.uid") == first
    assert "large" not in field("pods -l app=cartwheel", ".items[*].spec")


def atomic():
    """Of two new pods, only one finds a host."""
    run("echo 'nodes: 3' >>values.yaml")
    before = field("pod " + " ".join(NODES), "..metadata.uid")
    refused(UPGRADE + "--set nodes=5 --rollback-on-failure --timeout 2m", "cartwheel-[34] has not left")
    members = 5 if field("pod/cartwheel-4", ".spec.nodeName") else 4
    if members == 5:  # The last pod has taken the host, so the one before it needs another.
        run("kubectl uncordon h5; kubectl wait pod/cartwheel-3 --for=condition=Ready --timeout=7m")
    run(section("Only some new nodes have joined"), members=str(members))
    healthy(members)
    assert field("pod " + " ".join(NODES), "..metadata.uid") == before
    for number in reversed(range(3, members)):
        run("kubectl exec $pod -- cartwheel leave; kubectl wait pod/$pod --for=condition=Ready=false --timeout=5m", pod="cartwheel-%d" % number)
    run("sed -i '/^nodes: /d' values.yaml;" + UPGRADE + "--wait --timeout 10m; kubectl delete pvc data-cartwheel-{3,4}; kubectl cordon h5")


def password():
    old, nodes = load.password, pods("cartwheel")
    with load.pause:
        run(section("Change a password"))
        load.password = None
        load.connect()
        until("[ $(kubectl get pods -l app=cartwheel-redis -o name | wc -l) = 2 ]")
    run("helm test cartwheel")
    assert all(gateway(load.password).ping() for _ in range(20))
    assert load.password != old and pods("cartwheel") == nodes
    with contextlib.suppress(redis.AuthenticationError, redis.ResponseError):
        assert not gateway(old).ping(), "the old password still works"


def cluster_secret():
    old, before = secret("cartwheel")["CARTWHEEL_SECRET"], revision()
    run(section("Change the cluster's secret", 2))
    assert secret("cartwheel")["CARTWHEEL_SECRET"] != old
    refused("helm rollback cartwheel " + before, "another secret")
    run(CLEAR)


def tls():
    def issue(name):
        run("""openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 90 -subj "/CN=$name" -CA issuer.crt -CAkey issuer.key \\
                   -addext "subjectAltName=DNS:cartwheel-redis.default.svc,IP:$redis,IP:$http,IP:$web" -keyout tls.key -out tls.crt
               kubectl create secret generic cartwheel-tls --from-file tls.crt --from-file tls.key --from-file ca.crt=issuer.crt --dry-run=client -o yaml |
                   kubectl apply -f -""", name=name, **{part: address("cartwheel-" + part) for part in ("redis", "http", "web")})

    run("openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 90 -subj /CN=issuer -keyout issuer.key -out issuer.crt")
    issue("first")
    with load.pause:
        run(section("TLS"))
        load.connect(ssl=True, ssl_ca_certs=str(LAB / "ca.crt"))
    assert secret("cartwheel-client")["REDIS_URL"].startswith("rediss://") and "bread" in run("kubectl logs cartwheel-test")
    until("curl -fsS --cacert ca.crt https://%s:7180/metrics | grep cartwheel_node_up" % address("cartwheel-web"))
    until("[ $(kubectl get pods -l 'app in (cartwheel-redis, cartwheel-http)' -o name | wc -l) = 4 ]")
    before = field("pods -l app", ".items[*].status.containerStatuses[*].containerID")
    issue("second")
    for service, port in ("redis", 6379), ("http", 7190), ("web", 7180):
        until("{ openssl s_client -connect %s:%d -CAfile ca.crt || true; } | grep 'subject=.*second'" % (address("cartwheel-" + service), port))
    assert field("pods -l app", ".items[*].status.containerStatuses[*].containerID") == before
    load.check()
    with load.pause:
        run("sed -i '/^tls: /d' values.yaml;" + UPGRADE + "--wait --timeout 10m")
        load.connect()


def grow():
    before = pods("cartwheel")
    run(section("Grow the volumes"))
    assert pods("cartwheel") == before
    run(section("A lost volume"), pod="cartwheel-1")
    healthy()
    assert field("pvc -l app=cartwheel", ".items[*].spec.resources.requests.storage").split() == ["100Gi"] * 3


def shipped_backup():
    """All volumes are lost, also that of the backup."""
    vault = LAB / "vault/backups/cartwheel"
    vault.mkdir(parents=True)
    with subprocess.Popen(["rclone", "serve", "s3", LAB / "vault", "--addr", "10.77.0.1:9000", "--auth-key", "shop,secret"], stderr=LOG) as store:
        try:
            run(section("Ship the backup"), endpoint="http://10.77.0.1:9000", key_id="shop", key="secret",
                rclone=make_image("rclone", '"$(command -v rclone)"', "h{1..4}"))
            with load.pause:
                moment = backed_up()
                restorable = '"$CARTWHEEL_BUILD/cartwheel" import %s --output - --json-lines --at %s | grep -c order:' % (vault, moment)
                until(restorable)
                run("helm uninstall cartwheel --cascade foreground --wait; kubectl delete pvc --selector app=cartwheel; kubectl delete pvc cartwheel-backup")
                shipped = set(vault.iterdir())
                run('helm install cartwheel "$chart" -f values.yaml --wait --timeout 10m')
                until("[ $(ls %s | wc -l) -gt %d ]" % (vault, len(shipped)))
                assert shipped < set(vault.iterdir())
                run(section("Restore from the copy"), moment=moment)
                load.connect()
            run(section("Prune the copy"))
            run(restorable)
        finally:
            store.terminate()


def last_chart():
    """The last release runs from its own chart, takes this one, and goes back."""
    def kept():
        return secret("cartwheel"), secret("cartwheel-client"), field("pvc", "..volumeName"), run("kubectl exec cartwheel-0 -- cartwheel get cart")

    image = last_image()
    run('mkdir last; git -C "$CARTWHEEL_SOURCE" archive %s config/containers config/prometheus | tar -xC last' % LAST_RELEASE)
    with namespace("chart"):
        run('''helm install cartwheel last/config/containers/chart --wait --timeout 10m --set "image=$last,shareHosts=true,settings.cluster/partitions=32" \\
                   --set resources.requests.cpu=100m
               kubectl exec cartwheel-0 -- cartwheel --timeout 60000 put cart milk''', last=image)
        before = kept()
        for command, wanted in ('helm upgrade cartwheel "$chart" --reuse-values --set "image=$image"', "cartwheel:local"), ("helm rollback cartwheel 1", image):
            run(command + " --wait --timeout 13m")
            runs(wanted, 3)
            assert kept() == before


def all_pods():
    run("kubectl delete pods --all")


def two_volumes():
    """The empty pods run for a while without the one that has the data. Then one is admitted, and the other needs the operator."""
    before = field("pvc data-cartwheel-0 data-cartwheel-1", "..volumeName").split()
    with load.pause:  # A write that only those two have would be lost by right.
        healthy()
        run("""kubectl cordon h{1..4}
               kubectl scale statefulset/cartwheel --replicas 2
               kubectl wait pod/cartwheel-2 --for=delete --timeout=5m""")
        for pod in NODES[:2]:
            run(section("A lost volume"), pod=pod)
        run("kubectl uncordon h{1..4}")
    try:
        run("kubectl wait pod/cartwheel-{0,1} --for=create")
        run("kubectl wait pod/cartwheel-{0,1} --for='jsonpath={.status.containerStatuses[0].started}=true' --timeout=5m")
        until("kubectl exec cartwheel-0 -- cartwheel status | grep '^not ready.*cartwheel-2'")
    finally:
        run("kubectl scale statefulset/cartwheel --replicas 3")
    waiting = "kubectl exec cartwheel-2 -- cartwheel status | grep -Po 'an empty data directory waits on \\Kcartwheel-[01](?=:)'"
    until(waiting)
    others = field("pod/cartwheel-2", ".metadata.uid"), revision()
    until("kubectl exec cartwheel-2 -- cartwheel status | grep 'slots are being rebuilt'")
    run(section("Two lost volumes"), survivor="cartwheel-2", pod=run(waiting))
    healthy()
    assert (field("pod/cartwheel-2", ".metadata.uid"), revision()) == others
    assert set(before).isdisjoint(field("pvc data-cartwheel-0 data-cartwheel-1", "..volumeName").split())


def scale():
    before = field("pod " + " ".join(NODES), "..metadata.uid")
    run("kubectl uncordon h5")
    run(section("Scaling out"))
    healthy(5)
    assert len(set(field("pods -l app=cartwheel", ".items[*].spec.nodeName").split())) == 5
    assert len(run("kubectl exec cartwheel-4 -- printenv CARTWHEELD_CLUSTER_SEEDS").split()) == 5
    refused(UPGRADE + "--set nodes=3", "exec cartwheel-4 -- cartwheel leave")
    run("kubectl scale statefulset/cartwheel --replicas 3; kubectl wait pod/cartwheel-{3,4} --for=delete --timeout=5m")
    refused(UPGRADE + "--set nodes=3", "cartwheel-4 has not left|Not ready")
    run("kubectl scale statefulset/cartwheel --replicas 5")
    healthy(5)
    load.check()
    run(section("Scaling in").replace("helm upgrade", "helm upgrade --force-conflicts"))  # as the page says, after `kubectl scale`
    run("kubectl cordon h5")
    assert field("pod " + " ".join(NODES), "..metadata.uid") == before


def restore_keys():
    load.client.set("cart:anna", "milk")
    moment = backed_up()
    load.client.set("cart:anna", "nothing")
    run(section("Restore keys"), moment=moment)
    assert load.client.get("cart:anna") == "milk"


def reinstall():
    def kept():
        return secret("cartwheel"), secret("cartwheel-client"), field("pvc", "..volumeName")

    before, moment = kept(), backed_up()
    run(section("Uninstall"))
    load.connect()
    assert kept() == before
    until(RESTORABLE + moment + " | grep " + load.acknowledged[0])


def restore_everything():
    volume = field("pvc/data-cartwheel-0", ".spec.volumeName")
    with load.pause:
        run(section("Disaster recovery"), moment=backed_up())
        load.connect()
    assert field("pvc/data-cartwheel-0", ".spec.volumeName") != volume


def lost_zone():
    """Four pods in three zones. The two of one zone own no partition together, and lose their volumes at once."""
    name = "zoned-cartwheel"
    for number, zone in enumerate("abca", 1):
        run("kubectl label node h%d topology.kubernetes.io/zone=%s" % (number, zone))
    try:
        # The lab's Kubernetes gives pods their zones by a feature gate, of which the chart cannot know.
        run("""cp -r "$chart" zoned; sed -i 's/"<1.35-0"/"<1.34-0"/' zoned/templates/checks.yaml
               helm install zoned ./zoned --wait --timeout 10m --set "image=$image,nodes=4,zones=true" """)
        healthy(4, name)
        hosts = {pod: field("pod/" + pod, ".spec.nodeName") for pod in ("%s-%d" % (name, number) for number in range(4))}
        lost = [pod for pod, host in hosts.items() if host in ("h1", "h4")]
        survivor = next(pod for pod in hosts if pod not in lost)
        run("kubectl exec %s -- cartwheel --w 3 put cart milk; kubectl cordon h1 h4" % survivor)
        for pod in lost:
            run(section("A lost volume"), pod=pod)
        run("kubectl uncordon h1 h4")
        until("kubectl exec %s -- cartwheel status | grep 'an empty data directory waits on %s:'" % (survivor, ", ".join(lost)))
        refusal = attempt("kubectl exec %s -- cartwheel remove %s" % (survivor, lost[0]))
        assert refusal.returncode != 0 and lost[1] in refusal.stderr, refusal
        run(section("Two lost volumes"), survivor=survivor, pod=lost[0])
        healthy(4, name)
        assert run("kubectl exec %s -- cartwheel --r 3 get cart" % lost[1]) == "milk"
    finally:
        keep_logs()
        run("""helm uninstall zoned --cascade foreground --wait
               kubectl uncordon h1 h4; kubectl label node h{1..4} topology.kubernetes.io/zone-""")


def second_release():
    """A trial with shards, on one host."""
    with spare_host():
        try:
            run('helm install trial "$chart" --wait --timeout 10m --set "image=$image,shareHosts=true,shards=2"; helm test trial')
            healthy(name="trial-cartwheel")
            assert attempt("kubectl exec trial-cartwheel-0 -- cartwheel get " + load.acknowledged[0]).returncode == 1
        finally:
            keep_logs()
            run("helm uninstall trial --cascade foreground --wait")


def apply_manifest(file):
    """Applies the manifest with the guide's choice of shared hosts, because its namespace has only one."""
    run(section("Without Helm").replace('sed "', 'sed "/podAntiAffinity/d;').replace("kubernetes.yaml", file))


def manifest():
    """The last release runs from its own file, is scaled, takes the new one, and goes back."""
    with namespace("last"):
        # The Secret has no Redis password. Few partitions save CPU time.
        run(re.sub("CARTWHEEL_REDIS_PASSWORD.*", "CARTWHEELD_CLUSTER_PARTITIONS=32", section("A Secret of your own")))
        apply_last("kubernetes.yaml", 3)
        run("kubectl scale statefulset/cartwheel --replicas 4")
        healthy(4)
        keys = ["cart:%d" % number for number in range(20)]
        run("kubectl exec cartwheel-0 -- sh -ec 'for key in %s; do cartwheel --timeout 60000 put $key $key; done'" % " ".join(keys))
        token = run("kubectl exec cartwheel-0 -- cartwheel --timeout 60000 user add shop")
        apply_manifest("kubernetes.yaml")
        runs("cartwheel:local", 4)
        assert run("kubectl exec cartwheel-3 -- printenv CARTWHEELD_NODE_MACHINE") == "h6"
        run("kubectl rollout status deployment/cartwheel-redis")
        assert missing(gateway(token), keys) == []
        apply_last("kubernetes.yaml", 4)
        assert missing(gateway(token), keys) == []


def open_manifest():
    """The same way there and back, without any Secret. Until sharing is chosen, the first new pod waits for a host."""
    read = "kubectl exec cartwheel-2 -- cartwheel --timeout 60000 get cart"
    with namespace("open"):
        apply_last("kubernetes-open.yaml", 3)
        run("kubectl exec cartwheel-0 -- cartwheel --timeout 60000 put cart milk")
        run(section("Without Helm").replace("kubernetes.yaml", "kubernetes-open.yaml").replace("rollout status", "get"))
        until("kubectl get pod cartwheel-2 -o 'jsonpath={.status.conditions[*].message}' | grep anti-affinity")
        assert run(read.replace("cartwheel-2", "cartwheel-0")) == "milk"
        apply_manifest("kubernetes-open.yaml")
        runs("cartwheel:local", 3)
        assert run(read) == "milk"
        apply_last("kubernetes-open.yaml", 3)
        assert run(read) == "milk"


# After restore_everything the backup has two histories, so the other steps that read it come first.
STEPS = (stuck_rollout, tls, atomic, dead_host, grow, drain, other_namespace, scale, all_pods, two_volumes, password, restore_keys, reinstall,
         broken_backup, shipped_backup, restore_everything, upgrade, cluster_secret, lost_zone, second_release)
OWN_CLUSTER = manifest, open_manifest, last_chart


def passes(step):
    began, failures, verdict, writes = time.monotonic(), load.failures, "PASS", ""
    try:
        step()
    except Exception:
        traceback.print_exc()
        print(keep_logs(), flush=True)
        verdict = "FAIL"
    if load.client and step not in OWN_CLUSTER:
        healthy()
        load.check()
        writes = ": %d writes failed; all %d acknowledged so far are there" % (load.failures - failures, len(load.acknowledged))
    print("%s: %s (%d s)%s" % (verdict, step.__name__, time.monotonic() - began, writes), flush=True)
    return verdict == "PASS"


def main(names):
    known = {step.__name__: step for step in STEPS + OWN_CLUSTER}
    if not known.keys() >= set(names):
        sys.exit("the steps are: " + " ".join(known))
    chosen = [known[name] for name in names or known]
    if not passes(install):
        return 1
    with ThreadPoolExecutor(1) as pool:
        others = pool.map(passes, [step for step in chosen if step in OWN_CLUSTER])
        results = [passes(step) for step in (production, *chosen) if step not in OWN_CLUSTER]
        return 0 if all([*results, *others]) else 1


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
