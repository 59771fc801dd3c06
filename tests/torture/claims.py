"""claims.py - takes `cartwheel status` at its word.

    healthy                             each key can be read and written, also by conditional writes
    continue if N nodes fail            that still holds after N nodes are killed
    can lose region R; no region lags   after R is killed, the other region has each acknowledged write
    conditional writes (locks) need R   R grants locks while the other region is cut off or killed,
                                        and the other grants none without R

No node notices a fault at once. So a claim counts only if it is still made NOTICE_SECONDS after the
fault began. A claim has failed only if it stays untrue for as long as the test is patient.
"""
import contextlib
import re

import checker
import clients
import faults
import harness
from checker import Finding
from cluster import ask
from history import DONE, READ
from rig import PATIENCE_SECONDS

NOTICE_SECONDS = 15
KNOWN_SECONDS = 6  # the patience with a failure that is known: a false alarm costs nothing
LAG_SECONDS = 3  # for "no region lags" to be said during a fault
PROBES = 48  # keys: nearly sure to meet each set of owners
PROBE_MS = 2000
SPARE = re.compile(r"continue if (\d+) (?:more )?nodes? fail")
CAN_LOSE = re.compile(r"can lose region (\w+(?: or \w+)*)")
LOCKS_NEED = re.compile(r"conditional writes \(locks\) need (\w+)(?:;|$)", re.M)
LOCKS = 16  # keys: sure to meet several partitions


def read_all(rig, node, keys):
    """Reads from all owners in the node's region. Yields the operations that were answered."""
    began = {}

    def request(key):
        began[key] = rig.history.begin(READ, key, way=node.name)
        return {"op": "get", "key": key.encode(), "fields": True, "strict": True, "timeout": clients.CALL_MS,
                "r": rig.replicas[node.region]}
    with contextlib.suppress(harness.NoReply):
        for asked, reply in rig.cluster.bulk(node, map(request, keys)):
            read = began[asked["key"].decode()]
            read.ended, read.answer = rig.history.now(), reply["status"]
            if reply["status"] in harness.FINE:
                read.seen, read.outcome = clients.stored_items(read.kind, reply), DONE
                yield read


class Claims:
    def __init__(self, rig, known):
        self.rig, self.known = rig, known
        self.taken = dict.fromkeys(("healthy", "continue if", "no region lags", "locks need"), 0)
        self.probes = 0

    def patience(self, name):
        return KNOWN_SECONDS if name in self.known else PATIENCE_SECONDS / 2

    @contextlib.contextmanager
    def killed(self, nodes, rng, mend=lambda: None):
        kills = [faults.Kill(self.rig, rng) for _ in nodes]
        for kill, node in zip(kills, nodes):
            kill.take([node])
            kill.halt(node)
        mend()
        for kill, node in zip(kills, nodes):
            if node.alive():  # the end of a fault has started it
                kill.halt(node)
        yield
        for kill in kills:
            kill.end()

    # ---- nodes ----

    def said(self, node):
        """The two lines of a status that makes a claim, or None."""
        text = " / ".join(self.rig.status(node).splitlines()[:2])
        return text if text.startswith("healthy") or SPARE.search(text) else None

    def unserved(self, nodes, requests):
        """The requests that none of the nodes carries out, and the last refusal."""
        why = "no node answers"
        for node in nodes:
            if requests and node.alive() and ask(node, 1, op="ping"):
                with contextlib.suppress(harness.NoReply):
                    for request, reply in self.rig.cluster.bulk(node, list(requests)):
                        if reply["status"] in harness.FINE:
                            requests.remove(request)
                        else:
                            why = "%s answers a %s with %s" % (node.name, request["op"], reply["status"])
        return why if requests else None

    def probe(self, region, name, text):
        """A client that knows all nodes of the region reads and writes new keys, and tries again."""
        self.probes += 1
        keys = [b"probe/%d/%d" % (self.probes, number) for number in range(PROBES)]
        gets = [{"op": "get", "key": key, "timeout": PROBE_MS} for key in keys]
        puts = [{"op": "put", "key": key + b"/put", "value": b"1", "timeout": PROBE_MS} for key in keys]
        votes = [{**get, "decided": True} for get in gets]
        left, nodes, why = gets + puts + votes, self.rig.of_region(region), []

        def serves():
            why.append(self.unserved(sorted(nodes, key=lambda node: node in self.rig.held), left))
            return not left
        if not self.rig.until(serves, self.patience(name)):
            self.rig.findings.append(Finding(name, "%s; then %d of %d requests kept failing: %s" % (
                text, len(left), len(gets + puts + votes), why[-1])))

    def take(self, witness, said, rng, fault=None):
        spare = SPARE.search(said)
        others = [node for node in self.rig.free(witness.region) if fault is None or node is not fault.node]
        victims = rng.sample(others, min(len(others), int(spare[1]) if spare else 0))
        text = "%s said `%s`; killed: %s" % (witness.name, said, ", ".join(one.name for one in victims) or "none")
        self.rig.history.tell(text)
        self.taken["healthy"] += said.startswith("healthy")
        self.taken["continue if"] += bool(spare)
        with self.killed(victims, rng):
            self.probe(witness.region, "false-healthy" + ("-" + fault.name if fault else ""), text)

    def after_faults(self, rng):
        """The first claim that is made after faults have ended, as in a rolling restart."""
        witness = rng.choice(self.rig.members)
        said = self.rig.need(lambda: self.said(witness), "never-healthy", lambda: self.rig.status(witness))
        self.take(witness, said, rng)

    def during(self, fault, rng):
        """The claim of another node while one fault lasts, if it is not taken back."""
        near = [node for node in self.rig.free() if node is not fault.node
                and getattr(fault.node, "region", node.region) == node.region]
        if not near:
            self.rig.history.tell("no other node of that region could be asked")
            return
        witness = rng.choice(near)
        if not self.rig.until(lambda: not self.said(witness), NOTICE_SECONDS) and (said := self.said(witness)):
            self.take(witness, said, rng, fault)
        else:
            self.rig.history.tell(witness.name + " claims nothing")

    # ---- regions ----

    def lacks(self, nodes, keys, since, found):
        """Takes the keys that are as acknowledged out of `keys`, and notes what is wrong with the others."""
        history = self.rig.history
        for node in nodes:
            for read in read_all(self.rig, node, list(keys)):
                wrong = [one for one in checker.judge_complete(read, since, history.of(read.key), history.marks)
                         if one.name in (*checker.LOST.values(), *checker.UNDONE.values())]
                found.pop(read.key, None)
                if wrong:
                    found[read.key] = wrong[0]
                else:
                    keys.remove(read.key)
        return keys

    def grant(self, region, keys):
        """Asks the nodes of the region for these locks. Returns those that were granted, and those that were held."""
        granted, held = set(), set()
        for node in self.rig.of_region(region):
            gets = [{"op": "get", "key": key, "decided": True, "timeout": PROBE_MS} for key in keys - granted - held]
            with contextlib.suppress(harness.NoReply):
                replies = list(self.rig.cluster.bulk(node, gets)) if node.alive() else []
                held |= {get["key"] for get, reply in replies if reply["status"] == "ok"}
                puts = [{"op": "put", "key": get["key"], "value": b"1", "if_unchanged": reply["tag"], "timeout": PROBE_MS}
                        for get, reply in replies if reply["status"] == "not_found"]
                granted |= {put["key"] for put, reply in self.rig.cluster.bulk(node, puts) if reply["status"] == "ok"}
        return granted, held

    def take_locks(self, region, keys, text):
        """Each lock must come to be held. Returns those that were granted only now."""
        left, new = set(keys), set()

        def all_held():
            granted, held = self.grant(region, left)
            new.update(granted)
            left.difference_update(granted, held)
            return not left
        if not self.rig.until(all_held, self.patience("false-locks")):
            self.rig.findings.append(Finding("false-locks", "%s; then %s could not decide %d locks" % (text, region, len(left))))
        return new

    def locks(self, witness, fault, begin, end, rng):
        """The deciding region takes locks during a cut. Then the other becomes the deciding one, and must know them alone."""
        def claim():
            return LOCKS_NEED.search(self.rig.status(witness))
        said = self.rig.need(claim, "never-healthy", lambda: self.rig.status(witness))
        deciding, text = said[1], "%s said `%s`" % (witness.name, said[0])
        other = next(region for region in self.rig.replicas if region != deciding)
        self.rig.history.tell(text)
        self.taken["locks need"] += 1
        self.probes += 1
        keys = {b"probe/%d/lock/%d" % (self.probes, number) for number in range(LOCKS)}
        begin(fault)
        self.take_locks(deciding, keys, text + "; the regions were cut")
        if any(self.grant(other, keys)):
            self.rig.findings.append(Finding("two-holders", "%s; %s has decided during the cut" % (text, other)))
        end(fault)

        def moved():
            self.rig.begin(witness, "replicas", "--deciding", other, prepare=None).communicate()
            return (now := claim()) and now[1] == other
        self.rig.handed_over = min(self.rig.handed_over, self.rig.history.now())
        self.rig.need(moved, "deciding-never-ends", lambda: self.rig.status(witness))
        text = "%s has become the deciding region; killed: region %s" % (other, deciding)
        self.rig.history.tell(text)
        with self.killed(self.rig.of_region(deciding), rng):
            if self.take_locks(other, keys, text):
                self.rig.findings.append(Finding("two-holders", text + "; then it granted locks again"))

    def says_no_lag(self, witness):
        """The time before a status that makes the claim, and its lines on health; or None."""
        since, line = self.rig.history.now(), self.rig.status(witness).partition("\nas ")[0]
        return (since, line) if "no region lags" in line and CAN_LOSE.search(line) else None

    def lose_region(self, witness, since, line, rng, mend=lambda: None):
        lost = rng.choice(CAN_LOSE.search(line)[1].split(" or "))
        text = "%s said `%s`; killed: region %s" % (witness.name, line, lost)
        self.rig.history.tell(text)
        self.taken["no region lags"] += 1
        keys, found = set(self.rig.history.keys()), {}
        rest = [node for node in self.rig.members if node.region != lost]
        with self.killed(self.rig.of_region(lost), rng, mend):
            self.rig.until(lambda: not self.lacks(rest, keys, since, found), self.patience("false-no-lag"))
        if keys:
            first = next(iter(found.values()), Finding("", "they cannot be read"))
            self.rig.findings.append(Finding("false-no-lag", "%s; then %d keys are not as acknowledged: %s" % (
                text, len(keys), first.text), first.key))

    def no_lag(self, witness, mend, rng):
        """The first claim during a fault, or else after `mend` has ended it. While users write, some region nearly
        always lags. So they rest, as the manual advises."""
        with self.rig.resting():
            said = self.rig.until(lambda: self.says_no_lag(witness), LAG_SECONDS)
            if said:
                return self.lose_region(witness, *said, rng, mend)
            mend()
            said = self.rig.need(lambda: self.says_no_lag(witness), "never-catches-up", lambda: self.rig.status(witness))
            self.lose_region(witness, *said, rng)
