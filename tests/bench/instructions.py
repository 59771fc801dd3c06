#!/usr/bin/python3
"""instructions.py - a node's instructions for one request: open, with a certificate and with a token; and the part of hot keys.

One node with its store in memory runs under Callgrind, and takes REQUESTS (10000) pipelined puts and gets of 1,000 keys.
It needs valgrind. The last column needs --disable-lto, so that the functions of top_keys.c keep their names.
"""
import os
import re
import subprocess
from pathlib import Path

import certificates
import harness
from secure import SECONDS, Secure, TokenClient, new_secret

REQUESTS, DEPTH = int(os.environ.get("REQUESTS", 10000)), 50


def connect(cluster, way):
    node, folder = cluster[0], Path(cluster[0].folder)
    if way == "token":
        cluster.give(new_secret())
        cluster.up()
        return TokenClient(node.client_endpoint, cluster.must("user", "add", "shop", "--prefix", "shop:"))
    if way == "open":
        cluster.up()
        return harness.Client(node.client_endpoint)
    certificates.set_up(folder)
    node.settings["security/curve"] = "yes"
    node.launch()
    return certificates.Client(node.client_endpoint, str(folder / "shop.cert"), str(folder / "node1.cert"))


def count(node, client, request):
    """Returns the instructions for each request: all, and those of hot keys."""
    control = ["callgrind_control", "--vgdb-prefix=%s/vgdb" % node.folder]
    subprocess.run([*control, "--zero", str(node.process.pid)], capture_output=True, check=True)
    for first in range(0, REQUESTS, DEPTH):
        for number in range(first, first + DEPTH):
            client.send({**request, "key": "shop:%d" % (number % 1000), "timeout": 20000})
        assert {client.receive()["status"] for _ in range(DEPTH)} == {"ok"}
    subprocess.run([*control, "--dump", str(node.process.pid)], capture_output=True, check=True)
    table = subprocess.check_output(["callgrind_annotate", "--inclusive=yes", "--threshold=100", "--auto=no",
                                     max(Path(node.folder).glob("counts.*"))], text=True).replace(",", "")
    whole, note, tick = (int(re.search(r"^ *(\d+) .*" + name, table + "0 :top_keys_note :top_keys_tick", re.M)[1]) / REQUESTS
                         for name in ("PROGRAM TOTALS", ":top_keys_note", ":top_keys_tick"))
    return round(whole), round(note + tick) if note else "inlined"


def main():
    print("| client | op | instructions | for hot keys |\n| --- | --- | --- | --- |")
    for way in "open", "certificate", "token":
        with Secure(1, engine="memory", settings={"conflict/policy": "last-write-wins"}) as cluster:
            node = cluster[0]
            node.program = os.path.join(node.folder, "counted")
            Path(node.program).write_text(f'#!/bin/sh\nexec valgrind -q --tool=callgrind --callgrind-out-file={node.folder}/counts '
                                          f'--vgdb-prefix={node.folder}/vgdb {harness.program()} "$@"\n')
            os.chmod(node.program, 0o755)
            client = connect(cluster, way)
            harness.wait_for(lambda: client.request({"op": "get", "key": "shop:0"}, SECONDS)["status"] == "not_found", "the node", SECONDS)
            for request in {"op": "put", "value": bytes(100)}, {"op": "get"}:
                print("| %s | %s | %s | %s |" % (way, request["op"], *count(node, client, request)), flush=True)
            client.close()


if __name__ == "__main__":
    main()
