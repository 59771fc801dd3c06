"""one_server.py - a round of the story `one-server`: default settings, one ordinary fault at a time,
and the user of turns.py, whose replies must be those of one server.

Each phase lasts for a number of calls, so a busy machine makes a round longer, but not weaker.
"""
import itertools
import random

import faults
import one_round
from checker import Finding
from history import History
from rig import Rig, Story, Stuck
from turns import SHELF_KEYS, SHELVES, Turns

NAME = "one-server"
THREE, FIVE = (Story(NAME, ("default",) * nodes, defaults=True) for nodes in (3, 5))
ORDINARY = (faults.Kill, faults.Pause, faults.Stop, faults.StopGateway, faults.KillGateway, faults.LostReplies, faults.Split)
REPAIRS = ("hints", "anti_entropy")
LAST_RANK_SECONDS = 21  # For nearly so long, the nodes avoid a node that has returned.
LONG_SECONDS, LONG_HINTS_SECONDS = 150, 120  # In a round of this length, the hints take so long.
SHELF_CALLS = 4 * SHELF_KEYS
FAULT_CALLS, FAULT_SECONDS = 100, 2
# A round fails unless it has judged so much of all calls, and so many replies of each interface.
MIN_SHARE, MIN_OF_EACH = 0.5, 30
MIN_BEHIND = SHELVES * SHELF_CALLS // 4  # replies while the hints wait


def story_of(seed):
    """With three nodes no fallback can count."""
    return FIVE if seed % 2 else THREE


class SlowHints(faults.Stop):
    """An orderly restart whose hints take long. A pause of the repairs stands for a large backlog."""
    name = "slow-hints"

    def order(self, word, nodes):
        for node, work in itertools.product(nodes, REPAIRS):
            def obeys():
                process = self.rig.begin(node, word, work)
                process.communicate()
                return process.returncode == 0
            self.rig.need(obeys, word + "-never-ends")

    def come_back(self):
        self.order("pause", self.rig.free())
        super().end()
        self.order("pause", [self.node])

    def end(self):
        self.evidence = bool(self.rig.cluster.hints(self.rig.members))
        self.order("resume", self.rig.members)


class Round:
    def __init__(self, stack, seed, options):
        self.history, self.rng, self.begun = History(), random.Random(seed), []
        self.rig = Rig(stack, story_of(seed), self.history, options.programs, None, self.rng)
        self.stack, self.seed, self.seconds = stack, seed, options.round_seconds
        self.turns, self.judged_behind = None, 0

    def go_on(self, calls, seconds=0):
        """Until the user has made so many more calls, and for so long at least."""
        def made():
            if not self.turns.thread.is_alive():
                raise Stuck("client-fails", "the user has ended")
            return self.turns.made_calls
        wanted, until = made() + calls, self.history.now() + seconds
        while (before := made()) < wanted:
            self.rig.need(lambda: made() > before, "idle-client")
        self.rig.go_on(until - self.history.now())

    def begin(self, kind):
        self.rig.wait_healthy()
        self.begun.append(kind(self.rig, random.Random(self.rng.random())))
        self.history.tell("%s: %s" % (kind.name, self.begun[-1].begin()))
        return self.begun[-1]

    def end(self, fault):
        fault.end()
        self.history.tell(fault.name + " has ended")

    def restart_slowly(self):
        turns, fault = self.turns, self.begin(SlowHints)
        turns.away = True
        self.go_on(SHELVES * SHELF_CALLS)
        with turns.resting():
            turns.away, turns.behind = False, True
        turns.awake = [0]
        fault.come_back()
        self.history.tell("%s is back, and its hints wait" % fault.node.name)
        self.go_on(SHELF_CALLS, LAST_RANK_SECONDS)
        turns.connect(fault.node)
        judged = turns.counts["judged"]
        for shelf in range(1, SHELVES):
            turns.awake = [shelf]
            self.go_on(SHELF_CALLS, LONG_HINTS_SECONDS / SHELVES * (self.seconds >= LONG_SECONDS))
        self.judged_behind = turns.counts["judged"] - judged
        turns.awake = range(SHELVES)
        self.end(fault)
        self.rig.wait_healthy()
        turns.behind = False
        turns.connect()

    def play(self):
        self.rig.start()
        self.turns = Turns(self.stack, self.rig, self.seed)
        self.rig.resting = self.turns.resting
        self.go_on(SHELVES * SHELF_CALLS)
        self.restart_slowly()
        # A long round has each fault, and a short one as many as fit.
        least = len(ORDINARY) if self.seconds >= LONG_SECONDS else 1
        for number, kind in enumerate(itertools.cycle(ORDINARY)):
            if number >= least and self.history.now() > self.seconds - 5 * FAULT_SECONDS:
                break
            fault = self.begin(kind)
            self.go_on(FAULT_CALLS, FAULT_SECONDS)
            self.end(fault)
            self.go_on(FAULT_CALLS)
        self.turns.stop()
        self.rig.wait_healthy()
        self.turns.read_back()
        self.rig.stop()
        self.rig.findings += self.shortfalls()

    def shortfalls(self):
        counts, judged = self.turns.counts, self.turns.judged
        texts = ["%d replies through %s" % (judged[name], name) for name in self.turns.ways if judged[name] < MIN_OF_EACH]
        if counts["judged"] < MIN_SHARE * counts.total():
            texts.append("%d of %d replies" % (counts["judged"], counts.total()))
        if self.judged_behind < MIN_BEHIND or not self.begun[0].struck():
            texts.append("%d replies while hints have waited" % (self.judged_behind * self.begun[0].struck()))
        return [Finding("too-few-judged", "only " + text) for text in texts]

    def judge(self):
        try:
            self.play()
        except Stuck as stuck:
            self.rig.findings.append(stuck.finding)
        result = one_round.Result(self.seed, self.history.now(), self.rig.findings)
        if self.turns:
            self.turns.stop()
            result.findings += self.turns.findings
            result.counts.update(replies=self.turns.counts, judged=self.turns.judged)
        for fault in self.begun:
            result.counts["tried"][fault.name] += 1
            result.counts["struck"][fault.name] += fault.struck()
        return result

    def keep(self, result):
        findings = []
        for one in result.findings:
            findings += ["%s: %s" % (one.name, one.text), *("    " + line for line in (self.turns.lines[one.key] if one.key else ()))]
        one_round.keep_evidence(result, self.rig, findings=findings, events=self.history.events)
