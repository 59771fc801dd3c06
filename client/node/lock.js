/*  lock.js - `withLock`: a lock that expires, made of decided gets and conditional writes.
 *
 *  The lock is its key, with a random token as the value. A decided get that shows the token settles
 *  each write in doubt. The lock's time counts from before its put was sent, so it ends here no later
 *  than at the nodes. Python's lock has the same steps.
 */
// @ts-check
import { randomBytes } from "node:crypto";
import { leaseOf, refuse, waitOf } from "./arguments.js";
import { PAUSE_MAX_MS, PAUSE_MS } from "./atomic.js";
import { CartwheelError } from "./error.js";
import { now, pause } from "./link.js";

/** @typedef {import("./index.js").Decided} Decided */
/** @typedef {import("./index.js").Lock} Lock */
/** @typedef {object} Store The calls on the lock's key.
 *  @property {() => Promise<Decided>} get
 *  @property {(token: Buffer, ttl: number, tag: Buffer) => Promise<Decided>} put
 *  @property {(tag: Buffer) => Promise<unknown>} delete
 *  @property {number} timeout of each request, in ms
 *  @property {() => boolean} isClosed
 *  @property {(sentence: string) => void} warn */

const [TTL_SECONDS, WAIT_MS] = [30, 5000];
const TRANSIENT = new Set(["unavailable", "timeout", "overloaded", "read_only", "no_node"]);
const UNSETTLED = new Set(["changed", "unknown"]); // A decided get shows whose the lock is.

const statusOf = (/** @type {unknown} */ error) => (error instanceof CartwheelError ? error.status : "");

/** Returns a function that pauses with exponential backoff and jitter, but not beyond `until`. */
function backoff () {
  let maxMs = PAUSE_MS / 2;
  return (/** @type {number} */ until) => pause(Math.max(Math.min((maxMs = Math.min(2 * maxMs, PAUSE_MAX_MS)) * Math.random(), until - now()), 0));
}

class Holder {
  #store;
  #name;
  #ttl;
  #token = Buffer.from(randomBytes(16).toString("hex"));
  /** @type {Buffer | null} The key's tag while it has the token; null: a get must tell. */
  #tag = null;
  #mayHold = false; // A put of the token may have been stored.
  #ends = 0; // Until then, a key that has the token keeps it.
  #revision = 0;
  /** @type {Promise<unknown>} The last `extend`. They take turns, and the release follows them. */
  #extending = Promise.resolve();

  /** @param {Store} store @param {string} name @param {number} ttl */
  constructor (store, name, ttl) {
    this.#store = store;
    this.#name = name;
    this.#ttl = ttl;
  }

  /** @template T @param {number} wait @param {(lock: Lock) => T} body */
  async run (wait, body) {
    const waitEnds = now() + wait;
    let result;
    try {
      // The body begins in the same turn of the event loop as this check.
      do await this.#acquire(waitEnds); while (now() >= this.#ends);
      const revision = () => this.#revision;
      result = await body({ get revision () { return revision(); }, extend: (ttl) => this.#queueExtend(ttl) });
    } catch (error) {
      await this.#release();
      throw error;
    }
    if (!await this.#release()) throw this.#lost();
    return result;
  }

  #lost () {
    return new CartwheelError("lock_lost", `the lock ${this.#name} has expired or was removed, so another client may have held it; ` +
      "give it a longer ttl, or call extend in time");
  }

  /** Whether a decided get has the token. @param {Decided} seen */
  #holds (seen) {
    const holds = seen.values.some((value) => value.equals(this.#token));
    if (holds) [this.#tag, this.#revision] = [seen.tag, seen.revision];
    return holds;
  }

  /** @param {number} ttl @param {Buffer} tag */
  async #put (ttl, tag) {
    const ends = now() + 1000 * ttl;
    this.#tag = null;
    try {
      const done = await this.#store.put(this.#token, ttl, tag);
      [this.#tag, this.#revision, this.#ends, this.#mayHold] = [done.tag, done.revision, ends, true];
    } catch (error) {
      if (statusOf(error) === "unknown") [this.#ends, this.#mayHold] = [this.#mayHold ? Math.min(this.#ends, ends) : ends, true];
      throw error;
    }
  }

  /** Returns once the key has the token. A write that is under way gets one time-out beyond the wait.
   *  @param {number} waitEnds */
  async #acquire (waitEnds) {
    const [rest, lastEnds] = [backoff(), waitEnds + this.#store.timeout];
    if (this.#mayHold && now() >= lastEnds) {
      throw new CartwheelError("timeout", `the ttl of the lock ${this.#name} had passed when the nodes granted it; give it a longer ttl`);
    }
    for (;;) {
      let until = waitEnds;
      try {
        const seen = await this.#store.get();
        const holds = this.#holds(seen);
        if (holds && now() < this.#ends) return;
        if (holds || !(seen.found || seen.hasFields)) return await this.#put(this.#ttl, seen.tag);
        if (now() >= until) throw this.#locked();
      } catch (error) {
        const status = statusOf(error);
        if (UNSETTLED.has(status) || this.#mayHold) until = lastEnds;
        const goesOn = (UNSETTLED.has(status) || TRANSIENT.has(status)) && now() < until && !this.#store.isClosed();
        if (!goesOn) throw status === "changed" ? this.#locked() : error;
      }
      await rest(until);
    }
  }

  #locked () {
    return new CartwheelError("locked", `another client holds the lock ${this.#name}; try again later, or with a longer wait`);
  }

  /** Makes a write on the key's tag, and again after `changed` or `unknown`. Returns false if the key lacks the token.
   *  @param {(tag: Buffer) => Promise<unknown>} write */
  async #whileHeld (write) {
    for (const [rest, until] = [backoff(), now() + this.#store.timeout]; ; await rest(until)) {
      if (!this.#tag) this.#holds(await this.#store.get());
      const tag = this.#tag;
      if (!tag) return false;
      this.#tag = null;
      try {
        await write(tag);
        return true;
      } catch (error) {
        if (!UNSETTLED.has(statusOf(error))) throw error;
        if (!this.#holds(await this.#store.get())) return false;
        if (now() >= until) throw statusOf(error) === "unknown" ? error : new CartwheelError("timeout", "other writes of the lock's key came first");
      }
    }
  }

  /** @param {import("./index.js").Numeric | undefined} ttl */
  async #queueExtend (ttl) {
    const seconds = leaseOf(ttl ?? this.#ttl);
    const extended = this.#extending.then(() => this.#whileHeld((tag) => this.#put(seconds, tag)));
    this.#extending = extended.catch(() => {});
    if (!await extended) throw this.#lost();
  }

  /** Returns false if the lock was lost before. It never throws. */
  async #release () {
    const ended = now();
    await this.#extending;
    if (!this.#mayHold) return true;
    const inTime = ended < this.#ends;
    let inDoubt = false; // Then the own delete may be why the token is gone.
    try {
      return await this.#whileHeld((tag) => this.#store.delete(tag).catch((error) => {
        inDoubt ||= statusOf(error) === "unknown";
        throw error;
      })) || (inDoubt && inTime);
    } catch (error) {
      this.#store.warn(`the lock ${this.#name} was not released, and ends with its ttl: ${error instanceof Error ? error.message : error}`);
      return inTime;
    }
  }
}

/** @template T
 *  @param {Store} store @param {Buffer} key @param {import("./index.js").LockOptions} options @param {(lock: Lock) => T} body */
export function withLock (store, key, { ttl, wait }, body) {
  if (typeof body !== "function") refuse("body", "a function, as in withLock(name, { ttl: 30 }, async (lock) => {})", body);
  return new Holder(store, JSON.stringify(`${key}`), leaseOf(ttl ?? TTL_SECONDS)).run(waitOf(wait ?? WAIT_MS), body);
}
