"""svg.py - the sizes, colours and labels that the plots of the benchmarks share."""
import html
import json
import math
from typing import Any

WIDTH, HEIGHT = 400, 110  # of a panel
LEFT, TOP, GAP_X, GAP_Y = 60, 72, 60, 44
GREY, GRID, SHADE = "#57606a", "#d0d7de", "#fff1e5"
COLOURS = ("#4c78a8", "#f58518", "#9d9da1")


def text(x: float, y: float, words: str, anchor: str = "start", colour: str = GREY, more: str = "") -> str:
    return f'<text x="{x:.1f}" y="{y:.1f}" text-anchor="{anchor}" fill="{colour}"{more}>{html.escape(words)}</text>'


def marks(most: float, count: int) -> list[float]:
    """Returns about `count` round values from 0 on. The last one is at least `most`."""
    most = most or 1
    power = 10 ** math.floor(math.log10(most / count))
    step = next(power * times for times in (1, 2, 5, 10) if power * times * count >= most)
    return [index * step for index in range(math.ceil(most / step) + 1)]


def read(path: str) -> Any:
    with open(path, encoding="ascii") as file:
        return json.load(file)
