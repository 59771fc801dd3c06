/*  reply.js - an answer about a key, with short forms of its values. */
import { CartwheelError } from "./error.js";

export const toBuffer = (bytes) => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);

function only (values) {
  if (values.length < 2) return values[0] ?? null;
  throw new CartwheelError("conflict", `the key has ${values.length} values, written by clients that had not seen each other's: ` +
    "`update` merges them, and `values` has them all");
}

/*  They are no fields: a copy, a comparison or JSON of a reply has what the node said. */
const SHORT = {
  found: { get () { return this.values.length > 0 || this.fields.size > 0 || this.count !== undefined; } },
  value: { get () { return only(this.values); } },
};
const NONE = { fields: { get: () => new Map() }, counts: { get: () => new Map() } };

/*  The name of a field is text, so that a Map finds it, unless its bytes are none. */
function nameOf (bytes) {
  const name = toBuffer(bytes);
  const text = name.toString();
  return Buffer.from(text).equals(name) ? text : name;
}

const valuesOf = ({ values }) => Object.defineProperty(values.map(toBuffer), "value", { get () { return only(this); } });

/*  `fields`: those of the node's reply, where it was asked for them. */
export function replyOf (found, fields) {
  if (fields === undefined) return Object.defineProperties(found, { ...SHORT, ...NONE });
  found.fields = new Map(fields.map((one) => [nameOf(one.name), valuesOf(one)]));
  found.counts = new Map(fields.filter((one) => one.count !== undefined).map((one) => [nameOf(one.name), one.count]));
  return Object.defineProperties(found, SHORT);
}
