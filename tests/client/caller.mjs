/*  caller.mjs - the Node client at the hands of a script, as caller.c is for C. */
import { createInterface } from "node:readline";
import { CartwheelError, Client } from "../../client/node/index.js";

const fromHex = (text) => (text === undefined ? undefined : Buffer.from(text, "hex"));
const toHex = (bytes) => Buffer.from(bytes).toString("hex");
const byName = (map, convert) => Object.fromEntries([...map].map(([name, one]) => [toHex(name), convert(one)]));
const camel = (name) => name.replace(/_(.)/g, (_, letter) => letter.toUpperCase());

const BYTES = ["key", "value", "context", "floor", "put_id", "field", "if_unchanged"];
/*  The arguments of a call after its key. All other members of a request are passed as options. */
const ARGUMENTS = {
  put: ["value"], set: ["value"], update: ["value"], delete: ["context"], add: ["amount"],
  set_fields: ["entries"], add_members: ["names"], remove_fields: ["names"], remove_members: ["names"],
  expire: ["seconds"], write: ["changes"], create: ["value"],
};

/*  A merge function: the sorted union of the bytes of all siblings and of `value`. */
const unite = (value) => (siblings) => Buffer.from([...new Set(Buffer.concat([...siblings, value]))].sort((a, b) => a - b));

const decoded = (request) => Object.fromEntries(Object.entries(request).map(([name, one]) =>
  [camel(name), BYTES.includes(name) ? fromHex(one) : one]));

function call (client, { do: what, ...request }) {
  const given = decoded(request);
  given.changes &&= given.changes.map(decoded);
  if (what === "update") given.value = unite(given.value);
  given.entries &&= new Map(given.entries.map((pair) => pair.map(fromHex)));
  given.names &&= given.names.map(fromHex);
  const first = ["key", ...ARGUMENTS[what] ?? []];
  const options = Object.fromEntries(Object.entries(given).filter(([name]) => !first.includes(name)));
  return client[what === "value" ? "get" : camel(what)](...first.map((name) => given[name]), options);
}

let client = null;

async function carryOut (request) {
  if (request.do === "connect") {
    client?.close();
    client = new Client(request.endpoints ? request.endpoints.split(" ") : undefined, {
      timeout: request.timeout, direct: request.direct, certificate: request.certificate, serverKeys: request.server_keys,
      discovery: request.discovery,
    });
    return { status: "ok" };
  }
  if (request.do === "many") {
    const value = fromHex(request.value);
    const replies = await Promise.allSettled(Array.from({ length: request.count }, (_, number) =>
      (value ? client.put(`key-${number}`, value) : client.get(`key-${number}`))));
    const failed = replies.filter((reply) => reply.status === "rejected").map((reply) => reply.reason.status);
    const values = replies.flatMap((reply) => reply.value?.values ?? []).map(toHex);
    return { status: failed.at(-1) ?? "ok", values, failed: failed.length };
  }
  if (request.do === "together") {
    const ends = await Promise.allSettled(request.calls.map((one) => call(client, one)));
    return { status: "ok", errors: ends.filter((end) => end.reason).map((end) => `${end.reason}`) };
  }
  if (request.do === "ping") return { status: (await client.ask("ping")).status };
  if (request.do === "traffic") return { status: "ok", ...client.traffic };
  if (request.do === "keys") {
    const values = [];
    for await (const key of call(client, request)) values.push(toHex(key));
    return { status: "ok", values };
  }
  const reply = await call(client, request);
  if (request.do === "ttl") return { status: reply === null ? "not_found" : "ok", ttl: reply }; // Infinity becomes null
  if (reply === null) return { status: "changed" };
  if (typeof reply === "boolean") return { status: reply ? "ok" : "not_found" };
  if (request.do === "value") return { status: reply.found ? "ok" : "not_found", values: reply.value === null ? [] : [toHex(reply.value)] };
  if (typeof reply !== "object") return { status: "ok", count: reply };
  if (request.do === "members") return { status: "ok", values: [...reply].map(toHex) };
  if (request.do === "get_fields") return { status: "ok", fields: byName(reply, (one) => [toHex(one)]) };
  const { found, values, context, acks, stale, count } = reply;
  return {
    status: found || acks ? "ok" : "not_found", values: values.map(toHex), context: toHex(context), acks, stale, count,
    fields: byName(reply.fields, (list) => list.map(toHex)), counts: byName(reply.counts, Number),
    tag: toHex(reply.tag ?? ""), revision: reply.revision ?? 0,
    has_fields: reply.hasFields ?? false, ends: reply.ends ?? null,
    times: [reply, ...reply.fields.values()].flatMap((one) => one.times ?? []).map((one) => ({ ends: null, ...one })),
  };
}

for await (const line of createInterface({ input: process.stdin })) {
  const began = performance.now();
  const answer = await carryOut(JSON.parse(line)).catch((error) => {
    if (!(error instanceof CartwheelError)) throw error;
    return { status: error.status, message: error.message, reason: error.reason ?? "" };
  });
  console.log(JSON.stringify({ ...answer, took: Math.round(performance.now() - began) }));
}
client?.close();
