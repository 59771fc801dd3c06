/*  cart_fields.js - a shopping cart with a field for each article, and no merge function.
 *
 *  Writes to different fields never conflict, and a put wins over a concurrent delete of its field.
 *  A double click can leave two amounts in one field, so the reader asks for the newest.
 *  $CARTWHEEL_NODE names other nodes than the default one.
 */
// @ts-check
import { randomUUID } from "node:crypto";
import { Client } from "cartwheel";

/** @param {Client} client @param {string} cart @param {Record<string, string>} amounts */
export const choose = (client, cart, amounts) => client.setFields(cart, amounts);

/** @param {Client} client @param {string} cart */
export async function contents (client, cart) {
  const articles = await client.getFields(cart, { newest: true });
  return [...articles].map(([name, amount]) => `${name}=${amount}`).join(" ");
}

const key = `cart/${randomUUID()}`;
await using phone = new Client({ timeout: 10000 });
await using laptop = new Client({ timeout: 10000 });
await choose(phone, key, { milk: "1", bread: "1" });
console.log("cart:", await contents(phone, key));

// The laptop reads, and then writes without having seen the phone's change.
const { context } = await laptop.get(key, { fields: true });
await choose(phone, key, { eggs: "6", milk: "3" });
await laptop.write(key, ["milk", "bread"].map((field) => ({ op: "delete", field })), { context });
console.log("the phone wants 6 eggs and 3 milk, while the laptop removes milk and bread");
console.log("cart:", await contents(laptop, key));
await laptop.remove(key);
