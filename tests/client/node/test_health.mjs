/*  test_health.mjs - a node's circuit breaker follows the table in cases.json. */
import assert from "node:assert/strict";
import test from "node:test";
import * as module from "../../../client/node/health.js";
import { table } from "./scripted.mjs";

test("each case", () => {
  for (const { name, steps } of table("health")) {
    const health = new module.Health();
    for (const [time, seen, state] of steps) {
      if (seen === "outlier") health.latency.markSlow(time);
      else if (seen) health.observe(seen, time);
      assert.equal(health.state(time), module[state.toUpperCase()], `${name}, at ${time}`);
    }
  }
});
