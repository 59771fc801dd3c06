/*  session.js - a login session that ends by itself.
 *
 *  Each use writes it again with a new ttl, and the application never sweeps old sessions.
 *  Concurrent uses write equal values, which show as one. $CARTWHEEL_NODE names other nodes than
 *  the default one.
 */
// @ts-check
import { randomUUID } from "node:crypto";
import { setTimeout } from "node:timers/promises";
import { Client } from "cartwheel";

const key = `session/${randomUUID()}`;
const shop = new Client(undefined, { timeout: 10000 });

/** Greets the user, and has the session last for `ttl` seconds from now.
 *  @param {number} ttl */
async function visit (ttl) {
  const { value, context } = await shop.get(key);
  if (value !== null) await shop.put(key, value, { context, ttl });
  console.log(value === null ? "please log in" : `hello, ${value}`);
}

await shop.put(key, "anna", { ttl: 1800 }); // the login
await visit(1800);
await visit(1); // so that this example need not wait for half an hour
while (await shop.exists(key)) await setTimeout(100);
await visit(1800);
shop.close();
