#!/usr/bin/python3
"""region_locks.py - conditional writes in two and three regions: their pause after a cut, and their cost.

Each region has three nodes with a replica each, behind a link of its own. A cut takes that link down
without notice. The cost is measured only with BENCH_BEFORE, another `cartwheeld`, whose cluster takes
turns with this one.
Environment: CUTS and ROUNDS (6 each).
"""
import concurrent.futures
import itertools
import os
import pathlib
import subprocess
import time

import harness
import network
from cluster import Cluster, ask
from commands import Ran
from harness import wait_for

REGIONS = "eu", "us", "ap"
NODES = 3  # of a region
CUTS, ROUNDS = (int(os.environ.get(name, "6")) for name in ("CUTS", "ROUNDS"))
BEFORE = os.environ.get("BENCH_BEFORE")
WRITES = 500  # of a round
TRY_MS = 1000  # the default of request/timeout
IN_A_ROW = 10
SECONDS = 120

keys = (b"lock%d" % number for number in itertools.count())


def ip(words: str) -> None:
    subprocess.run(["ip", *words.split()], check=True)


def wait_healthy(cluster: Cluster) -> None:
    for node in cluster.nodes:
        wait_for(lambda: Ran("--node", node.client_endpoint, "status").out.startswith(b"healthy"), "health", SECONDS, pause=0.5)


def start(regions: int, program: str | None = None, net: network.Network | None = None) -> Cluster:
    cluster = Cluster(regions * NODES, network=net, start=False)
    for index, node in enumerate(cluster.nodes):
        node.settings["node/region"], node.program = REGIONS[index // NODES], program
    cluster.start()
    assert Ran("--node", cluster[0].client_endpoint, "replicas", *(f"{name}={NODES}" for name in REGIONS[:regions])).status == 0
    wait_healthy(cluster)
    return cluster


def locks(node: harness.Node, key: bytes) -> bool:
    read = ask(node, op="get", key=key, decided=True, timeout=TRY_MS)
    return "tag" in read and ask(node, op="put", key=key, value=b"v", if_unchanged=read["tag"], timeout=TRY_MS)["status"] == "ok"


def resumed(node: harness.Node, own_keys: list[bytes]) -> float:
    """Returns when the node has granted the first of several locks in a row."""
    granted: list[float] = []
    while len(granted) < IN_A_ROW:
        granted = [*granted, time.monotonic()] if locks(node, own_keys.pop()) else []
        time.sleep(0 if granted else 0.05)
    return granted[0]


def measure_cuts(regions: int, net: network.Network) -> None:
    """Of two regions, eu decides, so us is cut off. Of three, each is in turn."""
    with start(regions, net=net) as cluster:
        pauses = []
        for lost in itertools.islice(itertools.cycle(REGIONS if regions == 3 else ["us"]), CUTS):
            rest = [node for node in cluster.nodes if node.settings["node/region"] != lost]
            shares = [list(itertools.islice(keys, 1000)) for _ in rest]
            with concurrent.futures.ThreadPoolExecutor(len(rest)) as pool:
                list(pool.map(resumed, rest, shares))
                ip(f"link set to-{lost} down")
                began = time.monotonic()
                pauses.append(max(pool.map(resumed, rest, shares)) - began)
            ip(f"link set to-{lost} up")
            wait_healthy(cluster)
    print(f"{regions} regions: the last node grants locks again after", ", ".join(f"{pause:.1f}" for pause in sorted(pauses)), "s", flush=True)


def used(cluster: Cluster) -> tuple[int, int]:
    """The nodes' CPU time in ns, and the bytes on this network's loopback interface."""
    threads = [path for node in cluster.nodes for path in pathlib.Path(f"/proc/{node.process.pid}/task").iterdir()]
    loopback = pathlib.Path("/proc/net/dev").read_text().partition(" lo:")[2]
    return sum(int((path / "schedstat").read_text().split()[0]) for path in threads), int(loopback.split()[0])


def one_round(cluster: Cluster) -> list[int]:
    """What conditional puts take. The gets of their tags do not count."""
    reads = list(cluster.bulk(cluster[0], ({"op": "get", "key": next(keys), "decided": True, "timeout": 20000} for _ in range(WRITES))))
    before = used(cluster)
    for _, reply in cluster.bulk(cluster[0], ({"op": "put", "key": read["key"], "value": bytes(100), "if_unchanged": found["tag"],
                                               "timeout": 20000} for read, found in reads)):
        assert reply["status"] == "ok", reply
    return [now - then for now, then in zip(used(cluster), before)]


def measure_cost(regions: int, before: str) -> None:
    with start(regions) as this, start(regions, before) as last:
        rounds = [(one_round(this), one_round(last)) for _ in range(ROUNDS + 1)][1:]
    for index, name in enumerate(("CPU time", "bytes sent")):
        ratios = sorted(ours[index] / theirs[index] for ours, theirs in rounds)
        total = sum(ours[index] for ours, _ in rounds) / sum(theirs[index] for _, theirs in rounds)
        print(f"{regions} regions: {name} of a write, as a ratio to BENCH_BEFORE: {total:.2f} (rounds: {ratios[0]:.2f} to {ratios[-1]:.2f})",
              flush=True)


def main() -> None:
    why = network.enter()
    assert why is None, why
    net = network.Network(NODES * len(REGIONS))
    for name in REGIONS:
        ip(f"link add {name} up type bridge")
        ip(f"link add to-{name} up master hub type veth peer name from-{name}")
        ip(f"link set from-{name} up master {name}")
    for index, host in enumerate(net.hosts):
        ip(f"link set {host.link} master {REGIONS[index // NODES]}")
    for regions in 2, 3:
        measure_cuts(regions, net)
        if BEFORE:
            measure_cost(regions, os.path.abspath(BEFORE))
    net.close()


if __name__ == "__main__":
    main()
