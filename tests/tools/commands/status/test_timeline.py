#!/usr/bin/python3
# tier: short
"""test_timeline.py - the events that nodes keep: the op `events`, and `cartwheel timeline`, which merges them."""
import json
import os
import re
import shutil
import time

import harness
from cluster import Cluster, ask
from commands import DONE, USAGE, Ran
from harness import wait_for


def events(node, **fields):
    reply = ask(node, seconds=20, op="events", **fields)
    assert reply["status"] == "ok", reply
    return reply["events"]


class Timeline(harness.Case):
    options = None

    def run_on(self, cluster, *arguments, status=DONE):
        nodes = [word for node in cluster.live() for word in ("--node", node.client_endpoint)]
        ran = Ran(*nodes, "timeline", *arguments)
        self.assertEqual(ran.status, status, ran)
        return ran

    def test_an_incident_is_read_afterwards(self):
        with Cluster(3, interval=200) as cluster:
            began = int(time.time() * 1000)
            cluster.kill([cluster[2]])
            cluster.wait_down(cluster[2])
            wait_for(lambda: any(one["topic"] == "peer" for one in events(cluster[0], since=began)), "the event")

            # What the others saw, from the nodes that are left; the dead one is named.
            ran = self.run_on(cluster, "--since", "1h", "peer")
            self.assertIn("node3", ran.err)
            lines = [line.split() for line in ran.out.decode().splitlines()]
            self.assertEqual([line[0] for line in lines], sorted(line[0] for line in lines))
            for node in ("node1", "node2"):
                self.assertTrue(any(line[1:] == [node, "peer", 'peer="node3"', "reachable=false"] for line in lines), lines)

            # The dead node's own, from before, once it is back: SIGKILL took none.
            cluster[2].start()
            cluster.wait_ready()
            document = json.loads(self.run_on(cluster, "--json").out)
            self.assertEqual(document["missing"], [])
            times = [one["time"] for one in document["events"]]
            self.assertEqual(times, sorted(times))
            own = [one for one in document["events"] if one["node"] == "node3" and one["topic"] == "log"]
            self.assertLess(own[0]["time"], began)
            self.assertGreater(own[-1]["time"], began)
            self.assertEqual({one["node"] for one in document["events"]}, {"node1", "node2", "node3"})
            self.assertTrue(any(one["topic"] == "stats" for one in document["events"]))
            self.assertNotIn(b" stats ", self.run_on(cluster).out, "only when asked for")
            self.run_on(cluster, "--since", "yesterday", status=USAGE)

            # For people each thing is there once: not in the log's words too, and no line for each slot that moved.
            cluster.stop([cluster[2]])
            shutil.rmtree(cluster[2].data)
            cluster[2].start()
            cluster.wait_ready()
            self.assertIn(b'message="node3 does not answer"', self.run_on(cluster, "log").out)
            self.assertGreater(self.run_on(cluster, "transfer").out.count(b" node3 transfer "), 16)
            text = self.run_on(cluster).out
            self.assertIn(b' node1 peer peer="node3" reachable=false\n', text)
            self.assertNotRegex(text, rb'"notice" message="node\d (is (up|joining)|answers|does)')
            done = re.findall(rb' node3 transfer from="node\d" to="node3" phase="done" slots=(\d+) seconds=', text)
            self.assertLessEqual(len(done), 2, text)
            self.assertGreater(sum(map(int, done)), 2, text)

    def test_the_op(self):
        with harness.Node() as node:
            kept = events(node)
            self.assertTrue(kept)
            for event in kept:
                self.assertEqual(event["node"], node.name)
                self.assertIs(type(event["time"]), int)
                self.assertIs(type(event["topic"]), str)
            self.assertEqual(events(node, limit=1), events(node)[-1:])
            self.assertEqual(events(node, since=int(time.time() * 1000) + 3600000), [])
            for field, value in (("limit", 0), ("limit", 10001), ("since", -1), ("since", "1h"), ("key", b"k")):
                reply = ask(node, op="events", **{field: value})
                self.assertEqual(reply["status"], "bad_request")
                self.assertTrue(harness.names(reply["message"], field), reply)

            # Damage on disk costs the node nothing but events.
            path = os.path.join(node.data, "timeline", "new")
            with open(path, "r+b") as file:
                file.write(os.urandom(os.path.getsize(path) // 2))
            node.restart()
            self.assertTrue(events(node))


if __name__ == "__main__":
    harness.main()
