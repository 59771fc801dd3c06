/*  lock.js - a lock that expires, with its fencing token.
 *
 *  A holder may stall until its lock has expired, and not notice. So the resource refuses a token
 *  below the highest that it has seen. After `unknown`, do not use the lock: it expires.
 *  $CARTWHEEL_NODE names other nodes than the default one.
 */
// @ts-check
import { randomUUID } from "node:crypto";
import { Client } from "cartwheel";

/** @typedef {import("cartwheel").Decided} Lock */

const LEASE_SECONDS = 60;

/** Resolves to null if the lock is taken. The reply's `revision` is the fencing token.
 *  @param {Client} client @param {string} name @param {string} holder */
export const acquire = (client, name, holder) =>
  client.create(`lock/${name}`, holder, { ttl: LEASE_SECONDS });

/** @param {Client} client @param {string} name @param {Lock} lock */
export const release = (client, name, lock) =>
  client.delete(`lock/${name}`, { ifUnchanged: lock.tag }).catch((error) => {
    // After `changed`, the lock has expired, and may have another holder.
    if (error.status !== "changed") throw error;
  });

let highest = 0;

/** The resource that the lock guards.
 *  @param {string} holder @param {Lock | null} lock */
function usePrinter (holder, lock) {
  if (!lock) return console.log(holder, "has to wait");
  highest = Math.max(highest, lock.revision);
  console.log(holder, lock.revision === highest ? "prints" : "is fenced off");
}

await using office = new Client({ timeout: 10000 });
const room = randomUUID();
const annas = await acquire(office, room, "anna");
usePrinter("anna", annas);
usePrinter("ben", await acquire(office, room, "ben"));
if (annas) await release(office, room, annas);
usePrinter("ben", await acquire(office, room, "ben"));
usePrinter("anna", annas);
