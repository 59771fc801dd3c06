#!/usr/bin/python3
"""man_pages.py [--check] - writes the generated references. They are committed, so a build needs no generator.

First it fills each file of templates/ with facts from the code. Then it converts the pages of docs/man/ to Markdown,
because a forge shows them as troff. Each setting, command and option of the node gets a heading, to which other
pages can link. With --check nothing is written, and the stale files are printed.

The script knows the part of mdoc(7) that the manual pages use, and refuses any other macro.
`mandoc -T markdown` gives list items no anchors.
"""
import re
import sys
from pathlib import Path
from typing import Callable, Iterator, NamedTuple

import commands_page
import limits_page
import metrics_page
import settings_pages
import status_page

DOCS = Path(__file__).resolve().parent.parent
COMMAND = "python3 docs/site/man_pages.py"
FILLED: dict[str, Callable[[str], str]] = {
    "docs/reference/metrics.md": metrics_page.fill,
    "docs/reference/limits.md": limits_page.fill,
    "docs/reference/status.md": status_page.fill,
    "docs/man/cartwheel.cfg.5": settings_pages.fill_manual,
    "docs/man/cartwheel.1": commands_page.fill,
    "config/node.cfg": settings_pages.fill_example,
}


class Target(NamedTuple):
    file: str
    title: str
    section: str  # whose items get headings


TARGETS = {
    "cartwheel.1": Target("commands.md", "Commands", "COMMANDS"),
    "cartwheel.cfg.5": Target("settings.md", "Settings", "SETTINGS"),
    "cartwheeld.8": Target("cartwheeld.md", "cartwheeld", "DESCRIPTION"),
    "cartwheel-cluster.1": Target("cartwheel-cluster.md", "cartwheel-cluster", "DESCRIPTION"),
}
CODE = {"Ar", "Cm", "Dv", "Ev", "Fl", "Ic", "Li", "Nm", "Pa", "Ql", "Sy", "Va"}
ENCLOSING = {"Op": "[]", "Pq": "()", "Dq": '""', "Qq": '""', "Sq": "``"}
INLINE = CODE | set(ENCLOSING) | {"No", "Ns", "Pc", "Po", "Sx", "Xr"}
CLOSING = set(".,:;)]?!")
ESCAPES = {"-": "-", "e": "\\", "&": "", "(oq": "'", "(cq": "'", "(dq": '"'}
GUIDES = {page.name: page.relative_to(DOCS) for page in DOCS.glob("*/*.md")}


def anchor(heading: str) -> str:
    """As on GitHub."""
    return re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-")


def unescape(text: str) -> str:
    def replace(found: re.Match[str]) -> str:
        if found[1] not in ESCAPES:
            raise ValueError(f"the escape {found[0]} is not known")
        return ESCAPES[found[1]]

    return re.sub(r"\\(\(..|.)", replace, text)


def prose(text: str) -> str:
    """Markdown for plain text. An option becomes code, and the name of a guide a link."""
    text = re.sub(r"[\\*\[\]`]", r"\\\g<0>", unescape(text)).replace("<", "&lt;")
    text = re.sub(r"(?<![\w-])--[a-z][a-z-]*|\$[A-Z_]+|~/[\w./]*\w", r"`\g<0>`", text)
    return re.sub(r"[a-z-]+\.md\b",
                  lambda name: f"[{name[0]}](../{GUIDES[name[0]]})" if name[0] in GUIDES else name[0], text)


class Page:
    """One manual page, which is converted line by line."""

    def __init__(self, source: Path, settings: set[str]) -> None:
        self.source, self.target, self.settings = source, TARGETS[source.name], settings
        self.lines: list[str] = []
        self.section = ""
        self.subsection = False
        self.lists: list[bool] = []  # for each open list: whether its items are headings
        self.literal = False

    def pieces(self, words: list[str]) -> Iterator[tuple[str, str]]:
        """Yields each word of a macro line with its macro. `Ns` stands where no space follows."""
        macro = "No"
        while words:
            word, *words = words
            if word in ENCLOSING:
                end = len(words)
                while end and words[end - 1] in CLOSING:
                    end -= 1
                yield from (("No", ENCLOSING[word][0]), ("Ns", ""), *self.pieces(words[:end]),
                            ("Ns", ""), ("No", ENCLOSING[word][1]))
                words = words[end:]
            elif word == "Xr":
                yield word, ".".join(words[:2])
                words = words[2:]
            elif word in ("Po", "("):
                yield from (("No", "("), ("Ns", ""))
            elif word in CLOSING or word == "Pc":
                yield from (("Ns", ""), ("No", word.replace("Pc", ")")))
            elif word == "Ns":
                macro = "No"
                yield word, ""
            elif word in INLINE:
                macro = word
                if word == "Nm" and (not words or words[0] in CLOSING):
                    yield word, self.source.stem
            else:
                yield macro, "-" * (macro == "Fl" and word != "|") + unescape(word.strip('"'))

    def marked(self, macro: str, text: str) -> str:
        if macro == "Xr":
            name = "%s(%s)" % tuple(text.rsplit(".", 1))
            return f"[{name}]({TARGETS[text].file})" if text in TARGETS else name
        if macro == "Sx":
            return f"[{text.capitalize()}](#{anchor(text)})"
        if macro == "Sy" and text in self.settings:
            return f"[`{text}`]({TARGETS['cartwheel.cfg.5'].file}#{anchor(text)})"
        return f"`{text}`" if macro in CODE else text

    def inline(self, words: list[str], plain: bool = False) -> str:
        line, space = "", ""
        for macro, text in self.pieces(words):
            line += "" if macro == "Ns" else space + (text if plain else self.marked(macro, text))
            space = "" if macro == "Ns" else " "
        return re.sub(r"`( ?)`", r"\1", line)

    def add(self, *lines: str) -> None:
        indent = "  " * self.lists.count(False)
        for line in lines:
            if line or self.lines[-1]:
                self.lines.append(line and indent + line)

    def text(self, line: str) -> None:
        """Each sentence gets one line."""
        if self.lines[-1] and not self.lines[-1].endswith("."):
            self.lines[-1] += " " + line
        else:
            self.add(line)

    def item(self, words: list[str]) -> None:
        tag = self.inline(words, plain=True)
        if not self.lists[-1]:
            self.lines.append("  " * (self.lists.count(False) - 1) + (f"- `{tag}`:" if tag else "-"))
            return
        level = "####" if self.subsection else "###"
        if words[0] == "Cm":
            self.add("", f"{level} {self.source.stem} {words[1]}", "")
            self.add(*([f"`{self.source.stem} {tag}`", ""] if words[2:] else []))
        elif words[0] == "Fl":
            self.add("", f"{level} {re.findall(r'--[a-z-]+', tag)[0]}", "")
            self.add(*([f"`{tag}`", ""] if words[2:] else []))
        else:
            self.add("", f"{level} {tag}", "")

    def synopsis(self, words: list[str]) -> None:
        text = self.inline(words, plain=True)
        if words[0] == "Nm":
            self.lines.insert(-1, text)
        elif words[0] != "Pp":
            self.lines[-2] += " " + text

    def example(self, command: str) -> None:
        if self.lines[-2:] == ["```", ""]:
            self.lines.insert(-2, command)
        else:
            self.add("", "```", command, "```", "")

    def macro(self, name: str, rest: str) -> None:
        words = re.findall(r'"[^"]*"|\S+', rest)
        if name == "Sh":
            self.section, self.subsection = rest, False
            self.add(*([] if rest == "NAME" else ["", f"## {rest.capitalize()}", ""]))
            self.add(*(["```", "```"] if rest == "SYNOPSIS" else []))
        elif self.section == "SYNOPSIS":
            self.synopsis([name, *words])
        elif name == "Nd":
            self.lines[-1] += f": {prose(rest)}. This page is also `man {self.source.stem}`."
        elif name == "Ss":
            self.subsection = True
            self.add("", f"### {rest}", "")
        elif name == "Bl":
            self.lists.append(not self.lists and self.section == self.target.section and "-tag" in words)
            self.add("")
        elif name == "It":
            self.item(words)
        elif name in ("Bd", "Ed"):
            self.literal = name == "Bd"
            self.add(*(["", "```"] if self.literal else ["```", ""]))
        elif name == "Dl":
            self.example(unescape(rest))
        elif name in ("El", "Pp"):
            self.lists = self.lists[:-1] if name == "El" else self.lists
            self.add("")
        elif name in INLINE:
            self.text(self.inline([name, *words]))
        elif name not in ("Dd", "Dt", "Os", '\\"'):
            raise ValueError(f"the macro .{name} is not known")

    def markdown(self) -> str:
        self.lines = [f"# {self.target.title}", "",
                      f"<!-- Do not edit: `{COMMAND}` makes this page from {self.source.name}. -->", ""]
        for number, line in enumerate(self.source.read_text(encoding="utf-8").splitlines(), 1):
            try:
                if line.startswith("."):
                    self.macro(*line[1:].partition(" ")[::2])
                elif self.literal:
                    self.add(unescape(line))
                else:
                    parts = re.split(r"\\\(oq(.*?)\\\(cq", line)  # Quoted words are at the odd places.
                    self.text("".join(self.marked("Sy", unescape(part)) if i % 2 else prose(part) for i, part in enumerate(parts)))
            except ValueError as error:
                sys.exit(f"{self.source}:{number}: {error} to {Path(__file__).name}")
        return re.sub(r"(?m)(^### [a-z]+/\w+\n\n)\((.*?)\) ", setting, "\n".join(self.lines).rstrip() + "\n")


def setting(found: re.Match[str]) -> str:
    """In cartwheel.cfg.5 a setting begins with its default and its range, in parentheses."""
    head = "**Required.**" if found[2] == "required" else "**Default:** " + found[2].replace("; ", ". **Range:** ") + "."
    return f"{found[1]}{head}\n\n"


def pages() -> Iterator[tuple[str, str]]:
    """Yields the path and the text of each generated file."""
    for path, fill in FILLED.items():
        template = DOCS / "site/templates" / (Path(path).name + ".in")
        notice = f"Do not edit: `{COMMAND}` makes this from {template.name} and the code."
        try:
            yield path, fill(template.read_text(encoding="utf-8").replace("@notice@", notice))
        except ValueError as error:
            sys.exit(f"{template}: {error}")
    settings = set(re.findall(r"(?m)^\.It Sy (\S+)$", (DOCS / "man/cartwheel.cfg.5").read_text(encoding="utf-8")))
    for source, target in TARGETS.items():
        yield f"docs/reference/{target.file}", Page(DOCS / "man" / source, settings).markdown()


def main() -> None:
    if sys.argv[1:] not in ([], ["--check"]):
        sys.exit(f"usage: {COMMAND} [--check]")
    for path, text in pages():
        file = DOCS.parent / path
        if not sys.argv[1:]:
            file.write_text(text, encoding="utf-8")
        elif not file.exists() or file.read_text(encoding="utf-8") != text:
            print(f"{path} is stale: run `{COMMAND}`")


if __name__ == "__main__":
    main()
