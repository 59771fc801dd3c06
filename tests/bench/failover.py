#!/usr/bin/python3
"""failover.py - what each fault costs each way into a cluster, beside the clients of the last release.

It runs the situations of tests/client/test_failover_matrix.py, with that test's variables. The clients of both versions meet
each fault at the same moment. A cell has the ms of the first call after the fault, and the number of failed calls if there are
any. `never` means that calls still failed after 20 s. The last release needs `make last-release`.
"""
import os
import sys
import tempfile

import failover_ways
from failover_rig import Situation
from sources import SOURCE

sys.path.insert(0, os.path.join(SOURCE, "tests", "client"))
from test_failover_matrix import Clusters, Links, Names, Nodes, main  # noqa: E402

__all__ = ["Clusters", "Links", "Names", "Nodes"]  # unittest looks for them here
rows = []


def cell(application):
    if not application.measured:
        return "?"
    first, failed = application.measured[0], sum(call.failed for call in application.measured)
    return "never" if application.outages else "%d" % (1000 * (first.ended - first.began)) + " (%d failed)" % failed * bool(failed)


def report(case):
    for plan in dict.fromkeys(one.plan for one in case.applications):
        cells = [" / ".join(cell(one) for one in case.applications if (one.plan, one.way) == (plan, way)) for way in failover_ways.WAYS]
        rows.append([case.name.replace("_", " "), str(plan), *cells])
    case.assertEqual(["%s: %s" % (one, error) for one in case.applications if one.version == "this" for error in one.errors], [])


def print_table():
    print("\nms of the first call after the fault: %s" % " / ".join(version.name for version in Situation.versions))
    for row in ["situation", "addresses, call, time-out", *failover_ways.WAYS], ["---"] * 2 + ["---:"] * len(failover_ways.WAYS), *rows:
        print("| %s |" % " | ".join(row))


if __name__ == "__main__":
    with tempfile.TemporaryDirectory(prefix="cartwheel-") as folder:
        Situation.versions = list(filter(None, [failover_ways.last_release(folder), failover_ways.this_version()]))
        Situation.report = report
        try:
            main()
        finally:
            print_table()
