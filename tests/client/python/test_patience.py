"""test_patience.py - the times of a try follow the table in cases.json."""
import unittest

from cartwheel.patience import limits_of
from scripted import table


class Table(unittest.TestCase):
    def test_each_row(self):
        for row in table("patience"):
            limits = limits_of(row["timeout"], row["kind"], row["bytes"], row["mean"])
            self.assertEqual((limits.patience, limits.hedge, limits.stuck), (row["patience"], row["hedge"], row["stuck"]), row)
