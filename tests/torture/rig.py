"""rig.py - a cluster of installed programs, each node on a host and a disk of its own, and its gateways.

The rig is also the machines' service manager: while it waits, it starts again what has ended, and
notes that as a finding unless a fault explains it. All of it runs in the main thread.
"""
import contextlib
import dataclasses
import functools
import json
import math
import os
import re
import shutil
import socket
import struct
import subprocess
import tempfile
import time

import compressed
import disk
import harness
import network
from checker import Finding
from clients import CALL_MS, node_options
from cluster import Cluster
from commands import environment
from history import EXACT
from outages import Outages
from real_redis import listens
from secure import TokenClient

PARTITIONS = 16
DISK_BYTES = 512 * disk.MB
# A liveness that takes longer has failed, however busy the machine is.
PATIENCE_SECONDS = 120
BUSY_SECONDS = 4
STATUS_MS = 2000
POLL_SECONDS = 0.5
PORTS = {"client": 7101, "peer": 7102, "gossip": 7103}
SETTINGS = {**disk.SMALL_CACHE, "repair/interval": 5, "request/timeout": CALL_MS}
DEFAULTS = {"partitions": None, "settings": {"request/timeout": None}, "durability": None}
PRELOADED = ("tests/durability/faildisk.so", "tests/bench/clock_shift.so")
SLOW_READ_US = 500


@dataclasses.dataclass(frozen=True)
class Story:
    name: str
    regions: tuple  # of each first member; one more machine waits in the first region
    upgrade: bool = False
    production: bool = False  # secure nodes, three Redis gateways with the default time-out, and all users of libraries.py
    alone: bool = False  # one node or gateway at a time has a fault
    zones: int = 0  # among which the machines take turns
    shards: int = 1  # of each machine at first
    defaults: bool = False  # nodes and gateways have default settings
    compresses: bool = False  # Every other node has compression, and sessions are long enough for it.

    @property
    def sells(self):
        """Whether its rounds have a flash sale."""
        return self.production or len(set(self.regions)) > 1


PRODUCTION = Story("production", ("default",) * 5, production=True, alone=True)
STORMS = Story("production-storms", ("default",) * 5, production=True)
# By seed. Their number is no multiple of 3, so that the first four meet discovery both on and off.
STORIES = (Story("three", ("default",) * 3), Story("five", ("default",) * 5, compresses=True),
           Story("regions", ("eu",) * 3 + ("us",) * 3), Story("upgrade", ("default",) * 3, upgrade=True),
           *(PRODUCTION, STORMS) * 3, PRODUCTION)
ZONES = Story("zones", ("default",) * 6, zones=3)  # It has every other turn of the first story.
SHARDS = Story("shards", ("default",) * 3, shards=2)  # Likewise of the second.
MAX_SHARDS = 3


class Stuck(Exception):
    """The round cannot go on."""

    def __init__(self, name, text):
        super().__init__(text)
        self.finding = Finding(name, text)


class Gateway:
    def __init__(self, name, options, program, folder):
        self.name, self.program, self.environment = name, program, {}
        self.address = harness.host_port(harness.free_endpoints(1)[0])
        self.words = [name.rstrip("123"), "--listen", "%s:%d" % self.address, *options]
        self.log = os.path.join(folder, name + ".log")
        self.process = None
        self.port = None  # a listening socket that outlives the process, as with a socket unit

    def launch(self):
        with open(self.log, "ab") as log:
            if self.port is None:
                self.process = harness.launch(self.words, log, self.environment, other=self.program)
            else:
                self.process = subprocess.Popen(
                    ["sh", "-c", 'LISTEN_FDS=1 LISTEN_PID=$$ exec "$@" 3<&0 </dev/null', "sh", self.program, *self.words], stdin=self.port,
                    stdout=subprocess.DEVNULL, stderr=log, env={**os.environ, **self.environment}, preexec_fn=harness._follow_parent)

    def alive(self):
        return self.process is not None and self.process.poll() is None

    def kill(self):
        if self.alive():
            self.process.kill()
            self.process.wait()


class Rig:
    def __init__(self, stack, story, history, programs, old, rng):
        self.story, self.history = story, history
        self.cartwheeld, self.cartwheel = (os.path.join(programs, name) for name in ("cartwheeld", "cartwheel"))
        self.most_shards = MAX_SHARDS if story.shards > 1 else 1
        self.disk_bytes = DISK_BYTES * self.most_shards
        self.findings = []
        self.held = set()  # nodes and gateways that a fault has: no other fault takes them
        self.excused = set()  # nodes whose disks give them a reason to end
        self.resting = contextlib.nullcontext  # within it, no user has a request open
        self.fragile = False  # some acknowledged write may have only one copy
        self.had_one_replica = False
        self.handed_over = math.inf  # when the first region began to hand the decision to another
        self.secret = {}  # the variable that has it
        if story.production:
            self.secret["CARTWHEEL_SECRET"] = subprocess.check_output([self.cartwheel, "secret", "new"], text=True).strip()
        self.stack = stack
        self.folder = stack.enter_context(tempfile.TemporaryDirectory(prefix="cartwheel-"))
        net = stack.enter_context(contextlib.closing(network.Network(len(story.regions) + 1)))
        tuned = {"partitions": PARTITIONS, "settings": SETTINGS, "durability": rng.choice(("batch", "batch", "periodic"))}
        self.cluster = Cluster(len(net.hosts), network=net, start=False, **(DEFAULTS if story.defaults else tuned))
        stack.callback(self.cluster.close)
        self.nodes, self.hub = self.cluster.nodes, network.Hub()
        self.first, self.members = self.nodes[:-1], self.nodes[:-1]
        self.outages = stack.enter_context(contextlib.closing(Outages(history, lambda: self.members)))
        self.replicas = {story.regions[0]: 3}
        first = old if story.upgrade else self.cartwheeld
        for node, region in zip(self.nodes, (*story.regions, story.regions[0])):
            self.equip(stack, node, region, first if node in self.first else self.cartwheeld)
        program = os.path.join(os.path.dirname(first), "cartwheel")
        options = [] if story.production or story.defaults else ["--timeout", str(CALL_MS)]
        self.gateways = [Gateway(name, options + node_options(self.endpoints(turn)), program, self.folder)
                         for turn, name in enumerate(("redis1", "redis2", "redis3" if story.production else "http"))]
        self.redis = [one for one in self.gateways if one.name != "http"]
        for gateway in () if story.defaults else self.redis:
            gateway.words += ["--exact", "*%s*" % EXACT]
        for gateway in () if story.defaults else self.gateways[1:]:
            gateway.port = stack.enter_context(socket.create_server(gateway.address, backlog=socket.SOMAXCONN))
        self.group = [] if story.production or story.upgrade or story.defaults else self.new_group(program, options)
        for gateway in (*self.gateways, *self.group):
            stack.callback(gateway.kill)

    def new_group(self, program, options):
        """Two further Redis gateways of one region, for users who fail over by Sentinel."""
        if "--sentinel-group" not in subprocess.check_output([program, "redis", "--help"], text=True):
            return []
        group = [Gateway(name, options + node_options(self.endpoints(turn)), program, self.folder)
                 for turn, name in ((0, "redis11"), (2, "redis12"))]
        for gateway in group:
            gateway.sentinel = harness.host_port(harness.free_endpoints(1)[0])
            gateway.words += ["--sentinel", "%s:%d" % gateway.sentinel, "--sentinel-group", "torture"]
        return group

    def equip(self, stack, node, region, program):
        node.program, node.region = program, region
        node.disk = stack.enter_context(contextlib.closing(disk.Disk(node, self.disk_bytes)))
        stack.callback(lambda: node.alive() and node.kill())
        node.order, node.clock = (os.path.join(node.folder, name) for name in ("order", "clock"))
        with open(node.clock, "wb") as file:
            file.write(struct.pack("q", 0))
        if region != "default":
            node.settings["node/region"] = region
        if self.story.zones:
            node.settings["node/zone"] = "zone%d" % (self.nodes.index(node) % self.story.zones)
        if self.story.shards > 1:
            node.settings["node/shards"] = self.story.shards
        if self.story.compresses and self.nodes.index(node) % 2 == 0:
            node.settings.update(compressed.SETTINGS)
        if self.story.production:
            del node.settings["request/timeout"]
        node.environment = {
            "LD_PRELOAD": " ".join(os.path.join(os.environ["CARTWHEEL_BUILD"], one) for one in PRELOADED),
            "CARTWHEEL_FAILDISK_FOLDER": node.data, "CARTWHEEL_FAILDISK_ORDER": node.order,
            "CLOCK_SHIFT": node.clock, **self.secret}

    def allow_slow_reads(self):
        """Before `start`. The reads of a node are then slow while its disk has an order."""
        for node in self.nodes:
            node.environment["LD_PRELOAD"] += " " + os.path.join(os.environ["CARTWHEEL_BUILD"], "tests/bench/slow.so")
            node.environment.update(CARTWHEEL_SLOW=str(SLOW_READ_US), CARTWHEEL_SLOW_WHILE=node.order)

    def new_token(self, *words):
        process = self.begin(self.members[0], "user", "add", *words)
        said = process.communicate()[0]
        if process.returncode != 0:
            raise Stuck("user-add-fails", said)
        return re.search(r"cwu1_\S+", said)[0]

    def give_tokens(self):
        self.wait_healthy()
        operator, shop = self.new_token("torture", "--operator"), self.new_token("shop")
        for node in self.nodes:
            node.client_class = functools.partial(TokenClient, token=operator)
        for gateway in self.gateways:
            gateway.environment["CARTWHEEL_TOKEN"] = shop
            gateway.words.append("--no-password")

    def start(self):
        for node in self.members:
            node.launch()
        if self.secret:
            self.give_tokens()
        for gateway in (*self.gateways, *self.group):
            gateway.launch()
        self.wait_healthy()
        self.need(lambda: all(listens(one.address) for one in (*self.gateways, *self.group)), "gateway-never-listens")
        if self.story.compresses:  # Each node owns only a part of the keys.
            compressed.train(self.cluster, self.members[0], 2 * compressed.DICTIONARY_VALUES)
        for node in self.nodes:  # so that none founds a cluster after it has lost its folder
            node.settings["cluster/seeds"] = " ".join(one.gossip for one in self.nodes if one is not node)

    def found_anew(self):
        """After `stop`, erases all disks, and starts a new cluster of three. The gateways stay down."""
        self.held, self.members = set(self.gateways), self.nodes[:3]
        self.cluster.set_seeds()
        for node in self.nodes:
            self.empty(node)
        for node in self.members:
            node.launch()
        self.wait_healthy()

    def stop(self):
        self.supervise()
        running = [*self.gateways, *self.group, *self.members]
        for one in running:
            one.process.terminate()
        for one in running:
            self.wait_end(one)
        for node in self.nodes:  # A supervisor restarts a shard before `supervise` could see its end.
            crashes = re.findall(r"process of shard \d+ was killed: (?!Killed).*", node.errors() if node.process else "")
            self.findings += [Finding("node-crashes", "%s: the %s" % (node.name, text)) for text in crashes]
        if self.story.compresses and not any(compressed.frames(node.data) for node in self.members):
            self.findings.append(Finding("nothing-compressed", "no member has a record that uses a dictionary"))

    def wait_end(self, one, fine=(0,)):
        """After SIGTERM."""
        try:
            status = one.process.wait(PATIENCE_SECONDS)
        except subprocess.TimeoutExpired:
            raise Stuck("stop-hangs", one.name + " does not end after SIGTERM") from None
        if status not in fine and one not in self.excused:
            self.findings.append(Finding("stop-fails", "%s ends with %d after SIGTERM" % (one.name, status)))

    # ---- who is there ----

    def endpoints(self, turn):
        """For a client: the first members of one region from another one on, then the others."""
        regions = sorted(set(self.story.regions))
        home = regions[turn % len(regions)]
        nodes = self.first[turn % 3:] + self.first[:turn % 3]
        return [node.client_endpoint for node in sorted(nodes, key=lambda node: node.region != home)]

    def ports(self, kind):
        """That port of each shard, as a set of nftables."""
        return "{ %s }" % ", ".join(str(PORTS[kind] + 4 * shard) for shard in range(self.most_shards))

    def free(self, region=None):
        return [node for node in self.members if node not in self.held and region in (None, node.region)]

    def of_region(self, region):
        return [node for node in self.members if node.region == region]

    # ---- waiting ----

    def supervise(self):
        for one in (*self.members, *self.gateways, *self.group):
            if one in self.held or one.process is None or one.alive():
                continue
            status = one.process.returncode
            text = "%s has ended by itself with %d" % (one.name, status)
            self.history.tell(text)
            if isinstance(one, Gateway):
                self.findings.append(Finding("gateway-ends", text))
            elif status < 0 or one not in self.excused:
                self.findings.append(Finding("node-crashes" if status < 0 else "node-ends", text))
            elif self.had_one_replica and "run `cartwheeld --salvage`" in one.errors().splitlines()[-1]:
                self.salvage(one)
            one.launch()

    def salvage(self, node):
        """A node that has lost its log knows the ring of its last checkpoint. If n was 1 then, it asks the operator."""
        done = subprocess.run([node.program or self.cartwheeld, "--salvage", "--config", node.config], capture_output=True, check=False)
        self.history.tell("`cartwheeld --salvage` at %s ends with %d" % (node.name, done.returncode))

    def until(self, condition, seconds):
        """The condition's first true result, or None after this time."""
        limit = time.monotonic() + seconds
        while True:
            self.supervise()
            found, left = condition(), limit - time.monotonic()
            if found or left <= 0:
                return found or None
            time.sleep(min(POLL_SECONDS, left))

    def go_on(self, seconds):
        self.until(lambda: False, seconds)

    def need(self, condition, name, explain=str):
        found = self.until(condition, PATIENCE_SECONDS)
        if not found:
            raise Stuck(name, "after %d s: %s" % (PATIENCE_SECONDS, explain() or name))
        return found

    # ---- what an operator does ----

    def begin(self, node, *words, prepare=harness._follow_parent):
        """Starts `cartwheel` at a node. That is much cheaper without `prepare`."""
        return subprocess.Popen([self.cartwheel, "--node", node.client_endpoint, *words], text=True,
                                stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                                env=environment(**(self.secret if node in self.nodes else {})), preexec_fn=prepare)

    def status(self, node, *more):
        return self.begin(node, "--timeout", str(STATUS_MS), "status", *more, prepare=None).communicate()[0]

    def view(self, node):
        """The members as this node sees them, by name."""
        with contextlib.suppress(ValueError, KeyError):
            return {one["name"]: one for one in json.loads(self.status(node, "--json"))["members"]}
        return {}

    def wait_healthy(self):
        """Until each member has called all members healthy. On a busy machine writes keep leaving hints, so the
        users rest if it takes long."""
        left, everybody = list(self.members), " %d of %d " % (len(self.members), len(self.members))
        since = self.history.now()

        def healthy():
            while left and re.match("healthy.*" + everybody, self.status(left[0])):
                left.pop(0)
            return not left
        if not self.until(healthy, BUSY_SECONDS):
            with self.resting():
                self.need(healthy, "never-healthy", lambda: "%s says: %s" % (left[0].name, self.status(left[0])))
        self.outages.end(since)

    def wait_equal(self):
        """Waits until `inspect`, which repairs nothing, has shown equal replicas of each key."""
        self.cluster.options["n"] = sum(self.replicas.values())
        left = {key.encode(): None for key in self.history.keys() + self.history.command_keys()}

        def fewer():
            nonlocal left
            before = len(left)
            with contextlib.suppress(harness.NoReply):
                left = self.cluster.unequal(left, self.members[0])
            return len(left) < before
        while left:
            self.need(fewer, "replicas-differ", lambda: "%d keys, such as %r" % (len(left), next(iter(left.items()))))
        self.fragile = False

    def empty(self, node):
        for entry in os.scandir(node.data):
            (shutil.rmtree if entry.is_dir() else os.unlink)(entry.path)

    def keep_logs(self, folder):
        for one in (*self.nodes, *self.gateways, *self.group):
            if os.path.exists(one.log):
                shutil.copy(one.log, os.path.join(folder, one.name + ".log"))
