#!/usr/bin/python3
"""test_frameworks.py - runs the recipes of docs/redis.md as the page has them, with only another address.

Each NAME.in is a web application, in which the recipe replaces the line RECIPE. A request adds 1 to the session's visits and
prints them; /look only prints, /login changes the session's id if the framework can, and /logout ends the session.
"""
import os
import re
import shlex
import subprocess
import sys
import tempfile
import urllib.request

HERE = os.path.dirname(os.path.abspath(__file__))
sys.path.insert(0, os.path.join(HERE, "../cluster"))

import harness
from cluster import ClusterCase
from real_redis import SECONDS, listens
from redis_gateway import RedisGateway


def read(path):
    with open(os.path.join(HERE, path), encoding="utf-8") as file:
        return file.read()


class Frameworks(ClusterCase):
    shape = None

    def start(self, title, nodes, name, command):
        """Returns the gateway, and the address of the application."""
        options, recipe = re.search(r"### %s\n.*?```sh\ncartwheel redis(.*?)```\n```\w+\n(.*?)```" % title,
                                    read("../../docs/redis.md"), re.S).groups()
        gateway = RedisGateway(self, nodes, *shlex.split(options))
        self.assertIn("127.0.0.1:6379", recipe)
        recipe = recipe.replace("127.0.0.1:6379", "%s:%d" % gateway.address)
        folder = tempfile.mkdtemp(dir=nodes[0].folder)
        os.symlink(os.environ["NODE_PATH"], os.path.join(folder, "node_modules"))
        for path, text in (name, read(name + ".in").replace("RECIPE\n", recipe)), ("recipe", recipe):
            with open(os.path.join(folder, path), "w") as file:
                file.write(text)
        address = host, port = harness.host_port(harness.free_endpoints(1)[0])
        server = subprocess.Popen("exec %s %s" % (command, name), shell=True, cwd=folder, preexec_fn=harness._follow_parent,
                                  env={**os.environ, "HOST": host, "PORT": str(port), "SECRET": "s" * 64})
        self.addCleanup(server.wait)
        self.addCleanup(server.kill)
        harness.wait_for(lambda: server.poll() is not None or listens(address), "the application", seconds=SECONDS)
        return gateway, address

    def follow(self, title, name, command):
        cluster = self.new_cluster(3, partitions=4)
        cluster.start()
        gateway, address = self.start(title, cluster.nodes, name, command)
        browsers = [urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPCookieProcessor())
                    for _ in range(5)]

        def visit(path, visits):
            for browser in browsers:
                with browser.open("http://%s:%d%s" % (*address, path), timeout=SECONDS) as reply:
                    self.assertEqual(reply.read(), b"%d" % visits, path)
        visit("/", 1)
        self.assertEqual([end > 0 for _, end in gateway.connect().dump().values()], [True] * len(browsers))
        visit("/login", 2)
        cluster[0].kill()
        visit("/look", 2)
        visit("/", 3)
        visit("/logout", 0)
        cluster[0].start()
        cluster.wait_ready()
        cluster[1].kill()
        visit("/", 1)

    def test_express(self):
        self.follow("Express", "express.mjs", "node")

    def test_django(self):
        self.follow("Django", "django_shop.py", sys.executable)

    def test_rails(self):
        self.follow("Rails", "rails_shop.rb", "ruby")

    def test_flask(self):
        self.follow("Flask", "flask_shop.py", sys.executable)

    def test_php(self):
        self.follow("PHP", "shop.php", 'php -q -c recipe -S "$HOST:$PORT"')


if __name__ == "__main__":
    harness.main()
