/*  ranks.js - `top` and `rank`: gets with `ranks`, which show only the fields that are asked for.
 *
 *  The node sorts the fields, and counts its ranks from the lowest score. It does not send the
 *  scores, so they are computed here, by the rule of messages/score.h.
 */
// @ts-check
import { bytesOf, getRequest, lengthOf, only } from "./arguments.js";
import { namesOf, plainOf } from "./fields.js";
import { nameOf, toBuffer } from "./reply.js";

/** @typedef {{ name: Uint8Array, values: Uint8Array[], count?: number | bigint, rank: number }} Field */

const SORTED = "\xffz"; // The Redis gateway puts it before the name of a sorted set's member.
const RANK_MAX = 1000000; // in a request; no key has so many fields
const DECIMAL = /^(\d+(?:\.\d*)?|\.\d+)(?:e[+-]?\d+)?$/i;
const HEXADECIMAL = /^0x(?=\.?[\da-f])([\da-f]*)(?:\.([\da-f]*))?(?:p([+-]?\d+))?$/i;

/** Reads a number without a sign as C's strtod does. One that overflows is NaN. @type {(text: string) => number} */
function magnitudeOf (text) {
  if (/^inf(inity)?$/i.test(text)) return Infinity;
  const [, whole, fraction = "", exponent = "0"] = HEXADECIMAL.exec(text) ?? [];
  const power = Number(exponent) - 4 * fraction.length;
  const half = Math.trunc(power / 2); // The whole power may be out of range, although the number is not.
  const number = whole === undefined ? (DECIMAL.test(text) ? Number(text) : NaN) : Number(`0x${whole}${fraction}`) * 2 ** half * 2 ** (power - half);
  return Number.isFinite(number) ? number : NaN;
}

/** @type {(field: Field) => number} */
function scoreOf ({ values: [value], count = 0 }) {
  const text = value ? toBuffer(value).toString("latin1") : "";
  const magnitude = magnitudeOf(text.replace(/^[+-]/, "")) || 0;
  return (text.startsWith("-") ? -magnitude : magnitude) + Number(count);
}

/** @type {(key: unknown, options: object, names: Buffer[], ranks: object[]) => object} */
const requestOf = (key, options, names, ranks) => Object.assign(getRequest(key, { ...only(options, names), newest: true }), { ranks });

/** @type {(key: unknown, n: unknown, options: object) => object} */
export function topRequest (key, n, options) {
  const count = Math.min(lengthOf("n", n), RANK_MAX);
  return requestOf(key, options, [], count > 0 ? [{ first: -count, last: -1 }] : []);
}

/** @type {(key: unknown, name: unknown, options: object) => object} */
export const rankRequest = (key, name, options) =>
  requestOf(key, options, namesOf(new Set([bytesOf("name", name).toString("latin1")]), SORTED), []);

/** @type {(reply: { fields?: Field[] }) => [string | Buffer, number][]} */
export const topOf = ({ fields = [] }) => fields.toSorted((a, b) => b.rank - a.rank).map((field) => {
  const name = plainOf(toBuffer(field.name).toString("latin1"), SORTED);
  return [nameOf(Buffer.from(name, "latin1")), scoreOf(field)];
});

/** Of a name in both spellings, the better rank counts. @type {(reply: { fields?: Field[], omitted: number[] }) => number | null} */
export const rankOf = ({ fields = [], omitted }) =>
  (fields.length === 0 ? null : omitted[0] + fields.length - 1 - Math.max(...fields.map(({ rank }) => rank)));
