"""test_affinity.py - the rule for a client's cluster follows the table in cases.json."""
import json
import unittest
from pathlib import Path

from cartwheel.affinity import Affinity, Identity


def identity(word):
    return None if word == "-" else Identity(word, word[:-1])


class Table(unittest.TestCase):
    def test_each_case_of_a_library(self):
        cases = json.loads((Path(__file__).parent.parent / "cases.json").read_text())["affinity"]
        cases = [case for case in cases if not case.get("starts")]
        self.assertTrue(cases)
        for case in cases:
            affinity = Affinity(identity(case["own"]))
            for second, given, member_answers, *expected in case["calls"]:
                verdict = affinity.decide([identity(word) for word in given.split()], bool(member_answers), second,
                                          refused=member_answers is None)
                self.assertEqual([verdict, affinity.own.id], expected, (case["name"], second))


if __name__ == "__main__":
    unittest.main()
