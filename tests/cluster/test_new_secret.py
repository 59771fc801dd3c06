#!/usr/bin/python3
"""test_new_secret.py - after a change of the secret, a node with the old one in its environment starts, and the page has events."""
import json
import os
import unittest.mock

import harness
from commands import environment
from harness import wait_for
from secure import SECONDS, Secure, new_secret
from web_gateway import Web


class NewSecret(harness.Case):
    options = None

    def test_nothing_is_left_behind(self):
        cluster = self.enterContext(Secure(1, n=1, r=1, w=1, interval=1000))
        old, new = new_secret(), new_secret()

        def restart(secret):
            if cluster[0].alive():
                cluster[0].stop()
            with unittest.mock.patch.dict(os.environ, CARTWHEEL_SECRET=secret):
                cluster.up()
            return json.loads(cluster.must("status", "--json")).get("restart_warnings", [])
        cluster.give(old)
        self.assertEqual(restart(old), [])
        cluster.give(old, new)
        token = wait_for(lambda: cluster.run("user", "add", "page", "--monitor").out.decode().strip(), "a token", SECONDS, pause=0.3)
        with Web(cluster[0], env=environment(CARTWHEEL_TOKEN=token)) as web:
            web.may_say = b"refuses the credentials"
            wait_for(lambda: web.status()["nodes"][0]["answers"], "the page", SECONDS, pause=0.3)
            cluster.must("secret", "finish", "--force")
            cluster.give(new)
            self.assertRegex(cluster.must("status"), "(?s)^healthy.*warning: node1 has an old secret in CARTWHEEL_SECRET")
            self.assertEqual(len(restart(old)), 1)
            events = web.connect()
            self.addCleanup(events.close)
            events.request("GET", "/api/events")
            stream = events.getresponse()

            def reloads():
                """Each SIGHUP is an event. Only the restarted node sends this one."""
                cluster.give(new)
                return b"the secret is unchanged" in stream.read1()
            wait_for(reloads, "an event after the change", SECONDS)
        self.assertEqual(restart(new), [])


if __name__ == "__main__":
    harness.main()
