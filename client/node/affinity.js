/*  affinity.js - the rule that says which cluster a client belongs to.
 *
 *  It is a pure function of a *cluster check*: what the given addresses and the learned members answer
 *  at one time. client/routing/affinity.h is the same in C, where it also covers a service's start.
 */

/** @typedef {{ id: string, name: string }} Identity An empty name is not known. */

const WAIT_MS = 30000; // for a silent given address, which may have the own cluster
const AVOIDED = 16; // Beyond that, the oldest is forgotten.

/** @type {Record<string, string>} */
export const MEANINGS = {
  stays: "such an address is skipped; correct the given addresses",
  follows: "no member answers, so it follows its given addresses",
  waits: "no member answers, and it waits 30 s for its silent addresses before it follows the others",
  refuses: "no member answers; start one, or correct the given addresses",
  avoids: "no member answers, and that cluster was left or skipped before; start a member, or replace the " +
    "addresses that lead there",
  split: "no member answers; start one, or give addresses of one cluster only",
};

export class Affinity {
  /** @type {string[]} the ids of the clusters that it has left or skipped, the oldest first */
  avoided = [];
  followAt = 0; // the end of the wait, or 0; any answer of `own` may clear it

  /** @param {Identity} own */
  constructor (own) {
    this.own = own;
  }

  /** @type {(id: string) => void} */
  #avoid (id) {
    this.avoided = [...this.avoided.filter((one) => one !== id), id].filter((one) => one !== this.own.id).slice(-AVOIDED);
  }

  /** Returns a key of MEANINGS, or `silent`. `given` has null for each silent address. With `refused`, a node
   *  is overloaded or refuses the token, and may well be a member.
   *  @type {(given: (Identity | null)[], memberAnswers: boolean, time: number, refused?: boolean) => string} */
  decide (given, memberAnswers, time, refused = false) {
    const followAt = this.followAt || time + WAIT_MS;
    this.followAt = 0;
    const found = new Map(given.flatMap((one) => (one ? [[one.id, one]] : [])));
    if (memberAnswers || found.has(this.own.id)) {
      for (const id of found.keys()) this.#avoid(id);
      return "stays";
    }
    if (refused) return "stays";
    if (found.size !== 1) return found.size > 0 ? "split" : "silent";
    const [other] = found.values();
    if (given.includes(null) && (!other.name || other.name !== this.own.name)) return "refuses";
    if (given.includes(null) && this.avoided.includes(other.id)) return "avoids";
    if (given.includes(null) && time < followAt) {
      this.followAt = followAt;
      return "waits";
    }
    const left = this.own;
    this.own = other;
    this.#avoid(left.id);
    return "follows";
  }
}
