/*  index.d.ts - the manual of the Node client of Cartwheel, an always-writeable key-value store.
 *
 *      import { Client } from "cartwheel";
 *
 *      const client = new Client(["tcp://127.0.0.1:7101"]);
 *      await client.set("greeting", "hello");
 *      console.log(`${(await client.get("greeting")).value}`);
 *      client.close();
 *
 *  `put` replaces only the versions that its `context` covers. Other values remain as siblings
 *  until the application merges them, so no write is lost. `set` reads first and replaces what it
 *  read. docs/protocol.md and docs/consistency.md have the store's promises. Times are in
 *  milliseconds, except for `ttl`.
 */
/// <reference types="node" />

/** Keys and values are bytes; a string is sent as UTF-8. */
export type Bytes = string | Uint8Array;

/** A number, a BigInt, or numeric text such as a value of process.env. */
export type Numeric = number | bigint | string;

export interface Reply {
  /** All live siblings; empty if the key has no value. If there are several, merge them and put the
   *  result with `context`. */
  values: Buffer[];
  /** For the next put or delete of this key. */
  context: Buffer;
  /** For a write: the number of nodes that acknowledged it. */
  acks: number;
  /** For a get with a floor: the reply does not cover the floor. */
  stale: boolean;
  /** For a get: the key's count, if it has one. */
  count?: number;
  /** With the option `explain`: what each replica did. */
  explain?: Array<Record<string, unknown>>;
}

/** The siblings of a field; usually one. */
export interface FieldValues extends Array<Buffer> {
  /** The only value, or null if there is none. Throws if there are several. */
  readonly value: Buffer | null;
}

/** A reply with convenience accessors. */
export interface Answer extends Reply {
  /** The only value, or null if there is none. Throws a CartwheelError with the status `conflict`
   *  if there are several. */
  readonly value: Buffer | null;
  /** For a get, an update or a set: whether there is a value, a field or a count. */
  readonly found: boolean;
  /** For a get with `fields`: the values of each field, by name. A name is a string, or a Buffer if
   *  it is not UTF-8. */
  readonly fields: Map<string | Buffer, FieldValues>;
  /** For a get with `fields`: the counts of the fields that have one. */
  readonly counts: Map<string | Buffer, number>;
}

export interface Options {
  /** Limits the whole call, with all retries, from the moment it leaves the client's queue. The
   *  default is the client's. A reply that arrives while the event loop is blocked still counts. */
  timeout?: Numeric;
  /** Only owners count towards the quorum, no fallbacks. */
  strict?: boolean;
  explain?: boolean;
}

/** For calls that can address one field of a key. A field is a named value that is merged
 *  independently of the others. */
export interface FieldOptions {
  /** The field's name. */
  field?: Bytes;
}

export interface GetOptions extends Options, FieldOptions {
  /** Also reads all fields. The reply has them in `fields`, and its context covers them. */
  fields?: boolean;
  /** A context from an earlier reply about this key. A reply that does not cover it is `stale`. */
  floor?: Uint8Array;
  /** Replicas that must reply. The default is the cluster's. */
  r?: Numeric;
}

/** `r` applies to the read, `w` to the write, and the other options to both. */
export interface RemoveOptions extends Options, FieldOptions {
  r?: Numeric;
  w?: Numeric;
}

export interface SetOptions extends RemoveOptions {
  /** As for a put. */
  ttl?: number;
}

export interface DeleteOptions extends Options, FieldOptions {
  /** Replicas that must store the write. The default is the cluster's. */
  w?: Numeric;
  /** 16 random bytes, the same for each retry. By default the client generates them. */
  putId?: Uint8Array;
}

export interface PutOptions extends DeleteOptions {
  /** From the reply that the write is based on. The put replaces exactly the versions that it
   *  covers: none without a context. */
  context?: Uint8Array;
  /** Seconds until the value expires: 1 to 315360000. By default it never expires. */
  ttl?: number;
}

/** A client's counters since its creation. */
export interface Traffic {
  /** Calls that needed a node; a `set` counts twice. */
  requests: number;
  /** Further tries after the first one. */
  resends: number;
  /** Switches to another node. */
  failovers: number;
}

/** The release of this package. */
export const version: string;

/** `status` is a status of the protocol (docs/protocol.md, Replies), or one of these:
 *  - `no_node`: no node was reachable, and nothing was sent.
 *  - `no_socket`: the program has no file descriptor left, and nothing was sent.
 *  - `conflict`: the program read the `value` of a reply that has several.
 *
 *  An invalid argument, or an option that the call does not have, fails before anything is sent,
 *  usually as `bad_request`, and `message` names it. An invalid time-out is a RangeError. After
 *  `unknown`, a write may or may not be stored: either read first, or repeat it with the same
 *  `putId` and context. */
export class CartwheelError extends Error {
  constructor (status: string, message: string);
  status: string;
}

/** A client of the nodes at `endpoints`. Any node serves any key, so give each client all
 *  endpoints, each client in a different order. The client starts with the first node. If a node
 *  does not reply or cannot serve a request, the client tries the next, and stays with the node
 *  that served it.
 *
 *  Calls may be concurrent. Up to 256 are in flight, fewer with large values, on one connection to
 *  each node. A failed call rejects with a CartwheelError. An idle client does not keep the process
 *  alive. A worker thread may end at any time, also during a call. */
export class Client {
  /** Without `endpoints`, the client uses $CARTWHEEL_NODE, else the cluster file
   *  (client/README.md), else tcp://127.0.0.1:7101.
   *  - `timeout`: 2000 by default.
   *  - `direct`: sends requests straight to a node that holds the key, which saves one hop. The
   *    client fetches the ring periodically, and connects to the endpoints that the nodes announce.
   *    Leave it off behind a load balancer or a firewall.
   *  - `certificate`: for nodes with `security/curve`, the client's certificate file, with its
   *    secret key beside it. A node does not reply to an unknown client.
   *  - `serverKeys`: the nodes' public certificate files, one for each endpoint.
   *  - `logger`: an object such as `console`, which gets a warning for each failover. */
  constructor (endpoints?: string | string[], options?: {
    timeout?: Numeric; direct?: boolean; certificate?: string; serverKeys?: string[]; logger?: { warn (sentence: string): void } | null;
  });

  /** The current counters. */
  readonly traffic: Traffic;

  /** Replaces the value of a key or of its `field`: reads it, then puts with the context of that
   *  read. A value that another client or promise writes in between remains as a sibling. Use
   *  `update` for keys with concurrent writers. After `unknown`, call again. */
  set (key: Bytes, value: Bytes, options?: SetOptions): Promise<Answer>;

  /** Removes a key with all its fields, or only `field`. It reads first, so a concurrent write
   *  survives. Resolves to whether there was anything to remove. */
  remove (key: Bytes, options?: RemoveOptions): Promise<boolean>;

  /** Whether the key has a value, a field or a count. With `field`, checks only that field. It
   *  costs a `get` of the same data. */
  exists (key: Bytes, options?: Omit<GetOptions, "fields">): Promise<boolean>;

  /** The value of each field of a key, by name as in `Answer.fields`. Rejects with `conflict` if a
   *  field has several values. Use `get` with `fields` to read siblings and counts. */
  getFields (key: Bytes, options?: Options & { r?: Numeric }): Promise<Map<string | Buffer, Buffer>>;

  /** Like `set` for each entry of a Map or an object; other fields are unchanged. Each entry is a
   *  separate put with its own `timeout`. After an error some may be stored: call again. */
  setFields (key: Bytes, fields: ReadonlyMap<Bytes, Bytes> | Record<string, Bytes>,
    options?: Omit<SetOptions, "field">): Promise<void>;

  /** The key as a set: the names of its fields. */
  members (key: Bytes, options?: Options & { r?: Numeric }): Promise<Set<string | Buffer>>;

  /** Adds members to a set without reading it. Each is a separate put, as in `setFields`. `remove`
   *  and `exists` take a member as `field`. */
  addMembers (key: Bytes, members: ReadonlySet<Bytes> | readonly Bytes[],
    options?: Omit<SetOptions, "field" | "r">): Promise<void>;

  /** Yields the keys that begin with `prefix`, in no particular order. Keys that are created or
   *  deleted meanwhile may or may not appear. `timeout` applies to each page. */
  keys (prefix?: Bytes, options?: { timeout?: Numeric }): AsyncGenerator<Buffer, void, undefined>;

  /** Reads all live values of a key, or of one field. */
  get (key: Bytes, options?: GetOptions): Promise<Answer>;

  /** Stores a value, and replaces the versions that `options.context` covers. With `field`, it
   *  changes only that field. Fields with empty values make the key a set of names. */
  put (key: Bytes, value: Bytes, options?: PutOptions): Promise<Answer>;

  /** Deletes exactly the versions that the context covers; with `field`, only in that field. A
   *  concurrent put survives. */
  delete (key: Bytes, context: Uint8Array, options?: DeleteOptions): Promise<Answer>;

  /** Adds to the count of a key or of its `field`, once, regardless of retries. Resolves to the new
   *  count as one node knows it; `get` returns it as `count`. After `unknown`, the amount was
   *  counted once or not at all: do not add it again. */
  add (key: Bytes, amount?: Numeric, options?: { field?: Bytes; timeout?: Numeric; strict?: boolean; w?: Numeric }): Promise<number>;

  /** Reads a key or one field, calls `merge`, and puts its result over the versions read. `merge`
   *  combines the siblings, which may be none, and applies the change. It is called again after a
   *  concurrent write, so the change must be idempotent. If it returns null or undefined, the key
   *  is unchanged. With a `ttl`, even an unchanged value is written, which extends its life. */
  update (key: Bytes, merge: (siblings: Buffer[]) => Bytes | null | undefined | Promise<Bytes | null | undefined>,
    options?: Omit<GetOptions, "fields"> & Omit<PutOptions, "context">): Promise<Answer>;

  /** Sends another read-only op, such as `status`, `ring`, `inspect` or `keys`, with the given
   *  fields. Resolves to the whole reply. */
  ask (op: string, fields?: { timeout?: Numeric; [field: string]: unknown }): Promise<Record<string, unknown>>;

  /** Closes all connections permanently. A node may still execute a request that was sent. */
  close (): void;
}
