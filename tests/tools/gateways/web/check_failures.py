#!/usr/bin/python3
"""check_failures.py - `make suite OF=web`: the dashboard stays true while nodes fail, leave and are removed.

browser.py has the environment.
"""
import itertools
import os
import pathlib
import subprocess
import tempfile

import clock_shift
import harness
from browser import BrowserCase
from cluster import ask
from commands import environment
from harness import wait_for
from pretended import Pretended

SECONDS = 60
WRITES = "#plots figure:nth-child(2) "
# Returns the header's elements whose text does not fit.
CUT_OFF = """[...document.querySelectorAll('header, header *')].filter(one => one.clientWidth &&
    (one.scrollWidth > one.clientWidth || one.scrollHeight > one.clientHeight + 1)).map(one => one.textContent)"""

# Holds back the page's requests for the status, until window.resume().
MISS_STATUS = """{
    const {fetch} = window, {promise, resolve} = Promise.withResolvers();
    window.fetch = (path, ...rest) => path === '/api/status' ? promise.then(() => fetch(path, ...rest)) : fetch(path, ...rest);
    window.resume = () => resolve();
    null;
}"""


def plan(change, node):
    return ("selectOption", "#change", change), ("selectOption", "#member", node), "#plan-send", ("waitForSelector", "#order")


class Orders(BrowserCase):
    def fail_nodes(self, cluster, *indexes):
        cluster.kill([cluster[index] for index in indexes])
        for index in indexes:
            cluster.wait_down(cluster[index], seconds=SECONDS)

    def test_a_plan_can_be_cancelled_and_lapses(self):
        cluster = self.new_cluster(3).start()
        do = self.unlock(cluster[0], "members")
        self.fail_nodes(cluster, 2)
        do(*plan("remove", "node3"), "#order-cancel", ("waitForSelector", "#order", {"state": "hidden"}), *plan("remove", "node3"))
        cluster[2].start()
        do(("waitForSelector", "#order", {"state": "hidden"}), then={"#order-note": "The plan has lapsed, because node3 answers again"})

    def test_more_of_the_same_harm_needs_a_new_plan(self):
        cluster = self.new_cluster(7, settings={"cluster/partitions": 64}).start()
        do = self.unlock(cluster[0], "members")
        removed, second, third = self.harmless(cluster)
        name = cluster[removed].name
        self.fail_nodes(cluster, removed, second)
        before = do(*plan("remove", name), ("fill", "#consent", name), texts=["dd"])["dd"]
        # The page misses the next failure, as it would if the order came within the same second.
        do(("evaluate", MISS_STATUS))
        # The third failure is of a node that has no partition in common with both, so no data is lost.
        self.fail_nodes(cluster, third)
        after = do("#order-send", picture="plan-anew", texts=["dd"], then={"#order-note.bad": "nothing was changed: the harm has grown"})["dd"]
        self.assertGreater(int(after[2]), int(before[2]))
        self.assertEqual(len(ask(cluster[0], SECONDS, op="ring")["nodes"]), 7)
        do(("evaluate", "window.resume()"), ("fill", "#consent", name), "#order-send", then={"#order-note": name + " is removed"})

    def harmless(self, cluster):
        """Returns three nodes that have no partition in common, while the first shares one with each of the others."""
        ring = ask(cluster[0], SECONDS, op="ring")
        rows = [{ring["nodes"][index]["name"] for index in row} for row in ring["owners"]]

        def share(*indexes):
            return any({cluster[index].name for index in indexes} <= row for row in rows)
        return next((a, b, c) for a, b, c in itertools.permutations(range(1, 7), 3) if share(a, b) and share(a, c) and not share(a, b, c))

    def test_each_order_shows_its_end(self):
        cluster = self.new_cluster(4, n=2, r=1, w=1)
        new = cluster[3]
        new.settings["cluster/join"] = "manual"
        new.launch()
        for node in cluster.nodes[:3]:
            node.start()
        cluster.wait_ready(cluster.nodes[:3], members=["node1", "node2", "node3"])
        do = self.unlock(cluster[0], "members")
        do(("fill", "#join-name", "node4"), "#plan-send", ("fill", "#join-endpoint", new.client_endpoint), "#order-send",
           then={"#order-note": "node4 has joined, and has received all its data"})
        self.fail_nodes(cluster, 2)
        do(*plan("remove", "node3"), "#order-send", then={"#order-note": "node3 is removed, and the rebuild is done"})
        do(*plan("leave", "node1"), "#order-send", then={"#order-note": "node1 has left the cluster", "#health": "Healthy"})
        # node1 still runs, and is the dashboard's --node.
        cluster.kill([cluster[3]])
        seen = do(then={"#health": "Degraded node4 is down", "#member-rows .silent .state": "down"}, texts=["#member-rows th", "#member-rows .state"])
        self.assertEqual(list(seen.values()), [["node2", "node4"], ["up", "down"]])
        cluster.kill([cluster[1]])
        do(then={"#health": "Unreachable No node answers."})


class Present(BrowserCase):
    def test_an_outage_is_told_whole(self):
        cluster = self.new_cluster(3).start()
        self.client = self.client_of(cluster[0])
        self.put(b"k", b"v", w=3)
        do = self.browse(cluster[0])
        do(("fill", "#key", "k"), "#key-form button", ("waitForSelector", "#key-note:has-text('they agree')"),
           then={"#facts": "Each key has 3 copies"})
        cluster.kill(cluster.nodes[1:])
        do(("waitForSelector", "#key-note:has-text('1 of 3 owners answer')"), picture="outage", then={"#health": "Unavailable 2 nodes are down"})
        for width in 1280, 360:
            do(("setViewportSize", {"width": width, "height": 640}))
            self.assertEqual(self.browser.evaluate(CUT_OFF), [])
        cluster.kill()
        do(then={"#key-note.bad": "No node answers", "#busiest": "Not known", "#transfers-note": "Not known"})

    def test_failures_that_the_nodes_have_not_noticed(self):
        cluster = self.enterContext(Pretended(3))
        do = self.browse(cluster.nodes[0])
        do(then={"#node-rows tr:nth-child(3) .state": "up"})
        for node in cluster.nodes[1:]:
            node.silent = True
        do(then={"#health": "No answer node2, node3 do not answer this page.", "#detail": "this page reaches 1 of 3 nodes"})

    def test_a_rebalance_pushes_out_no_failure(self):
        cluster = self.enterContext(Pretended(3))
        do = self.browse(cluster.nodes[0])
        self.assertTrue(cluster.publisher.poll(1000 * SECONDS), "the dashboard has not subscribed")
        cluster.publish("peer", peer="node4", reachable=False)
        for number in range(300):
            cluster.publish("transfer", to="node%d" % number, phase="done")
            cluster.publish("log", level="notice", message="slot %d has moved" % number)
        for steps in [], [("reload",)]:
            seen = do(*steps, ("waitForSelector", "#event-rows li:has-text('slot 299 has')"), texts=["#event-rows li"])["#event-rows li"]
            self.assertEqual(len(seen), 201)
            self.assertIn("node4 does not answer", seen[-1])

    def test_a_day_keeps_its_past_and_ends_in_the_present(self):
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="cartwheel-")))
        subprocess.run(["cc", "-shared", "-fPIC", "-o", folder / "shift.so", "-xc", "-"], input=clock_shift.SHIFT, text=True, check=True)
        cluster = self.enterContext(Pretended(3))
        do = self.browse(cluster.nodes[0], env=environment(LD_PRELOAD=str(folder / "shift.so"), SHIFT_LINK=str(folder / "shift"),
                                                           SHIFT_SUSPENDS="yes"))
        shift = 0

        def skip(seconds):
            nonlocal shift
            shift += seconds
            (folder / "next").symlink_to(str(shift))
            os.replace(folder / "next", folder / "shift")

        def poll():
            """Waits until the dashboard has taken a further figure of each node that answers."""
            for node, seconds in [(node, node.seconds) for node in cluster.nodes if not node.silent]:
                wait_for(lambda node=node, seconds=seconds: node.seconds > seconds + 1, "a poll", SECONDS)

        def past(name):
            return [rate for rate in self.web.json("/api/history?span=day")["nodes"].get(name, {"writes": []})["writes"] if rate]
        do("#spans >> text=Day", then={WRITES + "strong": "300"})
        for hour in range(0, 24, 2):
            skip(7000)
            if hour == 12:
                cluster.nodes[2].member, cluster.nodes[2].silent = False, True
                removed = past("node3")
            poll()
        self.assertEqual(([node["name"] for node in self.web.status()["nodes"]], past("node3")), (["node1", "node2"], removed))
        self.assertGreaterEqual(len(removed), 7)
        do(("waitForSelector", WRITES + "path:nth-child(3)", {"state": "attached"}), picture="day",
           then={WRITES + "strong": "200", WRITES + ".most": "100 per nodeall nodes, now"})
        skip(601 - self.web.json("/api/history?span=day")["age"] % 600000 // 1000 + 120)
        poll()
        for span, last in ("Day", "24 h ago"), ("Hour", "1 h ago"), ("Minutes", ""):  # Each ends with the figures of now.
            do("#spans >> text=" + span, ("focus", WRITES + ".plot"), then={WRITES + ".times": last, WRITES + ".tip b:last-child": "200"})
        for _ in range(3):
            skip(200)
            poll()
        do(then={"#charts-title": "Last 10 minutes", WRITES + ".tip b:last-child": "200"})
        do("#spans >> text=Day")
        for node in cluster.nodes:
            node.silent = True
        skip(420)
        do(then={WRITES + "strong": "–", WRITES + ".times": "24 h agonow"})
        skip(25 * 3600)  # The span has one more step than a day.
        self.assertEqual(self.web.json("/api/history?span=day")["nodes"], {})

    def test_a_hundred_nodes(self):
        cluster = self.enterContext(Pretended(100, partitions=4096))
        do = self.browse(cluster.nodes[0])
        do(then={"#node-rows tr:nth-child(100) .state": "up", "#ring-note": "4,096 partitions", WRITES + "strong": "10,000"})
        seen = do(("hover", WRITES + ".plot"), texts=[WRITES + ".tip .tag"])
        self.assertEqual(len(seen[WRITES + ".tip .tag"]), 12)
        for node in cluster.nodes[50:]:
            node.silent = True
        do(("waitForSelector", "#health:has-text('and 45 more do not answer')"), then={"#marks .bad": "2,047 partitions"})


if __name__ == "__main__":
    harness.main()
