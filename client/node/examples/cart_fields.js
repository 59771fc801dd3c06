/*  cart_fields.js - a shopping cart with a field for each article, and no merge function.
 *
 *  Two devices change it at the same time. Writes to different fields never conflict, and a put
 *  wins over a concurrent delete of its field. $CARTWHEEL_NODE names other nodes than the default
 *  one.
 */
// @ts-check
import { randomUUID } from "node:crypto";
import { Client } from "cartwheel";

const key = `cart/${randomUUID()}`;
const phone = new Client(undefined, { timeout: 10000 });
const laptop = new Client(undefined, { timeout: 10000 });

/** @param {Client} client */
async function show (client) {
  const articles = [...await client.getFields(key)];
  console.log("cart:", ...articles.map(([name, amount]) => `${name}=${amount}`));
}

await phone.setFields(key, new Map([["milk", "1"], ["bread", "1"]]));
await show(phone);

// Both read, and then each writes without having seen the other's change.
const onPhone = await phone.get(key, { fields: true });
const onLaptop = await laptop.get(key, { fields: true });
await Promise.all([
  phone.put(key, "6", { context: onPhone.context, field: "eggs" }),
  phone.put(key, "3", { context: onPhone.context, field: "milk" }),
  laptop.delete(key, onLaptop.context, { field: "milk" }),
  laptop.delete(key, onLaptop.context, { field: "bread" }),
]);
console.log("the phone wants 6 eggs and 3 milk, while the laptop removes milk and bread");
await show(laptop);
await laptop.remove(key);
phone.close();
laptop.close();
