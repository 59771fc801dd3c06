/*  best_seller.js - counts sold books, with a key for each hour and a field for each title.
 *
 *  Each add also sets the end of its key, so old hours go by themselves. Adds never conflict, and
 *  the client resends each so that it counts once. After the status `unknown` a sale was counted
 *  once or not at all: do not add it again. $CARTWHEEL_NODE names other nodes than the default one.
 */
// @ts-check
import { randomUUID } from "node:crypto";
import { Client } from "cartwheel";

const KEPT_SECONDS = 24 * 3600; // after the last sale of an hour

/** @param {string} store */
export const thisHour = (store) => `sold/${store}/${new Date().toISOString().slice(0, 13)}`;

/** @param {Client} client @param {string} hour @param {string} title @param {number} copies */
export const sell = (client, hour, title, copies) =>
  client.add(hour, copies, { field: title, ttl: KEPT_SECONDS });

const key = thisHour(randomUUID());
await using shop = new Client({ timeout: 10000 });
await using kiosk = new Client({ timeout: 10000 });
await Promise.all([
  sell(shop, key, "Emma", 2),
  sell(kiosk, key, "Dracula", 3),
  sell(kiosk, key, "Emma", 4),
  sell(shop, key, "Dracula", -1), // a return
]);

for (const [title, sold] of await shop.top(key, 10)) console.log(`${sold} ${title}`);
await shop.remove(key); // a reset: a sale at the same moment would stay
