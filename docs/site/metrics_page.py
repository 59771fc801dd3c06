"""metrics_page.py - fills templates/metrics.md.in with the metrics' help texts and the alerts' advice.

`@metrics PATTERN ...@` lists the metrics whose names match, without `cartwheel_`. Each metric must be listed once.
`@alerts@` lists the comment `# Advice:` of each rule in rules.yml. `# Advice: as for NAME` shares that of another.
"""
import re
from fnmatch import fnmatchcase
from itertools import pairwise

from c_source import SOURCE, CFile

PREFIX = "cartwheel_"
REDIS = PREFIX + "redis_"  # which the page leaves out
EXPORTERS = {"tools/gateways/web/metrics.c": PREFIX, "tools/backup/folder/follow_export.c": PREFIX,
             "tools/gateways/redis/redis_report.c": REDIS, "tools/gateways/redis/jobs/slow_log.c": REDIS}
TYPES = {"counter", "gauge", "histogram"}
GUIDES = {page.name: page.relative_to(SOURCE / "docs") for page in SOURCE.glob("docs/*/*.md")}


def read_metrics() -> dict[str, tuple[list[str], str]]:
    """The series and the help of each metric. The help is a sentence that follows the name, or a line `# HELP`."""
    metrics = {}
    for path, prefix in EXPORTERS.items():
        source = CFile(path)
        strings = [text for text in source.strings() if text not in TYPES]
        found = [pair for pair in pairwise(strings) if re.fullmatch(r"[a-z_]+", pair[0]) and re.fullmatch(r"[A-Z].*\.", pair[1])]
        for name, text in found + re.findall(r"# HELP (\w+) (.*)", "\n".join(strings)):
            parts = ["_bucket", "_sum", "_count"] if re.search(name + r'(", "| )histogram', source.code) else [""]
            whole = prefix + name.removeprefix(prefix)
            metrics[whole.removeprefix(PREFIX)] = [whole.removeprefix(REDIS) + part for part in parts], text
    return metrics


def linked(text: str) -> str:
    """The text, in which a mention such as recovery.md#scrubs is a link."""
    return re.sub(r"([a-z-]+\.md)(#[\w-]+)?", lambda page: f"[{page[1]}](../{GUIDES[page[1]]}{page[2] or ''})", text)


def item(names: list[str], text: str) -> str:
    return "- %s: %s" % (", ".join(f"`{name}`" for name in names), linked(text))


def alerts() -> str:
    rules = (SOURCE / "config/prometheus/rules.yml").read_text(encoding="utf-8")
    advice = dict(re.findall(r"- alert: (\w+)\n +# Advice: (.*(?:\n +#   .*)*)", rules))
    if lacking := set(re.findall(r"- alert: (\w+)", rules)) - set(advice):
        raise ValueError(f"in rules.yml, the first line of {min(lacking)} must be a comment `# Advice: ...`")
    groups: dict[str, list[str]] = {}
    for name, text in advice.items():
        groups.setdefault(advice[text.removeprefix("as for ")] if text.startswith("as for ") else text, []).append(name)
    return "\n".join(item(names, re.sub(r"\n +# +", " ", text)) for text, names in groups.items())


def fill(template: str) -> str:
    unlisted = read_metrics()

    def listing(found: re.Match[str]) -> str:
        items = []
        for pattern in found[1].split():
            names = [name for name in unlisted if fnmatchcase(name, pattern)]
            if not names:
                raise ValueError(f"no further metric matches {pattern}")
            items += [item(*unlisted.pop(name)) for name in names]
        return "\n".join(items)

    page = re.sub(r"@metrics\s([^@]*)@", listing, template).replace("@alerts@", alerts())
    if unlisted:
        raise ValueError(f"no section lists {', '.join(unlisted)}")
    return page
