"""tables.py - puts the figures of a benchmark into docs/benchmarks.md, or into README.md beside this file."""
import os
import re
import shutil
import sys
import time
from pathlib import Path
from typing import Any, Sequence

MANUAL = "docs/benchmarks.md"
TURNS, TURN_SECONDS = 3, 10  # the method of the manual


def choose(variable: str, known: list[str]) -> list[str]:
    """Returns the rows that a variable of the environment names, or all."""
    chosen = os.environ.get(variable, " ".join(known)).split()
    for name in set(chosen) - set(known):
        sys.exit(f"{variable} has no `{name}`; it has: {' '.join(known)}")
    return [name for name in known if name in chosen]


def demand_method(turns: int, seconds: float) -> None:
    """Exits unless a run of this length may go into the manual."""
    if (turns, seconds) != (TURNS, TURN_SECONDS):
        sys.exit(f"WRITE=1 needs the method of {MANUAL}: {TURNS} turns of {TURN_SECONDS} s")


def rounded(figure: float) -> str:
    """Keeps three digits, but one decimal at most."""
    return f"{float(f'{figure:.3g}'):,.{int(0 < figure < 100)}f}"


def markdown(rows: Sequence[Sequence[str]], labels: int) -> list[str]:
    """The first row has the heads. The columns behind the first `labels` are aligned to the right."""
    rule = ["---"] * labels + ["---:"] * (len(rows[0]) - labels)
    return ["| " + " | ".join(row) + " |" for row in (rows[0], rule, *rows[1:])]


def replace(section: str, table: Sequence[str]) -> Path:
    """Replaces the section's table that has the same first cell, and the date below it. Returns the page."""
    page = Path(os.environ["CARTWHEEL_SOURCE"], MANUAL)
    text, head = page.read_text(encoding="utf-8"), table[0].split("|")[1]
    place = re.compile(rf"(?m)^\|{re.escape(head)}\|.*\n(\|.*\n)*\nMeasured on .*")
    found = place.search(text, text.index(f"\n## {section}\n"))
    assert found, f"the section `{section}` of {MANUAL} must have such a table"
    lines = [*table, "", f"Measured on {time.strftime('%Y-%m-%d')}."]
    page.write_text(text[:found.start()] + "\n".join(lines) + text[found.end():], encoding="utf-8")
    return page


def replace_in_readme(section: str, figures: str, plot: str) -> None:
    """The figures begin with a table, and end their section. The plot bench-NAME is copied beside the page, as NAME."""
    page = Path(os.environ["CARTWHEEL_SOURCE"], "tests/bench/README.md")
    old, head = page.read_text(encoding="utf-8"), figures.split("|")[1]
    place = re.search(rf"(?ms)^## {section}\n.*?\n\n((?:\|{re.escape(head)}\|.*?\n\n)?)## ", old)
    if not place:
        sys.exit(f"{page} has no section `{section}` before another one")
    page.write_text(old[:place.start(1)] + figures + "\n\n" + old[place.end(1):], encoding="utf-8")
    shutil.copyfile(plot, page.with_name(plot.removeprefix("bench-")))


def publish(run: dict[str, Any], section: str, table: Sequence[str]) -> None:
    """Prints a table that was made from the figures of `bench --json`. With WRITE=1, it also goes into the manual."""
    print("", *table, sep="\n")
    if os.environ.get("WRITE") == "1":
        demand_method(len(run["loads"][0]["rounds"]["ops_s"]), run["seconds"])
        replace(section, table)
