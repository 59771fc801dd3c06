#!/usr/bin/python3
"""test_gateways.py - `cartwheel status` lists the Redis and HTTP gateways."""
import json
import types

import harness
from cluster import ClusterCase, ask
from commands import Ran, environment
from harness import wait_for
from http_gateway import Gateway
from redis_gateway import RedisGateway
from secure import Secure, TokenClient, new_secret

SECONDS = 90
REPORT = harness.pack({"name": "host", "address": "redis://somewhere:1"})


def url(gateway):
    return "redis://%s:%d" % gateway.address


def listed(run, *addresses):
    """Waits until `status` has exactly these gateways, and returns it."""
    def found():
        status = json.loads(run("status", "--json").out)
        return sorted(one["address"] for one in status["gateways"] if not one["stopped"]) == sorted(addresses) and status
    return wait_for(found, "the gateways %s" % (addresses,), SECONDS, pause=0.5)


class Gateways(ClusterCase):
    shape = None

    def test_any_member_lists_them_also_while_one_is_down(self):
        cluster = self.new_cluster(3).start()
        cluster.kill([cluster[2]])
        cluster.wait_down(cluster[2])

        def run(*words):
            return Ran("--node", cluster[0].client_endpoint, "--timeout", "30000", *words)
        first = RedisGateway(self, cluster[:1], "--exact", "stock:*", "--exact", "money:*", "--sessions", "express")
        same = RedisGateway(self, cluster[1:2], "--exact", "money:*", "--exact", "stock:*", "--exact", "money:*", "--relaxed", "sess:*")
        with Gateway(cluster[1].client_endpoint) as http:
            self.assertNotIn("gateways_warning", listed(run, url(first), url(same), http.url))
        other = RedisGateway(self, cluster[:1], "--relaxed", "stock:*", "--exact", "money:*")
        listed(run, url(first), url(same), url(other))
        lines = (r"\ngateway: %s on \S+, version \d\S+, with --timeout 30000 --relaxed 'stock:\*' --exact 'money:\*'\n" % url(other) +
                 r"(gateway: .*\n)*warning: the Redis gateways differ in --relaxed or --exact")
        wait_for(lambda: harness.re.search(lines, run("status").out.decode()), "the warning", SECONDS, pause=0.5)
        for wrong in b"\xc1", harness.pack({"name": "host"}), harness.pack({"name": "h" * 999, "address": "a"}):
            reply = ask(cluster[0], SECONDS, op="ping", gateway=wrong)
            self.assertEqual((reply["status"], reply["message"][:8]), ("bad_request", "gateway:"))

    def test_a_node_lists_hundreds_and_says_when_it_is_full(self):
        cluster = self.new_cluster(2).start()
        client, addresses = self.client_of(cluster[1]), ["redis://somewhere:%d" % number for number in range(513)]

        def status_after(count, *words):
            for address in addresses[:count]:
                client.send({"op": "ping", "gateway": harness.pack({"name": "host", "address": address})})
                self.assertEqual(client.receive(SECONDS)["status"], "ok")
            return Ran("--node", cluster[0].client_endpoint, "--timeout", "30000", "status", *words).out.decode()
        status = json.loads(status_after(300, "--json"))
        self.assertEqual(sorted(one["address"] for one in status["gateways"]), sorted(addresses[:300]))
        self.assertEqual(status.keys() & {"more_gateways", "gateways_limit_warning"}, set())
        self.assertEqual(len(ask(cluster[1], SECONDS, op="status")["gateways"]), 64, "the others are in more_gateways")
        wait_for(lambda: "warning: the node %s has reached its limit of 512 gateways" % cluster[1].name in status_after(513), "the warning", SECONDS)

    def test_a_secure_node_needs_credentials_and_a_report_is_no_use_of_them(self):
        cluster = self.enterContext(Secure(1, n=1, r=1, w=1))
        cluster.give(new_secret())
        cluster.up()
        tokens = types.SimpleNamespace(**{name: cluster.must("user", "add", name) for name in ("idle", "shop")})
        gateway = RedisGateway(self, cluster.nodes, "--users", env=environment())
        reporter = TokenClient(cluster[0].client_endpoint, tokens.idle)
        self.addCleanup(reporter.close)
        self.assertEqual(reporter.op("ping", gateway=REPORT)["status"], "ok")

        def rows():
            return {one["address"]: one for one in json.loads(cluster.must("status", "--json"))["gateways"]}
        self.assertEqual(list(rows()), ["redis://somewhere:1"])
        wire = gateway.connect()
        wait_for(lambda: wire.pipeline([["AUTH", tokens.shop]]) == [("+", b"OK")], "the login", SECONDS)
        self.assertIn("--users", wait_for(lambda: rows().get(url(gateway)), "the gateway", SECONDS, pause=0.5)["options"])
        wire.close()
        wait_for(lambda: url(gateway) not in rows(), "the gateway to be left out", SECONDS, pause=1)
        users = json.loads(cluster.must("user", "list", "--json"))["users"]
        self.assertEqual({user["name"]: bool(user["uses"][0]["used"]) for user in users}, {"idle": False, "shop": True})


if __name__ == "__main__":
    harness.main()
