/*  turns.js - limits a client's calls in flight. Further calls wait in a FIFO queue.
 *
 *  The limit is by number, because a node sheds excess load, and by bytes, because large values
 *  share one connection. The size of a read's reply is estimated from recent calls.
 */
import { now } from "./link.js";

const IN_FLIGHT = 256;
const IN_FLIGHT_FIRST = 128; // until the usual size of a call is known
const IN_FLIGHT_BYTES = 4 * 2 ** 20; // may be exceeded by one call
const LATELY = 16; // calls in the moving mean
const GONE = 1024; // empty places that may remain at the front of the queue

export class Turns {
  #flying = 0;
  #bytes = 0;
  #window = IN_FLIGHT_FIRST; // limit of calls in flight; shrinks when nodes shed load
  #usual = 0; // mean bytes of a call
  #heardAt = 0; // when any node last replied
  #waiting = [];
  #first = 0; // index of the queue's head; shifting a long array would move all of it

  get #hasRoom () { return this.#flying < this.#window && this.#bytes < IN_FLIGHT_BYTES; }

  #begin (turn) {
    turn.weight = turn.sends + (turn.reads ? this.#usual : 0);
    this.#flying++;
    this.#bytes += turn.weight;
  }

  /*  Takes { sends: bytes, reads: whether the reply has values }. Returns a promise if the call
   *  must wait. */
  take (turn) {
    turn.since = now();
    if (this.#first === this.#waiting.length && this.#hasRoom) return this.#begin(turn);
    return new Promise((resolve) => this.#waiting.push({ turn, resolve }));
  }

  /*  Releases a finished call's place. */
  end (turn) {
    this.#flying--;
    this.#bytes = this.#flying > 0 ? this.#bytes - turn.weight : 0;
    while (this.#first < this.#waiting.length && this.#hasRoom) {
      const next = this.#waiting[this.#first];
      this.#waiting[this.#first++] = undefined;
      this.#begin(next.turn);
      next.resolve();
    }
    if (this.#first > GONE && 2 * this.#first > this.#waiting.length) {
      this.#waiting.splice(0, this.#first);
      this.#first = 0;
    }
  }

  /*  Whether no node has replied to any call for `ms` while this call waited. */
  isHopeless (turn, ms) { return now() >= Math.max(turn.since, this.#heardAt) + ms; }

  heard () { this.#heardAt = now(); }

  /*  Records a successful call, and the bytes of its request and reply. */
  served (bytes) {
    this.#usual += (bytes - this.#usual) / LATELY;
    this.#window = Math.min(this.#window + 1, IN_FLIGHT);
  }

  /*  Halves the window after a node has shed load. */
  shed () { this.#window = Math.max(1, Math.min(this.#window, this.#flying) >> 1); }
}
