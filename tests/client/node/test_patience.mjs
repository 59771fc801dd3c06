/*  test_patience.mjs - the times of a try follow the table in cases.json. */
import assert from "node:assert/strict";
import test from "node:test";
import { limitsOf } from "../../../client/node/patience.js";
import { table } from "./scripted.mjs";

test("each row", () => {
  for (const row of table("patience")) {
    const { patience, hedge, stuck } = limitsOf(row.timeout, row.kind, row.bytes, row.mean);
    assert.deepEqual({ ...row, patience, hedge, stuck }, row);
  }
});
