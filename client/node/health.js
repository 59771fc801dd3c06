/*  health.js - a circuit breaker for one node. It reads no clock, and times are in ms.
 *
 *  Nothing else marks a node as bad. client/README.md shows the states, and tests/client/cases.json has examples.
 */
// @ts-check
import { Latency } from "./outlier.js";

/** @typedef {"success" | "failure" | "stall" | "silence" | "life" | "stranger" | "member"} Observation */

/*  From best to worst. A node's state is the worst one that holds. */
export const [UP, SLOW, BACKING_OFF, EJECTED, UNRESPONSIVE, FOREIGN] = [0, 1, 2, 3, 4, 5];
const BACKOFF_MS = 500; // doubled by each further failure ...
const DOUBLINGS = 5; // ... up to 16 s

export class Health {
  latency = new Latency();
  failures = 0; // since the last success
  unresponsive = false;
  #backoffUntil = 0;
  #ejected = false; // for this backoff
  #foreign = false;

  /** @type {(seen: Observation, time: number) => void} */
  observe (seen, time) {
    if (seen === "success") this.failures = this.#backoffUntil = 0;
    if (seen === "success" || seen === "life" || seen === "silence") this.unresponsive = seen === "silence";
    else if (seen === "stranger" || seen === "member") this.#foreign = seen === "stranger";
    else if (time < this.#backoffUntil) this.#ejected ||= seen === "stall"; // Concurrent failures count as one.
    else {
      this.#backoffUntil = time + BACKOFF_MS * 2 ** Math.min(this.failures++, DOUBLINGS);
      this.#ejected = seen === "stall";
    }
  }

  /** @param {number} time */
  state (time) {
    if (this.#foreign) return FOREIGN;
    if (this.unresponsive) return UNRESPONSIVE;
    if (time < this.#backoffUntil) return this.#ejected ? EJECTED : BACKING_OFF;
    return time < this.latency.slowUntil ? SLOW : UP;
  }
}
