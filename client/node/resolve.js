/*  resolve.js - the option `resolve`: one value for the siblings of a key or a field. It stores nothing. */
// @ts-check
import { bytesOf, refuse } from "./arguments.js";
import { CartwheelError } from "./error.js";
import { nameOf, RESOLVED } from "./reply.js";

/** @typedef {import("./index.js").Resolve} Resolve */

/** What a call does with siblings. Its own options go before the client's.
 *  @type {(options: { resolve?: unknown, newest?: unknown }, usual: Resolve) => Resolve} */
export function resolverOf ({ resolve, newest }, usual) {
  if (resolve === undefined || resolve === null) return newest === true || (newest === false && usual === "newest") ? false : usual;
  if (!isResolver(resolve)) return refuse("resolve", RESOLVERS, resolve);
  if (newest === true && typeof resolve === "function") throw new CartwheelError("bad_request", "resolve: give either a function or `newest`");
  return resolve;
}

export const RESOLVERS = 'a function (key, field, values) => value, or "newest"';

/** @param {unknown} given @returns {given is Resolve} */
export const isResolver = (given) => typeof given === "function" || given === "newest" || given === false;

/** @type {(values: Buffer[], times?: import("./index.js").Times[]) => Buffer} */
const newestOf = (values, times = []) =>
  values[times.reduce((best, one, index) => (one.written >= times[best].written ? index : best), 0)];

/** Gives the answer one `value` wherever it has siblings. For "newest", such an answer needs its `times`.
 *  @template {import("./index.js").Answer} T
 *  @param {T} answer @param {Resolve} resolve @param {{ key: Buffer, field?: Buffer }} request */
export async function resolved (answer, resolve, { key, field }) {
  if (!resolve) return answer;
  /** @type {[string | Buffer | null, Buffer[] & { times?: import("./index.js").Times[] }][]} */
  const parts = [[field ? nameOf(field) : null, answer.values], ...answer.fields];
  for (const [name, values] of parts) {
    if (values.length < 2) continue;
    const value = resolve === "newest" ? newestOf(values, values.times ?? answer.times) : await resolve(nameOf(key), name, [...values]);
    RESOLVED.set(values, bytesOf("what resolve returns", value));
  }
  return answer;
}
