#!/usr/bin/python3
"""test_released_clients.py - the last release's command, gateways and Python client, with nodes of this version that
have shards, regions and a secret."""
import functools
import re
import subprocess
import sys
import tempfile
import unittest

import harness
import releases
from cluster import ask
from commands import DONE, RUN_SECONDS, Ran, environment
from harness import wait_for
from http_gateway import Gateway
from redis_gateway import RedisGateway
from secure import TokenClient, fields_of, new_secret
from sharded import SECONDS, Sharded

KEYS = 8  # of each way and round, so that they meet several shards
PYTHON = """
import os, sys, cartwheel
assert cartwheel.__file__.startswith(os.environ["PYTHONPATH"])
with cartwheel.Client(timeout=30, direct=True) as client:
    for key in sys.argv[2:]:
        client.set(key, key) if sys.argv[1] == "put" else print(client.get(key).value.decode())
"""


@unittest.skipUnless(releases.LAST, "the last release is not built: make last-release")
class ReleasedClients(harness.Case):
    options = None

    def begin(self):
        """Region eu has three machines, and us has one. Returns the cluster, and a user's token."""
        cluster, secret = Sharded(2, 2, 1, 2, partitions=8), new_secret()
        self.addCleanup(cluster.close)
        for node, region in zip(cluster.nodes, ("eu", "eu", "eu", "us")):
            node.settings["node/region"] = region
            node.environment = {"CARTWHEEL_SECRET": secret}
            node.launch()
        admin = functools.partial(Ran, "--node", cluster[0].client_endpoint, "--timeout", "20000", env=environment(CARTWHEEL_SECRET=secret))
        chief = wait_for(lambda: re.search(r"cwu1_\S+", admin("user", "add", "chief", "--operator").out.decode()), "a token", SECONDS, pause=0.3)[0]
        for node in cluster.nodes:
            node.client_class = functools.partial(TokenClient, token=chief)
        cluster.settle()
        ran = admin("replicas", "eu=3", "us=1")
        self.assertEqual(ran.status, DONE, ran)
        wait_for(lambda: all(one["slots"] for one in ask(cluster[0], op="status")["members"]), "slots for each shard", SECONDS, pause=0.2)
        return cluster.settle(), admin("user", "add", "shop").out.decode().strip()

    def output(self, *words, **variables):
        done = subprocess.run(words, stdin=subprocess.DEVNULL, capture_output=True, text=True, env=environment(**variables), timeout=RUN_SECONDS)
        self.assertEqual(done.returncode, DONE, done)
        return done.stdout

    def test_they_write_and_read_through_a_token_also_without_a_machine(self):
        cluster, token = self.begin()
        old = releases.command_of(releases.LAST)
        command = functools.partial(self.output, old, "--timeout", "30000", CARTWHEEL_TOKEN=token)
        wire = RedisGateway(self, [], "--no-password", executable=old, env=environment(CARTWHEEL_TOKEN=token)).connect()
        http = self.enterContext(Gateway(arguments=("--timeout", "30000", "--no-password"), executable=old, env={"CARTWHEEL_TOKEN": token}))
        path = releases.python_client(self.enterContext(tempfile.TemporaryDirectory(prefix="cartwheel-")))
        python = functools.partial(self.output, sys.executable, "-c", PYTHON, CARTWHEEL_TOKEN=token, PYTHONPATH=path)
        written = []

        def write_and_read(turn):
            def fresh(way):
                written.extend("%s-%d-%d" % (way, turn, number) for number in range(KEYS))
                return written[-KEYS:]
            for key in fresh("command"):
                command("put", key, key)
            for key in fresh("redis"):
                self.assertEqual(wire("SET", key, key), b"OK")
            for key in fresh("http"):
                self.assertEqual(http.ask("PUT", "/keys/" + key, key)[0], 201)
            if path:
                python("put", *fresh("python"))
                self.assertEqual(python("get", *written).split(), written)
            self.assertEqual(wire("INCR", "turns"), turn)
            for key in written:
                self.assertEqual((wire("GET", key), http.ask("GET", "/keys/" + key)[::2]), (key.encode(), (200, key.encode())))
            self.assertEqual([command("get", key).strip() for key in written[::KEYS]], written[::KEYS])
            self.assertCountEqual(command("keys").split(), written + ["turns"])
            self.assertIn("node2#2", command("ring"))

        write_and_read(1)
        self.assertEqual(fields_of(token)["nodes"][0], cluster[0].client_endpoint)
        cluster[0].kill()
        wait_for(lambda: not any(cluster.reach(node)[name] for node in cluster.live() for name in ("node1", "node1#2")),
                 "the loss of both shards", SECONDS, pause=0.2)
        write_and_read(2)
        wait_for(lambda: all(ask(cluster[3], op="get", key=key.encode()).get("values") == [key.encode()] for key in written[::KEYS]),
                 "the keys in the other region", SECONDS, pause=0.2)


if __name__ == "__main__":
    harness.main()
