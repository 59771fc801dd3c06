/*  test_token.mjs - what a token holds, the texts that are none, and how its clients spread. */
import assert from "node:assert/strict";
import { createRequire } from "node:module";
import { test } from "node:test";
import { setImmediate as turn } from "node:timers/promises";
import { nodesOf } from "../../../client/node/cluster.js";
import { Nodes } from "../../../client/node/nodes.js";
import { parseToken, withSpares } from "../../../client/node/token.js";
import { choice, table } from "./scripted.mjs";

const { encode } = createRequire(new URL("../../../client/node/", import.meta.url))("@msgpack/msgpack");
const KEYS = { server: Buffer.alloc(32, 1), secret: Buffer.alloc(32, 2) };
const token = (more) => `cwu1_${Buffer.from(encode({ ...KEYS, ...more })).toString("base64url")}`;

test("the fields", () => {
  const more = { nodes: ["tcp://a:1"], spare: 65535, local: 1 };
  assert.deepEqual(parseToken(`${token(more)}\n`), { ...KEYS, ...more });
});

test("spare ports follow the endpoints", () => {
  const given = ["tcp://a:7101", "tcp://b:65525", "tcp://c:65526", "ipc://d:1"];
  assert.deepEqual([withSpares(given, 10), withSpares(given, 0)], [[...given, "tcp://a:7111", "tcp://b:65535"], given]);
});

test("what is no token", () => {
  for (const text of ["", token().slice(1), token().slice(0, -8), token({ secret: Buffer.alloc(31) }), token({ spare: 65536 }),
    token({ spare: -1 }), token({ local: -1 }), token({ local: "2" }), token({ nodes: ["a:1"] })]) assert.throws(() => parseToken(text), /token: not a token/);
});

/** Returns the node at which a new client begins, and its node after a reply to `status`.
 *  @type {(row: { nodes: string[], local?: number, listed?: boolean }) => Promise<number[]>} */
async function walk ({ nodes: rows, local, listed }) {
  const endpoints = rows.map((_, index) => `tcp://127.0.0.1:${index + 1}`);
  const members = rows.map((words, index) => ({ name: endpoints[index], client: endpoints[index], region: words.slice(0, 2) || undefined,
    reachable: !words.includes("unreachable"), state: words.includes("leaving") ? "leaving" : "up" }));
  const options = { token: token({ nodes: endpoints, spare: 50, ...local && { local } }) };
  const { given, own, keys, spreadsLater } = nodesOf(listed ? endpoints : undefined, options, {});
  assert.deepEqual(given.slice(0, rows.length).sort(), endpoints, "the spare ports stay last");
  const nodes = Object.assign(new Nodes(given, own, keys, false, true, () => {}), { spreadsLater });
  const first = nodes.first(choice());
  first.exchange = async () => ({ reply: { cluster_id: "1d", node: first.endpoint, members } });
  nodes.refresh(first, { clock: 1 });
  await turn();
  const later = nodes.first(choice());
  nodes.close();
  return [first, later].map(({ endpoint }) => endpoints.indexOf(endpoint));
}

test("clients spread as the table says", async () => {
  for (const row of table("spreads")) {
    const walks = await Promise.all(Array.from({ length: 60 }, () => walk(row)));
    assert.deepEqual([0, 1].map((step) => [...new Set(walks.map((one) => one[step]))].sort()), [row.begins, row.later], row.name);
  }
});
