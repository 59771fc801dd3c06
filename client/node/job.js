/*  job.js - what the requests of one public call share: its place in order.js, its signal, and its report.
 *
 *  An aborted call rejects at once. Its steps end at their next `check`, and send nothing more.
 *
 *  An update keeps its place while its merge function runs, so a call that this function makes must
 *  not wait behind any update. On a key that has one, such calls keep their order only among themselves.
 */
// @ts-check
import { AsyncLocalStorage } from "node:async_hooks";
import { addAbortListener } from "node:events";
import { now, Timer } from "./clock.js";
import { CartwheelError } from "./error.js";
import { Place } from "./order.js";

/** @typedef {Map<string, import("./order.js").Line>} Lines */
/** @typedef {object} Shared What the jobs of one client share.
 *  @property {import("./turns.js").Turns} turns
 *  @property {Lines} lines
 *  @property {Map<string, number>} updates how many are under way, by key */

/** @type {AsyncLocalStorage<{ lines: Lines | null }>} The lines of the calls of a merge function, until it ends. */
const merging = new AsyncLocalStorage();

/** A signal has one listener for all its jobs, because adding one takes longer the more there are.
 *  @type {WeakMap<AbortSignal, { aborts: Set<() => void>, listener: Disposable }>} */
const watched = new WeakMap();

/** Returns the function that ends the watch. @type {(signal: AbortSignal, abort: () => void) => () => void} */
function watch (signal, abort) {
  const entry = watched.get(signal) ?? { aborts: new Set(), listener: addAbortListener(signal, () => entry.aborts.forEach((one) => one())) };
  watched.set(signal, entry);
  entry.aborts.add(abort);
  return () => {
    entry.aborts.delete(abort);
    if (entry.aborts.size > 0) return;
    entry.listener[Symbol.dispose]();
    watched.delete(signal);
  };
}

export class Job {
  waited = 0; // ms, for earlier calls on its key
  #shared;
  /** @type {import("./call.js").Call | null} the latest request */
  #call = null;
  #wrote = false; // An earlier request has sent a write.
  /** @type {Place | null} */
  #place = null;
  /** @type {string | null} the key, while the job counts among its updates */
  #updated = null;
  /** @type {object | null} of the latest request, as in turns.js */
  #turn = null;
  /** @type {((error: Error) => void) | null} */
  #endWait = null;
  /** @type {Error | null} */
  #aborted = null;

  /** @param {Shared} shared @param {import("./report.js").Report | null} report */
  constructor (shared, report) {
    this.#shared = shared;
    this.report = report;
  }

  // ---- the order ----

  get hasEntered () { return this.#place !== null; }
  get waits () { return this.#place !== null && this.#place.blockers > 0; }

  /** Takes the call's place. It must do so before its first `await`.
   *  @param {Buffer} key @param {import("./order.js").Access} access @param {boolean} merges */
  enter (key, access, merges = false) {
    const name = key.toString("latin1");
    const { lines, updates } = this.#shared;
    const nested = merging.getStore()?.lines;
    this.#place = new Place();
    if (nested) this.#place.join(nested, name, access);
    if (!nested || !updates.has(name)) this.#place.join(lines, name, access);
    if (merges) updates.set(this.#updated = name, (updates.get(name) ?? 0) + 1);
  }

  leave () {
    this.#place?.leave();
    if (this.#updated === null) return;
    const [{ updates }, name] = [this.#shared, this.#updated];
    const others = (updates.get(name) ?? 0) - 1;
    if (others > 0) updates.set(name, others);
    else updates.delete(name);
    this.#updated = null;
  }

  /** `Turns.hold`, after the earlier calls on the key.
   *  @template T @param {object} turn @param {number} hopelessMs @param {(turn: object) => Promise<T>} run */
  hold (turn, hopelessMs, run) {
    this.check();
    this.#turn = turn;
    return this.waits ? this.#holdLater(turn, hopelessMs, run) : this.#shared.turns.hold(turn, hopelessMs, run);
  }

  /** Both waits together have the queue's time limit.
   *  @template T @param {object} turn @param {number} hopelessMs @param {(turn: object) => Promise<T>} run */
  async #holdLater (turn, hopelessMs, run) {
    const [{ turns }, since] = [this.#shared, now()];
    const timer = turns.patience < Infinity ? new Timer(turns.patience, () => this.#stopWaiting(turns.overdue)) : null;
    try {
      await new Promise((resolve, reject) => {
        /** @type {Place} */ (this.#place).begin = () => resolve(null);
        this.#endWait = reject;
      });
      this.check();
      this.waited = now() - since;
      return await turns.hold(turn, hopelessMs, () => {
        timer?.cancel();
        return run(turn);
      }, since);
    } finally {
      timer?.cancel();
    }
  }

  /** @param {Error} error */
  #stopWaiting (error) {
    this.#endWait?.(error);
    if (this.#turn) this.#shared.turns.cancel(this.#turn, error);
  }

  /** Runs the program's merge function. That may await a call which was made elsewhere, and waits behind this
   *  one. So the job leaves its place when its time is over, which is in `ms`; it can no longer write then.
   *  @template T @param {() => T} merge @param {number} ms */
  merge (merge, ms) {
    /** @type {{ lines: Lines | null }} */
    const scope = { lines: new Map() };
    let result;
    try {
      result = merging.run(scope, merge);
    } finally {
      if (typeof Object(result).then !== "function") scope.lines = null;
    }
    if (scope.lines === null) return result;
    const timer = new Timer(Math.max(ms, 0) + 2, () => this.leave(), true);
    return Promise.resolve(result).finally(() => {
      timer.cancel();
      scope.lines = null;
    });
  }

  // ---- the signal ----

  check () {
    if (this.#aborted) throw this.#aborted;
  }

  /** Runs the next request. @param {import("./call.js").Call} call @param {object} turn */
  run (call, turn) {
    this.check();
    this.#wrote ||= this.#call?.wrote ?? false;
    return (this.#call = call).run(turn);
  }

  /** Runs the call's steps until they end or the signal is aborted.
   *  @template T @param {AbortSignal} signal @param {(job: Job) => Promise<T>} run */
  async race (signal, run) {
    signal.throwIfAborted();
    const { promise, resolve, reject } = Promise.withResolvers();
    const unwatch = watch(signal, () => reject(this.#abort(signal.reason)));
    try {
      run(this).then(resolve, reject);
      return await promise;
    } finally {
      unwatch();
    }
  }

  /** Returns the call's error. @param {unknown} reason */
  #abort (reason) {
    this.#stopWaiting(this.#aborted = new CartwheelError("aborted", "the call was aborted"));
    this.#call?.abort();
    if (!this.#wrote && !this.#call?.wrote) return reason;
    return Object.assign(new CartwheelError("unknown", "the call was aborted after its write was sent, so that may be stored, " +
      "perhaps later; read the key before you repeat it"), { cause: reason });
  }
}
