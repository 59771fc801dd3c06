#!/usr/bin/python3
# tier: short
"""test_crash_damage.py - a node is killed, and one page of each kind is damaged. The node then serves what it has acknowledged,
fails the gets of damaged keys, or ends and names `--salvage`. It never serves the state of an older checkpoint.

Environment: ROUNDS: so many random damages follow (0); SEED.
"""
import os
import random
import shutil
from typing import Callable, Optional

import harness
from cluster import ask
from harness import Node, wait_for
from test_damage import PAGE, change, overwrite, read

FILES = "data.db", "hints.db", "slots.db", "members.db"
KINDS = {"free": 0, "inner": 3, "leaf": 5, "overflow": 7}
AT_TYPE, AT_FLAGS = 25, 26
KEYS = 60
SECONDS = 90
Harm = Callable[[str, int], None]  # takes a file, and the offset of a page


def flip(at: int, bits: int = 1) -> Harm:
    return lambda path, page: change(path, page + at, lambda byte: byte ^ bits)


def zero(path: str, page: int) -> None:
    overwrite(path, page, bytes(PAGE))


def misplace(path: str, page: int) -> None:
    overwrite(path, page, read(path, abs(page - PAGE), PAGE))


def retype(path: str, page: int) -> None:
    """A meta page that claims to have no checksum."""
    overwrite(path, page + AT_TYPE, b"\x09\x00")


class Killed(harness.Case):
    options = None

    def write(self, number: int, text: Optional[bytes]) -> None:
        """Replaces a value in a leaf, in cells or in overflow pages. None deletes it."""
        key, client = b"key-%d" % number, self.one.client
        context = {"context": client.op("get", key=key)["context"]} if key in self.acknowledged else {}
        values = [text.ljust((100, 1000, 9000)[number % 3], b".")] if text else []
        reply = client.op("put", key=key, value=values[0], **context) if text else client.op("delete", key=key, **context)
        self.assertEqual(reply["status"], "ok", reply)
        self.acknowledged[key] = values

    def setUp(self) -> None:
        super().setUp()
        self.one = Node(durability="periodic", settings={"store/engine": "bdb", "store/cache": "4MB"})
        self.addCleanup(self.one.close)
        self.acknowledged: dict[bytes, list[bytes]] = {}
        for number in range(KEYS):
            self.write(number, b"old %d" % number)
        self.write(2, None)  # for free pages
        self.one.restart()
        for number in range(0, KEYS + 20, 2):
            self.write(number, None if number % 8 == 0 and number < KEYS else b"new %d" % number)
        self.one.kill()
        self.killed = shutil.copytree(self.one.data, self.one.data + ".killed")

    def through(self, name: str, page: int, harm: Harm, harmless: bool) -> None:
        node, left, failed = self.one, dict(self.acknowledged), []
        if node.alive():
            node.kill()
        shutil.rmtree(node.data)
        shutil.copytree(self.killed, node.data)
        harm(os.path.join(node.data, name), page)
        self.assertIn(harness.run("--verify", node.data)[0], (0, 1))
        node.launch()

        def read_all() -> bool:
            for key in list(left):
                reply = ask(node, 1, op="get", key=key)
                if not reply or reply["status"] in ("unavailable", "timeout"):
                    return not node.alive()
                if reply["status"] == "internal":
                    failed.append(key)
                else:
                    self.assertEqual(reply.get("values", []), left[key], key)
                del left[key]
            return True
        wait_for(read_all, "all keys, or the node's end", SECONDS)
        if left:
            self.assertEqual(node.wait_end(), 1)
            self.assertIn("`cartwheeld --salvage`", node.errors().splitlines()[-1])
        if harmless:
            self.assertEqual((list(left), failed), ([], []))

    def test_first_pages(self) -> None:
        for name, at in [("data.db", 200), *((name, AT_FLAGS) for name in FILES)]:
            with self.subTest(name=name, at=at):
                self.through(name, 0, flip(at), True)

    def test_other_pages(self) -> None:
        types = read(os.path.join(self.killed, "data.db"), 0, -1)[AT_TYPE::PAGE]
        for kind, harm in [*((kind, flip(PAGE - 50)) for kind in KINDS), ("leaf", zero), ("leaf", misplace), ("leaf", retype)]:
            with self.subTest(kind=kind, harm=harm.__name__):
                self.through("data.db", types.index(KINDS[kind]) * PAGE, harm, kind in ("inner", "free"))
        rng = random.Random(self.draw_seed())
        for _ in range(int(os.environ.get("ROUNDS", 0))):
            name = rng.choice(FILES + FILES[:1] * 6)
            page = rng.randrange(0, os.path.getsize(os.path.join(self.killed, name)), PAGE)
            harm = rng.choice([zero, misplace, retype, *(flip(rng.randrange(end), 1 << rng.randrange(8)) for end in (40, PAGE))])
            with self.subTest(name=name, page=page // PAGE, harm=harm.__name__):
                self.through(name, page, harm, page == 0)


if __name__ == "__main__":
    harness.main()
