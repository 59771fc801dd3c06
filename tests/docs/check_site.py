#!/usr/bin/python3
"""check_site.py - `make suite OF=site`: the site of `make docs` is whole, and a browser finds things in it without a network.

Environment: CARTWHEEL_BUILD has the folder site/. CHROMIUM names the browser, NODE_PATH the folder with playwright-core, and
PICTURES that for screenshots.
"""
import functools
import html
import json
import os
import re
import subprocess
import unittest
from pathlib import Path
from urllib.parse import unquote

from cartwheel import Client
from sources import SOURCE

SITE = Path(os.environ["CARTWHEEL_BUILD"], "site").resolve()
#  by the words of a search: its first result, which has two links, to the page and to the section
SEARCHES = {"HINCRBYFLOAT": "docs/redis/redis.html#commands",
            "refused malformed gossip": "docs/reference/log-messages.html#connections",
            "ACL": "docs/operate/security.html#users",
            "requirepass": "docs/operate/security.html#gateways",
            "SSL": "docs/operate/security.html#tls-ssl",
            "mTLS": "docs/operate/security.html#tls-ssl",
            "rotate TLS certificates": "docs/operate/security.html#renewing-and-rotating-tls-certificates",
            "slow query log": "docs/redis/redis.html#slow-query-log",
            "PITR": "docs/operate/backups.html",
            "performance tuning": "docs/operate/operations.html#performance-tuning",
            "monitoring alerts": "docs/operate/operations.html#monitoring-and-alerts",
            "high availability": "docs/operate/regions.html",
            "data center": "docs/operate/regions.html",
            "switchover": "docs/operate/regions.html#planned-switchover",
            "store/cache": "docs/reference/settings.html#storecache"}
PAGES = ["index.html", "docs/benchmarks.html", "docs/reference/commands.html#cartwheel-put", "docs/reference/settings.html#storecache",
         "docs/reference/c.html#cw_get", "docs/reference/python.html#clientset", "docs/reference/node.html#clientget"]


@functools.cache
def anchors(page):
    return set(re.findall(r' id="([^"]*)"', page.read_text(encoding="utf-8")))


def source(name):
    return Path(SOURCE, name).read_text(encoding="utf-8")


def article(page):
    return "".join(re.findall(r'(?s)<article class="md-content.*?</article>', page.read_text(encoding="utf-8")))


class Site(unittest.TestCase):
    def test_each_link_leads_to_a_file_of_the_site(self):
        links = {(Path(os.path.normpath(page.parent / path)) if path else page, anchor)
                 for page in SITE.rglob("*.html")
                 for path, anchor in set(re.findall(r'<\w+ [^<>]*?(?:href|src)="(?!https?:)([^"#]*)#?([^"]*)"', page.read_text(encoding="utf-8")))}
        self.assertIn((SITE / "sources/actors/coordinator/put.c.html", ""), links)
        self.assertEqual([(path, anchor) for path, anchor in links if not path.is_relative_to(SITE) or not path.is_file() or
                          (anchor and unquote(anchor) not in anchors(path))], [])

    def test_no_markdown_is_left(self):
        """That happens where Python-Markdown reads a list, a table or a link otherwise than a forge does."""
        for page in SITE.rglob("*.html"):
            text = re.sub(r"(?s)<code>.*?</code>", "code", article(page))
            self.assertEqual(re.findall(r"(?m)^.*(?:```|\*\*\w|\]\(|\| ---).*|^ *- .*", text), [], page)

    def test_each_setting_and_command_has_its_anchor(self):
        for page, manual, pattern, prefix in (("settings", "cartwheel.cfg.5", r"Sy (\S+)", ""), ("commands", "cartwheel.1", r"Cm (\w+)", "cartwheel-")):
            names = {prefix + name.replace("/", "") for name in re.findall(r"(?m)^\.It " + pattern, source("docs/man/" + manual))}
            self.assertGreater(len(names), 30)
            self.assertEqual(names - anchors(SITE / f"docs/reference/{page}.html"), set())

    def test_each_call_of_the_clients_has_its_heading(self):
        headers = re.sub(r"(?s)/\*.*?\*/", "", "".join(path.read_text(encoding="utf-8") for path in Path(SOURCE, "client").glob("cartwheel*.h")))
        members = re.search(r"(?ms)^export class Client .*?^}", source("client/node/index.d.ts"))[0]
        for page, names in (("c", re.findall(r"\b(cw_\w+) \((?!\*)", headers)), ("node", re.findall(r"(?m)^  (\w+)(?:<.*>)? \(", members)),
                            ("python", [name for name in dir(Client) if not name.startswith("_")])):
            self.assertGreater(len(names), 15)
            headings = " ".join(re.findall(r"<h3 [^>]*>([^<]*)", article(SITE / f"docs/reference/{page}.html")))
            self.assertEqual(set(names) - set(re.findall(r"\w+", html.unescape(headings))), set(), page)

    def test_a_browser_finds_a_setting_a_redis_command_and_an_error(self):
        wish = {"site": SITE.as_uri(), "pictures": os.environ["PICTURES"], "searches": list(SEARCHES), "pages": PAGES}
        seen = json.loads(subprocess.run(["node", Path(__file__).with_suffix(".js"), json.dumps(wish)], stdout=subprocess.PIPE,
                                         check=True, timeout=900).stdout)
        self.assertEqual(seen["faults"], [])
        for words, place in SEARCHES.items():
            self.assertTrue(any(f"/{place}" in link for link in seen["found"][words][:2]), (words, seen["found"][words]))
        self.assertIn("/docs/reference/settings.html", seen["clicked"])


if __name__ == "__main__":
    unittest.main()
