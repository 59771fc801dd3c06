"""limits_page.py - fills templates/limits.md.in with numbers.

`@LIMIT_NAME@` is a limit of messages/limits.h, or an expression that begins with one. The end of the name gives the
unit. `@section/name@` is a link to a setting, with its default and bounds.
"""
import re

from c_source import CFile
from settings_pages import read_settings, size

DAY_S = 86400


def with_unit(name: str, number: int) -> str:
    if name.endswith("_BYTES"):
        return size(number, (" bytes", " KiB", " MiB", " GiB"))
    if name.endswith("_MS"):
        return f"{number / 1000:g} s"
    if name.endswith("_S"):
        return f"{number / DAY_S:g} days"
    return f"2^{number.bit_length() - 1}" if number >= 2**32 and number.bit_count() == 1 else f"{number:,}"


def fill(template: str) -> str:
    limits, settings = CFile("messages/limits.h"), read_settings()

    def link(found: re.Match[str]) -> str:
        setting = settings[found[1]]
        return f"[`{found[1]}`](settings.md#{setting.section}{setting.name}): {setting.default_words} ({setting.bounds})"

    page = re.sub(r"@((LIMIT_\w+)[^@]*)@", lambda found: with_unit(found[2], limits.number(found[1])), template)
    return re.sub(r"@(\w+/\w+)@", link, page)
