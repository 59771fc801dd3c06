"""tail_paper.py - the measurements of section 6 of the Dynamo paper, beside the paper's own figures.

Six nodes have modelled disks, and Python clients update carts: each update is a get, and then a put with the context of that get.
Updates arrive at random. Some carts are far more popular than others: cart k of 10,000 is chosen in proportion to 1 / (k + 100).
So two updates of one cart overlap now and then, which leaves two versions for the next get.
"""
import asyncio
import contextlib
import itertools
import os
import random
import selectors
import statistics
import time
from pathlib import Path
from typing import Iterator, NamedTuple, Sequence

import cartwheel
from churn_rig import DEFAULTS
from cluster import Cluster, ask
from tail_report import Results, latency
from tail_rows import RATE, RUN_SECONDS, WARM_SECONDS
from tail_stores import VALUE_BYTES, Sample, Store

NODES = 6
CARTS = 10000
POPULARITY = list(itertools.accumulate(1 / (rank + 100) for rank in range(CARTS)))
HIGH_RATE = max(2, RATE // 2)  # At RATE, the one Python process would take half a processor.
LOW_RATE = max(2, RATE // 20)
IMBALANCE = 0.15  # A node is out of balance if its load is further from the mean.
HEAD = "measurement"


class Run(NamedTuple):
    samples: list[Sample]
    versions: list[int]  # that each get has returned
    loads: list[int]  # the requests that each node has coordinated

    def out_of_balance(self) -> float:
        mean = statistics.fmean(self.loads)
        return sum(abs(load - mean) > IMBALANCE * mean for load in self.loads) / len(self.loads)


async def update(clients: Sequence[cartwheel.AsyncClient], due: float, run: Run) -> None:
    key, writes = b"cart:%d" % random.choices(range(CARTS), cum_weights=POPULARITY)[0], False
    try:
        reply = await random.choice(clients).get(key)
        run.samples.append(Sample(due, 1000 * (time.monotonic() - due), writes, True))
        run.versions.append(len(reply.values))
        due, writes = time.monotonic(), True
        await random.choice(clients).put(key, os.urandom(VALUE_BYTES), reply.context)
        run.samples.append(Sample(due, 1000 * (time.monotonic() - due), writes, True))
    except cartwheel.CartwheelError:
        run.samples.append(Sample(due, 1000 * (time.monotonic() - due), writes, False))


async def open_loop(clients: Sequence[cartwheel.AsyncClient], rate: int, seconds: float) -> Run:
    run, due = Run([], [], []), time.monotonic()
    end = due + seconds
    async with asyncio.TaskGroup() as updates:
        while due < end:
            await asyncio.sleep(due - time.monotonic())
            updates.create_task(update(clients, due, run))
            due += random.expovariate(rate / 2)
    return run


async def measure(cluster: Cluster, direct: bool, rate: int) -> Run:
    """A `direct` client sends each request to an owner of its key. Otherwise it goes to a random node, as through a load balancer."""
    def loads() -> list[int]:
        return [stats["gets"] + stats["puts"] for stats in (ask(node, op="stats") for node in cluster.nodes)]
    endpoints = [node.client_endpoint for node in cluster.nodes]
    async with contextlib.AsyncExitStack() as stack:
        clients = [await stack.enter_async_context(cartwheel.AsyncClient(*some, direct=direct, discovery=direct))
                   for some in ([endpoints] if direct else [[one] for one in endpoints])]
        await open_loop(clients, rate, WARM_SECONDS)
        before = loads()
        run = await open_loop(clients, rate, RUN_SECONDS)
        return run._replace(loads=[now - then for now, then in zip(loads(), before)])


def run_all(stack: contextlib.ExitStack, program: Path) -> dict[str, Run]:
    store = Store(stack, NODES)
    cluster = stack.enter_context(Cluster(0, start=False, n=3, r=2, w=2, settings=DEFAULTS))
    for disk in store.disks:
        cluster.add(settings={"node/data": str(disk.disk / "data")}).program = str(program)
    cluster.set_seeds()
    cluster.start()
    carts = ({"op": "put", "key": b"cart:%d" % number, "value": os.urandom(VALUE_BYTES), "timeout": 10000} for number in range(CARTS))
    assert all(reply["status"] == "ok" for _, reply in cluster.bulk(cluster[0], carts)), "the carts could not be written"
    store.slow_down()
    # The default selector rounds each sleep up to a millisecond, which would count as latency.
    with asyncio.Runner(loop_factory=lambda: asyncio.SelectorEventLoop(selectors.SelectSelector())) as runner:
        runs = {name: runner.run(measure(cluster, direct, rate))
                for name, direct, rate in (("node", False, HIGH_RATE), ("client", True, HIGH_RATE), ("low", True, LOW_RATE))}
    store.speed_up()
    return runs


def rows(results: Results, store: str, runs: dict[str, Run]) -> Iterator[tuple[str, str, str]]:
    """Yields a measurement, its figure in the paper, and its figure here."""
    if ("steady", store) in results:
        found = latency(results["steady", store].samples)
        yield "p99.9 against the mean (figure 4)", "about 10 times", f"{found.p999 / found.mean:.1f} times"
    if ("steady", store) in results and ("buffered", store) in results:
        durable, buffered = (latency(results[row, store].samples, True).p999 for row in ("steady", "buffered"))
        yield "p99.9 of durable against buffered writes (figure 5)", "5 times, at peak load", \
            f"{durable / buffered:.1f} times: {durable:.1f} and {buffered:.1f} ms"
    if not runs:
        return
    for name, paper in ("node", ("68.9 and 68.5", "3.9 and 4.02")), ("client", ("30.4 and 30.4", "1.55 and 1.9")):
        reads, writes = (latency(runs[name].samples, kind) for kind in (False, True))
        yield f"a {name} coordinates: p99.9 of reads and writes, ms (table 2)", paper[0], f"{reads.p999:.1f} and {writes.p999:.1f}"
        yield f"a {name} coordinates: their means, ms", paper[1], f"{reads.mean:.2f} and {writes.mean:.2f}"
    for name, words, rate, share in ("low", "low", LOW_RATE, "20 %"), ("client", "high", HIGH_RATE, "10 %"):
        yield f"nodes over {100 * IMBALANCE:.0f} % from the mean load, at {words} load (figure 6)", share, \
            f"{100 * runs[name].out_of_balance():.0f} % at {rate:,} requests per second"
    versions = runs["client"].versions
    yield "reads that see more than one version (section 6.3)", "0.06 %", f"{100 * statistics.fmean(count > 1 for count in versions):.2f} %"
    yield "failed requests in these runs", "", f"{sum(not one.good for run in runs.values() for one in run.samples):,}"


def table(results: Results, store: str, runs: dict[str, Run]) -> list[str]:
    """Has the measurements whose rows were run. It is empty without any."""
    lines = [f"| {' | '.join(cells)} |" for cells in rows(results, store, runs)]
    return [f"| {HEAD} | Dynamo, 2007 | {store} |", "| --- | ---: | ---: |", *lines] if lines else []
