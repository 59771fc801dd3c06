/*  test_index.mjs - the tries of each call, also those of atomic.js, and what the replies mean. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { now } from "../../../client/node/clock.js";
import { Client } from "../../../client/node/index.js";
import { Link } from "../../../client/node/link.js";
import { bytes, found, refusal, run, SILENT, STORED } from "./scripted.mjs";

const [UNAVAILABLE, UNKNOWN, FULL] = ["unavailable", "unknown", "too_many_siblings"].map((status) => refusal(status));
const [FIRST, SECOND] = ["1", "2"].map((sign) => ({ tag: bytes(sign.repeat(16)), revision: 1 }));
const get = (client) => client.get("k");
const put = (client) => client.put("k", "v");
const conditional = (client) => client.put("k", "v", { ifUnchanged: FIRST.tag });
const counted = (count, ticket) => ({ status: "ok", count, ticket: bytes(ticket) });

test("no retry begins when too little time is left for its answer", async (t) => {
  let time;
  t.mock.method(performance, "now", () => time);
  for (const [left, more, status] of [[50, [], "unavailable"], [150, [STORED], "ok"]]) {
    time = 0;
    const late = { get status () { time = 60000 - left; return "unavailable"; } };
    assert.equal((await run(put, [late, ...more], 2)).status, status);
  }
});

test("adding to a cart needs no owner, unless that would hide the owners' value", async () => {
  const noOwner = refusal("unavailable", { absence: "no_owner", siblings: true });
  const update = (client) => client.update("k", () => "v");
  const setFields = (client) => client.setFields("k", { f: "v" });
  assert.equal((await run(update, [noOwner, STORED, found(["v"])])).status, "ok");
  assert.equal((await run(setFields, [noOwner, STORED], 1, { resolve: () => "v" })).status, "ok");
  assert.equal((await run((client) => client.set("k", "v"), [noOwner, STORED], 1, { resolve: "newest" })).status, "ok");
  assert.equal((await run((client) => client.update("k", () => null), [noOwner])).status, "unavailable");
  for (const call of [update, setFields]) {
    assert.equal((await run(call, [{ ...noOwner, siblings: false }])).status, "unavailable");
    for (const reply of [noOwner, found(["hint"], { no_owner: true })]) {
      assert.equal((await run(call, [reply], 1, { resolve: "newest" })).status, "unavailable");
    }
  }
});

test("tries at two nodes", async () => {
  for (const [call, replies, asked, status] of [
    [get, [found(["v"])], [0], "ok"],
    [get, [SILENT, found()], [0, 1], "ok"],
    [get, [UNAVAILABLE, refusal("read_only")], [0, 1], "read_only"],
    [get, [{ status: "ok" }, found()], [0, 1], "ok"],
    [get, [refusal("forbidden")], [0], "forbidden"],
    [put, [UNAVAILABLE, STORED], [0, 1], "ok"],
    [put, [SILENT, SILENT, STORED], [0, 0, 1], "ok"],
    [put, [{ status: "ok" }], [0], "internal"],
    [put, [refusal("bad_request")], [0], "bad_request"],
    [put, [UNKNOWN, refusal("bad_request")], [0, 0], "unknown"],
    [put, [UNKNOWN, FULL], [0, 0], "unknown"],
    [put, [UNKNOWN, refusal("too_large")], [0, 0], "too_large"],
    [conditional, [UNKNOWN, refusal("too_large")], [0, 0], "unknown"],
    [conditional, [UNKNOWN, refusal("changed")], [0, 0], "changed"],
  ]) {
    const done = await run(call, replies, 2);
    assert.deepEqual([done.asked, done.status], [asked, status], JSON.stringify(replies));
  }
});

test("a late read asks each other node once, even if its own is ranked last", async (t) => {
  let tries = 0;
  t.mock.method(Link.prototype, "exchange", async function () {
    assert.ok(++tries <= 3, "a node was asked twice");
    if (tries > 1) return { reply: UNAVAILABLE, sent: true, heldUp: 0 };
    this.health.observe("silence", now());
    const overdue = new Promise((resolve) => setImmediate(resolve, { reply: found(["v"]) }));
    return { sent: true, verdict: "late", overdue, heldUp: 0 };
  });
  const client = new Client([1, 2, 3].map((port) => `127.0.0.1:${port}`), { timeout: 60000, discovery: false });
  assert.deepEqual([(await get(client)).values, tries], [[bytes("v")], 3]);
});

test("a late read leaves no timer that keeps the process alive", async (t) => {
  const overdue = new Promise((resolve) => setImmediate(resolve, { reply: found(["v"]) }));
  const answers = [{ sent: true, verdict: "late", overdue, heldUp: 0 }, { sent: false, heldUp: 0 }];
  t.mock.method(Link.prototype, "exchange", async () => answers.shift());
  const timers = () => process.getActiveResourcesInfo().filter((kind) => kind === "Timeout").length;
  const before = timers();
  await get(new Client("127.0.0.1:1 127.0.0.1:2", { timeout: 60000, discovery: false }));
  assert.equal(timers(), before);
});

const members = ["given", "a", "b", "c", "far"].map((name, index) =>
  ({ name, client: `tcp://127.0.0.1:${index + 1}`, state: "up", reachable: true, region: name === "far" ? "east" : "west" }));
const STATUS = { status: "ok", cluster_id: "1d", node: "given", members };

test("a refused call spills to two learned members of its region, and an overloaded one to none", async (t) => {
  t.mock.method(Link.prototype, "check", () => true);
  t.mock.getter(Link.prototype, "isReady", () => true);
  let [reply, asked] = [];
  t.mock.method(Link.prototype, "exchange", async function ({ op }) {
    if (op === "status") return { reply: STATUS };
    asked.push(this.role === "given" ? "given" : this.region);
    return { reply: { ...reply, clock: 1 }, sent: true, heldUp: 0 };
  });
  for (const [call, refused, wanted] of [
    [put, UNAVAILABLE, "given west west"], [put, refusal("read_only"), "given"], [(client) => client.ask("stats"), UNAVAILABLE, "given"],
    [put, refusal("unavailable", { reason: "ask_another" }), "given west west west east"],
    [(client) => client.put("k", "v", { timeout: 300 }), refusal("overloaded"), "given"],
  ]) {
    const client = new Client(members[0].client, { timeout: 60000, discovery: true });
    [reply, asked] = [STORED, []];
    await put(client);
    [reply, asked] = [refused, []];
    await assert.rejects(call(client), { status: refused.status });
    assert.equal(refused.status === "overloaded" ? [...new Set(asked)].join() : asked.join(" "), wanted);
  }
});

test("after a told absence, the read before a write waits only briefly for a member", async (t) => {
  t.mock.method(performance, "now", () => 0);
  t.mock.method(Link.prototype, "check", () => false);
  const waits = [];
  t.mock.method(Link.prototype, "exchange", async function ({ op }, connectUntil) {
    if (op === "status") return { reply: STATUS };
    if (this.role === "learned") waits.push(connectUntil);
    const reply = op === "put" ? { ...STORED, clock: 1 } : refusal("unavailable", { absence: "doubtful" });
    return this.role === "given" ? { reply, sent: true, heldUp: 0 } : { sent: false, heldUp: 0 };
  });
  const client = new Client(members[0].client, { timeout: 60000, discovery: true });
  await put(client);
  await client.set("k", "v");
  assert.deepEqual(new Set(waits), new Set([25]));
});

test("a node's kept ticket ends with a failed try there", async (t) => {
  t.mock.getter(Link.prototype, "connected", () => true);
  t.mock.method(performance, "now", () => 0);
  for (const [between, ticket] of [[[found()], ["u"]], [[UNAVAILABLE], [null, "v"]]]) {
    const calls = (client) => client.add("k").then(() => get(client)).catch(Object).then(() => client.add("k"));
    const { sent } = await run(calls, [counted(0, "t"), counted(1, "u"), ...between, ...ticket.map(() => counted(2, "v"))]);
    assert.deepEqual(sent("ticket").slice(3), ticket);
  }
});

test("a kept ticket is used only while it is fresh", async (t) => {
  let time;
  t.mock.getter(Link.prototype, "connected", () => true);
  t.mock.method(performance, "now", () => time);
  for (const [age, tickets] of [[40, ["u"]], [60, [null, "v"]]]) {
    time = 0;
    const calls = (client) => client.add("k").then(() => { time = age; }).then(() => client.add("k"));
    const { sent } = await run(calls, [counted(0, "t"), counted(1, "u"), ...tickets.map(() => counted(2, "v"))]);
    assert.deepEqual(sent("ticket").slice(2), tickets);
  }
});

test("an add is not sent at the end of its time", async (t) => {
  let time;
  t.mock.method(performance, "now", () => time);
  for (const [left, more, status] of [[-1000, [], "timeout"], [50, [], "timeout"], [150, [counted(1, "u")], "ok"]]) {
    time = 0;
    const late = () => { time = 60000 - left; return counted(0, "t"); };
    assert.equal((await run((client) => client.add("k"), [late, ...more])).status, status);
  }
});

test("a resend has the same put_id, and says again", async () => {
  const { sent } = await run(put, [UNAVAILABLE, SILENT, STORED], 2);
  assert.deepEqual([sent("again"), new Set(sent("put_id")).size], [[null, null, true], 1]);
});

test("an error has the reason of the last refusal", async () => {
  const denied = refusal("forbidden", { reason: "unknown_token" });
  assert.equal((await run(put, [denied])).end.reason, "unknown_token");
  assert.equal((await run(put, [UNKNOWN, denied])).end.reason, undefined);
});

test("an add keeps its ticket while in doubt, and else replaces a void one", async () => {
  const spent = refusal("unavailable", { ticket: bytes("x") });
  const { end, sent } = await run((client) => client.add("k", -3), [counted(10, "t"), SILENT, counted(7, "u")]);
  assert.deepEqual([end, sent("amount"), sent("ticket")], [7, [0, -3, -3], [null, "t", "t"]]);
  const again = await run((client) => client.add("k"), [counted(0, "t"), spent, counted(0, "u"), counted(1, "v")]);
  assert.deepEqual([again.sent("amount"), again.sent("ticket")], [[0, 1, 0, 1], [null, "t", null, "u"]]);
  assert.equal((await run((client) => client.add("k"), [counted(0, "t"), SILENT, spent])).status, "unknown");
});

test("set, remove and exists read first", async () => {
  const set = (client) => client.set("k", "v");
  const remove = (client) => client.remove("k");
  for (const [call, replies, status, contexts] of [
    [set, [found(["old"]), STORED], "ok", [null, "read"]],
    [set, [found(), FULL, found(), STORED], "ok", [null, "read", null, "read"]],
    [remove, [found(["v"]), STORED], "ok", [null, "read"]],
    [remove, [found()], "ok", [null]],
    [remove, [found(["v"], { no_owner: true })], "unavailable", [null]],
    [remove, [refusal("bad_request")], "bad_request", [null]],
  ]) {
    const done = await run(call, replies);
    assert.deepEqual([done.status, done.sent("context")], [status, contexts]);
  }
  const [others, named] = [found([], { status: "ok" }), found([], { fields: [{ name: bytes("f"), values: [bytes("v")] }] })];
  for (const [field, reply, end, names] of [[null, found(), false, 0], [null, others, true, 0], ["f", others, false, 2], ["f", named, true, 2]]) {
    const done = await run((client) => client.exists("k", { field }), [reply]);
    assert.deepEqual([done.end, done.sent("only")[0].length], [end, names]);
  }
});

test("a reply shows that its owners catch up", async () => {
  for (const [call, reply] of [[get, found()], [(client) => client.put("k", "v", { ifUnchanged: FIRST.tag }), { ...STORED, ...SECOND }]]) {
    assert.equal((await run(call, [reply])).end.catchingUp, undefined);
    assert.equal((await run(call, [{ ...reply, catching_up: true }])).end.catchingUp, true);
  }
});

test("setJson stores what has a JSON form, and refuses the rest", async () => {
  const { end, sent } = await run((client) => client.setJson("k", { a: [1, "\ud800"] }, { ttl: 5 }), [found(), STORED]);
  assert.deepEqual([end.json(), sent("value")[1], sent("ttl")[1]], [{ a: [1, "\ud800"] }, '{"a":[1,"\\ud800"]}', 5]);
  for (const wrong of [undefined, Object, 1n, new Map(), Promise.resolve()]) {
    assert.match((await run((client) => client.setJson("k", wrong), [])).end.message, /^value: /);
  }
});

test("top and rank refuse a reply that lacks the ranks, or that no owner has given", async () => {
  const fields = [{ name: bytes("a"), values: [], count: 1 }];
  for (const call of [(client) => client.top("k", 1), (client) => client.rank("k", "a")]) {
    assert.equal((await run(call, [found([], { fields, omitted: [0] })])).status, "internal");
    assert.equal((await run(call, [found([], { no_owner: true })])).status, "unavailable");
  }
  assert.match((await run((client) => client.top("k", -1), [])).end.message, /^n: /);
});

test("the time left is rounded up", async () => {
  for (const [more, end] of [[{ ttl_ms: 1 }, 1], [{ ttl_ms: 1000 }, 1], [{ ttl_ms: 1001 }, 2], [{}, Infinity], [{ status: "not_found" }, null]]) {
    assert.equal((await run((client) => client.ttl("k"), [{ status: "ok", ...more }])).end, end);
  }
});

test("keys pages through each partition", async () => {
  const list = async (client) => {
    const keys = [];
    for await (const key of client.keys("p")) keys.push(`${key}`);
    return keys;
  };
  const page = (key, next) => ({ status: "ok", keys: [bytes(key)], next });
  const ring = { status: "ok", partitions: 2 };
  const { end, sent } = await run(list, [ring, page("p1", bytes("n")), page("p2", null), page("p3", null)]);
  assert.deepEqual([end, sent("partition"), sent("after"), sent("prefix")],
    [["p1", "p2", "p3"], [null, 0, 1, 0], [null, null, null, "n"], [null, "p", "p", "p"]]);
  assert.equal((await run(list, [ring, refusal("bad_request"), page("p2", null)])).status, "bad_request");
  const longerThanAnyKey = await run(client => client.keys("p".repeat(1025)).next(), []);
  assert.equal(longerThanAnyKey.end.done, true);
});

test("an update merges until one value is left", async () => {
  const two = found(["a", "b"]);
  for (const [replies, value] of [
    [[two, STORED, found(["ab"])], "ab"], [[found(["a"])], "a"], [[two, STORED, UNAVAILABLE], "ab"],
    [[two, STORED, found(["ab", "c"]), STORED, found(["abc"])], "abc"], [Array(4).fill([two, STORED]).flat(), "ab"],
  ]) assert.equal(`${(await run((client) => client.update("k", Buffer.concat), replies)).end.value}`, value);
});

test("an atomic update begins again after changed, and not after unknown", async () => {
  const extend = (client) => client.update("k", ([value]) => `${value}!`, { atomic: true });
  const { sent } = await run(extend, [found(["a"], FIRST), refusal("changed"), found(["b"], SECOND), { ...STORED, ...SECOND }]);
  assert.deepEqual([sent("value"), sent("if_unchanged")], [[null, "a!", null, "b!"], [null, `${FIRST.tag}`, null, `${SECOND.tag}`]]);
  assert.equal((await run(extend, [found(["a"], FIRST), UNKNOWN, UNKNOWN])).status, "unknown");
});

test("create writes only where nothing is", async () => {
  const create = (client) => client.create("k", "v");
  assert.equal(`${(await run(create, [found([], FIRST), { ...STORED, ...SECOND }])).end.value}`, "v");
  for (const reply of [found(["a"], FIRST), found([], { ...FIRST, status: "ok" })]) assert.ok(!(await run(create, [reply])).end);
});

test("no set of a batch fails for its wait in the queue", async (t) => {
  let time = 0;
  t.mock.method(performance, "now", () => time);
  const slow = { ...found(), ...STORED, values: [bytes("old")], get status () { time += 110; return "ok"; } };
  const sets = (client) => Promise.all(Array.from({ length: 400 }, (_, index) => client.set(`k${index}`, "v")));
  assert.equal((await run(sets, Array(800).fill(slow))).status, "ok");
  assert.ok(time > 120000);
});

test("a merge may make calls, however many updates run", async () => {
  const updates = (client) => Promise.all(Array.from({ length: 300 }, (_, index) => client.update(`k${index}`, () => get(client).then(() => null))));
  assert.equal((await run(updates, Array(600).fill(found()))).status, "ok");
});
