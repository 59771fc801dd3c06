"""failover_rig.py - a cluster on hosts of its own, and applications that meet one fault at once (tests/client/test_failover_matrix.py).

An Application is one client with its own keys. It records each call, so that the store can be judged afterwards. A Situation
starts an application for each way in and each Plan, runs them side by side, and judges them.

A test sets `Situation.versions`, and then calls `enter`.
"""
import dataclasses
import itertools
import os
import threading
import time

import harness
import name_server
import network
from cluster import ClusterCase, ask
from failover_ways import SECONDS, WAYS, Options
from processors import Processors
from relay import Relay

CALLS = "get", "put", "add", "large", "create"
LARGE_BYTES = 40000  # From 32 KiB on, a write has rules of its own.
NAME = "nodes" + name_server.DOMAIN
BALANCER = network.HUB
PATIENT = 10         # seconds: a time-out that a busy machine does not use up
HASTY = 1            # seconds: a call with a shorter time-out may always fail
PAUSE = 0.2          # seconds between two calls, if an application waits for something
SERVED_SECONDS = 60  # An application that is not served again by then has failed.


def chosen(variable, names):
    """Those of the names that this variable of the environment lists, or all."""
    wanted = os.environ.get(variable, "").replace(",", " ").split()
    assert set(wanted) <= set(names), "%s takes: %s" % (variable, " ".join(names))
    return wanted or list(names)


def enter():
    name_server.no_names = name_server.enter()
    if name_server.no_names is None:
        Situation.names = name_server.NameServer()


@dataclasses.dataclass(frozen=True)
class Plan:
    """What an application is given. The addresses are:

    three     those of all nodes                  names     a name for each node
    one       that of the first node              name      one name with the addresses of all nodes
    direct    three, with the option `direct`     fixed     that name, without discovery
    balancer  a TCP balancer's                    hidden    the balancer's, and no route leads to the nodes"""
    addresses: str
    first: str            # the call that meets the fault
    timeout: float = PATIENT
    without: tuple = ()   # ways in that cannot serve in this situation

    def __str__(self):
        return "%s, %s first, %g s" % (self.addresses, self.first, self.timeout)


ADDRESSES = "three", "one", "direct", "names", "name", "fixed", "balancer", "hidden"


@dataclasses.dataclass
class Call:
    kind: str
    number: int
    status: str
    result: object
    began: float
    ended: float

    @property
    def failed(self):
        return self.status != "ok"

    def __str__(self):
        return "%s %d is %s after %.1f s: %s" % (self.kind, self.number, self.status, self.ended - self.began, str(self.result).strip()[:300])


class Application:
    def __init__(self, version, way, plan, options):
        self.version, self.way, self.plan, self.host = version.name, way, plan, options.host
        self.client = version.open(way, options)
        self.numbers = itertools.count(1)
        self.measured = []  # the calls that met the fault
        self.outages = []   # findings: calls were not served
        self.errors = []    # findings: an answer or the store is wrong
        self.begin_keys()

    def __str__(self):
        return "%s of %s (%s)" % (self.way, "this version" if self.version == "this" else self.version, self.plan)

    def findings(self):
        return self.errors + self.outages

    def begin_keys(self):
        self.prefix, self.calls = os.urandom(6).hex() + "/", []

    def call(self, kind, cluster):
        """Makes one call, which only the cluster of that name may serve."""
        number, began = next(self.numbers), time.monotonic()
        if kind == "get":
            answer = self.client.get("which")
        elif kind == "add":
            answer = self.client.add(self.prefix + "count")
        elif kind == "create":
            answer = self.client.create(self.prefix + str(number), b"%d" % number)
        else:
            answer = self.client.put(self.prefix + "value", (b"%d" % number).ljust(LARGE_BYTES * (kind == "large")))
        call = Call(kind, number, *answer, began, time.monotonic())
        self.calls.append(call)
        if call.status in ("not_found", "changed") or (kind == "get" and not call.failed and call.result != cluster.encode()):
            self.errors.append("a wrong answer for the cluster %s: %s" % (cluster, call))
        return call

    def cycle(self):
        """The calls in turn, from the plan's first one on. An increment may use up its time-out, so a long one has none."""
        calls = [kind for kind in CALLS if kind != "add" or self.plan.timeout <= PATIENT]
        return itertools.islice(itertools.cycle(calls), calls.index(self.plan.first), None)

    def check_store(self, read):
        """`read` gives the values and the count of a key."""
        def of(*kinds):
            return [call for call in self.calls if call.kind in kinds]

        def numbers(calls, status):
            return [call.number for call in calls if call.status == status]
        values, count = read(self.prefix + "count")
        count += sum(map(int, values))  # The Redis gateway stores its count as a value.
        least, doubtful = len(numbers(of("add"), "ok")), len(numbers(of("add"), "unknown"))
        if not least <= count <= least + doubtful:
            self.errors.append("the count is %d after %d increments and %d unknown ones" % (count, least, doubtful))

        puts, stored = of("put", "large"), sorted(map(int, read(self.prefix + "value")[0]))
        last = max(numbers(puts, "ok"), default=0)
        if max(stored, default=0) < last or not set(stored) <= {last, *numbers(puts, "unknown")}:
            self.errors.append("the key has the values %s after: %s" % (stored, ", ".join("%d %s" % (one.number, one.status) for one in puts)))

        for call in of("create"):
            values = read(self.prefix + str(call.number))[0]
            if call.status != "unknown" and values != [b"%d" % call.number] * (not call.failed):
                self.errors.append("the key has the values %s after: %s" % (values, call))


class Situation(ClusterCase):
    """`cluster` has three nodes. The fault is meant for `victim`, the first one, which all applications use at first."""
    unknown_increments = 0  # So many increments of each application may end as `unknown`.
    versions = []     # of the clients that run
    names = None      # the name server
    report = None     # a benchmark's method, in place of `judge`; all applications then go on after a failure

    def setUp(self):
        if name_server.no_names is not None:
            self.skipTest("no network: " + name_server.no_names)
        self.name = self.id().rpartition(".test_")[2]
        self.network = network.Network(4)
        self.addCleanup(self.network.close)
        *self.hosts, self.hidden = self.network.hosts
        self.addresses = [host.address for host in self.hosts]
        self.hidden.ip("route", "add", "10.77.0.0/30", "via", "10.77.0.250")  # Nobody has that address.
        self.hidden.ip("neigh", "add", "10.77.0.250", "lladdr", network.NOBODY, "dev", "eth0")
        self.balancer = self.relay(BALANCER, self.addresses)
        self.names.silent = False
        self.names.names = {NAME: " ".join(self.addresses), **{self.name_of(host): host.address for host in self.hosts}}
        self.applications, self.processors = [], Processors()

    def tearDown(self):
        if self.report:
            self.report()
        else:
            self.judge()

    def shared(self):
        return []

    def name_of(self, host):
        return host.link + name_server.DOMAIN

    def relay(self, address, targets):
        relay = Relay(address, targets)
        self.addCleanup(relay.close)
        return relay

    # ---- clusters and applications ----

    def found(self, name="shop", number=3, advertise=(), prepare=None, **options):
        """Starts a cluster on the first hosts, which must serve from now on. Its key `which` has the name."""
        self.cluster = self.new_cluster(number, network=self.network, partitions=4, **options)
        self.victim, self.serving = self.cluster[0], name
        for node, address in zip(self.cluster.nodes, advertise):
            node.settings["advertise/client"] = "tcp://%s:7101" % address
        if prepare:
            prepare(self.victim)
        self.cluster.start()
        harness.wait_for(lambda: ask(self.victim, op="put", key=b"which", value=name.encode(), put_id=bytes(15) + b"1", w=number)["status"] == "ok",
                         "the first put", SECONDS)
        for application in self.applications:
            application.begin_keys()

    def options_of(self, plan):
        given = {"three": self.addresses, "direct": self.addresses, "one": self.addresses[:1], "names": list(map(self.name_of, self.hosts)),
                 "name": [NAME], "fixed": [NAME], "balancer": [BALANCER], "hidden": [BALANCER]}[plan.addresses]
        return Options(["tcp://%s:7101" % one for one in given], int(1000 * plan.timeout), discovery=plan.addresses != "fixed",
                       direct=plan.addresses == "direct", blind=self.victim.settings.get("conflict/policy") == "last-write-wins",
                       host=self.hidden if plan.addresses == "hidden" else None)

    def takes_part(self, plan, version, way):
        return way in version.ways and way not in plan.without and (plan.addresses != "direct" or way in version.callers)

    def launch(self, *plans):
        """Starts the applications, which make no call yet."""
        plans = [plan for plan in plans if plan.addresses in chosen("ADDRESSES", ADDRESSES) and plan.first in chosen("CALLS", CALLS)]
        for plan, version, way in itertools.product(plans, self.versions, chosen("WAYS", WAYS)):
            if self.takes_part(plan, version, way):
                self.applications.append(Application(version, way, plan, self.options_of(plan)))
                self.addCleanup(self.applications[-1].client.close)
        if not self.applications:
            self.skipTest("WAYS, ADDRESSES and CALLS leave no application")
        self.each(lambda application: application.client.start())

    def begin(self, *plans):
        """Starts the applications, and lets each make each call. Their last replies come behind the list of members."""
        def warm_up(application):
            for kind in CALLS if application.plan.timeout >= HASTY else CALLS[:1] * 3:
                harness.wait_for(lambda: not application.call(kind, self.serving).failed, "a first %s of %s" % (kind, application), SECONDS, PAUSE)
        self.launch(*plans)
        self.each(warm_up)

    def each(self, work, meanwhile=None):
        """Does the work for each application, in a thread on its host."""
        def run(application):
            try:
                if application.host:
                    application.host.enter()
                work(application)
            except Exception as error:
                application.errors.append(repr(error))
        threads = [threading.Thread(target=run, args=[one], daemon=True) for one in self.applications if not one.errors]
        may_starve = any(HASTY <= one.plan.timeout < PATIENT for one in self.applications)
        for thread in threads:
            thread.start()
        if meanwhile:
            meanwhile()
        for thread in threads:
            while may_starve and thread.is_alive():
                self.processors.read({node.name: node.process.pid for node in self.cluster.live()})
                thread.join(PAUSE)
            thread.join()

    # ---- what is expected ----

    def expect_service(self, meanwhile=None, seconds=0, calls=len(CALLS) + 1, ready=True):
        """Each application goes on until so many calls in a row are served, after `meanwhile` and after so many seconds.
        It stops at the first failure that is not allowed. With `ready`, a gateway must then pass its health checks."""
        over, began = threading.Event(), time.monotonic()

        def disturb():
            try:
                if meanwhile:
                    meanwhile()
            finally:
                over.set()

        def go_on(application):
            allowed, in_a_row, is_first = self.unknown_increments, 0, not application.measured
            for kind in application.cycle():
                is_over = over.is_set() and time.monotonic() >= began + seconds
                call = application.call(kind, self.serving)
                application.measured += [call] * is_first
                in_a_row = 0 if call.failed else in_a_row + is_over
                if in_a_row >= (calls if application.plan.timeout >= HASTY else 1):
                    break
                if (kind, call.status) == ("add", "unknown") and allowed:
                    allowed -= 1
                elif call.failed and not self.is_excused(application, call) and not self.report:
                    return application.outages.append(str(call))
                if time.monotonic() > began + seconds + (SERVED_SECONDS if not self.report else 2 * PATIENT) and call.failed:
                    return application.outages.append("it is not served again: %s" % call)
                if call.failed or not is_over:
                    time.sleep(PAUSE)
            if ready:
                self.expect_readiness(application)
        if not meanwhile:
            over.set()
        self.each(lambda application: application.outages or go_on(application), disturb)

    def expect_no_service(self):
        def fail(application):
            application.measured = [application.call(kind, self.serving) for kind in ("get", "put")]
            application.errors += ["%s serves: %s" % (self.serving, call) for call in application.measured if not call.failed]
        self.each(fail)

    def expect_readiness(self, application):
        limit = time.monotonic() + PATIENT
        while (paths := application.client.unready()) and time.monotonic() < limit:
            time.sleep(PAUSE)
        application.outages += ["it serves keys, but %s fails" % path for path in paths]

    def is_excused(self, application, call):
        """Whether the call may have failed by its short time-out alone."""
        timeout = application.plan.timeout
        return timeout < HASTY or (timeout < PATIENT and application.version == "this" and self.processors.readings and
                                   self.processors.starved(1000 * call.began, 1000 * call.ended))

    def expect_stored(self):
        """Waits until the nodes that run are one cluster again. It must hold what the answers have promised."""
        def read(key):
            def reply():
                found = client.op("get", key=key.encode(), r=len(self.cluster.live()))
                return found["status"] in harness.FINE and found
            found = harness.wait_for(reply, "a read of all replicas", SECONDS)
            return found["values"], found.get("count", 0)
        self.cluster.wait_ready()
        client = self.client_of(self.cluster.live()[0])
        for application in self.applications:
            application.check_store(read)

    def expect_recovery(self):
        """The fault is over: no write has come late, and the applications are still served."""
        self.expect_stored()
        self.expect_service(calls=2)
        self.expect_stored()

    def judge(self):
        findings = []
        print()
        for one in self.applications:
            print("%s: %s: %s" % (self.name, one, summary(one.measured)), *one.findings(), sep="\n    ")
            if one.findings():
                findings += ["%s: %s" % (one, text) for text in one.findings()] + one.client.log().splitlines()[1:]
        if findings:
            self.fail("\n".join(["", *findings]))


def summary(calls):
    if not calls:
        return "no call"
    took = [1000 * (call.ended - call.began) for call in calls]
    failed = ["%s %s" % (call.kind, call.status) for call in calls if call.failed]
    return "first %d ms, slowest %d ms, %d of %d failed%s" % (took[0], max(took), len(failed), len(calls), " (%s)" % ", ".join(failed[:4]) * bool(failed))
