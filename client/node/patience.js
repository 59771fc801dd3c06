/*  patience.js - how long a try waits before its call turns to another node. Times are in ms.
 *
 *  A try has the call's whole deadline (Dean and Barroso, The Tail at Scale). watch.js applies these
 *  limits meanwhile. They are those of libcartwheel, and tests/client/cases.json has examples.
 */
// @ts-check

/** @typedef {object} Limits
 *  @property {number} patience A node that sends nothing for so long is frozen.
 *  @property {number} upload that the request may need to reach the node
 *  @property {number} hedge Then a read goes to a second node too, and no node begins a plain write. 0: never.
 *  @property {number} stuck A node that finishes no work for so long is cut off. */

export const LARGE_BYTES = 32768;
const UPLOAD_BYTES_A_MS = 1000; // of a slow link
const [PATIENCE_MIN_MS, PATIENCE_MAX_MS] = [500, 1000];
const { floor, max, min } = Math;

/** `size` is the bytes written, and `mean` the node's usual time.
 *  @type {(timeout: number, kind: "read" | "plain" | "once" | "large", size: number, mean: number) => Limits} */
export function limitsOf (timeout, kind, size, mean) {
  const patience = floor(min(timeout / 3, max(PATIENCE_MIN_MS, min(timeout / 6, PATIENCE_MAX_MS))));
  const [upload, stuck, half] = [size / UPLOAD_BYTES_A_MS, min(3 * patience / 2, PATIENCE_MAX_MS), timeout / 2].map(floor);
  const hedge = kind === "read" || kind === "plain" ? max(patience, min(3 * mean, half)) : 0;
  return { patience, upload, hedge, stuck: kind === "large" ? max(stuck + 4 * upload, half) : stuck };
}
