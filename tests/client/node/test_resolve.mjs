/*  test_resolve.mjs - what a read makes of siblings. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Client } from "../../../client/node/index.js";
import { bytes, found, run, STORED } from "./scripted.mjs";

const join = (key, field, values) => `${key} ${field} ${values.splice(0).join("+")}`;
const TWO = found(["a", "b"]);
const FIELDS = found([], { fields: [{ name: bytes("f"), values: TWO.values }, { name: bytes("g"), values: [bytes("c")] }] });
const read = (options, reply, resolve) => run((client) => client.get("k", options), [reply], 1, { resolve });

test("a function gives the value, and the reply keeps all siblings", async () => {
  const { end, sent } = await read({}, TWO, join);
  assert.deepEqual([end.text, end.values, `${end.context}`, sent("newest")], ["k null a+b", TWO.values, "read", [null]]);
  assert.equal((await read({ field: "f" }, TWO, async (...all) => join(...all))).end.text, "k f a+b");
  assert.equal((await read({ fields: true }, FIELDS, join)).end.fields.get("f").text, "k f a+b");
  assert.equal(`${[...(await run((client) => client.getFields("k"), [FIELDS], 1, { resolve: join })).end]}`, "f,k f a+b,g,c");
  for (const values of [[], ["a"]]) assert.equal((await read({}, found(values), assert.fail)).end.text, values[0] ?? null);
});

test("a call's option goes before the client's", async () => {
  for (const [usual, options, newest] of [["newest", {}, true], ["newest", { resolve: false }, null], ["newest", { newest: false }, null],
    ["newest", { resolve: join }, null], [assert.fail, { newest: true }, true], [assert.fail, { resolve: "newest" }, true]]) {
    assert.deepEqual((await read(options, newest ? found(["b"]) : TWO, usual)).sent("newest"), [newest]);
  }
  const { end } = await read({ resolve: false }, TWO, join);
  assert.throws(() => end.text, { status: "conflict", message: /resolve/ });
});

test("a wrong resolver is named, and its exception ends the read", async () => {
  assert.throws(() => new Client("a", { resolve: "oldest" }), /TypeError: resolve: /);
  for (const options of [{ resolve: "oldest" }, { resolve: join, newest: true }]) {
    assert.match((await run((client) => client.get("k", options), [])).end.message, /^resolve: /);
  }
  assert.match((await read({}, TWO, () => ({}))).end.message, /^what resolve returns: .*JSON.stringify/);
  await assert.rejects(read({}, TWO, () => JSON.parse("{")), SyntaxError);
});

test("an update merges all siblings, and resolves those that it leaves", async () => {
  const timed = { ...TWO, times: [{ written: 9 }, { written: 5 }], tag: Buffer.alloc(16), revision: 1 };
  for (const [resolve, text] of [["newest", "a"], [join, "k null a+b"]]) {
    const merged = await run((client) => client.update("k", Buffer.concat), [timed, STORED, found(["ab"])], 1, { resolve });
    assert.deepEqual([merged.sent("value")[1], merged.sent("newest")], ["ab", [null, null, null]]);
    for (const atomic of [false, true]) {
      assert.equal((await run((client) => client.update("k", () => null, { atomic }), [timed], 1, { resolve })).end.text, text);
    }
  }
  assert.equal((await run((client) => client.set("k", "v"), [TWO, STORED], 1, { resolve: assert.fail })).end.text, "v");
});
