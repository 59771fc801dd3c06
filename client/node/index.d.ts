/*  index.d.ts - the manual of the Node client of Cartwheel, an always-writeable key-value store.
 *
 *      import { Client } from "cartwheel";
 *
 *      await using client = new Client(["tcp://127.0.0.1:7101"], { resolve: "newest" });
 *      await client.set("greeting", "hello");
 *      console.log((await client.get("greeting")).text);
 *
 *  `put` replaces only the versions that its `context` covers. Other values remain as siblings
 *  until the application merges them, so no write is lost. `set` reads first and replaces what it
 *  read. protocol.md and consistency.md have the store's promises. Times are in
 *  milliseconds, except for `ttl` and `expire`.
 */
/// <reference types="node" />

/** Keys and values are bytes; a string is sent as UTF-8. */
export type Bytes = string | Uint8Array;

/** A number, a BigInt, or numeric text such as a value of process.env. */
export type Numeric = number | bigint | string;

/** When a value was written, and when it ends, in ms since 1970. */
export interface Times {
  written: number;
  /** By its own `ttl` or with its key. Absent if it never ends. */
  ends?: number;
}

export interface Reply<Count = number> {
  /** All live siblings; empty if the key has no value. If there are several, merge them and put the
   *  result with `context`. */
  values: Buffer[];
  /** For the next put or delete of this key. */
  context: Buffer;
  /** For a write: the number of nodes that acknowledged it. */
  acks: number;
  /** For a get: the reply does not cover its `floor`, or may lack fields. */
  stale: boolean;
  /** For a get: the key's count, if it has one. */
  count?: Count;
  /** For a get with `times`: those of each value. */
  times?: Times[];
  /** For a get with `times`: when all that was asked for has ended, if it ends. */
  ends?: number;
  /** For a plain get that found nothing: true if the key has fields. */
  hasFields?: boolean;
  /** For a get: only fallbacks have answered. */
  noOwner?: boolean;
  /** The reply rests on owners that may lack acknowledged writes (consistency.md). */
  catchingUp?: boolean;
  /** With the option `explain`: what each replica did. */
  explain?: Array<Record<string, unknown>>;
}

/** The one value of a key or a field. */
export interface Value {
  /** The only value, or what `resolve` has made of several, or null if there is none. Without
   *  `resolve`, several throw a CartwheelError with the status `conflict`. */
  readonly value: Buffer | null;
  /** `value` as UTF-8 text. */
  readonly text: string | null;
  /** `text`, parsed as JSON. Returns null if there is no value. `T` is not checked. */
  json<T = any> (): T | null;
}

/** The siblings of a field; usually one. */
export interface FieldValues extends Array<Buffer>, Value {
  /** For a get with `times`: those of each sibling. */
  times?: Times[];
}

/** A reply with convenience accessors. */
export interface Answer<Count = number> extends Reply<Count>, Value {
  /** For a get, an update or a set: whether there is a value, a field or a count. */
  readonly found: boolean;
  /** For a get with `fields`: the values of each field, by name. A name is a string, or a Buffer if
   *  it is not UTF-8. */
  readonly fields: Map<string | Buffer, FieldValues>;
  /** For a get with `fields`: the counts of the fields that have one. */
  readonly counts: Map<string | Buffer, Count>;
}

/** The reply to a decided get or a conditional write (docs/develop/conditional-writes.md). */
export interface Decided<Count = number> extends Answer<Count> {
  /** For the next `ifUnchanged`. A missing key has one too. */
  tag: Buffer;
  /** Rises with each conditional write of the key, so it serves as a fencing token. */
  revision: number;
}

/** Makes a put, delete or write conditional. Such a `write` needs no changes if it sets the expiry
 *  time. */
export interface Condition {
  /** A reply's `tag`, in place of a context. The call rejects with `changed` if the key has changed
   *  since. */
  ifUnchanged: Uint8Array;
  /** This repeats a write that ended as `unknown` in another client. */
  again?: boolean;
}

export type Merge = (siblings: Buffer[]) => Bytes | null | undefined | Promise<Bytes | null | undefined>;

/** Makes one value of two or more siblings. `key` and `field` are strings, or Buffers if they are not
 *  UTF-8, and `field` is null for the key's own value. An exception rejects the read. */
export type Resolver = (key: string | Buffer, field: string | Buffer | null, values: Buffer[]) => Bytes | Promise<Bytes>;

/** What a read does with siblings. With a function, `value` is its result, and `values` still has all
 *  siblings. "newest" is the option `newest`, and false resolves nothing. The reply's context covers
 *  all siblings, so the next write replaces them. A read stores nothing. */
export type Resolve = Resolver | "newest" | false;

export interface Abortable {
  /** Ends the call at once. If it has sent a write, it rejects with `unknown`, whose `cause` is the
   *  signal's reason. Otherwise it rejects with that reason, and never sends one. */
  signal?: AbortSignal | undefined;
}

export interface LockOptions extends Abortable {
  /** Seconds until the lock ends by itself; 30 by default. */
  ttl?: Numeric;
  /** Milliseconds to wait while another client holds it; 5000 by default. 0 makes one try, and
   *  Infinity has no limit. */
  wait?: Numeric;
  /** For each request. */
  timeout?: Numeric;
}

export interface Lock {
  /** The fencing token. It is higher for each holder, and rises with `extend`. */
  readonly revision: number;
  /** Makes the lock end in `ttl` seconds from now; by default, that of `withLock`. Rejects with
   *  `lock_lost` if the lock has ended. */
  extend (ttl?: Numeric, options?: Abortable): Promise<void>;
}

export interface Options extends Abortable {
  /** Limits the whole call, with all retries, from the moment it leaves the client's queue. The
   *  default is the client's. A reply that arrives while the event loop is blocked still counts.
   *  A call of a batch that has overloaded the nodes returns to the queue, and gets that time back. */
  timeout?: Numeric;
  /** Only owners count towards the quorum, no fallbacks. */
  strict?: boolean;
  /** With regions, where r and w must be met: in the node's region (the default), or in each. */
  quorum?: "local" | "each";
  explain?: boolean;
}

/** For calls that can address one field of a key. A field is a named value that is merged
 *  independently of the others. */
export interface FieldOptions {
  /** The field's name. */
  field?: Bytes;
}

/** A number is exact up to 2^53, and a larger count is rounded. With this option, each count of the
 *  reply is an exact BigInt. */
export interface Exact {
  bigint: true;
}

export interface GetOptions extends Options, FieldOptions {
  /** Also reads all fields. The reply has them in `fields`, and its context covers them. If no
   *  owner answers, it is `stale`. */
  fields?: boolean;
  /** Of several siblings, the reply has only the one that was written last. Its context covers them
   *  all. */
  newest?: boolean;
  /** In place of the client's. */
  resolve?: Resolve;
  /** Adds each count to the values that are numbers, as Redis clients see them. A count without a
   *  value becomes one, which has no `times`. The counts are still reported. */
  sum?: boolean;
  /** The reply and each field have `times`. */
  times?: boolean;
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
  keepTtl?: boolean;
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
  /** Seconds until the value expires: 1 to 315360000. By default it never expires. To renew it, use
   *  `expire`. */
  ttl?: number;
  /** The value ends when the present one does. Take the context from a get with `times`: the end
   *  then holds even if the key has gone meanwhile. */
  keepTtl?: boolean;
}

export interface ExpireOptions extends Omit<Options, "explain"> {
  w?: Numeric;
}

export interface AddOptions extends ExpireOptions, FieldOptions {
  /** Sets the end of the whole key in the same write, as `expire` does. */
  ttl?: number;
}

/** A change of a `write`, with the arguments of the call of that name. */
export type Change =
  | { op: "put"; field?: Bytes; value: Bytes; ttl?: number }
  | { op: "delete"; field?: Bytes }
  | { op: "add"; field?: Bytes; amount?: Numeric };

export interface WriteOptions extends Omit<PutOptions, "field"> {
  /** Sets the end of the whole key, as `expire` does. */
  ttl?: number;
  /** Removes that end. */
  persist?: boolean;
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

/** What the channel `cartwheel:call` of node:diagnostics_channel publishes when a call has ended.
 *  The calls that a subscriber makes before it returns are not reported. */
export interface CallReport {
  /** The method's name. */
  op: string;
  /** Null for `keys` and `ask`. Keys are often session ids, so think twice before you log one. */
  key: Bytes | null;
  /** `ok`, `not_found`, `changed` for a `create` that resolves to null, or the status of the call's
   *  error. `aborted` stands for the reason of its signal, and `error` for any other exception. */
  status: string;
  /** In ms, with the wait for a turn, the body of a `withLock`, and the loop over `keys`. */
  duration: number;
  /** The endpoint that has served the call, or else the last one tried. */
  node: string | null;
  /** Of all its requests. A `set` reads and writes, so it has two at least. */
  tries: number;
}

/** The constructor describes these. */
export interface ClientOptions {
  timeout?: Numeric;
  direct?: boolean;
  discovery?: boolean;
  token?: string;
  certificate?: string;
  serverKeys?: string[];
  logger?: { warn (sentence: string): void } | null;
  queueTimeout?: Numeric;
  resolve?: Resolve;
}

/** The release of this package. */
export const version: string;

/** `status` is a status of the protocol (docs/reference/protocol.md, Replies), or one of these:
 *  - `no_node`: no node was reachable, and nothing was sent.
 *  - `no_socket`: the program has no file descriptor left, and nothing was sent.
 *  - `conflict`: the program read the `value` of a reply that has several.
 *  - `locked`: another client has held the lock for the whole wait.
 *  - `lock_lost`: the lock has ended while the program relied on it.
 *
 *  An invalid argument, or an option that the call does not have, fails before anything is sent,
 *  usually as `bad_request`, and `message` names it. An invalid time-out is a RangeError. After
 *  `unknown`, a write may or may not be stored: either read first, or repeat it with the same
 *  `putId` and context. */
export class CartwheelError extends Error {
  constructor (status: string, message: string, reason?: string);
  status: string;
  /** A fixed word that tells refusals of one status apart (protocol.md, Reasons). Most errors
   *  have none. The words of `message` may change. */
  reason?: string;
}

/** A client of the nodes at `endpoints`. Any node serves any key, so give each client all
 *  endpoints, each client in a different order. The client starts with the first node. If a node
 *  does not reply or cannot serve a request, the client tries the next, and stays with the node
 *  that served it.
 *
 *  Calls may be concurrent. Up to 256 are in flight, fewer with large values, on one connection to
 *  each node. A failed call rejects with a CartwheelError. An idle client does not keep the process
 *  alive. A worker thread may end at any time, also during a call.
 *
 *  Calls on one key take effect in the order in which they were made: a call waits until the earlier
 *  ones have ended. Reads still overlap with reads, increments with those of the same `ttl`, and
 *  writes with those of different fields. That wait counts against `queueTimeout`, and not against
 *  `timeout`. A write that has ended as `unknown` may still take effect later. */
export class Client {
  /** An endpoint is `[tcp://]HOST[:PORT]`, and the default port is 7101. Give several as an array,
   *  or as one text with spaces or commas between them. Without `endpoints`, the client uses
   *  $CARTWHEEL_NODE, else the cluster file (failover.md), else tcp://127.0.0.1:7101.
   *  - `timeout`: 2000 by default.
   *  - `direct`: sends requests straight to a node that holds the key, which saves one hop. The
   *    client fetches the ring periodically, and connects to the endpoints that the nodes announce.
   *    Leave it off behind a load balancer or a firewall.
   *  - `discovery`: learns the other members, and uses them for keys while all `endpoints` fail.
   *    It is on, unless $CARTWHEEL_DISCOVERY is `off`.
   *  - `token`: from `cartwheel user add`; it also names nodes, over which clients without
   *    endpoints spread. The default is $CARTWHEEL_TOKEN, else the token in the cluster file.
   *  - `certificate`: for nodes with `security/curve`, the client's certificate file, with its
   *    secret key beside it. A node does not reply to an unknown client.
   *  - `serverKeys`: the nodes' public certificate files, one for each endpoint.
   *  - `logger`: an object such as `console`, which gets a warning for each failover.
   *  - `queueTimeout`: a call that has waited so many ms for its turn fails as `overloaded`, and
   *    nothing was sent. By default, calls wait without a limit.
   *  - `resolve`: what `get` and `getFields` do with siblings. `update` still gives `merge` all. */
  constructor (endpoints?: string | string[], options?: ClientOptions);
  constructor (options: ClientOptions & { endpoints?: string | string[] });

  /** The current counters. */
  readonly traffic: Traffic;

  /** Replaces the value of a key or of its `field`: reads it, then puts with the context of that
   *  read. A value that another client writes in between remains as a sibling. Use
   *  `update` for keys with concurrent writers. Without `r`, `strict` and `keepTtl`, it writes even
   *  if too few owners answer the read; what that has missed stays as a sibling. After `unknown`,
   *  call again. */
  set (key: Bytes, value: Bytes, options?: SetOptions): Promise<Answer>;

  /** Like `set`, but stores the value as JSON. A reply's `json()` reads it. */
  setJson (key: Bytes, value: unknown, options?: SetOptions): Promise<Answer>;

  /** Removes a key with all its fields, or only `field`. It reads first, so a concurrent write
   *  survives. Resolves to whether there was anything to remove. A member of a Redis set counts as
   *  the field of its name. */
  remove (key: Bytes, options?: RemoveOptions): Promise<boolean>;

  /** Whether the key has a value, a field or a count. With `field`, checks only that field. It
   *  downloads no value but that of `field`. A member of a Redis set counts as in `remove`. */
  exists (key: Bytes, options?: Omit<GetOptions, "fields" | "newest" | "resolve" | "sum" | "times">): Promise<boolean>;

  /** The value of each field of a key, by name as in `Answer.fields`. Rejects with `conflict` if a
   *  field has several values, unless `resolve` or `newest` is set, and with `unavailable` if no
   *  owner answers. Use `get` with `fields` to read siblings and counts. `sum` is as in `get`. */
  getFields (key: Bytes,
    options?: Options & Pick<GetOptions, "r" | "newest" | "resolve" | "sum">): Promise<Map<string | Buffer, Buffer>>;

  /** Like `set` for each entry of a Map or an object; other fields are unchanged. `ttl` is that of
   *  each field. The entries are one write, unless there are over 4096, or one message cannot
   *  hold them. Then an error may leave some of them stored: call again.
   *  `timeout` applies to each request. */
  setFields (key: Bytes, fields: ReadonlyMap<Bytes, Bytes> | Record<string, Bytes>,
    options?: Omit<SetOptions, "field" | "keepTtl">): Promise<void>;

  /** Like `remove` for each name, and one write as in `setFields`. Resolves to how many of the
   *  fields were there. */
  removeFields (key: Bytes, fields: ReadonlySet<Bytes> | readonly Bytes[],
    options?: Omit<RemoveOptions, "field">): Promise<number>;

  /** The key as a set: the names of its fields, without the prefix that a Redis set gives them.
   *  Rejects with `unavailable` if no owner answers. */
  members (key: Bytes, options?: Options & { r?: Numeric }): Promise<Set<string | Buffer>>;

  /** Adds members to a set without reading it. They are one write, as in `setFields`. `remove`
   *  and `exists` take a member as `field`. */
  addMembers (key: Bytes, members: ReadonlySet<Bytes> | readonly Bytes[],
    options?: Omit<SetOptions, "field" | "keepTtl" | "r">): Promise<void>;

  /** `removeFields` for a set. */
  removeMembers (key: Bytes, members: ReadonlySet<Bytes> | readonly Bytes[],
    options?: Omit<RemoveOptions, "field">): Promise<number>;

  /** The `n` fields with the highest scores, as pairs of name and score, the highest first. Only those
   *  are downloaded. A field's score is its count, plus its newest value if that is a number. Of equal
   *  scores, the greater name is first. Members of a Redis sorted set have their plain names.
   *  Rejects with `unavailable` if no owner answers. */
  top (key: Bytes, n: Numeric, options?: Omit<Options, "explain"> & { r?: Numeric }): Promise<Array<[string | Buffer, number]>>;

  /** A field's place in the order of `top`: 0 for the highest, or null if it is not there. */
  rank (key: Bytes, name: Bytes, options?: Omit<Options, "explain"> & { r?: Numeric }): Promise<number | null>;

  /** Makes the whole key end in `seconds`, and resolves to whether the key was there. It writes no
   *  value, so it never undoes a `remove`. It replaces the `ttl` of the key's own value; fields
   *  keep theirs. After `unknown`, call again. */
  expire (key: Bytes, seconds: Numeric, options?: ExpireOptions): Promise<boolean>;

  /** Like `expire`, but the key never ends. */
  persist (key: Bytes, options?: ExpireOptions): Promise<boolean>;

  /** The seconds until the key or its `field` ends, rounded up. Resolves to Infinity if it has no
   *  end, and to null if it is not there. */
  ttl (key: Bytes, options?: Omit<RemoveOptions, "w" | "explain">): Promise<number | null>;

  /** Yields the keys that begin with `prefix`, in no particular order. Keys that are created or
   *  deleted meanwhile may or may not appear. `timeout` applies to each page. */
  keys (prefix?: Bytes, options?: Abortable & { timeout?: Numeric }): AsyncGenerator<Buffer, void, undefined>;

  /** Reads all live values of a key, or of one field. With `decided`, the read is linearizable. */
  get (key: Bytes, options: GetOptions & Exact & { decided: true }): Promise<Decided<bigint>>;
  get (key: Bytes, options: GetOptions & { decided: true }): Promise<Decided>;
  get (key: Bytes, options: GetOptions & Exact): Promise<Answer<bigint>>;
  get (key: Bytes, options?: GetOptions & { decided?: boolean }): Promise<Answer>;

  /** Stores a value, and replaces the versions that `options.context` covers. With `field`, it
   *  changes only that field. Fields with empty values make the key a set of names. */
  put (key: Bytes, value: Bytes, options: Omit<PutOptions, "context"> & Condition): Promise<Decided>;
  put (key: Bytes, value: Bytes, options?: PutOptions): Promise<Answer>;

  /** Deletes exactly the versions that the context covers; with `field`, only in that field. A
   *  concurrent put survives. */
  delete (key: Bytes, options: DeleteOptions & Condition): Promise<Decided>;
  delete (key: Bytes, context: Uint8Array, options?: DeleteOptions): Promise<Answer>;

  /** Adds to the count of a key or of its `field`, once, regardless of retries. Resolves to the new
   *  count, which may lack concurrent increments. After `unknown`, the amount was
   *  counted once or not at all: do not add it again. */
  add (key: Bytes, amount: Numeric, options: AddOptions & Exact): Promise<bigint>;
  add (key: Bytes, amount?: Numeric, options?: AddOptions): Promise<number>;

  /** Makes 1 to 32768 changes to one key. A reader sees all of them or none. Puts and deletes remove
   *  what `options.context` covers; then the values and amounts are added. A field may have one
   *  change of each kind.
   *
   *  With adds, the reply has their results in `count` and `counts`. Such a write takes no `putId`:
   *  do not repeat it after `unknown`. */
  write (key: Bytes, changes: readonly Change[],
    options: Omit<WriteOptions, "context"> & Condition): Promise<Decided>;
  write (key: Bytes, changes: readonly Change[], options: WriteOptions & Exact): Promise<Answer<bigint>>;
  write (key: Bytes, changes: readonly Change[], options?: WriteOptions): Promise<Answer>;

  /** Stores a value only if the key, or its `field`, has nothing. Otherwise resolves to null. Of
   *  concurrent calls one succeeds. After `unknown`, call again; if that gives null, a decided get
   *  shows whose value is there. */
  create (key: Bytes, value: Bytes,
    options?: Pick<SetOptions, "field" | "ttl" | "timeout" | "signal">): Promise<Decided | null>;

  /** With `atomic`, no other conditional write comes between the read and the put. Only the last
   *  result of `merge` is stored, so it need not be idempotent. If there is none, the reply's `acks`
   *  is 0. After `unknown`, the change is made once or never. */
  update (key: Bytes, merge: Merge, options: SetOptions & { atomic: true }): Promise<Decided>;
  /** Reads a key or one field, calls `merge`, and puts its result over the versions read. `merge`
   *  combines the siblings, which may be none, and applies the change. It is called again after a
   *  concurrent write, so the change must be idempotent. If it returns null or undefined, the key
   *  is unchanged. With a `ttl`, even an unchanged value is written. `keepTtl` keeps the end.
   *  If no owner of the key answers, `merge` may get no siblings although the key has a value. Its
   *  result then becomes a sibling of that value.
   *
   *  `merge` may call the client, also about this key. Other calls on the key wait for the update, so
   *  if `merge` awaits one of those, the update ends as `timeout`. */
  update (key: Bytes, merge: Merge,
    options?: Omit<GetOptions, "fields" | "newest" | "resolve" | "times"> & Omit<PutOptions, "context">): Promise<Answer>;

  /** Runs `body` while this client holds the lock whose key is `name`, and resolves to its result.
   *  It waits with backoff, and rejects with `locked` after `wait`. `body` never begins once `ttl`
   *  has passed since the write that took the lock was sent. Only `extend` renews the lock.
   *
   *  The lock is released when `body` ends, also after an exception. If it was lost meanwhile, the
   *  call rejects with `lock_lost`, unless `body` has thrown. A refused release or `extend` is repeated
   *  for the time-out. A release that no node takes is then only a warning, to the `logger` or else the
   *  process. The lock is not reentrant. `signal` ends only the wait, and always with its reason. */
  withLock<T> (name: Bytes, options: LockOptions, body: (lock: Lock) => T): Promise<Awaited<T>>;
  withLock<T> (name: Bytes, body: (lock: Lock) => T, options?: LockOptions): Promise<Awaited<T>>;

  /** Sends another read-only op, such as `status`, `ring`, `inspect` or `keys`, with the given
   *  fields. Resolves to the whole reply. */
  ask (op: string, fields?: Abortable & { timeout?: Numeric; [field: string]: unknown }): Promise<Record<string, unknown>>;

  /** Closes all connections permanently. A node may still execute a request that was sent. */
  close (): void;

  /** `using` closes the client at the end of the block. */
  [Symbol.dispose] (): void;

  /** `await using` first waits for the calls under way, but not for a lock's body or a listing. */
  [Symbol.asyncDispose] (): Promise<void>;
}
