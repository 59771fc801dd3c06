#!/usr/bin/python3
"""check_sentinel.py - real clients fail over between three gateways with --sentinel, which are killed, stopped and paused.

Each sentinel.*.in reads a key from each line, and sets it. Each try has a new value. It then prints the value that was
confirmed, and the process id of its gateway. The time of each failover is printed, and not judged.
"""
import os
import select
import shutil
import signal
import subprocess
import sys
import tempfile
import time

import harness
from certificates import make_pair
from cluster import ClusterCase
from commands import environment, start
from real_redis import SECONDS
from redis_gateway import RedisGateway

HERE = os.path.dirname(os.path.abspath(__file__))
PASSWORD = "a password of 16 characters"


class Sentinel(ClusterCase):
    shape = None

    def launch(self, ports, options, variables):
        listen, sentinel = ("%s:%d" % (harness.address(), port) for port in ports)
        gateway = self.enterContext(start("redis", "--listen", listen, "--sentinel", sentinel, *options, env=variables))
        self.addCleanup(gateway.kill)
        self.assertIn(b"serves", gateway.stderr.readline())
        self.gateways[gateway.pid] = gateway, lambda: self.launch(ports, options, variables)

    def write(self, client, key):
        """Returns the confirmed value, and the gateway's process id."""
        client.stdin.write(key + "\n")
        self.assertTrue(select.select([client.stdout], [], [], SECONDS)[0], "the client hangs at " + key)
        return map(int, client.stdout.readline().split())

    def fail_over(self, client, reader):
        """Returns the longest failover for each signal."""
        longest = {}
        for number, fault in enumerate([signal.SIGKILL, signal.SIGTERM, signal.SIGSTOP] * 2):
            key = "key%d" % number
            _, pid = self.write(client, key)
            gateway, relaunch = self.gateways[pid]
            began = time.monotonic()
            gateway.send_signal(fault)
            serving = pid
            while serving == pid:
                value, serving = self.write(client, key)
            longest[fault.name] = max(longest.get(fault.name, 0), round(time.monotonic() - began, 2))
            gateway.send_signal(signal.SIGCONT)
            if fault == signal.SIGSTOP:
                time.sleep(0.5)  # This only gives a late write its chance.
                gateway.terminate()
            gateway.wait(SECONDS)
            self.assertEqual(reader("GET", key), b"%d" % value, fault.name)
            relaunch()
        return longest

    def check(self, name, *command, **more):
        cluster = self.new_cluster(3, partitions=4, engine="memory")
        cluster.start()
        reader = RedisGateway(self, cluster.nodes).connect()
        folder = self.enterContext(tempfile.TemporaryDirectory())
        os.symlink(os.environ["NODE_PATH"], os.path.join(folder, "node_modules"))
        shutil.copy(os.path.join(HERE, name + ".in"), os.path.join(folder, "client" + os.path.splitext(name)[1]))
        certificate, key = make_pair(folder, "certificate", "key")
        for secure in False, True:
            self.gateways = {}
            ports = [[harness.host_port(one)[1] for one in harness.free_endpoints(2)] for _ in range(3)]
            options = [word for node in cluster.nodes for word in ("--node", node.client_endpoint)]
            options += ["--tls-certificate", certificate, "--tls-key", key] * secure
            for pair in ports:
                self.launch(pair, options, environment(CARTWHEEL_REDIS_PASSWORD=PASSWORD * secure))
            variables = environment(HOST=harness.address(), PORTS=" ".join(str(pair[1]) for pair in ports), **more)
            if secure:
                variables.update(PASSWORD=PASSWORD, CERTIFICATE=certificate)
            client = self.enterContext(subprocess.Popen(command, cwd=folder, env=variables, stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                                        text=True, bufsize=1, preexec_fn=harness._follow_parent))
            self.addCleanup(client.kill)
            print(self._testMethodName, "with TLS and a password:" if secure else "plain:", self.fail_over(client, reader), flush=True)
            client.kill()

    def test_redis_py(self):
        self.check("sentinel.py", sys.executable, "client.py")

    def test_ioredis(self):
        self.check("sentinel.mjs", "node", "client.mjs", LIBRARY="ioredis")

    def test_node_redis(self):
        self.check("sentinel.mjs", "node", "client.mjs", LIBRARY="node-redis")

    def test_phpredis(self):
        self.check("sentinel.php", "php", "-d", "openssl.cafile=certificate", "client.php")


if __name__ == "__main__":
    harness.main()
