/*  scripted.mjs - a client whose links answer from a list of replies, without sockets. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { Client } from "../../../client/node/index.js";
import { Link } from "../../../client/node/link.js";

export const table = (name) => JSON.parse(readFileSync(new URL("../cases.json", import.meta.url)))[name];
export const bytes = (text) => Buffer.from(text);
export const SILENT = null;
export const STORED = { status: "ok", context: bytes("stored"), acks: 2 };
export const found = (values = [], more = {}) =>
  ({ status: values.length > 0 || more.fields ? "ok" : "not_found", values: values.map(bytes), context: bytes("read"), ...more });
export const choice = (more = {}) => ({ suits: true, homes: [], asked: new Set(), reached: new Set(), ...more });
export const refusal = (status, more = {}) => ({ status, message: "told to say so", ...more });

/*  Resolves to the call's result or error as `end`, the index of each try's node as `asked`, and
 *  `sent`, which lists one field of all tries. A reply may be a function of the requests so far. */
export async function run (call, replies, count = 1, options = {}) {
  const endpoints = Array.from({ length: count }, (_, index) => `tcp://10.0.0.${index}:7101`);
  const [left, requests, asked] = [[...replies], [], []];
  Link.prototype.exchange = async function (request) {
    requests.push(request);
    asked.push(endpoints.indexOf(this.endpoint));
    assert.ok(left.length > 0, `one ${request.op} too many`);
    const next = left.shift();
    return { reply: (typeof next === "function" ? next(requests) : next) ?? undefined, sent: true, heldUp: 0 };
  };
  const client = new Client(endpoints, { timeout: 60000, discovery: false, ...options });
  const end = await call(client).catch((error) => (error.name === "CartwheelError" ? error : Promise.reject(error)));
  client.close();
  assert.equal(left.length, 0, "replies were not asked for");
  const shown = (value) => (Buffer.isBuffer(value) ? value.toString("latin1") : value ?? null);
  return { end, asked, status: end instanceof Error ? end.status : "ok", sent: (name) => requests.map((one) => shown(one[name])) };
}
