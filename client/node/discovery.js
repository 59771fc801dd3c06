/*  discovery.js - learns the cluster's members, and uses one while all given nodes fail.
 *
 *  A call still makes its tries at the given nodes. `exchange` hands such a try to the *spare*: a
 *  connection on which a member has named our cluster's id. failover.md has the rules.
 */
import { ANSWER_MS, isTcp, keyOf, Link, LOOK_MS, now, pause, RETRY_MS, suits } from "./link.js";
import { reasonOf } from "./reasons.js";

/** @typedef {import("./roll_call.js").RollCall} RollCall */
/** @typedef {Record<string, any>} Fields */
/** @typedef {{ reply?: Fields, sent: boolean, silent?: boolean, heldUp: number }} Answer */

const CONNECT_MS = 250; // the time to connect; it doubles after each pass over the members ...
const DOUBLINGS = 3; // ... up to 2 s
const HOLD_MS = 1000; // a try's max wait for a spare, before it goes to a node that has failed
const AGE_MS = 10000; // between two `status` requests, or AGE_MEMBER_MS per member if longer
const AGE_MEMBER_MS = 1000;
const MEMBERS = 16;

/** @type {(link: Link) => boolean} */
const fails = (link) => (link.connected ? link.silent || link.isStranger || now() < link.refusesUntil : now() > link.missedAt + CONNECT_MS);

/** @type {(reply: Fields) => boolean} */
const sendsAway = (reply) => reasonOf(reply) === "ask_another";

/** Puts reachable members first, and then those of the region. Among equals the machines take turns.
 *  @type {(members: Fields[], region: unknown) => Fields[]} */
export function preferred (members, region) {
  const counts = new Map();
  return members.map((one) => ({ one, draw: Math.random() })).sort((a, b) => a.draw - b.draw)
    .map(({ one }) => {
      const machine = one.machine ?? one.name;
      counts.set(machine, (counts.get(machine) ?? 0) + 1);
      return { one, rank: (one.reachable ? 0 : 2) + (one.region === region ? 0 : 1), turn: counts.get(machine) };
    })
    .sort((a, b) => a.rank - b.rank || a.turn - b.turn).map(({ one }) => one);
}

export class Discovery {
  #given;
  #on;
  #switched;
  #rollCall;
  #others;
  #closed = false;
  /** @type {Link | null} */
  #spare = null;
  #proven = false;
  #cluster = ""; // the cluster's id
  /** @type {unknown} */
  #region;
  /** @type {Fields[]} the best first */
  #members = [];
  #turn = 0;
  #learnAt = 0;
  #probeAt = 0;
  #searchAt = 0;
  #holdUntil = 0; // 0: some given node serves

  /** @param {Link[]} given @param {boolean} on @param {(endpoint: string) => void} switched
   *  @param {RollCall} rollCall @param {Map<string, Link>} others the links of direct routing */
  constructor (given, on, switched, rollCall, others) {
    this.#rollCall = rollCall;
    this.#others = others;
    this.#given = given;
    this.#on = on;
    this.#switched = switched;
  }

  get hasMembers () { return this.#on && this.#members.length > 0; }

  close () {
    this.#closed = true;
    this.#dropSpare();
  }

  /** The client belongs to another cluster now. */
  forgetMembers () {
    this.#members = [];
    this.#learnAt = 0;
    this.#dropSpare();
  }

  /** Begins a roll call if one is due.
   *  @type {(link: Link) => void} */
  check (link) {
    this.#rollCall.tend(link, () =>
      [...this.#members.map((one) => ({ endpoint: one.client, key: keyOf(one) })), ...this.#others.values()].slice(0, MEMBERS));
  }

  /** Works like Link.exchange, but uses the spare while all given nodes fail.
   *  @type {(given: Link, request: Fields, connectUntil: number, until: number, terms: import("./watch.js").Terms) => Promise<Answer>} */
  async exchange (given, request, connectUntil, until, terms) {
    if (!(this.#on || given.wanted || given.cluster) || !suits(request)) return given.exchange(request, connectUntil, until, terms);
    for (let limit = connectUntil, heldUp = 0, refusal = null; ;) {
      this.check(given);
      const link = this.#members.length > 0 ? this.#choose(given) : given;
      const look = Math.min(limit + heldUp, now() + LOOK_MS);
      const answer = await (link ? link.exchange(request, look, until + heldUp, terms) : pause(look - now()));
      heldUp += answer?.heldUp ?? 0;
      if (this.#on && link && answer.reply) this.#note(link, answer.reply);
      if (answer?.reply && sendsAway(answer.reply) && !refusal && this.#members.length > 0 && this.#given.every(fails)) {
        refusal = answer;
        limit = until - RETRY_MS;
      } else if (answer?.sent || answer?.reply || answer?.silent || answer?.denied) return Object.assign(answer, { heldUp });
      if (now() >= limit + heldUp || this.#closed) return { sent: false, ...refusal, heldUp };
    }
  }

  // ---- learning ----

  /** @type {(link: Link, reply: Fields) => void} */
  #note (link, reply) {
    link.refusesUntil = sendsAway(reply) ? now() + HOLD_MS : 0;
    if (link.once) delete reply.region; // The caller would take it for the given node's region.
    if (reply.clock === undefined || now() < this.#learnAt) return; // Replies about a key have a clock.
    this.#learnAt = now() + AGE_MS;
    const until = now() + (link.once ? ANSWER_MS : AGE_MS); // A busy spare cannot be replaced, so it gets less time.
    link.exchange({ op: "status" }, 0, until).then((answer) => this.#take(answer.reply, !link.once));
  }

  /** Returns whether the reply names our cluster.
   *  @type {(status: Fields | undefined, given: boolean) => boolean} */
  #take (status, given) {
    const { cluster_id: cluster, members, node } = status ?? {};
    if (typeof cluster !== "string" || !Array.isArray(members) || !this.#rollCall.isOurs(status ?? {})) return false;
    const itself = members.find((one) => one?.name === node);
    if (cluster !== this.#cluster) this.#region = itself?.region;
    this.#cluster = cluster;
    this.#learnAt += Math.max(members.length * AGE_MEMBER_MS - AGE_MS, 0);
    const usable = members
      .filter((one) => ["up", "joining"].includes(one?.state) && !(given && one === itself) && isTcp(one.client) &&
        this.#given.every((link) => link.endpoint !== one.client && (!link.own || keyOf(one))));
    this.#members = preferred(usable, this.#region).slice(0, MEMBERS);
    return true;
  }

  // ---- the spare ----

  #dropSpare () {
    this.#spare?.close();
    this.#spare = null;
    this.#proven = false;
  }

  /** Returns the link for a try at this given node, or null if the try must wait for a spare.
   *  @type {(link: Link) => Link | null} */
  #choose (link) {
    if (!link.connected) link.missedAt = Math.min(link.missedAt, now());
    const needed = this.#given.every(fails);
    if (needed && now() >= this.#probeAt) { // A ping reconnects, and shows when a given node is back.
      this.#probeAt = now() + HOLD_MS;
      for (const one of this.#given) one.exchange({ op: "ping" }, 0, now() + HOLD_MS);
    }
    if (this.#spare && this.#proven) {
      if (needed && this.#spare.connected && !fails(this.#spare)) {
        this.#holdUntil = now() + HOLD_MS;
        return this.#spare;
      }
      if (!this.#spare.busy) this.#dropSpare();
    }
    this.#holdUntil = needed ? this.#holdUntil || now() + HOLD_MS : 0;
    if (needed && !this.#spare && now() >= this.#searchAt) this.#search();
    return link.connected && now() < this.#holdUntil ? null : link;
  }

  /*  Tries the next member. */
  async #search () {
    const passes = Math.floor(this.#turn / this.#members.length);
    const member = this.#members[this.#turn++ % this.#members.length];
    const spare = this.#spare = new Link(member.client, this.#given[0].own, keyOf(member), true);
    const until = now() + CONNECT_MS * 2 ** Math.min(passes, DOUBLINGS);
    this.#searchAt = now() + CONNECT_MS;
    const { reply } = await spare.exchange({ op: "status" }, until, until);
    if (!this.#take(reply, false)) {
      this.#dropSpare();
      return;
    }
    this.#proven = true;
    this.#turn = 0;
    this.#switched(spare.endpoint);
  }
}
