#!/usr/bin/python3
# tier: release
# queue: heavy
"""test_applications.py - programs as people write them, in each language that has a client, on three nodes of which one after the
other is killed, stopped, paused or has no space left, while connections break at random bytes and the programs get signals.

No call lasts longer than its time-out and 100 ms. None fails while `r` and `w` nodes are well, unless
its value is larger than what any connection carries at that time. What was acknowledged is there at the
end, and what was refused is not. The programs are tests/client/shop.*, which say what each call came to.
A process that waits for a processor most of the time is not well (processors.py).

Environment: APPLICATIONS_SECONDS (36), `make soak OF=clients` has an hour; SEED: the same one has the same faults in the same order;
ONLY: programs whose names have that in them.
"""
import os
import random
import signal
import subprocess
import time

import callers
import harness
from breaker import MOST, Proxy
from cluster import ClusterCase
from disk import MB, SMALL_CACHE, Disk, enter
from harness import wait_for
from processors import SHARE, Processors

AT_ONCE = 0.02  # seconds: no node waits less for another before it begins a put again
SECONDS = float(os.environ.get("APPLICATIONS_SECONDS", 36))
ROUND_SECONDS = 120  # then all begins anew, with the next seed
ONLY = os.environ.get("ONLY", "")
TIMEOUT_MS = 4000  # of the programs
GRACE_MS = 100
SPARE_MS = 1000  # without broken connections, of the last time-out of a call, are enough for the largest value
END_SECONDS = 60
WELL_SECONDS = 300  # for all nodes after a fault, however busy the machine is: calls are judged meanwhile
DISK = 1000 * MB
RESERVE = 64 * MB  # of messages/limits.h
SIGNAL_SECONDS = 0.03
PARTITIONS = 16

no_disk = "it was not tried"  # why no file system can be mounted, or None


# ---- faults ----

def plan(rng):
    """Faults without end, each kind once before any comes again: its name, nodes in the order in which it has them, and the seconds
    until it is over and until the next one. Where too few nodes are left it lasts until calls fail."""
    while True:
        for name in rng.sample(sorted(FAULTS), len(FAULTS)):
            yield name, rng.sample(range(3), 3), rng.uniform(0.2, 4) + (name in TROUBLE) * TIMEOUT_MS / 1000, rng.uniform(0, 1)


class Kill:
    def __init__(self, scene, node):
        self.node = node
        node.kill()

    def end(self):
        self.node.launch()


class Stop(Kill):
    def __init__(self, scene, node):
        self.node = node
        node.stop()


class Pause:
    def __init__(self, scene, node):
        self.node = node
        node.pause()

    def end(self):
        self.node.resume()


class Full:
    """So little is left that the node takes no writes."""
    def __init__(self, scene, node):
        self.disk = scene.disks.get(node)
        if self.disk is not None:
            self.disk.leave(RESERVE - 8 * MB)

    def end(self):
        if self.disk is not None:
            self.disk.resize(DISK)


class Cut:
    """Each connection through the breaker ends after a random number of bytes."""
    def __init__(self, scene, node):
        self.scene = scene
        scene.breaker_does("cut")

    def end(self):
        self.scene.breaker_does("calm")


FAULTS = {"kill": [Kill], "stop": [Stop], "pause": [Pause], "full": [Full], "cut": [Cut], "kill-and-pause": [Kill, Pause],
          "pause-and-full": [Pause, Full], "pause-and-cut": [Pause, Cut]}
TROUBLE = ("kill-and-pause", "pause-and-full")  # fewer nodes than a quorum are well
QUORUM = 2


# ---- what must be there ----

class Ledger:
    """What became of each value: `there`, `open` (may be there), `gone`, or `refused`."""

    def __init__(self):
        self.keys = {}  # key -> {value: state}
        self.twins = set()  # (key, value) that a node may have stored twice, so that one may show again (docs/reference/protocol.md)

    def take(self, op, key, value, status, took_ms):
        if op in ("get", "many"):
            return
        states = self.keys.setdefault(key, {})
        doubtful = status in ("unknown", "internal")
        if op in ("put", "delete") and (status == "ok" or doubtful):  # over all that was there
            for other, state in states.items():
                if state == "there" and other != value:
                    states[other] = "open" if doubtful or (key, other) in self.twins else "gone"
        if op == "delete":
            return
        if took_ms > 1000 * AT_ONCE:
            self.twins.add((key, value))
        if status == "ok":
            states[value] = "there"
        elif doubtful:
            states[value] = "open"
        else:
            states.setdefault(value, "refused")

    def check(self, key, values):
        """What is wrong with the values that the key has at the end."""
        states, found = self.keys[key], set()
        for value in values:
            words = value.decode().split("\n") if key.startswith("cart/") else [value.decode().split(" ")[0]]
            found.update(words)
            if ":" in words[0] and value.decode() != "%s %s" % (words[0], int(words[0].split(":")[1]) * "."):
                yield "%s: %r is damaged" % (key, words[0])
        for value, state in states.items():
            if state in ("gone", "refused") and value in found:
                yield "%s: %s was %s, and is there" % (key, value, state)
            if state == "there" and value not in found:
                yield "%s: %s was acknowledged, and is not there" % (key, value)
        if found - states.keys():
            yield "%s: nobody has sent %s" % (key, sorted(found - states.keys()))


class Program:
    """One of tests/client/shop.*, and what it says."""

    def __init__(self, command, kind, name, seed, endpoints, folder):
        self.name, self.endpoints = name, endpoints
        self.path = os.path.join(folder, name)
        with open(self.path, "wb") as output:
            self.process = subprocess.Popen([*command, kind, name, str(seed), *endpoints], stdin=subprocess.PIPE, stdout=output,
                                            preexec_fn=harness._follow_parent)

    def lines(self):
        with open(self.path) as file:
            return file.read().splitlines()

    def wait_ready(self):
        wait_for(lambda: self.process.poll() is not None or self.lines(), "%s to begin" % self.name)

    def calls(self):
        """(op, key, value, status, began, ended, late), times in ms."""
        for line in self.lines()[1:]:
            *words, began, ended, late = line.split(" ")
            yield (*words, float(began), float(ended), float(late))


class Applications(ClusterCase):
    def breaker_does(self, word):
        self.broken = self.breaker.order(word)

    def go_on(self, seconds, until=None):
        """The programs get signals, for so long or until the condition holds. Returns whether it does."""
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            program = self.signals.choice(self.programs)
            self.assertIsNone(program.process.poll(), "%s ended" % program.name)
            program.process.send_signal(signal.SIGUSR2)
            self.processors.read({self.breaker: self.breaker.process.pid, **{node: node.process.pid for node in self.nodes}})
            if until is not None and until():
                return True
            time.sleep(self.signals.uniform(0, 2 * SIGNAL_SECONDS))
        return False

    def carry_out(self, cluster, rng, seconds):
        """The faults of the plan, for so long. Returns since when (ms), until when, and which nodes were not well."""
        trouble, self.cuts, began, counts = [], [], time.monotonic(), {}
        for name, order, lasts, calm in plan(rng):
            since = time.monotonic()
            if since - began > seconds:
                break
            print("%5.1f s: %s of %s for %.1f s" % (since - began, name, ", ".join(cluster[index].name for index in order[:len(FAULTS[name])]),
                                                  lasts), flush=True)
            faults = [fault(self, cluster[index]) for fault, index in zip(FAULTS[name], order)]
            self.go_on(lasts)
            for fault in faults:
                fault.end()
            if Cut in FAULTS[name]:
                self.cuts.append((1000 * since, 1000 * time.monotonic()))
            if not self.go_on(WELL_SECONDS, lambda: cluster.trouble(cluster.nodes) is None):
                self.fail("%s\n%s" % (cluster.trouble(cluster.nodes), cluster.story()))
            ill = {cluster[index] for fault, index in zip(FAULTS[name], order) if fault is not Cut}
            trouble.append((1000 * since, 1000 * time.monotonic(), ill))
            counts[name] = counts.get(name, 0) + 1
            self.go_on(calm)
        print("%s; %d connections were broken" % (", ".join("%s %d" % pair for pair in sorted(counts.items())), self.broken), flush=True)
        return trouble

    def is_too_much(self, program, value, ended):
        """Whether no connection could carry a value within the last time-out that its call had."""
        size = int(value.split(":")[1]) if ":" in value else 0
        cut = sum(max(0, min(until, ended) - max(since, ended - TIMEOUT_MS)) for since, until in self.cuts)
        return size > MOST and program.endpoints == self.breaker.endpoints and TIMEOUT_MS - cut < SPARE_MS

    def may_fail(self, program, trouble, began, ended, late):
        """Whether fewer nodes than a quorum were well, or the program or its way to them had no processor."""
        starved = self.processors.starved(began, ended)
        if late > SHARE * (ended - began) or (self.breaker in starved and program.endpoints == self.breaker.endpoints):
            return True
        ills = [set(), *(ill for since, until, ill in trouble if since < ended and began < until)]
        return any(len((ill | starved) - {self.breaker}) > len(self.nodes) - QUORUM for ill in ills)

    def judge(self, program, ledger, trouble):
        """What is wrong with the calls of a program."""
        counts, longest, calls = {}, 0.0, list(program.calls())
        settled = {began for op, _, _, status, began, _, _ in calls if op == "row" and status == "ok"}  # of many calls some
        for op, key, value, status, began, ended, late in calls:
            ledger.take(op, key, value, status, ended - began)
            harness.count["checks"] += 1
            counts[status] = counts.get(status, 0) + 1
            what = "%s: %s of %s %s: %s after %.0f ms, %.0f of them without a processor" % (
                program.name, op, key, value, status, ended - began, late)
            if status != "ok" and not self.may_fail(program, trouble, began, ended, late) and \
                    not self.is_too_much(program, value, ended):
                yield what
            if began not in settled:  # the time-out of many calls begins anew with each that is settled
                longest = max(longest, ended - began - late)
                if ended - began - late > TIMEOUT_MS + GRACE_MS:
                    yield "too late: " + what
        print("    %-22s %s; the longest call took %.0f ms" % (program.name, ", ".join("%s %d" % pair for pair in sorted(counts.items())), longest),
              flush=True)

    def run_programs(self, seed, seconds):
        rng, self.signals, self.processors = random.Random(seed), random.Random("signals %d" % seed), Processors()
        cluster = self.new_cluster(3, partitions=PARTITIONS, settings={"repair/interval": 3, **SMALL_CACHE})
        self.nodes = cluster.nodes
        self.disks = {node: Disk(node, DISK) for node in cluster.nodes if not no_disk}
        for disk in self.disks.values():
            self.addCleanup(disk.close)
        cluster.start()
        nodes = [node.client_endpoint for node in cluster.nodes]
        self.breaker, self.broken = Proxy(cluster.nodes, seed), 0
        places = [self.breaker.endpoints, nodes]
        chosen = [(command, kind, "%s-%s" % (language, kind)) for language, (command, kinds) in callers.shops().items() for kind in kinds]
        self.programs = [Program(command, kind, name, seed, places[(seed + index) % 2], cluster[0].folder)
                         for index, (command, kind, name) in enumerate(chosen) if ONLY in name]
        for program in self.programs:
            program.wait_ready()
        trouble = self.carry_out(cluster, rng, seconds)
        for program in self.programs:
            program.process.stdin.close()
        for program in self.programs:
            self.assertEqual(program.process.wait(END_SECONDS), 0, program.name)
        self.breaker.close()
        ledger = Ledger()
        wrong = [what for program in self.programs for what in self.judge(program, ledger, trouble)]
        cluster.wait_drained()
        for request, reply in cluster.bulk(cluster[0], ({"op": "get", "key": key.encode(), "r": 3, "timeout": 20000}
                                                          for key in ledger.keys)):
            self.assertIn(reply["status"], harness.FINE, reply)
            wrong += ledger.check(request["key"].decode(), reply["values"])
        self.assertEqual(wrong[:20], [], "%d in all" % len(wrong))
        cluster.stop()
        for disk in self.disks.values():
            disk.close()
        cluster.close()
        return len(ledger.keys)

    def test_under_faults(self):
        seed, end = self.draw_seed(), time.monotonic() + SECONDS
        while time.monotonic() < end:
            keys = self.run_programs(seed, min(ROUND_SECONDS, end - time.monotonic()))
            print("seed %d: %d keys are as they should be" % (seed, keys), flush=True)
            seed += 1


if __name__ == "__main__":
    no_disk = enter()  # before ZeroMQ makes a thread
    if no_disk:
        print("SKIP: a node without space: %s" % no_disk)
    harness.main()
