/*  link.js - one endpoint, its DEALER socket, and its requests in flight.
 *
 *  With ZMQ_IMMEDIATE a socket queues nothing while it is disconnected, so the client knows whether
 *  a request was sent. The connection's state comes from the socket's events. Reading `writable` or
 *  `readable` during a pending receive makes zeromq.js miss messages.
 */
import { lookup } from "node:dns/promises";
import { isIP } from "node:net";
import { decode, encode } from "@msgpack/msgpack";
import { Dealer } from "zeromq";

const FRAME_BYTES = 2 ** 30; // a larger reply closes the connection
const MARGIN_MS = 10; // the node's time-out is this much shorter, so that its "timeout" arrives
const TIMEOUT_MS = 20000; // the longest time-out that a node accepts
const PATIENCE_MS = 5000; // a socket that does not connect in this time is replaced
const CONNECTING_MS = 5; // polling interval while a request waits for a connection
const LOOK_MS = 25; // polling interval for expired requests
const HELD_UP_MS = 50; // a timer that is this late means that the event loop was blocked
const CATCH_UP_TURNS = 8; // turns of the event loop; each reads a few hundred replies
const CONNECT_MS = 2000; // the kernel would keep trying a vanished machine for two minutes
const DEAD_PEER_MS = 20000; // time to detect a vanished machine, the same as in the nodes
const IDLE_PROBE_S = 60;
const LARGE_BYTES = 900 * 1024; // every node replies to a value below this size

let number = Math.floor(Math.random() * 2 ** 48); // id of the last request

export const now = () => performance.now();
export const pause = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
const turnOfTheLoop = () => new Promise((resolve) => setImmediate(resolve));

/*  Accepts only a single TCP address: ZeroMQ must not interpret other syntax from a node. */
export const isTcp = (endpoint) => typeof endpoint === "string" && /^tcp:\/\/[!-)+-.0-:<-~]+$/.test(endpoint);

/*  Decodes a frame. Returns null unless it is a map. */
function read (frame) {
  try {
    const most = frame.length; // no length can exceed the frame's size
    const found = decode(frame, { maxArrayLength: most, maxMapLength: most, maxStrLength: most, maxBinLength: most });
    return found !== null && Object.getPrototypeOf(found) === Object.prototype ? found : null;
  } catch {
    return null;
  }
}

export class Link {
  #socket = null;
  #sent = new Map(); // by id: { until, resolve }
  #watching = null;
  #closed = false;
  #taken = 0; // messages received
  // Limit of requests in flight. A broken connection sets it to half of the requests lost, and each
  // reply adds one.
  #window = Infinity;
  #hidesLimit = false; // a node before 0.4.0 does not report its limit on values
  #ipv6;
  #hasBoth = false; // the host has both IPv4 and IPv6 addresses
  #aheadMs = null; // upper bound of the node's clock minus ours; null: unknown
  #limit = null; // promise of the node's limit on values, for this connection

  /*  With CURVE, `own` has the client's keys, and `key` is the node's public key. */
  constructor (endpoint, own = null, key = null) {
    this.endpoint = endpoint;
    this.#ipv6 = endpoint.includes("[");
    this.own = own;
    this.key = key;
    this.openedAt = 0;
    this.connected = false;
    this.silent = false; // the last request timed out
    this.failures = 0; // consecutive
    this.avoidedUntil = 0;
  }

  get isOpen () { return this.#socket !== null; }
  get busy () { return this.#sent.size > 0; }

  /*  Whether the value's size may be the reason for a missing reply. */
  mayRefuse ({ value }) { return this.#hidesLimit && value?.length >= LARGE_BYTES; }

  /*  Starts connecting. An invalid endpoint gets no socket, and behaves like an absent node. */
  open () {
    if (this.#socket !== null || this.#closed) return;
    const curve = this.own && { curveServerKey: this.key, curvePublicKey: this.own.publicKey, curveSecretKey: this.own.secretKey };
    const socket = new Dealer({
      linger: 0, immediate: true, sendHighWaterMark: 0, sendTimeout: 0, maxMessageSize: FRAME_BYTES,
      ipv6: this.#ipv6,
      connectTimeout: CONNECT_MS, tcpMaxRetransmitTimeout: DEAD_PEER_MS, tcpKeepalive: 1, tcpKeepaliveIdle: IDLE_PROBE_S, ...curve,
    });
    socket.events.on("handshake", () => {
      if (socket !== this.#socket) return;
      this.connected = true;
      this.#limit = this.#aheadMs = null; // the node may have restarted with another limit or clock
    });
    socket.events.on("disconnect", async () => {
      if (socket !== this.#socket) return;
      this.connected = false;
      const last = number;
      await this.#catchUp();
      if (this.busy) this.#window = Math.ceil(this.#sent.size / 2);
      this.#end((request, id) => id <= last); // a broken connection delivers no more replies
    });
    try {
      socket.connect(this.endpoint); // last, so that no event is missed
    } catch {
      socket.close();
      return;
    }
    this.#socket = socket;
    this.openedAt = now();
    this.#receive(socket);
    this.#choose(socket);
  }

  /*  Chooses the address family. ZeroMQ resolves a name to either IPv4 or IPv6, never to both. */
  async #choose (socket) {
    const host = /^tcp:\/\/([^[\]]*):\d+$/.exec(this.endpoint)?.[1];
    if (!host || isIP(host)) return;
    const found = await lookup(host, { all: true }).catch(() => []);
    const kinds = new Set(found.map((one) => one.family));
    this.#hasBoth = kinds.size > 1;
    if (this.#ipv6 || !kinds.has(6) || this.#hasBoth || socket !== this.#socket) return;
    this.#ipv6 = true;
    this.#drop();
    this.open();
  }

  #drop () {
    this.#socket?.close();
    this.#socket = null;
    this.connected = this.silent = false;
  }

  /*  Whether the link is connected and healthy. Reconnects after a time-out: the old connection to
   *  a vanished machine looks alive for seconds, but a new one succeeds only to a live node. */
  prove () {
    if (this.silent && !this.busy) {
      this.#drop();
      this.open();
    }
    return this.connected && !this.silent;
  }

  /*  Closes the link permanently. */
  close () {
    this.#closed = true;
    this.#drop();
    this.#end(() => true);
  }

  /*  Sends a request if a connection is up by `connectUntil`, and waits for its reply until
   *  `until`. Returns { reply, sent, silent, heldUp }, with no reply after a time-out or a broken
   *  connection.
   *  - `silent`: the node did not even report its limit on values.
   *  - `heldUp`: the time for which the event loop was blocked. Both deadlines are extended by
   *    it. */
  async exchange (request, connectUntil, until) {
    let heldUp = 0;
    this.#renew();
    for (;;) {
      const answer = this.connected && this.#sent.size < this.#window ? await this.#try(request, until + heldUp) : null;
      if (answer !== null) return { ...answer, heldUp };
      const time = now();
      const left = connectUntil + heldUp - time;
      if (left <= 0 || this.#closed) return { sent: false, heldUp };
      const ms = Math.min(CONNECTING_MS, left);
      await pause(ms);
      const late = now() - time - ms;
      if (late < HELD_UP_MS) continue;
      heldUp += late;
      await this.#catchUp();
    }
  }

  /*  Opens the socket, or replaces one that does not connect. After a peer's protocol violation,
   *  ZeroMQ never reconnects. */
  #renew () {
    if (!this.connected && !this.busy && now() > this.openedAt + PATIENCE_MS) {
      if (this.#hasBoth) this.#ipv6 = !this.#ipv6;
      this.#drop();
    }
    this.open();
  }

  /*  Like #send, but first asks for the node's limit if the value is large. A frame far over the
   *  limit makes the node disconnect, which loses all requests in flight. */
  async #try (request, until) {
    const size = request.value?.length ?? 0;
    if (size >= LARGE_BYTES) {
      const asked = this.#limit ??= this.#send({ op: "ping" }, until);
      const answer = await asked;
      if (!answer?.reply) {
        if (this.#limit === asked) this.#limit = null;
        return answer && { sent: false, silent: true };
      }
      const most = answer.reply.value_limit ?? Infinity;
      this.#hidesLimit = most === Infinity;
      if (size > most) {
        return { sent: false, reply: { status: "too_large", message: `the value has ${size} bytes, but the setting limits/value allows only ${most}` } };
      }
    }
    return this.#send(request, until);
  }

  /*  Sends a request and waits for its reply. Returns null if there is no connection. */
  async #send (request, until) {
    const id = ++number;
    const sentAt = Math.floor(now());
    const answer = new Promise((resolve) => this.#sent.set(id, { sentAt, until, resolve }));
    const time = Math.floor(until) - sentAt;
    const timeout = Math.max(1, Math.min(Math.max(time - MARGIN_MS, time >> 1), TIMEOUT_MS));
    const message = { ...request, id, timeout };
    if (this.#aheadMs !== null && (request.op === "put" || request.op === "delete")) {
      // The node does not execute a write that arrives later.
      message.until = sentAt + this.#aheadMs + timeout;
    }
    try {
      await this.#socket.send(["", encode(message)]);
    } catch {
      this.#sent.delete(id);
      return null;
    }
    this.#watching ??= setTimeout(() => this.#watch(), LOOK_MS);
    return answer;
  }

  async #receive (socket) {
    try {
      for await (const frames of socket) {
        this.#taken++;
        const reply = frames.length === 2 && frames[0].length === 0 ? read(frames[1]) : null;
        const request = this.#sent.get(reply?.id);
        this.#sent.delete(reply?.id);
        // The node read its clock after the request was sent, so this is an upper bound.
        if (request && Number.isInteger(reply.clock)) this.#aheadMs = reply.clock - request.sentAt;
        if (request) this.silent = false;
        if (request) this.#window++;
        request?.resolve({ reply, sent: true });
      }
    } catch {
      // the socket was closed
    }
  }

  /*  Lets the sockets deliver pending replies. After a blocked event loop, timers would run
   *  first. */
  async #catchUp () {
    for (let turn = 0, before = -1; turn < 2 || (turn < CATCH_UP_TURNS && before !== this.#taken); turn++) {
      before = this.#taken;
      await turnOfTheLoop();
    }
  }

  /*  Ends the requests that have timed out. */
  async #watch () {
    const time = now();
    const isOver = (request) => time >= request.until;
    if ([...this.#sent.values()].some(isOver)) {
      await this.#catchUp();
      if ([...this.#sent.values()].some(isOver)) this.silent = true;
      this.#end(isOver);
    }
    this.#watching = this.#sent.size > 0 ? setTimeout(() => this.#watch(), LOOK_MS) : null;
  }

  #end (over) {
    for (const [id, request] of this.#sent) {
      if (over(request, id)) {
        this.#sent.delete(id);
        request.resolve({ sent: true });
      }
    }
  }
}
