"""test_nodes.py - which node a call tries, and which ring the client keeps."""
import unittest

from cartwheel.discovery import preferred
from cartwheel.health import STATES
from scripted import add_standby, new_nodes, table

CAUSES = dict(zip(STATES, ("success", "outlier", "failure", "stall", "silence", "stranger")))


def ring(version, host, cluster_id="1d"):
    return {"status": "ok", "hash": "xxh3-64", "cluster": "c", "cluster_id": cluster_id, "version": version, "partitions": 1,
            "nodes": [{"client": "tcp://%s:1" % host}], "owners": [[0]]}


class Choice(unittest.TestCase):
    def test_each_case(self):
        for case in table("choices"):
            rows, asked = [row.split() for row in case["nodes"]], []
            nodes = new_nodes(sum("given" in row for row in rows), discovers=True)
            for index, row in enumerate(rows):
                link = nodes.given[index] if "given" in row else add_standby(nodes, "ready" in row, "remote" in row)
                link.region = "east" if "remote" in row else "west"
                link.health.observe(next(CAUSES[word] for word in row if word in CAUSES), 100)
                if "failed" in row:
                    link.health.observe("failure", 0)
                asked += [link] * ("asked" in row)
            chosen = nodes.best(nodes.candidates(True, 100, case.get("spills", False)), case["first"], asked, [], 100)
            self.assertEqual(nodes.links().index(chosen), case["chosen"], case["name"])

    def test_a_request_about_the_node_itself_goes_only_to_given_nodes(self):
        nodes = new_nodes(discovers=True)
        standby = add_standby(nodes)
        nodes.given[0].health.observe("silence")
        self.assertEqual([nodes.first([], roams, 0) for roams in (True, False)], [standby, nodes.given[0]])

    def test_the_client_stays_with_the_last_node_of_its_region(self):
        nodes = new_nodes(3)
        for index, region, stays in (0, "west", 0), (1, "west", 1), (2, "east", 0):
            nodes.served(nodes.given[index], region)
            self.assertIs(nodes.first([], True, 0), nodes.given[stays])

    def test_a_slow_node_is_left_for_a_dead_one_only_when_that_is_connected(self):
        nodes = new_nodes(2)
        slow, dead = nodes.given
        nodes.slow(slow, 0)
        dead.health.observe("silence")
        self.assertIs(nodes.first([], True, 1), slow)
        dead.health.observe("life")
        self.assertIs(nodes.first([], True, 1), dead)

    def test_a_backlog_moves_on_only_to_a_healthy_node_of_the_region(self):
        for trait, wanted in ({}, 1), ({"failures": 1}, 0), ({"region": "east"}, 0):
            nodes = new_nodes(2)
            nodes.served(nodes.given[0], "west")
            vars(nodes.given[1].health if "failures" in trait else nodes.given[1]).update(trait)
            nodes.move_on(nodes.given[0], 0)
            self.assertIs(nodes.first([], True, 0), nodes.given[wanted])

    def test_the_next_node(self):
        for asked, avoided, wanted in ([1], [], 2), ([1, 2], [], 3), ([1], [2], 3), ([1, 2, 3], [0], 0), ([0, 1, 2, 3], [], 2):
            nodes = new_nodes(4)
            for index in avoided:
                nodes.failed(nodes.given[index], "failure", 0, "")
            self.assertIs(nodes.next(nodes.given[1], [nodes.given[index] for index in asked], [], True, 0), nodes.given[wanted])

    def test_discovery_takes_a_member_of_each_machine_first(self):
        members = [{"name": "n%d" % number, "machine": machine, "reachable": machine != "d"}
                   for number, machine in enumerate("a" * 32 + "bbccd")]
        order = [one["machine"] for one in preferred(members, None)]
        self.assertEqual((sorted(order[:3]), sorted(order[3:6]), order[-1]), (list("abc"), list("abc"), "d"))

    def test_which_ring_is_kept(self):
        for reply, now, host in ((ring(6, "new"), 101, "new"), (ring(5, "new"), 200, "old"), (ring(4, "new"), 129, "old"),
                                 (ring(4, "new"), 130, "new"), (ring(1, "new", "other"), 101, "old"), (None, 101, "old")):
            nodes = new_nodes(direct=True)
            nodes.take_ring(ring(5, "old"), 100)
            nodes.take_ring(reply, now)
            self.assertEqual(list(nodes.learned), ["tcp://%s:1" % host], (reply, now))
