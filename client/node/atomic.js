/*  atomic.js - `create` and the atomic `update`: a decided get, then a put on its tag.
 *
 *  `changed` says that the put has stored nothing and never will, so the get and the put are
 *  repeated. After `unknown` they are not, since that could apply the change twice.
 */
import { bytesOf, getRequest, putRequest } from "./arguments.js";
import { now, pause } from "./clock.js";
import { CartwheelError } from "./error.js";
import { RETRY_MS } from "./link.js";

export const PAUSE_MS = 8; // the bound of the first pause, which is random; it doubles
export const PAUSE_MAX_MS = 256;

/*  Puts the value that `choose` makes of a read. If there is none, resolves to the read. `run`
 *  sends a request with a time-out, and `left` gives the time that the call has left. */
export async function change (key, choose, options, run, left) {
  if (options.putId) throw new CartwheelError("bad_request", "putId: an atomic update cannot be repeated");
  const deadline = now() + left();
  for (let maxMs = PAUSE_MS; ; maxMs = Math.min(2 * maxMs, PAUSE_MAX_MS)) {
    const began = now();
    const seen = await run(getRequest(key, { ...options, decided: true }), left());
    const chosen = await choose(seen) ?? null;
    if (chosen === null) return Object.assign(seen, { acks: 0 });
    const value = bytesOf("what merge returns", chosen);
    try {
      const done = await run(putRequest(key, value, { ...options, ifUnchanged: seen.tag }), left());
      return Object.assign(done, { values: [value] });
    } catch (error) {
      if (error.status !== "changed") throw error;
    }
    const ms = maxMs * Math.random();
    if (now() + ms + Math.max(RETRY_MS, 2 * (now() - began)) >= deadline) {
      throw new CartwheelError("timeout", "other writes of the key came first until the time limit; nothing was stored");
    }
    await pause(ms);
  }
}
