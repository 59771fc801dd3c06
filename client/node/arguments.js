/*  arguments.js - validates a call's arguments and builds its request, before anything is queued.
 *
 *  An error names the argument, and has the status that a node would return. Numbers may be given
 *  as text, as from process.env, or as a BigInt.
 */
import { randomBytes } from "node:crypto";
import { inspect } from "node:util";
import { encode } from "@msgpack/msgpack";
import { CartwheelError } from "./error.js";

const TIMEOUT_MS = 3600000;
export const KEY_BYTES = 1024;
const VALUE_BYTES = 16 * 2 ** 20; // the largest that limits/value may be set to
const CONTEXT_BYTES = 2 * 2 ** 20;
const PUT_ID_BYTES = 16;
const PUT_IDS = 256; // drawn at once, because each draw is slow
const TAG_BYTES = 16;

const shown = (given) => inspect(given, { depth: 0, breakLength: Infinity, maxStringLength: 40, maxArrayLength: 4 });

/** @type {(name: string, wanted: string, given: unknown, advice?: string) => never} */
export const refuse = (name, wanted, given, advice) => {
  throw new CartwheelError("bad_request", `${name}: ${wanted}, not ${shown(given)}${advice ? `; ${advice}` : ""}`);
};

/*  Returns advice on how to convert an argument that is neither text nor bytes. */
function conversionOf (given) {
  if (!isGiven(given) || typeof given === "function" || typeof given === "symbol") return "";
  if (typeof given !== "object") return "write String(x)";
  if (typeof given.then === "function") return "write await x";
  if (given instanceof ArrayBuffer) return "write Buffer.from(x)";
  if (given instanceof Date) return "write x.toISOString()";
  if (given instanceof Map || given instanceof Set) return "write JSON.stringify([...x]), or call setFields or addMembers";
  return "call setJson or write JSON.stringify(x), and read it with json()";
}

const CONDITION = ["ifUnchanged", "again"];
const COMMON = ["timeout", "strict", "quorum", "explain"];
const SET = ["field", "ttl", "keepTtl", "putId", "r", "w", ...COMMON];
/*  The options of each call beside `signal`, as in index.d.ts. Those of `ask` are fields, which the node checks. */
const OPTIONS = {
  Client: ["endpoints", "timeout", "direct", "discovery", "token", "certificate", "serverKeys", "logger", "queueTimeout", "resolve"],
  get: ["field", "fields", "times", "newest", "resolve", "sum", "bigint", "floor", "decided", "r", ...COMMON],
  put: ["context", "field", "ttl", "keepTtl", "putId", "w", ...CONDITION, ...COMMON],
  delete: ["field", "putId", "w", ...CONDITION, ...COMMON],
  create: ["field", "ttl", "timeout"],
  set: SET,
  setJson: SET,
  remove: ["field", "putId", "r", "w", ...COMMON],
  exists: ["field", "floor", "r", ...COMMON],
  update: ["field", "fields", "ttl", "keepTtl", "atomic", "floor", "putId", "r", "w", ...COMMON],
  add: ["field", "ttl", "bigint", "w", "timeout", "strict", "quorum"],
  write: ["context", "ttl", "persist", "keepTtl", "bigint", "putId", "w", ...CONDITION, ...COMMON],
  expire: ["w", "timeout", "strict", "quorum"],
  persist: ["w", "timeout", "strict", "quorum"],
  ttl: ["field", "r", "timeout", "strict", "quorum"],
  getFields: ["newest", "resolve", "sum", "floor", "r", ...COMMON],
  setFields: ["ttl", "floor", "r", "w", ...COMMON],
  members: ["floor", "r", ...COMMON],
  addMembers: ["ttl", "w", ...COMMON],
  removeFields: ["r", "w", ...COMMON],
  removeMembers: ["r", "w", ...COMMON],
  keys: ["timeout"],
  top: ["r", "timeout", "strict", "quorum"],
  rank: ["r", "timeout", "strict", "quorum"],
  withLock: ["ttl", "wait", "timeout"],
  extend: [],
};
/*  The members of each change of a `write`, beside its op. */
const CHANGES = new Map([
  ["put", ["field", "value", "ttl"]], ["delete", ["field"]], ["add", ["field", "amount"]],
]);

const isGiven = (value) => value !== undefined && value !== null;

export const isObject = (given) => Object.prototype.toString.call(given) === "[object Object]";

/*  Says what is wrong with a call's options, or with the arguments after them. */
function faultOf (call, options, surplus) {
  const known = OPTIONS[call];
  if (!isObject(options)) {
    return `options: an object, such as { ${known?.includes("ttl") ? "ttl: 60" : "timeout: 2000"} }, not ${shown(options)}`;
  }
  // One object with both quorums may serve reads and writes.
  const shared = isGiven(options.r) && isGiven(options.w) ? ["r", "w"] : [];
  for (const name in options) {
    if (name === "signal" && call !== "Client") {
      if (isGiven(options.signal) && !(options.signal instanceof AbortSignal)) return `signal: an AbortSignal, not ${shown(options.signal)}`;
    } else if (known?.includes(name) === false && isGiven(options[name]) && !shared.includes(name)) {
      return `${name}: ${call} has no such option; it has ${(call === "Client" ? known : [...known, "signal"]).join(", ")}`;
    }
  }
  const extra = surplus.find((one) => one !== undefined);
  return extra === undefined ? null : `arguments: ${call} takes none after its options, but got ${shown(extra)}`;
}

export function checkOptions (call, options, surplus) {
  const fault = faultOf(call, options, surplus);
  if (fault) throw new CartwheelError("bad_request", fault);
}

/*  The same for the constructor, which throws a TypeError. */
export function checkClientOptions (options, surplus) {
  const fault = faultOf("Client", options, surplus);
  if (fault) throw new TypeError(fault);
  const { serverKeys = [], logger } = options;
  if (!Array.isArray(serverKeys)) throw new TypeError(`serverKeys: an array of files, not ${shown(serverKeys)}`);
  if (logger && typeof logger.warn !== "function") throw new TypeError(`logger: an object with \`warn\`, not ${shown(logger)}`);
}

/*  Converts the option `direct` or `discovery`, which may be text from process.env. */
export function switchOf (name, given) {
  if (typeof given !== "string") return Boolean(given);
  if (/^(true|yes|on|1)$/i.test(given)) return true;
  if (/^(false|no|off|0|)$/i.test(given)) return false;
  throw new TypeError(`${name}: true or false, not ${shown(given)}`);
}

/*  Converts numeric text or a BigInt to a number. Returns anything else unchanged. */
function toNumber (given) {
  const isText = typeof given === "string" && given.trim() !== "";
  return isText || typeof given === "bigint" ? Number(given) : given;
}

export function timeoutOf (given) {
  const timeout = toNumber(given);
  if (typeof timeout === "number" && timeout >= 1 && timeout <= TIMEOUT_MS) return timeout;
  throw new RangeError(`a timeout is 1 to ${TIMEOUT_MS} ms, not ${shown(given)}`);
}

export function bytesOf (name, given) {
  if (typeof given === "string") {
    // Buffer.from would write U+FFFD for it, so that different keys became one.
    if (!given.isWellFormed()) refuse(name, "a string without half of a surrogate pair", given);
    return Buffer.from(given);
  }
  if (!ArrayBuffer.isView(given)) refuse(name, "a string or bytes (a Buffer or Uint8Array)", given, conversionOf(given));
  return Buffer.from(given.buffer, given.byteOffset, given.byteLength);
}

function keyOf (given) {
  const key = bytesOf("key", given);
  if (key.length === 0) throw new CartwheelError("bad_request", `key: it has 1 to ${KEY_BYTES} bytes; this one is empty`);
  if (key.length > KEY_BYTES) throw new CartwheelError("too_large", `key: it has 1 to ${KEY_BYTES} bytes, not ${key.length}`);
  return key;
}

export function valueOf (given) {
  const value = bytesOf("value", given);
  if (value.length > VALUE_BYTES) throw new CartwheelError("too_large", `value: it has at most ${VALUE_BYTES} bytes, not ${value.length}`);
  return value;
}

export function jsonOf (given) {
  const isLost = given instanceof Map || given instanceof Set || typeof given?.then === "function"; // Each would become {}.
  let text;
  try {
    text = isLost ? undefined : JSON.stringify(given);
  } catch (error) {
    throw new CartwheelError("bad_request", `value: it has no JSON form: ${error.message}`);
  }
  return text ?? refuse("value", "something that has a JSON form", given, isLost ? (given.then ? "write await x" : "write [...x]") : "");
}

function contextOf (name, given) {
  if (!ArrayBuffer.isView(given)) refuse(name, "the context of a reply (a Buffer or Uint8Array)", given);
  if (given.byteLength > CONTEXT_BYTES) {
    throw new CartwheelError("bad_context", `${name}: ${given.byteLength} bytes are no context; send back the one of a reply`);
  }
  return bytesOf(name, given);
}

let drawn = Buffer.alloc(0);

export function newPutId () {
  if (drawn.length === 0) drawn = randomBytes(PUT_IDS * PUT_ID_BYTES);
  const putId = drawn.subarray(0, PUT_ID_BYTES);
  drawn = drawn.subarray(PUT_ID_BYTES);
  return putId;
}

function putIdOf (name, given) {
  if (!ArrayBuffer.isView(given) || given.byteLength !== PUT_ID_BYTES) refuse(name, `${PUT_ID_BYTES} bytes (a Buffer or Uint8Array)`, given);
  return bytesOf(name, given);
}

function countOf (name, given) {
  const count = toNumber(given);
  if (Number.isSafeInteger(count)) return count;
  if (name !== "ttl" && name !== "seconds") return refuse(name, "a whole number", given);
  const advice = given instanceof Date ? "write Math.ceil((x - Date.now()) / 1000)" : Number.isFinite(count) ? "write Math.ceil(x)" : "";
  return refuse(name, "a whole number of seconds", given, advice);
}

/*  A number of items. */
export function lengthOf (name, given) {
  const count = given === Infinity ? given : countOf(name, given);
  return count >= 0 ? count : refuse(name, "0 or more", given);
}

/*  The `ttl` of a lock. */
export function leaseOf (given) {
  const seconds = countOf("ttl", given);
  return seconds >= 1 ? seconds : refuse("ttl", "1 second or more", given);
}

export function waitOf (given) {
  const ms = toNumber(given);
  return typeof ms === "number" && ms >= 0 ? ms : refuse("wait", "0 to Infinity milliseconds", given);
}

export const flagOf = (name, given) => (typeof given === "boolean" ? given : refuse(name, "true or false", given));

const FIELDS = {
  context: ["context", contextOf], floor: ["floor", contextOf], putId: ["put_id", putIdOf],
  r: ["r", countOf], w: ["w", countOf], strict: ["strict", flagOf], explain: ["explain", flagOf],
  ttl: ["ttl", countOf], field: ["field", bytesOf], fields: ["fields", flagOf],
  times: ["times", flagOf], newest: ["newest", flagOf], keepTtl: ["keep_ttl", flagOf],
  persist: ["persist", flagOf], amount: ["amount", countOf], decided: ["decided", flagOf],
  value: ["value", (_, given) => valueOf(given)],
};

/*  Returns the fields of a conditional write, or null. An `ifUnchanged` that is `undefined`, like
 *  the tag of a plain reply, is refused: it must not make the write unconditional. */
function conditionOf (options) {
  const { ifUnchanged } = options;
  const again = flagOf("again", options.again ?? false);
  if (!("ifUnchanged" in options) && !again) return null;
  if (!ArrayBuffer.isView(ifUnchanged) || ifUnchanged.byteLength !== TAG_BYTES) {
    refuse("ifUnchanged", "the tag of a linearizable get (`decided`) or a conditional write", ifUnchanged);
  }
  return { if_unchanged: bytesOf("ifUnchanged", ifUnchanged), ...again && { again } };
}

/*  Builds the request for an op on a key, with the `named` options that were given. */
function request (op, key, options, named) {
  const found = { op, key: keyOf(key) };
  for (const name of [...named, "strict", "explain"]) {
    const given = options[name];
    if (!isGiven(given) || (given === false && name !== "field")) continue;
    const [field, check] = FIELDS[name];
    found[field] = check(name, given);
  }
  const { quorum } = options;
  if (quorum === "each") found.quorum = quorum; // "local" is the default
  else if (isGiven(quorum) && quorum !== "local") refuse("quorum", '"local" or "each"', quorum);
  if (named.includes("putId")) found.put_id ??= newPutId();
  return Object.assign(found, conditionOf(options));
}

/*  The function that converts the counts of a reply. */
export const countTypeOf = ({ bigint }) => (flagOf("bigint", bigint ?? false) ? BigInt : Number);

const ONLY = Symbol("only");

/*  Returns the options of a get that shows only the fields with these names. Its answer is `found` if the key has
 *  anything. A narrow context leaves out the counters of other fields, so it is good only for a write of the named ones. */
export const only = (options, names, narrow = true) =>
  ({ ...options, field: null, fields: false, [ONLY]: narrow ? { only: names, limit: 1 } : { only: names } });

export const getRequest = (key, options) =>
  Object.assign(request("get", key, options, ["floor", "r", "field", "fields", "times", "newest", "decided"]), options[ONLY]);

export const ttlRequest = (key, options) => request("ttl", key, options, ["r", "field"]);

export const persistRequest = (key, options) => request("persist", key, options, ["putId", "w"]);

export const expireRequest = (key, seconds, options) =>
  ({ ...request("expire", key, options, ["putId", "w"]), ttl: countOf("seconds", seconds) });

/*  The protocol requires a context or a tag in a delete. An empty context covers nothing. */
export function deleteRequest (key, context, options) {
  const found = request("delete", key, options, ["putId", "w", "field"]);
  if (found.if_unchanged && !isGiven(context)) return found;
  return { ...found, context: contextOf("context", context) };
}

export function putRequest (key, value, options) {
  const found = request("put", key, options, ["context", "putId", "w", "ttl", "keepTtl", "field"]);
  found.value = valueOf(value);
  return found;
}

export function addRequest (key, amount, options) {
  const found = request("add", key, options, ["w", "field", "ttl"]);
  return { ...found, amount: countOf("amount", amount) };
}

/*  Asks for a ticket for an add or a `write`, and changes nothing. */
export const ticketRequest = ({ key, field, w, strict, quorum }) =>
  addRequest(key, 0, { field, w, strict, quorum });

function changeOf (change) {
  const known = CHANGES.get(change?.op);
  if (!known) refuse("changes", "each has the op \"put\", \"delete\" or \"add\"", change);
  // A variable that was never set would delete the whole key.
  if (change.op === "delete" && "field" in change && !isGiven(change.field)) {
    refuse("field", "a name", change.field);
  }
  const found = { op: change.op };
  for (const name in change) {
    if (name === "op" || !isGiven(change[name])) continue;
    if (!known.includes(name)) refuse("changes", `${change.op} has ${known.join(", ")}`, name);
    found[name] = FIELDS[name][1](name, change[name]);
  }
  if (found.op === "put") found.value ??= valueOf(change.value);
  return found;
}

export function writeRequest (key, changes, options) {
  if (!Array.isArray(changes)) refuse("changes", "an array", changes);
  const named = ["context", "putId", "w", "ttl", "persist", "keepTtl"];
  const found = { ...request("write", key, options, named), changes: Array.from(changes, changeOf) };
  if (isGiven(options.putId) && !found.if_unchanged && changes.some(({ op }) => op === "add")) {
    throw new CartwheelError("bad_request", "putId: a write with an add cannot be repeated");
  }
  return found;
}

/*  Builds the request for any op. Only the node validates its fields. */
export function otherRequest (op, fields) {
  if (typeof op !== "string") refuse("op", "the name of an op, such as \"status\"", op);
  const found = { op };
  for (const [name, given] of Object.entries(fields)) {
    if (given === undefined) continue;
    if (name === "op" || name === "id") throw new CartwheelError("bad_request", `${name}: the client sets this field itself`);
    found[name] = name === "key" ? keyOf(given) : typeof given === "bigint" ? countOf(name, given) : given;
    try {
      encode(found[name]);
    } catch (error) {
      throw new CartwheelError("bad_request", `${name}: it cannot be sent: ${error.message}`);
    }
  }
  return found;
}
