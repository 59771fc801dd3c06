/*  test_reasons.mjs - the tables of refusals in cases.json, which all three clients follow. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { reasonOf, STATUS_OF } from "../../../client/node/reasons.js";

const read = (path) => readFileSync(new URL(path, import.meta.url), "utf8");

test("the tables", () => {
  const cases = JSON.parse(read("../cases.json"));
  for (const { reply, reason } of cases.refusals) assert.equal(reasonOf(reply), reason, JSON.stringify(reply));
});

test("the list is that of the nodes", () => {
  const rows = read("../../../messages/reason.h").matchAll(/REASON \([A-Z_]+, ([a-z_]+), ([A-Z_]+)\)/g);
  assert.deepEqual(new Map([...rows].map(([, name, status]) => [name, status.toLowerCase()])), STATUS_OF);
});
