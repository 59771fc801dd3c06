#!/usr/bin/python3
"""check_frameworks.py - runs the recipes of docs/redis/redis-libraries.md as the page has them, with only another address.

Each NAME.in is a web application, in which the recipe's last block replaces the line RECIPE; its first is the file `recipe`. A
request adds 1 to the session's visits and prints them; /look only prints, /login changes the session's id if the framework can, and
/logout ends the session. /hold reads the named pipe $GATE between the session's read and its write.

The applications named `limits` have no recipe. A path below /limit/ lets 5 requests pass, and one below /lock/ prints the
next number of a counter that needs mutual exclusion. One below /refused/ shows what a library does after a refusal.
"""
import concurrent.futures
import contextlib
import json
import os
import re
import shlex
import signal
import socket
import subprocess
import sys
import tempfile
import threading
import time
import urllib.error
import urllib.parse
import urllib.request

import harness
from cluster import ClusterCase, ask
from commands import DONE, REFUSED, Ran, start
from real_redis import SECONDS, RealRedis, Wire, encode, listens
from redis_gateway import LOOSE, RedisGateway, TappedGateway

HERE = os.path.dirname(os.path.abspath(__file__))
PAUSE_SECONDS, BURST_SECONDS, BURST_CLIENTS, BURST_PIPELINE = 8, 8, 400, 10
PHP = 'php -q -d display_errors=0 %s -S "$HOST:$PORT"'
MOVING_WINDOW = """import limits, sys
storage = limits.storage.storage_from_string(sys.argv[1])
limits.strategies.MovingWindowRateLimiter(storage).hit(limits.parse("5/hour"))"""
DJANGO_CLEAR = """import django.conf, sys
django.conf.settings.configure()
import django_redis.cache
django_redis.cache.RedisCache(sys.argv[1], {}).clear()"""
PIPELINE = "import redis, sys; redis.from_url(sys.argv[1]).pipeline().get('a').set('b', 1).execute()"
RAILS_CLEAR = """require "logger"; require "active_support/all"
cache = ActiveSupport::Cache::RedisCacheStore.new(url: ARGV[0])
cache.write("a", "stale"); cache.clear; print cache.read("a") || "cleared" """


def read(path):
    with open(os.path.join(HERE, path), encoding="utf-8") as file:
        return file.read()


def new_browser():
    return urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPCookieProcessor())


def fetch(url, browser=None):
    with (browser or new_browser()).open(url, timeout=SECONDS) as reply:
        return reply.read()


class Visitor:
    """Counts the items that pages with status 200 have added."""

    def __init__(self, address):
        self.address, self.browser, self.confirmed = address, new_browser(), 0

    def visit(self, path):
        """Returns the number of items, or None for an error page."""
        with contextlib.suppress(urllib.error.HTTPError):
            items = int(fetch("http://%s:%d%s" % (*self.address, path), self.browser))
            self.confirmed += path != "/look"
            return items

    def count_lost(self):
        """A logout loses all items. A page that has failed may have stored its own."""
        return max(0, self.confirmed - harness.wait_for(lambda: (items := self.visit("/look")) is not None and [items], "a page", SECONDS)[0])


@contextlib.contextmanager
def stopped(processes):
    for process in processes:
        process.send_signal(signal.SIGSTOP)
    try:
        for process in processes:
            os.waitid(os.P_PID, process.pid, os.WSTOPPED | os.WEXITED | os.WNOWAIT)
        yield
    finally:
        for process in processes:
            process.send_signal(signal.SIGCONT)


def open_gate(path):
    """Returns None until a page reads the pipe. That page goes on when the file is closed."""
    with contextlib.suppress(OSError):
        return open(os.open(path, os.O_WRONLY | os.O_NONBLOCK), "wb")


class Applications(ClusterCase):
    """Starts web applications."""
    shape = None

    def start(self, title, nodes, name, command, new_gateway=None):
        """Returns the gateway, and the address of the application."""
        section = re.search(r"### %s\n(.*?)(?=\n##|\Z)" % title, read("../../docs/redis/redis-libraries.md"), re.S)[1]
        options, *blocks = re.findall(r"```\w+\n(.*?)```", section, re.S)
        options = shlex.split(options.removeprefix("cartwheel redis"))
        gateway = new_gateway(*options) if new_gateway else RedisGateway(self, nodes, *options)
        self.assertIn("127.0.0.1:6379", blocks[0])
        blocks = [block.replace("127.0.0.1:6379", "%s:%d" % gateway.address) for block in blocks]
        return gateway, self.launch(gateway, nodes, name, command, blocks)

    def launch(self, gateway, nodes, name, command, blocks=("",)):
        folder = tempfile.mkdtemp(dir=nodes[0].folder)
        os.symlink(os.environ["NODE_PATH"], os.path.join(folder, "node_modules"))
        for path, text in (name, read(name + ".in").replace("RECIPE\n", blocks[-1])), ("recipe", blocks[0]):
            with open(os.path.join(folder, path), "w") as file:
                file.write(text)
        return self.serve(gateway, folder, "%s %s" % (command, name))

    def serve(self, gateway, folder, command):
        address = host, port = harness.host_port(harness.free_endpoints(1)[0])
        server = subprocess.Popen("exec " + command, shell=True, cwd=folder, preexec_fn=harness._follow_parent,
                                  env={**os.environ, "HOST": host, "PORT": str(port), "SECRET": "s" * 64, "GATE": os.path.join(folder, "../gate"),
                                       "REDIS_URL": "redis://%s:%d" % gateway.address})
        self.addCleanup(server.wait)
        self.addCleanup(server.kill)
        harness.wait_for(lambda: server.poll() is not None or listens(address), "the application", seconds=SECONDS)
        return address


class Frameworks(Applications):
    def asynchronous_django(self):
        python = os.path.join(os.environ["NODE_PATH"], "../django/bin/python")
        if not os.path.exists(python):
            self.skipTest("needs micromamba, which installs Django 5.1 or later")
        return "env ASYNC=1 " + shlex.quote(python)

    def follow(self, title, name, command):
        self.refusals(title, name, command)
        self.kills(title, name, command)

    def kills(self, title, name, command):
        """Visitors log in and out while one node after another is dead."""
        cluster = self.new_cluster(3, partitions=4)
        cluster.start()
        gateway, address = self.start(title, cluster.nodes, name, command)
        browsers = [new_browser() for _ in range(5)]

        def visit(path, visits):
            for browser in browsers:
                self.assertEqual(fetch("http://%s:%d%s" % (*address, path), browser), b"%d" % visits, path)
        visit("/", 1)
        self.assertEqual([end > 0 for _, end in gateway.connect().dump().values()], [True] * len(browsers))
        visit("/login", 2)
        cluster[0].kill()
        visit("/look", 2)
        if title != "Symfony":  # It renews only within the second of its last write, and otherwise writes.
            self.assertEqual(gateway.figure("spared_renewals") > 0, title in ("Express", "PHP"))
        visit("/", 3)
        visit("/logout", 0)
        cluster[0].start()
        cluster.wait_ready()
        cluster[1].kill()
        visit("/", 1)

    def outage(self, title, name, command, lock="lock:%d"):
        """New visitors come while two of five nodes are dead, and while those return and wait for their hints."""
        cluster = self.new_cluster(5, partitions=16)
        cluster.start()
        live, dead, carts = cluster[:3], cluster[3:], {}

        def start_beside(nodes, *more):
            return self.start(title, nodes, name, command, lambda *options: RedisGateway(self, nodes, *options, *more, merges=True))
        gateway, address = start_beside(cluster.nodes)

        def visit(browser, *paths):
            for path in paths:
                carts[browser] = 0 if path == "/logout" else carts.get(browser, 0) + (path != "/look")
                self.assertEqual(fetch("http://%s:%d%s" % (*address, path), browser), b"%d" % carts[browser], path)

        def welcome(times):
            for paths in [("/login", "/"), ("/", "/login"), ("/look", "/login", "/logout")] * times:
                visit(new_browser(), *paths, "/look")

        def set_repairs(state):
            for node in cluster.live():
                self.assertEqual(ask(node, op="background", work="all", state=state)["status"], "ok")
        welcome(1)
        cluster.kill(dead)
        cluster.wait_ready()
        # Some keys have only one owner left, and the recipe relaxes no lock.
        self.assertIn("TRYAGAIN", str(gateway.connect().pipeline([("SETNX", lock % number, 1) for number in range(50)])))
        welcome(7)
        set_repairs("pause")
        for node in dead:
            node.start()
            set_repairs("pause")
            welcome(1)
        cluster.wait_ready()
        self.assertTrue(cluster.hints(live))
        # This copy of the application asks a returned node, and its gateway remembers no write.
        _, address = start_beside(dead[:1], "--no-discovery")
        for browser in carts:
            visit(browser, "/look", "/")
        set_repairs("run")
        welcome(2)
        cluster.wait_drained()
        for browser in carts:
            visit(browser, "/look")

    def refusals(self, title, name, command):
        """The node refuses keys, as if their owners were dead: during a whole page, or only until the page's first command has failed. Then
        the gateway is away."""
        cluster = self.new_cluster(1, partitions=4)
        cluster.start()
        taps, refusing, ends = [], threading.Event(), threading.Event()

        def new_gateway(*options):
            taps.append(TappedGateway(self, cluster[0], "--timeout", "3000", *options, merges=True))
            return taps[0].gateway
        gateway, address = self.start(title, cluster.nodes, name, command, new_gateway)
        [tap], browser = taps, new_browser()
        tap.answers = lambda request: refusing.is_set() and "key" in request and "unavailable"

        def relay():
            while not ends.is_set():
                if tap.relay.poll(10):
                    tap.pass_on()
        pool = self.enterContext(concurrent.futures.ThreadPoolExecutor())
        self.addCleanup(ends.set)
        pool.submit(relay)

        def visit(path):
            with contextlib.suppress(urllib.error.HTTPError), browser.open("http://%s:%d%s" % (*address, path), timeout=SECONDS) as reply:
                return reply.read()
        self.assertEqual([visit("/") for _ in range(3)], [b"1", b"2", b"3"])
        for path, whole in ("/look", True), ("/", True), ("/look", False), ("/", False):
            before = gateway.figure("unavailable_commands")
            refusing.set()
            page = pool.submit(visit, path)
            harness.wait_for(lambda: gateway.figure("unavailable_commands") > before, "a refused command", SECONDS)
            if whole:
                page.result()
            refusing.clear()
            page.result()
            self.assertIn(visit("/look"), (b"3", b"4") if path == "/" and not whole else (b"3",), (path, whole))
        visits = visit("/look")
        gateway.process.terminate()
        gateway.process.wait(SECONDS)
        visit("/")
        gateway.restart()
        harness.wait_for(lambda: visit("/look") == visits, "the session after an outage", SECONDS)

    def stall(self, title, name, command):
        """Two copies of the application go through a pause and a burst: on Redis, and on a gateway with the default time-out."""
        cluster = self.new_cluster(3, partitions=4)
        cluster.start()
        gate, redis = os.path.join(cluster[0].folder, "gate"), RealRedis(self)
        os.mkfifo(gate)

        def new_gateway(*options):
            return RedisGateway(self, cluster.nodes, "--timeout", "3000", *options, merges=True)
        for new_store, processes in (lambda *_: redis, [redis.process]), (new_gateway, [node.process for node in cluster.nodes]):
            store, first = self.start(title, cluster.nodes, name, command, new_store)
            _, second = self.start(title, cluster.nodes, name, command, lambda *_: store)
            visitors = [Visitor(address) for address in (first, second, second)]
            for visitor in visitors:
                self.assertEqual([visitor.visit(path) for path in ("/login", "/", "/")], [1, 2, 3])
            with concurrent.futures.ThreadPoolExecutor(8) as pool:
                self.pause(pool, processes, visitors, gate, polls=title == "Express")
                self.assertEqual([one.count_lost() for one in visitors], [0] * 3, "in a pause of a " + type(store).__name__)
                self.burst(pool, processes, visitors, store)
                self.assertEqual([one.count_lost() for one in visitors], [0] * 3, "in a burst at a " + type(store).__name__)

    def pause(self, pool, processes, visitors, gate, polls):
        """The store stops between the read and the write of the first visitor's page, and before the reads of the others. With `polls`,
        the first has a second page too, which shares the connection."""
        writer, *readers = visitors
        write = pool.submit(writer.visit, "/hold")
        with harness.wait_for(lambda: open_gate(gate), "a page that has read", SECONDS) as held, stopped(processes):
            pages = [pool.submit(one.visit, "/") for one in readers] + [pool.submit(writer.visit, "/look") for _ in range(polls)]
            time.sleep(PAUSE_SECONDS / 4)
            held.close()
            time.sleep(PAUSE_SECONDS * 3 / 4)
        for page in write, *pages:
            page.result()

    def burst(self, pool, processes, visitors, store):
        """Many clients store sessions and other keys at once, while the store runs only a tenth of the time."""
        wire, ended = Wire(self, store.address), threading.Event()
        database, session = next(iter(wire.dump()))

        def shop(visitor):
            while not ended.wait(0.1):
                visitor.visit("/")
        with contextlib.ExitStack() as stack:
            stack.callback(ended.set)
            clients = [stack.enter_context(socket.create_connection(store.address)) for _ in range(BURST_CLIENTS)]
            with stopped(processes):
                for number, client in enumerate(clients):
                    keys = [b"%s-%d-%d" % (session if number % 2 else b"other", number, index) for index in range(BURST_PIPELINE)]
                    client.sendall(b"".join(map(encode, [("SELECT", database), *(("SET", key, "x" * 1000) for key in keys)])))
                pages = [pool.submit(shop, one) for one in visitors]
            for _ in range(2 * BURST_SECONDS):
                time.sleep(0.05)
                with stopped(processes):
                    time.sleep(0.45)
        for page in pages:
            page.result()

    def contend(self, name, command, *paths, title=None):
        """Two copies of the application have a gateway each."""
        cluster = self.new_cluster(3, partitions=4)
        cluster.start()
        gateways = [RedisGateway(self, nodes) for nodes in (cluster.nodes, cluster.nodes[::-1])]
        addresses = [self.start(title, cluster.nodes, name, command, lambda: gateway)[1] if title else
                     self.launch(gateway, cluster.nodes, name, command) for gateway in gateways]

        def visit(url):
            try:
                return int(fetch(url) or 200)
            except urllib.error.HTTPError as error:
                return error.code

        def check(stage):
            for path in paths:
                # Laravel's RateLimiter reads and then increments, so with Redis too it is exact only in sequence.
                with concurrent.futures.ThreadPoolExecutor(1 if "login" in path else 6) as pool:
                    replies = sorted(pool.map(visit, ["http://%s:%d%s/%s" % (*one, path, stage) for one in addresses * 10]))
                self.assertEqual(replies, [200] * 5 + [429] * 15 if "limit" in path else list(range(1, 21)), path)
        check("whole")
        cluster[0].kill()
        check("degraded")
        self.assertEqual([gateway.figure("refused_commands") for gateway in gateways], [0, 0])

    def test_limits_in_node(self):
        self.contend("limits.mjs", "node", "/limit/express", "/limit/flexible", "/limit/window", "/limit/semaphore",
                     "/lock/semaphore", "/lock/mutex", "/lock/redlock")

    def test_limits_in_nest(self):
        self.contend("nest.mjs", "node", "/limit/nest", title="NestJS")

    def test_limits_in_python(self):
        self.contend("flask_limits.py", sys.executable, "/limit/flask", "/lock/redis-py", "/lock/watch", "/lock/django")

    def test_limits_in_php(self):
        self.contend("limits.php", 'php -q -S "$HOST:$PORT"', "/limit/throttle", "/limit/login", "/lock/add", "/lock/laravel",
                     "/lock/tags", "/lock/symfony", "/lock/session")

    def test_tags_in_an_outage(self):
        """With two of five nodes dead, Laravel's tags need the option that the guide names."""
        cluster = self.new_cluster(5, partitions=16)
        cluster.start()
        cluster.kill(cluster[3:])
        cluster.wait_ready()
        named = re.search(r"\| Laravel [\d.]+: tags \|.*?`(--relaxed .*?)`", read("../../docs/redis/redis-libraries.md"))[1]
        for options, replies in ([], {b"3", b"TRYAGAIN"}), (shlex.split(named), {b"3"}):
            gateway = RedisGateway(self, cluster.live(), *options, merges=True)
            address = self.launch(gateway, cluster.nodes, "limits.php", 'php -q -S "$HOST:$PORT"')
            self.assertEqual({fetch("http://%s:%d/cache/tagged/%d-%d" % (*address, len(options), number)) for number in range(30)}, replies)

    def test_what_the_guide_lists_as_refused(self):
        cluster = self.new_cluster(1, partitions=4)
        cluster.start()
        gateway = RedisGateway(self, cluster.nodes)
        address = self.launch(gateway, cluster.nodes, "limits.php", 'php -q -S "$HOST:$PORT"')
        self.assertEqual(fetch("http://%s:%d/refused/tag-aware/a" % address), b"stale")
        self.assertRegex(fetch("http://%s:%d/refused/funnel/a" % address), b"^NOPERM ")

        def run(*command, at=gateway):
            return subprocess.run([*command, "redis://%s:%d" % at.address], capture_output=True, timeout=SECONDS)
        loose = RedisGateway(self, cluster.nodes, *LOOSE)
        for program, works in (MOVING_WINDOW, False), (DJANGO_CLEAR, True), (PIPELINE, True):
            self.assertRegex(run(sys.executable, "-c", program).stderr, b"NoPermissionError")
            self.assertEqual(run(sys.executable, "-c", program, at=loose).returncode == 0, works, program)
        self.assertEqual([run("ruby", "-e", RAILS_CLEAR, at=one).stdout for one in (gateway, loose)], [b"stale", b"cleared"])

    def test_a_move_beside_bullmq(self):
        cluster = self.new_cluster(1, partitions=4)
        cluster.start()
        server, gateway = RealRedis(self), RedisGateway(self, cluster.nodes).connect()
        redis, folder = Wire(self, server.address), tempfile.mkdtemp(dir=cluster[0].folder)
        os.symlink(os.environ["NODE_PATH"], os.path.join(folder, "node_modules"))
        queue = self.enterContext(subprocess.Popen(
            ["node", "--input-type=module", "-e", read("bullmq.mjs.in"), "bullmq", *map(str, server.address)], cwd=folder, text=True,
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, preexec_fn=harness._follow_parent))
        self.addCleanup(queue.kill)
        sessions = []

        def work(side):
            for _ in range(5):
                print("mail", file=queue.stdin, flush=True)
                self.assertEqual(queue.stdout.readline(), "added\n")
                sessions.append("session:%d" % len(sessions))
                side("SET", sessions[-1], "x")

        def words(verb, *more):
            return "--node", cluster[0].client_endpoint, "--timeout", "10000", verb, "--redis", "%s:%d" % server.address, *more

        def move(side, *command):
            mover = self.enterContext(start(*words(*command, "--live")))
            self.addCleanup(mover.kill)
            work(side)
            self.assertIn(b"in step", mover.stderr.readline())
            work(side)
            mover.terminate()
            self.assertEqual(mover.wait(SECONDS), DONE, mover.stderr.read())
        work(redis)
        options = shlex.split(Ran(*words("import", "--dry-run")).out.decode().splitlines()[-1])
        self.assertEqual(options, ["--exclude", "bull:"])
        move(redis, "import", *options)
        work(gateway)
        careless = Ran(*words("export", "--replace"))
        self.assertTrue(careless.status == REFUSED and "--exclude bull:\n" in careless.err, careless)
        move(gateway, "export", "--replace", *options)
        self.assertEqual(redis("EXISTS", *sessions), len(sessions))
        self.assertEqual(sorted(json.loads(queue.communicate(timeout=SECONDS)[0])), list(range(2 * len(sessions))))

    def test_redis_exporter(self):
        cluster = self.new_cluster(1, partitions=4)
        cluster.start()
        gateway = RedisGateway(self, cluster.nodes)
        gateway.connect()("MSET", "a", 1, "b", 2, "c", 3)
        address = self.serve(gateway, cluster[0].folder,
                             'prometheus-redis-exporter -redis.addr "$REDIS_URL" -web.listen-address "$HOST:$PORT"')

        def scrape():
            return set(fetch("http://%s:%d/metrics" % address).decode().splitlines())
        harness.wait_for(lambda: {"redis_up 1", 'redis_db_keys{db="db0"} 3'} <= scrape(), "the keys")
        self.assertEqual(gateway.figure("refused_commands"), 0, gateway.connect()("INFO", "refusals"))

    def test_express(self):
        self.follow("Express", "express.mjs", "node")

    def test_django(self):
        self.follow("Django", "django_shop.py", sys.executable)

    def test_asynchronous_django(self):
        self.follow("Django", "django_shop.py", self.asynchronous_django())

    def test_rails(self):
        self.follow("Rails", "rails_shop.rb", "ruby")

    def test_flask(self):
        self.follow("Flask", "flask_shop.py", sys.executable)

    def test_php(self):
        self.follow("PHP", "shop.php", PHP % "-c recipe")

    def test_php_with_locks(self):
        """It gets no refusals, because phpredis 5.3 with locks may crash PHP after one. The recipe warns of that."""
        self.kills("PHP", "shop.php", PHP % "-c recipe -d redis.session.locking_enabled=1")

    def test_symfony(self):
        self.follow("Symfony", "symfony.php", PHP % "")

    def test_mediawiki(self):
        """A whole application. Its visitors log in before and while two of five nodes are dead, and log out after their return."""
        cluster = self.new_cluster(5, partitions=16)
        cluster.start()
        gateway, address = self.start("MediaWiki", cluster.nodes, "mediawiki.sh", "sh",
                                      lambda *options: RedisGateway(self, cluster.nodes, *options, merges=True))

        def call(browser, **fields):
            with browser.open("http://%s:%d/api.php?format=json" % address, urllib.parse.urlencode(fields).encode(), SECONDS) as reply:
                return json.load(reply)

        def token(browser, kind):
            return call(browser, action="query", meta="tokens", type=kind)["query"]["tokens"][kind + "token"]

        def log_in():
            browser = new_browser()
            reply = call(browser, action="clientlogin", username="Anna", password="s" * 64, logintoken=token(browser, "login"),
                         loginreturnurl="http://%s:%d/" % address)
            self.assertEqual(reply.get("clientlogin", {}).get("status"), "PASS", reply)
            return browser

        def logged_in():
            return ["anon" not in call(browser, action="query", meta="userinfo")["query"]["userinfo"] for browser in browsers]
        browsers = [log_in() for _ in range(4)]
        self.assertGreaterEqual(len(gateway.connect()("KEYS", "*MWSession*")), len(browsers))
        cluster.kill(cluster[3:])
        cluster.wait_ready()
        browsers += [log_in() for _ in range(4)]
        self.assertEqual(logged_in(), [True] * 8)
        for node in cluster[3:]:
            node.start()
        cluster.wait_ready()
        self.assertEqual(logged_in(), [True] * 8)
        self.assertEqual(call(browsers[0], action="logout", token=token(browsers[0], "csrf")), {})
        self.assertEqual(logged_in(), [False] + [True] * 7)
        self.assertEqual(gateway.figure("refused_commands"), 0)

    def test_express_in_an_outage(self):
        self.outage("Express", "express.mjs", "node")

    def test_django_in_an_outage(self):
        self.outage("Django", "django_shop.py", sys.executable, ":1:lock:%d")

    def test_rails_in_an_outage(self):
        self.outage("Rails", "rails_shop.rb", "ruby")

    def test_flask_in_an_outage(self):
        self.outage("Flask", "flask_shop.py", sys.executable)

    def test_php_in_an_outage(self):
        self.outage("PHP", "shop.php", PHP % "-c recipe", "PHPREDIS_SESSION:%d_LOCK")

    def test_symfony_in_an_outage(self):
        self.outage("Symfony", "symfony.php", PHP % "")

    def test_express_in_a_stall(self):
        self.stall("Express", "express.mjs", "node")

    def test_django_in_a_stall(self):
        self.stall("Django", "django_shop.py", sys.executable)

    def test_asynchronous_django_in_a_stall(self):
        self.stall("Django", "django_shop.py", self.asynchronous_django())

    def test_rails_in_a_stall(self):
        self.stall("Rails", "rails_shop.rb", "ruby")

    def test_flask_in_a_stall(self):
        self.stall("Flask", "flask_shop.py", sys.executable)

    def test_php_in_a_stall(self):
        self.stall("PHP", "shop.php", PHP % "-c recipe")

    def test_symfony_in_a_stall(self):
        self.stall("Symfony", "symfony.php", PHP % "")


if __name__ == "__main__":
    harness.main()
