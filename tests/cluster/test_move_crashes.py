#!/usr/bin/python3
# tier: release
"""test_move_crashes.py - giver and taker of a slot die at each named step of its move (fail-points: tests/durability/fail_points.c),
and start again: each slot has one owner, nothing that was acknowledged is lost, and clients that fail over see no error.

Environment: RUNS, how many of the twelve steps, drawn by SEED (2; 0 for all of them); and that of test_moves.py.
"""
import os
import signal
import unittest

import harness
from test_moves import KEYS, Moving

RUNS = int(os.environ.get("RUNS", 2))
PROGRAM = os.path.join(os.environ.get("CARTWHEEL_BUILD", ""), "tests", "durability", "fail_points")
GIVER, TAKER = "giver", "taker"
STEPS = (  # the step, who dies, and when: the message, which of that name, since which other was there
    ("offer", GIVER, "send offer 2 offer"),
    ("offer", TAKER, "take offer 2 offer"),
    ("offer", TAKER, "send offer_reply 2 offer"),
    ("offer", GIVER, "take offer_reply 2 offer"),
    ("dual", GIVER, "send persist_rows 1 offer_reply"),
    ("dual", GIVER, "take persist_rows_reply 1 offer_reply"),
    ("stream", GIVER, "take fetch 2 offer_reply"),
    ("stream", TAKER, "take fetch_reply 2 offer"),
    ("verify", TAKER, "send transfer_done 2 offer"),
    ("verify", GIVER, "take transfer_done 2 offer"),
    ("retire", GIVER, "send persist_rows 1 transfer_done"),
    ("drop", GIVER, "take discard 1 transfer_done"),
)


@unittest.skipUnless(os.path.exists(PROGRAM), "no %s: make check builds it" % PROGRAM)
class Doomed(Moving):
    def doom(self, node, when):
        node.program, node.environment = PROGRAM, {"FAIL_POINT": when}

    def spare(self, node):
        node.program = node.environment = None

    def strike(self, step, whom, when):
        """Three nodes, and a fourth that joins; one of them dies at the step."""
        cluster = self.grow(keys=KEYS // 3)
        self.load.phase("three nodes")
        self.load.run(1)
        if whom == GIVER:
            victim = self.rng.choice(cluster.nodes)
            victim.stop()
            self.doom(victim, when)
            victim.start()
            cluster.wait_ready()
            self.join(cluster, 1)
        else:
            victim, = self.join(cluster, 1, launch=False)
            self.doom(victim, when)
            victim.launch()
        self.load.phase("%s of the %s, %s" % (step, whom, when))
        self.assertTrue(self.load.run(60, lambda: not victim.alive()), "it did not come to %r\n%s" % (when, cluster.story()))
        self.assertEqual(victim.process.returncode, -signal.SIGKILL)
        self.spare(victim)
        victim.launch()
        took = self.settle(cluster, when, cluster.nodes)
        self.whole(cluster, cluster.nodes)
        print("%s, %s: %s at %r, whole after %.1f s" % (step, whom, victim.name, when, took), flush=True)
        cluster.stop()

    def test_each_step(self):
        steps = list(STEPS)
        if RUNS:
            self.seed = self.draw_seed()
            steps = harness.random.Random(self.seed).sample(steps, RUNS)
        for step in steps:
            self.strike(*step)
            self.doCleanups()


if __name__ == "__main__":
    harness.main()
