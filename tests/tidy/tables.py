#!/usr/bin/python3
"""tables.py FILE ... - prints each of these C files that no table in its nearest README names.

A table names a file in backquotes: as `ring`, as `ring.c`, or by a pattern such as `cmd_*.c`.
"""
import fnmatch
import functools
import re
import sys
from pathlib import Path


@functools.cache
def modules(readme: Path) -> list[str]:
    rows = re.findall(r"(?m)^\|.*", readme.read_text(encoding="utf-8"))
    return re.findall(r"`(\w[\w*]*)(?:\.[ch])?`", "\n".join(rows))


def main() -> None:
    for file in map(Path, sys.argv[1:]):
        readme = next(folder / "README.md" for folder in file.parents if (folder / "README.md").exists())
        if not any(fnmatch.fnmatchcase(file.stem, module) for module in modules(readme)):
            print(f"{readme}: {file}")


if __name__ == "__main__":
    main()
