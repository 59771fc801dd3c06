/*  fields.js - converts a Map or a Set to the fields of a key, and fields to a Map. */
// @ts-check
import { bytesOf, refuse, valueOf } from "./arguments.js";
import { CartwheelError } from "./error.js";

/** @typedef {import("./index.js").Bytes} Bytes */
/** @typedef {{ field: Buffer, value: Buffer }} Write */

const NAME_BYTES = 255;

/** @type {(name: unknown, value: unknown) => Write} */
function writeOf (name, value) {
  const field = bytesOf("field", name);
  if (field.length >= 1 && field.length <= NAME_BYTES) return { field, value: valueOf(value) };
  throw new CartwheelError(field.length > 0 ? "too_large" : "bad_request",
    `field: it has 1 to ${NAME_BYTES} bytes, not ${field.length}`);
}

/** @type {(fields: ReadonlyMap<Bytes, Bytes> | Record<string, Bytes>) => Write[]} */
export function writesOfMap (fields) {
  const plain = Object.prototype.toString.call(fields) === "[object Object]";
  if (!(fields instanceof Map) && !plain) refuse("fields", "a Map or an object", fields);
  const pairs = fields instanceof Map ? [...fields] : Object.entries(fields);
  return pairs.map(([name, value]) => writeOf(name, value));
}

/** @type {(members: ReadonlySet<Bytes> | readonly Bytes[]) => Write[]} */
export function writesOfSet (members) {
  const fits = members instanceof Set || Array.isArray(members);
  if (!fits) refuse("members", "a Set or an array", members);
  return [...members].map((name) => writeOf(name, ""));
}

/** @type {(answer: import("./index.js").Answer) => Map<string | Buffer, Buffer>} */
export function mapOf ({ fields }) {
  const map = new Map();
  for (const [name, values] of fields) {
    if (values.length > 1) {
      throw new CartwheelError("conflict", `the field ${JSON.stringify(`${name}`)} has ` +
        `${values.length} values: \`update\` with \`field\` merges them, and \`get\` shows them all`);
    }
    if (values.length === 1) map.set(name, values[0]);
  }
  return map;
}
