#!/usr/bin/python3
# tier: release
"""test_late_mount.py - a program changes only the folder that it has opened, whatever takes that folder's place. The steps
of recovery.md then bring the writes of the meantime back, and count nothing twice."""
import os
import pathlib
import re
import shutil
import signal
import subprocess

import commands
import disk
import harness
from cluster import Cluster, ask
from harness import Node

NO_MOUNTS = disk.enter()
END_SECONDS = 60
SECTION = "A directory was mounted over or moved"


def files(folder) -> dict:
    return {str(path.relative_to(folder)): path.is_file() and hash(path.read_bytes()) for path in pathlib.Path(folder).rglob("*")}


class LateMount(harness.Case):
    options = None

    def setUp(self) -> None:
        if NO_MOUNTS:
            self.skipTest(NO_MOUNTS)
        super().setUp()

    def new_node(self, shards: int = 1) -> Node:
        node = Node(settings={"store/engine": "bdb", "node/shards": shards}, endpoints=harness.endpoints_in_a_row(), start=False)
        self.addCleanup(node.close)
        return node

    def mount(self, *arguments: str) -> None:
        subprocess.run(["mount", *arguments], check=True)
        self.addCleanup(subprocess.run, ["umount", "-lq", arguments[-1]], check=False, stderr=subprocess.DEVNULL)

    def run_on(self, node: Node, *arguments: str) -> str:
        ran = commands.Ran("--node", node.client_endpoint, *arguments)
        self.assertEqual(ran.status, 0, ran)
        return ran.out.decode().strip()

    def start(self, node: Node, members: int) -> None:
        def is_healthy() -> bool:
            rows = node.client.op("status")["members"]
            return [row["state"] for row in rows] == ["up"] * members and \
                commands.Ran("--node", node.client_endpoint, "status").out.startswith(b"healthy")
        node.start()
        harness.wait_for(is_healthy, "health", 120, 0.3)

    def lose_volume(self, node: Node) -> None:
        """Leaves a stopped node an empty mount point, as a boot without its volume does."""
        os.rename(node.folder + "/lib/cartwheel", node.folder + "/volume")
        os.mkdir(node.folder + "/lib/cartwheel")

    def expect_end(self, node: Node, fate: str) -> None:
        self.assertEqual(node.wait_end(END_SECONDS), 1)
        self.assertIn("the directory `%s` was deleted, moved or replaced while the node ran: it %s" % (node.settings["node/data"], fate),
                      node.errors().splitlines()[-1])
        self.assertIn(SECTION, node.errors().splitlines()[-1])
        self.assertNotIn("/proc/", node.errors())

    def mount_volume(self, node: Node) -> None:
        before = files(node.folder + "/volume")
        self.mount("--bind", node.folder + "/volume", node.folder + "/lib/cartwheel")
        self.expect_end(node, "is hidden by a mount")
        self.assertEqual(files(node.folder + "/volume"), before)

    def follow_the_page(self, node: Node) -> None:
        page = pathlib.Path(os.environ["CARTWHEEL_SOURCE"], "docs/operate/recovery.md").read_text()
        steps = "".join(re.findall(r"```console\n(.*?)```", page.split("## " + SECTION)[1].split("\n## ")[0], re.S))
        steps = re.sub(r"/(?:var(?=/lib)|mnt(?=/)|root(?=/))", node.folder, steps)
        path = os.path.dirname(commands.PROGRAM) + ":" + os.environ["PATH"]
        done = subprocess.run(["sh", "-ec", steps], capture_output=True, check=False,
                              env=commands.environment(PATH=path, HOME=node.folder, CARTWHEEL_NODE=node.client_endpoint))
        self.assertEqual(done.returncode, 0, done)
        self.assertNotIn(b"/proc/", done.stderr)
        os.rmdir(node.folder + "/below")

    def play(self, node: Node, members: int, both: list) -> None:
        node.settings["node/data"] = node.folder + "/lib/cartwheel/node"
        self.start(node, members)
        for arguments in ("put", "old", "milk"), ("put", "both", "first"), ("add", "orders", "100"):
            self.run_on(node, *arguments)
        node.stop()
        self.lose_volume(node)
        self.start(node, members)
        for arguments in ("put", "new", "tea"), ("put", "both", "second"), ("add", "orders", "50"):
            self.run_on(node, *arguments)
        self.mount_volume(node)
        self.start(node, members)
        self.run_on(node, "add", "orders", "7")
        for _ in range(2):
            self.follow_the_page(node)
            self.assertEqual([self.run_on(node, "get", key) for key in ("old", "new", "orders")], ["milk", "tea", "157"])
            self.assertEqual(sorted(node.client.op("get", key=b"both")["values"]), both)

    def test_a_node_alone(self) -> None:
        self.play(self.new_node(), 1, [b"first", b"second"])

    def test_last_write_wins(self) -> None:
        node = self.new_node()
        node.settings["conflict/policy"] = "last-write-wins"
        self.play(node, 1, [b"second"])

    def test_shards(self) -> None:
        self.play(self.new_node(2), 2, [b"first", b"second"])

    def test_a_member(self) -> None:
        cluster = Cluster(2, start=False, durability="batch", settings={"store/engine": "bdb"})
        self.addCleanup(cluster.close)
        cluster[0].start()
        self.play(cluster[1], 2, [b"second"])

    def test_two_older_folders_keep_only_their_new_writes(self) -> None:
        def accept_loss(_: Node, waiting: Node) -> None:
            waiting.stop()
            waiting.arguments = ["--lose-data"]
            waiting.launch()
        self.play_two_older_folders(accept_loss)

    def test_an_older_folder_that_waits_joins_after_its_removal(self) -> None:
        def remove(first: Node, waiting: Node) -> None:
            self.run_on(first, "--timeout", "120000", "remove", waiting.name, "--lose-data")
        self.play_two_older_folders(remove)

    def play_two_older_folders(self, step) -> None:
        cluster = Cluster(3, durability="batch", settings={"store/engine": "bdb"})
        self.addCleanup(cluster.close)
        first, *late = cluster.nodes
        cluster.stop(late)
        for node in late:
            shutil.copytree(node.data, node.folder + "/volume")
            node.launch()
        cluster.wait_ready()
        cluster.stop(late)
        first.pause()
        for node in late:
            shutil.rmtree(node.data)
            os.rename(node.folder + "/volume", node.data)
            node.launch()
        harness.wait_for(lambda: all("waits for node1" in node.errors() for node in late), "both to serve", END_SECONDS)
        for node in late:
            self.assertEqual(ask(node, op="put", key=node.name.encode(), value=b"tea", w=1, timeout=2000)["status"], "ok")
        first.resume()
        for node in late:
            harness.wait_for(lambda: list(pathlib.Path(node.data).glob("aside-*")), "the folder to go aside", END_SECONDS)
        # Their two newer folders may have had a write that node1 has missed, so the second node needs the operator.
        harness.wait_for(lambda: any("this node waits: " in node.errors() for node in late), "one of them to wait", END_SECONDS)
        [waiting] = [node for node in late if "this node waits: " in node.errors()]
        step(first, waiting)
        for node in late:
            harness.wait_for(lambda: ask(first, op="get", key=node.name.encode(), r=3).get("values") == [b"tea"], "the write", END_SECONDS)
        self.assertTrue(waiting.alive(), waiting.errors())

    def wait_without_volume(self, node: Node, words: str, *arguments: str, stdin=subprocess.DEVNULL) -> None:
        """Starts the node on an empty folder, and mounts its volume when it says that it waits."""
        os.rename(node.data, node.folder + "/volume")
        os.mkdir(node.data)
        with open(node.log, "wb") as log:
            node.process = subprocess.Popen([harness.program(), "--service", *arguments], stdin=stdin, stderr=log,
                                            env={"HOME": node.folder}, start_new_session=True)
        harness.wait_for(lambda: words in node.errors(), words, END_SECONDS)
        self.mount("--bind", node.folder + "/volume", node.data)

    def test_a_node_that_waits_for_a_host(self) -> None:
        for has_file, answers in (True, False), (False, False), (True, True):
            with self.subTest(has_file=has_file, answers=answers):
                node, host = self.new_node().start(), self.new_node()
                node.stop()
                if has_file:
                    os.mkdir(node.data + "/config")
                    shutil.copy(node.config, node.data + "/config/node.cfg")
                before = files(node.data)
                self.wait_without_volume(node, "on a volume, mount it", "--set", "node/data=" + node.data, "--listen",
                                         node.client_endpoint.removeprefix("tcp://"), "--join", host.client_endpoint.removeprefix("tcp://"))
                if answers:
                    host.start()
                self.assertEqual(node.wait_end(END_SECONDS), 1)
                self.assertIn("has appeared during the start", node.errors().splitlines()[-1])
                self.assertEqual(files(node.data), before)

    def test_a_node_that_waits_for_its_secret(self) -> None:
        node = self.new_node().start()
        node.stop()
        secret = pathlib.Path(node.data, "cluster.secret")
        secret.write_bytes(commands.Ran("secret", "new").out)
        before = files(node.data)
        node.settings.update({"security/secret": secret, "cluster/seeds": harness.free_endpoints(1)[0]})
        node.write_config()
        keyboard, terminal = (self.enterContext(open(end, "r+b", 0)) for end in os.openpty())
        self.wait_without_volume(node, "The cluster's secret", "--config", node.config, "--secure", stdin=terminal)
        keyboard.write(commands.Ran("secret", "new").out)
        self.assertEqual(node.wait_end(END_SECONDS), 1)
        self.assertEqual(files(node.data), before)

    def test_a_node_that_waits_for_its_seeds(self) -> None:
        for shards in 1, 2:
            node = self.new_node(shards)
            node.settings["cluster/seeds"] = harness.free_endpoints(1)[0]
            node.write_config()
            self.wait_without_volume(node, "serving clients", "--config", node.config)
            self.expect_end(node, "is hidden by a mount")

    def test_without_proc(self) -> None:
        node = self.new_node().start()
        before, other = node.stop() or files(node.data), self.new_node().start()
        own = harness.program(), "--config", node.config
        asks = commands.PROGRAM, "--node", other.client_endpoint, "export"
        for words in (own, (*own, "--salvage"), (*own, "--export", node.folder + "/a"), (own[0], "--verify", node.data),
                      (*asks, node.folder + "/b"), (*asks, "--follow", node.folder + "/c")):
            done = subprocess.run(["unshare", "-m", "sh", "-c", 'mount -t tmpfs none /proc && exec "$@"', "sh", *words],
                                  capture_output=True, timeout=END_SECONDS, check=False)
            self.assertNotEqual(done.returncode, 0, done)
            self.assertIn(b"/proc is not mounted", done.stderr)
        self.assertEqual(files(node.data), before)

    def test_a_stop_after_a_swap(self) -> None:
        node = self.new_node().start().restart()
        shutil.copytree(node.data, node.folder + "/copy")
        self.run_on(node, "put", "cart", "milk")
        before = files(node.folder + "/copy")
        node.pause()
        os.rename(node.data, node.folder + "/moved")
        os.rename(node.folder + "/copy", node.data)
        node.process.send_signal(signal.SIGTERM)
        node.resume()
        self.expect_end(node, "was moved to `%s/moved`" % os.path.realpath(node.folder))
        self.assertEqual(files(node.data), before)
        node.restart(settings={"node/data": node.folder + "/moved"})
        self.assertEqual(self.run_on(node, "get", "cart"), "milk")

    def test_no_shard_restarts_in_another_folder(self) -> None:
        node = self.new_node(2)
        self.start(node, 2)
        node.pause()
        for pid in node.shards().values():
            os.kill(pid, signal.SIGKILL)
        self.mount("-t", "tmpfs", "none", node.data)
        node.resume()
        self.expect_end(node, "is hidden by a mount")
        self.assertEqual(files(node.data), {})

    def test_replaced_databases_stay_as_they_are(self) -> None:
        node = self.new_node().start().restart()
        copy = shutil.copy(node.data + "/data.db", node.folder)
        self.run_on(node, "put", "cart", "milk")
        before = pathlib.Path(copy).read_bytes()
        os.rename(copy, node.data + "/data.db")
        self.assertEqual(node.wait_end(END_SECONDS), 1)
        self.assertTrue(pathlib.Path(node.data, "data.db").read_bytes() == before)

    def test_a_continuous_backup(self) -> None:
        node = self.new_node().start()
        folder = node.folder + "/backup"
        follower = commands.start("--node", node.client_endpoint, "export", "--follow", folder, "--every", "1")
        self.addCleanup(follower.kill)
        self.assertTrue(any(b"%s can restore moments" % folder.encode() in line for line in follower.stderr))
        self.mount("-t", "tmpfs", "none", folder)
        said = follower.communicate(timeout=END_SECONDS)[1].decode()
        self.assertIn("the directory %s cannot be written: it is hidden by a mount" % folder, said)
        self.assertEqual((follower.returncode, files(folder)), (commands.REFUSED, {}))

    def test_the_copy_of_shards(self) -> None:
        node = self.new_node(2)
        self.start(node, 2)
        folder, second = pathlib.Path(node.folder, "copy"), node.shards()["node1#2"]
        os.kill(second, signal.SIGSTOP)
        backup = commands.start("--node", node.client_endpoint, "backup", str(folder))
        self.addCleanup(backup.kill)
        harness.wait_for(lambda: "a backup of" in node.errors(), "the first shard's copy", END_SECONDS)
        self.mount("-t", "tmpfs", "none", str(folder))
        (folder / "data.db").write_text("another store")
        os.kill(second, signal.SIGCONT)
        self.assertIn("%s is hidden by a mount" % folder, backup.communicate(timeout=END_SECONDS)[1].decode())
        self.assertEqual((os.listdir(folder), (folder / "data.db").read_text()), (["data.db"], "another store"))

    def test_the_file_of_a_service(self) -> None:
        node = self.new_node().start()
        state = pathlib.Path(node.folder, "state")
        state.mkdir()
        gateway = commands.start("--node", node.client_endpoint, "redis", "--state", str(state),
                                 "--listen", harness.free_endpoints(1)[0].removeprefix("tcp://"))
        self.addCleanup(gateway.communicate)
        self.addCleanup(gateway.kill)
        harness.wait_for(lambda: list(state.glob("*.members")), "the file", END_SECONDS)
        self.mount("-t", "tmpfs", "none", str(state))
        os.set_blocking(gateway.stderr.fileno(), False)
        warning = b"the directory %s is hidden by a mount" % bytes(state)
        harness.wait_for(lambda: warning in (gateway.stderr.read() or b""), "the warning", END_SECONDS)
        self.assertEqual(files(state), {})

    def test_the_warning_of_overlayfs(self) -> None:
        node = self.new_node()
        self.mount("-t", "tmpfs", "none", node.data)
        node.start().stop()
        self.assertNotIn("overlayfs", node.errors())
        for name in "lower", "upper", "work", "both":
            os.mkdir(node.data + "/" + name)
        self.mount("-t", "overlay", "none", "-o", "lowerdir={0}/lower,upperdir={0}/upper,workdir={0}/work".format(node.data), node.data + "/both")
        node.restart(settings={"node/data": node.data + "/both"}).stop()
        self.assertIn(node.data + "/both is on overlayfs", node.errors())


if __name__ == "__main__":
    harness.main()
