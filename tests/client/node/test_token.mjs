/*  test_token.mjs - what a token holds, and the texts that are none. */
import assert from "node:assert/strict";
import { createRequire } from "node:module";
import { test } from "node:test";
import { parseToken, withSpares } from "../../../client/node/token.js";

const { encode } = createRequire(new URL("../../../client/node/", import.meta.url))("@msgpack/msgpack");
const KEYS = { server: Buffer.alloc(32, 1), secret: Buffer.alloc(32, 2) };
const token = (more) => `cwu1_${Buffer.from(encode({ ...KEYS, ...more })).toString("base64url")}`;

test("the fields", () => {
  const more = { nodes: ["tcp://a:1"], spare: 65535 };
  assert.deepEqual(parseToken(`${token(more)}\n`), { ...KEYS, ...more });
});

test("spare ports follow the endpoints", () => {
  const given = ["tcp://a:7101", "tcp://b:65525", "tcp://c:65526", "ipc://d:1"];
  assert.deepEqual([withSpares(given, 10), withSpares(given, 0)], [[...given, "tcp://a:7111", "tcp://b:65535"], given]);
});

test("what is no token", () => {
  for (const text of ["", token().slice(1), token().slice(0, -8), token({ secret: Buffer.alloc(31) }), token({ spare: 65536 }),
    token({ spare: -1 }), token({ nodes: ["a:1"] })]) assert.throws(() => parseToken(text), /token: not a token/);
});
