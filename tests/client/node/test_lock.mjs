/*  test_lock.mjs - the requests of `withLock`, and how it ends. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { CartwheelError } from "../../../client/node/error.js";
import { withLock } from "../../../client/node/lock.js";
import { found, refusal, run, STORED, table } from "./scripted.mjs";

const decided = (revision) => ({ tag: Buffer.from(`${revision}`.repeat(16)), revision });
const [FREE, THEIRS] = [found([], decided(1)), found(["theirs"], decided(5))];
const stored = (revision) => ({ ...STORED, ...decided(revision) });
const ours = (revision) => (requests) => found([requests.find((one) => one.op === "put").value], decided(revision));
const [CHANGED, UNKNOWN] = ["changed", "unknown"].map((status) => refusal(status));
const LOST = [UNKNOWN, UNKNOWN]; // a write and its resend

/*  Resolves to the result or the status, each request as its op and the first sign of its tag, and the number of warnings. */
async function locked (replies, body = (lock) => lock.revision, options = {}) {
  let warnings = 0;
  const { end, sent } = await run((client) => client.withLock("k", options, body), replies, 1, { logger: { warn: () => warnings++ } });
  return [end?.status ?? end, sent("op").map((op, index) => op + (sent("if_unchanged")[index]?.[0] ?? "")).join(" "), warnings];
}

for (const { name, wait = 0, body, steps, end, warns = false } of table("locks")) {
  test(name, async (t) => {
    let [time, warnings, token] = [0, 0, null];
    t.mock.method(performance, "now", () => time);
    const [wanted, made] = [steps.split(" ").map((step) => step.split(/[:+]/)), []];
    const call = async (request) => {
      const [, reply, seconds = 0] = wanted[made.push(request) - 1];
      const [, kind, revision] = /(\D*)(\d*)/.exec(reply);
      const values = { "": [], free: [], theirs: [Buffer.from("theirs")], ours: [token] }[kind];
      time += 1000 * seconds;
      if (!values) throw new CartwheelError(kind, "told to say so");
      return { values, found: values.length > 0, tag: Buffer.from(revision || "1"), revision: Number(revision || 1) };
    };
    const store = {
      get: () => call("get"),
      put: (value, _, tag) => (token = value) && call(`put${tag}`),
      delete: (tag) => call(`delete${tag}`),
      timeout: 10000,
      isClosed: () => false,
      warn: () => warnings++,
    };
    const ended = await withLock(store, Buffer.from("k"), { wait: 1000 * wait }, async (lock) => {
      if (body === "outlast") time += 30000;
      if (body === "throw") throw new CartwheelError("thrown", "by the body");
      if (body === "extend") await lock.extend();
      return lock.revision;
    }).catch((error) => error.status);
    assert.deepEqual([ended, made, warnings], [end, wanted.map(([request]) => request), Number(warns)]);
  });
}

test("a client makes these requests", async () => {
  const extend = (lock) => lock.extend(60).then(() => lock.revision);
  assert.deepEqual(await locked([THEIRS, FREE, stored(2), ...LOST, ours(3), stored(4), stored(5)], extend, { wait: Infinity }),
    [4, "get get put1 put2 put2 get put3 delete4", 0]);
  assert.deepEqual(await locked([FREE, stored(2), CHANGED, THEIRS]), ["lock_lost", "get put1 delete2 get", 0]);
  assert.deepEqual(await locked([FREE, stored(2), refusal("forbidden")]), [2, "get put1 delete2", 1]);
});

test("the release waits for an extension, and a later one fails", async () => {
  let kept;
  assert.deepEqual(await locked([FREE, stored(2), stored(3), stored(4)], (lock) => { (kept = lock).extend(); }), [undefined, "get put1 put2 delete3", 0]);
  await assert.rejects(kept.extend(), { status: "lock_lost" });
});

test("a signal ends the wait or an extension, and the lock is still released", async () => {
  const aborts = (stop) => () => stop.abort("enough") ?? stored(2);
  const [early, late] = [new AbortController(), new AbortController()];
  const { end } = await run((client) => client.withLock("k", { signal: early.signal }, assert.fail).catch(String), [aborts(early)]);
  assert.equal(end, "enough");
  const body = (lock) => late.abort("enough") ?? lock.extend(5, { signal: late.signal }).catch(String);
  assert.deepEqual(await locked([FREE, stored(2), stored(3)], body, { signal: late.signal }), ["enough", "get put1 delete2", 0]);
});

test("a wrong argument is named", async () => {
  for (const [name, ...rest] of [["ttl", { ttl: 0 }, Object], ["wait", { wait: -1 }, Object], ["body", {}], ["field", Object, { field: "f" }]]) {
    assert.match((await run((client) => client.withLock("k", ...rest), [])).end.message, new RegExp(`^${name}: `));
  }
});
