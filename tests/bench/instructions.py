#!/usr/bin/python3
"""instructions.py - the instructions of all nodes for one put or get, and the part of hot keys.

The nodes run under Callgrind, and take REQUESTS (1000) of each op, on keys that exist. Without a pipeline, each request
pays for whole turns of the actors. LOADS selects loads by a regular expression. BENCH_BEFORE is another cartwheeld, built
with the same flags; it runs the loads without CURVE. PROFILES names a folder that gets the files for callgrind_annotate.
The nodes' background work counts too, so a busy machine gives higher figures.

It needs valgrind. The column of hot keys needs --disable-lto, so that the functions of top_keys.c keep their names.
"""
import contextlib
import os
import re
import shutil
import subprocess
from pathlib import Path

import certificates
import harness
from cluster import Cluster
from secure import SECONDS, Secure, TokenClient, new_secret

REQUESTS, KEYS, PIPELINE = int(os.environ.get("REQUESTS", 1000)), 1000, 50
# Each load has its client, its nodes, their engine, and the requests that are sent at a time.
LOADS = {"pipeline": ("open", 1, "memory", PIPELINE),
         "certificate": ("certificate", 1, "memory", PIPELINE),
         "token": ("token", 1, "memory", PIPELINE),
         "one client": ("open", 1, "bdb", 1),
         "one client, three nodes": ("open", 3, "bdb", 1)}
SETTINGS = {"conflict/policy": "last-write-wins", "monitor/interval": 3600000}
OPS = {"put": {"op": "put", "value": bytes(100)}, "get": {"op": "get"}}


def wrap(node, program):
    node.program = os.path.join(node.folder, "counted")
    Path(node.program).write_text('#!/bin/sh\nexec valgrind -q --tool=callgrind --instr-atstart=no '
                                  f'--callgrind-out-file={node.folder}/counts --vgdb-prefix={node.folder}/vgdb {program} "$@"\n')
    os.chmod(node.program, 0o755)


def tell(nodes, *command):
    """Gives the Callgrind of each node a command."""
    for node in nodes:
        subprocess.run(["vgdb", f"--vgdb-prefix={node.folder}/vgdb", f"--pid={node.process.pid}", *command],
                       capture_output=True, check=True)


def last_profile(node):
    return max(Path(node.folder).glob("counts.*"))


def connect(cluster, way):
    node, folder = cluster[0], Path(cluster[0].folder)
    if way == "token":
        cluster.give(new_secret())
        cluster.up()
        return TokenClient(node.client_endpoint, cluster.must("user", "add", "shop", "--prefix", "shop:"))
    if way == "open":
        for one in cluster.nodes:
            one.launch()
        cluster.wait_ready(seconds=SECONDS)
        return harness.Client(node.client_endpoint)
    certificates.set_up(folder)
    node.settings["security/curve"] = "yes"
    node.launch()
    return certificates.Client(node.client_endpoint, str(folder / "shop.cert"), str(folder / "node1.cert"))


def send(client, request, count, depth):
    for first in range(0, count, depth):
        numbers = range(first, min(first + depth, count))
        for number in numbers:
            client.send({**request, "key": "shop:%d" % (number % KEYS), "timeout": 20000})
        assert {client.receive()["status"] for _ in numbers} == {"ok"}


def total(profile):
    return int(re.search(r"^totals: (\d+)", profile.read_text(), re.M)[1])


def instructions(profile):
    """Returns all instructions in a profile, and those of hot keys."""
    whole = total(profile)
    if "top_keys_note" not in profile.read_text():
        return whole, 0
    table = subprocess.check_output(["callgrind_annotate", "--inclusive=yes", "--threshold=100", "--auto=no", profile],
                                    text=True).replace(",", "")
    return whole, sum(int(re.search(r"^ *(\d+) .*" + name, table + "0 " + name, re.M)[1]) for name in (":top_keys_note", ":top_keys_tick"))


def measure(program, load, label):
    """Returns for each op the instructions of one request: all, and those of hot keys."""
    way, nodes, engine, depth = LOADS[load]
    kind, figures = Cluster if way == "open" else Secure, {}
    options = {"start": False} if way == "open" else {}
    # Callgrind would make each request a slow one. An older program may lack that setting.
    settings = {**SETTINGS, "request/slow": 20000} if program == harness.program() else SETTINGS
    with kind(nodes, engine=engine, settings=settings, **options) as cluster:
        for node in cluster.nodes:
            wrap(node, program)
        with contextlib.closing(connect(cluster, way)) as client:
            harness.wait_for(lambda: client.request({"op": "get", "key": "shop:0"}, SECONDS)["status"] == "not_found", "the node", SECONDS)
            send(client, OPS["put"], KEYS, PIPELINE)
            tell(cluster.nodes, "instrumentation", "on")
            for op, request in OPS.items():
                send(client, request, PIPELINE, depth)  # Callgrind translates the code meanwhile.
                tell(cluster.nodes, "zero")
                send(client, request, REQUESTS, depth)
                tell(cluster.nodes, "dump")
                profiles = {node.name: last_profile(node) for node in cluster.nodes}
                figures[op] = [round(sum(column) / REQUESTS) for column in zip(*map(instructions, profiles.values()))]
                for name, profile in profiles.items() if os.environ.get("PROFILES") else ():
                    shutil.copy(profile, Path(os.environ["PROFILES"], re.sub(r"\W+", "-", f"{label} {load} {op} {name}")))
    return figures


def main():
    other = os.environ.get("BENCH_BEFORE")
    print("| load | op | instructions | for hot keys | before | ratio |\n| --- | --- | ---: | ---: | ---: | ---: |")
    for load in filter(re.compile(os.environ.get("LOADS", "")).search, LOADS):
        before = measure(os.path.abspath(other), load, "before") if other and LOADS[load][0] == "open" else None
        for op, (whole, hot) in measure(harness.program(), load, "now").items():
            comparison = "%d | %.2f" % (before[op][0], whole / before[op][0]) if before else "|"
            print(f"| {load} | {op} | {whole} | {hot or 'inlined'} | {comparison} |", flush=True)


if __name__ == "__main__":
    main()
