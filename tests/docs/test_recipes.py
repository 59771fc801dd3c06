#!/usr/bin/python3
"""test_recipes.py - testing.md and the bulk load of import-export.md in docs/develop/, as they stand there, and the drill of quorums."""
import importlib.util
import os
import re
import socket
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

import cartwheel
import harness
import test_guides
from pages import blocks
from secure import altered
from sources import SOURCE


class Recipes(test_guides.Reader):
    make_clone = test_guides.Guides.make_clone

    def on_practice_cluster(self, page):
        self.follow(page, first=[next(blocks("docs/operate/operations.md"))])

    def test_quorums(self):
        self.on_practice_cluster("tests/docs/quorums-drill.md")

    def test_bulk_load(self):
        self.on_practice_cluster("docs/develop/import-export.md#Bulk loading")


@unittest.skipUnless(importlib.util.find_spec("pytest"), "needs python3-pytest")
class Fixture(harness.Case):
    """The case's node stands for a real cluster, which the developer's shell names."""
    SHOP = "from cartwheel import Client\nshared = Client(%s)\n"
    TEST = "import shop\ndef test_a_cart_is_emptied(store):\n    store.set('order', 'x')\n    assert shop.shared.remove('order')\n"

    def setUp(self):
        super().setUp()
        self.project = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.conftest, self.tests = re.findall(r"```python\n(.*?)```", Path(SOURCE, "docs/develop/testing.md").read_text(), re.DOTALL)
        self.real = self.enterContext(cartwheel.Client(self.node.client_endpoint, timeout=30))
        self.real.set("order", "real")
        (self.project / "tmp").mkdir()

    def prepare(self, variables, **files):
        """Writes the project's files, and returns a function that starts pytest."""
        for name, text in {"conftest": self.conftest, **files}.items():
            (self.project / (name + ".py")).write_text(text)
        variables = {**{name: value for name, value in os.environ.items() if not name.startswith("CARTWHEEL")},
                     "PYTHONPATH": os.path.abspath(os.path.join(SOURCE, "client/python")), "PYTHONDONTWRITEBYTECODE": "1",
                     "PATH": os.path.dirname(harness.program()) + ":" + os.environ["PATH"], "TMPDIR": str(self.project / "tmp"),
                     "XDG_CONFIG_HOME": str(self.project / "config"), **variables}
        return lambda: subprocess.Popen([sys.executable, "-m", "pytest", "-qs", "-p", "no:cacheprovider"], cwd=self.project, env=variables,
                                        text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)

    def finish(self, run, wanted):
        said = run.communicate(timeout=test_guides.SECONDS)[0]
        self.assertIn(wanted, said)
        self.assertEqual(self.real.get("order").values, [b"real"])
        self.assertEqual(list((self.project / "tmp").iterdir()), [], "the run leaves nothing behind")
        return said

    def test_two_runs_at_once_have_their_own_nodes(self):
        tells = "def test_tells(cartwheel_node):\n    print('NODE', cartwheel_node)\n"
        start = self.prepare({"CARTWHEEL_TOKEN": "of a real cluster"}, test_cart=self.tests + tells)
        runs = [start(), start()]
        for run in runs:
            run.wait(test_guides.SECONDS)
        nodes = {re.search(r"NODE (\S+)", self.finish(run, "3 passed"))[1] for run in runs}
        self.assertEqual(len(nodes), 2)
        for node in nodes:
            with self.assertRaises(ConnectionRefusedError, msg="the node has ended"):
                socket.create_connection(harness.host_port(node))

    def test_a_client_that_is_made_at_import_gets_the_throwaway_node(self):
        (self.project / "config/cartwheel").mkdir(parents=True)
        token = altered("cwu1_gA", server=bytes(32), secret=bytes(range(32)), nodes=[self.node.client_endpoint])
        (self.project / "config/cartwheel/cluster").write_text("token = %s\n" % token)
        child = ("import subprocess\ndef test_a_child(store):\n"
                 "    subprocess.run(['cartwheel', 'put', 'order', 'test'], check=True)\n    assert store.exists('order')\n")
        start = self.prepare({"CARTWHEEL_NODE": self.node.client_endpoint}, shop=self.SHOP % "" + "shared.exists('order')\n", test_shop=self.TEST + child)
        self.finish(start(), "2 passed")

    def test_a_client_of_another_address_is_refused(self):
        self.finish(self.prepare({}, shop=self.SHOP % repr(self.node.client_endpoint), test_shop=self.TEST)(), "may be a real cluster")

    def test_no_test_runs_if_the_application_was_imported_first(self):
        start = self.prepare({"CARTWHEEL_NODE": self.node.client_endpoint}, conftest="import shop\n" + self.conftest, shop=self.SHOP % "", test_shop=self.TEST)
        self.finish(start(), "was made before confine()")


if __name__ == "__main__":
    harness.main()
