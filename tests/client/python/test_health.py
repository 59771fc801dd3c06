"""test_health.py - a node's circuit breaker follows the table in cases.json."""
import unittest

from cartwheel.health import STATES, Health
from scripted import table


class Table(unittest.TestCase):
    def test_each_case(self):
        for case in table("health"):
            health = Health()
            for now, seen, state in case["steps"]:
                if seen:
                    health.observe(seen, now / 1000)
                self.assertEqual(STATES[health.state(now / 1000)], state, (case["name"], now))
