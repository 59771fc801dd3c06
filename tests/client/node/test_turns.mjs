/*  test_turns.mjs - how many calls are in flight, and in which order the others follow. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Turns } from "../../../client/node/turns.js";
import { table } from "./scripted.mjs";

/*  Begins calls until one has to wait, and returns their number. */
function fill (turns, turn = { sends: 0 }) {
  let count = 0;
  while (!turns.take({ ...turn })) count++;
  return count;
}

/*  Returns turns whose large writes are past their slow start. Each has taken `took` ms. */
function started (sends, took) {
  const turns = new Turns();
  const wide = { sends: 2 ** 22 };
  turns.take(wide);
  for (let places = 0; places < 128; places += sends / 2 ** 14) turns.served({ sent: sends, began: performance.now() - took });
  turns.end(wide);
  return turns;
}

test("large writes begin with few places, and gain those that they use", () => {
  for (const [used, count] of [[1, 4], [4, 8]]) {
    const [turns, sends] = [new Turns(), 2 ** 16];
    const flying = Array.from({ length: used }, () => ({ sends }));
    flying.forEach((turn) => turns.take(turn));
    for (let reply = 0; reply < 4; reply++) turns.served({ sent: sends });
    flying.forEach((turn) => turns.end(turn));
    assert.equal(fill(turns, { sends }), count);
  }
});

test("each backlog", (t) => {
  let time;
  t.mock.method(performance, "now", () => time);
  for (const { name, bytes: sends, ends, waited, room, spreads } of table("backlogs")) {
    const turns = new Turns();
    time = 0;
    for (const [status, took, count] of ends) {
      const flying = Array.from({ length: count }, () => ({ sends }));
      assert.ok(flying.every((turn) => !turns.take(turn)), name);
      const began = time;
      time += took;
      if (status === "ok") turns.served({ sent: sends, began, until: began + 2000 });
      else turns.shed(began);
      flying.forEach((turn) => turns.end(turn));
    }
    const count = fill(turns, { sends });
    time += waited;
    assert.deepEqual([count, turns.spreads], [room, spreads], name);
  }
});

test("the limits by number and by bytes", () => {
  for (const [served, turn, count] of [[[], { sends: 0 }, 128], [[0, 0], { sends: 0 }, 130], [Array(200).fill(0), { sends: 0 }, 256],
    [[], { sends: 2 ** 20 }, 2], [[2 ** 24], { sends: 0, reads: true }, 4], [[2 ** 24], { sends: 0 }, 256]]) {
    const turns = new Turns();
    served.forEach((size) => turns.served({ received: size }));
    assert.equal(fill(turns, turn), count);
  }
});

test("shedding halves the calls in flight", () => {
  const turns = new Turns();
  const flying = Array.from({ length: 10 }, () => ({ sends: 0 }));
  flying.forEach((turn) => turns.take(turn));
  turns.shed();
  flying.forEach((turn) => turns.end(turn));
  assert.equal(fill(turns), 5);
});

test("large writes that have waited long halve the bytes in flight, and their reads add no room", (t) => {
  let time = 0;
  t.mock.method(performance, "now", () => time);
  const [turns, sends] = [started(2 ** 17, 50), 2 ** 17];
  const flying = Array.from({ length: 16 }, () => ({ sends }));
  flying.forEach((turn) => turns.take(turn));
  for (time of [50, 400]) turns.served({ sent: sends, began: 0, until: 600 });
  turns.served({ sends });
  flying.forEach((turn) => turns.end(turn));
  assert.equal(fill(turns, { sends }), 8);
});

test("a queue leaves a large write half of its time", (t) => {
  let time;
  t.mock.method(performance, "now", () => time);
  for (const [quickest, count] of [[600, 1], [1100, 4]]) {
    time = 0;
    const [turns, sends] = [started(2 ** 20, quickest), 2 ** 20];
    const flying = [{ sends }, { sends }];
    flying.forEach((turn) => turns.take(turn));
    for (time of [quickest, 1200]) turns.served({ sent: sends, began: 0, until: 2000 });
    flying.forEach((turn) => turns.end(turn));
    assert.equal(fill(turns, { sends }), count);
  }
});

test("a large write that times out leaves room for small calls", () => {
  const turns = new Turns();
  turns.take({ sends: 2 ** 20 });
  turns.heard();
  turns.timedOut(performance.now(), 2 ** 20);
  assert.ok(fill(turns) >= 15);
});

test("waiting calls begin in their order", async () => {
  const turns = new Turns();
  const all = [0, 1, 2].map(() => ({ sends: 2 ** 22 }));
  const begun = [];
  all.forEach((turn, index) => turns.take(turn)?.then(() => begun.push(index)));
  for (const [index, wanted] of [[0, [1]], [1, [1, 2]]]) {
    await turns.end(all[index]);
    assert.deepEqual(begun, wanted);
  }
});

/*  Returns the order in which calls begin after this wait. */
async function order (t, calls, waitMs) {
  let time = 0;
  const clock = t.mock.method(performance, "now", () => time);
  const [turns, begun] = [new Turns(), []];
  const first = { sends: 2 ** 22 };
  turns.take(first);
  const ends = calls.map((name) => turns.hold({ ...first }, Infinity, () => begun.push(name)));
  time = waitMs;
  turns.heard();
  turns.end(first);
  await Promise.all(ends);
  clock.mock.restore();
  return begun;
}

test("new calls pass a standing backlog", async (t) => {
  assert.deepEqual(await order(t, [..."abc"], 200), [..."abc"]);
  assert.deepEqual(await order(t, [..."abcdefghij"], 300), [..."jihgfedacb"]);
});

test("the failures of one round trip count once, and time-outs leave more room", (t) => {
  let time = 0;
  t.mock.method(performance, "now", () => time);
  for (const [fail, rounds, count] of [["shed", 1, 64], ["shed", 9, 2], ["timedOut", 9, 16]]) {
    const turns = new Turns();
    const flying = Array.from({ length: 128 }, () => ({ sends: 0 }));
    flying.forEach((turn) => turns.take(turn));
    turns.heard();
    for (let round = 0; round < rounds; round++) {
      const began = time++;
      flying.forEach(() => turns[fail](began));
    }
    flying.forEach((turn) => turns.end(turn));
    assert.equal(fill(turns), count);
  }
});

test("with a patience, a call that waits too long is never begun", async () => {
  const turns = new Turns(1);
  const alive = setInterval(() => {}, 1000);
  turns.take({ sends: 2 ** 22 });
  await assert.rejects(turns.hold({ sends: 0 }, Infinity, assert.fail), { status: "overloaded" });
  clearInterval(alive);
});

test("a resend waits for room, passes new calls, and gets its time back if others are served", async (t) => {
  let time = 0;
  t.mock.method(performance, "now", () => time);
  for (const served of [true, false]) {
    const turns = new Turns();
    const flying = Array.from({ length: 4 }, () => ({ sends: 0, waited: 0 }));
    flying.forEach((turn) => turns.take(turn));
    assert.equal(await turns.waitToResend(flying[0], time), 0);
    turns.shed();
    assert.equal(await turns.waitToResend(flying[0], time), 0, "no node has answered");
    turns.heard();
    const resend = turns.waitToResend(flying[0], time);
    assert.ok(turns.take({ sends: 0 }));
    time += 700;
    if (served) turns.served({ began: 0, until: time });
    flying.slice(1, 3).forEach((turn) => turns.end(turn));
    assert.equal(await resend, served ? 700 : 0);
  }
});
