"""one_round.py - one cluster from its start to its end: users, the episodes of a plan, and the verdict."""
import collections
import contextlib
import dataclasses
import os
import random
import shutil

import checker
import disk
import machine_faults
import network
import one_clock
import one_order
import plan
from backup import Backup
from claims import Claims, read_all
from clients import PADDING
from history import DONE, History, MERGE, Mark, OUTAGE, READ, RESEND, WRONG_CLOCK
from libraries import Libraries
from rig import Rig, Stuck
from short_lived import ShortLived
from users import Crowd, Shop

# On a slow machine, a round leaves out the episodes that would begin after this share of its seconds.
LATE, MIN_EPISODES = 1.15, 2
SAMPLE = 3  # carts and counts that each way reads at the end
EVIDENCE_KEYS = 20  # for each name of a finding


@dataclasses.dataclass
class Result:
    seed: int
    seconds: float = 0.0
    findings: list = dataclasses.field(default_factory=list)
    # Counters, by what they count: tried, struck, claims, ways, outcomes, conditions, redis.
    counts: dict = dataclasses.field(default_factory=lambda: collections.defaultdict(collections.Counter))
    evidence: str = ""  # a folder
    skipped: str = ""  # why


class Round:
    def __init__(self, stack, seed, options):
        self.history, self.begun = History(), []
        self.rig = Rig(stack, plan.story_of(seed), self.history, options.programs, options.old, random.Random(seed))
        self.stack, self.seed, self.options = stack, seed, options
        self.crowd = self.libraries = self.claims = self.backup = self.short_lived = None
        self.late = 0  # No episode begins after this time.

    def begin(self, fault):
        if fault.outage:
            self.rig.outages.begin()
        with self.crowd.rushing(fault.rng):
            self.history.tell("%s: %s" % (fault.name, fault.begin()))
        self.begun.append(fault)

    def end(self, fault):
        if self.short_lived and not self.short_lived.purged:
            self.short_lived.write(random.Random(len(self.begun)))
        fault.end()
        self.history.tell(fault.name + " has ended")

    def storm(self, faults, rng):
        for fault in faults:
            fault.prepare()
        self.rig.outages.begin()
        for fault in faults:
            self.begin(fault)
            self.rig.go_on(rng.uniform(0.05, 0.8))
        self.rig.go_on(rng.uniform(1.5, 4))
        for fault in reversed(faults):  # an order can only end after the others
            self.end(fault)
            self.rig.go_on(rng.uniform(0, 0.5))
        # No node knows of a flipped bit until it reads that page. A kill beside it would be a second failure.
        if rng.random() < 0.5 and all(fault.name != "flipped-bits" for fault in faults):
            self.claims.after_faults(rng)

    def single(self, faults, rng):
        self.rig.wait_healthy()
        faults[0].prepare()
        self.begin(faults[0])
        self.rig.go_on(rng.uniform(2, 7))
        self.end(faults[0])

    def inquiry(self, faults, rng):
        self.rig.wait_healthy()
        self.begin(faults[0])
        self.claims.during(faults[0], rng)
        self.end(faults[0])

    def lag(self, faults, rng):
        self.rig.wait_healthy()
        self.begin(faults[0])
        self.rig.go_on(rng.uniform(1, 3))
        self.claims.no_lag(rng.choice(self.rig.free()), lambda: self.end(faults[0]), rng)

    def locks(self, faults, rng):
        self.rig.wait_healthy()
        self.claims.locks(rng.choice(self.rig.free()), faults[0], self.begin, self.end, rng)

    def swap(self, faults, _rng):
        faults[0].prepare()
        self.begin(faults[0])
        self.end(faults[0])

    def hot(self, faults, rng):
        began = self.history.now()
        for fault in faults:
            self.crowd.shop.hot = "hot%d" % len(self.begun)
            self.rig.go_on(rng.uniform(0.1, 0.3))
            self.begin(fault)
            self.rig.go_on(rng.uniform(0.2, 1.2))
            self.end(fault)
        self.crowd.shop.hot = ""
        self.late += self.history.now() - began

    def peak(self, faults, _rng):
        began = self.history.now()
        self.rig.wait_healthy()
        faults[0].prepare()
        self.begin(faults[0])
        faults[0].check()
        self.end(faults[0])
        self.late += self.history.now() - began

    machine = peak

    def shortage(self, faults, _rng):
        began = self.history.now()
        self.rig.wait_healthy()
        self.begin(faults[0])
        faults[0].check([user for user in self.crowd.users if user not in self.crowd.rushers])
        self.end(faults[0])
        faults[0].check_return()
        self.rig.wait_healthy()
        self.late += self.history.now() - began

    def lull(self, _faults, _rng):
        began = self.history.now()
        self.rig.wait_healthy()
        self.short_lived.wait_purged()
        self.late += self.history.now() - began

    def readers(self, key):
        """All members read a key. The many sessions are read by one member of each region."""
        if not key.startswith("session/"):
            return self.rig.members
        return [nodes[ord(key[-1]) % len(nodes)] for nodes in map(self.rig.of_region, self.rig.replicas)]

    def disputed(self, keys):
        """Reads the keys. Returns those that a member cannot read, or that two members show differently."""
        readers = {key: self.readers(key) for key in keys}
        seen = collections.defaultdict(list)
        for node in self.rig.members:
            for read in read_all(self.rig, node, [key for key in keys if node in readers[key]]):
                seen[read.key].append(frozenset(read.seen))
        return [key for key in keys if len(seen[key]) < len(readers[key]) or len(set(seen[key])) > 1]

    def read_back(self):
        """Each key through the members, and some through each way."""
        keys = sorted(self.history.keys())
        left = list(keys)

        def agreed():
            left[:] = self.disputed(left)
            return not left
        self.rig.need(agreed, "unreadable", lambda: "the members fail to read %s, or to agree on it" % left[0])
        for user in self.crowd.users:
            shared = [key for key in keys if key.startswith(("cart/", "count/")) or (key.startswith("ranking/") and "ranking" in user.kinds)]
            for key in user.rng.sample(shared, min(SAMPLE, len(shared))):
                self.rig.need(lambda: user.read(key).outcome == DONE, "unreadable",
                              lambda: "%s fails to read %s" % (user.name, key))

    def read_back_commands(self):
        left = self.history.command_keys()

        def answered():
            left[:] = self.libraries.unread(left)
            return not left
        self.rig.need(answered, "unreadable", lambda: "the gateways fail to read %s" % left[0])
        self.libraries.stop()

    def play(self):
        """Returns the time since which reads are complete."""
        if plan.has_peaks(self.seed):
            self.rig.allow_slow_reads()
        self.rig.start()
        if self.rig.story.sells:
            self.rig.outages.watch()
        shop = Shop(self.history, PADDING if self.rig.story.compresses else b"")
        self.libraries = Libraries(self.stack, shop, self.rig, self.seed)
        self.crowd = Crowd(self.stack, self.rig, shop, self.seed, self.libraries.users if self.libraries else ())
        self.rig.resting = self.crowd.resting
        self.claims = Claims(self.rig, self.options.known)
        self.backup = Backup(self.stack, self.rig)
        self.rig.need(lambda: not self.crowd.idle(), "idle-client", lambda: "no write of %s succeeds" % self.crowd.idle())
        self.late = self.history.now() + LATE * self.options.round_seconds
        episodes = plan.draw(self.seed, self.options.round_seconds)
        if any(episode.kind == "lull" for episode in episodes):
            self.short_lived = ShortLived(self.rig)
        for number, episode in enumerate(episodes):
            if number >= MIN_EPISODES and self.history.now() > self.late:
                break
            self.history.tell("-- %s" % episode)
            rng = random.Random(episode.seed)
            getattr(self, episode.kind)([kind(self.rig, random.Random(rng.random())) for kind in episode.faults], rng)
        self.history.tell("-- the users stop")
        self.backup.stop_writes()
        self.crowd.stop()
        self.rig.outages.close()
        self.rig.wait_healthy()
        self.rig.wait_equal()
        self.rig.wait_healthy()
        since = self.history.now()
        self.history.tell("all members are healthy, and all replicas equal")
        self.read_back()
        if self.short_lived:
            self.short_lived.judge()
        if self.libraries:
            self.read_back_commands()
        self.backup.judge(random.Random(self.seed))
        self.rig.stop()
        if self.rig.secret:
            self.history.tell("-- the whole cluster is lost")
            self.backup.judge_loss()
        return since

    def judge(self):
        try:
            since = self.play()
        except Stuck as stuck:
            since = float("inf")
            self.rig.findings.append(stuck.finding)
        if self.crowd is not None:
            self.crowd.stop()
            self.rig.findings += self.crowd.shop.findings
        result = Result(self.seed, self.history.now(), self.rig.findings)
        for key in self.history.keys():
            result.findings += checker.judge(self.history.of(key), since, self.history.marks)
        if self.libraries:
            self.libraries.stop()
            self.judge_commands(result)
        self.count(result.counts)
        return result

    def judge_commands(self, result):
        counts = result.counts["redis"]
        counts["merges counted"] = sum(one.merges.total for one in self.libraries.samplers)
        counts["resends counted"] = sum(one.resends.total for one in self.libraries.samplers)
        if abs(self.history.read_epoch_ms() - self.history.epoch_ms) >= one_clock.SLACK_MS:  # the machine's clock was set
            self.history.marks.append(Mark(WRONG_CLOCK, 0))
        for key in self.history.command_keys():
            commands = self.history.of(key)
            verdict = one_order.judge(commands, self.history.marks)
            counts["on exact keys"] += verdict.checked * commands[0].exact
            counts["on expiring keys"] += verdict.checked * any(one_clock.has_expiry(one.words) for one in commands)
            result.findings += verdict.findings
            counts.update({"commands checked": verdict.checked, "commands excused": verdict.excused,
                           "keys checked": int(not verdict.excused), "keys partly excused": int(verdict.excused > 0)})
        if counts["commands excused"] >= counts["commands checked"]:
            result.findings.append(checker.Finding("mostly-excused", "merges and clocks excuse half of the commands, or more"))

    def count(self, counts):
        for fault in self.begun:
            counts["tried"][fault.name] += 1
            counts["struck"][fault.name] += fault.struck()
        counts["claims"].update(self.claims.taken if self.claims else {})
        counts["claims"]["purged"] += self.short_lived.purged if self.short_lived else 0
        counts["claims"]["restorable"] += self.backup.restored if self.backup else 0
        for one in self.history.all():
            if one.verb != READ:
                counts["outcomes"][one.outcome] += 1
                if one.decided:
                    counts["conditions"]["changed" if one.answer.startswith("changed") else one.outcome] += 1
                counts["ways"][one.way.split("/")[0]] += one.outcome == DONE

    def keep(self, result):
        told, findings = collections.Counter(), []
        for one in result.findings:
            told[one.name] += 1
            findings.append("%s: %s" % (one.name, one.text))
            if one.key and told[one.name] <= EVIDENCE_KEYS:
                findings += ["    " + line for line in self.history.lines(self.history.of(one.key))]
        commands = [one for key in self.history.command_keys() for one in self.history.of(key)]
        rises = [mark for mark in self.history.marks if mark.what.startswith((MERGE, RESEND, OUTAGE))]
        keep_evidence(result, self.rig, findings=findings, events=self.history.events,
                      commands=self.history.lines(commands + rises), history=self.history.lines(self.history.all()))


def keep_evidence(result, rig, **files):
    """Makes a folder with all logs, and with these lists of lines."""
    result.evidence = os.path.abspath("torture-%d" % result.seed)
    shutil.rmtree(result.evidence, ignore_errors=True)
    os.mkdir(result.evidence)
    rig.keep_logs(result.evidence)
    for name, lines in files.items():
        with open(os.path.join(result.evidence, name), "w") as file:
            file.writelines(line + "\n" for line in lines)


def run(seed, options, kind=Round):
    """For a process of its own that has no thread yet."""
    why = (machine_faults if kind is Round and plan.has_machine_faults(seed) else network).enter() or disk.enter()
    if why is None and shutil.which("nft") is None:
        why = "there is no `nft` (nftables)"
    if why is not None:
        return Result(seed, skipped=why)
    if kind is Round and plan.story_of(seed).upgrade and not options.old:
        return Result(seed, skipped="there is no build of the last release")
    with contextlib.ExitStack() as stack:
        this = kind(stack, seed, options)
        result = this.judge()
        if options.keep or any(one.name not in options.known for one in result.findings):
            this.keep(result)
        return result
