"""plan.py - draws the episodes of a round from its seed.

    storm    up to three faults overlap for a few seconds; one may be a loss or an operator's order
    inquiry  one fault lasts, and `status` is taken at its word
    lag      the same for "no region lags"
    locks    the same for the region that conditional writes need, which is cut off, replaced and killed
    swap     machines run on wrong folders, without another fault
    single   a healthy cluster gets one fault, of one node or gateway
    hot      all racers use one key, while a gateway's connections break, or it is restarted or killed; several times
    peak     all are up, but slow, overloaded or paused; or a flash sale
    machine  the name server fails, or a log is stuck, while connections break
    shortage two of five nodes are dead, or two of three zones cut off, while new visitors arrive
    lull     no fault, until the keys that have expired so far are purged

Faults come from shuffled decks, so that a round repeats none before it has had all. The plan does
nothing that no store could survive: one episode has at most one loss of data, and none beside a
change of members or of n. The length of a plan is counted in usual times, not measured, so a seed
and a number of seconds give the same plan on each machine.
"""
import dataclasses
import random

import faults as f
import machine_faults
import overload
import sale
import visitors
import wrong_folders
from rig import SHARDS, STORIES, ZONES

PASSING = (f.Kill, f.Stop, f.KillGateway, f.Pause, f.Clock, f.Split, f.OneWay, f.PeerPort, f.GossipPort,
           f.ClientPort, f.Resets, f.Slow, f.Frozen, f.Full)
LASTING = (f.Kill, f.Pause, f.Clock, f.Split, f.OneWay, f.PeerPort, f.GossipPort, f.ClientPort, f.Slow,
           f.Frozen, f.Full)
LAGGING = (f.RegionCut, f.OneWay, f.PeerPort, f.GossipPort, f.Resets, f.Slow, f.Frozen, f.Full)
GRAVE = (f.LostFolder, f.FlippedBits, f.FirstPage, f.Join, f.Leave, f.Remove, f.Replicas)
SINGLE = (*(fault for fault in PASSING if fault is not f.Split), f.LostFolder, *(f.LostLinks, f.LostReplies, f.Pause) * 3)
HOT = (*[f.GatewayCut] * 3, f.StopGateway, f.KillGateway)
FIRST_SEED, SHORT_ROUNDS, SHORT_SECONDS = 792, 5, 60  # these rounds have most faults
USUAL_SECONDS = {"storm": 9, "inquiry": 25, "lag": 12, "locks": 25, "single": 9}
FIRST_SWAP, SWAP_PERIOD = 2, 6  # places in a plan; swaps come on top of its seconds
LULL_SECONDS, LULL_PERIOD = 100, 4  # So does the lull in the middle of every fourth round of this length or more.
HOT_PERIOD = 8  # A hot episode follows the first, and then each eighth; it is on top too.
PEAK_PERIOD = 8  # And so do the peaks. They compare rates, so the seeds of the short form have none.
MACHINE_PERIOD = 9  # The last round of so many begins with the faults of the machine.


@dataclasses.dataclass
class Episode:
    kind: str
    faults: list  # classes; a grave one is the first
    seed: float  # of whom the faults strike, and for how long

    def __str__(self):
        return "%s (%s)" % (self.kind, ", ".join(fault.name for fault in self.faults))


def story_of(seed):
    return {len(STORIES): ZONES, len(STORIES) + 1: SHARDS}.get(seed % (2 * len(STORIES)), STORIES[seed % len(STORIES)])


def has_peaks(seed):
    story = story_of(seed)
    return (seed - FIRST_SEED) % PEAK_PERIOD >= SHORT_ROUNDS and not story.upgrade and len(set(story.regions)) == 1


def has_machine_faults(seed):
    story = story_of(seed)
    return (seed - FIRST_SEED + 1) % MACHINE_PERIOD == 0 and not story.upgrade and story.shards == 1 and len(set(story.regions)) == 1


def _deck(cards, rng):
    while True:
        yield from rng.sample(cards, len(cards))


def _grave(story, rng):
    """There is one spare machine, so joins alternate with leaves and removals."""
    yield from [f.Upgrade] * len(story.regions) if story.upgrade else []
    yield from [f.NewRegion] if len(set(story.regions)) > 1 else []
    joined = False
    for fault in _deck(GRAVE + (f.Reshard,) * 4 * (story.shards > 1), rng):
        goes = fault in (f.Leave, f.Remove)
        if goes and not joined:
            yield f.Join
        if fault is not f.Join or not joined:
            yield fault
        joined = fault is f.Join or (joined and not goes)


def draw(seed, seconds):
    rng, story = random.Random(seed), story_of(seed)
    regions = len(set(story.regions)) > 1
    grave = _grave(story, random.Random(rng.random()))
    decks = {"storm": PASSING + (f.RegionCut,) * 2 * regions + (f.LostLinks, f.LostReplies) * 2 * story.production +
             (f.KillShard,) * 4 * (story.shards > 1),
             "inquiry": LASTING, "lag": LAGGING, "single": SINGLE}
    decks = {kind: _deck(cards, random.Random(rng.random())) for kind, cards in decks.items()}
    turns = ("storm", "lag", "storm", "inquiry", "storm", "locks") if regions else ("storm", "inquiry", "storm", "storm")
    if story.production:
        turns = ("single",) if story.alone else ("storm",)
    has_lull = seconds >= LULL_SECONDS and seed % LULL_PERIOD == 0 and not story.upgrade
    episodes = []
    while seconds > 0:
        kind = turns[len(episodes) % len(turns)]
        chosen = [f.RegionCut if kind == "locks" else next(decks[kind])]
        if kind == "storm":
            chosen = [next(grave), *dict.fromkeys((*chosen, next(decks[kind])))]
        episodes.append(Episode(kind, chosen, rng.random()))
        seconds -= USUAL_SECONDS[kind]
    for turn, place in enumerate(() if story.production else range(FIRST_SWAP, len(episodes), SWAP_PERIOD), seed):
        episodes.insert(place, Episode("swap", [wrong_folders.ALL[turn % len(wrong_folders.ALL)]], turn))
    for place in () if story.upgrade else range(1, len(episodes), HOT_PERIOD + 1):
        own = random.Random("%d %d" % (seed, place))  # The state of `rng` depends on the plan's length.
        episodes.insert(place, Episode("hot", own.sample(HOT, len(HOT)), own.random()))
    if story.shards > 1:
        episodes.insert(0, Episode("storm", [f.Reshard, f.KillShard], seed))
    if story.sells:  # A second region has its replicas after the first episode.
        episodes.insert(int(regions), Episode("peak", [sale.Sale], seed))
    if story.zones or story.name == "five":  # It comes first, while the cluster has its first members.
        episodes.insert(0, Episode("shortage", [visitors.OneZone if story.zones else visitors.TwoDead], seed))
    if has_lull:
        episodes.insert(len(episodes) // 2, Episode("lull", [], 0))
    episodes[:0] = [Episode("peak", [fault], seed) for fault in overload.ALL if has_peaks(seed)]
    return [Episode("machine", [fault], seed) for fault in machine_faults.ALL if has_machine_faults(seed)] + episodes
