"""releases.py - the real builds of releases that tests run beside this version, and how a node changes its program."""
import os
import subprocess

import harness
from cluster import READY_SECONDS

BUILD = harness.build_folder()


def built(target):
    """The cartwheeld of `make TARGET`, or None."""
    path = os.path.join(os.path.dirname(harness.program()), target, "cartwheeld")
    return path if os.path.exists(path) else None


LAST = os.environ.get("CARTWHEEL_OLD") or built("last-release")
OLDEST = built("release-0.3.0")  # the oldest release whose folders this version opens


def command_of(program):
    """The `cartwheel` that belongs to this cartwheeld."""
    return os.path.join(BUILD if program == harness.program() else os.path.dirname(program), "cartwheel")


def unpack(folder, *paths):
    """Unpacks these paths of the last release's sources there. Returns False without git's history."""
    source = os.path.join(os.path.dirname(os.path.abspath(__file__)), "../../..")
    with open(source + "/tests/releases/commits") as commits:
        commit = commits.read().split()[-1]
    archive = subprocess.run(["git", "--git-dir=%s/.git" % source, "archive", commit, *paths], capture_output=True)
    if archive.returncode == 0:
        subprocess.run(["tar", "-x", "-C", folder], input=archive.stdout, check=True)
    return archive.returncode == 0


def python_client(folder):
    """Unpacks the last release's Python client there. Returns its PYTHONPATH, or None without git's history."""
    return folder + "/client/python" if unpack(folder, "client/python") else None


def restart(case, cluster, node, program, load, meanwhile=None):
    """Stops the node and starts it with this program, while the load.Load goes on. Calls `meanwhile` while the node is down."""
    load.run(0.5)
    node.process.terminate()
    case.assertTrue(load.run(harness.STOP_SECONDS, lambda: not node.alive()), node.story())
    node.check_end()
    if meanwhile:
        load.finish()
        meanwhile()
    node.program = program
    node.launch()
    case.assertTrue(load.run(READY_SECONDS, lambda: cluster.trouble(cluster.nodes) is None), cluster.story())
    load.finish()


def expect_unharmed(case, cluster, load):
    """The load has met no error, and each node reads all that was acknowledged."""
    load.report(case.id())
    case.assertEqual(load.errors, [])
    case.assertEqual(load.stale, [])
    for node in cluster.nodes:
        load.verify(cluster, node)
