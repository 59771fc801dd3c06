/*  peak_pages.mjs SIZE QUEUE_MS ENDPOINT... - the Node.js clients of peak_pages.py.
 *
 *  Each line of the input is the number of a page to store. Each line of the output has a number,
 *  and 1 if that page was stored, else 0.
 */
import { createInterface } from "node:readline";
import { Client } from "../../client/node/index.js";

const [size, queueTimeout, ...endpoints] = process.argv.slice(2);
const value = Buffer.alloc(Number(size));
const clients = endpoints.map(() => new Client(endpoints, { queueTimeout }));
console.log("ready");
for await (const number of createInterface({ input: process.stdin })) {
  clients[Math.floor(Math.random() * clients.length)].set(`page:${number.padStart(10, "0")}`, value, { ttl: 600 })
    .then(() => console.log(`${number} 1`), () => console.log(`${number} 0`));
}
