/*  test_nodes.mjs - the homes of a key, and which node a call tries. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { preferred } from "../../../client/node/discovery.js";
import { now } from "../../../client/node/link.js";
import { homesOf, Nodes, readRing } from "../../../client/node/nodes.js";

const [A, B, C, D] = [..."abcd"].map((host) => `tcp://${host}:1`);
const RING = {
  status: "ok", hash: "xxh3-64", cluster: "c", cluster_id: "1d", version: 1, partitions: 4,
  nodes: [A, B, C, "ipc://d"].map((client) => ({ client })), owners: [[0, 1, 2], [1], [2, 2, 3], []],
};
const newNodes = () => new Nodes([A, B, C, D], null, [], false, false, null);

test("the high bits choose the partition, and the low ones the first home", () => {
  for (const [hash, homes] of [["0000000000000000", [A, B, C]], ["0000000000010001", [B, C, A]], ["3ffffffffffffffe", [C, A, B]],
    ["4000000000000000", [B]], ["8000000000000000", [C]], ["ffffffffffffffff", []]]) assert.deepEqual(homesOf(readRing(RING), hash), homes, hash);
});

test("discovery takes a member of each machine first", () => {
  const members = [..."a".repeat(32), ..."bbccd"].map((machine, number) => ({ name: `n${number}`, machine, reachable: machine !== "d" }));
  const order = preferred(members, undefined).map((one) => one.machine);
  assert.deepEqual([order.slice(0, 3).sort(), order.slice(3, 6).sort(), order.at(-1)], [[..."abc"], [..."abc"], "d"]);
});

test("a malformed ring is refused whole", () => {
  const each = (owners) => ({ owners: Array(4).fill(owners) });
  for (const change of [{ status: "unavailable" }, { hash: "md5" }, { cluster_id: undefined }, { version: "1" }, { partitions: 2 },
    { partitions: 3, owners: [[0], [0], [0]] }, { partitions: 0, owners: [] }, each([4]), each([-1]), each(Array(8).fill(0)), { nodes: 5 }]) {
    assert.equal(readRing({ ...RING, ...change }), null, JSON.stringify(change));
  }
});

test("a failed node is avoided for longer each time", () => {
  const nodes = newNodes();
  const [link] = nodes.given;
  for (const ms of [500, 1000, 2000, 4000, 8000, 16000, 16000]) {
    link.avoidedUntil = 0;
    const before = now();
    nodes.failed(link, "");
    assert.ok(link.avoidedUntil >= before + ms && link.avoidedUntil <= now() + ms, `${ms}`);
  }
  assert.equal(nodes.first([]).endpoint, B);
});

test("the client stays with the last node of its region", () => {
  const nodes = newNodes();
  for (const [index, region, stays] of [[0, "west", A], [1, "west", B], [2, "east", A]]) {
    nodes.served(Object.assign(nodes.given[index], { region }));
    assert.equal(nodes.first([]).endpoint, stays);
  }
});

test("the next node", () => {
  for (const [asked, avoided, wanted] of [[[1], [], C], [[1, 2], [], D], [[1], [2], D], [[1, 2, 3], [0], A], [[0, 1, 2, 3], [], C]]) {
    const nodes = newNodes();
    for (const index of avoided) nodes.given[index].avoidedUntil = Infinity;
    assert.equal(nodes.next(nodes.given[1], new Set(asked.map((index) => nodes.given[index])), []).endpoint, wanted);
  }
});

test("a slow node is left for a failed one only when that is connected", () => {
  const nodes = newNodes();
  const [slow, failed, healthy] = nodes.given;
  nodes.shun(slow);
  failed.failures = 1;
  assert.equal(nodes.first([]), healthy);
  failed.prove = () => true;
  assert.equal(nodes.first([]), failed);
});

test("a backlog moves on only to a healthy node of the region", () => {
  for (const [trait, wanted] of [[{}, 1], [{ failures: 1 }, 0], [{ region: "east" }, 0]]) {
    const nodes = newNodes();
    nodes.given.forEach((link, index) => Object.assign(link, index === 0 ? { region: "west" } : trait));
    nodes.moveOn(nodes.given[0]);
    assert.equal(nodes.first([]), nodes.given[wanted]);
  }
});
