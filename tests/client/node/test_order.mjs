/*  test_order.mjs - the order of one client's calls on one key, and what may end their wait. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { pause, turnOfTheLoop } from "../../../client/node/clock.js";
import { Client } from "../../../client/node/index.js";
import { Link } from "../../../client/node/link.js";
import { ALONE, Place, READ } from "../../../client/node/order.js";
import { bytes, found, STORED, table } from "./scripted.mjs";

const TAG = Buffer.alloc(16);

/*  Returns a client whose node answers nothing until `open` is called, and the requests that it has got. */
function gated (t, options = {}, values = []) {
  const [requests, gate] = [[], Promise.withResolvers()];
  t.mock.method(Link.prototype, "exchange", async (request) => {
    requests.push(request);
    await gate.promise;
    const reply = request.op === "get" ? found(values) : { ...STORED, count: 1, counts: [1], ticket: bytes("t") };
    return { reply: { ...reply, tag: TAG, revision: 1 }, sent: true, heldUp: 0 };
  });
  return { client: new Client({ timeout: 60000, discovery: false, endpoints: "127.0.0.1:1", ...options }), requests, open: gate.resolve };
}

/*  Makes the call of a row. */
function call (client, key, { do: what, conditional, names, changes, ...options }) {
  if (conditional) options.ifUnchanged = TAG;
  options.field &&= Buffer.from(options.field, "latin1");
  const given = {
    put: ["v"], set: ["v"], create: ["v"], update: [() => "v"], add: [1], delete: [bytes("read")], top: [1], rank: [options.field],
    expire: [options.ttl], set_fields: [new Map(names?.map((name) => [name, "v"]))], add_members: [names], remove_fields: [names],
    remove_members: [names], write: [changes?.map((one) => (one.op === "put" ? { ...one, value: "v" } : one))],
  }[what] ?? [];
  return client[what.replace(/_(.)/, (_, letter) => letter.toUpperCase())](key, ...given, what === "rank" || what === "expire" ? {} : options);
}

test("each pair of calls", async (t) => {
  for (const { calls, overlap } of table("order")) {
    for (const [[first, second], key] of [[calls, "k"], [calls.toReversed(), "k"], [calls, "other"]]) {
      const { client, requests, open } = gated(t);
      const ends = [call(client, "k", first).then(() => requests.length), call(client, bytes(key), second)];
      await turnOfTheLoop();
      assert.equal(requests.length, overlap || key !== "k" ? 2 : 1, JSON.stringify([first, second, key]));
      open();
      await Promise.all(ends);
      t.mock.restoreAll();
    }
  }
});

test("a call waits only for earlier ones that it conflicts with, and nothing is left of the lines", () => {
  const lines = new Map();
  const field = (name) => ({ mode: "parts", fields: new Map([[name, "alone"]]) });
  const places = [field("a"), field("a"), field("b"), READ, ALONE, READ, READ].map((access) => {
    const place = new Place();
    place.join(lines, "k", access);
    return place;
  });
  const waiting = () => [...places.keys()].filter((index) => places[index].blockers > 0 && index !== 4).join("");
  assert.equal(waiting(), "1356");
  for (const [leaves, wanted] of [[4, "1356"], [0, "356"], [0, "356"], [2, "356"], [1, "56"], [3, ""], [5, ""], [6, ""]]) {
    places[leaves].leave();
    assert.equal(waiting(), wanted);
  }
  assert.equal(lines.size, 0);
});

test("calls that wait keep their order and their bytes, and their time has not begun", async (t) => {
  const { client, requests, open } = gated(t);
  const value = bytes("0");
  const ends = [..."0123"].map((digit, index) => client[index % 2 ? "set" : "put"]("k", value.fill(digit), { timeout: 1000 }));
  value.fill("0");
  const clock = performance.now.bind(performance);
  t.mock.method(performance, "now", () => clock() + 100000);
  open();
  await Promise.all(ends);
  assert.equal(requests.map(({ op, value }) => value ?? op).join(" "), "0 get 1 2 get 3");
});

test("the wait counts against queueTimeout, and the next call goes on", async (t) => {
  const { client, requests, open } = gated(t, { queueTimeout: 1 });
  const alive = setInterval(() => {}, 1000);
  t.after(() => clearInterval(alive));
  const first = client.put("k", "1");
  await assert.rejects(client.put("k", "2"), { status: "overloaded" });
  const last = client.put("k", "3");
  open();
  await Promise.all([first, last]);
  assert.equal(requests.map(({ value }) => value).join(), "1,3");
});

test("an update keeps its place while it merges, and calls of its merge function keep their own order", async (t) => {
  const { client, requests, open } = gated(t);
  open();
  await Promise.all([
    client.update("k", async () => {
      await pause(1);
      await Promise.all([client.set("k", "inner"), client.persist("k")]);
      return "outer";
    }),
    client.expire("k", 5),
  ]);
  assert.equal(requests.map(({ op, value }) => value ?? op).join(" "), "get get inner persist outer get expire");
});

test("merge functions, resolvers and a lock's body may call the client", async (t) => {
  const resolve = (key) => client.put(key, "v").then(() => "v");
  const { client, open } = gated(t, { resolve }, ["a", "b"]);
  open();
  const crossed = (key, other) => client.update(key, () => client.update(other, () => client.put(key, "v").then(() => null)).then(() => null));
  await Promise.all([crossed("a", "b"), crossed("b", "a"), client.get("a"), client.getFields("a"), client.put("a", "v")]);
  t.mock.restoreAll();
  const locker = gated(t);
  locker.open();
  await locker.client.withLock("k", () => locker.client.get("k"));
});

test("a waiter for a lock holds no place between its tries", async (t) => {
  const { client, open } = gated(t, {}, ["theirs"]);
  open();
  const stop = new AbortController();
  const waiter = client.withLock("k", { wait: Infinity, signal: stop.signal }, assert.fail);
  await client.remove("k");
  stop.abort();
  await assert.rejects(waiter, { name: "AbortError" });
});

test("a merge function that awaits a later call from elsewhere ends with its time", async (t) => {
  const { client, open } = gated(t);
  open();
  const update = client.update("k", () => later.then(() => "v"), { timeout: 200 });
  const later = client.get("k");
  await assert.rejects(update, { status: "timeout" });
});

test("an aborted call leaves either queue, and is never sent", async (t) => {
  const { client, requests, open } = gated(t);
  const stop = new AbortController();
  const others = Array.from({ length: 128 }, (_, number) => client.put(`${number}`, "v"));
  const aborted = ["0", "new"].map((key) => client.put(key, "aborted", { signal: stop.signal }));
  others.push(client.put("0", "v"), client.put("new", "v"));
  stop.abort("enough");
  aborted.push(client.get("late", { signal: stop.signal }), client.keys("", { signal: stop.signal }).next());
  assert.deepEqual(await Promise.all(aborted.map((one) => one.catch((reason) => reason))), Array(4).fill("enough"));
  open();
  await Promise.all(others);
  assert.deepEqual(requests.map(({ value }) => `${value}`), Array(130).fill("v"));
});

test("`await using` closes the client after the calls under way, and `using` at once", async (t) => {
  for (const [dispose, wanted] of [[Symbol.asyncDispose, "ok"], [Symbol.dispose, "no_node"]]) {
    const { client, open } = gated(t);
    const second = [client.put("k", "1"), client.put("k", "2")][1].then(() => "ok", (error) => error.status);
    const closed = client[dispose]();
    open();
    await closed;
    assert.equal(await second, wanted);
    await assert.rejects(client.get("k"), /closed/);
    t.mock.restoreAll();
  }
});
