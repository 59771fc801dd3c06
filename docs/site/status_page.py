"""status_page.py - fills templates/status.md.in with the fields of `status`, from messages/catalogue_client.h.

`@RECORD NAME ...@` lists those fields of a record, each with its type and its comment. Any other field of the records
in CHECKED must be named by the template, or by the page of the internal fields.
"""
import re
from typing import Iterator, NamedTuple

from c_source import SOURCE
from metrics_page import linked

CHECKED = "status_reply", "member_status", "transfer", "follower_status", "machine_status", "region_status", "stats"
INTERNAL = "docs/internals/gateway-protocol.md"
TYPES = {"BOOL": "bool", "TEXT": "str", "F64": "float"} | dict.fromkeys(("U8", "U16", "U32", "U64", "I64"), "int")
COMMENT = r"/\*(?:(?!\*/).)*\*/"
FIELD = re.compile(rf"(?ms)^(?: +(?P<above>{COMMENT})\n)? +(?P<macro>[FLR]) \((?P<kind>\w+), (?P<name>\w+)[,)][^/\n]*"
                   rf"(?P<beside>{COMMENT})?|^ +FIELDS_(?P<included>\w+)")


class Field(NamedTuple):
    name: str
    type: str
    text: str


def fields(catalogue: str, record: str) -> Iterator[Field]:
    """The fields of a record, with those of the macros that it includes."""
    macro = re.search(rf"(?m)^#define FIELDS_{record}\((?:.*\\\n)*.*", catalogue)
    if not macro:
        raise ValueError(f"the catalogue has no record {record}")
    for found in FIELD.finditer(re.sub(r" *\\\n", "\n", macro[0])):
        if found["included"]:
            yield from fields(catalogue, found["included"])
            continue
        items = "str" if found["kind"] == "label" else "map"
        kind = {"F": TYPES.get(found["kind"], "bin"), "L": f"array of {items}", "R": "map"}[found["macro"]]
        comment = found["above"] or found["beside"] or ""
        yield Field(found["name"], kind, re.sub(r"\n +\* ", " ", comment[2:-2].strip()))


def fill(template: str) -> str:
    catalogue = "".join(path.read_text(encoding="utf-8") for path in sorted(SOURCE.glob("messages/catalogue*.h")))
    unlisted = {(record, field.name): field for record in CHECKED for field in fields(catalogue, record)}

    def item(record: str, name: str) -> str:
        field = unlisted.pop((record, name), None)
        if not field or not field.text.endswith("."):
            raise ValueError(f"{record} has no further field {name} whose comment ends with a full stop")
        return f"- `{name}` ({field.type}): {linked(field.text)}"

    page = re.sub(r"@(\w+)\s([^@]*)@", lambda found: "\n".join(item(found[1], name) for name in found[2].split()), template)
    prose = page + (SOURCE / INTERNAL).read_text(encoding="utf-8")
    if unnamed := [name for _, name in unlisted if f"`{name}`" not in prose]:
        raise ValueError(f"neither this page nor {INTERNAL} has the fields {', '.join(unnamed)}")
    return page
