"""command_case.py - a case that runs commands on three nodes, with a folder for their files."""
import os
import tempfile

from cluster import ClusterCase
from commands import DONE, Ran


class CommandCase(ClusterCase):
    shape = {"number": 3, "interval": 200, "partitions": 16}

    def setUp(self):
        super().setUp()
        folder = tempfile.TemporaryDirectory(prefix="cartwheel-")
        self.addCleanup(folder.cleanup)
        self.path = lambda name: os.path.join(folder.name, name)
        self.nodes = [word for node in self.cluster.nodes for word in ("--node", node.client_endpoint)]

    def run_on(self, *arguments, status=DONE, stdin=b""):
        ran = Ran(*self.nodes, *arguments, stdin=stdin)
        self.assertEqual(ran.status, status, ran)
        return ran
