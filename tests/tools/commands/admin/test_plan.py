#!/usr/bin/python3
# tier: short
"""test_plan.py - the op `plan` and the command `cartwheel plan`: fields, refusals, and that what is planned is what happens.

Environment: CARTWHEEL names the node's program; CARTWHEEL_BUILD the folder that holds `cartwheel` (that of the node).
"""
import json
import os
import re
import sys

import harness
from cluster import ClusterCase, ask, seeds_all
from commands import DONE, PROGRAM, REFUSED, USAGE, Ran
from harness import wait_for

FIELDS = {"undecidable", "status", "moves", "bytes", "seconds", "load", "below_r", "below_w", "lost", "warnings"}
PARTITIONS = 32


class Fields(harness.Case):
    options = {"partitions": PARTITIONS, "interval": 100}

    def plan(self, **change):
        reply = self.ok("plan", **change)
        self.assertEqual(set(reply) - {"id"}, FIELDS | ({"unwritable", "ownerless"} if change.get("lose") else set()))
        for name in ("moves", "bytes", "below_r", "below_w", "lost"):
            self.assertTrue(type(reply[name]) is int and reply[name] >= 0, name)
        for name, slots in reply["load"].items():
            self.assertTrue(type(name) is str and type(slots) is int)
        self.assertTrue(all(type(warning) is str for warning in reply["warnings"]))
        return reply

    def test_of_nothing(self):
        reply = self.plan()
        self.assertEqual((reply["moves"], reply["bytes"], reply["lost"], reply["load"]), (0, 0, 0, {"node1": PARTITIONS}))
        self.assertEqual(reply["warnings"], [])
        self.assertEqual(self.plan(join=[], leave=[], lose=[])["load"], {"node1": PARTITIONS})

    def test_join(self):
        version = self.ok("ring")["version"]
        reply = self.plan(join=[{"name": "node2"}])
        self.assertEqual(reply["load"], {"node1": PARTITIONS // 2, "node2": PARTITIONS // 2})
        self.assertEqual(reply["moves"], PARTITIONS // 2)
        reply = self.plan(join=[{"name": "node2", "zone": "z", "weight": 3}])
        self.assertEqual(reply["load"], {"node1": PARTITIONS // 4, "node2": PARTITIONS * 3 // 4})
        self.assertEqual(self.ok("ring")["version"], version, "nothing has changed")
        self.plan(join=[{"name": "n%d" % number} for number in range(64)])

    def test_bytes_follow_what_is_there(self):
        for number in range(PARTITIONS * 4):
            self.put(self.new_key(), bytes(1000))
        least = PARTITIONS * 4 * 1000 // 2
        wait_for(lambda: self.plan(join=[{"name": "node2"}])["bytes"] >= least, "bytes to move")
        self.assertLess(self.plan(join=[{"name": "node2"}])["bytes"], 2 * least)

    def test_lose(self):
        reply = self.plan(lose=["node1"])
        self.assertEqual((reply["lost"], reply["below_r"], reply["below_w"], reply["moves"]),
                         (PARTITIONS, PARTITIONS, PARTITIONS, 0))
        self.assertEqual((reply["load"], reply["unwritable"], reply["ownerless"]), ({}, PARTITIONS, 0))
        self.assertTrue(any("lost" in warning for warning in reply["warnings"]))

    def test_refusals_name_the_field(self):
        def refuse(field, value, **more):
            self.refused("bad_request", {"op": "plan", field: value, "id": 5, **more}, field)
        refuse("leave", ["node1"])  # nobody could take its slots
        for field in ("leave", "lose"):
            for value in (None, "node1", {}, 1, [1], [b"\xff"], [""], ["x" * 256], ["node2"], ["node1", "node1"], [None],
                          ["n"] * 5000):
                refuse(field, value)
        for value in (None, "n", ["n"], [{}], [{"zone": "z"}], [{"name": ""}], [{"name": "x" * 256}], [{"name": b"\xff"}],
                      [{"name": "n", "colour": 1}], [{"name": "n", "zone": 1}], [{"name": None}],
                      [{"name": "n", "weight": "1"}], [{"name": "n", "weight": 0}], [{"name": "n", "weight": -1}],
                      [{"name": "n", "weight": 101}], [{"name": "n", "weight": float("nan")}],
                      [{"name": "n", "weight": float("inf")}], [{"name": "node1"}], [{"name": "n"}, {"name": "n"}],
                      [{"name": "n%d" % number} for number in range(65)]):
            refuse("join", value)
        refuse("nodes", ["node1"])
        self.assertEqual(self.plan(join=[{"name": b"n", "zone": None}])["load"].keys(), {"node1", "n"})
        self.plan(join=[{"name": "n", "weight": 0.01}, {"name": "m", "weight": 100, "zone": "x" * 255}])


class Commands(ClusterCase):
    def run_on(self, node, *arguments, status=DONE):
        ran = Ran("--node", node.client_endpoint, *arguments)
        self.assertEqual(ran.status, status, ran)
        return ran

    def loads(self, node):
        return {member["name"]: member["slots"] for member in ask(node, op="status")["members"]}

    def test_what_is_planned_is_what_happens(self):
        cluster = self.new_cluster(3, seeds=seeds_all, interval=200, settings={"cluster/partitions": PARTITIONS})
        cluster.start()
        first = cluster.nodes[0]
        plan = json.loads(self.run_on(first, "plan", "join", "node4", "--json").out)
        self.assertEqual(set(plan), FIELDS)
        self.assertEqual((plan["below_r"], plan["below_w"], plan["lost"], plan["warnings"]), (0, 0, 0, []))
        before = ask(first, op="ring")["owners"]
        cluster.add()
        cluster.set_seeds()
        cluster.nodes[3].start()
        cluster.wait_ready()
        wait_for(lambda: self.loads(first) == plan["load"], "the slots that were planned")
        after = ask(first, op="ring")["owners"]
        self.assertEqual(sum(len(set(new) - set(old)) for old, new in zip(before, after)), plan["moves"])
        text = self.run_on(first, "ring").out.decode()
        self.assertRegex(text, r"balance: max over mean 1\.\d\d; ")

        text = self.run_on(first, "plan", "leave", "node4").out.decode()
        self.assertRegex(text, r"\A\d+ slots would move, about 0 bytes\npartitions at risk: 0 below r, 0 below w, 0 lost\nNo data is at risk")
        self.assertRegex(text, r"\nNODE +SLOTS NOW +AFTER\nnode1 +24 +32\nnode2 +24 +32\nnode3 +24 +32\nnode4 +24 +-\n")
        self.assertIn("\nbalance after: max over mean 1.00\n", text)
        self.assertNotIn("warning", text)
        self.losses(cluster)
        cluster.stop()

    def test_the_time_is_estimated(self):
        cluster = self.new_cluster(2, n=2, r=1, w=2, seeds=seeds_all, interval=200, settings={"cluster/partitions": PARTITIONS})
        cluster.start()
        first = cluster.nodes[0]
        for number in range(60):
            self.assertEqual(ask(first, op="put", key=b"%d" % number, value=bytes(100000))["status"], "ok")
        #  A plan uses the store's last report of its size, which may be older than all of these puts.
        wait_for(lambda: b"\ntime: about 1 s at repair/rate, " in self.run_on(first, "plan", "join", "node3").out, "an estimate of the time")
        self.assertNotIn(b"time remaining", self.run_on(first, "status").out)
        for node in cluster.nodes:
            self.run_on(node, "pause", "transfers")
        self.run_on(first, "rate", "1MB")
        cluster.add()
        cluster.set_seeds()
        cluster.nodes[2].launch()
        left = re.compile(rb"\ntime remaining: about [3-9] s at 1.0 MB per second \(repair/rate\)\n")
        wait_for(lambda: left.search(self.run_on(first, "status").out), "the time that is left")
        cluster.stop()

    def losses(self, cluster):
        first = cluster.nodes[0]
        text = self.run_on(first, "plan", "lose", "node2", "node3").out.decode()
        at_risk = re.search(r"at risk: (\d+) below r, (\d+) below w, 0 lost\n", text)
        self.assertGreater(int(at_risk.group(1)), 0)
        self.assertIn("\nwarning: fewer members (2) than n = 3", text)
        cluster.kill([cluster.nodes[1]])
        cluster.wait_down(cluster.nodes[1])
        text = self.run_on(first, "plan", "lose", "node3").out.decode()
        self.assertRegex(text, r"at risk: [1-9]\d* below r, [1-9]\d* below w, 0 lost\n")
        self.assertIn("unreachable now", text)
        self.assertIn("node2\n", text)
        ran = self.run_on(first, "plan", "join", "node5", "node6", "--zone", "east", "--weight", "2", "--weight=1")
        self.assertIn(b"\nwarning: fewer zones (2) than n = 3: ", ran.out)

    def test_wrong_usage(self):
        cluster = self.new_cluster(1)
        cluster.start()
        node = cluster.nodes[0]
        for words in (["plan"], ["plan", "join"], ["plan", "move", "n"], ["plan", "leave", "node1", "--zone", "z"],
                      ["plan", "lose", "node1", "--weight", "2"], ["plan", "join", "n", "--weight", "0"],
                      ["plan", "join", "n", "--weight", "nan"], ["plan", "join", "n", "--weight", "1."],
                      ["plan", "join", "n", "--weight", "0x1"], ["plan", "join", "n", "--weight", "101"],
                      ["plan", "join", "a", "b", "c", "--zone", "x", "--zone", "y"], ["status", "--zone", "z"],
                      ["plan", "join", "n", "--zone"]):
            self.run_on(node, *words, status=USAGE)
        self.assertIn("node9 is not a member", self.run_on(node, "plan", "leave", "node9", status=REFUSED).err)
        self.assertIn("already", self.run_on(node, "plan", "join", "node1", status=REFUSED).err)
        self.run_on(node, "plan", "join", "x" * 256, status=REFUSED)
        self.run_on(node, "plan", "join", *["n%d" % number for number in range(65)], status=REFUSED)
        cluster.stop()


if __name__ == "__main__":
    if not os.access(PROGRAM, os.X_OK):
        sys.exit("test_plan.py: there is no program %s; CARTWHEEL_BUILD names its folder" % PROGRAM)
    harness.main()
