"""tables.py - puts the figures of a benchmark into docs/benchmarks.md."""
import os
import re
import sys
import textwrap
from pathlib import Path
from typing import Any, Sequence


def choose(variable: str, known: list[str]) -> list[str]:
    """Returns the rows that a variable of the environment names, or all."""
    chosen = os.environ.get(variable, " ".join(known)).split()
    for name in set(chosen) - set(known):
        sys.exit(f"{variable} has no `{name}`; it has: {' '.join(known)}")
    return [name for name in known if name in chosen]


def note(run: dict[str, Any]) -> str:
    """The line below a table of `bench --json`."""
    return textwrap.fill(f"Medians of {len(run['loads'][0]['rounds']['ops_s'])} rounds of {run['seconds']:g} s: {run['machine']}.", 100)


def replace(section: str, head: str, lines: Sequence[str]) -> Path:
    """Replaces the section's table whose first cell is `head`, with its note. Without such a table, the lines go to the
    end of the section. Returns the page."""
    page = Path(os.environ["CARTWHEEL_SOURCE"], "docs/benchmarks.md")
    text = page.read_text(encoding="utf-8")
    place = re.compile(rf"(?m)^\| {re.escape(head)} \|.*\n(\|.*\n)*\n((Medians of|One run:) (.+\n)+\n)?|^(?=## )")
    found = place.search(text, text.index(f"\n## {section}\n") + 2)
    assert found, "another section must follow"
    page.write_text(text[:found.start()] + "\n".join(lines) + "\n\n" + text[found.end():], encoding="utf-8")
    return page
