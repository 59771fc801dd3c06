/*  session.js - a login session that ends by itself, and whose logout holds.
 *
 *  Each use renews it with `expire`, which writes no value. Writing the value again would undo a
 *  logout at the same moment. The application never sweeps old sessions. $CARTWHEEL_NODE names
 *  other nodes than the default one.
 */
// @ts-check
import { randomUUID } from "node:crypto";
import { Client } from "cartwheel";

const IDLE_SECONDS = 1800;

/** Returns the token for the cookie. Each login has a new one.
 *  @param {Client} client @param {string} user */
export async function logIn (client, user) {
  const token = randomUUID();
  await client.put(`session/${token}`, user, { ttl: IDLE_SECONDS });
  return token;
}

/** Renews the session, and returns its user or null.
 *  @param {Client} client @param {string} token */
export async function visit (client, token) {
  const { value } = await client.get(`session/${token}`);
  return value && await client.expire(`session/${token}`, IDLE_SECONDS) ? `${value}` : null;
}

/** @param {Client} client @param {string} token */
export const logOut = (client, token) => client.remove(`session/${token}`);

/** @param {string | null} user */
const greet = (user) => console.log(user ? `hello, ${user}` : "please log in");

await using shop = new Client({ timeout: 10000 });
const cookie = await logIn(shop, "anna");
greet(await visit(shop, cookie));
greet(await visit(shop, cookie));
await logOut(shop, cookie);
greet(await visit(shop, cookie));
