/*  test_link.mjs - the requests that are too large to be sent, the node's clock, and dead connections. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { createRequire } from "node:module";
import { createServer } from "node:net";
import { test } from "node:test";
import { pause } from "../../../client/node/clock.js";
import { Client } from "../../../client/node/index.js";
import { excessOf, Link, offsetOf } from "../../../client/node/link.js";
import { found, refusal, STORED, table } from "./scripted.mjs";

const { decode, encode } = createRequire(new URL("../../../client/node/link.js", import.meta.url))("@msgpack/msgpack");
const GREETING = Buffer.from(`${"\xff\0\0\0\0\0\0\0\0\x7f\x03\0NULL".padEnd(64, "\0")}\x04\x1c\x05READY\x0bSocket-Type\0\0\0\x06ROUTER`, "latin1");

/*  Resolves to the endpoint of a node for short frames. `answer` takes a request and the number of its connection. */
async function listen (t, answer) {
  let connections = 0;
  const server = createServer((socket) => {
    const number = connections++;
    let [bytes, at] = [Buffer.alloc(0), 64];
    socket.on("error", () => {}).on("data", (more) => {
      for (bytes = Buffer.concat([bytes, more]); at + 2 + bytes[at + 1] <= bytes.length; at += 2 + bytes[at + 1]) {
        const request = bytes[at] === 0 && decode(bytes.subarray(at + 2, at + 2 + bytes[at + 1]));
        const reply = request && answer(request, number);
        const body = reply && encode({ ...reply, id: request.id });
        if (body) socket.write(Buffer.from([1, 0, 0, body.length, ...body]));
      }
    }).write(GREETING);
  });
  t.after(() => server.close());
  await once(server.listen(0, "127.0.0.1"), "listening");
  return `tcp://127.0.0.1:${server.address().port}`;
}

for (const [name, call, status, resent] of [
  ["no request about the node", (client) => client.ask("leave"), "timeout", []],
  ["no plain write without until", (client) => client.put("k", "v"), "unknown", []],
  ["a plain write after its until", (client) => client.ask("ring").then(() => client.put("k", "v", { timeout: 60000 })), "ok", ["put"]],
]) {
  test(`a replacement gets ${name}`, async (t) => {
    const ops = [];
    const client = new Client(await listen(t, ({ op }, connection) => {
      if (connection === 0) return op === "ring" ? { status: "ok", partitions: 1, clock: 1000 } : null;
      if (op !== "ping") ops.push(op);
      return op === "get" ? found() : STORED;
    }), { timeout: 2000, discovery: false });
    t.after(() => client.close());
    const end = await call(client).then(() => "ok", (error) => error.status);
    await client.get("k", { timeout: 60000 });
    assert.deepEqual([end, ops], [status, [...resent, "get"]]);
  });
}

test("a gathered write is not in doubt, keeps its bytes, and its time has not begun", async (t) => {
  for (const closes of [true, false]) {
    const seen = [];
    const client = new Client(await listen(t, ({ op, key, value, timeout }) => {
      if (op === "put" && `${Buffer.from(key)}` === "gathered") seen.push([`${Buffer.from(value)}`, timeout > 10000]);
      return op === "put" && key.length === "held".length ? null : { ...STORED, bundles: 64 };
    }), { timeout: 60000, discovery: false });
    await client.ask("ping");
    const value = Buffer.from("v");
    const [held, gathered] = ["held", "gathered"].map((key) => client.put(key, value).then(() => "ok", (error) => error.status));
    value.fill("x");
    if (!closes) {
      const clock = performance.now.bind(performance);
      t.mock.method(performance, "now", () => clock() + 100000);
      await gathered;
    }
    client.close();
    assert.deepEqual([await held, await gathered, seen], closes ? ["unknown", "no_node", []] : ["unknown", "ok", [["v", true]]]);
  }
});

test("an aborted write is unknown if it was sent, and else is never sent", async (t) => {
  const seen = [];
  const client = new Client(await listen(t, ({ op, key, again }) => {
    if (key) seen.push(`${op} ${Buffer.from(key)}${again ? " again" : ""}`);
    return op === "ping" || again ? { ...STORED, bundles: 64 } : null;
  }), { timeout: 60000, discovery: false });
  t.after(() => client.close());
  const ends = (calls) => {
    const stop = new AbortController();
    const all = calls({ signal: stop.signal }).map((call) => call.catch((error) => [error.status ?? error, error.cause]));
    stop.abort("enough");
    return Promise.all(all);
  };
  const [putId, unsent] = [Buffer.alloc(16), ["enough", undefined]];
  assert.deepEqual(await ends((options) => [client.put("unconnected", "v", options)]), [unsent]);
  await client.ask("ping");
  assert.deepEqual(await ends((options) => [client.put("sent", "v", { ...options, putId }), client.put("gathered", "v", options)]),
    [["unknown", "enough"], unsent]);
  await client.put("sent", "v", { putId });
  assert.deepEqual([seen, client.traffic.failovers], [["put sent", "put sent again"], 0]);
});

test("an aborted call that has only read is not unknown, and makes no write", async (t) => {
  for (const call of [(client, options) => client.set("k", "v", options), (client, options) => client.add("k", 1, options)]) {
    const [stop, ops] = [new AbortController(), []];
    const client = new Client(await listen(t, ({ op }) => {
      if (ops.push(op) === 1) stop.abort();
      return { ...found(), ...op === "add" && { count: 0 }, ticket: Buffer.from("t") };
    }), { timeout: 60000, discovery: false });
    t.after(() => client.close());
    await assert.rejects(call(client, { signal: stop.signal }), { name: "AbortError" });
    for (let round = 0; round < 2; round++) await client.ask("ring");
    assert.deepEqual(ops.slice(1).filter((op) => op !== "ping"), ["ring", "ring"]);
  }
});

test("a member that refuses its greeting keeps its connection, and does not serve", async (t) => {
  const greeted = [];
  const link = new Link(await listen(t, (_, connection) => greeted.push(connection) && refusal("unavailable")), "learned");
  t.after(() => link.close());
  link.expect("1d");
  for (; greeted.length < 2; await pause(50)) assert.equal(link.check(), false);
  assert.deepEqual(greeted.slice(0, 2), [0, 0]);
});

test("a refused write goes to no connection of a member that has long been idle", async (t) => {
  let [isCut, late] = [false, 0];
  const clock = performance.now.bind(performance);
  t.mock.method(performance, "now", () => clock() + late);
  const status = { status: "ok", cluster_id: "1d", members: [] };
  const member = await listen(t, ({ op }) => (isCut ? null : op === "put" ? STORED : status));
  status.members.push({ name: "other", state: "up", client: member });
  const given = await listen(t, ({ op }) => (op === "put" ? refusal("unavailable", { clock: 1 }) : status));
  const client = new Client(given, { timeout: 10000, discovery: true });
  t.after(() => client.close());
  while (!await client.put("k", "v").catch(() => null)) await pause(50);
  [isCut, late] = [true, 5000];
  await assert.rejects(client.put("k", "v"), { status: "unavailable" });
});

test("each clock", () => {
  for (const { old, sent, received, clock, offset } of table("clocks")) assert.equal(offsetOf(old, sent, received, clock), offset);
});

test("a value may fill the limit, and a write the whole message", () => {
  const MIB = 2 ** 20;
  for (const [op, limit, most, reason] of [["put", MIB, MIB], ["write", 1024, 1024 + MIB, "oversized_write"], ["write", 4 * MIB, 8 * MIB, "oversized_write"]]) {
    const refusal = excessOf(op, most + 1, limit);
    assert.deepEqual([excessOf(op, most, limit), refusal.status, refusal.reason], [null, "too_large", reason]);
  }
});
