"""large_table.py - the figures of large.py as tables in Markdown, with their aims."""
import math
from typing import Callable, Iterator, NamedTuple, Optional, Sequence

Figures = dict[str, float]  # a phase that did not run has none
DEPTHS = (1, 16, 64)
JOINS = ((False, False), (False, True), (True, False), (True, True))  # from a cold disk; beside gets


class Aim(NamedTuple):
    least: float = -math.inf
    most: float = math.inf

    def cells(self, figure: float) -> list[str]:
        met = self.least <= figure <= self.most and math.isfinite(figure)
        return [f"at least {self.least:g}" if self.most == math.inf else f"at most {self.most:g}",
                "met" if met else "**not met**"]


class Row(NamedTuple):
    title: str
    figure: Callable[[Figures], float]  # KeyError: it was not measured
    aim: Optional[Aim] = None
    peers: bool = False


def join_name(cold: bool, busy: bool) -> str:
    return f"join-{'cold' if cold else 'warm'}-{'busy' if busy else 'idle'}"


def ratio(above: float, below: float) -> float:
    return above / below if below else math.inf


def plain(title: str, name: str, aim: Optional[Aim] = None, peers: bool = False) -> Row:
    return Row(title, lambda figures: figures[name], aim, peers)


def against(title: str, name: str, other: str, aim: Aim) -> Row:
    return Row(title, lambda figures: ratio(figures[name], figures[other]), aim)


def get_rows(depth: int, fio: Figures) -> Iterator[Row]:
    name = f"get {depth}"
    yield plain(f"cold gets a second, {depth} under way", name, peers=True)
    yield plain("- p99.9, ms", f"{name} p999")
    yield plain("- `disk_p50` of `stats`, ms", f"{name} wait")
    yield plain("- pages read for each", f"{name} pages")
    yield Row("- pages a second, to fio's", lambda figures: figures[name] * figures[f"{name} pages"] / fio[name],
              Aim(least=0.6) if depth == 16 else None)
    if depth == 64:
        yield against("- gets, to those with 16", name, "get 16", Aim(least=1))


def gain(name: str, before: Figures, aim: Optional[Aim]) -> Row:
    return Row("- to before", lambda figures: ratio(figures[name], before[name]), aim)


def stolen(name: str) -> Row:
    return plain("- steal time, %", f"{name} stolen")


def rows(fio: Figures, before: Figures) -> Iterator[Row]:
    for depth in DEPTHS:
        yield from get_rows(depth, fio)
    for title, name in ("cold get and put", "update"), ("inserts", "insert"):
        yield plain(f"{title} a second, 64 under way", name, peers=True)
        yield gain(name, before, None)
    yield plain("hot keys alone: p99.9, ms", "hot alone")
    yield plain("- beside 10 % cold ones", "hot beside")
    yield against("- to alone", "hot beside", "hot alone", Aim(most=2))
    yield stolen("hot")
    for title, name in ("listing", "keys"), ("export", "export"):
        yield plain(f"{title} of cold data, keys a second", name)
        yield gain(name, before, Aim(least=10))
        yield against("- p50 of hot keys, to quiet", f"{name} p50", f"{name} quiet", Aim(most=2))
        yield stolen(name)
    for cold, busy in JOINS:
        name = join_name(cold, busy)
        yield plain(f"join from {'a cold disk' if cold else 'memory'}, {'beside gets' if busy else 'idle'}, MB/s", name)
        if cold or busy:
            yield against("- to idle from memory", name, join_name(False, False), Aim(least=0.5))
        yield plain("- p50 of the gets, ms", f"{name} p50")
        yield plain("- p99.9 of the gets before it, ms", f"{name} quiet")
        yield plain("- p99.9 of the gets, ms", f"{name} p999")
        yield plain("- p99.9 at a node of another cluster, ms", f"{name} control")
        yield against("- p99.9 of the gets, to quiet", f"{name} p999", f"{name} quiet", Aim(most=3))
        yield stolen(name)
    yield plain("pages read for each value that expires", "expired", Aim(most=10))
    yield plain("pages read a second without requests", "idle pages")


# Title, name, and the aim for ten times the keys.
GROWTH = (("`data.db`, MB", "disk", None),
          ("memory of the process, MB", "memory", Aim(most=10)),
          ("until fully ready after a clean stop, s", "start stop", Aim(most=2)),
          ("until fully ready after `kill -9`, s", "start kill", Aim(most=2)),
          ("pages read for a cold get", "get 64 pages", Aim(most=10)),
          ("inserts a second", "insert", Aim(least=0.1)))


def text(figure: float, endless: str = "failed") -> str:
    if not math.isfinite(figure):
        return endless
    return f"{figure:,.0f}" if figure >= 100 else f"{figure:.1f}" if figure >= 10 else f"{figure:.2f}"


def cell(row: Row, figures: Figures) -> str:
    try:
        return text(row.figure(figures))
    except KeyError:
        return ""


def table(columns: Sequence[str], lines: Sequence[Sequence[str]]) -> None:
    """`columns`: those between the title and the aim."""
    if lines:
        print()
        for line in ["", *columns, "aim", ""], ["---", *["---:"] * len(columns), "---", "---"], *lines:
            print("|" + "|".join(f" {one} " if one else " " for one in line) + "|")


def show(peers: dict[str, Figures], now: tuple[Figures, Figures], before: Optional[tuple[Figures, Figures]],
         keys: int, wait_seconds: float) -> None:
    """A build has figures with a tenth of the keys, and with all. Aims are for this build."""
    builds = {"before": before, "this build": now} if before else {"this build": now}
    table([*peers, *builds], [
        [row.title, *(cell(row, figures) if row.peers else "" for figures in peers.values()),
         *(cell(row, figures) for _, figures in builds.values()),
         *(row.aim.cells(row.figure(now[1])) if row.aim else ["", ""])]
        for row in rows(peers["fio"], before[1] if before else {}) if cell(row, now[1])])
    lines = []
    for title, name, aim in GROWTH:
        if name in now[0] and name in now[1]:
            growth = ratio(now[1][name], now[0][name])
            cells = [text(figures[name], f"over {wait_seconds:g}") if name in figures else ""
                     for build in builds.values() for figures in build]
            verdict = aim.cells(growth) if aim and now[0][name] else ["", ""]
            lines.append([title, *cells, text(growth, ""), *verdict])
    table([*(title for build in builds for title in (f"{build}: {keys // 10:,} keys", f"{keys:,}")), "ratio"], lines)
