/*  test_format.mjs - the page's numbers, sizes and times, without a browser. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

// No package.json tells Node.js that the page's files are modules, but a data URL is always one.
const source = readFileSync(new URL("../../../../tools/gateways/web/page/format.js", import.meta.url));
const format = await import(`data:text/javascript;base64,${source.toString("base64")}`);

const CASES = {
  whole: [[0, "0"], [1234.5, "1,235"], [null, "–"], [undefined, "–"]],
  count: [[0, "key", "0 keys"], [1, "key", "1 key"], [1000, "key", "1,000 keys"]],
  latency: [[0, "–"], [250, "0.25"], [9990, "9.99"], [10000, "10.0"], [100000, "100"]],
  size: [[null, "–"], [0, "0 B"], [999, "999 B"], [1000, "1.0 KB"], [10240, "10 KB"],
    [1.5 * 2 ** 30, "1.5 GB"], [2 ** 60, "1024 PB"]],
  span: [[119, "119 s"], [120, "2 min"], [7199, "119 min"], [7200, "2 h"], [172799, "47 h"],
    [172800, "2 days"]],
  until: [[0, "0 s"], [Date.now() + 5.5 * 3600000, "5 h"]],
};

for (const [name, rows] of Object.entries(CASES)) {
  test(name, () => {
    for (const row of rows) assert.equal(format[name](...row.slice(0, -1)), row.at(-1), `${name} of ${row[0]}`);
  });
}
