/*  address.js - resolves an endpoint, in ZeroMQ's syntax, to options of `net.connect`.
 *
 *  A node listens only on TCP. A tunnel or a proxy in front of it may listen on a Unix socket.
 */
// @ts-check
import { lookup } from "node:dns/promises";
import { networkInterfaces } from "node:os";

/** @typedef {import("node:net").NetConnectOpts} Address */

const TCP = /^tcp:\/\/(?:\[?([^;]+?)\]?:(\d+|\*);)?\[?([^;]+?)\]?:(\d+)$/;

/** The local address for a source: an address, the name of an interface, or `*`.
 *  @type {(source: string | undefined, family: number) => string | undefined} */
function localOf (source, family) {
  if (source === undefined || source === "*") return undefined;
  const own = networkInterfaces()[source]?.find((one) => one.family === `IPv${family}`);
  return own?.address ?? source;
}

/** All addresses of tcp://HOST:PORT, tcp://SOURCE:PORT;HOST:PORT or ipc://PATH, with IPv4 first.
 *  @type {(endpoint: string) => Promise<Address[]>} */
export async function addressesOf (endpoint) {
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
