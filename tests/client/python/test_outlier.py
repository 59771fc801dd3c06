"""test_outlier.py - the rule for a slow node follows the table in cases.json."""
import time
import unittest

from cartwheel.outlier import Speed
from scripted import new_nodes, table


class Outliers(unittest.TestCase):
    def test_each_case(self):
        for case in table("outliers"):
            speeds = [Speed() for _ in range(case["nodes"])]
            for now, node, group, took, slow in case["replies"]:
                if speeds[node].take(speeds[:node] + speeds[node + 1:], group, took, now):
                    speeds[node].mark_slow(now)
                self.assertEqual("".join(str(index) for index, one in enumerate(speeds) if now < one.slow_until), slow,
                                 (case["name"], now))

    def test_a_client_leaves_a_slow_node_within_its_region_and_returns(self):
        for region, meanwhile in ("west", 1), ("east", 0):
            nodes, now = new_nodes(2), time.monotonic()
            nodes.served(nodes.given[0], "west")
            nodes.slow(nodes.given[0], now)
            nodes.served(nodes.given[1], region)
            self.assertEqual([nodes.given.index(nodes.first([], True, now + later)) for later in (19, 21)], [meanwhile, 0])

    def test_a_call_that_began_before_the_return_does_not_undo_it(self):
        nodes, now = new_nodes(2), time.monotonic()
        nodes.slow(nodes.given[0], now - 20)
        nodes.served(nodes.given[1])
        self.assertIs(nodes.first([], True, now + 1), nodes.given[0])
