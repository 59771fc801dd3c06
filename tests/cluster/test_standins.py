#!/usr/bin/python3
# tier: short
"""test_standins.py - the owners of some keys die one after another, and each time what is left takes the next write. In the
end nobody who lives owns them, and who stood in for one owner is asked for another: whatever a node was given is read."""
import harness
from cluster import ClusterCase, ask

PARTITIONS = 16
KEYS = 6


class InTurn(ClusterCase):
    """Five nodes, n = 3, r = w = 2."""

    def draw_keys(self, cluster):
        """Keys of one partition, and the names of its owners."""
        keys = {}
        for _ in range(100 * PARTITIONS):
            key = self.new_key()
            reply = ask(cluster[0], op="inspect", key=key)
            keys.setdefault(reply["partition"], []).append(key)
            if len(keys[reply["partition"]]) == KEYS:
                return keys[reply["partition"]], [replica["node"] for replica in reply["replicas"]]
        raise AssertionError("no partition has %d keys" % KEYS)

    def test_writes_outlive_all_owners(self):
        cluster = self.new_cluster(5, partitions=PARTITIONS)
        cluster.start()
        keys, names = self.draw_keys(cluster)
        # The last slot's first: who is asked for a slot in the end then has its hints for those behind it.
        owners = [node for name in reversed(names) for node in cluster.nodes if node.name == name]
        rest = [node for node in cluster.nodes if node.name not in names]
        self.assertEqual((len(owners), len(rest)), (3, 2))
        self.client = self.client_of(rest[0])
        written = {key: [(self.put(key, b"first", w=3), b"first")] for key in keys}
        for turn, owner in enumerate(owners):
            owner.kill()
            cluster.wait_down(owner, by=rest)
            for number, key in enumerate(keys if turn < 2 else []):
                value = b"after death %d" % (turn + 1)
                if number % 2:  # what replaces the former value, and what stands beside it
                    written[key] = [(self.put(key, value, w=3, context=written[key][-1][0]), value)]
                else:
                    written[key].append((self.put(key, value, w=3), value))
        for node in rest:
            self.client = self.client_of(node)
            for key in keys:
                for _ in range(4):  # whom it asks for which slot goes by turn
                    reply = self.get(key)
                    self.assertEqual(reply["status"], "ok", reply)
                    self.assertEqual(sorted(reply["values"]), sorted(value for _, value in written[key]))
        for owner in owners:
            owner.launch()
        cluster.wait_ready()
        cluster.wait_drained()
        cluster.wait_equal(keys)
        for key in keys:
            self.assertEqual(sorted(self.get(key)["values"]), sorted(value for _, value in written[key]))
        cluster.stop()


if __name__ == "__main__":
    harness.main()
