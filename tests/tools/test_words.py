#!/usr/bin/python3
# short: Words.test_each_command_has_its_help_in_the_file Complaints Manual
"""test_words.py - every word that the programs say to who asks for help, or does something that cannot be done.

tests/tools/words/*.txt are sessions of a shell: a line that begins with `$ ` is run, and what it prints, on both outputs, has to be
what follows, then its exit status in brackets where that is not 0. A node serves at $NODE, and none at $NOWHERE, $SPARE and $OTHER. WRITE=1 writes
down what is said now: read it before you commit it. Does each message say what happened, and what to do? The file `sentences` has what
the tools say where no such session can bring them to.
"""
import difflib
import glob
import os
import re
import subprocess
from pathlib import Path

import harness
from sources import SOURCE

FOLDER = os.path.join(os.path.dirname(os.path.abspath(__file__)), "words")
BUILD = harness.build_folder()
RUN_SECONDS = 60


class Words(harness.Case):
    options = {"partitions": 1}

    def setUp(self):
        super().setUp()
        nowhere, spare, other = harness.free_endpoints(3)
        self.names = {"NODE": self.node.client_endpoint, "NOWHERE": nowhere, "SPARE": spare, "OTHER": other,
                      "FOLDER": self.node.folder, "PEER": self.node.peer, "GOSSIP": self.node.gossip}

    def run_line(self, line):
        variables = {**os.environ, **self.names, "PATH": BUILD + ":" + os.environ["PATH"], "COLUMNS": "80",
                     "CARTWHEEL_NODE": self.node.client_endpoint, "LC_ALL": "C.UTF-8"}
        ran = subprocess.run(["sh", "-c", line], cwd=self.node.folder, env=variables, stdin=subprocess.DEVNULL,
                             stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=RUN_SECONDS)
        said = ran.stdout.decode()
        for name, value in self.names.items():
            said = said.replace(value, "$" + name)
        if said and not said.endswith("\n"):
            said += "\n"
        return said + ("[%d]\n" % ran.returncode if ran.returncode else "")

    def test_words(self):
        for path in sorted(glob.glob(os.path.join(FOLDER, "*.txt"))):
            with self.subTest(path=os.path.basename(path)):
                with open(path, encoding="utf-8") as file:
                    wanted = file.read()
                said = "".join("$ %s\n%s" % (line, self.run_line(line)) for line in re.findall(r"^\$ (.*)$", wanted, re.MULTILINE))
                if os.environ.get("WRITE"):
                    with open(path, "w", encoding="utf-8") as file:
                        file.write(said)
                    continue
                differs = "\n".join(difflib.unified_diff(wanted.splitlines(), said.splitlines(), "the file", "now", lineterm=""))
                self.assertEqual(differs, "", "other words than in %s; WRITE=1 takes them up" % path)

    def test_each_command_has_its_help_in_the_file(self):
        listed = re.findall(r"^  ([a-z]+) .*", self.run_line("cartwheel --help").split("Commands:")[1].split("Options")[0], re.MULTILINE)
        self.assertGreater(len(listed), 20)
        with open(os.path.join(FOLDER, "help.txt"), encoding="utf-8") as file:
            text = file.read()
        for command in listed:
            self.assertIn("$ cartwheel %s --help\n" % command, text)


TEXT = r'"(?:[^"\\\n]|\\.)*"'
LOGGED = re.compile(r'\b(effects_log|effects_halt|effects_aside|gossip_halt|node_log|LOSS) \(((?:%s|[^";])*?)\)(?:;| +\\)' % TEXT)

COMPLAINTS = re.compile(r'\b(command_say|command_fail_reply|tour_complain|print_format) \(((?:%s|[^";])*?)\);' % TEXT)


# These files write their one sentence piece by piece.
PIECES = re.compile(r'\b(fprintf|fputs|s_name) \(((?:%s|[^";])*?)\)[;) ]' % TEXT)


def readable(function, arguments):
    """The texts of a call, with ` | ` between a format and the texts that may fill it or replace it."""
    arguments = re.sub(r'"\s*PRIu\d+', 'u"', arguments)
    runs = re.findall(r"(?:%s\s*)+" % TEXT, arguments)
    texts = ["".join(text[1:-1] for text in re.findall(TEXT, run)) for run in runs]
    said = " | ".join(text for text in texts if len(text) > 2)
    return "the node's reply is malformed; ... (detail: %s)" % said if function == "command_fail_reply" and said else said


class Complaints(harness.Case):
    """Sentences of the tools that take a dead member, a terminal or a full disk to be heard, as they stand in the sources; so each is
    read for its tone too when it changes."""
    options = None

    def test_each_sentence_is_in_the_file(self):
        said = ""
        tools = os.path.join(SOURCE, "tools")
        for path in sorted(glob.glob(tools + "/**/*.c", recursive=True)):
            pattern = PIECES if os.path.basename(path) in ("health.c", "outlook.c", "vote_report.c") else COMPLAINTS
            with open(path, encoding="utf-8") as file:
                sentences = [readable(function, arguments) for function, arguments in pattern.findall(file.read())]
            sentences = [sentence for sentence in sentences if len(re.findall("[a-z]{3,}", sentence)) > 3]
            if sentences:
                said += "%s\n%s\n" % (os.path.relpath(path, tools), "".join("    %s\n" % sentence.rstrip() for sentence in sentences))
        shared = re.findall(r"(?m)^#define \w+[\s\\]+((?:%s[\s\\]+)+)" % TEXT, Path(SOURCE, "core/quorum_rule.h").read_text(encoding="utf-8"))
        said += "../core/quorum_rule.h\n" + "".join("    %s\n" % readable("", text.replace("\\\n", "")) for text in shared)
        self.assertGreater(said.count("\n    "), 80)
        path = os.path.join(FOLDER, "sentences")
        if os.environ.get("WRITE"):
            with open(path, "w", encoding="utf-8") as file:
                file.write(said)
        with open(path, encoding="utf-8") as file:
            self.assertEqual(said, file.read(), "other sentences than in the file; WRITE=1 takes them up")


class Manual(harness.Case):
    """The manual's lists of log messages and Redis commands, against the sources."""
    options = None

    def test_it_has_each_redis_command(self):
        sources = "".join(path.read_text(encoding="utf-8") for path in Path(SOURCE, "tools/gateways/redis").rglob("on_*.c"))
        tables = "".join(re.findall(r"(?ms)^const verb_t .*?};", sources))
        served = set(re.findall(r'\{"(\w+)", -?\d', tables.upper()))
        self.assertGreater(len(served), 60)
        text = re.search(r"## Commands\n.*?\|\n\n", Path(SOURCE, "docs/redis/redis.md").read_text(encoding="utf-8"), re.DOTALL)[0]
        self.assertEqual(served - set(re.findall(r"\w+", text)), set(), "not in redis.md")

    def test_it_has_each_warning_and_error(self):
        sources = ""
        for files in ("core/*.[ch]", "core/key/*.[ch]", "actors/*/*.[ch]", "actors/*/*/*.[ch]", "store/*.[ch]", "store/*/*.[ch]", "store/*/*/*.[ch]",
                      "tools/daemon/cartwheeld.c", "tools/daemon/listen_option.c", "tools/daemon/stray_log.c", "tools/daemon/supervisor.c"):
            for path in sorted(glob.glob(os.path.join(SOURCE, files))):
                with open(path, encoding="utf-8") as file:
                    sources += file.read()
        with open(os.path.join(SOURCE, "docs/reference/log-messages.md"), encoding="utf-8") as file:
            table = file.read()
        # A line whose own advice is complete stands only in the list of advice.
        table += Path(SOURCE, "tests/cluster/advice.md").read_text(encoding="utf-8").partition("\n## The log\n")[2]
        phrases = [cell for cell in re.findall(r"^\| (.*?) \|", table, re.MULTILINE) if cell not in ("it says", "---")]
        rows = [re.compile(".*".join(map(re.escape, phrase.strip(". ").split("...")))) for phrase in phrases]
        self.assertGreater(len(rows), 30)
        for function, arguments in LOGGED.findall(sources):
            said = "".join(text[1:-1] for text in re.findall(TEXT, arguments))
            calm = function in ("effects_log", "node_log") and not re.search("LEVEL_(WARNING|ERROR)", arguments)
            if not calm and len(re.findall("[a-z]{3,}", said)) > 2:
                self.assertTrue(any(row.search(said) for row in rows), "neither log-messages.md nor advice.md has: " + said)
        joined = re.sub(r'"\s*"', "", sources)
        for row in rows:
            self.assertTrue(row.search(joined), "nothing says: " + row.pattern)


if __name__ == "__main__":
    harness.main()
