/*  best_seller.js - counts the sales of books, with a field for each title.
 *
 *  Adds never conflict, and the client resends each so that it counts once. After the status
 *  `unknown` a sale was counted once or not at all: do not add it again. $CARTWHEEL_NODE names
 *  other nodes than the default one.
 */
// @ts-check
import { randomUUID } from "node:crypto";
import { Client } from "cartwheel";

const key = `sold/${randomUUID()}`;
const shop = new Client(undefined, { timeout: 10000 });
const kiosk = new Client(undefined, { timeout: 10000 });

await Promise.all([
  shop.add(key, 2, { field: "Emma" }),
  kiosk.add(key, 3, { field: "Dracula" }),
  kiosk.add(key, 4, { field: "Emma" }),
  shop.add(key, -1, { field: "Dracula" }), // a return
]);

const { counts } = await shop.get(key, { fields: true });
for (const [title, sold] of [...counts].sort((a, b) => b[1] - a[1])) console.log(`${sold} ${title}`);
await shop.remove(key);
shop.close();
kiosk.close();
