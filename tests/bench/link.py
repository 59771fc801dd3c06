#!/usr/bin/python3
"""link.py - how replicas behind a narrow link catch up, while steady writes use a part of it.

Three nodes take puts of 10 KB, and three more are behind one link of 1 MB/s. A fault lasts 15 s.
Environment: LOADS (percent of the link: 10 40 70), FAULT (cut; or restart or wipe of a remote
node), LABEL (region; or zone, with two near nodes and one behind the link). A load over 100 has
no fault: it lasts until the condition of CartwheelRegionLags has held, and then falls to 10.
SIZE is the bytes of a value.
"""
import itertools
import json
import os
import shutil
import subprocess
import time

import harness
import network
from cluster import Cluster, ask
from commands import Ran
from web_gateway import Web, parse_metrics

LOADS = [int(word) for word in os.environ.get("LOADS", "10 40 70").split()]
FAULT = os.environ.get("FAULT", "cut")
LABEL = os.environ.get("LABEL", "region")
LINK_BYTES, SIZE = 1000000, int(os.environ.get("SIZE", "10000"))
FAULT_SECONDS, MOST_SECONDS = 15, 180
ALERT_LAG, ALERT_SECONDS, OVERLOAD_SECONDS = 60, 120, 900
NEAR, FAR = (3, 3) if LABEL == "region" else (2, 1)


def run(line: str) -> str:
    return subprocess.check_output(line.split(), text=True)


def narrow(hosts: list[network.Host]) -> None:
    """Moves the hosts to a second bridge, behind the link."""
    run("ip link add remote up type bridge")
    run("ip link add out type veth peer name back")
    for name, bridge in ("out", "hub"), ("back", "remote"):
        run(f"ip link set {name} master {bridge} up")
        run(f"tc qdisc add dev {name} root tbf rate {LINK_BYTES}bps burst 32kb latency 300ms")
    for host in hosts:
        run(f"ip link set {host.link} master remote")


def crossed() -> int:
    return int(json.loads(run("tc -s -j qdisc show dev out"))[0]["bytes"])


class Writer:
    def __init__(self, nodes: list[harness.Node], load: int) -> None:
        self.nodes, self.rate = nodes, LINK_BYTES * load / 100 / SIZE
        self.clients = itertools.cycle([harness.Client(node.client_endpoint) for node in nodes])
        self.began = time.monotonic()
        self.took: list[float] = []

    def second(self) -> float:
        """Writes for a second. Returns the lag; between zones, the seconds of writes in hints."""
        for _ in range(round(self.rate)):
            time.sleep(max(0, self.began + len(self.took) / self.rate - time.monotonic()))
            sent = time.monotonic()
            reply = next(self.clients).request({"op": "put", "key": repr(sent), "value": os.urandom(SIZE)})
            assert reply["status"] == "ok", reply
            self.took.append(time.monotonic() - sent)
        replies = [ask(node, op="status") for node in self.nodes]
        if LABEL == "zone":
            return float(sum(reply["hints"] for reply in replies) / self.rate)
        return float(max(region["lag"] for reply in replies for region in reply["regions"]) / 1000)


def measure(cluster: Cluster, net: network.Network, load: int) -> None:
    writer, victim, before = Writer(cluster[:NEAR], load), cluster[-1], crossed()
    usual = min(writer.second() for _ in range(5))
    if FAULT == "cut":
        net.split(net.hosts[:NEAR], net.hosts[NEAR:])
    else:
        cluster.kill([victim])
    lags = [writer.second() for _ in range(FAULT_SECONDS)]
    net.heal()
    if FAULT == "wipe":
        shutil.rmtree(victim.data)
    if FAULT != "cut":
        victim.start()
    back = level = time.monotonic()
    while len(lags) < MOST_SECONDS and (len(lags) < FAULT_SECONDS + 5 or max(lags[-5:]) > 2):
        lags.append(writer.second())
        level = time.monotonic() if lags[-1] > 2 else level
    took = sorted(writer.took)
    print(f"{load} %: lag {usual:.2f} s before, {max(lags):.0f} s at most, {lags[-1]:.2f} s from {level - back:.0f} s "
          f"after the {FAULT}; {(crossed() - before) / 1e6:.1f} MB crossed for {len(took) * SIZE / 1e6:.1f} MB; "
          f"puts: p99 {took[len(took) * 99 // 100] * 1000:.0f} ms", flush=True)


def overload(cluster: Cluster, load: int) -> None:
    with Web(cluster[0]) as web:
        for percent in load, 10:
            writer, before = Writer(cluster[:NEAR], percent), crossed()
            below, lag = writer.began, float(ALERT_LAG)
            while time.monotonic() < below + ALERT_SECONDS if percent == load else lag > 2:
                assert time.monotonic() < writer.began + OVERLOAD_SECONDS, f"the lag is {lag} s"
                for _ in range(5):
                    writer.second()
                lag = parse_metrics(web.ask("/metrics")[2].decode())[0]["cartwheel_region_lag_seconds"]['region="us"']
                below = below if lag > ALERT_LAG else time.monotonic()
            took = sorted(writer.took)
            memory = max(harness.memory(node.process.pid, "VmHWM") for node in cluster.nodes)
            print(f"{percent} % for {time.monotonic() - writer.began:.0f} s: lag {lag:.1f} s; "
                  f"{(crossed() - before) / 1e6:.1f} MB crossed for {len(took) * SIZE / 1e6:.1f} MB; "
                  f"peak memory {memory / 1e6:.0f} MB; puts: p99 {took[len(took) * 99 // 100] * 1000:.0f} ms", flush=True)


def main() -> None:
    no_network = network.enter()
    if no_network is not None:
        raise SystemExit(no_network)
    net = network.Network(NEAR + FAR)
    narrow(net.hosts[NEAR:])
    with Cluster(0, network=net, start=False, n=3, r=2, w=2, durability="periodic") as cluster:
        for index in range(NEAR + FAR):
            cluster.add(settings={"node/" + LABEL: "eu" if index < NEAR else "us", "store/cache": "16MB"})
        cluster.set_seeds()
        cluster.start()
        if LABEL == "region":
            assert Ran("--node", cluster[0].client_endpoint, "replicas", "us=3").status == 0
        for load in LOADS:
            if load > 100:
                overload(cluster, load)
            else:
                measure(cluster, net, load)
    net.close()


if __name__ == "__main__":
    main()
