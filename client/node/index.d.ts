/*  index.d.ts - the manual of the Node client of Cartwheel, an always-writeable key-value store.
 *
 *      import { Client } from "cartwheel";
 *
 *      const client = new Client(["tcp://127.0.0.1:7101"]);
 *      await client.set("greeting", "hello");
 *      console.log(`${(await client.get("greeting")).value}`);
 *      client.close();
 *
 *  A plain `put` replaces what its `context` covers, and without one nothing: the values stand side by side until somebody merges
 *  them, so that no write is lost. `set` reads first, and replaces what is there. What the store promises is in docs/protocol.md and docs/consistency.md. All times are in milliseconds.
 */
/// <reference types="node" />

/** Keys and values are bytes; a string is sent as UTF-8. */
export type Bytes = string | Uint8Array;

/** A BigInt, or a number as text, such as one of process.env, is taken too. */
export type Numeric = number | bigint | string;

export interface Reply {
  /** Every live sibling. None: the key has no value. Several: merge them and put the result with `context`. */
  values: Buffer[];
  /** For the next put or delete of this key. */
  context: Buffer;
  /** Of a write: nodes that had confirmed. */
  acks: number;
  /** Of a get with a floor: the answer does not cover it. */
  stale: boolean;
  /** Of a get: the count of the key, where something was added to it. */
  count?: number;
  /** What each replica did, where `explain` was asked for. */
  explain?: Array<Record<string, unknown>>;
}

/** The values of a field: a list, mostly of one. */
export interface FieldValues extends Array<Buffer> {
  /** As that of an `Answer`: the one value, or null; throws where there are several. */
  readonly value: Buffer | null;
}

/** A reply as the client makes it. */
export interface Answer extends Reply {
  /** The one value, as a key mostly has it; null where it has none. Throws a CartwheelError, `conflict`, where there are several. */
  readonly value: Buffer | null;
  /** Whether there is a value, a field or a count: of a get, an update or a set. */
  readonly found: boolean;
  /** Of a get with `fields`: the values of each, by its name. A name is a string, or a Buffer
   *  where its bytes are no UTF-8. */
  readonly fields: Map<string | Buffer, FieldValues>;
  /** Likewise the counts of those where something was added. */
  readonly counts: Map<string | Buffer, number>;
}

export interface Options {
  /** The time that the call may take in all, with every resend, from when its turn comes; else
   *  the client's. Answers that came while the program computed are taken, however long that
   *  was. */
  timeout?: Numeric;
  /** Only owners count, no stand-ins. */
  strict?: boolean;
  explain?: boolean;
}

/** For the calls that are about a key, or about one field of it: a value under a name of its
 *  own, which merges by itself. */
export interface FieldOptions {
  /** Its name. */
  field?: Bytes;
}

export interface GetOptions extends Options, FieldOptions {
  /** All fields too: the reply has them in `fields`, and its context covers them. */
  fields?: boolean;
  /** A context from an earlier reply about this key: the answer covers it, or says `stale`. */
  floor?: Uint8Array;
  /** Replicas that have to answer; else the cluster's. */
  r?: Numeric;
}

/** For both requests: `r` is of the read, and `w` of the write. */
export interface RemoveOptions extends Options, FieldOptions {
  r?: Numeric;
  w?: Numeric;
}

export interface SetOptions extends RemoveOptions {
  /** As of a put. */
  ttl?: number;
}

export interface DeleteOptions extends Options, FieldOptions {
  /** Replicas that have to store it; else the cluster's. */
  w?: Numeric;
  /** 16 random bytes, the same for each retry; drawn for this call where it is left out. */
  putId?: Uint8Array;
}

export interface PutOptions extends DeleteOptions {
  /** Of the reply on which the write is based: the put replaces exactly the versions that it covers. Without one, none. */
  context?: Uint8Array;
  /** Seconds after which the value is gone, as if it were deleted: 1 to 315360000. Without it the value stays. */
  ttl?: number;
}

/** What a client has done since it was made. */
export interface Traffic {
  /** Calls that needed a node; a `set` has two of them. */
  requests: number;
  /** Further tries after the first one. */
  resends: number;
  /** Times that a call went on to another node. */
  failovers: number;
}

/** The release of this package. */
export const version: string;

/** `status` is the node's own word (docs/protocol.md, Replies); or `no_node`: none could be reached, and nothing was sent; or
 *  `conflict`: the `value` of a reply was asked for where there are several. An argument
 *  that no node would take is named in `message`, mostly as `bad_request`, before anything is sent; a wrong time-out is a RangeError.
 *  After `unknown` a write may or may not have been stored: send it again with the same `putId` and context, or read first. */
export class CartwheelError extends Error {
  constructor (status: string, message: string);
  status: string;
}

/** A client of the nodes at `endpoints`: begins with the first, goes on to the next when one does not answer or cannot serve it,
 *  and stays with the one that did. Any node serves any key, so give each client all of them, in an order of its own. Calls need
 *  not wait for each other: up to 256 are under way at a time over one connection to each node, and fewer where values are large. What
 *  goes wrong rejects with a CartwheelError. The process goes on until `close`. */
export class Client {
  /** `timeout`: 2000 unless given. `direct`: go straight to a node that holds the key, which saves a way through another one. The
   *  client then asks for the ring now and then, and connects to the nodes at the endpoints that they announce: not for one
   *  behind a load balancer or a firewall. `certificate`, `serverKeys`: for nodes with `security/curve`, the file of the client's own
   *  certificate, whose secret half stands beside it, and those of the nodes' public ones, one for each endpoint. A node that does
   *  not know the client answers nothing. Without `endpoints` the client speaks to the nodes in $CARTWHEEL_NODE, else to those in
   *  the cluster file (client/README.md), else to the one at tcp://127.0.0.1:7101. `logger`, such as `console`, is told each time that a
   *  node fails and the next one is asked. */
  constructor (endpoints?: string | string[], options?: {
    timeout?: Numeric; direct?: boolean; certificate?: string; serverKeys?: string[]; logger?: { warn (sentence: string): void } | null;
  });

  /** Counters, as they stand. */
  readonly traffic: Traffic;

  /** Stores a value in place of the one that the key has, or its `field`: reads it, and puts
   *  over what was read. What another client, or another promise, writes between these two stays
   *  beside the value, so for a key that several write at a time use `update`. After `unknown`
   *  call again. */
  set (key: Bytes, value: Bytes, options?: SetOptions): Promise<Answer>;

  /** Removes whatever the key has, its fields too, or with `field` that one alone. It reads
   *  first, so what another client writes at the same moment stays. Whether there was anything. */
  remove (key: Bytes, options?: RemoveOptions): Promise<boolean>;

  /** Whether the key has anything: a value, a field or a count; or whether its `field` has. It
   *  costs a `get` of that. */
  exists (key: Bytes, options?: Omit<GetOptions, "fields">): Promise<boolean>;

  /** The value of each field of a key, by name as in `Answer.fields`. Rejects with `conflict` where
   *  a field has several. `get` with `fields` shows those, and counts. */
  getFields (key: Bytes, options?: Options & { r?: Numeric }): Promise<Map<string | Buffer, Buffer>>;

  /** As `set` for each field of a Map or an object; other fields stay. Each is a put of its own,
   *  with its own `timeout`. After an error some may be stored: call again. */
  setFields (key: Bytes, fields: ReadonlyMap<Bytes, Bytes> | Record<string, Bytes>,
    options?: Omit<SetOptions, "field">): Promise<void>;

  /** The key as a set: the names of its fields. */
  members (key: Bytes, options?: Options & { r?: Numeric }): Promise<Set<string | Buffer>>;

  /** Adds to a set without reading it; `remove` and `exists` take a member as `field`. Each is a
   *  put of its own, as in `setFields`. */
  addMembers (key: Bytes, members: ReadonlySet<Bytes> | readonly Bytes[],
    options?: Omit<SetOptions, "field" | "r">): Promise<void>;

  /** All keys that begin with `prefix`, in no order. Keys that come or go meanwhile may or may not show. `timeout` is for each page of
   *  them. */
  keys (prefix?: Bytes, options?: { timeout?: Numeric }): AsyncGenerator<Buffer, void, undefined>;

  /** Every live value of a key, or of one field of it. */
  get (key: Bytes, options?: GetOptions): Promise<Answer>;

  /** Stores a value over what `options.context` covers. With `field` it is the value of that
   *  field, and replaces nothing else; an empty one makes the key a set of names. */
  put (key: Bytes, value: Bytes, options?: PutOptions): Promise<Answer>;

  /** Removes exactly the versions that the context covers, or those of one field among them; a
   *  concurrent put survives. */
  delete (key: Bytes, context: Uint8Array, options?: DeleteOptions): Promise<Answer>;

  /** Adds to the count of a key, and resolves to the count as one node knows it; `get` has it as
   *  `count`. It is counted once, however often it had to be sent. With `field` it is the count
   *  of that field of the key. After `unknown` it was counted once or not at all: do not add it
   *  again. */
  add (key: Bytes, amount?: Numeric, options?: { field?: Bytes; timeout?: Numeric; strict?: boolean; w?: Numeric }): Promise<number>;

  /** Reads a key, or one field of it, has `merge` make one value of all its siblings (none where
   *  the key has no value) with the change that the update is about in it, and puts that over
   *  what was read; again where another writer came between. So making the change twice must be
   *  as making it once. A merge that returns null or undefined leaves the key as it is. With a
   *  `ttl` the value is written also where the merge does not change it, so that it lasts
   *  longer. */
  update (key: Bytes, merge: (siblings: Buffer[]) => Bytes | null | undefined | Promise<Bytes | null | undefined>,
    options?: Omit<GetOptions, "fields"> & Omit<PutOptions, "context">): Promise<Answer>;

  /** The whole reply to another op that changes nothing, such as `status`, `ring`, `inspect` or
   *  `keys`, with its fields. */
  ask (op: string, fields?: { timeout?: Numeric; [field: string]: unknown }): Promise<Record<string, unknown>>;

  /** Closes all connections, for good. What has left may still be carried out. */
  close (): void;
}
