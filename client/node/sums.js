/*  sums.js - the option `sum`: a value plus its counter, by the rule of messages/number.h. */
// @ts-check

/** @typedef {{ values: Uint8Array[], count?: number | bigint }} Part */

const DIGITS = 17; // of a fraction
const ONE = 10n ** BigInt(DIGITS);
const NUMBER = /^(?!-0$)(-?(?:0|[1-9]\d{0,18}))(?:\.(\d{1,17}))?$/;
const NUMBER_BYTES = 38;

/** @type {(number: bigint) => boolean} */
const fits = (number) => BigInt.asIntN(64, number) === number;

/** Returns the sum in digits, or the value itself if it is no number.
 *  @type {(value: Uint8Array, count: bigint) => Uint8Array} */
export function addCount (value, count) {
  const text = value.length <= NUMBER_BYTES ? Buffer.from(value).toString("latin1") : "";
  const [, whole, fraction = ""] = NUMBER.exec(text) ?? [];
  if (count === 0n || !whole || !fits(BigInt(whole))) return value;
  if (!fits(BigInt(whole) + count)) return Buffer.from(`${count < 0n ? -(2n ** 63n) : 2n ** 63n - 1n}`);
  const total = BigInt(whole + fraction.padEnd(DIGITS, "0")) + count * ONE;
  const size = total < 0n ? -total : total;
  const rest = `.${`${size % ONE}`.padStart(DIGITS, "0")}`.replace(/\.?0*$/, "");
  return Buffer.from(`${total < 0n ? "-" : ""}${size / ONE}${rest}`);
}

/** @type {<T extends Part>(part: T) => T} */
function summedPart (part) {
  const { values, count } = part;
  if (count === undefined) return part;
  const numbers = values.length > 0 ? values : [Buffer.from("0")];
  return { ...part, values: numbers.map((value) => addCount(value, BigInt(count))) };
}

/** Applies the option to a node's reply to a get.
 *  @type {(reply: Part & { fields?: Part[] }) => Part & { fields?: Part[] }} */
export const summed = (reply) => ({ ...summedPart(reply), fields: reply.fields?.map(summedPart) });
