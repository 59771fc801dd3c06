/*  test_fields.mjs - the writes that a Map or a Set becomes. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { idsOf } from "../../../client/node/fields.js";
import { bytes, found, refusal, run, STORED } from "./scripted.mjs";

const having = (fields) => found([], { fields: Object.entries(fields).map(([name, values]) => ({ name: bytes(name), values: values.map(bytes) })) });

test("names", () => {
  assert.deepEqual([...idsOf("names", ["a", bytes("a"), "b".repeat(255)])], ["a", "b".repeat(255)]);
  for (const [names, status] of [[[""], "bad_request"], [["b".repeat(256)], "too_large"], ["ab", "bad_request"]]) {
    assert.throws(() => idsOf("names", names), { status });
  }
});

test("the parts of a write", async () => {
  const oversized = refusal("too_large", { reason: "oversized_write" });
  for (const [count, replies, sizes, status] of [
    [4096, [STORED], [4096], "ok"], [4098, [STORED, STORED], [4096, 2], "ok"], [5, [oversized, STORED, STORED], [5, 3, 2], "ok"],
    [2, [oversized, oversized], [2, 0], "too_large"], [5, [refusal("too_large")], [5], "too_large"],
    [5, [refusal("unavailable")], [5], "unavailable"],
  ]) {
    const done = await run((client) => client.addMembers("k", Array.from({ length: count }, (_, index) => `${index}`)), replies);
    assert.deepEqual([done.sent("changes").map((one) => one?.length ?? 0), done.status], [sizes, status]);
  }
});

test("a Map replaces what was read", async () => {
  const { sent } = await run((client) => client.setFields("k", { a: "1", b: "2" }, { ttl: 5 }), [found(), STORED]);
  assert.deepEqual([sent("context")[1], sent("changes")[1][1]], ["read", { op: "put", field: bytes("b"), value: bytes("2"), ttl: 5 }]);
});

test("a Map has one value for each name", async () => {
  const read = (client) => client.getFields("k");
  assert.deepEqual((await run(read, [having({ a: ["1"], count: [] })])).end, new Map([["a", bytes("1")]]));
  assert.equal((await run(read, [having({ a: ["1", "2"] })])).status, "conflict");
});

test("only fields that are there are removed", async () => {
  const { end, sent } = await run((client) => client.removeFields("k", ["a", "c"]), [having({ a: ["1"], b: ["2"] }), STORED]);
  assert.deepEqual([end, sent("op")[1], sent("field")[1], sent("context")[1]], [1, "delete", "a", "read"]);
});
