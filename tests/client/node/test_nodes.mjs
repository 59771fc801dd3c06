/*  test_nodes.mjs - the homes of a key, and which node a call tries. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { now } from "../../../client/node/clock.js";
import { preferred } from "../../../client/node/discovery.js";
import * as states from "../../../client/node/health.js";
import { Link } from "../../../client/node/link.js";
import { homesOf, Nodes, readRing } from "../../../client/node/nodes.js";
import { choice, table } from "./scripted.mjs";

const [A, B, C, D] = [..."abcd"].map((host) => `tcp://${host}:1`);
const RING = {
  status: "ok", hash: "xxh3-64", cluster: "c", cluster_id: "1d", version: 1, partitions: 4,
  nodes: [A, B, C, "ipc://d"].map((client) => ({ client })), owners: [[0, 1, 2], [1], [2, 2, 3], []],
};
const newNodes = () => new Nodes([A, B, C, D], null, [], false, false, () => {});

test("the high bits choose the partition, and the low ones the first home", () => {
  for (const [hash, homes] of [["0000000000000000", [A, B, C]], ["0000000000010001", [B, C, A]], ["3ffffffffffffffe", [C, A, B]],
    ["4000000000000000", [B]], ["8000000000000000", [C]], ["ffffffffffffffff", []]]) assert.deepEqual(homesOf(readRing(RING), hash), homes, hash);
});

test("discovery takes a member of each machine first", () => {
  const members = [..."a".repeat(32), ..."bbccd"].map((machine, number) => ({ name: `n${number}`, state: "up", client: A, machine, reachable: machine !== "d" }));
  const order = preferred(members, "").map((one) => one.machine);
  assert.deepEqual([order.slice(0, 3).sort(), order.slice(3, 6).sort(), order.at(-1)], [[..."abc"], [..."abc"], "d"]);
});

test("a malformed ring is refused whole", () => {
  const each = (owners) => ({ owners: Array(4).fill(owners) });
  for (const change of [{ status: "unavailable" }, { hash: "md5" }, { cluster_id: undefined }, { version: "1" }, { partitions: 2 },
    { partitions: 3, owners: [[0], [0], [0]] }, { partitions: 0, owners: [] }, each([4]), each([-1]), each(Array(8).fill(0)), { nodes: 5 }]) {
    assert.equal(readRing({ ...RING, ...change }), null, JSON.stringify(change));
  }
});

test("each choice", (t) => {
  t.mock.method(Link.prototype, "check", function () { return this.isReady; });
  for (const { name, nodes: rows, first, spills, chosen } of table("choices")) {
    const words = rows.map((row) => row.split(" "));
    const nodes = new Nodes([A, B, C].slice(0, words.filter(([role]) => role === "given").length), null, [], false, true, () => {});
    const links = words.map((has, index) => {
      const link = nodes.given[index] ?? new Link(`tcp://member:${index}`, "learned");
      if (link.role === "learned") nodes.members.set(link.endpoint, link);
      return link;
    });
    nodes.served(links[first]);
    links.forEach((link, index) => {
      const has = (word) => words[index].includes(word);
      const state = words[index].map((word) => states[word.toUpperCase()]).find((one) => one !== undefined);
      Object.defineProperties(link, { state: { value: state }, isReady: { value: has("ready") } });
      [link.region, link.health.failures] = [has("remote") ? "east" : "west", Number(has("failed"))];
    });
    const asked = new Set(links.filter((_, index) => words[index].includes("asked")));
    if (links[first].region === "east") nodes.served(links[first]);
    const link = asked.size > 0 ? nodes.next(links.at(first - 1), choice({ asked, spills })) : nodes.first(choice());
    assert.equal(links.indexOf(link), chosen, name);
  }
});

test("the client stays with the last node of its region", () => {
  const nodes = newNodes();
  for (const [index, region, stays] of [[0, "west", A], [1, "west", B], [2, "east", A]]) {
    nodes.served(Object.assign(nodes.given[index], { region }));
    assert.equal(nodes.first(choice()).endpoint, stays);
  }
});

test("the next node", () => {
  for (const [asked, failed, wanted] of [[[1], [], C], [[1, 2], [], D], [[1], [2], D], [[1, 2, 3], [0], A], [[0, 1, 2, 3], [], C]]) {
    const nodes = newNodes();
    for (const index of failed) nodes.failed(nodes.given[index], "failure");
    assert.equal(nodes.next(nodes.given[1], choice({ asked: new Set(asked.map((index) => nodes.given[index])) })).endpoint, wanted);
  }
});

test("a slow node is better than a silent one", () => {
  const nodes = newNodes();
  const [slow, ...others] = nodes.given;
  nodes.markSlow(slow);
  for (const link of others) link.health.observe("silence", now());
  assert.equal(nodes.next(others.at(-1), choice()), slow);
});

test("a backlog moves on only to a healthy node of the region", () => {
  for (const [region, failures, wanted] of [["", 0, 1], ["", 1, 0], ["east", 0, 0]]) {
    const nodes = newNodes();
    nodes.given.forEach((link, index) => { [link.region, link.health.failures] = index === 0 ? ["west", 0] : [region, failures]; });
    nodes.moveOn(nodes.given[0]);
    assert.equal(nodes.first(choice()), nodes.given[wanted]);
  }
});
