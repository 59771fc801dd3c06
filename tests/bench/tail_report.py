"""tail_report.py - the table and the plot of tail.py."""
import math
import statistics
from pathlib import Path
from typing import Iterable, Iterator, NamedTuple, Optional

from svg import COLOURS, GAP_X, GAP_Y, GRID, HEIGHT, LEFT, SHADE, TOP, WIDTH, marks, text
from tail_rows import ROWS, Result
from tail_stores import Sample

WINDOW_SECONDS = 5  # of a point in the plot
POWERS = range(-1, 4)  # of ten, on its axis of milliseconds
HEAD = "beside"

Results = dict[tuple[str, str], Result]  # by the row's name and the store's


class Latency(NamedTuple):
    """Of the requests that succeeded, in ms."""
    mean: float
    p50: float
    p99: float
    p999: float
    max: float


def latency(samples: Iterable[Sample], writes: Optional[bool] = None) -> Latency:
    times = sorted(one.ms for one in samples if one.good and writes in (None, one.writes)) or [math.inf]
    return Latency(statistics.fmean(times), *(times[math.ceil(share * len(times)) - 1] for share in (0.5, 0.99, 0.999, 1)))


def errors(result: Result) -> int:
    return sum(not one.good for one in result.samples)


def table(results: Results) -> list[str]:
    columns = [f"{kind}: mean | p50 | p99 | p99.9 | max" for kind in ("reads, ms", "writes, ms")]
    lines = [f"| {HEAD} | store | {' | '.join(columns)} | errors | seconds | checkpoints | background work |",
             "| --- | --- |" + " ---: |" * 13 + " --- |"]
    for (row, store), result in results.items():
        times = [f"{ms:,.1f}" for writes in (False, True) for ms in latency(result.samples, writes)]
        cells = [ROWS[row].title, store, *times, f"{errors(result):,}", f"{result.seconds:.0f}",
                 "" if result.checkpoints is None else str(result.checkpoints), result.work]
        lines.append(f"| {' | '.join(cells)} |")
    return lines


def summary(results: Results) -> list[str]:
    """The manual's table has only the tail. It names the store of a peer's row, and errors if there were any."""
    lines = [f"| {HEAD} | reads, ms: p99.9 | max | writes, ms: p99.9 | max | background work |", "| --- |" + " ---: |" * 4 + " --- |"]
    for (row, store), result in results.items():
        title = ROWS[row].title if store.startswith("Cartwheel") else f"the same, on {store}"
        times = [f"{ms:,.1f}" for found in (latency(result.samples, writes) for writes in (False, True)) for ms in (found.p999, found.max)]
        remarks = filter(None, [result.work, f"**{errors(result):,} errors**" * (errors(result) > 0)])
        lines.append(f"| {' | '.join([title, *times, '; '.join(remarks)])} |")
    return lines


def panel(title: str, result: Result) -> Iterator[str]:
    ticks = marks(result.seconds, 6)

    def x(seconds: float) -> float:
        return WIDTH * seconds / ticks[-1]

    def y(ms: float) -> float:
        return HEIGHT * (POWERS[-1] - min(max(math.log10(max(ms, 1e-3)), POWERS[0]), POWERS[-1])) / (len(POWERS) - 1)

    yield text(0, -8, title, colour="#1f2328", more=' font-weight="bold"')
    yield f'<rect width="{x(result.work_seconds):.1f}" height="{HEIGHT}" fill="{SHADE}"/>'
    for power in POWERS:
        yield f'<path d="M0 {y(10 ** power):.1f}h{WIDTH}" stroke="{GRID}"/>' + text(-6, y(10 ** power) + 4, f"{10 ** power:,g}", "end")
    yield from (text(x(seconds), HEIGHT + 15, f"{seconds:g} s", "middle") for seconds in ticks)
    windows: dict[int, list[Sample]] = {}
    for one in result.samples:
        windows.setdefault(int(one.due // WINDOW_SECONDS), []).append(one)
    middles = {min((number + 0.5) * WINDOW_SECONDS, result.seconds): latency(some) for number, some in sorted(windows.items())}
    for figure, colour in zip(("mean", "p999"), COLOURS):
        points = " ".join(f"{x(seconds):.1f},{y(getattr(found, figure)):.1f}" for seconds, found in middles.items())
        yield f'<polyline points="{points}" fill="none" stroke="{colour}" stroke-width="2"/>'


def plot(path: Path, results: Results) -> None:
    parts = [text(LEFT, 22, f"The latency of all requests in ms, for each {WINDOW_SECONDS} s. Background work runs in the shaded time."),
             text(LEFT, 40, "mean", colour=COLOURS[0]), text(LEFT + 50, 40, "p99.9", colour=COLOURS[1])]
    for number, ((row, store), result) in enumerate(results.items()):
        left, top = LEFT + number % 2 * (WIDTH + GAP_X), TOP + number // 2 * (HEIGHT + GAP_Y)
        parts += [f'<g transform="translate({left} {top})">', *panel(f"{ROWS[row].title}: {store}", result), "</g>"]
    width, height = LEFT + 2 * WIDTH + GAP_X + 30, TOP + (len(results) + 1) // 2 * (HEIGHT + GAP_Y)
    path.write_text("\n".join([
        f'<svg xmlns="http://www.w3.org/2000/svg" width="{width}" height="{height}" viewBox="0 0 {width} {height}" '
        'font-family="sans-serif" font-size="12">', '<rect width="100%" height="100%" fill="#ffffff"/>', *parts, "</svg>\n"]), encoding="utf-8")
