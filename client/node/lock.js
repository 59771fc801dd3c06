/*  lock.js - `withLock`: a lock that expires, made of decided gets and conditional writes.
 *
 *  The lock is its key, with a random token as the value. A decided get that shows the token settles
 *  each write in doubt. The lock's time counts from before its put was sent, so it ends here no later
 *  than at the nodes. Python's lock has the same steps, and both follow one table in tests/client/cases.json.
 */
// @ts-check
import { randomBytes } from "node:crypto";
import { checkOptions, leaseOf, refuse, waitOf } from "./arguments.js";
import { PAUSE_MAX_MS, PAUSE_MS } from "./atomic.js";
import { now, pause } from "./clock.js";
import { CartwheelError } from "./error.js";
import { Report } from "./report.js";

/** @typedef {import("./index.js").Decided} Decided */
/** @typedef {import("./index.js").Lock} Lock */
/** @typedef {object} Caller The public call that a request belongs to. By default it is `withLock`, without its signal.
 *  @property {AbortSignal | undefined} [signal]
 *  @property {Report | null} [report] */
/** @typedef {object} Store The calls on the lock's key.
 *  @property {(caller?: Caller) => Promise<Decided>} get
 *  @property {(token: Buffer, ttl: number, tag: Buffer, caller: Caller) => Promise<Decided>} put
 *  @property {(tag: Buffer) => Promise<unknown>} delete
 *  @property {number} timeout of each request, in ms
 *  @property {() => boolean} isClosed
 *  @property {(sentence: string) => void} warn */

const [TTL_SECONDS, WAIT_MS] = [30, 5000];
const TRANSIENT = new Set(["unavailable", "timeout", "overloaded", "read_only", "no_node"]);
const UNSETTLED = new Set(["changed", "unknown"]); // A decided get shows whose the lock is.

const statusOf = (/** @type {unknown} */ error) => (error instanceof CartwheelError ? error.status : "");

/** Exponential backoff with jitter, until `ends`. An unsettled write gets one time-out more.
 *  Returns a function that pauses before the next try, or throws the error if none follows.
 *  @type {(store: Store, ends: number, signal?: AbortSignal) => (error: unknown, unsettled?: boolean) => Promise<unknown>} */
function retries (store, ends, signal) {
  let maxMs = PAUSE_MS / 2;
  return (error, unsettled = false) => {
    signal?.throwIfAborted();
    const status = statusOf(error);
    const left = ends + (unsettled || UNSETTLED.has(status) ? store.timeout : 0) - now();
    if (left <= 0 || !(status === "locked" || UNSETTLED.has(status) || TRANSIENT.has(status)) || store.isClosed()) throw error;
    maxMs = Math.min(2 * maxMs, PAUSE_MAX_MS);
    return pause(Math.min(maxMs * Math.random(), left), { signal });
  };
}

class Holder {
  #store;
  #key;
  #name;
  #ttl;
  #token = Buffer.from(randomBytes(16).toString("hex"));
  /** @type {Buffer} The key's last known tag. */
  #tag = Buffer.alloc(0);
  #mayHold = false; // A put of the token may have been stored.
  #isGone = false; // The lock was lost or released.
  #ends = 0; // Until then, a key that has the token keeps it.
  #revision = 0;
  /** @type {Promise<unknown>} The last `extend`. They take turns, and the release follows them. */
  #extending = Promise.resolve();

  /** @param {Store} store @param {Buffer} key @param {number} ttl */
  constructor (store, key, ttl) {
    this.#store = store;
    this.#key = key;
    this.#name = JSON.stringify(`${key}`);
    this.#ttl = ttl;
  }

  /** The signal ends only the wait: a lock that may be held is still released.
   *  @template T @param {number} wait @param {(lock: Lock) => T} body @param {AbortSignal} [signal] */
  async run (wait, body, signal) {
    const retry = retries(this.#store, now() + wait, signal);
    let result;
    try {
      // The body begins in the same turn of the event loop as this check.
      do await this.#acquire(retry, signal); while (now() >= this.#ends);
      signal?.throwIfAborted();
      const revision = () => this.#revision;
      result = await body({ get revision () { return revision(); }, extend: (ttl, options = {}) => this.#reportExtend(ttl, options) });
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

  /** After `changed` or `unknown`, whether a decided get shows that the key lacks the token. @param {unknown} error @param {Caller} [caller] */
  async #lacksToken (error, caller) {
    return UNSETTLED.has(statusOf(error)) && this.#store.get(caller).then((seen) => !this.#holds(seen), () => false);
  }

  /** Returns if the lock now holds. While a put is in doubt, the earlier end counts.
   *  @param {number} ttl @param {Buffer} tag @param {Caller} caller */
  async #put (ttl, tag, caller) {
    const ends = now() + 1000 * ttl;
    this.#tag = tag;
    try {
      const done = await this.#store.put(this.#token, ttl, tag, caller);
      [this.#tag, this.#revision, this.#ends, this.#mayHold] = [done.tag, done.revision, ends, true];
    } catch (error) {
      if (statusOf(error) === "unknown") [this.#ends, this.#mayHold] = [this.#mayHold ? Math.min(this.#ends, ends) : ends, true];
      throw error;
    }
    if (now() < ends) return;
    throw new CartwheelError("timeout", `the ttl of the lock ${this.#name} had passed when the nodes granted it; give it a longer ttl`);
  }

  /** Returns once the key has the token. @param {ReturnType<typeof retries>} retry @param {AbortSignal} [signal] */
  async #acquire (retry, signal) {
    for (;;) {
      try {
        const seen = await this.#store.get({ signal });
        const holds = this.#holds(seen);
        if (holds && now() < this.#ends) return;
        if (holds || !(seen.found || seen.hasFields)) return await this.#put(this.#ttl, seen.tag, { signal });
        this.#mayHold = false;
        throw this.#locked();
      } catch (error) {
        await (statusOf(error) === "changed" ? retry(this.#locked(), true) : retry(error, this.#mayHold));
      }
    }
  }

  #locked () {
    return new CartwheelError("locked", `another client holds the lock ${this.#name}; try again later, or with a longer wait`);
  }

  /** After `unknown` it puts again, because a get does not show which put has stored the token.
   *  @param {number} ttl @param {Caller} caller */
  async #extend (ttl, caller) {
    for (const retry = retries(this.#store, now() + this.#store.timeout); !this.#isGone;) {
      try {
        return await this.#put(ttl, this.#tag, caller);
      } catch (error) {
        if (caller.signal?.aborted) throw error;
        if (await this.#lacksToken(error, caller)) this.#isGone = true;
        else await retry(error);
      }
    }
    throw this.#lost();
  }

  /** @param {import("./index.js").Numeric | undefined} ttl @param {import("./index.js").Abortable} options */
  #reportExtend (ttl, options) {
    const report = Report.begin("extend", this.#key);
    const result = this.#queueExtend(ttl, options, report);
    return report ? report.follow(result, options?.signal) : result;
  }

  /** @param {import("./index.js").Numeric | undefined} ttl @param {import("./index.js").Abortable} options @param {Report | null} report */
  async #queueExtend (ttl, options, report) {
    checkOptions("extend", options, []);
    const seconds = leaseOf(ttl ?? this.#ttl);
    const extended = this.#extending.then(() => this.#extend(seconds, { signal: options.signal, report }));
    this.#extending = extended.catch(() => {});
    await extended;
  }

  /** Returns false if the lock was lost before. It never throws. A delete on the tag of a put in doubt
   *  also keeps that put from being stored later. */
  async #release () {
    const ended = now();
    await this.#extending;
    if (this.#isGone || !this.#mayHold) return false;
    this.#isGone = true;
    const [inTime, retry] = [ended < this.#ends, retries(this.#store, now() + this.#store.timeout)];
    try {
      for (let inDoubt = false; ;) { // If so, the own delete may be why the token is gone.
        try {
          await this.#store.delete(this.#tag);
          return true;
        } catch (error) {
          inDoubt ||= statusOf(error) === "unknown";
          if (await this.#lacksToken(error)) return inDoubt && inTime;
          await retry(error);
        }
      }
    } catch (error) {
      this.#store.warn(`the lock ${this.#name} was not released, and ends with its ttl: ${error instanceof Error ? error.message : error}`);
      return inTime;
    }
  }
}

/** @template T
 *  @param {Store} store @param {Buffer} key @param {import("./index.js").LockOptions} options @param {(lock: Lock) => T} body */
export function withLock (store, key, { ttl, wait, signal }, body) {
  if (typeof body !== "function") refuse("body", "a function, as in withLock(name, { ttl: 30 }, async (lock) => {})", body);
  return new Holder(store, key, leaseOf(ttl ?? TTL_SECONDS)).run(waitOf(wait ?? WAIT_MS), body, signal ?? undefined);
}
