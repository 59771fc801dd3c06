#!/usr/bin/python3
"""test_import_costs.py - a text import into a store that is larger than its cache does not cost a page for each row."""
import harness
from cluster import ClusterCase
from commands import DONE, Ran

ROWS, PAGE_BYTES = 15000, 4096


def moved_bytes(node):
    with open("/proc/%d/io" % node.process.pid, encoding="ascii") as file:
        return sum(int(line.split()[1]) for line in file if line.startswith(("rchar", "wchar")))


class ImportCosts(ClusterCase):
    shape = {"number": 1, "settings": {"store/engine": "bdb", "store/cache": "1MB"}}

    def test_bytes_of_a_row(self):
        node, rows = self.cluster[0], b"key,value\n" + b"".join(b"user:%d,%0100d\n" % (i, i) for i in range(ROWS))
        before = moved_bytes(node)
        ran = Ran("--node", node.client_endpoint, "--timeout", "30000", "import", "--csv", "-", stdin=rows)
        self.assertEqual(ran.status, DONE, ran)
        moved = (moved_bytes(node) - before) // ROWS
        print("%d bytes for each row" % moved)
        self.assertLess(moved, PAGE_BYTES)


if __name__ == "__main__":
    harness.main()
