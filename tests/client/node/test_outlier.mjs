/*  test_outlier.mjs - the rule for a slow node follows the table in cases.json. */
import assert from "node:assert/strict";
import test from "node:test";
import { Nodes } from "../../../client/node/nodes.js";
import { Speed } from "../../../client/node/outlier.js";
import { table } from "./scripted.mjs";

test("each case", () => {
  for (const { name, nodes, replies } of table("outliers")) {
    const speeds = Array.from({ length: nodes }, () => new Speed());
    for (const [time, node, group, took, shunned] of replies) {
      if (speeds[node].take(speeds.filter((_, index) => index !== node), group, took, time)) speeds[node].shun(time);
      assert.equal(speeds.map((one, index) => (time < one.shunnedUntil ? index : "")).join(""), shunned, name);
    }
  }
});

test("a client leaves a slow node within its region, and returns", (t) => {
  let time;
  t.mock.method(performance, "now", () => time);
  for (const [region, meanwhile] of [["west", 1], ["east", 0]]) {
    const nodes = new Nodes(["tcp://a:1", "tcp://b:1"], null, [], false, false, null);
    time = 0;
    nodes.shun(Object.assign(nodes.given[0], { region: "west" }));
    nodes.served(Object.assign(nodes.given[1], { region }));
    for (time of [19000, 21000]) assert.equal(nodes.given.indexOf(nodes.first([])), time < 20000 ? meanwhile : 0);
    nodes.served(nodes.given[1]); // This call began before the return.
    assert.equal(nodes.first([]), nodes.given[0]);
  }
});
