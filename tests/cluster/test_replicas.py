#!/usr/bin/python3
# tier: release
"""test_replicas.py - `cartwheel replicas` raises and lowers n while clients go on, and through failures."""
import glob
import json
import os
import tempfile
import threading

import cartwheel
import harness
import samples
import test_formats
from cluster import ClusterCase, ask, seeds_all
from commands import DONE, REFUSED, USAGE, Ran, start
from data_folders import wipe
from harness import wait_for
from sources import SOURCE
from test_damage import PAGE, data, overwrite
from test_salvage import asides, key_of, place_of, value_of

KEYS = 300
SECONDS = 120
PATIENT = {"request/timeout": 20000}


class Application(threading.Thread):
    """Writes and adds through one node, and reads both back through the next. Each request is strict."""

    def __init__(self, nodes):
        super().__init__(daemon=True)
        self.endpoints = [node.client_endpoint for node in nodes]
        self.over = threading.Event()
        self.rounds, self.error = 0, None
        self.start()

    def run(self):
        clients = [cartwheel.Client(endpoint, timeout=60) for endpoint in self.endpoints]
        try:
            while not self.over.wait(0.002):
                writer, reader = (clients[(self.rounds + step) % len(clients)] for step in (0, 1))
                turn, key = divmod(self.rounds, 17)
                writer.set(b"value-%d" % key, b"%d" % turn, strict=True)
                writer.add(b"count-%d" % key, strict=True)
                values = reader.get(b"value-%d" % key, strict=True).values
                count = reader.get(b"count-%d" % key, strict=True).count
                assert b"%d" % turn in values and count == turn + 1, (key, turn, values, count)
                self.rounds += 1
        except Exception as error:
            self.error = error
        for client in clients:
            client.close()

    def go_on(self):
        """Waits until each key was written once more."""
        wanted = self.rounds + 17
        wait_for(lambda: self.error or self.rounds >= wanted, "the application", SECONDS)
        if self.error:
            raise self.error

    def stop(self):
        self.over.set()
        self.join()


class Command:
    """`cartwheel replicas N` in the background."""

    def __init__(self, case, node, n):
        self.log = tempfile.TemporaryFile()
        self.process = start("--node", node.client_endpoint, "--timeout", "8000", "replicas", str(n), stdout=self.log, stderr=self.log)
        for step in self.log.close, self.process.wait, self.process.kill:
            case.addCleanup(step)

    def said(self):
        return os.pread(self.log.fileno(), 1 << 20, 0).decode()

    def wait_said(self, words):
        wait_for(lambda: words in self.said() or self.process.poll() is not None, repr(words), SECONDS)
        assert words in self.said(), self.said()

    def wait_end(self, status=DONE):
        assert self.process.wait(SECONDS) == status, self.said()


class Replicas(ClusterCase):
    def begin(self, nodes=3, n=1):
        cluster = self.new_cluster(nodes, seeds=seeds_all, n=n, r=(n + 1) // 2, w=n // 2 + 1, settings=PATIENT).start()
        self.run_on(cluster[0], "replicas", str(n))  # no slot moves any more
        for _, reply in cluster.bulk(cluster[0], ({"op": "put", "key": key_of(number), "value": value_of(number), "strict": True}
                                                  for number in range(KEYS))):
            self.assertEqual(reply["status"], "ok", reply)
        return cluster

    def run_on(self, node, *arguments, status=DONE):
        ran = Ran("--node", node.client_endpoint, "--timeout", "20000", *arguments)
        self.assertEqual(ran.status, status, ran)
        return ran.out.decode() if status == DONE else ran.err

    def expect(self, cluster, n):
        """Each node knows this n and its majorities, and each key has so many copies."""
        for node in cluster.live():
            self.assertEqual(json.loads(self.run_on(node, "replicas", "--json")),
                             {"n": n, "r": (n + 1) // 2, "w": n // 2 + 1, "replicas": n, "steps": 0})
        for request, reply in cluster.bulk(cluster[0], ({"op": "get", "key": key_of(number), "strict": True} for number in range(KEYS))):
            self.assertEqual(reply.get("values"), [value_of(int(request["key"][4:]))], reply)
        cluster.options["n"] = n
        cluster.wait_equal(map(key_of, range(KEYS)), SECONDS)

    def hold(self, cluster, n):
        """Begins a change through node1, which the last node's pause holds up until that node restarts."""
        self.run_on(cluster[-1], "pause", "transfers")
        command = Command(self, cluster[0], n)
        command.wait_said("waiting for %s, where transfers are paused" % cluster[-1].name)
        for node in cluster.nodes:
            wait_for(lambda: ask(node, SECONDS, op="status")["replicas"] == n, "the number to spread", SECONDS)
        return command

    def remove(self, node, name):
        client = self.client_of(node)
        wait_for(lambda: client.request({"op": "remove", "node": name}, timeout=SECONDS)["status"] == "ok", "the removal", SECONDS,
                 pause=0.2)

    def test_up_and_down_under_load(self):
        cluster = self.begin(4)
        application = Application(cluster.nodes)
        self.addCleanup(application.stop)
        for index, n in enumerate((3, 4, 1, 2)):
            application.go_on()
            self.assertIn("n = %d, " % n, self.run_on(cluster[index], "replicas", str(n)))
            self.expect(cluster, n)
        application.go_on()
        application.stop()
        cluster.stop()
        self.expect(cluster.start(), 2)  # with n = 1 in the files
        self.assertIn("each key has two copies; run `cartwheel replicas 3`", self.run_on(cluster[0], "status"))

    def test_what_operators_see(self):
        cluster = self.begin()
        node = cluster[0]
        self.assertIn("; each key has one copy; run `cartwheel replicas 3`\n", self.run_on(node, "status"))
        for wrong in "0", "8", "33", "three", "":
            self.assertIn("from 1 to 7", self.run_on(node, "replicas", wrong, status=USAGE))
            self.assertIn("from 1 to 7", self.run_on(node, "plan", "replicas", wrong, status=USAGE))
        self.assertIn("4 replicas need 4 members", self.run_on(node, "replicas", "4", status=REFUSED))
        self.assertIn("32 slots would move", self.run_on(node, "plan", "replicas", "3"))
        self.expect(cluster, 1)
        command = self.hold(cluster, 3)
        wait_for(lambda: self.run_on(node, "status").startswith("moving: "), "the state", SECONDS)
        self.assertIn("; n is changing to 3 (", self.run_on(node, "replicas"))
        self.assertIn(" 0 of them vacant; n is changing to 3", self.run_on(node, "ring"))
        export = os.path.join(node.folder, "export")
        self.run_on(node, "export", export)
        self.run_on(cluster[2], "resume", "transfers")
        command.wait_end()
        self.run_on(node, "import", export)
        self.expect(cluster, 3)
        self.assertNotIn("cartwheel replicas", self.run_on(node, "status"))

    def test_kills_on_the_way(self):
        cluster = self.begin()
        for n in 3, 1:
            command = self.hold(cluster, n)
            cluster.kill()
            if n == 3:
                command.wait_said("where no member answers")
            cluster[0].launch()
            cluster[1].launch()
            command.wait_said("which is down")
            cluster[2].launch()
            command.wait_end()
            self.expect(cluster.wait_ready(), n)

    def test_a_lost_disk_on_the_way(self):
        cluster = self.begin(n=2)
        for n, victim in (3, cluster[0]), (2, cluster[1]):
            command = self.hold(cluster, n)
            victim.kill()
            wipe(victim)
            victim.launch()
            self.run_on(cluster[2], "resume", "transfers")
            command.wait_end()
            self.expect(cluster.wait_ready(), n)

    def test_two_operators(self):
        cluster = self.begin(n=2)
        first, second = self.hold(cluster, 3), Command(self, cluster[1], 1)
        first.wait_end(REFUSED)
        self.assertIn("n = 1 instead: another operator's number has won", first.said())
        self.run_on(cluster[2], "resume", "transfers")
        second.wait_end()
        self.expect(cluster, 1)

    def test_down_to_one_node(self):
        cluster = self.begin(n=3)
        cluster[2].kill()
        self.remove(cluster[0], "node3")
        wait_for(lambda: len(ask(cluster[1], SECONDS, op="status")["members"]) == 2, "the removal to spread", SECONDS)
        ran = Ran("--node", cluster[1].client_endpoint, "--timeout", "20000", "leave")
        self.assertEqual(ran.status, DONE, ran)
        self.assertIn("`cartwheel replicas 1`", ran.err)
        self.assertIn("too late", self.run_on(cluster[1], "leave", "--cancel", status=REFUSED))
        wait_for(lambda: len(ask(cluster[0], SECONDS, op="status")["members"]) == 1, "the leave to spread", SECONDS)
        cluster[1].stop()
        self.run_on(cluster[0], "replicas", "1")
        self.expect(cluster, 1)
        self.run_on(cluster[0], "put", "cart", "milk")

    def test_an_operator_who_reaches_one_node(self):
        """The endpoint of node2 is silent, and that of node3 leads to node1."""
        cluster = self.new_cluster(4, seeds=seeds_all, n=1, r=1, w=1, settings=PATIENT)
        cluster[1].settings["advertise/client"] = harness.free_endpoints(1)[0]
        cluster[2].settings["advertise/client"] = cluster[0].client_endpoint
        node = cluster.start()[0]
        self.run_on(node, "put", "cart", "milk")

        def slots():
            return sum(member["slots"] - member["rebuilding"] for member in ask(node, SECONDS, op="status")["members"])
        Command(self, node, 2).wait_end()
        self.assertEqual(slots(), 32)
        cluster[3].kill()
        self.remove(node, "node4")
        self.run_on(node, "remove", "node4")
        self.assertEqual(slots(), 32)

    def test_the_only_copy_is_not_discarded(self):
        cluster = self.begin(2, n=2)
        self.run_on(cluster[0], "replicas", "1")
        name = ask(cluster[0], SECONDS, op="inspect", key=key_of(7))["replicas"][0]["node"]
        [owner] = [node for node in cluster.nodes if node.name == name]
        owner.stop()
        for at in place_of(owner, 7):
            overwrite(data(owner.data), at - at % PAGE, b"\x55" * PAGE)
        owner.launch()

        def ended():
            ask(owner, 1, op="get", key=key_of(7))  # a read finds the damage
            return not owner.alive()
        wait_for(ended, "the node to end", SECONDS, pause=0.2)
        self.assertIn("knows of no other copy", owner.errors())
        self.assertEqual(asides(owner), [])

    def test_folders_of_former_versions(self):
        for folder in sorted(glob.glob(os.path.join(SOURCE, "tests/formats/0.[34].0"))):
            cluster = test_formats.extracted(self, folder)
            cluster[0].launch()
            cluster[1].launch()
            wait_for(lambda: cluster.reach(cluster[0]).get("node2"), "two members", SECONDS)
            cluster.add()
            cluster.set_seeds()
            cluster[2].launch()
            cluster[3].launch()
            cluster.wait_ready()
            self.assertIn("n = 4, r = 2, w = 3", self.run_on(cluster[0], "replicas", "4"))
            held = test_formats.described(folder)
            cluster.options["n"] = 4
            cluster.wait_equal((key.encode() for key in held["keys"]), SECONDS)
            self.client = self.client_of(cluster[3])
            samples.expect(self, held)
            cluster.stop()


if __name__ == "__main__":
    harness.main()
