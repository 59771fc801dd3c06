"""commands_page.py - fills templates/cartwheel.1.in with what `--help` prints from the commands' tables.

It reads that from tests/tools/words/help.txt, which test_words.py keeps equal to the program's output.
`@commands@` lists the commands, `@shared@` the options that many of them have, and `@common@` those of all.
templates/command-notes.txt has the details that only the manual gives.
"""
import re
from collections import Counter
from typing import NamedTuple

from c_source import SOURCE
from roff import roff

SHARED_FROM = 2  # An option that so many commands describe alike is described once.


class Option(NamedTuple):
    name: str
    value: str  # or ""
    help: str


def read_options(text: str) -> list[Option]:
    return [Option(name, value, " ".join(said.split()))
            for name, value, said in re.findall(r"(?m)^  (--\S+)(?: ([A-Z]\S*))? +(.*(?:\n   .*)*)", text)]


def synopsis(text: str) -> str:
    """The macros for a synopsis such as `KEY [VALUE]` or `FILE | --follow DIRECTORY`."""
    def word(found: re.Match[str]) -> str:
        return "Op " * bool(found[1]) + (f"Fl {found[2][1:]}" if found[2].startswith("--") else f"Ar {found[2]}")

    return re.sub(r"(\[?)(--[a-z-]*|[A-Z][A-Z=]*)", word, text).replace("]", "")


class Manual:
    def __init__(self) -> None:
        record = (SOURCE / "tests/tools/words/help.txt").read_text(encoding="utf-8")
        helps = dict(re.findall(r"(?ms)^\$ cartwheel (\w*) ?--help\n(.*?)(?=^\$ |\Z)", record))
        self.groups, _, self.common = helps.pop("").partition("Options of all commands:")
        self.helps = {name: text.partition("\nExample:")[0].partition("\nOptions of all commands:")[0] for name, text in helps.items()}
        uses = Counter(option for text in self.helps.values() for option in read_options(text))
        self.shared = sorted(option for option, count in uses.items() if count >= SHARED_FROM)
        notes = (SOURCE / "docs/site/templates/command-notes.txt").read_text(encoding="utf-8")
        self.notes = dict(re.findall(r"(?ms)^\[([^\n]*)\]\n(.*?)\s*(?=^\[|\Z)", notes))  # until they are used

    def options(self, options: list[Option], command: str = "") -> list[str]:
        lines = []
        for name, value, text in options:
            note = self.notes.pop(f"{command} {name}".strip(), "")
            lines += [f".It Fl {name[1:]}" + (value and f" Ar {value}"), roff(f"{text[0].upper()}{text[1:]}. {note}")]
        return [".Bl -tag -width Ds", *lines, ".El"] if lines else []

    def command(self, name: str) -> list[str]:
        usage, summary, text = self.helps[name].partition("\nOptions:\n")[0].strip().split("\n\n", 2)
        options = read_options(self.helps[name])
        lines = [f".It Cm {name}{synopsis(usage.partition(f'] {name}')[2])}",
                 roff(f"{summary} {text}\n\n{self.notes.pop(name, '')}".strip()),
                 *self.options([option for option in options if option not in self.shared], name)]
        if shared := [f"Fl {option.name[1:]}" for option in options if option in self.shared]:
            lines += [".Pp", '.Sx "SHARED OPTIONS" : ' + " , ".join(shared) + " ."]
        return lines

    def commands(self) -> list[str]:
        lines = []
        for title, rows in re.findall(r"(?m)^(\w.*)\n((?:  \w.*\n)+)", self.groups):
            lines += [f".Ss {title}", ".Bl -tag -width Ds"]
            lines += [line for row in rows.splitlines() for line in self.command(row.split()[0])]
            lines += [".El"]
        return lines


def fill(template: str) -> str:
    manual = Manual()
    parts = {"commands": manual.commands(), "shared": manual.options(manual.shared), "common": manual.options(read_options(manual.common))}
    if manual.notes:
        raise ValueError(f"command-notes.txt has a note for `{min(manual.notes)}`, which --help does not list there")
    return re.sub(r"@(\w+)@", lambda found: "\n".join(parts[found[1]]), template)
