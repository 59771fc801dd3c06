/*  nodes.js - chooses the nodes that a call tries: failover, backoff and direct routing.
 *
 *  Any node serves any key, so a client stays with the node that replied last. A failed node is
 *  tried last, for half a second at first and 16 s at most. A slow one is tried last in its region
 *  (outlier.js). With direct routing (Dynamo 6.4), a call starts at a connected and healthy home of
 *  its key. No call waits for the ring, or for a new connection to a home.
 */
import { createXXHash3 } from "hash-wasm";
import { Discovery } from "./discovery.js";
import { ANSWER_MS, isTcp, keyOf, Link, now } from "./link.js";
import { SHUN_MS } from "./outlier.js";
import { FIRST_PACE } from "./patience.js";
import { RollCall } from "./roll_call.js";

const AVOID_MS = 500; // doubled by each further failure ...
const DOUBLINGS = 5; // ... up to 16 s
const STRANGERS = 8; // a call tries at most this many nodes beyond the given ones
const CONNECTIONS = 128; // limit of connections to such nodes
const RING_AGE_MS = 10000; // Dynamo's clients ask a random node every 10 s
const RING_HURRY_MS = 1000; // first refresh after a failure; the delay grows while nothing changes
const DOUBTS = 16384; // put_ids that are remembered
// After this time without confirmation, any ring replaces ours: a new cluster starts at a low
// version.
const RING_TRUST_MS = 30000;
const PARTITIONS = 65536;
const NODES = 4096;
const SLOTS = 7;

/*  Parses the reply to `ring`. Returns null if any part of it is invalid. */
export function readRing (reply) {
  const { status, hash, version, cluster, cluster_id: id, partitions, nodes, owners } = reply ?? {};
  if (status !== "ok" || hash !== "xxh3-64" || !Number.isInteger(version) || !Array.isArray(nodes) || nodes.length > NODES ||
      !Array.isArray(owners) || owners.length !== partitions || partitions < 1 || partitions > PARTITIONS ||
      (partitions & (partitions - 1)) !== 0 || typeof id !== "string" || id === "") {
    return null;
  }
  const endpoints = nodes.map((node) => (isTcp(node?.client) ? node.client : null));
  const isNode = (index) => Number.isInteger(index) && index >= 0 && index < nodes.length;
  const homes = [];
  for (const entry of owners) {
    if (!Array.isArray(entry) || entry.length > SLOTS || !entry.every(isNode)) return null;
    homes.push([...new Set(entry.map((index) => endpoints[index]).filter((endpoint) => endpoint !== null))]);
  }
  // Maps each endpoint to the node's public key, if the cluster uses CURVE.
  const keys = nodes.map(keyOf);
  const known = endpoints.map((endpoint, index) => [endpoint, keys[index]]).filter(([endpoint]) => endpoint !== null);
  return { cluster, id, version, homes, endpoints: new Map(known) };
}

/*  Returns the endpoints of the homes of a key with this hash (16 hexadecimal digits). The hash
 *  rotates the preference list. That spreads the load, and gives a key the same coordinator for all
 *  clients. */
export function homesOf (ring, hash) {
  const homes = ring.homes[Math.floor(parseInt(hash.slice(0, 4), 16) * ring.homes.length / 65536)];
  const first = parseInt(hash.slice(-4), 16) % (homes.length || 1);
  return [...homes.slice(first), ...homes.slice(0, first)];
}

const isShunned = (link) => now() < link.speed.shunnedUntil;

export class Nodes {
  pace = FIRST_PACE; // as in patience.js
  #current;
  #ring = null;
  #hasher = null;
  #asking = false;
  #doubted = false;
  #due = 0;
  #hurry = 0;
  #pause = RING_HURRY_MS;
  #confirmed = 0;
  #logger;
  #doubts = new Set(); // the put_ids of the last calls that ended in doubt, in hex
  traffic = { requests: 0, resends: 0, failovers: 0 };

  /*  With CURVE, `own` has the client's keys, and `keys` has a public key for each endpoint. */
  constructor (endpoints, own, keys, direct, discovery, logger) {
    this.#logger = logger;
    this.given = endpoints.map((endpoint, index) => new Link(endpoint, own, keys[index]));
    this.others = new Map(); // links to the other nodes of the ring, by endpoint
    this.rollCall = new RollCall(this.given, (sentence) => logger?.warn(`cartwheel: ${sentence}`), () => this.#moved());
    this.discovery = new Discovery(this.given, discovery && !direct, (endpoint) => {
      this.traffic.failovers++;
      logger?.warn(`cartwheel: all given nodes fail; ${endpoint} serves`);
    }, this.rollCall, this.others);
    this.own = own;
    this.direct = direct;
    this.#current = this.given[0];
    this.closed = false;
    // Until the hasher is ready, or without WebAssembly, requests go to any node.
    if (direct) createXXHash3().then((hasher) => { this.#hasher = hasher; }, () => {});
  }

  /*  Remembers a write that the caller may send again. */
  doubtWrite (putId) {
    this.#doubts.add(Buffer.from(putId).toString("hex"));
    if (this.#doubts.size > DOUBTS) this.#doubts.delete(this.#doubts.values().next().value);
  }

  isInDoubt (putId) {
    return this.#doubts.size > 0 && this.#doubts.has(Buffer.from(putId).toString("hex"));
  }

  close () {
    this.closed = true;
    this.rollCall.close();
    this.discovery.close();
    for (const link of this.#all()) link.close();
  }

  #moved () {
    this.discovery.forgetMembers();
    this.#ring = null;
    this.#due = 0;
    for (const link of this.others.values()) link.close();
    this.others.clear();
  }

  #all () { return [...this.given, ...this.others.values()]; }

  // ---- choosing a node ----

  /*  The links to a key's homes; empty without direct routing or before the ring is known. */
  homes (key) {
    if (this.#ring === null || this.#hasher === null || key === undefined) return [];
    const hash = this.#hasher.init().update(key).digest("hex");
    return homesOf(this.#ring, hash)
      .map((endpoint) => this.given.find((link) => link.endpoint === endpoint) ?? this.others.get(endpoint))
      .filter((link) => link !== undefined);
  }

  first (homes) {
    const time = now();
    for (const link of homes) {
      if (!link.isOpen && [...this.others.values()].filter((one) => one.isOpen).length < CONNECTIONS) link.open();
    }
    for (const link of homes) {
      if (time >= link.avoidedUntil && !isShunned(link) && link.prove()) return link;
      this.discovery.check(link);
      if (!link.connected && time > link.openedAt + RING_HURRY_MS) this.#doubted = true;
    }
    const start = this.given.indexOf(this.#current);
    const turns = [...this.given.slice(start), ...this.given.slice(0, start)];
    const isSlow = isShunned(this.#current) && time >= this.#current.avoidedUntil; // A slow node is better than a dead one.
    const usable = turns.filter((link) => time >= link.avoidedUntil && (!isSlow || link === this.#current || !link.failures || link.prove()));
    const near = usable.filter((link) => !this.#isFar(link));
    return near.find((link) => !isShunned(link)) ?? near[0] ?? usable.find((link) => !isShunned(link)) ?? usable[0] ?? this.#current;
  }

  /*  The client's region is that of the first given node that has named one. */
  #isFar (link) {
    return link.region !== "" && link.region !== this.given.find((one) => one.region)?.region;
  }

  /*  The node to try after `link`. Prefers untried nodes, then nodes without a recent failure. */
  next (link, asked, homes) {
    const time = now();
    const everyone = this.direct ? this.#all() : this.given;
    const start = everyone.indexOf(link) + 1;
    const merit = (one) => 32 * !asked.has(one) + 16 * (time >= one.avoidedUntil) +
      8 * !this.#isFar(one) + 4 * !isShunned(one) + 2 * homes.includes(one) + this.given.includes(one);
    return [...everyone.slice(start), ...everyone.slice(0, start)].filter((one) => one !== link)
      .reduce((best, one) => (best === link || merit(one) > merit(best) ? one : best), link);
  }

  /*  The number of nodes that a call may try. */
  get reach () { return this.given.length + (this.direct ? Math.min(this.others.size, STRANGERS) : 0); }

  /*  Records a node's failure and the call's failover. */
  failed (link, reason) {
    const time = now();
    this.#doubted = true;
    this.traffic.failovers++;
    // A dead node is not the quickest.
    link.speed.means = link.speed.means.map((mean, group) => Math.max(mean, this.#current.speed.means[group]));
    if (time < link.avoidedUntil) return; // concurrent failures count as one
    const pause = AVOID_MS * 2 ** link.failures;
    this.#logger?.warn(`cartwheel: ${link.endpoint}: ${reason}; for ${pause} ms it is asked after the other nodes`);
    link.avoidedUntil = time + pause;
    link.failures = Math.min(link.failures + 1, DOUBLINGS);
  }

  served (link) {
    link.avoidedUntil = link.failures = 0;
    const returns = this.#current.speed.wasShunned(now()) && now() >= this.#current.avoidedUntil;
    if (returns || !this.given.includes(link)) return;
    this.#current = link.region === this.given[0].region ? link : this.given[0];
  }

  /** Leaves the current node `link` for the next healthy one, so that a backlog of large writes uses all.
   *  With a single coordinator, its disk and those of its peers would wait for each other.
   *  @param {Link} link */
  moveOn (link) {
    const other = this.next(link, new Set(), []);
    if (link === this.#current && this.given.includes(other) && !(other.failures || this.#isFar(other) || isShunned(other))) this.#current = other;
  }

  /** Records the time of a small request, as in outlier.js.
   *  @type {(link: Link, group: number, ms: number) => void} */
  timed (link, group, ms) {
    const time = now();
    const others = this.#all().filter((one, index) => one !== link && (index < this.given.length || one.connected) &&
      (one.region === "" || one.region === link.region) && time >= one.avoidedUntil);
    if (link.speed.take(others.map((one) => one.speed), group, ms, time)) this.shun(link);
  }

  /** @param {Link} link */
  shun (link) {
    if (isShunned(link)) return;
    this.traffic.failovers++;
    this.#logger?.warn(`cartwheel: ${link.endpoint}: slow replies; for ${SHUN_MS} ms it is asked after the other nodes`);
    link.speed.shun(now());
  }

  // ---- the ring ----

  /*  Ends a call: requests the ring in the background if a refresh is due. */
  async askRing (link) {
    if (link.region !== this.given[0].region) return; // a ring has the homes of one region
    const time = now();
    if (!this.direct || this.closed || this.#asking || (time < this.#due && !(this.#doubted && time >= this.#hurry))) return;
    this.#due = time + RING_AGE_MS;
    this.#hurry = time + this.#pause;
    this.#pause = this.#doubted ? Math.min(2 * this.#pause, RING_AGE_MS) : RING_HURRY_MS;
    this.#asking = true;
    this.#doubted = false;
    const { reply } = await link.exchange({ op: "ring" }, time + ANSWER_MS, time + ANSWER_MS);
    this.#asking = false;
    const ring = readRing(reply);
    if (ring === null) this.#doubted = true;
    else if (this.rollCall.isOurs(reply)) this.#consider(ring);
  }

  #consider (ring) {
    const ours = this.#ring;
    const time = now();
    const same = ours?.cluster === ring.cluster;
    if (same && ours.version === ring.version) {
      this.#confirmed = time;
      return;
    }
    const newer = same && ring.version > ours.version;
    // Ignore the ring of a node that lags or is in another cluster.
    if (ours !== null && !newer && time < this.#confirmed + RING_TRUST_MS) return;
    this.#ring = ring;
    this.#confirmed = time;
    this.#pause = RING_HURRY_MS;
    const given = new Set(this.given.map((link) => link.endpoint));
    for (const [endpoint, link] of this.others) {
      if (ring.endpoints.get(endpoint) === link.key || link.busy) continue;
      link.close();
      this.others.delete(endpoint);
    }
    for (const [endpoint, key] of ring.endpoints) {
      if (given.has(endpoint) || this.others.has(endpoint) || (this.own && !key)) continue;
      this.others.set(endpoint, new Link(endpoint, this.own, key));
    }
    for (const link of this.others.values()) link.cluster = ring.id;
  }
}
