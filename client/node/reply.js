/*  reply.js - a reply about a key, with convenience accessors. */
import { CartwheelError } from "./error.js";

export const toBuffer = (bytes) => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);

/** @type {WeakMap<Buffer[], Buffer>} The one value that resolve.js has made of a list of siblings. */
export const RESOLVED = new WeakMap();

const OMITS = Symbol("omits"); // The key has something, which a get with `only` may have left out.

function only (values) {
  if (values.length < 2) return values[0] ?? null;
  if (RESOLVED.has(values)) return RESOLVED.get(values);
  throw new CartwheelError("conflict", `the key has ${values.length} values, written by clients that had not seen each other's: ` +
    "give the client the option `resolve`; `update` merges them, `newest` picks one, and `values` has them all");
}

function json () { return JSON.parse(this.value?.toString() ?? "null"); }
/*  These members are not enumerable, so that a copy, a comparison or the JSON of a reply has only the node's data. */
const TEXT = { text: { get () { return this.value?.toString() ?? null; } }, json: { value: json } };
const FIELD = { ...TEXT, value: { get () { return only(this); } } };
const SHORT = {
  ...TEXT,
  found: { get () { return this.values.length > 0 || this.fields.size > 0 || this.count !== undefined || OMITS in this; } },
  value: { get () { return only(this.values); } },
};
const FIELDLESS = { ...SHORT, fields: { get: () => new Map() }, counts: { get: () => new Map() } };

/*  A field's name as a string, so that a Map finds it; a Buffer if it is not UTF-8. */
export function nameOf (bytes) {
  const name = toBuffer(bytes);
  const text = name.toString();
  return Buffer.from(text).equals(name) ? text : name;
}

function valuesOf ({ values, times }) {
  const list = Object.defineProperties(values.map(toBuffer), FIELD);
  return times ? Object.assign(list, { times }) : list;
}

export const replyOf = (found) => Object.defineProperties(found, found.fields ? SHORT : FIELDLESS);

/** Throws if only fallbacks have answered the read, which must have no floor (client/dispatch/prior_read.h).
 *  @param {import("./index.js").Reply} seen */
export function requireOwner (seen) {
  if (!seen.noOwner && !seen.stale) return seen;
  throw new CartwheelError("unavailable", "the reply is stale, so fields may be missing; try " +
    "again when the owners of the key are reachable");
}

/*  Converts a node's reply. `toCount` is Number or BigInt. */
export function answerOf (request, reply, toCount) {
  const { values = [], context, acks = 0, stale, explain, count, times = [], fields = [] } = reply;
  const found = {
    values: values.map(toBuffer), context: toBuffer(context), acks, stale: stale === true, explain,
    count: count === undefined ? count : toCount(count),
  };
  if (request.times) Object.assign(found, { times, ends: reply.ends });
  if (request.decided || request.if_unchanged) {
    Object.assign(found, { tag: toBuffer(reply.tag), revision: Number(reply.revision) });
  }
  if (reply.has_fields === true) found.hasFields = true;
  if (request.only && reply.status === "ok") found[OMITS] = true;
  if (reply.catching_up === true) found.catchingUp = true;
  if (reply.no_owner === true) found.noOwner = true;
  if (request.fields || request.only || request.changes) {
    found.fields = new Map(fields.map((one) => [nameOf(one.name), valuesOf(one)]));
    found.counts = new Map(fields.filter((one) => one.count !== undefined)
      .map((one) => [nameOf(one.name), toCount(one.count)]));
  }
  request.changes?.filter(({ op }) => op === "add").forEach(({ field }, index) => {
    if (field) found.counts.set(nameOf(field), toCount(reply.counts[index]));
    else found.count = toCount(reply.counts[index]);
  });
  return replyOf(found);
}
