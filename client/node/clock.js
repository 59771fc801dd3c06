/*  clock.js - the real clock and timers, also while a program's tests use fake ones.
 *
 *  The nodes' time goes on under fake timers, so the client's must too. Test frameworks replace the
 *  globals and the exports of node:timers, perhaps before this file is loaded. They leave the
 *  methods of the scheduler's class alone, so each timer here is made of those.
 */
// @ts-check
import { performance } from "node:perf_hooks";
import { scheduler } from "node:timers/promises";

const real = Object.getPrototypeOf(scheduler);

export const now = () => performance.now();

/** Resolves after the event loop has polled its sockets. @type {() => Promise<void>} */
export const turnOfTheLoop = () => real.yield.call(scheduler);

/** Without `ref`, the pause does not keep the process alive. An aborted `signal` ends it early.
 *  @type {(ms: number, options?: { ref?: boolean, signal?: AbortSignal | undefined }) => Promise<void>} */
export const pause = (ms, options) => real.wait.call(scheduler, ms, options).catch(() => {});

/** Calls a function once, unless it is cancelled before. */
export class Timer {
  #controller = new AbortController();

  /** @param {number} ms @param {() => void} run @param {boolean} ref whether it keeps the process alive */
  constructor (ms, run, ref = false) {
    const { signal } = this.#controller;
    this.ref = ref;
    pause(ms, { ref, signal }).then(() => signal.aborted || run());
  }

  cancel () { this.#controller.abort(null); }
}
