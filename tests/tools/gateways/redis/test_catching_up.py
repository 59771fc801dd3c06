#!/usr/bin/python3
# tier: release
"""test_catching_up.py - two of five nodes return, while the hints for them are held back."""
import signal

import harness
from cluster import ClusterCase, ask
from harness import wait_for
from redis_gateway import RedisGateway

ORDERS = ["order%d" % number for number in range(40)]


def reached(node):
    return sum(member["reachable"] for member in ask(node, op="status").get("members", ()))


class TwoReturn(ClusterCase):
    shape = {"number": 5, "partitions": 1}

    def pause_repair(self, nodes):
        for node in nodes:
            self.assertEqual(ask(node, op="background", work="all", state="pause")["status"], "ok")

    def test_no_number_is_repeated_unless_that_is_counted(self):
        nodes = self.cluster.nodes
        owners = [replica["node"] for replica in ask(nodes[0], op="inspect", key=b"any")["replicas"]]
        away = [node for node in nodes if node.name in owners[:2]]
        others = [node for node in nodes if node not in away]
        self.pause_repair(others)
        for node in away:
            node.kill()
        wait_for(lambda: all(reached(node) == 3 for node in others), "two nodes are found down")
        wire = RedisGateway(self, others, "--no-discovery", "--relaxed", "*").connect()
        self.assertEqual([wire("INCR", key) for key in ORDERS], [1] * len(ORDERS))

        for node in away:
            node.start()
            self.pause_repair([node])
        wait_for(lambda: all(reached(node) == 5 for node in nodes), "all nodes reach each other")
        gateway = RedisGateway(self, away[:1], "--no-discovery", "--no-merge", "--timeout", "8000", merges=True)
        wire = gateway.connect()
        self.assertEqual([wire("INCR", key) for key in ORDERS], [2] * len(ORDERS))
        self.assertEqual(gateway.figure("merged_commands"), 0)

        for node in others:
            node.process.send_signal(signal.SIGSTOP)
            self.addCleanup(node.process.send_signal, signal.SIGCONT)
        self.assertEqual((wire("INCR", "new"), wire("GET", "new"), gateway.figure("merged_commands")), (1, b"1", 2))
        self.assertIs(ask(away[0], op="get", key=b"new").get("catching_up"), True)
        self.assertNotIn("catching_up", ask(away[0], op="get", key=b"new", r=1))


if __name__ == "__main__":
    harness.main()
