#!/usr/bin/python3
"""main.py - `make torture`: runs rounds side by side, and sums up. README.md has the variables."""
import collections
import dataclasses
import itertools
import multiprocessing.connection
import os
import random
import signal
import sys
import tempfile
import time
import traceback

import callers
import harness
import one_round
import one_server
import outcomes
import plan
from checker import Finding

MAX_ROUND_SECONDS = 150
TRIES_TO_STRIKE = 5  # a fault that has not struck in so many tries is a fault of the test


@dataclasses.dataclass
class Options:
    programs: str
    old: str
    seed: int
    seconds: int
    round_seconds: int
    jobs: int
    known: set
    keep: bool
    one_server: bool  # Each round has that story, and not the one of its seed.

    def story_of(self, seed):
        return (one_server if self.one_server else plan).story_of(seed)


def read_options():
    def value(name, default=""):
        return os.environ.get(name) or default
    seconds, seed = int(value("TORTURE_SECONDS", plan.SHORT_SECONDS)), value("TORTURE_SEED", plan.FIRST_SEED)
    old, story = value("CARTWHEEL_OLD"), value("TORTURE_STORY")
    if story not in ("", one_server.NAME):
        sys.exit("TORTURE_STORY can only be %s: the seed chooses among the other stories" % one_server.NAME)
    return Options(programs=os.path.abspath(os.environ["TORTURE_PROGRAMS"]), old=old and os.path.abspath(old),
                   seed=random.randrange(10 ** 9) if seed == "random" else int(seed),
                   seconds=seconds, round_seconds=min(seconds, MAX_ROUND_SECONDS),
                   jobs=int(value("TORTURE_JOBS", 1 if story else plan.SHORT_ROUNDS)), keep=bool(value("KEEP")), one_server=bool(story),
                   known=set() if value("TORTURE_STRICT") else outcomes.known_failures("torture"))


def listed(counter):
    return ", ".join("%s %d" % pair for pair in sorted(counter.items())) or "none"


def child(seed, options, pipe):
    harness._follow_parent()
    if not options.one_server:
        os.environ["CARTWHEEL_DISCOVERY"] = "on" if seed % 3 or plan.story_of(seed).production else "off"
    try:
        pipe.send(one_round.run(seed, options, (one_server if options.one_server else one_round).Round))
    except Exception:
        pipe.send(one_round.Result(seed, findings=[Finding("test-fails", traceback.format_exc())]))


class Run:
    def __init__(self, options):
        self.options = options
        self.counts = collections.defaultdict(collections.Counter)
        self.passed = self.failed = self.skipped = 0

    def repeat(self, seed):
        words = ["make torture TORTURE_SEED=%d TORTURE_SECONDS=%d TORTURE_JOBS=1" % (seed, self.options.round_seconds)]
        words += ["CARTWHEEL_OLD=" + self.options.old] if self.options.story_of(seed).upgrade else []
        words += ["TORTURE_STORY=" + one_server.NAME] if self.options.one_server else []
        words += ["TORTURE_STRICT=1"] if os.environ.get("TORTURE_STRICT") else []
        return " ".join(words + os.environ.get("TORTURE_GIVEN", "").split())

    def report(self, result):
        if result.skipped:
            self.skipped += 1
            return print("SKIP: seed %d, %s: %s" % (result.seed, self.options.story_of(result.seed).name, result.skipped))
        names = collections.Counter(one.name for one in result.findings)
        new = set(names) - self.options.known
        print("seed %d, %s: %s after %d s" % (result.seed, self.options.story_of(result.seed).name,
                                              "FAILED" if new else "passed", result.seconds))
        if result.counts.get("redis"):
            print("    held to one Redis: " + listed(result.counts["redis"]))
        for name, times in names.items():
            first = next(one for one in result.findings if one.name == name)
            print("%s: %s (%d) %s" % ("FAIL" if name in new else "KNOWN", name, times, first.text))
        if result.evidence:
            print("    evidence: " + result.evidence)
        if new:
            print("    repeat:   " + self.repeat(result.seed))
        self.failed += bool(new)
        self.passed += not new
        for what, counter in {**result.counts, "findings": names}.items():
            self.counts[what].update(counter)
        sys.stdout.flush()

    def start(self, seed):
        ours, theirs = multiprocessing.Pipe(duplex=False)
        process = multiprocessing.get_context("fork").Process(target=child, args=(seed, self.options, theirs))
        process.start()
        theirs.close()
        return ours, (seed, process)

    def collect(self, running):
        for pipe in multiprocessing.connection.wait(running):
            seed, process = running.pop(pipe)
            try:
                self.report(pipe.recv())
            except EOFError:
                self.report(one_round.Result(seed, findings=[Finding("test-fails", "the round has died")]))
            process.join()

    def cannot_run(self):
        return self.skipped >= plan.SHORT_ROUNDS and not self.passed and not self.failed

    def rounds(self):
        """Each of the jobs runs rounds until the time is over."""
        options, running = self.options, {}
        limit = time.monotonic() + options.seconds - options.round_seconds
        try:
            for seed in itertools.count(options.seed):
                if len(running) == options.jobs:
                    self.collect(running)
                if seed >= options.seed + options.jobs and (time.monotonic() >= limit or self.cannot_run()):
                    break
                running.update([self.start(seed)])
            while running:
                self.collect(running)
        finally:
            for _, process in running.values():
                process.kill()
                process.join()

    def sum_up(self):
        tried, struck = self.counts["tried"], self.counts["struck"]
        print("faults that struck:", ", ".join("%s %d/%d" % (name, struck[name], tried[name]) for name in sorted(tried)))
        for title, what in (("claims taken at their word", "claims"), ("writes and deletes", "outcomes"),
                            ("conditional ones", "conditions"), ("acknowledged through", "ways"),
                            ("held to one Redis", "redis"), ("held to one server", "replies"), ("judged through", "judged"),
                            ("findings", "findings")):
            if self.counts[what] or what == "findings":
                print("%s: %s" % (title, listed(self.counts[what])))
        for name in tried:
            if tried[name] >= TRIES_TO_STRIKE and not struck[name]:
                print("FAIL: the fault %s has never struck" % name)
                self.failed += 1
        print("%d passed, %d failed%s" % (self.passed, self.failed, ", %d skipped" % self.skipped if self.skipped else ""))


def main():
    signal.signal(signal.SIGTERM, lambda number, frame: sys.exit(1))
    run = Run(read_options())
    callers.has_node()  # fetches the client's packages, which a round's network cannot
    print("torture of %s from seed %d" % (run.options.programs, run.options.seed), flush=True)
    with tempfile.TemporaryDirectory(prefix="cartwheel-") as tempfile.tempdir:
        run.rounds()
    run.sum_up()
    sys.exit(1 if run.failed else 0)


if __name__ == "__main__":
    main()
