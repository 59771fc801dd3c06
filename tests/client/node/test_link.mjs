/*  test_link.mjs - the requests that are too large to be sent, and the node's clock. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { excessOf, offsetOf } from "../../../client/node/link.js";
import { table } from "./scripted.mjs";

test("each clock", () => {
  for (const { old, sent, received, clock, offset } of table("clocks")) assert.equal(offsetOf(old, sent, received, clock), offset);
});

test("a value may fill the limit, and a write the whole message", () => {
  const MIB = 2 ** 20;
  for (const [op, limit, most, reason] of [["put", MIB, MIB], ["write", 1024, 1024 + MIB, "oversized_write"], ["write", 4 * MIB, 8 * MIB, "oversized_write"]]) {
    const refusal = excessOf(op, most + 1, limit);
    assert.deepEqual([excessOf(op, most, limit), refusal.status, refusal.reason], [null, "too_large", reason]);
  }
});
