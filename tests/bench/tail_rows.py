"""tail_rows.py - the rows of tail.py: each prepares a store, starts background work beside a load, and measures."""
import contextlib
import os
import shutil
import tempfile
import time
from pathlib import Path
from typing import Any, Callable, Iterator, NamedTuple, Optional, Union

from cluster import ask
from tail_stores import DISK_REQUESTS, SERVERS, Cartwheel, Redis, Sample, Store, drop_cached

KEYS = int(os.environ.get("KEYS", 100000))
RATE = int(os.environ.get("RATE", 600))
RUN_SECONDS = float(os.environ.get("RUN_SECONDS", 60))
CHECKPOINTS = int(os.environ.get("CHECKPOINTS", 3))
WORK_SECONDS = float(os.environ.get("WORK_SECONDS", 900))
WARM_SECONDS = float(os.environ.get("WARM_SECONDS", 10))
#  sizing.md wants two requests for each write, and 1,000 for the log. Half of the load is writes.
LARGEST_RATE = (DISK_REQUESTS - 1000) // 2 * 2
PAGE_BYTES = 4096  # A session takes a page of its own.
LIFETIME_SECONDS = 10  # of the sessions that expire steadily
AGE_SECONDS = 60  # A node purges a key that has been expired for so long, and then its tombstone.
PASS_SECONDS = 15  # between two searches of a node for such keys
POLL_SECONDS = 1  # between two looks at the background work
REST_POLLS = 10  # between two scrubs or backups of a node


class Result(NamedTuple):
    samples: list[Sample]  # `due` counts from the start of the work
    seconds: float
    checkpoints: Optional[int]
    work: str  # what was done in the background, in words
    work_seconds: float  # until that was over


#  Background work is a generator, which is resumed at each poll. It yields how far it has come, and ends when it is over.
Work = Iterator[str]


def measure(store: Store, work: Work, endless: bool = False, warm_seconds: float = WARM_SECONDS, **load: Any) -> Result:
    """Runs the load until the work is over, and at least for RUN_SECONDS and CHECKPOINTS. Work that is `endless` stops then."""
    store.slow_down()
    with store.load(**{"load": "sessions", "rate": RATE, "prefix": "session", "keys": KEYS, **load}) as samples:
        time.sleep(warm_seconds)
        began, first, words = time.monotonic(), store.checkpoints(), ""
        over: Optional[float] = None
        while True:
            seconds = time.monotonic() - began
            if over is None:
                try:
                    words = next(work)
                except StopIteration:
                    over = seconds
            made = None if first is None else (store.checkpoints() or 0) - first
            lasted = seconds >= RUN_SECONDS and (made is None or made >= CHECKPOINTS)
            if lasted and (endless or over is not None) or seconds >= max(RUN_SECONDS, WORK_SECONDS):
                break
            time.sleep(POLL_SECONDS)
    store.speed_up()
    if not endless:
        words += ", not finished" if over is None else f" in {over:.0f} s"
    return Result([one._replace(due=one.due - began) for one in samples if began <= one.due < began + seconds], seconds, made, words,
                  seconds if over is None else over)


def steady(store: Store, rate: int = RATE) -> Result:
    store.fill("session", KEYS)
    return measure(store, iter(()), endless=True, rate=rate)


def largest(store: Store) -> Result:
    return steady(store, LARGEST_RATE)


def expiry(store: Union[Cartwheel, Redis]) -> Result:
    """Each write makes a new session. The row begins when the first ones have left the store, with their tombstones."""
    def work() -> Work:
        first = store.records()
        while True:
            yield f"{first:,} records at first, {store.records():,} at last"
    store.fill("session", KEYS)
    purge_seconds = 2 * (AGE_SECONDS + PASS_SECONDS) if isinstance(store, Cartwheel) else 0
    return measure(store, work(), endless=True, warm_seconds=WARM_SECONDS + LIFETIME_SECONDS + purge_seconds,
                   load="new", prefix="brief", keys=max(1, RATE * LIFETIME_SECONDS // 4), lifetime=LIFETIME_SECONDS)


def backlog(store: Union[Cartwheel, Redis]) -> Result:
    """KEYS sessions expire while their removal is paused, as it is during an outage. The row begins when it is resumed."""
    def work() -> Work:
        store.pause_expiry(False)
        while (left := store.records() - KEYS) > 0:
            yield f"{KEYS - left:,} keys wholly removed"
        yield f"{KEYS:,} keys removed"
    store.fill("session", KEYS)
    store.pause_expiry(True)
    store.fill("expired", KEYS, 1)
    return measure(store, work(), warm_seconds=WARM_SECONDS + (AGE_SECONDS if isinstance(store, Cartwheel) else 0))


def repeat(store: Cartwheel, name: str, arguments: Callable[[Any], list[Path]]) -> Work:
    """Runs a command of `cartwheel` on all nodes at once, as a timer on each machine would. After a rest it does so again."""
    done = 0
    while True:
        for disk in store.disks[:SERVERS]:
            drop_cached(disk.disk / "data")
        commands = [store.command(node, name, *arguments(node)) for node in store.nodes]
        while None in [command.poll() for command in commands]:
            yield f"{done} of each node, and one under way"
        for command in commands:
            if command.returncode != 0:
                raise SystemExit(f"cartwheel {name} has failed: {command.communicate()[1]}")
        done += 1
        for _ in range(REST_POLLS):
            yield f"{done} of each node"


def scrub(store: Cartwheel) -> Result:
    store.fill("session", KEYS)
    return measure(store, repeat(store, "scrub", lambda node: []), endless=True)


def backup(store: Cartwheel) -> Result:
    """The copies go to the machine's own disk."""
    copies = Path(tempfile.mkdtemp(prefix="cartwheel-backups-"))
    store.stack.callback(shutil.rmtree, copies, ignore_errors=True)

    def folder(node: Any) -> list[Path]:
        with contextlib.suppress(FileNotFoundError):
            shutil.rmtree(copies / node.name)
        return [copies / node.name]
    store.fill("session", KEYS)
    return measure(store, repeat(store, "backup", folder), endless=True)


def hints(store: Cartwheel) -> Result:
    """Half of the sessions are written while a node is stopped. The row begins with its start."""
    *others, away = store.nodes

    def held() -> int:
        return sum(store.stats(node)["hints"] for node in others)

    def work() -> Work:
        first = held()
        away.launch()
        while held() > 0:
            yield f"{first:,} hints"
    store.fill("session", KEYS)
    away.stop()
    store.cluster.wait_down(away)
    store.fill("session", KEYS // 2)
    return measure(store, work())


def join(store: Cartwheel) -> Result:
    """A fourth node gets its share. The work is over when the others have deleted what they gave away."""
    def work() -> Work:
        fourth = store.cluster.add(settings={"node/data": str(store.disks[SERVERS].disk / "data"), "cluster/seeds": store.nodes[0].gossip})
        fourth.program = str(store.program)
        fourth.launch()
        while True:
            stats = [ask(node, 1, op="stats") or {} for node in store.cluster.nodes]
            keys = [one.get("keys", 0) for one in stats]
            yield f"{keys[-1]:,} keys moved"
            if keys[-1] > 0 and sum(keys) == SERVERS * KEYS and all(one.get("transfers") == 0 for one in stats):
                return
    store.fill("session", KEYS)
    return measure(store, work())


class Row(NamedTuple):
    title: str
    run: Callable[[Any], Result]
    peers: tuple[str, ...] = ()
    settings: dict[str, object] = {}


ROWS = {
    "steady": Row("a steady load", steady, ("redis",)),
    "largest": Row(f"{LARGEST_RATE:,} requests per second", largest),
    "cache": Row("a store of four times the cache", steady, settings={"store/cache": max(KEYS * PAGE_BYTES // 4, 1 << 20)}),
    "expiry": Row("steady expiry", expiry, ("redis",)),
    "backlog": Row("a backlog of purges", backlog, ("redis",)),
    "scrub": Row("scrubs", scrub),
    "backup": Row("backups", backup),
    "hints": Row("a node returns", hints),
    "join": Row("a node joins", join),
    "buffered": Row("a steady load, buffered writes", steady, settings={"store/durability": "periodic"}),
}
