#!/usr/bin/python3
# tier: release
# queue: patient
"""test_ended_keys.py - a key that was made to end sooner stays away after `import --merge`, and a new one leaves no tombstone.

The age that a purge needs is a constant of the protocol, so this takes about three minutes.
"""
import os
import time

import cartwheel
import harness
import test_follow
from cluster import ask

NEW_SECONDS = 5  # docs/reference/edge-cases.md, Expired keys get no grace
PURGED_SECONDS = 240  # docs/operate/disk-space.md, Space of deleted keys


class EndedKeys(test_follow.Case):
    def test_they_stay_away_after_the_purges(self):
        cluster = self.new_cluster(3, n=3, r=2, w=2, partitions=4).start()
        node = cluster[0]
        store = self.enterContext(cartwheel.Client(node.client_endpoint, timeout=20))
        store.set("expired", "open")
        store.set("replaced", "open")
        store.set("session", "open", ttl=3600)
        store.set_fields("cart", {"milk": "1", "eggs": "6"})
        store.add("count", 3)
        old = time.time() + NEW_SECONDS
        file = os.path.join(node.folder, "cluster.export")
        self.command(node, "export", file)
        harness.wait_for(lambda: time.time() > old, "the versions to be old")
        store.set("replaced", "closed", ttl=1)
        for key in "expired", "session", "cart", "count":
            self.assertTrue(store.expire(key, 1))
        closed = "replaced", "expired", "session", "cart", "count"
        for number in range(10):  # Once these are purged, the closed keys have had their turn too.
            store.add(f"limit/{number}")
            store.expire(f"limit/{number}", 2)

        def left():
            return [(stats["keys"], stats["tombstones"]) for stats in (ask(one, op="stats") for one in cluster.nodes)]

        harness.wait_for(lambda: max(left()) <= (0, len(closed)), "the rate limits to be purged", 2 * PURGED_SECONDS, pause=0.5)
        self.assertEqual(left(), [(0, len(closed))] * 3)
        self.command(node, "import", "--merge", file)
        self.assertEqual([key for key in closed if store.exists(key)], [])


if __name__ == "__main__":
    harness.main()
