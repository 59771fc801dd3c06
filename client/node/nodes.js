/*  nodes.js - a client's one list of nodes, and the choice of a node for each try (failover.md).
 *
 *  The list has the given nodes, and then the members that discovery or the ring has named. Any node
 *  serves any key, so a client stays with the given node that replied last. With direct routing (Dynamo
 *  6.4), a call starts at a connected and healthy home of its key. No call waits for the ring or the members.
 */
import { randomInt } from "node:crypto";
import { createXXHash3 } from "hash-wasm";
import { Name } from "./address.js";
import { now } from "./clock.js";
import { ClusterCheck } from "./cluster_check.js";
import { preferred } from "./discovery.js";
import { BACKING_OFF, EJECTED, SLOW, UNRESPONSIVE, UP } from "./health.js";
import { ANSWER_MS, CHECK_MS, isTcp, keyOf, Link } from "./link.js";
import { SLOW_MS } from "./outlier.js";
import { FIRST_PACE } from "./timeouts.js";
import { REFUSED } from "./zmtp.js";

/** @typedef {object} Choice What a call brings to the choice of a node.
 *  @property {boolean} suits Any member can answer it.
 *  @property {Link[]} homes
 *  @property {Set<Link>} asked
 *  @property {Set<Link>} reached
 *  @property {boolean} [spills] Its given nodes are used up, and learned members may serve it. */

const MEMBERS = 16; // that discovery learns
const LEARN_MS = 10000; // between two requests for the members or the ring, as in Dynamo
const LEARN_MEMBER_MS = 1000; // For `status`, it is at least so long for each member.
const SEARCH_AGE_MS = 3000; // After so long without a search, each member gets a new chance, and a new connection.
const STRANGERS = 8; // with direct routing, a call tries at most this many nodes beyond the given ones
const CONNECTIONS = 128; // limit of connections to such nodes
const RING_HURRY_MS = 1000; // first refresh after a failure; the delay grows while nothing changes
const DOUBTS = 16384; // put_ids that are remembered
const RING_TRUST_MS = 30000; // After so long without confirmation, even an older ring replaces ours.
const PARTITIONS = 65536;
const NODES = 4096;
const SLOTS = 7;

/*  Parses the reply to `ring`. Returns null if any part of it is invalid. */
export function readRing (reply) {
  const { status, hash, version, cluster_id: id, partitions, nodes, owners } = reply ?? {};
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
  return { id, version, homes, endpoints: new Map(known) };
}

/*  Returns the endpoints of the homes of a key with this hash (16 hexadecimal digits). The hash
 *  rotates the preference list. That spreads the load, and gives a key the same coordinator for all
 *  clients. */
export function homesOf (ring, hash) {
  const homes = ring.homes[Math.floor(parseInt(hash.slice(0, 4), 16) * ring.homes.length / 65536)];
  const first = parseInt(hash.slice(-4), 16) % (homes.length || 1);
  return [...homes.slice(first), ...homes.slice(0, first)];
}

/*  The first rank of a choice: 0 given, 1 learned, 2 ejected, 3 learned but not ready, then the worse states. */
function tierOf ({ state, role, isReady }) {
  if (state >= UNRESPONSIVE) return state;
  if (role === "learned" && !isReady) return 3;
  return state === EJECTED ? 2 : Number(role === "learned");
}

export class Nodes {
  pace = FIRST_PACE; // as in timeouts.js
  members = new Map(); // the links to the other nodes, by endpoint, the best first
  closed = false;
  spreadsLater = false; // The given nodes are a token's, which does not say which of them are local.
  #current;
  #serving = null; // the learned member that has served last, if no given node has since
  #discovery;
  #region = ""; // by `status`
  #learnAt = 0; // when the members or the ring are due again
  #searchedAt = 0;
  #checkAt = 0;
  #hasOutsider = false; // One of several given addresses is no member's.
  #ring = null;
  #hasher = null;
  #asking = false;
  #doubted = false;
  #hurry = 0;
  #pause = RING_HURRY_MS;
  #confirmed = 0;
  #warn;
  #doubts = new Set(); // the put_ids of the last calls that ended in doubt, in hex
  traffic = { requests: 0, resends: 0, failovers: 0 };

  /*  With CURVE, `own` has the client's keys, and `keys` has a public key for each endpoint. */
  constructor (endpoints, own, keys, direct, discovery, warn) {
    this.#warn = warn;
    this.given = endpoints.map((endpoint, index) => new Link(endpoint, "given", own, keys[index], warn));
    this.clusterCheck = new ClusterCheck(this.given, warn, () => this.#moved());
    this.own = own;
    this.direct = direct;
    this.#discovery = discovery;
    this.#current = this.given[0];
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
    for (const link of this.#all) link.close();
  }

  #moved () {
    this.#ring = null;
    this.#learnAt = 0;
    for (const link of this.members.values()) link.close();
    this.members.clear();
  }

  get #all () { return [...this.given, ...this.members.values()]; }
  /*  The number of nodes that a call tries without learned members. */
  get reach () { return this.given.length + (this.direct ? Math.min(this.members.size, STRANGERS) : 0); }

  // ---- choosing a node ----

  /*  The links to a key's homes; empty without direct routing or before the ring is known. */
  homes (key) {
    if (this.#ring === null || this.#hasher === null || key === undefined) return [];
    const hash = this.#hasher.init().update(key).digest("hex");
    return homesOf(this.#ring, hash)
      .map((endpoint) => this.given.find((link) => link.endpoint === endpoint) ?? this.members.get(endpoint))
      .filter((link) => link !== undefined);
  }

  /** The node of a call's first try. @param {Choice} choice */
  first (choice) {
    if (now() >= this.#checkAt) this.#checkGiven();
    for (const link of choice.homes) {
      if (!link.openedAt && this.#all.filter((one) => one.role === "ring" && one.openedAt).length < CONNECTIONS) link.check();
    }
    for (const link of choice.homes) {
      if (link.openedAt && link.check() && link.state === UP) return link;
      if (!link.connected && now() > link.openedAt + RING_HURRY_MS) this.#doubted = true;
    }
    return this.#current.state === UP ? this.#current : this.#best({ ...choice, homes: [] }, this.#current, 0);
  }

  /** The node to try after `link`. @param {Link} link @param {Choice} choice */
  next (link, choice) { return this.#best(choice, link, 1); }

  /*  Compares the candidates digit by digit. Among equals, the search begins `skip` places after `link`. */
  #best (choice, link, skip) {
    const all = this.#candidates(choice);
    const [start, leavesSlow] = [Math.max(all.indexOf(link) + skip, 0), skip === 0 && link.state === SLOW];
    const rank = (one) => [choice.asked.has(one), tierOf(one), one.state >= BACKING_OFF, this.#isRemote(one), one.state === SLOW,
      leavesSlow && one.health.failures > 0, !choice.homes.includes(one), one.role !== "given"].reduce((sum, digit) => 8 * sum + digit, 0);
    return [...all.slice(start), ...all.slice(0, start)].reduce((best, one) => (rank(one) < rank(best) ? one : best));
  }

  /** Whether no given node may serve, apart from one that is being left. @param {Link} [leaving] */
  givenFail (leaving) { return this.given.every((link) => link === leaving || link.state >= EJECTED); }

  /** The nodes that may get a call's next try. @param {Choice} choice @param {Link} [leaving] */
  #candidates ({ suits, spills, asked }, leaving) {
    if (!suits) return this.given;
    this.#checkCluster();
    if (this.direct) return this.#all;
    const givenFail = this.givenFail(leaving);
    if (!givenFail && !spills) return this.given;
    const members = [...this.members.values()].filter((link) => givenFail || !this.#isRemote(link));
    this.#search(members, asked);
    return [...this.given, ...members.filter((link) => link.state < UNRESPONSIVE)];
  }

  /** Whether a try should stop waiting for a connection to `link`. @param {Link} link @param {Choice} choice */
  yields (link, choice) {
    const all = this.#candidates(choice);
    return !all.includes(link) || (tierOf(link) > 2 && all.some((one) => tierOf(one) <= 2 && !choice.reached.has(one)));
  }

  /** Whether another candidate has answered a request sent `since` then. Those that have not are checked.
   *  @type {(link: Link, choice: Choice, since: number) => boolean} */
  hasQuicker (link, choice, since) {
    return this.#candidates(choice, link).some((one) => one !== link && (one.role === "given" || one.connected) && one.check(since));
  }

  /*  The client's region is that of the first given node that has named one. */
  #isRemote (link) {
    return link.region !== "" && link.region !== (this.given.find((one) => one.region)?.region ?? this.#region);
  }

  // ---- health ----

  /*  Connects to learned members until one is ready: to two at a time, and in the own region first. */
  #search (members, asked) {
    const time = now();
    for (const link of time > this.#searchedAt + SEARCH_AGE_MS ? members : []) {
      if (link.connected && (link.busy || (link === this.#serving && this.givenFail()))) continue;
      if (link.connected) link.drop(); // An idle connection may be dead, and would leave a write in doubt.
      link.health.observe("life", time);
      link.awaitedAt = Infinity;
    }
    this.#searchedAt = time;
    let connecting = 0;
    for (const link of members) {
      if (connecting >= (this.#isRemote(link) ? 1 : 2)) break;
      if (!link.check()) connecting += link.state < EJECTED;
      else if (link.state < EJECTED && !asked.has(link)) return;
    }
    for (const link of members.length > 0 ? this.given : []) link.check(); // They may be back before a member is found.
  }

  /*  Checks the given nodes that are unresponsive, or may be in another cluster. A port that refuses the token is left alone. */
  #checkGiven () {
    this.#checkAt = now() + CHECK_MS;
    for (const link of this.given) {
      const isDue = link.state >= UNRESPONSIVE || (this.#hasOutsider && this.clusterCheck.addresses.includes(link));
      if (isDue && (link.failure?.stage !== REFUSED || this.#current.state !== UP)) link.check();
    }
    this.#checkCluster();
  }

  #checkCluster () { this.clusterCheck.tend(() => [...this.members.values()].slice(0, MEMBERS)); }

  /** Records a failed try. With a `reason`, its call has another node to go to.
   *  @type {(link: Link, seen: import("./health.js").Observation, reason?: string) => void} */
  failed (link, seen, reason) {
    const { health } = link;
    const before = health.failures;
    health.observe(seen, now());
    this.#doubted = true;
    // A dead node is not the quickest.
    health.latency.means = health.latency.means.map((mean, group) => Math.max(mean, this.#current.health.latency.means[group]));
    if (!reason) return;
    this.traffic.failovers++;
    if (health.failures > before) this.#warn(`${link.endpoint}: ${reason}; for now it is asked after the other nodes`);
  }

  served (link) {
    link.health.observe("success", now());
    if (link.role === "learned" && link !== this.#serving && this.givenFail()) this.#warn(`all given nodes fail; ${link.endpoint} serves`);
    this.#serving = link.role === "learned" ? link : null;
    const returns = this.#current.health.latency.wasSlow(now()) && this.#current.state < BACKING_OFF;
    if (!returns && link.role === "given") this.#current = link.region === this.given[0].region ? link : this.given[0];
  }

  /** Leaves the current node `link` for the next healthy one, so that a backlog of large writes uses all.
   *  With a single coordinator, its disk and those of its peers would wait for each other.
   *  @param {Link} link */
  moveOn (link) {
    const other = this.next(link, { suits: false, homes: [], asked: new Set() });
    if (link === this.#current && other.state === UP && other.health.failures === 0 && !this.#isRemote(other)) this.#current = other;
  }

  /** Records the time of a small request, as in outlier.js.
   *  @type {(link: Link, group: number, ms: number) => void} */
  timed (link, group, ms) {
    const others = (link.role === "learned" ? [] : this.#all).filter((one) => one !== link && (one.role === "given" || (this.direct && one.connected)) &&
      (one.region === "" || one.region === link.region) && one.state < BACKING_OFF);
    if (link.health.latency.take(others.map((one) => one.health.latency), group, ms, now())) this.markSlow(link);
  }

  /** @param {Link} link */
  markSlow (link) {
    if (link.state === SLOW || link.state >= UNRESPONSIVE) return;
    this.traffic.failovers++;
    this.#warn(`${link.endpoint}: slow replies; for ${SLOW_MS} ms it is asked after the other nodes`);
    link.health.latency.markSlow(now());
  }

  // ---- the members ----

  /*  Takes the reply to a try that any member can answer. Asks for the members or the ring in the background, if that is due. */
  refresh (link, reply) {
    if (this.direct) this.#askRing(link);
    else if (reply.clock !== undefined && now() >= this.#learnAt) this.#learn(link); // Replies about a key have a clock.
  }

  async #learn (link) {
    this.#learnAt = now() + LEARN_MS;
    this.#prefetchNames(link.named ?? "");
    if (!this.#discovery) return;
    const { reply: status } = await link.exchange({ op: "status" }, 0, this.#learnAt);
    if (!Array.isArray(status?.members) || !this.clusterCheck.isOurs(status)) return;
    const { members, node } = status;
    const itself = link.role === "given" ? members.find((one) => one?.name === node) : null; // It may have another address.
    if (this.members.size === 0) this.#region = itself?.region ?? "";
    if (link === this.given[0] && itself) this.#spread(members, itself.region);
    this.#learnAt += Math.max(members.length * LEARN_MEMBER_MS - LEARN_MS, 0);
    this.#hasOutsider = this.clusterCheck.addresses.length > 1 &&
      this.clusterCheck.addresses.some(({ endpoint }) => members.every((one) => one?.client !== endpoint));
    const isIdle = (one) => !this.members.get(one.client)?.connected;
    const rows = preferred(members, this.#region).filter((one) => one !== itself).sort((a, b) => isIdle(a) - isIdle(b))
      .map((one) => ({ endpoint: one.client, key: keyOf(one), region: one.region ?? "" }));
    this.#setMembers(this.#usable(rows).slice(0, MEMBERS).sort((a, b) => this.#isRemote(a) - this.#isRemote(b)), "learned", status.cluster_id);
  }

  /** Moves once to any given member that is up in the first node's region, as in client/spread.h.
   *  @type {(members: Record<string, any>[], region?: string) => void} */
  #spread (members, region) {
    if (this.spreadsLater && this.#current === this.given[0]) {
      const near = members.filter((one) => one?.reachable && one.state === "up" && one.region === region).map((one) => one.client);
      const links = this.clusterCheck.addresses.filter((link) => link === this.#current || near.includes(link.endpoint));
      this.#current = links[randomInt(links.length)];
    }
    this.spreadsLater = false;
  }

  /*  The name server may fail together with the node in use. One lookup runs at a time, so the program's own need not wait. */
  async #prefetchNames (cluster) {
    for (const { endpoint } of this.#all.slice(0, this.given.length + MEMBERS)) if (!this.closed) await Name.of(endpoint).prefetch(cluster, this.#warn);
  }

  #usable (rows) { return rows.filter(({ endpoint, key }) => (key || !this.own) && this.given.every((link) => link.endpoint !== endpoint)); }

  /*  A link that is still busy stays for now. */
  #setMembers (rows, role, cluster) {
    const old = this.members;
    this.members = new Map((this.closed ? [] : rows).map(({ endpoint, key, region }) => {
      const link = old.get(endpoint)?.key === key ? old.get(endpoint) : new Link(endpoint, role, this.own, key, this.#warn);
      link.region = region ?? link.region;
      link.expect(cluster);
      return [endpoint, link];
    }));
    for (const [endpoint, link] of old) {
      if (link.busy && !this.members.has(endpoint)) this.members.set(endpoint, link);
      else if (this.members.get(endpoint) !== link) link.close();
    }
    this.#prefetchNames(cluster);
  }

  async #askRing (link) {
    if (link.region !== this.given[0].region) return; // a ring has the homes of one region
    const time = now();
    if (this.closed || this.#asking || (time < this.#learnAt && !(this.#doubted && time >= this.#hurry))) return;
    this.#learnAt = time + LEARN_MS;
    this.#hurry = time + this.#pause;
    this.#pause = this.#doubted ? Math.min(2 * this.#pause, LEARN_MS) : RING_HURRY_MS;
    this.#asking = true;
    this.#doubted = false;
    const { reply } = await link.exchange({ op: "ring" }, time + ANSWER_MS, time + ANSWER_MS);
    this.#asking = false;
    const ring = readRing(reply);
    if (ring === null) this.#doubted = true;
    else if (this.clusterCheck.isOurs(reply)) this.#consider(ring);
  }

  #consider (ring) {
    const time = now();
    if (ring.version === this.#ring?.version) this.#confirmed = time;
    if (ring.version <= this.#ring?.version && time < this.#confirmed + RING_TRUST_MS) return; // That node may lag.
    this.#ring = ring;
    this.#confirmed = time;
    this.#pause = RING_HURRY_MS;
    this.#setMembers(this.#usable([...ring.endpoints].map(([endpoint, key]) => ({ endpoint, key }))), "ring", ring.id);
  }
}
