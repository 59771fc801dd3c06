/*  caller.mjs - the Node client at the hands of a script, as caller.c is for C. */
import { createInterface } from "node:readline";
import { CartwheelError, Client } from "../../client/node/index.js";

const fromHex = (text) => (text === undefined ? undefined : Buffer.from(text, "hex"));
const toHex = (bytes) => bytes.toString("hex");

/*  A merge function: the sorted union of the bytes of all siblings and of `value`. */
const unite = (value) => (siblings) => Buffer.from([...new Set(Buffer.concat([...siblings, value]))].sort((a, b) => a - b));

function call (client, request) {
  const { r, w, strict, fields } = request;
  const [key, value, context, floor, putId, field] = ["key", "value", "context", "floor", "put_id", "field"].map((name) => fromHex(request[name]));
  switch (request.do) {
    case "get": return client.get(key, { floor, r, strict, field, fields });
    case "put": return client.put(key, value, { context, putId, w, strict, field });
    case "set": return client.set(key, value, { field });
    case "value": return client.get(key);
    case "remove": case "exists": return client[request.do](key);
    case "delete": return client.delete(key, context, { putId, w, strict, field });
    default: return client.update(key, unite(value), { floor, putId, r, w, strict });
  }
}

let client = null;

async function carryOut (request) {
  if (request.do === "connect") {
    client?.close();
    client = new Client(request.endpoints ? request.endpoints.split(" ") : undefined, {
      timeout: request.timeout, direct: request.direct, certificate: request.certificate, serverKeys: request.server_keys,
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
  if (request.do === "traffic") return { status: "ok", ...client.traffic };
  if (request.do === "keys") {
    const values = [];
    for await (const key of client.keys(fromHex(request.key))) values.push(toHex(key));
    return { status: "ok", values };
  }
  const reply = await call(client, request);
  if (typeof reply === "boolean") return { status: reply ? "ok" : "not_found" };
  if (request.do === "value") return { status: reply.found ? "ok" : "not_found", values: reply.value === null ? [] : [toHex(reply.value)] };
  const { found, values, context, acks, stale } = reply;
  const fields = Object.fromEntries([...reply.fields].map(([name, list]) => [toHex(Buffer.from(name)), list.map(toHex)]));
  return { status: found || acks ? "ok" : "not_found", values: values.map(toHex), context: toHex(context), acks, stale, fields };
}

for await (const line of createInterface({ input: process.stdin })) {
  const began = performance.now();
  const answer = await carryOut(JSON.parse(line)).catch((error) => {
    if (!(error instanceof CartwheelError)) throw error;
    return { status: error.status, message: error.message };
  });
  console.log(JSON.stringify({ ...answer, took: Math.round(performance.now() - began) }));
}
client?.close();
