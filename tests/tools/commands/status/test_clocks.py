#!/usr/bin/python3
# tier: release
# sharded: all
"""test_clocks.py - `status`, the page and the metrics report a clock that is far off, and expired values that stay because a member
is away. One wrong clock ends nothing. Environment as for test_cli.py; `cc` builds a library that shifts the wall clock of a node.
"""
import os
import subprocess
import tempfile

import harness
from cluster import ClusterCase, ask, seeds_all, shards_of
from commands import DONE, Ran
from harness import wait_for
from web_gateway import Web, parse_metrics

SHIFT = """
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>
int clock_gettime (clockid_t clock, struct timespec *time)
{
    int result = (int) syscall (SYS_clock_gettime, clock, time);
    time->tv_sec += clock == CLOCK_REALTIME ? SECONDS : 0;
    return result;
}
"""
SECONDS = 30


class Clocks(ClusterCase):
    def shift(self, node, seconds):
        """From the node's next start on."""
        library = os.path.join(self.enterContext(tempfile.TemporaryDirectory(prefix="cartwheel-")), "shift.so")
        subprocess.run(["cc", "-shared", "-fPIC", "-DSECONDS=%d" % seconds, "-o", library, "-xc", "-"], input=SHIFT, text=True, check=True)
        node.environment = {"LD_PRELOAD": library}

    def said(self, node):
        ran = Ran("--node", node.client_endpoint, "status")
        self.assertEqual(ran.status, DONE, ran)
        return ran.out.decode().partition("\nas ")[0]

    def wait_said(self, node, start, words):
        wait_for(lambda: (text := self.said(node)).startswith(start) and words in text, "%s to say %r" % (node.name, words), SECONDS, 0.1)

    def metric(self, web, name):
        samples = parse_metrics(web.ask("/metrics")[2].decode())[0].get(name, {})
        return [samples.get('node="node%d"' % number) for number in (1, 2, 3)]

    def test_a_clock_that_is_far_off(self):
        cluster = self.new_cluster(3, seeds=seeds_all)
        self.shift(cluster[0], 20)  # within the tolerance
        self.shift(cluster[2], 7200)
        cluster.start()
        web = self.enterContext(Web(cluster[0]))
        for seconds, words in ((7200, "2 hours ahead of"), (-3 * 86400, "3 days behind")):
            if seconds < 0:
                cluster[2].stop()
                self.shift(cluster[2], seconds)
                cluster[2].start()
            words = "; the clock of node3 is %s the others, so" % words
            for node in cluster.nodes:
                self.wait_said(node, "degraded: ", words)
            wait_for(lambda: words in web.status()["health"], "the page to say so", SECONDS)
            wait_for(lambda: {node["name"] for node in web.status()["nodes"] if "clock_offset" in node}
                     == {shard.name for shard in shards_of(cluster[2:])}, "its row", SECONDS)
            wait_for(lambda: abs((self.metric(web, "cartwheel_clock_offset_seconds")[2] or 0) - seconds) < 60, "the metric", SECONDS)
        cluster[2].environment = None
        cluster[2].restart()
        for node in cluster.nodes:
            self.wait_said(node, "healthy: ", "3 of 3")
            self.assertNotIn("clock", self.said(node))

    def test_one_wrong_clock_ends_nothing(self):
        cluster = self.new_cluster(3, seeds=seeds_all).start()
        right, wrong = cluster[0], cluster[2]

        def must(node, op, key, **fields):
            reply = ask(node, SECONDS, op=op, key=key, timeout=20000, **fields)
            self.assertEqual(reply["status"], "ok", reply)
            return reply
        for seconds in 7200, -7200:
            count, session = b"count %d" % seconds, b"session %d" % seconds
            wrong.stop()
            self.shift(wrong, seconds)
            wrong.start()
            cluster.wait_ready()
            self.wait_said(wrong, "degraded: ", "the clock of node3 is")
            must(right, "add", count, amount=500, ttl=3600, w=3)
            self.assertEqual(must(wrong, "add", count, w=3)["count"], 501)
            must(wrong, "put", session, value=b"anna", ttl=3600, w=3)
            for node in right, wrong:
                self.assertEqual(must(node, "get", count)["count"], 501)
                for key in count, session:
                    self.assertAlmostEqual(must(node, "ttl", key)["ttl_ms"], 3600000, delta=300000)

    def test_of_two_clocks_each_node_names_the_other(self):
        cluster = self.new_cluster(2, seeds=seeds_all)
        self.shift(cluster[1], 420)
        cluster.start()
        self.wait_said(cluster[0], "degraded: ", "the clock of node2 is 7 minutes ahead")
        self.wait_said(cluster[1], "degraded: ", "the clock of node1 is 7 minutes behind")

    def test_expired_values_stay_while_a_member_is_away(self):
        """node1 still knows the clock of node3, and node2 has lost it with its restart."""
        cluster = self.new_cluster(3, seeds=seeds_all).start()
        first, second, third = cluster.nodes
        words = "expired values stay on disk while node3 is down"
        self.assertEqual(ask(first, 10, op="put", key=b"long", value=b"v", ttl=3600, w=3)["status"], "ok")
        cluster.kill([third])
        second.restart()
        self.wait_said(second, "degraded: ", "not node3")
        self.assertNotIn("expired", self.said(second))
        self.assertEqual(ask(first, 10, op="put", key=b"short", value=b"v", ttl=1)["status"], "ok")
        self.wait_said(second, "degraded: ", words)
        self.assertNotIn("expired", self.said(first))
        with Web(first) as web:
            wait_for(lambda: words in web.status()["health"], "the page to say so", SECONDS)
            wait_for(lambda: self.metric(web, "cartwheel_expiry_blocked") == [0, 1, None], "the metric", SECONDS)
        with open(second.log) as log:
            self.assertEqual(log.read().count(words), 1)
        third.start()
        self.wait_said(second, "healthy: ", "3 of 3")
        wait_for(lambda: "expired" not in self.said(second), "the note to go", SECONDS)

    def test_overdue_purges_are_reported_by_each_owner(self):
        cluster = self.new_cluster(3, seeds=seeds_all).start()
        self.assertEqual(ask(cluster[0], 10, op="put", key=b"short", value=b"v", ttl=3600, w=3)["status"], "ok")
        cluster.stop()
        for node in cluster[:2]:
            self.shift(node, 11 * 3600)
        cluster.start([0, 1])
        words = "h for their purge on %s, because node3 is down"
        with Web(cluster[0]) as web:
            for node in cluster[:2]:
                self.wait_said(node, "degraded: ", words % node.name)
            wait_for(lambda: "for their purge" in web.status()["health"], "the page to say so", SECONDS)
            wait_for(lambda: [round((seconds or 0) / 3600) for seconds in self.metric(web, "cartwheel_purge_overdue_seconds")]
                     == [10, 10, 0], "the metric", SECONDS)
            self.shift(cluster[2], 11 * 3600)
            cluster[2].start()
            wait_for(lambda: self.metric(web, "cartwheel_purge_overdue_seconds") == [0, 0, 0], "the metric to fall", SECONDS)


if __name__ == "__main__":
    harness.main()
