#!/usr/bin/python3
"""test_slow.py - real nodes keep their slow requests and pauses, and `cartwheel slow` lists them."""
import json
import subprocess
import time
from pathlib import Path

import harness
from cluster import ClusterCase, ask
from commands import DONE, REFUSED, USAGE, Ran, environment
from harness import wait_for
from secure import Secure, TokenClient, new_secret
from sharded import Sharded, shard_of
from subscriber import Subscriber
from web_gateway import TOKEN, Web, token_file

SECONDS = 60
BEARER = {"Authorization": "Bearer " + TOKEN}
# A preloaded library. While the file $STALL exists, each flush waits.
STALL = """
#include <poll.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <unistd.h>
int fdatasync (int file)
{
    while (access (getenv ("STALL"), F_OK) == 0)
        poll (NULL, 0, 1);
    return (int) syscall (SYS_fdatasync, file);
}
"""


def run(node, *words):
    return Ran("--node", node.client_endpoint, "--timeout", "20000", *words)


def listed(node, *words):
    return json.loads(run(node, "slow", "--json", "--limit", "1000", *words).out)


def keys_of(reply):
    return [one["key"] for one in reply["requests"] if "key" in one]


def time_out(client, silent, key):
    """Makes a get time out, because it needs an owner that stands still."""
    silent.pause()
    reply = client.request({"op": "get", "key": key, "r": 2, "strict": True, "timeout": 20})
    silent.resume()
    assert reply["status"] == "timeout", reply


class Slow(ClusterCase):
    def test_a_stalled_disk_is_named(self):
        cluster = self.new_cluster(2, durability="batch", interval=100)
        library, stall = (Path(cluster[1].folder, name) for name in ("stall.so", "stall"))
        subprocess.run(["cc", "-shared", "-fPIC", "-o", library, "-xc", "-"], input=STALL, text=True, check=True)
        cluster[1].environment = {"LD_PRELOAD": str(library), "STALL": str(stall)}
        stream = Subscriber(cluster[0], [b"slow", b"stats"])
        self.addCleanup(stream.close)
        client = self.client_of(cluster.start()[0])
        events = iter(stream.event, None)
        next(events)
        stall.touch()
        client.send({"op": "put", "key": b"order:1", "value": b"paid", "timeout": 20000})
        times = (event["time"] for topic, event in events if topic == "stats" and event["puts"])
        began = next(times)
        next(time for time in times if time > began + 600)
        stall.unlink()
        self.assertEqual(client.receive()["status"], "ok")

        event = next(event for topic, event in events if topic == "slow" and "op" in event)
        self.assertEqual((event["op"], event["status"], event["cause"], "key" in event), ("put", "ok", "flush", False), event)
        self.assertIn("node2", event["message"])
        self.assertIn({**event, "key": "order:1"}, listed(cluster[1])["requests"])
        self.assertRegex(run(cluster[1], "slow", "--explain").out.decode(),
                         r"\d+ ms  \S+  node1  put order:1 \(ok\)\n +It waited \d+ ms for a flush to the disk of .*node2.*\.\n"
                         r" +node1 \(owner\): stored, from [\d.]+ to [\d.]+ ms\n +node2 \(owner\): stored")
        self.assertEqual(listed(cluster[0], "--since", time.strftime("%Y-%m-%dT%H:%M", time.gmtime(time.time() + 120)))["requests"], [])
        self.assertNotIn("slow", {one["topic"] for one in ask(cluster[0], op="events")["events"]})
        self.assertEqual(run(cluster[0], "timeline", "slow").status, USAGE)

        cluster[1].kill()
        cluster.wait_down(cluster[1])
        ran = run(cluster[0], "slow", "--json")
        self.assertEqual((ran.status, json.loads(ran.out)["missing"]), (DONE, ["node2"]))
        self.assertIn("node2 does not answer", ran.err)

    def test_only_those_who_may_read_a_key_see_it(self):
        cluster = self.enterContext(Secure(2))
        cluster.give(new_secret())
        cluster.up()
        tokens = {name: cluster.must("user", "add", name, rights)
                  for name, rights in (("operator", "--operator"), ("watcher", "--monitor"), ("shop", "--prefix=shop:"))}

        def client_at(node, name):
            client = TokenClient(cluster[node].client_endpoint, tokens[name])
            self.addCleanup(client.close)
            wait_for(lambda: client.op("ping")["status"] == "ok", "the token", SECONDS)
            return client

        time_out(client_at(0, "operator"), cluster[1], b"salary")
        for name, keys in ("operator", [b"salary"]), ("watcher", []):
            for node in 0, 1:  # node2 asks node1
                reply = client_at(node, name).op("slow", node="node1")
                self.assertEqual((keys_of(reply), [one["op"] for one in reply["requests"] if "op" in one]), (keys, ["get"]))
            said = cluster.must("slow", token=tokens[name])
            self.assertIn("get salary (timeout)" if keys else "get (timeout)", said)
            with Web(cluster[0], more=("--timeout", "20000", "--token", token_file(self)), env=environment(CARTWHEEL_TOKEN=tokens[name])) as page:
                self.assertEqual(page.ask("/api/slow")[0], 401)
                body = wait_for(lambda: next((body for code, _, body in [page.ask("/api/slow", headers=BEARER)] if code == 200), None), "the page", SECONDS)
                self.assertEqual((b"salary" in body, json.loads(body)["nodes"]), (bool(keys), 2))
        ran = cluster.run("slow", token=tokens["shop"])
        self.assertEqual((ran.status, ran.out), (REFUSED, b""))
        self.assertIn("may not monitor", ran.err)

    def test_each_shard_is_listed_and_the_slowest_comes_first(self):
        cluster = self.enterContext(Sharded(2, 1, n=2, partitions=4)).settle()
        for number in 1, 2:
            time_out(self.client_of(shard_of(cluster[0], number)), cluster[1], b"key%d" % number)
        found = listed(cluster[1])
        self.assertEqual(sorted((one["node"], one["key"]) for one in found["requests"] if "key" in one),
                         [("node1", "key1"), ("node1#2", "key2")])
        times = [one["took"] for one in found["requests"]]
        self.assertEqual((found["nodes"], times), (3, sorted(times, reverse=True)))
        self.assertRegex(run(cluster[1], "slow", "--limit", "1").out.decode(), r"^.*\n.*\nRaise --limit to see \d+ more.\n$")

    def test_a_region_whose_client_port_is_closed_reports_its_pause(self):
        cluster = self.new_cluster(1, partitions=4, settings={"node/region": "eu"}).start()
        remote = cluster.add(settings={"node/region": "us", "advertise/client": harness.free_endpoints(1)[0]})
        cluster.set_seeds()
        remote.start()
        cluster.wait_ready()
        ask(remote, op="get", key=b"cart")
        remote.pause()
        time.sleep(0.3)  # This is the pause.
        remote.resume()
        found = listed(cluster[0])
        self.assertEqual((found["nodes"], found["missing"]), (2, []))
        self.assertTrue([one for one in found["requests"] if (one["node"], one["cause"]) == ("node2", "pause") and one["took"] >= 250_000], found)


if __name__ == "__main__":
    harness.main()
