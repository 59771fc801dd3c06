#!/usr/bin/python3
"""build.py DIRECTORY - writes the manual as a site into DIRECTORY, which must not exist. `make docs` calls it.

The documents are written for a forge. This script copies them to a temporary folder, in the form that
MkDocs needs, with each file of the sources to which they link. So the site needs neither the sources
nor a network, and works from a disk as well as from a server. docs/README.md gives the navigation.
"""
import html
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

import client_pages

HERE = Path(__file__).resolve().parent
SOURCE = HERE.parent.parent
CONTENTS = "docs/README.md"
THEME_LICENSE = Path("/usr/share/doc/mkdocs-material/copyright")
PICTURES = (".png", ".svg")
FENCED = re.compile(r"(?ms)(^ *```.*?^ *```$)")
LINK = re.compile(r"\]\((?!https?:|#)([^)\s#]+)([^)\s]*)\)")
FILE_PAGE = """<!doctype html>
<html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width">
<meta name="color-scheme" content="light dark"><title>{name}</title>
<p><a href="{home}">Cartwheel</a> / {name}</p>
<pre>{text}</pre>
"""


def with_wide_lists(text: str) -> str:
    """Python-Markdown wants four spaces for each level of a list, and an empty line before a list."""
    lines: list[str] = []
    columns: list[int] = []  # at which the text of each open item begins
    fenced = later_paragraph = False
    for line in text.splitlines():
        body = line.lstrip(" ")
        indent = len(line) - len(body)
        mark = None if fenced else re.match(r"(?:[-*]|\d+\.) +", body)
        follows_text = bool(lines and lines[-1])
        if mark and follows_text and body[0].isdigit() and not body.startswith("1.") and \
                indent >= (columns or [0])[-1]:
            mark = None  # a sentence that ends with a number
        was_in_list = bool(columns)
        while body and columns and indent < columns[-1]:
            columns.pop()
        if mark and follows_text and (later_paragraph or not was_in_list):
            lines.append("")
        lines.append(body and " " * (4 * len(columns) + indent - (columns or [0])[-1]) + body)
        columns += [indent + mark.end()] if mark else []
        later_paragraph = not mark and (later_paragraph or not follows_text)
        fenced ^= body.startswith("```")
    return "\n".join(lines) + "\n"


class Stage:
    """The folder that MkDocs reads. Names are paths from the top of the sources."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.places: dict[str, str] = {}  # where each name is in this folder
        self.waiting: list[str] = []

    def place(self, name: str) -> str:
        """Returns where that file or folder will be. `fill` puts it there."""
        if (SOURCE / name / "README.md").is_file():
            name = os.path.normpath(name + "/README.md")
        if name not in self.places:
            if name in client_pages.PAGES:
                self.places[name] = client_pages.PAGES[name][0]
            elif name.endswith((".md", *PICTURES)):
                self.places[name] = name
            else:  # MkDocs leaves out what begins with a dot.
                self.places[name] = "sources/" + re.sub(r"(^|/)\.", r"\1_", name) + ".html"
            self.waiting.append(name)
        return self.places[name]

    def link(self, page: str, name: str) -> str:
        if not (SOURCE / name).exists():
            sys.exit(f"{page} links to {name}, which does not exist")
        return os.path.relpath(self.place(name), os.path.dirname(self.places[page]) or ".")

    def document(self, name: str) -> str:
        def moved(found: re.Match[str]) -> str:
            return f"]({self.link(name, os.path.normpath(os.path.join(os.path.dirname(name), found[1])))}{found[2]})"

        parts = FENCED.split((SOURCE / name).read_text(encoding="utf-8"))
        parts[::2] = [LINK.sub(moved, part) for part in parts[::2]]
        return "".join(parts)

    def source_file(self, name: str) -> str:
        """A folder is a list of its files."""
        path = SOURCE / name
        if path.is_dir():
            links = {one.name: self.link(name, f"{name}/{one.name}") for one in sorted(path.iterdir()) if one.is_file()}
            text = "\n".join(f'<a href="{re.sub(r"[.]md$", ".html", link)}">{file}</a>' for file, link in links.items())
        else:
            text = html.escape(path.read_text(encoding="utf-8"))
        return FILE_PAGE.format(name=name, text=text, home="../" * self.places[name].count("/") + "index.html")

    def fill(self) -> None:
        """Writes each file that has a place, and all to which those link."""
        while self.waiting:
            name = self.waiting.pop()
            target = self.folder / self.places[name]
            target.parent.mkdir(parents=True, exist_ok=True)
            if name in client_pages.PAGES:
                target.write_text(with_wide_lists(client_pages.PAGES[name][1](SOURCE / name)), encoding="utf-8")
            elif name.endswith(PICTURES):
                shutil.copyfile(SOURCE / name, target)
            else:
                text = with_wide_lists(self.document(name)) if name.endswith(".md") else self.source_file(name)
                target.write_text(text, encoding="utf-8")


def navigation(stage: Stage) -> list[object]:
    """Each section of the contents has the pages in the first column of its table."""
    listed = ["README.md", CONTENTS]
    sections: list[object] = [{"Cartwheel": listed[0]}, {"Contents": listed[1]}]
    for section in (SOURCE / CONTENTS).read_text(encoding="utf-8").split("\n## ")[1:]:
        cells = " ".join(re.findall(r"(?m)^\|([^|]*)\|", section))
        pages = [stage.place(os.path.normpath("docs/" + path)) for path, _ in LINK.findall(cells)]
        sections.append({section.partition("\n")[0]: pages})
        listed += pages
    others = sorted(place for place in stage.places.values() if place.endswith(".md") and place not in listed)
    if lost := [page for page in map(str, SOURCE.glob("docs/**/*.md")) if os.path.relpath(page, SOURCE) not in listed]:
        sys.exit(f"no table of {CONTENTS} names {', '.join(lost)}")
    return [*sections, {"Folders of the sources": [{page.removesuffix("README.md"): page} for page in others]}]


def add_offline_search(site: Path) -> None:
    """Writes the script that theme/search.js uses. The READMEs of the sources stay out of the search.

    So does the table of contents, whose keywords would rank it above the pages that it lists."""
    file = site / "search/search_index.json"
    index = json.loads(file.read_text(encoding="utf-8"))
    index["docs"] = [one for one in index["docs"]
                     if re.match(r"[^/]*$|docs/(?!index)|config/", one["location"].partition("#")[0])]
    file.write_text(json.dumps(index), encoding="utf-8")
    worker = next(site.glob("assets/javascripts/workers/search*.js")).read_text(encoding="utf-8")
    (site / "search/search_index.js").write_text(
        f"var __index = {json.dumps(index)};\nvar __worker = {json.dumps(worker)};\n", encoding="utf-8")


def main() -> None:
    if len(sys.argv) != 2:
        sys.exit("usage: docs/site/build.py DIRECTORY")
    if os.path.lexists(sys.argv[1]):
        sys.exit(f"'{sys.argv[1]}' exists: remove it, or name another directory")
    if not shutil.which("mkdocs"):
        sys.exit("mkdocs is missing: bash tools/install docs")
    version = re.findall(r"AC_INIT\(\[cartwheel\], \[(.*?)\]", (SOURCE / "configure.ac").read_text(encoding="utf-8"))[0]
    with tempfile.TemporaryDirectory(prefix="cartwheel-site-") as folder:
        stage, site, settings = Stage(Path(folder, "pages")), Path(folder, "site"), Path(folder, "mkdocs.yml")
        stage.place("README.md")
        stage.place(CONTENTS)
        stage.fill()
        more = {"site_name": f"Cartwheel {version}", "docs_dir": "pages", "nav": navigation(stage)}
        settings.write_text((HERE / "mkdocs.yml").read_text(encoding="utf-8") +
                            "".join(f"{name}: {json.dumps(value)}\n" for name, value in more.items()), encoding="utf-8")
        shutil.copytree(HERE / "theme", Path(folder, "theme"), copy_function=shutil.copyfile)
        if subprocess.run(["mkdocs", "build", "--strict", "--config-file", settings], check=False).returncode != 0:
            sys.exit("mkdocs has failed")
        add_offline_search(site)
        shutil.rmtree(site / "assets/javascripts/lunr")  # for other languages
        for file in site / "404.html", *site.glob("sitemap.*"):  # They need the address of a server.
            file.unlink()
        if THEME_LICENSE.exists():
            shutil.copyfile(THEME_LICENSE, site / "assets/LICENSE.txt")
        shutil.move(site, sys.argv[1])


if __name__ == "__main__":
    main()
