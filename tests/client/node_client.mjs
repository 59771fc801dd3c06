/*  node_client.mjs - tests specific to the Node client. test_node_client.py runs `node_client.mjs
 *  PART ENDPOINT` against one real node.
 */
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:net";
import { mock } from "node:test";
import { CartwheelError, Client } from "../../client/node/index.js";
import { Turns } from "../../client/node/turns.js";
import { table } from "./node/scripted.mjs";

const VALUE_LIMIT = 2 ** 20; // limits/value
const [, , part, endpoint] = process.argv;
const nextTurn = () => new Promise((resolve) => setImmediate(resolve));

function compute (ms) {
  const until = performance.now() + ms;
  while (performance.now() < until);
}

const parts = {
  /*  A wrong argument is named at once, and text or a BigInt stands for a number. */
  async arguments (client) {
    const context = Buffer.alloc(0);
    const wrong = {
      key: [() => client.get(5), () => client.get(), () => client.get(""), () => client.get("k".repeat(1025)), () => client.ask("inspect", { key: {} })],
      value: [() => client.put("a"), () => client.put("a", 5), () => client.put("a", Buffer.alloc(17 * 2 ** 20))],
      context: [() => client.put("a", "b", { context: "text" }), () => client.delete("a"), () => client.delete("a", {})],
      floor: [() => client.get("a", { floor: 1 })],
      putId: [() => client.put("a", "b", { putId: "one" }), () => client.update("a", () => "b", { putId: Buffer.alloc(3) })],
      r: [() => client.get("a", { r: 1.5 }), () => client.get("a", { r: "two" })],
      w: [() => client.put("a", "b", { w: {} }), () => client.delete("a", context, { w: NaN })],
      strict: [() => client.get("a", { strict: "no" })],
      options: [() => client.put("a", "b", context)],
      changes: [{}, [null], [{ op: "set" }], [{ op: "delete", feld: "a" }]].map((changes) => () => client.write("a", changes, { context })),
      seconds: [() => client.expire("a"), () => client.expire("a", 0.5)],
      merge: [() => client.update("a", "b")],
      op: [() => client.ask()],
      since: [() => client.ask("events", { since: () => 0 }), () => client.ask("events", { since: 2n ** 70n })],
      timeout: [() => client.get("a", { timeout: "soon" }), () => client.get("a", { timeout: 0 }), () => client.ask("ping", { timeout: {} })],
    };
    for (const [name, calls] of Object.entries(wrong)) {
      for (const call of calls) {
        await assert.rejects(call, (error) => error.message.includes(name) && (name === "timeout" || error instanceof CartwheelError), `${call}`);
      }
    }
    assert.throws(() => new Client(endpoint, { timeout: "soon" }), /timeout/);
    const patient = new Client(endpoint, { timeout: "4000" });
    await patient.put("a", new Uint16Array([1]), { w: "1", timeout: 3000n, strict: null });
    assert.deepEqual((await patient.get("a", { r: 1n })).values, [Buffer.from([1, 0])]);
    assert.equal((await patient.ask("events", { since: BigInt(Date.now()), limit: undefined })).status, "ok");
    patient.close();
  },

  /*  Each call refuses options that it does not have, and arguments after them. */
  async options (client) {
    const calls = {
      get: [], exists: [], remove: [], getFields: [], members: [], keys: [], add: [1], set: ["x"], put: ["x"],
      update: [() => "x"], setFields: [{ tea: "x" }], addMembers: [["x"]], removeFields: [["tea"]], removeMembers: [["tea"]],
      top: [1], rank: ["tea"], setJson: [1], expire: [1], persist: [], ttl: [], write: [[{ op: "add" }]],
    };
    await client.setFields("cart", { milk: "1", tea: "2" }, { timeout: 10000 });
    const read = () => client.get("cart", { fields: true, timeout: 10000, w: undefined });
    const before = await read();
    calls.delete = [before.context];
    const refused = (name, call, ...rest) => assert.rejects(async () => {
      const begun = client[call]("cart", ...calls[call], ...rest);
      await (begun.next?.() ?? begun);
    }, { status: "bad_request", message: new RegExp(`^${name}: `) }, call);
    for (const call of Object.keys(calls)) {
      for (const wrong of ["milk", 1, null, ["milk"], new Map(), () => {}]) await refused("options", call, wrong);
      for (const name of ["EX", "feild", "put_id"]) await refused(name, call, { [name]: "milk" });
      await refused("signal", call, { signal: new AbortController() });
      await refused("arguments", call, {}, "milk");
    }
    await refused("newest", "update", { newest: true });
    await refused("w", "get", { w: 1 });
    const shared = { r: 1, w: 1, ttl: null, timeout: 10000 };
    await client.put("shared", "x", shared);
    assert.equal(await client.exists("shared", shared), true);
    for (const direct of ["true", "0", "", 1]) new Client(endpoint, { direct }).close();
    await refused("fields", "remove", { fields: ["milk"] });
    await refused("field", "remove", { field: false });
    await assert.rejects(client.write("cart", [{ op: "delete", field: undefined }], { context: before.context }), /field: /);
    await refused("field", "setFields", { field: "milk" });
    await refused("context", "set", { context: before.context });
    await assert.rejects(client.ask("ping", "milk"), /options/);
    await assert.rejects(client.ask("ping", { op: "status" }), /op: /);
    await assert.rejects(client.put("cart\ud83d", "x"), /key: .*surrogate/);
    assert.deepEqual(await read(), before);
    for (const wrong of [{ timeOut: 5 }, { direct: "maybe" }, { logger: console.log }, { serverKeys: "" }]) {
      assert.throws(() => new Client(endpoint, wrong), new RegExp(`TypeError: ${Object.keys(wrong)}: `));
    }
    assert.throws(() => new Client(endpoint, { endpoints: endpoint }), /TypeError: endpoints: /);
    assert.throws(() => new Client({ timeOut: 5 }), /TypeError: timeOut: /);
    await using named = new Client({ endpoints: [endpoint], timeout: 10000 });
    assert.equal(await named.exists("shared"), true);
    assert.throws(() => new Client(endpoint, endpoint), /TypeError: options: /);
  },

  /*  Counts above 2^53, which the test has stored. */
  async exact (client) {
    const large = 2n ** 53n + 1n;
    const got = await client.get("large", { fields: true, bigint: true });
    assert.deepEqual([got.count, ...got.counts.values()], [large, -large, 1n]);
    assert.equal((await client.get("large")).count, 2 ** 53);
    assert.equal(await client.add("large", 2, { bigint: true }), large + 2n);
    assert.equal((await client.write("large", [{ op: "add", amount: 2 }], { bigint: true })).count, large + 4n);
  },

  /*  While the program computes no answer is taken, and none is lost. */
  async busy (client) {
    for (const ms of [300, 1300]) {
      const calls = [client.put(`busy ${ms}`, "milk"), client.get("busy"), client.get("busy")];
      await nextTurn();
      compute(ms);
      await Promise.all(calls);
    }
    // Calls of several requests keep their time too, with a connection or before there is one.
    const late = new Client(endpoint, { timeout: 1000 });
    const calls = [client, late].flatMap((one, number) => [
      one.set(`busy set ${number}`, "milk"), one.put(`busy put ${number}`, "milk"), one.add(`busy add ${number}`),
      one.update(`busy update ${number}`, () => "milk"), one.create(`busy create ${number}`, "milk"),
    ]);
    await nextTurn();
    compute(1300);
    await Promise.all(calls);
    late.close();
  },

  /*  Calls and their time-outs end under fake timers, also in a program that loads the client after it has installed them. */
  async fakeTimers (client) {
    const silent = createServer((socket) => socket.unref()).listen(0, "127.0.0.1").unref();
    await once(silent, "listening");
    mock.timers.enable();
    const { Timer } = await import("../../client/node/clock.js?again");
    await new Promise((resolve) => new Timer(1, resolve, true));
    for (const one of [client, new Client(endpoint), client]) {
      await Promise.all(Array.from({ length: 10 }, (_, number) => one.add(`fake ${number}`)));
    }
    await assert.rejects(new Client(`127.0.0.1:${silent.address().port}`, { timeout: 100 }).get("fake"), { status: "no_node" });
  },

  /*  A value that is too large is refused, and other calls are not affected. */
  async large (client) {
    const values = Array.from({ length: 2000 }, (_, number) => (number === 500 ? Buffer.alloc(3 * VALUE_LIMIT) : "milk"));
    const ends = await Promise.allSettled(values.map((value, number) => client.put(`large ${number}`, value)));
    const failed = ends.filter((end) => end.status === "rejected").map((end) => end.reason);
    assert.deepEqual(failed.map((error) => error.status), ["too_large"]);
    assert.match(failed[0].message, new RegExp(`value.*${VALUE_LIMIT}`));
    await client.put("large", Buffer.alloc(VALUE_LIMIT));
    assert.equal((await client.get("large")).values[0].length, VALUE_LIMIT);
  },

  /*  Large values are carried out a few at a time. */
  async heavy () {
    const client = new Client(endpoint, { timeout: 10000 });
    const keys = Array.from({ length: 100 }, (_, number) => `heavy ${number}`);
    await Promise.all(keys.map((key) => client.put(key, Buffer.alloc(900000))));
    const replies = await Promise.all(keys.map((key) => client.get(key)));
    assert(replies.every((reply) => reply.values[0].length === 900000));
    client.close();
  },

  /*  Where no node is there, not each of many calls waits its time. */
  async nobody () {
    const server = createServer().listen(0, "127.0.0.1");
    await once(server, "listening");
    const { port } = server.address();
    server.close();
    const lonely = new Client(`tcp://127.0.0.1:${port}`, { timeout: 200 });
    const noted = [];
    const other = new Client([`tcp://127.0.0.1:${port}`, endpoint], { logger: { warn: (sentence) => noted.push(sentence) } });
    await other.get("nobody");
    other.close();
    assert.match(noted[0], new RegExp(`:${port}: .*after the other nodes`));
    const began = performance.now();
    const ends = await Promise.allSettled(Array.from({ length: 20000 }, (_, number) => // The puts wait for each other.
      (number % 100 ? lonely.get("nobody") : lonely.put("somebody", "v"))));
    assert(ends.every((end) => end.reason?.status === "no_node"));
    assert(performance.now() - began < 8000); // one after the other they would take 16 s
    lonely.close();
  },

  /*  Each add is counted once, also of many at a time. */
  async counts (client) {
    assert.equal(await client.add("sold"), 1);
    assert.equal(await client.add("sold", "41"), 42);
    await Promise.all(Array.from({ length: 100 }, () => client.add("sold", -1n)));
    const sold = await client.get("sold");
    assert.deepEqual([sold.count, sold.values.length], [-58, 0]);
    assert.equal((await client.get("warm")).count, undefined);
    await assert.rejects(() => client.add("sold", 0.5), /amount/);
  },

  /*  Calls on one key take effect in the order in which they were made. */
  async order (client) {
    assert.equal((await Promise.all([client.add("logins"), client.expire("logins", 600), client.ttl("logins")]))[2] <= 600, true);
    const sets = Array.from({ length: 20 }, (_, number) => client.set("session", `${number}`));
    assert.equal(`${(await client.get("session")).values}`, "19");
    await Promise.all(sets);
  },

  /*  The table "ranks" of cases.json. */
  async ranks (client) {
    const raw = (text) => Buffer.from(text, "latin1");
    for (const { name: key, values = {}, counts = {}, top, rank } of table("ranks")) {
      for (const [field, value] of Object.entries(values)) await client.put(key, value, { field: field ? raw(field) : null });
      for (const [field, count] of Object.entries(counts)) await client.add(key, count, { field: field ? raw(field) : null });
      for (const [n, pairs] of top) {
        assert.deepEqual(await client.top(key, n), pairs.map(([name, score]) => [name, { inf: Infinity, "-inf": -Infinity }[score] ?? score]), key);
      }
      for (const [name, place] of Object.entries(rank)) assert.equal(await client.rank(key, name), place, `${key}: ${name}`);
    }
  },

  /*  Each field of a key has values and a count of its own, and a remove takes all of them. */
  async fields (client) {
    const odd = Buffer.from([0xff]);
    await client.set("basket", "1", { field: "milk" });
    await client.set("basket", "2", { field: "milk" });
    await Promise.all(["bread", "rolls"].map((value) => client.put("basket", value, { field: odd })));
    await client.add("basket", 3, { field: "visits" });
    const basket = await client.get("basket", { fields: true });
    assert.deepEqual([...basket.fields.keys()], ["milk", "visits", odd]);
    assert.deepEqual(basket.fields.get("milk"), [Buffer.from("2")]);
    assert.deepEqual([`${basket.fields.get("milk").value}`, basket.fields.get("visits").value, basket.counts], ["2", null, new Map([["visits", 3]])]);
    assert.throws(() => [...basket.fields.values()][2].value, { status: "conflict" });
    assert.deepEqual([basket.found, basket.value, (await client.get("basket")).found, (await client.get("basket")).fields.size], [true, null, false, 0]);
    assert.equal(`${(await client.update("basket", () => "3", { field: "milk" })).value}`, "3");
    await client.delete("basket", basket.context, { field: odd });
    assert.equal((await client.get("basket", { field: odd })).found, false);
    assert.equal(`${(await client.get("basket", { field: "milk" })).value}`, "3");
    assert.deepEqual([await client.remove("basket", { field: "milk" }), await client.exists("basket", { field: "milk" })], [true, false]);
    assert.deepEqual([await client.exists("basket"), await client.remove("basket"), await client.exists("basket")], [true, true, false]);
    await assert.rejects(() => client.get("basket", { fields: "milk" }), /fields/);

    await client.setFields("map", { milk: "1", eggs: "6" });
    await client.setFields("map", new Map([["milk", "2"]]));
    await client.add("map", -1, { field: "visits" });
    assert.equal((await client.get("map", { field: "visits" })).found, true);
    for (const wrong of [null, "milk", ["milk"], new Set(), { tea: "1", milk: 2 }, { tea: "1", "": "" }]) {
      await assert.rejects(() => client.setFields("map", wrong), { status: "bad_request" });
    }
    assert.equal(`${[...await client.getFields("map")]}`, "eggs,6,milk,2");
    await client.put("map", "3", { field: "milk" });
    await assert.rejects(() => client.getFields("map"), { status: "conflict", message: /milk.*update/ });
    await client.addMembers("set", new Set(["a", odd]));
    await client.addMembers("set", ["a", "b"]);
    for (const wrong of ["cd", odd, ["c", undefined]]) {
      await assert.rejects(() => client.addMembers("set", wrong), { status: "bad_request" });
    }
    assert.deepEqual(await client.members("set"), new Set(["a", "b", odd]));
  },

  /*  A call costs the same however many wait. */
  async many () {
    const turns = new Turns();
    const calls = Array.from({ length: 200000 }, () => ({ sends: 0, reads: true }));
    const before = process.cpuUsage().user;
    const waits = calls.map((turn) => turns.take(turn));
    for (const [number, turn] of calls.entries()) {
      await waits[number];
      turns.end(turn);
    }
    const seconds = (process.cpuUsage().user - before) / 1e6;
    assert(seconds < 5, `${seconds} s of CPU time`);
  },
};

const client = new Client(endpoint, { timeout: 1000 });
await client.put("warm", "up", { timeout: 10000 });
await parts[part](client);
client.close();
