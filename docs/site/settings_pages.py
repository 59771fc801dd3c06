"""settings_pages.py - fills the templates of cartwheel.cfg.5 and node.cfg from the rows of config_table.c."""
import re
import textwrap
from typing import NamedTuple

from c_source import STRING, CFile, string
from roff import roff

COMMENT_COLUMN = 36
WIDTH = 100


class Setting(NamedTuple):
    section: str
    name: str
    default: str | None  # as in a file
    default_words: str  # with its unit; `required` if there is no default
    bounds: str  # or ""
    description: str


def size(count: int, units: tuple[str, ...] = ("", "KB", "MB", "GB")) -> str:
    """Bytes in the largest of `units` that gives a whole number."""
    power = max(power for power in range(len(units)) if count % 1024**power == 0)
    return "1 byte" if count == 1 else f"{count // 1024**power}{units[power]}"


def read_settings() -> dict[str, Setting]:
    source = CFile("messages/limits.h", "actors/runtime/config/config_table.c")
    settings = {}
    for section, name, kind, rest in re.findall(rf'ROW \("(\w+)", "(\w+)", (\w+),((?:{STRING}|[^"])*?)\),\n(?= *ROW|}})', source.code):
        fields = {field: string(text) if text else other for field, text, other in re.findall(rf'\.(\w+) =\s+(?:({STRING})|([^,]+))', rest)}
        if "description" not in fields:
            raise ValueError(f"{section}/{name} has no description in config_table.c")
        default, bounds = fields.get("default_text"), ""
        words = fields.get("default_note") or f"{default or 'none'} {fields.get('unit', '')}".strip()
        if "max" in fields:
            numbers = [source.number(fields[bound]) for bound in ("min", "max")]
            bounds = " to ".join(size(n) if kind == "SIZE" else f"{n / 100:g}" if kind == "WEIGHT" else str(n) for n in numbers)
            bounds = "a power of two, " * ("power_of_two" in fields) + bounds
        settings[f"{section}/{name}"] = Setting(section, name, default, "required" if "required" in fields else words, bounds, fields["description"])
    if len(settings) != source.code.count("ROW ("):
        raise ValueError("a row of config_table.c has an unknown form")
    return settings


def fill_manual(template: str) -> str:
    """`@settings@` lists all settings."""
    items = []
    for path, setting in read_settings().items():
        head = "; ".join(filter(None, (setting.default_words, setting.bounds)))
        items += [f".It Sy {path}", roff(f"({head})"), roff(setting.description.replace("\n", " "))]
    return template.replace("@settings@", "\n".join(items))


def example_line(setting: Setting, value: str | None) -> str:
    if value is None:
        raise ValueError(f"{setting.section}/{setting.name} has no default, so it needs a value")
    comment = "Required. " * (setting.default_words == "required") + setting.description.partition("\n")[0]
    start = ("    %s = %s " % (setting.name, value or '""')).ljust(COMMENT_COLUMN) + "# "
    return textwrap.fill(comment, WIDTH, initial_indent=start, subsequent_indent=" " * COMMENT_COLUMN + "# ", break_on_hyphens=False) + "\n"


def fill_example(template: str) -> str:
    """The template is a configuration. Each of its sections gets the settings that it lacks, at their defaults."""
    settings = read_settings().values()
    if lacking := {setting.section for setting in settings} - set(template.splitlines()):
        raise ValueError(f"the section {min(lacking)} is missing")

    def section(found: re.Match[str]) -> str:
        values = dict(re.findall(r"(\w+) = (.*)", found[2]))
        return found[1] + "\n" + "".join(example_line(setting, values.get(setting.name, setting.default))
                                         for setting in settings if setting.section == found[1])

    return re.sub(r"(?m)^(\w+)\n((?:    .*\n)*)", section, template)
