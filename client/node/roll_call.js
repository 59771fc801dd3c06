/*  roll_call.js - asks the given addresses and the learned members for their cluster, for affinity.js.
 *
 *  A roll call begins when a given address leads to another cluster. It has connections of its
 *  own, and no call waits for it.
 */
import { Affinity, MEANINGS } from "./affinity.js";
import { ANSWER_MS, Link, now } from "./link.js";

/** @typedef {Record<string, any>} Fields */
/** @typedef {import("./affinity.js").Identity} Identity */
/** @typedef {{ named: Identity | null, refused: boolean }} Answer */
/** @typedef {{ endpoint: string, key: any }} Address */

const WATCH_MS = 5000; // between two roll calls while the own cluster serves
const DOUBT_MS = 1000; // otherwise

/** @type {(reply: Fields) => Identity | null} */
const identityOf = ({ cluster_id: id, cluster: name }) =>
  (id && typeof id === "string" ? { id, name: typeof name === "string" ? name : "" } : null);

/** @type {(status: Fields) => boolean} */
function hasLeft ({ members, node }) {
  const rows = Array.isArray(members) ? members.filter((one) => one?.name === node) : [];
  return rows.length > 0 && rows.every((one) => ["left", "removed"].includes(one?.state));
}

/** @type {(cluster: Identity) => string} */
const shown = ({ id, name }) => `${name.slice(0, 64)} (${id.slice(0, 16)})`.replace(/\p{C}/gu, " ");

export class RollCall {
  #given;
  #warn;
  #changed;
  /** @type {Affinity | null} */
  #affinity = null;
  /** @type {Link[]} of the roll call that goes on, the given addresses first */
  #links = [];
  #closed = false;
  #doubtAt = 0;
  #told = "";
  majority = 2; // of a key's owners
  trouble = ""; // why no node may serve; empty: no roll call has said so

  /** @param {Link[]} given @param {(sentence: string) => void} warn @param {() => void} changed */
  constructor (given, warn, changed) {
    this.#given = given;
    this.#warn = warn;
    this.#changed = changed;
  }

  close () {
    this.#closed = true;
    for (const link of this.#links) link.close();
  }

  /** Takes a reply to `status` or `ring`. The first one, of a given node, says which cluster is meant.
   *  @type {(reply: Fields) => boolean} */
  isOurs (reply) {
    const named = identityOf(reply);
    if (!named) return false;
    this.#affinity ??= new Affinity(named);
    if (named.id !== this.#affinity.own.id) return false;
    for (const link of this.#given) link.wanted = named.id;
    if (Number.isInteger(reply.n)) this.majority = (reply.n >> 1) + 1;
    if (!hasLeft(reply)) [this.#affinity.followAt, this.trouble] = [0, ""];
    return true;
  }

  /** Begins a roll call if one is due. Call it before each try at `link`.
   *  @type {(link: Link, members: () => Address[]) => void} */
  tend (link, members) {
    const affinity = this.#affinity;
    if (!affinity || this.#links.length > 0 || this.#closed) return;
    if (!link.isStranger || link.named === "" || now() < this.#doubtAt) return;
    this.#links = [...this.#given, ...members()].map((one) => new Link(one.endpoint, link.own, one.key));
    Promise.all(this.#links.map((one) => this.#ask(one, affinity.own.id))).then((answers) => {
      // A token is good at only one of a node's ports. The spare ones come last, in the same order.
      const count = this.#given.length - (link.own?.sparePorts ?? 0);
      const spares = answers.slice(count, this.#given.length);
      const given = answers.slice(0, count).map((one, index) => one.named ?? spares[index]?.named ?? null);
      if (!this.#closed) this.#conclude(affinity, given, answers);
    });
  }

  /** @type {(link: Link, own: string) => Promise<Answer>} */
  async #ask (link, own) {
    const { reply, denied } = await link.exchange({ op: "status" }, now() + ANSWER_MS, now() + 2 * ANSWER_MS);
    link.close();
    if (reply?.status !== "ok") return { named: null, refused: Boolean(reply || denied) };
    return { named: reply.cluster_id === own && hasLeft(reply) ? null : identityOf(reply), refused: false };
  }

  /** @type {(affinity: Affinity, given: (Identity | null)[], answers: Answer[]) => void} */
  #conclude (affinity, given, answers) {
    const before = affinity.own;
    const lives = answers.some((one) => one.named?.id === before.id);
    const verdict = affinity.decide(given, lives, now(), answers.some((one) => one.refused));
    const strangers = given.flatMap((one, index) =>
      (one && one.id !== before.id ? [`${this.#given[index].endpoint} leads to cluster ${shown(one)}`] : [])).join(", ");
    let sentence = strangers &&
      `${strangers}, but this client ${affinity.own === before ? "belongs" : "belonged"} to ${shown(before)}; ${MEANINGS[verdict]}`;
    if (["refuses", "avoids"].includes(verdict)) {
      const silent = given.flatMap((one, index) => (one ? [] : [this.#given[index].endpoint]));
      sentence += `; to use that cluster instead, drop the silent addresses: ${silent.join(", ")}`;
    }
    this.#links = [];
    this.trouble = ["waits", "refuses", "avoids", "split"].includes(verdict) ? sentence : "";
    this.#doubtAt = now() + (sentence && verdict === "stays" ? WATCH_MS : DOUBT_MS);
    for (const link of this.#given) link.wanted = affinity.own.id;
    if (affinity.own !== before) this.#changed();
    if (sentence && sentence !== this.#told) this.#warn(sentence);
    this.#told = sentence;
  }
}
