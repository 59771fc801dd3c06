#!/usr/bin/python3
"""test_prefixes.py - `cartwheel prefixes` and /api/prefixes estimate what fills the disk."""
import json

import harness
from cluster import ClusterCase
from commands import DONE, Ran
from web_gateway import Web

GROUPS = [(b"shop:cart:%d", 600, 2000, {}), (b"shop:session:%d", 1200, 500, {"ttl": 9000}), (b"\xff\3log/%d", 200, 100, {})]


class Prefixes(ClusterCase):
    shape = None

    def test_sizes_and_what_never_expires(self):
        cluster = self.new_cluster(1).start()
        self.client = self.client_of(cluster[0])

        def run(*words):
            ran = Ran("--node", cluster[0].client_endpoint, "--timeout", "30000", "prefixes", *words)
            self.assertEqual(ran.status, DONE, ran)
            return ran.out.decode()

        def rows(*words, sample="9999"):
            result = json.loads(run("--json", "--sample", sample, *words))
            self.assertEqual(result["estimate"], sample != "9999")
            return {(row["database"], row["prefix"]): row for row in result["prefixes"]}
        self.assertEqual(rows(), {})
        self.assertRegex(run(), r"\n\(all\) +0 ")
        list(cluster.bulk(cluster[0], ({"op": "put", "key": name % number, "value": b"v" * size, **more}
                                       for name, count, size, more in GROUPS for number in range(count))))
        self.put(b"half:1", b"v" * 5000, field=b"stays")
        self.put(b"half:1", b"v" * 5000, field=b"goes", ttl=9000)
        self.put(b"renewed:1", b"v")
        self.ok("expire", key=b"renewed:1", ttl=9000)
        whole = rows()
        self.assertEqual([(group, row["keys"], round(row["lasting_bytes"] / row["bytes"], 1)) for group, row in whole.items()],
                         [((0, "shop:"), 1800, 0.6), ((3, "log/"), 200, 1), ((0, "half:"), 1, 0.5), ((0, "renewed:"), 1, 0)])
        self.assertTrue(1800000 < whole[0, "shop:"]["bytes"] < 1800000 + 1800 * 150, whole)
        sampled = rows(sample="500")[0, "shop:"]  # The keys' hashes are fixed, and so is the sample.
        for figure in "keys", "bytes", "lasting_bytes":
            self.assertAlmostEqual(sampled[figure] / whole[0, "shop:"][figure], 1, delta=0.2)
        self.assertEqual({group: (row["keys"], row["lasting_bytes"] // row["bytes"]) for group, row in rows("--prefix", "shop:").items()},
                         {(0, "shop:cart:"): (600, 1), (0, "shop:session:"): (1200, 0)})
        self.assertEqual(list(rows("--database", "3")), [(3, "log/")])
        self.assertEqual(rows("--database", "0", "--prefix", "log"), {})
        self.assertRegex(run("--sample", "500"), r"^This is an estimate from 500 keys.*\n\nPREFIX +DATABASE .* NEVER EXPIRES\nshop: +0 ")
        self.assertRegex(run("--prefix", "shop:", "--sample", "9999"), r"\n\nPREFIX +KEYS .* NEVER EXPIRES\nshop:cart: +600 ")
        with Web(cluster[0]) as web:
            web.wait_state("healthy")
            self.assertEqual(web.json("/api/prefixes?prefix=shop:")["prefixes"][0]["prefix"][:5], "shop:")
            self.assertEqual(web.ask("/api/prefixes", headers={"Via": "proxy"})[0], 403)


if __name__ == "__main__":
    harness.main()
