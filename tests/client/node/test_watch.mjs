/*  test_watch.mjs - pings, probes and verdicts follow the table in cases.json. */
import assert from "node:assert/strict";
import test from "node:test";
import { limitsOf } from "../../../client/node/timeouts.js";
import { Watch } from "../../../client/node/watch.js";
import { table } from "./scripted.mjs";

test("each case", () => {
  for (const { name, kind, bytes = 0, arrival, looks } of table("watches")) {
    const watch = new Watch();
    const terms = { limits: limitsOf(2000, kind, bytes, 0), hedges: kind === "read", probe: Object, arrival, sent: 0 };
    for (const [time, news, due] of looks) {
      for (const field of news.split(" ")) watch[field] = field === "earliest" ? 0 : time;
      assert.deepEqual([time, ...watch.look([terms], time)], [time, due], name);
    }
  }
});
