/*  test_report.mjs - what the diagnostics channel gets. */
import assert from "node:assert/strict";
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { test } from "node:test";
import { found, refusal, run, SILENT, STORED } from "./scripted.mjs";

const DECIDED = { tag: Buffer.alloc(16), revision: 1 };

test("each public call is reported once", async (t) => {
  let [time, reports] = [0, []];
  t.mock.method(performance, "now", () => time);
  const listen = (report) => reports.push(report);
  subscribe("cartwheel:call", listen);
  t.after(() => unsubscribe("cartwheel:call", listen));
  const after = (reply) => () => { time += 10; return reply; };
  for (const [call, replies, op, key, status, node] of [
    [(client) => client.get("k"), [found()], "get", "k", "not_found", 0],
    [(client) => client.get("k"), [SILENT, found(["v"])], "get", "k", "ok", 1],
    [(client) => client.set("k", "v"), [found(), STORED], "set", "k", "ok", 0],
    [(client) => client.put("k", "v"), [refusal("forbidden")], "put", "k", "forbidden", 0],
    [(client) => client.put(5, "v"), [], "put", null, "bad_request", null],
    [(client) => client.delete("k", { ifUnchanged: DECIDED.tag }), [refusal("changed")], "delete", "k", "changed", 0],
    [(client) => client.update("k", () => JSON.parse("")).catch(Object), [found()], "update", "k", "error", 0],
    [(client) => client.get("k", { signal: AbortSignal.abort() }).catch(Object), [], "get", "k", "aborted", null],
    [(client) => client.create("k", "v"), [found(["v"], DECIDED)], "create", "k", "changed", 0],
    [(client) => client.remove("k"), [found()], "remove", "k", "not_found", 0],
    [(client) => client.put("k", "v"), [STORED], "put", "k", "ok", 0],
    [(client) => client.withLock("k", () => {}), [found([], DECIDED), ...Array(2).fill({ ...STORED, ...DECIDED })], "withLock", "k", "ok", 0],
    [(client) => Array.fromAsync(client.keys()), [{ status: "ok", partitions: 1 }, { status: "ok", keys: [] }], "keys", null, "ok", 0],
  ]) {
    reports = [];
    await run(call, replies.map(after), 2);
    const tries = replies.length;
    assert.deepEqual(reports, [{ op, key, status, duration: 10 * tries, node: node === null ? null : `tcp://10.0.0.${node}:7101`, tries }]);
  }
  reports = [];
  await run((client) => client.withLock("k", (lock) => lock.extend()), [found([], DECIDED), ...Array(3).fill({ ...STORED, ...DECIDED })]);
  assert.deepEqual(reports.map(({ op, tries }) => [op, tries]), [["extend", 1], ["withLock", 3]]);
});

test("a subscriber's own calls are not reported", async (t) => {
  const [ops, own] = [[], []];
  await run(async (client) => {
    const listen = ({ op }) => ops.push(op) && own.push(client.put("log", op));
    subscribe("cartwheel:call", listen);
    t.after(() => unsubscribe("cartwheel:call", listen));
    await client.get("k");
    await own[0];
  }, [found(), STORED]);
  assert.deepEqual(ops, ["get"]);
});
