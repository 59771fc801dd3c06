/*  link.js - one endpoint, its connection, and its requests in flight.
 *
 *  Nothing is queued without a connection, so the client knows whether a request was sent. Only a
 *  call starts to connect, and only a call's timers keep the process alive.
 *
 *  A machine that loses its power closes no connection, and TCP retries ever more rarely. Node.js
 *  has no TCP_USER_TIMEOUT, so the link itself drops a connection that stays quiet after a request.
 */
import { setImmediate as turnOfTheLoop } from "node:timers/promises";
import { decode, encode } from "@msgpack/msgpack";
import { addressesOf } from "./address.js";
import { hasCiphers, loadCiphers } from "./curve.js";
import { Speed } from "./outlier.js";
import { uploadOf } from "./patience.js";
import { showsWork, Watch } from "./watch.js";
import { ADMITTED, CONNECTED, Connection, DENIED, UNCONNECTED } from "./zmtp.js";

const MARGIN_MS = 10; // the node's time-out is this much shorter, so that its "timeout" arrives
const TIMEOUT_MS = 20000; // the longest time-out that a node accepts
const REDIAL_MS = 50; // pause after all addresses of a host have failed
const CONNECTING_MS = 5; // polling interval while a request waits for a connection
export const LOOK_MS = 25; // between two looks at a try that waits for a connection or a reply
export const RETRY_MS = 100; // a retry with less time would only turn a refusal into `unknown`
export const ANSWER_MS = 2000; // time-out of a request in the background
const HELD_UP_MS = 50; // a timer that is this late means that the event loop was blocked
const CATCH_UP_TURNS = 8; // turns of the event loop; each reads a few hundred replies
const PING_MS = 1000; // a connection that is quiet for this long after a request gets a ping
const GREET_SOON_MS = 100; // between two pings while a node is in no cluster, or overloaded
const PONG_MS = 4000; // time for the answer; the sum is DEAD_MS of client/transport/channel.c
const SLOW_BYTES_PER_MS = 50; // a ping waits behind the requests, on a line that may be this slow
const LARGE_BYTES = 900 * 1024; // every node replies to a value below this size
const ENVELOPE_BYTES = 256; // at most what a try and the transport add to a request
const TICKETS = 64; // kept for one connection
const STALLED_MS = 1000; // A handshake of this age says more than an earlier failure.
const UNRESOLVED = "its name cannot be resolved; check the spelling and the name server";
const NO_ROUTE = "there is no route to that address";
const CAUSES = {
  ECONNREFUSED: "nothing listens there; check that the node is running, and that this is its listen/client endpoint",
  EHOSTUNREACH: NO_ROUTE,
  ENETUNREACH: NO_ROUTE,
};
// An address of a family that this machine lacks says less than the address before it.
const UNUSABLE = new Set(["EAFNOSUPPORT", "EADDRNOTAVAIL", "ENETUNREACH"]);

/*  The ops that have a put_id. */
export const WRITES = new Set(["put", "delete", "write", "expire", "persist"]);

let number = Math.floor(Math.random() * 2 ** 48); // id of the last request

export const now = () => performance.now();
export const pause = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

/*  Accepts only a single TCP address: a node must not name a Unix socket or a source. */
export const isTcp = (endpoint) => typeof endpoint === "string" && /^tcp:\/\/[!-)+-.0-:<-~]+$/.test(endpoint);

/*  Returns the public key of a node in a reply, or null. */
export const keyOf = (node) => (typeof node?.key === "string" && /^[!-~]{40}$/.test(node.key) ? node.key : null);

/*  Returns true if any member can answer the request. */
export const suits = ({ op, key, partition }) => key !== undefined || partition !== undefined || op === "ring";

const isRounded = (count) => Math.abs(count) > Number.MAX_SAFE_INTEGER;

/*  If a count is too large for a number, reads the reply's counts again, the large ones as BigInt. */
function withExactCounts (reply, frame) {
  const fields = Array.isArray(reply.fields) ? reply.fields : [];
  const inList = Array.isArray(reply.counts) && reply.counts.some(isRounded);
  if (!inList && !isRounded(reply.count) && !fields.some((one) => isRounded(one?.count))) return reply;
  const exact = decode(frame, { useBigInt64: true });
  fields.forEach((one, index) => { one.count = exact.fields[index].count; });
  return { ...reply, count: exact.count, counts: exact.counts };
}

/*  Returns the refusal of a request that is too large for a node's limits/value, or else null. */
export function excessOf (op, size, limit) {
  // docs/reference/protocol.md, Transport
  const most = op === "write" ? limit + Math.max(limit, 2 ** 20) : limit;
  if (size <= most) return null;
  const status = "too_large";
  if (op !== "write") return { status, message: `the value has ${size} bytes, but the setting limits/value allows only ${most}` };
  const message = `the write has ${size} bytes, but one message holds only ${most}; make several writes, or raise limits/value`;
  return { status, message, reason: "oversized_write" };
}

/*  Decodes a frame. Returns null unless it is a map. */
function read (frame) {
  try {
    const most = frame.length; // no length can exceed the frame's size
    const found = decode(frame, { maxArrayLength: most, maxMapLength: most, maxStrLength: most, maxBinLength: most });
    return found !== null && Object.getPrototypeOf(found) === Object.prototype ? withExactCounts(found, frame) : null;
  } catch {
    return null;
  }
}

export class Link {
  #connection = null;
  #resolving = false;
  #failedDials = 0; // consecutive; it selects the host's address
  #dialAt = 0; // earliest time of the next attempt to connect
  #dialedAt = 0; // time of the last one
  #cautious = false; // as in zmtp.js
  #quiet = null; // { arrivals, since, pingedAt } of the first request after the last arrival
  #sent = new Map(); // by id: { sentAt, until, bytes, terms, resolve }
  #pulse = new Watch();
  #arrivals = 0; // of the connection, at the last look
  #twin = null; // a second connection, for one ping
  speed = new Speed();
  #watching = null;
  #closed = false;
  #heard = false;
  #named = null; // the cluster's id, as the node has named it on this connection; empty: none
  #untold = false; // It is too old to name one, or refuses all requests.
  #greetAt = 0; // earliest time to ask for it
  // Limit of requests in flight. A broken connection sets it to half of the requests lost, and each
  // reply adds one.
  #window = Infinity;
  #aheadMs = null; // the node's clock minus ours; null: unknown
  #pong = null; // promise of the answer to a ping, for this connection
  // For the next add, by key. They end with the connection, because its node may have ended.
  #tickets = new Map();

  /*  With CURVE, `own` has the client's keys, and `key` is the node's public key. With `once`,
   *  the first connection that brings a reply is the last: the next might reach another cluster. */
  constructor (endpoint, own = null, key = null, once = false) {
    this.once = once;
    this.cluster = null; // the cluster id that the node must name before it gets a request, if any
    this.wanted = ""; // The same for a given node, and only for requests that any member can answer.
    this.missedAt = Infinity; // since when calls have found the link without a connection
    this.refusesUntil = 0; // After `ask_another`, the node counts as failed until then.
    this.endpoint = endpoint;
    this.own = own;
    this.key = key;
    this.openedAt = 0; // of the first attempt to connect
    this.failure = null; // the error that ended the last connection or attempt
    this.silent = false; // the last request timed out
    this.failures = 0; // consecutive
    this.region = ""; // from its replies; empty: none, or not known
    this.avoidedUntil = 0;
  }

  get isOpen () { return this.openedAt > 0; }
  get connected () { return this.#connection?.isReady ?? false; }
  get named () { return this.#named; }
  /*  Whether this given node has said that it is not in the client's cluster. */
  get isStranger () { return this.wanted !== "" && this.#named !== null && this.#named !== this.wanted; }
  get busy () { return this.#sent.size > 0; }
  get #sentBytes () { return [...this.#sent.values()].reduce((sum, request) => sum + request.bytes, 0); }

  /*  Returns how far the attempts to connect have come, and why no further. */
  get progress () {
    if (this.connected) return { stage: ADMITTED, cause: "" };
    const stall = this.#connection?.stall;
    const isNews = stall && (!this.failure || now() >= this.#dialedAt + STALLED_MS ||
      (stall.stage > UNCONNECTED && !this.failure.stage));
    const error = isNews ? stall : this.failure;
    if (error ? error.syscall === "getaddrinfo" : this.#resolving) return { stage: UNCONNECTED, cause: UNRESOLVED };
    return { stage: error?.stage ?? UNCONNECTED, cause: CAUSES[error?.code] ?? error?.message ?? "" };
  }

  /*  Starts connecting, unless that is needless or too early. An invalid endpoint behaves like an
   *  absent node. */
  async open () {
    if (this.#connection !== null || this.#resolving || this.#closed || now() < this.#dialAt) return;
    if (this.once && this.#heard) return;
    this.openedAt ||= now();
    this.#resolving = true;
    try {
      if (this.own && !hasCiphers()) await loadCiphers();
      const found = await addressesOf(this.endpoint);
      const turn = this.#failedDials++ % found.length;
      if (!this.#closed) this.#dial(found[turn], turn === 0, turn === found.length - 1);
    } catch (error) {
      this.failure = error;
      this.#dialAt = now() + REDIAL_MS;
    }
    this.#resolving = false;
  }

  #dial (address, isFirst, isLast) {
    this.#dialedAt = now();
    this.#connection = new Connection(address, this.own ? { own: this.own, key: this.key } : null, {
      reply: (body) => this.#receive(body),
      end: (error) => {
        // A node may listen on only one address of its host, so a stage outweighs the others' errors.
        const saysLess = !isFirst && this.failure && !error.stage && (this.failure.stage || UNUSABLE.has(error.code));
        if (!saysLess) this.failure = error;
        this.#cautious ||= error.stage === CONNECTED;
        if (isLast && this.#failedDials > 0) this.#dialAt = now() + REDIAL_MS;
        this.#drop();
      },
    }, this.#cautious);
  }

  /*  Ends the connection, and the requests that wait for its replies. */
  #drop () {
    this.#connection?.close();
    // The next connection may reach a node with another limit or clock.
    this.#connection = this.#quiet = this.#pong = this.#aheadMs = this.#named = null;
    this.#greetAt = 0;
    this.#untold = false;
    this.#tickets.clear();
    this.silent = false;
    if (this.busy) this.#window = Math.ceil(this.#sent.size / 2);
    this.#end(() => true);
  }

  /*  Whether nothing has arrived since a request was sent. */
  get #isQuiet () { return this.#quiet !== null && this.#quiet.arrivals === this.#connection.arrivals; }

  /*  Whether the link is connected and healthy. Reconnects after a time-out: the old connection to
   *  a vanished machine looks alive for seconds, but a new one succeeds only to a live node. */
  prove () {
    if (this.silent && !this.busy) this.#drop();
    if (this.isOpen) this.open();
    return this.connected && !this.silent && this.#isTrusted();
  }

  /*  Returns true if the node has named the expected cluster. Otherwise a ping asks for the id. */
  #isTrusted () {
    const required = this.wanted || this.cluster;
    if (!required || this.#named === required) return true;
    if (now() >= this.#greetAt) {
      this.#greetAt = now() + PING_MS;
      this.#greet();
    }
    return this.wanted !== "" && this.#untold && this.#named === null;
  }

  async #greet () {
    const connection = this.#connection;
    const { reply } = await this.#send({ op: "ping" }, this.#greetAt) ?? {};
    if (!reply || reply.cluster_id || connection !== this.#connection) return;
    this.#untold = reply.bundles === undefined && reply.status !== "overloaded";
    if (reply.bundles !== undefined) this.#named = "";
    if (!this.#untold) this.#greetAt = now() + GREET_SOON_MS;
  }

  keepTicket (key, ticket) {
    if (this.#tickets.size >= TICKETS) this.#tickets.clear();
    if (this.connected) this.#tickets.set(key.toString("latin1"), ticket);
  }

  /*  The kept ticket, if any. The event loop first gets to see whether the connection has ended. */
  async takeTicket (key) {
    const name = key.toString("latin1");
    const ticket = this.#tickets.get(name);
    const connection = this.#connection;
    if (this.#tickets.delete(name)) await this.#catchUp();
    return connection === this.#connection ? ticket : undefined;
  }

  /*  Closes the link permanently. */
  close () {
    this.#closed = true;
    this.#twin?.close();
    this.#drop();
  }

  /*  Sends a request if a connection is up by `connectUntil`, and waits for its reply until
   *  `until`. Returns { reply, sent, silent, heldUp }, with no reply after a time-out or a broken
   *  connection.
   *  - `silent`: the node did not even report its limit on values.
   *  - `verdict`: that of watch.js, by the `terms`; a time-out is `silent` too. After `late`,
   *    `overdue` is a promise of the try's answer.
   *  - `took`: the time of the reply. `pinged`: that of the ping before a large write.
   *  - `denied`: a message, if the node has refused the token.
   *  - `heldUp`: the time for which the event loop was blocked. Both deadlines are extended by
   *    it. */
  async exchange (request, connectUntil, until, terms) {
    let heldUp = 0;
    if (this.own && !hasCiphers()) {
      const began = now();
      await loadCiphers().catch(() => {}); // `open` records the error
      if (hasCiphers()) heldUp = now() - began;
    }
    if (!this.busy && this.#isQuiet && now() > this.#quiet.since + PING_MS + PONG_MS) this.#drop();
    const before = this.failure;
    for (;;) {
      if (terms?.needless) return { sent: true, heldUp };
      if (this.failure !== before && this.failure?.message === DENIED) return { sent: false, denied: DENIED, heldUp };
      if (!this.connected) this.open();
      const admits = this.connected && ((this.wanted !== "" && !suits(request)) || this.#isTrusted());
      const answer = admits && this.#sent.size < this.#window ? await this.#try(request, until + heldUp, terms) : null;
      if (answer !== null) return Object.assign({ heldUp }, answer);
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

  /*  Like #send, but first pings if the request depends on the node. A frame far over the limit on
   *  values makes the node disconnect, which loses all requests in flight. A get with three options
   *  counts as a Redis gateway's unless it has `overrules`, which a node of 0.8.0 refuses.
   *  A large write needs the node's clock. If its upload may take long, it also needs a sign of life,
   *  or a frozen node would hold it for all that time. */
  async #try (request, until, terms) {
    const size = request.op === "write"
      ? encode(request).length + ENVELOPE_BYTES : request.value?.length ?? 0;
    const ambiguous = request.newest && request.fields && request.times;
    const checks = terms?.large && (this.#aheadMs === null ||
      (terms.arrival && uploadOf(terms.limits, terms.large.pace, terms.large.bytes + this.#sentBytes) > terms.limits.patience));
    if (size < LARGE_BYTES && !ambiguous && !checks) return this.#send(request, until, terms);
    const ping = () => this.#send({ op: "ping" }, until, terms && { limits: { ...terms.limits, upload: 0 }, pings: terms.pings });
    const asked = checks ? ping() : this.#pong ??= ping();
    const answer = await asked;
    if (answer?.reply?.status !== "ok" && this.#pong === asked) this.#pong = null;
    if (!answer?.reply) return answer && { ...answer, sent: false, silent: true };
    if (ambiguous) {
      if (answer.reply.status !== "ok") return answer;
      if (this.#pong !== asked) return null; // The connection has ended.
      return this.#send(answer.reply.overrules === true ? { ...request, overrules: false } : request, until, terms);
    }
    const reply = excessOf(request.op, size, answer.reply.value_limit ?? Infinity);
    if (reply) return { sent: false, reply };
    const written = await this.#send(request, until, terms);
    return written && checks ? { ...written, pinged: answer.took } : written;
  }

  /*  Sends a request and waits for its reply. Returns null if there is no connection. */
  #send (request, until, terms) {
    if (!this.connected) return null;
    const id = ++number;
    const sentAt = Math.floor(now());
    const time = Math.floor(until) - sentAt;
    const timeout = Math.max(1, Math.min(Math.max(time - MARGIN_MS, time >> 1), TIMEOUT_MS));
    const message = Object.assign({}, request, { id, timeout }); // In V8, a spread with further fields is far slower.
    if (terms?.large) {
      terms.queued = terms.large.bytes + this.#sentBytes;
      terms.arrival &&= terms.limits.hedge + uploadOf(terms.limits, terms.large.pace, terms.queued);
    }
    if (this.#aheadMs !== null && WRITES.has(request.op)) {
      // The node does not execute a write that arrives later.
      message.until = sentAt + this.#aheadMs + Math.min(timeout, terms?.arrival || timeout);
    }
    const body = encode(message);
    if (!this.#isQuiet) this.#quiet = { arrivals: this.#connection.arrivals, since: sentAt, pingedAt: null };
    this.#connection.send(body);
    if (terms) terms.sent = now();
    if (this.#watching === null) this.#watching = setTimeout(() => this.#watch(), LOOK_MS);
    return new Promise((resolve) => this.#sent.set(id, { sentAt, until, bytes: body.length, terms, resolve }));
  }

  #receive (body) {
    const reply = read(body);
    const request = this.#sent.get(reply?.id);
    this.#named = reply?.cluster_id || this.#named; // A late answer counts too.
    if (reply) this.#noteWork(reply, request?.terms);
    if (!request) return;
    this.#sent.delete(reply.id);
    // The node read its clock between the sending and now. After a slow request, an offset from the sending
    // would let `until` outlast its try. So an earlier, smaller offset stays, as far as this reply allows it.
    if (Number.isInteger(reply.clock)) {
      this.#aheadMs = Math.min(reply.clock - request.sentAt, Math.max(reply.clock - Math.floor(now()), this.#aheadMs ?? Infinity));
    }
    this.silent = false;
    this.failure = null;
    this.missedAt = Infinity;
    this.#heard = true;
    this.#failedDials = 0;
    this.#cautious = false;
    this.#window++;
    request.resolve({ reply, sent: true, took: now() - request.sentAt });
  }

  /*  The id of a probe is that of its try, as text. */
  #noteWork (reply, terms) {
    const isProbe = typeof reply.id === "string";
    const probed = isProbe && this.#sent.get(Number(reply.id))?.terms;
    if (showsWork(reply)) {
      if (terms) this.#pulse.earliest = Math.min(this.#pulse.earliest, terms.sent);
      const givenUp = reply.id !== 0 && !this.#sent.has(reply.id) && ("context" in reply || reply.status === "overloaded"); // Its queue moves.
      if (isProbe || givenUp || reply.id === this.#sent.keys().next().value) this.#pulse.worked = now();
    } else if (probed) probed.refused = reply.status === "unavailable";
  }

  /*  Lets the sockets deliver pending replies. After a blocked event loop, timers would run
   *  first. */
  async #catchUp () {
    for (let turn = 0, before = -1; turn < 2 || (turn < CATCH_UP_TURNS && before !== this.#connection?.arrivals); turn++) {
      before = this.#connection?.arrivals;
      await turnOfTheLoop();
    }
  }

  /*  Ends the requests that have timed out, and does what watch.js finds due. */
  async #watch () {
    const time = now();
    await this.#catchUp();
    if (this.#arrivals !== this.#connection?.arrivals) this.#pulse.heard = time;
    this.#arrivals = this.#connection?.arrivals;
    this.#end((request) => request.terms?.needless);
    const watched = [...this.#sent].filter(([, request]) => request.terms);
    this.#pulse.look(watched.map(([, request]) => request.terms), time).forEach((due, index) => due && this.#act(due, ...watched[index]));
    for (const [id, request] of this.#sent) if (time >= request.until) this.#act("silent", id, request);
    if (this.silent && !this.busy && this.#connection?.isBackedUp) this.#drop();
    await this.#checkPulse();
    this.#watching = this.#sent.size > 0 ? setTimeout(() => this.#watch(), LOOK_MS) : null;
  }

  #act (due, id, request) {
    const { terms, resolve } = request;
    if (due === "ping") this.#connection.send(encode({ op: "ping", id: 0 }));
    else if (due === "second ping") this.#pingBeside(now() + terms.limits.patience);
    else if (due === "probe") {
      const timeout = Math.max(1, Math.min(Math.floor(request.until - now()), TIMEOUT_MS));
      this.#connection.send(encode({ ...terms.probe(), id: `${id}`, timeout }));
    } else if (due === "late") {
      Object.assign(terms, { hedges: false, probe: null });
      resolve({ sent: true, verdict: due, overdue: new Promise((later) => { request.resolve = later; }) });
    } else {
      this.silent ||= due === "silent";
      this.#sent.delete(id);
      resolve({ sent: true, verdict: due });
    }
  }

  async #pingBeside (until) {
    if (this.#twin) return;
    this.#twin = new Link(this.endpoint, this.own, this.key);
    if ((await this.#twin.exchange({ op: "ping" }, until, until)).reply) this.#pulse.heard = now();
    this.#twin.close();
    this.#twin = null;
  }

  /*  Pings a quiet connection, and drops it if that gets no answer either. */
  async #checkPulse () {
    const quiet = this.#quiet;
    if (!this.#isQuiet || now() < quiet.since + PING_MS) return;
    if (quiet.pingedAt === null) {
      quiet.pingedAt = now();
      this.#connection.ping();
    }
    if (now() < quiet.pingedAt + PONG_MS + this.#sentBytes / SLOW_BYTES_PER_MS) return;
    await this.#catchUp();
    if (quiet === this.#quiet && this.#isQuiet) this.#drop();
  }

  #end (over) {
    for (const [id, request] of this.#sent) {
      if (over(request)) {
        this.#sent.delete(id);
        request.resolve({ sent: true });
      }
    }
  }
}
