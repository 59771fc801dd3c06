"""test_reasons.py - the tables of refusals in cases.json, which all three clients follow."""
import json
import re
import unittest
from pathlib import Path

from cartwheel.reasons import STATUS_OF, reason_of
from sources import SOURCE


class Reasons(unittest.TestCase):
    def test_the_tables(self):
        cases = json.loads(Path(SOURCE, "tests/client/cases.json").read_text(encoding="utf-8"))
        for row in cases["refusals"]:
            self.assertEqual(reason_of(row["reply"]), row.get("reason"), row)

    def test_the_list_is_that_of_the_nodes_and_of_the_manual(self):
        header, manual = (Path(SOURCE, name).read_text(encoding="utf-8") for name in ("messages/reason.h", "docs/reference/protocol.md"))
        self.assertEqual(dict(re.findall(r"reason \(\w+, (\w+), (\w+)\)", header.lower().partition("#define reasons")[2].partition("\n\n")[0])), STATUS_OF)
        self.assertEqual(dict(re.findall(r"^\| `(\w+)` \| `(\w+)` \|", manual.partition("### Reasons")[2].partition("\n#")[0], re.M)), STATUS_OF)
