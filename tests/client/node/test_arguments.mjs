/*  test_arguments.mjs - the request that each call's arguments make, and those that are refused. */
import assert from "node:assert/strict";
import { test } from "node:test";
import {
  addRequest, checkOptions, deleteRequest, expireRequest, getRequest, otherRequest, putRequest, switchOf, ticketRequest, timeoutOf,
  writeRequest,
} from "../../../client/node/arguments.js";

const [key, field, value, context] = ["k", "f", "v", "c"].map((text) => Buffer.from(text));
const id = Buffer.alloc(16, 1);

test("requests", () => {
  for (const [request, op, fields] of [
    [getRequest("k", { strict: false, quorum: "local", r: null }), "get", {}],
    [getRequest("k", { r: "2", field: "f", floor: context, times: true, quorum: "each" }), "get", { r: 2, field, floor: context, times: true, quorum: "each" }],
    [putRequest("k", "v", { putId: id, context, w: 3n, keepTtl: true }), "put", { put_id: id, value, context, w: 3, keep_ttl: true }],
    [putRequest("k", Buffer.from("xvx").subarray(1, 2), { putId: id, ttl: 5 }), "put", { put_id: id, value, ttl: 5 }],
    [deleteRequest("k", null, { putId: id, ifUnchanged: id, again: true }), "delete", { put_id: id, if_unchanged: id, again: true }],
    [addRequest("k", -4, { field: "f" }), "add", { amount: -4, field }],
    [ticketRequest({ key, field, amount: 9, w: 1, ttl: 5 }), "add", { amount: 0, field, w: 1 }],
    [expireRequest("k", 7, { putId: id }), "expire", { put_id: id, ttl: 7 }],
    [writeRequest("k", [{ op: "put", value: "v", ttl: 3 }, { op: "delete", field: "f" }], { putId: id }), "write",
      { put_id: id, changes: [{ op: "put", value, ttl: 3 }, { op: "delete", field }] }],
    [otherRequest("inspect", { key: "k", limit: 5n, after: undefined }), "inspect", { limit: 5 }],
  ]) assert.deepEqual(request, { op, key, ...fields });
  assert.equal(getRequest("k".repeat(1024), {}).key.length, 1024);
});

test("a refusal names the argument", () => {
  for (const [name, make, status = "bad_request"] of [
    ["key", () => getRequest("", {})], ["key", () => getRequest("k".repeat(1025), {}), "too_large"], ["key", () => getRequest("\ud800", {})],
    ["r", () => getRequest("k", { r: 1.5 })], ["quorum", () => getRequest("k", { quorum: "all" })],
    ["field", () => getRequest("k", { field: false })], ["value", () => putRequest("k", 5, {})],
    ["value", () => putRequest("k", Buffer.alloc(2 ** 24 + 1), {}), "too_large"],
    ["putId", () => putRequest("k", "v", { putId: Buffer.alloc(15) })], ["ifUnchanged", () => putRequest("k", "v", { ifUnchanged: undefined })],
    ["ifUnchanged", () => putRequest("k", "v", { again: true })], ["context", () => deleteRequest("k", null, {})],
    ["amount", () => addRequest("k", 2 ** 53, {})], ["field", () => writeRequest("k", [{ op: "delete", field: undefined }], {})],
    ["putId", () => writeRequest("k", [{ op: "add" }], { putId: id })],
    ["id", () => otherRequest("ping", { id: 1 })], ["w", () => checkOptions("get", { w: 1 }, [])], ["arguments", () => checkOptions("get", {}, [1])],
  ]) assert.throws(make, { status, message: new RegExp(`^${name}: `) });
});

test("a refusal says what to write", () => {
  for (const [given, advice] of [[5, "String(x)"], [{}, "JSON.stringify(x)"], [new Set(), "addMembers"], [new ArrayBuffer(1), "Buffer.from(x)"],
    [Promise.resolve(), "await x"]]) assert.throws(() => putRequest("k", given, {}), (error) => error.message.includes(advice));
  for (const ttl of [0.5, new Date()]) assert.throws(() => putRequest("k", "v", { ttl }), /seconds.*Math.ceil/);
  assert.throws(() => checkOptions("set", "EX", [60]), /\{ ttl: 60 \}/);
});

test("time-outs and switches may be text", () => {
  assert.deepEqual([1, "250", 3600000n].map(timeoutOf), [1, 250, 3600000]);
  for (const wrong of [0, 3600001, "", NaN]) assert.throws(() => timeoutOf(wrong), RangeError);
  assert.deepEqual(["Yes", "1", true, "off", "", 0].map((one) => switchOf("direct", one)), [true, true, true, false, false, false]);
});
