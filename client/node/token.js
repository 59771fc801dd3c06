/*  token.js - reads a user's token, like messages/credentials.h. */
import { randomInt } from "node:crypto";
import { decode } from "@msgpack/msgpack";
import { isTcp } from "./link.js";

const isKey = (key) => key instanceof Uint8Array && key.length === 32;

function fieldsOf (text) {
  try {
    return decode(Buffer.from(/^cwu1_([\w-]{2,4096})\s*$/.exec(text)[1], "base64url"), { maxArrayLength: 64 }) ?? {};
  } catch {
    return {};
  }
}

/*  Returns { server, secret, nodes, spare, local }. An error never quotes the token, which is secret. */
export function parseToken (text) {
  const { server, secret, nodes = [], spare = 0, local = 0 } = fieldsOf(text);
  if (isKey(server) && isKey(secret) && Array.isArray(nodes) && nodes.every(isTcp) && spare === (spare & 0xffff) &&
      Number.isInteger(local) && local >= 0 && local <= 64) {
    return { server, secret, nodes, spare, local };
  }
  throw new TypeError("token: not a token; copy the whole line that `cartwheel user add` has printed");
}

/** Returns a token's nodes, the `local` first ones in a random order, as in client/spread.h.
 *  @type {(token: { nodes: string[], local: number }) => string[]} */
export function shuffled ({ nodes, local }) {
  const order = [];
  for (const node of nodes.slice(0, local)) order.splice(randomInt(order.length + 1), 0, node);
  return [...order, ...nodes.slice(local)];
}

/*  Refuses a token or secret in place of a file or an endpoint, which a later error would quote. */
export function refuseMisplaced (values) {
  for (const [name, value] of Object.entries(values)) {
    if (/cw[su]1_[\w-]{43}/.test(String(value))) {
      throw new TypeError(`${name}: it has a token or a secret; pass a token as the option \`token\`, or in CARTWHEEL_TOKEN`);
    }
  }
}

/*  Returns the endpoints, and then their spare ports if the token has any. */
export function withSpares (endpoints, spare) {
  const spares = spare > 0 ? endpoints.filter((one) => isTcp(one) && Number(/\d+$/.exec(one)) + spare <= 0xffff) : [];
  return [...endpoints, ...spares.map((one) => one.replace(/\d+$/, (port) => Number(port) + spare))];
}
