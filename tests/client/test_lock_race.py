#!/usr/bin/python3
# tier: release
"""test_lock_race.py - Python, Node.js and a Redis client race for one lock, while nodes are killed and frozen.

Each notes when its body began and ended, on the machine's monotonic clock. A body counts only as far as its lock
was sure to last. No two overlap, and revisions rise.
"""
import asyncio
import contextlib
import os
import subprocess
import threading
import time
from concurrent.futures import ThreadPoolExecutor

import callers
import harness
from cartwheel import AsyncClient, CartwheelError, Client
from cluster import ClusterCase
from redis_gateway import RedisGateway

NAME, TTL = "lock/race", 5
WAIT, TIMEOUT, BODY = 0.5, 2, 0.02  # seconds
SECONDS = 180
UNLOCK = 'if redis.call("get", KEYS[1]) == ARGV[1] then return redis.call("del", KEYS[1]) else return 0 end'
NODE = """
import { Client } from "./index.js";
const [name, ttl, wait, timeout, body, ...nodes] = process.argv.slice(1);
const client = new Client(nodes, { timeout: 1000 * timeout });
const now = () => Number(process.hrtime.bigint()) / 1e9;
const pause = () => new Promise((resolve) => setTimeout(resolve, 1000 * body));
process.stdin.on("end", () => process.exit()).resume();
for (;; await pause()) {
  const asked = now();
  await client.withLock(name, { ttl: Number(ttl), wait: 1000 * wait }, async (lock) => {
    const began = now();
    await pause();
    console.log(asked, began, now(), String(lock.revision));
  }).catch((error) => { if (!error.status || error.status === "bad_request") throw error; });
}
"""


class Race(ClusterCase):
    shape = {"number": 3, "durability": "batch", "partitions": 4}

    def note(self, who, asked, began, ended, revision=None):
        if began < asked + TTL:
            self.holds.append((began, min(ended, asked + TTL), who, revision))

    def hold(self, who, asked, revision=None):
        began = time.monotonic()
        time.sleep(BODY)
        self.note(who, asked, began, time.monotonic(), revision)

    def turns(self):
        while not self.over.wait(BODY):
            yield time.monotonic()

    def blocking(self):
        with Client(self.endpoints, timeout=TIMEOUT) as client:
            for asked in self.turns():
                with contextlib.suppress(CartwheelError), client.lock(NAME, ttl=TTL, wait=WAIT) as lock:
                    self.hold("Python", asked, lock.revision)

    async def concurrent(self):
        async with AsyncClient(self.endpoints[::-1], timeout=TIMEOUT) as client:
            for asked in self.turns():
                with contextlib.suppress(CartwheelError):
                    async with client.lock(NAME, ttl=TTL, wait=WAIT) as lock:
                        await lock.extend()
                        self.hold("asyncio", asked, lock.revision)

    def redis(self, wire):
        for asked in self.turns():
            token = os.urandom(8).hex()
            if wire.pipeline([("SET", NAME, token, "NX", "EX", TTL)]) == [("+", b"OK")]:
                self.hold("Redis", asked)
                wire.pipeline([("EVAL", UNLOCK, 1, NAME, token)])

    def node_js(self, process):
        for line in process.stdout:
            *times, revision = line.split()
            self.note("Node.js", *map(float, times), int(revision))
        self.assertEqual(process.wait(), 0)

    def expect_all_to_hold(self, racers):
        def have_held():
            for racer in racers.values():
                self.assertFalse(racer.done() and (racer.result() or True), "a racer has ended")
            return {who for _, _, who, _ in self.holds[count:]} == set(racers)
        count = len(self.holds)
        harness.wait_for(have_held, "each client to hold the lock", SECONDS, pause=0.1)

    def test_no_two_hold_it(self):
        self.holds, self.over, self.endpoints = [], threading.Event(), [node.client_endpoint for node in self.cluster.nodes]
        wire = RedisGateway(self, self.cluster.nodes).connect()
        with ThreadPoolExecutor(4) as pool, contextlib.ExitStack() as stack:
            stack.callback(self.over.set)
            racers = {"Python": pool.submit(self.blocking), "asyncio": pool.submit(asyncio.run, self.concurrent()),
                      "Redis": pool.submit(self.redis, wire)}
            if callers.has_node():
                process = subprocess.Popen(["node", "--input-type=module", "-e", NODE, *map(str, (NAME, TTL, WAIT, TIMEOUT, BODY)), *self.endpoints],
                                           cwd=callers.NODE_CLIENT, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
                self.addCleanup(process.stdout.close)
                stack.callback(process.stdin.close)
                racers["Node.js"] = pool.submit(self.node_js, process)
            for index, away, back in (0, "kill", "launch"), (2, "pause", "resume"), (0, "pause", "resume"), (2, "kill", "launch"):
                self.expect_all_to_hold(racers)
                getattr(self.cluster[index], away)()
                self.expect_all_to_hold(racers)
                getattr(self.cluster[index], back)()
                self.cluster.wait_ready()
        holds = sorted(self.holds)
        revisions = [revision for *_, revision in holds if revision]
        self.assertEqual([(one, later) for one, later in zip(holds, holds[1:]) if later[0] < one[1]], [])
        self.assertEqual(revisions, sorted(set(revisions)))
        print("%d holds by %s" % (len(holds), ", ".join(racers)))


if __name__ == "__main__":
    harness.main()
