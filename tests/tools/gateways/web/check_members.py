#!/usr/bin/python3
"""check_members.py - `make suite OF=web`: the dashboard says of copies and changes only what the cluster has done.

browser.py has the environment.
"""
import signal

import harness
from browser import BrowserCase
from check_failures import plan
from commands import Ran, start
from harness import wait_for
from web_gateway import TOKEN, free_port

SECONDS = 60
RELOAD = ("reload",), ("fill", "#token", TOKEN), "#token-form button"


class MembersCase(BrowserCase):
    def command(self, node, *words):
        ran = Ran("--node", node.client_endpoint, *words)
        self.assertEqual(ran.status, 0, ran.err)
        return ran.out.decode()

    def fail_node(self, cluster, index):
        cluster.kill([cluster[index]])
        cluster.wait_down(cluster[index], seconds=SECONDS)

    def pause(self, nodes, verb="pause"):
        for node in nodes:
            self.command(node, verb, "all")


class Copies(MembersCase):
    def test_a_rebuild_is_counted_and_is_a_warning(self):
        cluster = self.new_cluster(4, settings={"cluster/partitions": 16}).start()
        do = self.unlock(cluster[0], "members")
        do(then={"#facts": "Each key has 3 copies (r = 2, w = 2)."})
        self.pause(cluster.nodes[:3])
        self.fail_node(cluster, 3)
        do(("waitForSelector", "#facts:has-text('Each key has up to 3 copies')"),
           *plan("remove", "node4"), "#order-send",
           then={"#order-note": "node4 is removed. The other members rebuild", "#summary.warn #health": "Degraded 3 nodes are rebuilding",
                 "#facts": "Each key has 2 copies in 12 of 16 partitions, and 3 in the others"})
        self.assertEqual(Ran("--node", cluster[0].client_endpoint, "status", "--ready").status, 3)
        self.pause(cluster.nodes[:3], "resume")
        do(*RELOAD, then={"#order-note": "node4 is removed, and the rebuild is done", "#facts": "Each key has 3 copies ("})
        cluster.kill()
        do(then={"#health": "Unreachable No node answers", "#facts": "The number of copies is not known"})

    def test_each_region_has_its_own_count(self):
        cluster = self.new_cluster(0, n=2, r=1, w=1, settings={"cluster/partitions": 16})
        for name in "eu1", "eu2", "us1", "us2", "us3":
            cluster.add(name=name, settings={"node/region": name[:2]})
        cluster.set_seeds()
        cluster.start()
        self.command(cluster[0], "--timeout", "60000", "replicas", "eu=2", "us=2")
        do = self.unlock(cluster[0], "members")
        do(then={"#facts": "Each key has 2 copies in eu, 2 copies in us."})
        self.pause(cluster.nodes[2:4])
        self.fail_node(cluster, 4)
        do(*plan("remove", "us3"), "#order-send",
           then={"#order-note": "us3 is removed. The other", "#facts": "Each key has 2 copies in eu, 1 copy in us in 1", "#summary.warn #health": "Degraded"})
        self.pause(cluster.nodes[2:4], "resume")
        do(then={"#order-note": "us3 is removed, and the rebuild is done", "#facts": "Each key has 2 copies in eu, 2 copies in us."})
        self.fail_node(cluster, 3)
        do(*plan("remove", "us2"), ("evaluate", "document.getElementById('consent').value = 'us2'"), "#order-send",
           then={"#order-note": "us2 is removed. Too few nodes remain", "#facts": "Each key has 2 copies in eu, 1 copy in us."})


class Ends(MembersCase):
    def test_nothing_is_rebuilt_without_a_node_for_it(self):
        cluster = self.new_cluster(3).start()
        do = self.unlock(cluster[0], "members")
        self.fail_node(cluster, 2)
        ended = {"#order-note": "node3 is removed. Too few nodes remain to rebuild its copies", "#facts": "Each key has 2 copies ("}
        do(*plan("remove", "node3"), "#order-send", then=ended)
        do(*RELOAD, then=ended)

    def test_a_cancelled_leave_and_a_removal(self):
        cluster = self.new_cluster(4).start()
        do = self.unlock(cluster[0], "members")
        self.client = self.client_of(cluster[0])
        for number in range(200):  # A pause holds up only slots that have keys.
            self.put(b"%d" % number, b"v")
        self.pause(cluster.nodes)
        do(*plan("leave", "node4"), "#order-send", then={"#order-note": "node4 is moving its data"})
        self.command(cluster[3], "leave", "--cancel")
        do(then={"#order-note": "node4 stays a member, because its leave was cancelled"})
        do(*plan("leave", "node4"), "#order-send", then={"#order-note": "node4 is moving its data"})
        self.fail_node(cluster, 3)
        self.pause(cluster.nodes[:3], "resume")
        self.command(cluster[0], "remove", "node4")
        do(then={"#order-note": "node4 is removed, and the rebuild is done"})

    def test_a_join_through_a_wrong_endpoint(self):
        cluster = self.new_cluster(2, n=1, r=1, w=1)
        old, new = cluster.nodes
        new.settings.update({"cluster/join": "manual", "cluster/seeds": ""})
        new.launch()
        old.start()
        cluster.wait_ready([old], members=["node1"])
        do = self.unlock(old, "members")
        do(("fill", "#join-name", "node2"), "#plan-send", ("fill", "#join-endpoint", new.client_endpoint),
           ("fill", "#join-seed", old.client_endpoint), "#order-send",
           then={"#order-note.bad": "nothing was changed: %s is the client endpoint of node1; enter its gossip endpoint, %s"
                 % (old.client_endpoint, old.gossip)})
        do(("fill", "#join-seed", harness.free_endpoints(1)[0]), "#order-send", then={"#order-note.bad": "node2 has not joined yet"})
        do(("fill", "#join-seed", old.gossip), "#order-send", then={"#order-note": "node2 has joined, and has received all"})

    def test_an_open_plan_follows_failures_and_returns(self):
        cluster = self.new_cluster(4).start()
        do = self.unlock(cluster[0], "members")
        self.fail_node(cluster, 3)
        before = do(*plan("remove", "node4"), texts=["dd"])["dd"]
        self.fail_node(cluster, 2)
        during = do(("waitForSelector", "#consent"), then={"#order-note": "The risk has changed"}, texts=["dd"])["dd"]
        self.assertGreater(int(during[2]), int(before[2]))
        cluster[2].start()
        after = do(("waitForSelector", "#consent", {"state": "hidden"}), texts=["dd"])["dd"]
        self.assertEqual(after[2:], before[2:])


class Texts(MembersCase):
    def test_texts_are_spelt_once_and_name_their_node(self):
        node = self.new_cluster(1, n=1, r=1, w=1).start()[0]
        do = self.browse(node)
        options = r"--relaxed 'café:*' --exact 'C:\xampp\x41'"
        gateway = start("redis", "--node", node.client_endpoint, "--listen", "%s:%d" % (harness.address(), free_port()),
                        "--relaxed", "café:*", "--exact", r"C:\xampp\x41")
        self.addCleanup(gateway.communicate)
        self.addCleanup(gateway.send_signal, signal.SIGTERM)
        wait_for(lambda: options in self.command(node, "status"), "the options in `status`", SECONDS)
        do(then={"#gateway-rows code": options})
        self.command(node, "put", r"C:\xampp", "v")
        do("#keys-tab", ("waitForSelector", r"#keys-view :text-is('C:\\xampp')"))
        self.command(node, "pause", "hints")
        do(("waitForSelector", "#detail:has-text('paused on node1 until `cartwheel --node %s resume all`')" % node.client_endpoint))


if __name__ == "__main__":
    harness.main()
