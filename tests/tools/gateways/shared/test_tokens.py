#!/usr/bin/python3
# sanitized: yes
"""test_tokens.py - what a gateway with --users does with a token for its own sake (docs/operate/security.md)."""
import contextlib
import json
import statistics
import time
from http.client import HTTPConnection

import harness
from commands import environment
from harness import wait_for
from http_gateway import JSON, Gateway
from redis_gateway import RedisGateway
from secure import SECONDS, Secure, altered, new_secret

UNUSED_S = 21  # A gateway asks for the members each 10 s, and a node notes a use at most as often.


def readiness(address, token=""):
    """Returns the code of /ready, and whether it names the nodes' refusal."""
    with contextlib.closing(HTTPConnection(address, timeout=SECONDS)) as line:
        line.request("GET", "/ready", headers={"Authorization": "Bearer " + token})
        answer = line.getresponse()
        return answer.status, b"the nodes refuse this gateway" in answer.read()


class Tokens(harness.Case):
    options = None

    def secure(self):
        cluster = self.enterContext(Secure(1))
        cluster.give(new_secret())
        cluster.up()
        return cluster

    def test_a_token_is_not_used_after_its_clients_have_gone(self):
        cluster = self.secure()
        first, second = (cluster.must("user", action, "shop") for action in ("add", "rotate"))
        redis = RedisGateway(self, cluster.nodes, "--users")
        http = self.enterContext(Gateway(cluster[0].client_endpoint, arguments=("--users", "--timeout", "30000")))

        def use():
            wire = redis.connect()
            self.assertEqual([wire("AUTH", first), wire("PING"), wire("SET", "cart", "tea")], [b"OK", b"PONG", b"OK"])
            wire.close()
            self.assertEqual(http.ask("GET", "/keys/cart", Authorization="Bearer " + second)[::2], (200, b"tea"))

        def is_unused():
            [user] = json.loads(cluster.must("user", "list", "--json"))["users"]
            return time.time() > max(one["used"] for one in user["uses"]) / 1000 + UNUSED_S
        use()
        wait_for(is_unused, "the end of the tokens' use", SECONDS, pause=2)
        use()

    def test_the_log_tells_of_a_login_that_finds_no_room(self):
        cluster = self.secure()
        token, gateway = cluster.must("user", "add", "shop"), RedisGateway(self, cluster.nodes, "--users")
        wires = [gateway.connect() for _ in range(82)]
        replies = [wire.pipeline([("AUTH", altered(token, number=number))])[0][1] for number, wire in enumerate(wires)]
        self.assertEqual([reply.split()[0] for reply in replies], [b"OK"] * 80 + [b"TRYAGAIN"] * 2)
        # A second warning would fail the gateway's stop.
        self.assertIn(b"its limit of 80 tokens in use", gateway.process.stderr.readline())

    def test_a_user_is_served_while_the_gateways_own_credentials_are_refused(self):
        cluster = self.secure()
        token = cluster.must("user", "add", "shop")
        metrics = "%s:%d" % harness.host_port(harness.free_endpoints(1)[0])
        gateway = RedisGateway(self, cluster.nodes, "--users", "--timeout", "3000", "--metrics", metrics,
                               env=environment(CARTWHEEL_SECRET="open", CARTWHEEL_REDIS_PASSWORD="the password of before"))
        self.assertIn(b"the nodes refuse this gateway", gateway.process.stderr.readline())
        user, former = gateway.connect(), gateway.connect()
        former("AUTH", "the password of before")
        self.assertRegex(former.pipeline([["PING"]])[0][1], b"^TRYAGAIN the nodes refuse this gateway")
        for command, reply in (["AUTH", token], b"OK"), (["SET", "cart", "tea"], b"OK"), (["PING"], b"PONG"), (["DBSIZE"], 1):
            wait_for(lambda: user.pipeline([command])[0][1] == reply, command[0], SECONDS, pause=0.2)
        self.assertEqual(readiness(metrics), (503, True))

    def test_a_refused_gateway_is_ready_only_without_a_password(self):
        cluster = self.secure()
        token, password = cluster.must("user", "add", "shop"), "0123456789abcdef"
        for secret, variables, wanted in ((new_secret(), {}, (200, False)),
                                          (new_secret(), {"CARTWHEEL_REDIS_PASSWORD": password, "CARTWHEEL_HTTP_TOKEN": password}, (503, True))):
            variables["CARTWHEEL_SECRET"] = secret
            metrics = "%s:%d" % harness.host_port(harness.free_endpoints(1)[0])
            redis = RedisGateway(self, cluster.nodes, "--users", "--timeout", "3000", "--metrics", metrics, env=environment(**variables))
            http = self.enterContext(Gateway(cluster[0].client_endpoint, arguments=("--users",), env=variables))
            if wanted[1]:
                self.assertIn(b"the nodes refuse this gateway", redis.process.stderr.readline())
            for address in metrics, http.url.removeprefix("http://"):
                wait_for(lambda: readiness(address, token) == wanted, "/ready with %d" % wanted[0], SECONDS, pause=0.2)

    def test_a_user_with_many_tokens_and_requests_gets_half_of_the_threads(self):
        cluster = self.secure()
        job = [cluster.must("user", action, "job") for action in ("add", "rotate", "rotate", "rotate")]
        shop = cluster.must("user", "add", "shop")
        http = self.enterContext(Gateway(cluster[0].client_endpoint, arguments=("--users", "--timeout", "30000")))

        def count(token):
            line = http.connect()
            self.addCleanup(line.close)
            line.request("PATCH", "/keys/turns", '[{"op": "add", "field": "n"}]', {"Authorization": "Bearer " + token, **JSON})
            return line
        for token in (*job, shop):
            self.assertEqual(count(token).getresponse().status, 200)
        cluster[0].pause()
        lines = [count(token) for token in 100 * job + 100 * [shop]]
        http.ask("GET", "/openapi.json")  # The gateway has then read the earlier requests.
        cluster[0].resume()
        turns = [json.load(line.getresponse())["counts"][0] for line in lines]
        # It is about 120. With a share for each token it would be 250, and in the order of arrival 450.
        self.assertLess(statistics.median(turns[-100:]), 200)


if __name__ == "__main__":
    harness.main()
