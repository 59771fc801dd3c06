#!/usr/bin/python3
# tier: release
# queue: patient
"""test_damage.py - what is stored is damaged: bytes flipped in pages and in the log, pages torn, emptied and misplaced,
files cut short and files gone. A node by itself salvages its store, or ends with a last line that says what to do; it never
answers wrongly or "not found". One of three salvages its store in the same process, and gets the rest from the others.
The class Compressed has compression. test_salvage.py has damage on several nodes at once.

Environment: ROUNDS: how many kinds of damage the three nodes go through (4; all there are at most); SEED.
"""
import contextlib
import glob
import os
import random
import time

import compressed
import harness
from cluster import ClusterCase, ask, seeds_all
from commands import REFUSED, Ran
from export_files import archive
from harness import FINE, NoReply, Node, wait_for

ROUNDS = int(os.environ.get("ROUNDS", 4))
PAGE = 4096
KEYS = 1500
PAGE_KEYS = 110  # in a leaf at most
DICTIONARY_MAGIC = b"\x37\xa4\x30\xec"
PARTITIONS = 16
END_SECONDS = 20
WHOLE_SECONDS = 90  # until a node that begins anew has everything again
KEPT_OPEN = {"store/cache": "1MB", "store/engine": "bdb"}  # so that reads go to the disk


def key_of(number):
    return b"key-%d" % number


def value_of(number):
    return b"value %d;" % number + compressed.text(number, 1500 + number % 1000)  # more together than the cache holds


# ---- damage ----

def change(path, at, change_byte):
    with open(path, "r+b") as file:
        file.seek(at)
        before = file.read(1)
        file.seek(at)
        file.write(bytes([change_byte(before[0])]))


def overwrite(path, at, content):
    with open(path, "r+b") as file:
        file.seek(at)
        file.write(content)


def read(path, at, size):
    with open(path, "rb") as file:
        file.seek(at)
        return file.read(size)


class Damage:
    """One kind: what it does to a data folder whose node is not running. `killed`: the node was killed before, so that
    recovery needs the log. `costs`: the keys that it may cost at most; None: all."""

    def __init__(self, name, do, killed=False, costs=None):
        self.name = name
        self.do = do
        self.killed = killed
        self.costs = costs


def some_page(folder, rng):
    """The offset of a page in the middle of the data."""
    pages = os.path.getsize(data(folder)) // PAGE
    return rng.randrange(pages // 4, 3 * pages // 4) * PAGE


def data(folder):
    return os.path.join(folder, "data.db")


def last_log(folder):
    return sorted(glob.glob(os.path.join(folder, "log.*")))[-1]


def log_end(path):
    """Where the log's content ends: the file is made longer in advance."""
    with open(path, "rb") as file:
        return len(file.read().rstrip(b"\0"))


def flip_page(folder, rng):
    change(data(folder), some_page(folder, rng) + rng.randrange(PAGE), lambda byte: byte ^ (1 << rng.randrange(8)))


def tear_page(folder, rng):
    at = some_page(folder, rng)
    overwrite(data(folder), at + PAGE // 2, os.urandom(PAGE // 2))


def empty_page(folder, rng):
    overwrite(data(folder), some_page(folder, rng), bytes(PAGE))


def misplace_page(folder, rng):
    at = some_page(folder, rng)
    overwrite(data(folder), at, read(data(folder), at + PAGE, PAGE))


def cut_data(folder, rng):
    os.truncate(data(folder), some_page(folder, rng))


def flip_head(folder, rng):
    change(data(folder), rng.randrange(8, 72), lambda byte: byte ^ (1 << rng.randrange(8)))


def remove(name):
    return lambda folder, rng: os.unlink(os.path.join(folder, name))


def empty(name):
    return lambda folder, rng: os.truncate(os.path.join(folder, name), 0)


def flip_log(folder, rng):
    end = log_end(last_log(folder))
    change(last_log(folder), rng.randrange(end // 4, end // 2), lambda byte: byte ^ 0x55)


def cut_log(folder, rng):
    os.truncate(last_log(folder), log_end(last_log(folder)) // 2)


def remove_log(folder, rng):
    os.unlink(last_log(folder))


DAMAGES = [
    Damage("a byte of a page", flip_page, costs=PAGE_KEYS),
    Damage("a byte of the log", flip_log, killed=True),
    Damage("a database gone", remove("data.db")),
    Damage("a torn page", tear_page, costs=PAGE_KEYS),
    Damage("the log cut short", cut_log, killed=True),
    Damage("an empty page", empty_page, costs=PAGE_KEYS),
    Damage("a misplaced page", misplace_page, costs=PAGE_KEYS),
    Damage("the data cut short", cut_data),
    Damage("a byte of the first page", flip_head, costs=0),
    Damage("the members gone", remove("members.db"), costs=0),
    Damage("the slots gone", remove("slots.db"), costs=0),
    Damage("the members emptied", empty("members.db"), costs=0),
    Damage("the log gone", remove_log, killed=True),
]


class Damaged(ClusterCase):
    def setUp(self):
        super().setUp()
        self.seed = self.draw_seed()
        self.rng = random.Random(self.seed)

    def fill(self, client, numbers, at_once=1):
        """Puts these keys. Puts that are sent at once share a sync of the disk."""
        numbers = list(numbers)
        for first in range(0, len(numbers), at_once):
            batch = numbers[first:first + at_once]
            for number in batch:
                client.send({"op": "put", "key": key_of(number), "value": value_of(number),
                             "timeout": 10000})  # a disk may be busy
            for _ in batch:
                reply = harness.check_reply(client.receive())
                self.assertEqual(reply["status"], "ok", reply)

    def asides(self, node):
        return len(glob.glob(os.path.join(node.data, "aside-*")))

    def damage(self, node, damage):
        """Stops or kills the node, and damages its folder."""
        if damage.killed:
            node.kill()
        else:
            node.stop()
        damage.do(node.data, self.rng)


class SingleNode(Damaged):
    """A single node has nobody to be filled by."""
    keys, settings = KEYS, KEPT_OPEN

    def read_all(self, node, what, lost=("internal",)):
        """The number of keys that are whole, or None if the node ends. The others must have one of these statuses."""
        client = self.client_of(node)
        left, whole = set(range(self.keys)), 0
        limit = time.monotonic() + WHOLE_SECONDS
        while left and node.alive():
            self.assertLess(time.monotonic(), limit, "%s: no answer\n%s" % (what, node.story()))
            batch = sorted(left)[:100]
            for number in batch:
                client.send({"op": "get", "key": key_of(number), "id": number})
            with contextlib.suppress(NoReply):
                for _ in batch:
                    reply = harness.check_reply(client.receive(timeout=0.5), None)
                    about = "%s: key %d, SEED=%d" % (what, reply["id"], self.seed)
                    self.assertIn(reply["status"], ("ok", *lost, "unavailable", "timeout"), about)
                    if reply["status"] == "ok":
                        self.assertEqual(reply["values"], [value_of(reply["id"])], about)
                        whole += 1
                    if reply["status"] in ("ok", *lost):
                        left.remove(reply["id"])
        return None if left else whole

    def check_last_line(self, node, what):
        self.assertEqual(node.wait_end(), 1, what)
        last = node.errors().splitlines()[-1]
        self.assertRegex(last, "^cartwheeld: ")
        for words in node.data, "is damaged", "`cartwheeld --salvage`", "move the directory aside and restore a backup":
            self.assertIn(words, last, what)
        self.assertEqual(self.asides(node), 0, what)

    def wait_noticed(self, node, what):
        """Reads until the node has salvaged its store or has ended. All that it says meanwhile must be right."""
        wait_for(lambda: self.read_all(node, what) is None or self.asides(node), "%s to be noticed" % what, WHOLE_SECONDS)

    def check_outcome(self, node, what, costs):
        """The node serves the other keys by itself, or after the operator has accepted the loss. So does an export."""
        if self.asides(node):
            whole = self.read_all(node, what)
        else:
            self.check_last_line(node, what)
            node.launch()  # what is damaged stays damaged
            self.wait_noticed(node, what)
            self.check_last_line(node, what)
            path = os.path.join(node.folder, "export")
            status, _, said = harness.run("--export", path, "--config", node.config)
            self.assertEqual(status, 3, said)
            self.assertRegex(said, "is damaged: .*lost")
            status, _, said = harness.run("--salvage", "--config", node.config)
            self.assertEqual(status, 0, said)
            node.start()
            whole = self.read_all(node, what, lost=("internal", "not_found"))
            self.assertEqual(len(archive(path + ".part")), whole, what)
        self.assertGreaterEqual(whole, 0 if costs is None else self.keys - costs, "%s, SEED=%d" % (what, self.seed))
        self.assertEqual(node.client.op("put", key=b"later", value=b"x")["status"], "ok")

    def through(self, damage, seed=None):
        with Node(settings=self.settings, partitions=PARTITIONS, start=False) as node:
            if seed:
                node.settings["cluster/seeds"] = "%s %s" % (node.gossip, seed)
            node.start()
            self.fill(node.client, range(self.keys), at_once=10 if damage.killed else 50)
            self.damage(node, damage)
            node.launch()
            self.wait_noticed(node, damage.name)
            self.check_outcome(node, damage.name, damage.costs)


class Alone(SingleNode):
    def test_each(self):
        for damage in DAMAGES:
            with self.subTest(damage.name):
                self.through(damage)

    def test_seeds_alone_are_no_replicas(self):
        """With n = 1 nobody has what is lost, whoever else there may be."""
        self.through(DAMAGES[2], seed=harness.free_endpoints(1)[0])

    def test_while_it_runs(self):
        with Node(settings=KEPT_OPEN, partitions=PARTITIONS) as node:
            self.fill(node.client, range(KEYS))
            node.restart()
            for at in range(0, os.path.getsize(data(node.data)) - PAGE, PAGE):
                change(data(node.data), at + PAGE // 2, lambda byte: byte ^ 1)
            self.wait_noticed(node, "pages damaged under a node that runs")
            self.check_outcome(node, "pages damaged under a node that runs", None)

    def test_what_is_not_damage(self):
        """A note that cannot be believed is none, and folders that were set aside are not looked at."""
        with Node(settings=KEPT_OPEN, partitions=PARTITIONS) as node:
            self.fill(node.client, range(100))
            node.kill()
            overwrite(os.path.join(node.data, "flushed"), 3, b"?")
            os.mkdir(os.path.join(node.data, "aside-long-ago"))
            node.start()
            for number in range(100):
                self.assertEqual(node.client.op("get", key=key_of(number))["values"], [value_of(number)])


def flip_dictionary(name):
    def flip(folder, _rng):
        path = os.path.join(folder, name)
        change(path, read(path, 0, -1).index(DICTIONARY_MAGIC) + 100, lambda byte: byte ^ 1)
    return flip


class Compressed(SingleNode):
    keys, settings = 3000, {**KEPT_OPEN, **compressed.SETTINGS}

    def damage(self, node, damage):
        def checked(folder, rng):
            self.assertTrue(compressed.frames(folder), "no record uses a dictionary")
            damage.do(folder, rng)
        super().damage(node, Damage(damage.name, checked, damage.killed))

    def test_each(self):
        chosen = "a byte of a page", "a byte of the log", "the data cut short", "the members gone"
        for damage in (*(one for one in DAMAGES if one.name in chosen),
                       Damage("the dictionary", flip_dictionary("data.db"), costs=0),
                       Damage("its spare copy", flip_dictionary("members.db"), costs=0)):
            with self.subTest(damage.name):
                self.through(damage)

    def test_a_scrub_finds_rot_in_a_frame(self):
        with Node(settings=self.settings, partitions=PARTITIONS) as node:
            self.fill(node.client, range(self.keys), at_once=50)
            node.restart()
            self.assertIn(b"found no damage", Ran("--node", node.client_endpoint, "scrub").out)
            change(data(node.data), self.rng.choice(compressed.frames(node.data)) + 8, lambda byte: byte ^ 1)
            said = Ran("--node", node.client_endpoint, "scrub")
            if b"mended 1 damaged page" in said.out:  # The cache had it.
                self.assertEqual(self.read_all(node.restart(), "a mended page"), self.keys)
            else:
                self.assertEqual(said.status, REFUSED, said)
                self.wait_noticed(node, "a frame")
                self.check_outcome(node, "a frame", PAGE_KEYS)


class Three(Damaged):
    """The others supply what a node has lost."""

    def wait_whole(self, cluster, what, seconds=WHOLE_SECONDS):
        try:
            cluster.wait_ready(seconds=seconds)
        except AssertionError as error:
            raise AssertionError("%s, SEED=%d: %s" % (what, self.seed, error)) from None

    def check_alone(self, cluster, victim, what):
        """With everybody else gone the node has all there is."""
        others = [node for node in cluster.nodes if node is not victim]
        cluster.stop(others)
        cluster.wait_down(others[0], [victim])
        cluster.wait_down(others[1], [victim])
        for request, reply in cluster.bulk(victim, ({"op": "get", "key": key_of(number), "r": 1}
                                                    for number in range(KEYS))):
            number = int(request["key"].split(b"-")[1])
            self.assertEqual(reply.get("values"), [value_of(number)],
                             "%s: key %d, %s, SEED=%d" % (what, number, reply, self.seed))
        for node in others:
            node.launch()
        self.wait_whole(cluster, what)

    def clear_asides(self, node):
        """A fifth one would be refused."""
        for folder in glob.glob(os.path.join(node.data, "aside-*")):
            for name in os.listdir(folder):
                os.unlink(os.path.join(folder, name))
            os.rmdir(folder)

    def new_three(self):
        cluster = self.new_cluster(3, seeds=seeds_all, partitions=PARTITIONS, interval=500, w=3, durability="batch",
                                   settings={**KEPT_OPEN, "request/timeout": 5000})
        cluster.start()
        self.fill(self.client_of(cluster[0]), range(KEYS))
        return cluster

    def check_others(self, cluster, victim):
        """Meanwhile those that are sound answer everything at r = 2, and right."""
        for node in cluster.nodes:
            if node is victim:
                continue
            for request, reply in cluster.bulk(node, ({"op": "get", "key": key_of(number)}
                                                      for number in range(0, KEYS, 10))):
                number = int(request["key"].split(b"-")[1])
                if reply["status"] in FINE:
                    self.assertEqual(reply["values"], [value_of(number)], "key %d" % number)
                else:
                    self.assertIn(reply["status"], ("timeout", "unavailable"))

    def test_damaged_while_it_was_down(self):
        cluster = self.new_three()
        rest = DAMAGES[2:]
        self.rng.shuffle(rest)
        for turn, damage in enumerate((DAMAGES[:2] + rest)[:ROUNDS]):
            victim = cluster[turn % 3]
            began, before = time.monotonic(), self.asides(victim)
            self.damage(victim, damage)
            victim.launch()
            process = victim.process
            wait_for(lambda: self.asides(victim) > before or not victim.alive(), "%s to be set aside" % damage.name)
            self.check_others(cluster, victim)
            self.wait_whole(cluster, damage.name)
            self.assertIs(victim.process, process)
            self.assertIn("is salvaged", victim.errors())
            self.check_alone(cluster, victim, damage.name)
            print("%s: whole again %.1f s after the start" % (damage.name, time.monotonic() - began), flush=True)
            self.clear_asides(victim)
        cluster.stop()

    def test_damaged_while_it_runs(self):
        cluster = self.new_three()
        victim = cluster[1]
        for at in range(PAGE, os.path.getsize(data(victim.data)) - PAGE, PAGE):
            change(data(victim.data), at + PAGE // 2, lambda byte: byte ^ 1)
        limit = time.monotonic() + END_SECONDS
        number = 0
        while self.asides(victim) == 0:
            self.assertLess(time.monotonic(), limit, "not noticed\n" + victim.story())
            reply = ask(victim, 1, op="get", key=key_of(number % KEYS), r=1)
            if reply is not None and reply["status"] in FINE:
                self.assertEqual(reply["values"], [value_of(number % KEYS)], "key %d" % (number % KEYS))
            number += 7
        self.wait_whole(cluster, "damaged while it ran")
        self.check_alone(cluster, victim, "damaged while it ran")
        cluster.stop()

    def test_a_folder_that_breaks_again_and_again(self):
        """The disk is to be looked at then: the node ends and says so."""
        cluster = self.new_three()
        victim = cluster[2]
        for number in range(4):
            os.mkdir(os.path.join(victim.data, "aside-%d" % number))
        self.damage(victim, DAMAGES[0])
        victim.launch()
        self.assertEqual(victim.wait_end(END_SECONDS), 1)
        self.assertIn("check the disk", victim.errors().splitlines()[-1])
        cluster.stop()


class MachineStopped(Damaged):
    """The machine stopped under a node that did not sync each write, as its folder tells the next start."""

    def test_of_three(self):
        cluster = self.new_cluster(3, partitions=PARTITIONS, interval=500, w=3, durability="periodic",
                                   settings=KEPT_OPEN)
        cluster.start()
        self.fill(self.client_of(cluster[0]), range(KEYS))
        victim = cluster[1]
        victim.kill()
        path = os.path.join(victim.data, "boot")
        with open(path) as file:
            self.assertRegex(file.read(), r"^[-0-9a-f]+ periodic\n$")
        with open(path, "w") as file:
            file.write("00000000-0000-0000-0000-000000000000 periodic\n")
        victim.launch()
        cluster.wait_ready(seconds=WHOLE_SECONDS)
        for number in range(0, KEYS, 10):
            reply = ask(victim, 1, op="get", key=key_of(number), r=3)
            self.assertEqual(reply and reply["values"], [value_of(number)])
        cluster.stop()
        self.assertFalse(os.path.exists(path), "a clean end leaves no such file")

    def test_alone(self):
        """Nobody else has anything: it serves what it has."""
        with Node(durability="none", settings=KEPT_OPEN) as node:
            self.fill(node.client, range(50))
            node.kill()
            with open(os.path.join(node.data, "boot"), "w") as file:
                file.write("00000000-0000-0000-0000-000000000000 none\n")
            node.start()
            for number in range(50):
                self.assertEqual(node.client.op("get", key=key_of(number))["values"], [value_of(number)])


if __name__ == "__main__":
    harness.main()
