/*  timeouts.js - how long a try waits before its call turns to another node. Times are in ms.
 *
 *  A try has the call's whole deadline (Dean and Barroso, The Tail at Scale). watch.js applies these
 *  limits meanwhile. They are those of libcartwheel, and tests/client/cases.json has examples.
 *
 *  A large plain write expires like a small one, plus the time of its upload. A client's *pace* is the
 *  time that it allows for each MB. It rises at once after a slow write, and falls gradually.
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
export const FIRST_PACE = 10000; // 0.8 Mbit/s
const PACE_BYTES = 1000000;
const PACE_FACTOR = 3; // An upload may take so many times as long as the last one.
const { floor, max, min } = Math;

/** `size` is the bytes written, and `mean` the node's usual time.
 *  @type {(timeout: number, kind: "read" | "plain" | "once" | "large", size: number, mean: number) => Limits} */
export function limitsOf (timeout, kind, size, mean) {
  const patience = floor(min(timeout / 3, max(PATIENCE_MIN_MS, min(timeout / 6, PATIENCE_MAX_MS))));
  const upload = floor(size / UPLOAD_BYTES_A_MS);
  const stuck = floor(min(3 * patience / 2, PATIENCE_MAX_MS));
  const half = floor(timeout / 2);
  const hedge = kind === "read" || kind === "plain" ? max(patience, min(3 * mean, half)) : 0;
  return { patience, upload, hedge, stuck: kind === "large" ? max(stuck + 4 * upload, half) : stuck };
}

/** The time to allow for a large write. `queued` is its bytes, and those of the unanswered requests before it.
 *  @type {(limits: Limits, pace: number, queued: number) => number} */
export const uploadOf = ({ upload }, pace, queued) => max(upload, floor(pace * queued / PACE_BYTES));

/** The pace after such a write was answered.
 *  @type {(pace: number, queued: number, took: number) => number} */
export const nextPace = (pace, queued, took) => max(pace - floor(pace / 4), floor(PACE_FACTOR * took * PACE_BYTES / queued));
