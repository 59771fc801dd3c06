#!/usr/bin/python3
# tier: release
"""test_two_sites.py - "Two sites" of docs/operate/regions.md, on two hosts with a shell each.

A line of a block `console` runs on the hosts that its prompt names. The lines behind it must be in its output, with `...` for
whatever stands there. Only the addresses differ, and the secret is pasted as a reader would.
"""
import os
import re
import shutil
import signal
import subprocess
import tempfile
import unittest
from pathlib import Path

import network

NO_NETWORK = network.enter()  # before the harness makes a thread

import harness
from pages import pattern
from sources import SOURCE

PAGE = Path(SOURCE, "docs/operate/regions.md").read_text(encoding="utf-8").split("\n## Two sites\n")[1].split("\n## ")[0]
SECONDS = 120
VISITORS = 40


def steps() -> list[tuple[list[str], str, list[str]]]:
    """(hosts, command, lines of its output) in the page's order."""
    text = "".join(re.findall(r"(?ms)^```console\n(.*?)^```$", PAGE))
    parts = re.split(r"(?m)^([a-z,]+)\$ (.*)\n", text)[1:]
    return [(hosts.split(","), command, output.splitlines()) for hosts, command, output in zip(*[iter(parts)] * 3)]


class Shell:
    """Somebody's terminal on a host. The programs that it starts end with the test."""

    def __init__(self, case: unittest.TestCase, host: network.Host) -> None:
        self.case, self.home = case, Path(case.enterContext(tempfile.TemporaryDirectory(prefix="cartwheel-")))
        self.screen = self.home / "screen"
        variables = {name: value for name, value in os.environ.items() if not name.startswith(("CARTWHEEL_", "XDG_"))}
        variables.update(HOME=str(self.home), XDG_DATA_HOME=str(self.home),
                         PATH=os.path.dirname(harness.program()) + ":" + os.environ["PATH"])
        with self.screen.open("ab") as screen:
            self.process = subprocess.Popen(["bash"], stdin=subprocess.PIPE, stdout=screen, stderr=screen, cwd=self.home,
                                            env=variables, preexec_fn=host.enter, start_new_session=True)
        case.addCleanup(self.close)

    def close(self) -> None:
        os.killpg(self.process.pid, signal.SIGKILL)
        self.process.communicate()

    def run(self, command: str) -> str:
        before = self.screen.stat().st_size
        command = command.replace("10.0.0.", "10.77.0.")
        self.process.stdin.write(b'{ %s\n} </dev/null; echo "==== $?"\n' % command.encode())
        self.process.stdin.flush()

        def output() -> str:
            return self.screen.read_bytes()[before:].decode(errors="replace")
        try:
            harness.wait_for(lambda: re.search(r"==== \d+\n", output()), command, SECONDS)
        finally:
            if os.environ.get("SHOW") or "==== 0\n" not in output():
                print("$ %s\n%s" % (command, output()))
        self.case.assertIn("==== 0\n", output(), command)
        return output()


@unittest.skipIf(NO_NETWORK or not shutil.which("redis-cli"), NO_NETWORK or "needs redis-tools")
class TwoSites(unittest.TestCase):
    def setUp(self) -> None:
        hosts = network.Network(2)
        self.addCleanup(hosts.close)
        self.east, self.west = (Shell(self, host) for host in hosts.hosts)

    def test_the_page(self) -> None:
        secret = ""
        self.assertGreater(len(steps()), 20)
        for hosts, command, wanted in steps():
            for host in hosts:
                output = getattr(self, host).run(command.replace("cws1_...", secret))
                secret = secret or re.search(r"cws1_\S+", output)[0]
                for line in wanted:
                    harness.count["checks"] += 1
                    self.assertRegex(output, "(?m)^%s$" % pattern(line), command)

    def test_each_node_restarts_under_its_own_gateway(self) -> None:
        starts, secret = {}, re.search(r"cws1_\S+", self.east.run(steps()[0][1]))[0]
        for hosts, command, _ in steps()[1:]:  # the set-up
            if command.startswith("ip route"):
                break
            for host in hosts:
                getattr(self, host).run(command.replace("cws1_...", secret))
            if command.startswith("cartwheeld"):
                starts[hosts[0]] = command

        for name, site, other in ("west", self.west, self.east), ("east", self.east, self.west):
            def each(command: str) -> list[str]:
                output = site.run("for n in $(seq %d); do echo %s; done | redis-cli --no-raw | sed 's/^/reply /'"
                                  % (VISITORS, command.replace("#", name + "$n")))
                return re.findall(r"(?m)^reply (?!\([\d.]+s\))(.*)$", output)  # without the times of slow replies
            self.assertEqual(each("set ended# anna"), ["OK"] * VISITORS)
            site.run("until cartwheel status | grep 'no region lags'; do sleep 0.2; done")
            other.run("cartwheel pause all")
            site.run("kill $node; wait $node; until redis-cli set probe 1 | grep OK; do sleep 0.2; done")
            self.assertEqual(each("set new# ben"), ["OK"] * VISITORS)
            self.assertEqual(each("del ended#"), ["(integer) %d" % (name == "west")] * VISITORS)  # Only east decides.
            site.run(starts[name])
            site.run("until cartwheel pause all; do sleep 0.05; done")
            self.assertIn("ben\n", site.run("cartwheel get new%s1" % name))
            self.assertEqual(each("get new#"), ['"ben"'] * VISITORS)
            self.assertEqual(each("get ended#"), ["(nil)"] * VISITORS)
            for shell in site, other:
                shell.run("cartwheel resume all")

    def test_a_plain_pair_points_to_the_page_and_is_converted(self) -> None:
        def quoted(start: str) -> str:
            return re.search(r"`(%s[^`]*)`" % start, PAGE)[1]
        for site in self.east, self.west:
            site.run("export CARTWHEELD_SECURITY_TRUSTED=yes")
        self.east.run("cartwheeld --listen 10.0.0.1 --set node/name=east --set cluster/partitions=4 --set cluster/n=1 &")
        self.east.run("cartwheel create")
        self.west.run("cartwheeld --join 10.0.0.1 --set node/name=west & node=$!")
        self.east.run("until cartwheel status | grep '^healthy.*2 of 2'; do sleep 0.2; done")
        self.east.run("cartwheel replicas 2 && cartwheel put cart milk")
        self.assertIn("regions.md", self.east.run("cartwheel status"))

        self.east.run(quoted("cartwheel replicas 1"))
        self.west.run("cartwheel leave && { kill $node; wait $node; rm -r ~/cartwheel; }")
        self.west.run("cartwheeld --join 10.0.0.1 --set node/name=west --set node/region=west &")
        self.west.run("until cartwheel status | grep 'no replicas'; do sleep 0.2; done")
        self.west.run(quoted("cartwheel replicas default"))
        status = self.west.run("cartwheel status")
        self.assertNotIn("regions.md", status)
        self.assertIn("reads and writes in this region.", status)
        self.east.run("kill -KILL $! && wait $! || true")
        self.assertIn("milk\n", self.west.run("cartwheel put list tea && cartwheel get cart"))


if __name__ == "__main__":
    harness.main()
