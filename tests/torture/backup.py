"""backup.py - a continuous backup runs through all faults, and random moments of it are judged by the history.

No moment may have a later write. The users' writes may go to fallbacks, so only the last moment must have all of them. A writer of its
own makes strict writes, and each moment must have those that were acknowledged before its round began. The same holds for
conditional writes, until another region than the follower's decides them.

A shop then writes through a Redis gateway before and during each kind of restore. Its counts must add up, and its deletes hold.

At last a secure cluster is lost as a whole. A new one with the same secret is restored from a shipped copy of the folder. It must
serve the keys to the applications' token, and refuse that of a removed user.
"""
import contextlib
import datetime
import itertools
import json
import shutil
import threading
import time
import unittest

import checker
import clients
import harness
from checker import Finding
from cluster import ask
from commands import DONE as SERVED, Ran, environment, start
from following import Follower, stamp
from history import DONE, READ, WRITE, Operation
from redis_gateway import RedisGateway
from rig import Stuck

MOMENTS = 5
PAUSE_SECONDS = 0.2
STRICT = "note/strict-"
KINDS = "empty", "undo", "merge", "revive"  # of restores
SALES = 20


def seconds(text):
    return datetime.datetime.fromisoformat(text).timestamp()


class Backup:
    def __init__(self, stack, rig):
        self.rig, self.history, self.stack = rig, rig.history, stack
        self.zero = time.time() - self.history.now()
        self.nodes = rig.of_region(rig.story.regions[0])
        self.follower = stack.enter_context(Follower(self.nodes, program=rig.cartwheel, environment=rig.secret))
        self.path = self.follower.path
        self.restored = 0
        self.removed = None  # a token
        self.stopping, self.writer = threading.Event(), threading.Thread(target=self.write)
        self.writer.start()
        stack.callback(self.stop_writes)

    def write(self):
        for number, node in enumerate(itertools.cycle(self.nodes)):
            if self.stopping.wait(PAUSE_SECONDS):
                return
            write = self.history.begin(WRITE, STRICT + str(number), item="x", way="strict")
            reply = ask(node, 1, op="put", key=write.key.encode(), value=b"x", strict=True, timeout=1000)
            write.ended = self.history.now()
            if reply and reply["status"] == "ok":
                write.outcome = DONE

    def stop_writes(self):
        self.stopping.set()
        self.writer.join()

    def run(self, node, *words):
        process = self.rig.begin(node, "--json", "--timeout", "20000", "import", self.path, *words)
        said = process.communicate()[0]
        if process.returncode != 0:
            raise Stuck("restore-fails", said)
        return json.JSONDecoder().raw_decode(said, said.index("{"))[0]

    def judge_moment(self, target, moment):
        return self.judge_keys(target, moment, self.run(target, "--at", moment, "--undo", self.follower.new_folder()))

    def judge_keys(self, target, moment, report):
        began, ended = (seconds(report[name]) - self.zero for name in ("complete", "moment"))
        self.restored += 1
        requests = ({"op": "get", "key": key.encode(), "fields": True, "timeout": 20000} for key in self.history.keys())
        for asked, reply in self.rig.cluster.bulk(target, requests):
            read = Operation(READ, asked["key"].decode(), way="the backup of %.2f s" % ended, began=began, ended=ended)
            read.seen = clients.stored_items(read.kind, reply)
            yield from checker.judge_any(read, self.history.of(read.key))
            if moment == "end" or read.key.startswith(STRICT):
                yield from checker.judge_complete(read, began, self.history.of(read.key), self.history.marks)
            elif read.key.startswith(("lock/", "limit/")):
                yield from checker.judge_complete(read, min(began, self.rig.handed_over), self.history.of(read.key), self.history.marks)

    def open_shop(self):
        for kind in KINDS:
            for request in {"op": "add", "key": "sold", "amount": 1000}, {"op": "put", "key": "cart", "field": b"tea", "value": b"2"}:
                request["key"] = ("shop/%s/%s" % (kind, request["key"])).encode()
                reply = ask(self.rig.members[0], 30, strict=True, timeout=20000, **request)
                if not reply or reply["status"] != "ok":
                    raise Stuck("restore-fails", "the cluster takes no write: %s" % reply)

    def judge_shop(self):
        case = unittest.TestCase()
        self.stack.callback(case.doCleanups)
        target = case.enterContext(harness.Node(durability="none", partitions=2))
        wire = RedisGateway(case, [target]).connect()
        for kind, words in zip(KINDS, ([], ["--undo", self.follower.new_folder()], ["--merge"], ["--revive"])):
            prefix = "shop/%s/" % kind
            sold, cart = prefix + "sold", prefix + "cart"
            for command in [("INCR", sold), ("HSET", cart, "tea", 1), ("DEL", cart)] * (kind != "empty"):
                wire(*command)
            with start("--node", target.client_endpoint, "--timeout", "20000", "import", self.path, "--at", "end", "--prefix", prefix,
                       *words) as process:
                next((line for line in process.stderr if line.startswith(b"the moment is")), None)
                for _ in range(SALES):
                    wire("INCR", sold)
                said = process.communicate()[1]
            found = process.returncode, wire("GET", sold), wire("HKEYS", cart)
            if found != (SERVED, b"%d" % (1000 + SALES + (kind in ("merge", "revive"))), [] if kind == "merge" else [b"tea"]):
                self.rig.findings.append(Finding("backup-beside-writes", "%s: %s; %s" % (kind, found, said), sold))

    def judge(self, rng):
        """Call it when all replicas are equal."""
        self.open_shop()
        if self.rig.secret:
            self.removed = self.rig.new_token("former")
            self.rig.begin(self.rig.members[0], "user", "remove", "former").communicate()
        now = time.time()
        self.rig.need(lambda: self.follower.complete() >= now, "backup-lags", self.follower.log.read_text)
        self.follower.kill()
        target = self.stack.enter_context(contextlib.closing(harness.Node(durability="none", partitions=2)))
        ranges = rng.choices(self.run(target, "--verify")["ranges"], k=MOMENTS)
        for moment in [stamp(rng.uniform(seconds(one["from"]), seconds(one["to"]))) for one in ranges] + ["end"]:
            for one in self.judge_moment(target, moment):
                self.rig.findings.append(Finding("backup-" + one.name, "at %s: %s" % (moment, one.text), one.key))
        self.judge_shop()

    def judge_loss(self):
        """Call it after `judge`, when the cluster has stopped."""
        rig, node = self.rig, self.rig.nodes[0]
        self.path = shutil.copytree(self.follower.path, self.follower.new_folder())
        shutil.rmtree(self.follower.path)
        rig.found_anew()
        early = rig.begin(node, "put", "written-before-the-restore", "x")
        if early.communicate() and early.returncode != 0:
            raise Stuck("restore-fails", "the new cluster takes no write")
        report = self.run(node, "--at", "end", "--merge")
        rig.wait_healthy()
        for token, wanted in (rig.gateways[0].environment["CARTWHEEL_TOKEN"], True), (self.removed, False):
            ran = Ran("--node", node.client_endpoint, "get", "written-before-the-restore", env=environment(CARTWHEEL_TOKEN=token))
            if (ran.status == SERVED) != wanted:
                raise Stuck("loss-forgets-user" if wanted else "loss-revives-user", repr(ran))
        for one in self.judge_keys(node, "end", report):
            rig.findings.append(Finding("loss-" + one.name, one.text, one.key))
        rig.stop()
