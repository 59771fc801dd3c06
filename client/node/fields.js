/*  fields.js - converts a Map or a Set to changes of a key's fields, and fields to a Map. */
// @ts-check
import { bytesOf, isObject, newPutId, refuse, valueOf, writeRequest } from "./arguments.js";
import { CartwheelError } from "./error.js";
import { nameOf, RESOLVED } from "./reply.js";
import { LARGE_BYTES } from "./timeouts.js";

/** @typedef {import("./index.js").Bytes} Bytes */
/** @typedef {import("./index.js").Change} Change */

const NAME_BYTES = 255;
const MEMBER = "\xffs"; // The Redis gateway puts it before the name of a set's member.
const CHANGES = 4096; // in one write; the manual of `setFields` names this number

/** Checks a field's name. Returns it with a character for each byte, so that a Map finds it.
 *  @type {(name: unknown, least?: number) => string} */
function idOf (name, least = 1) {
  const field = bytesOf("field", name);
  if (field.length >= least && field.length <= NAME_BYTES) return field.toString("latin1");
  throw new CartwheelError(field.length > 0 ? "too_large" : "bad_request",
    `field: it has 1 to ${NAME_BYTES} bytes, not ${field.length}`);
}

/** @type {(argument: string, names: ReadonlySet<Bytes> | readonly Bytes[], least?: number) => Set<string>} */
export function idsOf (argument, names, least = 1) {
  const fits = names instanceof Set || Array.isArray(names);
  if (!fits) refuse(argument, "a Set or an array", names);
  return new Set([...names].map((name) => idOf(name, least)));
}

/** The fields in which a member of this name may be stored.
 *  @type {(id: string, prefix?: string) => string[]} */
const spellingsOf = (id, prefix = MEMBER) => [id, prefix + id].filter((one) => one.length <= NAME_BYTES);

/** A field's name without the prefix of a member.
 *  @type {(id: string, prefix?: string) => string} */
export const plainOf = (id, prefix = MEMBER) => (id.startsWith(prefix) ? id.slice(prefix.length) : id);

/** The same for several names, as a get takes them.
 *  @type {(ids: Set<string>, prefix?: string) => Buffer[]} */
export const namesOf = (ids, prefix) => [...ids].flatMap((id) => spellingsOf(id, prefix)).filter(Boolean).map((id) => Buffer.from(id, "latin1"));

/** Whether a get that names these fields is a small request, as each read must be.
 *  @type {(names: Buffer[]) => boolean} */
export const areFew = (names) => names.reduce((sum, name) => sum + 2 + name.length, 0) < LARGE_BYTES;

/** @type {(answer: import("./index.js").Answer) => Set<string | Buffer>} */
export function setOf ({ fields }) {
  const ids = [...fields.keys()].map((name) => plainOf(idOf(name)));
  return new Set([...new Set(ids)].map((id) => nameOf(Buffer.from(id, "latin1"))));
}

/** @type {(id: string, value: Bytes, ttl: number | false) => Change} */
const putOf = (id, value, ttl) => ({
  op: "put", field: Buffer.from(id, "latin1"), value: valueOf(value), ...ttl !== false && { ttl },
});

/** @type {(fields: ReadonlyMap<Bytes, Bytes> | Record<string, Bytes>, ttl: number) => Change[]} */
export function putsOfMap (fields, ttl) {
  if (!(fields instanceof Map) && !isObject(fields)) refuse("fields", "a Map or an object", fields);
  const pairs = fields instanceof Map ? [...fields] : Object.entries(fields);
  const values = new Map(pairs.map(([name, value]) => [idOf(name), value]));
  return [...values].map(([id, value]) => putOf(id, value, ttl));
}

/** @type {(members: ReadonlySet<Bytes> | readonly Bytes[], ttl: number) => Change[]} */
export const putsOfSet = (members, ttl) =>
  [...idsOf("members", members)].map((id) => putOf(id, "", ttl));

/** Deletes of those of the fields that the answer has, in either spelling.
 *  @type {(ids: Set<string>, answer: import("./index.js").Answer) => Change[]} */
export function deletesOf (ids, { fields }) {
  const wanted = new Set([...ids].flatMap((id) => spellingsOf(id)));
  return [...fields.keys()].map((name) => idOf(name)).filter((id) => wanted.has(id))
    .map((id) => ({ op: "delete", field: Buffer.from(id, "latin1") }));
}

/** How many of the names the answer has, in either spelling.
 *  @type {(ids: Set<string>, answer: import("./index.js").Answer) => number} */
export function countPresent (ids, { fields }) {
  const stored = new Set([...fields.keys()].map((name) => idOf(name)));
  return [...ids].filter((id) => spellingsOf(id).some((one) => stored.has(one))).length;
}

/** Sends the changes as one `write`, and removes them from the array as they are stored. They take
 *  several requests if one message cannot hold them. `putIds` has the put id of each part that was
 *  sent, so that its repeat counts as a resend.
 *  @type {(key: Bytes, changes: Change[], options: object,
 *    send: (request: object) => Promise<unknown>, putIds?: Map<string, Buffer>) => Promise<void>} */
export async function drain (key, changes, options, send, putIds = new Map()) {
  for (let most = CHANGES; changes.length > 0;) {
    const next = changes.slice(0, most);
    const place = `${changes.length} ${next.length}`;
    const putId = putIds.get(place) ?? newPutId();
    putIds.set(place, putId);
    const { changes: part, ...common } = writeRequest(key, next, { ...options, putId });
    try {
      await send(part.length > 1 ? { ...common, changes: part } : { ...common, ...part[0] });
      changes.splice(0, most);
    } catch (error) {
      const { reason } = /** @type {CartwheelError} */ (error);
      if (part.length === 1 || reason !== "oversized_write") throw error;
      most = Math.ceil(part.length / 2);
    }
  }
}

/** @type {(answer: import("./index.js").Answer) => Map<string | Buffer, Buffer>} */
export function mapOf ({ fields }) {
  const map = new Map();
  for (const [name, values] of fields) {
    if (values.length > 1 && !RESOLVED.has(values)) {
      throw new CartwheelError("conflict", `the field ${JSON.stringify(`${name}`)} has ` +
        `${values.length} values: give the client the option \`resolve\`; \`newest\` picks one, ` +
        "`update` with `field` merges them, and `get` shows them all");
    }
    if (values.length > 0) map.set(name, values.value);
  }
  return map;
}
