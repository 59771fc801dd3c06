"""data_folders.py - checks, damages and empties a node's data folder."""
import os
import shutil
import subprocess

import harness
from commands import PROGRAM

WOUND = os.path.join(os.path.dirname(PROGRAM), "tests", "durability", "wound")
FAILDISK = os.environ.get("FAILDISK_LIB")  # the library of tests/durability/faildisk.c


def verify(folder):
    """The exit status of the check, and what it says."""
    status, out, _ = harness.run("--verify", folder)
    return status, out


def wound(node, database, key=None):
    """Stops the node, and damages its records, or those of a key. How many that are."""
    node.stop()
    done = subprocess.run([WOUND, node.data, database, *([key] if key else [])], capture_output=True, text=True, timeout=60)
    assert done.returncode == 0, done.stderr
    return int(done.stdout)


def wipe(node):
    """All that is in the data folder is gone."""
    for name in os.listdir(node.data):
        path = os.path.join(node.data, name)
        shutil.rmtree(path) if os.path.isdir(path) else os.remove(path)
