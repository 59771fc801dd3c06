"""test_supervisor.py - one node with shards: its processes, signals, exit statuses, systemd, credentials and folders."""
import contextlib
import functools
import os
import re
import shutil
import signal
import socket
import tempfile

import certificates
import harness
from cluster import ask
from commands import DONE, Ran, environment
from harness import wait_for
from secure import TokenClient, new_secret
from sharded import SECONDS, Sharded, folders, names_of, shard_of


def has_ended(pid):
    """The parent of an orphan may be slow to reap it."""
    with contextlib.suppress(OSError), open("/proc/%d/stat" % pid) as file:
        return file.read().rsplit(")", 1)[1].split()[0] == "Z"
    return True


class Case(harness.Case):
    options = None

    def make(self, shards, **options):
        self.cluster = Sharded(shards, **options)
        self.addCleanup(self.cluster.close)
        self.one = self.cluster[0]
        return self.one

    def scratch(self):
        folder = tempfile.mkdtemp(prefix="cartwheel-")
        self.addCleanup(shutil.rmtree, folder)
        return folder

    def wait_logged(self, pattern, count=1):
        wait_for(lambda: len(re.findall(pattern, self.one.errors())) >= count, pattern, SECONDS)


class Processes(Case):
    def test_one_shard_is_one_process(self):
        node = self.make(1).start()
        self.assertEqual((node.shards(), folders(node.data)), ({}, []))
        node.stop()

    def test_shards_restart_share_one_log_and_end_with_their_supervisor(self):
        node = self.make(3, settings={"store/cache": "12MB"})
        self.cluster.settle().fill()
        self.assertEqual(sorted(node.shards()), names_of(node, 3))
        self.assertEqual(node.errors().count("the cache grows to at most 4 MB"), 3)
        self.assertEqual([ask(shard_of(node, number), op="status")["node"] for number in (1, 2, 3)], names_of(node, 3))
        for name, number in (("node1", signal.SIGKILL), ("node1#3", signal.SIGTERM)):
            pid = node.shards()[name]
            os.kill(pid, number)
            wait_for(lambda: node.shards().get(name, pid) != pid, "a new " + name, SECONDS)
        self.assertRegex(node.errors(), "shard 1 is down, and restarts .* killed")
        node.process.send_signal(signal.SIGHUP)
        self.wait_logged("SIGHUP", 3)
        status, _, said = harness.run("--config", node.config)
        self.assertEqual((status, said.count("another node is running")), (1, 1), said)
        pids = node.shards().values()
        node.kill()
        node.launch()
        wait_for(lambda: all(map(has_ended, pids)), "the end of the old shards", SECONDS)
        self.cluster.settle()
        self.assertEqual(self.cluster.lost(), [])
        pids = node.shards().values()
        node.stop(signal.SIGINT)
        self.assertTrue(all(map(has_ended, pids)))
        node.settings["node/name"] = "another"
        node.write_config()
        for options, wanted in (((), 1), (("--service",), 78)):
            status, _, said = harness.run("--config", node.config, *options)
            self.assertEqual(status, wanted, said)
            self.assertRegex(said.splitlines()[-1], "^cartwheeld: the data directory belongs to node node1,")

    def test_a_shard_without_a_store_restarts_after_its_folder_was_deleted(self):
        node = self.make(2, settings={"store/engine": "memory"})
        self.cluster.settle()
        shutil.rmtree(node.data)
        os.kill(node.shards()["node1#2"], signal.SIGKILL)
        self.wait_logged("shard 2 is down")
        wait_for(lambda: ask(shard_of(node, 2), op="status"), "the new shard", SECONDS)
        self.assertEqual(os.listdir(node.data), ["shard-2"])
        node.stop()

    def test_commands_for_one_node_reach_all_of_its_shards(self):
        node = self.make(2)
        self.cluster.settle()
        for words in ("pause", "hints"), ("rate", "3MB"), ("compact",), ("scrub",):
            ran = Ran("--node", shard_of(node, 2).client_endpoint, "--timeout", "20000", *words)
            self.assertEqual(ran.status, DONE, ran)
        self.assertEqual(ran.out.count(b"found no damage"), 2)
        self.assertEqual([(reply["paused"], reply["rate"]) for reply in (ask(shard_of(node, number), op="status") for number in (1, 2))],
                         [(["hints"], 3 << 20)] * 2)
        node.stop()

    def test_a_port_in_use_stops_only_its_shard_unless_that_is_the_first(self):
        node = self.make(2)
        node.write_config()
        with socket.create_server(harness.host_port(node.peer)):
            status, _, said = harness.run("--config", node.config, "--service")
        self.assertEqual(status, 1, said)
        self.assertRegex(said.splitlines()[-1], "^cartwheeld: listen/peer")
        with socket.create_server(harness.host_port(shard_of(node, 2).client_endpoint)):
            status, said, _ = harness.run("--config", node.config, "--check")
            self.assertEqual((status, said.count("shard 2: listen/client")), (1, 1), said)
            node.start()
            self.wait_logged("shard 2 is down.*listen/client")
            wait_for(lambda: Ran("--node", node.client_endpoint, "backup", self.scratch() + "/copy").status == DONE, "a backup", SECONDS)
        self.cluster.settle().stop()

    def test_a_shard_that_never_started_goes_when_the_setting_is_lowered(self):
        node = self.make(2)
        with socket.create_server(harness.host_port(shard_of(node, 2).client_endpoint)):
            node.start()
            self.wait_logged("shard 2 is down.*listen/client")
            self.assertEqual(folders(node.data), ["shard-2"])
            wait_for(lambda: (ask(node, op="status") or {}).get("ready"), "the first shard", SECONDS)
            self.assertRegex(Ran("--node", node.client_endpoint, "status").out,
                             b"(?s)^moving: .*1 shard still to join.*1 shard of node1 has not started; if that lasts")
            self.assertNotIn("data.db", os.listdir(node.data + "/shard-2"))  # so it cannot have asked to join
            self.cluster.reshard(node, 1)
            self.wait_logged("shard 2 never joined")
        self.assertEqual(folders(node.data), [])
        self.cluster.settle().stop()

    def test_status_says_that_a_lone_node_has_one_disk_and_whose_keys_it_counts(self):
        node = self.make(2)
        self.cluster.settle()
        said = " ".join(Ran("--node", node.client_endpoint, "status").out.decode().split())
        self.assertIn("one disk has all copies, that of node1", said)
        self.assertIn("about 0 keys in this shard", said)
        node.stop()

    def test_no_shard_leaves_or_merges_alone(self):
        node = self.make(2)
        self.cluster.settle()
        self.assertIn("this is a further shard", ask(shard_of(node, 2), op="leave")["message"])
        self.assertIn("a node with shards cannot merge", Ran("--node", node.client_endpoint, "join", "--merge", node.gossip).err)
        node.stop()

    def test_systemd_hears_one_service_whose_frozen_shard_is_replaced(self):
        with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as manager:
            manager.bind(self.scratch() + "/notify")
            manager.setsockopt(socket.SOL_SOCKET, socket.SO_PASSCRED, 1)
            manager.setblocking(False)
            node, heard = self.make(2), []
            node.environment = {"NOTIFY_SOCKET": manager.getsockname(), "WATCHDOG_USEC": "4000000"}

            def listen():
                with contextlib.suppress(BlockingIOError):
                    while True:
                        text, ((_, _, sender),), _, _ = manager.recvmsg(4096, 64)
                        self.assertEqual(memoryview(sender).cast("i")[0], node.process.pid)
                        heard.append(text.decode().split("=")[0])
                return True
            node.launch()
            wait_for(lambda: listen() and self.cluster.is_settled(), "both shards", SECONDS)
            pid = node.shards()["node1#2"]
            os.kill(pid, signal.SIGSTOP)
            wait_for(lambda: listen() and node.shards().get("node1#2", pid) != pid, "a new shard", SECONDS)
            node.process.terminate()
            wait_for(lambda: listen() and not node.alive(), "the end", SECONDS)
            node.check_end()
            listen()
        if not heard:
            self.skipTest("this build lacks libsystemd")
        self.assertEqual((heard.count("READY"), heard.count("STOPPING"), heard[-1]), (1, 1, "STOPPING"))
        self.assertIn("WATCHDOG", heard)


class Credentials(Case):
    def test_shards_have_the_secret_of_their_node(self):
        node, secret = self.make(2), new_secret()
        node.environment = {"CARTWHEEL_SECRET": secret}
        node.launch()
        add = functools.partial(Ran, "--node", node.client_endpoint, "user", "add", "chief", "--operator",
                                env=environment(CARTWHEEL_SECRET=secret))
        token = wait_for(lambda: re.search(r"cwu1_\S+", add().out.decode()), "a token", SECONDS)[0]
        node.client_class = functools.partial(TokenClient, token=token)
        self.cluster.settle().fill()
        wait_for(lambda: ask(shard_of(node, 2), 1, op="ping"), "the token at the second shard", SECONDS)
        stranger = certificates.Client(shard_of(node, 2).client_endpoint, None, None)
        self.addCleanup(stranger.close)
        self.assertTrue(stranger.refused())
        node.stop()

    def test_shards_accept_their_own_certificate(self):
        node = self.make(2)
        certificates.set_up(node.folder)
        os.unlink(node.folder + "/nodes/node1.cert")
        node.settings["security/curve"] = "yes"
        node.client_class = functools.partial(certificates.Client, own=node.folder + "/shop.cert", server=node.folder + "/node1.cert")
        self.cluster.settle().fill()
        self.assertEqual(self.cluster.slots(), {"node1": 8, "node1#2": 8})
        node.stop()


class Folders(Case):
    def back_up(self, number, folder):
        return Ran("--node", shard_of(self.one, number).client_endpoint, "backup", folder)

    def export(self, folder):
        status, _, said = harness.run("--config", self.one.config, "--set", "node/data=" + folder, "--export", self.scratch() + "/export")
        return status, said

    def test_backup_verify_export_and_salvage_cover_all_shards(self):
        node, copy = self.make(3), self.scratch() + "/copy"
        self.cluster.settle().fill()
        self.assertEqual(self.back_up(2, copy).status, DONE)
        self.assertRegex(self.back_up(1, copy).err, "is not empty")
        status, said, _ = harness.run("--verify", copy)
        self.assertEqual((status, sum(map(int, re.findall(r"^whole: shard \d: .* with (\d+) key", said, re.M)))), (0, 60), said)
        self.assertEqual(self.export(copy), (0, "cartwheeld: exported 60 keys\n"))

        node.stop()
        status, _, said = harness.run("--config", node.config, "--salvage")
        self.assertEqual((status, len(re.findall(r"shard \d: salvaged", said))), (0, 3), said)
        node.launch()
        self.cluster.settle()
        self.assertEqual(self.cluster.lost(), [])

        node.stop()
        shutil.rmtree(node.data)
        shutil.copytree(copy, node.data)
        node.launch()
        self.cluster.settle()
        self.assertEqual(self.cluster.lost(), [])
        node.stop()

        shutil.rmtree(copy + "/shard-3")
        status, said, _ = harness.run("--verify", copy)
        self.assertEqual((status, said.count("not whole: shard 3 ")), (1, 1), said)
        status, said = self.export(copy)
        self.assertEqual((status, said.count("shard 3 of this node has no store")), (3, 1), said)
        shutil.rmtree(copy + "/shard-2")
        status, said = self.export(copy)
        self.assertEqual((status, said.count("of this node has no store")), (3, 1), said)

    def test_a_backup_that_lacks_a_shard_leaves_nothing(self):
        node, copy = self.make(2), self.scratch()
        self.cluster.settle()
        pid = node.shards()["node1#2"]
        os.kill(pid, signal.SIGSTOP)
        client = harness.Client(node.client_endpoint)
        self.addCleanup(client.close)
        client.send({"op": "backup", "folder": copy, "timeout": 20000})
        self.wait_logged("a backup of")
        self.assertIn("another backup", ask(node, op="backup", folder=copy + "2")["message"])
        os.kill(pid, signal.SIGKILL)
        self.assertIn("shard 2 of this node is down", client.receive()["message"])
        self.assertEqual(os.listdir(copy), [])


if __name__ == "__main__":
    harness.main()
