/*  report.js - publishes each public call on the diagnostics channel `cartwheel:call` (CallReport in index.d.ts). */
// @ts-check
import { channel } from "node:diagnostics_channel";
import { now } from "./clock.js";
import { CartwheelError } from "./error.js";

const calls = channel("cartwheel:call");
let isPublishing = false; // A subscriber's own calls are not reported, or it would never end.

/** The status that a call's result stands for. @type {(op: string, result: any) => string} */
function statusOf (op, result) {
  if (op === "withLock") return "ok";
  if (op === "ask") return result.status;
  if (op === "create") return result === null ? "changed" : "ok";
  return result === null || result === false || (result?.found === false && result.acks === 0) ? "not_found" : "ok";
}

export class Report {
  /** @type {string | null} */
  #node = null;
  #tries = 0;
  #status = "ok";
  #began = now();
  #op;
  #key;

  /** Returns null if nobody listens. @param {string} op @param {unknown} key */
  static begin (op, key) { return calls.hasSubscribers && !isPublishing ? new Report(op, key) : null; }

  /** @param {string} op @param {unknown} key */
  constructor (op, key) {
    this.#op = op;
    this.#key = typeof key === "string" || key instanceof Uint8Array ? key : null;
  }

  /** @param {string} node */
  try (node) {
    this.#node = node;
    this.#tries++;
  }

  /** An earlier try may have won. @param {string} node */
  served (node) { this.#node = node; }

  /** @param {unknown} error @param {AbortSignal} [signal] */
  fail (error, signal) {
    if (signal?.aborted && error === signal.reason) this.#status = "aborted";
    else this.#status = error instanceof CartwheelError ? error.status : "error";
  }

  /** Ends with the call. @template T @param {Promise<T>} result @param {AbortSignal} [signal] */
  async follow (result, signal) {
    try {
      const value = await result;
      this.#status = statusOf(this.#op, value);
      return value;
    } catch (error) {
      this.fail(error, signal);
      throw error;
    } finally {
      this.end();
    }
  }

  end () {
    isPublishing = true;
    calls.publish({ op: this.#op, key: this.#key, status: this.#status, duration: now() - this.#began, node: this.#node, tries: this.#tries });
    isPublishing = false;
  }
}
