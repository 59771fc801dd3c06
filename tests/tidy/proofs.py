#!/usr/bin/python3
"""proofs.py - prints where the lists of the simulator's checkers and stories differ.

Each checker of the code is in the table of simulator/checkers/README.md. Each one of that table is in the code, and has
a broken build in tests/sim/broken/. That page has the measures of simulator/checker_class.c, and none of them ends a run.
Its table of exemptions has the names of simulator/checkers/exemptions.h, and a checker asks for each of them.
Each story is in the table of tests/sim/stories/README.md, and a broken build names only those.
"""
import re
from pathlib import Path

PAGE = Path("simulator/checkers/README.md")
STORIES = Path("tests/sim/stories/README.md")
CLASSES = "simulator/checker_class.c"
EXEMPTIONS = "simulator/checkers/exemptions.h"


def table(head: str, page: Path = PAGE) -> set[str]:
    """Returns the names in the first column of the page's table with this head."""
    rows = page.read_text(encoding="utf-8").split(head)[1].split("\n\n")[0]
    return set(re.findall(r"`([a-z-]+)`", " ".join(re.findall(r"(?m)^\|([^|]*)", rows))))


def found(pattern: str, *globs: str) -> set[str]:
    files = [file for glob in globs for file in Path().glob(glob)]
    return {name for file in files for name in re.findall(pattern, file.read_text(encoding="utf-8"))}


def main() -> None:
    code, patches = ("simulator/**/*.c", "tests/sim/**/*.c"), "tests/sim/broken/*.patch"
    checkers, stories = table("| checker | what must hold |"), table("| story | what happens |", STORIES)
    proven = found(r"(?m)^checker: (\S+)", patches)
    drawn = found(r'\{"([a-z-]+)", \d+, ', "tests/sim/stories/stories.c")
    failing = found(r'_fail \(\s*\w+,\s*"([a-z-]+)",', *code)
    measures = found(r'\{"([a-z-]+)", \d+\}', CLASSES)
    counted = found(r'X \(\w+, "([a-z-]+)"', EXEMPTIONS)
    exemptions = table("| exemption |") | found(r"counts it as `([a-z-]+)`", "docs/internals/simulation.md")
    asked = {name.lower().replace("_", "-") for name in found(r"\bEXEMPT_(\w+)", *code)}
    for names, fault in (
            (checkers - proven, "the checker {} has no broken build"),
            (checkers - found(r'"([a-z-]+)"', *code), "the checker {} is not in the code"),
            ((proven | failing | found(r'"([a-z-]+)",', CLASSES)) - checkers, f"{PAGE} lacks the checker {{}}"),
            (measures ^ table("| measure |"), f"{PAGE} and {CLASSES} differ in the measure {{}}"),
            (measures & failing, "{} is a measure, so it needs sim_measure in place of sim_fail"),
            (counted ^ exemptions, f"{PAGE} and {EXEMPTIONS} differ in the exemption {{}}"),
            (counted - asked, "no checker asks for the exemption {}"),
            (drawn - stories, f"{STORIES} lacks the story {{}}"),
            ((stories | found(r"(?m)^story: (\S+)", patches)) - drawn, "there is no story {}")):
        for name in sorted(names):
            print(fault.format(name))


if __name__ == "__main__":
    main()
