/*  test_turns.mjs - how many calls are in flight, and in which order the others follow. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Turns } from "../../../client/node/turns.js";

/*  Begins calls until one has to wait, and returns their number. */
function fill (turns, turn = { sends: 0 }) {
  let count = 0;
  while (!turns.take({ ...turn })) count++;
  return count;
}

test("the limits by number and by bytes", () => {
  for (const [served, turn, count] of [[[], { sends: 0 }, 128], [[0, 0], { sends: 0 }, 130], [Array(200).fill(0), { sends: 0 }, 256],
    [[], { sends: 2 ** 20 }, 4], [[2 ** 24], { sends: 0, reads: true }, 4], [[2 ** 24], { sends: 0 }, 129]]) {
    const turns = new Turns();
    served.forEach((size) => turns.served(size));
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
