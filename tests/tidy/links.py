#!/usr/bin/python3
"""links.py PAGE ... - prints each link in these Markdown pages that leads to no file or heading.

A link such as [`put_begin` in put.c](actors/coordinator/put.c) must also lead to that function.
"""
import functools
import re
import sys
from pathlib import Path


def prose(page: Path) -> str:
    return re.sub(r"(?ms)^```.*?^```$", "", page.read_text(encoding="utf-8"))


@functools.cache
def anchors(page: Path) -> set[str]:
    """The anchors that GitHub gives to the page's headings."""
    headings = re.findall(r"(?m)^#+ (.*)", prose(page))
    return {re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-") for heading in headings}


def defines(file: Path, function: str) -> bool:
    """In this project's format, only the head of a definition is followed by `{` in column 1."""
    head = rf"(?m)^\w[^(\n]*\b{function} \([^;{{]*^\{{"
    return file.is_file() and re.search(head, file.read_text(encoding="utf-8")) is not None


def main() -> None:
    for page in map(Path, sys.argv[1:]):
        for function, name, path in re.findall(r"\[`(\w+)`\s+in\s+(\S+\.c)\]\(([^)\s]+)", prose(page)):
            if Path(path).name != name:
                print(f"{page}: a link to {path} names {name}")
            elif not defines(page.parent / path, function):
                print(f"{page}: {path} does not define {function}")
        for link in re.findall(r"\]\((?!https?:)([^)\s]+)", prose(page)):
            path, _, anchor = link.partition("#")
            target = page.parent / path if path else page
            if not target.exists() or (anchor and target.suffix == ".md" and anchor not in anchors(target)):
                print(f"{page}: {link}")


if __name__ == "__main__":
    main()
