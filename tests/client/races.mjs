/*  races.mjs ROUNDS - the races of tests/client/test_example_races.py, with the Node.js examples. */
import assert from "node:assert/strict";
import { sell, thisHour } from "../../client/node/examples/best_seller.js";
import { choose, contents } from "../../client/node/examples/cart_fields.js";
import { logIn, logOut, visit } from "../../client/node/examples/session.js";
import { Client } from "../../client/node/index.js";

const AT_ONCE = 10;
const nodes = process.env.CARTWHEEL_NODE.split(" ");
const [one, other] = [nodes[0], nodes.at(-1)].map((node) => new Client(node, { timeout: 30000 }));

async function race (name) {
  const token = await logIn(one, "anna");
  await Promise.all([visit(one, token), logOut(other, token)]);
  assert.equal(await visit(one, token), null);

  await Promise.all([choose(one, name, { milk: "1" }), choose(other, name, { milk: "2" })]);
  assert.match(await contents(one, name), /^milk=[12]$/);

  const hour = thisHour(name);
  await sell(one, hour, "Emma", 1000);
  await Promise.all([sell(one, hour, "Emma", 1), other.remove(hour)]);
  const left = await one.get(hour, { field: "Emma", times: true });
  assert.ok(!left.found || (left.count === 1 && left.ends), JSON.stringify(left));
}

let rounds = Number(process.argv[2]);
await Promise.all(Array.from({ length: AT_ONCE }, async () => {
  while (rounds > 0) await race(`node-${rounds--}`);
}));
