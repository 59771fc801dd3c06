/*  cluster_check.js - asks the given addresses and the learned members for their cluster, for affinity.js.
 *
 *  A check begins when a given address leads to another cluster. It uses the client's own links.
 */
// @ts-check
import { Affinity, MEANINGS } from "./affinity.js";
import { now } from "./clock.js";
import { ANSWER_MS, CONNECT_MS } from "./link.js";
import { limitsOf } from "./timeouts.js";

/** @typedef {Record<string, any>} Fields */
/** @typedef {import("./affinity.js").Identity} Identity */
/** @typedef {import("./link.js").Link} Link */
/** @typedef {{ named: Identity | null, refused: boolean }} Answer */

const WATCH_MS = 5000; // between two checks while the own cluster serves
const DOUBT_MS = 1000; // otherwise
const BRIEF_MS = 400; // the wait for further answers after that of a member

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

export class ClusterCheck {
  #given;
  #warn;
  #changed;
  /** @type {Affinity | null} */
  #affinity = null;
  #dueAt = 0;
  #told = "";
  majority = 2; // of a key's owners
  trouble = ""; // why no node may serve; empty: no check has said so

  /** @param {Link[]} given @param {(sentence: string) => void} warn @param {() => void} changed */
  constructor (given, warn, changed) {
    this.#given = given;
    this.#warn = warn;
    this.#changed = changed;
    // A token is good at only one of a node's ports. The spare ones come last, in the same order.
    this.addresses = given.slice(0, given.length - (given[0].own?.sparePorts ?? 0));
  }

  /** Takes a reply to `status` or `ring`. The first one, of a given node, says which cluster is meant.
   *  @type {(reply: Fields) => boolean} */
  isOurs (reply) {
    const named = identityOf(reply);
    if (!named) return false;
    this.#affinity ??= new Affinity(named);
    if (named.id !== this.#affinity.own.id) return false;
    for (const link of this.#given) link.expect(named.id);
    if (Number.isInteger(reply.n)) this.majority = (reply.n >> 1) + 1;
    if (!hasLeft(reply)) [this.#affinity.followAt, this.trouble] = [0, ""];
    return true;
  }

  /** Begins a check if one is due. @param {() => Link[]} members */
  async tend (members) {
    const affinity = this.#affinity;
    if (!affinity || now() < this.#dueAt || !this.#given.some((link) => link.isStranger && link.named)) return;
    this.#dueAt = Infinity;
    const wait = { began: now(), ends: now() + 2 * ANSWER_MS };
    const answers = await Promise.all([...this.#given, ...members()].map((link) => this.#ask(link, affinity.own.id, wait)));
    const spares = answers.slice(this.addresses.length, this.#given.length);
    const given = this.addresses.map((_, index) => answers[index].named ?? spares[index]?.named ?? null);
    if (!this.#given[0].closed) this.#conclude(affinity, given, answers);
  }

  /** A link whose connection is refused is not waited for.
   *  @type {(link: Link, own: string, wait: { began: number, ends: number }) => Promise<Answer>} */
  async #ask (link, own, wait) {
    if (link.isStranger) link.drop(); // A name or a balancer may lead elsewhere by now.
    const terms = { limits: limitsOf(ANSWER_MS, "once", 0, 0), yields: () => link.refusedAt >= wait.began, get needless () { return now() >= wait.ends; } };
    while (!terms.needless && !terms.yields() && !link.closed) {
      const { reply, denied } = await link.exchange({ op: "status" }, now() + CONNECT_MS, wait.ends, terms);
      if (!reply && !denied) continue;
      const named = reply?.status !== "ok" || (reply.cluster_id === own && hasLeft(reply)) ? null : identityOf(reply);
      wait.ends = Math.min(wait.ends, now() + (named?.id === own ? BRIEF_MS : ANSWER_MS));
      return { named, refused: reply?.status !== "ok" };
    }
    return { named: null, refused: false };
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
      const answering = given.flatMap((one, index) => (one ? [this.#given[index].endpoint] : []));
      sentence += `; to use that cluster instead, make a new client with the nodes ${answering.join(",")}`;
    }
    this.trouble = ["waits", "refuses", "avoids", "split"].includes(verdict) ? sentence : "";
    this.#dueAt = now() + (sentence && verdict === "stays" ? WATCH_MS : DOUBT_MS);
    for (const link of this.#given) link.expect(affinity.own.id);
    if (affinity.own !== before) this.#changed();
    if (sentence && sentence !== this.#told) this.#warn(sentence);
    this.#told = sentence;
  }
}
