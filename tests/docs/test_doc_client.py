# tier: short
"""test_doc_client.py - the programs in docs/reference/protocol.md, and what two clients do in the pages on keys, as it
stands there, against a real node."""
import json
import os
import re
import subprocess
import sys
import textwrap

import harness
from sources import SOURCE

DOCS = os.path.join(SOURCE, "docs")
SECONDS = 30
REQUEST = re.compile(r'\w: (?P<op>\w+) \w+(?: "(?P<value>.*?)")?(?P<options>(?: +\w+(?:=\w+)?)*) +→ (?P<status>\w+)'
                     r'(?:, values (?P<values>\[.*?\]))?(?:, count (?P<count>\d+))?(?:, ttl (?P<ttl>\d+|none))?'
                     r'(?:, context (?P<told>\w+))?(?: +\(.*\))?')


def blocks(page):
    """Its blocks of code, also those in lists, each as its language and its text."""
    with open(os.path.join(DOCS, page), encoding="utf-8") as file:
        found = re.findall(r"^ *```(\w*)\n(.*?)^ *```$", file.read(), re.MULTILINE | re.DOTALL)
    return [(kind, textwrap.dedent(text)) for kind, text in found]


def program_with(word):
    pages = "reference/protocol.md", "internals/backup-formats.md"
    found = [text for page in pages for kind, text in blocks(page) if kind == "python" and word in text]
    assert len(found) == 1, "%s have %d programs with %s, not one" % (pages, len(found), word)
    return found[0]


def client_text():
    return program_with("zmq")


class DocumentedClient(harness.Case):
    def run_client(self, endpoint):
        return subprocess.run([sys.executable, "-c", client_text()], capture_output=True, timeout=SECONDS, text=True,
                              env={**os.environ, "CARTWHEEL_NODE": endpoint})

    def test_it_is_about_20_lines(self):
        lines = [line for line in client_text().splitlines() if line.strip()]
        self.assertLessEqual(len(lines), 24)

    def test_it_does_what_its_comments_say(self):
        for _ in range(2):  # the second time the key has a tombstone
            done = self.run_client(self.node.client_endpoint)
            self.assertEqual((done.returncode, done.stderr, done.stdout), (0, "", "ok [b'milk']\nok\n"))
            self.assertEqual(self.client.op("get", key=b"cart")["status"], "not_found")

    def test_its_context_covers_what_it_read(self):
        self.assertEqual(self.client.op("put", key=b"cart", value=b"eggs")["status"], "ok")
        done = self.run_client(self.node.client_endpoint)
        self.assertEqual(done.stdout, "ok [b'milk']\nok\n", done.stderr)

    def test_an_export_can_be_read(self):
        self.put(b"cart", b"milk")
        command = os.path.join(harness.build_folder(), "cartwheel")
        subprocess.run([command, "--node", self.node.client_endpoint, "export", "monday.export"], cwd=self.node.folder,
                       check=True, stderr=subprocess.DEVNULL, timeout=SECONDS)
        done = subprocess.run([sys.executable, "-c", "import msgpack\n" + program_with("monday.export")], cwd=self.node.folder,
                              capture_output=True, timeout=SECONDS, text=True)
        lines = done.stdout.splitlines()
        self.assertIn("{'key': b'cart', 'values': [b'milk']}", lines, done.stderr)
        self.assertEqual(lines[-1], "{'keys': %d}" % (len(lines) - 2))


def option(word, contexts):
    """A request's field, from a word such as `again`, `ttl=60` or `context=c1`."""
    name, _, text = word.partition("=")
    if name == "context":
        return name, contexts[text]
    if name == "put_id":
        return name, text.encode().ljust(16)
    return name, int(text) if text.isdigit() else text or True


class Consistency(harness.Case):
    def follow(self, trace):
        """Each request is answered as the page says; what the first one finds is there before."""
        key, contexts = self.new_key(), {}
        for number, line in enumerate(trace.splitlines()):
            step = REQUEST.fullmatch(line)
            self.assertTrue(step, "is this a request? %s" % line)
            values = sorted(value.encode() for value in json.loads(step["values"] or "[]"))
            if number == 0:
                for value in values:
                    self.put(key, value)
            fields = dict(option(word, contexts) for word in step["options"].split())
            if step["value"]:
                fields["value"] = step["value"].encode()
            reply = self.client.op(step["op"], key=key, **fields)
            self.assertEqual((reply["status"], sorted(reply.get("values", []))), (step["status"], values), line)
            self.assertEqual(reply.get("count"), step["count"] and int(step["count"]), line)
            if step["ttl"] == "none":
                self.assertNotIn("ttl_ms", reply, line)
            elif step["ttl"]:
                self.assertTrue(0 <= int(step["ttl"]) - reply["ttl_ms"] / 1000 < SECONDS, line)
            if step["told"]:
                contexts[step["told"]] = reply["context"]

    def test_what_two_clients_see(self):
        for page in "develop/consistency.md", "develop/keys.md", "internals/algorithms.md":
            traces = [text for _, text in blocks(page) if "→" in text]
            self.assertGreater(len(traces), 1)
            with open(os.path.join(DOCS, page), encoding="utf-8") as file:
                self.assertEqual("".join(traces).count("→"), file.read().count("→"), "a request stands outside the blocks")
            for trace in traces:
                self.follow(trace)


if __name__ == "__main__":
    harness.main()
