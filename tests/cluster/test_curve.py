#!/usr/bin/python3
# tier: short
"""test_curve.py - security/curve = yes on real nodes: who gets a connection, and who may have what done (docs/operate/security.md).

Three nodes whose certificates are made as that document says; a client, an operator, and a stranger whom nobody knows.
Environment: CARTWHEEL_BUILD is the folder of the programs, CARTWHEEL_SOURCE that of the sources.
"""
import json
import os
import shutil
import signal
import subprocess
import tempfile
import urllib.parse
import urllib.request
from unittest import mock

import zmq
import zmq.auth

import callers
import harness
from certificates import KNOCK_SECONDS, Client, keys, set_up
from cluster import Cluster
from commands import DONE, PROGRAM, REFUSED, USAGE, Ran, environment, start
from direct_caller import Caller
from harness import NoReply, wait_for
from sources import SCRIPT
from web_gateway import TOKEN, Web, token_file

FOLDERS = ("nodes", "clients", "operators")
SOCKETS = ("client_endpoint", "peer", "gossip", "monitor")


def keygen(folder, name):
    """A certificate pair in the folder; the path of its public half."""
    here = os.getcwd()
    os.chdir(folder)
    try:
        ran = Ran("keygen", name)
    finally:
        os.chdir(here)
    assert ran.status == DONE, ran
    return os.path.join(folder, name + ".cert")


class Curve(harness.Case):
    options = None

    @classmethod
    def setUpClass(cls):
        cls.cluster = Cluster(number=3, start=False, interval=200)
        cls.folder = cls.cluster[0].folder
        set_up(cls.folder)
        cls.certificates = {name: os.path.join(cls.folder, name + ".cert")
                            for name in ("node1", "node2", "node3", "shop", "chief")}
        cls.certificates["stranger"] = keygen(cls.folder, "stranger")
        for node in cls.cluster.nodes:
            cls.enroll(node)
        try:
            for node in cls.cluster.nodes:
                node.launch()
            for node in cls.cluster.nodes:
                cls.wait_ready(node, 3)
        except BaseException:
            cls.tearDownClass()
            raise

    @classmethod
    def tearDownClass(cls):
        try:
            cls.cluster.stop()
        finally:
            cls.cluster.close()

    @classmethod
    def enroll(cls, node):
        """Tells a node of its certificate and the folders, which all have in common."""
        node.settings.update({"security/curve": "yes", "security/certificate": cls.certificates[node.name]})
        node.settings.update({"security/" + name: os.path.join(cls.folder, name) for name in FOLDERS})

    @classmethod
    def admit(cls, name, folder):
        shutil.copy(cls.certificates[name], os.path.join(cls.folder, folder))

    @classmethod
    def dismiss(cls, name, folder):
        os.remove(os.path.join(cls.folder, folder, name + ".cert"))

    @classmethod
    def connect(cls, name, node, socket="client_endpoint", server=None):
        """A client with that certificate; None: without one."""
        return Client(getattr(node, socket), name and cls.certificates[name], cls.certificates[server or node.name],
                      zmq.SUB if socket == "monitor" else zmq.DEALER)

    @classmethod
    def wait_ready(cls, node, members):
        client = cls.connect("chief", node)

        def ready():
            assert node.alive(), node.story()
            try:
                status = client.request({"op": "status"}, timeout=1)
            except NoReply:
                return False
            return status["ready"] and len(status["members"]) == members and all(
                member["reachable"] for member in status["members"])
        try:
            wait_for(ready, "%s to be ready" % node.name, 45)
        finally:
            client.close()

    def shared(self):
        return self.cluster.nodes

    def client_of(self, name, node, **more):
        client = self.connect(name, node, **more)
        self.addCleanup(client.close)
        return client

    def run_on(self, node, name, *arguments):
        return Ran("--node", node.client_endpoint, "--certificate", self.certificates[name],
                   "--server-key", self.certificates[node.name], *arguments)

    def reread(self, nodes=None):
        """SIGHUP; returns once the folders have been read again."""
        for node in nodes or self.cluster.nodes:
            before = node.errors().count("certificates reloaded")
            node.process.send_signal(signal.SIGHUP)
            wait_for(lambda: node.errors().count("certificates reloaded") > before, "certificates to be read again")

    # ---- who gets a connection ----

    def test_clients_and_operators_are_served_by_every_node(self):
        for name in ("shop", "chief"):
            for node in self.cluster.nodes:
                self.client = self.client_of(name, node)
                key = self.new_key()
                self.put(key, b"milk", w=3)
                self.expect_values(key, b"milk")

    def test_nobody_else_gets_a_connection_to_any_socket(self):
        node = self.cluster[0]
        entrants = {"shop": ("client_endpoint", "monitor"), "chief": ("client_endpoint", "monitor"),
                    "node2": ("peer", "gossip"), "stranger": (), None: ()}
        clients = {(name, socket): self.client_of(name, node, socket=socket) for name in entrants for socket in SOCKETS}
        for (name, socket), client in clients.items():
            if socket in entrants[name]:
                self.assertTrue(client.enters(KNOCK_SECONDS), "%s at %s" % (name, socket))
            else:
                self.assertTrue(client.refused(), "%s at %s" % (name, socket))
        self.assertTrue(self.client_of("shop", node, server="node2").refused(), "another node's key")

    def test_who_is_refused_is_logged_with_its_address(self):
        node = self.cluster[1]
        public = keys(self.certificates["stranger"])[0].decode()
        clients = [self.client_of("stranger", node)]

        def refusals():
            return [line for line in node.errors().splitlines() if ' thread=guard message="refused ' in line]

        def keyless_is_logged():
            """libzmq can close such a connection before the node has read its address. Then another one knocks."""
            if any("does not use CURVE" in line and " from 127." in line for line in refusals()):
                return True
            clients.append(self.client_of(None, node))
            return False
        wait_for(lambda: public in node.errors(), "the stranger's key in the log", 20)
        wait_for(keyless_is_logged, "the address of a client without a key in the log", 45, pause=1)
        lines = refusals()
        self.assertTrue(all(" from 127." in line for line in lines if " its key " in line), lines)
        self.assertTrue(clients[0].refused(5))
        self.assertLessEqual(len(refusals()), len(lines) + 1, "a line for each kind in 10 s")

    def test_certificates_are_read_again_on_sighup(self):
        node = self.cluster[2]
        client, stranger = self.client_of("shop", node), self.client_of("stranger", node)
        self.assertTrue(client.enters(KNOCK_SECONDS))
        self.assertTrue(stranger.refused(2))
        self.admit("stranger", "clients")
        self.reread([node])
        self.assertEqual(stranger.ping()["node"], "node3")  # the same socket: it has gone on trying
        self.dismiss("stranger", "clients")
        self.reread([node])
        self.assertEqual(stranger.op("ping")["status"], "forbidden")
        self.assertFalse(client.watch.poll(0), "the other's connection has stayed")
        client.ping()

    # ---- who may have what done ----

    def test_operators_alone_change_the_cluster(self):
        node = self.cluster[0]
        wishes = ({"op": "join"}, {"op": "leave"}, {"op": "remove", "node": "node2"},
                  {"op": "background", "work": "all", "state": "pause"})
        self.client = self.client_of("shop", node)
        for wish in wishes:
            self.refused("forbidden", wish, wish["op"])
        self.refused("bad_request", {"op": "remove"})  # fields come before permission
        for name in ("plan", "ring", "status", "stats"):
            self.ok(name)
        self.client = self.client_of("chief", node)
        self.ok("background", work="hints", state="pause")
        self.ok("background", work="hints", state="run")
        self.refused("bad_request", {"op": "remove", "node": "node2"})  # which answers
        ran = self.run_on(node, "shop", "pause", "all")
        self.assertEqual(ran.status, REFUSED, ran)
        self.assertIn("forbidden", ran.err)

    def test_keys_of_nodes_are_told(self):
        client = self.client_of("shop", self.cluster[0])
        told = {node.name: keys(self.certificates[node.name])[0].decode() for node in self.cluster.nodes}
        for op, field in (("ring", "nodes"), ("status", "members")):
            self.assertEqual({one["name"]: one["key"] for one in client.op(op)[field]}, told)

    # ---- the command line ----

    def test_the_command_line(self):
        node, key = self.cluster[0], self.new_key().decode()
        self.assertEqual(self.run_on(node, "shop", "put", key, "milk").status, DONE)
        self.assertEqual(self.run_on(node, "shop", "get", key).out, b"milk\n")
        ran = self.run_on(node, "stranger", "--timeout", "500", "get", key)
        self.assertEqual(ran.status, REFUSED, ran)
        self.assertIn("security/clients", ran.err)
        both = [self.cluster[1], self.cluster[2]]
        options = [word for one in both for word in
                   ("--node", one.client_endpoint, "--server-key", self.certificates[one.name])]
        own = ("--certificate", self.certificates["shop"])
        self.assertEqual(Ran(*options, *own, "get", key).out, b"milk\n")
        for wrong in (options[:-2] + list(own), options, list(own)):
            ran = Ran(*wrong, "get", key)
            self.assertEqual(ran.status, USAGE, ran)
            self.assertIn("--server-key", ran.err)

    def test_monitor_says_that_it_is_refused(self):
        """Once, and then it ends."""
        ran = self.run_on(self.cluster[0], "stranger", "monitor")
        self.assertEqual((ran.status, ran.out, ran.err.count("\n")), (REFUSED, b"", 1), ran)
        self.assertIn("refuses this client; check that its certificate is in the node's security/clients", ran.err)

    @staticmethod
    def save(path, content):
        with open(path, "wb") as file:
            file.write(content)

    def test_a_file_names_the_cluster(self):
        """Commands and clients that are not told of nodes find them, and all certificates, in one file."""
        folder = self.enterContext(tempfile.TemporaryDirectory())
        shutil.copy(self.certificates["shop"], os.path.join(folder, "shop"))
        shutil.copy(self.certificates["shop"] + "_secret", os.path.join(folder, "shop_secret"))
        nodes = "".join("node = %s  # its peers too\r\n\tkey = '%s'\r\n" % (node.client_endpoint, self.certificates[node.name])
                        for node in self.cluster.nodes)
        path = os.path.join(folder, "cluster")
        text = "# the shop's\r\ncertificate = shop\r\n\r\n" + nodes
        saved = [text.encode("utf-8-sig"), text.replace("\r\n", "\r").encode("utf-16"), text.encode("utf-16-be"), text.encode()]
        self.enterContext(mock.patch.dict(os.environ, CARTWHEEL_CLUSTER=path))
        key = self.new_key().decode()
        self.save(path, saved[0])
        self.assertEqual(Ran("put", key, "milk").status, DONE)
        self.assertEqual(Ran("--node", self.cluster[1].client_endpoint, "get", key).out, b"milk\n")
        for language, command in callers.commands().items():
            caller = callers.Caller(command)
            self.addCleanup(caller.close)
            for one in saved:
                self.save(path, one)
                caller.connect([])
                self.assertEqual(caller.call("get", key=key.encode())["values"], [b"milk"], (language, one[:4]))
        with open(path, "a", encoding="utf-8") as file:
            file.write("nodes = tcp://127.0.0.1:1\n")
        ran = Ran("get", key)
        self.assertEqual(ran.status, USAGE)
        self.assertIn("%s:%d: " % (path, 4 + 2 * len(self.cluster.nodes)), ran.err)

    def test_commands_that_speak_to_all_members(self):
        """They are given one node's key, and learn those of the others from it."""
        node, names = self.cluster[0], [one.name for one in self.cluster.nodes]
        looked = json.loads(self.run_on(node, "shop", "--json", "top").out)
        self.assertEqual([one["state"] for one in looked["nodes"]], ["up"] * len(names), looked)
        ran = self.run_on(node, "shop", "--json", "timeline", "log")
        self.assertEqual(ran.status, DONE, ran)
        self.assertEqual({event["node"] for event in json.loads(ran.out)["events"]}, set(names), ran)
        self.assertEqual(self.run_on(node, "shop", "bench", "--seconds", "1", "--keys", "200").status, DONE)
        port = urllib.parse.urlsplit(harness.free_endpoints(1)[0]).port
        web = subprocess.Popen([PROGRAM, "--node", node.client_endpoint, "--certificate", self.certificates["shop"],
                                "--server-key", self.certificates[node.name], "web", "--no-password", "--listen", "127.0.0.1:%d" % port],
                               stderr=subprocess.DEVNULL, preexec_fn=harness._follow_parent)
        self.addCleanup(web.wait)
        self.addCleanup(web.terminate)

        def seen():
            try:
                with urllib.request.urlopen("http://127.0.0.1:%d/metrics" % port, timeout=5) as page:
                    metrics = page.read().decode()
            except OSError:
                return False
            return all('cartwheel_node_up{node="%s"} 1' % name in metrics for name in names)
        wait_for(seen, "the web page to reach the nodes")
        with self.assertRaisesRegex(OSError, "403"):  # it lends its certificate to nobody without a token
            urllib.request.urlopen("http://127.0.0.1:%d/api/keys" % port, timeout=30)
        with Web(node, more=("--certificate", self.certificates["shop"], "--token", token_file(self),
                             "--server-key", self.certificates[node.name])) as page:
            wait_for(lambda: page.ask("/api/keys?limit=1", headers={"Authorization": "Bearer " + TOKEN})[0] == 200, "keys")

    def test_the_library_goes_straight_to_homes(self):
        node = self.cluster[0]
        caller = Caller([node], "direct", [self.certificates["shop"], self.certificates[node.name]])
        self.addCleanup(caller.close)
        key = self.new_key().decode()
        caller.status("put", key, "milk")

        def home():
            self.assertEqual(caller.status("get", key), "ok")
            return caller.traffic()["direct"] > 10
        wait_for(home, "gets that begin with a home of the key")

    def test_the_monitor_stream(self):
        node = self.cluster[0]
        stream = zmq.Context.instance().socket(zmq.SUB)
        self.addCleanup(stream.close, 0)
        stream.curve_publickey, stream.curve_secretkey = keys(self.certificates["shop"])
        stream.curve_serverkey = keys(self.certificates[node.name])[0]
        stream.subscribe("stats")
        stream.connect(node.monitor)
        self.assertTrue(stream.poll(15000))
        self.assertEqual(stream.recv_multipart()[0], b"stats")

    def test_a_removed_certificate_loses_its_subscription(self):
        node = self.cluster[1]
        self.admit("stranger", "clients")
        self.reread([node])
        gone, stays = (self.client_of(name, node, socket="monitor") for name in ("stranger", "shop"))
        for client in gone, stays:
            client.socket.subscribe("stats")
            self.assertTrue(client.enters(KNOCK_SECONDS))
        self.dismiss("stranger", "clients")
        self.reread([node])
        self.assertTrue(gone.watch.poll(1000 * KNOCK_SECONDS), "the subscription goes on")
        self.assertTrue(stays.watch.poll(1000 * KNOCK_SECONDS))
        while stays.socket.poll(0):
            stays.socket.recv_multipart()
        self.assertTrue(stays.socket.poll(1000 * KNOCK_SECONDS), "the other subscriber has not returned")
        self.assertFalse(gone.enters(0.3))

    def test_the_program_finds_the_monitor_stream(self):
        node = self.cluster[0]
        process = start("monitor", "stats", "--node", node.client_endpoint, "--certificate", self.certificates["shop"],
                        "--server-key", self.certificates[node.name])
        self.addCleanup(process.communicate)
        self.addCleanup(process.kill)
        self.assertIn(b" stats ", process.stdout.readline())

    def test_keygen_overwrites_nothing(self):
        path = keygen(self.folder, "twice")
        self.assertEqual(os.stat(path + "_secret").st_mode & 0o777, 0o600)
        made = keys(path)
        self.assertEqual(zmq.auth.load_certificate(path), (made[0], None))
        for half in ("", "_secret"):  # either one stands in the way of both
            os.rename(path + half, path + ".moved")
            with self.assertRaises(AssertionError):
                keygen(self.folder, "twice")
            self.assertFalse(os.path.exists(path + half))
            os.rename(path + ".moved", path + half)
        self.assertEqual(keys(path), made)

    def test_the_script_for_clusters(self):
        folder = os.path.join(self.folder, "script")
        os.mkdir(folder)
        node = harness.Node(name="lone", start=False, settings={
            "node/data": "data", "security/curve": "yes", "security/certificate": "../node1.cert",
            "security/clients": "../clients"})
        self.addCleanup(node.close)
        node.config = os.path.join(folder, "lone.cfg")
        node.write_config()

        def run(command, **more):
            return subprocess.run(["bash", SCRIPT, command, folder], capture_output=True, text=True, timeout=120,
                                  env=environment(CARTWHEELD=harness.program(), **more))
        ran = run("start")
        self.assertEqual(ran.returncode, 1, ran)
        self.assertIn("CLUSTER_CERTIFICATE", ran.stderr)
        try:
            ran = run("start", CLUSTER_CERTIFICATE=self.certificates["shop"])
            self.assertEqual(ran.returncode, 0, ran)
        finally:
            run("stop")

    # ---- nodes ----

    def test_a_secret_that_others_may_read_is_refused(self):
        path = keygen(self.folder, "careless") + "_secret"
        os.chmod(path, 0o640)
        node = self.cluster[0]
        status, _, err = harness.run("--config", node.config, "--set", "security/certificate=" + path,
                                     "--set", "node/data=" + os.path.join(self.folder, "careless"))
        self.assertEqual(status, 1, err)
        self.assertIn("chmod 600", err.splitlines()[-1])

    def test_a_node_joins_once_the_others_know_it(self):
        node = self.cluster.add(name="node4")
        node.settings["cluster/seeds"] = self.cluster[1].gossip
        self.certificates["node4"] = keygen(self.folder, "node4")
        self.enroll(node)
        node.launch()
        wait_for(lambda: "security/nodes" in self.cluster[1].errors(), "node4 to be refused", 20)
        self.admit("node4", "nodes")
        self.reread(self.cluster.nodes)
        for one in self.cluster.nodes:
            self.wait_ready(one, 4)
        ran = self.run_on(node, "chief", "leave")
        self.assertEqual(ran.status, DONE, ran)
        self.cluster.stop([node])
        self.cluster.nodes.remove(node)
        node.close()


if __name__ == "__main__":
    harness.main()
