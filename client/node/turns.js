/*  turns.js - limits a client's calls in flight. Further calls wait in a queue.
 *
 *  The limit is by number and by bytes, with the rules of client/dispatch/window.h. The size of a read's
 *  reply is estimated from recent calls.
 *
 *  Behind a standing backlog, each call would be late. So the newest call then goes first. Calls
 *  that must keep their order do not meet here: order.js holds the later one back.
 *
 *  The C client holds a write back while its socket is full. Here the write's time would run meanwhile.
 *  So large writes have a window of their own, which begins small, like TCP's slow start.
 */
import { now, Timer } from "./clock.js";
import { CartwheelError } from "./error.js";
import { LARGE_BYTES } from "./timeouts.js";

const IN_FLIGHT = 256; // places; one call may exceed them
const PLACE_BYTES = 16384; // A call takes a place for so many bytes, and one at least.
const IN_FLIGHT_FIRST = 128; // until the usual size of a call is known
const IN_FLIGHT_MIN = 2; // after refusals
const IN_FLIGHT_SLOW = 16; // after time-outs, which a slow disk causes at any number
const UPLOADS_FIRST = 16; // places for large writes, until the link has carried more in time
const LARGE_SHARE = 3; // of its time, which a large write may wait, beyond twice the quickest
const LATELY = 16; // calls in the moving mean
const GONE = 1024; // empty places that may remain at the front of a queue
const STANDING_MS = 250; // A backlog stands if its oldest call has waited so long.
const OLDEST_SHARE = 8; // It still gets one of so many turns.
const QUIET_MS = 1000; // After so long without a reply, no call passes: the old ones are to fail.
const DOWN_MS = 5000; // After so long without a reply, a time-out is no sign of load.
const BUDGET_LOW_MS = 4000; // After a round of `overloaded`, the retry budget is low so long: no read is hedged.
const BUDGET_SPENT_MS = 2000; // A second round spends it for so long: one such refusal speaks for all nodes.

const placesOf = (count, bytes) => Math.max(count, Math.floor(bytes / PLACE_BYTES));

/*  Waiting calls, in their order. One that has left is dropped when it reaches an end. */
class Queue {
  #items = [];
  #first = 0; // shifting a long array would move all of it

  push (waiter) { this.#items.push(waiter); }

  get oldest () {
    while (this.#items[this.#first]?.left) this.#items[this.#first++] = undefined;
    if (this.#first > GONE && 2 * this.#first > this.#items.length) {
      this.#items.splice(0, this.#first);
      this.#first = 0;
    }
    return this.#items[this.#first];
  }

  get newest () {
    while (this.#items.at(-1)?.left) this.#items.pop();
    return this.#items.at(-1);
  }
}

export class Turns {
  #flying = 0;
  #bytes = 0;
  #window = IN_FLIGHT_FIRST; // limit of the places in flight
  #uploads = new Set(); // the turns of the large writes in flight
  #uploadWindow = UPLOADS_FIRST;
  #quickest = Infinity; // the time of a large write without a queue
  #shrunkAt = -Infinity;
  #budgetLowUntil = 0;
  #budgetSpentUntil = 0;
  #usual = 0; // mean bytes of a call
  #heardAt = -Infinity; // when any node last replied
  #missedAt = -Infinity; // when a request last ran out of tries
  #waiting = new Queue();
  #resends = []; // calls that have begun, and wait for room again
  #servedAt = -Infinity;
  #passes = 0;
  #timer = null;

  /*  A call that waits for `patience` ms fails. */
  constructor (patience = Infinity) { this.patience = patience; }

  /*  The error of such a call. */
  get overdue () { return new CartwheelError("overloaded", `the call waited ${this.patience} ms for its turn; nothing was sent`); }

  get #places () { return placesOf(this.#flying, this.#bytes); }

  /*  Whether there is a standing backlog. */
  get stands () { return now() >= (this.#waiting.oldest?.turn.since ?? Infinity) + STANDING_MS; }

  /*  Whether large writes should use all nodes. During the slow start, the client's own link may cause the backlog. */
  get spreads () { return this.stands && this.#uploadWindow >= this.#window; }

  get #uploadPlaces () { return placesOf(0, [...this.#uploads].reduce((sum, turn) => sum + turn.sends, 0)); }

  /*  A single large write delays no other call. */
  get #hasRoom () { return this.#places + 1 <= this.#window && (this.#uploads.size < 2 || this.#uploadPlaces < this.#uploadWindow); }

  #begin (turn) {
    turn.weight = turn.sends + (turn.reads ? this.#usual : 0);
    turn.ahead = this.#places;
    this.#flying++;
    this.#bytes += turn.weight;
    if (turn.sends >= LARGE_BYTES) this.#uploads.add(turn);
  }

  /*  Takes { sends: bytes, reads: whether the reply has values }. Returns a promise
   *  if the call must wait. If that is rejected, the call has no place to release. */
  take (turn) {
    turn.since = now();
    if (this.#hasRoom && this.#resends.length === 0 && !this.#waiting.oldest) return this.#begin(turn);
    return new Promise((resolve, reject) => {
      this.#waiting.push(turn.waiter = { turn, resolve, reject, left: false });
      if (this.#timer === null) this.#expire();
    });
  }

  /*  Fails a call, if it waits in the queue. */
  cancel (turn, error) {
    const { waiter } = turn;
    if (!waiter || waiter.left) return;
    waiter.left = true;
    waiter.reject(error);
  }

  /*  Fails the calls that have waited too long. The calls in flight keep the process alive. */
  #expire () {
    this.#timer = null;
    for (let waiter; this.patience < Infinity && (waiter = this.#waiting.oldest);) {
      const left = waiter.turn.since + this.patience - now();
      if (left > 0) {
        this.#timer = new Timer(left, () => this.#expire());
        return;
      }
      this.cancel(waiter.turn, this.overdue);
    }
  }

  #choose () {
    const { oldest, newest } = this.#waiting;
    return !this.stands || now() > this.#heardAt + QUIET_MS || ++this.#passes % OLDEST_SHARE === 0 ? oldest : newest;
  }

  /*  Releases a finished call's place. */
  end (turn) {
    this.#flying--;
    this.#uploads.delete(turn);
    this.#bytes = this.#flying > 0 ? this.#bytes - turn.weight : 0;
    while (this.#hasRoom && this.#resends.length > 0) {
      const next = this.#resends.shift();
      this.#begin(next.turn);
      next.resolve();
    }
    while (this.#hasRoom && this.#waiting.oldest) {
      const next = this.#choose();
      next.left = true;
      this.#begin(next.turn);
      next.resolve();
    }
  }

  /*  Runs a call in its turn. It fails if other calls have got no reply for `hopelessMs` while it waited.
   *  `since` is the start of that wait, if it has begun elsewhere. */
  async hold (turn, hopelessMs, run, since) {
    const wait = this.take(turn);
    if (wait) await wait; // otherwise the request is sent synchronously
    turn.waited = 0;
    try {
      const quietSince = Math.max(since ?? turn.since, this.#heardAt);
      if (this.#missedAt > quietSince && now() >= quietSince + hopelessMs) {
        throw new CartwheelError("no_node", `no node answered any call for ${hopelessMs} ms, while this one waited for its turn; nothing was sent`);
      }
      return await run(turn);
    } finally {
      if (turn.weight !== null) this.end(turn);
    }
  }

  /*  Awaits the result of the program's code. That may make calls itself, so the place is released
   *  meanwhile. The wait for a new one is added to `turn.waited`. */
  async lend (turn, result) {
    if (typeof result?.then !== "function") return result;
    this.end(turn);
    turn.weight = null;
    const value = await result;
    await this.take(turn);
    turn.waited += now() - turn.since;
    return value;
  }

  /*  If a try has failed because too many were in flight, waits for room again. While other calls
   *  are served, neither the try nor that wait counts: returns their time, as added to `waited`. */
  async waitToResend (turn, beganAt) {
    const isFrozen = 2 * this.#heardAt < beganAt + now(); // Then the call must go on to another node.
    const hasRoom = Math.max(turn.ahead, placesOf(this.#flying - 1, this.#bytes - turn.weight)) + 1 <= this.#window;
    if (isFrozen || (this.#resends.length === 0 && hasRoom)) return 0;
    await new Promise((resolve) => {
      this.#resends.push({ turn, resolve });
      this.end(turn);
    });
    const ms = this.#servedAt > beganAt ? now() - beganAt : 0;
    turn.waited += ms;
    return ms;
  }

  heard () { this.#heardAt = now(); }
  missed () { this.#missedAt = now(); }

  /*  Records a successful try: the bytes of its request and of its reply, its start and deadline,
   *  and the bytes that its call sends in all. */
  served ({ sent = 0, received = 0, began = now(), until = Infinity, sends = sent }) {
    this.#servedAt = this.#heardAt = now();
    this.#usual += (sent + received - this.#usual) / LATELY;
    const isLarge = placesOf(1, sent) > 1;
    if (!isLarge && placesOf(1, sends) > 1) return; // A read says nothing of the room for the write after it.
    const own = placesOf(1, sent + received);
    let [took, limit] = [now() - began, until - began];
    if (isLarge) {
      this.#quickest = Math.min(this.#quickest, took);
      const spare = Math.max(limit / 2 - this.#quickest, this.#quickest / 4); // A queue leaves it half of its time.
      [took, limit] = [took - this.#quickest, Math.min(this.#quickest + limit / LARGE_SHARE, spare)];
    }
    if (!isLarge || took <= limit) {
      const step = 4 * took <= limit ? 1 : 2 * took <= limit ? 1 / 8 : 0;
      this.#window = Math.min(this.#window + own * Math.max(step, Math.min(own / this.#window, 1)), IN_FLIGHT);
      if (isLarge && 2 * this.#uploadPlaces >= this.#uploadWindow) { // An unused window proves nothing.
        this.#uploadWindow += own * Math.max(step, Math.min(own / this.#uploadWindow, 1));
      }
    } else if (this.#places >= IN_FLIGHT_MIN * own) {
      this.shed(began);
    } else { // This client has made no queue, so the cluster has become slower.
      this.#quickest += took / 4;
    }
  }

  /*  Halves the window after a node has shed a try, once for each round trip. */
  shed (beganAt = now(), min = IN_FLIGHT_MIN) {
    if (beganAt < this.#shrunkAt) return;
    this.#window = Math.min(this.#window, Math.max(Math.min(this.#window, this.#places) / 2, min));
    this.#uploadWindow = Math.min(this.#uploadWindow, Math.max(this.#window, UPLOADS_FIRST));
    this.#shrunkAt = now();
  }

  /*  A large write at a frozen node must leave room for other calls. */
  timedOut (beganAt, bytes = 0) {
    if (now() < this.#heardAt + DOWN_MS) this.shed(beganAt, IN_FLIGHT_SLOW + placesOf(1, bytes) - 1);
  }

  /*  Records that most nodes have shed a call. */
  spendBudget () {
    if (this.isBudgetLow) this.#budgetSpentUntil = now() + BUDGET_SPENT_MS;
    this.#budgetLowUntil = now() + BUDGET_LOW_MS;
  }

  get isBudgetLow () { return now() < this.#budgetLowUntil; }
  get isBudgetSpent () { return now() < this.#budgetSpentUntil; }
}
