/*  test_retry.mjs - the retry table is that of cases.json, and each try has its row. */
import assert from "node:assert/strict";
import test from "node:test";
import { outcomeOf, RETRIES } from "../../../client/node/retry.js";
import { refusal, table } from "./scripted.mjs";

test("the table", () => assert.deepEqual(Object.entries(RETRIES).map(([outcome, rule]) => ({ outcome, ...rule })), table("retries")));

test("the outcome of a try", () => {
  for (const [outcome, answer, mayRepeat] of [
    ["not_sent", { sent: false }], ["refused", { sent: false, denied: "token" }], ["broken", {}], ["timed_out", { verdict: "stuck" }],
    ["dropped", { verdict: "lost" }], ["unknown", { reply: refusal("unknown") }, true], ["refused", { reply: refusal("unknown") }],
    ["ask_another", { reply: refusal("unavailable", { reason: "ask_another" }) }], ["unavailable", { reply: refusal("unavailable") }],
    ["overloaded", { reply: refusal("overloaded", { reason: "ask_another" }) }], ["refused", { reply: refusal("read_only") }],
  ]) assert.equal(outcomeOf({ sent: true, ...answer }, mayRepeat), outcome);
});
