/*  cart.js - a shopping cart that needs no strong consistency: cart.js [ENDPOINT ...]
 *
 *  The cart is a set of events, one a line. `+ITEM TAG` adds an item, and `-ITEM TAG` removes the
 *  item with that tag. The union of two carts has the changes of both, in any order and however
 *  often it is repeated. So no device waits for another: the store keeps concurrent writes as
 *  siblings, and the client's `resolve` function merges them for each read.
 */
import { randomBytes } from "node:crypto";
import { Client } from "cartwheel";

const tag = () => randomBytes(4).toString("hex");
const key = `cart/${tag()}`;

/*  The merge: the sorted union of the lines of all siblings and of the change. */
const linesOf = (cart) => cart.toString().split("\n").slice(0, -1);
const unite = (siblings, change = []) =>
  [...new Set([...siblings.flatMap(linesOf), ...change])].sort().map((line) => `${line}\n`).join("");

/*  The lines that add an item that no other line removes. */
function left (cart) {
  const lines = linesOf(cart);
  return lines.filter((line) => line.startsWith("+") && !lines.includes(`-${line.slice(1)}`));
}
// The random tag keeps two cartons of milk apart.
const putIn = (...items) => items.map((item) => `+${item} ${tag()}`);
const takeOut = (cart, item) => left(cart).filter((line) => line.startsWith(`+${item} `)).map((line) => `-${line.slice(1)}`);
const items = (cart) => left(cart).map((line) => line.slice(1).split(" ")[0]).join(", ");

const endpoints = process.argv.length > 2 ? process.argv.slice(2) : [process.env.CARTWHEEL_NODE ?? "tcp://127.0.0.1:7101"];
const options = { resolve: (_key, _field, siblings) => unite(siblings) };
await using phone = new Client(endpoints, options);
await using laptop = new Client(endpoints.toReversed(), options);

let cart = await phone.update(key, (siblings) => unite(siblings, putIn("milk", "bread")));
console.log("the phone fills a cart:", items(cart.value));

// Both read, then both write with the context of their read. Neither write waits or fails.
const [onPhone, onLaptop] = await Promise.all([phone.get(key), laptop.get(key)]);
await Promise.all([
  phone.put(key, unite([onPhone.value], putIn("eggs")), { context: onPhone.context }),
  laptop.put(key, unite([onLaptop.value], [...putIn("apples"), ...takeOut(onLaptop.value, "milk")]), { context: onLaptop.context }),
]);
console.log("at the same time the phone adds eggs, and the laptop adds apples and takes out the milk");
console.log("the store keeps", (await phone.get(key)).values.length, "carts");

cart = await laptop.get(key);
console.log("whoever looks next unites them:", items(cart.value));
