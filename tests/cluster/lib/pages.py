"""pages.py - the commands of a document, and the lines that it says they print."""
import os
import re

from sources import SOURCE


def blocks(page):
    """(commands, lines that are to be printed) in the page's order. `PAGE#Heading` selects one section of the second level."""
    path, _, heading = page.partition("#")
    with open(os.path.join(SOURCE, path), encoding="utf-8") as file:
        source = file.read()
    if heading:
        source = source.split("\n## %s\n" % heading)[1].split("\n## ")[0]
    found = re.findall(r"^```(sh|text)\n(.*?)^```$", source, re.MULTILINE | re.DOTALL)
    for index, (kind, text) in enumerate(found):
        if kind == "sh":
            follows = found[index + 1:index + 2]
            yield text, follows[0][1].splitlines() if follows and follows[0][0] == "text" else []


def pattern(line):
    return ".*".join(re.escape(part.strip()) for part in line.split("..."))
