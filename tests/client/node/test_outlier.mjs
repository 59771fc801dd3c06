/*  test_outlier.mjs - the rule for a slow node follows the table in cases.json. */
import assert from "node:assert/strict";
import test from "node:test";
import { Nodes } from "../../../client/node/nodes.js";
import { Latency } from "../../../client/node/outlier.js";
import { choice, table } from "./scripted.mjs";

test("each case", () => {
  for (const { name, nodes, replies } of table("outliers")) {
    const latencies = Array.from({ length: nodes }, () => new Latency());
    for (const [time, node, group, took, slow] of replies) {
      if (latencies[node].take(latencies.filter((_, index) => index !== node), group, took, time)) latencies[node].markSlow(time);
      assert.equal(latencies.map((one, index) => (time < one.slowUntil ? index : "")).join(""), slow, name);
    }
  }
});

test("a client leaves a slow node within its region, and returns", (t) => {
  let time;
  t.mock.method(performance, "now", () => time);
  for (const [region, meanwhile] of [["west", 1], ["east", 0]]) {
    const nodes = new Nodes(["tcp://a:1", "tcp://b:1"], null, [], false, false, () => {});
    time = 0;
    nodes.markSlow(Object.assign(nodes.given[0], { region: "west" }));
    nodes.served(Object.assign(nodes.given[1], { region }));
    for (time of [19000, 21000]) assert.equal(nodes.given.indexOf(nodes.first(choice())), time < 20000 ? meanwhile : 0);
    nodes.served(nodes.given[1]); // This call began before the return.
    assert.equal(nodes.first(choice()), nodes.given[0]);
  }
});
