#!/usr/bin/python3
"""plots.py PLOT.svg FIGURES.json - draws what `bench --json` has written.

A load has a bar on the left, and its latencies on a logarithmic scale on the right. Here the bar is
the CPU time by thread, and loads with the same clients share their scales.
"""
import math
import sys
from pathlib import Path

from svg import GRID, marks, read, text

NAMES, BARS, GAP, DOTS, MARGIN = 230, 390, 70, 220, 30  # widths, from the left
HEAD, GROUP, LINE = 46, 34, 20  # heights
BLUE, ORANGE, RED, GREEN, PALE = "#4c78a8", "#f58518", "#e45756", "#54a24b", "#9d9da1"
BOLD = {"colour": "#1f2328", "more": ' font-weight="bold"'}
PERCENTILES = {"p50": BLUE, "p99": ORANGE, "p99.9": RED}
#  by the beginning of a thread's name
THREADS = {"ZMQ": BLUE, "coordinator": ORANGE, "replica": GREEN, "syncer": RED, "echo": "#72b7b2", "store": "#b279a2", "": PALE}


def legend(x, colours):
    for name, colour in colours.items():
        yield f'<circle cx="{x + 4:.1f}" cy="38" r="4" fill="{colour}"/>' + text(x + 12, 42, name)
        x += 28 + 5.5 * len(name)


def milliseconds(load, percentile):
    return max(load[percentile.replace(".", "") + "_us"], 0.1) / 1000


def draw_group(title, rows):
    """A row is (name, load, parts of its bar by colour)."""
    levels = marks(max(sum(parts.values()) for _, _, parts in rows), 4)
    times = [math.log10(milliseconds(load, name)) for _, load, _ in rows for name in PERCENTILES]
    least, most = math.floor(min(times)), math.floor(max(times)) + 1

    def x(ms):
        return NAMES + BARS + GAP + DOTS * (math.log10(ms) - least) / (most - least)

    yield text(12, GROUP - 6, title, **BOLD)
    grid = [(NAMES + BARS * level / levels[-1], level) for level in levels] + [(x(10 ** power), 10 ** power) for power in range(least, most + 1)]
    for left, value in grid:
        yield f'<path d="M{left:.1f} {GROUP}v{LINE * len(rows)}" stroke="{GRID}"/>' + text(left, GROUP - 6, f"{value:,g}", "middle")
    for number, (name, load, parts) in enumerate(rows):
        y, left, total = GROUP + LINE * number + LINE // 2, NAMES, sum(parts.values())
        yield text(NAMES - 10, y + 4, name, "end")
        for colour, value in parts.items():
            width = BARS * value / levels[-1]
            yield f'<rect x="{left:.1f}" y="{y - 7}" width="{width:.1f}" height="14" fill="{colour}"/>'
            left += width
        yield text(left + 5, y + 4, f"{total:,.{int(total < 100)}f}")
        dots = {colour: x(milliseconds(load, percentile)) for percentile, colour in PERCENTILES.items()}
        yield f'<path d="M{dots[BLUE]:.1f} {y}H{dots[RED]:.1f}" stroke="{PALE}"/>'
        yield from (f'<circle cx="{at:.1f}" cy="{y}" r="4" fill="{colour}"/>' for colour, at in dots.items())


def write(path, title, colours, groups):
    """`title` and `colours` explain the bars. `groups` has the rows under each heading."""
    right, top = NAMES + BARS + GAP, HEAD
    parts = [text(NAMES, 22, title, **BOLD), *legend(NAMES, colours), text(right, 22, "latency, ms", **BOLD), *legend(right, PERCENTILES)]
    for heading, rows in groups.items():
        parts += [f'<g transform="translate(0 {top})">', *draw_group(heading, rows), "</g>"]
        top += GROUP + LINE * len(rows)
    width, height = right + DOTS + MARGIN, top + LINE
    Path(path).write_text("\n".join([
        f'<svg xmlns="http://www.w3.org/2000/svg" width="{width}" height="{height}" viewBox="0 0 {width} {height}" '
        'font-family="sans-serif" font-size="12">', '<rect width="100%" height="100%" fill="#ffffff"/>', *parts, "</svg>\n"]), encoding="utf-8")


def main():
    groups = {}
    for load in read(sys.argv[2])["loads"]:
        parts = dict.fromkeys(THREADS.values(), 0)
        for thread, us in load["cpu_us_by_thread"].items():
            parts[next(colour for name, colour in THREADS.items() if thread.startswith(name))] += us
        name, clients, *before = load["name"].split(", ")
        # Large values would make the other bars invisible.
        groups.setdefault(clients + ", large values" * (load["value_bytes"] > 16000), []).append((", ".join([name, *before]), load, parts))
    write(sys.argv[1], "CPU time of all servers for an operation, µs", {name or "others": colour for name, colour in THREADS.items()}, groups)


if __name__ == "__main__":
    main()
