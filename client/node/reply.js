/*  reply.js - a reply about a key, with convenience accessors. */
import { CartwheelError } from "./error.js";

export const toBuffer = (bytes) => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);

function only (values) {
  if (values.length < 2) return values[0] ?? null;
  throw new CartwheelError("conflict", `the key has ${values.length} values, written by clients that had not seen each other's: ` +
    "`update` merges them, and `values` has them all");
}

/*  Not enumerable, so that a copy, a comparison or the JSON of a reply has only the node's data. */
const SHORT = {
  found: { get () { return this.values.length > 0 || this.fields.size > 0 || this.count !== undefined; } },
  value: { get () { return only(this.values); } },
};
const NONE = { fields: { get: () => new Map() }, counts: { get: () => new Map() } };

/*  A field's name as a string, so that a Map finds it; a Buffer if it is not UTF-8. */
function nameOf (bytes) {
  const name = toBuffer(bytes);
  const text = name.toString();
  return Buffer.from(text).equals(name) ? text : name;
}

const valuesOf = ({ values }) => Object.defineProperty(values.map(toBuffer), "value", { get () { return only(this); } });

/*  `fields` is the list in the node's reply, if the request asked for it. */
export function replyOf (found, fields) {
  if (fields === undefined) return Object.defineProperties(found, { ...SHORT, ...NONE });
  found.fields = new Map(fields.map((one) => [nameOf(one.name), valuesOf(one)]));
  found.counts = new Map(fields.filter((one) => one.count !== undefined).map((one) => [nameOf(one.name), one.count]));
  return Object.defineProperties(found, SHORT);
}
