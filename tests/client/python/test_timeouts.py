"""test_timeouts.py - the times of a try follow the table in cases.json."""
import unittest

from cartwheel.timeouts import FIRST_PACE, limits_of, next_pace, upload_of
from scripted import table


class Table(unittest.TestCase):
    def test_each_row(self):
        for row in table("patience"):
            limits = limits_of(row["timeout"], row["kind"], row["bytes"], row["mean"])
            self.assertEqual((limits.patience, limits.hedge, limits.stuck), (row["patience"], row["hedge"], row["stuck"]), row)

    def test_each_upload(self):
        for row in table("uploads"):
            limits, pace = limits_of(2000, "large", row["bytes"], 0), row.get("pace", FIRST_PACE)
            self.assertEqual((upload_of(limits, pace, row["queued"]), next_pace(pace, row["queued"], row["took"])), (row["upload"], row["next"]), row)
