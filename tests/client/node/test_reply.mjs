/*  test_reply.mjs - the parts of a reply. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { answerOf } from "../../../client/node/reply.js";
import { bytes, found, STORED } from "./scripted.mjs";

test("found and value", () => {
  for (const [reply, there, value] of [[found(), false, null], [found([""]), true, bytes("")], [found([], { count: 0 }), true, null]]) {
    const answer = answerOf({}, reply, Number);
    assert.deepEqual([answer.found, answer.value], [there, value]);
  }
  assert.throws(() => answerOf({}, found(["a", "b"]), Number).value, { status: "conflict" });
});

test("text and json", () => {
  for (const [values, text, json] of [[[], null, null], [['{"é":1}'], '{"é":1}', { é: 1 }]]) {
    const answer = answerOf({ fields: true }, found(values, { fields: [{ name: bytes("f"), values: values.map(bytes) }] }), Number);
    for (const one of [answer, answer.fields.get("f")]) assert.deepEqual([one.text, one.json()], [text, json]);
  }
});

test("a field's name is a string if it is UTF-8", () => {
  const odd = Buffer.from([0xff]);
  const fields = [{ name: bytes("é"), values: [bytes("v")] }, { name: odd, values: [], count: -5 }];
  const answer = answerOf({ fields: true }, found([], { fields }), BigInt);
  assert.deepEqual([answer.fields.get("é").value, [...answer.counts]], [bytes("v"), [[odd, -5n]]]);
});

test("the counts of a write belong to its adds, in order", () => {
  const changes = [{ op: "add", field: bytes("a") }, { op: "put" }, { op: "add" }, { op: "add", field: bytes("b") }];
  const answer = answerOf({ changes }, { ...STORED, counts: [1, 2, 3] }, Number);
  assert.deepEqual([answer.count, [...answer.counts], answer.acks], [2, [["a", 1], ["b", 3]], 2]);
});
