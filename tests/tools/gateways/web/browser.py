"""browser.py - Chromium for the tests of the dashboard, by way of look.js.

A look may save screenshots in the folder PICTURES. The environment is that of test_web.py. In addition, NODE and
CHROMIUM name the programs, and NODE_PATH the folder with playwright-core.
"""
import json
import os
import subprocess

import harness
from cluster import ClusterCase
from web_gateway import TOKEN, Web, token_file

PICTURES = os.path.abspath(os.environ.get("PICTURES", "."))
CLOSED = ("waitForSelector", "#editor", {"state": "hidden"})
EDIT = "article >> text=Edit"


def opened(name):
    """Returns the steps that open a key."""
    return [("fill", "#prefix", name), "#keys-open", ("waitForSelector", "#entry-note:has-text('Read at')"),
            ("waitForFunction", "document.querySelector('#entry').dataset.key === %s" % json.dumps(name)),
            ("waitForSelector", "#entry-note:has-text('Read at')")]


def focused(selector):
    """Returns the step that waits until this element has the focus."""
    return "waitForFunction", "document.activeElement.matches(%s)" % json.dumps(selector)


def in_sight(selector):
    """Returns the step that waits until there are such elements, and the window shows all of each."""
    return "waitForFunction", """(boxes => boxes.length && boxes.every(box => box.height && box.top >= 0 && box.left >= 0 &&
        box.bottom <= innerHeight && box.right <= innerWidth))(
        [...document.querySelectorAll(%s)].map(one => one.getBoundingClientRect()))""" % json.dumps(selector)


class Browser:
    def __init__(self, url):
        self.url = url
        self.tops = set()
        self.process = subprocess.Popen([os.environ.get("NODE", "node"), os.path.join(os.path.dirname(__file__), "look.js")],
                                        stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True,
                                        preexec_fn=harness._follow_parent)

    def close(self):
        self.process.communicate()

    def look(self, picture=None, **wish):
        """Returns the page's content. Checks for errors, foreign requests, excess width, and a header that moves the rest."""
        wish = {"url": self.url, **wish}
        if picture:
            wish["picture"] = os.path.join(PICTURES, picture)
        self.process.stdin.write(json.dumps(wish) + "\n")
        self.process.stdin.flush()
        answer = json.loads(self.process.stdout.readline())
        assert "failed" not in answer, answer["failed"]
        assert not answer["errors"] and not answer["wide"], answer
        self.tops.add(tuple(answer["tops"]))
        assert len(self.tops - {()}) <= 1, "the header has changed its height: %s" % self.tops
        return answer

    def do(self, *steps, picture=None, **wish):
        """Each step is a selector to click, or a method of Playwright's page with its arguments."""
        steps = [["click", step] if isinstance(step, str) else step for step in steps]
        return self.look(picture, again=True, steps=steps, **wish)["texts"]

    def evaluate(self, script):
        return self.look(again=True, steps=[["evaluate", script]])["results"][0]


class BrowserCase(ClusterCase):
    """Each test makes its own cluster. The methods set `self.web` and `self.browser`, and return the browser's `do`."""
    shape = None

    def browse(self, *nodes, **options):
        self.web = self.enterContext(Web(*nodes, **options))
        self.browser = Browser(self.web.url)
        self.addCleanup(self.browser.close)
        self.browser.look(until={"#health": "Healthy"})
        return self.browser.do

    def unlock(self, node, view, **options):
        do = self.browse(node, more=("--operate", "--token", token_file(self)), **options)
        do("#%s-tab" % view, ("fill", "#token", "wrong"), "#token-form button", then={"#access-note": "That is not"})
        do(("fill", "#token", TOKEN), "#token-form button", then={"#lock": "Lock"})
        return do
