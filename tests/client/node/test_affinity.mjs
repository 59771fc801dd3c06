/*  test_affinity.mjs - the rule for a client's cluster follows the table in cases.json. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import test from "node:test";
import { Affinity } from "../../../client/node/affinity.js";

const identity = (word) => (word === "-" ? null : { id: word, name: word.slice(0, -1) });

test("each case of a library", () => {
  const cases = JSON.parse(readFileSync(new URL("../cases.json", import.meta.url))).affinity.filter((one) => !one.starts);
  assert.ok(cases.length > 0);
  for (const { name, own, calls } of cases) {
    const affinity = new Affinity(identity(own));
    for (const [second, given, memberAnswers, ...expected] of calls) {
      const verdict = affinity.decide(given.split(" ").map(identity), Boolean(memberAnswers), 1000 * second, memberAnswers === null);
      assert.deepEqual([verdict, affinity.own.id], expected, `${name}, at ${second} s`);
    }
  }
});
