#!/usr/bin/python3
# tier: release
"""test_short_lived.py - sessions, limits and released locks leave all disks with default settings, and other tombstones stay.

The ages that a purge needs are constants of the protocol, so the test waits for about three minutes.
"""
import harness
from cluster import ClusterCase, ask
from harness import REPLY_SECONDS, wait_for
from redis_gateway import RedisGateway

KEYS = 100
GONE_SECONDS = 240  # docs/operate/disk-space.md, Space of deleted keys


class ShortLived(ClusterCase):
    def test_they_leave_all_disks_within_four_minutes(self):
        cluster = self.new_cluster(4, n=3, r=2, w=2, partitions=16)
        cluster.start()
        redis = RedisGateway(self, cluster.nodes).connect()
        for index in range(KEYS):
            for line in ("SET session:% anna EX 1", "INCR limit:%", "EXPIRE limit:% 1", "SET lock:% ben NX EX 5", "DEL lock:%"):
                self.assertIn(redis(*line.replace("%", str(index)).split()), (b"OK", 1))
        self.assertEqual(ask(cluster[0], op="put", key=b"value", value=b"v", ttl=1)["status"], "ok")
        for line in ("SET kept a", "SET deleted a", "DEL deleted"):
            redis(*line.split())

        def rows():
            replies = [ask(node, REPLY_SECONDS, op="stats") for node in cluster.nodes]
            return None not in replies and [sum(reply[name] for reply in replies) for name in ("keys", "tombstones")]
        wait_for(lambda: rows() == [3, 3], "all rows to go but those of `kept` and `deleted`", GONE_SECONDS, pause=1)
        self.assertEqual([redis("GET", "kept"), redis("INCR", "limit:0"), redis("SET", "lock:0", "eve", "NX")], [b"a", 1, b"OK"])
        cluster.stop()


if __name__ == "__main__":
    harness.main()
