/*  outlier.js - finds a node that is much slower than the others. Times are in ms.
 *
 *  The rule is that of libcartwheel, and tests/client/cases.json has examples. It reads no clock.
 */
// @ts-check
const [SLACK_MS, FACTOR] = [100, 3]; // A reply is late beyond this slack and so many times the best node's mean.
const [STRIKES, STRIKE_MS] = [4, 5000]; // So many late replies, with at most this time between them, make an outlier.
export const SLOW_MS = 20000;

/*  The times of one node's replies. */
export class Latency {
  means = [0, 0, 0, 0]; // by the class of request; 0: unknown
  slowUntil = 0;
  #strikes = 0;
  #struck = 0;

  /** After the node's return, one late reply is enough. @param {number} time */
  markSlow (time) {
    this.slowUntil = this.#struck = time + SLOW_MS;
    this.#strikes = STRIKES - 1;
  }

  /** Whether the node is slow, or was so lately that calls of that time may still be in flight. @param {number} time */
  wasSlow (time) {
    return this.slowUntil > 0 && time < this.slowUntil + STRIKE_MS;
  }

  /** Records a reply of the class `group`. Returns whether the node is an outlier.
   *  @type {(others: Latency[], group: number, ms: number, time: number) => boolean} */
  take (others, group, ms, time) {
    const took = Math.max(Math.floor(ms), 1);
    const mean = this.means[group] = this.means[group] ? (3 * this.means[group] + took) >> 2 : took;
    let [best] = others;
    for (const one of others) { // Its mean may date from a time when all nodes were slow.
      if (time >= one.slowUntil) one.means[group] = Math.min(one.means[group], FACTOR * mean);
      if (one.means[group] < best.means[group]) best = one;
    }
    if (!best || time < this.slowUntil || took <= SLACK_MS + FACTOR * best.means[group] || time - took < this.#struck) return false;
    this.#strikes = time - took <= this.#struck + STRIKE_MS ? this.#strikes + 1 : 1;
    this.#struck = time;
    if (this.#strikes >= STRIKES && time < best.slowUntil) best.slowUntil = best.#strikes = best.#struck = 0;
    return this.#strikes >= STRIKES;
  }
}
