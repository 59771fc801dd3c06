"""test_watch.py - pings, probes and verdicts follow the table in cases.json."""
import unittest

from cartwheel.timeouts import limits_of
from cartwheel.watch import Terms, Watch
from scripted import table


class Table(unittest.TestCase):
    def test_each_case(self):
        for case in table("watches"):
            limits, watch = limits_of(2000, case["kind"], case.get("bytes", 0), 0), Watch()
            terms = Terms(limits, True, False, case["kind"] == "read", dict, case.get("arrival", 0))
            for now, news, due in case["looks"]:
                vars(watch).update({name: 0 if name == "earliest" else now for name in news.split()})
                self.assertEqual("".join(one for one, _ in watch.look({b"": terms}, now)), due, (case["name"], now))
