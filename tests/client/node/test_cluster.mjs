/*  test_cluster.mjs - the cluster file. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { nodesOf } from "../../../client/node/cluster.js";

const [A, B] = ["tcp://a:1", "tcp://b:1"];

function read (saved, variables = {}, endpoints = undefined) {
  const folder = mkdtempSync(join(tmpdir(), "cartwheel-"));
  try {
    writeFileSync(join(folder, "cluster"), saved);
    return nodesOf(endpoints, {}, { CARTWHEEL_CLUSTER: join(folder, "cluster"), ...variables }).given;
  } finally {
    rmSync(folder, { recursive: true });
  }
}

test("forms", () => {
  const plain = `# both\r\nnode = ${A} # first\r\n\r\n  node='${B}'`;
  for (const text of [plain, `\uFEFF${plain}`]) {
    for (const saved of [text, Buffer.from(text, "utf16le"), Buffer.from(text, "utf16le").swap16()]) assert.deepEqual(read(saved), [A, B]);
  }
});

test("given endpoints come before the variable, and that before the file", () => {
  const variables = { CARTWHEEL_NODE: ` ${B}  ${A}` };
  assert.deepEqual([read(`node = ${A}`, variables), read(`node = ${A}`, variables, B)], [[B, A], [B]]);
});

test("nodes as the command takes them", () => {
  const whole = ["tcp://a:1", "tcp://b:7101", "tcp://[::1]:7101", "tcp://[::1]:80"];
  for (const given of ["a:1, tcp://b ::1,[::1]:80", ["a:1", "b", "[::1] [::1]:80"]]) assert.deepEqual(read("", {}, given), whole);
  assert.deepEqual(read("node = a:1"), [A]);
  assert.deepEqual(read("", {}, "ipc:///a b"), ["ipc:///a b"]);
  for (const given of ["", [], "a:", "a:0", "a:65536", [7101]]) assert.throws(() => read("", {}, given), TypeError);
});

test("an error names the line", () => {
  for (const [text, words] of [["\nnodes = a", /:2: /], ["key = k", /:1: /], ["node = a\nkey = k\nkey = l", /:3: /], ["node = a b", /:1: /],
    ["", /name nodes/], ["certificate = c\nnode = a", /name nodes/]]) assert.throws(() => read(text), words);
});
