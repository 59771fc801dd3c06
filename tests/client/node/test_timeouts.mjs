/*  test_timeouts.mjs - the times of a try follow the table in cases.json. */
import assert from "node:assert/strict";
import test from "node:test";
import { FIRST_PACE, limitsOf, nextPace, uploadOf } from "../../../client/node/timeouts.js";
import { table } from "./scripted.mjs";

test("each row", () => {
  for (const row of table("patience")) {
    const { patience, hedge, stuck } = limitsOf(row.timeout, row.kind, row.bytes, row.mean);
    assert.deepEqual({ ...row, patience, hedge, stuck }, row);
  }
});

test("each upload", () => {
  for (const { pace = FIRST_PACE, bytes, queued, upload, took, next } of table("uploads")) {
    assert.deepEqual([uploadOf(limitsOf(2000, "large", bytes, 0), pace, queued), nextPace(pace, queued, took)], [upload, next]);
  }
});
