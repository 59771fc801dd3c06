#!/usr/bin/python3
# tier: release
"""test_withdrawal.py - withdrawn access is withdrawn, or the command fails (docs/operate/security.md)."""
import json
import signal
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import certificates
import harness
import releases
from commands import DONE, LATE, REFUSED
from harness import wait_for
from secure import SECONDS, Secure, TokenClient, new_secret


class Withdrawal(harness.Case):
    options = None

    def secure(self, *programs):
        cluster = self.enterContext(Secure(len(programs)))
        for node, program in zip(cluster.nodes, programs):
            node.program = program
        cluster.give(new_secret())
        cluster.up()
        return cluster

    def expect_failures_until_confirmed(self, cluster):
        gone, old = cluster.must("user", "add", "gone"), cluster.must("user", "add", "shop")
        new = cluster.must("user", "rotate", "shop")
        removals = ("user", "remove", "gone"), ("user", "remove", "shop", "--old")
        cluster[2].pause()
        try:
            for node, removal in enumerate(removals):
                ran = cluster.run(*removal, "--json", node=node, timeout=4000)
                self.assertEqual((ran.status, json.loads(ran.out)["pending"]), (LATE, ["node3"]), ran)
                self.assertRegex(ran.err, r"(?s)node3 has not confirmed.*only cut off, stop it")
            for node in 0, 1:
                self.assertEqual([cluster.run("ring", token=token, node=node).status for token in (gone, old, new)], [REFUSED, REFUSED, DONE])
        finally:
            cluster[2].resume()
        cluster.up()
        for removal in removals:
            cluster.must(*removal)
        self.assertEqual([cluster.run("ring", token=token, node=2).status for token in (gone, old, new)], [REFUSED, REFUSED, DONE])

    def test_a_removal_fails_until_all_members_have_it(self):
        cluster = self.secure(None, None, None)
        self.expect_failures_until_confirmed(cluster)
        cluster[2].kill()
        self.assertEqual(cluster.run("user", "remove", "shop", timeout=4000).status, LATE)
        wait_for(lambda: cluster.run("remove", "node3").status == DONE, "the node's removal", SECONDS, pause=0.5)
        wait_for(lambda: cluster.run("user", "remove", "shop").status == DONE, "the user's removal", SECONDS, pause=0.5)

    def test_beside_the_last_release(self):
        if not releases.LAST:
            self.skipTest("`make last-release` has not run")
        self.expect_failures_until_confirmed(self.secure(releases.LAST, None, releases.LAST))

    def test_a_node_that_is_behind_removes_what_it_learns(self):
        """Gossip takes the removal from its mailbox before it reads of the rotation."""
        cluster = self.secure(None, None)
        old = cluster.must("user", "add", "shop")
        chief = TokenClient(cluster[1].client_endpoint, cluster.must("user", "add", "chief", "--operator"))
        self.addCleanup(chief.close)
        idle = chief.op("stats")["in_flight"]
        with ThreadPoolExecutor() as pool, cluster[1].thread_paused("gossip"):
            new = cluster.must("user", "rotate", "shop", timeout=1500)
            removal = pool.submit(cluster.run, "user", "remove", "shop", "--old", node=1)
            wait_for(lambda: chief.op("stats")["in_flight"] > idle, "the removal to arrive")
        self.assertEqual(removal.result().status, DONE, removal.result())
        self.assertEqual([cluster.run("ring", token=token).status for token in (old, new)], [REFUSED, DONE])

    def test_an_operator_removes_its_own_token(self):
        cluster = self.secure(None)
        token = cluster.must("user", "add", "chief", "--operator")
        cluster.must("user", "remove", "chief", token=token)
        self.assertEqual(cluster.run("ring", token=token).status, REFUSED)

    def test_a_node_without_a_certificate_loses_its_connections(self):
        cluster = self.enterContext(Secure(3))
        folder = Path(cluster[0].folder)
        certificates.set_up(folder)
        for node in cluster.nodes:
            node.settings |= {"security/curve": "yes", "security/certificate": "%s/%s.cert" % (folder, node.name),
                              **{"security/" + name: str(folder / name) for name in ("nodes", "clients", "operators")}}
            node.launch()

        def writes(node, w):
            return cluster.run("--certificate", folder / "shop.cert", "--server-key", folder / ("node%d.cert" % (node + 1)),
                               "put", "cart", "milk", "--r", "1", "--w", str(w), "--strict", node=node, timeout=2000).status == DONE

        def move(source, target):
            source.rename(target)
            for node in cluster.nodes[:2]:
                before = node.errors().count("certificates reloaded")
                node.process.send_signal(signal.SIGHUP)
                wait_for(lambda: node.errors().count("certificates reloaded") > before, "the reload")

        wait_for(lambda: writes(0, 3) and writes(2, 3), "the cluster", SECONDS, pause=0.3)
        move(folder / "nodes/node3.cert", folder / "aside")
        wait_for(lambda: not writes(2, 2), "the others to refuse the writes of node3")
        wait_for(lambda: not writes(0, 3), "node1 to send nothing to node3")
        wait_for(lambda: writes(0, 2), "the others to reach each other")
        move(folder / "aside", folder / "nodes/node3.cert")
        wait_for(lambda: writes(0, 3) and writes(2, 3), "node3 to return", SECONDS, pause=0.3)


if __name__ == "__main__":
    harness.main()
