"""pages.py - the commands of a document, and the lines that it says they print."""
import os
import re

from sources import SOURCE


def blocks(page):
    """(commands, lines that are to be printed) in the page's order."""
    with open(os.path.join(SOURCE, page), encoding="utf-8") as file:
        found = re.findall(r"^```(sh|text)\n(.*?)^```$", file.read(), re.MULTILINE | re.DOTALL)
    for index, (kind, text) in enumerate(found):
        if kind == "sh":
            follows = found[index + 1:index + 2]
            yield text, follows[0][1].splitlines() if follows and follows[0][0] == "text" else []


def pattern(line):
    return ".*".join(re.escape(part.strip()) for part in line.split("..."))
