/*  test_lock.mjs - the requests of `withLock`, and how it ends. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { found, refusal, run, STORED } from "./scripted.mjs";

const decided = (revision) => ({ tag: Buffer.from(`${revision}`.repeat(16)), revision });
const [FREE, THEIRS] = [found([], decided(1)), found(["theirs"], decided(5))];
const stored = (revision) => ({ ...STORED, ...decided(revision) });
const ours = (revision) => (requests) => found([requests.find((one) => one.op === "put").value], decided(revision));
const [CHANGED, UNKNOWN, UNAVAILABLE] = ["changed", "unknown", "unavailable"].map((status) => refusal(status));
const LOST = [UNKNOWN, UNKNOWN]; // a write and its resend

/*  Resolves to the result or the status, each request as its op and the first sign of its tag, and the number of warnings. */
async function locked (replies, body = (lock) => lock.revision, options = {}) {
  let warnings = 0;
  const { end, sent } = await run((client) => client.withLock("k", options, body), replies, 1, { logger: { warn: () => warnings++ } });
  return [end?.status ?? end, sent("op").map((op, index) => op + (sent("if_unchanged")[index]?.[0] ?? "")).join(" "), warnings];
}

test("it waits for the lock, and settles a write in doubt", async () => {
  for (const [replies, wait, end, requests] of [
    [[FREE, stored(2), stored(3)], 0, 2, "get put1 delete2"],
    [[THEIRS], 0, "locked", "get"],
    [[FREE, CHANGED, THEIRS], 0, "locked", "get put1 get"],
    [[UNAVAILABLE], 0, "unavailable", "get"],
    [[refusal("forbidden")], Infinity, "forbidden", "get"],
    [[THEIRS, UNAVAILABLE, FREE, stored(2), stored(3)], Infinity, 2, "get get get put1 delete2"],
    [[FREE, ...LOST, UNAVAILABLE, ours(2), stored(3)], 0, 2, "get put1 put1 get get delete2"],
    [[FREE, ...LOST, FREE, stored(2), stored(3)], 0, 2, "get put1 put1 get put1 delete2"],
    [[FREE, ...LOST, refusal("forbidden"), ours(2), stored(3)], 0, "forbidden", "get put1 put1 get get delete2"],
  ]) assert.deepEqual(await locked(replies, undefined, { wait }), [end, requests, 0]);
});

test("it releases only its own lock, and tells of a lost one", async () => {
  for (const [replies, ...wanted] of [
    [[CHANGED, THEIRS], "lock_lost", "delete2 get", 0], [[CHANGED, ours(3), stored(4)], 2, "delete2 get delete3", 0],
    [[...LOST, THEIRS], 2, "delete2 delete2 get", 0], [[UNAVAILABLE], 2, "delete2", 1],
  ]) assert.deepEqual(await locked([FREE, stored(2), ...replies]), [wanted[0], `get put1 ${wanted[1]}`, wanted[2]]);
});

test("the body's exception goes before a lost lock", async () => {
  const fail = () => { throw Object.assign(new Error(), { name: "CartwheelError", status: "of the body" }); };
  assert.deepEqual(await locked([FREE, stored(2), CHANGED, THEIRS], fail), ["of the body", "get put1 delete2 get", 0]);
});

test("extend gives a new revision, and the release waits for it", async () => {
  const extend = (lock) => lock.extend(60).then(() => lock.revision);
  assert.deepEqual(await locked([FREE, stored(2), ...LOST, ours(3), stored(4), stored(5)], extend), [4, "get put1 put2 put2 get put3 delete4", 0]);
  assert.deepEqual(await locked([FREE, stored(2), CHANGED, THEIRS, THEIRS], extend), ["lock_lost", "get put1 put2 get get", 0]);
  assert.deepEqual(await locked([FREE, stored(2), stored(3), stored(4)], (lock) => { lock.extend(); }), [undefined, "get put1 put2 delete3", 0]);
});

test("the body never begins after the ttl, and one that outlasts it has lost the lock", async (t) => {
  let time = 0;
  t.mock.method(performance, "now", () => time);
  const after = (ms, reply) => () => (time += ms) && reply;
  assert.deepEqual(await locked([FREE, after(1000, stored(2)), ours(2), stored(3), stored(4)], undefined, { ttl: 1 }),
    [3, "get put1 get put2 delete3", 0]);
  assert.deepEqual(await locked([FREE, after(61000, stored(2)), stored(3)], assert.fail, { wait: 0 }), ["timeout", "get put1 delete2", 0]);
  assert.deepEqual(await locked([FREE, stored(2), UNAVAILABLE], after(30000, 1)), ["lock_lost", "get put1 delete2", 1]);
});

test("a wrong argument is named", async () => {
  for (const [name, ...rest] of [["ttl", { ttl: 0 }, Object], ["wait", { wait: -1 }, Object], ["body", {}], ["field", Object, { field: "f" }]]) {
    assert.match((await run((client) => client.withLock("k", ...rest), [])).end.message, new RegExp(`^${name}: `));
  }
});
