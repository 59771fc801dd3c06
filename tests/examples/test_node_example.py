#!/usr/bin/python3
"""test_node_example.py - examples/node/req.js against a real node. It fetches `zeromq` from npm, so the short run leaves it out."""
import os

import harness
import node_packages
from example_programs import EXAMPLES, ReqClient


class Req(ReqClient, harness.Case):
    program = ["node", os.path.join(EXAMPLES, "node", "req.js")]
    milk = "[ 'milk' ]\n"

    @classmethod
    def setUpClass(cls):
        node_packages.install(os.path.join(EXAMPLES, "node"))
        super().setUpClass()


if __name__ == "__main__":
    harness.main()
