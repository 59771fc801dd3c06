/*  address.js - resolves an endpoint, in ZeroMQ's syntax, to options of `net.connect`.
 *
 *  A node listens only on TCP. A tunnel or a proxy in front of it may listen on a Unix socket.
 *  The process keeps each endpoint's last good addresses, so a failed lookup changes nothing that worked.
 */
// @ts-check
import { lookup, Resolver } from "node:dns/promises";
import { isIP } from "node:net";
import { networkInterfaces } from "node:os";
import { now, pause, Timer } from "./clock.js";

/** @typedef {import("node:net").NetConnectOpts} Address */

const TCP = /^tcp:\/\/(?:\[?([^;]+?)\]?:(\d+|\*);)?\[?([^;]+?)\]?:(\d+)$/;
const LOOKUP_MS = 250; // A longer lookup goes on in the background, if there are addresses.
const FRESH_MS = 2000; // So long after a lookup, its addresses may lead to any cluster.
const AGE_MS = 30000; // between two lookups that no connection needs
const PROBE_MS = 1000; // A name server that takes longer counts as silent.
const NAMES = 4096; // in the table; a full one begins again

/** The local address for a source: an address, the name of an interface, or `*`.
 *  @type {(source: string | undefined, family: number) => string | undefined} */
function localOf (source, family) {
  if (source === undefined || source === "*") return undefined;
  const own = networkInterfaces()[source]?.find((one) => one.family === `IPv${family}`);
  return own?.address ?? source;
}

/** All addresses of tcp://HOST:PORT, tcp://SOURCE:PORT;HOST:PORT or ipc://PATH, with IPv4 first.
 *  @type {(endpoint: string) => Promise<Address[]>} */
async function addressesOf (endpoint) {
  const path = /^ipc:\/\/(.+)$/.exec(endpoint)?.[1];
  if (path) return [{ path: path.replace(/^@/, "\0") }];
  const [, source, sourcePort, host, port] = TCP.exec(endpoint) ?? [];
  if (!host) throw new Error("the endpoint is not of the form tcp://HOST:PORT or ipc://PATH");
  const found = await lookup(host, { all: true });
  return found.sort((a, b) => a.family - b.family).map(({ address, family }) => ({
    host: address,
    port: Number(port),
    localAddress: localOf(source, family),
    localPort: Number(sourcePort) || undefined,
  }));
}

/** Whether the name server is silent about a host. Unlike a lookup, this query can be cancelled.
 *  @type {(host: string) => Promise<boolean>} */
function isSilent (host) {
  const resolver = new Resolver();
  new Timer(PROBE_MS, () => resolver.cancel());
  return resolver.resolve4(host).then(() => false, ({ code }) => code === "ECANCELLED");
}

/** @type {Map<string, Name>} */
const names = new Map();

export class Name {
  cluster = ""; // that the addresses have last led to. Without one, no old address is used.
  #endpoint;
  #host;
  /** @type {Address[]} */
  #found = [];
  #foundAt = 0;
  #askedAt = -Infinity;
  /** @type {unknown} of the last lookup */
  #error = null;
  /** @type {{ ended: Promise<unknown>, brief: Promise<unknown> } | null} */
  #lookup = null;

  /** @param {string} endpoint */
  static of (endpoint) {
    if (names.size >= NAMES) names.clear();
    return names.get(endpoint) ?? names.set(endpoint, new Name(endpoint)).get(endpoint);
  }

  /** @param {string} endpoint */
  constructor (endpoint) {
    this.#endpoint = endpoint;
    this.#host = TCP.exec(endpoint)?.[3] ?? "::";
    this.isLiteral = isIP(this.#host) !== 0;
  }

  get #hasOld () { return this.cluster !== "" && this.#found.length > 0; }

  /** Looks the name up before a connection needs it. No lookup begins in a process that has nothing else to do.
   *  A process cannot end during a lookup. So if the name server is silent, the first one is put off by AGE_MS.
   *  @type {(cluster: string, warn: (sentence: string) => void) => Promise<void>} */
  async prefetch (cluster, warn) {
    this.cluster ||= cluster;
    if (this.isLiteral || now() < this.#askedAt + AGE_MS) return;
    const isFirst = this.#askedAt === -Infinity;
    this.#askedAt = now();
    await pause(0, { ref: false });
    if (isFirst && this.#host !== "localhost" && await isSilent(this.#host)) return;
    await (this.#lookup ??= this.#lookUp(warn)).ended;
  }

  /** Resolves to the addresses, and whether no recent lookup confirms them. @param {(sentence: string) => void} warn */
  async resolve (warn) {
    const { ended, brief } = this.#lookup ??= this.#lookUp(warn);
    if (!this.#hasOld || !this.#error) await (this.#hasOld ? brief : ended);
    if (!this.#hasOld && this.#error) throw this.#error;
    return { found: this.#found, stale: Boolean(this.#error) || now() > this.#foundAt + FRESH_MS };
  }

  /** @param {(sentence: string) => void} warn */
  #lookUp (warn) {
    this.#askedAt = now();
    const ended = addressesOf(this.#endpoint).then((found) => {
      [this.#found, this.#foundAt, this.#error, this.#lookup] = [found, now(), null, null];
    }, (error) => {
      const isNews = this.#hasOld && !this.#error;
      [this.#error, this.#lookup] = [error, null];
      if (isNews) warn(`${error.hostname} cannot be resolved, so its last known addresses are used; check the name server`);
    });
    return { ended, brief: Promise.race([ended, pause(LOOKUP_MS, { ref: false })]) };
  }
}
