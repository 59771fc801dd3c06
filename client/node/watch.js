/*  watch.js - tells a slow node from one that is frozen or cut off, while tries wait. Times are in ms.
 *
 *  A node answers a ping without its disk or its peers, so one that does not is frozen, or its
 *  connection is dead. A *probe* is a small read that needs the node's peers. A node that finishes
 *  neither probes nor its oldest try is cut off.
 */
// @ts-check

/** @typedef {object} Terms How one try is watched.
 *  @property {import("./timeouts.js").Limits} limits
 *  @property {(since: number) => boolean} [leaves] whether another node has answered a request sent since then
 *  @property {() => boolean} [yields] whether the wait for a connection should end early
 *  @property {boolean} [hedges] Lateness adds a try.
 *  @property {(() => object) | null} [probe] makes a probe, if the try may leave a cut-off node
 *  @property {number} [arrival] If set, the node must begin the write in this time, and is not left before.
 *  @property {number} [lost] when a plain write is given up, in time for a resend
 *  @property {number} [size] of a write's values
 *  @property {number} [pace] of a large write, whose `arrival` grows by its upload when it is sent
 *  @property {number} [queued] as in timeouts.js, once such a write is sent
 *  @property {number} sent when the request was sent; until then it is absent
 *  @property {boolean} [bound] The try keeps its connection from being replaced.
 *  @property {number} [moved] when the node last answered an earlier try
 *  @property {number} [probed]
 *  @property {boolean} [refused] Its probe was answered `unavailable`.
 *  @property {boolean} [needless] Its call has ended. */

/** @type {(reply: Record<string, any>) => boolean} */
export const showsWork = ({ status, absence }) =>
  !["timeout", "unknown", "unavailable"].includes(status) || ["no_owner", "doubtful", "likely"].includes(absence);

/** Whether the node may still begin the write. Until then, the try must stay with it.
 *  @type {(terms: Terms, time: number) => boolean} */
export const mayBegin = ({ sent, arrival = 0 }, time) => time < sent + arrival;

export class Watch {
  heard = 0; // the last bytes
  worked = 0; // the last sign of work
  earliest = Infinity; // the first sending among the tries answered since the last look
  #pinged = 0;
  #probed = 0;

  /** Takes the tries in flight, the oldest first. Returns what is due for each: nothing, `ping`,
   *  `probe`, or one of the verdicts `silent`, `lost`, `late` and `stuck`.
   *  @type {(tries: Terms[], time: number) => string[]} */
  look (tries, time) {
    const [[oldest], earliest] = [tries, this.earliest];
    const upload = Math.max(...tries.map((one) => one.limits.upload));
    this.earliest = Infinity;
    return tries.map((one) => {
      const { patience, hedge } = one.limits;
      if (one.sent >= earliest) one.moved = time;
      let due = this.#pulse(Math.max(oldest.sent, this.heard), patience + Math.min(upload, patience), time);
      if (time >= (one.lost ?? Infinity)) due ||= "lost";
      else if (one.hedges) due ||= time >= (one.moved ?? one.sent) + hedge ? "late" : "";
      else if (one.probe) due ||= this.#work(one, Math.max(one.sent, this.worked, one === oldest ? 0 : oldest.sent + oldest.limits.upload), time);
      return (due === "lost" || due === "stuck") && mayBegin(one, time) ? "" : due;
    });
  }

  /** Each ping gets its time, even if this process was late.
   *  @type {(quiet: number, patience: number, time: number) => string} */
  #pulse (quiet, patience, time) {
    if (this.#pinged > quiet) return time >= Math.max(quiet + patience, this.#pinged + patience / 2) ? "silent" : "";
    if (time < quiet + patience / 4) return "";
    this.#pinged = time;
    return "ping";
  }

  /** @type {(one: Terms, since: number, time: number) => string} */
  #work (one, since, time) {
    const [pause, probed] = [one.limits.patience / 2, one.probed ?? 0];
    if (one.refused || (probed > since && time >= Math.max(since + one.limits.stuck, probed + pause))) return "stuck";
    const isDue = this.#probed <= since && time >= since + pause;
    if (isDue) this.#probed = time;
    if (probed <= since) one.probed = this.#probed; // One probe serves all tries.
    return isDue ? "probe" : "";
  }
}
