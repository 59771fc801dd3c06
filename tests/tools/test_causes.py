#!/usr/bin/python3
# tier: release
"""test_causes.py - each client and command gets each kind of wrong endpoint or credential, and must name the cause.

All cases run side by side, so that their time-outs do not add up. failover.md has the stages.
"""
import contextlib
import json
import multiprocessing
import re
import select
import socket
import subprocess
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import zmq

import callers
import certificates
import harness
from cluster import Cluster
from commands import COMMANDS, DONE, LATE, PROGRAM, REFUSED, environment, start
from harness import wait_for
from secure import SECONDS, Secure, altered, new_secret
from web_gateway import Web, free_port, parse_metrics

TIMEOUT_MS = 2000
AT_ONCE = 64
# No DNS query can hold a label of over 63 bytes, so the resolver refuses this name by itself.
NO_NAME = "x" * 64 + ".invalid"
# The words of each command that ends by itself. FOLDER stands for a new path, and FILE for a file with one key.
WORDS = ["get k", "put k v", "add k", "write k put a 1", "delete k", "expire k 9", "persist k", "ttl k", "rank k", "keys", "watch",
         "inspect k", "shell", "plan replicas 2", "join", "leave", "remove node9", "replicas", "status", "top", "hotkeys", "slow", "ping", "ring",
         "prefixes", "monitor", "timeline", "pause all", "resume all", "rate 5", "compact", "scrub", "spread", "create",
         "backup FOLDER", "export FOLDER", "export --follow FOLDER", "import --json-lines FILE", "bench"]
SECURED = ["user list", "secret finish"]  # Without credentials, these ask no node.
OTHERS = {"redis", "http", "web", "keygen", "simulate", "tour"}  # servers, and commands that ask no node


class Causes(harness.Case):
    options, maxDiff = {}, None

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.cluster = cls.enterClassContext(Secure(1, n=1, interval=200))
        cls.cluster.give(new_secret())
        cls.cluster.up()
        cls.secure = cls.cluster[0].client_endpoint
        cls.token = cls.cluster.must("user", "add", "shop", "--prefix", "shop:")
        cls.foreign = altered(cls.token, server=b"\x09" + bytes(31))
        cls.folder = Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        certificates.set_up(cls.folder)
        settings = {"security/" + name: str(cls.folder / name) for name in ("nodes", "clients", "operators")}
        certified = Cluster(1, start=False, n=1, partitions=1,
                            settings={**settings, "security/curve": "yes", "security/certificate": str(cls.folder / "node1.cert")})
        cls.certified = cls.enterClassContext(certified)[0]
        cls.certified.launch()
        wait_for(lambda: "serving clients" in cls.certified.errors(), "the node with certificates", SECONDS)

    def cluster_file(self, own, node):
        path = self.folder / (own + node)
        path.write_text("certificate = %s.cert\nnode = %s\n    key = %s.cert\n" % (own, self.certified.client_endpoint, node))
        return path

    def listen(self, answer=None):
        """The port of a listener that sends `answer` to each connection, and closes it. Without one, it hangs."""
        listener = self.enterContext(socket.create_server(("127.0.0.1", 0), backlog=1000))
        if answer is not None:  # A thread would have to wait for those that start the cases.
            server = multiprocessing.get_context("fork").Process(target=answer_all, args=(listener, answer), daemon=True)
            server.start()
            self.addCleanup(server.join)
            self.addCleanup(server.kill)
        return listener.getsockname()[1]

    def rows(self):
        """By name: the endpoints, the credential, the possible statuses, and a pattern of the cause."""
        closed = self.enterContext(socket.socket())
        closed.bind(("127.0.0.1", 0))
        nowhere = "tcp://127.0.0.1:%d" % closed.getsockname()[1]
        mute = self.enterContext(zmq.Context.instance().socket(zmq.ROUTER))
        mute.linger, mute.backlog = 0, 1000
        return {
            "no such name": (["tcp://%s:7101" % NO_NAME], "", "no_node", "name cannot be resolved"),
            "closed port": ([nowhere], "", "no_node", "nothing listens there"),
            "hung, by name": (["tcp://localhost:%d" % self.listen()], "", "no_node", "accepts the connection, but does not greet"),
            "proxy without a node": (["tcp://127.0.0.1:%d" % self.listen(b"")], "", "no_node", "closes it without a greeting"),
            "other protocol": (["tcp://127.0.0.1:%d" % self.listen(b"-ERR unknown\r\n")], "", "no_node timeout", "not a Cartwheel node"),
            "no token": ([self.secure], "", "no_node", "greets, but wants a token"),
            "needless token": ([self.node.client_endpoint], self.token, "no_node", "greets, but takes no tokens"),
            "foreign token": ([self.secure], self.foreign, "no_node", "greets, but .*token.* of another cluster"),
            "unknown token": ([self.secure], altered(self.token, secret=b"u" * 32), "forbidden", "token is unknown|refuses this token"),
            "unknown certificate": ([], self.cluster_file("node3", "node1"), "no_node", "greets, but .*security/clients"),
            "wrong key of the node": ([], self.cluster_file("shop", "node2"), "no_node", "greets, but .*the node's certificate"),
            "no answer": (["tcp://127.0.0.1:%d" % mute.bind_to_random_port("tcp://127.0.0.1")], "", "timeout", "admitted this client, but"),
            "no token, and a closed port": ([nowhere, self.secure, nowhere], "", "no_node", "wants a token"),
        }

    def compare(self, run, subjects, rows):
        """`run` returns whether the status is right, and the message."""
        cases = [(subject, name) for subject in subjects for name in rows]
        with ThreadPoolExecutor(AT_ONCE) as pool:
            results = pool.map(lambda case: run(case[0], *rows[case[1]][:3]), cases)
            self.assertEqual([(*case, fits, said) for case, (fits, said) in zip(cases, results)
                              if not fits or not re.search(rows[case[1]][3], said)], [])

    def test_clients(self):
        programs = callers.commands()
        del programs["Python asyncio"]  # It shares the engine and the errors.

        def run(language, endpoints, credential, status):
            settings = ["%s=%s" % pair for pair in variables(endpoints, credential).items()]
            with contextlib.closing(callers.Caller(["env", *settings, *programs[language]])) as caller:
                caller.connect([], timeout=2 * TIMEOUT_MS)
                answer = caller.call("get", key=b"k")
            return answer["status"] in status.split(), answer["message"]

        self.compare(run, programs, self.rows() | {"no right": ([self.secure], self.token, "forbidden", "no access to this key")})

    def test_a_socket_that_connects_to_itself(self):
        """In a network of its own, the first source port is that of the absent node. Python's socket is libzmq's (production.md)."""
        alone = ["unshare", "--map-root-user", "--net", "sh", "-c",
                 'ip link set lo up && echo 40000 40001 >/proc/sys/net/ipv4/ip_local_port_range && exec "$@"', "sh"]
        if subprocess.run([*alone, "true"], capture_output=True).returncode != 0:
            self.skipTest("no network namespace can be made")
        for language, program in callers.commands().items():
            if not language.startswith("Python"):
                with self.subTest(language), contextlib.closing(callers.Caller([*alone, *program])) as caller:
                    caller.connect(["tcp://127.0.0.1:40000"], timeout=TIMEOUT_MS)
                    answer = caller.call("put", key=b"k", value=b"v")
                    self.assertEqual(answer["status"], "no_node", answer)
                    self.assertIn("nothing listens there", answer["message"])

    def run_command(self, words, endpoints, credential, status):
        with tempfile.TemporaryDirectory() as folder:
            Path(folder, "file").write_text('{"key": "k", "value": "v"}\n')
            words = words.replace("FOLDER", folder + "/new").replace("FILE", folder + "/file").split()
            ran = subprocess.run([PROGRAM, "--timeout", str(TIMEOUT_MS), *words], input="get k\n", capture_output=True, text=True,
                                 timeout=SECONDS, env=environment(**variables(endpoints, credential)))
        return ran.returncode == REFUSED or (ran.returncode, status) == (LATE, "timeout"), ran.stderr

    def test_commands(self):
        self.assertEqual({words.split()[0] for words in WORDS + SECURED} | OTHERS, set(COMMANDS))
        rows = self.rows()
        several = {"several": rows.pop("no token, and a closed port")}
        no_token = rows["no token"]
        self.compare(self.run_command, [words for words in WORDS if words != "create"], rows)
        self.compare(self.run_command, ["create"], rows | {"no token": (*no_token[:3], "needs the cluster's secret")})
        self.compare(self.run_command, SECURED, {name: row for name, row in rows.items() if "token" in name and row[1]})
        self.compare(self.run_command, ["get k", "keys", "watch"], several)

    def test_commands_without_the_right(self):
        allowed = ("keys", "prefixes", "watch", "replicas", "status", "ping", "ring", "export FOLDER")
        self.compare(self.run_command, [words for words in [*WORDS, "user list"] if words not in allowed],
                     {"no right": ([self.secure], self.token, "forbidden", "forbidden")})

    def serve(self, command, endpoints, credential, *more):
        """Starts a server, and returns it with its address."""
        address = harness.address(), free_port()
        process = start(command, "--listen", "%s:%d" % address, "--timeout", str(TIMEOUT_MS), "--no-password", *more, bufsize=0,
                        env=environment(**variables(endpoints, credential)))
        self.addCleanup(process.communicate)
        self.addCleanup(process.kill)
        self.assertIn(b"Ctrl-C", process.stderr.readline())
        return process, address

    def test_gateways(self):
        def run(command, endpoints, credential, _):
            _, address = self.serve(command, endpoints, credential)
            return True, exchange(address, b"GET k\r\nQUIT\r\n" if command == "redis" else b"GET /keys/k HTTP/1.0\r\n\r\n")

        self.compare(run, ["redis", "http"], self.rows())

    def test_servers_say_that_they_are_refused(self):
        rows = {name: row for name, row in self.rows().items() if re.search("token|certificate|key", name)}

        def run(command, endpoints, credential, _):
            process, address = self.serve(command, endpoints, credential)
            said = next_line(process)
            shown = exchange(address, b"PING\r\nQUIT\r\n" if command == "redis" else b"GET /api/status HTTP/1.0\r\n\r\n")
            return bool(re.search('the nodes refuse this gateway|"state":"refused"', shown)), said

        self.compare(run, ["redis", "web"], rows)

    def test_a_removed_token(self):
        token = self.cluster.must("user", "add", "page", "--monitor")
        monitor = self.enterContext(start("--node", self.secure, "monitor", env=environment(CARTWHEEL_TOKEN=token), bufsize=0))
        self.addCleanup(monitor.kill)
        self.assertTrue(select.select([monitor.stdout], [], [], SECONDS)[0])
        with Web(self.cluster[0], env=environment(CARTWHEEL_TOKEN=token), bufsize=0) as web:
            def look():
                samples = parse_metrics(web.ask("/metrics")[2].decode())[0]
                return json.loads(web.ask("/api/status")[2])["state"], *samples["cartwheel_node_refuses"].values()

            wait_for(lambda: look() == ("healthy", 0), "a healthy page", SECONDS, pause=0.1)
            self.cluster.must("user", "remove", "page")
            self.assertRegex(next_line(web.process), "refuses the credentials of this page: this token is unknown")
            self.assertEqual(look(), ("refused", 1))
        self.assertEqual(monitor.wait(SECONDS), REFUSED)
        self.assertIn(b"forbidden", monitor.stderr.read())

    def test_a_member_with_a_wrong_secret_is_down(self):
        cluster = self.enterContext(Secure(2, interval=200))
        cluster.give(new_secret())
        cluster.up()
        token = cluster.must("user", "add", "page", "--monitor")
        cluster[1].stop()
        Path(cluster[1].folder, "cluster.secret").write_text(new_secret())
        cluster[1].launch()
        wait_for(lambda: cluster[1].errors().count("serving clients") == 2, "the restart", SECONDS)
        # The open node is no member, and is asked last. Its refusal shows that the page has met the other one too.
        _, address = self.serve("web", [node.client_endpoint for node in (*cluster.nodes, self.node)], token)

        def look():
            samples = parse_metrics(exchange(address, b"GET /metrics HTTP/1.0\r\n\r\n").split("\r\n\r\n", 1)[1])[0]
            return [list(samples["cartwheel_node_" + name].values()) for name in ("up", "refuses")]

        wait_for(lambda: look() == [[1, 0, 0], [0, 0, 1]], "a node that is down, and one that refuses", SECONDS, pause=0.1)

    def test_a_gateway_for_users_is_ready_while_a_secure_node_greets(self):
        def ping(endpoints):
            metrics = harness.address(), free_port()
            self.serve("redis", endpoints, "", "--users", "--metrics", "%s:%d" % metrics)
            return lambda: exchange(metrics, b"GET /ping HTTP/1.0\r\n\r\n").split()[1]

        wrong = ["tcp://127.0.0.1:%d" % self.listen(answer) for answer in (None, b"", b"-ERR\r\n")] + [self.node.client_endpoint]
        quiet = self.enterContext(Secure(1, n=1))
        quiet.give(new_secret())
        quiet[0].launch()
        without, among = ping(wrong), ping([*wrong, quiet[0].client_endpoint])
        wait_for(lambda: among() == "200", "a ready gateway", SECONDS, pause=0.1)
        self.assertEqual(without(), "503")
        quiet[0].stop()
        self.assertNotIn("refused", quiet[0].errors())


class Strays(harness.Case):
    options = None

    def test_a_node_names_the_gateway_and_ignores_probes(self):
        if b"CARTWHEEL_SHIM" not in Path(harness.program()).read_bytes():
            self.skipTest("this build has no shim")
        secure = self.enterContext(Secure(1, n=1))
        secure.give(new_secret())
        secure[0].launch()
        wait_for(lambda: secure.run("ping").status == DONE, "the secure node", SECONDS)
        for node in self.enterContext(harness.Node()), secure[0]:
            for sent, line in ((b"", ""), (b"*1\r\n$4\r\nPING\r\n", "Redis protocol.*`cartwheel redis`"),
                               (b"GET /keys/k HTTP/1.1\r\n\r\n", "HTTP.*`cartwheel http`"), (b"\x16\x03\x01\x02\x00", "TLS.*gateway")):
                with connect(node) as connection:
                    connection.sendall(sent)
                    wait_for(lambda: re.search(line, node.errors()), "a line like " + line, SECONDS)
        with connect(secure[0]) as connection:  # as libzmq does when it finds another mechanism
            connection.sendall(b"\xff" + bytes(8) + b"\x7f\x03")
            connection.recv(64, socket.MSG_WAITALL)
            self.assertNotIn("refused", secure[0].errors())
        wait_for(lambda: "refused 1 connection, " in secure[0].errors(), "the refusal", SECONDS)


def variables(endpoints, credential):
    """The credential is a token, nothing, or the path of a cluster file that names the node."""
    if isinstance(credential, Path):
        return {"CARTWHEEL_CLUSTER": str(credential)}
    return {"CARTWHEEL_NODE": " ".join(endpoints), "CARTWHEEL_TOKEN": credential}


def answer_all(listener, answer):
    harness._follow_parent()
    while True:
        with contextlib.suppress(OSError), listener.accept()[0] as connection:
            connection.sendall(answer)


def connect(node):
    return socket.create_connection(harness.host_port(node.client_endpoint), SECONDS)


def exchange(address, request):
    with socket.create_connection(address, SECONDS) as connection, connection.makefile("rb") as file:
        connection.sendall(request)
        return file.read().decode()


def next_line(process):
    return process.stderr.readline().decode() if select.select([process.stderr], [], [], SECONDS)[0] else ""


if __name__ == "__main__":
    harness.main()
