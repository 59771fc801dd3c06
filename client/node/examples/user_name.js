/*  user_name.js - a user name that only one account gets.
 *
 *  The value is the account's id. So after `unknown` or a crash, the same call tells whether the
 *  account has got the name. $CARTWHEEL_NODE names other nodes than the default one.
 */
// @ts-check
import { randomUUID } from "node:crypto";
import { Client } from "cartwheel";

/** Resolves to whether the account has the name.
 *  @param {Client} client @param {string} name @param {string} account */
export async function register (client, name, account) {
  const key = `user/${name}`;
  const holder = await client.create(key, account) ?? await client.get(key, { decided: true });
  return holder.value?.toString() === account;
}

await using shop = new Client({ timeout: 10000 });
const wanted = `anna${randomUUID()}`;
for (const who of ["17", "18", "17"]) {
  console.log(`account ${who}:`, await register(shop, wanted, who) ? "has the name" : "too late");
}
