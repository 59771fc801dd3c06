#!/usr/bin/python3
# sanitized: yes
"""test_auth.py - a gateway with the credentials of a secure cluster does not lend its rights to callers without a password."""
import harness
from commands import USAGE, Ran, environment
from redis_gateway import RedisGateway
from secure import Secure, new_secret
from web_gateway import TOKEN, Web, absent_node, free_port, token_file


class Auth(harness.Case):
    options = None

    @classmethod
    def setUpClass(cls):
        cls.cluster = Secure(1, n=1, r=1, w=1)
        cls.addClassCleanup(cls.cluster.close)
        cls.cluster.give(new_secret())
        cls.cluster.up()
        cls.cluster.must("put", "cart:anna", "milk")
        cls.secret = environment(CARTWHEEL_SECRET=cls.cluster.secret)
        cls.reader, cls.monitor = (environment(CARTWHEEL_TOKEN=cls.cluster.must("user", "add", *words.split()))
                                   for words in ("shop --read-only --prefix cart:", "page --monitor"))

    def test_none_starts_without_a_password(self):
        for kind in "redis", "http", "web":
            for env in self.secret, self.reader:
                ran = Ran(kind, "--node", self.cluster[0].client_endpoint, "--listen", "%s:%d" % (harness.address(), free_port()),
                          "--timeout", "20000", env=env)
                self.assertEqual(ran.status, USAGE, ran)
                self.assertRegex(ran.err, "a password is required.*add --no-password")

    def test_no_password_accepts_the_risk_only_on_loopback(self):
        self.assertEqual(RedisGateway(self, self.cluster.nodes, "--no-password", env=self.reader).connect()("GET", "cart:anna"), b"milk")
        ran = Ran("redis", "--no-password", "--listen", "0.0.0.0:%d" % free_port(), env=self.reader)
        self.assertIn("because other machines can reach", ran.err)

    def test_a_dashboard_inspects_keys_only_with_its_password(self):
        path = "/api/inspect?key=cart:anna"
        for env, more in (self.monitor, ()), (self.secret, ("--no-password",)), (self.secret, ("--token", token_file(self))):
            with Web(self.cluster[0], more=more, env=env) as web:
                web.wait_state("healthy")
                self.assertEqual([web.ask(path, headers=headers)[0] for headers in ({}, {"Authorization": "Bearer wrong"})], [403, 403])
                self.assertEqual(web.ask(path, headers={"Authorization": "Bearer " + TOKEN})[0], 200 if "--token" in more else 403)

    def test_a_dashboard_with_a_token_starts_while_the_nodes_are_down(self):
        with Web(absent_node(), env=self.monitor) as web:
            self.assertEqual(web.ask("/")[0], 200)


if __name__ == "__main__":
    harness.main()
