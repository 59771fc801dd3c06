#!/usr/bin/python3
"""disturbance.py - the effect of background work on the latency of reads and puts at a fixed rate.

One run on a cluster of three measures quiet, checkpoints, hint delivery and anti-entropy. It also
measures while one node restarts, is rebuilt, answers late or is paused, and while a fourth joins
and leaves. PHASES selects from "checkpoints hints anti_entropy restart rebuild late paused moves".
TIMES (1) repeats each phase: in a short one, a few stalls of the machine are the 99.9th percentile.

Checkpoints are compared with the same write rate between checkpoints, since writing has its own
cost. Other phases are compared with quiet. A request belongs to the phase in which it was due, so
its waiting time counts. A tenth of the requests are puts. All go to the two nodes that stay up.
Twice a second the script asks whether a phase is over. The requests of those moments are left out.

Each table is printed a second time, without the requests that met a stall of the machine (stalls.c).
That needs root.

Environment: KEYS (100000), SIZE (1000), RATE of requests a second (1000), SECONDS of quiet before
each kind of work (10), DIFFERENT keys for hints and for anti-entropy (60000), WRITES a second for
checkpoints (2500), CHECKPOINTS (3), DURABILITY (periodic), CACHE (512MB: all data fits; 64MB: most
does not) and PAGE (4096) of the store.
"""
import bisect
import os
import subprocess
import tempfile
import time

import harness
import pump
from cluster import Cluster, ask
from data_folders import wipe
from subscriber import Subscriber

KEYS = int(os.environ.get("KEYS", 100000))
SIZE = int(os.environ.get("SIZE", 1000))
RATE = int(os.environ.get("RATE", 1000))
SECONDS = float(os.environ.get("SECONDS", 10))
DIFFERENT = int(os.environ.get("DIFFERENT", 60000))
WRITES = int(os.environ.get("WRITES", 2500))
CHECKPOINTS = int(os.environ.get("CHECKPOINTS", 3))
DURABILITY = os.environ.get("DURABILITY", "periodic")
CACHE = os.environ.get("CACHE", "512MB")
PAGE = int(os.environ.get("PAGE", 4096))
PHASES = os.environ.get(
    "PHASES", "checkpoints hints anti_entropy restart rebuild late paused moves").split()
TIMES = int(os.environ.get("TIMES", 1))
LATE_SECONDS = 0.05
SURVEY_SECONDS = 3  # a former owner looks for records more often than that
LOOK_SECONDS = 0.01  # a longer look waits, and takes no processor
PARTITIONS = 64
MOST_SECONDS = 240


class Bench:
    def __init__(self, cluster):
        self.cluster = cluster
        self.stay = cluster.nodes[:2]
        self.away = cluster[2]
        self.phases = []  # (name, beside which, [(from, to)])
        self.quiets = []  # idle spans: before each kind of work, and at the end
        self.looks = []  # spans in which this script asked whether a phase is over
        self.next_key = KEYS

    def phase(self, name, beside, spans):
        """More of a phase that there was before counts with it."""
        for known, _, before in self.phases:
            if known == name:
                before.extend(spans)
                return
        self.phases.append((name, beside, spans))

    def timed(self, name, beside, condition, what, begin):
        """Measures a phase that lasts until the condition holds."""
        began = time.monotonic()
        begin()
        harness.wait_for(lambda: self.look(condition), what, MOST_SECONDS, pause=0.5)
        self.phase(name, beside, [(began, time.monotonic())])

    def look(self, question):
        """Asks the nodes. That takes the processors for milliseconds, so the time is noted."""
        began = time.monotonic()
        answer = question()
        self.looks.append((began, min(time.monotonic(), began + LOOK_SECONDS)))
        return answer

    def rest(self):
        began = time.monotonic()
        time.sleep(SECONDS)
        return began, time.monotonic()

    # ---- checkpoints ----

    def checkpoints(self):
        """Writes until each staying node has made a few checkpoints. The time between them is the
        baseline."""
        streams = [Subscriber(node, (b"store",)) for node in self.stay]
        offset = time.time() - time.monotonic()
        spans = {id(stream): [] for stream in streams}
        began = time.monotonic()
        load = pump.load(self.stay, self.next_key, WRITES * MOST_SECONDS, SIZE, WRITES, wait=False)
        try:
            def enough():
                for stream in streams:
                    for _, event in stream.pending():
                        if event.get("event") == "checkpoint":
                            end = event["time"] / 1000 - offset
                            spans[id(stream)].append((end - event["took"] / 1000, end))
                return all(len(found) >= CHECKPOINTS for found in spans.values())
            harness.wait_for(enough, "%d checkpoints of each" % CHECKPOINTS, MOST_SECONDS)
        finally:
            load.kill()
            load.communicate()
            for stream in streams:
                stream.close()
        self.next_key += WRITES * MOST_SECONDS
        ends = time.monotonic()
        during = sorted(span for found in spans.values() for span in found)
        between, at = [], began
        for first, last in during:
            if first > at:
                between.append((at, first))
            at = max(at, last)
        between.append((at, ends))
        self.phase("writing", "quiet", between)
        self.phase("checkpoints", "writing", during)

    # ---- writes that the third node missed ----

    def miss(self, hints):
        """Pauses a node while its keys are written. With `hints`, checks that hints were stored."""
        self.away.pause()
        for node in self.stay:
            self.cluster.wait_down(self.away, by=[node])
        print("    %s" % pump.load(self.stay, self.next_key, DIFFERENT, SIZE), flush=True)
        self.next_key += DIFFERENT
        self.rest()  # for the checkpoint that the load has caused
        if hints:
            assert self.cluster.hints(self.stay) >= DIFFERENT // 2, "no hints"

    def hints(self):
        self.miss(True)
        self.timed("hint delivery", "quiet", lambda: self.cluster.hints(self.stay) == 0, "hints to be delivered",
                   self.away.resume)
        self.cluster.wait_ready()

    def anti_entropy(self):
        """No hints are delivered while the trees find the differences."""
        for node in self.stay:
            self.background(node, "hints", "pause")
        before = self.repaired()
        self.miss(False)
        self.timed("anti-entropy", "quiet", lambda: self.repaired() - before >= DIFFERENT, "keys to be mended",
                   self.away.resume)
        for node in self.stay:
            self.background(node, "hints", "run")

    # ---- a node in trouble ----

    def start_again(self, name, wiped):
        self.away.kill()
        for node in self.stay:
            self.cluster.wait_down(self.away, by=[node])
        if wiped:
            wipe(self.away)
        nodes = self.stay + [self.away]  # without those that have joined and left
        names = [node.name for node in nodes]
        self.timed(name, "quiet", lambda: not self.cluster.trouble(nodes, names),
                   "the node to be ready", self.away.launch)

    def restart(self):
        """The node builds its hash trees anew."""
        self.start_again("a node starts", wiped=False)

    def rebuild(self):
        """The node has lost its folder, and copies all slots from the others."""
        self.start_again("a node is rebuilt", wiped=True)

    def late(self):
        """The node runs for a moment every 50 ms, so its replies are up to 50 ms late."""
        began = time.monotonic()
        while time.monotonic() < began + SECONDS:
            self.away.pause()
            time.sleep(LATE_SECONDS)
            self.away.resume()
            time.sleep(LATE_SECONDS / 10)
        self.phase("a node is late", "quiet", [(began, time.monotonic())])

    def paused(self):
        """The node is paused, and its connections stall."""
        self.away.pause()
        self.phase("a node stands still", "quiet", [self.rest()])
        self.away.resume()
        self.cluster.wait_ready()

    # ---- slots that move ----

    def moves(self):
        """A fourth node gets its share of the slots, and gives it back."""
        cluster = self.cluster
        stay = [node.name for node in cluster.live()]

        def spread(names, nodes):
            """Whether all these nodes report the given members, and no moving slot."""
            for node in nodes:
                status = ask(node, 1, op="status", timeout=5000) or {}
                states = {one["name"]: one["state"] for one in status.get("members", ())}
                slots = [one["slots"] for one in status.get("members", ())]
                if states != dict.fromkeys(names, "up") or not status["ready"] or status["transfers"] or min(slots) == 0:
                    return False
            return True
        fourth = cluster.add()
        fourth.settings["cluster/seeds"] = cluster[0].gossip
        self.timed("a node joins", "quiet", lambda: spread(stay + [fourth.name], cluster.live()), "the slots to move",
                   fourth.launch)
        self.phase("a node joins", "quiet", [self.cleanup()])
        self.quiets.append(self.rest())
        self.timed("it leaves", "quiet", lambda: spread(stay, cluster.nodes[:3]), "the slots to move back",
                   lambda: ask(fourth, op="leave", seconds=10))
        cluster.stop([fourth])

    def cleanup(self):
        """Waits until no node has deleted records for a while. Returns the span in which one did."""
        began = ended = time.monotonic()
        before = [0] * 3
        while time.monotonic() < ended + SURVEY_SECONDS:
            keys = self.look(lambda: self.counters("keys", self.cluster.nodes[:3]))
            if any(now < then for now, then in zip(keys, before)):
                ended = time.monotonic()
            before = keys
            time.sleep(0.5)
        return began, ended

    def counters(self, name, nodes):
        """A node that is too busy to answer has 0, and is asked in the next call."""
        return [(ask(node, 1, op="stats", timeout=5000) or {}).get(name, 0) for node in nodes]

    def repaired(self):
        return sum(self.counters("anti_entropy_repairs", self.cluster.nodes))

    def background(self, node, work, state):
        reply = ask(node, op="background", work=work, state=state)
        assert reply and reply["status"] == "ok", reply

    # ---- the table ----

    def table(self, kind, samples):
        def during(spans):
            return [took for due, took in samples if any(first <= due < last for first, last in spans)]
        figures = {}
        print("%-19s %8s %8s %7s %8s %8s %9s %9s  %s" % (
            kind + " during", "seconds", kind, "failed", "p50 us", "p99 us", "p99.9 us", "max us", "p99.9 against"))
        for name, beside, spans in self.phases:
            found = during(spans)
            good = sorted(took for took in found if took < pump.FAILED)
            figures.setdefault(name, pump.percentile(good, 0.999))
            against = "%.2f of %s" % (figures[name] / figures[beside], beside) if beside != name else ""
            print("%-19s %8.1f %8d %7d %8.0f %8.0f %9.0f %9.0f  %s" % (
                name, sum(last - first for first, last in spans), len(good), len(found) - len(good),
                *(pump.percentile(good, share) for share in (0.5, 0.99, 0.999, 1.0)), against))
        return figures


def unstalled(samples, stalls):
    """The samples that were not under way in a stall. The requests that queue up in a stall need time
    too, so it counts half as long again."""
    begins, ends = [], []
    for begin, end in sorted(stalls):
        begins.append(begin)
        ends.append(max(ends[-1:] + [end + (end - begin) / 2]))

    def met(due, took):
        before = bisect.bisect(begins, due + took / 1e6)
        return took < pump.FAILED and before > 0 and ends[before - 1] > due
    return [sample for sample in samples if not met(*sample)]


def main():
    settings = {"limits/hints": "4GB", "repair/interval": 3600, "store/cache": CACHE, "store/page": PAGE,
                "request/timeout": None}
    with Cluster(3, partitions=PARTITIONS, durability=DURABILITY, interval=1000, settings=settings) as cluster:
        bench = Bench(cluster)
        print(pump.load(cluster.nodes, 0, KEYS, SIZE), flush=True)
        cluster.wait_drained()
        program = os.path.join(os.path.dirname(pump.program()), "stalls")
        with tempfile.TemporaryDirectory() as folder, tempfile.TemporaryFile() as lines, \
                subprocess.Popen(program, stdin=subprocess.PIPE, stdout=lines) as watcher:
            reader = pump.Reader(bench.stay, KEYS, RATE, os.path.join(folder, "samples"), SIZE)
            try:
                bench.phase("quiet", "quiet", bench.quiets)
                bench.phase("after the load", "quiet", [bench.rest()])  # with its last checkpoint
                for phase in sorted(PHASES, key="moves".__eq__):  # the others expect three nodes
                    for _ in range(TIMES):
                        bench.quiets.append(bench.rest())
                        getattr(bench, phase)()
                bench.quiets.append(bench.rest())
                reads, said = reader.stop()
                puts = pump.samples(reader.put_path())
            finally:
                reader.process.kill()
            watcher.communicate()
            lines.seek(0)
            stalls = [tuple(map(float, line.split())) for line in lines]
        reads, puts = unstalled(reads, bench.looks), unstalled(puts, bench.looks)
        print("%s; %d keys of %d bytes, %d requests a second, n = 3, r = w = 2, %s" % (said, KEYS, SIZE, RATE, DURABILITY))
        bench.table("reads", reads)
        bench.table("puts", puts)
        if watcher.returncode == 0:
            print("without %d stalls of the machine:" % len(stalls))
            bench.table("reads", unstalled(reads, stalls))
            bench.table("puts", unstalled(puts, stalls))


if __name__ == "__main__":
    main()
