#!/usr/bin/python3
"""churn_plot.py - draws the samples that churn.py has saved.

churn_plot.py PLOT.svg SAMPLES.json ...

Each run gets a column, and the panels of a row share their scale. A line shows the largest node.
"""
import html
import itertools
import json
import math
import sys
from typing import Any, Callable, Iterator

WIDTH, HEIGHT = 400, 110  # of a panel
LEFT, TOP, GAP_X, GAP_Y = 60, 72, 60, 44
GREY, GRID, SHADE = "#57606a", "#d0d7de", "#fff1e5"
COLOURS = ("#4c78a8", "#f58518", "#9d9da1")
PHASES = {"half": "half rate", "full": "full rate", "drain": "no writes"}

Json = dict[str, Any]
Lines = dict[str, Callable[[Json], float]]


def largest(sample: Json, name: str) -> float:
    return max(float(node[name]) for node in sample["nodes"] if node)


def rate(sample: Json) -> float:
    return float(sample["load"]["keys"] / sample["load"]["seconds"]) if sample["load"] else 0


def figure(name: str, unit: float) -> Callable[[Json], float]:
    return lambda sample: largest(sample, name) / unit


#  Each panel has lines. A line has a title, and a function that returns its value in a sample.
PANELS: tuple[Lines, ...] = (
    {"new keys a second": rate},
    {"rows, thousands": figure("rows", 1e3)},
    {"data.db, MB": figure("file", 1e6), "its records": figure("records", 1e6), "log": figure("log", 1e6)},
    {"resident memory, MB": figure("memory", 1e6)},
)


def text(x: float, y: float, words: str, anchor: str = "start", colour: str = GREY, more: str = "") -> str:
    return f'<text x="{x:.1f}" y="{y:.1f}" text-anchor="{anchor}" fill="{colour}"{more}>{html.escape(words)}</text>'


def marks(most: float, count: int) -> list[float]:
    """Returns about `count` round values from 0 on. The last one is at least `most`."""
    most = most or 1
    power = 10 ** math.floor(math.log10(most / count))
    step = next(power * times for times in (1, 2, 5, 10) if power * times * count >= most)
    return [index * step for index in range(math.ceil(most / step) + 1)]


def draw_panel(run: Json, lines: Lines, levels: list[float], seconds: float) -> Iterator[str]:
    """Yields the elements of one panel, whose top left corner is the origin."""
    def x(time: float) -> float:
        return WIDTH * time / seconds

    def y(value: float) -> float:
        return HEIGHT * (1 - value / levels[-1])

    if run["away"]:
        begin, end = map(x, run["away"])
        yield f'<rect x="{begin:.1f}" width="{end - begin:.1f}" height="{HEIGHT}" fill="{SHADE}"/>'
    for level in levels:
        yield f'<path d="M0 {y(level):.1f}h{WIDTH}" stroke="{GRID}"/>' + text(-6, y(level) + 4, f"{level:,g}", "end")
    for minute in marks(seconds / 60, 5):
        if 60 * minute <= seconds:
            yield text(x(60 * minute), HEIGHT + 14, f"{minute:g} min" if minute else "0", "middle")
    for before, sample in zip(run["samples"], run["samples"][1:]):
        if sample["phase"] != before["phase"]:
            yield f'<path d="M{x(before["time"]):.1f} 0v{HEIGHT}" stroke="{GRID}" stroke-dasharray="3"/>'
    left = 0
    for (title, value), colour in zip(lines.items(), COLOURS):
        points = " ".join(f"{x(sample['time']):.1f},{y(value(sample)):.1f}" for sample in run["samples"])
        yield f'<polyline points="{points}" fill="none" stroke="{colour}" stroke-width="1.5"/>' + text(left, -8, title, colour=colour)
        left += 7 * len(title) + 12


def draw_head(run: Json, seconds: float) -> Iterator[str]:
    notes = [run["name"]] + [f"{run['regions']} regions"] * (run["regions"] > 1) + ["a node is away in the shaded time"] * bool(run["away"])
    yield text(0, 22, ", ".join(notes), colour="#1f2328", more=' font-size="14" font-weight="bold"')
    for phase, samples in itertools.groupby(run["samples"], lambda sample: str(sample["phase"])):
        times = [sample["time"] for sample in samples]
        if phase in PHASES:
            yield text(WIDTH * (times[0] + times[-1]) / 2 / seconds, 44, PHASES[phase], "middle")


def write(path: str, runs: list[Json]) -> None:
    runs = [{**run, "samples": [sample for sample in run["samples"] if any(sample["nodes"])]} for run in runs]
    samples = [sample for run in runs for sample in run["samples"]]
    seconds = max(sample["time"] for sample in samples)
    width, height = LEFT + len(runs) * (WIDTH + GAP_X) - GAP_X // 2, TOP + len(PANELS) * (HEIGHT + GAP_Y) - GAP_Y // 3
    parts = [f'<svg xmlns="http://www.w3.org/2000/svg" width="{width}" height="{height}" viewBox="0 0 {width} {height}" '
             'font-family="sans-serif" font-size="12">', '<rect width="100%" height="100%" fill="#ffffff"/>']
    for column, run in enumerate(runs):
        left = LEFT + column * (WIDTH + GAP_X)
        parts += [f'<g transform="translate({left})">', *draw_head(run, seconds), "</g>"]
        for row, lines in enumerate(PANELS):
            levels = marks(max(value(sample) for value in lines.values() for sample in samples), 4)
            parts += [f'<g transform="translate({left} {TOP + row * (HEIGHT + GAP_Y)})">', *draw_panel(run, lines, levels, seconds), "</g>"]
    with open(path, "w", encoding="utf-8") as file:
        file.write("\n".join(parts) + "\n</svg>\n")


def read(path: str) -> Any:
    with open(path, encoding="ascii") as file:
        return json.load(file)


if __name__ == "__main__":
    if len(sys.argv) < 3:
        raise SystemExit(__doc__)
    write(sys.argv[1], [read(path) for path in sys.argv[2:]])
