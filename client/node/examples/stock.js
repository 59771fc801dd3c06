/*  stock.js - a stock that never goes below zero.
 *
 *  After `unknown`, the items were taken once or never. To sell them again may take them twice, but
 *  never takes more than there are. $CARTWHEEL_NODE names other nodes than the default one.
 */
// @ts-check
import { randomUUID } from "node:crypto";
import { Client } from "cartwheel";

/** Takes the items from the stock, if it has enough.
 *  @param {Client} client @param {string} article @param {number} wanted */
export async function sell (client, article, wanted) {
  const { acks } = await client.update(`stock/${article}`, (values) => {
    const left = values.length > 0 ? Math.min(...values.map(Number)) : 0;
    return left >= wanted ? `${left - wanted}` : null;
  }, { atomic: true });
  return acks > 0;
}

await using shop = new Client({ timeout: 10000 });
const book = randomUUID();
await shop.create(`stock/${book}`, "3");
for (const copies of [2, 2, 1]) {
  console.log(`${copies} wanted:`, await sell(shop, book, copies) ? "sold" : "too few left");
}
